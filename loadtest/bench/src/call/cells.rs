//! Measures how work divides in a cluster of many cells, and what a call costs there beside a cluster of one cell.
//!
//! All cases have the same agents, and get the same calls at the same rate: one cell; all cells with one process of routing, billing
//! and reporting; and all cells after more processes of each have joined. The cells are added to the running cluster.

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::path::Path;
use std::time::{Duration, Instant};

use serde::Serialize;
use trunkline_directory_api::v1::EndPassRequest;
use trunkline_directory_api::v1::directory_service_client::DirectoryServiceClient;
use trunkline_rig::{Bar, BenchVerdict, CELL_OWNERS, Cluster, Failure, Process, Shape, clear, spread};
use trunkline_runtime::clock::Clock;
use trunkline_runtime::grpc;

use super::phones::PhoneTiming;
use super::usage::Cpu;
use super::{Case, PAUSE, Stage, say};
use crate::Paths;

/// The target for the cost of a call, relative to one cell.
const COST_RATIO_MAX: f64 = 1.2;
/// The target for the work of the busiest process, relative to a single one, is its share of the cells, at most a half,
/// and this much more.
const WORK_ALLOWANCE: f64 = 0.05;
/// How long the cluster is measured without calls.
const IDLE_FOR: Duration = Duration::from_secs(10);
/// The sign-outs from the portal that are measured, spread over the same time.
const SIGN_OUT_COUNT: u32 = 50;

/// The options of the benchmark.
#[derive(Debug, Clone, clap::Args)]
pub struct Options {
    /// The agents of all cells together.
    #[arg(long, default_value_t = 20_000)]
    agents: usize,
    /// The number of cells, and of companies.
    #[arg(long, default_value_t = 8, value_parser = clap::value_parser!(u16).range(2..=64))]
    cells: u16,
    /// The numbers of processes of each service to measure after a single one, in ascending order.
    #[arg(long, value_delimiter = ',', default_value = "2,4", value_parser = clap::value_parser!(u8).range(2..=8))]
    processes: Vec<u8>,
    /// The value of `process.standby_count`.
    #[arg(long, default_value_t = 1)]
    standbys: u8,
    /// New calls a second. The default is the busiest hour of 20,000 agents.
    #[arg(long, default_value_t = 56, value_parser = clap::value_parser!(u16).range(1..))]
    rate: u16,
    /// The measured calls of each case. Half as many warm it up.
    #[arg(long, default_value_t = 2_400, value_parser = clap::value_parser!(u32).range(2..))]
    calls: u32,
    /// The voters of agent-state.
    #[arg(long, default_value_t = 3, value_parser = clap::value_parser!(u8).range(1..=5))]
    voters: u8,
}

/// The CPU time of one case, in ms per call.
#[derive(Debug, Serialize)]
struct Cost {
    /// Of Trunkline's processes and the broker together.
    cpu_ms_per_call: f64,
    by_service: BTreeMap<String, f64>,
    by_process: BTreeMap<String, f64>,
    /// The CPU time of each service without calls, in ms a second.
    idle_ms_per_s: BTreeMap<String, f64>,
    /// The CPU time of each service for one sign-out, in ms, beyond that of the idle cluster.
    sign_out_ms: BTreeMap<String, f64>,
    memory_mib: BTreeMap<String, u64>,
}

#[derive(Debug, Serialize)]
struct ResultLine<'a> {
    ours: &'a Cost,
    /// The cost of a call, relative to one cell.
    cost_ratio: f64,
    /// For each service, the work of its busiest process relative to a single one.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    work_ratio: BTreeMap<&'static str, f64>,
    /// From the start of the further processes until each has its share of the cells.
    #[serde(skip_serializing_if = "Option::is_none")]
    spread_ms: Option<u128>,
}

