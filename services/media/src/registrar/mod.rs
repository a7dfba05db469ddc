//! The registrar: REGISTER (RFC 3261 §10) with digest authentication, SIP Outbound (RFC 5626) and Path (RFC 3327).
//!
//! Agent-state stores the registrations. `devices` keeps them in sync with their flows, and `location` finds a phone's flow.

mod authentication;
mod devices;
mod location;

use std::net::SocketAddr;

use tracing::{info, warn};
use trunkline_media_rules::OtherPool;
use trunkline_model::facts::Agent;
use trunkline_model::vocabulary::{AgentId, DeviceId, Millis, Phone, Timestamp, device_id};

pub(crate) use self::authentication::authenticate;
use self::authentication::instance_digest;
pub(crate) use self::devices::{answers_probe, monitor_flows, register_local, unregister_local};
pub(crate) use self::location::{dialog_owner, flow_changed, follow_device, locate, next_hop, try_next_hop};
use crate::node::Node;
use crate::sip::fields::{NameAddr, Uri};
use crate::sip::message::Message;
use crate::sip::outbound::{Binding, Flow, contact_of, home_of};
use crate::sip::stack::{Peer, ServerTransaction, Transport};

/// How many phones one agent may have registered. One more takes the place of the oldest.
const PHONE_COUNT_MAX: usize = 5;

/// The longest registration of a phone on a TCP or TLS connection, in s.
const FLOW_EXPIRES_S_MAX: u32 = 540;

/// The longest stored URI that agent-state accepts, in bytes.
const URI_LEN_MAX: usize = 1_024;

/// The reason in `DeviceUnregistered` when the phone asked for it, or made room for another one.
const UNREGISTERED: &str = "unregistered";

enum RegisterRequest {
    /// To remove all phones (`Contact: *`).
    Clear,
    /// To register phones, or to remove them. Without any, the REGISTER only asks for the list.
    Bind(Vec<ContactUpdate>),
}

struct ContactUpdate {
    /// Derived from what stays the same after a restart: instance id and reg-id (RFC 5626 §6), or else the URI.
    device_id: DeviceId,
    uri: String,
    /// For how many seconds; 0 removes the binding.
    expires: u32,
    /// Whether the phone uses SIP Outbound.
    outbound: bool,
}

pub(crate) async fn register(node: &Node, transaction: ServerTransaction) {
    let ServerTransaction { request, source, arrived_at, responder, .. } = transaction;
    let user = request.to().and_then(|to| Uri::parse(&to.uri)).map(|uri| uri.user).unwrap_or_default();
    let answer = match authenticate(node, &request, &source, &user, arrived_at) {
        Ok(agent) if !node.pool.serves(agent.cell) => node.leave_to_pool(&request, OtherPool(agent.cell)),
        Ok(agent) => match node.site_of_phone(&agent.agent_id, arrived_at) {
            Some(site) => {
                info!(agent_id = %agent.agent_id, site, "sent a phone to another site");
                Message::response(&request, 503, "registrar")
            }
            None => bind(node, &request, &source, &agent, arrived_at).await,
        },
        Err(answer) => answer,
    };
    responder.respond(answer);
}

/// Decides how a phone is reached. A request goes only to the host that the REGISTER came from, whatever Contact and Path
/// name, so an agent's password cannot direct calls at a third party.
fn binding_of(
    node: &Node,
    request: &Message,
    source: &Peer,
    agent_id: &AgentId,
    contact: &NameAddr,
) -> Binding {
    let instance = contact.param("+sip.instance").map(|it| instance_digest(&it));
    let mut binding = Binding {
        // Headers in a URI cannot be part of a Request-URI (RFC 3261 §19.1.1).
        contact: contact.uri.split('?').next().unwrap_or_default().to_owned(),
        path: request.list("path"),
        home: node.platform.node_id.clone(),
        agent_id: agent_id.clone(),
        instance: instance.unwrap_or_default(),
        flow: None,
        direct: false,
        answers_options: request.list("allow").iter().any(|it| it == "OPTIONS"),
    };
    let at_source =
        |uri: &Uri| uri.host.parse() == Ok(source.address.ip()) && uri.param("received").is_none();
    let hop = Uri::parse(&binding.first_hop()).filter(at_source).map(|uri| {
        let transport = Transport::of(&uri);
        Peer::new(SocketAddr::new(source.address.ip(), uri.port.unwrap_or(transport.port())), transport)
    });
    // A phone has no certificate, so it cannot be called on a new TLS connection.
    let hop = hop.filter(|hop| hop.transport != Transport::Tls && source.transport != Transport::Tls);
    let (flow, direct) = match hop {
        // An edge proxy takes requests from every node. So does a phone that listens on another transport than it used.
        Some(hop) if !binding.path.is_empty() || hop.transport != source.transport => (None, true),
        // Even so a firewall may let in only the node that the phone has sent to.
        Some(hop) if hop.transport == Transport::Udp => (Some(hop), true),
        // A Contact with the connection's own port is no listening port.
        Some(hop) => (Some(source.clone()), hop != *source && contact.param("reg-id").is_none()),
        None => (Some(source.clone()), false),
    };
    binding.direct = direct;
    binding.flow = flow.map(|it| Flow {
        token: node.stack.flow_token(&it),
        address: it.address,
        transport: it.transport,
    });
    binding
}

