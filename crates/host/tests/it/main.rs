//! All integration tests of this crate, in one program.
#![allow(clippy::unwrap_used, reason = "a test that cannot go on fails")]

mod agent_streams;
mod cell_host;
mod database_host;
mod directory_snapshot;
mod host;
mod lease;
mod owner_client;
mod placement;
mod shared_directory;
mod support;
