//! The leases of the media nodes, by which each node learns that another one is gone.

use std::collections::BTreeMap;

use trunkline_model::facts::AgentFact;
use trunkline_model::vocabulary::{NodeId, Timestamp};

use super::absence::LeaseEnd;

/// The media nodes that the agents log names, and whether their leases are held.
#[derive(Debug, Clone, Default)]
pub struct Neighbours {
    nodes: BTreeMap<NodeId, Neighbour>,
    takeovers: Takeovers,
}

/// When other nodes last had each node's lease: from their first grant until its own next one. Snapshots keep this, because it
/// cannot be learnt from agent-state.
#[derive(Debug, Clone, Default)]
pub struct Takeovers(BTreeMap<NodeId, (Timestamp, Timestamp)>);

trunkline_model::saved_records!(Takeovers { 0 });

#[derive(Debug, Clone, Default)]
struct Neighbour {
    /// Where the node answers gRPC. Empty when that is not known.
    address: String,
    /// Whether a node holds this node's lease: the node itself, or one that takes its calls over.
    held: bool,
    /// Whether the node itself holds it.
    serving: bool,
    /// Whether the node itself gave its last lease back.
    stopped: bool,
    /// The node's last renewal, once a take-over has learnt it.
    alive_at: Option<Timestamp>,
}

/// The end of a period that goes on.
const OPEN: Timestamp = Timestamp(i64::MAX);

impl Takeovers {
    pub fn fold(&mut self, at: Timestamp, fact: &AgentFact) {
        let AgentFact::LeaseGranted { resource, holder, .. } = fact else { return };
        let Some(node_id) = node_of(resource) else { return };
        let own = *holder == node_id;
        match self.0.get_mut(&node_id).filter(|(_, end)| *end == OPEN) {
            Some((_, end)) if own => *end = at,
            None if !own => _ = self.0.insert(node_id, (at, OPEN)),
            _ => {}
        }
    }
}

impl Neighbours {
    /// What a node knows at a snapshot of the agents log.
    pub fn after(takeovers: Takeovers) -> Self {
        Self { takeovers, ..Self::default() }
    }

    /// Applies a fact of the agents log. Returns a node whose lease has just expired: another node may take its calls over. A
    /// node that stops gracefully releases its lease, and has no calls left.
    pub fn fold(&mut self, at: Timestamp, fact: &AgentFact) -> Option<NodeId> {
        self.takeovers.fold(at, fact);
        match fact {
            AgentFact::LeaseGranted { resource, holder, address, .. } => {
                let node_id = node_of(resource)?;
                let own = *holder == node_id;
                let neighbour = self.nodes.entry(node_id).or_default();
                (neighbour.held, neighbour.serving) = (true, own);
                if own {
                    neighbour.address.clone_from(address);
                    (neighbour.stopped, neighbour.alive_at) = (false, None);
                }
                None
            }
            AgentFact::LeaseLapsed { resource, .. } => {
                let node_id = node_of(resource)?;
                let neighbour = self.nodes.entry(node_id.clone()).or_default();
                (neighbour.held, neighbour.serving) = (false, false);
                Some(node_id)
            }
            AgentFact::LeaseReleased { resource, holder, .. } => {
                let node_id = node_of(resource)?;
                let own = *holder == node_id;
                let neighbour = self.nodes.entry(node_id).or_default();
                neighbour.stopped |= own;
                (neighbour.held, neighbour.serving) = (false, false);
                None
            }
            _ => None,
        }
    }

    /// Registers a node that holds its lease, when the fact of the grant was not read.
    pub fn know(&mut self, node_id: NodeId, address: String) {
        let serving = !address.is_empty();
        self.nodes.entry(node_id).or_insert(Neighbour {
            serving,
            address,
            held: true,
            ..Neighbour::default()
        });
    }

    /// The nodes whose leases are held, with the addresses where they answer gRPC.
    pub fn held(&self) -> impl Iterator<Item = (&NodeId, &str)> {
        let held = self.nodes.iter().filter(|(_, it)| it.held && !it.address.is_empty());
        held.map(|(node_id, it)| (node_id, it.address.as_str()))
    }

    /// Where a node answers gRPC, if it is known.
    pub fn address(&self, node_id: &NodeId) -> Option<&str> {
        self.nodes.get(node_id).map(|it| it.address.as_str()).filter(|address| !address.is_empty())
    }

    /// The nodes that do not hold their own lease: they have stopped or died, or cannot reach agent-state.
    pub fn absent(&self) -> impl Iterator<Item = &NodeId> {
        self.nodes.iter().filter(|(_, it)| !it.serving).map(|(node_id, _)| node_id)
    }

    /// Whether a node is known to hold the lease of this one.
    pub fn leased(&self, node_id: &NodeId) -> bool {
        self.nodes.get(node_id).is_some_and(|it| it.held)
    }

    /// How the node's own lease ended, some time ago.
    pub fn lease_end(&self, node_id: &NodeId) -> LeaseEnd {
        if self.nodes.get(node_id).is_some_and(|it| it.stopped) {
            LeaseEnd::Released
        } else {
            LeaseEnd::Lapsed
        }
    }

    /// `renewed_at`, unless a node that was taking this one over made that renewal. Agent-state names such a one below feature
    /// level 17, and after a recovery.
    pub fn own_renewal(&self, node_id: &NodeId, renewed_at: Option<Timestamp>) -> Option<Timestamp> {
        let taken = self.takeovers.0.get(node_id);
        renewed_at.filter(|at| !taken.is_some_and(|(from, to)| (from..to).contains(&at)))
    }

