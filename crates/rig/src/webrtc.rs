//! A browser played with str0m: it connects as the portal's phone does, answers heartbeats, and sends and collects audio.

use std::collections::VecDeque;
use std::io;
use std::net::SocketAddr;
use std::sync::{Arc, OnceLock};
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use serde_json::{Value, json};
use str0m::change::{SdpAnswer, SdpPendingOffer};
use str0m::channel::{ChannelConfig, ChannelId};
use str0m::config::DtlsCert;
use str0m::format::Codec;
use str0m::media::{Direction, MediaKind, Mid, Pt};
use str0m::net::{Protocol, Receive, TcpType};
use str0m::rtp::RtpWrite;
use str0m::{Candidate, Event, Input, Output, Rtc};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpStream, UdpSocket};
use tokio::sync::{mpsc, watch};
use tokio::task::JoinHandle;

use crate::Failure;

/// How long a browser waits for a state of its phone.
const STATE_WITHIN: Duration = Duration::from_secs(40);
/// How many received packets are kept until they are taken.
const HEARD_COUNT_MAX: usize = 100_000;

/// How a browser reaches the node.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum IceTransport {
    Udp,
    /// As in a network that blocks UDP.
    Tcp,
}

/// What a browser's microphone delivers.
#[derive(Debug, Clone)]
pub struct Voice {
    /// Payloads of 20 ms in the connection's codec, repeated for ever.
    pub frames: Vec<Vec<u8>>,
    pub interval: Duration,
    /// One in this many packets is lost; 0 for none.
    pub lose_every: u64,
}

impl Voice {
    /// PCMU with the same code in every sample, in real time.
    pub fn of_code(code: u8) -> Self {
        Self { frames: vec![vec![code; 160]], interval: Duration::from_millis(20), lose_every: 0 }
    }
}

#[derive(Debug, Clone)]
pub struct HeardPacket {
    /// Does not wrap.
    pub sequence: u64,
    /// In the connection's codec.
    pub payload: Vec<u8>,
    pub at: Instant,
}

pub struct BrowserOffer {
    /// The text for `ConnectPhone`.
    pub sdp: String,
    rtc: Box<Rtc>,
    pending: SdpPendingOffer,
    mid: Mid,
    channel: ChannelId,
}

impl BrowserOffer {
    /// An offer of PCMU and Opus, with a data channel.
    pub fn create() -> Result<Self, Failure> {
        static CERTIFICATE: OnceLock<Option<DtlsCert>> = OnceLock::new();
        let certificate = CERTIFICATE
            .get_or_init(|| str0m::crypto::from_feature_flags().dtls_provider.generate_certificate());
        let config = Rtc::builder()
            .set_dtls_cert(certificate.clone().ok_or_else(|| Failure::new("no DTLS certificate"))?)
            .set_rtp_mode(true)
            .clear_codecs()
            .enable_opus(true, false)
            .enable_pcmu(true, false);
        let mut rtc = Box::new(config.build(Instant::now()));
        let mut changes = rtc.sdp_api();
        let mid = changes.add_media(MediaKind::Audio, Direction::SendRecv, None, None, None);
        let channel = ChannelConfig { label: "phone".to_owned(), ordered: false, ..ChannelConfig::default() };
        let channel = changes.add_channel_with_config(channel);
        let (offer, pending) = changes.apply().ok_or_else(|| Failure::new("no offer"))?;
        Ok(Self { sdp: offer.to_sdp_string(), rtc, pending, mid, channel })
    }

    /// Connects to the candidate of the node's answer, and waits for the first state.
    ///
    /// # Errors
    /// When the answer cannot be used, or the node does not reply.
    pub async fn connect(self, answer: &str, transport: IceTransport) -> Result<Browser, Failure> {
        let Self { mut rtc, pending, mid, channel, .. } = self;
        let remote = candidate_of(answer).ok_or_else(|| Failure::new("the answer has no candidate"))?;
        let (socket, local, candidate) = match transport {
            IceTransport::Udp => {
                let socket = UdpSocket::bind((remote.ip(), 0)).await?;
                socket.connect(remote).await?;
                let local = socket.local_addr()?;
                (Socket::Udp(socket), local, Candidate::builder().udp().host(local).build())
            }
            IceTransport::Tcp => {
                let stream = TcpStream::connect(remote).await?;
                stream.set_nodelay(true)?;
                let local = stream.local_addr()?;
                let candidate = Candidate::builder().tcp().tcptype(TcpType::Active).host(local).build();
                (Socket::Tcp(stream, Vec::new()), local, candidate)
            }
        };
        rtc.add_local_candidate(candidate.map_err(Failure::new)?);
        let opus = answer.to_ascii_lowercase().contains("opus/48000");
        let answer = SdpAnswer::from_sdp_string(answer).map_err(Failure::new)?;
        rtc.sdp_api().accept_answer(pending, answer).map_err(Failure::new)?;
        let codec = if opus { Codec::Opus } else { Codec::PCMU };
        let payload_type = rtc.codec_config().find(|it| it.spec().codec == codec).map(|it| it.pt());
        let payload_type = payload_type.ok_or_else(|| Failure::new("no common codec"))?;
        let ((orders, inbox), (states, state)) = (mpsc::unbounded_channel(), watch::channel(Value::Null));
        let heard = Arc::default();
        let peer = Peer {
            rtc,
            socket,
            local,
            remote,
            mid,
            channel,
            payload_type,
            opus,
            states,
            heard: Arc::clone(&heard),
        };
        let browser = Browser { orders, state, heard, opus, task: tokio::spawn(peer.run(inbox)) };
        browser.until("a first state", |state| !state.is_null()).await?;
        Ok(browser)
    }
}

