//! The files of a store, or their copies in a backup, by shard.

use std::collections::BTreeMap;
use std::hash::{DefaultHasher, Hash as _, Hasher as _};
use std::io;
use std::sync::Arc;

use parking_lot::Mutex;
use trunkline_runtime::command::Failure;
use trunkline_runtime_keys::{FinishedMark, PACK};
use trunkline_runtime_places::{PARTIAL, Visitor};
use trunkline_spill::Spill;

use super::copies::{VERSIONS, versioned_path};
use super::shard::{Selection, Shard};
use crate::failed_at;
use crate::generations::Backup;
use crate::stores::{CHANGE_TOKEN, Store, StoreName, UNFINISHED};

/// The term of a file in the fingerprint of its shard, which is a sum so that order does not matter. Another hash function in a later
/// release only costs one comparison of everything.
pub(super) fn fingerprint_of(path: &str, detail: &str) -> u64 {
    let mut hasher = DefaultHasher::new();
    (path, detail).hash(&mut hasher);
    hasher.finish()
}

#[derive(Default)]
pub(crate) struct Listing {
    /// Each file's path in its store, with its version there, or with the name of its copy.
    files: Spill<Shard, (String, String)>,
    fingerprints: BTreeMap<Shard, u64>,
    /// In a backup: the names of what killed runs left.
    pub partial: Vec<String>,
    /// Whether a restore of the store has begun and not ended.
    pub unfinished: bool,
    /// The files of a store are in its folders. One beside them, such as a note of the operator's, is not its content.
    pub has_content: bool,
}

struct Lister {
    store: StoreName,
    selection: Selection,
    /// The folder in a backup; `None` in the store itself.
    folder: Option<String>,
    listing: Mutex<Listing>,
}

impl Visitor for Lister {
    fn skips(&self, path: &str) -> bool {
        self.selection.skips(self.store, path)
    }

    fn resumes_at(&self, skipped: &str) -> Option<String> {
        self.selection.resumes_at(self.store, skipped)
    }

    fn visit(&self, path: &str, version: &str) -> io::Result<()> {
        let (mut listing, name) =
            (self.listing.lock(), self.folder.as_ref().map(|it| format!("{it}/{path}")));
        if path.ends_with(PARTIAL) {
            listing.partial.extend(name);
            return Ok(());
        }
        listing.unfinished |= path == UNFINISHED;
        listing.has_content |= path.contains('/');
        // The services make these again.
        if [UNFINISHED, CHANGE_TOKEN, PACK].contains(&path) || path.starts_with(FinishedMark::PREFIX) {
            return Ok(());
        }
        let versioned = name.as_deref().and_then(|it| versioned_path(it, self.store.folder()));
        let (path, detail) = (versioned.unwrap_or(path), name.as_deref().unwrap_or(version));
        let shard = Shard::of(self.store, path);
        let sum = listing.fingerprints.entry(shard).or_default();
        *sum = sum.wrapping_add(fingerprint_of(path, detail));
        listing.files.push(shard, &(path.to_owned(), detail.to_owned()))
    }
}

impl Listing {
    pub async fn of_store(store: &Store, selection: &Selection) -> Result<Self, Failure> {
        if store.is_absent() {
            return Ok(Self::default());
        }
        let (selection, listing) = (selection.clone(), Mutex::default());
        let lister = Arc::new(Lister { store: store.name, selection, folder: None, listing });
        store.place.scan("", lister.clone()).await.map_err(failed_at(store.name.setting()))?;
        Ok(std::mem::take(&mut lister.listing.lock()))
    }

    pub async fn of_backup(
        backup: &Backup,
        store: StoreName,
        selection: &Selection,
    ) -> Result<Self, Failure> {
        let mut listing = Self::default();
        for folder in [store.folder().to_owned(), format!("{VERSIONS}/{}", store.folder())] {
            let (selection, own) = (selection.clone(), Mutex::new(listing));
            let lister = Arc::new(Lister { store, selection, folder: Some(folder.clone()), listing: own });
            backup.place.scan(&folder, lister.clone()).await.map_err(failed_at(&backup.name))?;
            listing = std::mem::take(&mut lister.listing.lock());
        }
        Ok(listing)
    }

    pub fn shards(&self) -> impl Iterator<Item = Shard> {
        self.files.keys()
    }

    pub fn fingerprint(&self, shard: Shard) -> u64 {
        self.fingerprints.get(&shard).copied().unwrap_or_default()
    }

    pub fn files(&self, shard: Shard) -> io::Result<Vec<(String, String)>> {
        self.files.get(shard)
    }
}
