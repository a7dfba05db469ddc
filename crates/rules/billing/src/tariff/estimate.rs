//! What calls from outside the logs would cost under a contract. They are rated and invoiced as a cluster's own work is.

use std::collections::BTreeMap;

use crate::invoice::{Invoice, InvoiceError, invoice};
use crate::ledger::Ledger;
use crate::measured::MeasuredWork;
use crate::rating::rate;
use crate::segments::invoiced_items;
use crate::tariff::bill::Balance;
use crate::tariff::usage::Usage;
use crate::terms::Terms;
use crate::versions::charged;
use crate::work::Work;
use trunkline_model::facts::{Activity, BillingFact, Calendar, Contract, PricedPer, UsageUnit, WorkSpan};
use trunkline_model::vocabulary::{
    AgentId, CalendarId, Channel, CompanyId, ContactId, ItemId, Month, QueueId, Timestamp,
};

/// One agent's part of a call.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CallSegment {
    pub queue_id: Option<QueueId>,
    /// Empty when there is none.
    pub wrap_up_code: String,
    pub answered_at: Timestamp,
    /// The agent's activities, in order of time.
    pub spans: Vec<WorkSpan>,
}

/// A contract with the calls that were rated under it.
#[derive(Debug, Clone)]
pub struct Estimate {
    terms: Terms,
    ledger: Ledger,
    company_id: CompanyId,
    call_count: usize,
}

impl Estimate {
    /// `versions` are those of one contract of the company, in order. `time_zone` is the operator's.
    pub fn new(
        company_id: &CompanyId,
        versions: &[Contract],
        time_zone: &str,
        calendars: BTreeMap<CalendarId, Calendar>,
    ) -> Self {
        let terms = Terms::of_contract(company_id, versions, time_zone, calendars);
        Self { terms, ledger: Ledger::default(), company_id: company_id.clone(), call_count: 0 }
    }

    /// Rates a call. Returns for each segment whether a price covers it; a consultation needs none.
    pub fn add(&mut self, segments: &[CallSegment]) -> Vec<bool> {
        self.call_count += 1;
        let result = segments.iter().map(|it| it.wrap_up_code.as_str()).rfind(|it| !it.is_empty());
        let mut covered = Vec::new();
        for (nth, segment) in segments.iter().enumerate() {
            let work = [UsageUnit::TalkTime, UsageUnit::WorkTime].map(|unit| self.work(unit, nth, segment));
            let facts: Vec<BillingFact> =
                work.iter().flatten().flat_map(|it| rate(&self.terms, it)).collect();
            let priced = facts.iter().any(|it| self.priced(it, result.unwrap_or_default()));
            covered.push(priced || joined_at(segment).is_none());
            facts.iter().for_each(|it| self.ledger.take(it));
        }
        covered
    }

    /// The conversation of a segment, or all its work. A colleague that was only consulted has no conversation.
    fn work(&self, unit: UsageUnit, nth: usize, segment: &CallSegment) -> Option<Work> {
        let (kind, began_at, wrap_up) = match unit {
            UsageUnit::TalkTime => ('t', joined_at(segment)?, false),
            _ => ('w', segment.answered_at, true),
        };
        let counted = |it: &&WorkSpan| began_at <= it.from && (wrap_up || it.activity != Activity::WrapUp);
        let spans: Vec<_> = segment.spans.iter().filter(counted).map(|it| (it.from, it.to)).collect();
        let call = format!("{:09}", self.call_count);
        Some(Work {
            item_id: ItemId::from_name(&format!("{kind}-{call}-{nth:03}")).ok()?,
            unit: Some(unit),
            company_id: Some(self.company_id.clone()),
            agent_id: Some(AgentId::from_name(&nth.to_string()).ok()?),
            contact_id: Some(ContactId::from_name(&call).ok()?),
            session_id: None,
            measured: Ok(spans.iter().map(|(from, to)| to.since(*from)).sum()),
            began_at,
            ended_at: spans.last()?.1,
            spans,
            activities: segment.spans.clone(),
            queue_id: segment.queue_id.clone(),
            wrap_up_code: segment.wrap_up_code.clone(),
            channel: Channel::Voice,
            piece: None,
            connected_at: Some(segment.answered_at),
            presumed: false,
            causes: Vec::new(),
            traceparent: String::new(),
            language: String::new(),
        })
    }

