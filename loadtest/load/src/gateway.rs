//! The REST requests and event streams of a load test.

use std::time::{Duration, Instant};

use bytes::Bytes;
use http::header::{AUTHORIZATION, CONTENT_TYPE};
use http::{HeaderName, Method, Request, StatusCode};
use serde_json::{Value, json};
use sha2::{Digest as _, Sha256};
use trunkline_https::HttpClient;

use crate::LoadError;
use crate::company::Definition;

const TIMEOUT: Duration = Duration::from_secs(40);
const RESPONSE_BYTES_MAX: usize = 256 << 20;
/// Edits in one change set; so many fit into the gateway's limit on a request.
const EDIT_COUNT_MAX: usize = 2_000;
/// How long the services may take to learn of a new agent, or to finish a failover.
pub(crate) const SETTLES_WITHIN: Duration = Duration::from_secs(60);
pub(crate) const RETRY_AFTER: Duration = Duration::from_millis(250);
/// How long a request of a chat is repeated during an outage.
const OUTAGE_MAX: Duration = Duration::from_secs(30);
const RETRY_AFTER_MAX: Duration = Duration::from_secs(2);
const RECONNECT_AFTER: Duration = Duration::from_secs(1);

/// A client of the gateway with an operator's key, or with a visitor's token.
#[derive(Clone)]
pub(crate) struct Gateway {
    pub client: HttpClient,
    pub url: String,
    credential: (HeaderName, String),
}

/// A request that had no success.
pub(crate) struct Problem {
    /// `None` without a response.
    pub status: Option<StatusCode>,
    /// The gateway's code, such as `ALREADY_SIGNED_IN`.
    pub reason: String,
    pub text: String,
}

impl Problem {
    /// Whether a browser would try again.
    pub(crate) fn transient(&self) -> bool {
        self.status.is_none_or(|it| it.is_server_error())
    }

    /// Whether it is transient, a definition may be too new to be known, or the rate limit applies.
    pub(crate) fn unsettled(&self) -> bool {
        self.transient() || self.status.is_some_and(|it| matches!(it.as_u16(), 404 | 429))
    }

    fn unanswered(url: &str, error: &(dyn std::error::Error + 'static)) -> Self {
        let causes: Vec<String> =
            std::iter::successors(Some(error), |it| (*it).source()).map(ToString::to_string).collect();
        Self { status: None, reason: String::new(), text: format!("{url}: {}", causes.join(": ")) }
    }

    fn refused(url: &str, status: StatusCode, body: &[u8]) -> Self {
        let body: Value = serde_json::from_slice(body).unwrap_or_default();
        let detail = body["detail"].as_str().unwrap_or("this is no answer of a Trunkline gateway");
        Self {
            status: Some(status),
            reason: text(&body, "reason"),
            text: format!("{url}: {status}: {detail}"),
        }
    }
}

impl From<Problem> for LoadError {
    fn from(problem: Problem) -> Self {
        Self::Failed(problem.text)
    }
}

impl Gateway {
    pub(crate) fn new(url: &str, key: &str) -> Result<Self, LoadError> {
        let uri = url.parse::<http::Uri>().ok();
        if !uri.is_some_and(|it| matches!(it.scheme_str(), Some("http" | "https"))) {
            let why =
                "gateway: expected a URL such as http://127.0.0.1:7400, in the scenario or as --gateway";
            return Err(LoadError::Refused(why.to_owned()));
        }
        let client = HttpClient::new().map_err(|error| LoadError::Failed(error.to_string()))?;
        Ok(Self {
            client,
            url: url.trim_end_matches('/').to_owned(),
            credential: (AUTHORIZATION, format!("Bearer {key}")),
        })
    }

    /// A client of the chat widget's routes. Only the holder of the key can derive its token.
    pub(crate) fn as_visitor(&self, name: &str) -> Self {
        let token = hex::encode(Sha256::digest(format!("trunkline load:{name}:{}", self.credential.1)));
        Self { credential: (HeaderName::from_static("x-visitor-token"), token), ..self.clone() }
    }

    /// A POST with a body, and otherwise a GET.
    fn request(&self, url: &str, body: Option<&Value>) -> Result<Request<Bytes>, Problem> {
        Request::builder()
            .method(if body.is_some() { Method::POST } else { Method::GET })
            .uri(url)
            .header(&self.credential.0, &self.credential.1)
            .header(CONTENT_TYPE, "application/json")
            .body(body.map_or_else(Bytes::new, |it| it.to_string().into()))
            .map_err(|error| Problem::unanswered(url, &error))
    }

