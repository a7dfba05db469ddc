//! Delivery into a bucket.

use std::fs;
use std::io::{Read, Write};
use std::net::TcpStream;

use trunkline_exports::{Bucket, BucketSettings, ExportFile, Key, Target, deliver};

use crate::peer::Peer;

/// More than goes into one part of an upload.
const LARGE: usize = 23 * 1024 * 1024;

fn bucket(name: &str, port: u16) -> Bucket {
    let settings = BucketSettings {
        name,
        folder: "reports/daily",
        endpoint: &format!("http://127.0.0.1:{port}"),
        region: "us-east-1",
        access_key_id: "key",
        secret_access_key: "secret",
    };
    Bucket::new(settings).unwrap()
}

/// The body of an object, asked for by its plain address.
fn object(port: u16, path: &str) -> Vec<u8> {
    let mut socket = TcpStream::connect(("127.0.0.1", port)).unwrap();
    let head = "HTTP/1.0\r\nHost: 127.0.0.1\r\nAuthorization: AWS key:x\r\n\r\n";
    write!(socket, "GET {path} {head}").unwrap();
    let mut answer = Vec::new();
    socket.read_to_end(&mut answer).unwrap();
    let body = answer.windows(4).position(|it| it == b"\r\n\r\n").unwrap() + 4;
    assert!(answer.starts_with(b"HTTP/1.") && answer[8..].starts_with(b" 200"), "{path}");
    answer.split_off(body)
}

#[tokio::test]
#[ignore = "needs TRUNKLINE_PEERS"]
async fn a_storage_service_gets_small_and_large_files_under_their_names() {
    let dir = tempfile::tempdir().unwrap();
    let peer = Peer::start("storage", dir.path());
    let path = dir.path().join("exp_1");
    let parcel = |day: &str| {
        let key = Key::new(["contacts", "company=cmp_a", day, "contacts.parquet"]).unwrap();
        ExportFile { path: path.clone(), key, media_type: "application/vnd.apache.parquet" }
    };
    let lake = bucket("lake", peer.port);
    for (day, content) in [
        ("day=2026-12-24", b"small".to_vec()),
        ("day=2026-12-25", Vec::new()),
        ("day=2026-12-26", (0..LARGE).map(|it| (it % 251) as u8).collect()),
    ] {
        fs::write(&path, &content).unwrap();
        deliver(Target::Bucket(&lake), &parcel(day)).await.unwrap();
        let object = object(
            peer.port,
            &format!("/lake/reports/daily/contacts/company%3Dcmp_a/{day}/contacts.parquet"),
        );
        assert!(object == content, "{day}: {} of {} bytes", object.len(), content.len());
    }
    let missing = deliver(Target::Bucket(&bucket("sea", peer.port)), &parcel("day=2026-12-24")).await;
    let failure = missing.unwrap_err().failure();
    assert!(failure.passing && failure.reason.contains("sea"), "{failure:?}");
}

#[test]
fn a_bucket_needs_keys_so_that_no_request_goes_looking_for_them() {
    let settings = |access_key_id, secret_access_key, endpoint| BucketSettings {
        name: "lake",
        folder: "",
        endpoint,
        region: "us-east-1",
        access_key_id,
        secret_access_key,
    };
    assert!(Bucket::new(settings("key", "secret", "")).is_ok());
    assert!(Bucket::new(settings("", "secret", "")).is_err());
    assert!(Bucket::new(settings("key", "", "")).is_err());
    assert!(Bucket::new(settings("key", "secret", "ftp://127.0.0.1")).is_err());
    assert!(Bucket::new(BucketSettings { name: "", ..settings("key", "secret", "") }).is_err());
}
