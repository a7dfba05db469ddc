//! The SIP stack's interface to the network. A message that comes in passes the [`MessageValidator`] and reaches its transaction. A request
//! that goes out gets a Via.
//!
//! One task reads each UDP socket, and one task reads each TCP or TLS connection. A task hands a message to the transaction
//! layer before it reads the next one, so a flood fills the kernel's buffers and not our memory.

use std::collections::BTreeMap;
use std::net::{IpAddr, Ipv6Addr, SocketAddr};
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use parking_lot::Mutex;
use tokio::net::{TcpListener, UdpSocket};
use tokio::sync::mpsc;
use tokio_util::sync::CancellationToken;
use tracing::{debug, warn};
use trunkline_model::vocabulary::{NodeId, Timestamp};
use trunkline_runtime::clock::Clock;
use trunkline_runtime::health::spawn_vital;
use trunkline_runtime::id_generator::IdGenerator;
use trunkline_runtime::network::Network;
use trunkline_runtime::rehearsal;
use trunkline_runtime::telemetry::{Counter, Telemetry, names};

use super::addresses::{BindError, LocalAddresses, bind, bind_tcp};
use super::message::{Message, Method};
use super::outbound::{FlowKey, Relay, keepalive};
pub use super::peer::{Peer, Transport};
use super::srv::SrvResolver;
use super::tcp;
use super::tls::Certificates;
use super::trace::SipTrace;
use super::transactions::{Transactions, local_response};
use super::validator::{KEEPALIVE, MessageValidator, Verdict, response_address};

/// How long the other side may repeat a 2xx, and so how long we keep its ACK: 64·T1.
const ACK_KEPT_FOR: Duration = Duration::from_secs(32);

/// Finished transactions are remembered for 64·T1, to recognise repeated requests. When there are more than this many
/// for each transaction that may be open, requests other than INVITE are answered 503.
const FINISHED_FACTOR: usize = 10;

/// The To tag of a 503 that is sent without a transaction.
const OVERLOADED: &str = "overloaded";

pub struct StackConfig {
    /// The address to listen on, with UDP and TCP on the same port. With port 0 the system chooses.
    pub listen: SocketAddr,
    /// The address advertised to peers. Without it, the one we listen on.
    pub advertised: Option<SocketAddr>,
    /// The host name that Via and Contact have in place of an address. Empty for the address.
    pub advertised_host: String,
    /// This node, as other nodes name it in relayed dialogs.
    pub node_id: NodeId,
    /// Signs this node's flows.
    pub flow_key: FlowKey,
    /// A second address to listen on, with the same ports. Peers on IPv6 are told this one.
    pub ipv6: Option<Ipv6Addr>,
    /// The address to listen on for TLS, and the certificates. Without them there is no TLS.
    pub tls: Option<(SocketAddr, Certificates)>,
    /// How many transactions may be open. Another request is answered 503.
    pub transaction_count_max: usize,
    /// How many TCP and TLS connections may be open.
    pub connection_count_max: usize,
    /// The networks that calls may come from. An INVITE from another network is answered 403, unless [`Stack::admit`] knows it.
    pub trunks: Vec<Network>,
    /// The name servers that know the servers of a domain. Those of the system when there are none.
    pub name_servers: Vec<SocketAddr>,
    /// How much of the recent calls' messages is kept, in bytes.
    pub trace_bytes_max: usize,
}

#[derive(Debug)]
pub struct ServerTransaction {
    /// The request. Its topmost Via says where it came from.
    pub request: Message,
    pub source: Peer,
    pub arrived_at: Timestamp,
    pub responder: Responder,
    /// What happens to the request after its arrival.
    pub signals: mpsc::UnboundedReceiver<ServerSignal>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ServerSignal {
    /// The sender cancelled the request. The CANCEL is answered, and the request still needs its final response.
    Cancelled,
    /// We accepted a request that was cancelled meanwhile. The sender was told 487 instead, and has gone.
    Gone,
    /// This ACK acknowledged our final response.
    Acked(Box<Message>),
    /// No ACK for our 2xx came in 64·T1.
    NeverAcked,
}

/// Answers one request. If the last clone is dropped without a final response, the request is answered 500.
#[derive(Debug, Clone)]
pub struct Responder(pub(super) Arc<dyn Respond>);

pub(super) trait Respond: Send + Sync + std::fmt::Debug {
    fn respond(&self, response: Message);
}

impl Responder {
    /// Sends a response. A 2xx to an INVITE is repeated until its ACK comes. Only the first final response is sent.
    pub fn respond(&self, response: Message) {
        self.0.respond(response);
    }

