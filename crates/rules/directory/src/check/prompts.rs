//! Rules about uploaded prompts, and the optional names of flows and calendars.

use super::{Check, NAME_LEN_MAX};

/// Parts of 30 s each: ten minutes.
const PART_COUNT_MAX: usize = 20;

impl Check<'_> {
    pub(super) fn prompts(&mut self) {
        let wanted = self.wanted;
        self.unique(&wanted.prompts, "name", "prompt", |it| it.name.clone());
        for placed in &wanted.prompts {
            let (path, prompt) = (&placed.path, &placed.wanted);
            self.name(path, &prompt.name);
            self.prompt(format!("{path}.name"), &prompt.name);
            if prompt.title.len() > NAME_LEN_MAX {
                self.problem(format!("{path}.title"), format!("a title has at most {NAME_LEN_MAX} bytes"));
            }
            if !(1..=PART_COUNT_MAX).contains(&prompt.audio.len()) {
                self.problem(
                    format!("{path}.audio"),
                    format!("a prompt has 1 to {PART_COUNT_MAX} parts of audio"),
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
}
