//! Registers and unregisters devices in agent-state, and keeps those registrations in sync with their flows.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use futures::StreamExt as _;
use tracing::{info, warn};
use trunkline_agent_state_api::v1 as api;
use trunkline_media_rules::{FLOW_LOST, HomeDevice};
use trunkline_model::vocabulary::{AgentId, DeviceId, NodeId, Phone, Timestamp};
use trunkline_runtime::deadline;

use crate::node::Node;
use crate::node::sites::{ANSWER_TIME_MAX, describe_node};
use crate::sip::message::{Message, Method};
use crate::sip::outbound::{Binding, Flow, home_of, is_connectionless};
use crate::sip::stack::{Peer, Transport};

/// How often flows and home nodes are checked.
const CHECK_INTERVAL: Duration = Duration::from_millis(500);
/// While this node's own flows are open, it searches the phones of the cluster only so often that this many fall on a check.
const PHONES_PER_CHECK: usize = 1_000;
/// The interval of keep-alives to phones behind a NAT. Many NATs forget a UDP binding after 30 s (RFC 5626 §4.4.2).
const PING_INTERVAL: Duration = Duration::from_secs(20);
/// How long a phone of a dead node may take to answer OPTIONS: three transmissions.
const PROBE_TIME_MAX: Duration = Duration::from_secs(2);
/// How many devices are probed or changed at the same time.
const CONCURRENCY_MAX: usize = 128;

struct Device {
    agent_id: AgentId,
    device_id: DeviceId,
    phone: Phone,
}

pub(crate) async fn register_local(
    node: &Node,
    agent_id: &AgentId,
    device_id: &DeviceId,
    contact_uri: String,
    expires_at: Timestamp,
) -> Result<(), tonic::Status> {
    let phone = Phone { contact_uri: contact_uri.clone(), expires_at, registered_at: node.now() };
    let request = api::RegisterDeviceRequest {
        command_id: String::new(),
        agent_id: agent_id.to_string(),
        device_id: device_id.to_string(),
        contact_uri,
        node_id: node.platform.node_id.to_string(),
        expires_at_ms: expires_at.0,
    };
    // Before the request, so that no fact that follows the registration is missed.
    let device = HomeDevice { agent_id: agent_id.clone(), phone: phone.clone(), displaced: false };
    let before = node.home_devices.lock().set(device_id, Some(device));
    if let Err(status) = node.agent_state.register_device(request).await {
        node.home_devices.lock().set(device_id, before);
        return Err(status);
    }
    // The next request of the phone may come before the agents log has this change.
    node.phones.write().know(agent_id, device_id, Some(phone));
    Ok(())
}

pub(crate) async fn unregister_local(
    node: &Node,
    agent_id: &AgentId,
    device_id: &DeviceId,
    reason: &str,
) -> Result<(), tonic::Status> {
    let request = api::UnregisterDeviceRequest {
        command_id: String::new(),
        agent_id: agent_id.to_string(),
        device_id: device_id.to_string(),
        reason: reason.to_owned(),
    };
    let before = registered_uri(node, agent_id, device_id);
    node.home_devices.lock().set(device_id, None);
    node.agent_state.unregister_device(request).await?;
    // The log may already have brought the device's next registration.
    if registered_uri(node, agent_id, device_id) == before {
        node.phones.write().know(agent_id, device_id, None);
    }
    Ok(())
}

fn registered_uri(node: &Node, agent_id: &AgentId, device_id: &DeviceId) -> Option<String> {
    let phones = node.phones.read();
    let registered = phones.registered(agent_id, node.now());
    registered.into_iter().find(|(id, _)| *id == device_id).map(|(_, phone)| phone.contact_uri.clone())
}

