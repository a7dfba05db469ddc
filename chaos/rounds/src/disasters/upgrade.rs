//! A cluster of an earlier release is upgraded as `docs/operate/upgrades.md` says, while its cells take calls and clients write.

use std::cell::Cell;
use std::path::Path;
use std::time::{Duration, Instant};

use futures::future::try_join_all;
use serde_json::{Value, json};
use trunkline_agent_state_api::v1::WatchAgentsRequest;
use trunkline_loadtest::plan::OPERATOR_KEY;
use trunkline_rig::http::{int, list};
use trunkline_rig::sipp::Phone;
use trunkline_rig::{Cluster, Failure, Process, Shape, clear, spread, unix_ms, until};
use trunkline_runtime::clock::Clock;
use trunkline_runtime::id_generator::IdGenerator;
use trunkline_runtime_host::agent_list::AgentStream;
use trunkline_runtime_host::agent_state_client::AgentStateClient;

use super::cells::{check_counted_once, dialled, document};
use super::owners::{WRITE_COUNT, Workload, check_effects};
use super::stage::{Stage, demand, document_with_back_office};
use super::workloads::{Evaluations, Leads, Messages, Shifts};
use crate::taking_over::party::Party;

/// Names the program of the earlier release.
const EARLIER: &str = "TRUNKLINE_EARLIER";
const CELL_COUNT: usize = 3;
/// The services of a step are upgraded side by side, as by the chart.
const STEPS: [&str; 7] = [
    "gateway",
    "routing reporting",
    "billing",
    "dialler quality workforce",
    "media",
    "channels directory",
    "agent-state",
];
const TALK_TIME: Duration = Duration::from_secs(3);
/// A call has failed if its caller hears no agent within this time, which is less than that of an offer.
const WAIT_MAX: Duration = Duration::from_secs(12);

/// A cluster of the earlier release, with two processes each of media, routing, billing and reporting.
pub async fn stage(dir: &Path) -> Result<Stage, Failure> {
    let earlier = std::env::var_os(EARLIER).ok_or_else(|| {
        Failure::new(format!("set {EARLIER} to what `chaos/rounds/peers/release COMMIT` prints"))
    })?;
    clear(dir)?;
    let mut cluster = Cluster::make(&dir.join("data"), earlier.as_ref(), Shape::default()).await?;
    for node in cluster.processes.iter_mut().filter(|it| it.service == "media") {
        node.settings.extend(["media.drain_ms=60000", "process.drain_ms_max=75000"].map(str::to_owned));
    }
    let added = ["billing", "reporting"].iter().try_for_each(|service| cluster.add_standby(service));
    cluster.processes.iter_mut().for_each(share_processors);
    let cluster = cluster.hold();
    added?;
    Stage::with_back_office(dir, cluster).await
}

/// Seventeen debug builds can take all of two cores. The voters come first and the calls next, as if they had cores of their own.
fn share_processors(process: &mut Process) {
    let niceness = match process.service.as_str() {
        "agent-state" => "0",
        "media" | "routing" => "4",
        _ => "8",
    };
    process.wrap = ["env", "TOKIO_WORKER_THREADS=1", "nice", "-n", niceness].map(str::to_owned).into();
}

pub async fn play(stage: &mut Stage, program: &Path) -> Result<Value, Failure> {
    let mut evaluations = Box::pin(Evaluations::start(stage)).await?;
    Box::pin(add_cells(stage)).await?;
    let (mut messages, mut leads, mut shifts) =
        (Messages::default(), Leads::start(stage).await?, Shifts::from_next_week());
    let number_before = stage.issue().await?;
    stage.trunkline.program = program.to_owned();
    let upgrade = Upgrade { stage, progress: Progress::default() };
    let (feature_level, ..) = futures::try_join!(
        Box::pin(upgrade.roll_out()),
        try_join_all((0..CELL_COUNT).map(|cell| upgrade.call(cell))),
        Box::pin(upgrade.write(&mut messages)),
        Box::pin(upgrade.write(&mut leads)),
        Box::pin(upgrade.write(&mut evaluations)),
        Box::pin(upgrade.write(&mut shifts)),
    )?;
    let Progress { call_counts, wait_max, .. } = upgrade.progress;
    let call_counts = call_counts.map(Cell::into_inner);
    spread(&stage.cluster, CELL_COUNT, 1).await?;
    check_counted_once(stage, &call_counts).await?;
    check_effects(stage, &messages).await?;
    check_effects(stage, &leads).await?;
    check_effects(stage, &evaluations).await?;
    check_effects(stage, &shifts).await?;
    let number = stage.issue().await?;
    demand(
        number == number_before + 2,
        format!("invoice {number} follows invoice {number_before} and its credit note"),
    )?;
    stage.cluster.ready().await?;
    Ok(json!({
        "calls_by_cell": call_counts, "wait_ms_max": wait_max.get().as_millis(), "feature_level": feature_level,
        "explained": stage.verify().await?,
    }))
}

