//! Supervisors monitor a conversation, whisper or barge, and take callers over from agents.
//!
//! A caller is taken over as if its agent had consulted the supervisor and left, but the two go on talking until
//! agent-state has reserved the supervisor and the supervisor has answered.

use super::consultation::{Consultation, RING_TIME_MAX};
use super::{Contact, Phase, Timer};
use crate::output::{Endpoint, LegRef, Output};
use crate::refusal::CallRefusal;
use trunkline_model::facts::ContactFact;
use trunkline_model::vocabulary::{AgentId, LegId, MonitorMode, Party, Timestamp};

/// How many supervisors may monitor one conversation.
const SUPERVISOR_COUNT_MAX: usize = 4;

/// A supervisor that monitors the conversation, or whose phone rings for that.
#[derive(Debug)]
pub(super) struct Supervisor {
    pub agent_id: AgentId,
    pub mode: MonitorMode,
    pub answered: bool,
    /// When its phone began to ring, or answered.
    pub since: Timestamp,
}

impl Contact {
    pub(super) fn supervisor(&self, agent_id: &AgentId) -> Option<usize> {
        self.supervisors.iter().position(|it| it.agent_id == *agent_id)
    }

    /// Why a supervisor cannot begin to monitor. `None` when it can.
    pub fn monitor_refusal(&self, agent_id: &AgentId) -> Option<CallRefusal> {
        let Phase::Talking { held_by, consultation, .. } = &self.phase else {
            return Some(CallRefusal::NoConversation);
        };
        let hears_music =
            held_by.contains(&Party::Agent) || consultation.as_ref().is_some_and(|it| it.parts());
        match self.agent_call(agent_id) {
            Some(_) => Some(CallRefusal::SameAgent),
            None if hears_music => Some(CallRefusal::NoConversation),
            None => (self.supervisors.len() >= SUPERVISOR_COUNT_MAX).then_some(CallRefusal::TooManyListeners),
        }
    }

    /// Why a supervisor cannot take the caller over. `None` when it can.
    pub fn takeover_refusal(&self, agent_id: &AgentId) -> Option<CallRefusal> {
        match &self.phase {
            Phase::Talking { offer, .. } if offer.agent_id == *agent_id => Some(CallRefusal::SameAgent),
            Phase::Talking { consultation: Some(_), .. } => Some(CallRefusal::Consults),
            Phase::Talking { .. } => None,
            _ => Some(CallRefusal::NoConversation),
        }
    }

    /// Calls a supervisor's phone, or changes the mode of one that is on the line.
    pub(super) fn monitor(&mut self, now: Timestamp, agent_id: AgentId, leg_id: LegId, mode: MonitorMode) {
        if let Some(place) = self.supervisor(&agent_id) {
            let supervisor = &mut self.supervisors[place];
            if std::mem::replace(&mut supervisor.mode, mode) != mode && supervisor.answered {
                self.apply_mode(now, agent_id, mode);
            }
        } else if self.monitor_refusal(&agent_id).is_none() {
            let leg = LegRef::Supervisor(agent_id.clone());
            self.supervisors.push(Supervisor {
                agent_id: agent_id.clone(),
                mode,
                answered: false,
                since: now,
            });
            let to = Endpoint::Agent { agent_id, device_uri: None, auto_answer: true };
            self.outputs.push_back(Output::Dial { leg, leg_id, to });
        }
    }

    pub(super) fn monitor_answered(&mut self, now: Timestamp, agent_id: &AgentId) {
        let Some(supervisor) =
            self.supervisors.iter_mut().find(|it| it.agent_id == *agent_id && !it.answered)
        else {
            return;
        };
        (supervisor.answered, supervisor.since) = (true, now);
        let mode = supervisor.mode;
        self.outputs.push_back(Output::Answer(LegRef::Supervisor(agent_id.clone())));
        self.apply_mode(now, agent_id.clone(), mode);
    }

    /// The fact comes first: no supervisor hears a conversation without a trace in the log.
    fn apply_mode(&mut self, now: Timestamp, agent_id: AgentId, mode: MonitorMode) {
        let (Phase::Talking { place, .. }, Some(call)) = (&self.phase, &self.call) else { return };
        let (contact_id, company_id) = (call.contact_id.clone(), place.service.company_id.clone());
        let leg = LegRef::Supervisor(agent_id.clone());
        self.record(
            now,
            vec![ContactFact::ListeningBegan { contact_id, company_id, agent_id, heard_by: mode }],
        );
        self.outputs.push_back(Output::Monitor { leg, mode });
    }

    pub(super) fn end_monitoring(&mut self, now: Timestamp, agent_id: &AgentId) {
        if self.supervisor(agent_id).is_some() {
            self.outputs.push_back(Output::hang_up(LegRef::Supervisor(agent_id.clone())));
            self.remove_supervisor(now, agent_id);
        }
    }

    /// A supervisor is offered the contact. If it is on the line, media reuses that leg instead of ringing again.
    pub(super) fn promote_supervisor(&mut self, now: Timestamp, agent_id: &AgentId) {
        match self.supervisor(agent_id) {
            Some(place) if self.supervisors[place].answered => self.remove_supervisor(now, agent_id),
            _ => self.end_monitoring(now, agent_id),
        }
    }

    fn remove_supervisor(&mut self, now: Timestamp, agent_id: &AgentId) {
        let (Some(place), Some(call)) = (self.supervisor(agent_id), &self.call) else { return };
        let ended =
            ContactFact::ListeningEnded { contact_id: call.contact_id.clone(), agent_id: agent_id.clone() };
        if self.supervisors.remove(place).answered {
            self.record(now, vec![ended]);
        }
    }

    /// Monitoring ends with the conversation.
    pub(super) fn dismiss_supervisors(&mut self, now: Timestamp) {
        match self.phase {
            Phase::Talking { .. } => {}
            // The end of the contact ends all legs, and no fact may follow it.
            Phase::Over => self.supervisors.clear(),
            _ => {
                for agent_id in self.supervisors.iter().map(|it| it.agent_id.clone()).collect::<Vec<_>>() {
                    self.end_monitoring(now, &agent_id);
                }
            }
        }
    }

    /// A supervisor takes the caller over as soon as it can.
    pub(super) fn take_over(&mut self, now: Timestamp, supervisor_id: AgentId) {
        if self.takeover_refusal(&supervisor_id).is_some() {
            return;
        }
        let (Phase::Talking { place, offer, consultation, .. }, Some(call)) = (&mut self.phase, &self.call)
        else {
            return;
        };
        let (requested, target) = call.request_colleague(place, offer, Some(supervisor_id), None, true);
        *consultation = Some(Consultation::new(target, now, true));
        self.timers.set(Timer::ConsultationLimit, now + RING_TIME_MAX);
        self.record(now, vec![requested]);
    }
}
