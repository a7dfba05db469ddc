//! `trunkline replay-day`: the calls of a log through the routing core in virtual time, and with another strategy.

mod report;
mod runs;

use std::path::{Path, PathBuf};

use clap::Args;
use trunkline_replay::log::Log;
use trunkline_replay::strategy::Strategy;
use trunkline_tables::text::{Text, encoding};

use self::runs::Run;
use crate::Failure;
use crate::input::NotationArgs;

#[derive(Args)]
pub(crate) struct ReplayDayArgs {
    /// The log: Asterisk's queue_log, or a table with the columns of the Anonymous Bank.
    ///
    /// Rotated files may be given together in any order, and may be compressed by gzip. Exports of a database or a spreadsheet are
    /// read by the names of their columns, with commas, semicolons, tabs or | between the fields. Lines that cannot be read are
    /// skipped and reported.
    #[arg(required = true, value_name = "FILE")]
    files: Vec<PathBuf>,
    #[command(flatten)]
    notation: NotationArgs,
    /// A YAML file that says what to do differently, to compare. Its keys are head_start_s, strict_priority, pooled, more_agents,
    /// talk_percent, strategy and anybody_after_s.
    #[arg(long, value_name = "FILE")]
    what_if: Option<PathBuf>,
    /// Show half-hours instead of dates.
    #[arg(long)]
    intervals: bool,
    /// The seed for values that the log lacks, such as the patience of callers who were answered. The log's own figures stay as they
    /// are.
    #[arg(long, value_name = "NUMBER", default_value_t = 1)]
    seed: u64,
    /// Print a line of JSON for each date or half-hour instead of a table.
    #[arg(long)]
    json: bool,
}

pub(crate) fn run(args: &ReplayDayArgs) -> Result<(), Failure> {
    let encoding = args.notation.encoding.and_then(encoding);
    let files = args.files.iter().map(|path| Text::open(path, encoding)).collect::<Result<Vec<_>, _>>();
    let log = files.and_then(|files| Log::read_in(&files, args.seed, args.notation.notation()));
    let log = log.map_err(|fault| Failure::world(fault.to_string()))?;
    let strategy = args.what_if.as_deref().map(strategy).transpose()?;
    eprint!("{}", report::passed_over(&log));
    let mut runs =
        vec![Run::told(&log, args.intervals), Run::played("replay", &log, &log.day, args.intervals)];
    if let Some(strategy) = strategy {
        runs.push(Run::played("what-if", &log, &strategy.day(&log), args.intervals));
    }
    match args.json {
        true => print!("{}", report::json(&runs, &log)),
        false => print!("{}", report::text(&runs, &log)),
    }
    Ok(())
}

fn strategy(path: &Path) -> Result<Strategy, Failure> {
    let text = std::fs::read_to_string(path);
    let text =
        text.map_err(|error| Failure::world(format!("{}: cannot be read: {error}", path.display())))?;
    Strategy::parse(&text).map_err(|error| Failure::usage(format!("{}: {error}", path.display())))
}
