//! The history that a log belongs to, and the recoveries that began new ones.
//!
//! Voters, log and archive are of one *history*, which has an id. In the log the id is a header of each fence record of
//! agent-state's lane. `trunkline recover` begins a new history: it appends a fence record of [`RECOVERY_LANE`] to every
//! partition, with its report in the directory log, and then fences agent-state's lane under the new id. Fence records have no
//! facts, so older releases read such a log too.

use std::collections::BTreeMap;

use bytes::Bytes;
use serde::{Deserialize, Serialize};
use trunkline_model::vocabulary::{Cell, Epoch, LogName, Position, Timestamp};

use super::{FenceState, LogError, ReadFrom, Record, RecordStream, SharedLog, Stored, Verdict};

/// The lane of agent-state's leader in the agents log.
pub const AGENTS_LANE: &str = "agents";
/// The lane in which a recovery marks every partition.
pub const RECOVERY_LANE: &str = "recovery";

/// Why a log may not be used while [`crate::settings::LogSettings::is_recovering`].
pub const RECOVERY_UNFINISHED: &str = "`trunkline recover` has not ended; wait for it, or run it again";

const HISTORY: &str = "trunkline-history";
const RECOVERED_AT: &str = "trunkline-recovered-at";
const REPORT: &str = "trunkline-recovery";

/// How many records before the end are read first, and the factor by which that grows when it is not enough.
const FIRST: u64 = 1_024;
const TIMES: u64 = 4;

/// A fence record that names its history; an empty id is left out.
pub fn fence(lane: &str, epoch: Epoch, history_id: &str) -> Record {
    let header = (!history_id.is_empty()).then(|| (HISTORY.to_owned(), history_id.to_owned()));
    Record {
        lane: lane.to_owned(),
        epoch,
        sequence: 0,
        headers: header.into_iter().collect(),
        payload: Bytes::new(),
    }
}

fn header<'a>(record: &'a Record, name: &str) -> Option<&'a str> {
    record.headers.iter().find(|(key, _)| key == name).map(|(_, value)| value.as_str())
}

/// The end of agent-state's lane in one cell.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct LaneEnd {
    /// The history that the newest fence names; empty before the cluster has adopted an id.
    pub history_id: String,
    /// The epoch of that fence; `None` when the lane was never opened.
    pub epoch: Option<Epoch>,
    /// Set while that fence is a recovery's, which no voters have taken up yet: the last moment that the logs know of.
    pub recovered_at: Option<Timestamp>,
    /// The last record that counts.
    pub last: Option<Stored>,
}

/// Reads the end of agent-state's lane, and changes nothing. It searches backwards as [`super::tail::last`] does.
///
/// # Errors
/// As [`super::EventLog::read`]; [`LogError::Gap`] when the lane has one.
pub async fn lane_end(log: &SharedLog, cell: Cell) -> Result<LaneEnd, LogError> {
    let Some(end) = log.end(LogName::Agents, cell).await? else { return Ok(LaneEnd::default()) };
    let mut back = FIRST;
    loop {
        let before = end.0.checked_sub(back).map(Position);
        match (scan(log, cell, before, end).await, before) {
            (Ok(found), Some(_)) if found.last.is_none() => back = back.saturating_mul(TIMES),
            (Err(LogError::Gap { .. }), Some(_)) => back = back.saturating_mul(TIMES),
            (found, _) => return found,
        }
    }
}

async fn scan(
    log: &SharedLog,
    cell: Cell,
    before: Option<Position>,
    end: Position,
) -> Result<LaneEnd, LogError> {
    let mut stream = log.read(LogName::Agents, cell, before.map_or(ReadFrom::Start, ReadFrom::After)).await?;
    let (mut fences, mut found) = (FenceState::new(), LaneEnd::default());
    loop {
        let stored = stream.next().await?;
        let (position, record) = (stored.position, &stored.record);
        // Before the first fence record the lane's epoch is unknown.
        if record.lane == AGENTS_LANE && (found.epoch.is_some() || record.sequence == 0) {
            match fences.judge(record) {
                Verdict::FenceRecord => {
                    found.history_id = header(record, HISTORY).unwrap_or_default().to_owned();
                    found.recovered_at =
                        header(record, RECOVERED_AT).and_then(|it| it.parse().ok()).map(Timestamp);
                    found.epoch = Some(record.epoch);
                }
                Verdict::Counts => found.last = Some(stored),
                Verdict::Gap { expected } => {
                    let (lane, found) = (AGENTS_LANE.to_owned(), record.sequence);
                    return Err(LogError::Gap {
                        log: LogName::Agents,
                        cell,
                        lane,
                        expected,
                        found,
                        position,
                    });
                }
                Verdict::Void { .. } | Verdict::Duplicate => {}
            }
        }
        if position >= end {
            return Ok(found);
        }
    }
}

