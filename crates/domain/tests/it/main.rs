//! All integration tests of this crate, in one program.
#![allow(clippy::unwrap_used, reason = "a test that cannot go on fails")]

mod erlang_reference;
mod handed_on;
mod priced_as_modelled;
mod tidy;
mod work_seconds;
