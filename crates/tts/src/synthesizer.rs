//! Renders texts in the background, and falls back to espeak-ng when the server fails or keeps a caller waiting.

use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use parking_lot::Mutex;
use tokio::sync::{OnceCell, Semaphore, watch};
use tracing::warn;
use trunkline_https::HttpClient;
use trunkline_media_audio::plane::library::Clip;
use trunkline_media_audio::wire::wav;
use trunkline_model::facts::Prompt;
use trunkline_runtime::deadline::{self, Deadline};
use trunkline_runtime::rehearsal;
use trunkline_runtime::telemetry::{Telemetry, names};

use crate::config::language_code;
use crate::{TtsConfig, TtsEngine, espeak, server};

/// Both include the wait for a turn.
const SERVER_TIME_MAX: Duration = Duration::from_secs(60);
const ESPEAK_TIME_MAX: Duration = Duration::from_secs(20);
/// For so long after the server was late for one caller, no other caller waits for it.
const LATE_TIME: Duration = Duration::from_secs(30);
/// More processes would take the CPU from the threads that relay audio.
const ESPEAK_COUNT_MAX: usize = 2;
const SAMPLE_COUNT_MAX: usize = 180 * 8_000;

/// A text without placeholders, and how it is spoken.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Utterance {
    pub text: String,
    pub language: String,
    /// The voice on the server. `None` when espeak-ng speaks it.
    pub server_voice: Option<String>,
}

pub struct Speech {
    pub clip: Arc<Clip>,
    pub engine: TtsEngine,
    /// Why espeak-ng spoke in place of the server.
    pub fallback_reason: Option<String>,
}

pub struct Synthesizer {
    config: TtsConfig,
    telemetry: Telemetry,
    client: OnceCell<HttpClient>,
    server_turns: Semaphore,
    espeak_turns: Semaphore,
    late_until: Mutex<Option<Deadline>>,
    /// The last reason for a fallback. Only a new one is logged, because every call of a campaign has the same.
    logged_reason: Mutex<String>,
}

type Rendered = Result<Arc<Clip>, String>;

/// An utterance that is being rendered, or has been. Dropping it ends the work.
pub struct Rendering {
    synthesizer: Arc<Synthesizer>,
    utterance: Utterance,
    preferred: watch::Receiver<Option<Rendered>>,
    fallback: OnceCell<Arc<Clip>>,
}

impl Synthesizer {
    pub fn new(config: TtsConfig, telemetry: Telemetry) -> Arc<Self> {
        Arc::new(Self {
            server_turns: Semaphore::new(config.request_count_max),
            espeak_turns: Semaphore::new(ESPEAK_COUNT_MAX),
            config,
            telemetry,
            client: OnceCell::new(),
            late_until: Mutex::default(),
            logged_reason: Mutex::default(),
        })
    }

    /// How `text` is spoken for a prompt.
    pub fn utterance(&self, prompt: &Prompt, text: String) -> Utterance {
        let language = language_code(prompt.text_language());
        let server_voice = match (self.config.engine, prompt.voice.as_str()) {
            (TtsEngine::Espeak, _) => None,
            (_, "") => self.config.voice_of(&language),
            (_, voice) => Some(voice),
        };
        Utterance { text, server_voice: server_voice.map(str::to_owned), language }
    }

    /// Begins to render an utterance.
    pub fn start(self: &Arc<Self>, utterance: Utterance) -> Arc<Rendering> {
        let (done, preferred) = watch::channel(None);
        let (synthesizer, asked) = (Arc::clone(self), utterance.clone());
        tokio::spawn(async move {
            tokio::select! {
                biased;
                () = done.closed() => {}
                rendered = synthesizer.render(&asked, asked.server_voice.as_deref()) => drop(done.send(Some(rendered))),
            }
        });
        Arc::new(Rendering { synthesizer: Arc::clone(self), utterance, preferred, fallback: OnceCell::new() })
    }

    async fn render(&self, utterance: &Utterance, server_voice: Option<&str>) -> Rendered {
        let (engine, turns, time_max) = match server_voice {
            Some(_) => (self.config.engine, &self.server_turns, SERVER_TIME_MAX),
            None => (TtsEngine::Espeak, &self.espeak_turns, ESPEAK_TIME_MAX),
        };
        let work = async {
            let _turn = turns.acquire().await;
            let Utterance { text, language, .. } = utterance;
            let audio = match server_voice {
                Some(voice) => server::speak(self.client().await?, &self.config, voice, text).await?,
                None => espeak::speak(&self.config.espeak_program, language, text).await?.into(),
            };
            let rate_hz = self.config.sample_rate_hz;
            tokio::task::spawn_blocking(move || clip(&audio, rate_hz)).await.map_err(|it| it.to_string())?
        };
        let late = |_| Err(format!("no audio within {} s", time_max.as_secs()));
        let rendered = deadline::timeout(time_max, work).await.unwrap_or_else(late);
        let labels =
            [("engine", engine.as_str()), ("outcome", if rendered.is_ok() { "done" } else { "failed" })];
        self.telemetry.counter(names::TTS_TEXTS, &labels).inc();
        rendered
    }

