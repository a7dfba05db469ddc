//! Supervisors who listen to a conversation. Media calls the supervisor's own phone, and mixes it into the conversation:
//! unheard, heard by the agent alone, or by both sides. A supervisor may also take the caller over.

use std::sync::{Arc, PoisonError};

use tracing::{debug, info};
use trunkline_domain::facts::ContactFact;
use trunkline_domain::media::{Input, SupervisorRefusal};
use trunkline_domain::vocabulary::{AgentId, LegId, Listening, OfferId, Timestamp};

use super::{ContactTask, Fenced};
use crate::forking::call_phones;
use crate::legs::{AgentLeg, Cancel, SDP, Session};
use crate::letter::{Called, NotDone, PhoneSignal};
use crate::plane::{Audience, LegHandle};
use crate::ringing::{invitation, next_hop};
use crate::sip::dialog::Dialog;
use crate::sip::door::ALLOW;
use crate::sip::message::{Message, Method};
use crate::sip::reliable;
use crate::sip::stack::ServerTransaction;

/// What a supervisor is told that cannot listen, or take the caller over.
fn not_supervised(why: SupervisorRefusal) -> NotDone {
    let (code, words) = match why {
        SupervisorRefusal::NoConversation => ("NO_CONVERSATION", "has no caller and agent who talk now"),
        SupervisorRefusal::SameAgent => ("SAME_AGENT", "is with this agent"),
        SupervisorRefusal::TooManyListeners => ("TOO_MANY_LISTENERS", "has as many listeners as it may have"),
        SupervisorRefusal::Consults => ("CONSULTS", "has an agent that has called another person"),
    };
    NotDone::Refused(code, words)
}

/// A supervisor that listens, or whose phone rings.
pub(super) struct Listener {
    leg_id: LegId,
    agent_id: AgentId,
    heard_by: Listening,
    session: Session,
    /// Call-ID and our tag of the call to each of its phones.
    calls: Vec<(String, String)>,
    cancel: Cancel,
    /// Set by the answer.
    dialog: Option<Dialog>,
}

impl ContactTask {
    /// Calls a supervisor's phone, or changes the sides that hear the supervisor.
    pub(super) async fn listen(
        &mut self,
        now: Timestamp,
        agent_id: &AgentId,
        heard_by: Listening,
    ) -> Result<Result<(), NotDone>, Fenced> {
        if let Some(listener) = self.listeners.iter_mut().find(|it| it.agent_id == *agent_id) {
            let (changed, listens) = (listener.heard_by != heard_by, listener.dialog.is_some());
            listener.heard_by = heard_by;
            if changed && listens {
                self.tell_listening(now, agent_id, heard_by).await?;
                self.mix_listeners();
            }
            return Ok(Ok(()));
        }
        Ok(self.call_listener(now, agent_id, heard_by))
    }

    /// A supervisor takes the caller over as soon as agent-state has reserved it.
    pub(super) async fn take_caller(
        &mut self,
        now: Timestamp,
        supervisor_id: AgentId,
    ) -> Result<Result<(), NotDone>, Fenced> {
        if let Some(why) = self.engine.refuses_supervisor(&supervisor_id) {
            return Ok(Err(not_supervised(why)));
        }
        if self.phones_of_supervisor(&supervisor_id, now).is_empty() {
            let why = "cannot be taken over without a registered phone";
            return Ok(Err(NotDone::Refused("NOT_REACHABLE", why)));
        }
        self.turn(now, Input::TakeCaller { supervisor_id }).await.map(Ok)
    }

    /// Gives a supervisor that listens the caller by the call that its phone has already. Returns whether it has one.
    pub(super) async fn has_phone_of(
        &mut self,
        agent_id: &AgentId,
        offer_id: &OfferId,
        leg_id: &LegId,
    ) -> Result<bool, Fenced> {
        let listens = |it: &Listener| it.agent_id == *agent_id && it.dialog.is_some();
        let Some(place) = self.listeners.iter().position(listens) else { return Ok(false) };
        let Listener { session, calls, cancel, dialog, .. } = self.listeners.remove(place);
        let leg = AgentLeg {
            leg_id: leg_id.clone(),
            session: Some(session),
            calls,
            dialog,
            cseq: 1,
            cancel,
            finished: true,
            acked: true,
        };
        self.agents.insert(offer_id.clone(), leg);
        let (contact_id, agent_id) = (self.stream.contact_id.clone(), agent_id.clone());
        self.record(self.last_at, vec![ContactFact::ListeningEnded { contact_id, agent_id }]).await?;
        self.again.push_back(Input::AgentAnswered { offer_id: offer_id.clone() });
        Ok(true)
    }

