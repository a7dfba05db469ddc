//! Registers agents' phones: REGISTER (RFC 3261 §10) with digest authentication. Agent-state stores the
//! registrations.

use tracing::{info, warn};
use trunkline_model::facts::Agent;
use trunkline_model::vocabulary::{AgentId, DeviceId, Millis, Phone, Timestamp, device_id};
use trunkline_proto::agent_state::v1 as api;

use crate::leg::ringing::called_as;
use crate::node::Node;
use crate::sip::digest::{Algorithm, Credentials, Verdict};
use crate::sip::fields::{NameAddr, Uri};
use crate::sip::message::{Message, Method};
use crate::sip::stack::{Peer, RECEIVED, ServerTransaction, Transport};

/// How many phones one agent may have registered. One more takes the place of the oldest.
const PHONE_COUNT_MAX: usize = 5;

/// The longest registration of a phone on a TCP or TLS connection, in s.
const FLOW_EXPIRES_S_MAX: u32 = 540;

/// The operation that a REGISTER requests.
enum RegisterRequest {
    /// The list of registered phones.
    Query,
    /// To remove all phones (`Contact: *`).
    Clear,
    /// To register phones, or to remove them.
    Bind(Vec<Binding>),
}

/// One phone in a REGISTER.
struct Binding {
    /// What makes a phone the same after a restart: the id that it gives itself (RFC 5626 §4.1), or else its URI.
    name: String,
    uri: String,
    /// For how many seconds; 0 removes it.
    expires: u32,
}

