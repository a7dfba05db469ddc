//! A disk that forgets unsynced writes, histories of a replica on it, and the state that must be there after a crash.
#![allow(dead_code, clippy::unwrap_used, reason = "tests")]

pub mod commands;
pub mod disk;
pub mod history;
pub mod oracle;
pub mod rng;
pub mod simulated_disk;
