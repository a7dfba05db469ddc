//! All integration tests of this crate, in one program.
#![allow(clippy::unwrap_used, reason = "a test that cannot go on fails")]

mod support;

mod announcing;
mod browser_phone;
mod call_control;
mod callback;
mod calls;
mod carriers;
mod config_changes;
mod flows;
mod foreign;
mod handing_on;
mod home_node;
mod ipv6;
mod lease_lost;
mod leaving;
mod listening;
mod outage;
mod outside;
mod recordings;
mod refreshing;
mod refused;
mod registration;
mod rings;
mod secured;
mod sites;
mod taking_over;
mod voicemail;
