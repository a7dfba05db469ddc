//! Contacts that do not start with a call: digital contacts, and scheduled callbacks.
//!
//! A digital contact has no line. Its offers appear at the agent's desk until the agent takes one. Otherwise it is treated like
//! a call. It outlives its media node: the node's next run restores its place in the queue, and offers it first to the agent
//! that had it.

use super::callback::{Callback, QueuePlace, leg_of};
use super::{Call, Contact, End, IvrResult, Phase, Timers};
use crate::input::{OpenedContact, ReopenedContact};
use crate::offer_leg::{LegState, OfferLeg, release};
use crate::output::Output;
use trunkline_model::facts::{CallFailure, ContactFact, FlowOutReason, ReleaseOutcome};
use trunkline_model::vocabulary::{
    AgentId, CallerDigest, CompanyId, ContactEndCause, OfferId, Party, Timestamp,
};

impl Contact {
    pub(super) fn is_digital(&self) -> bool {
        self.call.as_ref().is_some_and(|call| call.digital)
    }

    /// The company that the contact is for.
    pub fn company_id(&self) -> Option<&CompanyId> {
        self.call.as_ref()?.company_id.as_ref()
    }

    /// The live offer to an agent that the agent has not taken yet.
    pub fn offer_to(&self, agent_id: &AgentId) -> Option<&OfferId> {
        let Phase::Queued { round, .. } = &self.phase else { return None };
        let waits = |leg: &&OfferLeg| leg.offer.agent_id == *agent_id && leg.state != LegState::Accepting;
        round.legs().find(waits).map(|leg| &leg.offer.offer_id)
    }

    /// The offer by which an agent has the contact. Not that of a consulted colleague.
    pub fn held_by(&self, agent_id: &AgentId) -> Option<&OfferId> {
        match &self.phase {
            Phase::Talking { offer, .. } if offer.agent_id == *agent_id => Some(&offer.offer_id),
            _ => None,
        }
    }

    /// `placed_by` is the agent that calls a customer now.
    pub(super) fn opened(&mut self, now: Timestamp, opened: OpenedContact, placed_by: Option<AgentId>) {
        let OpenedContact { contact_id, node_id, service, about, directory_revision, callback } = opened;
        let (Phase::New, Some(leg_id)) = (&self.phase, leg_of(&contact_id, 0)) else { return };
        let company_id = service.company_id.clone();
        let number = callback.as_ref().map(|promise| &promise.number);
        let call = Call {
            contact_id: contact_id.clone(),
            node_id: node_id.clone(),
            leg_id,
            company_id: Some(company_id.clone()),
            caller_digest: number.map(|number| CallerDigest::of(&company_id, number)),
            callback: None,
            owner: callback.as_ref().and_then(|promise| promise.owner.clone()),
            digital: callback.is_none(),
            transferred: false,
            ivr: IvrResult::default(),
        };
        let mut facts = vec![
            ContactFact::ContactArrived {
                contact_id: contact_id.clone(),
                company_id: Some(company_id.clone()),
                caller: number.cloned(),
                dialled: None,
                node_id,
                sip_call_id: String::new(),
                flow_id: None,
                directory_revision,
                forwarded_by: None,
            },
            ContactFact::ContactDescribed { contact_id: contact_id.clone(), about },
        ];
        let Some(promise) = callback else {
            facts.push(call.queue_requested(&service, 1, now));
            self.call = Some(call);
            self.record(now, facts);
            return self.begin_visit(now, service, 1, now);
        };
        let due_at = promise.due_at.unwrap_or(now).max(now);
        let queue_id = service.queue.queue_id.clone();
        facts.push(match placed_by.clone() {
            Some(agent_id) => ContactFact::CallPlaced { contact_id, company_id, queue_id, agent_id },
            None => ContactFact::CallbackPromised {
                contact_id,
                company_id,
                queue_id,
                visit: 0,
                number: promise.number.clone(),
                time_zone: promise.time_zone.clone(),
                terms: promise.terms.clone(),
                due_at: Some(due_at),
                owner: promise.owner.clone(),
            },
        });
        self.call = Some(Call { callback: Some(Callback::new(*promise, due_at, placed_by)), ..call });
        self.record(now, facts);
        self.queue_again(now, QueuePlace { service, visit: 0, enqueued_at: due_at }, due_at);
    }

