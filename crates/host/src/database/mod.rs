//! A service's database: a redb file that is folded from the logs. It is disposable: one that is lost, damaged or of another
//! version is rebuilt, never repaired. [`crate::database::host`] checkpoints, copies and rebuilds it.

pub mod admin;
mod copies;
mod error;
mod file;
pub mod host;
mod lazy_download;
mod log_ends;
mod pages;
mod summary;

use std::fmt::Debug;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use redb::{Database, TableDefinition, TableError, WriteTransaction};

pub use self::copies::{CopyState, check_copies};
pub(crate) use self::copies::{FileCopies, StoredCopy, UploadedCopy};
pub use self::error::{DatabaseError, RowError};
pub use self::file::{DatabaseFile, RebuildSignal};
pub(crate) use self::lazy_download::LazyDownload;
pub use self::lazy_download::discard_unfinished;
pub(crate) use self::log_ends::{are_logged, log_ends};
pub use self::pages::{check_pages, check_pages_in_use};
pub(crate) use self::pages::{check_path, guarded};

/// Single values by name. Every database has this table.
pub const META: TableDefinition<&str, &[u8]> = TableDefinition::new("meta");
pub const VERSION_KEY: &str = "version";
/// How long to wait for the file lock: the previous process, or a reader in this one, may not have closed the file yet.
const UNLOCKED_WITHIN: Duration = Duration::from_secs(5);
/// Version and checksum in front of every row, in bytes.
const ROW_HEADER_LEN: usize = 5;

/// The tables and the versions of one service's database.
pub trait Schema: Debug + Send + Sync + 'static {
    /// Names the database in messages, as `report store`.
    const NAME: &'static str;
    /// The version of every row that is written.
    const VERSION: u8;
    /// The oldest readable version. Such a database serves queries until its rebuild has caught up.
    const VERSION_READ_MIN: u8;

    fn create_tables(write: &WriteTransaction) -> Result<(), TableError>;

    /// Prepares a database of an older version for queries, each time it is opened.
    fn adapt_outdated(_: &WriteTransaction) -> Result<(), TableError> {
        Ok(())
    }

    /// A row as it is stored: version, CRC-32C of the body, body.
    fn seal(body: &[u8]) -> Vec<u8> {
        Self::seal_with(0, body)
    }

    /// `seed` is the CRC-32C of what the checksum also covers, such as the row's key.
    fn seal_with(seed: u32, body: &[u8]) -> Vec<u8> {
        [&[Self::VERSION][..], &crc32c::crc32c_append(seed, body).to_le_bytes(), body].concat()
    }

    /// The body of a stored row.
    fn unseal(row: &[u8]) -> Result<&[u8], RowError> {
        Self::unseal_with(0, row)
    }

    fn unseal_with(seed: u32, row: &[u8]) -> Result<&[u8], RowError> {
        let (header, body) = row.split_at_checked(ROW_HEADER_LEN).ok_or(RowError::Damaged)?;
        if !(Self::VERSION_READ_MIN..=Self::VERSION).contains(&header[0]) {
            return Err(RowError::Version { found: header[0], current: Self::VERSION });
        }
        if header[1..] != crc32c::crc32c_append(seed, body).to_le_bytes() {
            return Err(RowError::Damaged);
        }
        Ok(body)
    }
}

/// Opens or makes the database at `path`, with a cache of `cache_bytes`. A file that is still being downloaded can be read at once.
/// Blocks.
pub fn open_database(path: &Path, cache_bytes: usize) -> Result<Database, redb::DatabaseError> {
    if let Some(dir) = path.parent() {
        std::fs::create_dir_all(dir).map_err(redb::StorageError::from)?;
    }
    let began = Instant::now();
    loop {
        let mut builder = Database::builder();
        let builder = builder.set_cache_size(cache_bytes);
        let opened = match lazy_download::at(path) {
            Some(download) => builder.create_with_backend(download.backend()?),
            None => builder.create(path),
        };
        match opened {
            Err(redb::DatabaseError::DatabaseAlreadyOpen) if began.elapsed() < UNLOCKED_WITHIN => {
                std::thread::sleep(Duration::from_millis(20));
            }
            opened => return opened,
        }
    }
}

/// Puts a file aside as `<path>.quarantined-<n>`. Does nothing when there is none.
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

pub fn rebuild_path(path: &Path) -> PathBuf {
    path.with_extension("new.redb")
}

/// Whether the file at `path` is still being downloaded, so that no copy of it can be made.
pub(crate) fn is_downloading(path: &Path) -> bool {
    lazy_download::at(path).is_some()
}
