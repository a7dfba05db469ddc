//! A caller's audio and key presses: RTP on a real socket.

use std::net::{IpAddr, SocketAddr, UdpSocket};
use std::time::Duration;

use parking_lot::Mutex;
use trunkline_media::sip::message::Message;
use trunkline_media::wire::rtcp::{Report, ReportBlock, is_rtcp};
use trunkline_media::wire::rtp::{Header, Packet};
use trunkline_media::wire::sdes::{self, Crypto, Suite};
use trunkline_media::wire::sdp;
use trunkline_media::wire::srtp::{Opener, Sealer};
use trunkline_model::vocabulary::Key;

use super::PATIENCE;

const TELEPHONE_EVENT: u8 = 101;

pub struct Rtp {
    socket: UdpSocket,
    header: Header,
    to: Option<SocketAddr>,
    secret: Option<Secret>,
}

struct Secret {
    crypto: Crypto,
    sealer: Sealer,
    /// Once the other side's key is known.
    opener: Mutex<Option<Opener>>,
}

impl Rtp {
    pub fn new() -> Self {
        Self::at("127.0.0.1")
    }

    /// Audio with SRTP. `byte` fills the key.
    pub fn secured(suite: Suite, byte: u8) -> Self {
        let crypto = Crypto { tag: 1, key: sdes::Key { suite, master: [byte; 30], mki_len: 0 } };
        let secret = Secret { crypto, sealer: Sealer::new(&crypto.key), opener: Mutex::default() };
        Self { secret: Some(secret), ..Self::new() }
    }

    pub fn at(ip: &str) -> Self {
        let socket = UdpSocket::bind((ip, 0)).unwrap();
        socket.set_read_timeout(Some(PATIENCE)).unwrap();
        let header =
            Header { marker: false, payload_type: 0, sequence: 7, timestamp: 70_000, ssrc: 0x0707_0707 };
        Self { socket, header, to: None, secret: None }
    }

    /// A session description with this socket's address.
    pub fn sdp(&self) -> Vec<u8> {
        let address = self.socket.local_addr().unwrap();
        let (ip, port) = (address.ip(), address.port());
        let family = if matches!(ip, IpAddr::V4(_)) { "IP4" } else { "IP6" };
        let secret = self.secret.as_ref().map(|secret| secret.crypto.line());
        let (profile, crypto) = secret.map_or(("RTP/AVP", String::new()), |line| ("RTP/SAVP", line));
        format!(
            "v=0\r\no=- 1 1 IN {family} {ip}\r\ns=-\r\nc=IN {family} {ip}\r\nt=0 0\r\n\
             m=audio {port} {profile} 0 {TELEPHONE_EVENT}\r\na=rtpmap:{TELEPHONE_EVENT} telephone-event/8000\r\n{crypto}"
        )
        .into_bytes()
    }

    /// Sends to the address in the other side's description, and knows its key.
    pub fn to(&mut self, described: &Message) {
        let audio = sdp::Audio::of(&sdp::parse(&described.body).unwrap()).unwrap();
        self.to = Some(audio.address);
        if let Some(Secret { crypto, opener, .. }) = &self.secret {
            let theirs = audio.crypto.iter().find(|theirs| theirs.key.suite == crypto.key.suite);
            *opener.lock() = Some(Opener::new(&theirs.expect("a key for the suite").key));
        } else {
            assert_eq!(audio.crypto, [], "plain audio for a plain phone");
        }
    }

    /// The payload of a packet that arrived.
    fn open(&self, datagram: &mut [u8]) -> Vec<u8> {
        let mut length = datagram.len();
        if let Some(secret) = &self.secret {
            let mut opener = secret.opener.lock();
            length = opener.as_mut().expect("the other side's key").open(datagram).expect("encrypted audio");
        }
        Packet::parse(&datagram[..length]).unwrap().payload.to_vec()
    }

    fn send(&mut self, header: Header, payload: &[u8]) {
        self.header.sequence = self.header.sequence.wrapping_add(1);
        let header = Header { sequence: self.header.sequence, ..header };
        let mut datagram = [&header.to_bytes()[..], payload].concat();
        if let Some(secret) = &mut self.secret {
            let length = datagram.len();
            datagram.resize(length + secret.crypto.key.suite.tag_len(), 0);
            secret.sealer.seal(&mut datagram, 0..length).expect("a new packet");
        }
        self.socket.send_to(&datagram, self.to.expect("somebody to talk to")).unwrap();
    }

