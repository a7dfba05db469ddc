//! All integration tests of this crate, in one program.
#![allow(clippy::unwrap_used, reason = "a test that cannot go on fails")]

#[path = "../../../../crates/exports/tests/it/peer.rs"]
mod peer;
mod support;

mod amounts;
mod audio_quality;
mod cells;
mod deliveries;
mod demand;
mod desk;
mod exports;
mod intraday;
mod periods;
mod rebuild;
mod reported_work;
mod reports;
mod responses;
mod segments;
mod version_9;
mod voicemails;
