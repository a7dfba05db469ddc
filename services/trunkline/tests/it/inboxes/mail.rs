//! E-mail from Dovecot to the desk, and back to Mailpit.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::time::Duration;

use serde_json::{Value, json};
use trunkline_connectors::mail::{Mail, MailKind};

use super::peers::{Dovecot, Mailpit, PASSWORD};
use super::provider::Provider;
use super::{Centre, lines};
use crate::support::cluster::{list, text, told, trunkline, verify};
use crate::support::{hold, until, within};

const HELP: &str = "help@aurora.example";
const SALES: &str = "sales@aurora.example";

fn inbox(id: &str, address: &str, imap: &str, smtp: &str, more: &str) -> String {
    format!(
        "{{ id: {id}, name: Mail, queue: que_mail, receipt: Thank you., \
         email: {{ address: {address}, imap: \"{imap}\", smtp: \"{smtp}\", {more} }} }}"
    )
}

fn mail(from: &str, headers: &str, text: &str) -> String {
    format!("From: {from}\nTo: {HELP}\nSubject: Order\n{headers}\n{text}\n").replace('\n', "\r\n")
}

/// Waits until this many inboxes have noted the end of their folders: only later mail is theirs.
pub(super) fn connected(centre: &Centre, count: usize) {
    // After failures the reader may wait for a minute, twice.
    let advanced = within(Duration::from_secs(150), || {
        hold(centre.streams_with("threads", "InboxAdvanced")?.len() >= count, centre.cluster.readiness())
    });
    advanced.unwrap();
}

pub(super) fn sent(mailpit: &Mailpit, count: usize) -> Vec<Mail> {
    until("mail at Mailpit", || {
        let all: Vec<Mail> = mailpit.messages().iter().map(|it| Mail::parse(it, "")).collect();
        hold(all.len() == count, all.len()).map(|()| all)
    })
}

fn contact_count(centre: &Centre) -> usize {
    centre.streams_with("contacts", "ContactArrived").unwrap().len()
}

#[test]
#[ignore = "needs TRUNKLINE_INBOX_PEERS"]
fn a_mail_is_answered_in_its_thread_and_robots_get_one_receipt_and_no_contact() {
    let (dovecot, mailpit) = (Dovecot::start(None), Mailpit::start(None));
    let deliver = |mails: &[String]| dovecot.append(HELP, "INBOX", mails);
    deliver(&[mail("old@example.com", "", "from before the inbox")]);
    let more = "plus_addressing: true, signature: Aurora";
    let centre = Centre::start(
        &[inbox("inb_help", HELP, &dovecot.url(), &mailpit.url(), more)],
        &[("inb_help.password", PASSWORD)],
    );
    connected(&centre, 1);
    centre.go_to_work();

    deliver(&[mail("Ann <ann@example.com>", "Message-ID: <1@example.com>\n", "Where is my lamp?")]);
    let ann = centre.thread_with("my lamp");
    centre.comes_to(&ann, &["customer: Where is my lamp?", "receipt: Thank you. sent"]);
    let receipt = sent(&mailpit, 1).remove(0);
    assert_eq!(
        (receipt.kind, &receipt.references[..]),
        (MailKind::AutoReply, &["1@example.com".to_owned()][..])
    );

    // A reply that the server defers outlives the process, and leaves once.
    mailpit.defer(true);
    centre
        .reply(&ann, json!({"text": "On its way.", "cc": ["boss@example.com"], "files": [{"fileName": "label.txt", "content": "aGk="}]}))
        .unwrap();
    let centre = centre.restart(|| mailpit.defer(false));
    let reply = sent(&mailpit, 2).remove(1);
    assert_eq!(
        (reply.kind, reply.subject.as_str(), reply.text.as_str()),
        (MailKind::Person, "Re: Order", "On its way.\n\n-- \nAurora")
    );
    assert_eq!((reply.to[0].address.as_str(), &reply.files[0].content[..]), ("ann@example.com", &b"hi"[..]));
    let (reply_id, plus_address) = (reply.message_id.unwrap(), reply.reply_to.unwrap().address);

    deliver(&[
        // A colleague answered from Outlook in between, so only `References` names a known message.
        mail(
            "ann@example.com",
            "In-Reply-To: <x@outlook.example>\nReferences: <1@example.com> <x@outlook.example>\n",
            "by references",
        ),
        mail("ann@example.com", &format!("Cc: {plus_address}\n"), "by plus address"),
        mail(
            "ann@example.com",
            &format!("Auto-Submitted: auto-replied\nIn-Reply-To: <{reply_id}>\n"),
            "I am away",
        ),
        // Only the copy bounces: the reply does not fail by it.
        mail(
            "MAILER-DAEMON@example.com",
            "X-Failed-Recipients: boss@example.com\n",
            &format!("550 5.1.1 no boss\n\nMessage-ID: <{reply_id}>"),
        ),
        mail("MAILER-DAEMON@example.com", "", &format!("550 5.2.2 mailbox full\n\nMessage-ID: <{reply_id}>")),
    ]);
    let expected = [
        "customer: Where is my lamp?",
        "receipt: Thank you. sent",
        "agent: On its way. +label.txt failed bounced_5.2.2",
        "customer: by references",
        "customer: by plus address",
        "automatic: I am away",
        "automatic: 550 5.1.1 no boss",
        "automatic: 550 5.2.2 mailbox full",
    ];
    centre.comes_to(&ann, &expected);

    // Robots without a thread, a robot that shows no sign, and a stranger with Ann's subject who answers the same unseen mail.
    deliver(&[
        mail(
            "MAILER-DAEMON@example.com",
            "X-Failed-Recipients: gone@example.com\n",
            "550 5.1.1 no such user",
        ),
        mail("away@example.com", "Auto-Submitted: auto-replied\n", "Back on Monday"),
        mail("no-reply@example.com", "", "This box is not read"),
        mail("robot@example.com", "", "Ticket 1 was opened"),
        mail("robot@example.com", "", "Ticket 2 was opened"),
        mail("<nobody>", "", "No address"),
        mail("stranger@example.com", "References: <x@outlook.example>\n", "What did Ann order?"),
    ]);
    centre.comes_to(
        &centre.thread_with("did Ann order"),
        &["customer: What did Ann order?", "receipt: Thank you. sent"],
    );
    let threads = centre.threads().unwrap();
    assert_eq!(list(&threads[1]["messages"][0]["content"], "aliases"), [json!("gone@example.com")]);
    let kinds = |thread: &Value| {
        lines(thread).iter().map(|it| it.split(':').next().unwrap().to_owned()).collect::<Vec<_>>().join(" ")
    };
    let kinds: Vec<String> = threads[1..].iter().map(kinds).collect();
    assert_eq!(
        kinds,
        ["automatic", "automatic", "bulk", "customer receipt", "customer", "customer", "customer receipt"]
    );
    let mut recipients: Vec<String> =
        sent(&mailpit, 4)[2..].iter().map(|it| it.to[0].address.clone()).collect();
    recipients.sort();
    assert_eq!(recipients, ["robot@example.com", "stranger@example.com"]);
    // Billing counts the messages of these facts: Ann's three, the agent's, the robot's two, and one each of the last two.
    until("the contacts and their billed messages", || {
        let counts = (contact_count(&centre), centre.streams_with("contacts", "ContactMessageAdded")?.len());
        hold(counts == (6, 8), counts)
    });
    assert!(!centre.cluster.logged().contains("example.com"));
    verify(&centre.cluster.data);
}

