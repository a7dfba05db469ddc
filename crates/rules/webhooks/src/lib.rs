//! The rules of webhooks: which facts are public [`Event`]s, which [`Endpoints`] are defined since when, and in which order and how
//! often an [`Outbox`] attempts each delivery.

mod endpoints;
mod event;
mod outbox;
mod retry;
#[cfg(test)]
mod tests;

pub use endpoints::{DefinedEndpoint, Endpoints};
pub use event::{Event, EventSource, TEST_EVENT, sort_by_time};
pub use outbox::{Attempt, AttemptResult, Delivery, DeliveryState, Outbox, PENDING_MAX};
pub use retry::retry_delay;
