//! Prints scripts, and the settings of speech analytics and drafts.

use trunkline_model::facts::quality::DraftSettings;
use trunkline_model::facts::{
    PhraseRule, Script, ScriptBranch, ScriptField, ScriptFieldKind, ScriptPage, SpeechSettings,
};

use super::tree::Map;

pub(super) fn script(it: &Script) -> Map {
    Map::default()
        .text("id", &it.script_id)
        .text("title", &it.title)
        .texts("queues", &it.queues)
        .nonempty("text", &it.text)
        .parts("pages", it.pages.iter().map(page))
}

fn page(it: &ScriptPage) -> Map {
    Map::default()
        .text("name", &it.name)
        .nonempty("title", &it.title)
        .nonempty("text", &it.text)
        .parts("fields", it.fields.iter().map(field))
        .parts("branches", it.branches.iter().map(branch))
        .nonempty("next", &it.next)
}

fn field(it: &ScriptField) -> Map {
    Map::default()
        .text("name", &it.name)
        .nonempty("label", &it.label)
        .word("kind", it.kind.as_str(), ScriptFieldKind::Text.as_str())
        .flag("required", it.required)
        .texts("options", &it.options)
        .nonempty("at_least", &it.at_least)
        .nonempty("at_most", &it.at_most)
        .nonempty("initial", &it.initial)
}

fn branch(it: &ScriptBranch) -> Map {
    Map::default()
        .text("field", &it.field)
        .texts("is", &it.is)
        .nonempty("at_least", &it.at_least)
        .nonempty("at_most", &it.at_most)
        .text("to", &it.to)
}

pub(super) fn speech(it: &SpeechSettings) -> Map {
    let phrase = |it: &PhraseRule| {
        Map::default()
            .text("name", &it.name)
            .flag("forbidden", it.forbidden)
            .texts("texts", &it.texts)
            .texts("queues", &it.queues)
    };
    Map::default()
        .flag("transcribe", it.transcribed)
        .nonempty("language", &it.language)
        .parts("phrases", it.phrases.iter().map(phrase))
        .flag("synthesize_values", it.values_synthesized)
        .flag("allow_bots", it.bots_allowed)
}

pub(super) fn drafts(it: &DraftSettings) -> Map {
    Map::default()
        .text("server", &it.server)
        .flag("summaries", it.summarised)
        .flag("evaluations", it.evaluated)
        .number("monthly_tokens", i64::try_from(it.token_count_max).unwrap_or(i64::MAX))
}
