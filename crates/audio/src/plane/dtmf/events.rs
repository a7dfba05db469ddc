//! DTMF detection on a leg. Digits arrive as telephone-events (RFC 4733). Each press is reported once, even when its packets are
//! lost, repeated or late.
//!
//! One press sends several packets. Each has the digit and how long it has lasted, and the last one comes three times
//! with the end bit (§2.5.1.4). All have the timestamp at which the press began, so the first packet that arrives
//! reports the press.
//!
//! A press that lasts longer than the 16 bits of the duration continues with a new timestamp, which is where the first
//! part ended (§2.5.1.3). Some phones give each packet a new timestamp. While the duration grows and no end bit has
//! come, that is still the same press. So is an end packet that is repeated with a new timestamp, as some media proxies do.
//!
//! Timestamps are compared only within one stream (SSRC). A phone that is transferred may begin a new stream with any
//! timestamp.

use std::time::{Duration, Instant};

use trunkline_media_rules::{FeatureKeyMatch, FeatureKeys, KeyCommand};
use trunkline_model::vocabulary::{Key, Millis};

use crate::wire::rtp::Header;

/// Two presses are at least this far apart: a tone and the pause after it last 40 ms each or longer (ITU-T Q.24).
/// This limits how many digits a peer can report.
const INTERVAL_MIN: Duration = Duration::from_millis(40);

/// The same in timestamp units, from one beginning to the next: 80 ms at 8 kHz.
const SPACING_MIN: u32 = 640;

/// So many presses count when they are read at once, if their timestamps are apart: the network or a pause of this process held them.
const BURST_COUNT_MAX: u32 = 32;

/// The repetitions of an end packet follow each other at the packet interval (§2.5.1.4), which is below this.
const REPEATED_WITHIN: Duration = Duration::from_millis(100);

/// Detects DTMF digits by tracking the latest packets of a key press.
#[derive(Debug, Default)]
pub(in crate::plane) struct EventDetector(Option<KeyPress>);

#[derive(Debug)]
struct KeyPress {
    ssrc: u32,
    event: u8,
    timestamp: u32,
    /// The timestamp from which `duration` counts.
    began: u32,
    duration: u16,
    ended: bool,
    received_at: Instant,
    reported_at: Instant,
    /// When the presses so far would have ended at one in each [`INTERVAL_MIN`].
    paced_until: Instant,
}

impl EventDetector {
    /// Reads a telephone-event. Returns the digit if this is the first packet of its press.
    pub(in crate::plane) fn detect(&mut self, now: Instant, header: &Header, payload: &[u8]) -> Option<Key> {
        let [event, flags, high, low, ..] = *payload else { return None };
        let (ended, duration) = (flags & 0x80 != 0, u16::from_be_bytes([high, low]));
        let key = Key::of_event(event)?;
        let (ssrc, timestamp) = (header.ssrc, header.timestamp);
        let mut press = KeyPress {
            ssrc,
            event,
            timestamp,
            began: timestamp,
            duration,
            ended,
            received_at: now,
            reported_at: now,
            paced_until: now + INTERVAL_MIN,
        };
        if let Some(last) = &mut self.0 {
            let (stream, later) = (ssrc == last.ssrc, timestamp.wrapping_sub(last.timestamp));
            // The same press, or an earlier one whose packet is late. RFC 3550 timestamps wrap.
            if stream && (later == 0 || later > u32::MAX / 2) {
                last.ended |= ended && later == 0;
                last.duration = if later == 0 { last.duration.max(duration) } else { last.duration };
                last.received_at = now;
                return None;
            }
            let grows = !last.ended && duration > last.duration;
            let next_segment = !last.ended && later == u32::from(last.duration);
            // No press can begin before the last one is over.
            let repeats_end = ended
                && duration == last.duration
                && later <= u32::from(duration)
                && now.saturating_duration_since(last.received_at) < REPEATED_WITHIN;
            let same =
                stream && last.event == event && !header.marker && (grows || next_segment || repeats_end);
            let apart = now.saturating_duration_since(last.reported_at) >= INTERVAL_MIN
                || (stream && timestamp.wrapping_sub(last.began) >= SPACING_MIN);
            if same || !apart || last.paced_until >= now + INTERVAL_MIN * BURST_COUNT_MAX {
                let began = if same && (grows || repeats_end) { last.began } else { timestamp };
                *last =
                    KeyPress { began, reported_at: last.reported_at, paced_until: last.paced_until, ..press };
                return None;
            }
            press.paced_until = last.paced_until.max(now) + INTERVAL_MIN;
        }
        self.0 = Some(press);
        Some(key)
    }

