//! What the months of a plan earn by the contracts, and cost by the pay rules.

use std::collections::{BTreeMap, BTreeSet};

use trunkline_billing_rules::{
    Month, Pay, PricingError, RatingError, UsageKind, WorkSample, common_currency, without_monthly_terms,
};
use trunkline_model::facts::{Calendar, Contract, PaidTime, PayRule};
use trunkline_model::vocabulary::{CalendarId, CompanyId, Currency, Millis, Timestamp};
use trunkline_work::expected::{ExpectedKind, ExpectedMonth, ExpectedWork};

const HOUR: Millis = Millis::from_secs(3_600);

pub struct PlanPrices {
    pub time_zone: String,
    pub calendars: BTreeMap<CalendarId, Calendar>,
    pub months: Vec<MonthPrices>,
    /// The companies that also have work outside the plan.
    pub partial: BTreeSet<CompanyId>,
}

pub struct MonthPrices {
    pub pay_rules: Vec<PayRule>,
    /// Each with the start of its first version.
    pub contracts: Vec<(Contract, Timestamp)>,
}

/// In micro-units, rounded to the currency's smallest unit.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct MonthMoney {
    pub revenue_micros: i64,
    pub cost_micros: i64,
    /// The part of the cost that is recruiting and training.
    pub hiring_micros: i64,
}

/// What the revenue of a company leaves out.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct RevenueOmission {
    /// The prices that no expected work has in any month.
    pub prices: BTreeSet<String>,
    pub uncontracted: bool,
    /// Its monthly terms, because the plan has only a part of its work.
    pub partial: bool,
}

pub struct PlanAmounts {
    pub currency: Currency,
    pub months: Vec<BTreeMap<CompanyId, MonthMoney>>,
    pub omissions: BTreeMap<CompanyId, RevenueOmission>,
    /// What a millisecond on queue costs in each month and pool, in micro-units.
    rates: Vec<Vec<f64>>,
}

impl PlanAmounts {
    /// The pay for some time on queue.
    pub fn pay_micros(&self, month: usize, pool: usize, time: Millis) -> i64 {
        self.rounded(time.0 as f64 * self.rates[month][pool])
    }

    fn rounded(&self, micros: f64) -> i64 {
        let unit = self.currency.smallest_micros();
        ((micros / unit as f64).round() as i64).saturating_mul(unit)
    }
}

impl PlanPrices {
    /// # Errors
    /// When no pay rule is defined, currencies differ, or a tariff cannot be applied.
    pub fn price(&self, months: impl Iterator<Item = ExpectedMonth>) -> Result<PlanAmounts, PricingError> {
        let rules = Vec::from_iter(self.months.iter().flat_map(|it| &it.pay_rules).cloned());
        let currency =
            common_currency(&rules, self.months.iter().flat_map(|it| &it.contracts).map(|it| &it.0))?;
        let mut amounts =
            PlanAmounts { currency, months: Vec::new(), omissions: BTreeMap::new(), rates: Vec::new() };
        let mut used = BTreeSet::new();
        for (expected, terms) in months.zip(&self.months) {
            let mut money = self.costs(&expected, &terms.pay_rules, &mut amounts)?;
            let month = (
                Month::of(expected.from, &self.time_zone).ok_or(RatingError::OutOfRange)?,
                self.time_zone.as_str(),
            );
            for (company_id, work) in expected.work {
                let (sample, omission) =
                    (sample(work), amounts.omissions.entry(company_id.clone()).or_default());
                let revenue = &mut money.entry(company_id.clone()).or_default().revenue_micros;
                let contracts =
                    Vec::from_iter(terms.contracts.iter().filter(|it| it.0.company_id == company_id));
                omission.uncontracted |= contracts.is_empty();
                for (contract, began_at) in contracts {
                    let mut tariff = contract.as_tariff();
                    if self.partial.contains(&company_id) {
                        let usage_only = without_monthly_terms(tariff.clone());
                        omission.partial |= usage_only != tariff;
                        tariff = usage_only;
                    }
                    for price in &tariff.prices {
                        omission.prices.insert(price.name.clone());
                        used.extend(sample.has(price).then(|| (company_id.clone(), price.name.clone())));
                    }
                    let charged = sample.charge(tariff, currency, month, &self.calendars, *began_at)?;
                    *revenue = revenue.checked_add(charged).ok_or(RatingError::OutOfRange)?;
                }
            }
            amounts.months.push(money);
        }
        amounts.omissions.retain(|company_id, omission| {
            omission.prices.retain(|it| !used.contains(&(company_id.clone(), it.clone())));
            *omission != RevenueOmission::default()
        });
        Ok(amounts)
    }

