//! One leg: its two sockets, the address of the other side, the audio it plays, and its counts.

use std::collections::VecDeque;
use std::io::ErrorKind;
use std::net::SocketAddr;
use std::ops::Range;
use std::time::{Duration, Instant};

use mio::net::UdpSocket;
use tokio::sync::mpsc;
use tokio::sync::mpsc::error::TrySendError;
use trunkline_model::vocabulary::Key;

use super::dtmf::{DtmfDetector, FeatureKeyReader};
use super::latch::{Latch, Verdict};
use super::player::{Music, Player};
use super::relay::{Outlet, Stamp};
use super::srtp_context::SrtpContext;
use super::tones::Tones;
use super::{LegHandle, PlaneEvent, PlayEnd, ReceivedAudio, RemoteMedia};
use crate::wire::Codec;
use crate::wire::rtp::{HEADER_LEN, Header, PACKET_LEN_MAX, Packet};
use crate::wire::sdp::TELEPHONE_EVENT;
use crate::wire::srtp::Refusal;

/// The counts of a leg. Bytes are payload bytes, without headers.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct LegStats {
    /// Packets received from the peer.
    pub rtp_received_count: u64,
    /// Packets sent to the peer.
    pub rtp_sent_count: u64,
    /// Payload bytes received.
    pub received_bytes: u64,
    /// Payload bytes sent.
    pub sent_bytes: u64,
    /// Packets of the peer that were lost: expected less received (RFC 3550 A.3). Never below 0 here.
    pub lost_count: u64,
    /// Datagrams on the RTP port that are not RTP.
    pub invalid_count: u64,
    /// Packets with a payload type that was not agreed.
    pub other_payload_count: u64,
    /// Packets from a source that is not latched.
    pub other_source_count: u64,
    /// Key presses that could not be relayed, because the other leg has no telephone-event.
    pub unmapped_count: u64,
    /// Packets that were not encrypted with the agreed key.
    pub unauthentic_count: u64,
    /// Encrypted packets that came a second time, or much too late.
    pub replayed_count: u64,
    /// Packets that the system refused to send.
    pub send_failed_count: u64,
    /// Datagrams on the RTCP port.
    pub rtcp_received_count: u64,
}

/// Counts lost packets over all sources that a peer has had (RFC 3550 A.1, A.3).
#[derive(Default)]
struct Tally {
    source: Option<Run>,
    lost_before: u64,
}

struct Run {
    ssrc: u32,
    first: u16,
    /// The highest sequence number less the first.
    span: u64,
    received: u64,
}

impl Tally {
    fn count(&mut self, ssrc: u32, sequence: u16) {
        if let Some(run) = &mut self.source
            && run.ssrc == ssrc
        {
            let highest = run.first.wrapping_add(run.span as u16);
            let step = sequence.wrapping_sub(highest);
            if step <= 3_000 {
                run.span += u64::from(step);
                run.received += 1;
                return;
            }
            if step >= u16::MAX - 100 {
                run.received += 1;
                return;
            }
        }
        self.lost_before = self.lost();
        self.source = Some(Run { ssrc, first: sequence, span: 0, received: 1 });
    }

    fn lost(&self) -> u64 {
        self.lost_before + self.source.as_ref().map_or(0, |run| (run.span + 1).saturating_sub(run.received))
    }
}

/// The audio format that the remote side accepts.
#[derive(Clone, Copy)]
struct Format {
    codec: Codec,
    payload_type: u8,
    telephone_event: Option<u8>,
}

/// The content of a received packet.
#[derive(Clone, Copy)]
pub(super) enum Content {
    Audio(Codec),
    Event,
}

/// A received packet that lies in a buffer.
#[derive(Clone, Copy)]
pub(super) struct Inbound {
    header: Header,
    content: Content,
    payload_start: usize,
    payload_end: usize,
}

impl Inbound {
    /// The codec of the audio in the packet, and where it lies.
    pub(super) fn audio(&self) -> Option<(Codec, Range<usize>)> {
        match self.content {
            Content::Audio(codec) => Some((codec, self.payload_start..self.payload_end)),
            Content::Event => None,
        }
    }
}

