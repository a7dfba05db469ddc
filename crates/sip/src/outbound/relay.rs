//! Carries SIP transactions between the node that holds a call and a phone's home node.
//!
//! The home node runs the transaction, with its retransmissions, and puts its own address into Via and Contact. The user part
//! of that Contact is the id of the call's node, so the home node keeps no state for a dialog. It adds no Record-Route: a
//! route set cannot change, whereas a re-INVITE moves the Contact to another home node (RFC 3261 §12.2).

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicU16, Ordering};
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use parking_lot::Mutex;
use tokio::sync::mpsc;
use tokio_stream::wrappers::UnboundedReceiverStream;
use tonic::codegen::BoxStream;
use tonic::transport::Channel;
use tonic::{Request, Response, Status, Streaming};
use tracing::debug;
use trunkline_media_api::v1::sip_relay_service_client::SipRelayServiceClient;
use trunkline_media_api::v1::sip_relay_service_server::SipRelayService;
use trunkline_media_api::v1::{
    ForwardSipRequestRequest, ForwardSipRequestResponse, SendSipRequestRequest, SendSipRequestResponse,
    SipFlow, SipTransactionEvent,
};
use trunkline_model::vocabulary::{Millis, NodeId, Timestamp};
use trunkline_runtime::deadline;
use trunkline_runtime::grpc::channel_given_up_after;
use trunkline_runtime::tls::Identity;

use super::FlowKey;
use crate::fields;
use crate::message::{Message, Method};
use crate::peer::{HomeNode, Peer, Transport};
use crate::stack::{ClientTransaction, Respond, Responder, ServerSignal, ServerTransaction, Stack};
use crate::transactions::local_response;

/// How long another node may take to accept a request.
const ACCEPT_TIME_MAX: Duration = Duration::from_secs(3);
/// The transactions with another node end when it has not answered HTTP/2 pings for this long.
const SILENCE_MAX: Duration = Duration::from_secs(8);
/// How long a cancelled INVITE waits for its final response: 64·T1 (RFC 3261 §9.1).
const CANCEL_TIME_MAX: Duration = Duration::from_secs(32);

/// The gRPC metadata with the time at which a forwarded request arrived at the home node, as Unix time in ms.
const ARRIVED_AT: &str = "trunkline-arrived-at-ms";

/// Returns the gRPC address of a media node.
type NodeLocator = Box<dyn Fn(&NodeId) -> Option<String> + Send + Sync>;

pub(crate) struct Relay {
    node_id: NodeId,
    key: FlowKey,
    locator: OnceLock<NodeLocator>,
    /// One channel for each other node, with the address that it connects to.
    channels: Mutex<BTreeMap<NodeId, (String, Channel)>>,
}

impl Relay {
    pub fn new(node_id: NodeId, key: FlowKey) -> Self {
        Self { node_id, key, locator: OnceLock::new(), channels: Mutex::default() }
    }

    fn client(&self, node_id: &NodeId) -> Result<SipRelayServiceClient<Channel>, Status> {
        let address = self.locator.get().and_then(|locate| locate(node_id));
        let address =
            address.ok_or_else(|| Status::unavailable(format!("the address of {node_id} is unknown")))?;
        let mut channels = self.channels.lock();
        if let Some((_, channel)) = channels.get(node_id).filter(|(known, _)| *known == address) {
            return Ok(SipRelayServiceClient::new(channel.clone()));
        }
        let channel = channel_given_up_after(Identity::Media, &address, SILENCE_MAX);
        channels.insert(node_id.clone(), (address, channel.clone()));
        Ok(SipRelayServiceClient::new(channel))
    }

    /// Has the home node send `request` to `target`, and returns once it is sent. Without a request it checks the flow.
    pub async fn send(
        &self,
        home: &HomeNode,
        target: &Peer,
        request: Option<&Message>,
    ) -> Result<Streaming<SendSipRequestResponse>, Status> {
        let request = SendSipRequestRequest {
            flow: Some(to_wire(home, target)),
            node_id: self.node_id.to_string(),
            request: request.map(Message::to_bytes).unwrap_or_default().into(),
        };
        let mut client = self.client(&home.node_id)?;
        accepted(client.send_sip_request(request)).await
    }

