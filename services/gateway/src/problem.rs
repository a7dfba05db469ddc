//! Errors in the form of RFC 9457: `application/problem+json` with a machine-readable `reason`.

use axum::response::{IntoResponse, Response};
use http::header::{ALLOW, CONTENT_TYPE, RETRY_AFTER, WWW_AUTHENTICATE};
use http::{HeaderValue, StatusCode};
use serde_json::json;
use tonic::{Code, Status};
use trunkline_runtime::grpc;
use trunkline_runtime_host::owner_client::{away_service, not_installed};

/// The reasons of UNAVAILABLE whose messages are written for clients. Other messages may name paths and addresses.
const TOLD_REASONS: [&str; 7] = [
    "GATE_UNAVAILABLE",
    "JOURNAL_UNAVAILABLE",
    "COMPANY_MOVING",
    "KEY_STORE_UNAVAILABLE",
    "THREADS_UNAVAILABLE",
    "RECORDING_UNREADABLE",
    "DISK_FULL",
];

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Problem {
    pub(crate) status: StatusCode,
    /// Upper snake case; part of the contract.
    pub(crate) reason: String,
    pub(crate) detail: String,
    /// The allowed methods, for 405.
    allow: Option<String>,
    retry_after_seconds: Option<i64>,
}

impl Problem {
    pub(crate) fn new(status: StatusCode, reason: &str, detail: impl Into<String>) -> Self {
        Self {
            status,
            reason: reason.to_owned(),
            detail: detail.into(),
            allow: None,
            retry_after_seconds: None,
        }
    }

    /// The API key is missing or unknown.
    pub(crate) fn unauthenticated() -> Self {
        Self::new(
            StatusCode::UNAUTHORIZED,
            "UNAUTHENTICATED",
            "sign in, or send a known API key as Authorization: Bearer <key>",
        )
    }

    pub(crate) fn signed_out() -> Self {
        Self::new(StatusCode::UNAUTHORIZED, "SIGNED_OUT", "this session is over: sign in again")
    }

    /// The single response for everything that a client may not see, whether it exists or not.
    pub(crate) fn nothing() -> Self {
        Self::new(StatusCode::NOT_FOUND, "NOT_FOUND", "this does not exist, or you have no access to it")
    }

    /// A person is signed in, and the request may come from another site's page.
    pub(crate) fn from_elsewhere() -> Self {
        let detail = "a request that changes something by cookie carries the header X-Trunkline-Portal: 1";
        Self::new(StatusCode::FORBIDDEN, "PORTAL_HEADER_NEEDED", detail)
    }

    /// Something that exists, and that a person's role does not allow.
    pub(crate) fn forbidden() -> Self {
        Self::new(StatusCode::FORBIDDEN, "ROLE_FORBIDS", "the role of this person does not allow this")
    }

    pub(crate) fn too_many(reason: &str, detail: impl Into<String>, seconds: i64) -> Self {
        let told = Self::new(StatusCode::TOO_MANY_REQUESTS, reason, detail);
        Self { retry_after_seconds: Some(seconds), ..told }
    }

    pub(crate) fn invalid(reason: &str, detail: impl Into<String>) -> Self {
        Self::new(StatusCode::BAD_REQUEST, reason, detail)
    }

    pub(crate) fn method_not_allowed(allow: &[String]) -> Self {
        let allow = allow.join(", ");
        let detail = format!("this path knows {allow} only");
        Self { allow: Some(allow), ..Self::new(StatusCode::METHOD_NOT_ALLOWED, "METHOD_NOT_ALLOWED", detail) }
    }

