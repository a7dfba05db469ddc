//! Connections to the servers that a configuration document names.

use std::fmt::Debug;
use std::io;
use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use http::{Response, Uri};
use rustls::pki_types::{CertificateDer, ServerName};
use rustls::{ClientConfig, RootCertStore};
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::TcpStream;
use tokio_rustls::TlsConnector;
use trunkline_https::{HttpClient, HttpError};

use crate::ProviderError;

/// The deadline for a name lookup, a TCP connection or a TLS handshake.
pub(crate) const CONNECT_TIMEOUT: Duration = Duration::from_secs(15);
/// The deadline for a request without a file.
pub(crate) const REQUEST_TIMEOUT: Duration = Duration::from_secs(30);
/// The deadline for a request that carries a file.
pub(crate) const UPLOAD_TIMEOUT: Duration = Duration::from_secs(300);
/// The deadline for fetching a file, which a provider's webhook may be waiting for.
pub(crate) const DOWNLOAD_TIMEOUT: Duration = Duration::from_secs(20);
/// The largest response that is not a file.
pub(crate) const RESPONSE_BYTES_MAX: usize = 4 << 20;
/// The largest file that is fetched from a provider.
pub(crate) const FILE_BYTES_MAX: usize = 20 << 20;

pub(crate) trait Stream: AsyncRead + AsyncWrite + Debug + Send + Sync + Unpin {}
impl<T: AsyncRead + AsyncWrite + Debug + Send + Sync + Unpin> Stream for T {}

/// Opens connections, but only to addresses that its rule allows. Cheap to clone.
#[derive(Clone)]
pub struct Dialer {
    refusal: Arc<dyn Fn(IpAddr) -> Option<ProviderError> + Send + Sync>,
    http: HttpClient,
    tls: TlsConnector,
    pub(crate) private_roots: Arc<[CertificateDer<'static>]>,
}

impl Dialer {
    /// A dialer that trusts the system's certificates. Mail servers and SMS centres may also have one of `private_roots`.
    pub fn new(
        allowed: impl Fn(IpAddr) -> bool + Send + Sync + 'static,
        private_roots: Vec<CertificateDer<'static>>,
    ) -> Result<Self, rustls::Error> {
        Self::refusing(Arc::new(move |ip| (!allowed(ip)).then(|| forbidden(ip))), private_roots)
    }

    /// A dialer that opens no connection, and gives this reason.
    pub fn closed(reason: String) -> Result<Self, rustls::Error> {
        Self::refusing(Arc::new(move |_| Some(ProviderError::misconfigured(reason.clone()))), Vec::new())
    }

    fn refusing(
        refusal: Arc<dyn Fn(IpAddr) -> Option<ProviderError> + Send + Sync>,
        private_roots: Vec<CertificateDer<'static>>,
    ) -> Result<Self, rustls::Error> {
        let rule = Arc::clone(&refusal);
        let http = HttpClient::restricted(move |ip| {
            rule(ip).map_or(Ok(()), |error| Err(io::Error::new(io::ErrorKind::PermissionDenied, error)))
        })?;
        let mut roots = RootCertStore::empty();
        roots.add_parsable_certificates(rustls_native_certs::load_native_certs().certs);
        roots.add_parsable_certificates(private_roots.iter().cloned());
        #[expect(deprecated, reason = "the provider with newer algorithms needs a C++ build of minutes")]
        let provider = rustls::crypto::ring::default_provider();
        let tls = ClientConfig::builder_with_provider(Arc::new(provider))
            .with_safe_default_protocol_versions()?
            .with_root_certificates(roots)
            .with_no_client_auth();
        Ok(Self { refusal, http, tls: Arc::new(tls).into(), private_roots: private_roots.into() })
    }

    /// The addresses of a server. The caller connects to these, so that a second lookup cannot lead elsewhere.
    pub(crate) async fn resolve(&self, server: &ServerUrl) -> Result<Vec<SocketAddr>, ProviderError> {
        let lookup = tokio::net::lookup_host((server.host.as_str(), server.port));
        let found: Vec<SocketAddr> = server.connecting(lookup).await?.collect();
        found.iter().find_map(|it| (self.refusal)(it.ip())).map_or(Ok(found), Err)
    }

