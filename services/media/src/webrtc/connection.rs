//! One WebRTC connection: ICE-lite, DTLS-SRTP, one audio stream and one data channel. Only this file drives str0m.

use std::collections::VecDeque;
use std::net::SocketAddr;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::{Arc, OnceLock};
use std::time::{Duration, Instant};

use str0m::change::SdpOffer;
use str0m::channel::ChannelId;
use str0m::config::DtlsCert;
use str0m::media::{Mid, Pt};
use str0m::net::{Receive, TcpType};
use str0m::rtp::{RtpPacket, RtpWrite};
use str0m::{Candidate, Event, IceCreds, Input, Output, Rtc, RtcError};
use tokio::sync::mpsc;
use trunkline_runtime::id_generator::IdGenerator;

use super::audio::{Frame, OPUS_CLOCK_FACTOR, OpusTranscoder, Position, Restamper};
use super::port::{Datagram, IcePort, Route};

const OFFER_LEN_MAX: usize = 16 * 1024;
/// The longest message on the data channel, and how much may wait to be sent on it, in bytes.
const MESSAGE_LEN_MAX: u32 = 4 * 1024;
const BUFFERED_LEN_MAX: usize = 32 * 1024;
/// How often the browser's receiver reports are read.
const STATS_INTERVAL: Duration = Duration::from_secs(2);

/// An answered offer, not yet at the port.
pub(super) struct Negotiated {
    rtc: Box<Rtc>,
    credentials: IceCreds,
    candidate: SocketAddr,
    payload_type: Pt,
    opus: Option<OpusTranscoder>,
    random: u64,
}

/// Answers an offer. `candidate` is the address that the browser is told.
pub(super) fn negotiate(
    offer: &str,
    candidate: SocketAddr,
    prefer_opus: bool,
    mint: &IdGenerator,
) -> Result<(Negotiated, String), String> {
    if offer.len() > OFFER_LEN_MAX {
        return Err(format!("it is longer than {OFFER_LEN_MAX} bytes"));
    }
    let mut kinds: Vec<&str> =
        offer.lines().filter_map(|it| it.strip_prefix("m=")?.split(' ').next()).collect();
    kinds.sort_unstable();
    if kinds != ["application", "audio"] {
        return Err("expected one audio stream and one data channel".to_owned());
    }
    // An ICE-lite peer learns the browser's addresses from its checks, and sends nothing to any other address.
    let lines = offer.lines().filter(|line| !line.starts_with("a=candidate:"));
    let offer: String = lines.flat_map(|line| [line, "\r\n"]).collect();
    let lower = offer.to_ascii_lowercase();
    let opus = lower.contains(" opus/48000") && (prefer_opus || !lower.contains(" pcmu/8000"));
    // str0m panics on a broken invariant.
    catch_unwind(AssertUnwindSafe(|| answer(&offer, candidate, opus, mint)))
        .unwrap_or_else(|_| Err("it cannot be read".to_owned()))
}

fn answer(
    offer: &str,
    candidate: SocketAddr,
    opus: bool,
    mint: &IdGenerator,
) -> Result<(Negotiated, String), String> {
    // Browsers authenticate the certificate by the fingerprint in the answer, so one serves the whole process.
    static CERTIFICATE: OnceLock<Option<DtlsCert>> = OnceLock::new();
    let certificate =
        CERTIFICATE.get_or_init(|| str0m::crypto::from_feature_flags().dtls_provider.generate_certificate());
    let offer = SdpOffer::from_sdp_string(offer).map_err(|_| "it is not SDP")?;
    let credentials = IceCreds {
        ufrag: format!("{:016x}", mint.random()),
        pass: format!("{:016x}{:016x}", mint.random(), mint.random()),
    };
    let mut rtc = Box::new(
        Rtc::builder()
            .set_ice_lite(true)
            .set_local_ice_credentials(credentials.clone())
            .set_dtls_cert(certificate.clone().ok_or("the node has no DTLS certificate")?)
            .set_rtp_mode(true)
            .clear_codecs()
            .enable_pcmu(!opus, false)
            .enable_opus(opus, false)
            .clear_extension_map()
            .set_stats_interval(Some(STATS_INTERVAL))
            .set_sctp_max_message_size(MESSAGE_LEN_MAX)
            .set_sctp_max_buffered_amount(BUFFERED_LEN_MAX)
            .build(Instant::now()),
    );
    let udp = Candidate::builder().udp().host(candidate).build();
    let tcp = Candidate::builder().tcp().tcptype(TcpType::Passive).host(candidate).build();
    for candidate in [udp, tcp] {
        rtc.add_local_candidate(candidate.map_err(|error| error.to_string())?);
    }
    let answer = rtc.sdp_api().accept_offer(offer).map_err(|error| error.to_string())?.to_sdp_string();
    let codec = rtc.codec_config().params().first().filter(|_| !answer.contains("m=audio 0 "));
    let payload_type = codec.ok_or("its audio has neither PCMU nor Opus")?.pt();
    let opus = opus.then(OpusTranscoder::new).transpose().map_err(|error| error.to_string())?;
    Ok((Negotiated { rtc, credentials, candidate, payload_type, opus, random: mint.random() }, answer))
}

