//! Contacts invoiced = contacts served: a contact that an agent was connected to counts once in the company's reports and
//! once on its invoices, however many agents took part and whichever months it touches. No other contact counts.
//!
//! Otherwise a transferred sale is charged twice, or a call that the customer never answered is charged at all.
//!
//! A contract may count a contact by design more often (per segment, or under several prices) or not at all (its prices
//! name other queues or results). The check allows exactly that.

use std::collections::{BTreeMap, BTreeSet};

use trunkline_billing_rules::{Ledger, Month, Terms, contacts_invoiced};
use trunkline_model::contact::{ContactHistory, QueueOutcome};
use trunkline_model::facts::{
    Activity, BillingFact, ContactFact, Contract, FlowOutReason, Measure, Price, PricedPer, UsageUnit,
};
use trunkline_model::kernel::Projection;
use trunkline_model::vocabulary::{CompanyId, ContactId, Millis, OfferId, Timestamp};
use trunkline_reporting_rules::{Figures, Scope, stays};
use trunkline_work::{Work, WorkActivity};

use super::{Invariant, Violation};
use crate::history::History;
use crate::verifier::Check;
use crate::verifier::contacts::ContactPart;

pub const INVARIANT: Invariant = Invariant {
    name: "served_are_invoiced",
    promise: "contacts invoiced = contacts served = contacts handled in reports",
    start: |context| Box::new(Served(&context.terms)),
};

struct Served<'a>(&'a Terms);

impl Check for Served<'_> {
    fn contacts(&mut self, part: &ContactPart<'_>, found: &mut Vec<Violation>) {
        found.extend(check(self.0, part));
    }
}

/// Counts each contact that has ended in the facts, in reports and on the invoices of all months.
fn check(terms: &Terms, part: &ContactPart<'_>) -> Vec<Violation> {
    let ContactPart { history, reporting, work, ledger, .. } = part;
    let lost: BTreeSet<&OfferId> = work.iter().filter_map(all_outage).collect();
    let mut served: BTreeMap<&ContactId, Vec<&OfferId>> = BTreeMap::new();
    for seen in history.contact_facts() {
        if let ContactFact::ContactConnected { contact_id, offer_id, .. }
        | ContactFact::ContactJoined { contact_id, offer_id: Some(offer_id), .. } = seen.fact
        {
            served.entry(contact_id).or_default().push(offer_id);
        }
    }
    let mut engaged = served.clone();
    for seen in history.contact_facts() {
        if let ContactFact::ConsultationBegan { contact_id, offer_id, .. } = seen.fact {
            let offers = engaged.entry(contact_id).or_default();
            offers.extend(Some(offer_id).filter(|it| !offers.contains(it)));
        }
    }
    let (invoiced, entries) = (counts(terms, ledger, history), entries(history));
    let mut found = Vec::new();
    for record in reporting.contacts.records() {
        let (Some(company_id), Some(end)) = (&record.company_id, record.end) else { continue };
        let contact_id = &record.contact_id;
        let offers = served.get(contact_id).map_or(&[][..], Vec::as_slice);
        let was = if offers.is_empty() { "never served" } else { "served" };
        let mut figures = Figures::default();
        figures.add_contact(&stays(record, &reporting.agents, end.at), Scope::COMPANY);
        if figures.work.handled_count != u64::from(!offers.is_empty()) {
            let message = format!("{was}, and handled {} times in reports", figures.work.handled_count);
            found.push(Violation::of(INVARIANT.name, contact_id, message));
        }
        // Work that billing has not priced yet is `billed_as_measured`'s concern.
        let Some(entries) = entries.get(contact_id) else { continue };
        let contracts = terms.contracts_in(company_id, entries.from, entries.to.max(end.at));
        let first_priced = offers
            .iter()
            .find(|it| !lost.contains(**it))
            .is_some_and(|it| entries.offers.contains(name(it.as_str(), '_')));
        let at_least = usize::from(first_priced && contracts.iter().all(|it| counts_every_contact(it)));
        let agent_counts = (offers.len(), engaged.get(contact_id).map_or(0, Vec::len));
        // The version under which a contact began decides, and may have been replaced since.
        let first = |it: &Contract| {
            let at_start = terms.contracts_in(company_id, entries.from, entries.from + Millis(1));
            at_start.into_iter().find(|first| first.contract_id == it.contract_id)
        };
        let of_contract =
            |it: &&Contract| first(it).into_iter().chain([*it]).map(|it| count_max(it, agent_counts)).max();
        let at_most: usize = contracts.iter().filter_map(of_contract).sum();
        let count = invoiced.get(contact_id).copied().unwrap_or_default();
        let at_most = at_most.max(usize::from(entries.predate_the_rule(&record.history)));
        if !contracts.is_empty() && !(at_least..=at_most).contains(&count) {
            found.push(Violation::of(
                INVARIANT.name,
                contact_id,
                format!("{was}, and invoiced {count} times"),
            ));
        }
    }
    found
}

/// The offer of work whose whole conversation was an outage, which is free.
fn all_outage(work: &Work) -> Option<&OfferId> {
    let has = |wanted: fn(WorkActivity) -> bool| work.slices.iter().any(|it| wanted(it.activity));
    (has(|it| it == WorkActivity::Outage) && !has(WorkActivity::on_line)).then_some(&work.subject.offer_id)
}

