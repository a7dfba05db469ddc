//! A disk that forgets unsynced writes, histories of a replica on it, and the state that must be there after a crash.
#![allow(dead_code, clippy::unwrap_used, reason = "tests")]

pub mod commands;
pub mod disk;
pub mod history;
pub mod oracle;
pub mod simulated_disk;

/// A number of `low..=high`.
fn between(rng: &mut trunkline_model::kernel::Rng, low: u64, high: u64) -> u64 {
    low + rng.below(high - low + 1)
}
