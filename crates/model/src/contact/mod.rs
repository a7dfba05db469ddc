//! The model of a contact that reports, lists, exports and billing share: its [`Origin`] and its segments.
//!
//! A segment is one queue's ([`QueueSegment`]) or one agent's ([`AgentSegment`]) part in a contact. [`ContactHistory`]
//! derives both from the contacts log alone. An agent's hold, wrap-up and wrap-up code are in the agents log, and
//! readers join them by the segment's offer.

mod history;
mod personal;
mod segment;
#[cfg(test)]
mod tests;

pub use history::{ContactHistory, Origin};
pub use personal::{PersonalMap, map_number};
pub use segment::{AgentRole, AgentSegment, QueueEntry, QueueExit, QueueOutcome, QueueSegment};
