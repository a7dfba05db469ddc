//! CRM lookup: asks a company's system about a caller.

use std::time::Duration;

use bytes::Bytes;
use http::header::{AUTHORIZATION, CONTENT_TYPE};
use http::{Request, Uri};
use serde::Serialize;
use serde_json::{Map, Value};
use trunkline_https::HttpError;
use trunkline_media_rules::Customer;
use trunkline_model::vocabulary::Millis;
use trunkline_runtime::{deadline, error_chain};

use super::hosts::CompanyHosts;

pub(super) const ANSWER_BYTES_MAX: usize = 16 << 10;
/// The longest answer that can select a branch.
const WORD_LEN_MAX: usize = 40;
/// Objects under a longer path are skipped, because each of their values would repeat it.
const KEY_LEN_MAX: usize = 100;

#[derive(Debug, Serialize)]
pub(crate) struct LookupRequest {
    pub contact_id: String,
    pub company_id: String,
    /// Absent when the caller withholds its number.
    pub caller: Option<String>,
    pub dialled: Option<String>,
    /// What the caller typed last. Absent when it typed nothing.
    pub digits: Option<String>,
}

/// # Errors
/// Why the lookup failed, for the contact's story. It never quotes the response, which may hold personal data.
pub(crate) async fn ask(
    hosts: &CompanyHosts,
    url: &str,
    wait_ms: Millis,
    asked: &LookupRequest,
) -> Result<Customer, String> {
    let uri: Uri = url.parse().map_err(|error| format!("the address cannot be read: {error}"))?;
    let token = hosts.token(&asked.company_id, &uri).await?;
    let client = hosts.client(&uri, token.is_some())?;
    let body = serde_json::to_vec(asked).map_err(|error| error.to_string())?;
    let mut request = Request::post(uri)
        .header(CONTENT_TYPE, "application/json")
        .body(Bytes::from(body))
        .map_err(|error| error.to_string())?;
    request.headers_mut().extend(token.map(|it| (AUTHORIZATION, it.bearer)));
    let wait = Duration::from_millis(u64::try_from(wait_ms.0).unwrap_or(0));
    // The client's own timeout would count a pause of this process against the CRM.
    let answer = deadline::timeout(wait, client.send(request, Duration::MAX, ANSWER_BYTES_MAX)).await;
    match answer.unwrap_or(Err(HttpError::TimedOut)) {
        Ok(answer) if answer.status().is_success() => read(answer.body()),
        Ok(answer) => Err(format!("the CRM answered {}", answer.status())),
        Err(HttpError::Body { status, .. }) if !status.is_success() => {
            Err(format!("the CRM answered {status}"))
        }
        Err(HttpError::TimedOut) => Err(format!("no answer within {} ms", wait_ms.0)),
        Err(HttpError::Request(error)) => Err(error_chain(&error)),
        Err(error) => Err(error.to_string()),
    }
}

/// Reads a response. An empty body has no keys.
fn read(body: &[u8]) -> Result<Customer, String> {
    let body = body.strip_prefix("\u{feff}".as_bytes()).unwrap_or(body).trim_ascii();
    let keys = match serde_json::from_slice(body) {
        _ if body.is_empty() => Map::new(),
        Ok(Value::Null) => Map::new(),
        Ok(Value::Object(keys)) => keys,
        Ok(_) => return Err("the response is not a JSON object".to_owned()),
        Err(error) => return Err(format!("the response is not JSON: {error}")),
    };
    customer(&keys)
}

/// Reads the keys of a response, or of a bot's result. A key that is `null` counts as absent, and unknown keys are only spoken.
pub(super) fn customer(keys: &Map<String, Value>) -> Result<Customer, String> {
    let text = |key: &str| match keys.get(key) {
        None | Some(Value::Null) => Ok(String::new()),
        Some(Value::String(text)) => Ok(text.clone()),
        Some(Value::Bool(flag)) => Ok(flag.to_string()),
        // Many serializers write the number 2 as 2.0.
        Some(Value::Number(number)) => {
            let text = number.to_string();
            Ok(text.strip_suffix(".0").unwrap_or(&text).to_owned())
        }
        Some(_) => Err(format!("`{key}` is a list or an object: expected text or a number")),
    };
    let word = |key: &str, len_max: usize| {
        let word = text(key)?.trim().to_owned();
        if word.len() > len_max || !word.bytes().all(|b| b.is_ascii_alphanumeric() || b == b'-' || b == b'_')
        {
            return Err(format!(
                "`{key}` is not a word: expected at most {len_max} of a-z, A-Z, 0-9, `-`, `_`"
            ));
        }
        Ok(word)
    };
    let priority = match text("priority")?.trim() {
        "" => 0,
        number => {
            let number = number.parse::<f64>().ok().filter(|it| it.is_finite());
            // The cast saturates.
            number.ok_or("`priority` is not a number")?.round() as i32
        }
    };
    Ok(Customer {
        answer: word("answer", WORD_LEN_MAX)?,
        note: text("note")?,
        language: word("language", 8)?,
        priority,
        values: values("", keys),
    })
}