/// # Errors
/// When a cluster does not come up, the cells do not spread, or more than 1 % of the calls fail.
pub async fn run(options: &Options, paths: &Paths, verdict: &mut BenchVerdict) -> Result<(), Failure> {
    let program = paths.program()?;
    let (cell_count, agent_count) = (usize::from(options.cells), options.agents);
    let shape = Shape { voters: usize::from(options.voters), routing: 1, ..Shape::default() };
    let case = Case::new(usize::from(options.rate), options.calls as usize, 1, None);

    let standby_count = usize::from(options.standbys);
    let name = |cells, processes| {
        format!(
            "cells={cells},agents={agent_count},processes={processes},standbys={standby_count},calls_per_s={}",
            options.rate
        )
    };

    let cluster = start(&paths.dir.join("one"), &program, shape, standby_count).await?.hold();
    let stage = staff(&cluster, (cell_count, 1), agent_count).await?;
    let one_cell = cost(&cluster, &stage, case, "one-").await?;
    let placed = case.call_count + case.call_count / 2;
    check_answered(stage, placed)?;
    cluster.down().await?;
    let mut report = |name: String, ours: &Cost, work_ratio, spread_ms, mut bars: Vec<Bar>| {
        let cost_ratio = ratio(ours.cpu_ms_per_call, one_cell.cpu_ms_per_call);
        bars.push(Bar::at_most("cost_ratio", cost_ratio, COST_RATIO_MAX));
        verdict.report(&name, ResultLine { ours, cost_ratio, work_ratio, spread_ms }, bars);
    };
    report(name(1, 1), &one_cell, BTreeMap::new(), None, Vec::new());

    let mut cluster = start(&paths.dir.join("many"), &program, shape, standby_count).await?.hold();
    let add = ["topics", "create", "--replicas", "1", "--cells", &cell_count.to_string()];
    cluster.trunkline().demand(&add).await?;
    spread(&cluster, cell_count, standby_count).await?;
    let stage = staff(&cluster, (cell_count, cell_count), agent_count).await?;
    let single = cost(&cluster, &stage, case, "single-").await?;
    report(name(cell_count, 1), &single, BTreeMap::new(), None, Vec::new());

    for process_count in options.processes.iter().copied().map(usize::from) {
        let (begun, grown) = (Instant::now(), with_processes(&cluster, process_count)?.hold());
        std::mem::replace(&mut cluster, grown).leave();
        for process in cluster.processes.iter().filter(|it| it.pid().is_none()) {
            process.start(&cluster.program)?;
        }
        spread(&cluster, cell_count, standby_count).await?;
        cluster.ready().await?;
        let spread_ms = begun.elapsed().as_millis();
        let ours = cost(&cluster, &stage, case, &format!("{process_count}-")).await?;
        let work =
            CELL_OWNERS.map(|(service, _)| (service, ratio(ours.busiest(service), single.busiest(service))));
        let share = process_count.min(1 + standby_count) as f64 / process_count as f64;
        let bars = work.map(|(service, it)| {
            Bar::at_most(&format!("work_ratio.{service}"), it, share.min(0.5) + WORK_ALLOWANCE)
        });
        report(name(cell_count, process_count), &ours, work.into(), Some(spread_ms), bars.into());
    }
    check_answered(stage, placed * (1 + options.processes.len()))?;
    cluster.down().await
}

impl Cost {
    fn busiest(&self, service: &str) -> f64 {
        let processes = self.by_process.iter().filter(|(name, _)| name.starts_with(service));
        processes.map(|(_, ms)| *ms).fold(0.0, f64::max)
    }
}

pub(super) fn ratio(part: f64, whole: f64) -> f64 {
    (part / whole * 100.0).round() / 100.0
}

/// Starts a cluster of one cell.
pub(super) async fn start(
    dir: &Path,
    program: &Path,
    shape: Shape,
    standby_count: usize,
) -> Result<Cluster, Failure> {
    clear(dir)?;
    let mut cluster = Cluster::make(&dir.join("data"), program, shape).await?;
    cluster
        .processes
        .iter_mut()
        .for_each(|it| it.settings.push(format!("process.standby_count={standby_count}")));
    let guard = cluster.hold();
    guard.up().await?;
    let cluster = Cluster::clone(&guard);
    guard.leave();
    Ok(cluster)
}

fn with_processes(cluster: &Cluster, count: usize) -> Result<Cluster, Failure> {
    let mut grown = cluster.clone();
    for (service, _) in CELL_OWNERS {
        for number in cluster.of(service).count() + 1..=count {
            let name = format!("{service}-{number}");
            let mut process = Process::new(&name, service, &cluster.dir.join(&name), "127.0.0.1")?;
            process.config = Some(cluster.dir.join("trunkline.toml"));
            process.settings.extend(cluster.of(service).take(1).flat_map(|it| it.settings.clone()));
            // Before the gateway, so that it stops before the voters.
            grown.processes.insert(grown.processes.len() - 1, process);
        }
    }
    Ok(grown)
}

/// Defines the companies and their agents, and makes the agents ready. `counts` are those of companies and of cells.
pub(super) async fn staff(
    cluster: &Cluster,
    counts: (usize, usize),
    agent_count: usize,
) -> Result<Stage, Failure> {
    let dir = cluster.dir.parent().unwrap_or(&cluster.dir).to_owned();
    let mut stage = Stage::new(dir, (0..counts.0).map(dialled).collect(), PhoneTiming::RINGING)?;
    stage.staff(cluster, &cluster.grpc("agent-state"), &document(counts, agent_count), agent_count).await?;
    say(&format!("{agent_count} agents in {} cells are ready", counts.1));
    Ok(stage)
}

/// The number of a company, from the range reserved for fiction.
pub(super) fn dialled(company: usize) -> String {
    format!("4930231255{company:02}")
}

