//! Compares the current cost of earlier months with what was invoiced for them.
//!
//! A month is recomputed as a whole, with the zone and calendars that its invoice pinned, so a late call is priced correctly
//! under bands, a minimum and caps. The invoiced amount is the sum of all uncancelled invoices, corrections included, so no
//! difference is charged twice. Credit notes do not count: their credits remain in effect (`credited.rs`). Each correction names
//! its cause.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};

use super::credited::{ALREADY_CREDITED, CARRIED_SUFFIX, Credited, withheld_line};
use super::documents::{Document, Documents};
use super::draft::{InvoiceInputs, Problem, due_lines};
use super::limits::excess_credit;
use crate::details::price_correction;
use crate::invoice::InvoiceError;
use crate::ledger::Ledger;
use crate::terms::{RULES, Terms};
use trunkline_model::facts::{InvoiceLine, InvoiceLineKind, Invoicing};
use trunkline_model::vocabulary::{CalendarId, CompanyId, Currency, Millis, Month};

/// Separates the text of a correction from its cause.
const CAUSE_LEAD: &str = ". Cause: ";

/// The total that uncancelled invoices charge for one line of a month.
struct Charged<'a> {
    line: &'a InvoiceLine,
    currency: Currency,
    amount_micros: i64,
    item_count: u64,
    piece_count: i128,
    measured_ms: Millis,
    billed_ms: Millis,
}

/// By month and line, under the ids that the lines have on the month's own invoice. The invoice of the month `but` is left out.
fn charged<'a>(
    documents: &'a Documents,
    company_id: &CompanyId,
    but: &str,
) -> BTreeMap<&'a str, BTreeMap<&'a str, Charged<'a>>> {
    let mut months: BTreeMap<&str, BTreeMap<&str, Charged<'_>>> = BTreeMap::new();
    for document in documents.standing(company_id).filter(|it| it.says.month != but) {
        for line in &document.says.lines {
            let (month, line_id) = month_and_id(document, line);
            let charged = months.entry(month).or_default().entry(line_id).or_insert(Charged {
                line,
                currency: document.currency,
                amount_micros: 0,
                item_count: 0,
                piece_count: 0,
                measured_ms: Millis::ZERO,
                billed_ms: Millis::ZERO,
            });
            charged.amount_micros = charged.amount_micros.saturating_add(line.amount_micros);
            charged.item_count = charged.item_count.saturating_add(line.item_count);
            charged.piece_count += signed_pieces(line);
            charged.measured_ms = charged.measured_ms + line.measured_ms;
            charged.billed_ms = charged.billed_ms + line.billed_ms;
        }
    }
    months
}

/// The pieces that a line charges; negative for a correction downwards. A lump sum has only its number of items.
fn signed_pieces(line: &InvoiceLine) -> i128 {
    let count = i128::from(if line.piece_count == 0 { line.item_count } else { line.piece_count });
    if line.amount_micros < 0 { -count } else { count }
}

/// The month that a line of a document is about, and the id that the line has on that month's own invoice.
pub(super) fn month_and_id<'a>(document: &'a Document, line: &'a InvoiceLine) -> (&'a str, &'a str) {
    match line.corrected_month.as_str() {
        "" => (&document.says.month, &line.line_id),
        month => (month, line.line_id.split_once('/').map_or("", |(_, line_id)| line_id)),
    }
}

