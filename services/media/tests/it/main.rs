//! All integration tests of this crate, in one program.
#![allow(clippy::unwrap_used, reason = "a test that cannot go on fails")]

mod support;

mod announcements;
mod bots;
mod call_control;
mod callback;
mod calls;
mod campaigns;
mod config_changes;
mod external_numbers;
mod failover;
mod flows;
mod interpreters;
mod lease_lost;
mod monitoring;
mod orphans;
mod outage;
mod queue_exits;
mod recordings;
mod ring_groups;
mod signalling;
mod text_prompts;
mod transfers;
mod voicemail;
