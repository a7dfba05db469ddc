//! Real callers leave a queue without an agent, through each exit that the operator's document defines.
use crate::support;

use serde_json::Value;
use support::cluster::{Cluster, facts, list, text};
use support::operator::{ALPHA, Answer, at_work, connected_caller, document_with};
use support::{hold, sipp, until};
use tempfile::TempDir;

/// A cluster with the tests' operator, with extra settings for Alpha's first queue.
fn cluster(dir: &TempDir, queue: &str) -> Cluster {
    let name = "        name: Alpha\n";
    let cluster = Cluster::with_operator(&dir.path().join("data"), &[]);
    cluster.apply_text(dir.path(), &document_with(&[(name, &format!("{name}{queue}"))]));
    cluster
}

/// The records of Alpha's contacts that have ended, the newest first.
fn ended(cluster: &Cluster, count: usize) -> Vec<Value> {
    until("the ends of the contacts", || {
        let listed = cluster.get("/v1/companies/cmp_alpha/contacts")?;
        let ended = list(&listed, "contacts").iter().filter(|it| !text(it, "cause").is_empty());
        let ended: Vec<Value> = ended.cloned().collect();
        hold(ended.len() == count, &listed)?;
        Ok(ended)
    })
}

#[test]
fn a_caller_whom_nobody_serves_is_told_so_and_hung_up_on_and_the_next_is_served() {
    let dir = TempDir::new().unwrap();
    let exits = "        exits:\n          - { when: nobody_ready, to: { end: hello } }\n";
    let cluster = cluster(&dir, exits);
    // The caller does not hang up for a minute.
    sipp::call(dir.path(), cluster.sip(), "+4917139200001", ALPHA, 60_000).ends_well();
    let record = ended(&cluster, 1).remove(0);
    assert_eq!((text(&record, "cause"), text(&record, "endedBy")), ("flowed_out", "system"));
    assert_eq!(text(&record, "flowOutReason"), "nobody_signed_in", "{record}");

    let _phone = at_work(&cluster, dir.path(), "agt_1", &[Answer::Talk]);
    connected_caller(&cluster, dir.path(), "+4917139200002", ALPHA).hang_up();
    let record = ended(&cluster, 2).remove(0);
    assert_eq!((text(&record, "cause"), text(&record, "flowOutReason")), ("completed", ""), "{record}");

    let routing = facts(&cluster.data, "routing").unwrap();
    let turned_away = routing.iter().filter(|fact| text(fact, "name") == "ContactTurnedAway");
    assert_eq!(turned_away.count(), 1);
    cluster.stop_and_verify();
}
