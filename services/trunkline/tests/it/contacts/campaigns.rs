//! A small campaign in each mode, from its document to its report.

use std::collections::BTreeMap;

use serde_json::{Value, json};
use tempfile::TempDir;
use trunkline_media::sip::message::{Message, Method};

use super::outbound::Side;
use crate::support::cluster::{Cluster, facts, int, list, text};
use crate::support::operator::{ALPHA, DOCUMENT, go_ready, sign_in};
use crate::support::{hold, until};

const CAMPAIGN: &str = "/v1/companies/cmp_alpha/campaigns/cpg_alpha";

/// A running campaign of Alpha with these further keys, and its carrier.
async fn campaign(dir: &TempDir, keys: &str, lead_count: u32) -> (Cluster, Side) {
    let mut carrier = Side::new("carrier").await;
    let operator = format!(
        "operator:\n  trunks: [{{ id: trk_carrier, address: '{}' }}]\n  rule_sets: [{{ id: rul_any }}]\n",
        carrier.ua.address
    );
    let company = format!(
        "    campaigns: [{{ id: cpg_alpha, queue: que_alpha, purpose: survey, caller_id: '{ALPHA}', {keys} }}]\n    flows:\n      \
         - {{ id: flw_notice, greeting_prompt: lead/due, queue: que_alpha }}\n"
    );
    let document = std::fs::read_to_string(DOCUMENT).unwrap().replace("operator:\n", &operator);
    let cluster = Cluster::with_operator(&dir.path().join("data"), &[]);
    let prompts = "prompts: [{ name: due, text: '{due}' }]\n";
    cluster.apply_text(dir.path(), &(document.replacen("    flows:\n", &company, 1) + prompts));
    carrier.ua.peer = cluster.sip();
    until("the campaign at the dialler", || {
        cluster.post(&format!("{CAMPAIGN}/switch"), &json!({ "running": true }))
    });
    let lead = |it| json!({ "values": { "phone": format!("+491713920001{it}"), "name": "Lea", "due": "2027-03-26" } });
    cluster
        .post(
            &format!("{CAMPAIGN}/leads"),
            &json!({ "leads": (0..lead_count).map(lead).collect::<Vec<_>>() }),
        )
        .unwrap();
    (cluster, carrier)
}

async fn at_work(cluster: &Cluster) -> Side {
    let phone = Side::registered(cluster, "2001").await;
    sign_in(cluster, "agt_1");
    go_ready(cluster, "agt_1");
    phone
}

#[track_caller]
fn hears_speech(side: &Side) {
    let is_speech = |packet: &Vec<u8>| packet.iter().any(|code| code & 0x7f < 0x50);
    assert!(std::iter::repeat_with(|| side.sound.hear()).take(1_000).any(|it| is_speech(&it)));
}

async fn is_hung_up_on(side: &Side) {
    let bye = side.ua.request(Method::Bye).await;
    side.ua.respond(&bye, 200, false).await;
}

/// Returns the header To.
async fn is_busy(carrier: &Side) -> String {
    let called = carrier.ua.request(Method::Invite).await;
    carrier.ua.respond(&called, 486, false).await;
    carrier.ua.request(Method::Ack).await;
    called.value("to").unwrap().to_owned()
}

/// Both hear each other. Then the lead hangs up, and the agent's line stays open.
async fn talks(carrier: &mut Side, called: &Message, agent: &mut Side, code: u8) {
    assert!(carrier.sound.reaches(&agent.sound, code) && agent.sound.reaches(&carrier.sound, code + 1));
    let bye = carrier.ua.inside_called(Method::Bye, called, 1);
    carrier.ua.send(&bye).await;
}

/// Waits for a report with these outcomes and for so many priced calls, stops the cluster, and checks its logs.
#[track_caller]
fn ends_with(cluster: Cluster, outcomes: &[(&str, &str)], item_count: usize) {
    until("the report", || {
        let report = cluster.get(&format!("{CAMPAIGN}/compliance"))?;
        let mut found: BTreeMap<&str, &str> =
            list(&report, "outcomes").iter().map(|it| (text(it, "name"), text(it, "count"))).collect();
        found.remove("not_placed");
        hold(found == outcomes.iter().copied().collect(), &report)
    });
    until("the priced calls", || {
        let listed = cluster.get("/v1/companies/cmp_alpha/items")?;
        hold(list(&listed, "items").len() == item_count, &listed)
    });
    cluster.stop_and_verify();
}

fn has_fact(cluster: &Cluster, log: &str, name: &str) {
    until(name, || {
        hold(facts(&cluster.data, log)?.iter().any(|it: &Value| it["name"] == name), "no such fact")
    });
}