pub(super) enum ConnectionEvent {
    /// The data channel is open, and so DTLS is up.
    Open,
    Message(Vec<u8>),
    Audio(Frame),
    /// The browser has reported its reception: the jitter at 8 kHz, and the round trip.
    Report(u32, Duration),
}

/// The packets of one direction since the connection began.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct PacketCounts {
    pub expected: u64,
    pub lost: u64,
}

pub(super) struct Connection {
    /// `None` once the connection has ended.
    rtc: Option<Box<Rtc>>,
    route: Route,
    candidate: SocketAddr,
    payload_type: Pt,
    opus: Option<OpusTranscoder>,
    mid: Option<Mid>,
    channel: Option<ChannelId>,
    stream: Restamper,
    /// The SSRC and the highest sequence that came from the browser.
    received: Option<(u32, u64)>,
    events: VecDeque<ConnectionEvent>,
    /// When [`Connection::wake`] is due.
    pub wake_at: Instant,
    pub inbound: PacketCounts,
    /// By the browser's receiver reports.
    pub outbound: PacketCounts,
}

impl Connection {
    /// Begins to wait for the browser's checks, which the port delivers to `inbox`.
    pub fn open(negotiated: Negotiated, port: &Arc<IcePort>, inbox: mpsc::Sender<Datagram>) -> Self {
        let Negotiated { rtc, credentials, candidate, payload_type, opus, random } = negotiated;
        let now = Instant::now();
        Self {
            rtc: Some(rtc),
            route: port.route(&credentials, inbox),
            candidate,
            payload_type,
            opus,
            mid: None,
            channel: None,
            stream: Restamper::new(random, now),
            received: None,
            events: VecDeque::new(),
            wake_at: now,
            inbound: PacketCounts::default(),
            outbound: PacketCounts::default(),
        }
    }

    pub fn id(&self) -> u64 {
        self.route.id
    }

    pub fn ended(&self) -> bool {
        self.rtc.is_none()
    }

    pub fn next_event(&mut self) -> Option<ConnectionEvent> {
        self.events.pop_front()
    }

    pub fn receive(&mut self, datagram: &Datagram) {
        // Behind a NAT the packet arrived at another address, but str0m knows only the candidate.
        match Receive::new(datagram.protocol, datagram.source, self.candidate, &datagram.bytes) {
            Ok(receive) => self.drive(|rtc| rtc.handle_input(Input::Receive(Instant::now(), receive))),
            Err(_) => self.route.port.drops.malformed.inc(),
        }
    }

    pub fn wake(&mut self, now: Instant) {
        if self.wake_at <= now {
            self.drive(|rtc| rtc.handle_input(Input::Timeout(now)));
        }
    }

    /// Sends a message on the data channel. It is dropped when too much waits: the next one has the whole state again.
    pub fn send_message(&mut self, text: &str) {
        if let Some(id) = self.channel {
            self.drive(|rtc| {
                rtc.channel(id).map_or(Ok(()), |mut it| it.write(false, text.as_bytes()).map(drop))
            });
        }
    }

