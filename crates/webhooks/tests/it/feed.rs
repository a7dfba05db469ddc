use tonic::{Code, Request, Status};
use trunkline_channels_api::v1::webhook_service_server::WebhookService as _;
use trunkline_channels_api::v1::{ListEventsRequest, ListEventsResponse};
use trunkline_model::facts::MessageKind;
use trunkline_model::samples::{Call, call, id};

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

    world.threads.write([message(1, MessageKind::Customer)]).await;
    world.contacts.write([call("f").arrived()]).await;
    world.advance(30 * 86_400);
    let standby = world.start();
    let (new, cursor) = drain(&standby, cursor, 0).await;
    assert_eq!(new, ["msg_1", "ctc_f"]);
    assert_eq!(drain(&standby, cursor, 0).await.0, [""; 0]);
    for (after, from_ms) in [("not a cursor", 0), ("AQID", 0), ("", START.0)] {
        assert_eq!(
            poll(&standby, after, from_ms).await.unwrap_err().code(),
            Code::InvalidArgument,
            "{after}"
        );
    }
}
