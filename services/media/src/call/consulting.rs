//! Blind transfer, consultation, warm transfer and three-way conference. The rules for external numbers are checked here, before
//! any INVITE.

use tracing::info;
use trunkline_media_rules::{
    ConsultedParty, ExternalNumber, HANDED_ON_FOR, Input, LegRef, NextDestination, QueueTerms, Target,
    Transfer,
};
use trunkline_model::vocabulary::{AgentId, Channel, LegId, Millis, Owner, PhoneNumber, Timestamp};

use super::recording::refused;
use super::{ContactTask, Fenced};
use crate::call::message::{CallControl, NotDone};
use crate::leg::legs::Session;

/// How long an external number rings after a transfer.
const RINGS_FOR: Millis = Millis(30_000);

impl ContactTask {
    /// Does what an agent wants, or says why not.
    pub(super) async fn handle_call(
        &mut self,
        now: Timestamp,
        agent_id: &AgentId,
        handling: CallControl,
    ) -> Result<Result<(), NotDone>, Fenced> {
        let note = match &handling {
            CallControl::Transfer { note, .. } => Some(note.chars().filter(|it| !it.is_control()).collect()),
            _ => None,
        };
        match self.input_for(now, agent_id, handling) {
            Ok(input) => {
                self.note = note.unwrap_or_else(|| std::mem::take(&mut self.note));
                self.turn(now, input).await.map(Ok)
            }
            Err(not_done) => Ok(Err(not_done)),
        }
    }

    /// Converts an agent's call control command to the contact's input.
    ///
    /// # Errors
    /// Why it cannot be done.
    pub(super) fn input_for(
        &self,
        now: Timestamp,
        agent_id: &AgentId,
        handling: CallControl,
    ) -> Result<Input, NotDone> {
        if self.engine.held_by(agent_id).is_none() {
            return Err(NotDone::NotTheirs);
        }
        if self.caller.session.is_none() {
            return Err(NotDone::Refused("IS_WRITTEN", "is no call: other agents get it from its queue"));
        }
        let answered = self.engine.consults();
        match handling {
            CallControl::Transfer { target, note } => {
                let (to, owner) = self.way_to(now, agent_id, &target)?;
                Ok(Input::Transfer(Box::new(Transfer { target, to, owner, note })))
            }
            CallControl::Consult(_) if answered.is_some() => {
                Err(NotDone::Refused("CONSULTS", "has an agent that has called another person already"))
            }
            CallControl::Consult(Target::Agent(colleague)) => {
                self.colleague(now, agent_id, &colleague)?;
                Ok(Input::Consult(ConsultedParty::Agent(colleague)))
            }
            CallControl::Consult(Target::Number(number)) => {
                self.may_call(now, &number)?;
                let leg_id = self.node.platform.mint.leg();
                Ok(Input::Consult(ConsultedParty::Number { leg_id, number }))
            }
            CallControl::Consult(Target::Queue(_)) => Err(NotDone::Refused(
                "NOT_A_PERSON",
                "cannot be kept waiting for a whole queue: hand it on there",
            )),
            CallControl::Record(wish) => match self.engine.refuses_recording(wish) {
                Some(why) => Err(refused(why)),
                None => Ok(Input::Recording(wish)),
            },
            CallControl::Resume if answered.is_some() => Ok(Input::Resume),
            CallControl::Join if answered == Some(true) => Ok(Input::Join),
            CallControl::HandOver if answered.is_some() => Ok(Input::HandOver),
            CallControl::Join | CallControl::HandOver | CallControl::Resume => {
                Err(NotDone::Refused("NOBODY_THERE", "has no other person on the line"))
            }
        }
    }

