//! Tells the violations that a recorded recovery explains from those that nothing does.

use std::collections::{BTreeMap, BTreeSet};

use trunkline_model::facts::{AgentFact, BillingFact, ContactFact, Delivered, LogFact};
use trunkline_model::vocabulary::{Cell, LogName, Timestamp};

use crate::checks::{Violation, streams_have_no_gaps};
use crate::history::{LocatedFact, RecordLocation, facts};
use crate::verifier::Check;
use crate::verifier::contacts::ContactPart;

#[derive(Debug, Clone, Default)]
pub struct RecoveryBoundary {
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

impl RecoveryBoundary {
    fn kept(&self, place: RecordLocation) -> bool {
        self.kept_counts.get(&(place.log, place.cell)).is_some_and(|count| place.position.0 < *count)
    }
}

/// Finds what a cut explains.
pub(crate) struct Explainer<'a> {
    cut: &'a RecoveryBoundary,
    /// The time of the last kept fact of each partition of the agents log.
    agents_end: BTreeMap<Cell, Timestamp>,
    explained: &'a mut Explained,
}

impl<'a> Explainer<'a> {
    pub fn start(cut: &'a RecoveryBoundary, explained: &'a mut Explained) -> Box<dyn Check + 'a> {
        Box::new(Self { cut, agents_end: BTreeMap::new(), explained })
    }
}

impl Check for Explainer<'_> {
    fn agent_fact(&mut self, seen: LocatedFact<'_, AgentFact>, _: &mut Vec<Violation>) {
        if self.cut.kept(seen.place) {
            let end = self.agents_end.entry(seen.place.cell).or_default();
            *end = seen.meta.occurred_at.max(*end);
        }
    }

    /// A contact was interrupted if the kept records know it, unless it ended before the kept agents log does.
    fn contacts(&mut self, ContactPart { history, .. }: &ContactPart<'_>, _: &mut Vec<Violation>) {
        let mut mentions = Vec::new();
        mentions.extend(contacts_of(&history.contacts));
        mentions.extend(contacts_of(&history.agents));
        mentions.extend(contacts_of(&history.routing));
        mentions.extend(contacts_of(&history.billing));
        let kept = mentions.iter().filter(|(place, _)| self.cut.kept(*place));
        let mut subjects: BTreeSet<String> = kept.map(|(_, contact_id)| (*contact_id).to_owned()).collect();
        for seen in history.contact_facts().filter(|it| self.cut.kept(it.place)) {
            if let ContactFact::ContactEnded { contact_id, .. } = seen.fact
                && self.agents_end.get(&seen.place.cell).is_some_and(|end| seen.meta.occurred_at < *end)
            {
                subjects.remove(contact_id.as_str());
            }
        }
        let places =
            mentions.iter().filter(|(_, contact_id)| subjects.contains(*contact_id)).map(|(place, _)| *place);
        self.explained.places.extend(places);
        let interrupted =
            |fact: &&BillingFact| fact.contact().is_some_and(|it| subjects.contains(it.as_str()));
        let items =
            history.billing_facts().map(|it| it.fact).filter(interrupted).filter_map(BillingFact::item_id);
        self.explained.subjects.extend(items.map(ToString::to_string));
        self.explained.subjects.extend(subjects);
    }
}

fn contacts_of<F: LogFact>(records: &[(Cell, Delivered<F>)]) -> impl Iterator<Item = (RecordLocation, &str)> {
    facts(records).filter_map(|seen| Some((seen.place, seen.fact.contact()?.as_str())))
}

impl Explained {
    /// Without the contacts, which an [`Explainer`] adds.
    pub(crate) fn of(cut: &RecoveryBoundary) -> Self {
        Self { skipped_numbers: cut.skipped_numbers.clone(), ..Self::default() }
    }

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
