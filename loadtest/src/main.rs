//! The command line of the load tests.

use std::path::PathBuf;
use std::process::ExitCode;

use clap::{Parser, Subcommand};
use trunkline_loadtest::{
    bench_call, bench_campaign, bench_chat, bench_log, bench_raft, bench_start, bench_webrtc, demo, run,
    stage,
};
use trunkline_rig::{Cluster, Failure, Shape, beside_us};

/// How many calls a run has unless told otherwise.
const CALL_COUNT: u16 = 40;

/// Runs load tests and benches.
#[derive(Debug, Parser)]
#[command(name = "trunkline-loadtest")]
enum Command {
    /// Runs a bench and prints one line of JSON for each figure.
    #[command(subcommand)]
    Bench(Bench),
    /// Runs a cluster with weeks of history, prints links to its portal, and simulates callers and agents until Ctrl-C.
    Demo(RunArgs),
    /// Places calls on an empty cluster, and compares every promise with a recount of sipp's logs. The last line is the
    /// verdict as JSON.
    Smoke(RunArgs),
    /// Compares the results of two smoke runs with the same seed. Each file ends with a verdict.
    Compare {
        /// The output of the first run.
        one: PathBuf,
        /// The output of the second run.
        other: PathBuf,
    },
    /// Starts a cluster of processes over Apache Kafka and leaves it running. Restarts processes that have ended.
    Up(UpArgs),
    /// Stops the cluster and keeps its data.
    Down(DirArgs),
    /// Shows the state and the address of each process of the cluster.
    Status(DirArgs),
}

#[derive(Debug, clap::Args)]
struct DirArgs {
    /// The directory with the cluster's data, logs and settings.
    #[arg(long, default_value = "data/up")]
    dir: PathBuf,
}

#[derive(Debug, clap::Args)]
struct ShapeArgs {
    /// The number of voters of agent-state.
    #[arg(long, default_value_t = 3, value_parser = clap::value_parser!(u16).range(1..=5))]
    voters: u16,
    /// The number of Kafka brokers.
    #[arg(long, default_value = "1", value_parser = ["1", "3"])]
    brokers: String,
    /// Brokers ask for passwords, and services for certificates.
    #[arg(long)]
    secure: bool,
}

impl ShapeArgs {
    fn shape(&self) -> Shape {
        let brokers = if self.brokers == "3" { 3 } else { 1 };
        Shape { voters: usize::from(self.voters), brokers, secure: self.secure, ..Shape::default() }
    }
}

#[derive(Debug, clap::Args)]
struct UpArgs {
    #[command(flatten)]
    dir: DirArgs,
    #[command(flatten)]
    shape: ShapeArgs,
    /// The `trunkline` program. Default: the one in the directory of this program.
    #[arg(long)]
    program: Option<PathBuf>,
}

#[derive(Debug, clap::Args)]
struct RunArgs {
    /// The directory for data and logs. It is emptied first.
    #[arg(long, default_value = "target/demo")]
    dir: PathBuf,
    /// The configuration document to apply.
    #[arg(long, default_value = "deploy/demo/operator.yaml")]
    document: PathBuf,
    /// The directory with the prompts.
    #[arg(long, default_value = "/usr/share/asterisk/sounds/en")]
    prompts: PathBuf,
    /// Decides what callers and agents do, and when.
    #[arg(long, default_value_t = 7)]
    seed: u64,
    /// Exactly so many calls, 1 to 60. Without it the smoke run places 40, and the demo's calls keep coming.
    #[arg(long, value_parser = clap::value_parser!(u16).range(1..=60))]
    calls: Option<u16>,
    /// The `trunkline` program; the one beside this one when absent.
    #[arg(long)]
    program: Option<PathBuf>,
    /// The event log. With `embedded`, one process runs all services; with `kafka`, each service has its own
    /// processes.
    #[arg(long, value_parser = ["embedded", "kafka"], default_value = "embedded")]
    log: String,
    #[command(flatten)]
    shape: ShapeArgs,
}

impl RunArgs {
    fn options(self) -> Result<stage::Options, Failure> {
        Ok(stage::Options {
            program: self.program.map_or_else(beside_us, Ok)?,
            dir: self.dir,
            document: self.document,
            prompt_dir: self.prompts,
            seed: self.seed,
            call_count: usize::from(self.calls.unwrap_or(CALL_COUNT)),
            shape: if self.log == "kafka" { self.shape.shape() } else { Shape::ONE_PROCESS },
        })
    }
}

