//! An agent calls a customer or a colleague, from a desk or from its phone. The rules are checked before anything is sent.

use std::sync::Arc;

use trunkline_media_rules::{
    CallFor, CallKind, DialParty, DialRefusal, DialRequest, Target, placed_terms, queue_to_call_for,
};
use trunkline_model::facts::About;
use trunkline_model::vocabulary::{AgentId, ContactId};

use crate::call::internal;
use crate::intake::opening::{CallPlacement, NotOpened, OpenRequest, ScheduledCallback};
use crate::leg::Leg;
use crate::node::Node;
use crate::node::availability::availability;
use crate::node::gate::NotPermitted;

#[derive(Debug, thiserror::Error)]
pub(crate) enum NotPlaced {
    #[error(transparent)]
    Refused(#[from] DialRefusal),
    #[error(transparent)]
    NotOpened(#[from] NotOpened),
}

impl NotPlaced {
    pub fn sip_status(&self) -> u16 {
        match self {
            Self::Refused(refusal) => refusal.sip_status(),
            Self::NotOpened(NotOpened::NotPermitted(NotPermitted::Refused(_))) => 403,
            Self::NotOpened(_) => 503,
        }
    }
}

pub(crate) struct OutboundCall<'a> {
    pub target: Target,
    pub queue: &'a CallFor,
    pub about: About,
    pub customer_requested: bool,
    /// The agent's leg, when its phone has dialled.
    pub phone: Option<Leg>,
    pub traceparent: &'a str,
}

pub(crate) async fn dial_party<'a>(node: &Node, agent_id: &'a AgentId) -> DialParty<'a> {
    let availability = availability(&node.agent_state, agent_id).await;
    DialParty { agent_id, availability, has_device: !node.phones_of(agent_id).is_empty() }
}

/// Places a call. Returns its contact, which a call to a colleague does not have.
pub(crate) async fn place(
    node: &Arc<Node>,
    agent: &DialParty<'_>,
    call: OutboundCall<'_>,
) -> Result<Option<ContactId>, NotPlaced> {
    let OutboundCall { target, queue, about, customer_requested, phone, traceparent } = call;
    node.admit_agent(agent.agent_id).map_err(NotOpened::from)?;
    let number = match target {
        Target::Queue(_) => return Err(DialRefusal::OwnNumber.into()),
        Target::Agent(colleague_id) => {
            node.admitting_writer().ok_or(NotOpened::Closed)?;
            node.locate_phones(&colleague_id).await;
            agent.may_call_colleague(&dial_party(node, &colleague_id).await)?;
            internal::start(node, [agent.agent_id.clone(), colleague_id], phone)?;
            return Ok(None);
        }
        Target::Number(number) => number,
    };
    agent.may_call_customer(phone.is_some())?;
    let now = node.now();
    let (company_id, queue_id) = {
        let directory = node.directory.read();
        let queue = queue_to_call_for(&directory, agent.agent_id, &number, queue, now)?;
        (queue.company_id.clone(), queue.queue_id.clone())
    };
    let request =
        DialRequest { kind: CallKind::Manual(agent.agent_id.clone()), company_id, queue_id, number };
    node.check_dial(&request).await.map_err(DialRefusal::from)?;
    let DialRequest { company_id, queue_id, number, .. } = request;
    let (terms, owner) = placed_terms(agent.agent_id.clone(), now);
    let placed = Some(phone.map_or(CallPlacement::AtDesk, |leg| CallPlacement::ByPhone(Box::new(leg))));
    let callback =
        ScheduledCallback { number, terms, due_at: now, owner: Some(owner), customer_requested, placed };
    let agent_id = Some(agent.agent_id.clone());
    let (contact_id, _) = node
        .open_contact(OpenRequest { company_id, queue_id, about, callback, agent_id }, traceparent)
        .await?;
    Ok(Some(contact_id))
}
