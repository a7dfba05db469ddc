//! The audio of one call between the home node and the contact's node: plain RTP with PCMU, and DTMF as in RFC 4733.

use std::collections::VecDeque;
use std::io;
use std::net::{IpAddr, SocketAddr};
use std::time::{Duration, Instant};

use tokio::net::UdpSocket;
use trunkline_model::vocabulary::Key;

use super::audio::{Frame, Restamper};
use crate::node::Node;
use crate::wire::Codec;
use crate::wire::g711::FRAME_LEN;
use crate::wire::rtcp::{self, Report, ReportBlock};
use crate::wire::rtp::{Header, PACKET_LEN_MAX, Packet};
use crate::wire::sdp::NegotiatedAudio;

/// A digit takes the place of 11 frames: 5 of the tone, 3 that repeat its end, and a pause.
const TONE_FRAMES: u16 = 5;
const EVENT_FRAMES: u16 = TONE_FRAMES + 3;
const DIGIT_FRAMES: u16 = EVENT_FRAMES + 3;
const DIGIT_COUNT_MAX: usize = 64;

pub(super) struct RtpStream {
    socket: UdpSocket,
    pub local: SocketAddr,
    agreed: Option<NegotiatedAudio>,
    /// The address of the contact's node in SIP. Behind a NAT its audio comes from there, and not from its SDP address.
    signalling_ip: IpAddr,
    ssrc: u32,
    stream: Restamper,
    digits: VecDeque<Key>,
    /// The timestamp at which the first of `digits` began, and how many frames it has had.
    digit: Option<(u32, u16)>,
    /// The SSRC of the contact's node, and its highest sequence with the count of wraps.
    received: Option<(u32, u32)>,
    /// The time in the last sender report of the contact's node, and when it arrived.
    sender_report: Option<(u32, Instant)>,
}

impl RtpStream {
    /// Binds an even port of the node's RTP range, which the operator's firewall has open.
    pub fn open(node: &Node) -> io::Result<Self> {
        let (min, max) = (u64::from(node.config.plane.port_min), u64::from(node.config.plane.port_max));
        let random = node.platform.mint.random();
        let count = if min == 0 { 1 } else { (max - min).div_ceil(2) };
        let mut ports = (0..count).map(|nth| (min + (random % count + nth) % count * 2) as u16);
        let socket = ports.find_map(|port| std::net::UdpSocket::bind((node.audio.ip, port)).ok());
        let socket = socket.ok_or(io::ErrorKind::AddrInUse)?;
        socket.set_nonblocking(true)?;
        Ok(Self {
            local: socket.local_addr()?,
            socket: UdpSocket::from_std(socket)?,
            agreed: None,
            signalling_ip: node.audio.ip,
            ssrc: node.platform.mint.random() as u32,
            stream: Restamper::new(random, Instant::now()),
            digits: VecDeque::new(),
            digit: None,
            received: None,
            sender_report: None,
        })
    }

    pub fn agree(&mut self, agreed: NegotiatedAudio, signalling_ip: IpAddr) {
        (self.agreed, self.signalling_ip) = (Some(agreed), signalling_ip);
    }

    /// The next packet of the contact's node. `None` for one that is no audio. Safe to cancel.
    pub async fn receive(&mut self) -> Option<Frame> {
        let mut buffer = [0; PACKET_LEN_MAX];
        loop {
            let Ok((len, source)) = self.socket.recv_from(&mut buffer).await else { continue };
            let Some(agreed) = &mut self.agreed else { continue };
            let known = [agreed.remote.ip(), self.signalling_ip, self.local.ip()].contains(&source.ip());
            if !known || source.port() != agreed.remote.port() {
                continue;
            }
            agreed.remote = source;
            if rtcp::is_rtcp(&buffer[..len]) {
                if let Some(sender) = Report::parse(&buffer[..len], self.ssrc).and_then(|it| it.sender) {
                    self.sender_report = Some(((sender.ntp_time >> 16) as u32, Instant::now()));
                }
                continue;
            }
            let Ok(Packet { header, payload, .. }) = Packet::parse(&buffer[..len]) else { continue };
            let highest =
                self.received.filter(|it| it.0 == header.ssrc).map_or(header.sequence.into(), |it| it.1);
            let ahead = header.sequence.wrapping_sub(highest as u16) as i16;
            self.received = Some((header.ssrc, highest.wrapping_add(ahead.max(0) as u32)));
            return (header.payload_type == agreed.payload_type).then(|| Frame {
                source: (u64::from(source.port()) << 32) | u64::from(header.ssrc),
                sequence: header.sequence,
                timestamp: header.timestamp,
                payload: payload.to_vec(),
            });
        }
    }

    /// Passes the browser's reception on as a receiver report, so that the contact's node measures the whole way.
    pub fn report(&self, lost_count: u64, jitter: u32, round_trip: Duration) {
        let (Some(agreed), Some((ssrc, highest_sequence))) = (self.agreed, self.received) else { return };
        // The receiver subtracts the delay from its round trip, so a shorter delay adds the browser's round trip.
        let delayed =
            self.sender_report.and_then(|(time, at)| Some((time, at.elapsed().checked_sub(round_trip)?)));
        let (last_sender_report, delay) = delayed.unwrap_or_default();
        let block = ReportBlock {
            ssrc,
            lost_count: lost_count as i32,
            highest_sequence,
            jitter,
            last_sender_report,
            delay: (delay.as_secs_f64() * 65_536.0) as u32,
            ..ReportBlock::default()
        };
        let report = Report { ssrc: self.ssrc, sender: None, block: Some(block) };
        let _ = self.socket.try_send_to(&report.to_bytes("webrtc", false), agreed.remote);
    }

    /// Queues a digit. The frames of the microphone pace it.
    pub fn send_digit(&mut self, key: Key) {
        if self.digits.len() < DIGIT_COUNT_MAX {
            self.digits.push_back(key);
        }
    }

    pub fn send(&mut self, mut frame: Frame, muted: bool) {
        let Some(agreed) = self.agreed.filter(|it| it.direction.sends()) else { return self.stream.skip() };
        let Some(position) = self.stream.place(&frame, Instant::now()) else { return };
        let mut header = Header {
            marker: position.marker,
            payload_type: agreed.payload_type,
            sequence: position.sequence as u16,
            timestamp: position.timestamp,
            ssrc: self.ssrc,
        };
        if muted {
            frame.payload.fill(Codec::Pcmu.silence());
        }
        if let (Some(key), Some(payload_type)) = (self.digits.front().copied(), agreed.telephone_event) {
            let (timestamp, done) = self.digit.unwrap_or((position.timestamp, 0));
            self.digit = (done + 1 < DIGIT_FRAMES).then_some((timestamp, done + 1));
            if self.digit.is_none() {
                self.digits.pop_front();
            }
            if done < EVENT_FRAMES {
                let [high, low] = ((done + 1).min(TONE_FRAMES) * FRAME_LEN as u16).to_be_bytes();
                let end_and_volume = if done >= TONE_FRAMES { 0x8a } else { 0x0a };
                frame.payload = vec![key.event(), end_and_volume, high, low];
                header = Header { marker: done == 0, payload_type, timestamp, ..header };
            }
        }
        // A packet that the system does not take is lost like any other, and the contact's node counts it.
        let _ = self.socket.try_send_to(&[&header.to_bytes()[..], &frame.payload].concat(), agreed.remote);
    }
}