    /// A client transaction at the home node. When the relay fails, the last response is a local 503.
    pub async fn request(
        &self,
        home: &HomeNode,
        target: &Peer,
        request: &Message,
    ) -> mpsc::UnboundedReceiver<Message> {
        let (sender, responses) = mpsc::unbounded_channel();
        let failed = local_response(request, 503);
        let sent = self.send(home, target, Some(request)).await;
        let sent =
            sent.inspect_err(|status| debug!(home = %home.node_id, %status, "could not relay a request"));
        tokio::spawn(async move {
            if let Ok(mut stream) = sent {
                // The loop goes on without a receiver: the home node cancels an INVITE whose stream is dropped.
                while let Ok(Some(next)) = stream.message().await {
                    let Ok(response) = Message::parse(&next.response) else { continue };
                    let last = is_final(&response);
                    let _ = sender.send(response);
                    if last {
                        return;
                    }
                }
            }
            let _ = sender.send(failed);
        });
        responses
    }
}

impl Stack {
    /// Tells the relay how to find the other media nodes. Only the first call has an effect.
    pub fn locate_nodes(&self, locator: impl Fn(&NodeId) -> Option<String> + Send + Sync + 'static) {
        let _ = self.0.relay.locator.set(Box::new(locator));
    }

    /// The token with which other nodes may send on this node's flow to `peer`.
    pub fn flow_token(&self, peer: &Peer) -> String {
        self.0.relay.key.sign(peer)
    }

    /// Passes a phone's request to the node that holds its call. The phone gets 503 when that node cannot be reached.
    pub fn forward(&self, transaction: ServerTransaction, node_id: NodeId) {
        let ServerTransaction { request, source, arrived_at, responder, mut signals } = transaction;
        let home = HomeNode { node_id: self.0.relay.node_id.clone(), flow_token: self.flow_token(&source) };
        let first = ForwardSipRequestRequest {
            flow: Some(to_wire(&home, &source)),
            request: request.to_bytes().into(),
            ..Default::default()
        };
        let (sender, messages) = mpsc::unbounded_channel();
        let _ = sender.send(first);
        // Only an INVITE has events.
        if request.method() == Some(&Method::Invite) {
            tokio::spawn(async move {
                while let Some(signal) = signals.recv().await {
                    let _ = sender.send(to_event(signal));
                }
            });
        }
        let mut messages = Request::new(UnboundedReceiverStream::new(messages));
        messages.metadata_mut().insert(ARRIVED_AT, arrived_at.0.into());
        let stack = self.clone();
        tokio::spawn(async move {
            if let Err(status) = stack.relay_responses(&node_id, messages, &source, &responder).await {
                debug!(%node_id, %status, "could not forward a request");
                responder.respond(Message::response(&request, 503, "relay"));
            }
        });
    }

    async fn relay_responses(
        &self,
        node_id: &NodeId,
        messages: Request<UnboundedReceiverStream<ForwardSipRequestRequest>>,
        phone: &Peer,
        responder: &Responder,
    ) -> Result<(), Status> {
        let mut client = self.0.relay.client(node_id)?;
        let mut responses = accepted(client.forward_sip_request(messages)).await?;
        while let Some(next) = responses.message().await? {
            let mut response = parse(&next.response)?;
            self.rewrite_contact(&mut response, node_id, phone);
            responder.respond(response);
        }
        Ok(())
    }

    /// Makes the phone send the dialog's requests to this node, for the node `owner`.
    fn rewrite_contact(&self, message: &mut Message, owner: &NodeId, phone: &Peer) {
        let uri = message.value("contact").map(|it| it.trim_start_matches('<').to_owned());
        message.set("Contact", self.contact(owner.as_str(), phone, uri.as_deref()));
    }

    /// Relays the responses of a transaction. If the call's node is lost while the phone rings, the INVITE is cancelled here.
    async fn return_responses(
        self,
        mut call: ClientTransaction,
        stream: mpsc::UnboundedSender<Result<SendSipRequestResponse, Status>>,
    ) {
        let mut rings = false;
        loop {
            let response = tokio::select! {
                biased;
                () = stream.closed() => break,
                response = call.responses.recv() => response,
            };
            let Some(response) = response else { return };
            let _ = stream.send(Ok(SendSipRequestResponse { response: response.to_bytes().into() }));
            if is_final(&response) {
                return;
            }
            rings = true;
        }
        if call.request.method() == Some(&Method::Invite) && call.request.to_tag().is_none() {
            let _ = tokio::time::timeout(CANCEL_TIME_MAX, self.abandon(call, rings)).await;
        }
    }