    /// Sends `response` after `wait`, unless the request has been answered or dropped by then.
    pub fn respond_after(&self, wait: Duration, response: Message) {
        let pending = Arc::downgrade(&self.0);
        tokio::spawn(async move {
            tokio::time::sleep(wait).await;
            if let Some(pending) = pending.upgrade() {
                pending.respond(response);
            }
        });
    }
}

/// A request that we sent.
#[derive(Debug)]
pub struct ClientTransaction {
    /// The request as sent, with its Via.
    pub request: Message,
    pub target: Peer,
    /// The responses. The last one is final. When the request could not be sent or got no response, that is a 408 or
    /// 503 without a To tag.
    pub responses: mpsc::UnboundedReceiver<Message>,
}

impl ClientTransaction {
    /// A request that could not be sent. Its only response is a local 503.
    pub fn failed(request: Message, target: Peer) -> Self {
        let (sender, responses) = mpsc::unbounded_channel();
        let _ = sender.send(local_response(&request, 503));
        Self { request, target, responses }
    }

    pub async fn final_response(&mut self) -> Option<Message> {
        loop {
            let response = self.responses.recv().await?;
            if response.status() >= Some(200) {
                return Some(response);
            }
        }
    }
}

/// A test of an INVITE that begins a call.
type InviteFilter = Box<dyn Fn(&Message, &Peer) -> bool + Send + Sync>;

/// The stack. Clones share the same sockets, which close when the token is cancelled.
#[derive(Clone)]
pub struct Stack(pub(super) Arc<StackInner>);

pub(super) struct StackInner {
    pub addresses: LocalAddresses,
    pub certificates: Option<Certificates>,
    pub clock: Clock,
    pub mint: IdGenerator,
    pub token: CancellationToken,
    pub transactions: Transactions,
    pub flows: tcp::Flows,
    pub relay: Relay,
    trace: SipTrace,
    /// Takes the requests that other nodes forward.
    pub requests: mpsc::WeakUnboundedSender<ServerTransaction>,
    advertised_host: String,
    validator: Mutex<MessageValidator>,
    telemetry: Telemetry,
    pub limits: Limits,
    trunks: Vec<Network>,
    pub srv: SrvResolver,
    pub acks: Mutex<BTreeMap<String, (Message, Peer)>>,
    tag_salt: AtomicU64,
    admits: OnceLock<InviteFilter>,
    sheds: OnceLock<InviteFilter>,
}

pub(super) struct Limits {
    transaction_count_max: usize,
    pub connection_count_max: usize,
}

impl Stack {
    /// Opens the sockets and begins to read. The receiver gets one item for each new request.
    ///
    /// # Errors
    /// When an address cannot be listened on, or UDP and TCP cannot have the same port.
    pub async fn start(
        config: StackConfig,
        clock: Clock,
        mint: IdGenerator,
        telemetry: Telemetry,
        token: CancellationToken,
    ) -> Result<(Self, mpsc::UnboundedReceiver<ServerTransaction>), BindError> {
        let StackConfig { listen, advertised, ipv6, tls, .. } = config;
        let ips = |main: SocketAddr| -> Vec<IpAddr> {
            std::iter::once(main.ip()).chain(ipv6.map(IpAddr::V6)).collect()
        };
        let (udp, listeners) = bind(&ips(listen), listen.port()).await?;
        let (mut tls_listeners, mut certificates) = (Vec::new(), None);
        if let Some((listen, files)) = tls {
            tls_listeners = bind_tcp(&ips(listen), listen.port()).await?;
            certificates = Some(files);
        }
        let tls_port = tls_listeners.first().map(TcpListener::local_addr).transpose();
        let tls_port = tls_port.map_err(BindError::at(listen))?.map(|it| it.port());
        let addresses = LocalAddresses::new(udp, advertised, tls_port).map_err(BindError::at(listen))?;
        let trace = SipTrace::new(config.trace_bytes_max, clock.clone());
        let (transactions, incoming) = Transactions::start(&addresses, trace.clone(), token.clone()).await;
        let tag_salt = AtomicU64::new(mint.random());
        let (sender, requests) = mpsc::unbounded_channel();
        let shared = Arc::new(StackInner {
            addresses,
            certificates,
            clock,
            mint,
            token,
            transactions,
            flows: tcp::Flows::default(),
            relay: Relay::new(config.node_id, config.flow_key),
            trace,
            requests: sender.downgrade(),
            advertised_host: config.advertised_host,
            validator: Mutex::default(),
            telemetry,
            limits: Limits {
                transaction_count_max: config.transaction_count_max,
                connection_count_max: config.connection_count_max,
            },
            trunks: config.trunks,
            srv: SrvResolver::new(&config.name_servers),
            acks: Mutex::default(),
            tag_salt,
            admits: OnceLock::new(),
            sheds: OnceLock::new(),
        });
        shared.transactions.accept(&shared, incoming, sender);
        for address in shared.addresses.all() {
            spawn_vital("SIP over UDP", read_udp(Arc::clone(&shared), Arc::clone(&address.udp)));
        }
        for listener in listeners {
            spawn_vital("SIP over TCP", tcp::accept(Arc::clone(&shared), listener, Transport::Tcp));
        }
        for listener in tls_listeners {
            spawn_vital("SIP over TLS", tcp::accept(Arc::clone(&shared), listener, Transport::Tls));
        }
        Ok((Self(shared), requests))
    }

