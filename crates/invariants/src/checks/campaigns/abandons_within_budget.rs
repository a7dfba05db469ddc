//! A campaign abandons no more of a day's answered calls than its limit allows, however the leads answer.
//!
//! Otherwise the operator breaks the law. A failure of an agent's phone, of agent-state or of a media node can abandon a call that
//! had an agent. No pacing prevents that, so this recount leaves such calls out; the dialler's budget and the reports count them.

use std::collections::BTreeMap;

use trunkline_model::facts::campaigns::{AttemptOutcome, CampaignFact, DialMode};
use trunkline_model::facts::{AbandonCause, AgentFact, ContactFact, ReleaseOutcome};
use trunkline_model::vocabulary::{CampaignId, ContactId, Timestamp};

use crate::checks::{Invariant, Violation};
use crate::history::History;

pub const INVARIANT: Invariant = Invariant {
    name: "abandons_within_budget",
    promise: "abandoned calls stay within the campaign's limit",
    check,
};

/// A campaign and the date of a budget.
type Day<'a> = (&'a CampaignId, &'a str);

#[derive(Default)]
struct Budget {
    limit_basis_points: u32,
    settled_abandoned: u64,
    connected: u64,
    abandoned: u64,
}

fn exceeds(abandoned: u64, connected: u64, limit_basis_points: u32) -> bool {
    abandoned * 10_000 > u64::from(limit_basis_points) * (abandoned + connected)
}

/// A permit whose call, if abandoned, would exceed the limit; a permit that forgets abandoned calls; a day above its limit.
pub fn check(history: &History) -> Vec<Violation> {
    let mut found = Vec::new();
    let mut budgets: BTreeMap<Day, Budget> = BTreeMap::new();
    let mut calls: BTreeMap<&ContactId, (Day, Timestamp)> = BTreeMap::new();
    for seen in history.campaign_facts() {
        match seen.fact {
            CampaignFact::AttemptPermitted {
                attempt_id,
                campaign_id,
                contact_id,
                mode: DialMode::Progressive | DialMode::Predictive,
                evidence,
                ..
            } => {
                let day = (campaign_id, evidence.period.as_str());
                calls.insert(contact_id, (day, seen.meta.occurred_at));
                let budget = budgets.entry(day).or_default();
                budget.limit_basis_points = budget.limit_basis_points.max(evidence.limit_basis_points);
                let at_worst = evidence.abandoned_count + evidence.uncovered_count;
                let message = if evidence.abandoned_count < budget.settled_abandoned {
                    format!(
                        "counts {} of {} abandoned calls",
                        evidence.abandoned_count, budget.settled_abandoned
                    )
                } else if evidence.uncovered_count > 0
                    && exceeds(at_worst, evidence.connected_count, evidence.limit_basis_points)
                {
                    format!("risks {at_worst} abandoned calls against {} connected", evidence.connected_count)
                } else {
                    continue;
                };
                found.push(Violation::at(INVARIANT.name, seen.place, attempt_id, message));
            }
            CampaignFact::AttemptSettled { contact_id, outcome: AttemptOutcome::Abandoned, .. } => {
                if let Some((day, _)) = calls.get(contact_id) {
                    budgets.entry(*day).or_default().settled_abandoned += 1;
                }
            }
            _ => {}
        }
    }
    let lost_stand_bys: Vec<(&CampaignId, Timestamp)> = (history.agent_facts())
        .filter_map(|seen| match seen.fact {
            AgentFact::StandByEnded {
                outcome: ReleaseOutcome::Completed | ReleaseOutcome::CallerGone,
                ..
            } => None,
            // The stand-by was lost on its way into a conversation.
            AgentFact::ReservationReleased { contact_id, outcome: ReleaseOutcome::CallerGone, .. } => {
                calls.get(contact_id).map(|(day, _)| (day.0, seen.meta.occurred_at))
            }
            AgentFact::StandByEnded { campaign_id, .. } => Some((campaign_id, seen.meta.occurred_at)),
            _ => None,
        })
        .collect();
    for seen in history.contact_facts() {
        let Some(&(day, permitted_at)) = calls.get(seen.fact.contact_id()) else { continue };
        let budget = budgets.entry(day).or_default();
        match seen.fact {
            ContactFact::ContactConnected { visit: 1, .. } => budget.connected += 1,
            ContactFact::AttemptAbandoned { cause: AbandonCause::NoAgent | AbandonCause::HungUp, .. } => {
                let meanwhile = permitted_at..=seen.meta.occurred_at;
                budget.abandoned +=
                    u64::from(!lost_stand_bys.iter().any(|(of, at)| *of == day.0 && meanwhile.contains(at)));
            }
            _ => {}
        }
    }
    for ((campaign_id, period), Budget { limit_basis_points, connected, abandoned, .. }) in budgets {
        if exceeds(abandoned, connected, limit_basis_points) {
            let message = format!(
                "{abandoned} abandoned and {connected} connected calls on {period}; the limit is {limit_basis_points} in 10,000"
            );
            found.push(Violation::of(INVARIANT.name, campaign_id, message));
        }
    }
    found
}
