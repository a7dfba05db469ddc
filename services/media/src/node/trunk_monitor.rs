//! Monitors the trunks with OPTIONS pings, and registers the accounts whose carriers require it.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use tracing::{info, warn};
use trunkline_model::facts::Trunk;
use trunkline_model::vocabulary::{Millis, Timestamp, TrunkId};
use trunkline_runtime::deadline;
use trunkline_runtime::health::Component;

use crate::node::Node;
use crate::sip::fields::{NameAddr, Uri};
use crate::sip::message::{Message, Method};
use crate::sip::stack::Peer;
use crate::sip::trunks::account::Account;
use crate::sip::trunks::uri_at;

/// How often a trunk is pinged. One that does not answer is pinged three times as often.
const PING_INTERVAL: Millis = Millis(30_000);
const PING_INTERVAL_SILENT: Millis = Millis(10_000);
/// How long a trunk may take to answer.
const RESPONSE_TIME_MAX: Duration = Duration::from_secs(4);
/// How long a stopping node waits for carriers to confirm its unregistration.
const UNREGISTER_TIME_MAX: Duration = Duration::from_secs(2);
/// The length of a registration, when the carrier does not say another one.
const EXPIRES_S_DEFAULT: i64 = 600;
const REFUSED_PAUSE: Millis = Millis(60_000);

/// A trunk, with the times of its next OPTIONS ping and registration.
struct MonitoredTrunk {
    trunk: Trunk,
    ping_at: Timestamp,
    register_at: Timestamp,
    call_id: String,
    cseq: u32,
    /// The length of a registration that is asked for, in s. The carrier may raise it with 423.
    expires_s: i64,
    /// The last [`Node::sealed_password`] that this node could use.
    password: Option<(String, String)>,
}

/// Monitors the trunks until the node ends. `component` says which of them do not answer.
pub(crate) async fn run(node: Arc<Node>, component: Component) {
    component.ready();
    let mut monitored: BTreeMap<TrunkId, MonitoredTrunk> = BTreeMap::new();
    loop {
        let now = node.now();
        let trunks = trunks_of(&node, now);
        let removed = monitored.values().map(|it| it.trunk.clone()).filter(|old| {
            !trunks.iter().any(|it| it.registers && (&it.address, &it.user) == (&old.address, &old.user))
        });
        unregister_trunks(&node, removed.collect()).await;
        node.trunks.lock().retain(&trunks);
        monitored.retain(|_, it| trunks.contains(&it.trunk));
        for trunk in trunks {
            monitored.entry(trunk.trunk_id.clone()).or_insert_with(|| MonitoredTrunk::new(&node, trunk, now));
        }
        let asked = monitored.values_mut().map(|it| it.poll(&node, now));
        futures::future::join_all(asked).await;
        match node.trunks.lock().health_remark() {
            Some(remark) => component.ready_with(remark),
            None => component.ready(),
        }
        tokio::time::sleep(Duration::from_secs(1)).await;
    }
}

fn trunks_of(node: &Node, now: Timestamp) -> Vec<Trunk> {
    let directory = node.directory.read();
    let trunks = directory.operator(now).into_iter().flat_map(|operator| &operator.trunks);
    trunks.map(|it| Trunk { registers: node.pool.registers(&directory, it, now), ..it.clone() }).collect()
}

/// Removes this node's registrations, so that carriers send no calls to a node that stops.
pub(crate) async fn unregister(node: &Node) {
    unregister_trunks(node, trunks_of(node, node.now())).await;
}

async fn unregister_trunks(node: &Node, trunks: Vec<Trunk>) {
    let now = node.now();
    let registered = trunks.into_iter().filter(|trunk| trunk.registers);
    let left = registered.map(|trunk| async {
        let mut monitored = MonitoredTrunk::new(node, trunk, now);
        let contact = monitored.contact(node);
        let asked = [("Contact", contact), ("Expires", "0".to_owned())];
        if monitored.request(node, Method::Register, &asked).await.is_none() {
            let trunk_id = &monitored.trunk.trunk_id;
            warn!(%trunk_id, "could not remove a registration: the carrier may still send calls here");
        }
    });
    let left = futures::future::join_all(left);
    let _ = deadline::timeout(UNREGISTER_TIME_MAX, left).await;
}

