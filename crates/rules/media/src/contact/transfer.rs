//! Blind and warm transfer: to a queue, a colleague or an external number.
//!
//! After a blind transfer to a colleague, the caller waits in the queue that it came from, and that colleague is offered it first.

use super::consultation::{ConsultationTarget, RING_TIME_MAX, Stage, TRANSFER_WAIT_MAX, disconnected};
use super::external::Stage as ExternalStage;
use super::{Call, Contact, Phase, Timer};
use crate::input::{ExternalNumber, NextDestination, Offer, Service, Target, Transfer};
use crate::offer_leg::{LegState, release};
use crate::output::{LegRef, Output};
use trunkline_model::facts::{About, ContactFact, ReleaseOutcome};
use trunkline_model::vocabulary::{Channel, Millis, Owner, Party, RecordingEnd, Timestamp};

/// How long a consulted colleague's phone rings on after the transfer, for routing to offer the caller to that colleague.
const KEPT_RINGING_MAX: Millis = Millis(4_000);

impl Call {
    fn transferred_to(&self, service: &Service, offer: &Offer, target: &Target) -> ContactFact {
        let (mut to_queue_id, mut to_agent_id, mut to_number) = (None, None, None);
        match target.clone() {
            Target::Queue(queue_id) => to_queue_id = Some(queue_id),
            Target::Agent(agent_id) => to_agent_id = Some(agent_id),
            Target::Number(number) => to_number = Some(number),
        }
        ContactFact::ContactTransferred {
            contact_id: self.contact_id.clone(),
            company_id: service.company_id.clone(),
            queue_id: service.queue.queue_id.clone(),
            agent_id: offer.agent_id.clone(),
            to_queue_id,
            to_agent_id,
            to_number,
        }
    }
}

impl Contact {
    /// The facts of an agent that leaves the caller to a target, after talking to the caller since `since`.
    pub(super) fn transfer_facts(
        &self,
        now: Timestamp,
        service: &Service,
        (offer, since): (&Offer, Timestamp),
        target: &Target,
    ) -> Vec<ContactFact> {
        let facts = |call: &Call| {
            let talked_ms = now.since(since);
            [
                disconnected(&call.contact_id, service, offer, talked_ms, Party::Agent),
                call.transferred_to(service, offer, target),
            ]
        };
        self.call.iter().flat_map(facts).collect()
    }

    /// Ends the call to an agent that has left the caller. After-contact work may follow.
    pub(super) fn release_agent(&mut self, offer: Offer) {
        self.outputs.push_back(Output::hang_up(LegRef::Agent(offer.offer_id.clone())));
        self.outputs.push_back(release(&offer, ReleaseOutcome::Completed));
        self.past.push(offer.offer_id, None);
    }

    pub(super) fn transfer(&mut self, now: Timestamp, transfer: Transfer) {
        self.cancel_consultation(now, Party::Agent);
        let (place, offer, since) = match std::mem::take(&mut self.phase) {
            Phase::Talking { place, offer, since, .. } => (place, offer, since),
            other => return self.phase = other,
        };
        let Transfer { target, to, owner, note } = transfer;
        let mut facts = self.transfer_facts(now, &place.service, (&offer, since), &target);
        facts.extend(self.end_recording(now, RecordingEnd::Over));
        let Some(call) = &mut self.call else { return };
        // Without a note of its own, the transfer keeps what the IVR or an earlier agent noted.
        if !note.is_empty() {
            self.outputs
                .push_back(Output::Note { text: note.chars().filter(|it| !it.is_control()).collect() });
            let about = About {
                channel: Channel::Voice,
                subject: note,
                author: offer.agent_id.to_string(),
                ..About::default()
            };
            facts.push(ContactFact::ContactDescribed { contact_id: call.contact_id.clone(), about });
        }
        // The caller was served, so no callback is owed any more.
        (call.owner, call.transferred, call.callback) = (owner, true, None);
        self.route_from_silence(now, place, to, facts);
        self.release_agent(offer);
    }

