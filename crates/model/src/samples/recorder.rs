//! Turns facts into log records, with numbers and times.

use std::collections::BTreeMap;

use crate::facts::{LogFact, Meta, Outcome, Recorded};
use crate::vocabulary::{Cell, Epoch, EventId, LogName, Timestamp};

/// Writes facts to all logs of the first cell. Each gets the next number of its stream, and an id that follows from both.
#[derive(Debug, Clone, Default)]
pub struct FactRecorder(BTreeMap<(LogName, String), u64>);

impl FactRecorder {
    /// A fact that happened at that time, and was recorded at once.
    pub fn write<F: LogFact>(&mut self, at: i64, fact: F) -> Recorded<F> {
        let stream = fact.stream();
        let sequence = self.0.entry((F::LOG, stream.clone())).or_default();
        *sequence += 1;
        let name = format!("{}-{}-{sequence}", F::LOG, stream.replace(['_', ':', '/'], "-"));
        recorded(at, &name, *sequence, fact)
    }

    /// The facts of one decision, under the first epoch.
    pub fn outcome<F: LogFact>(&mut self, at: i64, facts: impl IntoIterator<Item = F>) -> Outcome<F> {
        let facts = facts.into_iter().map(|fact| self.write(at, fact)).collect();
        Outcome { epoch: Epoch(1), consumed: Vec::new(), facts }
    }
}

/// The facts of one decision, as the record at `position`. Cheaper than a [`FactRecorder`]: every fact is the first of its
/// stream, and its id is derived from the position.
pub fn record<F: LogFact>(at: i64, position: u64, facts: impl IntoIterator<Item = F>) -> Outcome<F> {
    let log = &F::LOG.as_str()[..1];
    let facts = facts.into_iter().enumerate();
    let facts = facts.map(|(nth, fact)| recorded(at, &format!("{log}-{position}-{nth}"), 1, fact)).collect();
    Outcome { epoch: Epoch(1), consumed: Vec::new(), facts }
}

fn recorded<F: LogFact>(at: i64, name: &str, sequence: u64, fact: F) -> Recorded<F> {
    let meta = Meta {
        event_id: EventId::from_name(name).unwrap_or_else(|error| panic!("{error}")),
        cell: Cell(0),
        stream: fact.stream(),
        sequence,
        occurred_at: Timestamp(at),
        recorded_at: Timestamp(at),
        correlation_id: fact.contact().cloned(),
        causation_id: None,
        traceparent: String::new(),
    };
    Recorded { meta, fact }
}
