//! Measures how fast calls are priced: by the rules alone, and from the logs into the ledger's store; and a day of calls that had no
//! contract, once there is one that looks back.

mod day;
mod pure;

use std::path::Path;
use std::time::Duration;

use trunkline_rig::BenchVerdict;

use crate::AnyError;

#[derive(Debug, clap::Args)]
pub struct Options {
    /// The calls of the day.
    #[arg(long, default_value_t = 2_000_000, value_parser = clap::value_parser!(u64).range(1..))]
    calls: u64,
}

pub async fn run(options: &Options, dir: &Path, verdict: &mut BenchVerdict) -> Result<(), AnyError> {
    pure::run(options.calls, verdict)?;
    day::run(dir, options.calls, verdict).await
}

fn per_second(count: u64, took: Duration) -> u64 {
    (count as f64 / took.as_secs_f64().max(0.001)) as u64
}
