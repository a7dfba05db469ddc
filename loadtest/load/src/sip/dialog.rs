//! A call or a registration, with its retransmissions.

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use md5::{Digest as _, Md5};
use tokio::sync::mpsc;
use tokio::time::{Instant, timeout_at};

use super::endpoint::{Datagram, Endpoint};
use super::message::Message;
use crate::audio::Audio;

/// The first and the longest retransmission interval: T1 and T2 of RFC 3261.
const T1: Duration = Duration::from_millis(500);
const T2: Duration = Duration::from_secs(4);
/// Timers B, F and H of RFC 3261.
pub(crate) const TRANSACTION_TIMEOUT: Duration = Duration::from_secs(32);
/// The local tag. Dialogs differ by their Call-ID.
pub(super) const TAG: &str = "load";

/// What the peer did. Requests are answered already.
enum Event {
    /// BYE, or CANCEL before the answer.
    Ended,
    Acknowledged,
    Response(Vec<u8>),
}

pub(crate) struct Dialog {
    endpoint: Arc<Endpoint>,
    call_id: String,
    /// The media node and its Contact. Both change when another node takes the call over.
    peer: SocketAddr,
    target: String,
    from: String,
    to: String,
    sequence: u32,
    inbox: mpsc::Receiver<Datagram>,
    /// The INVITE of an incoming call until it is answered.
    ringing: Option<Vec<u8>>,
    /// `None` for a call without audio.
    pub audio: Option<Arc<Audio>>,
}

impl Dialog {
    fn new(
        endpoint: &Arc<Endpoint>,
        call_id: String,
        peer: SocketAddr,
        [target, from, to]: [String; 3],
    ) -> Self {
        let (inbox, endpoint) = (endpoint.add_dialog(&call_id), Arc::clone(endpoint));
        let from = format!("{from};tag={TAG}");
        Self { endpoint, call_id, peer, target, from, to, sequence: 0, inbox, ringing: None, audio: None }
    }

    pub(super) fn incoming(endpoint: &Arc<Endpoint>, datagram: &[u8], peer: SocketAddr) -> Option<Self> {
        let invite = Message::parse(datagram)?;
        let parties = [invite.target()?, invite.header("to")?, invite.header("from")?].map(str::to_owned);
        let mut dialog = Self::new(endpoint, invite.header("call-id")?.to_owned(), peer, parties);
        dialog.ringing = Some(datagram.to_vec());
        Some(dialog)
    }

    /// Calls `number` as `caller`. The error is the final status, or `None` without one. A node has `silence_max` for its first
    /// response.
    pub(crate) async fn call(
        endpoint: &Arc<Endpoint>,
        node: SocketAddr,
        (caller, number): (&str, &str),
        audio: Option<Arc<Audio>>,
        silence_max: Duration,
    ) -> Result<Self, Option<u16>> {
        let uri = format!("sip:{number}@{node}");
        let (from, to) = (format!("<sip:{caller}@{}>", endpoint.address), format!("<{uri}>"));
        let mut call = Self::new(endpoint, endpoint.unique(), node, [uri, from, to]);
        call.audio = audio;
        let (headers, offer) = call.description();
        let response = call.request("INVITE", &headers, &offer, silence_max).await.ok_or(None)?;
        let response = Message::parse(&response).ok_or(None)?;
        if response.status() != Some(200) {
            return Err(response.status());
        }
        response.header("to").unwrap_or_default().clone_into(&mut call.to);
        call.follow(&response, node);
        Ok(call)
    }

