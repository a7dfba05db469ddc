//! Offers: one contact proposed to one agent, until a time.
//!
//! `propose.rs` makes them, `pending.rs` remembers what agent-state has not answered, and `live.rs` ends them.
//! `stand_by.rs` reserves the remaining agents for campaigns.

pub(super) mod live;
pub(super) mod pending;
pub(super) mod propose;
pub(super) mod stand_by;
