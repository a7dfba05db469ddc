//! All integration tests of this crate, in one program.
#![allow(clippy::unwrap_used, reason = "a test that cannot go on fails")]

mod common;
mod crash;

mod bounded;
mod channels;
mod clocks;
mod config_changes;
mod crash_points;
mod desks;
mod disk;
mod feature_level;
mod identity;
mod lane;
mod membership;
mod minority;
mod old_bytes;
mod presence;
mod reservation;
mod resumed;
mod service;
mod store;
mod three;
