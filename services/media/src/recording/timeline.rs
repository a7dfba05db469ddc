//! Finds the position of each packet in a recording by the time of its RTP packets. Lost packets so become silence.

use std::time::{Duration, Instant};

use crate::plane::ReceivedAudio;
use crate::wire::g711::CLOCK_HZ;

/// How far a packet may be ahead of the clock, in samples: 1 s. A sender's clock may run a little fast, or its first
/// packet was late.
const EARLY_MAX: i64 = CLOCK_HZ as i64;

/// The timeline of one recording. A packet's own timestamp decides its position, unless it is too far from the clock.
/// Then the clock decides.
pub(super) struct Timeline {
    begins_at: Instant,
    /// How far a packet may be behind the clock, in samples. The network may hold packets back and deliver them all at once.
    late_max: i64,
    last: Option<Placed>,
}

/// A packet and its position. Other packets of the same source are placed by the difference of their timestamps.
struct Placed {
    ssrc: u32,
    timestamp: u32,
    position: i64,
}

impl Timeline {
    pub fn new(begins_at: Instant, late_max: Duration) -> Self {
        Self { begins_at, late_max: samples(late_max), last: None }
    }

    /// The first sample of a packet, counted from the beginning of the recording. `None` for audio from before that.
    pub fn place(&mut self, audio: &ReceivedAudio) -> Option<u64> {
        let passed = match audio.at.checked_duration_since(self.begins_at) {
            Some(passed) => samples(passed),
            None => -samples(self.begins_at.duration_since(audio.at)),
        };
        // The packet's last sample was taken just now.
        let now = passed - i64::try_from(audio.payload.len()).unwrap_or(i64::MAX);
        let by_timestamp = self.last.as_ref().filter(|last| last.ssrc == audio.header.ssrc).map(|last| {
            // RFC 3550 timestamps wrap.
            last.position + i64::from(audio.header.timestamp.wrapping_sub(last.timestamp) as i32)
        });
        let position =
            by_timestamp.filter(|at| (now - self.late_max..=now + EARLY_MAX).contains(at)).unwrap_or(now);
        self.last = Some(Placed { ssrc: audio.header.ssrc, timestamp: audio.header.timestamp, position });
        u64::try_from(position).ok()
    }
}

pub(super) fn samples(span: Duration) -> i64 {
    i64::try_from(span.as_micros() * u128::from(CLOCK_HZ) / 1_000_000).unwrap_or(i64::MAX)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::wire::Codec;
    use crate::wire::rtp::Header;

    /// Packets of 20 ms. Each has its source, its timestamp, and its arrival in ms since the beginning.
    fn placed(packets: &[(u32, u32, i64)]) -> Vec<Option<u64>> {
        let begins_at = Instant::now() + Duration::from_secs(60);
        let mut timeline = Timeline::new(begins_at, Duration::from_secs(30));
        let place = |(ssrc, timestamp, ms): &(u32, u32, i64)| {
            let span = Duration::from_millis(ms.unsigned_abs());
            let at = if *ms < 0 { begins_at - span } else { begins_at + span };
            let payload = vec![0; 160].into();
            let header =
                Header { marker: false, payload_type: 0, sequence: 0, timestamp: *timestamp, ssrc: *ssrc };
            timeline.place(&ReceivedAudio { at, header, codec: Codec::Pcmu, payload })
        };
        packets.iter().map(place).collect()
    }

    #[test]
    fn what_is_lost_or_late_leaves_the_rest_in_its_time() {
        for (what, packets, expected) in [
            ("whole", vec![(1, 500, 20), (1, 660, 40), (1, 820, 60)], vec![Some(0), Some(160), Some(320)]),
            ("jitter", vec![(1, 500, 20), (1, 660, 95), (1, 820, 96)], vec![Some(0), Some(160), Some(320)]),
            ("one lost", vec![(1, 500, 20), (1, 820, 60)], vec![Some(0), Some(320)]),
            (
                "reordered",
                vec![(1, 500, 20), (1, 820, 60), (1, 660, 61)],
                vec![Some(0), Some(320), Some(160)],
            ),
            ("wrapping", vec![(1, u32::MAX - 59, 20), (1, 100, 40)], vec![Some(0), Some(160)]),
            (
                "held back",
                vec![(1, 500, 20), (1, 660, 9_000), (1, 820, 9_000)],
                vec![Some(0), Some(160), Some(320)],
            ),
            ("said before", vec![(1, 500, -10), (1, 660, 10), (1, 820, 30)], vec![None, None, Some(80)]),
            (
                "another source",
                vec![(1, 500, 20), (2, 70_000, 1_020), (2, 70_160, 1_040)],
                vec![Some(0), Some(8_000), Some(8_160)],
            ),
            // Whatever the timestamps say, no packet is placed far ahead of the clock.
            (
                "a leap",
                vec![(1, 500, 20), (1, 9_000_000, 40), (1, 9_000_160, 60)],
                vec![Some(0), Some(160), Some(320)],
            ),
        ] {
            assert_eq!(placed(&packets), expected, "{what}");
        }
    }
}
