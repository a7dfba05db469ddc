//! The ledger: all rated items, folded from the billing log alone.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};

use crate::measured::MeasuredWork;
use crate::rating::amount;
use crate::term_results::TermResults;
use trunkline_model::facts::{BillingFact, Recorded, ReportFact, UsageUnit};
use trunkline_model::kernel::{Canonical, Projection, SetHash, StateHash, StateHasher};
use trunkline_model::vocabulary::{
    AgentId, CompanyId, ContactId, ContractId, EventId, Exact, ItemId, Millis, Money, SessionId, Timestamp,
};

/// A rated piece of work.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Item {
    pub item_id: ItemId,
    pub company_id: CompanyId,
    pub contract_id: ContractId,
    pub contract_version: u32,
    pub unit: UsageUnit,
    pub contact_id: Option<ContactId>,
    pub agent_id: Option<AgentId>,
    pub session_id: Option<SessionId>,
    pub measured_ms: Millis,
    pub billed_ms: Millis,
    /// The outage within the work; no part of `measured_ms`.
    pub outage_ms: Millis,
    /// False if an earlier release measured it, without work slices.
    pub sliced: bool,
    pub price: Money,
    pub price_per_ms: Millis,
    pub occurred_at: Timestamp,
    pub causes: Vec<EventId>,
}

impl Item {
    /// The exact amount; zero when the price is invalid (a span of zero).
    pub fn amount(&self) -> Exact {
        amount(self.price, self.price_per_ms, self.billed_ms).unwrap_or(Exact::ZERO)
    }

    /// Whether the work is in progress: no fact has ended it yet.
    pub fn goes_on(&self) -> bool {
        self.causes.len() == 1
    }

    /// The invoice line it is on: `<contract>/<version>/<unit>`.
    pub fn line_id(&self) -> String {
        format!("{}/{}/{}", self.contract_id, self.contract_version, self.unit.as_str())
    }
}

/// A piece of work that could not be priced.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct UnratedItem {
    pub company_id: CompanyId,
    pub reason: String,
    /// The contradictory facts.
    pub causes: Vec<EventId>,
}

/// What the operator decided about a suspended piece of work.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Released {
    pub company_id: CompanyId,
    pub charged: bool,
    pub measured_ms: Millis,
    pub occurred_at: Timestamp,
    pub reason: String,
    pub causes: Vec<EventId>,
}

/// The fold of the billing log. The first fact that prices or measures an item's id wins. Work that could not be priced holds
/// its id until the operator releases it.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Ledger {
    items: BTreeMap<ItemId, Item>,
    unrated: BTreeMap<ItemId, UnratedItem>,
    sequences: BTreeMap<String, u64>,
    by_company: BTreeMap<CompanyId, BTreeSet<(Timestamp, ItemId)>>,
    measured: BTreeMap<ItemId, MeasuredWork>,
    measured_by_company: BTreeMap<CompanyId, BTreeSet<(Timestamp, ItemId)>>,
    unrated_at: BTreeMap<ItemId, Timestamp>,
    released: BTreeMap<ItemId, Released>,
    /// For each of `items` and `measured` but costs, the sequence of its fact in its company's stream.
    written_at: BTreeMap<ItemId, u64>,
    /// Results from the reports log, for credits and bonuses. Not part of the digest.
    reached: TermResults,
}

impl Projection for Ledger {
    type Event = Recorded<BillingFact>;

    fn fold(&mut self, event: &Self::Event) {
        if !event.fact.of_ledger() {
            return;
        }
        // A recorded cost has a stream of its own.
        let of_company = event.meta.stream == event.fact.company_id().as_str();
        if of_company {
            self.reach(&event.meta.stream, event.meta.sequence);
        }
        if let BillingFact::UsageUnrated { item_id, .. } = &event.fact
            && !self.contains(item_id)
        {
            self.unrated_at.insert(item_id.clone(), event.meta.occurred_at);
        }
        let new = event.fact.item_id().filter(|it| of_company && !self.priced(it));
        self.take(&event.fact);
        if let Some(item_id) = new.filter(|it| self.priced(it)) {
            self.written_at.insert(item_id.clone(), event.meta.sequence);
        }
    }
}

/// The digest of a ledger, from its entries' digest and the last sequence of each stream.
pub fn state_hash_of(entries: &SetHash, sequences: &BTreeMap<String, u64>) -> StateHash {
    let mut hasher = StateHasher::new();
    hasher.text("ledger").canonical_v1(entries).canonical_v1(sequences);
    hasher.finish()
}

