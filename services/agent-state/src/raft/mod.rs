//! The only module that uses openraft. Other modules see a [`Consensus`] that takes commands and names the leader.
//!
//! `docs/adr/0001-openraft-line.md` lists known problems of openraft and their remedies. What is absent: a configured
//! or reused replica id, a message without a deadline, and an election by openraft's own timer.

mod admin;
mod commits;
mod election;
mod identify;
mod members;
mod message;
mod network;
mod propose;
mod quorum;
mod receive;
mod replication;
mod server;
mod transfer;
mod waiting;

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::time::Duration;

use openraft::async_runtime::watch::WatchReceiver;
use openraft::{BasicNode, ReadPolicy, ServerState, SnapshotPolicy};
use tokio::sync::Mutex;
use trunkline_agent_state_api::v1 as api;
use trunkline_agent_state_rules::Reply;
use trunkline_model::vocabulary::{AgentId, NodeId, SessionId, Timestamp};
use trunkline_runtime::shutdown::Shutdown;

pub use self::admin::Admin;
use self::election::{LastHeartbeat, Timing};
pub use self::identify::{ANSWER_TIME_MAX, Identity, PeerPoller, PeerReport, Role, identify, majority_of};
pub use self::members::{Added, ChangeError, Member, VOTER_COUNT_MAX};
use self::network::Reachability;
pub use self::network::cause;
pub use self::propose::ProposeError;
use self::propose::{Proposer, WriteTurn};
use self::quorum::Quorum;
use self::receive::Receiver;
pub use self::server::Server;
pub use self::transfer::{HandedOver, TakeOverError};
pub use self::waiting::Party;
use crate::clocks::Clocks;
use crate::config::Config;
use crate::store::raft_types::{LogId, MetricsReceiver, Raft, TypeConfig};
use crate::store::wal::Wal;
use crate::store::{MachineStore, Store};

/// How long a heartbeat may take before it counts as lost.
const HEARTBEAT_TIME_MAX_MS: u64 = 500;

