//! A day by quarter-hour, today's figures, and callers who gave up.

use crate::support::*;

use tonic::Code;
use tonic::transport::Channel;
use trunkline_model::vocabulary::{ContactEndCause, Timestamp};
use trunkline_reporting::ReportingConfig;
use trunkline_reporting_api::v1::intraday_service_client::IntradayServiceClient;
use trunkline_reporting_api::v1::{
    GetContactPartiesRequest, GetIntradayRequest, GetTodayFiguresRequest, ListAbandonedContactsRequest,
};
use trunkline_runtime::clock::Clock;
use trunkline_runtime::grpc;
use trunkline_runtime_log::SharedLog;

const MINUTE: i64 = 60_000;
const WEEK: i64 = 7 * 24 * 60 * MINUTE;

async fn start(
    log: &SharedLog,
    dir: &std::path::Path,
    now: i64,
) -> (Running, IntradayServiceClient<Channel>) {
    let clock = Clock::manual(Timestamp(START + now)).0;
    let running = Running::with(log, dir, ReportingConfig::default(), clock).await;
    let client =
        IntradayServiceClient::new(grpc::channel_with_deadline(&running.address, grpc::REQUEST_TIME_MAX));
    (running, client)
}

async fn abandon(logs: &mut LogWriters, number: u32, at: i64) {
    let call = call(number);
    logs.contacts.write(at, [call.arrived(), call.requested()]).await;
    logs.contacts.write(at + 25_000, [call.abandoned(), call.ended(ContactEndCause::Abandoned)]).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_day_has_its_forecast_its_need_and_its_staffing_also_after_a_restart() {
    let dir = tempfile::tempdir().unwrap();
    let log = open_log(dir.path());
    let mut logs = LogWriters::open(&log).await;
    let times = [MINUTE, 2 * MINUTE, 16 * MINUTE, WEEK + MINUTE, 2 * WEEK + MINUTE];
    for (number, at) in (1..).zip(times) {
        logs.call(number, at).await;
    }
    let request = GetIntradayRequest { company_id: company().to_string(), ..Default::default() };
    for _ in 0..2 {
        let (running, mut client) = start(&log, dir.path(), 2 * WEEK + 20 * MINUTE).await;
        let day = client.get_intraday(request.clone()).await.unwrap().into_inner();
        assert_eq!((day.intervals.len(), day.forecast_week_count, day.signed_in_agent_count), (96, 2, 1));
        let (over, present) = (&day.intervals[36], &day.intervals[37]);
        assert_eq!((over.from_ms, over.counts.unwrap().offered_count), (START + 2 * WEEK, 1));
        assert_eq!((over.forecast_numerator, over.forecast_agent_count, over.needed_agent_count), (3, 1, 1));
        assert_eq!((over.staffed_ms, present.staffed_ms), (15 * MINUTE, 5 * MINUTE));
        assert!(
            over.expected_basis_points.is_none() && present.expected_basis_points > Some(9_000),
            "{present:?}"
        );
        let without_anna = GetIntradayRequest { added_agent_count: -1, ..request.clone() };
        let day = client.get_intraday(without_anna).await.unwrap().into_inner();
        assert_eq!(day.intervals[37].expected_basis_points, Some(0));
        for (bad, code) in [
            (GetIntradayRequest { date: "2026-01".to_owned(), ..request.clone() }, Code::InvalidArgument),
            (GetIntradayRequest { added_agent_count: i32::MIN, ..request.clone() }, Code::InvalidArgument),
            (GetIntradayRequest { term: "none".to_owned(), ..request.clone() }, Code::NotFound),
        ] {
            assert_eq!(client.get_intraday(bad).await.unwrap_err().code(), code);
        }
        running.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn today_counts_every_queue_and_agent_and_tells_which_caller_was_served_after_giving_up() {
    let dir = tempfile::tempdir().unwrap();
    let log = open_log(dir.path());
    let mut logs = LogWriters::open(&log).await;
    // All samples come from one number.
    abandon(&mut logs, 1, MINUTE).await;
    abandon(&mut logs, 2, 40 * MINUTE).await;
    logs.call(3, 60 * MINUTE).await;
    abandon(&mut logs, 4, 70 * MINUTE).await;
    let (running, mut client) = start(&log, dir.path(), 80 * MINUTE).await;

    let today = client.get_today_figures(GetTodayFiguresRequest {}).await.unwrap().into_inner();
    let queue = &today.companies[0].queues[0];
    let (counts, recent) = (queue.counts.unwrap(), queue.recent.unwrap());
    assert_eq!((counts.offered_count, counts.abandoned_count, counts.answered_wait_ms), (4, 3, 4_000));
    assert_eq!((recent.numerator, recent.denominator, today.companies[0].total), (1, 2, queue.counts));
    let agents: Vec<_> =
        today.agents.iter().map(|it| (it.agent_id.as_str(), it.handled_count, it.handle_ms)).collect();
    assert_eq!(agents, [("agt_anna", 1, 40_000)]);

    let request = ListAbandonedContactsRequest { company_id: company().to_string() };
    let abandoned = client.list_abandoned_contacts(request).await.unwrap().into_inner().contacts;
    let served: Vec<_> = abandoned
        .into_iter()
        .map(|it| format!("{} {}", it.contact.unwrap().contact_id, it.served_contact_id))
        .collect();
    assert_eq!(served, ["ctc_c4 ", "ctc_c2 ctc_c3"]);

    let request = GetContactPartiesRequest { contact_id: "ctc_c3".to_owned() };
    let parties = client.get_contact_parties(request).await.unwrap().into_inner();
    assert_eq!((parties.company_id.as_str(), parties.agent_ids), ("cmp_aurora", vec!["agt_anna".to_owned()]));
    assert!(parties.connected_agent_ids.is_empty() && !parties.waiting);
    running.stop().await;
}
