//! Rosters: the shifts of a staff group's agents in one week (docs/use/planner.md).
//!
//! | job | file |
//! |---|---|
//! | the fold; the days of a week | `fold.rs`; `week.rs` |
//! | the hard rules; the breaks of a shift | `check.rs`; `breaks.rs` |
//! | overtime and the balance of hours; the shifts of a template | `hours.rs`; `templates.rs` |
//! | a planner's changes; swaps, offers and the answers to requests | `planner.rs`; `requests.rs` |
//! | leave, its balances and quotas; the times of meetings and coaching | `leave/`; `activities.rs` |
//! | cover and shortfalls by skill; the agents who could close one | `cover.rs`; `extra_shifts.rs` |
//! | availability, fixed shifts, rotations and preferences | `patterns.rs` |
//! | the solver's input and output | `draft/` |
//! | spreadsheets; calendar feeds | `sheet/`; `calendar.rs` |
//! | adherence and conformance | `adherence.rs` |

mod activities;
pub mod adherence;
mod breaks;
pub mod calendar;
mod check;
mod cover;

mod draft;
mod extra_shifts;
mod fold;
mod hours;
mod leave;
mod patterns;
mod planner;
mod records;
mod rejection;
mod requests;
mod rosters;
pub mod sheet;
mod templates;
#[cfg(test)]
mod tests;
mod week;

pub use activities::{ActivityRequest, Attendance};
pub use check::{Rule, Violation};
pub use cover::{Cover, Need, Shortfall};
pub use draft::{Overtime, Priority, SolverInput, SolverOptions};
pub use extra_shifts::Candidate;
pub(crate) use fold::fold;
pub use hours::WeekHours;
pub use leave::{LeaveBalance, LeaveDay, LeaveLimits, LeaveOrigin, LeaveRequest};
pub use patterns::{AgentFit, ShiftCounts};
pub use planner::Planner;
pub use records::{Absence, Draft, Excuse, Leave, ShiftVersion, Swap, SwapTerms, WeekRoster};
pub use rejection::Rejection;
pub use requests::{RequestId, Verdict};
pub use rosters::Rosters;
pub use week::{DAY, QUARTER, Week};
