//! Keeps a browser phone registered with agent-state.

use std::sync::Arc;
use std::time::Duration;

use tokio::sync::{mpsc, watch};
use trunkline_media_rules::browser::CloseReason;
use trunkline_model::vocabulary::{AgentId, Millis, NodeId, Timestamp, device_id};
use trunkline_runtime::retry::Backoff;

use super::Command;
use crate::node::Node;
use crate::node::browsers::BROWSER_GONE;
use crate::registrar::{register_local, unregister_local};
use crate::sip::outbound::home_of;

/// How the user part of every browser's URI begins.
pub(super) const USER_PREFIX: &str = "webrtc-";
/// A registration outlasts a home node only if no other node is left to remove it.
const REGISTERED_FOR: Millis = Millis(600_000);
const RENEW_BEFORE: Millis = Millis(120_000);
/// The pause before a registration that failed or was removed is sent again.
const BACKOFF: Backoff = Backoff::doubling(Duration::from_secs(1), Duration::from_secs(16));

/// A new user part: the time, so that newer phones sort later; 128 random bits, which admit an INVITE; and the home node.
pub(super) fn new_user(node: &Node) -> String {
    let (mint, node_id) = (&node.platform.mint, &node.platform.node_id);
    format!("{USER_PREFIX}{:012x}{:016x}{:016x}.{node_id}", node.now().0, mint.random(), mint.random())
}

/// The URI of the agent's newest browser phone whose home is another live node.
pub(super) fn phone_elsewhere(node: &Node, agent_id: &AgentId) -> Option<String> {
    let live = |home: NodeId| home != node.platform.node_id && !node.neighbours.lock().unheld(&home);
    let browser = |uri: &String| uri.strip_prefix("sip:").is_some_and(|it| it.starts_with(USER_PREFIX));
    let browsers = node.phones_of(agent_id).into_iter().filter(browser);
    browsers.filter(|uri| home_of(uri).and_then(|it| NodeId::parse(it).ok()).is_some_and(live)).max()
}

/// Registers and unregisters a phone as `wanted` says, until its sender is dropped.
pub(super) async fn keep(
    node: Arc<Node>,
    agent_id: AgentId,
    uri: String,
    mut wanted: watch::Receiver<bool>,
    commands: mpsc::UnboundedSender<Command>,
) {
    let device = device_id(&agent_id, &uri);
    let (mut sent, mut reported, mut alive) = (false, false, true);
    let (mut retry_at, mut backoff) = (Timestamp(0), BACKOFF);
    while alive {
        alive = wanted.has_changed().is_ok();
        let (want, now) = (alive && *wanted.borrow_and_update(), node.now());
        let expires_at = {
            let phones = node.phones.read();
            phones.registered(&agent_id, now).into_iter().find(|it| *it.0 == device).map(|it| it.1.expires_at)
        };
        if want && sent && expires_at.is_some_and(|at| now + RENEW_BEFORE < at) {
            backoff = BACKOFF;
        } else if want && (!sent || retry_at <= now) {
            (sent, retry_at) = (true, now + Millis(backoff.next_pause().as_millis() as i64));
            if let Err(status) =
                register_local(&node, &agent_id, &device, uri.clone(), now + REGISTERED_FOR).await
            {
                tracing::warn!(%agent_id, reason = status.message(), "could not register a browser phone");
            }
        } else if !want && sent {
            sent = unregister_local(&node, &agent_id, &device, BROWSER_GONE).await.is_err();
        }
        let registered = want && expires_at.is_some();
        if std::mem::replace(&mut reported, registered) != registered {
            let _ = commands.send(Command::Registered(registered));
        }
        // Two nodes can each accept a browser before the log has told them of the other.
        if phone_elsewhere(&node, &agent_id).is_some_and(|other| other > uri) {
            let _ = commands.send(Command::Close(CloseReason::Replaced));
        }
        let pause = Duration::from_millis(if want && !registered { 20 } else { 1_000 });
        let _ = tokio::time::timeout(pause, wanted.changed()).await;
    }
}
