//! Cases that return through the router, their lists, and their time on the invoice.

mod merges;

use std::collections::BTreeSet;

use jiff::Timestamp;
use serde_json::{Value, json};
use tempfile::TempDir;

use super::Centre;
use super::threads::post;
use crate::support::cluster::{Cluster, facts, int, list, text, verify};
use crate::support::operator::{go_ready, sign_in, sign_out};
use crate::support::{hold, until};

/// Agents 1 and 2 work for Alpha, and agent 3 does not.
const DOCUMENT: &str = "
operator: { id: opr_test, name: Test, time_zone: UTC }
skills: [{ id: skl_alpha, name: Alpha }]
companies:
  - id: cmp_alpha
    name: Alpha
    service_level_threshold: 20s
    queues:
      - { id: que_chat, name: Chat, channel: chat, required_skills: [skl_alpha], offer_timeout: 5m, wrap_up: 1s, reoffer_after: 1s }
    inboxes: [{ id: inb_app, name: App, queue: que_chat, api: {} }]
    contracts:
      - id: ctr_alpha
        version: 1
        effective_from: 2026-01-01
        prices:
          - { name: contacts, measure: contacts, price: 2.00 EUR each }
          - { name: time, measure: contact_time, price: 30.00 EUR per hour }
agents:
  - { id: agt_1, name: One, skills: [skl_alpha], channels: [{ channel: chat, capacity: 3 }] }
  - { id: agt_2, name: Two, skills: [skl_alpha], channels: [{ channel: chat, capacity: 3 }] }
  - { id: agt_3, name: Three, channels: [{ channel: chat, capacity: 3 }] }
api_keys: [{ name: operator, key_sha256: 0ff86987c8ca08303de41f67acd9dda633b6ac174e05534d0d365f8299ae30fc }]
";

/// The thread's live contact, once the agent has been offered it and has taken it.
fn take(cluster: &Cluster, agent_id: &str, thread_id: &str) -> String {
    until(&format!("{agent_id} to get the case"), || {
        let thread = cluster.get(&format!("/v1/agents/{agent_id}/threads/{thread_id}"))?;
        let contact_id = text(&thread["thread"], "contact_id");
        cluster.post(&format!("/v1/contacts/{contact_id}:take"), &json!({ "agentId": agent_id }))?;
        Ok(contact_id.to_owned())
    })
}

fn at_work(cluster: &Cluster, agent_id: &str) {
    sign_in(cluster, agent_id);
    go_ready(cluster, agent_id);
}

fn complete(cluster: &Cluster, agent_id: &str, contact_id: &str) {
    cluster.post(&format!("/v1/contacts/{contact_id}:complete"), &json!({ "agentId": agent_id })).unwrap();
}

fn listed(cluster: &Cluster, agent_id: &str, query: &str) -> Vec<String> {
    let page = until("the list", || cluster.get(&format!("/v1/agents/{agent_id}/cases?{query}")));
    let line = |row: &Value| format!("{}: {}", text(row, "owner_name"), text(row, "subject"));
    list(&page, "rows").iter().map(line).collect()
}

/// A month may end during a test.
fn months_since(at_ms: i64) -> BTreeSet<String> {
    let month = |at_ms: i64| Timestamp::from_millisecond(at_ms).unwrap().strftime("%Y-%m").to_string();
    [at_ms, at_ms + 3_600_000].map(month).into()
}

#[track_caller]
fn until_billed(cluster: &Cluster, months: &BTreeSet<String>, contact_count: i64) {
    until("the contacts on the invoice", || {
        let statement = |month| cluster.get(&format!("/v1/companies/cmp_alpha/reconciliation?month={month}"));
        let statements: Vec<Value> = months.iter().map(statement).collect::<Result<_, _>>()?;
        let rows = statements.iter().flat_map(|it| list(it, "sections")).flat_map(|it| list(it, "rows"));
        let billed_count: i64 =
            rows.filter(|it| it["kind"] == "billed").map(|it| int(it, "piece_count")).sum();
        let explained = statements.iter().all(|it| int(it, "unexplained_count") == 0);
        hold(billed_count == contact_count && explained, &statements)
    });
}

