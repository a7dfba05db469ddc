//! Reads a partition, always from its files and never from the writer's memory.

use std::fs::File;
use std::io;
use std::os::unix::fs::FileExt;
use std::path::PathBuf;
use std::sync::Arc;

use async_trait::async_trait;
use tokio::sync::watch;
use tokio::time::{Instant, sleep_until};
use trunkline_model::vocabulary::{Cell, LogName, Position};
use trunkline_runtime::clock::aligned;

use super::frame::{self, HEADER_LEN};
use super::partition::{Durable, Partition};
use super::segment::{self, Damage};
use crate::{LogError, Pace, RecordStream, Stored};

/// How much is read at once, in bytes.
const CHUNK_LEN: u64 = 256 * 1024;
/// On a quiet log, a reader that takes batches is woken at once this many times: rare wake-ups cost nothing worth a delay.
const BURST_COUNT: u32 = 50;

/// A place in the files of a partition.
pub struct Cursor {
    pub log: LogName,
    pub cell: Cell,
    pub dir: PathBuf,
    /// The segment, by the position of its first record.
    pub base: u64,
    /// The offset in the segment, in bytes.
    pub offset: u64,
    /// The position of the record there.
    pub next: u64,
    file: Option<Arc<File>>,
    /// Buffered bytes of the segment, with whitening removed, and their offset.
    window: Vec<u8>,
    window_offset: u64,
}

/// The result of decoding at a cursor.
pub enum Step {
    /// A record; the cursor is after it.
    Record(Stored),
    /// Less than a frame; it needs this many bytes.
    Short(usize),
    Bad(String),
}

impl Cursor {
    /// At a record of a segment.
    pub fn new(log: LogName, cell: Cell, dir: PathBuf, (base, next, offset): (u64, u64, u64)) -> Self {
        Self { log, cell, dir, base, offset, next, file: None, window: Vec::new(), window_offset: 0 }
    }

    /// Goes to the segment whose first record is the next one.
    pub fn next_segment(&mut self) {
        self.base = self.next;
        self.offset = segment::SEGMENT_HEADER_LEN;
        self.file = None;
        self.window.clear();
    }

    /// Takes the next record out of what was loaded.
    pub fn take(&mut self) -> Step {
        let loaded = self
            .offset
            .checked_sub(self.window_offset)
            .and_then(|skip| self.window.get(skip as usize..))
            .unwrap_or_default();
        let Some(header_bytes) = loaded.first_chunk::<HEADER_LEN>() else { return Step::Short(HEADER_LEN) };
        let Some(header) = frame::header(header_bytes) else {
            return Step::Bad("the checksum of a header is wrong".to_owned());
        };
        if header.position != self.next {
            return Step::Bad(format!("expected position {}, found {}", self.next, header.position));
        }
        let frame_len = header.frame_len();
        let Some(frame_bytes) = loaded.get(..frame_len) else { return Step::Short(frame_len) };
        if !frame::body_holds(&header, frame_bytes) {
            return Step::Bad("the checksum of a record is wrong".to_owned());
        }
        let Some(stored) = frame::decode(&header, frame_bytes) else {
            return Step::Bad("the parts of a record do not fit together".to_owned());
        };
        self.offset += frame_len as u64;
        self.next += 1;
        Step::Record(stored)
    }

    /// Loads at least `need` bytes from the cursor, but none at or beyond `limit`. Returns whether all were available.
    /// Cancel-safe.
    pub async fn load(&mut self, need: usize, limit: u64) -> io::Result<bool> {
        let (file, offset, base) = (self.file.clone(), self.offset, self.base);
        let path = segment::path(&self.dir, base);
        let len = (need as u64).max(CHUNK_LEN).min(limit.saturating_sub(offset)) as usize;
        let read = tokio::task::spawn_blocking(move || {
            let file = file.map_or_else(|| File::open(path).map(Arc::new), Ok)?;
            let bytes = read_window(&file, base, offset, len)?;
            io::Result::Ok((file, bytes))
        });
        let (file, bytes) = read.await.map_err(io::Error::other)??;
        self.file = Some(file);
        (self.window, self.window_offset) = (bytes, offset);
        Ok(self.window.len() >= need)
    }

    /// Loads what was written a moment ago, up to `limit`, on this thread: it is in the page cache, and the way to another
    /// thread and back costs more than the read. Returns whether `need` bytes are loaded, and leaves larger amounts and errors
    /// to [`Cursor::load`].
    fn load_fresh(&mut self, need: usize, limit: u64) -> bool {
        let len = limit.saturating_sub(self.offset);
        let Some(file) = self.file.as_ref().filter(|_| len <= CHUNK_LEN) else { return false };
        let Ok(bytes) = read_window(file, self.base, self.offset, len as usize) else { return false };
        (self.window, self.window_offset) = (bytes, self.offset);
        self.window.len() >= need
    }

