//! The chaos suite: a cluster of processes takes calls, one of its parts fails, and the suite then checks every
//! promise.
//!
//! A *round* is one wave of calls with one fault ([`faults`]). All rounds use one cluster, so that a later round can
//! show damage which an earlier one did not. Rounds of the voters alone ([`raft`]) come first, each with its own group
//! of voters.

mod campaign;
mod disasters;
mod faults;
mod judge;
mod kube;
mod length;
mod long_lived;
mod raft;
mod real_phones;
mod repeat;
mod scene;
mod taking_over;
mod wave;

use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::time::{Duration, Instant};

use clap::Parser;
use serde_json::json;
use trunkline_rig::{DirectoryLock, Failure, SITES, Shape, beside_us, interrupted, tell_sites_apart};

use crate::faults::{FAULTS, Fault, FaultTarget};
use crate::length::Length;
use crate::repeat::REPEAT_COUNT_MAX;
use crate::scene::Scene;

/// Injects faults into a cluster with calls under way, and checks every promise afterwards.
#[derive(Debug, Parser)]
#[command(name = "trunkline-rounds")]
enum Command {
    /// Lists the rounds, with the fault of each.
    List,
    /// Runs rounds, and prints one line of JSON for each and a table at the end.
    Run(RunArgs),
    /// Runs rounds against an installed Helm release, through kubectl.
    Kube(kube::KubeArgs),
}

/// How often `extended` repeats the fault of a round of the voters alone, at most.
const TIMES_EXTENDED: usize = 12;

#[derive(Debug, clap::Args)]
struct RunArgs {
    /// The rounds: names from `list`, `all`, or the sets `short` and `extended`, which `./dev test --extended` plays.
    #[arg(required = true)]
    names: Vec<String>,
    /// How often a round of the voters alone repeats its fault. Each round has its own default.
    #[arg(long, value_parser = clap::value_parser!(u16).range(1..=10_000))]
    times: Option<u16>,
    /// The longest pause or partition of voters, in seconds.
    #[arg(long, default_value_t = 6, value_parser = clap::value_parser!(u64).range(2..=3600))]
    span: u64,
    /// The number of voters in a round of the voters alone. A round over sites has at least five.
    #[arg(long, default_value_t = 3, value_parser = clap::value_parser!(u8).range(3..=7))]
    voters: u8,
    /// The number of agents with Chromium in `real-phones`.
    #[arg(long, default_value_t = 2, value_parser = clap::value_parser!(u8).range(0..=4))]
    browsers: u8,
    /// Repeat the rounds under calls for this many minutes. No round begins after that.
    #[arg(long)]
    minutes: Option<u64>,
    /// The directory for data and logs. It is emptied first.
    #[arg(long, default_value = "target/chaos")]
    dir: PathBuf,
    /// The seed for all random choices.
    #[arg(long, default_value_t = 1)]
    seed: u64,
    /// The number of Kafka brokers.
    #[arg(long, default_value = "3", value_parser = ["1", "3"])]
    brokers: String,
    /// The `trunkline` program. Default: the one in the directory of this program.
    #[arg(long)]
    program: Option<PathBuf>,
    /// Leave the cluster running at the end.
    #[arg(long)]
    keep: bool,
}

impl RunArgs {
    fn faults(&self) -> Result<Vec<&'static Fault>, Failure> {
        let mut chosen = Vec::new();
        for name in &self.names {
            match name.as_str() {
                "all" => chosen.extend(FAULTS.iter().filter(|fault| !fault.needs_namespaces())),
                name if Length::named(name).is_some() => {
                    chosen.extend(FAULTS.iter().filter(|fault| Length::named(name) == Some(fault.length)));
                }
                name if raft::ROUNDS.iter().any(|round| round.name == name) => {}
                name if disasters::ROUNDS.iter().any(|round| round.name == name) => {}
                taking_over::NAME | real_phones::NAME | campaign::NAME => {}
                name => {
                    let fault = FAULTS.iter().find(|fault| fault.name == name);
                    chosen.push(fault.ok_or_else(|| {
                        Failure::new(format!("there is no round {name}; `list` names them"))
                    })?);
                }
            }
        }
        Ok(chosen)
    }

    /// The rounds of the voters alone that are chosen.
    fn raft(&self, program: &Path) -> Vec<raft::Options> {
        let chosen = |round: &&raft::Round| {
            self.names.iter().any(|name| match name.as_str() {
                // What needs namespaces is a program begun again, without the network that others have.
                "all" => !round.needs_namespaces(),
                name => name == round.name || Length::named(name) == Some(round.length),
            })
        };
        let extended = self.names.iter().any(|name| Length::named(name) == Some(Length::Extended));
        let options = |round: &'static raft::Round| raft::Options {
            round,
            program: program.to_owned(),
            dir: raft::dir(&self.dir, round),
            times: self
                .times
                .map_or(if extended { round.times.min(TIMES_EXTENDED) } else { round.times }, usize::from),
            seed: self.seed,
            span_max: Duration::from_secs(self.span),
            voter_count: round.voter_count_min().max(usize::from(self.voters)),
        };
        raft::ROUNDS.iter().filter(chosen).map(options).collect()
    }
}

