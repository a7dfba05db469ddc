//! A contact's effects on the phones of its caller and its agents, and on their audio.

use std::sync::Arc;

use tracing::{debug, warn};
use trunkline_media_rules::Input;
use trunkline_model::vocabulary::{AgentId, ContactEndCause, LegId, OfferId};

use super::ContactTask;
use crate::call::message::CalledPhone;
use crate::leg::forking::call_phones;
use crate::leg::legs::{AgentLeg, Cancel, SDP, Session};
use crate::leg::ringing::{invitation, next_hop};
use crate::plane::{DEFAULT_MUSIC, PlaneError};
use crate::sip::message::{Message, Method};
use crate::sip::refreshing::Refreshing;
use crate::sip::stack::Peer;

/// The caller.
impl ContactTask {
    pub(super) fn answer_caller(&mut self) {
        self.caller.answered = true;
        let description = self.caller.incoming.as_ref().map(|it| it.description.clone()).unwrap_or_default();
        let invite = self.caller.incoming.as_ref().map(|it| &it.invite);
        let refreshing = invite.and_then(|invite| Refreshing::asked(invite, self.node.now()));
        if let Some(dialog) = &mut self.caller.dialog {
            dialog.refreshing = refreshing;
        }
        self.caller.respond(&self.node, 200, |ok| {
            let ok = ok.with_body(SDP, description);
            refreshing.into_iter().fold(ok, |ok, it| it.confirm(ok))
        });
        self.settle_remote();
    }

    pub(super) fn refuse_caller(&mut self, status: u16, cause: ContactEndCause) {
        self.caller.answered = true;
        self.caller.respond(&self.node, status, |refusal| {
            let refusal = refusal.with("Reason", reason(cause));
            if status == 503 { refusal.with("Retry-After", "5") } else { refusal }
        });
    }

    pub(super) async fn bye_caller(&mut self, cause: ContactEndCause) {
        let Some(dialog) = &mut self.caller.dialog else { return };
        let bye = dialog.request(Method::Bye).with("Reason", reason(cause));
        if self.caller.settled {
            self.send_to_caller(bye).await;
        } else {
            // RFC 3261 §15: no BYE before the ACK has come, or the wait for it is over.
            self.caller.bye_waits = Some(bye);
        }
    }

    /// Whether the caller holds the other side, and so may send no audio.
    pub(super) fn caller_holds(&self) -> bool {
        self.caller.session.as_ref().and_then(|session| session.agreed).is_some_and(|agreed| agreed.held())
    }

    /// Tells the media plane where the caller receives audio.
    pub(super) fn settle_remote(&self) {
        if let Some((session, remote)) = self.caller.session.as_ref().and_then(|s| Some((s, s.remote()?))) {
            self.said(self.node.plane.set_remote(session.media.handle, remote), "address the caller");
        }
    }

    /// Takes the caller's answer out of its ACK. It is there when our 200 carried the offer (RFC 3264 §5, delayed
    /// offer).
    pub(super) fn take_late_answer(&mut self, ack: &Message) {
        let Some(session) = &mut self.caller.session else { return };
        if session.agreed.is_some() || ack.body.is_empty() {
            return;
        }
        match session.accept(&ack.body) {
            Ok(()) => self.settle_remote(),
            Err(()) => self.again.push_back(Input::CallerFailed),
        }
    }

    pub(super) async fn music(&mut self, class: &str) {
        let class = if class.is_empty() { DEFAULT_MUSIC } else { class };
        if let Some(session) = &self.caller.session {
            self.said(self.node.plane.music(session.media.handle, class).await, "play music");
        }
    }
}

/// The agents.
impl ContactTask {
    pub(super) fn invite_agent(
        &mut self,
        offer_id: OfferId,
        agent_id: &AgentId,
        leg_id: &LegId,
        device_uri: String,
    ) {
        let unreachable = Input::AgentUnreachable { offer_id: offer_id.clone() };
        let phones = self.phones_of(agent_id, device_uri);
        // All phones are offered the same ports, which are near the first one.
        let near = phones.first().map(|uri| self.node.stack.outlook(uri));
        let mut session = match self.session_beside(self.caller.session.as_ref(), near.as_ref()) {
            Ok(session) => session,
            Err(error) => {
                warn!(%offer_id, %error, "could not open audio ports for an agent");
                return self.again.push_back(unreachable);
            }
        };
        let user = self.shown_number().unwrap_or("anonymous");
        let from = format!("\"{}\" <sip:{user}@{}>", self.shown_as, self.node.stack.advertised());
        let (mut invites, mut calls) = (Vec::new(), Vec::new());
        for uri in phones {
            let (invite, local_tag, call_id) = invitation(&self.node, &uri, &from, &mut session);
            let invite = invite
                .with("X-Trunkline-Contact", self.stream.contact_id.as_str())
                .with("X-Trunkline-Offer", offer_id.as_str());
            let invite = match self.note.as_str() {
                "" => invite,
                note => invite.with("Subject", note),
            };
            self.node.expect(&call_id, &local_tag, self.outbox.clone());
            invites.push((invite, uri));
            calls.push((call_id, local_tag));
        }
        debug!(%offer_id, %agent_id, %leg_id, phone_count = calls.len(), "calling an agent's phones");
        let cancel = Cancel::default();
        let (node, outbox) = (Arc::clone(&self.node), self.outbox.clone());
        let called = CalledPhone::Agent(offer_id.clone());
        tokio::spawn(call_phones(node, invites, called, cancel.clone(), outbox));
        let agent = AgentLeg {
            leg_id: leg_id.clone(),
            session: Some(session),
            calls,
            dialog: None,
            cseq: 1,
            cancel,
            finished: false,
            acked: false,
        };
        self.agents.insert(offer_id, agent);
    }

