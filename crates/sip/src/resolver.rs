//! Resolves how to reach a peer: from the text of a URI, by its name, or over an open connection.

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use super::fields::Uri;
use super::outbound::Binding;
use super::peer::{Peer, Transport};
use super::stack::Stack;
use super::tcp;
use trunkline_runtime::{deadline, rehearsal};

impl Stack {
    /// Opens a connection to a peer, if it is reached on one and has none. For a peer at another home node, checks its flow.
    pub async fn connect(&self, peer: &Peer) -> Result<(), String> {
        rehearsal::check().map_err(|error| error.to_string())?;
        if let Some(home) = &peer.home {
            let checked = self.0.relay.send(home, peer, None).await;
            return checked.map(drop).map_err(|status| status.message().to_owned());
        }
        match peer.transport {
            Transport::Udp => Ok(()),
            Transport::Tcp | Transport::Tls => {
                tcp::flow(&self.0, peer).await.map(drop).map_err(|error| error.to_string())
            }
        }
    }

    /// Whether this node can send to a peer itself, without opening a connection.
    pub fn has_flow(&self, peer: &Peer) -> bool {
        peer.home.is_none() && (peer.transport == Transport::Udp || self.0.flows.open(peer).is_some())
    }

    /// The transport and address family of a URI, without a name lookup. A host name counts as the node's main address.
    pub fn peer_hint(&self, uri: &str) -> Peer {
        let binding = Binding::parse(uri);
        if let Some(flow) = binding.as_ref().and_then(|it| it.flow.as_ref()) {
            return flow.peer();
        }
        let uri = &binding.map_or_else(|| uri.to_owned(), |it| it.first_hop());
        let Some(uri) = Uri::parse(uri) else { return Peer::new(self.local(), Transport::Udp) };
        let received = uri.param("received").and_then(|address| address.parse().ok());
        let written = || Some(SocketAddr::new(uri.host.parse().ok()?, uri.port.unwrap_or(0)));
        Peer::new(received.or_else(written).unwrap_or_else(|| self.local()), Transport::of(&uri))
    }

    /// The address of a URI: the first of [`Stack::resolve_all`].
    pub async fn resolve(&self, uri: &str) -> Result<Peer, String> {
        self.resolve_all(uri).await?.into_iter().next().ok_or_else(|| "no server".to_owned())
    }

    /// The servers of a URI, in the order in which they are tried. A domain may name several in SRV records; a URI with a port or an
    /// address has one.
    ///
    /// # Errors
    /// When the text is no SIP URI, no name has an address that the node can reach, or TLS is not set up.
    pub async fn resolve_all(&self, uri: &str) -> Result<Vec<Peer>, String> {
        rehearsal::check().map_err(|error| error.to_string())?;
        let uri = Uri::parse(uri).filter(|uri| uri.scheme != "tel").ok_or("not a sip: URI")?;
        let transport = Transport::of(&uri);
        if transport == Transport::Tls && self.0.certificates.is_none() {
            return Err("SIP over TLS is off: set media.sip_tls.listen".to_owned());
        }
        let received = uri.param("received").and_then(|address| address.parse().ok());
        if let Some(source) = received.map(|address| Peer::new(address, transport)) {
            if transport == Transport::Udp || self.0.flows.open(&source).is_some() {
                return Ok(vec![source]);
            }
            // A phone has no certificate for its address, so the node cannot call back.
            if transport == Transport::Tls {
                return Err("the phone's TLS connection has ended".to_owned());
            }
        }
        // The certificate is for the domain, whichever server has it (RFC 5922 §4).
        let name: Option<Arc<str>> = (transport == Transport::Tls).then(|| Arc::from(uri.host.as_str()));
        let port = uri.port.unwrap_or(transport.port());
        if let Ok(ip) = uri.host.parse() {
            return Ok(vec![Peer { address: SocketAddr::new(ip, port), transport, name, home: None }]);
        }
        let mut servers = Vec::new();
        if uri.port.is_none() {
            servers = self.0.srv.lookup(&uri.host, transport, || self.0.mint.random()).await;
        }
        if servers.is_empty() {
            servers.push((uri.host.clone(), port));
        }
        let found = servers.iter().map(|(host, port)| self.address_of(host, *port));
        let (found, lost): (Vec<_>, Vec<_>) =
            futures::future::join_all(found).await.into_iter().partition(Result::is_ok);
        match lost.into_iter().find_map(Result::err) {
            Some(why) if found.is_empty() => Err(why),
            _ => {
                let peer = |address| Peer { address, transport, name: name.clone(), home: None };
                Ok(found.into_iter().flatten().map(peer).collect())
            }
        }
    }

    /// Looks a host up, for at most 3 s.
    async fn address_of(&self, host: &str, port: u16) -> Result<SocketAddr, String> {
        let look_up = tokio::net::lookup_host((host, port));
        match deadline::timeout(Duration::from_secs(3), look_up).await {
            Ok(Ok(found)) => {
                let main = self.local().is_ipv4();
                let near = found.filter(|address| self.0.addresses.reach(address.ip()));
                let best = near.min_by_key(|address| address.is_ipv4() != main);
                best.ok_or_else(|| "no address that this node can reach".to_owned())
            }
            Ok(Err(error)) => Err(error.to_string()),
            Err(_) => Err("the name was not resolved in 3 s".to_owned()),
        }
    }
}