    /// Where a caller goes that is handed on, and the colleague that gets it first.
    fn way_to(
        &self,
        now: Timestamp,
        agent_id: &AgentId,
        target: &Target,
    ) -> Result<(NextDestination, Option<Owner>), NotDone> {
        let from = self.engine.queue().cloned().ok_or(NotDone::TooLate)?;
        match target {
            Target::Queue(queue_id) => {
                let directory = self.node.directory.read();
                let queue = directory.queue(queue_id, now);
                let ours = queue.filter(|it| Some(&it.company_id) == self.engine.company_id());
                let queue = ours.filter(|it| it.plan.channel == Channel::Voice);
                let queue = queue.ok_or(NotDone::Refused("UNKNOWN_QUEUE", "has no such queue for calls"))?;
                Ok((NextDestination::Queue(Box::new(QueueTerms::of(queue))), None))
            }
            Target::Agent(colleague) => {
                self.colleague(now, agent_id, colleague)?;
                let owner = Owner { agent_id: colleague.clone(), until: now + HANDED_ON_FOR };
                Ok((NextDestination::Queue(Box::new(from)), Some(owner)))
            }
            Target::Number(number) => {
                self.may_call(now, number)?;
                let outside = ExternalNumber {
                    leg_id: self.node.platform.mint.leg(),
                    number: number.clone(),
                    trunk_id: None,
                    ring_ms: RINGS_FOR,
                    otherwise: NextDestination::Queue(Box::new(from)),
                };
                Ok((NextDestination::Outside(Box::new(outside)), None))
            }
        }
    }

    fn colleague(&self, now: Timestamp, agent_id: &AgentId, colleague: &AgentId) -> Result<(), NotDone> {
        if colleague == agent_id {
            return Err(NotDone::Refused("SAME_AGENT", "is with this agent already"));
        }
        let directory = self.node.directory.read();
        directory
            .agent(colleague, now)
            .ok_or(NotDone::Refused("UNKNOWN_AGENT", "cannot go to an unknown agent"))?;
        let phones = self.node.phones.read();
        let reached = phones.to_call(colleague, now).is_some();
        reached
            .then_some(())
            .ok_or(NotDone::Refused("NOT_REACHABLE", "cannot go to an agent without a phone"))
    }

    /// Refuses numbers that no rule of the operator allows, so that a stolen password calls no number that costs.
    fn may_call(&self, now: Timestamp, number: &PhoneNumber) -> Result<(), NotDone> {
        let directory = self.node.directory.read();
        if !directory.may_call(number, now) {
            info!(contact_id = %self.stream.contact_id, "refused a call to a number outside that no rule allows");
            return Err(NotDone::Refused(
                "NUMBER_NOT_ALLOWED",
                "cannot go to this number: no rule of operator.agents_may_call allows it",
            ));
        }
        let trunk = directory.trunk(None, now);
        trunk.map(drop).ok_or(NotDone::Refused("NO_TRUNK", "cannot go outside: no trunk is defined"))
    }

    /// Calls a number for an agent. The caller hears music meanwhile.
    pub(super) fn call_aside(&mut self, leg_id: LegId, number: &PhoneNumber) {
        let session = self.session_beside(self.caller.session.as_ref(), self.near_trunk(None).as_ref());
        // The company's own number is shown: the external number may call back there.
        self.call_other(leg_id, number, self.dialled.clone(), session.ok());
    }

    /// Lets these lines, and no others, hear each other.
    pub(super) async fn connect(&mut self, lines: &[LegRef]) {
        if lines.contains(&LegRef::Caller) {
            // The agent is back with the caller, or has left it.
            self.end_second(480).await;
        } else {
            self.answer_second();
        }
        let aside = !lines.contains(&LegRef::Caller);
        let mut legs = Vec::with_capacity(lines.len());
        for line in lines {
            let Some(session) = self.session_of(line, aside) else { return };
            if let Some(remote) = session.remote() {
                self.said(self.node.plane.set_remote(session.media.handle, remote), "address a party");
            }
            legs.push(session.media.handle);
        }
        self.said(self.node.plane.connect(&legs), "connect several parties");
        let caller = self.caller.session.as_ref().map(|session| session.media.handle);
        legs.retain(|leg| !aside && Some(*leg) != caller);
        self.with_caller(legs);
    }

    /// The audio of a line. `aside` when the agent talks past the caller: an agent that called from its phone does so on
    /// a line of its own.
    fn session_of(&self, line: &LegRef, aside: bool) -> Option<&Session> {
        match line {
            LegRef::Caller => self.caller.session.as_ref(),
            LegRef::Agent(offer_id) => {
                let second = self.second.as_ref().filter(|it| aside && it.offer_id == *offer_id);
                match second {
                    Some(second) => Some(&second.session),
                    None => self.agents.get(offer_id)?.session.as_ref(),
                }
            }
            LegRef::Outside(leg_id) => {
                self.outside.as_ref().filter(|leg| leg.leg_id == *leg_id).map(|leg| &leg.session)
            }
        }
    }
}
