//! The members of the cluster and their changes. A replica is first a learner, and becomes a voter once it has nearly
//! all of the log. One joint step leads from one set of voters to the next, and never to a set whose majority does not
//! answer.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use openraft::async_runtime::watch::WatchReceiver;
use openraft::error::{ClientWriteError, RaftError};
use openraft::{BasicNode, ChangeMembers};
use tokio::sync::MutexGuard;
use tokio::task::JoinSet;
use tokio::time::Instant;

use super::identify::{ANSWER_TIME_MAX, Identity, identify};
use super::network::cause;
use super::{Consensus, Leader};
use crate::clocks::ClockError;

pub const VOTER_COUNT_MAX: usize = 7;
/// A learner that lacks at most this many entries becomes a voter: it receives the rest in less than a heartbeat.
const BEHIND_COUNT_MAX: u64 = 256;
/// How long one request waits for a learner to catch up, or for the membership lock. Shorter than a client's timeout for one
/// attempt.
const PATIENCE: Duration = Duration::from_secs(1);
/// How long a change may take to be committed.
const CHANGE_TIME_MAX: Duration = Duration::from_secs(3);

/// Why a membership change failed or has not finished; a retry shows which.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ChangeError {
    /// Another replica leads, or no leader is known.
    #[error("{}", if leader.is_empty() { "no quorum: this replica knows of no leader" } else { "this replica does not lead" })]
    NotLeader {
        /// The leader's address; empty if there is none.
        leader: String,
    },
    #[error("this replica does not lead: {0}")]
    Clock(#[from] ClockError),
    #[error("another change of the members is under way")]
    UnderWay,
    #[error("no replica of this cluster answers at {address}: {cause}")]
    Silent { address: String, cause: String },
    #[error(
        "replica {node_id} at {address} belonged to a cluster before; start it with an empty data directory to add it"
    )]
    Foreign { node_id: u64, address: String },
    #[error(
        "replica {node_id} at {address} knows the rules up to level {known}, and those of level {held} hold; run a newer version there"
    )]
    Older { node_id: u64, address: String, known: u32, held: u32 },
    #[error("{0} votes; remove it first, and add it with an empty data directory")]
    Votes(u64),
    #[error("no member of the cluster has the node id {0}")]
    Unknown(u64),
    #[error("{0} is the only voter; add another one before it is removed")]
    Last(u64),
    #[error("the cluster has {0} voters already, which is the most there may be")]
    Full(usize),
    #[error("of the {count} voters there would be, {answering} answer and {} must", count / 2 + 1)]
    Minority { count: usize, answering: usize },
    #[error("no other voter can lead now: {0}")]
    NoSuccessor(String),
    #[error("no quorum confirmed the change in time")]
    TimedOut,
    /// This replica has stopped permanently, or openraft refused.
    #[error("the change was not made: {0}")]
    Refused(String),
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Member {
    pub node_id: u64,
    pub address: String,
    pub voting: bool,
}

/// The progress of a replica that is being added.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Added {
    pub node_id: u64,
    pub voting: bool,
    /// How many entries it lacks.
    pub behind_count: u64,
    pub voter_count: usize,
}

impl Consensus {
    /// The members as of the end of the log, by id.
    pub fn members(&self) -> Vec<Member> {
        let metrics = self.raft.metrics();
        let metrics = metrics.borrow_watched();
        let membership = metrics.membership_config.membership();
        let voters: BTreeSet<u64> = membership.voter_ids().collect();
        let member = |(node_id, node): (&u64, &BasicNode)| Member {
            node_id: *node_id,
            address: node.addr.clone(),
            voting: voters.contains(node_id),
        };
        membership.nodes().map(member).collect()
    }

