//! Answering machine detection: tells a person from a machine by the length of the greeting, and finds its end and the beep.
//!
//! Time here is the length of the audio, so packets that arrive late or in a burst give the same result.

use std::ops::RangeInclusive;

use trunkline_model::facts::AnsweredBy;

/// The length of a [`LineSound`].
const FRAME_MS: u32 = 20;
/// A shorter sound is a click.
const WORD_MS_MIN: u32 = 80;
/// A person stops after a few words, and waits this long for a reply.
const REPLY_WAIT_MS: u32 = 1_000;
const PERSON_GREETING_MS_MAX: u32 = 2_200;
/// A silent party gets no longer to begin its greeting.
const INITIAL_SILENCE_MS: u32 = 2_000;
/// The silence that ends a long greeting. That may be a person's, which needs a reply within 2 s (16 CFR 310.4(b)(1)(v)).
const GREETING_END_MS: u32 = 1_700;
/// Ringback and busy tones lie below this range, and a fax machine's answer above it.
const BEEP_HZ: RangeInclusive<u32> = 435..=2_050;
const BEEP_MS: RangeInclusive<u32> = 120..=1_800;
/// A beep is followed by silence, unlike a note of a melody.
const AFTER_BEEP_MS: u32 = 240;
/// How much other sound a tone may have in it and after it: its decay, or the edge of a lost packet.
const TONE_BREAK_MS_MAX: u32 = 80;

/// 20 ms of the called party's audio.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum LineSound {
    /// Silence, or steady noise.
    Quiet,
    Voice,
    /// One frequency, in Hz.
    Tone(u32),
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum GreetingEvent {
    /// Comes at most once, and not after a beep.
    Classified(AnsweredBy),
    /// The party has stopped speaking, without a beep.
    Ended,
    Beep,
    /// The party speaks after one of those two, or after the verdict `Unknown`.
    Resumed,
}

#[derive(Debug, Default)]
pub struct GreetingAnalyser {
    classified: bool,
    speaks: bool,
    /// The time since the first word; zero before it.
    greeting_ms: u32,
    /// The length of the present sound.
    sound_ms: u32,
    /// The time since the last word or the answer.
    pause_ms: u32,
    tone: Option<SteadyTone>,
}

#[derive(Debug, Default)]
struct SteadyTone {
    hz: u32,
    length_ms: u32,
    /// The other sound, and the silence, since its last frame.
    break_ms: u32,
    quiet_ms: u32,
}

impl GreetingAnalyser {
    pub fn hear(&mut self, sound: LineSound) -> Option<GreetingEvent> {
        self.sound_ms = if sound == LineSound::Quiet { 0 } else { self.sound_ms.saturating_add(FRAME_MS) };
        let word = self.sound_ms >= WORD_MS_MIN;
        self.pause_ms = if word { 0 } else { self.pause_ms.saturating_add(FRAME_MS) };
        let begins = word && !std::mem::replace(&mut self.speaks, true);
        if self.ends_beep(sound) {
            (self.classified, self.speaks) = (true, false);
            Some(GreetingEvent::Beep)
        } else if !self.classified {
            let verdict = self.verdict(word);
            self.classified = verdict.is_some();
            verdict.map(GreetingEvent::Classified)
        } else if self.speaks && self.pause_ms >= GREETING_END_MS {
            self.speaks = false;
            Some(GreetingEvent::Ended)
        } else {
            begins.then_some(GreetingEvent::Resumed)
        }
    }

    fn verdict(&mut self, word: bool) -> Option<AnsweredBy> {
        if !self.speaks {
            return (self.pause_ms >= INITIAL_SILENCE_MS).then_some(AnsweredBy::Unknown);
        }
        self.greeting_ms += FRAME_MS;
        if word && self.greeting_ms > PERSON_GREETING_MS_MAX {
            return Some(AnsweredBy::Machine);
        }
        (self.pause_ms >= REPLY_WAIT_MS).then_some(AnsweredBy::Person)
    }

    /// Whether this frame completes the silence after a beep.
    fn ends_beep(&mut self, sound: LineSound) -> bool {
        match (sound, &mut self.tone) {
            // The pitch of a voice moves by more than 1 %.
            (LineSound::Tone(hz), Some(tone)) if hz.abs_diff(tone.hz) * 100 <= tone.hz => {
                (tone.length_ms, tone.break_ms, tone.quiet_ms) =
                    (tone.length_ms.saturating_add(FRAME_MS), 0, 0);
            }
            (LineSound::Quiet, Some(tone)) => tone.quiet_ms += FRAME_MS,
            (_, Some(tone)) if tone.length_ms > FRAME_MS && tone.break_ms < TONE_BREAK_MS_MAX => {
                tone.break_ms += FRAME_MS
            }
            (LineSound::Tone(hz), _) => {
                self.tone = Some(SteadyTone { hz, length_ms: FRAME_MS, ..SteadyTone::default() })
            }
            _ => self.tone = None,
        }
        let ended = self.tone.take_if(|it| it.quiet_ms >= AFTER_BEEP_MS);
        ended.is_some_and(|it| BEEP_HZ.contains(&it.hz) && BEEP_MS.contains(&it.length_ms))
    }
}

#[cfg(test)]
mod tests {
    use super::LineSound::{Quiet, Tone, Voice};
    use super::*;

    #[test]
    fn greetings_are_told_apart_by_their_length_and_their_beep() {
        let rows: [(&[(LineSound, u32)], &str); 10] = [
            (&[(Quiet, 400), (Voice, 500)], "1900 Person, 2600 Ended"),
            (&[(Voice, 60)], "2000 Unknown"),
            (&[(Voice, 700), (Quiet, 800), (Voice, 1_500)], "2280 Machine, 4700 Ended"),
            (&[(Voice, 3_000), (Tone(1_000), 400), (Voice, 40)], "2280 Machine, 3680 Beep"),
            (&[(Quiet, 2_500), (Voice, 900), (Tone(440), 120)], "2000 Unknown, 2580 Resumed, 3760 Beep"),
            (&[(Tone(850), 100), (Quiet, 100), (Tone(850), 100)], "540 Beep"),
            (&[(Tone(880), 300), (Voice, 200)], "1500 Person, 2200 Ended"),
            (&[(Tone(600), 80), (Tone(612), 80), (Tone(624), 80)], "1240 Person, 1940 Ended"),
            (&[(Tone(425), 1_000)], "2000 Person, 2700 Ended"),
            (&[(Tone(2_100), 3_000)], "2280 Machine, 4700 Ended"),
        ];
        for (audio, expected) in rows {
            let frames = audio
                .iter()
                .chain(&[(Quiet, 9_000)])
                .flat_map(|(sound, ms)| (0..ms / FRAME_MS).map(|_| *sound));
            let mut analyser = GreetingAnalyser::default();
            let told = (1..).zip(frames).filter_map(|(nth, sound)| match analyser.hear(sound)? {
                GreetingEvent::Classified(it) => Some(format!("{} {it:?}", nth * FRAME_MS)),
                it => Some(format!("{} {it:?}", nth * FRAME_MS)),
            });
            assert_eq!(told.collect::<Vec<_>>().join(", "), expected, "{audio:?}");
        }
    }
}
