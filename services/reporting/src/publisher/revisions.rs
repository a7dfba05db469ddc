//! Every revision of the published figures, on disk, in a file of its own beside the report store.
//!
//! Only the index of periods, [`Published`], is in memory. The file holds exactly the records of the reports log up to its
//! marks; if lost or damaged, it is rebuilt from that log, at a start or beside the one in use.

use std::collections::{BTreeMap, BTreeSet};
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::path::{Path, PathBuf};
use std::sync::Arc;

use parking_lot::{Mutex, MutexGuard, RwLock};
use prost::Message;
use redb::{
    Database, Durability, ReadableDatabase, ReadableTable, TableDefinition, TableError, WriteTransaction,
};
use tokio::sync::watch;
use trunkline_model::facts::{Delivered, FiguresPublished, ReportFact};
use trunkline_model::kernel::Projection;
use trunkline_model::vocabulary::{Cell, CompanyId, LogName, Position, Timestamp};
use trunkline_proto::convert;
use trunkline_proto::reports::v1 as wire;
use trunkline_reporting_rules::{Outline, Published};
use trunkline_runtime::error_chain;
use trunkline_runtime::files::rename_into_place;
use trunkline_runtime_host::database::{
    RebuildSignal, check_pages, check_pages_in_use, open_database, quarantine, rebuild_path,
};
use trunkline_runtime_log::FenceState;

use crate::rows::{RowError, WatermarkRow, seal, unseal};
use crate::store::{DatabaseError, bad_row, failed};

/// Revisions, by company, period and number.
const REVISIONS: TableDefinition<(&str, &str, u32), &[u8]> = TableDefinition::new("revisions");
/// Periods, by company and name.
const PERIODS: TableDefinition<(&str, &str), &[u8]> = TableDefinition::new("periods");
/// The last fact of each stream, by cell and company.
const SEQUENCES: TableDefinition<(u32, &str), u64> = TableDefinition::new("sequences");
/// How far the log of each cell was read.
const MARKS: TableDefinition<u32, &[u8]> = TableDefinition::new("marks");
/// The size of the file's cache, in bytes.
const CACHE_BYTES: usize = 4 << 20;

/// A revision in its response form, and when it was recorded.
#[derive(Clone, PartialEq, Message)]
struct RevisionRow {
    #[prost(int64, tag = "1")]
    recorded_at: i64,
    #[prost(message, optional, tag = "2")]
    figures: Option<wire::FiguresPublished>,
}

#[derive(Clone, PartialEq, Message)]
struct PeriodRow {
    #[prost(string, tag = "1")]
    time_zone: String,
    #[prost(int64, tag = "2")]
    from: i64,
    #[prost(int64, tag = "3")]
    to: i64,
    #[prost(uint32, tag = "4")]
    revision: u32,
    #[prost(uint32, tag = "5")]
    rules_version: u32,
}

#[derive(Clone, PartialEq, Message)]
struct MarkRow {
    #[prost(message, optional, tag = "1")]
    mark: Option<WatermarkRow>,
    #[prost(message, repeated, tag = "2")]
    rounds: Vec<RoundRow>,
}

#[derive(Clone, PartialEq, Message)]
struct RoundRow {
    #[prost(string, tag = "1")]
    log: String,
    #[prost(uint64, optional, tag = "2")]
    before: Option<u64>,
    #[prost(uint64, optional, tag = "3")]
    last: Option<u64>,
}

/// How far each log was read for the round before the last one, and for the last one.
pub(super) type Rounds = BTreeMap<LogName, [Option<Position>; 2]>;

/// The read position in a cell's reports log.
#[derive(Debug, Clone, Default)]
pub(super) struct Mark {
    /// The last record applied, and the reader's fencing state there; `None` at the beginning.
    pub(super) read: Option<(Position, FenceState)>,
    pub(super) rounds: Rounds,
}

