//! Turns a caller's RTP packets into an unbroken series of µ-law frames. A bot finds the end of a sentence by the silence behind it, and
//! many phones send nothing in a pause (RFC 3551 §4.1).

use std::time::Duration;

use tokio::time::Instant;

use crate::plane::{ReceivedAudio, VoiceActivity};
use crate::wire::Codec;
use crate::wire::g711::FRAME_LEN;

const FRAME: Duration = Duration::from_millis(20);
/// A frame that is later than this is replaced by silence.
const JITTER_MAX: Duration = Duration::from_millis(100);
/// A packet that is so few behind the newest one is late or a duplicate. One further behind begins a new numbering (RFC 3550 §A.1).
const MISORDER_COUNT_MAX: u16 = 100;

pub(super) struct CallerAudio {
    /// Less than a frame.
    rest: Vec<u8>,
    /// The SSRC and sequence number of the newest packet.
    newest: Option<(u32, u16)>,
    fill_at: Instant,
    /// It gets no filled frames: beside their silence, the line's noise would pass for speech.
    activity: VoiceActivity,
}

impl CallerAudio {
    pub fn new(now: Instant) -> Self {
        Self { rest: Vec::new(), newest: None, fill_at: now + JITTER_MAX, activity: VoiceActivity::default() }
    }

    /// The frames that a packet completes. They do not wait for a jitter buffer, because a bot needs no steady pace.
    pub fn receive(&mut self, now: Instant, packet: &ReceivedAudio) -> Vec<[u8; FRAME_LEN]> {
        let (ssrc, sequence) = (packet.header.ssrc, packet.header.sequence);
        if self.newest.is_some_and(|(source, newest)| {
            source == ssrc && newest.wrapping_sub(sequence) < MISORDER_COUNT_MAX
        }) {
            return Vec::new();
        }
        self.newest = Some((ssrc, sequence));
        let table = packet.codec.table_to(Codec::Pcmu);
        self.rest.extend(packet.payload.iter().map(|code| table[usize::from(*code)]));
        let frames = self.rest.as_chunks::<FRAME_LEN>().0.to_vec();
        self.rest.drain(..frames.len() * FRAME_LEN);
        self.fill_at = (self.fill_at + FRAME * frames.len() as u32).min(now + JITTER_MAX);
        frames.iter().for_each(|frame| self.activity.hear(frame));
        frames
    }

    /// Whether the caller has spoken since the last call.
    pub fn take_speech(&mut self) -> bool {
        self.activity.take()
    }

    /// When [`CallerAudio::fill`] is due.
    pub fn fill_at(&self) -> Instant {
        self.fill_at
    }

    /// The frame in place of one that has not come.
    pub fn fill(&mut self, now: Instant) -> [u8; FRAME_LEN] {
        // After a pause of this process, the missed time is skipped.
        self.fill_at = if now > self.fill_at + JITTER_MAX { now + FRAME } else { self.fill_at + FRAME };
        let mut frame = [Codec::Pcmu.silence(); FRAME_LEN];
        frame.iter_mut().zip(self.rest.drain(..)).for_each(|(to, code)| *to = code);
        frame
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::wire::rtp::Header;

    /// Each packet has its sequence number, its arrival in ms and its length in samples. In the result, `#` is a frame of audio, `.`
    /// one of silence, and `:` one of both.
    fn frames(packets: &[(u16, u64, usize)], until_ms: u64) -> String {
        let start = Instant::now();
        let (mut caller, mut frames) = (CallerAudio::new(start), Vec::new());
        for ms in 0..=until_ms {
            let now = start + Duration::from_millis(ms);
            for (sequence, _, len) in packets.iter().filter(|(_, at, _)| *at == ms) {
                let header =
                    Header { marker: false, payload_type: 8, sequence: *sequence, timestamp: 0, ssrc: 7 };
                let payload = vec![Codec::Pcma.encode(3_000); *len].into();
                frames.extend(caller.receive(
                    now,
                    &ReceivedAudio { at: now.into_std(), header, codec: Codec::Pcma, payload },
                ));
            }
            if caller.fill_at() <= now {
                frames.push(caller.fill(now));
            }
        }
        let loud = |code: &u8| (Codec::Pcmu.decode(*code) - 3_000).abs() < 200;
        frames
            .iter()
            .map(|it| {
                if it.iter().all(loud) {
                    '#'
                } else if it.iter().any(loud) {
                    ':'
                } else {
                    '.'
                }
            })
            .collect()
    }

    #[test]
    fn steady_noise_is_no_speech_after_a_gap() {
        let now = Instant::now();
        let mut caller = CallerAudio::new(now);
        let speech = [0..60, 60..70].map(|sequences| {
            for sequence in sequences {
                let header = Header { marker: false, payload_type: 0, sequence, timestamp: 0, ssrc: 7 };
                let payload = vec![Codec::Pcmu.encode(800); FRAME_LEN].into();
                caller
                    .receive(now, &ReceivedAudio { at: now.into_std(), header, codec: Codec::Pcmu, payload });
            }
            caller.fill(now);
            caller.take_speech()
        });
        assert_eq!(speech, [true, false], "only the beginning of the noise counts");
    }

    #[test]
    fn frames_have_20_ms_and_silence_fills_a_pause() {
        for (what, packets, until_ms, expected) in [
            ("jitter", vec![(1, 20, 160), (2, 110, 160), (3, 111, 160)], 150, "###"),
            ("packets of 30 ms", vec![(1, 30, 240), (2, 60, 240), (3, 90, 240)], 200, "####:."),
            ("a pause", vec![(1, 20, 160), (2, 190, 160)], 200, "#....#"),
            ("no audio at all", vec![], 140, "..."),
            ("late and twice", vec![(65_535, 20, 160), (1, 60, 160), (0, 61, 160), (1, 62, 160)], 100, "##"),
            ("a new numbering", vec![(500, 20, 160), (3, 40, 160)], 100, "##"),
        ] {
            assert_eq!(frames(&packets, until_ms), expected, "{what}");
        }
    }
}
