//! A store as a running process uses it.

use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use bytes::Bytes;
use parking_lot::Mutex;
use trunkline_runtime_log::archive::Archive;
use trunkline_runtime_places::{PARTIAL_AGE_MAX, Place, PlaceError, Visitor};

use super::follower::Follower;
use super::marker::compare;
use super::{COMPANIES, Marker, NamedStore, StoreError, StoreKind, check_pieces};

/// A place whose marker is read before each write, and after each answer that something is missing. A share that is not mounted
/// therefore fails like one that is away, and is used again as soon as it is back.
pub struct CheckedStore {
    place: Arc<dyn Place>,
    pub(super) kind: StoreKind,
    pub(super) log: Arc<Follower>,
    /// The fingerprints of the keys with which this process encrypts the store's files, if the settings hold them.
    fingerprints: Vec<String>,
    /// The first marker that passed.
    seen: Mutex<Option<Marker>>,
    refused: AtomicBool,
    /// Another marker than the first has passed.
    replaced: AtomicBool,
    /// Whether this process writes there. Most only read the archive, and may lack the right to write it.
    written: AtomicBool,
}

impl CheckedStore {
    pub(super) fn new(
        place: Arc<dyn Place>,
        kind: StoreKind,
        log: Arc<Follower>,
        fingerprints: Vec<String>,
    ) -> Self {
        let (seen, refused, replaced) = Default::default();
        let written = AtomicBool::new(kind != StoreKind::Archive);
        Self { place, kind, log, fingerprints, seen, refused, replaced, written }
    }

    /// Probes a store that this process writes. Call it after [`CheckedStore::verify`]: nothing may be written to a foreign one.
    pub(super) async fn probe(&self) -> Result<(), StoreError> {
        if !self.written.load(Ordering::Relaxed) {
            return Ok(());
        }
        self.place.check_writes().await.map_err(|error| self.kind.unwritable(&error))
    }

    /// Deletes what killed processes left of their writes, which no erasure would find. Returns whether it did.
    pub(super) async fn clean(&self) -> bool {
        // The rest of the journal's place is the backup's.
        let marker = self.kind.marker_path(&self.log.cluster);
        let folder = marker.rsplit_once('/').map_or("", |it| it.0);
        self.written.load(Ordering::Relaxed)
            && self.verify().await.is_ok()
            && self.place.remove_partial(folder, PARTIAL_AGE_MAX).await.is_ok()
    }

    /// Compares the place with the log, and marks it if the log names no store yet.
    pub async fn verify(&self) -> Result<Marker, StoreError> {
        let result = self.compare_with_log().await;
        if !matches!(result, Err(StoreError::Away(_))) {
            self.refused.store(result.is_err(), Ordering::Relaxed);
        }
        result
    }

    async fn compare_with_log(&self) -> Result<Marker, StoreError> {
        // Before the read, so that neither is newer than the place's answer.
        let (stores, seen) = (self.log.named(), self.seen.lock().clone());
        let named = stores.as_ref().and_then(|it| it.get(self.kind));
        let found = Marker::read(&*self.place, &self.log.cluster, self.kind).await?;
        if let Some(expected) = named.map(|it| &it.marker).or(seen.as_ref()) {
            compare(found.as_ref(), expected)?;
        }
        let marker = match found {
            Some(marker) => marker,
            None => Box::pin(self.adopt()).await?,
        };
        if let Some(named) = named.filter(|it| it.marker == marker) {
            named.check_key_file(&self.fingerprints)?;
        }
        let replaced = seen.is_some_and(|it| it != marker);
        self.replaced.fetch_or(replaced, Ordering::Relaxed);
        self.log.note(&marker);
        // The services of this process hold keys of the lost store, and would go on encrypting with them.
        if self.kind == StoreKind::Keys && replaced {
            return Err(StoreError::Refused("the key store was replaced; restart this process".to_owned()));
        }
        self.seen.lock().get_or_insert_with(|| marker.clone());
        Ok(marker)
    }

    /// Marks the store of a new cluster, or of an earlier release.
    async fn adopt(&self) -> Result<Marker, StoreError> {
        let (kind, cluster) = (self.kind, self.log.cluster.as_str());
        if kind == StoreKind::Archive {
            // First, because an empty archive may be why the log cannot be read.
            self.check_unnamed_archive().await?;
        }
        let stores = self
            .log
            .caught_up()
            .await
            .ok_or_else(|| kind.away("it is unmarked, and the log is not read yet"))?;
        let named = stores.get(kind);
        let lost_keys = named.is_none()
            && kind == StoreKind::Keys
            && !stores.exported
            && self.place.list(COMPANIES).await.map_err(|error| kind.away(error))?.is_empty()
            && self.log.had_sealed_data().await.map_err(|reason| kind.away(reason))?;
        if named.is_none() && !lost_keys {
            let put =
                self.place.put_new(&kind.marker_path(cluster), Marker::new(cluster, kind).to_bytes()).await;
            put.map_err(|error| kind.unwritable(&error))?;
        }
        // Another process may have been faster.
        let found = Marker::read(&*self.place, cluster, kind).await?;
        if let Some(named) = named {
            compare(found.as_ref(), &named.marker)?;
        }
        found.ok_or_else(|| kind.incomplete("is empty, and the log has encrypted data"))
    }

