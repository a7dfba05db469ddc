//! Which closed leads get further attempts. The count before it and the recycling itself share this.

use std::collections::BTreeMap;

use trunkline_model::facts::campaigns::{AttemptOutcome, CloseReason};
use trunkline_model::vocabulary::Millis;

use crate::lead::LeadEvent;
use crate::verdict::close_reason;
use crate::{CampaignAt, Index, LeadRecord, LeadState, Rejection};

const REST_DAY_COUNT_MAX: u32 = 366;
const ATTEMPT_COUNT_MAX: u32 = 20;
const RESULT_COUNT_MAX: usize = 200;

/// The last result of a closed lead.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub enum LeadResult {
    Outcome(AttemptOutcome),
    /// Of a conversation.
    WrapUpCode(String),
}

#[derive(Debug, Clone)]
pub struct Recycling {
    pub results: Vec<LeadResult>,
    pub rest_day_count: u32,
    pub attempt_count: u32,
}

impl Recycling {
    /// # Errors
    /// When a figure is out of its range, or a result is never recycled.
    pub fn check(&self, CampaignAt { campaign, .. }: CampaignAt<'_>) -> Result<(), Rejection> {
        let mut never = campaign.success_codes.iter().chain(&campaign.do_not_call_codes);
        let cause = if self.rest_day_count > REST_DAY_COUNT_MAX {
            format!("rest_day_count: expected 0 to {REST_DAY_COUNT_MAX}")
        } else if !(1..=ATTEMPT_COUNT_MAX).contains(&self.attempt_count) {
            format!("attempt_count: expected 1 to {ATTEMPT_COUNT_MAX}")
        } else if self.results.len() > RESULT_COUNT_MAX {
            format!("expected at most {RESULT_COUNT_MAX} outcomes and wrap-up codes")
        } else if self.results.contains(&LeadResult::Outcome(AttemptOutcome::Connected)) {
            "outcomes: conversations are chosen by their wrap-up codes".to_owned()
        } else if let Some(code) =
            never.find(|it| self.results.contains(&LeadResult::WrapUpCode((*it).clone())))
        {
            format!("wrap_up_codes: `{code}` is a success or an opt-out, and is never recycled")
        } else {
            return Ok(());
        };
        Err(Rejection::BadRecycling(cause))
    }

    /// Why a lead with a chosen result is left out.
    fn obstacle(
        &self,
        index: Index<'_>,
        subject: CampaignAt<'_>,
        lead: &LeadRecord,
        state: &LeadState,
    ) -> Option<&'static str> {
        let tried_at = state.last_tried_at.unwrap_or(lead.added_at);
        if self.rest_day_count > 0
            && subject.at.since(tried_at) < Millis::from_secs(i64::from(self.rest_day_count) * 86_400)
        {
            return Some("tried_recently");
        }
        let others: Vec<LeadRecord> =
            lead.digests().flat_map(|it| index.holders(it)).filter(|it| it.lead_id != lead.lead_id).collect();
        let same_campaign = |other: &LeadRecord| other.campaign_id == lead.campaign_id;
        // The client knew of an earlier success in another campaign when it listed the person.
        if others
            .iter()
            .any(|it| it.succeeded_at(subject).is_some_and(|at| same_campaign(it) || at >= lead.added_at))
        {
            return Some("success_elsewhere");
        }
        let mut newer = others.iter().filter(|it| {
            same_campaign(it) && it.person_digest == lead.person_digest && it.added_at > tried_at
        });
        if newer.any(|it| it.state().closed != Some(CloseReason::Withdrawn)) {
            return Some("listed_again");
        }
        let mut recycled = lead.clone();
        recycled.events.push((subject.at, LeadEvent::Recycled { attempt_count: self.attempt_count }));
        close_reason(index, subject, &recycled).map(CloseReason::as_str)
    }
}

/// Each lead is open, barred or has a result. Each one with a chosen result is skipped or recycled.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct RecyclingCounts {
    pub open_count: u64,
    pub barred: BTreeMap<&'static str, u64>,
    pub results: BTreeMap<LeadResult, u64>,
    pub skipped: BTreeMap<&'static str, u64>,
    pub recycled_count: u64,
}

impl RecyclingCounts {
    /// Counts a lead. Returns whether it is to be recycled.
    pub fn add(
        &mut self,
        index: Index<'_>,
        subject: CampaignAt<'_>,
        recycling: &Recycling,
        lead: &LeadRecord,
    ) -> bool {
        let state = lead.state();
        match state.closed.filter(|_| !state.calling).map(|reason| result_of(subject, lead, &state, reason)) {
            None => self.open_count += 1,
            Some(Err(reason)) => *self.barred.entry(reason).or_default() += 1,
            Some(Ok(result)) => {
                let chosen = recycling.results.contains(&result);
                *self.results.entry(result).or_default() += 1;
                match chosen.then(|| recycling.obstacle(index, subject, lead, &state)) {
                    None => {}
                    Some(Some(reason)) => *self.skipped.entry(reason).or_default() += 1,
                    Some(None) => {
                        self.recycled_count += 1;
                        return true;
                    }
                }
            }
        }
        false
    }
}

/// The result of a closed lead, or why it is never recycled.
fn result_of(
    subject: CampaignAt<'_>,
    lead: &LeadRecord,
    state: &LeadState,
    closed: CloseReason,
) -> Result<LeadResult, &'static str> {
    let campaign = subject.campaign;
    match (closed, state.last_outcome) {
        _ if lead.succeeded_at(subject).is_some() => Err("success"),
        _ if state.withdrawn => Err(CloseReason::Withdrawn.as_str()),
        _ if lead.erased => Err(CloseReason::Erased.as_str()),
        _ if state.codes.iter().any(|it| campaign.do_not_call_codes.contains(it)) => {
            Err(CloseReason::Suppressed.as_str())
        }
        (CloseReason::OutOfAttempts, _)
            if state.last_met_wrong_person() && state.linked_contact_id.is_none() =>
        {
            Ok(LeadResult::Outcome(AttemptOutcome::WrongNumber))
        }
        (CloseReason::Result, _) | (CloseReason::OutOfAttempts, Some(AttemptOutcome::Connected)) => {
            let unknown = state.last_uncoded || campaign.success_codes.is_empty();
            if unknown {
                Err("possible_success")
            } else {
                Ok(LeadResult::WrapUpCode(state.last_code.clone()))
            }
        }
        (CloseReason::OutOfAttempts, Some(outcome)) => Ok(LeadResult::Outcome(outcome)),
        _ => Err(closed.as_str()),
    }
}
