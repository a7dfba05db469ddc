//! Keeps the voters from serving beside a log of another history, and takes up a recovery that the log announces.
//!
//! Every writer of the cluster needs a lease, so voters that serve nothing keep the whole log as it is.

use std::time::Duration;

use tokio::sync::watch;
use trunkline_agent_state_api::v1 as api;
use trunkline_agent_state_api::v1::logged_command::Action as Logged;
use trunkline_agent_state_rules::{FEATURE_LEVEL_HISTORY, LogEnd, LoggedState, Mismatch};
use trunkline_model::facts::AgentFact;
use trunkline_model::vocabulary::{Cell, Epoch, Timestamp};
use trunkline_runtime::deadline;
use trunkline_runtime::error_chain;
use trunkline_runtime::telemetry::Gauge;
use trunkline_runtime_log::facts::FactReader;
use trunkline_runtime_log::history::{AGENTS_LANE, lane_end};
use trunkline_runtime_log::{ReadFrom, SharedLog};

use crate::lead::Leading;
use crate::outbox::{OutboxError, last_fact};
use crate::raft::{Consensus, Leader};
use crate::store::snapshot::encode_state;

/// The reason of a refusal by voters that lack decisions of the log.
pub const VOTERS_MISMATCH: &str = "VOTERS_MISMATCH";
/// The reason of a refusal by voters whose decisions the log lacks.
pub const LOG_MISMATCH: &str = "LOG_MISMATCH";

/// The pause between two comparisons with the log that did not open the gate.
const COMPARE_EVERY: Duration = Duration::from_secs(1);
/// The pause after a comparison that failed, and between two looks at the feature level.
const RETRY_AFTER: Duration = Duration::from_millis(100);
/// How long a request waits for the first comparison.
const COMPARED_WITHIN: Duration = Duration::from_secs(2);

/// Whether this voter may serve clients when it leads. Cheap to clone.
#[derive(Clone)]
pub struct Gate {
    state: watch::Sender<GateState>,
    mismatch: Gauge,
    /// Whether all voters have one log. With a log for each voter there is nothing to compare.
    shared_log: bool,
}

#[derive(Debug, Clone, PartialEq, Eq)]
enum GateState {
    Unchecked,
    Open,
    Refused(Mismatch),
}

impl Gate {
    /// A gate that opens when the voter's state is seen to continue the log.
    pub fn new(shared_log: bool, mismatch: Gauge) -> Self {
        let state = watch::Sender::new(if shared_log { GateState::Unchecked } else { GateState::Open });
        Self { state, mismatch, shared_log }
    }

    pub fn is_open(&self) -> bool {
        *self.state.borrow() == GateState::Open
    }

    /// Waits briefly for the comparison.
    ///
    /// # Errors
    /// The refusal; `None` while there is no result.
    pub async fn pass(&self) -> Result<(), Option<Mismatch>> {
        let mut state = self.state.subscribe();
        drop(deadline::timeout(COMPARED_WITHIN, state.wait_for(|it| *it != GateState::Unchecked)).await);
        match &*self.state.borrow() {
            GateState::Open => Ok(()),
            GateState::Refused(mismatch) => Err(Some(mismatch.clone())),
            GateState::Unchecked => Err(None),
        }
    }

    /// Withdraws a refusal when this voter no longer leads: the next leader reports it.
    pub fn stop_refusing(&self) {
        if !self.is_open() {
            self.set(GateState::Unchecked);
        }
    }

    fn set(&self, state: GateState) {
        self.mismatch.set(matches!(state, GateState::Refused(_)).into());
        self.state.send_replace(state);
    }

    /// Compares while this voter follows, so that it serves at once when it is elected.
    pub async fn check_as_follower(&self, consensus: &Consensus, log: &SharedLog) -> ! {
        let follows = || matches!(consensus.standing().leader, Leader::Other { .. });
        loop {
            if self.is_open() || !follows() {
                tokio::time::sleep(if self.is_open() { COMPARE_EVERY } else { RETRY_AFTER }).await;
            } else if matches!(compare(consensus, log, false).await, Ok(HistoryComparison::Same)) && follows()
            {
                self.set(GateState::Open);
            } else {
                tokio::time::sleep(COMPARE_EVERY).await;
            }
        }
    }
}

enum HistoryComparison {
    Same,
    Mismatch(Mismatch),
    /// `trunkline recover` has begun a history that these voters are not in yet.
    Recovery {
        history_id: String,
        epoch: Epoch,
        at: Timestamp,
    },
}

async fn compare(
    consensus: &Consensus,
    log: &SharedLog,
    leads: bool,
) -> Result<HistoryComparison, OutboxError> {
    let published = consensus.machine().view().machine.state().published;
    let (mut end, mut recovery) = (LogEnd::default(), None);
    for cell in (0..log.cell_count()).map(Cell) {
        let lane = lane_end(log, cell).await?;
        let last = lane.last.map(|stored| last_fact(cell, &stored)).transpose()?;
        let last = last.map(|(key, fact)| (key.index, fact));
        end.last = end.last.take().into_iter().chain(last).max_by_key(|(index, _)| *index);
        // A recovery fences this cell last.
        if cell == Cell(0) {
            (end.history_id, recovery) = (lane.history_id, lane.epoch.zip(lane.recovered_at));
        }
    }
    if leads {
        // The state must have every decision that was made before the log was read.
        consensus.linearizable().await?;
    }
    let view = consensus.machine().view();
    let state = view.machine.state();
    Ok(match recovery.filter(|_| end.history_id != state.history_id) {
        Some((epoch, at)) => HistoryComparison::Recovery { history_id: end.history_id, epoch, at },
        None => end
            .compare(published, state)
            .map_or_else(HistoryComparison::Mismatch, |()| HistoryComparison::Same),
    })
}

