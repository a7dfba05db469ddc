//! All integration tests of this crate, in one program.
#![allow(clippy::unwrap_used, reason = "a test that cannot go on fails")]

mod common;
#[path = "../../../../crates/host/tests/it/support/mod.rs"]
mod support;

mod access;
mod announcements;
mod approvals;
mod audit;
mod campaigns;
mod change_sets;
mod channels;
mod contracts;
mod documents;
mod exits;
mod import;
mod inboxes;
mod integrations;
mod parties;
mod parts;
mod printing;
mod rules;
mod selection;
mod service;
mod terms;
