//! Takes over the calls of another media node that died.
//!
//! 1. The node's lease runs out, and agent-state writes that into the agents log.
//! 2. Every other node of the site asks the node whether it lives. A living node keeps its calls: only agent-state could
//!    not be asked.
//! 3. Agent-state gives the lease to the first node that asks for it.
//! 4. That node fences the lane of the lost one, so that nothing counts which the lost node may still write.
//! 5. It invites the parties of each call again, and the call goes on (`lost_calls.rs`, `leg/reinvite.rs`).
//! 6. It gives the lease back as soon as every call is in its own lane.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use futures::future::join_all;
use parking_lot::Mutex;
use tokio::sync::mpsc;
use tracing::info;
use trunkline_agent_state_api::v1::ListLeasesRequest;
use trunkline_model::vocabulary::{Millis, NodeId};
use trunkline_runtime::retry::Backoff;
use trunkline_runtime_host::lease::{AcquireError, Candidate, ExpiryPolicy, Lease};

use crate::call;
use crate::call::fact_stream::FactStream;
use crate::failover::lost_calls::{Lost, Next, hang_up};
use crate::failover::resumed::handed_to_channels;
use crate::failover::sealed;
use crate::failover::standby::Standby;
use crate::node::Node;
use crate::node::sites::describe_node;
use crate::node::writer::LeasedWriter;

/// How long a node may take to answer a liveness check.
const ANSWER_TIME_MAX: Duration = Duration::from_secs(1);
/// The pause before a live node without a lease is checked again.
const ASKED_AGAIN: Duration = Duration::from_millis(500);
/// The pause before agent-state is asked again, when it could not answer.
const BACKOFF: Backoff = Backoff::fixed(Duration::from_millis(100));
const TRIES: u32 = 50;
/// How often the sites of new nodes are asked for.
const SITES_EVERY: Duration = Duration::from_secs(2);
/// How long the calls may take until their facts are in this node's lane. Then the lease is released regardless.
const CLAIMED_WITHIN: Duration = Duration::from_secs(10);

/// The sites of the other nodes. A node cannot be asked when it is dead.
type Sites = Arc<Mutex<BTreeMap<NodeId, String>>>;

/// Waits for media nodes whose leases run out, until the node stops.
pub(crate) async fn watch(node: Arc<Node>, standby: Standby, mut gone: mpsc::UnboundedReceiver<NodeId>) {
    let listed = node.agent_state.with_time_max(ANSWER_TIME_MAX);
    if let Ok(listed) = listed.list_leases(ListLeasesRequest { stale_ok: true }).await {
        let mut neighbours = node.neighbours.lock();
        for lease in listed.leases {
            if let Some(Ok(node_id)) = lease.resource.strip_prefix("media/").map(NodeId::parse) {
                neighbours.know(node_id, lease.address);
            }
        }
    }
    let sites = Sites::default();
    let mut look = tokio::time::interval(SITES_EVERY);
    loop {
        tokio::select! {
            biased;
            Some(from) = gone.recv() => {
                if from != node.platform.node_id && same_site(&node, &sites, &from) {
                    tokio::spawn(take_over(Arc::clone(&node), standby.clone(), from));
                }
            }
            _ = look.tick(), if !node.config.site.is_empty() => learn_sites(&node, &sites).await,
        }
    }
}

/// Whether another node is at this one's site. Between sites, a node that cannot be reached may still have its calls.
fn same_site(node: &Node, sites: &Sites, other: &NodeId) -> bool {
    let own = node.config.site.as_str();
    own.is_empty() || sites.lock().get(other).is_some_and(|site| site == own)
}