/// Watches flows and home nodes until the node stops. Each check starts from the current state, so what fails is tried again.
pub(crate) async fn monitor_flows(node: Arc<Node>) {
    let checks = async {
        let mut skip_count = 0;
        loop {
            tokio::time::sleep(CHECK_INTERVAL).await;
            if skip_count > 0 && !has_closed_flow(&node) {
                skip_count -= 1;
            } else {
                let phone_count = node.phones.read().all_registered(node.now()).count();
                let closed = with_closed_flow(&node);
                skip_count = if closed.is_empty() { phone_count / PHONES_PER_CHECK } else { 0 };
                for_each(&node, closed, Action::Unregister).await;
            }
            for_each(&node, displaced(&node), Action::Restore).await;
        }
    };
    let takeovers = async {
        loop {
            tokio::time::sleep(CHECK_INTERVAL).await;
            for_each(&node, of_dead_nodes(&node).await, Action::Adopt).await;
        }
    };
    let pings = async {
        loop {
            tokio::time::sleep(PING_INTERVAL).await;
            for flow in behind_nat(&node) {
                node.stack.ping(flow.address).await;
            }
        }
    };
    tokio::select! {
        () = checks => {}
        () = takeovers => {}
        () = pings => {}
    }
}

#[derive(Debug, Clone, Copy)]
enum Action {
    Unregister,
    Restore,
    /// Become the device's home node if the device can be reached from here; otherwise unregister it.
    Adopt,
}

async fn for_each(node: &Arc<Node>, devices: Vec<Device>, action: Action) {
    let tasks: Vec<_> = devices.into_iter().map(|device| apply(Arc::clone(node), device, action)).collect();
    let results: Vec<_> = futures::stream::iter(tasks).buffer_unordered(CONCURRENCY_MAX).collect().await;
    let device_count = results.len();
    match results.into_iter().find_map(Result::err) {
        Some(status) => {
            warn!(?action, reason = status.message(), "could not update the registration of a device")
        }
        None if device_count > 0 => info!(?action, device_count, "updated the registrations of devices"),
        None => {}
    }
}

async fn apply(node: Arc<Node>, device: Device, action: Action) -> Result<(), tonic::Status> {
    let Device { agent_id, device_id, phone } = device;
    let adopted = match action {
        Action::Restore => {
            return register_local(&node, &agent_id, &device_id, phone.contact_uri, phone.expires_at).await;
        }
        Action::Unregister => None,
        Action::Adopt => adopt(&node, &phone.contact_uri).await,
    };
    // The phone may have registered again meanwhile.
    if registered_uri(&node, &agent_id, &device_id) != Some(phone.contact_uri) {
        return Ok(());
    }
    match adopted {
        Some(binding) => {
            register_local(&node, &agent_id, &device_id, binding.to_uri(), phone.expires_at).await
        }
        None => unregister_local(&node, &agent_id, &device_id, FLOW_LOST).await,
    }
}

/// The devices for which `wanted` is true, given the id of their home node.
fn registered_where(node: &Node, wanted: impl Fn(&str, &DeviceId, &Phone) -> bool) -> Vec<Device> {
    let phones = node.phones.read();
    let all = phones.all_registered(node.now());
    let found =
        all.filter(|(_, id, phone)| home_of(&phone.contact_uri).is_some_and(|home| wanted(home, id, phone)));
    let device = |(agent_id, device_id, phone): (&AgentId, &DeviceId, &Phone)| Device {
        agent_id: agent_id.clone(),
        device_id: device_id.clone(),
        phone: phone.clone(),
    };
    found.map(device).collect()
}

/// This node's devices whose connection has closed, or belonged to an earlier run of the node.
fn with_closed_flow(node: &Node) -> Vec<Device> {
    registered_where(node, |home, device_id, phone| {
        if home != node.platform.node_id.as_str() || is_connectionless(&phone.contact_uri) {
            return false;
        }
        let current =
            node.home_devices.lock().get(device_id).map(|it| it.phone.contact_uri == phone.contact_uri);
        match Binding::parse(&phone.contact_uri) {
            // The log lags behind a newer registration.
            _ if current == Some(false) => false,
            Some(Binding { flow: Some(flow), direct: false, .. }) => !node.stack.has_flow(&flow.peer()),
            Some(_) => false,
            // A browser's connection does not outlive the process.
            None => current.is_none() && phone.registered_at < node.started_at,
        }
    })
}

fn has_closed_flow(node: &Node) -> bool {
    let closed = |phone: &Phone| !is_connectionless(&phone.contact_uri) && !flow_is_open(node, phone);
    node.home_devices.lock().live(node.now()).any(|(_, it)| !it.displaced && closed(&it.phone))
}

