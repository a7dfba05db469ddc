//! The rows of the store: the content of the folds as protobuf messages, each with a version and a checksum.
//!
//! If a row cannot be read back exactly, the store is rebuilt from the logs, never repaired.

mod agent;
mod contact;
mod contact_v6;
mod folder;

use prost::Message;
use trunkline_model::vocabulary::{Epoch, IdError, Timestamp};
use trunkline_runtime::event_log::{FenceState, LaneState};

pub use self::agent::{QuarterRow, SheetRow};
pub use self::contact::{ContactRow, party_word};
pub use self::contact_v6::entry_v6;
pub use self::folder::{FolderRow, PlaceRow, RecordRef, StoredContact, Story};

/// The version of every row. A store of another version is built anew.
pub const VERSION: u8 = 7;
/// The oldest version whose rows can still be read, so that a store of it answers until the new one is there. Version 5 has no
/// checksums of columns, and version 6 no segments, results or notes.
pub const VERSION_READ_MIN: u8 = 5;

/// Version and checksum in front of every row, in bytes.
const HEADER_LEN: usize = 5;

/// Why a row cannot be read.
#[derive(Debug, thiserror::Error)]
pub enum RowError {
    /// Written by another version of this program.
    #[error("row of version {0}, this program reads {VERSION}")]
    Version(u8),
    /// Too short, or its checksum is another.
    #[error("row is damaged")]
    Damaged,
    /// Not the message it should be.
    #[error("row is no such message")]
    Message(#[from] prost::DecodeError),
    /// An id in it is none.
    #[error("row holds a bad id")]
    Id(#[from] IdError),
    /// Something else in it is not what it should be.
    #[error("row holds a bad {0}")]
    Field(&'static str),
}

/// A row as stored: version, CRC-32C of the rest, the message.
pub fn seal(message: &impl Message) -> Vec<u8> {
    let body = message.encode_to_vec();
    let mut row = Vec::with_capacity(HEADER_LEN + body.len());
    row.push(VERSION);
    row.extend_from_slice(&crc32c::crc32c(&body).to_le_bytes());
    row.extend_from_slice(&body);
    row
}

/// The message of a stored row.
///
/// # Errors
/// When it is of another version or not what was written.
pub fn unseal<M: Message + Default>(row: &[u8]) -> Result<M, RowError> {
    let (header, body) = row.split_at_checked(HEADER_LEN).ok_or(RowError::Damaged)?;
    let (version, checksum) = header.split_first().ok_or(RowError::Damaged)?;
    if !(VERSION_READ_MIN..=VERSION).contains(version) {
        return Err(RowError::Version(*version));
    }
    if checksum != crc32c::crc32c(body).to_le_bytes() {
        return Err(RowError::Damaged);
    }
    Ok(M::decode(body)?)
}

/// How far one partition was folded, and what the reader knew there.
#[derive(Clone, PartialEq, Message)]
pub struct WatermarkRow {
    /// The last record read.
    #[prost(uint64, tag = "1")]
    pub position: u64,
    /// When the newest fact happened; absent before the first.
    #[prost(int64, optional, tag = "2")]
    pub newest_at: Option<i64>,
    /// Facts folded.
    #[prost(uint64, tag = "3")]
    pub fact_count: u64,
    #[prost(message, repeated, tag = "4")]
    lanes: Vec<LaneRow>,
}

#[derive(Clone, PartialEq, Message)]
struct LaneRow {
    #[prost(string, tag = "1")]
    lane: String,
    #[prost(uint64, tag = "2")]
    epoch: u64,
    #[prost(uint64, tag = "3")]
    sequence: u64,
}

impl WatermarkRow {
    /// A row with the lanes of a reader.
    pub fn new(position: u64, newest_at: Option<Timestamp>, fact_count: u64, fence: &FenceState) -> Self {
        let lanes = fence.lanes().map(|(lane, it)| LaneRow {
            lane: lane.to_owned(),
            epoch: it.epoch.0,
            sequence: it.sequence,
        });
        Self { position, newest_at: newest_at.map(|at| at.0), fact_count, lanes: lanes.collect() }
    }

    /// The lanes it holds.
    pub fn fence(&self) -> FenceState {
        FenceState::from_lanes(
            self.lanes
                .iter()
                .map(|it| (it.lane.clone(), LaneState { epoch: Epoch(it.epoch), sequence: it.sequence })),
        )
    }
}
