//! Masks card numbers in a transcript, and says which audio holds them.
//!
//! The Luhn check is of no use here: speech recognition drops and adds digits. So many digits in a short time are a card number,
//! unless the words around them say what else they are.

use crate::audio::Speaker;
use crate::numbers::{NumberKind, Token, count_repeats, tokens};
use crate::piece::Line;
use crate::spans::{Span, union};

/// What stands in a transcript for masked words.
pub const MASK: &str = "****";

/// The shortest card numbers have 12 digits (ISO/IEC 7812). Once a card is mentioned, one group is enough.
const DIGIT_COUNT_MIN: usize = 12;
const CUED_DIGIT_COUNT_MIN: usize = 4;
/// The time in which a speaker's digits are counted, and for which a cue lowers their count.
const WINDOW_MS: i64 = 60_000;
/// Digits further apart belong to different numbers.
const PAUSE_MS_MAX: i64 = 30_000;
/// Expiry date and security code follow the number.
const AFTERWARDS_MS: i64 = 30_000;
/// A cue may follow its digits: "737 is the security code".
const BEFORE_CUE_MS: i64 = 5_000;
/// So many words between two masked digits of a sentence are taken for misheard digits.
const MISHEARD_COUNT_MAX: usize = 2;

#[derive(Clone, Copy, PartialEq, Eq)]
enum Cue {
    /// Card data follows.
    CardData,
    /// A card is mentioned. A visa may also be a permit, so this alone masks nothing.
    Card,
    Phone,
}

const CUES: [(Cue, &str); 3] = [
    (
        Cue::CardData,
        "card number,long number,security code,verification code,cvv,cvc,cvv2,cvc2,expiry date,expiration date,\
        back of your card,back of the card,digits on the back,numbers on the back,sixteen digits,16 digits,sixteen digit,16 digit,\
        номер карты,номер вашей карты,длинный номер,код безопасности,срок действия карты,цифры на обороте,\
        kartennummer,kreditkartennummer,lange nummer,prüfziffer,prüfnummer,kartenprüfnummer,sicherheitscode",
    ),
    (
        Cue::Card,
        "visa,mastercard,master card,maestro,amex,american express,diners,discover card,unionpay,union pay,jcb,\
        credit card,debit card,my card,by card,виза,визой,мастеркард,маэстро,карта мир,картой,kreditkarte,visakarte",
    ),
    (
        Cue::Phone,
        "phone,telephone,mobile,call me,call you,reach me,reach you,телефон,телефона,мобильный,перезвоните,позвоните,\
        telefonnummer,rufnummer,handynummer,erreichen",
    ),
];

/// A word of the call.
struct SpokenWord<'a> {
    token: Token<'a>,
    line: usize,
    /// Its own time, or else that of its line.
    span: Span,
    audio: &'a [Span],
    masked: bool,
}

/// Masks both parties' digits from the start of a card number, or from words such as "security code", until 30 s afterwards.
/// `lines` are in order of time. Returns the audio to silence.
pub fn mask_card_numbers(lines: &mut [Line]) -> Vec<Span> {
    let mut speakers = [Speaker::Customer, Speaker::Agent].map(|it| words_of(lines, it));
    let mut cues: Vec<(Span, Cue)> = speakers.iter().flat_map(|it| cues_in(it)).collect();
    cues.sort_by_key(|(span, _)| span.from_ms);
    let announced = cues.iter().filter(|(_, cue)| *cue == Cue::CardData);
    let mut windows: Vec<Span> =
        announced.map(|(it, _)| Span::new(it.from_ms - BEFORE_CUE_MS, it.to_ms)).collect();
    for said in &mut speakers {
        read_runs(said, &cues);
        windows.extend(card_numbers(said, &cues));
    }
    windows.iter_mut().for_each(|it| it.to_ms += AFTERWARDS_MS);
    let windows = union(windows, 0);
    let (mut silenced, mut texts) = (Vec::new(), Vec::new());
    for said in &mut speakers {
        mask(said, &windows);
        silenced.extend(said.iter().filter(|it| it.masked).flat_map(|it| it.audio));
        for line in said.chunk_by(|one, next| one.line == next.line) {
            let mut shown: Vec<&str> =
                line.iter().map(|it| if it.masked { MASK } else { it.token.text }).collect();
            shown.dedup_by(|next, kept| *next == MASK && *kept == MASK);
            texts.push((line[0].line, shown.join(" ")));
        }
    }
    for (index, text) in texts {
        lines[index].text = text;
    }
    union(silenced, 0)
}

fn words_of(lines: &[Line], speaker: Speaker) -> Vec<SpokenWord<'_>> {
    let mut said = Vec::new();
    for (index, line) in lines.iter().enumerate().filter(|(_, it)| it.speaker == speaker) {
        for (place, token) in tokens(&line.text).into_iter().enumerate() {
            let time = line.word_times.get(place).and_then(Option::as_ref);
            let (span, audio) = time.map_or((line.span, &line.audio), |it| (it.span, &it.audio));
            said.push(SpokenWord { token, line: index, span, audio, masked: false });
        }
    }
    count_repeats(&mut said.iter_mut().map(|it| &mut it.token).collect::<Vec<_>>());
    said
}