fn parse_request(
    node: &Node,
    request: &Message,
    source: &Peer,
    agent_id: &AgentId,
) -> Result<RegisterRequest, Message> {
    let answer = |status| Message::response(request, status, "registrar");
    let contacts = request.list("contact");
    let general = match request.value("expires") {
        Some(text) => Some(text.trim().parse::<u32>().map_err(|_| answer(400))?),
        None => None,
    };
    if contacts.iter().any(|contact| contact == "*") {
        // RFC 3261 §10.3: `*` stands alone and with Expires: 0.
        return if contacts.len() == 1 && general == Some(0) {
            Ok(RegisterRequest::Clear)
        } else {
            Err(answer(400))
        };
    }
    if request.list("path").iter().any(|it| NameAddr::parse(it).and_then(|it| Uri::parse(&it.uri)).is_none())
    {
        return Err(answer(400));
    }
    let mut updates = Vec::new();
    for contact in &contacts {
        let contact = NameAddr::parse(contact).ok_or_else(|| answer(400))?;
        let secure = source.transport == Transport::Tls || request.value("path").is_some();
        let usable = |uri: &Uri| uri.scheme == "sip" || (uri.scheme == "sips" && secure);
        Uri::parse(&contact.uri).filter(usable).ok_or_else(|| answer(400))?;
        let own = contact.param("expires").and_then(|text| text.parse::<u32>().ok());
        let config = &node.config;
        let expires = own.or(general).unwrap_or(config.register_expires_s_default);
        if expires != 0 && expires < config.register_expires_s_min {
            return Err(answer(423).with("Min-Expires", config.register_expires_s_min.to_string()));
        }
        let uri = binding_of(node, request, source, agent_id, &contact).to_uri();
        if uri.len() > URI_LEN_MAX {
            return Err(answer(513));
        }
        let (instance, reg_id) = (contact.param("+sip.instance"), contact.param("reg-id"));
        let outbound = instance.is_some() && reg_id.is_some();
        let name =
            instance.map_or(contact.uri, |instance| format!("{instance} {}", reg_id.unwrap_or_default()));
        // The node closes a connection that is silent for longer, and could not call the phone any more.
        let open_for = if source.transport == Transport::Udp { u32::MAX } else { FLOW_EXPIRES_S_MAX };
        let longest = config.register_expires_s_max.min(open_for.max(config.register_expires_s_min));
        updates.push(ContactUpdate {
            device_id: device_id(agent_id, &name),
            uri,
            expires: expires.min(longest),
            outbound,
        });
    }
    Ok(RegisterRequest::Bind(updates))
}

