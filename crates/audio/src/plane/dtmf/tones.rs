//! In-band DTMF detection, for a peer that cannot send telephone-events: each digit is a sum of two tones (ITU-T Q.23).
//!
//! A tone and the pause after it last 40 ms each or longer (ITU-T Q.24), so two consecutive blocks of audio give the same
//! result. Speech has more than two frequencies, and the two of a digit hold nearly all of its energy.

use std::f32::consts::TAU;

use trunkline_model::vocabulary::Key;

use crate::wire::Codec;
use crate::wire::rtp::Header;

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
const TWIST_MAX: f32 = 6.3;
/// A gap in the timestamps that lost packets do not explain is a pause, from this many samples on: 20 ms.
const PAUSE_LEN_MIN: i64 = 160;
/// The level of each generated tone: about -10 dBm0.
const AMPLITUDE: f32 = 7_000.0;

/// Finds DTMF digits in the audio of one party.
#[derive(Debug, Default)]
pub struct ToneDetector {
    block: Vec<f32>,
    /// The digit in the last block.
    last: Option<Key>,
    pressed: Option<Key>,
    /// The header of the last packet, and its length in samples.
    previous: Option<(Header, usize)>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Detection {
    /// The digit whose press is recognised in this packet.
    pub pressed: Option<Key>,
    /// Whether a recognised digit sounds in any part of the packet.
    pub sounding: bool,
}

impl ToneDetector {
    pub fn detect(&mut self, header: &Header, codec: Codec, payload: &[u8]) -> Detection {
        let payload = if self.follow(header, payload.len()) { payload } else { &[] };
        let mut found = Detection { pressed: None, sounding: self.pressed.is_some() };
        for code in payload {
            self.block.push(f32::from(codec.decode(*code)));
            if self.block.len() == BLOCK {
                let key = key_of(&self.block);
                self.block.clear();
                if std::mem::replace(&mut self.last, key) == key && key != self.pressed {
                    self.pressed = key;
                    found = Detection { pressed: key.or(found.pressed), sounding: true };
                }
            }
        }
        found
    }

