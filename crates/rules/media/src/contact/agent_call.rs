//! A live call as one of its agents or supervisors sees it.

use super::agent_line::RECONNECT_WAIT_MAX;
use super::consultation::{Consultation, ConsultationTarget, Stage};
use super::{Contact, Phase};
use crate::input::{Offer, RecordingAction};
use crate::offer_leg::{LegState, OfferLeg};
use crate::output::LegRef;
use trunkline_model::facts::{AnsweredBy, Interpreter};
use trunkline_model::vocabulary::{AgentId, MonitorMode, Party, PhoneNumber, QueueId, Timestamp};

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct AgentCall {
    pub role: CallRole,
    pub phase: CallPhase,
    pub since: Option<Timestamp>,
    pub held: bool,
    pub held_by_phone: bool,
    pub held_by_caller: bool,
    pub other_agent_id: Option<AgentId>,
    pub consultation: Option<ConsultationView>,
    /// Whether the recording is paused. `None` without one.
    pub recording_paused: Option<bool>,
    pub recording_actions: Vec<RecordingAction>,
    /// The hint of answering machine detection.
    pub answered_by: Option<AnsweredBy>,
    pub message_available: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CallRole {
    /// It has the contact, or is offered it.
    Agent,
    /// The contact's agent consults it.
    Consulted,
    Supervisor(MonitorMode),
    Colleague,
}

/// How far an agent's leg has come.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CallPhase {
    Ringing,
    /// The agent waits for the answer of the party that it calls.
    Dialling,
    Talking,
    /// The agent's device is lost. The caller waits for it until this time.
    Reconnecting(Timestamp),
}

/// A consultation, as the consulting agent sees it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ConsultationView {
    pub phase: ConsultationPhase,
    pub agent_id: Option<AgentId>,
    pub queue_id: Option<QueueId>,
    pub number: Option<PhoneNumber>,
    pub since: Timestamp,
    pub interpreter: Option<Box<Interpreter>>,
    /// The interpreter line has answered, and gets its access codes.
    pub sending_digits: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ConsultationPhase {
    Ringing,
    /// The agent talks to the consulted party.
    Talking,
    /// The agent talks to the caller, and the consulted party waits.
    Held,
    /// All three talk.
    Conference,
}

impl AgentCall {
    /// A call without hold, consultation or recording.
    pub fn new(role: CallRole, phase: CallPhase, since: Option<Timestamp>) -> Self {
        Self {
            role,
            phase,
            since,
            held: false,
            held_by_phone: false,
            held_by_caller: false,
            other_agent_id: None,
            consultation: None,
            recording_paused: None,
            recording_actions: Vec::new(),
            answered_by: None,
            message_available: false,
        }
    }
}

impl Consultation {
    fn view(&self, phone_hold: bool) -> ConsultationView {
        let with_caller = if self.second_line { !phone_hold } else { self.swapped };
        let (phase, since) = match self.stage {
            Stage::Ringing => (ConsultationPhase::Ringing, self.called_at),
            _ if self.sends_digits() => (ConsultationPhase::Ringing, self.called_at),
            Stage::Consulting(since) if with_caller => (ConsultationPhase::Held, since),
            Stage::Consulting(since) => (ConsultationPhase::Talking, since),
            Stage::Joined(since) => (ConsultationPhase::Conference, since),
        };
        let (agent_id, number) = match &self.target {
            ConsultationTarget::Colleague { agent_id, .. } => (agent_id.clone(), None),
            ConsultationTarget::Number { number, .. } => (None, Some(number.clone())),
        };
        ConsultationView {
            phase,
            agent_id,
            queue_id: self.queue().map(|it| it.queue_id.clone()),
            number,
            since,
            interpreter: self.interpreter.as_ref().map(|it| it.interpreter.clone()),
            sending_digits: self.sends_digits(),
        }
    }
}

type Participant = (AgentId, LegRef, AgentCall);

fn participant(offer: &Offer, call: AgentCall) -> Participant {
    (offer.agent_id.clone(), LegRef::Agent(offer.offer_id.clone()), call)
}