    /// Lets in the calls from outside the trunks for which `admits` is true: those of agents' phones, which may be anywhere.
    pub fn admit(&self, admits: impl Fn(&Message, &Peer) -> bool + Send + Sync + 'static) {
        // It is set once, before the first phone registers.
        let _ = self.0.admits.set(Box::new(admits));
    }

    /// Refuses the calls for which `sheds` is true with 503, before they cost a transaction. Only the first call has an effect.
    pub fn shed(&self, sheds: impl Fn(&Message, &Peer) -> bool + Send + Sync + 'static) {
        let _ = self.0.sheds.set(Box::new(sheds));
    }

    pub fn trace(&self) -> &SipTrace {
        &self.0.trace
    }

    /// The address that the stack listens on; the main one of two.
    pub fn local(&self) -> SocketAddr {
        self.0.addresses.main().local
    }

    /// The address advertised to peers; the main one of two.
    pub fn advertised(&self) -> SocketAddr {
        self.0.addresses.main().advertised
    }

    /// The address advertised to a peer, for its transport and IP family.
    pub fn advertised_to(&self, peer: &Peer) -> SocketAddr {
        self.0.addresses.advertised_to(peer)
    }

    /// The port for TLS. `None` without TLS.
    pub fn tls_port(&self) -> Option<u16> {
        self.0.addresses.tls_port()
    }

    /// A new tag or Call-ID.
    pub fn unique(&self) -> String {
        let salt = self.0.tag_salt.fetch_add(1, Ordering::Relaxed);
        format!("{:016x}{salt:x}", self.0.mint.random())
    }

    /// The value of our Contact header towards a peer. `uri` is the address of the request: when that is `sips:`, so is our
    /// Contact (RFC 3261 §8.1.1.8, §12.1.1).
    pub fn contact(&self, user: &str, peer: &Peer, uri: Option<&str>) -> String {
        let at = if user.is_empty() { "" } else { "@" };
        let secured = uri.and_then(|uri| uri.get(..5)).is_some_and(|it| it.eq_ignore_ascii_case("sips:"));
        match secured && peer.transport == Transport::Tls {
            true => format!("<sips:{user}{at}{}>", self.host_port(peer)),
            false => format!("<sip:{user}{at}{}{}>", self.host_port(peer), peer.transport.suffix()),
        }
    }

    /// Sends a request in a new transaction. `request` has no Via yet.
    pub async fn request(&self, mut request: Message, target: Peer) -> ClientTransaction {
        self.stamp(&mut request, &target);
        self.send_transaction(request, target).await
    }

    /// Sends the CANCEL of an INVITE that we sent (RFC 3261 §9.1). `reason` becomes its Reason header (RFC 3326).
    pub async fn cancel(
        &self,
        invite: &Message,
        target: Peer,
        reason: Option<&'static str>,
    ) -> ClientTransaction {
        let mut cancel = Message::request(Method::Cancel, invite.uri().unwrap_or_default());
        for name in ["Via", "Route", "Max-Forwards", "From", "To", "Call-ID"] {
            for value in invite.values(name) {
                cancel.push(name, value);
            }
        }
        let number = invite.cseq().map_or(0, |cseq| cseq.number);
        cancel.push("CSeq", format!("{number} CANCEL"));
        if let Some(reason) = reason {
            cancel.push("Reason", reason);
        }
        self.send_transaction(cancel, target).await
    }

    async fn send_transaction(&self, request: Message, target: Peer) -> ClientTransaction {
        // A restored registration or dialog leads to a real phone or carrier, without a name to resolve.
        if rehearsal::check().is_err() {
            return ClientTransaction::failed(request, target);
        }
        let Some(home) = target.home.clone() else { return self.send_local(request, target).await };
        let responses = self.0.relay.request(&home, &target, &request).await;
        ClientTransaction { request, target, responses }
    }

