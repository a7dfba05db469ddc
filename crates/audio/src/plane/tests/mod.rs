mod peers;

use std::net::UdpSocket;

use super::*;
use crate::wire::rtcp::is_rtcp;
use crate::wire::rtp::{Header, Packet};
use crate::wire::sdes::{Key, Keys, Suite};
use crate::wire::srtp::{Opener, Sealer};
use crate::wire::wav;

const HOST: IpAddr = IpAddr::V4(std::net::Ipv4Addr::LOCALHOST);

struct Fixture {
    plane: MediaPlane,
    events: mpsc::Receiver<PlaneEvent>,
    files: tempfile::TempDir,
}

impl Fixture {
    /// The prompts `short` (5 packets less 10 samples) and `long` (1,000 packets), and music of 2 packets.
    fn new() -> Self {
        let files = tempfile::tempdir().unwrap();
        for (name, sample_count) in [("short", 790), ("long", 160_000), ("music", 320)] {
            let path = files.path().join(format!("{name}.wav"));
            std::fs::write(path, wav::file_of(&vec![1_000; sample_count])).unwrap();
        }
        let config = Self::config(&files);
        let (plane, events) = MediaPlane::start(&config).unwrap();
        Self { plane, events, files }
    }

    fn config(files: &tempfile::TempDir) -> PlaneConfig {
        PlaneConfig {
            prompt_dir: files.path().to_owned(),
            music_dir: files.path().to_owned(),
            music: vec!["music".to_owned()],
            ..PlaneConfig::default()
        }
    }

    /// A leg, and the phone that signalling named for it.
    fn leg(&self, codec: Codec, telephone_event: Option<u8>) -> (LegHandle, Peer) {
        let leg = self.plane.allocate(HOST).unwrap();
        let peer = Peer::new(leg.local, codec);
        let remote = RemoteMedia { telephone_event, ..RemoteMedia::new(peer.address(), codec) };
        self.plane.set_remote(leg.handle, remote).unwrap();
        (leg.handle, peer)
    }

    async fn event(&mut self) -> PlaneEvent {
        let event = tokio::time::timeout(Duration::from_secs(10), self.events.recv());
        event.await.expect("an event").expect("the plane lives")
    }

    async fn play_ended(&mut self) -> (String, u64, PlayEnd) {
        loop {
            if let PlaneEvent::PlayEnded { prompt, played_ms, end, .. } = self.event().await {
                return (prompt, played_ms, end);
            }
        }
    }
}

struct Peer {
    socket: UdpSocket,
    leg: SocketAddr,
    header: Header,
}

impl Peer {
    fn new(leg: SocketAddr, codec: Codec) -> Self {
        let socket = UdpSocket::bind((HOST, 0)).unwrap();
        socket.set_read_timeout(Some(Duration::from_secs(10))).unwrap();
        let header = Header {
            marker: false,
            payload_type: codec.payload_type(),
            sequence: 65_530,
            timestamp: u32::MAX - 300,
            ssrc: 0x0101_0101,
        };
        Self { socket, leg, header }
    }

    fn address(&self) -> SocketAddr {
        self.socket.local_addr().unwrap()
    }

    fn say(&mut self, payload: &[u8]) {
        self.say_as(self.header.payload_type, payload);
    }

    fn say_as(&mut self, payload_type: u8, payload: &[u8]) {
        self.header.sequence = self.header.sequence.wrapping_add(1);
        self.header.timestamp = self.header.timestamp.wrapping_add(160);
        let header = Header { payload_type, ..self.header };
        self.send(&[&header.to_bytes()[..], payload].concat());
    }

    fn send(&self, datagram: &[u8]) {
        self.socket.send_to(datagram, self.leg).unwrap();
    }

