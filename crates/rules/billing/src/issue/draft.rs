//! What the invoice of a month would be, and what keeps it from being issued.

use std::collections::{BTreeMap, BTreeSet};

use jiff::civil::Date;
use jiff::tz::TimeZone;

use super::corrections::corrections;
use super::documents::Documents;
use super::vat::{self, TaxTreatment};
use super::{Refused, printed, sum};
use crate::balance::balance_of;
use crate::invoice::{Invoice, InvoiceError, invoice, whole_invoice};
use crate::ledger::Ledger;
use crate::measured::Charged;
use crate::segments::invoiced_items;
use crate::terms::{RULES, Terms};
use crate::unpriced::Unpriced;
use crate::versions::charged;
use trunkline_model::facts::{
    BillingFact, ChargedDay, InvoiceLine, InvoiceLineKind, Invoicing, IssuedDocument, Seller, VatSum,
    WorkPart,
};
use trunkline_model::vocabulary::{
    CalendarId, CompanyId, ContractId, Currency, Exact, InvoiceId, Millis, Money, Month, SellerId, Timestamp,
};

/// How long after its end a month without contact work waits for its figures. Reporting publishes a month in which every caller
/// abandoned well within this time, and publishes nothing for a company that has never had a contact.
const IDLE_MONTH_WAIT: Millis = Millis::from_secs(3_600);

/// The current lines of earlier months, or the error that prevents computing them.
pub type Settled = BTreeMap<String, Result<Vec<InvoiceLine>, InvoiceError>>;

#[derive(Clone, Copy)]
pub struct InvoiceInputs<'a> {
    /// Contracts, calendars, parties.
    pub terms: &'a Terms,
    /// The work of the month, and of every earlier one that is not in `settled`.
    pub ledger: &'a Ledger,
    /// The current cost of earlier months, from [`month_again`](super::month_again()). They are not recomputed.
    pub settled: &'a Settled,
    pub documents: &'a Documents,
    /// The work that no contract covers, or that its contract does not charge.
    pub unpriced: &'a Unpriced,
    /// Whether the month is issued although figures are missing on which credits and bonuses depend.
    pub without_figures: bool,
    /// The version of this program's time-zone data, such as `2026b`.
    pub tzdb: &'a str,
}

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum Problem {
    #[error("{month} is not over: it ends at {end}")]
    NotOver { month: Month, end: Timestamp },
    #[error("{month} is invoiced with {number}")]
    Issued { month: Month, number: String },
    #[error(
        "the company has no `invoicing` in the operator's document: address, seller and VAT are missing; enter them under Set-up, Clients"
    )]
    NoInvoicing,
    #[error("the operator's document has no seller {0}")]
    UnknownSeller(SellerId),
    /// Some work has no price, because no contract was in force for it.
    #[error("{unit} of {work_count} pieces of work has no price: no contract was in force for it")]
    Unpriced { unit: &'static str, work_count: u64 },
    /// Its credits and bonuses are not known yet.
    #[error(
        "the figures of {month} on which a credit or bonus depends ({}) are not published yet: wait for them, or issue without \
         figures, and the next invoice corrects it",
        .terms.join(", ")
    )]
    NoFigures { month: Month, terms: Vec<String> },
    #[error("{month}: {error}")]
    Unbillable {
        /// The month, or an earlier one that has to be corrected.
        month: Month,
        error: InvoiceError,
    },
    /// A correction is in another currency than this invoice.
    #[error(
        "{month} has to be corrected in {theirs}, and this invoice is in {ours}: cancel the invoice of {month}"
    )]
    OtherCurrency { month: Month, theirs: Currency, ours: Currency },
    /// EN 16931 allows no other VAT category beside O (BR-O-11).
    #[error(
        "{month} has to be corrected, and lines outside the scope of VAT cannot share an invoice with others: cancel the invoice of {month}"
    )]
    MixedVatScope {
        /// The earlier month, `YYYY-MM`.
        month: String,
    },
    /// There is nothing to invoice; an invoice needs at least one line.
    #[error("there is nothing to charge")]
    Nothing,
}

