//! A person of the document signs in at a whole process, with a password that the command line hashed.
use crate::support;

use std::io::{Read, Write};
use std::net::{SocketAddr, TcpStream};
use std::process::{Command, Stdio};

use support::cluster::{Cluster, TRUNKLINE, told};
use support::operator::DOCUMENT;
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

/// One request: the whole answer.
fn exchange(address: SocketAddr, method: &str, headers: &str, body: &str) -> Result<String, String> {
    let mut socket = TcpStream::connect(address).map_err(|error| error.to_string())?;
    let length = body.len();
    let request = format!(
        "{method} /session HTTP/1.1\r\nhost: x\r\nconnection: close\r\n{headers}content-type: application/json\r\n\
         content-length: {length}\r\n\r\n{body}"
    );
    socket.write_all(request.as_bytes()).map_err(|error| error.to_string())?;
    let mut answer = String::new();
    socket.read_to_string(&mut answer).map_err(|error| error.to_string())?;
    Ok(answer)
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
        let answer = exchange(cluster.http(), "POST", "", typed)?;
        hold(answer.starts_with("HTTP/1.1 200"), &answer)?;
        Ok(answer)
    });
    let set = signed_in.lines().find_map(|line| line.strip_prefix("set-cookie: ")).unwrap();
    let cookie = format!("cookie: {}\r\nx-trunkline-portal: 1\r\n", set.split(';').next().unwrap());
    cluster.stop();

    let cluster = Cluster::start(&data, &[]);
    let known = exchange(cluster.http(), "GET", &cookie, "").unwrap();
    assert!(known.starts_with("HTTP/1.1 200") && known.contains(r#""role":"administrator""#), "{known}");
    let out = exchange(cluster.http(), "DELETE", &cookie, "").unwrap();
    assert!(out.starts_with("HTTP/1.1 204"), "{out}");
    let over = exchange(cluster.http(), "GET", &cookie, "").unwrap();
    assert!(over.starts_with("HTTP/1.1 401") && over.contains("SIGNED_OUT"), "{over}");
    cluster.stop();
}
