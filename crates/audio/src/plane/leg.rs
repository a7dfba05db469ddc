//! One leg: what it does with the packets that it receives, and what it sends.

use std::collections::VecDeque;
use std::net::SocketAddr;
use std::ops::Range;
use std::time::{Duration, Instant};

use tokio::sync::mpsc;
use tokio::sync::mpsc::error::TrySendError;
use trunkline_model::facts::LegQuality;
use trunkline_model::vocabulary::Key;

use super::dtmf::{DtmfFrame, DtmfSender, EventDetector, FeatureKeyReader, ToneDetector};
use super::greeting::GreetingDetector;
use super::latch::Verdict;
use super::outbound::{OutboundStream, Stamp, new_session_id, unix_time};
use super::player::{MusicPosition, Player};
use super::rtcp_session::RtcpSession;
use super::stats::LegStats;
use super::transport::{Port, Transport};
use super::{LegHandle, PlaneEvent, PlayEnd, ReceivedAudio, RemoteMedia};
use crate::wire::g711::FRAME_LEN;
use crate::wire::g722::{self, G722};
use crate::wire::rtp::{HEADER_LEN, Header, PACKET_LEN_MAX, Packet};
use crate::wire::sdp::TELEPHONE_EVENT;
use crate::wire::{Codec, rtcp};

/// How often a leg checks whether a report or a keepalive is due.
pub(super) const TICK: Duration = Duration::from_secs(1);
/// A leg that has sent nothing for this long sends a packet of silence. Peers end a call after some seconds without RTP, and NATs
/// forget its mapping (RFC 6263).
const KEEPALIVE_AFTER: Duration = Duration::from_millis(900);
/// The serial of the DTMF sender among the generators of a stream. No player or mixer has it.
const DTMF_SERIAL: u64 = u64::MAX;
/// Where a generator puts its 20 ms in the buffer.
const FRAME_RANGE: Range<usize> = HEADER_LEN..HEADER_LEN + FRAME_LEN;

pub(super) type Buffer = [u8; PACKET_LEN_MAX];

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Content {
    Audio(Codec),
    Event,
}

/// A received packet that lies in the shard's buffer.
pub(super) struct Inbound {
    pub(super) header: Header,
    pub(super) content: Content,
    pub(super) payload: Range<usize>,
}

pub(super) enum Received {
    /// A packet of the peer. The address is set when this packet latched its source.
    Packet(Inbound, Option<SocketAddr>),
    /// A packet of the peer's stream that the leg cannot use, such as comfort noise.
    Skipped,
    /// RTCP, or a datagram that was dropped and counted.
    Other,
    /// There is nothing more to read now.
    Nothing,
}

pub(super) struct Leg {
    pub(super) handle: LegHandle,
    pub(super) bridged: Option<LegHandle>,
    /// The serial of the mixer in which the leg hears others.
    pub(super) mixer: Option<u64>,
    /// A recording that also gets the peer's audio.
    pub(super) tap: Option<mpsc::Sender<ReceivedAudio>>,
    /// Set for an agent's leg, on which feature keys are read.
    pub(super) feature_keys: Option<FeatureKeyReader>,
    /// Set for the leg of a campaign's lead.
    pub(super) greeting: Option<Box<GreetingDetector>>,
    pub(super) muted: bool,
    pub(super) outbound: OutboundStream,
    transport: Transport,
    /// `None` until signalling has named the peer.
    peer: Option<Peer>,
    player: Option<Player>,
    music: Option<MusicPosition>,
    events: EventDetector,
    tones: ToneDetector,
    dtmf: DtmfSender,
    /// The timestamp of the telephone-event that is being sent.
    event_timestamp: u32,
    /// The G.722 decoder and encoder, once they are needed.
    g722: [Option<Box<G722>>; 2],
    /// Random numbers: for the numbering of packets, the spread of reports, and the CNAME (RFC 7022 §4.2).
    random: [u64; 3],
    stats: LegStats,
    heard_at: Option<Instant>,
}

