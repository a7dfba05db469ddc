//! The settings of text-to-speech.

use std::collections::BTreeMap;
use std::path::PathBuf;

use http::{HeaderValue, Uri};
use serde::Deserialize;
use trunkline_runtime::config::{Secret, within};

/// The engine that speaks text prompts.
#[derive(Debug, Clone, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct TtsConfig {
    /// `espeak` for espeak-ng on the node, `piper` for Piper's server, or `openai` for a server with OpenAI's route `/v1/audio/speech`.
    pub engine: TtsEngine,
    /// Where texts are posted, as `http://127.0.0.1:5000/synthesize` or `https://HOST/v1/audio/speech`.
    pub url: String,
    /// The server's voice for each language, as `{ en = "en_US-ljspeech-medium" }`; `default` stands for all others. espeak-ng speaks
    /// a language that has none.
    pub voices: BTreeMap<String, String>,
    /// For `openai`: the model that the server is asked for.
    pub model: String,
    /// For `openai`: the rate of the samples that the server sends, in Hz.
    pub sample_rate_hz: u32,
    /// The bearer token, if the server needs one.
    pub api_key: Secret,
    /// How long a caller waits for the server before espeak-ng speaks, in ms: 0 to 30,000.
    pub fallback_after_ms: u64,
    /// How many requests the node sends to the server at a time: 1 to 256.
    pub request_count_max: usize,
    /// The program espeak-ng.
    pub espeak_program: PathBuf,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum TtsEngine {
    Espeak,
    Piper,
    OpenAi,
}

impl TtsEngine {
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Espeak => "espeak-ng",
            Self::Piper => "piper",
            Self::OpenAi => "openai",
        }
    }
}

impl Default for TtsConfig {
    fn default() -> Self {
        Self {
            engine: TtsEngine::Espeak,
            url: String::new(),
            voices: BTreeMap::new(),
            model: "tts-1".to_owned(),
            sample_rate_hz: 24_000,
            api_key: Secret::default(),
            fallback_after_ms: 2_000,
            request_count_max: 4,
            espeak_program: "espeak-ng".into(),
        }
    }
}

impl TtsConfig {
    /// # Errors
    /// One sentence that begins with the wrong setting.
    pub fn check(&self) -> Result<(), String> {
        let whole = |it: Uri| matches!(it.scheme_str(), Some("http" | "https"));
        let fault = match self.engine {
            TtsEngine::Espeak if self.url.is_empty() => None,
            TtsEngine::Espeak => Some("engine: expected piper or openai, because a url is set"),
            _ if !self.url.parse().is_ok_and(whole) => {
                Some("url: expected a whole address, as http://HOST:PORT/synthesize")
            }
            _ if self.voices.is_empty() || self.voices.values().any(String::is_empty) => {
                Some("voices: expected a voice for each language that the server speaks")
            }
            _ if HeaderValue::from_str(self.api_key.reveal().trim()).is_err() => {
                Some("api_key: expected one line")
            }
            _ => None,
        };
        fault.map_or(Ok(()), |it| Err(it.to_owned()))?;
        within("sample_rate_hz", self.sample_rate_hz, 8_000..=192_000)?;
        within("fallback_after_ms", self.fallback_after_ms, 0..=30_000)?;
        within("request_count_max", self.request_count_max, 1..=256)
    }

    /// The server's voice for a language such as `en-us`.
    pub(crate) fn voice_of(&self, language: &str) -> Option<&str> {
        let of = |code: &str| self.voices.iter().find(|(key, _)| language_code(key) == code);
        let primary = language.split('-').next().unwrap_or(language);
        [language, primary, "default"].into_iter().find_map(of).map(|(_, voice)| voice.as_str())
    }
}

/// `en_US` as `en-us`, which is how espeak-ng names it.
pub(crate) fn language_code(written: &str) -> String {
    written.to_ascii_lowercase().replace('_', "-")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn piper(voices: &[(&str, &str)]) -> TtsConfig {
        let voices = voices.iter().map(|(key, voice)| ((*key).to_owned(), (*voice).to_owned())).collect();
        let url = "http://tts.example/synthesize".to_owned();
        TtsConfig { engine: TtsEngine::Piper, url, voices, ..TtsConfig::default() }
    }

    #[test]
    fn a_wrong_setting_is_named() {
        let good = piper(&[("en", "a")]);
        assert_eq!([TtsConfig::default().check(), good.check()], [Ok(()), Ok(())]);
        for (wrong, key) in [
            (TtsConfig { engine: TtsEngine::Espeak, ..good.clone() }, "engine:"),
            (TtsConfig { url: "tts.example:5000".to_owned(), ..good.clone() }, "url:"),
            (piper(&[]), "voices:"),
            (TtsConfig { sample_rate_hz: 24, ..good }, "sample_rate_hz:"),
        ] {
            assert!(wrong.check().unwrap_err().starts_with(key), "{key}");
        }
    }

    #[test]
    fn the_most_specific_language_has_the_voice() {
        let config = piper(&[("en", "a"), ("en_US", "b")]);
        assert_eq!(["en-us", "en-gb", "de"].map(|it| config.voice_of(it)), [Some("b"), Some("a"), None]);
        assert_eq!(piper(&[("default", "c")]).voice_of("de"), Some("c"));
    }
}
