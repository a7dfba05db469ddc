//! Routing's offers: agents' phones ring, and agents answer, refuse or let them ring.

use super::callback::QueuePlace;
use super::{Contact, End, Phase, Timer};
use crate::input::Offer;
use crate::offer_leg::{LegState, OfferLeg, release};
use crate::output::{Endpoint, HangUpCause, LegRef, Output};
use trunkline_model::facts::{CallFailure, ContactFact, OfferFailure, ReleaseOutcome};
use trunkline_model::vocabulary::{ContactEndCause, OfferId, Party, Timestamp};

/// Whether the agent has not answered yet.
fn rings(leg: &OfferLeg) -> bool {
    leg.state != LegState::Accepting
}

/// The SIP statuses of a phone that cannot take such a call at all (RFC 3261 §21.4). Its agent did not see the call, and declined
/// nothing.
const CANNOT: [u16; 4] = [415, 420, 421, 488];

impl Contact {
    pub(super) fn offer(&mut self, now: Timestamp, offer: Offer) {
        let Some(call) = &self.call else { return };
        let contact_id = call.contact_id.clone();
        if self.past.knows(&offer.offer_id) || self.lives(&offer.offer_id) {
            return; // a retry
        }
        // A supervisor may have pushed the contact to another agent, who has not asked for this call.
        if self.placed_by().is_some_and(|agent_id| *agent_id != offer.agent_id) {
            self.withdraw(now);
        }
        if self.calls_caller_first(&offer) {
            return self.call_caller_first(now, offer);
        }
        let reason = match &mut self.phase {
            Phase::New | Phase::Over => {
                self.outputs.push_back(Output::OfferRefused { offer_id: offer.offer_id.clone() });
                self.outputs.push_back(release(&offer, ReleaseOutcome::CallerGone));
                self.past.push(offer.offer_id, None);
                return;
            }
            phase => match phase.rings_for(offer.visit).filter(|round| !round.full()) {
                None => OfferFailure::ContactGone,
                Some(round) => match offer.device_uri.clone() {
                    _ if offer.expires_at <= now => OfferFailure::ReservationRefused,
                    None => OfferFailure::DeviceUnreachable,
                    Some(device_uri) => {
                        self.timers.set(Timer::OfferExpiry(offer.offer_id.clone()), offer.expires_at);
                        let (leg, leg_id) = (LegRef::Agent(offer.offer_id.clone()), offer.leg_id.clone());
                        let agent_id = offer.agent_id.clone();
                        round.add(OfferLeg { offer, state: LegState::Inviting });
                        self.promote_supervisor(now, &agent_id);
                        let (device_uri, auto_answer) = (Some(device_uri), self.placed_by().is_some());
                        let to = Endpoint::Agent { agent_id, device_uri, auto_answer };
                        self.outputs.push_back(Output::Dial { leg, leg_id, to });
                        return;
                    }
                },
            },
        };
        let Offer { offer_id, agent_id, .. } = offer.clone();
        self.record(
            now,
            vec![ContactFact::OfferFailed { contact_id, offer_id: offer_id.clone(), agent_id, reason }],
        );
        self.outputs.push_back(release(&offer, ReleaseOutcome::Failed));
        self.past.push(offer_id, None);
        if reason != OfferFailure::ContactGone {
            self.colleague_missed(now);
        }
    }

    pub(super) fn cancel_offer(&mut self, now: Timestamp, offer_id: &OfferId) {
        if let Some(leg) = self.take_leg(offer_id, rings) {
            let withdrawn = self.withdrawn(&leg, Party::System);
            self.record(now, withdrawn);
            self.outputs.push_back(leg.hang_up());
            self.past.push(offer_id.clone(), None);
            self.colleague_missed(now);
        } else if self.call.is_some() && !self.lives(offer_id) {
            // Routing's CancelOffer may overtake its OfferContact. The phone must not ring when the offer comes.
            self.past.push(offer_id.clone(), None);
        }
    }

