//! rsipstack's transactions. No other file uses rsipstack, except that `tcp.rs` names its connection type.
//!
//! We use it to repeat messages and to recognise repeated ones (RFC 3261 §17, RFC 6026). ADR 0004 says what we do not
//! use it for, and why. Messages cross as bytes, so its types stay in this file.

use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use rsipstack::EndpointBuilder;
use rsipstack::sip::{Response, SipMessage};
use rsipstack::transaction::TransactionReceiver;
use rsipstack::transaction::endpoint::{Endpoint, EndpointOption, MessageInspector};
use rsipstack::transaction::key::{TransactionKey, TransactionRole};
use rsipstack::transaction::transaction::{Transaction, TransactionEvent, TransactionEventSender};
use rsipstack::transport::udp::{UdpConnection, UdpInner};
use rsipstack::transport::{SipAddr, SipConnection, TransportLayer};
use tokio::sync::mpsc;
use tokio_util::sync::CancellationToken;
use tracing::{debug, warn};
use trunkline_runtime::telemetry::Counter;

use super::addresses::{LocalAddress, LocalAddresses};
use super::fields::Via;
use super::message::{Message, Method, NOT_SENT, Start};
use super::stack::{Peer, Respond, Responder, ServerSignal, ServerTransaction, StackInner, Transport};
use super::trace::SipTrace;
use super::validator::response_address;

pub(super) struct Transactions {
    endpoint: Endpoint,
    /// One for each address of the node.
    udp: Vec<(SocketAddr, SipConnection)>,
}

impl Transactions {
    pub async fn start(
        addresses: &LocalAddresses,
        trace: SipTrace,
        token: CancellationToken,
    ) -> (Self, TransactionReceiver) {
        let mut udp = Vec::new();
        for LocalAddress { udp: conn, local, .. } in addresses.all() {
            let inner = UdpInner { conn: conn.clone(), addr: sip_addr(&Peer::new(*local, Transport::Udp)) };
            let connection = UdpConnection::attach(inner, None, Some(token.clone())).await;
            udp.push((*local, SipConnection::Udp(connection)));
        }
        // We send the ACK of an agent's 2xx ourselves, and only after agent-state has accepted the reservation.
        let option = EndpointOption { auto_ack_2xx: false, ..EndpointOption::default() };
        let endpoint = EndpointBuilder::new()
            .with_user_agent("Trunkline")
            .with_transport_layer(TransportLayer::new(token.clone()))
            .with_cancel_token(token.clone())
            .with_inspector(Box::new(trace))
            .with_option(option)
            .build();
        let incoming = endpoint.incoming_transactions();
        let timers = endpoint.inner.clone();
        tokio::spawn(async move {
            tokio::select! {
                biased;
                () = token.cancelled() => {}
                () = timers.process_timer() => {}
            }
        });
        let incoming = incoming.expect("the endpoint was made a line above, its receiver is still there");
        (Self { endpoint, udp }, incoming)
    }

    /// The socket from which the node talks to an address.
    pub fn udp(&self, address: SocketAddr) -> SipConnection {
        let near = self.udp.iter().find(|(local, _)| local.is_ipv4() == address.is_ipv4());
        near.unwrap_or(&self.udp[0]).1.clone()
    }

    pub fn count(&self) -> usize {
        self.endpoint.inner.transactions.len()
    }

    /// Finished transactions that are remembered to recognise repeated requests.
    pub fn finished_count(&self) -> usize {
        self.endpoint.inner.finished_transactions.len()
    }

    /// Turns each new server transaction of the layer into one of ours.
    pub fn accept(
        &self,
        shared: &Arc<StackInner>,
        mut incoming: TransactionReceiver,
        sender: mpsc::UnboundedSender<ServerTransaction>,
    ) {
        let shared = Arc::clone(shared);
        tokio::spawn(async move {
            loop {
                let transaction = tokio::select! {
                    biased;
                    () = shared.token.cancelled() => return,
                    transaction = incoming.recv() => transaction,
                };
                let Some(transaction) = transaction else { return };
                if serve(&shared, transaction).is_some_and(|ours| sender.send(ours).is_err()) {
                    return;
                }
            }
        });
    }

