//! Offers: one contact proposed to one agent, until a time.
//!
//! `propose.rs` makes them, `pending.rs` remembers what agent-state has not answered, and `live.rs` ends them.

pub(super) mod live;
pub(super) mod pending;
pub(super) mod propose;