/// One run of `trunkline recover`, as the directory log keeps it in JSON. Add fields only with a default.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Recovery {
    /// The history that it began.
    pub history_id: String,
    /// When it ran, in Unix ms.
    pub at_ms: i64,
    /// The person who ran it.
    pub author: String,
    /// The epoch of its fence records, which is above every epoch of earlier histories.
    pub epoch: u64,
    /// The last moment that the logs knew of, in Unix ms.
    pub known_until_ms: i64,
    /// How many records of the earlier history each partition kept, by `<log>/<cell>`.
    pub kept_counts: BTreeMap<String, u64>,
    /// By seller: the first and the last invoice number that the lost records may have used. They are never used again.
    pub skipped_numbers: BTreeMap<String, (u64, u64)>,
    /// Whether the cluster may have done something that the logs no longer show.
    pub records_lost: bool,
    /// Whether the history before it may still run elsewhere. The new one then has a journal of its own in `backup.place`.
    pub branched: bool,
    /// What the command said, line by line.
    pub report: Vec<String>,
}

impl Recovery {
    /// The recovery whose report a record of the directory log has.
    pub fn of(record: &Record) -> Option<serde_json::Result<Self>> {
        header(record, REPORT).filter(|_| record.lane == RECOVERY_LANE).map(serde_json::from_str)
    }

    /// How many records of the earlier history a partition kept.
    pub fn kept_count(&self, log: LogName, cell: Cell) -> u64 {
        self.kept_counts.get(&format!("{log}/{cell}")).copied().unwrap_or_default()
    }

    /// Whether a reader that came to `position` with these lanes has read records that this recovery lost. A reader of the new
    /// history passes the recovery's fence record right after the kept records.
    pub fn outdates(&self, log: LogName, cell: Cell, position: Position, lanes: &FenceState) -> bool {
        let passed = lanes.lane(RECOVERY_LANE).is_some_and(|it| it.epoch >= Epoch(self.epoch));
        self.kept_counts.contains_key(&format!("{log}/{cell}"))
            && position.0 >= self.kept_count(log, cell)
            && !passed
    }

    /// The record that marks a partition.
    pub fn marker(&self) -> Record {
        fence(RECOVERY_LANE, Epoch(self.epoch), &self.history_id)
    }

    /// The marker with this report, for the directory log.
    pub fn record(&self) -> Record {
        let mut record = self.marker();
        let report = serde_json::to_string(self).expect("texts and whole numbers are always JSON");
        record.headers.push((REPORT.to_owned(), report));
        record
    }

    /// The fence of agent-state's lane, which tells the voters to begin this history.
    pub fn voters_fence(&self) -> Record {
        let mut record = fence(AGENTS_LANE, Epoch(self.epoch), &self.history_id);
        record.headers.push((RECOVERED_AT.to_owned(), self.known_until_ms.to_string()));
        record
    }
}

/// What a process has found in the directory log so far. Every start and take-over of a cell asks for the recoveries.
#[derive(Default)]
pub struct RecoveryCache(tokio::sync::Mutex<RecoveryScan>);

#[derive(Clone, Default)]
struct RecoveryScan {
    found: Vec<Recovery>,
    last: Option<Stored>,
}

/// Every recovery of a log, oldest first.
pub async fn recoveries(log: &SharedLog) -> Result<Vec<Recovery>, LogError> {
    let uncached = RecoveryCache::default();
    let RecoveryCache(cache) = log.recovery_cache().unwrap_or(&uncached);
    let mut cached = cache.lock().await;
    // Callers wait for the first scan, which is long, and for no other.
    if cached.last.is_none() {
        return cached.read_to_end(log).await;
    }
    let mut scan = cached.clone();
    drop(cached);
    let found = scan.read_to_end(log).await?;
    *cache.lock().await = scan;
    Ok(found)
}

impl RecoveryScan {
    async fn read_to_end(&mut self, log: &SharedLog) -> Result<Vec<Recovery>, LogError> {
        let (name, cell) = (LogName::Directory, Cell(0));
        let Some(end) = log.end(name, cell).await? else { return Ok(Vec::new()) };
        let mut stream = self.resume(log, end).await?;
        while self.last.as_ref().is_none_or(|it| it.position < end) {
            let stored = stream.next().await?;
            let undecodable = |error: serde_json::Error| LogError::Undecodable {
                log: name,
                cell,
                position: stored.position,
                reason: error.to_string(),
            };
            self.found.extend(Recovery::of(&stored.record).transpose().map_err(undecodable)?);
            self.last = Some(stored);
        }
        Ok(self.found.clone())
    }

