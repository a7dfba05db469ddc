//! A store of version 9, which has sums instead of slices, answers until it is rebuilt.

use std::path::Path;

use prost::Message;
use redb::{Database, Key, ReadableTable, TableDefinition, WriteTransaction};
use trunkline_model::facts::ReleaseOutcome;
use trunkline_model::vocabulary::ContactEndCause;
use trunkline_reporting::STORE_FILE;
use trunkline_reporting_api::v1::{
    GetContactRequest, GetLiveBoardRequest, GetReportRequest, ListTimesheetsRequest,
};
use trunkline_runtime_host::database::rebuild_path;

use crate::rebuild::{META, change, number_of, replaced, stored_count, version};
use crate::support::*;

const HOUR: i64 = 3_600_000;

/// The messages of version 9. Parts that version 10 left unchanged are bytes.
#[derive(Clone, PartialEq, Message)]
struct FolderRow {
    #[prost(bytes = "vec", optional, tag = "1")]
    contact: Option<Vec<u8>>,
    #[prost(message, repeated, tag = "2")]
    work: Vec<WorkRow>,
    #[prost(bytes = "vec", repeated, tag = "3")]
    story: Vec<Vec<u8>>,
    #[prost(bytes = "vec", optional, tag = "4")]
    place: Option<Vec<u8>>,
}

#[derive(Clone, PartialEq, Message)]
struct WorkRow {
    #[prost(string, tag = "1")]
    agent_id: String,
    #[prost(string, tag = "2")]
    offer_id: String,
    #[prost(int64, tag = "3")]
    hold_ms: i64,
    #[prost(int64, optional, tag = "5")]
    wrap_up_started_at: Option<i64>,
    #[prost(int64, optional, tag = "6")]
    wrap_up_ended_at: Option<i64>,
    #[prost(int64, optional, tag = "7")]
    over_at: Option<i64>,
    #[prost(int64, optional, tag = "8")]
    accepted_at: Option<i64>,
}

#[derive(Clone, PartialEq, Message)]
struct SheetRow {
    #[prost(uint64, tag = "1")]
    sequence: u64,
    #[prost(message, optional, tag = "2")]
    session: Option<SessionRow>,
    #[prost(bytes = "vec", repeated, tag = "3")]
    booked: Vec<Vec<u8>>,
    #[prost(string, repeated, tag = "5")]
    devices: Vec<String>,
    #[prost(bytes = "vec", repeated, tag = "6")]
    contact_time: Vec<Vec<u8>>,
}

#[derive(Clone, PartialEq, Message)]
struct SessionRow {
    #[prost(string, tag = "1")]
    session_id: String,
    #[prost(int64, tag = "2")]
    began_at: i64,
    #[prost(int64, tag = "3")]
    booked_until: i64,
    #[prost(message, repeated, tag = "5")]
    engagements: Vec<EngagementRow>,
}

#[derive(Clone, PartialEq, Message)]
struct EngagementRow {
    #[prost(string, tag = "1")]
    offer_id: String,
    #[prost(string, tag = "2")]
    activity: String,
    #[prost(string, tag = "3")]
    company_id: String,
    #[prost(string, tag = "4")]
    channel: String,
}

#[derive(Clone, PartialEq, Message)]
struct WatermarkRow {
    #[prost(uint64, tag = "1")]
    position: u64,
    #[prost(int64, optional, tag = "2")]
    newest_at: Option<i64>,
    #[prost(uint64, tag = "3")]
    fact_count: u64,
    #[prost(bytes = "vec", repeated, tag = "4")]
    lanes: Vec<Vec<u8>>,
}

/// Seals each row of a table as version 9, with the body that `convert` makes of its key and body.
fn rewrite<K: Key + 'static>(
    write: &WriteTransaction,
    name: &str,
    convert: impl Fn(K::SelfType<'_>, &[u8]) -> Vec<u8>,
) {
    let mut table = write.open_table(TableDefinition::<K, &[u8]>::new(name)).unwrap();
    let rows = table.iter().unwrap().map(Result::unwrap).map(|(key, row)| {
        let body = convert(key.value(), &row.value()[5..]);
        let row = [&[9][..], &crc32c::crc32c(&body).to_le_bytes(), &body].concat();
        (K::as_bytes(&key.value()).as_ref().to_vec(), row)
    });
    for (key, row) in rows.collect::<Vec<_>>() {
        table.insert(K::from_bytes(&key), row.as_slice()).unwrap();
    }
}

