//! Dials a number through each trunk in turn, until one of them takes the call.

use std::sync::Arc;

use tokio::sync::mpsc;
use tracing::info;
use trunkline_model::facts::Trunk;
use trunkline_model::vocabulary::Millis;

use crate::call::message::{CallMessage, CalledPhone, PhoneSignal};
use crate::leg::legs::Cancel;
use crate::leg::ringing::{Callee, call_phone, hang_up_late};
use crate::node::Node;
use crate::sip::message::{Message, Start};
use crate::sip::stack::Peer;

/// How long a trunk may take for its first response. Then the next one is tried.
const PATIENCE: Millis = Millis(3_000);

/// A way to a number.
pub(crate) struct Route {
    pub trunk: Trunk,
    /// The address of the request there.
    pub uri: String,
    /// The value of From there, with our tag.
    pub from: String,
    /// The value of Contact there.
    pub contact: String,
    /// Headers that say for whom the call is made.
    pub identity: Vec<(&'static str, String)>,
    /// Our session description there: encrypted over TLS.
    pub offer: String,
}

/// The result of trying one trunk.
enum Attempt {
    /// The contact has been told how the call went.
    Over,
    /// The trunk did not take the call.
    Next,
}

/// A call to an external number.
pub(crate) struct CallThrough {
    pub node: Arc<Node>,
    pub called: CalledPhone,
    pub cancel: Cancel,
    pub contact: mpsc::Sender<CallMessage>,
}

impl CallThrough {
    /// Calls the number, and tells the contact. `invite` is the request for the first route. A trunk with several servers is tried at
    /// each of them.
    pub async fn run(self, invite: Message, routes: Vec<Route>) {
        let mut number = 1;
        let mut routes = routes.into_iter().peekable();
        while let Some(route) = routes.next() {
            // A trunk that is not found is tried all the same, so that the log says why.
            let servers = self.servers(&route).await;
            let mut servers = servers.into_iter().peekable();
            while let Some(server) = servers.next() {
                let invite = through(&invite, &route, number);
                // An attempt has up to two requests: one without and one with credentials.
                number += 2;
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
    }

    /// The servers of a trunk, that which answered last first.
    async fn servers(&self, route: &Route) -> Vec<Option<Peer>> {
        let Ok(mut servers) = self.node.stack.ways(&route.uri).await else { return vec![None] };
        let answered = self.node.trunks.lock().peer(&route.trunk.trunk_id).cloned();
        servers.sort_by_key(|server| Some(server) != answered.as_ref());
        servers.into_iter().map(Some).collect()
    }

    /// `last` when no other way is left, and whether the trunk has another server.
    async fn attempt(
        &self,
        invite: Message,
        route: &Route,
        peer: Option<Peer>,
        (last, other_server): (bool, bool),
    ) -> Attempt {
        let Self { node, called, cancel, contact } = self;
        let (outbox, mut signals) = mpsc::channel(16);
        let (own, account) = (Cancel::default(), node.account(&route.trunk));
        let callee = Callee { uri: route.uri.clone(), peer, account };
        tokio::spawn(call_phone(Arc::clone(node), invite, callee, called.clone(), own.clone(), outbox));
        let mut patient_until = Some(node.now() + PATIENCE);
        let (mut cancelled, trunk_id) = (false, &route.trunk.trunk_id);
        loop {
            let letter = tokio::select! {
                biased;
                () = cancel.cancelled(), if !cancelled => {
                    cancelled = true;
                    own.cancel(cancel.reason());
                    continue;
                }
                letter = signals.recv() => letter,
                () = node.platform.clock.sleep_until(patient_until) => {
                    if !other_server {
                        node.trunks.lock().heard(trunk_id, false);
                    }
                    // A late answer is hung up on.
                    own.cancel(None);
                    None
                }
            };
            let Some(CallMessage::Phone { signal, at, .. }) = letter else {
                if !last && !cancelled {
                    return Attempt::Next;
                }
                let signal = if cancelled { PhoneSignal::Gone } else { PhoneSignal::Unreachable };
                let _ =
                    contact.send(CallMessage::Phone { called: called.clone(), signal, at: node.now() }).await;
                return Attempt::Over;
            };
            let (passes, over) = match &signal {
                PhoneSignal::Trying => {
                    patient_until = None;
                    node.trunks.lock().heard(trunk_id, true);
                    continue;
                }
                PhoneSignal::Alerting | PhoneSignal::Early(_) => (false, false),
                PhoneSignal::Unreachable => (true, true),
                // The trunk itself failed, and not the number (RFC 3261 §21.5).
                PhoneSignal::Refused(status) => (matches!(status, 500 | 502..=504), true),
                PhoneSignal::Answered { .. } | PhoneSignal::Gone => (false, true),
            };
            if passes && !last && !cancelled {
                return Attempt::Next;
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
