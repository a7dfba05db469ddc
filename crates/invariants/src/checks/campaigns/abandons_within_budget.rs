//! A campaign abandons no more of a day's answered calls than its limit allows, however the leads answer.
//!
//! Otherwise the operator breaks the law. A failure of an agent's phone, of agent-state or of a media node can abandon a call that
//! had an agent. No pacing prevents that, so this recount leaves such calls out; the dialler's budget and the reports count them.

use std::collections::{BTreeMap, BTreeSet};
use std::io;

use trunkline_model::facts::campaigns::{AttemptOutcome, CampaignFact, DialMode, PermitEvidence};
use trunkline_model::facts::{AbandonCause, AgentFact, ContactFact, ReleaseOutcome};
use trunkline_model::vocabulary::{CampaignId, ContactId, Timestamp};
use trunkline_spill::Partitioner;

use crate::checks::{Invariant, Violation};
use crate::history::LocatedFact;
use crate::verifier::contacts::ContactPart;
use crate::verifier::{Check, Context, Summary};

pub const INVARIANT: Invariant = Invariant {
    name: "abandons_within_budget",
    promise: "abandoned calls stay within the campaign's limit",
    start: Budgets::start,
};

/// A campaign and the date of a budget.
type Day = (CampaignId, String);

struct Budgets {
    budgets: BTreeMap<Day, Budget>,
    unsettled: BTreeMap<ContactId, Day>,
    /// By campaign.
    rows: Partitioner<(CampaignId, Row)>,
}

enum Row {
    LostStandBy(Timestamp),
    Abandoned { period: String, permitted_at: Timestamp, at: Timestamp },
}

trunkline_model::saved_choices! {
    Row { LostStandBy(it), Abandoned { period, permitted_at, at } }
}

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

/// The contact, the day and the evidence of a permit that has a budget.
fn paced(fact: &CampaignFact) -> Option<(&ContactId, Day, &PermitEvidence)> {
    match fact {
        CampaignFact::AttemptPermitted {
            campaign_id,
            contact_id,
            mode: DialMode::Progressive | DialMode::Predictive,
            evidence,
            ..
        } => Some((contact_id, (campaign_id.clone(), evidence.period.clone()), evidence)),
        _ => None,
    }
}

impl Budgets {
    fn start(context: &Context) -> Box<dyn Check + '_> {
        let rows = Partitioner::new(&context.scratch, "abandoned calls");
        Box::new(Self { budgets: BTreeMap::new(), unsettled: BTreeMap::new(), rows })
    }

    fn push(&mut self, campaign_id: &CampaignId, row: Row) {
        self.rows.push(campaign_id.as_str(), &(campaign_id.clone(), row));
    }
}

impl Check for Budgets {
    fn agent_fact(&mut self, seen: LocatedFact<'_, AgentFact>, _: &mut Vec<Violation>) {
        if let AgentFact::StandByEnded { campaign_id, outcome, .. } = seen.fact
            && !matches!(outcome, ReleaseOutcome::Completed | ReleaseOutcome::CallerGone)
        {
            self.push(campaign_id, Row::LostStandBy(seen.meta.occurred_at));
        }
    }

    /// A permit whose call, if abandoned, would exceed the limit; a permit that forgets abandoned calls.
    fn campaign_fact(&mut self, seen: LocatedFact<'_, CampaignFact>, found: &mut Vec<Violation>) {
        if let CampaignFact::AttemptSettled { contact_id, outcome, .. } = seen.fact
            && let Some(day) = self.unsettled.remove(contact_id)
        {
            self.budgets.entry(day).or_default().settled_abandoned +=
                u64::from(*outcome == AttemptOutcome::Abandoned);
        }
        let CampaignFact::AttemptPermitted { attempt_id, .. } = seen.fact else { return };
        let Some((contact_id, day, evidence)) = paced(seen.fact) else { return };
        self.unsettled.insert(contact_id.clone(), day.clone());
        let budget = self.budgets.entry(day).or_default();
        budget.limit_basis_points = budget.limit_basis_points.max(evidence.limit_basis_points);
        let at_worst = evidence.abandoned_count + evidence.uncovered_count;
        let message = if evidence.abandoned_count < budget.settled_abandoned {
            format!("counts {} of {} abandoned calls", evidence.abandoned_count, budget.settled_abandoned)
        } else if evidence.uncovered_count > 0
            && exceeds(at_worst, evidence.connected_count, evidence.limit_basis_points)
        {
            format!("risks {at_worst} abandoned calls against {} connected", evidence.connected_count)
        } else {
            return;
        };
        found.push(Violation::at(INVARIANT.name, seen.place, attempt_id, message));
    }

    fn contacts(&mut self, ContactPart { history, .. }: &ContactPart<'_>, _: &mut Vec<Violation>) {
        let permits = history.campaign_facts().filter_map(|seen| {
            paced(seen.fact).map(|(contact_id, day, _)| (contact_id, (day, seen.meta.occurred_at)))
        });
        let calls: BTreeMap<&ContactId, (Day, Timestamp)> = permits.collect();
        for seen in history.agent_facts() {
            // The stand-by was lost on its way into a conversation.
            if let AgentFact::ReservationReleased { contact_id, outcome: ReleaseOutcome::CallerGone, .. } =
                seen.fact
                && let Some(((campaign_id, _), _)) = calls.get(contact_id)
            {
                self.push(campaign_id, Row::LostStandBy(seen.meta.occurred_at));
            }
        }
        for seen in history.contact_facts() {
            let Some((day, permitted_at)) = calls.get(seen.fact.contact_id()) else { continue };
            match seen.fact {
                ContactFact::ContactConnected { visit: 1, .. } => {
                    self.budgets.entry(day.clone()).or_default().connected += 1
                }
                ContactFact::AttemptAbandoned {
                    cause: AbandonCause::NoAgent | AbandonCause::HungUp, ..
                } => {
                    let (period, at) = (day.1.clone(), seen.meta.occurred_at);
                    self.push(&day.0, Row::Abandoned { period, permitted_at: *permitted_at, at });
                }
                _ => {}
            }
        }
    }

    /// A day above its limit.
    fn finish(mut self: Box<Self>, _: &Summary, found: &mut Vec<Violation>) -> io::Result<()> {
        self.rows.for_each_part(|rows| {
            let lost = rows.iter().filter_map(|(campaign_id, row)| match row {
                Row::LostStandBy(at) => Some((campaign_id, *at)),
                Row::Abandoned { .. } => None,
            });
            let lost: BTreeSet<(&CampaignId, Timestamp)> = lost.collect();
            for (campaign_id, row) in &rows {
                let Row::Abandoned { period, permitted_at, at } = row else { continue };
                let excused = lost
                    .range((campaign_id, *permitted_at)..)
                    .next()
                    .is_some_and(|it| *it <= (campaign_id, *at));
                self.budgets.entry((campaign_id.clone(), period.clone())).or_default().abandoned +=
                    u64::from(!excused);
            }
        })?;
        for ((campaign_id, period), Budget { limit_basis_points, connected, abandoned, .. }) in self.budgets {
            if exceeds(abandoned, connected, limit_basis_points) {
                let message = format!(
                    "{abandoned} abandoned and {connected} connected calls on {period}; the limit is {limit_basis_points} in 10,000"
                );
                found.push(Violation::of(INVARIANT.name, campaign_id, message));
            }
        }
        Ok(())
    }
}