    /// A stream after the last record of the scan. A process may outlive the loss of that record, and the scan then begins again.
    async fn resume(&mut self, log: &SharedLog, end: Position) -> Result<Box<dyn RecordStream>, LogError> {
        if let Some(last) = self.last.as_ref().filter(|it| it.position <= end)
            && let Some(before) = last.position.0.checked_sub(1)
        {
            match log.read(LogName::Directory, Cell(0), ReadFrom::After(Position(before))).await {
                Ok(mut stream) => {
                    if stream.next().await? == *last {
                        return Ok(stream);
                    }
                }
                Err(LogError::Gone { .. }) => {}
                Err(error) => return Err(error),
            }
        }
        *self = Self::default();
        log.read(LogName::Directory, Cell(0), ReadFrom::Start).await
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use trunkline_runtime::telemetry::Telemetry;

    use super::*;
    use crate::{EmbeddedLog, EmbeddedOptions, MeteredLog};

    async fn append(log: &SharedLog, name: LogName, records: impl IntoIterator<Item = Record>) {
        let tickets: Vec<_> = records.into_iter().map(|it| log.append(name, Cell(0), it).unwrap()).collect();
        for ticket in tickets {
            ticket.await.unwrap();
        }
    }

    fn fact(epoch: u64, sequence: u64) -> Record {
        Record { sequence, ..fence(AGENTS_LANE, Epoch(epoch), "") }
    }

    #[tokio::test]
    async fn the_end_of_the_lane_is_that_of_the_newest_epoch_however_far_back_it_began() {
        let dir = tempfile::tempdir().unwrap();
        let log: SharedLog =
            Arc::new(EmbeddedLog::open(EmbeddedOptions::new(dir.path(), "test", 1)).unwrap().0);
        assert_eq!(lane_end(&log, Cell(0)).await, Ok(LaneEnd::default()));
        append(&log, LogName::Agents, [fence(AGENTS_LANE, Epoch(9), "his_a")]).await;
        append(&log, LogName::Agents, (1..=1_500).map(|sequence| fact(9, sequence))).await;
        // Voters of another history tried their luck.
        append(&log, LogName::Agents, [fence(AGENTS_LANE, Epoch(3), "his_b")]).await;
        let end = lane_end(&log, Cell(0)).await.unwrap();
        assert_eq!((end.history_id.as_str(), end.epoch, end.recovered_at), ("his_a", Some(Epoch(9)), None));
        assert_eq!(end.last.unwrap().record, fact(9, 1_500));

        let recovery =
            Recovery { history_id: "his_c".to_owned(), epoch: 99, known_until_ms: 7, ..Recovery::default() };
        append(&log, LogName::Directory, [recovery.record(), recovery.marker()]).await;
        append(&log, LogName::Agents, [recovery.voters_fence(), fact(9, 1_501)]).await;
        let end = lane_end(&log, Cell(0)).await.unwrap();
        assert_eq!((end.history_id.as_str(), end.recovered_at), ("his_c", Some(Timestamp(7))));
        assert_eq!(end.last.unwrap().record, fact(9, 1_500));
        assert_eq!(recoveries(&log).await, Ok(vec![recovery]));
    }

    #[tokio::test]
    async fn a_scan_for_recoveries_goes_on_from_its_last_record_unless_the_log_has_lost_that() {
        let dir = tempfile::tempdir().unwrap();
        let log = Arc::new(EmbeddedLog::open(EmbeddedOptions::new(dir.path(), "test", 1)).unwrap().0);
        let log: SharedLog = Arc::new(MeteredLog::new(log, &Telemetry::off()));
        let [first, second] = [1, 2].map(|epoch| Recovery { epoch, ..Recovery::default() });
        append(&log, LogName::Directory, [first.record(), fact(1, 0)]).await;
        assert_eq!(recoveries(&log).await, Ok(vec![first.clone()]));

        let scan = &log.recovery_cache().unwrap().0;
        scan.lock().await.found.clear();
        append(&log, LogName::Directory, [second.record()]).await;
        assert_eq!(recoveries(&log).await, Ok(vec![second.clone()]), "the first one was read again");
        for position in [2, 3].map(Position) {
            *scan.lock().await =
                RecoveryScan { found: Vec::new(), last: Some(Stored { position, record: fact(1, 1) }) };
            assert_eq!(recoveries(&log).await, Ok(vec![first.clone(), second.clone()]));
        }
    }

    #[test]
    fn a_reader_is_outdated_beyond_the_kept_records_unless_it_passed_the_marker() {
        let kept_counts = BTreeMap::from([("contacts/0".to_owned(), 10)]);
        let recovery = Recovery { epoch: 99, kept_counts, ..Recovery::default() };
        let passed = |epoch| {
            let mut lanes = FenceState::new();
            lanes.judge(&fence(RECOVERY_LANE, Epoch(epoch), ""));
            lanes
        };
        for (cell, position, lanes, outdated) in [
            (0, 9, FenceState::new(), false),
            (0, 10, FenceState::new(), true),
            (0, 50, passed(98), true),
            (0, 50, passed(99), false),
            (1, 50, FenceState::new(), false),
        ] {
            let found = recovery.outdates(LogName::Contacts, Cell(cell), Position(position), &lanes);
            assert_eq!(found, outdated, "{cell} {position} {lanes:?}");
        }
    }
}
