//! The gateway's requests to channels about inboxes.

use std::time::Duration;

use tonic::Status;
use tonic::transport::Channel;
use trunkline_channels_api::v1::inbox_service_client::InboxServiceClient;
use trunkline_channels_api::v1::{
    FailingInbox, ListFailingInboxesRequest, ReceiveProviderWebhookRequest, ReceiveProviderWebhookResponse,
};

use super::Upstreams;

impl Upstreams {
    /// Hands a provider's webhook request to the owner of its inbox.
    pub(crate) async fn provider_webhook(
        &self,
        request: ReceiveProviderWebhookRequest,
    ) -> Result<ReceiveProviderWebhookResponse, Status> {
        let attempt = |channel: Channel, _: Duration| {
            let request = request.clone();
            async move { InboxServiceClient::new(channel).receive_provider_webhook(request).await }
        };
        let asked = Box::pin(self.channels().await?.ask(&request.inbox_id, attempt, self.time_max));
        let asked = tokio::time::timeout(self.time_max(true), asked).await;
        asked.unwrap_or_else(|_| Err(Status::deadline_exceeded("no answer in time")))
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