    pub(super) fn agent_alerting(&mut self, now: Timestamp, offer_id: &OfferId) {
        let Some(call) = &self.call else { return };
        let Some(round) = self.phase.round() else { return };
        let Some(leg) = round.leg(offer_id).filter(|leg| leg.state == LegState::Inviting) else { return };
        leg.state = LegState::Alerting { since: now };
        let alerting = ContactFact::OfferAlerting {
            contact_id: call.contact_id.clone(),
            offer_id: offer_id.clone(),
            agent_id: leg.offer.agent_id.clone(),
            leg_id: leg.offer.leg_id.clone(),
        };
        self.record(now, vec![alerting]);
    }

    /// An agent answered: asks agent-state to accept the reservation. Several agents may answer before agent-state
    /// decides. It accepts one.
    pub(super) fn agent_answered(&mut self, now: Timestamp, offer_id: &OfferId) {
        let Some(call) = &self.call else { return };
        let Some(round) = self.phase.round() else { return };
        let Some(leg) = round.leg(offer_id).filter(|leg| rings(leg)) else { return };
        leg.state = LegState::Accepting;
        self.timers.cancel(&Timer::OfferExpiry(offer_id.clone()));
        let Offer { offer_id, agent_id, leg_id, token, .. } = leg.offer.clone();
        let answered = ContactFact::LegAnswered {
            contact_id: call.contact_id.clone(),
            leg_id,
            party: Party::Agent,
            agent_id: Some(agent_id.clone()),
            dialog: None,
        };
        self.record(now, vec![answered]);
        self.outputs.push_back(Output::RequestAccept { offer_id, agent_id, token });
    }

    pub(super) fn accept_granted(&mut self, now: Timestamp, offer_id: &OfferId) {
        let Some(OfferLeg { offer, .. }) = self.take_leg(offer_id, |leg| !rings(leg)) else {
            self.outputs.extend(self.past.late_grant(offer_id));
            return;
        };
        if matches!(self.phase, Phase::Talking { .. }) {
            return self.colleague_answered(now, offer);
        }
        if self.is_away() {
            self.outputs.push_back(Output::Answer(LegRef::Agent(offer.offer_id.clone())));
            let others = match &mut self.phase {
                Phase::Queued { round, .. } => round.take_all(),
                _ => Vec::new(),
            };
            let facts = self.stop_ringing(others);
            return self.agent_waits(now, offer, facts);
        }
        let mut facts = self.stop_announcements(now);
        match (std::mem::take(&mut self.phase), &self.call) {
            (Phase::Queued { service, visit, since, enqueued_at, mut round, .. }, Some(call)) => {
                let connected = ContactFact::ContactConnected {
                    contact_id: call.contact_id.clone(),
                    company_id: service.company_id.clone(),
                    queue_id: service.queue.queue_id.clone(),
                    visit,
                    offer_id: offer.offer_id.clone(),
                    agent_id: offer.agent_id.clone(),
                    leg_id: offer.leg_id.clone(),
                    waited_ms: now.since(since),
                };
                self.timers.cancel(&Timer::WaitLimit);
                // These two effects do not wait for their fact. Agent-state's grant is durable, and talk time counts
                // from here. If the node fails before the fact is in the log, the contact ends without a
                // conversation: the billed time is too short, never too long.
                let offer_id = offer.offer_id.clone();
                self.outputs.extend([
                    Output::Answer(LegRef::Agent(offer_id.clone())),
                    Output::connect_agent(offer_id),
                ]);
                facts.extend(self.stop_ringing(round.take_all()));
                facts.push(connected);
                self.record(now, facts);
                let place = QueuePlace { service, visit, enqueued_at };
                self.talk(place, offer, now, Vec::new());
                self.record_by_rule(now);
            }
            (other, _) => self.phase = other,
        }
    }

