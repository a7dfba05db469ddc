//! Dials a number through each trunk in turn, until one of them takes the call.
//!
//! A silent trunk may have passed the call on all the same. So a campaign's call goes to the next trunk only after a refusal.

use std::sync::Arc;

use tokio::sync::mpsc;
use tracing::info;
use trunkline_media_rules::{LeadSignal, TrunkRefusal};
use trunkline_model::facts::Trunk;
use trunkline_model::vocabulary::{ContactId, Millis};

use crate::leg::ringing::{Callee, REDIRECT_COUNT_MAX, call_phone, hang_up_late};
use crate::leg::session::Cancel;
use crate::node::Node;
use crate::node::inbox::{CallMessage, CalledPhone, PhoneSignal};
use crate::node::outbound::TrunkLine;
use crate::sip::message::{Message, Start};
use crate::sip::stack::Peer;

/// How long a trunk may take for its first response. Then the next one is tried.
const RESPONSE_TIME_MAX: Millis = Millis(3_000);

/// How long a trunk that has sent 100 Trying may take until the number rings. Then the next one is tried, if there is one.
const POST_DIAL_DELAY_MAX: Millis = Millis(8_000);

pub(super) struct Route {
    pub trunk: Trunk,
    /// The address of the request there.
    pub uri: String,
    /// The value of From there, with our tag.
    pub from: String,
    pub contact: String,
    /// Headers that say for whom the call is made.
    pub identity: Vec<(&'static str, String)>,
    /// Our session description there: encrypted over TLS.
    pub offer: String,
}

enum Attempt {
    /// The contact has been told how the call went.
    Over,
    /// The trunk did not take the call.
    Next,
}

pub(super) struct TrunkCall {
    pub node: Arc<Node>,
    pub called: CalledPhone,
    pub cancel: Cancel,
    pub contact: mpsc::Sender<CallMessage>,
    /// The contact, if the call is a campaign's.
    pub lead: Option<ContactId>,
    /// Shared with the leg, so the line is in use until both have ended.
    pub line: Arc<TrunkLine>,
}

impl TrunkCall {
    /// Calls the number, and tells the contact. `invite` is the request for the first route. A trunk with several servers is tried at
    /// each of them.
    pub async fn run(self, invite: Message, routes: Vec<Route>) {
        let mut number = 1;
        let mut routes = routes.into_iter().peekable();
        while let Some(route) = routes.next() {
            if !self.take_line(&route.trunk).await {
                continue;
            }
            // A trunk that is not found is tried all the same, so that the log says why.
            let servers = self.servers(&route).await;
            let mut servers = servers.into_iter().peekable();
            while let Some(server) = servers.next() {
                let invite = through(&invite, &route, number);
                // An attempt has up to two requests, without and with credentials, and one for each redirect.
                number += 2 + REDIRECT_COUNT_MAX;
                let other_server = servers.peek().is_some();
                let last = !other_server && routes.peek().is_none();
                match self.attempt(invite, &route, server, (last, other_server)).await {
                    Attempt::Over => return,
                    Attempt::Next => {
                        let trunk_id = &route.trunk.trunk_id;
                        info!(called = %self.called, %trunk_id, "a trunk did not take a call: the next one is tried");
                    }
                }
            }
        }
        // The trunks that were left are at their limits. That uses up no attempt of a callback.
        let signal = if self.lead.is_some() { PhoneSignal::Refused(503) } else { PhoneSignal::Unreachable };
        let at = self.node.now();
        let _ = self.contact.send(CallMessage::Phone { called: self.called.clone(), signal, at }).await;
    }

    async fn take_line(&self, trunk: &Trunk) -> bool {
        match &self.lead {
            Some(contact_id) => self.node.take_campaign_line(contact_id, trunk).await,
            None => self.line.take(trunk).await,
        }
    }

    /// The servers of a trunk, starting with the one that answered last. Those that have asked for a pause are left out, unless all
    /// have: then a campaign has no line on the trunk, and any other call may be urgent.
    async fn servers(&self, route: &Route) -> Vec<Option<Peer>> {
        let Ok(mut servers) = self.node.stack.resolve_all(&route.uri).await else { return vec![None] };
        let (trunks, trunk_id, now) = (self.node.trunks.lock(), &route.trunk.trunk_id, self.node.now());
        let willing = |server: &Peer| !trunks.is_server_paused(trunk_id, server.address, now);
        if servers.iter().any(willing) {
            servers.retain(willing);
        }
        servers.sort_by_key(|server| Some(server) != trunks.peer(trunk_id));
        servers.into_iter().map(Some).collect()
    }

