//! The connector against a stand-in that accepts every method.

use serde_json::json;
use trunkline_model::facts::{Bitrix24, Bitrix24User, ContactFact, Webhook};
use trunkline_model::samples::{Call, call, id};
use trunkline_model::vocabulary::ContactEndCause;
use trunkline_reporting_api::v1::ContactRecord;

use crate::support::{START, World};

async fn world() -> World {
    let mut world = World::new().await;
    let users = vec![Bitrix24User { agent_id: id("agt_anna"), user_number: 7 }];
    let portal = Webhook {
        bitrix24: Some(Bitrix24 { default_user_number: 1, users, creates_leads: true }),
        ..Webhook::new(id("whk_portal"), &format!("{}/rest/1/", world.receiver.url))
    };
    world.set_secret("portal", "c0de\n");
    world.define(vec![portal]).await;
    world
}

fn record() -> ContactRecord {
    ContactRecord {
        contact_id: "ctc_one".to_owned(),
        channel: "voice".to_owned(),
        origin: "inbound".to_owned(),
        caller: "+74951234567".to_owned(),
        dialled: "+74950000000".to_owned(),
        arrived_at_ms: START.0,
        ..ContactRecord::default()
    }
}

#[tokio::test]
async fn a_transferred_call_is_registered_once_and_finished_by_the_next_process() {
    let mut world = world().await;
    let first = Call { agent_id: id("agt_anna"), ..call("one") };
    let second = Call { agent_id: id("agt_bert"), offer_id: id("ofr_second"), ..first.clone() };
    world.known.contacts.lock().insert("ctc_one".to_owned(), record());
    let owner = world.start();
    world.contacts.write([first.arrived(), first.connected()]).await;
    world.stored_with("portal", "externalCall.1").await;
    owner.kill().await;

    let _standby = world.start();
    let transferred = ContactFact::ContactTransferred {
        contact_id: first.contact_id.clone(),
        company_id: first.company_id.clone(),
        queue_id: first.queue_id.clone(),
        agent_id: first.agent_id.clone(),
        to_queue_id: None,
        to_agent_id: Some(second.agent_id.clone()),
        to_number: None,
    };
    world.contacts.write([transferred, second.connected()]).await;
    world.receiver.got("/rest", 3).await;
    world.contacts.write([second.ended(ContactEndCause::Completed)]).await;
    let agent_id = "agt_bert".to_owned();
    let ended = ContactRecord {
        agent_id,
        connected_at_ms: START.0,
        ended_at_ms: START.0,
        talked_ms: 61_600,
        ..record()
    };
    world.known.contacts.lock().insert("ctc_one".to_owned(), ended);
    let got = world.receiver.got("/rest/1/c0de/telephony.externalcall.", 4).await;
    let methods: Vec<&str> = got.iter().filter_map(|it| it.path.rsplit('.').nth(1)).collect();
    assert_eq!(methods, ["register", "hide", "show", "finish"]);
    assert_eq!(got[1].json(), json!({ "CALL_ID": "externalCall.1", "USER_ID": 7 }));
    let registered = json!({
        "USER_ID": 7, "PHONE_NUMBER": "+74951234567", "LINE_NUMBER": "+74950000000", "TYPE": 2,
        "CALL_START_DATE": "2026-12-25T18:00:00.000Z", "CRM_CREATE": 1, "SHOW": 1, "EXTERNAL_CALL_ID": "ctc_one",
    });
    assert_eq!(got[0].json(), registered);
    assert_eq!(
        got[3].json(),
        json!({ "CALL_ID": "externalCall.1", "USER_ID": 1, "DURATION": 62, "STATUS_CODE": "200" })
    );
}

#[tokio::test]
async fn a_missed_call_is_reported_and_a_chat_or_a_withheld_number_is_not() {
    let mut world = world().await;
    let ended = ContactRecord { ended_at_ms: START.0, ..record() };
    let chat = ContactRecord { channel: "chat".to_owned(), ..ended.clone() };
    let withheld = ContactRecord { caller: String::new(), ..ended.clone() };
    for (name, record) in [("chat", chat), ("withheld", withheld), ("missed", ended)] {
        world.known.contacts.lock().insert(format!("ctc_{name}"), record);
        world.contacts.write([call(name).ended(ContactEndCause::Abandoned)]).await;
    }
    let process = world.start();
    process.deliveries("portal", |all| matches!(all, [only] if only.state == "delivered")).await;
    let got = world.receiver.got("/rest", 2).await;
    assert_eq!(
        (got.len(), &got[0].json()["SHOW"], &got[1].json()["STATUS_CODE"]),
        (2, &json!(0), &json!("304"))
    );
}

#[tokio::test]
async fn an_outbound_call_without_an_answer_is_no_missed_call() {
    let mut world = world().await;
    let unanswered = ContactRecord { origin: "campaign".to_owned(), ended_at_ms: START.0, ..record() };
    world.known.contacts.lock().insert("ctc_one".to_owned(), unanswered);
    world.contacts.write([call("one").ended(ContactEndCause::NotReached)]).await;
    let _process = world.start();
    let got = world.receiver.got("/rest", 2).await;
    assert_eq!((&got[0].json()["TYPE"], &got[1].json()["STATUS_CODE"]), (&json!(1), &json!("480")));
}
