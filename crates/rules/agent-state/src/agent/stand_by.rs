//! Stand-by: a reservation for a campaign and a media node, before there is a contact.
//!
//! It is an offered reservation whose contact is a placeholder, so deadlines and the loss of the node end it as they
//! end any offer. Only its facts differ.

use super::{Agent, DecisionContext, Reservation, Slot};
use crate::reply::Rejection;
use trunkline_model::facts::{AgentFact, ReleaseOutcome};
use trunkline_model::vocabulary::{CampaignId, ContactId, OfferId, Timestamp};

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StandBy {
    pub campaign_id: CampaignId,
    pub since: Timestamp,
    /// Whether the media node was told to let the agent go.
    pub recalled: bool,
}

impl Reservation {
    /// The fact that begins a stand-by; `None` for an offer.
    pub(super) fn stood_by(&self) -> Option<AgentFact> {
        Some(AgentFact::AgentStoodBy {
            campaign_id: self.stand_by.as_ref()?.campaign_id.clone(),
            agent_id: self.wish.agent_id.clone(),
            offer_id: self.wish.offer_id.clone(),
            company_id: self.wish.company_id.clone(),
            queue_id: self.wish.queue_id.clone(),
            token: self.token,
            node_id: self.wish.node_id.clone(),
            expires_at: self.wish.expires_at,
        })
    }

    /// The fact that ends a stand-by; `None` for an offer.
    pub(super) fn stand_by_ended(&self, at: Timestamp, outcome: ReleaseOutcome) -> Option<AgentFact> {
        let stand_by = self.stand_by.as_ref()?;
        Some(AgentFact::StandByEnded {
            agent_id: self.wish.agent_id.clone(),
            offer_id: self.wish.offer_id.clone(),
            campaign_id: stand_by.campaign_id.clone(),
            company_id: self.wish.company_id.clone(),
            queue_id: self.wish.queue_id.clone(),
            stood_ms: at.since(stand_by.since),
            outcome,
        })
    }
}

impl Agent {
    pub(super) fn stands_by(&self) -> bool {
        self.held().any(|it| it.stand_by.is_some())
    }

    /// Asks the media node to end the agent's stand-by, if it has one. Only the node knows whether a ringing call depends on it.
    pub(crate) fn recall(&mut self, moment: &mut DecisionContext<'_>) {
        for slot in &mut self.slots {
            if let Slot::Held(Reservation { wish, stand_by: Some(stand_by), .. }) = slot
                && !std::mem::replace(&mut stand_by.recalled, true)
            {
                let (agent_id, offer_id) = (wish.agent_id.clone(), wish.offer_id.clone());
                moment.tell(AgentFact::StandByRecalled { agent_id, offer_id });
            }
        }
    }

    /// Turns a stand-by into the accepted reservation of an answered call. The calling function has checked token, node and epoch.
    pub(crate) fn connect_stand_by(
        &mut self,
        offer_id: &OfferId,
        contact_id: ContactId,
        moment: &mut DecisionContext<'_>,
    ) -> Result<(), Rejection> {
        let held = self.held_under_mut(offer_id).ok_or(Rejection::NoSuchReservation)?;
        if held.unconfirmed_until.is_some() {
            return Err(Rejection::Unconfirmed);
        }
        match held.stand_by_ended(moment.at, ReleaseOutcome::Completed) {
            Some(ended) => {
                (held.stand_by, held.wish.contact_id) = (None, contact_id);
                moment.tell(ended);
                moment.tell(held.reserved());
            }
            None if held.wish.contact_id == contact_id => {}
            None => return Err(Rejection::AlreadyAccepted),
        }
        self.accept(offer_id, moment)
    }
}
