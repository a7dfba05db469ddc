//! Text-to-speech (TTS): fills the text of a prompt with values, and has espeak-ng or a server speak it (ADR 0107).
//!
//! Texts may hold personal data. They stay in memory, and no error or log line quotes them.

mod config;
mod espeak;
mod fixed_texts;
mod server;
mod synthesizer;
mod text;
mod value;

pub use config::{TtsConfig, TtsEngine};
pub use fixed_texts::FixedTexts;
pub use synthesizer::{Rendering, Speech, Synthesizer, Utterance};
pub use text::{example, fill};
