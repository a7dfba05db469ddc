//! All integration tests of this crate, in one program.
#![allow(clippy::unwrap_used, reason = "a test that cannot go on fails")]

mod data;

mod bank;
mod cdr;
mod cdr_formats;
mod forms;
mod import;
mod queue_log;
mod tariffs;
mod theory;
mod volumes;