    pub fn send_audio(&mut self, frame: Frame) {
        let now = Instant::now();
        let (Some(mid), Some(position)) = (self.mid, self.stream.place(&frame, now)) else { return };
        let packets = match &mut self.opus {
            Some(opus) => opus.encode(position, &frame.payload),
            None => vec![(position, frame.payload)],
        };
        for (Position { sequence, timestamp, marker }, payload) in packets {
            self.outbound.expected += 1;
            let packet =
                RtpWrite::new(self.payload_type, sequence.into(), timestamp, now, payload).marker(marker);
            self.drive(|rtc| {
                if let Some(stream) = rtc.direct_api().stream_tx_by_mid(mid, None) {
                    stream.write_rtp(packet);
                }
                // The packet leaves str0m's queue with the next timeout.
                rtc.handle_input(Input::Timeout(now))
            });
        }
    }

    /// A packet of the call is left out on purpose, and must not count as lost.
    pub fn skip_audio(&mut self) {
        self.stream.skip();
    }

    /// Gives str0m an input, and takes all of its output. An error or a panic ends this connection alone.
    fn drive(&mut self, input: impl FnOnce(&mut Rtc) -> Result<(), RtcError>) {
        let Some(mut rtc) = self.rtc.take() else { return };
        let driven = catch_unwind(AssertUnwindSafe(|| {
            input(&mut rtc)?;
            loop {
                match rtc.poll_output()? {
                    Output::Timeout(at) => {
                        self.wake_at = at;
                        return Ok::<_, RtcError>(rtc.is_alive());
                    }
                    Output::Transmit(it) => self.route.port.send(it.proto, it.destination, &it.contents),
                    Output::Event(Event::Closed) => return Ok(false),
                    Output::Event(event) => self.take(event),
                }
            }
        }));
        match driven {
            Ok(Ok(true)) => self.rtc = Some(rtc),
            Ok(Ok(false)) => {}
            Ok(Err(error)) => tracing::debug!(%error, "a WebRTC connection failed"),
            Err(_) => tracing::warn!("the WebRTC library panicked; its connection is closed"),
        }
    }

    fn take(&mut self, event: Event) {
        match event {
            Event::MediaAdded(media) => self.mid = Some(media.mid),
            Event::ChannelOpen(id, _) if self.channel.is_none() => {
                self.channel = Some(id);
                self.events.push_back(ConnectionEvent::Open);
            }
            Event::ChannelData(message) => self.events.push_back(ConnectionEvent::Message(message.data)),
            Event::RtpPacket(packet) if packet.header.payload_type == self.payload_type => {
                self.take_audio(&packet)
            }
            Event::MediaEgressStats(stats) => {
                // The report's count is a signed number of 24 bits; duplicates make it negative.
                if let Some(report) = stats.remote.filter(|it| it.packets_lost < 1 << 23) {
                    self.outbound.lost = report.packets_lost;
                    let jitter = report.jitter / if self.opus.is_some() { OPUS_CLOCK_FACTOR } else { 1 };
                    self.events.push_back(ConnectionEvent::Report(jitter, stats.rtt.unwrap_or_default()));
                }
            }
            _ => {}
        }
    }

    fn take_audio(&mut self, packet: &RtpPacket) {
        let (ssrc, sequence) = (*packet.header.ssrc, *packet.seq_no);
        match self.received.filter(|it| it.0 == ssrc) {
            Some((_, highest)) if sequence <= highest => {
                self.inbound.lost = self.inbound.lost.saturating_sub(1)
            }
            known => {
                let step = known.map_or(1, |(_, highest)| sequence - highest);
                self.inbound.expected += step;
                self.inbound.lost += step - 1;
                self.received = Some((ssrc, sequence));
            }
        }
        let source = (self.route.id << 32) | u64::from(ssrc);
        let frames = match &mut self.opus {
            _ if packet.payload.is_empty() => Vec::new(),
            Some(opus) => opus.decode(source, sequence, packet.time.numer(), &packet.payload),
            None => {
                let (sequence, timestamp) = (sequence as u16, packet.header.timestamp);
                vec![Frame { source, sequence, timestamp, payload: packet.payload.to_vec() }]
            }
        };
        self.events.extend(frames.into_iter().map(ConnectionEvent::Audio));
    }
}