    /// The timestamp that the packet read last should have had. The next receiver counts a digit for each new one.
    pub(in crate::plane) fn corrected_timestamp(&self, header: &Header) -> u32 {
        let latest = self.0.as_ref().filter(|it| (it.ssrc, it.timestamp) == (header.ssrc, header.timestamp));
        latest.map_or(header.timestamp, |it| it.began)
    }
}

/// Reads an agent's feature codes from the DTMF digits of its leg.
#[derive(Debug, Default)]
pub(in crate::plane) struct FeatureKeyReader {
    keys: FeatureKeys,
    pressed_at: Option<Instant>,
    /// Whether the latest press belongs to a command. None of its packets is relayed then.
    pub(in crate::plane) consumed: bool,
}

impl FeatureKeyReader {
    /// Takes a press. Returns the command that it completes.
    pub(in crate::plane) fn press(&mut self, now: Instant, key: Key) -> Option<KeyCommand> {
        let pause = now.saturating_duration_since(self.pressed_at.replace(now).unwrap_or(now));
        let pressed = self.keys.press(key, Millis(i64::try_from(pause.as_millis()).unwrap_or(i64::MAX)));
        self.consumed = pressed != FeatureKeyMatch::Passes;
        match pressed {
            FeatureKeyMatch::Command(command) => Some(command),
            FeatureKeyMatch::Passes | FeatureKeyMatch::Kept => None,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// One packet: marker, timestamp, event, end bit, duration.
    type Packet = (bool, u32, u8, bool, u16);

    /// The keys that are reported when one packet comes every 20 ms.
    fn reported(packets: &[Packet]) -> String {
        reported_every(Duration::from_millis(20), packets)
    }

    fn reported_every(interval: Duration, packets: &[Packet]) -> String {
        let (mut keys, mut now, mut reported) = (EventDetector::default(), Instant::now(), String::new());
        for (marker, timestamp, event, end, duration) in packets {
            let header =
                Header { marker: *marker, payload_type: 101, sequence: 0, timestamp: *timestamp, ssrc: 1 };
            let [high, low] = duration.to_be_bytes();
            let payload = [*event, if *end { 0x8a } else { 0x0a }, high, low];
            reported.extend(keys.detect(now, &header, &payload).map(Key::as_str));
            now += interval;
        }
        reported
    }

    /// The packets of one press that begins at `at`, as in RFC 4733 §2.6.
    fn press(event: u8, at: u32) -> Vec<Packet> {
        let grows = (1..=5).map(|n| (n == 1, at, event, false, n * 160));
        grows.chain([(false, at, event, true, 800); 3]).collect()
    }

    #[test]
    fn each_press_is_reported_once() {
        let twice = [press(1, 1_000), press(1, 5_000), press(11, 9_000)].concat();
        assert_eq!(reported(&twice), "11#");
        assert_eq!(reported(&press(5, u32::MAX - 100)), "5");
        // Across the wrap of the timestamp.
        assert_eq!(reported(&[press(5, u32::MAX - 100), press(6, 3_000)].concat()), "56");
    }

    #[test]
    fn whatever_of_a_press_is_lost_or_comes_late_it_is_reported_once() {
        let whole = [press(7, 1_000), press(8, 5_000)].concat();
        for lost in 0..8 {
            let kept = whole.iter().enumerate().filter(|(at, _)| at % 8 != lost);
            let kept: Vec<Packet> = kept.map(|(_, packet)| *packet).collect();
            assert_eq!(reported(&kept), "78", "without the packets {lost}");
        }
        // Only one end packet of each press arrives, then all ends of the first press are lost.
        assert_eq!(reported(&[whole[7], whole[0], whole[1], whole[15]]), "78");
        assert_eq!(reported(&[&whole[..5], &whole[8..]].concat()), "78");
        // The next press overtakes an end packet.
        let mut late = whole.clone();
        late.swap(7, 9);
        assert_eq!(reported(&late), "78");
    }

    #[test]
    fn a_long_press_is_one_also_when_its_duration_runs_over_or_its_timestamp_grows() {
        let long = [
            (true, 1_000, 3, false, 65_000),
            (false, 1_000, 3, false, 65_535),
            (false, 66_535, 3, false, 160),
            (false, 66_535, 3, true, 320),
        ];
        assert_eq!(reported(&long), "3");
        let grows: Vec<Packet> =
            (0..6).map(|n| (n == 0, 160 * u32::from(n), 3, n == 5, 160 * (n + 1))).collect();
        assert_eq!(reported(&grows), "3");
    }

    #[test]
    fn end_packets_with_new_timestamps_are_one_press_and_are_relayed_as_one() {
        // The timestamp of each packet from `first` on is 20 ms later than the one before.
        let drifting = |at: u32, first: u32| -> Vec<Packet> {
            let shift =
                |(n, it): (u32, Packet)| (it.0, at + 160 * (n + 1).saturating_sub(first), it.2, it.3, it.4);
            (0..).zip(press(5, at)).map(shift).collect()
        };
        for first in 1..8 {
            let twice = [drifting(1_000, first), drifting(2_600, first)].concat();
            assert_eq!(reported(&twice), "55", "from packet {first}");
            let (mut keys, begun) = (EventDetector::default(), Instant::now());
            for (n, (marker, timestamp, event, end, duration)) in (0..).zip(twice) {
                let header = Header { marker, payload_type: 101, sequence: 0, timestamp, ssrc: 1 };
                let [high, low] = duration.to_be_bytes();
                keys.detect(
                    begun + Duration::from_millis(20 * n),
                    &header,
                    &[event, u8::from(end) << 7, high, low],
                );
                assert_eq!(keys.corrected_timestamp(&header), if n < 8 { 1_000 } else { 2_600 });
            }
        }
        // Two presses of which only the end packets arrive.
        assert_eq!(reported(&[&press(5, 1_000)[5..], &press(5, 2_200)[5..]].concat()), "55");
    }

    #[test]
    fn a_stream_that_begins_anew_is_heard_wherever_its_time_begins() {
        let mut keys = EventDetector::default();
        let begun = Instant::now();
        let reported =
            [(1, 70_000, 0), (2, 1_000, 100), (2, 1_000, 120), (3, 1_000, 200)].map(|(ssrc, at, ms)| {
                let header = Header { marker: true, payload_type: 101, sequence: 0, timestamp: at, ssrc };
                keys.detect(begun + Duration::from_millis(ms), &header, &[5, 0x0a, 0, 160]).is_some()
            });
        assert_eq!(reported, [true, true, false, true]);
    }

    #[test]
    fn presses_that_are_read_at_once_count_up_to_a_limit() {
        let typed =
            |count: u8| (0..count).flat_map(|n| press(n % 10, 1_200 * u32::from(n))).collect::<Vec<_>>();
        assert_eq!(reported_every(Duration::ZERO, &typed(12)), "012345678901");
        assert_eq!(reported_every(Duration::ZERO, &typed(200)).len(), 32);
        // 200 presses in 1.6 s: the burst, and one in each 40 ms.
        assert_eq!(reported_every(Duration::from_millis(1), &typed(200)).len(), 72);
        assert_eq!(reported_every(Duration::ZERO, &[press(1, 1_000), press(2, 1_160)].concat()), "1");
    }

    #[test]
    fn what_is_no_key_or_comes_faster_than_a_keypad_allows_is_not_reported() {
        assert_eq!(reported(&press(16, 1_000)), "");
        let header = Header { marker: true, payload_type: 101, sequence: 0, timestamp: 0, ssrc: 1 };
        assert_eq!(EventDetector::default().detect(Instant::now(), &header, &[1, 0]), None);
        // One key every 20 ms: at most every second one is reported.
        let flood: Vec<Packet> = (0..100).map(|n| (true, n * 160, (n % 10) as u8, true, 160)).collect();
        assert!(reported(&flood).len() <= 51, "{}", reported(&flood));
    }
}
