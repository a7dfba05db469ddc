//! A place as the program uses it: probed before it is written, and behind a breaker.

use std::ops::Range;
use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use bytes::Bytes;

use super::breaker::Breaker;
use super::probe::Probe;
use super::{Place, PlaceError, Visitor};

/// Reads and deletions need no probe, so the files of a refused place can be moved away and erased.
pub(crate) struct GuardedPlace<P> {
    pub place: P,
    pub probe: Probe,
    pub breaker: Breaker,
}

#[async_trait]
impl<P: Place> Place for GuardedPlace<P> {
    async fn list(&self, folder: &str) -> Result<Vec<String>, PlaceError> {
        self.breaker.pass(self.place.list(folder)).await
    }

    async fn list_range(
        &self,
        folder: &str,
        range: Range<String>,
        count_max: usize,
    ) -> Result<Vec<String>, PlaceError> {
        self.breaker.pass(self.place.list_range(folder, range, count_max)).await
    }

    async fn scan(&self, folder: &str, visitor: Arc<dyn Visitor>) -> Result<(), PlaceError> {
        self.breaker.pass(self.place.scan(folder, visitor)).await
    }

    async fn get(&self, path: &str) -> Result<Bytes, PlaceError> {
        self.breaker.pass(self.place.get(path)).await
    }

    async fn put_new(&self, path: &str, content: Bytes) -> Result<bool, PlaceError> {
        self.breaker.pass(self.probe.write(&self.place, self.place.put_new(path, content))).await
    }

    async fn replace(&self, path: &str, content: Bytes) -> Result<(), PlaceError> {
        self.breaker.pass(self.probe.write(&self.place, self.place.replace(path, content))).await
    }

    async fn remove(&self, path: &str) -> Result<(), PlaceError> {
        self.breaker.pass(self.place.remove(path)).await
    }

    async fn remove_partial(&self, folder: &str, age: Duration) -> Result<(), PlaceError> {
        self.breaker.pass(self.place.remove_partial(folder, age)).await
    }

    async fn make_private(&self, folder: &str) -> Result<(), PlaceError> {
        self.breaker.pass(self.place.make_private(folder)).await
    }

    async fn check_writes(&self) -> Result<(), PlaceError> {
        self.breaker.pass(self.probe.check(&self.place)).await
    }
}