    pub(crate) async fn send(&self, path: &str, body: Option<&Value>) -> Result<Value, Problem> {
        let url = format!("{}{path}", self.url);
        let response = self.client.send(self.request(&url, body)?, TIMEOUT, RESPONSE_BYTES_MAX).await;
        let response = response.map_err(|error| Problem::unanswered(&url, &error))?;
        match (response.status(), serde_json::from_slice(response.body())) {
            (StatusCode::NO_CONTENT, _) => Ok(Value::Null),
            (status, Ok(body)) if status.is_success() => Ok(body),
            (status, _) => Err(Problem::refused(&url, status, response.body())),
        }
    }

    /// A request of the load itself. It is repeated during an outage, and the time counts in the figures.
    pub(crate) async fn post(&self, path: &str, body: &Value) -> Result<Value, Problem> {
        self.repeat(path, Some(body), OUTAGE_MAX, Problem::transient).await
    }

    /// A request before or after the load. It is repeated until the cluster has settled.
    pub(crate) async fn settled(&self, path: &str, body: Option<&Value>) -> Result<Value, Problem> {
        self.repeat(path, body, SETTLES_WITHIN, Problem::unsettled).await
    }

    async fn repeat(
        &self,
        path: &str,
        body: Option<&Value>,
        within: Duration,
        passing: fn(&Problem) -> bool,
    ) -> Result<Value, Problem> {
        let (began, mut pause, mut earlier) = (Instant::now(), RETRY_AFTER, None);
        loop {
            let problem = match (self.send(path, body).await, earlier) {
                (Ok(answer), _) => return Ok(answer),
                // The repeats can use up a rate limit, which must not hide their cause.
                (Err(Problem { status: Some(StatusCode::TOO_MANY_REQUESTS), .. }), Some(earlier)) => earlier,
                (Err(problem), _) => problem,
            };
            if !passing(&problem) || began.elapsed() > within {
                return Err(problem);
            }
            tokio::time::sleep(pause).await;
            (pause, earlier) = (RETRY_AFTER_MAX.min(2 * pause), Some(problem));
        }
    }

    /// Follows server-sent events, and reconnects as a browser does. Returns the first problem that is not `passing`.
    pub(crate) async fn watch(
        &self,
        path: &str,
        passing: fn(&Problem) -> bool,
        on_event: impl Fn(&Value),
    ) -> Problem {
        loop {
            match self.read_events(&format!("{}{path}", self.url), &on_event).await {
                Err(problem) if !passing(&problem) => return problem,
                _ => tokio::time::sleep(RECONNECT_AFTER).await,
            }
        }
    }

    async fn read_events(&self, url: &str, on_event: &impl Fn(&Value)) -> Result<(), Problem> {
        let unanswered = |error| Problem::unanswered(url, &error);
        let mut response = self.client.stream(self.request(url, None)?, TIMEOUT).await.map_err(unanswered)?;
        let (status, mut unread) = (response.status(), Vec::new());
        // An idle stream repeats its state every few seconds, so a long silence is a dead connection.
        while let Some(chunk) = response.body_mut().next(TIMEOUT).await.map_err(unanswered)? {
            unread.extend_from_slice(&chunk);
            if !status.is_success() || unread.len() > RESPONSE_BYTES_MAX {
                return Err(Problem::refused(url, status, &unread));
            }
            take_events(&mut unread).iter().for_each(on_event);
        }
        if status.is_success() { Ok(()) } else { Err(Problem::refused(url, status, &[])) }
    }

    pub(crate) async fn definitions(&self) -> Result<Vec<Definition>, LoadError> {
        let listed = self.send("/v1/directory/definitions", None).await?;
        let definition = |it: &Value| {
            let keys = serde_json::from_str(&text(it, "json")).map_err(|error| {
                LoadError::Failed(format!("could not read the definition of {}: {error}", text(it, "key")))
            })?;
            Ok(Definition {
                kind: text(it, "kind"),
                key: text(it, "key"),
                company_id: text(it, "companyId"),
                keys,
            })
        };
        list(&listed["definitions"]).map(definition).collect()
    }

    /// Applies edits in order, in as few revisions as the request size allows.
    pub(crate) async fn apply(&self, edits: &[Value]) -> Result<(), LoadError> {
        for edits in edits.chunks(EDIT_COUNT_MAX) {
            let request = json!({"edits": edits, "comment": "trunkline load --setup"});
            let applied = self.send("/v1/directory/changes:apply", Some(&request)).await?;
            if let Some(problem) = applied["plan"]["problems"].get(0) {
                let [kind, key, field, reason] =
                    ["kind", "key", "field", "reason"].map(|it| text(problem, it));
                return Err(LoadError::Refused(format!("could not set up {kind} {key} {field}: {reason}")));
            }
            if let Some(conflict) = applied["plan"]["conflicts"].get(0) {
                return Err(LoadError::Refused(format!(
                    "the setup conflicts with the configuration: {conflict}"
                )));
            }
        }
        Ok(())
    }

