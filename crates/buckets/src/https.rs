//! Lets `object_store` use the process's HTTP client. Objects are small or read in parts, so bodies are held whole.

use std::fmt;
use std::time::Duration;

use async_trait::async_trait;
use http_body_util::BodyExt;
use object_store::ClientOptions;
use object_store::client::{
    HttpClient, HttpConnector, HttpError, HttpErrorKind, HttpRequest, HttpResponse, HttpService,
};
use trunkline_https as https;

/// The slowest upload that is waited for, in bytes a second. The client does not see how far one has come.
const UPLOAD_RATE_MIN: u64 = 64 << 10;

/// Makes clients that end a request when the service has been silent for this time.
#[derive(Debug)]
pub(super) struct Connector(pub Duration);

impl HttpConnector for Connector {
    fn connect(&self, _: &ClientOptions) -> object_store::Result<HttpClient> {
        let client = https::HttpClient::new()
            .map_err(|error| object_store::Error::Generic { store: "S3", source: Box::new(error) })?;
        Ok(HttpClient::new(Adapter(client, self.0)))
    }
}

struct Adapter(https::HttpClient, Duration);

impl fmt::Debug for Adapter {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Adapter")
    }
}

#[async_trait]
impl HttpService for Adapter {
    async fn call(&self, request: HttpRequest) -> Result<HttpResponse, HttpError> {
        let (head, body) = request.into_parts();
        let request = http::Request::from_parts(head, body.collect().await?.to_bytes());
        let begun_within = self.1 + Duration::from_secs(request.body().len() as u64 / UPLOAD_RATE_MIN);
        // `object_store` uses the error kind to decide whether to retry.
        match self.0.transfer(request, begun_within, self.1).await {
            Ok(response) => Ok(response.map(Into::into)),
            Err(https::HttpError::Request(error)) => {
                let kind = if error.is_connect() { HttpErrorKind::Connect } else { HttpErrorKind::Request };
                Err(HttpError::new(kind, error))
            }
            Err(error @ https::HttpError::TimedOut) => Err(HttpError::new(HttpErrorKind::Timeout, error)),
            Err(error) => Err(HttpError::new(HttpErrorKind::Interrupted, error)),
        }
    }
}
