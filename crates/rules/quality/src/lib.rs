//! The rules of quality management (docs/configure/quality.md, ADR 0054).
//!
//! The state of a cell is a table of rows, folded from its quality, contacts and agents logs. A command is a function that reads
//! the rows through a [`Decision`] and records facts in it.

pub mod bots;
mod contacts;
mod decision;
pub mod drafts;
pub mod evaluations;
pub mod exams;
pub mod figures;
mod fold;
mod periods;
mod rejection;
mod restate;
pub mod speech;
#[cfg(test)]
mod tests;
pub mod trials;

pub use contacts::{ContactSummary, contact};
pub use decision::Decision;
pub use fold::{fold_agent, fold_contact, fold_quality};
pub use periods::LocalMonth;
pub use rejection::Rejection;
