//! Finds damage in an archive, and writes damaged pieces again from a log that has their records.

use bytes::Bytes;
use trunkline_model::vocabulary::{Cell, LogName, Position, Timestamp};
use trunkline_runtime_places::PlaceError;

use super::piece::{Draft, head_of};
use super::recovery_point::digest;
use super::{Archive, archive_error, patiently, record_at, record_count};
use crate::{LogError, ReadFrom, SharedLog};

/// The files of a partition as the place lists them. A file's version changes when it does.
#[derive(Debug, Clone, Default)]
pub struct PartitionFiles {
    /// The first position and the version of each piece, ascending.
    pub pieces: Vec<(Position, String)>,
    /// The version of the recent records; empty without any.
    pub recent: String,
}

impl Archive {
    /// Reads no file.
    pub async fn files(&self, log: LogName, cell: Cell) -> Result<PartitionFiles, PlaceError> {
        let pieces = self.place.walk(&self.folder(log, cell)).await?.into_iter();
        let pieces =
            pieces.filter_map(|(name, it)| Some((Position(name.strip_suffix(".piece")?.parse().ok()?), it)));
        let path = self.recent_path(log, cell);
        let (folder, name) = path.rsplit_once('/').unwrap_or_default();
        let recent = self.place.walk(folder).await?.remove(name).unwrap_or_default();
        Ok(PartitionFiles { pieces: pieces.collect(), recent })
    }

    /// A file of a partition, unchecked; `None` when there is none.
    async fn file(&self, log: LogName, cell: Cell, path: &str) -> Result<Option<Bytes>, LogError> {
        match patiently(|| self.place.get(path)).await {
            Err(PlaceError::Missing) => Ok(None),
            file => file.map(Some).map_err(|error| archive_error(log, cell, path.to_owned(), &error)),
        }
    }

    /// What is wrong with the first damaged file that a reader from `from` meets.
    ///
    /// # Errors
    /// When the place cannot be read, which says nothing about its files.
    pub async fn first_damage(
        &self,
        log: LogName,
        cell: Cell,
        from: Position,
    ) -> Result<Option<LogError>, LogError> {
        let pieces = self.pieces(log, cell).await?;
        let skipped = pieces.partition_point(|first| *first <= from.0).saturating_sub(1);
        let mut previous = (skipped == 0).then(Bytes::new);
        for first in pieces.into_iter().skip(skipped) {
            let path = self.path(log, cell, first);
            let Some(file) = self.file(log, cell, &path).await? else { continue };
            match self.check(log, cell, Some(first), path.clone(), file).await {
                Ok(piece) if previous.as_ref().is_none_or(|it| *it == piece.head.previous_digest) => {
                    previous = Some(piece.digest);
                }
                Ok(_) => {
                    let reason = "the piece before it is missing or damaged".to_owned();
                    return Ok(Some(LogError::Archive { log, cell, piece: path, reason }));
                }
                Err(damage) => return Ok(Some(damage)),
            }
        }
        let path = self.recent_path(log, cell);
        let Some(file) = self.file(log, cell, &path).await? else { return Ok(None) };
        Ok(self.check(log, cell, None, path, file).await.err())
    }

    /// Writes the damaged and missing pieces of a partition again from `source`, and those that no longer continue them. Damaged
    /// recent records are deleted, for the next pass of an archiver to write. No other process may write this archive meanwhile.
    ///
    /// # Errors
    /// When `source` is of another history, or lacks the records. A sound piece is only ever replaced by one with its records.
    pub async fn repair(&self, source: &SharedLog, log: LogName, cell: Cell) -> Result<(), LogError> {
        let pieces = self.pieces(log, cell).await?;
        let count = record_count(source, log, cell).await?;
        self.check_history(source, (log, cell), &pieces, count).await?;
        let mut chain = Chain { archive: self, source, log, cell, next: 0, digest: Bytes::new() };
        for (place, first) in pieces.iter().copied().enumerate() {
            let path = self.path(log, cell, first);
            let file = self.file(log, cell, &path).await?.unwrap_or_default();
            // With its former time a piece gets its former digest, and the later ones continue it.
            let head = head_of(&file).unwrap_or_default();
            let written_at = Timestamp(head.written_at_ms);
            if chain.next < first {
                chain.write(first - 1, written_at).await?;
            }
            match self.check(log, cell, Some(first), path, file).await {
                Ok(piece) if piece.head.previous_digest == chain.digest => {
                    (chain.next, chain.digest) = (piece.head.last_position + 1, piece.digest);
                }
                Ok(piece) => chain.write(piece.head.last_position, written_at).await?,
                Err(_) => {
                    let last = pieces.get(place + 1).map_or(head.last_position, |next| next - 1);
                    chain.write(last.clamp(first, count - 1), written_at).await?;
                }
            }
        }
        let path = self.recent_path(log, cell);
        if let Some(file) = self.file(log, cell, &path).await?
            && self.check(log, cell, None, path.clone(), file).await.is_err()
        {
            self.place.remove(&path).await.map_err(|error| archive_error(log, cell, path, &error))?;
        }
        Ok(())
    }

