//! Lazy download of a database's file from its newest copy. The database can use the file at once: the parts that it reads are fetched
//! first, all others in the background. So a service starts as fast with a large database as with a small one.
//!
//! A marker file `<name>.coming` exists until the download is complete. A process that finds it at startup removes both files.

use std::collections::{BTreeSet, VecDeque};
use std::fmt;
use std::fs::{self, File};
use std::io::{self, ErrorKind};
use std::ops::{Bound, Range};
use std::os::unix::fs::{FileExt, MetadataExt};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use parking_lot::{Condvar, Mutex};
use redb::backends::FileBackend;
use redb::{BackendError, StorageBackend};
use tokio::sync::Notify;

const PAUSE: Duration = Duration::from_secs(1);

/// Where the parts of a file come from. All have the same size but the last.
pub(crate) trait Source: Send + 'static {
    fn byte_count(&self) -> u64;

    fn part_bytes(&self) -> u64;

    /// Downloads a part. Blocks. `None` when it is damaged or permanently missing.
    ///
    /// # Errors
    /// A message, when it is unavailable now.
    fn part(&self, nth: u64) -> Result<Option<Vec<u8>>, String>;
}

pub(crate) struct LazyDownload {
    path: PathBuf,
    file: File,
    part_bytes: u64,
    parts: Mutex<Parts>,
    arrived: Condvar,
    whole: AtomicBool,
    damaged: Notify,
}

struct Parts {
    missing: BTreeSet<u64>,
    /// The parts that a reader waits for.
    wanted: VecDeque<u64>,
}

static DOWNLOADS: Mutex<Vec<Arc<LazyDownload>>> = Mutex::new(Vec::new());

fn marker(path: &Path) -> PathBuf {
    path.with_extension("coming")
}

/// Removes the file at `path` when an earlier process had not received the whole of it.
pub fn discard_unfinished(path: &Path) -> io::Result<()> {
    let marker = marker(path);
    if !marker.exists() {
        return Ok(());
    }
    match fs::remove_file(path) {
        Err(error) if error.kind() != ErrorKind::NotFound => Err(error),
        _ => fs::remove_file(marker),
    }
}

/// The unfinished download to `path`. `None` when it is complete, or another file has replaced it.
pub(super) fn at(path: &Path) -> Option<Arc<LazyDownload>> {
    let mut download = DOWNLOADS.lock();
    let place = download.iter().position(|it| it.path == path)?;
    if download[place].is_in_place() {
        return Some(Arc::clone(&download[place]));
    }
    download.remove(place);
    // The replacement file is not a download.
    let _ = fs::remove_file(marker(path));
    None
}

/// Removes a file whose download could not be started.
fn give_up(path: &Path) {
    let _ = fs::remove_file(path);
    let _ = fs::remove_file(marker(path));
}

/// Creates an empty file of this size, and its marker.
fn make(path: &Path, byte_count: u64) -> io::Result<File> {
    if let Some(dir) = path.parent() {
        fs::create_dir_all(dir)?;
        File::create(marker(path))?;
        // The marker must be durable before the file exists.
        File::open(dir)?.sync_all()?;
    }
    let file = File::options().read(true).write(true).create_new(true).open(path)?;
    file.set_len(byte_count)?;
    Ok(file)
}

impl LazyDownload {
    /// Creates a file at `path`, which must not exist, and starts downloading its parts.
    pub(crate) fn begin(path: &Path, source: impl Source) -> io::Result<Arc<Self>> {
        let file = make(path, source.byte_count()).inspect_err(|_| give_up(path))?;
        let part_bytes = source.part_bytes();
        let missing = (0..source.byte_count().div_ceil(part_bytes)).collect();
        let download = Arc::new(Self {
            path: path.to_owned(),
            file,
            part_bytes,
            parts: Mutex::new(Parts { missing, wanted: VecDeque::new() }),
            arrived: Condvar::new(),
            whole: AtomicBool::new(false),
            damaged: Notify::new(),
        });
        DOWNLOADS.lock().push(Arc::clone(&download));
        let (filled, thread) =
            (Arc::clone(&download), std::thread::Builder::new().name("store-copy".to_owned()));
        if let Err(error) = thread.spawn(move || filled.fill(&source)) {
            DOWNLOADS.lock().retain(|it| !Arc::ptr_eq(it, &download));
            give_up(path);
            return Err(error);
        }
        Ok(download)
    }

