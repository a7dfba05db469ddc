//! SIP transports, and the peers that messages are sent to.

use std::net::SocketAddr;
use std::sync::Arc;

use trunkline_model::vocabulary::NodeId;

use super::fields::Uri;

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Transport {
    Udp,
    Tcp,
    /// On a TCP connection that is encrypted.
    Tls,
}

impl Transport {
    /// How a URI wants to be reached (RFC 3261 §26.2.2: `sips:` means TLS). UDP when it does not say.
    pub fn of(uri: &Uri) -> Self {
        let named = uri.param("transport").unwrap_or_default();
        match uri.scheme.as_str() {
            "sips" => Self::Tls,
            _ => [Self::Tcp, Self::Tls]
                .into_iter()
                .find(|transport| named.eq_ignore_ascii_case(transport.name()))
                .unwrap_or(Self::Udp),
        }
    }

    pub fn named(name: &str) -> Option<Self> {
        [Self::Udp, Self::Tcp, Self::Tls].into_iter().find(|it| it.name() == name)
    }

    pub const fn name(self) -> &'static str {
        match self {
            Self::Udp => "UDP",
            Self::Tcp => "TCP",
            Self::Tls => "TLS",
        }
    }

    /// The suffix that selects this transport in a `sip:` URI.
    pub const fn suffix(self) -> &'static str {
        match self {
            Self::Udp => "",
            Self::Tcp => ";transport=tcp",
            Self::Tls => ";transport=tls",
        }
    }

    /// The port of a URI that names none (RFC 3261 §19.1.2).
    pub const fn port(self) -> u16 {
        match self {
            Self::Udp | Self::Tcp => 5060,
            Self::Tls => 5061,
        }
    }
}

/// Where a message came from or goes to.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Peer {
    pub address: SocketAddr,
    pub transport: Transport,
    /// For TLS, the name that must be in the other side's certificate. Without it, the peer is reached on the connection that
    /// it opened itself, and on no other.
    pub name: Option<Arc<str>>,
    /// The other media node that holds the flow to this peer. `None` when this node sends to the peer itself.
    pub home: Option<Arc<HomeNode>>,
}

/// The media node that relays to a phone.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct HomeNode {
    pub node_id: NodeId,
    pub flow_token: String,
}

impl Peer {
    /// A peer whose certificate need not be checked.
    pub const fn new(address: SocketAddr, transport: Transport) -> Self {
        Self { address, transport, name: None, home: None }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_uri_says_how_it_is_reached() {
        for (uri, transport) in [
            ("sip:a@b", Transport::Udp),
            ("sip:a@b;transport=udp", Transport::Udp),
            ("sip:a@b;transport=TCP", Transport::Tcp),
            ("sip:a@b;lr;transport=tls", Transport::Tls),
            ("sips:a@b", Transport::Tls),
            ("sips:a@b;transport=tcp", Transport::Tls),
        ] {
            assert_eq!(Transport::of(&Uri::parse(uri).unwrap()), transport, "{uri}");
        }
    }
}
