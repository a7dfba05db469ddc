//! Packs speech into the pieces that a speech-to-text server gets, and maps its times back.
//!
//! Only speech is sent: Whisper invents text for silence, and takes as long for it as for words.

use crate::audio::Speaker;
use crate::spans::{Span, union};

/// Whisper works on windows of 30 s.
const PIECE_MS_MAX: i64 = 28_000;
/// The audio kept around speech, whose first and last sounds are quiet.
const MARGIN_MS: i64 = 200;
/// The silence after each part of a piece, at which the server can end a segment.
pub(crate) const PAUSE_MS: i64 = 400;
/// How wrong the times of a segment or a word may be.
const TIME_ERROR_MS: i64 = 500;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Piece {
    pub speaker: Speaker,
    /// The spans of the recording that follow each other in it. Never empty.
    pub(crate) parts: Vec<Span>,
}

/// A stretch of text, or one word, as the server returns it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Segment {
    /// Its time within the piece.
    pub span: Span,
    pub text: String,
}

/// What one party said at a stretch.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Line {
    pub speaker: Speaker,
    /// Its time within the recording.
    pub span: Span,
    /// All audio that may hold its words. The lines of a piece cover all of the piece, whatever times the server gave.
    pub audio: Vec<Span>,
    /// The words, separated by single spaces.
    pub text: String,
    /// The time of each word before masking. A word without one may be anywhere in `audio`.
    pub word_times: Vec<Option<WordTime>>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct WordTime {
    /// Its time within the recording.
    pub span: Span,
    /// All audio that may hold it. It reaches to the words on both sides, because the server may have left out digits there.
    pub audio: Vec<Span>,
}

impl Piece {
    /// The pieces for a channel's speech. None of them joins speech across one of `breaks`, such as a change of agent.
    pub fn pack(speaker: Speaker, speech: &[Span], breaks: &[i64]) -> Vec<Self> {
        let widened =
            speech.iter().map(|it| Span::new((it.from_ms - MARGIN_MS).max(0), it.to_ms + MARGIN_MS));
        let (mut pieces, mut length_ms) = (Vec::<Self>::new(), 0);
        for span in union(widened.collect(), 0) {
            for from_ms in (span.from_ms..span.to_ms).step_by((PIECE_MS_MAX - PAUSE_MS) as usize) {
                let part = Span::new(from_ms, span.to_ms.min(from_ms + PIECE_MS_MAX - PAUSE_MS));
                length_ms += part.length_ms() + PAUSE_MS;
                let broken = |it: &Self| {
                    breaks.iter().any(|at| it.parts[0].from_ms < *at && *at <= from_ms + MARGIN_MS)
                };
                match pieces.last_mut() {
                    Some(last) if length_ms <= PIECE_MS_MAX && !broken(last) => last.parts.push(part),
                    _ => {
                        length_ms = part.length_ms() + PAUSE_MS;
                        pieces.push(Self { speaker, parts: vec![part] });
                    }
                }
            }
        }
        pieces
    }

    pub fn length_ms(&self) -> i64 {
        self.parts.iter().map(|it| it.length_ms() + PAUSE_MS).sum()
    }

    /// The lines of the server's segments and words, whose times may be any numbers.
    pub fn lines(&self, segments: Vec<Segment>, words: Vec<Segment>) -> Vec<Line> {
        let (segments, length_ms) = (whole_words(segments), self.length_ms());
        let word_spans = word_spans(&segments, &whole_words(words), length_ms).unwrap_or_default();
        let mut word_count = 0;
        let mut start_ms = 0;
        let times: Vec<Span> = segments
            .iter()
            .map(|it| {
                start_ms = it.span.from_ms.clamp(start_ms, length_ms);
                Span::new(start_ms, it.span.to_ms.clamp(start_ms, length_ms))
            })
            .collect();
        let line = |(index, segment): (usize, Segment)| {
            let own = times[index];
            let from_ms = index.checked_sub(1).map_or(0, |before| times[before].to_ms.min(own.from_ms));
            let to_ms = times.get(index + 1).map_or(length_ms, |next| next.from_ms.max(own.to_ms));
            let audio = self.in_recording(Span::new(from_ms - TIME_ERROR_MS, to_ms + TIME_ERROR_MS));
            // A segment often begins in the margin of the part before its words.
            let mut heard = self.in_recording(own);
            heard.retain(|it| it.length_ms() > 2 * MARGIN_MS);
            let span = [&heard, &audio]
                .into_iter()
                .find_map(|it| Some(Span::new(it.first()?.from_ms, it.last()?.to_ms)));
            let first_word = word_count;
            word_count += segment.text.split(' ').count();
            // With `--vad`, whisper.cpp's word times lack the silence that it removed, and its segment times do not.
            let early_ms = word_spans.get(word_count - 1).map_or(0, |last| own.to_ms - last.to_ms);
            let early_ms = if early_ms > TIME_ERROR_MS { early_ms } else { 0 };
            let word_times =
                (first_word..word_count).map(|it| self.word_time(&word_spans, it, own, early_ms)).collect();
            Line {
                speaker: self.speaker,
                span: span.unwrap_or(self.parts[0]),
                audio,
                text: segment.text,
                word_times,
            }
        };
        segments.into_iter().enumerate().map(line).collect()
    }

