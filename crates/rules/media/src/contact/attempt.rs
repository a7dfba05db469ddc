//! A campaign calls a lead.
//!
//! An agentless call enters a flow on the answer, and a preview call is a placed call. A progressive or predictive call takes an
//! agent that stands by, or is abandoned. The facts about the attempt are added to whichever record settles it, so no path that
//! ends a contact can leave them out.

mod machine;
mod ring_time;

use self::machine::Greeting;
use self::ring_time::RingTime;
use super::callback::{QueuePlace, leg_of};
use super::{AfterPrompt, Call, Contact, IvrResult, Phase, Timer};
use crate::campaign::TrunkRefusal;
use crate::dialling::CallKind;
use crate::dialling::placed_terms;
use crate::input::{CallSignal, LeadCall, LeadSignal, NextDestination, Offer, OpenedContact};
use crate::offer_leg::release;
use crate::output::{Endpoint, LegRef, Output};
use trunkline_model::facts::{
    AbandonCause, About, AttemptMode, AttemptOutcome, CallFailure, ContactFact, FlowOutReason, ReleaseOutcome,
};
use trunkline_model::vocabulary::{
    CallbackTerms, CallerDigest, ContactEndCause, Key, LegId, Millis, OfferId, Party, Promise, StepAction,
    Timestamp,
};

/// How long a lead that has answered waits for an agent (16 CFR 310.4(b)(4), Ofcom).
pub const AGENT_WAIT_MAX: Millis = Millis(2_000);
/// How long a preview call waits for its agent. The permit's rules were checked before that.
const PREVIEW_WAIT_MAX: Millis = Millis(30_000);

#[derive(Debug)]
pub(super) struct Attempt {
    call: LeadCall,
    stage: AttemptStage,
    ring: RingTime,
    /// Whether the trunk has sent a 2xx.
    picked_up: bool,
    refusal: Option<TrunkRefusal>,
    failure: Option<CallFailure>,
    /// Whether an agent stood by and could not be connected.
    agent_lost: bool,
    opted_out: bool,
    greeting: Greeting,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum AttemptStage {
    Unanswered,
    NeedsAgent,
    Settled,
}

impl Attempt {
    /// The fact that goes before `fact`, if that one begins or settles the attempt.
    fn fact_before(&mut self, at: Timestamp, fact: &ContactFact) -> Option<ContactFact> {
        let (contact_id, attempt_id) = (fact.contact_id().clone(), self.call.attempt_id.clone());
        let rang_ms = self.ring.rang_ms(at);
        match (self.stage, fact) {
            (AttemptStage::Unanswered, ContactFact::CallPlaced { .. }) => return Some(self.begun()),
            (AttemptStage::Unanswered, ContactFact::CallbackBegun { .. }) => self.ring.dialled_at = at,
            (AttemptStage::Unanswered, ContactFact::CallbackFailed { reason, .. }) => {
                self.failure = Some(*reason)
            }
            (AttemptStage::Unanswered, ContactFact::LegAnswered { party: Party::Caller, .. }) => {
                self.stage =
                    if self.call.mode.has_pool() { AttemptStage::NeedsAgent } else { AttemptStage::Settled };
                return Some(ContactFact::AttemptAnswered { contact_id, attempt_id, rang_ms });
            }
            (AttemptStage::Unanswered, ContactFact::ContactEnded { .. }) if self.picked_up => {
                return Some(self.abandoned(AbandonCause::AgentLost));
            }
            (AttemptStage::Unanswered, ContactFact::ContactEnded { .. }) => {
                let outcome = match (self.refusal, self.ring.cancelled.map(|it| it.1).or(self.failure)) {
                    (Some(refusal), _) => refusal.outcome(),
                    (None, Some(CallFailure::Unanswered)) => AttemptOutcome::Unanswered,
                    (None, Some(CallFailure::TakenBack) | None) => AttemptOutcome::Cancelled,
                    (None, Some(_)) => AttemptOutcome::Failed,
                };
                let (sip_status, q850_cause) =
                    (self.refusal.map(|it| it.status), self.refusal.map_or(0, |it| it.cause));
                return Some(ContactFact::AttemptFailed {
                    contact_id,
                    attempt_id,
                    outcome,
                    sip_status,
                    q850_cause,
                    rang: self.ring.began_at().is_some(),
                    rang_ms,
                    retry_after_ms: self.refusal.unwrap_or_default().retry_after_ms,
                });
            }
            (AttemptStage::NeedsAgent, ContactFact::ContactConnected { .. }) => {
                self.stage = AttemptStage::Settled
            }
            (AttemptStage::NeedsAgent, ContactFact::ContactEnded { cause, .. }) => {
                let cause = match cause {
                    ContactEndCause::Drained => AbandonCause::NodeStopped,
                    _ if self.agent_lost => AbandonCause::AgentLost,
                    _ => AbandonCause::HungUp,
                };
                return Some(self.abandoned(cause));
            }
            _ => {}
        }
        None
    }