#[test]
#[ignore = "needs TRUNKLINE_INBOX_PEERS"]
fn broken_mail_stops_nothing_and_each_mail_is_taken_once_whatever_happens_to_the_mailbox() {
    let (dovecot, mailpit) = (Dovecot::start(None), Mailpit::start(None));
    dovecot.run(HELP, &[b"CREATE Support"]);
    let inboxes = [
        inbox(
            "inb_help",
            HELP,
            &format!("{}/Support", dovecot.url()),
            &mailpit.url(),
            "form_senders: [form@aurora.example]",
        ),
        inbox("inb_sales", SALES, &dovecot.url(), &mailpit.url(), ""),
    ]
    .map(|it| it.replace("receipt: Thank you., ", ""));
    let centre =
        Centre::start(&inboxes, &[("inb_help.password", PASSWORD), ("inb_sales.password", PASSWORD)]);
    connected(&centre, 2);

    let nested: String =
        (0..50).map(|it| format!("Content-Type: multipart/mixed; boundary=b{it}x\n\n--b{it}x\n")).collect();
    let to_both = mail("both@example.com", "Message-ID: <both@example.com>\n", "to two inboxes");
    let without_id = mail("noid@example.com", "", "no Message-ID");
    let mails = [
        mail("deep@example.com", &nested, "at the bottom"),
        mail("odd@example.com", "Content-Transfer-Encoding: x-unknown\n", "odd encoding"),
        mail("Bo <bo@example.com", "", "open bracket"),
        "no headers at all\r\n".to_owned(),
        without_id.clone(),
        without_id,
        mail(
            "form@aurora.example",
            "Reply-To: cleo@example.com\nAuto-Submitted: auto-generated\n",
            "first form",
        ),
        mail("form@aurora.example", "Reply-To: dan@example.com\n", "second form"),
        mail("erased@example.com", "", "forget me"),
        to_both.clone(),
    ];
    dovecot.append(HELP, "Support", &mails);
    centre.thread_with("to two inboxes");
    dovecot.append(SALES, "INBOX", &[to_both]);
    let summary = |centre: &Centre| -> Result<Vec<String>, String> {
        let line = |it: &Value| {
            let address = text(&it["thread"]["customer"], "address");
            format!(
                "{} {}",
                if address.ends_with("@invalid") { "unknown" } else { address },
                lines(it).join(" | ")
            )
        };
        Ok(centre.threads()?.iter().map(line).collect())
    };
    let mut expected = vec![
        "deep@example.com customer: [This e-mail could not be read: too complex. The original is attached.] +message.eml",
        "odd@example.com customer: odd encoding",
        "bo@example.com customer: open bracket",
        "unknown customer: [This e-mail could not be read: malformed. The original is attached.] +message.eml",
        "noid@example.com customer: no Message-ID",
        "cleo@example.com customer: first form",
        "dan@example.com customer: second form",
        "erased@example.com customer: forget me",
        "both@example.com customer: to two inboxes",
        "both@example.com customer: to two inboxes",
    ];
    until("a thread for each mail", || {
        hold(summary(&centre)? == expected && contact_count(&centre) == expected.len(), summary(&centre))
    });

    let open = centre.thread_with("forget me");
    let close = format!("/v1/companies/cmp_alpha/contacts/{}:close", text(&open["thread"], "contact_id"));
    centre.cluster.post(&close, &json!({})).unwrap();
    until("the erasure", || {
        let erased = trunkline(&[
            "erase",
            "cmp_alpha",
            "erased@example.com",
            "--yes",
            "--data",
            &centre.cluster.data(),
        ]);
        hold(erased.status.success(), told(&erased))
    });
    expected.remove(7);
    until("the erased thread to go", || hold(summary(&centre)? == expected, summary(&centre)));
    // The folder gets new UIDs under a new UIDVALIDITY, and one more mail.
    let centre = centre.restart(|| {
        dovecot.run(HELP, &[b"RENAME Support Old", b"CREATE Support", b"SELECT Old", b"COPY 2:* Support"]);
        dovecot.append(HELP, "Support", &[mail("late@example.com", "", "after the rebuild")]);
    });
    expected.push("late@example.com customer: after the rebuild");
    centre.thread_with("after the rebuild");
    assert_eq!(summary(&centre).unwrap(), expected);

    // Another client deletes an earlier mail after each new one, which shifts the sequence numbers.
    let six: Vec<String> = (1..=6).map(|it| format!("c{it}@example.com customer: number {it}")).collect();
    for number in 1..=6 {
        dovecot.append(
            HELP,
            "Support",
            &[mail(&format!("c{number}@example.com"), "", &format!("number {number}"))],
        );
        dovecot.run(HELP, &[b"SELECT Support", b"STORE 1 +FLAGS (\\Deleted)", b"EXPUNGE"]);
    }
    expected.extend(six.iter().map(String::as_str));
    centre.thread_with("number 6");
    assert_eq!(summary(&centre).unwrap(), expected);
}