/// The published figures, shared by the readers of the reports log and the RPCs. Cheap to clone; clones share their state. The
/// methods that return figures or apply records block on disk I/O.
#[derive(Clone)]
pub(crate) struct Revisions(Arc<RevisionsInner>);

struct RevisionsInner {
    path: PathBuf,
    /// Written only to replace the file.
    db: RwLock<Database>,
    /// The last record of each cell that was applied since the file was opened.
    taken: Mutex<BTreeMap<Cell, Position>>,
    rebuild: RebuildSignal,
    published: Mutex<Published>,
    /// Cells whose log has not been read to its end yet.
    unread: Mutex<BTreeSet<Cell>>,
    /// Those of them whose reader has not failed either.
    reading: watch::Sender<BTreeSet<Cell>>,
}

impl Revisions {
    /// Opens the file. One that cannot be opened or read is quarantined. Blocks.
    ///
    /// # Errors
    /// When not even an empty one can be made.
    pub(crate) fn open(path: &Path) -> Result<Self, DatabaseError> {
        match catch_unwind(|| check_pages(path).and_then(|()| Self::read(path))) {
            Ok(Ok(opened)) => return Ok(opened),
            Ok(Err(error)) => {
                let reason = error_chain(&error);
                tracing::warn!(path = %path.display(), reason, "published figures put aside, reading their log again");
            }
            Err(_) => {
                tracing::warn!(path = %path.display(), reason = "panic", "published figures put aside, reading their log again");
            }
        }
        quarantine(path).map_err(|error| DatabaseError::file(path, error))?;
        Self::read(path)
    }

    /// Opens the file without checking its pages.
    pub(super) fn read(path: &Path) -> Result<Self, DatabaseError> {
        let db = open_database(path, CACHE_BYTES).map_err(failed("open"))?;
        let write = begin(&db, Durability::Immediate)?;
        write.open_table(REVISIONS).map_err(failed::<TableError>("make"))?;
        write.open_table(MARKS).map_err(failed::<TableError>("make"))?;
        let mut published = Published::default();
        {
            let periods = write.open_table(PERIODS).map_err(failed::<TableError>("make"))?;
            for entry in periods.iter().map_err(failed("read"))? {
                let (key, row) = entry.map_err(failed("read"))?;
                let (company_id, period) = key.value();
                let row: PeriodRow = unseal(row.value()).map_err(bad_row(period))?;
                let outline = Outline {
                    time_zone: row.time_zone,
                    from: Timestamp(row.from),
                    to: Timestamp(row.to),
                    revision: row.revision,
                    rules_version: row.rules_version,
                };
                published.restore(&company(company_id)?, period, outline);
            }
            let sequences = write.open_table(SEQUENCES).map_err(failed::<TableError>("make"))?;
            for entry in sequences.iter().map_err(failed("read"))? {
                let (key, sequence) = entry.map_err(failed("read"))?;
                let (cell, company_id) = key.value();
                published.restore_sequence(Cell(cell), &company(company_id)?, sequence.value());
            }
        }
        write.commit().map_err(failed("write"))?;
        let (path, published) = (path.to_owned(), Mutex::new(published));
        let (taken, rebuild, unread, reading) = Default::default();
        Ok(Self(Arc::new(RevisionsInner {
            path,
            db: RwLock::new(db),
            taken,
            rebuild,
            published,
            unread,
            reading,
        })))
    }

    /// Damage that `work` meets has the file rebuilt.
    fn with_db<T>(
        &self,
        work: impl FnOnce(&Database) -> Result<T, DatabaseError>,
    ) -> Result<T, DatabaseError> {
        let db = self.0.db.read();
        self.0
            .rebuild
            .watch(catch_unwind(AssertUnwindSafe(|| work(&db))).unwrap_or(Err(DatabaseError::Panicked)))
    }

    /// Checks every page.
    pub(crate) fn check(&self) -> Result<(), DatabaseError> {
        self.with_db(|db| check_pages_in_use(db, &self.0.path))
    }

