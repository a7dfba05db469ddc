//! Publishes the outbox: each decision of the machine reaches the agents log exactly once, by Raft index.
//!
//! A leader opens the lane `agents` in every cell. The epoch is the Raft index of an entry that it has just committed.
//! It looks back from its fence for the last record that counts, and finds the highest published Raft index there. From
//! then on no record of an older leader counts, so the leader continues after that index. One record holds the facts of
//! one Raft index in one cell, and is there whole or not at all.
//!
//! A long-lived leader begins a new epoch in a cell after a number of records, so that the next leader finds a fence nearby,
//! however old the log is.

use std::collections::BTreeMap;
use std::ops::Bound;
use std::time::Duration;

use tokio::sync::watch;
use tokio::time::Instant;
use trunkline_agent_state_api::v1 as api;
use trunkline_agent_state_api::v1::logged_command::Action as Logged;
use trunkline_agent_state_rules::{FEATURE_LEVEL_OUTAGES, OutboxFact, OutboxKey, index_of};
use trunkline_model::facts::{AgentFact, Outcome};
use trunkline_model::vocabulary::{Cell, Epoch, EventId, Position};
use trunkline_proto::convert::WireFact;
use trunkline_runtime::{error_chain, long_work};
use trunkline_runtime_log::facts::FactWriter;
use trunkline_runtime_log::history::{self, AGENTS_LANE as LANE};
use trunkline_runtime_log::tail::{self, Fenced};
use trunkline_runtime_log::{AppendTicket, LaneState, LogError, SharedLog, Stored};

use crate::lead::Leading;
use crate::raft::ProposeError;

/// Facts taken out of the state at once.
const TAKE_COUNT_MAX: usize = 1024;
/// A record with this many facts is full. An outage has facts for every agent at one index, which might not fit into one record.
const RECORD_FACT_COUNT: usize = 2048;
/// How long non-urgent facts may be held back for batching, so that the log's readers are woken once for all of them.
/// Shorter than media's wait: routing would take an agent for free if it read of the answer before the reservation.
const HELD_MAX: Duration = Duration::from_millis(12);
/// The pause before the published index is proposed again.
const TELL_AGAIN: Duration = Duration::from_millis(500);

#[derive(Debug, thiserror::Error)]
pub enum OutboxError {
    /// The log failed, or another leader has the lane.
    #[error("could not publish agent facts")]
    Log(#[from] LogError),
    #[error("could not record what is published")]
    Propose(#[from] ProposeError),
    /// The agents log has decisions that this group has not made yet: the group was restored from a copy older than the log.
    #[error(
        "the agents log of cell {cell} has raft index {published}, but agent-state is at {now}: it was restored from a copy \
         older than the log; run `trunkline recover`"
    )]
    Older {
        cell: Cell,
        /// The last index in the log.
        published: u64,
        /// The last committed index.
        now: u64,
    },
    #[error("voters and log are not of one history")]
    Mismatch,
    /// Another writer has appended to the log, perhaps a fence. What was published since may be void.
    #[error("another writer has appended to the agents log")]
    Interleaved,
    #[error("{event_id} in the agents log is not named by a raft index")]
    Stranger { event_id: EventId },
}

/// One leader's writer for the lane in every cell.
pub struct Outbox {
    log: SharedLog,
    cells: BTreeMap<Cell, Published>,
    /// The history that its fence records name.
    history_id: String,
}

struct Published {
    writer: FactWriter<AgentFact>,
    /// The last fact in this cell.
    through: OutboxKey,
    /// The position of the last record in this epoch, which may be its fence record.
    last: Position,
}

impl Outbox {
    /// Takes the lane with an epoch that was never used.
    ///
    /// # Errors
    /// [`LogError::Fenced`] when a newer leader has it already.
    pub async fn open(log: &SharedLog, epoch: Epoch, history_id: String) -> Result<Self, OutboxError> {
        let mut outbox = Self { log: log.clone(), cells: BTreeMap::new(), history_id };
        outbox.open_cells(epoch).await?;
        Ok(outbox)
    }

