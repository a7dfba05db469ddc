//! A leg's outgoing audio: one continuous RTP stream, whatever its source.

use std::time::{Duration, Instant, SystemTime};

use crate::wire::g711::{CLOCK_HZ, FRAME_LEN};
use crate::wire::rtp::Header;

/// RFC 3550 A.1: a larger step forward means that the source has restarted.
pub(super) const MAX_DROPOUT: i32 = 3_000;
/// RFC 3550 A.1: a larger step back means that the source has restarted.
pub(super) const MAX_MISORDER: i32 = 100;
/// How fast the first sequence number of a session rises with the wall clock: a little faster than packets of 20 ms.
const SEQUENCE_PER_SECOND: u128 = 51;
/// A stream does not begin this close to the wrap of its sequence: an SRTP receiver that misses the first packets would miss
/// the wrap (RFC 3711 §3.3.1).
const WRAP_MARGIN: u16 = 32;

/// A number for the `o=` line of a new session, which also seeds the numbering of the session's RTP packets.
///
/// The first sequence number and timestamp of a stream are this seed plus the wall clock. A node that takes the call over knows
/// the number from the log, so its stream begins ahead of the lost one. RFC 3550 does not ask for that, but Asterisk drops a
/// stream whose sequence has gone back, even under a new SSRC.
pub fn new_session_id(random: u64) -> u64 {
    session_id_at(random, unix_time())
}

fn session_id_at(random: u64, unix_time: Duration) -> u64 {
    // The stream begins in the first quarter, far from a wrap.
    let sequence = (random as u16 & 0x3fff).wrapping_sub(sequence_clock(unix_time));
    ((random >> 2) & !0xffff) | u64::from(sequence)
}

fn sequence_clock(unix_time: Duration) -> u16 {
    (unix_time.as_millis() * SEQUENCE_PER_SECOND / 1_000) as u16
}

pub(super) fn unix_time() -> Duration {
    SystemTime::UNIX_EPOCH.elapsed().unwrap_or_default()
}

/// A span in ticks of the RTP clock. It wraps as a timestamp does.
pub(super) fn ticks(span: Duration) -> u32 {
    (span.as_secs() as u32)
        .wrapping_mul(CLOCK_HZ)
        .wrapping_add(span.subsec_nanos() / (1_000_000_000 / CLOCK_HZ))
}

/// The sequence, timestamps and SSRC of the packets that a leg sends. Only a packet that is sent takes a sequence number.
///
/// Generated packets count on by one, and by 20 ms. Relayed packets keep their distances, so that the receiver sees lost and
/// reordered packets. They are shifted so that the first one follows the last packet sent: its sequence is one higher, and its
/// timestamp is later by the time that has passed.
pub(super) struct OutboundStream {
    pub(super) ssrc: u32,
    /// The highest sequence number so far, and its timestamp.
    pub(super) sequence: u16,
    timestamp: u32,
    pub(super) sent_at: Option<Instant>,
    /// The sequence numbers used so far.
    pub(super) numbered_count: u64,
    /// Of these, the numbers of packets that the relayed source has lost.
    pub(super) gap_count: u64,
    /// The serial of the generator whose packet was the last one.
    generator: Option<u64>,
    relay: Option<Relay>,
}

/// How the packets of a relayed source are shifted.
struct Relay {
    ssrc: u32,
    last_sequence: u16,
    sequence_shift: u16,
    timestamp_shift: u32,
    /// How far behind `last_sequence` the shift still holds. `None` when the next packet needs a new sequence shift.
    depth: Option<i32>,
}

#[derive(Debug, Clone, Copy)]
pub(super) struct Stamp {
    pub(super) sequence: u16,
    pub(super) timestamp: u32,
    pub(super) marker: bool,
}

impl OutboundStream {
    pub(super) fn new(ssrc: u32) -> Self {
        Self {
            ssrc,
            sequence: 0,
            timestamp: 0,
            sent_at: None,
            numbered_count: 0,
            gap_count: 0,
            generator: None,
            relay: None,
        }
    }

    /// Sets where the stream begins, see [`new_session_id`]. Call it right before the first packet.
    pub(super) fn begin(&mut self, session_id: u64, unix_time: Duration) {
        let sequence = (session_id as u16).wrapping_add(sequence_clock(unix_time));
        self.sequence = if sequence > u16::MAX - WRAP_MARGIN { 0 } else { sequence };
        self.timestamp = ((session_id >> 16) as u32).wrapping_add(ticks(unix_time));
    }

