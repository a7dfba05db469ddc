//! The pure core of Trunkline. It makes every decision, and never reads a clock, a socket or a disk.
//!
//! Read it in this order: [`kernel`] (the three shapes of all code that decides), [`vocabulary`] (ids, time, money,
//! numbers), [`facts`] (the content of each log), [`contact`] (origin and segments), then one module for each service.
//! A module may use the ids and facts of another module, never its state;
//! `tests/it/tidy.rs` checks this. Tests take definitions and facts from `samples`.

pub mod agent_state;
pub mod billing;
pub mod contact;
pub mod directory;
pub mod facts;
pub mod kernel;
pub mod media;
pub mod reporting;
pub mod routing;
#[cfg(any(test, feature = "samples"))]
pub mod samples;
pub mod vocabulary;