    /// Resolves when a part turns out to be damaged, so that the database must be rebuilt. Never resolves once another file has
    /// replaced this one, because that was the rebuild. Cancel-safe.
    pub async fn damaged(&self) {
        self.damaged.notified().await;
        if !self.is_in_place() {
            std::future::pending::<()>().await;
        }
    }

    /// Whether no other file has taken its place.
    fn is_in_place(&self) -> bool {
        let there = fs::metadata(&self.path).ok().zip(self.file.metadata().ok());
        there.is_some_and(|(there, ours)| (there.dev(), there.ino()) == (ours.dev(), ours.ino()))
    }

    /// Waits until the file is whole on this disk. Blocks.
    #[cfg(test)]
    pub fn wait(&self) {
        let mut parts = self.parts.lock();
        while !self.whole.load(Ordering::Acquire) {
            self.arrived.wait(&mut parts);
        }
    }

    fn fill(&self, source: &impl Source) {
        let (began, mut said) = (Instant::now(), false);
        while let Some(nth) = self.next() {
            match source.part(nth).and_then(|part| self.take(nth, part).map_err(|error| error.to_string())) {
                Ok(()) => said = false,
                Err(reason) => {
                    if !std::mem::replace(&mut said, true) {
                        let path = self.path.display();
                        tracing::warn!(%path, reason, "copy of a store does not come on; it is tried again");
                    }
                    std::thread::sleep(PAUSE);
                }
            }
        }
        while let Err(error) = self.file.sync_all() {
            tracing::warn!(path = %self.path.display(), %error, "could not finish a copy of a store");
            std::thread::sleep(PAUSE);
        }
        let mut download = DOWNLOADS.lock();
        if let Some(place) = download.iter().position(|it| std::ptr::eq(it.as_ref(), self)) {
            download.remove(place);
            let _ = fs::remove_file(marker(&self.path));
        }
        drop(download);
        let parts = self.parts.lock();
        self.whole.store(true, Ordering::Release);
        drop(parts);
        self.arrived.notify_all();
        let took_ms = u64::try_from(began.elapsed().as_millis()).unwrap_or(u64::MAX);
        tracing::info!(path = %self.path.display(), took_ms, "copy of a store is whole");
    }

    /// The part to fetch next. `None` when all are here.
    fn next(&self) -> Option<u64> {
        let parts = self.parts.lock();
        parts.wanted.front().or(parts.missing.first()).copied()
    }

    fn take(&self, nth: u64, part: Option<Vec<u8>>) -> io::Result<()> {
        let mut parts = self.parts.lock();
        match part {
            // Unwritten regions of a file already read as zeros.
            Some(part) if part.iter().all(|byte| *byte == 0) => {}
            Some(part) if parts.missing.contains(&nth) => {
                self.file.write_all_at(&part, nth * self.part_bytes)?;
            }
            Some(_) => {}
            None => {
                let path = self.path.display();
                tracing::warn!(%path, part = nth, "copy of a store is damaged; the store is built anew from the logs");
                self.damaged.notify_one();
            }
        }
        parts.missing.remove(&nth);
        parts.wanted.retain(|wanted| *wanted != nth);
        drop(parts);
        self.arrived.notify_all();
        Ok(())
    }

    /// Truncates the file; parts beyond `len` are no longer awaited.
    fn shorten(&self, len: u64, file: &FileBackend) -> Result<(), BackendError> {
        // The part with the new end is downloaded first, so that it cannot extend the file later.
        self.need(len.saturating_sub(1)..len);
        let mut parts = self.parts.lock();
        parts.missing.split_off(&len.div_ceil(self.part_bytes));
        file.set_len(len)
    }

    /// Waits until these bytes are here.
    fn need(&self, bytes: Range<u64>) {
        if bytes.is_empty() || self.whole.load(Ordering::Acquire) {
            return;
        }
        let needed = bytes.start / self.part_bytes..=(bytes.end - 1) / self.part_bytes;
        let mut parts = self.parts.lock();
        let missing: Vec<u64> = parts.missing.range(needed.clone()).copied().collect();
        parts.wanted.extend(missing);
        while parts.missing.range(needed.clone()).next().is_some() {
            self.arrived.wait(&mut parts);
        }
    }

