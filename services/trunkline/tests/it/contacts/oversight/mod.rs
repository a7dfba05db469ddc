//! What a client controls, through a whole process: approvals, the exam of its agents, and its trial.

mod knowledge;

use std::io::{Read, Write};
use std::net::TcpStream;
use std::path::Path;

use serde_json::{Value, json};
use tempfile::TempDir;

use crate::support::cluster::{Cluster, ask, list, text, told, trunkline, verify};
use crate::support::operator::{ALPHA_KEY, DOCUMENT, go_ready, sign_in};
use crate::support::{hold, until};

const ALPHA: &str = "/v1/companies/cmp_alpha";

/// Applies the tests' operator with more keys for Alpha, an e-mail queue, a manager and an agent. Returns the output.
fn apply(cluster: &Cluster, dir: &Path, alpha: &str, flags: &[&str]) -> String {
    let letters = "      - { id: que_letters, name: Letters, channel: email, offer_timeout: 60s }\n";
    let document = std::fs::read_to_string(DOCUMENT).unwrap();
    let document = document.replacen("    flows:\n", &format!("{letters}{alpha}    flows:\n"), 1);
    let document = document.replacen("test-2001", "test-2001, channels: [{ channel: email }]", 1);
    let hash = trunkline_model::samples::person("ines", trunkline_model::facts::Role::Manager).password_hash;
    let people = format!(
        "people:\n  - {{ login: ines, name: Ines, role: manager, companies: [cmp_alpha], password: \"{hash}\" }}\n  \
         - {{ login: one, name: One, role: agent, agent: agt_1, password: \"{hash}\" }}\n"
    );
    let path = dir.join("overseen.yaml");
    std::fs::write(&path, document + &people).unwrap();
    let (path, data) = (path.display().to_string(), cluster.data());
    let (code, stdout, stderr) =
        told(&trunkline(&[&["apply", "-f", &path, "--data", &data], flags].concat()));
    assert_eq!(code, Some(0), "{stdout}{stderr}");
    stdout + &stderr
}

/// A person's session cookie.
struct Browser(String);

impl Browser {
    fn sign_in(cluster: &Cluster, login: &str) -> Self {
        until("the gateway to know the person", || {
            let answer = Self(String::new()).raw(
                cluster,
                "/session",
                Some(json!({"login": login, "password": "correct horse"})),
            );
            let set = answer
                .lines()
                .find_map(|line| line.strip_prefix("set-cookie: "))
                .ok_or_else(|| answer.clone())?;
            Ok(Self(format!("cookie: {}\r\n", set.split(';').next().unwrap())))
        })
    }

    fn raw(&self, cluster: &Cluster, path: &str, body: Option<Value>) -> String {
        let (method, body) = body.map_or(("GET", String::new()), |it| ("POST", it.to_string()));
        let mut socket = TcpStream::connect(cluster.http()).unwrap();
        let head = "host: x\r\nconnection: close\r\nx-trunkline-portal: 1\r\ncontent-type: application/json";
        write!(
            socket,
            "{method} {path} HTTP/1.1\r\n{head}\r\n{}content-length: {}\r\n\r\n{body}",
            self.0,
            body.len()
        )
        .unwrap();
        let mut answer = String::new();
        socket.read_to_string(&mut answer).unwrap();
        answer
    }

    fn ask(&self, cluster: &Cluster, path: &str, body: Option<Value>) -> Result<Value, String> {
        let answer = self.raw(cluster, path, body);
        hold(answer.starts_with("HTTP/1.1 200"), &answer)?;
        serde_json::from_str(answer.split_once("\r\n\r\n").unwrap().1).map_err(|_| answer)
    }
}

#[test]
fn a_script_waits_for_the_clients_manager_and_for_no_other_person() {
    let dir = TempDir::new().unwrap();
    let data = dir.path().join("data");
    let cluster = Cluster::start(&data, &[]);
    let alpha = |text: &str| {
        format!("    approvals: [scripts]\n    scripts: [{{ id: scr_hello, title: Hello, text: {text} }}]\n")
    };
    apply(&cluster, dir.path(), &alpha("Morning"), &[]);
    assert!(
        apply(&cluster, dir.path(), &alpha("Evening"), &["--dry-run"])
            .contains("[waits for cmp_alpha] text changed")
    );
    assert!(apply(&cluster, dir.path(), &alpha("Evening"), &[]).contains("except for 1 change(s) that wait"));
    assert!(apply(&cluster, dir.path(), &alpha("Evening"), &[]).contains("were proposed before"));
    let in_force = || told(&trunkline(&["get", "--data", &cluster.data()])).1.contains("Evening");
    assert!(!in_force());

    let ines = Browser::sign_in(&cluster, "ines");
    let listed = ines.ask(&cluster, &format!("{ALPHA}/proposals"), None).unwrap();
    let [proposal] = list(&listed, "proposals") else { panic!("{listed}") };
    let sides = &list(proposal, "texts")[0];
    assert!(text(sides, "before").contains("Morning") && text(sides, "after").contains("Evening"), "{sides}");
    let approve = format!("{ALPHA}/proposals/{}:approve", text(proposal, "proposal_id"));
    let body = json!({"digest": text(proposal, "digest"), "author": "ines"});
    assert!(cluster.post(&approve, &body).is_err(), "the operator's key cannot pass for the manager");
    assert_ne!(ask(cluster.http(), "POST", &approve, ALPHA_KEY, Some(&body)).unwrap().0, 200);
    ines.ask(&cluster, &approve, Some(body)).unwrap();
    assert!(in_force());
    cluster.stop();
    verify(&data);
}

