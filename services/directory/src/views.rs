//! Lists, saves and deletes the portal's saved views.

use tonic::{Request, Response, Status};
use trunkline_directory_api::v1 as pb;
use trunkline_directory_api::v1::view_service_server::ViewService;
use trunkline_directory_rules::ViewRejection;
use trunkline_model::facts::SavedView;
use trunkline_model::vocabulary::{CompanyId, IdError, ViewId};
use trunkline_runtime::grpc::{RejectionKind, status_of};
use trunkline_runtime::paging::{PageSizes, Pager, TextKey};
use trunkline_runtime::telemetry;
use trunkline_runtime_host::platform::Platform;

use crate::service::{Decide, OwnerHandle, OwnerRequest};

pub(crate) struct ViewApi {
    pub gate: OwnerHandle,
    pub platform: Platform,
    pub saving: bool,
}

#[tonic::async_trait]
impl ViewService for ViewApi {
    async fn list_views(
        &self,
        request: Request<pb::ListViewsRequest>,
    ) -> Result<Response<pb::ListViewsResponse>, Status> {
        let pager = Pager::new(request.get_ref().page_size, &request.get_ref().page_token, PageSizes::WHOLE)?;
        let (login, now) = (request.get_ref().author.clone(), self.platform.clock.now());
        let page = self.gate.inspect(move |state| {
            let views = state.directory().views(&login, now).into_iter().map(|it| {
                let SavedView { title, page, company_id, query, shared } = it.view.clone();
                let (view_id, editable) = (it.view_id.to_string(), it.editable);
                let company_id = company_id.map(|it| it.to_string()).unwrap_or_default();
                pb::ListedView { view_id, title, page, company_id, query, shared, editable }
            });
            pager.page(views, |it| TextKey(it.view_id.clone()))
        });
        let (views, next_page_token) = page.await?;
        Ok(Response::new(pb::ListViewsResponse { views, next_page_token }))
    }

    async fn save_view(
        &self,
        request: Request<pb::SaveViewRequest>,
    ) -> Result<Response<pb::SaveViewResponse>, Status> {
        if !self.saving {
            let reason = "the operator has switched off the saving of views";
            return Err(status_of(RejectionKind::FailedPrecondition, "VIEWS_OFF", reason));
        }
        let traceparent = telemetry::extract(&request);
        let pb::SaveViewRequest { view_id, title, page, company_id, query, shared, author } =
            request.into_inner();
        let replacing = !view_id.is_empty();
        let view_id =
            if replacing { ViewId::parse(&view_id) } else { ViewId::from_name(&self.platform.mint.name()) };
        let view_id = view_id.map_err(unknown)?;
        let company_id = (!company_id.is_empty()).then(|| CompanyId::parse(&company_id)).transpose();
        let view = SavedView { title, page, company_id: company_id.map_err(unknown)?, query, shared };
        let response = pb::SaveViewResponse { view_id: view_id.to_string() };
        let decide: Decide = Box::new(move |directory, now| {
            Ok(vec![directory.save_view(now, author, view_id, replacing, view).map_err(refused)?])
        });
        self.gate.ask(|answer| OwnerRequest::Decide { decide, traceparent, answer }).await?;
        Ok(Response::new(response))
    }

    async fn delete_view(
        &self,
        request: Request<pb::DeleteViewRequest>,
    ) -> Result<Response<pb::DeleteViewResponse>, Status> {
        let traceparent = telemetry::extract(&request);
        let pb::DeleteViewRequest { view_id, author } = request.into_inner();
        let view_id = ViewId::parse(&view_id).map_err(unknown)?;
        let decide: Decide = Box::new(move |directory, now| {
            Ok(vec![directory.delete_view(now, author, view_id).map_err(refused)?])
        });
        self.gate.ask(|answer| OwnerRequest::Decide { decide, traceparent, answer }).await?;
        Ok(Response::new(pb::DeleteViewResponse {}))
    }
}

fn unknown(_: IdError) -> Status {
    refused(ViewRejection::Unknown)
}

fn refused(rejection: ViewRejection) -> Status {
    use ViewRejection::*;
    let (kind, reason) = match rejection {
        Unknown => (RejectionKind::NotFound, "VIEW_UNKNOWN"),
        NoPerson | NotOwner | ReaderShares => (RejectionKind::FailedPrecondition, "VIEW_FORBIDDEN"),
        SharedWithoutClient | BadTitle | BadAddress => (RejectionKind::InvalidArgument, "BAD_VIEW"),
        TitleTaken => (RejectionKind::AlreadyExists, "VIEW_EXISTS"),
        TooMany | TooOften => (RejectionKind::FailedPrecondition, "VIEW_LIMIT"),
    };
    status_of(kind, reason, rejection.to_string())
}
