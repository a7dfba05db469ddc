//! What a tariff charges for a month: every piece of work, and the lines that sum them.
//!
//! Amounts are exact; each line is rounded once, half-up, to the smallest unit of its currency.

use std::collections::{BTreeMap, VecDeque};

use crate::tariff::adjustments::{ServiceBasis, TermResult, close};
use crate::tariff::bands::apply;
use crate::tariff::proration::{Days, VersionSpan};
use crate::tariff::quantity::{Charge, Free, charge, counted};
use crate::tariff::sheet::Sheet;
use crate::tariff::surcharge::Surcharges;
use crate::tariff::usage::{Usage, UsageKind, priced_segments};
use crate::work::Piece;
use trunkline_model::facts::{Calendar, Measure, MinimumPeriod, Price, Tariff};
use trunkline_model::vocabulary::{CalendarId, Currency, Exact, Money, MoneyError, Month, Timestamp};

/// What the bill of one tariff is made of.
#[derive(Debug, Clone)]
pub struct Billable<'a> {
    pub tariff: &'a Tariff,
    pub currency: Currency,
    /// The zone of the month when the tariff names none.
    pub time_zone: &'a str,
    pub calendars: &'a BTreeMap<CalendarId, Calendar>,
    pub month: Month,
    /// Start and end (exclusive) of these prices' validity; the part within the month is charged.
    pub counts: (Timestamp, Timestamp),
    /// From when to when (exclusive) there is a contract, in whatever version.
    pub contract: (Timestamp, Timestamp),
    /// Whether fees, the minimum and credits are charged too.
    pub closing: bool,
    /// The work, in any order. Each entry is priced as a contact of its own.
    pub usage: &'a [Usage],
    pub kept: &'a [TermResult],
    /// What was charged before in the period of the minimum, as in earlier months of a quarter.
    pub spent_micros: i64,
}

pub(crate) struct ContractMonth<'a> {
    pub month: Month,
    /// The zone of the month when a tariff names none.
    pub time_zone: &'a str,
    pub calendars: &'a BTreeMap<CalendarId, Calendar>,
    /// From when to when (exclusive) there is a contract, in whatever version.
    pub contract: (Timestamp, Timestamp),
    /// Every version from the beginning of the quarter to the end of the month, in order; also those with one price.
    pub spans: &'a [VersionSpan],
    /// The versions with a tariff that are in force in the month, in order.
    pub versions: &'a [Version<'a>],
    /// Whether fees, the minimum and credits are charged too.
    pub closing: bool,
    /// What versions with one price charge in the month, in micro-units.
    pub rated_micros: i64,
    /// What earlier months of the quarter contribute to its minimum, in micro-units.
    pub earlier_micros: i64,
    /// How often each piece of work counts, by its name, when the work is a sample.
    pub weights: Option<&'a BTreeMap<String, u32>>,
}

/// One tariff of a [`ContractMonth`].
pub(crate) struct Version<'a> {
    pub tariff: &'a Tariff,
    pub currency: Currency,
    /// Its index in [`ContractMonth::spans`].
    pub span: usize,
    /// Start and end (exclusive) of its prices' validity.
    pub counts: (Timestamp, Timestamp),
    /// The work of the whole month. Each entry is priced as one, and has its segments in the order in which they began.
    pub contacts: &'a [&'a [Usage]],
    pub kept: &'a [TermResult],
}