    /// The caller's number, unless the caller withholds it.
    pub(super) fn shown_number(&self) -> Option<&str> {
        self.caller_number.as_deref().filter(|_| !self.withheld)
    }

    /// The phones of an agent: the one that routing names, and all others that are registered.
    fn phones_of(&self, agent_id: &AgentId, device_uri: String) -> Vec<String> {
        let others = self.node.phones_of(agent_id).into_iter();
        let others: Vec<String> = others.filter(|uri| *uri != device_uri).collect();
        std::iter::once(device_uri).chain(others).collect()
    }

    /// Opens ports for one more leg. With `other`, the new leg offers that leg's codec first: between two legs of one
    /// codec the media plane relays audio as it is. `near` is the peer that the leg will lead to.
    pub(super) fn session_beside(
        &self,
        other: Option<&Session>,
        near: Option<&Peer>,
    ) -> Result<Session, PlaneError> {
        Session::towards(&self.node, other, near)
    }

    /// Stops calling an agent's phone. The phone is told the reason.
    pub(super) fn cancel_agent(&mut self, offer_id: &OfferId, reason: Option<&'static str>) {
        if let Some(agent) = self.agents.get_mut(offer_id) {
            agent.cancel.cancel(reason);
        }
    }

    pub(super) async fn ack_agent(&mut self, offer_id: &OfferId) {
        let Some(agent) = self.agents.get_mut(offer_id) else { return };
        let Some(dialog) = agent.dialog.as_ref().filter(|_| !agent.acked) else { return };
        agent.acked = true;
        let target = next_hop(&self.node, dialog).await;
        self.node.stack.acknowledge(dialog.ack(agent.cseq), target).await;
    }

    pub(super) async fn bye_agent(&mut self, offer_id: &OfferId) {
        self.refuse_dialled().await;
        let Some(agent) = self.agents.get_mut(offer_id) else { return };
        if let Some(mut dialog) = agent.dialog.take() {
            let target = next_hop(&self.node, &dialog).await;
            self.node.stack.request(dialog.request(Method::Bye), target).await;
        }
        self.free_agent(offer_id).await;
        if self.second.as_ref().is_some_and(|it| it.offer_id == *offer_id) {
            self.end_second(487).await;
        }
    }

    /// Hangs up on a phone whose answer has no audio that we can use.
    pub(super) async fn answered_in_vain(&mut self, offer_id: &OfferId) {
        self.ack_agent(offer_id).await;
        self.bye_agent(offer_id).await;
    }

    pub(super) fn bridge(&mut self, offer_id: &OfferId) {
        let agent = self.agents.get(offer_id).and_then(|agent| agent.session.as_ref());
        let (Some(caller), Some(agent)) = (&self.caller.session, agent) else { return };
        let line = agent.media.handle;
        if let Some(remote) = agent.remote() {
            self.said(self.node.plane.set_remote(line, remote), "address the agent");
        }
        self.said(self.node.plane.bridge(caller.media.handle, line), "bridge");
        self.with_caller(vec![line]);
        self.answer_dialled();
    }

    pub(super) async fn free_agent(&mut self, offer_id: &OfferId) {
        let Some(agent) = self.agents.get_mut(offer_id) else { return };
        agent.calls.iter().for_each(|(call_id, local_tag)| self.node.unexpect(call_id, local_tag));
        if let Some(session) = agent.session.take() {
            self.node.free(session.media.handle).await;
        }
    }

    /// Closes every port of the contact.
    pub(super) async fn free(&mut self) {
        self.refuse_dialled().await;
        if let Some(session) = self.caller.session.take() {
            self.node.free(session.media.handle).await;
        }
        self.free_outside().await;
        self.end_second(487).await;
        self.end_listeners().await;
        for offer_id in self.agents.keys().cloned().collect::<Vec<_>>() {
            self.free_agent(&offer_id).await;
        }
    }

    /// Logs what the plane could not do; the call goes on without it.
    pub(super) fn said(&self, done: Result<(), PlaneError>, what: &str) {
        if let Err(error) = done {
            warn!(contact_id = %self.stream.contact_id, what, %error, "the media plane refused");
        }
    }
}

/// The Reason header (RFC 3326).
fn reason(cause: ContactEndCause) -> String {
    format!("Q.850;cause={};text=\"{}\"", cause.q850(), cause.as_str())
}
