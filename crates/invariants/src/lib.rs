//! Checks the promises over the logs.
//!
//! Each file of [`checks`] states one promise and finds where the logs break it. [`verify`] reads the logs once and gives them to all
//! checks, and keeps most of their state in temporary files. `tests/it/planted.rs` shows that each check finds the violation that it is for.

pub mod checks;
mod history;
mod logs;
pub mod recount;
mod recovered;
mod verifier;

pub use checks::{INVARIANTS, Invariant, Violation, check, check_all};
pub use history::{History, LocatedFact, RecordLocation};
pub use logs::{Logs, Partitions};
pub use recovered::{Explained, RecoveryBoundary};
pub use trunkline_spill::Scratch;
pub use verifier::{Findings, verify};
