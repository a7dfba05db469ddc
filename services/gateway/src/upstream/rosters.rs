//! The gateway's own requests about an agent's shifts.

use std::time::Duration;

use tonic::Status;
use tonic::transport::Channel;
use trunkline_model::vocabulary::Cell;
use trunkline_workforce_api::v1::shift_request_service_client::ShiftRequestServiceClient;
use trunkline_workforce_api::v1::{GetCalendarFeedRequest, ListAgentShiftsRequest};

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

    /// The agents of a request that is not over: both of a swap. None if the agent has no such request.
    pub(crate) async fn shift_request_agents(
        &self,
        agent_id: &str,
        request_id: &str,
    ) -> Result<Vec<String>, Status> {
        let ask = |channel: Channel, _: Duration| {
            let request = ListAgentShiftsRequest { agent_id: agent_id.to_owned() };
            async move { ShiftRequestServiceClient::new(channel).list_agent_shifts(request).await }
        };
        let shifts =
            Box::pin(self.owners(Service::Workforce)?.ask(Some(Cell(0)), self.time_max, ask)).await?;
        let named = shifts.requests.into_iter().filter(|it| it.request_id == request_id);
        Ok(named.flat_map(|it| it.colleague.map(|it| it.agent_id).into_iter().chain([it.agent_id])).collect())
    }
}
