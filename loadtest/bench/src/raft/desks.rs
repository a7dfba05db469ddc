//! Measures what desks cost the voters. As in the portal, each desk watches its agent and sends a heartbeat every 45 s.
//!
//! Agents are reserved and released at a fixed rate: without desks, during the desks' first heartbeats, which are logged,
//! during their second ones, after a kill of the leader, and after an outage. A floor asks for the changes throughout. No gateway runs.

use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use futures::future::{join_all, try_join_all};
use futures::stream::{self, StreamExt, TryStreamExt};
use serde_json::json;
use tokio::task::JoinSet;
use trunkline_agent_state_api::v1 as api;
use trunkline_loadtest::floor::{Floor, Offer, decided, token};
use trunkline_rig::{Bar, BenchVerdict, Cluster, DirectoryLock, Failure, Place, clear};
use trunkline_runtime_host::agent_list::{AgentList, DeskStreams};
use trunkline_runtime_host::agent_state_client::AgentStateClient;

use super::etcd::Etcd;
use super::{ROUND, ROUNDS, VOTER_COUNT};
use crate::Paths;
use crate::log::{Figures, Peer, Ratio, figures, histogram, medians, micros};

/// The interval of a desk's heartbeats, and the length of each case.
const PERIOD: Duration = Duration::from_secs(45);
/// No session runs out while the others are set up.
const LEASE_MS: i64 = 3_600_000;
/// The desks of one gateway, which share its connection.
const DESKS_PER_CLIENT: usize = 1_024;
const RESERVATION_COUNT: usize = 50 * PERIOD.as_secs() as usize;
/// How long two of the three voters are down. Each agent then gets the facts of an outage.
const OUTAGE: Duration = Duration::from_secs(6);
const FLOOR_EVERY: Duration = Duration::from_millis(400);
const STALE_TIME_MAX: Duration = Duration::from_secs(10);
const AT_ONCE: usize = 64;

#[derive(Debug, clap::Args)]
pub struct Options {
    /// The agents that are signed in, each at a desk.
    #[arg(long, default_value_t = 20_000, value_parser = clap::value_parser!(u32).range(1_000..))]
    agents: u32,
    /// The `etcd` program.
    #[arg(long, default_value = "etcd")]
    etcd: PathBuf,
}

struct Desk {
    client: AgentStateClient,
    streams: Arc<DeskStreams>,
    session: api::KeepSessionRequest,
    watching: Arc<AtomicBool>,
}

impl Desk {
    async fn take_lease(&self) -> Result<(), Failure> {
        let api::KeepSessionRequest { agent_id, session_id, .. } = self.session.clone();
        let request = api::SignInRequest { agent_id, session_id, lease_ms: LEASE_MS, ..Default::default() };
        decided(|| self.client.sign_in(request.clone())).await.map(drop)
    }

    async fn heartbeat(&self) -> Result<(), Failure> {
        self.client.keep_session(self.session.clone()).await.map(drop).map_err(Failure::new)
    }

    /// Reads the desk's stream for ever, as the portal does: from any voter for a while when the leader does not answer.
    fn watch(&self) -> impl Future<Output = ()> + use<> {
        let (streams, watching) = (self.streams.clone(), self.watching.clone());
        let agent_ids = vec![self.session.agent_id.clone()];
        let mut request = api::WatchAgentsRequest { agent_ids, ..Default::default() };
        async move {
            loop {
                let (began, mut heard) = (Instant::now(), false);
                if let Ok(mut stream) = streams.watch(request.clone()).await {
                    while let Some(Ok(message)) = stream.next().await {
                        (request.after_index, heard) = (message.raft_index, true);
                        watching.store(!message.stale, Ordering::Relaxed);
                        if message.stale && began.elapsed() > STALE_TIME_MAX {
                            break;
                        }
                    }
                }
                watching.store(false, Ordering::Relaxed);
                request.stale_ok = !request.stale_ok && !heard;
                if !request.stale_ok {
                    tokio::time::sleep(Duration::from_secs(1)).await;
                }
            }
        }
    }
}

/// A desk for each agent that is signed in, and one floor.
pub(crate) struct Desks {
    all: Vec<Desk>,
    streams: JoinSet<()>,
    floor: AgentList,
    floor_client: AgentStateClient,
}

