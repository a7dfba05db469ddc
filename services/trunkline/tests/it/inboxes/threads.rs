//! Threads, from the channel API and the web chat to an agent and back.

use std::collections::BTreeSet;
use std::io::{BufRead, BufReader, Write};
use std::net::{SocketAddr, TcpStream};
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use serde_json::{Value, json};

use super::provider::call_webhook;
use super::{Centre, lines};
use crate::support::cluster::{ask, list, text, told, trunkline, verify};
use crate::support::operator::OPERATOR_KEY;
use crate::support::{hold, until};

const MESSAGES: &str = "/v1/companies/cmp_alpha/inboxes/inb_app/messages";
const ANN: &str = "ann@example.com";
pub(super) const VISITOR: (&str, &str) = ("X-Visitor-Token", "the-token-of-one-visitor");

pub(super) fn start() -> Centre {
    let inboxes = [
        "{ id: inb_app, name: App, queue: que_chat, api: {} }".to_owned(),
        "{ id: inb_site, name: Site, queue: que_chat, web_chat: { origins: [\"https://shop.example\"] } }"
            .to_owned(),
    ];
    Centre::start(&inboxes, &[])
}

pub(super) fn post(gateway: SocketAddr, address: &str, id: &str) -> Result<Value, String> {
    let body = json!({ "externalId": id, "address": address, "text": id });
    let (status, posted) = ask(gateway, "POST", MESSAGES, OPERATOR_KEY, Some(&body))?;
    hold(status == 200, &posted).map(|()| posted)
}

pub(super) fn texts(thread: &Value) -> Vec<&str> {
    list(thread, "messages").iter().map(|it| text(&it["content"], "text")).collect()
}

/// How many customers, cases and messages a search finds.
pub(super) fn found(centre: &Centre, query: &str) -> [usize; 3] {
    let answer = until("a complete index", || {
        let answer =
            centre.cluster.post("/v1/companies/cmp_alpha/threads:search", &json!({ "query": query }))?;
        hold(answer["incomplete"] == false, &answer).map(|()| answer)
    });
    ["customers", "cases", "messages"].map(|kind| list(&answer[kind], "hits").len())
}

/// The first event of the visitor's stream.
pub(super) fn visitor_sees(gateway: SocketAddr, query: &str) -> Value {
    let mut stream = TcpStream::connect(gateway).unwrap();
    stream.set_read_timeout(Some(Duration::from_secs(30))).unwrap();
    let head = format!("Host: localhost\r\n{}: {}", VISITOR.0, VISITOR.1);
    stream
        .write_all(format!("GET /chat/inb_site/events{query} HTTP/1.1\r\n{head}\r\n\r\n").as_bytes())
        .unwrap();
    let event = BufReader::new(stream).lines().map(Result::unwrap).find(|it| it.starts_with("data: "));
    serde_json::from_str(&event.unwrap()["data: ".len()..]).unwrap()
}