#[tokio::test]
async fn an_agentless_call_speaks_the_leads_value_and_takes_an_opt_out() {
    let dir = TempDir::new().unwrap();
    let (cluster, mut carrier) =
        campaign(&dir, "mode: agentless, flow: flw_notice, opt_out_key: '9', lines: 1", 2).await;
    is_busy(&carrier).await;
    let called = carrier.answers().await;
    assert!(called.value("from").unwrap().contains(ALPHA), "{called:?}");
    // A silent line gets the flow after 2 s, which are 100 packets.
    hears_speech(&carrier);
    carrier.sound.press("9".parse().unwrap());
    is_hung_up_on(&carrier).await;
    has_fact(&cluster, "campaigns", "NumberSuppressed");
    let contacts = facts(&cluster.data, "contacts").unwrap();
    assert!(text(&contacts[0], "text").starts_with("a campaign calls "), "{}", contacts[0]);
    ends_with(cluster, &[("answered", "1"), ("busy", "1")], 0);
}

#[tokio::test]
async fn an_agent_leaves_a_message_and_takes_the_next_lead_without_a_wrap_up() {
    let dir = TempDir::new().unwrap();
    let (cluster, mut carrier) = campaign(&dir, "mode: progressive, machine_prompt: due, lines: 1", 2).await;
    let mut agent = at_work(&cluster).await;
    agent.answers().await;
    carrier.answers().await;
    let call = until("a hint", || {
        let call = cluster.get("/v1/agents/agt_1/call")?["call"].clone();
        hold(call["answeredBy"] == "ANSWERED_BY_UNKNOWN" && call["messageAvailable"] == true, &call)
            .map(|()| call)
    });
    cluster
        .post(
            &format!("/v1/contacts/{}:leaveMessage", text(&call, "contactId")),
            &json!({ "agentId": "agt_1" }),
        )
        .unwrap();
    // The message is nothing but the lead's value.
    hears_speech(&carrier);
    is_hung_up_on(&carrier).await;
    is_busy(&carrier).await;
    assert!(facts(&cluster.data, "agents").unwrap().iter().all(|it| it["name"] != "WrapUpStarted"));
    let machines = cluster.get(&format!("{CAMPAIGN}/compliance")).unwrap()["machines"].clone();
    assert_eq!((int(&machines, "messageLeftCount"), int(&machines["verdicts"][0], "machineCount")), (1, 1));
    ends_with(cluster, &[("busy", "1"), ("machine", "1")], 1);
}

#[tokio::test]
async fn a_preview_call_rings_the_agent_first_and_the_lead_second() {
    let dir = TempDir::new().unwrap();
    let (cluster, mut carrier) = campaign(&dir, "mode: preview", 2).await;
    let mut agent = at_work(&cluster).await;
    let dial = || {
        let taken = until("a lead", || {
            cluster.post("/v1/agents/agt_1/previews", &json!({ "campaignId": "cpg_alpha" }))
        });
        let path = format!("/v1/agents/agt_1/previews/{}/dial", text(&taken["lead"], "leadId"));
        until("a node for the call", || cluster.post(&path, &json!({})));
    };
    dial();
    agent.answers().await;
    let called = carrier.answers().await;
    assert!(called.value("from").unwrap().contains(ALPHA), "{called:?}");
    carrier.talks_and_hangs_up(&called, &mut agent).await;
    has_fact(&cluster, "campaigns", "AttemptSettled");
    dial();
    agent.answers().await;
    is_busy(&carrier).await;
    is_hung_up_on(&agent).await;
    ends_with(cluster, &[("busy", "1"), ("connected", "1")], 1);
}

#[tokio::test]
async fn a_preview_call_is_not_dialled_after_an_entry_that_came_while_its_agents_phone_rang() {
    let dir = TempDir::new().unwrap();
    let (cluster, _carrier) = campaign(&dir, "mode: preview", 1).await;
    let mut agent = at_work(&cluster).await;
    let taken =
        until("a lead", || cluster.post("/v1/agents/agt_1/previews", &json!({ "campaignId": "cpg_alpha" })));
    let path = format!("/v1/agents/agt_1/previews/{}/dial", text(&taken["lead"], "leadId"));
    until("a node for the call", || cluster.post(&path, &json!({})));
    cluster
        .post("/v1/companies/cmp_alpha/do-not-call", &json!({ "numbers": taken["lead"]["numbers"] }))
        .unwrap();
    agent.answers().await;
    is_hung_up_on(&agent).await;
    has_fact(&cluster, "campaigns", "PermitRevoked");
    ends_with(cluster, &[("failed", "1")], 0);
}