    /// Completes a warm transfer: the caller stays with the consulted party.
    pub(super) fn complete_transfer(&mut self, now: Timestamp) {
        match self.consults() {
            _ if self.has_interpreter(None) => return,
            Some(true) => self.join(now),
            Some(false) => return self.transfer_while_ringing(now),
            None => return,
        }
        let (mut place, offer, since, consultation) = match std::mem::take(&mut self.phase) {
            Phase::Talking { place, offer, since, consultation: Some(it), .. } => (place, offer, since, it),
            other => return self.phase = other,
        };
        let target = match &consultation.target {
            ConsultationTarget::Colleague { agent_id, .. } => agent_id.clone().map(Target::Agent),
            ConsultationTarget::Number { number, .. } => Some(Target::Number(number.clone())),
        };
        let (Some(target), Stage::Joined(joined_at)) = (target, consultation.stage) else {
            unreachable!("the consulted party has answered and joined")
        };
        let mut facts = self.transfer_facts(now, &place.service, (&offer, since), &target);
        if matches!(target, Target::Number(_)) {
            facts.extend(self.end_recording(now, RecordingEnd::Over));
        }
        let Some(call) = &mut self.call else { return };
        call.transferred = true;
        self.record(now, facts);
        self.release_agent(offer);
        self.outputs.extend(consultation.leg().map(|leg| Output::Connect(vec![LegRef::Caller, leg])));
        match consultation.target {
            ConsultationTarget::Colleague { offer, queue, .. } => {
                let offer = offer.expect("a colleague that has joined has answered an offer");
                let other_queue = queue.map(|queue| place.service.queue = *queue).is_some();
                self.talk(place, offer, joined_at, Vec::new());
                if other_queue {
                    self.record_by_rule(now);
                }
            }
            ConsultationTarget::Number { leg_id, number } => {
                let (ring_ms, otherwise) = (Millis::ZERO, NextDestination::end());
                let external = Box::new(ExternalNumber {
                    leg_id,
                    number,
                    trunk_id: None,
                    ring_ms,
                    agent_id: None,
                    otherwise,
                });
                self.limit_external(now);
                self.phase = Phase::External { place, external, stage: ExternalStage::Talking(joined_at) };
            }
        }
    }

    /// The agent leaves while the consulted party still rings: the caller waits for that party.
    pub(super) fn transfer_while_ringing(&mut self, now: Timestamp) {
        let Phase::Talking { place, consultation: Some(consultation), .. } = &self.phase else { return };
        let queue = consultation.queue().unwrap_or(&place.service.queue).clone();
        let (queue_id, to) = (queue.queue_id.clone(), NextDestination::Queue(Box::new(queue)));
        let (leg_id, number) = match &consultation.target {
            ConsultationTarget::Number { leg_id, number } => (leg_id.clone(), number.clone()),
            ConsultationTarget::Colleague { agent_id, round, .. } => {
                // The transfer is a new visit with a new offer, but the colleague sees one call.
                for leg in round.legs().filter(|leg| leg.state != LegState::Inviting) {
                    let Offer { offer_id, agent_id, .. } = leg.offer.clone();
                    self.timers.set(Timer::KeptRinging(agent_id.clone()), now + KEPT_RINGING_MAX);
                    self.outputs.push_back(Output::KeepRinging { offer_id, agent_id });
                }
                let owner =
                    agent_id.clone().map(|agent_id| Owner { agent_id, until: now + TRANSFER_WAIT_MAX });
                let target = agent_id.clone().map_or(Target::Queue(queue_id), Target::Agent);
                return self.transfer(now, Transfer { target, to, owner, note: String::new() });
            }
        };
        let called_at = consultation.called_at;
        let Phase::Talking { place, offer, since, .. } = std::mem::take(&mut self.phase) else { return };
        let mut facts =
            self.transfer_facts(now, &place.service, (&offer, since), &Target::Number(number.clone()));
        facts.extend(self.end_recording(now, RecordingEnd::Over));
        let Some(call) = &mut self.call else { return };
        (call.owner, call.transferred, call.callback) = (None, true, None);
        self.record(now, facts);
        self.release_agent(offer);
        self.timers.cancel(&Timer::ConsultationLimit);
        self.timers.set(Timer::RingLimit, called_at + RING_TIME_MAX);
        let external = Box::new(ExternalNumber {
            leg_id,
            number,
            trunk_id: None,
            ring_ms: RING_TIME_MAX,
            agent_id: None,
            otherwise: to,
        });
        self.phase = Phase::External { place, external, stage: ExternalStage::Ringing(called_at) };
    }
}
