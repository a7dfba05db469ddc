//! A day of calls through the real routing core, in virtual time.
//!
//! [`day`] plays a [`Day`]: calls with the time they came, how long they would talk and how long they would wait, and agents
//! with the times they were there. The router is the one that runs in production; agent-state, media nodes and logs are
//! played by [`cell`], which grants what it is asked for and connects at once. Nothing here waits or reads a clock.
//!
//! What a log lacks is assumed, and the output lists the assumptions. See [`log`] for what is inferred, [`patience`] for how long
//! answered callers would have waited, [`bank`] and [`queue_log`] for the supported logs, and [`text`] for their encodings.
//!
//! [`cdr`] reads the CDRs of other products, [`import`] turns them into facts, and [`costs`] reads what is passed on to clients.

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
pub mod table;

pub use day::{Agent, Call, Day, End, Queue, Shift, play, play_and_tell};
