//! Agent-state: agents, reservations and leases, replicated by Raft.
//!
//! The rules are in `trunkline_agent_state_rules`. This crate adds the disk ([`store`]), the replicas ([`raft`]), the
//! check of requests ([`door`]), and the duties of the leader: time, the outbox, the directory.

mod admission;
pub mod clocks;
mod codes;
mod config;
pub mod convert;
mod history;
mod lead;
mod moves;
mod notes;
mod outbox;
pub mod raft;
mod roster;
mod service;
pub mod store;
mod view;
mod watch;

use std::collections::BTreeMap;
use std::net::TcpListener;
use std::sync::Arc;
use std::time::Duration;

use tonic::service::Routes;
use trunkline_agent_state_api::v1::agent_state_service_server::AgentStateServiceServer;
use trunkline_agent_state_rules::clocks::{Verdict, judge};
use trunkline_model::vocabulary::Millis;
use trunkline_runtime::grpc;
use trunkline_runtime::health::{Component, spawn_vital};
use trunkline_runtime::shutdown::Shutdown;
use trunkline_runtime::telemetry::names;
use trunkline_runtime_host::platform::{Platform, ServiceFuture};
use trunkline_runtime_host::shared_directory::SharedDirectory;

use crate::admission::Admission;
use crate::clocks::{ClockFactory, Clocks};
use crate::codes::Codes;
pub use crate::config::Config;
use crate::history::Gate;
pub use crate::history::{LOG_MISMATCH, VOTERS_MISMATCH};
use crate::lead::Leading;
use crate::raft::{ANSWER_TIME_MAX, Consensus, ConsensusError, Leader, identify};
use crate::service::Service;
use crate::store::{RaftStoreError, Store};

/// How many entries of its log a follower may have left to apply and still be ready.
const LAG_MAX: u64 = 1_000;
/// How large the state database is on disk, in bytes, as of the last snapshot.
const STATE_BYTES: &str = "trunkline.agent_state.state.bytes";
/// How long the last snapshot took, in ms.
const SNAPSHOT_MS: &str = "trunkline.agent_state.snapshot.ms";
/// The pause between attempts to find the other voters.
const PAUSE: Duration = Duration::from_millis(200);

