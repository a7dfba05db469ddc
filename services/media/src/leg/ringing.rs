//! Calls to phones and to external numbers: the INVITE, its responses, and the routing of later requests.

use std::sync::Arc;
use std::time::Duration;

use tokio::sync::mpsc;
use trunkline_media_rules::TrunkRefusal;
use trunkline_model::facts::campaigns::CANCELLED_WAIT_MAX;
use trunkline_model::vocabulary::{Millis, Timestamp};

use crate::leg::session::{Cancel, SDP, Session};
use crate::node::inbox::{CallMessage, CalledPhone, PhoneSignal};
use crate::node::{Node, numbers};
pub(crate) use crate::registrar::next_hop;
use crate::registrar::{follow_device, locate, try_next_hop};
use crate::sip::dialog::Dialog;
use crate::sip::fields::{NameAddr, Uri, param};
use crate::sip::message::{Message, Method, Start};
use crate::sip::outbound::{Binding, contact_of};
use crate::sip::prack::{self, EarlyDialog};
use crate::sip::session_timer::{self, SessionTimer};
use crate::sip::stack::{ClientTransaction, Peer};
use crate::sip::trunks::account::Account;

/// An INVITE that begins a dialog, with its From tag and its Call-ID. `from` has no tag yet.
pub(crate) fn invitation(
    node: &Node,
    uri: &str,
    from: &str,
    session: &mut Session,
) -> (Message, String, String) {
    let (local_tag, call_id) = (node.stack.unique(), node.stack.unique());
    let peer = node.stack.peer_hint(uri);
    let uri = contact_of(uri);
    let invite = Message::request(Method::Invite, uri.to_owned())
        .with("Max-Forwards", "70")
        .with("From", format!("{from};tag={local_tag}"))
        .with("To", format!("<{uri}>"))
        .with("Call-ID", &call_id)
        .with("CSeq", "1 INVITE")
        .with("Contact", node.stack.contact("", &peer, Some(uri)))
        .with("Allow", crate::sip::validator::ALLOW)
        .with("Supported", format!("{}, {}", prack::EXTENSION, session_timer::EXTENSION))
        .with_body(SDP, session.offer_over(peer.transport));
    (invite, local_tag, call_id)
}

pub(crate) const REDIRECT_COUNT_MAX: u32 = 2;

/// How long a BYE waits for a phone that has lost its flow. Without the BYE, the phone stays in a silent call.
const BYE_WAIT_MAX: Duration = Duration::from_secs(120);

/// A phone, or a number at a trunk.
pub(crate) struct Callee {
    /// The URI of the call; for a phone, its stored binding.
    pub uri: String,
    /// The server of a trunk. `None` to look the URI up.
    pub peer: Option<Peer>,
    /// Answers a carrier that asks for a password.
    pub account: Option<Account>,
    /// A campaign's call: its contact also gets an answer that crosses the CANCEL.
    pub lead: bool,
}

impl Callee {
    pub fn phone(uri: String) -> Self {
        Self { uri, peer: None, account: None, lead: false }
    }
}

