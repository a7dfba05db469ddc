//! Routing's offers. An offer appears on the agent's desk, and the agent accepts it, declines it or lets it expire.

use trunkline_model::facts::{ContactFact, OfferFailure, ReleaseOutcome};
use trunkline_model::vocabulary::{
    AgentId, ContactId, Epoch, LegId, Millis, OfferId, Owner, Party, Timestamp,
};

use super::{Decision, Effect, HeldOffer, name_of};
use crate::records::{LiveContact, OpenOffer, Phase, Reservation};
use crate::rejection::Rejection;

/// How many ended offers the owner remembers. Routing repeats a request for seconds only.
const ENDED_OFFER_COUNT_MAX: usize = 10_000;
/// How long a contact waits for its agent after the reservation was lost in a takeover.
const PREVIOUS_AGENT_WAIT: Millis = Millis::from_secs(600);
/// Reports tell a declined offer by the status with which a phone declines a call.
const DECLINE_STATUS: u16 = 603;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Offer {
    pub reservation: Reservation,
    pub visit: u32,
    /// When it leaves the desk.
    pub expires_at: Timestamp,
}

impl Decision<'_> {
    /// Checks the epoch of routing's command.
    ///
    /// # Errors
    /// When routing has a newer owner.
    pub fn admit_routing(&mut self, epoch: Epoch) -> Result<(), Rejection> {
        if epoch < self.state.routing_epoch {
            return Err(Rejection::StaleEpoch(self.state.routing_epoch));
        }
        self.state.routing_epoch = epoch;
        Ok(())
    }

    /// Puts an offer on its agent's desk. An offer that comes too late fails, and frees its agent.
    ///
    /// # Errors
    /// When the contact has ended, or when routing has read a media node's hand-over before this owner.
    pub fn offer(&mut self, Offer { reservation, visit, expires_at }: Offer) -> Result<(), Rejection> {
        let Reservation { offer_id, agent_id, contact_id, .. } = reservation.clone();
        let contact = self.index().live(&contact_id).ok_or(Rejection::UnknownContact)?;
        if !contact.held {
            return Err(Rejection::NotAdopted);
        }
        if self.state.offers.contains_key(&offer_id) || self.state.ended_offers.contains(&offer_id) {
            return Ok(());
        }
        self.state.offers.insert(offer_id.clone(), HeldOffer { reservation, expires_at: Some(expires_at) });
        let waits = matches!(contact.phase, Phase::Waiting { .. })
            && contact.visit.as_ref().is_some_and(|it| it.number == visit);
        let owner_id = contact.visit.as_ref().and_then(|it| it.owner.as_ref()).map(|it| &it.agent_id);
        // Routing has given up the agent that asked for the case, and no colleague wants it.
        if let Some(thread_id) = contact.thread_id()
            && waits
            && owner_id != Some(&agent_id)
            && self.is_unaccepted_request(&contact)
        {
            self.fail_offer(&contact, &offer_id, &agent_id, OfferFailure::ContactGone);
            self.withdraw_case_work(thread_id);
        } else if waits && self.now < expires_at {
            let leg_id = leg_of(&offer_id);
            self.record_contact(
                &contact.company_id,
                vec![ContactFact::OfferAlerting { contact_id, offer_id, agent_id, leg_id }],
            );
        } else {
            let reason = if waits { OfferFailure::ReservationRefused } else { OfferFailure::ContactGone };
            self.fail_offer(&contact, &offer_id, &agent_id, reason);
        }
        Ok(())
    }

    /// Routing withdraws an offer, and releases the reservation itself. An accepted offer stays.
    pub fn cancel_offer(&mut self, contact_id: &ContactId, offer_id: &OfferId) {
        if self.state.offers.get(offer_id).is_some_and(|held| held.expires_at.is_none()) {
            return;
        }
        if let Ok(contact) = self.held(contact_id) {
            let offer = contact.offers.iter().find(|it| it.offer_id == *offer_id);
            self.record_contact(
                &contact.company_id,
                offer.iter().map(|it| withdrawn(&contact, it, Party::System)).collect(),
            );
        }
        self.end_offer(offer_id, None);
    }

    /// An agent accepts an offer. Returns the reservation that agent-state must now accept, or `None` if the agent has the contact
    /// already. [`Decision::acceptance_decided`] takes the answer.
    ///
    /// # Errors
    /// Unless the contact is offered to the agent.
    pub fn take(
        &mut self,
        agent_id: &AgentId,
        contact_id: &ContactId,
    ) -> Result<Option<Reservation>, Rejection> {
        let contact = self.held(contact_id)?;
        if contact.agent_id() == Some(agent_id) {
            return Ok(None);
        }
        let offer_id = self.unanswered_offer(&contact, agent_id)?;
        let held = self.state.offers.get_mut(&offer_id).ok_or(Rejection::NotTheirs)?;
        held.expires_at = None;
        let reservation = held.reservation.clone();
        let answered = ContactFact::LegAnswered {
            contact_id: contact_id.clone(),
            leg_id: leg_of(&offer_id),
            party: Party::Agent,
            agent_id: Some(agent_id.clone()),
            dialog: None,
        };
        self.record_contact(&contact.company_id, vec![answered]);
        Ok(Some(reservation))
    }

    /// Connects the agent whose reservation agent-state has accepted.
    ///
    /// # Errors
    /// When agent-state refused, or the offer ended meanwhile.
    pub fn acceptance_decided(&mut self, reservation: &Reservation, granted: bool) -> Result<(), Rejection> {
        let Reservation { offer_id, agent_id, contact_id, .. } = reservation;
        // Whatever ended the offer has released its reservation.
        let contact =
            self.held(contact_id).ok().filter(|it| it.offers.iter().any(|it| it.offer_id == *offer_id));
        let contact = contact.ok_or(Rejection::TooLate)?;
        let (true, Phase::Waiting { since }, Some(visit)) = (granted, &contact.phase, &contact.visit) else {
            self.fail_offer(&contact, offer_id, agent_id, OfferFailure::ReservationRefused);
            return Err(Rejection::TooLate);
        };
        // The grant has released the other agents' reservations.
        let others: Vec<&OpenOffer> = contact.offers.iter().filter(|it| it.offer_id != *offer_id).collect();
        let mut facts: Vec<ContactFact> =
            others.iter().map(|it| withdrawn(&contact, it, Party::System)).collect();
        facts.push(ContactFact::ContactConnected {
            contact_id: contact_id.clone(),
            company_id: contact.company_id.clone(),
            queue_id: visit.queue_id.clone(),
            visit: visit.number,
            offer_id: offer_id.clone(),
            agent_id: agent_id.clone(),
            leg_id: leg_of(offer_id),
            waited_ms: self.now.since(*since),
        });
        self.record_contact(&contact.company_id, facts);
        others.iter().for_each(|it| self.end_offer(&it.offer_id, None));
        Ok(())
    }

    /// An agent declines an offer.
    ///
    /// # Errors
    /// Unless the contact is offered to the agent.
    pub fn decline(&mut self, agent_id: &AgentId, contact_id: &ContactId) -> Result<(), Rejection> {
        let contact = self.held(contact_id)?;
        let offer_id = self.unanswered_offer(&contact, agent_id)?;
        self.end_offer(&offer_id, Some(ReleaseOutcome::Declined));
        let (contact_id, agent_id) = (contact_id.clone(), agent_id.clone());
        let declined =
            ContactFact::OfferDeclined { contact_id, offer_id, agent_id, sip_status: DECLINE_STATUS };
        self.record_contact(&contact.company_id, vec![declined]);
        if let Some(thread_id) = contact.thread_id().filter(|_| self.is_unaccepted_request(&contact)) {
            self.withdraw_case_work(thread_id);
        }
        Ok(())
    }

    /// Records that an active contact could not go on since its earlier owner was lost. The fact is dated then, because the
    /// conversation ends at that time if its reservation is gone.
    pub fn interrupt_conversation(&mut self, contact_id: &ContactId, lost_at: Timestamp) {
        let Ok(contact) = self.held(contact_id) else { return };
        let since = lost_at.max(contact.last_at);
        if matches!(contact.phase, Phase::Active { .. }) && since < self.now {
            let fact = ContactFact::ConversationInterrupted {
                contact_id: contact_id.clone(),
                offer_id: None,
                since,
            };
            self.record_contact_at(&contact.company_id, since, vec![fact]);
        }
    }

    /// Agent-state has confirmed the reservation of an interrupted contact, so its agent goes on.
    pub fn resume_conversation(&mut self, Reservation { contact_id, offer_id, .. }: &Reservation) {
        let Ok(contact) = self.held(contact_id) else { return };
        if matches!(&contact.phase, Phase::Active { offer_id: active, .. } if active == offer_id) {
            let fact = ContactFact::ConversationResumed { contact_id: contact_id.clone(), offer_id: None };
            self.record_contact(&contact.company_id, vec![fact]);
        }
    }

    /// Agent-state ended the reservation of an active contact at `at`, so the contact returns to its queue. It waits for the same
    /// agent if the cause was a takeover, and for any agent if the agent's session ended. An offer leaves the desk.
    pub fn reservation_lost(
        &mut self,
        contact_id: &ContactId,
        offer_id: &OfferId,
        outcome: ReleaseOutcome,
        at: Timestamp,
    ) {
        let Ok(contact) = self.held(contact_id) else { return };
        match &contact.phase {
            Phase::Active { offer_id: active, agent_id, .. } if active == offer_id => {
                let previous = Owner { agent_id: agent_id.clone(), until: self.now + PREVIOUS_AGENT_WAIT };
                let owner = (outcome == ReleaseOutcome::MediaLost).then_some(previous);
                self.requeue(&contact, at.max(contact.last_at).min(self.now), None, owner);
            }
            // The session ended just after agent-state had accepted, and its answer is still on the way.
            _ if outcome != ReleaseOutcome::Rescinded && self.is_accepted(offer_id) => {
                if let Some(offer) = contact.offers.iter().find(|it| it.offer_id == *offer_id) {
                    self.fail_offer(&contact, offer_id, &offer.agent_id, OfferFailure::ReservationRefused);
                }
            }
            // Routing cancels the offer only once, and an owner of routing that did not log it never does. Left on the desk, it would
            // take the agent's click from the next offer.
            _ => self.cancel_offer(contact_id, offer_id),
        }
    }

    pub(super) fn expire_offer(&mut self, contact: &LiveContact, offer: &OpenOffer) {
        self.end_offer(&offer.offer_id, Some(ReleaseOutcome::Unanswered));
        let unanswered = ContactFact::OfferUnanswered {
            contact_id: contact.contact_id.clone(),
            offer_id: offer.offer_id.clone(),
            agent_id: offer.agent_id.clone(),
            rang_ms: self.now.since(offer.since),
        };
        self.record_contact(&contact.company_id, vec![unanswered]);
    }

    pub(super) fn fail_offer(
        &mut self,
        contact: &LiveContact,
        offer_id: &OfferId,
        agent_id: &AgentId,
        reason: OfferFailure,
    ) {
        self.end_offer(offer_id, Some(ReleaseOutcome::Failed));
        let (contact_id, offer_id, agent_id) =
            (contact.contact_id.clone(), offer_id.clone(), agent_id.clone());
        self.record_contact(
            &contact.company_id,
            vec![ContactFact::OfferFailed { contact_id, offer_id, agent_id, reason }],
        );
    }

    pub(super) fn withdraw_offers(&mut self, contact: &LiveContact, by: Party, outcome: ReleaseOutcome) {
        contact.offers.iter().for_each(|it| self.end_offer(&it.offer_id, Some(outcome)));
        self.record_contact(
            &contact.company_id,
            contact.offers.iter().map(|it| withdrawn(contact, it, by)).collect(),
        );
    }

    /// Forgets an offer, and releases its reservation if an outcome is given.
    pub(super) fn end_offer(&mut self, offer_id: &OfferId, outcome: Option<ReleaseOutcome>) {
        if let (Some(held), Some(outcome)) = (self.state.offers.remove(offer_id), outcome) {
            self.outputs.effects.push(Effect::Release(held.reservation, outcome));
        }
        self.state.ended_offers.insert(offer_id.clone());
        if self.state.ended_offers.len() > ENDED_OFFER_COUNT_MAX {
            self.state.ended_offers.pop_first();
        }
    }

    /// Whether agent-state is deciding about an agent's acceptance of the contact.
    pub(super) fn is_being_accepted(&self, contact: &LiveContact) -> bool {
        contact.offers.iter().any(|it| self.is_accepted(&it.offer_id))
    }

    fn is_accepted(&self, offer_id: &OfferId) -> bool {
        self.state.offers.get(offer_id).is_some_and(|held| held.expires_at.is_none())
    }

    fn unanswered_offer(&self, contact: &LiveContact, agent_id: &AgentId) -> Result<OfferId, Rejection> {
        let offer =
            contact.offers.iter().find(|it| it.agent_id == *agent_id && !self.is_accepted(&it.offer_id));
        offer.map(|it| it.offer_id.clone()).ok_or(Rejection::NotTheirs)
    }
}

fn withdrawn(contact: &LiveContact, offer: &OpenOffer, by: Party) -> ContactFact {
    let (offer_id, agent_id) = (offer.offer_id.clone(), offer.agent_id.clone());
    ContactFact::OfferWithdrawn { contact_id: contact.contact_id.clone(), offer_id, agent_id, by }
}

/// An offer has one leg, which has the offer's name.
fn leg_of(offer_id: &OfferId) -> LegId {
    LegId::from_name(name_of(offer_id.as_str())).expect("the name of one id is valid in another")
}
