//! Telegram, WhatsApp, SMS and outside programs, from the provider to the desk and back.

use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, SystemTime};

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use hmac::{Hmac, KeyInit as _, Mac as _};
use parking_lot::Mutex;
use serde_json::{Value, json};
use sha1::Sha1;
use sha2::Sha256;

use super::peers::{PASSWORD, SmsCentre};
use super::provider::{Provider, call_webhook};
use super::{Centre, lines};
use crate::support::cluster::{list, text, verify};
use crate::support::{hold, until};

pub(super) fn inbox(id: &str, transport: &str) -> String {
    format!("{{ id: {id}, name: Messages, queue: que_chat, {transport} }}")
}

pub(super) fn now_s() -> u64 {
    SystemTime::now().duration_since(SystemTime::UNIX_EPOCH).unwrap().as_secs()
}

/// Posts as a provider does: again after 503, which the gateway answers until channels has the inbox.
pub(super) fn post(gateway: SocketAddr, path: &str, header: (&str, &str), body: &str) -> (u16, String) {
    until("the webhook", || {
        let answer = call_webhook(gateway, path, header, body);
        hold(answer.0 != 503, &answer).map(|()| answer.clone())
    })
}

fn update(update_id: u64, chat_id: i64, mut message: Value) -> Value {
    message["message_id"] = update_id.into();
    message["date"] = now_s().into();
    message["chat"] = json!({"id": chat_id});
    message["from"] = json!({"id": chat_id, "first_name": "Ann"});
    json!({"update_id": update_id, "message": message})
}

/// A Bot API server that keeps updates until a poll acknowledges them, and throttles the first reply.
pub(super) fn telegram(updates: &Arc<Mutex<Vec<Value>>>) -> Provider {
    let (updates, throttled) = (Arc::clone(updates), AtomicBool::new(false));
    Provider::start(move |request, _| {
        let result = match (request.path.rsplit('/').next().unwrap(), request.json()) {
            ("getUpdates", asked) => {
                updates.lock().retain(|it| it["update_id"].as_u64() >= asked["offset"].as_u64());
                // A real server holds a poll that has no updates.
                std::thread::sleep(Duration::from_millis(100));
                json!(*updates.lock())
            }
            ("getFile", asked) if asked["file_id"] == "huge" => {
                return (
                    400,
                    json!({"ok": false, "description": "Bad Request: file is too big"}).to_string(),
                );
            }
            ("getFile", _) => json!({"file_path": "stored"}),
            ("stored", _) => return (200, "GIF89a\u{1}".to_owned()),
            ("sendMessage", asked) if asked["text"] == "lost" => return (0, String::new()),
            ("sendDocument", _) if !throttled.swap(true, Ordering::SeqCst) => {
                return (429, json!({"ok": false, "parameters": {"retry_after": 1}}).to_string());
            }
            _ => json!(true),
        };
        (200, json!({"ok": true, "result": result}).to_string())
    })
}

