//! What cannot be fetched or assigned is parked, and only a customer's own message opens a contact.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use hmac::{Hmac, KeyInit as _, Mac as _};
use serde_json::{Value, json};
use sha2::Sha256;

use super::mail::connected;
use super::messengers::{inbox, now_s, post};
use super::provider::{Provider, call_webhook};
use super::stand_ins::{ImapServer, Smsc};
use super::{Centre, lines};
use crate::support::cluster::{list, text, verify};
use crate::support::{hold, until};

const PAYLOAD: u16 = 0x0424;
const WEBHOOK: &str = "/inboxes/inb_wa/webhook";
const META_SECRETS: [(&str, &str); 4] = [
    ("inb_wa.token", "t"),
    ("inb_wa.app_secret", "app"),
    ("inb_beta.token", "t"),
    ("inb_beta.app_secret", "app"),
];

impl Centre {
    /// Adds `cmp_beta` with the inbox `inb_beta` to the first document.
    fn define_beta(&self, cell: u32, transport: &str) {
        let company = format!(
            "  - {{ id: cmp_beta, name: Beta, cell: {cell}, service_level_threshold: 20s, \
             queues: [{{ id: que_beta, name: Chat, channel: chat, offer_timeout: 60s }}], \
             inboxes: [{{ id: inb_beta, name: Beta, queue: que_beta, {transport} }}] }}\nagents:"
        );
        let (document, file) = (self.dir.path().join("operator.yaml"), self.dir.path().join("beta.yaml"));
        std::fs::write(&file, std::fs::read_to_string(document).unwrap().replace("agents:", &company))
            .unwrap();
        self.cluster.apply(&file);
    }

    /// Waits until a company's threads have these messages and no others, in any order.
    #[track_caller]
    fn has_messages(&self, company: &str, expected: &[&str]) {
        until("the company's messages", || {
            let ids = self.streams_with("threads", "ThreadOpened")?;
            let threads =
                ids.iter().flat_map(|id| self.cluster.get(&format!("/v1/companies/{company}/threads/{id}")));
            let mut found: Vec<String> = threads.flat_map(|it| lines(&it)).collect();
            found.sort();
            hold(found == expected, &found)
        });
    }
}

#[test]
fn two_clients_share_one_bind_and_an_sms_to_an_unknown_number_waits_for_its_inbox() {
    let smsc = Smsc::start();
    let account =
        |more: &str| format!("sms: {{ url: \"smpp://127.0.0.1:{}\", account: bpo, {more} }}", smsc.port);
    let alpha = inbox("inb_sms", &account("sender: \"+4930111111\", default_alphabet: ascii"));
    let centre = Centre::start(&[alpha], &[("inb_sms.password", "outdated"), ("inb_beta.password", "right")]);
    centre.define_beta(0, &account("sender: Beta, numbers: [\"+4930222222\"]"));
    centre.go_to_work();
    smsc.deliver("030111111", 0, &[(PAYLOAD, b"ann_b@example.com")]);
    let thread = centre.thread_with("ann_b@example.com");
    centre.reply(&thread, json!({"text": "$5 @ us"})).unwrap();
    centre.comes_to(&thread, &["customer: ann_b@example.com", "agent: $5 @ us sent"]);
    assert!(smsc.state.lock().submitted[0].ends_with(b"$5 @ us"));

    smsc.deliver("4930222222", 0, &[(PAYLOAD, b"For Beta")]);
    smsc.deliver("7070", 0x40, &[(PAYLOAD, b"\x05\x00\x03\x09\x02\x02 number")]);
    smsc.deliver("7070", 0x40, &[(PAYLOAD, b"\x05\x00\x03\x09\x02\x01A new")]);
    centre.has_messages("cmp_beta", &["customer: For Beta"]);
    smsc.deliver("4930111111", 4, &[(PAYLOAD, b"id:0000000161 stat:UNDELIV"), (0x001e, b"A1\0")]);
    let alphas = ["agent: $5 @ us failed undeliverable", "customer: ann_b@example.com"];
    centre.has_messages("cmp_alpha", &alphas);
    assert_eq!(smsc.state.lock().binds.len(), 1);

    centre.write_secret("inb_sms.password", "right");
    let centre = centre.restart(|| {});
    centre.readiness_says("2 parked; no single inbox of the SMPP account has the number 7070", true);
    centre.define_beta(0, &account("sender: Beta, numbers: [\"+4930222222\", \"7070\"]"));
    centre.has_messages("cmp_beta", &["customer: A new number", "customer: For Beta"]);
    centre.has_messages("cmp_alpha", &alphas);
    centre.readiness_says("parked", false);

    // Either inbox may have parked it. Alpha's outlasts Beta's, and does not get it.
    smsc.deliver("4930333333", 0, &[(PAYLOAD, b"Stray")]);
    centre.cluster.apply(&centre.dir.path().join("operator.yaml"));
    centre.readiness_says("inb_sms cannot take in every message: 1 parked", true);
    centre.has_messages("cmp_alpha", &alphas);
    verify(&centre.cluster.data);
}

