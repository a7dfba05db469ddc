//! Finds the media nodes that have contacts and no lease, and decides when this node takes their contacts over.
//!
//! The lapse of a lease starts a take-over at once. No node may be there to see it, and a take-over may fail, so every node also
//! compares the lanes that have live contacts with the leases, again and again. A node that answers keeps its contacts: it only
//! could not reach agent-state. The exception is a node that was started again with a wrong clock.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use futures::future::join_all;
use parking_lot::Mutex;
use tokio::sync::mpsc;
use tokio::task::JoinSet;
use tokio::time::Instant;
use trunkline_agent_state_api::v1::ListLeasesRequest;
use trunkline_media_rules::{Absence, LeaseEnd};
use trunkline_model::vocabulary::{Millis, NodeId, Timestamp};
use trunkline_runtime::deadline::Deadline;
use trunkline_runtime_log::history::recoveries;

use crate::failover::standby::Standby;
use crate::failover::takeover::take_over;
use crate::node::Node;
use crate::node::sites::{ANSWER_TIME_MAX, describe_node};

/// The pause before a node without a lease is checked again.
const ASKED_AGAIN: Duration = Duration::from_millis(500);
/// How often the lanes are compared with the leases, and the sites of new nodes are asked for.
const CHECKED_EVERY: Duration = Duration::from_secs(2);
/// How long a node waits for its turn after a lapse. Then the regular comparison finds what is left.
const TURNS_WITHIN: Duration = Duration::from_secs(60);
const TURN_CHECKED_EVERY: Duration = Duration::from_millis(100);

/// The sites of the other nodes. A node cannot be asked when it is dead.
type Sites = Arc<Mutex<BTreeMap<NodeId, String>>>;

/// Watches the other media nodes, until this one stops. `gone` names each node whose lease has just run out.
pub(crate) async fn watch(node: Arc<Node>, standby: Standby, mut gone: mpsc::UnboundedReceiver<NodeId>) {
    let mut leases_known = learn_leases(&node).await;
    let (sites, mut tasks) = (Sites::default(), JoinSet::new());
    // Each task has a clone of the lock of the node that it watches.
    let mut locks = BTreeMap::<NodeId, Arc<tokio::sync::Mutex<()>>>::new();
    let mut check = tokio::time::interval(CHECKED_EVERY);
    check.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Delay);
    loop {
        let (absent, just_lapsed) = tokio::select! {
            biased;
            Some(from) = gone.recv() => (vec![from], true),
            Some(_) = tasks.join_next() => continue,
            _ = check.tick() => {
                leases_known = leases_known || learn_leases(&node).await;
                if !node.config.site.is_empty() {
                    learn_sites(&node, &sites).await;
                }
                locks.retain(|_, lock| Arc::strong_count(lock) > 1);
                let mut absent = standby.nodes();
                absent.retain(|it| leases_known && !locks.contains_key(it) && !node.neighbours.lock().leased(it));
                (absent.into_iter().collect(), false)
            }
        };
        for from in absent.into_iter().filter(|it| *it != node.platform.node_id) {
            let own = node.config.site.as_str();
            let same_site = own.is_empty() || sites.lock().get(&from).is_some_and(|site| site == own);
            let lease_end =
                if just_lapsed { LeaseEnd::JustLapsed } else { node.neighbours.lock().lease_end(&from) };
            let lock = Arc::clone(locks.entry(from.clone()).or_default());
            let absent =
                AbsentNode { node: Arc::clone(&node), standby: standby.clone(), from, lease_end, same_site };
            tasks.spawn(async move { absent.take_over(&lock).await });
        }
    }
}

/// Learns the leases that were granted before the snapshot of the agents log. Returns whether agent-state answered.
async fn learn_leases(node: &Node) -> bool {
    let client = node.agent_state.with_time_max(ANSWER_TIME_MAX);
    let Ok(listed) = client.list_leases(ListLeasesRequest { stale_ok: true }).await else { return false };
    let mut neighbours = node.neighbours.lock();
    for lease in listed.leases {
        if let Some(Ok(node_id)) = lease.resource.strip_prefix("media/").map(NodeId::parse) {
            neighbours.know(node_id, lease.address);
        }
    }
    true
}

