mod masking;

use crate::spans::difference;
use crate::{Audio, Piece, Segment, Span, Speaker, TalkFigures, find_phrase};

fn seconds(spans: &[(i64, i64)]) -> Vec<Span> {
    spans.iter().map(|(from, to)| Span::new(from * 1_000, to * 1_000)).collect()
}

/// A recording with a loud tone in each party's spans, and `noise` as the µ-law code elsewhere.
fn recording(length_ms: i64, customer: &[Span], agent: &[Span], noise: u8) -> Vec<u8> {
    let mut file = b"RIFF\0\0\0\0WAVEfmt \x08\0\0\0\x07\0\x02\0\x40\x1f\0\0data\xff\xff\xff\x7f".to_vec();
    for sample in 0..length_ms * 8 {
        for spans in [customer, agent] {
            let code = if spans.iter().any(|it| (it.from_ms..it.to_ms).contains(&(sample / 8))) {
                0x20
            } else {
                noise
            };
            file.push(code | (((sample / 10 % 2) as u8) << 7));
        }
    }
    file
}

#[test]
fn overtalk_and_silence_come_from_the_audio_without_holds() {
    let (agent, customer) = (seconds(&[(0, 10), (24, 40)]), seconds(&[(8, 18), (50, 58)]));
    // Digital silence, and a line with noise at -37 dBFS.
    for noise in [0x7f, 0x5e] {
        let file = recording(60_000, &customer, &agent, noise);
        let audio = Audio::from_wav(&file).unwrap();
        assert_eq!(
            (audio.speech(Speaker::Agent), audio.speech(Speaker::Customer)),
            (agent.clone(), customer.clone())
        );
        assert_eq!(audio.duration_ms(), 60_000);
    }
    let figures =
        TalkFigures::of(&agent, &customer, &difference(&seconds(&[(0, 60)]), &seconds(&[(41, 49)])));
    let expected = TalkFigures {
        measured_ms: 52_000,
        agent_ms: 26_000,
        customer_ms: 18_000,
        overtalk_ms: 2_000,
        silence_ms: 6_000,
    };
    assert_eq!(figures, expected);
    assert_eq!((figures.silence_ms * 100_000 / figures.measured_ms + 5) / 10, 1_154, "11.54 %");
}

#[test]
fn clicks_are_no_speech_and_gaps_between_words_are() {
    let sounds = [Span::new(1_000, 1_040), Span::new(3_000, 3_500), Span::new(3_800, 4_200)];
    let file = recording(6_000, &sounds, &[], 0x7f);
    assert_eq!(Audio::from_wav(&file).unwrap().speech(Speaker::Customer), [Span::new(3_000, 4_200)]);
    for other in [&b""[..], b"RIFF\0\0\0\0WAVEdata\0\0\0\0", &file[..30]] {
        assert!(Audio::from_wav(other).is_none());
    }
}

#[test]
fn pieces_hold_only_speech_and_end_at_28_s_and_at_a_change_of_agent() {
    let speech = seconds(&[(1, 11), (30, 40), (60, 70), (100, 160)]);
    let lengths = |breaks: &[i64]| {
        Piece::pack(Speaker::Agent, &speech, breaks).iter().map(Piece::length_ms).collect::<Vec<_>>()
    };
    assert_eq!(lengths(&[]), [21_600, 10_800, 28_000, 28_000, 5_600]);
    assert_eq!(lengths(&[20_000]), [10_800, 21_600, 28_000, 28_000, 5_600]);
    let file = recording(45_000, &[], &speech, 0x7f);
    let wav = Audio::from_wav(&file).unwrap().wav(&Piece::pack(Speaker::Agent, &speech, &[])[0]);
    assert_eq!(wav.len(), 44 + 21_600 * 16);
    let silent = |ms: usize| wav[44 + ms * 16..][..2] == [0, 0];
    assert_eq!([100, 300, 10_500, 11_100].map(silent), [true, false, true, false]);
}

#[test]
fn the_times_of_segments_are_mapped_back_whatever_they_are() {
    let piece = &Piece::pack(Speaker::Agent, &seconds(&[(1, 3), (30, 34)]), &[])[0];
    let lines = |segments: &[(i64, i64, &str)]| {
        let segment = |(from_ms, to_ms, text): &(i64, i64, &str)| Segment {
            span: Span::new(*from_ms, *to_ms),
            text: (*text).to_owned(),
        };
        piece.lines(segments.iter().map(segment).collect(), Vec::new())
    };
    let usual = lines(&[
        (0, 2_200, " Good\n morning."),
        (2_200, 5_000, " Your mail"),
        (5_000, 7_000, "box"),
        (7_000, 7_600, " [BLANK_AUDIO]"),
    ]);
    let shown: Vec<_> = usual.iter().map(|it| (it.span.from_ms, it.span.to_ms, it.text.as_str())).collect();
    assert_eq!(shown, [(800, 3_000, "Good morning."), (29_800, 34_000, "Your mailbox")]);
    for (from_ms, to_ms) in [(i64::MIN, i64::MAX), (i64::MAX, i64::MIN), (0, 0), (3_000, 3_100)] {
        let audio = &lines(&[(from_ms, to_ms, "words")])[0].audio;
        assert_eq!(
            audio,
            &[Span::new(800, 3_200), Span::new(29_800, 34_200)],
            "a lone segment may be anywhere in its piece"
        );
    }
}

#[test]
fn a_phrase_is_found_with_one_wrong_word_in_five() {
    let lines =
        ["Good morning!", "This call maybe", "recorded for training. I don't", "guarantee it. Всё включено."];
    for (phrase, line) in [
        ("good MORNING", Some(0)),
        ("This call is recorded for training", Some(1)),
        ("call maybe being recorded for", Some(1)),
        ("this call is recorded", None),
        ("that call is recorded for training", None),
        ("I guarantee", None),
        ("don’t guarantee", Some(2)),
        ("все включено", Some(3)),
        ("…", None),
    ] {
        assert_eq!(find_phrase(&lines, phrase), line, "{phrase}");
    }
}

#[test]
fn a_negation_is_never_the_word_that_may_differ() {
    let (plain, negated) = ("this call is being recorded", "this call is not being recorded");
    for (said, phrase, line) in [
        (negated, plain, None),
        ("this call isn't being recorded", plain, None),
        (plain, negated, None),
        ("no, this call is now being recorded", plain, Some(0)),
    ] {
        assert_eq!(find_phrase(&[said], phrase), line, "{said}");
    }
}
