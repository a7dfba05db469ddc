//! Call control: decides whether an agent or a supervisor may do something with a call, whichever way the command came (desk,
//! REFER, second call or feature code).

use super::agent_call::{AgentCall, CallPhase, CallRole, ConsultationPhase};
use super::consultation::{InterpreterRequest, TRANSFER_WAIT_MAX};
use super::{Contact, Phase};
use crate::dialling::{Availability, CallKind, DialDenial, DialRequest};
use crate::input::{
    ConsultedParty, ExternalNumber, Input, NextDestination, QueueTerms, RecordingAction, Target, Transfer,
};
use crate::output::LegRef;
use crate::refusal::CallRefusal;
use trunkline_directory_rules::{Directory, NumberSource};
use trunkline_model::vocabulary::{
    AgentId, Cell, Channel, LegId, Millis, MonitorMode, Owner, PhoneNumber, QueueId, Timestamp,
};

/// How long an external number rings after a blind transfer.
const TRANSFER_RING_TIME: Millis = Millis(30_000);
/// The SIP status of an agent that declines (RFC 3261 §21.6.2).
const DECLINED: u16 = 603;

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum CallControl {
    Decline,
    /// Does what hanging up the phone does.
    HangUp,
    /// Leaves the call, in which an answering machine then gets the campaign's message.
    LeaveMessage,
    /// Holds the caller, or with `false` retrieves it.
    Hold(bool),
    /// A blind transfer.
    Transfer {
        target: Target,
        /// For the next agent.
        note: String,
    },
    /// Calls a third party while the caller waits.
    Consult(Target),
    CallInterpreter(Box<InterpreterRequest>),
    /// Alternates between the caller and the consulted party.
    Swap,
    /// Lets all three talk.
    Conference,
    CompleteTransfer,
    CancelConsultation,
    /// Begins, pauses, resumes or ends the recording.
    Record(RecordingAction),
    /// Begins to monitor, or changes the mode.
    Monitor(MonitorMode),
    StopMonitoring,
    /// Takes the caller from its agent.
    TakeOver,
}

impl CallControl {
    /// The agent whose phone the command would ring. [`ControlContext`] describes that agent.
    pub fn rings<'a>(&'a self, sender: &'a AgentId) -> Option<&'a AgentId> {
        match self {
            Self::Transfer { target: Target::Agent(it), .. } | Self::Consult(Target::Agent(it)) => Some(it),
            Self::Monitor(_) | Self::TakeOver => Some(sender),
            _ => None,
        }
    }
}

/// What a decision needs from outside the contact.
pub struct ControlContext<'a> {
    pub directory: &'a Directory,
    pub now: Timestamp,
    /// The contact's cell.
    pub cell: Cell,
    /// An unused id, in case the command dials.
    pub leg_id: LegId,
    /// The state of the agent that the command [rings](CallControl::rings).
    pub availability: Availability,
    /// Whether that agent has a registered device.
    pub has_device: bool,
}

