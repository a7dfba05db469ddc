//! Exports and schedules: written, kept over a restart, delivered.

use crate::support;

use std::fs;
use std::path::Path;
use std::time::Duration;

use support::*;
use tonic::transport::Channel;
use tonic::{Code, Status};
use trunkline_model::facts::{Agent, DefinitionKind, DirectoryFact, FlowOutReason, Operator};
use trunkline_model::samples::{self, Call, id, revision};
use trunkline_model::vocabulary::{ContactEndCause, Millis, Timestamp};
use trunkline_reporting::{ExportsConfig, ReportingConfig};
use trunkline_reporting_api::v1::export_service_client::ExportServiceClient;
use trunkline_reporting_api::v1::{
    CreateExportRequest, CreateScheduleRequest, DeleteExportRequest, DeleteScheduleRequest, Export,
    GetExportFileRequest, GetExportFileResponse, ListExportsRequest, ListSchedulesRequest, Schedule,
};
use trunkline_runtime::clock::Clock;
use trunkline_runtime::grpc;

type Client = ExportServiceClient<Channel>;

pub fn client(running: &Running) -> Client {
    ExportServiceClient::new(grpc::channel_with_deadline(&running.address, grpc::REQUEST_TIME_MAX))
}

/// The contacts of the day on which the samples happen.
pub fn order() -> CreateExportRequest {
    CreateExportRequest {
        company_id: company().to_string(),
        what: "contacts".to_owned(),
        period: "2026-01-01".to_owned(),
        ..CreateExportRequest::default()
    }
}

async fn exports(client: &mut Client) -> Vec<Export> {
    let request = ListExportsRequest { company_id: company().to_string() };
    client.list_exports(request).await.unwrap().into_inner().exports
}

async fn schedules(client: &mut Client) -> Vec<Schedule> {
    let request = ListSchedulesRequest { company_id: company().to_string() };
    client.list_schedules(request).await.unwrap().into_inner().schedules
}

/// The newest export, once it is in this state.
pub async fn newest(client: &mut Client, state: &str) -> Export {
    loop {
        let newest = exports(client).await.into_iter().next().unwrap();
        if newest.state == state {
            return newest;
        }
        assert!(["waiting", "running"].contains(&newest.state.as_str()), "{newest:?}");
        tokio::time::sleep(Duration::from_millis(5)).await;
    }
}

pub async fn file(
    client: &mut Client,
    company_id: &str,
    export_id: &str,
) -> Result<(GetExportFileResponse, Vec<u8>), Status> {
    let (company_id, export_id) = (company_id.to_owned(), export_id.to_owned());
    let request = GetExportFileRequest { company_id, export_id };
    let mut parts = client.get_export_file(request).await?.into_inner();
    let first = parts.message().await?.unwrap();
    let mut content = first.content.to_vec();
    while let Some(part) = parts.message().await? {
        content.extend_from_slice(&part.content);
    }
    Ok((first, content))
}

/// Makes a good request a bad one.
type RequestMutation<T> = fn(&mut T);

