//! In-band DTMF detection, for a peer that cannot send telephone-events: each digit is a sum of two tones (ITU-T Q.23).
//!
//! A tone and the pause behind it last 40 ms each or longer (ITU-T Q.24), so two blocks of audio in a row say the same. Speech has
//! more than two frequencies, and the two of a key hold nearly all of its energy.

use trunkline_model::vocabulary::Key;

use crate::wire::Codec;

/// Samples of a block, 12.75 ms: long enough to tell neighbouring tones apart.
const BLOCK: usize = 102;
const LOW: [f32; 4] = [697.0, 770.0, 852.0, 941.0];
const HIGH: [f32; 4] = [1_209.0, 1_336.0, 1_477.0, 1_633.0];
/// The telephone-event (RFC 4733 §3.2) of each low and high tone.
const EVENTS: [[u8; 4]; 4] = [[1, 2, 3, 12], [4, 5, 6, 13], [7, 8, 9, 14], [10, 0, 11, 15]];
/// The weakest tone, as a share of the loudest that fits 16 bits: -45 dB.
const AMPLITUDE_MIN: f32 = 184.0;
/// The share of the energy that the two tones hold.
const SHARE_MIN: f32 = 0.8;
/// By how much one of the two may be stronger than the other, and both are stronger than their neighbours: 8 dB.
const APART: f32 = 6.3;

/// The latest audio of a leg, and the key that is pressed.
#[derive(Debug, Default)]
pub(super) struct Tones {
    block: Vec<f32>,
    /// What the last block was, and whether the one before it was the same.
    last: Option<Key>,
    twice: bool,
    pressed: Option<Key>,
}

impl Tones {
    /// Takes a packet of audio. Returns the key whose press is recognised in it.
    pub(super) fn hear(&mut self, codec: Codec, payload: &[u8]) -> Option<Key> {
        let mut told = None;
        for code in payload {
            self.block.push(f32::from(codec.decode(*code)));
            if self.block.len() == BLOCK {
                let key = key_of(&self.block);
                self.block.clear();
                told = self.take(key).or(told);
            }
        }
        told
    }

    fn take(&mut self, key: Option<Key>) -> Option<Key> {
        self.twice = key == self.last;
        self.last = key;
        if !self.twice || key == self.pressed {
            return None;
        }
        self.pressed = key;
        key
    }
}

/// The key that a block has the tones of.
fn key_of(block: &[f32]) -> Option<Key> {
    let energy: f32 = block.iter().map(|it| it * it).sum();
    let half = BLOCK as f32 / 2.0;
    let least = (AMPLITUDE_MIN * half).powi(2);
    // Most blocks are ruled out by this alone.
    if energy * half < 2.0 * least {
        return None;
    }
    let (low, low_power) = strongest(block, &LOW)?;
    let (high, high_power) = strongest(block, &HIGH)?;
    let fits = low_power.min(high_power) >= least
        && low_power < high_power * APART
        && high_power < low_power * APART
        && low_power + high_power >= SHARE_MIN * energy * half;
    fits.then(|| Key::of_event(EVENTS[low][high])).flatten()
}

/// The tone that stands out among four, and its power.
fn strongest(block: &[f32], tones: &[f32; 4]) -> Option<(usize, f32)> {
    let powers = tones.map(|tone| power(block, tone));
    let (at, most) = powers.iter().copied().enumerate().max_by(|a, b| a.1.total_cmp(&b.1))?;
    let others = powers.iter().enumerate().filter(|(other, _)| *other != at);
    others.into_iter().all(|(_, other)| other * APART <= most).then_some((at, most))
}

/// The power of one frequency in a block (Goertzel's algorithm).
fn power(block: &[f32], frequency: f32) -> f32 {
    let turn = 2.0 * (std::f32::consts::TAU * frequency / 8_000.0).cos();
    let (last, before) =
        block.iter().fold((0.0, 0.0), |(last, before), it| (it + turn * last - before, last));
    last * last + before * before - turn * last * before
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::wire::wav;

    /// `ms` of some frequencies, each with its amplitude.
    fn sound(codec: Codec, ms: usize, tones: &[(f32, f32)]) -> Vec<u8> {
        let sample = |n: usize| {
            let wave = |(frequency, amplitude): &(f32, f32)| {
                amplitude * (std::f32::consts::TAU * frequency * n as f32 / 8_000.0).sin()
            };
            codec.encode(tones.iter().map(wave).sum::<f32>() as i16)
        };
        (0..ms * 8).map(sample).collect()
    }

    /// The keys that are found when the audio comes in packets of 20 ms.
    fn found(codec: Codec, audio: &[u8]) -> String {
        let mut tones = Tones::default();
        audio.chunks(160).filter_map(|packet| tones.hear(codec, packet)).map(Key::as_str).collect()
    }

    #[test]
    fn each_key_is_found_once_as_short_and_as_weak_as_it_may_be() {
        for codec in [Codec::Pcmu, Codec::Pcma] {
            for (ms, amplitude, lead) in [(40, 8_000.0, 0), (40, 400.0, 7), (300, 4_000.0, 13)] {
                let mut audio = sound(codec, lead, &[]);
                let mut pressed = String::new();
                for (row, low) in LOW.iter().enumerate() {
                    for (column, high) in HIGH.iter().enumerate() {
                        // Real devices are off by up to 1.5 %, and their high tone is stronger.
                        let tones = [(low * 1.01, amplitude), (high * 0.99, amplitude * 1.3)];
                        audio.extend(sound(codec, ms, &tones));
                        audio.extend(sound(codec, 40, &[]));
                        pressed.extend(Key::of_event(EVENTS[row][column]).map(Key::as_str));
                    }
                }
                assert_eq!(found(codec, &audio), pressed, "{codec:?} {ms} ms, {amplitude}");
            }
        }
    }

    #[test]
    fn one_tone_three_tones_and_noise_are_no_key() {
        let loud = 6_000.0;
        for tones in [
            &[(697.0, loud)][..],
            &[(697.0, loud), (1_209.0, loud), (440.0, loud)],
            &[(697.0, loud), (770.0, loud)],
            &[(697.0, 300.0), (1_209.0, loud)],
            &[(425.0, loud)],
        ] {
            assert_eq!(found(Codec::Pcma, &sound(Codec::Pcma, 500, tones)), "", "{tones:?}");
        }
    }

    #[test]
    fn speech_is_no_key() {
        let dir = std::path::Path::new("/usr/share/asterisk/sounds/en");
        let mut seconds = 0;
        for entry in std::fs::read_dir(dir).expect("Debian's prompts") {
            let path = entry.unwrap().path();
            let name = path.file_stem().unwrap().to_string_lossy().into_owned();
            if path.extension().is_none_or(|it| it != "wav") || name.contains("beep") || name.contains("tone")
            {
                continue;
            }
            let Ok(samples) = wav::samples(&std::fs::read(&path).unwrap()) else { continue };
            let audio: Vec<u8> = samples.iter().map(|it| Codec::Pcma.encode(*it)).collect();
            assert_eq!(found(Codec::Pcma, &audio), "", "{name}");
            seconds += audio.len() / 8_000;
        }
        assert!(seconds > 300, "only {seconds} s of speech");
    }
}
