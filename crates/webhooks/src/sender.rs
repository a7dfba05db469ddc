//! Posts requests to the servers of companies.
//!
//! Their URLs come from the configuration document, which could thus make this process call any host near it (SSRF). Addresses that
//! are not public must be allowed by a setting, and only those may be called without TLS.

use std::io;
use std::net::IpAddr;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use http::header::{CONTENT_TYPE, USER_AGENT};
use http::{HeaderMap, Request, Response};
use trunkline_https::{HttpClient, HttpError, retry_after};
use trunkline_model::vocabulary::Timestamp;
use trunkline_runtime::error_chain;
use trunkline_runtime::network::{Network, is_public};

use crate::bitrix24::PortalLimits;
use crate::signature::Secrets;

const TIMEOUT: Duration = Duration::from_secs(15);
/// The longest response body that is read.
const RESPONSE_BYTES_MAX: usize = 64 << 10;
/// The pause after a 429 without `Retry-After`, and the shortest with it.
const LIMIT_PAUSE: Duration = Duration::from_secs(5);
const PAUSE_MIN: Duration = Duration::from_secs(1);

/// The HTTP client for webhooks. It follows no redirect. Cheap to clone.
#[derive(Clone)]
pub struct Sender {
    tls: HttpClient,
    cleartext: HttpClient,
    pub(crate) portal_limits: Arc<PortalLimits>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Outcome {
    /// The endpoint answered 2xx.
    Delivered {
        status: u16,
    },
    /// The endpoint answered 410: it wants no more requests.
    Gone,
    Failed(Failure),
}

/// Why a request failed. It quotes neither the URL, which may hold a secret, nor the response.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{reason}")]
pub struct Failure {
    /// The HTTP status; zero without a response.
    pub status: u16,
    pub reason: String,
    /// The pause that the server asks for.
    pub retry_after: Option<Duration>,
}

impl Failure {
    pub(crate) fn new(status: u16, reason: String) -> Self {
        Self { status, reason, retry_after: None }
    }

    /// The same failure with the pause that its response asks for. A `limited` server gets one without asking.
    pub(crate) fn with_pause(self, headers: &HeaderMap, limited: bool) -> Self {
        let pause = retry_after(headers).or(limited.then_some(LIMIT_PAUSE));
        Self { retry_after: pause.map(|it| it.max(PAUSE_MIN)), ..self }
    }

    pub(crate) fn of_status(status: u16) -> Self {
        let hint = if (300..400).contains(&status) { ", and redirects are not followed" } else { "" };
        Self::new(status, format!("the endpoint answered {status}{hint}"))
    }
}

impl Sender {
    pub fn new(allowed: Vec<Network>) -> io::Result<Self> {
        let allowed: Arc<[Network]> = allowed.into();
        let client = |tls: bool| {
            let allowed = Arc::clone(&allowed);
            HttpClient::restricted(move |ip| may_connect(&allowed, ip, tls)).map_err(io::Error::other)
        };
        Ok(Self { tls: client(true)?, cleartext: client(false)?, portal_limits: Arc::default() })
    }

    /// Posts a JSON body with the headers of Standard Webhooks, and waits 15 s at most. `webhook_id` is the same in every attempt.
    pub async fn post(
        &self,
        url: &str,
        secrets: &Secrets,
        webhook_id: &str,
        now: Timestamp,
        body: impl Into<Bytes>,
    ) -> Outcome {
        let (body, seconds): (Bytes, _) = (body.into(), now.0.div_euclid(1_000));
        let request = Request::post(url)
            .header("webhook-id", webhook_id)
            .header("webhook-timestamp", seconds)
            .header("webhook-signature", secrets.sign(webhook_id, seconds, &body));
        let response = match self.send(request, body).await {
            Ok(response) => response,
            Err(failure) => return Outcome::Failed(failure),
        };
        match response.status().as_u16() {
            status @ 200..300 => Outcome::Delivered { status },
            410 => Outcome::Gone,
            status => {
                Outcome::Failed(Failure::of_status(status).with_pause(response.headers(), status == 429))
            }
        }
    }

    /// Sends a JSON body. A response whose body is too long, or breaks off, keeps its status and has no body.
    pub(crate) async fn send(
        &self,
        request: http::request::Builder,
        body: Bytes,
    ) -> Result<Response<Bytes>, Failure> {
        let unanswered = |reason: String| Failure::new(0, reason);
        let request =
            request.header(CONTENT_TYPE, "application/json").header(USER_AGENT, "Trunkline").body(body);
        let request = request.map_err(|error| unanswered(format!("the request is malformed: {error}")))?;
        let client = if request.uri().scheme_str() == Some("https") { &self.tls } else { &self.cleartext };
        match client.send(request, TIMEOUT, RESPONSE_BYTES_MAX).await {
            Ok(response) => Ok(response),
            Err(HttpError::Body { status, .. }) => {
                let mut response = Response::new(Bytes::new());
                *response.status_mut() = status;
                Ok(response)
            }
            Err(error) => Err(unanswered(error_chain(&error))),
        }
    }
}

fn may_connect(allowed: &[Network], ip: IpAddr, tls: bool) -> io::Result<()> {
    trunkline_runtime::rehearsal::check()?;
    let reason = match is_public(ip) {
        _ if allowed.iter().any(|network| network.contains(ip)) => return Ok(()),
        true if tls => return Ok(()),
        true => format!("{ip} is a public address, and events are sent there only over https"),
        false => format!("{ip} is no public address, and channels.allowed_networks does not name it"),
    };
    Err(io::Error::new(io::ErrorKind::PermissionDenied, reason))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_allowed_networks_are_called_without_tls_or_without_being_public() {
        let allowed = [Network::parse("10.1.0.0/16").unwrap()];
        for (ip, tls, connects) in [
            ("10.1.0.1", false, true),
            ("10.2.0.1", true, false),
            ("8.8.8.8", true, true),
            ("8.8.8.8", false, false),
        ] {
            assert_eq!(may_connect(&allowed, ip.parse().unwrap(), tls).is_ok(), connects, "{ip} {tls}");
        }
    }
}
