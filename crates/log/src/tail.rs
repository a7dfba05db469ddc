//! Finds the last record of a lane that counts, from the end of a log, so that an owner that needs only this record
//! does not read years of facts.
//!
//! A reader that begins in the middle does not know the lane's epoch there, and could accept a record of a replaced
//! owner. The search therefore begins at a fence record, where the epoch is known. Every writer checks before its first
//! append that its own fence holds ([`last`] does this). No record of an epoch therefore follows a fence that does not
//! hold. If no record of the lane follows a fence, the search begins again further back.

use trunkline_model::vocabulary::{Cell, Epoch, LogName, Position};

use super::{FenceState, LaneState, LogError, ReadFrom, SharedLog, Stored, Verdict};

/// How many records before the fence are read first, and the factor by which that grows when it is not enough.
const FIRST: u64 = 1_024;
const TIMES: u64 = 8;

/// A lane that a writer has just fenced.
#[derive(Debug, Clone, Copy)]
pub struct Fenced<'a> {
    pub log: LogName,
    pub cell: Cell,
    pub lane: &'a str,
    /// The epoch that the fence record began.
    pub epoch: Epoch,
    pub at: Position,
}

/// The last record of the lane that counts before the fence; `None` when there is none. Checks that the fence holds.
///
/// Reads back to the fence record that precedes the last valid record, and some hundreds of records further. A long-lived owner
/// begins a new epoch now and then, so that this is never far.
///
/// # Errors
/// [`LogError::Fenced`] when a newer owner, or an earlier use of the same epoch, precedes the fence: its owner must not append
/// anything. [`LogError::Gap`] when the log itself has one. Otherwise as [`super::EventLog::read`].
pub async fn last(log: &SharedLog, fenced: Fenced<'_>) -> Result<Option<Stored>, LogError> {
    let mut back = FIRST;
    loop {
        let begin = fenced.at.0.checked_sub(back);
        let from = begin.map_or(ReadFrom::Start, |before| ReadFrom::After(Position(before)));
        match (scan(log, fenced, from, FenceState::new()).await, begin) {
            (Ok(found), None) => return Ok(found),
            (Ok(Some(found)), Some(_)) => return Ok(Some(found)),
            // Nothing follows the first fence, or it follows a fence that does not hold.
            (Ok(None) | Err(LogError::Gap { .. }), Some(_)) => back = back.saturating_mul(TIMES),
            (Err(error), _) => return Err(error),
        }
    }
}

/// The same for an owner that continues under a new epoch: `before` is the position of its last record, with its lane's state there.
pub async fn went_on(
    log: &SharedLog,
    fenced: Fenced<'_>,
    (position, lane): (Position, LaneState),
) -> Result<Option<Stored>, LogError> {
    let known = FenceState::from_lanes([(fenced.lane.to_owned(), lane)]);
    scan(log, fenced, ReadFrom::After(position), known).await
}

async fn scan(
    log: &SharedLog,
    fenced: Fenced<'_>,
    from: ReadFrom,
    mut state: FenceState,
) -> Result<Option<Stored>, LogError> {
    let mut stream = log.read(fenced.log, fenced.cell, from).await?;
    let mut last = None;
    loop {
        let stored = stream.next().await?;
        let position = stored.position;
        // Before the first fence record nothing is known, unless the log begins here: then there is nothing before it.
        let known =
            state.lane(fenced.lane).is_some() || stored.record.sequence == 0 || from == ReadFrom::Start;
        if stored.record.lane == fenced.lane && known {
            match state.judge(&stored.record) {
                Verdict::Counts => last = Some(stored),
                Verdict::Gap { expected } => {
                    return Err(LogError::Gap {
                        log: fenced.log,
                        cell: fenced.cell,
                        lane: fenced.lane.to_owned(),
                        expected,
                        found: stored.record.sequence,
                        position,
                    });
                }
                Verdict::FenceRecord | Verdict::Void { .. } | Verdict::Duplicate => {}
            }
        }
        if position >= fenced.at {
            break;
        }
    }
    match state.lane(fenced.lane) {
        Some(lane) if lane.epoch == fenced.epoch && lane.sequence == 0 => Ok(last),
        lane => Err(LogError::Fenced {
            log: fenced.log,
            cell: fenced.cell,
            lane: fenced.lane.to_owned(),
            epoch: fenced.epoch,
            current: lane.map_or(Epoch(0), |lane| lane.epoch),
        }),
    }
}