    /// Fails unless `source`, which has `count` records, has the newest ones that are left here. After a fork all records differ.
    async fn check_history(
        &self,
        source: &SharedLog,
        (log, cell): (LogName, Cell),
        pieces: &[u64],
        count: u64,
    ) -> Result<(), LogError> {
        let point = self.recovery_point().await.ok().flatten().unwrap_or_default();
        let ends = point.ends.into_iter().filter(|it| it.log == log.as_str() && it.cell == cell.0);
        let mut known: Vec<(u64, String)> = ends.map(|it| (it.position, it.digest)).collect();
        for first in [None].into_iter().chain(pieces.iter().rev().copied().map(Some)) {
            let path = first.map_or_else(|| self.recent_path(log, cell), |it| self.path(log, cell, it));
            let file = self.file(log, cell, &path).await?.unwrap_or_default();
            let Ok(piece) = self.check(log, cell, first, path, file).await else { continue };
            known.extend(piece.last().map(|it| (it.position.0, digest(&it.record))));
            // The recent records may be older than the last piece.
            if first.is_some() {
                break;
            }
        }
        let mut same = pieces.last().is_none_or(|first| *first < count);
        for (position, expected) in known {
            same = same
                && position < count
                && record_at(source, log, cell, Position(position))
                    .await?
                    .is_some_and(|it| digest(&it) == expected);
        }
        let reason = "the log does not have its records".to_owned();
        if same {
            Ok(())
        } else {
            Err(LogError::Archive { log, cell, piece: self.folder(log, cell), reason })
        }
    }

    /// The first file of an invoice number whose name and content differ.
    pub async fn damaged_number(&self) -> Result<Option<String>, PlaceError> {
        let folder = self.numbers_folder();
        // A folder also lists files that are being written.
        for name in self.place.list(&folder).await?.into_iter().filter(|it| !it.ends_with(".partial")) {
            let path = format!("{folder}/{name}");
            let (named, file) = (super::restore::parse_number(&name), self.place.get(&path).await?);
            if named.is_none_or(|(_, number)| file != number.to_string()) {
                return Ok(Some(path));
            }
        }
        Ok(None)
    }
}

/// The sound pieces from the beginning of a partition.
struct Chain<'a> {
    archive: &'a Archive,
    source: &'a SharedLog,
    log: LogName,
    cell: Cell,
    /// The position after the last piece, and that piece's digest.
    next: u64,
    digest: Bytes,
}

impl Chain<'_> {
    /// Continues it up to the position `last` with the records of the log.
    async fn write(&mut self, last: u64, written_at: Timestamp) -> Result<(), LogError> {
        let (archive, log, cell) = (self.archive, self.log, self.cell);
        if let Some(first) = self.source.cut(log, cell).await?.filter(|first| first.0 > self.next) {
            return Err(LogError::Cut { log, cell, first });
        }
        let from =
            self.next.checked_sub(1).map_or(ReadFrom::Start, |before| ReadFrom::After(Position(before)));
        let mut stream = self.source.read(log, cell, from).await?;
        while self.next <= last {
            let mut draft = Draft::behind(&self.digest);
            while self.next <= last && !draft.full() {
                let stored = stream.next().await?;
                draft.add(&stored);
                self.next = stored.position.0 + 1;
            }
            let finished = draft.finish(&archive.cluster, log, cell, written_at);
            let path = archive.path(log, cell, finished.first);
            let put = archive.place.replace(&path, finished.file).await;
            put.map_err(|error| archive_error(log, cell, path, &error))?;
            self.digest = finished.digest;
        }
        Ok(())
    }
}
