//! The facts of a stream have the numbers from 1 without a gap, and each fact is there once.
//!
//! Otherwise an acknowledged fact was lost, or happened twice. The stream of an agent or a company that has moved goes on in another
//! cell, so a cell may skip the numbers that other cells have. A repair stands for the first numbers of its contact.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::ops::Range;

use trunkline_model::facts::{ContactFact, Meta};
use trunkline_model::vocabulary::{Cell, EventId, LogName};
use trunkline_spill::Partitioner;

use super::{Invariant, Violation};
use crate::history::{LocatedFact, RecordLocation};
use crate::verifier::{Check, Context, RecordHead, Summary};

pub const INVARIANT: Invariant = Invariant {
    name: "streams_have_no_gaps",
    promise: "the facts of a stream are numbered without gap, and each is there once",
    start: Streams::start,
};

const UNCHECKED_LOGS: [LogName; 3] = [LogName::Campaigns, LogName::Quality, LogName::Workforce];

/// The runs of one log that stay in memory, where the next fact may extend them.
const OPEN_COUNT_MAX: usize = 2_000;

struct Streams {
    open: BTreeMap<LogName, BTreeMap<String, Run>>,
    runs: Partitioner<(String, Run)>,
    /// Each with its place and its stream.
    event_ids: Partitioner<(EventId, RecordLocation, String)>,
    repaired: BTreeSet<String>,
}

/// Facts of one stream and one cell whose numbers follow each other.
struct Run {
    /// Of the first.
    place: RecordLocation,
    first: u64,
    last: u64,
    imported: bool,
}

trunkline_model::saved_records! {
    Run { place, first, last, imported }
}

impl Streams {
    fn start(context: &Context) -> Box<dyn Check + '_> {
        let (runs, event_ids) =
            (Partitioner::new(&context.scratch, "streams"), Partitioner::new(&context.scratch, "event ids"));
        Box::new(Self { open: BTreeMap::new(), runs, event_ids, repaired: BTreeSet::new() })
    }

    fn add(&mut self, place: RecordLocation, meta: &Meta) {
        self.event_ids.push(meta.event_id.as_str(), &(meta.event_id.clone(), place, meta.stream.clone()));
        let (open, imported) = (self.open.entry(place.log).or_default(), meta.imported());
        if let Some(run) = open.get_mut(&meta.stream)
            && (run.place.cell, run.last.checked_add(1), run.imported)
                == (place.cell, Some(meta.sequence), imported)
        {
            run.last = meta.sequence;
            return;
        }
        let run = Run { place, first: meta.sequence, last: meta.sequence, imported };
        if let Some(ended) = open.insert(meta.stream.clone(), run) {
            self.runs.push(&meta.stream, &(meta.stream.clone(), ended));
        }
        if open.len() > OPEN_COUNT_MAX {
            std::mem::take(open).into_iter().for_each(|row| self.runs.push(&row.0, &row));
        }
    }
}

impl Check for Streams {
    fn record(&mut self, head: &RecordHead<'_>, _: &mut Vec<Violation>) {
        if !UNCHECKED_LOGS.contains(&head.place.log) {
            head.metas.iter().for_each(|meta| self.add(head.place, meta));
        }
    }

    fn contact_fact(&mut self, seen: LocatedFact<'_, ContactFact>, _: &mut Vec<Violation>) {
        if matches!(seen.fact, ContactFact::ContactRepaired { .. }) {
            self.repaired.insert(seen.meta.stream.clone());
        }
    }

    /// A number that is not the next of its stream, an event id that was there before.
    fn finish(mut self: Box<Self>, _: &Summary, found: &mut Vec<Violation>) -> io::Result<()> {
        self.open.into_values().flatten().for_each(|row| self.runs.push(&row.0, &row));
        self.runs.for_each_part(|rows| {
            let mut streams: BTreeMap<(LogName, &str), Vec<&Run>> = BTreeMap::new();
            rows.iter()
                .for_each(|(stream, run)| streams.entry((run.place.log, stream)).or_default().push(run));
            for ((log, stream), runs) in &streams {
                gaps(stream, runs, *log == LogName::Contacts && self.repaired.contains(*stream), found);
            }
        })?;
        self.event_ids.for_each_part(|rows| {
            let mut known = BTreeSet::new();
            for (event_id, place, stream) in
                rows.iter().filter(|(id, place, _)| !known.insert((place.log, id)))
            {
                found.push(Violation::at(
                    INVARIANT.name,
                    *place,
                    stream,
                    format!("{event_id} is there twice"),
                ));
            }
        })
    }
}

fn gaps(stream: &str, runs: &[&Run], repaired: bool, found: &mut Vec<Violation>) {
    let (mut last, mut imported) = (BTreeMap::new(), false);
    last.extend(runs.first().filter(|_| repaired).map(|it| (it.place.cell, it.first.saturating_sub(1))));
    for run in runs {
        let mut before = last.insert(run.place.cell, run.last).unwrap_or_default();
        // Agent-state does not know an agent's imported facts, and numbers its own from 1.
        if std::mem::replace(&mut imported, run.imported) && !run.imported && run.first == 1 {
            before = 0;
        }
        if run.first <= before || !are_elsewhere(runs, run.place.cell, before + 1..run.first) {
            let message = format!("sequence {} came after {before}", run.first);
            found.push(Violation::at(INVARIANT.name, run.place, stream, message));
        }
    }
}

/// Whether other cells have all of the `numbers`, and this one has none.
fn are_elsewhere(runs: &[&Run], cell: Cell, numbers: Range<u64>) -> bool {
    if numbers.is_empty() {
        return true;
    }
    let mut within: Vec<&Run> =
        runs.iter().copied().filter(|it| it.first < numbers.end && numbers.start <= it.last).collect();
    within.sort_by_key(|it| it.first);
    let reached = within.into_iter().try_fold(numbers.start, |next, run| {
        (run.place.cell != cell && run.first <= next).then(|| next.max(run.last.saturating_add(1)))
    });
    reached.is_some_and(|next| numbers.end <= next)
}
