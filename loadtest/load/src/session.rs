//! One load test from start to end: checks, setup, sign-in, calls, sign-out.

use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use futures::stream::{self, StreamExt as _, TryStreamExt as _};
use parking_lot::Mutex;
use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};
use tokio::sync::watch;
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep, timeout};
use trunkline_model::kernel::Rng;
use trunkline_replay::cdr;

use crate::caller::CallRecord;
use crate::company::{self, Configuration, TestAgent};
use crate::gateway::Gateway;
use crate::generator::{Generator, Progress, Stop};
use crate::plan::PlannedCall;
use crate::report::{self, Capacity, Check, Report, Step, Summary, rate_text};
use crate::scenario::{CapacitySearch, Scenario, Stage};
use crate::sip::Endpoint;
use crate::thresholds::{Threshold, judge};
use crate::{LoadError, capacity, phones, plan};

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
/// Calls that begin later than this, in ms at the 99th percentile, show an overloaded generator.
const LAG_MS_MAX: f64 = 100.0;

/// What a run needs besides its scenario.
pub struct Options<'a> {
    /// An operator's API key.
    pub key: &'a str,
    /// Whether to add the test company and its agents where they are missing.
    pub setup: bool,
    /// The calls in [`Scenario::log_files`].
    pub logged: &'a [cdr::Call],
    pub stop: watch::Sender<Stop>,
    /// Gets a line about each phase.
    pub announce: &'a dyn Fn(&str),
    /// Gets the progress while calls are played.
    pub progress: &'a dyn Fn(Progress),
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
    prepare(scenario, options, &gateway, &agents).await?;

    // Dropping the set ends its tasks.
    let mut background = JoinSet::new();
    let answering = Arc::clone(&generator);
    background.spawn(Arc::clone(&generator.trunk).serve(|call| call.respond("603 Decline")));
    background.spawn(Arc::clone(&generator.phones).serve(move |call| {
        tokio::spawn(phones::answer(Arc::clone(&answering), call));
    }));
    background.spawn(follow_nodes(Arc::clone(&generator), scenario.sip.clone()));

    let session = Session { scenario, options, gateway, generator, agents, thresholds };
    let mut registrations = JoinSet::new();
    let mut report = match session.sign_in(&mut registrations).await {
        Ok(()) => Ok(session.play(plan, &mut rng).await),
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

/// Checks the configuration, and completes it if the options say so.
async fn prepare(
    scenario: &Scenario,
    options: &Options<'_>,
    gateway: &Gateway,
    agents: &[TestAgent],
) -> Result<(), LoadError> {
    let definitions = gateway.definitions().await?;
    let configuration = Configuration::new(scenario, &definitions);
    configuration.check_isolated(agents).map_err(LoadError::Refused)?;
    if !options.setup {
        return configuration.check_complete(agents).map_err(LoadError::Refused);
    }
    (options.announce)(&format!("setting up {} with {} agents", scenario.company, agents.len()));
    gateway.apply(&configuration.edits(agents)).await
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
        trunk: Endpoint::open(ip, run_id).await.map_err(failed)?,
        phones: Endpoint::open(ip, run_id).await.map_err(failed)?,
        number: scenario.number.clone(),
        nodes: Mutex::new(nodes),
        live: Mutex::default(),
        progress: Mutex::default(),
        stop,
        foreign_count: AtomicU64::new(0),
        caller_count: AtomicU64::new(run_id * 20),
        started_at: Instant::now(),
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
    agents: Vec<TestAgent>,
    thresholds: Vec<Threshold>,
}

impl Session<'_> {
    async fn sign_in(&self, registrations: &mut JoinSet<()>) -> Result<(), LoadError> {
        (self.options.announce)(&format!("signing in {} agents", self.agents.len()));
        let mut ready = stream::iter(&self.agents).map(|agent| self.begin_shift(agent)).buffered(AT_ONCE);
        loop {
            let next = tokio::select! {
                biased;
                () = self.generator.stopped(Stop::Finish) => return Err(LoadError::Failed("stopped before the first call".to_owned())),
                next = ready.try_next() => next?,
            };
            let Some((agent, granted_s)) = next else { return Ok(()) };
            registrations.spawn(phones::stay_registered(Arc::clone(&self.generator), agent, granted_s));
        }
    }

    /// Returns the agent, and for how many seconds its phone is registered.
    async fn begin_shift(&self, agent: &TestAgent) -> Result<(TestAgent, u32), LoadError> {
        self.gateway.sign_in(&agent.agent_id).await?;
        Ok((agent.clone(), phones::switch_on(&self.generator, agent, self.options.setup).await?))
    }

    async fn end_shift(&self, agent: &TestAgent) -> Result<(), String> {
        self.gateway.sign_out(&agent.agent_id).await.map_err(|error| error.to_string())?;
        // A registration that stays expires, and no call is offered to an agent that has signed out.
        let _ = phones::register(&self.generator, agent, 0).await;
        Ok(())
    }

    /// Signs out the first `count` agents and unregisters their phones.
    async fn sign_out(&self, count: usize) -> Result<(), String> {
        let all = stream::iter(self.agents.iter().take(count))
            .map(|agent| self.end_shift(agent))
            .buffer_unordered(AT_ONCE);
        let within = SIGN_OUT_WITHIN + Duration::from_millis(10) * self.scenario.agents;
        let results = timeout(within, all.collect::<Vec<_>>()).await;
        let result: Result<(), String> = results
            .map_or(Err("the cluster did not answer in time".to_owned()), |it| it.into_iter().collect());
        result.map_err(|why| format!("Some simulated agents are still signed in: {why}."))
    }

    async fn play(&self, plan: Vec<PlannedCall>, rng: &mut Rng) -> Report {
        let (generator, options) = (&self.generator, self.options);
        let started_at = jiff::Timestamp::now().strftime("%Y-%m-%dT%H:%M:%SZ").to_string();
        let playing = async {
            match &self.scenario.capacity {
                Some(search) => self.search(search, rng).await,
                None => {
                    let seconds = plan.last().map_or(0, |it| it.at.as_secs() + 1);
                    (options.announce)(&format!("placing {} calls in {seconds} s", plan.len()));
                    (generator.play(plan).await, Vec::new())
                }
            }
        };
        let (records, steps) = tokio::select! {
            played = playing => played,
            () = generator.report_every(options.progress_every, options.progress) => unreachable!("it reports until dropped"),
        };
        let (summary, thresholds, capacity) = match &self.scenario.capacity {
            Some(search) => conclude(search, steps),
            None => {
                let summary = Summary::of(&records);
                let thresholds = judge(&self.thresholds, &summary);
                (summary, thresholds, None)
            }
        };
        let stopped = *generator.stop.borrow() != Stop::No;
        let mut warnings = Vec::new();
        if generator.foreign_count.load(Ordering::Relaxed) > 0 {
            warnings.push("A call that is no test call rang at a simulated agent. It was declined, and the test stopped.".to_owned());
        }
        if let Some(lag) = Summary::of(&records).lag_ms.map(|it| it.p99).filter(|it| *it > LAG_MS_MAX) {
            let lag = report::duration_text(lag);
            warnings.push(format!("The generator placed 1 % of the calls {lag} late or more. Give it more processors: the figures include its delays."));
        }
        let (interval_seconds, timeline) = report::timeline(&records);
        Report {
            passed: !stopped && thresholds.iter().all(|it| it.passed),
            stopped,
            company: self.scenario.company.clone(),
            agents: self.scenario.agents,
            media_nodes: generator.nodes.lock().len(),
            started_at,
            thresholds,
            summary,
            capacity,
            warnings,
            interval_seconds,
            timeline,
        }
    }

    /// Plays the steps of a capacity search. Each begins when the calls of the one before have ended.
    async fn search(&self, search: &CapacitySearch, rng: &mut Rng) -> (Vec<CallRecord>, Vec<Step>) {
        let (mut all, mut steps) = (Vec::new(), Vec::<Step>::new());
        while let Some(rate) = capacity::next_rate(search, &steps) {
            if steps.last().is_some_and(|it| !it.passed()) {
                sleep(COOL_DOWN).await;
            }
            (self.options.announce)(&format!("trying {} calls a second", rate_text(rate)));
            let stage = Stage { duration: search.step, rate, ramp_to: None };
            let records = self.generator.play(plan::of_stages(self.scenario, &[stage], rng)).await;
            let summary = Summary::of(&records);
            all.extend(records);
            if *self.generator.stop.borrow() != Stop::No {
                break;
            }
            steps.push(Step { rate, thresholds: judge(&self.thresholds, &summary), summary });
        }
        (all, steps)
    }
}

/// The figures and checks of the highest step that passed, or else of the first.
fn conclude(search: &CapacitySearch, steps: Vec<Step>) -> (Summary, Vec<Check>, Option<Capacity>) {
    let best = capacity::highest(&steps);
    let rate = best.map(|it| it.rate);
    let (summary, mut checks) =
        best.or(steps.first()).map(|it| (it.summary.clone(), it.thresholds.clone())).unwrap_or_default();
    let required = search.required.unwrap_or(search.from);
    checks.push(Check {
        name: "capacity".to_owned(),
        limit: format!("at least {} calls/s", rate_text(required)),
        measured: rate.map_or_else(|| "less".to_owned(), |it| format!("{} calls/s", rate_text(it))),
        passed: rate.is_some_and(|it| it >= required),
    });
    (
        summary,
        checks,
        Some(Capacity { calls_per_second: rate, limit_found: steps.iter().any(|it| !it.passed()), steps }),
    )
}
