//! All integration tests of this crate, in one program.
#![allow(clippy::unwrap_used, reason = "a test that cannot go on fails")]

mod business;
mod planted;
mod seeds;
