//! A schedule that delivers by mail and into a bucket, to real servers.

use std::fs;
use std::io::{Read, Write};
use std::net::{TcpListener, TcpStream};
use std::path::Path;
use std::time::Duration;

use serde_json::json;
use tonic::transport::Channel;
use trunkline_model::vocabulary::{Millis, Timestamp};
use trunkline_reporting::ReportingConfig;
use trunkline_reporting_api::v1::export_service_client::ExportServiceClient;
use trunkline_reporting_api::v1::{
    CreateScheduleRequest, ExportDelivery, ListExportsRequest, ListSchedulesRequest, Schedule,
};
use trunkline_runtime::clock::Clock;
use trunkline_runtime::grpc;

use crate::peer::Peer;
use crate::support::*;

type Client = ExportServiceClient<Channel>;

/// 6 o'clock on the day after the samples.
const SIX: i64 = 1_767_333_600_000;

fn settings(dir: &Path, mail_port: u16, storage_port: u16) -> ReportingConfig {
    let exports = json!({
        "targets": {"lake": "s3://lake/reports"},
        "s3_endpoint": format!("http://127.0.0.1:{storage_port}"),
        "s3_access_key_id": "key",
        "s3_secret_access_key": "secret",
        "mail_host": "localhost",
        "mail_port": mail_port,
        "mail_user": "reports",
        "mail_password": "hush",
        "mail_from": "Reports <reports@example.com>",
        "mail_certificate": dir.join("authority.pem"),
    });
    ReportingConfig { exports: serde_json::from_value(exports).unwrap(), ..ReportingConfig::default() }
}

/// A mail server that always reports that it is busy.
fn busy_server() -> u16 {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let port = listener.local_addr().unwrap().port();
    std::thread::spawn(move || {
        for socket in listener.incoming() {
            let _ = socket.and_then(|mut socket| socket.write_all(b"421 too busy\r\n"));
        }
    });
    port
}

/// The only schedule, once each of its deliveries has come to a state of this list, in their order.
async fn once(client: &mut Client, states: [&str; 3]) -> (Schedule, Vec<ExportDelivery>) {
    let company_id = company().to_string();
    let settled = async {
        loop {
            let request = ListExportsRequest { company_id: company_id.clone() };
            let exports = client.list_exports(request).await.unwrap().into_inner().exports;
            let deliveries = exports.into_iter().next().map(|it| it.deliveries).unwrap_or_default();
            if deliveries.iter().map(|it| it.state.as_str()).eq(states) {
                return deliveries;
            }
            tokio::time::sleep(Duration::from_millis(10)).await;
        }
    };
    let deliveries = tokio::time::timeout(Duration::from_secs(120), settled).await;
    let deliveries = deliveries.unwrap_or_else(|_| panic!("deliveries did not come to {states:?}"));
    let request = ListSchedulesRequest { company_id };
    let schedules = client.list_schedules(request).await.unwrap().into_inner().schedules;
    (schedules.into_iter().next().unwrap(), deliveries)
}

/// The body of an object, asked for by its plain address.
fn object(port: u16, path: &str) -> String {
    let mut socket = TcpStream::connect(("127.0.0.1", port)).unwrap();
    let head = "HTTP/1.0\r\nHost: 127.0.0.1\r\nAuthorization: AWS key:x\r\n\r\n";
    write!(socket, "GET {path} {head}").unwrap();
    let mut answer = String::new();
    socket.read_to_string(&mut answer).unwrap();
    let (head, body) = answer.split_once("\r\n\r\n").unwrap();
    assert!(head.split(' ').nth(1) == Some("200"), "{head}");
    body.to_owned()
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs TRUNKLINE_PEERS"]
async fn a_schedule_mails_its_file_and_puts_it_into_a_bucket_and_tells_what_failed() {
    let dir = tempfile::tempdir().unwrap();
    let storage = Peer::start("storage", dir.path());
    let mail = Peer::start("mail", dir.path());
    let log = open_log(dir.path());
    let mut scribes = LogWriters::open(&log).await;
    scribes.call(1, 10_000).await;
    let (clock, hands) = Clock::manual(Timestamp(START));
    let config = settings(dir.path(), busy_server(), storage.port);
    let running = Running::with(&log, dir.path(), config, clock.clone()).await;
    let mut client =
        ExportServiceClient::new(grpc::channel_with_deadline(&running.address, grpc::REQUEST_TIME_MAX));
    let daily = CreateScheduleRequest {
        company_id: company().to_string(),
        what: "contacts".to_owned(),
        every: "day".to_owned(),
        recipients: vec!["anna@example.com".to_owned(), "nobody@example.com".to_owned()],
        target: "lake".to_owned(),
        ..CreateScheduleRequest::default()
    };
    client.create_schedule(daily).await.unwrap();
    hands.set(Timestamp(SIX));
    let (schedule, deliveries) = once(&mut client, ["retrying", "retrying", "delivered"]).await;
    assert_eq!(schedule.last_state, "retrying");
    assert!(schedule.last_error.contains("too busy"), "{schedule:?}");
    assert_eq!((deliveries[0].attempt_count, deliveries[0].next_attempt_at_ms), (1, SIX + 60_000));
    running.stop().await;

    // The server accepts mail again; one of the recipients does not exist.
    let config = settings(dir.path(), mail.port, storage.port);
    let running = Running::with(&log, dir.path(), config, clock).await;
    let mut client =
        ExportServiceClient::new(grpc::channel_with_deadline(&running.address, grpc::REQUEST_TIME_MAX));
    hands.advance(Millis(60_000));
    let (schedule, deliveries) = once(&mut client, ["delivered", "failed", "delivered"]).await;
    assert_eq!(schedule.last_state, "failed");
    assert!(schedule.last_error.contains("no such mailbox"), "{schedule:?}");
    assert_eq!((deliveries[0].attempt_count, deliveries[1].next_attempt_at_ms), (2, 0));

    let rows =
        object(storage.port, "/lake/reports/contacts/company%3Dcmp_aurora/day%3D2026-01-01/contacts.csv");
    assert!(rows.lines().nth(1).unwrap().starts_with("ctc_c1,2026-01-01T09:00:10.000+00:00,"), "{rows}");
    let letters: Vec<_> = fs::read_dir(dir.path().join("mails")).unwrap().collect();
    assert_eq!(letters.len(), 1);
    let letter = fs::read_to_string(letters[0].as_ref().unwrap().path()).unwrap();
    for line in [
        "anna@example.com",
        "Subject: aurora: contacts 2026-01-01",
        "Content-Disposition: attachment; filename=\"aurora-contacts-2026-01-01.csv\"",
    ] {
        assert!(letter.lines().any(|it| it == line), "{line} is missing in:\n{letter}");
    }
    running.stop().await;
}
