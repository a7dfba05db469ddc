//! The one port on which all browsers connect, with UDP and with TCP (RFC 6544).
//!
//! A connectivity check that is signed with a connection's ICE password ties its source address to that connection. Every other
//! packet is delivered by its source address. Nothing is answered or stored for a stranger.

use std::collections::{HashMap, VecDeque};
use std::io;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use ring::hmac;
use str0m::IceCreds;
use str0m::net::Protocol;
use tokio::io::{AsyncRead, AsyncReadExt, AsyncWriteExt, BufReader};
use tokio::net::{TcpListener, TcpStream, UdpSocket};
use tokio::sync::{mpsc, oneshot};
use trunkline_runtime::health::spawn_vital;
use trunkline_runtime::telemetry::{Counter, Gauge, Telemetry, names};

use super::stun::{self, BindingRequest};

/// The longest packet. Browsers stay below 1,300 bytes.
const PACKET_LEN_MAX: usize = 2_000;
/// How many source addresses one connection may have. One more replaces the oldest.
const SOURCE_COUNT_MAX: usize = 16;
/// How many TCP connections may wait for their first check. One more closes the oldest.
const UNIDENTIFIED_COUNT_MAX: usize = 256;
const IDENTIFY_WITHIN: Duration = Duration::from_secs(5);
const TCP_QUEUE_LEN: usize = 64;
/// Audio that has waited so long for a TCP connection is dropped, so that the delay does not grow.
const TCP_AUDIO_WAIT_MAX: Duration = Duration::from_millis(200);
/// The kernel's buffer for one TCP connection, which would otherwise hold minutes of audio.
const TCP_BUFFER_BYTES: u32 = 16 * 1024;
/// The kernel's buffer for the UDP port: the packets of all browsers during a pause of the thread.
const UDP_BUFFER_BYTES: usize = 4 << 20;

pub(super) struct Datagram {
    /// The id of the connection, as in [`Route::id`].
    pub connection: u64,
    pub protocol: Protocol,
    pub source: SocketAddr,
    pub bytes: Vec<u8>,
}

type TcpWriter = mpsc::Sender<(Instant, Vec<u8>)>;
type Source = (Protocol, SocketAddr);

#[derive(Default)]
struct Table {
    by_ufrag: HashMap<String, Entry>,
    by_source: HashMap<Source, Destination>,
    next_id: u64,
}

struct Entry {
    id: u64,
    password: hmac::Key,
    inbox: mpsc::Sender<Datagram>,
    sources: VecDeque<Source>,
}

struct Destination {
    id: u64,
    inbox: mpsc::Sender<Datagram>,
    /// Dropping it closes the TCP connection.
    writer: Option<TcpWriter>,
}

impl Table {
    fn forget(&mut self, source: &Source, id: u64) {
        if self.by_source.get(source).is_some_and(|it| it.id == id) {
            self.by_source.remove(source);
        }
    }

    /// Ties a source to the connection whose password signed its check.
    fn learn(&mut self, check: &BindingRequest<'_>, source: Source, writer: Option<TcpWriter>) -> bool {
        let Some(entry) = self.by_ufrag.get_mut(check.ufrag).filter(|it| check.signed_with(&it.password))
        else {
            return false;
        };
        let id = entry.id;
        if writer.is_some() || self.by_source.get(&source).is_none_or(|it| it.id != id) {
            self.by_source.insert(source, Destination { id, inbox: entry.inbox.clone(), writer });
        }
        entry.sources.retain(|it| *it != source);
        entry.sources.push_back(source);
        if entry.sources.len() > SOURCE_COUNT_MAX
            && let Some(oldest) = entry.sources.pop_front()
        {
            self.forget(&oldest, id);
        }
        true
    }
}

pub(super) struct Drops {
    unknown_source: Counter,
    bad_check: Counter,
    overloaded: Counter,
    bad_tcp: Counter,
    pub malformed: Counter,
    pub over_limit: Counter,
}

pub(super) struct IcePort {
    udp: UdpSocket,
    table: Mutex<Table>,
    connections: Gauge,
    pub drops: Drops,
}

