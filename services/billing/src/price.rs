//! Prices work that ended, and writes its items.

use std::collections::BTreeMap;

use trunkline_billing_rules::{Terms, UnpricedPart, Work, rate, unpriced_parts};
use trunkline_model::facts::{BillingFact, LogFact as _, Meta, Outcome, Recorded, UsageUnit};
use trunkline_model::vocabulary::{Cell, CompanyId, Epoch, EventId, ItemId, LogName};
use trunkline_runtime::telemetry::Span;
use trunkline_runtime::telemetry::names::{self, attribute, span};
use trunkline_runtime_log::LogError;

use crate::inputs::Inputs;
use crate::ledger_log::Stopped;
use crate::owner::Owner;
use crate::store::{ItemStatus, Waiting};

struct StoredWork {
    items: BTreeMap<ItemId, ItemStatus>,
    sequences: BTreeMap<CompanyId, u64>,
}

type Rated = (Work, Vec<BillingFact>);

/// Unpriced or contradictory work, for each company that would pay for it. `again` is the company under which all of it was
/// stored as unpriced until now.
pub(crate) fn waiting_of(
    terms: &Terms,
    cell: Cell,
    rated: &[Rated],
    known: &BTreeMap<ItemId, ItemStatus>,
    again: Option<&CompanyId>,
) -> Vec<Waiting> {
    let mut waiting = Vec::new();
    for (work, facts) in rated {
        if known.get(&work.item_id) == Some(&ItemStatus::Decided) && again.is_none() {
            continue;
        }
        let mut parts: BTreeMap<CompanyId, Vec<UnpricedPart>> = BTreeMap::new();
        parts.extend(again.map(|it| (it.clone(), Vec::new())));
        for part in unpriced_parts(terms, work) {
            parts.entry(part.company_id.clone()).or_default().push(part);
        }
        let unrated = facts.iter().filter(|it| matches!(it, BillingFact::UsageUnrated { .. }));
        parts.extend(unrated.map(|it| (it.company_id().clone(), Vec::new())));
        let of_company = |(company_id, parts)| Waiting { cell, company_id, work: work.clone(), parts };
        waiting.extend(parts.into_iter().map(of_company));
    }
    waiting
}