    /// Relates a packet to the one before. Returns false for a late or repeated packet.
    ///
    /// A sender may leave out the packets of a pause (RFC 3551 §4.1), which then ends the digit. Lost packets do not end it.
    fn follow(&mut self, header: &Header, length: usize) -> bool {
        if let Some((previous, previous_len)) = self.previous {
            let step = i64::from(header.sequence.wrapping_sub(previous.sequence) as i16);
            let same_source = header.ssrc == previous.ssrc && step.abs() < 100;
            if same_source && step <= 0 {
                return false;
            }
            let elapsed = i64::from(header.timestamp.wrapping_sub(previous.timestamp) as i32);
            if !same_source || elapsed - step * previous_len as i64 >= PAUSE_LEN_MIN {
                *self = Self::default();
            } else if step > 1 {
                self.block.clear();
            }
        }
        self.previous = Some((*header, length));
        true
    }
}

pub(super) fn tone_sample(key: Key, n: usize) -> i16 {
    let at = EVENTS.as_flattened().iter().position(|event| *event == key.event()).unwrap_or_default();
    let wave = |frequency: f32| (TAU * frequency * n as f32 / 8_000.0).sin();
    (AMPLITUDE * (wave(LOW[at / 4]) + wave(HIGH[at % 4]))) as i16
}

fn key_of(block: &[f32]) -> Option<Key> {
    let half = BLOCK as f32 / 2.0;
    let power_min = (AMPLITUDE_MIN * half).powi(2);
    let (low, low_power) = strongest(block, &LOW).filter(|(_, power)| *power >= power_min)?;
    let (high, high_power) = strongest(block, &HIGH).filter(|(_, power)| *power >= power_min)?;
    let energy: f32 = block.iter().map(|it| it * it).sum();
    let fits = low_power < high_power * TWIST_MAX
        && high_power < low_power * TWIST_MAX
        && low_power + high_power >= SHARE_MIN * energy * half;
    fits.then(|| Key::of_event(EVENTS[low][high])).flatten()
}

/// The tone that stands out among four, and its power.
fn strongest(block: &[f32], tones: &[f32; 4]) -> Option<(usize, f32)> {
    let powers = tones.map(|tone| power(block, tone));
    let (at, most) = powers.iter().copied().enumerate().max_by(|a, b| a.1.total_cmp(&b.1))?;
    let others = powers.iter().enumerate().filter(|(other, _)| *other != at);
    others.into_iter().all(|(_, other)| other * TWIST_MAX <= most).then_some((at, most))
}

/// The power of one frequency in a block (Goertzel's algorithm).
pub(in crate::plane) fn power(block: &[f32], frequency: f32) -> f32 {
    let coefficient = 2.0 * (TAU * frequency / 8_000.0).cos();
    let (mut last, mut before, mut rest) = (0.0, 0.0, block);
    // Without an iterator this is fast enough for every recorded call in an unoptimised build too.
    while let [sample, tail @ ..] = rest {
        (last, before, rest) = (*sample + coefficient * last - before, last, tail);
    }
    last * last + before * before - coefficient * last * before
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::wire::wav;

    /// `ms` of some frequencies, each with its amplitude.
    fn sound(codec: Codec, ms: usize, tones: &[(f32, f32)]) -> Vec<u8> {
        let sample = |n: usize| {
            let wave = |(frequency, amplitude): &(f32, f32)| {
                amplitude * (TAU * frequency * n as f32 / 8_000.0).sin()
            };
            codec.encode(tones.iter().map(wave).sum::<f32>() as i16)
        };
        (0..ms * 8).map(sample).collect()
    }

    /// The keys that are found when the audio comes in packets of 20 ms.
    fn found(codec: Codec, audio: &[u8]) -> String {
        found_in(codec, (0..).zip(audio.chunks(160)).map(|(n, payload)| (n as u16, n, payload)))
    }

    /// The keys in packets, each with its sequence number and its time in frames.
    fn found_in<'a>(codec: Codec, packets: impl Iterator<Item = (u16, u32, &'a [u8])>) -> String {
        let mut detector = ToneDetector::default();
        let detect = |(sequence, frame, payload): (u16, u32, &[u8])| {
            let header = Header { marker: false, payload_type: 0, sequence, timestamp: frame * 160, ssrc: 1 };
            detector.detect(&header, codec, payload).pressed
        };
        packets.filter_map(detect).map(Key::as_str).collect()
    }

    #[test]
    fn a_pause_without_packets_ends_a_digit_and_lost_or_late_packets_do_not() {
        let one = sound(Codec::Pcmu, 400, &[(697.0, 6_000.0), (1_209.0, 6_000.0)]);
        for (what, packets, expected) in [
            ("a pause", [(0, 0), (1, 1), (2, 2), (3, 6), (4, 7), (5, 8)], "11"),
            ("lost", [(0, 0), (1, 1), (2, 2), (6, 6), (7, 7), (8, 8)], "1"),
            ("late", [(0, 0), (1, 1), (3, 3), (2, 2), (4, 4), (5, 5)], "1"),
            ("a pause and a loss", [(0, 0), (1, 1), (2, 2), (4, 7), (5, 8), (6, 9)], "11"),
        ] {
            let packets =
                packets.map(|(sequence, frame)| (sequence, frame, &one[frame as usize * 160..][..160]));
            assert_eq!(found_in(Codec::Pcmu, packets.into_iter()), expected, "{what}");
        }
    }

    #[test]
    fn every_generated_digit_is_detected() {
        let keys = (0..16).filter_map(Key::of_event);
        let samples =
            keys.flat_map(|key| (0..1_280).map(move |n| if n < 800 { tone_sample(key, n) } else { 0 }));
        let audio: Vec<u8> = samples.map(|sample| Codec::Pcma.encode(sample)).collect();
        assert_eq!(found(Codec::Pcma, &audio), "0123456789*#ABCD");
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