/// The place of one connection at the port, until it is dropped.
pub(super) struct Route {
    pub id: u64,
    pub port: Arc<IcePort>,
    ufrag: String,
}

impl Drop for Route {
    fn drop(&mut self) {
        let mut table = self.port.table.lock();
        if let Some(entry) = table.by_ufrag.remove(&self.ufrag) {
            entry.sources.iter().for_each(|source| table.forget(source, self.id));
        }
        self.port.connections.add(-1);
    }
}

/// Binds UDP and TCP on one port, for the runtime that is entered. With port 0 the system chooses.
fn bind(address: SocketAddr) -> io::Result<(UdpSocket, TcpListener)> {
    let once = || {
        let udp = std::net::UdpSocket::bind(address)?;
        udp.set_nonblocking(true)?;
        socket2::SockRef::from(&udp).set_recv_buffer_size(UDP_BUFFER_BYTES)?;
        let tcp = if address.is_ipv4() {
            tokio::net::TcpSocket::new_v4()?
        } else {
            tokio::net::TcpSocket::new_v6()?
        };
        tcp.set_reuseaddr(true)?;
        tcp.set_send_buffer_size(TCP_BUFFER_BYTES)?;
        tcp.bind(udp.local_addr()?)?;
        io::Result::Ok((UdpSocket::from_std(udp)?, tcp.listen(1_024)?))
    };
    // The system's choice for UDP may be taken for TCP.
    let more_attempts = if address.port() == 0 { 16 } else { 0 };
    (0..more_attempts).find_map(|_| once().ok()).map_or_else(once, Ok)
}

impl IcePort {
    /// Opens the port, and serves it on the runtime that is entered. Returns the bound address too.
    pub fn open(address: SocketAddr, telemetry: &Telemetry) -> io::Result<(Arc<Self>, SocketAddr)> {
        let (udp, listener) = bind(address)?;
        let local = udp.local_addr()?;
        let dropped = |reason| telemetry.counter(names::WEBRTC_PACKETS_DROPPED, &[("reason", reason)]);
        let drops = Drops {
            unknown_source: dropped("unknown source"),
            bad_check: dropped("check without credentials"),
            overloaded: dropped("queue full"),
            bad_tcp: dropped("TCP connection without a check"),
            malformed: dropped("malformed"),
            over_limit: dropped("over the rate limit"),
        };
        let connections = telemetry.gauge(names::WEBRTC_CONNECTIONS, &[]);
        let port = Arc::new(Self { udp, table: Mutex::default(), connections, drops });
        spawn_vital("WebRTC over UDP", Arc::clone(&port).read_udp());
        spawn_vital("WebRTC over TCP", Arc::clone(&port).accept(listener));
        Ok((port, local))
    }

    /// Delivers the packets of the connection with these credentials to `inbox`.
    pub fn route(self: &Arc<Self>, credentials: &IceCreds, inbox: mpsc::Sender<Datagram>) -> Route {
        let mut table = self.table.lock();
        table.next_id += 1;
        let (id, ufrag) = (table.next_id, credentials.ufrag.clone());
        let entry = Entry { id, password: stun::key(&credentials.pass), inbox, sources: VecDeque::new() };
        table.by_ufrag.insert(ufrag.clone(), entry);
        self.connections.add(1);
        Route { id, port: Arc::clone(self), ufrag }
    }

    /// Sends a packet, or drops it rather than wait.
    pub fn send(&self, protocol: Protocol, to: SocketAddr, bytes: &[u8]) {
        let sent = if protocol == Protocol::Udp {
            self.udp.try_send_to(bytes, to).is_ok()
        } else {
            let table = self.table.lock();
            let Some(writer) = table.by_source.get(&(protocol, to)).and_then(|it| it.writer.as_ref()) else {
                return;
            };
            let framed = [&(bytes.len() as u16).to_be_bytes()[..], bytes].concat();
            writer.try_send((Instant::now(), framed)).is_ok()
        };
        if !sent {
            self.drops.overloaded.inc();
        }
    }

