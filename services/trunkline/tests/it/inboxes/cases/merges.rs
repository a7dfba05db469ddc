//! Inbox rules, blocks, an agent's search, merges and splits, up to the invoice and the erasure.

use serde_json::{Value, json};
use tempfile::TempDir;

use super::{DOCUMENT, at_work, complete, listed, take};
use crate::inboxes::composer::{HELP, MailDesk, addresses};
use crate::inboxes::provider::call_webhook;
use crate::inboxes::results::{self, waiting};
use crate::inboxes::threads::{VISITOR, post};
use crate::inboxes::{Centre, lines};
use crate::support::cluster::{Cluster, int, list, text, told, trunkline, verify};
use crate::support::{hold, until};

const INBOXES: &str = "
      - { id: que_billing, name: Billing, channel: chat, required_skills: [skl_alpha], offer_timeout: 5m, reoffer_after: 1s }
    inboxes:
      - { id: inb_site, name: Site, queue: que_chat, web_chat: {} }
      - { id: inb_shop, name: Shop, queue: que_billing, api: {}, rules: [{ name: All, tags: [deutsch] }] }
      - id: inb_app
        name: App
        queue: que_chat
        api: {}
        rules:
          - { name: Adverts, text: [cheap watches], spam: true }
          - { name: German, language: [de], queue: que_billing, tags: [Deutsch] }
";

fn start() -> Centre {
    let centre = Centre::run_in(TempDir::new().unwrap());
    let document =
        DOCUMENT.replace("\n    inboxes: [{ id: inb_app, name: App, queue: que_chat, api: {} }]\n", INBOXES);
    centre.cluster.apply_text(centre.dir.path(), &document);
    centre
}

fn write(cluster: &Cluster, address: &str, words: &str) -> String {
    text(&until("the inbox", || post(cluster.http(), address, words)), "thread_id").to_owned()
}

fn act(cluster: &Cluster, thread_id: &str, verb: &str, body: Value) -> Result<Value, String> {
    Ok(cluster.post(&format!("/v1/agents/agt_1/threads/{thread_id}{verb}"), &body)?["thread"].take())
}

fn id_of(thread: &Value) -> &str {
    text(&thread["thread"], "thread_id")
}

/// Erases a person, and waits until only this many threads are left.
#[track_caller]
fn erase(centre: &Centre, person: &str, left_count: usize) -> Vec<Value> {
    until("the erasure", || {
        let erased =
            told(&trunkline(&["erase", "cmp_alpha", person, "--yes", "--data", &centre.cluster.data()]));
        let left = centre.threads()?;
        hold(left.len() == left_count, (erased, left.len())).map(|()| left)
    })
}

#[test]
fn rules_route_and_tag_and_neither_spam_nor_a_merged_duplicate_is_billed() {
    let centre = start();
    let cluster = &centre.cluster;
    let first_id = write(cluster, "ann@example.com", "Guten Tag, mein Paket ist leider nicht angekommen.");
    let again =
        json!({ "externalId": "1", "address": "ann@example.com", "text": "Auch die Rechnung ist falsch." });
    let second_id = text(
        &cluster.post("/v1/companies/cmp_alpha/inboxes/inb_shop/messages", &again).unwrap(),
        "thread_id",
    )
    .to_owned();
    let spam_id = write(cluster, "seller@example.com", "Cheap watches");
    assert_eq!(listed(cluster, "agt_1", "tag=deutsch").len(), 2);
    assert_eq!(
        act(cluster, &spam_id, ":block", json!({ "blocked": true })).unwrap()["customer"]["blocked"],
        true
    );
    write(cluster, "seller@example.com", "Rings, then");
    assert_eq!(lines(&centre.thread(&spam_id).unwrap()), ["spam: Cheap watches", "spam: Rings, then"]);
    for name in ["SPAM", "BLOCKED"] {
        assert_eq!(listed(cluster, "agt_1", &format!("list=CASE_LIST_{name}")), [": Cheap watches"]);
    }

    let search = |agent_id: &str| {
        let body = json!({ "companyId": "cmp_alpha", "query": "rechnung" });
        cluster.post(&format!("/v1/agents/{agent_id}/threads:search"), &body)
    };
    let found = until("a complete index", || {
        search("agt_1").and_then(|it| hold(it["incomplete"] == false, &it).map(|()| it.clone()))
    });
    assert_eq!(
        list(&found["messages"], "hits").iter().map(|it| text(it, "thread_id")).collect::<Vec<_>>(),
        [&second_id]
    );
    assert!(search("agt_3").unwrap_err().contains("404"));

    act(cluster, &second_id, "/case", json!({ "addTags": ["invoice"], "dueInMs": "3600000" })).unwrap();
    let target = act(cluster, &second_id, ":merge", json!({ "targetThreadId": first_id })).unwrap();
    assert_eq!(
        [&target["mergedThreadIds"], &target["case"]["tags"]],
        [&json!([second_id]), &json!(["deutsch", "invoice"])]
    );
    assert!(int(&target["case"], "due_at_ms") > 0);
    let centre = centre.restart(|| {});
    let cluster = &centre.cluster;
    assert_eq!(listed(cluster, "agt_1", "").len(), 1);
    at_work(cluster, "agt_1");
    let contact_id = take(cluster, "agt_1", &first_id);
    let reply = json!({ "text": "Beides ist erledigt.", "lastSeenNumber": "1" });
    cluster.post(&format!("/v1/agents/agt_1/contacts/{contact_id}:reply"), &reply).unwrap();
    complete(cluster, "agt_1", &contact_id);

    let company = "/v1/companies/cmp_alpha";
    until("the contacts", || {
        let contacts = cluster.get(&format!("{company}/contacts?queueId=que_billing"))?;
        let mut ends: Vec<_> = list(&contacts, "contacts")
            .iter()
            .map(|it| [text(it, "cause"), text(it, "completion_result")])
            .collect();
        ends.sort_unstable();
        hold(ends == [["called_off", "no_answer_needed"], ["completed", ""]], &contacts)
    });
    let months = super::months_since(int(&target, "opened_at_ms"));
    super::until_billed(cluster, &months, 1);
    until("one offered contact in the report", || {
        let reports: Vec<Value> = months
            .iter()
            .map(|it| cluster.get(&format!("{company}/report?period={it}&channel=chat")))
            .collect::<Result<_, _>>()?;
        let sum = |key: &str| reports.iter().map(|it| int(&it["total"], key)).sum::<i64>();
        hold(
            ["entered_count", "answered_count", "no_answer_needed_count", "flowed_out_count"].map(sum)
                == [1, 1, 1, 0],
            &reports,
        )
    });
    verify(&cluster.data);
}

