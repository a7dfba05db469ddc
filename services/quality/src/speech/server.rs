//! The client of a speech-to-text server with OpenAI's route `/v1/audio/transcriptions`.

use std::time::Duration;

use bytes::Bytes;
use http::header::{AUTHORIZATION, CONTENT_TYPE};
use http::{HeaderValue, Request, Uri};
use serde::Deserialize;
use serde_json::Value;
use trunkline_https::HttpClient;
use trunkline_runtime::config::{Secret, within};
use trunkline_runtime::error_chain;
use trunkline_speech::{Segment, Span};

const BOUNDARY: &str = "trunkline-7f3a9c51e8d24b60a1c4f09e5d27b836";
const ANSWER_LEN_MAX: usize = 1 << 20;
/// The most text for one piece of 28 s, in bytes. A fast speaker needs a quarter of it.
const TEXT_LEN_MAX: usize = 4_096;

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
        let whole = |it: Uri| matches!(it.scheme_str(), Some("http" | "https")) && it.path() != "/";
        if !self.url.is_empty() && !self.url.parse().is_ok_and(whole) {
            return Err(
                "url: expected a whole address, as http://HOST:PORT/v1/audio/transcriptions".to_owned()
            );
        }
        if self.model.is_empty() || self.model.contains(char::is_control) {
            return Err("model: expected the name of a model".to_owned());
        }
        if HeaderValue::from_str(self.api_key.reveal().trim()).is_err() {
            return Err("api_key: expected one line".to_owned());
        }
        within("timeout_ms", self.timeout_ms, 100..=3_600_000)?;
        within("request_count_max", self.request_count_max, 1..=64)
    }
}

/// The segments of a WAV file. An error is a reason for the operator, and never quotes the answer.
pub(super) async fn transcribe(
    client: &HttpClient,
    config: &SpeechConfig,
    language: &str,
    wav: &[u8],
) -> Result<Vec<Segment>, String> {
    let mut head = String::new();
    let fields =
        [("model", config.model.as_str()), ("language", language), ("response_format", "verbose_json")];
    for (name, value) in fields.into_iter().filter(|(_, value)| !value.is_empty()) {
        head +=
            &format!("--{BOUNDARY}\r\nContent-Disposition: form-data; name=\"{name}\"\r\n\r\n{value}\r\n");
    }
    head += &format!(
        "--{BOUNDARY}\r\nContent-Disposition: form-data; name=\"file\"; filename=\"speech.wav\"\r\n"
    );
    head += "Content-Type: audio/wav\r\n\r\n";
    let body = [head.as_bytes(), wav, format!("\r\n--{BOUNDARY}--\r\n").as_bytes()].concat();
    let mut request =
        Request::post(&config.url).header(CONTENT_TYPE, format!("multipart/form-data; boundary={BOUNDARY}"));
    if let Some(key) = Some(config.api_key.reveal().trim()).filter(|it| !it.is_empty()) {
        request = request.header(AUTHORIZATION, format!("Bearer {key}"));
    }
    let request = request.body(Bytes::from(body)).map_err(|error| error.to_string())?;
    let answer = client.send(request, Duration::from_millis(config.timeout_ms), ANSWER_LEN_MAX).await;
    let answer = answer.map_err(|error| error_chain(&error))?;
    if !answer.status().is_success() {
        return Err(format!("it answered {}", answer.status()));
    }
    segments(answer.body()).ok_or_else(|| "its answer is no transcript".to_owned())
}

/// whisper.cpp answers unreadable audio with status 200 and `error`. Some servers send `text` without segments.
fn segments(body: &[u8]) -> Option<Vec<Segment>> {
    // whisper.cpp may end a segment within a character.
    let answer: Value = serde_json::from_str(&String::from_utf8_lossy(body)).ok()?;
    let text = answer["text"].as_str().filter(|_| answer["error"].is_null())?;
    let segment = |it: &Value| {
        let ms = |key: &str| it[key].as_f64().map(|seconds| (seconds * 1_000.0) as i64);
        Some(Segment { span: Span::new(ms("start")?, ms("end")?), text: it["text"].as_str()?.to_owned() })
    };
    let segments = match answer["segments"].as_array().filter(|it| !it.is_empty()) {
        Some(listed) => listed.iter().map(segment).collect::<Option<Vec<_>>>()?,
        None => vec![Segment { span: Span::new(0, i64::MAX), text: text.to_owned() }],
    };
    (segments.iter().map(|it| it.text.len()).sum::<usize>() <= TEXT_LEN_MAX).then_some(segments)
}