    pub(super) fn backend(self: &Arc<Self>) -> Result<impl StorageBackend + use<>, redb::StorageError> {
        let file = File::options().read(true).write(true).open(&self.path)?;
        Ok(Backend { file: FileBackend::new(file), download: Arc::clone(self) })
    }
}

/// A file whose reader waits for the parts that it needs.
struct Backend {
    file: FileBackend,
    download: Arc<LazyDownload>,
}

impl fmt::Debug for Backend {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Backend({})", self.download.path.display())
    }
}

type BackendResult<T = ()> = Result<T, BackendError>;

impl StorageBackend for Backend {
    fn len(&self) -> BackendResult<u64> {
        self.file.len()
    }

    fn read(&self, offset: u64, out: &mut [u8]) -> BackendResult {
        self.download.need(offset..offset + out.len() as u64);
        self.file.read(offset, out)
    }

    fn set_len(&self, len: u64) -> BackendResult {
        if len < self.file.len()? { self.download.shorten(len, &self.file) } else { self.file.set_len(len) }
    }

    fn sync_data(&self) -> BackendResult {
        self.file.sync_data()
    }

    fn write(&self, offset: u64, data: &[u8]) -> BackendResult {
        self.download.need(offset..offset + data.len() as u64);
        self.file.write(offset, data)
    }

    fn close(&self) -> BackendResult {
        self.file.close()
    }

    fn try_lock_range(&self, start: Bound<u64>, end: Bound<u64>) -> BackendResult<bool> {
        self.file.try_lock_range(start, end)
    }

    fn try_lock_shared_range(&self, start: Bound<u64>, end: Bound<u64>) -> BackendResult<bool> {
        self.file.try_lock_shared_range(start, end)
    }

    fn lock_range(&self, start: Bound<u64>, end: Bound<u64>) -> BackendResult {
        self.file.lock_range(start, end)
    }

    fn lock_shared_range(&self, start: Bound<u64>, end: Bound<u64>) -> BackendResult {
        self.file.lock_shared_range(start, end)
    }

    fn unlock_range(&self, start: Bound<u64>, end: Bound<u64>) -> BackendResult {
        self.file.unlock_range(start, end)
    }

    fn query_lock_range(&self, start: Bound<u64>, end: Bound<u64>) -> BackendResult<bool> {
        self.file.query_lock_range(start, end)
    }
}

#[cfg(test)]
mod tests {
    use std::sync::mpsc;

    use futures::FutureExt;
    use redb::{ReadableDatabase, ReadableTable, TableDefinition};

    use super::*;
    use crate::database::{is_downloading, open_database};

    const PART: u64 = 64 << 10;
    const ROWS: TableDefinition<'_, u64, &[u8]> = TableDefinition::new("rows");

    /// Gives a part only when the test releases it, and reports which one is requested.
    struct Gated {
        bytes: Vec<u8>,
        asked: mpsc::Sender<u64>,
        gate: Mutex<mpsc::Receiver<()>>,
        lost: Option<u64>,
    }

    impl Source for Gated {
        fn byte_count(&self) -> u64 {
            self.bytes.len() as u64
        }

        fn part_bytes(&self) -> u64 {
            PART
        }

        fn part(&self, nth: u64) -> Result<Option<Vec<u8>>, String> {
            self.asked.send(nth).map_err(|error| error.to_string())?;
            // Once the test ends, all parts are released.
            let _ = self.gate.lock().recv();
            let part = self.bytes.chunks(PART as usize).nth(nth as usize);
            Ok(part.filter(|_| self.lost != Some(nth)).map(<[u8]>::to_vec))
        }
    }

    fn gated(bytes: Vec<u8>) -> (Gated, mpsc::Receiver<u64>, mpsc::Sender<()>) {
        let ((asked, heard), (go, gate)) = (mpsc::channel(), mpsc::channel());
        (Gated { bytes, asked, gate: Mutex::new(gate), lost: None }, heard, go)
    }

