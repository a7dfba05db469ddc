//! Masks card numbers in a transcript, and says which audio holds them.
//!
//! The Luhn check is of no use here: speech recognition drops and adds digits. So many digits in a short time are a card number,
//! unless the words around them say what else they are.

use std::ops::Range;

use crate::audio::Speaker;
use crate::numbers::{NumberKind, REFERENCE_DIGIT_COUNT_MAX, Token, count_repeats, find_counts, tokens};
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
/// So many words may stand between "order number" and its digits: "yes, it is".
const LEAD_IN_COUNT_MAX: usize = 3;
/// Poland's IBANs have 26 digits. A longer run may hold a card number too.
const IBAN_DIGIT_COUNT_MAX: usize = 26;

#[derive(Clone, Copy, PartialEq, Eq)]
enum Cue {
    /// Card data follows.
    CardData,
    /// A card is mentioned. A visa may also be a permit, so this alone masks nothing.
    Card,
    Phone,
    /// The name of a number that is no card's, such as an order's.
    Reference,
    Iban,
}

impl Cue {
    fn is_about_card(self) -> bool {
        matches!(self, Self::CardData | Self::Card)
    }
}

const CUES: [(Cue, &str); 5] = [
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
    (
        Cue::Reference,
        "order number,order id,booking number,booking reference,reference number,invoice number,ticket number,\
        customer number,policy number,tracking number,postcode,post code,postal code,zip code,\
        номер заказа,номер брони,номер договора,номер заявки,индекс,\
        bestellnummer,buchungsnummer,kundennummer,rechnungsnummer,sendungsnummer,postleitzahl",
    ),
    (Cue::Iban, "iban,ибан"),
];

/// A word of the call.
struct SpokenWord<'a> {
    token: Token<'a>,
    line: usize,
    /// Its own time, or else that of its line.
    span: Span,
    audio: &'a [Span],
    /// The last cue of either party since the speaker's previous word.
    follows: Option<Cue>,
    masked: bool,
}

impl SpokenWord<'_> {
    /// Whether its digits count towards a card number.
    fn counts(&self) -> bool {
        self.token.numeric && self.token.kind == NumberKind::Unknown
    }
}

/// Masks both parties' digits from the start of a card number, or from words such as "security code", until 30 s afterwards.
/// `lines` are in order of time. Returns the audio to silence.
pub fn mask_card_numbers(lines: &mut [Line]) -> Vec<Span> {
    let mut speakers = [Speaker::Customer, Speaker::Agent].map(|it| words_of(lines, it));
    let cues = speakers.each_mut().map(|it| cues_in(it));
    for (listener, heard) in speakers.iter_mut().rev().zip(&cues) {
        for (span, cue) in heard {
            if let Some(answer) = listener.iter_mut().find(|it| it.span.from_ms > span.from_ms) {
                answer.follows = Some(*cue);
            }
        }
    }
    let mut cues = cues.concat();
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
            said.push(SpokenWord { token, line: index, span, audio, follows: None, masked: false });
        }
    }
    let mut tokens: Vec<_> = said.iter_mut().map(|it| &mut it.token).collect();
    count_repeats(&mut tokens);
    find_counts(&mut tokens);
    said
}

