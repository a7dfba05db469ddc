//! Generates the DTMF digits that a leg sends, one frame of 20 ms at a time.

use std::collections::VecDeque;

use trunkline_model::vocabulary::Key;

use super::tones::tone_sample;
use crate::wire::Codec;
use crate::wire::g711::FRAME_LEN;

/// How many digits may wait. Further ones are dropped.
const QUEUED_COUNT_MAX: usize = 64;
/// A digit sounds for 100 ms.
const TONE_FRAME_COUNT: usize = 5;
/// With the pause after it, a digit takes 160 ms.
const FRAME_COUNT: usize = 8;
/// The end of an event is sent three times (RFC 4733 §2.5.1.4).
const END_COUNT: usize = 3;
/// The level of an event: -10 dBm0.
const VOLUME: u8 = 10;

#[derive(Debug, Default)]
pub(in crate::plane) struct DtmfSender {
    queue: VecDeque<Key>,
    /// The next frame of the first digit.
    index: usize,
}

/// 20 ms of a digit, or of the pause after it.
#[derive(Debug, Clone, Copy)]
pub(in crate::plane) struct DtmfFrame {
    key: Key,
    /// From 0.
    pub index: usize,
}

impl DtmfSender {
    pub fn active(&self) -> bool {
        !self.queue.is_empty()
    }

    pub fn push(&mut self, keys: &[Key]) {
        self.queue.extend(keys.iter().take(QUEUED_COUNT_MAX - self.queue.len()));
    }

    /// `None` 20 ms after the last frame, which ends [`DtmfSender::active`].
    pub fn next_frame(&mut self) -> Option<DtmfFrame> {
        if self.index == FRAME_COUNT {
            self.queue.pop_front();
            self.index = 0;
        }
        let frame = DtmfFrame { key: *self.queue.front()?, index: self.index };
        self.index += 1;
        Some(frame)
    }
}

impl DtmfFrame {
    /// The frame as a telephone-event (RFC 4733 §2.3). `None` when the end has been repeated often enough.
    pub fn event(self) -> Option<[u8; 4]> {
        let count = self.index + 1;
        let [high, low] = ((count.min(TONE_FRAME_COUNT) * FRAME_LEN) as u16).to_be_bytes();
        let end = if count >= TONE_FRAME_COUNT { 0x80 } else { 0 };
        (count < TONE_FRAME_COUNT + END_COUNT).then_some([self.key.event(), end | VOLUME, high, low])
    }

    pub fn audio(self, codec: Codec) -> [u8; FRAME_LEN] {
        let sounds = self.index < TONE_FRAME_COUNT;
        std::array::from_fn(|n| {
            codec.encode(if sounds { tone_sample(self.key, self.index * FRAME_LEN + n) } else { 0 })
        })
    }
}
