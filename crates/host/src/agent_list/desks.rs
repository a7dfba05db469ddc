//! Lets many desks share a stream from agent-state (docs/adr/0097-heartbeats-in-memory.md).
//!
//! A desk's first message comes from a stream that was opened after its request, so it sees all that was acknowledged before. A group's
//! stream is opened again for new desks and for each new leader, and the desks' own streams stay open meanwhile.

use std::sync::Arc;
use std::time::Duration;

use futures::stream::{self, BoxStream, StreamExt as _};
use parking_lot::Mutex;
use tokio::sync::{OwnedSemaphorePermit, Semaphore, mpsc};
use tokio::time::{Instant, sleep, sleep_until};
use tonic::Status;
use trunkline_agent_state_api::v1::{WatchAgentsRequest, WatchAgentsResponse};
use trunkline_model::vocabulary::AgentId;
use trunkline_runtime::deadline;

use super::AgentStream;
use crate::agent_state_client::AgentStateClient;

/// The leader looks at each agent of a group when one changes, and whenever the group grows.
const GROUP_LEN: usize = 64;
const KEEP_ALIVE_EVERY: Duration = Duration::from_secs(5);
/// A leader that has sent not even a keep-alive for so long hangs.
const SILENCE_MAX: Duration = Duration::from_secs(7);
/// The desks are told when so many streams in a row have failed at once. A leader that stops may refuse several.
const FAILURE_COUNT_MAX: u32 = 20;
const RETRY_AFTER: Duration = Duration::from_millis(100);
/// A desk with so many unread messages is disconnected. It resumes from its last index.
const UNREAD_COUNT_MAX: usize = 64;

type Update = Result<WatchAgentsResponse, Status>;
type Updates = mpsc::Receiver<Box<Update>>;

pub struct DeskStreams {
    client: AgentStateClient,
    /// The groups that need the leader, and those that any voter may serve.
    groups: [Mutex<Vec<GroupHandle>>; 2],
}

/// The way into a group, and its free places.
type GroupHandle = (mpsc::UnboundedSender<Desk>, Arc<Semaphore>);

struct Desk {
    agent_id: String,
    /// The desk has every change up to this Raft index.
    index: u64,
    /// Whether it waits for its first message.
    resuming: bool,
    updates: mpsc::Sender<Box<Update>>,
    _place: OwnedSemaphorePermit,
}

impl DeskStreams {
    pub fn new(client: AgentStateClient) -> Self {
        Self { client, groups: Default::default() }
    }

    /// Whether a request is that of a desk: for one agent. A malformed id would fail the stream of a whole group.
    pub fn takes(request: &WatchAgentsRequest) -> bool {
        matches!(&request.agent_ids[..], [agent_id] if AgentId::parse(agent_id).is_ok())
    }

    /// As `WatchAgents`, for a request that it [takes](Self::takes).
    pub async fn watch(&self, request: WatchAgentsRequest) -> Result<BoxStream<'static, Update>, Status> {
        let (first, mut received) = if let Some(resumed) = self.resume(&request).await {
            resumed?
        } else {
            let first = AgentStream::open(&self.client, request.clone()).await?.message().await?;
            let received = self.join(&request, first.raft_index, false);
            (first, received)
        };
        let rest = stream::poll_fn(move |cx| received.poll_recv(cx)).map(|it| *it);
        let end = stream::once(async { Err(Status::unavailable("the voter ended the stream")) });
        Ok(stream::iter([Ok(first)]).chain(rest).chain(end).boxed())
    }

    /// Takes the first message from a group, because all desks return together after an outage. `None` for a desk without an index,
    /// which would make its group fetch all its agents, and for one whose index the voter has not reached.
    async fn resume(
        &self,
        request: &WatchAgentsRequest,
    ) -> Option<Result<(WatchAgentsResponse, Updates), Status>> {
        let mut received =
            (request.after_index > 0).then(|| self.join(request, request.after_index, true))?;
        let first = *received.recv().await?;
        Some(first.map(|first| (first, received)))
    }

    fn join(&self, request: &WatchAgentsRequest, index: u64, resuming: bool) -> Updates {
        let ((updates, received), (group, place)) =
            (mpsc::channel(UNREAD_COUNT_MAX), self.find_place(request.stale_ok));
        // A group ends only after `self`.
        group
            .send(Desk { agent_id: request.agent_ids.concat(), index, resuming, updates, _place: place })
            .ok();
        received
    }

    fn find_place(&self, stale_ok: bool) -> (mpsc::UnboundedSender<Desk>, OwnedSemaphorePermit) {
        let mut groups = self.groups[usize::from(stale_ok)].lock();
        loop {
            let free = groups
                .iter()
                .rev()
                .find_map(|(group, places)| Some((Arc::clone(places).try_acquire_owned().ok()?, group)));
            if let Some((place, group)) = free {
                return (group.clone(), place);
            }
            let (group, joining) = mpsc::unbounded_channel();
            tokio::spawn(Box::pin(serve(self.client.clone(), stale_ok, joining)));
            groups.push((group, Arc::new(Semaphore::new(GROUP_LEN))));
        }
    }
}

