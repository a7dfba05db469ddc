use serde_json::json;
use tonic::{Code, Request};
use trunkline_channels_api::v1 as api;
use trunkline_channels_api::v1::webhook_service_server::WebhookService as _;
use trunkline_model::facts::{MessageKind, Meta, ThreadFact, Webhook};
use trunkline_model::samples::{Call, call, id};
use trunkline_model::vocabulary::{ContactEndCause, Millis};
use trunkline_reporting_api::v1::ContactRecord;
use trunkline_webhooks::{Outcome, Secrets, Sender};

use crate::support::{COMPANY, NEXT_SECRET, Received, Receiver, SECRET, START, World};

fn types(received: &[Received]) -> Vec<String> {
    received.iter().map(|it| it.json()["type"].as_str().unwrap().to_owned()).collect()
}

fn signed_by(received: &Received, secrets: &str) -> bool {
    let seconds = received.header("webhook-timestamp").parse().unwrap();
    let signature = Secrets::parse(secrets).unwrap().sign(
        received.header("webhook-id"),
        seconds,
        received.body.as_bytes(),
    );
    signature == received.header("webhook-signature")
}

pub fn message(number: u64, kind: MessageKind) -> ThreadFact {
    ThreadFact::MessageAdded {
        thread_id: id("thr_1"),
        company_id: id(COMPANY),
        inbox_id: id("inb_site"),
        number,
        message_id: id(&format!("msg_{number}")),
        kind,
        agent_id: None,
        sent_at: START,
        byte_count: 5,
        file_count: 0,
        dedup_digest: String::new(),
        reference_digests: Vec::new(),
        canned_reply: String::new(),
        other_customer_ids: Vec::new(),
        attempt_id: None,
    }
}

#[tokio::test]
async fn an_endpoint_gets_its_own_company_s_events_since_its_definition_signed_and_in_order() {
    let mut world = World::new().await;
    world.contacts.write([call("early").arrived()]).await;
    world.advance(1);
    let ends = Webhook { events: vec!["contact.ended".to_owned()], ..world.webhook("ends") };
    world.define(vec![world.webhook("all"), ends]).await;
    let (own, other) = (call("own"), Call { company_id: id("cmp_boreal"), ..call("other") });
    world.contacts.write([other.arrived(), other.ended(ContactEndCause::Abandoned)]).await;
    world
        .contacts
        .write([own.arrived(), own.requested(), own.connected(), own.ended(ContactEndCause::Completed)])
        .await;
    let _process = world.start();
    let all = world.receiver.got("/all", 4).await;
    assert_eq!(types(&all), ["contact.created", "contact.queued", "contact.connected", "contact.ended"]);
    assert!(all.iter().all(|it| signed_by(it, SECRET)));
    let ended = world.receiver.got("/ends", 1).await.remove(0);
    let data = json!({ "companyId": COMPANY, "contactId": "ctc_own", "cause": "completed" });
    let timestamp = "2026-12-25T18:00:01.000Z";
    let expected = json!({ "id": ended.header("webhook-id"), "type": "contact.ended", "timestamp": timestamp, "data": data });
    assert_eq!(ended.json(), expected);
}

#[tokio::test]
async fn the_events_of_a_chat_name_its_thread_and_come_in_order_of_time() {
    let mut world = World::new().await;
    world.define(vec![world.webhook("crm")]).await;
    let mut expected = Vec::new();
    let mut process = None;
    // The first contact is a backlog, and the others come while the process follows the logs.
    for nth in 0..5 {
        let chat = call(&(3 * nth + 1).to_string());
        let in_chat = |meta: &mut Meta| meta.correlation_id = Some(chat.contact_id.clone());
        world.threads.write_with([message(3 * nth + 1, MessageKind::Customer)], in_chat).await;
        // The provider had the message before the webhook was defined.
        world.contacts.write_with([chat.arrived()], |meta| meta.occurred_at = START - Millis(60_000)).await;
        world.advance(1);
        for number in [2, 3] {
            world.threads.write_with([message(3 * nth + number, MessageKind::Agent)], in_chat).await;
        }
        world.contacts.write([chat.ended(ContactEndCause::Completed)]).await;
        world.advance(1);
        expected.extend([
            "contact.created",
            "message.received",
            "message.sent",
            "message.sent",
            "contact.ended",
        ]);
        process.get_or_insert_with(|| world.start());
    }
    let got = world.receiver.got("/crm", expected.len()).await;
    assert_eq!(types(&got), expected);
    assert!(
        got.iter()
            .all(|it| it.json()["data"]["threadId"] == "thr_1" && it.json()["data"]["contactId"].is_string())
    );
}