    fn begun(&self) -> ContactFact {
        let LeadCall { attempt_id, campaign_id, lead_id, mode, service, .. } = &self.call;
        ContactFact::AttemptBegun {
            contact_id: attempt_id.contact_id(),
            company_id: service.company_id.clone(),
            queue_id: service.queue.queue_id.clone(),
            campaign_id: campaign_id.clone(),
            lead_id: lead_id.clone(),
            attempt_id: attempt_id.clone(),
            mode: *mode,
        }
    }

    fn abandoned(&mut self, cause: AbandonCause) -> ContactFact {
        self.stage = AttemptStage::Settled;
        let attempt_id = self.call.attempt_id.clone();
        ContactFact::AttemptAbandoned { contact_id: attempt_id.contact_id(), attempt_id, cause }
    }

    /// Adds the attempt's own facts to a record.
    pub(super) fn complete(&mut self, at: Timestamp, facts: Vec<ContactFact>) -> Vec<ContactFact> {
        let mut all = Vec::with_capacity(facts.len() + 1);
        for mut fact in facts {
            if let ContactFact::ContactArrived { dialled, .. } = &mut fact {
                dialled.clone_from(&self.call.caller_id);
            }
            all.extend(self.fact_before(at, &fact));
            all.extend(self.greeting.fact_before(&fact));
            all.push(fact);
        }
        all
    }
}

impl Contact {
    /// Whether the lead has answered and needs an agent that stands by: see [`Input::StandBy`](crate::Input::StandBy).
    pub fn needs_agent(&self) -> bool {
        matches!(self.phase, Phase::AwaitingAgent { offer: None, .. })
    }

    /// Whether agent-state is asked to turn this stand-by into the contact's reservation.
    pub fn connects_stand_by(&self, offer_id: &OfferId) -> bool {
        matches!(&self.phase, Phase::AwaitingAgent { offer: Some(offer), .. } if offer.offer_id == *offer_id)
    }

    pub(super) fn call_lead(&mut self, now: Timestamp, call: LeadCall) {
        let contact_id = call.attempt_id.contact_id();
        let (Phase::New, Some(leg_id)) = (&self.phase, leg_of(&contact_id, 1)) else { return };
        let LeadCall { node_id, service, number, trunk_id, ring_ms, directory_revision, subject, .. } =
            call.clone();
        let about = About { subject, author: call.campaign_id.to_string(), ..About::default() };
        let agent_id = call.agent_id.clone().filter(|_| call.mode == AttemptMode::Preview);
        let attempt = self.attempt.insert(Box::new(Attempt {
            call,
            stage: AttemptStage::Unanswered,
            ring: RingTime::default(),
            picked_up: false,
            refusal: None,
            failure: None,
            agent_lost: false,
            opted_out: false,
            greeting: Greeting::default(),
        }));
        if let Some(agent_id) = agent_id {
            let (terms, owner) = placed_terms(agent_id, now);
            let terms = CallbackTerms { ring_ms, trunk_id, within_ms: PREVIEW_WAIT_MAX, ..terms };
            let callback = Box::new(Promise {
                number,
                time_zone: "UTC".to_owned(),
                terms,
                due_at: None,
                owner: Some(owner),
            });
            return self.placed(
                now,
                OpenedContact { contact_id, node_id, service, about, directory_revision, callback },
            );
        }
        attempt.ring.dialled_at = now;
        let company_id = service.company_id.clone();
        let facts = vec![
            ContactFact::ContactArrived {
                contact_id: contact_id.clone(),
                company_id: Some(company_id.clone()),
                caller: Some(number.clone()),
                dialled: None,
                node_id: node_id.clone(),
                sip_call_id: String::new(),
                flow_id: service.flow_id.clone(),
                directory_revision,
                forwarded_by: None,
            },
            ContactFact::ContactDescribed { contact_id: contact_id.clone(), about },
            attempt.begun(),
        ];
        self.call = Some(Call {
            contact_id,
            node_id,
            leg_id: leg_id.clone(),
            caller_digest: Some(CallerDigest::of(&company_id, &number)),
            company_id: Some(company_id),
            callback: None,
            owner: None,
            transferred: false,
            ivr: IvrResult::between(Some(number.clone()), attempt.call.caller_id.clone()),
        });
        self.record(now, facts);
        self.timers.set(Timer::RingLimit, now + ring_ms);
        let request = service.dial_request(CallKind::Campaign, number);
        let to = Endpoint::Number { request, trunk_id, forwarded: false };
        self.outputs.push_back(Output::Dial { leg: LegRef::Caller, leg_id, to });
        self.phase = Phase::CallingLead(service);
    }

