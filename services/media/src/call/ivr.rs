//! The lookups that a contact makes during the IVR steps of a flow, and the prompts in the caller's language.

use std::collections::BTreeMap;
use std::sync::Arc;

use tracing::warn;
use trunkline_media_rules::{Answer, FlowQuery, Input, place, spoken_value, wait};
use trunkline_model::vocabulary::{Millis, Spoken, spoken};

use super::ContactTask;
use crate::integration::crm_lookup::{self, LookupRequest};
use crate::node::inbox::CallMessage;
use crate::plane::PlaneError;

/// The language of numbers for a caller whose flow has named none.
const LANGUAGE_DEFAULT: &str = "en";

impl ContactTask {
    /// Answers the contact's lookup: at once, or by a message when it needs a CRM lookup.
    pub(super) fn ask(&mut self, number: u32, question: FlowQuery) {
        let answer = match question {
            FlowQuery::Way(to) => {
                let way = self.node.resolve_destination(&to, self.callback_number());
                let told = |missing: &String| {
                    warn!(contact_id = %self.stream.contact_id, missing, "could not find the destination of a step");
                };
                Answer::Way(way.inspect_err(told).ok().map(Box::new))
            }
            FlowQuery::Hours(calendar_id) => {
                let directory = self.node.directory.read();
                let open = |company_id| directory.open_for(company_id, &calendar_id, self.node.now());
                Answer::Hours { open: self.engine.company_id().is_some_and(open) }
            }
            FlowQuery::Customer { url, wait_ms, digits } => {
                let asked = LookupRequest {
                    contact_id: self.stream.contact_id.to_string(),
                    company_id: self.engine.company_id().map(ToString::to_string).unwrap_or_default(),
                    caller: self.shown_number().map(ToOwned::to_owned),
                    dialled: self.caller_id.dialled.as_ref().map(|it| it.reveal().to_owned()),
                    digits: (!digits.is_empty()).then_some(digits),
                };
                let (node, contact) = (Arc::clone(&self.node), self.outbox.clone());
                tokio::spawn(async move {
                    let answer = crm_lookup::ask(&node.company_hosts, &url, wait_ms, &asked).await;
                    let told = |reason: &String| {
                        warn!(contact_id = asked.contact_id, reason, "a CRM lookup failed");
                    };
                    let answer = Answer::Customer(answer.inspect_err(told));
                    let _ = contact.send(CallMessage::Answered { number, answer }).await;
                });
                return;
            }
        };
        self.again.push_back(Input::Answered { number, answer });
    }

    /// Plays a prompt in the caller's language, or tells the caller its place or its wait.
    pub(super) async fn play(&mut self, prompt: &str) {
        let Some(handle) = self.caller() else { return };
        if let Some(text) = self.text_prompt(prompt).await {
            let played = self.play_text(handle, prompt, &text);
            return self.note_played(prompt, played);
        }
        let values = self.campaign.as_ref().map(|it| &it.values);
        let names = match spoken(prompt) {
            None => spoken_value(prompt, values.unwrap_or(&BTreeMap::new()), &self.language)
                .unwrap_or_else(|| vec![prompt.to_owned()]),
            Some(what) => self.sentence(what).await,
        };
        if names.is_empty() {
            return self.again.push_back(Input::PromptFinished { played_ms: Millis::ZERO });
        }
        let language = match spoken(prompt) {
            Some(_) if self.language.is_empty() => LANGUAGE_DEFAULT,
            _ => &self.language,
        };
        let played = self.node.plane.say(handle, prompt, language, &names).await;
        self.note_played(prompt, played);
    }

    fn note_played(&mut self, prompt: &str, played: Result<(), PlaneError>) {
        match played {
            Ok(()) => self.play_count += 1,
            Err(error) => {
                warn!(contact_id = %self.stream.contact_id, prompt, %error, "could not play a prompt");
                self.again.push_back(Input::PromptFinished { played_ms: Millis::ZERO });
            }
        }
    }

    /// The prompts that announce the caller's position or wait. Empty when routing does not answer at once, or does not know it.
    async fn sentence(&self, what: Spoken) -> Vec<String> {
        let Some(waiting) = self.node.waiting(&self.stream.contact_id).await else { return Vec::new() };
        match what {
            Spoken::Place => place(waiting.place),
            Spoken::Wait => waiting.expected_ms.map(wait).unwrap_or_default(),
        }
    }
}