#[tokio::test]
async fn an_endpoint_that_asks_for_a_pause_gets_no_request_until_it_is_over() {
    let mut world = World::new().await;
    world.receiver.statuses.lock().insert("/crm", 429);
    world.define(vec![world.webhook("crm")]).await;
    world.contacts.write([call("first").arrived()]).await;
    let process = world.start();
    let throttled = process.deliveries("crm", |all| all.iter().any(|it| it.attempts.len() == 1)).await;
    assert_eq!(throttled[0].due_at_ms, START.0 + 600_000);
    world.receiver.statuses.lock().clear();
    world.advance(599);
    world.contacts.write([call("second").arrived()]).await;
    world.stored_with("crm", "ctc_second").await;
    world.advance(1);
    let all =
        process.deliveries("crm", |all| all.len() == 2 && all.iter().all(|it| it.state == "delivered")).await;
    assert!(all.iter().all(|it| it.attempts.last().unwrap().began_at_ms == START.0 + 600_000), "{all:?}");
}

#[tokio::test]
async fn an_outage_of_an_hour_and_a_takeover_lose_nothing_and_delay_no_other_endpoint() {
    let mut world = World::new().await;
    world.receiver.statuses.lock().insert("/down", 503);
    world.define(vec![world.webhook("down"), world.webhook("up")]).await;
    let (owner, it) = (world.start(), call("one"));
    world.contacts.write([it.arrived(), it.requested()]).await;
    world.receiver.got("/up", 2).await;
    world.stored_with("down", "answered 503").await;
    assert_eq!(owner.in_state("failing").await.pending_count, 2);
    owner.kill().await;

    world.contacts.write([it.ended(ContactEndCause::Abandoned)]).await;
    world.advance(3_600);
    world.receiver.statuses.lock().clear();
    let standby = world.start();
    let log =
        standby.deliveries("down", |all| all.iter().filter(|it| it.state == "delivered").count() == 3).await;
    let got = world.receiver.got("/down", 4).await;
    assert_eq!(types(&got), ["contact.created", "contact.created", "contact.queued", "contact.ended"]);
    assert_eq!(got[0].header("webhook-id"), got[1].header("webhook-id"));
    assert_eq!(log[2].attempts.iter().map(|it| it.status_number).collect::<Vec<_>>(), [503, 200]);
}

#[tokio::test]
async fn a_missing_secret_blocks_without_using_attempts_and_a_rotation_signs_twice() {
    let mut world = World::new().await;
    world.define(vec![world.webhook("crm")]).await;
    world.set_secret("crm", "hunter2");
    world.contacts.write([call("one").arrived()]).await;
    let process = world.start();
    let problem = process.in_state("blocked").await.problem;
    assert_eq!(
        problem,
        "whk_crm.secret: line 1 is no secret: expected `whsec_` and the base64 of 24 to 64 bytes"
    );
    let both = format!("{NEXT_SECRET}\n{SECRET}\n");
    world.set_secret("crm", &both);
    let log = process.deliveries("crm", |all| all.iter().any(|it| it.state == "delivered")).await;
    assert_eq!((log[0].attempts.len(), process.in_state("active").await.secret_count), (1, 2));
    let got = world.receiver.got("/crm", 1).await.remove(0);
    assert!(signed_by(&got, &both) && got.header("webhook-signature").split(' ').count() == 2);
}

#[tokio::test]
async fn gone_disables_an_endpoint_until_it_is_enabled() {
    let mut world = World::new().await;
    world.receiver.statuses.lock().insert("/crm", 410);
    world.define(vec![world.webhook("crm")]).await;
    world.contacts.write([call("one").arrived()]).await;
    let process = world.start();
    process.in_state("disabled").await;
    world.receiver.statuses.lock().clear();
    let (company_id, webhook_id) = (COMPANY.to_owned(), "whk_crm".to_owned());
    let test = api::TestWebhookRequest { company_id: company_id.clone(), webhook_id: webhook_id.clone() };
    process.api.test_webhook(Request::new(test)).await.unwrap();
    assert_eq!(types(&world.receiver.got("/crm", 2).await), ["contact.created", "webhook.test"]);
    let enable = api::EnableWebhookRequest { company_id: company_id.clone(), webhook_id: webhook_id.clone() };
    process.api.enable_webhook(Request::new(enable)).await.unwrap();
    process.deliveries("crm", |all| all.iter().all(|it| it.state == "delivered")).await;

    let event_id = world.receiver.got("/crm", 3).await[0].header("webhook-id").to_owned();
    let again = api::RetryWebhookDeliveryRequest { company_id, webhook_id, event_id: event_id.clone() };
    let unknown = api::RetryWebhookDeliveryRequest { event_id: "evt_none".to_owned(), ..again.clone() };
    assert_eq!(
        process.api.retry_webhook_delivery(Request::new(unknown)).await.unwrap_err().code(),
        Code::NotFound
    );
    process.api.retry_webhook_delivery(Request::new(again)).await.unwrap();
    assert_eq!(world.receiver.got("/crm", 4).await[3].header("webhook-id"), event_id);
}

