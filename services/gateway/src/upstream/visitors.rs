//! The gateway's requests to channels for visitors, who have no key.

use std::time::Duration;

use tonic::transport::Channel;
use tonic::{Response, Status};
use trunkline_channels_api::v1::visitor_service_client::VisitorServiceClient;
use trunkline_runtime::deadline;
use trunkline_runtime::grpc::MESSAGE_BYTES_MAX;

use super::Upstreams;

impl Upstreams {
    /// Makes a call at the owners of channels, until one has the inbox or the case. Of a stream only the beginning has a deadline.
    pub(crate) async fn for_visitor<R: Clone, A, F>(
        &self,
        request: R,
        call: impl Fn(VisitorServiceClient<Channel>, R) -> F,
    ) -> Result<A, Status>
    where
        F: Future<Output = Result<Response<A>, Status>>,
    {
        let attempt = |channel: Channel, _: Duration| {
            let client = VisitorServiceClient::new(channel).max_decoding_message_size(4 * MESSAGE_BYTES_MAX);
            call(client, request.clone())
        };
        let asked = Box::pin(self.channels().await?.ask(None, "", attempt, self.time_max));
        let asked = deadline::timeout(self.time_max(true), asked).await;
        asked.unwrap_or_else(|_| Err(Status::deadline_exceeded("no answer in time")))
    }
}
