//! Tells the violations that a recorded recovery explains from those that nothing does.

use std::collections::{BTreeMap, BTreeSet};

use trunkline_model::facts::{BillingFact, ContactFact, Delivered, LogFact};
use trunkline_model::vocabulary::{Cell, LogName, Timestamp};

use crate::checks::{Violation, streams_have_no_gaps};
use crate::history::{History, RecordLocation, facts};

#[derive(Debug, Clone, Default)]
pub struct RecoveryCut {
    /// How many records of that history each partition kept.
    pub kept_counts: BTreeMap<(LogName, Cell), u64>,
    /// By seller: the first and the last invoice number that it skipped.
    pub skipped_numbers: BTreeMap<String, (u64, u64)>,
}

/// What one recovery explains: violations about the contacts that it interrupted, and its gaps in invoice numbers.
#[derive(Debug, Default)]
pub struct Explained {
    /// The ids of those contacts and of their items.
    subjects: BTreeSet<String>,
    /// The records with facts about them.
    places: BTreeSet<RecordLocation>,
    skipped_numbers: BTreeMap<String, (u64, u64)>,
}

impl RecoveryCut {
    fn kept(&self, place: RecordLocation) -> bool {
        self.kept_counts.get(&(place.log, place.cell)).is_some_and(|count| place.position.0 < *count)
    }

    /// A contact was interrupted if the kept records know it, unless it ended before the kept agents log does.
    pub fn explained(&self, history: &History) -> Explained {
        let mut mentions = Vec::new();
        mentions.extend(contacts_of(&history.contacts));
        mentions.extend(contacts_of(&history.agents));
        mentions.extend(contacts_of(&history.routing));
        mentions.extend(contacts_of(&history.billing));
        let kept = mentions.iter().filter(|(place, _)| self.kept(*place));
        let mut subjects: BTreeSet<String> = kept.map(|(_, contact_id)| (*contact_id).to_owned()).collect();
        let mut agents_end: BTreeMap<Cell, Timestamp> = BTreeMap::new();
        for seen in history.agent_facts().filter(|it| self.kept(it.place)) {
            let end = agents_end.entry(seen.place.cell).or_default();
            *end = seen.meta.occurred_at.max(*end);
        }
        for seen in history.contact_facts().filter(|it| self.kept(it.place)) {
            if let ContactFact::ContactEnded { contact_id, .. } = seen.fact
                && agents_end.get(&seen.place.cell).is_some_and(|end| seen.meta.occurred_at < *end)
            {
                subjects.remove(contact_id.as_str());
            }
        }
        let places =
            mentions.iter().filter(|(_, contact_id)| subjects.contains(*contact_id)).map(|(place, _)| *place);
        let places = places.collect();
        let interrupted =
            |fact: &&BillingFact| fact.contact().is_some_and(|it| subjects.contains(it.as_str()));
        let items =
            history.billing_facts().map(|it| it.fact).filter(interrupted).filter_map(BillingFact::item_id);
        let items: Vec<String> = items.map(ToString::to_string).collect();
        subjects.extend(items);
        Explained { subjects, places, skipped_numbers: self.skipped_numbers.clone() }
    }
}

fn contacts_of<F: LogFact>(records: &[(Cell, Delivered<F>)]) -> impl Iterator<Item = (RecordLocation, &str)> {
    facts(records).filter_map(|seen| Some((seen.place, seen.fact.contact()?.as_str())))
}

impl Explained {
    /// Whether the violation follows from what the recovery lost. Streams go on without gap after a recovery, except that of a
    /// seller.
    pub fn covers(&self, violation: &Violation) -> bool {
        if violation.invariant == streams_have_no_gaps::INVARIANT.name {
            let gap = |(first, last): &(u64, u64)| format!("sequence {} came after {}", last + 1, first - 1);
            return self
                .skipped_numbers
                .get(&violation.subject)
                .is_some_and(|it| gap(it) == violation.message);
        }
        violation.subject.split(' ').any(|id| self.subjects.contains(id))
            || violation.place.is_some_and(|place| self.places.contains(&place))
    }
}
