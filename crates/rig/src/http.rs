//! Just enough HTTP/1.1 to ask a process of the cluster: one request a connection, JSON in and out.

use std::time::Duration;

use serde_json::Value;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;

const ANSWER_WITHIN: Duration = Duration::from_secs(30);
const ANSWER_BYTES_MAX: u64 = 64 << 20;

/// A client of the gateway with one API key; without a key also of health and metrics.
#[derive(Debug, Clone)]
pub struct Rest {
    address: String,
    key: String,
}

/// Why a request brought no JSON.
#[derive(Debug, thiserror::Error)]
pub enum RestError {
    #[error("could not {attempt} {path}: {error}")]
    Network { attempt: String, path: String, error: std::io::Error },
    /// The answer is neither HTTP nor, where it must be, JSON.
    #[error("the answer to {0} makes no sense")]
    Malformed(String),
    #[error("{path} answered {status}: {body}")]
    Refused { path: String, status: u16, body: String },
}

impl From<RestError> for crate::Failure {
    fn from(error: RestError) -> Self {
        Self::new(error)
    }
}

impl Rest {
    /// A client; with an empty key it sends none.
    pub fn new(address: &str, key: &str) -> Self {
        Self { address: address.to_owned(), key: key.to_owned() }
    }

    /// `GET path`.
    ///
    /// # Errors
    /// When the server is not reached, refuses, or answers something else than JSON.
    pub async fn get(&self, path: &str) -> Result<Value, RestError> {
        self.demand("GET", path, None).await
    }

    /// `POST path` with a JSON body.
    pub async fn post(&self, path: &str, body: &Value) -> Result<Value, RestError> {
        self.demand("POST", path, Some(body)).await
    }

    async fn demand(&self, method: &str, path: &str, body: Option<&Value>) -> Result<Value, RestError> {
        let (status, text) = self.ask(method, path, body).await?;
        if !(200..300).contains(&status) {
            let body = text.chars().take(500).collect();
            return Err(RestError::Refused { path: path.to_owned(), status, body });
        }
        serde_json::from_str(&text).map_err(|_| RestError::Malformed(path.to_owned()))
    }

    /// Sends any request, and returns the response's status and text without checking them.
    ///
    /// # Errors
    /// When the server is not reached, takes too long, or answers something else than HTTP.
    pub async fn ask(
        &self,
        method: &str,
        path: &str,
        body: Option<&Value>,
    ) -> Result<(u16, String), RestError> {
        let exchange = tokio::time::timeout(ANSWER_WITHIN, self.exchange(method, path, body));
        let answer = exchange.await.unwrap_or_else(|late| Err(late.into()));
        let network = |error| RestError::Network { attempt: method.to_owned(), path: path.to_owned(), error };
        let (status, body) =
            split(&answer.map_err(network)?).ok_or_else(|| RestError::Malformed(path.to_owned()))?;
        Ok((status, String::from_utf8_lossy(&body).into_owned()))
    }

    async fn exchange(&self, method: &str, path: &str, body: Option<&Value>) -> std::io::Result<Vec<u8>> {
        let mut stream = TcpStream::connect(&self.address).await?;
        let body = body.map(Value::to_string).unwrap_or_default();
        let key = match self.key.as_str() {
            "" => String::new(),
            key => format!("Authorization: Bearer {key}\r\n"),
        };
        let request = format!(
            "{method} {path} HTTP/1.1\r\nHost: {}\r\n{key}Accept: application/json\r\n\
             Content-Type: application/json\r\nContent-Length: {}\r\nConnection: close\r\n\r\n{body}",
            self.address,
            body.len()
        );
        stream.write_all(request.as_bytes()).await?;
        let mut answer = Vec::new();
        stream.take(ANSWER_BYTES_MAX).read_to_end(&mut answer).await?;
        Ok(answer)
    }
}

