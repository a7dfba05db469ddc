//! The client of a language model with OpenAI's route `/v1/chat/completions`.

use std::collections::BTreeSet;
use std::time::Duration;

use bytes::Bytes;
use http::Uri;
use http::header::CONTENT_TYPE;
use parking_lot::Mutex;
use serde::Deserialize;
use serde_json::{Value, json};
use tokio::time::Instant;
use trunkline_https::{HttpClient, HttpError, retry_after};
use trunkline_model::facts::quality::DraftFailure;
use trunkline_runtime::config::{Secret, within};
use trunkline_runtime::error_chain;
use trunkline_runtime::retry::Backoff;

use super::prompt::ModelPrompt;
use crate::outside_server;

const ANSWER_LEN_MAX: usize = 1 << 20;
const MODEL_LEN_MAX: usize = 200;
/// The pauses while the server fails without `Retry-After`.
const BACKOFF: Backoff = Backoff::doubling(Duration::from_millis(500), Duration::from_secs(60));
/// The parameters that some servers or models refuse by name. They are then left out or replaced.
const OPTIONAL: [&str; 3] = ["max_tokens", "temperature", "response_format"];

/// The server of the language model. See [Drafts](configure/drafts.md).
#[derive(Debug, Clone, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct LlmConfig {
    /// Where requests are posted, as `http://127.0.0.1:8179/v1/chat/completions`. Without it, nothing is drafted.
    pub url: String,
    /// The model that the server is asked for.
    pub model: String,
    /// The bearer token, if the server needs one.
    pub api_key: Secret,
    /// How long the server may take for a draft, in milliseconds: 100 to 3,600,000.
    pub timeout_ms: u64,
    /// How many summaries of a cell are drafted at a time, and how many evaluations: 1 to 64.
    pub request_count_max: usize,
    /// The longest conversation that is sent, in bytes of text: 1,000 to 1,000,000.
    pub text_bytes_max: usize,
    /// The tokens that a reasoning model may use before each answer: 0 to 100,000.
    pub reasoning_token_count_max: u64,
}

impl Default for LlmConfig {
    fn default() -> Self {
        Self {
            url: String::new(),
            model: "default".to_owned(),
            api_key: Secret::default(),
            timeout_ms: 300_000,
            request_count_max: 1,
            text_bytes_max: 60_000,
            reasoning_token_count_max: 0,
        }
    }
}

impl LlmConfig {
    /// Checks the settings.
    ///
    /// # Errors
    /// One sentence that begins with the wrong setting.
    pub fn check(&self) -> Result<(), String> {
        outside_server::check(&self.url, "/v1/chat/completions", &self.model, &self.api_key)?;
        within("timeout_ms", self.timeout_ms, 100..=3_600_000)?;
        within("request_count_max", self.request_count_max, 1..=64)?;
        within("text_bytes_max", self.text_bytes_max, 1_000..=1_000_000)?;
        within("reasoning_token_count_max", self.reasoning_token_count_max, 0..=100_000)
    }

    /// The host that a company's consent has to name; empty without a server.
    pub(crate) fn host(&self) -> String {
        let url = self.url.parse::<Uri>().unwrap_or_default();
        url.host().unwrap_or_default().trim_matches(['[', ']']).to_owned()
    }
}

/// The end of a request that is not repeated.
pub(super) struct Completion {
    /// The model that answered; empty without an answer.
    pub model: String,
    /// `None` when the server may have used tokens, and has not said how many.
    pub token_count: Option<u64>,
    pub answer: Result<String, DraftFailure>,
    /// For the log, if the draft fails.
    pub detail: String,
}

struct ServerState {
    /// Those of [`OPTIONAL`] that it has refused.
    refused: BTreeSet<&'static str>,
    paused_until: Instant,
    failure_count: u32,
}

pub(super) struct LlmServer {
    client: Option<HttpClient>,
    config: LlmConfig,
    state: Mutex<ServerState>,
}

impl LlmServer {
    pub fn new(config: LlmConfig) -> Self {
        let state = ServerState { refused: BTreeSet::new(), paused_until: Instant::now(), failure_count: 0 };
        let client = if config.url.is_empty() { None } else { outside_server::client() };
        Self { client, config, state: Mutex::new(state) }
    }

    /// Whether a failure or a rate limit still forbids requests.
    pub fn paused(&self) -> bool {
        Instant::now() < self.state.lock().paused_until
    }

