//! A small SIP phone on a real socket or connection. It sends what the test tells it, and nothing by itself.

use std::collections::BTreeSet;
use std::net::SocketAddr;
use std::time::Duration;

use md5::{Digest as _, Md5};
use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt};
use tokio::net::{TcpStream, UdpSocket};
use tokio::sync::Mutex;
use trunkline_media::sip::fields::NameAddr;
use trunkline_media::sip::message::{Message, Method, Start};
use trunkline_media::sip::peer::Transport;

use super::rtp::Rtp;
use super::{PATIENCE, SALES};

pub struct Ua {
    line: TestTransport,
    pub peer: SocketAddr,
    pub address: SocketAddr,
    transport: Transport,
    branch: u32,
    /// The requests and final responses that the test has had. The node repeats them when a busy machine delays the test.
    seen: Mutex<BTreeSet<Vec<u8>>>,
    /// Requests that overtook a response.
    kept: Mutex<Vec<Message>>,
}

impl Ua {
    pub async fn new(peer: SocketAddr) -> Self {
        Self::at("127.0.0.1", peer).await
    }

    /// A phone that sends from this address.
    pub async fn at(ip: &str, peer: SocketAddr) -> Self {
        let socket = UdpSocket::bind((ip, 0)).await.unwrap();
        let address = socket.local_addr().unwrap();
        Self::on(TestTransport::Udp(socket), Transport::Udp, peer, address)
    }

    /// A phone that, like one behind a NAT, gets only the datagrams of `peer`.
    pub async fn behind_filter(peer: SocketAddr) -> Self {
        let ua = Self::new(peer).await;
        if let TestTransport::Udp(socket) = &ua.line {
            socket.connect(peer).await.unwrap();
        }
        ua
    }

    /// A phone or carrier on a plain connection. Its URI has the connection's own address.
    pub fn on_tcp(stream: TcpStream) -> Self {
        let (peer, address) = (stream.peer_addr().unwrap(), stream.local_addr().unwrap());
        Self { transport: Transport::Tcp, ..Self::on_stream(stream, peer, address) }
    }

    /// A phone or carrier on an encrypted connection.
    pub fn on_stream(
        stream: impl AsyncRead + AsyncWrite + Send + 'static,
        peer: SocketAddr,
        address: SocketAddr,
    ) -> Self {
        let (read, write) = tokio::io::split(stream);
        let line = TestTransport::Stream {
            read: Mutex::new((Box::new(read), Vec::new())),
            write: Mutex::new(Box::new(write)),
        };
        Self::on(line, Transport::Tls, peer, address)
    }

    fn on(line: TestTransport, transport: Transport, peer: SocketAddr, address: SocketAddr) -> Self {
        Self { line, peer, address, transport, branch: 0, seen: Mutex::default(), kept: Mutex::default() }
    }

    /// Ends the phone's connection, and waits until the node has done the same.
    pub async fn disconnect(self) {
        let TestTransport::Stream { read, write } = self.line else {
            panic!("a datagram needs no connection")
        };
        write.into_inner().shutdown().await.unwrap();
        let read = async { read.into_inner().0.read_to_end(&mut Vec::new()).await };
        // Some systems report the end as an error.
        let _ = tokio::time::timeout(PATIENCE, read).await.expect("the node closes the connection");
    }

    pub fn uri(&self, user: &str) -> String {
        format!("sip:{user}@{}{}", self.address, self.transport.suffix())
    }

    /// A session description with an open port that is never read.
    pub fn sdp(&self) -> String {
        "v=0\r\no=- 1 1 IN IP4 127.0.0.1\r\ns=-\r\nc=IN IP4 127.0.0.1\r\nt=0 0\r\nm=audio 40000 RTP/AVP 0 8 101\r\n\
         a=rtpmap:101 telephone-event/8000\r\n"
            .to_owned()
    }

    pub fn via(&mut self) -> String {
        self.branch += 1;
        let transport = self.transport.name();
        format!(
            "SIP/2.0/{transport} {};rport;branch=z9hG4bK-{}-{}",
            self.address,
            self.address.port(),
            self.branch
        )
    }

    /// An INVITE from one number to another.
    pub fn invite(&mut self, caller: &str, dialled: &str, call_id: &str) -> Message {
        Message::request(Method::Invite, format!("sip:{dialled}@{}", self.peer))
            .with("Via", self.via())
            .with("Max-Forwards", "70")
            .with("From", format!("<sip:{caller}@{}>;tag=caller", self.address))
            .with("To", format!("<sip:{dialled}@{}>", self.peer))
            .with("Call-ID", call_id)
            .with("CSeq", "1 INVITE")
            .with("Contact", format!("<{}>", self.uri(caller)))
            .with_body("application/sdp", self.sdp())
    }

