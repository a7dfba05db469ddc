use tonic::{Code, Request, Status};
use trunkline_channels_api::v1::webhook_service_server::WebhookService as _;
use trunkline_channels_api::v1::{ListEventsRequest, ListEventsResponse};
use trunkline_model::facts::MessageKind;
use trunkline_model::samples::{Call, call, id};
use trunkline_model::vocabulary::{Cell, LogName};
use trunkline_runtime_log::history::Recovery;

use crate::delivery::message;
use crate::support::{COMPANY, Process, START, World, until};

async fn poll(process: &Process, after: &str, from_ms: i64) -> Result<ListEventsResponse, Status> {
    until(async || {
        let request = ListEventsRequest {
            company_id: COMPANY.to_owned(),
            after: after.to_owned(),
            from_ms,
            page_size: 2,
            ..Default::default()
        };
        let answer = process.api.list_events(Request::new(request)).await.map(tonic::Response::into_inner);
        Some(answer).filter(|it| !it.as_ref().is_err_and(|it| it.code() == Code::Unavailable))
    })
    .await
}

/// Polls to the end; returns the contact or message of each event, and the cursor.
async fn drain(process: &Process, mut cursor: String, from_ms: i64) -> (Vec<String>, String) {
    let mut subjects = Vec::new();
    loop {
        let page = poll(process, &cursor, from_ms).await.unwrap();
        assert!(page.events.len() <= 2);
        let data = page.events.into_iter().filter_map(|it| it.data);
        subjects.extend(data.map(|it| format!("{}{}", it.contact_id, it.message_id)));
        cursor = page.cursor;
        if !page.more {
            return (subjects, cursor);
        }
    }
}

#[tokio::test]
async fn a_poller_gets_each_own_event_once_across_pages_and_processes() {
    let mut world = World::new().await;
    world.define(Vec::new()).await;
    for name in ["a", "b", "c", "d", "e"] {
        world.contacts.write([call(name).arrived()]).await;
        let other = Call { company_id: id("cmp_boreal"), ..call(&format!("other-{name}")) };
        world.contacts.write([other.arrived()]).await;
        world.advance(8 * 3_600);
    }
    let owner = world.start();
    let (last_day, _) = drain(&owner, String::new(), 0).await;
    assert_eq!(last_day, ["ctc_c", "ctc_d", "ctc_e"]);
    let (all, cursor) = drain(&owner, String::new(), START.0).await;
    assert_eq!(all, ["ctc_a", "ctc_b", "ctc_c", "ctc_d", "ctc_e"]);
    owner.kill().await;

    for (number, name) in [(1, "f"), (2, "g")] {
        world.contacts.write([call(name).arrived()]).await;
        world.advance(1);
        world.threads.write([message(number, MessageKind::Customer)]).await;
        world.advance(1);
    }
    world.advance(30 * 86_400);
    let standby = world.start();
    let (new, cursor) = drain(&standby, cursor, 0).await;
    assert_eq!(new, ["ctc_f", "msg_1", "ctc_g", "msg_2"]);
    assert_eq!(drain(&standby, cursor, 0).await.0, [""; 0]);
    for (after, from_ms) in [("not a cursor", 0), ("AQID", 0), ("", START.0)] {
        assert_eq!(
            poll(&standby, after, from_ms).await.unwrap_err().code(),
            Code::InvalidArgument,
            "{after}"
        );
    }
}

#[tokio::test]
async fn only_events_after_a_recovery_that_lost_records_get_other_ids_and_a_lost_cursor_is_refused() {
    let mut world = World::new().await;
    let webhook = world.webhook("crm");
    world.define(vec![webhook]).await;
    world.contacts.write([call("kept").arrived()]).await;
    world.contacts.write([call("later").arrived()]).await;
    let (mut pages, mut ids) = (Vec::<ListEventsResponse>::new(), Vec::<Vec<String>>::new());
    for (epoch, records_lost) in [(1, false), (2, false), (3, true), (4, false), (5, true)] {
        if epoch > 1 {
            // The fence and the first call.
            let kept_counts = [("contacts/0".to_owned(), 2)].into();
            let history_id = format!("his_{epoch}");
            let recovery = Recovery { history_id, epoch, kept_counts, records_lost, ..Recovery::default() };
            world.log.append(LogName::Directory, Cell(0), recovery.record()).unwrap().await.unwrap();
        }
        let owner = world.start();
        let page = poll(&owner, "", START.0).await.unwrap();
        ids.push(page.events.iter().map(|it| it.id.clone()).collect());
        pages.push(page);
        assert_eq!(poll(&owner, &pages[0].cursor, 0).await.is_err(), epoch >= 3);
        let id = &ids[ids.len() - 1][1];
        until(async || {
            world.receiver.received.lock().iter().any(|it| it.header("webhook-id") == id).then_some(())
        })
        .await;
        owner.kill().await;
    }
    assert!(ids.iter().all(|it| it[0] == ids[0][0]));
    let changed: Vec<bool> = ids.windows(2).map(|it| it[0][1] != it[1][1]).collect();
    assert_eq!(changed, [false, true, false, true]);
}