fn flow_is_open(node: &Node, phone: &Phone) -> bool {
    let flow = Binding::parse(&phone.contact_uri).filter(|it| !it.direct).and_then(|it| it.flow);
    flow.is_none_or(|flow| node.stack.has_flow(&flow.peer()))
}

/// This node's devices that another node has unregistered although their flow is alive.
fn displaced(node: &Node) -> Vec<Device> {
    let mut devices = node.home_devices.lock();
    let displaced = devices.live(node.now()).filter(|(_, it)| it.displaced && flow_is_open(node, &it.phone));
    displaced
        .map(|(id, it)| Device {
            agent_id: it.agent_id.clone(),
            device_id: id.clone(),
            phone: it.phone.clone(),
        })
        .collect()
}

/// The UDP flows of this node's phones that do not know their public address, and so may not keep it alive themselves.
fn behind_nat(node: &Node) -> Vec<Flow> {
    let own = registered_where(node, |home, _, _| home == node.platform.node_id.as_str());
    let bindings = own.iter().filter_map(|it| Binding::parse(&it.phone.contact_uri)).filter(|it| !it.direct);
    bindings.filter_map(|it| it.flow).filter(|flow| flow.transport == Transport::Udp).collect()
}

/// The devices that depend on a node which has no lease and does not answer. A node that answers keeps its devices.
async fn of_dead_nodes(node: &Node) -> Vec<Device> {
    let own = &node.platform.node_id;
    let absent: BTreeSet<String> =
        node.neighbours.lock().absent().filter(|it| *it != own).map(NodeId::to_string).collect();
    if absent.is_empty() || node.admitting_writer().is_none() {
        return Vec::new();
    }
    let mut devices = registered_where(node, |home, _, phone| {
        absent.contains(home) && Binding::parse(&phone.contact_uri).is_none_or(|it| it.flow.is_some())
    });
    // An agent that has moved to another pool may have registered there since.
    devices.retain(|it| node.admit_agent(&it.agent_id).is_ok());
    let homes: BTreeSet<NodeId> =
        devices.iter().filter_map(|it| NodeId::parse(home_of(&it.phone.contact_uri)?).ok()).collect();
    for home in homes {
        let address = node.neighbours.lock().address(&home).map(str::to_owned);
        if let Some(address) = address
            && describe_node(&address, ANSWER_TIME_MAX).await.is_some_and(|it| it.node_id == home.as_str())
        {
            devices.retain(|it| home_of(&it.phone.contact_uri) != Some(home.as_str()));
        }
    }
    devices
}

/// The binding of a dead node's phone with this node as its home node. `None` when this node cannot reach the phone.
async fn adopt(node: &Node, uri: &str) -> Option<Binding> {
    let mut binding = Binding { home: node.platform.node_id.clone(), ..Binding::parse(uri)? };
    let flow = binding.flow.take()?;
    if flow.transport != Transport::Udp {
        return Some(binding).filter(|it| it.direct);
    }
    // A phone behind a NAT may have put its public address into its Contact, so only a probe shows whether it accepts this
    // node's packets. A phone that may ignore the probe is assumed reachable.
    if (binding.answers_options || !binding.direct) && !answers_probe(node, &binding, flow.peer()).await {
        return None;
    }
    binding.flow = Some(Flow { token: node.stack.flow_token(&flow.peer()), ..flow });
    Some(binding)
}

/// Whether the phone answers an OPTIONS in time, with any status.
pub(crate) async fn answers_probe(node: &Node, binding: &Binding, peer: Peer) -> bool {
    let mut options = Message::request(Method::Options, "")
        .with("Max-Forwards", "70")
        .with("From", format!("<sip:trunkline@{}>;tag={}", node.stack.advertised(), node.stack.unique()))
        .with("To", format!("<{}>", binding.contact))
        .with("Call-ID", node.stack.unique())
        .with("CSeq", "1 OPTIONS");
    binding.address(&mut options);
    let mut probe = node.stack.request(options, peer).await;
    let response = deadline::timeout(PROBE_TIME_MAX, probe.responses.recv()).await;
    response.ok().flatten().is_some_and(|it| !it.is_local_failure())
}