/// The texts and numbers of an object, for text prompts. Those of an inner object have keys such as `order.due`.
fn values(prefix: &str, keys: &Map<String, Value>) -> Vec<(String, String)> {
    let mut found = Vec::new();
    for (key, value) in keys {
        let key = format!("{prefix}{key}");
        match value {
            Value::String(text) => found.push((key, text.clone())),
            Value::Number(number) => {
                // In some languages, a point before exactly three digits would separate thousands.
                let text = number.to_string();
                let ambiguous = text.split_once('.').is_some_and(|(_, fraction)| fraction.len() == 3);
                found.push((key, if ambiguous { text + "0" } else { text }));
            }
            Value::Object(inner) if key.len() < KEY_LEN_MAX => {
                found.extend(values(&format!("{key}."), inner))
            }
            Value::Object(_) | Value::Array(_) | Value::Bool(_) | Value::Null => {}
        }
    }
    found
}

#[cfg(test)]
mod tests {
    use std::path::PathBuf;

    use tokio::io::{AsyncReadExt, AsyncWriteExt};
    use tokio::net::TcpListener;
    use trunkline_runtime::network::Network;

    use super::*;

    fn asked() -> LookupRequest {
        LookupRequest {
            contact_id: "ctc_1".to_owned(),
            company_id: "cmp_acme".to_owned(),
            caller: Some("+4930111111".to_owned()),
            dialled: None,
            digits: Some("4711".to_owned()),
        }
    }

    /// Answers every request with `body`; gives the address, and each request as it came.
    async fn program(body: &'static str) -> (String, tokio::sync::mpsc::UnboundedReceiver<String>) {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let address = listener.local_addr().unwrap();
        let (seen, requests) = tokio::sync::mpsc::unbounded_channel();
        tokio::spawn(async move {
            while let Ok((mut stream, _)) = listener.accept().await {
                let (mut bytes, mut part) = (Vec::new(), [0; 4_096]);
                while !bytes.ends_with(b"}") {
                    match stream.read(&mut part).await {
                        Ok(1..) => {
                            bytes.extend_from_slice(part.split(|b| *b == 0).next().unwrap_or_default())
                        }
                        _ => break,
                    }
                    part = [0; 4_096];
                }
                let _ = seen.send(String::from_utf8_lossy(&bytes).into_owned());
                let head =
                    format!("HTTP/1.1 200 OK\r\nconnection: close\r\ncontent-length: {}\r\n\r\n", body.len());
                let _ = stream.write_all(format!("{head}{body}").as_bytes()).await;
            }
        });
        (format!("http://{address}/callers"), requests)
    }

    fn customers(allowed: &[&str], token_dir: PathBuf) -> CompanyHosts {
        CompanyHosts::new(allowed.iter().map(|it| Network::parse(it).unwrap()).collect(), token_dir)
    }

