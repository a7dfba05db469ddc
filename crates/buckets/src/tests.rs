//! The client against servers on loopback.

use std::io::{BufRead, BufReader, Write};
use std::net::TcpListener;

use object_store::ObjectStoreExt as _;

use super::*;

fn settings<'a>(endpoint: &'a str, key: &'a str) -> BucketSettings<'a> {
    BucketSettings {
        name: "lake",
        folder: "",
        endpoint,
        region: "eu",
        access_key_id: key,
        secret_access_key: key,
    }
}

fn options(silence_max: Duration) -> ClientOptions {
    ClientOptions { silence_max, checksum: None }
}

fn listen() -> (TcpListener, String) {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let endpoint = format!("http://{}", listener.local_addr().unwrap());
    (listener, endpoint)
}

#[tokio::test]
async fn a_request_to_a_silent_service_fails() {
    let (_silent, endpoint) = listen();
    let bucket =
        connect_in(settings(&endpoint, "key"), |_| None, options(Duration::from_millis(50))).unwrap();
    let failed = tokio::time::timeout(SILENCE_MAX, bucket.get(&"a".into())).await.unwrap();
    assert!(matches!(failed, Err(object_store::Error::Generic { .. })), "{failed:?}");
}

#[tokio::test]
async fn without_a_key_the_role_of_the_pod_signs_and_an_object_is_deleted_by_itself() {
    let (listener, endpoint) = listen();
    assert!(connect_in(settings(&endpoint, ""), |_| None, options(SILENCE_MAX)).is_err());
    let credentials = r#"{"AccessKeyId":"pod","SecretAccessKey":"s","Token":"session","Expiration":"2999-01-01T00:00:00Z"}"#;
    let server = std::thread::spawn(move || {
        [credentials, ""].map(|body| {
            let (mut stream, _) = listener.accept().unwrap();
            let lines = BufReader::new(&stream).lines().map(Result::unwrap);
            let head = lines.take_while(|it| !it.is_empty()).collect::<Vec<_>>().join("\n");
            let length = body.len();
            write!(stream, "HTTP/1.1 200 OK\r\nconnection: close\r\ncontent-length: {length}\r\n\r\n{body}")
                .unwrap();
            head
        })
    });
    let token = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(&token, "projected").unwrap();
    let variable = |name: &str| match name {
        "AWS_CONTAINER_CREDENTIALS_FULL_URI" => Some(format!("{endpoint}/credentials")),
        "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE" => Some(token.path().display().to_string()),
        _ => None,
    };
    let bucket = connect_in(settings(&endpoint, ""), variable, options(SILENCE_MAX)).unwrap();
    bucket.delete(&"a".into()).await.unwrap();
    let [asked, deleted] = server.join().unwrap();
    assert!(asked.starts_with("GET /credentials ") && asked.contains("authorization: projected"), "{asked}");
    assert!(deleted.starts_with("DELETE /lake/a "), "{deleted}");
    assert!(
        deleted.contains("Credential=pod/") && deleted.contains("x-amz-security-token: session"),
        "{deleted}"
    );
}