    /// Registers a phone for `expires_s` seconds; 0 removes it. The instance id replaces the binding of an earlier run. The error
    /// is the final status, or `None` without one.
    pub(crate) async fn register(
        endpoint: &Arc<Endpoint>,
        node: SocketAddr,
        (user, password, instance): (&str, &str, u32),
        expires_s: u32,
    ) -> Result<u32, Option<u16>> {
        let (uri, own) = (format!("sip:{node}"), format!("<sip:{user}@{node}>"));
        let mut dialog = Self::new(endpoint, endpoint.unique(), node, [uri.clone(), own.clone(), own]);
        let headers = format!(
            "Contact: <sip:{user}@{}>;+sip.instance=\"<urn:uuid:00000000-0000-4000-8000-{instance:012}>\"\r\n\
             Allow: INVITE, ACK, BYE, CANCEL, OPTIONS, UPDATE\r\nExpires: {expires_s}\r\n",
            endpoint.address
        );
        let challenge = dialog.request("REGISTER", &headers, "", 2 * T2).await.ok_or(None)?;
        let challenge = Message::parse(&challenge).ok_or(None)?;
        let offer = challenge.headers("www-authenticate").find(|it| !it.contains("SHA-")).unwrap_or_default();
        let (realm, nonce) = quoted(offer, "realm").zip(quoted(offer, "nonce")).ok_or(challenge.status())?;
        let md5 = |text: String| hex::encode(Md5::digest(text));
        let (secret, request) = (md5(format!("{user}:{realm}:{password}")), md5(format!("REGISTER:{uri}")));
        let cnonce = endpoint.unique();
        let digest = md5(format!("{secret}:{nonce}:00000001:{cnonce}:auth:{request}"));
        let headers = format!(
            "{headers}Authorization: Digest username=\"{user}\", realm=\"{realm}\", nonce=\"{nonce}\", uri=\"{uri}\", \
             response=\"{digest}\", cnonce=\"{cnonce}\", qop=auth, nc=00000001\r\n"
        );
        let response = dialog.request("REGISTER", &headers, "", 2 * T2).await.ok_or(None)?;
        let response = Message::parse(&response).ok_or(None)?;
        if response.status() != Some(200) {
            return Err(response.status());
        }
        // The registrar may shorten it.
        let granted =
            response.header("contact").and_then(|it| it.split_once("expires=")?.1.split([';', ',']).next());
        Ok(granted.and_then(|it| it.trim().parse().ok()).unwrap_or(expires_s))
    }

    /// The calling user of an incoming call that has not been answered.
    pub(crate) fn caller(&self) -> Option<&str> {
        Message::parse(self.ringing.as_ref()?)?.calling_user()
    }

    /// The called user of such a call.
    pub(crate) fn callee(&self) -> Option<&str> {
        Message::parse(self.ringing.as_ref()?)?.user("to")
    }

    /// Sends a provisional response or a refusal to an incoming call.
    pub(crate) fn respond(&self, status: &str) {
        if let Some(invite) = self.ringing.as_deref().and_then(Message::parse) {
            self.endpoint.send(&invite.response(status, TAG, "", ""), self.peer);
        }
    }

    /// Answers an incoming call; `false` when it ends without an ACK.
    pub(crate) async fn answer(&mut self) -> bool {
        let invite = self.ringing.take().unwrap_or_default();
        let Some(invite) = Message::parse(&invite) else { return false };
        self.follow(&invite, self.peer);
        let (headers, answer) = self.description();
        let ok = invite.response("200 OK", TAG, &headers, &answer);
        let (deadline, mut interval) = (Instant::now() + TRANSACTION_TIMEOUT, T1);
        while Instant::now() < deadline {
            self.endpoint.send(&ok, self.peer);
            let until = Instant::now() + interval;
            while let Ok(event) = timeout_at(until, self.next()).await {
                match event {
                    Event::Acknowledged => return true,
                    Event::Ended => return false,
                    Event::Response(_) => {}
                }
            }
            interval = T2.min(2 * interval);
        }
        false
    }

    /// Resolves when the peer ends the call. Cancel-safe.
    pub(crate) async fn ended(&mut self) {
        while !matches!(self.next().await, Event::Ended) {}
    }

    /// Ends the call; `false` when no node confirms it.
    pub(crate) async fn hang_up(mut self) -> bool {
        self.audio = None;
        let response = self.request("BYE", "", "", TRANSACTION_TIMEOUT).await;
        response.is_some_and(|it| Message::parse(&it).is_none_or(|it| it.status() == Some(200)))
    }

