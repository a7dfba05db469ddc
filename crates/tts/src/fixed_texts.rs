//! The audio of text prompts without placeholders. It is rendered before the first caller needs it, and shared by all calls.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use parking_lot::Mutex;
use trunkline_model::facts::Prompt;

use crate::{Rendering, Synthesizer, Utterance};

pub struct FixedTexts {
    synthesizer: Arc<Synthesizer>,
    renderings: Mutex<BTreeMap<Utterance, Arc<Rendering>>>,
}

impl FixedTexts {
    pub fn new(synthesizer: Arc<Synthesizer>) -> Self {
        Self { synthesizer, renderings: Mutex::default() }
    }

    /// The rendering of an utterance, which begins now if there is none.
    pub fn rendering(&self, utterance: Utterance) -> Arc<Rendering> {
        let mut renderings = self.renderings.lock();
        Arc::clone(renderings.entry(utterance).or_insert_with_key(|it| self.synthesizer.start(it.clone())))
    }

    /// Renders what is new or has failed among these text prompts, one at a time, and forgets all other texts.
    ///
    /// # Errors
    /// The first prompt that failed, with the reason. The others are rendered all the same.
    pub async fn refresh(&self, prompts: &[Prompt]) -> Result<(), String> {
        let mut wanted = Vec::new();
        for prompt in prompts {
            let utterance = self.synthesizer.utterance(prompt, prompt.text.clone());
            // Any text may need espeak-ng during a call, so one word shows early whether it speaks the language.
            let probe = Utterance { text: "1".to_owned(), server_voice: None, ..utterance.clone() };
            wanted.extend((!prompt.is_personal()).then_some((&prompt.name, utterance)));
            wanted.push((&prompt.name, probe));
        }
        let kept: BTreeSet<&Utterance> = wanted.iter().map(|(_, utterance)| utterance).collect();
        self.renderings.lock().retain(|utterance, _| kept.contains(utterance));
        let (mut first_fault, mut seen) = (None, BTreeSet::new());
        for (name, utterance) in wanted.iter().filter(|(_, utterance)| seen.insert(utterance)) {
            if let Err(reason) = self.render(utterance).await {
                first_fault.get_or_insert(format!("could not speak the prompt {name}: {reason}"));
            }
        }
        first_fault.map_or(Ok(()), Err)
    }

    async fn render(&self, utterance: &Utterance) -> Result<(), String> {
        let known = self.rendering(utterance.clone());
        if !matches!(known.result(), Some(Err(_))) {
            return known.finished().await.map(drop);
        }
        // Until the retry succeeds, callers get the fallback of the failed rendering, without a wait.
        let retry = self.synthesizer.start(utterance.clone());
        retry.finished().await?;
        self.renderings.lock().insert(utterance.clone(), retry);
        Ok(())
    }
}
