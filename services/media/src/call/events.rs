//! What a leg's events mean to the contact, by the leg's role.

use trunkline_media_rules::{CallPhase, CallSignal, Input, LegRef};
use trunkline_model::vocabulary::{AgentId, LegId, OfferId, Party, Timestamp};

use super::dtmf::DtmfSource;
use super::{CALLER, ContactTask, Fenced, Role};
use crate::leg::{EndReason, LegEvent, LegUpdate, call_failure};
use crate::node::inbox::LegSignal;

impl ContactTask {
    pub(super) async fn leg_signal(&mut self, signal: LegSignal) -> Result<(), Fenced> {
        if let Some(link) = self.campaign.as_ref().filter(|_| self.legs.is_foreign(&signal)) {
            link.forward(signal);
            return Ok(());
        }
        let Some(LegUpdate { role, leg_id, at, event, pending }) = self.legs.signal(signal).await else {
            return Ok(());
        };
        let ended = self.legs.handle(&role).filter(|_| matches!(event, LegEvent::Ended(_)));
        if let (Some(link), LegEvent::Ended(_)) = (&mut self.campaign, &event) {
            link.end_loan(&role, false);
        }
        let handled = self.leg_event(role, leg_id, at, event).await;
        ended.inspect(|leg| self.audio.remove(*leg));
        self.legs.settle(pending).await;
        handled
    }

    async fn leg_event(
        &mut self,
        role: Role,
        leg_id: LegId,
        at: Timestamp,
        event: LegEvent,
    ) -> Result<(), Fenced> {
        match (role, event) {
            (role, LegEvent::Dtmf(key)) => self.dtmf(at, &role, key, DtmfSource::Info).await,
            (role, LegEvent::Refer(referral)) => self.refer(at, &role, *referral).await,
            (role, LegEvent::EarlyMedia) => {
                self.play_early_media(&role);
                Ok(())
            }
            (Role::SecondLine(_), LegEvent::Ended(_)) => self.turn(at, Input::CancelConsultation).await,
            // The agent gives up a call that its phone has dialled, before the customer's answer.
            (role, LegEvent::Ended(_))
                if role != CALLER && self.legs.get(&role).is_some_and(|it| it.is_offered()) =>
            {
                self.turn(at, Input::Closed).await
            }
            (Role::Placing | Role::SecondLine(_) | Role::TransferTarget(_), _) => Ok(()),
            (Role::Party(leg), LegEvent::Resumed(held)) => {
                self.feed(at, Input::LegResumed { leg: leg.clone(), answered: held.is_some() });
                if let Some(input) = held.and_then(|held| self.input_of(leg, leg_id, &LegEvent::Held(held))) {
                    self.feed(at, input);
                }
                self.drain(true).await
            }
            (Role::Party(leg), event) => {
                if let (LegRef::Caller, LegEvent::Answered) = (&leg, &event) {
                    self.watch_caller();
                }
                // No party waits for the facts of an agent's ringing or answer.
                let progress = matches!(event, LegEvent::Alerting | LegEvent::Answered | LegEvent::Failed(_));
                let durable = !(progress && matches!(leg, LegRef::Agent(_)));
                let Some(input) = self.input_of(leg.clone(), leg_id, &event) else { return Ok(()) };
                // A home node holds the call of a browser that is away, and ends it later.
                let browser =
                    self.legs.get(&Role::Party(leg.clone())).is_some_and(|it| it.is_browser() == Some(true));
                if matches!(event, LegEvent::Ended(reason) if browser || reason == EndReason::Broken) {
                    self.note_silence(at, &leg, None).await;
                }
                self.feed(at, input);
                if browser && matches!(event, LegEvent::Held(true)) {
                    self.note_silence(at, &leg, None).await;
                }
                // Nor does a lead's way to its agent.
                self.drain(durable && !self.engine.needs_agent()).await
            }
        }
    }

