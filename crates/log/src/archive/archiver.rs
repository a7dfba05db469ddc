//! Copies records into the archive, and lets the log delete what was copied long enough ago.
//!
//! Records that do not fill a piece yet are kept in one file for each partition, which is replaced as it grows. So the recovery
//! point can be a minute old without a piece for every minute.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use bytes::Bytes;
use parking_lot::Mutex;
use trunkline_model::vocabulary::{Cell, LogName, Millis, Position, Timestamp};
use trunkline_runtime::clock::Clock;

use super::piece::Draft;
use super::recovery_point::{PartitionEnd, RecoveryPoint, digest, record_at, record_count};
use super::{Archive, archive_error};
use crate::{LogError, ReadFrom, SharedLog, history};

/// Records that do not fill a piece become one anyway after `1 / PARTS` of the log's retention time.
const PARTS: i64 = 14;
/// The minimum pause between rounds. Several rounds run within each `1 / PARTS` of the retention time.
const PAUSE_MIN: Duration = Duration::from_millis(500);
const PAUSE_MAX: Duration = Duration::from_secs(3_600);

/// The pause between two rounds in which a log with this retention time may delete records.
pub fn round_pause(kept: Millis) -> Duration {
    let pause = Duration::from_millis(u64::try_from(kept.0).unwrap_or(0)) / (4 * PARTS as u32);
    pause.clamp(PAUSE_MIN, PAUSE_MAX)
}

/// Writes the archive. One process should run it; a second one wastes work but does no harm.
pub struct Archiver {
    log: SharedLog,
    archive: Archive,
    clock: Clock,
    kept: Millis,
    known: Mutex<ArchiveProgress>,
}

/// What the archiver remembers, so that a pass neither lists the archive nor reads it.
#[derive(Default)]
struct ArchiveProgress {
    cursors: BTreeMap<(LogName, Cell), Cursor>,
    /// From [`Archiver::resume`].
    sound_ends: Vec<PartitionEnd>,
    history_id: String,
    point: Option<RecoveryPoint>,
}

/// How far the archive of a partition is.
#[derive(Default)]
struct Cursor {
    /// The first and the last position of the last piece.
    piece: Option<(u64, Position)>,
    digest: Bytes,
    written_at: Timestamp,
    /// The last record in a piece or among the recent records, with its digest. The log was seen to have the same.
    last: Option<(Position, String)>,
    /// Whether the archive must be read again, because another process may have written it.
    stale: bool,
}

/// A log that others are derived from comes before them.
fn rank(log: LogName) -> u8 {
    match log {
        LogName::Directory => 0,
        LogName::Agents => 1,
        LogName::Routing => 3,
        LogName::Reports => 4,
        LogName::Billing => 5,
        _ => 2,
    }
}

impl Archiver {
    /// Archives `log`, which retains archived records for `kept`. For [`Archiver::round`] it must be the plain log, not one
    /// combined with this archive.
    pub fn new(log: SharedLog, archive: Archive, clock: Clock, kept: Millis) -> Self {
        Self { log, archive, clock, kept, known: Mutex::default() }
    }

    /// Runs until dropped, and keeps the recovery point within `recovery_point`. After each pass, `say` is called with its errors.
    ///
    /// # Errors
    /// Never.
    pub async fn run(&self, recovery_point: Duration, say: impl Fn(&[LogError])) -> Result<(), !> {
        *self.known.lock() = ArchiveProgress::default();
        let (pause, mut next_round) = (round_pause(self.kept), Instant::now());
        loop {
            let began = Instant::now();
            let errors = if began < next_round { self.sync().await } else { self.round().await };
            if !errors.is_empty() {
                // A round reads the archive again: the place that comes back may be a new one.
                next_round = began;
            } else if began >= next_round {
                next_round = began + pause;
            }
            say(&errors);
            // Half of the time is left for the next pass itself.
            let left = pause.min(recovery_point / 2).saturating_sub(began.elapsed());
            tokio::time::sleep(left.max(PAUSE_MIN)).await;
        }
    }

    /// Spares the next pass the files of the partitions that still end at `sound_ends`, which the caller knows to be archived and
    /// intact. It also spares it the search for the history, unless `history_id` is empty.
    pub fn resume(&self, sound_ends: Vec<PartitionEnd>, history_id: String) {
        *self.known.lock() = ArchiveProgress { sound_ends, history_id, ..ArchiveProgress::default() };
    }