impl Desks {
    /// Gives each session a lease. `connect` makes the client of one gateway.
    pub(crate) async fn lease(connect: impl Fn() -> AgentStateClient) -> Result<Self, Failure> {
        let (mut floor, floor_client, mut all) = (AgentList::default(), connect(), Vec::new());
        floor.refresh(&floor_client).await.map_err(Failure::new)?;
        for agents in floor.listed().agents.chunks(DESKS_PER_CLIENT) {
            let client = connect();
            let streams = Arc::new(DeskStreams::new(client.clone()));
            let signed_in = agents.iter().filter(|it| !it.session_id.is_empty()).cloned();
            all.extend(signed_in.map(|api::AgentView { agent_id, session_id, .. }| Desk {
                client: client.clone(),
                streams: streams.clone(),
                watching: Arc::default(),
                session: api::KeepSessionRequest { agent_id, session_id, ..Default::default() },
            }));
        }
        stream::iter(&all).map(Ok).try_for_each_concurrent(AT_ONCE, Desk::take_lease).await?;
        Ok(Self { all, streams: JoinSet::new(), floor, floor_client })
    }

    /// Takes a period, so that the streams' keep-alive messages do not come in bursts.
    pub(crate) async fn open(&mut self) {
        paced(self.all.len(), |nth, _| std::future::ready(self.streams.spawn(self.all[nth].watch()))).await;
    }

