//! The devices whose flows a media node holds. Other nodes unregister them when they take this node for dead. If it had only
//! stalled, or the device had just moved here, this node registers them again: the device itself sees no reason to.

use std::collections::BTreeMap;

use trunkline_model::facts::{AgentFact, Recorded};
use trunkline_model::vocabulary::{AgentId, DeviceId, NodeId, Phone, Timestamp};

/// The reason in `DeviceUnregistered` when the device's connection or its home node is gone.
pub const FLOW_LOST: &str = "flow lost";

/// The devices that registered at this node since it started.
#[derive(Debug, Clone, Default)]
pub struct HomeDevices(BTreeMap<DeviceId, HomeDevice>);

/// A device that registered at this node.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct HomeDevice {
    pub agent_id: AgentId,
    pub phone: Phone,
    /// Whether the registration was removed as [`FLOW_LOST`], and has to be made again.
    pub displaced: bool,
}

impl HomeDevices {
    /// Notes a registration that this node makes, or with `None` its removal. Returns the entry that it replaces.
    pub fn set(&mut self, device_id: &DeviceId, device: Option<HomeDevice>) -> Option<HomeDevice> {
        match device {
            Some(device) => self.0.insert(device_id.clone(), device),
            None => self.0.remove(device_id),
        }
    }

    pub fn get(&self, device_id: &DeviceId) -> Option<&HomeDevice> {
        self.0.get(device_id)
    }

    /// Forgets expired registrations, and returns the others.
    pub fn live(&mut self, now: Timestamp) -> impl Iterator<Item = (&DeviceId, &HomeDevice)> {
        self.0.retain(|_, it| it.phone.expires_at > now);
        self.0.iter()
    }

    /// Learns from a fact of the agents log. `own` is this node.
    pub fn fold(&mut self, own: &NodeId, event: &Recorded<AgentFact>) {
        let (AgentFact::DeviceRegistered { device_id, .. } | AgentFact::DeviceUnregistered { device_id, .. }) =
            &event.fact
        else {
            return;
        };
        let Some(device) = self.0.get_mut(device_id) else { return };
        match &event.fact {
            AgentFact::DeviceUnregistered { reason, .. } if reason == FLOW_LOST => device.displaced = true,
            AgentFact::DeviceRegistered { node_id, .. } if node_id == own => device.displaced = false,
            // The log lags, so the fact may be about the device's previous registration.
            _ if event.meta.occurred_at < device.phone.registered_at => {}
            _ => drop(self.0.remove(device_id)),
        }
    }
}

#[cfg(test)]
mod tests {
    use trunkline_model::samples::{id, record};

    use super::*;

    #[test]
    fn only_a_device_that_was_given_up_as_lost_is_registered_again() {
        let (agent_id, device_id): (AgentId, DeviceId) = (id("agt_anna"), id("dev_1"));
        let unregistered = |reason: &str| AgentFact::DeviceUnregistered {
            agent_id: agent_id.clone(),
            device_id: device_id.clone(),
            reason: reason.to_owned(),
        };
        let registered = |node_id: &str| AgentFact::DeviceRegistered {
            agent_id: agent_id.clone(),
            device_id: device_id.clone(),
            contact_uri: String::new(),
            node_id: id(node_id),
            expires_at: Timestamp(900),
        };
        for (at, facts, displaced) in [
            (200, vec![unregistered(FLOW_LOST)], Some(true)),
            (200, vec![unregistered(FLOW_LOST), registered("nod_own")], Some(false)),
            (200, vec![registered("nod_other"), unregistered(FLOW_LOST)], None),
            (200, vec![unregistered("unregistered")], None),
            (50, vec![registered("nod_other")], Some(false)),
        ] {
            let mut devices = HomeDevices::default();
            let phone = Phone {
                contact_uri: String::new(),
                expires_at: Timestamp(900),
                registered_at: Timestamp(100),
            };
            devices.set(&device_id, Some(HomeDevice { agent_id: agent_id.clone(), phone, displaced: false }));
            record(at, 1, facts.clone()).facts.iter().for_each(|fact| devices.fold(&id("nod_own"), fact));
            assert_eq!(devices.get(&device_id).map(|it| it.displaced), displaced, "{facts:?}");
            assert_eq!(devices.live(Timestamp(900)).count(), 0);
        }
    }
}
