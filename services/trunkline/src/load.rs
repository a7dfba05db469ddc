//! `trunkline load`: plays a scenario against a running cluster.

use std::io::{IsTerminal as _, Read};
use std::path::{Path, PathBuf};
use std::time::Duration;

use clap::Args;
use tokio::signal::unix::{SignalKind, signal};
use tokio::sync::watch;
use trunkline_load::{LoadError, Options, Progress, Report, Scenario, Stop, Workload};

use crate::Failure;
use crate::input::{CdrArgs, time_zone};
use crate::key::KeyArgs;

/// The largest scenario or result that is read.
const FILE_BYTES_MAX: u64 = 64 << 20;

#[derive(Args)]
pub(crate) struct LoadArgs {
    /// The scenario, in YAML; - for standard input.
    #[arg(value_name = "SCENARIO", required_unless_present = "from")]
    scenario: Option<PathBuf>,
    /// Add the test company, its queues, number, inbox, campaign and agents where they are missing, and set the agents' passwords.
    #[arg(long)]
    setup: bool,
    /// The gateway, instead of the scenario's.
    #[arg(long, value_name = "URL", env = "TRUNKLINE_LOAD_GATEWAY")]
    gateway: Option<String>,
    /// The media nodes, instead of the scenario's.
    #[arg(long, value_name = "HOST:PORT", env = "TRUNKLINE_LOAD_SIP", value_delimiter = ',')]
    sip: Vec<String>,
    /// The metrics of the cluster's processes, instead of the scenario's.
    #[arg(long, value_name = "HOST:PORT", env = "TRUNKLINE_LOAD_METRICS", value_delimiter = ',')]
    metrics: Vec<String>,
    #[command(flatten)]
    key: KeyArgs,
    /// Print lines of JSON instead of text: the progress, and last the result.
    #[arg(long)]
    json: bool,
    /// Write the result as JSON.
    #[arg(long, value_name = "FILE")]
    out: Option<PathBuf>,
    /// Write the report with charts, as one HTML file.
    #[arg(long, value_name = "FILE")]
    html: Option<PathBuf>,
    /// Place no calls, and report an earlier result: a file of --out, or the output of --json; - for standard input.
    #[arg(long, value_name = "FILE", conflicts_with_all = ["scenario", "setup"])]
    from: Option<PathBuf>,
    /// The time zone of a call log whose times have no offset.
    #[arg(long, value_name = "ZONE", default_value = "UTC", help_heading = "Call logs")]
    time_zone: String,
    #[command(flatten, next_help_heading = "Call logs")]
    cdr: CdrArgs,
}

pub(crate) async fn run(args: LoadArgs) -> Result<(), Failure> {
    let outputs = [&args.out, &args.html];
    // A wrong path must not cost the result of a long run.
    for folder in outputs.into_iter().flatten().filter_map(|it| it.parent()) {
        if !folder.as_os_str().is_empty() && !folder.is_dir() {
            return Err(Failure::usage(format!("there is no directory {}", folder.display())));
        }
    }
    let report = match (&args.scenario, &args.from) {
        (Some(scenario), _) => Box::pin(play(&args, scenario)).await?,
        (None, Some(result)) => earlier(result)?,
        (None, None) => return Err(Failure::usage("name a scenario")),
    };
    let json = serde_json::to_string(&report).map_err(|error| Failure::world(error.to_string()))? + "\n";
    print!("{}", if args.json { json.clone() } else { report.text() });
    for (path, content) in outputs.into_iter().zip([json, report.html()]) {
        let Some(path) = path else { continue };
        std::fs::write(path, content)
            .map_err(|error| Failure::world(format!("could not write {}: {error}", path.display())))?;
    }
    if !report.passed {
        return Err(Failure::world(report.verdict()));
    }
    if !args.json {
        println!("{}", report.verdict());
    }
    Ok(())
}