    pub(crate) fn rebuild(&self) -> &RebuildSignal {
        &self.0.rebuild
    }

    /// An empty file beside this one.
    pub(super) fn successor(&self) -> Result<Self, DatabaseError> {
        let path = rebuild_path(&self.0.path);
        // An interrupted rebuild may have left one.
        let _ = std::fs::remove_file(&path);
        Self::read(&path)
    }

    /// Goes on with the file of the successor, unless that lacks a record which this one has taken: its readers are past it.
    pub(super) fn replace_by(&self, successor: &Self) -> Result<bool, DatabaseError> {
        let (mut db, reached) = (self.0.db.write(), successor.0.taken.lock().clone());
        if self.0.taken.lock().iter().any(|(cell, taken)| reached.get(cell) < Some(taken)) {
            return Ok(false);
        }
        successor.with_db(|db| begin(db, Durability::Immediate)?.commit().map_err(failed("write")))?;
        rename_into_place(&successor.0.path, &self.0.path)
            .map_err(|error| DatabaseError::file(&self.0.path, error))?;
        std::mem::swap(&mut *db, &mut *successor.0.db.write());
        std::mem::swap(&mut *self.published(), &mut *successor.published());
        Ok(true)
    }

    /// Deletes the file and starts empty. Blocks.
    pub(super) fn begin_anew(self) -> Result<Self, DatabaseError> {
        let path = self.0.path.clone();
        drop(self);
        trunkline_runtime_host::database::quarantine(&path)
            .map_err(|source| DatabaseError::File { path: path.clone(), source })?;
        Self::read(&path)
    }