impl Leading {
    /// Whether the state still continues the log. If not, the gate is closed.
    ///
    /// # Errors
    /// When the log cannot be read or this replica no longer leads.
    pub async fn continues_log(&self) -> Result<bool, OutboxError> {
        if !self.gate.shared_log
            || matches!(compare(&self.consensus, &self.log, true).await?, HistoryComparison::Same)
        {
            return Ok(true);
        }
        self.gate.set(GateState::Unchecked);
        Ok(false)
    }

    /// Opens the gate, as soon as the state continues the log. After a refusal only a recovery opens it: a log that is being
    /// restored may match before it is complete.
    pub async fn open_gate(&self) {
        let mut refused = false;
        loop {
            let pause = match compare(&self.consensus, &self.log, true).await {
                Ok(HistoryComparison::Same) if !refused => return self.gate.set(GateState::Open),
                Ok(HistoryComparison::Mismatch(mismatch)) if !refused => {
                    tracing::error!(reason = %mismatch, "the voters serve nothing");
                    self.health.not_ready(mismatch.to_string());
                    self.gate.set(GateState::Refused(mismatch));
                    refused = true;
                    COMPARE_EVERY
                }
                Ok(HistoryComparison::Recovery { history_id, epoch, at }) => {
                    refused = false;
                    self.gate.set(GateState::Unchecked);
                    match self.recover(history_id, epoch, at).await {
                        Ok(()) => Duration::ZERO,
                        Err(error) => {
                            self.health
                                .not_ready(format!("cannot take up the recovery: {}", error_chain(&error)));
                            COMPARE_EVERY
                        }
                    }
                }
                Err(error) if !refused => {
                    self.health.not_ready(format!(
                        "cannot compare the voters with the log: {}",
                        error_chain(&error)
                    ));
                    RETRY_AFTER
                }
                Ok(_) | Err(_) => COMPARE_EVERY,
            };
            tokio::time::sleep(pause).await;
        }
    }

    /// Begins the history of a recovery. The voters keep their state if it continues the log, else they take the log's.
    async fn recover(&self, history_id: String, epoch: Epoch, at: Timestamp) -> Result<(), OutboxError> {
        self.health.not_ready(format!(
            "a recovery waits until every voter takes part in feature level {FEATURE_LEVEL_HISTORY}"
        ));
        self.knows_histories().await;
        self.health.not_ready("reads the agents log for a recovery");
        let mut logged = LoggedState::default();
        for cell in (0..self.log.cell_count()).map(Cell) {
            let mut reader = FactReader::<AgentFact>::open(&self.log, cell, ReadFrom::Start).await?;
            reader
                .fold_to_end(|it| {
                    it.outcome
                        .facts
                        .iter()
                        .filter(|_| it.lane == AGENTS_LANE)
                        .for_each(|fact| logged.fold(fact))
                })
                .await?;
        }
        let kept = logged.continued_by(self.consensus.machine().view().machine.state());
        let state = if kept {
            Vec::new()
        } else {
            let (now, feature_level) = (self.consensus.clocks().now(), self.consensus.feature_level());
            encode_state(&logged.into_state(epoch.0, at, now, feature_level))
        };
        self.begin_history(history_id.clone(), epoch.0, state).await?;
        tracing::info!(history_id, sessions_kept = kept, "the voters have begun the history of a recovery");
        Ok(())
    }

    /// Gives a history without an id one, as that of a new cluster or of an older release.
    pub async fn adopt_history(&self) {
        self.knows_histories().await;
        while self.gate.shared_log && self.history_id().is_empty() {
            if let Err(error) = self.begin_history(format!("his_{}", self.mint.name()), 0, Vec::new()).await {
                tracing::debug!(%error, "the history's id was not taken");
                tokio::time::sleep(RETRY_AFTER).await;
            }
        }
    }

    /// The id of the voters' history; empty before they have adopted one.
    pub fn history_id(&self) -> String {
        self.consensus.machine().view().machine.state().history_id.clone()
    }

    async fn knows_histories(&self) {
        let mut applied = self.consensus.machine().applied();
        while self.consensus.feature_level() < FEATURE_LEVEL_HISTORY {
            if applied.changed().await.is_err() {
                return std::future::pending().await;
            }
        }
    }

    async fn begin_history(
        &self,
        history_id: String,
        index_floor: u64,
        state: Vec<u8>,
    ) -> Result<(), OutboxError> {
        let begin =
            api::HistoryBegin { command_id: self.command_id(), history_id, index_floor, state: state.into() };
        self.propose(Logged::HistoryBegin(begin)).await.map(drop).map_err(Into::into)
    }
}
