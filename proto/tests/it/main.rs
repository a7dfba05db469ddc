//! All integration tests of this crate, in one program.
#![allow(clippy::unwrap_used, reason = "a test that cannot go on fails")]

mod samples;

mod decode;
mod golden;
mod lint;
mod paging;
mod personal;
mod prose;
mod standards;
