//! All integration tests of this crate, in one program.
#![allow(clippy::unwrap_used, reason = "a test that cannot go on fails")]

mod cell_host;
mod directory_snapshot;
mod host;
mod lease;
mod owners;
mod placement;
mod store_host;
mod support;
