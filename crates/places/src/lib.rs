//! The folders and buckets in which a cluster keeps files outside its log.

mod bucket;
mod folder;
mod settings;

use std::collections::BTreeMap;
use std::ops::Range;

use async_trait::async_trait;
use bytes::Bytes;

pub use self::bucket::Bucket;
pub use self::folder::Folder;
pub use self::settings::{BucketKey, place};

/// A folder or bucket. Paths are relative, with `/` between their parts.
#[async_trait]
pub trait Place: Send + Sync + 'static {
    /// The names of everything in a folder; none when there is no such folder.
    async fn list(&self, folder: &str) -> Result<Vec<String>, PlaceError>;

    /// At most `count_max` of the names in a folder that are within `range`, in no order. For folders too large to list whole.
    async fn list_range(
        &self,
        folder: &str,
        range: Range<String>,
        count_max: usize,
    ) -> Result<Vec<String>, PlaceError> {
        Ok(self.list(folder).await?.into_iter().filter(|it| range.contains(it)).take(count_max).collect())
    }

    /// Every file below a folder, by its path there, with a text that changes when the file does.
    ///
    /// # Errors
    /// When the place cannot be read, or is of a kind that cannot be walked.
    async fn walk(&self, _folder: &str) -> Result<BTreeMap<String, String>, PlaceError> {
        Err(PlaceError::Failed { action: "walk", reason: "it is neither a folder nor a bucket".to_owned() })
    }

    /// A whole file.
    ///
    /// # Errors
    /// [`PlaceError::Missing`], or when the place cannot be read.
    async fn get(&self, path: &str) -> Result<Bytes, PlaceError>;

    /// Creates a file, durably and atomically. Returns `false` and changes nothing when the name exists.
    ///
    /// # Errors
    /// When the write fails. The file may still exist, if only the response was lost.
    async fn put_new(&self, path: &str, content: Bytes) -> Result<bool, PlaceError>;

    /// Writes a file atomically, replacing one of that name. For data that can be made again.
    async fn replace(&self, path: &str, content: Bytes) -> Result<(), PlaceError>;

    /// Deletes a file. Does nothing when there is none.
    async fn remove(&self, path: &str) -> Result<(), PlaceError>;
}

/// Why a request to a [`Place`] failed.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum PlaceError {
    /// There is no such file.
    #[error("it is missing")]
    Missing,
    #[error("could not {action} it: {reason}")]
    Failed {
        action: &'static str,
        /// The error of the system or the storage service.
        reason: String,
    },
}
