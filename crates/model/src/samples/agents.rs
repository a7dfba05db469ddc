//! Sample facts of an agent's shift, and of the leases of nodes.

use super::id;
use crate::facts::AgentFact;
use crate::vocabulary::{AgentId, DeviceId, Epoch, NodeId, Timestamp};

/// The agent began its session, and is not ready yet.
pub fn signed_in(agent_id: &AgentId) -> AgentFact {
    AgentFact::AgentSignedIn { agent_id: agent_id.clone(), session_id: id("ses_one"), site_id: None }
}

pub fn signed_out(agent_id: &AgentId) -> AgentFact {
    AgentFact::AgentSignedOut { agent_id: agent_id.clone(), session_id: id("ses_one"), reason: String::new() }
}

/// Registers the agent's phone, named after the agent, at `node_id` without expiry.
pub fn registered(agent_id: &AgentId, node_id: &NodeId) -> AgentFact {
    let name = agent_id.as_str().trim_start_matches("agt_");
    AgentFact::DeviceRegistered {
        agent_id: agent_id.clone(),
        device_id: phone_of(agent_id),
        contact_uri: format!("sip:{name}@127.0.0.1"),
        node_id: node_id.clone(),
        expires_at: Timestamp(i64::MAX),
    }
}

pub fn unregistered(agent_id: &AgentId) -> AgentFact {
    AgentFact::DeviceUnregistered {
        agent_id: agent_id.clone(),
        device_id: phone_of(agent_id),
        reason: "expired".to_owned(),
    }
}

fn phone_of(agent_id: &AgentId) -> DeviceId {
    id(&agent_id.as_str().replacen("agt_", "dev_", 1))
}

/// Grants the media node a lease that never expires, with this address.
pub fn leased(node_id: &NodeId, epoch: u64, address: &str) -> AgentFact {
    AgentFact::LeaseGranted {
        resource: format!("media/{node_id}"),
        holder: node_id.clone(),
        epoch: Epoch(epoch),
        expires_at: Timestamp(i64::MAX),
        address: address.to_owned(),
    }
}