/// The address of the first candidate in an answer.
pub fn candidate_of(answer: &str) -> Option<SocketAddr> {
    let fields: Vec<&str> =
        answer.lines().find(|line| line.starts_with("a=candidate:"))?.split(' ').collect();
    Some(SocketAddr::new(fields.get(4)?.parse().ok()?, fields.get(5)?.parse().ok()?))
}

enum Order {
    Send(Value),
    Speak(Voice),
    Limit(u64),
    Freeze,
    Close,
}

/// A connected browser. When it is dropped it falls silent, as a computer that sleeps.
pub struct Browser {
    orders: mpsc::UnboundedSender<Order>,
    state: watch::Receiver<Value>,
    heard: Arc<Mutex<VecDeque<HeardPacket>>>,
    pub opus: bool,
    task: JoinHandle<Result<(), Failure>>,
}

impl Drop for Browser {
    fn drop(&mut self) {
        self.task.abort();
    }
}

impl Browser {
    /// The node's newest message.
    pub fn state(&self) -> Value {
        self.state.borrow().clone()
    }

    /// Waits for a state.
    ///
    /// # Errors
    /// When it does not come, or the connection ends.
    pub async fn until(&self, what: &str, wanted: impl Fn(&Value) -> bool) -> Result<Value, Failure> {
        let mut state = self.state.clone();
        let found = tokio::time::timeout(STATE_WITHIN, state.wait_for(wanted)).await;
        let found = found.ok().and_then(Result::ok).map(|state| state.clone());
        found.ok_or_else(|| {
            Failure::new(format!("a browser waited in vain for {what}; its state is {}", self.state()))
        })
    }

    /// Waits until the call is `ringing`, `dialing`, `talking` or `held`.
    pub async fn until_call(&self, state: &str) -> Result<Value, Failure> {
        self.until(state, |it| it["call"]["state"] == state).await
    }

    /// Sends a command about the present call, with more fields in the object `fields`.
    pub fn command(&self, kind: &str, mut fields: Value) {
        fields["type"] = kind.into();
        fields["call"] = self.state()["call"]["id"].clone();
        let _ = self.orders.send(Order::Send(fields));
    }

    pub fn speak(&self, voice: Voice) {
        let _ = self.orders.send(Order::Speak(voice));
    }

    /// The microphone pauses once it has sent this many packets in all.
    pub fn limit(&self, packet_count: u64) {
        let _ = self.orders.send(Order::Limit(packet_count));
    }

    /// Takes the packets that have arrived.
    pub fn heard(&self) -> Vec<HeardPacket> {
        self.heard.lock().drain(..).collect()
    }

    /// The page stops answering, while its browser keeps the connection.
    pub fn freeze(&self) {
        let _ = self.orders.send(Order::Freeze);
    }

    /// Closes DTLS, as a reload does.
    pub async fn close(mut self) {
        let _ = self.orders.send(Order::Close);
        let _ = (&mut self.task).await;
    }
}

enum Socket {
    Udp(UdpSocket),
    /// With the bytes that do not make a whole frame yet (RFC 4571).
    Tcp(TcpStream, Vec<u8>),
}

impl Socket {
    async fn send(&mut self, bytes: &[u8]) -> io::Result<()> {
        match self {
            Self::Udp(socket) => socket.send(bytes).await.map(drop),
            Self::Tcp(stream, _) => {
                stream.write_all(&[&(bytes.len() as u16).to_be_bytes()[..], bytes].concat()).await
            }
        }
    }

