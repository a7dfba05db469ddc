//! Puts the audio of one party in the order of its timestamps, and delays it so that late packets still find their place.

use std::collections::VecDeque;

use crate::wire::Codec;
use crate::wire::g711::FRAME_LEN;
use crate::wire::rtp::Header;

/// The delay at first, in samples: 40 ms. Each packet that comes too late adds 20 ms, up to 120 ms.
const DELAY_MIN: usize = 2 * FRAME_LEN;
const DELAY_MAX: usize = 6 * FRAME_LEN;
/// How far ahead a packet may lie, in samples: 500 ms. Beyond that, the timeline begins anew.
const AHEAD_MAX: i64 = 25 * FRAME_LEN as i64;
/// Audio that stays buffered for this many frames beyond the delay is dropped, so that a fast clock builds up no delay.
const WINDOW_FRAME_COUNT: usize = 50;

/// The audio that a mixer has yet to play.
pub(super) struct JitterBuffer {
    /// The source's SSRC, and its highest sequence number.
    source: Option<(u32, u16)>,
    /// The timestamp of the first sample in `samples`.
    timestamp: u32,
    /// Silence stands where no packet has arrived.
    samples: VecDeque<i16>,
    delay: usize,
    /// Frames of silence to play before the samples, by which the delay grows.
    pause_count: usize,
    /// The frames played in this window, and the fewest samples that were left after one.
    window: (usize, usize),
}

impl Default for JitterBuffer {
    fn default() -> Self {
        Self {
            source: None,
            timestamp: 0,
            samples: VecDeque::new(),
            delay: DELAY_MIN,
            pause_count: 0,
            window: (0, 0),
        }
    }
}

impl JitterBuffer {
    pub(super) fn insert(&mut self, header: &Header, codec: Codec, payload: &[u8]) {
        let same_source = self.source.filter(|(ssrc, _)| *ssrc == header.ssrc);
        let step = same_source.map(|(_, highest)| header.sequence.wrapping_sub(highest) as i16);
        let late = step.is_some_and(|step| (-100..=0).contains(&step));
        let mut offset = i64::from(header.timestamp.wrapping_sub(self.timestamp) as i32);
        if step.is_none() || !(0..=AHEAD_MAX).contains(&offset) {
            if late {
                if step != Some(0) && self.delay < DELAY_MAX {
                    self.delay += FRAME_LEN;
                    self.pause_count += 1;
                }
                return;
            }
            // A new source, a jump of the timestamps, or the buffer ran empty. The packet follows what is still to be played.
            self.samples.truncate(DELAY_MAX);
            offset = self.samples.len().max(self.delay) as i64;
            self.timestamp = header.timestamp.wrapping_sub(offset as u32);
        }
        if !late {
            self.source = Some((header.ssrc, header.sequence));
        }
        let (start, end) = (offset as usize, offset as usize + payload.len());
        self.samples.resize(self.samples.len().max(end), 0);
        for (sample, code) in self.samples.range_mut(start..end).zip(payload) {
            *sample = codec.decode(*code);
        }
    }

    /// The next 20 ms.
    pub(super) fn next_frame(&mut self) -> [i16; FRAME_LEN] {
        if self.pause_count > 0 {
            self.pause_count -= 1;
            return [0; FRAME_LEN];
        }
        let frame = std::array::from_fn(|_| self.samples.pop_front().unwrap_or(0));
        self.timestamp = self.timestamp.wrapping_add(FRAME_LEN as u32);
        let (count, least) = self.window;
        self.window = (count + 1, least.min(self.samples.len()));
        if count + 1 == WINDOW_FRAME_COUNT {
            let excess = self.window.1.saturating_sub(self.delay + FRAME_LEN);
            self.samples.drain(..excess);
            self.timestamp = self.timestamp.wrapping_add(excess as u32);
            self.window = (0, usize::MAX);
        }
        frame
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Each word is 20 ms: the packets that arrive, as digits or `-` for none, and then one frame is played. Packet `n` has
    /// sequence `n`; a letter is a packet of a second source. Returns what is heard, with `.` for silence.
    fn played(arrivals: &str) -> String {
        let mut buffer = JitterBuffer::default();
        let tick = |word: &str| {
            for n in word.chars().filter_map(|it| it.to_digit(36)) {
                let (ssrc, origin) = if n < 10 { (1, u32::MAX - 400) } else { (2, 70_000) };
                let timestamp = origin.wrapping_add(160 * n);
                let header = Header { marker: false, payload_type: 0, sequence: n as u16, timestamp, ssrc };
                buffer.insert(&header, Codec::Pcmu, &[0x80 + n as u8; FRAME_LEN]);
            }
            let code = Codec::Pcmu.encode(buffer.next_frame()[80]);
            char::from_digit(u32::from(code - 0x80), 36).unwrap_or('.')
        };
        arrivals.split(' ').map(tick).collect()
    }

    #[test]
    fn packets_are_played_in_the_order_of_their_timestamps() {
        for (what, arrivals, expected) in [
            ("in order", "0 1 2 3 - -", "..0123"),
            ("swapped", "0 2 1 3 - -", "..0123"),
            ("40 ms late", "0 - 2 31 - -", "..0123"),
            ("lost", "0 - 2 3 - -", "..0.23"),
            ("doubled", "00 11 1 - -", "..01."),
            ("too late: dropped, and the delay grows", "0 - 2 3 41 5 - - -", "..0..2345"),
            ("a stall", "0 - - - - 123 - - - -", "..0....123"),
            ("another source", "0 1 a b - -", "..01ab"),
        ] {
            assert_eq!(played(arrivals), expected, "{what}");
        }
    }

    #[test]
    fn a_fast_clock_builds_up_no_delay() {
        let (mut buffer, mut sequence) = (JitterBuffer::default(), 0_u16);
        for frame in 0..5_000 {
            // 2 % more packets than are played.
            for _ in 0..1 + usize::from(frame % 50 == 0) {
                let timestamp = 160 * u32::from(sequence);
                buffer.insert(
                    &Header { marker: false, payload_type: 0, sequence, timestamp, ssrc: 1 },
                    Codec::Pcmu,
                    &[1; 160],
                );
                sequence += 1;
            }
            buffer.next_frame();
            assert!(buffer.samples.len() <= DELAY_MAX, "{} samples at {frame}", buffer.samples.len());
        }
    }
}