    /// Makes the replica at an address a voter, replacing `replaced` if given. Waits a limited time for it to catch up as a
    /// learner; a retry continues from there.
    pub async fn add(&self, address: &str, replaced: Option<u64>) -> Result<Added, ChangeError> {
        let _changing = self.begin_change().await?;
        let newcomer = self.newcomer(address).await?;
        let (node_id, mut voters) = (newcomer.node_id, self.voters());
        let replaced = match replaced.filter(|id| *id != node_id) {
            Some(id) if voters.contains(&id) => Some(id),
            // A retry: the replacement has already happened.
            Some(_) if voters.contains(&node_id) => None,
            Some(id) => return Err(ChangeError::Unknown(id)),
            None => None,
        };
        if !voters.contains(&node_id) && replaced.is_none() && voters.len() >= VOTER_COUNT_MAX {
            return Err(ChangeError::Full(voters.len()));
        }
        if replaced == Some(self.node_id) {
            return Err(self.resign().await);
        }
        self.take_in(&newcomer, address).await?;
        if voters.contains(&node_id) && replaced.is_none() {
            let behind_count = self.behind_count(node_id);
            return Ok(Added { node_id, voting: true, behind_count, voter_count: voters.len() });
        }
        let behind_count = self.catch_up(node_id).await;
        if behind_count > BEHIND_COUNT_MAX {
            return Ok(Added { node_id, voting: false, behind_count, voter_count: voters.len() });
        }
        voters.insert(node_id);
        if let Some(replaced) = replaced {
            voters.remove(&replaced);
        }
        self.ensure_majority(&voters).await?;
        let voter_count = voters.len();
        tracing::info!(node_id, address, replaced, voter_count, "makes a learner a voter");
        self.change(ChangeMembers::ReplaceAllVoters(voters)).await?;
        let behind_count = self.behind_count(node_id);
        Ok(Added { node_id, voting: true, behind_count, voter_count })
    }

    /// Makes the replica at an address a learner, which it stays until it is [added](Consensus::add). Waits a limited time for
    /// it to catch up. Returns its id and how many entries it lacks.
    pub async fn add_learner(&self, address: &str) -> Result<(u64, u64), ChangeError> {
        let _changing = self.begin_change().await?;
        let newcomer = self.newcomer(address).await?;
        let node_id = newcomer.node_id;
        if self.voters().contains(&node_id) {
            return Err(ChangeError::Votes(node_id));
        }
        self.take_in(&newcomer, address).await?;
        Ok((node_id, self.catch_up(node_id).await))
    }

    /// Identifies the replica at an address, if its program can join this cluster.
    async fn newcomer(&self, address: &str) -> Result<Identity, ChangeError> {
        let identity = identify(&self.cluster, address, false, ANSWER_TIME_MAX, || self.clocks.wall()).await;
        let identity = identity
            .map_err(|status| ChangeError::Silent { address: address.to_owned(), cause: cause(&status) })?;
        let (known, held) =
            (identity.told.as_ref().map_or(0, |told| told.feature_level), self.feature_level());
        if known < held {
            let (node_id, address) = (identity.node_id, address.to_owned());
            return Err(ChangeError::Older { node_id, address, known, held });
        }
        Ok(identity)
    }

    /// Records the replica at an address as a member with that address: as a learner, if it was not a member yet.
    async fn take_in(&self, newcomer: &Identity, address: &str) -> Result<(), ChangeError> {
        let node_id = newcomer.node_id;
        match self.members().into_iter().find(|it| it.node_id == node_id) {
            None if newcomer.formed => Err(ChangeError::Foreign { node_id, address: address.to_owned() }),
            None => {
                let learner = BTreeMap::from([(node_id, BasicNode::new(address))]);
                tracing::info!(node_id, address, "adds a learner");
                self.change(ChangeMembers::AddNodes(learner)).await
            }
            // The member has just identified itself at a new address.
            Some(known) if known.address != address => {
                let moved = BTreeMap::from([(node_id, BasicNode::new(address))]);
                tracing::info!(node_id, from = known.address, to = address, "a member has moved");
                self.change(ChangeMembers::SetNodes(moved)).await
            }
            Some(_) => Ok(()),
        }
    }

