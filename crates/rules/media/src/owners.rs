//! Which routing owner a media node obeys.

use std::collections::BTreeMap;

use trunkline_model::facts::AgentFact;
use trunkline_model::vocabulary::{Cell, Epoch};

/// The newest owner of each routing partition. A media node learns of it from the owner's commands, and from the
/// lease in the agents log.
///
/// The log matters when an old owner was suspended past the end of its lease: it goes on offering, and the new owner
/// may not have sent this node a command yet.
#[derive(Debug, Clone, Default)]
pub struct RoutingOwners(BTreeMap<Cell, Epoch>);

impl RoutingOwners {
    /// Checks the epoch of a command, before media does anything for it.
    ///
    /// # Errors
    /// The newer epoch, when there is one. The command then has no effect.
    pub fn admit(&mut self, cell: Cell, epoch: Epoch) -> Result<(), Epoch> {
        let newest = self.0.entry(cell).or_default();
        if epoch < *newest {
            return Err(*newest);
        }
        *newest = epoch;
        Ok(())
    }

    pub fn fold(&mut self, fact: &AgentFact) {
        if let AgentFact::LeaseGranted { resource, epoch, .. } = fact
            && let Some(cell) = resource.strip_prefix("routing/").and_then(|cell| cell.parse().ok())
        {
            let newest = self.0.entry(Cell(cell)).or_default();
            *newest = (*newest).max(*epoch);
        }
    }
}

trunkline_model::saved_records!(RoutingOwners { 0 });

#[cfg(test)]
mod tests {
    use super::*;
    use trunkline_model::vocabulary::{NodeId, Timestamp};

    fn granted(resource: &str, epoch: u64) -> AgentFact {
        AgentFact::LeaseGranted {
            resource: resource.to_owned(),
            holder: NodeId::from_name("r").unwrap(),
            epoch: Epoch(epoch),
            expires_at: Timestamp(0),
            address: String::new(),
        }
    }

    #[test]
    fn an_owner_is_obeyed_until_a_newer_one_speaks_or_is_known_from_the_log() {
        let mut owners = RoutingOwners::default();
        assert_eq!(owners.admit(Cell(0), Epoch(5)), Ok(()));
        assert_eq!(owners.admit(Cell(0), Epoch(7)), Ok(()));
        assert_eq!(owners.admit(Cell(0), Epoch(5)), Err(Epoch(7)));
        assert_eq!(owners.admit(Cell(1), Epoch(5)), Ok(()), "each partition has its own");
        for (resource, epoch) in [("routing/0", 9), ("routing/0", 8), ("media/nod_m", 99), ("routing/x", 99)]
        {
            owners.fold(&granted(resource, epoch));
        }
        assert_eq!(owners.admit(Cell(0), Epoch(7)), Err(Epoch(9)));
        assert_eq!(owners.admit(Cell(0), Epoch(9)), Ok(()));
    }
}