    fn phones_of_supervisor(&self, agent_id: &AgentId, now: Timestamp) -> Vec<String> {
        let phones = self.node.phones.read().unwrap_or_else(PoisonError::into_inner);
        let registered = phones.registered(agent_id, now);
        registered.into_iter().map(|(_, phone)| phone.contact_uri.clone()).collect()
    }

    fn call_listener(
        &mut self,
        now: Timestamp,
        agent_id: &AgentId,
        heard_by: Listening,
    ) -> Result<(), NotDone> {
        let refused = |code, words| Err(NotDone::Refused(code, words));
        if let Some(why) = self.engine.refuses_listener(agent_id, self.listeners.len()) {
            return Err(not_supervised(why));
        }
        let phones = self.phones_of_supervisor(agent_id, now);
        if phones.is_empty() {
            return refused("NOT_REACHABLE", "cannot be heard without a registered phone");
        }
        let near = phones.first().map(|uri| self.node.stack.outlook(uri));
        let Ok(mut session) = self.session_beside(self.caller.session.as_ref(), near.as_ref()) else {
            return refused("NO_PORTS", "cannot be heard now: this node has no free audio ports");
        };
        let from = format!("\"{}\" <sip:listen@{}>", self.shown_as, self.node.stack.advertised());
        let (mut invites, mut calls) = (Vec::new(), Vec::new());
        for uri in phones {
            let (invite, local_tag, call_id) = invitation(&self.node, &uri, &from, &mut session);
            self.node.expect(&call_id, &local_tag, self.outbox.clone());
            let mut invite = invite.with("X-Trunkline-Contact", self.stream.contact_id.as_str());
            // No session timer: only the sessions of the contact's parties are refreshed.
            invite.set("Supported", reliable::EXTENSION);
            invites.push((invite, uri));
            calls.push((call_id, local_tag));
        }
        let (leg_id, cancel) = (self.node.platform.mint.leg(), Cancel::default());
        debug!(%agent_id, %leg_id, "calling a supervisor's phones");
        let called = Called::Listener(leg_id.clone());
        tokio::spawn(call_phones(
            Arc::clone(&self.node),
            invites,
            called,
            cancel.clone(),
            self.outbox.clone(),
        ));
        let agent_id = agent_id.clone();
        self.listeners.push(Listener { leg_id, agent_id, heard_by, session, calls, cancel, dialog: None });
        Ok(())
    }

    /// What became of the call to a supervisor's phone.
    pub(super) async fn listener_signal(
        &mut self,
        leg_id: &LegId,
        signal: PhoneSignal,
        at: Timestamp,
    ) -> Result<(), Fenced> {
        let Some(listener) = self.listeners.iter_mut().find(|it| it.leg_id == *leg_id) else {
            if let PhoneSignal::Answered { dialog, .. } = signal {
                crate::ringing::hang_up_late(&self.node, *dialog).await;
            }
            return Ok(());
        };
        match signal {
            PhoneSignal::Trying | PhoneSignal::Alerting | PhoneSignal::Early(_) => Ok(()),
            PhoneSignal::Answered { dialog, body } => {
                let heard = listener.session.accept(&body).is_ok();
                let (dialog, target) = (*dialog.clone(), next_hop(&self.node, &dialog).await);
                self.node.stack.acknowledge(dialog.ack_invite(), target).await;
                listener.dialog = Some(dialog);
                if !heard {
                    info!(%leg_id, "a supervisor's phone answered without a codec that media has");
                    self.end_listener(leg_id).await;
                    return Ok(());
                }
                let (agent_id, heard_by) = (listener.agent_id.clone(), listener.heard_by);
                self.tell_listening(at, &agent_id, heard_by).await?;
                self.mix_listeners();
                Ok(())
            }
            PhoneSignal::Refused(_) | PhoneSignal::Unreachable | PhoneSignal::Gone => {
                self.end_listener(leg_id).await;
                Ok(())
            }
        }
    }

    async fn tell_listening(
        &mut self,
        at: Timestamp,
        agent_id: &AgentId,
        heard_by: Listening,
    ) -> Result<(), Fenced> {
        let Some(company_id) = self.engine.company_id().cloned().filter(|_| !self.closed) else {
            return Ok(());
        };
        let (contact_id, agent_id) = (self.stream.contact_id.clone(), agent_id.clone());
        self.last_at = self.last_at.max(at);
        let began = ContactFact::ListeningBegan { contact_id, company_id, agent_id, heard_by };
        self.record(self.last_at, vec![began]).await
    }

