//! Reads the log for tools, also while another process writes it.

use std::io;
use std::path::{Path, PathBuf};
use std::time::Duration;

use async_trait::async_trait;
use trunkline_model::vocabulary::{Cell, LogName, Position};

use super::open::{Identity, OpenError};
use super::segment::{self, SEGMENT_HEADER_LEN, SurveyError};
use super::stream::{Cursor, Step};
use super::{quarantine, retention, seek};
use crate::{AppendTicket, EventLog, LogError, ReadFrom, Record, RecordStream, Stored};

/// How often a reader at the end polls the file for growth.
const POLL_EVERY: Duration = Duration::from_millis(50);
/// How many times apparent damage must be read before it is reported.
const LOOKS_MIN: u32 = 5;

/// The log in a directory, for reading. It changes nothing, takes no lock and may be used while another process writes;
/// it then also shows records that are written and in the course of becoming durable.
#[derive(Debug)]
pub struct ReadOnlyLog {
    dir: PathBuf,
    cluster: String,
    cells: u32,
    logs: Vec<LogName>,
    seeks: bool,
}

impl ReadOnlyLog {
    pub(super) fn open(dir: PathBuf) -> Result<Self, OpenError> {
        match Identity::read(&dir)? {
            Some(Identity { cluster, cells, logs }) => Ok(Self { dir, cluster, cells, logs, seeks: false }),
            None => Err(OpenError::NoLog { dir, reason: "it has no CLUSTER file".to_owned() }),
        }
    }

    /// Finds positions from the ends of the segments. It then reads little, and does not notice damage before them.
    #[must_use]
    pub fn seeking(self) -> Self {
        Self { seeks: true, ..self }
    }

    pub fn cluster(&self) -> &str {
        &self.cluster
    }

    /// Reads and checks every record of a partition; gives how many there are. A torn tail is the end, not an error.
    ///
    /// # Errors
    /// When the partition does not exist, is damaged or cannot be read.
    pub fn verify(&self, log: LogName, cell: Cell) -> Result<u64, LogError> {
        let dir = self.partition(log, cell)?;
        if self.awaited(log, &dir) {
            return Ok(0);
        }
        let survey = segment::survey(&dir, log, cell).map_err(|error| survey_error(log, cell, error))?;
        Ok(survey.record_count())
    }

    /// Whether a partition is absent because an older release made the directory. It counts as empty.
    fn awaited(&self, log: LogName, dir: &Path) -> bool {
        !self.logs.contains(&log) && !segment::path(dir, 0).exists()
    }

    fn partition(&self, log: LogName, cell: Cell) -> Result<PathBuf, LogError> {
        if cell.0 >= self.cells {
            return Err(LogError::UnknownPartition { log, cell });
        }
        let dir = self.dir.join(log.as_str()).join(cell.to_string());
        match quarantine::marked(&dir) {
            Ok(None) => Ok(dir),
            Ok(Some(damage)) => Err(quarantine::error(log, cell, &damage)),
            Err(error) => Err(io_error(log, cell, &error)),
        }
    }
}

fn io_error(log: LogName, cell: Cell, error: &io::Error) -> LogError {
    LogError::Io { log, cell, action: "read a segment", reason: error.to_string() }
}

fn survey_error(log: LogName, cell: Cell, error: SurveyError) -> LogError {
    match error {
        SurveyError::Damaged(damage) => quarantine::error(log, cell, &damage),
        SurveyError::Io(error) => io_error(log, cell, &error),
    }
}

/// The position of the first record kept, or of the first one that will be.
fn begin(dir: &Path, log: LogName, cell: Cell) -> Result<u64, LogError> {
    retention::begin(dir).map_err(|error| survey_error(log, cell, error))
}

/// A cursor at or before the record `next`, in its segment.
async fn cursor(
    dir: &Path,
    (log, cell): (LogName, Cell),
    next: u64,
    seeks: bool,
) -> Result<Cursor, LogError> {
    let bases = segment::list(dir).map_err(|error| survey_error(log, cell, error))?;
    let (base, folder) = (bases.into_iter().rfind(|base| *base <= next).unwrap_or(0), dir.to_owned());
    let search = move || (seeks && next > base).then(|| seek::from_end(&folder, base, next));
    // The reader meets an error of the search again, and says where.
    let found = tokio::task::spawn_blocking(search).await.ok().flatten().and_then(Result::ok).flatten();
    let (position, offset) = found.unwrap_or((base, SEGMENT_HEADER_LEN));
    Ok(Cursor::new(log, cell, dir.to_owned(), (base, position, offset)))
}

/// A cursor at the first record of a partition.
fn first(dir: &Path, log: LogName, cell: Cell) -> Cursor {
    Cursor::new(log, cell, dir.to_owned(), (0, 0, SEGMENT_HEADER_LEN))
}

#[async_trait]
impl EventLog for ReadOnlyLog {
    fn append(&self, log: LogName, cell: Cell, _: Record) -> Result<AppendTicket, LogError> {
        let reason = "it was opened for reading only".to_owned();
        Err(LogError::Io { log, cell, action: "append to a partition", reason })
    }