#[tokio::test]
async fn personal_values_are_added_at_delivery_and_never_stored() {
    let mut world = World::new().await;
    world.receiver.statuses.lock().insert("/crm", 500);
    world.define(vec![Webhook { personal_data: true, ..world.webhook("crm") }]).await;
    let record = ContactRecord { caller: "+4930123456".to_owned(), ..ContactRecord::default() };
    world.known.contacts.lock().insert("ctc_one".to_owned(), record);
    *world.known.text.lock() = Some("my marker text".to_owned());
    world.contacts.write([call("one").arrived()]).await;
    world.threads.write([message(1, MessageKind::Customer), message(2, MessageKind::Note)]).await;
    let process = world.start();
    process.deliveries("crm", |all| all.iter().filter(|it| it.attempts.len() == 1).count() == 2).await;
    let before: String = world.receiver.got("/crm", 2).await.into_iter().map(|it| it.body).collect();
    assert!(before.contains("+4930123456") && before.contains("my marker text"), "{before}");
    let stored = world.stored_with("crm", "message.received").await;
    assert!(!stored.contains("4930123456") && !stored.contains("marker"));

    // The customer is erased before the retries.
    world.known.contacts.lock().insert("ctc_one".to_owned(), ContactRecord::default());
    *world.known.text.lock() = None;
    world.advance(6);
    let after: String = world.receiver.got("/crm", 4).await.into_iter().skip(2).map(|it| it.body).collect();
    assert!(after.contains("msg_1") && !after.contains("4930123456") && !after.contains("marker"), "{after}");
}

#[tokio::test]
async fn a_completed_script_is_delivered_with_its_answers_where_personal_data_is_allowed() {
    use trunkline_reporting_api::v1::{ScriptAnswer, ScriptAnswers};

    let mut world = World::new().await;
    world.define(vec![Webhook { personal_data: true, ..world.webhook("crm") }, world.webhook("plain")]).await;
    let answered = |company: &str, page: &str| trunkline_model::facts::AgentFact::ScriptAnswered {
        agent_id: "agt_anna".parse().unwrap(),
        offer_id: "ofr_one".parse().unwrap(),
        contact_id: "ctc_one".parse().unwrap(),
        company_id: company.parse().unwrap(),
        script_id: "scr_order".parse().unwrap(),
        answers: "sealed".to_owned(),
        page: page.to_owned(),
        completed: page.is_empty(),
    };
    let record = |saved_at_ms, value: &str| {
        let answers = vec![ScriptAnswer { field: "seats".to_owned(), value: value.to_owned() }];
        let saved =
            ScriptAnswers { script_id: "scr_order".to_owned(), saved_at_ms, answers, ..Default::default() };
        ContactRecord { script_answers: vec![saved], ..ContactRecord::default() }
    };
    // Reporting has only the page before.
    world.known.contacts.lock().insert("ctc_one".to_owned(), record(START.0 - 1, "1"));
    world.agents.write([answered("cmp_other", ""), answered(COMPANY, "seats"), answered(COMPANY, "")]).await;
    let process = world.start();
    let plain = world.receiver.got("/plain", 1).await[0].json();
    let ids = serde_json::json!({"companyId": COMPANY, "contactId": "ctc_one", "scriptId": "scr_order", "agentId": "agt_anna"});
    assert_eq!((plain["type"].as_str(), &plain["data"]), (Some("script.completed"), &ids));
    assert_eq!(process.deliveries("crm", |all| !all.is_empty()).await.len(), 1);
    world.known.contacts.lock().insert("ctc_one".to_owned(), record(START.0, "2"));
    assert_eq!(world.receiver.got("/crm", 1).await[0].json()["data"]["answers.seats"], "2");
}

#[tokio::test]
async fn a_private_address_is_refused_and_a_redirect_is_not_followed() {
    let (receiver, secrets) = (Receiver::start().await, Secrets::parse(SECRET).unwrap());
    receiver.statuses.lock().insert("/crm", 307);
    let url = format!("{}/crm", receiver.url);
    for (allowed, reason, request_count) in [
        ("10.0.0.0/8", "127.0.0.1 is no public address, and channels.allowed_networks does not name it", 0),
        ("127.0.0.1", "the endpoint answered 307, and redirects are not followed", 1),
    ] {
        let sender = Sender::new(vec![trunkline_runtime::network::Network::parse(allowed).unwrap()]).unwrap();
        let Outcome::Failed(failure) = sender.post(&url, &secrets, "evt_1", START, "{}").await else {
            panic!("{allowed}")
        };
        assert_eq!((failure.reason.as_str(), receiver.received.lock().len()), (reason, request_count));
    }
}
