//! The service on a real log in its own directory.

use crate::support;

use support::*;
use tonic::Code;
use trunkline_model::facts::ContactFact;
use trunkline_reporting_api::v1::{
    GetContactRequest, GetLiveBoardRequest, ListContactsRequest, ListIntervalsRequest, ListTimesheetsRequest,
};

#[tokio::test(flavor = "multi_thread")]
async fn a_contact_is_found_in_its_cell_its_record_and_its_story() {
    let dir = tempfile::tempdir().unwrap();
    let log = open_log(dir.path());
    let mut scribes = LogWriters::open(&log).await;
    let mut running = Running::start(&log, dir.path(), 500).await;
    scribes.call(1, 10_000).await;
    running.hash_at(OPENED + CALL).await;
    let client = &mut running.client;

    let company_id = company().to_string();
    let request = ListIntervalsRequest { company_id: company_id.clone(), from_ms: 0, to_ms: 0 };
    let intervals = client.list_intervals(request).await.unwrap().into_inner();
    assert_eq!(intervals.cells.len(), 1);
    let cell = &intervals.cells[0];
    assert_eq!((cell.entered_count, cell.answered_count, cell.answered_within_threshold_count), (1, 1, 1));
    assert_eq!((cell.answered_wait_ms, cell.talk_ms, cell.wrap_up_ms), (4_000, 30_000, 10_000));
    assert_eq!(intervals.watermarks.len(), 1);
    assert_eq!(intervals.watermarks[0].occurred_at_ms, START + 45_000);

    let request =
        GetContactRequest { company_id: company_id.clone(), contact_id: call(1).contact_id.to_string() };
    let story = client.get_contact(request).await.unwrap().into_inner();
    let record = story.contact.unwrap();
    assert_eq!((record.cause.as_str(), record.waited_ms, record.talked_ms), ("completed", 4_000, 30_000));
    assert_eq!((record.caller.as_str(), record.ended_at_ms), ("+4930123456", START + 45_000));
    assert_eq!(story.interval_from_ms, cell.from_ms);
    let names: Vec<&str> = story.facts.iter().map(|it| it.name.as_str()).collect();
    assert_eq!(
        names,
        [
            "ContactArrived",
            "ContactQueueRequested",
            "AgentReserved",
            "ContactConnected",
            "OfferAccepted",
            "ReservationAccepted",
            "ContactDisconnected",
            "ContactEnded",
            "ReservationReleased",
            "WrapUpStarted",
            "UsageRated",
            "WrapUpEnded"
        ]
    );
    assert!(story.facts.iter().all(|it| !it.text.is_empty() && !it.text.contains("30123456")));

    let sheets = client
        .list_timesheets(ListTimesheetsRequest { until_ms: START + 60_000, ..Default::default() })
        .await
        .unwrap();
    let lines = sheets.into_inner().lines;
    assert_eq!(lines.iter().map(|it| it.duration_ms).sum::<i64>(), 60_000);
    let talk = lines.iter().find(|it| it.activity == "talk").unwrap();
    assert_eq!((talk.duration_ms, talk.company_id.as_str()), (30_000, "cmp_aurora"));

    let board = client.get_live_board(GetLiveBoardRequest { company_id }).await.unwrap().into_inner();
    assert_eq!((board.live_contact_count, board.ready_agent_count, board.signed_in_agent_count), (0, 1, 1));
    running.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn what_is_unknown_or_somebody_elses_is_not_found_and_nonsense_is_refused() {
    let dir = tempfile::tempdir().unwrap();
    let log = open_log(dir.path());
    let mut scribes = LogWriters::open(&log).await;
    scribes.call(1, 10_000).await;
    let mut running = Running::start(&log, dir.path(), 500).await;
    for (company_id, contact_id, code) in [
        ("cmp_aurora", "ctc_c2", Code::NotFound),
        ("cmp_borealis", "ctc_c1", Code::NotFound),
        ("cmp_aurora", "c1", Code::InvalidArgument),
        ("", "ctc_c1", Code::InvalidArgument),
    ] {
        let request = GetContactRequest { company_id: company_id.into(), contact_id: contact_id.into() };
        let refused = running.client.get_contact(request).await.unwrap_err();
        assert_eq!(refused.code(), code, "{company_id} {contact_id}");
    }
    let request = ListIntervalsRequest { company_id: "cmp_borealis".into(), ..Default::default() };
    assert_eq!(running.client.list_intervals(request).await.unwrap_err().code(), Code::NotFound);
    let page_token = "yesterday".into();
    let request = ListContactsRequest { company_id: "cmp_aurora".into(), page_token, ..Default::default() };
    assert_eq!(running.client.list_contacts(request).await.unwrap_err().code(), Code::InvalidArgument);
    running.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn pages_go_on_where_the_last_one_ended_until_there_is_no_token() {
    let dir = tempfile::tempdir().unwrap();
    let log = open_log(dir.path());
    let mut scribes = LogWriters::open(&log).await;
    for n in 1..=5 {
        scribes.contacts.write(i64::from(n), [call(n).arrived()]).await;
    }
    let mut running = Running::start(&log, dir.path(), 500).await;
    let (mut page_token, mut found) = (String::new(), Vec::new());
    loop {
        let company_id = company().to_string();
        let request = ListContactsRequest { company_id, page_size: 2, page_token, ..Default::default() };
        let page = running.client.list_contacts(request).await.unwrap().into_inner();
        found.push(page.contacts.into_iter().map(|it| it.contact_id).collect::<Vec<_>>().join(" "));
        page_token = page.next_page_token;
        if page_token.is_empty() {
            break;
        }
    }
    assert_eq!(found, ["ctc_c5 ctc_c4", "ctc_c3 ctc_c2", "ctc_c1"]);
    running.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_restart_goes_on_from_the_store_and_comes_to_what_a_rebuild_comes_to() {
    let dir = tempfile::tempdir().unwrap();
    let log = open_log(dir.path());
    let mut scribes = LogWriters::open(&log).await;
    let mut running = Running::start(&log, dir.path(), 50).await;
    scribes.call(1, 10_000).await;
    let live = running.hash_at(OPENED + CALL).await;
    assert_eq!(live, rebuilt(&log, OPENED + CALL).await);
    running.stop().await;

    // While the service is down, the logs grow: a whole call, and one that is cut in the middle.
    scribes.call(2, 100_000).await;
    scribes.contacts.write(200_000, [call(3).arrived()]).await;
    scribes.contacts.write(201_000, [call(3).requested()]).await;
    let facts = OPENED + 2 * CALL + 2;
    let mut running = Running::start(&log, dir.path(), 50).await;
    let resumed = running.hash_at(facts).await;
    assert_ne!(resumed, live);
    assert_eq!(resumed, rebuilt(&log, facts).await);
    // The story index came back with the store.
    let request =
        GetContactRequest { company_id: company().to_string(), contact_id: call(1).contact_id.to_string() };
    assert_eq!(running.client.get_contact(request).await.unwrap().into_inner().facts.len(), 12);
    running.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_kill_between_fold_and_checkpoint_loses_nothing_and_doubles_nothing() {
    let dir = tempfile::tempdir().unwrap();
    let log = open_log(dir.path());
    let mut scribes = LogWriters::open(&log).await;
    scribes.call(1, 10_000).await;
    Running::start(&log, dir.path(), 50).await.stop().await;
    // With a checkpoint a minute, what comes now is folded and never stored.
    let mut running = Running::start(&log, dir.path(), 60_000).await;
    scribes.call(2, 100_000).await;
    let facts = OPENED + 2 * CALL;
    let live = running.hash_at(facts).await;
    running.kill().await;
    let mut running = Running::start(&log, dir.path(), 60_000).await;
    assert_eq!(running.hash_at(facts).await, live);
    running.stop().await;
    assert_eq!(rebuilt(&log, facts).await, live);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_store_that_is_deleted_or_damaged_is_rebuilt_to_the_same_state() {
    let dir = tempfile::tempdir().unwrap();
    let log = open_log(dir.path());
    let mut scribes = LogWriters::open(&log).await;
    scribes.call(1, 10_000).await;
    scribes.call(2, 100_000).await;
    let facts = OPENED + 2 * CALL;
    let mut running = Running::start(&log, dir.path(), 50).await;
    let live = running.hash_at(facts).await;
    running.stop().await;

    let store = dir.path().join("reporting").join("store.redb");
    std::fs::remove_file(&store).unwrap();
    let mut running = Running::start(&log, dir.path(), 50).await;
    assert_eq!(running.hash_at(facts).await, live);
    running.stop().await;

    let size = std::fs::metadata(&store).unwrap().len();
    std::fs::write(&store, vec![0x5a; usize::try_from(size).unwrap()]).unwrap();
    let mut running = Running::start(&log, dir.path(), 50).await;
    assert_eq!(running.hash_at(facts).await, live);
    running.stop().await;
    assert!(dir.path().join("reporting").join("store.redb.quarantined-1").exists());
}

#[tokio::test(flavor = "multi_thread")]
async fn a_store_ahead_of_its_log_is_not_believed() {
    let (one, other) = (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap());
    let long = open_log(one.path());
    LogWriters::open(&long).await.call(1, 10_000).await;
    Running::start(&long, one.path(), 50).await.stop().await;
    let short = open_log(other.path());
    LogWriters::open(&short).await;
    let mut running = Running::start(&short, one.path(), 50).await;
    let hash = running.hash_at(OPENED).await;
    running.stop().await;
    assert_eq!(hash, rebuilt(&short, OPENED).await);
}

#[tokio::test(flavor = "multi_thread")]
async fn what_a_superseded_owner_appends_has_no_effect_live_or_rebuilt() {
    let dir = tempfile::tempdir().unwrap();
    let log = open_log(dir.path());
    let mut zombie = LogWriters::open(&log).await;
    zombie.call(1, 10_000).await;
    let facts = OPENED + CALL;
    let mut running = Running::start(&log, dir.path(), 50).await;
    let live = running.hash_at(facts).await;
    let mut owner = LogWriter::<ContactFact>::open(&log, "media/nod_n", 2).await;
    zombie.contacts.write(90_000, [call(2).arrived()]).await;
    owner.write(91_000, [call(3).arrived()]).await;
    let after = running.hash_at(facts + 1).await;
    assert_ne!(after, live);
    let request =
        GetContactRequest { company_id: company().to_string(), contact_id: call(2).contact_id.to_string() };
    assert_eq!(running.client.get_contact(request).await.unwrap_err().code(), Code::NotFound);
    let request =
        GetContactRequest { company_id: company().to_string(), contact_id: call(3).contact_id.to_string() };
    assert_eq!(running.client.get_contact(request).await.unwrap().into_inner().facts.len(), 1);
    running.stop().await;
    assert_eq!(rebuilt(&log, facts + 1).await, after);
}
