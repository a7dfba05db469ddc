//! Which work one price of one contract version applies to.

use std::borrow::Cow;
use std::collections::BTreeMap;

use super::SectionSource;
use super::account::Account;
use super::rows::RowKind;
use crate::terms::Terms;
use trunkline_model::facts::{Boundary, Contract, Measure, Price, UsageUnit};
use trunkline_model::vocabulary::{CompanyId, ContactId, Timestamp};
use trunkline_work::WorkSlice;

/// Start and end (exclusive).
pub(super) type Period = (Timestamp, Timestamp);

pub(super) const fn contains((from, to): Period, at: Timestamp) -> bool {
    from.0 <= at.0 && at.0 < to.0
}

pub(super) struct PriceScope<'a> {
    /// `None` for a month without a contract.
    pub contract: Option<&'a Contract>,
    pub price: Cow<'a, Price>,
    /// The part of the month in which the version is in force.
    pub period: Period,
    /// The month in the price's time zone.
    pub month: Period,
    /// The month in the zone of reports.
    pub report: Period,
    /// The times whose work is compared with the ledger. The ledger says which one-price version charges an item, so those
    /// versions share their times.
    pub compared: Vec<Period>,
    /// The times in which the company has any contract.
    pub contracted: Vec<Period>,
    /// The times before the version and its `tariff_run` in which a contract charged contacts.
    pub charged_before: Vec<Period>,
    /// The time around the version in which its contract has tariffs. The ledger cuts work only at its ends.
    pub tariff_run: Period,
    /// When the contacts that the price dates by their start had time without an agent that it counts.
    pub automated_at: BTreeMap<&'a ContactId, Timestamp>,
}

impl<'a> PriceScope<'a> {
    pub fn new(
        terms: &'a Terms,
        company_id: &CompanyId,
        contract: Option<&'a Contract>,
        price: Cow<'a, Price>,
        (period, month, report): (Period, Period, Period),
    ) -> Self {
        let history = terms.contract_history(company_id);
        let history = history.iter().map(|&(from, to, it)| ((from, to.unwrap_or(Timestamp(i64::MAX))), it));
        let mut history: Vec<(Period, &Contract)> = history.collect();
        history.sort_by_key(|(period, _)| *period);
        let (mut compared, mut tariff_run) = (Vec::new(), period);
        // Of several contracts that could price a unit of work, one does.
        let prices = |unit, at, it: &Contract| {
            terms.contract_at(company_id, unit, at).is_none_or(|first| first.contract_id == it.contract_id)
        };
        match contract {
            Some(contract) if contract.tariff.is_some() => {
                let team = price.measure == Measure::TeamTime;
                let unit = if team { UsageUnit::SignedInTime } else { UsageUnit::WorkTime };
                compared.extend(prices(unit, period.0, contract).then_some(period));
                let own = history
                    .iter()
                    .filter(|(_, it)| it.contract_id == contract.contract_id && it.tariff.is_some());
                for ((from, to), _) in own.clone().rev().chain(own) {
                    if *from <= tariff_run.1 && tariff_run.0 <= *to {
                        tariff_run = (tariff_run.0.min(*from), tariff_run.1.max(*to));
                    }
                }
            }
            Some(contract) => {
                let alike = history.iter().filter(|(_, it)| it.tariff.is_none() && it.unit == contract.unit);
                let alike = alike.map(|((from, to), it)| ((month.0.max(*from), month.1.min(*to)), it));
                compared.extend(
                    alike.filter(|((from, to), it)| from < to && prices(it.unit, *from, it)).map(|it| it.0),
                );
            }
            None => {}
        }
        let contracted =
            history.iter().map(|(period, _)| *period).filter(|it| it.0 < month.1 && month.0 < it.1);
        let charged_before = history.iter().filter(|((_, to), it)| {
            *to <= tariff_run.0 && (it.tariff.is_some() || it.unit != UsageUnit::SignedInTime)
        });
        let charged_before = charged_before.map(|(period, _)| *period).collect();
        let (contracted, automated_at) = (contracted.collect(), BTreeMap::new());
        Self {
            contract,
            price,
            period,
            month,
            report,
            compared,
            contracted,
            charged_before,
            tariff_run,
            automated_at,
        }
    }

    pub fn source(&self) -> SectionSource {
        match self.price.measure {
            Measure::ContactTime | Measure::Contacts | Measure::Results | Measure::Messages => {
                SectionSource::Report
            }
            Measure::TeamTime => SectionSource::Timesheets,
            Measure::BotTime | Measure::InterpreterTime => SectionSource::Contacts,
            _ => SectionSource::Ledger,
        }
    }

    /// The unit of a contract with one price.
    pub fn unit(&self) -> Option<UsageUnit> {
        self.contract.filter(|it| it.tariff.is_none()).map(|it| it.unit)
    }

    /// `<contract>/<version>/<price>`, with which the ids of its lines and rows begin.
    pub fn id(&self) -> String {
        let id = |it: &Contract| format!("{}/{}/{}", it.contract_id, it.version, self.price.name);
        self.contract.map_or_else(|| "none".to_owned(), id)
    }

    /// The start of work as the ledger has it: work that lasts into the time of tariffs begins anew there.
    pub fn start_of(&self, (from, to): Period) -> Timestamp {
        if from < self.tariff_run.0 && self.tariff_run.0 < to { self.tariff_run.0 } else { from }
    }

    /// The parts of a slice, cut wherever its treatment may change, and at `also`.
    pub fn cut(&self, slice: &WorkSlice, also: Option<Timestamp>) -> Vec<WorkSlice> {
        let periods = [self.month, self.report, self.tariff_run];
        let periods = periods.iter().chain(&self.compared).chain(&self.contracted);
        let edges = periods.flat_map(|(from, to)| [*from, *to]).chain(also);
        let mut edges: Vec<Timestamp> = edges.filter(|it| slice.from < *it && *it < slice.to).collect();
        edges.extend([slice.from, slice.to]);
        edges.sort_unstable();
        edges.windows(2).filter_map(|it| slice.within(it[0], it[1])).collect()
    }

    /// The instant that decides month and version of a part of work that lasts from `start` to `end`.
    pub fn date(&self, part: &WorkSlice, (start, end): Period) -> Timestamp {
        match self.unit() {
            // An item belongs to the month in which it ends, even if that is the month's first instant.
            Some(_) if end == self.month.0 || (end == self.month.1 && self.month.0 <= part.from) => end,
            None if self.price.boundary == Boundary::Start && contains(self.tariff_run, part.from) => start,
            _ => part.from,
        }
    }

    pub fn compares(&self, date: Timestamp) -> bool {
        self.compared.iter().any(|it| contains(*it, date))
    }

    /// Leads a quantity from the report's month to the version's dates. Returns its part in the report's month.
    pub fn place(&self, account: &mut Account, date: Timestamp, quantity: i64) -> i64 {
        let part = |period| if contains(period, date) { quantity } else { 0 };
        account.add(RowKind::TimeZone, part(self.month) - part(self.report));
        if !self.compares(date) {
            let contracted = self.contracted.iter().any(|it| contains(*it, date));
            account
                .add(if contracted { RowKind::OtherVersion } else { RowKind::NoContract }, -part(self.month));
        }
        part(self.report)
    }
}
