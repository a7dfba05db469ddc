//! Measures how fast calls are priced: by the rules alone, and from the logs into the ledger's store; and a day of calls that had no
//! contract, once there is one that looks back.

mod day;
mod pure;

use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::time::Duration;

use clap::Parser;
use serde_json::{Value, json};
use trunkline_rig::machine;

/// Why there is no figure.
pub type Failure = Box<dyn std::error::Error + Send + Sync>;

/// CGRateS would be the program to compare with.
const COMPARED: &str = "with nothing: CGRateS is not installed";

/// The bench of rating.
#[derive(Debug, Parser)]
#[command(name = "trunkline-bench-rating")]
struct Args {
    /// The directory for data. It is emptied first.
    #[arg(long, default_value = "target/bench-rate")]
    dir: PathBuf,
    /// The calls of the day.
    #[arg(long, default_value_t = 2_000_000)]
    calls: u64,
}

fn main() -> ExitCode {
    let args = Args::parse();
    let runtime = tokio::runtime::Builder::new_multi_thread().enable_all().build();
    let done = runtime.map_err(Failure::from).and_then(|runtime| {
        pure::run(&args.dir, args.calls)?;
        runtime.block_on(day::run(&args.dir, args.calls))
    });
    match done {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("trunkline-bench-rating: {error}");
            ExitCode::FAILURE
        }
    }
}

/// Prints one figure.
fn tell(case: &str, figures: Value, dir: &Path) {
    let build = if cfg!(debug_assertions) { "debug" } else { "release" };
    println!(
        "{}",
        json!({"bench": "rate", "case": case, "figures": figures, "compared": COMPARED, "build": build, "machine": machine(dir)})
    );
}

/// How many a second.
fn per_second(count: u64, took: Duration) -> u64 {
    (count as f64 / took.as_secs_f64().max(0.001)) as u64
}
