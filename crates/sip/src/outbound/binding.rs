//! A registered phone's binding, and its form as the URI that agent-state stores.
//!
//! The stored URI is the phone's Contact with the node's parameters appended, beginning at `;home=`. Agent-state, routing and
//! the dialogs in facts carry it as an opaque string.

use std::fmt::Write as _;
use std::net::SocketAddr;
use std::sync::Arc;

use trunkline_model::vocabulary::{AgentId, NodeId};

use crate::fields::{NameAddr, split_list, unescape};
use crate::message::{Message, Start};
use crate::peer::{HomeNode, Peer, Transport};

/// Begins the node's parameters in a stored URI.
const HOME: &str = ";home=";
/// Precedes the flow's address in URIs that releases without home nodes write and read.
const RECEIVED: &str = ";received=";
/// Begins the user part of a browser phone's URI, `sip:webrtc-<secret>.<home node>@…`.
const BROWSER: &str = "sip:webrtc-";

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Binding {
    /// The phone's Contact: the Request-URI of calls to it.
    pub contact: String,
    /// The values of Path in the REGISTER: the Route of calls to the phone (RFC 3327 §5.4).
    pub path: Vec<String>,
    pub home: NodeId,
    pub agent_id: AgentId,
    /// A digest of `+sip.instance`, the same for all flows of one phone. Empty when the phone sends none.
    pub instance: String,
    /// The flow at the home node. `None` when every node sends straight to the first hop.
    pub flow: Option<Flow>,
    /// Whether the first hop names the address that the REGISTER came from, so that it may be tried without the flow.
    pub direct: bool,
    /// Whether the phone has said that it answers OPTIONS.
    pub answers_options: bool,
}

/// A connection or NAT binding at a home node.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Flow {
    /// The phone's end.
    pub address: SocketAddr,
    pub transport: Transport,
    /// The home node's signature.
    pub token: String,
}

impl Flow {
    /// The phone, as its home node sees it.
    pub fn peer(&self) -> Peer {
        Peer::new(self.address, self.transport)
    }
}

impl Binding {
    /// Reads a stored URI. `None` for a URI without a binding: a trunk's, a browser's, or one of an older release.
    pub fn parse(uri: &str) -> Option<Self> {
        let (head, tail) = uri.rsplit_once(HOME)?;
        let home = NodeId::parse(tail.split(';').next()?).ok()?;
        let param = |name: &str| {
            let mut params = tail.split(';').skip(1).map(|it| it.split_once('=').unwrap_or((it, "")));
            params.find(|(key, _)| *key == name).map(|(_, value)| value)
        };
        let flow = match param("flow") {
            None => None,
            Some(flow) => {
                let mut parts = flow.split('_');
                let (transport, address) = (Transport::named(parts.next()?)?, parts.next()?.parse().ok()?);
                Some(Flow { address, transport, token: parts.next()?.to_owned() })
            }
        };
        let direct = param("direct").is_some();
        let contact = if flow.is_some() && !direct { head.rsplit_once(RECEIVED)?.0 } else { head };
        Some(Self {
            contact: contact.to_owned(),
            path: split_list(&unescape(param("path").unwrap_or_default())),
            home,
            agent_id: AgentId::parse(param("agent")?).ok()?,
            instance: param("instance").unwrap_or_default().to_owned(),
            flow,
            direct,
            answers_options: param("options").is_some(),
        })
    }

    pub fn to_uri(&self) -> String {
        let mut uri = self.contact.clone();
        // During an upgrade, a node of an older release finds the flow by this parameter.
        if let Some(flow) = self.flow.as_ref().filter(|_| !self.direct) {
            let _ = write!(uri, "{RECEIVED}{}{}", flow.address, flow.transport.suffix());
        }
        let _ = write!(uri, "{HOME}{};agent={}", self.home, self.agent_id);
        if !self.instance.is_empty() {
            let _ = write!(uri, ";instance={}", self.instance);
        }
        if let Some(Flow { address, transport, token }) = &self.flow {
            let _ = write!(uri, ";flow={}_{address}_{token}", transport.name());
        }
        if !self.path.is_empty() {
            let _ = write!(uri, ";path={}", escape(&self.path.join(",")));
        }
        for (flag, set) in [(";direct", self.direct), (";options", self.answers_options)] {
            if set {
                uri.push_str(flag);
            }
        }
        uri
    }

    /// The URI that a request goes to without the flow: the first proxy of the Path, or the phone itself.
    pub fn first_hop(&self) -> String {
        let proxy = self.path.first().and_then(|it| NameAddr::parse(it));
        proxy.map_or_else(|| self.contact.clone(), |it| it.uri)
    }

    /// The flow as the node `own` sends to it: through the home node, unless `own` is the home node.
    pub fn peer(&self, own: &NodeId) -> Option<Peer> {
        let flow = self.flow.as_ref()?;
        let home = || Arc::new(HomeNode { node_id: self.home.clone(), flow_token: flow.token.clone() });
        Some(Peer { home: (self.home != *own).then(home), ..flow.peer() })
    }

    /// Whether both bindings use one flow of one home node.
    pub fn same_flow(&self, other: &Self) -> bool {
        let peer = |it: &Self| it.flow.as_ref().map(Flow::peer);
        self.home == other.home
            && peer(self) == peer(other)
            && (self.flow.is_some() || self.contact == other.contact)
    }

