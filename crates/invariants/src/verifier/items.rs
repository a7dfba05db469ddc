//! Brings each entry of the ledger together with the work that billing's fold finds for it, and with the facts that it names.

use std::collections::BTreeMap;
use std::io;

use trunkline_billing_rules::{Ledger, Terms, Work, rate};
use trunkline_model::facts::{BillingFact, Meta, WorkSpan};
use trunkline_model::kernel::Projection as _;
use trunkline_model::vocabulary::{EventId, ItemId, Millis, Timestamp};
use trunkline_spill::{Partitioner, Scratch};

use super::stored::StoredFact;
use crate::history::{History, LocatedFact};

/// Some offers, sessions and messages, each with all of its items.
#[derive(Default)]
pub(crate) struct ItemPart {
    /// Has only the facts of the billing log about these items.
    pub history: History,
    pub ledger: Ledger,
    /// When the causes of the items with one price happened, as far as the logs have them.
    pub times: BTreeMap<EventId, Timestamp>,
    /// The time of each piece of work, and of each of its parts under a contract with one price.
    pub sliced: BTreeMap<ItemId, Millis>,
    /// The end and the activities of each part of an agent's work under a tariff, if both logs have the work.
    pub measured: Vec<(ItemId, Timestamp, Vec<WorkSpan>)>,
    /// Each piece of work that billing has consumed, with the items that the contracts it knew make of it.
    pub due: Vec<(ItemId, Vec<ItemId>)>,
}

pub(crate) struct ItemRows {
    items: Partitioner<Row>,
    events: Partitioner<EventRow>,
    /// Whether any item needs the times of its causes.
    has_causes: bool,
}

enum Row {
    Entry(StoredFact<BillingFact>),
    Time { event_id: EventId, at: Timestamp },
    Sliced { item_id: ItemId, time: Millis },
    Measured { item_id: ItemId, ended_at: Timestamp, spans: Vec<WorkSpan> },
    Due { item_id: ItemId, parts: Vec<ItemId> },
}

enum EventRow {
    Time { event_id: EventId, at: Timestamp },
    Cause { event_id: EventId, item_id: ItemId },
}

trunkline_model::saved_choices! {
    Row { Entry(it), Time { event_id, at }, Sliced { item_id, time }, Measured { item_id, ended_at, spans }, Due { item_id, parts } }
    EventRow { Time { event_id, at }, Cause { event_id, item_id } }
}

/// What the items of one piece of work share: the name of its offer, session or message.
pub(crate) fn work_name(item_id: &ItemId) -> &str {
    item_id.as_str().split_once('-').map_or(item_id.as_str(), |(_, name)| name)
}

impl ItemRows {
    pub fn new(scratch: &Scratch) -> Self {
        let (items, events) =
            (Partitioner::new(scratch, "items"), Partitioner::new(scratch, "items' causes"));
        Self { items, events, has_causes: false }
    }

    pub fn add_billing(&mut self, seen: LocatedFact<'_, BillingFact>) {
        let Some(item_id) = seen.fact.item_id() else { return };
        self.items.push(work_name(item_id), &Row::Entry(StoredFact::of(seen)));
        let BillingFact::UsageRated { causes, .. } = seen.fact else { return };
        self.has_causes = true;
        for event_id in causes {
            let row = EventRow::Cause { event_id: event_id.clone(), item_id: item_id.clone() };
            self.events.push(event_id.as_str(), &row);
        }
    }

    /// Notes a fact that can bound work. The billing log is read before.
    pub fn add_time(&mut self, meta: &Meta) {
        if self.has_causes {
            let row = EventRow::Time { event_id: meta.event_id.clone(), at: meta.occurred_at };
            self.events.push(meta.event_id.as_str(), &row);
        }
    }

    /// `known_terms` are those that billing has read; `None` if it has not consumed the work.
    pub fn add_work(&mut self, work: &Work, terms: &Terms, known_terms: Option<&Terms>) {
        let mut push = |row: Row| self.items.push(work_name(&work.item_id), &row);
        if let Ok(time) = work.measured {
            push(Row::Sliced { item_id: work.item_id.clone(), time });
        }
        for fact in rate(terms, work) {
            match fact {
                BillingFact::UsageRated { item_id, measured_ms, .. } => {
                    push(Row::Sliced { item_id, time: measured_ms })
                }
                BillingFact::WorkMeasured { item_id, ended_at, spans, .. }
                    if work.agent_id.is_some() && !work.presumed =>
                {
                    push(Row::Measured { item_id, ended_at, spans });
                }
                _ => {}
            }
        }
        let rated = known_terms.map(|terms| rate(terms, work)).unwrap_or_default();
        let parts: Vec<ItemId> = rated.iter().filter_map(BillingFact::item_id).cloned().collect();
        if !parts.is_empty() {
            push(Row::Due { item_id: work.item_id.clone(), parts });
        }
    }

    pub fn for_each_part(mut self, mut each: impl FnMut(&ItemPart)) -> io::Result<()> {
        self.events.for_each_part(|rows| {
            let mut times = BTreeMap::new();
            // The causes came first.
            for row in rows.into_iter().rev() {
                match row {
                    EventRow::Time { event_id, at } => _ = times.entry(event_id).or_insert(at),
                    EventRow::Cause { event_id, item_id } => {
                        let Some(&at) = times.get(&event_id) else { continue };
                        self.items.push(work_name(&item_id), &Row::Time { event_id, at });
                    }
                }
            }
        })?;
        self.items.for_each_part(|rows| {
            let mut part = ItemPart::default();
            for row in rows {
                match row {
                    Row::Entry(StoredFact(record)) => {
                        record.1.outcome.facts.iter().for_each(|it| part.ledger.fold(it));
                        part.history.billing.push(record);
                    }
                    Row::Time { event_id, at } => _ = part.times.insert(event_id, at),
                    Row::Sliced { item_id, time } => _ = part.sliced.insert(item_id, time),
                    Row::Measured { item_id, ended_at, spans } => {
                        part.measured.push((item_id, ended_at, spans))
                    }
                    Row::Due { item_id, parts } => part.due.push((item_id, parts)),
                }
            }
            each(&part);
        })
    }
}