    /// Answers the peer's requests until something happens that concerns the party. Cancel-safe.
    async fn next(&mut self) -> Event {
        // The endpoint keeps the sender until the dialog is dropped.
        while let Some((datagram, source)) = self.inbox.recv().await {
            let Some(message) = Message::parse(&datagram) else { continue };
            let (mut headers, mut body, mut event) = (String::new(), String::new(), None);
            match message.method() {
                None => return Event::Response(datagram.clone()),
                Some("ACK") => {
                    self.follow(&message, self.peer);
                    return Event::Acknowledged;
                }
                Some("INVITE") if self.ringing.is_some() => {
                    self.respond("180 Ringing");
                    continue;
                }
                Some(method @ ("INVITE" | "UPDATE")) => {
                    self.follow(&message, source);
                    if method == "INVITE" || message.audio_port().is_some() {
                        (headers, body) = self.description();
                    }
                }
                Some("CANCEL") if self.ringing.is_some() => {
                    self.respond("487 Request Terminated");
                    event = Some(Event::Ended);
                }
                Some("BYE") => event = Some(Event::Ended),
                Some(_) => {}
            }
            self.endpoint.send(&message.response("200 OK", TAG, &headers, &body), source);
            if let Some(event) = event {
                return event;
            }
        }
        Event::Ended
    }

    /// Takes the peer's address, Contact and audio address from a message.
    fn follow(&mut self, message: &Message<'_>, source: SocketAddr) {
        self.peer = source;
        if let Some(target) = message.target() {
            target.clone_into(&mut self.target);
        }
        if let (Some(audio), Some(remote)) = (&self.audio, message.audio_address()) {
            audio.send_to(remote);
        }
    }

    /// The headers and the body of an offer or answer.
    fn description(&self) -> (String, String) {
        let address = self.endpoint.address;
        let port = self.audio.as_ref().map_or(self.endpoint.discard_port, |it| it.port);
        let origin = format!("IN {} {}", if address.is_ipv4() { "IP4" } else { "IP6" }, address.ip());
        let body = format!(
            "v=0\r\no=- 1 1 {origin}\r\ns=-\r\nc={origin}\r\nt=0 0\r\nm=audio {port} RTP/AVP 0\r\n\
             a=rtpmap:0 PCMU/8000\r\na=ptime:20\r\na=sendrecv\r\n"
        );
        (format!("Contact: <sip:{address}>\r\nContent-Type: application/sdp\r\n"), body)
    }

    /// Sends a request until its final response arrives, and returns that. A BYE that crosses the peer's gets an empty one.
    async fn request(
        &mut self,
        method: &str,
        headers: &str,
        body: &str,
        silence_max: Duration,
    ) -> Option<Vec<u8>> {
        self.sequence += 1;
        let (cseq, branch, began) =
            (format!("{} {method}", self.sequence), self.endpoint.unique(), Instant::now());
        let (mut deadline, mut interval, mut proceeding) = (began + silence_max, T1, false);
        while Instant::now() < deadline {
            if !proceeding {
                let Self { endpoint, call_id, target, from, to, .. } = &*self;
                let request = format!(
                    "{method} {target} SIP/2.0\r\nVia: SIP/2.0/UDP {};branch=z9hG4bK{branch};rport\r\nMax-Forwards: 70\r\n\
                     From: {from}\r\nTo: {to}\r\nCall-ID: {call_id}\r\nCSeq: {cseq}\r\n{headers}Content-Length: {}\r\n\r\n{body}",
                    endpoint.address,
                    body.len()
                );
                endpoint.send(&request, self.peer);
            }
            let until = deadline.min(Instant::now() + interval);
            while let Ok(event) = timeout_at(until, self.next()).await {
                let datagram = match event {
                    Event::Response(datagram) => datagram,
                    Event::Ended => return (method == "BYE").then(Vec::new),
                    Event::Acknowledged => continue,
                };
                let response =
                    Message::parse(&datagram).filter(|it| it.header("cseq") == Some(cseq.as_str()));
                match response.and_then(|it| it.status()) {
                    Some(200..) => return Some(datagram),
                    Some(_) => (deadline, proceeding) = (began + TRANSACTION_TIMEOUT, method == "INVITE"),
                    None => {}
                }
            }
            interval = T2.min(2 * interval);
        }
        None
    }
}

impl Drop for Dialog {
    fn drop(&mut self) {
        self.endpoint.remove_dialog(&self.call_id);
    }
}

/// The value of a parameter such as `realm="trunkline"`.
fn quoted<'a>(header: &'a str, name: &str) -> Option<&'a str> {
    header.split_once(format!("{name}=\"").as_str())?.1.split('"').next()
}
