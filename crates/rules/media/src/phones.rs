//! Media's view of the agents log: where each agent is called, and which reservations are live.

use std::collections::{BTreeMap, BTreeSet};

use trunkline_model::facts::{AgentFact, Recorded};
use trunkline_model::kernel::{Projection, StateHash, StateHasher};
use trunkline_model::vocabulary::{
    AgentId, AgentPhones, ContactId, DeviceId, Millis, NodeId, OfferId, Phone, Timestamp,
};

/// How far a node's clock, which dates its own registrations, may be ahead of agent-state's.
const CLOCK_SKEW_MAX: Millis = Millis::from_secs(5);

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Reservation {
    pub agent_id: AgentId,
    pub contact_id: ContactId,
    pub token: u64,
    /// The media node that holds the contact. After a takeover, the node that took it over.
    pub node_id: NodeId,
}

/// The registered phones and live reservations of all agents.
#[derive(Debug, Clone, Default)]
pub struct Phones {
    by_agent: BTreeMap<AgentId, AgentPhones>,
    reservations: BTreeMap<OfferId, Reservation>,
}

impl Phones {
    pub fn to_call(&self, agent_id: &AgentId, at: Timestamp) -> Option<&Phone> {
        self.by_agent.get(agent_id)?.to_call(at)
    }

    pub fn registered(&self, agent_id: &AgentId, at: Timestamp) -> Vec<(&DeviceId, &Phone)> {
        self.by_agent.get(agent_id).into_iter().flat_map(|devices| devices.registered(at)).collect()
    }

    pub fn all_registered(&self, at: Timestamp) -> impl Iterator<Item = (&AgentId, &DeviceId, &Phone)> {
        self.by_agent.iter().flat_map(move |(agent_id, devices)| {
            devices.registered(at).map(move |(device_id, phone)| (agent_id, device_id, phone))
        })
    }

    /// Sets one of an agent's phones, or removes it with `None`. The registrar calls this as soon as agent-state has
    /// confirmed the change, because the log has it a little later.
    pub fn know(&mut self, agent_id: &AgentId, device_id: &DeviceId, device: Option<Phone>) {
        let devices = self.by_agent.entry(agent_id.clone()).or_default();
        match device {
            Some(device) => devices.register(device_id.clone(), device),
            None => devices.unregister(device_id),
        }
    }

    /// Whether a phone is known to have registered after an instant. The facts of an agent who has changed cell are in two
    /// partitions, and the older one may be read last.
    fn registered_after(&self, agent_id: &AgentId, device_id: &DeviceId, at: Timestamp) -> bool {
        let mut devices = self.by_agent.get(agent_id).into_iter().flat_map(AgentPhones::all);
        devices.any(|(id, phone)| id == device_id && phone.registered_at > at)
    }

    /// Forgets what a node no longer follows. A reservation stays if its agent or its contact is followed. An agent's phones also
    /// stay for a reservation, and while `at_home` holds for one of them.
    pub fn retain(
        &mut self,
        agent_followed: impl Fn(&AgentId) -> bool,
        contacts: &BTreeSet<ContactId>,
        at_home: impl Fn(&Phone) -> bool,
    ) {
        self.reservations.retain(|_, it| contacts.contains(&it.contact_id) || agent_followed(&it.agent_id));
        let reserved: BTreeSet<&AgentId> = self.reservations.values().map(|it| &it.agent_id).collect();
        self.by_agent.retain(|agent_id, phones| {
            agent_followed(agent_id) || reserved.contains(agent_id) || phones.all().any(|(_, it)| at_home(it))
        });
    }

    pub fn reservations_of(&self, node_id: &NodeId) -> Vec<(OfferId, Reservation)> {
        self.reservations
            .iter()
            .filter(|(_, reservation)| reservation.node_id == *node_id)
            .map(|(offer_id, reservation)| (offer_id.clone(), reservation.clone()))
            .collect()
    }

    pub fn reservation(&self, offer_id: &OfferId) -> Option<&Reservation> {
        self.reservations.get(offer_id)
    }

    pub fn state_hash(&self) -> StateHash {
        let mut hasher = StateHasher::new();
        hasher.saved(self);
        hasher.finish()
    }
}

impl Projection for Phones {
    type Event = Recorded<AgentFact>;

    fn fold(&mut self, event: &Recorded<AgentFact>) {
        match &event.fact {
            AgentFact::DeviceRegistered { agent_id, device_id, .. }
            | AgentFact::DeviceUnregistered { agent_id, device_id, .. }
                if self.registered_after(agent_id, device_id, event.meta.occurred_at + CLOCK_SKEW_MAX) => {}
            AgentFact::DeviceRegistered { agent_id, device_id, contact_uri, expires_at, .. } => {
                let (contact_uri, expires_at) = (contact_uri.clone(), *expires_at);
                let registered_at = event.meta.occurred_at;
                self.know(agent_id, device_id, Some(Phone { contact_uri, expires_at, registered_at }));
            }
            AgentFact::DeviceUnregistered { agent_id, device_id, .. } => self.know(agent_id, device_id, None),
            AgentFact::AgentReserved { agent_id, offer_id, contact_id, token, node_id, .. } => {
                self.reservations.insert(
                    offer_id.clone(),
                    Reservation {
                        agent_id: agent_id.clone(),
                        contact_id: contact_id.clone(),
                        token: *token,
                        node_id: node_id.clone(),
                    },
                );
            }
            AgentFact::ReservationTakenOver { offer_id, node_id, .. } => {
                if let Some(reservation) = self.reservations.get_mut(offer_id) {
                    reservation.node_id = node_id.clone();
                }
            }
            AgentFact::ReservationReleased { offer_id, .. } => {
                self.reservations.remove(offer_id);
            }
            // Any other fact changes no phone, and not whose contact may ring it. Agent-state checks the token again when the agent
            // answers.
            _ => {}
        }
    }
}

trunkline_model::saved_records! {
    Phones { by_agent, reservations }
    Reservation { agent_id, contact_id, token, node_id }
}

#[cfg(test)]
mod tests {
    use trunkline_model::samples::{Call, call, id, record};

    use super::*;

    #[test]
    fn a_phone_of_another_pool_stays_only_for_a_followed_call_or_at_its_home_node() {
        let mut phones = Phones::default();
        let calls = ["own", "talking", "home", "other"]
            .map(|name| Call { agent_id: id(&format!("agt_{name}")), ..call(name) });
        for call in &calls {
            let phone = Phone {
                contact_uri: call.agent_id.to_string(),
                expires_at: Timestamp(9),
                registered_at: Timestamp(0),
            };
            phones.know(&call.agent_id, &id("dev_1"), Some(phone));
            phones.fold(&record(1, 1, [call.reserved()]).facts[0]);
        }
        let contacts = BTreeSet::from([calls[1].contact_id.clone()]);
        phones.retain(|it| it.as_str() == "agt_own", &contacts, |it| it.contact_uri == "agt_home");
        let kept = calls.map(|it| {
            (phones.to_call(&it.agent_id, Timestamp(1)).is_some(), phones.reservation(&it.offer_id).is_some())
        });
        assert_eq!(kept, [(true, true), (true, true), (true, false), (false, false)]);
    }
}