    /// Whether no buffered bytes remain after the cursor.
    pub fn rest_is_empty(&self) -> bool {
        self.offset >= self.window_offset + self.window.len() as u64
    }

    /// Discards the buffer, because the file may have changed.
    pub fn forget(&mut self) {
        self.window.clear();
    }

    pub fn damage(&self, reason: String) -> Damage {
        Damage { file: format!("{:020}.seg", self.base), offset: self.offset, reason }
    }
}

/// Reads `len` bytes of a segment, or as many as it has, and removes their whitening.
pub fn read_window(file: &File, base: u64, offset: u64, len: usize) -> io::Result<Vec<u8>> {
    let mut bytes = vec![0; len];
    let mut filled = 0;
    while filled < len {
        match file.read_at(&mut bytes[filled..], offset + filled as u64)? {
            0 => break,
            count => filled += count,
        }
    }
    bytes.truncate(filled);
    frame::whiten(base, offset, &mut bytes);
    Ok(bytes)
}

/// A reader in the writer's process: it sees exactly what is durable.
pub struct FileStream {
    partition: Arc<Partition>,
    durable: watch::Receiver<Durable>,
    cursor: Cursor,
    pace: Pace,
    /// The earliest time at which a reader that takes batches looks for new records again.
    rests_until: Option<Instant>,
}

impl FileStream {
    /// A reader whose next record is `next`.
    pub async fn open(partition: Arc<Partition>, next: u64) -> Result<Self, LogError> {
        let durable = partition.watch();
        let Partition { log, cell, ref dir, .. } = *partition;
        let place = partition.locate(next).unwrap_or((0, 0, segment::SEGMENT_HEADER_LEN));
        let cursor = Cursor::new(log, cell, dir.clone(), place);
        let mut stream = Self { partition, durable, cursor, pace: Pace::Prompt, rests_until: None };
        while stream.cursor.next < next {
            stream.next().await?;
        }
        Ok(stream)
    }

    /// Waits at the end of the partition until it grows or ends. Cancel-safe.
    async fn wait(&mut self) {
        let interval = self.pace.interval();
        if let Some((until, interval)) =
            self.rests_until.zip(interval).filter(|(until, _)| *until > Instant::now())
        {
            sleep_until(aligned(until, interval)).await;
        }
        // The sender lives in the partition we hold.
        let _ = self.durable.changed().await;
    }

    /// Charges one batch to a reader that takes batches. Its credit is at most one burst, and its debt at most one interval.
    fn count_batch(&mut self) {
        let (Some(interval), now) = (self.pace.interval(), Instant::now()) else { return };
        let earliest = now.checked_sub(interval * BURST_COUNT).unwrap_or(now);
        let charged = self.rests_until.map_or(earliest, |until| until.max(earliest)) + interval;
        self.rests_until = Some(charged.min(aligned(now, interval)));
    }

    /// The error when retention has deleted the next record.
    fn gone(&self) -> LogError {
        let after = Position(self.cursor.next.saturating_sub(1));
        LogError::Gone { log: self.cursor.log, cell: self.cursor.cell, after }
    }

    fn damaged(&self, reason: String) -> LogError {
        self.partition.quarantine(&self.cursor.damage(reason))
    }
}

#[async_trait]
impl RecordStream for FileStream {
    async fn next(&mut self) -> Result<Stored, LogError> {
        loop {
            let durable = *self.durable.borrow_and_update();
            if self.cursor.next >= durable.next {
                if let Some(error) = self.partition.ended() {
                    return Err(error);
                }
                self.wait().await;
                continue;
            }
            let limit = if self.cursor.base == durable.base {
                durable.end
            } else {
                match self.partition.segment_end(self.cursor.base) {
                    Some(end) => end,
                    // Deleted. Nothing is lost to a reader that had read all of it.
                    None if self.cursor.next == self.partition.begin() => {
                        self.cursor.next_segment();
                        continue;
                    }
                    None => return Err(self.gone()),
                }
            };
            if self.cursor.offset >= limit {
                self.cursor.next_segment();
                continue;
            }
            match self.cursor.take() {
                Step::Record(stored) => return Ok(stored),
                Step::Bad(reason) => return Err(self.damaged(reason)),
                Step::Short(need)
                    if self.cursor.base == durable.base && self.cursor.load_fresh(need, limit) =>
                {
                    self.count_batch();
                }
                Step::Short(need) => match self.cursor.load(need, limit).await {
                    Ok(true) => {}
                    Ok(false) => {
                        return Err(self.damaged("the file ends before what was durable".to_owned()));
                    }
                    // The segment was deleted during this iteration.
                    Err(_) if self.partition.segment_end(self.cursor.base).is_none() => {
                        return Err(self.gone());
                    }
                    Err(error) => return Err(self.partition.io_error("read a segment", &error)),
                },
            }
        }
    }

    fn pace(&mut self, pace: Pace) {
        self.pace = pace;
    }
}
