//! The items that a dispute or a correction is about.

use crate::invoice::{InvoiceError, measured_items};
use crate::issue::{Document, Documents, issued_ledger, issued_terms};
use crate::ledger::Ledger;
use crate::segments::invoiced_items;
use crate::terms::Terms;
use trunkline_model::facts::RatedItem;
use trunkline_model::vocabulary::{CompanyId, ContactId, Exact, Month, Timestamp};

/// The items of an invoice line, or those of one contact; by time, then id.
///
/// # Errors
/// When the month cannot be added up.
pub fn evidence(
    terms: &Terms,
    ledger: &Ledger,
    invoice: &Document,
    line_id: &str,
    contact_id: Option<&ContactId>,
) -> Result<Vec<RatedItem>, InvoiceError> {
    let says = &invoice.says;
    let line = invoice.line(line_id).map(|it| it.corrected_month.as_str()).unwrap_or_default();
    let (month, of_month) = match line {
        "" => (says.month.as_str(), line_id),
        month => (month, line_id.split_once('/').map_or("", |(_, of_month)| of_month)),
    };
    let Some(month) = Month::parse(month) else { return Ok(Vec::new()) };
    let terms = issued_terms(terms, invoice);
    let bounds = month.bounds(&says.time_zone).unwrap_or_default();
    let ledger = issued_ledger(ledger, invoice);
    items_of_line(&terms, &ledger, &invoice.company_id, (month, bounds), (line_id, of_month), contact_id)
}

/// The items behind an invoice's corrections of `month`: those that were recorded since the company's invoice before it.
///
/// # Errors
/// When the month cannot be added up.
pub fn late_items(
    terms: &Terms,
    ledger: &Ledger,
    documents: &Documents,
    invoice: &Document,
    month: Month,
) -> Result<Vec<RatedItem>, InvoiceError> {
    // On a reissue, such a line takes off what another invoice has charged already. The month's own lines have its items.
    if Month::parse(&invoice.says.month) == Some(month) {
        return Ok(Vec::new());
    }
    // Only the documents before it count, so that a later cancellation does not change its items.
    let mut standing: Vec<&Document> = Vec::new();
    for earlier in
        documents.of_company(&invoice.company_id).take_while(|it| it.invoice_id != invoice.invoice_id)
    {
        match &earlier.corrects {
            None => standing.push(earlier),
            Some(corrected) => standing.retain(|it| !earlier.says.cancelling || it.invoice_id != *corrected),
        }
    }
    let since = standing.last().map_or(0, |it| it.says.items_sequence);
    let mut items = Vec::new();
    for line in invoice.says.lines.iter().filter(|it| Month::parse(&it.corrected_month) == Some(month)) {
        items.extend(evidence(terms, ledger, invoice, &line.line_id, None)?);
    }
    items.retain(|it| ledger.written_after(&it.item_id, since));
    Ok(items)
}

/// `of_month` is the id that the line `line_id` has on the invoice of `month` itself.
pub(super) fn items_of_line(
    terms: &Terms,
    ledger: &Ledger,
    company_id: &CompanyId,
    (month, (from, to)): (Month, (Timestamp, Timestamp)),
    (line_id, of_month): (&str, &str),
    contact_id: Option<&ContactId>,
) -> Result<Vec<RatedItem>, InvoiceError> {
    let items = invoiced_items(terms, &[ledger], company_id, from, to);
    let wanted = |of: &Option<ContactId>| contact_id.is_none() || of.as_ref() == contact_id;
    let priced = items.into_iter().filter(|it| it.line_id() == of_month && wanted(&it.contact_id));
    let priced = priced.map(|it| RatedItem {
        item_id: it.item_id.clone(),
        line_id: line_id.to_owned(),
        contact_id: it.contact_id.clone(),
        agent_id: it.agent_id.clone(),
        measured_ms: it.measured_ms,
        billed_ms: it.billed_ms,
        occurred_at: it.occurred_at,
        causes: it.causes.clone(),
        exact_amount: text(it.amount()),
    });
    let measured = measured_items(terms, ledger, company_id, month)?;
    let measured = measured.into_iter().filter(|it| it.line_id == of_month && wanted(&it.work.contact_id));
    let measured = measured.map(|it| RatedItem {
        item_id: it.work.item_id.clone(),
        line_id: line_id.to_owned(),
        contact_id: it.work.contact_id.clone(),
        agent_id: it.work.agent_id.clone(),
        measured_ms: it.measured_ms(),
        billed_ms: it.billed_ms,
        occurred_at: it.work.ended_at,
        causes: it.work.causes.clone(),
        exact_amount: text(it.amount),
    });
    let mut found: Vec<RatedItem> = priced.chain(measured).collect();
    found.sort_by(|left, right| (left.occurred_at, &left.item_id).cmp(&(right.occurred_at, &right.item_id)));
    Ok(found)
}

fn text(amount: Exact) -> String {
    format!("{}/{}", amount.numerator(), amount.denominator())
}
