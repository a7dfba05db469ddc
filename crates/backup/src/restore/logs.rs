//! Compares a log with an archive, and appends the records that it lacks at the positions that they had.

use std::collections::{BTreeMap, VecDeque};

use prost::Message as _;
use trunkline_model::vocabulary::{Cell, LogName, Position, Timestamp};
use trunkline_proto::envelope::v1 as wire;
use trunkline_runtime::command::Failure;
use trunkline_runtime_log::archive::{Archive, RecoveryPoint, record_at, record_count};
use trunkline_runtime_log::{AppendTicket, LogError, ReadFrom, Record, SharedLog};

use crate::failed;
use crate::progress::Progress;

/// Appends under way at a time.
const UNDER_WAY_MAX: usize = 512;
/// Likewise their bytes. The writer of each partition keeps a buffer as large as its largest batch.
const UNDER_WAY_LEN_MAX: usize = 1 << 19;
/// How many of a partition's last records are read for their times and inputs.
const LAST_COUNT: u64 = 4_096;

pub(crate) fn partitions(log: &SharedLog) -> Vec<(LogName, Cell)> {
    LogName::ALL
        .into_iter()
        .flat_map(|name| (0..log.cell_count()).map(move |cell| (name, Cell(cell))))
        .collect()
}

/// A partition in the log and in an archive.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Difference {
    pub name: LogName,
    pub cell: Cell,
    pub log_count: u64,
    pub archive_count: u64,
    /// How many records from the beginning they have in common.
    pub common_count: u64,
}

impl Difference {
    /// Whether each has records that the other lacks.
    pub(crate) fn forked(&self) -> bool {
        self.common_count < self.log_count.min(self.archive_count)
    }
}

/// The partitions in which the archive has records that the plain `log` lacks.
pub(crate) async fn differences(log: &SharedLog, archive: &Archive) -> Result<Vec<Difference>, LogError> {
    let mut found = Vec::new();
    for (name, cell) in partitions(log) {
        let (log_count, archive_count) =
            (record_count(log, name, cell).await?, archive.record_count(name, cell).await?);
        // After a fork all records differ, so the first that does is found by bisection. Usually the last one is the same.
        let (mut same, mut limit) = (0, log_count.min(archive_count));
        let mut probe = limit.saturating_sub(1);
        while same < limit {
            let position = Position(probe);
            let archived = archive.reader(name, cell, position).await?.first().await?;
            // The log deletes only what its archive has.
            match record_at(log, name, cell, position).await? {
                Some(own) if archived.as_ref().is_none_or(|it| it.record != own) => limit = probe,
                _ => same = probe + 1,
            }
            probe = same + limit.saturating_sub(same) / 2;
        }
        if same < archive_count {
            found.push(Difference { name, cell, log_count, archive_count, common_count: same });
        }
    }
    Ok(found)
}

/// The first partition of which neither the plain `log` nor any of `archives` has all that `point` promises, as a phrase.
pub(crate) async fn shortfall(
    log: &SharedLog,
    archives: &[&Archive],
    point: &RecoveryPoint,
) -> Result<Option<String>, LogError> {
    for end in &point.ends {
        let (Some(name), cell) = (LogName::parse(&end.log), Cell(end.cell)) else { continue };
        let mut count = record_count(log, name, cell).await?;
        for archive in archives {
            count = count.max(archive.record_count(name, cell).await?);
        }
        if count <= end.position {
            return Ok(Some(format!("{count} of the {} records of {name}/{cell}", end.position + 1)));
        }
    }
    Ok(None)
}

/// The first damaged file of a backup's logs that a restore into `log` would read.
pub(crate) async fn first_damage(log: &SharedLog, backup: &Archive) -> Result<Option<LogError>, LogError> {
    for (name, cell) in partitions(log) {
        // The log's last record is compared with the backup's.
        let from = Position(record_count(log, name, cell).await?.saturating_sub(1));
        if let Some(damage) = backup.first_damage(name, cell, from).await? {
            return Ok(Some(damage));
        }
    }
    Ok(None)
}