    async fn abandon(&self, mut call: ClientTransaction, rings: bool) {
        // RFC 3261 §9.1: no CANCEL before a provisional response.
        if rings {
            self.cancel(&call.request, call.target.clone(), None).await;
        }
        let mut cancelled = rings;
        while let Some(response) = call.responses.recv().await {
            match response.status() {
                Some(100..200) if cancelled => {}
                Some(100..200) => {
                    cancelled = true;
                    self.cancel(&call.request, call.target.clone(), None).await;
                }
                Some(200..300) => return self.0.hang_up_answer(response, &call.target),
                _ => return,
            }
        }
    }
}

pub struct SipRelayApi(pub Stack);

#[tonic::async_trait]
impl SipRelayService for SipRelayApi {
    type SendSipRequestStream = BoxStream<SendSipRequestResponse>;
    type ForwardSipRequestStream = BoxStream<ForwardSipRequestResponse>;

    async fn send_sip_request(
        &self,
        request: Request<SendSipRequestRequest>,
    ) -> Result<Response<Self::SendSipRequestStream>, Status> {
        let (stack, SendSipRequestRequest { flow, node_id, request }) = (&self.0, request.into_inner());
        let ((home, phone), owner) = (from_wire(flow)?, parse_node_id(&node_id)?);
        if !stack.0.relay.key.verify(&phone, &home.flow_token) {
            stack.0.count("invalid flow token");
            return Err(Status::permission_denied("this node did not issue the flow token"));
        }
        if !stack.has_flow(&phone) {
            return Err(Status::not_found("the flow has ended"));
        }
        let (sender, responses) = mpsc::unbounded_channel();
        if !request.is_empty() {
            let mut request = parse(&request)?;
            // The branch stays, so that a CANCEL matches its INVITE.
            let branch = request.value("via").and_then(|via| fields::param(via, "branch"));
            let branch = branch.ok_or_else(|| Status::invalid_argument("the request has no branch"))?;
            request.set("Via", stack.via(&phone, &branch));
            stack.rewrite_contact(&mut request, &owner, &phone);
            if request.method() == Some(&Method::Ack) {
                stack.send_ack(request, phone).await;
            } else {
                let call = stack.send_local(request, phone).await;
                tokio::spawn(stack.clone().return_responses(call, sender));
            }
        }
        Ok(Response::new(Box::pin(UnboundedReceiverStream::new(responses))))
    }

    async fn forward_sip_request(
        &self,
        request: Request<Streaming<ForwardSipRequestRequest>>,
    ) -> Result<Response<Self::ForwardSipRequestStream>, Status> {
        let arrived_at = arrival_time(&request, self.0.0.clock.now());
        let (shared, mut messages) = (&self.0.0, request.into_inner());
        let first = messages.message().await?.ok_or_else(|| Status::invalid_argument("no request"))?;
        let ((home, phone), request) = (from_wire(first.flow)?, parse(&first.request)?);
        let (stream, responses) = mpsc::unbounded_channel();
        let status = Arc::new(AtomicU16::new(0));
        let responder = RelayedResponder {
            request: request.clone(),
            stream: stream.clone(),
            status: Arc::clone(&status),
        };
        let (events, signals) = mpsc::unbounded_channel();
        let invite = request.method() == Some(&Method::Invite);
        let transaction = ServerTransaction {
            request,
            source: Peer { home: Some(Arc::new(home)), ..phone },
            arrived_at,
            responder: Responder(Arc::new(responder)),
            signals,
        };
        if shared.requests.upgrade().is_none_or(|requests| requests.send(transaction).is_err()) {
            return Err(Status::unavailable("the node is stopping"));
        }
        tokio::spawn(async move {
            let mut settled = !invite;
            while let Ok(Some(next)) = messages.message().await {
                let Some(signal) = from_event(&next) else { continue };
                settled |= signal != ServerSignal::Cancelled;
                let _ = events.send(signal);
            }
            // The home node was lost before the end of the transaction.
            let _ = match status.load(Ordering::Acquire) {
                _ if settled => Ok(()),
                0 => events.send(ServerSignal::Cancelled),
                200..300 => events.send(ServerSignal::NeverAcked),
                _ => Ok(()),
            };
            // The end of the responses resets the HTTP/2 stream, so it must not come before the ACK.
            drop(stream);
        });
        Ok(Response::new(Box::pin(UnboundedReceiverStream::new(responses))))
    }
}

