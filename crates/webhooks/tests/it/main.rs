//! Webhooks over an embedded log, against receivers on loopback.

#![allow(clippy::unwrap_used, reason = "a test that cannot go on fails")]

mod bitrix24;
mod delivery;
mod feed;
mod signature;
mod support;
