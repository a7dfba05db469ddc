//! Pairs of UDP ports: an even one for RTP, and the next one for RTCP (RFC 3550 §11).

use std::net::{IpAddr, SocketAddr, UdpSocket};
use std::sync::atomic::{AtomicU32, Ordering};

use super::PlaneError;

/// How often the system may choose a port that does not fit.
const EPHEMERAL_ATTEMPT_COUNT_MAX: usize = 64;

/// The two sockets of a leg. They do not block.
pub(super) struct Sockets {
    pub(super) rtp: UdpSocket,
    pub(super) rtcp: UdpSocket,
    pub(super) local: SocketAddr,
}

/// The range of ports. Pairs are used in turn, so that each rests before it is used again.
pub(super) struct Ports {
    min: u16,
    max: u16,
    next: AtomicU32,
}

impl Ports {
    pub(super) fn new(min: u16, max: u16) -> Self {
        Self { min, max, next: AtomicU32::new(0) }
    }

    pub(super) fn bind(&self, ip: IpAddr) -> Result<Sockets, PlaneError> {
        let none_free = || PlaneError::NoPort { ip, min: self.min, max: self.max };
        if self.min == 0 {
            return self.bind_ephemeral(ip)?.ok_or_else(none_free);
        }
        let pair_count = (u32::from(self.max) - u32::from(self.min)).div_ceil(2);
        for _ in 0..pair_count {
            let index = self.next.fetch_add(1, Ordering::Relaxed) % pair_count;
            let port = self.min + (index * 2) as u16;
            if let (Some(rtp), Some(rtcp)) = (open(ip, port)?, open(ip, port + 1)?) {
                return Sockets::new(rtp, rtcp);
            }
        }
        Err(none_free())
    }

    /// Asks the system for ports until the other one of its pair is free. Ports that do not fit stay open until
    /// then, so that the system does not choose them again.
    fn bind_ephemeral(&self, ip: IpAddr) -> Result<Option<Sockets>, PlaneError> {
        let mut unfit = Vec::new();
        for _ in 0..EPHEMERAL_ATTEMPT_COUNT_MAX {
            let Some(first) = open(ip, 0)? else { return Ok(None) };
            let port = first.local_addr().map_err(|source| system("read a media port", source))?.port();
            if let Some(other) = open(ip, port ^ 1)? {
                let (rtp, rtcp) = if port % 2 == 0 { (first, other) } else { (other, first) };
                return Sockets::new(rtp, rtcp).map(Some);
            }
            unfit.push(first);
        }
        Ok(None)
    }
}

/// Holds the packets of 10 s, and the digits among them, while this process is paused. Linux doubles the value, and counts some 830
/// bytes for a small packet. It is the most that the default `net.core.rmem_max` allows.
const RECEIVE_BUFFER_BYTES: usize = 212_992;

impl Sockets {
    fn new(rtp: UdpSocket, rtcp: UdpSocket) -> Result<Self, PlaneError> {
        let prepared = rtp.set_nonblocking(true).and_then(|()| rtcp.set_nonblocking(true));
        prepared.map_err(|source| system("prepare a media port", source))?;
        // A call works with the default buffer too.
        let _ = socket2::SockRef::from(&rtp).set_recv_buffer_size(RECEIVE_BUFFER_BYTES);
        let local = rtp.local_addr().map_err(|source| system("read a media port", source))?;
        Ok(Self { rtp, rtcp, local })
    }
}

/// Opens a port. `None` when it is taken.
fn open(ip: IpAddr, port: u16) -> Result<Option<UdpSocket>, PlaneError> {
    match UdpSocket::bind((ip, port)) {
        Ok(socket) => Ok(Some(socket)),
        Err(error) if error.kind() == std::io::ErrorKind::AddrInUse => Ok(None),
        Err(source) => Err(system("open a media port", source)),
    }
}

fn system(attempt: &'static str, source: std::io::Error) -> PlaneError {
    PlaneError::System { attempt, source }
}
