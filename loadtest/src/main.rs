//! The command line of the load tests.

use std::path::PathBuf;
use std::process::ExitCode;

use clap::Parser;
use trunkline_loadtest::{demo, run, stage};
use trunkline_rig::{Cluster, Failure, Shape, beside_us};

/// How many calls a run has unless told otherwise.
const CALL_COUNT: u16 = 40;

/// Runs load tests.
#[derive(Debug, Parser)]
#[command(name = "trunkline-loadtest")]
enum Command {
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

fn ended<E: std::error::Error>(done: Result<(), E>) -> ExitCode {
    let Err(error) = done else { return ExitCode::SUCCESS };
    eprintln!("{}", trunkline_runtime::error_chain(&error));
    ExitCode::FAILURE
}