    pub fn recovery_point(&self) -> Option<RecoveryPoint> {
        self.known.lock().point.clone()
    }

    /// Archives and trims every partition once; returns at most one error per partition.
    pub async fn round(&self) -> Vec<LogError> {
        self.known.lock().cursors.values_mut().for_each(|cursor| cursor.stale = true);
        self.pass(true).await
    }

    /// Archives every partition to its present end and writes the recovery point. The log deletes nothing.
    pub async fn sync(&self) -> Vec<LogError> {
        self.pass(false).await
    }

    /// The ends of derived logs are taken first, and these logs are copied last. So the archive has the records from which each
    /// of its records was decided, even when a pass is cut short.
    async fn pass(&self, trims: bool) -> Vec<LogError> {
        let (at, cell_count) = (self.clock.now(), self.log.cell_count());
        let mut logs = LogName::ALL;
        logs.sort_by_key(|log| std::cmp::Reverse(rank(*log)));
        let (mut partitions, mut errors, mut ends, mut copied_count) =
            (Vec::new(), Vec::new(), Vec::new(), 0);
        for log in logs {
            for cell in (0..cell_count).map(Cell) {
                partitions.push((log, cell, self.log.end(log, cell).await));
            }
        }
        let sound_ends = std::mem::take(&mut self.known.lock().sound_ends);
        for (log, cell, end) in partitions.into_iter().rev() {
            let archived = async {
                let end = end?;
                let same = |it: &&PartitionEnd| {
                    (it.log.as_str(), it.cell, Some(Position(it.position))) == (log.as_str(), cell.0, end)
                };
                if let Some(sound) = sound_ends.iter().find(same)
                    && let Some(record) = record_at(&self.log, log, cell, Position(sound.position)).await?
                    && digest(&record) == sound.digest
                {
                    copied_count += 1;
                    ends.push(sound.clone());
                    return Ok(());
                }
                let Some(cursor) = self.extend(log, cell, end).await? else { return Ok(()) };
                copied_count += 1;
                let last = cursor.last.clone();
                self.known.lock().cursors.insert((log, cell), cursor);
                if let Some((position, digest)) = last {
                    ends.push(PartitionEnd {
                        log: log.to_string(),
                        cell: cell.0,
                        position: position.0,
                        digest,
                    });
                    if trims {
                        self.trim(log, cell).await?;
                    }
                }
                Ok::<_, LogError>(())
            };
            errors.extend(archived.await.err());
        }
        // A log that cannot delete records has a recovery point all the same.
        if copied_count == logs.len() * cell_count as usize {
            let history_id = self.history_id().await;
            let point = RecoveryPoint { history_id, at_ms: at.0, cell_count, recovering: false, ends };
            match self.archive.set_recovery_point(&point).await {
                Ok(()) => self.known.lock().point = Some(point),
                Err(error) => {
                    errors.push(archive_error(LogName::Directory, Cell(0), self.archive.point_path(), &error))
                }
            }
        }
        errors
    }

    /// A new history begins with new leases, so the id does not change while this archiver runs.
    async fn history_id(&self) -> String {
        let known = self.known.lock().history_id.clone();
        if !known.is_empty() {
            return known;
        }
        let found = history::lane_end(&self.log, Cell(0)).await.map(|end| end.history_id).unwrap_or_default();
        self.known.lock().history_id.clone_from(&found);
        found
    }

    fn refused(&self, log: LogName, cell: Cell, reason: String) -> LogError {
        LogError::Archive { log, cell, piece: self.archive.folder(log, cell), reason }
    }

