//! The id of this replica for Raft: created once and kept with its data, never an ordinal number.
//!
//! A new replica writes its id last. If the id can be read, the directories and the log beside it were durable before.
//! An id without a log, or a log without an id, means that data was lost.

use std::path::{Path, PathBuf};

use super::disk::Disk;
use super::{RaftStoreError, io_error};

/// An id as stored on disk.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Identity {
    /// With its checksum.
    Checked(u64),
    /// The format of older versions, which wrote the id before creating the log, so it does not prove that a log existed.
    Bare(u64),
}

fn path(dir: &Path) -> PathBuf {
    dir.join("node_id")
}

fn line(id: u64) -> String {
    let digits = id.to_string();
    format!("node {digits} crc32c {:08x}\n", crc32c::crc32c(digits.as_bytes()))
}

/// The id kept in `dir`; `None` when there is none yet.
///
/// # Errors
/// When the file cannot be read or holds no valid id. The replica must not run under a different id.
pub fn read(disk: &dyn Disk, dir: &Path) -> Result<Option<Identity>, RaftStoreError> {
    let path = path(dir);
    if !disk.exists(&path).map_err(io_error("look for", &path))? {
        return Ok(None);
    }
    let bytes = disk.read(&path).map_err(io_error("read", &path))?;
    let found = || {
        let text = str::from_utf8(&bytes).ok()?;
        // On the wire, zero means no node.
        let id_of = |digits: &str| digits.parse().ok().filter(|id| *id != 0);
        if let Some(id) = id_of(text.trim()) {
            return Some(Identity::Bare(id));
        }
        let id = id_of(text.split(' ').nth(1)?)?;
        (line(id) == text).then_some(Identity::Checked(id))
    };
    found().map(Some).ok_or_else(|| RaftStoreError::NotANodeId { path })
}

pub fn write(disk: &dyn Disk, dir: &Path, id: u64) -> Result<(), RaftStoreError> {
    let path = path(dir);
    let partial = dir.join("node_id.partial");
    let mut file = disk.create(&partial).map_err(io_error("make", &partial))?;
    file.write_at(line(id).as_bytes(), 0).map_err(io_error("write", &partial))?;
    file.sync().map_err(io_error("sync", &partial))?;
    disk.rename(&partial, &path).map_err(io_error("rename", &partial))?;
    disk.sync_dir(dir).map_err(io_error("sync", dir))
}
