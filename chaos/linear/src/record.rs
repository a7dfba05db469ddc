//! Records one history: clients send requests to a real group at the same time, while faults strike the group.

use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};

use futures::future::try_join_all;
use trunkline_agent_state_api::v1 as api;
use trunkline_rig::{Cluster, Failure, until};
use trunkline_runtime::id_generator::IdGenerator;
use trunkline_runtime_host::agent_state_client::AgentStateClient;

use crate::client::{Client, ClientConfig, NODE, Names, QUEUE, SendMode, TTL_MS};
use crate::faults::{VOTER_COUNT, plan};
use crate::history::OperationResult;
use crate::model::{AgentCall, Call, MISS_COUNT_MAX, Op};
use crate::workload::{Board, Width, Workload};

/// The resource and holder of a lease that offers need.
const ROUTING: (&str, &str) = ("routing/0", "nod_linear-routing");
const MEDIA: (&str, &str) = ("media/nod_linear-media", NODE);
const PREPARED_WITHIN: Duration = Duration::from_secs(30);
/// The time until offers expire, in ms; the state machine allows at most 600 s.
const OFFER_MS: i64 = 540_000;
/// The lowest feature level that supports all requests of the clients.
const FEATURE_LEVEL: u32 = 3;
/// How long wrap-up lasts unless it is finished, in ms: a year.
const WRAP_UP_MS: i64 = 365 * 24 * 3600 * 1000;

#[derive(Debug, Clone, Copy)]
pub struct Shape {
    pub width: Width,
    /// How many operations: a read of all agents is one.
    pub operations: u64,
    /// Determines the requests, and which voters are hit when. The order of replies depends on the test machine.
    pub seed: u64,
}

#[derive(Debug)]
pub struct Recorded {
    /// The clients' operations, unordered.
    pub history: Vec<Op>,
    /// How many operations that was, a read counted once.
    pub operations: u64,
    pub faults: Vec<&'static str>,
    pub lasted: Duration,
}

/// Records history `number`; no two on one group may have the same.
///
/// # Errors
/// When the group does not serve, or a reply is invalid.
pub async fn record(group: &Cluster, number: u32, shape: Shape) -> Result<Recorded, Failure> {
    group.ready().await?;
    let patient = AgentStateClient::new(
        &group.grpc("agent-state"),
        IdGenerator::seeded(shape.seed ^ u64::from(number)),
    )
    .with_time_max(PREPARED_WITHIN);
    let setting = prepare(&patient, number, shape.width).await?;
    let began = setting.began;
    let (begun, board) = (AtomicU64::new(0), Board::new(shape.width.agents));
    let seed = crate::rng::stream(shape.seed, u64::from(number)).next_u64();
    let clients = (0..shape.width.clients).map(|client| {
        let workload = Workload::new(client, shape.width, seed);
        let client = Client::new(client, &group.grpc("agent-state"), setting.clone(), seed);
        ask(client, workload, &begun, shape.operations, &board)
    });
    let mut rng = crate::rng::stream(seed, 0);
    let faults = plan(number, &mut rng);
    let hits = async {
        for (share, fault) in faults {
            while begun.load(Ordering::Relaxed) < shape.operations * share / 100 {
                tokio::time::sleep(Duration::from_millis(2)).await;
            }
            fault.strike(group, &mut rng).await?;
        }
        Ok(())
    };
    let (told, ()) = futures::future::try_join(try_join_all(clients), hits).await?;
    let lasted = began.elapsed();
    // No other client may have had these leases for an instant.
    for ((resource, holder), epoch) in [(ROUTING, setting.routing_epoch), (MEDIA, setting.media_epoch)] {
        let request = api::RenewLeaseRequest {
            command_id: String::new(),
            resource: resource.to_owned(),
            holder: holder.to_owned(),
            epoch,
            ttl_ms: TTL_MS,
        };
        let kept = patient.renew_lease(request).await;
        kept.map_err(|status| Failure::new(format!("the lease {resource} was lost: {}", status.message())))?;
    }
    let mut history: Vec<Op> = told.into_iter().flatten().collect();
    forget_ambiguous(&mut history);
    let faults = faults.map(|(_, fault)| fault.name()).to_vec();
    Ok(Recorded { history, operations: shape.operations, faults, lasted })
}

