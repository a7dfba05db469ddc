//! `EvaluationService`.

use tonic::{Request, Response, Status};
use trunkline_model::facts::quality::QuestionAnswer;
use trunkline_model::vocabulary::{AgentId, CompanyId, ContactId, EvaluationId, FormId};
use trunkline_quality_api::v1::evaluation_service_server::EvaluationService;
use trunkline_quality_api::v1::{self as api, *};
use trunkline_quality_rules::evaluations::{self as rules, ContactPart, Evaluation, Score, Verdict};
use trunkline_quality_rules::{Decision, Rejection, drafts};
use trunkline_runtime::paging::{PageSizes, Pager, malformed_token};
use trunkline_runtime_host::guard::may_ask_about;
use trunkline_runtime_host::owner_client::with_cell_count;

use super::{COMMENT_LEN_MAX, assessment, author, open_texts, refused, views};
use crate::api::{QualityApi, id, invalid, optional_id, text};
use crate::port::Port;
use crate::schedule;

const PAGE_SIZES: PageSizes = PageSizes::new(200, 1_000);
const OPEN_COUNT_MAX: usize = 500;
pub(super) const UNKNOWN: Rejection = Rejection::Unknown("evaluation");

impl QualityApi {
    /// The evaluation that a path names. One of another company or contact does not exist.
    pub(in crate::api) async fn named_evaluation(
        &self,
        company_id: &str,
        contact_id: &str,
        evaluation_id: &str,
    ) -> Result<(Port, Evaluation), Status> {
        let (company_id, port) = self.company_port(company_id)?;
        let (contact_id, evaluation_id) = (id::<ContactId>(contact_id)?, id::<EvaluationId>(evaluation_id)?);
        let found = port.read(move |rows| rules::evaluation(rows, &evaluation_id)).await?;
        let found = found.filter(|it| it.company_id == company_id && it.contact_id == contact_id);
        Ok((port, found.ok_or_else(|| refused(UNKNOWN))?))
    }
}

/// Runs a command on the evaluation as the owner has it then, and returns the result.
async fn run(
    port: &Port,
    it: Evaluation,
    command: impl FnOnce(&mut Decision<'_>, &Evaluation) -> Result<(), Rejection> + Send + 'static,
) -> Result<Evaluation, Status> {
    let changed = port.decide(move |decision| {
        let current = |decision: &Decision<'_>| {
            rules::evaluation(decision.rows(), &it.evaluation_id).ok_or_else(|| refused(UNKNOWN))
        };
        let before = current(decision)?;
        command(decision, &before).map_err(refused)?;
        current(decision)
    });
    changed.await
}