#[test]
fn a_case_returns_to_its_owner_or_a_colleague_also_after_a_kill_and_its_work_is_billed() {
    let dir = TempDir::new().unwrap();
    let centre = Centre::run_in(dir);
    let cluster = &centre.cluster;
    cluster.apply_text(centre.dir.path(), DOCUMENT);
    at_work(cluster, "agt_1");
    let posted = until("the inbox", || post(cluster.http(), "ann@example.com", "Where is my parcel?"));
    let thread_id = text(&posted, "thread_id");
    let of_one = format!("/v1/agents/agt_1/threads/{thread_id}");
    let soon = |cluster: &Cluster| {
        let saved = cluster.post(&format!("{of_one}/case"), &json!({})).unwrap();
        int(&saved["case"], "changed_at_ms") + 1
    };

    let first = take(cluster, "agt_1", thread_id);
    let at_desk = format!("/v1/agents/agt_1/contacts/{first}");
    cluster
        .post(&format!("{at_desk}:reply"), &json!({ "text": "I will ask", "lastSeenNumber": "1" }))
        .unwrap();
    let opened = json!({ "title": "Parcel", "addTags": ["Entrepo\u{302}t"], "dueInMs": "3600000" });
    let case = cluster.post(&format!("{at_desk}/case"), &opened).unwrap()["case"].take();
    assert_eq!((&case["ownerAgentId"], &case["tags"]), (&json!("agt_1"), &json!(["entrepôt"])));
    complete(cluster, "agt_1", &first);
    for (agent_id, query, found) in [
        ("agt_1", "ownership=CASE_OWNERSHIP_OWN", true),
        ("agt_2", "ownership=CASE_OWNERSHIP_OWN", false),
        ("agt_2", "tag=ENTREP%C3%94T&companyId=cmp_alpha", true),
        ("agt_2", "tag=refund", false),
        ("agt_2", "list=CASE_LIST_OVERDUE", false),
        ("agt_3", "", false),
    ] {
        let expected = Vec::from_iter(found.then_some("One: Parcel"));
        assert_eq!(listed(cluster, agent_id, query), expected, "{agent_id} {query}");
    }
    assert!(cluster.get(&format!("/v1/agents/agt_3/threads/{thread_id}")).unwrap_err().contains("404"));
    let to_stranger = cluster.post(&format!("{of_one}/case"), &json!({ "ownerAgentId": "agt_3" }));
    assert!(to_stranger.unwrap_err().contains("CANNOT_OWN"));
    let second_case =
        cluster.post(&format!("{of_one}/case"), &json!({ "caseNumber": "0", "title": "Other" }));
    assert!(second_case.unwrap_err().contains("CASE_CHANGED"));

    // Agent 1 has been idle for longer, and the owner gets the case all the same.
    at_work(cluster, "agt_2");
    until("routing to know both agents", || {
        let queues = cluster.get("/v1/queues")?;
        hold(list(&queues, "queues").iter().any(|it| it["readyAgentCount"] == 2), &queues)
    });
    let snoozed = json!({ "ownerAgentId": "agt_2", "snoozedUntilMs": soon(cluster).to_string() });
    cluster.post(&format!("{of_one}/case"), &snoozed).unwrap();
    complete(cluster, "agt_2", &take(cluster, "agt_2", thread_id));

    for agent_id in ["agt_1", "agt_2"] {
        sign_out(cluster, &cluster.data, agent_id);
    }
    cluster.post(&format!("{of_one}/case"), &json!({ "dueAtMs": soon(cluster).to_string() })).unwrap();
    let centre = centre.restart(|| {});
    let cluster = &centre.cluster;
    at_work(cluster, "agt_1");
    complete(cluster, "agt_1", &take(cluster, "agt_1", thread_id));
    assert_eq!(listed(cluster, "agt_1", "list=CASE_LIST_OVERDUE"), ["Two: Parcel"]);
    let counts = cluster.get("/v1/agents/agt_2/caseCounts").unwrap();
    let own = |it: &Value| (text(it, "list").to_owned(), it["ownCount"].clone());
    let expected = ["CASE_LIST_OPEN", "CASE_LIST_OVERDUE"].map(|it| (it.to_owned(), json!(1)));
    assert_eq!(list(&counts, "counts").iter().map(own).collect::<Vec<_>>(), expected);

    let asked = cluster.post(&format!("{of_one}:work"), &json!({})).unwrap();
    let last = take(cluster, "agt_1", thread_id);
    assert_eq!(text(&asked, "contact_id"), last);
    let reply = json!({ "text": "It left today", "lastSeenNumber": "2" });
    cluster.post(&format!("/v1/agents/agt_1/contacts/{last}:reply"), &reply).unwrap();
    complete(cluster, "agt_1", &last);

    let company = "/v1/companies/cmp_alpha";
    until("three contacts of the case", || {
        let contacts = cluster.get(&format!("{company}/contacts?origin=case"))?;
        let served = |it: &&Value| it["cause"] == "completed" && it["completionResult"] == "";
        hold(list(&contacts, "contacts").iter().filter(served).count() == 3, &contacts)
    });
    let months = months_since(int(&cluster.get(&of_one).unwrap()["thread"], "opened_at_ms"));
    until_billed(cluster, &months, 4);
    until("the work among the chats of the report", || {
        let mut handled_count = 0;
        for month in &months {
            let report = cluster.get(&format!("{company}/report?period={month}&channel=chat"))?;
            handled_count += int(&report["total"], "handled_count");
        }
        hold(handled_count == 4, handled_count)
    });

    let close =
        || cluster.post(&format!("{of_one}/case"), &json!({ "status": "CASE_STATUS_CLOSED" })).unwrap();
    assert_eq!(close(), close());
    let late_tag = cluster.post(&format!("{of_one}/case"), &json!({ "addTags": ["late"] }));
    assert!(late_tag.unwrap_err().contains("CASE_CHANGED"));
    verify(&cluster.data);
}

#[test]
fn a_returned_case_does_not_wait_for_a_busy_owner_that_has_left_its_company() {
    let centre = Centre::run_in(TempDir::new().unwrap());
    let (cluster, document) = (&centre.cluster, DOCUMENT.replace("capacity: 3", "capacity: 1"));
    cluster.apply_text(centre.dir.path(), &document);
    at_work(cluster, "agt_1");
    let write = |address| until("the inbox", || post(cluster.http(), address, address));
    let (of_ann, of_ben) = ("ann@example.com", "ben@example.com");
    let thread_id = text(&write(of_ann), "thread_id").to_owned();
    complete(cluster, "agt_1", &take(cluster, "agt_1", &thread_id));
    take(cluster, "agt_1", text(&write(of_ben), "thread_id"));
    at_work(cluster, "agt_2");
    let path = format!("/v1/agents/agt_1/threads/{thread_id}/case");
    let opened = cluster.post(&path, &json!({})).unwrap();
    cluster.post(&path, &json!({ "dueAtMs": opened["case"]["changedAtMs"] })).unwrap();
    until("the case to wait for its owner", || {
        let wanted =
            facts(&cluster.data, "routing")?.iter().any(|it| it.to_string().contains("owns the case"));
        hold(wanted, "not yet")
    });
    cluster.apply_text(centre.dir.path(), &document.replace("name: One, skills: [skl_alpha],", "name: One,"));
    take(cluster, "agt_2", &thread_id);
}
