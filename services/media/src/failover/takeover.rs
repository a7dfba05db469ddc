//! Takes over the contacts of another media node that is lost. `absent_nodes.rs` decides when.
//!
//! 1. Agent-state gives the lost node's lease to the first node that asks for it.
//! 2. That node fences the lane of the lost one, so that nothing counts which the lost node may still write.
//! 3. It invites the parties of each call again, and the call goes on (`lost_calls.rs`, `leg/reinvite.rs`). Callbacks go on too.
//!    Every other contact ends, at the last time that is known of it.
//! 4. It gives the lease back when the log has these contacts in its own lane.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use futures::StreamExt as _;
use futures::future::join_all;
use tracing::info;
use trunkline_media_rules::Absence;
use trunkline_model::vocabulary::{Millis, NodeId};
use trunkline_runtime::retry::Backoff;
use trunkline_runtime_host::lease::{AcquireError, Candidate, ExpiryPolicy, Lease};

use crate::call::fact_stream::FactStream;
use crate::call::{self, CallStart};
use crate::failover::lost_calls::{Lost, Next, hang_up};
use crate::failover::resumed::{handed_to_channels, resume};
use crate::failover::sealed;
use crate::failover::standby::Standby;
use crate::node::Node;
use crate::node::writer::LeasedWriter;

/// The pause before agent-state is asked again, when it could not answer.
const BACKOFF: Backoff = Backoff::fixed(Duration::from_millis(100));
const TRIES: u32 = 50;
/// How long the contacts may take until their facts are in this node's lane. Then the lease is released regardless.
const CLAIMED_WITHIN: Duration = Duration::from_secs(60);
/// The pause before the lost lane is looked at again.
const CLAIM_CHECKED_EVERY: Duration = Duration::from_millis(50);

/// Takes the contacts of `from` in the pool's cells over. What it leaves in that node's lane is found again. Returns whether this node got the lease.
pub(crate) async fn take_over(node: &Arc<Node>, standby: &Standby, from: &NodeId, absence: Absence) -> bool {
    let Some(writer) = node.admitting_writer() else { return false };
    let lane = format!("media/{from}");
    let Some(lease) = ask_for(node, &lane).await else { return false };
    let lanes = standby.fence(&lane, lease.epoch).await;
    let contacts: Vec<_> = lanes.into_iter().flat_map(|mut live| live.take().collect::<Vec<_>>()).collect();
    // Where its last renewal is not known, the node lived at least until its newest fact.
    let renewed_at = node.neighbours.lock().last_alive_at(from, lease.previous_renewed_at);
    let alive_at = renewed_at.or_else(|| contacts.iter().map(|(_, it)| it.last_at).max());
    let (mut under_way, mut taken) = (Vec::new(), BTreeSet::new());
    let mut contacts = sealed::open_each(node, contacts);
    while let Some((contact_id, live)) = contacts.next().await {
        let lost = Lost { contact_id: &contact_id, live: &live, from, at: live.lost_at(alive_at) };
        if live.leaves_voicemail() && !absence.disk_lost() {
            hang_up(node, live.stranded_dialogs(node.now()));
            continue;
        }
        if sealed::waits_for_keys(&live) || node.contact(&contact_id).is_some() {
            continue;
        }
        writer.adopt(live.cell, &contact_id, live.last_sequence);
        if let Some(facts) = handed_to_channels(node, &contact_id, &live, lost.at) {
            // On an error, `record` has logged it, and the contact stays in the lost lane.
            drop(writer.record(live.cell, facts).await);
        } else if let Some(callback) =
            resume(node, &contact_id, &live, node.now()).filter(|_| !live.leaves_voicemail())
        {
            keep_promise(node, &writer, &lost, callback).await;
        } else {
            match lost.next(node) {
                Next::Continue(arrival, claimed) => {
                    call::start(node, &writer, *arrival);
                    under_way.push(claimed);
                }
                Next::End(dialogs) => {
                    end(node, &writer, &lost).await;
                    hang_up(node, dialogs);
                }
                Next::Leave => {
                    end(node, &writer, &lost).await;
                    hang_up(node, live.stranded_dialogs(node.now()));
                }
            }
        }
        taken.insert(contact_id);
    }
    info!(%from, contact_count = taken.len(), call_count = under_way.len(), "took over the calls of a media node that died");
    // A fact in this node's spool is not enough: the next holder of the lease would take the same contact.
    let claimed = async {
        // A party may take 10 s to answer, and the calls of the next pool cannot wait so long.
        if node.pool.serves_all() {
            join_all(under_way).await;
        }
        while !writer.ended.is_cancelled()
            && standby.contacts_of(from).iter().any(|(it, _)| taken.contains(it))
        {
            tokio::time::sleep(CLAIM_CHECKED_EVERY).await;
        }
    };
    let _ = tokio::time::timeout(CLAIMED_WITHIN, claimed).await;
    lease.release().await;
    true
}

/// Asks for the lease of a lost node. `None` when another node has it.
async fn ask_for(node: &Node, lane: &str) -> Option<Lease> {
    let (client, clock, holder) = (&node.agent_state, &node.platform.clock, &node.platform.node_id);
    let (ttl, doubt) = (Millis(node.config.lease_ttl_ms), ExpiryPolicy::Ends);
    let standalone = &node.platform.standalone;
    let candidate = Candidate { client, clock, resource: lane, holder, address: "", ttl, standalone, doubt };
    let mut retries = 1..TRIES;
    let again =
        |denied: &AcquireError| matches!(denied, AcquireError::Unanswered(_)) && retries.next().is_some();
    let refused = |denied: &AcquireError| {
        info!(lane, reason = %denied, "does not take over the calls of a media node that died");
    };
    BACKOFF.retry(|| candidate.ask(), again).await.inspect_err(refused).ok()
}

/// Moves a callback into this node's lane, and goes on with it.
async fn keep_promise(node: &Arc<Node>, writer: &Arc<LeasedWriter>, lost: &Lost<'_>, callback: CallStart) {
    let mut stream = FactStream::behind(lost.contact_id, lost.live);
    let facts = lost.live.moved(lost.contact_id, lost.at).into_iter();
    let recorded =
        facts.map(|fact| stream.next(node, lost.at, lost.live.traceparent.clone(), fact)).collect();
    if writer.record(lost.live.cell, recorded).await.is_ok() {
        call::start(node, writer, CallStart { stream, ..callback });
    }
}

/// Records the end of a contact that cannot go on.
async fn end(node: &Node, writer: &LeasedWriter, lost: &Lost<'_>) {
    let mut stream = FactStream::behind(lost.contact_id, lost.live);
    let (cell, traceparent) = (lost.live.cell, &lost.live.traceparent);
    let facts = lost.live.lost(lost.contact_id, lost.at, None).into_iter();
    let recorded = facts.map(|fact| stream.next(node, lost.at, traceparent.clone(), fact)).collect();
    // On an error, `record` has logged it, and the contact stays in the lost lane.
    drop(writer.record(cell, recorded).await);
}