/// Calls a phone until its final response, and tells the contact. When a 2xx crosses our CANCEL, it is acknowledged
/// and ended here (RFC 3261 §9.1: "the UAC … SHOULD … send a BYE"). The same happens when the contact has ended.
/// A lead's contact gets such a 2xx like any other.
pub(crate) async fn call_phone(
    node: Arc<Node>,
    mut invite: Message,
    callee: Callee,
    called: CalledPhone,
    cancel: Cancel,
    contact: mpsc::Sender<CallMessage>,
) {
    let Callee { uri, peer, mut account, lead } = callee;
    let tell = async |signal: PhoneSignal, at: Timestamp| {
        contact.send(CallMessage::Phone { called: called.clone(), signal, at }).await.is_ok()
    };
    let (to_trunk, mut binding) = (peer.is_some(), None);
    let found = match (peer, Binding::parse(&uri)) {
        (Some(peer), _) => Ok(peer),
        (None, None) => node.stack.resolve(&uri).await,
        (None, Some(registered)) => match locate(&node, &registered).await {
            Some((located, peer)) => {
                located.address(&mut invite);
                binding = Some(Box::new(located)).filter(|it| it.flow.is_some());
                Ok(peer)
            }
            None => Err("the phone's flow has ended".to_owned()),
        },
    };
    let mut target = match found {
        Ok(target) => target,
        Err(reason) => {
            tracing::info!(%called, reason, "could not find the address of a phone");
            tell(PhoneSignal::Unreachable, node.now()).await;
            return;
        }
    };
    if cancel.is_cancelled() {
        tell(PhoneSignal::Gone, node.now()).await;
        return;
    }
    let mut call = node.stack.request(invite.clone(), target.clone()).await;
    let (mut alerted, mut provisional, mut cancelled) = (false, false, false);
    let (mut heard_early, mut early) = (false, None);
    let (mut silent_at, mut redirect_count) = (None, 0);
    loop {
        let response = tokio::select! {
            biased;
            () = cancel.cancelled(), if !cancelled => {
                cancelled = true;
                silent_at = Some(node.now() + CANCELLED_WAIT_MAX);
                if provisional {
                    node.stack.cancel(&call.request, target.clone(), cancel.reason()).await;
                }
                continue;
            }
            response = call.responses.recv() => response,
            () = node.platform.clock.sleep_until(silent_at) => None,
        };
        let now = node.now();
        let Some(response) = response else {
            tell(if cancelled { PhoneSignal::Gone } else { PhoneSignal::Unreachable }, now).await;
            return;
        };
        match response.status().unwrap_or(500) {
            100..200 => {
                let prack = EarlyDialog::acknowledge(&mut early, &call.request, &response, &target);
                if let Some(prack) = prack {
                    node.stack.request(prack, target.clone()).await;
                }
                // RFC 3261 §9.1: no CANCEL before a provisional response.
                if !std::mem::replace(&mut provisional, true) {
                    if cancelled {
                        node.stack.cancel(&call.request, target.clone(), cancel.reason()).await;
                    } else if matches!(called, CalledPhone::External(_)) {
                        tell(PhoneSignal::Trying, now).await;
                    }
                }
                if !response.body.is_empty() && !cancelled && !std::mem::replace(&mut heard_early, true) {
                    tell(PhoneSignal::Early(response.body.clone()), now).await;
                }
                let talk = response.list("allow-events").iter().any(|it| it.eq_ignore_ascii_case("talk"));
                if talk
                    && matches!(called, CalledPhone::Agent(_))
                    && let Some(dialog) = Dialog::from_response(&call.request, &response, target.clone())
                {
                    // The NOTIFY takes the same route as the INVITE.
                    tell(PhoneSignal::Answerable(Box::new(dialog.on_its_flow())), now).await;
                }
                if response.status() != Some(100) && !cancelled && !std::mem::replace(&mut alerted, true) {
                    tell(PhoneSignal::Alerting, now).await;
                }
                if lead && response.status() == Some(180) {
                    tell(PhoneSignal::Ringing, now).await;
                }
            }
            200..300 => {
                let dialog = Dialog::from_response(&call.request, &response, target.clone());
                let Some(mut dialog) = dialog.map(|it| EarlyDialog::confirmed(early.take(), it)) else {
                    tell(PhoneSignal::Unreachable, now).await;
                    return;
                };
                dialog.session_timer = SessionTimer::agreed(&response, now);
                // Without a binding, the parameter marks a NAT in a registration of an older release.
                dialog.flow = binding.as_ref().map_or(uri.contains(";received="), |it| !it.direct);
                dialog.binding = binding.take();
                if cancelled && !lead {
                    hang_up_late(&node, dialog).await;
                    tell(PhoneSignal::Gone, now).await;
                    return;
                }
                let body = response.body.clone();
                if !tell(PhoneSignal::Answered { dialog: Box::new(dialog.clone()), body }, now).await {
                    hang_up_late(&node, dialog).await;
                }
                return;
            }
            401 | 407 if !cancelled && account.is_some() => {
                // Once: wrong credentials are not repeated.
                let answers = account.take().and_then(|account| {
                    account.answer(
                        &response,
                        "INVITE",
                        invite.uri().unwrap_or_default(),
                        &node.stack.unique(),
                    )
                });
                let Some((name, value)) = answers else {
                    tell(PhoneSignal::Refused(403), now).await;
                    return;
                };
                next_attempt(&mut invite);
                call = node.stack.request(invite.clone().with(name, value), target.clone()).await;
                provisional = false;
            }
            status @ 300..=302 if !cancelled && to_trunk && redirect_count < REDIRECT_COUNT_MAX => {
                let Some(next) = redirect(&node, &mut invite, &response, &target).await else {
                    tell(PhoneSignal::Refused(status), now).await;
                    return;
                };
                (target, provisional, redirect_count) = (next, false, redirect_count + 1);
                call = node.stack.request(invite.clone(), target.clone()).await;
            }
            status => {
                if to_trunk {
                    tell(PhoneSignal::Cause(refusal_of(status, &response)), now).await;
                }
                let signal = match status {
                    _ if cancelled => PhoneSignal::Gone,
                    _ if response.is_local_failure() => PhoneSignal::Unreachable,
                    status => PhoneSignal::Refused(status),
                };
                tell(signal, now).await;
                return;
            }
        }
    }
}