    #[tokio::test]
    async fn a_lookup_sends_the_call_and_the_host_s_token() {
        let dir = tempfile::tempdir().unwrap();
        std::fs::write(dir.path().join("127.0.0.1"), "secret\n").unwrap();
        let (url, mut requests) =
            program(r#"{"answer": "gold", "note": "a good customer", "priority": -5, "more": [1]}"#).await;
        let customers = customers(&["127.0.0.0/8"], dir.path().to_owned());
        let customer = ask(&customers, &url, Millis(5_000), &asked()).await.unwrap();
        assert_eq!((customer.answer.as_str(), customer.priority), ("gold", -5));
        let request = requests.recv().await.unwrap();
        assert!(request.contains("authorization: Bearer secret\r\n"), "{request}");
        let told = r#"{"contact_id":"ctc_1","company_id":"cmp_acme","caller":"+4930111111","dialled":null,"digits":"4711"}"#;
        assert!(request.ends_with(told), "{request}");
        for (company, token) in [("cmp_other", "secret"), ("cmp_acme", "own")] {
            std::fs::write(dir.path().join(format!("{company}.127.0.0.1")), "own").unwrap();
            ask(&customers, &url, Millis(5_000), &asked()).await.unwrap();
            assert!(requests.recv().await.unwrap().contains(&format!("Bearer {token}\r\n")), "{company}");
        }
    }

    #[tokio::test]
    async fn addresses_that_are_not_public_are_not_asked_unless_they_are_allowed() {
        let (url, mut requests) = program("{}").await;
        let port = url.split([':', '/']).nth(4).unwrap().to_owned();
        let closed = customers(&["10.0.0.0/8"], PathBuf::new());
        for host in ["127.0.0.1", "localhost", "[::1]", "[::ffff:127.0.0.1]"] {
            let refused = ask(&closed, &format!("http://{host}:{port}/"), Millis(5_000), &asked()).await;
            assert!(refused.unwrap_err().contains("is no public address"), "{host}");
        }
        assert!(requests.try_recv().is_err());
    }

    #[test]
    fn ordinary_json_is_read_and_a_failure_names_the_key() {
        let customer = |answer: &str, note: &str, priority| {
            Ok(Customer {
                answer: answer.to_owned(),
                note: note.to_owned(),
                language: String::new(),
                priority,
                values: Vec::new(),
            })
        };
        let failed = |reason: &str| Err(reason.to_owned());
        for (body, expected) in [
            (
                r#"{"answer": "gold", "note": null, "language": null, "priority": null}"#,
                customer("gold", "", 0),
            ),
            (r#"{"answer": 5, "note": 4711, "priority": "-3"}"#, customer("5", "4711", -3)),
            (r#"{"answer": 2.0, "note": 1.5, "priority": 2.6}"#, customer("2", "1.5", 3)),
            (r#"{"answer": true, "priority": 1e20, "more": {"a": []}}"#, customer("true", "", i32::MAX)),
            ("\u{feff}{\"answer\": null}", customer("", "", 0)),
            ("null", customer("", "", 0)),
            ("", customer("", "", 0)),
            ("Anna Berg", failed("the response is not JSON: expected value at line 1 column 1")),
            (r#"["Anna Berg"]"#, failed("the response is not a JSON object")),
            (
                r#"{"note": ["Anna Berg"]}"#,
                failed("`note` is a list or an object: expected text or a number"),
            ),
            (r#"{"priority": "high"}"#, failed("`priority` is not a number")),
            (
                r#"{"answer": "Anna Berg"}"#,
                failed("`answer` is not a word: expected at most 40 of a-z, A-Z, 0-9, `-`, `_`"),
            ),
        ] {
            let read = read(body.as_bytes()).map(|it| Customer { values: Vec::new(), ..it });
            assert_eq!(read, expected, "{body}");
        }
    }

    #[test]
    fn texts_and_numbers_are_kept_for_prompts() {
        let body = r#"{"name": "Anna", "order": {"items": [1], "sum": 1.125}, "vip": true}"#;
        let expected =
            [("name", "Anna"), ("order.sum", "1.1250")].map(|(key, text)| (key.to_owned(), text.to_owned()));
        assert_eq!(read(body.as_bytes()).unwrap().values, expected);
    }

    #[tokio::test]
    async fn a_pause_of_this_process_does_not_count_against_the_crm() {
        let customers = customers(&["127.0.0.0/8"], PathBuf::new());
        let crm = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let url = format!("http://{}/", crm.local_addr().unwrap());
        let answers = async {
            let (mut stream, _) = crm.accept().await.unwrap();
            stream.read_u8().await.unwrap();
            let pause = format!("kill -STOP {0}; sleep 4; kill -CONT {0}", std::process::id());
            assert!(std::process::Command::new("sh").args(["-c", &pause]).status().unwrap().success());
            stream
                .write_all(b"HTTP/1.1 200 OK\r\nContent-Length: 17\r\n\r\n{\"answer\":\"gold\"}")
                .await
                .unwrap();
            stream
        };
        let question = asked();
        let (found, _stream) = tokio::join!(ask(&customers, &url, Millis(3_000), &question), answers);
        assert_eq!(found.unwrap().answer, "gold");
    }

    #[tokio::test]
    async fn a_silent_crm_fails_the_lookup_at_its_deadline() {
        let customers = customers(&["127.0.0.0/8"], PathBuf::new());
        let silent = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let url = format!("http://{}/", silent.local_addr().unwrap());
        assert_eq!(
            ask(&customers, &url, Millis(50), &asked()).await,
            Err("no answer within 50 ms".to_owned())
        );
    }
}
