//! Failures of providers, classified by what the caller may do next.

use std::time::Duration;

use trunkline_https::retry_after;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum FailureKind {
    /// The request had no effect and may be repeated.
    Transient,
    /// A fault of the account: wrong credentials or settings, a lock, or a quota that is used up. The request may be repeated
    /// when that is over.
    Misconfigured,
    /// The provider refuses this message for good.
    Rejected,
    /// The request may have had its effect, but no answer arrived.
    Unconfirmed,
}

/// A failed request. It holds no text of the provider and no URL, because these quote addresses and tokens.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{description}")]
pub struct ProviderError {
    pub kind: FailureKind,
    /// A short code for facts and agents, as `smtp_550`.
    pub code: String,
    /// How long the provider asked the caller to wait.
    pub retry_after: Option<Duration>,
    /// Whether a transient failure concerns one recipient, and says nothing about the inbox.
    pub of_recipient: bool,
    description: String,
}

impl ProviderError {
    pub fn new(kind: FailureKind, code: impl Into<String>, description: impl Into<String>) -> Self {
        Self {
            kind,
            code: code.into(),
            retry_after: None,
            of_recipient: false,
            description: description.into(),
        }
    }

    /// A server that cannot be reached, or that broke off before the request had an effect.
    pub fn unavailable(description: impl Into<String>) -> Self {
        Self::new(FailureKind::Transient, "unavailable", description)
    }

    /// Wrong credentials or settings.
    pub fn misconfigured(description: impl Into<String>) -> Self {
        Self::new(FailureKind::Misconfigured, "misconfigured", description)
    }

    /// A message that can never be sent.
    pub fn rejected(code: impl Into<String>) -> Self {
        let code = code.into();
        Self::new(FailureKind::Rejected, code.clone(), format!("the message was refused: {code}"))
    }

    /// A request without an answer.
    pub fn unconfirmed(description: impl Into<String>) -> Self {
        Self::new(FailureKind::Unconfirmed, "no_answer", description)
    }

    /// The failure that an HTTP response other than 2xx stands for.
    pub(crate) fn of_response<B>(response: &http::Response<B>) -> Self {
        let status = response.status().as_u16();
        let kind = match status {
            401 | 300..=399 => FailureKind::Misconfigured,
            // A proxy gave up; the server behind it may have done the work.
            502 | 504 => FailureKind::Unconfirmed,
            408 | 429 | 500..=599 => FailureKind::Transient,
            _ => FailureKind::Rejected,
        };
        let description = format!("the provider answered with status {status}");
        Self {
            retry_after: retry_after(response.headers()),
            ..Self::new(kind, format!("http_{status}"), description)
        }
    }
}
