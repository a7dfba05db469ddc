//! Aligns the parties of a recording in time, and mutes their in-band DTMF digits.

use std::collections::{BTreeMap, VecDeque};
use std::ops::Range;
use std::time::{Duration, Instant};

use super::timeline::{Timeline, samples};
use crate::plane::{ReceivedAudio, ToneDetector};
use crate::wire::Codec;

/// How many sources one recording may have at a time: parties, and new sources of a party. When there are more, the
/// positions of all are found anew.
const SOURCE_COUNT_MAX: usize = 16;
/// How much is muted before the packet in which a digit is recognised, and after its last one, in samples: 60 ms. The digit may be
/// part of a card number.
pub(super) const MUTE_MARGIN: u64 = 480;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Side {
    Caller,
    /// All parties that the caller hears.
    Others,
}

pub(super) struct Track {
    begins_at: Instant,
    /// How late packets may come. Others are placed when they come.
    late_max: Duration,
    sources: BTreeMap<u32, (Timeline, ToneDetector)>,
    buffered: VecDeque<[i16; 2]>,
    drained: u64,
    /// The ranges that contain DTMF tones.
    muted: Vec<(Side, Range<u64>)>,
}

impl Track {
    pub fn new(begins_at: Instant, late_max: Duration) -> Self {
        Self {
            begins_at,
            late_max,
            sources: BTreeMap::new(),
            buffered: VecDeque::new(),
            drained: 0,
            muted: Vec::new(),
        }
    }

    /// Inserts a packet, and returns the position of its end. Audio for a time that was already drained is lost.
    pub fn insert(&mut self, side: Side, audio: &ReceivedAudio) -> Option<u64> {
        let ssrc = audio.header.ssrc;
        if self.sources.len() >= SOURCE_COUNT_MAX && !self.sources.contains_key(&ssrc) {
            self.sources.clear();
        }
        let source = || (Timeline::new(self.begins_at, self.late_max), ToneDetector::default());
        let (timeline, tones) = self.sources.entry(ssrc).or_insert_with(source);
        let start = timeline.place(audio)?;
        let end = start + audio.payload.len() as u64;
        if tones.detect(&audio.header, audio.codec, &audio.payload).sounding {
            self.muted.push((side, start.saturating_sub(MUTE_MARGIN)..end + MUTE_MARGIN));
        }
        // A packet lies at most a second ahead of the clock.
        let length = end.saturating_sub(self.drained) as usize;
        self.buffered.resize(self.buffered.len().max(length), [0; 2]);
        for (sample, code) in self.buffered.range_mut(..length).rev().zip(audio.payload.iter().rev()) {
            sample[side as usize] = sample[side as usize].saturating_add(audio.codec.decode(*code));
        }
        Some(end)
    }

    /// The position of a time, in samples.
    pub fn position(&self, at: Instant) -> u64 {
        samples(at.saturating_duration_since(self.begins_at)).unsigned_abs()
    }

    /// The position after the last sample that has arrived.
    pub fn end(&self) -> u64 {
        self.drained + self.buffered.len() as u64
    }