#[test]
fn a_mail_that_the_server_does_not_hand_out_holds_up_no_other_and_arrives_later() {
    let imap = ImapServer::start();
    let mailbox = format!(
        "{{ id: inb_help, name: Mail, queue: que_mail, email: {{ address: help@aurora.example, \
         imap: \"imap://127.0.0.1:{}\", smtp: \"smtp://127.0.0.1:9\" }} }}",
        imap.port
    );
    let centre = Centre::start(&[mailbox], &[("inb_help.password", "secret")]);
    connected(&centre, 1);
    imap.state.lock().mails.extend([
        (1, ("refused", Some("NO [UNAVAILABLE] try later"))),
        (2, ("empty", Some("OK done"))),
        (3, ("deleted", Some("BYE"))),
        (4, ("plain", None)),
    ]);
    centre.has_messages("cmp_alpha", &["customer: plain"]);
    let centre = centre.restart(|| {
        let mails = &mut imap.state.lock().mails;
        mails.remove(&3);
        mails.values_mut().for_each(|it| it.1 = None);
    });
    centre.has_messages("cmp_alpha", &["customer: empty", "customer: plain", "customer: refused"]);
    until("nothing to be parked", || {
        hold(centre.cluster.logged().contains("works again inbox_id=inb_help job=Intake"), "no such line")
    });
}

/// A request of Meta with one message to a number, and its signature.
fn from_meta(number_id: &str, id: &str, kind: &str, content: Value) -> (String, String) {
    let message =
        json!({"id": id, "from": "4915100000001", "timestamp": now_s(), "type": kind, kind: content});
    let value = json!({"metadata": {"phone_number_id": number_id}, "messages": [message]});
    signed(json!({"entry": [{"changes": [{"value": value}]}]}).to_string())
}

fn signed(body: String) -> (String, String) {
    let mac = Hmac::<Sha256>::new_from_slice(b"app").unwrap().chain_update(&body);
    (body, format!("sha256={}", hex::encode(&mac.finalize().into_bytes()[..])))
}

fn take(centre: &Centre, (body, signature): &(String, String)) {
    assert_eq!(post(centre.cluster.http(), WEBHOOK, ("X-Hub-Signature-256", signature), body).0, 200);
}

#[test]
fn a_whatsapp_message_stays_with_meta_until_its_number_has_an_inbox_in_any_cell() {
    let api = Provider::start(|_, _| (200, "{}".to_owned()));
    let number = |id: &str| format!("whatsapp: {{ phone_number_id: \"{id}\", api_url: \"{}\" }}", api.url);
    let centre = Centre::start(&[inbox("inb_wa", &number("17"))], &META_SECRETS);
    take(&centre, &from_meta("17", "m1", "system", json!({"body": "The number has changed"})));
    take(&centre, &from_meta("17", "m2", "reaction", json!({"emoji": "👍"})));
    let foreign = from_meta("18", "m3", "text", json!({"body": "For Beta"}));
    until("the alarm", || {
        let refused =
            call_webhook(centre.cluster.http(), WEBHOOK, ("X-Hub-Signature-256", &foreign.1), &foreign.0);
        assert_eq!(refused.0, 503);
        let (_, remarks) = centre.cluster.readiness()?;
        hold(
            remarks.to_string().contains("1 parked; no inbox of this app has the phone_number_id 18"),
            remarks,
        )
    });

    centre.cluster.raise_cells_to(2);
    centre.define_beta(1, &number("18"));
    // A request for an unknown number is refused, and its other messages arrive all the same.
    let entries = [&foreign, &from_meta("19", "m4", "text", json!({"body": "Stray"}))]
        .map(|it| serde_json::from_str::<Value>(&it.0).unwrap()["entry"][0].take());
    let mixed = signed(json!({"entry": entries}).to_string());
    until("the message in the other cell", || {
        assert_eq!(
            call_webhook(centre.cluster.http(), WEBHOOK, ("X-Hub-Signature-256", &mixed.1), &mixed.0).0,
            503
        );
        hold(centre.streams_with("contacts", "ContactArrived")?.len() == 1, "no contact")
    });
    take(&centre, &foreign);
    centre.has_messages("cmp_beta", &["customer: For Beta"]);
    centre.has_messages("cmp_alpha", &["automatic: The number has changed", "automatic: 👍"]);
    centre.readiness_says("phone_number_id 18", false);
    assert_eq!(centre.streams_with("contacts", "ContactArrived").unwrap().len(), 1);
}