    /// Resumes a digital contact from the log.
    pub(super) fn reopened(&mut self, now: Timestamp, reopened: ReopenedContact) {
        let ReopenedContact { contact_id, node_id, service, visit, enqueued_at, owner } = reopened;
        let (Phase::New, Some(leg_id)) = (&self.phase, leg_of(&contact_id, 0)) else { return };
        let company_id = Some(service.company_id.clone());
        let call = Call {
            contact_id,
            node_id,
            leg_id,
            company_id,
            caller_digest: None,
            callback: None,
            owner,
            digital: true,
            transferred: false,
            ivr: IvrResult::default(),
        };
        let requested = call.queue_requested_again(&service, visit + 1, enqueued_at);
        self.call = Some(call);
        self.record(now, vec![requested]);
        self.begin_visit(now, service, visit + 1, enqueued_at);
    }

    /// Offers a digital contact: it appears at the agent's desk, and no phone rings.
    pub(super) fn offer_digital(&mut self, now: Timestamp, offer: super::Offer) {
        let (Phase::Queued { round, .. }, Some(call)) = (&mut self.phase, &self.call) else { return };
        let alerting = ContactFact::OfferAlerting {
            contact_id: call.contact_id.clone(),
            offer_id: offer.offer_id.clone(),
            agent_id: offer.agent_id.clone(),
            leg_id: offer.leg_id.clone(),
        };
        self.timers.set(super::Timer::OfferExpiry(offer.offer_id.clone()), offer.expires_at);
        round.add(OfferLeg { offer, state: LegState::Alerting { since: now } });
        self.record(now, vec![alerting]);
    }

    /// The company no longer wants the contact. A call is not affected: it ends when its caller hangs up.
    pub(super) fn withdraw(&mut self, now: Timestamp) {
        if self.is_digital() {
            let cause = self.cause_if_left();
            return self.end(now, End { cause, by: Party::Caller, flow_out: None });
        }
        if !self.is_away() || matches!(self.phase, Phase::New | Phase::Over) {
            return;
        }
        let (reason, left) = (CallFailure::TakenBack, FlowOutReason::CalledOff);
        if let Some((_, facts, effects)) = self.cancel_callback_call(now, reason, left) {
            self.record(now, facts);
            self.outputs.extend(effects);
        }
        self.end_round(now);
        let place = self.leave_place();
        let mut facts: Vec<ContactFact> =
            place.iter().flat_map(|(place, since)| self.flowed_out(now, place, *since, left)).collect();
        let Some(call) = &self.call else { return };
        facts.push(call.ended(ContactEndCause::CalledOff, Party::System, None));
        self.close(now, facts);
    }

    /// The agent's session has ended: a digital contact goes back to its place in the queue.
    pub(super) fn requeue_digital(&mut self, now: Timestamp, offer_id: &OfferId) {
        if !self.is_digital()
            || !matches!(&self.phase, Phase::Talking { offer, .. } if offer.offer_id == *offer_id)
        {
            return;
        }
        let Some((QueuePlace { service, visit, enqueued_at }, _)) = self.disconnect_agent(now) else {
            return;
        };
        let Some(call) = &mut self.call else { return };
        call.owner = None;
        let requested = call.queue_requested_again(&service, visit + 1, enqueued_at);
        self.record(now, vec![requested]);
        self.begin_visit(now, service, visit + 1, enqueued_at);
    }

    /// Takes the contact from its agent.
    pub(super) fn disconnect_agent(&mut self, now: Timestamp) -> Option<(QueuePlace, super::Offer)> {
        let (place, offer, since) = match std::mem::take(&mut self.phase) {
            Phase::Talking { place, offer, since, .. } => (place, offer, since),
            other => {
                self.phase = other;
                return None;
            }
        };
        let parted = ContactFact::ContactDisconnected {
            contact_id: self.call.as_ref()?.contact_id.clone(),
            company_id: place.service.company_id.clone(),
            queue_id: place.service.queue.queue_id.clone(),
            offer_id: offer.offer_id.clone(),
            agent_id: offer.agent_id.clone(),
            talked_ms: now.since(since),
            by: Party::System,
        };
        self.record(now, vec![parted]);
        Some((place, offer))
    }

    /// The node stops. A digital contact does not end: the node's next run goes on with it.
    pub(super) fn suspend_digital(&mut self, now: Timestamp) {
        if matches!(self.phase, Phase::New | Phase::Over) {
            return;
        }
        self.end_round(now);
        if let Some((place, since)) = self.leave_place() {
            let left = self.flowed_out(now, &place, since, FlowOutReason::Drained);
            self.record(now, left);
        }
        if let Some((_, offer)) = self.disconnect_agent(now) {
            // The agent has not finished the contact, so there is nothing to wrap up.
            self.outputs.push_back(release(&offer, ReleaseOutcome::Failed));
        }
        self.timers = Timers::default();
        self.phase = Phase::Over;
        self.outputs.push_back(Output::Suspended);
    }
}