/// Defines the agents, and acquires the leases that offers need.
async fn prepare(patient: &AgentStateClient, number: u32, width: Width) -> Result<ClientConfig, Failure> {
    let names = Names { history: number };
    let unprepared = |status: tonic::Status| Failure::new(format!("could not prepare: {}", status.message()));
    let roster = api::DefineRosterRequest {
        command_id: String::new(),
        directory_revision: u64::from(number) + 1,
        agents: (0..width.agents)
            .map(|agent| api::RosterAgent { agent_id: names.agent(agent), cell: 0, channels: Vec::new() })
            .collect(),
        queues: vec![api::RosterQueue {
            queue_id: QUEUE.to_owned(),
            wrap_up_ms: WRAP_UP_MS,
            miss_count_max: MISS_COUNT_MAX,
            ..Default::default()
        }],
        reasons: Vec::new(),
    };
    patient.define_roster(roster).await.map_err(unprepared)?;
    newest_rules(patient).await?;
    let now = SystemTime::now().duration_since(UNIX_EPOCH).map_err(Failure::new)?;
    let expires_at_ms = i64::try_from(now.as_millis()).unwrap_or(i64::MAX) + OFFER_MS;
    // Only an agent with a phone is reserved; here all have one for as long as offers last.
    for agent in 0..width.agents {
        let device = api::RegisterDeviceRequest {
            command_id: String::new(),
            agent_id: names.agent(agent),
            device_id: format!("dev_{agent}"),
            contact_uri: "sip:nobody@127.0.0.1".to_owned(),
            node_id: NODE.to_owned(),
            expires_at_ms,
        };
        patient.register_device(device).await.map_err(unprepared)?;
    }
    let acquire = async |(resource, holder): (&str, &str)| {
        let request = api::AcquireLeaseRequest {
            command_id: String::new(),
            resource: resource.to_owned(),
            holder: holder.to_owned(),
            ttl_ms: TTL_MS,
            address: String::new(),
            sent_at_ms: 0,
        };
        patient.acquire_lease(request).await.map(|granted| granted.epoch).map_err(unprepared)
    };
    let (routing_epoch, media_epoch) = (acquire(ROUTING).await?, acquire(MEDIA).await?);
    let agents = width.agents;
    Ok(ClientConfig { names, agents, routing_epoch, media_epoch, expires_at_ms, began: Instant::now() })
}

/// Waits until the required feature level is in force: the voters of a new group must first agree on it.
async fn newest_rules(patient: &AgentStateClient) -> Result<(), Failure> {
    until(&format!("feature level {FEATURE_LEVEL}"), async || {
        match patient.list_agents(api::ListAgentsRequest::default()).await {
            Ok(listed) if listed.feature_level >= FEATURE_LEVEL => Ok(()),
            Ok(listed) => Err(format!("it is {}", listed.feature_level)),
            Err(status) => Err(status.message().to_owned()),
        }
    })
    .await
}

/// Runs one client until all operations have been started.
async fn ask(
    client: Client,
    mut workload: Workload,
    begun: &AtomicU64,
    operations: u64,
    board: &Board,
) -> Result<Vec<Op>, Failure> {
    let mut told = Vec::new();
    while begun.fetch_add(1, Ordering::Relaxed) < operations {
        let (key, call) = workload.next(board);
        let name = workload.mark();
        let read = call == Call::Agent(AgentCall::Read);
        let rng = workload.rng();
        let anybody = rng.one_in(if read { 2 } else { 8 });
        let first = anybody.then(|| rng.below(VOTER_COUNT as u64) as usize);
        let manner = SendMode { first, insists: rng.one_in(2) };
        for operation in client.perform(key, call, name, manner).await? {
            if let OperationResult::Ok { reply, .. } = &operation.fate {
                workload.heard(key, call, reply, board);
            }
            told.push(operation);
        }
    }
    Ok(told)
}

/// A reservation request that was sent more than once may return the token of another attempt.
fn forget_ambiguous(history: &mut [Op]) {
    let mut asked = std::collections::BTreeMap::new();
    for operation in history.iter() {
        if let Call::Agent(AgentCall::Reserve { offer }) = operation.call {
            *asked.entry(offer).or_insert(0) += 1;
        }
    }
    for operation in history {
        if let Call::Agent(AgentCall::Reserve { offer }) = operation.call
            && asked.get(&offer).is_some_and(|count| *count > 1)
        {
            operation.index = None;
        }
    }
}
