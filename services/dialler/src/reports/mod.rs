//! The reports of a campaign: its funnel, its days, its compliance, and the file of its attempts.

mod attempts;
mod funnel;

use std::collections::BTreeMap;

use futures::stream::BoxStream;
use futures::{StreamExt as _, TryStreamExt as _};
use tonic::{Request, Response, Status};
use trunkline_dialler_api::v1 as pb;
use trunkline_dialler_api::v1::campaign_report_service_server::CampaignReportService;
use trunkline_model::facts::campaigns::Campaign;

use self::attempts::Attempts;
use crate::api::{DiallerApi, id};
use crate::lists::download::FileWording;
use crate::lists::{blocking, scratch_file};

#[tonic::async_trait]
impl CampaignReportService for DiallerApi {
    type DownloadAttemptsStream = BoxStream<'static, Result<pb::DownloadAttemptsResponse, Status>>;

    async fn get_funnel(
        &self,
        request: Request<pb::GetFunnelRequest>,
    ) -> Result<Response<pb::GetFunnelResponse>, Status> {
        let request = request.into_inner();
        let (port, Campaign { campaign_id, .. }) =
            self.reported_campaign(&request.company_id, &request.campaign_id)?;
        port.read(|index| funnel::funnel(&index.lists(&campaign_id), &index.tallies(&campaign_id)))
            .map(Response::new)
    }

    async fn get_campaign_day(
        &self,
        request: Request<pb::GetCampaignDayRequest>,
    ) -> Result<Response<pb::GetCampaignDayResponse>, Status> {
        let request = request.into_inner();
        let (port, campaign) = self.reported_campaign(&request.company_id, &request.campaign_id)?;
        let attempts = Attempts::of(port, &campaign, &request.day, "%Y-%m-%d")?;
        blocking(move || attempts.by_quarter()).await.map(Response::new)
    }

    async fn get_compliance_report(
        &self,
        request: Request<pb::GetComplianceReportRequest>,
    ) -> Result<Response<pb::GetComplianceReportResponse>, Status> {
        let request = request.into_inner();
        let (port, campaign) = self.reported_campaign(&request.company_id, &request.campaign_id)?;
        let attempts = Attempts::of(port, &campaign, &request.period, "%Y-%m")?;
        blocking(move || attempts.compliance()).await.map(Response::new)
    }

    async fn download_attempts(
        &self,
        request: Request<pb::DownloadAttemptsRequest>,
    ) -> Result<Response<Self::DownloadAttemptsStream>, Status> {
        let request = request.into_inner();
        let (port, campaign) = self.reported_campaign(&request.company_id, &request.campaign_id)?;
        let company_id = id(&request.company_id)?;
        let wording = FileWording::new(&request.language, &request.format)?.with_names(&port, &company_id);
        let attempts = Attempts::of(port, &campaign, &request.period, "%Y-%m")?;
        let parts = attempts
            .download(&scratch_file(self), &campaign.title, &request.format, wording)?
            .map_ok(|it| pb::DownloadAttemptsResponse {
                content: it.content,
                content_type: it.content_type,
                file_name: it.file_name,
            });
        Ok(Response::new(parts.boxed()))
    }
}

#[derive(Default)]
struct Counts(BTreeMap<String, u64>);

impl Counts {
    fn add(&mut self, name: &str, count: u64) {
        if count > 0 {
            *self.0.entry(name.to_owned()).or_default() += count;
        }
    }

    fn sum(&self) -> u64 {
        self.0.values().sum()
    }

    /// The most frequent first.
    fn listed(self) -> Vec<pb::NamedCount> {
        let mut all: Vec<_> =
            self.0.into_iter().map(|(name, count)| pb::NamedCount { name, count }).collect();
        all.sort_by_key(|it| std::cmp::Reverse(it.count));
        all
    }
}