#[derive(Debug, Subcommand)]
enum Bench {
    /// Measures appends to a log: the embedded log beside a plain loop of write and fdatasync, Kafka beside a plain
    /// producer.
    Log(LogArgs),
    /// Measures the time of a call from the queue to the agent's phone, and its cost, in a cluster of processes over
    /// Apache Kafka.
    Call(CallArgs),
    /// As `call`, in a cell with 2,000 agents, at 50 and 200 calls a second.
    Assign(CallArgs),
    /// Measures reservations of three voters, beside compare-and-swap of three etcd members on the same disk.
    Raft(RaftArgs),
    /// Measures the work of each process and the cost of a call in many cells, with one process of each service and with two.
    Cells(bench_call::cells::Options),
    /// Measures three voters of agent-state with very many agents: memory, snapshots, restarts and reservations.
    Agents(bench_raft::crowd::Options),
    /// Measures how long each service takes to start on an empty disk in an old cluster, whose log has lost almost everything to its
    /// archive, and its memory beside that of a young cluster.
    Start(StartArgs),
    /// Measures browser phones on one node: load, answer to audio, a long stream, and Opus under loss.
    Webrtc(bench_webrtc::Options),
    /// Measures web chats on one node: the time to the other side, and memory at ten times the history.
    Chat(bench_chat::Options),
    /// Runs a predictive campaign against sipp: report and invoice beside a recount of sipp's logs, and answer to audio.
    Campaign(bench_campaign::Options),
}

#[derive(Debug, clap::Args)]
struct StartArgs {
    /// The directory for data and logs. It is emptied first.
    #[arg(long, default_value = "target/bench-start")]
    dir: PathBuf,
    /// The `trunkline` program. Default: the one in the directory of this program.
    #[arg(long)]
    program: Option<PathBuf>,
    /// The facts of the history.
    #[arg(long, default_value_t = 5_000_000, value_parser = clap::value_parser!(u64).range(1_000..=1_000_000_000))]
    facts: u64,
    /// Starts the old cluster of the last run once more, instead of making another one.
    #[arg(long)]
    again: bool,
}

async fn bench_start(args: StartArgs) -> Result<bool, Failure> {
    let program = args.program.map_or_else(beside_us, Ok)?;
    let (fact_count, again) = (args.facts, args.again);
    let options = bench_start::Options { program, dir: args.dir, fact_count, again };
    bench_start::run(options, &mut std::io::stdout()).await
}

#[derive(Debug, clap::Args)]
struct CallArgs {
    /// The directory for data and logs. It is emptied first.
    #[arg(long, default_value = "target/bench-call")]
    dir: PathBuf,
    /// The `trunkline` program. Default: the one in the directory of this program.
    #[arg(long)]
    program: Option<PathBuf>,
}

async fn bench_call(kind: bench_call::Kind, args: CallArgs) -> Result<(), Failure> {
    let program = args.program.map_or_else(beside_us, Ok)?;
    bench_call::run(bench_call::Options { kind, program, dir: args.dir }, &mut std::io::stdout()).await
}

#[derive(Debug, clap::Args)]
struct RaftArgs {
    /// The directory for data and logs. It is emptied first.
    #[arg(long, default_value = "target/bench-raft")]
    dir: PathBuf,
    /// The `trunkline` program. Default: the one in the directory of this program.
    #[arg(long)]
    program: Option<PathBuf>,
    /// The `etcd` program.
    #[arg(long, default_value = "etcd")]
    etcd: PathBuf,
}

async fn bench_raft(args: RaftArgs) -> Result<bool, Failure> {
    let program = args.program.map_or_else(beside_us, Ok)?;
    let options = bench_raft::Options { program, etcd: args.etcd, dir: args.dir };
    bench_raft::run(options, &mut std::io::stdout()).await
}

#[derive(Debug, clap::Args)]
struct LogArgs {
    /// The directory to measure in. Its test files are removed afterwards.
    #[arg(long, default_value = "target/bench-log")]
    dir: PathBuf,
    /// The event log.
    #[arg(long, value_parser = ["embedded", "kafka"], default_value = "embedded")]
    log: String,
    /// The brokers to measure, as HOST:PORT,HOST:PORT. The bench creates topics there and removes them afterwards.
    #[arg(long, required_if_eq("log", "kafka"))]
    brokers: Option<String>,
}

async fn bench_log(args: LogArgs) -> Result<(), bench_log::BenchError> {
    let out = &mut std::io::stdout();
    match args.brokers {
        Some(brokers) if args.log == "kafka" => bench_log::kafka::run(&brokers, out).await,
        _ => bench_log::run(&args.dir, out).await,
    }
}

