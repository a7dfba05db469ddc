//! One load test from start to end: checks, setup, sign-in, contacts, sign-out.

use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr};
use std::sync::atomic::AtomicU64;
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use futures::future::BoxFuture;
use futures::stream::{self, StreamExt as _, TryStreamExt as _};
use parking_lot::Mutex;
use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};
use tokio::sync::{mpsc, watch};
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep, timeout};
use trunkline_model::kernel::Rng;
use trunkline_replay::cdr;

use crate::campaign::Campaign;
use crate::chat::Chats;
use crate::company::{self, Configuration, TestAgent};
use crate::gateway::Gateway;
use crate::generator::{Generator, Progress, Stop};
use crate::metrics::Scraper;
use crate::plan::{PlannedCall, Schedule};
use crate::report::{Report, Run, Step, Summary, WorkloadRun, rate_text};
use crate::scenario::{CapacitySearch, Scenario, Stage};
use crate::sip::{Dialog, Endpoint};
use crate::thresholds::{Threshold, judge};
use crate::workload::Workload;
use crate::{LoadError, campaign, capacity, phones, plan};

/// Agents that sign in or out at the same time.
const AT_ONCE: usize = 32;
/// How often the names of media nodes are resolved again, so that the run follows pods that come and go.
const RESOLVE_EVERY: Duration = Duration::from_secs(2);
/// The pause after a step of a capacity search that failed, in which the cluster works off its backlog.
const COOL_DOWN: Duration = Duration::from_secs(5);
/// How long the phones may stay in calls after the last caller has gone.
const PHONES_IDLE_WITHIN: Duration = Duration::from_secs(10);
/// How long the agents may take to sign out, besides 10 ms for each.
const SIGN_OUT_WITHIN: Duration = Duration::from_secs(20);
/// Calls of the campaign that may wait for their lead's task.
const CAMPAIGN_BACKLOG_MAX: usize = 10_000;

/// What a run needs besides its scenario.
pub struct Options<'a> {
    /// An operator's API key.
    pub key: &'a str,
    /// Of this program, for the report.
    pub version: &'a str,
    /// Whether to add the test company and its agents where they are missing.
    pub setup: bool,
    /// The calls in [`Scenario::log_files`].
    pub logged: &'a [cdr::Call],
    pub stop: watch::Sender<Stop>,
    /// Gets a line about each phase.
    pub announce: &'a dyn Fn(&str),
    /// Gets the progress of each workload while it is played.
    pub progress: &'a dyn Fn(Workload, Progress),
    pub progress_every: Duration,
}

/// Plays a scenario. A missed threshold is no error: the report says so.
///
/// # Errors
/// When the company is no test company or is not isolated from real calls, or its agents cannot sign in.
pub async fn run(scenario: &Scenario, options: &Options<'_>) -> Result<Report, LoadError> {
    let thresholds = scenario.thresholds().map_err(LoadError::Refused)?;
    let mut rng = Rng(scenario.seed);
    let plan = match &scenario.log {
        Some(log) => plan::of_log(scenario, log, options.logged, &mut rng).map_err(LoadError::Refused)?,
        None => plan::of_stages(scenario, &scenario.stages, &mut rng),
    };
    let gateway = Gateway::new(&scenario.gateway, options.key)?;
    let generator = open(scenario, options.stop.clone()).await?;
    let agents = company::agents(scenario, options.key);
    let carrier = generator.unless_stopped(prepare(scenario, options, &gateway, &generator, &agents)).await?;

    // Dropping the set ends its tasks.
    let mut background = JoinSet::new();
    let answering = Arc::clone(&generator);
    background.spawn(Arc::clone(&generator.trunk).serve(|call| call.respond("603 Decline")));
    background.spawn(Arc::clone(&generator.phones).serve(move |call| {
        tokio::spawn(phones::answer(Arc::clone(&answering), call));
    }));
    background.spawn(follow_nodes(Arc::clone(&generator), scenario.sip.clone()));
    let (dialled, campaign_calls) = mpsc::channel(CAMPAIGN_BACKLOG_MAX);
    if let Some(carrier) = carrier {
        let generator = Arc::clone(&generator);
        background.spawn(carrier.serve(move |call| campaign::receive(&generator, &dialled, call)));
    }

    let chats = Chats::new(scenario, &generator, &gateway);
    let session = Session { scenario, options, gateway, generator, chats, agents, thresholds };
    let mut registrations = JoinSet::new();
    let mut report = match session.generator.unless_stopped(session.sign_in(&mut registrations)).await {
        Ok(()) => Ok(Box::pin(session.play(plan, campaign_calls, &mut rng)).await),
        Err(error) => Err(error),
    };
    // Each agent that signed in has a task here, and they sign in in order.
    let touched_count = registrations.len() + AT_ONCE;
    registrations.abort_all();
    // The media nodes end the agents' legs after the callers'.
    let until = Instant::now() + PHONES_IDLE_WITHIN;
    while session.generator.phones.has_dialogs() && Instant::now() < until {
        sleep(Duration::from_millis(20)).await;
    }
    if let (Err(warning), Ok(report)) = (session.sign_out(touched_count).await, &mut report) {
        report.warnings.push(warning);
    }
    report
}