struct Peer {
    remote: RemoteMedia,
    rtcp: RtcpSession,
}

impl Leg {
    pub(super) fn new(handle: LegHandle, transport: Transport, random: [u64; 4]) -> Self {
        let [ssrc, random @ ..] = random;
        Self {
            handle,
            bridged: None,
            mixer: None,
            tap: None,
            feature_keys: None,
            greeting: None,
            muted: false,
            outbound: OutboundStream::new(ssrc as u32),
            transport,
            peer: None,
            player: None,
            music: None,
            events: EventDetector::default(),
            tones: ToneDetector::default(),
            dtmf: DtmfSender::default(),
            event_timestamp: 0,
            g722: [None, None],
            random,
            stats: LegStats::default(),
            heard_at: None,
        }
    }

    /// Returns whether this is the leg's first peer, from which on it needs [`Leg::tick`].
    pub(super) fn set_remote(&mut self, now: Instant, remote: RemoteMedia) -> bool {
        self.transport.signal(now, &remote);
        let Some(peer) = &mut self.peer else {
            self.peer = Some(Peer { remote, rtcp: RtcpSession::new(now, unix_time(), self.random[1]) });
            return true;
        };
        if peer.remote.held && !remote.held {
            self.transport.latch.reopen(now);
            // Some peers number the packets that they do not send.
            peer.rtcp.reception.restart();
        }
        peer.remote = remote;
        false
    }

    pub(super) fn stats(&self, now: Instant) -> LegStats {
        let quality = self.peer.as_ref().map(|Peer { remote, rtcp }| LegQuality {
            codec: if remote.g722 { g722::NAME } else { remote.codec.name() }.to_owned(),
            encrypted: remote.keys.is_some(),
            ..rtcp.quality(now)
        });
        let lost_count = quality.as_ref().map_or(0, |it| it.inbound_lost_count);
        let silent_for = self.heard_at.map(|at| now.saturating_duration_since(at));
        let confirmed_at = self.peer.as_ref().and_then(|peer| peer.rtcp.confirmed_at);
        let confirmed_ago = confirmed_at.map(|at| now.saturating_duration_since(at));
        LegStats { lost_count, silent_for, confirmed_ago, quality, ..self.stats.clone() }
    }

    /// Whether the leg hears music, so that no other leg hears it.
    pub(super) fn on_hold(&self) -> bool {
        self.player.as_ref().is_some_and(Player::plays_music)
    }

    pub(super) fn takes_events(&self) -> bool {
        self.peer.as_ref().is_some_and(|peer| peer.remote.telephone_event.is_some())
    }

    /// Reads one datagram from a port, checks it, and transcodes G.722.
    pub(super) fn receive(&mut self, now: Instant, port: Port, buffer: &mut Buffer) -> Received {
        let Some((length, source)) = self.transport.receive(port, buffer) else { return Received::Nothing };
        let Some(Peer { remote, rtcp }) = &mut self.peer else {
            self.stats.other_source_count += 1;
            return Received::Other;
        };
        let datagram = &mut buffer[..length];
        if port == Port::Rtcp || rtcp::is_rtcp(datagram) {
            let ssrcs = (self.outbound.ssrc, rtcp.reception.ssrc());
            if let Some(report) = self.transport.open_rtcp((port, source), datagram, ssrcs, &mut self.stats) {
                rtcp.receive(now, &report, &self.outbound);
            }
            return Received::Other;
        }
        let Some(length) = self.transport.open_rtp(datagram, &mut self.stats) else { return Received::Other };
        let Ok(Packet { header, payload, payload_start }) = Packet::parse(&buffer[..length]) else {
            self.stats.invalid_count += 1;
            return Received::Other;
        };
        let payload = payload_start..payload_start + payload.len();
        let Some((content, transcoded)) = content_of(remote, header.payload_type) else {
            self.stats.other_payload_count += 1;
            if self.transport.latch.target() != Some(source) || rtcp.reception.ssrc() != Some(header.ssrc) {
                return Received::Other;
            }
            rtcp.reception.count(&header);
            self.heard_at = Some(now);
            return Received::Skipped;
        };
        let latched = match self.transport.latch.check_source(now, source, header.ssrc, header.sequence) {
            Verdict::Accept => None,
            Verdict::Latched => Some(source),
            Verdict::Drop => {
                self.stats.other_source_count += 1;
                return Received::Other;
            }
        };
        let newest = rtcp.reception.count(&header);
        if content != Content::Event {
            let clock = rtcp.clock(now);
            rtcp.reception.jitter.update(clock, header.timestamp, header.marker);
        }
        self.stats.rtp_received_count += 1;
        self.heard_at = Some(now);
        self.stats.received_bytes += payload.len() as u64;
        if remote.held {
            return Received::Skipped;
        }
        if transcoded {
            // The decoder has state, so it cannot take a late packet.
            if !newest {
                return Received::Other;
            }
            let decoder = self.g722[0].get_or_insert_default();
            buffer[payload.clone()]
                .iter_mut()
                .for_each(|code| *code = remote.codec.encode(decoder.decode(*code)));
        }
        Received::Packet(Inbound { header, content, payload }, latched)
    }

