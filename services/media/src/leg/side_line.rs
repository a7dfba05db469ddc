//! A leg to a phone that is not a party of a contact: that of a monitoring supervisor, or of one of two colleagues.
//!
//! The node does not refresh the session of such a line. A phone that wants a session timer makes the refreshes.

use std::sync::Arc;

use tokio::sync::mpsc;
use trunkline_model::vocabulary::{ContactId, LegId};

use crate::call::message::{CallMessage, CalledPhone};
use crate::leg::forking::call_phones;
use crate::leg::legs::{AgentLeg, Cancel, SDP, Session};
use crate::leg::ringing::{invitation, next_hop};
use crate::node::Node;
use crate::plane::PlaneError;
use crate::sip::dialog::Dialog;
use crate::sip::message::{Message, Method};
use crate::sip::refreshing::Refreshing;
use crate::sip::stack::Peer;
use crate::sip::validator::ALLOW;

/// One person's line, from the first ring on.
pub(crate) struct SideLine {
    pub leg_id: LegId,
    pub session: Session,
    /// Call-ID and our tag of the call to each of the person's phones.
    calls: Vec<(String, String)>,
    cancel: Cancel,
    /// Set by the answer.
    pub dialog: Option<Dialog>,
}

impl SideLine {
    /// Rings all phones of a person, with ports beside `other`. `owner` is told what they do.
    ///
    /// # Errors
    /// When no ports are free.
    pub fn ring(
        node: &Arc<Node>,
        phones: Vec<String>,
        from: &str,
        about: Option<&ContactId>,
        other: Option<&Session>,
        owner: &mpsc::Sender<CallMessage>,
    ) -> Result<Self, PlaneError> {
        let near = phones.first().map(|uri| node.stack.outlook(uri));
        let mut session = Session::towards(node, other, near.as_ref())?;
        let (mut invites, mut calls) = (Vec::new(), Vec::new());
        for uri in phones {
            let (mut invite, local_tag, call_id) = invitation(node, &uri, from, &mut session);
            if let Some(contact_id) = about {
                invite.push("X-Trunkline-Contact", contact_id.as_str());
            }
            node.expect(&call_id, &local_tag, owner.clone());
            invites.push((Refreshing::leave_to_callee(invite), uri));
            calls.push((call_id, local_tag));
        }
        let (leg_id, cancel) = (node.platform.mint.leg(), Cancel::default());
        let called = CalledPhone::Side(leg_id.clone());
        tokio::spawn(call_phones(Arc::clone(node), invites, called, cancel.clone(), owner.clone()));
        Ok(Self { leg_id, session, calls, cancel, dialog: None })
    }

    /// The line of a phone that has dialled.
    pub fn dialled(node: &Node, dialog: Dialog, session: Session) -> Self {
        let calls = vec![(dialog.call_id.clone(), dialog.local_tag.clone())];
        Self {
            leg_id: node.platform.mint.leg(),
            session,
            calls,
            cancel: Cancel::default(),
            dialog: Some(dialog),
        }
    }

    /// Acknowledges the phone's answer. Returns whether it has audio that the node can use.
    pub async fn answered(&mut self, node: &Node, dialog: Dialog, body: &[u8]) -> bool {
        let target = next_hop(node, &dialog).await;
        node.stack.acknowledge(dialog.ack_invite(), target).await;
        self.dialog = Some(dialog);
        self.session.accept(body).is_ok()
    }

    /// Whether a request is in the line's dialog.
    pub fn has(&self, request: &Message) -> bool {
        self.dialog.as_ref().is_some_and(|dialog| dialog.matches(request))
    }

    /// The response to a request in the line's dialog. After a BYE the line has no dialog.
    pub fn respond(&mut self, node: &Node, request: &Message, source: &Peer) -> Message {
        let answer = |status| Message::response(request, status, "none");
        let Some(dialog) = &mut self.dialog else { return answer(481) };
        if let Err(status) = dialog.admit(request) {
            return answer(status).with("Retry-After", "1");
        }
        match request.method() {
            Some(Method::Bye) => {
                self.dialog = None;
                answer(200)
            }
            Some(Method::Invite | Method::Update) => {
                renegotiate(node, dialog, &mut self.session, request, source)
            }
            Some(Method::Info | Method::Options) => answer(200).with("Allow", ALLOW),
            _ => answer(405).with("Allow", ALLOW),
        }
    }

    /// The line as the leg of an agent that gets a contact without another ring.
    pub fn into_leg(self, leg_id: LegId) -> AgentLeg {
        let Self { session, calls, cancel, dialog, .. } = self;
        AgentLeg {
            leg_id,
            session: Some(session),
            calls,
            dialog,
            cseq: 1,
            cancel,
            finished: true,
            acked: true,
        }
    }

    /// Ends the call, however far it has come, and closes its ports.
    pub async fn hang_up(self, node: &Node) {
        self.cancel.cancel(None);
        self.calls.iter().for_each(|(call_id, local_tag)| node.unexpect(call_id, local_tag));
        node.free(self.session.media.handle).await;
        if let Some(mut dialog) = self.dialog {
            let target = next_hop(node, &dialog).await;
            node.stack.request(dialog.request(Method::Bye), target).await;
        }
    }
}

/// The response to a re-INVITE or UPDATE that means nothing to a contact.
pub(crate) fn renegotiate(
    node: &Node,
    dialog: &mut Dialog,
    session: &mut Session,
    request: &Message,
    source: &Peer,
) -> Message {
    let described = match (request.body.is_empty(), request.method()) {
        (true, Some(Method::Invite)) => Ok(Some(session.offer())),
        (true, _) => Ok(None),
        (false, _) => session.answer(&request.body).map(Some),
    };
    let Ok(body) = described else { return Message::response(request, 488, "none") };
    session.address(node);
    dialog.refreshing = Refreshing::by_them(request, node.now());
    let ok = Message::response(request, 200, "none")
        .with("Contact", node.stack.contact("", source, request.uri()))
        .with("Allow", ALLOW);
    let ok = dialog.refreshing.into_iter().fold(ok, |ok, it| it.confirm(ok));
    body.into_iter().fold(ok, |ok, body| ok.with_body(SDP, body))
}