#[test]
fn a_file_follows_its_message_when_the_token_works_again_and_replies_are_what_meta_takes() {
    let renewed = Arc::new(AtomicBool::new(false));
    let works = Arc::clone(&renewed);
    let api = Provider::start(move |request, url| match request.path.as_str() {
        "/media-1" if !works.load(Ordering::SeqCst) => (401, json!({"error": {"code": 190}}).to_string()),
        "/media-1" => (200, json!({"url": format!("{url}/content")}).to_string()),
        "/content" => (200, "%PDF-1.4".to_owned()),
        _ => (200, "{}".to_owned()),
    });
    let number = format!(
        "whatsapp: {{ phone_number_id: \"17\", api_url: \"{}\", templates: [{{ name: sent, language: en, \
         header: \"Order {{{{order}}}}\", text: \"Hello {{{{first_name}}}}\", buttons: [Stop, \"https://shop.example/{{{{1}}}}\"] }}] }}",
        api.url
    );
    let centre = Centre::start(&[inbox("inb_wa", &number)], &META_SECRETS);
    take(&centre, &from_meta("17", "m1", "document", json!({"id": "media-1", "filename": "bill.pdf"})));
    let centre = centre.restart(|| renewed.store(true, Ordering::SeqCst));
    let thread = centre
        .comes_to(&centre.thread_with("unavailable"), &["customer: [file unavailable]", "bulk: +bill.pdf"]);
    let template = &thread["thread"]["capabilities"]["templates"][0];
    assert_eq!(template["parameterNames"], json!(["order", "first_name", ""]));

    centre.go_to_work();
    let gif = json!({"text": "See", "files": [{"fileName": "a.gif", "content": "R0lGODlhAQ=="}]});
    assert!(centre.reply(&thread, gif).unwrap_err().contains("FILE_TYPE_REFUSED"));
    let filled = json!({"template": "sent", "language": "en", "parameters": ["7", "Ann", "t/7"]});
    centre.reply(&thread, json!({"template": filled})).unwrap();
    assert_eq!(
        api.request("/messages", 0).json()["template"]["components"],
        json!([
            {"type": "header", "parameters": [{"type": "text", "parameter_name": "order", "text": "7"}]},
            {"type": "body", "parameters": [{"type": "text", "parameter_name": "first_name", "text": "Ann"}]},
            {"type": "button", "sub_type": "url", "index": "1", "parameters": [{"type": "text", "text": "t/7"}]},
        ])
    );

    let ids = ["thread_id", "contact_id"].map(|key| text(&centre.take(&thread)["thread"], key).to_owned());
    let events = until("the events", || {
        let events = list(&centre.cluster.get("/v1/companies/cmp_alpha/events")?, "events").to_vec();
        hold(events.iter().any(|it| it["type"] == "message.sent"), &events).map(|()| events.clone())
    });
    assert!(
        events.iter().all(|it| ["thread_id", "contact_id"].map(|key| text(&it["data"], key)) == ids),
        "{events:?}"
    );
    assert!(events.is_sorted_by_key(|it| text(it, "timestamp")), "{events:?}");
}
