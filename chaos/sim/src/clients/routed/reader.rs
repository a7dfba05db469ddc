//! A reader of one partition, with the real fence rules. Reading takes no time here; a stopped process does not read.

use trunkline_model::vocabulary::{Cell, LogName, Position};
use trunkline_runtime_log::{FenceState, Verdict};

use crate::event_log::EventLog;
use crate::message::StoredRecord;

#[derive(Debug)]
pub(crate) struct Reader {
    log: LogName,
    cell: Cell,
    fence: FenceState,
    next: usize,
    /// Planted bug: the reader accepts the records of a superseded owner.
    pub(crate) heeds_void: bool,
}

impl Reader {
    pub(crate) fn new(log: LogName, cell: Cell) -> Self {
        Self { log, cell, fence: FenceState::new(), next: 0, heeds_void: false }
    }

    /// The next non-void record up to `through`, if any.
    pub(crate) fn next<'a>(
        &mut self,
        logs: &'a EventLog,
        through: Option<Position>,
    ) -> Option<(Position, &'a StoredRecord)> {
        loop {
            let position = Position(self.next as u64);
            if through.is_some_and(|through| position > through) {
                return None;
            }
            let kept = logs.records(self.log, self.cell).get(self.next)?;
            match self.fence.judge(&kept.record) {
                // The checker reports the gap; a reader must not go past it.
                Verdict::Gap { .. } => return None,
                Verdict::Counts => {
                    self.next += 1;
                    return Some((position, kept));
                }
                Verdict::Void { .. } if self.heeds_void => {
                    self.next += 1;
                    return Some((position, kept));
                }
                Verdict::FenceRecord | Verdict::Void { .. } | Verdict::Duplicate => self.next += 1,
            }
        }
    }
}
