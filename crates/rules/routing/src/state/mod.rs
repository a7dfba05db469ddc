//! The router's state, folded from the logs.
//!
//! `book.rs` has the waiting contacts (`waiting.rs`, `want.rs`) and live offers from routing's own log, and holds the other parts of
//! that fold. `agents.rs` and `nodes.rs` come from the agents log.

pub(super) mod agents;
pub(super) mod book;
pub(super) mod expected;
pub(super) mod last_agents;
pub(super) mod left;
pub(super) mod lines;
pub(super) mod nodes;
pub(super) mod promises;
pub(super) mod switches;
pub(super) mod waiting;
pub(super) mod want;