fn refusal_of(status: u16, response: &Message) -> TrunkRefusal {
    let reasons = response.list("reason");
    let reason = reasons.iter().find(|it| it.trim_start().to_ascii_uppercase().starts_with("Q.850"));
    let cause = reason.and_then(|it| param(it, "cause")?.trim().parse().ok()).unwrap_or(0);
    let network_blocked = matches!(&response.start, Start::Response { reason, .. } if reason.eq_ignore_ascii_case("Network Blocked"));
    let retry_after_ms = Millis::from_secs(retry_after_s(response).unwrap_or(0).into());
    TrunkRefusal { status, cause, network_blocked, retry_after_ms }
}

/// The seconds of a Retry-After, which may have a comment and parameters (RFC 3261 §20.33).
pub(super) fn retry_after_s(response: &Message) -> Option<u32> {
    let seconds: u64 = response.value("retry-after")?.split([' ', ';', '(']).next()?.parse().ok()?;
    Some(u32::try_from(seconds).unwrap_or(u32::MAX))
}

/// Makes an INVITE a new request of the same call (RFC 3261 §8.1.3.4, §22.2).
fn next_attempt(invite: &mut Message) {
    let number = invite.cseq().map_or(1, |cseq| cseq.number);
    invite.set("CSeq", format!("{} INVITE", number + 1));
}

/// Readdresses an INVITE to the server that a carrier redirects it to. The number must stay, because the dialling rules have
/// allowed only that one. So must the transport, for which the offer was made.
async fn redirect(node: &Node, invite: &mut Message, response: &Message, before: &Peer) -> Option<Peer> {
    let number = Uri::parse(invite.uri()?)?.user;
    let contacts = response.list("contact");
    let mut contacts = contacts.iter().filter_map(|it| NameAddr::parse(it));
    let moved = contacts.find(|it| Uri::parse(&it.uri).is_some_and(|uri| uri.user == number))?.uri;
    let target = node.stack.resolve(&moved).await.ok().filter(|it| it.transport == before.transport)?;
    if let Start::Request { uri, .. } = &mut invite.start {
        *uri = moved;
    }
    next_attempt(invite);
    Some(target)
}

/// Acknowledges an answer that came too late, and hangs up.
pub(crate) async fn hang_up_late(node: &Arc<Node>, mut dialog: Dialog) {
    node.stack.acknowledge(dialog.ack_invite(), next_hop(node, &dialog).await).await;
    bye(node, &mut dialog, None).await;
}

/// Ends a dialog. `reason` is the value of the Reason header (RFC 3326).
pub(crate) async fn bye(node: &Arc<Node>, dialog: &mut Dialog, reason: Option<String>) {
    let next_bye = move |dialog: &mut Dialog| {
        reason.iter().fold(dialog.request(Method::Bye), |bye, reason| bye.with("Reason", reason))
    };
    let bye = next_bye(dialog);
    let mut transaction = send(node, dialog, bye).await;
    let (node, mut dialog) = (Arc::clone(node), dialog.clone());
    tokio::spawn(async move {
        let Some(response) = transaction.final_response().await else { return };
        if let Some((name, value)) = credentials(&node, &transaction, &response) {
            let bye = next_bye(&mut dialog).with(name, value);
            send(&node, &dialog, bye).await;
        } else if response.is_local_failure()
            && dialog.binding.is_some()
            && follow_device(&node, &mut dialog, BYE_WAIT_MAX).await
        {
            let bye = next_bye(&mut dialog);
            send(&node, &dialog, bye).await;
        }
    });
}

/// The header with which a request is repeated after a trunk's 401 or 407 (RFC 3261 §22.3). `None` for any other response, and
/// without an account.
pub(super) fn credentials(
    node: &Node,
    transaction: &ClientTransaction,
    response: &Message,
) -> Option<(&'static str, String)> {
    if !matches!(response.status(), Some(401 | 407)) {
        return None;
    }
    let ClientTransaction { request, target, .. } = transaction;
    let trunk = {
        let (directory, known) = (node.directory.read(), node.trunks.lock());
        numbers::trunk_at(&directory, &known, target.address.ip(), node.now()).cloned()
    };
    node.account(&trunk?)?.answer(response, request.method()?.as_str(), request.uri()?, &node.stack.unique())
}

pub(crate) async fn send(node: &Node, dialog: &Dialog, request: Message) -> ClientTransaction {
    match try_next_hop(node, dialog).await {
        Some(target) => node.stack.request(request, target).await,
        None => ClientTransaction::failed(request, dialog.peer.clone()),
    }
}
