//! People sign in and out at a whole process: those of a document, and the first administrator of an empty cluster.
use crate::support;

use std::io::{Read, Write};
use std::net::{SocketAddr, TcpStream};
use std::process::{Command, Stdio};

use serde_json::{Value, json};
use support::cluster::{Cluster, TRUNKLINE, told};
use support::operator::{self, Answer, DOCUMENT};
use support::{hold, until};
use tempfile::TempDir;

/// What the command prints for a password that is piped in.
fn hashed(password: &str) -> (Option<i32>, String, String) {
    let mut command = Command::new(TRUNKLINE);
    command.arg("password").stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped());
    let mut child = command.spawn().unwrap();
    child.stdin.take().unwrap().write_all(password.as_bytes()).unwrap();
    told(&child.wait_with_output().unwrap())
}

/// One request, as `GET /session`: the whole answer.
fn exchange(address: SocketAddr, target: &str, headers: &str, body: &str) -> Result<String, String> {
    let mut socket = TcpStream::connect(address).map_err(|error| error.to_string())?;
    let length = body.len();
    let request = format!(
        "{target} HTTP/1.1\r\nhost: x\r\nconnection: close\r\n{headers}content-type: application/json\r\n\
         content-length: {length}\r\n\r\n{body}"
    );
    socket.write_all(request.as_bytes()).map_err(|error| error.to_string())?;
    let mut answer = String::new();
    socket.read_to_string(&mut answer).map_err(|error| error.to_string())?;
    Ok(answer)
}

/// The headers with which the portal goes on after this answer.
#[track_caller]
fn cookie_of(answer: &str) -> String {
    let set = answer.lines().find_map(|line| line.strip_prefix("set-cookie: ")).expect(answer);
    format!("cookie: {}\r\nx-trunkline-portal: 1\r\n", set.split(';').next().unwrap())
}

/// The token of the newest set-up link, once it is not `old`.
fn setup_token(cluster: &Cluster, old: &str) -> String {
    until("the set-up link", || {
        let logged = cluster.logged();
        let (_, rest) =
            logged.rsplit_once(&format!("http://{}/welcome#", cluster.http())).ok_or(logged.as_str())?;
        let token = rest.split_once('\n').map(|it| it.0).filter(|it| *it != old);
        Ok(token.ok_or(logged.as_str())?.to_owned())
    })
}

/// Sends a good set-up form with one field replaced.
fn set_up(address: SocketAddr, token: &str, (field, text): (&str, &str)) -> String {
    let mut form = json!({
        "link": token, "operatorName": "ООО «Звонок»: #1", "timeZone": "Europe/Moscow",
        "name": "Алёна", "login": " Alena ", "password": "correct horse",
    });
    form[field] = Value::from(text);
    exchange(address, "POST /session/setup", "", &form.to_string()).unwrap()
}