    /// `last` when no other route is left, and whether the trunk has another server.
    async fn attempt(
        &self,
        invite: Message,
        route: &Route,
        peer: Option<Peer>,
        (last, other_server): (bool, bool),
    ) -> Attempt {
        let Self { node, called, cancel, contact, lead, line } = self;
        let (campaign, mut cause) = (lead.is_some(), TrunkRefusal::default());
        let server = peer.as_ref().map(|it| it.address);
        let (outbox, mut signals) = mpsc::channel(16);
        let (own, account) = (Cancel::default(), node.account(&route.trunk));
        let callee = Callee { uri: route.uri.clone(), peer, account, lead: campaign };
        tokio::spawn(call_phone(Arc::clone(node), invite, callee, called.clone(), own.clone(), outbox));
        let mut deadline = Some(node.now() + RESPONSE_TIME_MAX);
        let (mut responded, mut rang) = (false, false);
        let (mut cancelled, trunk_id) = (false, &route.trunk.trunk_id);
        loop {
            let message = tokio::select! {
                biased;
                () = cancel.cancelled(), if !cancelled => {
                    cancelled = true;
                    own.cancel(cancel.reason());
                    continue;
                }
                message = signals.recv() => message,
                () = node.platform.clock.sleep_until(deadline) => {
                    if !other_server && !responded {
                        node.trunks.lock().set_responding(trunk_id, false);
                    }
                    if campaign {
                        deadline = None;
                        let _ = contact.send(CallMessage::Lead(LeadSignal::Silent)).await;
                        continue;
                    }
                    // A late answer is hung up on.
                    own.cancel(None);
                    None
                }
            };
            let Some(CallMessage::Phone { signal, at, .. }) = message else {
                if !last && !cancelled && !rang && !campaign {
                    return Attempt::Next;
                }
                let signal = if cancelled { PhoneSignal::Gone } else { PhoneSignal::Unreachable };
                let _ =
                    contact.send(CallMessage::Phone { called: called.clone(), signal, at: node.now() }).await;
                return Attempt::Over;
            };
            let mut lead_signal = None;
            let (passes, over) = match &signal {
                PhoneSignal::Cause(refusal) => {
                    cause = *refusal;
                    if let Some((server, pause)) = server.zip(refusal.server_pause()) {
                        info!(%trunk_id, %server, pause_ms = pause.0, "a carrier asked for a pause");
                        node.trunks.lock().pause(trunk_id, server, at + pause, other_server);
                    }
                    continue;
                }
                PhoneSignal::Trying => {
                    responded = true;
                    deadline = (!last && !rang && !campaign).then(|| at + POST_DIAL_DELAY_MAX);
                    node.trunks.lock().set_responding(trunk_id, true);
                    continue;
                }
                // Early media may be the ringing of the number too.
                PhoneSignal::Alerting | PhoneSignal::Answerable(_) | PhoneSignal::Early(_) => {
                    (rang, deadline, lead_signal) = (true, None, Some(LeadSignal::Progress));
                    (false, false)
                }
                PhoneSignal::Ringing => {
                    lead_signal = Some(LeadSignal::Ringing);
                    (false, false)
                }
                PhoneSignal::Answered { .. } => {
                    lead_signal = Some(LeadSignal::Answered);
                    (false, true)
                }
                PhoneSignal::Unreachable if campaign => {
                    if !responded {
                        node.trunks.lock().set_responding(trunk_id, false);
                    }
                    (false, true)
                }
                PhoneSignal::Refused(status) if campaign => {
                    let refusal = TrunkRefusal { status: *status, ..cause };
                    lead_signal = Some(LeadSignal::Refused(refusal));
                    (refusal.allows_next_trunk(rang), true)
                }
                PhoneSignal::Unreachable => (true, true),
                PhoneSignal::Refused(status) => (is_trunk_failure(*status), true),
                PhoneSignal::Gone => (false, true),
            };
            // Once the number has rung, another trunk would ring it a second time.
            if passes && !last && !cancelled && !rang {
                return Attempt::Next;
            }
            if let Some(signal) = lead_signal.filter(|_| campaign) {
                let _ = contact.send(CallMessage::Lead(signal)).await;
            }
            // Before the contact learns of it, and dials its next number.
            if over && !matches!(signal, PhoneSignal::Answered { .. }) {
                line.release();
            }
            // When the contact is over, `call_phone` hangs up: the closed channel has no receiver for the signal.
            if let Err(unsent) = contact.send(CallMessage::Phone { called: called.clone(), signal, at }).await
                && let CallMessage::Phone { signal: PhoneSignal::Answered { dialog, .. }, .. } = unsent.0
            {
                hang_up_late(node, *dialog).await;
            }
            if over {
                return Attempt::Over;
            }
        }
    }
}

/// Whether a refusal is about the trunk, and not about the number: the account, the offer, a redirect that was not followed, or
/// a fault of the carrier (RFC 3261 §21.3 to §21.5).
fn is_trunk_failure(status: u16) -> bool {
    matches!(status, 300..=302 | 305 | 380 | 401..=403 | 405..=408 | 415 | 416 | 420 | 421 | 488 | 500..600)
}

/// The request for another trunk. It has the same Call-ID and tag, and the next CSeq.
fn through(invite: &Message, route: &Route, number: u32) -> Message {
    let mut invite = invite.clone();
    if let Start::Request { uri, .. } = &mut invite.start {
        uri.clone_from(&route.uri);
    }
    invite.set("From", &route.from);
    invite.set("Contact", &route.contact);
    invite.set("To", format!("<{}>", route.uri));
    invite.set("CSeq", format!("{number} INVITE"));
    for (name, value) in &route.identity {
        invite.push(name, value);
    }
    invite.body = route.offer.clone().into_bytes();
    invite
}