    /// Posts a prompt once.
    ///
    /// # Errors
    /// When the model has not run, and the request is to be repeated. The reason never quotes the answer.
    pub async fn complete(&self, prompt: &ModelPrompt) -> Result<Completion, String> {
        let client = self.client.as_ref().ok_or("TLS is not set up")?;
        let body = self.body(prompt);
        let request = outside_server::post(&self.config.url, &self.config.api_key)
            .header(CONTENT_TYPE, "application/json");
        let request = request.body(Bytes::from(body.to_string())).map_err(|error| error.to_string())?;
        let failed = |token_count, failure, detail| {
            Ok(Completion { model: String::new(), token_count, answer: Err(failure), detail })
        };
        let answer =
            match client.send(request, Duration::from_millis(self.config.timeout_ms), ANSWER_LEN_MAX).await {
                Ok(answer) => answer,
                // The model may have run, and each repetition would be charged.
                Err(error @ (HttpError::TimedOut | HttpError::Body { .. })) => {
                    self.pause(None);
                    return failed(None, DraftFailure::NoAnswer, error.to_string());
                }
                Err(error) => {
                    self.pause(None);
                    return Err(error_chain(&error));
                }
            };
        let text = String::from_utf8_lossy(answer.body());
        let reason = format!("it answered {}", answer.status());
        match answer.status().as_u16() {
            200..=299 => {
                self.state.lock().failure_count = 0;
                Ok(self.completion(prompt, &serde_json::from_str(&text).unwrap_or_default()))
            }
            // A proxy has given up while the model ran.
            504 | 524 => {
                self.pause(None);
                failed(None, DraftFailure::NoAnswer, reason)
            }
            400 | 413 | 422 => match refused_parameter(&text, &body) {
                Some(name) => {
                    self.state.lock().refused.insert(name);
                    Err(format!("it refuses `{name}`, which is no longer sent"))
                }
                None => {
                    let error = &serde_json::from_str::<Value>(&text).unwrap_or_default()["error"];
                    let detail =
                        format!("{reason}, type {}, code {}", word(&error["type"]), word(&error["code"]));
                    failed(Some(0), DraftFailure::Refused, detail)
                }
            },
            // It may be about this conversation alone, so the others go on.
            500 => Err(reason),
            _ => {
                self.pause(retry_after(answer.headers()));
                Err(reason)
            }
        }
    }

    fn pause(&self, told: Option<Duration>) {
        let (mut state, now) = (self.state.lock(), Instant::now());
        // Requests that fail together are one failure.
        if state.paused_until <= now {
            state.failure_count = state.failure_count.saturating_add(1);
        }
        let pause = told.unwrap_or(BACKOFF.pause(state.failure_count.saturating_sub(1)));
        state.paused_until = state.paused_until.max(now + pause);
    }

    /// It offers no tools, so the model can do nothing but answer.
    fn body(&self, prompt: &ModelPrompt) -> Value {
        let refused = &self.state.lock().refused;
        let mut body = json!({
            "model": self.config.model,
            "messages": [{"role": "system", "content": prompt.instructions}, {"role": "user", "content": prompt.conversation}],
        });
        let limit = if refused.contains("max_tokens") { "max_completion_tokens" } else { "max_tokens" };
        body[limit] = json!(prompt.answer_token_count_max + self.config.reasoning_token_count_max);
        if !refused.contains("temperature") {
            body["temperature"] = json!(0);
        }
        if !refused.contains("response_format") {
            let schema = json!({"name": "draft", "strict": true, "schema": prompt.schema});
            body["response_format"] = json!({"type": "json_schema", "json_schema": schema});
        }
        body
    }

    fn completion(&self, prompt: &ModelPrompt, body: &Value) -> Completion {
        // An alias can move to another model, so the name in the answer counts.
        let named = |it: &&str| (1..=MODEL_LEN_MAX).contains(&it.len()) && !it.contains(char::is_control);
        let count = |name: &str| body["usage"][name].as_u64();
        let sum = || count("prompt_tokens")?.checked_add(count("completion_tokens")?);
        let choice = &body["choices"][0];
        // Ollama cuts a request to its context without an error.
        let cut = count("prompt_tokens").is_some_and(|it| (1..prompt.token_count_min()).contains(&it));
        let answer = match &choice["message"]["content"] {
            Value::Array(parts) => Ok(parts.iter().filter_map(|it| it["text"].as_str()).collect()),
            content => content.as_str().map(str::to_owned).ok_or(DraftFailure::BadAnswer),
        };
        Completion {
            model: body["model"].as_str().filter(named).unwrap_or(&self.config.model).to_owned(),
            token_count: count("total_tokens").or_else(sum).filter(|it| *it > 0),
            answer: if cut { Err(DraftFailure::Refused) } else { answer },
            detail: if cut {
                "the server read only a part".to_owned()
            } else {
                format!("finish_reason {}", word(&choice["finish_reason"]))
            },
        }
    }
}

/// The optional parameter of a request that an error calls unsupported. An error about the context's length names `max_tokens` too.
fn refused_parameter(error: &str, request: &Value) -> Option<&'static str> {
    let error: Value = serde_json::from_str(error).ok()?;
    // Only the message is searched, because some servers return the request beside it.
    let message = [&error["error"]["message"], &error["error"], &error["message"]]
        .into_iter()
        .find_map(Value::as_str)?;
    let message = message.to_lowercase();
    let unsupported = ["unsupported", "not support", "unavailable", "unknown", "unrecognized"]
        .iter()
        .any(|it| message.contains(it));
    OPTIONAL.into_iter().find(|name| unsupported && message.contains(name) && request.get(name).is_some())
}

/// A code of an answer, for the log. A longer text, such as an error's message, may quote the conversation.
fn word(value: &Value) -> &str {
    let code = |it: &&str| it.len() <= 60 && it.bytes().all(|it| it.is_ascii_alphabetic() || it == b'_');
    value.as_str().filter(code).unwrap_or("none")
}
