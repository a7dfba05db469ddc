//! Browsers as phones (ADR 0038). The node at which a browser connects is its home node, and plays a SIP phone for it:
//!
//! ```text
//! caller ─RTP─ contact's node ─SIP, RTP─ home node ─DTLS-SRTP─ browser
//! ```
//!
//! `service.rs` answers a browser's offer. `phone.rs` is the task of one phone, with `connection.rs` towards the browser and
//! `sip_call.rs` towards the contact's node. All phones and the shared port (`port.rs`) run on one thread of their own.

mod audio;
pub(crate) mod config;
mod connection;
mod phone;
mod port;
mod protocol;
mod registration;
mod rtp_stream;
pub(crate) mod service;
mod sip_call;
mod stun;
mod turn;

use std::collections::HashMap;
use std::io;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use tokio::runtime::Handle;
use tokio::sync::{mpsc, oneshot};
use tokio_util::sync::CancellationToken;
use trunkline_media_rules::browser::{CloseReason, VisitorLimiter};
use trunkline_model::vocabulary::AgentId;

use self::connection::Negotiated;
use self::phone::Owner;
use self::port::IcePort;
use self::sip_call::CallSignal;
use crate::node::Node;
use crate::sip::fields::Uri;
use crate::sip::message::Message;
use crate::sip::stack::ServerTransaction;

const DEFAULT_PORT: u16 = 7600;

enum Command {
    /// A new connection. `admitted` is told false when another browser has the phone.
    Connect {
        negotiated: Box<Negotiated>,
        instance: String,
        take_over: bool,
        admitted: oneshot::Sender<bool>,
    },
    Request(Box<ServerTransaction>),
    /// An event of the call with this id.
    Call(u64, CallSignal),
    /// Whether agent-state knows the phone.
    Registered(bool),
    Close(CloseReason),
}

struct Context {
    node: Arc<Node>,
    port: Arc<IcePort>,
    /// Where other nodes reach this one with SIP.
    sip_address: SocketAddr,
    /// The node's main runtime, for everything that waits for SIP or gRPC.
    runtime: Handle,
}

#[derive(Default)]
struct PhoneRegistry {
    by_user: HashMap<String, mpsc::UnboundedSender<Command>>,
    by_agent: HashMap<AgentId, mpsc::UnboundedSender<Command>>,
    visitors: VisitorLimiter,
}

pub(crate) struct BrowserPhones {
    context: Arc<Context>,
    thread: Handle,
    /// The address that browsers are told.
    candidate: SocketAddr,
    registry: Mutex<PhoneRegistry>,
}

/// Removes a phone from the registry when its task ends, also by a panic.
struct RegistrationGuard {
    phones: Arc<BrowserPhones>,
    user: String,
    owner: Owner,
}

impl Drop for RegistrationGuard {
    fn drop(&mut self) {
        let mut registry = self.phones.registry.lock();
        registry.by_user.remove(&self.user);
        match &self.owner {
            Owner::Agent(agent_id, _) => drop(registry.by_agent.remove(agent_id)),
            Owner::Visitor(flow_id) => registry.visitors.release(flow_id),
        }
    }
}

