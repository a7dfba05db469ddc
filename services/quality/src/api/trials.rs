//! A company's trial: its figures, its defects and its decisions.

use std::time::Duration;

use tonic::transport::Channel;
use tonic::{Request, Response, Status};
use trunkline_model::facts::quality::{DefectExample, DefectStatus};
use trunkline_model::vocabulary::{CompanyId, DefectId, SEALED_PREFIX, TrialId};
use trunkline_proto::convert::DecodeError;
use trunkline_proto::convert::quality::trials as convert;
use trunkline_quality_api::v1 as api;
use trunkline_quality_api::v1::trial_service_server::TrialService;
use trunkline_quality_rules::figures::QualityFigures;
use trunkline_quality_rules::trials::{
    self, DecideTrial, Defect, DefectChange, NewDefect, TrialDecision, TrialFigures, TrialRejection,
    TrialState,
};
use trunkline_reporting_api::v1::reporting_service_client::ReportingServiceClient;
use trunkline_reporting_api::v1::{ListTermsRequest, TermState};
use trunkline_runtime::grpc::{RejectionKind, status_of};

use super::{QualityApi, id, invalid, optional_id, text};
use crate::port::Port;

const EXAMPLE_COUNT_MAX: usize = 20;
const COMMENT_LEN_MAX: usize = 2_000;
/// Reporting may have to read a year of intervals.
const TERMS_TIME_MAX: Duration = Duration::from_secs(25);

fn refused(rejection: TrialRejection) -> Status {
    let (kind, code) = match rejection {
        TrialRejection::NoTrial => (RejectionKind::FailedPrecondition, "NO_TRIAL"),
        TrialRejection::UnknownDefect => (RejectionKind::NotFound, "UNKNOWN_DEFECT"),
        TrialRejection::NotManager => (RejectionKind::PermissionDenied, "NOT_MANAGER"),
        TrialRejection::DefectClosed => (RejectionKind::FailedPrecondition, "DEFECT_CLOSED"),
        TrialRejection::TooManyDefects(_) => (RejectionKind::FailedPrecondition, "TOO_MANY_DEFECTS"),
        TrialRejection::BadDate(_) => (RejectionKind::InvalidArgument, "BAD_DATE"),
    };
    status_of(kind, code, rejection.to_string())
}

fn malformed(error: DecodeError) -> Status {
    invalid("MALFORMED_REQUEST", error.to_string())
}

/// A trial, and its figures if it is in progress.
async fn measured(
    port: &Port,
    company_id: &CompanyId,
    named: Option<TrialId>,
) -> Result<Option<(TrialState, TrialFigures)>, Status> {
    let (company, zone) = port.context().with_directory(|directory, now| {
        (directory.company(company_id, now).cloned(), directory.operator(now).map(|it| it.time_zone.clone()))
    });
    let (company_key, defined) = (company_id.clone(), company.as_ref().and_then(|it| it.trial.clone()));
    let Some(state) =
        port.read(move |rows| TrialState::of(rows, &company_key, defined.as_deref(), named)).await?
    else {
        return Ok(None);
    };
    let (Some(company), Some(trial), Some((from, to))) =
        (company, &state.running, zone.and_then(|it| state.period(&it)))
    else {
        return Ok(Some((state, TrialFigures::default())));
    };
    let terms: Vec<_> = company.terms.into_iter().filter(|it| trial.terms.contains(&it.name)).collect();
    let begun = from <= port.context().platform.clock.now();
    let reported = match begun && terms.iter().any(|it| !it.metric.of_quality()) {
        true => {
            reported_terms(port, company_id, format!("{}..{}", state.first_date, state.last_date)).await?
        }
        false => Vec::new(),
    };
    let company_id = company_id.clone();
    let figures = port.read(move |rows| {
        let terms = terms.into_iter().map(|term| {
            let ratio = if term.metric.of_quality() {
                QualityFigures::of(rows, &company_id, &term.queues, from, to).ratio(term.metric)
            } else {
                let overall =
                    reported.iter().find(|it| it.term == term.name).and_then(|it| it.overall.as_ref());
                overall.map(|it| (it.numerator, it.denominator))
            };
            (term, ratio)
        });
        let terms = terms.collect();
        TrialFigures {
            terms,
            evaluation_count: QualityFigures::of(rows, &company_id, &[], from, to).evaluation_count,
        }
    });
    Ok(Some((state, figures.await?)))
}

