//! Real callers leave a queue without an agent, through each exit that the operator's document defines.
use crate::support;

use serde_json::Value;
use support::cluster::{Cluster, facts, list, text, told, trunkline, verify};
use support::operator::{ALPHA, Answer, DOCUMENT, at_work};
use support::{hold, sipp, until};
use tempfile::TempDir;

/// A cluster with the tests' operator, with extra settings for Alpha's first queue.
fn cluster(dir: &TempDir, queue: &str) -> Cluster {
    let document = std::fs::read_to_string(DOCUMENT).unwrap();
    let name = "        name: Alpha\n";
    assert_eq!(document.matches(name).count(), 1, "the queue {DOCUMENT} is known by");
    let changed = dir.path().join("changed.yaml");
    std::fs::write(&changed, document.replace(name, &format!("{name}{queue}"))).unwrap();
    let cluster = Cluster::with_operator(&dir.path().join("data"), &[]);
    let applied = trunkline(&["apply", "-f", &changed.display().to_string(), "--data", &cluster.data()]);
    assert_eq!(applied.status.code(), Some(0), "{:?}", told(&applied));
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
    sipp::call(dir.path(), cluster.sip(), "+4917139200002", ALPHA, 4_000).ends_well();
    let record = ended(&cluster, 2).remove(0);
    assert_eq!((text(&record, "cause"), text(&record, "flowOutReason")), ("completed", ""), "{record}");

    let routing = facts(&cluster.data, "routing").unwrap();
    let turned_away = routing.iter().filter(|fact| text(fact, "name") == "ContactTurnedAway");
    assert_eq!(turned_away.count(), 1);
    let data = cluster.data.clone();
    cluster.stop();
    verify(&data);
}
