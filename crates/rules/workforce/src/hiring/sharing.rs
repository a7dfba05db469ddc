//! What overflow, lending and common agents save, and when a lender is at risk.

use std::collections::BTreeSet;

use trunkline_model::facts::OverflowDirection;
use trunkline_model::vocabulary::{CompanyId, Millis, QueueId};
use trunkline_reporting_rules::StaffingError;

use super::HiringPlan;
use super::classes::{CohortMonth, TOLERANCE_MS};
use super::headcount::{Cohort, Headcount, QueueSet};
use super::load::{MonthNeeds, NeededTime};

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ArrangementKind {
    /// Against taking all of the queue's calls, or for calls from a client against agents for them alone.
    Overflow { company_id: CompanyId, queue_id: QueueId, direction: OverflowDirection },
    /// Against staffing the lender apart. A guarded lender stops lending while its service level is low.
    Lending { lender_id: CompanyId, borrower_ids: BTreeSet<CompanyId>, guarded: bool },
    /// Against staffing each company apart.
    CommonAgents { company_ids: BTreeSet<CompanyId> },
}

#[derive(Debug, Clone, PartialEq)]
pub struct Arrangement {
    pub kind: ArrangementKind,
    /// Its index among the pools of an expected month.
    pub pool: usize,
    pub months: Vec<ArrangementMonth>,
}

#[derive(Debug, Clone, Copy, PartialEq, Default)]
pub struct ArrangementMonth {
    /// The calls that overflow.
    pub contact_count: f64,
    /// The time on queue that it saves.
    pub saved_ms: Millis,
    /// The same in FTE.
    pub saved: f64,
    /// What the overflow from a client adds to the need, or what the borrowers need from the lender's agents.
    pub needed_ms: Millis,
    /// What the lender's own contacts leave of its agents' time.
    pub spare_ms: Millis,
    pub risk: Option<LenderRisk>,
}

/// Whether a lender lacks time on queue that its own contacts need.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum LenderRisk {
    None,
    WithoutHires,
    WithHires,
}

/// An arrangement in one month, before any agents are counted.
#[derive(Debug, Clone, Copy)]
pub(super) struct Saving {
    saved: NeededTime,
    /// What the overflow from a client adds, or what the lender needs by itself.
    own: NeededTime,
}

/// Each arrangement with the index of its pool, and its own queues.
fn arrangements(headcount: &Headcount) -> Vec<(ArrangementKind, usize, QueueSet)> {
    let mut found = Vec::new();
    for (nth, pool) in headcount.pools.iter().enumerate() {
        for (place, queue) in pool.iter().map(|it| (*it, &headcount.queues[*it])) {
            let mut centres = headcount
                .definitions
                .iter()
                .filter_map(|it| it.queues[place].as_ref()?.client_centre.as_ref());
            let Some(direction) = centres.next().map(|it| it.direction) else { continue };
            let (company_id, queue_id) = (queue.company_id.clone(), queue.queue_id.clone());
            found.push((ArrangementKind::Overflow { company_id, queue_id, direction }, nth, [place].into()));
        }
        let companies_of = |cohort: &Cohort| headcount.by_company(&cohort.queues).into_keys().cloned();
        for (lender_id, own) in headcount.by_company(pool) {
            let served = headcount.lendable(lender_id, pool).flat_map(|it| companies_of(it.1));
            let borrower_ids = BTreeSet::from_iter(served.filter(|it| it != lender_id));
            if !borrower_ids.is_empty() {
                let guarded = headcount.definitions[0].lendings.contains_key(lender_id);
                found.push((
                    ArrangementKind::Lending { lender_id: lender_id.clone(), borrower_ids, guarded },
                    nth,
                    own,
                ));
            }
        }
        let common =
            headcount.cohorts.iter().filter(|it| it.team_company_id.is_none() && it.serves_any(pool));
        let company_ids =
            BTreeSet::from_iter(common.filter(|it| companies_of(it).len() > 1).flat_map(companies_of));
        if !company_ids.is_empty() {
            let own = pool
                .iter()
                .copied()
                .filter(|it| company_ids.contains(&headcount.queues[*it].company_id))
                .collect();
            found.push((ArrangementKind::CommonAgents { company_ids }, nth, own));
        }
    }
    found
}