/// An invoice that is not issued.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Draft {
    pub company_id: CompanyId,
    pub company_name: String,
    pub month: Month,
    /// Start and end (exclusive).
    pub period: (Timestamp, Timestamp),
    /// `None` when there is nothing to charge.
    pub currency: Option<Currency>,
    pub seller: Option<Seller>,
    pub invoicing: Option<Invoicing>,
    /// The month's lines, then corrections of earlier months.
    pub lines: Vec<InvoiceLine>,
    /// By category and rate.
    pub vat: Vec<VatSum>,
    /// The sum of the lines, in micro-units.
    pub net_micros: i64,
    /// The sum of the VAT, in micro-units.
    pub tax_micros: i64,
    pub days: Vec<ChargedDay>,
    /// The digest of the month's items, hex.
    pub items_hash: String,
    /// The last fact of the company's stream that was taken into account.
    pub items_sequence: u64,
    /// The balance of the month's work time.
    pub balance: Vec<WorkPart>,
    /// The definitions that determine the amounts.
    pub pinned: Vec<String>,
    pub time_zone: String,
    /// The day on which it would be issued.
    pub issued_on: String,
    /// The due date; empty when none is agreed.
    pub due_on: String,
    /// Why it cannot be issued; empty when it can.
    pub problems: Vec<Problem>,
}

/// The invoice of a month as it would be at `now`.
///
/// # Errors
/// When the company or its zone is unknown. Whatever else is wrong is a [`Problem`].
pub fn draft(
    books: &InvoiceInputs<'_>,
    company_id: &CompanyId,
    month: Month,
    now: Timestamp,
) -> Result<Draft, InvoiceError> {
    let InvoiceInputs { terms, ledger, documents, unpriced, tzdb, .. } = *books;
    let company_name = terms.company_name(company_id).ok_or(InvoiceError::UnknownCompany)?.to_owned();
    let zone = terms.time_zone().to_owned();
    let period = month.bounds(&zone).ok_or_else(|| InvoiceError::UnknownZone(zone.clone()))?;
    let mut problems = Vec::new();
    let (_, end) = terms.month_in_any_zone(company_id, month).unwrap_or(period);
    if now < end {
        problems.push(Problem::NotOver { month, end });
    }
    if let Some(standing) = documents.invoice_of(company_id, &month.to_string()) {
        problems.push(Problem::Issued { month, number: standing.says.printed_number.clone() });
    }
    let invoicing = terms.invoicing(company_id, now).cloned();
    let seller = invoicing.as_ref().and_then(|it| terms.seller(&it.seller_id, now)).cloned();
    match (&invoicing, &seller) {
        (None, _) => problems.push(Problem::NoInvoicing),
        (Some(it), None) => problems.push(Problem::UnknownSeller(it.seller_id.clone())),
        (Some(_), Some(_)) => {}
    }
    let of_month = unpriced.all().filter(|(whose, of, ..)| *whose == company_id && *of == month);
    problems.extend(
        of_month.map(|(_, _, unit, count)| Problem::Unpriced {
            unit: unit.as_str(),
            work_count: count.work_count,
        }),
    );

    let mut currency = None;
    let (mut lines, mut items_hash) = (Vec::new(), String::new());
    let (mut balance, mut days) = (Vec::new(), Vec::new());
    match BilledMonth::of(terms, ledger, company_id, month) {
        Ok(BilledMonth { charged, mut invoice }) => {
            if now >= period.1 + IDLE_MONTH_WAIT && !has_contacts(ledger, company_id, period) {
                invoice.awaited.clear();
                invoice.lines.retain(|it| it.kind != InvoiceLineKind::Credit || it.amount_micros != 0);
            }
            if !invoice.awaited.is_empty() && now >= end && !books.without_figures {
                problems.push(Problem::NoFigures { month, terms: invoice.awaited });
            }
            let time = balance_of(terms, &[ledger], &charged, [unpriced], company_id, month)?;
            balance = time.into_parts();
            days = charged_days(terms, ledger, &charged, company_id, period, invoice.currency);
            (lines, currency, items_hash) = (invoice.lines, invoice.currency, invoice.items_hash.to_string());
        }
        Err(error) => problems.push(Problem::Unbillable { month, error }),
    }
    for line in &mut lines {
        line.vat_category = invoicing.as_ref().map(|it| it.vat_category.clone()).unwrap_or_default();
        line.vat_rate_milli_percent = invoicing.as_ref().map_or(0, |it| it.vat_rate_milli_percent);
    }
    match corrections(books, company_id, (month, &lines), invoicing.as_ref(), &mut currency) {
        Ok(corrections) => lines.extend(corrections),
        Err(problem) => problems.push(problem),
    }
    let outside_scope = invoicing.as_ref().map(|it| it.vat_category == "O");
    if let Some(line) = lines.iter().find(|it| outside_scope == Some(it.vat_category != "O")) {
        problems.push(Problem::MixedVatScope { month: line.corrected_month.clone() });
    }
    if lines.is_empty() && problems.is_empty() {
        problems.push(Problem::Nothing);
    }
    let reason = |way: &TaxTreatment| {
        let now = invoicing.iter().map(|it| (&it.vat_category, it.vat_rate_milli_percent, &it.vat_reason));
        let earlier = documents.standing(company_id).flat_map(|it| &it.says.vat);
        let earlier = earlier.map(|it| (&it.category, it.rate_milli_percent, &it.reason));
        let mut all = now.chain(earlier);
        all.find(|it| (it.0, it.1) == (&way.0, way.1)).map(|it| it.2.clone()).unwrap_or_default()
    };
    let vat = match currency {
        Some(currency) => vat::of_invoice(&lines, currency, reason).ok_or(InvoiceError::OutOfRange)?,
        None => Vec::new(),
    };
    let issued_on = local_day(now, &zone)?;
    let due_on = invoicing.as_ref().and_then(|it| due(issued_on, it.payment_day_count));
    Ok(Draft {
        company_id: company_id.clone(),
        company_name,
        month,
        period,
        currency,
        net_micros: sum(lines.iter().map(|it| it.amount_micros)).ok_or(InvoiceError::OutOfRange)?,
        tax_micros: sum(vat.iter().map(|it| it.tax_micros)).ok_or(InvoiceError::OutOfRange)?,
        days,
        balance,
        items_hash,
        items_sequence: ledger.next_sequence(company_id.as_str()).saturating_sub(1),
        pinned: pinned(terms, &lines, tzdb),
        time_zone: zone,
        issued_on: issued_on.to_string(),
        due_on: due_on.map(|it| it.to_string()).unwrap_or_default(),
        seller,
        invoicing,
        lines,
        vat,
        problems,
    })
}

