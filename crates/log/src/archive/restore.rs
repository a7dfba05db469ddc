//! What a recovery needs of an archive: its records without a log, its invoice numbers, and a way to end a history.

use std::collections::{BTreeMap, VecDeque};

use bytes::Bytes;
use trunkline_model::vocabulary::{Cell, LogName, Position};
use trunkline_runtime_places::PlaceError;

use super::piece::Piece;
use super::{Archive, archive_error, patiently};
use crate::{LogError, Stored};

/// Reads the pieces of a partition and then its recent records, and checks their chain.
pub struct ArchiveReader {
    archive: Archive,
    log: LogName,
    cell: Cell,
    from: Position,
    pieces: VecDeque<u64>,
    /// Of the piece read last; empty for a reader that begins with the first piece, `None` for one that begins later.
    digest: Option<Bytes>,
    recent_read: bool,
}

impl ArchiveReader {
    /// The next records, in order; `None` at the end.
    pub async fn next(&mut self) -> Result<Option<Vec<Stored>>, LogError> {
        let (log, cell) = (self.log, self.cell);
        let piece = match self.pieces.pop_front() {
            Some(first) => {
                let piece = self.archive.get(log, cell, first).await?;
                if self.digest.as_ref().is_some_and(|digest| *digest != piece.head.previous_digest) {
                    let reason = "it does not continue the piece before it, which is missing or was replaced"
                        .to_owned();
                    return Err(LogError::Archive {
                        log,
                        cell,
                        piece: self.archive.path(log, cell, first),
                        reason,
                    });
                }
                self.digest = Some(piece.digest.clone());
                Some(piece)
            }
            None if std::mem::replace(&mut self.recent_read, true) => None,
            None => self.archive.recent(log, cell, &self.digest.clone().unwrap_or_default()).await?,
        };
        Ok(piece.map(|records| records.filter(|it| it.position >= self.from).collect()))
    }

    /// The first record; `None` when the archive ends before it.
    pub async fn first(mut self) -> Result<Option<Stored>, LogError> {
        while let Some(records) = self.next().await? {
            if let Some(first) = records.into_iter().next() {
                return Ok(Some(first));
            }
        }
        Ok(None)
    }
}

/// The seller and the number in the name of a reserved invoice number.
pub(super) fn parse_number(name: &str) -> Option<(&str, u64)> {
    let (seller, number) = name.split_once('.')?;
    Some((seller, number.parse().ok()?))
}

impl Archive {
    /// A reader of everything that the archive has of a partition, from a position on.
    pub async fn reader(&self, log: LogName, cell: Cell, from: Position) -> Result<ArchiveReader, LogError> {
        let mut pieces = self.pieces(log, cell).await?;
        let skipped = pieces.partition_point(|first| *first <= from.0).saturating_sub(1);
        let (pieces, digest) = (pieces.split_off(skipped).into(), (skipped == 0).then(Bytes::new));
        Ok(ArchiveReader { archive: self.clone(), log, cell, from, pieces, digest, recent_read: false })
    }

    /// How many records of a partition the archive has.
    pub async fn record_count(&self, log: LogName, cell: Cell) -> Result<u64, LogError> {
        let piece = match self.pieces(log, cell).await?.last() {
            Some(first) => Some(self.get(log, cell, *first).await?),
            None => None,
        };
        let digest = piece.as_ref().map(|it| it.digest.clone()).unwrap_or_default();
        Ok(self.recent(log, cell, &digest).await?.or(piece).map_or(0, |it| it.head.last_position + 1))
    }

    pub(super) fn recent_path(&self, log: LogName, cell: Cell) -> String {
        format!("{}/recent/{log}-{cell}.piece", self.root())
    }

    /// The records after the piece with this digest; `None` when there are none, or a piece has them by now.
    pub(super) async fn recent(
        &self,
        log: LogName,
        cell: Cell,
        after: &Bytes,
    ) -> Result<Option<Piece>, LogError> {
        let path = self.recent_path(log, cell);
        match patiently(|| self.place.get(&path)).await {
            Err(PlaceError::Missing) => Ok(None),
            Err(error) => Err(archive_error(log, cell, path, &error)),
            Ok(content) => {
                let piece = self.check(log, cell, None, path, content).await?;
                Ok((piece.head.previous_digest == *after).then_some(piece))
            }
        }
    }

    /// Moves the records of a partition from the piece with `from` on to `<cluster>/superseded/<label>`, so that the archive can
    /// follow a log that has other records there. This is the only use of the right to delete.
    ///
    /// # Errors
    /// When a file cannot be moved. Another attempt goes on where this one ended.
    pub async fn supersede(
        &self,
        log: LogName,
        cell: Cell,
        from: Position,
        label: &str,
    ) -> Result<(), LogError> {
        let mut paths = vec![self.recent_path(log, cell)];
        for first in self.pieces(log, cell).await?.into_iter().rev() {
            if first < from.0 && self.get(log, cell, first).await?.head.last_position < from.0 {
                break;
            }
            paths.push(self.path(log, cell, first));
        }
        for path in paths {
            let root = self.root();
            let aside = format!("{root}/superseded/{label}{}", &path[root.len()..]);
            let moved = async {
                self.place.replace(&aside, self.place.get(&path).await?).await?;
                self.place.remove(&path).await
            };
            match moved.await {
                Ok(()) | Err(PlaceError::Missing) => {}
                Err(error) => return Err(archive_error(log, cell, path, &error)),
            }
        }
        Ok(())
    }

    pub(super) fn numbers_folder(&self) -> String {
        format!("{}/numbers", self.root())
    }

    /// Notes that a seller's invoice number is about to be used. The log may lose the document; its number stays taken.
    pub async fn reserve_number(&self, seller: &str, number: u64) -> Result<(), PlaceError> {
        let path = format!("{}/{seller}.{number:020}", self.numbers_folder());
        self.place.put_new(&path, Bytes::from(number.to_string())).await.map(drop)
    }

    /// The highest reserved invoice number of each seller.
    pub async fn reserved_numbers(&self) -> Result<BTreeMap<String, u64>, PlaceError> {
        let folder = self.numbers_folder();
        let mut highest = BTreeMap::new();
        for name in patiently(|| self.place.list(&folder)).await? {
            let Some((seller, number)) = parse_number(&name) else { continue };
            let last: &mut u64 = highest.entry(seller.to_owned()).or_default();
            *last = number.max(*last);
        }
        Ok(highest)
    }
}