#[test]
fn a_chat_is_answered_noted_transferred_followed_as_a_case_and_erased() {
    let centre = start();
    let (cluster, gateway) = (&centre.cluster, centre.cluster.http());
    centre.go_to_work();
    let posted = until("the inbox", || post(gateway, ANN, "my lamp is broken"));
    let (thread_id, contact_id) = (text(&posted, "thread_id"), text(&posted, "contact_id"));
    let thread = centre.take(&centre.thread(thread_id).unwrap());
    let desk = format!("/v1/agents/agt_1/contacts/{contact_id}");

    post(gateway, ANN, "the red one").unwrap();
    let reply = |seen: &str| {
        let body = json!({ "commandId": "reply-1", "lastSeenNumber": seen, "text": "We replace it" });
        cluster.post(&format!("{desk}:reply"), &body)
    };
    let stale = reply("1").unwrap_err();
    assert!(stale.contains("409") && stale.contains("NEWER_MESSAGE"), "{stale}");
    assert_eq!(reply("2").unwrap(), reply("2").unwrap(), "a repeated command sends nothing");
    cluster
        .post(
            &format!("{desk}:addNote"),
            &json!({ "commandId": "note-1", "text": "third time 4111111111111111" }),
        )
        .unwrap();
    let case = json!({ "status": "CASE_STATUS_OPEN", "title": "Lamp", "publicText": "On its way" });
    let case = cluster.post(&format!("{desk}/case"), &case).unwrap();
    let status_page = format!("/case/{}/status", text(&case["case"], "status_token"));
    let (status, page) = ask(gateway, "GET", &status_page, "", None).unwrap();
    assert_eq!((status, text(&page, "text")), (200, "On its way"));
    assert!(!page.to_string().contains("Lamp"), "{page}");
    let searches = || [ANN, "lamp", "lantern", "#1", "third time"].map(|query| found(&centre, query));
    assert_eq!(searches(), [[1, 1, 0], [0, 1, 1], [0, 0, 0], [0, 1, 0], [0, 0, 0]]);
    cluster.post(&format!("{desk}/case"), &json!({ "title": "Lantern" })).unwrap();
    assert_eq!(searches(), [[1, 1, 0], [0, 0, 1], [0, 1, 0], [0, 1, 0], [0, 0, 0]]);

    let transfer =
        json!({ "agentId": "agt_1", "toQueueId": "que_experts", "note": "needs an expert, CVV 737" });
    cluster.post(&format!("/v1/contacts/{contact_id}:transfer"), &transfer).unwrap();
    assert_eq!(text(&centre.take(&thread)["thread"], "contact_id"), contact_id);
    let public = ["my lamp is broken", "the red one", "We replace it"];
    assert_eq!(texts(&centre.thread(thread_id).unwrap()), public);
    let at_desk = cluster.get(&format!("{desk}/thread")).unwrap();
    assert_eq!(texts(&at_desk)[public.len()..], ["third time ************1111", "needs an expert, CVV ***"]);
    cluster.post(&format!("/v1/contacts/{contact_id}:complete"), &json!({ "agentId": "agt_1" })).unwrap();
    let late = json!({ "commandId": "reply-2", "lastSeenNumber": "5", "text": "One more thing" });
    assert!(cluster.post(&format!("{desk}:reply"), &late).is_err(), "the contact has ended");

    until("the erasure to be accepted", || {
        let erased = told(&trunkline(&["erase", "cmp_alpha", ANN, "--yes", "--data", &cluster.data()]));
        hold(erased.0 == Some(0), erased)
    });
    until("the thread to be erased", || {
        let erased = centre.streams_with("threads", "ThreadErased")?;
        hold(erased == [thread_id], erased)
    });
    let left = format!("{:?}", centre.thread(thread_id));
    assert!(!left.contains("lamp") && !left.contains(ANN), "{left}");
    assert_eq!(searches(), [[0; 3]; 5]);
    assert_eq!(ask(gateway, "GET", &status_page, "", None).unwrap().0, 404);
    verify(&cluster.data);
}

#[test]
fn a_visitor_resumes_by_number_and_gains_no_history_by_typing_an_address() {
    let centre = start();
    let gateway = centre.cluster.http();
    centre.go_to_work();
    let of_ann = until("the inbox", || post(gateway, ANN, "my account number"));
    let message = json!({ "id": "one", "text": "I am Ann", "email": ANN }).to_string();
    until("the chat", || {
        let sent = call_webhook(gateway, "/chat/inb_site/messages", VISITOR, &message);
        hold(sent.0 == 200, sent)
    });
    let thread = centre.take(&centre.thread_with("I am Ann"));
    let desk = format!("/v1/agents/agt_1/contacts/{}", text(&thread["thread"], "contact_id"));
    let timeline = centre.cluster.get(&format!("{desk}/timeline")).unwrap();
    assert!(!timeline.to_string().contains(text(&of_ann, "thread_id")), "{timeline}");
    centre
        .cluster
        .post(&format!("{desk}:addNote"), &json!({ "commandId": "note", "text": "is she?" }))
        .unwrap();
    centre.reply(&thread, json!({ "commandId": "reply", "text": "Please sign in" })).unwrap();

    let shown = |query: &str| -> Vec<String> {
        list(&visitor_sees(gateway, query), "messages").iter().map(|it| text(it, "text").to_owned()).collect()
    };
    assert_eq!(shown(""), ["I am Ann", "Please sign in"]);
    assert_eq!(
        shown(&format!("?thread={}&after=1", text(&thread["thread"], "thread_id"))),
        ["Please sign in"]
    );
    let foreign = shown(&format!("?thread={}", text(&of_ann, "thread_id")));
    assert_eq!(foreign, ["I am Ann", "Please sign in"]);
}