#[derive(Debug, thiserror::Error)]
pub enum AgentStateError {
    #[error("configuration of agent-state is wrong: {0}")]
    Config(String),
    #[error("could not open the data of agent-state")]
    Store(#[from] RaftStoreError),
    #[error("could not open the data of agent-state")]
    Open(#[from] tokio::task::JoinError),
    /// The disk failed, or this replica cannot read what the others wrote.
    #[error(transparent)]
    Failed(Arc<RaftStoreError>),
    #[error("agent-state replica failed")]
    Consensus(#[from] ConsensusError),
    #[error("agent-state replica has stopped: {0}")]
    Stopped(String),
    #[error("could not serve agent-state")]
    Serve(#[from] grpc::ServeError),
    #[error("could not read the address of agent-state")]
    Address(#[from] std::io::Error),
}

/// Runs one replica until shutdown begins. Its data is under `<data_dir>/agent-state`.
///
/// # Errors
/// When its data is damaged beyond repair, its disk or the replica fails. It can be started again.
pub async fn run(
    config: Config,
    listener: TcpListener,
    platform: Platform,
    shutdown: Shutdown,
) -> Result<(), AgentStateError> {
    let clock = platform.clock.clone();
    run_by(config, listener, platform, Arc::new(move || clock.afresh()), shutdown).await
}

/// As [`run`], for a group in which each voter has an embedded log of its own, as when the voters alone are tested. No such log
/// has all facts, so the voters are not compared with it.
pub fn run_with_own_log(
    config: Config,
    listener: TcpListener,
    platform: Platform,
    shutdown: Shutdown,
) -> ServiceFuture<AgentStateError> {
    let clock = platform.clock.clone();
    Box::pin(replicate(config, listener, platform, Arc::new(move || clock.afresh()), shutdown, false))
}

/// As [`run`], where `afresh` gives the machine's clock, which voters compare.
pub fn run_by(
    config: Config,
    listener: TcpListener,
    platform: Platform,
    afresh: ClockFactory,
    shutdown: Shutdown,
) -> ServiceFuture<AgentStateError> {
    Box::pin(replicate(config, listener, platform, afresh, shutdown, true))
}

async fn replicate(
    config: Config,
    listener: TcpListener,
    platform: Platform,
    afresh: ClockFactory,
    shutdown: Shutdown,
    shared_log: bool,
) -> Result<(), AgentStateError> {
    config.check().map_err(AgentStateError::Config)?;
    let platform = platform.for_service("agent-state");
    let health = Healths {
        clock: platform.health.component("agent-state/clock"),
        raft: platform.health.component("agent-state/raft"),
        outbox: platform.health.component("agent-state/outbox"),
    };
    let mut config = config;
    if config.advertise.is_empty() {
        config.advertise = listener.local_addr()?.to_string();
    }
    let dir = platform.data_dir.join(trunkline_runtime_log::settings::VOTER_DIR);
    std::fs::create_dir_all(&dir)?;
    let (segment_bytes, minted) = (config.wal_segment_bytes, platform.mint.random());
    let store = tokio::task::spawn_blocking(move || Store::open(&dir, segment_bytes, minted)).await??;
    let failure = store.failure.clone();
    // The process's clock ignores a jump ahead, which the voters must judge.
    let clocks = Clocks::new(platform.clock.afresh(), afresh, Millis(config.clock_skew_ms_max.cast_signed()));
    let standalone = platform.standalone.holds().then(|| platform.node_id.clone());
    let consensus = Consensus::start(&config, store, clocks, standalone).await?;
    tracing::info!(node_id = consensus.node_id(), address = config.advertise, "agent-state replica runs");

    let codes = Codes::default();
    let gate = Gate::new(shared_log, platform.telemetry.gauge(names::HISTORY_MISMATCH, &[]));
    let leadership = tokio::sync::watch::Sender::new((Leader::Unknown, false));
    let service = Service {
        heartbeats: Admission::for_heartbeats(),
        streams: std::array::from_fn(|_| Admission::for_streams()),
        leadership: leadership.subscribe(),
        keys: platform.keys.clone(),
        consensus: consensus.clone(),
        codes: codes.clone(),
        gate: gate.clone(),
        mint: platform.mint.clone(),
        telemetry: platform.telemetry.clone(),
        log: platform.log.clone(),
        shutdown: shutdown.clone(),
    };
    let service = AgentStateServiceServer::new(service);
    let closing = Shutdown::new();
    let routes = Routes::new(service)
        .add_service(consensus.server(&closing).into_service())
        .add_service(consensus.admin().into_service());
    let routes = platform.audit_direct_calls("agent-state", routes, &shutdown);
    // A task of its own: the others below wait for the machine's lock, and heartbeats must not.
    let candidate = consensus.clone();
    let campaign =
        OwnedTask(spawn_vital("agent-state elections", async move { match candidate.campaign().await {} }));
    let ended = tokio::select! {
        biased;
        served = platform.serve(listener, routes, &closing) => served.map_err(Into::into),
        error = failure.failed() => Err(AgentStateError::Failed(error)),
        ended = watch(&config, &consensus, &codes, &gate, &platform, &health, &leadership) => ended,
        never = Box::pin(gate.check_as_follower(&consensus, &platform.log)) => match never {},
        ended = form(&config, &consensus) => ended,
        never = clocks::keep(&config, &consensus, &health.clock) => match never {},
        never = leave(&consensus, &shutdown, &closing) => match never {},
    };
    // Connections outlive their server while they have an open call, and keep the data in use.
    closing.begin();
    campaign.end().await;
    consensus.stop().await;
    // openraft may report a consequence before the store reports its cause.
    match (ended, failure.seen()) {
        (Err(AgentStateError::Stopped(_)), Some(error)) => Err(AgentStateError::Failed(error)),
        (ended, _) => ended,
    }
}

struct Healths {
    clock: Component,
    raft: Component,
    outbox: Component,
}

/// Forms the cluster if it is new. Returns only with an error.
///
/// Ids are generated by each replica, so the first of the configured voters asks the others for theirs. It forms the cluster only
/// when none of them belongs to one: a replica that lost its disk must not found a second cluster. And only with a clock that is
/// not ahead of theirs: the replica that forms it leads it.
async fn form(config: &Config, consensus: &Consensus) -> Result<(), AgentStateError> {
    if !consensus.formed().await? && config.rank() == 0 {
        let (others, clocks) = (config.others().collect::<Vec<_>>(), consensus.clocks());
        let skew_max = Millis(config.clock_skew_ms_max.cast_signed());
        let members = loop {
            let mut members = BTreeMap::from([(consensus.node_id(), config.advertise.clone())]);
            let mut offsets = Vec::new();
            for peer in &others {
                let wall = || clocks.wall();
                match identify(&config.cluster, peer, false, ANSWER_TIME_MAX, wall).await {
                    Ok(it) if it.formed => {
                        tracing::error!(
                            peer,
                            "peer belongs to a cluster already; this replica waits to be added to it"
                        );
                        return std::future::pending().await;
                    }
                    Ok(it) => {
                        members.insert(it.node_id, (*peer).clone());
                        offsets.extend(it.told.map(|told| told.offset));
                    }
                    Err(status) => tracing::debug!(peer, reason = status.message(), "waits for a voter"),
                }
            }
            let ahead = matches!(judge(&offsets, others.len() + 1, skew_max), Some(Verdict::Off { .. }));
            if members.len() > others.len() && !ahead {
                break members;
            }
            tokio::time::sleep(PAUSE).await;
        };
        tracing::info!(voters = members.len(), "forms the cluster");
        consensus.form(members).await?;
    }
    std::future::pending().await
}

/// On shutdown, transfers leadership if this replica leads, and only then stops serving: a transfer costs less than an election.
async fn leave(consensus: &Consensus, shutdown: &Shutdown, closing: &Shutdown) -> ! {
    shutdown.begun().await;
    if let Err(reason) = consensus.leave().await {
        // The transfer fails for the last voter when the whole cluster stops. In any other case the remaining voters elect a
        // leader.
        tracing::info!(%reason, "stops as the leader");
    }
    closing.begin();
    std::future::pending().await
}

/// Leads while this replica is the leader, and reports its health. Ends only with an error.
async fn watch(
    config: &Config,
    consensus: &Consensus,
    codes: &Codes,
    gate: &Gate,
    platform: &Platform,
    health: &Healths,
    leadership: &tokio::sync::watch::Sender<watch::Leadership>,
) -> Result<(), AgentStateError> {
    let (mut changes, mut trusted) = (consensus.watch(), consensus.clocks().watch());
    let telemetry = &platform.telemetry;
    // The term in which this replica led at the last check, and its leader tasks.
    let mut led: Option<Option<u64>> = None;
    let mut duties: Option<OwnedTask> = None;
    // It outlasts a term, so that frequent elections do not each fold the directory.
    let directory = SharedDirectory::default();
    loop {
        let permitted = trusted.borrow_and_update().permits();
        let seen = consensus.glance(LAG_MAX);
        let standing = consensus.standing();
        let present = (standing.leader.clone(), standing.deserted);
        if *leadership.borrow() != present {
            leadership.send_replace(present);
        }
        if consensus.others().is_some_and(|voters| !voters.is_empty()) {
            platform.standalone.end();
        }
        telemetry.gauge(names::RAFT_TERM, &[]).set(standing.term.cast_signed());
        telemetry.gauge(names::RAFT_APPLIED_INDEX, &[]).set(standing.applied_index.cast_signed());
        telemetry.gauge(STATE_BYTES, &[]).set(consensus.machine().state_bytes().cast_signed());
        telemetry.gauge(SNAPSHOT_MS, &[]).set(consensus.machine().snapshot_ms().cast_signed());
        let lag = standing.last_index.saturating_sub(standing.applied_index);
        match &standing.leader {
            Leader::Me { .. } => match &permitted {
                Ok(()) if standing.deserted => health.raft.not_ready("no quorum"),
                Ok(()) => health.raft.ready(),
                Err(why) => health.raft.not_ready(format!("leads no more: {why}")),
            },
            Leader::Other { .. } if lag <= LAG_MAX => health.raft.ready(),
            Leader::Other { .. } => health.raft.not_ready(format!("catching up, {lag} entries behind")),
            Leader::Unknown => health.raft.not_ready("no leader"),
            Leader::Stopped(reason) => {
                health.raft.not_ready("stopped");
                return Err(AgentStateError::Stopped(reason.clone()));
            }
        }
        let term = match standing.leader {
            Leader::Me { term } if permitted.is_ok() => Some(term),
            _ => None,
        };
        telemetry.gauge(names::RAFT_LEADS, &[]).set(i64::from(term.is_some()));
        if led != Some(term) {
            led = Some(term);
            if let Some(duties) = duties.take() {
                duties.end().await;
            }
            match term {
                Some(term) => {
                    let leading = Leading {
                        consensus: consensus.clone(),
                        term,
                        log: platform.log.clone(),
                        directory: directory.clone(),
                        codes: codes.clone(),
                        mint: platform.mint.clone(),
                        health: health.outbox.clone(),
                        gate: gate.clone(),
                        address: config.advertise.clone(),
                        lane_epoch_every: config.lane_epoch_every,
                    };
                    duties = Some(OwnedTask(spawn_vital("agent-state leader", Box::pin(leading.run()))));
                }
                // Only the leader publishes.
                None => {
                    codes.forget();
                    gate.stop_refusing();
                    health.outbox.ready();
                }
            }
        }
        let (outbox, leases) = {
            let view = consensus.machine().view();
            let state = view.machine.state();
            // Commands proposed here must not seem older than what was applied.
            let moved = consensus.clocks().not_before(state.now).max(platform.clock.not_before(state.now));
            if moved > Millis::from_secs(5) {
                tracing::warn!(moved_ms = moved.0, "the clock was behind the time of agent-state");
            }
            let first = state.outbox.first_key_value().map(|(key, _)| key.index);
            let held = state.leases.values().filter(|lease| lease.holding.is_some()).count();
            let mut vacant = std::collections::BTreeMap::<&str, i64>::new();
            for (name, lease) in &state.leases {
                let kind = name.split('/').next().unwrap_or_default();
                *vacant.entry(kind).or_default() += i64::from(lease.holding.is_none());
            }
            // A media node's lease is its own, and stays vacant when the node is removed.
            for (kind, count) in vacant.into_iter().filter(|(kind, _)| *kind != "media") {
                telemetry.gauge(names::LEASES_VACANT, &[("kind", kind)]).set(count);
            }
            (
                first.map_or(0, |first| {
                    (standing.applied_index + state.index_offset).saturating_sub(first) + 1
                }),
                held,
            )
        };
        telemetry.gauge(names::OUTBOX_LAG, &[]).set(outbox.cast_signed());
        telemetry.gauge(names::LEASES_HELD, &[]).set(leases as i64);
        // Every entry changes the status; a full check each time would cost more than the entry.
        let changed = async {
            while consensus.glance(LAG_MAX) == seen {
                // A replica that stops reports the reason first; one that panics does not.
                if !changes.changed().await {
                    return Err(AgentStateError::Stopped("its task has panicked".to_owned()));
                }
            }
            Ok(())
        };
        tokio::select! {
            changed = changed => changed?,
            // The sender lives as long as the replica.
            _ = trusted.changed() => {}
            // A leader's silence causes no change notification, so poll as well.
            () = tokio::time::sleep(PAUSE) => {}
        }
    }
}

/// A task that ends when this is dropped.
struct OwnedTask(tokio::task::JoinHandle<()>);

impl OwnedTask {
    /// Stops the task and waits for it, so that it neither acts nor reports afterwards.
    async fn end(mut self) {
        self.0.abort();
        if let Err(error) = (&mut self.0).await
            && error.is_panic()
        {
            tracing::error!(%error, "a task of agent-state panicked");
        }
    }
}

impl Drop for OwnedTask {
    fn drop(&mut self) {
        self.0.abort();
    }
}
