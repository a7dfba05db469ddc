//! Retention: records that the log deletes are in the archive, and readers see both as one log.

use std::collections::BTreeMap;
use std::sync::Arc;

use parking_lot::{Mutex, MutexGuard};

use super::*;
use trunkline_model::vocabulary::Millis;
use trunkline_runtime::clock::Clock;
use trunkline_runtime_log::archive::{Archive, Archiver};
use trunkline_runtime_log::{LogError, WholeLog, whole};
use trunkline_runtime_places::{Place, PlaceError};

#[derive(Clone, Default)]
struct Memory(Arc<Mutex<BTreeMap<String, Bytes>>>);

impl Memory {
    fn files(&self) -> MutexGuard<'_, BTreeMap<String, Bytes>> {
        self.0.lock()
    }

    fn pieces(&self) -> Vec<String> {
        self.files().keys().filter(|path| path.contains("/contacts/0/")).cloned().collect()
    }
}

#[async_trait]
impl Place for Memory {
    async fn list(&self, folder: &str) -> Result<Vec<String>, PlaceError> {
        let files = self.files();
        Ok(files
            .keys()
            .filter_map(|path| path.strip_prefix(folder)?.strip_prefix('/').map(str::to_owned))
            .collect())
    }

    async fn get(&self, path: &str) -> Result<Bytes, PlaceError> {
        self.files().get(path).cloned().ok_or(PlaceError::Missing)
    }

    async fn put_new(&self, path: &str, content: Bytes) -> Result<bool, PlaceError> {
        let mut files = self.files();
        let free = !files.contains_key(path);
        files.entry(path.to_owned()).or_insert(content);
        Ok(free)
    }

    async fn replace(&self, path: &str, content: Bytes) -> Result<(), PlaceError> {
        self.files().insert(path.to_owned(), content);
        Ok(())
    }

    async fn remove(&self, path: &str) -> Result<(), PlaceError> {
        self.files().remove(path);
        Ok(())
    }
}

/// A log with its archive, from which everything archived is deleted at once.
struct ArchiveFixture {
    log: SharedLog,
    place: Memory,
    whole: SharedLog,
    archiver: Archiver,
    appended_count: u64,
}

impl ArchiveFixture {
    fn over(log: SharedLog) -> Self {
        Self::with(log, Memory::default(), 0)
    }

    fn with(log: SharedLog, place: Memory, appended_count: u64) -> Self {
        let archive = Archive::new(Arc::new(place.clone()), "test");
        let whole = Arc::new(WholeLog::new(log.clone(), archive.clone()));
        let archiver = Archiver::new(log.clone(), archive, Clock::system(), Millis::ZERO);
        Self { log, place, whole, archiver, appended_count }
    }

    /// Appends records that fill more than a segment.
    async fn append(&mut self) {
        let mut tickets = Vec::new();
        for _ in 0..30 {
            let payload = format!("{:0200}", self.appended_count);
            tickets.push(self.log.append(LOG, CELL, record(self.appended_count, payload)).unwrap());
            self.appended_count += 1;
        }
        for ticket in tickets {
            ticket.await.unwrap();
        }
    }

    /// Appends and archives so often that the log no longer has its beginning.
    async fn age(&mut self) {
        for _ in 0..4 {
            self.append().await;
            assert_eq!(self.archiver.round().await, []);
        }
        assert!(self.log.cut(LOG, CELL).await.unwrap() > Some(Position(30)));
    }
}

fn sequences(stored: &[Stored]) -> Vec<u64> {
    stored.iter().map(|stored| stored.record.sequence).collect()
}

pub async fn an_archive_and_a_log_that_was_cut_read_as_one<L: LogUnderTest>() {
    let of: L = fresh().await;
    let mut bed = ArchiveFixture::over(of.log());
    bed.append().await;
    let expected = everything(&bed.log).await;
    let mut slow = reader(&bed.whole, ReadFrom::Start).await;
    take(&mut slow, 3).await;
    bed.age().await;
    bed.append().await;
    let count = bed.appended_count;

    let all = everything(&bed.whole).await;
    assert_eq!(all[..30], expected);
    assert_eq!(sequences(&all), Vec::from_iter(0..count));
    assert_eq!(bed.whole.cut(LOG, CELL).await, Ok(None));
    for begin in [0, 29, 30, 31, 77, count - 2] {
        let mut behind = reader(&bed.whole, ReadFrom::After(all[begin as usize].position)).await;
        let rest = take(&mut behind, (count - begin - 1) as usize).await;
        assert_eq!(rest, all[begin as usize + 1..], "behind {begin}");
    }
    // A reader whose next records were deleted goes on, and comes to what is appended then.
    assert_eq!(take(&mut slow, all.len() - 3).await, all[3..]);
    append(&bed.log, record(count, "new")).await;
    assert_eq!(payloads(&take(&mut slow, 1).await), ["new"]);

    let beyond = bed.whole.read(LOG, CELL, ReadFrom::After(Position(10_000))).await.map(|_| ());
    assert!(matches!(beyond, Err(LogError::NoSuchPosition { .. })), "{beyond:?}");
}