    /// Sends 20 ms of one code.
    pub fn say(&mut self, code: u8) {
        self.header.timestamp += 160;
        self.send(self.header, &[code; 160]);
        std::thread::sleep(Duration::from_millis(20));
    }

    /// Sends a mailbox's beep and the silence after it, all at once.
    pub fn beep(&mut self) {
        // One period of 1 kHz in µ-law.
        let tone = [0xff, 0xa8, 0x9f, 0xa8, 0xff, 0x28, 0x1f, 0x28].repeat(20);
        for nth in 0..30 {
            self.header.timestamp += 160;
            self.send(self.header, if nth < 15 { &tone } else { &[0xff; 160] });
        }
    }

    /// Skips packets, as if the network had lost them.
    pub fn lose(&mut self, count: u16) {
        self.header.sequence = self.header.sequence.wrapping_add(count);
        self.header.timestamp += 160 * u32::from(count);
    }

    /// Presses a key for 100 ms, as in RFC 4733 §2.6. Two of the three end packets are lost.
    pub fn press(&mut self, key: Key) {
        self.header.timestamp += 160;
        for n in 1..=6_u16 {
            let [high, low] = (n.min(5) * 160).to_be_bytes();
            let header = Header { marker: n == 1, payload_type: TELEPHONE_EVENT, ..self.header };
            self.send(header, &[key.event(), if n == 6 { 0x8a } else { 0x0a }, high, low]);
            std::thread::sleep(Duration::from_millis(20));
        }
        self.header.timestamp += 800;
    }

    /// Whether the other side comes to hear this one. The fact that connects the two may be read a moment before
    /// the media plane has bridged them, and audio of that moment is lost.
    pub fn reaches(&mut self, other: &Self, code: u8) -> bool {
        (0..PATIENCE.as_millis() / 20).any(|_| {
            self.say(code);
            other.come().any(|payload| payload.iter().all(|heard| *heard == code))
        })
    }

    /// Whether the other side hears this one within 300 ms. For what must not be heard: a longer wait proves more.
    pub fn reaches_at_once(&mut self, other: &Self, code: u8) -> bool {
        other.come().for_each(drop);
        (0..15).any(|_| {
            self.say(code);
            other.come().any(|payload| payload.iter().all(|heard| *heard == code))
        })
    }

    /// Reports the next packet as received, in RTCP.
    pub fn confirm(&self) {
        let mut buffer = [0; 2_000];
        let length = self.receive(&mut buffer).expect("audio in time");
        let Header { ssrc, sequence, .. } = Packet::parse(&buffer[..length]).unwrap().header;
        let block = ReportBlock { ssrc, highest_sequence: sequence.into(), ..ReportBlock::default() };
        let report = Report { ssrc: self.header.ssrc, sender: None, block: Some(block) };
        self.socket.send_to(&report.to_bytes("phone", false), self.to.unwrap()).unwrap();
    }

    pub fn next_key(&self) -> Key {
        let event = std::iter::repeat_with(|| self.hear()).take(1_000).find(|payload| payload.len() == 4);
        Key::of_event(event.expect("a key in time")[0]).unwrap()
    }

    /// The packets that have arrived and were not read yet.
    pub fn come(&self) -> impl Iterator<Item = Vec<u8>> {
        let mut buffer = [0; 2_000];
        self.socket.set_nonblocking(true).unwrap();
        let packets: Vec<_> = std::iter::from_fn(|| {
            let length = self.receive(&mut buffer).ok()?;
            Some(self.open(&mut buffer[..length]))
        })
        .collect();
        self.socket.set_nonblocking(false).unwrap();
        packets.into_iter()
    }

    /// The length of the next datagram that is no RTCP. The reports for another test's socket go to the port after it, and another
    /// test may still repeat a SIP or STUN request to a socket that had this port.
    fn receive(&self, buffer: &mut [u8]) -> std::io::Result<usize> {
        loop {
            let (length, from) = match self.socket.recv_from(buffer) {
                // A read with a timeout ends so when the process was stopped and continued (signal(7)).
                Err(error) if error.kind() == std::io::ErrorKind::Interrupted => continue,
                read => read?,
            };
            let stray = Some(from) != self.to && buffer[0] >> 6 != 2;
            if !stray && !is_rtcp(&buffer[..length]) {
                return Ok(length);
            }
        }
    }

    pub fn hear(&self) -> Vec<u8> {
        let mut buffer = [0; 2_000];
        let length = self.receive(&mut buffer).expect("audio in time");
        self.open(&mut buffer[..length])
    }
}
