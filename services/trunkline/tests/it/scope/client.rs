//! Sends requests to the gateway with one principal's credential, over REST or gRPC-Web.

use std::io::{Read, Write};
use std::net::{SocketAddr, TcpStream};

use serde_json::{Value, json};
use tonic::Code;
use trunkline_runtime::grpc::REASON_KEY;

use super::requests::{Ids, Route};
use crate::support::{DEADLINE, hold, until, within};

const GRPC_WEB: &str = "application/grpc-web+proto";

#[derive(Debug, Default)]
pub struct Answer {
    /// Over gRPC-Web, the HTTP status that stands for its code. Zero for no answer.
    pub status: u16,
    /// The reason of a refusal.
    pub reason: String,
    /// Whether gRPC-Web answered INVALID_ARGUMENT. REST has 400 for a failed precondition too.
    pub invalid: bool,
    head: String,
    /// Of a stream, its first message.
    pub body: String,
}

#[derive(Clone)]
pub struct Client {
    gateway: SocketAddr,
    /// The header with its key, cookie or token.
    credential: String,
    grpc_web: bool,
}

impl Client {
    pub fn with_header(gateway: SocketAddr, name: &str, value: &str) -> Self {
        Self { gateway, credential: format!("{name}: {value}"), grpc_web: false }
    }

    pub fn with_key(gateway: SocketAddr, key: &str) -> Self {
        Self::with_header(gateway, "authorization", &format!("Bearer {key}"))
    }

    pub fn signed_in(gateway: SocketAddr, login: &str) -> Self {
        let body = json!({"login": login, "password": "correct horse"}).to_string();
        until("the gateway to know the person", || {
            let answer = Self::with_header(gateway, "accept", "*/*").rest("POST", "/session", &body)?;
            let set = header(&answer.head, "set-cookie").ok_or(answer.body)?;
            Ok(Self::with_header(gateway, "cookie", set.split(';').next().unwrap()))
        })
    }

    /// The gateway unwraps gRPC-Web and hands it to its gRPC handler, so this covers both.
    pub fn over_grpc_web(&self) -> Self {
        Self { grpc_web: true, ..self.clone() }
    }

    /// Asks again while a service is too busy to answer.
    pub fn ask(&self, route: &Route, ids: &Ids) -> Answer {
        let answer = within(DEADLINE, || {
            let answer = if self.grpc_web {
                let (path, message) = route.grpc_request(ids);
                self.grpc(&path, &message)?
            } else {
                let (target, body) = route.rest_request(ids);
                self.rest(&route.method, &target, &body)?
            };
            hold(![503, 504].contains(&answer.status), &answer.body).map(|()| answer)
        });
        answer.unwrap_or_else(|body| Answer { body, ..Answer::default() })
    }

    pub fn rest(&self, method: &str, target: &str, body: &str) -> Result<Answer, String> {
        let (head, body) = self.send(method, target, "application/json", body.as_bytes())?;
        let status = head.split(' ').nth(1).and_then(|it| it.parse().ok()).ok_or("no answer")?;
        let body = String::from_utf8_lossy(&body).into_owned();
        let problem: Value = serde_json::from_str(&body).unwrap_or_default();
        let reason = problem["reason"].as_str().filter(|_| status != 200).unwrap_or_default().to_owned();
        Ok(Answer { status, reason, invalid: false, head, body })
    }

    fn grpc(&self, path: &str, message: &[u8]) -> Result<Answer, String> {
        let mut frame = vec![0];
        frame.extend(u32::try_from(message.len()).unwrap().to_be_bytes());
        frame.extend_from_slice(message);
        let (head, body) = self.send("POST", path, GRPC_WEB, &frame)?;
        let content = String::from_utf8_lossy(body.get(5..).unwrap_or_default()).into_owned();
        if body.first() == Some(&0) {
            return Ok(Answer { status: 200, body: content, ..Answer::default() });
        }
        // A refusal is in the head, or in a frame of trailers.
        let head = format!("{head}\r\n{content}");
        let code = Code::from_bytes(header(&head, "grpc-status").ok_or("no status")?.as_bytes());
        let status = match code {
            Code::Ok => 200,
            Code::InvalidArgument | Code::FailedPrecondition | Code::OutOfRange => 400,
            Code::NotFound | Code::Unimplemented => 404,
            Code::AlreadyExists | Code::Aborted => 409,
            Code::ResourceExhausted => 429,
            Code::Unavailable | Code::DeadlineExceeded => 503,
            _ => 500,
        };
        let reason = header(&head, REASON_KEY).unwrap_or_default();
        let body = header(&head, "grpc-message").unwrap_or_default().replace("%20", " ");
        Ok(Answer { status, reason, invalid: code == Code::InvalidArgument, head, body })
    }

    /// The head and the body of an answer. HTTP/1.0, so that the body has no chunks.
    fn send(&self, method: &str, target: &str, kind: &str, body: &[u8]) -> Result<(String, Vec<u8>), String> {
        let failed = |error: std::io::Error| format!("{method} {target}: {error}");
        let mut socket = TcpStream::connect(self.gateway).map_err(failed)?;
        socket.set_read_timeout(Some(DEADLINE)).map_err(failed)?;
        let head = format!("{}\r\nhost: x\r\nx-trunkline-portal: 1\r\ncontent-type: {kind}", self.credential);
        let head = format!("{method} {target} HTTP/1.0\r\n{head}\r\ncontent-length: {}\r\n\r\n", body.len());
        socket.write_all(&[head.as_bytes(), body].concat()).map_err(failed)?;
        let (mut bytes, mut buffer) = (Vec::new(), [0; 16_384]);
        loop {
            let count = match socket.read(&mut buffer) {
                Err(error) if error.kind() == std::io::ErrorKind::Interrupted => continue,
                read => read.map_err(failed)?,
            };
            bytes.extend_from_slice(&buffer[..count]);
            let (head, body) = match bytes.windows(4).position(|it| it == b"\r\n\r\n") {
                Some(at) => (String::from_utf8_lossy(&bytes[..at]).into_owned(), &bytes[at + 4..]),
                None => (String::new(), &bytes[..0]),
            };
            let has_event = head.contains("text/event-stream") && body.windows(2).any(|it| it == b"\n\n");
            if count == 0 || has_event || (head.contains(GRPC_WEB) && has_frame(body)) {
                return Ok((head, body.to_vec()));
            }
        }
    }
}

/// A frame has a flag, a 32-bit length and that many bytes.
fn has_frame(body: &[u8]) -> bool {
    match body {
        [_, a, b, c, d, rest @ ..] => rest.len() >= u32::from_be_bytes([*a, *b, *c, *d]) as usize,
        _ => false,
    }
}

fn header(head: &str, name: &str) -> Option<String> {
    head.lines().find_map(|it| Some(it.strip_prefix(name)?.strip_prefix(':')?.trim().to_owned()))
}
