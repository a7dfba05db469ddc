//! A call that an agent's phone has dialled: its dialog and audio, and the responses to its INVITE.

use tokio::sync::mpsc;

use crate::call::message::CallMessage;
use crate::leg::legs::{Incoming, SDP, Session, audio_near};
use crate::node::Node;
use crate::sip::dialog::Dialog;
use crate::sip::message::Message;
use crate::sip::refreshing::Refreshing;
use crate::sip::reliable;
use crate::sip::stack::{Peer, ServerSignal, ServerTransaction};
use crate::sip::validator::ALLOW;

/// A phone's call that no task owns yet.
pub(crate) struct Dialled {
    invite: DialledInvite,
    dialog: Dialog,
    pub session: Session,
    signals: mpsc::UnboundedReceiver<ServerSignal>,
}

/// The INVITE of a phone's call.
pub(crate) struct DialledInvite {
    incoming: Incoming,
    peer: Peer,
}

impl Dialled {
    /// Opens ports for the call, beside `other`. `None` when the call cannot be taken; the phone has been told why.
    pub async fn take(node: &Node, transaction: ServerTransaction, other: Option<&Session>) -> Option<Self> {
        let ServerTransaction { request, source, responder, signals, .. } = transaction;
        let refuse = |status| {
            responder.respond(Message::response(&request, status, "trunkline"));
            None
        };
        let to_tag = node.stack.unique();
        let Some(dialog) = Dialog::of_caller(&request, &to_tag, source.clone()) else { return refuse(400) };
        let Ok(mut session) = Session::open(node, other, audio_near(node, &request.body, &source)) else {
            return refuse(503);
        };
        let described = match request.body.is_empty() {
            true => Ok(session.offer_over(source.transport)),
            false => session.answer(&request.body),
        };
        let Ok(description) = described else {
            node.free(session.media.handle).await;
            return refuse(488);
        };
        // The Contact of a phone behind a NAT cannot be reached.
        let hidden = node.stack.outlook(&dialog.next_hop()).address.ip() != source.address.ip();
        let dialog = if hidden { dialog.on_its_flow() } else { dialog };
        let incoming = Incoming { invite: request, responder, to_tag, description };
        Some(Self { invite: DialledInvite { incoming, peer: source }, dialog, session, signals })
    }

    /// Gives the call to a task. What becomes of the INVITE arrives there as `letter`.
    pub fn give(
        self,
        node: &Node,
        owner: &mpsc::Sender<CallMessage>,
        letter: fn(ServerSignal) -> CallMessage,
    ) -> (DialledInvite, Dialog, Session) {
        node.expect(&self.dialog.call_id, &self.dialog.local_tag, owner.clone());
        tokio::spawn(forward(self.signals, owner.clone(), letter));
        (self.invite, self.dialog, self.session)
    }
}

impl DialledInvite {
    /// Tells the phone that the other phone rings. With `audio`, it plays what the node sends (RFC 3960).
    pub fn ring(&self, node: &Node, audio: bool) {
        let Incoming { invite, responder, description, .. } = &self.incoming;
        // The phone rings by itself when it wants to acknowledge that.
        if !reliable::required(invite) {
            responder.respond(match audio && !invite.body.is_empty() {
                true => self.response(node, 183).with_body(SDP, description.as_str()),
                false => self.response(node, 180),
            });
        }
    }

    /// Answers the call, with a session timer if the phone wants to refresh the session.
    pub fn answer(&self, node: &Node, dialog: &mut Dialog) {
        let ok = self.response(node, 200).with_body(SDP, self.incoming.description.as_str());
        dialog.refreshing = Refreshing::by_them(&self.incoming.invite, node.now());
        self.incoming.responder.respond(dialog.refreshing.into_iter().fold(ok, |ok, it| it.confirm(ok)));
    }

    pub fn refuse(&self, node: &Node, status: u16) {
        self.incoming.responder.respond(self.response(node, status));
    }

    fn response(&self, node: &Node, status: u16) -> Message {
        let Incoming { invite, to_tag, .. } = &self.incoming;
        Message::response(invite, status, to_tag)
            .with("Contact", node.stack.contact("", &self.peer, invite.uri()))
            .with("Allow", ALLOW)
    }
}

/// Tells a task what becomes of an INVITE.
pub(crate) async fn forward(
    mut signals: mpsc::UnboundedReceiver<ServerSignal>,
    owner: mpsc::Sender<CallMessage>,
    letter: fn(ServerSignal) -> CallMessage,
) {
    while let Some(signal) = signals.recv().await {
        if owner.send(letter(signal)).await.is_err() {
            return;
        }
    }
}
