//! The gRPC interface, one file a service.

mod drafts;
mod exams;
pub(crate) mod scoring;
mod trials;

use std::ops::RangeInclusive;

use tonic::Status;
use tonic::service::Routes;
use trunkline_quality_api::v1::calibration_service_server::CalibrationServiceServer;
use trunkline_quality_api::v1::draft_service_server::DraftServiceServer;
use trunkline_quality_api::v1::evaluation_service_server::EvaluationServiceServer;
use trunkline_quality_api::v1::exam_service_server::ExamServiceServer;
use trunkline_quality_api::v1::figure_service_server::FigureServiceServer;
use trunkline_quality_api::v1::kpi_service_server::KpiServiceServer;
use trunkline_quality_api::v1::own_contact_service_server::OwnContactServiceServer;
use trunkline_quality_api::v1::speech_service_server::SpeechServiceServer;
use trunkline_quality_api::v1::trial_service_server::TrialServiceServer;
use trunkline_runtime_host::cell_host::request::{id, invalid, optional_id};

use crate::service::Cells;
use crate::speech::SpeechApi;

#[derive(Clone)]
pub(crate) struct QualityApi(pub Cells);

pub(crate) fn routes(cells: &Cells) -> Routes {
    let api = QualityApi(cells.clone());
    Routes::default()
        .add_service(CalibrationServiceServer::new(api.clone()))
        .add_service(DraftServiceServer::new(api.clone()))
        .add_service(EvaluationServiceServer::new(api.clone()))
        .add_service(OwnContactServiceServer::new(api.clone()))
        .add_service(FigureServiceServer::new(api.clone()))
        .add_service(KpiServiceServer::new(api.clone()))
        .add_service(SpeechServiceServer::new(SpeechApi(cells.clone())))
        .add_service(ExamServiceServer::new(api.clone()))
        .add_service(TrialServiceServer::new(api.clone()))
}

/// A text without outer white space, whose length in characters is within bounds.
pub(crate) fn text(what: &str, text: &str, bounds: RangeInclusive<usize>) -> Result<String, Status> {
    match text.trim().chars().count() {
        len if bounds.contains(&len) => Ok(text.trim().to_owned()),
        len => Err(invalid(
            "BAD_TEXT",
            format!("{what} has {len} characters: expected {} to {}", bounds.start(), bounds.end()),
        )),
    }
}
