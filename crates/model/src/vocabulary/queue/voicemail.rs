//! Voicemail: messages that callers leave instead of being served.

use crate::vocabulary::Millis;

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct VoicemailTerms {
    /// Heard before the tone; none when empty.
    pub prompt: String,
    /// How long the message may be.
    pub length_ms_max: Millis,
}