    /// Removes a member. Returns whether it was one, and the number of voters.
    pub async fn remove(&self, node_id: u64) -> Result<(bool, usize), ChangeError> {
        let _changing = self.begin_change().await?;
        let mut voters = self.voters();
        if !self.members().iter().any(|it| it.node_id == node_id) {
            return Ok((false, voters.len()));
        }
        if !voters.remove(&node_id) {
            tracing::info!(node_id, "removes a learner");
            self.change(ChangeMembers::RemoveNodes(BTreeSet::from([node_id]))).await?;
            return Ok((true, voters.len()));
        }
        if voters.is_empty() {
            return Err(ChangeError::Last(node_id));
        }
        self.ensure_majority(&voters).await?;
        if node_id == self.node_id {
            return Err(self.resign().await);
        }
        let voter_count = voters.len();
        tracing::info!(node_id, voter_count, "removes a voter");
        self.change(ChangeMembers::ReplaceAllVoters(voters)).await?;
        Ok((true, voter_count))
    }

    /// A new leader's first task: completes a membership change that its predecessor began, and updates its own address in the
    /// membership.
    pub async fn settle(&self, address: &str) -> Result<(), ChangeError> {
        let moved = || self.members().iter().any(|it| it.node_id == self.node_id && it.address != address);
        if !self.half_changed() && !moved() {
            return Ok(());
        }
        let _changing = self.begin_change().await?;
        if moved() {
            let moved = BTreeMap::from([(self.node_id, BasicNode::new(address))]);
            self.change(ChangeMembers::SetNodes(moved)).await?;
        }
        Ok(())
    }