/// A line for each difference, by month, for the invoice of `month` with `own_lines`. `currency` is that of the invoice, and becomes
/// that of the corrections when there is none.
///
/// If this month's earlier invoice was cancelled, other invoices may still carry corrections for the month; these are deducted.
pub(super) fn corrections(
    books: &InvoiceInputs<'_>,
    company_id: &CompanyId,
    (month, own_lines): (Month, &[InvoiceLine]),
    invoicing: Option<&Invoicing>,
    currency: &mut Option<Currency>,
) -> Result<Vec<InvoiceLine>, Problem> {
    let (documents, own) = (books.documents, month.to_string());
    let mut months = charged(documents, company_id, &own);
    months.entry(&own).or_default();
    let mut lines = Vec::new();
    for (of, charged) in months {
        let Some(of_month) = Month::parse(of) else { continue };
        let credited = Credited::of(documents, company_id, of);
        let more = if of == own {
            let cause = |_: &InvoiceLine| "an earlier invoice already has this correction".to_owned();
            let excess = excess_credit(books.terms, books.ledger, documents, company_id, month)
                .map_err(|error| Problem::Unbillable { month, error })?;
            differences(of, &credited.lines(own_lines, excess), &charged, invoicing, cause)
        } else {
            // A month that was cancelled and not reissued is corrected by its next invoice.
            let Some(invoice) = documents.invoice_of(company_id, of) else { continue };
            let mut due = lines_by_now(books, invoice)
                .map_err(|error| Problem::Unbillable { month: of_month, error })?;
            let excess = due.pop_if(|it| it.line_id == ALREADY_CREDITED).map_or(0, |it| it.amount_micros);
            due.extend(credited.lines(&due, excess));
            let cause = |line: &InvoiceLine| cause(documents, invoice, line.kind);
            differences(of, &due, &charged, Some(&invoice.says.invoicing), cause)
        };
        let theirs = charged.values().next().map(|it| it.currency).or(credited.currency);
        let Some(theirs) = theirs.filter(|_| !more.is_empty()) else { continue };
        match *currency {
            Some(ours) if ours != theirs => {
                return Err(Problem::OtherCurrency { month: of_month, theirs, ours });
            }
            _ => *currency = Some(theirs),
        }
        lines.extend(more);
    }
    Ok(lines)
}

/// Why a line is a correction; `None` for other lines, and for corrections that were issued without a cause.
pub fn correction_cause(line: &InvoiceLine) -> Option<&str> {
    let (_, cause) = line.description.rsplit_once(CAUSE_LEAD).filter(|_| !line.corrected_month.is_empty())?;
    Some(cause)
}

/// A line's description, without the month and the cause of a correction.
pub(super) fn subject(line: &InvoiceLine) -> &str {
    let Some(text) = line.description.strip_prefix(&lead(&line.corrected_month)) else {
        return &line.description;
    };
    text.rsplit_once(CAUSE_LEAD).map_or(text, |(subject, _)| subject)
}

fn lead(month: &str) -> String {
    format!("Correction of {month}: ")
}

/// The terms by which the month of an invoice is computed again: with the zone and the calendars that it pinned.
pub fn pinned_terms<'a>(terms: &'a Terms, invoice: &Document) -> Cow<'a, Terms> {
    let calendars = invoice.says.pinned.iter().filter_map(|it| {
        let (id, revision) = it.split_once('/')?;
        Some((CalendarId::parse(id).ok()?, revision.parse().ok()?))
    });
    terms.as_pinned(&invoice.says.time_zone, &calendars.collect::<Vec<_>>())
}

/// The current cost of an invoice's month, under its [`pinned_terms`]. If contacts were credited beyond what they cost now, a
/// last line, [`ALREADY_CREDITED`], has the excess.
pub fn month_again(
    terms: &Terms,
    ledger: &Ledger,
    documents: &Documents,
    invoice: &Document,
) -> Result<Vec<InvoiceLine>, InvoiceError> {
    let month = Month::parse(&invoice.says.month).ok_or(InvoiceError::OutOfRange)?;
    let mut lines = due_lines(terms, ledger, &invoice.company_id, month)?;
    lines.extend(withheld_line(excess_credit(terms, ledger, documents, &invoice.company_id, month)?));
    Ok(lines)
}

fn lines_by_now(books: &InvoiceInputs<'_>, invoice: &Document) -> Result<Vec<InvoiceLine>, InvoiceError> {
    match books.settled.get(&invoice.says.month) {
        Some(lines) => lines.clone(),
        None => month_again(&pinned_terms(books.terms, invoice), books.ledger, books.documents, invoice),
    }
}

