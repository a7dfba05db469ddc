//! The agent's side of one offer, and the contact's memory of earlier offers.

use std::collections::VecDeque;

use crate::input::Offer;
use crate::output::{LegRef, Output};
use trunkline_model::facts::ReleaseOutcome;
use trunkline_model::vocabulary::{OfferId, Timestamp};

/// How many ended offers a contact remembers, so that it recognises retries and late grants. This covers several
/// rounds of as many phones as may ring at once.
pub(super) const PAST_OFFER_COUNT_MAX: usize = 256;

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct OfferLeg {
    pub offer: Offer,
    pub state: LegState,
}

/// How far the call to the agent's phone has come.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum LegState {
    /// The INVITE is sent. The phone has not answered anything yet.
    Inviting,
    Alerting {
        since: Timestamp,
    },
    /// The agent answered, and agent-state has not decided yet.
    Accepting,
}

impl OfferLeg {
    pub fn hang_up(&self) -> Output {
        Output::hang_up(LegRef::Agent(self.offer.offer_id.clone()))
    }

    pub fn release(&self, outcome: ReleaseOutcome) -> Output {
        release(&self.offer, outcome)
    }
}

pub(super) fn release(offer: &Offer, outcome: ReleaseOutcome) -> Output {
    Output::Release {
        offer_id: offer.offer_id.clone(),
        agent_id: offer.agent_id.clone(),
        token: offer.token,
        outcome,
    }
}

/// Offers that have ended, oldest first.
#[derive(Debug, Default)]
pub(super) struct PastOffers(VecDeque<EndedOffer>);

#[derive(Debug)]
struct EndedOffer {
    offer_id: OfferId,
    /// Ends the reservation if agent-state's grant comes after the offer's end. `None` when there is no reservation
    /// to end.
    release: Option<Output>,
}

impl PastOffers {
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub fn knows(&self, offer_id: &OfferId) -> bool {
        self.0.iter().any(|past| past.offer_id == *offer_id)
    }

    pub fn push(&mut self, offer_id: OfferId, release: Option<Output>) {
        if self.knows(&offer_id) {
            return;
        }
        if self.0.len() == PAST_OFFER_COUNT_MAX {
            self.0.pop_front();
        }
        self.0.push_back(EndedOffer { offer_id, release });
    }

    /// Releases a reservation that agent-state accepted after the offer's end. Otherwise the agent would stay
    /// reserved.
    pub fn late_grant(&self, offer_id: &OfferId) -> Option<Output> {
        self.0.iter().find(|past| past.offer_id == *offer_id).and_then(|past| past.release.clone())
    }
}
