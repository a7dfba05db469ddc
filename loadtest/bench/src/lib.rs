//! The benches of `./dev bench`. Each prints its figures as lines of JSON, and fails when one misses its bar.

// See the feature in Cargo.toml.
#![cfg(any(test, feature = "program"))]

mod backup;
mod bots;
mod call;
mod campaign;
mod chat;
mod history;
mod leads;
mod log;
mod pacing;
mod raft;
mod rate;
mod reports;
mod roster;
mod rtp;
mod start;
mod transcripts;
mod vocabulary;
mod webrtc;

use std::path::PathBuf;
use std::process::ExitCode;

use clap::{CommandFactory, FromArgMatches, Parser, Subcommand};
use trunkline_rig::{BenchVerdict, Cluster, ClusterGuard, Failure, Shape, beside_us, clear};
use trunkline_runtime::error_chain;

type AnyError = Box<dyn std::error::Error + Send + Sync>;

/// Runs a bench. Prints one line of JSON a figure, and last the verdict. Exits with 1 when a figure misses its bar.
#[derive(Debug, Parser)]
#[command(name = "trunkline-bench")]
struct CommandLine {
    #[command(flatten)]
    paths: Paths,
    #[command(subcommand)]
    bench: Bench,
}

#[derive(Debug, clap::Args)]
struct Paths {
    /// The directory for data and logs. It is emptied first.
    #[arg(long, global = true, default_value = "target/bench")]
    dir: PathBuf,
    /// The `trunkline` program. Default: the one in the directory of this program.
    #[arg(long, global = true)]
    program: Option<PathBuf>,
}

impl Paths {
    fn program(&self) -> Result<PathBuf, Failure> {
        self.program.clone().map_or_else(beside_us, Ok)
    }

    /// Empties the directory, and starts all services in one process with these settings.
    async fn start_one_process(&self, settings: Vec<String>) -> Result<ClusterGuard, Failure> {
        clear(&self.dir)?;
        let mut cluster = Cluster::make(&self.dir.join("data"), &self.program()?, Shape::ONE_PROCESS).await?;
        cluster.processes[0].settings = settings;
        let cluster = cluster.hold();
        cluster.up().await?;
        Ok(cluster)
    }
}

#[derive(Debug, Subcommand)]
enum Bench {
    /// Appends to a log: the embedded log beside a plain loop of write and fdatasync, Kafka beside a plain producer.
    Log(log::Options),
    /// The time of a call from the queue to the agent's phone, and its cost, in a cluster of processes over Apache Kafka.
    Call,
    /// As `call`, in a cell with 2,000 agents, at 50 and 200 calls a second.
    Assign,
    /// The processor time of a queued call in one process, beside Asterisk.
    Asterisk(call::asterisk::Options),
    /// The work of each process and the cost of a call in many cells, with one process of each service and with two.
    Cells(call::cells::Options),
    /// The cost of a call at one media node while other nodes are busy, in one pool and in four.
    Pools(call::pools::Options),
    /// Calls while a configuration of 100,000 agents is applied and changed.
    Configuration(call::configuration::Options),
    /// Reservations of three voters, beside compare-and-swap of three etcd members on the same disk.
    Raft(raft::Options),
    /// Three voters of agent-state with very many agents: memory, snapshots, restarts and reservations.
    Agents(raft::crowd::Options),
    /// Three voters with many desks: reservations among their streams and heartbeats, and heartbeats beside those of etcd.
    Desks(raft::desks::Options),
    /// Each service's start on an empty disk in an old cluster, and its memory beside that in a young cluster.
    Start(start::Options),
    /// Backups, their check, `verify`, a restore and a start with many erasures, in a cluster of eleven months; beside rsync.
    Backup(backup::Options),
    /// Browser phones on one node: load, answer to audio, a long stream, and Opus under loss.
    Webrtc(webrtc::Options),
    /// Calls with voice bots on one node: the time that audio takes each way.
    Bots(bots::Options),
    /// Web chats on one node: the time to the other side. Lists of cases, searches and memory with a million messages.
    Chat(chat::Options),
    /// A predictive campaign against sipp: report and invoice beside a recount of sipp's logs, and answer to audio.
    Campaign(campaign::Options),
    /// The import of a call list and of a do-not-call file, and its memory; beside SQLite.
    Leads(leads::Options),
    /// Reporting with a long history: memory, start, a month's report and a filtered page.
    Reports(reports::Options),
    /// The facts a second that reporting folds into an empty store.
    Fold(reports::fold::Options),
    /// Rating: by the rules alone, and from the logs into the ledger's store.
    Rate(rate::Options),
    /// The processor time of a relayed RTP packet, beside rtpengine.
    Rtp(rtp::Options),
    /// The dialler's pacer in simulated shifts, beside progressive dialling and a ratio controller.
    Pacing(pacing::Options),
    /// The roster solver: a week of 500 agents with five skills beside OR-Tools CP-SAT, and the instances of Curtois and Qu.
    Roster(roster::Options),
    /// The search over one company's transcripts.
    Transcripts(transcripts::Options),
    /// The process that `reports` and `fold` measure.
    #[command(hide = true)]
    Serve,
    /// The process that `rtp` measures.
    #[command(hide = true)]
    Plane(rtp::plane::Calls),
}