    /// Whether a price applies to an entry of a call with this final result.
    fn priced(&self, entry: &BillingFact, result: &str) -> bool {
        let Some(work) = MeasuredWork::of(entry) else { return true };
        let version = self.terms.price_at(&self.company_id, None, work.began_at, work.ended_at);
        version.is_some_and(|version| {
            let code = if version.priced_per == PricedPer::Contact { result } else { &work.wrap_up_code };
            let usage = Usage { wrap_up_code: code.to_owned(), ..work.usage() };
            version.tariff.iter().flat_map(|it| &it.prices).any(|price| usage.fits(price))
        })
    }

    /// The invoice of a month, before VAT. Credits for service have no figures, and so no amount.
    ///
    /// # Errors
    /// As [`invoice`].
    pub fn invoice(&self, month: Month) -> Result<Invoice, InvoiceError> {
        invoice(&self.terms, &self.ledger, &self.company_id, month)
    }

    /// Adds the month's measured, added, charged and free milliseconds to the balances of the time prices, by name.
    ///
    /// # Errors
    /// As [`invoice`].
    pub fn add_balances(
        &self,
        month: Month,
        balances: &mut BTreeMap<String, Balance>,
    ) -> Result<(), InvoiceError> {
        let (terms, books) = (&self.terms, [&self.ledger]);
        for version in charged(terms, &books, &self.company_id, month)? {
            for price in version.tariff.prices.iter().filter(|it| it.measure.timed()) {
                let (more, sum) =
                    (version.bill.balance(&price.name), balances.entry(price.name.clone()).or_default());
                sum.measured += more.measured;
                sum.added += more.added;
                sum.charged += more.charged;
                more.free.into_iter().for_each(|(why, ms)| *sum.free.entry(why).or_default() += ms);
            }
        }
        let (from, to) = month.bounds(terms.time_zone()).unwrap_or_default();
        for item in invoiced_items(terms, &books, &self.company_id, from, to) {
            let sum = balances.entry(item.unit.as_str().to_owned()).or_default();
            sum.measured += item.measured_ms.0;
            sum.added += (item.billed_ms - item.measured_ms).0;
            sum.charged += item.billed_ms.0;
        }
        Ok(())
    }
}

/// When the agent was first on the line with the customer.
fn joined_at(segment: &CallSegment) -> Option<Timestamp> {
    segment.spans.iter().find(|it| matches!(it.activity, Activity::Talk | Activity::Hold)).map(|it| it.from)
}

#[cfg(test)]
mod tests {
    use super::*;
    use trunkline_model::facts::{Measure, Minimum, MinimumPeriod, Price, Tariff};
    use trunkline_model::samples::{self, euros};
    use trunkline_model::vocabulary::Millis;

    /// Midnight in UTC of a day of October 2026.
    fn day(day: i64) -> Timestamp {
        Timestamp(1_790_812_800_000 + (day - 1) * 86_400_000)
    }

    fn version(version: u32, from: i64, price: &str, minimum: Option<Minimum>) -> Contract {
        let price =
            Price { per_ms: Millis(60_000), ..Price::new("calls", Measure::ContactTime, euros(price)) };
        let tariff = Some(Box::new(Tariff { prices: vec![price], minimum, ..Tariff::default() }));
        Contract { version, effective_at: day(from), tariff, ..samples::contract("aurora") }
    }

    /// October's total in cents for ten minutes of talk on each of `days`, and whether each call has a price.
    fn october(versions: &[Contract], days: &[i64]) -> (i64, Vec<bool>) {
        let mut estimate = Estimate::new(&versions[0].company_id, versions, "UTC", BTreeMap::new());
        let covered = days.iter().flat_map(|it| {
            let spans = vec![WorkSpan::new(Activity::Talk, day(*it), day(*it) + Millis(600_000))];
            estimate.add(&[CallSegment {
                queue_id: None,
                wrap_up_code: String::new(),
                answered_at: day(*it),
                spans,
            }])
        });
        let covered = covered.collect();
        (estimate.invoice(Month::parse("2026-10").unwrap()).unwrap().total_micros / 10_000, covered)
    }

    #[test]
    fn calls_have_the_price_of_their_day_and_a_minimum_begins_with_its_contract() {
        let second = version(2, 16, "2", None);
        assert_eq!(october(&[version(1, 1, "1", None), second.clone()], &[5, 20]), (3_000, vec![true, true]));
        let one_price = Contract { price: euros("1"), effective_at: day(1), ..samples::contract("aurora") };
        assert_eq!(october(&[one_price, second], &[5, 20]), (3_000, vec![true, true]));
        let minimum = Minimum {
            amount: euros("3100"),
            period: MinimumPeriod::Month,
            prorated: true,
            after_credits: false,
        };
        assert_eq!(october(&[version(1, 16, "1", Some(minimum))], &[5, 20]), (160_000, vec![false, true]));
    }
}
