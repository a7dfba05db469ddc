//! Decides what the ledger still lacks of a piece of work: its items, or the new times of items that an earlier release measured
//! by other rules.
//!
//! The earlier item stays in the log, and keeps its id and price. `WorkRemeasured` supersedes its times, so its month is added up
//! again, and the next invoice has the difference as a correction.

use std::collections::BTreeSet;

use crate::ledger::{Item, Ledger};
use crate::measured::MeasuredWork;
use crate::parts::{ALL_TIME, part_id, parts};
use crate::rating::{billed_parts, dates, rate};
use crate::terms::Terms;
use crate::work::{Window, Work};
use trunkline_model::facts::{Activity, BillingFact, MeasureRule, Recorded, Remeasurement, WorkSpan};
use trunkline_model::vocabulary::{CompanyId, ItemId, Millis, Timestamp};
use trunkline_work::Share;

/// The smallest difference for which an item is measured again. Smaller ones come from the clocks of two logs.
const DIFFERENCE_MIN: Millis = Millis::from_secs(1);

/// The ids under which a ledger can have a piece of work.
pub fn item_ids(terms: &Terms, work: &Work) -> BTreeSet<ItemId> {
    let parts = parts(terms, work).into_iter().map(|it| it.item_id);
    parts.chain([work.item_id.clone()]).chain(part_id(&work.item_id, Millis::ZERO)).collect()
}

/// The facts that a ledger lacks of a piece of work; they belong in one record. `ledger` has at least the entries of its
/// [`item_ids`]. Once it has these facts too, none is left.
pub fn unwritten(terms: &Terms, work: &Work, ledger: &Ledger, now: Timestamp) -> Vec<BillingFact> {
    let places = if ledger.contains(&work.item_id) {
        let whole = parts(terms, work).into_iter().find(|it| it.item_id == work.item_id);
        vec![Place {
            item_id: work.item_id.clone(),
            window: whole.map_or(ALL_TIME, |it| it.window),
            from: work.began_at,
            to: work.ended_at,
        }]
    } else {
        let parts = parts(terms, work).into_iter();
        parts
            .map(|it| Place { item_id: it.item_id, window: it.window, from: it.from, to: it.occurred_at })
            .collect()
    };
    // After a change of the time zone the work is cut elsewhere. Its new parts would charge the same time again.
    let first = part_id(&work.item_id, Millis::ZERO).filter(|it| ledger.contains(it));
    if first.is_some_and(|first| !places.iter().any(|it| it.item_id == first && it.is_written(ledger))) {
        return Vec::new();
    }
    let mut facts = remeasure(terms, work, ledger, &places, now);
    if !ledger.contains(&work.item_id) {
        facts.extend(
            rate(terms, work).into_iter().filter(|it| it.item_id().is_none_or(|it| !ledger.contains(it))),
        );
    }
    facts
}

/// An item id of a piece of work, with the time that it stands for.
struct Place {
    item_id: ItemId,
    window: Window,
    from: Timestamp,
    to: Timestamp,
}

impl Place {
    /// Whether the ledger has an item that ends here. One whose times the operator stated does not.
    fn is_written(&self, ledger: &Ledger) -> bool {
        ledger.item(&self.item_id).is_some_and(|it| it.occurred_at == self.to)
            || ledger.measured(&self.item_id).is_some_and(|it| it.ended_at == self.to)
    }
}

/// The new times of all written items of a piece of work, if one of them differs by [`DIFFERENCE_MIN`].
fn remeasure(
    terms: &Terms,
    work: &Work,
    ledger: &Ledger,
    places: &[Place],
    now: Timestamp,
) -> Vec<BillingFact> {
    let measurable = work.agent_id.is_some() && work.measured.is_ok() && !work.presumed;
    if !measurable || places.iter().any(|it| ledger.remeasurement(&it.item_id).is_some()) {
        return Vec::new();
    }
    let places = || places.iter().filter(|it| it.is_written(ledger));
    let fact = |place: &Place,
                company_id: &CompanyId,
                (earlier_ms, measured_ms),
                billed_ms,
                outage_ms,
                spans,
                dates| {
        let (began_at, ended_at) = dates;
        BillingFact::WorkRemeasured {
            item_id: place.item_id.clone(),
            company_id: company_id.clone(),
            contact_id: work.contact_id.clone(),
            remeasurement: Remeasurement { remeasured_at: now, rules: Vec::new(), earlier_ms, measured_ms },
            billed_ms,
            outage_ms,
            spans,
            began_at,
            ended_at,
        }
    };
    let (mut facts, mut rules) = (Vec::new(), BTreeSet::new());
    let items: Vec<(&Place, &Item)> =
        places().filter_map(|it| Some((it, ledger.item(&it.item_id)?))).collect();
    for group in items.chunk_by(|one, next| one.1.contract_id == next.1.contract_id) {
        let contract = group.first().and_then(|(_, it)| terms.contract(&it.contract_id, it.contract_version));
        let Some(contract) = contract else { continue };
        let billed = billed_parts(contract, group.iter().map(|(it, _)| work.within(it.window)).collect());
        for (&(place, item), billed_ms) in group.iter().zip(billed) {
            let (measured_ms, at) = (work.within(place.window), item.occurred_at);
            rules.extend(rules_of_item(work, place, item.measured_ms));
            if (measured_ms, billed_ms) != (item.measured_ms, item.billed_ms) {
                let (times, outage_ms) = ((item.measured_ms, measured_ms), work.outage(place.window));
                facts.push(fact(place, &item.company_id, times, billed_ms, outage_ms, Vec::new(), (at, at)));
            }
        }
    }
    for (place, earlier) in places().filter_map(|it| Some((it, ledger.measured(&it.item_id)?))) {
        let spans = work.activities_within(place.window);
        rules.extend(rules_of_spans(&earlier.spans, &spans));
        if spans != earlier.spans {
            let times = (worked_ms(&earlier.spans), worked_ms(&spans));
            let dates = dates(work, &spans, place.from, place.to);
            facts.push(fact(place, &earlier.company_id, times, Millis::ZERO, Millis::ZERO, spans, dates));
        }
    }
    if rules.is_empty() {
        return Vec::new();
    }
    for fact in &mut facts {
        if let BillingFact::WorkRemeasured { remeasurement, .. } = fact {
            remeasurement.rules.extend(&rules);
        }
    }
    facts
}

