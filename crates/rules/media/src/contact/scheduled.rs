//! Contacts that do not start with a call: scheduled callbacks, and agents' calls to customers.

mod gate;
mod outbound;

pub use self::gate::{GATE_RETRY_MS, GatedCall};
use super::callback::{Callback, QueuePlace, leg_of};
use super::{Call, Contact, IvrResult, Phase};
use crate::input::OpenedContact;
use crate::offer_leg::{LegState, OfferLeg};
use trunkline_model::facts::{CallFailure, ContactFact, FlowOutReason};
use trunkline_model::vocabulary::{
    AgentId, CallerDigest, CompanyId, ContactEndCause, OfferId, Party, Timestamp,
};

impl Contact {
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
        let OpenedContact { contact_id, node_id, service, about, directory_revision, callback: promise } =
            opened;
        let (Phase::New, Some(leg_id)) = (&self.phase, leg_of(&contact_id, 0)) else { return };
        let company_id = service.company_id.clone();
        let call = Call {
            contact_id: contact_id.clone(),
            node_id: node_id.clone(),
            leg_id,
            company_id: Some(company_id.clone()),
            caller_digest: Some(CallerDigest::of(&company_id, &promise.number)),
            callback: None,
            owner: promise.owner.clone(),
            transferred: false,
            ivr: IvrResult::default(),
        };
        let mut facts = vec![
            ContactFact::ContactArrived {
                contact_id: contact_id.clone(),
                company_id: Some(company_id.clone()),
                caller: Some(promise.number.clone()),
                dialled: None,
                node_id,
                sip_call_id: String::new(),
                flow_id: None,
                directory_revision,
                forwarded_by: None,
            },
            ContactFact::ContactDescribed { contact_id: contact_id.clone(), about },
        ];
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

    /// The company no longer wants the contact. A call is not affected: it ends when its caller hangs up.
    pub(super) fn withdraw(&mut self, now: Timestamp) {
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
}