#[test]
fn a_contact_waits_until_an_agent_has_passed_the_exam_and_the_client_judges_the_trial() {
    let dir = TempDir::new().unwrap();
    let data = dir.path().join("data");
    let cluster = Cluster::start(&data, &[]);
    let today = crate::support::today("Europe/Berlin");
    let alpha = format!(
        "    exam: {{ id: exm_alpha, title: Alpha, questions: [{{ text: Capital, right: [Bern], wrong: [Zurich, Basel] }}] }}\n    \
         terms: [{{ name: Replies, metric: resolution_in_time, target: 90 %, threshold: 1h, period: month }}]\n    \
         trial: {{ id: trl_first, from: {today}, to: {}, terms: [Replies] }}\n",
        today.tomorrow().unwrap()
    );
    apply(&cluster, dir.path(), &alpha, &[]);
    let (agent, ines) = (Browser::sign_in(&cluster, "one"), Browser::sign_in(&cluster, "ines"));
    sign_in(&cluster, "agt_1");
    go_ready(&cluster, "agt_1");
    let open = json!({"queueId": "que_letters", "reference": "T-1", "subject": "A lamp", "author": "desk"});
    let opened = until("media to know the queue", || cluster.post(&format!("{ALPHA}/contacts"), &open));
    let contact = format!("/v1/contacts/{}", text(&opened, "contact_id"));
    until("the missing certification", || {
        let why = cluster.get(&format!("{contact}/explain"))?;
        hold(text(&why, "reason") == "not_certified", &why)
    });
    let alerts = cluster.get("/v1/floor/alerts").unwrap();
    assert!(alerts.to_string().contains("ALERT_KIND_CERTIFICATIONS_ENDING"), "{alerts}");

    let exam = "/v1/agents/agt_1/exams/exm_alpha";
    let begun =
        until("quality to know the exam", || agent.ask(&cluster, &format!("{exam}:begin"), Some(json!({}))));
    let question = &list(&begun, "questions")[0];
    assert_eq!(
        question.as_object().unwrap().len(),
        3,
        "a text, its options, and whether several are right: {question}"
    );
    assert!(
        agent.ask(&cluster, "/v1/directory/document", None).is_err(),
        "the answers are in the configuration"
    );
    let right = list(question, "options").iter().position(|it| it == "Bern").unwrap();
    let answers = json!({"attemptNumber": 1, "answers": [{"optionIndex": [right]}]});
    assert_eq!(
        agent.ask(&cluster, &format!("{exam}:submit"), Some(answers)).unwrap()["result"]["passed"],
        true
    );
    until("the offer", || cluster.post(&format!("{contact}:take"), &json!({"agentId": "agt_1"})));
    until("the conversation", || cluster.post(&format!("{contact}:complete"), &json!({"agentId": "agt_1"})));

    let example =
        json!({"contactId": text(&opened, "contact_id"), "comment": "Mrs Quill was told an old price"});
    let defect = json!({"defectId": "dfc_price", "severity": "DEFECT_SEVERITY_BLOCKING", "title": "Old prices", "examples": [example]});
    let raised = until("quality to know the contact", || {
        ines.ask(&cluster, &format!("{ALPHA}/trial/defects"), Some(defect.clone()))
    });
    assert!(raised.to_string().contains("Mrs Quill"));
    let met = |trial: &Value| list(trial, "criteria").iter().map(|it| it["met"] == true).collect::<Vec<_>>();
    until("the term to be kept, and the defect to block", || {
        let trial = ines.ask(&cluster, &format!("{ALPHA}/trial"), None)?;
        hold(met(&trial) == [true, true, false], &trial)
    });
    let (review, close) = (
        format!("{ALPHA}/trial/defects/dfc_price:review"),
        json!({"status": "DEFECT_STATUS_CLOSED", "author": "ines"}),
    );
    assert!(cluster.post(&review, &close).is_err(), "only the client closes a defect");
    ines.ask(&cluster, &review, Some(close)).unwrap();
    let go_on = json!({"trialId": "trl_first", "verdict": "TRIAL_VERDICT_GO_ON"});
    assert_eq!(
        met(&ines.ask(&cluster, &format!("{ALPHA}/trial:decide"), Some(go_on)).unwrap()["decision"]),
        [true; 3]
    );
    let logged = crate::support::cluster::facts(&data, "quality").unwrap();
    assert!(logged.len() >= 5 && !json!(logged).to_string().contains("Quill"), "{logged:?}");
    cluster.stop();
    verify(&data);
}
