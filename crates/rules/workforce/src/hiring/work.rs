//! The work and the paid hours of a plan's months, for pricing.

use std::collections::BTreeMap;

use trunkline_model::facts::{Activity, WorkSpan};
use trunkline_model::vocabulary::{Channel, CompanyId, Millis, Timestamp};
use trunkline_work::expected::{ExpectedKind, ExpectedMonth, ExpectedPool, ExpectedWork, PaidHours};

use super::HiringPlan;
use super::classes::CohortMonth;
use super::headcount::{Cohort, QueueSet};
use super::load::{PoolMonth, SampledContact};
use crate::forecast::{add_days, midnight};

const HOUR: Millis = Millis::from_secs(3_600);
/// It is added to work and hours, so that shares of none are equal.
const LEAST_MS: f64 = 1e-3;

impl HiringPlan<'_> {
    /// Each month is made when it is asked for, because its sample is large.
    pub fn expected_months(&self) -> impl Iterator<Item = ExpectedMonth> {
        let headcount = self.headcount;
        self.loads.iter().enumerate().map(move |(month, load)| {
            let work =
                |it: &CompanyId| (it.clone(), [self.contacts(month, it), self.sessions(month, it)].concat());
            ExpectedMonth {
                from: midnight(headcount.months[month].first_date, &headcount.zone),
                work: headcount.company_ids().into_iter().map(work).collect(),
                pools: headcount
                    .pools
                    .iter()
                    .zip(&load.pools)
                    .map(|(queues, it)| self.pool(month, queues, it))
                    .collect(),
                on_queue_share: headcount.assumptions.on_queue_share(),
                hire_micros: headcount.assumptions.hire_micros,
            }
        })
    }

    fn pool(&self, month: usize, queues: &QueueSet, pool: &PoolMonth) -> ExpectedPool {
        let headcount = self.headcount;
        let mut cohorts = Vec::from_iter(
            headcount.cohorts.iter().zip(&self.supply.months[month]).filter(|it| it.0.serves_any(queues)),
        );
        // The agents with the least choice take their part of the work first, and a team that of its own company.
        cohorts.sort_by_key(|it| it.0.queues.len());
        let hours = |it: &CohortMonth| it.contract_ms + it.training_ms + LEAST_MS;
        let work = |queue: &usize| self.loads[month].queues[*queue].work_ms + LEAST_MS;
        let scale = cohorts.iter().map(|it| hours(it.1)).sum::<f64>() / queues.iter().map(work).sum::<f64>();
        let mut left = BTreeMap::from_iter(queues.iter().map(|it| (*it, work(it) * scale)));
        let paid = |(cohort, time): (&Cohort, &CohortMonth)| {
            let company = |queue: &usize| &headcount.queues[*queue].company_id;
            let own = QueueSet::from_iter(
                cohort
                    .queues
                    .iter()
                    .copied()
                    .filter(|it| cohort.team_company_id.as_ref() == Some(company(it))),
            );
            let (mut shares, mut rest) = (Vec::new(), hours(time));
            for served in [&own, &cohort.queues] {
                let open: f64 = served.iter().map(|it| left[it]).sum();
                let part = (rest / open.max(LEAST_MS)).min(1.0);
                for (queue, left) in left.iter_mut().filter(|it| served.contains(it.0)) {
                    shares.push((company(queue).clone(), *left * part / hours(time)));
                    (rest, *left) = (rest - *left * part, *left * (1.0 - part));
                }
            }
            let idle = if own.is_empty() { &cohort.queues } else { &own };
            let whole: f64 = idle.iter().map(work).sum();
            shares.extend(idle.iter().map(|it| (company(it).clone(), rest / hours(time) * work(it) / whole)));
            PaidHours {
                pay_rule: cohort.pay_rule.clone(),
                contract_ms: time.contract_ms,
                training_ms: time.training_ms,
                hire_count: time.hire_count,
                shares,
            }
        };
        ExpectedPool { instants: pool.instants.clone(), hours: cohorts.into_iter().map(paid).collect() }
    }

    /// Work is moved to end by then. The next month's sample would not have the rest of it.
    fn end(&self, month: usize) -> Timestamp {
        let period = self.headcount.months[month];
        midnight(add_days(period.first_date, period.day_count), &self.headcount.zone)
    }

    /// A company's contacts, as far as agents have the time for them, and the calls that its own centre answers.
    fn contacts(&self, month: usize, company_id: &CompanyId) -> Vec<ExpectedWork> {
        let (headcount, load, end) = (self.headcount, &self.loads[month], self.end(month));
        let served_share = |queues: &QueueSet| {
            let work_ms: f64 = queues.iter().map(|it| load.queues[*it].work_ms).sum();
            self.supply.provided_ms(month, queues) / work_ms.max(1.0)
        };
        let mut work = Vec::new();
        for (nth, queue) in headcount.queues.iter().enumerate().filter(|it| it.1.company_id == *company_id) {
            let mut add = |kind, spans, count| {
                work.push(ExpectedWork { kind, queue_id: Some(queue.queue_id.clone()), spans, count })
            };
            let sets = headcount.skills.iter().chain(&headcount.pools).filter(|set| set.contains(&nth));
            let (it, share) = (&load.queues[nth], sets.map(served_share).fold(1.0, f64::min));
            let kind =
                if queue.plan.channel == Channel::Voice { ExpectedKind::Call } else { ExpectedKind::Written };
            for (SampledContact { at, at_once, .. }, length, count) in
                lengths(&it.taken, it.taken_count * share)
            {
                let to = end.min(at + length);
                let hung_up = to - Millis((length.0 as f64 * it.wrap_up_share) as i64);
                let spans = [(Activity::Talk, to - length, hung_up), (Activity::WrapUp, hung_up, to)];
                let spans = spans
                    .map(|(activity, from, to)| WorkSpan { at_once, ..WorkSpan::new(activity, from, to) });
                add(kind, spans.to_vec(), count);
            }
            for (contact, length, count) in lengths(&it.handed, it.handed_count) {
                let to = end.min(contact.at + length);
                add(ExpectedKind::Overflow, vec![WorkSpan::new(Activity::Overflow, to - length, to)], count);
            }
        }
        work
    }

    /// The hours on queue of a company's team, at the times that need agents.
    fn sessions(&self, month: usize, company_id: &CompanyId) -> Vec<ExpectedWork> {
        let (headcount, end, mut work) = (self.headcount, self.end(month), Vec::new());
        for (pool, it) in headcount.pools.iter().zip(&self.loads[month].pools) {
            let cohorts = headcount.cohorts.iter().zip(&self.supply.months[month]);
            let team = cohorts
                .filter(|(it, _)| it.team_company_id.as_ref() == Some(company_id) && it.serves_any(pool));
            let hours = team.map(|it| it.1.contract_ms).sum::<f64>() * headcount.assumptions.on_queue_share()
                / HOUR.0 as f64;
            let last_noon = [end - Millis(12 * HOUR.0)];
            let instants = if it.instants.is_empty() { &last_noon[..] } else { &it.instants };
            for (at, count) in instants.iter().zip(counts(instants.len(), hours)).filter(|it| it.1 > 0) {
                // Surcharges mostly change on the hour, so a session keeps to the hour of its instant.
                let from = Timestamp(at.0 - (at.0 - end.0).rem_euclid(HOUR.0));
                let spans = vec![WorkSpan::new(Activity::Idle, from, from + HOUR)];
                work.push(ExpectedWork { kind: ExpectedKind::Session, queue_id: None, spans, count });
            }
        }
        work
    }
}

