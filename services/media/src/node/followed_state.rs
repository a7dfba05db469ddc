//! The state that a media node must fold from the logs before it takes calls, each part with a snapshot.

use std::collections::BTreeMap;

use trunkline_media_rules::{LiveContact, LiveContacts, Phones, RoutingOwners, Takeovers};
use trunkline_model::facts::{AgentFact, ContactFact, Delivered, Outcome};
use trunkline_model::kernel::Projection;
use trunkline_model::saved_records;
use trunkline_model::vocabulary::{Cell, ContactId, LegId, LogName, NodeId};
use trunkline_runtime_host::snapshots::Fold;
use trunkline_runtime_host::sources::{Input, Sources};
use trunkline_runtime_log::SharedLog;

/// Where the agents of all cells are called, which reservations are live, and which owner of routing media obeys.
#[derive(Default)]
pub struct KnownAgents {
    pub(crate) phones: Phones,
    pub(crate) owners: RoutingOwners,
    pub(crate) takeovers: Takeovers,
}
saved_records!(KnownAgents { phones, owners, takeovers });

impl KnownAgents {
    pub(crate) fn fold(&mut self, outcome: &Outcome<AgentFact>) {
        for fact in &outcome.facts {
            self.phones.fold(fact);
            self.owners.fold(&fact.fact);
            self.takeovers.fold(fact.meta.occurred_at, &fact.fact);
        }
    }
}

/// There is one for all cells; it is kept under cell 0.
impl Fold for KnownAgents {
    const NAME: &'static str = "media-agents";
    const VERSION: u32 = 2;

    fn new(_: Cell) -> Self {
        Self::default()
    }

    fn sources(log: &SharedLog, _: Cell) -> Vec<(LogName, Cell)> {
        Sources::all_cells(log, &[LogName::Agents])
    }

    fn take(&mut self, input: Input) {
        if let Input::Agents(_, delivered) = input {
            self.fold(&delivered.outcome);
        }
    }
}

/// The contacts of a cell that have not ended, by the lane of their media node.
#[derive(Default)]
pub struct KnownContacts(BTreeMap<String, LiveContacts>);
saved_records!(KnownContacts { 0 });

impl KnownContacts {
    pub(crate) fn of(&self, lane: &str) -> LiveContacts {
        self.0.get(lane).cloned().unwrap_or_default()
    }

    /// The media nodes that have contacts.
    pub(crate) fn nodes(&self) -> impl Iterator<Item = NodeId> {
        self.0.keys().filter_map(|lane| NodeId::parse(lane.strip_prefix("media/")?).ok())
    }

    pub(crate) fn ids(&self) -> impl Iterator<Item = &ContactId> {
        self.0.values().flat_map(LiveContacts::ids)
    }

    /// The legs of a contact that a node with another lane than `own` has taken over. Empty when the contact has ended.
    pub(crate) fn legs_elsewhere(&self, own: &str, contact_id: &ContactId) -> Vec<LegId> {
        let mut others = self.0.iter().filter(|(lane, _)| *lane != own);
        others.find_map(|(_, live)| live.get(contact_id)).map(LiveContact::inherited_legs).unwrap_or_default()
    }

    /// A contact is in the lane of its last fact: the node that takes it over writes in a lane of its own.
    pub(crate) fn fold(&mut self, delivered: &Delivered<ContactFact>) {
        let lane = &delivered.lane;
        let mut live = self.0.remove(lane).unwrap_or_default();
        for recorded in &delivered.outcome.facts {
            let contact_id = recorded.fact.contact_id();
            if !live.has(contact_id)
                && let Some((other, before)) = self.0.iter_mut().find(|(_, before)| before.has(contact_id))
            {
                let node_id = lane.strip_prefix("media/").and_then(|node| NodeId::parse(node).ok());
                before.give(contact_id, &mut live, node_id);
                if before.is_empty() {
                    let other = other.clone();
                    self.0.remove(&other);
                }
            }
            live.fold(recorded);
        }
        if !live.is_empty() {
            self.0.insert(lane.clone(), live);
        }
    }
}

impl Fold for KnownContacts {
    const NAME: &'static str = "media-contacts";
    const VERSION: u32 = 5;

    fn new(_: Cell) -> Self {
        Self::default()
    }

    fn sources(_: &SharedLog, cell: Cell) -> Vec<(LogName, Cell)> {
        vec![(LogName::Contacts, cell)]
    }

    fn take(&mut self, input: Input) {
        if let Input::Contacts(_, delivered) = input {
            self.fold(&delivered);
        }
    }
}

#[cfg(test)]
mod tests {
    use trunkline_model::kernel::{restored, saved};
    use trunkline_model::samples::{FactRecorder, call, id, leased, registered};
    use trunkline_model::vocabulary::{ContactEndCause, Position};

    use super::*;

    #[test]
    fn a_state_comes_back_whole() {
        let (mut agents, mut contacts) = (KnownAgents::new(Cell(0)), KnownContacts::new(Cell(0)));
        let (one, two, mut pen) = (call("one"), call("two"), FactRecorder::default());
        let node_id = id("nod_one");
        let facts = vec![registered(&one.agent_id, &node_id), leased(&node_id, 1, "m:1"), one.reserved()];
        let (position, lane) = (Position(0), "media/nod_one".to_owned());
        let outcome = pen.outcome(1, facts);
        agents.take(Input::Agents(Cell(0), Delivered { position, lane: lane.clone(), outcome }));
        let facts = vec![
            one.arrived(),
            one.requested(),
            two.arrived(),
            two.requested(),
            one.connected(),
            two.promised(),
        ];
        let outcome = pen.outcome(2, facts);
        contacts.take(Input::Contacts(Cell(0), Delivered { position, lane, outcome }));
        let (agents_bytes, contacts_bytes) = (saved(&agents), saved(&contacts));
        let back: KnownAgents = restored(&agents_bytes).unwrap();
        assert!(back.phones.state_hash() == agents.phones.state_hash() && saved(&back) == agents_bytes);
        let back: KnownContacts = restored(&contacts_bytes).unwrap();
        assert!(saved(&back) == contacts_bytes);
        assert_eq!((back.of("media/nod_one").len(), contacts.of("media/nod_two").len()), (2, 0));
    }

    #[test]
    fn a_contact_is_in_the_lane_of_the_node_that_wrote_about_it_last() {
        let (mut contacts, mut pen) = (KnownContacts::new(Cell(0)), FactRecorder::default());
        let (one, two) = (call("one"), call("two"));
        let mut write = |lane: &str, facts: Vec<ContactFact>| {
            let outcome = pen.outcome(1, facts);
            contacts.fold(&Delivered { position: Position(0), lane: lane.to_owned(), outcome });
            ["media/nod_a", "media/nod_b"].map(|lane| contacts.of(lane).len())
        };
        assert_eq!(write("media/nod_a", vec![one.arrived(), two.arrived(), one.requested()]), [2, 0]);
        assert_eq!(write("media/nod_b", vec![one.connected()]), [1, 1]);
        assert_eq!(write("media/nod_a", vec![two.ended(ContactEndCause::Abandoned)]), [0, 1]);
        assert_eq!(write("media/nod_b", vec![one.ended(ContactEndCause::Completed)]), [0, 0]);
    }
}
