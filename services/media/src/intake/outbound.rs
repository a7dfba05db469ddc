//! An agent calls a customer, from a desktop or from its phone. The rules are checked before anything is sent to a carrier.

use std::sync::Arc;
use std::time::Duration;

use trunkline_media_rules::{CallFor, DialRefusal, placed_terms, queue_to_call_for};
use trunkline_model::facts::About;
use trunkline_model::vocabulary::{AgentId, ContactId, OfferId, PhoneNumber};
use trunkline_proto::agent_state::v1::{AgentActivity, ListAgentsRequest};
use trunkline_proto::common::v1::Channel;

use crate::intake::opening::{CallPlacement, NotOpened, OpenRequest, ScheduledCallback};
use crate::node::Node;

/// How long an agent that has dialled waits for agent-state.
const ANSWER_TIME_MAX: Duration = Duration::from_secs(3);

/// Why an agent's call is not made.
#[derive(Debug, thiserror::Error)]
pub(crate) enum NotPlaced {
    #[error(transparent)]
    Refused(#[from] DialRefusal),
    #[error(transparent)]
    NotOpened(#[from] NotOpened),
    #[error("an agent must be signed in and ready to call a customer")]
    NotReady,
    #[error("{0} has no registered phone")]
    NoPhone(AgentId),
    #[error("{0} is on a call")]
    Busy(AgentId),
    #[error("an agent calls neither a queue nor its own phone")]
    OwnNumber,
}

impl NotPlaced {
    /// The SIP status for the phone that dialled.
    pub fn sip_status(&self) -> u16 {
        match self {
            Self::Refused(DialRefusal::SeveralCompanies) => 485,
            Self::Refused(DialRefusal::NoQueue) => 404,
            Self::Refused(DialRefusal::NotAllowed) | Self::NotReady | Self::OwnNumber => 403,
            Self::NotOpened(_) => 503,
            Self::NoPhone(_) => 480,
            Self::Busy(_) => 486,
        }
    }
}

/// The presence, from agent-state, of an agent that calls or is called.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum Presence {
    SignedOut,
    NotReady,
    /// The agent has a caller by this offer, or its phone rings for one.
    OnCall(OfferId),
    /// Also when agent-state does not answer: it decides later, when routing asks for the agent.
    Working,
}

impl Node {
    pub async fn presence(&self, agent_id: &AgentId) -> Presence {
        let request = ListAgentsRequest { stale_ok: false, agent_ids: vec![agent_id.to_string()] };
        let listed = self.agent_state.with_time_max(ANSWER_TIME_MAX).list_agents(request).await;
        let Ok(listed) = listed else { return Presence::Working };
        let Some(agent) = listed.agents.first() else { return Presence::SignedOut };
        // On the wire, voice is the channel that is not named.
        let mut calls = agent.slots.iter().filter(|it| it.channel() == Channel::Unspecified);
        let call = calls.find(|it| it.activity() != AgentActivity::WrapUp);
        match (call.and_then(|it| it.offer_id.parse().ok()), agent.activity()) {
            (Some(offer_id), _) => Presence::OnCall(offer_id),
            (None, AgentActivity::SignedOut) => Presence::SignedOut,
            (None, AgentActivity::NotReady) => Presence::NotReady,
            (None, _) => Presence::Working,
        }
    }
}

/// Opens the contact of an agent's call to a number, for the queue that the agent has named.
pub(crate) async fn call_customer(
    node: &Arc<Node>,
    agent_id: &AgentId,
    (number, named): (PhoneNumber, &CallFor),
    about: About,
    from: CallPlacement,
    traceparent: &str,
) -> Result<ContactId, NotPlaced> {
    let now = node.now();
    let (company_id, queue_id) = {
        let directory = node.directory.read();
        let queue = queue_to_call_for(&directory, agent_id, &number, named, now)?;
        (queue.company_id.clone(), queue.queue_id.clone())
    };
    if node.phones_of(agent_id).is_empty() {
        return Err(NotPlaced::NoPhone(agent_id.clone()));
    }
    let (terms, owner) = placed_terms(agent_id.clone(), now);
    let callback =
        Some(ScheduledCallback { number, terms, due_at: now, owner: Some(owner), placed: Some(from) });
    let (contact_id, _) =
        node.open_contact(OpenRequest { company_id, queue_id, about, callback }, traceparent).await?;
    Ok(contact_id)
}