    /// Connects, with TLS if the URL's scheme asks for it from the start.
    pub(crate) async fn connect(&self, server: &ServerUrl) -> Result<Box<dyn Stream>, ProviderError> {
        let addresses = self.resolve(server).await?;
        let stream = server.connecting(TcpStream::connect(addresses.as_slice())).await?;
        // Commands are small and each waits for its answer. Failing to set the option only costs time.
        stream.set_nodelay(true).ok();
        let stream: Box<dyn Stream> = Box::new(stream);
        if server.implicit_tls { self.start_tls(server, stream).await } else { Ok(stream) }
    }

    pub(crate) async fn start_tls(
        &self,
        server: &ServerUrl,
        stream: Box<dyn Stream>,
    ) -> Result<Box<dyn Stream>, ProviderError> {
        let name = ServerName::try_from(server.host.clone())
            .map_err(|_| ProviderError::misconfigured(format!("{} is not a host name", server.host)))?;
        Ok(Box::new(server.connecting(Box::pin(self.tls.connect(name, stream))).await?))
    }

    /// Sends an HTTP request and returns the response, of whatever status.
    pub(crate) async fn request(
        &self,
        request: http::request::Builder,
        body: impl Into<Bytes>,
        timeout: Duration,
        bytes_max: usize,
    ) -> Result<Response<Bytes>, ProviderError> {
        let request = request.body(body.into()).map_err(|_| {
            ProviderError::misconfigured("a URL or a secret has characters that HTTP does not allow")
        })?;
        let host = request.uri().host().unwrap_or_default().to_owned();
        Box::pin(self.http.send(request, timeout, bytes_max)).await.map_err(|error| match error {
            HttpError::Forbidden(error) => ProviderError::misconfigured(error.to_string()),
            HttpError::Request(error) if error.is_connect() => {
                ProviderError::unavailable(format!("could not connect to {host}: {}", root_cause(&error)))
            }
            HttpError::Body { reason, .. } if reason.contains("length limit") => {
                ProviderError::rejected("file_too_large")
            }
            _ => ProviderError::unconfirmed(format!("{host} did not answer")),
        })
    }
}

fn forbidden(ip: IpAddr) -> ProviderError {
    ProviderError::misconfigured(format!(
        "{ip} is not a public address, and not in channels.allowed_networks"
    ))
}

pub(crate) fn root_cause(error: &(dyn std::error::Error + 'static)) -> String {
    error.source().map_or_else(|| error.to_string(), root_cause)
}

/// The URL of a mail server or an SMS centre.
#[derive(Debug, Clone)]
pub(crate) struct ServerUrl {
    pub host: String,
    pub port: u16,
    /// Whether TLS begins with the connection.
    pub implicit_tls: bool,
    /// Without the leading slash, and still percent-encoded.
    pub path: String,
}

impl ServerUrl {
    pub fn parse(url: &str) -> Result<Self, ProviderError> {
        let invalid = || ProviderError::misconfigured("the server's URL is not valid");
        let url: Uri = url.parse().map_err(|_| invalid())?;
        let (port, implicit_tls) = match url.scheme_str() {
            Some("imap") => (143, false),
            Some("imaps") => (993, true),
            Some("smtp") => (587, false),
            Some("smtps") => (465, true),
            Some("smpp") => (2775, false),
            Some("smpps") => (3550, true),
            _ => return Err(invalid()),
        };
        Ok(Self {
            host: url.host().ok_or_else(invalid)?.trim_matches(['[', ']']).to_owned(),
            port: url.port_u16().unwrap_or(port),
            implicit_tls,
            path: url.path().trim_start_matches('/').to_owned(),
        })
    }

    /// Whether a mail server must be asked for STARTTLS. A password travels in the clear only to a literal loopback address.
    pub fn needs_starttls(&self) -> bool {
        !self.implicit_tls && !self.host.parse::<IpAddr>().is_ok_and(|it| it.is_loopback())
    }

    async fn connecting<T>(&self, step: impl Future<Output = io::Result<T>>) -> Result<T, ProviderError> {
        let result = tokio::time::timeout(CONNECT_TIMEOUT, step).await;
        result.unwrap_or_else(|_| Err(io::ErrorKind::TimedOut.into())).map_err(|error| {
            ProviderError::unavailable(format!("could not connect to {}:{}: {error}", self.host, self.port))
        })
    }
}