    /// `None` for a word whose time cannot be right: it runs backwards, or is outside its segment or all speech. The word may be
    /// spoken up to `early_ms` after its time.
    fn word_time(&self, words: &[Span], index: usize, segment: Span, early_ms: i64) -> Option<WordTime> {
        let widened = |it: Span| Span::new(it.from_ms - TIME_ERROR_MS, it.to_ms + TIME_ERROR_MS);
        let own = *words.get(index)?;
        // whisper.cpp gives some words no length. Such a word is somewhere between its neighbours, like any other.
        let probe = Span::new(own.from_ms, own.to_ms + i64::from(own.length_ms() == 0));
        probe.overlap(widened(segment))?;
        let span = self.in_recording(probe).into_iter().max_by_key(|it| it.length_ms())?;
        let from_ms = words[..index].iter().rfind(|it| **it != own).map_or(0, |it| it.to_ms);
        let to_ms = words[index..].iter().find(|it| **it != own).map_or(self.length_ms(), |it| it.from_ms);
        let reach = Span::new(from_ms.min(widened(own).from_ms), to_ms.max(widened(own).to_ms) + early_ms);
        Some(WordTime { span, audio: self.in_recording(reach) })
    }

    fn in_recording(&self, span: Span) -> Vec<Span> {
        let mut start_ms = 0;
        let shared = self.parts.iter().filter_map(|part| {
            let shift_ms = part.from_ms - start_ms;
            start_ms += part.length_ms() + PAUSE_MS;
            part.overlap(Span::new(span.from_ms + shift_ms, span.to_ms + shift_ms))
        });
        shared.collect()
    }
}

/// The time within the piece of each word of the segments; `None` unless the server's words spell the same text, in order of time.
///
/// Letters are compared, because servers split words and keep punctuation in different ways.
fn word_spans(segments: &[Segment], words: &[Segment], length_ms: i64) -> Option<Vec<Span>> {
    let possible = 0..=length_ms + TIME_ERROR_MS;
    if !words.is_sorted_by_key(|it| it.span.from_ms)
        || !words.iter().all(|it| possible.contains(&it.span.from_ms) && possible.contains(&it.span.to_ms))
    {
        return None;
    }
    let mut timed = words.iter().flat_map(|word| letters(&word.text).map(move |it| (it, word.span)));
    let mut spans = Vec::new();
    for word in segments.iter().flat_map(|it| it.text.split(' ')) {
        let mut span: Option<Span> = None;
        for letter in letters(word) {
            let (_, at) = timed.next().filter(|(it, _)| *it == letter)?;
            span = Some(Span::new(span.unwrap_or(at).from_ms, at.to_ms));
        }
        // A dash shares the time of the word before it.
        spans.push(span.or(spans.last().copied()).unwrap_or(Span::new(0, 0)));
    }
    Some(spans)
}

fn letters(text: &str) -> impl Iterator<Item = char> {
    text.chars().filter(|it| it.is_alphanumeric()).flat_map(char::to_lowercase)
}

/// Joins the segments that whisper.cpp splits within a word, and drops notes such as `[BLANK_AUDIO]`.
fn whole_words(mut segments: Vec<Segment>) -> Vec<Segment> {
    // Whisper begins each word with a space. A server that trims its segments does not split words.
    if segments.first().is_some_and(|it| it.text.starts_with(' ')) {
        segments.dedup_by(|next, kept| {
            let continued = !next.text.starts_with(' ');
            if continued {
                kept.text.push_str(&next.text);
                // The time of a comma is often the start of the next word.
                if next.text.contains(char::is_alphanumeric) {
                    kept.span.to_ms = next.span.to_ms;
                }
            }
            continued
        });
    }
    segments.retain_mut(|it| {
        let words = it.text.split(|it: char| it.is_whitespace() || it.is_control());
        it.text = words.filter(|it| !it.is_empty()).collect::<Vec<_>>().join(" ");
        let note = it.text.starts_with(['[', '(']) && it.text.find([']', ')']) == Some(it.text.len() - 1);
        it.text.contains(char::is_alphanumeric) && (!note || it.text.contains(char::is_numeric))
    });
    segments
}
