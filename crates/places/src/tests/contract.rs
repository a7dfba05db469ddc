//! The rules of a place. [`check`] runs them all on one kind.

use std::ops::Range;
use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use bytes::Bytes;
use futures::future::join_all;
use parking_lot::Mutex;
use trunkline_buckets::SILENCE_MAX;

use crate::breaker::Breaker;
use crate::guarded::GuardedPlace;
use crate::probe::{KEEPS_DELETED, LISTS_LATE, OVERWRITES, Probe};
use crate::{Deletion, PARTIAL_AGE_MAX, Place, PlaceError, Visitor};

const TEXT: Bytes = Bytes::from_static(b"text");

/// A kind of place, with a way around the product.
pub(super) trait Backend {
    /// The place of that name, which is empty at its first use.
    fn open(&self, name: &str, silence_max: Duration) -> impl Place + use<Self>;

    async fn plant(&self, name: &str, path: &str);

    /// Every file of a place, also foreign and partial ones.
    async fn files(&self, name: &str) -> Vec<String>;

    /// From now on, a read of this file never ends.
    fn hang(&self, name: &str, path: &str);
}

pub(super) async fn check(backend: &impl Backend) {
    one_of_many_writers_gets_a_name(backend).await;
    a_large_file_and_a_long_listing_come_back_whole(backend).await;
    foreign_entries_are_ignored_and_old_partial_files_removed(backend).await;
    a_place_that_would_lose_or_keep_data_takes_no_write_and_can_still_be_emptied(backend).await;
    a_place_that_keeps_deleted_files_serves_where_deletion_is_optional(backend).await;
    a_place_that_takes_no_write_or_deletion_is_reported_until_it_does(backend).await;
    // Last, because a server hangs as a whole.
    a_place_that_hangs_fails_every_request(backend).await;
}

/// It probes again at each check.
pub(super) fn guarded<P: Place>(place: P, deletion: Deletion) -> GuardedPlace<P> {
    GuardedPlace { place, probe: Probe::new(deletion, Duration::ZERO), breaker: Breaker::new(SILENCE_MAX) }
}

async fn one_of_many_writers_gets_a_name(backend: &impl Backend) {
    let place = guarded(backend.open("names", SILENCE_MAX), Deletion::Required);
    assert_eq!(
        (place.list("a/b").await, place.get("a/b/c").await),
        (Ok(Vec::new()), Err(PlaceError::Missing))
    );
    let puts = join_all((0..8).map(|writer| place.put_new("a/b/c", vec![writer].into()))).await;
    let winners: Vec<u8> =
        (0..).zip(puts).filter_map(|(writer, put)| put.unwrap().then_some(writer)).collect();
    assert_eq!(place.get("a/b/c").await.unwrap(), winners);
    place.replace("a/b/c", TEXT).await.unwrap();
    assert_eq!((place.get("a/b/c").await, place.list("a/b").await), (Ok(TEXT), Ok(vec!["c".to_owned()])));
    assert_eq!((place.remove("a/b/c").await, place.remove("a/b/c").await), (Ok(()), Ok(())));
    assert_eq!(backend.files("names").await, [""; 0], "neither a write nor the probe leaves a file");
}

async fn a_large_file_and_a_long_listing_come_back_whole(backend: &impl Backend) {
    let place = guarded(backend.open("sizes", SILENCE_MAX), Deletion::Required);
    for (path, content) in [("large", Bytes::from(b"0123456789".repeat(900_000))), ("empty", Bytes::new())] {
        assert_eq!(place.put_new(path, content.clone()).await, Ok(true));
        assert!(place.get(path).await.unwrap() == content);
    }
    // A page of S3 has 1,000 names.
    for nth in 0..1_010 {
        backend.plant("sizes", &format!("many/{nth:04}")).await;
    }
    assert_eq!(
        (place.list("many").await.unwrap().len(), place.walk("").await.unwrap().len()),
        (1_010, 1_012)
    );
    assert_eq!(
        place.list_range("many", "0005".to_owned().."1008".to_owned(), usize::MAX).await.unwrap().len(),
        1_003
    );
    let ends = Arc::<Ends>::default();
    place.scan("many", ends.clone()).await.unwrap();
    ends.0.lock().sort();
    assert_eq!(*ends.0.lock(), ["0000", "1008", "1009"]);
}

