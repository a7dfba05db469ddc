//! Converts the results of speech analytics.

use trunkline_model::facts::quality::{PhraseResult, SpeechPart};

use crate::convert::{DecodeError, Field};
use crate::quality::v1 as wire;

message!(SpeechPart { agent_id, measured_ms, agent_ms, customer_ms, overtalk_ms, silence_ms });
repeated!(SpeechPart);
message!(PhraseResult { agent_id, phrase, forbidden, found });
repeated!(PhraseResult);

/// Agents' speech figures, for a response.
pub fn speech_parts(parts: &[SpeechPart]) -> Vec<wire::SpeechPart> {
    parts.iter().filter_map(Field::to_wire).collect()
}

/// The phrases of a stored transcript.
///
/// # Errors
/// When an id is malformed.
pub fn read_phrase_results(phrases: Vec<wire::PhraseResult>) -> Result<Vec<PhraseResult>, DecodeError> {
    Field::from_wire(phrases, "phrases")
}
