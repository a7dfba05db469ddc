//! The three shapes of all code that decides, and the parts that they share.

mod canonical;
mod decider;
mod engine;
mod index;
mod projection;
mod rng;
pub mod rows;
mod saved;
mod state_hash;
mod timers;

pub use canonical::{Canonical, NamedTuple, canonical_v1, names_checksum, write_fields};
pub use decider::{Decider, replay};
pub use engine::Engine;
pub use index::Index;
pub use projection::Projection;
pub use rng::Rng;
pub use saved::{Saved, restore_text, restored, save_text, saved};
pub use state_hash::{SetHash, StateHash, StateHasher};
pub use timers::Timers;
