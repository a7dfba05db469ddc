//! The only process, with its default settings, stands still for longer than an offer and a desk's lease last.

use std::path::Path;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use serde_json::json;
use tempfile::TempDir;

use crate::support::cluster::{Cluster, ask, facts, field, int, list, text};
use crate::support::operator::{ALPHA, Answer, BETA, BETA_KEY, at_work, document_with, go_ready};
use crate::support::sip::Peer;
use crate::support::sipp::call_and_stay;
use crate::support::{hold, today, until};

const BETA_OFFERS: &str = "name: Beta\n        required_skills: [skl_voice]\n        offer_timeout: 60s";

/// The streams of the facts with this name.
fn streams(data: &Path, log: &str, name: &str) -> Vec<String> {
    let facts = facts(data, log).unwrap();
    facts.iter().filter(|it| text(it, "name") == name).map(|it| text(it, "stream").to_owned()).collect()
}

/// Stops the cluster, and checks that no lease, desk or offer has run out.
#[track_caller]
fn nothing_lapsed(cluster: Cluster) {
    let data = cluster.data.clone();
    cluster.quiet();
    for (log, name) in [
        ("agents", "LeaseLapsed"),
        ("agents", "SessionLost"),
        ("contacts", "OfferUnanswered"),
        ("contacts", "OfferWithdrawn"),
        ("contacts", "OfferFailed"),
    ] {
        assert_eq!(streams(&data, log, name), [""; 0], "{name}");
    }
    cluster.stop_and_verify();
}

#[test]
fn an_agent_who_answers_in_a_pause_gets_that_caller_and_a_caller_who_arrives_in_it_is_next() {
    let dir = TempDir::new().unwrap();
    let (dir, data) = (dir.path(), &dir.path().join("data"));
    let cluster = Cluster::with_operator(data, &[]);
    cluster.apply_text(dir, &document_with(&[(BETA_OFFERS, &BETA_OFFERS.replace("60s", "8s"))]));
    let phone = at_work(&cluster, dir, "agt_1", &[Answer::TalkLate]);
    let mut first = call_and_stay(dir, cluster.sip(), "+4917139200001", BETA);
    until("the ringing", || hold(phone.sipp.messages().contains("180 Ringing"), "no call yet"));

    let mut second = cluster.pause(|| call_and_stay(dir, cluster.sip(), "+4917139200002", ALPHA));
    let connected = |count: usize| {
        until("a conversation", || {
            let connected = streams(data, "contacts", "ContactConnected");
            hold(connected.len() >= count, &connected).map(|()| connected)
        })
    };
    connected(1);
    first.hang_up();
    assert_eq!(connected(2), streams(data, "contacts", "ContactArrived"));
    second.hang_up();
    nothing_lapsed(cluster);
}

#[test]
fn an_agent_who_accepts_a_chat_in_a_pause_gets_it_and_keeps_the_desk() {
    let dir = TempDir::new().unwrap();
    let cluster = Cluster::with_operator(&dir.path().join("data"), &[]);
    let flows = "    flows:\n      - { id: flw_beta,";
    let chats =
        format!("      - {{ id: que_chats, name: Chats, channel: chat, offer_timeout: 9s }}\n{flows}");
    let serves = "sip_password: test-2001, channels: [{ channel: chat }]";
    cluster.apply_text(dir.path(), &document_with(&[(flows, &chats), ("sip_password: test-2001", serves)]));
    let session = cluster.post("/v1/agents/agt_1:signIn", &json!({ "leaseMs": 9_000 })).unwrap();
    let over = AtomicBool::new(false);
    let taken = std::thread::scope(|scope| {
        scope.spawn(|| {
            let heartbeat = json!({ "sessionId": text(&session, "session_id") });
            while !over.load(Ordering::Relaxed) {
                cluster.post("/v1/agents/agt_1:keepSession", &heartbeat).unwrap();
                std::thread::sleep(Duration::from_millis(300));
            }
        });
        let work = scope.spawn(|| {
            go_ready(&cluster, "agt_1");
            let body =
                json!({ "queueId": "que_chats", "reference": "C-1", "subject": "A lamp", "author": "desk" });
            let (status, opened) =
                ask(cluster.http(), "POST", "/v1/companies/cmp_beta/contacts", BETA_KEY, Some(&body))
                    .unwrap();
            assert_eq!(status, 200, "{opened}");
            until("the offer", || {
                hold(!streams(&cluster.data, "contacts", "OfferAlerting").is_empty(), "none")
            });
            let path = format!("/v1/contacts/{}:take", text(&opened, "contact_id"));
            cluster.pause(|| cluster.post(&path, &json!({ "agentId": "agt_1" })))
        });
        let taken = work.join();
        over.store(true, Ordering::Relaxed);
        taken
    });
    taken.unwrap().unwrap();
    nothing_lapsed(cluster);
}

#[test]
fn a_call_that_gets_503_is_in_the_list_and_the_report_and_is_not_charged() {
    let (dir, today) = (TempDir::new().unwrap(), today("Europe/Berlin"));
    let cluster = Cluster::with_operator(&dir.path().join("data"), &["--set", "media.contact_count_max=1"]);
    let mut caller = call_and_stay(dir.path(), cluster.sip(), "+4917139200001", ALPHA);
    until("the first call", || hold(caller.messages().contains("200 OK"), "no answer yet"));
    assert_eq!(Peer::new(cluster.sip()).invite(BETA), Ok(503));

    until("the call in the list", || {
        let listed = cluster.get("/v1/companies/cmp_beta/contacts")?;
        let [record] = list(&listed, "contacts") else { return Err(listed.to_string()) };
        hold((text(record, "cause"), int(record, "sip_status")) == ("overloaded", 503), record)
    });
    until("the call in the report", || {
        let report = cluster.get(&format!("/v1/companies/cmp_beta/report?period={today}"))?;
        let total = field(&report, "total");
        let left = json!([{ "reason": "media_lost", "visitCount": "1" }]);
        hold(int(total, "entered_count") == 1 && *field(total, "left") == left, total)
    });
    caller.hang_up();
    cluster.equals_replay();
    assert!(list(&cluster.get("/v1/companies/cmp_beta/items").unwrap(), "items").is_empty());
    cluster.stop_and_verify();
}
