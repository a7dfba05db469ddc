//! One UDP socket, and the dialogs that share it.

use std::collections::HashMap;
use std::io;
use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use parking_lot::Mutex;
use tokio::net::UdpSocket;
use tokio::sync::mpsc;

use super::dialog::{Dialog, TAG};
use super::message::Message;

/// Messages that may wait for one dialog. More are dropped, as a network may drop them.
const BACKLOG_MAX: usize = 16;
/// The receive buffer that is asked for; the kernel grants up to `net.core.rmem_max`.
const BUFFER_BYTES: usize = 8 << 20;

pub(super) type Datagram = (Vec<u8>, SocketAddr);

pub(crate) struct Endpoint {
    pub address: SocketAddr,
    /// The audio port of calls without audio. Nothing reads it, so the kernel discards their packets.
    pub(super) discard_port: u16,
    _discard: std::net::UdpSocket,
    socket: UdpSocket,
    /// By Call-ID.
    dialogs: Mutex<HashMap<String, mpsc::Sender<Datagram>>>,
    /// Distinguishes its ids from those of other runs.
    prefix: String,
    id_count: AtomicU64,
}

impl Endpoint {
    pub(crate) async fn open(address: SocketAddr, run_id: u64) -> io::Result<Arc<Self>> {
        let (socket, discard) =
            (UdpSocket::bind(address).await?, std::net::UdpSocket::bind((address.ip(), 0))?);
        socket2::SockRef::from(&socket).set_recv_buffer_size(BUFFER_BYTES)?;
        // Until the socket has been seen writable, `try_send_to` sends nothing.
        socket.writable().await?;
        let address = socket.local_addr()?;
        Ok(Arc::new(Self {
            address,
            discard_port: discard.local_addr()?.port(),
            _discard: discard,
            socket,
            dialogs: Mutex::default(),
            prefix: format!("{run_id:x}p{}", address.port()),
            id_count: AtomicU64::new(0),
        }))
    }

    /// Receives messages until it is dropped, and gives each incoming call to `called`.
    pub(crate) async fn serve(self: Arc<Self>, called: impl Fn(Dialog)) {
        let mut buffer = vec![0; 8_192];
        loop {
            // An error concerns one datagram, such as an ICMP report about an earlier one.
            if let Ok((length, peer)) = self.socket.recv_from(&mut buffer).await
                && let Some(call) = self.dispatch(&buffer[..length], peer)
            {
                called(call);
            }
        }
    }

    /// Passes a message to its dialog, or returns the call that it begins.
    fn dispatch(self: &Arc<Self>, datagram: &[u8], peer: SocketAddr) -> Option<Dialog> {
        let message = Message::parse(datagram)?;
        let is_final = message.status() >= Some(200) && message.answered() == Some("INVITE");
        if is_final {
            self.send(&message.follow_up("ACK")?, peer);
        }
        if let Some(dialog) = self.dialogs.lock().get(message.header("call-id")?) {
            let _ = dialog.try_send((datagram.to_vec(), peer));
            return None;
        }
        match message.method() {
            // A node answered after the caller had gone on to the next one.
            None if is_final && message.status() == Some(200) => self.send(&message.follow_up("BYE")?, peer),
            None | Some("ACK") => {}
            Some("INVITE") if !message.header("to")?.contains(";tag=") => {
                return Dialog::incoming(self, datagram, peer);
            }
            Some("OPTIONS" | "BYE") => self.send(&message.response("200 OK", TAG, "", ""), peer),
            Some(_) => self.send(&message.response("481 Call Does Not Exist", TAG, "", ""), peer),
        }
        None
    }

    pub(super) fn add_dialog(&self, call_id: &str) -> mpsc::Receiver<Datagram> {
        let (sender, inbox) = mpsc::channel(BACKLOG_MAX);
        self.dialogs.lock().insert(call_id.to_owned(), sender);
        inbox
    }

    pub(super) fn remove_dialog(&self, call_id: &str) {
        self.dialogs.lock().remove(call_id);
    }

    pub(crate) fn has_dialogs(&self) -> bool {
        !self.dialogs.lock().is_empty()
    }

    /// A new Call-ID or branch.
    pub(super) fn unique(&self) -> String {
        format!("{}n{}", self.prefix, self.id_count.fetch_add(1, Ordering::Relaxed))
    }

    pub(super) fn send(&self, text: &str, peer: SocketAddr) {
        // A datagram that finds no room is lost as on a network, and retransmitted.
        let _ = self.socket.try_send_to(text.as_bytes(), peer);
    }
}
