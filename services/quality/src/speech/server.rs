//! The client of a speech-to-text server with OpenAI's route `/v1/audio/transcriptions`.

use std::time::Duration;

use bytes::Bytes;
use http::Request;
use http::header::{CONTENT_TYPE, SERVER};
use parking_lot::Mutex;
use serde::Deserialize;
use serde_json::Value;
use tokio::time::Instant;
use trunkline_https::{HttpClient, retry_after};
use trunkline_runtime::config::{Secret, within};
use trunkline_runtime::error_chain;
use trunkline_runtime::retry::Backoff;
use trunkline_speech::{Segment, Span};

use crate::outside_server;

const BOUNDARY: &str = "trunkline-7f3a9c51e8d24b60a1c4f09e5d27b836";
const ANSWER_LEN_MAX: usize = 1 << 20;
/// The most text for one piece of 28 s, in bytes. A fast speaker needs a quarter of it.
const TEXT_LEN_MAX: usize = 4_096;
/// The pauses after a 429 without `Retry-After`.
const LIMIT_BACKOFF: Backoff = Backoff::doubling(Duration::from_secs(1), Duration::from_secs(60));
/// After this time a refused format is tried again, because the server may have been replaced.
const FALLBACK_TIME: Duration = Duration::from_secs(600);
/// The language that makes whisper.cpp detect it. Given none, that server assumes English; others detect it then, and refuse this.
const DETECT: &str = "auto";

/// The speech-to-text server.
#[derive(Debug, Clone, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct SpeechConfig {
    /// Where audio is posted, as `http://127.0.0.1:8178/v1/audio/transcriptions`. Without it, nothing is transcribed.
    pub url: String,
    /// The model that the server is asked for.
    pub model: String,
    /// The bearer token, if the server needs one.
    pub api_key: Secret,
    /// How long the server may take for up to 28 s of audio, in milliseconds: 100 to 3,600,000.
    pub timeout_ms: u64,
    /// How many recordings of a cell are transcribed at a time: 1 to 64.
    pub request_count_max: usize,
}

impl Default for SpeechConfig {
    fn default() -> Self {
        Self {
            url: String::new(),
            model: "whisper-1".to_owned(),
            api_key: Secret::default(),
            timeout_ms: 300_000,
            request_count_max: 1,
        }
    }
}

impl SpeechConfig {
    /// Checks the settings.
    ///
    /// # Errors
    /// One sentence that begins with the wrong setting.
    pub fn check(&self) -> Result<(), String> {
        outside_server::check(&self.url, "/v1/audio/transcriptions", &self.model, &self.api_key)?;
        within("timeout_ms", self.timeout_ms, 100..=3_600_000)?;
        within("request_count_max", self.request_count_max, 1..=64)
    }
}

/// What is asked of the server, best first.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
enum Format {
    #[default]
    WordTimes,
    SegmentTimes,
    Text,
}

/// The server's answer for one piece. `words` is empty without word times.
#[derive(Debug)]
pub(super) struct Recognition {
    pub segments: Vec<Segment>,
    pub words: Vec<Segment>,
}

/// Each is a reason for the operator, and never quotes the answer.
#[derive(Debug)]
pub(super) enum ServerError {
    /// The same piece may succeed after [`SpeechServer::pause`].
    Again(String),
    Failed(String),
}

/// What a worker has learnt about the server.
#[derive(Default)]
struct ServerState {
    /// The format that replaces a refused one, and until when.
    fallback: Option<(Format, Instant)>,
    /// Until when [`DETECT`] is left out, because it was refused.
    detect_refused_until: Option<Instant>,
    limited_until: Option<Instant>,
    /// The answers 429 since the last success.
    limited_count: u32,
}

pub(super) struct SpeechServer {
    client: HttpClient,
    config: SpeechConfig,
    state: Mutex<ServerState>,
}

impl SpeechServer {
    pub fn new(client: HttpClient, config: SpeechConfig) -> Self {
        Self { client, config, state: Mutex::default() }
    }

    /// How long the server's rate limit still forbids requests.
    pub fn pause(&self) -> Duration {
        self.state
            .lock()
            .limited_until
            .map_or(Duration::ZERO, |it| it.saturating_duration_since(Instant::now()))
    }

