//! Masks card numbers in a transcript, and says which audio holds them.
//!
//! The Luhn check is of no use here: speech recognition drops and adds digits. So any long run of digits is a card number.

use crate::audio::Speaker;
use crate::phrases::words;
use crate::piece::Line;
use crate::spans::{Span, union};

/// What stands in a transcript for masked words.
pub const MASK: &str = "****";

/// The shortest card numbers have 12 digits (ISO/IEC 7812).
const RUN_DIGIT_COUNT_MIN: usize = 12;
/// A run goes on after a pause of this length, in which the other party may repeat a group.
const RUN_PAUSE_MS_MAX: i64 = 15_000;
/// Expiry date and security code follow the number.
const AFTERWARDS_MS: i64 = 30_000;

/// Number words of English, Russian and German, by the digits that each stands for.
const ONE_DIGIT: &str = "zero oh nought one two three four five six seven eight nine double \
    ноль нуль ноля нуля один одна два две три четыре пять шесть семь восемь девять \
    null eins zwei zwo drei vier fünf sechs sieben acht neun";
const TEENS: &str = "ten eleven twelve thirteen fourteen fifteen sixteen seventeen eighteen nineteen triple \
    десять одиннадцать двенадцать тринадцать четырнадцать пятнадцать шестнадцать семнадцать восемнадцать девятнадцать \
    zehn elf zwölf dreizehn vierzehn fünfzehn sechzehn siebzehn achtzehn neunzehn";
/// Round numbers, whose zeros the next word may fill.
const TENS: &str = "twenty thirty forty fifty sixty seventy eighty ninety hundred \
    двадцать тридцать сорок пятьдесят шестьдесят семьдесят восемьдесят девяносто \
    zwanzig dreißig vierzig fünfzig sechzig siebzig achtzig neunzig";
const HUNDREDS: &str =
    "thousand тысяча тысячи тысяч сто двести триста четыреста пятьсот шестьсот семьсот восемьсот девятьсот";
/// Words between the groups of a number, and what recognition makes of digits. They do not end a run.
const FILLERS: &str = "and then next is its thats uh um er dash space hyphen sorry okay ok yes yeah right for to too won ate o \
    и потом затем дальше далее так да тире пробел э und dann weiter ja äh strich";
/// Words that announce card data.
const CUES: [&str; 17] = [
    "card number",
    "security code",
    "verification code",
    "cvv",
    "cvc",
    "cvv2",
    "cvc2",
    "expiry date",
    "expiration date",
    "back of your card",
    "back of the card",
    "номер карты",
    "номер вашей карты",
    "код безопасности",
    "kartennummer",
    "kreditkartennummer",
    "prüfziffer",
];

/// A word of a line, as spaces separate it.
struct Token {
    line: usize,
    digit_count: usize,
    /// Whether it is a round number, such as `forty`.
    round: bool,
    filler: bool,
    masked: bool,
}

/// Masks each run of 12 or more digits, and on both channels every digit from its start until 30 s after it or after words
/// such as "security code". `lines` are in order of time. Returns the audio to silence.
pub fn mask_card_numbers(lines: &mut [Line]) -> Vec<Span> {
    let mut tokens: Vec<Token> = lines
        .iter()
        .enumerate()
        .flat_map(|(line, it)| it.text.split(' ').map(move |word| Token::of(line, word)))
        .collect();
    let mut windows = Vec::new();
    for speaker in [Speaker::Customer, Speaker::Agent] {
        windows.extend(runs(lines, &tokens, speaker));
        windows.extend(cues(lines, speaker));
    }
    let windows = windows.into_iter().map(|it| Span::new(it.from_ms, it.to_ms + AFTERWARDS_MS));
    let windows = union(windows.collect(), 0);
    let mut after_mask = None;
    for token in &mut tokens {
        let within = windows.iter().any(|it| it.overlap(lines[token.line].span).is_some());
        token.masked = within && (token.digit_count > 0 || (token.filler && after_mask == Some(token.line)));
        after_mask = token.masked.then_some(token.line);
    }
    let (mut silenced, mut tokens) = (Vec::new(), tokens.iter());
    for line in lines {
        let mut shown: Vec<&str> = line
            .text
            .split(' ')
            .zip(&mut tokens)
            .map(|(word, it)| if it.masked { MASK } else { word })
            .collect();
        shown.dedup_by(|next, kept| *next == MASK && *kept == MASK);
        let text = shown.join(" ");
        if text != line.text {
            silenced.extend(&line.audio);
            line.text = text;
        }
    }
    union(silenced, 0)
}

/// The times of a speaker's long runs of digits. The other party's words neither add to a run nor end it.
fn runs(lines: &[Line], tokens: &[Token], speaker: Speaker) -> Vec<Span> {
    let mut runs: Vec<(Span, usize)> = Vec::new();
    let mut last: Option<&Token> = None;
    for token in tokens.iter().filter(|it| lines[it.line].speaker == speaker && !it.filler) {
        let span = lines[token.line].span;
        match (runs.last_mut(), last) {
            _ if token.digit_count == 0 => {}
            (Some((run, count)), Some(last)) if span.from_ms - run.to_ms <= RUN_PAUSE_MS_MAX => {
                // "Forty two" has two digits.
                let filled = last.round && token.digit_count < last.digit_count;
                *count += if filled { 0 } else { token.digit_count };
                run.to_ms = run.to_ms.max(span.to_ms);
            }
            _ => runs.push((span, token.digit_count)),
        }
        last = Some(token).filter(|it| it.digit_count > 0);
    }
    runs.into_iter().filter(|(_, count)| *count >= RUN_DIGIT_COUNT_MIN).map(|(span, _)| span).collect()
}

/// The times of a speaker's lines in which a cue ends.
fn cues(lines: &[Line], speaker: Speaker) -> Vec<Span> {
    let (mut said, mut spans) = (String::new(), Vec::new());
    for line in lines.iter().filter(|it| it.speaker == speaker) {
        for word in words(&line.text) {
            said.extend([" ", word.as_str()]);
            if CUES.iter().any(|cue| said.strip_suffix(cue).is_some_and(|before| before.ends_with(' '))) {
                spans.push(line.span);
            }
        }
    }
    spans
}

impl Token {
    fn of(line: usize, text: &str) -> Self {
        let parts = words(text);
        let listed = |list: &str, word: &str| list.split_whitespace().any(|it| it == word);
        let digits = |word: &str| match word.rsplit_once("und") {
            Some((_, tens)) if listed(TENS, tens) => 2,
            _ if listed(ONE_DIGIT, word) => 1,
            _ if listed(TEENS, word) || listed(TENS, word) => 2,
            _ if listed(HUNDREDS, word) => 3,
            _ => word.chars().filter(|it| it.is_numeric()).count(),
        };
        let digit_count = match parts.as_slice() {
            [tens, unit] if listed(TENS, tens) && listed(ONE_DIGIT, unit) => 2,
            _ => parts.iter().map(|it| digits(it)).sum(),
        };
        let round = parts.last().is_some_and(|it| listed(TENS, it) || listed(HUNDREDS, it));
        let filler = digit_count == 0 && parts.iter().all(|it| listed(FILLERS, it));
        Self { line, digit_count, round, filler, masked: false }
    }
}
