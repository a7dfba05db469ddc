//! The sum of an invoice's lines is the sum of its items, rounded once a line. The time of a contact is rounded once, however
//! many items it has.
//!
//! Otherwise a company that adds up the items gets a different amount.

use std::collections::{BTreeMap, BTreeSet};

use trunkline_billing_rules::{Item, Month, Terms, invoiced_items, running_invoice};
use trunkline_model::facts::PricedPer;
use trunkline_model::vocabulary::{CompanyId, Exact, Millis};

use super::{Invariant, Violation};
use crate::verifier::Check;
use crate::verifier::contacts::ContactPart;
use crate::verifier::items::ItemPart;
use crate::verifier::months::MonthPart;

pub const INVARIANT: Invariant = Invariant {
    name: "lines_sum_their_items",
    promise: "an invoice line is the exact sum of its items, rounded once",
    start: |context| Box::new(Lines(&context.terms)),
};

struct Lines<'a>(&'a Terms);

impl Check for Lines<'_> {
    fn items(&mut self, part: &ItemPart, found: &mut Vec<Violation>) {
        let zone = self.0.time_zone();
        let undated = part
            .ledger
            .items()
            .filter(|it| Month::of(it.occurred_at, zone).and_then(|it| it.bounds(zone)).is_none());
        for company_id in undated.map(|it| &it.company_id).collect::<BTreeSet<_>>() {
            found.push(Violation::of(INVARIANT.name, company_id, format!("`{zone}` is not a time zone")));
        }
    }

    fn contacts(&mut self, ContactPart { ledger, .. }: &ContactPart<'_>, found: &mut Vec<Violation>) {
        let zone = self.0.time_zone();
        let months = ledger.items().filter_map(|it| Some((&it.company_id, Month::of(it.occurred_at, zone)?)));
        let mut invoiced = Vec::new();
        for (company_id, month) in months.collect::<BTreeSet<_>>() {
            let Some((from, to)) = month.bounds(zone) else { continue };
            invoiced.extend(invoiced_items(self.0, &[ledger], company_id, from, to));
        }
        found.extend(rounded_once(self.0, invoiced.iter().map(|it| &**it)));
    }

    /// Makes the invoice and adds up its items again.
    fn month(&mut self, part: &MonthPart<'_>, found: &mut Vec<Violation>) {
        let (company_id, (from, to)) = (part.company_id, part.report.period);
        if part.ledger.items_of(company_id, from, to).next().is_some() {
            let items = invoiced_items(self.0, &[&part.ledger], company_id, from, to);
            found.extend(one(
                self.0,
                company_id,
                part.month,
                &items.iter().map(|it| &**it).collect::<Vec<_>>(),
            ));
        }
    }
}

/// Counts the increments of each contact that has several items, over all months.
fn rounded_once<'a>(terms: &Terms, items: impl Iterator<Item = &'a Item>) -> Vec<Violation> {
    let contract = |item: &Item| terms.contract(&item.contract_id, item.contract_version);
    let mut contacts: BTreeMap<_, Vec<&Item>> = BTreeMap::new();
    let per_contact = |item: &Item| contract(item).is_some_and(|it| it.priced_per == PricedPer::Contact);
    // The version under which a contact began decides. Earlier releases let each item's own version decide.
    for item in items.filter(|it| it.sliced || per_contact(it)) {
        if let Some(contact_id) = &item.contact_id {
            contacts.entry((contact_id, &item.contract_id)).or_default().push(item);
        }
    }
    let wrong =
        contacts.into_iter().filter(|(_, items)| items.len() > 1).filter_map(|((contact_id, _), items)| {
            let timed = items.iter().filter(|it| it.measured_ms > Millis::ZERO || !it.sliced);
            let began = timed.min_by_key(|it| it.occurred_at - it.measured_ms - it.outage_ms);
            let version = contract(began.filter(|it| per_contact(it))?)?;
            let measured: Millis = items.iter().map(|it| it.measured_ms).sum();
            let charged: Millis = items.iter().map(|it| it.billed_ms).sum();
            let (first, next) = (version.first_increment_ms.0, version.increment_ms.0.max(1));
            let expected = Millis(first + ((measured.0 - first).max(0) + next - 1) / next * next);
            let message =
                format!("{measured} in {} items are charged as {charged}, not {expected}", items.len());
            (measured > Millis::ZERO && charged != expected)
                .then(|| Violation::of(INVARIANT.name, contact_id, message))
        });
    wrong.collect()
}

fn one(terms: &Terms, company_id: &CompanyId, month: Month, items: &[&Item]) -> Vec<Violation> {
    let wrong = |message: String| Violation::of(INVARIANT.name, format!("{company_id} {month}"), message);
    let invoice = match running_invoice(terms, items.iter().copied(), company_id, month) {
        Ok(invoice) => invoice,
        Err(error) => return vec![wrong(error.to_string())],
    };
    let mut sums: BTreeMap<String, Option<Exact>> = BTreeMap::new();
    for item in items {
        let sum = sums.entry(item.line_id()).or_insert(Some(Exact::ZERO));
        *sum = sum.and_then(|sum| sum.checked_add(item.amount()));
    }
    let smallest = invoice.currency.map_or(1, |it| it.smallest_micros());
    let mut found = Vec::new();
    for line in invoice.lines.iter().filter(|it| it.item_count > 0) {
        let sum = sums.remove(&line.line_id).flatten().and_then(|sum| sum.round_half_up(smallest));
        if sum != Some(line.amount_micros) {
            let message = format!("line {} is {}, its items {sum:?}", line.line_id, line.amount_micros);
            found.push(wrong(message));
        }
    }
    found.extend(sums.keys().map(|line_id| wrong(format!("items of {line_id} are on no line"))));
    let total: i64 = invoice.lines.iter().map(|it| it.amount_micros).sum();
    if total != invoice.total_micros {
        found.push(wrong(format!("the total is {}, the lines {total}", invoice.total_micros)));
    }
    found
}