/// Answers a request that a home node has forwarded.
struct RelayedResponder {
    request: Message,
    stream: mpsc::UnboundedSender<Result<ForwardSipRequestResponse, Status>>,
    /// The final status; 0 before it is sent.
    status: Arc<AtomicU16>,
}

impl std::fmt::Debug for RelayedResponder {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("RelayedResponder")
    }
}

impl Respond for RelayedResponder {
    fn respond(&self, response: Message) {
        let status = response.status().unwrap_or(500);
        if status < 200
            || self.status.compare_exchange(0, status, Ordering::AcqRel, Ordering::Acquire).is_ok()
        {
            let _ = self.stream.send(Ok(ForwardSipRequestResponse { response: response.to_bytes().into() }));
        }
    }
}

impl Drop for RelayedResponder {
    fn drop(&mut self) {
        self.respond(Message::response(&self.request, 500, "dropped"));
    }
}

/// When a forwarded request reached the cluster: a BYE ends the billed time then, however long the relay takes. The home node of
/// an older release does not say, and a time that the relay cannot explain comes from a wrong clock.
fn arrival_time<T>(request: &Request<T>, now: Timestamp) -> Timestamp {
    let earliest = now - Millis(ACCEPT_TIME_MAX.as_millis() as i64);
    let said = request.metadata().get(ARRIVED_AT).and_then(|it| it.to_str().ok()?.parse().ok());
    said.map(Timestamp).filter(|at| (earliest..=now).contains(at)).unwrap_or(now)
}

async fn accepted<T>(call: impl Future<Output = Result<Response<T>, Status>>) -> Result<T, Status> {
    match deadline::timeout(ACCEPT_TIME_MAX, call).await {
        Ok(response) => Ok(response?.into_inner()),
        Err(_) => Err(Status::deadline_exceeded("the node does not answer")),
    }
}

fn is_final(response: &Message) -> bool {
    response.status() >= Some(200)
}

fn parse(raw: &[u8]) -> Result<Message, Status> {
    Message::parse(raw).map_err(|malformed| Status::invalid_argument(malformed.reason))
}

fn parse_node_id(text: &str) -> Result<NodeId, Status> {
    NodeId::parse(text).map_err(|error| Status::invalid_argument(format!("node_id: {error}")))
}

fn to_wire(home: &HomeNode, phone: &Peer) -> SipFlow {
    SipFlow {
        node_id: home.node_id.to_string(),
        transport: phone.transport.name().to_owned(),
        address: phone.address.to_string(),
        flow_token: home.flow_token.clone(),
    }
}

fn from_wire(flow: Option<SipFlow>) -> Result<(HomeNode, Peer), Status> {
    let SipFlow { node_id, transport, address, flow_token } = flow.unwrap_or_default();
    let Some((address, transport)) = address.parse().ok().zip(Transport::named(&transport)) else {
        return Err(Status::invalid_argument("flow: expected an address with a port, and UDP, TCP or TLS"));
    };
    Ok((HomeNode { node_id: parse_node_id(&node_id)?, flow_token }, Peer::new(address, transport)))
}

fn to_event(signal: ServerSignal) -> ForwardSipRequestRequest {
    let (event, request) = match signal {
        ServerSignal::Cancelled => (SipTransactionEvent::Cancelled, Vec::new()),
        ServerSignal::Gone => (SipTransactionEvent::Gone, Vec::new()),
        ServerSignal::Acked(ack) => (SipTransactionEvent::Acked, ack.to_bytes()),
        ServerSignal::NeverAcked => (SipTransactionEvent::NeverAcked, Vec::new()),
    };
    ForwardSipRequestRequest { flow: None, request: request.into(), event: event.into() }
}

fn from_event(message: &ForwardSipRequestRequest) -> Option<ServerSignal> {
    Some(match message.event() {
        SipTransactionEvent::Unspecified => return None,
        SipTransactionEvent::Cancelled => ServerSignal::Cancelled,
        SipTransactionEvent::Gone => ServerSignal::Gone,
        SipTransactionEvent::Acked => ServerSignal::Acked(Box::new(Message::parse(&message.request).ok()?)),
        SipTransactionEvent::NeverAcked => ServerSignal::NeverAcked,
    })
}