#[tokio::main]
async fn main() -> ExitCode {
    match Command::parse() {
        Command::List => {
            for fault in FAULTS {
                println!("{:<28} {}{}", fault.name, fault.what, fault.length.remark());
            }
            println!("{:<28} {}; a cluster of its own", taking_over::NAME, taking_over::WHAT);
            println!("{:<28} {}; a cluster of its own", real_phones::NAME, real_phones::WHAT);
            println!("{:<28} {}; a cluster of its own", campaign::NAME, campaign::WHAT);
            for round in &disasters::ROUNDS {
                println!("{:<28} {}; a disaster{}", round.name, round.what, round.length.remark());
            }
            for round in raft::ROUNDS {
                println!("{:<28} {}; voters alone{}", round.name, round.what, round.length.remark());
            }
            println!("\nAgainst an installed release (`kube`): {}", kube::names().join(", "));
            ExitCode::SUCCESS
        }
        Command::Run(args) => exit_code(Box::pin(run(args)).await),
        Command::Kube(args) => exit_code(Box::pin(kube::run(args)).await),
    }
}

fn exit_code(passed: Result<bool, Failure>) -> ExitCode {
    match passed {
        Ok(true) => ExitCode::SUCCESS,
        Ok(false) => ExitCode::FAILURE,
        Err(failure) => {
            eprintln!("chaos: {failure}");
            ExitCode::FAILURE
        }
    }
}

/// Runs the rounds; gives whether every promise held in all of them.
async fn run(args: RunArgs) -> Result<bool, Failure> {
    let faults = args.faults()?;
    let program = args.program.clone().map_or_else(beside_us, Ok)?;
    let mut rows = Vec::new();
    let raft = args.raft(&program);
    let with_real_phones = args.names.iter().any(|name| name == real_phones::NAME);
    raft::enter(&raft, &faults, with_real_phones)?;
    for options in &raft {
        let outcome = tokio::select! {
            biased;
            () = interrupted() => return Err(Failure::new("interrupted")),
            outcome = Box::pin(raft::play(options)) => outcome?,
        };
        println!("{}", outcome.json());
        let failed: Vec<String> =
            outcome.failed.iter().map(|(promise, found)| format!("{promise}: {found}")).collect();
        rows.push(Row::of_voters(options.round.name, outcome.seconds, outcome.asked_count, &failed));
    }
    if args.names.iter().any(|name| ["all", taking_over::NAME].contains(&name.as_str())) {
        let _alone = DirectoryLock::in_dir(&args.dir)?;
        let outcome = tokio::select! {
            biased;
            () = interrupted() => return Err(Failure::new("interrupted")),
            outcome = Box::pin(taking_over::play(&args.dir, &program)) => outcome?,
        };
        println!("{}", outcome.json());
        rows.push(Row::of_kept_calls(&outcome));
    }
    if args.names.iter().any(|name| ["all", campaign::NAME].contains(&name.as_str())) {
        let _alone = DirectoryLock::in_dir(&args.dir)?;
        let outcome = tokio::select! {
            biased;
            () = interrupted() => return Err(Failure::new("interrupted")),
            outcome = Box::pin(campaign::play(&args.dir, &program)) => outcome?,
        };
        println!("{}", outcome.json());
        rows.push(Row::of_kept_calls(&outcome));
    }
    if with_real_phones {
        let _alone = DirectoryLock::in_dir(&args.dir)?;
        let outcome = tokio::select! {
            biased;
            () = interrupted() => return Err(Failure::new("interrupted")),
            outcome = Box::pin(real_phones::play(&args.dir, &program, args.browsers.into())) => outcome?,
        };
        println!("{}", outcome.json());
        rows.push(Row::of_kept_calls(&outcome));
    }
    if disasters::ROUNDS.iter().any(|round| round.chosen(&args.names)) {
        let _alone = DirectoryLock::in_dir(&args.dir)?;
        let outcomes = tokio::select! {
            biased;
            () = interrupted() => return Err(Failure::new("interrupted")),
            outcomes = Box::pin(disasters::play(&args.names, &args.dir, &program)) => outcomes?,
        };
        rows.extend(outcomes.iter().map(Row::of_kept_calls));
    }
    if !faults.is_empty() {
        calls(&args, &faults, &program, &mut rows).await?;
    }
    println!("{}", judge::HEAD);
    rows.iter().for_each(|row| println!("{}", row.text));
    let good = rows.iter().filter(|row| row.passed).count();
    let bad = rows.len() - good;
    let repeats: usize = rows.iter().map(|row| row.repeat_count).sum();
    println!(
        "{}",
        json!({"chaos": if bad == 0 { "pass" } else { "fail" }, "rounds": rows.len(), "failed": bad, "repeats": repeats, "seed": args.seed})
    );
    println!("{good} passed, {bad} failed");
    Ok(bad == 0)
}

