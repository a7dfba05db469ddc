//! A SIP user agent over UDP (RFC 3261) for many simulated parties at one address: it registers, calls and answers.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use md5::{Digest as _, Md5};
use parking_lot::Mutex;
use tokio::net::UdpSocket;
use tokio::sync::mpsc;
use tokio::time::{Instant, timeout_at};
use trunkline_rig::Failure;

use super::speech::{DTMF_PAYLOAD_TYPE, Voice};
use crate::sip_message::Message;

/// T1 of RFC 3261.
const RETRANSMIT_AFTER: Duration = Duration::from_millis(500);
const SENT_COUNT_MAX: u32 = 64;
/// Messages that wait for a dialog, and calls that wait to be taken. More are dropped, as a network may drop them.
const BACKLOG_MAX: usize = 64;
const TAG: &str = "demo";

/// One socket, and the dialogs that use it.
#[derive(Debug)]
pub struct UserAgent {
    pub address: SocketAddr,
    socket: UdpSocket,
    /// By Call-ID.
    dialogs: Mutex<BTreeMap<String, mpsc::Sender<Vec<u8>>>>,
    id_count: AtomicU64,
}

impl UserAgent {
    /// Listens on a free loopback port. The receiver gets the calls that come in.
    pub async fn open() -> Result<(Arc<Self>, mpsc::Receiver<Dialog>), Failure> {
        let socket = UdpSocket::bind(("127.0.0.1", 0)).await?;
        let address = socket.local_addr()?;
        let agent =
            Arc::new(Self { address, socket, dialogs: Mutex::default(), id_count: AtomicU64::new(0) });
        let (calls, incoming) = mpsc::channel(BACKLOG_MAX);
        let reader = agent.clone();
        tokio::spawn(async move {
            let mut buffer = vec![0; 8_192];
            while let Ok((length, peer)) = reader.socket.recv_from(&mut buffer).await {
                if let Some(call) = reader.dispatch(&buffer[..length], peer) {
                    let _ = calls.try_send(call);
                }
            }
        });
        Ok((agent, incoming))
    }

    /// Passes a message to its dialog, or returns the call that it begins.
    fn dispatch(self: &Arc<Self>, datagram: &[u8], peer: SocketAddr) -> Option<Dialog> {
        let message = Message::parse(datagram)?;
        let call_id = message.header("call-id")?;
        if let Some(dialog) = self.dialogs.lock().get(call_id) {
            let _ = dialog.try_send(datagram.to_vec());
            return None;
        }
        match message.method()? {
            "INVITE" if !message.header("to")?.contains(";tag=") => {
                let (from, to) = (format!("{};tag={TAG}", message.header("to")?), message.header("from")?);
                let mut call = self.dialog(call_id.to_owned(), peer, message.target()?, from, to.to_owned());
                call.invite = datagram.to_vec();
                return Some(call);
            }
            "ACK" => {}
            "OPTIONS" | "BYE" => self.send(&message.response("200 OK", TAG, "", ""), peer),
            _ => self.send(&message.response("481 Call Does Not Exist", TAG, "", ""), peer),
        }
        None
    }

    fn dialog(
        self: &Arc<Self>,
        call_id: String,
        peer: SocketAddr,
        target: &str,
        from: String,
        to: String,
    ) -> Dialog {
        let (sender, inbox) = mpsc::channel(BACKLOG_MAX);
        self.dialogs.lock().insert(call_id.clone(), sender);
        let (agent, target) = (self.clone(), target.to_owned());
        Dialog { agent, call_id, peer, target, from, to, inbox, sequence: 0, invite: Vec::new(), voice: None }
    }

    fn unique(&self) -> String {
        format!("demo{}x{}", self.address.port(), self.id_count.fetch_add(1, Ordering::Relaxed))
    }

    fn send(&self, text: &str, peer: SocketAddr) {
        // A datagram that finds no room is lost, as on a network.
        let _ = self.socket.try_send_to(text.as_bytes(), peer);
    }