impl Contact {
    /// The input that carries out a command of `agent_id`.
    ///
    /// # Errors
    /// Why the command is refused. Nothing has changed then.
    pub fn decide(
        &self,
        agent_id: &AgentId,
        command: CallControl,
        context: &ControlContext<'_>,
    ) -> Result<Input, CallRefusal> {
        let (supervisor_id, leg_id) = (agent_id.clone(), context.leg_id.clone());
        let device = || context.has_device.then_some(()).ok_or(CallRefusal::SupervisorHasNoPhone);
        let consultation =
            |call: AgentCall| call.consultation.map(|it| it.phase).ok_or(CallRefusal::NoConsultation);
        match command {
            CallControl::Decline => match (self.offer_to(agent_id).cloned(), self.agent_call(agent_id)) {
                (Some(offer_id), _)
                | (_, Some((LegRef::Agent(offer_id), AgentCall { phase: CallPhase::Ringing, .. }))) => {
                    Ok(Input::AgentRefused { offer_id, status: DECLINED })
                }
                _ => Err(CallRefusal::NotTheirs),
            },
            CallControl::HangUp => match self.agent_call(agent_id).ok_or(CallRefusal::NotTheirs)? {
                (LegRef::Agent(offer_id), call) if call.phase == CallPhase::Ringing => {
                    Ok(Input::AgentRefused { offer_id, status: DECLINED })
                }
                (LegRef::Agent(offer_id), _) => Ok(Input::AgentBye { offer_id }),
                _ => Ok(Input::MonitorEnded { supervisor_id }),
            },
            CallControl::Monitor(mode) => {
                if self.supervisor(agent_id).is_none() {
                    self.monitor_refusal(agent_id).map_or_else(device, Err)?;
                }
                if mode == MonitorMode::ToBoth {
                    self.check_certified(agent_id, context)?;
                }
                Ok(Input::Monitor { supervisor_id, leg_id, mode })
            }
            CallControl::StopMonitoring => Ok(Input::MonitorEnded { supervisor_id }),
            CallControl::TakeOver => {
                self.takeover_refusal(agent_id).map_or_else(device, Err)?;
                self.check_routable(agent_id, context)?;
                let ready = context.availability == Availability::Ready;
                ready.then_some(Input::TakeOver { supervisor_id }).ok_or(CallRefusal::SupervisorNotReady)
            }
            CallControl::Hold(held) => match self.own_call(agent_id)? {
                AgentCall { consultation: Some(_), .. } => Err(CallRefusal::Consults),
                AgentCall { held_by_phone: true, .. } if !held => Err(CallRefusal::HeldByPhone),
                _ => Ok(Input::DeskHold { held }),
            },
            CallControl::Transfer { target, note } => {
                self.own_call(agent_id)?;
                let (to, owner) = self.transfer_destination(agent_id, &target, context)?;
                Ok(Input::Transfer(Box::new(Transfer { target, to, owner, note })))
            }
            CallControl::Consult(target) => {
                self.may_consult(agent_id)?;
                self.consulted_party(agent_id, target, context).map(Input::Consult)
            }
            CallControl::CallInterpreter(request) => {
                self.may_consult(agent_id)?;
                self.interpreter_call(*request, context).map(Input::Consult)
            }
            CallControl::Swap => match consultation(self.own_call(agent_id)?)? {
                ConsultationPhase::Ringing | ConsultationPhase::Conference => {
                    Err(CallRefusal::NoConsultation)
                }
                _ if self.uses_second_line() => Err(CallRefusal::HeldByPhone),
                _ => Ok(Input::Swap),
            },
            CallControl::Conference => match consultation(self.own_call(agent_id)?)? {
                ConsultationPhase::Ringing => Err(CallRefusal::NoConsultation),
                _ => Ok(Input::Conference),
            },
            CallControl::CompleteTransfer => match consultation(self.own_call(agent_id)?)? {
                _ if self.has_interpreter(None) => Err(CallRefusal::Interpreter),
                _ => Ok(Input::CompleteTransfer),
            },
            CallControl::CancelConsultation => {
                consultation(self.own_call(agent_id)?).map(|_| Input::CancelConsultation)
            }
            CallControl::LeaveMessage => {
                self.own_call(agent_id)?;
                self.message_refusal().map_or(Ok(Input::LeaveMessage), Err)
            }
            CallControl::Record(action) => {
                self.own_call(agent_id)?;
                self.recording_refusal(action).map_or(Ok(Input::Recording(action)), |why| Err(why.into()))
            }
        }
    }

    /// The call to a carrier that the input of an agent's command would make.
    pub fn would_dial(&self, input: &Input) -> Option<DialRequest> {
        let Phase::Talking { place, offer, .. } = &self.phase else { return None };
        let (kind, number) = match input {
            Input::Transfer(it) if let Target::Number(number) = &it.target => {
                (CallKind::Transfer(offer.agent_id.clone()), number)
            }
            Input::Consult(ConsultedParty::Number { number, .. }) => {
                (CallKind::Transfer(offer.agent_id.clone()), number)
            }
            Input::Consult(ConsultedParty::Interpreter(it)) => (CallKind::Interpreter, &it.number),
            _ => return None,
        };
        Some(*place.service.dial_request(kind, number.clone()))
    }

    /// The call of the agent that has the caller.
    fn own_call(&self, agent_id: &AgentId) -> Result<AgentCall, CallRefusal> {
        self.held_by(agent_id).ok_or(CallRefusal::NotTheirs)?;
        let call = self.agent_call(agent_id).map(|(_, call)| call);
        call.filter(|it| it.role == CallRole::Agent).ok_or(CallRefusal::NotTheirs)
    }

    fn may_consult(&self, agent_id: &AgentId) -> Result<(), CallRefusal> {
        match self.own_call(agent_id)?.phase {
            CallPhase::Reconnecting(_) => Err(CallRefusal::NoConversation),
            _ if self.consults().is_some() => Err(CallRefusal::Consults),
            _ => Ok(()),
        }
    }

    /// Where a blind transfer leads, and the colleague that is offered the caller first. A busy colleague is waited for.
    fn transfer_destination(
        &self,
        agent_id: &AgentId,
        target: &Target,
        context: &ControlContext<'_>,
    ) -> Result<(NextDestination, Option<Owner>), CallRefusal> {
        let Phase::Talking { place, .. } = &self.phase else { return Err(CallRefusal::NotTheirs) };
        let back = NextDestination::Queue(Box::new(place.service.queue.clone()));
        match target {
            Target::Queue(queue_id) => {
                Ok((NextDestination::Queue(self.open_queue(queue_id, context)?), None))
            }
            Target::Agent(colleague_id) => {
                context.check_colleague(agent_id, colleague_id)?;
                self.check_routable(colleague_id, context)?;
                self.check_news_read(colleague_id, context)?;
                Ok((
                    back,
                    Some(Owner { agent_id: colleague_id.clone(), until: context.now + TRANSFER_WAIT_MAX }),
                ))
            }
            Target::Number(number) => {
                context.check_number(number)?;
                let (leg_id, number, ring_ms) = (context.leg_id.clone(), number.clone(), TRANSFER_RING_TIME);
                let agent_id = Some(agent_id.clone());
                let external =
                    ExternalNumber { leg_id, number, trunk_id: None, ring_ms, agent_id, otherwise: back };
                Ok((NextDestination::External(Box::new(external)), None))
            }
        }
    }

