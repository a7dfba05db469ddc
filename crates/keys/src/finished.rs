//! How far a service has done its part of the erasures, so that a start does not repeat them all.
//!
//! The mark lies in the store that the service cleans, so an older copy of that store has an older mark. It holds for one history: a
//! recovery may bring back what was erased.

use std::path::Path;
use std::sync::Arc;

use bytes::Bytes;
use serde::{Deserialize, Serialize};
use trunkline_model::vocabulary::{Millis, Timestamp};
use trunkline_runtime_log::archive::checksum;
use trunkline_runtime_places::{Deletion, Place, PlaceError, folder};

use super::{Erasure, Inner};

/// Work that was under way at an erasure may still store something. So a start repeats those of the last day, up to this many.
const RECENT: Millis = Millis::DAY;
const RECENT_COUNT_MAX: usize = 100;

/// Where a service keeps its mark.
pub struct FinishedMark {
    name: String,
    store: Arc<dyn Place>,
    /// The data directory of a process that shares the store with others.
    own: Option<Arc<dyn Place>>,
}

/// The file of a mark. Add fields only with a default.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct Finished {
    pub last_recovery: String,
    /// The id of the last finished erasure.
    pub through: String,
    /// How many erasures there were up to it. Another count means that an earlier one was recorded late.
    pub count: usize,
}

impl FinishedMark {
    /// How the files of marks begin. They lie at the root of a store, and belong in no backup.
    pub const PREFIX: &str = "erasures-finished.";

    pub fn new(store: Arc<dyn Place>, service: &str) -> Self {
        Self { name: format!("{}{service}", Self::PREFIX), store, own: None }
    }

    /// For what a process keeps on its own disk.
    pub fn in_folder(dir: &Path, service: &str) -> Self {
        Self::new(folder(dir, Deletion::Optional), service)
    }

    /// For a process whose own disk may bring back what others have finished erasing: it was down, or the disk is an older copy. It goes
    /// by the earlier of the two marks. A new disk takes that of the store.
    #[must_use]
    pub fn and_own(self, dir: &Path) -> Self {
        Self { own: Some(folder(dir, Deletion::Optional)), ..self }
    }

    /// The default when nothing is known to be finished; `None` when this process can keep no mark.
    pub(super) async fn read(&self, inner: &Inner) -> Option<Finished> {
        let last_recovery = match &inner.objects.checked {
            Some(store) => store.last_recovery().await?,
            None => String::new(),
        };
        let nothing = Finished { last_recovery, ..Finished::default() };
        let stored = self.store.get(&self.name).await;
        // Without a mark, the start does not wait for the records.
        let known = stored.is_ok() && inner.read_erasures().await.is_ok();
        let valid = |file: Result<Bytes, PlaceError>| {
            let mark: Finished = serde_json::from_slice(&checksum::strip(file.ok()?).ok()?).ok()?;
            let count = inner.erasures.read().by_id.keys().take_while(|it| **it <= mark.through).count();
            (known && mark.last_recovery == nothing.last_recovery && mark.count == count).then_some(mark)
        };
        let stored = valid(stored).unwrap_or_else(|| nothing.clone());
        let Some(own) = &self.own else { return Some(stored) };
        match own.get(&self.name).await {
            Err(PlaceError::Missing) => {
                own.replace(&self.name, stored.to_bytes()).await.ok().map(|()| stored)
            }
            file => {
                Some(std::cmp::min_by_key(stored, valid(file).unwrap_or_else(|| nothing.clone()), |it| {
                    it.count
                }))
            }
        }
    }

    /// Whether a restore or an operator has deleted the store's mark, to have every erasure repeated.
    pub(super) async fn is_deleted(&self) -> bool {
        self.store.get(&self.name).await == Err(PlaceError::Missing)
    }

    pub(super) async fn write(&self, finished: &Finished) -> Result<(), PlaceError> {
        for place in self.own.iter().chain([&self.store]) {
            place.replace(&self.name, finished.to_bytes()).await?;
        }
        Ok(())
    }
}

impl Finished {
    fn to_bytes(&self) -> Bytes {
        checksum::add(serde_json::to_vec(self).expect("texts and whole numbers are always JSON"))
    }

    /// The next mark, if there is one, of a service that has finished all these erasures, newest first.
    pub(super) fn after<'a>(
        &self,
        erasures: impl ExactSizeIterator<Item = &'a Arc<Erasure>>,
        now: Timestamp,
    ) -> Option<Self> {
        let len = erasures.len();
        let settled = |(nth, it): &(usize, &Arc<Erasure>)| {
            *nth >= RECENT_COUNT_MAX || Timestamp(it.erased_at_ms) + RECENT <= now
        };
        let (nth, last) = erasures.enumerate().find(settled).filter(|(nth, _)| len - nth > self.count)?;
        Some(Self { through: last.erasure_id.clone(), count: len - nth, ..self.clone() })
    }
}
