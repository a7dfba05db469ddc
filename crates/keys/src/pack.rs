//! The erasure records in one object, so that a start needs no request for each. The single records stay the truth.

use std::collections::BTreeSet;

use futures::{StreamExt as _, TryStreamExt as _};
use trunkline_model::stores::ERASURES;
use trunkline_runtime_log::archive::checksum;
use trunkline_runtime_places::{Place, PlaceError};

use super::{Erasure, KeyStore, KeyStoreError};

/// The object's name in the key store.
pub const PACK: &str = "erasures.json";
/// So many single records cost about as much as the pack.
const UNPACKED_COUNT_MAX: usize = 64;
/// Records that are read at the same time.
const READ_COUNT_MAX: usize = 16;

#[derive(serde::Serialize, serde::Deserialize)]
struct Pack<T> {
    erasures: Vec<T>,
}

/// Takes the records that the pack has out of `names`. A pack that is missing or damaged has none.
pub(super) async fn take_packed(place: &dyn Place, path: &str, names: &mut BTreeSet<String>) -> Vec<Erasure> {
    if names.len() <= UNPACKED_COUNT_MAX {
        return Vec::new();
    }
    let Ok(file) = place.get(path).await else { return Vec::new() };
    // It may take a moment, and this thread may also renew leases.
    let parse = move || serde_json::from_slice::<Pack<Erasure>>(&checksum::strip(file).ok()?).ok();
    let pack = tokio::task::spawn_blocking(parse).await.ok().flatten();
    pack.into_iter().flat_map(|it| it.erasures).filter(|it| names.remove(&it.erasure_id)).collect()
}

/// For a command: the records with these names of a key store below `root`, or of a copy. A damaged one gives its name as the error.
pub async fn read_records(
    place: &dyn Place,
    root: &str,
    mut names: BTreeSet<String>,
) -> Result<Vec<Result<Erasure, String>>, PlaceError> {
    let packed = take_packed(place, &format!("{root}{PACK}"), &mut names).await;
    let read = |name: String| async move {
        let file = place.get(&format!("{root}{ERASURES}/{name}")).await?;
        Ok::<_, PlaceError>(Erasure::from_record(&name, file).ok_or(name))
    };
    let singles: Vec<_> =
        futures::stream::iter(names).map(read).buffer_unordered(READ_COUNT_MAX).try_collect().await?;
    Ok(packed.into_iter().map(Ok).chain(singles).collect())
}

impl super::Inner {
    /// Skips a damaged record: its keys are destroyed already, and it must not hide the others.
    pub(super) async fn read_erasures(&self) -> Result<(), KeyStoreError> {
        let mut names: BTreeSet<String> = self.objects.list_large(ERASURES).await?.into_iter().collect();
        // Several tasks ask at a start.
        let _reading = self.reading_erasures.lock().await;
        self.erasures.write().keep_unread(&mut names);
        let packed = Box::pin(take_packed(&*self.objects.place, PACK, &mut names)).await;
        self.erasures.write().packed_count += packed.len();
        for erasure in packed {
            self.index(erasure);
            tokio::task::coop::consume_budget().await;
        }
        let read =
            |name: String| async move { (self.objects.get(&format!("{ERASURES}/{name}")).await, name) };
        let mut files = futures::stream::iter(names).map(read).buffer_unordered(READ_COUNT_MAX);
        while let Some((file, name)) = files.next().await {
            let Some(file) = file? else { continue };
            if let Some(erasure) = Erasure::from_record(&name, file) {
                self.index(erasure);
            } else if self.erasures.write().damaged.insert(name.clone()) {
                tracing::error!(erasure_id = name, "an erasure record is damaged, and is skipped");
            }
        }
        Ok(())
    }
}

impl KeyStore {
    /// Writes the pack again, if many of the known erasures came after the one that this process knows.
    pub async fn pack_erasures(&self) -> Result<(), KeyStoreError> {
        let (inner, erasures) = (self.inner()?, self.erasures());
        let count = erasures.len();
        if count <= inner.erasures.read().packed_count + UNPACKED_COUNT_MAX {
            return Ok(());
        }
        let encode = move || {
            let pack = Pack { erasures: erasures.iter().map(|it| &**it).collect() };
            checksum::add(serde_json::to_vec(&pack).expect("an erasure has only text and numbers"))
        };
        let unavailable = |reason: String| KeyStoreError::Unavailable(format!("{PACK}: {reason}"));
        let file = tokio::task::spawn_blocking(encode).await.map_err(|it| unavailable(it.to_string()))?;
        inner.objects.place.replace(PACK, file).await.map_err(|it| unavailable(it.to_string()))?;
        inner.erasures.write().packed_count = count;
        Ok(())
    }
}
