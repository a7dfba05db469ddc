//! Checks the password of a phone's REGISTER or INVITE, as far as the throttle lets it.

use std::net::{IpAddr, Ipv6Addr, SocketAddr};

use sha2::{Digest as _, Sha256};
use tracing::warn;
use trunkline_media_rules::PasswordAttempt;
use trunkline_model::facts::Agent;
use trunkline_model::vocabulary::Timestamp;
use trunkline_runtime::network::is_private;
use trunkline_runtime::telemetry::names;

use crate::node::Node;
use crate::sip::digest::{Algorithm, Credentials, Verdict};
use crate::sip::fields::{NameAddr, Via};
use crate::sip::message::{Message, Method};
use crate::sip::outbound::Binding;
use crate::sip::stack::Peer;

/// No `sip_user` is longer.
const ACCOUNT_LEN_MAX: usize = 64;

/// The agent that the phone belongs to, by the name that it gives.
///
/// # Errors
/// The answer that refuses the request or asks for a password.
pub(crate) fn authenticate(
    node: &Node,
    request: &Message,
    source: &Peer,
    user: &str,
    now: Timestamp,
) -> Result<Agent, Message> {
    let answer = |status| Message::response(request, status, "registrar");
    let (phone, ip) = (format!("{user} {}", request.call_id()), source.address.ip());
    let challenge = |stale| {
        let challenge = node.passwords.lock().challenge(now, node.platform.mint.random(), ip, &phone, stale);
        answer(401).with("WWW-Authenticate", challenge)
    };
    let own = |value| Credentials::parse(value).filter(|it| it.username == user);
    let Some(credentials) = request.values("authorization").find_map(own) else {
        return Err(if request.value("authorization").is_some() { answer(403) } else { challenge(None) });
    };
    node.passwords.lock().answered(&phone);
    let agent = node.directory.read().agent_by_sip_user(user, now).cloned();
    let registered =
        agent.iter().flat_map(|it| node.phones_of(&it.agent_id)).filter_map(|it| Binding::parse(&it));
    let registered: Vec<_> =
        registered.filter_map(|it| Some(attempt(user, it.flow?.address, it.instance))).collect();
    let origin = origin(request, source.address);
    let attempt = attempt(user, origin, device(request));
    let count = |reason| {
        node.platform.telemetry.counter(names::SIP_AUTHENTICATIONS_FAILED, &[("reason", reason)]).inc()
    };

    // Held until the failure is charged, so that guesses at the same moment share no budget.
    let mut throttle = node.password_throttle.lock();
    // They may have registered at another node, or before this one's start.
    registered.iter().for_each(|it| throttle.granted(it));
    if let Some(wait) = throttle.wait(now, &attempt) {
        count("throttled");
        // Many phones give up after a 403, and a proxy takes a 503 for the whole node's.
        return Err(answer(480).with("Retry-After", (wait.0 / 1_000 + 1).to_string()));
    }
    let ha1 = agent.as_ref().map(|agent| match credentials.algorithm() {
        Algorithm::Md5 => agent.sip_ha1_md5.as_str(),
        Algorithm::Sha256 => agent.sip_ha1_sha256.as_str(),
    });
    let method = request.method().map_or("", Method::as_str);
    let verdict = node.passwords.lock().check(now, ip, method, &credentials, ha1);
    let reason = match (verdict, &agent) {
        (Verdict::Missing, _) => return Err(challenge(None)),
        (Verdict::Stale, _) => return Err(challenge(Some(credentials.algorithm()))),
        (_, None) => "unknown_user",
        (Verdict::Wrong, _) => "wrong_password",
        (_, Some(agent))
            if !is_private(origin.ip())
                && (agent.sip_password_short || node.common_passwords.include(user, &agent.sip_ha1_md5)) =>
        {
            "short_password"
        }
        (Verdict::Granted, Some(agent)) => {
            throttle.granted(&attempt);
            return Ok(agent.clone());
        }
    };
    throttle.failed(now, &attempt);
    count(reason);
    // The manual's filter for fail2ban reads this line, so it has no text of the request.
    let agent_id = agent.as_ref().map_or("", |it| it.agent_id.as_str());
    warn!(source = %origin.ip().to_canonical(), reason, agent_id, "SIP authentication failed");
    // The phone is not told the reason.
    Err(answer(403))
}

/// Where a request comes from. A proxy in a private network is believed about the hop before it (RFC 3261 §18.2.1, RFC 3581).
fn origin(request: &Message, mut address: SocketAddr) -> SocketAddr {
    for via in request.list("via").iter().skip(1).map_while(|it| Via::parse(it)) {
        let host = via.param("received").unwrap_or_else(|| via.host.clone());
        let Some(ip) = host.trim_matches(['[', ']']).parse().ok().filter(|_| is_private(address.ip())) else {
            break;
        };
        let port = via.param("rport").and_then(|it| it.parse().ok()).or(via.port);
        address = SocketAddr::new(ip, port.unwrap_or(5060));
    }
    address
}

/// A phone keeps its instance id (RFC 5626 §4.1), and the Call-ID of its registrations (RFC 3261 §10.2).
fn device(request: &Message) -> String {
    let instance = request.list("contact").first().and_then(|it| NameAddr::parse(it)?.param("+sip.instance"));
    let call_id = (request.method() == Some(&Method::Register)).then(|| request.call_id());
    instance.as_deref().or(call_id).map(instance_digest).unwrap_or_default()
}

pub(super) fn instance_digest(instance: &str) -> String {
    hex::encode(&Sha256::digest(instance)[..8])
}

fn attempt(user: &str, address: SocketAddr, device: String) -> PasswordAttempt {
    let source = match address.ip().to_canonical() {
        // One subscriber has a whole /64.
        IpAddr::V6(ip) => Ipv6Addr::from_bits(ip.to_bits() >> 64 << 64).to_string(),
        ip => ip.to_string(),
    };
    PasswordAttempt {
        account: user.chars().take(ACCOUNT_LEN_MAX).collect(),
        source,
        port: address.port(),
        device,
    }
}