    /// Begins a transaction on this node's own sockets. `request` has its Via.
    pub(super) async fn send_local(&self, request: Message, target: Peer) -> ClientTransaction {
        let connection = self.0.connection(&target).await;
        let responses = self.0.transactions.request(&request, &target, connection).await;
        ClientTransaction { request, target, responses }
    }

    /// Acknowledges a 2xx. When the 2xx is repeated, the ACK is sent again.
    pub async fn acknowledge(&self, mut ack: Message, target: Peer) {
        self.stamp(&mut ack, &target);
        let Some(home) = target.home.clone() else { return self.send_ack(ack, target).await };
        if let Err(status) = self.0.relay.send(&home, &target, Some(&ack)).await {
            debug!(%status, "could not relay an ACK");
        }
    }

    /// Sends a keep-alive on a UDP flow, so that the phone's NAT keeps its binding.
    pub async fn ping(&self, phone: SocketAddr) {
        if rehearsal::check().is_ok()
            && let Err(error) = self.0.addresses.near(phone.ip()).udp.send_to(keepalive::PING, phone).await
        {
            debug!(%error, "could not send a keep-alive");
        }
    }

    /// Sends an ACK on this node's own sockets, and keeps it for repeated 2xx. `ack` has its Via.
    pub(super) async fn send_ack(&self, ack: Message, target: Peer) {
        let key = ack_key(&ack);
        self.0.acks.lock().insert(key.clone(), (ack.clone(), target.clone()));
        self.0.send(&ack, &target).await;
        let shared = Arc::clone(&self.0);
        tokio::spawn(async move {
            tokio::select! {
                () = shared.token.cancelled() => {}
                () = tokio::time::sleep(ACK_KEPT_FOR) => {}
            }
            shared.acks.lock().remove(&key);
        });
    }

    fn stamp(&self, request: &mut Message, target: &Peer) {
        let via = self.via(target, &format!("z9hG4bK{}", self.unique()));
        request.headers.insert(0, ("Via".to_owned(), via));
        request.push("User-Agent", "Trunkline");
    }

    pub(super) fn via(&self, target: &Peer, branch: &str) -> String {
        format!("SIP/2.0/{} {};rport;branch={branch}", target.transport.name(), self.host_port(target))
    }

    fn host_port(&self, peer: &Peer) -> String {
        match self.0.advertised_host.as_str() {
            "" => self.advertised_to(peer).to_string(),
            host => format!("{host}:{}", self.advertised_to(peer).port()),
        }
    }
}

/// Names a call of ours: the same for all phones that a carrier rings for it.
pub(super) fn answered_key(message: &Message) -> String {
    let cseq = message.cseq().map_or(0, |cseq| cseq.number);
    format!("{}\n{}\n{cseq}\n", message.call_id(), message.from_tag().unwrap_or_default())
}

fn ack_key(message: &Message) -> String {
    answered_key(message) + &message.to_tag().unwrap_or_default()
}

impl StackInner {
    /// Handles one message from the network. Returns an answer that needs no transaction.
    pub async fn receive(self: &Arc<Self>, raw: &[u8], source: &Peer) -> Option<Message> {
        self.trace.received(raw, source);
        let answer = self.handle(raw, source).await?;
        self.trace.sent(&answer.to_bytes(), Some(source));
        Some(answer)
    }

