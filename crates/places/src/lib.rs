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
use std::io;
use std::ops::Range;
use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use bytes::Bytes;
use parking_lot::Mutex;

pub use self::folder::Folder;
pub use self::probe::Deletion;
pub use self::settings::{BucketKey, folder, place};

/// No write takes as long, so a partial file of this age is that of a killed process.
pub const PARTIAL_AGE_MAX: Duration = Duration::from_secs(600);
/// Ends the name of a file that is being written.
pub const PARTIAL: &str = ".partial";

/// Whether a file system, a file server or a desktop made this entry, as `lost+found`, `.snapshot` or `@eaDir`.
fn is_foreign(name: &str) -> bool {
    name.is_empty()
        || name.starts_with(['.', '#', '$', '@', '~'])
        || ["lost+found", "System Volume Information"].contains(&name)
}

/// Whether the text of an error says that a disk or a quota is full.
pub fn says_full(error: &str) -> bool {
    let system =
        [rustix::io::Errno::NOSPC, rustix::io::Errno::DQUOT].map(|it| io::Error::from(it).to_string());
    system
        .iter()
        .map(String::as_str)
        .chain(["StorageFull", "QuotaExceeded", " is full"])
        .any(|it| error.contains(it))
}

/// Gets the files of [`Place::scan`], by their paths below its folder.
pub trait Visitor: Send + Sync + 'static {
    /// Whether to leave out a file, or a folder, whose path then ends with `/`. That saves its requests.
    fn skips(&self, _path: &str) -> bool {
        false
    }

    /// A path that sorts after a skipped one, and before the next that is wanted. A bucket goes on there.
    fn resumes_at(&self, _skipped: &str) -> Option<String> {
        None
    }

    /// `version` changes when the file does, and begins with its size in bytes and a space.
    fn visit(&self, path: &str, version: &str) -> io::Result<()>;
}

#[derive(Default)]
struct CompleteFiles(Mutex<BTreeMap<String, String>>);

impl Visitor for CompleteFiles {
    fn visit(&self, path: &str, version: &str) -> io::Result<()> {
        if !path.ends_with(PARTIAL) {
            self.0.lock().insert(path.to_owned(), version.to_owned());
        }
        Ok(())
    }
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

    /// Visits the files below a folder in no order, also partial ones, without holding their list in memory.
    ///
    /// # Errors
    /// When the place cannot be read, or is of a kind that cannot be scanned.
    async fn scan(&self, _folder: &str, _visitor: Arc<dyn Visitor>) -> Result<(), PlaceError> {
        Err(PlaceError::Failed { action: "walk", reason: "it is neither a folder nor a bucket".to_owned() })
    }

    /// Every complete file below a folder, by its path there, with its version.
    async fn walk(&self, folder: &str) -> Result<BTreeMap<String, String>, PlaceError> {
        let files = Arc::<CompleteFiles>::default();
        self.scan(folder, files.clone()).await?;
        Ok(std::mem::take(&mut files.0.lock()))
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
