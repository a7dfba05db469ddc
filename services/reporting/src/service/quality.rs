//! Asks the service `quality` for the figures of terms, and for comments about a person's contacts.

use std::time::Duration;

use tonic::Status;
use trunkline_model::vocabulary::{Cell, CompanyId, LogName};
use trunkline_quality_api::v1::evaluation_service_client::EvaluationServiceClient;
use trunkline_quality_api::v1::figure_service_client::FigureServiceClient;
use trunkline_quality_api::v1::{ExportCommentsRequest, GetQualityTalliesRequest};
use trunkline_reporting_api::v1::PersonalValue;
use trunkline_reporting_rules::TermMeter;
use trunkline_runtime::tls::Identity;
use trunkline_runtime_host::owner_client::{OwnerClient, ever_owned};
use trunkline_runtime_host::platform::Platform;
use trunkline_runtime_log::SharedLog;

const REQUEST_TIME_MAX: Duration = Duration::from_secs(5);

/// The owners of the cells of `quality`.
#[derive(Clone)]
pub struct QualityClient {
    owners: OwnerClient,
    log: SharedLog,
}

impl QualityClient {
    pub fn new(platform: &Platform) -> Self {
        Self {
            owners: OwnerClient::by_lease(platform, Identity::Quality, "quality", REQUEST_TIME_MAX),
            log: platform.log.clone(),
        }
    }

    /// Measures a term about quality. While quality does not answer, the term has no value and the others keep theirs.
    pub async fn measure(&self, cell: Option<Cell>, company_id: &CompanyId, meter: &mut TermMeter) {
        let term = &meter.version().term;
        let request = GetQualityTalliesRequest {
            company_id: company_id.to_string(),
            metric: term.metric.as_str().to_owned(),
            queue_ids: term.queues.iter().map(ToString::to_string).collect(),
            bounds_ms: meter.day_bounds().iter().map(|it| it.0).collect(),
        };
        let ask = |channel, _| {
            let request = request.clone();
            async move { FigureServiceClient::new(channel).get_quality_tallies(request).await }
        };
        match Box::pin(self.owners.ask(cell, REQUEST_TIME_MAX, ask)).await {
            Ok(answer) => meter.add_quality(answer.tallies.iter().map(|it| (it.numerator, it.denominator))),
            Err(status) => {
                tracing::warn!(%company_id, reason = status.message(), "a term about quality has no value")
            }
        }
    }

    /// What evaluators and the agent wrote about a contact.
    pub async fn comments(
        &self,
        cell: Cell,
        request: ExportCommentsRequest,
        at_ms: i64,
    ) -> Result<Vec<PersonalValue>, Status> {
        if !ever_owned(&self.log, LogName::Quality, cell).await? {
            return Ok(Vec::new());
        }
        let ask = |channel, _| {
            let request = request.clone();
            async move { EvaluationServiceClient::new(channel).export_comments(request).await }
        };
        let texts = Box::pin(self.owners.ask(Some(cell), REQUEST_TIME_MAX, ask)).await?;
        let value = |kind: &str, value| PersonalValue {
            occurred_at_ms: at_ms,
            kind: kind.to_owned(),
            value,
            field: String::new(),
        };
        let comments = texts.comments.into_iter().map(|it| value("evaluation_comment", it));
        Ok(comments.chain(texts.drafts.into_iter().map(|it| value("model_draft", it))).collect())
    }
}
