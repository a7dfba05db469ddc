//! When a customer's clock starts, and contacts that an agent completes without a reply.

use jiff::{SignedDuration, Timestamp};
use serde_json::{Value, json};

use super::peers::{Dovecot, Mailpit, PASSWORD};
use super::{Centre, lines};
use crate::support::cluster::{list, text, verify};
use crate::support::{hold, until};

const HELP: &str = "help@aurora.example";
const HOUR_MS: i64 = 3_600_000;

/// The thread with these words, once it has its contact.
pub(super) fn waiting(centre: &Centre, words: &str) -> Value {
    until("the contact", || {
        let thread = centre.thread_with(words);
        hold(thread["thread"]["state"] == "THREAD_STATE_WAITING", &thread["thread"]).map(|()| thread.clone())
    })
}

/// The agent takes a thread's contact and completes it.
pub(super) fn complete(centre: &Centre, thread: &Value, result: &str) -> Result<Value, String> {
    let path = format!("/v1/contacts/{}:complete", text(&centre.take(thread)["thread"], "contact_id"));
    centre
        .cluster
        .post(&path, &json!({ "agentId": "agt_1", "result": format!("COMPLETION_RESULT_{result}") }))
}

/// The record of a thread's contact, once it has ended.
fn ended(centre: &Centre, thread: &Value) -> Value {
    until("the contact to end", || {
        let listed = centre.cluster.get("/v1/companies/cmp_alpha/contacts")?;
        let own = |it: &&Value| {
            text(it, "contact_id") == text(&thread["thread"], "contact_id") && it["cause"] == "completed"
        };
        list(&listed, "contacts").iter().find(own).cloned().ok_or_else(|| listed.to_string())
    })
}

fn first_response_ms(contact: &Value) -> i64 {
    let first = list(contact, "responses").iter().find(|it| it["kind"] == "first_response").unwrap();
    text(first, "duration_ms").parse().unwrap()
}

#[test]
fn a_message_waits_from_its_providers_time_and_each_result_has_its_figure() {
    let centre = Centre::start(&["{ id: inb_app, name: App, queue: que_chat, api: {} }".to_owned()], &[]);
    centre.go_to_work();
    let write = |words: &str, age_ms: i64| {
        let sent_at_ms = (Timestamp::now().as_millisecond() - age_ms).to_string();
        let body = json!({ "externalId": words, "address": words, "text": words, "sentAtMs": sent_at_ms });
        until("the inbox", || centre.cluster.post("/v1/companies/cmp_alpha/inboxes/inb_app/messages", &body));
        waiting(&centre, words)
    };
    let refund = write("refund", 5 * HOUR_MS);
    centre.reply(&refund, json!({ "text": "Here it is" })).unwrap();
    complete(&centre, &refund, "UNSPECIFIED").unwrap();
    let answered = ended(&centre, &refund);
    assert_eq!((first_response_ms(&answered) / HOUR_MS, text(&answered, "completion_result")), (5, ""));

    for (words, result, figure) in [
        ("lottery", "SPAM", "spam"),
        ("greetings", "NO_ANSWER_NEEDED", "no_answer_needed"),
        ("question", "UNSPECIFIED", "closed_unanswered"),
    ] {
        let thread = write(words, 0);
        assert!(complete(&centre, &thread, "OTHER").unwrap_err().contains("400"));
        complete(&centre, &thread, result).unwrap();
        let contact = ended(&centre, &thread);
        assert_eq!(text(&contact, "completion_result"), figure.trim_start_matches("closed_"));
        let listed =
            centre.cluster.get(&format!("/v1/companies/cmp_alpha/contacts?figure={figure}")).unwrap();
        let ids: Vec<&str> = list(&listed, "contacts").iter().map(|it| text(it, "contact_id")).collect();
        assert_eq!(ids, [text(&contact, "contact_id")]);
    }
    until("billing to exempt two contacts", || {
        let exempted = centre.streams_with("billing", "ContactExempted")?;
        hold(exempted.len() == 2, exempted)
    });
    verify(&centre.cluster.data);
}

#[test]
#[ignore = "needs TRUNKLINE_INBOX_PEERS"]
fn a_mail_waits_from_its_internal_date_unless_it_was_moved_in_and_flagged_mail_needs_no_answer() {
    let (dovecot, mailpit) = (Dovecot::start(None), Mailpit::start(None));
    let inbox = format!(
        "{{ id: inb_help, name: Mail, queue: que_mail, receipt: Thank you., \
         email: {{ address: {HELP}, imap: \"{}\", smtp: \"{}\" }} }}",
        dovecot.url(),
        mailpit.url()
    );
    let centre = Centre::start(&[inbox], &[("inb_help.password", PASSWORD)]);
    super::mail::connected(&centre, 1);
    centre.go_to_work();
    let deliver = |words: &str, header: &str, age_hours: i64| {
        let received_at = Timestamp::now() - SignedDuration::from_hours(age_hours);
        let date = received_at.strftime("%d-%b-%Y %H:%M:%S +0000");
        let raw = format!("From: {words}@example.com\r\n{header}\r\nSubject: Order\r\n\r\n{words}\r\n");
        dovecot.run(HELP, &[format!("APPEND INBOX \"{date}\" {{{}+}}\r\n{raw}", raw.len()).as_bytes()]);
        waiting(&centre, words)
    };
    for (words, age_hours, waited_hours) in [("refund", 5, 5), ("archived", 72, 0)] {
        let thread = deliver(words, "Date: Mon, 1 Jan 2001 00:00:00 +0000", age_hours);
        centre.reply(&thread, json!({ "text": "Here it is" })).unwrap();
        complete(&centre, &thread, "UNSPECIFIED").unwrap();
        assert_eq!(first_response_ms(&ended(&centre, &thread)) / HOUR_MS, waited_hours, "{words}");
    }
    let flagged = deliver("lottery", "X-Spam-Flag: YES", 0);
    assert_eq!(lines(&flagged), ["bulk: lottery"]);
    complete(&centre, &flagged, "UNSPECIFIED").unwrap();
    assert_eq!(text(&ended(&centre, &flagged), "completion_result"), "no_answer_needed");
    verify(&centre.cluster.data);
}
