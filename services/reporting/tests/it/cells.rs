//! A company that has moved gets the same answers as in a single cell, whichever process is asked.

use std::net::TcpListener;
use std::path::Path;
use std::time::Duration;

use redb::{ReadableTable as _, TableDefinition};
use trunkline_model::facts::{Agent, AgentFact, Company, DirectoryFact};
use trunkline_model::samples::{self, registered, revision, signed_in, signed_out, unregistered};
use trunkline_model::vocabulary::{Cell, ContactEndCause, Timestamp};
use trunkline_reporting::{ReportingConfig, store_path};
use trunkline_reporting_api::v1::activity_span_service_client::ActivitySpanServiceClient;
use trunkline_reporting_api::v1::intraday_service_client::IntradayServiceClient;
use trunkline_reporting_api::v1::reported_work_service_client::ReportedWorkServiceClient;
use trunkline_reporting_api::v1::*;
use trunkline_runtime::clock::Clock;
use trunkline_runtime::grpc::{self, reason_of};
use trunkline_runtime_log::SharedLog;

use crate::rebuild::{META, change, stored_count};
use crate::support::*;
use crate::{audio_quality, exports, voicemails};

const HOUR: i64 = 3_600_000;

async fn move_to(writers: &mut LogWriters, log: &SharedLog, cell: Cell, hour: u32) {
    let (at, agent_id) = (i64::from(hour) * HOUR, call(0).agent_id);
    let company = DirectoryFact::CompanyDefined(Company { cell, ..samples::company("aurora") });
    let agent = DirectoryFact::AgentDefined(Agent { cell, ..samples::agent("anna") });
    writers.directory.write(at, [revision(u64::from(hour) + 1, START + at), company, agent]).await;
    writers.agents.write(at + 3_000, [signed_out(&agent_id)]).await;
    writers.contacts.move_to(log, cell).await;
    writers.agents.move_to(log, cell).await;
    writers.routing.move_to(log, cell).await;
    writers.billing.move_to(log, cell).await;
    writers.agents.write(at + 5_000, [signed_in(&agent_id), AgentFact::AgentBecameReady { agent_id }]).await;
}

/// An hour in cell 0 and one in `second`. Each leaves a stored call, one in memory, a voicemail, a callback and a waiting caller.
async fn history(dir: &Path, second: Cell) -> (SharedLog, LogWriters) {
    let log = open_cells(dir, 2 * second.0 + 1);
    let mut writers = LogWriters::open(&log).await;
    for (n, at) in [(10, 0), (20, HOUR)] {
        if at > 0 {
            move_to(&mut writers, &log, second, 1).await;
            writers.agents.write(at + 5_000, [registered(&call(0).agent_id, &call(0).node_id)]).await;
        }
        writers.call(n, at + 10_000).await;
        let [left, promised, waiting] = [n + 1, n + 2, n + 3].map(call);
        let (leg, ended) =
            (audio_quality::measured(n + 1, "trk_a", 10), left.ended(ContactEndCause::Completed));
        writers
            .contacts
            .write(at + 60_000, [left.arrived(), left.requested(), voicemails::left(n + 1), leg, ended])
            .await;
        writers
            .contacts
            .write(at + 70_000, [promised.arrived(), promised.requested(), promised.promised()])
            .await;
        writers.contacts.write(at + 80_000, [waiting.arrived(), waiting.requested()]).await;
        writers.call(n + 4, at + 1_000_000).await;
    }
    (log, writers)
}

async fn with_live_call(dir: &Path, second: Cell) -> SharedLog {
    let ((log, mut writers), call) = (history(dir, second).await, call(30));
    writers.agents.write(HOUR + 1_050_000, [call.reserved(), call.accepted()]).await;
    writers.contacts.write(HOUR + 1_050_000, [call.arrived(), call.requested(), call.connected()]).await;
    log
}

fn listener() -> TcpListener {
    TcpListener::bind("127.0.0.1:0").unwrap()
}