/// How often each contact is counted on the invoices of all months. A month without an invoice counts nothing:
/// `lines_sum_their_items` reports it.
pub fn invoice_counts(history: &History) -> BTreeMap<ContactId, usize> {
    let (mut terms, mut ledger) = (Terms::default(), Ledger::default());
    history.directory.iter().flat_map(|(_, it)| &it.outcome.facts).for_each(|it| terms.fold(it));
    history.billing.iter().flat_map(|(_, it)| &it.outcome.facts).for_each(|it| ledger.fold(it));
    counts(&terms, &ledger, history)
}

fn counts(terms: &Terms, ledger: &Ledger, history: &History) -> BTreeMap<ContactId, usize> {
    let mut months: BTreeSet<(&CompanyId, Month)> = BTreeSet::new();
    for event in history.billing.iter().flat_map(|(_, it)| &it.outcome.facts) {
        let (company_id, at) = match &event.fact {
            BillingFact::UsageRated { company_id, occurred_at, .. } => (company_id, occurred_at),
            BillingFact::WorkMeasured { company_id, began_at, .. } => (company_id, began_at),
            _ => continue,
        };
        months.extend(Month::of(*at, terms.time_zone()).map(|month| (company_id, month)));
    }
    // A tariff's time zone may put work into a neighbouring month.
    let neighbours =
        months.iter().flat_map(|(id, month)| [month.previous(), month.next()].map(|it| Some((*id, it?))));
    let months: BTreeSet<_> = neighbours.flatten().chain(months.iter().copied()).collect();
    let mut counts = BTreeMap::new();
    for (company_id, month) in months {
        for contact_id in contacts_invoiced(terms, ledger, company_id, month).unwrap_or_default() {
            *counts.entry(contact_id).or_default() += 1;
        }
    }
    counts
}

/// A contact's entries in the billing log.
struct Entries<'a> {
    from: Timestamp,
    to: Timestamp,
    /// The names of the offers whose work has an entry.
    offers: BTreeSet<&'a str>,
    talk_and_wrap_up: bool,
    /// Whether an entry says that the contact was still waiting when its node was lost.
    lost_wait: bool,
}

impl Entries<'_> {
    /// Earlier versions measured the wait for a customer as talk when wrap-up or the loss of the node followed it. Entries
    /// never change, so such a contact counts once.
    fn predate_the_rule(&self, history: &ContactHistory) -> bool {
        let lost = QueueOutcome::FlowedOut(FlowOutReason::MediaLost);
        let lost = history.queues.iter().filter_map(|it| it.exit.as_ref()).any(|exit| exit.outcome == lost);
        !history.served() && !self.lost_wait && (lost || self.talk_and_wrap_up)
    }
}

fn entries(history: &History) -> BTreeMap<&ContactId, Entries<'_>> {
    let mut all = BTreeMap::new();
    for seen in history.billing_facts() {
        let (contact_id, item_id, from, to) = match seen.fact {
            BillingFact::UsageRated { contact_id: Some(id), item_id, occurred_at, measured_ms, .. } => {
                (id, item_id, *occurred_at - *measured_ms, *occurred_at)
            }
            BillingFact::WorkMeasured { contact_id: Some(id), item_id, began_at, ended_at, .. } => {
                (id, item_id, *began_at, *ended_at)
            }
            _ => continue,
        };
        let entries = all.entry(contact_id).or_insert(Entries {
            from,
            to,
            offers: BTreeSet::new(),
            talk_and_wrap_up: false,
            lost_wait: false,
        });
        (entries.from, entries.to) = (entries.from.min(from), entries.to.max(to));
        entries.offers.insert(name(item_id.as_str(), '-'));
        if let BillingFact::WorkMeasured { spans, agent_id, .. } = seen.fact {
            let has = |activity| spans.iter().any(|it| it.activity == activity);
            entries.talk_and_wrap_up |= has(Activity::Talk) && has(Activity::WrapUp);
            entries.lost_wait |= agent_id.is_none() && spans.is_empty();
        }
    }
    all
}

/// An id without its prefix. An item is named after its offer.
fn name(id: &str, separator: char) -> &str {
    id.split_once(separator).map_or(id, |(_, name)| name)
}

fn contact_prices(contract: &Contract) -> Vec<&Price> {
    contract.tariff.iter().flat_map(|it| &it.prices).filter(|it| it.measure == Measure::Contacts).collect()
}

fn counts_every_contact(contract: &Contract) -> bool {
    let prices = contact_prices(contract);
    prices.is_empty() || prices.iter().any(|it| it.queues.is_empty() && it.wrap_up_codes.is_empty())
}

/// How often a contract may count a contact that `agent_count` agents were connected to. `engaged_count` has the consulted
/// colleagues too.
fn count_max(contract: &Contract, (agent_count, engaged_count): (usize, usize)) -> usize {
    let per_price = match contract.priced_per {
        // One price for work time counts no contacts: it has an item for each answer of an agent, also if the customer did not answer.
        _ if contract.tariff.is_none() && contract.unit == UsageUnit::WorkTime => match contract.priced_per {
            PricedPer::Contact => agent_count.max(1),
            PricedPer::Segment => engaged_count.max(1),
        },
        PricedPer::Contact => agent_count.min(1),
        PricedPer::Segment => agent_count,
    };
    per_price * contact_prices(contract).len().max(1)
}
