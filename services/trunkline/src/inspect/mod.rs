//! Commands that read, copy and check the event logs.

pub(crate) mod audit;
pub(crate) mod contact;
pub(crate) mod export;
mod leg_quality;
mod repair;
pub(crate) mod replay;
pub(crate) mod sip_trace;
pub(crate) mod tail;
pub(crate) mod topics;
pub(crate) mod verify;