    /// The next datagram from the leg. The RTCP of another test's leg may come to this port too.
    fn datagram(&self) -> Vec<u8> {
        let mut buffer = [0; 2_000];
        loop {
            let (length, source) = match self.socket.recv_from(&mut buffer) {
                // A read with a timeout ends so when the process was stopped and continued (signal(7)).
                Err(error) if error.kind() == std::io::ErrorKind::Interrupted => continue,
                read => read.expect("a packet"),
            };
            if source == self.leg {
                return buffer[..length].to_vec();
            }
        }
    }

    fn packet(&self) -> (Header, Vec<u8>) {
        let datagram = std::iter::repeat_with(|| self.datagram()).find(|it| !is_rtcp(it)).unwrap();
        let packet = Packet::parse(&datagram).unwrap();
        (packet.header, packet.payload.to_vec())
    }

    /// The next RTP packet that is no keepalive.
    fn hear(&self) -> (Header, Vec<u8>) {
        let keepalive = |(header, payload): &(Header, Vec<u8>)| {
            let silence = Codec::of_payload_type(header.payload_type).map(Codec::silence);
            header.marker && payload.iter().all(|code| Some(*code) == silence)
        };
        std::iter::repeat_with(|| self.packet()).take(20).find(|it| !keepalive(it)).expect("audio")
    }

    fn next_tones(&self) -> &'static str {
        let mut detector = ToneDetector::default();
        let mut packets = std::iter::repeat_with(|| self.hear()).take(500);
        let key = packets.find_map(|(header, payload)| {
            detector.detect(&header, Codec::of_payload_type(header.payload_type).unwrap(), &payload).pressed
        });
        key.expect("a digit").as_str()
    }
}

#[tokio::test]
async fn two_peers_hear_each_other_exactly_whatever_their_codecs() {
    for (left, right) in [(Codec::Pcmu, Codec::Pcma), (Codec::Pcma, Codec::Pcmu), (Codec::Pcmu, Codec::Pcmu)]
    {
        let fixture = Fixture::new();
        let (a, mut peer_a) = fixture.leg(left, None);
        let (b, mut peer_b) = fixture.leg(right, None);
        fixture.plane.bridge(a, b).unwrap();
        fixture.plane.stats(b).await.unwrap(); // commands run in order, so the bridge stands now
        let said: Vec<Vec<u8>> =
            (0..20_u8).map(|n| (0..160).map(|i: u8| i.wrapping_mul(7).wrapping_add(n)).collect()).collect();
        let check = |from: Codec, to: Codec, speaker: &mut Peer, listener: &Peer| {
            let mut before: Option<Header> = None;
            for payload in &said {
                speaker.say(payload);
                let (header, heard) = listener.hear();
                let transcode = |code: &u8| if from == to { *code } else { to.encode(from.decode(*code)) };
                assert_eq!(heard, payload.iter().map(transcode).collect::<Vec<u8>>(), "{left} to {right}");
                assert_eq!(header.payload_type, to.payload_type());
                assert_ne!(header.ssrc, speaker.header.ssrc);
                // A marker follows a keepalive, which a stalled test gets.
                if let Some(before) = before.replace(header).filter(|_| !header.marker) {
                    assert_eq!(header.sequence, before.sequence.wrapping_add(1));
                    assert_eq!(header.timestamp, before.timestamp.wrapping_add(160));
                    assert_eq!(header.ssrc, before.ssrc);
                }
            }
        };
        check(left, right, &mut peer_a, &peer_b);
        check(right, left, &mut peer_b, &peer_a);
        let stats = fixture.plane.free(a).await.unwrap();
        assert_eq!((stats.rtp_received_count, stats.received_bytes, stats.lost_count), (20, 3_200, 0));
        assert!(stats.rtp_sent_count >= 20 && stats.sent_bytes == 160 * stats.rtp_sent_count, "{stats:?}");
    }
}