#[test]
fn telegram_messages_arrive_once_by_poll_or_webhook_and_no_reply_leaves_twice() {
    let chat_id = 7_000_000_001;
    let updates = Arc::new(Mutex::new(vec![
        update(1, chat_id, json!({"text": "<b>hello</b>"})),
        update(2, chat_id, json!({"document": {"file_id": "huge", "file_name": "film.mp4"}})),
        update(3, chat_id, json!({"poll": {"id": "1"}})),
    ]));
    let api = telegram(&updates);
    let inboxes = [
        inbox("inb_polled", &format!("telegram: {{ api_url: \"{}\" }}", api.url)),
        inbox(
            "inb_hooked",
            &format!("telegram: {{ api_url: \"{}\", webhook_url: \"https://cc.example/hook\" }}", api.url),
        ),
    ];
    let centre =
        Centre::start(&inboxes, &[("inb_polled.token", "1:hunter2"), ("inb_hooked.token", "2:hunter2")]);
    let gateway = centre.cluster.http();
    centre.go_to_work();
    let polled = centre.thread_with("unsupported");
    until("the acknowledgement", || hold(updates.lock().is_empty(), "updates are left"));

    centre
        .reply(&polled, json!({"text": "*plain*", "files": [{"fileName": "a.txt", "content": "aGk="}]}))
        .unwrap();
    centre.reply(&polled, json!({"text": "lost"})).unwrap();
    let expected = [
        "customer: <b>hello</b>",
        "customer: [file too large]",
        "customer: [unsupported message]",
        "agent: *plain* +a.txt sent",
        "agent: lost unconfirmed no_answer",
    ];
    centre.comes_to(&polled, &expected);
    let texts: Vec<Value> = api.requests("sendMessage").iter().map(|it| it.json()).collect();
    assert_eq!(texts, ["*plain*", "lost"].map(|it| json!({"chat_id": chat_id.to_string(), "text": it})));
    assert_eq!(api.requests("sendDocument").len(), 2);

    // An album is ten webhooks at once, and Telegram repeats one of them.
    let secret = api.request("setWebhook", 0).json()["secret_token"].as_str().unwrap().to_owned();
    let hook = |secret: &str, number: u64| {
        let photo = update(
            number,
            5,
            json!({"caption": "photo", "photo": [{"file_id": "small"}, {"file_id": "large"}]}),
        );
        post(
            gateway,
            "/inboxes/inb_hooked/webhook",
            ("X-Telegram-Bot-Api-Secret-Token", secret),
            &photo.to_string(),
        )
        .0
    };
    assert_eq!(hook("00", 99), 403);
    std::thread::scope(|scope| {
        for number in (10..20).chain([10]) {
            let (hook, secret) = (&hook, &secret);
            scope.spawn(move || assert_eq!(hook(secret, number), 200));
        }
    });
    assert_eq!(lines(&centre.thread_with("photo")), ["customer: photo +file.gif"; 10]);
    assert_eq!(centre.threads().unwrap().len(), 2);
    until("one contact a thread", || {
        hold(centre.streams_with("contacts", "ContactArrived")?.len() == 2, "another count")
    });
    assert_eq!(post(gateway, "/inboxes/inb_polled/webhook", ("X-None", ""), "{}").0, 404);
    assert!(!centre.cluster.logged().contains("hunter2"));
    verify(&centre.cluster.data);
}