#[test]
fn an_erased_thread_is_erased_again_in_data_from_before_the_erasure() {
    let centre = start();
    let posted = until("the inbox", || post(centre.cluster.http(), ANN, "my lamp is broken"));
    let (thread_id, data) = (text(&posted, "thread_id"), centre.cluster.data());
    let close = format!("/v1/companies/cmp_alpha/contacts/{}:close", text(&posted, "contact_id"));
    centre.cluster.post(&close, &json!({})).unwrap();
    let old = format!("{data}.old");
    let copy = |from: &str, to: &str| {
        assert!(std::process::Command::new("cp").args(["-a", from, to]).status().unwrap().success());
    };
    let centre = centre.restart(|| copy(&data, &old));
    until("the contact to be found", || {
        let found = told(&trunkline(&["erase", "cmp_alpha", ANN, "--data", &data]));
        hold(found.1.contains("contacts: 1"), found)
    });
    until("the erasure", || {
        let erased = told(&trunkline(&["erase", "cmp_alpha", ANN, "--yes", "--data", &data]));
        hold(erased.0 == Some(0) && erased.1.contains("contacts: 1"), erased)
    });
    let centre = centre.restart(|| {
        copy(&format!("{data}/keys/store/erasures"), &format!("{old}/keys/store/"));
        std::fs::remove_dir_all(&data).unwrap();
        std::fs::rename(&old, &data).unwrap();
    });
    until("the thread to be erased again", || {
        let thread = centre.thread(thread_id)?;
        hold(thread["thread"]["state"] == "THREAD_STATE_ERASED", &thread)
    });
}

/// Senders post in parallel, two to a thread, while the process is killed; afterwards they repeat every message.
#[test]
fn a_kill_loses_no_message_and_repeats_store_none_twice() {
    const SENDER_COUNT: usize = 10;
    const MESSAGE_COUNT: usize = 20;
    let centre = start();
    let acknowledged_count = AtomicUsize::new(0);
    let send = |gateway, sender: usize| -> Vec<Value> {
        let address = format!("customer-{}", sender / 2);
        (0..MESSAGE_COUNT)
            .map_while(|number| post(gateway, &address, &format!("{sender}-{number}")).ok())
            .inspect(|_| {
                acknowledged_count.fetch_add(1, Ordering::Relaxed);
            })
            .collect()
    };
    let gateway = centre.cluster.http();
    until("the inbox", || post(gateway, ANN, "first"));
    let (centre, before) = std::thread::scope(|scope| {
        let senders: Vec<_> =
            (0..SENDER_COUNT).map(|sender| scope.spawn(move || send(gateway, sender))).collect();
        until("some messages", || {
            hold(acknowledged_count.load(Ordering::Relaxed) >= 30, &acknowledged_count)
        });
        let mut before: Vec<Vec<Value>> = Vec::new();
        let centre = centre.restart(|| before.extend(senders.into_iter().map(|it| it.join().unwrap())));
        (centre, before)
    });
    let gateway = centre.cluster.http();
    assert_eq!(until("the next owner", || post(gateway, ANN, "first"))["duplicate"], true);
    let after: Vec<Vec<Value>> = std::thread::scope(|scope| {
        let senders: Vec<_> =
            (0..SENDER_COUNT).map(|sender| scope.spawn(move || send(gateway, sender))).collect();
        senders.into_iter().map(|it| it.join().unwrap()).collect()
    });
    for (before, after) in before.iter().zip(&after) {
        assert_eq!(after.len(), MESSAGE_COUNT);
        for (first, repeated) in before.iter().zip(after) {
            assert_eq!((&repeated["duplicate"], &repeated["number"]), (&json!(true), &first["number"]));
        }
    }
    let threads = centre.threads().unwrap();
    assert_eq!(threads.len(), 1 + SENDER_COUNT / 2);
    for thread in &threads[1..] {
        let distinct: BTreeSet<String> = lines(thread).into_iter().collect();
        assert_eq!((lines(thread).len(), distinct.len()), (2 * MESSAGE_COUNT, 2 * MESSAGE_COUNT));
    }
    assert_eq!(centre.streams_with("contacts", "ContactArrived").unwrap().len(), threads.len());
    let counted = centre.streams_with("contacts", "ContactMessageAdded").unwrap();
    assert_eq!(counted.len(), 1 + SENDER_COUNT * MESSAGE_COUNT);
    verify(&centre.cluster.data);
}