    /// Takes the lane in the cells where this leader does not have it yet.
    async fn open_cells(&mut self, epoch: Epoch) -> Result<(), OutboxError> {
        let Self { log, cells, history_id } = self;
        for cell in (cells.len() as u32..log.cell_count()).map(Cell) {
            let (writer, fence) =
                FactWriter::open_with(log, cell, history::fence(LANE, epoch, history_id)).await?;
            let through = match tail::last(log, fenced(cell, epoch, fence)).await? {
                Some(stored) => last_fact(cell, &stored)?.0,
                None => OutboxKey { index: 0, ordinal: 0 },
            };
            // This group's next decisions would be mistaken for ones already published, and be dropped.
            if through.index >= epoch.0 {
                return Err(OutboxError::Older { cell, published: through.index, now: epoch.0 });
            }
            cells.insert(cell, Published { writer, through, last: fence });
        }
        Ok(())
    }

    /// Begins a new epoch in the cells where this one has lasted for `every` records, and in all cells when the voters have
    /// adopted an id for their history.
    async fn renew(&mut self, leading: &Leading, every: u64) -> Result<(), OutboxError> {
        if self.history_id.is_empty() {
            self.history_id = leading.history_id();
            if !self.history_id.is_empty() {
                return self.renew_after(leading, 0).await;
            }
        }
        self.renew_after(leading, every).await
    }

    async fn renew_after(&mut self, leading: &Leading, record_count: u64) -> Result<(), OutboxError> {
        if self.cells.values().all(|it| it.writer.appended_count() < record_count) {
            return Ok(());
        }
        let epoch = leading.new_epoch().await?;
        for (cell, it) in &mut self.cells {
            if it.writer.appended_count() < record_count {
                continue;
            }
            let known = LaneState { epoch: it.writer.epoch(), sequence: it.writer.appended_count() };
            let fence = history::fence(LANE, epoch, &self.history_id);
            let (writer, fence) = FactWriter::open_with(&self.log, *cell, fence).await?;
            tail::went_on(&self.log, fenced(*cell, epoch, fence), (it.last, known)).await?;
            (it.writer, it.last) = (writer, fence);
        }
        Ok(())
    }

    /// Publishes current and future facts until an error occurs.
    ///
    /// # Errors
    /// The failure. The lane must be opened again, with a new epoch.
    pub async fn run(
        mut self,
        leading: &Leading,
        mut applied: watch::Receiver<u64>,
    ) -> Result<(), OutboxError> {
        // After what this leader has published, whether or not the state has recorded that yet.
        let mut behind = 0;
        let mut held_until = None;
        loop {
            self.renew(leading, leading.lane_epoch_every).await?;
            applied.borrow_and_update();
            let taken = take(leading, behind).await;
            if let Some(through) = taken.last().map(|(key, _)| key.index) {
                let until = *held_until.get_or_insert_with(|| Instant::now() + HELD_MAX);
                if taken.iter().all(|(_, waiting)| waiting.fact.may_wait()) && Instant::now() < until {
                    tokio::select! {
                        changed = applied.changed() => if changed.is_err() { return Ok(()) },
                        () = tokio::time::sleep_until(until) => {}
                    }
                    continue;
                }
                held_until = None;
                self.publish(leading, &taken).await?;
                behind = through;
                leading.take_along(advance(leading, through))?;
                continue;
            }
            tokio::select! {
                changed = applied.changed() => if changed.is_err() { return Ok(()) },
                // The entry that carried the published index may not have been committed: propose it again.
                () = tokio::time::sleep(TELL_AGAIN) => if holds_published(leading, behind) {
                    leading.take_along(advance(leading, behind))?;
                },
            }
        }
    }