#[tokio::test]
async fn a_prompt_is_one_marked_run_of_20_ms_packets_and_ends_once() {
    let mut fixture = Fixture::new();
    let (leg, peer) = fixture.leg(Codec::Pcma, None);
    fixture.plane.play(leg, "short").await.unwrap();
    let heard: Vec<(Header, Vec<u8>)> = (0..5).map(|_| peer.hear()).collect();
    for (index, (header, payload)) in heard.iter().enumerate() {
        assert_eq!(header.marker, index == 0);
        assert_eq!(header.sequence, heard[0].0.sequence.wrapping_add(index as u16));
        assert_eq!(header.timestamp, heard[0].0.timestamp.wrapping_add(160 * index as u32));
        let silence_from = if index == 4 { 150 } else { 160 };
        assert!(payload[..silence_from].iter().all(|code| *code == Codec::Pcma.encode(1_000)));
        assert!(payload[silence_from..].iter().all(|code| *code == Codec::Pcma.silence()));
    }
    assert_eq!(fixture.play_ended().await, ("short".to_owned(), 98, PlayEnd::Finished));
}

#[tokio::test]
async fn whatever_takes_a_prompts_place_cuts_it_and_says_so_once() {
    let mut fixture = Fixture::new();
    for take_place in ["play", "music", "stop", "bridge", "free"] {
        let (a, peer_a) = fixture.leg(Codec::Pcmu, None);
        let (b, _peer_b) = fixture.leg(Codec::Pcmu, None);
        fixture.plane.play(a, "long").await.unwrap();
        peer_a.hear();
        match take_place {
            "play" => fixture.plane.play(a, "short").await.unwrap(),
            "music" => fixture.plane.music(a, "music").await.unwrap(),
            "stop" => fixture.plane.stop(a).unwrap(),
            "bridge" => fixture.plane.bridge(a, b).unwrap(),
            _ => drop(fixture.plane.free(a).await.unwrap()),
        }
        let (prompt, played_ms, end) = fixture.play_ended().await;
        assert_eq!((prompt.as_str(), end), ("long", PlayEnd::Cut), "{take_place}");
        assert!((20..20_000).contains(&played_ms) && played_ms.is_multiple_of(20), "{played_ms}");
        if take_place == "play" {
            assert_eq!(fixture.play_ended().await.2, PlayEnd::Finished);
        }
    }
    assert!(fixture.events.try_recv().is_err());
}

#[tokio::test]
async fn music_goes_round_and_a_prompt_silences_the_bridge_towards_its_leg() {
    let mut fixture = Fixture::new();
    let (a, mut peer_a) = fixture.leg(Codec::Pcmu, None);
    let (b, mut peer_b) = fixture.leg(Codec::Pcmu, None);
    fixture.plane.music(a, "music").await.unwrap();
    let first = peer_a.hear().0;
    for count in 1..6 {
        assert_eq!(peer_a.hear().0.timestamp, first.timestamp.wrapping_add(160 * count));
    }
    fixture.plane.bridge(a, b).unwrap();
    fixture.plane.play(a, "short").await.unwrap();
    fixture.plane.stats(a).await.unwrap();
    peer_b.say(&[1; 160]);
    peer_a.say(&[2; 160]);
    assert_eq!(peer_b.hear().1, [2; 160]); // the other direction stays open
    assert_eq!(fixture.play_ended().await.2, PlayEnd::Finished);
    peer_b.say(&[3; 160]);
    let heard =
        std::iter::repeat_with(|| peer_a.hear().1).find(|payload| payload[0] != Codec::Pcmu.encode(1_000));
    let heard = heard.filter(|payload| payload[0] != Codec::Pcmu.silence());
    assert_eq!(heard, Some(vec![3; 160]));
}

