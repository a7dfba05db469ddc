//! Connections, with or without TLS, and the peer's identity.

use std::io;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll};
use std::time::Duration;

use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::{Semaphore, mpsc};
use tokio_rustls::TlsStream;
use tokio_stream::wrappers::ReceiverStream;
use tonic::transport::server::{Connected, TcpConnectInfo};

use super::{Identity, Tls};

/// The time limit of the TLS handshake.
const GREETING_TIME_MAX: Duration = Duration::from_secs(5);
/// The most concurrent handshakes; further connections wait.
const GREETING_COUNT_MAX: usize = 1_024;
/// The first byte of a TLS connection.
const HANDSHAKE: u8 = 0x16;
/// The pause after a failed `accept`, such as for lack of file descriptors.
const PAUSE: Duration = Duration::from_millis(50);

pub enum TlsConnection {
    Open(TcpStream),
    /// TLS. On the server side it has the services that the client's certificate names.
    Secured(Box<TlsStream<TcpStream>>, Arc<[Identity]>),
}

/// Connection metadata, attached as an extension to each request on that connection.
#[derive(Debug, Clone)]
pub struct ConnectionInfo {
    pub tcp: TcpConnectInfo,
    pub secured: bool,
    /// The services that the client's certificate names.
    pub client: Arc<[Identity]>,
}

impl Connected for TlsConnection {
    type ConnectInfo = ConnectionInfo;

    fn connect_info(&self) -> ConnectionInfo {
        match self {
            TlsConnection::Open(tcp) => {
                ConnectionInfo { tcp: tcp.connect_info(), secured: false, client: Arc::default() }
            }
            TlsConnection::Secured(stream, client) => ConnectionInfo {
                tcp: stream.get_ref().0.connect_info(),
                secured: true,
                client: client.clone(),
            },
        }
    }
}

/// The accepted connections, each yielded once it is known whether it uses TLS and which certificate the client has.
pub fn incoming(listener: TcpListener, tls: Tls) -> ReceiverStream<io::Result<TlsConnection>> {
    let (accepted, taken) = mpsc::channel(16);
    let greeting = Arc::new(Semaphore::new(GREETING_COUNT_MAX));
    crate::health::spawn_vital("TLS listener", async move {
        loop {
            let Ok(permit) = greeting.clone().acquire_owned().await else { return };
            let tcp = tokio::select! {
                biased;
                () = accepted.closed() => return,
                tcp = listener.accept() => tcp,
            };
            let Ok((tcp, client)) = tcp else {
                tokio::time::sleep(PAUSE).await;
                continue;
            };
            let (accepted, tls) = (accepted.clone(), tls.clone());
            tokio::spawn(async move {
                match tokio::time::timeout(GREETING_TIME_MAX, greet(tcp, &tls)).await {
                    Ok(Ok(line)) => drop(accepted.send(Ok(line)).await),
                    Ok(Err(error)) => tracing::debug!(%client, %error, "a connection was not accepted"),
                    Err(_) => tracing::debug!(%client, "a connection said nothing in time"),
                }
                drop(permit);
            });
        }
    });
    ReceiverStream::new(taken)
}

async fn greet(tcp: TcpStream, tls: &Tls) -> io::Result<TlsConnection> {
    tcp.set_nodelay(true)?;
    let mut first = [0];
    if tcp.peek(&mut first).await? == 0 {
        return Err(io::ErrorKind::UnexpectedEof.into());
    }
    if first != [HANDSHAKE] {
        return Ok(TlsConnection::Open(tcp));
    }
    let secured = tls.acceptor().accept(tcp).await?;
    let certificate = secured.get_ref().1.peer_certificates().and_then(<[_]>::first);
    let client = certificate.map(|it| tls.identities(it)).unwrap_or_default();
    Ok(TlsConnection::Secured(Box::new(secured.into()), client.into()))
}

macro_rules! on_line {
    ($line:expr, $stream:ident => $do:expr) => {
        match $line {
            TlsConnection::Open($stream) => {
                let $stream = Pin::new($stream);
                $do
            }
            TlsConnection::Secured($stream, _) => {
                let $stream = Pin::new($stream.as_mut());
                $do
            }
        }
    };
}

impl AsyncRead for TlsConnection {
    fn poll_read(
        self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        buffer: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        on_line!(self.get_mut(), stream => stream.poll_read(cx, buffer))
    }
}

impl AsyncWrite for TlsConnection {
    fn poll_write(self: Pin<&mut Self>, cx: &mut Context<'_>, bytes: &[u8]) -> Poll<io::Result<usize>> {
        on_line!(self.get_mut(), stream => stream.poll_write(cx, bytes))
    }

    fn poll_write_vectored(
        self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        bytes: &[io::IoSlice<'_>],
    ) -> Poll<io::Result<usize>> {
        on_line!(self.get_mut(), stream => stream.poll_write_vectored(cx, bytes))
    }

    fn is_write_vectored(&self) -> bool {
        match self {
            TlsConnection::Open(stream) => stream.is_write_vectored(),
            TlsConnection::Secured(stream, _) => stream.is_write_vectored(),
        }
    }

    fn poll_flush(self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        on_line!(self.get_mut(), stream => stream.poll_flush(cx))
    }

    fn poll_shutdown(self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        on_line!(self.get_mut(), stream => stream.poll_shutdown(cx))
    }
}