#[test]
fn a_person_of_the_document_signs_in_stays_so_over_a_restart_and_signs_out() {
    let (code, hash, stderr) = hashed("correct horse\r\n");
    assert_eq!((code, stderr.as_str()), (Some(0), ""));
    let (code, _, stderr) = hashed("short\n");
    assert!(code == Some(64) && stderr.contains("at least 8 characters"), "{stderr}");

    let dir = TempDir::new().unwrap();
    let document = dir.path().join("operator.yaml");
    let operator = std::fs::read_to_string(DOCUMENT).unwrap();
    let ada = format!(
        "people:\n  - {{ login: ada, name: Ada, role: administrator, password: \"{}\" }}\n",
        hash.trim()
    );
    std::fs::write(&document, format!("{operator}\n{ada}")).unwrap();
    let data = dir.path().join("data");
    let cluster = Cluster::start(&data, &[]);
    cluster.apply(&document);

    let typed = r#"{"login":"Ada","password":"correct horse"}"#;
    let signed_in = until("the gateway to know the person", || {
        let answer = exchange(cluster.http(), "POST /session", "", typed)?;
        hold(answer.starts_with("HTTP/1.1 200"), &answer)?;
        Ok(answer)
    });
    let cookie = cookie_of(&signed_in);
    cluster.stop();

    let cluster = Cluster::start(&data, &[]);
    let known = exchange(cluster.http(), "GET /session", &cookie, "").unwrap();
    assert!(known.starts_with("HTTP/1.1 200") && known.contains(r#""role":"administrator""#), "{known}");
    let out = exchange(cluster.http(), "DELETE /session", &cookie, "").unwrap();
    assert!(out.starts_with("HTTP/1.1 204"), "{out}");
    let over = exchange(cluster.http(), "GET /session", &cookie, "").unwrap();
    assert!(over.starts_with("HTTP/1.1 401") && over.contains("SIGNED_OUT"), "{over}");
    cluster.stop();
}

#[test]
fn only_the_newest_link_sets_an_empty_cluster_up_and_a_refusal_does_not_use_it_up() {
    let dir = TempDir::new().unwrap();
    let data = dir.path().join("data");
    let cluster = Cluster::start(&data, &["--set", "telemetry.log_filter=error"]);
    let old = setup_token(&cluster, "");
    cluster.kill();
    let cluster = Cluster::start(&data, &[]);
    let (http, token) = (cluster.http(), setup_token(&cluster, &old));
    for (wrong, expected) in [
        (("link", old.as_str()), "SETUP_LINK_VOID"),
        (("link", ""), "SETUP_LINK_VOID"),
        (("password", "short"), "PASSWORD_TOO_SHORT"),
        (("timeZone", "Mars/Base"), "operator.time_zone: "),
        (("operatorName", " "), "operator.name: "),
        (("login", "two words"), "administrator.login: "),
    ] {
        let answer = set_up(http, &token, wrong);
        assert!(answer.starts_with("HTTP/1.1 40") && answer.contains(expected), "{wrong:?}: {answer}");
    }
    let empty = || exchange(http, "GET /session/ways", "", "").unwrap().contains(r#""empty":true"#);
    assert!(empty());
    let cookie = cookie_of(&set_up(http, &token, ("language", "ru")));
    assert!(!empty() && set_up(http, &token, ("login", "eve")).contains("ALREADY_SET_UP"));
    let session = exchange(http, "GET /session", &cookie, "").unwrap();
    for part in ["ООО «Звонок»: #1", "Europe/Moscow", r#""role":"administrator""#, r#""language":"ru""#]
    {
        assert!(session.contains(part), "{part}: {session}");
    }

    // A document with another operator and without people does not lock the administrator out.
    cluster.apply_operator();
    let again =
        exchange(http, "POST /session", "", r#"{"login":"alena","password":"correct horse"}"#).unwrap();
    assert!(again.starts_with("HTTP/1.1 200") && again.contains("Test Operator"), "{again}");
    cluster.stop_and_verify();
}

#[test]
fn of_two_requests_with_one_link_only_one_makes_an_administrator() {
    let dir = TempDir::new().unwrap();
    let cluster = Cluster::start(&dir.path().join("data"), &[]);
    let (http, token) = (cluster.http(), &setup_token(&cluster, ""));
    let mut answers = std::thread::scope(|scope| {
        ["ada", "eve"]
            .map(|login| scope.spawn(move || set_up(http, token, ("login", login))))
            .map(|it| it.join().unwrap())
    });
    answers.sort();
    assert!(answers[1].contains("SETUP_LINK_VOID") || answers[1].contains("ALREADY_SET_UP"), "{answers:?}");
    let people = exchange(http, "GET /v1/people", &cookie_of(&answers[0]), "").unwrap();
    assert_eq!(people.matches(r#""login""#).count(), 1, "{people}");
    cluster.stop();
}

#[test]
fn signing_out_ends_the_shift_of_an_agent_without_a_phone_unless_it_is_to_be_kept() {
    let dir = TempDir::new().unwrap();
    let cluster = Cluster::with_operator(&dir.path().join("data"), &[]);
    let person = json!({ "login": "one", "name": "One", "role": "ROLE_AGENT", "agentId": "agt_1" });
    cluster.post("/v1/people", &person).unwrap();
    let on_shift_after = |target: &str| {
        let link = until("the gateway to know the person", || {
            cluster.post("/session/links", &json!({ "login": "one" }))
        });
        let cookie = cookie_of(&exchange(cluster.http(), "POST /session", "", &link.to_string()).unwrap());
        let out = exchange(cluster.http(), target, &cookie, "").unwrap();
        assert!(out.starts_with("HTTP/1.1 204"), "{out}");
        cluster.agents().unwrap()["agt_1"] != "signed_out"
    };
    operator::sign_in(&cluster, "agt_1");
    assert!(on_shift_after("DELETE /session?shift=keep"));
    assert!(!on_shift_after("DELETE /session"));
    let _phone = operator::at_work(&cluster, dir.path(), "agt_1", &[Answer::Talk]);
    assert!(on_shift_after("DELETE /session"));
    cluster.stop();
}
