//! Reads archive and log as one: what the log has deleted comes from the archive, everything else from the log.

use std::sync::Arc;

use async_trait::async_trait;
use bytes::Bytes;
use tokio_util::task::AbortOnDropHandle;
use trunkline_model::vocabulary::{Cell, LogName, Position};

use super::Archive;
use super::piece::Piece;
use crate::archive::Snapshots;
use crate::{AppendTicket, EventLog, LogError, Pace, ReadFrom, Record, RecordStream, SharedLog, Stored};

/// A log with its complete history, even after it has deleted archived records.
pub struct WholeLog {
    log: SharedLog,
    archive: Archive,
}

impl WholeLog {
    /// `log` together with its archive.
    pub fn new(log: SharedLog, archive: Archive) -> Self {
        Self { log, archive }
    }
}

#[async_trait]
impl EventLog for WholeLog {
    fn append(&self, log: LogName, cell: Cell, record: Record) -> Result<AppendTicket, LogError> {
        self.log.append(log, cell, record)
    }

    async fn read(
        &self,
        log: LogName,
        cell: Cell,
        from: ReadFrom,
    ) -> Result<Box<dyn RecordStream>, LogError> {
        let source = Source { log: self.log.clone(), archive: self.archive.clone(), name: log, cell };
        let after = match from {
            ReadFrom::Start => None,
            ReadFrom::After(position) => Some(position),
        };
        let part = source.part_behind(after, None).await?;
        let mut stream = WholeStream { source, pace: Pace::Prompt, after, state: State::Between };
        stream.begin(part);
        Ok(Box::new(stream))
    }

    async fn end(&self, log: LogName, cell: Cell) -> Result<Option<Position>, LogError> {
        if let Some(end) = self.log.end(log, cell).await? {
            return Ok(Some(end));
        }
        // Empty, or nothing is left of it.
        if self.log.cut(log, cell).await?.is_none() {
            return Ok(None);
        }
        match self.archive.pieces(log, cell).await?.last() {
            Some(first) => Ok(Some(Position(self.archive.get(log, cell, *first).await?.head.last_position))),
            None => Ok(None),
        }
    }

    async fn cut(&self, log: LogName, cell: Cell) -> Result<Option<Position>, LogError> {
        let cut = self.log.cut(log, cell).await?;
        // An archive, if there is one, always begins with the very first record.
        let archived = cut.is_some() && !self.archive.pieces(log, cell).await?.is_empty();
        Ok(cut.filter(|_| !archived))
    }

    async fn forget(&self, log: LogName, cell: Cell, through: Position) -> Result<(), LogError> {
        self.log.forget(log, cell, through).await
    }

    fn cell_count(&self) -> u32 {
        self.log.cell_count()
    }

    fn snapshots(&self) -> Option<Snapshots> {
        Some(self.archive.snapshots())
    }
}

#[derive(Clone)]
struct Source {
    log: SharedLog,
    archive: Archive,
    name: LogName,
    cell: Cell,
}

/// The source of a partition's next records: the log or an archived piece.
enum Part {
    Log(Box<dyn RecordStream>),
    Piece(Box<Piece>, Link),
}

/// A piece that was read, for finding and checking the next one.
#[derive(Clone)]
struct Link {
    /// The first positions of the pieces, as last listed.
    pieces: Arc<Vec<u64>>,
    place: usize,
    digest: Bytes,
}

impl Source {
    /// The source of the records after `after`: the log if it still has them, else the archive. `link` is the last piece read.
    async fn part_behind(&self, after: Option<Position>, link: Option<Link>) -> Result<Part, LogError> {
        let Self { log, name, cell, .. } = self;
        match after {
            Some(position) => match log.read(*name, *cell, ReadFrom::After(position)).await {
                Err(LogError::Gone { .. }) => {}
                opened => return opened.map(Part::Log),
            },
            None => {
                // Opened first, so that the stream reports any records deleted from then on.
                let stream = log.read(*name, *cell, ReadFrom::Start).await?;
                if log.cut(*name, *cell).await?.is_none() {
                    return Ok(Part::Log(stream));
                }
            }
        }
        let mut link = match link {
            Some(link) => self.next(&link).await?,
            None => self.find(after).await?,
        };
        // The piece before `after` may end with it.
        while let Some((piece, at)) = link {
            if after.is_none_or(|after| piece.head.last_position > after.0) {
                return Ok(Part::Piece(Box::new(piece), at));
            }
            link = self.next(&at).await?;
        }
        match after {
            // Nothing was archived: the reader gets what the log has. One that needs the full history checks `cut`.
            None => log.read(*name, *cell, ReadFrom::Start).await.map(Part::Log),
            Some(after) => Err(LogError::Gone { log: *name, cell: *cell, after }),
        }
    }