    async fn publish(
        &mut self,
        leading: &Leading,
        taken: &[(OutboxKey, OutboxFact)],
    ) -> Result<(), OutboxError> {
        if taken.iter().any(|(_, waiting)| !self.cells.contains_key(&waiting.cell)) {
            // A cell was added.
            self.open_cells(leading.new_epoch().await?).await?;
        }
        let mut durable = Vec::new();
        // A leader of an earlier level would take the first record of an index for all of it.
        let splits = leading.consensus.feature_level() >= FEATURE_LEVEL_OUTAGES;
        let fact_count = if splits { RECORD_FACT_COUNT } else { usize::MAX };
        let unpublished =
            taken.iter().filter(|(key, it)| self.cells.get(&it.cell).is_none_or(|cell| cell.through < *key));
        let mut tickets: Vec<(Cell, AppendTicket)> = Vec::new();
        for (cell, record) in long_work::run_for(taken.len(), || records(unpublished, fact_count)) {
            let published = self.cells.get_mut(&cell);
            let published = published.ok_or(LogError::UnknownPartition { log: AGENTS, cell })?;
            let now = leading.consensus.clocks().now();
            let recorded = || record.iter().map(|(key, waiting)| waiting.recorded(*key, now)).collect();
            let facts = long_work::run_for(record.len(), recorded);
            let outcome = Outcome { epoch: published.writer.epoch(), consumed: Vec::new(), facts };
            loop {
                match long_work::run_for(record.len(), || published.writer.append(&outcome)) {
                    Ok(ticket) => {
                        tickets.push((cell, ticket));
                        break;
                    }
                    Err(LogError::Overloaded { .. }) if !tickets.is_empty() => {
                        durable.extend(all(tickets.drain(..)).await?);
                    }
                    Err(error) => return Err(error.into()),
                }
            }
            published.through = record.last().map_or(published.through, |(key, _)| *key);
        }
        durable.extend(all(tickets).await?);
        for (cell, position) in durable {
            if let Some(published) = self.cells.get_mut(&cell) {
                // The leader does not read its lane, so only a jump of the positions shows that it may have been fenced.
                if position.0.saturating_sub(published.last.0) > 1 {
                    return Err(OutboxError::Interleaved);
                }
                published.last = position;
            }
        }
        Ok(())
    }
}

type KeyedFact = (OutboxKey, OutboxFact);

/// Groups facts into records: one for each Raft index and cell. After `fact_count` facts, the next agent begins a new record; a
/// release and its wrap-up stay together.
fn records<'a>(
    facts: impl Iterator<Item = &'a KeyedFact>,
    fact_count: usize,
) -> Vec<(Cell, Vec<&'a KeyedFact>)> {
    let mut parts: BTreeMap<(u64, Cell), Vec<Vec<&KeyedFact>>> = BTreeMap::new();
    for entry @ (key, waiting) in facts {
        let parts = parts.entry((key.index, waiting.cell)).or_default();
        let same_agent = |(_, last): &&KeyedFact| last.fact.agent_id() == waiting.fact.agent_id();
        match parts.last_mut() {
            Some(part) if part.len() < fact_count || part.last().is_some_and(same_agent) => part.push(entry),
            _ => parts.push(vec![entry]),
        }
    }
    parts.into_iter().flat_map(|((_, cell), parts)| parts.into_iter().map(move |it| (cell, it))).collect()
}

/// Waits until all appends are durable; returns their positions, in order.
async fn all(
    tickets: impl IntoIterator<Item = (Cell, AppendTicket)>,
) -> Result<Vec<(Cell, Position)>, LogError> {
    let mut durable = Vec::new();
    for (cell, ticket) in tickets {
        durable.push((cell, ticket.await?));
    }
    Ok(durable)
}

fn fenced(cell: Cell, epoch: Epoch, at: Position) -> Fenced<'static> {
    Fenced { log: AGENTS, cell, lane: LANE, epoch, at }
}

/// The last fact of a record, with its key.
///
/// # Errors
/// When agent-state cannot have written the record.
pub fn last_fact(cell: Cell, stored: &Stored) -> Result<(OutboxKey, AgentFact), OutboxError> {
    let undecodable = |reason| LogError::Undecodable { log: AGENTS, cell, position: stored.position, reason };
    let outcome = AgentFact::decode_outcome(&stored.record.payload);
    let outcome = outcome.map_err(|error| undecodable(error_chain(&error)))?;
    let last = outcome.facts.last().ok_or_else(|| undecodable("an outcome without facts".to_owned()))?;
    let event_id = last.meta.event_id.clone();
    let ordinal = event_id.as_str().rsplit('-').next().and_then(|it| it.parse().ok());
    let (index, ordinal) = index_of(&event_id).zip(ordinal).ok_or(OutboxError::Stranger { event_id })?;
    Ok((OutboxKey { index, ordinal }, last.fact.clone()))
}