/// The phones of the added agents register at the earlier release, and never again.
async fn add_cells(stage: &mut Stage) -> Result<(), Failure> {
    stage
        .trunkline
        .demand(&["topics", "create", "--replicas", "1", "--cells", &CELL_COUNT.to_string()])
        .await?;
    let file = stage.cluster.dir.join("operator.yaml").display().to_string();
    let base: String = stage.carrier.iter().map(document_with_back_office).collect();
    std::fs::write(&file, document(&base, CELL_COUNT))?;
    until("the added cells", async || {
        stage.trunkline.demand(&["apply", "-f", &file, "--author", "chaos"]).await
    })
    .await?;
    for cell in 0..CELL_COUNT {
        let (party, user) = (Party::open(2_000).await?, (stage.phones.len() + 1).to_string());
        let phone = Phone {
            user: &user,
            password: &format!("rescue-{user}"),
            codec: ("PCMU", 0),
            plan: "",
            site: None,
        };
        let dir = stage.cluster.dir.join("phones").join(&user);
        phone.register(&dir, &stage.cluster.sip_for(cell), party.local.port()).await?;
        stage.phones.push(party);
    }
    stage.sign_in(false).await
}

struct Upgrade<'a> {
    /// Its command line is the new program.
    stage: &'a Stage,
    progress: Progress,
}

#[derive(Default)]
struct Progress {
    stopped_count: Cell<usize>,
    /// The media node that the carrier leaves out, by its place among the nodes.
    draining: Cell<Option<usize>>,
    call_counts: [Cell<usize>; CELL_COUNT],
    wait_max: Cell<Duration>,
    over: Cell<bool>,
}

impl Upgrade<'_> {
    /// Returns the feature level at the end.
    async fn roll_out(&self) -> Result<u32, Failure> {
        self.further_calls().await?;
        for step in STEPS {
            try_join_all(step.split(' ').map(|service| self.replace_all(service))).await?;
        }
        let level = until("the newest feature level", async || self.raised_level().await).await?;
        self.further_calls().await?;
        self.progress.over.set(true);
        Ok(level)
    }

    async fn replace_all(&self, service: &str) -> Result<(), Failure> {
        for (nth, process) in self.stage.cluster.of(service).enumerate() {
            if service == "media" {
                self.progress.draining.set(Some(nth));
            }
            self.replace(process).await?;
            if service == "media" {
                self.progress.draining.set(None);
            }
            self.further_calls().await?;
        }
        Ok(())
    }

    async fn replace(&self, process: &Process) -> Result<(), Failure> {
        eprintln!("chaos: upgrade {}", process.name);
        self.progress.stopped_count.update(|it| it + 1);
        process.stop().await?;
        process.start(&self.stage.trunkline.program)?;
        process.ready().await
    }

    /// Waits until each cell has served a whole call with the present mix of releases.
    async fn further_calls(&self) -> Result<(), Failure> {
        let (counts, before) = (&self.progress.call_counts, self.progress.call_counts.clone());
        let served = || counts.iter().zip(&before).all(|(now, before)| now.get() >= before.get() + 2);
        until("further calls", async || demand(served(), "a cell has served none")).await
    }

    async fn raised_level(&self) -> Result<u32, Failure> {
        let status = self.stage.trunkline.demand(&["raft", "status", "--json"]).await?;
        let status: Value = serde_json::from_str(&status).map_err(Failure::new)?;
        let supported = list(&status, "voters").iter().map(|it| int(it, "feature_level")).max();
        let client = AgentStateClient::new(
            &self.stage.cluster.grpc("agent-state"),
            IdGenerator::system(Clock::system()),
        );
        let mut agents =
            AgentStream::open(&client, WatchAgentsRequest::default()).await.map_err(Failure::new)?;
        let level = agents.message().await.map_err(Failure::new)?.feature_level;
        demand(Some(level.into()) == supported, format!("the level is {level} of {supported:?}"))
            .map(|()| level)
    }

    /// Calls a cell's company again and again, at the media nodes in turns. Only a node that drains may refuse a call.
    async fn call(&self, cell: usize) -> Result<(), Failure> {
        let Self { stage, progress: Progress { draining, call_counts, wait_max, over, .. } } = self;
        let nodes = stage.cluster.sip();
        for (nth, node) in nodes.iter().enumerate().cycle().skip(cell).take_while(|_| !over.get()) {
            let drains = || draining.get() == Some(nth);
            if drains() {
                continue;
            }
            let (caller, call_id, began) =
                (Party::open(400).await?, format!("cell-{cell}-{}", unix_ms()), Instant::now());
            if !caller.call_once(node, stage.caller, &dialled(cell), &call_id).await? {
                demand(drains(), format!("{node} refused {call_id}"))?;
                continue;
            }
            stage.hears(&caller, 0).await?;
            wait_max.update(|it| it.max(began.elapsed()));
            demand(began.elapsed() < WAIT_MAX, format!("{call_id} waited for {:?}", began.elapsed()))?;
            tokio::time::sleep(TALK_TIME).await;
            demand(!caller.is_over(), format!("{call_id} was ended"))?;
            stage.hears(&caller, unix_ms()).await?;
            caller.hang_up().await?;
            call_counts[cell].update(|it| it + 1);
        }
        Ok(())
    }

    /// Writes before the upgrade, and whenever a process is stopped.
    async fn write<W: Workload>(&self, workload: &mut W) -> Result<(), Failure> {
        let rest = self.stage.cluster.rest(OPERATOR_KEY);
        for nth in 0..WRITE_COUNT {
            while self.progress.stopped_count.get() < nth && !self.progress.over.get() {
                tokio::time::sleep(Duration::from_millis(50)).await;
            }
            until(&format!("an acknowledgement of {}", W::SERVICE), async || {
                workload.write(&rest, nth).await
            })
            .await?;
        }
        Ok(())
    }
}
