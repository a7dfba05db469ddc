//! How many calls a predictive campaign places (docs/configure/campaigns.md).
//!
//! The [`Pacer`] estimates how many calls are worth the risk. The [`Budget`] has the last word, in integers, so no wrong estimate
//! can break the abandon limit.

mod budget;
mod counts;
mod durations;
mod pacer;

pub use budget::Budget;
pub use pacer::{Pacer, Pool};

/// How often the dialler asks the pacer, and the resolution of the pacer's estimates.
pub const TICK_MS: i64 = 500;

/// An answered call without an agent after this time is abandoned (16 CFR 310.4(b)(1)(iv)).
pub const ABANDON_AFTER_MS: i64 = 2_000;