#[derive(Debug, thiserror::Error)]
pub enum ConsensusError {
    #[error("raft configuration is wrong")]
    Config(#[from] openraft::ConfigError),
    #[error("raft replica failed")]
    Fatal(#[from] openraft::error::Fatal<TypeConfig>),
    #[error("could not start the raft replica")]
    Start(#[from] openraft::error::RaftError<TypeConfig, openraft::ConfigError>),
    #[error("could not form the cluster: {0}")]
    Form(String),
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Leader {
    Me {
        term: u64,
    },
    Other {
        /// The address, as in the membership.
        address: String,
    },
    Unknown,
    /// This replica has stopped permanently and must be started again.
    Stopped(String),
}

impl Leader {
    /// The leader's address, if it is another replica.
    pub fn elsewhere(self) -> Option<String> {
        match self {
            Self::Other { address } => Some(address),
            Self::Me { .. } | Self::Unknown | Self::Stopped(_) => None,
        }
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ReplicaStatus {
    pub leader: Leader,
    pub leader_id: Option<u64>,
    pub role: Role,
    pub term: u64,
    pub last_index: u64,
    pub applied_index: u64,
    /// Whether this replica leads and too few voters have answered it lately.
    pub deserted: bool,
}

/// The parts of a [`ReplicaStatus`] whose changes require action.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct StatusSummary {
    runs: bool,
    term: u64,
    role: ServerState,
    leader_id: Option<u64>,
    deserted: bool,
    /// Whether it has applied its log, up to the allowed lag.
    current: bool,
}

/// One running replica. Cheap to clone; clones share their state.
#[derive(Clone)]
pub struct Consensus {
    raft: Raft,
    cluster: String,
    node_id: u64,
    machine: MachineStore,
    wal: Wal,
    proposer: Proposer,
    clocks: Clocks,
    reach: Reachability,
    receiver: Receiver,
    quorum: Quorum,
    pulse: LastHeartbeat,
    timing: Timing,
    /// Whether it sends heartbeats while it leads.
    speaks: Arc<AtomicBool>,
    /// Held while an entry with commands is under way, and while the leadership is transferred.
    turn: WriteTurn,
    /// Held while the members are changed or the leadership is transferred.
    changing: Arc<Mutex<()>>,
    /// Whether it is about to stop.
    leaving: Arc<AtomicBool>,
    feature_level_max: u32,
    site: String,
    /// How long a voter grants no vote after it last heard from a leader.
    leader_lease: Duration,
}

impl Consensus {
    /// Starts the replica whose data is in `store`. It follows; it leads only once it [campaigns](Consensus::campaign), unless
    /// it is alone.
    pub async fn start(
        config: &Config,
        store: Store,
        clocks: Clocks,
        standalone: Option<NodeId>,
    ) -> Result<Self, ConsensusError> {
        let raft_config = openraft::Config {
            cluster_name: config.cluster.clone(),
            // Only the heartbeat timeout: `election` sends the heartbeats.
            heartbeat_interval: (config.election_ms - 2).clamp(1, HEARTBEAT_TIME_MAX_MS),
            election_timeout_min: config.election_ms - 1,
            // The leader lease: a voter grants no vote for this long after it last heard from a leader.
            election_timeout_max: config.election_ms,
            install_snapshot_timeout: 10_000,
            snapshot_max_chunk_size: 1 << 20,
            max_payload_entries: 64,
            snapshot_policy: SnapshotPolicy::LogsSinceLast(config.snapshot_every),
            replication_lag_threshold: config.snapshot_every + config.log_keep,
            max_in_snapshot_log_to_keep: config.log_keep,
            enable_elect: false,
            enable_heartbeat: false,
            // A former leader would stand as it starts, without a pre-vote, and depose its successor. Alone it has none.
            enable_leader_restore: Some(config.peers.len() <= 1),
            // What is in the log goes to the followers at once, while it is being made durable here.
            broadcast_submitted_on_append: Some(true),
            // The same back-off as in openraft 0.9, so that a returning voter is not kept waiting.
            backoff: Some("200ms 200ms 200ms".to_owned()),
            ..openraft::Config::default()
        };
        let raft_config = Arc::new(raft_config.validate()?);
        let Store { node_id, wal, machine, .. } = store;
        let reach = Reachability::default();
        let peers = network::Peers { cluster: config.cluster.clone(), node_id, reach: reach.clone() };
        let raft = Raft::new(node_id, raft_config, peers, wal.clone(), machine.clone()).await?;
        let quorum = Quorum::new(Duration::from_millis(2 * config.election_ms));
        let (turn, changing, leaving) = (WriteTurn::default(), Arc::default(), Arc::default());
        let time_max = Duration::from_millis(config.propose_timeout_ms);
        let proposer =
            Proposer::start(raft.clone(), quorum.clone(), clocks.clone(), standalone, turn.clone(), time_max);
        let cluster = config.cluster.clone();
        let consensus = Self {
            raft,
            cluster,
            node_id,
            machine,
            wal,
            proposer,
            clocks,
            reach,
            receiver: Receiver::default(),
            quorum,
            pulse: LastHeartbeat::new(),
            timing: Timing::of(config),
            speaks: Arc::new(AtomicBool::new(true)),
            turn,
            changing,
            leaving,
            feature_level_max: config.feature_level_max,
            site: config.site.clone(),
            leader_lease: Duration::from_millis(config.election_ms),
        };
        if consensus.alone() {
            // This is the only voter: no need to wait for a time-out.
            consensus.raft.trigger().elect(false).await?;
        }
        Ok(consensus)
    }

    pub fn node_id(&self) -> u64 {
        self.node_id
    }

    pub fn machine(&self) -> &MachineStore {
        &self.machine
    }

    /// The index of the last entry applied and, when it is wanted, the digest of the state at exactly that index, in
    /// hexadecimal; else an empty text.
    pub async fn applied(&self, hashed: bool) -> (u64, String) {
        let (machine, index_of) =
            (self.machine.clone(), |it: Option<LogId>| it.map_or(0, |log_id| log_id.index));
        if !hashed {
            return (index_of(machine.view().last_applied), String::new());
        }
        // Hashing walks the whole state and must not block other tasks.
        let hashing = tokio::task::spawn_blocking(move || {
            let (last_applied, _, state) = machine.copy_state();
            (index_of(last_applied), state.hash().to_string())
        });
        hashing.await.unwrap_or_default()
    }

    pub fn feature_level(&self) -> u32 {
        self.machine.view().machine.state().feature_level
    }

    /// The highest feature level that this replica agrees to.
    pub fn feature_level_max(&self) -> u32 {
        self.feature_level_max
    }

    pub fn clocks(&self) -> &Clocks {
        &self.clocks
    }

    /// The time to stamp into a command that is about to be proposed here.
    ///
    /// # Errors
    /// [`ProposeError::Clock`] when this replica must not lead because of its clock; [`ProposeError::NotLeader`] when another
    /// replica leads instead.
    pub fn stamp(&self) -> Result<Timestamp, ProposeError> {
        self.clocks.stamp().map_err(|error| match self.standing().leader {
            Leader::Other { address } => ProposeError::NotLeader { leader: address },
            Leader::Me { .. } | Leader::Unknown | Leader::Stopped(_) => ProposeError::Clock(error),
        })
    }

    /// The addresses of the other voters; `None` while this replica belongs to no cluster.
    pub fn others(&self) -> Option<Vec<String>> {
        let metrics = self.raft.metrics();
        let metrics = metrics.borrow_watched();
        let membership = metrics.membership_config.membership();
        let mut voters = membership.voter_ids().peekable();
        voters.peek()?;
        let others = voters.filter(|id| *id != self.node_id);
        Some(others.filter_map(|id| membership.get_node(&id)).map(|node| node.addr.clone()).collect())
    }

    /// The gRPC service for the other replicas. Its calls end when `closing` begins.
    pub fn server(&self, closing: &Shutdown) -> Server {
        Server { consensus: self.clone(), closing: closing.clone() }
    }

    pub fn admin(&self) -> Admin {
        Admin(self.clone())
    }

    /// Proposes a client's command and waits for the index of its entry and the result of applying it.
    pub async fn propose(
        &self,
        party: Party,
        command_id: &str,
        command: api::LoggedCommand,
    ) -> Result<(u64, Reply), ProposeError> {
        self.proposer.propose(party, command_id, command).await.map_err(|error| self.as_of_now(error))
    }

    /// Takes a desktop's heartbeat without an entry, and returns until when its session lasts. `None` when it must be proposed.
    pub fn hear(&self, agent_id: &AgentId, session_id: &SessionId) -> Option<Timestamp> {
        let now = self.clocks.stamp().ok()?;
        let term = {
            let metrics = self.raft.metrics();
            let metrics = metrics.borrow_watched();
            Quorum::leased(&metrics, self.leader_lease).then_some(metrics.current_term)?
        };
        self.machine.view().machine.hear(term, agent_id, session_id, now)
    }

    /// Clients are not sent to a leader that has been silent for long.
    fn as_of_now(&self, error: ProposeError) -> ProposeError {
        match error {
            ProposeError::NotLeader { .. } if self.lost() => {
                ProposeError::NotLeader { leader: String::new() }
            }
            other => other,
        }
    }

    /// Adds a command to the next entry, or soon to an entry of its own. Its result is discarded.
    pub fn take_along(&self, command: api::LoggedCommand) {
        self.proposer.take_along(command);
    }

    /// Returns once the applied state holds everything that was acknowledged before the call.
    ///
    /// # Errors
    /// When this replica does not lead or no quorum confirms that it does.
    pub async fn linearizable(&self) -> Result<(), ProposeError> {
        use openraft::error::{LinearizableReadError, RaftError};
        // Check first: the quorum request acts as a heartbeat, and would keep the others following even a leader that receives
        // none of their replies.
        self.stamp()?;
        if self.quorum.silent(&self.raft.metrics().borrow_watched()) {
            return Err(ProposeError::NoQuorum);
        }
        match self.raft.ensure_linearizable(ReadPolicy::ReadIndex).await {
            Ok(_) => Ok(()),
            Err(RaftError::APIError(LinearizableReadError::ForwardToLeader(forward))) => {
                let leader = forward.leader_node.map(|node| node.addr).unwrap_or_default();
                Err(self.as_of_now(ProposeError::NotLeader { leader }))
            }
            Err(RaftError::APIError(LinearizableReadError::QuorumNotEnough(_))) => {
                Err(ProposeError::NoQuorum)
            }
            Err(RaftError::Fatal(error)) => Err(ProposeError::Stopped(error.to_string())),
        }
    }

    pub fn standing(&self) -> ReplicaStatus {
        let metrics = self.raft.metrics();
        let metrics = metrics.borrow_watched();
        let leader_id = metrics.current_leader.filter(|id| *id == self.node_id || !self.lost());
        let leader = match (&metrics.running_state, leader_id) {
            (Err(fatal), _) => Leader::Stopped(fatal.to_string()),
            (Ok(()), Some(id)) if id == self.node_id && metrics.state == ServerState::Leader => {
                Leader::Me { term: metrics.current_term }
            }
            (Ok(()), Some(id)) if id != self.node_id => {
                let node = metrics.membership_config.membership().get_node(&id);
                Leader::Other { address: node.map(|node| node.addr.clone()).unwrap_or_default() }
            }
            (Ok(()), _) => Leader::Unknown,
        };
        let role = match metrics.state {
            ServerState::Leader => Role::Leader,
            ServerState::Candidate => Role::Candidate,
            ServerState::Learner => Role::Learner,
            ServerState::Follower | ServerState::Shutdown => Role::Follower,
        };
        ReplicaStatus {
            leader,
            leader_id,
            role,
            term: metrics.current_term,
            last_index: metrics.last_log_index.unwrap_or_default(),
            applied_index: metrics.last_applied.map_or(0, |log_id| log_id.index),
            deserted: self.quorum.silent(&metrics),
        }
    }

    /// A summary of this replica's status; it is current when at most `lag_max` entries remain to be applied.
    pub fn glance(&self, lag_max: u64) -> StatusSummary {
        let metrics = self.raft.metrics();
        let metrics = metrics.borrow_watched();
        let applied = metrics.last_applied.map_or(0, |log_id| log_id.index);
        StatusSummary {
            runs: metrics.running_state.is_ok(),
            term: metrics.current_term,
            role: metrics.state,
            leader_id: metrics.current_leader,
            deserted: self.quorum.silent(&metrics),
            current: metrics.last_log_index.unwrap_or_default() <= applied + lag_max,
        }
    }

    /// Follows every change of [`Consensus::standing`].
    pub fn watch(&self) -> Changes {
        Changes(self.raft.metrics())
    }

    pub async fn formed(&self) -> Result<bool, ConsensusError> {
        Ok(self.raft.is_initialized().await?)
    }

    /// Forms a new cluster of these replicas and addresses. Called once, on one pristine replica.
    ///
    /// # Errors
    /// When it belongs to a cluster already.
    pub async fn form(&self, members: BTreeMap<u64, String>) -> Result<(), ConsensusError> {
        let members: BTreeMap<u64, BasicNode> =
            members.into_iter().map(|(id, address)| (id, BasicNode::new(address))).collect();
        self.raft.initialize(members).await.map_err(|error| ConsensusError::Form(error.to_string()))
    }

    pub async fn snapshot(&self) {
        if let Err(error) = self.raft.trigger().snapshot().await {
            tracing::warn!(%error, "could not begin a snapshot");
        }
    }

    /// Stops the replica. What it has acknowledged is durable already.
    pub async fn stop(&self) {
        if let Err(error) = self.raft.shutdown().await {
            tracing::error!(%error, "raft replica panicked");
        }
    }

    fn alone(&self) -> bool {
        let metrics = self.raft.metrics();
        let metrics = metrics.borrow_watched();
        metrics.membership_config.voter_ids().eq([self.node_id])
    }
}

pub struct Changes(MetricsReceiver);

impl Changes {
    /// Resolves at the next change, and returns whether there can be another. Cancel-safe.
    pub async fn changed(&mut self) -> bool {
        self.0.changed().await.is_ok()
    }
}