    /// Posts a WAV file once. Without a language, the server is to detect it.
    pub async fn transcribe(&self, language: &str, wav: &[u8]) -> Result<Recognition, ServerError> {
        let fallback = self.state.lock().fallback.filter(|(_, until)| Instant::now() < *until);
        let format = fallback.map(|(it, _)| it).unwrap_or_default();
        let refused = self.state.lock().detect_refused_until.is_some_and(|until| Instant::now() < until);
        let language = if language.is_empty() && !refused { DETECT } else { language };
        let request = request(&self.config, format, language, wav).map_err(ServerError::Failed)?;
        let answer =
            self.client.send(request, Duration::from_millis(self.config.timeout_ms), ANSWER_LEN_MAX).await;
        let answer = answer.map_err(|error| ServerError::Failed(error_chain(&error)))?;
        let (reason, told) = (format!("it answered {}", answer.status()), retry_after(answer.headers()));
        let (mut state, now) = (self.state.lock(), Instant::now());
        let needs_detect = answer.headers().get(SERVER).is_some_and(|it| it == "whisper.cpp");
        match (answer.status().as_u16(), told) {
            (200..=299, _) => {
                state.limited_count = 0;
                recognition(answer.body())
                    .ok_or_else(|| ServerError::Failed("its answer is no transcript".to_owned()))
            }
            (429, _) | (503, Some(_)) => {
                let pause = told.unwrap_or(LIMIT_BACKOFF.pause(state.limited_count));
                state.limited_until = state.limited_until.max(Some(now + pause));
                state.limited_count = state.limited_count.saturating_add(1);
                Err(ServerError::Again(reason))
            }
            (400 | 422 | 500, _) if language == DETECT && !needs_detect => {
                state.detect_refused_until = Some(now + FALLBACK_TIME);
                Err(ServerError::Again(reason))
            }
            // Servers name a refused format in no common way. If the plainest is refused too, the format was not the cause.
            (400 | 415 | 422 | 501, _) => {
                let next = match format {
                    Format::WordTimes => Some(Format::SegmentTimes),
                    Format::SegmentTimes => Some(Format::Text),
                    Format::Text => None,
                };
                state.fallback = next.map(|it| (it, now + FALLBACK_TIME));
                if language.is_empty() {
                    // `DETECT` was not the cause.
                    state.detect_refused_until = None;
                }
                Err(if next.is_some() { ServerError::Again(reason) } else { ServerError::Failed(reason) })
            }
            _ => Err(ServerError::Failed(reason)),
        }
    }
}

fn request(
    config: &SpeechConfig,
    format: Format,
    language: &str,
    wav: &[u8],
) -> Result<Request<Bytes>, String> {
    let mut head = String::new();
    let response_format = if format == Format::Text { "json" } else { "verbose_json" };
    let mut fields =
        vec![("model", config.model.as_str()), ("language", language), ("response_format", response_format)];
    if format == Format::WordTimes {
        fields.extend(["segment", "word"].map(|it| ("timestamp_granularities[]", it)));
    }
    for (name, value) in fields.into_iter().filter(|(_, value)| !value.is_empty()) {
        head +=
            &format!("--{BOUNDARY}\r\nContent-Disposition: form-data; name=\"{name}\"\r\n\r\n{value}\r\n");
    }
    head += &format!(
        "--{BOUNDARY}\r\nContent-Disposition: form-data; name=\"file\"; filename=\"speech.wav\"\r\n"
    );
    head += "Content-Type: audio/wav\r\n\r\n";
    let body = [head.as_bytes(), wav, format!("\r\n--{BOUNDARY}--\r\n").as_bytes()].concat();
    let request = outside_server::post(&config.url, &config.api_key)
        .header(CONTENT_TYPE, format!("multipart/form-data; boundary={BOUNDARY}"));
    request.body(Bytes::from(body)).map_err(|error| error.to_string())
}

/// whisper.cpp answers unreadable audio with status 200 and `error`. Some servers send `text` without segments.
fn recognition(body: &[u8]) -> Option<Recognition> {
    // whisper.cpp may end a segment within a character.
    let answer: Value = serde_json::from_str(&String::from_utf8_lossy(body)).ok()?;
    let text = answer["text"].as_str().filter(|_| answer["error"].is_null())?;
    let timed = |it: &Value, text: &str| {
        let ms = |key: &str| it[key].as_f64().map(|seconds| (seconds * 1_000.0) as i64);
        Some(Segment { span: Span::new(ms("start")?, ms("end")?), text: it[text].as_str()?.to_owned() })
    };
    let segments = match answer["segments"].as_array().filter(|it| !it.is_empty()) {
        Some(listed) => listed.iter().map(|it| timed(it, "text")).collect::<Option<Vec<_>>>()?,
        None => vec![Segment { span: Span::new(0, i64::MAX), text: text.to_owned() }],
    };
    // OpenAI lists the words beside the segments, and whisper.cpp within them.
    let words: Vec<&Value> = match answer["words"].as_array().filter(|it| !it.is_empty()) {
        Some(listed) => listed.iter().collect(),
        None => answer["segments"]
            .as_array()
            .into_iter()
            .flatten()
            .filter_map(|it| it["words"].as_array())
            .flatten()
            .collect(),
    };
    let words = words.into_iter().map(|it| timed(it, "word")).collect::<Option<Vec<_>>>().unwrap_or_default();
    (segments.iter().map(|it| it.text.len()).sum::<usize>() <= TEXT_LEN_MAX)
        .then_some(Recognition { segments, words })
}
