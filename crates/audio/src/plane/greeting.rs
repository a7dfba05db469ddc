//! Turns a called party's audio into the frames of a [`GreetingAnalyser`]: quiet, voice or one tone.

use std::time::Duration;

use trunkline_media_rules::{GreetingAnalyser, GreetingEvent, LineSound};

use super::dtmf::power;
use super::voice::{LEVEL_MIN, NOISE_MARGIN, NoiseFloor};
use crate::wire::g711::FRAME_LEN;

/// How often [`GreetingDetector::tick`] is called.
pub(super) const GREETING_TICK: Duration = Duration::from_millis(100);
const FRAMES_PER_TICK: usize = 5;
/// What is 18 dB weaker than a prompt of the last 600 ms may be its echo.
const ECHO_LOSS: f32 = 8.0;
const ECHO_TICK_COUNT: usize = 6;
/// The share of a frame's energy that a tone holds.
const TONE_SHARE_MIN: f32 = 0.85;
/// For so many frames after a tone, only what is much weaker is quiet. Soft music would pass for noise, and its notes for beeps.
const AFTER_TONE_FRAME_COUNT: u8 = 12;

#[derive(Default)]
pub(super) struct GreetingDetector {
    analyser: GreetingAnalyser,
    frame: Vec<f32>,
    noise: NoiseFloor,
    /// The level of the last tone, and the frames for which it is remembered.
    last_tone: (f32, u8),
    /// The highest level that the leg has played in each of the last ticks, newest first.
    played: [f32; ECHO_TICK_COUNT],
    /// The ticks since the last audio.
    tick_count: u8,
}

impl GreetingDetector {
    pub fn receive(&mut self, samples: impl Iterator<Item = i16>, mut report: impl FnMut(GreetingEvent)) {
        self.tick_count = 0;
        for sample in samples {
            self.frame.push(f32::from(sample));
            if self.frame.len() == FRAME_LEN {
                let sound = self.sound();
                self.frame.clear();
                self.analyser.hear(sound).into_iter().for_each(&mut report);
            }
        }
    }

    /// Takes a frame that the leg plays to the party.
    pub fn played(&mut self, samples: impl Iterator<Item = i16>) {
        let energy: f32 = samples.map(|it| f32::from(it).powi(2)).sum();
        self.played[0] = self.played[0].max((energy / FRAME_LEN as f32).sqrt());
    }

    /// Counts the time without packets as silence (RFC 3551 §4.1). It counts ticks, so that a pause of this process is none.
    pub fn tick(&mut self, report: impl FnMut(GreetingEvent)) {
        self.played.rotate_right(1);
        self.played[0] = 0.0;
        self.tick_count = self.tick_count.saturating_add(1);
        let silent_count = match self.tick_count {
            // A gap of up to 200 ms may be jitter.
            ..=2 => 0,
            3 => 3,
            _ => 1,
        };
        (0..silent_count * FRAMES_PER_TICK)
            .filter_map(|_| self.analyser.hear(LineSound::Quiet))
            .for_each(report);
    }

    fn sound(&mut self) -> LineSound {
        let energy: f32 = self.frame.iter().map(|it| it * it).sum();
        let level = (energy / FRAME_LEN as f32).sqrt();
        let above_noise = self.noise.exceeded_by(level);
        let goes_on = self.last_tone.1 > 0 && level * NOISE_MARGIN > self.last_tone.0;
        self.last_tone.1 = self.last_tone.1.saturating_sub(1);
        if level < LEVEL_MIN || self.played.iter().any(|it| level * ECHO_LOSS < *it) {
            return LineSound::Quiet;
        }
        let pure = |hz: &f32| power(&self.frame, *hz) >= TONE_SHARE_MIN * energy * (FRAME_LEN / 2) as f32;
        // Mains hum lies below the telephone band.
        match frequency(&self.frame, level).filter(|hz| *hz > 300.0).filter(pure) {
            Some(hz) => {
                self.last_tone = (level, AFTER_TONE_FRAME_COUNT);
                LineSound::Tone(hz.round() as u32)
            }
            None if goes_on || above_noise => LineSound::Voice,
            None => LineSound::Quiet,
        }
    }
}

/// The frequency of a frame's rising zero crossings. One counts only after a deep trough, so that noise adds none.
fn frequency(frame: &[f32], level: f32) -> Option<f32> {
    let (mut first, mut last, mut count, mut armed) = (None, 0.0, 0_u8, false);
    for (at, pair) in frame.windows(2).enumerate() {
        armed |= pair[0] < -level / 2.0;
        if armed && pair[1] >= 0.0 {
            (last, count, armed) = (at as f32 + pair[0] / (pair[0] - pair[1]), count + 1, false);
            first.get_or_insert(last);
        }
    }
    first.filter(|_| count > 2).map(|first| 8_000.0 * f32::from(count - 1) / (last - first))
}

#[cfg(test)]
mod tests {
    use std::f32::consts::TAU;
    use std::path::Path;

    use trunkline_model::facts::AnsweredBy::{Machine, Person, Unknown};
    use trunkline_model::kernel::Rng;

