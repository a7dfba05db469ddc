//! What channels and the dialler record when a company changes its cell (docs/adr/0100-threads-and-campaigns-move.md).

use super::{AnyFact, Recorded};
use crate::vocabulary::{Cell, Epoch, LogName, Position, Timestamp};

/// How far a move has come in one cell.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum MoveStage {
    /// The former cell records nothing more about the company.
    Left,
    /// The new cell copies the company's facts, and decides nothing about it yet.
    Copying,
    /// The new cell serves the company. It still copies the facts of calls that go on in the former cell.
    Arrived,
    Finished,
}

impl MoveStage {
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Left => "left",
            Self::Copying => "copying",
            Self::Arrived => "arrived",
            Self::Finished => "finished",
        }
    }
}

crate::saved_choices! { MoveStage { Left, Copying, Arrived, Finished } }

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct MoveStep {
    /// When the configuration gives the company its new cell. It names the move.
    pub moved_at: Timestamp,
    pub stage: MoveStage,
    /// The latest move for which the former cell's log has [`MoveStage::Left`], as far as it is read; zero for none.
    pub released_at: Timestamp,
    /// How far the logs of other cells are read. A program that cannot parse it reads them again.
    pub cursor: Vec<u8>,
    pub records: Vec<CopiedRecord>,
}

/// Facts of one record of another cell. They count there: only the service that has copied them folds the copy.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CopiedRecord {
    pub log: LogName,
    pub cell: Cell,
    /// The last recovery before the record. A recovery may use positions again.
    pub recovery_epoch: Epoch,
    pub position: Position,
    /// The place of the first fact in its record.
    pub fact_number: u32,
    /// All are of `log`, which is that of threads, campaigns, contacts or agents.
    pub facts: Vec<Recorded<AnyFact>>,
}