    /// The piece that has what follows `after`, or ends with it.
    async fn find(&self, after: Option<Position>) -> Result<Option<(Piece, Link)>, LogError> {
        let pieces = self.archive.pieces(self.name, self.cell).await?;
        if pieces.first().is_some_and(|first| *first > 0) {
            return Err(self.lacks(0, "it is missing"));
        }
        let place =
            after.map_or(0, |after| pieces.partition_point(|first| *first <= after.0).saturating_sub(1));
        match pieces.get(place) {
            Some(first) => {
                let piece = self.archive.get(self.name, self.cell, *first).await?;
                let link = Link { digest: piece.digest.clone(), pieces: Arc::new(pieces), place };
                Ok(Some((piece, link)))
            }
            None => Ok(None),
        }
    }

    /// The piece after the last one read.
    async fn next(&self, link: &Link) -> Result<Option<(Piece, Link)>, LogError> {
        let (mut pieces, place) = (link.pieces.clone(), link.place + 1);
        if place >= pieces.len() {
            pieces = Arc::new(self.archive.pieces(self.name, self.cell).await?);
        }
        let Some(first) = pieces.get(place) else { return Ok(None) };
        let piece = self.archive.get(self.name, self.cell, *first).await?;
        if piece.head.previous_digest != link.digest {
            return Err(self.lacks(
                *first,
                "it does not continue the piece before it, which is missing or was replaced",
            ));
        }
        let link = Link { digest: piece.digest.clone(), pieces, place };
        Ok(Some((piece, link)))
    }

    fn lacks(&self, first: u64, reason: &str) -> LogError {
        let (log, cell) = (self.name, self.cell);
        LogError::Archive { log, cell, piece: self.archive.path(log, cell, first), reason: reason.to_owned() }
    }
}

struct WholeStream {
    source: Source,
    pace: Pace,
    /// The last record returned, or the one to start after.
    after: Option<Position>,
    state: State,
}

type PieceSource = AbortOnDropHandle<Result<Part, LogError>>;

enum State {
    Log(Box<dyn RecordStream>),
    /// The current piece, and the prefetch of what follows it.
    Piece(Box<Piece>, PieceSource),
    /// Fetched in a separate task, so that a reader that is often cancelled still makes progress.
    Coming(PieceSource),
    Between,
    Failed(LogError),
}

impl WholeStream {
    fn begin(&mut self, part: Part) {
        self.state = match part {
            Part::Log(mut stream) => {
                stream.pace(self.pace);
                State::Log(stream)
            }
            Part::Piece(piece, link) => {
                let last = Position(piece.head.last_position);
                State::Piece(piece, self.fetch(Some(last), Some(link)))
            }
        };
    }

    fn fetch(&self, after: Option<Position>, link: Option<Link>) -> PieceSource {
        let source = self.source.clone();
        AbortOnDropHandle::new(tokio::spawn(async move { source.part_behind(after, link).await }))
    }
}

#[async_trait]
impl RecordStream for WholeStream {
    async fn next(&mut self) -> Result<Stored, LogError> {
        loop {
            match &mut self.state {
                State::Log(stream) => match stream.next().await {
                    Ok(stored) => {
                        self.after = Some(stored.position);
                        return Ok(stored);
                    }
                    // The log deleted records that this reader had not reached.
                    Err(LogError::Gone { .. }) => self.state = State::Between,
                    Err(error) => return Err(error),
                },
                State::Piece(piece, _) => match piece.next() {
                    Some(stored) if Some(stored.position) <= self.after => {}
                    Some(stored) => {
                        self.after = Some(stored.position);
                        return Ok(stored);
                    }
                    None => {
                        let State::Piece(_, coming) = std::mem::replace(&mut self.state, State::Between)
                        else {
                            continue;
                        };
                        self.state = State::Coming(coming);
                    }
                },
                State::Coming(coming) => {
                    let (log, cell) = (self.source.name, self.source.cell);
                    // The download task ends early only when the process does.
                    match coming.await.unwrap_or(Err(LogError::Closed { log, cell })) {
                        Ok(part) => self.begin(part),
                        Err(error) => self.state = State::Failed(error),
                    }
                }
                State::Between => self.state = State::Coming(self.fetch(self.after, None)),
                State::Failed(error) => return Err(error.clone()),
            }
        }
    }

    fn pace(&mut self, pace: Pace) {
        self.pace = pace;
        if let State::Log(stream) = &mut self.state {
            stream.pace(pace);
        }
    }
}