#[tokio::test(flavor = "multi_thread")]
async fn company_rows_count_a_contact_once_and_queue_rows_count_it_in_each_queue() {
    let dir = tempfile::tempdir().unwrap();
    let log = open_log(dir.path());
    let mut scribes = LogWriters::open(&log).await;
    let first = call(1);
    let anna = Call { visit: 2, queue_id: id("que_support"), ..first.clone() };
    let ben = Call {
        visit: 3,
        queue_id: id("que_x"),
        offer_id: id("ofr_ben"),
        agent_id: id("agt_ben"),
        ..first.clone()
    };
    let contacts = &mut scribes.contacts;
    contacts.write(0, [first.arrived(), first.requested()]).await;
    contacts.write(3_000, [first.flowed_out(FlowOutReason::Overflowed), anna.requested()]).await;
    contacts.write(7_000, [anna.connected()]).await;
    contacts.write(10_000, [anna.consults_queue(&ben)]).await;
    contacts.write(12_000, [ben.consultation_began()]).await;
    contacts.write(13_000, [ben.joined(), anna.disconnected(), anna.transferred(Some(&ben))]).await;
    contacts.write(19_000, [ben.disconnected(), ben.ended(ContactEndCause::Completed)]).await;
    let running = Running::start(&log, dir.path(), 500).await;
    let mut exporter = client(&running);
    // The queue, the entered and the answered contacts, and the wait of those.
    for (what, expected) in [
        ("intervals", &["que_orders 1 0 0", "que_support 1 1 4000", "que_x 1 1 2000"][..]),
        ("company_intervals", &[" 1 1 7000"]),
    ] {
        exporter.create_export(CreateExportRequest { what: what.to_owned(), ..order() }).await.unwrap();
        let ready = newest(&mut exporter, "ready").await;
        let content = file(&mut exporter, "cmp_aurora", &ready.export_id).await.unwrap().1;
        let text = String::from_utf8(content).unwrap();
        let cells = |line: &str| [1, 2, 3, 9].map(|nth| line.split(',').nth(nth).unwrap()).join(" ");
        assert_eq!(text.lines().skip(1).map(cells).collect::<Vec<_>>(), expected, "{text}");
    }
    running.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_export_has_the_rows_of_its_period_and_outlives_the_process() {
    let dir = tempfile::tempdir().unwrap();
    let log = open_log(dir.path());
    let mut scribes = LogWriters::open(&log).await;
    scribes.call(1, 10_000).await;
    scribes.call(2, 20_000).await;
    // The next day.
    scribes.call(3, 24 * 3_600_000).await;
    let running = Running::start(&log, dir.path(), 500).await;
    let mut exporter = client(&running);
    let asked = CreateExportRequest { command_id: "cmd_a".to_owned(), ..order() };
    let created = exporter.create_export(asked.clone()).await.unwrap().into_inner().export.unwrap();
    assert_eq!((created.file_name.as_str(), created.day_count), ("aurora-contacts-2026-01-01.csv", 1));
    let ready = newest(&mut exporter, "ready").await;
    assert_eq!((ready.export_id.as_str(), ready.row_count), (created.export_id.as_str(), 2));
    assert!(ready.kept_until_ms > ready.finished_at_ms && ready.finished_at_ms >= ready.created_at_ms);

    let (first, content) = file(&mut exporter, "cmp_aurora", &ready.export_id).await.unwrap();
    assert_eq!((first.byte_count, first.file_name), (content.len() as u64, created.file_name.clone()));
    let text = String::from_utf8(content).unwrap();
    let lines: Vec<&str> = text.lines().collect();
    assert!(lines[0].starts_with("contact_id,arrived_at,ended_at,"), "{text}");
    assert!(lines[1].starts_with("ctc_c1,2026-01-01T09:00:10.000+00:00,"), "{text}");
    assert!(lines[1].contains(",+4930123456,") && lines[1].contains(",answered,,completed,"), "{text}");
    assert!(lines[2].starts_with("ctc_c2,") && lines.len() == 3, "{text}");
    // Another company cannot read it.
    let refused = file(&mut exporter, "cmp_boreal", &ready.export_id).await.unwrap_err();
    assert_eq!(refused.code(), Code::NotFound);

    // The other tables, and the same request again.
    let intervals =
        CreateExportRequest { what: "intervals".to_owned(), format: "parquet".to_owned(), ..order() };
    exporter.create_export(intervals).await.unwrap();
    assert_eq!(newest(&mut exporter, "ready").await.row_count, 1);
    let again = exporter.create_export(asked.clone()).await.unwrap().into_inner().export.unwrap();
    assert_eq!(again.export_id, ready.export_id);
    let other = CreateExportRequest { period: "2026".to_owned(), ..asked };
    assert_eq!(exporter.create_export(other).await.unwrap_err().code(), Code::InvalidArgument);
    running.stop().await;

    let running = Running::start(&log, dir.path(), 500).await;
    let mut exporter = client(&running);
    assert_eq!(exports(&mut exporter).await.len(), 2);
    assert_eq!(file(&mut exporter, "cmp_aurora", &ready.export_id).await.unwrap().1, text.as_bytes());
    let gone = DeleteExportRequest { company_id: company().to_string(), export_id: ready.export_id.clone() };
    exporter.delete_export(gone.clone()).await.unwrap();
    assert_eq!(exporter.delete_export(gone).await.unwrap_err().code(), Code::NotFound);
    let files = fs::read_dir(dir.path().join("reporting/exports/files")).unwrap().count();
    assert_eq!((exports(&mut exporter).await.len(), files), (1, 1));
    running.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn files_have_numbers_of_agents_where_the_operator_hides_their_names() {
    let dir = tempfile::tempdir().unwrap();
    let log = open_log(dir.path());
    let mut scribes = LogWriters::open(&log).await;
    scribes.call(1, 10_000).await;
    let operator = Operator { agents_unnamed: true, ..samples::operator() };
    let facts = [revision(2, START - 500), DirectoryFact::OperatorDefined(operator)];
    scribes.directory.write(-500, facts).await;
    let running = Running::start(&log, dir.path(), 500).await;
    let mut exporter = client(&running);
    for what in ["contacts", "timesheets"] {
        let order = CreateExportRequest { what: what.to_owned(), ..order() };
        exporter.create_export(order).await.unwrap();
        let ready = newest(&mut exporter, "ready").await;
        let (_, content) = file(&mut exporter, "cmp_aurora", &ready.export_id).await.unwrap();
        let text = String::from_utf8(content).unwrap();
        assert!(text.contains(",agt_no-1,") && !text.contains("anna"), "{text}");
    }
    running.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_spreadsheet_in_a_language_has_its_words_and_the_names_of_removed_agents() {
    let dir = tempfile::tempdir().unwrap();
    let log = open_log(dir.path());
    let mut scribes = LogWriters::open(&log).await;
    scribes.call(1, 10_000).await;
    let renamed = Agent { name: "=Ёлкина Алёна".to_owned(), ..samples::agent("anna") };
    let removed =
        DirectoryFact::DefinitionRetired { kind: DefinitionKind::Agent, key: "agt_anna".to_owned() };
    scribes.directory.write(-500, [revision(2, START - 500), DirectoryFact::AgentDefined(renamed)]).await;
    scribes.directory.write(-400, [revision(3, START - 400), removed]).await;
    let running = Running::start(&log, dir.path(), 500).await;
    let mut exporter = client(&running);
    let asked = |format: &str, language: &str| CreateExportRequest {
        format: format.to_owned(),
        language: language.to_owned(),
        ..order()
    };
    exporter.create_export(asked("csv_spreadsheet", "ru")).await.unwrap();
    let ready = newest(&mut exporter, "ready").await;
    assert_eq!(ready.language, "ru");
    let text =
        String::from_utf8(file(&mut exporter, "cmp_aurora", &ready.export_id).await.unwrap().1).unwrap();
    assert!(text.contains(";Очередь;Оператор;Итог;") && text.contains(";'=Ёлкина Алёна;принято;"), "{text}");
    assert!(!text.contains("agt_") && !text.contains("que_"), "{text}");
    for (format, language, reason) in
        [("xlsx", "de", "UNKNOWN_LANGUAGE"), ("parquet", "ru", "FORMAT_WITHOUT_LANGUAGE")]
    {
        let refused = exporter.create_export(asked(format, language)).await.unwrap_err();
        assert_eq!(grpc::reason_of(&refused), Some(reason));
    }
    running.stop().await;
}

/// Settings with a folder for files, for a service whose clock is stopped at the start of the samples.
fn with_folder(share: &Path) -> ReportingConfig {
    let targets = [("share".to_owned(), format!("file://{}", share.display()))].into();
    ReportingConfig {
        exports: ExportsConfig { targets, ..ExportsConfig::default() },
        ..ReportingConfig::default()
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_schedule_delivers_each_day_and_a_failure_is_shown_and_made_good() {
    let dir = tempfile::tempdir().unwrap();
    let log = open_log(dir.path());
    let mut scribes = LogWriters::open(&log).await;
    scribes.call(1, 10_000).await;
    let (share, (clock, hands)) = (dir.path().join("share"), Clock::manual(Timestamp(START)));
    let running = Running::with(&log, dir.path(), with_folder(&share), clock.clone()).await;
    let mut exporter = client(&running);
    let daily = CreateScheduleRequest {
        company_id: company().to_string(),
        what: "contacts".to_owned(),
        every: "day".to_owned(),
        format: "parquet".to_owned(),
        target: "share".to_owned(),
        ..CreateScheduleRequest::default()
    };
    let schedule = exporter.create_schedule(daily).await.unwrap().into_inner().schedule.unwrap();
    let six = 1_767_333_600_000;
    assert_eq!((schedule.next_at_ms, schedule.next_period.as_str()), (six, "2026-01-01"));

    // The folder is not mounted.
    hands.set(Timestamp(six));
    let schedule = loop {
        let schedule = schedules(&mut exporter).await.swap_remove(0);
        if schedule.last_state == "retrying" {
            break schedule;
        }
        tokio::time::sleep(Duration::from_millis(5)).await;
    };
    assert!(schedule.last_error.starts_with("share did not take the file"), "{schedule:?}");
    assert_eq!((schedule.next_at_ms, schedule.next_period.as_str()), (six + 24 * 3_600_000, "2026-01-02"));
    let delivery = &exports(&mut exporter).await[0].deliveries[0];
    assert_eq!((delivery.to.as_str(), delivery.attempt_count), ("share", 1));
    assert_eq!(delivery.next_attempt_at_ms, six + 60_000);
    running.stop().await;

    // Another process makes the next attempt.
    fs::create_dir(&share).unwrap();
    let running = Running::with(&log, dir.path(), with_folder(&share), clock).await;
    let mut exporter = client(&running);
    hands.advance(Millis(60_000));
    while schedules(&mut exporter).await[0].last_state != "delivered" {
        tokio::time::sleep(Duration::from_millis(5)).await;
    }
    let file = share.join("contacts/company=cmp_aurora/day=2026-01-01/contacts.parquet");
    assert!(fs::read(file).unwrap().starts_with(b"PAR1"));

    let ended =
        DeleteScheduleRequest { company_id: company().to_string(), schedule_id: schedule.schedule_id };
    exporter.delete_schedule(ended.clone()).await.unwrap();
    assert_eq!(exporter.delete_schedule(ended).await.unwrap_err().code(), Code::NotFound);
    assert!(schedules(&mut exporter).await.is_empty());
    running.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn what_cannot_be_exported_or_delivered_is_refused_at_once() {
    let dir = tempfile::tempdir().unwrap();
    let log = open_log(dir.path());
    LogWriters::open(&log).await;
    let running = Running::with(&log, dir.path(), with_folder(dir.path()), Clock::system()).await;
    let mut exporter = client(&running);
    let reason = |status: Status| grpc::reason_of(&status).unwrap().to_owned();
    let cases: [(RequestMutation<CreateExportRequest>, &str); 8] = [
        (|it| it.company_id = "aurora".to_owned(), "MALFORMED_ID"),
        (|it| it.company_id = "cmp_nobody".to_owned(), "UNKNOWN_COMPANY"),
        (|it| it.what = "../contacts".to_owned(), "UNKNOWN_TABLE"),
        (|it| it.format = "pdf".to_owned(), "UNKNOWN_FORMAT"),
        (|it| it.period = "yesterday".to_owned(), "INVALID_PERIOD"),
        (|it| it.period = "2026-12..2026-11".to_owned(), "INVALID_PERIOD"),
        (|it| it.period = "1970..2999".to_owned(), "INVALID_PERIOD"),
        (|it| it.time_zone = "Mars/Base".to_owned(), "INVALID_PERIOD"),
    ];
    for (change, expected) in cases {
        let mut request = order();
        change(&mut request);
        let refused = exporter.create_export(request.clone()).await.unwrap_err();
        assert_eq!(reason(refused), expected, "{request:?}");
    }
    let cases: [(RequestMutation<CreateScheduleRequest>, &str); 6] = [
        (|it| it.target.clear(), "NO_DESTINATION"),
        (|it| it.target = "../share".to_owned(), "UNKNOWN_TARGET"),
        (|it| it.recipients = vec!["a@example.com\r\nBcc: b@example.com".to_owned()], "INVALID_RECIPIENT"),
        (|it| it.recipients = vec!["a@example.com".to_owned(); 21], "TOO_MANY_RECIPIENTS"),
        (|it| it.recipients = vec!["a@example.com".to_owned()], "NO_MAIL_SERVER"),
        (|it| it.on_day = 8, "INVALID_SCHEDULE"),
    ];
    for (change, expected) in cases {
        let mut request = CreateScheduleRequest {
            company_id: company().to_string(),
            what: "contacts".to_owned(),
            every: "week".to_owned(),
            target: "share".to_owned(),
            ..CreateScheduleRequest::default()
        };
        change(&mut request);
        let refused = exporter.create_schedule(request.clone()).await.unwrap_err();
        assert_eq!(reason(refused), expected, "{request:?}");
    }
    assert!(exports(&mut exporter).await.is_empty() && schedules(&mut exporter).await.is_empty());
    running.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_filtered_export_has_the_contacts_of_the_filtered_list() {
    use trunkline_model::vocabulary::ContactEndCause;
    use trunkline_reporting_api::v1::ListContactsRequest;

    let dir = tempfile::tempdir().unwrap();
    let log = open_log(dir.path());
    let mut logs = LogWriters::open(&log).await;
    logs.call(1, 10_000).await;
    for (number, at) in [(2, 60_000), (3, 24 * 3_600_000)] {
        let call = call(number);
        logs.contacts.write(at, [call.arrived(), call.requested()]).await;
        logs.contacts.write(at + 9_000, [call.abandoned(), call.ended(ContactEndCause::Abandoned)]).await;
    }
    let running = Running::start(&log, dir.path(), 500).await;
    let mut client = client(&running);
    let filtered =
        |filter| CreateExportRequest { period: "2026-01".to_owned(), filter: Some(filter), ..order() };
    let none = ListContactsRequest::default;
    for (filter, expected) in [
        (ListContactsRequest { outcome: "answered".to_owned(), ..none() }, [true, false, false]),
        (ListContactsRequest { figure: "abandoned".to_owned(), ..none() }, [false, true, true]),
        (
            ListContactsRequest { from_ms: START + 30_000, to_ms: START + 90_000, ..none() },
            [false, true, false],
        ),
    ] {
        let export_id =
            client.create_export(filtered(filter)).await.unwrap().into_inner().export.unwrap().export_id;
        let ready = newest(&mut client, "ready").await;
        assert_eq!((&ready.export_id, ready.filtered), (&export_id, true));
        let text =
            String::from_utf8(file(&mut client, company().as_str(), &export_id).await.unwrap().1).unwrap();
        assert_eq!([1, 2, 3].map(|it| text.contains(call(it).contact_id.as_str())), expected, "{text}");
        assert_eq!(ready.row_count, expected.iter().filter(|it| **it).count() as u64);
    }
    let unknown = filtered(ListContactsRequest { outcome: "lost".to_owned(), ..none() });
    let of_terms = CreateExportRequest {
        what: "terms".to_owned(),
        ..filtered(ListContactsRequest { waited_ms_min: 1, ..none() })
    };
    for request in [unknown, of_terms] {
        assert_eq!(client.create_export(request).await.unwrap_err().code(), tonic::Code::InvalidArgument);
    }
    running.stop().await;
}
