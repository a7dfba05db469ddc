//! What a run earns and costs, by the contracts and pay rules.
//!
//! Monthly fees, allowances, flat amounts and minimums are left out, because a few days cannot tell them. Credits are those of a
//! period that went like the played days.

use std::collections::{BTreeMap, BTreeSet};

use trunkline_billing_rules::{
    Billable, LineKind, Month, Pay, PricingError, RatingError, TermResult, Usage, UsageKind, bill,
    common_currency, without_monthly_terms,
};
use trunkline_model::facts::{Activity, Calendar, Company, Contract, WorkSpan};
use trunkline_model::vocabulary::{
    CalendarId, Channel, CompanyId, Currency, Millis, ServiceLevel, TermMetric, Timestamp,
};

use super::{Floor, QUARTER_HOUR_MS, RosteredAgent, Run, ServiceTally};
use crate::day::{End, Shift};

/// The contracts in force, and what pricing needs beside them.
#[derive(Debug, Clone, Default)]
pub struct PriceList {
    pub contracts: Vec<Contract>,
    /// The calendars that surcharges may name.
    pub calendars: BTreeMap<CalendarId, Calendar>,
    /// The share of each queue's handle time that is wrap-up.
    pub wrap_up_shares: Vec<f64>,
}

/// The money of one company, in micro-units.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct CompanyMoney {
    pub revenue_micros: i64,
    /// The service credits; negative for a bonus.
    pub credit_micros: i64,
    /// Its part of the agents' pay.
    pub cost_micros: i64,
}

impl PriceList {
    /// The currency, and the money of each of the floor's companies.
    ///
    /// # Errors
    /// When no pay rule is defined, currencies differ, or a tariff cannot be applied.
    pub fn price(
        &self,
        floor: &Floor,
        agents: &[RosteredAgent],
        run: &Run,
    ) -> Result<(Currency, Vec<CompanyMoney>), PricingError> {
        let currency = common_currency(&floor.operator.pay_rules, &self.contracts)?;
        let mut money: Vec<CompanyMoney> = self
            .costs(floor, agents, run)?
            .into_iter()
            .map(|cost_micros| CompanyMoney { cost_micros, ..CompanyMoney::default() })
            .collect();
        for (company, money) in floor.companies.iter().zip(&mut money) {
            let (usage, kept) =
                (self.usage(floor, agents, run, &company.company_id), term_results(floor, run, company));
            for contract in self.contracts.iter().filter(|it| it.company_id == company.company_id) {
                self.charge(contract, &floor.operator.time_zone, (&usage, &kept), money)?;
            }
        }
        Ok((currency, money))
    }

    fn charge(
        &self,
        contract: &Contract,
        time_zone: &str,
        (usage, kept): (&[Usage], &[TermResult]),
        money: &mut CompanyMoney,
    ) -> Result<(), RatingError> {
        let tariff = without_monthly_terms(contract.as_tariff());
        let zone = if tariff.time_zone.is_empty() { time_zone } else { tariff.time_zone.as_str() };
        let instants = || usage.iter().flat_map(|it| &it.spans).flat_map(|it| [it.from, it.to]);
        let ends = instants().min().into_iter().chain(instants().max());
        let months: BTreeSet<Month> = ends.filter_map(|at| Month::of(at, zone)).collect();
        for month in months {
            let bounds = month.bounds(zone).ok_or(RatingError::OutOfRange)?;
            let billable = Billable {
                tariff: &tariff,
                currency: contract.currency,
                time_zone,
                calendars: &self.calendars,
                month,
                counts: bounds,
                contract: bounds,
                closing: true,
                usage,
                kept,
                spent_micros: 0,
            };
            for line in bill(&billable)?.lines {
                match line.kind {
                    LineKind::Credit | LineKind::Bonus => money.credit_micros -= line.amount_micros,
                    _ => money.revenue_micros += line.amount_micros,
                }
            }
        }
        Ok(())
    }

    /// The company's answered contacts, the calls that its own centre took, and the shifts of its dedicated agents.
    fn usage(
        &self,
        floor: &Floor,
        agents: &[RosteredAgent],
        run: &Run,
        company_id: &CompanyId,
    ) -> Vec<Usage> {
        let mut usage = Vec::new();
        let mut add = |kind, queue_id, spans: Vec<WorkSpan>| {
            let (name, at) = (usage.len().to_string(), spans[0].from);
            usage.push(Usage {
                name,
                kind,
                at,
                queue_id,
                wrap_up_code: String::new(),
                spans,
                sliced: true,
                language: String::new(),
            });
        };
        for (call, end) in run.calls.iter().zip(&run.ends) {
            let queue = &floor.queues[call.queue];
            // Only the client's centre takes a call before it has waited.
            let handed_over = *end == End::FlowedOut { waited: Millis::ZERO }
                && queue.client_centre.as_ref().is_some_and(|it| it.number.is_some());
            if handed_over && queue.company_id == *company_id {
                let spans = vec![WorkSpan::new(Activity::Overflow, call.at, call.at + call.talk)];
                add(UsageKind::Contact { served: false }, Some(queue.queue_id.clone()), spans);
            }
            let (End::Answered { waited, .. }, true) = (end, queue.company_id == *company_id) else {
                continue;
            };
            let share = self.wrap_up_shares.get(call.queue).copied().unwrap_or_default();
            let (from, to) = (call.at + *waited, call.at + *waited + call.talk);
            let hung_up = to - Millis((call.talk.0 as f64 * share) as i64);
            let spans = vec![
                WorkSpan::new(Activity::Talk, from, hung_up),
                WorkSpan::new(Activity::WrapUp, hung_up, to),
            ];
            let voice = queue.plan.channel == Channel::Voice;
            add(
                if voice { UsageKind::Contact { served: true } } else { UsageKind::Written },
                Some(queue.queue_id.clone()),
                spans,
            );
        }
        for agent in agents.iter().filter(|it| it.agent.team_company_id.as_ref() == Some(company_id)) {
            for (span, paused) in time_of(agent) {
                let activity = if paused { Activity::Paused } else { Activity::Idle };
                add(UsageKind::Session, None, vec![WorkSpan::new(activity, span.from, span.until)]);
            }
        }
        usage
    }

