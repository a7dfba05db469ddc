//! Converts the pages of scripts, and the settings of speech analytics and drafts.

use trunkline_model::facts::quality::DraftSettings;
use trunkline_model::facts::{
    PhraseRule, ScriptBranch, ScriptField, ScriptFieldKind, ScriptPage, SpeechSettings,
};

use crate::convert::{DecodeError, Field};
use crate::directory::v1 as wire;

message!(ScriptPage { title, text, fields, branches, next | name as page });
repeated!(ScriptPage);
message!(ScriptField { label, kind, required, options, at_least, at_most, initial | name as field });
repeated!(ScriptField);
message!(ScriptBranch { field, is, at_least, at_most, to });
repeated!(ScriptBranch);
values!(ScriptFieldKind as wire::ScriptFieldKind [
    Text, LongText, Integer, Number, YesNo, Choice, MultipleChoice, Date, Phone, Email
]);
message!(PhraseRule { forbidden, texts, queues | name as phrase });
repeated!(PhraseRule);
message!(DraftSettings { server, summarised, evaluated, token_count_max });
optional_boxed!(DraftSettings);

/// Absent when nothing is set, so that a company without them keeps its bytes.
impl Field for SpeechSettings {
    type Wire = Option<wire::SpeechSettings>;

    fn to_wire(&self) -> Self::Wire {
        let Self { transcribed, language, phrases, values_synthesized, bots_allowed } = self;
        (*self != Self::default()).then(|| wire::SpeechSettings {
            transcribed: *transcribed,
            language: language.clone(),
            phrases: phrases.to_wire(),
            values_synthesized: *values_synthesized,
            bots_allowed: *bots_allowed,
        })
    }

    fn from_wire(wire: Self::Wire, field: &'static str) -> Result<Self, DecodeError> {
        let wire::SpeechSettings { transcribed, language, phrases, values_synthesized, bots_allowed } =
            wire.unwrap_or_default();
        Ok(Self {
            transcribed,
            language,
            phrases: Field::from_wire(phrases, field)?,
            values_synthesized,
            bots_allowed,
        })
    }
}

pub fn script_page(page: &ScriptPage) -> Option<wire::ScriptPage> {
    page.to_wire()
}