    /// Registers a phone for `expires_secs`; 0 removes its registration.
    ///
    /// # Errors
    /// When the registrar refuses it or does not answer.
    pub async fn register(
        self: &Arc<Self>,
        server: SocketAddr,
        user: &str,
        password: &str,
        expires_secs: u64,
    ) -> Result<(), Failure> {
        let (uri, to) = (format!("sip:{server}"), format!("<sip:{user}@{}>", server.ip()));
        let mut dialog = self.dialog(self.unique(), server, &uri, format!("{to};tag={TAG}"), to);
        let headers = format!("Contact: <sip:{user}@{}>\r\nExpires: {expires_secs}\r\n", self.address);
        let challenge = dialog.request("REGISTER", &headers, "").await?;
        let challenge = Message::parse(&challenge);
        let offer =
            challenge.as_ref().and_then(|it| it.headers("www-authenticate").find(|it| !it.contains("SHA-")));
        let offer = offer.unwrap_or_default();
        let (Some(realm), Some(nonce)) = (quoted(offer, "realm"), quoted(offer, "nonce")) else {
            return Err(Failure::new(format!("the registrar sent {user} no MD5 challenge")));
        };
        let md5 = |text: String| hex::encode(Md5::digest(text));
        let (secret, request) = (md5(format!("{user}:{realm}:{password}")), md5(format!("REGISTER:{uri}")));
        let response = md5(format!("{secret}:{nonce}:00000001:{TAG}:auth:{request}"));
        let headers = format!(
            "{headers}Authorization: Digest username=\"{user}\", realm=\"{realm}\", nonce=\"{nonce}\", uri=\"{uri}\", \
             response=\"{response}\", cnonce=\"{TAG}\", qop=auth, nc=00000001\r\n"
        );
        let answer = dialog.request("REGISTER", &headers, "").await?;
        accepted(&answer).map(drop)
    }

    /// Calls `number` as `caller`, and returns when the call is answered.
    ///
    /// # Errors
    /// When it is refused or not answered.
    pub async fn call(
        self: &Arc<Self>,
        server: SocketAddr,
        caller: &str,
        number: &str,
        voice: Arc<Voice>,
    ) -> Result<Dialog, Failure> {
        let (uri, from) =
            (format!("sip:{number}@{server}"), format!("<sip:{caller}@{}>;tag={TAG}", self.address));
        let mut call = self.dialog(self.unique(), server, &uri, from, format!("<{uri}>"));
        call.voice = Some(voice);
        let (headers, offer) = call.description();
        let answer = call.request("INVITE", &headers, &offer).await?;
        let answer = accepted(&answer)?;
        call.to = answer.header("to").unwrap_or_default().to_owned();
        call.target = answer.target().unwrap_or(uri.as_str()).to_owned();
        call.follow(&answer);
        self.send(&call.message("ACK", "", ""), server);
        Ok(call)
    }
}

/// The value of a parameter as `realm="trunkline"`.
fn quoted<'a>(header: &'a str, name: &str) -> Option<&'a str> {
    header.split_once(format!("{name}=\"").as_str())?.1.split('"').next()
}

fn accepted(response: &[u8]) -> Result<Message<'_>, Failure> {
    let message = Message::parse(response).ok_or_else(|| Failure::new("the response is no SIP"))?;
    match message.status().unwrap_or_default() {
        200 => Ok(message),
        status => Err(Failure::new(format!("the media node answered {status}"))),
    }
}

/// A call or a registration.
#[derive(Debug)]
pub struct Dialog {
    agent: Arc<UserAgent>,
    call_id: String,
    peer: SocketAddr,
    target: String,
    from: String,
    to: String,
    sequence: u32,
    inbox: mpsc::Receiver<Vec<u8>>,
    /// The INVITE of a call that came in.
    invite: Vec<u8>,
    voice: Option<Arc<Voice>>,
}

