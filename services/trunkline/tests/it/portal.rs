//! What administrators and agents do in the portal, against a whole process: people and keys, scripts and notes, and the audit
//! trail.
use crate::support;

use std::path::Path;
use std::time::SystemTime;

use serde_json::{Value, json};
use support::cluster::{Cluster, ask, field, list, text, told, trunkline, verify};
use support::operator::{ALPHA_KEY, DOCUMENT, go_ready, sign_in};
use support::{hold, now, until};
use tempfile::TempDir;
use trunkline_agent_state_api::v1::agent_state_service_client::AgentStateServiceClient;
use trunkline_agent_state_api::v1::{ForcePresenceRequest, PresenceWanted};
use trunkline_runtime::grpc;

/// An e-mail queue with wrap-up, a script, and wrap-up codes for e-mails.
fn operate(cluster: &Cluster, dir: &Path) {
    let desk = "    wrap_up_codes: [{ code: sale, meaning: Contract signed }, { code: question }]\n    scripts:\n      \
                - { id: scr_greeting, title: Greeting, text: \"# Hello\" }\n";
    let letters =
        "      - { id: que_letters, name: Letters, channel: email, offer_timeout: 60s, wrap_up: 60s }\n";
    let trunk = "operator:\n  trunks: [{ id: trk_carrier, address: \"127.0.0.1:9\" }]\n";
    let document = std::fs::read_to_string(DOCUMENT).unwrap().replacen("operator:\n", trunk, 1);
    let document = document.replacen("    flows:\n", &format!("{letters}{desk}    flows:\n"), 1).replacen(
        "sip_password: test-2001",
        "sip_password: test-2001, channels: [{ channel: email }]",
        1,
    );
    cluster.apply_text(dir, &document);
    // Until agent-state knows the queue, an e-mail from it has no wrap-up.
    until("the agent's new channel", || {
        let listed = cluster.get("/v1/agents")?;
        let agent = list(&listed, "agents").iter().find(|it| text(it, "agent_id") == "agt_1");
        let mut channels = agent.into_iter().flat_map(|it| list(it, "channels"));
        hold(channels.any(|it| text(it, "channel") == "CHANNEL_EMAIL"), &listed)
    });
}

/// Forces `agt_1` to be not ready, without the gateway.
fn force_directly(data: &Path) {
    let endpoints: Value =
        serde_json::from_slice(&std::fs::read(data.join("endpoints.json")).unwrap()).unwrap();
    let address = endpoints["grpc"]["agent-state"].as_str().unwrap();
    let request = ForcePresenceRequest {
        command_id: "cmd_force".to_owned(),
        agent_id: "agt_1".to_owned(),
        presence: PresenceWanted::NotReady.into(),
        author: "sven".to_owned(),
        reason: "course".to_owned(),
        not_ready_reason: "training".to_owned(),
        duration_ms: 0,
    };
    now(async move || {
        AgentStateServiceClient::new(grpc::channel(address)).force_presence(request).await.map(drop)
    })
    .unwrap();
}

/// The output of `trunkline audit`, as `actor action subject`.
fn audited(data: &Path) -> Result<Vec<String>, String> {
    let output = trunkline(&["audit", "--json", "--data", &data.display().to_string()]);
    let (code, stdout, stderr) = told(&output);
    hold(code == Some(0), (code, &stderr))?;
    let entry = |line: &str| {
        let it: Value = serde_json::from_str(line).map_err(|error| format!("{error}: {line}"))?;
        Ok(format!("{} {} {}", text(&it, "actor"), text(&it, "action"), text(&it, "subject")))
    };
    stdout.lines().map(entry).collect()
}

#[test]
fn an_agent_sees_scripts_and_earlier_notes_and_writes_down_what_a_contact_came_to() {
    let dir = TempDir::new().unwrap();
    let data = dir.path().join("data");
    let cluster = Cluster::with_operator(&data, &[]);
    operate(&cluster, dir.path());
    sign_in(&cluster, "agt_1");
    go_ready(&cluster, "agt_1");
    let open = json!({ "queueId": "que_letters", "reference": "T-1", "subject": "A lamp", "author": "desk" });
    let opened =
        ask(cluster.http(), "POST", "/v1/companies/cmp_alpha/contacts", ALPHA_KEY, Some(&open)).unwrap();
    let contact_id = text(&opened.1, "contact_id").to_owned();
    let desk = format!("/v1/agents/agt_1/contacts/{contact_id}");
    let shown = until("the letter at the desk", || cluster.get(&desk));
    assert_eq!(text(&list(&shown, "scripts")[0], "title"), "Greeting");
    assert_eq!(text(&list(&shown, "wrap_up_codes")[0], "meaning"), "Contract signed");
    assert!(cluster.get(&desk.replace("agt_1", "agt_2")).is_err(), "it is at no other desk");

    let act = |path: String, body: Value| cluster.post(&path, &body);
    until("the offer", || act(format!("/v1/contacts/{contact_id}:take"), json!({ "agentId": "agt_1" })));
    until("the conversation", || {
        act("/v1/agents/agt_1:noteContact".to_owned(), json!({ "note": "Wants a red one" }))
    });
    let tomorrow = SystemTime::UNIX_EPOCH.elapsed().unwrap().as_millis() + 86_400_000;
    let promise = json!({ "queueId": "que_alpha", "number": "+4917139200003", "own": true, "reference": "P-1",
                          "dueAtMs": tomorrow.to_string() });
    let promised = || act("/v1/agents/agt_1/callbacks".to_owned(), promise.clone()).unwrap();
    let first = promised();
    assert_eq!(text(&promised(), "contact_id"), text(&first, "contact_id"), "a retry promises nothing");
    act(format!("/v1/contacts/{contact_id}:complete"), json!({ "agentId": "agt_1" })).unwrap();
    let finish = |code: &str| act("/v1/agents/agt_1:finishWrapUp".to_owned(), json!({ "wrapUpCode": code }));
    until("the refusal of a strange code", || match finish("nonsense") {
        Err(refused) if refused.contains("UNKNOWN_WRAP_UP_CODE") => Ok(()),
        other => Err(format!("{other:?}")),
    });
    act("/v1/agents/agt_1:noteContact".to_owned(), json!({ "note": "Paid at once" })).unwrap();
    finish("sale").unwrap();
    let late = act("/v1/agents/agt_1:noteContact".to_owned(), json!({ "note": "Too late" })).unwrap_err();
    assert!(late.contains("400"), "{late}");
    until("the notes in the contact's story", || {
        let story = cluster.get(&format!("/v1/companies/cmp_alpha/contacts/{contact_id}"))?;
        let notes: Vec<&str> = list(&story, "notes").iter().map(|it| text(it, "text")).collect();
        hold(notes == ["Wants a red one", "Paid at once"] && text(&story, "wrap_up_code") == "sale", &story)
    });
    cluster.stop();
    verify(&data);
}

