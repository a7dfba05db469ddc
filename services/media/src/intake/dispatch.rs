//! Dispatches external input to its contact: SIP requests from the network, and events from the media plane.

use std::sync::Arc;
use std::time::Duration;

use tokio::sync::mpsc;
use trunkline_model::vocabulary::Millis;
use trunkline_runtime::telemetry::names;

use crate::call;
use crate::intake::arrival;
use crate::intake::phone_calls;
use crate::node::Node;
use crate::node::inbox::{CallMessage, LegSignal};
use crate::plane::PlaneEvent;
use crate::registrar::{self, dialog_owner};
use crate::sip::message::{Message, Method};
use crate::sip::stack::ServerTransaction;
use crate::sip::validator::ALLOW;

/// How long the 200 to a BYE waits for the call's facts to be durable. The sender's session is over whatever the response is
/// (RFC 3261 §15.1.1), so on a full disk it gets the 200 anyway. The end is recorded later, with the time of the BYE.
const BYE_ANSWER_WAIT_MAX: Duration = Duration::from_secs(2);

/// Takes SIP requests until the stack ends. Never waits: a request that takes time gets a task of its own.
pub(crate) async fn requests(node: Arc<Node>, mut requests: mpsc::UnboundedReceiver<ServerTransaction>) {
    while let Some(transaction) = requests.recv().await {
        take(&node, transaction);
    }
}

fn take(node: &Arc<Node>, transaction: ServerTransaction) {
    let request = &transaction.request;
    let answer = |status| Message::response(request, status, "trunkline").with("Allow", ALLOW);
    if request.method() == Some(&Method::Register) {
        let node = Arc::clone(node);
        tokio::spawn(async move { registrar::register(&node, transaction).await });
        return;
    }
    if let Some(local_tag) = request.to_tag() {
        match node.in_dialog(request.call_id(), &local_tag) {
            // A full inbox drops the transaction, and the request is answered 500.
            Some(contact) => {
                if request.method() == Some(&Method::Bye) {
                    transaction.responder.respond_after(BYE_ANSWER_WAIT_MAX, answer(200));
                }
                drop(contact.try_send(CallMessage::Leg(LegSignal::Request(Box::new(transaction)))))
            }
            None => match dialog_owner(node, &transaction) {
                Some(owner) => node.stack.forward(transaction, owner),
                None => transaction.responder.respond(Message::response(request, 481, "trunkline")),
            },
        }
        return;
    }
    match request.method() {
        Some(Method::Invite) => match phone_calls::caller(node, request, &transaction.source, node.now()) {
            Some(agent) => phone_calls::take(node, transaction, &agent),
            // The call of a phone whose registration has not reached this node must not be mistaken for a carrier's.
            None if transaction.source.home.is_some() => transaction.responder.respond(unavailable(request)),
            None => invite(node, transaction),
        },
        Some(Method::Options) => {
            let answer = match node.admitting_writer() {
                Some(_) => answer(200).with("Accept", "application/sdp"),
                None => unavailable(request),
            };
            transaction.responder.respond(answer);
        }
        Some(Method::Bye | Method::Info | Method::Update) => transaction.responder.respond(answer(481)),
        _ => transaction.responder.respond(answer(405)),
    }
}

/// A caller calls: a contact begins.
fn invite(node: &Arc<Node>, transaction: ServerTransaction) {
    let Some(writer) = node.admitting_writer() else {
        node.note_refusal(&transaction.request, transaction.source.address.ip());
        return transaction.responder.respond(unavailable(&transaction.request));
    };
    if let Some(site) = node.site_of_call(&transaction.request, node.now()) {
        tracing::debug!(site, "left a call to another site");
        node.platform.telemetry.counter(names::CALLS_LEFT, &[]).inc();
        // Without `Retry-After`: the carrier may send the next call here.
        return transaction.responder.respond(Message::response(&transaction.request, 503, "trunkline"));
    }
    if let Some(start) = arrival::arrive(node, transaction) {
        call::start(node, &writer, start);
    }
}

fn unavailable(request: &Message) -> Message {
    Message::response(request, 503, "trunkline").with("Retry-After", "5")
}

/// Tells contacts about prompts that ended and keys that callers pressed, until the media plane ends.
pub(crate) async fn audio(node: Arc<Node>, mut events: mpsc::Receiver<PlaneEvent>) {
    while let Some(event) = events.recv().await {
        match event {
            PlaneEvent::PlayEnded { leg, played_ms, .. } => {
                if let Some(contact) = node.listener(leg) {
                    let played_ms = Millis(i64::try_from(played_ms).unwrap_or(i64::MAX));
                    // The contact must learn of this even when its inbox is full. The wait ends when it reads.
                    let _ = contact.send(CallMessage::Played { leg, played_ms }).await;
                }
            }
            // A key is lost when the contact's inbox is full: the caller presses faster than the contact reads.
            PlaneEvent::Dtmf { leg, key } => {
                if let Some(contact) = node.listener(leg) {
                    let _ = contact.try_send(CallMessage::Dtmf { leg, key });
                }
            }
            PlaneEvent::FeatureCode { leg, command } => {
                if let Some(contact) = node.listener(leg) {
                    let _ = contact.try_send(CallMessage::FeatureCode { leg, command });
                }
            }
            PlaneEvent::Greeting { leg, event } => {
                if let Some(contact) = node.listener(leg) {
                    let _ = contact.try_send(CallMessage::Greeting(event));
                }
            }
            PlaneEvent::Latched { .. } => {}
        }
    }
}
