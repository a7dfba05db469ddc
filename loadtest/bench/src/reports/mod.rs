//! Measures reporting with a long history: memory, the time until it is ready, a month's report, a filtered page; and how many
//! facts a second it folds into its store when it has to read the logs again.
//!
//! The history is made up and written into the store directly; the service then runs in a process of its own. Folding is measured
//! on real logs.

pub mod fold;
mod history;
pub mod serve;

use std::path::Path;
use std::time::{Duration, Instant};

use serde_json::json;
use tonic::transport::Channel;
use trunkline_reporting_api::v1::reporting_service_client::ReportingServiceClient;
use trunkline_reporting_api::v1::{GetReportRequest, ListContactsRequest};
use trunkline_rig::{Bar, BenchVerdict};
use trunkline_runtime::grpc;

use self::serve::Served;
use crate::AnyError;

#[derive(Debug, clap::Args)]
pub struct Options {
    /// The numbers of contacts to measure with.
    #[arg(long, value_delimiter = ',', default_value = "500000,5000000")]
    contacts: Vec<u64>,
}

const ASKED: usize = 21;
const MEMORY_MIB_MAX: u64 = 300;
const READY_MS_MAX: u64 = 5_000;
const REPORT_MS_MAX: u64 = 50;
/// The first request counts every contact, and later ones add up the days' totals.
const FIRST_REPORT_MS_MAX: u64 = 200;
const PAGE_MS_MAX: u64 = 50;

pub async fn run(options: &Options, dir: &Path, verdict: &mut BenchVerdict) -> Result<(), AnyError> {
    for count in &options.contacts {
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
        let report = repeat(&mut client, async |client: &mut ReportingServiceClient<Channel>| {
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
        let page = repeat(&mut client, async |client: &mut ReportingServiceClient<Channel>| {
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
        let bars = [
            Bar::at_most("memory_mib", memory_mib, MEMORY_MIB_MAX),
            Bar::at_most("ready_ms", ready_ms, READY_MS_MAX),
            Bar::at_most("ready_after_kill_ms", ready_after_kill_ms, READY_MS_MAX),
            Bar::at_most("month_ms", report.median_ms, REPORT_MS_MAX),
            Bar::at_most("month_first_ms", report.first_ms, FIRST_REPORT_MS_MAX),
            Bar::at_most("page_ms", page.median_ms, PAGE_MS_MAX),
        ];
        let figures = json!({
            "memory_mib": memory_mib, "ready_ms": ready_ms, "ready_after_kill_ms": ready_after_kill_ms, "month_ms": report.median_ms, "month_visits": report.answer,
            "month_first_ms": report.first_ms, "page_ms": page.median_ms, "page_total": page.answer,
        });
        verdict.report(&format!("contacts={count}"), figures, bars);
    }
    Ok(())
}

struct RequestTimes {
    first_ms: u64,
    median_ms: u64,
    answer: u64,
}

async fn repeat(
    client: &mut ReportingServiceClient<Channel>,
    ask: impl AsyncFn(&mut ReportingServiceClient<Channel>) -> Result<u64, tonic::Status>,
) -> Result<RequestTimes, AnyError> {
    let (mut times, mut answer) = (Vec::with_capacity(ASKED), 0);
    for _ in 0..ASKED {
        let began = Instant::now();
        answer = ask(client).await?;
        times.push(began.elapsed());
    }
    let first_ms = u64::try_from(times[0].as_millis())?;
    times.sort_unstable();
    let median = times.get(ASKED / 2).copied().unwrap_or(Duration::MAX);
    Ok(RequestTimes { first_ms, median_ms: u64::try_from(median.as_millis())?, answer })
}