pub async fn a_log_that_was_cut_stays_so_after_a_crash<L: LogUnderTest>() {
    let of: L = fresh().await;
    let mut bed = ArchiveFixture::over(of.log());
    bed.age().await;
    let (kept, first) = (everything(&bed.log).await, bed.log.cut(LOG, CELL).await.unwrap());
    assert_eq!(kept.first().map(|stored| stored.position), first);
    let ArchiveFixture { place, appended_count, .. } = bed;
    let of = of.crash().await;

    let mut bed = ArchiveFixture::with(of.log(), place, appended_count);
    assert_eq!(everything(&bed.log).await, kept);
    assert_eq!(bed.log.cut(LOG, CELL).await.unwrap(), first);
    bed.age().await;
    assert_eq!(sequences(&everything(&bed.whole).await), Vec::from_iter(0..bed.appended_count));
}

pub async fn a_cut_log_without_an_archive_is_refused_in_words<L: LogUnderTest>() {
    let of: L = fresh().await;
    let mut bed = ArchiveFixture::over(of.log());
    bed.age().await;
    let first = bed.log.cut(LOG, CELL).await.unwrap().unwrap();
    let refused = whole(&bed.log, LOG, CELL).await.unwrap_err();
    assert_eq!(refused, LogError::Cut { log: LOG, cell: CELL, first });
    let words = refused.to_string();
    assert!(words.contains("`log.archive`") && words.contains("`trunkline topics check`"), "{words}");
    let gone = bed.log.read(LOG, CELL, ReadFrom::After(Position(3))).await.map(|_| ());
    assert_eq!(gone, Err(LogError::Gone { log: LOG, cell: CELL, after: Position(3) }));

    // An empty archive counts as no archive, and refuses a piece that would pass for the beginning.
    let late = ArchiveFixture::over(of.log());
    assert_eq!(whole(&late.whole, LOG, CELL).await, Err(refused));
    let errors = late.archiver.round().await;
    assert!(errors.len() == 1 && errors[0].to_string().contains("is it mounted?"), "{errors:?}");
    assert_eq!(late.place.pieces(), Vec::<String>::new());
}

pub async fn a_piece_that_is_missing_or_damaged_is_named<L: LogUnderTest>() {
    let of: L = fresh().await;
    let mut bed = ArchiveFixture::over(of.log());
    bed.age().await;
    let pieces = bed.place.pieces();
    let intact = bed.place.files().clone();
    for (nth, path) in pieces.iter().enumerate().take(pieces.len() - 1) {
        let content = &intact[path];
        let flipped = |at: usize| {
            let mut bytes = content.to_vec();
            bytes[at] ^= 1;
            Some(Bytes::from(bytes))
        };
        let half = Some(content.slice(..content.len() / 2));
        for damage in [None, half, flipped(3), flipped(30), flipped(content.len() - 9)] {
            let lost = damage.is_none();
            match damage {
                Some(bytes) => bed.place.files().insert(path.clone(), bytes),
                None => bed.place.files().remove(path),
            };
            let mut stream = match bed.whole.read(LOG, CELL, ReadFrom::Start).await {
                Ok(stream) => stream,
                Err(error) => {
                    assert!(nth == 0 && error.to_string().contains(path), "{error}");
                    bed.place.files().clone_from(&intact);
                    continue;
                }
            };
            let error = loop {
                if let Err(error) = stream.next().await {
                    break error;
                }
            };
            // A missing piece is reported through the next one.
            let named = if lost { &pieces[nth + 1] } else { path };
            assert!(error.to_string().contains(named), "{nth}: {error}");
            assert_eq!(stream.next().await, Err(error));
            bed.place.files().clone_from(&intact);
        }
    }
    assert_eq!(sequences(&everything(&bed.whole).await), Vec::from_iter(0..bed.appended_count));
}

pub async fn archivers_at_the_same_time_write_one_history<L: LogUnderTest>() {
    let of: L = fresh().await;
    let mut bed = ArchiveFixture::over(of.log());
    let archive = Archive::new(Arc::new(bed.place.clone()), "test");
    let other = Archiver::new(of.log(), archive, Clock::system(), Millis::ZERO);
    for _ in 0..6 {
        bed.append().await;
        let (one, two) = tokio::join!(bed.archiver.round(), other.round());
        assert_eq!((one, two), (vec![], vec![]));
    }
    assert_eq!(sequences(&everything(&bed.whole).await), Vec::from_iter(0..bed.appended_count));
}

pub async fn an_archive_of_another_history_takes_nothing<L: LogUnderTest>() {
    let (one, two): (L, L) = (fresh().await, fresh().await);
    let mut bed = ArchiveFixture::over(one.log());
    bed.age().await;
    let pieces = bed.place.pieces();
    let archive = Archive::new(Arc::new(bed.place.clone()), "test");
    let set_back = Archiver::new(two.log(), archive, Clock::system(), Millis::ZERO);
    // As after a restored backup: first shorter than the archive, then as long with other records.
    for count in [3, 300] {
        let log = two.log();
        let tickets: Vec<_> =
            (0..count).map(|n| log.append(LOG, CELL, record(n, "other")).unwrap()).collect();
        for ticket in tickets {
            ticket.await.unwrap();
        }
        let errors = set_back.round().await;
        assert!(errors.len() == 1 && errors[0].to_string().contains("restored backup"), "{errors:?}");
    }
    assert_eq!(bed.place.pieces(), pieces);
}