pub(super) fn savings(needs: &MonthNeeds<'_>) -> Result<Vec<Saving>, StaffingError> {
    let headcount = needs.headcount;
    let saving = |(kind, pool, own): (ArrangementKind, usize, QueueSet)| {
        let pool = &headcount.pools[pool];
        let (together, none) = (needs.needed(pool)?, NeededTime::default());
        Ok(match kind {
            ArrangementKind::Overflow { direction: OverflowDirection::ToClient, .. } => {
                let whole = own
                    .iter()
                    .try_fold(none, |sum, it| needs.needed_without_centre(pool, *it).map(|it| sum + it))?;
                Saving { saved: whole - together, own: none }
            }
            ArrangementKind::Overflow { .. } => {
                let added = together - needs.needed(&(pool - &own))?;
                Saving { saved: needs.needed(&own)? - added, own: added }
            }
            ArrangementKind::Lending { .. } => {
                let alone = needs.needed(&own)?;
                Saving { saved: alone + needs.needed(&(pool - &own))? - together, own: alone }
            }
            ArrangementKind::CommonAgents { .. } => {
                let apart = headcount
                    .by_company(&own)
                    .values()
                    .try_fold(none, |sum, it| needs.needed(it).map(|it| sum + it))?;
                Saving { saved: apart - needs.needed(&own)?, own: none }
            }
        })
    };
    arrangements(headcount).into_iter().map(saving).collect()
}

/// The time on queue of a lender's team in a month.
struct LenderTime {
    spare_ms: f64,
    lent_ms: f64,
    at_risk: bool,
}

