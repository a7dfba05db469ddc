//! Computes invoice lines from items.
//!
//! Durations are rounded per contact or session, and money is exact. The sum of a line is rounded once, half-up, to the smallest
//! unit of its currency. A line therefore differs from its exact sum by at most half a cent, and agrees with quantity times
//! price.

use std::collections::BTreeMap;

use crate::details::with_counted_time;
use crate::ledger::{Item, Ledger};
use crate::measured::{Charged, MeasuredItem};
use crate::segments::invoiced_items;
use crate::tariff::bill::RatingError;
use crate::tariff::proration::{Proration, VersionSpan, top_up};
use crate::terms::Terms;
use crate::versions::charged;
use trunkline_model::facts::{Contract, InvoiceLine, InvoiceLineKind, LineDetails, MinimumPeriod, UsageUnit};
use trunkline_model::kernel::{StateHash, StateHasher};
use trunkline_model::vocabulary::{CompanyId, ContractId, Currency, Exact, Millis, Money, Month, Timestamp};

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Invoice {
    pub company_id: CompanyId,
    pub company_name: String,
    pub month: Month,
    /// `None` when there is neither an item nor a contract.
    pub currency: Option<Currency>,
    /// By contract, version and unit; a minimum after the lines of its contract.
    pub lines: Vec<InvoiceLine>,
    /// Sum of the lines, in micro-units.
    pub total_micros: i64,
    pub items_hash: StateHash,
    /// SLA terms that a credit or bonus depends on and that have no published figures yet.
    pub awaited: Vec<String>,
}

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum InvoiceError {
    #[error("no such company")]
    UnknownCompany,
    #[error("`{0}` is not a time zone")]
    UnknownZone(String),
    #[error("the month has items in {0} and {1}")]
    MixedCurrencies(Currency, Currency),
    /// A sum overflowed 64-bit micro-units.
    #[error("the sum is out of range")]
    OutOfRange,
    #[error(transparent)]
    Rating(#[from] RatingError),
}

/// The invoice of a company for a month, as far as its work is known.
///
/// The versions of a contract share its monthly minimum by their days. The minimum is due in full even if the contract ended in
/// the month, and counts the lines of all its versions. Signed-in time becomes an item when the session ends; the line says so.
/// [`invoice_of`] also counts work in progress.
///
/// # Errors
/// When the company or its zone is unknown, or the items do not add up to one amount in one currency.
pub fn invoice(
    terms: &Terms,
    ledger: &Ledger,
    company_id: &CompanyId,
    month: Month,
) -> Result<Invoice, InvoiceError> {
    invoice_of(terms, &[ledger], company_id, month)
}

/// The [`invoice`] over several books: the ledger first, then the work in progress (see [`going_on`](crate::going_on())).
pub fn invoice_of(
    terms: &Terms,
    books: &[&Ledger],
    company_id: &CompanyId,
    month: Month,
) -> Result<Invoice, InvoiceError> {
    let charged = charged(terms, books, company_id, month)?;
    whole_invoice(terms, books, &charged, company_id, month)
}

/// [`invoice_of`] with the month's tariff charges already computed.
pub(super) fn whole_invoice(
    terms: &Terms,
    books: &[&Ledger],
    charged: &[Charged<'_>],
    company_id: &CompanyId,
    month: Month,
) -> Result<Invoice, InvoiceError> {
    let zone = terms.time_zone();
    let (from, to) = month.bounds(zone).ok_or_else(|| InvoiceError::UnknownZone(zone.to_owned()))?;
    let items = invoiced_items(terms, books, company_id, from, to);
    let mut invoice = running_invoice(terms, items.iter().map(|it| &**it), company_id, month)?;
    if charged.is_empty() {
        return Ok(invoice);
    }
    invoice.lines.extend(charged.iter().flat_map(|it| it.lines(terms, books)));
    invoice.awaited = charged.iter().flat_map(Charged::awaited).cloned().collect();
    let total = invoice.lines.iter().map(|line| line.amount_micros).try_fold(0_i64, i64::checked_add);
    invoice.total_micros = total.ok_or(InvoiceError::OutOfRange)?;
    let mut hasher = StateHasher::new();
    hasher.text(&invoice.items_hash.to_string());
    books.iter().flat_map(|it| it.measured_in(company_id, from, to)).for_each(|work| {
        hasher.canonical_v1(work);
    });
    invoice.items_hash = hasher.finish();
    Ok(invoice)
}

/// What tariffs charge a company for each piece of work of a month, line by line.
pub fn measured_items<'a>(
    terms: &Terms,
    ledger: &'a Ledger,
    company_id: &CompanyId,
    month: Month,
) -> Result<Vec<MeasuredItem<'a>>, InvoiceError> {
    measured_items_of(terms, &[ledger], company_id, month)
}

