//! Contacts without an incoming call, in the whole cluster: e-mails beside calls, and a callback that was arranged.
use crate::support;
use crate::ua;

use std::path::Path;

use serde_json::{Value, json};
use support::cluster::{Cluster, ask, facts, field, list, text, verify};
use support::operator::{
    ALPHA, ALPHA_KEY, Answer, at_work, connected_caller, document_with, go_ready, sign_in,
};
use support::{hold, until};
use tempfile::TempDir;
use trunkline_media::sip::message::Method;
use ua::Ua;

/// Longer than anything here may take.
const CUSTOMER: &str = "+4917139200001";

/// An operator whose agents answer e-mails between calls; a call interrupts an e-mail.
fn operate(cluster: &Cluster, dir: &Path, trunk: &str) {
    let letters = "      - id: que_letters\n        name: Letters\n        channel: email\n        tier: 1\n\
                   \x20       offer_timeout: 60s\n        reoffer_after: 1s\n";
    let serves = ", channels: [{ channel: voice }, { channel: email, capacity: 2, interrupted_by: [voice] }]";
    let agents = ["2001", "2002"].map(|user| format!("sip_password: test-{user}"));
    let changes = [
        ("    flows:\n      - { id: flw_alpha,", format!("{letters}    flows:\n      - {{ id: flw_alpha,")),
        ("operator:\n", format!("operator:\n  trunks: [{{ id: trk_carrier, address: \"{trunk}\" }}]\n")),
        (&agents[0], format!("{}{serves}", agents[0])),
        (&agents[1], format!("{}{serves}", agents[1])),
    ];
    let changes = changes.each_ref().map(|(before, after)| (*before, after.as_str()));
    cluster.apply_text(dir, &document_with(&changes));
}

/// `POST` with the company's own key.
fn alpha(cluster: &Cluster, path: &str, body: &Value) -> (u16, Value) {
    ask(cluster.http(), "POST", &format!("/v1/companies/cmp_alpha/{path}"), ALPHA_KEY, Some(body)).unwrap()
}

fn letter(cluster: &Cluster, reference: &str) -> String {
    let body =
        json!({ "queueId": "que_letters", "reference": reference, "subject": "A lamp", "author": "desk" });
    let (status, opened) = alpha(cluster, "contacts", &body);
    assert_eq!(status, 200, "{opened}");
    text(&opened, "contact_id").to_owned()
}

/// How many facts of a name a contact has.
fn count(data: &Path, contact_id: &str, name: &str) -> Result<usize, String> {
    let all = facts(data, "contacts")?;
    Ok(all.iter().filter(|it| text(it, "name") == name && text(it, "stream") == contact_id).count())
}

#[track_caller]
fn comes_to(data: &Path, contact_id: &str, name: &str, times: usize) {
    until(name, || {
        let seen = count(data, contact_id, name)?;
        hold(seen == times, seen)
    });
}

#[test]
fn letters_fill_the_time_between_calls_and_are_lost_neither_by_a_call_nor_by_a_restart() {
    let dir = TempDir::new().unwrap();
    let data = dir.path().join("data");
    let cluster = Cluster::with_operator(&data, &[]);
    operate(&cluster, dir.path(), "127.0.0.1:9");
    let _phone = at_work(&cluster, dir.path(), "agt_1", &[Answer::Talk]);

    let first = letter(&cluster, "T-1");
    assert_eq!(letter(&cluster, "T-1"), first, "a retry opens nothing");
    comes_to(&data, &first, "OfferAlerting", 1);
    let deed = |cluster: &Cluster, contact_id: &str, verb: &str, agent_id: &str| {
        cluster.post(&format!("/v1/contacts/{contact_id}:{verb}"), &json!({ "agentId": agent_id }))
    };
    let not_theirs = deed(&cluster, &first, "take", "agt_2").unwrap_err();
    assert!(not_theirs.contains("not offered to this agent"), "{not_theirs}");
    deed(&cluster, &first, "take", "agt_1").unwrap();
    deed(&cluster, &first, "take", "agt_1").expect("a retry changes nothing");
    comes_to(&data, &first, "ContactConnected", 1);

    // A call interrupts the e-mail for its duration, and no caller is turned away because of the e-mail.
    let mut caller = connected_caller(&cluster, dir.path(), "+4917139200002", ALPHA);
    until("a conversation beside the letter", || {
        let agents = cluster.get("/v1/agents")?;
        hold(agents.to_string().contains("CHANNEL_EMAIL") && agents.to_string().contains("TALKING"), agents)
    });
    caller.hang_up();
    assert_eq!(count(&data, &first, "ContactEnded").unwrap(), 0);

    // A second e-mail waits at the desk when the process dies: neither is lost, and the first stays with its agent.
    let second = letter(&cluster, "T-2");
    comes_to(&data, &second, "OfferAlerting", 1);
    cluster.kill();
    let cluster = Cluster::start(&data, &[]);
    for contact_id in [&first, &second] {
        assert_eq!(letter(&cluster, if contact_id == &first { "T-1" } else { "T-2" }), *contact_id);
        until("the agent to have it", || deed(&cluster, contact_id, "take", "agt_1"));
        deed(&cluster, contact_id, "complete", "agt_1").unwrap();
        comes_to(&data, contact_id, "ContactEnded", 1);
    }
    // An agent who signs out gives up the e-mail; an agent needs no phone for e-mail.
    let third = letter(&cluster, "T-3");
    comes_to(&data, &third, "OfferAlerting", 1);
    deed(&cluster, &third, "take", "agt_1").unwrap();
    sign_in(&cluster, "agt_2");
    go_ready(&cluster, "agt_2");
    cluster.post("/v1/agents/agt_1:signOut", &json!({})).unwrap();
    comes_to(&data, &third, "OfferAlerting", 2);
    deed(&cluster, &third, "take", "agt_2").unwrap();
    deed(&cluster, &third, "complete", "agt_2").unwrap();
    comes_to(&data, &third, "ContactEnded", 1);
    let gone = deed(&cluster, &first, "complete", "agt_1").unwrap_err();
    assert!(gone.contains("404"), "{gone}");
    // Invalid requests are refused with their reason, and another company's contact is not found.
    for (path, body, status, why) in [
        ("contacts", json!({ "queueId": "que_alpha", "author": "desk" }), 400, "que_alpha is for voice"),
        ("contacts", json!({ "queueId": "que_beta", "author": "desk" }), 400, "que_beta"),
        ("contacts", json!({ "queueId": "que_letters" }), 400, "author has 0 bytes"),
        ("callbacks", json!({ "queueId": "que_alpha", "author": "desk", "number": "12" }), 400, "number"),
        ("contacts/ctc_nobody:close", json!({}), 404, "ctc_nobody"),
    ] {
        let (code, answer) = alpha(&cluster, path, &body);
        assert!(code == status && answer.to_string().contains(why), "{path} {body}: {code} {answer}");
    }
    cluster.stop();
    verify(&data);
}