async fn reported_terms(
    port: &Port,
    company_id: &CompanyId,
    period: String,
) -> Result<Vec<TermState>, Status> {
    let ask = |channel: Channel, _: Duration| {
        let request = ListTermsRequest {
            company_id: company_id.to_string(),
            period: period.clone(),
            ..ListTermsRequest::default()
        };
        async move { ReportingServiceClient::new(channel).list_terms(request).await }
    };
    Ok(Box::pin(port.context().reporting.ask(Some(port.cell()), TERMS_TIME_MAX, ask)).await?.terms)
}

async fn defect_view(port: &Port, company_id: &CompanyId, defect: Defect) -> Result<api::DefectView, Status> {
    let (keys, today) = (&port.context().platform.keys, port.context().with_directory(trials::local_date));
    let (mut examples, mut entries) = (Vec::new(), Vec::new());
    for it in &defect.examples {
        examples.push(api::DefectExample {
            contact_id: it.contact_id.to_string(),
            comment: keys.open(&it.comment).await?,
        });
    }
    for it in &defect.entries {
        let (author, comment) = (it.author.clone(), keys.open(&it.comment).await?);
        entries.push(api::DefectEntry {
            status: convert::status(it.status),
            author_name: port.person_name(&author, company_id),
            author,
            comment,
            changed_at_ms: it.changed_at.0,
        });
    }
    Ok(api::DefectView {
        defect_id: defect.defect_id.to_string(),
        severity: convert::severity(defect.severity),
        status: convert::status(defect.status()),
        overdue: defect.overdue(&today),
        title: defect.title,
        owner: defect.owner,
        due_date: defect.due_date,
        examples,
        entries,
    })
}

fn decision_view(port: &Port, company_id: &CompanyId, it: TrialDecision) -> api::TrialDecisionView {
    api::TrialDecisionView {
        verdict: convert::verdict(it.verdict),
        last_date: it.last_date,
        criteria: convert::criteria(&it.criteria),
        comment: it.comment,
        author_name: port.person_name(&it.author, company_id),
        author: it.author,
        decided_at_ms: it.decided_at.0,
    }
}

impl QualityApi {
    /// The texts are the company, the defect, the comment and the author.
    async fn apply_defect_change(
        &self,
        change: DefectChange,
        texts: [&str; 4],
    ) -> Result<Option<api::DefectView>, Status> {
        let [company_id, defect_id, comment, author] = texts;
        let (company_id, defect_id): (CompanyId, DefectId) = (id(company_id)?, id(defect_id)?);
        let (mut comment, author) =
            (text("comment", comment, 0..=COMMENT_LEN_MAX)?, text("author", author, 1..=200)?);
        let (port, ids) = (self.0.of_company(&company_id)?, (company_id.clone(), defect_id.clone()));
        let known = port.read(move |rows| trials::defect(rows, &ids.0, &ids.1)).await?;
        match known.as_ref().and_then(|it| it.examples.first()).filter(|_| !comment.is_empty()) {
            Some(example) => port.seal(&company_id, &example.contact_id, vec![&mut comment]).await?,
            // Without a contact, the comment has a key of its own, which goes with the company's personal data of that day.
            None if !comment.is_empty() => {
                let platform = &port.context().platform;
                let now = platform.clock.now();
                platform.keys.load(&company_id, now..=now).await?;
                comment = platform.keys.seal(
                    Some(&company_id),
                    &platform.mint.contact(),
                    now,
                    comment.trim_start_matches(SEALED_PREFIX),
                );
                platform.keys.flush().await?;
            }
            None => {}
        }
        let company_key = company_id.clone();
        let changed = port.decide(move |it| {
            trials::change_defect(it, (&company_key, &defect_id), change, comment, author).map_err(refused)
        });
        defect_view(&port, &company_id, changed.await?).await.map(Some)
    }
}

#[tonic::async_trait]
impl TrialService for QualityApi {
    async fn get_trial(
        &self,
        request: Request<api::GetTrialRequest>,
    ) -> Result<Response<api::GetTrialResponse>, Status> {
        let request = request.into_inner();
        let (company_id, named): (CompanyId, Option<TrialId>) =
            (id(&request.company_id)?, optional_id(&request.trial_id)?);
        let port = self.0.of_company(&company_id)?;
        let Some((state, figures)) = measured(&port, &company_id, named).await? else {
            return match request.trial_id.is_empty() {
                true => Ok(Response::new(api::GetTrialResponse::default())),
                false => Err(status_of(
                    RejectionKind::NotFound,
                    "UNKNOWN_TRIAL",
                    "the company has had no such trial",
                )),
            };
        };
        let (criteria, mut defects) = (convert::criteria(&state.criteria(&figures)), Vec::new());
        for defect in state.defects {
            defects.push(defect_view(&port, &company_id, defect).await?);
        }
        Ok(Response::new(api::GetTrialResponse {
            trial_id: state.trial_id.to_string(),
            first_date: state.first_date,
            last_date: state.last_date,
            ended: state.running.is_none(),
            criteria,
            defects,
            decisions: state.decisions.into_iter().map(|it| decision_view(&port, &company_id, it)).collect(),
        }))
    }