    /// Ends the other phones' calls when agent-state has accepted one agent. That grant has already released the
    /// others' reservations. An agent that answered as well is hung up on.
    fn stop_ringing(&mut self, others: Vec<OfferLeg>) -> Vec<ContactFact> {
        let mut facts = Vec::new();
        for leg in others {
            let offer_id = leg.offer.offer_id.clone();
            self.timers.cancel(&Timer::OfferExpiry(offer_id.clone()));
            if rings(&leg) {
                facts.extend(self.withdrawn(&leg, Party::System));
                self.outputs.push_back(Output::HangUp {
                    leg: LegRef::Agent(offer_id.clone()),
                    cause: HangUpCause::AnsweredElsewhere,
                });
            } else {
                facts.extend(self.failed(&leg, OfferFailure::ReservationRefused));
                self.outputs.push_back(leg.hang_up());
            }
            self.past.push(offer_id, Some(leg.release(ReleaseOutcome::Failed)));
        }
        facts
    }

    /// The phone refused, with or without its agent.
    pub(super) fn agent_refused(&mut self, now: Timestamp, offer_id: &OfferId, sip_status: u16) {
        if CANNOT.contains(&sip_status) {
            return self.offer_failed(now, offer_id, OfferFailure::DeviceUnreachable);
        }
        let (Some(leg), Some(call)) = (self.take_leg(offer_id, rings), &self.call) else { return };
        let declined = ContactFact::OfferDeclined {
            contact_id: call.contact_id.clone(),
            offer_id: offer_id.clone(),
            agent_id: leg.offer.agent_id.clone(),
            sip_status,
        };
        self.record(now, vec![declined]);
        self.over(&leg, ReleaseOutcome::Declined);
        self.colleague_missed(now);
    }

    pub(super) fn offer_expired(&mut self, now: Timestamp, offer_id: &OfferId) {
        let (Some(leg), Some(call)) = (self.take_leg(offer_id, rings), &self.call) else { return };
        let (facts, outcome) = match leg.state {
            LegState::Alerting { since } => {
                let unanswered = ContactFact::OfferUnanswered {
                    contact_id: call.contact_id.clone(),
                    offer_id: offer_id.clone(),
                    agent_id: leg.offer.agent_id.clone(),
                    rang_ms: now.since(since),
                };
                (vec![unanswered], ReleaseOutcome::Unanswered)
            }
            LegState::Inviting | LegState::Accepting => {
                (self.failed(&leg, OfferFailure::DeviceUnreachable), ReleaseOutcome::Failed)
            }
        };
        self.record(now, facts);
        self.outputs.push_back(leg.hang_up());
        self.over(&leg, outcome);
        self.colleague_missed(now);
    }

    /// A live offer fails. If the agent had answered, the agent's leg ends.
    pub(super) fn offer_failed(&mut self, now: Timestamp, offer_id: &OfferId, reason: OfferFailure) {
        let fits = |leg: &OfferLeg| rings(leg) == (reason != OfferFailure::ReservationRefused);
        let Some(leg) = self.take_leg(offer_id, fits) else { return };
        let failed = self.failed(&leg, reason);
        self.record(now, failed);
        if !rings(&leg) {
            self.outputs.push_back(leg.hang_up());
        }
        self.over(&leg, ReleaseOutcome::Failed);
        self.recheck_wait_limit(now);
        self.colleague_missed(now);
    }

    pub(super) fn agent_bye(&mut self, now: Timestamp, offer_id: &OfferId) {
        match &self.phase {
            _ if self.has_interpreter(Some(offer_id)) => self.leave_interpreter(now, offer_id),
            // The caller stays with the consulted party.
            Phase::Talking { offer, consultation: Some(consultation), .. }
                if offer.offer_id == *offer_id && consultation.answered() =>
            {
                self.complete_transfer(now);
            }
            Phase::Talking { consultation: Some(consultation), .. } if consultation.has(offer_id) => {
                self.cancel_consultation(now, Party::Agent);
            }
            Phase::Talking { offer, consultation: Some(_), .. } if offer.offer_id == *offer_id => {
                self.transfer_while_ringing(now);
            }
            Phase::Talking { offer, .. } if offer.offer_id == *offer_id && self.surveys() => {
                self.survey(now);
            }
            Phase::Talking { offer, .. } if offer.offer_id == *offer_id => {
                self.end(now, End { cause: ContactEndCause::Completed, by: Party::Agent, flow_out: None });
            }
            Phase::CallingBack { .. } if self.waits_by(offer_id) && self.rings_lead() => {
                self.preview_agent_left(now);
            }
            Phase::CallingBack { .. } if self.waits_by(offer_id) => {
                self.not_reached(now, CallFailure::TakenBack);
            }
            // The agent hung up after answering, before agent-state decided. The agent has heard only silence and missed nothing, so
            // the caller must not be passed over.
            Phase::Queued { .. } => {
                let Some(leg) = self.take_leg(offer_id, |leg| !rings(leg)) else { return };
                let failed = self.failed(&leg, OfferFailure::ReservationRefused);
                self.record(now, failed);
                self.over(&leg, ReleaseOutcome::Failed);
                self.recheck_wait_limit(now);
            }
            _ => {}
        }
    }

