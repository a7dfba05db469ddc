//! The owner of a cell of channels, the dialler, quality or workforce is killed, paused and wiped while a client writes. Each
//! acknowledged write must take effect once.

use std::cell::Cell;
use std::time::Duration;

use rustix::process::Signal;
use serde_json::{Value, json};
use trunkline_agent_state_api::v1::ListLeasesRequest;
use trunkline_loadtest::plan::OPERATOR_KEY;
use trunkline_rig::http::Rest;
use trunkline_rig::{Cluster, Failure, Process, until};
use trunkline_runtime::clock::Clock;
use trunkline_runtime::id_generator::IdGenerator;
use trunkline_runtime_host::agent_state_client::AgentStateClient;

use super::stage::{Stage, demand};

/// The services that have an owner and a standby in these rounds.
pub const SERVICES: [&str; 4] = ["channels", "dialler", "quality", "workforce"];
const FAULTS: [OwnerFault; 3] = [OwnerFault::Kill, OwnerFault::Pause, OwnerFault::Wipe];
/// The writes around each fault, and how many of them are acknowledged before it.
const WRITES_PER_FAULT: usize = 6;
const WRITES_BEFORE_FAULT: usize = 2;
pub const WRITE_COUNT: usize = FAULTS.len() * WRITES_PER_FAULT;
const WRITE_PAUSE: Duration = Duration::from_millis(50);

/// What a client writes to one service.
pub trait Workload {
    const SERVICE: &'static str;

    /// Tries the nth write. It is tried again until the service acknowledges it.
    async fn write(&mut self, rest: &Rest, nth: usize) -> Result<(), Failure>;

    /// How often each write has taken effect.
    async fn effect_counts(&self, rest: &Rest, stage: &Stage) -> Result<Vec<usize>, Failure>;
}

#[derive(Debug, Clone, Copy)]
enum OwnerFault {
    Kill,
    /// The owner is stopped until the standby has the cell. Then it goes on with the requests that it had.
    Pause,
    /// Owner and standby lose their disks.
    Wipe,
}

pub async fn play<W: Workload>(stage: &Stage, mut workload: W) -> Result<Value, Failure> {
    let (rest, acknowledged) = (stage.cluster.rest(OPERATOR_KEY), Cell::new(0));
    for fault in FAULTS {
        let first = acknowledged.get();
        let writes = async {
            for nth in first..first + WRITES_PER_FAULT {
                until("an acknowledgement", async || workload.write(&rest, nth).await).await?;
                acknowledged.set(nth + 1);
                tokio::time::sleep(WRITE_PAUSE).await;
            }
            Ok::<(), Failure>(())
        };
        let strike = async {
            let victim = owner(&stage.cluster, W::SERVICE, None).await?;
            let under_way =
                async || demand(acknowledged.get() >= first + WRITES_BEFORE_FAULT, "too few writes");
            until("traffic", under_way).await?;
            fault.inject(&stage.cluster, victim).await
        };
        futures::future::try_join(writes, strike).await?;
    }
    check_effects(stage, &workload).await?;
    Ok(json!({"writes": WRITE_COUNT, "explained": stage.verify().await?}))
}

pub async fn check_effects<W: Workload>(stage: &Stage, workload: &W) -> Result<(), Failure> {
    let rest = stage.cluster.rest(OPERATOR_KEY);
    until("one effect of each acknowledged write", async || {
        let counts = workload.effect_counts(&rest, stage).await?;
        demand(
            counts == [1; WRITE_COUNT],
            format!("the writes to {} took effect so often: {counts:?}", W::SERVICE),
        )
    })
    .await
}

impl OwnerFault {
    /// Returns when every process is ready again.
    async fn inject(self, cluster: &Cluster, victim: &Process) -> Result<(), Failure> {
        eprintln!("chaos: {self:?} {}", victim.name);
        match self {
            Self::Kill => {
                victim.kill().await?;
                owner(cluster, &victim.service, Some(victim)).await?;
            }
            Self::Pause => {
                victim.signal(Signal::STOP)?;
                owner(cluster, &victim.service, Some(victim)).await?;
                victim.signal(Signal::CONT)?;
            }
            Self::Wipe => {
                for process in cluster.of(&victim.service) {
                    process.kill().await?;
                    std::fs::remove_dir_all(&process.data)?;
                }
            }
        }
        cluster.up().await
    }
}

/// Waits until a process of the service holds the lease of the cell, other than `but`.
async fn owner<'a>(
    cluster: &'a Cluster,
    service: &'a str,
    but: Option<&Process>,
) -> Result<&'a Process, Failure> {
    let client = AgentStateClient::new(&cluster.grpc("agent-state"), IdGenerator::system(Clock::system()));
    let resource = format!("{service}/0");
    until(&format!("an owner of {resource}"), async || {
        let listed = client.list_leases(ListLeasesRequest { stale_ok: false }).await.map_err(Failure::new)?;
        let holds = |process: &Process| {
            listed.leases.iter().any(|it| it.resource == resource && it.address == process.grpc)
        };
        let found = cluster.of(service).find(|it| holds(it) && but.is_none_or(|but| but.name != it.name));
        found.ok_or_else(|| Failure::new("no other process holds the lease"))
    })
    .await
}
