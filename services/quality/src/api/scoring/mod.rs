//! The services for evaluations, calibrations, figures and KPIs.

mod bots;
mod calibrations;
mod evaluations;
mod figures;
mod kpis;
mod own_contacts;
mod preview;
mod views;

use tonic::{Request, Status};
use trunkline_model::facts::quality::Assessment;
use trunkline_model::vocabulary::CompanyId;
use trunkline_proto::convert::quality::read_assessment;
use trunkline_quality_api::v1 as api;
use trunkline_quality_rules::{LocalMonth, Rejection};
use trunkline_runtime::grpc::{RejectionKind, status_of};
use trunkline_runtime_host::owner_client::{not_owned, selected_cell};

use super::{QualityApi, id, invalid, text};
use crate::port::Port;

/// The longest feedback, note, appeal or decision, in characters.
const COMMENT_LEN_MAX: usize = 4_000;
const MARK_LEN_MAX: usize = 500;
const MARK_COUNT_MAX: usize = 50;

pub(crate) fn refused(rejection: Rejection) -> Status {
    let kind = match rejection {
        Rejection::Unknown(_) => RejectionKind::NotFound,
        Rejection::BadAnswer { .. } | Rejection::BadContest(_) | Rejection::NothingCorrected => {
            RejectionKind::InvalidArgument
        }
        Rejection::StaleRevision(_) => RejectionKind::Conflict,
        // The gateway would answer PERMISSION_DENIED as "not found", without the reason.
        Rejection::OwnContact
        | Rejection::SameEvaluator
        | Rejection::DecidedOnAppeal(_)
        | Rejection::ContactGoesOn
        | Rejection::NotHandled
        | Rejection::NoForm
        | Rejection::WrongState(_)
        | Rejection::TooLate => RejectionKind::FailedPrecondition,
    };
    status_of(kind, rejection.code(), rejection.to_string())
}

impl QualityApi {
    pub(super) fn company_port(&self, company_id: &str) -> Result<(CompanyId, Port), Status> {
        let company_id = id(company_id)?;
        let port = self.0.of_company(&company_id)?;
        Ok((company_id, port))
    }

    /// The port for a list without a company: that of the cell which the gateway selects, or of the only one.
    fn selected_port<T>(&self, request: &Request<T>) -> Result<Port, Status> {
        match (selected_cell(request), self.0.context().platform.log.cell_count()) {
            (Some(cell), _) => self.0.port(cell),
            (None, 1) => self.0.ports().pop().ok_or_else(not_owned),
            (None, _) => {
                Err(invalid("NO_CELL", "a cluster of several cells answers this list through its gateway"))
            }
        }
    }

    pub(super) fn local_month(&self, month: &str) -> Result<LocalMonth, Status> {
        let parsed =
            self.0.context().with_directory(|directory, now| LocalMonth::parse(directory, now, month));
        parsed.ok_or_else(|| invalid("BAD_MONTH", "month is no month: expected as 2026-12"))
    }
}

/// The login of a request. The gateway fills it for a person; a program names one.
fn author(login: &str) -> Result<String, Status> {
    text("author", login, 1..=320)
}

/// The assessment of a request, within its limits. The rules check the answers.
fn assessment(given: Option<api::Assessment>) -> Result<Assessment, Status> {
    let mut assessment =
        read_assessment(given).map_err(|error| invalid("BAD_ASSESSMENT", error.to_string()))?;
    if assessment.marks.len() > MARK_COUNT_MAX || assessment.marks.iter().any(|it| it.offset_ms.0 < 0) {
        return Err(invalid(
            "BAD_ASSESSMENT",
            format!("expected at most {MARK_COUNT_MAX} marks, none before the recording's start"),
        ));
    }
    assessment.feedback = text("feedback", &assessment.feedback, 0..=COMMENT_LEN_MAX)?;
    for mark in &mut assessment.marks {
        mark.comment = text("the comment of a mark", &mark.comment, 0..=MARK_LEN_MAX)?;
    }
    assessment.marks.sort_by_key(|it| (it.recording, it.offset_ms));
    Ok(assessment)
}

/// Opens sealed texts. An erased one becomes empty.
pub(super) async fn open_texts(port: &Port, texts: Vec<&mut String>) -> Result<(), Status> {
    for text in texts {
        *text = port.context().platform.keys.open(text).await?;
    }
    Ok(())
}
