//! Uploads and text prompts in words, for plans.

use trunkline_model::facts::Prompt;

use super::{Field, field, secret};

pub(super) fn fields(it: &Prompt) -> Vec<Field> {
    vec![
        field("title", &it.title),
        field("music", it.music),
        secret("audio", &it.audio.concat()),
        field("text", &it.text),
        field("language", &it.language),
        field("voice", &it.voice),
    ]
}