    /// A service's status. Codes map as in google/rpc/code.proto, except that PERMISSION_DENIED is 404, because a key
    /// must not learn what it may not see, and CANCELLED is 504, because only a deadline cancels here.
    pub(crate) fn of(service: &str, status: &Status) -> Self {
        let service = away_service(status).unwrap_or(service);
        let reason = |fallback: &str| grpc::reason_of(status).unwrap_or(fallback).to_owned();
        let told = |http, fallback| Self::new(http, &reason(fallback), status.message());
        match status.code() {
            Code::InvalidArgument => told(StatusCode::BAD_REQUEST, "INVALID_ARGUMENT"),
            Code::FailedPrecondition => told(StatusCode::BAD_REQUEST, "FAILED_PRECONDITION"),
            Code::OutOfRange => told(StatusCode::BAD_REQUEST, "OUT_OF_RANGE"),
            Code::NotFound => told(StatusCode::NOT_FOUND, "NOT_FOUND"),
            Code::PermissionDenied | Code::Unauthenticated => Self::nothing(),
            Code::AlreadyExists => told(StatusCode::CONFLICT, "ALREADY_EXISTS"),
            Code::Aborted => told(StatusCode::CONFLICT, "CONFLICT"),
            Code::ResourceExhausted => told(StatusCode::TOO_MANY_REQUESTS, "RESOURCE_EXHAUSTED"),
            Code::Unimplemented => told(StatusCode::NOT_IMPLEMENTED, "UNIMPLEMENTED"),
            Code::DeadlineExceeded | Code::Cancelled => {
                let detail = format!("{service} did not answer in time");
                Self::new(StatusCode::GATEWAY_TIMEOUT, "DEADLINE_EXCEEDED", detail)
            }
            Code::Unavailable => {
                let detail = match grpc::reason_of(status) {
                    Some(reason) if TOLD_REASONS.contains(&reason) => status.message().to_owned(),
                    Some("ARCHIVE_AWAY") => {
                        "no document is issued while its number cannot be noted in the archive".to_owned()
                    }
                    _ if not_installed(status) => format!("{service} is not installed, or has never run"),
                    _ => format!("{service} does not answer now"),
                };
                Self::new(StatusCode::SERVICE_UNAVAILABLE, &reason("UNAVAILABLE"), detail)
            }
            // A status that a service sent has no source. This one is from a connection that broke during the request.
            Code::Unknown | Code::Internal if std::error::Error::source(status).is_some() => Self::new(
                StatusCode::SERVICE_UNAVAILABLE,
                "UNAVAILABLE",
                format!("the connection to {service} broke"),
            ),
            Code::Ok | Code::Unknown | Code::Internal | Code::DataLoss => {
                // The details are for us, not for the client.
                tracing::error!(service, code = ?status.code(), message = status.message(), "service failed");
                let detail = format!("{service} failed at this request");
                Self::new(StatusCode::INTERNAL_SERVER_ERROR, "INTERNAL", detail)
            }
        }
    }
}

impl Problem {
    pub(crate) fn json(&self) -> String {
        let title = self.status.canonical_reason().unwrap_or("Problem");
        let body = json!({
            "type": "about:blank",
            "title": title,
            "status": self.status.as_u16(),
            "detail": self.detail,
            "reason": self.reason,
        });
        body.to_string()
    }
}

impl IntoResponse for Problem {
    fn into_response(self) -> Response {
        let mut response = (self.status, self.json()).into_response();
        let headers = response.headers_mut();
        headers.insert(CONTENT_TYPE, HeaderValue::from_static("application/problem+json"));
        if self.status == StatusCode::UNAUTHORIZED {
            headers.insert(WWW_AUTHENTICATE, HeaderValue::from_static("Bearer"));
        }
        if self.status == StatusCode::SERVICE_UNAVAILABLE {
            headers.insert(RETRY_AFTER, HeaderValue::from_static("1"));
        }
        if let Some(seconds) = self.retry_after_seconds {
            headers.insert(RETRY_AFTER, HeaderValue::from(seconds));
        }
        if let Some(allow) = self.allow.and_then(|allow| HeaderValue::try_from(allow).ok()) {
            headers.insert(ALLOW, allow);
        }
        response
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_connection_that_breaks_is_no_internal_error() {
        let http = |status: Status| Problem::of("billing", &status).into_response().status();
        let reset = std::io::Error::from(std::io::ErrorKind::ConnectionReset);
        assert_eq!(http(Status::from_error(Box::new(reset))), StatusCode::SERVICE_UNAVAILABLE);
        assert_eq!(http(Status::internal("a bug")), StatusCode::INTERNAL_SERVER_ERROR);
    }

    #[test]
    fn a_client_learns_the_cause_of_an_outage_and_no_path() {
        let detail = |status: &Status| Problem::of("reporting", status).detail;
        let refusal =
            |reason, message: &str| grpc::status_of(grpc::RejectionKind::Unavailable, reason, message);
        assert_eq!(detail(&refusal("JOURNAL_UNAVAILABLE", "the journal is away")), "the journal is away");
        assert!(detail(&refusal("ARCHIVE_AWAY", "no folder /srv/a")).ends_with("noted in the archive"));
        assert_eq!(detail(&refusal("STORE_UNREADABLE", "no file /srv/a")), "reporting does not answer now");

        let mut passed_on = Status::unavailable("no address");
        passed_on.metadata_mut().insert("trunkline-away", "dialler".parse().unwrap());
        assert_eq!(detail(&passed_on), "dialler does not answer now");
        passed_on.metadata_mut().insert("trunkline-not-installed", "1".parse().unwrap());
        assert!(detail(&passed_on).starts_with("dialler is not installed"));
    }
}