impl HiringPlan<'_> {
    pub fn arrangements(&self) -> Vec<Arrangement> {
        let headcount = self.headcount;
        let arrangement = |(nth, (kind, pool, own)): (usize, (ArrangementKind, usize, QueueSet))| {
            let month = |month: usize| {
                let (load, saving) = (&self.loads[month], self.loads[month].savings[nth]);
                let saved_ms = self.possible_ms(&kind, (pool, &own), month, saving.saved.sum_ms);
                let saved = saved_ms / headcount.fte_ms(&headcount.months[month]);
                let mut found = ArrangementMonth {
                    saved_ms: Millis(saved_ms as i64),
                    saved,
                    ..ArrangementMonth::default()
                };
                let queues = own.iter().map(|it| &load.queues[*it]);
                match &kind {
                    ArrangementKind::Overflow { direction: OverflowDirection::ToClient, .. } => {
                        found.contact_count = queues.map(|it| it.handed_count).sum();
                    }
                    ArrangementKind::Overflow { .. } => {
                        (found.contact_count, found.needed_ms) =
                            (queues.map(|it| it.taken_count).sum(), Millis(saving.own.sum_ms as i64));
                    }
                    ArrangementKind::Lending { lender_id, .. } => {
                        let time =
                            |provided| self.lender_time(lender_id, (pool, &own), (month, saving), provided);
                        let (planned, unhired) = (time(CohortMonth::provided_ms), time(|it| it.present_ms));
                        (found.needed_ms, found.spare_ms) =
                            (Millis(planned.lent_ms as i64), Millis(planned.spare_ms as i64));
                        found.risk = Some(match (planned.at_risk, unhired.at_risk) {
                            (true, _) => LenderRisk::WithHires,
                            (false, true) => LenderRisk::WithoutHires,
                            (false, false) => LenderRisk::None,
                        });
                    }
                    ArrangementKind::CommonAgents { .. } => {}
                }
                found
            };
            Arrangement { months: (0..self.loads.len()).map(month).collect(), kind, pool }
        };
        arrangements(headcount).into_iter().enumerate().map(arrangement).collect()
    }

    /// Shared agents save no more time than they work. What common agents save is not also due to lending.
    fn possible_ms(
        &self,
        kind: &ArrangementKind,
        (pool, own): (usize, &QueueSet),
        month: usize,
        saved_ms: f64,
    ) -> f64 {
        let (headcount, supply) = (self.headcount, &self.supply.months[month]);
        let common = headcount
            .cohorts
            .iter()
            .zip(supply)
            .filter(|it| it.0.team_company_id.is_none() && it.0.serves_any(own));
        match kind {
            ArrangementKind::Overflow { .. } => saved_ms,
            ArrangementKind::CommonAgents { .. } => {
                // An agent for three companies can stand in for a spare one in two of them.
                let shared = common.map(|(it, time)| {
                    time.provided_ms() * (headcount.by_company(&it.queues).len() - 1) as f64
                });
                saved_ms.min(shared.sum())
            }
            ArrangementKind::Lending { lender_id, .. } => {
                let common_ms: f64 =
                    common.filter(|it| !it.0.queues.is_subset(own)).map(|it| it.1.provided_ms()).sum();
                let lendable = headcount
                    .lendable(lender_id, &headcount.pools[pool])
                    .map(|it| supply[it.0].provided_ms());
                saved_ms.min(common_ms + lendable.sum::<f64>()) - saved_ms.clamp(0.0, common_ms)
            }
        }
    }

    /// The lender lends what the others lack, and gets what they have to spare, as far as the skills allow. All is at the rate
    /// of the busiest week.
    fn lender_time(
        &self,
        lender_id: &CompanyId,
        (pool, own): (usize, &QueueSet),
        (month, saving): (usize, Saving),
        provided: fn(&CohortMonth) -> f64,
    ) -> LenderTime {
        let (headcount, load, supply) = (self.headcount, &self.loads[month], &self.supply.months[month]);
        let (queues, own_ms, saved_ms) = (&headcount.pools[pool], saving.own.peak_ms, saving.saved.peak_ms);
        let sum = |in_team: bool, served: &QueueSet| -> f64 {
            let wanted = |it: &Cohort| {
                (it.team_company_id.as_ref() == Some(lender_id)) == in_team && it.serves_any(served)
            };
            headcount.cohorts.iter().zip(supply).filter(|it| wanted(it.0)).map(|it| provided(it.1)).sum()
        };
        let skills = || headcount.skills.iter().zip(&load.skill_ms);
        let lendable_ms: f64 = headcount.lendable(lender_id, queues).map(|it| provided(&supply[it.0])).sum();
        let others_ms = sum(false, queues) + sum(true, queues) - sum(true, own);
        let lacking_ms = load.pools[pool].needed.peak_ms - own_ms - others_ms;
        let borrowers = skills().filter(|it| it.0.is_disjoint(own) && sum(true, it.0) > 0.0);
        let alone_ms = borrowers
            .map(|(skill, needed_ms)| needed_ms - sum(false, skill))
            .fold(lacking_ms + saved_ms, f64::max);
        // The saving is agents that the lender keeps for its own peaks. Without a rule the borrowers take these too.
        let guarded = headcount.definitions[month].lendings.contains_key(lender_id);
        let lent_ms = (alone_ms - if guarded { saved_ms } else { 0.0 }).clamp(0.0, lendable_ms);
        let (spare_ms, borrowed_ms) = (sum(true, own) - own_ms, (-lacking_ms).clamp(0.0, sum(false, own)));
        let short = |(skill, needed_ms): (&QueueSet, &f64)| {
            skill.is_subset(own) && needed_ms - sum(true, skill) - sum(false, skill) > TOLERANCE_MS
        };
        LenderTime {
            spare_ms,
            lent_ms,
            at_risk: lent_ms - spare_ms - borrowed_ms > TOLERANCE_MS || skills().any(short),
        }
    }
}
