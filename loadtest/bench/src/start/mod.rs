//! How long every service takes to start on an empty disk, in an old cluster whose log has lost almost everything to its archive,
//! and how much memory it needs, beside a young cluster.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use rdkafka::ClientConfig;
use rdkafka::consumer::{BaseConsumer, Consumer};
use serde_json::{Value, json};
use trunkline_loadtest::plan::OPERATOR_KEY;
use trunkline_rig::http::text;
use trunkline_rig::{
    Bar, BenchVerdict, Cluster, ClusterGuard, Failure, Process, Shape, State, clear, within,
};
use trunkline_runtime_log::settings::{LogSettings, log_settings};
use trunkline_runtime_log::{KafkaLog, SharedLog};

use crate::{Paths, history};

/// The time limit for a start.
const READY_MS_MAX: u64 = 15_000;
/// By how much an old cluster may need more memory than a young one, in percent.
const MORE_MEMORY_MAX: u64 = 20;
/// The share of all records that the log may retain, in percent.
const KEPT_MAX: u64 = 2;
/// How long the first fold of everything may take.
const FOLDED_WITHIN: Duration = Duration::from_secs(3_600);
/// After this time a started process's memory use has settled.
const SETTLED: Duration = Duration::from_secs(30);
/// Shorter histories have no snapshots, and need none.
const SNAPSHOTS_FROM: u64 = 1_000_000;
/// The states that have snapshots.
const SNAPSHOTS: [&str; 5] = ["media-agents", "media-contacts", "routing", "billing", "reporting"];
/// The file with the number of facts of the old cluster.
const FACTS: &str = "facts";
const LOGS: [&str; 4] = ["contacts", "routing", "agents", "billing"];

#[derive(Debug, clap::Args)]
pub struct Options {
    /// The facts of the history, at least.
    #[arg(long, default_value_t = 5_000_000, value_parser = clap::value_parser!(u64).range(1_000..=1_000_000_000))]
    facts: u64,
    /// Starts the old cluster of the last run once more, instead of making another one.
    #[arg(long)]
    again: bool,
}

pub async fn run(options: &Options, paths: &Paths, verdict: &mut BenchVerdict) -> Result<(), Failure> {
    if !options.again {
        clear(&paths.dir)?;
    }
    let young = young(paths).await?;
    let (cluster, fact_count) =
        if options.again { old(paths).await? } else { aged(paths, options.facts).await? };
    let (record_count, kept) = cut(&cluster).await?;
    if record_count >= SNAPSHOTS_FROM {
        copied(&cluster).await?;
    }
    let before = figures(&cluster).await?;

    for process in &cluster.processes {
        process.kill().await?;
        forget(process)?;
    }
    let ready = start(&cluster, FOLDED_WITHIN).await?;
    tokio::time::sleep(SETTLED).await;
    // Measured before any request, so that the caches are as empty as those of the young cluster.
    let memory = memory(&cluster);
    let after = figures(&cluster).await?;
    for (name, ready_ms) in &ready {
        let (old, young) = (memory.get(name).copied().unwrap_or(0), young.get(name).copied().unwrap_or(0));
        let bars = [
            Bar::at_most("ready_ms", *ready_ms, READY_MS_MAX),
            Bar::at_most("memory_mib", old, young * (100 + MORE_MEMORY_MAX) / 100),
        ];
        let figures = json!({"ready_ms": ready_ms, "memory_mib": old, "young_memory_mib": young});
        verdict.report(name, figures, bars);
    }
    let figures = json!({
        "facts": fact_count, "records": record_count, "records_kept": kept, "same_figures": after == before,
    });
    let bars = [
        Bar::holds("reports and invoices are unchanged", after == before),
        Bar::at_most("records_kept", kept, record_count * KEPT_MAX / 100),
    ];
    verdict.report("history", figures, bars);
    if after != before {
        eprintln!("before {before}\nafter  {after}");
    }
    cluster.down().await
}