/// Answers a REGISTER.
pub(crate) async fn register(node: &Node, transaction: ServerTransaction) {
    let ServerTransaction { request, source, arrived_at, responder, .. } = transaction;
    let user = request.to().and_then(|to| Uri::parse(&to.uri)).map(|uri| uri.user).unwrap_or_default();
    let answer = match authenticate(node, &request, &user, arrived_at) {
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

/// The agent that the phone belongs to, by the name that it gives.
///
/// # Errors
/// The answer that refuses the request or asks for a password.
pub(crate) fn authenticate(
    node: &Node,
    request: &Message,
    user: &str,
    now: Timestamp,
) -> Result<Agent, Message> {
    let answer = |status| Message::response(request, status, "registrar");
    let method = request.method().map_or("", Method::as_str);
    let credentials = request
        .values("authorization")
        .find_map(|value| Credentials::parse(value).filter(|c| c.username == user));
    let agent = {
        let directory = node.directory.read();
        directory.agent_by_sip_user(user, now).cloned()
    };
    let verdict = match &credentials {
        None if request.value("authorization").is_some() => Verdict::Wrong,
        None => Verdict::Missing,
        Some(credentials) => {
            let ha1 = agent.as_ref().map(|agent| match credentials.algorithm() {
                Algorithm::Md5 => agent.sip_ha1_md5.as_str(),
                Algorithm::Sha256 => agent.sip_ha1_sha256.as_str(),
            });
            let mut guard = node.passwords.lock();
            guard.answered(&format!("{user} {}", request.call_id()));
            guard.check(now, method, credentials, ha1)
        }
    };
    match (verdict, agent) {
        (Verdict::Granted, Some(agent)) => Ok(agent),
        (Verdict::Missing | Verdict::Stale, _) => {
            let stale =
                credentials.as_ref().filter(|_| verdict == Verdict::Stale).map(Credentials::algorithm);
            let phone = format!("{user} {}", request.call_id());
            let challenge = node.passwords.lock().challenge(now, node.platform.mint.random(), &phone, stale);
            Err(answer(401).with("WWW-Authenticate", challenge))
        }
        // The phone is not told whether the user or the password is wrong.
        (Verdict::Wrong | Verdict::Granted, _) => {
            info!("a phone gave wrong credentials");
            Err(answer(403))
        }
    }
}

/// Where a phone is called: at its Contact, or where its REGISTER came from when a NAT stands between (RFC 5626 §5.3). A
/// phone on a connection is called on it.
fn reached_at(uri: &str, source: &Peer) -> String {
    let parsed = Uri::parse(uri);
    let same = parsed.as_ref().is_some_and(|uri| uri.host.parse() == Ok(source.address.ip()));
    let wanted = parsed.map_or(Transport::Udp, |uri| Transport::of(&uri));
    let secured = source.transport == Transport::Tls;
    let flows = secured || (source.transport == Transport::Tcp && wanted == Transport::Tcp);
    // Headers behind the URI would take the address for their own.
    if (same && !flows) || uri.contains('?') {
        return uri.to_owned();
    }
    // Not every phone that uses TLS says so in its Contact.
    let suffix = if secured && wanted != Transport::Tls { Transport::Tls.suffix() } else { "" };
    format!("{uri}{RECEIVED}{}{suffix}", source.address)
}

fn wish(node: &Node, request: &Message, source: &Peer) -> Result<RegisterRequest, Message> {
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
    let mut bindings = Vec::new();
    for contact in &contacts {
        let contact = NameAddr::parse(contact).ok_or_else(|| answer(400))?;
        let usable =
            |uri: &Uri| uri.scheme == "sip" || (uri.scheme == "sips" && source.transport == Transport::Tls);
        Uri::parse(&contact.uri).filter(usable).ok_or_else(|| answer(400))?;
        let own = contact.param("expires").and_then(|text| text.parse::<u32>().ok());
        let config = &node.config;
        let expires = own.or(general).unwrap_or(config.register_expires_s_default);
        if expires != 0 && expires < config.register_expires_s_min {
            return Err(answer(423).with("Min-Expires", config.register_expires_s_min.to_string()));
        }
        let named = contact
            .param("+sip.instance")
            .map(|instance| format!("{instance} {}", contact.param("reg-id").unwrap_or_default()));
        let uri = reached_at(&contact.uri, source);
        let name = named.unwrap_or_else(|| contact.uri.clone());
        // The node closes a connection that is silent for longer, and could not call the phone any more.
        let on_a_connection = source.transport != Transport::Udp;
        let open_for = if on_a_connection { FLOW_EXPIRES_S_MAX } else { u32::MAX };
        let longest = config.register_expires_s_max.min(open_for.max(config.register_expires_s_min));
        bindings.push(Binding { name, uri, expires: expires.min(longest) });
    }
    Ok(if bindings.is_empty() { RegisterRequest::Query } else { RegisterRequest::Bind(bindings) })
}

async fn bind(node: &Node, request: &Message, source: &Peer, agent: &Agent, now: Timestamp) -> Message {
    let answer = |status| Message::response(request, status, "registrar");
    let wish = match wish(node, request, source) {
        Ok(wish) => wish,
        Err(answer) => return answer,
    };
    let mut phones: Vec<(DeviceId, Phone)> = {
        let known = node.phones.read();
        known
            .registered(&agent.agent_id, now)
            .into_iter()
            .map(|(device_id, phone)| (device_id.clone(), phone.clone()))
            .collect()
    };
    let changes: Vec<(DeviceId, String, u32)> = match wish {
        RegisterRequest::Query => Vec::new(),
        RegisterRequest::Clear => {
            phones.iter().map(|(id, phone)| (id.clone(), phone.contact_uri.clone(), 0)).collect()
        }
        RegisterRequest::Bind(bindings) => {
            let change = |it: Binding| (device_id(&agent.agent_id, &it.name), it.uri, it.expires);
            bindings.into_iter().map(change).collect()
        }
    };
    for (device_id, uri, expires) in changes {
        phones.retain(|(known, _)| *known != device_id);
        let (changed, device) = if expires == 0 {
            (unregister(node, &agent.agent_id, &device_id).await, None)
        } else {
            // A softphone may register from another port at each start, and never remove the old one.
            let oldest = phones.iter().min_by_key(|(_, phone)| phone.registered_at).map(|it| it.0.clone());
            if let Some(oldest) = oldest.filter(|_| phones.len() >= PHONE_COUNT_MAX) {
                phones.retain(|(known, _)| *known != oldest);
                if let Err(status) = unregister(node, &agent.agent_id, &oldest).await {
                    warn!(reason = status.message(), "could not make room for another phone");
                    return answer(503).with("Retry-After", "2");
                }
                let mut known = node.phones.write();
                known.know(&agent.agent_id, &oldest, None);
            }
            let expires_at = now + Millis::from_secs(i64::from(expires));
            let device = Phone { contact_uri: uri.clone(), expires_at, registered_at: now };
            phones.push((device_id.clone(), device.clone()));
            (registered(node, &agent.agent_id, &device_id, uri, expires_at).await, Some(device))
        };
        if let Err(status) = changed {
            warn!(agent_id = %agent.agent_id, reason = status.message(), "could not change a phone's registration");
            return answer(503).with("Retry-After", "2");
        }
        // The next REGISTER may come before the agents log has this change.
        let mut known = node.phones.write();
        known.know(&agent.agent_id, &device_id, device);
    }
    let mut ok = answer(200);
    for (_, Phone { contact_uri, expires_at, .. }) in phones {
        let uri = called_as(&contact_uri);
        ok.push("Contact", format!("<{uri}>;expires={}", expires_at.since(now).0.max(0) / 1000));
    }
    ok
}

async fn registered(
    node: &Node,
    agent_id: &AgentId,
    device_id: &DeviceId,
    contact_uri: String,
    expires_at: Timestamp,
) -> Result<(), tonic::Status> {
    let request = api::RegisterDeviceRequest {
        command_id: String::new(),
        agent_id: agent_id.to_string(),
        device_id: device_id.to_string(),
        contact_uri,
        node_id: node.platform.node_id.to_string(),
        expires_at_ms: expires_at.0,
    };
    node.agent_state.register_device(request).await.map(drop)
}

async fn unregister(node: &Node, agent_id: &AgentId, device_id: &DeviceId) -> Result<(), tonic::Status> {
    let request = api::UnregisterDeviceRequest {
        command_id: String::new(),
        agent_id: agent_id.to_string(),
        device_id: device_id.to_string(),
        reason: "unregistered".to_owned(),
    };
    node.agent_state.unregister_device(request).await.map(drop)
}