async fn start(log: &SharedLog, dir: &Path, cells: &[u32], listener: TcpListener, peers: &str) -> Running {
    let mut platform = platform(log, dir, Clock::manual(Timestamp(START + 2 * HOUR)).0);
    platform.endpoints.reporting = peers.to_owned();
    let config = ReportingConfig { cells: cells.to_vec(), checkpoint_every_ms: 50, ..Default::default() };
    Running::at(listener, platform, config).await
}

async fn alone(log: &SharedLog, dir: &Path, cells: &[u32]) -> Running {
    start(log, dir, cells, listener(), "").await
}

macro_rules! ask {
    ($client:expr, $method:ident, $request:ident { $($field:ident: $value:expr),* }) => {{
        #[allow(clippy::needless_update, reason = "some requests have no other field")]
        let request = $request { $($field: $value.into(),)* ..Default::default() };
        $client.$method(request).await.expect(stringify!($method)).into_inner()
    }};
}

/// Everything that does not name log positions.
async fn answers(running: &mut Running) -> Vec<String> {
    let (company, agent, mut client) = ("cmp_aurora", "agt_anna", running.client.clone());
    let channel = grpc::channel_with_deadline(&running.address, grpc::REQUEST_TIME_MAX);
    let mut all = Vec::new();
    let mut note = |answer: &dyn std::fmt::Debug| all.push(format!("{answer:?}"));
    let report =
        ask!(client, get_report, GetReportRequest { company_id: company, period: "2026-01", by: "agent" });
    assert_eq!(report.total.as_ref().unwrap().entered_count, 11);
    note(&(report.rows, report.total));
    note(&ask!(client, list_intervals, ListIntervalsRequest { company_id: company }).cells);
    let mut token = String::new();
    for _ in 0..3 {
        let page = ask!(
            client,
            list_contacts,
            ListContactsRequest { company_id: company, page_size: 4_u32, page_token: token }
        );
        note(&page);
        token = page.next_page_token;
    }
    note(&ask!(client, list_contacts, ListContactsRequest { company_id: company, figure: "answered" }));
    note(&ask!(
        client,
        look_up_contact,
        LookUpContactRequest { company_id: company, contact_id: call(10).contact_id.as_str() }
    ));
    let callbacks = ask!(client, list_callbacks, ListCallbacksRequest { company_id: company }).callbacks;
    assert_eq!(callbacks.len(), 2);
    note(&(callbacks, voicemails::pages(running).await));
    for (from, until, by_quarter) in [(0, 0, false), (START, 0, false), (START, START + 2 * HOUR, true)] {
        note(&ask!(
            client,
            list_timesheets,
            ListTimesheetsRequest { from_ms: from, until_ms: until, by_quarter: by_quarter }
        ));
    }
    note(&ask!(client, get_audio_quality, GetAudioQualityRequest { from_ms: START }));
    note(&ask!(client, watch_live, WatchLiveRequest { company_id: company }).message().await.unwrap());
    note(&ask!(client, get_agent_day, GetAgentDayRequest { agent_id: agent }));
    let live = call(30).contact_id.to_string();
    note(&ask!(client, get_desk_contact, GetDeskContactRequest { agent_id: agent, contact_id: &live }));
    // A desk counts only the callers of its own cell.
    note(
        &ask!(
            client,
            list_transfer_targets,
            ListTransferTargetsRequest { agent_id: agent, contact_id: &live }
        )
        .queues
        .len(),
    );
    note(&ask!(client, list_agent_queues, ListAgentQueuesRequest { agent_id: agent }).queues.len());
    let mut client = IntradayServiceClient::new(channel.clone());
    note(&ask!(client, get_intraday, GetIntradayRequest { company_id: company }));
    note(&ask!(client, get_contact_parties, GetContactPartiesRequest { contact_id: &live }));
    let (mut client, agents) = (ActivitySpanServiceClient::new(channel.clone()), [agent.to_owned()]);
    note(&ask!(
        client,
        list_activity_spans,
        ListActivitySpansRequest { agent_ids: &agents, from_ms: START, to_ms: START + 2 * HOUR }
    ));
    let mut client = ReportedWorkServiceClient::new(channel);
    let mut parts = ask!(
        client,
        list_reported_work,
        ListReportedWorkRequest { company_id: company, month: "2026-01", agent_ids: agents }
    );
    note(&[parts.message().await.unwrap(), parts.message().await.unwrap()]);
    let mut contacts = Vec::new();
    while let Some(part) = parts.message().await.unwrap() {
        contacts.extend(part.contacts);
    }
    contacts.sort_by_key(|it| it.contact_id.clone());
    note(&contacts);
    for what in ["contacts", "intervals", "timesheets"] {
        let order = CreateExportRequest { what: what.to_owned(), ..exports::order() };
        exports::client(running).create_export(order).await.unwrap();
        note(&exported(running).await);
    }
    all
}

