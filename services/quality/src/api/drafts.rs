//! `DraftService`.

use tonic::{Request, Response, Status};
use trunkline_model::facts::quality::DraftFailure;
use trunkline_model::vocabulary::{AgentId, ContactId, FormId};
use trunkline_proto::convert::quality::{draft_answers, draft_failure};
use trunkline_quality_api::v1::draft_service_server::DraftService;
use trunkline_quality_api::v1::{self as api, DraftState};
use trunkline_quality_rules::drafts::{self, Agreement, DraftKey, DraftKind, DraftSource, ModelDraft};
use trunkline_quality_rules::figures::reasons::own_contact;
use trunkline_quality_rules::{ContactSummary, Rejection, contact};

use super::scoring::{open_texts, refused};
use super::{QualityApi, id};
use crate::drafts::{consent, is_deleted, setup};
use crate::port::Port;

/// A contact whose summary the caller may read.
struct SummarisedContact {
    port: Port,
    key: DraftKey,
    contact: ContactSummary,
}

impl QualityApi {
    async fn of_company(&self, company_id: &str, contact_id: &str) -> Result<SummarisedContact, Status> {
        let (company_id, port) = self.company_port(company_id)?;
        let key = DraftKey { company_id, contact_id: id(contact_id)?, evaluation_id: None };
        let contact_id = key.contact_id.clone();
        let found = port.read(move |rows| contact(rows, &contact_id)).await?;
        let found = found.filter(|it| it.company_id.as_ref() == Some(&key.company_id));
        Ok(SummarisedContact {
            port,
            key,
            contact: found.ok_or_else(|| refused(Rejection::Unknown("contact")))?,
        })
    }

    /// The summary has all that was said, so an agent that has transferred the contact gets none.
    async fn of_agent(&self, agent_id: &str, contact_id: &str) -> Result<SummarisedContact, Status> {
        let (agent_id, contact_id) = (id::<AgentId>(agent_id)?, id::<ContactId>(contact_id)?);
        let (port, asking) = (self.0.of_agent(&agent_id)?, agent_id.clone());
        let found = port.read(move |rows| {
            let (company_id, it) = own_contact(rows, &agent_id, &contact_id)?;
            let last = it
                .history
                .handlers()
                .next_back()
                .is_some_and(|it| it.agent_id == agent_id && !it.transferred);
            let key = DraftKey { company_id, contact_id, evaluation_id: None };
            if last { Ok((key, it)) } else { Err(Rejection::NotHandled) }
        });
        let (key, contact) = found.await?.map_err(refused)?;
        let works_for = port.context().with_directory(|it, now| it.works_for(&asking, &key.company_id, now));
        if contact.ended_at.is_some() && !works_for {
            return Err(refused(Rejection::Unknown("contact")));
        }
        Ok(SummarisedContact { port, key, contact })
    }
}

impl SummarisedContact {
    async fn summary(&self) -> Result<api::SummaryDraft, Status> {
        let Self { port, key, contact } = self;
        let without = |state: DraftState, failure: Option<DraftFailure>| api::SummaryDraft {
            state: state.into(),
            failure: failure.map_or(0, draft_failure),
            ..Default::default()
        };
        if is_deleted(port.context(), key, contact) {
            return Ok(without(DraftState::Unavailable, Some(DraftFailure::NoText)));
        }
        let (allowed, now) = (
            consent(port.context(), &key.company_id, DraftKind::Summary),
            port.context().platform.clock.now(),
        );
        let (wanted, of) = (key.clone(), contact.clone());
        let (draft, obstacle) = port
            .read(move |rows| {
                let source = allowed
                    .map(|it| DraftSource::of(rows, &of, it.transcribed, now).ok_or(DraftFailure::NoText));
                (wanted.draft(rows), source.unwrap_or(Err(DraftFailure::NotAllowed)).err())
            })
            .await?;
        Ok(match (draft, obstacle) {
            (Some(mut it), _) if state(&it) == DraftState::Ready => {
                open_texts(port, vec![&mut it.summary]).await?;
                let outdated = obstacle.is_none() && it.outdated(contact);
                let ModelDraft { summary: text, wrap_up_code, model, .. } = it;
                // A summary is never empty, unless its key is destroyed.
                if text.is_empty() {
                    return Ok(without(DraftState::Unavailable, Some(DraftFailure::NoText)));
                }
                api::SummaryDraft { text, wrap_up_code, model, outdated, ..without(DraftState::Ready, None) }
            }
            (_, Some(_)) => without(DraftState::Unavailable, obstacle),
            (Some(it), None) => without(state(&it), it.failure),
            (None, None) => without(DraftState::Available, None),
        })
    }

    async fn request(&self) -> Result<api::SummaryDraft, Status> {
        let before = self.summary().await?;
        if !before.outdated && !matches!(before.state(), DraftState::Available | DraftState::Failed) {
            return Ok(before);
        }
        let (key, contact) = (self.key.clone(), self.contact.clone());
        self.port.run(move |decision| drafts::request_summary(decision, &key, &contact)).await?;
        self.summary().await
    }
}

fn state(it: &ModelDraft) -> DraftState {
    match it.failure {
        _ if it.waiting => DraftState::Waiting,
        Some(_) => DraftState::Failed,
        None => DraftState::Ready,
    }
}

#[tonic::async_trait]
impl DraftService for QualityApi {
    async fn request_own_summary(
        &self,
        request: Request<api::RequestOwnSummaryRequest>,
    ) -> Result<Response<api::RequestOwnSummaryResponse>, Status> {
        let it = request.into_inner();
        let summary = self.of_agent(&it.agent_id, &it.contact_id).await?.request().await?;
        Ok(Response::new(api::RequestOwnSummaryResponse { summary: Some(summary) }))
    }