/// Checks the configuration, and completes it if the options say so. Returns the socket of the campaign's carrier.
async fn prepare(
    scenario: &Scenario,
    options: &Options<'_>,
    gateway: &Gateway,
    generator: &Generator,
    agents: &[TestAgent],
) -> Result<Option<Arc<Endpoint>>, LoadError> {
    let definitions = gateway.definitions().await?;
    let configuration = Configuration::new(scenario, &definitions);
    configuration.check_isolated(agents).map_err(LoadError::Refused)?;
    let mut carrier = None;
    if scenario.campaign.is_some() {
        let (trunk_id, address) =
            (scenario.id("trk"), configuration.test_trunk().map_err(LoadError::Refused)?);
        (options.announce)(&format!("opening {trunk_id} at {address}"));
        carrier = Some(campaign::open_carrier(generator, &trunk_id, address).await?);
    }
    if options.setup {
        (options.announce)(&format!("setting up {} with {} agents", scenario.company, agents.len()));
        gateway.apply(&configuration.edits(agents)).await?;
    } else {
        configuration.check_complete(agents).map_err(LoadError::Refused)?;
    }
    if configuration.has_campaign() {
        // A run that was killed has left it running. Calls and chats do not need the dialler.
        let paused = campaign::switch(scenario, gateway, false);
        if scenario.campaign.is_some() {
            paused.await?;
        } else if !matches!(timeout(campaign::BRIEF_TIMEOUT, paused).await, Ok(Ok(()))) {
            (options.announce)("could not make sure that the test campaign is paused");
        }
    }
    Ok(carrier)
}

/// Opens the generator's sockets, on the address by which this machine reaches the first media node.
async fn open(scenario: &Scenario, stop: watch::Sender<Stop>) -> Result<Arc<Generator>, LoadError> {
    let mut nodes = resolve(&scenario.sip).await.map_err(LoadError::Failed)?;
    let usable = |node: &&SocketAddr| scenario.local_ip.is_none_or(|ip| ip.is_ipv4() == node.is_ipv4());
    let first = *nodes.iter().find(usable).ok_or_else(|| {
        LoadError::Refused(
            "sip: expected the addresses of media nodes, in the scenario or as --sip".to_owned(),
        )
    })?;
    nodes.retain(|it| it.is_ipv4() == first.is_ipv4());
    let failed = |error: std::io::Error| {
        LoadError::Failed(format!("could not open a socket towards {first}: {error}"))
    };
    let ip = scenario.local_ip.map_or_else(|| source_ip(first), Ok).map_err(failed)?;
    // Each party with audio has a socket. If the limit cannot be raised, calls beyond it are reported as `generator_limit`.
    let maximum = getrlimit(Resource::Nofile).maximum;
    let _ = setrlimit(Resource::Nofile, Rlimit { current: maximum, maximum });
    let run_id = jiff::Timestamp::now().as_millisecond().unsigned_abs();
    Ok(Arc::new(Generator {
        trunk: Endpoint::open((ip, 0).into(), run_id).await.map_err(failed)?,
        phones: Endpoint::open((ip, 0).into(), run_id).await.map_err(failed)?,
        number: scenario.number.clone(),
        nodes: Mutex::new(nodes),
        live: Mutex::default(),
        progress: Mutex::new(scenario.workloads().map(|it| (it, Progress::default())).collect()),
        stop,
        warnings: Mutex::default(),
        serial: AtomicU64::new(run_id * 20),
        started_at: OnceLock::new(),
    }))
}

