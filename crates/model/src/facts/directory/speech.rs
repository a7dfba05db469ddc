//! A company's settings for speech analytics, text-to-speech and voice bots.

use crate::vocabulary::QueueId;

/// Whether a company's calls are transcribed, and what is looked for in them.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct SpeechSettings {
    /// The company's consent: its audio may go to the operator's speech-to-text server.
    pub transcribed: bool,
    /// The language of its calls, by ISO 639-1; empty to let the server detect it.
    pub language: String,
    /// What its agents must say, or must not.
    pub phrases: Vec<PhraseRule>,
    /// The company's consent: its customers' values may go to the operator's text-to-speech server.
    pub values_synthesized: bool,
    /// The company's consent: its callers' audio may go to the voice bots of its flows.
    pub bots_allowed: bool,
}

/// A required or forbidden phrase.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PhraseRule {
    pub name: String,
    /// Whether agents must not say it. Otherwise they must.
    pub forbidden: bool,
    /// Its wordings; any of them counts.
    pub texts: Vec<String>,
    /// The queues in which it applies; all when empty.
    pub queues: Vec<QueueId>,
}