#[test]
fn an_erasure_follows_a_merge_to_an_anonymous_chat_only_if_that_can_be_no_other_persons() {
    let centre = start();
    let cluster = &centre.cluster;
    let (ann_id, bob_id) = (
        write(cluster, "ann@example.com", "Ann's question"),
        write(cluster, "bob@example.com", "Bob's question"),
    );
    let said = json!({ "id": "1", "text": "Ann in the chat" }).to_string();
    assert_eq!(call_webhook(cluster.http(), "/chat/inb_site/messages", VISITOR, &said).0, 200);
    let chat = centre.thread_with("Ann in the chat");
    for thread_id in [id_of(&chat), &bob_id] {
        act(cluster, thread_id, ":merge", json!({ "targetThreadId": ann_id })).unwrap();
    }
    let cy_id = write(cluster, "cy@example.com", "Cy's question");
    for thread in until("the threads", || centre.threads()) {
        let path =
            format!("/v1/companies/cmp_alpha/contacts/{}:close", text(&thread["thread"], "contact_id"));
        cluster.post(&path, &json!({})).unwrap();
    }
    erase(&centre, "bob@example.com", 3);
    let left = erase(&centre, "ann@example.com", 1);
    assert_eq!(id_of(&left[0]), cy_id);
}

#[test]
#[ignore = "needs TRUNKLINE_INBOX_PEERS"]
fn a_forwarded_mail_gets_its_customer_a_second_question_its_case_and_answers_follow_a_merge() {
    let desk = MailDesk::start(
        "rules: [{ name: Staff, from: [\"@aurora.example\"], subject: [fwd], tags: [internal] }],",
    );
    let (centre, cluster) = (&desk.centre, &desk.centre.cluster);
    desk.deliver(&format!("From: boss@aurora.example\nTo: {HELP}\nSubject: Fwd: Lamp\nMessage-ID: <1@example.com>\n\nHer lamp is broken.\n"));
    let thread = waiting(centre, "Her lamp");
    assert_eq!(thread["thread"]["case"]["tags"], json!(["internal"]));
    let corrected =
        act(cluster, id_of(&thread), "/customer", json!({ "address": "Ann@example.com", "name": "Ann" }))
            .unwrap();
    assert_eq!([&corrected["customer"]["address"], &corrected["subject"]], ["ann@example.com", "Fwd: Lamp"]);
    let reply = desk.send(&thread, json!({ "text": "We send a new one." }));
    assert_eq!(addresses(&reply.to), ["ann@example.com"]);

    desk.answer("ann@example.com", &reply, "And my invoice is wrong.");
    centre.thread_with("my invoice");
    let asked = json!({ "number": "4", "subject": "Invoice", "commandId": "one" });
    let split = act(cluster, id_of(&thread), ":split", asked.clone()).unwrap();
    let split_id = text(&split, "thread_id");
    assert_eq!(act(cluster, id_of(&thread), ":split", asked).unwrap()["threadId"], split_id);
    results::complete(centre, &thread, "NO_ANSWER_NEEDED").unwrap();
    act(cluster, split_id, ":work", json!({})).unwrap();
    let split = centre.thread(split_id).unwrap();
    let reply = desk.send(&split, json!({ "text": "I will ask." }));
    assert_eq!((addresses(&reply.to), reply.subject.as_str()), (vec!["ann@example.com"], "Re: Invoice [#2]"));
    let forward = desk.send(&split, json!({ "mail": { "forward": true, "to": ["books@example.com"] } }));
    results::complete(centre, &split, "UNSPECIFIED").unwrap();

    act(cluster, split_id, ":merge", json!({ "targetThreadId": id_of(&thread) })).unwrap();
    desk.answer("books@example.com", &forward, "It was our mistake.");
    let answered = waiting(centre, "our mistake");
    assert_eq!(
        (id_of(&answered), lines(&answered).pop().unwrap().as_str()),
        (id_of(&thread), "bulk: It was our mistake.")
    );
    assert_eq!(desk.draft(&thread)["to"], json!(["ann@example.com"]));
    results::complete(centre, &thread, "NO_ANSWER_NEEDED").unwrap();

    until("the former customer's mail to go", || {
        let left = json!(erase(centre, "boss@aurora.example", 2)).to_string();
        hold(!left.contains("boss@") && !left.contains("Her lamp") && left.contains("my invoice"), left)
    });
    erase(centre, "ann@example.com", 0);
    verify(&cluster.data);
}