/// Status and body of a whole answer; a chunked body is put together.
fn split(answer: &[u8]) -> Option<(u16, Vec<u8>)> {
    let end = answer.windows(4).position(|window| window == b"\r\n\r\n")?;
    let head = std::str::from_utf8(answer.get(..end)?).ok()?;
    let body = answer.get(end + 4..)?;
    let status = head.split(' ').nth(1)?.parse().ok()?;
    let chunked = head.lines().any(|line| {
        line.split_once(':').is_some_and(|(name, value)| {
            name.eq_ignore_ascii_case("transfer-encoding") && value.trim().eq_ignore_ascii_case("chunked")
        })
    });
    if !chunked {
        return Some((status, body.to_vec()));
    }
    let (mut rest, mut whole) = (body, Vec::new());
    loop {
        let line_end = rest.windows(2).position(|window| window == b"\r\n")?;
        let size_text = std::str::from_utf8(rest.get(..line_end)?).ok()?;
        let size = usize::from_str_radix(size_text.split(';').next()?.trim(), 16).ok()?;
        let chunk = rest.get(line_end + 2..line_end + 2 + size)?;
        if size == 0 {
            return Some((status, whole));
        }
        whole.extend_from_slice(chunk);
        rest = rest.get(line_end + 2 + size + 2..)?;
    }
}

/// A field of an answer by its proto name, which JSON may have in lowerCamelCase; null when absent.
pub fn field<'a>(value: &'a Value, name: &str) -> &'a Value {
    let word = |(nth, word): (usize, &str)| match word.split_at_checked(1) {
        Some((first, rest)) if nth > 0 => first.to_uppercase() + rest,
        _ => word.to_owned(),
    };
    let camel: String = name.split('_').enumerate().map(word).collect();
    value.get(name).or_else(|| value.get(camel)).unwrap_or(&Value::Null)
}

/// An integer field. Proto's JSON encodes 64-bit integers as strings; an absent field is zero.
pub fn int(value: &Value, name: &str) -> i64 {
    let value = field(value, name);
    value.as_i64().or_else(|| value.as_str()?.parse().ok()).unwrap_or(0)
}

/// A string field; empty if absent.
pub fn text<'a>(value: &'a Value, name: &str) -> &'a str {
    field(value, name).as_str().unwrap_or_default()
}

/// A list; absent ones are empty.
pub fn list<'a>(value: &'a Value, name: &str) -> &'a [Value] {
    field(value, name).as_array().map_or(&[], Vec::as_slice)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_answer_is_split_whole_or_in_chunks() {
        for (answer, expected) in [
            ("HTTP/1.1 200 OK\r\ncontent-length: 2\r\n\r\n{}", Some((200, "{}"))),
            ("HTTP/1.1 404 Not Found\r\n\r\nno", Some((404, "no"))),
            (
                "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n3\r\n{\"a\r\nA;x\r\n\":\"0123456\r\n2\r\n\"}\r\n0\r\n\r\n",
                Some((200, "{\"a\":\"0123456\"}")),
            ),
            ("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\nff\r\ncut", None),
            ("nonsense", None),
            ("", None),
        ] {
            let got = split(answer.as_bytes());
            let got = got.as_ref().map(|(status, body)| (*status, std::str::from_utf8(body).unwrap()));
            assert_eq!(got, expected, "{answer:?}");
        }
    }

    #[test]
    fn fields_are_read_in_either_spelling_and_default_to_nothing() {
        let value = serde_json::json!({"talked_ms": "12", "waitedMs": 7, "contactId": "ctc_a", "facts": [1]});
        assert_eq!((int(&value, "talked_ms"), int(&value, "waited_ms"), int(&value, "absent")), (12, 7, 0));
        assert_eq!((text(&value, "contact_id"), text(&value, "absent")), ("ctc_a", ""));
        assert_eq!((list(&value, "facts").len(), list(&value, "absent").len()), (1, 0));
    }
}
