//! The gateway's requests about inboxes: providers' webhooks, and which inboxes fail.

use tonic::{Request, Response, Status};
use trunkline_channels_api::v1::inbox_service_server::InboxService;
use trunkline_channels_api::v1::{
    ListFailingInboxesRequest, ListFailingInboxesResponse, ReceiveProviderWebhookRequest,
    ReceiveProviderWebhookResponse,
};

use super::id;
use crate::cells::Cells;
use crate::inboxes::Inboxes;

pub(super) struct InboxApi {
    pub cells: Cells,
    pub inboxes: Inboxes,
}

#[tonic::async_trait]
impl InboxService for InboxApi {
    async fn receive_provider_webhook(
        &self,
        request: Request<ReceiveProviderWebhookRequest>,
    ) -> Result<Response<ReceiveProviderWebhookResponse>, Status> {
        let (inbox, port) = self.cells.of_inbox(&id(&request.get_ref().inbox_id)?)?;
        let port = port.traced(&request);
        let request = request.into_inner();
        self.inboxes.receive_webhook(&port, inbox, &request).await.map(Response::new)
    }

    async fn list_failing_inboxes(
        &self,
        _: Request<ListFailingInboxesRequest>,
    ) -> Result<Response<ListFailingInboxesResponse>, Status> {
        Ok(Response::new(ListFailingInboxesResponse { inboxes: self.inboxes.failing() }))
    }
}
