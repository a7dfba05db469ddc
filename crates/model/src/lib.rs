//! The shared part of Trunkline's pure core. It never reads a clock, a socket or a disk.
//!
//! Read it in this order: [`kernel`] (the three shapes of all code that decides), [`vocabulary`] (ids, time, money,
//! numbers), [`facts`] (the content of each log), [`contact`] (a contact's origin and segments). The rules of each service are
//! in `crates/rules`. Tests take definitions and facts from `samples`.

mod canonical;
pub mod card_number;
pub mod contact;
pub mod csv;
pub mod facts;
pub mod kernel;
#[cfg(any(test, feature = "samples"))]
pub mod samples;
pub mod stores;
pub mod text;
pub mod vocabulary;