#[tokio::test]
async fn a_progressive_agent_keeps_its_line_and_leaves_it_for_an_inbound_caller() {
    let dir = TempDir::new().unwrap();
    let (cluster, mut carrier) = campaign(&dir, "mode: progressive, retry: { busy: 1s }", 2).await;
    let mut agent = at_work(&cluster).await;
    agent.answers().await;
    is_busy(&carrier).await;
    let called = carrier.answers().await;
    talks(&mut carrier, &called, &mut agent, 0x21).await;

    // The caller arrives while the last lead rings. That lead is served first, and the caller next.
    let called = carrier.ua.request(Method::Invite).await;
    carrier.ua.respond(&called, 180, false).await;
    let mut caller = Side::new("caller").await;
    caller.ua.peer = cluster.sip();
    let (invite, ok) = caller.ua.call_with("4917139200099", &ALPHA[1..], "inbound", caller.sound.sdp()).await;
    caller.sound.to(&ok);
    has_fact(&cluster, "agents", "StandByRecalled");
    carrier.ua.answer_with(&called, carrier.sound.sdp()).await;
    carrier.sound.to(&called);
    talks(&mut carrier, &called, &mut agent, 0x31).await;
    is_hung_up_on(&agent).await;
    agent.answers().await;
    assert!(caller.sound.reaches(&agent.sound, 0x41));
    caller.ua.bye(&invite, &ok).await;
    is_hung_up_on(&agent).await;
    ends_with(cluster, &[("busy", "1"), ("connected", "2")], 3);
}

#[tokio::test]
async fn a_predictive_campaign_without_a_budget_calls_one_lead_at_a_time_and_lets_its_agent_pause() {
    let dir = TempDir::new().unwrap();
    let (cluster, mut carrier) = campaign(&dir, "mode: predictive, abandon_prompt: beep", 5).await;
    let mut agent = at_work(&cluster).await;
    agent.answers().await;
    let called = carrier.answers().await;
    talks(&mut carrier, &called, &mut agent, 0x21).await;
    let called = carrier.ua.request(Method::Invite).await;
    carrier.ua.respond(&called, 180, false).await;
    cluster.post("/v1/agents/agt_1:goNotReady", &json!({ "reason": "break" })).unwrap();
    carrier.ua.respond(&called, 486, false).await;
    is_hung_up_on(&agent).await;
    until("the pause", || cluster.agents().and_then(|agents| hold(agents["agt_1"] == "not_ready", &agents)));
    ends_with(cluster, &[("busy", "1"), ("connected", "1")], 1);
}

#[tokio::test]
async fn a_list_is_dialled_by_its_filter_and_order_and_again_after_its_recycling() {
    let dir = TempDir::new().unwrap();
    let (cluster, carrier) =
        campaign(&dir, "mode: agentless, flow: flw_notice, lines: 1, attempts: 1, retry: { busy: never }", 1)
            .await;
    is_busy(&carrier).await;
    let supply = |state: &str, open_count: i64| {
        until(state, || {
            let first = cluster.get(&format!("{CAMPAIGN}/supply"))?["lists"][0].clone();
            hold(first["state"] == state && int(&first, "openCount") == open_count, &first).map(|()| first)
        })
    };
    let list = format!("{CAMPAIGN}/lists/{}", text(&supply("used_up", 0), "listId"));
    let post = |route: &str, body: Value| cluster.post(&format!("{list}/{route}"), &body).unwrap();
    let add = |nth: u32, due: &str| {
        let lead = json!({ "values": { "phone": format!("+491713920001{nth}"), "due": due } });
        cluster.post(&format!("{CAMPAIGN}/leads"), &json!({ "leads": [lead] })).unwrap();
    };
    post("settings", json!({ "paused": true }));
    (1..).zip(["28.03.2027", "2027-04-01", "14.02.2027"]).for_each(|(nth, due)| add(nth, due));
    let recycling = json!({ "recycling": { "outcomes": ["busy"], "attemptCount": 1 } });
    let counted = post("recycle/preview", recycling.clone());
    assert_eq!(int(&counted["counts"], "recycledCount"), 1);
    let since = post("recycle", recycling.clone())["recycledAtMs"].clone();
    assert_eq!(int(&post("recycle/undo", json!({ "sinceMs": since })), "closedCount"), 1);
    assert_eq!(post("recycle", recycling)["counts"], counted["counts"]);

    let until_april =
        json!({ "column": "due", "comparison": "COMPARISON_AT_MOST", "values": ["2027-03-31"] });
    post(
        "settings",
        json!({ "paused": false, "selection": { "conditions": [until_april], "orderColumn": "due" } }),
    );
    for nth in [3, 0, 1] {
        assert!(is_busy(&carrier).await.contains(&format!("1713920001{nth}")), "{nth}");
    }
    add(4, "2027-05-01");
    add(5, "2027-01-01");
    assert!(is_busy(&carrier).await.contains("17139200015"));
    assert_eq!(int(&supply("waiting", 2), "heldCount"), 2);
    until("the audit log", || {
        let entries = cluster.get("/v1/audit")?.to_string();
        hold(
            ["1 recycled", "1 closed again", "resumed, filter and order"]
                .iter()
                .all(|it| entries.contains(it)),
            &entries,
        )
    });
    ends_with(cluster, &[("busy", "5")], 0);
}

