//! The business hours of a term.

use std::collections::BTreeMap;

use crate::agreements::TermVersion;
use crate::definitions::Definitions;
use trunkline_model::facts::Calendar;
use trunkline_model::vocabulary::{Millis, Timestamp};

/// The resolution of business hours: calendars have no seconds.
const MINUTE: Millis = Millis::from_secs(60);

/// The hours within which visits count, by version of the term.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Hours {
    /// Each calendar by its effective time, `None` where it is retired. `None` for round the clock.
    calendars: Vec<Option<BTreeMap<Timestamp, Option<Calendar>>>>,
    /// A cache of lookups: calendars are slow, and most minutes have several visits.
    known: BTreeMap<(usize, Timestamp), bool>,
}

impl Hours {
    pub fn of(definitions: &Definitions, versions: &[TermVersion]) -> Self {
        let calendar = |version: &TermVersion| {
            let found = definitions.agreements.calendar(version.term.calendar_id.as_ref()?);
            Some(found.into_iter().map(|(since, it)| (since, it.cloned())).collect())
        };
        Self { calendars: versions.iter().map(calendar).collect(), known: BTreeMap::new() }
    }

    pub fn open(&mut self, version: usize, at: Timestamp) -> bool {
        let Some(Some(calendar)) = self.calendars.get(version) else { return true };
        let open = || in_force(calendar, at).is_some_and(|it| it.open_at(at).unwrap_or(false));
        *self.known.entry((version, at.floor_to(MINUTE))).or_insert_with(open)
    }

    /// The business time from one instant to another, by the calendar in force at the first.
    pub fn between(&self, version: usize, from: Timestamp, to: Timestamp) -> Millis {
        let calendar = self.calendars.get(version).and_then(|it| in_force(it.as_ref()?, from));
        calendar.and_then(|it| it.open_between(from, to).ok()).unwrap_or_else(|| to.since(from))
    }
}

/// As with thresholds, the first version also applies to earlier times.
fn in_force(versions: &BTreeMap<Timestamp, Option<Calendar>>, at: Timestamp) -> Option<&Calendar> {
    versions.range(..=at).next_back().or(versions.iter().next())?.1.as_ref()
}