/// A month under one tariff.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Bill {
    /// By price, band and factor; then fees, minimum, credits.
    pub lines: Vec<BillLine>,
    /// The sum of the lines, in micro-units.
    pub total_micros: i64,
    /// What was charged for each piece of work, by price.
    pub charges: BTreeMap<String, Vec<Charge>>,
    /// Work that no price covers.
    pub unpriced: Vec<String>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct BillLine {
    pub name: String,
    pub kind: LineKind,
    /// The number of pieces of work that contribute to it.
    pub item_count: u64,
    /// The charged quantity: milliseconds for time, otherwise pieces.
    pub quantity: i64,
    /// The quantity that the price refers to, in the same unit.
    pub per: i64,
    /// The price for `per`, in micro-units, without the factor.
    pub price_micros: i64,
    /// The price multiplier, in hundredths of a percent.
    pub factor: i64,
    /// The exact amount, in micro-units.
    pub exact: Exact,
    /// The amount, rounded once, in micro-units.
    pub amount_micros: i64,
    /// The part of the month, when a fee is not charged in full.
    pub days: Option<Days>,
    /// How a credit or bonus was computed.
    pub service: Option<ServiceBasis>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum LineKind {
    /// Time, at the price of a band from 0.
    Time(usize),
    /// Pieces, at the price of a band from 0.
    Pieces(usize),
    /// Costs and values that were passed through.
    Passed,
    /// The flat amount due once a band is reached.
    Flat(usize),
    Fee,
    Minimum,
    /// A deduction for missing an SLA term.
    Credit,
    Bonus,
}

/// Why a bill cannot be made.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum RatingError {
    #[error("`{0}` is not a time zone")]
    UnknownZone(String),
    #[error("no calendar {0} is defined")]
    UnknownCalendar(CalendarId),
    #[error("`{0}` is not a day: expected YYYY-MM-DD")]
    Date(String),
    #[error(transparent)]
    Money(#[from] MoneyError),
    /// A sum overflowed 64-bit micro-units.
    #[error("the sum is out of range")]
    OutOfRange,
}

/// Charges a month.
///
/// # Errors
/// When a zone or calendar is unknown, currencies differ or a sum is out of range.
pub fn bill(it: &Billable<'_>) -> Result<Bill, RatingError> {
    bill_weighted(it, None)
}

pub(super) fn bill_weighted(
    it: &Billable<'_>,
    weights: Option<&BTreeMap<String, u32>>,
) -> Result<Bill, RatingError> {
    let mut usage: Vec<&Usage> = it.usage.iter().collect();
    usage.sort_by_key(|&it| (it.at, &it.name));
    usage.dedup_by_key(|it| &it.name);
    let contacts: Vec<&[Usage]> = usage.into_iter().map(std::slice::from_ref).collect();
    let (tariff, minimum) = (it.tariff, it.tariff.minimum);
    let version = Version {
        tariff,
        currency: it.currency,
        span: 0,
        counts: it.counts,
        contacts: &contacts,
        kept: it.kept,
    };
    let quarterly = minimum.is_some_and(|it| it.period == MinimumPeriod::Quarter);
    let month = ContractMonth {
        month: it.month,
        time_zone: it.time_zone,
        calendars: it.calendars,
        contract: it.contract,
        spans: &[VersionSpan { from: it.contract.0, to: it.contract.1, minimum }],
        versions: &[version],
        closing: it.closing,
        rated_micros: if quarterly { 0 } else { it.spent_micros },
        earlier_micros: if quarterly { it.spent_micros } else { 0 },
        weights,
    };
    bill_versions(&month)?.pop().ok_or(RatingError::OutOfRange)
}

/// Charges a month of a contract: one bill for each of its [`ContractMonth::versions`].
///
/// Prices of the same name share one monthly allowance, one count of short contacts and one position in the bands.
pub(crate) fn bill_versions(month: &ContractMonth<'_>) -> Result<Vec<Bill>, RatingError> {
    let mut meters: BTreeMap<(&str, bool), Meter<'_>> = BTreeMap::new();
    let mut unpriced = Vec::new();
    for version in month.versions {
        let (zone, bounds) = month.bounds(version.tariff)?;
        let period = (bounds.0.max(version.counts.0), bounds.1.min(version.counts.1));
        let surcharges = Surcharges::new(version.tariff, zone, month.calendars)?;
        for price in &version.tariff.prices {
            meters.entry(Meter::key(price)).or_default().measure(
                version,
                price,
                period,
                &surcharges,
                month.weights,
            );
        }
        unpriced.push(unpriced_of(version, period));
    }
    for meter in meters.values_mut() {
        let flats = apply(meter.charges.make_contiguous());
        meter.flats = if month.closing { flats } else { Vec::new() };
    }
    let (mut sheets, mut charges) = (Vec::new(), Vec::new());
    for version in month.versions {
        let (mut sheet, mut by_price) = (Sheet::new(version.currency), BTreeMap::new());
        for price in &version.tariff.prices {
            let Some(meter) = meters.get_mut(&Meter::key(price)) else { continue };
            by_price.insert(price.name.clone(), meter.write_next(version, &mut sheet)?);
        }
        sheets.push(sheet);
        charges.push(by_price);
    }
    if let Some(last) = month.versions.last().filter(|_| month.closing) {
        let (zone, bounds) = month.bounds(last.tariff)?;
        close(month, zone, bounds, &mut sheets)?;
    }
    let bills = sheets.into_iter().zip(charges).zip(unpriced).map(|((sheet, charges), unpriced)| {
        let total = sheet.lines.iter().map(|it| it.amount_micros).try_fold(0_i64, i64::checked_add);
        Ok(Bill {
            total_micros: total.ok_or(RatingError::OutOfRange)?,
            lines: sheet.lines,
            charges,
            unpriced,
        })
    });
    bills.collect()
}

impl<'a> ContractMonth<'a> {
    fn bounds(&self, tariff: &'a Tariff) -> Result<(&'a str, (Timestamp, Timestamp)), RatingError> {
        let zone = if tariff.time_zone.is_empty() { self.time_zone } else { &tariff.time_zone };
        Ok((zone, self.month.bounds(zone).ok_or_else(|| RatingError::UnknownZone(zone.to_owned()))?))
    }
}

/// The month of one price, across the versions that have it.
#[derive(Default)]
struct Meter<'a> {
    /// By version, in order.
    charges: VecDeque<(&'a Price, Vec<Charge>)>,
    /// Contacts that were free because they were short.
    short_count: u32,
    /// The flat amounts of the bands that were reached. They are due with the last version.
    flats: Vec<(usize, Money)>,
}

impl<'a> Meter<'a> {
    /// Milliseconds and pieces do not add up, so a price that changes between them starts anew.
    fn key(price: &Price) -> (&str, bool) {
        (&price.name, price.measure.timed())
    }

    /// Adds the next version's charges for each contact. The first short contacts are free, up to the price's limit.
    fn measure(
        &mut self,
        version: &Version<'_>,
        price: &'a Price,
        period: (Timestamp, Timestamp),
        surcharges: &Surcharges,
        weights: Option<&BTreeMap<String, u32>>,
    ) {
        let priced = |contact| Some((contact, priced_segments(version.tariff, price, contact)?));
        let mut contacts: Vec<_> = version.contacts.iter().copied().filter_map(priced).collect();
        contacts.sort_by_key(|&(contact, (at, _))| (at, contact.first().map(|it| &it.name)));
        let most = if price.short_count_max == 0 { u32::MAX } else { price.short_count_max };
        let mut charges = Vec::new();
        for (contact, (at, segments)) in contacts {
            let short =
                price.short_ms.0 > 0 && counted(price, contact) < price.short_ms && self.short_count < most;
            let free = contact.iter().find_map(|it| it.frees(price)).or(short.then_some(Free::Short));
            let mut charged = charge(price, at, &segments, period, surcharges, free);
            let weight = weights.and_then(|it| it.get(&contact.first()?.name)).copied().unwrap_or(1);
            charged.iter_mut().for_each(|it| it.repeat(weight.into()));
            if free == Some(Free::Short) && !charged.is_empty() {
                self.short_count = self.short_count.saturating_add(weight);
            }
            charges.extend(charged);
        }
        self.charges.push_back((price, charges));
    }

    /// Writes the lines of the next version, and gives its charges.
    fn write_next(&mut self, version: &Version<'_>, sheet: &mut Sheet) -> Result<Vec<Charge>, RatingError> {
        let Some((price, charges)) = self.charges.pop_front() else { return Ok(Vec::new()) };
        if price.measure == Measure::Passed {
            sheet.passed(price, version.contacts, &charges)?;
            return Ok(charges);
        }
        sheet.work(price, &charges)?;
        for (band, flat) in self.flats.iter().filter(|_| self.charges.is_empty()) {
            sheet.put(&price.name, LineKind::Flat(*band), 1, flat.micros, Exact::from_money(*flat))?;
        }
        Ok(charges)
    }
}

/// The work that begins in `period` and whose contact is neither exempt nor covered by a price of the version.
fn unpriced_of(version: &Version<'_>, period: (Timestamp, Timestamp)) -> Vec<String> {
    let priced = |usage: &Usage| {
        usage.exemption().is_some() || version.tariff.prices.iter().any(|price| usage.fits(price))
    };
    let contacts = version.contacts.iter().copied().filter(|contact| !contact.iter().any(priced));
    let work = contacts.flatten().filter(|it| !matches!(it.kind, UsageKind::Piece(Piece::Delivery(_))));
    work.filter(|it| (period.0..period.1).contains(&it.at)).map(|it| it.name.clone()).collect()
}

impl Bill {
    /// A price's quantities, in milliseconds or pieces: `measured + added = charged + free`.
    pub fn balance(&self, price: &str) -> Balance {
        let mut balance = Balance::default();
        for charge in self.charges.get(price).into_iter().flatten() {
            balance.measured += charge.measured;
            balance.added += charge.added;
            balance.charged += charge.charged();
            for (why, quantity) in &charge.free {
                *balance.free.entry(*why).or_default() += quantity;
            }
        }
        balance
    }
}

/// The split of the measured quantity.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Balance {
    pub measured: i64,
    pub added: i64,
    pub charged: i64,
    pub free: BTreeMap<Free, i64>,
}
