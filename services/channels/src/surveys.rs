//! Sends the requests for ratings, and makes and checks their tokens.
//!
//! A token is the contact's id with a keyed digest of it. It is stored nowhere, so no agent can read it.

use std::time::Duration;

use trunkline_channels_api::v1::{self as api, MessageContent};
use trunkline_channels_rules::{SurveyRecord, ThreadRecord, hex_digest};
use trunkline_model::facts::InboxSurvey;
use trunkline_model::vocabulary::{CompanyId, ContactId};

use crate::attributes::{SURVEY, attributes};
use crate::port::{Port, PortError};

const CHECK_EVERY: Duration = Duration::from_secs(5);
/// The most requests of a company in one round.
const SENT_COUNT_MAX: usize = 200;

impl Port {
    pub async fn survey_token(&self, thread: &ThreadRecord, contact_id: &str) -> Result<String, PortError> {
        let digests = self.content().digests(&thread.company_id, &thread.inbox_id).await?;
        Ok(format!("{contact_id}.{}", digests.of("survey", contact_id)))
    }

    /// The survey with this token, if this cell has it.
    pub async fn survey_by_token(
        &self,
        token: &str,
    ) -> Result<Option<(ThreadRecord, SurveyRecord)>, PortError> {
        let found = self.read(|index| {
            let survey = index.survey(&ContactId::parse(token.split_once('.')?.0).ok()?)?;
            Some((index.thread(&survey.thread_id).filter(|it| !it.erased)?, survey))
        })?;
        let Some((thread, survey)) = found else { return Ok(None) };
        // Digests are compared, so the time that it takes tells nothing about the token.
        let valid =
            hex_digest(&self.survey_token(&thread, survey.contact_id.as_str()).await?) == hex_digest(token);
        Ok((valid && self.answers_for(&thread.company_id)?).then_some((thread, survey)))
    }

    /// `None` once the inbox no longer has a survey.
    pub async fn survey_view(
        &self,
        thread: &ThreadRecord,
        survey: &SurveyRecord,
    ) -> Result<Option<api::Survey>, PortError> {
        let Some(InboxSurvey { question, .. }) = self.inbox(&thread.inbox_id)?.survey else {
            return Ok(None);
        };
        Ok(Some(api::Survey {
            survey_token: self.survey_token(thread, survey.contact_id.as_str()).await?,
            question,
            rating_number: survey.rating.map_or(0, u32::from),
            expired: survey.is_expired(self.platform().clock.now()),
        }))
    }
}

/// Runs until it is dropped. After a failure the surveys are still due in the next round.
pub(crate) async fn run(port: Port) {
    let mut failing = false;
    loop {
        let mut company_ids: Vec<CompanyId> =
            port.inboxes().into_iter().filter(|it| it.survey.is_some()).map(|it| it.company_id).collect();
        company_ids.sort();
        company_ids.dedup();
        let mut result = Ok(());
        for company_id in &company_ids {
            let due = port.context().with_directory(|directory, now| {
                port.read(|index| index.due_surveys((directory, now), company_id, SENT_COUNT_MAX))
            });
            for (thread, survey, InboxSurvey { question, .. }) in due.unwrap_or_default() {
                result = result.and(Box::pin(send(&port, &thread, survey, question)).await);
            }
        }
        if let (Err(error), false) = (&result, failing) {
            tracing::warn!(%error, "could not ask for a rating; trying again");
        }
        failing = result.is_err();
        tokio::time::sleep(CHECK_EVERY).await;
    }
}

async fn send(
    port: &Port,
    thread: &ThreadRecord,
    survey: SurveyRecord,
    text: String,
) -> Result<(), PortError> {
    let digests = port.content().digests(&thread.company_id, &thread.inbox_id).await?;
    let content = MessageContent {
        text,
        attributes: attributes([(SURVEY, survey.contact_id.to_string())]),
        ..MessageContent::default()
    };
    let mut message = Box::pin(port.store_outgoing(thread, &digests, content, Vec::new())).await?;
    message.reference_digests.insert(0, digests.of("asked", survey.contact_id.as_str()));
    let sent = port.decide(move |it| it.send_survey(&survey, message)).await;
    port.purge_if_erased(thread, sent).await
}
