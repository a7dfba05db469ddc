//! Billed time is the time of the work's slices, rounded up by the contract's increments. An item of an earlier release has
//! the time between the facts that it names instead. Work that goes over a change of price or the end of a month has an item for
//! each part, and together they measure that time. Each piece of work is billed once, and no two items of one unit overlap for one
//! agent. Items of digital contacts may overlap, because each is billed by its own time.
//!
//! Work that ended before the position that billing has consumed must have an item, if a contract priced it at that
//! time. Work time is measured from the agents log, so that log must have every answered call.

use std::collections::{BTreeMap, BTreeSet};
use std::io;

use trunkline_billing_rules::{Item, Ledger, Terms, billed};
use trunkline_model::facts::{AgentFact, ContactFact, LogFact, Recorded, UsageUnit};
use trunkline_model::kernel::Projection;
use trunkline_model::vocabulary::{AgentId, Channel, ContactId, EventId, ItemId, LogName, Millis, Timestamp};
use trunkline_spill::Partitioner;

use super::{Invariant, Violation};
use crate::history::{History, LocatedFact};
use crate::verifier::contacts::ContactPart;
use crate::verifier::items::ItemPart;
use crate::verifier::{Check, Context, Summary};

pub const INVARIANT: Invariant = Invariant {
    name: "billed_as_measured",
    promise: "an item bills the time of its work, once, without overlap, and no work is left out",
    start: Billed::start,
};

struct Billed<'a> {
    context: &'a Context,
    /// By contact. Only its own facts say whether its items may overlap.
    spans: Partitioner<Row>,
}

enum Row {
    /// It precedes the contact's spans.
    Digital(ContactId),
    Span(Span),
}

struct Span {
    contact_id: Option<ContactId>,
    agent_id: Option<AgentId>,
    unit: UsageUnit,
    from: Timestamp,
    to: Timestamp,
    item_id: ItemId,
}

trunkline_model::saved_choices! {
    Row { Digital(it), Span(it) }
}

trunkline_model::saved_records! {
    Span { contact_id, agent_id, unit, from, to, item_id }
}

impl Billed<'_> {
    fn start(context: &Context) -> Box<dyn Check + '_> {
        Box::new(Billed { context, spans: Partitioner::new(&context.scratch, "items of contacts") })
    }
}

impl Check for Billed<'_> {
    fn contact_fact(&mut self, seen: LocatedFact<'_, ContactFact>, _: &mut Vec<Violation>) {
        if let ContactFact::ContactDescribed { contact_id, about } = seen.fact
            && about.channel != Channel::Voice
        {
            self.spans.push(contact_id.as_str(), &Row::Digital(contact_id.clone()));
        }
    }

    /// Measures every item again, and looks for work without one.
    fn items(&mut self, part: &ItemPart, found: &mut Vec<Violation>) {
        found.extend(priced_twice(&part.history));
        for item in part.ledger.items() {
            let wrong = |message: String| Violation::of(INVARIANT.name, &item.item_id, message);
            match measure(item, &part.times) {
                Err(message) => found.push(wrong(message)),
                Ok((measured, from, to)) => {
                    let expected =
                        part.sliced.get(&item.item_id).copied().filter(|_| item.sliced).unwrap_or(measured);
                    if item.measured_ms != expected {
                        found.push(wrong(format!("its work took {expected}, it says {}", item.measured_ms)));
                    }
                    let Item { contact_id, agent_id, unit, item_id, .. } = item.clone();
                    let key = item.contact_id.as_ref().map_or(item.item_id.as_str(), ContactId::as_str);
                    self.spans.push(key, &Row::Span(Span { contact_id, agent_id, unit, from, to, item_id }));
                }
            }
            found.extend(increments(&self.context.terms, item).map(wrong));
        }
        found.extend(left_out(part));
    }

    fn contacts(&mut self, part: &ContactPart<'_>, found: &mut Vec<Violation>) {
        found.extend(unmeasured(part));
    }

    fn finish(self: Box<Self>, _: &Summary, found: &mut Vec<Violation>) -> io::Result<()> {
        let mut by_agent = Partitioner::new(&self.context.scratch, "items of agents");
        self.spans.for_each_part(|rows| {
            let mut digital = BTreeSet::new();
            for row in rows {
                match row {
                    Row::Digital(contact_id) => _ = digital.insert(contact_id),
                    Row::Span(span) if span.contact_id.as_ref().is_some_and(|it| digital.contains(it)) => {}
                    Row::Span(span) => {
                        by_agent.push(span.agent_id.as_ref().map_or("", AgentId::as_str), &span)
                    }
                }
            }
        })?;
        by_agent.for_each_part(|spans| found.extend(overlaps(&spans)))
    }
}

