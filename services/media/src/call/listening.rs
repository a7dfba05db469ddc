//! Supervisor monitoring. Media calls the supervisor's own phone and mixes it into the conversation: silent monitoring, whisper
//! (heard by the agent alone) or barge (heard by both sides). A supervisor may also take the caller over.

use tracing::{debug, info};
use trunkline_media_rules::{Input, SupervisorRefusal};
use trunkline_model::facts::ContactFact;
use trunkline_model::vocabulary::{AgentId, LegId, MonitorMode, OfferId, Timestamp};

use super::{ContactTask, Fenced};
use crate::call::message::{NotDone, PhoneSignal};
use crate::leg::side_line::SideLine;
use crate::plane::{Audience, LegHandle};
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
    agent_id: AgentId,
    heard_by: MonitorMode,
    line: SideLine,
}

impl ContactTask {
    /// Calls a supervisor's phone, or changes the sides that hear the supervisor.
    pub(super) async fn listen(
        &mut self,
        now: Timestamp,
        agent_id: &AgentId,
        heard_by: MonitorMode,
    ) -> Result<Result<(), NotDone>, Fenced> {
        if let Some(listener) = self.listeners.iter_mut().find(|it| it.agent_id == *agent_id) {
            let (changed, listens) = (listener.heard_by != heard_by, listener.line.dialog.is_some());
            listener.heard_by = heard_by;
            if changed && listens {
                self.tell_listening(now, agent_id, heard_by).await?;
                self.mix_listeners();
            }
            return Ok(Ok(()));
        }
        Ok(self.call_listener(agent_id, heard_by))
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
        if self.node.phones_of(&supervisor_id).is_empty() {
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
        let listens = |it: &Listener| it.agent_id == *agent_id && it.line.dialog.is_some();
        let Some(place) = self.listeners.iter().position(listens) else { return Ok(false) };
        let line = self.listeners.remove(place).line;
        self.agents.insert(offer_id.clone(), line.into_leg(leg_id.clone()));
        let (contact_id, agent_id) = (self.stream.contact_id.clone(), agent_id.clone());
        self.record(self.last_at, vec![ContactFact::ListeningEnded { contact_id, agent_id }]).await?;
        self.again.push_back(Input::AgentAnswered { offer_id: offer_id.clone() });
        Ok(true)
    }

    fn call_listener(&mut self, agent_id: &AgentId, heard_by: MonitorMode) -> Result<(), NotDone> {
        let refused = |code, words| Err(NotDone::Refused(code, words));
        if let Some(why) = self.engine.refuses_listener(agent_id, self.listeners.len()) {
            return Err(not_supervised(why));
        }
        let phones = self.node.phones_of(agent_id);
        if phones.is_empty() {
            return refused("NOT_REACHABLE", "cannot be heard without a registered phone");
        }
        let from = format!("\"{}\" <sip:listen@{}>", self.shown_as, self.node.stack.advertised());
        let (about, caller) = (Some(&self.stream.contact_id), self.caller.session.as_ref());
        let Ok(line) = SideLine::ring(&self.node, phones, &from, about, caller, &self.outbox) else {
            return refused("NO_PORTS", "cannot be heard now: this node has no free audio ports");
        };
        debug!(%agent_id, leg_id = %line.leg_id, "calling a supervisor's phones");
        self.listeners.push(Listener { agent_id: agent_id.clone(), heard_by, line });
        Ok(())
    }

    /// What became of the call to a supervisor's phone.
    pub(super) async fn listener_signal(
        &mut self,
        leg_id: &LegId,
        signal: PhoneSignal,
        at: Timestamp,
    ) -> Result<(), Fenced> {
        let Some(listener) = self.listeners.iter_mut().find(|it| it.line.leg_id == *leg_id) else {
            if let PhoneSignal::Answered { dialog, .. } = signal {
                crate::leg::ringing::hang_up_late(&self.node, *dialog).await;
            }
            return Ok(());
        };
        match signal {
            PhoneSignal::Trying | PhoneSignal::Alerting | PhoneSignal::Early(_) => Ok(()),
            PhoneSignal::Answered { dialog, body } => {
                if !listener.line.answered(&self.node, *dialog, &body).await {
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
        heard_by: MonitorMode,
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
        let listening = self.listeners.iter().filter(|it| it.line.dialog.is_some());
        let listening: Vec<(LegHandle, Audience)> = listening
            .map(|it| {
                let audience = match it.heard_by {
                    MonitorMode::Silent => Audience::Nobody,
                    MonitorMode::ToAgent => Audience::One(agent),
                    MonitorMode::ToBoth => Audience::All,
                };
                it.line.session.address(&self.node);
                (it.line.session.media.handle, audience)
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

    /// Relays the audio of caller and agent again when the last supervisor has left. Keys do not pass through a mix.
    fn relay_again(&self) {
        if let (Some(caller), [agent]) = (&self.caller.session, self.with_caller.as_slice())
            && self.listeners.iter().all(|it| it.line.dialog.is_none())
        {
            self.said(self.node.plane.bridge(caller.media.handle, *agent), "bridge");
        }
    }

    /// The lines of the supervisors that both sides hear.
    pub(super) fn joined_listeners(&self) -> impl Iterator<Item = LegHandle> {
        let joined =
            self.listeners.iter().filter(|it| it.line.dialog.is_some() && it.heard_by == MonitorMode::ToBoth);
        joined.map(|it| it.line.session.media.handle)
    }

    /// A request in the dialog of a supervisor's phone. Gives it back when it is in no such dialog.
    pub(super) async fn listener_request(
        &mut self,
        transaction: ServerTransaction,
    ) -> Result<Option<ServerTransaction>, Fenced> {
        let Some(listener) = self.listeners.iter_mut().find(|it| it.line.has(&transaction.request)) else {
            return Ok(Some(transaction));
        };
        let ServerTransaction { request, source, arrived_at, responder, .. } = transaction;
        let response = listener.line.respond(&self.node, &request, &source);
        if listener.line.dialog.is_none() {
            let (leg_id, agent_id) = (listener.line.leg_id.clone(), listener.agent_id.clone());
            self.end_listener(&leg_id).await;
            self.relay_again();
            if !self.closed {
                self.last_at = self.last_at.max(arrived_at);
                let contact_id = self.stream.contact_id.clone();
                let ended = ContactFact::ListeningEnded { contact_id, agent_id };
                self.record(self.last_at, vec![ended]).await?;
            }
        }
        responder.respond(response);
        Ok(None)
    }

    /// Hangs up on a supervisor, and closes its ports.
    async fn end_listener(&mut self, leg_id: &LegId) {
        let Some(place) = self.listeners.iter().position(|it| it.line.leg_id == *leg_id) else { return };
        self.listeners.remove(place).line.hang_up(&self.node).await;
    }

    /// Hangs up on all supervisors: the conversation is over.
    pub(super) async fn end_listeners(&mut self) {
        for leg_id in self.listeners.iter().map(|it| it.line.leg_id.clone()).collect::<Vec<_>>() {
            self.end_listener(&leg_id).await;
        }
    }
}