fn ringing(leg: &OfferLeg, role: CallRole) -> Participant {
    let since = if let LegState::Alerting { since } = leg.state { Some(since) } else { None };
    participant(&leg.offer, AgentCall::new(role, CallPhase::Ringing, since))
}

impl Contact {
    /// An agent's leg and its view of the call. `None` when the agent has no leg here.
    pub fn agent_call(&self, agent_id: &AgentId) -> Option<(LegRef, AgentCall)> {
        self.agent_calls().into_iter().find(|(it, ..)| it == agent_id).map(|(_, leg, call)| (leg, call))
    }

    pub fn agent_calls(&self) -> Vec<(AgentId, LegRef, AgentCall)> {
        let (offer, since, held_by, line, consultation) = match &self.phase {
            Phase::Queued { round, .. } => {
                return round.legs().map(|it| ringing(it, CallRole::Agent)).collect();
            }
            Phase::CallingBack { since, waits: Some(waits), .. } => {
                let call = AgentCall::new(CallRole::Agent, CallPhase::Dialling, Some(*since));
                return vec![participant(&waits.offer, call)];
            }
            Phase::Talking { offer, since, held_by, line, consultation, .. } => {
                (offer, *since, held_by, line, consultation.as_deref())
            }
            _ => return Vec::new(),
        };
        let mut others = Vec::new();
        if let Some(it) = consultation
            && let ConsultationTarget::Colleague { round, offer, .. } = &it.target
        {
            others.extend(round.legs().map(|leg| ringing(leg, CallRole::Consulted)));
            let call = AgentCall::new(CallRole::Consulted, CallPhase::Talking, Some(it.view(false).since));
            others.extend(offer.as_ref().map(|offer| participant(offer, call)));
        }
        others.extend(self.supervisors.iter().map(|it| {
            let phase = if it.answered { CallPhase::Talking } else { CallPhase::Ringing };
            let call = AgentCall::new(CallRole::Supervisor(it.mode), phase, Some(it.since));
            (it.agent_id.clone(), LegRef::Supervisor(it.agent_id.clone()), call)
        }));
        for (.., call) in &mut others {
            (call.other_agent_id, call.recording_paused) =
                (Some(offer.agent_id.clone()), self.recordings.state());
        }
        let phase =
            line.lost_at.map_or(CallPhase::Talking, |at| CallPhase::Reconnecting(at + RECONNECT_WAIT_MAX));
        let actions =
            [RecordingAction::Begin, RecordingAction::Pause, RecordingAction::Resume, RecordingAction::End];
        let own = AgentCall {
            held: line.desk_hold || line.phone_hold,
            held_by_phone: line.phone_hold,
            held_by_caller: held_by.contains(&Party::Caller),
            consultation: consultation.filter(|it| !it.takes_over).map(|it| it.view(line.phone_hold)),
            recording_paused: self.recordings.state(),
            recording_actions: actions
                .into_iter()
                .filter(|it| self.recording_refusal(*it).is_none())
                .collect(),
            answered_by: self.answered_by(),
            message_available: self.message_refusal().is_none(),
            ..AgentCall::new(CallRole::Agent, phase, Some(since))
        };
        std::iter::once(participant(offer, own)).chain(others).collect()
    }

    /// The leg that hears a carrier's early media: the party that waits for the dialled number.
    pub fn waiting_leg(&self) -> LegRef {
        match &self.phase {
            Phase::Talking { offer, .. } => LegRef::Agent(offer.offer_id.clone()),
            Phase::CallingBack { waits: Some(waits), .. } => LegRef::Agent(waits.offer.offer_id.clone()),
            _ => LegRef::Caller,
        }
    }

    /// Whether the consultation that the agent's phone placed as a second call still needs that call.
    pub fn uses_second_line(&self) -> bool {
        matches!(&self.phase, Phase::Talking { consultation: Some(it), .. } if it.second_line && !it.joined())
    }
}