    /// The state machine's input for an event of a party's leg.
    pub(super) fn input_of(&self, leg: LegRef, leg_id: LegId, event: &LegEvent) -> Option<Input> {
        use LegEvent::{Alerting, Answered, Ended, Failed, Held};
        use LegRef::{Agent, Caller, External, Supervisor};
        Some(match (leg, event) {
            (Caller | External(_), Answered) => Input::Called { leg_id, signal: CallSignal::Answered },
            (Caller | External(_), Failed(status)) => {
                Input::Called { leg_id, signal: CallSignal::Failed(call_failure(*status)) }
            }
            (External(_), Ended(_)) => Input::Called { leg_id, signal: CallSignal::HungUp },
            (Caller, Ended(EndReason::HungUp | EndReason::DeviceLost)) => Input::CallerBye,
            (Caller, Ended(EndReason::Cancelled)) => Input::CallerCancelled,
            (Caller, Ended(EndReason::Broken)) => Input::CallerFailed,
            (Caller, Held(held)) => Input::Direction { by: Party::Caller, held: *held },
            (Agent(offer_id), Alerting) => Input::AgentAlerting { offer_id },
            (Agent(offer_id), Answered) => Input::AgentAnswered { offer_id },
            (Agent(offer_id), Failed(Some(status))) => Input::AgentRefused { offer_id, status: *status },
            (Agent(offer_id), Failed(None)) => Input::AgentUnreachable { offer_id },
            (Agent(offer_id), Ended(EndReason::HungUp | EndReason::Cancelled)) => {
                Input::AgentBye { offer_id }
            }
            (Agent(offer_id), Ended(reason)) => {
                Input::DeviceLost { offer_id, may_return: *reason == EndReason::Broken }
            }
            // The hold of a consulted party means nothing to the caller.
            (Agent(offer_id), Held(held)) if self.own_offer() == Some(&offer_id) => {
                Input::Direction { by: Party::Agent, held: *held }
            }
            (Supervisor(supervisor_id), Answered) => Input::MonitorAnswered { supervisor_id },
            (Supervisor(supervisor_id), Failed(_) | Ended(_)) => Input::MonitorEnded { supervisor_id },
            _ => return None,
        })
    }

    /// The offer by which an agent has the caller.
    pub(super) fn own_offer(&self) -> Option<&OfferId> {
        self.engine.held_by(self.engine.talks_with()?)
    }

    /// Lets the party that waits for a number hear its carrier's announcement (RFC 3960).
    fn play_early_media(&mut self, from: &Role) {
        let waiting = self.consulting_line(&self.engine.waiting_leg());
        if let (Some(hears), Some(plays), false) =
            (self.legs.handle(&waiting), self.legs.handle(from), waiting == *from)
        {
            self.legs.get_mut(&waiting).into_iter().for_each(|leg| leg.ring(true));
            self.audio.connect(vec![hears, plays], waiting == CALLER);
        }
    }

    /// Notices that an agent's browser has lost the connection that carried the call, or that a lost device is back.
    pub(super) async fn devices_changed(&mut self, now: Timestamp, agent_id: AgentId) -> Result<(), Fenced> {
        self.legs.follow_flows();
        let Some((LegRef::Agent(offer_id), call)) = self.engine.agent_call(&agent_id) else { return Ok(()) };
        let leg = self.legs.get(&Role::Party(LegRef::Agent(offer_id.clone())));
        let input = match call.phase {
            CallPhase::Reconnecting(_)
                if leg.is_none() || self.reconnect_uris(&agent_id) != self.redial.uris =>
            {
                Input::DeviceRegistered { agent_id }
            }
            CallPhase::Talking if leg.is_some_and(|it| it.browser_gone(&self.node.phones_of(&agent_id))) => {
                self.note_silence(now, &LegRef::Agent(offer_id.clone()), None).await;
                Input::DeviceLost { offer_id, may_return: true }
            }
            _ => return Ok(()),
        };
        self.turn(now, input).await
    }
}
