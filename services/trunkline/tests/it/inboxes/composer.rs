//! The e-mails that agents write, from the desk to Mailpit and back from Dovecot.

use serde_json::{Value, json};
use trunkline_connectors::mail::{Mail, MailAddress, MailKind};

use super::mail::{connected, sent};
use super::peers::{Dovecot, Mailpit, PASSWORD};
use super::provider::call_webhook;
use super::results::{complete, waiting};
use super::threads::VISITOR;
use super::{Centre, lines};
use crate::support::cluster::{list, text, told, trunkline, verify};
use crate::support::{hold, until};

pub(super) const HELP: &str = "help@aurora.example";

pub(super) struct MailDesk {
    pub centre: Centre,
    dovecot: Dovecot,
    mailpit: Mailpit,
}

impl MailDesk {
    pub fn start(more: &str) -> Self {
        let (dovecot, mailpit) = (Dovecot::start(None), Mailpit::start(None));
        let mailbox = format!(
            "{{ id: inb_help, name: Mail, queue: que_mail, {more} email: {{ address: {HELP}, imap: \"{}\", smtp: \"{}\", \
             signature: \"{{agent_name}} at Aurora\" }} }}",
            dovecot.url(),
            mailpit.url()
        );
        let site =
            "{ id: inb_site, name: Site, queue: que_chat, web_chat: { offline_inbox: inb_help } }".to_owned();
        let centre = Centre::start(&[mailbox, site], &[("inb_help.password", PASSWORD)]);
        connected(&centre, 1);
        centre.go_to_work();
        Self { centre, dovecot, mailpit }
    }

    pub fn deliver(&self, raw: &str) {
        self.dovecot.append(HELP, "INBOX", &[raw.replace('\n', "\r\n")]);
    }

    pub fn answer(&self, from: &str, answered: &Mail, text: &str) {
        let id = answered.message_id.as_ref().unwrap();
        self.deliver(&format!(
            "From: {from}\nTo: {HELP}\nSubject: Re: Lamp\nIn-Reply-To: <{id}>\n\n{text}\n"
        ));
    }

    pub fn draft(&self, thread: &Value) -> Value {
        let contact_id = text(&self.centre.take(thread)["thread"], "contact_id").to_owned();
        self.centre.cluster.get(&format!("/v1/agents/agt_1/contacts/{contact_id}/mailDraft")).unwrap()
    }

    /// Sends a reply, and returns it as Mailpit has it.
    pub fn send(&self, thread: &Value, reply: Value) -> Mail {
        let count = self.mailpit.messages().len();
        self.centre.reply(thread, reply).unwrap();
        sent(&self.mailpit, count + 1).remove(count)
    }
}

pub(super) fn addresses(all: &[MailAddress]) -> Vec<&str> {
    all.iter().map(|it| it.address.as_str()).collect()
}

