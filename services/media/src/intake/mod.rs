//! Starts the task of a new contact, and brings later requests to it.

pub(crate) mod arrival;
pub(crate) mod dispatch;
pub(crate) mod lead;
pub(crate) mod opening;
pub(crate) mod outbound;
pub(crate) mod phone_calls;
pub(crate) mod refusals;