impl Draft {
    /// The fact that issues this draft, with its seller's next number.
    pub(super) fn pin(self, documents: &Documents, invoice_id: &InvoiceId) -> Result<BillingFact, Refused> {
        let (Some(seller), Some(invoicing), Some(currency), []) =
            (self.seller, self.invoicing, self.currency, self.problems.as_slice())
        else {
            return Err(Refused::Problems(self.problems));
        };
        let number = documents.next_number(&seller.seller_id);
        let item_count = self.lines.iter().map(|it| it.item_count).fold(0_u64, u64::saturating_add);
        let document = IssuedDocument {
            printed_number: printed(&seller.number_prefix, number),
            seller,
            invoicing,
            company_name: self.company_name,
            month: self.month.to_string(),
            time_zone: self.time_zone,
            issued_on: self.issued_on,
            due_on: self.due_on,
            lines: self.lines,
            vat: self.vat,
            tax_micros: self.tax_micros,
            days: self.days,
            items_hash: self.items_hash,
            items_sequence: self.items_sequence,
            balance: self.balance,
            pinned: self.pinned,
            corrected_number: String::new(),
            corrected_issued_on: String::new(),
            reason: String::new(),
            request_key: String::new(),
            cancelling: false,
        };
        Ok(BillingFact::InvoiceIssued {
            invoice_id: invoice_id.clone(),
            company_id: self.company_id,
            number,
            period_from: self.period.0,
            period_to: self.period.1,
            currency,
            total: Money { currency, micros: self.net_micros },
            item_count,
            document: Some(Box::new(document)),
        })
    }
}

/// Whether the ledger has work for a contact of the company in a period.
fn has_contacts(ledger: &Ledger, company_id: &CompanyId, (from, to): (Timestamp, Timestamp)) -> bool {
    ledger.measured_in(company_id, from, to).any(|it| it.contact_id.is_some())
        || ledger.items_of(company_id, from, to).any(|it| it.contact_id.is_some())
}

/// The running invoice, with an id of its own for each line.
pub(super) fn month_lines(
    terms: &Terms,
    ledger: &Ledger,
    company_id: &CompanyId,
    month: Month,
) -> Result<Invoice, InvoiceError> {
    invoice(terms, ledger, company_id, month).map(with_line_ids)
}

/// The lines of a month, plus a zero line for each measured term that earns neither a credit nor a bonus.
pub(super) fn due_lines(
    terms: &Terms,
    ledger: &Ledger,
    company_id: &CompanyId,
    month: Month,
) -> Result<Vec<InvoiceLine>, InvoiceError> {
    let billed = BilledMonth::of(terms, ledger, company_id, month)?;
    let mut lines = billed.invoice.lines;
    for line in billed.charged.iter().flat_map(Charged::measured_term_lines) {
        if !lines.iter().any(|it| it.line_id == line.line_id) {
            lines.push(line);
        }
    }
    Ok(lines)
}