#[test]
fn a_whatsapp_customer_stays_one_person_statuses_end_in_read_and_the_window_counts_from_sending() {
    let api = Provider::start(|request, url| match request.path.as_str() {
        // The message is accepted, and the answer is lost.
        "/17/messages" if request.json()["type"] == "text" => (0, String::new()),
        "/media-1" => (200, json!({"url": format!("{url}/content")}).to_string()),
        "/content" if request.head.contains("authorization: bearer token") => (200, "%PDF-1.4".to_owned()),
        _ => (200, "{}".to_owned()),
    });
    let templates = "templates: [{ name: again, language: en, text: \"Hello {{1}}\" }]";
    let inboxes = [inbox(
        "inb_wa",
        &format!("whatsapp: {{ phone_number_id: \"17\", api_url: \"{}\", {templates} }}", api.url),
    )];
    let centre = Centre::start(
        &inboxes,
        &[("inb_wa.token", "token"), ("inb_wa.app_secret", "app"), ("inb_wa.verify_token", "word")],
    );
    let gateway = centre.cluster.http();
    centre.go_to_work();
    let verification = |token: &str| {
        post(
            gateway,
            &format!("/inboxes/inb_wa/webhook?hub.mode=subscribe&hub.verify_token={token}&hub.challenge=42"),
            ("X-None", ""),
            "",
        )
    };
    assert_eq!((verification("word"), verification("guess").0), ((200, "42".to_owned()), 403));
    let hook = |secret: &str, key: &str, events: Vec<Value>| {
        let entry =
            |event| json!({"changes": [{"value": {"metadata": {"phone_number_id": "17"}, key: [event]}}]});
        let body = json!({"entry": events.into_iter().map(entry).collect::<Vec<_>>()}).to_string();
        let mac = Hmac::<Sha256>::new_from_slice(secret.as_bytes()).unwrap().chain_update(&body);
        let signature = format!("sha256={}", hex::encode(&mac.finalize().into_bytes()[..]));
        post(gateway, "/inboxes/inb_wa/webhook", ("X-Hub-Signature-256", &signature), &body).0
    };
    let message = |id: &str, user_id: &str, number: Option<&str>, age_s: u64| json!({"id": id, "from": number, "from_user_id": user_id, "timestamp": (now_s() - age_s).to_string(), "type": "text", "text": {"body": id}});

    assert_eq!(hook("other", "messages", vec![message("forged", "BR.9", None, 0)]), 403);
    // The number loses its ninth digit and is then hidden. The entries of one delivery are out of order.
    let mut document = message("third", "BR.1", None, 10);
    document["type"] = "document".into();
    document["document"] = json!({"id": "media-1", "filename": "bill.pdf", "caption": "third"});
    let (first, second) = (
        message("first", "BR.1", Some("5511987654321"), 30),
        message("second", "BR.1", Some("551187654321"), 20),
    );
    assert_eq!(hook("app", "messages", vec![second, document, first.clone(), first]), 200);
    let thread = centre.thread_with("first");
    let mut expected = vec!["customer: first", "customer: second", "customer: third +bill.pdf"];
    assert_eq!(lines(&thread), expected);
    assert_eq!(list(&thread["messages"][0]["content"], "aliases"), [json!("+5511987654321")]);

    centre.reply(&thread, json!({"text": "Olá"})).unwrap();
    expected.push("agent: Olá unconfirmed no_answer");
    centre.comes_to(&thread, &expected);
    let sent = api.request("/messages", 0).json();
    assert_eq!(sent["recipient"], "BR.1");
    let status = |status| json!({"id": "wamid.1", "status": status, "biz_opaque_callback_data": sent["biz_opaque_callback_data"]});
    assert_eq!(hook("app", "statuses", ["delivered", "read", "sent", "failed"].map(status).into()), 200);
    expected[3] = "agent: Olá read";
    centre.comes_to(&thread, &expected);

    // Meta delivers a message 25 hours late.
    assert_eq!(hook("app", "messages", vec![message("belated", "BR.2", None, 25 * 3_600)]), 200);
    let late = centre.thread_with("belated");
    assert!(centre.reply(&late, json!({"text": "Too late"})).unwrap_err().contains("WINDOW_CLOSED"));
    centre
        .reply(&late, json!({"template": {"template": "again", "language": "en", "parameters": ["Bo"]}}))
        .unwrap();
    let template = &api.request("/messages", 1).json()["template"];
    assert_eq!(
        (&template["name"], &template["components"][0]["parameters"][0]["text"]),
        (&json!("again"), &json!("Bo"))
    );
    assert_eq!(centre.threads().unwrap().len(), 2);
}

#[test]
#[ignore = "needs TRUNKLINE_INBOX_PEERS"]
fn the_parts_of_an_sms_outlive_the_process_a_receipt_finds_its_reply_and_stop_blocks_replies() {
    let mut smsc = SmsCentre::start();
    let link = format!(
        "sms: {{ url: \"{}\", account: aurora, sender: \"7070\", decimal_receipt_ids: true }}",
        smsc.url
    );
    let centre = Centre::start(&[inbox("inb_sms", &link)], &[("inb_sms.password", "wrong")]);
    centre.readiness_says("inb_sms cannot receive: the SMS centre refused the bind", true);
    centre.write_secret("inb_sms.password", PASSWORD);
    smsc.next("bound");
    smsc.deliver("4915100000001", "мой заказ?", Some([9, 2, 2]));
    let centre = centre.restart(|| {});
    smsc.next("bound");
    smsc.deliver("4915100000001", "Где ", Some([9, 2, 1]));
    let thread = centre.thread_with("Где мой заказ?");
    assert_eq!(thread["thread"]["customer"]["address"], "+4915100000001");

    // The second part is throttled once. The first is not sent again.
    centre.go_to_work();
    smsc.answer(&[Some(0), Some(0x58)]);
    let long = "я".repeat(71);
    centre.reply(&thread, json!({"text": long})).unwrap();
    let delivered = format!("agent: {long} delivered");
    centre.comes_to(&thread, &["customer: Где мой заказ?", &delivered]);
    assert_eq!([(); 3].map(|()| smsc.next("submit")["header"][4].as_u64().unwrap()), [1, 2, 2]);

    smsc.deliver("4915100000001", "Stop", None);
    assert!(centre.reply(&thread, json!({"text": "Goodbye"})).unwrap_err().contains("OPTED_OUT"));
    smsc.deliver("4915100000001", "START", None);
    centre.reply(&thread, json!({"text": "Welcome back"})).unwrap();
    assert_eq!(smsc.next("submit")["text"], "Welcome back");
}