/// Gives the store the rows that version 9 wrote for the test's calls. Decoding drops the fields that are newer.
fn downgrade(store: &Path) {
    let folder = |contact_id: &str, body: &[u8]| {
        let (agent_id, offer_id) = ("agt_anna".to_owned(), contact_id.replace("ctc_", "ofr_"));
        let work = WorkRow { agent_id, offer_id, ..WorkRow::default() };
        let work = match contact_id {
            "ctc_c1" => WorkRow {
                accepted_at: Some(START + 15_000),
                hold_ms: 7_000,
                wrap_up_started_at: Some(START + 45_000),
                wrap_up_ended_at: Some(START + 55_000),
                over_at: Some(START + 55_000),
                ..work
            },
            _ => WorkRow { accepted_at: Some(START + HOUR), ..work },
        };
        FolderRow { work: vec![work], ..FolderRow::decode(body).unwrap() }.encode_to_vec()
    };
    let sheet = |_: &str, body: &[u8]| {
        let [offer_id, activity, company_id, channel] =
            ["ofr_c2", "talk", "cmp_aurora", "voice"].map(str::to_owned);
        let session = SessionRow {
            session_id: "ses_one".to_owned(),
            began_at: START,
            booked_until: START + HOUR,
            engagements: vec![EngagementRow { offer_id, activity, company_id, channel }],
        };
        SheetRow { sequence: 12, session: Some(session), ..SheetRow::decode(body).unwrap() }.encode_to_vec()
    };
    change(store, |write| {
        assert!(write.delete_table(TableDefinition::<&str, &[u8]>::new("open_work")).unwrap());
        rewrite::<&str>(write, "open", folder);
        rewrite::<&str>(write, "closed", folder);
        rewrite::<&str>(write, "sheets", sheet);
        rewrite::<&str>(write, "marks", |_, body| WatermarkRow::decode(body).unwrap().encode_to_vec());
        rewrite::<(i64, &str)>(write, "quarters", |_, body| body.to_vec());
        rewrite::<(u32, i32, u32)>(write, "heads", |_, body| body.to_vec());
        write.open_table(META).unwrap().insert("version", [9].as_slice()).unwrap();
    });
}

/// The answered contacts of the day's report, with their talk, hold and wrap-up.
async fn report(running: &mut Running) -> (u64, [i64; 3]) {
    let request = GetReportRequest {
        company_id: company().to_string(),
        period: "2026-01-01".to_owned(),
        ..Default::default()
    };
    let total = running.client.get_report(request).await.unwrap().into_inner().total.unwrap();
    (total.answered_count, [total.talk_ms, total.hold_ms, total.wrap_up_ms])
}

#[tokio::test(flavor = "multi_thread")]
async fn a_store_of_version_9_answers_and_its_rebuild_has_the_call_that_went_on() {
    let dir = tempfile::tempdir().unwrap();
    let (log, store) = (open_log(dir.path()), dir.path().join(STORE_FILE));
    let mut logs = LogWriters::open(&log).await;
    let (first, second, ended) = (call(1), call(2), ContactEndCause::Completed);
    logs.contacts.write(15_000, [first.arrived(), first.requested(), first.connected()]).await;
    logs.agents.write(15_000, [first.reserved(), first.accepted()]).await;
    logs.agents.write(20_000, [first.held(true)]).await;
    logs.agents.write(27_000, [first.held(false)]).await;
    logs.contacts.write(45_000, [first.disconnected(), first.ended(ended)]).await;
    logs.agents.write(45_000, [first.released(ReleaseOutcome::Completed), first.wrapping_up(0)]).await;
    logs.agents.write(55_000, [first.wrapped_up()]).await;
    logs.contacts.write(HOUR, [second.arrived(), second.requested(), second.connected()]).await;
    logs.agents.write(HOUR, [second.reserved(), second.accepted()]).await;
    Running::start(&log, dir.path(), 50).await.stop().await;
    assert_eq!(["closed", "open"].map(|it| stored_count(&store, it)), [1, 1]);
    downgrade(&store);

    // The rebuild waits for the lock of its file, so that the old store gives these answers.
    let (lock, number) = (Database::create(rebuild_path(&store)).unwrap(), number_of(&store));
    let mut running = Running::start(&log, dir.path(), 50).await;
    assert_eq!(report(&mut running).await, (2, [23_000, 7_000, 10_000]));
    let request = GetContactRequest { company_id: company().to_string(), contact_id: "ctc_c1".to_owned() };
    let it = running.client.get_contact(request).await.unwrap().into_inner().contact.unwrap();
    assert_eq!([it.talked_ms, it.hold_ms, it.wrap_up_ms], [30_000, 7_000, 10_000]);
    let request = ListTimesheetsRequest { from_ms: START, until_ms: START + 2 * HOUR, ..Default::default() };
    let lines = running.client.list_timesheets(request).await.unwrap().into_inner().lines;
    assert_eq!(lines.iter().map(|it| it.duration_ms).sum::<i64>(), 2 * HOUR);
    let board =
        running.client.get_live_board(GetLiveBoardRequest { company_id: company().to_string() }).await;
    let board = board.unwrap().into_inner();
    assert_eq!([board.talking_count, board.signed_in_agent_count], [1, 1]);

    let fact_count = running.state().await.fact_count + 3;
    logs.contacts.write(HOUR + 20_000, [second.disconnected(), second.ended(ended)]).await;
    logs.agents.write(HOUR + 20_000, [second.released(ReleaseOutcome::Completed)]).await;
    running.hash_at(fact_count).await;
    assert_eq!(number_of(&store), number);

    drop(lock);
    replaced(&store, number).await;
    running.stop().await;
    assert_eq!(version(&store), 10);
    let mut running = Running::start(&log, dir.path(), 50).await;
    assert_eq!(report(&mut running).await, (2, [43_000, 7_000, 10_000]));
    assert_eq!(running.hash_at(fact_count).await, rebuilt(&log, fact_count).await);
    running.stop().await;
}
