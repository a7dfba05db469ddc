//! All integration tests of this crate, in one program.
#![allow(clippy::unwrap_used, reason = "a test that cannot go on fails")]
#![allow(deprecated, reason = "these tests send without an outbox, by `SendPermit::sample`")]

#[path = "../peers/mod.rs"]
mod peers;

mod mail;
mod reading;
mod samples;
mod servers;
mod submission;
