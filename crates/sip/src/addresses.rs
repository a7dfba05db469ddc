//! The node's own addresses for SIP: one, or an IPv4 and an IPv6 one.

use std::io;
use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;

use tokio::net::{TcpListener, UdpSocket};

use super::peer::{Peer, Transport};

/// How often the system may choose a port that is taken for another socket.
const ATTEMPT_COUNT_MAX: usize = 32;

pub(super) struct LocalAddress {
    pub udp: Arc<UdpSocket>,
    pub local: SocketAddr,
    /// The address advertised to peers.
    pub advertised: SocketAddr,
}

/// The node's addresses, the main one first. Not empty.
pub(super) struct LocalAddresses {
    all: Vec<LocalAddress>,
    tls_port: Option<u16>,
}

impl LocalAddresses {
    /// `advertised` is for the main address.
    pub fn new(
        udp: Vec<UdpSocket>,
        advertised: Option<SocketAddr>,
        tls_port: Option<u16>,
    ) -> io::Result<Self> {
        let mut advertised = advertised;
        let address = |udp: UdpSocket| {
            let local = udp.local_addr()?;
            let public = advertised.take().unwrap_or(local);
            let port = if public.port() == 0 { local.port() } else { public.port() };
            Ok(LocalAddress { udp: Arc::new(udp), local, advertised: SocketAddr::new(public.ip(), port) })
        };
        let all = udp.into_iter().map(address).collect::<io::Result<_>>()?;
        Ok(Self { all, tls_port })
    }

    pub fn all(&self) -> &[LocalAddress] {
        &self.all
    }

    pub fn main(&self) -> &LocalAddress {
        &self.all[0]
    }

    pub fn tls_port(&self) -> Option<u16> {
        self.tls_port
    }

    /// The address from which the node talks to `ip`.
    pub fn near(&self, ip: IpAddr) -> &LocalAddress {
        self.all.iter().find(|address| address.local.is_ipv4() == ip.is_ipv4()).unwrap_or_else(|| self.main())
    }

    /// Whether the node has an address from which it can talk to `ip`.
    pub fn reach(&self, ip: IpAddr) -> bool {
        self.near(ip).local.is_ipv4() == ip.is_ipv4()
    }

    /// The address advertised to a peer, for its transport and IP family.
    pub fn advertised_to(&self, peer: &Peer) -> SocketAddr {
        let mut advertised = self.near(peer.address.ip()).advertised;
        if let (Transport::Tls, Some(port)) = (peer.transport, self.tls_port) {
            advertised.set_port(port);
        }
        advertised
    }
}

#[derive(Debug)]
pub struct BindError {
    pub address: SocketAddr,
    pub source: io::Error,
}

impl BindError {
    pub(super) fn at(address: SocketAddr) -> impl FnOnce(io::Error) -> Self {
        move |source| Self { address, source }
    }
}

/// Opens UDP and TCP on the same port of every address. With port 0 it tries several ports, because another program may have
/// one of the sockets.
pub(super) async fn bind(ips: &[IpAddr], port: u16) -> Result<(Vec<UdpSocket>, Vec<TcpListener>), BindError> {
    let mut attempts = if port == 0 { ATTEMPT_COUNT_MAX } else { 1 };
    loop {
        match bind_all(ips, port).await {
            Err(_) if attempts > 1 => attempts -= 1,
            bound => return bound,
        }
    }
}

/// Holds a quarter of a second of a flood of INVITEs, among which the BYEs of live calls would otherwise be dropped.
const RECEIVE_BUFFER_BYTES: usize = 2 << 20;

async fn bind_all(ips: &[IpAddr], port: u16) -> Result<(Vec<UdpSocket>, Vec<TcpListener>), BindError> {
    let tcp = bind_tcp(ips, port).await?;
    let mut udp = Vec::new();
    for (ip, listener) in ips.iter().zip(&tcp) {
        let address = listener.local_addr().map_err(BindError::at(SocketAddr::new(*ip, port)))?;
        let socket = UdpSocket::bind(address).await.map_err(BindError::at(address))?;
        // The system grants at most `net.core.rmem_max`, and a smaller buffer works too.
        let _ = socket2::SockRef::from(&socket).set_recv_buffer_size(RECEIVE_BUFFER_BYTES);
        udp.push(socket);
    }
    Ok((udp, tcp))
}

/// Opens TCP on the same port of every address.
pub(super) async fn bind_tcp(ips: &[IpAddr], port: u16) -> Result<Vec<TcpListener>, BindError> {
    let (mut listeners, mut port) = (Vec::new(), port);
    for ip in ips {
        let address = SocketAddr::new(*ip, port);
        let listener = TcpListener::bind(address).await.map_err(BindError::at(address))?;
        port = listener.local_addr().map_err(BindError::at(address))?.port();
        listeners.push(listener);
    }
    Ok(listeners)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn an_error_names_the_one_address_of_several_that_is_taken() {
        let (v4, v6): (IpAddr, IpAddr) = ("127.0.0.1".parse().unwrap(), "::1".parse().unwrap());
        let (_udp, taken) = bind(&[v6], 0).await.unwrap();
        let address = taken[0].local_addr().unwrap();
        assert_eq!(bind_tcp(&[v6], address.port()).await.unwrap_err().address, address);
        // The IPv4 address may have the same port taken by another program.
        let error = bind(&[v4, v6], address.port()).await.unwrap_err();
        assert_eq!((error.address.port(), error.source.kind()), (address.port(), io::ErrorKind::AddrInUse));
    }
}
