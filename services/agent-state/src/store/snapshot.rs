//! Snapshots: plain files with a checksum, either complete or absent.
//!
//! ```text
//! snapshots/<index, 20 digits>.snapshot   magic · CRC32C of the rest · meta (JSON) · the state's rows
//! ```
//! Between replicas the rows travel in chunks, and their checksum in the id of the snapshot.

use std::io;
use std::path::{Path, PathBuf};

use trunkline_agent_state_rules::State;

use super::codec::{self, Wire};
use super::disk::Disk;
use super::{RaftStoreError, io_error, rows};
use crate::store::raft_types::{LogId, SnapshotMeta, to_json};

const MAGIC: &[u8; 8] = b"TKSNAP\x01\n";
/// How often to list the directory again after a file vanished; each time, another writer has finished a snapshot meanwhile.
const LOOKS_MAX: u32 = 100;

pub fn encode_state(state: &State) -> Vec<u8> {
    let rows: Vec<(Bytes, Bytes)> =
        rows::rows(state).into_iter().map(|(key, value)| (Bytes(key), Bytes(value))).collect();
    codec::encode(&rows)
}

pub fn decode_state(bytes: &[u8]) -> Result<State, codec::CodecError> {
    let rows: Vec<(Bytes, Bytes)> = codec::decode(bytes)?;
    rows::state(rows.into_iter().map(|(key, value)| (key.0, value.0)))
}

struct Bytes(Vec<u8>);

impl Wire for Bytes {
    fn put(&self, out: &mut Vec<u8>) {
        codec::put_bytes(&self.0, out);
    }
    fn get(input: &mut codec::Input<'_>) -> Result<Self, codec::CodecError> {
        codec::get_bytes(&mut input.bytes).map(|bytes| Self(bytes.to_vec()))
    }
}

/// A snapshot's id among replicas: its last log id and the checksum of the state's bytes.
///
/// The id goes over the wire with the bytes, so that what arrives is compared with what was sent.
pub fn id(last_log_id: Option<LogId>, state: &[u8]) -> String {
    let (term, node_id, index) =
        last_log_id.map_or((0, 0, 0), |it| (it.leader_id.term, it.leader_id.node_id, it.index));
    format!("{term}-{node_id}-{index}-{:08x}", crc32c::crc32c(state))
}

/// Whether the bytes match the checksum in the metadata. Ids from older versions have no checksum and are accepted.
pub fn fits(meta: &SnapshotMeta, state: &[u8]) -> bool {
    meta.snapshot_id.split('-').count() < 4 || meta.snapshot_id == id(meta.last_log_id, state)
}

/// Writes a snapshot, durable when this returns, and removes older ones.
pub fn write(disk: &dyn Disk, dir: &Path, meta: &SnapshotMeta, state: &[u8]) -> Result<(), RaftStoreError> {
    let index = meta.last_log_id.map_or(0, |log_id| log_id.index);
    let mut head = Vec::with_capacity(1024);
    codec::put_bytes(&to_json(meta), &mut head);
    let crc = crc32c::crc32c_append(crc32c::crc32c(&head), state).to_le_bytes();
    let path = dir.join(format!("{index:020}.snapshot"));
    let partial = path.with_extension("partial");
    let mut file = disk.create(&partial).map_err(io_error("make", &partial))?;
    let mut offset = 0;
    for part in [&MAGIC[..], &crc[..], &head[..], state] {
        file.write_at(part, offset).map_err(io_error("write", &partial))?;
        offset += part.len() as u64;
    }
    file.sync().map_err(io_error("sync", &partial))?;
    disk.rename(&partial, &path).map_err(io_error("rename", &partial))?;
    disk.sync_dir(dir).map_err(io_error("sync", dir))?;
    for other in paths(disk, dir, "snapshot")? {
        if other < path {
            disk.remove(&other).map_err(io_error("remove", &other))?;
        }
    }
    Ok(())
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Check {
    /// Enough for a file that this process has written or decoded before.
    Checksum,
    Decoding,
}

/// The newest snapshot, as metadata and state bytes. A damaged one is quarantined and the previous one is used. One from a newer
/// version stays in place, because its data may exist nowhere else.
///
/// # Errors
/// When the directory cannot be read or a damaged file cannot be moved; [`RaftStoreError::Newer`].
pub fn newest(
    disk: &dyn Disk,
    dir: &Path,
    quarantine: &Path,
    check: Check,
) -> Result<Option<(SnapshotMeta, Vec<u8>)>, RaftStoreError> {
    let mut looks = 0;
    'look: loop {
        looks += 1;
        for path in paths(disk, dir, "snapshot")?.into_iter().rev() {
            let bytes = match disk.read(&path) {
                // A newer snapshot has replaced this one since the directory was listed.
                Err(error) if error.kind() == io::ErrorKind::NotFound && looks < LOOKS_MAX => continue 'look,
                read => read.map_err(io_error("read", &path))?,
            };
            match parse(&bytes, check) {
                Ok(found) => return Ok(Some(found)),
                Err(Some(source)) if source.newer() => return Err(RaftStoreError::Newer { path, source }),
                Err(_) => super::set_aside(disk, &path, quarantine, "snapshot")?,
            }
        }
        return Ok(None);
    }
}

/// The error value for corrupt bytes.
const DAMAGED: Option<codec::CodecError> = None;

/// # Errors
/// `None` when the bytes are corrupt; the codec error when they are intact but cannot be decoded.
fn parse(bytes: &[u8], check: Check) -> Result<(SnapshotMeta, Vec<u8>), Option<codec::CodecError>> {
    let body = bytes.strip_prefix(MAGIC).ok_or(DAMAGED)?;
    let (crc, mut body) = body.split_at_checked(4).ok_or(DAMAGED)?;
    if crc != crc32c::crc32c(body).to_le_bytes() {
        return Err(DAMAGED);
    }
    let head = codec::get_bytes(&mut body).map_err(|_| DAMAGED)?;
    let meta = serde_json::from_slice(head).map_err(|_| DAMAGED)?;
    if check == Check::Decoding {
        decode_state(body).map_err(Some)?;
    }
    Ok((meta, body.to_vec()))
}

/// Removes files that a crash left half-written, and syncs the directory: the previous process may have ended between a rename
/// and its sync, and the log must not be purged on the basis of a snapshot that can vanish. Call it before any write: one
/// snapshot may be written while another is read.
pub fn tidy(disk: &dyn Disk, dir: &Path) -> Result<(), RaftStoreError> {
    for path in paths(disk, dir, "partial")? {
        disk.remove(&path).map_err(io_error("remove", &path))?;
    }
    disk.sync_dir(dir).map_err(io_error("sync", dir))
}

/// The files of one kind, in order.
fn paths(disk: &dyn Disk, dir: &Path, kind: &str) -> Result<Vec<PathBuf>, RaftStoreError> {
    let mut paths = disk.list(dir).map_err(io_error("list", dir))?;
    paths.retain(|path| path.extension().is_some_and(|extension| extension == kind));
    Ok(paths)
}