/// Writes the damaged pieces of a partition of the backup in the place `to` again from the whole `log`. It looks for them `from` a
/// position on.
pub(crate) async fn repair(
    log: &SharedLog,
    (backup, to): (&Archive, &str),
    (name, cell): (LogName, Cell),
    from: Position,
) -> Result<(), Failure> {
    if let Some(damage) = backup.first_damage(name, cell, from).await.map_err(failed)? {
        backup.repair(log, name, cell).await.map_err(|error| {
            Failure::world(format!(
                "in {to}, {damage}, and it could not be repaired: {error}; replace the file from another copy of the backup, or \
                 keep this backup and begin one in another place"
            ))
        })?;
        println!("repaired: {damage}");
    }
    Ok(())
}

/// Appends records that must land at consecutive positions.
pub(crate) struct Appender<'a> {
    log: &'a SharedLog,
    name: LogName,
    cell: Cell,
    under_way: VecDeque<(Position, AppendTicket)>,
    under_way_len: usize,
}

impl<'a> Appender<'a> {
    pub(crate) fn new(log: &'a SharedLog, name: LogName, cell: Cell) -> Self {
        Self { log, name, cell, under_way: VecDeque::new(), under_way_len: 0 }
    }

    pub(crate) async fn append(&mut self, position: Position, record: Record) -> Result<(), Failure> {
        loop {
            if self.under_way.len() < UNDER_WAY_MAX && self.under_way_len < UNDER_WAY_LEN_MAX {
                match self.log.append(self.name, self.cell, record.clone()) {
                    // The cause of an interruption is the failure of an earlier append.
                    Err(LogError::Overloaded { .. } | LogError::Interrupted { .. })
                        if !self.under_way.is_empty() => {}
                    ticket => {
                        self.under_way.push_back((position, ticket.map_err(failed)?));
                        self.under_way_len += record.size();
                        return Ok(());
                    }
                }
            }
            self.finish().await?;
        }
    }

    /// Waits until everything is durable.
    pub(crate) async fn finish(&mut self) -> Result<(), Failure> {
        self.under_way_len = 0;
        while let Some((expected, ticket)) = self.under_way.pop_front() {
            if ticket.await.map_err(failed)? != expected {
                let (name, cell) = (self.name, self.cell);
                return Err(Failure::world(format!(
                    "another process writes to log {name}/{cell}; stop all processes of the cluster, and run the command again"
                )));
            }
        }
        Ok(())
    }
}

/// Appends what the archive has beyond the log's end.
pub(crate) async fn restore(
    log: &SharedLog,
    archive: &Archive,
    difference: &Difference,
) -> Result<(), Failure> {
    let Difference { name, cell, log_count, archive_count, .. } = *difference;
    let mut reader = archive.reader(name, cell, Position(log_count)).await.map_err(failed)?;
    let (mut appender, mut progress) = (Appender::new(log, name, cell), Progress::default());
    while let Some(records) = reader.next().await.map_err(failed)? {
        for stored in records {
            progress.say(|| format!("restored {name}/{cell} up to {} of {archive_count}", stored.position));
            appender.append(stored.position, stored.record).await?;
        }
    }
    appender.finish().await
}

/// What the last records of all partitions say.
#[derive(Debug, Default)]
pub(crate) struct LastRecords {
    pub recorded_at: Timestamp,
    /// The highest epoch.
    pub epoch: u64,
    /// How many records of each partition were the input of a decision. A log that was copied piecemeal may have fewer.
    pub consumed_counts: BTreeMap<(LogName, Cell), u64>,
}

