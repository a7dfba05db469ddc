//! A store of an older version, or one with damage, goes on answering until the new one is there.

use std::os::unix::fs::MetadataExt;
use std::path::Path;
use std::sync::Arc;
use std::time::{Duration, Instant};

use redb::{Database, DatabaseError, ReadableTable, ReadableTableMetadata, TableDefinition};
use tonic::Code;
use trunkline_invariants::{History, Scratch, recount};
use trunkline_model::facts::Delivered;
use trunkline_model::vocabulary::Cell;
use trunkline_proto::convert::WireFact;
use trunkline_reporting::{STORE_FILE, summary_of_file};
use trunkline_reporting_api::v1::report_store_service_client::ReportStoreServiceClient;
use trunkline_reporting_api::v1::{GetReportRequest, ListContactsRequest, RebuildReportStoreRequest};
use trunkline_runtime::grpc;
use trunkline_runtime_host::database::admin::{DatabaseSummary, fetch_summary};
use trunkline_runtime_log::archive::{Archive, Mirror};
use trunkline_runtime_log::facts::FactReader;
use trunkline_runtime_log::{ReadFrom, SharedLog, WholeLog};
use trunkline_runtime_places::Folder;

use crate::support::*;

pub const META: TableDefinition<&str, &[u8]> = TableDefinition::new("meta");
/// Visits in chunks, by company, day and number.
const STAYS: TableDefinition<(u32, i32, u32), &[u8]> = TableDefinition::new("stays");

/// Opens the store of a process that has ended. Its last reader may close it a moment later.
fn open(store: &Path) -> Database {
    let began = Instant::now();
    loop {
        match Database::create(store) {
            Err(DatabaseError::DatabaseAlreadyOpen) if began.elapsed() < Duration::from_secs(60) => {
                std::thread::sleep(Duration::from_millis(5));
            }
            opened => return opened.unwrap(),
        }
    }
}

pub fn change(store: &Path, change: impl FnOnce(&redb::WriteTransaction)) {
    let db = open(store);
    let write = db.begin_write().unwrap();
    change(&write);
    write.commit().unwrap();
}

pub fn version(store: &Path) -> u8 {
    let db = open(store);
    let write = db.begin_write().unwrap();
    let meta = write.open_table(META).unwrap();
    meta.get("version").unwrap().unwrap().value()[0]
}

/// The rows of a table whose keys are ids.
pub fn stored_count(store: &Path, table: &str) -> u64 {
    let db = open(store);
    let write = db.begin_write().unwrap();
    write.open_table(TableDefinition::<&str, &[u8]>::new(table)).unwrap().len().unwrap()
}

async fn entered(running: &mut Running) -> Result<u64, tonic::Status> {
    let (company_id, period) = (company().to_string(), "2026-01-01".to_owned());
    let request = GetReportRequest { company_id, period, ..Default::default() };
    let report = running.client.get_report(request).await?.into_inner();
    Ok(report.total.unwrap().entered_count)
}

pub fn number_of(file: &Path) -> u64 {
    std::fs::metadata(file).unwrap().ino()
}

/// Waits until the store's file has been replaced.
pub async fn replaced(store: &Path, number: u64) {
    let gone = async {
        while number_of(store) == number {
            tokio::time::sleep(Duration::from_millis(5)).await;
        }
    };
    tokio::time::timeout(Duration::from_secs(60), gone).await.expect("no new store took its place");
}

#[tokio::test(flavor = "multi_thread")]
async fn an_older_or_damaged_store_answers_until_a_new_one_is_there() {
    let dir = tempfile::tempdir().unwrap();
    let log = open_log(dir.path());
    let mut scribes = LogWriters::open(&log).await;
    for (n, at) in [(1, 10_000), (2, 100_000), (3, 3_600_000)] {
        scribes.call(n, at).await;
    }
    let mut running = Running::start(&log, dir.path(), 50).await;
    assert_eq!(entered(&mut running).await.unwrap(), 3);
    let hash = running.state().await.state_hash;
    running.stop().await;

    let store = dir.path().join("reporting").join("store.redb");
    let current = version(&store);
    change(&store, |it| {
        it.open_table(META).unwrap().insert("version", [current - 1].as_slice()).unwrap();
    });
    let number = number_of(&store);
    let mut running = Running::start(&log, dir.path(), 50).await;
    let answers = async {
        loop {
            assert_eq!(entered(&mut running).await.unwrap(), 3, "at every moment");
        }
    };
    tokio::select! {
        () = answers => {}
        () = replaced(&store, number) => {}
    }
    assert_eq!(running.hash_at(OPENED + 3 * CALL).await, hash);
    scribes.call(4, 3_700_000).await;
    running.hash_at(OPENED + 4 * CALL).await;
    assert_eq!(entered(&mut running).await.unwrap(), 4);
    running.stop().await;
    assert_eq!(version(&store), current);

    // One bit of the visits.
    change(&store, |it| {
        let mut stays = it.open_table(STAYS).unwrap();
        let (key, mut rows) = {
            let (key, rows) = stays.first().unwrap().expect("some contacts have left memory");
            (key.value(), rows.value().to_vec())
        };
        rows[17] ^= 1;
        stays.insert(key, rows.as_slice()).unwrap();
    });
    let number = number_of(&store);
    let mut running = Running::start(&log, dir.path(), 50).await;
    let refused = entered(&mut running).await.unwrap_err();
    assert_eq!(refused.code(), Code::Unavailable);
    let all = ListContactsRequest { company_id: company().to_string(), ..Default::default() };
    assert_eq!(running.client.list_contacts(all).await.unwrap().into_inner().total_count, 4);
    replaced(&store, number).await;
    // It answers a moment later.
    let entered = loop {
        match entered(&mut running).await {
            Err(refused) if refused.code() == Code::Unavailable => {}
            answer => break answer,
        }
    };
    assert_eq!(entered.unwrap(), 4);
    running.stop().await;
}

