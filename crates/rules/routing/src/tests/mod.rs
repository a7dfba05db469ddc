//! Tests of the whole router. `bench.rs` gives it logs and collects what it does; `sim.rs` lets a small world act on it.

use super::*;

pub(super) mod bench;
mod blending;
mod boards;
mod channels;
mod choose;
mod complaints;
mod config_changes;
mod explain;
pub(super) mod naive;
mod orders;
mod pools;
mod property;
mod queue;
mod recovery;
mod released;
mod shares;
mod sim;
mod sim_directory;
mod table;
