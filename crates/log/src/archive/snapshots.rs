//! The folder of the archive that holds snapshots of states and copies of stores.

use std::sync::Arc;

use bytes::Bytes;
use trunkline_runtime_places::PlaceError;

use super::{Archive, patiently};

/// The snapshots of a cluster, in `<place>/<cluster>/snapshots`. Cheap to clone.
#[derive(Clone)]
pub struct Snapshots(pub(super) Archive);

impl Snapshots {
    pub fn archive(&self) -> &Archive {
        &self.0
    }

    pub fn cluster(&self) -> &Arc<str> {
        &self.0.cluster
    }

    pub async fn get(&self, name: &str) -> Result<Bytes, PlaceError> {
        let path = self.path(name);
        patiently(|| self.0.place.get(&path)).await
    }

    pub async fn put(&self, name: &str, content: Bytes) -> Result<(), PlaceError> {
        self.0.place.replace(&self.path(name), content).await
    }

    /// The names of all files.
    pub async fn names(&self) -> Result<Vec<String>, PlaceError> {
        Ok(self.0.place.walk(&format!("{}/snapshots", self.0.root())).await?.into_keys().collect())
    }

    /// Deletes the files in a folder.
    pub async fn remove_folder(&self, name: &str) -> Result<(), PlaceError> {
        let folder = self.path(name);
        for file in self.0.place.list(&folder).await? {
            match self.0.place.remove(&format!("{folder}/{file}")).await {
                Ok(()) | Err(PlaceError::Missing) => {}
                Err(error) => return Err(error),
            }
        }
        Ok(())
    }

    pub(super) fn path(&self, name: &str) -> String {
        format!("{}/snapshots/{name}", self.0.root())
    }
}