impl Owner<'_> {
    /// Prices the work that records of an input ended.
    pub async fn price(&mut self, inputs: &mut Inputs, work: Vec<Work>) -> Result<(), Stopped> {
        if work.is_empty() {
            return Ok(());
        }
        self.read_directory().await?;
        self.append(inputs, work, None).await
    }

    /// Writes the priced items that were not written before, and stores the unpriced work. `again` is the company under which it
    /// was stored as unpriced until now.
    pub async fn append(
        &mut self,
        inputs: &mut Inputs,
        work: Vec<Work>,
        again: Option<&CompanyId>,
    ) -> Result<(), Stopped> {
        let rated: Vec<Rated> = work
            .into_iter()
            .map(|work| {
                let facts = rate(&self.terms, &work);
                (work, facts)
            })
            .collect();
        let known = self.known(&rated).await?;
        let waiting = waiting_of(&self.terms, self.cell, &rated, &known.items, again);
        let (facts, spans) = self.decide(&rated, known);
        self.write(inputs, facts, waiting).await?;
        drop(spans);
        Ok(())
    }

    async fn known(&mut self, rated: &[Rated]) -> Result<StoredWork, Stopped> {
        let facts = || rated.iter().flat_map(|(_, facts)| facts);
        let mut item_ids: Vec<ItemId> = rated.iter().map(|(work, _)| work.item_id.clone()).collect();
        item_ids.extend(facts().filter_map(|it| it.item_id().cloned()));
        item_ids.sort_unstable();
        item_ids.dedup();
        let mut company_ids: Vec<CompanyId> = facts().map(|it| it.company_id().clone()).collect();
        company_ids.sort_unstable();
        company_ids.dedup();
        let asked = self.store.run(move |store| {
            Ok(StoredWork { items: store.standing(item_ids)?, sequences: store.sequences(company_ids)? })
        });
        Ok(asked.await?)
    }

    /// The items of work that was not priced before, each with its span.
    fn decide(&self, rated: &[Rated], mut known: StoredWork) -> (Vec<Recorded<BillingFact>>, Vec<Span>) {
        let mut items = Vec::new();
        for (work, facts) in rated {
            if known.items.contains_key(&work.item_id) {
                continue;
            }
            for fact in facts {
                let item_id = fact.item_id().unwrap_or(&work.item_id);
                if known.items.contains_key(item_id) {
                    continue;
                }
                // The batch may contain the same work twice.
                known.items.insert(item_id.clone(), ItemStatus::Decided);
                let sequence = known.sequences.entry(fact.company_id().clone()).or_default();
                *sequence += 1;
                items.push(self.record("b", work, fact.clone(), *sequence));
            }
        }
        items.into_iter().unzip()
    }

    /// Writes the facts of one decision, and applies them to the store once they are durable.
    pub async fn write(
        &mut self,
        inputs: &mut Inputs,
        facts: Vec<Recorded<BillingFact>>,
        waiting: Vec<Waiting>,
    ) -> Result<(), Stopped> {
        if facts.is_empty() {
            if !waiting.is_empty() {
                self.ledger.enter(Vec::new(), waiting).await?;
            }
            return Ok(());
        }
        let consumed = inputs.consumed(&self.directory);
        let position = self.writer.append(&Outcome { epoch: self.writer.epoch(), consumed, facts })?.await?;
        let records = self.ledger.records_to(position).await?;
        self.ledger.enter(records, waiting).await?;
        self.check_still_owner()
    }

    /// The fact with its meta. `kind` tells apart the facts that an item can have.
    pub fn record(
        &self,
        kind: &str,
        work: &Work,
        fact: BillingFact,
        sequence: u64,
    ) -> (Recorded<BillingFact>, Span) {
        let telemetry = &self.platform.telemetry;
        let span = telemetry.span(span::RATE, &work.traceparent);
        let item_id = fact.item_id().unwrap_or(&work.item_id).clone();
        span.set(attribute::ITEM_ID, item_id.as_str());
        if let Some(agent_id) = &work.agent_id {
            span.set(attribute::AGENT_ID, agent_id.as_str());
        }
        if let Some(contact_id) = &work.contact_id {
            span.set(attribute::CONTACT_ID, contact_id.as_str());
        }
        match &fact {
            BillingFact::UsageUnrated { item_id, reason, .. } => {
                span.fail(reason);
                tracing::warn!(%item_id, reason, "work cannot be priced");
                telemetry.counter(names::ITEMS_UNRATED, &[("reason", reason)]).inc();
            }
            BillingFact::WorkReleased { .. } => {}
            _ => {
                let unit = work.unit.map_or("none", UsageUnit::as_str);
                telemetry.counter(names::ITEMS_RATED, &[("unit", unit)]).inc();
            }
        }
        let item_name = item_id.as_str().split_once('_').map_or("", |(_, name)| name);
        let event_id = EventId::from_name(&format!("{kind}-{item_name}"));
        let meta = Meta {
            // If the item's name leaves no room for two more letters, mint a unique id instead.
            event_id: event_id.unwrap_or_else(|_| self.platform.mint.event()),
            cell: self.cell,
            stream: fact.stream(),
            sequence,
            occurred_at: work.ended_at,
            recorded_at: self.platform.clock.now(),
            correlation_id: work.contact_id.clone(),
            causation_id: work.causes.last().cloned(),
            traceparent: span.traceparent(),
        };
        (Recorded { meta, fact }, span)
    }

    /// Checks that the log, as read after this owner's append, is still in this epoch.
    fn check_still_owner(&self) -> Result<(), Stopped> {
        let lane = self.ledger.reader.fence().lane(self.writer.lane());
        let current = lane.map_or(Epoch(0), |it| it.epoch);
        if current == self.writer.epoch() {
            return Ok(());
        }
        let (lane, epoch) = (self.writer.lane().to_owned(), self.writer.epoch());
        Err(LogError::Fenced { log: LogName::Billing, cell: self.cell, lane, epoch, current }.into())
    }
}