#[test]
fn who_changed_people_and_keys_and_looked_at_contacts_stands_in_a_log_that_cannot_be_changed() {
    let dir = TempDir::new().unwrap();
    let data = dir.path().join("data");
    let cluster = Cluster::with_operator(&data, &[]);
    let ines = json!({ "login": "ines", "name": "Ines", "role": "ROLE_MANAGER", "companies": ["cmp_alpha"] });
    cluster.post("/v1/people", &ines).unwrap();
    let made = cluster.post("/v1/keys", &json!({ "name": "reports", "companyId": "cmp_alpha" })).unwrap();
    let secret = text(&made, "secret").to_owned();
    until("the new key to open", || {
        let (status, answer) = ask(cluster.http(), "GET", "/v1/companies/cmp_alpha/live", &secret, None)?;
        hold(status == 200, answer)
    });
    let invited = cluster.post("/v1/people/ines:invite", &json!({})).unwrap();
    let link = text(&invited, "path").trim_start_matches("/welcome#");
    let chosen = json!({ "link": link, "password": "a long sentence" });
    let signed_in = until("the gateway to know the person", || {
        let (status, answer) = ask(cluster.http(), "POST", "/session/password", "", Some(&chosen))?;
        hold(status == 200, &answer)?;
        Ok(answer)
    });
    assert_eq!(text(&signed_in, "name"), "Ines");
    sign_in(&cluster, "agt_1");
    // Once straight at agent-state, once through the gateway: each is audited once.
    force_directly(&data);
    let force = json!({ "presence": "PRESENCE_WANTED_SIGNED_OUT", "author": "sven", "reason": "went home" });
    cluster.post("/v1/agents/agt_1:force", &force).unwrap();
    // The process dies at once: its audit entries are not lost.
    cluster.kill();
    let cluster = Cluster::start(&data, &[]);
    until("all that was done", || {
        let told = audited(&data)?;
        let done = ["person_added ines", "key_added reports", "person_invited ines"];
        let done = done.iter().all(|it| told.iter().any(|line| line.ends_with(it)));
        let also = ["reports key_used ", "ines password_set ", "ines signed_in "];
        hold(done && also.iter().all(|it| told.iter().any(|line| line == it)), told)
    });
    let forced = until("the forced state", || {
        let page = cluster.get("/v1/audit?action=agent_forced")?;
        let entries = list(&page, "entries").iter().map(|it| field(it, "entry"));
        let lines = entries
            .map(|it| ["actor_kind", "actor", "subject", "detail"].map(|name| text(it, name)).join(" "));
        let mut lines: Vec<String> = lines.collect();
        lines.sort();
        hold(lines.len() >= 2, &page).map(|()| lines)
    });
    assert_eq!(
        forced,
        [
            "command sven agt_1 not ready (training); reason: course",
            "key operator agt_1 signed out; reason: went home"
        ]
    );
    let keys = cluster.get("/v1/keys").unwrap();
    let key = list(&keys, "keys").iter().find(|it| text(it, "name") == "reports").unwrap();
    assert_eq!(text(key, "last_address"), "127.0.0.1", "{key}");
    let page = cluster.get("/v1/audit?pageSize=1&action=person_added").unwrap();
    assert_eq!(text(field(&list(&page, "entries")[0], "entry"), "subject"), "ines");
    cluster.stop();

    let audit = |more: &[&str]| {
        let data = data.display().to_string();
        told(&trunkline(&[&["audit", "verify", "--data", data.as_str()], more].concat()))
    };
    let (code, stdout, stderr) = audit(&[]);
    assert_eq!(code, Some(0), "{stderr}");
    let noted = stdout.trim().rsplit(' ').next().unwrap().to_owned();
    assert_eq!(audit(&["--noted", &noted]).0, Some(0));
    let (number, _) = noted.split_once(':').unwrap();
    let (code, _, stderr) = audit(&["--noted", &format!("{number}:{}", "0".repeat(64))]);
    assert!(code != Some(0) && stderr.contains("another digest"), "{stderr}");
    verify(&data);
}
