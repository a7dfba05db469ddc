//! Streams the agents and their changes to watching clients.
//!
//! A message is the state at one Raft index, with all agents or with those that changed since the last message. A slow
//! reader gets fewer and larger messages, and never an older state after a newer one. The stream does not ask a quorum:
//! its state has been applied, and may be outdated at any moment.
//!
//! Every desktop holds a stream, so a stream of named agents does not wake for an entry that changes none of them.

use std::collections::{BTreeSet, VecDeque};
use std::sync::Arc;
use std::time::Duration;

use futures::Stream;
use futures::stream::unfold;
use tokio::sync::{Notify, watch};
use tonic::Status;
use trunkline_agent_state_api::v1 as api;
use trunkline_agent_state_rules::State;
use trunkline_model::vocabulary::AgentId;
use trunkline_runtime::shutdown::Shutdown;

use crate::convert;
use crate::raft::{Consensus, Leader, ProposeError};
use crate::service::unanswered;
use crate::view::{agent_view, agents_of};

/// After this long without a change, an empty message is sent as a keep-alive.
const ALIVE_AFTER: Duration = Duration::from_secs(5);
/// Maximum number of agents in one message. A full snapshot may take several messages; only the first is flagged as whole.
const AGENT_COUNT_MAX: usize = 1_000;

/// Which replica leads, and whether this one leads without a quorum. Unlike Raft's metrics, it does not change with each entry.
pub type Leadership = (Leader, bool);

struct Watcher {
    consensus: Consensus,
    shutdown: Shutdown,
    applied: watch::Receiver<u64>,
    leadership: watch::Receiver<Leadership>,
    /// Notified when an agent of `only` changes.
    subscription: Arc<Notify>,
    stale_ok: bool,
    /// The agents to report; all if empty.
    only: BTreeSet<AgentId>,
    /// The index of the last message; `None` before the first.
    told: Option<u64>,
    /// The index that the client reached on another stream; nothing older is sent.
    after_index: u64,
    /// Messages of one index that are not sent yet.
    waiting: VecDeque<api::WatchAgentsResponse>,
}

/// # Errors
/// When an id is invalid, or this replica does not lead and stale reads are not allowed.
pub fn watch(
    consensus: &Consensus,
    leadership: watch::Receiver<Leadership>,
    shutdown: &Shutdown,
    request: &api::WatchAgentsRequest,
) -> Result<impl Stream<Item = Result<api::WatchAgentsResponse, Status>> + Send + use<>, Status> {
    let only = convert::ids(&request.agent_ids, "agent_ids")?;
    let subscription = consensus.machine().view().feed.subscribe(&only);
    let watcher = Watcher {
        consensus: consensus.clone(),
        shutdown: shutdown.clone(),
        applied: consensus.machine().applied(),
        leadership,
        subscription,
        stale_ok: request.stale_ok,
        only,
        told: None,
        after_index: request.after_index,
        waiting: VecDeque::new(),
    };
    // Fail at once, so that the client looks for the leader instead of taking this for an answer.
    watcher.stale()?;
    Ok(unfold(Some(watcher), async |watcher| {
        let mut watcher = watcher?;
        match watcher.next().await {
            Ok(message) => Some((Ok(message), Some(watcher))),
            Err(status) => Some((Err(status), None)),
        }
    }))
}

/// Where to resume. The leader's log has everything that any voter reported, so a client that saw more saw another cluster and gets
/// a full snapshot. A deposed leader may have less, so a majority is asked first.
pub async fn after(consensus: &Consensus, index: u64) -> u64 {
    let beyond = || index > consensus.standing().last_index;
    let elsewhere = beyond() && consensus.linearizable().await.is_ok() && beyond();
    if elsewhere { 0 } else { index }
}

impl Drop for Watcher {
    fn drop(&mut self) {
        self.consensus.machine().view().feed.unsubscribe(&self.only, &self.subscription);
    }
}