    /// The header of the next 20 ms of a generator: a prompt, music, a mixer or DTMF. `serial` tells them apart.
    pub(super) fn generated(&mut self, now: Instant, serial: u64) -> Stamp {
        if self.generator == Some(serial) {
            return self.advance(now, 1, self.timestamp.wrapping_add(FRAME_LEN as u32), false);
        }
        let stamp = self.inserted(now);
        self.generator = Some(serial);
        stamp
    }

    /// The header of a packet that follows no other.
    pub(super) fn inserted(&mut self, now: Instant) -> Stamp {
        self.interrupt();
        self.advance(now, 1, self.next_timestamp(now), true)
    }

    /// A packet of the current generator or relayed source is not sent.
    pub(super) fn interrupt(&mut self) {
        self.generator = None;
        self.interrupt_relay();
    }

    /// A packet of the relayed source is not sent. The next one leaves no gap in the sequence for it.
    pub(super) fn interrupt_relay(&mut self) {
        if let Some(relay) = &mut self.relay {
            relay.depth = None;
        }
    }

    /// The header of a packet from the other leg. `None` for a duplicate, and for a late packet whose number is taken.
    pub(super) fn relayed(&mut self, now: Instant, header: &Header) -> Option<Stamp> {
        self.generator = None;
        let mut kept_timestamp = None;
        if let Some(relay) = self.relay.as_mut().filter(|relay| relay.ssrc == header.ssrc) {
            let step = i32::from(header.sequence.wrapping_sub(relay.last_sequence) as i16);
            let timestamp = header.timestamp.wrapping_add(relay.timestamp_shift);
            match (step, relay.depth) {
                (1..=MAX_DROPOUT, Some(depth)) => {
                    relay.last_sequence = header.sequence;
                    relay.depth = Some((depth + step).min(MAX_MISORDER));
                    return Some(self.advance(now, step as u16, timestamp, header.marker));
                }
                (..=0, Some(depth)) if step >= -MAX_MISORDER => {
                    if step == 0 || -step >= depth {
                        return None;
                    }
                    self.gap_count = self.gap_count.saturating_sub(1);
                    let sequence = header.sequence.wrapping_add(relay.sequence_shift);
                    return Some(Stamp { sequence, timestamp, marker: header.marker });
                }
                // After an interruption the source's clock still holds, unless the stream has run past it.
                (_, None) => kept_timestamp = Some(timestamp),
                _ => {}
            }
        }
        let by_clock = self.next_timestamp(now);
        let plausible = |timestamp: &u32| {
            let ahead_of_last = timestamp.wrapping_sub(self.timestamp) as i32 >= FRAME_LEN as i32;
            ahead_of_last && (timestamp.wrapping_sub(by_clock) as i32).unsigned_abs() < CLOCK_HZ
        };
        let stamp = match kept_timestamp {
            // The packets of one telephone-event share their timestamp.
            Some(timestamp) if timestamp == self.timestamp => self.advance(now, 1, timestamp, header.marker),
            _ => {
                let timestamp = kept_timestamp.filter(plausible).unwrap_or(by_clock);
                self.advance(now, 1, timestamp, true)
            }
        };
        self.relay = Some(Relay {
            ssrc: header.ssrc,
            last_sequence: header.sequence,
            sequence_shift: stamp.sequence.wrapping_sub(header.sequence),
            timestamp_shift: stamp.timestamp.wrapping_sub(header.timestamp),
            depth: Some(0),
        });
        Some(stamp)
    }

    pub(super) fn timestamp_at(&self, now: Instant) -> u32 {
        self.timestamp.wrapping_add(self.sent_at.map_or(0, |at| ticks(now.saturating_duration_since(at))))
    }

    /// The timestamp of the first packet after a change of source: later than the last one by the time that has
    /// passed, and by at least one packet.
    fn next_timestamp(&self, now: Instant) -> u32 {
        let passed = self.timestamp_at(now).wrapping_sub(self.timestamp);
        self.timestamp.wrapping_add(passed.max(FRAME_LEN as u32))
    }

