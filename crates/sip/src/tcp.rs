//! SIP over TCP and TLS, for connections that we open and that peers open. Content-Length separates the messages (RFC 3261
//! §18.3).

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use futures::future::BoxFuture;
use parking_lot::Mutex;
use rsipstack::transport::channel::ChannelConnection;
use rsipstack::transport::{SipConnection, TransportEvent};
use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt};
use tokio::net::{TcpListener, TcpSocket, TcpStream};
use tokio::sync::{Semaphore, mpsc};
use tracing::debug;
use trunkline_runtime::deadline;

use super::message::{MESSAGE_LEN_MAX, find};
use super::outbound::keepalive;
use super::stack::{Peer, StackInner, Transport};
use super::transactions::sip_addr;

/// How long a connection may be silent. A phone on one has to register more often.
pub const IDLE_MAX: Duration = Duration::from_secs(600);
/// The same for a connection from the trunks' networks. Nothing may come on it while its calls last.
const TRUNK_IDLE_MAX: Duration = Duration::from_secs(86_400);
/// How many connections to one port may be in their TLS handshake. The next ones wait.
const HANDSHAKE_COUNT_MAX: usize = 256;
/// How long a connect or a write may take.
const STALL_MAX: Duration = Duration::from_secs(5);
/// How many messages may wait for a peer that does not read. One more closes the connection.
const WAITING_COUNT_MAX: usize = 1_024;

#[derive(Default)]
pub(super) struct Flows(Mutex<BTreeMap<Peer, Flow>>);

#[derive(Clone)]
pub(super) struct Flow {
    /// The connection, as the transaction layer knows it.
    pub connection: SipConnection,
    outgoing: mpsc::Sender<Vec<u8>>,
}

impl Flow {
    /// Queues bytes. Drops them when the queue is full; the writer then closes the connection.
    pub fn write(&self, bytes: Vec<u8>) {
        if self.outgoing.try_send(bytes).is_err() {
            debug!("the queue of a connection is full");
        }
    }
}

impl Flows {
    /// The open connection to a peer. For a peer with a name, only one whose certificate was checked for that name.
    pub fn open(&self, peer: &Peer) -> Option<Flow> {
        let flows = self.0.lock();
        let (found, flow) = flows.range(peer.clone()..).next()?;
        let same = (found.address, found.transport) == (peer.address, peer.transport);
        (same && (peer.name.is_none() || found.name == peer.name)).then(|| flow.clone())
    }
}

/// The open connection to a peer, or a new one.
///
/// The future is boxed because a message read on one connection may need another connection.
pub(super) fn flow(shared: &Arc<StackInner>, peer: &Peer) -> BoxFuture<'static, std::io::Result<Flow>> {
    let (shared, peer) = (Arc::clone(shared), peer.clone());
    Box::pin(async move {
        if let Some(flow) = shared.flows.open(&peer) {
            return Ok(flow);
        }
        let connect = async {
            if peer.transport == Transport::Tcp {
                return run(&shared, dial(&shared, peer.address).await?, peer).await;
            }
            let (Some(certificates), Some(name)) = (&shared.certificates, peer.name.clone()) else {
                return Err(std::io::Error::other("the peer's TLS connection has ended"));
            };
            let stream = dial(&shared, peer.address).await?;
            configure(&stream)?;
            serve(&shared, certificates.connect(&name, stream).await?, peer).await
        };
        deadline::timeout(STALL_MAX, connect).await?
    })
}

/// Connects from the address that the node listens on, because carriers admit their customers by address.
async fn dial(shared: &StackInner, address: SocketAddr) -> std::io::Result<TcpStream> {
    let socket = if address.is_ipv4() { TcpSocket::new_v4()? } else { TcpSocket::new_v6()? };
    if shared.addresses.reach(address.ip()) {
        socket.bind(SocketAddr::new(shared.addresses.near(address.ip()).local.ip(), 0))?;
    }
    socket.connect(address).await
}

fn configure(stream: &TcpStream) -> std::io::Result<()> {
    stream.set_nodelay(true)?;
    keepalive::watch(stream)
}

