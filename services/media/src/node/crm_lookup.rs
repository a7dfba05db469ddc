//! CRM lookup: asks a company's system about a caller. The URL comes from the configuration document, which could thus make this
//! node call any host near it (SSRF): addresses that are not public must be allowed by a setting of the node.

use std::io;
use std::net::IpAddr;
use std::path::PathBuf;
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use bytes::Bytes;
use http::header::{AUTHORIZATION, CONTENT_TYPE, HeaderValue};
use http::{Request, Uri};
use serde::Serialize;
use serde_json::{Map, Value};
use trunkline_https::{HttpClient, HttpError};
use trunkline_media_rules::Customer;
use trunkline_model::vocabulary::Millis;
use trunkline_runtime::network::{Network, is_public};
use trunkline_runtime::{deadline, error_chain};

const ANSWER_BYTES_MAX: usize = 16 << 10;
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

pub(crate) struct CrmLookup {
    client: OnceLock<Result<HttpClient, String>>,
    /// For a request that has a token and no TLS. It connects only to the allowed networks.
    cleartext_client: OnceLock<Result<HttpClient, String>>,
    allowed: Arc<[Network]>,
    token_dir: PathBuf,
}

impl CrmLookup {
    /// `allowed` are networks without public addresses that may be asked.
    pub fn new(allowed: Vec<Network>, token_dir: PathBuf) -> Self {
        Self {
            client: OnceLock::new(),
            cleartext_client: OnceLock::new(),
            allowed: allowed.into(),
            token_dir,
        }
    }

