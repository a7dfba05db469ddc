//! The gateway's request for an agent's calendar feed.

use std::time::Duration;

use tonic::Status;
use tonic::transport::Channel;
use trunkline_model::vocabulary::Cell;
use trunkline_workforce_api::v1::GetCalendarFeedRequest;
use trunkline_workforce_api::v1::shift_request_service_client::ShiftRequestServiceClient;

use super::Upstreams;
use crate::surface::Service;

impl Upstreams {
    pub(crate) async fn shift_feed(&self, token: &str) -> Result<String, Status> {
        let ask = |channel: Channel, _: Duration| {
            let request = GetCalendarFeedRequest { token: token.to_owned() };
            async move { ShiftRequestServiceClient::new(channel).get_calendar_feed(request).await }
        };
        Ok(Box::pin(self.owners(Service::Workforce)?.ask(Some(Cell(0)), self.time_max, ask)).await?.content)
    }
}
