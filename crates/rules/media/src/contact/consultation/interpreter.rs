//! A consultation of an interpreter line (ADR 0109). The line gets its access codes before the agent hears it, and the caller is
//! never left with it.

use super::{Consultation, Stage};
use crate::contact::{Contact, ControlContext, Phase, Timer};
use crate::input::{ConsultedParty, InterpreterCall, NextDestination, Target, Transfer};
use crate::output::{LegRef, Output};
use crate::refusal::CallRefusal;
use trunkline_model::facts::Interpreter;
use trunkline_model::vocabulary::{DialString, InterpreterLineId, Millis, OfferId, Party, Timestamp};

/// From one digit to the next. The media plane needs 160 ms for a digit and its gap.
const DIGIT_TIME: Millis = Millis(200);
const PAUSE_TIME: Millis = Millis(1_000);

/// An agent's choice of a line and a language.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct InterpreterRequest {
    pub line_id: InterpreterLineId,
    pub language: String,
    /// With the access codes; `None` if one of them could not be read.
    pub digits: Option<DialString>,
}

#[derive(Debug)]
pub(in crate::contact) struct InterpreterLeg {
    pub interpreter: Box<Interpreter>,
    /// What is still to be sent; `None` once the agent hears the line.
    pub digits: Option<DialString>,
    pub joined_at: Option<Timestamp>,
}

impl Consultation {
    /// Whether an interpreter line has answered, and the agent does not hear it yet.
    pub fn sends_digits(&self) -> bool {
        self.answered() && self.interpreter.as_ref().is_some_and(|it| it.digits.is_some())
    }
}

impl Contact {
    /// The call to a line of the contact's company.
    pub(in crate::contact) fn interpreter_call(
        &self,
        InterpreterRequest { line_id, language, digits }: InterpreterRequest,
        context: &ControlContext<'_>,
    ) -> Result<ConsultedParty, CallRefusal> {
        let company = self.company_id().and_then(|it| context.directory.company(it, context.now));
        let mut lines = company.iter().flat_map(|it| &it.interpreter_lines);
        let line = lines.find(|it| it.line_id == line_id && it.language(&language).is_some());
        let line = line.ok_or(CallRefusal::UnknownInterpreter)?;
        Ok(ConsultedParty::Interpreter(Box::new(InterpreterCall {
            leg_id: context.leg_id.clone(),
            number: line.number.clone(),
            trunk_id: line.trunk_id.clone(),
            digits: digits.ok_or(CallRefusal::NoAccessCode)?,
            interpreter: Interpreter { line_id, language, passed_on: line.passed_on },
        })))
    }

    /// Whether the agent with this offer, or without one any agent, has called an interpreter.
    pub(in crate::contact) fn has_interpreter(&self, offer_id: Option<&OfferId>) -> bool {
        matches!(&self.phase, Phase::Talking { offer, consultation: Some(it), .. }
            if it.interpreter.is_some() && offer_id.is_none_or(|own| *own == offer.offer_id))
    }

    /// Sends the line its next digit, or waits for a pause. After the last one, the agent hears the line.
    pub(in crate::contact) fn send_next_digit(&mut self, now: Timestamp) {
        let Phase::Talking { offer, consultation: Some(consultation), .. } = &mut self.phase else { return };
        let (true, Some(leg)) = (consultation.sends_digits(), consultation.leg()) else { return };
        let Some(InterpreterLeg { digits, .. }) = &mut consultation.interpreter else { return };
        match digits.as_mut().and_then(Iterator::next) {
            Some(Some(key)) => {
                self.outputs.push_back(Output::SendDigit { leg, key });
                self.timers.set(Timer::NextDigit, now + DIGIT_TIME);
            }
            Some(None) => self.timers.set(Timer::NextDigit, now + PAUSE_TIME),
            None => {
                *digits = None;
                self.outputs.push_back(Output::Connect(vec![LegRef::Agent(offer.offer_id.clone()), leg]));
            }
        }
    }

    /// The agent hangs up, which ends the interpreter's call too. A caller that was still waiting for the interpreter has not been
    /// served, and returns to its queue.
    pub(in crate::contact) fn leave_interpreter(&mut self, now: Timestamp, offer_id: &OfferId) {
        let Phase::Talking { place, consultation: Some(consultation), .. } = &self.phase else { return };
        if matches!(consultation.stage, Stage::Joined(_)) {
            self.cancel_consultation(now, Party::Agent);
            return self.agent_bye(now, offer_id);
        }
        let queue = Box::new(place.service.queue.clone());
        let (target, to) = (Target::Queue(queue.queue_id.clone()), NextDestination::Queue(queue));
        self.transfer(now, Transfer { target, to, owner: None, note: String::new() });
    }
}