    #[test]
    fn what_a_reader_waits_for_comes_first() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("store.redb");
        let bytes: Vec<u8> = (0..PART * 6).map(|nth| (nth / PART) as u8 + 1).collect();
        let (source, asked, go) = gated(bytes.clone());
        let download = LazyDownload::begin(&path, source).unwrap();
        assert_eq!(asked.recv(), Ok(0));
        let (reader, backend) = (Arc::clone(&download), download.backend().unwrap());
        let read = std::thread::spawn(move || {
            let mut out = [0; 2];
            backend.read(PART * 5 - 1, &mut out).unwrap();
            (out, reader.parts.lock().missing.iter().copied().collect::<Vec<_>>())
        });
        while download.parts.lock().wanted.is_empty() {
            std::thread::yield_now();
        }
        let mut order = Vec::new();
        for _ in 0..3 {
            go.send(()).unwrap();
            order.push(asked.recv().unwrap());
        }
        assert_eq!(order, [4, 5, 1]);
        assert_eq!(read.join().unwrap(), ([5, 6], vec![1, 2, 3]));
        assert!(is_downloading(&path) && marker(&path).exists());
        drop(go);
        download.wait();
        assert!(fs::read(&path).unwrap() == bytes && !is_downloading(&path) && !marker(&path).exists());
    }

    #[test]
    fn a_database_answers_and_takes_rows_before_its_file_is_here() {
        let dir = tempfile::tempdir().unwrap();
        let (whole, path) = (dir.path().join("whole.redb"), dir.path().join("store.redb"));
        let written = |db: &redb::Database, keys: Range<u64>| {
            let write = db.begin_write().unwrap();
            let mut rows = write.open_table(ROWS).unwrap();
            for key in keys {
                rows.insert(key, [key as u8; 1_000].as_slice()).unwrap();
            }
            drop(rows);
            write.commit().unwrap();
        };
        written(&open_database(&whole, 1 << 20).unwrap(), 0..3_000);
        let (source, asked, go) = gated(fs::read(&whole).unwrap());
        let part_count = source.byte_count().div_ceil(PART);
        let download = LazyDownload::begin(&path, source).unwrap();
        let opened = path.clone();
        let work = std::thread::spawn(move || {
            let db = open_database(&opened, 1 << 20).unwrap();
            written(&db, 3_000..3_001);
            let row = |key: u64| {
                let rows = db.begin_read().unwrap().open_table(ROWS).unwrap();
                rows.get(key).unwrap().map(|row| row.value().to_vec())
            };
            (row(7), row(3_000))
        });
        let mut came = 0;
        while !work.is_finished() {
            // A part is released only when a reader waits for one.
            if download.parts.lock().wanted.is_empty() {
                std::thread::yield_now();
            } else if asked.try_recv().is_ok() {
                go.send(()).unwrap();
                came += 1;
            }
        }
        assert_eq!(work.join().unwrap(), (Some(vec![7; 1_000]), Some(vec![(3_000_u64 & 255) as u8; 1_000])));
        assert!(came < part_count, "all {part_count} parts had to come");
        drop(go);
        download.wait();
        let db = open_database(&path, 1 << 20).unwrap();
        assert_eq!(db.begin_read().unwrap().open_table(ROWS).unwrap().iter().unwrap().count(), 3_001);
    }

    #[tokio::test]
    async fn damage_is_told_as_long_as_the_file_is_in_place() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("store.redb");
        let (mut source, _asked, go) = gated(vec![1; 3 * PART as usize]);
        source.lost = Some(1);
        drop(go);
        let download = LazyDownload::begin(&path, source).unwrap();
        download.damaged().await;
        download.damaged.notify_one();
        fs::rename(&path, dir.path().join("aside")).unwrap();
        fs::write(&path, b"new").unwrap();
        assert!(download.damaged().now_or_never().is_none(), "the new store is built already");
    }

    #[test]
    fn an_unfinished_file_is_discarded_and_a_new_one_in_its_place_is_not() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("store.redb");
        let (source, _asked, _go) = gated(vec![1; 3 * PART as usize]);
        LazyDownload::begin(&path, source).unwrap();
        fs::rename(&path, dir.path().join("aside")).unwrap();
        fs::write(&path, b"new").unwrap();
        assert!(!is_downloading(&path) && !marker(&path).exists());
        discard_unfinished(&path).unwrap();
        assert!(path.exists());
        File::create(marker(&path)).unwrap();
        discard_unfinished(&path).unwrap();
        assert!(!path.exists() && !marker(&path).exists());
    }
}