    /// Each agent's pay, divided among the companies by the agent's work. That of an agent without work goes to the company that
    /// the agent is dedicated to, or is divided by the work of all.
    fn costs(&self, floor: &Floor, agents: &[RosteredAgent], run: &Run) -> Result<Vec<i64>, RatingError> {
        let index =
            |company_id: &CompanyId| floor.companies.iter().position(|it| it.company_id == *company_id);
        let count = floor.companies.len();
        let (mut worked, mut of_all, mut costs) =
            (vec![vec![0; count]; agents.len()], vec![1; count], vec![0; count]);
        for (call, end) in run.calls.iter().zip(&run.ends) {
            if let (End::Answered { agent, .. }, Some(company)) =
                (end, index(&floor.queues[call.queue].company_id))
            {
                worked[*agent][company] += call.talk.0;
                of_all[company] += call.talk.0;
            }
        }
        let (rules, mut pay) =
            (&floor.operator.pay_rules, Pay::new(&floor.operator.time_zone, &self.calendars));
        for (agent, mut weights) in agents.iter().zip(worked) {
            let Some(rule) = rules.iter().find(|it| it.name == agent.agent.pay_rule).or(rules.first()) else {
                continue;
            };
            let mut micros = 0;
            for (span, paused) in time_of(agent) {
                // Surcharges change on the quarter-hour.
                for from in (span.from.0..span.until.0).step_by(QUARTER_HOUR_MS as usize) {
                    micros += pay.cost(
                        rule,
                        Timestamp(from),
                        paused,
                        Millis((span.until.0 - from).min(QUARTER_HOUR_MS)),
                    )?;
                }
            }
            if weights.iter().all(|it| *it == 0) {
                match agent.agent.team_company_id.as_ref().and_then(index) {
                    Some(company) => weights[company] = 1,
                    None => weights.clone_from(&of_all),
                }
            }
            // Each part is taken from what is left, so that the parts add up.
            let mut weight_left: i64 = weights.iter().sum();
            for (cost, weight) in costs.iter_mut().zip(weights).filter(|(_, weight)| *weight > 0) {
                let part = (i128::from(micros) * i128::from(weight) / i128::from(weight_left)) as i64;
                (*cost, micros, weight_left) = (*cost + part, micros - part, weight_left - weight);
            }
        }
        Ok(costs)
    }
}

/// Every span of an agent's shifts, with whether it is a break.
fn time_of(agent: &RosteredAgent) -> impl Iterator<Item = (Shift, bool)> + '_ {
    agent.on_queue.iter().map(|it| (*it, false)).chain(agent.off_queue.iter().copied())
}

/// The results of the terms about service level and abandonment.
fn term_results(floor: &Floor, run: &Run, company: &Company) -> Vec<TermResult> {
    let judged = company
        .terms
        .iter()
        .filter(|it| matches!(it.metric, TermMetric::ServiceLevel | TermMetric::Abandonment));
    let results = judged.map(|term| {
        let (mut tally, mut short_count) = (ServiceTally::default(), 0);
        for (call, end) in run.calls.iter().zip(&run.ends) {
            let queue = &floor.queues[call.queue];
            if queue.company_id == company.company_id
                && (term.queues.is_empty() || term.queues.contains(&queue.queue_id))
            {
                let thresholds = [term.service_level.threshold_ms, queue.service_level_threshold_ms];
                let threshold_ms =
                    thresholds.into_iter().find(|it| it.0 > 0).unwrap_or(company.service_level_threshold_ms);
                tally.add(*end, &ServiceLevel { threshold_ms, ..term.service_level });
                short_count += u64::from(
                    matches!(end, End::Abandoned { waited } if *waited < term.service_level.short_ms),
                );
            }
        }
        let more_is_better = term.metric.more_is_better();
        let reached = if more_is_better {
            tally.service_level
        } else {
            (tally.abandoned - short_count, tally.offered - short_count)
        };
        TermResult {
            term: term.name.clone(),
            target_basis_points: term.target_basis_points.into(),
            reached,
            more_is_better,
        }
    });
    results.filter(|it| it.reached.1 > 0).collect()
}
