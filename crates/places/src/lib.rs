//! The folders and buckets in which a cluster keeps files outside its log (ADR 0070).
//!
//! [`place`] and [`folder`] open one, and are the only way to it:
//!
//! | file | what |
//! |---|---|
//! | `guarded.rs` | sends each request through the next two |
//! | `probe.rs` | tries what the place does with a file, before any real one is written |
//! | `breaker.rs` | fails requests at once while the place is silent |
//! | `folder.rs`, `threads.rs` | a folder, and the bounded threads that work on it |
//! | `bucket.rs` | a bucket |
//! | `tests/contract.rs` | the rules that both pass |

mod breaker;
mod bucket;
mod folder;
mod guarded;
mod probe;
mod settings;
#[cfg(test)]
mod tests;
mod threads;

use std::collections::BTreeMap;
use std::ops::Range;
use std::time::Duration;

use async_trait::async_trait;
use bytes::Bytes;

pub use self::folder::Folder;
pub use self::probe::Deletion;
pub use self::settings::{BucketKey, folder, place};

/// No write takes as long, so a partial file of this age is that of a killed process.
pub const PARTIAL_AGE_MAX: Duration = Duration::from_secs(600);
/// Ends the name of a file that is being written.
const PARTIAL: &str = ".partial";

/// Whether a file system, a file server or a desktop made this entry, as `lost+found`, `.snapshot` or `@eaDir`.
fn is_foreign(name: &str) -> bool {
    name.is_empty()
        || name.starts_with(['.', '#', '$', '@', '~'])
        || ["lost+found", "System Volume Information"].contains(&name)
}

/// A folder or bucket. Paths are relative, with `/` between their parts.
#[async_trait]
pub trait Place: Send + Sync + 'static {
    /// The names in a folder, with partial files and without foreign entries; none when there is no such folder.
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

    /// Every complete file below a folder, by its path there, with a text that changes when the file does.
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

    /// Deletes a file, and returns whether its content is gone.
    async fn destroy(&self, path: &str) -> Result<bool, PlaceError> {
        self.remove(path).await?;
        match self.get(path).await {
            Err(PlaceError::Missing) => Ok(true),
            found => found.map(|_| false),
        }
    }

    /// Deletes what interrupted writes left below a folder at least `age` ago.
    async fn remove_partial(&self, _folder: &str, _age: Duration) -> Result<(), PlaceError> {
        Ok(())
    }

    /// Closes a folder of secrets to other users, with the files that it has. Call it before they are written, and afterwards.
    async fn make_private(&self, _folder: &str) -> Result<(), PlaceError> {
        Ok(())
    }

    /// Whether files can be written there now, and deleted if that is required. Makes requests only when a probe is due.
    async fn check_writes(&self) -> Result<(), PlaceError> {
        Ok(())
    }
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
    /// Asking again at once does not help.
    #[error("it does not answer")]
    Silent,
    /// It would lose or keep data wrongly, so nothing is written there. The sentence names the remedy.
    #[error("{0}")]
    Refused(&'static str),
}