    async fn handle(self: &Arc<Self>, raw: &[u8], source: &Peer) -> Option<Message> {
        let now = self.clock.now();
        let verdict = self.validator.lock().admit(raw, source.address, now);
        match verdict {
            Verdict::Pass(message) => {
                let invite_2xx = message.status().is_some_and(|status| (200..300).contains(&status))
                    && message.cseq().is_some_and(|cseq| cseq.method == Method::Invite);
                if invite_2xx {
                    let known = self.acks.lock().get(&ack_key(&message)).cloned();
                    if let Some((ack, target)) = known {
                        self.acknowledge_again(&ack, &target).await;
                        return None;
                    }
                    if self.forked(&message) {
                        self.hang_up_answer(message, source);
                        return None;
                    }
                }
                let invites = message.method() == Some(&Method::Invite);
                let admitted = || self.admits.get().is_some_and(|admits| admits(&message, source));
                if invites && message.to_tag().is_none() && !self.is_trunk(source) && !admitted() {
                    // Answered without a transaction, so that strangers cannot fill the table of transactions.
                    self.count("invite from outside the trunks");
                    return Some(Message::response(&message, 403, "refused"));
                }
                let sheds = || self.sheds.get().is_some_and(|sheds| sheds(&message, source));
                // A retransmission may belong to a call that was taken.
                let first = || !self.validator.lock().is_retransmission(&message);
                match message.to_tag().as_deref() {
                    None if invites && first() && sheds() => {
                        self.count(OVERLOADED);
                        // Without `Retry-After`: the carrier may send the next call here.
                        return Some(Message::response(&message, 503, OVERLOADED));
                    }
                    Some(OVERLOADED) if message.method() == Some(&Method::Ack) => return None,
                    _ => {}
                }
                let new =
                    !matches!(message.method(), None | Some(Method::Ack | Method::Cancel | Method::Bye));
                let count_max = self.limits.transaction_count_max;
                let remembers_too_much =
                    !invites && self.transactions.finished_count() >= FINISHED_FACTOR * count_max;
                if new && (self.transactions.count() >= count_max || remembers_too_much) {
                    self.count(OVERLOADED);
                    return Some(Message::response(&message, 503, OVERLOADED).with("Retry-After", "5"));
                }
                self.transactions.receive(self, message, source).await
            }
            Verdict::Answer(answer) => {
                self.count("answered at the door");
                Some(answer)
            }
            Verdict::Drop(KEEPALIVE) => None,
            Verdict::Drop(reason) => {
                self.count(reason);
                None
            }
        }
    }

    /// Whether calls may come from this address.
    pub fn is_trunk(&self, source: &Peer) -> bool {
        self.trunks.iter().any(|network| network.contains(source.address.ip()))
    }

    /// Sends an ACK again. Does not open a connection, because the task that reads the socket must not wait here.
    async fn acknowledge_again(self: &Arc<Self>, ack: &Message, target: &Peer) {
        match target.transport {
            Transport::Udp => self.send(ack, target).await,
            Transport::Tcp | Transport::Tls => {
                if let Some(flow) = self.flows.open(target) {
                    let bytes = ack.to_bytes();
                    self.trace.sent(&bytes, Some(target));
                    flow.write(bytes);
                }
            }
        }
    }

    pub fn count(&self, reason: &'static str) {
        self.refused(reason).inc();
    }

    /// The count of messages that were refused for this reason.
    pub fn refused(&self, reason: &'static str) -> Counter {
        self.telemetry.counter(names::SIP_MESSAGES_REFUSED, &[("reason", reason)])
    }

    /// Sends a message outside any transaction.
    async fn send(self: &Arc<Self>, message: &Message, target: &Peer) {
        let bytes = message.to_bytes();
        self.trace.sent(&bytes, Some(target));
        match target.transport {
            Transport::Udp => {
                if let Err(error) =
                    self.addresses.near(target.address.ip()).udp.send_to(&bytes, target.address).await
                {
                    debug!(%error, "could not send a datagram");
                }
            }
            Transport::Tcp | Transport::Tls => match tcp::flow(self, target).await {
                Ok(flow) => flow.write(bytes),
                Err(error) => debug!(%error, "could not connect"),
            },
        }
    }

    async fn connection(self: &Arc<Self>, target: &Peer) -> Option<rsipstack::transport::SipConnection> {
        match target.transport {
            Transport::Udp => Some(self.transactions.udp(target.address)),
            Transport::Tcp | Transport::Tls => match tcp::flow(self, target).await {
                Ok(flow) => Some(flow.connection),
                Err(error) => {
                    debug!(%error, "could not connect");
                    None
                }
            },
        }
    }
}

async fn read_udp(shared: Arc<StackInner>, udp: Arc<UdpSocket>) {
    let mut buffer = vec![0u8; 65_536];
    loop {
        let received = tokio::select! {
            biased;
            () = shared.token.cancelled() => return,
            received = udp.recv_from(&mut buffer) => received,
        };
        let (len, address) = match received {
            Ok(received) => received,
            // This is an ICMP error of an earlier datagram. The socket still works.
            Err(error) => {
                debug!(%error, "could not receive a datagram");
                continue;
            }
        };
        if let Some(pong) = keepalive::pong(&buffer[..len], address) {
            let _ = udp.send_to(&pong, address).await;
            continue;
        }
        let source = Peer::new(address, Transport::Udp);
        if let Some(answer) = shared.receive(&buffer[..len], &source).await {
            let to = response_address(&answer, address);
            if let Err(error) = udp.send_to(&answer.to_bytes(), to).await {
                warn!(%error, "could not send a datagram");
            }
        }
    }
}
