//! The agents' phones that ring for one contact at the same time.

use crate::offer_leg::{LegState, OfferLeg};
use trunkline_model::vocabulary::{OfferId, RINGS_MAX};

/// The legs of the live offers, in the order of the offers. Each leg ends by itself. When agent-state accepts the
/// answer of one, all others end.
#[derive(Debug, Default)]
pub(super) struct RingGroup(Vec<OfferLeg>);

impl RingGroup {
    pub fn leg(&mut self, offer_id: &OfferId) -> Option<&mut OfferLeg> {
        self.0.iter_mut().find(|leg| leg.offer.offer_id == *offer_id)
    }

    pub fn legs(&self) -> impl Iterator<Item = &OfferLeg> {
        self.0.iter()
    }

    pub fn has(&self, offer_id: &OfferId) -> bool {
        self.0.iter().any(|leg| leg.offer.offer_id == *offer_id)
    }

    /// Whether an agent has answered, and agent-state has not decided yet.
    pub fn answered(&self) -> bool {
        self.0.iter().any(|leg| leg.state == LegState::Accepting)
    }

    /// Whether as many phones ring as may ring at once.
    pub fn full(&self) -> bool {
        self.0.len() >= RINGS_MAX as usize
    }

    pub fn add(&mut self, leg: OfferLeg) {
        self.0.push(leg);
    }

    /// Takes a leg out if `fits` returns true for it.
    pub fn take(&mut self, offer_id: &OfferId, fits: impl Fn(&OfferLeg) -> bool) -> Option<OfferLeg> {
        let place = self.0.iter().position(|leg| leg.offer.offer_id == *offer_id && fits(leg))?;
        Some(self.0.remove(place))
    }

    pub fn take_all(&mut self) -> Vec<OfferLeg> {
        std::mem::take(&mut self.0)
    }
}
