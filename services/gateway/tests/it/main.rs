//! All integration tests of this crate, in one program.
#![allow(clippy::unwrap_used, reason = "a test that cannot go on fails")]

#[macro_use]
mod support;

mod audit;
mod edge;
mod files;
mod floor;
mod grpc;
mod permissions;
mod providers;
mod rest;
mod session;
mod streams;
mod tenancy;
mod web_chat;