#[tokio::test]
async fn a_phone_without_telephone_events_presses_keys_by_tones() {
    let mut fixture = Fixture::new();
    let (leg, mut phone) = fixture.leg(Codec::Pcma, None);
    let wave = |n: usize, frequency: f32| (std::f32::consts::TAU * frequency * n as f32 / 8_000.0).sin();
    // The key 5, for 60 ms.
    let five = |n: usize| Codec::Pcma.encode((6_000.0 * (wave(n, 770.0) + wave(n, 1_336.0))) as i16);
    let audio: Vec<u8> = (0..480).map(five).collect();
    audio.chunks(160).for_each(|packet| phone.say(packet));
    loop {
        match fixture.event().await {
            PlaneEvent::Latched { .. } => {}
            other => break assert_eq!(other, PlaneEvent::Dtmf { leg, key: "5".parse().unwrap() }),
        }
    }
}

#[tokio::test]
async fn relayed_digits_take_the_listeners_payload_type_or_become_tones() {
    let fixture = Fixture::new();
    let (a, mut peer_a) = fixture.leg(Codec::Pcmu, Some(101));
    let (b, mut peer_b) = fixture.leg(Codec::Pcma, Some(97));
    let (c, peer_c) = fixture.leg(Codec::Pcma, None);
    fixture.plane.bridge(a, b).unwrap();
    fixture.plane.stats(a).await.unwrap();
    peer_a.say_as(101, &[5, 0x8a, 3, 0x20]);
    let (header, payload) = peer_b.hear();
    assert_eq!((header.payload_type, payload.as_slice()), (97, &[5, 0x8a, 3, 0x20][..]));
    peer_b.say_as(101, &[6, 0x8a, 3, 0x20]); // with our number for telephone-event
    assert_eq!(peer_a.hear().0.payload_type, 101);
    let (d, mut peer_d) = fixture.leg(Codec::Pcmu, Some(101));
    fixture.plane.bridge(d, c).unwrap();
    fixture.plane.stats(d).await.unwrap();
    peer_d.say_as(101, &[7, 0x8a, 3, 0x20]);
    assert_eq!(peer_c.next_tones(), "7");
    assert_eq!(fixture.plane.free(c).await.unwrap().unmapped_count, 1);
}

#[tokio::test]
async fn what_is_no_audio_of_the_peer_is_dropped_and_counted() {
    let fixture = Fixture::new();
    let (a, mut peer_a) = fixture.leg(Codec::Pcmu, None);
    let (b, peer_b) = fixture.leg(Codec::Pcmu, None);
    fixture.plane.bridge(a, b).unwrap();
    fixture.plane.stats(a).await.unwrap();
    peer_a.say(&[1; 160]);
    peer_a.send(&[]);
    peer_a.send(b"GET / HTTP/1.1\r\n\r\n");
    peer_a.send(&[0x80, 200, 0, 1, 0, 0, 0, 0, 0, 0, 0, 0, 0]);
    peer_a.say_as(18, &[2; 160]);
    let mut stranger = Peer::new(peer_a.leg, Codec::Pcmu);
    for _ in 0..10 {
        stranger.say(&[3; 160]);
    }
    let stats = loop {
        let stats = fixture.plane.stats(a).await.unwrap();
        if stats.other_source_count == 10 {
            break stats;
        }
        tokio::task::yield_now().await;
    };
    assert_eq!((stats.rtp_received_count, stats.invalid_count, stats.other_payload_count), (1, 3, 1));
    assert_eq!(peer_b.hear().1, [1; 160]);
    peer_a.say(&[4; 160]);
    assert_eq!(peer_b.hear().1, [4; 160], "nothing came between");
}

#[tokio::test]
async fn audio_goes_to_where_the_peer_really_is_once_it_is_settled() {
    let mut fixture = Fixture::new();
    let leg = fixture.plane.allocate(HOST).unwrap();
    let mut behind_nat = Peer::new(leg.local, Codec::Pcmu);
    let signalled = UdpSocket::bind((HOST, 0)).unwrap();
    let remote = RemoteMedia::new(signalled.local_addr().unwrap(), Codec::Pcmu);
    fixture.plane.set_remote(leg.handle, remote).unwrap();
    fixture.plane.stats(leg.handle).await.unwrap();
    for _ in 0..latch::PROBATION_COUNT {
        behind_nat.say(&[1; 160]);
    }
    let source = behind_nat.address();
    assert_eq!(fixture.event().await, PlaneEvent::Latched { leg: leg.handle, source });
    fixture.plane.play(leg.handle, "short").await.unwrap();
    assert_eq!(behind_nat.hear().1.len(), 160);
}

