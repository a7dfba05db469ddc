//! A client's copy of all agents' states, kept up to date from `WatchAgents`: all agents once, then the changes.

mod desks;

use tonic::{Status, Streaming};
use trunkline_agent_state_api::v1 as api;
use trunkline_agent_state_api::v1::agent_state_service_client::AgentStateServiceClient;

pub use self::desks::DeskStreams;
use crate::agent_state_client::AgentStateClient;

#[derive(Debug, Default)]
pub struct AgentList {
    listed: api::ListAgentsResponse,
    /// The parts of one update, buffered until the last arrives and then applied together.
    parts: Vec<api::WatchAgentsResponse>,
}

impl AgentList {
    /// The agents, as `ListAgents` would return them.
    pub fn listed(&self) -> &api::ListAgentsResponse {
        &self.listed
    }

    /// The request for a stream that continues this list. Discards an update that the last stream left unfinished.
    pub fn request(&mut self, stale_ok: bool) -> api::WatchAgentsRequest {
        self.parts.clear();
        api::WatchAgentsRequest { after_index: self.listed.raft_index, stale_ok, agent_ids: Vec::new() }
    }

    /// Applies the stream's next message; returns whether it completes an update.
    pub fn apply(&mut self, message: api::WatchAgentsResponse) -> bool {
        let last = message.raft_index != 0;
        self.parts.push(message);
        if !last {
            return false;
        }
        for part in std::mem::take(&mut self.parts) {
            if part.whole {
                self.listed.agents.clear();
            }
            part.agents.into_iter().for_each(|agent| self.put(agent));
            self.listed.raft_index = part.raft_index;
            self.listed.stale = part.stale;
            self.listed.known_at_ms = part.known_at_ms;
            self.listed.feature_level = part.feature_level;
        }
        true
    }

    /// Fetches the changes since the last update from any voter. Cancel-safe.
    pub async fn refresh(&mut self, client: &AgentStateClient) -> Result<(), Status> {
        let mut stream = AgentStream::open(client, self.request(true)).await?;
        while !self.apply(stream.message().await?) {}
        Ok(())
    }

    /// Inserts an agent in order of id.
    fn put(&mut self, agent: api::AgentView) {
        let agents = &mut self.listed.agents;
        match agents.binary_search_by(|it| it.agent_id.cmp(&agent.agent_id)) {
            Ok(place) => agents[place] = agent,
            Err(place) => agents.insert(place, agent),
        }
    }
}

/// A call of `WatchAgents`.
pub struct AgentStream(Streaming<api::WatchAgentsResponse>);

impl AgentStream {
    pub async fn open(client: &AgentStateClient, request: api::WatchAgentsRequest) -> Result<Self, Status> {
        let attempt = |voter, _| {
            let request = request.clone();
            async move { AgentStateServiceClient::new(voter).watch_agents(request).await }
        };
        Box::pin(client.open_stream(request.stale_ok, attempt)).await.map(Self)
    }

    async fn open_for_group(
        client: &AgentStateClient,
        request: api::WatchAgentsRequest,
    ) -> Result<Self, Status> {
        let attempt =
            |voter, _| async { AgentStateServiceClient::new(voter).watch_agents(request.clone()).await };
        let _turn = client.group_turn(request.stale_ok).await?;
        Box::pin(client.follow(attempt)).await.map(Self)
    }

    /// The next message. The stream has no regular end.
    pub async fn message(&mut self) -> Result<api::WatchAgentsResponse, Status> {
        self.0.message().await?.ok_or_else(|| Status::unavailable("the voter ended the stream"))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn messages_of_one_instant_count_together_and_changes_take_their_place() {
        let told = |raft_index, whole, agents: &[(&str, &str)]| {
            let agent = |(agent_id, reason): &(&str, &str)| api::AgentView {
                agent_id: (*agent_id).to_owned(),
                reason: (*reason).to_owned(),
                ..Default::default()
            };
            let agents = agents.iter().map(agent).collect();
            api::WatchAgentsResponse { raft_index, whole, agents, ..Default::default() }
        };
        let mut list = AgentList::default();
        let mut seen = Vec::new();
        for message in [
            told(0, true, &[("agt_a", "1"), ("agt_c", "1")]),
            told(7, false, &[("agt_d", "1")]),
            told(8, false, &[("agt_c", "2"), ("agt_b", "2")]),
            told(8, false, &[]),
            told(0, true, &[("agt_b", "3")]),
        ] {
            list.apply(message);
            let agents = list.listed.agents.iter().map(|it| format!("{} {}", it.agent_id, it.reason));
            seen.push((list.listed.raft_index, agents.collect::<Vec<_>>().join(", ")));
        }
        let changed = "agt_a 1, agt_b 2, agt_c 2, agt_d 1";
        let expected = [(0, ""), (7, "agt_a 1, agt_c 1, agt_d 1"), (8, changed), (8, changed), (8, changed)];
        assert_eq!(seen, expected.map(|(index, agents)| (index, agents.to_owned())));
        // An update that was interrupted midway is discarded.
        list.request(false);
        list.apply(told(9, false, &[]));
        assert_eq!(list.listed.agents.len(), 4);
    }
}
