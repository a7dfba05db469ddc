//! A stand-in for a provider's HTTP API, and the provider's requests to the gateway.

use std::io::{BufRead as _, BufReader, Read as _, Write as _};
use std::net::{SocketAddr, TcpListener, TcpStream};
use std::sync::Arc;

use parking_lot::Mutex;
use serde_json::Value;

use crate::support::until;

#[derive(Debug, Clone)]
pub struct Request {
    pub path: String,
    /// In lower case.
    pub head: String,
    pub body: String,
}

impl Request {
    pub fn json(&self) -> Value {
        serde_json::from_str(&self.body).unwrap_or_default()
    }

    pub fn form(&self, name: &str) -> String {
        let mut fields = form_urlencoded::parse(self.body.as_bytes());
        fields.find(|(it, _)| it == name).map(|(_, value)| value.into_owned()).unwrap_or_default()
    }
}

/// A server on loopback that keeps its requests.
pub struct Provider {
    pub url: String,
    requests: Arc<Mutex<Vec<Request>>>,
}

impl Provider {
    /// `answer` gets the request and the server's own URL, and gives status and body; status 0 closes the connection instead.
    pub fn start(answer: impl Fn(&Request, &str) -> (u16, String) + Send + Sync + 'static) -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let provider =
            Self { url: format!("http://{}", listener.local_addr().unwrap()), requests: Arc::default() };
        let shared = Arc::new((answer, provider.url.clone(), Arc::clone(&provider.requests)));
        std::thread::spawn(move || {
            for mut stream in listener.incoming().map_while(Result::ok) {
                let shared = Arc::clone(&shared);
                std::thread::spawn(move || {
                    let ((answer, url, requests), request) = (&*shared, read(&stream)?);
                    requests.lock().push(request.clone());
                    let (status, body) = Some(answer(&request, url)).filter(|(status, _)| *status != 0)?;
                    write!(
                        stream,
                        "HTTP/1.1 {status} \r\nConnection: close\r\nContent-Length: {}\r\n\r\n{body}",
                        body.len()
                    )
                    .ok()
                });
            }
        });
        provider
    }

    /// The requests so far whose path ends so.
    pub fn requests(&self, ending: &str) -> Vec<Request> {
        self.requests.lock().iter().filter(|it| it.path.ends_with(ending)).cloned().collect()
    }

    /// Waits for the nth of them, from 0.
    #[track_caller]
    pub fn request(&self, ending: &str, index: usize) -> Request {
        until(ending, || {
            self.requests(ending).get(index).cloned().ok_or_else(|| "no such request".to_owned())
        })
    }
}

fn read(stream: &TcpStream) -> Option<Request> {
    let (mut reader, mut head) = (BufReader::new(stream), String::new());
    while !head.ends_with("\r\n\r\n") {
        reader.read_line(&mut head).ok().filter(|it| *it > 0)?;
    }
    let (path, head) = (head.split(' ').nth(1)?.to_owned(), head.to_lowercase());
    let length = head.lines().find_map(|it| it.strip_prefix("content-length: ")?.parse().ok()).unwrap_or(0);
    let mut body = vec![0; length];
    reader.read_exact(&mut body).ok()?;
    Some(Request { path, head, body: String::from_utf8_lossy(&body).into_owned() })
}

/// Posts to the gateway as a provider does; an empty body makes it a GET. Gives status and body.
pub fn call_webhook(gateway: SocketAddr, path: &str, header: (&str, &str), body: &str) -> (u16, String) {
    let (method, mut response) = (if body.is_empty() { "GET" } else { "POST" }, String::new());
    let mut stream = TcpStream::connect(gateway).unwrap();
    let json = if body.starts_with('{') { "Content-Type: application/json\r\n" } else { "" };
    let head = format!(
        "Host: localhost\r\nConnection: close\r\n{json}{}: {}\r\nContent-Length: {}",
        header.0,
        header.1,
        body.len()
    );
    stream.write_all(format!("{method} {path} HTTP/1.1\r\n{head}\r\n\r\n{body}").as_bytes()).unwrap();
    stream.read_to_string(&mut response).unwrap();
    (response[9..12].parse().unwrap(), response.split_once("\r\n\r\n").unwrap().1.to_owned())
}