#[test]
fn a_customer_is_called_at_its_time_by_the_agent_it_was_promised() {
    let dir = TempDir::new().unwrap();
    let data = dir.path().join("data");
    let runtime = tokio::runtime::Runtime::new().unwrap();
    let mut carrier = runtime.block_on(Ua::new("127.0.0.1:9".parse().unwrap()));
    let cluster = Cluster::with_operator(&data, &[]);
    carrier.peer = cluster.sip();
    operate(&cluster, dir.path(), &carrier.address.to_string());
    // An agent is free, but not the requested one.
    let _other = at_work(&cluster, dir.path(), "agt_3", &[Answer::Talk]);
    let now_ms = std::time::SystemTime::UNIX_EPOCH.elapsed().unwrap().as_millis() as i64;
    let arranged = json!({
        "queueId": "que_alpha", "number": CUSTOMER, "dueAtMs": (now_ms + 2_000).to_string(), "agentId": "agt_4",
        "ownedForMs": "3600000", "subject": "The offer we spoke of", "author": "agt_4"
    });
    let (status, opened) = alpha(&cluster, "callbacks", &arranged);
    assert_eq!(status, 200, "{opened}");
    let contact_id = text(&opened, "contact_id").to_owned();
    comes_to(&data, &contact_id, "ContactQueueRequested", 1);
    until("why it waits", || {
        let why = cluster.get(&format!("/v1/contacts/{contact_id}/explain"))?;
        hold(
            text(&why, "reason") == "waits_for_agent" && text(field(&why, "wanted"), "agent_id") == "agt_4",
            why,
        )
    });
    let _owner = at_work(&cluster, dir.path(), "agt_4", &[Answer::Talk]);
    runtime.block_on(async {
        let called = carrier.request(Method::Invite).await;
        assert_eq!(called.uri().unwrap(), format!("sip:{CUSTOMER}@{}", carrier.address));
        let from = called.value("from").unwrap();
        assert!(from.contains(ALPHA.trim_start_matches('+')), "the company's number is shown: {from}");
        carrier.respond(&called, 200, true).await;
        carrier.request(Method::Ack).await;
        comes_to(&data, &contact_id, "ContactConnected", 1);
        let bye = carrier.inside_called(Method::Bye, &called, 1);
        carrier.send(&bye).await;
        assert_eq!(carrier.answer(Method::Bye).await.status(), Some(200));
    });
    comes_to(&data, &contact_id, "ContactEnded", 1);
    let connected = facts(&data, "contacts").unwrap();
    let connected = connected.iter().find(|it| text(it, "name") == "ContactConnected").unwrap();
    assert!(connected.to_string().contains("agt_4"), "{connected}");

    // A cancelled callback rings no agent.
    let later = json!({
        "queueId": "que_alpha", "number": CUSTOMER, "dueAtMs": (now_ms + 86_400_000).to_string(), "author": "desk"
    });
    let (_, opened) = alpha(&cluster, "callbacks", &later);
    let contact_id = text(&opened, "contact_id").to_owned();
    until("the list of what is to come", || {
        let listed = cluster.get("/v1/companies/cmp_alpha/callbacks")?;
        let [callback] = list(&listed, "callbacks") else { return Err(listed.to_string()) };
        hold(text(field(callback, "contact"), "contact_id") == contact_id, callback)
    });
    assert_eq!(alpha(&cluster, &format!("contacts/{contact_id}:close"), &json!({})).0, 200);
    comes_to(&data, &contact_id, "ContactEnded", 1);
    cluster.stop();
    verify(&data);
}