/// The file of the only export, which is deleted.
async fn exported(running: &Running) -> String {
    let mut client = exports::client(running);
    let export_id = exports::newest(&mut client, "ready").await.export_id;
    let (_, content) = exports::file(&mut client, "cmp_aurora", &export_id).await.unwrap();
    ask!(client, delete_export, DeleteExportRequest { company_id: "cmp_aurora", export_id: export_id });
    String::from_utf8(content).unwrap()
}

async fn answers_of_one_cell(dir: &Path) -> Vec<String> {
    let mut running = alone(&with_live_call(dir, Cell(0)).await, dir, &[]).await;
    let answers = answers(&mut running).await;
    running.stop().await;
    answers
}

async fn assert_answers(running: &mut Running, expected: &[String]) {
    answers(running).await.iter().zip(expected).for_each(|(found, expected)| assert_eq!(found, expected));
}

#[tokio::test(flavor = "multi_thread")]
async fn processes_with_both_one_or_none_of_a_company_s_cells_answer_alike() {
    let dir = tempfile::tempdir().unwrap();
    let expected = answers_of_one_cell(&dir.path().join("one")).await;
    let log = with_live_call(dir.path(), Cell(1)).await;
    let mut whole = alone(&log, dir.path(), &[]).await;
    assert_answers(&mut whole, &expected).await;
    let state = whole.state().await;
    whole.stop().await;

    let listeners = [listener(), listener(), listener()];
    let peers = listeners.each_ref().map(|it| it.local_addr().unwrap().to_string()).join(",");
    let mut processes = Vec::new();
    for (cell, listener) in (0..).zip(listeners) {
        let data = dir.path().join(cell.to_string());
        // The stop moves the ended contacts to the store.
        alone(&log, &data, &[cell]).await.stop().await;
        assert_eq!(stored_count(&store_path(&data, Cell(cell)), "closed"), [2, 2, 0][cell as usize]);
        assert_eq!((0..3).filter(|it| store_path(&data, Cell(*it)).exists()).count(), 1);
        processes.push(start(&log, &data, &[cell], listener, &peers).await);
    }
    for process in &mut processes {
        assert_answers(process, &expected).await;
        assert_eq!(process.state().await, state);
    }
    futures::future::join_all(processes.into_iter().map(Running::stop)).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn without_the_former_cell_reports_are_refused_exports_wait_and_the_desk_works() {
    let dir = tempfile::tempdir().unwrap();
    let (log, former, socket) =
        (with_live_call(dir.path(), Cell(1)).await, dir.path().join("former"), listener());
    let peer = start(&log, &former, &[2], socket.try_clone().unwrap(), "").await;
    let mut running = start(&log, dir.path(), &[1], listener(), &peer.address).await;
    exports::client(&running).create_export(exports::order()).await.unwrap();
    exports::newest(&mut exports::client(&running), "running").await;
    let request = GetReportRequest {
        company_id: company().to_string(),
        period: "2026-01".to_owned(),
        ..Default::default()
    };
    let refused = running.client.get_report(request).await.unwrap_err();
    assert_eq!(reason_of(&refused), Some("NOT_CAUGHT_UP"));
    assert!(refused.message().ends_with("cell 0"), "{refused}");
    assert!(ask!(running.client, get_audio_quality, GetAudioQualityRequest { from_ms: START }).partial);
    let desk = ask!(
        running.client,
        get_desk_contact,
        GetDeskContactRequest { agent_id: "agt_anna", contact_id: call(30).contact_id.as_str() }
    );
    assert_eq!((desk.contact.is_some(), desk.past_contacts.len()), (true, 0));

    peer.stop().await;
    let peer = start(&log, &former, &[0], socket, "").await;
    assert_eq!(exported(&running).await.lines().count(), 1 + 11);
    tokio::join!(running.stop(), peer.stop());
}

#[tokio::test(flavor = "multi_thread")]
async fn the_store_of_all_cells_answers_until_each_cell_has_its_own() {
    const MARKS: TableDefinition<&str, &[u8]> = TableDefinition::new("marks");
    let dir = tempfile::tempdir().unwrap();
    let old = dir.path().join("old");
    let expected = answers_of_one_cell(&old).await;
    let log = with_live_call(dir.path(), Cell(1)).await;
    alone(&log, dir.path(), &[]).await.stop().await;
    // The rows of the single cell with the positions of both are what an earlier release stored.
    change(&store_path(&old, Cell(0)), |write| {
        for cell in [Cell(0), Cell(1)] {
            change(&store_path(dir.path(), cell), |read| {
                for (key, row) in read.open_table(MARKS).unwrap().iter().unwrap().map(Result::unwrap) {
                    write.open_table(MARKS).unwrap().insert(key.value(), row.value()).unwrap();
                }
            });
        }
    });
    // A store of version 9 under `reporting.cells` lacks the contacts of other cells, and does not say so.
    let pinned = store_path(dir.path(), Cell(0));
    std::fs::copy(store_path(&old, Cell(0)), &pinned).unwrap();
    change(&pinned, |write| drop(write.open_table(META).unwrap().insert("version", [9].as_slice()).unwrap()));
    let mut running = alone(&log, dir.path(), &[0]).await;
    let refused = running.client.list_timesheets(ListTimesheetsRequest::default()).await.unwrap_err();
    assert_eq!(reason_of(&refused), Some("NOT_CAUGHT_UP"));
    running.stop().await;

    // Its stories point into other logs, so the desk is left out.
    let unsplit = old.join("reporting/unsplit.redb");
    let mut running = alone(&log, &old, &[0]).await;
    let page = ask!(
        running.client,
        list_contacts,
        ListContactsRequest { company_id: "cmp_aurora", page_size: 4_u32 }
    );
    assert!(expected.contains(&format!("{page:?}")), "{page:?}");
    assert!(
        expected.contains(&format!("{:?}", ask!(running.client, list_timesheets, ListTimesheetsRequest {})))
    );
    running.kill().await;
    assert!(unsplit.exists(), "no process has had cell 1");

    let mut running = alone(&log, &old, &[]).await;
    while unsplit.exists() {
        tokio::time::sleep(Duration::from_millis(5)).await;
    }
    assert_answers(&mut running, &expected).await;
    running.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_agent_who_returns_without_the_phone_is_not_ready_for_calls() {
    let dir = tempfile::tempdir().unwrap();
    let (log, mut writers) = history(dir.path(), Cell(1)).await;
    writers.agents.write(2 * HOUR, [unregistered(&call(0).agent_id)]).await;
    move_to(&mut writers, &log, Cell(0), 2).await;
    let mut running = alone(&log, dir.path(), &[]).await;
    let board = ask!(running.client, get_live_board, GetLiveBoardRequest { company_id: "cmp_aurora" });
    assert_eq!((board.signed_in_agent_count, board.ready_agent_count), (1, 0));
    running.stop().await;
}
