//! What real peers expect of a leg: RTCP, keepalives, holds, G.722 and DTMF.

use super::*;
use crate::wire::g722::{self, G722};
use crate::wire::rtcp::{Report, ReportBlock};
use crate::wire::sdp::RtcpRoute;

impl Fixture {
    /// A leg whose peer has telephone-events and what `change` adds.
    fn leg_with(&self, change: impl FnOnce(RemoteMedia) -> RemoteMedia) -> (LegHandle, Peer, RemoteMedia) {
        let leg = self.plane.allocate(HOST).unwrap();
        let mut peer = Peer::new(leg.local, Codec::Pcmu);
        let plain = RemoteMedia::new(peer.address(), Codec::Pcmu);
        let remote =
            change(RemoteMedia { telephone_event: Some(101), rtcp: RtcpRoute::Multiplexed, ..plain });
        peer.header.payload_type = remote.payload_type;
        self.plane.set_remote(leg.handle, remote).unwrap();
        (leg.handle, peer, remote)
    }

    /// The leg's counts, once they meet a condition. Commands run in order, so all earlier ones have run then.
    async fn counted(&self, leg: LegHandle, done: impl Fn(&LegStats) -> bool) -> LegStats {
        let poll = async {
            loop {
                let stats = self.plane.stats(leg).await.unwrap();
                if done(&stats) {
                    return stats;
                }
            }
        };
        tokio::time::timeout(Duration::from_secs(30), poll).await.expect("the counts")
    }
}

impl Peer {
    /// The packets of the next telephone-event, up to its last end.
    fn next_event(&self) -> Vec<(Header, Vec<u8>)> {
        std::iter::repeat_with(|| self.packet()).take(2_000).filter(|(_, it)| it.len() == 4).take(7).collect()
    }
}

#[tokio::test]
async fn reports_go_to_the_rtcp_port_or_the_rtp_port_also_encrypted_and_on_hold() {
    let fixture = Fixture::new();
    let key = |byte| Key { suite: Suite::Sha1Tag32, master: [byte; 30], mki_len: 0 };
    let keys = Keys { ours: key(1), theirs: key(2) };
    let (_, muxed, _) = fixture.leg_with(|it| RemoteMedia { keys: Some(keys), held: true, ..it });
    let mut control = Peer::new(muxed.leg, Codec::Pcmu);
    let rtcp = RtcpRoute::Separate(control.address());
    let (leg, mut peer, _) = fixture.leg_with(|it| RemoteMedia { rtcp, ..it });
    control.leg = SocketAddr::new(HOST, peer.leg.port() + 1);
    fixture.counted(leg, |_| true).await;
    for n in 0..10 {
        // The fifth packet is lost.
        peer.header.sequence = peer.header.sequence.wrapping_add(u16::from(n == 4));
        peer.say(&[1; 160]);
    }

    let mut datagram = muxed.datagram();
    let length = Opener::new(&keys.ours).open_rtcp(&mut datagram).expect("SRTCP, and no RTP on hold");
    assert_eq!(Report::parse(&datagram[..length], 0).unwrap().sender, None);

    let (keepalive, silence) = peer.packet();
    assert_eq!(silence, [Codec::Pcmu.silence(); 160]);
    let mut reports =
        std::iter::repeat_with(|| Report::parse(&control.datagram(), peer.header.ssrc).unwrap());
    let report = reports
        .find(|it| it.block.is_some_and(|it| it.highest_sequence as u16 == peer.header.sequence))
        .unwrap();
    assert_eq!((report.ssrc, report.block.unwrap().lost_count), (keepalive.ssrc, 1));

    let block = ReportBlock {
        ssrc: report.ssrc,
        lost_count: 1,
        highest_sequence: keepalive.sequence.into(),
        last_sender_report: (report.sender.unwrap().ntp_time >> 16) as u32,
        ..ReportBlock::default()
    };
    let answer = |ssrc| Report { ssrc, sender: None, block: Some(block) }.to_bytes("peer", false);
    Peer::new(control.leg, Codec::Pcmu).send(&answer(7));
    control.send(&answer(peer.header.ssrc));
    let stats = fixture.counted(leg, |it| it.rtcp_received_count == 1 && it.other_source_count >= 1).await;
    let quality = stats.quality().unwrap();
    assert_eq!(
        (quality.codec.as_str(), quality.inbound_expected_count, quality.inbound_lost_count),
        ("PCMU", 11, 1)
    );
    assert_eq!((quality.outbound_expected_count, quality.outbound_lost_count), (1, 1));
    assert!(quality.round_trip_ms.0 > 0);
}