#[test]
fn signed_sms_webhooks_are_taken_and_replies_and_bot_messages_are_posted_until_they_are_accepted() {
    let failed_once = AtomicBool::new(false);
    let api = Provider::start(move |request, _| match request.path.as_str() {
        "/replies" if !failed_once.swap(true, Ordering::SeqCst) => (500, String::new()),
        _ => (201, "{}".to_owned()),
    });
    let public = "https://cc.example/inboxes/inb_sms/webhook";
    let inboxes = [
        inbox(
            "inb_sms",
            &format!(
                "sms: {{ url: \"{}\", account: AC1, sender: \"+4930123456\", webhook_url: \"{public}\" }}",
                api.url
            ),
        ),
        inbox(
            "inb_app",
            &format!(
                "api: {{ url: \"{0}/replies\" }}, bot: {{ name: Ada, url: \"{0}/bot\", silence: 10m }}",
                api.url
            ),
        ),
    ];
    let key = format!("whsec_{}", STANDARD.encode([7; 32]));
    let centre = Centre::start(
        &inboxes,
        &[("inb_sms.password", "token"), ("inb_app.webhook_secret", &key), ("inb_app.bot_secret", &key)],
    );
    let gateway = centre.cluster.http();
    centre.go_to_work();
    // The fields are in alphabetical order, as the signature needs them, and are posted in the opposite one.
    let hook = |token: &str, url: &str, fields: &[(&str, &str)]| {
        let signed: String = fields.iter().flat_map(|(name, value)| [*name, *value]).collect();
        let mac =
            Hmac::<Sha1>::new_from_slice(token.as_bytes()).unwrap().chain_update(format!("{url}{signed}"));
        let body = form_urlencoded::Serializer::new(String::new()).extend_pairs(fields.iter().rev()).finish();
        let signature = STANDARD.encode(&mac.finalize().into_bytes()[..]);
        post(gateway, url.trim_start_matches("https://cc.example"), ("X-Twilio-Signature", &signature), &body)
            .0
    };
    let sms = [
        ("Body", "5 € & more"),
        ("From", "+4915100000001"),
        ("MessageSid", "SM1"),
        ("SmsStatus", "received"),
    ];
    assert_eq!(["guess", "token", "token"].map(|token| hook(token, public, &sms)), [403, 200, 200]);
    let thread = centre.thread_with("5 €");
    centre.reply(&thread, json!({"text": "Noted"})).unwrap();
    let sent = api.request("/2010-04-01/Accounts/AC1/Messages.json", 0);
    assert_eq!(["From", "To", "Body"].map(|it| sent.form(it)), ["+4930123456", "+4915100000001", "Noted"]);
    let status = [("ErrorCode", "30003"), ("MessageSid", "SM2"), ("MessageStatus", "undelivered")];
    assert_eq!(hook("token", &sent.form("StatusCallback"), &status), 200);
    centre.comes_to(&thread, &["customer: 5 € & more", "agent: Noted failed sms_30003"]);

    let message = json!({"externalId": "1", "address": "user-17", "text": "Hi bot"});
    centre.cluster.post("/v1/companies/cmp_alpha/inboxes/inb_app/messages", &message).unwrap();
    let event = api.request("/bot", 0).json();
    assert_eq!((text(&event, "type"), text(&event["data"], "text")), ("message.received", "Hi bot"));
    let path = format!("/v1/companies/cmp_alpha/threads/{}:reply", text(&event["data"], "thread_id"));
    centre.cluster.post(&path, &json!({"externalId": "a", "text": "Hi human"})).unwrap();
    centre.comes_to(&centre.thread_with("Hi bot"), &["customer: Hi bot", "bot: Hi human sent"]);
    let attempts = api.requests("/replies");
    let id =
        |index: usize| attempts[index].head.lines().find(|it| it.starts_with("webhook-id: msg_")).unwrap();
    assert_eq!((attempts.len(), id(0)), (2, id(1)));
    assert_eq!(attempts[1].json()["data"]["address"], "user-17");
    assert_eq!(api.requests("/bot").len(), 1);
}