/// The result of one read.
pub(super) enum Received {
    /// A packet of the peer. The address is set when this packet latched its source.
    Packet(Inbound, Option<SocketAddr>),
    /// A datagram that was dropped and counted.
    Dropped,
    /// There is nothing more to read now.
    Nothing,
}

pub(super) struct Leg {
    pub(super) handle: LegHandle,
    pub(super) rtp: UdpSocket,
    pub(super) rtcp: UdpSocket,
    pub(super) bridged: Option<LegHandle>,
    /// The room in which the leg hears others.
    pub(super) room: Option<u64>,
    /// A recording that also gets the peer's audio.
    pub(super) ear: Option<mpsc::Sender<ReceivedAudio>>,
    /// Set for an agent that may type commands.
    pub(super) commands: Option<FeatureKeyReader>,
    player: Option<Player>,
    /// The place where the last music stopped.
    music: Option<Music>,
    remote: Option<Format>,
    /// `None` for plain RTP.
    secrecy: Option<Box<SrtpContext>>,
    latch: Latch,
    outlet: Outlet,
    keys: DtmfDetector,
    tones: Tones,
    tally: Tally,
    stats: LegStats,
}

impl Leg {
    pub(super) fn new(
        handle: LegHandle,
        rtp: UdpSocket,
        rtcp: UdpSocket,
        window: Duration,
        random: [u8; 10],
    ) -> Self {
        let [a, b, c, d, e, f, g, h, i, j] = random;
        Self {
            handle,
            rtp,
            rtcp,
            bridged: None,
            room: None,
            ear: None,
            commands: None,
            player: None,
            music: None,
            remote: None,
            secrecy: None,
            latch: Latch::new(window),
            outlet: Outlet::new(
                u32::from_be_bytes([a, b, c, d]),
                // In the lower half: a receiver that misses the first packets must not miss a wrap (RFC 3711 §3.3.1).
                u16::from_be_bytes([e & 0x7f, f]),
                u32::from_be_bytes([g, h, i, j]),
            ),
            keys: DtmfDetector::default(),
            tones: Tones::default(),
            tally: Tally::default(),
            stats: LegStats::default(),
        }
    }

    pub(super) fn set_remote(&mut self, now: Instant, remote: RemoteMedia) {
        let RemoteMedia { address, codec, payload_type, telephone_event, keys } = remote;
        self.latch.signal(now, address);
        SrtpContext::signal(&mut self.secrecy, keys);
        self.remote = Some(Format { codec, payload_type, telephone_event });
    }

    pub(super) fn stats(&self) -> LegStats {
        LegStats { lost_count: self.tally.lost(), ..self.stats }
    }

    /// Replaces what the leg plays. If a prompt was playing, its end is reported as cut.
    pub(super) fn set_player(&mut self, mut player: Option<Player>, events: &mut VecDeque<PlaneEvent>) {
        self.music = self.player.as_ref().and_then(Player::left).or(self.music.take());
        if let (Some(player), Some(music)) = (&mut player, &self.music) {
            player.go_on_from(music);
        }
        let before = std::mem::replace(&mut self.player, player);
        events.extend(before.and_then(|player| player.ended(self.handle, PlayEnd::Cut)));
    }

    /// Sends the packets that are due. Returns when the next one is due.
    pub(super) fn play(
        &mut self,
        now: Instant,
        serial: u64,
        buffer: &mut [u8; PACKET_LEN_MAX],
        events: &mut VecDeque<PlaneEvent>,
    ) -> Option<Instant> {
        let codec = self.remote.map_or(Codec::Pcmu, |remote| remote.codec);
        loop {
            let player = self.player.as_mut().filter(|player| player.serial == serial)?;
            if player.next_at > now {
                return Some(player.next_at);
            }
            let Some(frame) = player.next_frame(now, codec) else {
                let player = self.player.take()?;
                events.extend(player.ended(self.handle, PlayEnd::Finished));
                return None;
            };
            let end = HEADER_LEN + frame.len();
            buffer[HEADER_LEN..end].copy_from_slice(frame);
            let stamp = self.outlet.played(now, serial);
            self.send(stamp, Content::Audio(codec), buffer, HEADER_LEN..end);
        }
    }