fn source_ip(node: SocketAddr) -> std::io::Result<IpAddr> {
    let any: IpAddr =
        if node.is_ipv4() { Ipv4Addr::UNSPECIFIED.into() } else { Ipv6Addr::UNSPECIFIED.into() };
    let socket = std::net::UdpSocket::bind((any, 0))?;
    socket.connect(node)?;
    Ok(socket.local_addr()?.ip())
}

async fn resolve(names: &[String]) -> Result<Vec<SocketAddr>, String> {
    let mut nodes = Vec::new();
    for name in names {
        let found = tokio::net::lookup_host(name.as_str()).await;
        nodes
            .extend(found.map_err(|error| format!("sip: could not resolve `{name}` as host:port: {error}"))?);
    }
    nodes.sort();
    nodes.dedup();
    Ok(nodes)
}

/// Keeps the list of media nodes current. While the names have no address, the last list stays.
async fn follow_nodes(generator: Arc<Generator>, names: Vec<String>) {
    loop {
        sleep(RESOLVE_EVERY).await;
        let mut nodes = resolve(&names).await.unwrap_or_default();
        nodes.retain(|it| it.is_ipv4() == generator.trunk.address.is_ipv4());
        if !nodes.is_empty() {
            *generator.nodes.lock() = nodes;
        }
    }
}

struct Session<'a> {
    scenario: &'a Scenario,
    options: &'a Options<'a>,
    gateway: Gateway,
    generator: Arc<Generator>,
    chats: Option<Arc<Chats>>,
    agents: Vec<TestAgent>,
    thresholds: Vec<Threshold>,
}