fn priced_twice(history: &History) -> Vec<Violation> {
    let (mut ledger, mut found) = (Ledger::default(), Vec::new());
    for seen in history.billing_facts() {
        let count = ledger.item_count() + ledger.unrated().len();
        ledger.fold(&Recorded { meta: seen.meta.clone(), fact: seen.fact.clone() });
        if ledger.item_count() + ledger.unrated().len() == count && seen.fact.name().starts_with("Usage") {
            found.push(Violation::at(INVARIANT.name, seen.place, &seen.meta.event_id, "priced before"));
        }
    }
    found
}

fn measure(
    item: &Item,
    times: &BTreeMap<EventId, Timestamp>,
) -> Result<(Millis, Timestamp, Timestamp), String> {
    let known: Option<Vec<Timestamp>> = item.causes.iter().map(|it| times.get(it).copied()).collect();
    let known = known.ok_or("it names a fact that is in no log")?;
    let (Some(first), Some(last)) = (known.first(), known.last()) else {
        return Err("it names no facts".to_owned());
    };
    if known.len() % 2 != 0 || !known.is_sorted() {
        return Err("its facts are not pairs of begin and end".to_owned());
    }
    let (from, to) = match offset(item) {
        None => (*first, *last),
        Some(offset) if item.occurred_at == *last => (*first + offset, *last),
        // An item that was split names its last instant.
        Some(offset) => (*first + offset, item.occurred_at + Millis(1)),
    };
    let within = |pair: &[Timestamp]| Millis(pair[1].min(to).since(pair[0].max(from)).0.max(0));
    Ok((known.chunks(2).map(within).sum(), from, to))
}

/// The offset from the beginning of the work to the part that the item prices, taken from its id; `None` if it prices all of the
/// work.
fn offset(item: &Item) -> Option<Millis> {
    let (kind, _) = item.item_id.as_str().strip_prefix("itm_")?.split_once('-')?;
    kind.get(1..)?.parse().ok().map(Millis)
}

fn increments(terms: &Terms, item: &Item) -> Option<String> {
    let Some(contract) = terms.contract(&item.contract_id, item.contract_version) else {
        return Some(format!("no contract {} version {}", item.contract_id, item.contract_version));
    };
    let mut expected = billed(item.measured_ms, contract.first_increment_ms, contract.increment_ms);
    // Time is rounded once for all parts of the work, by the first one's version, and the last part gets the difference.
    let added = item.billed_ms - item.measured_ms;
    let versions = (1..=item.contract_version).filter_map(|it| terms.contract(&item.contract_id, it));
    let most = versions.map(|it| it.first_increment_ms + it.increment_ms).max().unwrap_or_default();
    if offset(item).is_some() && Millis::ZERO <= added && added < most {
        expected = item.billed_ms;
    }
    (expected != item.billed_ms || contract.price != item.price).then(|| {
        format!(
            "billed {} at {}, the contract says {expected} at {}",
            item.billed_ms, item.price, contract.price
        )
    })
}

fn overlaps(spans: &[Span]) -> Vec<Violation> {
    let mut spans: Vec<&Span> = spans.iter().collect();
    spans.sort_by_key(|&it| (&it.agent_id, it.unit, it.from, it.to, &it.item_id));
    let wrong = spans.iter().zip(spans.iter().skip(1)).filter_map(|(earlier, span)| {
        let message =
            || format!("begins at {} while {} goes on until {}", span.from, earlier.item_id, earlier.to);
        ((&earlier.agent_id, earlier.unit) == (&span.agent_id, span.unit) && span.from < earlier.to)
            .then(|| Violation::of(INVARIANT.name, &span.item_id, message()))
    });
    wrong.collect()
}

/// Work that billing has seen the end of and that a contract priced, but that has no item.
fn left_out(ItemPart { ledger, due, .. }: &ItemPart) -> impl Iterator<Item = Violation> {
    let open = due.iter().filter(|(item_id, _)| !ledger.contains(item_id));
    let missing = open.flat_map(|(_, parts)| parts).filter(|it| !ledger.contains(it));
    missing.map(|it| Violation::of(INVARIANT.name, it, "work without its item"))
}

/// Answered calls whose reservation the agents log lacks, although it goes on after the answer. No audio is connected before
/// agent-state has accepted the reservation, and agent-state publishes in order.
fn unmeasured(part: &ContactPart<'_>) -> Vec<Violation> {
    let (history, mut accepted) = (&part.history, BTreeSet::new());
    for seen in history.agent_facts() {
        if let AgentFact::ReservationAccepted { offer_id, .. } = seen.fact {
            accepted.insert(offer_id);
        }
    }
    let mut found = Vec::new();
    for seen in history.contact_facts() {
        if let ContactFact::ContactConnected { contact_id, offer_id, .. }
        | ContactFact::ContactJoined { contact_id, offer_id: Some(offer_id), .. } = seen.fact
            && !accepted.contains(offer_id)
            && part
                .end_of(LogName::Agents, seen.place.cell)
                .is_some_and(|until| until > seen.meta.occurred_at)
        {
            let message = format!(
                "answered under {offer_id}, which the agents log lacks: billing never measured its work"
            );
            found.push(Violation::at(INVARIANT.name, seen.place, contact_id, message));
        }
    }
    found
}