pub(super) async fn accept(shared: Arc<StackInner>, listener: TcpListener, transport: Transport) {
    let handshakes = Arc::new(Semaphore::new(HANDSHAKE_COUNT_MAX));
    loop {
        let accepted = tokio::select! {
            biased;
            () = shared.token.cancelled() => return,
            accepted = listener.accept() => accepted,
        };
        let (stream, address) = match accepted {
            Ok(accepted) => accepted,
            Err(error) => {
                // The process has no file descriptor left. Open connections go on, and new ones wait 50 ms.
                debug!(%error, "could not accept a connection");
                tokio::time::sleep(Duration::from_millis(50)).await;
                continue;
            }
        };
        let peer = Peer::new(address, transport);
        if shared.flows.0.lock().len() >= shared.limits.connection_count_max {
            shared.count("too many connections");
        } else if transport == Transport::Tcp {
            if let Err(error) = run(&shared, stream, peer).await {
                debug!(%error, "could not use a connection");
            }
        } else {
            let Ok(permit) = Arc::clone(&handshakes).acquire_owned().await else { return };
            let shared = Arc::clone(&shared);
            tokio::spawn(async move {
                if !accept_tls(&shared, stream, peer).await {
                    shared.count("no TLS");
                }
                drop(permit);
            });
        }
    }
}

/// Encrypts a connection that a peer opened, and serves it.
async fn accept_tls(shared: &Arc<StackInner>, stream: TcpStream, peer: Peer) -> bool {
    let Some(certificates) = &shared.certificates else { return false };
    let handshake = async {
        configure(&stream)?;
        serve(shared, certificates.accept(stream).await?, peer).await
    };
    match deadline::timeout(STALL_MAX, handshake).await {
        Ok(Ok(_)) => true,
        Ok(Err(error)) => {
            debug!(%error, "a TLS handshake failed");
            false
        }
        Err(_) => false,
    }
}

async fn run(shared: &Arc<StackInner>, stream: TcpStream, peer: Peer) -> std::io::Result<Flow> {
    configure(&stream)?;
    serve(shared, stream, peer).await
}

/// Reads and writes a connection in a task of its own, until it ends.
async fn serve<S>(shared: &Arc<StackInner>, stream: S, peer: Peer) -> std::io::Result<Flow>
where
    S: AsyncRead + AsyncWrite + Send + 'static,
{
    let (read, write) = tokio::io::split(stream);
    let (_to_layer, from_layer) = rsipstack::platform::mpsc::unbounded_channel();
    let (events, layer_events) = rsipstack::platform::mpsc::unbounded_channel();
    let channel = ChannelConnection::create_connection(from_layer, events, sip_addr(&peer), None)
        .await
        .map_err(|error| std::io::Error::other(error.to_string()))?;
    let (outgoing, queue) = mpsc::channel(WAITING_COUNT_MAX);
    let flow = Flow { connection: SipConnection::Channel(channel), outgoing };
    shared.flows.0.lock().insert(peer.clone(), flow.clone());
    let shared = Arc::clone(shared);
    let served = flow.clone();
    tokio::spawn(async move {
        tokio::select! {
            biased;
            () = shared.token.cancelled() => {}
            () = read_frames(&shared, read, &peer, &served) => {}
            () = write_frames(write, queue, layer_events) => {}
        }
        let mut flows = shared.flows.0.lock();
        // Another connection may have taken this one's place.
        if flows.get(&peer).is_some_and(|flow| flow.outgoing.same_channel(&served.outgoing)) {
            flows.remove(&peer);
        }
    });
    Ok(flow)
}

async fn write_frames(
    mut write: impl AsyncWrite + Unpin,
    mut queue: mpsc::Receiver<Vec<u8>>,
    mut layer: rsipstack::transport::connection::TransportReceiver,
) {
    loop {
        let bytes = tokio::select! {
            Some(bytes) = queue.recv() => bytes,
            event = layer.recv() => match event {
                Some(TransportEvent::Incoming(message, _, _)) => message.to_bytes(),
                Some(_) => continue,
                None => return,
            },
        };
        if layer.len() > WAITING_COUNT_MAX {
            return;
        }
        let written = async {
            write.write_all(&bytes).await?;
            // TLS keeps the end of a message back otherwise.
            write.flush().await
        };
        match tokio::time::timeout(STALL_MAX, written).await {
            Ok(Ok(())) => {}
            Ok(Err(_)) | Err(_) => return,
        }
    }
}

