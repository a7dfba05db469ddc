//! Which text prompts are rejected.

use expect_test::expect;
use trunkline_model::facts::Prompt;

use super::plan::check;
use crate::fixture::placed;

fn text(name: &str, text: &str) -> Prompt {
    Prompt { name: name.to_owned(), text: text.to_owned(), ..Prompt::default() }
}

#[test]
fn a_prompt_has_either_audio_or_a_text_that_can_be_read() {
    let prompts = [
        Prompt {
            language: "en-US".to_owned(),
            voice: "af_bella+af_sky".to_owned(),
            ..text("say", "Hi {name}")
        },
        text("open", "Hi {name"),
        Prompt { language: "English".to_owned(), voice: "../voice".to_owned(), ..text("odd", "Hi") },
        Prompt { music: true, audio: vec!["ab".repeat(32)], ..text("both", "Hi") },
        Prompt { language: "de".to_owned(), ..text("neither", "") },
        text("de/say/your-place", "Platz"),
    ];
    check(
        |it| {
            it.prompts = prompts
                .iter()
                .enumerate()
                .map(|(at, it)| placed(&format!("prompts[{at}]"), it.clone()))
                .collect()
        },
        expect![[r#"
            prompts[1].text: the brace at character 4 has no partner
            prompts[2].language: expected a language code, such as `de` or `en-us`
            prompts[2].voice: a voice's name is at most 100 of a-z, A-Z, 0-9, `-`, `_`, `.`, `+`
            prompts[3].audio: a prompt has a text or audio, not both
            prompts[3].music: music on hold needs audio, not a text
            prompts[4].text: only a prompt with a text has a language or a voice
            prompts[4].audio: a prompt has a text, or 1 to 20 parts of audio
            prompts[5].name: the prompts in say/, lead/, digits/ and letters/ need audio, not a text
        "#]],
    );
}

#[test]
fn the_text_that_passes_the_limit_of_all_texts_is_named() {
    let long = |at: usize| placed(&format!("prompts[{at}]"), text(&format!("p{at}"), &"a".repeat(1_000)));
    check(
        |it| it.prompts = (0..203).map(long).collect(),
        expect![[r#"
            prompts[200].text: all text prompts together have at most 200,000 characters
        "#]],
    );
}
