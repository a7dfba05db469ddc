//! Supervisors monitor a conversation, whisper or barge, and take callers over from agents.
//!
//! A caller is taken over as if its agent had consulted the supervisor and left, but the two go on talking until
//! agent-state has reserved the supervisor and the supervisor has answered.

use super::consulting::{Consultation, RINGS_FOR};
use super::{Contact, Phase, Timer};
use trunkline_model::vocabulary::{AgentId, Party, Timestamp};

/// How many supervisors may listen to one conversation.
const LISTENER_COUNT_MAX: usize = 4;

/// Why a supervisor cannot listen to a conversation, or take its caller over.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum SupervisorRefusal {
    /// No caller and agent talk now.
    NoConversation,
    /// The supervisor is the agent that has the caller.
    SameAgent,
    /// As many supervisors listen as may.
    TooManyListeners,
    /// The agent has called another person, or another supervisor takes the caller over.
    Consults,
}

impl Contact {
    /// Why a supervisor cannot listen. `None` when it can. `listener_count` supervisors listen already.
    pub fn refuses_listener(&self, agent_id: &AgentId, listener_count: usize) -> Option<SupervisorRefusal> {
        match &self.phase {
            Phase::Talking { offer, .. } if offer.agent_id == *agent_id => Some(SupervisorRefusal::SameAgent),
            // The caller hears music.
            Phase::Talking { held_by, aside, .. }
                if held_by.contains(&Party::Agent) || aside.as_ref().is_some_and(|it| it.parts()) =>
            {
                Some(SupervisorRefusal::NoConversation)
            }
            Phase::Talking { .. } if self.is_written() => Some(SupervisorRefusal::NoConversation),
            Phase::Talking { .. } if listener_count >= LISTENER_COUNT_MAX => {
                Some(SupervisorRefusal::TooManyListeners)
            }
            Phase::Talking { .. } => None,
            _ => Some(SupervisorRefusal::NoConversation),
        }
    }

    /// Why a supervisor cannot take the caller over. `None` when it can.
    pub fn refuses_supervisor(&self, agent_id: &AgentId) -> Option<SupervisorRefusal> {
        match &self.phase {
            Phase::Talking { offer, .. } if offer.agent_id == *agent_id => Some(SupervisorRefusal::SameAgent),
            Phase::Talking { aside: Some(_), .. } => Some(SupervisorRefusal::Consults),
            Phase::Talking { .. } if !self.is_written() => None,
            _ => Some(SupervisorRefusal::NoConversation),
        }
    }

    /// A supervisor takes the caller over as soon as it can.
    pub(super) fn take_caller(&mut self, now: Timestamp, supervisor_id: AgentId) {
        if self.refuses_supervisor(&supervisor_id).is_some() {
            return;
        }
        let (Phase::Talking { place, offer, aside, .. }, Some(call)) = (&mut self.phase, &self.call) else {
            return;
        };
        let (requested, whom) = call.ask_colleague(place, offer, supervisor_id, true);
        *aside = Some(Box::new(Consultation::taking_over(whom, now)));
        self.timers.set(Timer::ConsultationLimit, now + RINGS_FOR);
        self.record(now, vec![requested]);
    }
}
