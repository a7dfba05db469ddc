//! The files of services' stores: databases that are folded from the logs, and can be built from them again.

mod lazy_download;

use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use redb::{Database, DatabaseError};

pub use self::lazy_download::LazyDownload;
pub(crate) use self::lazy_download::{Source, discard_unfinished};

/// How long a lock is waited for: another process, or this one before, may not have closed the file yet.
const UNLOCKED_WITHIN: Duration = Duration::from_secs(5);

/// Opens or makes the database at `path`, whose cache has so many bytes. A file that is still on its way is read as it comes.
/// Blocks.
///
/// # Errors
/// When its directory cannot be made, or the database refuses.
pub fn open(path: &Path, cache_bytes: usize) -> Result<Database, DatabaseError> {
    if let Some(dir) = path.parent() {
        std::fs::create_dir_all(dir).map_err(redb::StorageError::from)?;
    }
    let began = Instant::now();
    loop {
        let mut builder = Database::builder();
        let builder = builder.set_cache_size(cache_bytes);
        let opened = match lazy_download::at(path) {
            Some(coming) => builder.create_with_backend(coming.backend()?),
            None => builder.create(path),
        };
        match opened {
            Err(DatabaseError::DatabaseAlreadyOpen) if began.elapsed() < UNLOCKED_WITHIN => {
                std::thread::sleep(Duration::from_millis(20));
            }
            opened => return opened,
        }
    }
}

/// Puts a file aside as `<path>.quarantined-<n>`. Does nothing when there is none.
///
/// # Errors
/// When the file cannot be renamed.
pub fn quarantine(path: &Path) -> std::io::Result<()> {
    let aside = (1_u32..).map(|n| {
        let mut name = path.as_os_str().to_owned();
        name.push(format!(".quarantined-{n}"));
        PathBuf::from(name)
    });
    let Some(aside) = aside.into_iter().find(|it| !it.exists()) else { return Ok(()) };
    match std::fs::rename(path, aside) {
        Err(error) if error.kind() != std::io::ErrorKind::NotFound => Err(error),
        _ => Ok(()),
    }
}

/// Whether the file at `path` is still on its way, so that no copy of it can be made.
pub fn is_coming(path: &Path) -> bool {
    lazy_download::at(path).is_some()
}