#[tokio::test]
async fn a_lead_that_rings_back_is_recognised_and_its_agent_calls_it_later_at_another_number() {
    let dir = TempDir::new().unwrap();
    let (cluster, carrier) = campaign(&dir, "mode: agentless, flow: flw_notice", 1).await;
    is_busy(&carrier).await;
    let (mut agent, mut caller) = (at_work(&cluster).await, Side::new("caller").await);
    caller.ua.peer = cluster.sip();
    let (invite, ok) = caller.ua.call_with("4917139200010", &ALPHA[1..], "inbound", caller.sound.sdp()).await;
    agent.answers().await;
    let lead = until("the lead at the desk", || {
        let linked = facts(&cluster.data, "campaigns")?
            .into_iter()
            .find(|it| it["name"] == "CallLinked")
            .ok_or("no link")?;
        let path = format!("/v1/agents/agt_1/contacts/{}/lead", text(&linked, "correlation_id"));
        cluster
            .get(&path)
            .and_then(|it| hold(it["linked"] == true && it["lead"]["name"] == "Lea", &it))
            .map(|()| path)
    });
    let mark = |body: Value| cluster.post(&format!("{lead}/mark"), &body);
    mark(json!({ "mark": "ATTEMPT_MARK_WRONG_PERSON" })).unwrap();
    assert!(
        mark(json!({ "mark": "ATTEMPT_MARK_ADD_NUMBER", "number": "030 555" }))
            .unwrap_err()
            .contains("no such telephone number")
    );
    mark(json!({ "mark": "ATTEMPT_MARK_ADD_NUMBER", "number": "0171 39200077" })).unwrap();
    until("a time that has not passed", || {
        let now_ms = int(&cluster.get(&format!("{CAMPAIGN}/supply"))?, "countedAtMs");
        mark(json!({ "mark": "ATTEMPT_MARK_CALL_LATER", "dueAtMs": now_ms + 2_000, "personal": true }))
    });
    caller.ua.bye(&invite, &ok).await;
    is_hung_up_on(&agent).await;

    let own = cluster.get("/v1/agents/agt_1/preview-campaigns").unwrap()["callbacks"].clone();
    assert_eq!(own, cluster.get(&format!("{CAMPAIGN}/callbacks")).unwrap()["callbacks"]);
    let lead_id = text(&own[0], "leadId");
    until("the callback's time", || cluster.post("/v1/agents/agt_1/previews", &json!({ "leadId": lead_id })));
    until("a node for the call", || {
        cluster.post(&format!("/v1/agents/agt_1/previews/{lead_id}/dial"), &json!({}))
    });
    agent.answers().await;
    assert!(is_busy(&carrier).await.contains("17139200077"));
    is_hung_up_on(&agent).await;
    for (address, own) in [("+4917139200010", false), ("+4917139200077", true)] {
        let exported = until("the export", || {
            cluster.post("/v1/companies/cmp_alpha/personal-data:export", &json!({ "address": address }))
        });
        assert_eq!(
            ["2027-03-26", "wrongPerson"].map(|it| exported.to_string().contains(it)),
            [own, !own],
            "{exported}"
        );
    }
    ends_with(cluster, &[("busy", "2")], 1);
}

#[tokio::test]
async fn a_call_outlasts_the_move_of_its_company_and_the_new_cell_settles_it() {
    let dir = TempDir::new().unwrap();
    let (cluster, mut carrier) = campaign(&dir, "mode: progressive, lines: 1", 1).await;
    cluster.raise_cells_to(2);
    let mut agent = at_work(&cluster).await;
    agent.answers().await;
    let called = carrier.answers().await;
    has_fact(&cluster, "contacts", "ContactConnected");
    let document = std::fs::read_to_string(dir.path().join("changed.yaml")).unwrap();
    let document = document
        .replace("    campaigns:", "    cell: 1\n    campaigns:")
        .replace("name: One,", "name: One, cell: 1,");
    cluster.apply_text(dir.path(), &document);
    let in_new_cell = |words: &str| {
        until(words, || {
            let all = facts(&cluster.data, "campaigns")?;
            hold(all.iter().any(|it| int(it, "cell") == 1 && it.to_string().contains(words)), all)
        });
    };
    in_new_cell("move: arrived");
    talks(&mut carrier, &called, &mut agent, 0x21).await;
    in_new_cell("AttemptSettled");
    ends_with(cluster, &[("connected", "1")], 1);
}