pub fn main() -> ExitCode {
    let matches = CommandLine::command().get_matches();
    let CommandLine { paths, bench } =
        CommandLine::from_arg_matches(&matches).unwrap_or_else(|error| error.exit());
    let name = matches.subcommand_name().unwrap_or_default();
    run(name, bench, &paths).unwrap_or_else(|error| {
        eprintln!("bench {name}: {}", error_chain(&*error));
        ExitCode::FAILURE
    })
}

fn run(name: &str, bench: Bench, paths: &Paths) -> Result<ExitCode, AnyError> {
    let (dir, runtime) = (&paths.dir, tokio::runtime::Runtime::new);
    std::fs::create_dir_all(dir)?;
    let verdict = &mut BenchVerdict::new(name, dir);
    match bench {
        Bench::Log(options) => runtime()?.block_on(log::run(&options, dir, verdict))?,
        Bench::Call => interruptible(call::run(call::Kind::Call, paths, verdict))?,
        Bench::Assign => interruptible(call::run(call::Kind::Assign, paths, verdict))?,
        Bench::Asterisk(options) => interruptible(call::asterisk::run(&options, paths, verdict))?,
        Bench::Configuration(options) => interruptible(call::configuration::run(&options, paths, verdict))?,
        Bench::Pools(options) => interruptible(call::pools::run(&options, paths, verdict))?,
        Bench::Cells(options) => interruptible(call::cells::run(&options, paths, verdict))?,
        Bench::Raft(options) => interruptible(raft::run(&options, paths, verdict))?,
        Bench::Agents(options) => interruptible(raft::crowd::run(&options, paths, verdict))?,
        Bench::Desks(options) => interruptible(raft::desks::run(&options, paths, verdict))?,
        Bench::Start(options) => interruptible(start::run(&options, paths, verdict))?,
        Bench::Backup(options) => interruptible(backup::run(&options, paths, verdict))?,
        Bench::Webrtc(options) => interruptible(webrtc::run(&options, paths, verdict))?,
        Bench::Bots(options) => interruptible(bots::run(&options, paths, verdict))?,
        Bench::Chat(options) => interruptible(chat::run(&options, paths, verdict))?,
        Bench::Campaign(options) => interruptible(campaign::run(&options, paths, verdict))?,
        Bench::Leads(options) => interruptible(leads::run(&options, paths, verdict))?,
        Bench::Reports(options) => runtime()?.block_on(reports::run(&options, dir, verdict))?,
        Bench::Fold(options) => runtime()?.block_on(reports::fold::run(&options, dir, verdict))?,
        Bench::Rate(options) => runtime()?.block_on(rate::run(&options, dir, verdict))?,
        Bench::Rtp(options) => rtp::run(&options, verdict)?,
        Bench::Pacing(options) => pacing::run(&options, verdict)?,
        Bench::Roster(options) => roster::run(&options, verdict)?,
        Bench::Transcripts(options) => transcripts::run(&options, verdict)?,
        Bench::Serve => return runtime()?.block_on(reports::serve::run(dir)).map(|()| ExitCode::SUCCESS),
        Bench::Plane(calls) => return Ok(rtp::plane::serve(&calls).map(|()| ExitCode::SUCCESS)?),
    }
    Ok(verdict.conclude())
}

/// Runs a bench that starts clusters. Ctrl-C drops it, and its guards then end their processes.
fn interruptible(bench: impl Future<Output = Result<(), Failure>>) -> Result<(), Failure> {
    let bench = Box::pin(bench);
    tokio::runtime::Runtime::new()?.block_on(async {
        tokio::select! {
            biased;
            () = trunkline_rig::interrupted() => Err(Failure::new("interrupted")),
            done = bench => done,
        }
    })
}
