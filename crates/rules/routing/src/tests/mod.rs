//! Tests of the whole router. `bench.rs` gives it logs and collects what it does; `sim.rs` lets a small world act on it.

use super::*;

pub(super) mod bench;
mod boards;
mod channels;
mod complaints;
mod config_changes;
mod explain;
mod limits;
pub(super) mod naive;
mod orders;
mod pools;
mod presets;
mod promises;
mod property;
mod pushed;
mod recovery;
mod rings;
mod selection;
mod shares;
mod sim;
mod sim_directory;
mod steps;
mod switches;
mod table;
mod unserved;
mod wanted;