/// Skips more than a page.
#[derive(Default)]
struct Ends(Mutex<Vec<String>>);

impl Visitor for Ends {
    fn skips(&self, path: &str) -> bool {
        ("0001".."1008").contains(&path)
    }

    fn resumes_at(&self, _: &str) -> Option<String> {
        Some("1007z".to_owned())
    }

    fn visit(&self, path: &str, _: &str) -> std::io::Result<()> {
        self.0.lock().push(path.to_owned());
        Ok(())
    }
}

async fn foreign_entries_are_ignored_and_old_partial_files_removed(backend: &impl Backend) {
    let place = guarded(backend.open("volume", SILENCE_MAX), Deletion::Required);
    let kept = [".snapshot/hourly/a/key", "a/.nfs0001", "a/@eaDir/key", "a/key", "lost+found/1.partial"];
    for path in kept.into_iter().chain(["probe.1.partial"]) {
        backend.plant("volume", path).await;
    }
    assert!(place.walk("").await.unwrap().into_keys().eq(["a/key"]));
    assert_eq!(place.list("a").await.unwrap(), ["key"]);
    place.remove_partial("", PARTIAL_AGE_MAX).await.unwrap();
    place.remove_partial("a", Duration::ZERO).await.unwrap();
    assert_eq!(
        backend.files("volume").await.len(),
        kept.len() + 1,
        "it may be the probe of a running process"
    );
    place.remove_partial("", Duration::ZERO).await.unwrap();
    assert_eq!(backend.files("volume").await, kept);
}

async fn a_place_that_would_lose_or_keep_data_takes_no_write_and_can_still_be_emptied(
    backend: &impl Backend,
) {
    for (fault, refusal) in [
        (Fault::Overwrites, OVERWRITES),
        (Fault::ListsLate, LISTS_LATE),
        (Fault::KeepsVersions, KEEPS_DELETED),
    ] {
        let name = format!("{fault:?}");
        let (place, _) = faulty(backend, &name, fault, Deletion::Required);
        backend.plant(&name, "key").await;
        let before = place.get("key").await.unwrap();
        assert_eq!(place.put_new("key", TEXT).await, Err(refusal.clone()));
        assert_eq!(place.replace("key", TEXT).await, Err(refusal.clone()));
        assert_eq!((place.check_writes().await, place.get("key").await), (Err(refusal), Ok(before)));
        place.remove("key").await.unwrap();
        assert_eq!(backend.files(&name).await, [""; 0]);
    }
    let (place, fault) = faulty(backend, "later", Fault::None, Deletion::Required);
    assert_eq!(place.put_new("first", TEXT).await, Ok(true));
    *fault.lock() = Fault::KeepsVersions;
    assert_eq!(
        (place.check_writes().await, place.replace("first", TEXT).await),
        (Err(KEEPS_DELETED), Err(KEEPS_DELETED))
    );
    *fault.lock() = Fault::None;
    assert_eq!(place.put_new("second", TEXT).await, Ok(true));
}

async fn a_place_that_keeps_deleted_files_serves_where_deletion_is_optional(backend: &impl Backend) {
    for fault in [Fault::KeepsVersions, Fault::DeniesDeletion] {
        let name = format!("optional{fault:?}");
        let (place, _) = faulty(backend, &name, fault, Deletion::Optional);
        assert_eq!(place.put_new("piece", TEXT).await, Ok(true));
        assert_eq!((place.check_writes().await, place.check_writes().await), (Ok(()), Ok(())));
        assert_eq!(backend.files(&name).await.len(), 2, "the probes share one file");
    }
}