    /// Gives the peer's audio to the recording and to the stream that the leg is connected to.
    pub(super) fn tap_audio(&mut self, now: Instant, packet: &Inbound, buffer: &Buffer) {
        let (Content::Audio(codec), false) = (packet.content, self.muted) else { return };
        let audio = || ReceivedAudio {
            at: now,
            header: packet.header,
            codec,
            payload: buffer[packet.payload.clone()].into(),
        };
        if let Some(stream) = self.player.as_ref().and_then(Player::audio_stream) {
            stream.receive(audio());
        }
        // When the recording is too slow, the packet is lost.
        self.tap.take_if(|tap| matches!(tap.try_send(audio()), Err(TrySendError::Closed(_))));
    }

    /// The DTMF digit whose press begins in this packet. In a bridge or a mixer, tones pass as audio and are not detected.
    /// A telephone-event gets the timestamp of its press.
    pub(super) fn detect_dtmf(&mut self, now: Instant, packet: &mut Inbound, buffer: &Buffer) -> Option<Key> {
        let payload = &buffer[packet.payload.clone()];
        match packet.content {
            Content::Event => {
                let key = self.events.detect(now, &packet.header, payload);
                packet.header.timestamp = self.events.corrected_timestamp(&packet.header);
                key
            }
            Content::Audio(codec)
                if self.bridged.is_none() && self.mixer.is_none() && !self.takes_events() =>
            {
                self.tones.detect(&packet.header, codec, payload).pressed
            }
            Content::Audio(_) => None,
        }
    }

    /// Replaces what the leg plays. If a prompt was playing, its end is reported as cut.
    pub(super) fn set_player(&mut self, mut player: Option<Player>, events: &mut VecDeque<PlaneEvent>) {
        self.music = self.player.as_ref().and_then(Player::position).or(self.music.take());
        if let (Some(player), Some(music)) = (&mut player, &self.music) {
            player.resume_from(music);
        }
        let before = std::mem::replace(&mut self.player, player);
        events.extend(before.and_then(|player| player.ended(self.handle, PlayEnd::Cut)));
    }

