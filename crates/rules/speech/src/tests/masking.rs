use crate::spans::{difference, intersection};
use crate::{Line, Piece, Segment, Span, Speaker, mask_card_numbers};

/// Lines of 2 s each, as start in seconds and text. An agent's lines begin with `>`.
#[track_caller]
fn check_masking(said: &[(i64, &str)], expected: &str) {
    let line = |(at, text): &(i64, &str)| {
        let span = Span::new(at * 1_000, at * 1_000 + 2_000);
        let speaker = if text.starts_with('>') { Speaker::Agent } else { Speaker::Customer };
        Line {
            speaker,
            span,
            audio: vec![span],
            text: text.trim_start_matches('>').to_owned(),
            word_times: Vec::new(),
        }
    };
    let mut lines: Vec<Line> = said.iter().map(line).collect();
    let silenced = mask_card_numbers(&mut lines);
    assert_eq!(lines.iter().map(|it| it.text.as_str()).collect::<Vec<_>>().join(" | "), expected);
    for it in lines {
        assert_eq!(
            silenced.iter().any(|span| span.overlap(it.span) == Some(it.span)),
            it.text.contains("****"),
            "{}",
            it.text
        );
    }
}

#[test]
fn long_runs_of_digits_are_masked_although_luhn_fails() {
    for (said, expected) in [
        ("461-318-6091390", "****"),
        ("It is 4111 1111, then 1111 1111. Thanks.", "It is **** Thanks."),
        ("four six one three, double eight six oh nine for one three nine zero", "****"),
        ("forty-two seventy six thirteen eighty one fifty five ninety", "****"),
        ("сорок два семьдесят шесть ноль ноль двенадцать тридцать четыре пятьдесят пять", "****"),
        ("einundvierzig elf zweiundzwanzig dreißig zwölf fünfundfünfzig", "****"),
        ("viertausendeinhundertelf doppel null dreimal acht neunhundertzwölf", "****"),
        ("сорок один три нуля четыре пятёрки девятьсот двенадцать", "****"),
        ("triple 7 double-O 41 four ones 9", "****"),
        ("4111 won ton 1111 1111 ate", "****"),
    ] {
        check_masking(&[(0, said)], expected);
    }
}

#[test]
fn other_numbers_are_kept() {
    for said in [
        "booking 482913",
        "Call me on 030 1234 5678.",
        "6 to 13 February 2027 costs 1,148 euros and 50 cents",
        "forty two seventy six thirteen eighty one fifty five",
        "Order number 48291377 of 13.02.2027 at 10:30 was $1,148.50, call me on 0171 2345 6789",
        "Заказ 48291377 от 13 февраля 2027 года на 12500 рублей, телефон 8 916 123 45 67",
        "My visa ends on March 13, 2027 and cost 180 euros. Let me double check.",
        "It is +49 171 2345 6789",
    ] {
        check_masking(&[(0, said)], said);
    }
    check_masking(&[(0, "482913"), (3, ">482913, got it")], "482913 | 482913, got it");
    check_masking(&[(0, "482913"), (40, "482913")], "482913 | 482913");
}

/// A call whose lines are parted by ` | ` and begin 4 s apart.
#[track_caller]
fn check_call(said: &str, expected: &str) {
    let lines: Vec<(i64, &str)> = (0..).step_by(4).zip(said.split(" | ")).collect();
    check_masking(&lines, &expected.replace('>', ""));
}

#[test]
fn numbers_that_were_asked_for_or_announced_are_kept() {
    for said in [
        ">Your phone number? | 0171 3920001 | >And your postcode | 50667 | >I have one more question",
        ">Your postcode? | 50667 | >And your phone? | 0171 3920001",
        ">Your phone number? | 0171 3920001 | >Where do you live? | 50667 Bonn",
        ">Your phone number? | 415 555 0123 | >And the zip code? | 94107",
        ">Your order number? | Yes, it is 4829 1377 | >And your postcode? | 50667",
        "My order number is 302-1234567-1234567 | >It comes in two days",
        "My IBAN is DE89 3704 0044 0532 0130 00 | >DE89 3704 0044 0532 0130 00, thank you",
        ">Your IBAN? | D E 89 3704 0044 | >Yes | 0532 0130 00",
        "The IBAN is GB29 NWBK 6016 1331 9268 19",
    ] {
        check_call(said, said);
    }
}