    /// Whether the INVITE of an attempt has no final response yet.
    pub(super) fn rings_lead(&self) -> bool {
        matches!(self.phase, Phase::CallingLead(_) | Phase::CallingBack { .. })
            && self.attempt.as_ref().is_some_and(|it| it.stage == AttemptStage::Unanswered)
    }

    fn ringing_attempt(&mut self) -> Option<&mut Attempt> {
        let rings = self.rings_lead();
        self.attempt.as_deref_mut().filter(|_| rings)
    }

    pub(super) fn lead_signal(&mut self, now: Timestamp, signal: LeadSignal) {
        let Some(attempt) = self.ringing_attempt() else { return };
        match signal {
            LeadSignal::Silent => _ = self.cancel_lead_call(now, CallFailure::Unreachable),
            LeadSignal::Answered => attempt.picked_up = true,
            LeadSignal::Refused(refusal) => attempt.refusal = Some(refusal),
            LeadSignal::Progress | LeadSignal::Ringing => {
                let ring = &mut attempt.ring;
                let first =
                    if signal == LeadSignal::Ringing { &mut ring.ringing_at } else { &mut ring.progress_at };
                first.get_or_insert(now);
                let deadline = ring.deadline(attempt.call.ring_ms);
                self.timers.set(Timer::RingLimit, deadline);
            }
        }
    }

    /// Gives up the call to a lead, once. The contact keeps its agent: the lead may have picked up already. RFC 3261 §15 lets a UAC
    /// "continue with the sessions established by any 2xx responses" that cross its CANCEL. Returns whether there was such a call.
    pub(super) fn cancel_lead_call(&mut self, now: Timestamp, reason: CallFailure) -> bool {
        let Some(attempt) = self.ringing_attempt().filter(|it| it.ring.cancelled.is_none()) else {
            return false;
        };
        attempt.ring.cancelled = Some((now, reason));
        let deadline = attempt.ring.deadline(attempt.call.ring_ms);
        self.timers.set(Timer::RingLimit, deadline);
        self.outputs.push_back(Output::CancelLeadCall);
        true
    }

    /// The agent of a preview call hangs up while the lead's phone rings. The agent is free at once, and the contact waits for the
    /// final response: if the lead has just picked up, the call is abandoned.
    pub(super) fn preview_agent_left(&mut self, now: Timestamp) {
        let Phase::CallingBack { leg_id, .. } = &self.phase else { return };
        let leg_id = leg_id.clone();
        // A phone that has rung was not answered, and gets the wait after that.
        let rang = self.attempt.as_ref().is_some_and(|it| it.ring.began_at().is_some());
        self.cancel_lead_call(now, if rang { CallFailure::Unanswered } else { CallFailure::TakenBack });
        let Some((place, facts, effects)) =
            self.leave_callback_call(now, CallFailure::TakenBack, FlowOutReason::CallbackFailed)
        else {
            return;
        };
        self.record(now, facts);
        self.outputs.extend(effects);
        if let (Some(call), Some(attempt)) = (&mut self.call, &mut self.attempt) {
            (call.leg_id, call.callback, attempt.agent_lost) = (leg_id, None, true);
        }
        self.phase = Phase::CallingLead(place.service);
    }

