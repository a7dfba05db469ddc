//! Reports, timesheets and live counts of a period, over gRPC.

use crate::support;

use support::*;
use tonic::Code;
use trunkline_reporting_api::v1::{
    GetReportRequest, ListContactsRequest, ListTimesheetsRequest, WatchLiveRequest,
};

fn request(period: &str, step: &str, by: &str) -> GetReportRequest {
    let (period, step, by) = (period.to_owned(), step.to_owned(), by.to_owned());
    GetReportRequest { company_id: company().to_string(), period, step, by, ..Default::default() }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_report_adds_up_in_any_step_and_group_and_names_its_metrics() {
    let dir = tempfile::tempdir().unwrap();
    let log = open_log(dir.path());
    let mut scribes = LogWriters::open(&log).await;
    let minute = 60_000;
    for (n, at) in [(1, 10_000), (2, 40 * minute), (3, 26 * 60 * minute)] {
        scribes.call(n, at).await;
    }
    let mut running = Running::start(&log, dir.path(), 50).await;
    // START is 2026-01-01 09:00 UTC.
    let steps =
        [("2026-01", "", 1), ("2026-01", "day", 2), ("2026-01-01", "half_hour", 2), ("2026", "month", 1)];
    for (period, step, row_count) in steps {
        for by in ["", "queue", "agent"] {
            let report = running.client.get_report(request(period, step, by)).await.unwrap().into_inner();
            let total = report.total.unwrap();
            let sum: u64 = report.rows.iter().map(|row| row.figures.as_ref().unwrap().answered_count).sum();
            assert_eq!((report.rows.len(), sum), (row_count, total.answered_count), "{period} {step} {by}");
            assert!(report.rows.iter().all(|row| row.queue_id.is_empty() == (by != "queue")));
        }
    }
    let report = running.client.get_report(request("2026-01", "day", "")).await.unwrap().into_inner();
    assert_eq!(
        report.rows.iter().map(|it| it.label.as_str()).collect::<Vec<_>>(),
        ["2026-01-01", "2026-01-02"]
    );
    let total = report.total.unwrap();
    assert_eq!((total.entered_count, total.talk_ms, total.wrap_up_ms), (3, 90_000, 30_000));
    let genesys =
        total.metrics.iter().find(|it| it.metric == "service_level" && it.variant == "genesys").unwrap();
    assert_eq!((genesys.numerator, genesys.denominator), (3, 3));
    assert_eq!(total.percentiles.iter().map(|it| it.wait_ms).collect::<Vec<_>>(), [4_000; 5]);
    for (period, step, by) in [
        ("2026-13", "", ""),
        ("2026-02..2026-01", "", ""),
        ("2026", "minute", ""),
        ("2020..2030", "quarter_hour", ""),
        ("", "", "team"),
    ] {
        let refused = running.client.get_report(request(period, step, by)).await.unwrap_err();
        assert_eq!(refused.code(), Code::InvalidArgument, "{period} {step} {by}");
    }
    let elsewhere = GetReportRequest { time_zone: "Mars/Olympus".to_owned(), ..request("", "", "") };
    assert_eq!(running.client.get_report(elsewhere).await.unwrap_err().code(), Code::InvalidArgument);
    running.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn contacts_are_filtered_and_counted_and_time_is_told_by_period() {
    let dir = tempfile::tempdir().unwrap();
    let log = open_log(dir.path());
    let mut scribes = LogWriters::open(&log).await;
    for (n, at) in [(1, 10_000), (2, 200_000), (3, 2_000_000)] {
        scribes.call(n, at).await;
    }
    let mut running = Running::start(&log, dir.path(), 50).await;
    let all = || ListContactsRequest { company_id: company().to_string(), ..Default::default() };
    let cases = [
        (all(), 3),
        (ListContactsRequest { to_ms: START + 1_000_000, ..all() }, 2),
        (ListContactsRequest { outcome: "answered".into(), from_ms: START + 200_000, ..all() }, 2),
        (ListContactsRequest { outcome: "abandoned".into(), ..all() }, 0),
        (ListContactsRequest { caller: "30 123".into(), waited_ms_min: 4_000, ..all() }, 3),
        (ListContactsRequest { waited_ms_min: 4_001, ..all() }, 0),
        (ListContactsRequest { page_size: 1, ..all() }, 3),
    ];
    for (request, count) in cases {
        let page = running.client.list_contacts(request.clone()).await.unwrap().into_inner();
        assert_eq!(page.total_count, count, "{request:?}");
        let size = if request.page_size == 0 { count } else { 1 };
        assert_eq!(page.contacts.len() as u64, size, "{request:?}");
    }
    let backwards = ListContactsRequest { from_ms: 2, to_ms: 1, ..all() };
    assert_eq!(running.client.list_contacts(backwards).await.unwrap_err().code(), Code::InvalidArgument);

    // The first quarter-hour has two of the three calls.
    let quarter = 900_000;
    let request = ListTimesheetsRequest { from_ms: START, until_ms: START + quarter, ..Default::default() };
    let lines = running.client.list_timesheets(request.clone()).await.unwrap().into_inner().lines;
    assert_eq!(lines.iter().map(|it| it.duration_ms).sum::<i64>(), quarter);
    let talk: i64 = lines.iter().filter(|it| it.activity == "talk").map(|it| it.duration_ms).sum();
    assert_eq!(talk, 60_000);
    let odd = ListTimesheetsRequest { from_ms: START + 1, ..request };
    assert_eq!(running.client.list_timesheets(odd).await.unwrap_err().code(), Code::InvalidArgument);
    running.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn live_counts_are_streamed_when_a_caller_comes() {
    let dir = tempfile::tempdir().unwrap();
    let log = open_log(dir.path());
    let mut scribes = LogWriters::open(&log).await;
    let mut running = Running::start(&log, dir.path(), 500).await;
    let request = WatchLiveRequest { company_id: company().to_string() };
    let mut counts = running.client.watch_live(request).await.unwrap().into_inner();
    let first = counts.message().await.unwrap().unwrap();
    let board = first.board.unwrap();
    assert_eq!((board.waiting_count, board.ready_agent_count, first.queues.len()), (0, 1, 1));
    scribes.contacts.write(10_000, [call(1).arrived(), call(1).requested()]).await;
    loop {
        let told = counts.message().await.unwrap().unwrap();
        if told.board.is_some_and(|it| it.waiting_count == 1) {
            assert_eq!(told.waits[0].contact_id, "ctc_c1");
            assert_eq!(
                (told.queues[0].waiting_count, told.today.unwrap().waiting_count),
                (1, 0),
                "it came long ago"
            );
            break;
        }
    }
    drop(counts);
    running.stop().await;
}
