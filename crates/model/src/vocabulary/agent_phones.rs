//! The phones of an agent, and which of them to call.

use std::collections::BTreeMap;

use sha2::{Digest as _, Sha256};

use super::{AgentId, DeviceId, Timestamp};

/// The id of an agent's phone: a function of the agent and the phone's SIP URI, so a refreshed registration keeps it.
pub fn device_id(agent_id: &AgentId, contact_uri: &str) -> DeviceId {
    let digest =
        Sha256::new().chain_update(agent_id.as_str()).chain_update([0]).chain_update(contact_uri).finalize();
    let name: String = digest[..12].iter().map(|byte| format!("{byte:02x}")).collect();
    DeviceId::from_name(&name).expect("24 hex digits are of the alphabet of ids")
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Phone {
    pub contact_uri: String,
    pub expires_at: Timestamp,
    pub registered_at: Timestamp,
}

/// All of an agent's devices, including those whose registration has expired.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct AgentPhones(BTreeMap<DeviceId, Phone>);

impl AgentPhones {
    pub fn register(&mut self, device_id: DeviceId, device: Phone) {
        self.0.insert(device_id, device);
    }

    pub fn unregister(&mut self, device_id: &DeviceId) {
        self.0.remove(device_id);
    }

    /// Every phone that was registered, also when the registration has run out.
    pub fn all(&self) -> impl Iterator<Item = (&DeviceId, &Phone)> {
        self.0.iter()
    }

    pub fn registered(&self, at: Timestamp) -> impl Iterator<Item = (&DeviceId, &Phone)> {
        self.0.iter().filter(move |(_, device)| device.expires_at > at)
    }

    /// The phone to call at `at`: the most recently registered valid one.
    pub fn to_call(&self, at: Timestamp) -> Option<&Phone> {
        let registered = self.registered(at).map(|(_, device)| device);
        registered.max_by_key(|device| (device.registered_at, device.expires_at))
    }

    /// When the last registration expires, unless refreshed.
    pub fn until(&self) -> Option<Timestamp> {
        self.0.values().map(|device| device.expires_at).max()
    }
}
