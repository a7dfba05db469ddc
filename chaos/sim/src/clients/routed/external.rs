//! Phones outside the cluster: those of callers who are called back, and those of numbers to which callers are sent.

use trunkline_media_rules::{CallSignal, Input};
use trunkline_model::facts::CallFailure;
use trunkline_model::vocabulary::{LegId, Millis, OfferId, Timestamp};

use super::calls::Call;
use crate::directory::RINGS_FOR;
use crate::rng::Rng;

/// An agent who hears a caller's phone ring.
#[derive(Debug)]
pub(super) struct WaitingAgent {
    offer_id: OfferId,
    until: Timestamp,
}

impl Call {
    /// Dials a callback, for which an agent may be waiting. A caller who is reached has limited patience, and may ask for another
    /// callback.
    pub(super) fn call_back(
        &mut self,
        now: Timestamp,
        leg_id: &LegId,
        agent: Option<OfferId>,
        rng: &mut Rng,
    ) {
        self.kept = agent.map(|offer_id| WaitingAgent { offer_id, until: now + RINGS_FOR });
        if let Some(reached_at) = self.dial(now, leg_id, rng) {
            if rng.per_mille(150) {
                self.presses(reached_at, rng);
            }
            self.plan(reached_at + Millis(rng.between(1_000, 6_000)), Input::CallerBye);
        }
    }

    /// Dials an external number for the caller. The external party may answer, and hangs up after a while.
    pub(super) fn call_outside(&mut self, now: Timestamp, leg_id: &LegId, rng: &mut Rng) {
        if let Some(answered_at) = self.dial(now, leg_id, rng) {
            let (leg_id, signal) = (leg_id.clone(), CallSignal::HungUp);
            let ends_at = answered_at + Millis(rng.between(200, 2_500));
            self.plan(ends_at, Input::Called { leg_id, signal });
        }
    }

    /// An external number answers, is busy, refuses, cannot be reached, or keeps ringing. Returns when it answers.
    fn dial(&mut self, now: Timestamp, leg_id: &LegId, rng: &mut Rng) -> Option<Timestamp> {
        let at = now + Millis(rng.between(50, 1_200));
        let signal = match rng.index(100) {
            0..50 => CallSignal::Answered,
            50..70 => CallSignal::Failed(CallFailure::Busy),
            70..78 => CallSignal::Failed(CallFailure::Refused),
            78..86 => CallSignal::Failed(CallFailure::Unreachable),
            _ => return None,
        };
        self.plan(at, Input::Called { leg_id: leg_id.clone(), signal });
        (signal == CallSignal::Answered).then_some(at)
    }

    /// Ends a call to an external number in any state; it produces no more inputs.
    pub(super) fn hang_up(&mut self, called: &LegId) {
        self.plans.retain(|(_, input)| !matches!(input, Input::Called { leg_id, .. } if leg_id == called));
    }

    /// The caller is no longer on the line, and produces no more inputs there.
    pub(super) fn part_caller(&mut self) {
        self.plans.retain(|(_, input)| {
            !matches!(
                input,
                Input::CallerBye | Input::CallerAcked | Input::Key(_) | Input::PromptFinished { .. }
            )
        });
    }

    /// The waiting agent is connected to the caller, or is released.
    pub(super) fn lets_go(&mut self, offer_id: &OfferId) {
        self.kept = self.kept.take().filter(|it| it.offer_id != *offer_id);
    }

    /// The offer of an agent who still waits although the ringing has timed out or the contact is `over`.
    pub(super) fn keeps_in_vain(&self, now: Timestamp, over: bool) -> Option<&OfferId> {
        self.kept.as_ref().filter(|it| over || it.until < now).map(|it| &it.offer_id)
    }
}
