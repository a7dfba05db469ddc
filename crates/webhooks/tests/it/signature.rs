use std::io::Write as _;
use std::process::{Command, Stdio};

use serde_json::json;
use trunkline_runtime::clock::Clock;
use trunkline_runtime::network::Network;
use trunkline_webhooks::{SecretError, Secrets, Sender};

use crate::support::{NEXT_SECRET, Receiver, SECRET};

/// The expected value is from `openssl dgst -sha256 -hmac`.
#[test]
fn a_signature_covers_id_time_and_body() {
    let signature =
        Secrets::parse(SECRET).unwrap().sign("evt_7", 1_800_000_000, br#"{"type":"case.changed"}"#);
    assert_eq!(signature, "v1,GPSiRdw85iPi8exjsQG0B3pL2eviublkPweklcy8Mp4=");
}

#[test]
fn a_file_without_valid_secrets_is_refused() {
    for (text, error) in [
        (" \n".to_owned(), SecretError::Count),
        (format!("{SECRET}\n").repeat(4), SecretError::Count),
        (format!("{SECRET}\n\nwhsec_c2hvcnQ="), SecretError::Malformed(3)),
        (SECRET.replace("whsec_", ""), SecretError::Malformed(1)),
    ] {
        assert_eq!(Secrets::parse(&text).unwrap_err(), error, "{text}");
    }
}

#[tokio::test]
#[ignore = "needs the Standard Webhooks library"]
async fn the_reference_library_accepts_a_request_under_either_secret_of_a_rotation() {
    let modules = std::env::var("TRUNKLINE_WEBHOOK_LIBRARY")
        .expect("crates/webhooks/tests/peers/ready prints TRUNKLINE_WEBHOOK_LIBRARY");
    let receiver = Receiver::start().await;
    let sender = Sender::new(vec![Network::parse("127.0.0.1").unwrap()]).unwrap();
    let secrets = Secrets::parse(&format!("{NEXT_SECRET}\n{SECRET}")).unwrap();
    sender.post(&receiver.url, &secrets, "evt_1", Clock::system().now(), r#"{"text":"Grüße, привет"}"#).await;
    let got = receiver.got("/", 1).await.remove(0);
    let headers =
        ["webhook-id", "webhook-timestamp", "webhook-signature"].map(|name| (name, got.header(name)));
    let other_secret = format!("whsec_{}", "A".repeat(44));
    let cases =
        json!([[SECRET, got.body], [NEXT_SECRET, got.body], [other_secret, got.body], [SECRET, "{}"]]);
    let mut node = Command::new("node")
        .args([concat!(env!("CARGO_MANIFEST_DIR"), "/tests/peers/verify.js"), modules.as_str()])
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .spawn()
        .unwrap();
    node.stdin
        .take()
        .unwrap()
        .write_all(json!({ "headers": headers, "cases": cases }).to_string().as_bytes())
        .unwrap();
    let verdicts = String::from_utf8(node.wait_with_output().unwrap().stdout).unwrap();
    assert_eq!(verdicts.trim(), "valid valid invalid invalid");
}
