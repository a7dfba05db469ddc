//! One run: starts the cluster, the phones and the callers, and waits until all calls are over.

use std::ops::RangeInclusive;
use std::path::{Path, PathBuf};
use std::time::Duration;

use futures::future::try_join_all;
use serde_json::{Value, json};
use tokio::task::JoinSet;
use trunkline_rig::http::{Rest, list, text};
use trunkline_rig::sipp::{self, Caller, Phone, Sipp};
use trunkline_rig::{
    AudioProbe, Cluster, ClusterGuard, Failure, PATIENCE, Process, ReceivedAudio, Shape, unix_ms, until,
};

use crate::facts::History;
use crate::plan::{AGENTS, Intent, OPERATOR_KEY, Plan, PlannedCall, prompt_ms};
use crate::recount::{AgentLog, CallerLog};
use crate::withheld::{RunQueueWaits, StallMonitor};

/// The window within which lost CPU time counts as one stall, in ms.
const STANDSTILL_MS: i64 = 200;

#[derive(Debug, Clone)]
pub struct Options {
    /// The `trunkline` program.
    pub program: PathBuf,
    /// Where the cluster's data and sipp's logs go; emptied first.
    pub dir: PathBuf,
    pub document: PathBuf,
    pub prompt_dir: PathBuf,
    /// Decides what callers and agents do, and when.
    pub seed: u64,
    pub call_count: usize,
    pub shape: Shape,
}

/// A run that has a cluster with signed-in agents.
#[derive(Debug)]
pub struct Stage {
    pub plan: Plan,
    pub cluster: ClusterGuard,
    pub operator: Rest,
    phones: Vec<Sipp>,
    shifts: Vec<Shift>,
    options: Options,
}

/// The results collected from sipp and from the callers' audio probes.
#[derive(Debug, Clone, Default)]
pub struct Evidence {
    /// By the plan's order.
    pub callers: Vec<CallerLog>,
    /// By the plan's order; empty for calls that were refused.
    pub heard: Vec<ReceivedAudio>,
    /// By agent.
    pub agents: Vec<AgentLog>,
    /// By agent.
    pub shifts: Vec<Shift>,
    /// The longest CPU stall while calls were up, in ms.
    pub withheld_ms: i64,
    /// Of the media nodes and the agents' phones, while calls were up.
    pub waits: RunQueueWaits,
}

/// An agent's session by this program's clock: bounds on the times of its sign-in and sign-out, as Unix times in ms. Each pair
/// is taken before the request and after its reply.
#[derive(Debug, Clone, Copy, Default)]
pub struct Shift {
    /// Signed in between these.
    pub signed_in: (i64, i64),
    /// Signed out between these.
    pub signed_out: (i64, i64),
}

impl Shift {
    /// How long the session can have lasted, in ms.
    pub fn length_ms(&self) -> RangeInclusive<i64> {
        self.signed_out.0 - self.signed_in.1..=self.signed_out.1 - self.signed_in.0
    }
}

/// Starts an empty cluster in the options' directory and applies the document.
pub async fn start(options: &Options) -> Result<ClusterGuard, Failure> {
    start_with(options, |_| Ok(())).await
}

/// As [`start`]; `configure` changes the cluster's settings before its processes start.
pub async fn start_with(
    options: &Options,
    configure: impl FnOnce(&mut Cluster) -> Result<(), Failure>,
) -> Result<ClusterGuard, Failure> {
    match options.shape.brokers {
        0 => say("starting all services in one process"),
        count => say(&format!("starting {count} of Apache Kafka's brokers, then a process a service")),
    }
    let mut cluster = Cluster::make(&options.dir.join("data"), &options.program, options.shape).await?;
    let configured = configure(&mut cluster);
    // The brokers run already, and the guard ends them after a failure.
    let cluster = cluster.hold();
    configured?;
    cluster.up().await?;
    let document = options.document.display().to_string();
    cluster.trunkline().demand(&["apply", "-f", &document, "--author", "demo"]).await?;
    Ok(cluster)
}

impl Stage {
    /// Registers the phones at a cluster from [`start`], and makes the agents ready.
    pub async fn open(options: Options, cluster: ClusterGuard) -> Result<Self, Failure> {
        let greeting_ms = |prompt: &str| prompt_ms(&options.prompt_dir, prompt);
        let plan = Plan::new(options.seed, options.call_count, greeting_ms);
        let operator = cluster.rest(OPERATOR_KEY);
        let (phones, shifts) = (Vec::new(), Vec::new());
        let mut stage = Self { plan, cluster, operator, phones, shifts, options };
        for agent in 0..AGENTS.len() {
            let (dir, csv) = (stage.options.dir.join("phones"), stage.plan.csv(agent));
            stage.phones.push(phone(&dir, agent, &csv, &stage.cluster.sip_for(agent)).await?);
        }
        stage.shifts = stage.sign_in().await?;
        Ok(stage)
    }

    async fn sign_in(&self) -> Result<Vec<Shift>, Failure> {
        let mut shifts = Vec::new();
        for agent in AGENTS {
            let before = unix_ms();
            agent_does(&self.operator, agent.id, "signIn", json!({"siteId": ""})).await?;
            shifts.push(Shift { signed_in: (before, unix_ms()), ..Shift::default() });
            agent_does(&self.operator, agent.id, "goReady", json!({})).await?;
        }
        Ok(shifts)
    }