#[test]
#[ignore = "needs TRUNKLINE_INBOX_PEERS"]
fn a_question_goes_to_a_supplier_whose_answer_reaches_no_customer_unasked() {
    let desk = MailDesk::start("");
    let centre = &desk.centre;
    desk.deliver(&format!(
        "From: Ann <ann@example.com>\nTo: {HELP}, bob@example.com\nCc: cy@example.com\nSubject: Lamp\nMessage-ID: <1@example.com>\n\
         Content-Type: multipart/mixed; boundary=b\n\n--b\n\nIt is broken.\n--b\nContent-Disposition: attachment; filename=photo.txt\n\n\
         pieces\n--b--\n"
    ));
    let thread = waiting(centre, "It is broken.");
    let refused = |mail: Value| centre.reply(&thread, json!({"text": "x", "mail": mail})).unwrap_err();
    for (mail, words) in [
        (json!({"forward": true}), "NO_RECIPIENT"),
        (json!({"to": ["help+x@aurora.example"]}), "NO_RECIPIENT"),
        (json!({"bcc": ["a@example.com", "b@example.com\r\nBcc: c"]}), "address 2 of bcc"),
        (json!({"forwardedFileIndex": [1]}), "NOT_FOUND"),
        (json!({"html": "<img src=x>"}), "EMPTY_MESSAGE"),
    ] {
        assert!(refused(mail.clone()).contains(words), "{mail}: {}", refused(mail.clone()));
    }
    let forward = json!({"forward": true, "to": ["parts@example.com"], "forwardedFileIndex": [0], "signatureOmitted": true});
    let forward = desk.send(&thread, json!({"mail": forward}));
    assert_eq!((addresses(&forward.to), forward.subject.as_str()), (vec!["parts@example.com"], "Fwd: Lamp"));
    assert!(
        forward.text.contains("From: Ann <ann@example.com>") && forward.text.ends_with("It is broken."),
        "{}",
        forward.text
    );
    assert_eq!((&forward.files[0].content[..], forward.references.len()), (&b"pieces"[..], 0));
    complete(centre, &thread, "UNSPECIFIED").unwrap();

    desk.answer("joe@example.com", &forward, "Our cost is 3 euros.");
    let answered = waiting(centre, "Our cost");
    assert_eq!(lines(&answered)[1..], ["forward: sent", "bulk: Our cost is 3 euros."]);
    let draft = desk.draft(&thread);
    assert_eq!(
        [&draft["answeredNumber"], &draft["to"], &draft["cc"], &draft["replySubject"]],
        [
            &json!("1"),
            &json!(["ann@example.com"]),
            &json!(["bob@example.com", "cy@example.com"]),
            &json!("Re: Lamp")
        ]
    );
    let mail = json!({"to": draft["to"], "bcc": ["log@example.com"], "quoted": true, "html": "A <b>new</b> one<script>x</script>"});
    let reply = desk.send(&thread, json!({"cc": draft["cc"], "mail": mail}));
    assert_eq!(addresses(&reply.cc), ["bob@example.com", "cy@example.com"]);
    assert!(reply.text.starts_with("A new one\n\n-- \nOne at Aurora\n\nOn "), "{}", reply.text);
    assert!(reply.text.ends_with("Ann <ann@example.com> wrote:\n> It is broken."), "{}", reply.text);
    assert!(
        reply.html_source.starts_with("A <b>new</b> one<br>") && !reply.html_source.contains("cost"),
        "{}",
        reply.html_source
    );
    assert_eq!(reply.references, ["1@example.com"]);
    // Mailpit adds this header for the recipients of the envelope that no header names.
    assert!(String::from_utf8_lossy(&desk.mailpit.messages()[1]).contains("Bcc: log@example.com"));
    assert_eq!(centre.streams_with("contacts", "ContactMessageAdded").unwrap().len(), 2);

    let id = reply.message_id.as_ref().unwrap();
    desk.deliver(&format!("From: MAILER-DAEMON@example.com\nX-Failed-Recipients: ann@example.com, cy@example.com\n\n550 5.1.1 gone\n\nMessage-ID: <{id}>\n"));
    desk.deliver(&format!(
        "From: bob@example.com\nTo: {HELP}\nCc: ann@example.com, cy@example.com\nIn-Reply-To: <{id}>\n\nAnn has left.\n"
    ));
    centre.thread_with("Ann has left.");
    let draft = desk.draft(&thread);
    assert_eq!(
        [&draft["to"], &draft["cc"], &draft["bounced"]],
        [&json!(["bob@example.com"]), &json!([]), &json!(["ann@example.com", "cy@example.com"])]
    );
    let second = desk.send(&thread, json!({"text": "For you, then."}));
    assert_eq!((addresses(&second.to), second.subject.as_str()), (vec!["bob@example.com"], "Re: Lamp"));

    complete(centre, &thread, "UNSPECIFIED").unwrap();
    let thread_id = text(&thread["thread"], "thread_id");
    let for_staff =
        || centre.cluster.get(&format!("/v1/agents/agt_1/threads/{thread_id}")).map(|it| it.to_string());
    let file = centre.dir.path().join("ann.json");
    let (path, data) = (file.to_str().unwrap(), centre.cluster.data());
    let export = until("the export", || {
        let exported =
            told(&trunkline(&["erase", "cmp_alpha", "ann@example.com", "--export", path, "--data", &data]));
        std::fs::read_to_string(&file).map_err(|_| format!("{exported:?}"))
    });
    let shown = [for_staff().unwrap(), centre.thread(thread_id).unwrap().to_string(), export];
    assert_eq!(
        shown.map(|it| [it.contains("A new one"), it.contains("log@example.com")]),
        [[true, true], [true, false], [true, false]]
    );
    for address in ["log@example.com", "parts@example.com"] {
        until("the erasure", || {
            let erased =
                told(&trunkline(&["erase", "cmp_alpha", address, "--yes", "--data", &centre.cluster.data()]));
            let left = for_staff()?;
            hold(!left.contains(address) && left.contains("It is broken."), erased)
        });
    }
    verify(&centre.cluster.data);
}

