//! Rosters: the shifts of a staff group's agents in one week (docs/rosters.md).

mod fold;

pub use fold::{Absence, Draft, Excuse, Rosters, ShiftVersion, Swap, SwapTerms, WeekRoster};