    fn advance(&mut self, now: Instant, step: u16, timestamp: u32, marker: bool) -> Stamp {
        (self.sequence, self.timestamp, self.sent_at) =
            (self.sequence.wrapping_add(step), timestamp, Some(now));
        self.numbered_count += u64::from(step);
        self.gap_count += u64::from(step - 1);
        Stamp { sequence: self.sequence, timestamp, marker }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn packet(ssrc: u32, sequence: u16, timestamp: u32) -> Header {
        Header { marker: false, payload_type: 0, sequence, timestamp, ssrc }
    }

    fn fields(stamp: Option<Stamp>) -> Option<(u16, u32, bool)> {
        stamp.map(|it| (it.sequence, it.timestamp, it.marker))
    }

    #[test]
    fn one_stream_continues_through_prompts_and_sources() {
        let start = Instant::now();
        let at = |ms| start + Duration::from_millis(ms);
        let mut stream =
            OutboundStream { sequence: u16::MAX - 1, timestamp: 1_000, ..OutboundStream::new(9) };
        for (what, stamp, expected) in [
            ("a prompt", Some(stream.generated(at(0), 1)), Some((u16::MAX, 1_160, true))),
            ("its next", Some(stream.generated(at(20), 1)), Some((0, 1_320, false))),
            ("music, 80 ms later", Some(stream.generated(at(100), 2)), Some((1, 1_960, true))),
            ("a source", stream.relayed(at(120), &packet(77, 500, 9_000)), Some((2, 2_120, true))),
            ("late, in the music", stream.relayed(at(121), &packet(77, 499, 8_840)), None),
            ("its next", stream.relayed(at(140), &packet(77, 501, 9_160)), Some((3, 2_280, false))),
            ("after two gaps", stream.relayed(at(200), &packet(77, 504, 9_640)), Some((6, 2_760, false))),
            ("late", stream.relayed(at(201), &packet(77, 502, 9_320)), Some((4, 2_440, false))),
            ("twice", stream.relayed(at(202), &packet(77, 504, 9_640)), None),
            ("another source", stream.relayed(at(220), &packet(78, 7, 5)), Some((7, 2_920, true))),
            ("which restarts", stream.relayed(at(240), &packet(78, 30_000, 5)), Some((8, 3_080, true))),
        ] {
            assert_eq!(fields(stamp), expected, "{what}");
        }
        assert_eq!((stream.numbered_count, stream.gap_count), (10, 1));
    }

    #[test]
    fn a_hold_of_any_length_takes_no_sequence_numbers_and_keeps_the_time() {
        for frames in [1_u32, 200, 32_768, 65_536, 200_000] {
            let (start, mut stream) = (Instant::now(), OutboundStream::new(9));
            let before = stream.relayed(start, &packet(77, 500, 0)).unwrap();
            stream.interrupt();
            let now = start + Duration::from_millis(20) * (frames + 1);
            let sequence = 501_u16.wrapping_add(frames as u16);
            let after = stream.relayed(now, &packet(77, sequence, 160 * (frames + 1)));
            let expected = (before.sequence + 1, before.timestamp + 160 * (frames + 1), true);
            assert_eq!((fields(after), stream.gap_count), (Some(expected), 0), "{frames}");
        }
    }

    #[test]
    fn the_stream_of_a_node_that_takes_over_begins_ahead_of_the_lost_one() {
        let start = Instant::now();
        for n in 0..500_u64 {
            let created = Duration::from_secs(1_800_000_000 + 997 * n);
            let session_id = session_id_at(n.wrapping_mul(0x9e37_79b9_7f4a_7c15), created);
            let first_at = |unix_time: Duration| {
                let mut stream = OutboundStream::new(1);
                stream.begin(session_id, unix_time);
                stream.inserted(start)
            };
            let (first, seconds) = (first_at(created), 7 * n as u32);
            assert!(first.sequence <= 0x4000);
            // The lost node sent for that long, and the next one begins 2 s later.
            let next = first_at(created + Duration::from_secs(u64::from(seconds) + 2));
            let ahead = next.sequence.wrapping_sub(first.sequence).wrapping_sub((50 * seconds) as u16);
            assert!((100..4_000).contains(&ahead), "{ahead} after {seconds} s");
            assert_eq!(next.timestamp.wrapping_sub(first.timestamp), CLOCK_HZ * (seconds + 2));
        }
    }
}