    pub fn options(&mut self, call_id: &str) -> Message {
        let mut options = self.invite("4930111111", SALES, call_id);
        options.start = Start::Request { method: Method::Options, uri: options.uri().unwrap().to_owned() };
        options.set("CSeq", "1 OPTIONS");
        options
    }

    /// A request of the caller inside the dialog of `invite` and its answer `ok`.
    pub fn inside(&mut self, method: Method, invite: &Message, ok: &Message, cseq: u32) -> Message {
        let target = NameAddr::parse(ok.value("contact").unwrap()).unwrap().uri;
        let name = method.as_str().to_owned();
        Message::request(method, target)
            .with("Via", self.via())
            .with("Max-Forwards", "70")
            .with("From", invite.value("from").unwrap())
            .with("To", ok.value("to").unwrap())
            .with("Call-ID", invite.call_id())
            .with("CSeq", format!("{cseq} {name}"))
            .with("Contact", format!("<{}>", self.uri("me")))
    }

    pub async fn send(&self, message: &Message) {
        self.raw(&message.to_bytes()).await;
    }

    pub async fn raw(&self, bytes: &[u8]) {
        self.line.send(bytes, self.peer).await;
    }

    pub async fn next(&self) -> Message {
        self.until(|_| true).await
    }

    /// The next message that the test has not had yet.
    async fn receive(&self) -> Message {
        if let Some(request) = self.kept.lock().await.pop() {
            return request;
        }
        loop {
            let message = self.line.receive().await;
            if !self.seen.lock().await.contains(&message.to_bytes()[..]) {
                return message;
            }
        }
    }

    /// Sends a request with the number 1, and again with the password that the node asks for. Returns the second.
    pub async fn with_password(&mut self, mut request: Message, user: &str, password: &str) -> Message {
        let (method, uri) = (request.method().unwrap().clone(), request.uri().unwrap().to_owned());
        self.send(&request).await;
        let challenged = self.answer(method.clone()).await;
        assert_eq!(challenged.status(), Some(401), "a phone gives its password");
        let (_, nonce) = challenged.value("www-authenticate").unwrap().split_once("nonce=\"").unwrap();
        let (nonce, method) = (nonce.split('"').next().unwrap(), method.as_str());
        let hash = |text: String| hex::encode(Md5::digest(text));
        let (ha1, ha2) = (hash(format!("{user}:trunkline:{password}")), hash(format!("{method}:{uri}")));
        let response = hash(format!("{ha1}:{nonce}:00000001:abc:auth:{ha2}"));
        let credentials = format!(
            "Digest username=\"{user}\", realm=\"trunkline\", nonce=\"{nonce}\", uri=\"{uri}\", response=\"{response}\", \
             algorithm=MD5, cnonce=\"abc\", qop=auth, nc=00000001"
        );
        request.set("CSeq", format!("2 {method}"));
        request.set("Via", self.via());
        let request = request.with("Authorization", credentials);
        self.send(&request).await;
        request
    }

    /// The next message for which `wanted` returns true. Skips the others; a request that overtook it comes again.
    pub async fn until(&self, wanted: impl Fn(&Message) -> bool) -> Message {
        loop {
            let message = tokio::time::timeout(PATIENCE, self.receive()).await.expect("a message in time");
            if wanted(&message) {
                if message.status().is_none_or(|status| status >= 200) {
                    self.seen.lock().await.insert(message.to_bytes().to_vec());
                }
                return message;
            }
        }
    }

    /// The final response to the last request with this method.
    pub async fn answer(&self, method: Method) -> Message {
        self.until(|m| m.status().is_some_and(|s| s >= 200) && m.cseq().is_some_and(|c| c.method == method))
            .await
    }

    /// The next final response. Requests that overtake it are kept, because a connection does not repeat them.
    pub async fn answer_keeping_requests(&self) -> Message {
        let mut requests = Vec::new();
        loop {
            let message = self.until(|it| it.status().is_none_or(|status| status >= 200)).await;
            if message.status().is_some() {
                *self.kept.lock().await = requests;
                return message;
            }
            requests.insert(0, message);
        }
    }

    pub async fn request(&self, method: Method) -> Message {
        self.until(|m| m.method() == Some(&method)).await
    }

    /// A request of the called phone inside the dialog of an INVITE that it answered.
    pub fn inside_called(&mut self, method: Method, invite: &Message, cseq: u32) -> Message {
        let target = NameAddr::parse(invite.value("contact").unwrap()).unwrap().uri;
        let name = method.as_str().to_owned();
        Message::request(method, target)
            .with("Via", self.via())
            .with("Max-Forwards", "70")
            .with("From", format!("{};tag=phone", invite.value("to").unwrap()))
            .with("To", invite.value("from").unwrap())
            .with("Call-ID", invite.call_id())
            .with("CSeq", format!("{cseq} {name}"))
            .with("Contact", format!("<{}>", self.uri("phone")))
    }

