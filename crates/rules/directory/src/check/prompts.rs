//! Rules about uploads and text prompts, and the optional names of flows and calendars.

use trunkline_model::facts::Prompt;

use super::{Check, NAME_LEN_MAX};

/// Parts of 30 s each: ten minutes.
const PART_COUNT_MAX: usize = 20;
/// About four hours of speech, which every media node keeps in memory.
const TEXT_CHAR_COUNT_MAX: usize = 200_000;
/// Media joins the recordings of these folders to sentences.
const ASSEMBLED_FOLDERS: [&str; 4] = ["say", "lead", "digits", "letters"];

impl Check<'_> {
    pub(super) fn prompts(&mut self) {
        let wanted = self.wanted;
        self.unique(&wanted.prompts, "name", "prompt", |it| it.name.clone());
        let mut char_count = 0;
        for placed in &wanted.prompts {
            let (path, prompt) = (&placed.path, &placed.wanted);
            self.name(path, &prompt.name);
            self.prompt(format!("{path}.name"), &prompt.name);
            if prompt.title.len() > NAME_LEN_MAX {
                self.problem(format!("{path}.title"), format!("a title has at most {NAME_LEN_MAX} bytes"));
            }
            if !prompt.text.is_empty() {
                self.prompt_text(path, prompt);
                let fitted = char_count <= TEXT_CHAR_COUNT_MAX;
                char_count += prompt.text.chars().count();
                if fitted && char_count > TEXT_CHAR_COUNT_MAX {
                    self.problem(
                        format!("{path}.text"),
                        "all text prompts together have at most 200,000 characters",
                    );
                }
                continue;
            }
            if !prompt.language.is_empty() || !prompt.voice.is_empty() {
                self.problem(format!("{path}.text"), "only a prompt with a text has a language or a voice");
            }
            if !(1..=PART_COUNT_MAX).contains(&prompt.audio.len()) {
                self.problem(
                    format!("{path}.audio"),
                    format!("a prompt has a text, or 1 to {PART_COUNT_MAX} parts of audio"),
                );
            }
            if !self.alone && prompt.audio.iter().any(|it| self.directory.audio_length(it).is_none()) {
                self.problem(
                    format!("{path}.audio"),
                    "this cluster does not have that audio: upload it in the portal",
                );
            }
        }
        let flows = wanted.flows.iter().map(|it| (&it.path, &it.wanted.name));
        let calendars = wanted.calendars.iter().map(|it| (&it.path, &it.wanted.name));
        for (path, name) in flows.chain(calendars).filter(|(_, name)| !name.is_empty()) {
            self.name(path, name);
        }
    }

    fn prompt_text(&mut self, path: &str, prompt: &Prompt) {
        for (key, reason) in prompt.text_faults() {
            self.problem(format!("{path}.{key}"), reason);
        }
        if !prompt.audio.is_empty() {
            self.problem(format!("{path}.audio"), "a prompt has a text or audio, not both");
        }
        if prompt.music {
            self.problem(format!("{path}.music"), "music on hold needs audio, not a text");
        }
        if prompt.name.split('/').rev().skip(1).any(|folder| ASSEMBLED_FOLDERS.contains(&folder)) {
            self.problem(
                format!("{path}.name"),
                "the prompts in say/, lead/, digits/ and letters/ need audio, not a text",
            );
        }
    }
}
