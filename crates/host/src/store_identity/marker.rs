//! The object that says whose store a place is.

use bytes::Bytes;
use serde::{Deserialize, Serialize};
use trunkline_runtime_log::archive::{ArchiveStore, PlaceError};

use super::{COMPANIES, NamedStore, StoreError, StoreKind};

/// The path of the marker in a store.
pub const MARKER: &str = "store.json";

/// The content of [`MARKER`], in JSON. Add fields only with a default.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Marker {
    pub cluster: String,
    pub kind: StoreKind,
    /// Random. A copy of the store has the same id, so a store moves by being copied.
    pub store_id: String,
    /// The id of the store whose loss an operator accepted; empty for the first store.
    #[serde(default)]
    pub replaces: String,
}

impl Marker {
    /// The marker of a new store.
    pub fn new(cluster: &str, kind: StoreKind) -> Self {
        let mut id = [0; 16];
        getrandom::fill(&mut id).expect("the operating system has a source of randomness");
        Self { cluster: cluster.to_owned(), kind, store_id: hex::encode(id), replaces: String::new() }
    }

    pub fn to_bytes(&self) -> Bytes {
        serde_json::to_vec(self).expect("texts are always JSON").into()
    }

    /// The marker of a place; `None` when it has none.
    ///
    /// # Errors
    /// Also when the marker is that of another cluster or another kind of store.
    pub async fn read(
        place: &dyn ArchiveStore,
        cluster: &str,
        kind: StoreKind,
    ) -> Result<Option<Self>, StoreError> {
        let file = match place.get(MARKER).await {
            Err(PlaceError::Missing) => return Ok(None),
            file => file.map_err(|error| kind.away(error))?,
        };
        let marker: Self =
            serde_json::from_slice(&file).map_err(|_| kind.incomplete(&format!("has a damaged {MARKER}")))?;
        if (marker.cluster.as_str(), marker.kind) == (cluster, kind) {
            return Ok(Some(marker));
        }
        Err(StoreError::Refused(format!(
            "{} holds the {} of cluster {}, and the log is that of {cluster}; name this cluster's own place, or bring the other log back with `trunkline recover --from BACKUP`",
            kind.title(),
            marker.kind.name(),
            marker.cluster
        )))
    }
}

/// Compares the marker of a place with the store that the log names.
pub(super) fn compare(found: Option<&Marker>, named: &Marker) -> Result<(), StoreError> {
    match found {
        Some(it) if it.store_id == named.store_id || it.replaces == named.store_id => Ok(()),
        Some(it) => Err(named
            .kind
            .incomplete(&format!("has the id {}, and the log names {}", it.store_id, named.store_id))),
        None => Err(named.kind.incomplete(&format!("is empty, or has lost its {MARKER}"))),
    }
}

/// Checks that `place` is the store that the log names, and that a key store has every company key that the log names. Writes nothing
/// and needs no master key; [`crate::key_store::KeyStore::check_fingerprints`] also opens the keys. Returns the marker, which only a
/// store that the log does not name may lack.
pub async fn check(
    place: &dyn ArchiveStore,
    cluster: &str,
    kind: StoreKind,
    named: Option<&NamedStore>,
) -> Result<Option<Marker>, StoreError> {
    let found = Marker::read(place, cluster, kind).await?;
    let Some(named) = named else { return Ok(found) };
    compare(found.as_ref(), &named.marker)?;
    if kind == StoreKind::Keys && found.as_ref().is_some_and(|it| it.store_id == named.marker.store_id) {
        named.check_present(&place.list(COMPANIES).await.map_err(|error| kind.away(error))?)?;
    }
    Ok(found)
}
