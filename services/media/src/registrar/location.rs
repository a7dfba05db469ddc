//! The location service (RFC 3261 §10.1): finds the flow on which a phone is reached now, for a new call or inside a dialog.

use std::cmp::Reverse;
use std::time::Duration;

use trunkline_model::vocabulary::NodeId;
use trunkline_runtime::deadline;

use crate::node::Node;
use crate::sip::dialog::Dialog;
use crate::sip::fields::Uri;
use crate::sip::outbound::Binding;
use crate::sip::stack::{Peer, ServerTransaction, Transport};

/// The pause between two searches for a phone that is reconnecting.
const SEARCH_INTERVAL: Duration = Duration::from_millis(100);
/// How long a home node without a lease may take to answer. It is more likely dead than slow.
const ABSENT_ANSWER_TIME_MAX: Duration = Duration::from_millis(500);

/// The registered bindings of a phone, the newest first.
fn flows_of(node: &Node, device: &Binding) -> Vec<Binding> {
    let phones = node.phones.read();
    let mut registered = phones.registered(&device.agent_id, node.now());
    registered.sort_by_key(|(_, phone)| Reverse(phone.registered_at));
    let bindings = registered.into_iter().filter_map(|(_, phone)| Binding::parse(&phone.contact_uri));
    bindings.filter(|it| device.same_device(it)).collect()
}

fn home_is_absent(node: &Node, binding: &Binding) -> bool {
    binding.home != node.platform.node_id && node.neighbours.lock().absent().any(|it| *it == binding.home)
}

/// Finds a working flow to the phone of `last`: that binding if it is still registered, or else another one of the same phone
/// (RFC 5626 §7). Without a flow, a phone that showed no sign of a NAT is tried at its own address.
pub(crate) async fn locate(node: &Node, last: &Binding) -> Option<(Binding, Peer)> {
    let mut candidates = flows_of(node, last);
    candidates.sort_by_key(|it| (home_is_absent(node, it), !it.same_flow(last)));
    if !candidates.iter().any(|it| it.same_flow(last)) {
        // A call goes on after its phone has unregistered.
        candidates.push(last.clone());
    }
    for binding in &candidates {
        let Some(peer) = binding.peer(&node.platform.node_id) else { continue };
        let works = if peer.home.is_none() {
            node.stack.has_flow(&peer)
        } else if home_is_absent(node, binding) {
            matches!(deadline::timeout(ABSENT_ANSWER_TIME_MAX, node.stack.connect(&peer)).await, Ok(Ok(())))
        } else {
            node.stack.connect(&peer).await.is_ok()
        };
        if works {
            return Some((binding.clone(), peer));
        }
    }
    let binding = candidates.into_iter().find(|it| it.direct)?;
    let peer = node.stack.resolve(&binding.first_hop()).await.ok()?;
    Some((binding, peer))
}

/// Whether a phone's dialog has lost its flow, and the phone has another one. The dialog then needs a re-INVITE: until it gets
/// one, the phone sends its requests to the old home node.
pub(crate) fn flow_changed(node: &Node, dialog: &Dialog) -> bool {
    let Some(last) = dialog.binding.as_deref() else { return false };
    // Without its lease this node may have lost the call to another one, whose audio a re-INVITE would take away.
    let leased = node.writer().is_some_and(|it| it.tenure().valid(node.now()));
    if !leased || node.neighbours.lock().absent().any(|it| *it == node.platform.node_id) {
        return false;
    }
    let flows = flows_of(node, last);
    let current =
        |it: &Binding| it.same_flow(last) || it.peer(&node.platform.node_id).as_ref() == Some(&dialog.peer);
    !flows.is_empty() && !flows.iter().any(current)
}

/// Moves a phone's dialog to the phone's current flow, and waits at most `wait_max` for the phone to reconnect. Returns whether
/// the other side can be reached; at once for a dialog without a binding.
pub(crate) async fn follow_device(node: &Node, dialog: &mut Dialog, wait_max: Duration) -> bool {
    let Some(last) = dialog.binding.clone() else { return true };
    let search = async {
        loop {
            if let Some(found) = locate(node, &last).await {
                return found;
            }
            tokio::time::sleep(SEARCH_INTERVAL).await;
        }
    };
    let Ok((binding, peer)) = deadline::timeout(wait_max, search).await else { return false };
    dialog.rebind(binding, peer);
    true
}

/// Where the next request of a dialog goes. A dialog stays on its flow while that is open. After that, a phone is reached on
/// its next flow, and a carrier on a new connection to its Contact (RFC 3261 §12.2.1.1, §18.1.1).
/// `None` while a phone has no flow.
pub(crate) async fn try_next_hop(node: &Node, dialog: &Dialog) -> Option<Peer> {
    let Some(last) = dialog.binding.as_deref() else { return Some(along_route(node, dialog).await) };
    let (binding, found) = locate(node, last).await?;
    // A phone that needs no flow follows the dialog's route like any other peer.
    if binding.direct && found.home.is_none() && found.transport == Transport::Udp {
        return Some(node.stack.resolve(&dialog.next_hop()).await.unwrap_or(found));
    }
    Some(found)
}

/// As [`try_next_hop`], with the dialog's last peer as the last resort.
pub(crate) async fn next_hop(node: &Node, dialog: &Dialog) -> Peer {
    try_next_hop(node, dialog).await.unwrap_or_else(|| dialog.peer.clone())
}

async fn along_route(node: &Node, dialog: &Dialog) -> Peer {
    let peer = &dialog.peer;
    let connected = peer.transport != Transport::Udp && node.stack.has_flow(peer);
    if dialog.flow || connected || peer.home.is_some() || peer.name.is_some() {
        return peer.clone();
    }
    // A carrier's certificate is for the trunk's name, which its Contact may not have.
    let trunk = node.trunks.lock().over_tls(peer);
    if let Some(trunk) = trunk {
        return trunk;
    }
    for server in node.stack.resolve_all(&dialog.next_hop()).await.unwrap_or_default() {
        // The requests of a dialog on TLS hold SRTP keys.
        let downgrade = peer.transport == Transport::Tls && server.transport != Transport::Tls;
        if !downgrade && node.stack.connect(&server).await.is_ok() {
            return server;
        }
    }
    peer.clone()
}

/// The other node that holds the dialog of a request, if this node relays that dialog as a phone's home node.
pub(crate) fn dialog_owner(node: &Node, transaction: &ServerTransaction) -> Option<NodeId> {
    let owner = NodeId::parse(&Uri::parse(transaction.request.uri()?)?.user).ok()?;
    // A request is forwarded once, and only inside the cluster.
    let known = node.neighbours.lock().address(&owner).is_some();
    (known && owner != node.platform.node_id && transaction.source.home.is_none()).then_some(owner)
}
