//! The ledger's side of a section: what a price has measured, left free, rounded and billed.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};

use super::SectionSource;
use super::account::Account;
use super::rows::{EntrySubject, RowKind};
use super::scope::{Period, PriceScope};
use crate::invoice::{Invoice, InvoiceError, whole_invoice};
use crate::ledger::{EntryKind, Item, Ledger};
use crate::measured::{Charged, MeasuredWork};
use crate::segments::{invoiced_items, with_margin};
use crate::tariff::exempt::exempt_items;
use crate::tariff::quantity::{Charge, Free};
use crate::terms::Terms;
use crate::versions::charged;
use trunkline_model::facts::{Activity, Boundary, Contract};
use trunkline_model::vocabulary::{AgentId, CompanyId, ContactId, ItemId, Month, OfferId, Timestamp};

pub(super) type Accounts = BTreeMap<EntrySubject, Account>;

/// A month of a ledger, priced as its invoice prices it.
pub(super) struct MonthCharges<'a> {
    books: &'a [&'a Ledger],
    pub invoice: Invoice,
    pub tariffs: Vec<Charged<'a>>,
    /// The items of contracts with one price.
    pub items: Vec<Cow<'a, Item>>,
    /// Those that are free with their contact.
    exempt: Vec<(&'a Item, Free)>,
}

/// Work that billing could not price by itself.
#[derive(Default)]
pub(super) struct Suspensions<'a> {
    /// By the name of the offer or session.
    named: BTreeMap<&'a str, RowKind>,
    /// The ends of sessions. Their entries name no agent.
    session_ends: BTreeSet<(Timestamp, RowKind)>,
}

impl<'a> MonthCharges<'a> {
    pub fn of(
        terms: &'a Terms,
        books: &'a [&'a Ledger],
        company_id: &CompanyId,
        month: Month,
    ) -> Result<Self, InvoiceError> {
        let tariffs = charged(terms, books, company_id, month)?;
        let invoice = whole_invoice(terms, books, &tariffs, company_id, month)?;
        let (from, to) = super::bounds(month, terms.time_zone())?;
        let items = invoiced_items(terms, books, company_id, from, to);
        Ok(Self { books, invoice, tariffs, items, exempt: exempt_items(books, company_id, from, to) })
    }

    /// The accounts of all that a price has measured.
    pub fn accounts(&self, scope: &PriceScope<'_>, suspensions: &Suspensions<'_>) -> Accounts {
        let mut accounts = Accounts::new();
        let Some(contract) = scope.contract else { return accounts };
        let items = self.items.iter().map(|it| (&**it, None));
        let items = items.chain(self.exempt.iter().map(|(item, why)| (*item, Some(*why))));
        for (item, free) in items.filter(|(it, _)| Some(it.unit) == scope.unit()) {
            let subject = subject(item.contact_id.as_ref(), item.agent_id.as_ref(), &item.item_id);
            let account = accounts.entry(subject).or_default();
            account.note(None, item.occurred_at - item.measured_ms, item.occurred_at);
            account.excuse = account.excuse.or(suspensions.of_item(&item.item_id));
            add_item(contract, item, free, account);
        }
        let own = |it: &&Charged<'_>| {
            (&it.contract.contract_id, it.contract.version) == (&contract.contract_id, contract.version)
        };
        let charges = self.tariffs.iter().filter(own).filter_map(|it| it.bill.charges.get(&scope.price.name));
        for charge in charges.flatten() {
            let find = |item_id: ItemId| self.books.iter().find_map(|it| it.measured(&item_id));
            let Some(work) = charge.usage.parse().ok().and_then(find) else { continue };
            let account = accounts.entry(subject_of(work)).or_default();
            account.note(work.queue_id.as_ref(), work.began_at, work.ended_at);
            account.excuse = account.excuse.or(suspensions.of_item(&work.item_id));
            add_charge(scope, work, charge, account);
        }
        accounts
    }
}

/// The contacts, agents and stand-bys with work in or near a month that an earlier release measured.
pub(super) fn measured_earlier(
    books: &[&Ledger],
    company_id: &CompanyId,
    month: Period,
) -> BTreeSet<EntrySubject> {
    let (from, to) = with_margin(month);
    let items = books.iter().flat_map(|it| it.items_of(company_id, from, to)).filter(|it| !it.sliced);
    let work = books.iter().flat_map(|it| it.measured_in(company_id, from, to));
    let work = work.filter(|it| !it.sliced && it.agent_id.is_some()).map(subject_of);
    items.map(|it| subject(it.contact_id.as_ref(), it.agent_id.as_ref(), &it.item_id)).chain(work).collect()
}

