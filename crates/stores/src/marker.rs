//! The object that says whose store a place is.

use bytes::Bytes;
use serde::{Deserialize, Serialize};
use trunkline_model::vocabulary::{Cell, LogName, Timestamp};
use trunkline_runtime_log::SharedLog;
use trunkline_runtime_places::{Place, PlaceError};

use super::{COMPANIES, NamedStore, StoreError, StoreKind};

/// The name of the marker's file.
pub const MARKER: &str = "store.json";

/// The content of [`MARKER`], in JSON. Add fields only with a default.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Marker {
    pub cluster: String,
    pub kind: StoreKind,
    /// Random. A copy of the store has the same id, so a store moves by being copied. A successor's begins with `<Unix ms>-`:
    /// earlier releases pass the id on, and would drop a field.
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

    /// The marker with which an operator accepts the loss of the store that the log names.
    pub fn successor(
        cluster: &str,
        kind: StoreKind,
        lost: Option<&NamedStore>,
        accepted_at: Timestamp,
    ) -> Self {
        let new = Self::new(cluster, kind);
        let replaces = lost.map(|it| it.marker.store_id.clone()).unwrap_or_default();
        Self { store_id: format!("{}-{}", accepted_at.0, new.store_id), replaces, ..new }
    }

    /// When the loss of the store before this one was accepted.
    pub fn loss_accepted_at(&self) -> Option<Timestamp> {
        self.store_id.split_once('-')?.0.parse().ok().map(Timestamp)
    }

    pub fn to_bytes(&self) -> Bytes {
        serde_json::to_vec(self).expect("texts are always JSON").into()
    }

    /// The marker of a place; `None` when it has none.
    ///
    /// # Errors
    /// Also when the marker is that of another cluster or another kind of store.
    pub async fn read(place: &dyn Place, cluster: &str, kind: StoreKind) -> Result<Option<Self>, StoreError> {
        let file = match place.get(&kind.marker_path(cluster)).await {
            Err(PlaceError::Missing) => return Ok(None),
            file => file.map_err(|error| kind.away(error))?,
        };
        let marker: Self =
            serde_json::from_slice(&file).map_err(|_| kind.incomplete(&format!("has a damaged {MARKER}")))?;
        if (marker.cluster.as_str(), marker.kind) == (cluster, kind) {
            return Ok(Some(marker));
        }
        Err(StoreError::Refused(format!(
            "{} holds the {} of cluster {}, and the log is that of {cluster}; name this cluster's own place, or bring the other log back with `trunkline recover --from BACKUP`, into an empty data directory or new topics",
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
/// and needs no master key; `KeyStore::check_fingerprints` also opens the keys. Returns the marker, which only a
/// store that the log does not name may lack.
pub async fn check(
    place: &dyn Place,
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

/// Refuses an archive that has no piece of a log whose beginning is deleted. `whole` is the log with that archive. A log that this
/// process may not read is left to the other processes.
pub async fn check_pieces(whole: &SharedLog) -> Result<(), StoreError> {
    for name in LogName::ALL {
        for cell in (0..whole.cell_count()).map(Cell) {
            if let Ok(Some(first)) = whole.cut(name, cell).await {
                return Err(StoreError::Refused(format!(
                    "the archive is empty, and the log {name}/{cell} begins at position {first}; mount it, or copy the cluster's folder of a backup there, or restore the cluster with `trunkline recover --from BACKUP`"
                )));
            }
        }
    }
    Ok(())
}
