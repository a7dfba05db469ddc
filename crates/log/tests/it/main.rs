//! All integration tests of this crate, in one program.
#![allow(clippy::unwrap_used, reason = "a test that cannot go on fails")]

#[path = "../../../runtime/tests/it/certificates.rs"]
mod certificates;
mod kafka_support;
#[path = "../../../exports/tests/it/peer.rs"]
mod peer;
mod spool_support;

mod event_log;
mod silent_broker;
mod spool;
mod spool_kafka;
mod spool_schedules;
