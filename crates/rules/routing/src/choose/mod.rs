//! How an agent is chosen for a waiting contact.
//!
//! 1. `dirty.rs` finds what an input changed, so that the next turn looks only at that.
//! 2. `matching.rs` runs the turn: contact after contact gets the best agent who is available. **Begin here.**
//! 3. `selection.rs` says which of several agents is the best.
//!
//! These add to it:
//!
//! - `availability.rs`: how near an agent is to being offered a contact.
//! - `certified.rs`: which agents may serve a company that requires a certification.
//! - `shares.rs`: whose contacts come first where companies share agents.
//! - `lending.rs`: when a company's dedicated agents may serve other companies.
//! - `wanted.rs`: contacts that want one agent before all others.
//! - `rings.rs`: how many phones ring for a contact.
//! - `blending.rs`: which agents may stand by for campaigns, and which of them callers need.
//! - `pools.rs`, `pool.rs`: contacts and agents, kept sorted for the next turn.
//! - `watches.rs`: pools that no agent serves.

pub(super) mod availability;
mod blending;
pub(super) mod certified;
pub(super) mod dirty;
pub(super) mod lending;
pub(super) mod matching;
pub(super) mod pool;
pub(super) mod pools;
pub(super) mod rings;
pub(super) mod selection;
pub(super) mod shares;
pub(super) mod wanted;
pub(super) mod watches;