/// The cues of one speaker, each with the time of its last word. Marks the words that follow them.
fn cues_in(said: &mut [SpokenWord<'_>]) -> Vec<(Span, Cue)> {
    let (mut text, mut cues, mut last) = (String::new(), Vec::new(), None);
    for word in said {
        word.follows = last.take();
        for part in &word.token.parts {
            text.extend([" ", part.as_str()]);
            let ends = |cue: &str| text.strip_suffix(cue).is_some_and(|before| before.ends_with(' '));
            for (cue, _) in CUES.iter().filter(|(_, list)| list.split(',').any(ends)) {
                cues.push((word.span, *cue));
                last = Some(*cue);
            }
        }
    }
    cues
}

/// The cues of both parties in the window before a word.
fn cues_before(cues: &[(Span, Cue)], word: Span) -> impl DoubleEndedIterator<Item = (Span, Cue)> {
    cues.iter()
        .copied()
        .filter(move |(it, _)| it.from_ms <= word.to_ms && word.from_ms - it.to_ms <= WINDOW_MS)
}

/// Reads each unbroken run of digits: a homophone within it is a digit, and it may be a telephone number or a reference.
/// A cue ends a run, so the answers to two questions are two numbers. All digits that remain unknown count together.
fn read_runs(said: &mut [SpokenWord<'_>], cues: &[(Span, Cue)]) {
    // Four capitals are the bank code of an IBAN.
    let in_run =
        |it: &Token<'_>| it.numeric || it.is_homophone() || it.is_filler() || it.capital_count() == 4;
    let unbroken = |one: &SpokenWord<'_>, next: &SpokenWord<'_>| {
        in_run(&one.token)
            && in_run(&next.token)
            && next.follows.is_none()
            && next.span.from_ms - one.span.to_ms <= PAUSE_MS_MAX
    };
    let (mut runs, mut start) = (Vec::new(), 0);
    for run in said.chunk_by(unbroken) {
        let ends = run.iter().position(SpokenWord::counts).zip(run.iter().rposition(SpokenWord::counts));
        runs.extend(ends.map(|(first, last)| start + first..start + last + 1));
        start += run.len();
    }
    for Range { start, end } in runs {
        let (before, run) = said[..end].split_at_mut(start);
        for word in run.iter_mut().filter(|it| !it.token.numeric && it.token.is_homophone()) {
            (word.token.numeric, word.token.digit_count) = (true, 1);
        }
        if let Some(len) = phone_number_len(before, run, cues) {
            run[..len].iter_mut().for_each(|it| it.token.kind = NumberKind::Harmless);
        } else if is_announced(before, run, cues) {
            let digits = run.iter_mut().filter(|it| it.counts());
            digits.for_each(|it| it.token.kind = NumberKind::Labelled);
        }
    }
}

fn digit_count(words: &[SpokenWord<'_>]) -> usize {
    words.iter().map(|it| it.token.digit_count).sum()
}

/// Whether the words have enough unknown digits for a card's first group.
fn has_group<'a>(words: impl Iterator<Item = &'a SpokenWord<'a>>) -> bool {
    words.filter(|it| it.counts()).map(|it| it.token.digit_count).sum::<usize>() >= CUED_DIGIT_COUNT_MIN
}

/// How many words at the start of a run are a telephone number.
fn phone_number_len(
    before: &[SpokenWord<'_>],
    run: &[SpokenWord<'_>],
    cues: &[(Span, Cue)],
) -> Option<usize> {
    let start = &run[0].token;
    let international = start.text.starts_with('+');
    let last_cue = cues_before(cues, run[0].span).rfind(|(_, it)| *it == Cue::Phone || it.is_about_card());
    // After a group of other digits, the run may be the rest of a card number.
    let asked_for = last_cue.is_some_and(|(asked, cue)| {
        cue == Cue::Phone && !has_group(before.iter().rev().take_while(|it| it.span.from_ms >= asked.to_ms))
    });
    if !international && !asked_for {
        return None;
    }
    if international || start.text.starts_with('0') || start.is("zero null ноль") {
        // No card has such a prefix. So the number may be as long as the shortest cards', and another may follow in the next line.
        let line_ends =
            (1..=run.len()).filter(|it| run.get(*it).is_none_or(|next| next.line != run[*it - 1].line));
        let mut lens = line_ends.filter(|it| (10..=13).contains(&digit_count(&run[..*it])));
        let shortest = lens.next();
        return lens.find(|it| *it == run.len()).or(shortest);
    }
    (10..=11).contains(&digit_count(run)).then_some(run.len())
}

/// Whether a run is an IBAN or a reference that either party has named, while neither speaks of a card.
fn is_announced(before: &[SpokenWord<'_>], run: &[SpokenWord<'_>], cues: &[(Span, Cue)]) -> bool {
    let recent = || cues_before(cues, run[0].span).map(|(_, cue)| cue);
    // After a group of other digits, the run may be the rest of a card number.
    let near = before.iter().rev().take_while(|it| run[0].span.from_ms - it.span.to_ms <= PAUSE_MS_MAX);
    if recent().any(Cue::is_about_card) || has_group(near) {
        return false;
    }
    let count = digit_count(run);
    let spelled =
        before.iter().rev().take(2).map(|it| it.token.capital_count()).take_while(|it| (1..=2).contains(it));
    let has_country = run[0].token.capital_count() == 2 || spelled.sum::<usize>() >= 2;
    if has_country && recent().any(|it| it == Cue::Iban) {
        return count <= IBAN_DIGIT_COUNT_MAX;
    }
    let lead_in = before.iter().rev().take(LEAD_IN_COUNT_MAX).take_while(|it| !it.token.numeric);
    let named = run[..1].iter().chain(lead_in).find_map(|it| it.follows) == Some(Cue::Reference)
        && recent().any(|it| it == Cue::Reference);
    // Most cards have 15 or 16 digits, and a short reference with a card after it has more than 18.
    let long = matches!(count, 12..=14 | 17 | 18) && run[0].line == run[run.len() - 1].line;
    named && (count <= REFERENCE_DIGIT_COUNT_MAX || long)
}

/// The times in which a speaker says enough digits for a card number, with any words between them. Each speaker is counted
/// alone, or a number that is read back would count twice.
fn card_numbers(said: &[SpokenWord<'_>], cues: &[(Span, Cue)]) -> Vec<Span> {
    let digits: Vec<&SpokenWord<'_>> = said.iter().filter(|it| it.counts()).collect();
    let mut found = Vec::new();
    for near in digits.chunk_by(|one, next| next.span.from_ms - one.span.to_ms <= PAUSE_MS_MAX) {
        for (index, first) in near.iter().enumerate() {
            let cued = cues_before(cues, first.span).any(|(_, it)| it.is_about_card());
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