    /// Hands a packet to its connection. `writer` comes with the first packet of a TCP connection. False for a stranger's packet.
    fn deliver(&self, source: Source, bytes: &[u8], writer: Option<TcpWriter>) -> bool {
        let mut table = self.table.lock();
        // RFC 7983: the first byte of STUN is below 4.
        if writer.is_some() || bytes.first().is_some_and(|first| *first < 4) {
            let learned =
                BindingRequest::parse(bytes).is_some_and(|check| table.learn(&check, source, writer));
            if !learned {
                self.drops.bad_check.inc();
                return false;
            }
        }
        let Some(destination) = table.by_source.get(&source) else {
            self.drops.unknown_source.inc();
            return false;
        };
        let datagram = Datagram {
            connection: destination.id,
            protocol: source.0,
            source: source.1,
            bytes: bytes.to_vec(),
        };
        if destination.inbox.try_send(datagram).is_err() {
            self.drops.overloaded.inc();
        }
        true
    }

    async fn read_udp(self: Arc<Self>) {
        let mut buffer = vec![0; PACKET_LEN_MAX];
        loop {
            // An error reports an earlier datagram that was not delivered. The socket still works.
            if let Ok((len, source)) = self.udp.recv_from(&mut buffer).await {
                self.deliver((Protocol::Udp, source), &buffer[..len], None);
            }
        }
    }

    async fn accept(self: Arc<Self>, listener: TcpListener) {
        let mut unidentified: VecDeque<oneshot::Sender<()>> = VecDeque::new();
        loop {
            let Ok((stream, source)) = listener.accept().await else {
                // The process has no free descriptor.
                tokio::time::sleep(Duration::from_millis(100)).await;
                continue;
            };
            unidentified.retain(|it| !it.is_closed());
            if unidentified.len() >= UNIDENTIFIED_COUNT_MAX {
                unidentified.pop_front();
            }
            let (place, evicted) = oneshot::channel();
            unidentified.push_back(place);
            tokio::spawn(Arc::clone(&self).serve_tcp(stream, source, evicted));
        }
    }

    async fn serve_tcp(
        self: Arc<Self>,
        mut stream: TcpStream,
        source: SocketAddr,
        evicted: oneshot::Receiver<()>,
    ) {
        let source = (Protocol::Tcp, source);
        let _ = stream.set_nodelay(true);
        let (reader, mut writer) = stream.split();
        let (mut reader, mut frame) = (BufReader::with_capacity(PACKET_LEN_MAX, reader), Vec::new());
        let (queue, mut queued) = mpsc::channel(TCP_QUEUE_LEN);
        let first = tokio::select! {
            read = tokio::time::timeout(IDENTIFY_WITHIN, read_frame(&mut reader, &mut frame)) => matches!(read, Ok(Ok(()))),
            _ = evicted => false,
        };
        if !first || !self.deliver(source, &frame, Some(queue)) {
            return self.drops.bad_tcp.inc();
        }
        let read = async {
            while read_frame(&mut reader, &mut frame).await.is_ok() && self.deliver(source, &frame, None) {}
        };
        let write = async {
            while let Some((since, framed)) = queued.recv().await {
                // RFC 7983: the first byte of RTP is at least 128.
                if framed.get(2).is_some_and(|first| *first >= 128) && since.elapsed() > TCP_AUDIO_WAIT_MAX {
                    self.drops.overloaded.inc();
                } else if !matches!(
                    tokio::time::timeout(IDENTIFY_WITHIN, writer.write_all(&framed)).await,
                    Ok(Ok(()))
                ) {
                    return;
                }
            }
        };
        tokio::select! {
            () = read => {}
            () = write => {}
        }
    }
}

/// Reads one length-prefixed packet (RFC 4571).
async fn read_frame(reader: &mut (impl AsyncRead + Unpin), frame: &mut Vec<u8>) -> io::Result<()> {
    let len = usize::from(reader.read_u16().await?);
    if len > PACKET_LEN_MAX {
        return Err(io::ErrorKind::InvalidData.into());
    }
    frame.resize(len, 0);
    reader.read_exact(frame).await.map(drop)
}