/// A cluster that has folded a long history, with the number of its facts.
async fn aged(paths: &Paths, fact_count_min: u64) -> Result<(ClusterGuard, u64), Failure> {
    let cluster = made(&paths.dir, paths).await?;
    cluster.archive(0, None)?;
    let call_count = fact_count_min.div_ceil(history::FACTS);
    let began = Instant::now();
    let settings = log_settings(&cluster.dir, None, &[]).map_err(Failure::new)?;
    history::write(&open(&settings).await?, call_count, false).await?;
    cluster.trunkline().demand(&["recover"]).await?;
    eprintln!("wrote {call_count} calls in {:.0} s", began.elapsed().as_secs_f64());
    let began = Instant::now();
    begin(&cluster).await?;
    eprintln!("the first start took {:.0} s", began.elapsed().as_secs_f64());
    let fact_count = call_count * history::FACTS;
    std::fs::write(paths.dir.join(FACTS), fact_count.to_string())?;
    Ok((cluster, fact_count))
}

/// The cluster of the last run.
async fn old(paths: &Paths) -> Result<(ClusterGuard, u64), Failure> {
    let fact_count = std::fs::read_to_string(paths.dir.join(FACTS))?.trim().parse().map_err(Failure::new)?;
    let mut cluster = Cluster::open(&paths.dir.join("data"))?;
    cluster.program = paths.program()?.canonicalize()?;
    let cluster = cluster.hold();
    cluster.up().await?;
    Ok((cluster, fact_count))
}

async fn made(dir: &Path, paths: &Paths) -> Result<ClusterGuard, Failure> {
    let shape = Shape { voters: 1, brokers: 1, media: 1, routing: 1, ..Shape::default() };
    Ok(Cluster::make(&dir.join("data"), &paths.program()?, shape).await?.hold())
}

async fn open(settings: &LogSettings) -> Result<SharedLog, Failure> {
    Ok(std::sync::Arc::new(KafkaLog::open(settings.kafka()).await.map_err(Failure::new)?))
}

/// The memory that each process of a young cluster needs after a start.
async fn young(paths: &Paths) -> Result<BTreeMap<String, u64>, Failure> {
    let dir = paths.dir.join("young");
    clear(&dir)?;
    let cluster = made(&dir, paths).await?;
    begin(&cluster).await?;
    for process in &cluster.processes {
        process.kill().await?;
    }
    start(&cluster, FOLDED_WITHIN).await?;
    tokio::time::sleep(SETTLED).await;
    let memory = memory(&cluster);
    cluster.down().await?;
    clear(&dir)?;
    Ok(memory)
}

/// Starts a cluster for the first time. Billing comes last, when the contracts are known.
async fn begin(cluster: &Cluster) -> Result<(), Failure> {
    let (last, first): (Vec<&Process>, Vec<&Process>) =
        cluster.processes.iter().partition(|process| process.service == "billing");
    for process in &first {
        process.start(&cluster.program)?;
    }
    for process in first.iter().filter(|it| ["agent-state", "directory"].contains(&it.service.as_str())) {
        ready(process, FOLDED_WITHIN).await?;
    }
    let directory = cluster.process("directory")?.grpc.clone();
    let words = ["apply", "-f", "deploy/demo/operator.yaml", "--author", "bench", "--server", &directory];
    cluster.trunkline().demand(&words).await?;
    for process in last {
        process.start(&cluster.program)?;
    }
    for process in &cluster.processes {
        ready(process, FOLDED_WITHIN).await?;
    }
    Ok(())
}

/// Starts every process at once; gives how long each took until it was ready, in ms.
async fn start(cluster: &Cluster, limit: Duration) -> Result<BTreeMap<String, u64>, Failure> {
    let mut waiting = Vec::new();
    for process in &cluster.processes {
        process.start(&cluster.program)?;
        let began = Instant::now();
        waiting.push(async move {
            ready(process, limit).await?;
            let took_ms = u64::try_from(began.elapsed().as_millis()).map_err(Failure::new)?;
            Ok::<_, Failure>((process.name.clone(), took_ms))
        });
    }
    futures::future::try_join_all(waiting).await.map(|all| all.into_iter().collect())
}

async fn ready(process: &Process, limit: Duration) -> Result<(), Failure> {
    within(limit, &format!("readiness of {}", process.name), async || match process.state().await {
        State::Ready { .. } if process.announced().is_some() => Ok(Ok(())),
        State::Down => Ok(Err(Failure::new(format!("{} has ended: {}", process.name, process.last_words())))),
        state => Err(state),
    })
    .await?
}