impl Session<'_> {
    fn campaign(&self) -> Option<Campaign<'_>> {
        let Self { scenario, gateway, generator, .. } = self;
        Some(Campaign { scenario, load: scenario.campaign.as_ref()?, gateway, generator })
    }

    /// Prepares the workloads and signs the agents in. Each gets a task that keeps its phone registered, or its desk open.
    async fn sign_in(&self, tasks: &mut JoinSet<()>) -> Result<(), LoadError> {
        if let Some(campaign) = self.campaign() {
            campaign.prepare(self.options.announce).await?;
        }
        if let Some(chats) = &self.chats {
            chats.prepare().await?;
        }
        (self.options.announce)(&format!("signing in {} agents", self.agents.len()));
        let mut ready = stream::iter(&self.agents).map(|agent| self.begin_shift(agent)).buffered(AT_ONCE);
        while let Some(task) = ready.try_next().await? {
            tasks.spawn(task);
        }
        Ok(())
    }

    async fn begin_shift(&self, agent: &TestAgent) -> Result<BoxFuture<'static, ()>, LoadError> {
        self.gateway.sign_in(&agent.agent_id, &self.scenario.company).await?;
        if let (Some(chats), Some(_)) = (&self.chats, agent.chat_count) {
            return Ok(Box::pin(Arc::clone(chats).follow_desk(agent.agent_id.clone())));
        }
        let granted_s = phones::switch_on(&self.generator, agent, self.options.setup).await?;
        Ok(Box::pin(phones::stay_registered(Arc::clone(&self.generator), agent.clone(), granted_s)))
    }

    async fn end_shift(&self, agent: &TestAgent) -> Result<(), String> {
        self.gateway.sign_out(&agent.agent_id).await.map_err(|error| error.to_string())?;
        // A registration that stays expires, and no call is offered to an agent that has signed out.
        if agent.chat_count.is_none() {
            let _ = phones::register(&self.generator, agent, 0).await;
        }
        Ok(())
    }

    /// Signs out the first `count` agents and unregisters their phones.
    async fn sign_out(&self, count: usize) -> Result<(), String> {
        let all = stream::iter(self.agents.iter().take(count))
            .map(|agent| self.end_shift(agent))
            .buffer_unordered(AT_ONCE);
        let within = SIGN_OUT_WITHIN + Duration::from_millis(10 * self.agents.len() as u64);
        let results = timeout(within, all.collect::<Vec<_>>()).await;
        let result: Result<(), String> = results
            .map_or(Err("the cluster did not answer in time".to_owned()), |it| it.into_iter().collect());
        result.map_err(|why| format!("Some simulated agents are still signed in: {why}."))
    }

    async fn play(
        &self,
        plan: Vec<PlannedCall>,
        campaign_calls: mpsc::Receiver<Dialog>,
        rng: &mut Rng,
    ) -> Report {
        let Self { scenario, options, generator, thresholds, .. } = self;
        let scraper = Scraper::new(self.gateway.client.clone(), &scenario.metrics);
        // Each workload draws its own numbers, so that adding one leaves the others as they were.
        let [mut chat_rng, campaign_rng] = [1, 2].map(|it| Rng(scenario.seed ^ (it << 62)));
        let chat_plan = scenario
            .chats
            .as_ref()
            .map(|it| (plan::of_chats(scenario, it, &mut chat_rng), Schedule::consecutive(&it.stages)));
        scraper.scrape(None).await;
        scraper.warning().inspect(|it| (options.announce)(it));
        let (began, started_at) = (generator.started_at(), jiff::Timestamp::now());
        let chats = async {
            let (plan, schedule) = chat_plan?;
            Some(self.play_plan(Workload::Chats, plan, schedule).await)
        };
        let campaign = async {
            let records = self.campaign()?.play(campaign_calls, campaign_rng).await;
            Some((Workload::Campaign, WorkloadRun { records, ..WorkloadRun::default() }))
        };
        let played = tokio::select! {
            played = futures::future::join3(self.play_calls(plan, rng), chats, campaign) => <[_; 3]>::from(played),
            () = generator.report_every(options.progress_every, options.progress) => unreachable!("it reports until dropped"),
            () = scraper.follow(began) => unreachable!("it scrapes until dropped"),
        };
        let length = began.elapsed();
        scraper.scrape(Some(began)).await;
        let report = Report {
            stopped: *generator.stop.borrow() != Stop::No,
            company: scenario.company.clone(),
            agents: self.agents.len() as u32,
            media_nodes: generator.nodes.lock().len(),
            started_at: started_at.strftime("%Y-%m-%dT%H:%M:%SZ").to_string(),
            gateway: self.gateway.url.clone(),
            version: options.version.to_owned(),
            scenario: scenario.text.clone(),
            warnings: generator.warnings.lock().drain(..).chain(scraper.warning()).collect(),
            ..Report::default()
        };
        let (workloads, processes) = (played.into_iter().flatten().collect(), scraper.into_processes());
        Run { scenario, thresholds, length, workloads, processes }.complete(report)
    }

    async fn play_calls(&self, plan: Vec<PlannedCall>, rng: &mut Rng) -> Option<(Workload, WorkloadRun)> {
        let schedule = match (&self.scenario.capacity, &self.scenario.log) {
            _ if !self.generator.plays(Workload::Calls) => return None,
            (Some(search), _) => return Some((Workload::Calls, self.search(search, rng).await)),
            (None, Some(_)) => Schedule::Arrivals(plan.iter().map(|it| it.at).collect()),
            (None, None) => Schedule::consecutive(&self.scenario.stages),
        };
        Some(self.play_plan(Workload::Calls, plan, schedule).await)
    }

    async fn play_plan(
        &self,
        workload: Workload,
        plan: Vec<PlannedCall>,
        schedule: Schedule,
    ) -> (Workload, WorkloadRun) {
        let seconds = plan.last().map_or(0, |it| it.at.as_secs() + 1);
        (self.options.announce)(&format!("placing {} {} in {seconds} s", plan.len(), workload.unit()));
        let chats = self.chats.as_ref().filter(|_| workload == Workload::Chats);
        let records = self.generator.play(plan, self.generator.started_at(), chats).await;
        (workload, WorkloadRun { records, schedule, steps: Vec::new() })
    }

    /// Plays the steps of a capacity search. Each begins when the calls of the one before have ended.
    async fn search(&self, search: &CapacitySearch, rng: &mut Rng) -> WorkloadRun {
        let (mut all, mut stages, mut steps) = (Vec::new(), Vec::new(), Vec::<Step>::new());
        while let Some(rate) = capacity::next_rate(search, &steps) {
            if steps.last().is_some_and(|it| !it.passed()) {
                sleep(COOL_DOWN).await;
            }
            (self.options.announce)(&format!("trying {} calls a second", rate_text(rate)));
            let stage = Stage { duration: search.step, rate, ramp_to: None };
            let (plan, began) = (plan::of_stages(self.scenario, &[stage], rng), Instant::now());
            stages.push((began - self.generator.started_at(), stage));
            let records = self.generator.play(plan, began, None).await;
            let summary = Summary::of(&records);
            all.extend(records);
            if *self.generator.stop.borrow() != Stop::No {
                break;
            }
            steps.push(Step {
                rate,
                thresholds: judge(&self.thresholds, Workload::Calls, &summary),
                summary,
            });
        }
        WorkloadRun { records: all, schedule: Schedule::Stages(stages), steps }
    }
}