/// The [`measured_items`] over several books, as in [`invoice_of`].
pub fn measured_items_of<'a>(
    terms: &Terms,
    books: &[&'a Ledger],
    company_id: &CompanyId,
    month: Month,
) -> Result<Vec<MeasuredItem<'a>>, InvoiceError> {
    let charged = charged(terms, books, company_id, month)?;
    Ok(charged.iter().flat_map(|it| it.items(books)).collect())
}

/// The part of an [`invoice`] that is priced item by item.
///
/// `items` are the company's items of that month, in any order, as [`invoiced_items`] gives them.
pub fn running_invoice<'a>(
    terms: &Terms,
    items: impl IntoIterator<Item = &'a Item>,
    company_id: &CompanyId,
    month: Month,
) -> Result<Invoice, InvoiceError> {
    let company_name = terms.company_name(company_id).ok_or(InvoiceError::UnknownCompany)?.to_owned();
    let zone = terms.time_zone();
    let (from, to) = month.bounds(zone).ok_or_else(|| InvoiceError::UnknownZone(zone.to_owned()))?;
    let mut items: Vec<&Item> = items.into_iter().collect();
    items.sort_by(|left, right| left.item_id.cmp(&right.item_id));

    let contracts = terms.contracts_in(company_id, from, to);
    let currencies = items.iter().map(|it| it.price.currency).chain(contracts.iter().map(|it| it.currency));
    let currency = one_currency(currencies)?;

    let mut lines: BTreeMap<(ContractId, u32, bool, &str), InvoiceLine> = BTreeMap::new();
    for ((contract_id, version, unit), group) in by_line(items.iter().copied()) {
        let line = usage_line(terms, &group)?;
        lines.insert((contract_id.clone(), version, false, unit.as_str()), line);
    }
    for contract in contracts {
        let of_contract = lines.iter().filter(|((id, ..), _)| *id == contract.contract_id);
        let used = of_contract.map(|(_, line)| line.amount_micros).try_fold(0_i64, i64::checked_add);
        if let Some(line) = minimum_line(terms, contract, (from, to), used.ok_or(InvoiceError::OutOfRange)?)?
        {
            lines.insert((contract.contract_id.clone(), u32::MAX, true, "monthly_minimum"), line);
        }
    }
    let lines: Vec<InvoiceLine> = lines.into_values().collect();
    let total = lines.iter().map(|line| line.amount_micros).try_fold(0_i64, i64::checked_add);
    let mut hasher = StateHasher::new();
    for item in &items {
        hasher.canonical_v1(item);
    }
    Ok(Invoice {
        company_id: company_id.clone(),
        company_name,
        month,
        currency,
        total_micros: total.ok_or(InvoiceError::OutOfRange)?,
        items_hash: hasher.finish(),
        lines,
        awaited: Vec::new(),
    })
}

/// The sum of the lines that these items make, in micro-units.
pub(super) fn rated_micros<'a>(
    terms: &Terms,
    items: impl Iterator<Item = &'a Item>,
) -> Result<i64, InvoiceError> {
    by_line(items).values().try_fold(0_i64, |sum, group| {
        sum.checked_add(usage_line(terms, group)?.amount_micros).ok_or(InvoiceError::OutOfRange)
    })
}

type LineKey<'a> = (&'a ContractId, u32, UsageUnit);

fn by_line<'a>(items: impl Iterator<Item = &'a Item>) -> BTreeMap<LineKey<'a>, Vec<&'a Item>> {
    let mut groups: BTreeMap<LineKey<'a>, Vec<&Item>> = BTreeMap::new();
    for item in items {
        groups.entry((&item.contract_id, item.contract_version, item.unit)).or_default().push(item);
    }
    groups
}

fn one_currency(currencies: impl Iterator<Item = Currency>) -> Result<Option<Currency>, InvoiceError> {
    let mut found = None;
    for currency in currencies {
        match found {
            Some(before) if before != currency => {
                return Err(InvoiceError::MixedCurrencies(before, currency));
            }
            _ => found = Some(currency),
        }
    }
    Ok(found)
}

