//! All integration tests of this crate, in one program.
#![allow(clippy::unwrap_used, reason = "a test that cannot go on fails")]

mod pen;

mod architecture;
mod planted;
mod planted_campaigns;
mod planted_oversight;
mod planted_statements;
mod priced_as_modelled;
mod segments;
mod transfers;
mod work_seconds;
