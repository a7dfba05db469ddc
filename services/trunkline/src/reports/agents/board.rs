//! Keeps a list of the agents from a stream: all agents once, then the changes. After a failure it asks for a new
//! stream from the last index on.

use std::convert::Infallible;
use std::time::Duration;

use tokio::sync::watch;
use tonic::{Request, Status, Streaming};
use trunkline_agent_state_api::v1 as api;
use trunkline_agent_state_api::v1::agent_state_service_client::AgentStateServiceClient;
use trunkline_runtime_host::agent_state_client::AgentStateClient;

/// The delay before a broken stream is reopened.
const PAUSE: Duration = Duration::from_millis(500);

#[derive(Debug, Default)]
pub(super) struct Board {
    /// The current list, as a list request would return it.
    pub(super) listed: api::ListAgentsResponse,
    /// The error that currently interrupts the stream.
    pub(super) broken: Option<Status>,
    /// The parts of one update, buffered until the last arrives and then applied together.
    parts: Vec<api::WatchAgentsResponse>,
}

impl Board {
    /// Applies the next message; returns whether the display changed.
    fn take(&mut self, message: api::WatchAgentsResponse) -> bool {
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
        self.broken = None;
        true
    }

    /// Inserts an agent in order of id, as in a list response.
    fn put(&mut self, agent: api::AgentView) {
        let agents = &mut self.listed.agents;
        match agents.binary_search_by(|it| it.agent_id.cmp(&agent.agent_id)) {
            Ok(place) => agents[place] = agent,
            Err(place) => agents.insert(place, agent),
        }
    }

    fn broke(&mut self, why: Status) {
        self.parts.clear();
        self.broken = Some(why);
    }
}

/// Keeps a board up to date.
pub(super) async fn keep(
    client: AgentStateClient,
    stale_ok: bool,
    board: watch::Sender<Board>,
) -> Infallible {
    loop {
        let after_index = board.borrow().listed.raft_index;
        let asked = api::WatchAgentsRequest { after_index, stale_ok, agent_ids: Vec::new() };
        let attempt = |voter, _| {
            let asked = Request::new(asked.clone());
            async move { AgentStateServiceClient::new(voter).watch_agents(asked).await }
        };
        let broke = match client.follow(attempt).await {
            Ok(messages) => follow(messages, &board).await,
            Err(status) => status,
        };
        board.send_modify(|board| board.broke(broke));
        tokio::time::sleep(PAUSE).await;
    }
}

/// Applies a stream's messages; returns why it ended.
async fn follow(mut messages: Streaming<api::WatchAgentsResponse>, board: &watch::Sender<Board>) -> Status {
    loop {
        match messages.message().await {
            Ok(Some(message)) => drop(board.send_if_modified(|board| board.take(message))),
            Ok(None) => return Status::unavailable("the voter ended the stream"),
            Err(status) => return status,
        }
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
        let mut board = Board::default();
        let mut seen = Vec::new();
        for message in [
            told(0, true, &[("agt_a", "1"), ("agt_c", "1")]),
            told(7, false, &[("agt_d", "1")]),
            told(8, false, &[("agt_c", "2"), ("agt_b", "2")]),
            told(8, false, &[]),
            told(0, true, &[("agt_b", "3")]),
        ] {
            board.take(message);
            let agents = board.listed.agents.iter().map(|it| format!("{} {}", it.agent_id, it.reason));
            seen.push((board.listed.raft_index, agents.collect::<Vec<_>>().join(", ")));
        }
        let changed = "agt_a 1, agt_b 2, agt_c 2, agt_d 1";
        let expected = [(0, ""), (7, "agt_a 1, agt_c 1, agt_d 1"), (8, changed), (8, changed), (8, changed)];
        assert_eq!(seen, expected.map(|(index, agents)| (index, agents.to_owned())));
        // An update that was interrupted midway is discarded.
        board.broke(Status::unavailable("gone"));
        board.take(told(9, false, &[]));
        assert_eq!((board.listed.agents.len(), board.broken.is_none()), (4, true));
    }
}