    async fn get_own_summary(
        &self,
        request: Request<api::GetOwnSummaryRequest>,
    ) -> Result<Response<api::GetOwnSummaryResponse>, Status> {
        let it = request.into_inner();
        let summary = self.of_agent(&it.agent_id, &it.contact_id).await?.summary().await?;
        Ok(Response::new(api::GetOwnSummaryResponse { summary: Some(summary) }))
    }

    async fn request_summary(
        &self,
        request: Request<api::RequestSummaryRequest>,
    ) -> Result<Response<api::RequestSummaryResponse>, Status> {
        let it = request.into_inner();
        let summary = self.of_company(&it.company_id, &it.contact_id).await?.request().await?;
        Ok(Response::new(api::RequestSummaryResponse { summary: Some(summary) }))
    }

    async fn get_summary(
        &self,
        request: Request<api::GetSummaryRequest>,
    ) -> Result<Response<api::GetSummaryResponse>, Status> {
        let it = request.into_inner();
        let summary = self.of_company(&it.company_id, &it.contact_id).await?.summary().await?;
        Ok(Response::new(api::GetSummaryResponse { summary: Some(summary) }))
    }

    async fn get_evaluation_draft(
        &self,
        request: Request<api::GetEvaluationDraftRequest>,
    ) -> Result<Response<api::GetEvaluationDraftResponse>, Status> {
        let request = request.into_inner();
        let (port, it) =
            self.named_evaluation(&request.company_id, &request.contact_id, &request.evaluation_id).await?;
        let key = DraftKey::new(&it.company_id, &it.contact_id, Some(&it.evaluation_id));
        let wanted = key.clone();
        let found = port.read(move |rows| {
            let draft = wanted.draft(rows)?;
            Some((drafts::shown_answers(rows, &it, &draft), draft, contact(rows, &it.contact_id)?))
        });
        let unavailable = |failure| api::GetEvaluationDraftResponse {
            state: DraftState::Unavailable.into(),
            failure: draft_failure(failure),
            ..Default::default()
        };
        Ok(Response::new(match found.await? {
            None => unavailable(DraftFailure::NotAllowed),
            Some((.., contact)) if is_deleted(port.context(), &key, &contact) => {
                unavailable(DraftFailure::NoText)
            }
            Some((mut answers, draft, _)) => {
                open_texts(&port, answers.iter_mut().map(|it| &mut it.quotation).collect()).await?;
                answers.retain(|it| !it.quotation.is_empty());
                api::GetEvaluationDraftResponse {
                    state: state(&draft).into(),
                    failure: draft.failure.map_or(0, draft_failure),
                    answers: draft_answers(&answers),
                    model: draft.model,
                }
            }
        }))
    }

    async fn get_draft_agreement(
        &self,
        request: Request<api::GetDraftAgreementRequest>,
    ) -> Result<Response<api::GetDraftAgreementResponse>, Status> {
        let ((company_id, port), form_id) =
            (self.company_port(&request.get_ref().company_id)?, id::<FormId>(&request.get_ref().form_id)?);
        let form = port.context().with_directory(|directory, now| {
            directory
                .company(&company_id, now)?
                .evaluation_forms
                .iter()
                .find(|it| it.form_id == form_id)
                .cloned()
        });
        let form = form.ok_or_else(|| refused(Rejection::Unknown("form")))?;
        let drafting = consent(port.context(), &company_id, DraftKind::Evaluation).is_some();
        let answer = port.read(move |rows| {
            let model = drafts::latest_model(rows, &company_id);
            let questions = form.questions().map(|question| {
                let it = Agreement::read(rows, &company_id, &form_id, &setup(&model, question));
                api::ModelAgreement {
                    key: question.key.clone(),
                    compared_count: it.compared_count,
                    agreed_count: it.agreed_count,
                    kappa_basis_points: it.kappa_basis_points,
                    shown: it.sufficient(),
                    difference: it.difference.map(|it| api::AnswerDifference {
                        model_point_count: it.model.map(u32::from),
                        evaluator_point_count: it.evaluator.map(u32::from),
                        evaluation_count: it.count,
                    }),
                }
            });
            api::GetDraftAgreementResponse {
                drafting,
                questions: questions.collect(),
                model,
                compared_count_min: drafts::COMPARED_COUNT_MIN,
                required_kappa_basis_points: drafts::KAPPA_BASIS_POINTS_MIN,
            }
        });
        Ok(Response::new(answer.await?))
    }

    async fn get_draft_usage(
        &self,
        request: Request<api::GetDraftUsageRequest>,
    ) -> Result<Response<api::GetDraftUsageResponse>, Status> {
        let request = request.into_inner();
        let ((company_id, port), month) =
            (self.company_port(&request.company_id)?, self.local_month(&request.month)?);
        let token_count_max = port.context().with_directory(|directory, now| {
            directory
                .company(&company_id, now)
                .and_then(|it| it.drafts.as_deref())
                .map_or(0, |it| it.token_count_max)
        });
        let used = port.read(move |rows| drafts::usage(rows, &company_id, &month.month.to_string())).await?;
        let failures = used
            .failures
            .into_iter()
            .map(|(it, draft_count)| api::FailureCount { failure: draft_failure(it), draft_count });
        Ok(Response::new(api::GetDraftUsageResponse {
            server: port.context().config.llm.host(),
            token_count: used.token_count,
            token_count_max,
            summary_count: used.summary_count,
            evaluation_count: used.evaluation_count,
            failures: failures.collect(),
        }))
    }
}