/// The line of the items of one contract version and unit; there is at least one item.
fn usage_line(terms: &Terms, group: &[&Item]) -> Result<InvoiceLine, InvoiceError> {
    let first = group.first().ok_or(InvoiceError::OutOfRange)?;
    let sum = group.iter().map(|item| item.amount()).try_fold(Exact::ZERO, Exact::checked_add);
    let amount = sum
        .and_then(|sum| sum.round_half_up(first.price.currency.smallest_micros()))
        .ok_or(InvoiceError::OutOfRange)?;
    let contract = terms.contract(&first.contract_id, first.contract_version);
    let going_on = group.iter().filter(|it| it.goes_on()).count();
    let (line_id, description) = (first.line_id(), description(first, contract, going_on));
    let price = contract.and_then(|it| it.as_tariff().prices.pop());
    let named = LineDetails::named(first.unit.as_str());
    Ok(InvoiceLine {
        details: Some(Box::new(price.iter().fold(named, |named, it| with_counted_time(it, named)))),
        item_count: group.len() as u64,
        measured_ms: group.iter().map(|item| item.measured_ms).sum(),
        billed_ms: group.iter().map(|item| item.billed_ms).sum(),
        price_micros: first.price.micros,
        price_per_ms: first.price_per_ms,
        ..InvoiceLine::new(line_id, InvoiceLineKind::Time, description, amount)
    })
}

/// The description of an item's line, of which `going_on` items are still in progress.
fn description(item: &Item, contract: Option<&Contract>, going_on: usize) -> String {
    let what = match (item.unit, going_on) {
        (UsageUnit::TalkTime, _) => "talk time".to_owned(),
        (UsageUnit::WorkTime, _) => "agent work time (talk, hold, wrap-up)".to_owned(),
        (UsageUnit::SignedInTime, 0) => "signed-in time of ended agent sessions".to_owned(),
        (UsageUnit::SignedInTime, count) => {
            format!("signed-in time of agent sessions, {count} of which go on")
        }
    };
    let seconds = |span: Millis| span.0 as f64 / 1000.0;
    let increments = contract.map_or_else(String::new, |it| {
        format!(", in {}/{} s", seconds(it.first_increment_ms), seconds(it.increment_ms))
    });
    format!("{what} at {} per {} s{increments}", item.price, seconds(item.price_per_ms))
}

/// The top-up of a contract that has one price throughout the month; `contract` is its last version. In a month with a tariff,
/// the tariff charges the top-up.
fn minimum_line(
    terms: &Terms,
    contract: &Contract,
    month: (Timestamp, Timestamp),
    used_micros: i64,
) -> Result<Option<InvoiceLine>, InvoiceError> {
    let versions = terms.versions_in(&contract.contract_id, month.0, month.1);
    if versions.iter().any(|(.., it)| it.tariff.is_some()) {
        return Ok(None);
    }
    let spans: Vec<VersionSpan> = versions.iter().map(VersionSpan::of).collect();
    let round = |exact: Exact| exact.round_half_up(contract.currency.smallest_micros());
    let amounts = Proration::new(terms.time_zone(), month, &spans).and_then(|proration| {
        let minimum = proration.minimum(&spans, MinimumPeriod::Month)?;
        round(minimum).zip(round(top_up(minimum, used_micros)?))
    });
    let (minimum_micros, rest_micros) = amounts.ok_or(InvoiceError::OutOfRange)?;
    let minimum = Money { currency: contract.currency, micros: minimum_micros };
    let line_id = format!("{}/{}/monthly_minimum", contract.contract_id, contract.version);
    let description = format!("up to the monthly minimum of {minimum}");
    Ok((rest_micros > 0).then(|| InvoiceLine {
        details: Some(Box::new(LineDetails::of_minimum(minimum_micros, rest_micros))),
        ..InvoiceLine::new(line_id, InvoiceLineKind::Minimum, description, rest_micros)
    }))
}

/// The month that contains `now` in the operator's zone.
///
/// # Errors
/// When the zone is unknown.
pub fn month_at(terms: &Terms, now: Timestamp) -> Result<Month, InvoiceError> {
    Month::of(now, terms.time_zone()).ok_or_else(|| InvoiceError::UnknownZone(terms.time_zone().to_owned()))
}

/// The month to which a company's work at `now` is charged. Near the turn of a month, a tariff's zone decides.
///
/// # Errors
/// When a zone is unknown.
pub fn running_month(terms: &Terms, company_id: &CompanyId, now: Timestamp) -> Result<Month, InvoiceError> {
    let month = month_at(terms, now)?;
    for month in [month.previous(), Some(month), month.next()].into_iter().flatten() {
        let zone = terms.charging_zone(company_id, month);
        if now < month.bounds(zone).ok_or_else(|| InvoiceError::UnknownZone(zone.to_owned()))?.1 {
            return Ok(month);
        }
    }
    Err(InvoiceError::OutOfRange)
}
