//! The exams that agents take. Responses are built from types that do not say which options are right.

use std::collections::BTreeSet;

use tonic::{Request, Response, Status};
use trunkline_model::vocabulary::{AgentId, ExamId};
use trunkline_quality_api::v1 as api;
use trunkline_quality_api::v1::exam_service_server::ExamService;
use trunkline_quality_rules::exams::{self, ExamRejection, ExamResult};
use trunkline_runtime::grpc::{RejectionKind, status_of};
use trunkline_runtime::paging::{PageSizes, Pager};

use super::{QualityApi, id};
use crate::exam_passes;

fn refused(rejection: ExamRejection) -> Status {
    let (kind, code) = match rejection {
        ExamRejection::UnknownExam => (RejectionKind::NotFound, "UNKNOWN_EXAM"),
        ExamRejection::NoQuestions => (RejectionKind::FailedPrecondition, "NO_QUESTIONS"),
        ExamRejection::TooEarly(_) => (RejectionKind::FailedPrecondition, "TOO_EARLY"),
        ExamRejection::NotBegun => (RejectionKind::FailedPrecondition, "NOT_BEGUN"),
        ExamRejection::TimeOver(_) => (RejectionKind::FailedPrecondition, "TIME_OVER"),
        ExamRejection::BadAnswers(_) => (RejectionKind::InvalidArgument, "BAD_ANSWERS"),
    };
    status_of(kind, code, rejection.to_string())
}

fn result_view(ExamResult { right_count, question_count, passed, .. }: ExamResult) -> api::ExamResult {
    api::ExamResult { right_count, question_count, passed }
}

#[tonic::async_trait]
impl ExamService for QualityApi {
    async fn list_exams(
        &self,
        request: Request<api::ListExamsRequest>,
    ) -> Result<Response<api::ListExamsResponse>, Status> {
        let agent_id: AgentId = id(&request.get_ref().agent_id)?;
        let (port, context) = (self.0.of_agent(&agent_id)?, self.0.context().clone());
        let pager = Pager::new(request.get_ref().page_size, &request.get_ref().page_token, PageSizes::WHOLE)?;
        let listed = port.read(move |rows| {
            context.with_directory(|directory, now| {
                let all = exams::exams_of(directory, &agent_id, now);
                let (page, next_page_token) = pager.page(all, |(company, _)| company.company_id.to_string());
                let views = page.into_iter().map(|(company, exam)| {
                    let last = exams::last_attempt(rows, &company.company_id, &agent_id);
                    let ended = last.as_ref().filter(|it| !it.running(now));
                    api::ExamView {
                        exam_id: exam.exam_id.to_string(),
                        company_id: company.company_id.to_string(),
                        title: exam.title.clone(),
                        required: !exam.voluntary,
                        question_count: u32::try_from(exams::question_count(exam)).unwrap_or(u32::MAX),
                        pass_basis_points: exam.pass_basis_points,
                        time_limit_ms: exam.time_limit_ms.0,
                        certified_until_ms: directory
                            .certified_until(&agent_id, &company.company_id, now)
                            .map_or(0, |at| at.0),
                        next_attempt_at_ms: ended
                            .map(|it| it.next_attempt_at(exam))
                            .filter(|at| *at > now)
                            .map_or(0, |at| at.0),
                        deadline_at_ms: last
                            .as_ref()
                            .filter(|it| it.running(now))
                            .map_or(0, |it| it.deadline_at.0),
                        last_result: ended.map(|it| it.result.map(result_view).unwrap_or_default()),
                    }
                });
                api::ListExamsResponse { exams: views.collect(), next_page_token }
            })
        });
        Ok(Response::new(listed.await?))
    }

    async fn begin_exam(
        &self,
        request: Request<api::BeginExamRequest>,
    ) -> Result<Response<api::BeginExamResponse>, Status> {
        let request = request.into_inner();
        let (agent_id, exam_id): (AgentId, ExamId) = (id(&request.agent_id)?, id(&request.exam_id)?);
        let (port, mint) = (self.0.of_agent(&agent_id)?, &self.0.context().platform.mint);
        let random = format!("{:016x}{:016x}", mint.random(), mint.random());
        let (attempt, questions) =
            port.decide(move |it| exams::begin(it, &agent_id, &exam_id, &random).map_err(refused)).await?;
        let questions = questions.into_iter().map(|it| api::AskedQuestion {
            multiple: it.multiple(),
            text: it.text,
            options: it.options,
        });
        Ok(Response::new(api::BeginExamResponse {
            attempt_number: attempt.attempt_number,
            deadline_at_ms: attempt.deadline_at.0,
            questions: questions.collect(),
        }))
    }

    async fn submit_exam(
        &self,
        request: Request<api::SubmitExamRequest>,
    ) -> Result<Response<api::SubmitExamResponse>, Status> {
        let api::SubmitExamRequest { agent_id, exam_id, attempt_number, answers } = request.into_inner();
        let (agent_id, exam_id): (AgentId, ExamId) = (id(&agent_id)?, id(&exam_id)?);
        let answers: Vec<BTreeSet<u32>> =
            answers.into_iter().map(|it| it.option_index.into_iter().collect()).collect();
        let port = self.0.of_agent(&agent_id)?;
        let (result, pass) = port
            .decide(move |it| {
                exams::submit(it, &agent_id, &exam_id, attempt_number, &answers).map_err(refused)
            })
            .await?;
        if let Some(pass) = pass {
            // The pass is durable. If the directory is away, the cell's worker reports it later.
            exam_passes::report(port.context(), &pass).await;
        }
        Ok(Response::new(api::SubmitExamResponse { result: Some(result_view(result)) }))
    }
}
