//! Sample definitions and facts for tests, benches and simulations. All fields have defaults, and a test sets only
//! those that it is about:
//!
//! ```text
//! Queue { waiting_count_max: 3, ..samples::queue("orders") }
//! Call { visit: 2, ..call.clone() }.abandoned()
//! ```
//!
//! Other crates use this module through the cargo feature `samples` in their dev-dependencies. Names omit the prefix of
//! their ids: `queue("orders")` has the id `que_orders`. Times given as numbers are Unix times in milliseconds.

mod agents;
mod call;
mod definitions;
mod recorder;

pub use agents::*;
pub use call::{Call, call};
pub use definitions::*;
pub use recorder::{FactRecorder, record};

use crate::vocabulary::IdError;

/// The default company: `cmp_aurora`.
pub const COMPANY: &str = "aurora";

/// Quotes, a backslash, control characters, letters outside ASCII, a combining accent and an invisible space.
pub const AWKWARD_TEXT: &str = "\"it's\" \\ \0\t\r\n\u{1b}\u{7f} Zoë 語 🙂 e\u{301}\u{200b}";

/// Reads an id of whatever kind is wanted: `id("que_orders")`.
///
/// # Panics
/// When the id is invalid.
#[track_caller]
pub fn id<T: std::str::FromStr<Err = IdError>>(text: &str) -> T {
    text.parse().unwrap_or_else(|error| panic!("{error}"))
}
