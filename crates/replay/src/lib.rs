//! A day of calls through the real routing core, in virtual time.
//!
//! [`day`] replays a [`Day`]: calls with their arrival time, talk time and patience, and agents with their shifts. The router is
//! the production one; [`cell`] stubs agent-state, media nodes and logs, granting every request and connecting at once. Nothing
//! here waits or reads a clock.
//!
//! What a log lacks is assumed, and the output lists the assumptions. See [`log`] for what is inferred, [`patience`] for how long
//! answered callers would have waited, [`bank`] and [`queue_log`] for the supported logs, and [`text`] for their encodings.
//!
//! [`what_if`] plays a roster with the operator's own definitions, and prices it.
//!
//! [`cdr`] reads the CDRs of other products, [`import`] turns them into facts, and [`costs`] reads what is passed on to clients.
//! [`volumes`] reads their interval reports.

mod agents;
pub mod bank;
pub mod calibration;
pub mod cdr;
mod cell;
mod content;
pub mod costs;
pub mod day;
mod files;
pub mod import;
pub mod intervals;
pub mod log;
pub mod patience;
pub mod queue_log;
pub mod random;
mod sampling;
pub mod strategy;
pub mod volumes;
pub mod what_if;

pub use day::{Agent, Call, Day, End, Queue, Shift, play, play_and_tell};