    /// Gives a message to its transaction, or begins one for a new request. Returns an answer when the layer cannot
    /// read the message.
    pub async fn receive(
        &self,
        shared: &Arc<StackInner>,
        message: Message,
        source: &Peer,
    ) -> Option<Message> {
        let connection = match source.transport {
            Transport::Udp => self.udp(source.address),
            Transport::Tcp | Transport::Tls => match super::tcp::flow(shared, source).await {
                Ok(flow) => flow.connection,
                Err(_) => return None,
            },
        };
        let role = if message.method().is_some() { TransactionRole::Server } else { TransactionRole::Client };
        let parsed = SipMessage::try_from(&message.to_bytes()[..]).ok().filter(|parsed| match parsed {
            SipMessage::Request(request) => TransactionKey::from_request(request, role).is_ok(),
            SipMessage::Response(response) => TransactionKey::from_response(response, role).is_ok(),
        });
        let Some(parsed) = parsed else {
            shared.count("not read by the transaction layer");
            let answered = message.method().is_some_and(|method| *method != Method::Ack);
            return answered.then(|| Message::response(&message, 400, "refused"));
        };
        let from = sip_addr(source);
        if let Err(error) = self.endpoint.inner.on_received_message(parsed, connection, &from).await {
            debug!(%error, "the transaction layer refused a message");
        }
        None
    }

    /// Sends a request. The receiver gets its responses. Without a connection it gets a 503 that we made ourselves.
    pub async fn request(
        &self,
        request: &Message,
        target: &Peer,
        connection: Option<SipConnection>,
    ) -> mpsc::UnboundedReceiver<Message> {
        let (sender, responses) = mpsc::unbounded_channel();
        let parsed = match (SipMessage::try_from(&request.to_bytes()[..]), connection) {
            (Ok(SipMessage::Request(parsed)), Some(connection)) => {
                TransactionKey::from_request(&parsed, TransactionRole::Client).ok().map(|key| {
                    Transaction::new_client(key, parsed, self.endpoint.inner.clone(), Some(connection))
                })
            }
            _ => None,
        };
        let Some(mut transaction) = parsed else {
            let _ = sender.send(local_response(request, 503));
            return responses;
        };
        transaction.destination = Some(sip_addr(target));
        // Sent before this returns, so that the requests of a dialog leave in their order.
        if let Err(error) = transaction.send().await {
            debug!(%error, "could not send a request");
            let _ = sender.send(local_response(request, 503));
            return responses;
        }
        tokio::spawn(async move {
            while let Some(message) = transaction.receive().await {
                let SipMessage::Response(response) = message else { continue };
                if let Some(response) = ours(&SipMessage::Response(response)) {
                    // The receiver may be gone. The transaction still runs to its end.
                    let _ = sender.send(response);
                }
            }
        });
        responses
    }
}

/// The layer's own messages and its retransmissions pass nowhere else.
impl MessageInspector for SipTrace {
    fn before_send(&self, message: SipMessage, target: Option<&SipAddr>) -> SipMessage {
        if self.is_on() {
            self.sent(&message.to_bytes(), target.and_then(peer_of).as_ref());
        }
        message
    }

    fn after_received(&self, message: SipMessage, _: Option<&SipAddr>) -> SipMessage {
        message
    }
}

fn peer_of(address: &SipAddr) -> Option<Peer> {
    let transport = match address.r#type {
        Some(rsipstack::sip::Transport::Tcp) => Transport::Tcp,
        Some(rsipstack::sip::Transport::Tls) => Transport::Tls,
        _ => Transport::Udp,
    };
    Some(Peer::new(address.get_socketaddr().ok()?, transport))
}

/// A response that we make ourselves because none can come. It adds no tag to To.
pub(super) fn local_response(request: &Message, status: u16) -> Message {
    let mut response = Message::response(request, status, "local");
    response.start = Start::Response { status, reason: NOT_SENT.to_owned() };
    for (name, value) in &mut response.headers {
        if name == "To" {
            *value = request.value("to").unwrap_or_default().to_owned();
        }
    }
    response
}

fn ours(message: &SipMessage) -> Option<Message> {
    Message::parse(&message.to_bytes()).ok()
}

