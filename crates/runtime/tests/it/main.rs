//! All integration tests of this crate, in one program.
#![allow(clippy::unwrap_used, reason = "a test that cannot go on fails")]

mod certificates;
mod config;
mod drain;
mod grpc;
mod health;
mod names;
mod reasons;
mod silent_collector;
mod telemetry;
mod tls;
