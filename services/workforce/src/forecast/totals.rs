//! The results of a what-if, summed over its runs: by company, day, skill and queue.

use std::collections::BTreeMap;

use jiff::civil::Date;
use trunkline_model::facts::Queue;
use trunkline_model::vocabulary::{CompanyId, QueueId};
use trunkline_replay::what_if::{CompanyMoney, Floor, PriceList, RosteredAgent, ServiceTally};
use trunkline_workforce_api::v1 as api;
use trunkline_workforce_rules::forecast::{add_days, midnight};
use trunkline_workforce_rules::skills::SkillMap;

use super::what_if::Simulation;

/// The sums of all runs of one alternative.
#[derive(Default)]
pub(super) struct Totals {
    run_count: u32,
    companies: BTreeMap<CompanyId, CompanyTotals>,
    dates: Vec<Date>,
    /// By queue and day.
    queues: BTreeMap<QueueId, Vec<ServiceTally>>,
    on_queue_ms: i64,
    pub currency: String,
    pub money_problem: String,
}

#[derive(Default)]
struct CompanyTotals {
    tally: ServiceTally,
    /// The service level of each run.
    levels: Vec<u32>,
    target_basis_points: u32,
    money: Vec<CompanyMoney>,
}

impl Totals {
    pub fn new(run_count: u32) -> Self {
        Self { run_count, ..Self::default() }
    }

    pub fn play(
        &mut self,
        simulation: &Simulation,
        floor: &Floor,
        agents: &[RosteredAgent],
        volume: f64,
        prices: Option<&PriceList>,
    ) {
        let (span, zone) = (simulation.workload.span, &simulation.workload.zone);
        self.dates = span.dates().collect();
        let ends: Vec<_> = span.dates().map(|date| midnight(add_days(date, 1), zone)).collect();
        self.on_queue_ms +=
            agents.iter().flat_map(|it| &it.on_queue).map(|it| it.until.since(it.from).0).sum::<i64>();
        for nth in 0..self.run_count {
            let run = floor.play(&simulation.loads(floor, nth, volume), agents, nth.into());
            let tallies = floor.tallies(&run, &ends);
            for (queue, days) in floor.queues.iter().zip(&tallies) {
                let sums = self
                    .queues
                    .entry(queue.queue_id.clone())
                    .or_insert_with(|| vec![ServiceTally::default(); days.len()]);
                sums.iter_mut().zip(days).for_each(|(sum, day)| *sum += *day);
            }
            let mut money = Vec::new();
            match prices.map(|it| it.price(floor, agents, &run)) {
                Some(Ok((currency, amounts))) => (self.currency, money) = (currency.to_string(), amounts),
                Some(Err(why)) => self.money_problem = why.to_string(),
                None => {}
            }
            for (index, company) in floor.companies.iter().enumerate() {
                let totals = self.companies.entry(company.company_id.clone()).or_default();
                let queues =
                    floor.queues.iter().zip(&tallies).filter(|(it, _)| it.company_id == company.company_id);
                let own: ServiceTally = queues.clone().flat_map(|(_, days)| days).copied().sum();
                totals.tally += own;
                totals.target_basis_points = target(floor, queues.map(|(it, _)| it));
                totals.levels.extend(own.basis_points());
                totals.money.extend(money.get(index).copied());
            }
        }
    }

    pub fn answer(&self) -> api::WhatIfResult {
        let company = |(company_id, it): (&CompanyId, &CompanyTotals)| api::WhatIfCompany {
            company_id: company_id.to_string(),
            offered_count: self.mean(it.tally.offered),
            abandoned_count: self.mean(it.tally.abandoned),
            service_level_basis_points: it.tally.basis_points(),
            low_basis_points: it.levels.iter().copied().min().unwrap_or_default(),
            high_basis_points: it.levels.iter().copied().max().unwrap_or_default(),
            target_basis_points: it.target_basis_points,
            answer_wait_ms: it.tally.mean_wait().0,
            money: mean_money(&it.money),
        };
        api::WhatIfResult {
            companies: self.companies.iter().map(company).collect(),
            days: self.days(&self.queues.values().collect::<Vec<_>>()),
            on_queue_ms: self.on_queue_ms,
            ..api::WhatIfResult::default()
        }
    }

    /// The answer for a staff group, with its skills and queues.
    pub fn answer_by_skill(&self, floor: &Floor, skills: &SkillMap) -> api::WhatIfResult {
        let part = |name: &str, queue_ids: &[QueueId]| {
            let played: Vec<_> = queue_ids.iter().filter_map(|it| self.queues.get(it)).collect();
            let tally: ServiceTally = played.iter().copied().flatten().copied().sum();
            (!played.is_empty()).then(|| api::WhatIfQueues {
                name: name.to_owned(),
                queue_ids: queue_ids.iter().map(ToString::to_string).collect(),
                offered_count: self.mean(tally.offered),
                abandoned_count: self.mean(tally.abandoned),
                service_level_basis_points: tally.basis_points(),
                target_basis_points: target(
                    floor,
                    floor.queues.iter().filter(|it| queue_ids.contains(&it.queue_id)),
                ),
                answer_wait_ms: tally.mean_wait().0,
                days: self.days(&played),
            })
        };
        api::WhatIfResult {
            skills: skills.skills.iter().filter_map(|it| part(&it.name, &it.queue_ids)).collect(),
            queues: floor
                .queues
                .iter()
                .filter_map(|it| part(&it.name, std::slice::from_ref(&it.queue_id)))
                .collect(),
            ..self.answer()
        }
    }

    fn days(&self, queues: &[&Vec<ServiceTally>]) -> Vec<api::WhatIfDay> {
        let day = |(nth, date): (usize, &Date)| {
            let tally: ServiceTally = queues.iter().map(|days| days[nth]).sum();
            api::WhatIfDay {
                date: date.to_string(),
                offered_count: self.mean(tally.offered),
                service_level_basis_points: tally.basis_points(),
            }
        };
        self.dates.iter().enumerate().map(day).collect()
    }

    fn mean(&self, sum: u64) -> u64 {
        let runs = u64::from(self.run_count.max(1));
        (sum + runs / 2) / runs
    }
}

/// The highest service level that is agreed for any of some queues.
fn target<'a>(floor: &Floor, queues: impl Iterator<Item = &'a Queue>) -> u32 {
    let goal = |queue: &Queue| {
        let company = floor.companies.iter().find(|it| it.company_id == queue.company_id)?;
        Some(company.service_goal(queue).basis_points)
    };
    queues.filter_map(goal).max().unwrap_or_default()
}

fn mean_money(runs: &[CompanyMoney]) -> Option<api::WhatIfMoney> {
    let mean =
        |part: fn(&CompanyMoney) -> i64| runs.iter().map(part).sum::<i64>().checked_div(runs.len() as i64);
    let (revenue_micros, credit_micros, cost_micros) =
        (mean(|it| it.revenue_micros)?, mean(|it| it.credit_micros)?, mean(|it| it.cost_micros)?);
    Some(api::WhatIfMoney {
        revenue_micros,
        credit_micros,
        cost_micros,
        margin_micros: revenue_micros - credit_micros - cost_micros,
    })
}
