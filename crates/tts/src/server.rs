//! The client of Piper's server, and of servers with OpenAI's route `/v1/audio/speech`.

use std::time::Duration;

use bytes::Bytes;
use http::Request;
use http::header::{AUTHORIZATION, CONTENT_TYPE};
use serde_json::json;
use trunkline_https::HttpClient;
use trunkline_runtime::error_chain;

use crate::{TtsConfig, TtsEngine};

/// Three minutes at 48 kHz.
const ANSWER_BYTES_MAX: usize = 18 << 20;

/// The audio of a text: a WAV file, or from `openai` also bare samples. The caller limits the time.
pub(crate) async fn speak(
    client: &HttpClient,
    config: &TtsConfig,
    voice: &str,
    text: &str,
) -> Result<Bytes, String> {
    let body = match config.engine {
        TtsEngine::OpenAi => {
            json!({"model": config.model, "input": text, "voice": voice, "response_format": "pcm"})
        }
        TtsEngine::Piper | TtsEngine::Espeak => json!({"text": text, "voice": voice}),
    };
    let mut request = Request::post(&config.url).header(CONTENT_TYPE, "application/json");
    if let key @ [_, ..] = config.api_key.reveal().trim().as_bytes() {
        request = request.header(AUTHORIZATION, [b"Bearer ", key].concat());
    }
    let request = request.body(Bytes::from(body.to_string())).map_err(|error| error.to_string())?;
    let answer =
        client.send(request, Duration::MAX, ANSWER_BYTES_MAX).await.map_err(|it| error_chain(&it))?;
    if !answer.status().is_success() {
        return Err(format!("the server answered {}", answer.status()));
    }
    // Bare samples have no signature, so an error page or an MP3 file would be played as loud noise.
    let kind = answer.headers().get(CONTENT_TYPE).and_then(|it| it.to_str().ok()).unwrap_or_default();
    let other =
        ["text/", "json", "mpeg", "mp3", "ogg", "opus", "aac", "flac"].iter().any(|it| kind.contains(it));
    if !answer.body().starts_with(b"RIFF") && (other || config.engine != TtsEngine::OpenAi) {
        return Err("the server's answer is neither a WAV file nor PCM".to_owned());
    }
    Ok(answer.into_body())
}