    /// Drains everything before a position, as µ-law with one channel for each of `sides`. Gaps are silence.
    pub fn drain(&mut self, until: u64, sides: &[Side]) -> Vec<u8> {
        let count = until.saturating_sub(self.drained) as usize;
        self.buffered.resize(self.buffered.len().max(count), [0; 2]);
        for (side, range) in &self.muted {
            let [start, end] =
                [range.start, range.end].map(|at| (at.saturating_sub(self.drained) as usize).min(count));
            self.buffered.range_mut(start..end).for_each(|sample| sample[*side as usize] = 0);
        }
        self.drained += count as u64;
        self.muted.retain(|(_, range)| range.end > self.drained);
        let mut audio = Vec::with_capacity(sides.len() * count);
        for sample in self.buffered.drain(..count) {
            for side in sides {
                audio.push(Codec::Pcmu.encode(sample[*side as usize]));
            }
        }
        audio
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::wire::rtp::Header;

    const STEREO: &[Side] = &[Side::Caller, Side::Others];

    /// The packet of a source that ends `ms` after the beginning.
    fn packet(begins_at: Instant, ssrc: u32, ms: u64, samples: &[i16]) -> ReceivedAudio {
        let header = Header {
            marker: false,
            payload_type: 8,
            sequence: (ms / 20) as u16,
            timestamp: ms as u32 * 8,
            ssrc,
        };
        let payload = samples.iter().map(|sample| Codec::Pcma.encode(*sample)).collect();
        ReceivedAudio { at: begins_at + Duration::from_millis(ms), header, codec: Codec::Pcma, payload }
    }

    #[test]
    fn each_side_has_its_channel_and_several_others_are_mixed() {
        let begins_at = Instant::now();
        let mut track = Track::new(begins_at, Duration::from_secs(1));
        let packet = |ssrc, ms, sample| packet(begins_at, ssrc, ms, &[sample; 160]);
        // The caller speaks from 0 to 20 ms, an agent from 0 to 40 ms, and a colleague from 20 ms on.
        track.insert(Side::Caller, &packet(1, 20, 1_000));
        track.insert(Side::Others, &packet(2, 20, 2_000));
        track.insert(Side::Others, &packet(2, 40, 2_000));
        track.insert(Side::Others, &packet(3, 40, -500));
        let audio = track.drain(track.position(begins_at + Duration::from_millis(60)), STEREO);
        assert_eq!(audio.len(), 2 * 480);
        for (at, caller, others) in [(80, 1_000, 2_000), (240, 0, 1_500), (400, 0, 0)] {
            let heard = [0, 1].map(|side| Codec::Pcmu.decode(audio[2 * at + side]));
            assert!((heard[0] - caller).abs() < 70 && (heard[1] - others).abs() < 70, "{at}: {heard:?}");
        }
        // What comes after its time is lost, and what follows keeps its position.
        track.insert(Side::Caller, &packet(1, 40, 9_000));
        track.insert(Side::Caller, &packet(1, 100, 700));
        let audio = track.drain(800, STEREO);
        assert_eq!((audio.len(), Codec::Pcmu.decode(audio[0])), (2 * 320, 0));
        assert!((Codec::Pcmu.decode(audio[2 * 200]) - 700).abs() < 40);
    }

    #[test]
    fn no_sample_of_a_digit_is_recorded_and_the_audio_around_it_is() {
        let tone = |n: usize, frequency: f32| {
            6_000.0 * (std::f32::consts::TAU * frequency * n as f32 / 8_000.0).sin()
        };
        for (offset, length) in [(0, 320), (37, 320), (101, 800), (159, 4_000)] {
            let digit = 4_000 + offset..4_000 + offset + length;
            let sample =
                |n| if digit.contains(&n) { (tone(n, 770.0) + tone(n, 1_209.0)) as i16 } else { 500 };
            let caller: Vec<i16> = (0..16_000).map(sample).collect();
            let begins_at = Instant::now();
            let (mut track, mut audio) = (Track::new(begins_at, Duration::from_secs(1)), Vec::new());
            for (n, samples) in (1..).zip(caller.chunks(160)) {
                let end = track.insert(Side::Caller, &packet(begins_at, 1, 20 * n, samples)).unwrap();
                track.insert(Side::Others, &packet(begins_at, 2, 20 * n, &[900; 160]));
                audio.extend(track.drain(end.saturating_sub(MUTE_MARGIN), STEREO));
            }
            let silent = |n: usize, side: Side| audio[2 * n + side as usize] == Codec::Pcmu.silence();
            assert!(digit.clone().all(|n| silent(n, Side::Caller) && !silent(n, Side::Others)), "{digit:?}");
            assert!(
                !silent(digit.start - 500, Side::Caller) && !silent(digit.end + 1_000, Side::Caller),
                "{digit:?}"
            );
        }
    }
}
