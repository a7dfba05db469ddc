//! SIP: our own messages, dialogs, authentication and checks, on top of rsipstack's transactions (ADR 0004).
//!
//! [`stack::Stack`] is the way to the network. Requests come in as [`stack::ServerTransaction`]s and go out as
//! [`stack::ClientTransaction`]s. Both carry our own [`message::Message`]s, so the rest of the service does not
//! depend on rsipstack.

pub mod addresses;
mod certificate;
pub mod dialog;
pub mod digest;
pub mod fields;
mod forked;
pub mod info;
pub mod message;
pub mod outbound;
pub mod peer;
pub mod prack;
pub mod privacy;
mod resolver;
pub mod session_timer;
mod srv;
pub mod stack;
mod tcp;
pub mod tls;
pub mod trace;
mod transactions;
pub mod trunks;
pub mod validator;
