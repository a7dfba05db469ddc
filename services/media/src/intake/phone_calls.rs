//! Calls that agents' phones make: a consultation while a caller waits, or a call to a customer or a colleague.
//!
//! An INVITE comes from an agent's phone when From names the agent and the phone is registered at the INVITE's address.
//! The phone has to give its password, so that no stranger calls at the operator's cost.

use std::sync::Arc;

use tracing::info;
use trunkline_media_rules::{Availability, CallFor, Target, dialled_target};
use trunkline_model::facts::{About, Agent};
use trunkline_model::vocabulary::{AgentId, NodeId, OfferId, Timestamp};

use crate::intake::opening::NotOpened;
use crate::intake::outbound::{self, NotPlaced, OutboundCall};
use crate::leg::Leg;
use crate::node::Node;
use crate::node::inbox::CallMessage;
use crate::registrar;
use crate::sip::fields::Uri;
use crate::sip::message::Message;
use crate::sip::stack::{Peer, ServerTransaction};

/// The agent whose phone sent a call. `None` for a caller's call through a trunk.
pub(crate) fn caller(node: &Node, invite: &Message, source: &Peer, now: Timestamp) -> Option<Agent> {
    registrar::sender(node, invite, source, now).map(|(agent, _)| agent)
}

/// Takes a call from an agent's phone. If the agent has a caller, the call belongs to that contact.
pub(crate) fn take(node: &Arc<Node>, transaction: ServerTransaction, agent: &Agent) {
    let ServerTransaction { request, source, arrived_at, responder, .. } = &transaction;
    // A home node forwards a call only after it has checked the password.
    if source.home.is_none()
        && let Err(answer) = registrar::authenticate(node, request, source, &agent.sip_user, *arrived_at)
    {
        return responder.respond(answer);
    }
    let user = request.uri().and_then(Uri::parse).map(|uri| uri.user).unwrap_or_default();
    let (named, typed) = match user.split_once('*') {
        Some((digits, typed)) => (CallFor::Number(digits.to_owned()), typed),
        None => (CallFor::Unnamed, user.as_str()),
    };
    let Some(target) = dialled_target(&node.directory.read(), typed, *arrived_at) else {
        return responder.respond(Message::response(request, 404, "trunkline"));
    };
    responder.respond(Message::response(request, 100, ""));
    let agent_id = agent.agent_id.clone();
    if let Some(call) = node.agent_calls.occupying(&agent_id).pop() {
        // A full inbox drops the transaction, and the call is answered 500.
        return drop(call.inbox.try_send(CallMessage::SecondCall {
            invite: Box::new(transaction),
            agent_id,
            target,
        }));
    }
    let (node, request, responder) = (Arc::clone(node), request.clone(), responder.clone());
    tokio::spawn(async move {
        if let Err(why) = first_call(&node, transaction, &agent_id, target, &named).await {
            info!(%agent_id, %why, "refused a call of an agent's phone");
            if let NotPlaced::NotOpened(NotOpened::OtherPool(why)) = why {
                return responder.respond(node.leave_to_pool(&request, why));
            }
            // RFC 3261 §20.43: many phones show this text.
            let text = why.to_string().replace(|it: char| it.is_control() || "\"\\".contains(it), " ");
            let warning = format!("399 trunkline \"{text}\"");
            responder
                .respond(Message::response(&request, why.sip_status(), "trunkline").with("Warning", warning));
        }
    });
}

/// Takes the call of an agent that has no other call on this node.
async fn first_call(
    node: &Arc<Node>,
    transaction: ServerTransaction,
    agent_id: &AgentId,
    target: Target,
    named: &CallFor,
) -> Result<(), NotPlaced> {
    let agent = outbound::dial_party(node, agent_id).await;
    if let Availability::OnCall(offer_id) = &agent.availability
        && transaction.source.home.is_none()
        && let Some(holder) = other_node_with(node, offer_id)
    {
        node.stack.forward(transaction, holder);
        return Ok(());
    }
    let Some(leg) = Leg::from_phone(node, transaction, None).await else { return Ok(()) };
    let about = About { author: agent_id.to_string(), ..About::default() };
    let call = OutboundCall {
        target,
        queue: named,
        about,
        customer_requested: false,
        phone: Some(leg),
        traceparent: "",
    };
    outbound::place(node, &agent, call).await.map(drop)
}

/// The other node that holds the contact of an offer. A phone sends all its calls to its home node, and a caller arrives at any node.
fn other_node_with(node: &Node, offer_id: &OfferId) -> Option<NodeId> {
    let holder = node.phones.read().reservation(offer_id)?.node_id.clone();
    Some(holder).filter(|it| *it != node.platform.node_id)
}
