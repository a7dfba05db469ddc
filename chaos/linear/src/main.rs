//! The command line: records histories on a group of real voters under faults and checks each of them.

use std::path::PathBuf;
use std::process::ExitCode;

use clap::Parser;
use trunkline_linear::plant::PlantedFault;
use trunkline_linear::record::Shape;
use trunkline_linear::suite::{Judgement, Suite, judge, kept};
use trunkline_linear::workload::Width;
use trunkline_rig::{Failure, beside_us, interrupted};

/// Checks that the answers of agent-state are linearizable while faults strike its voters.
#[derive(Debug, Parser)]
#[command(name = "trunkline-linear")]
enum Command {
    /// Records histories on three voters that are killed and suspended meanwhile, judges them, and prints one line of
    /// JSON for each.
    Run(RunArgs),
    /// Judges a saved history.
    Check {
        /// The file with the history.
        file: PathBuf,
    },
}

#[derive(Debug, clap::Args)]
struct RunArgs {
    /// The number of histories.
    #[arg(long, default_value_t = 10, value_parser = clap::value_parser!(u32).range(1..=1_000))]
    histories: u32,
    /// The number of operations in each history.
    #[arg(long, default_value_t = 2_000, value_parser = clap::value_parser!(u64).range(1..=100_000))]
    operations: u64,
    /// The number of simultaneous clients.
    #[arg(long, default_value_t = 8, value_parser = clap::value_parser!(u32).range(1..=64))]
    clients: u32,
    /// Decides what is asked, which voters are hit and when.
    #[arg(long, default_value_t = 1)]
    seed: u64,
    /// The directory for data and logs. The part of the voters is emptied first.
    #[arg(long, default_value = "target/linear")]
    dir: PathBuf,
    /// The `trunkline` program. Default: the one in the directory of this program.
    #[arg(long)]
    program: Option<PathBuf>,
    /// Put a wrong answer into each history: stale-read, lost-write or double-grant. Every history must then fail.
    #[arg(long)]
    plant: Option<PlantedFault>,
}

#[tokio::main]
async fn main() -> ExitCode {
    let passed = match Command::parse() {
        Command::Run(args) => tokio::select! {
            biased;
            () = interrupted() => Err(Failure::new("interrupted")),
            passed = Box::pin(run(args)) => passed,
        },
        Command::Check { file } => kept(&file).map(|history| match judge(&history) {
            Judgement::Passed { .. } => {
                println!("linearizable");
                true
            }
            Judgement::Failed(why) | Judgement::Unknown(why) => {
                println!("{why}");
                false
            }
        }),
    };
    match passed {
        Ok(true) => ExitCode::SUCCESS,
        Ok(false) => ExitCode::FAILURE,
        Err(failure) => {
            eprintln!("linear: {failure}");
            ExitCode::FAILURE
        }
    }
}

/// Gives whether all histories passed.
async fn run(args: RunArgs) -> Result<bool, Failure> {
    let program = args.program.map_or_else(beside_us, Ok)?;
    let width = Width { clients: args.clients, ..Width::default() };
    let shape = Shape { width, operations: args.operations, seed: args.seed };
    let suite = Suite { histories: args.histories, shape, dir: args.dir, program, plant: args.plant };
    let passed = suite
        .run(|told, judgement, _| {
            println!("{told}");
            if let Judgement::Failed(why) | Judgement::Unknown(why) = judgement {
                eprintln!("{why}");
            }
        })
        .await?;
    let failed = args.histories - passed;
    println!("{}", suite.summary(passed));
    println!("{passed} passed, {failed} failed");
    Ok(failed == 0)
}
