//! Call lists: their upload, their import, and their rows with the results. Do-not-call files are read in the same way.

mod do_not_call;
pub(crate) mod download;
mod file;
mod import;
mod preview;
mod results;
mod uploads;

use std::cmp::Reverse;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use futures::stream::BoxStream;
use futures::{StreamExt as _, TryStreamExt as _};
use jiff::tz::TimeZone;
use tonic::{Request, Response, Status};
use trunkline_dialler_api::v1 as pb;
use trunkline_dialler_api::v1::lead_list_service_server::LeadListService;
use trunkline_model::facts::campaigns::Campaign;
use trunkline_model::vocabulary::CompanyId;
use trunkline_runtime::paging::{PageSizes, Pager};
pub(crate) use trunkline_runtime_host::cell_host::request::blocking;

use self::do_not_call::FileImports;
use self::file::{FileKind, ListFile};
use self::import::Imports;
use self::uploads::Uploads;
use crate::api::{DiallerApi, invalid};
use crate::port::Port;

const PAGE_SIZES: PageSizes = PageSizes::new(200, 200);
pub(crate) const READ_COUNT: usize = 1_000;
const EXPIRE_EVERY: Duration = Duration::from_secs(60);

#[derive(Clone)]
pub(crate) struct ListApi {
    api: DiallerApi,
    uploads: Arc<Uploads>,
    imports: Arc<Imports>,
    do_not_call_imports: Arc<FileImports>,
}

impl ListApi {
    /// Removes the files that an earlier process left behind.
    pub fn new(api: DiallerApi) -> Self {
        let uploads = Arc::new(Uploads::new(scratch_folder(&api)));
        let (kept, clock) = (Arc::downgrade(&uploads), api.context.platform.clock.clone());
        tokio::spawn(async move {
            while kept.upgrade().map(|it| it.expire(clock.now())).is_some() {
                tokio::time::sleep(EXPIRE_EVERY).await;
            }
        });
        Self { api, uploads, imports: Arc::default(), do_not_call_imports: Arc::default() }
    }

    async fn store_part(
        &self,
        company_id: Option<CompanyId>,
        part: pb::UploadListPartRequest,
    ) -> Result<pb::UploadListPartResponse, Status> {
        let (uploads, platform) = (self.uploads.clone(), &self.api.context.platform);
        let (new_id, now) = (platform.mint.name(), platform.clock.now());
        blocking(move || uploads.store(company_id.as_ref(), &part, new_id, now)).await
    }

    async fn open(
        &self,
        company_id: Option<&CompanyId>,
        upload_id: &str,
        kind: FileKind,
        format: &pb::ListFormat,
    ) -> Result<ListFile, Status> {
        let file = self.uploads.file(company_id, upload_id, self.api.context.platform.clock.now())?;
        let format = format.clone();
        blocking(move || ListFile::open(file, kind, &format)).await
    }
}

fn scratch_folder(api: &DiallerApi) -> PathBuf {
    api.context.platform.data_dir.join("dialler/scratch")
}

/// A path for a file that is about to be downloaded.
pub(crate) fn scratch_file(api: &DiallerApi) -> PathBuf {
    scratch_folder(api).join(api.context.platform.mint.name())
}

/// Paths are the operator's business, so the cause goes to the log.
fn disk_failed(error: &(dyn std::error::Error + 'static)) -> Status {
    tracing::warn!(error, "could not use the folder for lists");
    Status::internal("the dialler could not use its folder for lists")
}

pub(crate) fn zone_of(port: &Port, campaign: &Campaign) -> TimeZone {
    port.context().with_directory(|directory, now| {
        let operator = directory.operator(now).map_or("", |it| it.time_zone.as_str());
        let name = if campaign.time_zone.is_empty() { operator } else { campaign.time_zone.as_str() };
        TimeZone::get(name).unwrap_or(TimeZone::UTC)
    })
}

#[tonic::async_trait]
impl LeadListService for ListApi {
    type DownloadListResultsStream = BoxStream<'static, Result<pb::DownloadListResultsResponse, Status>>;

    async fn upload_list_part(
        &self,
        request: Request<pb::UploadListPartRequest>,
    ) -> Result<Response<pb::UploadListPartResponse>, Status> {
        let part = request.into_inner();
        let (_, company_id, _) = self.api.campaign(&part.company_id, &part.campaign_id)?;
        self.store_part(Some(company_id), part).await.map(Response::new)
    }

    async fn preview_list(
        &self,
        request: Request<pb::PreviewListRequest>,
    ) -> Result<Response<pb::PreviewListResponse>, Status> {
        self.preview(request.into_inner()).await.map(Response::new)
    }

    async fn import_list(
        &self,
        request: Request<pb::ImportListRequest>,
    ) -> Result<Response<pb::ImportListResponse>, Status> {
        self.import(request.into_inner()).await.map(Response::new)
    }

    async fn add_leads(
        &self,
        request: Request<pb::AddLeadsRequest>,
    ) -> Result<Response<pb::AddLeadsResponse>, Status> {
        self.add(request.into_inner()).await.map(Response::new)
    }

    async fn list_lead_lists(
        &self,
        request: Request<pb::ListLeadListsRequest>,
    ) -> Result<Response<pb::ListLeadListsResponse>, Status> {
        let request = request.into_inner();
        let (port, campaign) = self.api.reported_campaign(&request.company_id, &request.campaign_id)?;
        let pager = Pager::new(request.page_size, &request.page_token, PAGE_SIZES)?;
        let all = self.imports.lists(&port, &campaign.campaign_id)?;
        let (page, next_page_token) =
            pager.sort(all, |(opened_at, it)| Reverse((*opened_at, it.list_id.clone())));
        let lists = page.into_iter().map(|(_, it)| it).collect();
        Ok(Response::new(pb::ListLeadListsResponse { lists, next_page_token }))
    }

    async fn list_rows(
        &self,
        request: Request<pb::ListRowsRequest>,
    ) -> Result<Response<pb::ListRowsResponse>, Status> {
        let request = request.into_inner();
        let (port, campaign) = self.api.reported_campaign(&request.company_id, &request.campaign_id)?;
        let list = port.list(&campaign.campaign_id, &request.list_id)?;
        results::page(&port, list, &request).await.map(Response::new)
    }

    async fn download_list_results(
        &self,
        request: Request<pb::DownloadListResultsRequest>,
    ) -> Result<Response<Self::DownloadListResultsStream>, Status> {
        let request = request.into_inner();
        let (port, campaign) = self.api.reported_campaign(&request.company_id, &request.campaign_id)?;
        let list = port.list(&campaign.campaign_id, &request.list_id)?;
        let wording = download::FileWording::new(&request.language, &request.format)?
            .with_names(&port, &list.company_id);
        let parts =
            results::download(port, &campaign, list, &scratch_file(&self.api), &request.format, wording)?;
        let parts = parts.map_ok(|it| pb::DownloadListResultsResponse {
            content: it.content,
            content_type: it.content_type,
            file_name: it.file_name,
        });
        Ok(Response::new(parts.boxed()))
    }
}