    /// Answers a call with this session description.
    pub async fn answer_with(&self, invite: &Message, sdp: Vec<u8>) {
        let ok = Message::response(invite, 200, "phone")
            .with("Contact", format!("<{}>", self.uri("phone")))
            .with_body("application/sdp", sdp);
        self.send(&ok).await;
    }

    /// Answers a request with this phone's tag and Contact.
    pub async fn respond(&self, request: &Message, status: u16, body: bool) {
        let mut response =
            Message::response(request, status, "phone").with("Contact", format!("<{}>", self.uri("phone")));
        if body {
            response = response.with_body("application/sdp", self.sdp());
        }
        self.send(&response).await;
    }

    /// Whether nothing arrives within `time`. Only for messages that must not come: a longer wait proves more.
    pub async fn silent_for(&self, time: Duration) -> bool {
        tokio::time::timeout(time, self.receive()).await.is_err()
    }

    /// A whole call into the queue: INVITE, 200, ACK.
    pub async fn call(&mut self, caller: &str, dialled: &str, call_id: &str) -> (Message, Message) {
        let sdp = self.sdp().into_bytes();
        self.call_with(caller, dialled, call_id, sdp).await
    }

    /// A whole call into the queue, with this session description.
    pub async fn call_with(
        &mut self,
        caller: &str,
        dialled: &str,
        call_id: &str,
        sdp: Vec<u8>,
    ) -> (Message, Message) {
        let mut invite = self.invite(caller, dialled, call_id);
        invite.body = sdp;
        let ok = self.establish(&invite).await;
        (invite, ok)
    }

    /// Sends a request, and returns its final response.
    pub async fn exchange(&self, request: &Message) -> Message {
        self.send(request).await;
        self.answer(request.method().unwrap().clone()).await
    }

    /// Answers the next request with this method with 200, and returns the request.
    pub async fn accept(&self, method: Method) -> Message {
        let request = self.request(method).await;
        self.respond(&request, 200, false).await;
        request
    }

    /// Sends an INVITE, and acknowledges and returns its 200.
    pub async fn establish(&mut self, invite: &Message) -> Message {
        let ok = self.exchange(invite).await;
        assert_eq!(ok.status(), Some(200), "{ok:?}");
        self.ack(invite, &ok, 1).await;
        ok
    }

    pub async fn ack(&mut self, invite: &Message, ok: &Message, cseq: u32) {
        let ack = self.inside(Method::Ack, invite, ok, cseq);
        self.send(&ack).await;
    }

    /// Answers a call with this audio, and waits for the ACK.
    pub async fn pick_up(&self, invite: &Message, mut sound: Rtp) -> Rtp {
        self.answer_with(invite, sound.sdp()).await;
        self.request(Method::Ack).await;
        sound.to(invite);
        sound
    }

    /// Ends a call that this phone has answered.
    pub async fn hang_up(&mut self, invite: &Message, cseq: u32) {
        let bye = self.inside_called(Method::Bye, invite, cseq);
        assert_eq!(self.exchange(&bye).await.status(), Some(200));
    }

    pub async fn bye(&mut self, invite: &Message, ok: &Message) {
        let bye = self.inside(Method::Bye, invite, ok, 2);
        assert_eq!(self.exchange(&bye).await.status(), Some(200));
    }
}

enum TestTransport {
    Udp(UdpSocket),
    Stream {
        /// With the bytes that were read and are no whole message yet.
        read: Mutex<(Box<dyn AsyncRead + Send + Unpin>, Vec<u8>)>,
        write: Mutex<Box<dyn AsyncWrite + Send + Unpin>>,
    },
}

impl TestTransport {
    async fn send(&self, bytes: &[u8], peer: SocketAddr) {
        match self {
            Self::Udp(socket) => drop(socket.send_to(bytes, peer).await.unwrap()),
            Self::Stream { write, .. } => {
                let mut write = write.lock().await;
                write.write_all(bytes).await.unwrap();
                write.flush().await.unwrap();
            }
        }
    }

    async fn receive(&self) -> Message {
        match self {
            Self::Udp(socket) => {
                let mut buffer = vec![0; 65_536];
                loop {
                    let (len, _) = socket.recv_from(&mut buffer).await.unwrap();
                    // Audio for a phone of another test, which had this port before, or a keep-alive.
                    if buffer[0].is_ascii_alphabetic() {
                        return Message::parse(&buffer[..len]).unwrap();
                    }
                }
            }
            Self::Stream { read, .. } => {
                let (read, buffer) = &mut *read.lock().await;
                loop {
                    // A body that is not whole yet is refused for being too short.
                    if let Some(at) = buffer.windows(4).position(|it| it == b"\r\n\r\n")
                        && let Ok(message) = Message::parse(buffer)
                    {
                        buffer.drain(..at + 4 + message.body.len());
                        return message;
                    }
                    assert_ne!(read.read_buf(buffer).await.unwrap(), 0, "the node closed the connection");
                }
            }
        }
    }
}
