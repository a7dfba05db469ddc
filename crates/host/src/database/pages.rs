//! Checks every page of a database. Only this finds a page that is whole, but stale or in the wrong place, and damage that no query has met.

use std::panic::{AssertUnwindSafe, catch_unwind};
use std::path::Path;

use super::{DatabaseError, Schema, open_database};

const CACHE_BYTES: usize = 1 << 20;

/// Checks each page of a closed file against the checksum that its parent has for it. Reads all of the file, and may change it: what
/// redb can repair is an earlier commit, with its marks, and is as good. Blocks.
pub fn check_pages<S: Schema>(path: &Path) -> Result<(), DatabaseError<S>> {
    guarded(|| open_database(path, CACHE_BYTES)?.check_integrity()).map(drop)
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
