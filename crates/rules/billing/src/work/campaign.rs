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
    /// Whether no campaign made the call, as when the lead rang back. It is no attempt then.
    pub linked_call: bool,
}

impl CountedAttempt {
    pub(crate) fn counts_for(self, measure: Measure) -> bool {
        match measure {
            Measure::Attempts => !self.linked_call,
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
        return delivery::of_notice(event).or_else(|| of_linked_call(event));
    };
    if matches!(outcome, Abandoned | Blocked | Failed | NotPlaced | Undelivered | Unknown) {
        return None;
    }
    let attempt = CountedAttempt {
        first_attempt: *first_attempt,
        first_reached: *first_reached,
        first_result: *first_result,
        linked_call: false,
    };
    let item_id = item_of(attempt_id)?;
    Some(Work {
        contact_id: (*outcome != Sent).then(|| contact_id.clone()),
        wrap_up_code: wrap_up_code.clone(),
        ..Work::of_piece(item_id, company_id, queue_id, Piece::Attempt(attempt), &event.meta)
    })
}

/// A conversation outside of the campaign that has reached a lead first, or has given it a new wrap-up code.
fn of_linked_call(Recorded { meta, fact }: &Recorded<CampaignFact>) -> Option<Work> {
    let CampaignFact::LinkedCallSettled {
        contact_id,
        company_id,
        queue_id,
        wrap_up_code,
        first_reached,
        first_result,
        ..
    } = fact
    else {
        return None;
    };
    let (first_reached, first_result) = (*first_reached, *first_result);
    let piece = Piece::Attempt(CountedAttempt {
        first_attempt: false,
        first_reached,
        first_result,
        linked_call: true,
    });
    let item_id = item_id('a', contact_id.as_str()).filter(|_| first_reached || first_result)?;
    Some(Work {
        contact_id: Some(contact_id.clone()),
        wrap_up_code: wrap_up_code.clone(),
        ..Work::of_piece(item_id, company_id, queue_id, piece, meta)
    })
}
