//! `CalibrationService`.

use tonic::{Request, Response, Status};
use trunkline_model::kernel::rows::Rows;
use trunkline_model::vocabulary::{AgentId, CalibrationId, CompanyId, ContactId};
use trunkline_proto::convert::quality as convert;
use trunkline_quality_api::v1::calibration_service_server::CalibrationService;
use trunkline_quality_api::v1::{self as api, *};
use trunkline_quality_rules::Rejection;
use trunkline_quality_rules::evaluations::calibrations::{self as rules, Calibration};
use trunkline_quality_rules::evaluations::{ContactPart, Score, form};
use trunkline_runtime::paging::{PageSizes, Pager};

use super::{assessment, author, open_texts, refused, views};
use crate::api::{QualityApi, id, optional_id};
use crate::port::Port;

const PAGE_SIZES: PageSizes = PageSizes::new(200, 200);

#[derive(Clone)]
struct CalibrationPath(CompanyId, ContactId, CalibrationId);

impl CalibrationPath {
    /// A calibration of another company or contact does not exist.
    fn find(&self, rows: &dyn Rows) -> Result<Calibration, Status> {
        let found =
            rules::calibration(rows, &self.2).filter(|it| it.company_id == self.0 && it.contact_id == self.1);
        found.ok_or_else(|| refused(Rejection::Unknown("calibration")))
    }

    /// The calibration as a participant sees it: without the others' answers until it is closed.
    async fn view(self, port: &Port, login: &str) -> Result<Option<api::Calibration>, Status> {
        let read =
            port.read(move |rows| self.find(rows).map(|it| (form(rows, &it.form_id, it.form_version), it)));
        let (form, it) = read.await??;
        let form = form.ok_or_else(|| refused(Rejection::NoForm))?;
        let named = port.context().with_directory(|directory, now| {
            let of_client = directory.person(login, now).is_some_and(|it| it.role.of_client());
            !of_client || directory.operator(now).is_none_or(|it| !it.agents_unnamed)
        });
        let mut entries = Vec::new();
        for (author, mut assessment) in
            it.entries.clone().into_iter().filter(|entry| it.closed || entry.0 == login)
        {
            open_texts(port, assessment.comments_mut()).await?;
            // A comment may call the agent by name.
            if !named && author != login {
                assessment.comments_mut().into_iter().for_each(String::clear);
            }
            entries.push(CalibrationEntry {
                assessment: convert::assessment(&assessment),
                score: Some(views::score(&Score::of(&form, &assessment.answers))),
                agreement_basis_points: it.agreement(&form, &author),
                author_name: port.person_name(&author, &it.company_id),
                author,
            });
        }
        let agreeing = |key: &str| {
            it.entries.keys().filter(|login| **login != it.author && it.agrees(login, key)).count() as u32
        };
        let questions = form.questions().filter(|_| it.closed);
        let questions = questions
            .map(|it| QuestionAgreement { key: it.key.clone(), agreeing_count: agreeing(&it.key) })
            .collect();
        let (thread_id, recording_count) = views::sources(port, it.contact_id.clone()).await?;
        let form = convert::evaluation_form(&form);
        Ok(Some(api::Calibration {
            thread_id,
            recording_count,
            form,
            entries,
            questions,
            author_name: port.person_name(&it.author, &it.company_id),
            ..summary(&it)
        }))
    }
}

fn summary(it: &Calibration) -> api::Calibration {
    api::Calibration {
        calibration_id: it.calibration_id.to_string(),
        company_id: it.company_id.to_string(),
        contact_id: it.contact_id.to_string(),
        agent_id: it.agent_id.to_string(),
        opened_at_ms: it.opened_at.0,
        author: it.author.clone(),
        closed: it.closed,
        participant_count: it.entries.len() as u32,
        form_version: it.form_version,
        ..api::Calibration::default()
    }
}