impl Ledger {
    /// Adds an item, unless its id is already used.
    pub(super) fn take(&mut self, fact: &BillingFact) {
        match fact {
            BillingFact::UsageRated {
                item_id,
                company_id,
                contract_id,
                contract_version,
                unit,
                contact_id,
                agent_id,
                session_id,
                measured_ms,
                billed_ms,
                outage_ms,
                sliced,
                price,
                price_per_ms,
                occurred_at,
                causes,
            } if !self.priced(item_id) => {
                self.forget_unrated(item_id);
                let of_company = self.by_company.entry(company_id.clone()).or_default();
                of_company.insert((*occurred_at, item_id.clone()));
                let item = Item {
                    item_id: item_id.clone(),
                    company_id: company_id.clone(),
                    contract_id: contract_id.clone(),
                    contract_version: *contract_version,
                    unit: *unit,
                    contact_id: contact_id.clone(),
                    agent_id: agent_id.clone(),
                    session_id: session_id.clone(),
                    measured_ms: *measured_ms,
                    billed_ms: *billed_ms,
                    outage_ms: *outage_ms,
                    sliced: *sliced,
                    price: *price,
                    price_per_ms: *price_per_ms,
                    occurred_at: *occurred_at,
                    causes: causes.clone(),
                };
                self.items.insert(item_id.clone(), item);
            }
            BillingFact::UsageUnrated { item_id, company_id, reason, causes } if !self.contains(item_id) => {
                let (company_id, reason, causes) = (company_id.clone(), reason.clone(), causes.clone());
                self.unrated.insert(item_id.clone(), UnratedItem { company_id, reason, causes });
            }
            BillingFact::WorkMeasured { item_id, .. }
            | BillingFact::MessageCounted { item_id, .. }
            | BillingFact::AttemptCounted { item_id, .. }
            | BillingFact::ContactExempted { item_id, .. }
            | BillingFact::DeliveryUpdated { item_id, .. }
            | BillingFact::CostRecorded { item_id, .. }
                if !self.priced(item_id) =>
            {
                let Some(work) = MeasuredWork::of(fact) else { return };
                self.forget_unrated(item_id);
                let of_company = self.measured_by_company.entry(work.company_id.clone()).or_default();
                of_company.insert((work.ended_at, item_id.clone()));
                self.measured.insert(item_id.clone(), work);
            }
            BillingFact::WorkReleased {
                item_id,
                company_id,
                charged,
                measured_ms,
                occurred_at,
                reason,
                causes,
            } if !self.released.contains_key(item_id) && !self.priced(item_id) => {
                self.forget_unrated(item_id);
                let released = Released {
                    company_id: company_id.clone(),
                    charged: *charged,
                    measured_ms: *measured_ms,
                    occurred_at: *occurred_at,
                    reason: reason.clone(),
                    causes: causes.clone(),
                };
                self.released.insert(item_id.clone(), released);
            }
            BillingFact::UsageRated { .. }
            | BillingFact::WorkReleased { .. }
            | BillingFact::WorkMeasured { .. }
            | BillingFact::MessageCounted { .. }
            | BillingFact::AttemptCounted { .. }
            | BillingFact::ContactExempted { .. }
            | BillingFact::DeliveryUpdated { .. }
            | BillingFact::CostRecorded { .. }
            | BillingFact::UsageUnrated { .. }
            | BillingFact::InvoiceIssued { .. }
            | BillingFact::CreditNoteIssued { .. }
            | BillingFact::InvoicePaymentMarked { .. }
            | BillingFact::DocumentFileStored { .. }
            | BillingFact::ChargeDisputed { .. }
            | BillingFact::DisputeOpened { .. }
            | BillingFact::DisputeAnswered { .. }
            | BillingFact::DisputeWithdrawn { .. } => {}
        }
    }

    /// Whether an item was written after a sequence of its company's stream. False for a cost.
    pub(super) fn written_after(&self, item_id: &ItemId, sequence: u64) -> bool {
        self.written_at.get(item_id).is_some_and(|it| *it > sequence)
    }