    pub(crate) fn published(&self) -> MutexGuard<'_, Published> {
        self.0.published.lock()
    }

    fn unread(&self) -> MutexGuard<'_, BTreeSet<Cell>> {
        self.0.unread.lock()
    }

    pub(super) fn begin(&self, cell: Cell) {
        self.unread().insert(cell);
        self.0.reading.send_if_modified(|it| it.insert(cell));
    }

    /// Marks a cell's log as read to its end.
    pub(super) fn end(&self, cell: Cell) {
        self.unread().remove(&cell);
        self.stop_waiting_for(cell);
    }

    pub(super) fn stop_waiting_for(&self, cell: Cell) {
        self.0.reading.send_if_modified(|it| it.remove(&cell));
    }

    /// Resolves once each log was read to its end, or has turned out to be unreadable. Cancel-safe.
    pub(crate) async fn loaded(&self) {
        // The sender lives in `self`, so the channel cannot close.
        let _ = self.0.reading.subscribe().wait_for(BTreeSet::is_empty).await;
    }

    /// Whether everything published before startup has been loaded.
    pub(crate) fn complete(&self) -> bool {
        self.unread().is_empty()
    }

    pub(super) fn mark(&self, cell: Cell) -> Result<Mark, DatabaseError> {
        self.with_db(|db| {
            let read = db.begin_read().map_err(failed("read"))?;
            let marks = read.open_table(MARKS).map_err(failed("read"))?;
            marks.get(cell.0).map_err(failed("read"))?.map_or(Ok(Mark::default()), |row| mark_of(row.value()))
        })
    }

    /// Applies a record of the reports log atomically. `fence` is the reader's fencing state after it. A duplicate changes
    /// nothing. A record that is not `durable` becomes durable with the next one that is.
    pub(super) fn take(
        &self,
        cell: Cell,
        delivered: &Delivered<ReportFact>,
        fence: &FenceState,
        durability: Durability,
    ) -> Result<(), DatabaseError> {
        self.with_db(|db| {
            Self::write(db, cell, delivered, fence, durability)?;
            let mut taken = self.0.taken.lock();
            let last = taken.entry(cell).or_insert(delivered.position);
            *last = delivered.position.max(*last);
            Ok(())
        })?;
        // The owner and the follower apply the same records. Whichever finds a record already written must not continue before
        // it is folded, or the owner would use a sequence number twice. Folding it twice changes nothing.
        let mut published = self.published();
        delivered.outcome.facts.iter().for_each(|event| published.fold(event));
        Ok(())
    }

    fn write(
        db: &Database,
        cell: Cell,
        delivered: &Delivered<ReportFact>,
        fence: &FenceState,
        durability: Durability,
    ) -> Result<(), DatabaseError> {
        let write = begin(db, durability)?;
        {
            let mut marks = write.open_table(MARKS).map_err(failed("write"))?;
            let before = marks.get(cell.0).map_err(failed("read"))?.map(|it| mark_of(it.value()));
            let mut mark = before.transpose()?.unwrap_or_default();
            if mark.read.as_ref().is_some_and(|(position, _)| delivered.position <= *position) {
                return Ok(());
            }
            for it in &delivered.outcome.consumed {
                let [before, last] = mark.rounds.entry(it.log).or_default();
                if *last < Some(it.position) {
                    (*before, *last) = (*last, Some(it.position));
                }
            }
            let row = mark_row(delivered.position, fence, &mark.rounds);
            marks.insert(cell.0, seal(&row).as_slice()).map_err(failed("write"))?;
        }
        for event in &delivered.outcome.facts {
            let ReportFact::FiguresPublished(fact) = &event.fact;
            put(&write, fact, event.meta.recorded_at)?;
            let mut sequences = write.open_table(SEQUENCES).map_err(failed("write"))?;
            let key = (event.meta.cell.0, fact.company_id.as_str());
            let before = sequences.get(key).map_err(failed("read"))?.map_or(0, |it| it.value());
            sequences.insert(key, event.meta.sequence.max(before)).map_err(failed("write"))?;
        }
        write.commit().map_err(failed("write"))
    }

    /// A period's latest revision, and when it was published.
    pub(crate) fn newest(
        &self,
        company_id: &CompanyId,
        period: &str,
    ) -> Result<Option<(Timestamp, wire::FiguresPublished)>, DatabaseError> {
        self.as_of(company_id, period, Timestamp(i64::MAX))
    }

    /// The latest revision's figures, for comparison with a new measurement.
    pub(super) fn newest_figures(
        &self,
        company_id: &CompanyId,
        period: &str,
    ) -> Result<Option<FiguresPublished>, DatabaseError> {
        let newest = self.newest(company_id, period)?.map(|(_, it)| convert::read_figures_published(it));
        newest.transpose().map_err(|_| RowError::Field("figures")).map_err(bad_row(period))
    }

    /// A period's last revision that had been recorded by `at`.
    pub(crate) fn as_of(
        &self,
        company_id: &CompanyId,
        period: &str,
        at: Timestamp,
    ) -> Result<Option<(Timestamp, wire::FiguresPublished)>, DatabaseError> {
        self.with_db(|db| {
            let read = db.begin_read().map_err(failed("read"))?;
            let revisions = read.open_table(REVISIONS).map_err(failed("read"))?;
            let key = |revision| (company_id.as_str(), period, revision);
            for entry in revisions.range(key(0)..=key(u32::MAX)).map_err(failed("read"))?.rev() {
                let (_, row) = entry.map_err(failed("read"))?;
                let row: RevisionRow = unseal(row.value()).map_err(bad_row(period))?;
                if row.recorded_at <= at.0 {
                    return Ok(row.figures.map(|it| (Timestamp(row.recorded_at), it)));
                }
            }
            Ok(None)
        })
    }
}

fn begin(db: &Database, durability: Durability) -> Result<WriteTransaction, DatabaseError> {
    let mut write = db.begin_write().map_err(failed("write"))?;
    write.set_durability(durability).map_err(failed("write"))?;
    write.set_quick_repair(matches!(durability, Durability::Immediate));
    Ok(write)
}

fn company(text: &str) -> Result<CompanyId, DatabaseError> {
    CompanyId::parse(text).map_err(RowError::Id).map_err(bad_row(text))
}