const AGENTS: trunkline_model::vocabulary::LogName = trunkline_model::vocabulary::LogName::Agents;

/// The command that records that everything up to a Raft index is in the log.
fn advance(leading: &Leading, through: u64) -> Logged {
    Logged::OutboxAdvance(api::OutboxAdvance {
        command_id: leading.command_id(),
        published_raft_index: through,
        term: leading.term,
    })
}

/// Whether the state still holds facts that this leader has published.
fn holds_published(leading: &Leading, behind: u64) -> bool {
    let view = leading.consensus.machine().view();
    view.machine.state().outbox.keys().next().is_some_and(|first| first.index <= behind)
}

/// The next batch of facts; never splits a Raft index. The many facts of an outage are copied in parts, and entries applied in between.
async fn take(leading: &Leading, behind: u64) -> Vec<KeyedFact> {
    let part = |from: Bound<OutboxKey>, to: Bound<OutboxKey>| -> Vec<KeyedFact> {
        let view = leading.consensus.machine().view();
        let facts = view.machine.state().outbox.range((from, to)).take(TAKE_COUNT_MAX);
        facts.map(|(key, fact)| (*key, fact.clone())).collect()
    };
    let mut taken = part(Bound::Included(OutboxKey { index: behind + 1, ordinal: 0 }), Bound::Unbounded);
    let mut more = taken.len() == TAKE_COUNT_MAX;
    while let Some((last, _)) = taken.last().filter(|_| more) {
        tokio::task::yield_now().await;
        let rest = part(Bound::Excluded(*last), Bound::Included(OutboxKey { ordinal: u32::MAX, ..*last }));
        more = rest.len() == TAKE_COUNT_MAX;
        taken.extend(rest);
    }
    taken
}

#[cfg(test)]
mod tests {
    use trunkline_model::samples::{self, FactRecorder};
    use trunkline_runtime_log::{EmbeddedLog, EmbeddedOptions};

    use super::*;

    #[tokio::test]
    async fn a_group_that_is_older_than_the_log_does_not_publish() {
        let dir = tempfile::tempdir().unwrap();
        let (log, _) = EmbeddedLog::open(EmbeddedOptions::new(dir.path(), "test", 1)).unwrap();
        let log: SharedLog = std::sync::Arc::new(log);
        let (mut writer, _) = FactWriter::<AgentFact>::open(&log, Cell(0), LANE, Epoch(100)).await.unwrap();
        let mut outcome = FactRecorder::default().outcome(0, [samples::signed_in(&samples::id("agt_anna"))]);
        outcome.epoch = writer.epoch();
        outcome.facts[0].meta.event_id = samples::id("evt_a0-500-0");
        writer.append(&outcome).unwrap().await.unwrap();
        let refused = Outbox::open(&log, Epoch(305), String::new()).await.map(|_| ()).unwrap_err();
        assert!(matches!(refused, OutboxError::Older { published: 500, now: 305, .. }), "{refused}");
        assert!(Outbox::open(&log, Epoch(501), String::new()).await.is_ok());
    }

    #[test]
    fn a_full_record_ends_between_two_agents() {
        let facts = [(1, "agt_a"), (1, "agt_b"), (1, "agt_b"), (1, "agt_c"), (2, "agt_c")];
        let facts = (0..).zip(facts).map(|(ordinal, (index, agent_id))| {
            let (fact, traceparent) = (samples::signed_in(&samples::id(agent_id)), String::new());
            let waiting =
                OutboxFact { cell: Cell(0), sequence: 1, occurred_at: Default::default(), traceparent, fact };
            (OutboxKey { index, ordinal }, waiting)
        });
        let facts: Vec<_> = facts.collect();
        let lengths = |count| records(facts.iter(), count).iter().map(|(_, it)| it.len()).collect::<Vec<_>>();
        assert_eq!((lengths(2), lengths(usize::MAX)), (vec![3, 1, 1], vec![4, 1]));
    }

    #[test]
    fn the_raft_index_is_read_back_from_the_name_of_a_fact() {
        assert_eq!(index_of(&"evt_a3-4711-2".parse().unwrap()), Some(4711));
        assert_eq!(index_of(&"evt_c-x-2".parse().unwrap()), None);
    }
}