async fn bind(node: &Node, request: &Message, source: &Peer, agent: &Agent, now: Timestamp) -> Message {
    let agent_id = &agent.agent_id;
    // A browser phone is no binding of this registrar: a SIP phone neither lists nor removes it.
    let sip_phone = |uri: &str| Binding::parse(uri).is_some() || home_of(uri).is_none();
    let mut phones: Vec<(DeviceId, Phone)> = {
        let known = node.phones.read();
        let registered =
            known.registered(agent_id, now).into_iter().filter(|(_, it)| sip_phone(&it.contact_uri));
        registered.map(|(device_id, phone)| (device_id.clone(), phone.clone())).collect()
    };
    let removal = |(device_id, _): &(DeviceId, Phone)| ContactUpdate {
        device_id: device_id.clone(),
        uri: String::new(),
        expires: 0,
        outbound: false,
    };
    let updates = match parse_request(node, request, source, agent_id) {
        Ok(RegisterRequest::Clear) => phones.iter().map(removal).collect(),
        Ok(RegisterRequest::Bind(updates)) => updates,
        Err(refusal) => return refusal,
    };
    let outbound = updates.iter().any(|it| it.outbound && it.expires > 0)
        && request.list("supported").iter().any(|it| it.eq_ignore_ascii_case("outbound"));
    for update in updates {
        if let Err(status) = apply(node, agent_id, &mut phones, update, now).await {
            warn!(%agent_id, reason = status.message(), "could not change a phone's registration");
            return Message::response(request, 503, "registrar").with("Retry-After", "2");
        }
    }
    let mut ok = Message::response(request, 200, "registrar");
    for (_, Phone { contact_uri, expires_at, .. }) in phones {
        let uri =
            Binding::parse(&contact_uri).map_or_else(|| contact_of(&contact_uri).to_owned(), |it| it.contact);
        ok.push("Contact", format!("<{uri}>;expires={}", expires_at.since(now).0.max(0) / 1000));
    }
    request.values("path").for_each(|path| ok.push("Path", path));
    if outbound {
        // RFC 5626 §6, and the keep-alive intervals of §4.4.1 and §4.4.2.
        let interval_s = if source.transport == Transport::Udp { "25" } else { "120" };
        ok = ok.with("Require", "outbound").with("Flow-Timer", interval_s);
    }
    ok
}

/// Applies one Contact to agent-state and to `phones`, the agent's registered phones.
async fn apply(
    node: &Node,
    agent_id: &AgentId,
    phones: &mut Vec<(DeviceId, Phone)>,
    update: ContactUpdate,
    now: Timestamp,
) -> Result<(), tonic::Status> {
    let ContactUpdate { device_id, uri, expires, .. } = update;
    phones.retain(|(known, _)| *known != device_id);
    if expires == 0 {
        return unregister_local(node, agent_id, &device_id, UNREGISTERED).await;
    }
    // A softphone may register from another port at each start, and never remove the old one.
    let oldest = phones.iter().min_by_key(|(_, phone)| phone.registered_at).map(|it| it.0.clone());
    if let Some(oldest) = oldest.filter(|_| phones.len() >= PHONE_COUNT_MAX) {
        phones.retain(|(known, _)| *known != oldest);
        unregister_local(node, agent_id, &oldest, UNREGISTERED).await?;
    }
    let expires_at = now + Millis::from_secs(i64::from(expires));
    phones.push((device_id.clone(), Phone { contact_uri: uri.clone(), expires_at, registered_at: now }));
    register_local(node, agent_id, &device_id, uri, expires_at).await
}

/// Whether a request comes from the phone that is registered as `uri`.
fn sent_by(uri: &str, request: &Message, source: &Peer) -> bool {
    let binding = Binding::parse(uri);
    if let Some(Binding { flow: Some(flow), direct, .. }) = &binding {
        let on_flow = flow.address == source.address;
        if on_flow || !direct {
            return on_flow;
        }
    }
    let Some(phone) = Uri::parse(binding.as_ref().map_or(uri, |it| &it.contact)) else { return false };
    if let Some(received) = phone.param("received").filter(|_| binding.is_none()) {
        return received == source.address.to_string();
    }
    let contact =
        request.list("contact").first().and_then(|it| NameAddr::parse(it)).and_then(|it| Uri::parse(&it.uri));
    let port = phone.port.unwrap_or(5060);
    (phone.host.parse() == Ok(source.address.ip()) && port == source.address.port())
        || contact.is_some_and(|it| it.host == phone.host && it.port.unwrap_or(5060) == port)
}

/// The agent whose registered phone sent a request, with the phone's stored URI. The password is not checked here.
pub(crate) fn sender(
    node: &Node,
    request: &Message,
    source: &Peer,
    now: Timestamp,
) -> Option<(Agent, String)> {
    let user = Uri::parse(&request.from()?.uri)?.user;
    let agent = node.directory.read().agent_by_sip_user(&user, now).cloned()?;
    let uri = node.phones_of(&agent.agent_id).into_iter().find(|uri| sent_by(uri, request, source))?;
    Some((agent, uri))
}
