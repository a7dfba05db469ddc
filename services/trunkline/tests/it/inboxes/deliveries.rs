//! Replies and notices at an SMS provider that refuses the account, or fails a message after it has accepted it.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use hmac::{Hmac, KeyInit as _, Mac as _};
use serde_json::{Value, json};
use sha1::Sha1;

use super::Centre;
use super::notices::{COMPANY, SENT, explains, load_registry, post, start};
use super::provider::{Provider, Request, call_webhook};
use super::results::{complete, waiting};
use crate::support::cluster::{list, text, verify};
use crate::support::{hold, until};

const TOM: &str = "+4915123456701";

/// Posts as the provider does. The fields are in alphabetical order.
fn hook(centre: &Centre, url: &str, fields: &[(&str, &str)]) {
    let signed: String = fields.iter().flat_map(|(name, value)| [*name, *value]).collect();
    let mac = Hmac::<Sha1>::new_from_slice(b"token").unwrap().chain_update(format!("{url}{signed}"));
    let signature = STANDARD.encode(&mac.finalize().into_bytes()[..]);
    let body = form_urlencoded::Serializer::new(String::new()).extend_pairs(fields).finish();
    let path = url.trim_start_matches("https://cc.example");
    until("the inbox", || {
        let answer = call_webhook(centre.cluster.http(), path, ("X-Twilio-Signature", &signature), &body);
        hold(answer.0 == 200, answer)
    });
}

fn report(centre: &Centre, sent: &Request, status: &str, code: &str) {
    let fields = [("ErrorCode", code), ("MessageSid", "SM2"), ("MessageStatus", status)];
    hook(centre, &sent.form("StatusCallback"), &fields);
}

/// Tom asks, and the agent replies and completes the contact.
fn answer(centre: &Centre) -> Value {
    let sms = [("Body", "Where?"), ("From", TOM), ("MessageSid", "SM1"), ("SmsStatus", "received")];
    hook(centre, "https://cc.example/inboxes/inb_sms/webhook", &sms);
    centre.go_to_work();
    let thread = waiting(centre, "Where?");
    centre.reply(&thread, json!({"text": "Here"})).unwrap();
    complete(centre, &thread, "UNSPECIFIED").unwrap();
    thread
}

#[track_caller]
fn first_responses_come_to(centre: &Centre, expected: usize) {
    until("the report", || {
        let listed = centre.cluster.get(&format!("{COMPANY}/contacts"))?;
        let responses = list(&listed, "contacts").iter().flat_map(|it| list(it, "responses"));
        hold(responses.filter(|it| it["kind"] == "first_response").count() == expected, &listed)
    });
}

#[track_caller]
fn billing_updates_come_to(centre: &Centre, expected: usize) {
    until("billing", || {
        let updates = centre.streams_with("billing", "DeliveryUpdated")?;
        hold(updates.len() == expected, updates)
    });
}

#[test]
fn a_reply_that_fails_after_the_end_returns_with_an_event_and_counts_once_it_is_sent_again() {
    let provider = Provider::start(|_, _| (201, "{}".to_owned()));
    let centre = start(&provider);
    let thread = answer(&centre);
    centre.comes_to(&thread, &["customer: Where?", "agent: Here sent"]);
    first_responses_come_to(&centre, 1);

    report(&centre, &provider.request(SENT, 0), "undelivered", "30003");
    let returned = waiting(&centre, "Where?");
    let [first_id, second_id] = [&thread, &returned].map(|it| text(&it["thread"], "contact_id"));
    assert_ne!(first_id, second_id);
    let event = until("the event", || {
        let feed = centre.cluster.get(&format!("{COMPANY}/events"))?;
        list(&feed, "events")
            .iter()
            .find(|it| it["type"] == "message.failed")
            .cloned()
            .ok_or(feed.to_string())
    });
    assert_eq!([&event["data"]["contactId"], &event["data"]["reason"]], [first_id, "sms_30003"], "{event}");
    first_responses_come_to(&centre, 0);

    centre.take(&returned);
    let resend = format!("/v1/agents/agt_1/contacts/{second_id}:resend");
    centre.cluster.post(&resend, &json!({"number": "2"})).unwrap();
    centre.comes_to(&thread, &["customer: Where?", "agent: Here sent"]);
    // The provider repeats the failure of the first round.
    report(&centre, &provider.request(SENT, 0), "undelivered", "30003");
    centre.comes_to(&thread, &["customer: Where?", "agent: Here sent"]);
    complete(&centre, &returned, "UNSPECIFIED").unwrap();
    first_responses_come_to(&centre, 1);
    until("billing to follow", || {
        let counts = [("contacts", "ContactReplyUpdated"), ("billing", "DeliveryUpdated")]
            .map(|(log, name)| centre.streams_with(log, name).map(|it| it.len()));
        hold(counts[0] == counts[1], counts)
    });
    verify(&centre.cluster.data);
}

