//! Reads the billing log of a cell into the store.

use std::collections::BTreeMap;

use trunkline_model::facts::{BillingFact, Delivered, LogFact as _};
use trunkline_model::vocabulary::{Cell, EventId, LogName, Position};
use trunkline_proto::convert::WireFact as _;
use trunkline_runtime_host::sources::Mark;
use trunkline_runtime_log::facts::FactReader;
use trunkline_runtime_log::history::recoveries;
use trunkline_runtime_log::{LogError, ReadFrom, SharedLog};

use crate::inputs::{mark_of, reader};
use crate::store::{DatabaseError, ReadPosition, Store, Waiting};

/// Facts written to the store in one batch.
const FACT_COUNT: usize = 4_096;

#[derive(Debug, thiserror::Error)]
pub(crate) enum Stopped {
    /// A log cannot be read or written, or a newer owner has begun.
    #[error(transparent)]
    Log(#[from] LogError),
    #[error(transparent)]
    Store(#[from] DatabaseError),
}

/// A reader of the billing log, and what it has read into the store.
pub(crate) struct LedgerLog {
    /// The name of its mark in the store.
    fold: &'static str,
    cell: Cell,
    store: Store,
    pub reader: FactReader<BillingFact>,
    proof: Option<(Option<Position>, EventId)>,
    /// The position in each input that the last outcome with one consumed.
    consumed: BTreeMap<LogName, Position>,
}

impl LedgerLog {
    /// Resumes from the store's position. A store built from other logs is emptied first.
    pub async fn open(
        log: &SharedLog,
        cell: Cell,
        store: &Store,
        fold: &'static str,
    ) -> Result<Self, Stopped> {
        Self::open_after(log, cell, store, fold, fold).await
    }

    /// As [`LedgerLog::open`], but skips what the fold `other` has entered already.
    pub async fn open_after(
        log: &SharedLog,
        cell: Cell,
        store: &Store,
        fold: &'static str,
        other: &'static str,
    ) -> Result<Self, Stopped> {
        let known = store.run(move |store| {
            let both =
                [store.read_to(fold, BillingFact::LOG, cell)?, store.read_to(other, BillingFact::LOG, cell)?];
            Ok(both.into_iter().flatten().max_by_key(|it| it.mark.position))
        });
        let known = known.await?;
        if let Some(known) = &known
            && (!same_log(log, cell, known).await? || outlived_recovery(log, cell, store, known).await?)
        {
            tracing::warn!(%cell, "the ledger's store has records that the logs lack; it is set aside and rebuilt");
            store.run(|store| store.reset()).await?;
            return Err(DatabaseError::Replaced.into());
        }
        let (mark, proof) = known.map_or((None, None), |it| (Some(it.mark), it.proof));
        let reader = reader(log, cell, mark.as_ref()).await?;
        Ok(Self { fold, cell, store: store.clone(), reader, proof, consumed: BTreeMap::new() })
    }

    /// Reads up to a position, which must be in the log. Reports its progress.
    pub async fn read_to(&mut self, end: Position, tell: impl Fn(Position)) -> Result<(), Stopped> {
        loop {
            let (mut records, mut fact_count) = (Vec::new(), 0);
            while fact_count < FACT_COUNT {
                let before = self.reader.position();
                let Some(next) = self.reader.next_to(end).await? else { break };
                fact_count += next.outcome.facts.len();
                self.note(before, &next);
                records.push(next);
            }
            let done = fact_count < FACT_COUNT;
            self.enter(records, Vec::new()).await?;
            if done {
                return Ok(());
            }
            tell(self.reader.position().unwrap_or(end));
        }
    }

    /// The non-void records up to a position, which must be in the log. The caller must enter them.
    pub async fn records_to(&mut self, end: Position) -> Result<Vec<Delivered<BillingFact>>, LogError> {
        let mut records = Vec::new();
        loop {
            let before = self.reader.position();
            let Some(next) = self.reader.next_to(end).await? else { return Ok(records) };
            self.note(before, &next);
            records.push(next);
        }
    }

    /// Waits for the next non-void record, which the caller must enter. Cancel-safe.
    pub async fn follow(&mut self) -> Result<Delivered<BillingFact>, LogError> {
        let before = self.reader.position();
        let next = self.reader.next().await?;
        self.note(before, &next);
        Ok(next)
    }

    /// The fact after a position distinguishes this log from others.
    fn note(&mut self, before: Option<Position>, record: &Delivered<BillingFact>) {
        if let Some(first) = record.outcome.facts.first() {
            self.proof = Some((before, first.meta.event_id.clone()));
        }
        // A position goes back when an owner reads the logs anew.
        self.consumed.extend(record.outcome.consumed.iter().map(|it| (it.log, it.position)));
    }

    /// The position up to which the outcomes read so far have decided all work of an input.
    pub fn consumed(&self, log: LogName) -> Option<Position> {
        self.consumed.get(&log).copied()
    }

    /// Writes records to the store, together with unpriced work.
    pub async fn enter(
        &mut self,
        records: Vec<Delivered<BillingFact>>,
        waiting: Vec<Waiting>,
    ) -> Result<(), DatabaseError> {
        let Some(mark) = mark_of(&self.reader) else { return Ok(()) };
        let (fold, cell, read) = (self.fold, self.cell, ReadPosition { mark, proof: self.proof.clone() });
        self.store.run(move |store| store.enter(fold, cell, &records, &waiting, &read)).await
    }
}

/// Whether a log is the one that a store has read: it reaches the mark, and has the same fact before it.
async fn same_log(log: &SharedLog, cell: Cell, known: &ReadPosition) -> Result<bool, LogError> {
    let Mark { position, .. } = &known.mark;
    if log.end(BillingFact::LOG, cell).await? < Some(*position) {
        return Ok(false);
    }
    let Some((before, event_id)) = &known.proof else { return Ok(true) };
    if log.cut(BillingFact::LOG, cell).await?.is_some_and(|first| *before < Some(first)) {
        // The start of the log was deleted, so the fact cannot be compared.
        return Ok(true);
    }
    let from = before.map_or(ReadFrom::Start, ReadFrom::After);
    let mut records = log.read(BillingFact::LOG, cell, from).await?;
    loop {
        let stored = records.next().await?;
        let outcome = BillingFact::decode_outcome(&stored.record.payload);
        let first = outcome.ok().and_then(|it| it.facts.into_iter().next());
        match first {
            Some(first) if first.meta.event_id == *event_id => return Ok(true),
            // Records of a superseded owner may lie in between.
            _ if stored.position < *position => {}
            _ => return Ok(false),
        }
    }
}

/// Whether a store has read records of any of a cell's logs that a recovery lost.
async fn outlived_recovery(
    log: &SharedLog,
    cell: Cell,
    store: &Store,
    known: &ReadPosition,
) -> Result<bool, Stopped> {
    let recoveries = recoveries(log).await?;
    if recoveries.is_empty() {
        return Ok(false);
    }
    let mut marks = store.run(move |store| store.open_work(cell)).await?.unwrap_or_default().marks.0;
    for name in [LogName::Reports, LogName::Quality] {
        let figures = store.run(move |store| store.read_to(name.as_str(), name, cell)).await?;
        marks.extend(figures.map(|it| ((name, cell), it.mark)));
    }
    marks.insert((BillingFact::LOG, cell), known.mark.clone());
    Ok(marks.iter().any(|((name, cell), mark)| {
        recoveries.iter().any(|it| it.outdates(*name, *cell, mark.position, &mark.fence))
    }))
}