impl Dialog {
    /// The INVITE of a call that came in.
    pub fn invite(&self) -> Option<Message<'_>> {
        Message::parse(&self.invite)
    }

    /// Rings for a while and answers. `false` when the call was cancelled meanwhile.
    pub async fn answer_after(&mut self, ringing: Duration, voice: Arc<Voice>) -> bool {
        let (invite, until) = (self.invite.clone(), Instant::now() + ringing);
        let Some(invite) = Message::parse(&invite) else { return false };
        self.respond(&invite, "180 Ringing");
        while let Ok(Some(datagram)) = timeout_at(until, self.inbox.recv()).await {
            if let Some(cancel) = Message::parse(&datagram).filter(|it| it.method() == Some("CANCEL")) {
                self.respond(&cancel, "200 OK");
                self.respond(&invite, "487 Request Terminated");
                return false;
            }
        }
        self.voice = Some(voice);
        self.accept(&invite);
        true
    }

    /// Refuses the call with a status such as `486 Busy Here`.
    pub fn refuse(self, status: &str) {
        if let Some(invite) = self.invite() {
            self.respond(&invite, status);
        }
    }

    /// Stays in the call for a while. `false` when the other side has hung up.
    pub async fn stay(&mut self, length: Duration) -> bool {
        let until = Instant::now() + length;
        while let Ok(Some(datagram)) = timeout_at(until, self.inbox.recv()).await {
            let Some(message) = Message::parse(&datagram) else { continue };
            match message.method() {
                Some("BYE") => {
                    self.respond(&message, "200 OK");
                    return false;
                }
                Some("INVITE") => self.accept(&message),
                Some("ACK") => {}
                Some(_) => self.respond(&message, "200 OK"),
                // The answer comes again when its ACK was lost.
                None => self.agent.send(&self.message("ACK", "", ""), self.peer),
            }
        }
        true
    }

    pub fn press(&self, digit: u8) {
        if let Some(voice) = &self.voice {
            voice.press(digit);
        }
    }

    pub async fn hang_up(mut self) {
        self.voice = None;
        // Without an answer the call is over all the same.
        let _ = self.request("BYE", "", "").await;
    }

    fn respond(&self, request: &Message<'_>, status: &str) {
        self.agent.send(&request.response(status, TAG, "", ""), self.peer);
    }

    fn accept(&self, invite: &Message<'_>) {
        let (headers, answer) = self.description();
        self.agent.send(&invite.response("200 OK", TAG, &headers, &answer), self.peer);
        self.follow(invite);
    }

    /// Sends the audio to the address in a session description.
    fn follow(&self, message: &Message<'_>) {
        if let (Some(voice), Some(port)) = (&self.voice, message.audio_port()) {
            voice.send_to(SocketAddr::new(self.peer.ip(), port));
        }
    }

    /// The headers and the body of an offer or answer.
    fn description(&self) -> (String, String) {
        let (address, port) = (self.agent.address, self.voice.as_ref().map_or(0, |it| it.port));
        let (ip, dtmf) = (address.ip(), DTMF_PAYLOAD_TYPE);
        let body = format!(
            "v=0\r\no=- 1 1 IN IP4 {ip}\r\ns=-\r\nc=IN IP4 {ip}\r\nt=0 0\r\nm=audio {port} RTP/AVP 0 {dtmf}\r\n\
             a=rtpmap:0 PCMU/8000\r\na=rtpmap:{dtmf} telephone-event/8000\r\na=sendrecv\r\n"
        );
        (format!("Contact: <sip:{address}>\r\nContent-Type: application/sdp\r\n"), body)
    }

    fn message(&self, method: &str, headers: &str, body: &str) -> String {
        let Self { agent, call_id, target, from, to, sequence, .. } = self;
        format!(
            "{method} {target} SIP/2.0\r\nVia: SIP/2.0/UDP {};branch=z9hG4bK{};rport\r\nMax-Forwards: 70\r\n\
             From: {from}\r\nTo: {to}\r\nCall-ID: {call_id}\r\nCSeq: {sequence} {method}\r\n\
             {headers}Content-Length: {}\r\n\r\n{body}",
            agent.address,
            agent.unique(),
            body.len()
        )
    }

    /// Sends a request until its final response arrives, and returns that.
    async fn request(&mut self, method: &str, headers: &str, body: &str) -> Result<Vec<u8>, Failure> {
        self.sequence += 1;
        let (request, cseq) = (self.message(method, headers, body), format!("{} {method}", self.sequence));
        for _ in 0..SENT_COUNT_MAX {
            self.agent.send(&request, self.peer);
            let until = Instant::now() + RETRANSMIT_AFTER;
            while let Ok(Some(datagram)) = timeout_at(until, self.inbox.recv()).await {
                let last =
                    |it: Message<'_>| it.status() >= Some(200) && it.header("cseq") == Some(cseq.as_str());
                if Message::parse(&datagram).is_some_and(last) {
                    return Ok(datagram);
                }
            }
        }
        Err(Failure::new(format!("the media node did not answer a {method}")))
    }
}

impl Drop for Dialog {
    fn drop(&mut self) {
        self.agent.dialogs.lock().remove(&self.call_id);
    }
}