impl Node {
    /// The account of a trunk, if it has one with a password: the one that was typed in, or else the file. Never waits for the key store.
    pub fn account(&self, trunk: &Trunk) -> Option<Account> {
        let Some((name, sealed)) = self.sealed_password(trunk) else {
            return Account::read(&self.config.trunk_password_dir, trunk);
        };
        Some(Account::new(trunk.user.clone(), self.platform.keys.open_cached_secret(&name, &sealed)?))
    }

    /// The name and the encrypted value of the password that was typed in for a trunk's account.
    fn sealed_password(&self, trunk: &Trunk) -> Option<(String, String)> {
        let name = format!("{}.password", trunk.trunk_id);
        let sealed = self.directory.read().secret(&name)?.sealed.clone();
        (!trunk.user.is_empty()).then_some((name, sealed))
    }
}

impl MonitoredTrunk {
    fn new(node: &Node, trunk: Trunk, now: Timestamp) -> Self {
        let call_id = node.stack.unique();
        Self {
            trunk,
            ping_at: now,
            register_at: now,
            call_id,
            cseq: 0,
            expires_s: EXPIRES_S_DEFAULT,
            password: None,
        }
    }

    /// Loads the key of a new password, and has the account registered with it at once.
    async fn follow_password(&mut self, node: &Node, now: Timestamp) {
        let password = node.sealed_password(&self.trunk);
        if password == self.password {
            return;
        }
        if let Some((name, sealed)) = &password {
            let opened = node.platform.keys.open_secret(name, sealed).await.map_err(|it| it.to_string());
            if let Err(reason) =
                opened.and_then(|it| it.ok_or_else(|| "its key is lost: type it in again".to_owned()))
            {
                // As often as the trunk is pinged.
                if self.ping_at <= now {
                    warn!(trunk_id = %self.trunk.trunk_id, reason, "could not decrypt the password of a trunk's account");
                }
                return;
            }
        }
        (self.password, self.register_at) = (password, now);
    }

    async fn poll(&mut self, node: &Node, now: Timestamp) {
        self.follow_password(node, now).await;
        let stops = node.draining.load(Ordering::Acquire);
        if self.trunk.registers && !stops && self.register_at <= now {
            let next = self.register(node).await;
            self.register_at = node.now() + next;
        }
        if self.ping_at <= now {
            let answers = self.answers(node).await;
            let trunk_id = &self.trunk.trunk_id;
            if node.trunks.lock().set_responding(trunk_id, answers) {
                match answers {
                    true => info!(%trunk_id, "a trunk answers again"),
                    false => info!(%trunk_id, "a trunk does not answer: calls go through the others"),
                }
            }
            self.ping_at = node.now() + if answers { PING_INTERVAL } else { PING_INTERVAL_SILENT };
        }
    }

    /// The trunk's servers to which the node can connect.
    async fn reach(&self, node: &Node, uri: &str) -> Vec<Peer> {
        let trunk_id = &self.trunk.trunk_id;
        let servers = node.stack.resolve_all(uri).await;
        let (mut reached, mut why) = (Vec::new(), servers.as_ref().err().cloned());
        for peer in servers.unwrap_or_default() {
            match node.stack.connect(&peer).await {
                Ok(()) => reached.push(peer),
                Err(error) => why = Some(error),
            }
        }
        if !reached.is_empty() {
            node.trunks.lock().set_peers(trunk_id, reached.clone());
        } else if let Some(why) = why
            && node.trunks.lock().set_unreachable(trunk_id, why.clone())
        {
            warn!(%trunk_id, why, "could not reach a trunk");
        }
        reached
    }

    /// Sends a request of ours to the trunk: to one server after the other, until one answers.
    async fn request(&mut self, node: &Node, method: Method, more: &[(&str, String)]) -> Option<Message> {
        let uri = uri_at("", &self.trunk.address);
        let mut servers = self.reach(node, &uri).await;
        for nth in 0..servers.len() {
            if let Some(answer) = self.request_at(node, &servers[nth], (&uri, &method), more).await {
                if nth > 0 {
                    // Calls go there first.
                    servers.swap(0, nth);
                    node.trunks.lock().set_peers(&self.trunk.trunk_id, servers);
                }
                return Some(answer);
            }
        }
        None
    }

