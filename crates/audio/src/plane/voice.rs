//! Voice activity detection: tells speech from silence and from steady noise.

use std::collections::VecDeque;

use crate::wire::Codec;

/// The lowest RMS level of a voice or a beep: about -41 dBm0.
pub(super) const LEVEL_MIN: f32 = 140.0;
/// A voice lies this far above the noise: 8 dB.
pub(super) const NOISE_MARGIN: f32 = 2.5;
/// The noise is the quietest of so many frames. Speech has a gap in each second.
const NOISE_FRAME_COUNT: usize = 50;
/// A shorter sound is a click.
const SPEECH_FRAME_COUNT_MIN: u8 = 3;

/// The levels of the last frames.
#[derive(Default)]
pub(super) struct NoiseFloor(VecDeque<f32>);

impl NoiseFloor {
    /// Takes the RMS level of a frame, and returns whether it lies above the noise.
    pub fn exceeded_by(&mut self, level: f32) -> bool {
        self.0.truncate(NOISE_FRAME_COUNT - 1);
        self.0.push_front(level);
        self.0.iter().any(|noise| level > noise * NOISE_MARGIN)
    }
}

pub struct VoiceActivity {
    noise: NoiseFloor,
    frame_count: u8,
    heard: bool,
}

/// The line is taken to have been silent, so that a party may speak from the first frame on.
impl Default for VoiceActivity {
    fn default() -> Self {
        Self { noise: NoiseFloor([0.0].into()), frame_count: 0, heard: false }
    }
}

impl VoiceActivity {
    /// Takes 20 ms of µ-law.
    pub fn hear(&mut self, frame: &[u8]) {
        let energy: f32 = frame.iter().map(|code| f32::from(Codec::Pcmu.decode(*code)).powi(2)).sum();
        let level = (energy / frame.len() as f32).sqrt();
        let voiced = self.noise.exceeded_by(level) && level >= LEVEL_MIN;
        self.frame_count = if voiced { self.frame_count.saturating_add(1) } else { 0 };
        self.heard |= self.frame_count >= SPEECH_FRAME_COUNT_MIN;
    }

    /// Whether there was speech since the last call.
    pub fn take(&mut self) -> bool {
        std::mem::take(&mut self.heard)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn speech_is_longer_than_a_click_and_louder_than_steady_noise() {
        let mut activity = VoiceActivity::default();
        for (what, level, frame_count, speech) in [
            ("the first word", 2_000, 3, true),
            ("a faint hiss", 100, 60, false),
            ("a click", 9_000, 2, false),
            ("a hiss again", 100, 1, false),
            ("traffic begins", 800, 60, true),
            ("traffic goes on", 800, 500, false),
            ("a word over it", 4_000, 3, true),
        ] {
            (0..frame_count).for_each(|_| activity.hear(&[Codec::Pcmu.encode(level); 160]));
            assert_eq!(activity.take(), speech, "{what}");
        }
    }
}