impl BrowserPhones {
    /// Opens the port and starts the thread, which runs until `token` is cancelled.
    ///
    /// # Errors
    /// One sentence that names the setting, when the port cannot be opened.
    pub fn start(node: &Arc<Node>, token: &CancellationToken) -> Result<Arc<Self>, String> {
        let config = &node.config.webrtc;
        let listen = config.listen.unwrap_or(SocketAddr::new(node.audio.ip, DEFAULT_PORT));
        let (sender, started) = std::sync::mpsc::channel();
        let (telemetry, token, fixed) =
            (node.platform.telemetry.clone(), token.clone(), config.listen.is_some());
        let thread = std::thread::Builder::new().name("webrtc".to_owned()).spawn(move || {
            let runtime = match tokio::runtime::Builder::new_current_thread().enable_all().build() {
                Ok(runtime) => runtime,
                Err(error) => return drop(sender.send(Err(error))),
            };
            runtime.block_on(async {
                let opened = match IcePort::open(listen, &telemetry) {
                    // An installation that names no port must start beside another node on the same machine.
                    Err(_) if !fixed => IcePort::open(SocketAddr::new(listen.ip(), 0), &telemetry),
                    opened => opened,
                };
                let open = opened.is_ok();
                if sender.send(opened.map(|it| (it, Handle::current()))).is_ok() && open {
                    token.cancelled().await;
                }
            });
        });
        let ((port, local), thread) = thread
            .and_then(|_| started.recv().map_err(io::Error::other)?)
            .map_err(|error| format!("media.webrtc.listen: could not listen on {listen}: {error}"))?;
        let own_ip = local.ip().is_unspecified() || local.ip() == node.audio.ip;
        let told_ip = if own_ip { node.audio.advertised } else { local.ip() };
        let candidate = config.advertised.unwrap_or(SocketAddr::new(told_ip, local.port()));
        tracing::info!(address = %local, advertised = %candidate, "listening for WebRTC over UDP and TCP");
        let sip = node.stack.local();
        let sip_address =
            if sip.ip().is_unspecified() { SocketAddr::new(node.audio.ip, sip.port()) } else { sip };
        let context =
            Arc::new(Context { node: Arc::clone(node), port, sip_address, runtime: Handle::current() });
        Ok(Arc::new(Self { context, thread, candidate, registry: Mutex::default() }))
    }

    /// Waits until the phones of a draining node have ended: idle ones at their next heartbeat, the others with their calls. At
    /// most for the grace period.
    pub async fn drained(&self) {
        let grace = Duration::from_millis(self.context.node.config.drain_ms) + phone::HEARTBEAT * 2;
        let until = Instant::now() + grace;
        while Instant::now() < until && !self.is_empty() {
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
    }

    fn is_empty(&self) -> bool {
        self.registry.lock().by_user.is_empty()
    }

    /// Whether an INVITE is for a phone of this node, or from one of its visitors. Both carry a secret, so they need no trunk.
    pub fn admits(&self, invite: &Message) -> bool {
        user_of(invite).is_some_and(|user| self.registry.lock().by_user.contains_key(&user))
            || self.context.node.browsers.visitor_flow(invite.call_id()).is_some()
    }

    /// Takes the requests for browser phones out of the stack's requests, and passes on the others.
    pub fn intercept(
        self: &Arc<Self>,
        mut requests: mpsc::UnboundedReceiver<ServerTransaction>,
    ) -> mpsc::UnboundedReceiver<ServerTransaction> {
        let (phones, (others, passed)) = (Arc::clone(self), mpsc::unbounded_channel());
        tokio::spawn(async move {
            while let Some(transaction) = requests.recv().await {
                let Some(user) = user_of(&transaction.request) else {
                    let _ = others.send(transaction);
                    continue;
                };
                let phone = phones.registry.lock().by_user.get(&user).cloned();
                match phone {
                    Some(phone) => drop(phone.send(Command::Request(Box::new(transaction)))),
                    None => {
                        let status = if transaction.request.to_tag().is_some() { 481 } else { 480 };
                        transaction.responder.respond(Message::response(
                            &transaction.request,
                            status,
                            "webrtc",
                        ));
                    }
                }
            }
        });
        passed
    }

    fn spawn(self: &Arc<Self>, registry: &mut PhoneRegistry, owner: Owner) -> mpsc::UnboundedSender<Command> {
        let user = registration::new_user(&self.context.node);
        let (sender, commands) = mpsc::unbounded_channel();
        registry.by_user.insert(user.clone(), sender.clone());
        if let Owner::Agent(agent_id, _) = &owner {
            registry.by_agent.insert(agent_id.clone(), sender.clone());
        }
        let (phones, own) = (Arc::clone(self), sender.clone());
        // The guard is made inside the task: a stopped runtime drops the task right here, under the registry's lock.
        self.thread.spawn(async move {
            let context = Arc::clone(&phones.context);
            let _registered = RegistrationGuard { phones, user: user.clone(), owner: owner.clone() };
            phone::run(context, owner, user, own, commands).await;
        });
        sender
    }
}

/// The user part of a request's URI, if it is that of a browser phone.
fn user_of(request: &Message) -> Option<String> {
    let uri = request.uri().filter(|uri| uri.contains(registration::USER_PREFIX))?;
    Some(Uri::parse(uri)?.user).filter(|user| user.starts_with(registration::USER_PREFIX))
}
