//! The gateway's requests to channels about inboxes and their threads.

use std::time::Duration;

use futures::future::join_all;
use http::HeaderValue;
use tonic::transport::Channel;
use tonic::{Code, Request, Status};
use trunkline_channels_api::v1::inbox_service_client::InboxServiceClient;
use trunkline_channels_api::v1::thread_service_client::ThreadServiceClient;
use trunkline_channels_api::v1::{
    FailingInbox, GetThreadRequest, GetThreadResponse, ListFailingInboxesRequest,
    ReceiveProviderWebhookRequest, ReceiveProviderWebhookResponse,
};
use trunkline_runtime::deadline;
use trunkline_runtime::grpc::MESSAGE_BYTES_MAX;

use super::{Upstreams, show};
use crate::surface::Service;

impl Upstreams {
    /// Hands a provider's webhook request to the owner of its inbox, and to those of the other cells that it concerns.
    pub(crate) async fn provider_webhook(
        &self,
        request: ReceiveProviderWebhookRequest,
    ) -> Result<ReceiveProviderWebhookResponse, Status> {
        let answer = self.webhook_of_one_cell(request.clone()).await?;
        let forward = |inbox_id: &String| {
            self.webhook_of_one_cell(ReceiveProviderWebhookRequest {
                inbox_id: inbox_id.clone(),
                ..request.clone()
            })
        };
        let forwarded = join_all(answer.other_inbox_ids.iter().map(forward)).await;
        if answer.incomplete || !forwarded.iter().all(|it| it.as_ref().is_ok_and(|it| !it.incomplete)) {
            return Err(Status::unavailable("a cell has not stored all its events"));
        }
        Ok(answer)
    }

    async fn webhook_of_one_cell(
        &self,
        request: ReceiveProviderWebhookRequest,
    ) -> Result<ReceiveProviderWebhookResponse, Status> {
        let attempt = |channel: Channel, _: Duration| {
            let request = request.clone();
            async move { InboxServiceClient::new(channel).receive_provider_webhook(request).await }
        };
        let asked = Box::pin(self.channels().await?.ask(None, &request.inbox_id, attempt, self.time_max));
        let asked = deadline::timeout(self.time_max(true), asked).await;
        asked.unwrap_or_else(|_| Err(Status::deadline_exceeded("no answer in time")))
    }

    /// A page of a company's thread, on behalf of a client; `None` when the company has no such thread.
    pub(crate) async fn thread(
        &self,
        page: &GetThreadRequest,
        key: Option<&HeaderValue>,
    ) -> Result<Option<GetThreadResponse>, Status> {
        let ask = |channel: Channel, _: Duration| {
            let mut request = Request::new(page.clone());
            show(&mut request, key);
            let mut client =
                ThreadServiceClient::new(channel).max_decoding_message_size(4 * MESSAGE_BYTES_MAX);
            async move { client.get_thread(request).await }
        };
        let cell = self.cell_of(&page.company_id, "");
        match Box::pin(self.owners(Service::Channels)?.ask(cell, self.time_max, ask)).await {
            Err(status) if matches!(status.code(), Code::NotFound | Code::InvalidArgument) => Ok(None),
            answer => answer.map(Some),
        }
    }

    /// The failing inboxes of all cells.
    ///
    /// # Errors
    /// When no process holds a lease of channels, or one does not answer.
    pub(crate) async fn failing_inboxes(&self) -> Result<Vec<FailingInbox>, Status> {
        let owners = self.channels.nodes().await?;
        if owners.is_empty() {
            return Err(Status::unavailable("no channels node holds a lease"));
        }
        let mut failing = Vec::new();
        for channel in owners {
            let answer =
                InboxServiceClient::new(channel).list_failing_inboxes(ListFailingInboxesRequest {}).await?;
            failing.extend(answer.into_inner().inboxes);
        }
        Ok(failing)
    }
}
