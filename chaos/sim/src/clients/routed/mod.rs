//! The routed cell: the real router and the real contact, in shells that can die between any two steps.
//!
//! The owners and media nodes of the other cell are simple and blind, and test agent-state with requests that the real
//! services never send. In this cell everything takes its real course. Media writes the contacts log. Routing reads
//! that log and the agents log, requests reservations, writes the routing log and instructs media. Each acts under the
//! epoch of its lease.

mod calls;
mod destinations;
mod effects;
mod external;
mod lane;
mod node;
mod partition;
mod reader;
mod recovery;

pub(crate) use node::Node;
pub(crate) use partition::Partition;
pub(crate) use reader::Reader;

use trunkline_model::vocabulary::Cell;

/// The cell with the real router.
pub(crate) const CELL: Cell = Cell(0);