#[test]
#[ignore = "needs TRUNKLINE_INBOX_PEERS"]
fn an_agent_writes_first_and_only_a_customer_that_has_answered_is_asked_for_a_rating() {
    let desk = MailDesk::start("survey: { question: Satisfied?, url: \"https://cc.example\", delay: 0s },");
    let (centre, cluster) = (&desk.centre, &desk.centre.cluster);
    let mailboxes = cluster.get("/v1/agents/agt_1/mailboxes").unwrap();
    assert_eq!(
        list(&mailboxes, "mailboxes").iter().map(|it| text(it, "address")).collect::<Vec<_>>(),
        [HELP]
    );
    let request = json!({"inboxId": "inb_help", "commandId": "new", "address": "Ann@example.com", "name": "Ann", "subject": "Lamp"});
    let [started, again] = [(); 2].map(|()| cluster.post("/v1/agents/agt_1/threads", &request).unwrap());
    assert_eq!(started["contactId"], again["contactId"]);
    let thread = centre.thread(text(&started, "thread_id")).unwrap();
    let first = desk.send(&thread, json!({"text": "It is ready.", "mail": {"quoted": true}}));
    assert_eq!(
        (addresses(&first.to), first.subject.as_str(), first.text.as_str(), first.kind),
        (vec!["ann@example.com"], "Lamp", "It is ready.\n\n-- \nOne at Aurora", MailKind::Person)
    );
    complete(centre, &thread, "UNSPECIFIED").unwrap();
    assert_eq!(centre.streams_with("contacts", "RatingRequested"), Ok(Vec::new()));

    desk.answer("ann@example.com", &first, "When?");
    assert_eq!(waiting(centre, "When?")["thread"]["threadId"], started["threadId"]);
    desk.send(&thread, json!({"text": "Today.", "cc": ["boss@example.com"]}));
    complete(centre, &thread, "UNSPECIFIED").unwrap();
    let survey = sent(&desk.mailpit, 3).remove(2);
    assert_eq!(
        (addresses(&survey.to), survey.cc.len(), survey.kind),
        (vec!["ann@example.com"], 0, MailKind::AutoReply)
    );
    let link = survey.text.lines().find(|it| it.starts_with("https://cc.example/rate/")).unwrap();
    assert!(survey.html_source.contains(&format!("<a href=\"{link}\">")), "{}", survey.html_source);

    desk.answer("ann@example.com", &survey, &format!("Very much\n> {link}"));
    let quoted = waiting(centre, "Very much");
    let secret = link.rsplit('.').next().unwrap();
    assert!(!quoted.to_string().contains(secret), "{quoted}");
    assert_eq!(list(&quoted, "messages").last().unwrap()["content"]["originalStored"], false);
    let id = survey.message_id.as_ref().unwrap();
    let (start, end) = secret.split_at(9);
    desk.deliver(&format!(
        "From: MAILER-DAEMON@example.com\n\n550 5.2.2 full\n\nMessage-ID: <{id}>\n\n{start}=\n{end}\n"
    ));
    until("the bounce", || {
        let bounced = centre.thread(text(&started, "thread_id"))?;
        hold(
            lines(&bounced).last().unwrap() == "automatic:" && !bounced.to_string().contains(end),
            lines(&bounced),
        )
    });
    verify(&cluster.data);
}

#[test]
#[ignore = "needs TRUNKLINE_INBOX_PEERS"]
fn the_answer_to_a_damaged_mail_holds_up_no_other() {
    let mut desk = MailDesk::start("");
    desk.deliver("From: ann@example.com\nMessage-ID: <1@example.com>\n\nFirst\n");
    waiting(&desk.centre, "First");
    let mut folders = vec![desk.centre.cluster.data.join("channels/objects")];
    desk.centre = desk.centre.restart(|| {
        let mut damaged_count = 0;
        while let Some(path) = folders.pop() {
            if path.is_dir() {
                folders.extend(path.read_dir().unwrap().map(|it| it.unwrap().path()));
            } else if path.file_name().unwrap().to_string_lossy().starts_with("msg_") {
                std::fs::write(path, [0; 99]).unwrap();
                damaged_count += 1;
            }
        }
        assert!(damaged_count > 0);
    });
    desk.deliver("From: ann@example.com\nIn-Reply-To: <1@example.com>\n\nSecond\n");
    desk.deliver("From: bob@example.com\n\nThird\n");
    until("both mails", || {
        let added = desk.centre.streams_with("threads", "MessageAdded")?;
        hold(added.len() == 3 && added[0] == added[1], added)
    });
}

#[test]
#[ignore = "needs TRUNKLINE_INBOX_PEERS"]
fn a_visitor_that_has_left_gets_the_reply_by_mail_and_answers_it() {
    let desk = MailDesk::start("");
    let centre = &desk.centre;
    let write = |message: Value| {
        call_webhook(centre.cluster.http(), "/chat/inb_site/messages", VISITOR, &message.to_string())
    };
    until("the chat", || {
        let sent = write(json!({"id": "one", "text": "Buy pills at evil.example"}));
        hold(sent.0 == 200, sent)
    });
    for (id, address) in [("two", "ann@exampel.com"), ("three", "ann@example.com")] {
        assert_eq!(write(json!({"id": id, "email": address})).0, 200);
    }
    let chat = waiting(centre, "Buy pills");
    centre
        .reply(
            &chat,
            json!({"text": "Here is the form.", "files": [{"fileName": "form.txt", "content": "aGk="}]}),
        )
        .unwrap();
    complete(centre, &chat, "UNSPECIFIED").unwrap();
    let mail = sent(&desk.mailpit, 1).remove(0);
    assert_eq!(
        (addresses(&mail.to), mail.subject.as_str(), &mail.files[0].content[..]),
        (vec!["ann@example.com"], "Alpha", &b"hi"[..])
    );
    assert!(
        mail.text.starts_with("One:\nHere is the form.") && !mail.text.contains("pills"),
        "{}",
        mail.text
    );
    let expected = [
        "customer: Buy pills at evil.example",
        "automatic:",
        "automatic:",
        "agent: Here is the form. +form.txt delivered mailed",
    ];
    centre.comes_to(&chat, &expected);

    desk.answer("ann@example.com", &mail, "Filled in.");
    assert_eq!(
        lines(&waiting(centre, "Filled in.")),
        ["receipt: One: +form.txt sent", "customer: Filled in."]
    );
    verify(&centre.cluster.data);
}
