//! Finds the media nodes, or the owners of channels, by their leases, and asks them one after the other until one answers for the contact.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};

use futures::future::join_all;
use tokio::sync::{Mutex, MutexGuard};
use tonic::transport::Channel;
use tonic::{Code, Response, Status};
use trunkline_agent_state_api::v1::{LeaseView, ListLeasesRequest};
use trunkline_media_api::v1::DescribeNodeRequest;
use trunkline_media_api::v1::media_service_client::MediaServiceClient;
use trunkline_model::vocabulary::Cell;
use trunkline_runtime::deadline;
use trunkline_runtime::grpc::{self, RejectionKind, reason_of, status_of};
use trunkline_runtime::tls::Identity;
use trunkline_runtime_host::agent_state_client::AgentStateClient;
use trunkline_runtime_host::owner_client::NOT_OWNED;

/// How long the list of nodes is cached. An empty list is not, because a node may be starting.
const KNOWN_FOR: Duration = Duration::from_secs(2);
/// How long requests wait for a new media node to name its cells.
const DESCRIBE_TIME_MAX: Duration = Duration::from_millis(500);
/// The pause before a silent node is asked again. Meanwhile it counts as serving every cell.
const DESCRIBED_AGAIN: Duration = Duration::from_secs(30);

/// The nodes that held a lease at the last lookup.
pub(crate) struct MediaNodes {
    /// The service. Its name begins the resource names of its leases.
    service: Identity,
    agent_state: AgentStateClient,
    time_max: Duration,
    known: Mutex<NodeCache>,
    /// The number of requests without a subject, for round-robin.
    count: AtomicU64,
}

#[derive(Default)]
struct NodeCache {
    nodes: BTreeMap<String, LeasedNode>,
    at: Option<Instant>,
}

struct LeasedNode {
    channel: Channel,
    /// The epoch of its lease. A media node changes its cells only with a restart.
    epoch: u64,
    /// The cells of its media pool, once it has named them; empty for all.
    cells: Option<Vec<u32>>,
    asked_at: Option<Instant>,
}

impl LeasedNode {
    async fn describe(&mut self) {
        if self.cells.is_none() && self.asked_at.is_none_or(|at| at.elapsed() > DESCRIBED_AGAIN) {
            self.asked_at = Some(Instant::now());
            let mut client = MediaServiceClient::new(self.channel.clone());
            let answer =
                deadline::timeout(DESCRIBE_TIME_MAX, client.describe_node(DescribeNodeRequest {})).await;
            self.cells = answer.ok().and_then(Result::ok).map(|it| it.into_inner().cells);
        }
    }

    fn may_serve(&self, cell: Option<Cell>) -> bool {
        self.cells.as_ref().zip(cell).is_none_or(|(cells, cell)| cells.is_empty() || cells.contains(&cell.0))
    }
}

impl MediaNodes {
    /// Connections to the nodes time out after `time_max`.
    pub(crate) fn new(service: Identity, agent_state: AgentStateClient, time_max: Duration) -> Self {
        Self { service, agent_state, time_max, known: Mutex::default(), count: AtomicU64::new(0) }
    }

    /// The connections, in order of their addresses.
    pub(super) async fn nodes(&self) -> Result<Vec<Channel>, Status> {
        Ok(self.leased().await?.nodes.values().map(|it| it.channel.clone()).collect())
    }

