//! The owner of a resource, and the epoch that fences the ownership.

use crate::{FEATURE_LEVEL_CHANNELS_LEASE, FEATURE_LEVEL_OWN_RENEWALS};
use trunkline_model::vocabulary::{Cell, Epoch, NodeId, Timestamp};

#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Lease {
    /// The current holder, if any.
    pub holding: Option<Holding>,
    /// The time of the last grant or renewal that [shows life](shows_life).
    pub renewed_at: Option<Timestamp>,
    /// The last renewal before the current or latest grant.
    pub previous_renewed_at: Option<Timestamp>,
    /// Facts written about it so far.
    pub sequence: u64,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Holding {
    pub holder: NodeId,
    /// The fencing token: the Raft index of the grant.
    pub epoch: Epoch,
    /// When it lapses unless renewed.
    pub expires_at: Timestamp,
    /// The holder's gRPC address; empty if it serves nothing.
    pub address: String,
}

impl Lease {
    pub fn epoch(&self) -> Option<Epoch> {
        self.holding.as_ref().map(|it| it.epoch)
    }
}

/// The cell whose partition holds a resource's facts: the number after the slash, as in `routing/3`; else 0.
pub fn cell_of_resource(resource: &str) -> Cell {
    let number = resource.rsplit_once('/').and_then(|(_, name)| name.parse().ok());
    Cell(number.unwrap_or_default())
}

/// Whether a grant or renewal shows that the resource's contacts were still served. Those of a dead media node were not, however
/// many other nodes hold its lease in turn.
pub(super) fn shows_life(resource: &str, holder: &NodeId, feature_level: u32) -> bool {
    feature_level < FEATURE_LEVEL_OWN_RENEWALS
        || resource.strip_prefix("media/").is_none_or(|node_id| node_id == holder.as_str())
}

pub(super) fn routing_resource(cell: Cell) -> String {
    format!("routing/{cell}")
}

/// The resource whose lease a node needs to carry reservations.
pub(super) fn media_resource(node_id: &NodeId, feature_level: u32) -> String {
    match node_id.channels_cell().filter(|_| feature_level >= FEATURE_LEVEL_CHANNELS_LEASE) {
        Some(cell) => format!("channels/{cell}"),
        None => format!("media/{node_id}"),
    }
}

/// The node whose reservations depend on a resource.
pub(super) fn node_of_resource(resource: &str, feature_level: u32) -> Option<NodeId> {
    NodeId::of_lease(resource).filter(|node_id| media_resource(node_id, feature_level) == resource)
}