    /// Sends 20 ms of a room. A prompt or music on the leg is heard instead.
    pub(super) fn hear(
        &mut self,
        now: Instant,
        serial: u64,
        heard: &[i16],
        buffer: &mut [u8; PACKET_LEN_MAX],
    ) {
        let Some(codec) = self.remote.filter(|_| self.player.is_none()).map(|remote| remote.codec) else {
            return;
        };
        let end = HEADER_LEN + heard.len();
        for (code, sample) in buffer[HEADER_LEN..end].iter_mut().zip(heard) {
            *code = codec.encode(*sample);
        }
        let stamp = self.outlet.played(now, serial);
        self.send(stamp, Content::Audio(codec), buffer, HEADER_LEN..end);
    }

    /// Reads one datagram from the RTP port and checks it.
    pub(super) fn receive(&mut self, now: Instant, buffer: &mut [u8; PACKET_LEN_MAX]) -> Received {
        let (mut length, source) = loop {
            match self.rtp.recv_from(buffer) {
                Ok(datagram) => break datagram,
                Err(error) if error.kind() == ErrorKind::Interrupted => {}
                Err(_) => return Received::Nothing,
            }
        };
        if let Some(secrecy) = &mut self.secrecy {
            match secrecy.open(&mut buffer[..length]) {
                Ok(plain) => length = plain,
                Err(refusal) => {
                    *match refusal {
                        Refusal::NoRtp => &mut self.stats.invalid_count,
                        Refusal::WrongTag => &mut self.stats.unauthentic_count,
                        Refusal::Replayed => &mut self.stats.replayed_count,
                    } += 1;
                    return Received::Dropped;
                }
            }
        }
        let Ok(Packet { header, payload, payload_start }) = Packet::parse(&buffer[..length]) else {
            self.stats.invalid_count += 1;
            return Received::Dropped;
        };
        let Some(content) = self.content_of(header.payload_type) else {
            self.stats.other_payload_count += 1;
            return Received::Dropped;
        };
        let settled = match self.latch.judge(now, source, header.ssrc, header.sequence) {
            Verdict::Accept => None,
            Verdict::Latched => Some(source),
            Verdict::Drop => {
                self.stats.other_source_count += 1;
                return Received::Dropped;
            }
        };
        self.tally.count(header.ssrc, header.sequence);
        self.stats.rtp_received_count += 1;
        self.stats.received_bytes += payload.len() as u64;
        let payload_end = payload_start + payload.len();
        Received::Packet(Inbound { header, content, payload_start, payload_end }, settled)
    }

    /// Gives a packet of audio to the recording, if there is one.
    pub(super) fn tell(&mut self, now: Instant, packet: &Inbound, buffer: &[u8]) {
        let (Some(ear), Content::Audio(codec)) = (&self.ear, packet.content) else { return };
        let Header { ssrc, timestamp, .. } = packet.header;
        let payload = buffer[packet.payload_start..packet.payload_end].into();
        // When the recording is too slow, the packet is lost.
        if let Err(TrySendError::Closed(_)) =
            ear.try_send(ReceivedAudio { at: now, ssrc, timestamp, codec, payload })
        {
            self.ear = None;
        }
    }

    /// The key that this packet reports, if it is the first packet of its press.
    pub(super) fn key(&mut self, now: Instant, packet: &Inbound, buffer: &[u8]) -> Option<Key> {
        match packet.content {
            Content::Event => {
                self.keys.hear(now, &packet.header, &buffer[packet.payload_start..packet.payload_end])
            }
            // One that has telephone-events sends its keys in them.
            Content::Audio(codec)
                if self.bridged.is_none()
                    && self.room.is_none()
                    && self.remote.is_some_and(|remote| remote.telephone_event.is_none()) =>
            {
                self.tones.hear(codec, &buffer[packet.payload_start..packet.payload_end])
            }
            Content::Audio(_) => None,
        }
    }

