//! Finds the media nodes, or the owners of channels, by their leases, and asks them one after the other until one answers for the contact.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};

use tokio::sync::Mutex;
use tonic::transport::Channel;
use tonic::{Code, Response, Status};
use trunkline_agent_state_api::v1::{LeaseView, ListLeasesRequest};
use trunkline_runtime::deadline;
use trunkline_runtime::grpc::{self, reason_of};
use trunkline_runtime::tls::Identity;
use trunkline_runtime_host::agent_state_client::AgentStateClient;
use trunkline_runtime_host::owner_client::NOT_OWNED;

/// How long the list of nodes is cached. An empty list is not, because a node may be starting.
const KNOWN_FOR: Duration = Duration::from_secs(2);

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
    nodes: BTreeMap<String, Channel>,
    at: Option<Instant>,
}

impl MediaNodes {
    /// Connections to the nodes time out after `time_max`.
    pub(crate) fn new(service: Identity, agent_state: AgentStateClient, time_max: Duration) -> Self {
        Self { service, agent_state, time_max, known: Mutex::default(), count: AtomicU64::new(0) }
    }

    /// The connections, in order of their addresses.
    pub(super) async fn nodes(&self) -> Result<Vec<Channel>, Status> {
        let mut known = self.known.lock().await;
        if known.nodes.is_empty() || known.at.is_none_or(|at| at.elapsed() > KNOWN_FOR) {
            let leases = self.agent_state.list_leases(ListLeasesRequest { stale_ok: true }).await?.leases;
            let mut before = std::mem::take(&mut known.nodes);
            for address in addresses(self.service, leases).collect::<BTreeSet<_>>() {
                let channel = before
                    .remove(&address)
                    .unwrap_or_else(|| grpc::channel_to(self.service, &address, self.time_max));
                known.nodes.insert(address, channel);
            }
            known.at = Some(Instant::now());
        }
        Ok(known.nodes.values().cloned().collect())
    }

    /// Asks one node after the other. `about` is the request's subject: the same subject goes to the same node first, so that a
    /// retry reaches the node that knows it. Requests without a subject go round-robin.
    ///
    /// # Errors
    /// A node's refusal. NOT_FOUND only when every node said so.
    pub(crate) async fn ask<A, F>(
        &self,
        about: &str,
        attempt: impl Fn(Channel, Duration) -> F,
        time_max: Duration,
    ) -> Result<A, Status>
    where
        F: Future<Output = Result<Response<A>, Status>>,
    {
        let nodes = self.nodes().await?;
        let about = match about {
            "" => self.count.fetch_add(1, Ordering::Relaxed).to_string(),
            named => named.to_owned(),
        };
        let (mut missing, mut away, mut elsewhere) = (None, None, None);
        for place in places(&about, nodes.len()) {
            let answer = deadline::timeout(time_max, attempt(nodes[place].clone(), time_max)).await;
            match answer.unwrap_or_else(|_| Err(Status::deadline_exceeded("no answer in time"))) {
                Ok(answer) => return Ok(answer.into_inner()),
                Err(status) if status.code() == Code::NotFound => missing = Some(status),
                // The process owns other cells, so it takes nothing from the owner's answer.
                Err(status) if reason_of(&status) == Some(NOT_OWNED) => elsewhere = Some(status),
                Err(status) if status.code() == Code::Unavailable => away = Some(status),
                Err(status) => return Err(status),
            }
        }
        let no_lease = || Status::unavailable(format!("no {} node holds a lease", self.service.name()));
        Err(away.or(missing).or(elsewhere).unwrap_or_else(no_lease))
    }
}

fn addresses(service: Identity, leases: Vec<LeaseView>) -> impl Iterator<Item = String> {
    let held =
        leases.into_iter().filter(move |lease| lease.resource.split('/').next() == Some(service.name()));
    held.map(|lease| lease.address).filter(|address| !address.is_empty())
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
        assert_eq!(addresses(Identity::Media, leases).collect::<Vec<_>>(), ["a:1"]);
    }
}
