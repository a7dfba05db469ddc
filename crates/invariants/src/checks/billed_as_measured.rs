//! Billed time is the time of the work's slices, rounded up by the contract's increments. An item of an earlier release has
//! the time between the facts that it names instead. Work that goes over a change of price or the end of a month has an item for
//! each part, and together they measure that time. Each piece of work is billed once, and no two items of one unit overlap for one
//! agent. Items of digital contacts may overlap, because each is billed by its own time.
//!
//! Work that ended before the position that billing has consumed must have an item, if a contract priced it at that
//! time. Work time is measured from the agents log, so that log must have every answered call.

use std::collections::{BTreeMap, BTreeSet};

use trunkline_billing_rules::{Item, Ledger, Terms, billed, rate};
use trunkline_model::facts::{AgentFact, BillingFact, ContactFact, LogFact, Recorded};
use trunkline_model::kernel::Projection;
use trunkline_model::vocabulary::{
    Cell, Channel, ContactId, EventId, ItemId, LogName, Millis, Position, Timestamp,
};

use super::{Invariant, Violation};
use crate::history::{History, facts};

pub const INVARIANT: Invariant = Invariant {
    name: "billed_as_measured",
    promise: "an item bills the time of its work, once, without overlap, and no work is left out",
    check,
};

/// Measures every item again, and looks for work without one.
pub fn check(history: &History) -> Vec<Violation> {
    let terms = history.terms();
    let mut ledger = Ledger::default();
    let mut twice = Vec::new();
    for seen in history.billing_facts() {
        let count = ledger.item_count() + ledger.unrated().len();
        ledger.fold(&Recorded { meta: seen.meta.clone(), fact: seen.fact.clone() });
        if ledger.item_count() + ledger.unrated().len() == count && seen.fact.name().starts_with("Usage") {
            twice.push(Violation::at(INVARIANT.name, seen.place, &seen.meta.event_id, "priced before"));
        }
    }
    let (times, sliced) = (times(history), sliced(history, &terms));
    let written: BTreeSet<&ContactId> = facts(&history.contacts)
        .filter_map(|seen| match &seen.fact {
            ContactFact::ContactDescribed { contact_id, about } if about.channel != Channel::Voice => {
                Some(contact_id)
            }
            _ => None,
        })
        .collect();
    let mut found = twice;
    let mut spans: BTreeMap<_, Vec<(Timestamp, Timestamp, &ItemId)>> = BTreeMap::new();
    for item in ledger.items() {
        let wrong = |message: String| Violation::of(INVARIANT.name, &item.item_id, message);
        match measure(item, &times) {
            Err(message) => found.push(wrong(message)),
            Ok((measured, begin, end)) => {
                let expected = sliced.get(&item.item_id).copied().filter(|_| item.sliced).unwrap_or(measured);
                if item.measured_ms != expected {
                    found.push(wrong(format!("its work took {expected}, it says {}", item.measured_ms)));
                }
                if item.contact_id.as_ref().is_none_or(|contact_id| !written.contains(contact_id)) {
                    let spans = spans.entry((item.agent_id.as_ref(), item.unit)).or_default();
                    spans.push((begin, end, &item.item_id));
                }
            }
        }
        found.extend(increments(&terms, item).map(wrong));
    }
    found.extend(spans.into_values().flat_map(overlaps));
    found.extend(left_out(history, &ledger));
    found.extend(unmeasured(history));
    found
}

/// The time of each piece of work and of each of its parts, by their items.
fn sliced(history: &History, terms: &Terms) -> BTreeMap<ItemId, Millis> {
    let mut times = BTreeMap::new();
    for work in history.billable_work(|_, _, _| true) {
        times.extend(work.measured.ok().map(|it| (work.item_id.clone(), it)));
        for fact in rate(terms, &work) {
            if let BillingFact::UsageRated { item_id, measured_ms, .. } = fact {
                times.insert(item_id, measured_ms);
            }
        }
    }
    times
}

