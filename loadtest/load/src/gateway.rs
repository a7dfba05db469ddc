//! The few REST requests of a load test: configuration, and agents' sessions.

use std::time::{Duration, Instant};

use bytes::Bytes;
use http::header::{AUTHORIZATION, CONTENT_TYPE};
use http::{Method, Request, StatusCode};
use serde_json::{Value, json};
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

/// A client of the gateway with an operator's key.
pub(crate) struct Gateway {
    client: HttpClient,
    url: String,
    key: String,
}

/// A request that had no success.
struct Problem {
    /// `None` without a response.
    status: Option<StatusCode>,
    /// The gateway's code, such as `ALREADY_SIGNED_IN`.
    reason: String,
    text: String,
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
        Ok(Self { client, url: url.trim_end_matches('/').to_owned(), key: key.to_owned() })
    }

    async fn send(&self, path: &str, body: Option<&Value>) -> Result<Value, Problem> {
        let url = format!("{}{path}", self.url);
        let unanswered = |error: &(dyn std::error::Error + 'static)| {
            let causes: Vec<String> =
                std::iter::successors(Some(error), |it| (*it).source()).map(ToString::to_string).collect();
            Problem { status: None, reason: String::new(), text: format!("{url}: {}", causes.join(": ")) }
        };
        let request = Request::builder()
            .method(if body.is_some() { Method::POST } else { Method::GET })
            .uri(&url)
            .header(AUTHORIZATION, format!("Bearer {}", self.key))
            .header(CONTENT_TYPE, "application/json")
            .body(body.map_or_else(Bytes::new, |it| it.to_string().into()))
            .map_err(|error| unanswered(&error))?;
        let response = self
            .client
            .send(request, TIMEOUT, RESPONSE_BYTES_MAX)
            .await
            .map_err(|error| unanswered(&error))?;
        let (status, body) = (response.status(), serde_json::from_slice::<Value>(response.body()).ok());
        match body {
            Some(body) if status.is_success() => Ok(body),
            body => {
                let body = body.unwrap_or_default();
                let detail = body["detail"].as_str().unwrap_or("this is no answer of a Trunkline gateway");
                Err(Problem {
                    status: Some(status),
                    reason: text(&body, "reason"),
                    text: format!("{url}: {status}: {detail}"),
                })
            }
        }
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
        listed["definitions"].as_array().into_iter().flatten().map(definition).collect()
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

    /// Signs an agent in and makes it ready. A session that an earlier run left behind is used again.
    pub(crate) async fn sign_in(&self, agent_id: &str) -> Result<(), LoadError> {
        self.command(agent_id, "signIn", Some("ALREADY_SIGNED_IN")).await?;
        self.command(agent_id, "goReady", None).await
    }

    pub(crate) async fn sign_out(&self, agent_id: &str) -> Result<(), LoadError> {
        self.command(agent_id, "signOut", Some("NOT_SIGNED_IN")).await
    }

    /// Sends a command until it succeeds or is refused with `done`. It is repeated while the agent is too new to be known, the
    /// rate limit applies, or a service is unavailable.
    async fn command(&self, agent_id: &str, verb: &str, done: Option<&str>) -> Result<(), LoadError> {
        let (path, body, began) = (format!("/v1/agents/{agent_id}:{verb}"), json!({}), Instant::now());
        let transient = |it: StatusCode| matches!(it.as_u16(), 404 | 429 | 500..);
        loop {
            match self.send(&path, Some(&body)).await {
                Err(problem) if done != Some(problem.reason.as_str()) => {
                    if !problem.status.is_none_or(transient) || began.elapsed() > SETTLES_WITHIN {
                        return Err(problem.into());
                    }
                }
                _ => return Ok(()),
            }
            tokio::time::sleep(RETRY_AFTER).await;
        }
    }
}

fn text(object: &Value, key: &str) -> String {
    object[key].as_str().unwrap_or_default().to_owned()
}