/// Waits until the brokers retain few records; returns the total number of records in all logs, and how many are retained.
async fn cut(cluster: &Cluster) -> Result<(u64, u64), Failure> {
    let client: BaseConsumer = ClientConfig::new()
        .set("bootstrap.servers", cluster.brokers.addresses())
        .create()
        .map_err(Failure::new)?;
    within(FOLDED_WITHIN, "an archive of almost everything", async || {
        let (mut all, mut kept) = (0, 0);
        for log in LOGS {
            let (first, next) = client
                .fetch_watermarks(&format!("trunkline.{log}"), 0, Duration::from_secs(10))
                .map_err(|error| error.to_string())?;
            all += next;
            kept += next - first;
        }
        let counts = (u64::try_from(all).unwrap_or(0), u64::try_from(kept).unwrap_or(0));
        if counts.1 * 100 <= counts.0 * KEPT_MAX {
            Ok(counts)
        } else {
            Err(format!("{kept} of {all} records are kept"))
        }
    })
    .await
}

/// Waits until the snapshots and the copies of stores are as new as they get without new facts.
async fn copied(cluster: &Cluster) -> Result<(), Failure> {
    let mut last = (Instant::now(), Vec::new());
    within(FOLDED_WITHIN, "snapshots that stay as they are", async || {
        let mut files = Vec::new();
        list(&cluster.dir.join("archive"), &mut files).map_err(|error| error.to_string())?;
        if files != last.1 {
            last = (Instant::now(), files);
        }
        let taken = |name: &&str| files_have(&last.1, name);
        match SNAPSHOTS.iter().find(|name| !taken(name)) {
            Some(name) => Err(format!("{name} has none")),
            None if last.0.elapsed() <= Duration::from_secs(30) => Err("they change".to_owned()),
            None => Ok(()),
        }
    })
    .await
}

fn files_have(files: &[(PathBuf, std::time::SystemTime)], name: &str) -> bool {
    files.iter().any(|(path, _)| path.to_string_lossy().contains(&format!("/snapshots/{name}")))
}

/// Every file of snapshots, with the time of its last change.
fn list(dir: &Path, files: &mut Vec<(PathBuf, std::time::SystemTime)>) -> Result<(), Failure> {
    for entry in std::fs::read_dir(dir)? {
        let path = entry?.path();
        if path.is_dir() {
            list(&path, files)?;
        } else if path.components().any(|part| part.as_os_str() == "snapshots")
            && let Ok(changed) = path.metadata().and_then(|it| it.modified())
        {
            files.push((path, changed));
        }
    }
    files.sort();
    Ok(())
}

/// What reporting and billing know, by their state hashes, and one report for people.
async fn figures(cluster: &Cluster) -> Result<Value, Failure> {
    let operator = cluster.rest(OPERATOR_KEY);
    let hash = async |path: &str| {
        let state = operator.get(path).await?;
        Ok::<_, Failure>(text(&state, "state_hash").to_owned())
    };
    let report = operator.get("/v1/companies/cmp_aurora/report?period=2026-03").await?;
    Ok(json!({
        "reporting": hash("/v1/reporting/state").await?,
        "billing": hash("/v1/billing/state").await?,
        "report": report["total"],
    }))
}

/// The memory of each process now, in MiB.
fn memory(cluster: &Cluster) -> BTreeMap<String, u64> {
    let of = |process: &Process| Some((process.name.clone(), process.memory_kib()? >> 10));
    cluster.processes.iter().filter_map(of).collect()
}

/// Empties the disk of a process, except for its identity and a voter's votes.
fn forget(process: &Process) -> Result<(), Failure> {
    for entry in std::fs::read_dir(&process.data)? {
        let path = entry?.path();
        match path.file_name().and_then(|name| name.to_str()).unwrap_or_default() {
            "node_id" | "trunkline.log" => {}
            "agent-state" => std::fs::remove_dir_all(path.join("state"))?,
            _ if path.is_dir() => std::fs::remove_dir_all(path)?,
            _ => std::fs::remove_file(path)?,
        }
    }
    Ok(())
}
