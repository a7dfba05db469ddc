//! The HTTP client for outside servers: identity providers, buckets, CRM systems and voice bots.
//!
//! Every request has a deadline and every response a size limit. Redirects are not followed: they would lead to a server that the
//! operator did not name.

mod retry_after;

use std::io;
use std::net::{IpAddr, SocketAddr};
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use http::{Request, Response, StatusCode};
use http_body_util::combinators::BoxBody;
use http_body_util::{BodyExt, Full, Limited};
use hyper_rustls::{HttpsConnector, HttpsConnectorBuilder};
use hyper_util::client::legacy::connect::HttpConnector;
use hyper_util::client::legacy::connect::dns::Name;
use hyper_util::client::legacy::{self, Client, ResponseFuture};
use hyper_util::rt::{TokioExecutor, TokioIo};
use rustls::pki_types::CertificateDer;
use rustls::pki_types::pem::PemObject as _;
use rustls::{ClientConfig, RootCertStore};
use tower::util::BoxCloneSyncService;

pub use self::retry_after::retry_after;

/// A connection that has left HTTP.
pub type Upgraded = TokioIo<hyper::upgrade::Upgraded>;

type Resolver = BoxCloneSyncService<Name, std::vec::IntoIter<SocketAddr>, io::Error>;
type AddressCheck = Arc<dyn Fn(IpAddr) -> io::Result<()> + Send + Sync>;

#[derive(Debug, thiserror::Error)]
pub enum HttpError {
    /// The URL has an IP address that the client may not connect to.
    #[error(transparent)]
    Forbidden(io::Error),
    /// No connection, or no head of a response.
    #[error("the request failed")]
    Request(#[from] legacy::Error),
    /// The body could not be read.
    #[error("the answer broke off or is too large: {reason}")]
    Body { status: StatusCode, reason: String },
    #[error("no answer in time")]
    TimedOut,
}

/// An HTTP/1.1 client with a connection pool. For `https` it trusts the certificates of the system. Cheap to clone.
#[derive(Clone)]
pub struct HttpClient {
    client: Client<HttpsConnector<HttpConnector<Resolver>>, Full<Bytes>>,
    check: AddressCheck,
}

impl HttpClient {
    /// A client for servers that the operator named.
    pub fn new() -> Result<Self, rustls::Error> {
        Self::restricted(|_| Ok(()))
    }

    /// As [`HttpClient::new`], but it trusts only the certificate authorities in a PEM file.
    ///
    /// # Errors
    /// One sentence that names the file.
    pub fn with_authorities(file: &Path) -> Result<Self, String> {
        let pem =
            std::fs::read(file).map_err(|error| format!("could not read {}: {error}", file.display()))?;
        let mut roots = RootCertStore::empty();
        roots.add_parsable_certificates(CertificateDer::pem_slice_iter(&pem).flatten());
        if roots.is_empty() {
            return Err(format!("{} holds no certificate", file.display()));
        }
        Self::with_roots(roots, Arc::new(|_| Ok(()))).map_err(|error| error.to_string())
    }

    /// A client that connects only to addresses that `check` accepts, against server-side request forgery. Addresses are checked
    /// after each DNS lookup, because a name may lead elsewhere from one request to the next.
    pub fn restricted(
        check: impl Fn(IpAddr) -> io::Result<()> + Send + Sync + 'static,
    ) -> Result<Self, rustls::Error> {
        // A system without certificates can still ask servers without TLS.
        let mut roots = RootCertStore::empty();
        roots.add_parsable_certificates(rustls_native_certs::load_native_certs().certs);
        Self::with_roots(roots, Arc::new(check))
    }

    fn with_roots(roots: RootCertStore, check: AddressCheck) -> Result<Self, rustls::Error> {
        let resolved = Arc::clone(&check);
        let resolver = tower::service_fn(move |name: Name| resolve(name, Arc::clone(&resolved)));
        let mut tcp = HttpConnector::new_with_resolver(Resolver::new(resolver));
        tcp.enforce_http(false);
        // Nagle's algorithm would hold back the audio frames of an upgraded connection.
        tcp.set_nodelay(true);
        #[expect(deprecated, reason = "the provider with newer algorithms needs a C++ build of minutes")]
        let provider = rustls::crypto::ring::default_provider();
        let tls = ClientConfig::builder_with_provider(Arc::new(provider))
            .with_safe_default_protocol_versions()?
            .with_root_certificates(roots)
            .with_no_client_auth();
        let https = HttpsConnectorBuilder::new().with_tls_config(tls).https_or_http().enable_http1();
        Ok(Self { client: Client::builder(TokioExecutor::new()).build(https.wrap_connector(tcp)), check })
    }

