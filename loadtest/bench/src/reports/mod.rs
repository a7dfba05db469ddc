//! Measures reporting with a long history: memory, the time until it is ready, a month's report, a filtered page; and how many
//! facts a second it folds into its store when it has to read the logs again.
//!
//! The history is made up and written into the store directly; the service then runs in a process of its own. Folding is measured
//! on real logs.

mod fold;
mod history;
mod serve;

use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::time::{Duration, Instant};

use clap::{Parser, Subcommand};
use serde_json::{Value, json};
use tonic::transport::Channel;
use trunkline_proto::reporting::v1::reporting_service_client::ReportingServiceClient;
use trunkline_proto::reporting::v1::{GetReportRequest, ListContactsRequest};
use trunkline_rig::machine;
use trunkline_runtime::grpc;

use crate::serve::Served;

/// As in the product.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

/// Why there is no figure.
pub type Failure = Box<dyn std::error::Error + Send + Sync>;

/// The benches of reporting.
#[derive(Debug, Parser)]
#[command(name = "trunkline-bench-reports")]
struct Args {
    /// The directory for data. It is emptied first.
    #[arg(long, default_value = "target/bench-reports")]
    dir: PathBuf,
    #[command(subcommand)]
    what: Benchmark,
}

#[derive(Debug, Subcommand)]
enum Benchmark {
    /// Memory, start and answers with so many contacts.
    Reports {
        /// The numbers of contacts to measure with.
        #[arg(long, value_delimiter = ',', default_value = "500000,5000000")]
        contacts: Vec<u64>,
    },
    /// Facts a second, with the store, when the logs are read again.
    Fold {
        /// Contacts in the logs.
        #[arg(long, default_value_t = 100_000)]
        contacts: u64,
    },
    /// Runs reporting on the directory until its input ends. The other benches start it.
    #[command(hide = true)]
    Serve,
}

/// How often each question is asked.
const ASKED: usize = 21;
const MEMORY_MIB_MAX: u64 = 300;
const READY_MS_MAX: u64 = 5_000;
const REPORT_MS_MAX: u64 = 200;
const PAGE_MS_MAX: u64 = 50;

fn main() -> ExitCode {
    let args = Args::parse();
    let runtime = tokio::runtime::Builder::new_multi_thread().enable_all().build();
    let done = runtime.map_err(Failure::from).and_then(|runtime| {
        runtime.block_on(async {
            match args.what {
                Benchmark::Reports { contacts } => reports(&args.dir, &contacts).await,
                Benchmark::Fold { contacts } => fold::run(&args.dir, contacts).await,
                Benchmark::Serve => serve::run(&args.dir).await.map(|()| true),
            }
        })
    });
    match done {
        Ok(true) => ExitCode::SUCCESS,
        Ok(false) => ExitCode::FAILURE,
        Err(error) => {
            eprintln!("trunkline-bench-reports: {error}");
            ExitCode::FAILURE
        }
    }
}

/// Prints one figure; says whether it is within its bar.
fn tell(case: &str, figures: Value, pass: bool, dir: &Path) -> bool {
    let build = if cfg!(debug_assertions) { "debug" } else { "release" };
    let machine = machine(dir);
    println!(
        "{}",
        json!({"bench": "reports", "case": case, "figures": figures, "pass": pass, "build": build, "machine": machine})
    );
    pass
}

async fn reports(dir: &Path, sizes: &[u64]) -> Result<bool, Failure> {
    let mut pass = true;
    for count in sizes {
        let _ = std::fs::remove_dir_all(dir);
        std::fs::create_dir_all(dir)?;
        serve::describe(dir).await?;
        let (data, count) = (dir.to_owned(), *count);
        let began = Instant::now();
        tokio::task::spawn_blocking(move || {
            trunkline_reporting::history::write(&data, history::contacts(count, 1))
        })
        .await??;
        eprintln!("wrote {count} contacts in {:.0} s", began.elapsed().as_secs_f64());
        let served = Served::start(dir).await?;
        let ready_ms = served.ready_ms;
        let mut client = ReportingServiceClient::new(grpc::channel(&served.address));
        let report = median(&mut client, async |client: &mut ReportingServiceClient<Channel>| {
            let request = GetReportRequest {
                company_id: "cmp_c1".into(),
                period: "2026-10".into(),
                step: "day".into(),
                by: "queue".into(),
                ..Default::default()
            };
            client.get_report(request).await.map(|it| it.into_inner().total.map_or(0, |it| it.entered_count))
        })
        .await?;
        let page = median(&mut client, async |client: &mut ReportingServiceClient<Channel>| {
            let request = ListContactsRequest {
                company_id: "cmp_c1".into(),
                from_ms: history::BEGIN,
                to_ms: history::BEGIN + 31 * 86_400_000,
                queue_id: "que_1-2".into(),
                outcome: "answered".into(),
                waited_ms_min: 20_000,
                ..Default::default()
            };
            client.list_contacts(request).await.map(|it| it.into_inner().total_count)
        })
        .await?;
        let memory_mib = served.memory_mib()?;
        // A process that was killed leaves the store as it was in the middle of its work.
        served.kill()?;
        let served = Served::start(dir).await?;
        let ready_after_kill_ms = served.ready_ms;
        served.stop()?;
        let within = memory_mib <= MEMORY_MIB_MAX
            && ready_ms.max(ready_after_kill_ms) <= READY_MS_MAX
            && report.0 <= REPORT_MS_MAX
            && page.0 <= PAGE_MS_MAX;
        let figures = json!({
            "memory_mib": memory_mib, "ready_ms": ready_ms, "ready_after_kill_ms": ready_after_kill_ms, "month_ms": report.0, "month_visits": report.1,
            "page_ms": page.0, "page_total": page.1,
        });
        pass &= tell(&format!("contacts={count}"), figures, within, dir);
    }
    Ok(pass)
}

/// The median time of a question in milliseconds, and its answer.
async fn median(
    client: &mut ReportingServiceClient<Channel>,
    ask: impl AsyncFn(&mut ReportingServiceClient<Channel>) -> Result<u64, tonic::Status>,
) -> Result<(u64, u64), Failure> {
    let (mut times, mut answer) = (Vec::with_capacity(ASKED), 0);
    for _ in 0..ASKED {
        let began = Instant::now();
        answer = ask(client).await?;
        times.push(began.elapsed());
    }
    times.sort_unstable();
    let median = times.get(ASKED / 2).copied().unwrap_or(Duration::MAX);
    Ok((u64::try_from(median.as_millis())?, answer))
}