    /// Judges an archive without its marker. One with a recovery point has had every log.
    async fn check_unnamed_archive(&self) -> Result<(), StoreError> {
        let point = Archive::new(self.place.clone(), &self.log.cluster).recovery_point().await;
        match point.map_err(|error| self.kind.away(error))? {
            Some(_) => Ok(()),
            None => Box::pin(check_pieces(&self.log.log)).await,
        }
    }

    /// The store with the keys that the log names of it; `None` until the log is read.
    pub fn named(&self) -> Option<NamedStore> {
        let (stores, marker) = (self.log.named()?, self.seen.lock().clone()?);
        let named = stores.get(self.kind).filter(|it| it.marker == marker);
        Some(named.cloned().unwrap_or(NamedStore { marker, keys: BTreeMap::new() }))
    }

    /// As [`crate::NamedStores::last_recovery`]; `None` when the log cannot be read soon.
    pub async fn last_recovery(&self) -> Option<String> {
        Some(self.log.caught_up().await?.last_recovery.clone())
    }

    /// Whether the place or the log has shown a successor of the store that this process first used. Makes no request.
    pub fn is_replaced(&self) -> bool {
        let (stores, seen) = (self.log.named(), self.seen.lock().clone());
        let named = stores.as_ref().and_then(|it| it.get(self.kind));
        self.replaced.load(Ordering::Relaxed)
            || named.zip(seen).is_some_and(|(named, seen)| named.marker.replaces == seen.store_id)
    }

    async fn usable(&self) -> Result<(), PlaceError> {
        self.verify().await.map(drop).map_err(unusable)
    }

    /// After an answer that lacks something. Reading an archive needs no marker while none is known, so that a start waits neither
    /// for the directory log, whose beginning may be in the archive, nor for a process that may write there.
    async fn complete(&self) -> Result<(), PlaceError> {
        let unnamed = self.kind == StoreKind::Archive
            && self.seen.lock().is_none()
            && self.log.named().is_none_or(|it| it.get(self.kind).is_none());
        if unnamed { self.check_unnamed_archive().await.map_err(unusable) } else { self.usable().await }
    }

    /// Before a read: what a refused store answers does not count, even if the store is back by the check after it.
    async fn usable_again(&self) -> Result<(), PlaceError> {
        if self.refused.load(Ordering::Relaxed) { self.usable().await } else { Ok(()) }
    }
}

fn unusable(error: StoreError) -> PlaceError {
    PlaceError::Failed { action: "use", reason: error.to_string() }
}

#[async_trait::async_trait]
impl Place for CheckedStore {
    async fn list(&self, folder: &str) -> Result<Vec<String>, PlaceError> {
        self.usable_again().await?;
        let names = self.place.list(folder).await?;
        self.complete().await.map(|()| names)
    }

    async fn list_range(
        &self,
        folder: &str,
        range: Range<String>,
        count_max: usize,
    ) -> Result<Vec<String>, PlaceError> {
        self.usable_again().await?;
        let names = self.place.list_range(folder, range, count_max).await?;
        self.complete().await.map(|()| names)
    }

    async fn scan(&self, folder: &str, visitor: Arc<dyn Visitor>) -> Result<(), PlaceError> {
        self.usable_again().await?;
        self.place.scan(folder, visitor).await?;
        self.complete().await
    }

    async fn get(&self, path: &str) -> Result<Bytes, PlaceError> {
        self.usable_again().await?;
        let found = self.place.get(path).await;
        if found == Err(PlaceError::Missing) {
            self.complete().await?;
        }
        found
    }

    async fn put_new(&self, path: &str, content: Bytes) -> Result<bool, PlaceError> {
        self.written.store(true, Ordering::Relaxed);
        self.usable().await?;
        self.place.put_new(path, content).await
    }

    async fn replace(&self, path: &str, content: Bytes) -> Result<(), PlaceError> {
        self.written.store(true, Ordering::Relaxed);
        self.usable().await?;
        self.place.replace(path, content).await
    }

    async fn remove(&self, path: &str) -> Result<(), PlaceError> {
        self.usable().await?;
        self.place.remove(path).await
    }
}
