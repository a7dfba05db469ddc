//! The gateway's own requests about the floor.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use tonic::transport::Channel;
use tonic::{Code, Status};
use trunkline_agent_state_api::v1::{AgentSlot, AgentView, ListAgentsRequest};
use trunkline_media_api::v1::media_service_client::MediaServiceClient;
use trunkline_media_api::v1::{DescribeNodeRequest, FailingTrunk, ReachedCallLimit};
use trunkline_reporting_api::v1::intraday_service_client::IntradayServiceClient;
use trunkline_reporting_api::v1::{
    GetContactPartiesRequest, GetContactPartiesResponse, GetTodayFiguresRequest, GetTodayFiguresResponse,
};
use trunkline_routing_api::v1::{ListQueuesRequest, QueueView};
use trunkline_runtime::deadline;
use trunkline_runtime::grpc::MESSAGE_BYTES_MAX;
use trunkline_runtime_host::agent_list::AgentList;

use super::Upstreams;
use crate::surface::Service;

/// An older copy is fetched whole: a recovery may have replaced the voters, whose Raft indexes then begin again.
const AGENTS_AGE_MAX: Duration = Duration::from_secs(30);
/// A voter that is behind the copy sends no changes, and without a leader it stays behind. After this it is asked for all agents.
const CHANGES_TIME_MAX: Duration = Duration::from_millis(1_500);
const NODE_TIME_MAX: Duration = Duration::from_secs(1);

#[derive(Default)]
pub(super) struct AgentsCopy {
    list: AgentList,
    refreshed_at: Option<Instant>,
}

impl Upstreams {
    /// The faults of trunks at all media nodes.
    pub(crate) async fn failing_trunks(&self) -> Result<Vec<FailingTrunk>, Status> {
        let describe = |channel| async move {
            MediaServiceClient::new(channel).describe_node(DescribeNodeRequest {}).await
        };
        let nodes =
            futures::future::try_join_all(self.media.nodes().await?.into_iter().map(describe)).await?;
        Ok(nodes.into_iter().flat_map(|it| it.into_inner().failing_trunks).collect())
    }

    /// The daily limits of calls that are reached, the earliest first. A node that is away hides nothing of the others'.
    pub(crate) async fn reached_call_limits(&self) -> Result<Vec<ReachedCallLimit>, Status> {
        let describe = |channel| async move {
            let mut client = MediaServiceClient::new(channel);
            deadline::timeout(NODE_TIME_MAX, client.describe_node(DescribeNodeRequest {})).await.ok()?.ok()
        };
        let nodes = futures::future::join_all(self.media.nodes().await?.into_iter().map(describe)).await;
        let mut reached: Vec<_> =
            nodes.into_iter().flatten().flat_map(|it| it.into_inner().reached_call_limits).collect();
        reached.sort_by_key(|it| it.since_ms);
        Ok(reached)
    }

    /// Selects from every agent's state. Only the changes since the last call are fetched. Any voter may answer, so that the
    /// floor goes on without a leader.
    pub(crate) async fn agents<T>(
        &self,
        select: impl FnMut(&AgentView) -> Option<T>,
    ) -> Result<Vec<T>, Status> {
        let mut copy = self.agents.lock().await;
        let recent = copy.refreshed_at.is_some_and(|at| at.elapsed() <= AGENTS_AGE_MAX);
        let continued = recent
            && matches!(
                deadline::timeout(CHANGES_TIME_MAX, copy.list.refresh(&self.agent_state)).await,
                Ok(Ok(()))
            );
        if !continued {
            let mut list = AgentList::default();
            let whole = deadline::timeout(self.time_max, list.refresh(&self.agent_state)).await;
            whole.map_err(|_| Status::deadline_exceeded("agent-state did not answer in time"))??;
            copy.list = list;
        }
        copy.refreshed_at = Some(Instant::now());
        Ok(copy.list.listed().agents.iter().filter_map(select).collect())
    }

    pub(crate) fn serves(&self, agent_id: &str, company_id: &str) -> bool {
        trunkline_gateway_rules::serves(
            self.directory.read().directory(),
            agent_id,
            company_id,
            self.platform.clock.now(),
        )
    }

    /// The contacts that an agent has now, as the leader knows them.
    pub(crate) async fn slots(&self, agent_id: &str) -> Result<Vec<AgentSlot>, Status> {
        Ok(self.agent(agent_id).await?.map(|it| it.slots).unwrap_or_default())
    }

    pub(super) async fn agent(&self, agent_id: &str) -> Result<Option<AgentView>, Status> {
        let request = ListAgentsRequest { agent_ids: vec![agent_id.to_owned()], ..Default::default() };
        let agents = self.agent_state.list_agents(request).await?.agents;
        // A voter of an earlier release lists all agents.
        Ok(agents.into_iter().find(|it| it.agent_id == agent_id))
    }

    pub(crate) async fn queues(&self) -> Result<Vec<QueueView>, Status> {
        let client = self.queue_client("", None)?;
        Ok(Box::pin(client.list(ListQueuesRequest::default())).await?.queues)
    }

    /// Today's figures, joined from the processes of reporting that answer.
    pub(crate) async fn today(&self) -> Result<GetTodayFiguresResponse, Status> {
        let ask = |channel: Channel, _: Duration| async move {
            let mut client =
                IntradayServiceClient::new(channel).max_decoding_message_size(4 * MESSAGE_BYTES_MAX);
            client.get_today_figures(GetTodayFiguresRequest {}).await
        };
        let (mut companies, mut agents) = (BTreeMap::new(), Vec::new());
        for answer in Box::pin(self.owners(Service::Reporting)?.ask_all(self.time_max(true), ask)).await? {
            agents.extend(answer.agents.into_iter().filter(|it| !companies.contains_key(&it.company_id)));
            for company in answer.companies {
                companies.entry(company.company_id.clone()).or_insert(company);
            }
        }
        Ok(GetTodayFiguresResponse { companies: companies.into_values().collect(), agents })
    }

    /// The parties of a contact, from the first process of reporting that knows it; `None` when none does.
    pub(crate) async fn contact_parties(
        &self,
        contact_id: &str,
    ) -> Result<Option<GetContactPartiesResponse>, Status> {
        let ask = |channel: Channel, _: Duration| {
            let request = GetContactPartiesRequest { contact_id: contact_id.to_owned() };
            async move { IntradayServiceClient::new(channel).get_contact_parties(request).await }
        };
        match Box::pin(self.owners(Service::Reporting)?.ask_until_found(self.time_max, ask)).await {
            Err(status) if matches!(status.code(), Code::NotFound | Code::InvalidArgument) => Ok(None),
            answer => answer.map(Some),
        }
    }
}