    /// Signs an agent of the test company in, and makes it ready.
    pub(crate) async fn sign_in(&self, agent_id: &str, company_id: &str) -> Result<(), LoadError> {
        match self.settled(&format!("/v1/agents/{agent_id}:signIn"), Some(&json!({}))).await {
            Err(problem) if problem.reason == "ALREADY_SIGNED_IN" => {
                self.end_calls(agent_id, company_id).await?
            }
            result => drop(result?),
        }
        self.command(agent_id, "goReady", None).await
    }

    /// Ends the test calls that a killed run has left at an agent. Nothing else would: neither party sends a BYE.
    async fn end_calls(&self, agent_id: &str, company_id: &str) -> Result<(), LoadError> {
        let (path, began) = (format!("/v1/agents?agentIds={agent_id}"), Instant::now());
        while began.elapsed() < SETTLES_WITHIN {
            let listed = self.settled(&path, None).await?;
            let own = |it: &&Value| {
                it["channel"] == "CHANNEL_VOICE"
                    && it["companyId"] == company_id
                    && it["activity"] != "AGENT_ACTIVITY_WRAP_UP"
            };
            let Some(slot) = list(&listed["agents"][0]["slots"]).find(own) else {
                return self.command(agent_id, "signIn", Some("ALREADY_SIGNED_IN")).await;
            };
            // The sign-out keeps further offers away. After a refusal, the next round sees what is left.
            let _ = self.sign_out(agent_id).await;
            if let Some(contact_id) = slot["contactId"].as_str().filter(|it| !it.is_empty()) {
                let _ = self
                    .send(&format!("/v1/contacts/{contact_id}:hangUp"), Some(&json!({"agentId": agent_id})))
                    .await;
            }
            tokio::time::sleep(RETRY_AFTER).await;
        }
        Err(LoadError::Failed(format!("{agent_id} still has a call of an earlier run: try again later")))
    }

    pub(crate) async fn sign_out(&self, agent_id: &str) -> Result<(), LoadError> {
        self.command(agent_id, "signOut", Some("NOT_SIGNED_IN")).await
    }

    /// A refusal with the reason `done` counts as a success.
    async fn command(&self, agent_id: &str, verb: &str, done: Option<&str>) -> Result<(), LoadError> {
        match self.settled(&format!("/v1/agents/{agent_id}:{verb}"), Some(&json!({}))).await {
            Err(problem) if done != Some(problem.reason.as_str()) => Err(problem.into()),
            _ => Ok(()),
        }
    }
}

/// Removes the complete lines of an event stream, and returns their data.
fn take_events(unread: &mut Vec<u8>) -> Vec<Value> {
    let length = unread.iter().rposition(|it| *it == b'\n').map_or(0, |at| at + 1);
    let lines = unread.drain(..length);
    let data = lines.as_slice().split(|it| *it == b'\n').filter_map(|it| it.strip_prefix(b"data:"));
    data.filter_map(|it| serde_json::from_slice(it).ok()).collect()
}

pub(crate) fn text(object: &Value, key: &str) -> String {
    object[key].as_str().unwrap_or_default().to_owned()
}

pub(crate) fn list(value: &Value) -> impl Iterator<Item = &Value> {
    value.as_array().into_iter().flatten()
}

/// Protobuf's JSON has a 64-bit number as text. An absent one is 0.
pub(crate) fn count(value: &Value) -> u64 {
    value.as_u64().or_else(|| value.as_str()?.parse().ok()).unwrap_or(0)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn a_rate_limit_fails_a_request_unless_its_own_repeats_have_met_it() {
        use std::io::{BufRead as _, BufReader, Write as _};

        let listener = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
        let gateway = Gateway::new(&format!("http://{}", listener.local_addr().unwrap()), "key").unwrap();
        std::thread::spawn(move || {
            for status in [429, 503, 429, 204] {
                let (mut socket, _) = listener.accept().unwrap();
                BufReader::new(&socket).skip_until(b'}').unwrap();
                write!(socket, "HTTP/1.1 {status} X\r\nConnection: close\r\nContent-Length: 0\r\n\r\n")
                    .unwrap();
            }
        });
        for expected in [Err(Some(StatusCode::TOO_MANY_REQUESTS)), Ok(Value::Null)] {
            let answer = gateway.repeat("/", Some(&json!({})), Duration::MAX, Problem::transient).await;
            assert_eq!(answer.map_err(|it| it.status), expected);
        }
    }

    #[test]
    fn events_are_read_wherever_the_chunks_end() {
        let stream = ": idle\n\ndata: {\"text\": \"é\"}\n\nid: 2\ndata: 12\n\ndata: 3".as_bytes();
        for size in 1..=stream.len() {
            let (mut unread, mut events) = (Vec::new(), Vec::new());
            for chunk in stream.chunks(size) {
                unread.extend_from_slice(chunk);
                events.extend(take_events(&mut unread));
            }
            assert_eq!(events, [json!({"text": "é"}), json!(12)], "{size}");
        }
    }
}