    /// Takes the membership lock. Requires that this replica leads and that no change is half done.
    pub(super) async fn begin_change(&self) -> Result<MutexGuard<'_, ()>, ChangeError> {
        self.ensure_leads()?;
        let turn = tokio::time::timeout(PATIENCE, self.changing.lock()).await;
        let turn = turn.map_err(|_| ChangeError::UnderWay)?;
        self.ensure_leads()?;
        if self.half_changed() {
            tracing::info!("ends a change of the voters that was begun before");
            self.change(ChangeMembers::AddVoterIds(BTreeSet::new())).await?;
        }
        Ok(turn)
    }

    /// Whether the membership is in joint consensus: both sets of voters decide until the change ends.
    fn half_changed(&self) -> bool {
        let metrics = self.raft.metrics();
        let metrics = metrics.borrow_watched();
        metrics.membership_config.membership().get_joint_config().len() > 1
    }

    fn ensure_leads(&self) -> Result<(), ChangeError> {
        let standing = self.standing();
        match standing.leader {
            // This leader is partitioned off: the others have elected another by now, and the client must look for it.
            Leader::Me { .. } if standing.deserted => Err(ChangeError::NotLeader { leader: String::new() }),
            Leader::Me { .. } => Ok(self.clocks.trust().permits()?),
            Leader::Other { address } => Err(ChangeError::NotLeader { leader: address }),
            Leader::Unknown => Err(ChangeError::NotLeader { leader: String::new() }),
            Leader::Stopped(reason) => Err(ChangeError::Refused(reason)),
        }
    }

    /// Transfers leadership because this replica is about to be removed; the client is redirected to the new leader.
    async fn resign(&self) -> ChangeError {
        match self.hand_over_in_turn(None).await {
            Ok(handed) => ChangeError::NotLeader { leader: handed.address },
            Err(error) => error,
        }
    }

    /// Commits a change, through joint consensus where needed.
    async fn change(&self, change: ChangeMembers<u64, BasicNode>) -> Result<(), ChangeError> {
        // openraft refuses a change until the leader has committed an entry of its own term.
        let mut metrics = self.raft.metrics();
        let established = metrics.wait_until(|it| {
            it.current_leader != Some(self.node_id)
                || it.last_applied.is_some_and(|applied| applied.leader_id == it.vote.leader_id)
        });
        if tokio::time::timeout(CHANGE_TIME_MAX, established).await.is_err() {
            return Err(ChangeError::TimedOut);
        }
        let raft = self.raft.clone();
        // A separate task, so that a cancelled request cannot leave the change half done.
        let changed = tokio::spawn(async move { raft.change_membership(change, false).await });
        match tokio::time::timeout(CHANGE_TIME_MAX, changed).await {
            Ok(Ok(Ok(_))) => Ok(()),
            // Another leader has either dropped or adopted the change; a retry there shows which.
            Ok(Ok(Err(RaftError::APIError(
                ClientWriteError::ForwardToLeader(forward) | ClientWriteError::LogEntryDiscarded(forward),
            )))) => {
                let leader = forward.leader_node.map(|node| node.addr).unwrap_or_default();
                Err(ChangeError::NotLeader { leader })
            }
            Ok(Ok(Err(RaftError::APIError(ClientWriteError::ChangeMembershipError(error))))) => match error {
                openraft::error::ChangeMembershipError::InProgress(_) => Err(ChangeError::UnderWay),
                error => Err(ChangeError::Refused(error.to_string())),
            },
            Ok(Ok(Err(RaftError::APIError(ClientWriteError::PreconditionFailed(error))))) => {
                Err(ChangeError::Refused(error.to_string()))
            }
            Ok(Ok(Err(RaftError::Fatal(error)))) => Err(ChangeError::Refused(error.to_string())),
            Ok(Err(error)) => Err(ChangeError::Refused(error.to_string())),
            Err(_) => Err(ChangeError::TimedOut),
        }
    }

    pub(super) fn voters(&self) -> BTreeSet<u64> {
        let metrics = self.raft.metrics();
        let metrics = metrics.borrow_watched();
        metrics.membership_config.membership().voter_ids().collect()
    }

    /// How many entries of this leader's log a member lacks, as far as is known here.
    fn behind_count(&self, node_id: u64) -> u64 {
        let metrics = self.raft.metrics();
        let metrics = metrics.borrow_watched();
        let has = metrics.replication.as_ref().and_then(|them| them.get(&node_id).copied().flatten());
        // Entries are counted from zero.
        let end = |index: Option<u64>| index.map_or(0, |index| index + 1);
        end(metrics.last_log_index).saturating_sub(end(has.map(|log_id| log_id.index)))
    }

    /// Waits a limited time for a learner to have nearly all of the log; returns how many entries it lacks.
    async fn catch_up(&self, node_id: u64) -> u64 {
        let (mut changes, until) = (self.watch(), Instant::now() + PATIENCE);
        loop {
            let behind_count = self.behind_count(node_id);
            if behind_count <= BEHIND_COUNT_MAX && self.heard_of(node_id) {
                return behind_count;
            }
            match tokio::time::timeout_at(until, changes.changed()).await {
                Ok(true) => {}
                // A member that never answered counts as too far behind, however short the log is.
                Ok(false) | Err(_) => return behind_count.max(BEHIND_COUNT_MAX + 1),
            }
        }
    }

    /// Whether a member has confirmed any part of the log to this leader.
    fn heard_of(&self, node_id: u64) -> bool {
        let metrics = self.raft.metrics();
        let metrics = metrics.borrow_watched();
        metrics.replication.as_ref().is_some_and(|them| them.get(&node_id).is_some_and(Option::is_some))
    }

    /// Whether a majority of these answers, this replica included.
    async fn ensure_majority(&self, voters: &BTreeSet<u64>) -> Result<(), ChangeError> {
        let answering = self.answering(voters).await.len();
        match answering * 2 > voters.len() {
            true => Ok(()),
            false => Err(ChangeError::Minority { count: voters.len(), answering }),
        }
    }

    /// Which of these answer, this replica included.
    pub(super) async fn answering(&self, voters: &BTreeSet<u64>) -> BTreeSet<u64> {
        let mut asked = JoinSet::new();
        for Member { node_id, address, .. } in self.members() {
            if !voters.contains(&node_id) || node_id == self.node_id {
                continue;
            }
            let (cluster, clocks) = (self.cluster.clone(), self.clocks.clone());
            asked.spawn(async move {
                let answered = identify(&cluster, &address, false, ANSWER_TIME_MAX, || clocks.wall()).await;
                answered.ok().map(|it| it.node_id).filter(|answered| *answered == node_id)
            });
        }
        let own = voters.get(&self.node_id).copied();
        asked.join_all().await.into_iter().flatten().chain(own).collect()
    }
}
