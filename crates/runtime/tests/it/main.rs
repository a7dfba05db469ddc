//! All integration tests of this crate, in one program.
#![allow(clippy::unwrap_used, reason = "a test that cannot go on fails")]

mod event_log_support;
mod kafka_support;
#[path = "../../../exports/tests/it/peer.rs"]
mod peer;
mod spool_support;
#[macro_use]
mod support;

mod config;
mod drain;
mod event_log_bucket;
mod event_log_contract;
mod event_log_crash;
mod event_log_damage;
mod event_log_full_disk;
#[cfg(feature = "kafka")]
mod event_log_kafka;
#[cfg(feature = "kafka")]
mod event_log_kafka_faults;
#[cfg(feature = "kafka")]
mod event_log_kafka_secure;
mod event_log_tools;
mod event_log_upgrade;
mod grpc;
mod health;
mod host;
mod lease;
mod names;
mod reasons;
mod silent_servers;
mod spool;
#[cfg(feature = "kafka")]
mod spool_kafka;
mod spool_schedules;
mod telemetry;
mod tls;