async fn records<F: WireFact>(log: &SharedLog) -> Vec<(Cell, Delivered<F>)> {
    let (mut reader, mut records) =
        (FactReader::<F>::open(log, Cell(0), ReadFrom::Start).await.unwrap(), Vec::new());
    reader.fold_to_end(|it| records.push((Cell(0), it))).await.unwrap();
    records
}

/// Each figure that differs from the logs, with its sum in the store and there.
async fn differences(log: &SharedLog, stored: &DatabaseSummary) -> Vec<(String, u64, u64)> {
    let history = History { contacts: records(log).await, agents: records(log).await, ..History::default() };
    let mut logged = DatabaseSummary::default();
    recount::reports(history.logs(), &stored.read, &Scratch::default(), |company, at, sums| {
        logged.add(company, at, sums)
    })
    .unwrap();
    stored.differences(&logged).into_iter().flat_map(|it| it.figures).collect()
}

#[tokio::test(flavor = "multi_thread")]
async fn doubled_rows_differ_from_the_logs_and_a_rebuild_replaces_the_store_and_its_copies() {
    let dir = tempfile::tempdir().unwrap();
    let (dir, store) = (dir.path(), dir.path().join(STORE_FILE));
    let archive = Mirror::new(Archive::new(Arc::new(Folder::new(dir)), "test"), dir.join("mirror")).archive();
    let log: SharedLog = Arc::new(WholeLog::new(open_log(dir), archive));
    let mut scribes = LogWriters::open(&log).await;
    let mut running = Running::start(&log, dir, 50).await;
    let served = async |running: &Running| {
        fetch_summary(grpc::channel_with_deadline(&running.address, grpc::REQUEST_TIME_MAX)).await.unwrap()
    };
    for (n, at) in [(1, 10_000), (2, 100_000), (3, 3_600_000)] {
        let earlier = served(&running).await;
        scribes.call(n, at).await;
        assert_eq!(differences(&log, &earlier).await, [], "the logs have gone on");
    }
    running.hash_at(OPENED + 3 * CALL).await;
    running.stop().await;

    change(&store, |write| {
        for name in ["heads", "lines", "ids", "stays"] {
            let mut table = write.open_table(TableDefinition::<(u32, i32, u32), &[u8]>::new(name)).unwrap();
            let first = table.first().unwrap().map(|(key, rows)| (key.value(), rows.value().to_vec()));
            let ((company, day, chunk), rows) = first.unwrap();
            table.insert((company, day, chunk + 1), rows.as_slice()).unwrap();
        }
    });
    let found = differences(&log, &summary_of_file(&log, &store).await.unwrap().unwrap()).await;
    for (name, stored, logged) in [("listed", 5, 3), ("answered", 5, 3), ("talk_ms", 150_000, 90_000)] {
        assert!(found.contains(&(name.to_owned(), stored, logged)), "{found:?}");
    }
    let copies = dir.join(format!("test/snapshots/reporting.v{}", version(&store)));
    std::fs::create_dir_all(&copies).unwrap();
    std::fs::write(copies.join("0.list"), "a copy").unwrap();
    let mut running = Running::start(&log, dir, 50).await;
    assert_eq!(differences(&log, &served(&running).await).await, found);

    let number = number_of(&store);
    let mut client =
        ReportStoreServiceClient::new(grpc::channel_with_deadline(&running.address, grpc::REQUEST_TIME_MAX));
    client.rebuild_report_store(RebuildReportStoreRequest {}).await.unwrap();
    assert!(!copies.join("0.list").exists());
    replaced(&store, number).await;
    // The new file is opened a moment after it has taken the old one's place.
    let channel = grpc::channel_with_deadline(&running.address, grpc::REQUEST_TIME_MAX);
    while fetch_summary(channel.clone()).await.is_err_and(|it| it.code() == tonic::Code::Unavailable) {
        tokio::time::sleep(Duration::from_millis(5)).await;
    }
    assert_eq!(differences(&log, &served(&running).await).await, []);
    assert_eq!(entered(&mut running).await.unwrap(), 3);
    running.stop().await;
}
