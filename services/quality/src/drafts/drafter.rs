//! Makes one draft, within its company's consent and monthly limit.

use std::collections::BTreeMap;

use parking_lot::Mutex;
use tonic::Status;
use trunkline_model::facts::quality::{DraftFailure, ModelUsage, QualityFact};
use trunkline_model::vocabulary::{CompanyId, Timestamp};
use trunkline_quality_rules::drafts::{self, DraftKey, DraftSource};
use trunkline_quality_rules::{ContactSummary, LocalMonth, evaluations};

use super::prompt::{ModelPrompt, read_answers, read_summary};
use super::server::LlmServer;
use super::{consent, conversation, is_deleted};
use crate::port::Port;

pub(super) struct Drafter {
    pub port: Port,
    pub server: LlmServer,
    /// The most tokens that each company's requests can still add to its usage.
    reserved: Mutex<BTreeMap<CompanyId, u64>>,
}

/// Tokens that count against a company's limit until the request's fact does.
struct Reservation<'a> {
    drafter: &'a Drafter,
    company_id: CompanyId,
    token_count: u64,
}

impl Drop for Reservation<'_> {
    fn drop(&mut self) {
        *self.drafter.reserved.lock().entry(self.company_id.clone()).or_default() -= self.token_count;
    }
}

/// What an attempt has used so far.
struct Attempt<'a> {
    usage: ModelUsage,
    reservation: Option<Reservation<'a>>,
    /// What the server said of its answer.
    detail: String,
}

enum DraftError {
    Final(DraftFailure),
    Later(Status),
}

impl From<DraftFailure> for DraftError {
    fn from(failure: DraftFailure) -> Self {
        Self::Final(failure)
    }
}

impl From<Status> for DraftError {
    fn from(status: Status) -> Self {
        Self::Later(status)
    }
}

impl Drafter {
    pub fn new(port: Port) -> Self {
        Self { server: LlmServer::new(port.context().config.llm.clone()), port, reserved: Mutex::default() }
    }