    /// Whether an offer still rings, waits for agent-state, or is the one by which agent and caller talk.
    pub(super) fn lives(&self, offer_id: &OfferId) -> bool {
        match &self.phase {
            Phase::Queued { round, .. } => round.has(offer_id),
            Phase::Talking { offer, consultation, .. } => {
                offer.offer_id == *offer_id || consultation.as_ref().is_some_and(|it| it.has(offer_id))
            }
            Phase::CallingBack { .. } => self.waits_by(offer_id),
            Phase::New
            | Phase::Ringing(_)
            | Phase::Prompting { .. }
            | Phase::Ivr(_)
            | Phase::Promised(_)
            | Phase::CallingLead(_)
            | Phase::AwaitingAgent { .. }
            | Phase::External { .. }
            | Phase::Voicemail { .. }
            | Phase::AwaitingGreeting(_)
            | Phase::Over => false,
        }
    }

    /// Removes the leg of an offer, with its timer, if `fits` returns true for it.
    fn take_leg(&mut self, offer_id: &OfferId, fits: impl Fn(&OfferLeg) -> bool) -> Option<OfferLeg> {
        let leg = self.phase.round()?.take(offer_id, fits)?;
        self.timers.cancel(&Timer::OfferExpiry(offer_id.clone()));
        Some(leg)
    }

    /// Withdraws every live offer.
    pub(super) fn end_round(&mut self, now: Timestamp) {
        let Phase::Queued { round, .. } = &mut self.phase else { return };
        let legs = round.take_all();
        let withdrawn = legs.iter().flat_map(|leg| self.withdrawn(leg, Party::System)).collect();
        self.record(now, withdrawn);
        for leg in legs {
            self.timers.cancel(&Timer::OfferExpiry(leg.offer.offer_id.clone()));
            self.outputs.push_back(leg.hang_up());
            self.over(&leg, ReleaseOutcome::Failed);
        }
    }

    /// Releases the reservation of a leg that has ended, and remembers the offer.
    fn over(&mut self, leg: &OfferLeg, outcome: ReleaseOutcome) {
        let release = leg.release(outcome);
        self.outputs.push_back(release.clone());
        self.past.push(leg.offer.offer_id.clone(), Some(release));
    }

    fn recheck_wait_limit(&mut self, now: Timestamp) {
        if let Phase::Queued { service, since, .. } = &self.phase
            && self.wait_limit(service, *since).is_some_and(|limit| limit <= now)
        {
            self.timers.set(Timer::WaitLimit, now);
        }
    }

    pub(super) fn withdrawn(&self, leg: &OfferLeg, by: Party) -> Vec<ContactFact> {
        let withdrawn = |call: &super::Call| ContactFact::OfferWithdrawn {
            contact_id: call.contact_id.clone(),
            offer_id: leg.offer.offer_id.clone(),
            agent_id: leg.offer.agent_id.clone(),
            by,
        };
        self.call.iter().map(withdrawn).collect()
    }

    fn failed(&self, leg: &OfferLeg, reason: OfferFailure) -> Vec<ContactFact> {
        let failed = |call: &super::Call| ContactFact::OfferFailed {
            contact_id: call.contact_id.clone(),
            offer_id: leg.offer.offer_id.clone(),
            agent_id: leg.offer.agent_id.clone(),
            reason,
        };
        self.call.iter().map(failed).collect()
    }
}