    /// # Errors
    /// Why the lookup failed, for the contact's story. It never quotes the response, which may hold personal data.
    pub async fn ask(&self, url: &str, wait_ms: Millis, asked: &LookupRequest) -> Result<Customer, String> {
        let uri: Uri = url.parse().map_err(|error| format!("the address cannot be read: {error}"))?;
        let host = uri.host().unwrap_or_default().to_owned();
        let body = serde_json::to_vec(asked).map_err(|error| error.to_string())?;
        let mut request = Request::post(uri)
            .header(CONTENT_TYPE, "application/json")
            .body(Bytes::from(body))
            .map_err(|error| error.to_string())?;
        let token = self.token(&asked.company_id, &host).await?;
        let cleartext_token = token.is_some() && request.uri().scheme_str() != Some("https");
        let client = if cleartext_token { &self.cleartext_client } else { &self.client }.get_or_init(|| {
            let allowed = Arc::clone(&self.allowed);
            let admit = move |ip| may_connect(&allowed, ip, cleartext_token);
            HttpClient::restricted(admit).map_err(|error| error.to_string())
        });
        let client = client.as_ref()?;
        if let Some(token) = token {
            request.headers_mut().insert(AUTHORIZATION, token);
        }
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

    /// A company's own token for a host, or else the token that all companies use there.
    async fn token(&self, company_id: &str, host: &str) -> Result<Option<HeaderValue>, String> {
        // A host must not name another company's file.
        let unsafe_name = host.contains(['/', '\\']) || host.starts_with('.') || host.starts_with("cmp_");
        if self.token_dir.as_os_str().is_empty() || unsafe_name {
            return Ok(None);
        }
        let read = match tokio::fs::read_to_string(self.token_dir.join(format!("{company_id}.{host}"))).await
        {
            Err(error) if error.kind() == io::ErrorKind::NotFound => {
                tokio::fs::read_to_string(self.token_dir.join(host)).await
            }
            own => own,
        };
        match read {
            Ok(token) => {
                let mut value = HeaderValue::try_from(format!("Bearer {}", token.trim()))
                    .map_err(|_| format!("the token file of {host} holds no valid token"))?;
                value.set_sensitive(true);
                Ok(Some(value))
            }
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
            Err(error) => Err(format!("could not read the token file of {host}: {error}")),
        }
    }
}

/// Reads a response. A key that is `null` counts as absent, other keys are only spoken, and an empty body has no keys.
fn read(body: &[u8]) -> Result<Customer, String> {
    let body = body.strip_prefix("\u{feff}".as_bytes()).unwrap_or(body).trim_ascii();
    let keys = match serde_json::from_slice(body) {
        _ if body.is_empty() => Map::new(),
        Ok(Value::Null) => Map::new(),
        Ok(Value::Object(keys)) => keys,
        Ok(_) => return Err("the response is not a JSON object".to_owned()),
        Err(error) => return Err(format!("the response is not JSON: {error}")),
    };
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
        values: values("", &keys),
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

fn may_connect(allowed: &[Network], ip: IpAddr, cleartext_token: bool) -> io::Result<()> {
    trunkline_runtime::rehearsal::check()?;
    let reason = match is_public(ip) {
        _ if allowed.iter().any(|network| network.contains(ip)) => return Ok(()),
        true if !cleartext_token => return Ok(()),
        true => format!("{ip} is a public address, and a token is sent there only over https"),
        false => format!("{ip} is no public address, and media.lookup_networks does not name it"),
    };
    Err(io::Error::new(io::ErrorKind::PermissionDenied, reason))
}

#[cfg(test)]
mod tests {
    use tokio::io::{AsyncReadExt, AsyncWriteExt};
    use tokio::net::TcpListener;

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

    fn customers(allowed: &[&str], token_dir: PathBuf) -> CrmLookup {
        CrmLookup::new(allowed.iter().map(|it| Network::parse(it).unwrap()).collect(), token_dir)
    }

    #[tokio::test]
    async fn a_lookup_sends_the_call_and_the_host_s_token() {
        let dir = tempfile::tempdir().unwrap();
        std::fs::write(dir.path().join("127.0.0.1"), "secret\n").unwrap();
        let (url, mut requests) =
            program(r#"{"answer": "gold", "note": "a good customer", "priority": -5, "more": [1]}"#).await;
        let customers = customers(&["127.0.0.0/8"], dir.path().to_owned());
        let customer = customers.ask(&url, Millis(5_000), &asked()).await.unwrap();
        assert_eq!((customer.answer.as_str(), customer.priority), ("gold", -5));
        let request = requests.recv().await.unwrap();
        assert!(request.contains("authorization: Bearer secret\r\n"), "{request}");
        let told = r#"{"contact_id":"ctc_1","company_id":"cmp_acme","caller":"+4930111111","dialled":null,"digits":"4711"}"#;
        assert!(request.ends_with(told), "{request}");
        for (company, token) in [("cmp_other", "secret"), ("cmp_acme", "own")] {
            std::fs::write(dir.path().join(format!("{company}.127.0.0.1")), "own").unwrap();
            customers.ask(&url, Millis(5_000), &asked()).await.unwrap();
            assert!(requests.recv().await.unwrap().contains(&format!("Bearer {token}\r\n")), "{company}");
        }
    }

    #[test]
    fn a_token_goes_without_tls_only_to_the_allowed_networks() {
        let allowed = [Network::parse("10.0.0.0/8").unwrap()];
        let connects =
            |ip: &str, cleartext_token| may_connect(&allowed, ip.parse().unwrap(), cleartext_token).is_ok();
        assert!(connects("10.0.0.1", true) && connects("8.8.8.8", false) && !connects("8.8.8.8", true));
    }

    #[tokio::test]
    async fn addresses_that_are_not_public_are_not_asked_unless_they_are_allowed() {
        let (url, mut requests) = program("{}").await;
        let port = url.split([':', '/']).nth(4).unwrap().to_owned();
        let closed = customers(&["10.0.0.0/8"], PathBuf::new());
        for host in ["127.0.0.1", "localhost", "[::1]", "[::ffff:127.0.0.1]"] {
            let refused = closed.ask(&format!("http://{host}:{port}/"), Millis(5_000), &asked()).await;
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
        let (found, _stream) = tokio::join!(customers.ask(&url, Millis(3_000), &question), answers);
        assert_eq!(found.unwrap().answer, "gold");
    }

    #[tokio::test]
    async fn a_silent_crm_fails_the_lookup_at_its_deadline() {
        let customers = customers(&["127.0.0.0/8"], PathBuf::new());
        let silent = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let url = format!("http://{}/", silent.local_addr().unwrap());
        assert_eq!(customers.ask(&url, Millis(50), &asked()).await, Err("no answer within 50 ms".to_owned()));
    }
}