/// When each fact that can bound work happened.
fn times(history: &History) -> BTreeMap<&EventId, Timestamp> {
    let contacts = facts(&history.contacts).map(|seen| (&seen.meta.event_id, seen.meta.occurred_at));
    let agents = facts(&history.agents).map(|seen| (&seen.meta.event_id, seen.meta.occurred_at));
    contacts.chain(agents).collect()
}

fn measure(
    item: &Item,
    times: &BTreeMap<&EventId, Timestamp>,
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

fn overlaps(mut spans: Vec<(Timestamp, Timestamp, &ItemId)>) -> Vec<Violation> {
    spans.sort();
    let pairs = spans.windows(2).filter(|pair| pair[1].0 < pair[0].1);
    let message = |pair: &[(Timestamp, Timestamp, &ItemId)]| {
        format!("begins at {} while {} goes on until {}", pair[1].0, pair[0].2, pair[0].1)
    };
    pairs.map(|pair| Violation::of(INVARIANT.name, pair[1].2, message(pair))).collect()
}

/// Work that billing has seen the end of and that a contract priced, but that has no item.
fn left_out(history: &History, ledger: &Ledger) -> Vec<Violation> {
    let mut consumed: BTreeMap<(LogName, Cell), Position> = BTreeMap::new();
    for it in history.billing.iter().flat_map(|(_, record)| &record.outcome.consumed) {
        let highest = consumed.entry((it.log, it.cell)).or_insert(it.position);
        *highest = it.position.max(*highest);
    }
    let seen_end = |log: LogName, cell: Cell, position: Position| {
        consumed.get(&(log, cell)).is_some_and(|highest| position <= *highest)
    };
    // The contracts that billing knew: one that came later prices earlier work as soon as billing has read it.
    let mut terms = Terms::default();
    for (cell, record) in &history.directory {
        let read = consumed.get(&(LogName::Directory, *cell)).is_none_or(|last| record.position <= *last);
        record.outcome.facts.iter().filter(|_| read).for_each(|it| terms.fold(it));
    }
    let work = history.billable_work(seen_end);
    let open = work.iter().filter(|it| !ledger.contains(&it.item_id));
    let priced: Vec<BillingFact> = open.flat_map(|it| rate(&terms, it)).collect();
    let missing: BTreeSet<&ItemId> =
        priced.iter().filter_map(BillingFact::item_id).filter(|it| !ledger.contains(it)).collect();
    missing.into_iter().map(|it| Violation::of(INVARIANT.name, it, "work without its item")).collect()
}

/// Answered calls whose reservation the agents log lacks, although it goes on after the answer. No audio is connected before
/// agent-state has accepted the reservation, and agent-state publishes in order.
fn unmeasured(history: &History) -> Vec<Violation> {
    let (mut accepted, mut published_until) = (BTreeSet::new(), BTreeMap::<Cell, Timestamp>::new());
    for seen in history.agent_facts() {
        let until = published_until.entry(seen.place.cell).or_default();
        *until = seen.meta.occurred_at.max(*until);
        if let AgentFact::ReservationAccepted { offer_id, .. } = seen.fact {
            accepted.insert(offer_id);
        }
    }
    let mut found = Vec::new();
    for seen in history.contact_facts() {
        if let ContactFact::ContactConnected { contact_id, offer_id, .. }
        | ContactFact::ContactJoined { contact_id, offer_id: Some(offer_id), .. } = seen.fact
            && !accepted.contains(offer_id)
            && published_until.get(&seen.place.cell).is_some_and(|until| *until > seen.meta.occurred_at)
        {
            let message = format!(
                "answered under {offer_id}, which the agents log lacks: billing never measured its work"
            );
            found.push(Violation::at(INVARIANT.name, seen.place, contact_id, message));
        }
    }
    found
}
