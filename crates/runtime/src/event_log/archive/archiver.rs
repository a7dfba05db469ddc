//! Copies records into the archive, and lets the log delete what was copied long enough ago.

use std::convert::Infallible;
use std::time::Duration;

use bytes::Bytes;
use trunkline_model::vocabulary::{Cell, LogName, Millis, Position, Timestamp};

use super::Archive;
use super::piece::{Draft, Piece};
use crate::clock::Clock;
use crate::event_log::{LogError, ReadFrom, SharedLog};

/// Records that do not fill a piece are archived anyway after `1 / PARTS` of the log's retention time.
const PARTS: i64 = 14;
/// The minimum pause between rounds. Several rounds run within each `1 / PARTS` of the retention time.
const PAUSE_MIN: Duration = Duration::from_millis(500);
const PAUSE_MAX: Duration = Duration::from_secs(3_600);

/// Writes the archive. One process should run it; a second one wastes work but does no harm.
pub struct Archiver {
    log: SharedLog,
    archive: Archive,
    clock: Clock,
    kept: Millis,
}

impl Archiver {
    /// Archives `log`, which must be the plain log, not one combined with its archive. The log retains archived records for
    /// `kept`.
    pub fn new(log: SharedLog, archive: Archive, clock: Clock, kept: Millis) -> Self {
        Self { log, archive, clock, kept }
    }

    /// Runs rounds until dropped. After each round, `say` is called with its errors.
    ///
    /// # Errors
    /// Never.
    pub async fn run(&self, say: impl Fn(&[LogError])) -> Result<(), Infallible> {
        let pause = Duration::from_millis(u64::try_from(self.kept.0).unwrap_or(0)) / (4 * PARTS as u32);
        loop {
            say(&self.round().await);
            tokio::time::sleep(pause.clamp(PAUSE_MIN, PAUSE_MAX)).await;
        }
    }

    /// Archives and trims every partition once; returns at most one error per partition.
    pub async fn round(&self) -> Vec<LogError> {
        let mut errors = Vec::new();
        for log in LogName::ALL {
            for cell in (0..self.log.cell_count()).map(Cell) {
                if let Err(error) = self.partition(log, cell).await {
                    errors.push(error);
                }
            }
        }
        errors
    }

    async fn partition(&self, log: LogName, cell: Cell) -> Result<(), LogError> {
        self.extend(log, cell).await?;
        self.trim(log, cell).await
    }

    fn refused(&self, log: LogName, cell: Cell, reason: String) -> LogError {
        LogError::Archive { log, cell, piece: self.archive.folder(log, cell), reason }
    }

    /// Archives what came since the last piece, as far as it fills pieces or is old enough.
    async fn extend(&self, log: LogName, cell: Cell) -> Result<(), LogError> {
        let Some(end) = self.log.end(log, cell).await? else { return Ok(()) };
        let pieces = self.archive.pieces(log, cell).await?;
        let last = match pieces.last() {
            Some(first) => Some(self.archive.get(log, cell, *first).await?),
            None => None,
        };
        let (from, mut previous, mut written_at) = match &last {
            Some(piece) => {
                let last = Position(piece.head.last_position);
                if last == end {
                    return Ok(());
                }
                self.belongs(log, cell, piece).await?;
                (ReadFrom::After(last), piece.digest.clone(), Timestamp(piece.head.written_at_ms))
            }
            None => {
                if let Some(first) = self.log.cut(log, cell).await? {
                    let reason = format!(
                        "it is empty, and the log begins at position {first}: is this the right place, and is it mounted?"
                    );
                    return Err(self.refused(log, cell, reason));
                }
                (ReadFrom::Start, Bytes::new(), Timestamp(0))
            }
        };
        let mut stream = match self.log.read(log, cell, from).await {
            Err(LogError::Gone { after, .. }) => {
                if self.archive.pieces(log, cell).await? != pieces {
                    // Another process archived it meanwhile, and the log deleted it.
                    return Ok(());
                }
                let reason = format!("the log deleted what follows position {after} before it was archived");
                return Err(self.refused(log, cell, reason));
            }
            opened => opened?,
        };
        loop {
            let (mut draft, mut over) = (Draft::behind(&previous), false);
            while !draft.full() && !over {
                let stored = stream.next().await?;
                over = stored.position >= end;
                draft.add(&stored);
            }
            let now = self.clock.now();
            if !draft.full() && now < written_at + Millis(self.kept.0 / PARTS) {
                return Ok(());
            }
            match self.archive.put(log, cell, draft, now).await? {
                Some(digest) if !over => (previous, written_at) = (digest, now),
                _ => return Ok(()),
            }
        }
    }

    /// Rejects an archive of another log, or of a log that was rolled back: either would continue from this piece.
    async fn belongs(&self, log: LogName, cell: Cell, piece: &Piece) -> Result<(), LogError> {
        let Some((before, last)) = piece.end() else { return Ok(()) };
        if self.log.end(log, cell).await? >= Some(last.position) {
            let found = async {
                let mut stream = self.log.read(log, cell, ReadFrom::After(before)).await?;
                stream.next().await
            };
            match found.await {
                Ok(stored) if stored == *last => return Ok(()),
                Ok(_) => {}
                // Deleted, so it was there before.
                Err(LogError::Gone { .. }) => return Ok(()),
                Err(error) => return Err(error),
            }
        }
        let position = last.position;
        let reason = format!(
            "it has another record at position {position} than the log, as after a restored backup; move it away, and the pieces that are named then"
        );
        Err(LogError::Archive {
            log,
            cell,
            piece: self.archive.path(log, cell, piece.head.first_position),
            reason,
        })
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
