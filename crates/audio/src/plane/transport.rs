//! The two sockets of a leg: which datagrams it accepts, where it sends, and their encryption.

use std::io::ErrorKind;
use std::net::SocketAddr;
use std::ops::Range;
use std::time::{Duration, Instant};

use mio::net::UdpSocket;

use super::RemoteMedia;
use super::latch::Latch;
use super::srtp_context::SrtpContext;
use super::stats::LegStats;
use crate::wire::rtcp::Report;
use crate::wire::sdp::RtcpRoute;
use crate::wire::srtp::SrtpError;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Port {
    Rtp,
    Rtcp,
}

pub(super) struct Transport {
    rtp: UdpSocket,
    rtcp: UdpSocket,
    pub(super) latch: Latch,
    signalled: Option<(SocketAddr, RtcpRoute)>,
    /// Where the peer's RTCP comes from, when it is not multiplexed.
    rtcp_source: Option<SocketAddr>,
    /// `None` for plain RTP.
    srtp: Option<Box<SrtpContext>>,
}

impl Transport {
    pub(super) fn new(rtp: UdpSocket, rtcp: UdpSocket, latch_window: Duration) -> Self {
        Self { rtp, rtcp, latch: Latch::new(latch_window), signalled: None, rtcp_source: None, srtp: None }
    }

    pub(super) fn signal(&mut self, now: Instant, remote: &RemoteMedia) {
        self.latch.signalling_ip = remote.signalling_ip.or(self.latch.signalling_ip);
        self.latch.signal(now, remote.address);
        let signalled = Some((remote.address, remote.rtcp));
        if std::mem::replace(&mut self.signalled, signalled) != signalled {
            self.rtcp_source = None;
        }
        SrtpContext::signal(&mut self.srtp, remote.keys);
    }

    /// The length and source of the next datagram. `None` when there is none now.
    pub(super) fn receive(&self, port: Port, buffer: &mut [u8]) -> Option<(usize, SocketAddr)> {
        let socket = if port == Port::Rtp { &self.rtp } else { &self.rtcp };
        loop {
            match socket.recv_from(buffer) {
                Err(error) if error.kind() == ErrorKind::Interrupted => {}
                received => return received.ok(),
            }
        }
    }

    /// Decrypts an RTP datagram in place, and returns its plain length. A refused one is counted.
    pub(super) fn open_rtp(&mut self, datagram: &mut [u8], stats: &mut LegStats) -> Option<usize> {
        let Some(srtp) = &mut self.srtp else { return Some(datagram.len()) };
        srtp.opener.open(datagram).map_err(|error| count(error, stats)).ok()
    }

    /// Reads an RTCP datagram, with its block about the stream `ours`. A refused one is counted.
    ///
    /// The peer's reports come from an address that the leg sends to. Behind a NAT they come from another port of the same host,
    /// and are known by `peer_ssrc`.
    pub(super) fn open_rtcp(
        &mut self,
        (port, source): (Port, SocketAddr),
        datagram: &mut [u8],
        (ours, peer_ssrc): (u32, Option<u32>),
        stats: &mut LegStats,
    ) -> Option<Report> {
        let length = match &mut self.srtp {
            Some(srtp) => srtp.opener.open_rtcp(datagram).map_err(|error| count(error, stats)).ok()?,
            None => datagram.len(),
        };
        let Some(report) = Report::parse(&datagram[..length], ours) else {
            stats.invalid_count += 1;
            return None;
        };
        let target = self.latch.target();
        let known = target == Some(source) || self.rtcp_target().is_some_and(|(_, it)| it == source);
        let same_host = target.is_some_and(|it| it.ip() == source.ip());
        if !(known || (same_host && peer_ssrc == Some(report.ssrc))) {
            stats.other_source_count += 1;
            return None;
        }
        if port == Port::Rtcp {
            self.rtcp_source = Some(source);
        }
        stats.rtcp_received_count += 1;
        Some(report)
    }

    /// From which port and to which address RTCP goes. `None` behind a NAT until the peer's RTCP shows its mapping.
    fn rtcp_target(&self) -> Option<(Port, SocketAddr)> {
        let ((signalled, route), target) = self.signalled.zip(self.latch.target())?;
        match route {
            RtcpRoute::Multiplexed => Some((Port::Rtp, target)),
            RtcpRoute::Separate(address) => {
                let direct = (target.ip() == signalled.ip() && address.port() != 0).then_some(address);
                self.rtcp_source.or(direct).map(|address| (Port::Rtcp, address))
            }
        }
    }

    /// Sends the RTP packet that lies in `buffer`, encrypted if the leg has keys. Returns whether the system took it, or `None`
    /// when it must not be sent.
    pub(super) fn send_rtp(&mut self, buffer: &mut [u8], packet: Range<usize>) -> Option<bool> {
        let end = match &mut self.srtp {
            Some(srtp) => srtp.sealer.seal(buffer, packet.clone())?,
            None => packet.end,
        };
        Some(self.rtp.send_to(&buffer[packet.start..end], self.latch.target()?).is_ok())
    }

    /// As [`Transport::send_rtp`], for a compound RTCP packet.
    pub(super) fn send_rtcp(&mut self, packet: Vec<u8>) -> Option<bool> {
        let (port, target) = self.rtcp_target()?;
        let packet = match &mut self.srtp {
            Some(srtp) => srtp.sealer.seal_rtcp(packet)?,
            None => packet,
        };
        let socket = if port == Port::Rtp { &self.rtp } else { &self.rtcp };
        Some(socket.send_to(&packet, target).is_ok())
    }
}

fn count(error: SrtpError, stats: &mut LegStats) {
    *match error {
        SrtpError::Malformed => &mut stats.invalid_count,
        SrtpError::Unauthentic => &mut stats.unauthentic_count,
        SrtpError::Replayed => &mut stats.replayed_count,
    } += 1;
}
