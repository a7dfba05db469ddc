//! A small SIP user agent over UDP (RFC 3261) for thousands of parties on one socket. It talks to media nodes directly, without
//! a proxy.

mod dialog;
mod endpoint;
pub mod message;

pub(crate) use dialog::{Dialog, TRANSACTION_TIMEOUT};
pub(crate) use endpoint::Endpoint;