    /// A cancelled call to a lead has failed for the reason for which it was given up.
    pub(super) fn with_cancel_reason(&mut self, signal: CallSignal) -> CallSignal {
        match (signal, self.ringing_attempt().and_then(|it| it.ring.cancelled)) {
            (CallSignal::Failed(_), Some((_, reason))) => CallSignal::Failed(reason),
            _ => signal,
        }
    }

    pub(super) fn lead_called(&mut self, now: Timestamp, leg_id: &LegId, signal: CallSignal) {
        match signal {
            _ if self.call.as_ref().is_none_or(|call| call.leg_id != *leg_id) => {}
            CallSignal::Answered => self.lead_answered(now),
            CallSignal::Failed(reason) => self.lead_not_reached(now, reason),
            CallSignal::HungUp => {}
        }
    }

    pub(super) fn lead_not_reached(&mut self, now: Timestamp, reason: CallFailure) {
        let (Phase::CallingLead(_), Some(attempt), Some(call)) = (&self.phase, &mut self.attempt, &self.call)
        else {
            return;
        };
        attempt.failure = Some(reason);
        let ended = call.ended(ContactEndCause::NotReached, Party::System, None);
        self.outputs.push_back(Output::hang_up(LegRef::Caller));
        self.close(now, vec![ended]);
    }

    fn lead_answered(&mut self, now: Timestamp) {
        let (Phase::CallingLead(service), Some(attempt), Some(call)) =
            (&self.phase, &self.attempt, &self.call)
        else {
            return;
        };
        let (service, mode, contact_id) = (service.clone(), attempt.call.mode, call.contact_id.clone());
        let (leg_id, detects_machines) = (call.leg_id.clone(), attempt.call.detects_machines);
        let mut facts = vec![ContactFact::LegAnswered {
            contact_id: contact_id.clone(),
            leg_id,
            party: Party::Caller,
            agent_id: None,
            dialog: None,
        }];
        self.timers.cancel(&Timer::RingLimit);
        if mode == AttemptMode::Agentless {
            facts.extend(service.hours.clone().map(|(calendar_id, open)| {
                ContactFact::BusinessHoursChecked { contact_id, calendar_id, open }
            }));
            if detects_machines {
                self.record(now, facts);
                return self.await_greeting(now, None);
            }
            return self.begin_flow(
                now,
                service,
                facts,
                None,
                AfterPrompt::Queue { visit: 1, enqueued_at: None },
            );
        }
        self.record(now, facts);
        self.phase = Phase::AwaitingAgent { service, since: now, offer: None };
        if mode.has_pool() {
            self.timers.set(Timer::AgentWait, now + AGENT_WAIT_MAX);
        } else {
            // The agent of this preview call has left.
            self.abandon(now);
        }
    }

    /// An agent that stood by is on the line. Agent-state decides whether it still may have the call.
    pub(super) fn stand_by_taken(&mut self, taken: Offer) {
        let Phase::AwaitingAgent { offer: offer @ None, .. } = &mut self.phase else {
            return self.outputs.push_back(release(&taken, ReleaseOutcome::CallerGone));
        };
        let Offer { offer_id, agent_id, token, .. } = offer.insert(taken).clone();
        self.outputs.push_back(Output::RequestAccept { offer_id, agent_id, token });
    }

    /// Connects lead and agent. The queue visit has no length; it gives the conversation its queue in reports and invoices.
    pub(super) fn stand_by_granted(&mut self, now: Timestamp) {
        let (Phase::AwaitingAgent { service, since, offer: Some(offer) }, Some(call)) =
            (std::mem::take(&mut self.phase), &self.call)
        else {
            return;
        };
        let (contact_id, agent_id, leg_id) =
            (call.contact_id.clone(), offer.agent_id.clone(), offer.leg_id.clone());
        let facts = vec![
            ContactFact::LegAnswered {
                contact_id: contact_id.clone(),
                leg_id: leg_id.clone(),
                party: Party::Agent,
                agent_id: Some(agent_id.clone()),
                dialog: None,
            },
            call.queue_requested_again(&service, 1, since),
            ContactFact::ContactConnected {
                contact_id,
                company_id: service.company_id.clone(),
                queue_id: service.queue.queue_id.clone(),
                visit: 1,
                offer_id: offer.offer_id.clone(),
                agent_id,
                leg_id,
                waited_ms: Millis::ZERO,
            },
        ];
        self.timers.cancel(&Timer::AgentWait);
        self.outputs.push_back(Output::connect_agent(offer.offer_id.clone()));
        self.record(now, facts);
        self.talk(QueuePlace { service, visit: 1, enqueued_at: since }, offer, now, Vec::new());
        self.record_by_rule(now);
    }

