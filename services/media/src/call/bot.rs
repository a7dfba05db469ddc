//! Starts a contact's stream to a voice bot, and passes the stream's events to the contact.

use std::collections::BTreeMap;
use std::sync::Arc;

use tracing::warn;
use trunkline_media_rules::{BotEvent, Input};
use trunkline_model::vocabulary::{PhoneNumber, VoiceBot};

use super::ContactTask;
use crate::integration::bot::{BotCall, BotStream};
use crate::node::inbox::CallMessage;

impl ContactTask {
    pub(super) fn start_bot(&mut self, number: u32, bot: VoiceBot) {
        // The contact has the flow as it was at the call's arrival, and the consent may have been withdrawn since.
        let consents = |company_id: &&_| {
            self.node
                .directory
                .read()
                .company(company_id, self.node.now())
                .is_some_and(|it| it.speech.bots_allowed)
        };
        let Some(company_id) = self.engine.company_id().filter(consents).map(ToString::to_string) else {
            let event = BotEvent::Failed("the company has not consented to voice bots".to_owned());
            return self.again.push_back(Input::Bot { number, event });
        };
        let contact_id = self.stream.contact_id.to_string();
        let parameters = self.bot_parameters(&company_id, &bot);
        let call = BotCall {
            url: bot.url,
            stream_id: format!("{contact_id}-{number}"),
            contact_id,
            company_id,
            parameters,
        };
        let (link, stream) = BotStream::open();
        self.bot = Some(link);
        let (node, contact) = (Arc::clone(&self.node), self.outbox.clone());
        tokio::spawn(async move {
            let report = |event: BotEvent| async {
                if let BotEvent::Failed(reason) = &event {
                    warn!(contact_id = call.contact_id, reason, "a voice bot failed");
                }
                drop(contact.send(CallMessage::Bot { number, event }).await);
            };
            stream.run(&node.company_hosts, &call, report).await;
        });
    }

    /// Of two with the same name, the call's own data wins, then the step's parameter, and then the newest value.
    fn bot_parameters(&self, company_id: &str, bot: &VoiceBot) -> BTreeMap<String, String> {
        let mut parameters = self.campaign.as_ref().map(|it| it.values.clone()).unwrap_or_default();
        let newest_first: Vec<_> = self.engine.prompt_values().cloned().collect();
        parameters.extend(newest_first.into_iter().rev());
        parameters.extend(bot.parameters.iter().map(|it| (it.name.clone(), it.value.clone())));
        let dialled = self.caller_id.dialled.as_ref().map(PhoneNumber::reveal);
        let language = Some(self.language.as_str()).filter(|it| !it.is_empty());
        let own =
            [Some(self.stream.contact_id.as_str()), Some(company_id), self.shown_number(), dialled, language];
        for (name, value) in VoiceBot::CALL_PARAMETERS.into_iter().zip(own) {
            parameters.remove(name);
            parameters.extend(value.map(|it| (name.to_owned(), it.to_owned())));
        }
        parameters
    }
}