    use super::GreetingEvent::{Beep, Classified, Ended};
    use super::*;
    use crate::wire::{Codec, wav};

    const PROMPTS: &str = "/usr/share/asterisk/sounds/en";

    fn prompt(name: &str) -> Vec<i16> {
        wav::samples(&std::fs::read(Path::new(PROMPTS).join(name)).expect("Debian's prompts")).unwrap()
    }

    /// A telephone line: the divisor of the level, the peak of the noise, the samples of a packet, and its loss in per cent.
    type Line = (i16, u64, usize, u64);
    const LINES: [Line; 4] = [(1, 0, 160, 0), (6, 40, 80, 0), (1, 600, 160, 0), (2, 100, 240, 5)];

    /// The events of this audio, with 2 s of the line's noise after it.
    fn events(audio: &[i16], (divisor, noise, packet_len, loss): Line) -> Vec<GreetingEvent> {
        let (mut detector, mut rng, mut events) = (GreetingDetector::default(), Rng(1), Vec::new());
        for packet in [audio, &[0; 18_000]].concat().chunks(packet_len) {
            if rng.below(100) >= loss {
                let noisy =
                    |it: &i16| (it / divisor).saturating_add(rng.below(2 * noise + 1) as i16 - noise as i16);
                let coded = packet.iter().map(noisy).map(|it| Codec::Pcma.decode(Codec::Pcma.encode(it)));
                detector.receive(coded, |it| events.push(it));
            }
        }
        events
    }

    #[test]
    fn a_hello_a_mailbox_and_silence_are_told_apart_on_quiet_noisy_and_lossy_lines() {
        let mailbox = [prompt("vm-intro.wav"), prompt("beep.wav")].concat();
        for line in LINES {
            assert_eq!(events(&prompt("hello.wav"), line), [Classified(Person), Ended], "{line:?}");
            assert_eq!(events(&mailbox, line), [Classified(Machine), Beep], "{line:?}");
            assert_eq!(events(&prompt("vm-intro.wav"), line), [Classified(Machine), Ended], "{line:?}");
            assert_eq!(events(&[], line), [Classified(Unknown)], "{line:?}");
        }
    }

    #[test]
    fn a_beep_of_any_usual_pitch_is_found() {
        for hz in (440..=2_000_u16).step_by(65) {
            let wave = |n: u16| (5_000.0 * (TAU * f32::from(hz) * f32::from(n) / 8_000.0).sin()) as i16;
            let beep: Vec<i16> = std::iter::repeat_n(0, hz.into()).chain((0..2_000).map(wave)).collect();
            LINES.into_iter().for_each(|line| assert_eq!(events(&beep, line), [Beep], "{hz} Hz, {line:?}"));
        }
    }

    #[test]
    fn a_note_between_chords_is_no_beep() {
        let wave = |hz: f32, n: u16| (3_000.0 * (TAU * hz * f32::from(n) / 8_000.0).sin()) as i16;
        let fifth = |n| if (16_000..18_400).contains(&n) { 0 } else { wave(990.0, n) };
        let music: Vec<i16> = (0..32_000).map(|n| wave(660.0, n) + fifth(n)).collect();
        assert!(!events(&music, LINES[0]).contains(&Beep));
    }

    #[test]
    fn speech_is_no_beep() {
        let names =
            std::fs::read_dir(PROMPTS).unwrap().map(|it| it.unwrap().file_name().into_string().unwrap());
        let speech: Vec<String> = names.filter(|it| it.starts_with("vm-") && it.contains(".wav")).collect();
        assert!(speech.len() > 90);
        speech.iter().for_each(|it| assert!(!events(&prompt(it), LINES[0]).contains(&Beep), "{it}"));
    }

    #[test]
    fn the_echo_of_a_prompt_is_no_speech_and_hides_no_beep() {
        let (message, beep) = (prompt("vm-intro.wav"), prompt("beep.wav"));
        let mut heard: Vec<i16> = [0; 2_400].into_iter().chain(message.iter().map(|it| it / 10)).collect();
        heard[24_000..].iter_mut().zip(beep).for_each(|(echo, beep)| *echo += beep);
        let (mut detector, mut events) = (GreetingDetector::default(), Vec::new());
        for (nth, (played, heard)) in message.chunks(FRAME_LEN).zip(heard.chunks(FRAME_LEN)).enumerate() {
            detector.played(played.iter().copied());
            detector.receive(heard.iter().copied(), |it| events.push(it));
            if nth % FRAMES_PER_TICK == 0 {
                detector.tick(|it| events.push(it));
            }
        }
        assert_eq!(events, [Classified(Unknown), GreetingEvent::Resumed, Beep]);
    }

    #[test]
    fn time_without_packets_is_silence() {
        let (mut detector, mut events) = (GreetingDetector::default(), Vec::new());
        (1..=40).for_each(|tick| detector.tick(|it| events.push((tick, it))));
        assert_eq!(events, [(20, Classified(Unknown))]);
    }
}
