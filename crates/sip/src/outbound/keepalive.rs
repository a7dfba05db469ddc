//! Keep-alives of flows (RFC 5626 §4.4): CRLF and STUN pings of phones, and TCP keep-alives that detect a dead connection.

use std::io;
use std::net::{IpAddr, SocketAddr};
use std::time::Duration;

use socket2::{SockRef, TcpKeepalive};
use tokio::net::TcpStream;

/// A ping, on a connection or in a datagram.
pub const PING: &[u8] = b"\r\n\r\n";
/// The answer to [`PING`].
pub const PONG: &[u8] = b"\r\n";

/// A connection is probed after this much silence, and again at this interval. It also keeps a NAT's entry alive.
const PROBE_INTERVAL: Duration = Duration::from_secs(10);
/// A connection is closed when data or probes stay unacknowledged for this long.
#[cfg(target_os = "linux")]
const UNACKNOWLEDGED_MAX: Duration = Duration::from_secs(30);

/// STUN's magic cookie (RFC 5389 §6).
const COOKIE: [u8; 4] = [0x21, 0x12, 0xa4, 0x42];

/// Makes the kernel close a connection whose peer has vanished. Without this it takes about 15 minutes, or for ever while idle.
pub fn watch(stream: &TcpStream) -> io::Result<()> {
    let socket = SockRef::from(stream);
    #[cfg(target_os = "linux")]
    socket.set_tcp_user_timeout(Some(UNACKNOWLEDGED_MAX))?;
    socket.set_tcp_keepalive(&TcpKeepalive::new().with_time(PROBE_INTERVAL).with_interval(PROBE_INTERVAL))
}

/// The answer to a datagram that is a ping: CRLF, or a STUN Binding request (RFC 5626 §8).
pub fn pong(datagram: &[u8], source: SocketAddr) -> Option<Vec<u8>> {
    if datagram == PING {
        return Some(PONG.to_vec());
    }
    let header = datagram.get(..20).filter(|it| it[..2] == [0, 1] && it[4..8] == COOKIE)?;
    let (family, ip) = match source.ip().to_canonical() {
        IpAddr::V4(ip) => (1, ip.octets().to_vec()),
        IpAddr::V6(ip) => (2, ip.octets().to_vec()),
    };
    // XOR-MAPPED-ADDRESS: the port is masked with the cookie, the address with the cookie and the transaction id.
    let (mask, len) = (&header[4..], 4 + ip.len() as u8);
    let mut response = vec![1, 1, 0, 4 + len];
    response.extend(mask);
    response.extend([0, 0x20, 0, len, 0, family]);
    response.extend(source.port().to_be_bytes().iter().zip(mask).map(|(byte, mask)| byte ^ mask));
    response.extend(ip.iter().zip(mask).map(|(byte, mask)| byte ^ mask));
    Some(response)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_stun_ping_is_told_its_source_address() {
        let id = "2112a442000102030405060708090a0b";
        let (ping, source) =
            (hex::decode(format!("00010000{id}")).unwrap(), "192.0.2.1:32853".parse().unwrap());
        let expected = format!("0101000c{id}002000080001a147e112a643");
        assert_eq!(pong(&ping, source).map(hex::encode), Some(expected));
        assert_eq!(pong(&ping[..19], source), None);
        assert_eq!(pong(b"OPTIONS sip:x SIP/2.0\r\n\r\n", source), None);
        assert_eq!(pong(PING, source).as_deref(), Some(PONG));
    }
}