/// Why a line of this kind differs from what `invoice` and its corrections charged.
fn cause(documents: &Documents, invoice: &Document, kind: InvoiceLineKind) -> String {
    let issued = format!("{} of {}", invoice.says.printed_number, invoice.says.issued_on);
    // The first invoice under the present rules corrects every earlier month to them.
    let mut since =
        documents.standing(&invoice.company_id).skip_while(|it| it.invoice_id != invoice.invoice_id);
    let present_rules = since.any(|it| it.says.pinned.iter().any(|it| it == RULES));
    let rule = match kind {
        InvoiceLineKind::Credit | InvoiceLineKind::Bonus if present_rules => {
            return format!("the service figures or the charges at risk changed after {issued}");
        }
        InvoiceLineKind::Fee if present_rules => return format!("the contract changed after {issued}"),
        InvoiceLineKind::Passed => return format!("costs were recorded after {issued}"),
        _ if present_rules => return format!("work or costs were recorded after {issued}"),
        InvoiceLineKind::Time | InvoiceLineKind::Pieces | InvoiceLineKind::Flat => {
            "a contact counts once and at least its first increment; allowances and bands count once a month"
        }
        InvoiceLineKind::Fee => "fees are prorated by contract version",
        InvoiceLineKind::Minimum => {
            "the minimum is prorated by contract version and follows the corrected charges"
        }
        InvoiceLineKind::Credit | InvoiceLineKind::Bonus => {
            "credits follow from the latest figures, unrounded, and from the whole month's charges"
        }
    };
    format!("{issued} is recomputed, with all work known by now, under a corrected rule: {rule}")
}

/// The corrections that make what was `charged` for a month equal to what is `due`. A line that was not charged before is taxed
/// by `invoicing`.
fn differences(
    month: &str,
    due: &[InvoiceLine],
    charged: &BTreeMap<&str, Charged<'_>>,
    invoicing: Option<&Invoicing>,
    cause: impl Fn(&InvoiceLine) -> String,
) -> Vec<InvoiceLine> {
    let due: BTreeMap<&str, &InvoiceLine> = due.iter().map(|it| (it.line_id.as_str(), it)).collect();
    let line_ids: BTreeSet<&str> = due.keys().chain(charged.keys()).copied().collect();
    let lines = line_ids.into_iter().filter_map(|line_id| {
        let (now, before) = (due.get(line_id).copied(), charged.get(line_id));
        let difference =
            now.map_or(0, |it| it.amount_micros).saturating_sub(before.map_or(0, |it| it.amount_micros));
        let mut line = (difference != 0).then(|| correction(month, line_id, now, before, difference))?;
        if let Some((corrected, of_month)) = now.or(before.map(|it| it.line)).zip(charged.values().next()) {
            let piece_count = now.map_or(0, signed_pieces) - before.map_or(0, |it| it.piece_count);
            price_correction(&mut line, corrected, piece_count, of_month.currency);
        }
        let cause = match line_id {
            ALREADY_CREDITED => "what a credit note gave back is not given back twice".to_owned(),
            _ if line_id.ends_with(CARRIED_SUFFIX) => {
                "the credited invoice was cancelled, and the credit stands".to_owned()
            }
            _ => cause(&line),
        };
        line.description = format!("{}{CAUSE_LEAD}{cause}", line.description);
        if let Some(invoicing) = invoicing.filter(|_| before.is_none()) {
            line.vat_category.clone_from(&invoicing.vat_category);
            line.vat_rate_milli_percent = invoicing.vat_rate_milli_percent;
        }
        Some(line)
    });
    lines.collect()
}

/// `Correction of 2026-11: talk time …`.
fn correction(
    month: &str,
    line_id: &str,
    now: Option<&InvoiceLine>,
    before: Option<&Charged<'_>>,
    amount_micros: i64,
) -> InvoiceLine {
    let lead = lead(month);
    let like = now.or(before.map(|it| it.line));
    let text = like.map(subject);
    let taxed = before.map(|it| it.line);
    // A line with a zero amount does not distinguish a credit from a bonus.
    let kind = now.filter(|it| it.amount_micros != 0).or(taxed).map_or(InvoiceLineKind::Fee, |it| it.kind);
    let time = |now: Option<Millis>, before: Option<Millis>| {
        Millis(now.unwrap_or_default().0 - before.unwrap_or_default().0)
    };
    InvoiceLine {
        item_count: now.map_or(0, |it| it.item_count).saturating_sub(before.map_or(0, |it| it.item_count)),
        measured_ms: time(now.map(|it| it.measured_ms), before.map(|it| it.measured_ms)),
        billed_ms: time(now.map(|it| it.billed_ms), before.map(|it| it.billed_ms)),
        corrected_month: month.to_owned(),
        details: like.and_then(|it| it.details.clone()),
        vat_category: taxed.map(|it| it.vat_category.clone()).unwrap_or_default(),
        vat_rate_milli_percent: taxed.map_or(0, |it| it.vat_rate_milli_percent),
        ..InvoiceLine::new(
            format!("{month}/{line_id}"),
            kind,
            format!("{lead}{}", text.unwrap_or_default()),
            amount_micros,
        )
    }
}