    /// The ledger without the `chosen` ones of a company's items that were written after a sequence of its stream.
    pub(super) fn without_later(
        &self,
        company_id: &CompanyId,
        sequence: u64,
        chosen: impl Fn(&ItemId) -> bool,
    ) -> Cow<'_, Self> {
        let mut ledger = Cow::Borrowed(self);
        let of_company = [&self.by_company, &self.measured_by_company].map(|it| it.get(company_id));
        for (_, item_id) in of_company.into_iter().flatten().flatten() {
            if self.written_after(item_id, sequence) && chosen(item_id) {
                ledger.to_mut().items.remove(item_id);
                ledger.to_mut().measured.remove(item_id);
            }
        }
        ledger
    }

    /// An item of a contract with one price.
    pub fn item(&self, item_id: &ItemId) -> Option<&Item> {
        self.items.get(item_id)
    }

    pub fn learn(&mut self, fact: &ReportFact) {
        self.reached.fold(fact);
    }

    pub(super) fn reached(&self) -> &TermResults {
        &self.reached
    }

    /// Raises a stream's last sequence to at least `sequence`.
    pub fn reach(&mut self, stream: &str, sequence: u64) {
        let last = self.sequences.entry(stream.to_owned()).or_default();
        *last = sequence.max(*last);
    }

    fn priced(&self, item_id: &ItemId) -> bool {
        self.items.contains_key(item_id) || self.measured.contains_key(item_id)
    }

    fn forget_unrated(&mut self, item_id: &ItemId) {
        self.unrated.remove(item_id);
        self.unrated_at.remove(item_id);
    }

    /// Whether the work of an item was decided, priced or not.
    pub fn contains(&self, item_id: &ItemId) -> bool {
        self.priced(item_id) || self.unrated.contains_key(item_id) || self.released.contains_key(item_id)
    }

    /// A piece of work that a tariff prices.
    pub fn measured(&self, item_id: &ItemId) -> Option<&MeasuredWork> {
        self.measured.get(item_id)
    }

    /// A company's tariff-priced work that overlaps `from` to `to` (exclusive), by its end, then id.
    pub fn measured_in(
        &self,
        company_id: &CompanyId,
        from: Timestamp,
        to: Timestamp,
    ) -> impl Iterator<Item = &MeasuredWork> {
        let of_company = self.measured_by_company.get(company_id).into_iter().flatten();
        let ended = of_company.skip_while(move |(ended_at, _)| *ended_at < from);
        ended.filter_map(|(_, item_id)| self.measured.get(item_id)).filter(move |it| it.began_at < to)
    }

    pub fn next_sequence(&self, stream: &str) -> u64 {
        self.sequences.get(stream).copied().unwrap_or_default() + 1
    }

    /// The items of a company whose work ended in `from..to`, by time, then id.
    ///
    /// Each is rounded alone. An invoice rounds once a contact: see [`invoiced_items`](crate::invoiced_items).
    pub fn items_of(
        &self,
        company_id: &CompanyId,
        from: Timestamp,
        to: Timestamp,
    ) -> impl Iterator<Item = &Item> {
        let of_company = self.by_company.get(company_id).into_iter().flatten();
        of_company
            .skip_while(move |(at, _)| *at < from)
            .take_while(move |(at, _)| *at < to)
            .filter_map(|(_, item_id)| self.items.get(item_id))
    }

    pub fn items(&self) -> impl Iterator<Item = &Item> {
        self.items.values()
    }

    /// A company's unrated work that ended in `from..to`, with the reasons.
    pub(super) fn unrated_of(
        &self,
        company_id: &CompanyId,
        from: Timestamp,
        to: Timestamp,
    ) -> impl Iterator<Item = &UnratedItem> {
        let ended = self.unrated_at.iter().filter(move |(_, at)| (from..to).contains(*at));
        ended
            .filter_map(|(item_id, _)| self.unrated.get(item_id))
            .filter(move |it| it.company_id == *company_id)
    }

    /// The suspended work of a company that the operator made free and that ended in `from..to`. Conversations and sessions have no
    /// time of their own here: that of the agents' work in them counts, as it did while it was suspended.
    pub(super) fn waived_of(
        &self,
        company_id: &CompanyId,
        from: Timestamp,
        to: Timestamp,
    ) -> impl Iterator<Item = &Released> {
        let waived = self.released.iter().filter(|(item_id, it)| {
            !it.charged && (it.measured_ms == Millis::ZERO || item_id.as_str().starts_with("itm_w-"))
        });
        let waived = waived.map(|(_, it)| it);
        waived.filter(move |it| it.company_id == *company_id && (from..to).contains(&it.occurred_at))
    }

    /// Gives what each entry adds to the sums by which a ledger on disk is compared with the logs, with its company and time.
    pub fn totals(&self, mut add: impl FnMut(&str, Timestamp, &[(&'static str, u64)])) {
        for it in self.items.values() {
            let micros = it.amount().round_half_up(1).map_or(0, i64::unsigned_abs);
            let figures =
                [("items", 1), ("billed_ms", it.billed_ms.0.unsigned_abs()), ("amount_micros", micros)];
            add(it.company_id.as_str(), it.occurred_at, &figures);
        }
        for it in self.measured.values() {
            let measured_ms = it.spans.iter().map(|span| span.to.since(span.from).0.unsigned_abs()).sum();
            add(it.company_id.as_str(), it.began_at, &[("measured", 1), ("measured_ms", measured_ms)]);
        }
        for it in self.entries() {
            match it.kind {
                EntryKind::Unrated => add(it.company_id.as_str(), it.from, &[("unrated", 1)]),
                EntryKind::Released => add(it.company_id.as_str(), it.from, &[("released", 1)]),
                EntryKind::Priced | EntryKind::Measured => {}
            }
        }
    }

    /// What could not be priced, by item.
    pub fn unrated(&self) -> &BTreeMap<ItemId, UnratedItem> {
        &self.unrated
    }

    pub fn item_count(&self) -> usize {
        self.items.len() + self.measured.len()
    }

    /// The digest of the state: equal for equal facts, in whatever order.
    pub fn state_hash(&self) -> StateHash {
        state_hash_of(&self.entries_hash(), &self.sequences)
    }

    /// The digest of all entries. The digests of disjoint ledgers add up, so a ledger on disk can update its own incrementally.
    pub fn entries_hash(&self) -> SetHash {
        let mut all = SetHash::default();
        self.entries().for_each(|it| all.add(&it.hash()));
        all
    }

    pub fn entries(&self) -> impl Iterator<Item = Entry<'_>> {
        let priced = self.items.values().map(|it| Entry {
            kind: EntryKind::Priced,
            item_id: &it.item_id,
            company_id: &it.company_id,
            from: it.occurred_at,
            to: it.occurred_at,
            says: it,
        });
        let measured = self.measured.values().map(|it| Entry {
            kind: EntryKind::Measured,
            item_id: &it.item_id,
            company_id: &it.company_id,
            from: it.began_at,
            to: it.ended_at,
            says: it,
        });
        let unrated = self.unrated.iter().map(|(item_id, it)| {
            let at = self.unrated_at.get(item_id).copied().unwrap_or_default();
            Entry {
                kind: EntryKind::Unrated,
                item_id,
                company_id: &it.company_id,
                from: at,
                to: at,
                says: it,
            }
        });
        let released = self.released.iter().map(|(item_id, it)| Entry {
            kind: EntryKind::Released,
            item_id,
            company_id: &it.company_id,
            from: it.occurred_at,
            to: it.occurred_at,
            says: it,
        });
        priced.chain(measured).chain(unrated).chain(released)
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum EntryKind {
    Priced,
    /// Work that a tariff prices with its month.
    Measured,
    /// Work that could not be priced.
    Unrated,
    /// A decision about suspended work.
    Released,
}

/// A ledger entry, with the keys by which a ledger on disk indexes it.
pub struct Entry<'a> {
    pub kind: EntryKind,
    pub item_id: &'a ItemId,
    pub company_id: &'a CompanyId,
    /// When the work began, where that matters; else when it ended.
    pub from: Timestamp,
    pub to: Timestamp,
    says: &'a dyn Canonical,
}

impl Entry<'_> {
    pub fn hash(&self) -> StateHash {
        let mut hasher = StateHasher::new();
        hasher.text(self.item_id.as_str()).canonical_v1(self.says);
        hasher.finish()
    }
}

trunkline_model::canonical! {
    checksum 778497
    records {
        Item {
            item_id, company_id, contract_id, contract_version, unit, contact_id, agent_id, session_id, measured_ms, billed_ms,
            price, price_per_ms, occurred_at, causes; outage_ms, sliced: _
        } + { "outage_ms": (*outage_ms != Millis::ZERO).then_some(outage_ms) }
        UnratedItem { company_id, reason, causes }
        Released { company_id, charged, measured_ms, occurred_at, reason, causes }
    }
}