    /// What a payload type means: the agreed codec, either G.711 codec with its static type (both may follow one
    /// answer), or telephone-event with the peer's number or ours.
    fn content_of(&self, payload_type: u8) -> Option<Content> {
        let remote = self.remote?;
        if payload_type == remote.payload_type {
            return Some(Content::Audio(remote.codec));
        }
        if remote
            .telephone_event
            .is_some_and(|event| payload_type == event || payload_type == TELEPHONE_EVENT)
        {
            return Some(Content::Event);
        }
        Codec::of_payload_type(payload_type).map(Content::Audio)
    }

    pub(super) fn drain_rtcp(&mut self, buffer: &mut [u8; PACKET_LEN_MAX]) {
        loop {
            match self.rtcp.recv_from(buffer) {
                Ok(_) => self.stats.rtcp_received_count += 1,
                Err(error) if error.kind() == ErrorKind::Interrupted => {}
                Err(_) => return,
            }
        }
    }

    /// Sends a packet of the other leg to this leg's peer. Overwrites `buffer`, which holds the packet.
    pub(super) fn relay(&mut self, now: Instant, packet: Inbound, buffer: &mut [u8; PACKET_LEN_MAX]) {
        let Some(remote) = self.remote.filter(|_| self.player.is_none()) else { return };
        if matches!(packet.content, Content::Event) && remote.telephone_event.is_none() {
            self.stats.unmapped_count += 1;
            return;
        }
        let payload = packet.payload_start..packet.payload_end;
        if let Content::Audio(from) = packet.content
            && from != remote.codec
        {
            let table = from.table_to(remote.codec);
            for code in &mut buffer[payload.clone()] {
                *code = table[usize::from(*code)];
            }
        }
        let stamp = self.outlet.relayed(now, &packet.header);
        self.send(stamp, packet.content, buffer, payload);
    }

    /// Writes the RTP header in front of the payload, and sends both, encrypted if the leg has keys.
    fn send(
        &mut self,
        stamp: Stamp,
        content: Content,
        buffer: &mut [u8; PACKET_LEN_MAX],
        payload: Range<usize>,
    ) {
        let (Some(remote), Some(target)) = (self.remote, self.latch.target()) else { return };
        let payload_type = match content {
            Content::Audio(_) => remote.payload_type,
            Content::Event => remote.telephone_event.unwrap_or(TELEPHONE_EVENT),
        };
        let Stamp { ssrc, sequence, timestamp, marker } = stamp;
        let header = Header { marker, payload_type, sequence, timestamp, ssrc };
        let start = payload.start - HEADER_LEN;
        buffer[start..payload.start].copy_from_slice(&header.to_bytes());
        let mut end = payload.end;
        if let Some(secrecy) = &mut self.secrecy {
            // A packet that the other leg sent twice goes out once.
            let Some(sealed) = secrecy.seal(buffer, start..end) else { return };
            end = sealed;
        }
        match self.rtp.send_to(&buffer[start..end], target) {
            Ok(_) => {
                self.stats.rtp_sent_count += 1;
                self.stats.sent_bytes += payload.len() as u64;
            }
            Err(_) => self.stats.send_failed_count += 1,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::Tally;

    #[test]
    fn lost_is_expected_less_received() {
        for (what, packets, lost) in [
            ("nothing", vec![], 0),
            ("whole", vec![(1, 65_534), (1, 65_535), (1, 0), (1, 1)], 0),
            ("a hole", vec![(1, 10), (1, 13)], 2),
            ("a hole filled late", vec![(1, 10), (1, 13), (1, 11)], 1),
            ("doubled", vec![(1, 10), (1, 10), (1, 11)], 0),
            ("a new source", vec![(1, 10), (1, 12), (2, 500), (2, 502)], 2),
            ("a restarted source", vec![(1, 10), (1, 12), (1, 30_000), (1, 30_002)], 2),
        ] {
            let mut tally = Tally::default();
            for (ssrc, sequence) in packets {
                tally.count(ssrc, sequence);
            }
            assert_eq!(tally.lost(), lost, "{what}");
        }
    }
}