#[test]
#[ignore = "needs TRUNKLINE_INBOX_PEERS"]
fn a_dead_token_shows_in_readiness_and_on_the_floor_until_one_login_succeeds() {
    let dovecot = Dovecot::start(None);
    let (revoked, issued) = (Arc::new(AtomicBool::new(true)), AtomicUsize::new(0));
    let refusing = Arc::clone(&revoked);
    // It replaces the refresh token each time, and its first access token is one that the mail server refuses.
    let oauth = Provider::start(move |request, _| {
        let count = issued.load(Ordering::SeqCst);
        if refusing.load(Ordering::SeqCst) || request.form("refresh_token") != format!("refresh-{count}") {
            return (400, json!({"error": "invalid_grant"}).to_string());
        }
        issued.store(count + 1, Ordering::SeqCst);
        let token = if count == 0 { "stale" } else { PASSWORD };
        (200, json!({"access_token": token, "expires_in": 3600, "refresh_token": format!("refresh-{}", count + 1)}).to_string())
    });
    let more = format!("oauth: {{ token_url: \"{}/token\", client_id: trunkline }}", oauth.url);
    let inboxes = [inbox("inb_help", HELP, &dovecot.url(), "smtp://mail.invalid", &more)
        .replace("receipt: Thank you., ", "")];
    let centre = Centre::start(
        &inboxes,
        &[("inb_help.client_secret", "app"), ("inb_help.refresh_token", "refresh-0")],
    );
    let floor_alerts = |centre: &Centre, count: usize| {
        until("the floor's alerts", || {
            let answer = centre.cluster.get("/v1/floor/alerts")?;
            let failing =
                list(&answer, "alerts").iter().filter(|it| it["kind"] == "ALERT_KIND_INBOX_FAILING");
            hold(failing.filter(|it| it["subjects"][0]["queueId"] == "que_mail").count() == count, &answer)
        });
    };
    centre.readiness_says("inb_help cannot receive: the OAuth server answered 400 invalid_grant", true);
    floor_alerts(&centre, 1);

    revoked.store(false, Ordering::SeqCst);
    connected(&centre, 1);
    centre.readiness_says("inb_help", false);
    floor_alerts(&centre, 0);

    // The file still has the first refresh token; the next process goes on with the latest.
    let centre =
        centre.restart(|| dovecot.append(HELP, "INBOX", &[mail("ann@example.com", "", "signed in")]));
    centre.thread_with("signed in");
    assert_eq!(oauth.requests("/token").last().unwrap().form("client_secret"), "app");
}