    fn consulted_party(
        &self,
        agent_id: &AgentId,
        target: Target,
        context: &ControlContext<'_>,
    ) -> Result<ConsultedParty, CallRefusal> {
        match target {
            Target::Queue(queue_id) => self.open_queue(&queue_id, context).map(ConsultedParty::Queue),
            Target::Agent(colleague_id) => {
                context.check_colleague(agent_id, &colleague_id)?;
                self.check_routable(&colleague_id, context)?;
                self.check_news_read(&colleague_id, context)?;
                let free = !context.availability.on_call();
                free.then_some(ConsultedParty::Agent(colleague_id)).ok_or(CallRefusal::Busy)
            }
            Target::Number(number) => {
                context.check_number(&number)?;
                Ok(ConsultedParty::Number { leg_id: context.leg_id.clone(), number })
            }
        }
    }

    /// Refuses at once an agent that routing would never offer the contact.
    fn check_routable(&self, agent_id: &AgentId, context: &ControlContext<'_>) -> Result<(), CallRefusal> {
        if context.directory.agent(agent_id, context.now).is_some_and(|it| it.cell != context.cell) {
            return Err(CallRefusal::OtherCell);
        }
        self.check_certified(agent_id, context)
    }

    fn check_news_read(&self, agent_id: &AgentId, context: &ControlContext<'_>) -> Result<(), CallRefusal> {
        let held =
            self.company_id().is_some_and(|it| context.directory.held_for_news(agent_id, it, context.now));
        (!held).then_some(()).ok_or(CallRefusal::UnreadNews)
    }

    fn check_certified(&self, agent_id: &AgentId, context: &ControlContext<'_>) -> Result<(), CallRefusal> {
        let certified =
            self.company_id().is_none_or(|it| context.directory.certified(agent_id, it, context.now));
        certified.then_some(()).ok_or(CallRefusal::NotCertified)
    }

    /// A voice queue of the contact's company. It is closed when flows lead to it, and all their calendars are closed. The
    /// caller's own queue stays open to it.
    fn open_queue(
        &self,
        queue_id: &QueueId,
        context: &ControlContext<'_>,
    ) -> Result<Box<QueueTerms>, CallRefusal> {
        let (directory, now) = (context.directory, context.now);
        // The contact stays in its cell, which the agents of a moved company have left.
        if self
            .company_id()
            .and_then(|it| directory.company(it, now))
            .is_some_and(|it| it.cell != context.cell)
        {
            return Err(CallRefusal::OtherCell);
        }
        let queue = directory.queue(queue_id, now).filter(|it| Some(&it.company_id) == self.company_id());
        let queue = queue.filter(|it| it.plan.channel == Channel::Voice).ok_or(CallRefusal::UnknownQueue)?;
        let flows = directory.flows(now).filter(|flow| flow.queue_id == *queue_id);
        let open = flows
            .map(|flow| {
                flow.calendar_id.as_ref().is_none_or(|it| directory.open_for(&flow.company_id, it, now))
            })
            .max();
        if open == Some(false) && self.queue().is_none_or(|own| own.queue_id != *queue_id) {
            return Err(CallRefusal::QueueClosed);
        }
        Ok(Box::new(QueueTerms::of(queue)))
    }
}

impl ControlContext<'_> {
    fn check_colleague(&self, agent_id: &AgentId, colleague_id: &AgentId) -> Result<(), CallRefusal> {
        match self.availability {
            _ if colleague_id == agent_id => Err(CallRefusal::SameAgent),
            _ if self.directory.agent(colleague_id, self.now).is_none() => Err(CallRefusal::UnknownAgent),
            _ if !self.has_device => Err(CallRefusal::ColleagueHasNoPhone),
            Availability::SignedOut | Availability::NotReady => Err(CallRefusal::NotAvailable),
            Availability::InternalCall => Err(CallRefusal::Busy),
            _ => Ok(()),
        }
    }

    /// Refuses numbers that no rule of the operator allows, so that a stolen password causes no toll fraud.
    fn check_number(&self, number: &PhoneNumber) -> Result<(), CallRefusal> {
        self.directory.check_number(number, NumberSource::Agent, self.now).map_err(DialDenial::from)?;
        self.directory.trunk(None, self.now).map(drop).ok_or(CallRefusal::NoTrunk)
    }
}