/// Writes a revision; one that is there already stays as it is.
fn put(
    write: &WriteTransaction,
    fact: &FiguresPublished,
    recorded_at: Timestamp,
) -> Result<(), DatabaseError> {
    let (company_id, period) = (fact.company_id.as_str(), fact.period.as_str());
    let mut revisions = write.open_table(REVISIONS).map_err(failed("write"))?;
    let key = (company_id, period, fact.revision);
    if revisions.get(key).map_err(failed("read"))?.is_some() {
        return Ok(());
    }
    let row = RevisionRow { recorded_at: recorded_at.0, figures: convert::figures_published(fact) };
    revisions.insert(key, seal(&row).as_slice()).map_err(failed("write"))?;
    let mut periods = write.open_table(PERIODS).map_err(failed("write"))?;
    let known = periods.get((company_id, period)).map_err(failed("read"))?;
    let known = known.map(|it| unseal::<PeriodRow>(it.value())).transpose().map_err(bad_row(period))?;
    if known.is_none_or(|it| it.revision < fact.revision) {
        let time_zone = fact.time_zone.clone();
        let row = PeriodRow {
            time_zone,
            from: fact.from.0,
            to: fact.to.0,
            revision: fact.revision,
            rules_version: fact.rules_version,
        };
        periods.insert((company_id, period), seal(&row).as_slice()).map_err(failed("write"))?;
    }
    Ok(())
}

fn mark_of(row: &[u8]) -> Result<Mark, DatabaseError> {
    let row: MarkRow = unseal(row).map_err(bad_row("a mark"))?;
    let round = |it: RoundRow| {
        let log = LogName::parse(&it.log).ok_or(RowError::Field("log")).map_err(bad_row("a mark"))?;
        Ok((log, [it.before.map(Position), it.last.map(Position)]))
    };
    Ok(Mark {
        read: row.mark.map(|it| (Position(it.position), it.fence())),
        rounds: row.rounds.into_iter().map(round).collect::<Result<_, _>>()?,
    })
}

fn mark_row(position: Position, fence: &FenceState, rounds: &Rounds) -> MarkRow {
    let round = |(log, [before, last]): (&LogName, &[Option<Position>; 2])| RoundRow {
        log: log.as_str().to_owned(),
        before: before.map(|it| it.0),
        last: last.map(|it| it.0),
    };
    MarkRow {
        mark: Some(WatermarkRow::of_position(position, fence)),
        rounds: rounds.iter().map(round).collect(),
    }
}

#[cfg(test)]
mod tests {
    use trunkline_model::samples::{FactRecorder, id};
    use trunkline_reporting_rules::{LATE_MS, Measurement, Span};

    use super::*;

    #[test]
    fn a_record_that_another_thread_has_written_but_not_folded_is_known_after_taking_it() {
        let dir = tempfile::tempdir().unwrap();
        let revisions = Revisions::open(&dir.path().join("published.redb")).unwrap();
        let (period, time_zone) = ("1970-01-01".to_owned(), "UTC".to_owned());
        let day = Span {
            company_id: id("cmp_a"),
            period,
            time_zone,
            from: Timestamp(0),
            to: Timestamp(86_400_000),
        };
        let figures = day.decide(None, Measurement::default(), day.to + LATE_MS, None).unwrap();
        let outcome = FactRecorder::default().outcome(0, [ReportFact::FiguresPublished(figures)]);
        let delivered = Delivered { position: Position(1), lane: String::new(), outcome };
        revisions
            .with_db(|db| {
                Revisions::write(db, Cell(0), &delivered, &FenceState::new(), Durability::Immediate)
            })
            .unwrap();
        revisions.take(Cell(0), &delivered, &FenceState::new(), Durability::Immediate).unwrap();
        assert_eq!(revisions.published().next_sequence(Cell(0), &day.company_id), 2);
    }
}