#[tokio::test]
async fn a_party_of_an_earlier_call_that_still_sends_does_not_keep_the_audio() {
    let mut fixture = Fixture::new();
    let leg = fixture.plane.allocate(HOST).unwrap();
    let (mut earlier, mut caller) = (Peer::new(leg.local, Codec::Pcmu), Peer::new(leg.local, Codec::Pcmu));
    fixture.plane.set_remote(leg.handle, RemoteMedia::new(caller.address(), Codec::Pcmu)).unwrap();
    fixture.plane.stats(leg.handle).await.unwrap();
    for _ in 0..latch::PROBATION_COUNT {
        earlier.say(&[1; 160]);
    }
    assert_eq!(fixture.event().await, PlaneEvent::Latched { leg: leg.handle, source: earlier.address() });
    caller.say(&[1; 160]);
    assert_eq!(fixture.event().await, PlaneEvent::Latched { leg: leg.handle, source: caller.address() });
    fixture.plane.play(leg.handle, "short").await.unwrap();
    assert_eq!(caller.hear().1.len(), 160);
}

#[tokio::test]
async fn a_freed_leg_is_unknown_and_its_ports_are_closed() {
    let fixture = Fixture::new();
    let host = IpAddr::from([127, 83, 71, 12]); // no other test can take the ports that became free here
    let leg = fixture.plane.allocate(host).unwrap();
    assert_eq!(leg.local.port() % 2, 0);
    let rtcp = SocketAddr::new(host, leg.local.port() + 1);
    assert!(UdpSocket::bind(leg.local).is_err() && UdpSocket::bind(rtcp).is_err());
    fixture.plane.free(leg.handle).await.unwrap();
    drop((UdpSocket::bind(leg.local).unwrap(), UdpSocket::bind(rtcp).unwrap()));
    assert!(matches!(fixture.plane.free(leg.handle).await, Err(PlaneError::UnknownLeg)));
    assert!(matches!(fixture.plane.stats(leg.handle).await, Err(PlaneError::UnknownLeg)));
}

#[tokio::test]
async fn a_range_that_is_used_up_is_a_named_outcome_and_a_free_makes_room() {
    // An address of the loopback network that no other test uses, so that all its ports are free.
    let host = IpAddr::from([127, 83, 71, 11]);
    let files = Fixture::new().files;
    let config =
        PlaneConfig { port_min: 30_000, port_max: 30_003, music: Vec::new(), ..Fixture::config(&files) };
    let (plane, _events) = MediaPlane::start(&config).unwrap();
    let (first, second) = (plane.allocate(host).unwrap(), plane.allocate(host).unwrap());
    assert_eq!((first.local.port(), second.local.port()), (30_000, 30_002));
    let error = plane.allocate(host).unwrap_err().to_string();
    assert_eq!(error, "no free pair of media ports on 127.83.71.11 from 30000 to 30003");
    plane.free(first.handle).await.unwrap();
    assert_eq!(plane.allocate(host).unwrap().local.port(), 30_000);
}

#[tokio::test]
async fn legs_are_bridged_on_one_shard_only() {
    let files = Fixture::new().files;
    let (plane, _events) =
        MediaPlane::start(&PlaneConfig { shard_count: 2, ..Fixture::config(&files) }).unwrap();
    let (a, b) = (plane.allocate(HOST).unwrap().handle, plane.allocate(HOST).unwrap().handle);
    assert!(matches!(plane.bridge(a, b), Err(PlaneError::DifferentShards)));
    let beside = plane.allocate_beside(a, HOST).unwrap().handle;
    plane.bridge(a, beside).unwrap();
}

