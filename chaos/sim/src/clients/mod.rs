//! The clients of agent-state.

mod lease;
mod media;
mod owner;
mod person;
pub(crate) mod requests;
pub(crate) mod routed;

pub(crate) use lease::Lease;
pub(crate) use media::Media;
pub(crate) use owner::Owner;
pub(crate) use person::Person;
pub(crate) use requests::PendingRequests;
