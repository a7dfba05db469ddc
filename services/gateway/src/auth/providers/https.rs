//! The HTTP client for identity providers, on hyper like the rest of the process.

use std::time::Duration;

use bytes::Bytes;
use http::{Request, Response};
use http_body_util::{BodyExt, Full, Limited};
use hyper_rustls::HttpsConnector;
use hyper_util::client::legacy::Client;
use hyper_util::client::legacy::connect::HttpConnector;
use hyper_util::rt::TokioExecutor;
use trunkline_https::over_tls;

/// For one request. A person waits for it.
const REQUEST_TIME_MAX: Duration = Duration::from_secs(5);
/// The largest answer taken.
const ANSWER_BYTES_MAX: usize = 1 << 20;

/// Why a provider did not answer.
#[derive(Debug, thiserror::Error)]
pub(crate) enum HttpsError {
    #[error("the request failed")]
    Request(#[from] hyper_util::client::legacy::Error),
    #[error("the answer broke off or is too large: {0}")]
    Answer(String),
    #[error("no answer in time")]
    Late,
}

#[derive(Clone)]
pub(crate) struct Https(Client<HttpsConnector<HttpConnector>, Full<Bytes>>);

impl Https {
    /// A client that trusts the certificates of the system.
    ///
    /// # Errors
    /// When the library cannot be set up.
    pub(crate) fn new() -> Result<Self, rustls::Error> {
        Ok(Self(Client::builder(TokioExecutor::new()).build(over_tls(HttpConnector::new())?)))
    }

    /// Sends a request. Redirects are not followed: a provider that sends elsewhere is not the one that was named.
    pub(crate) async fn send(&self, request: Request<Vec<u8>>) -> Result<Response<Vec<u8>>, HttpsError> {
        let answer = async {
            let answer = self.0.request(request.map(|body| Full::new(Bytes::from(body)))).await?;
            let (head, body) = answer.into_parts();
            let body = Limited::new(body, ANSWER_BYTES_MAX).collect().await;
            let body = body.map_err(|error| HttpsError::Answer(error.to_string()))?;
            Ok(Response::from_parts(head, body.to_bytes().to_vec()))
        };
        tokio::time::timeout(REQUEST_TIME_MAX, answer).await.unwrap_or(Err(HttpsError::Late))
    }
}