    /// The account answers a challenge.
    async fn request_at(
        &mut self,
        node: &Node,
        peer: &Peer,
        (uri, method): (&str, &Method),
        more: &[(&str, String)],
    ) -> Option<Message> {
        let account = node.account(&self.trunk);
        let user = if self.trunk.user.is_empty() { "trunkline" } else { &self.trunk.user };
        let host = Uri::parse(uri).map(|uri| uri.host)?;
        let own = format!("<sip:{user}@{host}>");
        let mut proof = None;
        // The second round has the credentials, the third those for a new nonce.
        for _ in 0..3 {
            self.cseq += 1;
            let mut request = Message::request(method.clone(), uri)
                .with("Max-Forwards", "70")
                .with("From", format!("{own};tag={}", node.stack.unique()))
                .with("To", if *method == Method::Register { own.clone() } else { format!("<{uri}>") })
                .with("Call-ID", &self.call_id)
                .with("CSeq", format!("{} {}", self.cseq, method.as_str()));
            for (name, value) in more.iter().cloned().chain(proof.take()) {
                request.push(name, value);
            }
            let answer = final_response(node, request, peer.clone()).await?;
            let cnonce = node.stack.unique();
            match account.as_ref().and_then(|it| it.answer(&answer, method.as_str(), uri, &cnonce)) {
                Some(answers) => proof = Some(answers),
                None => return Some(answer),
            }
        }
        None
    }

    /// Whether the trunk answers. Any answer counts, also a refusal (RFC 3261 §11).
    async fn answers(&mut self, node: &Node) -> bool {
        // Some carriers identify their customer by the Contact.
        let headers = [("Contact", self.contact(node))];
        self.request(node, Method::Options, &headers).await.is_some()
    }

    fn contact(&self, node: &Node) -> String {
        let peer = node.trunks.lock().peer(&self.trunk.trunk_id).cloned();
        let peer = peer.unwrap_or_else(|| node.stack.peer_hint(&uri_at("", &self.trunk.address)));
        node.stack.contact(&self.trunk.user, &peer, None)
    }

    /// Registers the account. Returns the time until the next registration.
    async fn register(&mut self, node: &Node) -> Millis {
        let contact = self.contact(node);
        let headers = |expires_s: i64| [("Contact", contact.clone()), ("Expires", expires_s.to_string())];
        let mut answer = self.request(node, Method::Register, &headers(self.expires_s)).await;
        // RFC 3261 §10.2.8.
        let too_brief = answer.as_ref().filter(|it| it.status() == Some(423));
        if let Some(min_s) = too_brief.and_then(|it| it.value("min-expires")?.parse::<u32>().ok()) {
            self.expires_s = i64::from(min_s);
            answer = self.request(node, Method::Register, &headers(i64::from(min_s))).await;
        }
        let trunk_id = &self.trunk.trunk_id;
        let refused = match answer.as_ref().and_then(Message::status) {
            Some(200..300) => None,
            Some(status) => Some(format!("the carrier answers {status}")),
            None => Some("the carrier does not answer".to_owned()),
        };
        if let Some(reason) = &refused {
            warn!(%trunk_id, reason, "could not register a trunk's account");
        }
        let accepted = refused.is_none();
        node.trunks.lock().set_registration(trunk_id, refused);
        if !accepted {
            return REFUSED_PAUSE;
        }
        let granted = answer.as_ref().and_then(|it| granted(it, &contact)).unwrap_or(self.expires_s);
        // Refresh at half the time, which leaves the rest for retries.
        Millis::from_secs((granted / 2).max(15))
    }
}

/// For how many seconds the carrier keeps our registration.
fn granted(answer: &Message, contact: &str) -> Option<i64> {
    let own = NameAddr::parse(contact)?.uri;
    let bindings = answer.list("contact");
    let ours = bindings.iter().filter_map(|it| NameAddr::parse(it)).find(|it| it.uri == own);
    let expires =
        ours.and_then(|it| it.param("expires")).or_else(|| answer.value("expires").map(str::to_owned));
    expires?.trim().parse().ok()
}

/// The final response of the trunk. `None` when it does not answer in time.
async fn final_response(node: &Node, request: Message, peer: Peer) -> Option<Message> {
    let mut call = node.stack.request(request, peer).await;
    let response = deadline::timeout(RESPONSE_TIME_MAX, call.final_response()).await;
    response.ok().flatten().filter(|it| !it.is_local_failure())
}
