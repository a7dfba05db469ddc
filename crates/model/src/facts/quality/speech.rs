//! The results of speech analytics that enter the log. None of them quotes a call.

use crate::vocabulary::{AgentId, Millis};

/// How an agent and the customer shared the time of their conversation.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SpeechPart {
    pub agent_id: AgentId,
    /// The time for which the two were connected, without holds and recording pauses.
    pub measured_ms: Millis,
    pub agent_ms: Millis,
    pub customer_ms: Millis,
    /// The time in which both spoke.
    pub overtalk_ms: Millis,
    /// The gaps of more than 5 s in which neither spoke.
    pub silence_ms: Millis,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PhraseResult {
    pub agent_id: AgentId,
    pub phrase: String,
    /// Whether agents must not say it. Otherwise they must.
    pub forbidden: bool,
    pub found: bool,
}

impl PhraseResult {
    /// Whether a required phrase is missing, or a forbidden one was said.
    pub fn needs_review(&self) -> bool {
        self.forbidden == self.found
    }
}

crate::saved_records! {
    SpeechPart { agent_id, measured_ms, agent_ms, customer_ms, overtalk_ms, silence_ms }
    PhraseResult { agent_id, phrase, forbidden, found }
}
