//! Checks every page of a database. Only this finds a page that is whole, but stale or in the wrong place, and damage that no query has met.

use std::panic::{AssertUnwindSafe, catch_unwind};
use std::path::{Path, PathBuf};

use parking_lot::Mutex;
use redb::Database;

use super::{DatabaseError, Schema, is_downloading, open_database};

const CACHE_BYTES: usize = 1 << 20;

/// Checks each page of a closed file against the checksum that its parent has for it. Reads all of the file, and may change it: what
/// redb can repair is an earlier commit, with its marks, and is as good. Blocks.
pub fn check_pages<S: Schema>(path: &Path) -> Result<(), DatabaseError<S>> {
    guarded(|| open_database(path, CACHE_BYTES)?.check_integrity()).map(drop)
}

/// Checks a copy of the open file at `path`. Writers wait while it is copied. Blocks.
pub fn check_pages_in_use<S: Schema>(db: &Database, path: &Path) -> Result<(), DatabaseError<S>> {
    /// The copy has one name, so that a killed process leaves at most one.
    static CHECKING: Mutex<()> = Mutex::new(());
    // Each part of a download is checked as it arrives.
    if is_downloading(path) {
        return Ok(());
    }
    let (_checking, copy) = (CHECKING.lock(), check_path(path));
    let copied = guarded(|| db.begin_write())
        .and_then(|_writers| std::fs::copy(path, &copy).map_err(|it| DatabaseError::file(&copy, it)));
    let checked = copied.and_then(|_| check_pages(&copy));
    let _ = std::fs::remove_file(copy);
    checked
}

pub(crate) fn check_path(path: &Path) -> PathBuf {
    path.with_extension("check")
}

/// Redb may panic on a damaged page. A panic of the rules is a bug, and must not be caught with it.
pub(crate) fn guarded<T, E: Into<redb::Error>, S: Schema>(
    work: impl FnOnce() -> Result<T, E>,
) -> Result<T, DatabaseError<S>> {
    match catch_unwind(AssertUnwindSafe(work)) {
        Ok(done) => done.map_err(|error| DatabaseError::database("use", error)),
        Err(_) => Err(DatabaseError::Panicked),
    }
}
