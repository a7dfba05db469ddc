//! The gRPC addresses of the media nodes and of channels, folded from their leases.

use std::collections::BTreeMap;

use trunkline_model::facts::AgentFact;
use trunkline_model::kernel::StateHasher;
use trunkline_model::vocabulary::{Epoch, NodeId};

/// The media nodes that hold a lease, each with its epoch and address.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct Nodes(BTreeMap<NodeId, (Epoch, String)>);

impl Nodes {
    /// A node's gRPC address; `None` while it has no lease.
    pub(crate) fn address(&self, node_id: &NodeId) -> Option<&str> {
        self.0.get(node_id).map(|(_, address)| address.as_str())
    }

    /// Folds a fact. Returns whether it added or removed a node.
    pub(crate) fn fold(&mut self, fact: &AgentFact) -> bool {
        let before = self.0.len();
        match fact {
            AgentFact::LeaseGranted { resource, holder, epoch, address, .. } => {
                self.0.extend(node_of(resource, holder).map(|node_id| (node_id, (*epoch, address.clone()))));
            }
            AgentFact::LeaseLapsed { resource, holder, epoch }
            | AgentFact::LeaseReleased { resource, holder, epoch } => {
                if let Some(node_id) = node_of(resource, holder)
                    && self.0.get(&node_id).is_some_and(|(held, _)| held <= epoch)
                {
                    self.0.remove(&node_id);
                }
            }
            _ => {}
        }
        self.0.len() != before
    }

    pub(crate) fn hash_into(&self, hasher: &mut StateHasher) {
        hasher.saved(&self.0);
    }
}

/// The node that a lease makes reachable. A media node that holds another's lease takes its calls over under its own name.
fn node_of(resource: &str, holder: &NodeId) -> Option<NodeId> {
    NodeId::of_lease(resource).filter(|node_id| node_id == holder || node_id.channels_cell().is_some())
}

trunkline_model::saved_records!(Nodes { 0 });