struct BilledMonth<'a> {
    charged: Vec<Charged<'a>>,
    invoice: Invoice,
}

impl<'a> BilledMonth<'a> {
    fn of(
        terms: &'a Terms,
        ledger: &Ledger,
        company_id: &CompanyId,
        month: Month,
    ) -> Result<Self, InvoiceError> {
        let charged = charged(terms, &[ledger], company_id, month)?;
        let invoice = whole_invoice(terms, &[ledger], &charged, company_id, month)?;
        Ok(Self { charged, invoice: with_line_ids(invoice) })
    }
}

fn with_line_ids(mut invoice: Invoice) -> Invoice {
    let mut seen: BTreeMap<String, u32> = BTreeMap::new();
    for line in &mut invoice.lines {
        let count = seen.entry(line.line_id.clone()).or_default();
        *count += 1;
        if *count > 1 {
            line.line_id = format!("{}/no-{count}", line.line_id);
        }
    }
    invoice
}

/// `ctr_aurora/2`, `cal_holidays/17`, `tzdb/2026b`, `rules/2`.
fn pinned(terms: &Terms, lines: &[InvoiceLine], tzdb: &str) -> Vec<String> {
    let contracts = lines.iter().filter_map(|line| {
        let line_id = line.line_id.strip_prefix(&format!("{}/", line.corrected_month));
        let mut parts = line_id.unwrap_or(&line.line_id).split('/');
        let contract_id = ContractId::parse(parts.next()?).ok()?;
        Some((contract_id, parts.next()?.parse::<u32>().ok()?))
    });
    let contracts: BTreeSet<(ContractId, u32)> = contracts.collect();
    let tariffs = contracts.iter().filter_map(|(id, version)| terms.contract(id, *version)?.tariff.as_ref());
    let calendars: BTreeSet<&CalendarId> =
        tariffs.flat_map(|it| &it.surcharges).filter_map(|it| it.calendar_id.as_ref()).collect();
    let calendars =
        calendars.into_iter().filter_map(|id| Some(format!("{id}/{}", terms.calendar_version(id)?)));
    let contracts = contracts.iter().map(|(id, version)| format!("{id}/{version}"));
    contracts.chain(calendars).chain([format!("tzdb/{tzdb}"), RULES.to_owned()]).collect()
}

pub(super) fn local_day(at: Timestamp, zone: &str) -> Result<Date, InvoiceError> {
    let unknown = || InvoiceError::UnknownZone(zone.to_owned());
    let time_zone = TimeZone::get(zone).map_err(|_| unknown())?;
    let instant = jiff::Timestamp::from_millisecond(at.0).map_err(|_| InvoiceError::OutOfRange)?;
    Ok(time_zone.to_datetime(instant).date())
}

fn due(issued_on: Date, day_count: u32) -> Option<Date> {
    issued_on.checked_add(jiff::Span::new().try_days(i64::from(day_count)).ok()?).ok()
}

/// What the items of each day cost, for the chart of the invoice. It is empty when an amount is out of range: the lines say why.
fn charged_days(
    terms: &Terms,
    ledger: &Ledger,
    charged: &[Charged<'_>],
    company_id: &CompanyId,
    period: (Timestamp, Timestamp),
    currency: Option<Currency>,
) -> Vec<ChargedDay> {
    let Some(currency) = currency else { return Vec::new() };
    let zone = terms.time_zone();
    let priced = invoiced_items(terms, &[ledger], company_id, period.0, period.1);
    let priced = priced.iter().map(|it| (it.occurred_at, it.amount()));
    let measured = charged.iter().flat_map(|it| it.items(&[ledger]));
    let measured = measured.map(|it| (it.work.began_at, it.amount));
    let mut sums: BTreeMap<Date, Exact> = BTreeMap::new();
    for (at, amount) in priced.chain(measured) {
        // Work that ends exactly at the end of the month belongs to its last day.
        let at = Timestamp(at.0.clamp(period.0.0, period.1.0 - 1));
        let Ok(day) = local_day(at, zone) else { return Vec::new() };
        let sum = sums.entry(day).or_insert(Exact::ZERO);
        let Some(more) = sum.checked_add(amount) else { return Vec::new() };
        *sum = more;
    }
    let days = sums.into_iter().map(|(day, sum)| {
        let amount_micros = sum.round_half_up(currency.smallest_micros())?;
        Some(ChargedDay { date: day.to_string(), amount_micros })
    });
    days.collect::<Option<Vec<_>>>().unwrap_or_default()
}
