//! A stand-in for an outside server that takes JSON. The test answers each request itself, or leaves it unanswered.

use serde_json::Value;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpListener, TcpStream};

use super::PATIENCE;

pub struct JsonServer(TcpListener);

pub struct JsonRequest {
    pub head: String,
    pub body: Value,
    stream: TcpStream,
}

impl JsonServer {
    pub async fn new() -> Self {
        Self(TcpListener::bind("127.0.0.1:0").await.unwrap())
    }

    pub fn url(&self, path: &str) -> String {
        format!("http://{}{path}", self.0.local_addr().unwrap())
    }

    pub async fn next(&self) -> JsonRequest {
        let (mut stream, _) =
            tokio::time::timeout(PATIENCE, self.0.accept()).await.expect("a request in time").unwrap();
        let mut bytes = Vec::new();
        while !bytes.ends_with(b"}") {
            assert!(stream.read_buf(&mut bytes).await.unwrap() > 0, "the request broke off");
        }
        let text = String::from_utf8(bytes).unwrap();
        let (head, body) = text.split_once("\r\n\r\n").unwrap();
        JsonRequest { head: head.to_owned(), body: serde_json::from_str(body).unwrap(), stream }
    }

    /// Whether a client has connected that `next` has not taken.
    pub fn has_request(&self) -> bool {
        futures::FutureExt::now_or_never(self.0.accept()).is_some()
    }
}

impl JsonRequest {
    pub async fn answer(mut self, status: u16, content_type: &str, body: &[u8]) {
        let head = format!(
            "HTTP/1.1 {status} X\r\nconnection: close\r\ncontent-type: {content_type}\r\ncontent-length: {}\r\n\r\n",
            body.len()
        );
        self.stream.write_all(&[head.as_bytes(), body].concat()).await.unwrap();
    }

    /// Waits until the client gives the request up.
    pub async fn abandoned(mut self) {
        let read = tokio::time::timeout(PATIENCE, self.stream.read(&mut [0])).await.expect("the end in time");
        assert!(!matches!(read, Ok(1..)));
    }
}
