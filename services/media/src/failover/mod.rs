//! Continues the contacts of a node that was lost or restarted.

pub(crate) mod absent_nodes;
pub(crate) mod lost_calls;
pub(crate) mod other_cells;
pub(crate) mod recovery;
pub(crate) mod resumed;
mod sealed;
pub(crate) mod standby;
mod takeover;
pub(crate) mod void_facts;