async fn learn_sites(node: &Node, sites: &Sites) {
    let own = &node.platform.node_id;
    let unknown: Vec<(NodeId, String)> = {
        let (neighbours, sites) = (node.neighbours.lock(), sites.lock());
        let held = neighbours.held().filter(|(node_id, _)| *node_id != own && !sites.contains_key(*node_id));
        held.map(|(node_id, address)| (node_id.clone(), address.to_owned())).collect()
    };
    let ask = |(node_id, address): (NodeId, String)| async move {
        Some((node_id, describe_node(&address, ANSWER_TIME_MAX).await?.site))
    };
    let told = join_all(unknown.into_iter().map(ask)).await;
    sites.lock().extend(told.into_iter().flatten());
}

/// Another media node, whose lease no node holds.
struct AbsentNode {
    node: Arc<Node>,
    standby: Standby,
    from: NodeId,
    lease_end: LeaseEnd,
    same_site: bool,
}

impl AbsentNode {
    /// Whether callers wait in silence.
    fn urgent(&self) -> bool {
        self.lease_end == LeaseEnd::JustLapsed && self.same_site
    }

    /// The node that gets the lease takes the contacts of its own pool alone. Calls in other cells need the next turn at once.
    async fn take_over(&self, lock: &tokio::sync::Mutex<()>) {
        let (Self { node, standby, from, .. }, until) = (self, Deadline::after(TURNS_WITHIN));
        if !node.pool.serves_all() && standby.contacts_of(from).is_empty() {
            standby.catch_up().await;
        }
        // In a cluster of one pool, the fence also finds the contacts that the standby has not read yet.
        let mut unread = self.urgent() && node.pool.serves_all();
        loop {
            if let Some(absence) = self.wait(std::mem::take(&mut unread)).await {
                // Agent-state grants a lease to its holder again, so it does not keep two tasks of one node apart.
                let _alone = lock.lock().await;
                if take_over(node, standby, from, absence).await {
                    return;
                }
            }
            if !self.urgent() || !self.next_turn(until).await {
                return;
            }
        }
    }

    /// Waits for the end of another node's take-over. Returns whether it has left contacts to this node.
    async fn next_turn(&self, until: Deadline) -> bool {
        let Self { node, standby, from, .. } = self;
        while !until.passed() && node.neighbours.lock().absent().any(|it| it == from) {
            tokio::time::sleep(TURN_CHECKED_EVERY).await;
            if !node.neighbours.lock().leased(from) {
                standby.catch_up().await;
                return standby.contacts_of(from).iter().any(|(_, it)| !it.leaves_voicemail());
            }
        }
        false
    }

    /// Waits until this node may take contacts over, and can. `None` when a node holds the lease again, or no contact is left.
    /// `unread` when there may be contacts that the standby does not know.
    async fn wait(&self, unread: bool) -> Option<Absence> {
        let Self { node, standby, from, lease_end, same_site } = self;
        let urgent = self.urgent();
        let recovered_at = if urgent { None } else { self.recovered_at().await };
        let mut since = Instant::now();
        loop {
            let address = node.neighbours.lock().address(from).map(str::to_owned);
            let described = match address {
                Some(address) => describe_node(&address, ANSWER_TIME_MAX).await,
                None => None,
            };
            // It has none of its calls, and cannot take them back until its clock is set.
            let described = described
                .filter(|it| !(it.node_id == from.as_str() && it.clock_ahead && it.contact_count == 0));
            let contacts = standby.contacts_of(from);
            if node.neighbours.lock().leased(from) || (contacts.is_empty() && !unread) {
                return None;
            }
            // A node with a new disk has a new id, and often the address of the node before it.
            if described.as_ref().is_some_and(|it| it.node_id == from.as_str()) {
                since = Instant::now();
            } else {
                let recovered = recovered_at.is_some_and(|at| contacts.iter().all(|(_, it)| it.last_at < at));
                let absence = Absence {
                    lease_end: *lease_end,
                    same_site: *same_site,
                    replaced: described.is_some() || recovered,
                    lasted: Millis(i64::try_from(since.elapsed().as_millis()).unwrap_or(i64::MAX)),
                };
                let any =
                    urgent || absence.disk_lost() || contacts.iter().any(|(_, it)| !it.leaves_voicemail());
                let permitted = absence.permits_takeover(Millis(node.config.lease_ttl_ms));
                if any && permitted && node.admitting_writer().is_some() {
                    return Some(absence);
                }
            }
            tokio::time::sleep(ASKED_AGAIN).await;
        }
    }

    /// When the cluster was last recovered. `None` also when the log cannot be read: the take-over then waits longer.
    async fn recovered_at(&self) -> Option<Timestamp> {
        let recoveries = recoveries(&self.node.platform.log).await.ok()?;
        recoveries.last().map(|it| Timestamp(it.at_ms))
    }
}
