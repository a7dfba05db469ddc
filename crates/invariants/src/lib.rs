//! Checks the promises over the logs.
//!
//! Each file of [`checks`] states one promise and has a pure check that finds where a [`History`] breaks it.
//! `trunkline verify` runs the checks over the logs of a cluster. `tests/it/planted.rs` shows that each check finds the
//! violation that it is for.

pub mod checks;
mod folds;
mod history;
pub mod recount;
mod recovered;

pub use checks::{INVARIANTS, Invariant, Violation, check_all};
pub use history::{History, LocatedFact, RecordLocation};
pub use recovered::{Explained, RecoveryCut};