pub(crate) async fn last_records(whole: &SharedLog) -> Result<LastRecords, LogError> {
    let mut last = LastRecords::default();
    for (name, cell) in partitions(whole) {
        let Some(end) = whole.end(name, cell).await? else { continue };
        let from =
            end.0.checked_sub(LAST_COUNT).map_or(ReadFrom::Start, |before| ReadFrom::After(Position(before)));
        let mut stream = whole.read(name, cell, from).await?;
        loop {
            let stored = stream.next().await?;
            let outcome = wire::Outcome::decode(stored.record.payload).unwrap_or_default();
            let times =
                outcome.facts.iter().filter_map(|fact| Some(Timestamp(fact.meta.as_ref()?.recorded_at_ms)));
            last.recorded_at = times.fold(last.recorded_at, Timestamp::max);
            last.epoch = last.epoch.max(stored.record.epoch.0);
            for input in &outcome.consumed {
                let Some(of) =
                    LogName::parse(&input.log().as_str_name().trim_start_matches("LOG_").to_lowercase())
                else {
                    continue;
                };
                let count = last.consumed_counts.entry((of, Cell(input.cell))).or_default();
                *count = (input.position + 1).max(*count);
            }
            if stored.position >= end {
                break;
            }
        }
    }
    Ok(last)
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use bytes::Bytes;
    use trunkline_model::vocabulary::{Epoch, Millis};
    use trunkline_runtime::clock::Clock;
    use trunkline_runtime_log::archive::Archiver;
    use trunkline_runtime_log::{EmbeddedLog, EmbeddedOptions};
    use trunkline_runtime_places::Folder;

    use super::*;

    const LOG: LogName = LogName::Contacts;

    async fn append(log: &SharedLog, positions: std::ops::Range<u64>, text: &'static str) {
        let mut appender = Appender::new(log, LOG, Cell(1));
        for sequence in positions {
            let record = Record {
                lane: "a".to_owned(),
                epoch: Epoch(1),
                sequence,
                headers: Vec::new(),
                payload: Bytes::from(text),
            };
            appender.append(Position(sequence), record).await.ok().unwrap();
        }
        appender.finish().await.ok().unwrap();
    }

    #[tokio::test]
    async fn an_older_log_is_filled_up_and_one_that_went_on_by_itself_shows_where() {
        let dir = tempfile::tempdir().unwrap();
        let open = |name: &str| -> SharedLog {
            Arc::new(EmbeddedLog::open(EmbeddedOptions::new(dir.path().join(name), "test", 2)).unwrap().0)
        };
        let (lost, older, forked) = (open("lost"), open("older"), open("forked"));
        let archive = Archive::new(Arc::new(Folder::new(dir.path())), "test");
        let archiver = |log: &SharedLog| {
            Archiver::new(log.clone(), archive.clone(), Clock::system(), Millis::from_secs(1_000_000))
        };
        // One piece, and recent records that were replaced once.
        let first = archiver(&lost);
        for positions in [0..20, 20..30, 30..700] {
            append(&lost, positions, "same").await;
            assert_eq!(first.sync().await, []);
        }
        let point = archive.recovery_point().await.unwrap().unwrap();
        assert_eq!(point.mismatch(&lost).await, None);

        // A copy that lacks a file.
        assert_eq!(shortfall(&older, &[&archive], &point).await, Ok(None));
        let (recent, aside) = (dir.path().join("test/recent/contacts-1.piece"), dir.path().join("aside"));
        std::fs::rename(&recent, &aside).unwrap();
        let lacking = shortfall(&older, &[&archive], &point).await.unwrap().unwrap();
        assert!(lacking.ends_with(" of the 700 records of contacts/1"), "{lacking}");
        assert_eq!(shortfall(&lost, &[&archive], &point).await, Ok(None));
        std::fs::rename(&aside, &recent).unwrap();

        append(&older, 0..25, "same").await;
        assert!(point.mismatch(&older).await.unwrap().contains("contacts/1 has 25 records, and had 700"));
        assert_eq!(archiver(&older).sync().await.len(), 1, "an older log must not replace newer records");
        let found = differences(&older, &archive).await.unwrap();
        assert_eq!(
            found,
            [Difference { name: LOG, cell: Cell(1), log_count: 25, archive_count: 700, common_count: 25 }]
        );
        restore(&older, &archive, &found[0]).await.ok().unwrap();
        assert_eq!(
            (differences(&older, &archive).await.unwrap(), point.mismatch(&older).await),
            (vec![], None)
        );

        append(&forked, 0..13, "same").await;
        append(&forked, 13..40, "other").await;
        let found = differences(&forked, &archive).await.unwrap();
        assert_eq!((found[0].forked(), found[0].common_count), (true, 13));
        archive.supersede(LOG, Cell(1), Position(13), "his_a").await.unwrap();
        assert_eq!(archiver(&forked).sync().await, []);
        assert_eq!(archive.record_count(LOG, Cell(1)).await, Ok(40));
        assert!(dir.path().join("test/superseded/his_a/recent/contacts-1.piece").exists());
    }
}
