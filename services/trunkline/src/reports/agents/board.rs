//! Keeps the list of agents that the terminal shows. After a failure it asks for a new stream from the last index on.

use std::time::Duration;

use tokio::sync::watch;
use tonic::Status;
use trunkline_agent_state_api::v1::WatchAgentsRequest;
use trunkline_runtime_host::agent_list::{AgentList, AgentStream};
use trunkline_runtime_host::agent_state_client::AgentStateClient;

/// The delay before a broken stream is reopened.
const PAUSE: Duration = Duration::from_millis(500);

#[derive(Debug, Default)]
pub(super) struct Board {
    pub(super) list: AgentList,
    /// The error that currently interrupts the stream.
    pub(super) broken: Option<Status>,
}

/// Keeps a board up to date.
pub(super) async fn keep(client: AgentStateClient, stale_ok: bool, board: watch::Sender<Board>) -> ! {
    let mut request = WatchAgentsRequest { stale_ok, ..Default::default() };
    loop {
        let Err(status) = follow(&client, request.clone(), &board).await;
        board.send_modify(|board| (request, board.broken) = (board.list.request(stale_ok), Some(status)));
        tokio::time::sleep(PAUSE).await;
    }
}

async fn follow(
    client: &AgentStateClient,
    request: WatchAgentsRequest,
    board: &watch::Sender<Board>,
) -> Result<!, Status> {
    let mut stream = AgentStream::open(client, request).await?;
    loop {
        let message = stream.message().await?;
        board.send_if_modified(|board| {
            let updated = board.list.apply(message);
            board.broken.take_if(|_| updated);
            updated
        });
    }
}