async fn serve(client: AgentStateClient, stale_ok: bool, mut joining: mpsc::UnboundedReceiver<Desk>) {
    while let Some(first) = joining.recv().await {
        let mut group = DeskGroup { desks: vec![first], keep_alive_at: Instant::now() + KEEP_ALIVE_EVERY };
        let mut failure_count = 0;
        while !group.desks.is_empty() {
            group.desks.extend(std::iter::from_fn(|| joining.try_recv().ok()));
            let opened_at = Instant::now();
            let failure = match AgentStream::open_for_group(&client, group.request(stale_ok)).await {
                Ok(stream) => {
                    let Err(status) = group.relay(stream, &mut joining).await else { continue };
                    failure_count =
                        if opened_at.elapsed() < KEEP_ALIVE_EVERY { failure_count + 1 } else { 1 };
                    if failure_count < FAILURE_COUNT_MAX {
                        sleep(RETRY_AFTER).await;
                        continue;
                    }
                    status
                }
                // The client has looked for a leader for as long as a request may take.
                Err(status) => status,
            };
            group.desks.drain(..).for_each(|it| drop(it.updates.try_send(Box::new(Err(failure.clone())))));
        }
    }
}

struct DeskGroup {
    desks: Vec<Desk>,
    keep_alive_at: Instant,
}

impl DeskGroup {
    fn request(&self, stale_ok: bool) -> WatchAgentsRequest {
        WatchAgentsRequest {
            after_index: self.desks.iter().map(|it| it.index).min().unwrap_or(0),
            stale_ok,
            agent_ids: self.desks.iter().map(|it| it.agent_id.clone()).collect(),
        }
    }

    /// Returns when a desk has joined, or all have left.
    async fn relay(
        &mut self,
        mut stream: AgentStream,
        joining: &mut mpsc::UnboundedReceiver<Desk>,
    ) -> Result<(), Status> {
        let mut last: Option<WatchAgentsResponse> = None;
        while !self.desks.is_empty() {
            let mut next = std::pin::pin!(deadline::timeout(SILENCE_MAX, stream.message()));
            let message = loop {
                // No desk joins before the first message, or a shift's beginning would keep the others without changes.
                tokio::select! {
                    biased;
                    () = sleep_until(self.keep_alive_at), if last.is_some() => {
                        self.keep_alive_at = Instant::now() + KEEP_ALIVE_EVERY;
                        last.iter().for_each(|it| self.pass_on(it, true));
                    }
                    Some(desk) = joining.recv(), if last.is_some() => {
                        self.desks.push(desk);
                        return Ok(());
                    }
                    message = &mut next => break message,
                }
            };
            let message =
                message.map_err(|_| Status::unavailable("agent-state did not answer in time"))??;
            self.pass_on(&message, false);
            last = Some(WatchAgentsResponse { whole: false, agents: Vec::new(), ..message });
        }
        Ok(())
    }

    fn pass_on(&mut self, message: &WatchAgentsResponse, to_all: bool) {
        self.desks.retain_mut(|desk| {
            // After a recovery the indexes begin again, and they never fall within a stream. A new leader only needs a moment.
            if message.raft_index < desk.index {
                return !message.whole && !to_all && !desk.resuming;
            }
            let new = std::mem::replace(&mut desk.index, message.raft_index) < message.raft_index;
            let agents: Vec<_> =
                message.agents.iter().filter(|it| it.agent_id == desk.agent_id).cloned().collect();
            if !(std::mem::take(&mut desk.resuming) || to_all || new && (message.whole || !agents.is_empty()))
            {
                return !desk.updates.is_closed();
            }
            desk.updates.try_send(Box::new(Ok(WatchAgentsResponse { agents, ..*message }))).is_ok()
        });
    }
}

#[cfg(test)]
mod tests {
    use trunkline_agent_state_api::v1::AgentView;

    use super::*;

    #[test]
    fn a_desk_gets_only_what_is_new_about_its_agent_and_ends_when_the_indexes_begin_again() {
        let ((updates, mut received), place) =
            (mpsc::channel(9), Arc::new(Semaphore::new(1)).try_acquire_owned().unwrap());
        let desks =
            vec![Desk { agent_id: "anna".to_owned(), index: 5, resuming: false, updates, _place: place }];
        let mut group = DeskGroup { desks, keep_alive_at: Instant::now() };
        for (raft_index, whole, names, expected) in [
            (4, false, "anna", None),
            (5, false, "anna", None),
            (6, false, "ben", None),
            (7, false, "anna ben", Some((7, false, 1))),
            (8, true, "ben", Some((8, true, 0))),
            (2, true, "anna", None),
        ] {
            let agents = names
                .split(' ')
                .map(|it| AgentView { agent_id: it.to_owned(), ..Default::default() })
                .collect();
            group.pass_on(&WatchAgentsResponse { raft_index, whole, agents, ..Default::default() }, false);
            let told = received.try_recv().ok().map(|it| it.unwrap());
            assert_eq!(told.map(|it| (it.raft_index, it.whole, it.agents.len())), expected, "{raft_index}");
            assert_eq!(group.desks.is_empty(), raft_index == 2);
        }
    }
}
