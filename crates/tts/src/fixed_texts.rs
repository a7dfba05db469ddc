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

    /// Renders what is new or has failed among these text prompts, one at a time, and forgets all other texts. `report` gets the first
    /// failure at once; the others are rendered all the same. Returns whether all succeeded.
    pub async fn refresh(&self, prompts: &[Prompt], report: impl Fn(String)) -> bool {
        let utterance = |it: &Prompt| self.synthesizer.utterance(it, it.text.clone());
        let probes = prompts.iter().map(|it| (it, probe(&utterance(it))));
        let fixed = prompts.iter().filter(|it| !it.is_personal()).map(|it| (it, utterance(it)));
        let wanted: Vec<_> = probes.chain(fixed).collect();
        let mut open: BTreeSet<&Utterance> = wanted.iter().map(|(_, utterance)| utterance).collect();
        self.renderings.lock().retain(|utterance, _| open.contains(utterance));
        let mut succeeded = true;
        for (prompt, utterance) in &wanted {
            if open.remove(utterance)
                && let Err(reason) = self.render(utterance).await
                && std::mem::take(&mut succeeded)
            {
                report(match utterance.server_voice {
                    Some(_) => format!("the server fails for the prompt {}: {reason}", prompt.name),
                    None => format!("espeak-ng fails for the prompt {}: {reason}", prompt.name),
                });
            }
        }
        succeeded
    }

    /// Whether an engine can be expected to speak a prompt. `consent` is its company's, for values on the server.
    ///
    /// # Errors
    /// When the prompt depends on espeak-ng, and that has failed for its language.
    pub fn check(&self, prompt: &Prompt, consent: bool) -> Result<(), String> {
        let utterance = self.synthesizer.utterance(prompt, prompt.text.clone());
        let fault = |it: &Utterance| self.renderings.lock().get(it)?.result()?.err();
        let served = utterance.server_voice.is_some()
            && if prompt.is_personal() { consent } else { fault(&utterance).is_none() };
        match fault(&probe(&utterance)) {
            Some(reason) if !served => Err(format!("could not speak the prompt {}: {reason}", prompt.name)),
            _ => Ok(()),
        }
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

/// Any text may need espeak-ng during a call, so one word shows early whether it speaks the language.
fn probe(utterance: &Utterance) -> Utterance {
    Utterance { text: "1".to_owned(), language: utterance.language.clone(), server_voice: None }
}