    /// Cancel-safe.
    async fn receive(&mut self) -> io::Result<(Protocol, Vec<u8>)> {
        match self {
            Self::Udp(socket) => {
                let mut bytes = vec![0; 2_000];
                let len = socket.recv(&mut bytes).await?;
                bytes.truncate(len);
                Ok((Protocol::Udp, bytes))
            }
            Self::Tcp(stream, buffer) => loop {
                let end = buffer.first_chunk::<2>().map(|len| 2 + usize::from(u16::from_be_bytes(*len)));
                if let Some(end) = end.filter(|end| *end <= buffer.len()) {
                    return Ok((Protocol::Tcp, buffer.drain(..end).skip(2).collect()));
                }
                buffer.reserve(2_000);
                if stream.read_buf(buffer).await? == 0 {
                    return Err(io::ErrorKind::UnexpectedEof.into());
                }
            },
        }
    }
}

struct Peer {
    rtc: Box<Rtc>,
    socket: Socket,
    local: SocketAddr,
    remote: SocketAddr,
    mid: Mid,
    channel: ChannelId,
    payload_type: Pt,
    opus: bool,
    states: watch::Sender<Value>,
    heard: Arc<Mutex<VecDeque<HeardPacket>>>,
}

impl Peer {
    async fn run(mut self, mut orders: mpsc::UnboundedReceiver<Order>) -> Result<(), Failure> {
        let (mut voice, mut sent_count, mut frozen, mut closing) =
            (None::<(Voice, Instant)>, 0, false, false);
        let mut limit = u64::MAX;
        loop {
            let timeout = self.flush(frozen).await?;
            if closing {
                return Ok(());
            }
            let wake_at =
                voice.as_ref().filter(|_| sent_count < limit).map_or(timeout, |it| it.1.min(timeout));
            tokio::select! {
                Some(order) = orders.recv() => match order {
                    Order::Send(message) => self.send(&message),
                    Order::Speak(next) => voice = Some((next, Instant::now())),
                    Order::Limit(count) => limit = count,
                    Order::Freeze => frozen = true,
                    Order::Close => closing = self.rtc.close().is_ok(),
                },
                received = self.socket.receive() => {
                    let (protocol, bytes) = received?;
                    let receive = Receive::new(protocol, self.remote, self.local, &bytes).map_err(Failure::new)?;
                    self.rtc.handle_input(Input::Receive(Instant::now(), receive)).map_err(Failure::new)?;
                    continue;
                }
                () = tokio::time::sleep_until(wake_at.into()) => {}
            }
            let now = Instant::now();
            if let Some((voice, due_at)) = voice.as_mut().filter(|it| it.1 <= now && sent_count < limit) {
                sent_count += 1;
                *due_at += voice.interval;
                self.say(voice, sent_count, now);
            }
            self.rtc.handle_input(Input::Timeout(now)).map_err(Failure::new)?;
        }
    }

    fn say(&mut self, voice: &Voice, nth: u64, now: Instant) {
        let time = (nth as u32).wrapping_mul(if self.opus { 960 } else { 160 });
        let frame = voice.frames[nth as usize % voice.frames.len()].clone();
        if !nth.is_multiple_of(voice.lose_every)
            && let Some(stream) = self.rtc.direct_api().stream_tx_by_mid(self.mid, None)
        {
            stream.write_rtp(RtpWrite::new(self.payload_type, nth.into(), time, now, frame));
        }
    }

    fn send(&mut self, message: &Value) {
        if let Some(mut channel) = self.rtc.channel(self.channel) {
            let _ = channel.write(false, message.to_string().as_bytes());
        }
    }

    /// Takes all of str0m's output, and returns its next timeout.
    async fn flush(&mut self, frozen: bool) -> Result<Instant, Failure> {
        loop {
            match self.rtc.poll_output().map_err(Failure::new)? {
                Output::Timeout(at) => return Ok(at),
                Output::Transmit(packet) => self.socket.send(&packet.contents).await?,
                Output::Event(Event::ChannelData(message)) => {
                    let state: Value = serde_json::from_slice(&message.data).map_err(Failure::new)?;
                    if state["sequence"].as_u64() > self.states.borrow()["sequence"].as_u64() {
                        self.states.send_replace(state);
                    }
                    if !frozen {
                        self.send(&json!({ "type": "pong" }));
                    }
                }
                Output::Event(Event::RtpPacket(packet)) => {
                    let mut heard = self.heard.lock();
                    if heard.len() >= HEARD_COUNT_MAX {
                        heard.pop_front();
                    }
                    let (sequence, payload) = (*packet.seq_no, packet.payload.to_vec());
                    heard.push_back(HeardPacket { sequence, payload, at: Instant::now() });
                }
                Output::Event(_) => {}
            }
        }
    }
}
