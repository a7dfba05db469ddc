//! What campaigns add to a bill: their attempts, and the agents' stand-by.

use crate::work::{Piece, Work, item_id};
use trunkline_model::facts::campaigns::{AttemptOutcome, CampaignFact};
use trunkline_model::facts::{Activity, AgentFact, Measure, Meta, Recorded, WorkSpan};
use trunkline_model::vocabulary::{Channel, CompanyId, ItemId, Millis, QueueId};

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

/// The attempt that a fact settles, as work without duration. `None` for the operator's own failures and abandoned calls, which
/// are free.
pub fn attempt_work(event: &Recorded<CampaignFact>) -> Option<Work> {
    use AttemptOutcome::{Abandoned, Blocked, Failed, NotPlaced, Sent, Unknown};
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
        return None;
    };
    if matches!(outcome, Abandoned | Blocked | Failed | NotPlaced | Unknown) {
        return None;
    }
    let attempt = CountedAttempt {
        first_attempt: *first_attempt,
        first_reached: *first_reached,
        first_result: *first_result,
    };
    Some(Work {
        contact_id: (*outcome != Sent).then(|| contact_id.clone()),
        wrap_up_code: wrap_up_code.clone(),
        piece: Some(Piece::Attempt(attempt)),
        ..instant(item_id('a', attempt_id.as_str())?, company_id, queue_id, &event.meta)
    })
}

/// The stand-by that a fact ends. It has a queue and no contact.
pub(super) fn stand_by_work(event: &Recorded<AgentFact>) -> Option<Work> {
    let AgentFact::StandByEnded { agent_id, offer_id, company_id, queue_id, stood_ms, .. } = &event.fact
    else {
        return None;
    };
    let (began_at, ended_at) = (event.meta.occurred_at - *stood_ms, event.meta.occurred_at);
    let work = Work {
        agent_id: Some(agent_id.clone()),
        measured: Ok(*stood_ms),
        spans: vec![(began_at, ended_at)],
        activities: vec![WorkSpan::new(Activity::StandBy, began_at, ended_at)],
        began_at,
        ..instant(item_id('b', offer_id.as_str())?, company_id, queue_id, &event.meta)
    };
    (began_at < ended_at).then_some(work)
}

fn instant(item_id: ItemId, company_id: &CompanyId, queue_id: &QueueId, meta: &Meta) -> Work {
    Work {
        item_id,
        unit: None,
        company_id: Some(company_id.clone()),
        agent_id: None,
        contact_id: None,
        session_id: None,
        measured: Ok(Millis::ZERO),
        spans: Vec::new(),
        activities: Vec::new(),
        queue_id: Some(queue_id.clone()),
        wrap_up_code: String::new(),
        channel: Channel::Voice,
        piece: None,
        began_at: meta.occurred_at,
        ended_at: meta.occurred_at,
        causes: vec![meta.event_id.clone()],
        traceparent: meta.traceparent.clone(),
    }
}