async fn read_frames(shared: &Arc<StackInner>, mut read: impl AsyncRead + Unpin, source: &Peer, flow: &Flow) {
    let idle_max = if shared.is_trunk(source) { TRUNK_IDLE_MAX } else { IDLE_MAX };
    let mut buffer: Vec<u8> = Vec::with_capacity(4_096);
    loop {
        while let Some(frame) = next_frame(&mut buffer) {
            match frame {
                Frame::Ping => flow.write(keepalive::PONG.to_vec()),
                Frame::Message(raw) => {
                    if let Some(answer) = shared.receive(&raw, source).await {
                        flow.write(answer.to_bytes());
                    }
                }
                Frame::Broken(raw) => {
                    // The beginning of the next message is unknown. Answer this one if possible, then close the
                    // connection.
                    if let Some(answer) = shared.receive(&raw, source).await {
                        flow.write(answer.to_bytes());
                        tokio::time::sleep(Duration::from_millis(20)).await;
                    }
                    return;
                }
            }
        }
        match tokio::time::timeout(idle_max, read.read_buf(&mut buffer)).await {
            Ok(Ok(0) | Err(_)) | Err(_) => return,
            Ok(Ok(_)) => {}
        }
    }
}

#[derive(Debug, PartialEq, Eq)]
enum Frame {
    Ping,
    Message(Vec<u8>),
    Broken(Vec<u8>),
}

/// Takes the next whole frame out of the buffer.
fn next_frame(buffer: &mut Vec<u8>) -> Option<Frame> {
    if buffer.starts_with(b"\r\n\r\n") {
        buffer.drain(..4);
        return Some(Frame::Ping);
    }
    if buffer.starts_with(b"\r\n") && buffer.get(2).is_some_and(|byte| *byte != b'\r') {
        buffer.drain(..2);
    }
    let Some(head_len) = find(buffer, b"\r\n\r\n").map(|at| at + 4).filter(|len| *len > 4) else {
        return (buffer.len() > MESSAGE_LEN_MAX).then(|| Frame::Broken(std::mem::take(buffer)));
    };
    let length = match content_length(&buffer[..head_len]) {
        Ok(length) if length <= MESSAGE_LEN_MAX => length,
        _ => return Some(Frame::Broken(std::mem::take(buffer))),
    };
    let frame_len = head_len + length;
    (buffer.len() >= frame_len).then(|| Frame::Message(buffer.drain(..frame_len).collect()))
}

/// The Content-Length in a message's headers. 0 without one, which over TCP means that there is no body.
fn content_length(head: &[u8]) -> Result<usize, ()> {
    for line in head.split(|byte| *byte == b'\n') {
        let line = String::from_utf8_lossy(line);
        if let Some((name, value)) = line.split_once(':') {
            let name = name.trim();
            if name.eq_ignore_ascii_case("content-length") || name.eq_ignore_ascii_case("l") {
                return value.trim().parse().map_err(|_| ());
            }
        }
    }
    Ok(0)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn frames_are_cut_by_content_length_whatever_the_reads() {
        let stream = b"\r\n\r\nA\r\nl: 3\r\n\r\nabcB\r\n\r\nC\r\nContent-Length: x\r\n\r\nD";
        for step in 1..stream.len() {
            let (mut buffer, mut frames) = (Vec::new(), Vec::new());
            for chunk in stream.chunks(step) {
                buffer.extend_from_slice(chunk);
                while let Some(frame) = next_frame(&mut buffer) {
                    frames.push(frame);
                }
            }
            assert_eq!(frames[0], Frame::Ping);
            assert_eq!(frames[1], Frame::Message(b"A\r\nl: 3\r\n\r\nabc".to_vec()));
            assert_eq!(frames[2], Frame::Message(b"B\r\n\r\n".to_vec()));
            assert!(matches!(&frames[3], Frame::Broken(raw) if raw.starts_with(b"C\r\n")), "step {step}");
        }
    }
}