#[test]
fn the_name_of_another_number_hides_no_card() {
    for (said, expected) in [
        ("My order number is 4929 5500 8882 1673", "My order number is ****"),
        (">Order number? | 482 | 4929 5500 8882 1673", "Order number? | **** | ****"),
        (">Order number? | 4929 5500 8882 | >Yes | 16", "Order number? | **** | Yes | ****"),
        ("By Visa | >Order number? | 4929 5500", "By Visa | Order number? | ****"),
        (
            ">Order number? | I lost it, just take 4929 5500 | wait | 8882 1673",
            "Order number? | I lost it, just take **** | wait | ****",
        ),
        ("I have no IBAN | 4929 5500 8882 1673 1228", "I have no IBAN | ****"),
        ("IBAN DE89 3704 0044 0532 0130 00 | 4929 5500 8882 1673", "IBAN **** | ****"),
        (">Your phone? | 0171 3920001 | 4929 5500 | 8882 1673", "Your phone? | 0171 3920001 | **** | ****"),
        ("I pay by phone | 4929 | wait | 0716 5500 8882", "I pay by phone | **** | wait | ****"),
        ("4929 5500 | >I need the postcode too | 8882 1673 1228", "**** | I need the postcode too | ****"),
        ("4929 5500 | >I need the postcode too | 8882 1673", "**** | I need the postcode too | ****"),
        (
            "I pay with my visa. | >Sure | It is 49, 29, | >49, 29 and then, | double 5, double O. | then it is triple 8, 2, | 16, 73.",
            "I pay with my visa. | Sure | It is **** | **** and then, | **** | then it is **** | ****",
        ),
        ("4929 5500 8882 167 one moment | >One more question", "**** moment | One more question"),
    ] {
        check_call(said, expected);
    }
}

#[test]
fn a_number_in_groups_its_read_back_and_the_digits_after_it_are_masked() {
    let said = [
        (0, "2 seats"),
        (5, "4111 1111"),
        (8, ">4111, go on"),
        (11, "1111 1111"),
        (30, "March 28"),
        (50, ">That is 90 euros"),
    ];
    check_masking(&said, "2 seats | **** | **** go on | **** | March **** | That is 90 euros");
    check_masking(
        &[(0, ">And the security"), (3, ">code?"), (6, "It's 737"), (40, "Seat 14")],
        "And the security | code? | It's **** | Seat 14",
    );
}

#[test]
fn digits_count_whatever_is_said_between_them() {
    check_masking(
        &[
            (0, "53, 10, can you hear me?"),
            (15, "Good, it goes on double"),
            (18, "4, 07."),
            (40, "The dog again. 92 61"),
        ],
        "**** can you hear me? | Good, it goes on **** | **** | The dog again. ****",
    );
}

#[test]
fn a_brand_or_the_long_number_makes_fewer_digits_enough() {
    for cue in ["A Mastercard.", "The long number, please.", "Оплачу картой.", "Mit Kreditkarte."]
    {
        check_masking(
            &[(0, cue), (45, "5310 mumble"), (50, "for 90 euros"), (55, "My phone is 030 1234 5678")],
            &format!("{cue} | **** mumble | for 90 euros | My phone is 030 1234 5678"),
        );
    }
    check_masking(
        &[(0, ">The three digits on the back?"), (3, "737")],
        "The three digits on the back? | ****",
    );
}

#[test]
fn only_the_time_of_digits_is_silenced_unless_word_times_cannot_be_right() {
    let piece = &Piece::pack(Speaker::Agent, &[Span::new(200, 9_800)], &[])[0];
    let silenced = |words: &[(i64, i64, &str)]| {
        let timed = |&(from, to, text): &(i64, i64, &str)| Segment {
            span: Span::new(from * 1_000, to * 1_000),
            text: text.to_owned(),
        };
        let segments = vec![timed(&(0, 10, " Yes, CVV 737. I promise."))];
        mask_card_numbers(&mut piece.lines(segments, words.iter().map(timed).collect()))
    };
    let words = [(0, 1, "Yes"), (1, 3, "CVV"), (3, 5, "737"), (7, 8, "I"), (8, 10, "promise")];
    // whisper.cpp gives tokens.
    let tokens =
        [(0, 1, " Yes,"), (1, 3, " CVV"), (3, 4, " 7"), (4, 5, "37"), (5, 5, "."), (7, 10, " I promise.")];
    assert_eq!([silenced(&words), silenced(&tokens)], [[Span::new(2_500, 7_000)]; 2]);
    assert_eq!(silenced(&[]), [Span::new(0, 10_000)]);
    // The server removed 4 s of silence from its word times, so the digits may end at 7 s.
    let early = [(0, 1, "Yes"), (1, 2, "CVV"), (2, 3, "737"), (4, 5, "I"), (5, 6, "promise")];
    assert_eq!(silenced(&early), [Span::new(1_500, 8_000)]);
    let mut instant = words;
    instant[2] = (3, 3, "737");
    assert_eq!(silenced(&instant), [Span::new(2_500, 7_000)]);
    assert_eq!(silenced(&words.map(|(.., text)| (0, 0, text))), [Span::new(0, 10_000)]);
    for wrong in [(5, 3, "737"), (0, 5, "737"), (3, 99, "737"), (3, 5, "747")] {
        let mut words = words;
        words[2] = wrong;
        assert_eq!(silenced(&words), [Span::new(0, 10_000)], "{wrong:?}");
    }
}

