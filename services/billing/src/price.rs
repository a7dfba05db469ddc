//! Prices work that ended, and writes its items.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use trunkline_billing_rules::{Ledger, Terms, UnpricedPart, Work, item_ids, rate, unpriced_parts, unwritten};
use trunkline_model::facts::{BillingFact, LogFact as _, Meta, Outcome, Recorded, UsageUnit};
use trunkline_model::kernel::Projection;
use trunkline_model::vocabulary::{Cell, CompanyId, Epoch, EventId, ItemId, LogName};
use trunkline_runtime::retry::Backoff;
use trunkline_runtime::telemetry::Span;
use trunkline_runtime::telemetry::names::{self, attribute, span};
use trunkline_runtime_log::LogError;

use crate::inputs::Inputs;
use crate::ledger_log::Stopped;
use crate::owner::Owner;
use crate::query;
use crate::store::{DatabaseError, Store, Waiting};
use crate::view::SharedView;

const SEQUENCE_BACKOFF: Backoff = Backoff::doubling(Duration::from_millis(50), Duration::from_secs(1));

/// The entries that a store has of some pieces of work.
pub(crate) async fn written<'a>(
    store: &Store,
    terms: &Terms,
    work: impl IntoIterator<Item = &'a Work>,
) -> Result<Ledger, DatabaseError> {
    let item_ids: BTreeSet<ItemId> = work.into_iter().flat_map(|it| item_ids(terms, it)).collect();
    store.run(move |store| store.entries(item_ids)).await
}

/// Unpriced or contradictory work, for each company that would pay for it. `again` is the company under which all of it was
/// stored as unpriced until now.
pub(crate) fn waiting_of(
    terms: &Terms,
    cell: Cell,
    work: &[Work],
    written: &Ledger,
    again: Option<&CompanyId>,
) -> Vec<Waiting> {
    let mut waiting = Vec::new();
    for work in work {
        let decided = written.contains(&work.item_id) && !written.unrated().contains_key(&work.item_id);
        if decided && again.is_none() {
            continue;
        }
        let mut parts: BTreeMap<CompanyId, Vec<UnpricedPart>> = BTreeMap::new();
        parts.extend(again.map(|it| (it.clone(), Vec::new())));
        for part in unpriced_parts(terms, work) {
            parts.entry(part.company_id.clone()).or_default().push(part);
        }
        if work.measured.is_err() {
            parts.extend(rate(terms, work).iter().map(|it| (it.company_id().clone(), Vec::new())));
        }
        let of_company = |(company_id, parts)| Waiting { cell, company_id, work: work.clone(), parts };
        waiting.extend(parts.into_iter().map(of_company));
    }
    waiting
}

/// The last sequence of a company in the cell `other`. The cell `own` counts as behind while that takes more than one attempt.
async fn await_sequence(view: &SharedView, own: Cell, other: Cell, company_id: &CompanyId) -> u64 {
    let (role, mut backoff) = (view.lock().role(own), SEQUENCE_BACKOFF);
    loop {
        match query::sequence(view, other, company_id).await {
            Ok(sequence) => {
                role.into_iter().for_each(|it| view.lock().caught_up(own, it));
                return sequence;
            }
            Err(status) => view.lock().fell_behind(own, status.message()),
        }
        backoff.wait(std::future::pending()).await;
    }
}

impl Owner<'_> {
    /// Prices the work that records of an input ended.
    pub async fn price(&mut self, inputs: &mut Inputs, work: Vec<Work>) -> Result<(), Stopped> {
        if work.is_empty() {
            return Ok(());
        }
        self.terms.catch_up().await?;
        self.append(inputs, work, None).await?;
        inputs.meter.forget_ended(|_| false);
        Ok(())
    }

    /// Writes what the ledger lacks of the work, and stores the unpriced work. `again` is the company under which it
    /// was stored as unpriced until now.
    pub async fn append(
        &mut self,
        inputs: &mut Inputs,
        work: Vec<Work>,
        again: Option<&CompanyId>,
    ) -> Result<(), Stopped> {
        let mut written = written(self.store, self.terms.get(), &work).await?;
        let waiting = waiting_of(self.terms.get(), self.cell, &work, &written, again);
        let (mut facts, mut spans) = (Vec::new(), Vec::new());
        let mut sequences: BTreeMap<CompanyId, u64> = BTreeMap::new();
        for work in &work {
            for fact in unwritten(self.terms.get(), work, &written) {
                let sequence = self.next_sequence(&mut sequences, fact.company_id()).await?;
                let (recorded, span) = self.record("b", work, fact, sequence);
                // The batch may contain the same work twice.
                written.fold(&recorded);
                facts.push(recorded);
                spans.push(span);
            }
        }
        self.write(inputs, facts, waiting).await?;
        drop(spans);
        Ok(())
    }

    /// Numbers a fact of a company. `sequences` has the last numbers of this decision.
    ///
    /// The stream of a company that has moved goes on from its other cells, because an invoice names one sequence up to which it has
    /// the items. Pricing waits while one of those cells does not answer.
    pub async fn next_sequence(
        &mut self,
        sequences: &mut BTreeMap<CompanyId, u64>,
        company_id: &CompanyId,
    ) -> Result<u64, Stopped> {
        if let Some(last) = sequences.get_mut(company_id) {
            *last += 1;
            return Ok(*last);
        }
        let (whose, cell_count) = (company_id.clone(), self.view.lock().cell_count);
        let mut last = self.store.run(move |store| store.sequence(&whose)).await?.unwrap_or(0);
        let mut others = self.terms.get().cells_of(company_id);
        others.retain(|it| *it != self.cell && it.0 < cell_count);
        for other in others {
            last = last.max(Box::pin(await_sequence(self.view, self.cell, other, company_id)).await);
        }
        sequences.insert(company_id.clone(), last + 1);
        Ok(last + 1)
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
        let consumed = inputs.consumed(self.terms.mark());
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