    async fn raise_defect(
        &self,
        request: Request<api::RaiseDefectRequest>,
    ) -> Result<Response<api::RaiseDefectResponse>, Status> {
        let request = request.into_inner();
        let company_id: CompanyId = id(&request.company_id)?;
        let port = self.0.of_company(&company_id)?;
        if request.examples.len() > EXAMPLE_COUNT_MAX {
            return Err(invalid(
                "TOO_MANY_EXAMPLES",
                format!("a defect has at most {EXAMPLE_COUNT_MAX} examples"),
            ));
        }
        let mut new = NewDefect {
            defect_id: match optional_id(&request.defect_id)? {
                Some(defect_id) => defect_id,
                None => id(&format!("{}_{}", DefectId::PREFIX, port.context().platform.mint.name()))?,
            },
            severity: convert::read_severity(request.severity).map_err(malformed)?,
            title: text("title", &request.title, 1..=200)?,
            owner: text("owner", &request.owner, 0..=200)?,
            due_date: request.due_date,
            examples: Vec::new(),
            author: text("author", &request.author, 1..=200)?,
        };
        for it in &request.examples {
            let mut example = DefectExample {
                contact_id: id(&it.contact_id)?,
                comment: text("comment", &it.comment, 0..=COMMENT_LEN_MAX)?,
            };
            port.seal(&company_id, &example.contact_id, vec![&mut example.comment]).await?;
            new.examples.push(example);
        }
        let company_key = company_id.clone();
        let raised =
            port.decide(move |it| trials::raise_defect(it, &company_key, new).map_err(refused)).await?;
        Ok(Response::new(api::RaiseDefectResponse {
            defect: Some(defect_view(&port, &company_id, raised).await?),
        }))
    }

    async fn update_defect(
        &self,
        request: Request<api::UpdateDefectRequest>,
    ) -> Result<Response<api::UpdateDefectResponse>, Status> {
        let it = request.into_inner();
        let change = DefectChange::Update {
            fixed: it.fixed,
            owner: text("owner", &it.owner, 0..=200)?,
            due_date: it.due_date,
        };
        let defect = self
            .apply_defect_change(change, [&it.company_id, &it.defect_id, &it.comment, &it.author])
            .await?;
        Ok(Response::new(api::UpdateDefectResponse { defect }))
    }

    async fn review_defect(
        &self,
        request: Request<api::ReviewDefectRequest>,
    ) -> Result<Response<api::ReviewDefectResponse>, Status> {
        let it = request.into_inner();
        let change = match convert::read_status(it.status).map_err(malformed)? {
            DefectStatus::Fixed => {
                return Err(invalid("MALFORMED_REQUEST", "status: expected closed or open"));
            }
            status => DefectChange::Review { closed: status == DefectStatus::Closed },
        };
        let defect = self
            .apply_defect_change(change, [&it.company_id, &it.defect_id, &it.comment, &it.author])
            .await?;
        Ok(Response::new(api::ReviewDefectResponse { defect }))
    }

    async fn decide_trial(
        &self,
        request: Request<api::DecideTrialRequest>,
    ) -> Result<Response<api::DecideTrialResponse>, Status> {
        let it = request.into_inner();
        let command = DecideTrial {
            company_id: id(&it.company_id)?,
            trial_id: id(&it.trial_id)?,
            verdict: convert::read_verdict(it.verdict).map_err(malformed)?,
            last_date: it.last_date,
            comment: text("comment", &it.comment, 0..=COMMENT_LEN_MAX)?,
            author: text("author", &it.author, 1..=200)?,
        };
        let (port, company_id) = (self.0.of_company(&command.company_id)?, command.company_id.clone());
        let measured = measured(&port, &command.company_id, Some(command.trial_id.clone())).await?;
        let (_, figures) = measured.ok_or_else(|| refused(TrialRejection::NoTrial))?;
        let decided =
            port.decide(move |it| trials::decide_trial(it, command, &figures).map_err(refused)).await?;
        Ok(Response::new(api::DecideTrialResponse {
            decision: Some(decision_view(&port, &company_id, decided)),
        }))
    }
}