/// A peer, as the transaction layer names it.
pub(super) fn sip_addr(peer: &Peer) -> SipAddr {
    let transport = match peer.transport {
        Transport::Udp => rsipstack::sip::Transport::Udp,
        Transport::Tcp => rsipstack::sip::Transport::Tcp,
        Transport::Tls => rsipstack::sip::Transport::Tls,
    };
    SipAddr { r#type: Some(transport), addr: peer.address.into() }
}

fn serve(shared: &Arc<StackInner>, mut transaction: Transaction) -> Option<ServerTransaction> {
    let request = Message::parse(&transaction.original.to_bytes()).ok()?;
    let source = source_of(shared, &transaction, &request);
    if source.transport == Transport::Udp {
        let to = response_address(&request, source.address);
        transaction.destination = Some(sip_addr(&Peer::new(to, Transport::Udp)));
    }
    let (signals, receiver) = mpsc::unbounded_channel();
    let cancelled = Arc::new(AtomicBool::new(false));
    let pending = Arc::new(Pending {
        sender: transaction.tu_sender.clone(),
        request: request.clone(),
        answered: AtomicBool::new(false),
        cancelled: Arc::clone(&cancelled),
        signals: signals.downgrade(),
        unavailable: shared.refused("unavailable"),
    });
    let invite = request.method() == Some(&Method::Invite);
    tokio::spawn(async move {
        let mut acked = false;
        while let Some(message) = transaction.receive().await {
            let SipMessage::Request(request) = message else { continue };
            let signal = match request.method {
                rsipstack::sip::Method::Cancel => {
                    cancelled.store(true, Ordering::Release);
                    ServerSignal::Cancelled
                }
                rsipstack::sip::Method::Ack => {
                    acked = true;
                    let Some(ack) = ours(&SipMessage::Request(request)) else { continue };
                    ServerSignal::Acked(Box::new(ack))
                }
                _ => continue,
            };
            let _ = signals.send(signal);
        }
        let success = transaction.last_response.as_ref().is_some_and(|response| {
            response.status_code.kind() == rsipstack::sip::StatusCodeKind::Successful
        });
        if invite && success && !acked {
            let _ = signals.send(ServerSignal::NeverAcked);
        }
    });
    let responder = Responder(pending);
    Some(ServerTransaction { arrived_at: shared.clock.now(), request, source, responder, signals: receiver })
}

/// Where a request came from. Over TCP and TLS that is the other end of the connection; over UDP the validator wrote it into the
/// Via.
fn source_of(shared: &StackInner, transaction: &Transaction, request: &Message) -> Peer {
    if let Some(SipConnection::Channel(channel)) = &transaction.connection {
        let peer = channel.get_addr();
        let tls = peer.r#type == Some(rsipstack::sip::Transport::Tls);
        let address = peer.get_socketaddr().unwrap_or(shared.addresses.main().local);
        return Peer::new(address, if tls { Transport::Tls } else { Transport::Tcp });
    }
    let top = request.list("via").into_iter().next().unwrap_or_default();
    let via = Via::parse(&top);
    let param = |name| via.as_ref().and_then(|via| via.param(name));
    let ip = param("received").and_then(|ip| ip.parse().ok()).unwrap_or(shared.addresses.main().local.ip());
    let port = param("rport").and_then(|port| port.parse().ok()).or(via.as_ref().and_then(|via| via.port));
    Peer::new(SocketAddr::new(ip, port.unwrap_or(5060)), Transport::Udp)
}

/// A request that has no final response yet.
struct Pending {
    sender: TransactionEventSender,
    request: Message,
    answered: AtomicBool,
    /// A CANCEL came before the final response.
    cancelled: Arc<AtomicBool>,
    signals: mpsc::WeakUnboundedSender<ServerSignal>,
    /// Counts answers with 503.
    unavailable: Counter,
}

impl std::fmt::Debug for Pending {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("Pending")
    }
}

impl Respond for Pending {
    fn respond(&self, mut response: Message) {
        let mut status = response.status().unwrap_or(500);
        if status >= 200 && self.answered.swap(true, Ordering::AcqRel) {
            return;
        }
        // RFC 3261 §9.2: a caller that has gone is not answered.
        if (200..300).contains(&status) && self.cancelled.load(Ordering::Acquire) {
            let tag = response.to_tag().unwrap_or_else(|| "cancelled".to_owned());
            (status, response) = (487, Message::response(&self.request, 487, &tag));
            if let Some(signals) = self.signals.upgrade() {
                let _ = signals.send(ServerSignal::Gone);
            }
        }
        if status == 503 {
            self.unavailable.inc();
        }
        match Response::try_from(&response.to_bytes()[..]) {
            Ok(response) => {
                let _ = self.sender.send(TransactionEvent::Respond(response));
            }
            Err(error) => warn!(%error, status, "the transaction layer could not read our response"),
        }
    }
}

impl Drop for Pending {
    fn drop(&mut self) {
        if !self.answered.load(Ordering::Acquire) && self.request.method() != Some(&Method::Ack) {
            self.respond(Message::response(&self.request, 500, "dropped"));
        }
    }
}