/// As [`run`], with the result as the operator's staff read it.
async fn change(
    port: &Port,
    it: Evaluation,
    command: impl FnOnce(&mut Decision<'_>, &Evaluation) -> Result<(), Rejection> + Send + 'static,
) -> Result<Option<api::Evaluation>, Status> {
    Ok(Some(views::whole(port, run(port, it, command).await?).await?))
}

async fn appeal(
    port: &Port,
    it: Evaluation,
    client_login: Option<String>,
    keys: Vec<String>,
    comment: &str,
) -> Result<Evaluation, Status> {
    if !it.released() {
        return Err(refused(UNKNOWN));
    }
    if keys.is_empty() {
        return Err(invalid("BAD_ANSWER", "an appeal names at least one question"));
    }
    let comment = sealed_comment(port, &it, comment).await?;
    run(port, it, move |decision, it| rules::appeal(decision, it, client_login, &keys, comment)).await
}

async fn sealed_comment(port: &Port, it: &Evaluation, comment: &str) -> Result<String, Status> {
    let mut comment = text("comment", comment, 1..=COMMENT_LEN_MAX)?;
    port.seal(&it.company_id, &it.contact_id, vec![&mut comment]).await?;
    Ok(comment)
}

pub(super) fn answers(answers: Vec<api::QuestionAnswer>) -> Result<Vec<QuestionAnswer>, Status> {
    Ok(assessment(Some(api::Assessment { answers, ..api::Assessment::default() }))?.answers)
}

#[tonic::async_trait]
impl EvaluationService for QualityApi {
    async fn list_evaluations(
        &self,
        request: Request<ListEvaluationsRequest>,
    ) -> Result<Response<ListEvaluationsResponse>, Status> {
        let request = request.into_inner();
        let ((company_id, port), month) =
            (self.company_port(&request.company_id)?, self.local_month(&request.month)?);
        let agent_id = optional_id::<AgentId>(&request.agent_id)?;
        let pager = Pager::<EvaluationId>::new(request.page_size, &request.page_token, PAGE_SIZES)?;
        let all = port.read(move |rows| rules::of_period(rows, company_id.as_str(), &month.period)).await?;
        if pager.after().is_some_and(|after| all.iter().all(|it| it.evaluation_id != *after)) {
            return Err(malformed_token());
        }
        let rest = pager
            .resume(all.iter().rev(), |it| it.evaluation_id.clone())
            .filter(|it| it.released() && agent_id.as_ref().is_none_or(|wanted| *wanted == it.agent_id));
        let (page, next_page_token) = pager.cut(rest, |it| it.evaluation_id.clone());
        let evaluations = page.into_iter().map(views::summary).collect();
        Ok(Response::new(ListEvaluationsResponse { evaluations, next_page_token }))
    }

    async fn get_evaluation(
        &self,
        request: Request<GetEvaluationRequest>,
    ) -> Result<Response<GetEvaluationResponse>, Status> {
        let request = request.into_inner();
        let (port, it) =
            self.named_evaluation(&request.company_id, &request.contact_id, &request.evaluation_id).await?;
        if !it.released() {
            return Err(refused(UNKNOWN));
        }
        Ok(Response::new(GetEvaluationResponse { evaluation: Some(views::for_client(&port, it).await?) }))
    }

    async fn list_assignments(
        &self,
        request: Request<ListAssignmentsRequest>,
    ) -> Result<Response<ListAssignmentsResponse>, Status> {
        let listed = async {
            let (companies, port) = match request.get_ref().company_id.as_str() {
                "" => {
                    let port = self.selected_port(&request)?;
                    let all = port.context().with_directory(|it, now| {
                        it.last_companies(now).map(|it| it.company_id.clone()).collect()
                    });
                    (all, port)
                }
                named => self.company_port(named).map(|(company_id, port)| (vec![company_id], port))?,
            };
            let companies: Vec<CompanyId> = companies;
            let pager =
                Pager::new(request.get_ref().page_size, &request.get_ref().page_token, PageSizes::WHOLE)?;
            let page = port.read(move |rows| {
                let count = if pager.whole() { OPEN_COUNT_MAX } else { pager.read_count() };
                let mut open: Vec<_> =
                    companies.iter().flat_map(|it| rules::open(rows, it, pager.after(), count)).collect();
                open.sort_by_key(|it| it.ended_at);
                pager.sort(open, |it| (it.ended_at, it.evaluation_id.to_string()))
            });
            let (page, next_page_token) = page.await?;
            let evaluations =
                page.iter().map(|it| api::Evaluation { author: it.author.clone(), ..views::summary(it) });
            Ok(ListAssignmentsResponse { evaluations: evaluations.collect(), next_page_token })
        };
        with_cell_count(listed.await, self.0.context().platform.log.cell_count())
    }

    async fn get_assignment(
        &self,
        request: Request<GetAssignmentRequest>,
    ) -> Result<Response<GetAssignmentResponse>, Status> {
        let request = request.into_inner();
        let (port, it) =
            self.named_evaluation(&request.company_id, &request.contact_id, &request.evaluation_id).await?;
        Ok(Response::new(GetAssignmentResponse { evaluation: Some(views::whole(&port, it).await?) }))
    }

    async fn assign_evaluation(
        &self,
        request: Request<AssignEvaluationRequest>,
    ) -> Result<Response<AssignEvaluationResponse>, Status> {
        let request = request.into_inner();
        let (company_id, port) = self.company_port(&request.company_id)?;
        let (contact_id, agent_id) =
            (id::<ContactId>(&request.contact_id)?, optional_id::<AgentId>(&request.agent_id)?);
        let assigned = port.decide(move |decision| {
            let part = ContactPart::of_company(decision.rows(), &company_id, &contact_id, agent_id.as_ref())
                .map_err(refused)?;
            let evaluation_id = rules::assign(decision, part, rules::MANUAL).map_err(refused)?;
            Ok(rules::evaluation(decision.rows(), &evaluation_id).as_ref().map(views::summary))
        });
        Ok(Response::new(AssignEvaluationResponse { evaluation: assigned.await? }))
    }

    async fn draw_sample(
        &self,
        request: Request<DrawSampleRequest>,
    ) -> Result<Response<DrawSampleResponse>, Status> {
        let (company_id, port) = self.company_port(&request.get_ref().company_id)?;
        // A complete week that still waits is drawn by itself.
        let count = schedule::draw(&port, &company_id, false).await?
            + schedule::draw(&port, &company_id, true).await?;
        Ok(Response::new(DrawSampleResponse { evaluation_count: u32::try_from(count).unwrap_or(u32::MAX) }))
    }

    async fn preview_score(
        &self,
        request: Request<PreviewScoreRequest>,
    ) -> Result<Response<PreviewScoreResponse>, Status> {
        let request = request.into_inner();
        let (company_id, port) = self.company_port(&request.company_id)?;
        let (form_id, version) = (id::<FormId>(&request.form_id)?, request.form_version);
        let form = port.read(move |rows| rules::form(rows, &form_id, version)).await?;
        let form = form
            .filter(|it| it.company_id == company_id)
            .ok_or_else(|| refused(Rejection::Unknown("form")))?;
        let answers = rules::checked(&form, &answers(request.answers)?, false).map_err(refused)?;
        let asked_keys = rules::asked(&form, &answers).iter().map(|it| it.key.clone()).collect();
        Ok(Response::new(PreviewScoreResponse {
            score: Some(views::score(&Score::of(&form, &answers))),
            asked_keys,
        }))
    }

    async fn preview_form(
        &self,
        request: Request<PreviewFormRequest>,
    ) -> Result<Response<PreviewFormResponse>, Status> {
        let request = request.into_inner();
        let preview = tokio::task::spawn_blocking(move || super::preview::preview(request)).await;
        preview.map_err(|_| Status::internal("the preview did not end"))?.map(Response::new)
    }

    async fn submit_evaluation(
        &self,
        request: Request<SubmitEvaluationRequest>,
    ) -> Result<Response<SubmitEvaluationResponse>, Status> {
        let request = request.into_inner();
        let (port, it) =
            self.named_evaluation(&request.company_id, &request.contact_id, &request.evaluation_id).await?;
        let (author, mut assessment, released) =
            (author(&request.author)?, assessment(request.assessment)?, request.released);
        port.seal(&it.company_id, &it.contact_id, assessment.comments_mut()).await?;
        let evaluation =
            change(&port, it, move |decision, it| rules::submit(decision, it, &author, assessment, released))
                .await?;
        Ok(Response::new(SubmitEvaluationResponse { evaluation }))
    }

    async fn cancel_evaluation(
        &self,
        request: Request<CancelEvaluationRequest>,
    ) -> Result<Response<CancelEvaluationResponse>, Status> {
        let request = request.into_inner();
        let (port, it) =
            self.named_evaluation(&request.company_id, &request.contact_id, &request.evaluation_id).await?;
        let author = author(&request.author)?;
        let evaluation = change(&port, it, move |decision, it| rules::cancel(decision, it, &author)).await?;
        Ok(Response::new(CancelEvaluationResponse { evaluation }))
    }

    async fn decide_appeal(
        &self,
        request: Request<DecideAppealRequest>,
    ) -> Result<Response<DecideAppealResponse>, Status> {
        let request = request.into_inner();
        let (port, it) =
            self.named_evaluation(&request.company_id, &request.contact_id, &request.evaluation_id).await?;
        let (author, changes) = (author(&request.author)?, answers(request.answers)?);
        let comment = sealed_comment(&port, &it, &request.comment).await?;
        let verdict = Verdict { author, base_revision: request.base_revision, changes, comment };
        let evaluation =
            change(&port, it, move |decision, it| rules::decide_appeal(decision, it, verdict)).await?;
        Ok(Response::new(DecideAppealResponse { evaluation }))
    }

    async fn correct_evaluation(
        &self,
        request: Request<CorrectEvaluationRequest>,
    ) -> Result<Response<CorrectEvaluationResponse>, Status> {
        let request = request.into_inner();
        let (port, it) =
            self.named_evaluation(&request.company_id, &request.contact_id, &request.evaluation_id).await?;
        let (author, changes) = (author(&request.author)?, answers(request.answers)?);
        let comment = sealed_comment(&port, &it, &request.comment).await?;
        let verdict = Verdict { author, base_revision: request.base_revision, changes, comment };
        let evaluation = change(&port, it, move |decision, it| rules::correct(decision, it, verdict)).await?;
        Ok(Response::new(CorrectEvaluationResponse { evaluation }))
    }

    async fn add_coaching_note(
        &self,
        request: Request<AddCoachingNoteRequest>,
    ) -> Result<Response<AddCoachingNoteResponse>, Status> {
        let request = request.into_inner();
        let (port, it) =
            self.named_evaluation(&request.company_id, &request.contact_id, &request.evaluation_id).await?;
        let (author, comment) =
            (author(&request.author)?, sealed_comment(&port, &it, &request.comment).await?);
        let evaluation =
            change(&port, it, move |decision, it| rules::coach(decision, it, &author, comment)).await?;
        Ok(Response::new(AddCoachingNoteResponse { evaluation }))
    }

    async fn export_comments(
        &self,
        request: Request<ExportCommentsRequest>,
    ) -> Result<Response<ExportCommentsResponse>, Status> {
        let ((company_id, port), contact_id) = (
            self.company_port(&request.get_ref().company_id)?,
            id::<ContactId>(&request.get_ref().contact_id)?,
        );
        let texts = port
            .read(move |rows| [rules::comments, drafts::texts].map(|of| of(rows, &company_id, &contact_id)));
        let mut texts = texts.await?;
        for list in &mut texts {
            open_texts(&port, list.iter_mut().collect()).await?;
            list.retain(|it| !it.is_empty());
        }
        let [comments, drafts] = texts;
        Ok(Response::new(ExportCommentsResponse { comments, drafts }))
    }

    async fn raise_appeal(
        &self,
        request: Request<RaiseAppealRequest>,
    ) -> Result<Response<RaiseAppealResponse>, Status> {
        let RaiseAppealRequest { agent_id, evaluation_id, keys, comment } = request.into_inner();
        let (agent_id, evaluation_id) = (id::<AgentId>(&agent_id)?, id::<EvaluationId>(&evaluation_id)?);
        let port = self.0.of_agent(&agent_id)?;
        let found = port.read(move |rows| rules::evaluation(rows, &evaluation_id)).await?;
        let it = found.filter(|it| it.agent_id == agent_id).ok_or_else(|| refused(UNKNOWN))?;
        let it = appeal(&port, it, None, keys, &comment).await?;
        Ok(Response::new(RaiseAppealResponse { evaluation: Some(views::whole(&port, it).await?) }))
    }

    async fn raise_client_appeal(
        &self,
        request: Request<RaiseClientAppealRequest>,
    ) -> Result<Response<RaiseClientAppealResponse>, Status> {
        may_ask_about(&request, &request.get_ref().company_id)?;
        let request = request.into_inner();
        let (port, it) =
            self.named_evaluation(&request.company_id, &request.contact_id, &request.evaluation_id).await?;
        let it = appeal(&port, it, Some(author(&request.author)?), request.keys, &request.comment).await?;
        Ok(Response::new(RaiseClientAppealResponse { evaluation: Some(views::for_client(&port, it).await?) }))
    }
}