async fn learn_sites(node: &Node, sites: &Sites) {
    let own = &node.platform.node_id;
    let unknown: Vec<(NodeId, String)> = {
        let (neighbours, sites) = (node.neighbours.lock(), sites.lock());
        let held = neighbours.held().filter(|(node_id, _)| *node_id != own && !sites.contains_key(*node_id));
        held.map(|(node_id, address)| (node_id.clone(), address.to_owned())).collect()
    };
    let ask =
        |(node_id, address): (NodeId, String)| async move { Some((node_id, describe(&address).await?)) };
    let told = join_all(unknown.into_iter().map(ask)).await;
    sites.lock().extend(told.into_iter().flatten());
}

/// The site of a node that answers.
async fn describe(address: &str) -> Option<String> {
    Some(describe_node(address, ANSWER_TIME_MAX).await?.site)
}

async fn take_over(node: Arc<Node>, standby: Standby, from: NodeId) {
    loop {
        let address = {
            let neighbours = node.neighbours.lock();
            if !neighbours.unheld(&from) {
                return;
            }
            neighbours.address(&from).map(str::to_owned)
        };
        let Some(address) = address else { break };
        if describe(&address).await.is_none() {
            break;
        }
        tokio::time::sleep(ASKED_AGAIN).await;
    }
    let Some(writer) = node.admitting_writer() else { return };
    let lane = format!("media/{from}");
    let Some(lease) = ask_for(&node, &lane).await else { return };
    let lanes = standby.fence(&lane, lease.epoch).await;
    let mut under_way = Vec::new();
    for (contact_id, live) in lanes.into_iter().flat_map(|mut live| live.take().collect::<Vec<_>>()) {
        let live = sealed::open(&node, &contact_id, live).await;
        let at = live.lost_at(lease.previous_renewed_at);
        if let Some(facts) = handed_to_channels(&node, &contact_id, &live, at) {
            // On an error, `record` has logged it. The contact then waits for the next owner of its lane.
            drop(writer.record(live.cell, facts).await);
            continue;
        }
        let lost = Lost { contact_id: &contact_id, live: &live, from: &from, at };
        match lost.next(&node) {
            Next::Leave => hang_up(&node, live.stranded_dialogs(node.now())),
            Next::Continue(arrival, claimed) => {
                call::start(&node, &writer, *arrival);
                under_way.push(claimed);
            }
            Next::End(dialogs) => {
                end(&node, &writer, &lost).await;
                hang_up(&node, dialogs);
            }
        }
    }
    info!(%from, call_count = under_way.len(), "took over the calls of a media node that died");
    // Until then, the lost node must not restart: it would continue the same calls.
    let _ = tokio::time::timeout(CLAIMED_WITHIN, join_all(under_way)).await;
    lease.release().await;
}

/// Asks for the lease of a lost node. `None` when another node has it.
async fn ask_for(node: &Node, lane: &str) -> Option<Lease> {
    let (client, clock, holder) = (&node.agent_state, &node.platform.clock, &node.platform.node_id);
    let (ttl, doubt) = (Millis(node.config.lease_ttl_ms), ExpiryPolicy::Ends);
    let candidate = Candidate { client, clock, resource: lane, holder, address: "", ttl, doubt };
    let mut retries = 1..TRIES;
    let again =
        |denied: &AcquireError| matches!(denied, AcquireError::Unanswered(_)) && retries.next().is_some();
    let refused = |denied: &AcquireError| {
        info!(lane, reason = %denied, "does not take over the calls of a media node that died");
    };
    BACKOFF.retry(|| candidate.ask(), again).await.inspect_err(refused).ok()
}

/// Records the end of a call that cannot go on.
async fn end(node: &Node, writer: &LeasedWriter, lost: &Lost<'_>) {
    let mut stream = FactStream::behind(lost.contact_id, lost.live);
    let (cell, traceparent) = (lost.live.cell, &lost.live.traceparent);
    let facts = lost.live.lost(lost.contact_id, lost.at, None).into_iter();
    let recorded = facts.map(|fact| stream.next(node, lost.at, traceparent.clone(), fact)).collect();
    // On an error, `record` has logged it. The contact then waits for the next owner of its lane.
    drop(writer.record(cell, recorded).await);
}
