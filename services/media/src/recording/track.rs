//! Aligns both sides of a conversation in time, as µ-law with two channels.

use std::collections::{BTreeMap, VecDeque};
use std::time::{Duration, Instant};

use crate::plane::ReceivedAudio;
use crate::recording::voicemail::tape::{Tape, samples};
use crate::wire::Codec;

/// How many sources one recording may have at a time: parties, and new sources of a party. When there are more, the
/// places of all are found anew.
const SOURCE_COUNT_MAX: usize = 16;

/// A side of a conversation, and its channel.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Side {
    Caller,
    /// Everybody whom the caller hears.
    Others,
}

/// Buffered audio that is not yet written to the recording.
pub(super) struct Track {
    begins_at: Instant,
    /// How late packets may come. Others are placed when they come.
    late_max: Duration,
    tapes: BTreeMap<u32, Tape>,
    waiting: VecDeque<[i16; 2]>,
    /// How many samples were written.
    written: u64,
}

impl Track {
    pub fn new(begins_at: Instant, late_max: Duration) -> Self {
        Self { begins_at, late_max, tapes: BTreeMap::new(), waiting: VecDeque::new(), written: 0 }
    }

    /// Takes a packet. Audio for a time that is written already is lost.
    pub fn take(&mut self, side: Side, heard: &ReceivedAudio) {
        if self.tapes.len() >= SOURCE_COUNT_MAX && !self.tapes.contains_key(&heard.ssrc) {
            self.tapes.clear();
        }
        let tape = self.tapes.entry(heard.ssrc).or_insert_with(|| Tape::new(self.begins_at, self.late_max));
        let Some(position) = tape.place(heard) else { return };
        for (position, code) in (position..).zip(&heard.payload) {
            let Some(place) = position.checked_sub(self.written) else { continue };
            // A packet lies at most a second ahead of the clock.
            let place = usize::try_from(place).unwrap_or(usize::MAX);
            if place >= self.waiting.len() {
                self.waiting.resize(place + 1, [0; 2]);
            }
            let sample = &mut self.waiting[place][side as usize];
            *sample = sample.saturating_add(heard.codec.decode(*code));
        }
    }

    /// Takes out everything before a time. Where nothing was said is silence.
    pub fn until(&mut self, at: Instant) -> Vec<u8> {
        let passed = samples(at.saturating_duration_since(self.begins_at));
        let count = u64::try_from(passed).unwrap_or_default().saturating_sub(self.written);
        self.written += count;
        let count = usize::try_from(count).unwrap_or(usize::MAX);
        let mut audio = Vec::with_capacity(2 * count);
        for _ in 0..count {
            let sides = self.waiting.pop_front().unwrap_or_default();
            audio.extend(sides.map(|sample| Codec::Pcmu.encode(sample)));
        }
        audio
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_side_has_its_channel_and_several_others_are_mixed() {
        let begins_at = Instant::now();
        let at = |ms| begins_at + Duration::from_millis(ms);
        let mut track = Track::new(begins_at, Duration::from_secs(1));
        let packet = |ssrc, ms, sample| ReceivedAudio {
            at: at(ms),
            ssrc,
            timestamp: ms as u32 * 8,
            codec: Codec::Pcma,
            payload: vec![Codec::Pcma.encode(sample); 160].into(),
        };
        // The caller speaks from 0 to 20 ms, an agent from 0 to 40 ms, and a colleague from 20 ms on.
        track.take(Side::Caller, &packet(1, 20, 1_000));
        track.take(Side::Others, &packet(2, 20, 2_000));
        track.take(Side::Others, &packet(2, 40, 2_000));
        track.take(Side::Others, &packet(3, 40, -500));
        let audio = track.until(at(60));
        assert_eq!(audio.len(), 2 * 480);
        let near = |place: usize, caller: i16, others: i16| {
            let heard = [0, 1].map(|side| Codec::Pcmu.decode(audio[2 * place + side]));
            assert!((heard[0] - caller).abs() < 70 && (heard[1] - others).abs() < 70, "{place}: {heard:?}");
        };
        near(80, 1_000, 2_000);
        near(240, 0, 1_500);
        near(400, 0, 0);
        // What comes behind its time is lost, and what follows keeps its place.
        track.take(Side::Caller, &packet(1, 40, 9_000));
        track.take(Side::Caller, &packet(1, 100, 700));
        let audio = track.until(at(100));
        assert_eq!((audio.len(), Codec::Pcmu.decode(audio[0])), (2 * 320, 0));
        assert!((Codec::Pcmu.decode(audio[2 * 200]) - 700).abs() < 40);
    }
}
