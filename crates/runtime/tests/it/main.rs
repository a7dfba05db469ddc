//! All integration tests of this crate, in one program.
#![allow(clippy::unwrap_used, reason = "a test that cannot go on fails")]

mod kafka_support;
#[path = "../../../exports/tests/it/peer.rs"]
mod peer;
mod spool_support;
#[macro_use]
mod support;

mod cell_host;
mod config;
mod drain;
mod event_log;
mod grpc;
mod health;
mod host;
mod lease;
mod names;
mod owners;
mod placement;
mod reasons;
mod silent_servers;
mod spool;
#[cfg(feature = "kafka")]
mod spool_kafka;
mod spool_schedules;
mod store_host;
mod telemetry;
mod tls;