    /// Records a draft or its failure, and names the outcome.
    ///
    /// # Errors
    /// When nothing is recorded, and the draft still waits.
    pub async fn draft(&self, key: &DraftKey, since: Timestamp) -> Result<&'static str, Status> {
        let month =
            self.port.context().with_directory(|directory, now| LocalMonth::holding(directory, now, now));
        let month = month.map(|it| it.month.to_string()).unwrap_or_default();
        let mut attempt = Attempt {
            usage: ModelUsage { month, ..ModelUsage::default() },
            reservation: None,
            detail: String::new(),
        };
        let failure = match Box::pin(self.make(key, since, &mut attempt)).await {
            Ok(()) => return Ok("done"),
            Err(DraftError::Final(failure)) => failure,
            // Another attempt would pay again, and the limit would not know of this one.
            Err(DraftError::Later(_)) if attempt.usage.token_count > 0 => DraftFailure::NoAnswer,
            Err(DraftError::Later(status)) => return Err(status),
        };
        if !attempt.detail.is_empty() {
            tracing::warn!(contact_id = %key.contact_id, failure = failure.as_str(), detail = attempt.detail, "a draft has failed");
        }
        let (DraftKey { company_id, contact_id, evaluation_id }, usage) =
            (key.clone(), attempt.usage.clone());
        let failed = QualityFact::DraftFailed { company_id, contact_id, evaluation_id, usage, failure };
        self.port.run(move |it| it.record(failed)).await?;
        Ok(failure.as_str())
    }

    async fn make<'a>(
        &'a self,
        key: &DraftKey,
        since: Timestamp,
        attempt: &mut Attempt<'a>,
    ) -> Result<(), DraftError> {
        let (port, context) = (&self.port, self.port.context());
        let (wanted, allowed, now) =
            (key.clone(), consent(context, &key.company_id, key.kind()), context.platform.clock.now());
        let (found, evaluated) = port
            .read(move |rows| {
                let it = wanted.evaluation_id.as_ref().and_then(|it| evaluations::evaluation(rows, it));
                let evaluated =
                    it.and_then(|it| Some((evaluations::form(rows, &it.form_id, it.form_version)?, it)));
                (drafts::source(rows, &wanted, allowed, (since, now)), evaluated)
            })
            .await?;
        let (contact, source) = found?;
        if source == DraftSource::Pending {
            return Err(Status::unavailable("the call has no transcript yet").into());
        }
        if is_deleted(context, key, &contact) {
            return Err(DraftFailure::NoText.into());
        }
        let agent_id = evaluated.as_ref().map(|(_, it)| &it.agent_id);
        let lines = Box::pin(conversation::lines(port, key, (&contact, &source), agent_id)).await?;
        match conversation::text_len(&lines) {
            0 => return Err(DraftFailure::NoText.into()),
            len if len > context.config.llm.text_bytes_max => return Err(DraftFailure::TooLong.into()),
            _ => {}
        }
        let DraftKey { company_id, contact_id, .. } = key.clone();
        // Without its key, the answer could not be stored.
        port.seal(&company_id, &contact_id, Vec::new()).await?;

        if let Some((form, evaluation)) = evaluated {
            let answer = self.ask(key, &contact, &ModelPrompt::evaluation(&lines, &form), attempt).await?;
            let usage = attempt.usage.clone();
            let mut answers =
                read_answers(&answer, &lines, &form, &usage.model).ok_or(DraftFailure::BadAnswer)?;
            port.seal(&company_id, &contact_id, answers.iter_mut().map(|it| &mut it.quotation).collect())
                .await?;
            return port
                .decide(move |decision| {
                    let current = evaluations::evaluation(decision.rows(), &evaluation.evaluation_id);
                    drafts::record_answers(decision, &current.unwrap_or(evaluation), usage, answers);
                    Ok(())
                })
                .await
                .map_err(DraftError::Later);
        }
        let codes = context
            .with_directory(|it, now| Some(it.company(&company_id, now)?.wrap_up_codes.clone()))
            .unwrap_or_default();
        let answer = self.ask(key, &contact, &ModelPrompt::summary(&lines, &codes), attempt).await?;
        let (mut summary, wrap_up_code) = read_summary(&answer, &codes).ok_or(DraftFailure::BadAnswer)?;
        port.seal(&company_id, &contact_id, vec![&mut summary]).await?;
        let (usage, message_number) = (attempt.usage.clone(), contact.message_numbers.map_or(0, |it| it.1));
        let drafted = QualityFact::SummaryDrafted {
            company_id,
            contact_id,
            usage,
            message_number,
            summary,
            wrap_up_code,
        };
        Ok(port.run(move |it| it.record(drafted)).await.map_err(Status::from)?)
    }

    /// Sends a prompt if the most that it can use fits the limit.
    async fn ask<'a>(
        &'a self,
        key: &DraftKey,
        contact: &ContactSummary,
        prompt: &ModelPrompt,
        attempt: &mut Attempt<'a>,
    ) -> Result<String, DraftError> {
        let (context, company_id) = (self.port.context(), key.company_id.clone());
        let token_count = prompt.token_count_max() + context.config.llm.reasoning_token_count_max;
        // The reservations are read before the usage, so that a request which ends between the two is not missed.
        let reserved_count = *self
            .reserved
            .lock()
            .entry(company_id.clone())
            .and_modify(|it| *it += token_count)
            .or_insert(token_count);
        attempt.reservation =
            Some(Reservation { drafter: self, company_id: company_id.clone(), token_count });
        let month = attempt.usage.month.clone();
        let used_count =
            self.port.read(move |rows| drafts::usage(rows, &company_id, &month).token_count).await?;
        let allowed = consent(context, &key.company_id, key.kind()).ok_or(DraftFailure::NotAllowed)?;
        let left_count = allowed.token_count_max.saturating_sub(used_count);
        if is_deleted(context, key, contact) {
            return Err(DraftFailure::NoText.into());
        } else if left_count < token_count {
            return Err(DraftFailure::LimitReached.into());
        } else if left_count < reserved_count {
            return Err(Status::unavailable("other requests may use up the company's limit").into());
        }
        let completion = Box::pin(self.server.complete(prompt)).await;
        let completion =
            completion.map_err(|reason| Status::unavailable(format!("language model: {reason}")))?;
        // A wrong number must not use up the month.
        attempt.usage.token_count = completion.token_count.map_or(token_count, |it| it.min(token_count));
        (attempt.usage.model, attempt.detail) = (completion.model, completion.detail);
        Ok(completion.answer?)
    }
}