    /// Sends the packets of the prompt or music that are due. Returns when the next one is due.
    pub(super) fn play(
        &mut self,
        now: Instant,
        serial: u64,
        buffer: &mut Buffer,
        events: &mut VecDeque<PlaneEvent>,
    ) -> Option<Instant> {
        let codec = self.codec();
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
            buffer[FRAME_RANGE].copy_from_slice(frame);
            if let Some(greeting) = &mut self.greeting {
                greeting.played(frame.iter().map(|code| codec.decode(*code)));
            }
            if !self.dtmf.active() {
                self.send_frame(now, serial, buffer);
            }
        }
    }

    /// Sends 20 ms of a mixer, unless a prompt, music or DTMF is sent instead.
    pub(super) fn send_mixed(
        &mut self,
        now: Instant,
        serial: u64,
        frame: &[i16; FRAME_LEN],
        buffer: &mut Buffer,
    ) {
        if self.player.is_none() && !self.dtmf.active() {
            let codec = self.codec();
            buffer[FRAME_RANGE].copy_from_slice(&frame.map(|sample| codec.encode(sample)));
            self.send_frame(now, serial, buffer);
        }
    }

    /// Sends a packet of the other leg to this leg's peer. Overwrites `buffer`, which holds the packet.
    pub(super) fn relay(&mut self, now: Instant, packet: &Inbound, buffer: &mut Buffer) {
        let unmapped = packet.content == Content::Event && !self.takes_events();
        self.stats.unmapped_count += u64::from(unmapped);
        if unmapped || self.player.is_some() || self.dtmf.active() {
            return self.outbound.interrupt_relay();
        }
        if !self.ready_to_send() {
            return;
        }
        let Some(stamp) = self.outbound.relayed(now, &packet.header) else { return };
        let codec = self.codec();
        if let Content::Audio(from) = packet.content
            && from != codec
        {
            let table = from.table_to(codec);
            buffer[packet.payload.clone()].iter_mut().for_each(|code| *code = table[usize::from(*code)]);
        }
        self.send(now, stamp, packet.content, buffer, packet.payload.clone());
    }

    /// Queues DTMF digits. Returns whether the caller has to begin calling [`Leg::send_dtmf`].
    pub(super) fn queue_dtmf(&mut self, keys: &[Key]) -> bool {
        let idle = !self.dtmf.active();
        self.dtmf.push(keys);
        idle && self.dtmf.active()
    }

    /// Sends the next 20 ms of the queued digits. Returns false when all are sent.
    pub(super) fn send_dtmf(&mut self, now: Instant, buffer: &mut Buffer) -> bool {
        let Some(frame) = self.dtmf.next_frame() else { return false };
        if self.takes_events() {
            self.send_event(now, frame, buffer);
        } else {
            buffer[FRAME_RANGE].copy_from_slice(&frame.audio(self.codec()));
            self.send_frame(now, DTMF_SERIAL, buffer);
        }
        true
    }

    fn send_event(&mut self, now: Instant, frame: DtmfFrame, buffer: &mut Buffer) {
        let Some(event) = frame.event() else { return self.outbound.interrupt() };
        if !self.ready_to_send() {
            return;
        }
        let stamp = self.outbound.generated(now, DTMF_SERIAL);
        // All packets of an event have the timestamp of its beginning (RFC 4733 §2.5.1.2).
        if frame.index == 0 {
            self.event_timestamp = stamp.timestamp;
        }
        let payload = HEADER_LEN..HEADER_LEN + event.len();
        buffer[payload.clone()].copy_from_slice(&event);
        let stamp = Stamp { timestamp: self.event_timestamp, marker: frame.index == 0, ..stamp };
        self.send(now, stamp, Content::Event, buffer, payload);
    }

    /// Sends a keepalive and a report, if they are due.
    pub(super) fn tick(&mut self, now: Instant, buffer: &mut Buffer) {
        let idle =
            self.outbound.sent_at.is_none_or(|at| now.saturating_duration_since(at) >= KEEPALIVE_AFTER);
        if idle && self.ready_to_send() {
            let (codec, stamp) = (self.codec(), self.outbound.inserted(now));
            buffer[FRAME_RANGE].fill(codec.silence());
            self.send(now, stamp, Content::Audio(codec), buffer, FRAME_RANGE);
        }
        if self.peer.as_ref().is_some_and(|peer| peer.rtcp.report_due(now)) {
            self.send_report(now, false);
        }
    }

    /// Ends the leg, with an RTCP BYE to a peer that has sent RTCP itself.
    pub(super) fn close(mut self, now: Instant) -> LegStats {
        if self.stats.rtcp_received_count > 0 {
            self.send_report(now, true);
        }
        self.stats(now)
    }

    fn send_report(&mut self, now: Instant, leaving: bool) {
        let Some(peer) = &mut self.peer else { return };
        let report = peer.rtcp.report(now, &self.outbound, &self.stats);
        let cname = format!("{:016x}{:08x}", self.random[2], self.outbound.ssrc);
        let sent = self.transport.send_rtcp(report.to_bytes(&cname, leaving));
        self.stats.send_failed_count += u64::from(sent == Some(false));
    }

    fn codec(&self) -> Codec {
        self.peer.as_ref().map_or(Codec::Pcmu, |peer| peer.remote.codec)
    }

    /// Whether the peer wants RTP now. Call it before a packet is numbered.
    fn ready_to_send(&mut self) -> bool {
        let peer =
            self.peer.as_ref().filter(|peer| !peer.remote.held && self.transport.latch.target().is_some());
        match peer {
            None => self.outbound.interrupt(),
            Some(peer) if self.outbound.sent_at.is_none() => {
                let session_id = peer.remote.session_id.unwrap_or_else(|| new_session_id(self.random[0]));
                self.outbound.begin(session_id, unix_time());
            }
            Some(_) => {}
        }
        peer.is_some()
    }

    /// Sends the 20 ms of audio that a generator has put into `buffer`.
    fn send_frame(&mut self, now: Instant, serial: u64, buffer: &mut Buffer) {
        if self.ready_to_send() {
            let stamp = self.outbound.generated(now, serial);
            self.send(now, stamp, Content::Audio(self.codec()), buffer, FRAME_RANGE);
        }
    }

    /// Writes the RTP header in front of the payload, and sends both. Audio is in the leg's G.711 codec.
    fn send(
        &mut self,
        now: Instant,
        stamp: Stamp,
        content: Content,
        buffer: &mut Buffer,
        payload: Range<usize>,
    ) {
        let Some(Peer { remote, rtcp }) = &mut self.peer else { return };
        let Stamp { sequence, timestamp, marker } = stamp;
        let payload_type = match content {
            Content::Event => remote.telephone_event.unwrap_or(TELEPHONE_EVENT),
            // The encoder has state, so it cannot take a late packet.
            Content::Audio(_) if remote.g722 && sequence != self.outbound.sequence => {
                self.outbound.gap_count += 1;
                return;
            }
            Content::Audio(_) => {
                if remote.g722 {
                    let encoder = self.g722[1].get_or_insert_default();
                    let audio = &mut buffer[payload.clone()];
                    audio.iter_mut().for_each(|code| *code = encoder.encode(remote.codec.decode(*code)));
                }
                let clock = rtcp.clock(now);
                rtcp.departure_jitter.update(clock, timestamp, marker);
                remote.payload_type
            }
        };
        let header = Header { marker, payload_type, sequence, timestamp, ssrc: self.outbound.ssrc };
        let start = payload.start - HEADER_LEN;
        buffer[start..payload.start].copy_from_slice(&header.to_bytes());
        match self.transport.send_rtp(buffer, start..payload.end) {
            Some(true) => {
                self.stats.rtp_sent_count += 1;
                self.stats.sent_bytes += payload.len() as u64;
            }
            Some(false) => self.stats.send_failed_count += 1,
            None => {}
        }
    }
}

/// What a payload type means, and whether it is G.722. Besides the agreed codec, a peer may send any codec that we offer under its
/// static type, and telephone-event under its own number or ours.
fn content_of(remote: &RemoteMedia, payload_type: u8) -> Option<(Content, bool)> {
    if payload_type == remote.payload_type {
        return Some((Content::Audio(remote.codec), remote.g722));
    }
    if remote.telephone_event.is_some_and(|event| payload_type == event || payload_type == TELEPHONE_EVENT) {
        return Some((Content::Event, false));
    }
    match payload_type {
        g722::PAYLOAD_TYPE => Some((Content::Audio(remote.codec), true)),
        _ => Codec::of_payload_type(payload_type).map(|codec| (Content::Audio(codec), false)),
    }
}