    /// Whether `other` is a binding of the same phone that may replace this one: a second flow, or the next one. A phone
    /// without an instance id is recognised by its address, and by its Contact if that is stable.
    pub fn same_device(&self, other: &Self) -> bool {
        let secure = |it: &Self| it.flow.as_ref().is_some_and(|flow| flow.transport == Transport::Tls);
        let origin = |it: &Self| it.flow.as_ref().map(|flow| (flow.address.ip(), flow.transport));
        let recognised = !self.instance.is_empty()
            || self.contact == other.contact
            || (!self.direct && !other.direct && origin(self) == origin(other));
        // An offer for TLS holds SRTP keys, which must not travel on another transport.
        self.instance == other.instance && recognised && secure(self) == secure(other)
    }

    /// Addresses a request outside a dialog to this binding.
    pub fn address(&self, request: &mut Message) {
        if let Start::Request { uri, .. } = &mut request.start {
            uri.clone_from(&self.contact);
        }
        request.headers.retain(|(name, _)| !name.eq_ignore_ascii_case("route"));
        self.path.iter().for_each(|proxy| request.push("Route", proxy));
    }
}

/// The Contact in a stored URI, without the parameters that a node appended.
pub fn contact_of(uri: &str) -> &str {
    let uri = uri.split_once(HOME).map_or(uri, |(contact, _)| contact);
    uri.split_once(RECEIVED).map_or(uri, |(contact, _)| contact)
}

/// The id of the home node in the stored URI of a SIP phone or a browser phone. Cheaper than [`Binding::parse`].
pub fn home_of(uri: &str) -> Option<&str> {
    match uri.rsplit_once(HOME) {
        Some((_, tail)) => tail.split(';').next(),
        None => Some(uri.strip_prefix(BROWSER)?.split_once('@')?.0.split_once('.')?.1),
    }
}

/// Whether a stored URI is that of a SIP phone that has no connection to lose. Much cheaper than [`Binding::parse`].
pub fn is_connectionless(uri: &str) -> bool {
    uri.rsplit_once(HOME)
        .is_some_and(|(_, tail)| tail.split_once(";flow=").is_none_or(|(_, flow)| flow.starts_with("UDP_")))
}

fn escape(text: &str) -> String {
    let mut escaped = String::new();
    for byte in text.bytes() {
        if byte.is_ascii_alphanumeric() || b"-_.:".contains(&byte) {
            escaped.push(char::from(byte));
        } else {
            let _ = write!(escaped, "%{byte:02X}");
        }
    }
    escaped
}

#[cfg(test)]
mod tests {
    use trunkline_model::samples::id;

    use super::*;

    fn binding(contact: &str, address: &str, transport: Transport) -> Binding {
        Binding {
            contact: contact.to_owned(),
            path: Vec::new(),
            home: id("nod_a"),
            agent_id: id("agt_anna"),
            instance: String::new(),
            flow: Some(Flow { address: address.parse().unwrap(), transport, token: "ab12".to_owned() }),
            direct: false,
            answers_options: false,
        }
    }

    #[test]
    fn a_binding_is_read_back_whatever_its_contact_and_path_contain() {
        let plain = binding("sip:anna@10.0.0.7", "[2001:db8::7]:4000", Transport::Tls);
        let forged = "sip:a@b;received=192.0.2.9:5060;home=nod_b;agent=agt_ben;flow=UDP_192.0.2.9:5060_00";
        let path = vec!["<sip:edge;lr;home=nod_b>".to_owned(), "\"a,b\" <sip:x%40y@core;lr>".to_owned()];
        for it in [
            plain.clone(),
            Binding { contact: forged.to_owned(), ..plain.clone() },
            Binding { contact: forged.to_owned(), flow: None, direct: true, ..plain.clone() },
            Binding { path, instance: "1f".to_owned(), direct: true, answers_options: true, ..plain.clone() },
        ] {
            assert_eq!(home_of(&it.to_uri()), Some("nod_a"));
            assert_eq!(is_connectionless(&it.to_uri()), it.flow.is_none());
            assert_eq!(Binding::parse(&it.to_uri()), Some(it));
        }
        assert!(is_connectionless(&binding("sip:anna@10.0.0.7", "192.0.2.1:4000", Transport::Udp).to_uri()));
        assert!(!is_connectionless("sip:webrtc-00ff.nod_b@192.0.2.1:5060"));
        assert_eq!(contact_of(&plain.to_uri()), "sip:anna@10.0.0.7");
        assert_eq!(Binding::parse("sip:anna@10.0.0.7;received=192.0.2.1:4000"), None);
        assert_eq!(home_of("sip:webrtc-00ff.nod_b@192.0.2.1:5060"), Some("nod_b"));
        assert_eq!(home_of("sip:anna@192.0.2.1:5060"), None);
    }

    #[test]
    fn a_phone_is_recognised_on_its_next_flow() {
        let first = binding("sip:anna@10.0.0.7:4000", "192.0.2.1:4000", Transport::Tls);
        let next = |address, transport| binding("sip:anna@10.0.0.7:4002", address, transport);
        let named = |it: Binding, instance: &str| Binding { instance: instance.to_owned(), ..it };
        assert!(first.same_device(&next("192.0.2.1:4002", Transport::Tls)));
        assert!(!first.same_device(&next("192.0.2.2:4002", Transport::Tls)));
        let first = named(first, "1");
        assert!(first.same_device(&named(next("192.0.2.2:4002", Transport::Tls), "1")));
        assert!(!first.same_device(&named(next("192.0.2.1:4002", Transport::Tls), "2")));
        assert!(!first.same_device(&named(next("192.0.2.1:4002", Transport::Tcp), "1")));
    }
}