/// The tokens are those of whisper.cpp 1.8.3 with whisper-tiny. The digits are spoken from 1,792 ms to 5,858 ms.
#[test]
fn real_word_times_cover_the_digits_although_punctuation_has_times_of_its_own() {
    let timed =
        |(from, to, text): (i64, i64, &str)| Segment { span: Span::new(from, to), text: text.to_owned() };
    let segments = [(0, 5_860, " patience, four, nine, two, nine."), (5_860, 9_860, " I'm sorry. CVV")];
    let tokens = [
        (1_290, 1_520, " patience"),
        (2_030, 2_330, ","),
        (2_330, 2_990, " four"),
        (2_990, 3_240, ","),
        (3_240, 3_330, " nine"),
        (4_280, 4_280, ","),
        (4_420, 4_690, " two"),
        (4_690, 4_780, ","),
        (5_070, 5_490, " nine"),
        (5_490, 5_700, "."),
        (6_010, 6_010, " I"),
        (6_130, 6_300, "'m"),
        (6_300, 7_040, " sorry"),
        (7_040, 7_380, "."),
        // Not part of the answer: a cue, so that one group of digits is masked.
        (7_480, 7_550, " CVV"),
    ];
    let piece = &Piece::pack(Speaker::Customer, &[Span::new(200, 9_800)], &[])[0];
    let mut lines = piece.lines(segments.map(timed).to_vec(), tokens.map(timed).to_vec());
    assert_eq!(mask_card_numbers(&mut lines), [Span::new(1_520, 6_010)]);
}

/// Knuth's linear congruential generator of MMIX.
struct Random(u64);

impl Random {
    fn below(&mut self, end: usize) -> usize {
        self.0 = self.0.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
        (self.0 >> 33) as usize % end
    }
}

#[test]
fn no_digit_of_a_dictated_card_stays_readable_or_audible() {
    let groups = [
        "4929",
        "07, 16",
        "double 5 double O",
        "triple eight two",
        "forty two thirteen",
        "six for to nine",
        "два нуля сорок один",
        "zwölf einundvierzig",
    ];
    let remarks = ["", "wait", "no problem, the rest", "can you still hear me?", "секунду", "Moment bitte"];
    for seed in 0..500 {
        let (mut random, mut at_ms) = (Random(seed), 1_000);
        // Each word with its true time, and whether it belongs to the card.
        let mut said: Vec<(Span, &str, bool)> = Vec::new();
        for _ in 0..4 {
            for (text, card) in
                [(remarks[random.below(remarks.len())], false), (groups[random.below(groups.len())], true)]
            {
                for word in text.split_whitespace() {
                    said.push((Span::new(at_ms, at_ms + 400), word, card));
                    at_ms += 400;
                }
                at_ms += random.below(5_000) as i64;
            }
        }
        let afterwards = Span::new(at_ms + 3_400, at_ms + 3_800);
        said.extend([
            (Span::new(at_ms + 3_000, at_ms + 3_400), "well", false),
            (afterwards, "goodbye", false),
        ]);
        let speech: Vec<Span> = said.iter().map(|it| it.0).collect();
        let (timed, error_ms) = (random.below(4) > 0, random.below(301) as i64 - 150);
        let mut lines = Vec::new();
        for piece in Piece::pack(Speaker::Customer, &speech, &[]) {
            let (mut words, mut start_ms) = (Vec::new(), 0);
            for part in &piece.parts {
                let shift_ms = start_ms - part.from_ms + error_ms;
                words.extend(said.iter().filter(|it| part.overlap(it.0).is_some()).map(|(span, text, _)| {
                    Segment {
                        span: Span::new(span.from_ms + shift_ms, span.to_ms + shift_ms),
                        text: (*text).to_owned(),
                    }
                }));
                start_ms += part.length_ms() + crate::piece::PAUSE_MS;
            }
            let segment = |words: &[Segment]| Segment {
                span: Span::new(words[0].span.from_ms, words[words.len() - 1].span.to_ms),
                text: words.iter().map(|it| it.text.as_str()).collect::<Vec<_>>().join(" "),
            };
            let segments = words.chunks(1 + random.below(12)).map(segment).collect();
            lines.extend(piece.lines(segments, if timed { words } else { Vec::new() }));
        }
        let silenced = mask_card_numbers(&mut lines);
        let shown: Vec<&str> = lines.iter().flat_map(|it| it.text.split(' ')).collect();
        for (span, word, _) in said.iter().filter(|it| it.2) {
            assert!(
                !shown.contains(word) && difference(&[*span], &silenced).is_empty(),
                "seed {seed}: {word} in {shown:?}"
            );
        }
        assert!(!timed || intersection(&[afterwards], &silenced).is_empty(), "seed {seed}: {silenced:?}");
    }
}