    /// One period, in which each open desk sends a heartbeat. Returns the numbers of failures by their kind.
    pub(crate) async fn work(&mut self) -> [(&'static str, usize); 3] {
        let open = &self.all[..self.streams.len()];
        // The gateways take turns, as the desks of each send their heartbeats throughout the period.
        let in_turn: Vec<_> = (0..DESKS_PER_CLIENT)
            .flat_map(|first| open.iter().skip(first).step_by(DESKS_PER_CLIENT))
            .collect();
        let (heartbeats, failed_refresh_count) = tokio::join!(
            paced(open.len(), |nth, _| in_turn[nth].heartbeat()),
            follow(&mut self.floor, &self.floor_client),
        );
        [
            ("failed_heartbeats", heartbeats.iter().filter(|it| it.is_err()).count()),
            ("failed_floor_requests", failed_refresh_count),
            ("closed_streams", open.iter().filter(|it| !it.watching.load(Ordering::Relaxed)).count()),
        ]
    }
}

pub async fn run(options: &Options, paths: &Paths, verdict: &mut BenchVerdict) -> Result<(), Failure> {
    let _alone = DirectoryLock::in_dir(&paths.dir)?;
    clear(&paths.dir)?;
    let places = vec![Place::default(); VOTER_COUNT];
    let voters = Cluster::voters(&paths.dir.join("voters"), &paths.program()?, places, &[]).await?;
    let floor = Floor::open(&voters.grpc("agent-state"), options.agents as usize).await?;
    tokio::select! {
        biased;
        failure = floor.keep() => return Err(failure),
        done = Box::pin(cases(options, paths, &voters, &floor, verdict)) => done?,
    }
    voters.down().await
}

async fn cases(
    options: &Options,
    paths: &Paths,
    voters: &Cluster,
    floor: &Floor,
    verdict: &mut BenchVerdict,
) -> Result<(), Failure> {
    let mut desks = Desks::lease(|| floor.other_client()).await?;
    voters.published().await?;
    beside_etcd(Etcd::start(&paths.dir.join("etcd"), &options.etcd).await?, &desks.all, verdict).await?;

    let (agent_count, mut killed) = (desks.all.len(), Vec::new());
    for case in ["no_desks", "first_heartbeats", "later_heartbeats", "leader_killed", "after_outage"] {
        if case == "first_heartbeats" {
            desks.open().await;
        }
        let term_before = term(voters).await;
        if ["leader_killed", "after_outage"].contains(&case) {
            let leader = voters.leader().await.ok_or_else(|| Failure::new("no voter leads"))?;
            leader.kill().await?;
            killed.push(leader);
        }
        if case == "after_outage" {
            tokio::time::sleep(OUTAGE).await;
            killed.iter().try_for_each(|it| it.start(&voters.program))?;
            try_join_all(killed.iter().map(|it| it.ready())).await?;
        }
        let offer =
            |nth| Offer { agent: nth % agent_count, name: format!("{}-{nth}", case.replace('_', "-")) };
        let (began, cpu_before) = (Instant::now(), voters.cpu_ms());
        let (reservations, failed) =
            tokio::join!(paced(RESERVATION_COUNT, |nth, due| reserve(floor, offer(nth), due)), desks.work());
        let cpu_ms_per_s = (voters.cpu_ms() - cpu_before) / began.elapsed().as_secs();
        let mut latencies = histogram();
        reservations.iter().flatten().for_each(|took| latencies.saturating_record(micros(*took)));
        let failed_count = reservations.iter().filter(|it| it.is_none()).count();
        let failed = failed.into_iter().chain([("failed_reservations", failed_count)]);
        let memory_kib =
            voters.processes.iter().filter_map(|it| it.memory_kib_max()).max().unwrap_or_default();
        let election_count = term(voters).await.saturating_sub(term_before);
        verdict.report(
            &format!("{case}/agents={agent_count}"),
            json!({
                "reserve": figures(&latencies, latencies.len(), PERIOD),
                "voters_cpu_ms_per_s": cpu_ms_per_s,
                "election_count": election_count,
                "memory_mib": memory_kib >> 10,
            }),
            failed.map(|(figure, count)| Bar::at_most(figure, count, 0)),
        );
    }
    desks.streams.shutdown().await;
    voters.agree().await.map(drop)
}

async fn term(voters: &Cluster) -> u64 {
    let terms =
        join_all(voters.processes.iter().map(|it| it.metric("trunkline_agent_state_raft_term"))).await;
    terms.into_iter().flatten().fold(0.0, f64::max) as u64
}

/// Starts `count` requests evenly over a period, whether or not the earlier ones are answered. Each is told when it was due.
async fn paced<F: Future>(count: usize, mut request: impl FnMut(usize, Instant) -> F) -> Vec<F::Output> {
    let began = Instant::now();
    let due = stream::iter(0..count).then(|nth| async move {
        let due = began + PERIOD.mul_f64(nth as f64 / count as f64);
        tokio::time::sleep_until(due.into()).await;
        (nth, due)
    });
    due.map(|(nth, due)| request(nth, due)).buffer_unordered(usize::MAX).collect().await
}

/// Reserves and releases an agent. Returns the time from `due` until it was reserved.
async fn reserve(floor: &Floor, offer: Offer, due: Instant) -> Option<Duration> {
    let token = token(&floor.client().reserve_agents(floor.reserve(&offer)).await.ok()?)?;
    let took = due.elapsed();
    floor.client().release_reservation(floor.release(&offer, token)).await.ok().map(|_| took)
}

/// Asks for changes for a period, as a gateway does for its floors. Returns the number of failures.
async fn follow(list: &mut AgentList, client: &AgentStateClient) -> usize {
    let (began, mut failed_count) = (Instant::now(), 0);
    while began.elapsed() + FLOOR_EVERY < PERIOD {
        tokio::time::sleep(FLOOR_EVERY).await;
        failed_count += usize::from(list.refresh(client).await.is_err());
    }
    failed_count
}

/// Heartbeats as fast as they are answered, in turns with renewals of etcd's leases. Both use one connection to their leader.
async fn beside_etcd(etcd: Etcd, desks: &[Desk], verdict: &mut BenchVerdict) -> Result<(), Failure> {
    let (leader, version) = (etcd.leader().await?, etcd.version().await?);
    let lease_id = |nth: usize| nth as i64 + 1;
    try_join_all((0..AT_ONCE).map(|nth| leader.grant_lease(lease_id(nth), LEASE_MS / 1_000))).await?;
    let (mut ours, mut peers) = (Vec::new(), Vec::new());
    for _ in 0..ROUNDS {
        ours.push(closed_loop(|nth| desks[nth].heartbeat()).await?);
        peers.push(closed_loop(|nth| leader.keep_alive(lease_id(nth))).await?);
    }
    let (ours, figures) = (medians(&ours), medians(&peers));
    let peer = Peer { name: "etcd".to_owned(), version: &version, figures };
    verdict.report(
        &format!("heartbeat/in_flight={AT_ONCE}"),
        json!({"ours": ours, "peer": peer, "ratio": Ratio::new(ours, figures)}),
        [Bar::at_least("per_s", ours.per_s, figures.per_s)],
    );
    Ok(())
}

async fn closed_loop<F>(request: impl Fn(usize) -> F) -> Result<Figures, Failure>
where
    F: Future<Output = Result<(), Failure>>,
{
    let (began, mut latencies) = (Instant::now(), histogram());
    let timed = (0..AT_ONCE).cycle().take_while(|_| began.elapsed() < ROUND).map(|nth| {
        let (sent, answer) = (Instant::now(), request(nth));
        async move { answer.await.map(|()| sent.elapsed()) }
    });
    let mut answers = stream::iter(timed).buffer_unordered(AT_ONCE);
    while let Some(took) = answers.try_next().await? {
        latencies.saturating_record(micros(took));
    }
    Ok(figures(&latencies, latencies.len(), began.elapsed()))
}