    /// When a lost node last renewed its lease, if that is known. `renewed_at` is what agent-state says at a take-over.
    pub fn last_alive_at(&mut self, node_id: &NodeId, renewed_at: Option<Timestamp>) -> Option<Timestamp> {
        let renewed_at = self.own_renewal(node_id, renewed_at);
        let neighbour = self.nodes.entry(node_id.clone()).or_default();
        neighbour.alive_at = neighbour.alive_at.or(renewed_at);
        neighbour.alive_at
    }

    /// Whether no node holds the lease of this one.
    pub fn unheld(&self, node_id: &NodeId) -> bool {
        self.nodes.get(node_id).is_some_and(|it| !it.held)
    }
}

/// The media node whose lease a resource is.
fn node_of(resource: &str) -> Option<NodeId> {
    resource.strip_prefix("media/").and_then(|node| NodeId::parse(node).ok())
}

#[cfg(test)]
mod tests {
    use super::*;
    use trunkline_model::kernel::{restored, saved};
    use trunkline_model::samples::{id, leased};
    use trunkline_model::vocabulary::Epoch;

    const AT: Timestamp = Timestamp(1);

    fn lapsed(resource: &str, holder: &str) -> AgentFact {
        AgentFact::LeaseLapsed { resource: resource.to_owned(), holder: id(holder), epoch: Epoch(1) }
    }

    #[test]
    fn a_takeover_changes_neither_how_a_lease_ended_nor_when_its_node_last_lived() {
        let a: NodeId = id("nod_a");
        let released = |holder: &str| AgentFact::LeaseReleased {
            resource: "media/nod_a".to_owned(),
            holder: id(holder),
            epoch: Epoch(1),
        };
        let mut neighbours = Neighbours::default();
        assert_eq!((neighbours.leased(&a), neighbours.lease_end(&a)), (false, LeaseEnd::Lapsed));
        assert_eq!(neighbours.last_alive_at(&a, Some(Timestamp(5))), Some(Timestamp(5)));
        neighbours.fold(AT, &released("nod_b"));
        assert_eq!(neighbours.lease_end(&a), LeaseEnd::Lapsed);
        assert_eq!(neighbours.last_alive_at(&a, Some(Timestamp(3_600_000))), Some(Timestamp(5)));
        neighbours.fold(AT, &leased(&a, 2, "a:1"));
        assert!(neighbours.leased(&a));
        neighbours.fold(AT, &released("nod_a"));
        assert_eq!(neighbours.lease_end(&a), LeaseEnd::Released);
        assert_eq!(neighbours.last_alive_at(&a, Some(Timestamp(9))), Some(Timestamp(9)));
    }

    #[test]
    fn the_renewal_of_a_node_that_died_during_a_takeover_is_not_that_of_the_lost_node() {
        let a: NodeId = id("nod_a");
        let mut neighbours = Neighbours::default();
        for (at, holder) in [(0, "nod_a"), (100, "nod_b"), (200, "nod_c"), (300, "nod_a")] {
            let (resource, address) = ("media/nod_a".to_owned(), String::new());
            let (holder, epoch, expires_at) = (id(holder), Epoch(1), Timestamp(at + 50));
            neighbours.fold(
                Timestamp(at),
                &AgentFact::LeaseGranted { resource, holder, epoch, expires_at, address },
            );
            if at == 200 {
                assert_eq!(neighbours.last_alive_at(&a, Some(Timestamp(130))), None);
            }
        }
        let own = [99, 100, 299, 300].map(|at| neighbours.own_renewal(&a, Some(Timestamp(at))).is_some());
        assert_eq!(own, [true, false, false, true]);
        let started = Neighbours::after(restored(&saved(&neighbours.takeovers)).unwrap());
        assert_eq!(started.own_renewal(&a, Some(Timestamp(130))), None, "from a snapshot");
    }

    #[test]
    fn a_node_is_gone_when_its_lease_ran_out_and_not_when_it_was_given_back() {
        let (a, b): (NodeId, NodeId) = (id("nod_a"), id("nod_b"));
        let mut neighbours = Neighbours::default();
        assert_eq!(neighbours.fold(AT, &leased(&a, 1, "a:1")), None);
        assert_eq!((neighbours.address(&a), neighbours.unheld(&a)), (Some("a:1"), false));
        assert_eq!(neighbours.fold(AT, &lapsed("routing/0", "nod_a")), None);
        assert_eq!(neighbours.fold(AT, &lapsed("media/nod_a", "nod_a")), Some(a.clone()));
        assert!(neighbours.unheld(&a));
        // Another node takes its calls over, and dies as well.
        let taken = AgentFact::LeaseGranted {
            resource: "media/nod_a".to_owned(),
            holder: b.clone(),
            epoch: Epoch(2),
            expires_at: trunkline_model::vocabulary::Timestamp(9),
            address: String::new(),
        };
        assert_eq!(neighbours.fold(AT, &taken), None);
        assert_eq!(neighbours.absent().collect::<Vec<_>>(), [&a]);
        assert_eq!((neighbours.address(&a), neighbours.unheld(&a)), (Some("a:1"), false));
        assert_eq!(neighbours.fold(AT, &lapsed("media/nod_a", "nod_b")), Some(a.clone()));
        let released =
            AgentFact::LeaseReleased { resource: "media/nod_b".to_owned(), holder: b, epoch: Epoch(3) };
        assert_eq!(neighbours.fold(AT, &released), None);
        neighbours.know(a.clone(), "other:1".to_owned());
        assert_eq!(neighbours.address(&a), Some("a:1"), "the log knows better");
    }
}
