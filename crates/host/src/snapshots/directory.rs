//! The directory log without the records that have expired.
//!
//! Each service folds this log into a state of its own, so its snapshot holds records and not a state. Definitions of all times stay,
//! because past months are priced and reported by them. Sign-outs, acknowledged alerts and news holds, which come with every shift, do not.

use std::collections::{BTreeMap, BTreeSet};

use trunkline_model::facts::{Delivered, DirectoryFact, Recorded};
use trunkline_model::saved_records;
use trunkline_model::vocabulary::{Cell, LogName, Millis, Position, Timestamp};
use trunkline_proto::convert::WireFact;
use trunkline_runtime::{error_chain, long_work};
use trunkline_runtime_log::facts::FactReader;
use trunkline_runtime_log::{LogError, ReadFrom, RecordStream, SharedLog, Stored, parts};

use super::{Fold, begin};
use crate::sources::{Input, Marks};

const CELL: Cell = Cell(0);
/// A log that ends before this position is read sooner than an archive answers, and needs no archive that may be away.
const SNAPSHOT_FROM: Position = Position(256);
/// How long a record stays after its expiry. Longer than an alert can be acknowledged for, so that a withdrawal outlasts what it withdrew.
const KEPT_AFTER_EXPIRY: Millis = Millis::from_secs(86_400);

/// The most facts of a revision that a snapshot holds.
const FACT_COUNT_MAX: usize = 10_000;

/// The records of the directory log that still have an effect.
#[derive(Default)]
pub struct DirectoryRecords {
    /// Lane and payload. Uploaded audio and large revisions have no payload here and are read from the log: a reader holds the whole snapshot in memory.
    records: BTreeMap<Position, (String, Option<Vec<u8>>)>,
    expiring: BTreeSet<(Timestamp, Position)>,
}
saved_records!(DirectoryRecords { records, expiring });

impl Fold for DirectoryRecords {
    const NAME: &'static str = "directory";
    const VERSION: u32 = 1;

    fn new(_: Cell) -> Self {
        Self::default()
    }

    fn sources(_: &SharedLog, _: Cell) -> Vec<(LogName, Cell)> {
        vec![(LogName::Directory, CELL)]
    }

    /// The newest record always stays: the next owner numbers its facts after it.
    fn take(&mut self, input: Input) {
        let Input::Directory(_, Delivered { position, lane, outcome }) = input else { return };
        let Some(now) = outcome.facts.first().map(|it| it.meta.occurred_at) else { return };
        while let Some(&(expires_at, expired)) = self.expiring.first()
            && expires_at + KEPT_AFTER_EXPIRY < now
        {
            self.expiring.pop_first();
            self.records.remove(&expired);
        }
        let only = match outcome.facts.as_slice() {
            [Recorded { fact, .. }] => Some(fact),
            _ => None,
        };
        if let Some(
            DirectoryFact::PassEnded { expires_at, .. }
            | DirectoryFact::AlertsAcknowledged { expires_at, .. }
            | DirectoryFact::NewsHoldsChanged { expires_at, .. },
        ) = only
        {
            self.expiring.insert((*expires_at, position));
        }
        let large =
            matches!(only, Some(DirectoryFact::AudioStored { .. })) || outcome.facts.len() > FACT_COUNT_MAX;
        self.records
            .insert(position, (lane, (!large).then(|| DirectoryFact::encode_outcome(&outcome).to_vec())));
    }
}

/// Folds the directory log to its present end, and returns its reader.
pub async fn read_directory(
    log: &SharedLog,
    mut fold: impl FnMut(Delivered<DirectoryFact>),
) -> Result<FactReader<DirectoryFact>, LogError> {
    let mut reader = begin_directory(log, &mut fold).await?.reader(log, CELL).await?;
    reader.fold_to_end(|it| long_work::run_for(it.outcome.facts.len(), || fold(it))).await?;
    Ok(reader)
}

/// Folds the records of the newest snapshot, if there is one, and returns where the log goes on. After an error or a cancellation
/// no mark describes what was folded, so that state must be dropped.
pub async fn begin_directory(
    log: &SharedLog,
    fold: &mut (impl FnMut(Delivered<DirectoryFact>) + ?Sized),
) -> Result<Marks, LogError> {
    if log.end(LogName::Directory, CELL).await? < Some(SNAPSHOT_FROM) {
        return Ok(Marks::default());
    }
    let (snapshot, marks) = Box::pin(begin::<DirectoryRecords>(log, CELL)).await;
    let mut uploads = None;
    for (position, (lane, payload)) in snapshot.records {
        let outcome = match payload {
            None => {
                let last = read_record(log, &mut uploads, position).await?;
                Box::pin(parts::read_outcome(log, CELL, &last)).await?
            }
            Some(payload) => {
                DirectoryFact::decode_outcome(&payload).map_err(|error| LogError::Undecodable {
                    log: LogName::Directory,
                    cell: CELL,
                    position,
                    reason: error_chain(&error),
                })?
            }
        };
        long_work::run_for(outcome.facts.len(), || fold(Delivered { position, lane, outcome }));
        // This thread may also renew leases.
        tokio::task::coop::consume_budget().await;
    }
    Ok(marks)
}

/// The parts of an upload follow each other, so `open` keeps the stream, and the position of its last record.
async fn read_record(
    log: &SharedLog,
    open: &mut Option<(Box<dyn RecordStream>, Position)>,
    position: Position,
) -> Result<Stored, LogError> {
    let before = Position(position.0.saturating_sub(1));
    let mut stream = match open.take() {
        Some((stream, last)) if last == before => stream,
        _ => log.read(LogName::Directory, CELL, ReadFrom::After(before)).await?,
    };
    let stored = stream.next().await?;
    *open = Some((stream, position));
    Ok(stored)
}
