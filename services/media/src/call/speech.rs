//! Plays a contact's text prompts. Audio with a customer's values lives in this task alone, and ends with it.

use std::sync::Arc;

use tokio::sync::oneshot;
use tracing::warn;
use trunkline_model::facts::{Placeholder, Prompt, PromptText};
use trunkline_tts::{Rendering, fill};

use super::ContactTask;
use crate::plane::{LegHandle, PlaneError};

/// How many personal prompts a contact keeps for their repetition, and how many are rendered while a lead's phone rings.
const PERSONAL_COUNT_MAX: usize = 8;

impl ContactTask {
    /// The text prompt that a name stands for. A prompt of any kind in the caller's language takes precedence.
    pub(super) async fn text_prompt(&mut self, name: &str) -> Option<Prompt> {
        let node = &self.node;
        let text = |name: &str| {
            node.directory.read().prompt(name, node.now()).filter(|it| !it.text.is_empty()).cloned()
        };
        if self.language.is_empty() {
            return text(name);
        }
        let translated = format!("{}/{name}", self.language);
        match (text(&translated), text(name)) {
            (None, Some(default)) => (!node.plane.has_recording(&translated).await).then_some(default),
            (own, _) => own,
        }
    }

    /// Plays a text prompt without waiting for its audio. One that cannot be spoken ends as if it were empty.
    pub(super) fn play_text(
        &mut self,
        leg: LegHandle,
        name: &str,
        prompt: &Prompt,
    ) -> Result<(), PlaneError> {
        let (mut audio, pending) = oneshot::channel();
        let Some(rendering) = self.rendering(prompt) else {
            return self.node.plane.play_pending(leg, name, pending);
        };
        if let Some(Ok(clip)) = rendering.result() {
            let _ = audio.send(clip);
            return self.node.plane.play_pending(leg, name, pending);
        }
        let (contact_id, prompt) = (self.stream.contact_id.clone(), prompt.name.clone());
        tokio::spawn(async move {
            let rendered = tokio::select! {
                biased;
                () = audio.closed() => return,
                rendered = rendering.for_caller() => rendered,
            };
            match rendered {
                Ok(clip) => drop(audio.send(clip)),
                Err(reason) => warn!(%contact_id, prompt, reason, "could not speak a prompt"),
            }
        });
        self.node.plane.play_pending(leg, name, pending)
    }

    /// Renders a lead's personal prompts while its phone rings.
    pub(super) fn prepare_speech(&mut self) {
        let prompts =
            self.campaign.as_mut().map(|it| std::mem::take(&mut it.personal_prompts)).unwrap_or_default();
        for prompt in prompts.iter().take(PERSONAL_COUNT_MAX) {
            // A value that is missing now may come from a step.
            if PromptText::parse(&prompt.text)
                .is_ok_and(|text| text.placeholders().all(|it| self.value(it).is_some()))
            {
                self.rendering(prompt);
            }
        }
    }

    /// `None` when the text, with its values, has nothing to say.
    fn rendering(&mut self, prompt: &Prompt) -> Option<Arc<Rendering>> {
        let node = &self.node;
        if !prompt.is_personal() {
            return Some(node.fixed_texts.rendering(node.synthesizer.utterance(prompt, prompt.text.clone())));
        }
        let text = PromptText::parse(&prompt.text).ok()?;
        let text = fill(&text, prompt.text_language(), &node.local_now(), |it| self.value(it));
        let mut utterance = node.synthesizer.utterance(prompt, text);
        let consents = |company_id| {
            node.directory
                .read()
                .company(company_id, node.now())
                .is_some_and(|it| it.speech.values_synthesized)
        };
        if !self.engine.company_id().is_some_and(consents) {
            utterance.server_voice = None;
        }
        if let Some(known) = self.renderings.iter().find(|it| *it.utterance() == utterance) {
            return Some(Arc::clone(known));
        }
        let rendering =
            utterance.text.contains(char::is_alphanumeric).then(|| node.synthesizer.start(utterance))?;
        self.renderings.insert(0, Arc::clone(&rendering));
        self.renderings.truncate(PERSONAL_COUNT_MAX);
        Some(rendering)
    }

    /// What the steps gave, or else the lead's column.
    fn value(&self, placeholder: Placeholder<'_>) -> Option<String> {
        let of_steps = self.engine.prompt_values().map(|(key, text)| (key, text));
        let mut values = of_steps.chain(self.campaign.iter().flat_map(|it| &it.values));
        values.find(|(key, _)| placeholder.names(key)).map(|(_, text)| text.clone())
    }
}