#[tokio::test]
async fn packets_that_are_withheld_take_no_sequence_numbers() {
    let fixture = Fixture::new();
    for cause in
        ["the listener holds", "the speaker holds", "muted", "the speaker hears music", "comfort noise"]
    {
        let ((a, mut speaker, of_a), (b, listener, of_b)) =
            (fixture.leg_with(|it| it), fixture.leg_with(|it| it));
        let plane = &fixture.plane;
        let set = async |on: bool| {
            match cause {
                "the listener holds" => plane.set_remote(b, RemoteMedia { held: on, ..of_b }).unwrap(),
                "the speaker holds" => plane.set_remote(a, RemoteMedia { held: on, ..of_a }).unwrap(),
                "muted" => plane.mute(a, on).unwrap(),
                "the speaker hears music" if on => plane.music(a, "music").await.unwrap(),
                _ => plane.stop(a).unwrap(),
            }
            plane.stats(a).await.unwrap();
        };
        plane.bridge(a, b).unwrap();
        set(false).await;
        speaker.say(&[1; 160]);
        let mut last = listener.hear().0;
        set(true).await;
        (0..30).for_each(|_| speaker.say_as(if cause == "comfort noise" { 13 } else { 0 }, &[2; 160]));
        fixture.counted(a, |it| it.rtp_received_count + it.other_payload_count == 31).await;
        set(false).await;
        speaker.say(&[3; 160]);
        loop {
            let (header, payload) = listener.packet();
            assert_eq!(header.sequence, last.sequence.wrapping_add(1), "{cause}");
            assert_ne!(payload, [2; 160], "{cause}");
            last = header;
            if payload == [3; 160] {
                break;
            }
        }
        assert_eq!(plane.free(a).await.unwrap().lost_count, 0, "{cause}");
    }
}

#[tokio::test]
async fn a_g722_phone_and_a_g711_phone_hear_each_other() {
    let fixture = Fixture::new();
    let (a, mut wide, _) =
        fixture.leg_with(|it| RemoteMedia { g722: true, payload_type: g722::PAYLOAD_TYPE, ..it });
    let (b, mut narrow) = fixture.leg(Codec::Pcma, None);
    fixture.plane.bridge(a, b).unwrap();
    fixture.counted(a, |_| true).await;
    let tone: Vec<i16> = (0..1_600).map(|n| (8_000.0 * (0.35 * n as f32).sin()) as i16).collect();
    let (mut encoder, mut decoder) = (G722::default(), G722::default());
    let mut heard: [Vec<i16>; 2] = Default::default();
    for frame in tone.chunks(160) {
        wide.say(&frame.iter().map(|it| encoder.encode(*it)).collect::<Vec<_>>());
        heard[0].extend(narrow.hear().1.iter().map(|code| Codec::Pcma.decode(*code)));
        narrow.say(&frame.iter().map(|it| Codec::Pcma.encode(*it)).collect::<Vec<_>>());
        // A keepalive has to pass the decoder too.
        let mut frames = std::iter::repeat_with(|| {
            let (header, payload) = wide.packet();
            assert_eq!(header.payload_type, g722::PAYLOAD_TYPE);
            payload.iter().map(|code| decoder.decode(*code)).collect::<Vec<_>>()
        });
        heard[1].extend(frames.find(|it| it[80..].iter().any(|sample| *sample > 4_000)).unwrap());
    }
    for heard in heard {
        let close = heard.iter().zip(&tone).filter(|(heard, sent)| heard.abs_diff(**sent) < 500).count();
        assert!(close > 1_400, "{close} of 1,600 samples");
    }
    assert_eq!(fixture.plane.free(a).await.unwrap().quality().unwrap().codec, "G722");
}

#[tokio::test]
async fn digits_are_sent_as_events_of_100_ms_with_three_ends() {
    let fixture = Fixture::new();
    let (leg, peer, _) = fixture.leg_with(|it| it);
    fixture.plane.send_dtmf(leg, &["#", "#"].map(|key| key.parse().unwrap())).unwrap();
    let presses = [peer.next_event(), peer.next_event()];
    for press in &presses {
        let fields = |(header, it): &(Header, Vec<u8>)| {
            assert_eq!((header.payload_type, header.timestamp, it[0]), (101, press[0].0.timestamp, 11));
            (header.marker, it[1] >> 7, u16::from_be_bytes([it[2], it[3]]))
        };
        let end = (false, 1, 800);
        let expected = [(true, 0, 160), (false, 0, 320), (false, 0, 480), (false, 0, 640), end, end, end];
        assert_eq!(press.iter().map(fields).collect::<Vec<_>>(), expected);
    }
    assert!(presses[1][0].0.timestamp.wrapping_sub(presses[0][0].0.timestamp) >= 1_120, "40 ms of pause");
}

#[tokio::test]
async fn a_digit_crosses_a_mixer_in_the_form_that_each_party_takes() {
    let fixture = Fixture::new();
    let ((a, mut sender, _), (b, events, _)) = (fixture.leg_with(|it| it), fixture.leg_with(|it| it));
    let (c, tones) = fixture.leg(Codec::Pcma, None);
    fixture.plane.connect(&[a, b, c]).unwrap();
    fixture.counted(a, |_| true).await;
    sender.say_as(101, &[4, 0x8a, 3, 0x20]);
    assert_eq!((events.next_event()[0].1[0], tones.next_tones()), (4, "4"));
}