/// A row of the table under [`judge::HEAD`].
struct Row {
    passed: bool,
    repeat_count: usize,
    text: String,
}

impl Row {
    /// Of a round in which calls change their media node.
    fn of_kept_calls(outcome: &taking_over::Outcome) -> Self {
        let taking_over::Outcome { name, seconds, call_count, silence_ms_max, failed, .. } = outcome;
        let verdict = if failed.is_empty() { "ok" } else { "FAILED" };
        let failed: Vec<String> =
            failed.iter().map(|(promise, found)| format!("{promise}: {found}")).collect();
        let text = format!(
            "{name:<28} {seconds:>7} {call_count:>6} {call_count:>6} {silence_ms_max:>11} {:>7} {verdict:>8}  {}",
            0,
            failed.join("; ")
        );
        Self { passed: failed.is_empty(), repeat_count: 0, text: text.trim_end().to_owned() }
    }

    /// Of a round without calls: of what was asked instead.
    fn of_voters(name: &str, seconds: u64, asked_count: usize, failed: &[String]) -> Self {
        let verdict = if failed.is_empty() { "ok" } else { "FAILED" };
        let (none, failed_text) = ("-", failed.join("; "));
        let text = format!(
            "{name:<28} {seconds:>7} {asked_count:>6} {none:>6} {none:>11} {:>7} {verdict:>8}  {failed_text}",
            0
        );
        Self { passed: failed.is_empty(), repeat_count: 0, text: text.trim_end().to_owned() }
    }
}

/// Plays one round, and prints how it came out.
async fn play(scene: &mut Scene, fault: &'static Fault) -> Result<judge::Outcome, Failure> {
    let outcome = tokio::select! {
        biased;
        () = interrupted() => return Err(Failure::new("interrupted")),
        outcome = Box::pin(scene.round(fault)) => outcome?,
    };
    println!("{}", outcome.json());
    Ok(outcome)
}

/// The rounds under calls, on one cluster.
async fn calls(
    args: &RunArgs,
    faults: &[&'static Fault],
    program: &Path,
    rows: &mut Vec<Row>,
) -> Result<(), Failure> {
    let _alone = DirectoryLock::in_dir(&args.dir)?;
    let brokers = if args.brokers == "3" { 3 } else { 1 };
    let sites = faults.iter().any(|fault| fault.needs_sites());
    let shape = match sites {
        true => Shape { voters: 5, brokers: SITES.len(), sites, ..Shape::default() },
        false => Shape { brokers, ..Shape::default() },
    };
    if sites {
        tell_sites_apart()?;
    }
    let archived = faults.iter().any(|fault| fault.whom == FaultTarget::Everybody);
    let mut scene = tokio::select! {
        biased;
        () = interrupted() => return Err(Failure::new("interrupted")),
        scene = Scene::open(&args.dir, program, shape, archived, args.seed) => scene?,
    };
    let began = Instant::now();
    let limit = args.minutes.map(|minutes| Duration::from_secs(60 * minutes));
    let over = || limit.is_some_and(|limit| began.elapsed() >= limit);
    'rounds: loop {
        for fault in faults {
            if over() {
                break 'rounds;
            }
            let mut outcome = play(&mut scene, fault).await?;
            let mut repeated_ms = Vec::new();
            while let Some(ms) = outcome.repeatable().filter(|_| repeated_ms.len() < REPEAT_COUNT_MAX) {
                repeated_ms.push(ms);
                outcome = play(&mut scene, fault).await?;
            }
            let (repeat_count, text) = (repeated_ms.len(), outcome.row(&repeated_ms));
            rows.push(Row { passed: outcome.passed(), repeat_count, text });
        }
        if limit.is_none() {
            break;
        }
    }
    scene.close(args.keep).await
}