    /// Lets the supervisors hear caller and agent, and be heard as they want. Does nothing without supervisors, because two
    /// legs are then relayed, which costs less.
    pub(super) fn mix_listeners(&mut self) {
        let Some(caller) = self.caller.session.as_ref().map(|session| session.media.handle) else { return };
        let Some(agent) = self.with_caller.first().copied() else { return };
        let listening = self.listeners.iter().filter(|it| it.dialog.is_some());
        let listening: Vec<(LegHandle, Audience)> = listening
            .map(|it| {
                let audience = match it.heard_by {
                    Listening::Silent => Audience::Nobody,
                    Listening::ToAgent => Audience::One(agent),
                    Listening::ToBoth => Audience::All,
                };
                if let Some(remote) = it.session.remote() {
                    self.said(
                        self.node.plane.set_remote(it.session.media.handle, remote),
                        "address a supervisor",
                    );
                }
                (it.session.media.handle, audience)
            })
            .collect();
        if listening.is_empty() {
            return;
        }
        let talking = std::iter::once(caller).chain(self.with_caller.iter().copied());
        let legs: Vec<_> = talking.map(|leg| (leg, Audience::All)).chain(listening).collect();
        self.said(self.node.plane.mix(&legs), "let a supervisor listen");
        self.hear_lines();
    }

    /// The lines of the supervisors that both sides hear.
    pub(super) fn joined_listeners(&self) -> impl Iterator<Item = LegHandle> {
        let joined =
            self.listeners.iter().filter(|it| it.dialog.is_some() && it.heard_by == Listening::ToBoth);
        joined.map(|it| it.session.media.handle)
    }

    /// A request in the dialog of a supervisor's phone. Gives it back when it is in no such dialog.
    pub(super) async fn listener_request(
        &mut self,
        transaction: ServerTransaction,
    ) -> Result<Option<ServerTransaction>, Fenced> {
        let theirs = |it: &&mut Listener| {
            it.dialog.as_ref().is_some_and(|dialog| dialog.matches(&transaction.request))
        };
        let Some(listener) = self.listeners.iter_mut().find(theirs) else { return Ok(Some(transaction)) };
        let ServerTransaction { request, source, arrived_at, responder, .. } = transaction;
        let answer = |status| Message::response(&request, status, "none");
        if let Some(Err(status)) = listener.dialog.as_mut().map(|dialog| dialog.admit(&request)) {
            responder.respond(answer(status).with("Retry-After", "1"));
            return Ok(None);
        }
        match request.method() {
            Some(Method::Bye) => {
                let (leg_id, agent_id) = (listener.leg_id.clone(), listener.agent_id.clone());
                listener.dialog = None;
                self.end_listener(&leg_id).await;
                if !self.closed {
                    self.last_at = self.last_at.max(arrived_at);
                    let contact_id = self.stream.contact_id.clone();
                    let ended = ContactFact::ListeningEnded { contact_id, agent_id };
                    self.record(self.last_at, vec![ended]).await?;
                }
                responder.respond(answer(200));
            }
            Some(Method::Invite | Method::Update) => {
                let described = match request.body.is_empty() {
                    true => Ok(listener.session.offer()),
                    false => listener.session.answer(&request.body),
                };
                let (handle, remote) = (listener.session.media.handle, listener.session.remote());
                if let Some(remote) = remote {
                    self.said(self.node.plane.set_remote(handle, remote), "address a supervisor anew");
                }
                responder.respond(match described {
                    Ok(body) => answer(200)
                        .with("Contact", self.node.stack.contact("", &source, request.uri()))
                        .with("Allow", ALLOW)
                        .with_body(SDP, body),
                    Err(()) => answer(488),
                });
            }
            Some(Method::Info | Method::Options) => responder.respond(answer(200).with("Allow", ALLOW)),
            _ => responder.respond(answer(405).with("Allow", ALLOW)),
        }
        Ok(None)
    }

    /// Hangs up on a supervisor, and closes its ports.
    async fn end_listener(&mut self, leg_id: &LegId) {
        let Some(place) = self.listeners.iter().position(|it| it.leg_id == *leg_id) else { return };
        let listener = self.listeners.remove(place);
        listener.cancel.cancel(None);
        if let Some(mut dialog) = listener.dialog {
            let target = next_hop(&self.node, &dialog).await;
            self.node.stack.request(dialog.request(Method::Bye), target).await;
        }
        listener.calls.iter().for_each(|(call_id, local_tag)| self.node.unexpect(call_id, local_tag));
        self.node.free(listener.session.media.handle).await;
    }

    /// Hangs up on all supervisors: the conversation is over.
    pub(super) async fn end_listeners(&mut self) {
        for leg_id in self.listeners.iter().map(|it| it.leg_id.clone()).collect::<Vec<_>>() {
            self.end_listener(&leg_id).await;
        }
    }
}