/// Makes the cluster of a directory when there is none, and starts what does not run.
async fn up(args: UpArgs) -> Result<(), Failure> {
    let dir = args.dir.dir;
    let cluster = match Cluster::open(&dir) {
        Ok(cluster) if cluster.shape != args.shape.shape() => {
            let shape = cluster.shape;
            return Err(Failure::new(format!(
                "{} holds a cluster of {} voters and {} brokers; name another directory, or remove it",
                dir.display(),
                shape.voters,
                shape.brokers
            )));
        }
        Ok(cluster) => cluster,
        Err(_) => {
            let program = args.program.map_or_else(beside_us, Ok)?;
            Cluster::make(&dir, &program, args.shape.shape()).await?
        }
    };
    cluster.up().await?;
    status(&cluster).await;
    println!("page and REST at http://{}/, command line with --data {}", cluster.http(), dir.display());
    Ok(())
}

/// Prints a table of the processes; gives whether all of them are ready.
async fn status(cluster: &Cluster) -> bool {
    let rows = cluster.status().await;
    for [name, pid, state, addresses, log] in &rows {
        println!("{name:<14} {pid:>7}  {state:<40}  {addresses}  {log}");
    }
    rows.iter().all(|[_, _, state, ..]| state.starts_with("ready") || state == "runs")
}

#[tokio::main]
async fn main() -> ExitCode {
    match Command::parse() {
        Command::Bench(Bench::Log(args)) => ended(bench_log(args).await),
        Command::Bench(Bench::Call(args)) => ended(Box::pin(bench_call(bench_call::Kind::Call, args)).await),
        Command::Bench(Bench::Assign(args)) => {
            ended(Box::pin(bench_call(bench_call::Kind::Assign, args)).await)
        }
        Command::Bench(Bench::Raft(args)) => judged(Box::pin(bench_raft(args)).await),
        Command::Bench(Bench::Cells(options)) => {
            judged(Box::pin(bench_call::cells::run(options, &mut std::io::stdout())).await)
        }
        Command::Bench(Bench::Agents(options)) => {
            judged(Box::pin(bench_raft::crowd::run(options, &mut std::io::stdout())).await)
        }
        Command::Bench(Bench::Start(args)) => judged(Box::pin(bench_start(args)).await),
        Command::Bench(Bench::Chat(options)) => {
            judged(Box::pin(bench_chat::run(options, &mut std::io::stdout())).await)
        }
        Command::Bench(Bench::Campaign(options)) => {
            judged(Box::pin(bench_campaign::run(options, &mut std::io::stdout())).await)
        }
        Command::Bench(Bench::Webrtc(options)) => {
            judged(Box::pin(bench_webrtc::run(options, &mut std::io::stdout())).await)
        }
        Command::Demo(args) => {
            let keep_calling = args.calls.is_none();
            ended(match args.options() {
                Ok(options) => Box::pin(demo::run(options, keep_calling)).await,
                Err(failure) => Err(failure),
            })
        }
        Command::Smoke(args) => match args.options() {
            Ok(options) => match Box::pin(run::smoke(options)).await {
                true => ExitCode::SUCCESS,
                false => ExitCode::FAILURE,
            },
            Err(failure) => ended(Err(failure)),
        },
        Command::Compare { one, other } => match run::compare(&one, &other) {
            Ok(true) => ExitCode::SUCCESS,
            Ok(false) => ExitCode::FAILURE,
            Err(failure) => ended(Err(failure)),
        },
        Command::Up(args) => ended(up(args).await),
        Command::Down(args) => ended(match Cluster::open(&args.dir) {
            Ok(cluster) => cluster.down().await,
            Err(failure) => Err(failure),
        }),
        Command::Status(args) => match Cluster::open(&args.dir) {
            Ok(cluster) => match status(&cluster).await {
                true => ExitCode::SUCCESS,
                // As systemd's `is-active` and `./dev kafka status` have it.
                false => ExitCode::from(3),
            },
            Err(failure) => ended::<Failure>(Err(failure)),
        },
    }
}

fn judged(done: Result<bool, Failure>) -> ExitCode {
    match done {
        Ok(true) => ExitCode::SUCCESS,
        Ok(false) => ExitCode::FAILURE,
        Err(failure) => ended(Err(failure)),
    }
}

fn ended<E: std::error::Error>(done: Result<(), E>) -> ExitCode {
    let Err(error) = done else { return ExitCode::SUCCESS };
    eprintln!("{}", trunkline_runtime::error_chain(&error));
    ExitCode::FAILURE
}
