//! An owner's lane in the logs that its service writes.
//!
//! The log also acknowledges a record that a newer owner's fence has made void. Every owner fences the service's own log first, and
//! no other lane writes there. So if that log holds nothing but this owner's records, all its appends count, whatever the clocks say.

use trunkline_model::vocabulary::{Cell, Epoch, LogName, Position};
use trunkline_runtime_log::facts::{EncodedOutcome, LaneWriter};
use trunkline_runtime_log::history::fence;
use trunkline_runtime_log::{ReadFrom, SharedLog};

use super::CellError;
use super::follower::Follower;

pub(super) struct Lane {
    log: SharedLog,
    cell: Cell,
    /// The writer of the service's own log comes first.
    writers: Vec<(LogName, LaneWriter)>,
    /// The service's own log has no newer fence up to here.
    confirmed: Position,
}

impl Lane {
    /// Fences the lane in each log, and folds everything that earlier owners wrote.
    pub async fn open(
        log: &SharedLog,
        names: &[LogName],
        cell: Cell,
        epoch: Epoch,
        follower: &mut Follower,
    ) -> Result<Self, CellError> {
        let (mut writers, mut fences) = (Vec::new(), Vec::new());
        for name in names {
            let (writer, position) =
                LaneWriter::open(log, *name, cell, fence(&follower.lane, epoch, "")).await?;
            writers.push((*name, writer));
            fences.push(position);
        }
        follower.catch_up(&mut |_| {}).await?;
        if names.iter().any(|name| follower.epoch((*name, cell)) != Some(epoch)) {
            return Err(CellError::Fenced);
        }
        Ok(Self { log: log.clone(), cell, writers, confirmed: fences[0] })
    }

    /// Appends the records, log by log. Returns when all are durable and count, with the last position in each log.
    pub async fn append(
        &mut self,
        mut outcomes: Vec<EncodedOutcome>,
    ) -> Result<Vec<(LogName, Position)>, CellError> {
        let own = self.writers[0].0;
        let (own_count, mut ends) = (outcomes.iter().filter(|it| it.log == own).count(), Vec::new());
        for (name, writer) in &mut self.writers {
            let (mut tickets, mut end) = (Vec::new(), None);
            for outcome in outcomes.extract_if(.., |it| it.log == *name) {
                tickets.push(writer.append_encoded(outcome)?);
            }
            for ticket in tickets {
                end = Some((*name, ticket.await?));
            }
            ends.extend(end);
        }
        assert!(outcomes.is_empty(), "a service writes only the logs that its spec names");
        let end = match ends.last() {
            None => return Ok(ends),
            Some((name, end)) if *name == own => *end,
            Some(_) => self.log.end(own, self.cell).await?.unwrap_or(self.confirmed),
        };
        if end.0 > self.confirmed.0 + own_count as u64 {
            self.check_fences(end).await?;
        }
        self.confirmed = self.confirmed.max(end);
        Ok(ends)
    }

    /// Reads the service's own log up to `end`. The strange record in it may also be a late one of an older owner.
    async fn check_fences(&mut self, end: Position) -> Result<(), CellError> {
        let (name, writer) = &self.writers[0];
        let mut records = self.log.read(*name, self.cell, ReadFrom::After(self.confirmed)).await?;
        loop {
            let stored = records.next().await?;
            if stored.record.lane == writer.lane() && stored.record.epoch > writer.epoch() {
                return Err(CellError::Fenced);
            }
            if stored.position >= end {
                return Ok(());
            }
        }
    }
}