impl QualityApi {
    fn calibration_path(
        &self,
        company_id: &str,
        contact_id: &str,
        calibration_id: &str,
    ) -> Result<(Port, CalibrationPath), Status> {
        let (company_id, port) = self.company_port(company_id)?;
        Ok((port, CalibrationPath(company_id, id(contact_id)?, id(calibration_id)?)))
    }
}

#[tonic::async_trait]
impl CalibrationService for QualityApi {
    async fn open_calibration(
        &self,
        request: Request<OpenCalibrationRequest>,
    ) -> Result<Response<OpenCalibrationResponse>, Status> {
        let request = request.into_inner();
        let calibration_id = format!("{}_{}", CalibrationId::PREFIX, self.0.context().platform.mint.name());
        let (port, path) =
            self.calibration_path(&request.company_id, &request.contact_id, &calibration_id)?;
        let (login, agent_id, ids) =
            (author(&request.author)?, optional_id::<AgentId>(&request.agent_id)?, path.clone());
        let author = login.clone();
        port.decide(move |decision| {
            let part = ContactPart::of_company(decision.rows(), &ids.0, &ids.1, agent_id.as_ref())
                .map_err(refused)?;
            rules::open(decision, ids.2, part, author).map_err(refused)
        })
        .await?;
        Ok(Response::new(OpenCalibrationResponse { calibration: path.view(&port, &login).await? }))
    }

    async fn list_calibrations(
        &self,
        request: Request<ListCalibrationsRequest>,
    ) -> Result<Response<ListCalibrationsResponse>, Status> {
        let (company_id, port) = self.company_port(&request.get_ref().company_id)?;
        let pager = Pager::new(request.get_ref().page_size, &request.get_ref().page_token, PAGE_SIZES)?;
        let page = port.read(move |rows| {
            let rest = rules::latest(rows, &company_id, pager.after(), pager.read_count());
            pager.cut(rest, |it| (it.opened_at, it.calibration_id.to_string()))
        });
        let (page, next_page_token) = page.await?;
        Ok(Response::new(ListCalibrationsResponse {
            calibrations: page.iter().map(summary).collect(),
            next_page_token,
        }))
    }

    async fn get_calibration(
        &self,
        request: Request<GetCalibrationRequest>,
    ) -> Result<Response<GetCalibrationResponse>, Status> {
        let request = request.into_inner();
        let (port, path) =
            self.calibration_path(&request.company_id, &request.contact_id, &request.calibration_id)?;
        Ok(Response::new(GetCalibrationResponse { calibration: path.view(&port, &request.author).await? }))
    }

    async fn score_calibration(
        &self,
        request: Request<ScoreCalibrationRequest>,
    ) -> Result<Response<ScoreCalibrationResponse>, Status> {
        let request = request.into_inner();
        let (port, path) =
            self.calibration_path(&request.company_id, &request.contact_id, &request.calibration_id)?;
        let (login, mut assessment, ids) =
            (author(&request.author)?, assessment(request.assessment)?, path.clone());
        port.seal(&path.0, &path.1, assessment.comments_mut()).await?;
        let author = login.clone();
        port.decide(move |decision| {
            let it = ids.find(decision.rows())?;
            rules::score(decision, it, author, assessment).map_err(refused)
        })
        .await?;
        Ok(Response::new(ScoreCalibrationResponse { calibration: path.view(&port, &login).await? }))
    }

    async fn close_calibration(
        &self,
        request: Request<CloseCalibrationRequest>,
    ) -> Result<Response<CloseCalibrationResponse>, Status> {
        let request = request.into_inner();
        let (port, path) =
            self.calibration_path(&request.company_id, &request.contact_id, &request.calibration_id)?;
        let (login, ids) = (author(&request.author)?, path.clone());
        let author = login.clone();
        port.decide(move |decision| {
            let it = ids.find(decision.rows())?;
            rules::close(decision, it, author).map_err(refused)
        })
        .await?;
        Ok(Response::new(CloseCalibrationResponse { calibration: path.view(&port, &login).await? }))
    }
}
