//! Carries out the commands of agents and supervisors, from a desk or from a phone. The state machine decides about them.

use tracing::info;
use trunkline_media_rules::{
    Availability, CallControl, CallRefusal, ControlContext, HangUpCause, Input, LegRef, Target,
    dialled_target,
};
use trunkline_model::facts::InterpreterLine;
use trunkline_model::vocabulary::{AgentId, OfferId, Timestamp};

use super::{ContactTask, Fenced, Role};
use crate::leg::{Leg, ReferTarget, Referral};
use crate::node::availability::availability;
use crate::node::inbox::LegControl;

impl ContactTask {
    async fn decide(&self, agent_id: &AgentId, command: CallControl) -> Result<Input, CallRefusal> {
        let rung = command.rings(agent_id);
        if let Some(rung) = rung {
            self.node.locate_phones(rung).await;
        }
        let has_device = rung.is_some_and(|it| !self.node.phones_of(it).is_empty());
        let availability = match rung {
            // A supervisor may monitor in any state.
            Some(rung) if has_device && !matches!(command, CallControl::Monitor(_)) => {
                availability(&self.node.agent_state, rung).await
            }
            _ => Availability::Ready,
        };
        let mut decided = {
            let (directory, cell) = (&self.node.directory.read(), self.stream.cell);
            let (now, leg_id) = (self.node.now(), self.node.platform.mint.leg());
            let context = ControlContext { directory, now, cell, leg_id, availability, has_device };
            self.engine.decide(agent_id, command, &context)
        };
        if let Some(request) = decided.as_ref().ok().and_then(|it| self.engine.would_dial(it))
            && let Err(why) = Box::pin(self.node.check_dial(&request)).await
        {
            decided = Err(why.into());
        }
        decided.inspect_err(|why| {
            info!(contact_id = %self.stream.contact_id, %agent_id, reason = why.code(), "refused a call control command");
        })
    }

    pub(super) async fn control(
        &mut self,
        agent_id: &AgentId,
        command: CallControl,
    ) -> Result<Result<(), CallRefusal>, Fenced> {
        let monitors = matches!(command, CallControl::Monitor(_));
        match self.decide(agent_id, command).await {
            Ok(input) => self.turn(self.node.now(), input).await?,
            Err(why) => return Ok(Err(why)),
        }
        let not_dialled = monitors && self.engine.agent_call(agent_id).is_none();
        Ok(if not_dialled { Err(CallRefusal::NoPorts) } else { Ok(()) })
    }

    pub(super) async fn control_leg(
        &mut self,
        agent_id: AgentId,
        command: LegControl,
    ) -> Result<(), CallRefusal> {
        let (leg, _) = self.engine.agent_call(&agent_id).ok_or(CallRefusal::NotTheirs)?;
        let lines = [Role::Party(leg.clone()), self.consulting_line(&leg)];
        match command {
            LegControl::Answer => {
                // A phone that has answered already needs nothing.
                if let Some(leg) = self.legs.get_mut(&lines[0]).filter(|leg| leg.is_dialling()) {
                    leg.answer_remotely().await.then_some(()).ok_or(CallRefusal::CannotAnswer)?;
                }
            }
            LegControl::Mute(muted) => {
                self.muted.retain(|it| *it != agent_id);
                self.muted.extend(muted.then_some(agent_id));
                self.publish();
            }
            LegControl::SendDtmf(keys) => {
                let mut handles = lines.iter().filter_map(|line| self.legs.handle(line));
                handles
                    .any(|from| self.audio.send_dtmf(from, &keys))
                    .then_some(())
                    .ok_or(CallRefusal::NoConversation)?;
            }
        }
        Ok(())
    }

    /// The phone of the agent that has the caller dials another party: a consultation.
    pub(super) async fn second_call(
        &mut self,
        mut leg: Leg,
        offer_id: OfferId,
        agent_id: &AgentId,
        target: Target,
    ) -> Result<(), Fenced> {
        match self.decide(agent_id, CallControl::Consult(target)).await {
            Ok(input) => {
                self.legs.insert(Role::SecondLine(offer_id), leg);
                self.feed(self.node.now(), input);
                self.turn(self.node.now(), Input::SecondLine).await
            }
            Err(why) => {
                leg.refuse_with(why.sip_status());
                leg.hang_up(HangUpCause::Normal).await;
                Ok(())
            }
        }
    }

    /// The interpreter lines of the contact's company, for the agent that has the caller.
    pub(super) fn interpreter_lines(&self, agent_id: &AgentId) -> Vec<InterpreterLine> {
        let company_id = self.engine.company_id().filter(|_| self.engine.talks_with() == Some(agent_id));
        let lines =
            |it| Some(self.node.directory.read().company(it, self.node.now())?.interpreter_lines.clone());
        company_id.and_then(lines).unwrap_or_default()
    }

    /// The agent that has the caller, if this is one of its legs.
    pub(super) fn agent_on(&self, role: &Role) -> Option<AgentId> {
        let (Role::Party(LegRef::Agent(offer_id)) | Role::SecondLine(offer_id)) = role else { return None };
        self.engine.talks_with().filter(|_| self.own_offer() == Some(offer_id)).cloned()
    }

    pub(super) fn target(&self, dialled: &str) -> Result<Target, CallRefusal> {
        dialled_target(&self.node.directory.read(), dialled, self.node.now())
            .ok_or(CallRefusal::UnknownTarget)
    }

    /// A phone asks for a transfer. Only that of the agent that has the caller may.
    pub(super) async fn refer(
        &mut self,
        at: Timestamp,
        role: &Role,
        referral: Referral,
    ) -> Result<(), Fenced> {
        let Some(agent_id) = self.agent_on(role) else {
            referral.forbid();
            return Ok(());
        };
        let command = match self.legs.refer_target(&referral) {
            ReferTarget::OwnCall => Ok(CallControl::CompleteTransfer),
            ReferTarget::Dialled(user) => {
                self.target(&user).map(|target| CallControl::Transfer { target, note: String::new() })
            }
            ReferTarget::Unknown => Err(CallRefusal::UnknownTarget),
        };
        let decided = match command {
            Ok(command) => self.decide(&agent_id, command).await,
            Err(why) => Err(why),
        };
        // The phone is told before its call ends.
        if let Some(leg) = self.legs.get_mut(role) {
            leg.report_referral(referral, decided.as_ref().map_or_else(|why| why.sip_status(), |_| 200))
                .await;
        }
        match decided {
            Ok(input) => self.turn(at, input).await,
            Err(_) => Ok(()),
        }
    }
}