fn differs(one: Millis, other: Millis) -> bool {
    one.max(other) - one.min(other) >= DIFFERENCE_MIN
}

/// The rules that change an item with one price. It has only a sum, so they follow from what the work contains.
fn rules_of_item(work: &Work, place: &Place, earlier_ms: Millis) -> Vec<MeasureRule> {
    let dialled = work.time_of(Activity::Ring, (place.from, place.window.1));
    let found = [
        (MeasureRule::Ringing, dialled >= DIFFERENCE_MIN),
        (MeasureRule::Outage, work.outage(place.window) >= DIFFERENCE_MIN),
    ];
    named_rules(differs(earlier_ms, work.within(place.window)), &found)
}

/// The rules that change an item under a tariff.
fn rules_of_spans(earlier: &[WorkSpan], spans: &[WorkSpan]) -> Vec<MeasureRule> {
    let changed = |activity: Activity, time: fn(&WorkSpan) -> Millis| {
        let sum = |spans: &[WorkSpan]| spans.iter().filter(|it| it.activity == activity).map(time).sum();
        differs(sum(earlier), sum(spans))
    };
    let any = |time: fn(&WorkSpan) -> Millis| Activity::ALL.into_iter().any(|it| changed(it, time));
    let found = [
        (MeasureRule::Ringing, changed(Activity::Ring, contact_ms)),
        (MeasureRule::Outage, changed(Activity::Lost, contact_ms)),
        (MeasureRule::Sharing, any(|it| contact_ms(it) - agent_ms(it))),
    ];
    named_rules(any(contact_ms) || any(agent_ms), &found)
}

/// The rules that were found, or else the general one; none for an item that has not changed.
fn named_rules(changed: bool, found: &[(MeasureRule, bool)]) -> Vec<MeasureRule> {
    let rules: Vec<MeasureRule> = found.iter().filter(|(_, found)| *found).map(|(rule, _)| *rule).collect();
    match (changed, rules.is_empty()) {
        (false, _) => Vec::new(),
        (true, true) => vec![MeasureRule::Conversation],
        (true, false) => rules,
    }
}

fn contact_ms(span: &WorkSpan) -> Millis {
    span.to.since(span.from)
}

fn agent_ms(span: &WorkSpan) -> Millis {
    Share::of_span(span).of(span.from, span.to)
}

fn worked_ms(spans: &[WorkSpan]) -> Millis {
    spans.iter().filter(|it| !matches!(it.activity, Activity::Ring | Activity::Lost)).map(agent_ms).sum()
}

/// The new times of an item, as the ledger holds them.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Remeasured {
    pub company_id: CompanyId,
    /// Of its fact, in the company's stream.
    pub sequence: u64,
    pub remeasurement: Remeasurement,
    billed_ms: Millis,
    outage_ms: Millis,
    spans: Vec<WorkSpan>,
    pub began_at: Timestamp,
    pub ended_at: Timestamp,
}

impl Remeasured {
    /// What a fact records, with its item; `None` for other facts.
    pub fn of(event: &Recorded<BillingFact>) -> Option<(&ItemId, Self)> {
        let BillingFact::WorkRemeasured {
            item_id,
            company_id,
            remeasurement,
            billed_ms,
            outage_ms,
            spans,
            began_at,
            ended_at,
            ..
        } = &event.fact
        else {
            return None;
        };
        let remeasured = Self {
            company_id: company_id.clone(),
            sequence: event.meta.sequence,
            remeasurement: remeasurement.clone(),
            billed_ms: *billed_ms,
            outage_ms: *outage_ms,
            spans: spans.clone(),
            began_at: *began_at,
            ended_at: *ended_at,
        };
        Some((item_id, remeasured))
    }

    pub fn item(&self, earlier: &Item) -> Item {
        let (measured_ms, billed_ms, outage_ms) =
            (self.remeasurement.measured_ms, self.billed_ms, self.outage_ms);
        Item { measured_ms, billed_ms, outage_ms, ..earlier.clone() }
    }

    pub fn work(&self, earlier: &MeasuredWork) -> MeasuredWork {
        let (spans, began_at, ended_at) = (self.spans.clone(), self.began_at, self.ended_at);
        MeasuredWork { spans, began_at, ended_at, ..earlier.clone() }
    }
}

trunkline_model::canonical! {
    checksum 672270
    records {
        Remeasured { company_id, billed_ms, outage_ms, spans, began_at, ended_at; sequence: _, remeasurement }
            + { "measured_ms": Some(remeasurement.measured_ms) }
    }
}
