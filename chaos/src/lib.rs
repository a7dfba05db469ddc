//! Checks the promises over the logs.
//!
//! Each file of [`invariants`] states one promise and has a pure check that finds where a [`History`] breaks it.
//! `trunkline verify` runs the checks over the logs of a cluster. `tests/it/planted.rs` shows that each check finds the
//! violation that it is for.

mod history;
pub mod invariants;

pub use history::{History, LocatedFact, RecordLocation};
pub use invariants::{INVARIANTS, Invariant, Violation, check_all};
