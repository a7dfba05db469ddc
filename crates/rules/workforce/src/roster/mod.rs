//! Rosters: the shifts of a staff group's agents in one week (docs/use/planner.md).
//!
//! | job | file |
//! |---|---|
//! | the fold; the days of a week | `fold.rs`; `week.rs` |
//! | the hard rules; the breaks of a shift | `check.rs`; `breaks.rs` |
//! | a planner's changes; leave and swaps; shortfalls | `planner.rs`; `requests.rs`; `cover.rs` |
//! | the solver's input and output | `draft.rs` |
//! | spreadsheets; calendar feeds | `sheet.rs`; `calendar.rs` |
//! | adherence and conformance | `adherence.rs` |

pub mod adherence;
mod breaks;
pub mod calendar;
mod check;
mod cover;
mod draft;
mod fold;
mod planner;
mod records;
mod rejection;
mod requests;
mod rosters;
pub mod sheet;
#[cfg(test)]
mod tests;
mod week;

pub use check::{Rule, Violation};
pub use cover::Shortfall;
pub use draft::SolverInput;
pub(crate) use fold::fold;
pub use planner::Planner;
pub use records::{Absence, Draft, Excuse, ShiftVersion, Swap, SwapTerms, WeekRoster};
pub use rejection::Rejection;
pub use requests::RequestId;
pub use rosters::Rosters;
pub use week::{DAY, QUARTER, Week};
