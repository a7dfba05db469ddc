//! Prompts and music on hold that are part of the configuration.

use std::fmt;
use std::sync::Arc;

use crate::vocabulary::Millis;

/// An upload, or a text for text-to-speech (TTS). It takes precedence over a file of the same name on a media node.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Prompt {
    /// The name by which flows and queues refer to it. `de/welcome` is `welcome` in German.
    pub name: String,
    /// What the portal calls it; may be empty.
    pub title: String,
    /// Whether it is music on hold.
    pub music: bool,
    /// The SHA-256 of each part of its audio, in hex and in playing order.
    pub audio: Vec<String>,
    /// The text that is spoken, as [`super::PromptText`] reads it. Empty for an upload.
    pub text: String,
    /// The language of the text; may be empty, see [`Prompt::text_language`].
    pub language: String,
    /// The voice on the TTS server. Empty for the one that the operator set for the language.
    pub voice: String,
}

impl Prompt {
    /// Whether its text has placeholders, so that each caller hears other audio.
    pub fn is_personal(&self) -> bool {
        self.text.contains('{')
    }

    /// The language in which the text is spoken: the stated one, or else the folder in its name, or else by its alphabet.
    pub fn text_language(&self) -> &str {
        let is_code = |it: &&str| it.len() == 2 && it.bytes().all(|byte| byte.is_ascii_lowercase());
        let cyrillic = || {
            let parts = super::PromptText::parse(&self.text).map(|it| it.0).unwrap_or_default();
            let is_cyrillic = |it: char| ('А'..='я').contains(&it);
            parts.iter().any(|it| matches!(it, super::TextPart::Literal(text) if text.contains(is_cyrillic)))
        };
        match self.name.split_once('/').map(|(folder, _)| folder).filter(is_code) {
            _ if !self.language.is_empty() => &self.language,
            Some(folder) => folder,
            None if cyrillic() => "ru",
            None => "en",
        }
    }

    /// What is wrong with the text, its language and its voice, each with its key.
    pub fn text_faults(&self) -> Vec<(&'static str, String)> {
        let word = |text: &str, marks: &str, len_max: usize| {
            let allowed = |it: char| it.is_ascii_alphanumeric() || marks.contains(it);
            text.len() <= len_max && !text.starts_with(|it| marks.contains(it)) && text.chars().all(allowed)
        };
        let mut faults = Vec::new();
        faults.extend(super::PromptText::parse(&self.text).err().map(|it| ("text", it.to_string())));
        let code = self.language.split(['-', '_']).next().unwrap_or_default();
        let is_code = word(&self.language, "-_", 20) && (2..=3).contains(&code.len());
        if !is_code && !self.language.is_empty() {
            faults.push(("language", "expected a language code, such as `de` or `en-us`".to_owned()));
        }
        if !word(&self.voice, "-_.+", 100) {
            let reason = "a voice's name is at most 100 of a-z, A-Z, 0-9, `-`, `_`, `.`, `+`";
            faults.push(("voice", reason.to_owned()));
        }
        faults
    }
}

/// A part of an upload: linear PCM, 16 bits little-endian, mono, 8,000 samples a second.
#[derive(Clone, PartialEq, Eq)]
pub struct AudioSamples(pub Arc<[u8]>);

impl AudioSamples {
    /// The longest part, in bytes: 30 s, which fits a record of the log and a request of the gateway.
    pub const BYTES_MAX: usize = 480_000;

    pub fn length(&self) -> Millis {
        Millis(i64::try_from(self.0.len() / 16).unwrap_or(i64::MAX))
    }
}

impl fmt::Debug for AudioSamples {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "AudioSamples({} bytes)", self.0.len())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_language_is_the_stated_one_or_the_folder_or_the_alphabet() {
        for (name, language, text, expected) in [
            ("de/welcome", "en-us", "Hello", "en-us"),
            ("de/welcome", "", "Hallo", "de"),
            ("custom/welcome", "", "Здравствуйте", "ru"),
            ("custom/welcome", "", "Hello {Имя}", "en"),
        ] {
            let [name, language, text] = [name, language, text].map(str::to_owned);
            assert_eq!(Prompt { name, language, text, ..Prompt::default() }.text_language(), expected);
        }
    }
}