async fn a_place_that_takes_no_write_or_deletion_is_reported_until_it_does(backend: &impl Backend) {
    let (place, fault) = faulty(backend, "rights", Fault::DeniesDeletion, Deletion::Required);
    assert_eq!(place.put_new("first", TEXT).await, Ok(true));
    assert_eq!(place.check_writes().await, Err(denied("delete")));
    *fault.lock() = Fault::ReadOnly;
    assert_eq!(place.put_new("second", TEXT).await, Err(denied("write")));
    assert_eq!((place.check_writes().await, place.get("first").await), (Err(denied("write")), Ok(TEXT)));
    *fault.lock() = Fault::None;
    assert_eq!(place.check_writes().await, Ok(()));
}

async fn a_place_that_hangs_fails_every_request(backend: &impl Backend) {
    let silence_max = Duration::from_millis(100);
    let place = GuardedPlace {
        breaker: Breaker::new(silence_max),
        ..guarded(backend.open("hung", silence_max), Deletion::Required)
    };
    backend.hang("hung", "file");
    assert!(
        join_all((0..100).map(|_| place.get("file")))
            .await
            .iter()
            .all(|it| matches!(it, Err(PlaceError::Silent | PlaceError::Failed { .. })))
    );
}

/// What some storage services and settings do.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Fault {
    None,
    Overwrites,
    ListsLate,
    KeepsVersions,
    DeniesDeletion,
    ReadOnly,
}

fn faulty(
    backend: &impl Backend,
    name: &str,
    fault: Fault,
    deletion: Deletion,
) -> (impl Place, Arc<Mutex<Fault>>) {
    let fault = Arc::new(Mutex::new(fault));
    (guarded(Faulty(backend.open(name, SILENCE_MAX), fault.clone()), deletion), fault)
}

fn denied(action: &'static str) -> PlaceError {
    PlaceError::Failed { action, reason: "denied".to_owned() }
}

struct Faulty<P>(P, Arc<Mutex<Fault>>);

impl<P> Faulty<P> {
    fn has(&self, fault: Fault) -> bool {
        *self.1.lock() == fault
    }
}

#[async_trait]
impl<P: Place> Place for Faulty<P> {
    async fn list(&self, folder: &str) -> Result<Vec<String>, PlaceError> {
        self.0.list(folder).await
    }

    async fn list_range(
        &self,
        folder: &str,
        range: Range<String>,
        count_max: usize,
    ) -> Result<Vec<String>, PlaceError> {
        self.0.list_range(folder, range, if self.has(Fault::ListsLate) { 0 } else { count_max }).await
    }

    async fn scan(&self, folder: &str, visitor: Arc<dyn Visitor>) -> Result<(), PlaceError> {
        self.0.scan(folder, visitor).await
    }

    async fn get(&self, path: &str) -> Result<Bytes, PlaceError> {
        self.0.get(path).await
    }

    async fn put_new(&self, path: &str, content: Bytes) -> Result<bool, PlaceError> {
        if self.has(Fault::Overwrites) || self.has(Fault::ReadOnly) {
            return self.replace(path, content).await.map(|()| true);
        }
        self.0.put_new(path, content).await
    }

    async fn replace(&self, path: &str, content: Bytes) -> Result<(), PlaceError> {
        if self.has(Fault::ReadOnly) { Err(denied("write")) } else { self.0.replace(path, content).await }
    }

    async fn remove(&self, path: &str) -> Result<(), PlaceError> {
        self.0.remove(path).await
    }

    async fn destroy(&self, path: &str) -> Result<bool, PlaceError> {
        if self.has(Fault::DeniesDeletion) {
            return Err(denied("delete"));
        }
        Ok(self.0.destroy(path).await? && !self.has(Fault::KeepsVersions))
    }
}