/// Companies and agents take turns in the cells. An agent serves every company of the same cell.
pub(super) fn document((company_count, cell_count): (usize, usize), agent_count: usize) -> String {
    let mut text = "operator: { id: opr_bench, name: Bench, time_zone: Europe/Berlin }\n\
         skills: [{ id: skl_voice, name: Voice }]\n\
         companies:\n"
        .to_owned();
    for n in 0..company_count {
        let (cell, number) = (n % cell_count, dialled(n));
        // Writing to a String cannot fail.
        let _ = writeln!(
            text,
            "  - {{ id: cmp_{n}, name: Company {n}, cell: {cell}, service_level_threshold: 20s, \
             queues: [{{ id: que_{n}, name: Queue {n}, required_skills: [skl_voice], offer_timeout: 15s, wrap_up: 0s }}], \
             flows: [{{ id: flw_{n}, greeting_prompt: beep, music: macroform-cold_day, queue: que_{n} }}], \
             numbers: [{{ number: \"+{number}\", flow: flw_{n} }}], \
             contracts: [{{ id: ctr_{n}, version: 1, unit: talk_time, price: 0.12 EUR per minute, first_increment: 6s, increment: 6s }}] }}"
        );
    }
    text.push_str("agents:\n");
    for n in 1..=agent_count {
        let cell = n % cell_count;
        let _ = writeln!(
            text,
            "  - {{ id: agt_{n}, name: Agent {n}, cell: {cell}, skills: [skl_voice], sip_user: \"{n}\", sip_password: bench-{n} }}"
        );
    }
    text
}

/// Warms the cluster up, and measures the calls of one case.
async fn cost(cluster: &Cluster, stage: &Stage, case: Case, prefix: &str) -> Result<Cost, Failure> {
    stage.place(Case { call_count: case.call_count / 2, ..case }, &format!("warm-up-{prefix}")).await?;
    tokio::time::sleep(PAUSE).await;
    say(&format!("{} calls at {}/s", case.call_count, case.calls_per_s));
    let used = || cluster.processes.iter().map(|it| it.cpu_ms().unwrap_or(0)).collect::<Vec<_>>();
    let (cpu, before) = (Cpu::now(cluster), used());
    stage.place(case, prefix).await?;
    // Standbys work in batches.
    tokio::time::sleep(2 * PAUSE).await;
    let call_count = case.call_count as f64;
    let mut by_service = Cpu::now(cluster).since(&cpu, call_count);
    let processes = cluster.processes.iter().zip(used().into_iter().zip(before));
    let by_process = processes
        .map(|(it, (now, before))| (it.name.clone(), ratio(now.saturating_sub(before) as f64, call_count)));
    let memory = cluster.processes.iter().map(|it| (it.name.clone(), it.memory_kib().unwrap_or(0) >> 10));
    let cpu = Cpu::now(cluster);
    tokio::time::sleep(IDLE_FOR).await;
    let mut idle_ms_per_s = Cpu::now(cluster).since(&cpu, IDLE_FOR.as_secs_f64());
    for costs in [&mut by_service, &mut idle_ms_per_s] {
        costs.retain(|name, _| name == "kafka" || cluster.processes.iter().any(|it| it.service == *name));
    }
    Ok(Cost {
        memory_mib: memory.collect(),
        sign_out_ms: sign_out_cost(cluster, &idle_ms_per_s).await?,
        idle_ms_per_s,
        cpu_ms_per_call: ratio(by_service.values().sum(), 1.0),
        by_process: by_process.collect(),
        by_service,
    })
}

/// A sign-out is a record of the directory log, which every service reads.
async fn sign_out_cost(
    cluster: &Cluster,
    idle_ms_per_s: &BTreeMap<String, f64>,
) -> Result<BTreeMap<String, f64>, Failure> {
    let mut directory = DirectoryServiceClient::new(grpc::channel(&cluster.grpc("directory")[0]));
    let (cpu, began, now) = (Cpu::now(cluster), Instant::now(), Clock::system().now().0);
    for number in 0..SIGN_OUT_COUNT {
        let request =
            EndPassRequest { pass_id: format!("{now:016}{number:010}"), expires_at_ms: now + 3_600_000 };
        directory
            .end_pass(request)
            .await
            .map_err(|status| Failure::new(format!("could not sign out: {status}")))?;
        tokio::time::sleep(IDLE_FOR / SIGN_OUT_COUNT).await;
    }
    tokio::time::sleep(2 * PAUSE).await;
    let (used, seconds) = (Cpu::now(cluster).since(&cpu, 1.0), began.elapsed().as_secs_f64());
    let cost = |(service, idle): (&String, &f64)| {
        (service.clone(), ratio(used[service] - idle * seconds, SIGN_OUT_COUNT.into()))
    };
    Ok(idle_ms_per_s.iter().map(cost).collect())
}

/// Checks that agents have answered 99 % of the calls.
pub(super) fn check_answered(stage: Stage, placed: usize) -> Result<(), Failure> {
    let answered = stage.phones.close()?.iter().filter(|it| it.acked_at > 0).count();
    say(&format!("agents answered {answered} of {placed} calls"));
    match answered * 100 >= placed * 99 {
        true => Ok(()),
        false => Err(Failure::new(format!("agents answered only {answered} of {placed} calls"))),
    }
}
