//! `ListReportedWork`, from memory and from the store.

use tonic::{Code, Status};
use trunkline_model::facts::ReleaseOutcome;
use trunkline_model::vocabulary::{ContactEndCause, Timestamp};
use trunkline_reporting::{ReportingConfig, STORE_FILE};
use trunkline_reporting_api::v1::reported_work_service_client::ReportedWorkServiceClient;
use trunkline_reporting_api::v1::{
    HandledTotals, ListReportedWorkRequest, ListReportedWorkResponse, ReportedContact, ReportedSlice,
};
use trunkline_runtime::clock::Clock;
use trunkline_runtime::grpc;

use crate::rebuild::stored_count;
use crate::support::*;

const DAY: i64 = 86_400_000;

fn request(month: &str) -> ListReportedWorkRequest {
    let agent_ids = vec!["agt_anna".to_owned()];
    ListReportedWorkRequest { company_id: company().to_string(), month: month.to_owned(), agent_ids }
}

/// All parts in one, with the contacts in the order of their ids.
async fn list(
    running: &Running,
    request: ListReportedWorkRequest,
) -> Result<ListReportedWorkResponse, Status> {
    let mut client =
        ReportedWorkServiceClient::new(grpc::channel_with_deadline(&running.address, grpc::REQUEST_TIME_MAX));
    let mut parts = client.list_reported_work(request).await?.into_inner();
    let mut all = parts.message().await?.unwrap();
    while let Some(part) = parts.message().await? {
        all.agents.extend(part.agents);
        all.contacts.extend(part.contacts);
    }
    all.contacts.sort_by(|left, right| left.contact_id.cmp(&right.contact_id));
    Ok(all)
}

fn text(slices: &[ReportedSlice]) -> String {
    let secs = |at: i64| (at - START) / 1_000;
    let texts = slices.iter().map(|it| format!("{} {}-{}", it.activity, secs(it.from_ms), secs(it.to_ms)));
    texts.collect::<Vec<_>>().join(", ")
}

fn handled(handled_count: u64, talk_ms: i64, wrap_up_ms: i64) -> Option<HandledTotals> {
    Some(HandledTotals { handled_count, talk_ms, hold_ms: 0, wrap_up_ms, outage_ms: 0 })
}

#[tokio::test(flavor = "multi_thread")]
async fn a_months_contacts_add_up_to_its_report_in_memory_and_in_the_store() {
    let dir = tempfile::tempdir().unwrap();
    let log = open_log(dir.path());
    let mut logs = LogWriters::open(&log).await;
    logs.call(1, 10_000).await;
    // No agent works on the second call, and the wrap-up of the third goes on.
    let (abandoned, last) = (call(2), call(3));
    logs.contacts.write(56_000, [abandoned.arrived(), abandoned.requested()]).await;
    logs.contacts.write(57_000, [abandoned.abandoned(), abandoned.ended(ContactEndCause::Abandoned)]).await;
    logs.contacts.write(60_000, [last.arrived(), last.requested(), last.connected()]).await;
    logs.agents.write(60_000, [last.reserved(), last.accepted()]).await;
    logs.contacts.write(80_000, [last.disconnected(), last.ended(ContactEndCause::Completed)]).await;
    logs.agents.write(80_000, [last.released(ReleaseOutcome::Completed), last.wrapping_up(0)]).await;
    let (clock, _hands) = Clock::manual(Timestamp(START + DAY));
    let start = async || Running::with(&log, dir.path(), ReportingConfig::default(), clock.clone()).await;

    let running = start().await;
    let in_memory = list(&running, request("2026-01")).await.unwrap();
    let month = in_memory.month.unwrap();
    assert_eq!((month.from_ms, month.to_ms), (START - 9 * 3_600_000, START - 9 * 3_600_000 + 31 * DAY));
    assert_eq!((month.total, month.removed), (handled(2, 50_000, 10_000), None));
    let line =
        |it: &ReportedContact| (it.counted, it.ended_at_ms, it.work[0].finished, text(&it.work[0].slices));
    assert_eq!(
        in_memory.contacts.iter().map(line).collect::<Vec<_>>(),
        [
            (
                handled(1, 30_000, 10_000),
                START + 45_000,
                true,
                "ring 12-15, talk 15-45, wrap_up 45-55".to_owned()
            ),
            (handled(1, 20_000, 0), 0, false, "talk 60-80".to_owned()),
        ]
    );
    let queue = &in_memory.contacts[0].queues[0];
    assert_eq!((queue.queue_id.as_str(), queue.handle_ms), ("que_orders", 40_000));
    assert_eq!(text(&in_memory.agents[0].slices), "idle 0-86400");
    running.stop().await;
    let store = dir.path().join(STORE_FILE);
    assert_eq!(stored_count(&store, "closed"), 0);

    // Only a checkpoint after all logs have caught up evicts, and only a new fact causes one.
    let mut running = start().await;
    let fact_count = running.state().await.fact_count;
    logs.contacts.write(DAY, [call(4).arrived(), call(4).ended(ContactEndCause::Abandoned)]).await;
    running.hash_at(fact_count + 2).await;
    running.stop().await;
    assert_eq!(stored_count(&store, "closed"), 2);
    let running = start().await;
    assert_eq!(list(&running, request("2026-01")).await.unwrap(), in_memory);

    // The month before lists them too, because they are near it, and counts none.
    let december = list(&running, request("2025-12")).await.unwrap();
    let counts: Vec<_> = december.contacts.iter().map(|it| (it.counted, it.elsewhere)).collect();
    assert_eq!(counts, [(None, handled(1, 30_000, 10_000)), (None, handled(1, 20_000, 0))]);
    assert_eq!(december.month.unwrap().total, None);

    for (request, code) in [
        (request("2026-13"), Code::InvalidArgument),
        (
            ListReportedWorkRequest { agent_ids: vec!["anna".to_owned()], ..request("2026-01") },
            Code::InvalidArgument,
        ),
        (
            ListReportedWorkRequest { company_id: "cmp_boreal".to_owned(), ..request("2026-01") },
            Code::NotFound,
        ),
    ] {
        assert_eq!(list(&running, request).await.unwrap_err().code(), code);
    }
    running.stop().await;
}