    async fn read(
        &self,
        log: LogName,
        cell: Cell,
        from: ReadFrom,
    ) -> Result<Box<dyn RecordStream>, LogError> {
        let dir = self.partition(log, cell)?;
        let begin = begin(&dir, log, cell)?;
        let next = match from {
            ReadFrom::Start => begin,
            ReadFrom::After(after) if after.0 + 1 < begin => return Err(LogError::Gone { log, cell, after }),
            ReadFrom::After(position) => position.0 + 1,
        };
        let awaited = self.awaited(log, &dir);
        let cursor = if awaited {
            first(&dir, log, cell)
        } else {
            cursor(&dir, (log, cell), next, self.seeks).await?
        };
        let mut stream = PollingStream { cursor, awaited };
        while stream.cursor.next < next {
            if stream.look().await?.is_none() {
                let end = stream.cursor.next.checked_sub(1).map(Position);
                return Err(LogError::NoSuchPosition { log, cell, position: Position(next - 1), end });
            }
        }
        Ok(Box::new(stream))
    }

    async fn end(&self, log: LogName, cell: Cell) -> Result<Option<Position>, LogError> {
        let dir = self.partition(log, cell)?;
        if self.awaited(log, &dir) {
            return Ok(None);
        }
        let mut stream =
            PollingStream { cursor: cursor(&dir, (log, cell), u64::MAX, self.seeks).await?, awaited: false };
        while stream.look().await?.is_some() {}
        Ok(stream.cursor.next.checked_sub(1).map(Position))
    }

    async fn cut(&self, log: LogName, cell: Cell) -> Result<Option<Position>, LogError> {
        let begin = begin(&self.partition(log, cell)?, log, cell)?;
        Ok((begin > 0).then_some(Position(begin)))
    }

    fn cell_count(&self) -> u32 {
        self.cells
    }
}

struct PollingStream {
    cursor: Cursor,
    /// The partition was absent when last looked for.
    awaited: bool,
}

impl PollingStream {
    /// The next record, or `None` at the current end. Apparent damage is read again: the writer may be in the middle of the
    /// frame.
    async fn look(&mut self) -> Result<Option<Stored>, LogError> {
        if self.awaited && !segment::path(&self.cursor.dir, 0).exists() {
            return Ok(None);
        }
        self.awaited = false;
        let mut looks = 1;
        loop {
            let reason = match self.cursor.take() {
                Step::Record(stored) => return Ok(Some(stored)),
                Step::Bad(reason) => reason,
                Step::Short(need) => {
                    match self.cursor.load(need, u64::MAX).await {
                        Ok(true) => continue,
                        Ok(false) => {}
                        Err(error) => return Err(self.gone()?.unwrap_or_else(|| self.io_error(&error))),
                    }
                    let bases = self.bases()?;
                    if bases.last().is_none_or(|last| *last <= self.cursor.base) {
                        return Ok(None);
                    }
                    match (self.cursor.rest_is_empty(), bases.contains(&self.cursor.next)) {
                        (true, true) => {
                            self.cursor.next_segment();
                            continue;
                        }
                        (true, false) => {
                            if let Some(gone) = self.gone()? {
                                return Err(gone);
                            }
                            format!("the segment that starts with position {} is missing", self.cursor.next)
                        }
                        (false, _) => {
                            "the file ends inside a frame, and this is not the last segment".to_owned()
                        }
                    }
                }
            };
            if looks == LOOKS_MIN {
                return if self.torn()? { Ok(None) } else { Err(self.damaged(reason)) };
            }
            looks += 1;
            tokio::time::sleep(POLL_EVERY).await;
            self.cursor.forget();
        }
    }

    /// The error to report if the writer has deleted the next record.
    fn gone(&self) -> Result<Option<LogError>, LogError> {
        let Cursor { log, cell, ref dir, next, .. } = self.cursor;
        let after = Position(next.saturating_sub(1));
        Ok((begin(dir, log, cell)? > next).then_some(LogError::Gone { log, cell, after }))
    }

    fn bases(&self) -> Result<Vec<u64>, LogError> {
        segment::list(&self.cursor.dir).map_err(|error| self.survey_error(error))
    }

    /// Whether the cursor is at the torn end of the last segment.
    fn torn(&self) -> Result<bool, LogError> {
        let Cursor { log, cell, ref dir, base, offset, .. } = self.cursor;
        let last = self.bases()?.last() == Some(&base);
        Ok(last && segment::torn_at(dir, log, cell, base, offset).map_err(|error| self.io_error(&error))?)
    }

    fn damaged(&self, reason: String) -> LogError {
        quarantine::error(self.cursor.log, self.cursor.cell, &self.cursor.damage(reason))
    }

    fn io_error(&self, error: &io::Error) -> LogError {
        io_error(self.cursor.log, self.cursor.cell, error)
    }

    fn survey_error(&self, error: SurveyError) -> LogError {
        survey_error(self.cursor.log, self.cursor.cell, error)
    }
}

#[async_trait]
impl RecordStream for PollingStream {
    async fn next(&mut self) -> Result<Stored, LogError> {
        loop {
            if let Some(stored) = self.look().await? {
                return Ok(stored);
            }
            tokio::time::sleep(POLL_EVERY).await;
            self.cursor.forget();
        }
    }
}
