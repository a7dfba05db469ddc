//! The attempts of campaigns, as prices per attempt, lead and result count them.

use crate::work::{Piece, Work, delivery, item_id};
use trunkline_model::facts::campaigns::{AttemptOutcome, CampaignFact};
use trunkline_model::facts::{Measure, Recorded};
use trunkline_model::vocabulary::{AttemptId, ItemId};

/// What a price needs to know of an attempt. The dialler decides the flags, because it has the lead's history.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct CountedAttempt {
    pub first_attempt: bool,
    /// Whether it is the first that reached the lead's person.
    pub first_reached: bool,
    /// Whether the lead has this wrap-up code for the first time.
    pub first_result: bool,
}

impl CountedAttempt {
    pub(crate) fn counts_for(self, measure: Measure) -> bool {
        match measure {
            Measure::Attempts => true,
            Measure::Leads => self.first_attempt,
            Measure::Reached => self.first_reached,
            Measure::LeadResults => self.first_result,
            _ => false,
        }
    }
}

pub(super) fn item_of(attempt_id: &AttemptId) -> Option<ItemId> {
    item_id('a', attempt_id.as_str())
}

/// The attempt that a fact settles, or the late failure of its notice, as work without duration. `None` for the operator's own
/// failures, abandoned calls and undelivered notices, which are free.
pub fn attempt_work(event: &Recorded<CampaignFact>) -> Option<Work> {
    use AttemptOutcome::{Abandoned, Blocked, Failed, NotPlaced, Sent, Undelivered, Unknown};
    let CampaignFact::AttemptSettled {
        attempt_id,
        company_id,
        queue_id,
        contact_id,
        outcome,
        wrap_up_code,
        first_attempt,
        first_reached,
        first_result,
        ..
    } = &event.fact
    else {
        return delivery::of_notice(event);
    };
    if matches!(outcome, Abandoned | Blocked | Failed | NotPlaced | Undelivered | Unknown) {
        return None;
    }
    let attempt = CountedAttempt {
        first_attempt: *first_attempt,
        first_reached: *first_reached,
        first_result: *first_result,
    };
    let item_id = item_of(attempt_id)?;
    Some(Work {
        contact_id: (*outcome != Sent).then(|| contact_id.clone()),
        wrap_up_code: wrap_up_code.clone(),
        ..Work::of_piece(item_id, company_id, queue_id, Piece::Attempt(attempt), &event.meta)
    })
}
