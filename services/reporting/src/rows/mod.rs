//! The rows of the store: the content of the folds as protobuf messages, each with a version and a checksum.
//!
//! If a row cannot be read back exactly, the store is rebuilt from the logs, never repaired.

mod agent;
mod contact;
mod contact_v6;
mod folder;

use prost::Message;
use trunkline_model::vocabulary::{Epoch, Timestamp};
pub use trunkline_runtime_host::store::RowError;
use trunkline_runtime_host::store::Schema;
use trunkline_runtime_log::{FenceState, LaneState};

pub use self::agent::{QuarterRow, SheetRow};
pub use self::contact::{ContactRow, party_word};
pub use self::contact_v6::entry_v6;
pub use self::folder::{FolderRow, PlaceRow, RecordRef, StoredContact, Story};

/// The schema of the report store. Its versions and tables are in `store/tables.rs`.
#[derive(Debug)]
pub struct ReportSchema;

/// A message as a stored row.
pub fn seal(message: &impl Message) -> Vec<u8> {
    ReportSchema::seal(&message.encode_to_vec())
}

/// The message of a stored row.
pub fn unseal<M: Message + Default>(row: &[u8]) -> Result<M, RowError> {
    Ok(M::decode(ReportSchema::unseal(row)?)?)
}

/// How far one partition was folded, and the reader's fencing state there.
#[derive(Clone, PartialEq, Message)]
pub struct WatermarkRow {
    /// The last record read.
    #[prost(uint64, tag = "1")]
    pub position: u64,
    /// When the newest fact happened; absent before the first.
    #[prost(int64, optional, tag = "2")]
    pub newest_at: Option<i64>,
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
    pub fn new(position: u64, newest_at: Option<Timestamp>, fact_count: u64, fence: &FenceState) -> Self {
        let lanes = fence.lanes().map(|(lane, it)| LaneRow {
            lane: lane.to_owned(),
            epoch: it.epoch.0,
            sequence: it.sequence,
        });
        Self { position, newest_at: newest_at.map(|at| at.0), fact_count, lanes: lanes.collect() }
    }

    pub fn fence(&self) -> FenceState {
        FenceState::from_lanes(
            self.lanes
                .iter()
                .map(|it| (it.lane.clone(), LaneState { epoch: Epoch(it.epoch), sequence: it.sequence })),
        )
    }
}
