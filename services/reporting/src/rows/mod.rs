//! The rows of the store: the content of the folds as protobuf messages, each with a version and a checksum.
//!
//! If a row cannot be read back exactly, the store is rebuilt from the logs, never repaired.

mod agent;
mod contact;
mod contact_v6;
mod folder;
mod visit;
mod work;
mod work_v9;

use prost::Message;
use trunkline_model::vocabulary::{Epoch, Position, Timestamp};
pub use trunkline_runtime_host::database::RowError;
use trunkline_runtime_host::database::Schema;
use trunkline_runtime_log::{FenceState, LaneState};

pub use self::agent::{QuarterRow, SheetRow};
pub use self::contact::{ContactRow, party_word};
pub use self::contact_v6::entry_v6;
pub use self::folder::{FolderRow, PlaceRow, RecordRef, StoredContact, Story};
pub use self::visit::{LEAVINGS, VisitsRow};
pub use self::work_v9::talk_only;
use crate::book::Watermark;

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
    /// The clock of this log in the fold of work; absent up to store version 9.
    #[prost(int64, optional, tag = "5")]
    pub clock: Option<i64>,
    /// Whether an earlier release read this partition only for timesheets.
    #[prost(bool, tag = "6")]
    pub foreign: bool,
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
    pub fn new(mark: &Watermark, clock: Option<Timestamp>) -> Self {
        let lanes = mark.fence.lanes().map(|(lane, it)| LaneRow {
            lane: lane.to_owned(),
            epoch: it.epoch.0,
            sequence: it.sequence,
        });
        Self {
            position: mark.position.0,
            newest_at: mark.newest_at.map(|at| at.0),
            fact_count: mark.fact_count,
            lanes: lanes.collect(),
            clock: clock.map(|at| at.0),
            foreign: mark.foreign,
        }
    }

    /// The row of a reader that counts nothing.
    pub fn of_position(position: Position, fence: &FenceState) -> Self {
        Self::new(
            &Watermark { position, fence: fence.clone(), newest_at: None, fact_count: 0, foreign: false },
            None,
        )
    }

    pub fn fence(&self) -> FenceState {
        FenceState::from_lanes(
            self.lanes
                .iter()
                .map(|it| (it.lane.clone(), LaneState { epoch: Epoch(it.epoch), sequence: it.sequence })),
        )
    }
}
