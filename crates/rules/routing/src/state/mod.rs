//! The router's state, folded from the logs.
//!
//! `book.rs` has the waiting contacts and live offers from routing's own log; `left.rs`, `lines.rs`, `promises.rs` and
//! `talks.rs` are parts of it. `agents.rs` and `nodes.rs` come from the agents log. `saved.rs` has the serial form of words of the
//! facts, for snapshots.

pub(super) mod agents;
pub(super) mod book;
pub(super) mod last_agents;
pub(super) mod left;
pub(super) mod lines;
pub(super) mod nodes;
pub(super) mod promises;
