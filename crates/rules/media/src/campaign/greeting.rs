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
/// A pause of this length ends an utterance.
const UTTERANCE_GAP_MS: u32 = 500;
/// A person that hears nothing says "Hello?" again.
const HELLO_MS_MAX: u32 = 900;
/// An utterance of this length within the first seconds is a greeting that began late, or after a pause.
const LATE_GREETING_MS_MIN: u32 = 3_000;
const LATE_GREETING_WITHIN_MS: u32 = 8_000;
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
    /// Only `Machine` can follow another verdict, and none follows a beep.
    Classified(AnsweredBy),
    /// After a long greeting, the party says a single word and seems to wait for a reply.
    Waits,
    /// The party has stopped speaking, without a beep.
    Ended,
    Beep,
    /// The party speaks after `Ended`, `Beep` or the verdict `Unknown`.
    Resumed,
}

#[derive(Debug, Default)]
pub struct GreetingAnalyser {
    verdict: Option<AnsweredBy>,
    elapsed_ms: u32,
    /// The time since the present utterance began; zero between two.
    utterance_ms: u32,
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
        self.elapsed_ms = self.elapsed_ms.saturating_add(FRAME_MS);
        let repeats_hello = self.ends_hello(word);
        if self.ends_beep(sound) {
            (self.verdict, self.speaks) = (Some(AnsweredBy::Machine), false);
            Some(GreetingEvent::Beep)
        } else if let Some(verdict) = self.classify(word, repeats_hello) {
            self.verdict = Some(verdict);
            Some(GreetingEvent::Classified(verdict))
        } else if self.verdict.is_none() || !self.speaks {
            None
        } else if self.pause_ms >= GREETING_END_MS {
            self.speaks = false;
            Some(GreetingEvent::Ended)
        } else if repeats_hello && self.verdict == Some(AnsweredBy::Machine) {
            Some(GreetingEvent::Waits)
        } else {
            begins.then_some(GreetingEvent::Resumed)
        }
    }

    /// The verdict, if this frame changes it.
    fn classify(&self, word: bool, repeats_hello: bool) -> Option<AnsweredBy> {
        let late = self.utterance_ms >= LATE_GREETING_MS_MIN && self.elapsed_ms <= LATE_GREETING_WITHIN_MS;
        match self.verdict {
            Some(AnsweredBy::Machine) => None,
            Some(_) => (word && late).then_some(AnsweredBy::Machine),
            None if !self.speaks => (self.pause_ms >= INITIAL_SILENCE_MS).then_some(AnsweredBy::Unknown),
            None if word && self.greeting_ms > PERSON_GREETING_MS_MAX => Some(AnsweredBy::Machine),
            None => (repeats_hello || self.pause_ms >= REPLY_WAIT_MS).then_some(AnsweredBy::Person),
        }
    }

    /// Whether this frame completes the pause after a short utterance that is not the first.
    fn ends_hello(&mut self, word: bool) -> bool {
        for span_ms in [&mut self.greeting_ms, &mut self.utterance_ms] {
            if word || *span_ms > 0 {
                *span_ms = span_ms.saturating_add(FRAME_MS);
            }
        }
        if self.pause_ms != UTTERANCE_GAP_MS {
            return false;
        }
        let length_ms = std::mem::take(&mut self.utterance_ms);
        length_ms < self.greeting_ms && length_ms <= HELLO_MS_MAX + UTTERANCE_GAP_MS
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
        let rows: [(&[(LineSound, u32)], &str); 14] = [
            (&[(Voice, 500), (Quiet, 800), (Voice, 500)], "2300 Person, 3500 Ended"),
            (&[(Voice, 2_600), (Quiet, 1_400), (Voice, 500)], "2280 Machine, 5000 Waits, 6200 Ended"),
            (&[(Voice, 500), (Quiet, 1_200), (Voice, 4_000)], "1500 Person, 4760 Machine, 7400 Ended"),
            (&[(Quiet, 6_000), (Voice, 4_000)], "2000 Unknown, 6080 Resumed, 11700 Ended"),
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
