//! The gateway's own requests about the floor.

use std::collections::BTreeMap;
use std::time::Duration;

use futures::future::join_all;
use tonic::transport::Channel;
use tonic::{Code, Response, Status};
use trunkline_proto::agent_state::v1::{AgentView, ListAgentsRequest};
use trunkline_proto::reporting::v1::intraday_service_client::IntradayServiceClient;
use trunkline_proto::reporting::v1::{
    GetContactPartiesRequest, GetContactPartiesResponse, GetTodayFiguresRequest, GetTodayFiguresResponse,
};
use trunkline_proto::routing::v1::routing_service_client::RoutingServiceClient;
use trunkline_proto::routing::v1::{ListQueuesRequest, QueueView};
use trunkline_runtime::grpc::MESSAGE_BYTES_MAX;

use super::Upstreams;
use crate::surface::Service;

async fn within<T>(time_max: Duration, asked: impl Future<Output = Result<T, Status>>) -> Result<T, Status> {
    tokio::time::timeout(time_max, asked)
        .await
        .unwrap_or_else(|_| Err(Status::deadline_exceeded("no answer in time")))
}

impl Upstreams {
    /// Every agent's state. Any voter may answer, so that the floor goes on without a leader.
    pub(crate) async fn agents(&self) -> Result<Vec<AgentView>, Status> {
        let request = ListAgentsRequest { stale_ok: true, agent_ids: Vec::new() };
        Ok(self.agent_state.list_agents(request).await?.agents)
    }

    /// Every queue's state.
    pub(crate) async fn queues(&self) -> Result<Vec<QueueView>, Status> {
        let routing = self
            .services
            .get(&Service::Routing)
            .ok_or_else(|| Status::unavailable("no address of routing is known"))?;
        let ask = |channel: Channel, _: Duration| async move {
            let mut client =
                RoutingServiceClient::new(channel).max_decoding_message_size(4 * MESSAGE_BYTES_MAX);
            client.list_queues(ListQueuesRequest::default()).await
        };
        Ok(within(self.time_max, routing.ask(ask, self.time_max)).await?.queues)
    }

    /// Today's figures, joined from the processes of reporting that answer.
    pub(crate) async fn today(&self) -> Result<GetTodayFiguresResponse, Status> {
        let ask = |channel: Channel| async move {
            let mut client =
                IntradayServiceClient::new(channel).max_decoding_message_size(4 * MESSAGE_BYTES_MAX);
            client.get_today_figures(GetTodayFiguresRequest {}).await
        };
        let (mut companies, mut agents, mut failure) = (BTreeMap::new(), Vec::new(), None);
        for answer in join_all(self.each_reporting(self.time_max(true), ask)).await {
            match answer {
                Ok(answer) => {
                    agents.extend(
                        answer.agents.into_iter().filter(|it| !companies.contains_key(&it.company_id)),
                    );
                    for company in answer.companies {
                        companies.entry(company.company_id.clone()).or_insert(company);
                    }
                }
                Err(status) => failure = Some(status),
            }
        }
        match failure.filter(|_| companies.is_empty()) {
            Some(status) => Err(status),
            None => Ok(GetTodayFiguresResponse { companies: companies.into_values().collect(), agents }),
        }
    }

    /// The parties of a contact, from the first process of reporting that knows it; `None` when none does.
    pub(crate) async fn contact_parties(
        &self,
        contact_id: &str,
    ) -> Result<Option<GetContactPartiesResponse>, Status> {
        let ask = |channel: Channel| {
            let request = GetContactPartiesRequest { contact_id: contact_id.to_owned() };
            async move { IntradayServiceClient::new(channel).get_contact_parties(request).await }
        };
        let mut outcome = Ok(None);
        for answer in self.each_reporting(self.time_max, ask) {
            match answer.await {
                Ok(parties) => return Ok(Some(parties)),
                Err(status) if matches!(status.code(), Code::NotFound | Code::InvalidArgument) => {}
                Err(status) => outcome = Err(status),
            }
        }
        outcome
    }

    /// One request for each process of reporting: each may report other cells.
    fn each_reporting<T, F>(
        &self,
        time_max: Duration,
        ask: impl Fn(Channel) -> F,
    ) -> Vec<impl Future<Output = Result<T, Status>>>
    where
        F: Future<Output = Result<Response<T>, Status>>,
    {
        let channels = self.services.get(&Service::Reporting).into_iter().flat_map(|it| &it.channels);
        let one = |channel: &Channel| {
            let asked = ask(channel.clone());
            within(time_max, async move { asked.await.map(Response::into_inner) })
        };
        channels.map(one).collect()
    }
}