impl Watcher {
    async fn next(&mut self) -> Result<api::WatchAgentsResponse, Status> {
        let (alive_at, mut idle) = (tokio::time::Instant::now() + ALIVE_AFTER, false);
        loop {
            if let Some(message) = self.waiting.pop_front() {
                return Ok(message);
            }
            self.consensus.machine().unblocked().await;
            let stale = self.stale()?;
            if self.look(stale) {
                continue;
            }
            if idle {
                let raft_index = self.told.unwrap_or(self.after_index);
                let (known_at_ms, feature_level) = date(self.consensus.machine().view().machine.state());
                return Ok(api::WatchAgentsResponse {
                    raft_index,
                    stale,
                    known_at_ms,
                    feature_level,
                    ..Default::default()
                });
            }
            // Before its first message, a stream waits for this replica to reach `after_index`.
            let every_entry = self.only.is_empty() || self.told.is_none();
            tokio::select! {
                biased;
                () = self.shutdown.begun() => return Err(Status::unavailable("this replica is shutting down")),
                // Senders live as long as the replica; a replica that stops ends the process.
                more = self.applied.changed(), if every_entry => if more.is_err() {
                    return Err(Status::unavailable("this replica has stopped"));
                },
                more = self.leadership.changed() => if more.is_err() {
                    return Err(Status::unavailable("this replica has stopped"));
                },
                () = self.subscription.notified() => {}
                () = tokio::time::sleep_until(alive_at) => idle = true,
            }
        }
    }

    /// Whether this replica's state may be stale. A leader that no majority answers does not know whether it still is one.
    ///
    /// # Errors
    /// When this replica does not lead and stale reads are not allowed.
    fn stale(&self) -> Result<bool, Status> {
        let standing = self.consensus.standing();
        match standing.leader {
            Leader::Me { .. } if !standing.deserted => Ok(false),
            _ if self.stale_ok => Ok(true),
            Leader::Me { .. } => Err(unanswered(&ProposeError::NoQuorum)),
            Leader::Other { address } => Err(unanswered(&ProposeError::NotLeader { leader: address })),
            Leader::Unknown => Err(Status::unavailable("no leader")),
            Leader::Stopped(reason) => Err(Status::unavailable(reason)),
        }
    }

    /// Queues the changes in `waiting`; returns `false` if there are none.
    fn look(&mut self, stale: bool) -> bool {
        let view = self.consensus.machine().view();
        let raft_index = view.last_applied.map_or(0, |log_id| log_id.index);
        // A replica that lags behind the client's last index must not send it an older state.
        if raft_index < self.after_index || self.told == Some(raft_index) {
            return false;
        }
        let from = self.told.unwrap_or(self.after_index);
        let state = view.machine.state();
        let changed = if from == 0 { None } else { view.feed.after(from, &self.only) };
        // Only a whole list can say that an agent was removed.
        let changed = changed.filter(|changed| changed.iter().all(|it| state.roster.agents.contains_key(it)));
        let (whole, agents) = match changed {
            Some(changed) if changed.is_empty() && self.told.is_some() => {
                self.told = Some(raft_index);
                return false;
            }
            Some(changed) => (false, changed.iter().map(|agent_id| agent_view(agent_id, state)).collect()),
            None => (true, agents_of(&self.only, state)),
        };
        let dated = date(state);
        drop(view);
        self.told = Some(raft_index);
        self.waiting = parts(agents, raft_index, whole, stale);
        self.waiting.iter_mut().for_each(|part| (part.known_at_ms, part.feature_level) = dated);
        true
    }
}

/// A state's time, in ms, and its feature level.
fn date(state: &State) -> (i64, u32) {
    (state.now.0, state.feature_level)
}

/// Splits an update into messages of bounded size. Only the last has the index, so a client that is cut off earlier resumes from
/// its previous index.
fn parts(
    agents: Vec<api::AgentView>,
    raft_index: u64,
    whole: bool,
    stale: bool,
) -> VecDeque<api::WatchAgentsResponse> {
    let (part_count, mut agents) = (agents.len().div_ceil(AGENT_COUNT_MAX).max(1), agents.into_iter());
    let mut parts: VecDeque<_> = (0..part_count)
        .map(|_| agents.by_ref().take(AGENT_COUNT_MAX).collect())
        .map(|agents| api::WatchAgentsResponse { agents, stale, ..Default::default() })
        .collect();
    if let Some(first) = parts.front_mut() {
        first.whole = whole;
    }
    if let Some(last) = parts.back_mut() {
        last.raft_index = raft_index;
    }
    parts
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_whole_cluster_comes_in_parts_of_which_the_first_is_whole_and_the_last_has_the_index() {
        let shape = |count: usize| {
            let parts = parts(vec![api::AgentView::default(); count], 7, true, false);
            let one = |it: &api::WatchAgentsResponse| (it.agents.len(), it.whole, it.raft_index);
            parts.iter().map(one).collect::<Vec<_>>()
        };
        assert_eq!(shape(0), [(0, true, 7)]);
        assert_eq!(shape(1_000), [(1_000, true, 7)]);
        assert_eq!(shape(2_001), [(1_000, true, 0), (1_000, false, 0), (1, false, 7)]);
    }
}