    /// Gives up the agent whose stand-by is being connected, if there is one. The lead may get another. Agent-state may have
    /// accepted already, and with any other outcome the time until the release would be billed as a conversation.
    pub(super) fn drop_stand_by(&mut self) {
        let (Phase::AwaitingAgent { offer, .. }, Some(attempt)) = (&mut self.phase, &mut self.attempt) else {
            return;
        };
        let Some(offer) = offer.take() else { return };
        attempt.agent_lost = true;
        let released = release(&offer, ReleaseOutcome::CallerGone);
        self.outputs.push_back(released.clone());
        self.past.push(offer.offer_id, Some(released));
    }

    /// No agent came in time: the lead hears the campaign's message.
    pub(super) fn abandon(&mut self, now: Timestamp) {
        self.drop_stand_by();
        let (Phase::AwaitingAgent { service, .. }, Some(attempt)) = (&self.phase, &mut self.attempt) else {
            return;
        };
        let cause = if attempt.agent_lost { AbandonCause::AgentLost } else { AbandonCause::NoAgent };
        let (service, prompt, facts) =
            (service.clone(), attempt.call.abandon_prompt.clone(), vec![attempt.abandoned(cause)]);
        self.tell(now, service, prompt, AfterPrompt::End(ContactEndCause::Abandoned), facts);
    }

    /// The fact that ends the prompt that the lead hears outside a queue.
    fn cut_prompt(&self, now: Timestamp) -> Option<ContactFact> {
        let contact_id = self.call.as_ref()?.contact_id.clone();
        match &self.phase {
            Phase::Prompting { prompt, since, .. } => Some(ContactFact::PromptFinished {
                contact_id,
                prompt: prompt.clone(),
                played_ms: now.since(*since),
            }),
            Phase::Ivr(session) => session.cut(&contact_id, now),
            _ => None,
        }
    }

    /// Takes the opt-out key while the lead hears the flow, a queue or a message, except as one of several digits. Returns
    /// whether it was that key.
    pub(super) fn opt_out(&mut self, now: Timestamp, key: Key) -> bool {
        let in_digits = self.types_for_bot()
            || self.collecting_step().is_some_and(|step| matches!(step.act, StepAction::Digits { .. }));
        let Some(attempt) = self
            .attempt
            .as_mut()
            .filter(|it| it.call.opt_out_key == Some(key) && !it.opted_out && !in_digits)
        else {
            return false;
        };
        let contact_id = attempt.call.attempt_id.contact_id();
        match &self.phase {
            Phase::Prompting { then: AfterPrompt::Queue { .. } | AfterPrompt::End(_), .. }
            | Phase::Ivr(_)
            | Phase::Queued { .. }
            | Phase::AwaitingGreeting(_) => {}
            _ => return false,
        }
        let agent_left = attempt.greeting.agent_left();
        attempt.opted_out = true;
        let LeadCall { attempt_id, campaign_id, lead_id, service, opt_out_prompt, mode, .. } =
            attempt.call.clone();
        let heard = ContactFact::OptOutHeard { contact_id, attempt_id, campaign_id, lead_id };
        self.person_pressed_key(now, true);
        if let Phase::Queued { visit, .. } = self.phase {
            self.record(now, vec![heard]);
            self.leave(now, visit, FlowOutReason::ExitKey, NextDestination::End { prompt: opt_out_prompt });
            return true;
        }
        let cause = match mode {
            _ if agent_left => ContactEndCause::Completed,
            AttemptMode::Agentless => ContactEndCause::LeftInFlow,
            _ => ContactEndCause::Abandoned,
        };
        let cut = self.cut_prompt(now).into_iter().chain(self.interrupt_bot(now, cause));
        self.timers.cancel(&Timer::Step);
        self.tell(now, service, opt_out_prompt, AfterPrompt::End(cause), cut.chain([heard]).collect());
        true
    }
}