fn subject_of(work: &MeasuredWork) -> EntrySubject {
    let agent_id = work.agent_id.as_ref().filter(|_| work.session_id.is_some());
    subject(work.contact_id.as_ref(), agent_id, &work.item_id)
}

fn subject(contact_id: Option<&ContactId>, agent_id: Option<&AgentId>, item_id: &ItemId) -> EntrySubject {
    let agent = || agent_id.cloned().map(EntrySubject::Agent);
    contact_id
        .cloned()
        .map(EntrySubject::Contact)
        .or_else(agent)
        .unwrap_or_else(|| EntrySubject::Item(item_id.clone()))
}

fn add_item(contract: &Contract, item: &Item, free: Option<Free>, account: &mut Account) {
    let measured = item.measured_ms.0;
    account.add_residual(None, measured);
    match free {
        _ if (&item.contract_id, item.contract_version) != (&contract.contract_id, contract.version) => {
            account.add(RowKind::OtherVersion, -measured);
        }
        Some(why) => account.add(RowKind::Free(why), -measured),
        None => {
            account.add(RowKind::Rounding, item.billed_ms.0 - measured);
            account.billed += item.billed_ms.0;
        }
    }
}

fn add_charge(scope: &PriceScope<'_>, work: &MeasuredWork, charge: &Charge, account: &mut Account) {
    let mut counted = charge.counted();
    for (why, quantity) in charge.free.iter().filter(|(why, _)| why.counted()) {
        account.add(RowKind::Free(*why), -quantity);
    }
    account.add(RowKind::Rounding, charge.added);
    account.billed += charge.charged();
    let (from, to): Period = if scope.price.boundary == Boundary::Split {
        scope.period
    } else {
        (Timestamp(i64::MIN), Timestamp(i64::MAX))
    };
    let spans = work.spans.iter().filter(|it| it.activity != Activity::Lost && it.from < to && from < it.to);
    let spans = spans.map(|it| (it.activity, it.to.min(to).since(it.from.max(from)).0));
    let priced = |(activity, _): &(Activity, i64)| scope.price.activities.contains(activity);
    match scope.source() {
        SectionSource::Ledger => return account.add(RowKind::Counted, counted),
        // A session's activities are coarser than a timesheet's, so the whole of it is compared.
        SectionSource::Timesheets => {
            for (activity, ms) in spans.filter(|it| !priced(it)) {
                account.add(RowKind::NotCounted(activity), -ms);
                counted += ms;
            }
        }
        // Reports have no stand-by, and no time without an agent.
        SectionSource::Report if work.contact_id.is_none() || work.agent_id.is_none() => {
            for (activity, ms) in spans.filter(priced) {
                account.add(RowKind::Added(activity), ms);
                counted -= ms;
            }
        }
        SectionSource::Report | SectionSource::Contacts => {}
    }
    account.add_residual(work.queue_id.as_ref(), counted);
}

impl<'a> Suspensions<'a> {
    pub fn of(books: &[&'a Ledger], company_id: &CompanyId) -> Self {
        let mut all = Self::default();
        for entry in books.iter().flat_map(|it| it.entries()).filter(|it| it.company_id == company_id) {
            let kind = match entry.kind {
                EntryKind::Unrated => RowKind::Suspended,
                EntryKind::Released => RowKind::Released,
                EntryKind::Priced | EntryKind::Measured => continue,
            };
            all.named.insert(name(entry.item_id.as_str(), '-'), kind);
            if entry.item_id.as_str().starts_with("itm_s-") {
                all.session_ends.insert((entry.to, kind));
            }
        }
        all
    }

    fn of_item(&self, item_id: &ItemId) -> Option<RowKind> {
        self.named.get(name(item_id.as_str(), '-')).copied()
    }

    pub fn of_offer(&self, offer_id: &OfferId) -> Option<RowKind> {
        self.named.get(name(offer_id.as_str(), '_')).copied()
    }

    pub fn of_session_ending(&self, at: Timestamp) -> Option<RowKind> {
        [RowKind::Suspended, RowKind::Released].into_iter().find(|it| self.session_ends.contains(&(at, *it)))
    }
}

/// An id without its prefix. An item is named after its offer or session.
fn name(id: &str, separator: char) -> &str {
    id.split_once(separator).map_or(id, |(_, name)| name)
}
