//! The only process is killed or paused during a call, and killed during a chat: the time without it is outage, and no client pays for it.
use crate::support;

use std::path::Path;
use std::time::Duration;

use serde_json::{Value, json};
use support::cluster::{Cluster, ask, facts, field, int, list, text};
use support::operator::{Answer, BETA, BETA_KEY, at_work, document_with, go_ready, sign_in};
use support::{hold, sipp, until};
use tempfile::TempDir;

/// Longer than a media node's lease, the grace of its reservations and the queue's wrap-up together.
const DOWN_MS: i64 = 16_000;

/// An outage begins at the last renewal of a lease, which is renewed every second.
const SERVED_MS: i64 = 4_000;

/// The time of the first fact with this name in the contacts log.
#[track_caller]
fn time_of(data: &Path, name: &str) -> i64 {
    until(name, || {
        let facts = facts(data, "contacts")?;
        let found = facts.iter().find(|it| text(it, "name") == name);
        found.map(|it| int(it, "occurred_at_ms")).ok_or_else(|| "no such fact yet".to_owned())
    })
}

/// Kills the process once an agent has had the contact for [`SERVED_MS`], and starts it after [`DOWN_MS`]. Returns it with the Unix time of
/// the kill.
fn kill_and_start(cluster: Cluster, data: &Path) -> (Cluster, i64) {
    let unix_ms = || std::time::SystemTime::UNIX_EPOCH.elapsed().unwrap().as_millis() as i64;
    let connected_at = time_of(data, "ContactConnected");
    until("some work before the kill", || hold(unix_ms() >= connected_at + SERVED_MS, connected_at));
    cluster.kill();
    let killed_at = unix_ms();
    // The fault is this time without a process.
    std::thread::sleep(Duration::from_millis(DOWN_MS.unsigned_abs()));
    (Cluster::start(data, &[]), killed_at)
}

/// Waits until the timesheet has the outage, and returns the report's totals and the billed time of Beta's only contact.
#[track_caller]
fn accounts(cluster: &Cluster, outage_ms: i64) -> (Value, i64) {
    until("the outage in the timesheet", || {
        let sheets = cluster.get("/v1/timesheets")?;
        let outages = list(&sheets, "lines").iter().filter(|it| text(it, "activity") == "outage");
        hold(outages.map(|it| int(it, "duration_ms")).sum::<i64>() >= outage_ms, &sheets)
    });
    let billed_ms = until("the item", || {
        let items = cluster.get("/v1/companies/cmp_beta/items")?;
        let [item] = list(&items, "items") else { return Err(items.to_string()) };
        Ok(int(item, "measured_ms"))
    });
    cluster.equals_replay();
    let report = cluster.get("/v1/companies/cmp_beta/report?period=2020..2999").unwrap();
    (field(&report, "total").clone(), billed_ms)
}

#[test]
fn a_call_counts_until_the_kill() {
    let dir = TempDir::new().unwrap();
    let data = dir.path().join("data");
    let cluster = Cluster::with_operator(&data, &[]);
    let _phone = at_work(&cluster, dir.path(), "agt_1", &[Answer::Talk]);
    let _caller = sipp::call(dir.path(), cluster.sip(), "+4917139200001", BETA, 300_000);
    let (cluster, killed_at) = kill_and_start(cluster, &data);
    time_of(&data, "ContactEnded");

    let (total, billed_ms) = accounts(&cluster, DOWN_MS);
    let served = 1..=killed_at - time_of(&data, "ContactConnected");
    assert!(served.contains(&int(&total, "talk_ms")), "{total}, and served for {served:?}");
    // The wrap-up ran out within the outage.
    assert_eq!((int(&total, "answered_count"), int(&total, "wrap_up_ms")), (1, 0), "{total}");
    assert_eq!(billed_ms, int(&total, "talk_ms"), "{total}");
    cluster.stop_and_verify();
}

#[test]
fn a_call_does_not_count_while_the_process_is_paused() {
    let dir = TempDir::new().unwrap();
    let data = dir.path().join("data");
    let cluster = Cluster::with_operator(&data, &[]);
    let _phone = at_work(&cluster, dir.path(), "agt_1", &[Answer::Talk]);
    let mut caller = sipp::call_and_stay(dir.path(), cluster.sip(), "+4917139200001", BETA);
    let connected_at = time_of(&data, "ContactConnected");
    cluster.pause(|| ());
    caller.hang_up();
    let length_ms = time_of(&data, "ContactEnded") - connected_at;

    let (total, billed_ms) = accounts(&cluster, 9_500);
    assert!((1..length_ms - 9_500).contains(&int(&total, "talk_ms")), "{total}, in a call of {length_ms} ms");
    assert_eq!(billed_ms, int(&total, "talk_ms") + int(&total, "wrap_up_ms"), "{total}");
    cluster.stop_and_verify();
}

#[test]
fn a_chat_goes_on_with_its_agent_and_is_served_once() {
    let dir = TempDir::new().unwrap();
    let data = dir.path().join("data");
    let cluster = Cluster::with_operator(&data, &[]);
    let flows = "    flows:\n      - { id: flw_beta,";
    let chats = format!(
        "      - {{ id: que_chats, name: Chats, channel: chat, offer_timeout: 60s, wrap_up: 1s }}\n{flows}"
    );
    let serves = "sip_password: test-2001, channels: [{ channel: chat }]";
    cluster.apply_text(dir.path(), &document_with(&[(flows, &chats), ("sip_password: test-2001", serves)]));
    sign_in(&cluster, "agt_1");
    go_ready(&cluster, "agt_1");
    let body = json!({ "queueId": "que_chats", "reference": "C-1", "subject": "A lamp", "author": "desk" });
    let (status, opened) =
        ask(cluster.http(), "POST", "/v1/companies/cmp_beta/contacts", BETA_KEY, Some(&body)).unwrap();
    assert_eq!(status, 200, "{opened}");
    let act = |cluster: &Cluster, verb: &str| {
        let path = format!("/v1/contacts/{}:{verb}", text(&opened, "contact_id"));
        until(verb, || cluster.post(&path, &json!({ "agentId": "agt_1" })));
    };
    act(&cluster, "take");
    let (cluster, killed_at) = kill_and_start(cluster, &data);
    let resumed_at = time_of(&data, "ConversationResumed");
    act(&cluster, "complete");

    let served_ms =
        killed_at - time_of(&data, "ContactConnected") + time_of(&data, "ContactDisconnected") - resumed_at;
    let (_, billed_ms) = accounts(&cluster, DOWN_MS);
    assert!(
        (1..=served_ms + 1_100).contains(&billed_ms),
        "{billed_ms} ms billed for {served_ms} ms and a wrap-up"
    );
    let [record] = &cluster.contacts().unwrap()[..] else { panic!("not one contact") };
    assert!((1..=served_ms).contains(&int(record, "talk_ms")), "{record}, and served for {served_ms} ms");
    assert!(int(record, "outage_ms") >= DOWN_MS, "{record}");
    let connections =
        facts(&data, "contacts").unwrap().into_iter().filter(|it| text(it, "name") == "ContactConnected");
    assert_eq!(connections.count(), 1);
    cluster.stop_and_verify();
}