/// The cues of one speaker, each with the time of its last word.
fn cues_in(said: &[SpokenWord<'_>]) -> Vec<(Span, Cue)> {
    let (mut text, mut cues) = (String::new(), Vec::new());
    for word in said {
        for part in &word.token.parts {
            text.extend([" ", part.as_str()]);
            let ends = |cue: &str| text.strip_suffix(cue).is_some_and(|before| before.ends_with(' '));
            cues.extend(
                CUES.iter().filter(|(_, list)| list.split(',').any(ends)).map(|(cue, _)| (word.span, *cue)),
            );
        }
    }
    cues
}

/// The cues of both parties in the window before a word.
fn cues_before(cues: &[(Span, Cue)], word: Span) -> impl Iterator<Item = Cue> {
    let recent =
        cues.iter().filter(move |(it, _)| it.from_ms <= word.to_ms && word.from_ms - it.to_ms <= WINDOW_MS);
    recent.map(|(_, cue)| *cue)
}

/// Reads each unbroken run of digits: a homophone within it is a digit, and it may be a telephone number.
fn read_runs(said: &mut [SpokenWord<'_>], cues: &[(Span, Cue)]) {
    let in_run = |it: &SpokenWord<'_>| it.token.numeric || it.token.is_homophone() || it.token.is_filler();
    let unbroken = |one: &SpokenWord<'_>, next: &SpokenWord<'_>| {
        in_run(one) && in_run(next) && next.span.from_ms - one.span.to_ms <= PAUSE_MS_MAX
    };
    for run in said.chunk_by_mut(unbroken) {
        let unknown = |it: &SpokenWord<'_>| it.token.numeric && it.token.kind == NumberKind::Unknown;
        let (Some(first), Some(last)) = (run.iter().position(unknown), run.iter().rposition(unknown)) else {
            continue;
        };
        let run = &mut run[first..=last];
        for word in run.iter_mut().filter(|it| !it.token.numeric && it.token.is_homophone()) {
            (word.token.numeric, word.token.digit_count) = (true, 1);
        }
        let start = &run[0].token;
        let (international, national) =
            (start.text.starts_with('+'), start.text.starts_with('0') || start.is("zero null ноль"));
        // With a prefix that no card has, a telephone number may be as long as the shortest card numbers.
        let lens = if international || national { 10..=13 } else { 10..=11 };
        let asked_for = cues_before(cues, run[0].span).last() == Some(Cue::Phone);
        if (international || asked_for)
            && lens.contains(&run.iter().map(|it| it.token.digit_count).sum::<usize>())
        {
            run.iter_mut().for_each(|it| it.token.kind = NumberKind::Harmless);
        }
    }
}

/// The times in which a speaker says enough digits for a card number, with any words between them. Each speaker is counted
/// alone, or a number that is read back would count twice.
fn card_numbers(said: &[SpokenWord<'_>], cues: &[(Span, Cue)]) -> Vec<Span> {
    let digits: Vec<&SpokenWord<'_>> =
        said.iter().filter(|it| it.token.numeric && it.token.kind == NumberKind::Unknown).collect();
    let mut found = Vec::new();
    for near in digits.chunk_by(|one, next| next.span.from_ms - one.span.to_ms <= PAUSE_MS_MAX) {
        for (index, first) in near.iter().enumerate() {
            let cued = cues_before(cues, first.span).any(|it| it != Cue::Phone);
            let (mut count, mut span) = (0, first.span);
            for it in near[index..].iter().take_while(|it| it.span.from_ms - first.span.to_ms <= WINDOW_MS) {
                count += it.token.digit_count;
                span.to_ms = span.to_ms.max(it.span.to_ms);
            }
            if count >= if cued { CUED_DIGIT_COUNT_MIN } else { DIGIT_COUNT_MIN } {
                found.push(span);
            }
        }
    }
    found
}

/// Masks one speaker's digits in the windows, and the words beside them that may be misheard digits.
fn mask(said: &mut [SpokenWord<'_>], windows: &[Span]) {
    let within = |word: &SpokenWord<'_>| {
        windows.iter().any(|it| it.from_ms <= word.span.to_ms && word.span.from_ms <= it.to_ms)
    };
    for word in said.iter_mut() {
        word.masked = word.token.numeric && word.token.kind != NumberKind::Harmless && within(word);
    }
    for line in said.chunk_by_mut(|one, next| one.line == next.line) {
        let forwards = (1..line.len()).map(|it| (it, it - 1));
        for (index, beside) in forwards.chain((1..line.len()).rev().map(|it| (it - 1, it))) {
            line[index].masked |= line[beside].masked && line[index].token.is_homophone();
        }
        let masked: Vec<usize> = (0..line.len()).filter(|it| line[*it].masked).collect();
        for pair in masked.windows(2).filter(|it| it[1] - it[0] <= MISHEARD_COUNT_MAX + 1) {
            if !line[pair[0]].token.ends_sentence() {
                line[pair[0]..pair[1]].iter_mut().for_each(|it| it.masked = true);
            }
        }
    }
}
