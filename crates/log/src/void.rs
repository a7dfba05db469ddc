//! Finds the records that a lane's writer appended behind another process's fence. No reader counts them, but their writer has acted
//! on them (docs/adr/0119-void-facts-are-recorded-again.md).

use std::collections::BTreeMap;

use trunkline_model::facts::Recorded;
use trunkline_model::vocabulary::{Cell, Epoch, LogName};
use trunkline_proto::convert::WireFact;

use crate::{FenceState, LogError, Mark, ReadFrom, SharedLog, Stored, Verdict, parts};

/// The facts of the lane's void records since its last record that counts, each once and in order.
///
/// It reads from `from` to the present end, and finds only records of epochs that were not superseded at `from`: of the others it
/// cannot tell which are copies of records that count.
///
/// # Errors
/// When the log cannot be read, or such a record cannot be decoded.
pub async fn void_facts<F: WireFact>(
    log: &SharedLog,
    cell: Cell,
    lane: &str,
    from: Option<&Mark>,
) -> Result<Vec<Recorded<F>>, LogError> {
    let mut facts = Vec::new();
    for stored in LaneScan::read(log, F::LOG, cell, lane, from).await?.void {
        facts.extend(parts::decode::<F>(cell, &stored)?.facts);
    }
    Ok(facts)
}

/// What a partition has of one lane.
#[derive(Default)]
pub(crate) struct LaneScan {
    fence: FenceState,
    /// For each epoch, the sequence up to which the log has all records, void or not.
    pub last_sequences: BTreeMap<Epoch, u64>,
    void: Vec<Stored>,
}

impl LaneScan {
    pub async fn read(
        log: &SharedLog,
        name: LogName,
        cell: Cell,
        lane: &str,
        from: Option<&Mark>,
    ) -> Result<Self, LogError> {
        let mut scan = Self::default();
        if let Some(Mark { fence, .. }) = from {
            scan.last_sequences.extend(fence.lane(lane).map(|it| (it.epoch, it.sequence)));
            scan.fence = fence.clone();
        }
        let begin = from.map(|it| it.position);
        let Some(end) = log.end(name, cell).await?.filter(|end| Some(*end) > begin) else { return Ok(scan) };
        if begin.is_none() {
            crate::whole(log, name, cell).await?;
        }
        let mut stream = log.read(name, cell, begin.map_or(ReadFrom::Start, ReadFrom::After)).await?;
        loop {
            let stored = stream.next().await?;
            let position = stored.position;
            if stored.record.lane == lane {
                scan.add(stored);
            }
            if position >= end {
                return Ok(scan);
            }
            // This thread also renews leases.
            tokio::task::coop::consume_budget().await;
        }
    }

    fn add(&mut self, stored: Stored) {
        let (epoch, sequence) = (stored.record.epoch, stored.record.sequence);
        match self.fence.judge(&stored.record) {
            Verdict::FenceRecord => {}
            // A writer deals with its void records before it appends anything else.
            Verdict::Counts => self.void.clear(),
            Verdict::Void { .. } if self.last_sequences.get(&epoch).is_some_and(|it| it + 1 == sequence) => {
                self.void.push(stored);
            }
            Verdict::Void { .. } | Verdict::Duplicate | Verdict::Gap { .. } => return,
        }
        self.last_sequences.insert(epoch, sequence);
    }
}