async fn play(args: &LoadArgs, path: &Path) -> Result<Report, Failure> {
    let mut scenario = Scenario::parse(&read(path)?)
        .map_err(|error| Failure::usage(format!("{}: {error}", path.display())))?;
    if let Some(gateway) = &args.gateway {
        scenario.gateway.clone_from(gateway);
    }
    if !args.sip.is_empty() {
        scenario.sip.clone_from(&args.sip);
    }
    if !args.metrics.is_empty() {
        scenario.metrics.clone_from(&args.metrics);
    }
    let key = args.key.read()?;
    let key = key.text().ok_or_else(|| {
        Failure::usage("a load test needs an operator's API key: --key-file, or TRUNKLINE_KEY")
    })?;
    let mut logged = Vec::new();
    if let Some(files) = scenario.log_files() {
        let beside = |file: &PathBuf| path.parent().unwrap_or(Path::new("")).join(file);
        let files = args.cdr.open(&files.iter().map(beside).collect::<Vec<_>>())?;
        let records = args.cdr.read(&files, &time_zone(&args.time_zone)?)?;
        eprint!("{}", records.report);
        logged = records.calls;
    }
    let progress = |workload: Workload, it: Progress| {
        if args.json {
            return println!("{}", serde_json::json!({workload.key("progress"): it}));
        }
        let unit = workload.unit();
        let Progress { seconds, calls, waiting, talking, completed, abandoned, failed } = it;
        eprintln!(
            "{:>3}:{:02}  {calls} {unit}  {waiting} waiting  {talking} talking  {completed} completed  {abandoned} abandoned  {failed} failed",
            seconds / 60,
            seconds % 60
        );
    };
    let options = Options {
        key,
        version: crate::BUILD_VERSION,
        setup: args.setup,
        logged: &logged,
        stop: stop_on_signals()?,
        announce: &|line| eprintln!("{line}"),
        progress: &progress,
        progress_every: Duration::from_secs(if std::io::stderr().is_terminal() { 1 } else { 2 }),
    };
    trunkline_load::run(&scenario, &options).await.map_err(|error| match error {
        LoadError::Refused(why) => Failure::usage(why),
        LoadError::Failed(why) => Failure::world(why),
    })
}

/// The first Ctrl-C lets the calls in progress end. The second, or SIGTERM, hangs them up.
fn stop_on_signals() -> Result<watch::Sender<Stop>, Failure> {
    let stop = watch::Sender::new(Stop::No);
    let (mut interrupt, mut terminate) = (signal(SignalKind::interrupt())?, signal(SignalKind::terminate())?);
    let signalled = stop.clone();
    tokio::spawn(async move {
        tokio::select! {
            _ = terminate.recv() => {}
            _ = interrupt.recv() => {
                eprintln!("placing no more calls; Ctrl-C again hangs up the others");
                signalled.send_modify(|it| *it = Stop::Finish.max(*it));
                tokio::select! {
                    _ = terminate.recv() => {}
                    _ = interrupt.recv() => {}
                }
            }
        }
        signalled.send_replace(Stop::Now);
    });
    Ok(stop)
}

/// The last line that is a result. A pod's log has other lines around it.
fn earlier(path: &Path) -> Result<Report, Failure> {
    let text = read(path)?;
    let report = text.lines().rev().chain([text.as_str()]).find_map(|it| serde_json::from_str(it).ok());
    report.ok_or_else(|| Failure::usage(format!("{} holds no result of a load test", path.display())))
}

fn read(path: &Path) -> Result<String, Failure> {
    let failed = |why: String| Failure::usage(format!("could not read {}: {why}", path.display()));
    let source: Box<dyn Read> = match path == Path::new("-") {
        true => Box::new(std::io::stdin()),
        false => Box::new(std::fs::File::open(path).map_err(|error| failed(error.to_string()))?),
    };
    let mut text = String::new();
    match source.take(FILE_BYTES_MAX + 1).read_to_string(&mut text) {
        Ok(length) if length as u64 > FILE_BYTES_MAX => Err(failed("it is larger than 64 MiB".to_owned())),
        Ok(_) => Ok(text),
        Err(error) => Err(failed(error.to_string())),
    }
}