    /// Sends a request and reads the whole response, of whatever status.
    ///
    /// # Errors
    /// When there is no complete response of at most `bytes_max` within `timeout`.
    pub async fn send(
        &self,
        request: Request<Bytes>,
        timeout: Duration,
        bytes_max: usize,
    ) -> Result<Response<Bytes>, HttpError> {
        let exchange = async {
            let (head, body) = self.begin(request)?.await?.into_parts();
            match Limited::new(body, bytes_max).collect().await {
                Ok(body) => Ok(Response::from_parts(head, body.to_bytes())),
                Err(error) => Err(HttpError::Body { status: head.status, reason: error.to_string() }),
            }
        };
        tokio::time::timeout(timeout, exchange).await.unwrap_or(Err(HttpError::TimedOut))
    }

    /// As [`HttpClient::send`], for files of any size from a server that the operator named.
    ///
    /// # Errors
    /// When the response does not begin within `begun_within`, or its body then stops for `silence_max`.
    pub async fn transfer(
        &self,
        request: Request<Bytes>,
        begun_within: Duration,
        silence_max: Duration,
    ) -> Result<Response<Bytes>, HttpError> {
        let ((head, mut body), mut content) =
            (self.stream(request, begun_within).await?.into_parts(), Vec::new());
        while let Some(chunk) = body.next(silence_max).await? {
            content.extend_from_slice(&chunk);
        }
        Ok(Response::from_parts(head, content.into()))
    }

    /// Sends a request to a server that the operator named, and returns once the response has begun.
    ///
    /// # Errors
    /// When it does not begin within `begun_within`.
    pub async fn stream(
        &self,
        request: Request<Bytes>,
        begun_within: Duration,
    ) -> Result<Response<BodyStream>, HttpError> {
        let begun = tokio::time::timeout(begun_within, self.begin(request)?).await;
        let response = begun.map_err(|_| HttpError::TimedOut)??;
        let status = response.status();
        Ok(response.map(|body| {
            BodyStream(
                body.map_err(move |error| HttpError::Body { status, reason: error.to_string() }).boxed(),
            )
        }))
    }

    /// Sends a request for another protocol (RFC 9110 §7.8). The body is the connection if the server switches, and else `None`.
    /// The caller sets the deadline.
    ///
    /// # Errors
    /// When there is no response, or the connection breaks off behind it.
    pub async fn upgrade(&self, request: Request<Bytes>) -> Result<Response<Option<Upgraded>>, HttpError> {
        let mut response = self.begin(request)?.await?;
        let status = response.status();
        if status != StatusCode::SWITCHING_PROTOCOLS {
            return Ok(response.map(|_| None));
        }
        let upgraded = hyper::upgrade::on(&mut response).await;
        let upgraded = upgraded.map_err(|error| HttpError::Body { status, reason: error.to_string() })?;
        Ok(response.map(|_| Some(TokioIo::new(upgraded))))
    }

    fn begin(&self, request: Request<Bytes>) -> Result<ResponseFuture, HttpError> {
        // The connector does not ask the resolver for a literal address.
        if let Ok(ip) = request.uri().host().unwrap_or_default().trim_matches(['[', ']']).parse() {
            (self.check)(ip).map_err(HttpError::Forbidden)?;
        }
        Ok(self.client.request(request.map(Full::new)))
    }
}

/// The body of a response, as it arrives.
pub struct BodyStream(BoxBody<Bytes, HttpError>);

impl BodyStream {
    /// The next bytes; `None` at the end.
    ///
    /// # Errors
    /// When the body breaks off, or stops for `silence_max`.
    pub async fn next(&mut self, silence_max: Duration) -> Result<Option<Bytes>, HttpError> {
        let frame =
            tokio::time::timeout(silence_max, self.0.frame()).await.map_err(|_| HttpError::TimedOut)?;
        Ok(frame.transpose()?.map(|it| it.into_data().unwrap_or_default()))
    }
}

async fn resolve(name: Name, check: AddressCheck) -> io::Result<std::vec::IntoIter<SocketAddr>> {
    let found: Vec<SocketAddr> = tokio::net::lookup_host((name.as_str(), 0)).await?.collect();
    found.iter().try_for_each(|address| check(address.ip()))?;
    Ok(found.into_iter())
}
