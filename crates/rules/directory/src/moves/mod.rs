//! Which cell holds a company's threads or campaigns, and what a cell does next about a move (ADR 0100).
//!
//! The configuration says where a company belongs. The service's own log says where its data is: in at most one cell at a time.

mod revision;
#[cfg(test)]
mod tests;

use trunkline_model::facts::{CopiedRecord, MoveStage, MoveStep};
use trunkline_model::kernel::rows::{Rows, RowsMut, read, write};
use trunkline_model::vocabulary::{Cell, CompanyId, LogName, Timestamp};

use crate::Directory;
pub use crate::fold::cells::CompanyMove;

/// A company's last step in one cell.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct MoveProgress {
    pub stage: MoveStage,
    /// The last move by which the company has left or arrived.
    pub done_at: Timestamp,
    pub released_at: Timestamp,
    pub cursor: Vec<u8>,
}

trunkline_model::saved_records! {
    MoveProgress { stage, done_at, released_at, cursor }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum MoveTask {
    Leave,
    /// Copy the company's facts, and serve it once it has left the former cell. This begins as soon as the move is planned.
    Copy,
    /// Copy what the former cell still records about calls of the company.
    Follow,
}

/// The moves of one service's log, as one cell knows them.
#[derive(Clone, Copy)]
pub struct CellMoves<'a> {
    pub rows: &'a dyn Rows,
    pub directory: &'a Directory,
    pub log: LogName,
    pub cell: Cell,
    pub now: Timestamp,
}

impl CellMoves<'_> {
    /// Whether no move keeps the cell from deciding about a company. Otherwise its rows of the company are incomplete or outdated.
    pub fn holds(self, company_id: &CompanyId) -> bool {
        match self.progress(company_id) {
            Some(it) => matches!(it.stage, MoveStage::Arrived | MoveStage::Finished),
            None => self
                .directory
                .moves(self.log, company_id, self.now)
                .first()
                .is_none_or(|it| it.from == self.cell),
        }
    }

    /// Whether the cell holds a company that also belongs there, and so may begin work for it.
    pub fn serves(self, company_id: &CompanyId) -> bool {
        self.directory.last_company(company_id, self.now).is_none_or(|it| it.cell == self.cell)
            && self.holds(company_id)
    }

    /// Whether the cell restores a company's suppressions from the journal. A recovery may have lost the move to the cell that wrote
    /// them, or the company itself.
    pub fn restores(self, company_id: &CompanyId, written_here: bool) -> bool {
        let has_moves = !self.directory.moves(self.log, company_id, self.now).is_empty();
        let company = self.directory.last_company(company_id, self.now);
        self.holds(company_id) && (has_moves || company.map_or(written_here, |it| it.cell == self.cell))
    }

    /// Whether a company that belongs to the cell waits for it.
    pub fn awaits(self, company_id: &CompanyId) -> bool {
        self.directory.last_company(company_id, self.now).is_some_and(|it| it.cell == self.cell)
            && !self.holds(company_id)
    }

    /// The move by which the company has arrived, until that is finished.
    pub fn arrival(self, company_id: &CompanyId) -> Option<CompanyMove> {
        let arrived_at = self.progress(company_id).filter(|it| it.stage == MoveStage::Arrived)?.done_at;
        self.directory.moves(self.log, company_id, self.now).into_iter().find(|it| it.at == arrived_at)
    }

    pub fn progress(self, company_id: &CompanyId) -> Option<MoveProgress> {
        read(self.rows, &progress_key(self.log, company_id))
    }

    /// Moves are done in their order, so the data passes through each cell even if the configuration is further ahead.
    pub fn next_task(self, company_id: &CompanyId) -> Option<(MoveTask, CompanyMove)> {
        let (progress, mut moves) =
            (self.progress(company_id), self.directory.moves(self.log, company_id, self.now));
        moves.retain(|it| [it.from, it.to].contains(&self.cell));
        match moves.iter().find(|it| progress.as_ref().is_none_or(|done| it.at > done.done_at)) {
            Some(it) if it.to == self.cell => Some((MoveTask::Copy, it.clone())),
            Some(it) if it.at <= self.now => Some((MoveTask::Leave, it.clone())),
            _ => Some((MoveTask::Follow, self.arrival(company_id)?)),
        }
    }

    /// A step without copies.
    pub fn step(self, moved: &CompanyMove, stage: MoveStage) -> MoveStep {
        let (released_at, cursor) =
            self.progress(&moved.company_id).map(|it| (it.released_at, it.cursor)).unwrap_or_default();
        MoveStep { moved_at: moved.at, stage, released_at, cursor, records: Vec::new() }
    }

    /// Whether the rows lack a record. A company that returns brings back the cell's own records, and copies that it had.
    pub fn lacks(self, company_id: &CompanyId, record: &CopiedRecord) -> bool {
        record.cell != self.cell
            && read(self.rows, &copied_key(self.log, company_id, record)) < Some(order_of(record))
    }
}

/// Folds a step of `log`, but not the facts that it has copied.
pub fn fold_step(rows: &mut dyn RowsMut, log: LogName, company_id: &CompanyId, step: &MoveStep) {
    let key = progress_key(log, company_id);
    let done_at = match step.stage {
        MoveStage::Copying => read::<MoveProgress>(&*rows, &key).map(|it| it.done_at).unwrap_or_default(),
        MoveStage::Left | MoveStage::Arrived | MoveStage::Finished => step.moved_at,
    };
    write(
        rows,
        &key,
        &MoveProgress {
            stage: step.stage,
            done_at,
            released_at: step.released_at,
            cursor: step.cursor.clone(),
        },
    );
    for record in &step.records {
        write(rows, &copied_key(log, company_id, record), &order_of(record));
    }
}

fn progress_key(log: LogName, company_id: &CompanyId) -> String {
    format!("move/{log}/{company_id}")
}

/// The row with the last copy from a record's partition.
fn copied_key(log: LogName, company_id: &CompanyId, record: &CopiedRecord) -> String {
    format!("copied/{log}/{company_id}/{}/{}", record.log, record.cell)
}

fn order_of(record: &CopiedRecord) -> (u64, u64, u32) {
    (record.recovery_epoch.0, record.position.0, record.fact_number)
}
