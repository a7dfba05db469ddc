//! Writes an interpreter line.

use trunkline_model::facts::{InterpreterLanguage, InterpreterLine};

use super::tree::Map;

pub(super) fn line(it: &InterpreterLine) -> Map {
    let language = |it: &InterpreterLanguage| {
        Map::default().text("language", &it.language).nonempty("digits", &it.digits)
    };
    Map::default()
        .text("id", &it.line_id)
        .text("name", &it.name)
        .text("number", it.number.reveal())
        .optional("trunk", it.trunk_id.as_ref())
        .nonempty("digits", &it.digits)
        .parts("languages", it.languages.iter().map(language))
        .flag("passed_on", it.passed_on)
}