    async fn client(&self) -> Result<&HttpClient, String> {
        let made = self.client.get_or_try_init(async || HttpClient::restricted(|_| rehearsal::check()));
        made.await.map_err(|error| error.to_string())
    }

    fn note_fallback(&self, reason: &str) {
        self.telemetry.counter(names::TTS_FALLBACKS, &[]).inc();
        let before = std::mem::replace(&mut *self.logged_reason.lock(), reason.to_owned());
        if before != reason {
            warn!(reason, "espeak-ng speaks in place of the text-to-speech server");
        }
    }
}

impl Rendering {
    pub fn utterance(&self) -> &Utterance {
        &self.utterance
    }

    /// The result of the preferred engine, if it has ended.
    pub fn result(&self) -> Option<Rendered> {
        self.preferred.borrow().clone()
    }

    /// Waits for the result of the preferred engine.
    pub(crate) async fn finished(&self) -> Rendered {
        let mut preferred = self.preferred.clone();
        let result = preferred.wait_for(Option::is_some).await.ok().and_then(|it| it.clone());
        result.unwrap_or_else(|| Err("the node stops".to_owned()))
    }

    /// The audio for a caller that hears silence until it is there.
    ///
    /// # Errors
    /// When espeak-ng is needed and fails.
    pub async fn for_caller(&self) -> Rendered {
        let synthesizer = &self.synthesizer;
        let late =
            self.fallback.initialized() || synthesizer.late_until.lock().is_some_and(|it| !it.passed());
        let patience = Duration::from_millis(if late { 0 } else { synthesizer.config.fallback_after_ms });
        let speech = self.speech(patience).await?;
        if let Some(reason) = &speech.fallback_reason {
            if !late && self.preferred.borrow().as_ref().is_none_or(Result::is_ok) {
                *synthesizer.late_until.lock() = Some(Deadline::after(LATE_TIME));
            }
            synthesizer.note_fallback(reason);
        }
        Ok(speech.clip)
    }

    /// The server's audio if it is there within `patience`, or else that of espeak-ng.
    ///
    /// # Errors
    /// When espeak-ng is needed and fails.
    pub async fn speech(&self, patience: Duration) -> Result<Speech, String> {
        let espeak = |clip, fallback_reason| Speech { clip, engine: TtsEngine::Espeak, fallback_reason };
        if self.utterance.server_voice.is_none() {
            // An earlier caller's failure, such as a timeout under load, is no reason to skip the prompt.
            let clip =
                if let Some(Err(_)) = self.result() { self.fallback().await } else { self.finished().await };
            return Ok(espeak(clip?, None));
        }
        let served = match self.result() {
            None => deadline::timeout(patience, self.finished()).await.ok(),
            ended => ended,
        };
        match served.unwrap_or_else(|| Err("the server did not answer in time".to_owned())) {
            Ok(clip) => Ok(Speech { clip, engine: self.synthesizer.config.engine, fallback_reason: None }),
            Err(reason) => {
                Ok(espeak(self.fallback().await.map_err(|also| format!("{reason}; {also}"))?, Some(reason)))
            }
        }
    }

    async fn fallback(&self) -> Rendered {
        self.fallback.get_or_try_init(|| self.synthesizer.render(&self.utterance, None)).await.cloned()
    }
}

/// Encodes a WAV stream, or bare 16-bit samples at `rate_hz`.
fn clip(audio: &Bytes, rate_hz: u32) -> Rendered {
    let samples = match audio.starts_with(b"RIFF") {
        true => wav::streamed_samples(audio).map_err(|error| format!("the audio cannot be read: {error}"))?,
        false => wav::bare_samples(audio, rate_hz),
    };
    match samples.len() {
        0 => Err("the audio is empty".to_owned()),
        1..=SAMPLE_COUNT_MAX => Ok(Arc::new(Clip::new(&samples))),
        _ => Err("the audio is longer than three minutes".to_owned()),
    }
}
