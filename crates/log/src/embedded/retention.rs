//! Deletes old segments. The file `BEGIN` then says where the partition begins, so that a missing segment is still damage.
//!
//! The file is durable before the first segment is deleted. Segments left over by a crash are deleted at the next open.

use std::fs;
use std::io;
use std::path::Path;

use super::segment::{self, Damage, SurveyError};

const FILE: &str = "BEGIN";
/// The version of the file's format.
const VERSION: &str = "1";

/// The position of the first record that the partition must contain.
pub fn begin(dir: &Path) -> Result<u64, SurveyError> {
    let text = match fs::read_to_string(dir.join(FILE)) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(0),
        other => other?,
    };
    let value = |name: &str| text.lines().find_map(|line| line.strip_prefix(name)?.strip_prefix(": "));
    let damaged = |reason: &str| Damage { file: FILE.to_owned(), offset: 0, reason: reason.to_owned() };
    match (value("version"), value("first").and_then(|first| first.parse().ok())) {
        (Some(VERSION), Some(first)) => Ok(first),
        (Some(VERSION) | None, _) => {
            Err(SurveyError::Damaged(damaged("it does not say where the log begins")))
        }
        (Some(_), _) => Err(SurveyError::Damaged(damaged("a later release wrote it"))),
    }
}

/// From now on the partition begins with the segment `first`; [`sweep`] deletes the ones before it.
pub fn mark(dir: &Path, first: u64) -> io::Result<()> {
    trunkline_runtime::files::write_atomically(
        &dir.join(FILE),
        format!("version: {VERSION}\nfirst: {first}\n"),
    )
}

/// Deletes the segments before `first`.
pub fn sweep(dir: &Path, first: u64) -> io::Result<()> {
    let bases = segment::bases(dir).map_err(|error| match error {
        SurveyError::Io(error) => error,
        SurveyError::Damaged(damage) => io::Error::other(damage.reason),
    })?;
    for base in bases {
        if base < first {
            fs::remove_file(segment::path(dir, base))?;
        }
    }
    Ok(())
}
