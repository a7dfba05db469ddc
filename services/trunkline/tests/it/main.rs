//! All integration tests of this crate, in one program.
#![allow(clippy::unwrap_used, reason = "a test that cannot go on fails")]

#[allow(dead_code, reason = "media's own tests use the rest")]
#[path = "../../../media/tests/it/support/bot.rs"]
mod bot;
#[path = "../../../../crates/exports/tests/it/peer.rs"]
mod peer;
#[allow(dead_code, reason = "media's own tests use the rest")]
#[path = "../../../media/tests/it/support/rtp.rs"]
mod rtp;
mod support;
#[allow(dead_code, reason = "media's own tests use the rest")]
#[path = "../../../media/tests/it/support/ua.rs"]
mod ua;

mod bad_disk;
mod bad_input;
mod cells;
mod cli;
mod configuration;
mod contacts;
mod first_company;
mod forecast;
mod forgotten;
mod import;
mod inboxes;
mod invoices;
mod kafka;
mod kill;
mod portal;
mod privacy;
mod rate;
mod rebuild;
mod replay_day;
mod rosters;
mod scope;
mod sign_in;
mod trace;

/// Longer than anything here may take.
const PATIENCE: std::time::Duration = std::time::Duration::from_secs(30);
/// The number to which `ua` addresses OPTIONS.
const SALES: &str = "4930222222";