/// Whole numbers that are as equal as can be, and add up to `total` rounded.
fn counts(count: usize, total: f64) -> impl Iterator<Item = u32> + Clone {
    let up_to = move |nth: usize| (total * nth as f64 / count as f64).round();
    (0..count).map(move |nth| (up_to(nth + 1) - up_to(nth)) as u32)
}

/// Each contact with a length and the number that it stands for. Lengths are exponential, as in a what-if, because increments
/// and free short calls depend on them. They add up to the forecast handle time.
fn lengths(contacts: &[SampledContact], total: f64) -> impl Iterator<Item = (SampledContact, Millis, u32)> {
    // Another irrational number than that of the instants, so that a length does not depend on the time of day.
    let factor = |nth: usize| -(1.0 - ((nth as f64 + 0.5) * std::f64::consts::SQRT_2).fract()).ln();
    let all = contacts.iter().zip(counts(contacts.len(), total)).enumerate();
    let (mean, drawn) = all.clone().fold((0.0, 0.0), |(mean, drawn), (nth, (contact, count))| {
        let handle_ms = contact.handle_ms * f64::from(count);
        (mean + handle_ms, drawn + handle_ms * factor(nth))
    });
    all.map(move |(nth, (contact, count))| {
        let length = contact.handle_ms * factor(nth) * mean / drawn.max(1.0);
        (*contact, Millis((length.round() as i64).max(1)), count)
    })
}