    /// Archives a partition up to `end`; `None` when another process was faster.
    async fn extend(
        &self,
        log: LogName,
        cell: Cell,
        end: Option<Position>,
    ) -> Result<Option<Cursor>, LogError> {
        let known = self.known.lock().cursors.remove(&(log, cell));
        let mut cursor = match known {
            Some(cursor) if !cursor.stale => cursor,
            known => self.cursor(log, cell, known.and_then(|it| it.last)).await?,
        };
        let after = cursor.piece.map(|(_, last)| last);
        let Some(end) = end.filter(|end| Some(*end) > after) else { return Ok(Some(cursor)) };
        let due = |cursor: &Cursor, now: Timestamp| now >= cursor.written_at + Millis(self.kept.0 / PARTS);
        match &cursor.last {
            Some((last, _)) if *last > end || (*last == end && !due(&cursor, self.clock.now())) => {
                return Ok(Some(cursor));
            }
            _ => {}
        }
        let mut stream = match self.log.read(log, cell, after.map_or(ReadFrom::Start, ReadFrom::After)).await
        {
            Err(LogError::Gone { after, .. }) => {
                if self.archive.pieces(log, cell).await?.last().copied()
                    != cursor.piece.map(|(first, _)| first)
                {
                    // Another process archived it meanwhile, and the log deleted it.
                    return Ok(None);
                }
                let reason = format!("the log deleted what follows position {after} before it was archived");
                return Err(self.refused(log, cell, reason));
            }
            opened => opened?,
        };
        loop {
            let mut draft = Draft::behind(&cursor.digest);
            let last = loop {
                let stored = stream.next().await?;
                draft.add(&stored);
                if draft.full() || stored.position >= end {
                    break stored;
                }
            };
            let now = self.clock.now();
            let is_piece = draft.full() || due(&cursor, now);
            let finished = draft.finish(&self.archive.cluster, log, cell, now);
            if is_piece {
                let path = self.archive.path(log, cell, finished.first);
                let put = self.archive.place.put_new(&path, finished.file).await;
                if !put.map_err(|error| archive_error(log, cell, path, &error))? {
                    return Ok(None);
                }
                cursor.piece = Some((finished.first, last.position));
                (cursor.digest, cursor.written_at) = (finished.digest, now);
            } else {
                let path = self.archive.recent_path(log, cell);
                let put = self.archive.place.replace(&path, finished.file).await;
                put.map_err(|error| archive_error(log, cell, path, &error))?;
            }
            cursor.last = Some((last.position, digest(&last.record)));
            if last.position >= end {
                return Ok(Some(cursor));
            }
        }
    }

    /// Reads how far the archive is. Refuses that of another log, or of a log that was rolled back: either would continue from
    /// there. `compared` is a record that the log is known to have.
    async fn cursor(
        &self,
        log: LogName,
        cell: Cell,
        compared: Option<(Position, String)>,
    ) -> Result<Cursor, LogError> {
        let (mut cursor, mut last) = (Cursor::default(), None);
        if let Some(first) = self.archive.pieces(log, cell).await?.last() {
            let piece = self.archive.get(log, cell, *first).await?;
            cursor.piece = Some((*first, Position(piece.head.last_position)));
            (cursor.digest, cursor.written_at) = (piece.digest.clone(), Timestamp(piece.head.written_at_ms));
            last = piece.last();
        } else if let Some(first) = self.log.cut(log, cell).await? {
            let reason = format!(
                "it is empty, and the log begins at position {first}: is this the right place, and is it mounted?"
            );
            return Err(self.refused(log, cell, reason));
        }
        let recent = self.archive.recent(log, cell, &cursor.digest).await?;
        let Some(last) = recent.and_then(Iterator::last).or(last) else { return Ok(cursor) };
        let position = last.position;
        cursor.last = Some((position, digest(&last.record)));
        let reached = record_count(&self.log, log, cell).await? > position.0;
        if reached
            && (cursor.last == compared
                || record_at(&self.log, log, cell, position).await?.is_none_or(|found| found == last.record))
        {
            return Ok(cursor);
        }
        let reason = format!(
            "it has another record at position {position} than the log, as after a restored backup; run `trunkline recover`"
        );
        Err(self.refused(log, cell, reason))
    }

    /// Lets the log delete what was archived long enough ago, except for the last piece. Each piece is read back first.
    async fn trim(&self, log: LogName, cell: Cell) -> Result<(), LogError> {
        let pieces = self.archive.pieces(log, cell).await?;
        let begin = self.log.cut(log, cell).await?.unwrap_or(Position(0));
        let first_kept = pieces.partition_point(|first| *first <= begin.0).saturating_sub(1);
        let mut through = None;
        for first in pieces.iter().take(pieces.len().saturating_sub(1)).skip(first_kept) {
            let piece = self.archive.get(log, cell, *first).await?;
            if Timestamp(piece.head.written_at_ms) + self.kept > self.clock.now() {
                break;
            }
            through = Some(Position(piece.head.last_position));
        }
        match through.filter(|through| *through >= begin) {
            Some(through) => self.log.forget(log, cell, through).await,
            None => Ok(()),
        }
    }
}