    /// Each company's cost. Adds the month's rates to `amounts`.
    fn costs(
        &self,
        month: &ExpectedMonth,
        rules: &[PayRule],
        amounts: &mut PlanAmounts,
    ) -> Result<BTreeMap<CompanyId, MonthMoney>, PricingError> {
        let (on_queue, mut pay) = (month.on_queue_share, Pay::new(&self.time_zone, &self.calendars));
        let (mut sums, mut rates) = (BTreeMap::<&CompanyId, (f64, f64)>::new(), Vec::new());
        for pool in &month.pools {
            // What a millisecond of contract time and one of training cost by each rule. Only time on queue has surcharges.
            let mut by_rule = Vec::new();
            for rule in rules {
                let hourly =
                    pool.instants.iter().map(|at| pay.cost(rule, *at, false, HOUR).map(|it| it as f64));
                let (sum, plain) = (hourly.sum::<Result<f64, _>>()?, rule.price.micros as f64);
                let working = if pool.instants.is_empty() { plain } else { sum / pool.instants.len() as f64 };
                let away = if rule.paid == PaidTime::Productive { 0.0 } else { plain };
                by_rule
                    .push([on_queue * working + (1.0 - on_queue) * away, plain].map(|it| it / HOUR.0 as f64));
            }
            let first_rule = *by_rule.first().ok_or(PricingError::NoPay)?;
            let (mut contract_ms, mut paid) = (0.0, 0.0);
            for hours in &pool.hours {
                let [rate, plain] = rules
                    .iter()
                    .position(|it| it.name == hours.pay_rule)
                    .map_or(first_rule, |it| by_rule[it]);
                (contract_ms, paid) = (contract_ms + hours.contract_ms, paid + hours.contract_ms * rate);
                let hiring =
                    hours.training_ms * plain + f64::from(hours.hire_count) * month.hire_micros as f64;
                for (company_id, share) in &hours.shares {
                    let sum = sums.entry(company_id).or_default();
                    *sum = (sum.0 + hours.contract_ms * rate * share, sum.1 + hiring * share);
                }
            }
            let rate = if contract_ms > 0.0 { paid / contract_ms } else { first_rule[0] };
            rates.push(rate / on_queue);
        }
        amounts.rates.push(rates);
        let money = |(company_id, (paid, hiring)): (&CompanyId, (f64, f64))| {
            let (cost_micros, hiring_micros) = (amounts.rounded(paid + hiring), amounts.rounded(hiring));
            (company_id.clone(), MonthMoney { revenue_micros: 0, cost_micros, hiring_micros })
        };
        Ok(sums.into_iter().map(money).collect())
    }
}

fn sample(work: Vec<ExpectedWork>) -> WorkSample {
    let mut sample = WorkSample::default();
    for ExpectedWork { kind, queue_id, spans, count } in work {
        let kind = match kind {
            ExpectedKind::Call => UsageKind::Contact { served: true },
            ExpectedKind::Written => UsageKind::Written,
            ExpectedKind::Overflow => UsageKind::Contact { served: false },
            ExpectedKind::Session => UsageKind::Session,
        };
        sample.add(kind, queue_id, spans, count);
    }
    sample
}