#[test]
fn a_suspended_account_keeps_its_reply_and_raises_the_alarm_whichever_way_the_provider_says_so() {
    let suspended = Arc::new(AtomicBool::new(true));
    let refuses = Arc::clone(&suspended);
    let provider = Provider::start(move |_, _| match refuses.load(Ordering::SeqCst) {
        true => (400, json!({"code": 30_002}).to_string()),
        false => (201, "{}".to_owned()),
    });
    let centre = start(&provider);
    let thread = answer(&centre);
    centre.readiness_says("inb_sms cannot send: the provider answered with error 30002", true);
    centre.comes_to(&thread, &["customer: Where?", "agent: Here queued sms_30002"]);
    suspended.store(false, Ordering::SeqCst);
    centre.comes_to(&thread, &["customer: Where?", "agent: Here sent"]);
    centre.readiness_says("inb_sms cannot", false);

    let sent_count = provider.requests(SENT).len();
    report(&centre, &provider.request(SENT, sent_count - 1), "failed", "30002");
    centre.readiness_says("inb_sms cannot deliver: the provider reports sms_30002", true);
    // The success of any message ends the alarm, and the reply's pause with it.
    let delivered = [("MessageSid", "SM3"), ("MessageStatus", "delivered")];
    hook(&centre, "https://cc.example/inboxes/inb_sms/webhook", &delivered);
    centre.readiness_says("inb_sms cannot", false);
    report(&centre, &provider.request(SENT, sent_count), "delivered", "");
    centre.comes_to(&thread, &["customer: Where?", "agent: Here delivered"]);
    assert_eq!(centre.streams_with("contacts", "ContactArrived").unwrap().len(), 1);
}

#[test]
fn a_notice_that_is_refused_at_once_or_later_reaches_no_lead() {
    let (refused, bounced) = ("+4915123456702", "+4915123456703");
    let provider = Provider::start(move |request, _| match request.form("To") == refused {
        true => (400, json!({"code": 21_614}).to_string()),
        false => (201, "{}".to_owned()),
    });
    let centre = start(&provider);
    let lead = |phone: &str| json!({"values": {"name": "Tom", "phone": phone, "car": "Zastava"}});
    load_registry(&centre, "0151 23456799");
    post(&centre, "campaigns/cpg_ready/leads", json!({"leads": ([TOM, refused, bounced].map(lead))}));
    post(&centre, "campaigns/cpg_ready/switch", json!({"running": true}));
    explains(&centre, refused, "the lead is closed: undelivered");
    explains(&centre, refused, "failed invalid_address");
    explains(&centre, TOM, "the lead is closed: delivered");
    explains(&centre, bounced, "the lead is closed: delivered");

    let centre = centre.restart(|| {});
    let sent = provider.requests(SENT).into_iter().find(|it| it.form("To") == bounced).unwrap();
    report(&centre, &sent, "undelivered", "30005");
    explains(&centre, bounced, "the lead is closed: undelivered");
    let funnel = centre.cluster.get(&format!("{COMPANY}/campaigns/cpg_ready/funnel")).unwrap();
    let reached = &list(&funnel, "steps")[3];
    assert_eq!((text(reached, "count"), text(&reached["losses"][0], "count")), ("1", "2"), "{funnel}");
    billing_updates_come_to(&centre, 1);
    assert_eq!(provider.requests(SENT).len(), 3);
    verify(&centre.cluster.data);
}