#[test]
fn a_start_without_its_files_or_with_bad_numbers_fails_with_the_name() {
    let files = Fixture::new().files;
    for (change, expected) in [
        (
            PlaneConfig { prompts: vec!["hello".to_owned()], ..Fixture::config(&files) },
            "could not read prompt `hello` at DIR/hello.wav",
        ),
        (
            PlaneConfig { music: vec!["jazz".to_owned()], ..Fixture::config(&files) },
            "could not read music `jazz` at DIR/jazz.wav",
        ),
        (
            PlaneConfig { port_min: 4_001, port_max: 5_000, ..Fixture::config(&files) },
            "port_min: must be even, and below media.plane.port_max, which is 5000",
        ),
        (PlaneConfig { shard_count: 0, ..Fixture::config(&files) }, "shard_count: expected 1 to 64"),
        (
            PlaneConfig { event_count_max: 1, ..Fixture::config(&files) },
            "event_count_max: expected 16 to 1000000",
        ),
    ] {
        let error = MediaPlane::start(&change).err().expect("refused").to_string();
        assert_eq!(error.replace(files.path().to_str().unwrap(), "DIR"), expected);
    }
}

#[tokio::test]
async fn an_encrypted_leg_drops_and_counts_what_is_plain_foreign_or_repeated() {
    let fixture = Fixture::new();
    let key = |byte| Key { suite: Suite::Sha1Tag80, master: [byte; 30], mki_len: 0 };
    let keys = Keys { ours: key(1), theirs: key(2) };
    let leg = fixture.plane.allocate(HOST).unwrap();
    let mut peer = Peer::new(leg.local, Codec::Pcmu);
    let remote = RemoteMedia { keys: Some(keys), ..RemoteMedia::new(peer.address(), Codec::Pcmu) };
    fixture.plane.set_remote(leg.handle, remote).unwrap();
    let (other, plain) = fixture.leg(Codec::Pcmu, None);
    fixture.plane.bridge(leg.handle, other).unwrap();
    fixture.plane.stats(other).await.unwrap(); // commands run in order, so the bridge stands now

    let header = peer.header;
    let sealed = |key: &Key, sequence| {
        let header = Header { sequence, ..header };
        let mut datagram = [&header.to_bytes()[..], &[0x21; 160], &[0; 10]].concat();
        Sealer::new(key).seal(&mut datagram, 0..172).unwrap();
        datagram
    };
    let good = sealed(&keys.theirs, 10);
    peer.send(&sealed(&key(3), 9));
    peer.send(&good);
    peer.send(&good);
    assert_eq!(plain.hear().1, [0x21; 160], "the other leg hears the right packet alone");
    peer.say(&[0x35; 160]);
    peer.send(b"hello, hello, hello");
    peer.send(&sealed(&keys.theirs, 11));
    assert_eq!(plain.hear().1, [0x21; 160]);
    let stats = fixture.plane.stats(leg.handle).await.unwrap();
    let counted =
        (stats.rtp_received_count, stats.unauthentic_count, stats.replayed_count, stats.invalid_count);
    assert_eq!(counted, (2, 2, 1, 1));

    // What the leg sends is encrypted with its own key, through every wrap of the sequence that the other leg makes.
    let mut opener = Opener::new(&keys.ours);
    let mut plain = plain;
    for n in 0..20 {
        plain.say(&[n; 160]);
        let mut opened = std::iter::repeat_with(|| {
            let mut datagram = peer.datagram();
            assert_eq!(opener.open(&mut datagram), Ok(172));
            datagram
        });
        assert_eq!(opened.find(|it| it[12] != Codec::Pcmu.silence()).unwrap()[12..172], [n; 160]);
    }
}