    async fn leased(&self) -> Result<MutexGuard<'_, NodeCache>, Status> {
        let mut known = self.known.lock().await;
        if known.nodes.is_empty() || known.at.is_none_or(|at| at.elapsed() > KNOWN_FOR) {
            let leases = self.agent_state.list_leases(ListLeasesRequest { stale_ok: true }).await?.leases;
            let mut before = std::mem::take(&mut known.nodes);
            for (address, epoch) in addresses(self.service, leases) {
                let node = match before.remove(&address) {
                    Some(node) if node.epoch == epoch => node,
                    former => {
                        let connect = || grpc::channel_to(self.service, &address, self.time_max);
                        LeasedNode {
                            channel: former.map_or_else(connect, |it| it.channel),
                            epoch,
                            cells: None,
                            asked_at: None,
                        }
                    }
                };
                known.nodes.insert(address, node);
            }
            known.at = Some(Instant::now());
        }
        Ok(known)
    }

    /// The connections to the nodes that serve a cell, and those to the others. A node that has not named its cells may serve it.
    async fn by_pool(&self, cell: Option<Cell>) -> Result<[Vec<Channel>; 2], Status> {
        let mut known = self.leased().await?;
        if cell.is_some() {
            join_all(known.nodes.values_mut().map(LeasedNode::describe)).await;
        }
        let nodes = |serving| {
            known
                .nodes
                .values()
                .filter(|it| it.may_serve(cell) == serving)
                .map(|it| it.channel.clone())
                .collect()
        };
        Ok([true, false].map(nodes))
    }

    /// Asks one node after the other. `about` is the request's subject: the same subject goes to the same node first, so that a
    /// retry reaches the node that knows it. Requests without a subject go round-robin.
    ///
    /// The media pool of `cell` comes first. Another one may have the call of a colleague, or of a company that has moved.
    ///
    /// # Errors
    /// A node's refusal. NOT_FOUND only when every node said so.
    pub(crate) async fn ask<A, F>(
        &self,
        cell: Option<Cell>,
        about: &str,
        attempt: impl Fn(Channel, Duration) -> F,
        time_max: Duration,
    ) -> Result<A, Status>
    where
        F: Future<Output = Result<Response<A>, Status>>,
    {
        let pools = Box::pin(self.by_pool(cell)).await?;
        let about = match about {
            "" => self.count.fetch_add(1, Ordering::Relaxed).to_string(),
            named => named.to_owned(),
        };
        let (mut missing, mut away, mut elsewhere) = (None, None, None);
        let order: Vec<&Channel> =
            pools.iter().flat_map(|nodes| places(&about, nodes.len()).map(|it| &nodes[it])).collect();
        for node in order {
            let answer = deadline::timeout(time_max, attempt(node.clone(), time_max)).await;
            match answer.unwrap_or_else(|_| Err(Status::deadline_exceeded("no answer in time"))) {
                Ok(answer) => return Ok(answer.into_inner()),
                Err(status) if status.code() == Code::NotFound => missing = Some(status),
                // The process owns other cells, so it takes nothing from the owner's answer.
                Err(status) if reason_of(&status) == Some(NOT_OWNED) => elsewhere = Some(status),
                Err(status) if status.code() == Code::Unavailable => away = Some(status),
                Err(status) => return Err(status),
            }
        }
        if let Some(cell) = cell.filter(|_| pools[0].is_empty() && !pools[1].is_empty()) {
            away = Some(status_of(
                RejectionKind::Unavailable,
                "CELL_UNAVAILABLE",
                format!("no media node serves cell {cell}"),
            ));
        }
        let no_lease = || Status::unavailable(format!("no {} node holds a lease", self.service.name()));
        Err(away.or(missing).or(elsewhere).unwrap_or_else(no_lease))
    }
}

/// The addresses of a service's nodes, each with the epoch of its newest lease.
fn addresses(service: Identity, mut leases: Vec<LeaseView>) -> BTreeMap<String, u64> {
    leases.retain(|it| it.resource.split('/').next() == Some(service.name()) && !it.address.is_empty());
    leases.sort_by_key(|it| it.epoch);
    leases.into_iter().map(|it| (it.address, it.epoch)).collect()
}

/// Every index once, starting at one that the name determines (FNV-1a).
fn places(about: &str, count: usize) -> impl Iterator<Item = usize> {
    let fold = |hash: u64, byte: u8| (hash ^ u64::from(byte)).wrapping_mul(0x0000_0100_0000_01b3);
    let hash = about.bytes().fold(0xcbf2_9ce4_8422_2325, fold);
    let first = usize::try_from(hash % (count.max(1) as u64)).unwrap_or(0);
    (first..first + count).map(move |place| place % count)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_same_is_asked_of_the_same_node_first_and_every_node_once() {
        let order = |about: &str| places(about, 5).collect::<Vec<_>>();
        assert_eq!(order("T-1"), order("T-1"));
        let firsts: std::collections::BTreeSet<usize> =
            (0..40).filter_map(|nth| places(&format!("T-{nth}"), 5).next()).collect();
        assert_eq!(firsts.len(), 5, "work is spread");
        let mut all = order("T-1");
        all.sort_unstable();
        assert_eq!((all, places("T-1", 0).count()), (vec![0, 1, 2, 3, 4], 0));
    }

    #[test]
    fn of_all_leases_only_those_of_media_nodes_that_can_be_reached_count() {
        let lease = |resource: &str, address: &str| LeaseView {
            resource: resource.to_owned(),
            address: address.to_owned(),
            ..LeaseView::default()
        };
        let leases = vec![lease("media/nod_a", "a:1"), lease("media/nod_b", ""), lease("routing/0", "c:1")];
        assert_eq!(addresses(Identity::Media, leases).into_keys().collect::<Vec<_>>(), ["a:1"]);
    }
}
