//! The gateway's requests about inboxes: providers' webhooks, and which inboxes fail.

use tonic::{Request, Response, Status};
use trunkline_channels_api::v1::inbox_service_server::InboxService;
use trunkline_channels_api::v1::{
    ListFailingInboxesRequest, ListFailingInboxesResponse, ReceiveProviderWebhookRequest,
    ReceiveProviderWebhookResponse,
};

use super::{ChannelsApi, id};

#[tonic::async_trait]
impl InboxService for ChannelsApi {
    async fn receive_provider_webhook(
        &self,
        request: Request<ReceiveProviderWebhookRequest>,
    ) -> Result<Response<ReceiveProviderWebhookResponse>, Status> {
        let (inbox, port) = self.of_inbox(&id(&request.get_ref().inbox_id)?)?;
        let port = port.traced(&request);
        self.0.context().inboxes.receive_webhook(&port, inbox, request.get_ref()).await.map(Response::new)
    }

    async fn list_failing_inboxes(
        &self,
        _: Request<ListFailingInboxesRequest>,
    ) -> Result<Response<ListFailingInboxesResponse>, Status> {
        Ok(Response::new(ListFailingInboxesResponse { inboxes: self.0.context().inboxes.failing() }))
    }
}