    /// Places the calls of the plan and waits until every caller has ended.
    pub async fn place_calls(&mut self) -> Result<Evidence, Failure> {
        let last_ms = self.plan.calls.last().map_or(0, |call| call.at_ms);
        let (count, seconds, seed) = (self.plan.calls.len(), last_ms / 1_000, self.plan.seed);
        say(&format!("placing {count} calls over {seconds} s, seed {seed}"));
        let withheld = StallMonitor::watch();
        let mut callers = JoinSet::new();
        for call in self.plan.calls.clone() {
            let (dir, server) = (self.caller_dir(&call), self.cluster.sip_for(call.index));
            callers.spawn(async move {
                tokio::time::sleep(Duration::from_millis(call.at_ms)).await;
                caller(&server, &dir, call).await
            });
        }
        let mut evidence = Evidence {
            callers: vec![CallerLog::default(); self.plan.calls.len()],
            heard: vec![ReceivedAudio::default(); self.plan.calls.len()],
            ..Evidence::default()
        };
        let nodes = self.cluster.of("media").filter_map(Process::pid);
        let pids: Vec<i32> = nodes.chain(self.phones.iter().filter_map(Sipp::pid)).collect();
        let (waits, calls) = RunQueueWaits::during(&pids, callers.join_all()).await;
        for call in calls {
            let (index, log, heard) = call?;
            (evidence.callers[index], evidence.heard[index]) = (log, heard);
        }
        evidence.waits = waits;
        evidence.withheld_ms = withheld.most_within(STANDSTILL_MS);
        Ok(evidence)
    }

    fn caller_dir(&self, call: &PlannedCall) -> PathBuf {
        self.options.dir.join("callers").join(format!("{:02}", call.index))
    }

    /// Waits until every contact has ended and no agent works; then signs the agents out.
    ///
    /// # Errors
    /// When that does not happen in time, or an agent cannot be signed out.
    pub async fn close_up(&mut self) -> Result<(), Failure> {
        let planned = self.plan.calls.len();
        until("the end of every contact and of all work", async || {
            let contacts = History::read(&self.cluster.dir).await?.contacts;
            let ended = contacts.values().filter(|it| it.ended_count > 0).count();
            let agents = self.operator.get("/v1/agents").await?;
            let works = |agent: &&Value| {
                ["RESERVED", "TALKING", "WRAP_UP"].iter().any(|it| text(agent, "activity").ends_with(it))
            };
            let working = list(&agents, "agents").iter().filter(works).count();
            if ended >= planned && ended == contacts.len() && working == 0 {
                return Ok(());
            }
            let count = contacts.len();
            Err(Failure::new(format!(
                "{ended} of {count} contacts of {planned} calls have ended, {working} agents work"
            )))
        })
        .await?;
        for (agent, shift) in AGENTS.iter().zip(&mut self.shifts) {
            let before = unix_ms();
            agent_does(&self.operator, agent.id, "signOut", json!({"reason": "end of shift"})).await?;
            shift.signed_out = (before, unix_ms());
        }
        say("all contacts ended, agents signed out");
        Ok(())
    }

    /// Ends the phones and reads their logs.
    pub async fn collect(&mut self, evidence: &mut Evidence) -> Result<(), Failure> {
        let logs = self.phones.iter_mut().map(async |phone| {
            let code = phone.finish().await?;
            let (callers, messages) = (sipp::callers(&phone.messages()), phone.timeline());
            Ok::<_, Failure>(AgentLog { code, messages, callers })
        });
        evidence.agents = try_join_all(logs).await?;
        evidence.shifts.clone_from(&self.shifts);
        Ok(())
    }
}

fn password(agent: usize) -> String {
    format!("demo-{}", AGENTS[agent].sip_user)
}

fn cast<'a>(agent: usize, password: &'a str, plan: &'a str) -> Phone<'a> {
    Phone { user: AGENTS[agent].sip_user, password, codec: AGENTS[agent].codec, plan, site: None }
}

/// Starts an agent's phone in a directory of its own under `dir`, and registers it. `plan` is what it does with each call, as
/// the rig's `phone.xml` reads it.
///
/// # Errors
/// When it cannot be started, or the registrar does not take it.
pub async fn phone(dir: &Path, agent: usize, plan: &str, server: &str) -> Result<Sipp, Failure> {
    cast(agent, &password(agent), plan).start(&dir.join(AGENTS[agent].sip_user), server).await
}

/// The same at a site.
pub async fn phone_at(
    site: usize,
    dir: &Path,
    agent: usize,
    plan: &str,
    server: &str,
) -> Result<Sipp, Failure> {
    let password = password(agent);
    let phone = Phone { site: Some(site), ..cast(agent, &password, plan) };
    phone.start(&dir.join(AGENTS[agent].sip_user), server).await
}

/// One command to agent-state, tried until the roster has reached it.
///
/// # Errors
/// When it is refused for too long.
pub async fn agent_does(operator: &Rest, agent_id: &str, verb: &str, body: Value) -> Result<Value, Failure> {
    let path = format!("/v1/agents/{agent_id}:{verb}");
    until(&format!("{verb} of {agent_id}"), async || operator.post(&path, &body).await).await
}

/// One call, from its beginning to its end.
async fn caller(
    server: &str,
    dir: &Path,
    call: PlannedCall,
) -> Result<(usize, CallerLog, ReceivedAudio), Failure> {
    let ear = AudioProbe::open(call.tone_hz).await?;
    let caller = Caller {
        number: &call.caller,
        dialled: call.dialled.number,
        stay: Duration::from_millis(call.stay_ms),
        call_id_prefix: &format!("call-{:02}-", call.index),
        audio_port: Some(ear.port),
        refused: matches!(call.intent, Intent::Blocked | Intent::Unknown),
    };
    let mut sipp = caller.call(dir, server)?;
    let code = sipp.ended(caller.stay + PATIENCE).await;
    Ok((call.index, CallerLog { code, messages: sipp.timeline() }, ear.close()))
}

/// One line about the run itself, on standard error, so that standard output holds results alone.
pub fn say(line: &str) {
    eprintln!("demo: {line}");
}
