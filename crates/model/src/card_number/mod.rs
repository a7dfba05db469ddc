//! Masks payment card numbers in typed text.
//!
//! Typed digits are exact, so a card number is told from other numbers by its issuer, its length and its check digit
//! (ISO/IEC 7812). Spoken digits are not exact; `trunkline_speech` masks those.

#[cfg(test)]
mod recall;
#[cfg(test)]
mod tests;
mod words;

use std::ops::{Range, RangeInclusive};

use self::words::Label;
use crate::vocabulary::iban_holds;

/// PCI DSS allows the last four digits to stay, and agents need them to tell a customer's cards apart.
const KEPT_DIGIT_COUNT: usize = 4;
const CARD_LEN_MIN: usize = 14;
const CARD_LEN_MAX: usize = 19;
/// The longest separator of two groups, in characters. A quoted e-mail wraps with `\r\n> `.
const SEPARATOR_LEN_MAX: usize = 6;
/// How far a security code may be from its card number, and from the word that names it, in characters.
const CODE_DISTANCE_MAX: usize = 100;
const CODE_NAME_DISTANCE_MAX: usize = 40;
/// How many characters before and after a number are read for words that say what it is.
const WORDS_BEFORE_LEN: usize = 80;
const WORDS_AFTER_LEN: usize = 30;

/// The first four digits and the lengths of each network's cards. Visa's old 13 digits are left out: EANs and telephone
/// numbers have as many.
const ISSUERS: [(RangeInclusive<u32>, &[usize]); 25] = [
    (2200..=2204, &[16, 19]),         // Mir
    (2221..=2720, &[16]),             // Mastercard
    (3000..=3059, &[14, 16]),         // Diners Club
    (3400..=3499, &[15]),             // American Express
    (3528..=3589, &[16, 19]),         // JCB
    (3600..=3699, &[14, 16]),         // Diners Club
    (3700..=3799, &[15]),             // American Express
    (3800..=3899, &[14, 16]),         // Diners Club
    (4000..=4999, &[16, 19]),         // Visa
    (5000..=5099, &[16, 18, 19]),     // Maestro and domestic networks
    (5100..=5599, &[16]),             // Mastercard
    (5600..=5899, &[16, 18, 19]),     // Maestro
    (6011..=6011, &[16, 19]),         // Discover
    (6061..=6085, &[16]),             // RuPay
    (6200..=6599, &[16, 17, 18, 19]), // UnionPay, Maestro, Discover
    (6700..=6799, &[16, 18, 19]),     // Maestro
    (8100..=8171, &[16, 19]),         // UnionPay
    (8600..=8600, &[16]),             // Uzcard
    (9051..=9051, &[16]),             // ArCa
    (9112..=9112, &[16]),             // Belkart
    (9417..=9417, &[16]),             // Elcart
    (9704..=9704, &[16, 19]),         // Napas
    (9792..=9792, &[16]),             // Troy
    (9804..=9804, &[16]),             // Prostir
    (9860..=9860, &[16]),             // Humo
];
/// The groups in which card numbers are printed, and their halves.
const LAYOUTS: [&[usize]; 5] = [&[4, 4, 4, 4], &[4, 4, 4, 4, 3], &[4, 6, 5], &[4, 6, 4], &[8, 8]];
/// How many groups on each side of a card number show whether it is part of a longer number.
const NEIGHBOUR_COUNT_MAX: usize = 8;
/// The countries of the IBAN registry (ISO 13616), each with the length of its IBANs.
const IBAN_LENS: &str = "AD24 AE23 AL28 AT20 AZ28 BA20 BE16 BG22 BH22 BI27 BR29 BY28 CH21 CR22 CY28 CZ24 DE22 DJ27 DK18 DO28 \
    EE20 EG29 ES24 FI18 FK18 FO18 FR27 GB22 GE22 GI23 GL18 GR27 GT28 HN28 HR21 HU28 IE22 IL23 IQ23 IS26 IT27 JO30 KW30 KZ20 \
    LB28 LC32 LI21 LT20 LU20 LV21 LY25 MC27 MD24 ME22 MK19 MN20 MR27 MT31 MU30 NI28 NL18 NO15 OM23 PK24 PL28 PS29 PT25 QA29 \
    RO24 RS22 RU33 SA24 SC31 SD18 SE24 SI19 SK24 SM27 SO23 ST25 SV28 TL23 TN24 TR26 UA29 VA22 VG24 XK20 YE30";
/// The zero of each script's decimal digits. All are in the Basic Multilingual Plane, so masking keeps UTF-16 offsets.
const ZEROS: [u32; 20] = [
    0x30, 0x660, 0x6f0, 0x966, 0x9e6, 0xa66, 0xae6, 0xb66, 0xbe6, 0xc66, 0xce6, 0xd66, 0xde6, 0xe50, 0xed0,
    0xf20, 0x1040, 0x17e0, 0x1810, 0xff10,
];

/// Replaces with `*` each digit of a card number but its last four, and each digit of its security code. All other
/// characters keep their places. Takes time in proportion to the text.
pub fn mask_typed_cards(text: &str) -> String {
    let mut masked: Vec<char> = text.chars().collect();
    let text = Digits::of(masked.clone());
    let cards = text.cards();
    for card in &cards {
        let places: Vec<usize> = text.groups[card.clone()].iter().cloned().flatten().collect();
        places[..places.len() - KEPT_DIGIT_COUNT].iter().for_each(|it| masked[*it] = '*');
    }
    for (index, group) in text.groups.iter().enumerate() {
        if text.is_security_code(index, &cards) {
            masked[group.clone()].fill('*');
        }
    }
    masked.into_iter().collect()
}

/// A text and its groups of digits. A card number is a range of groups.
struct Digits {
    chars: Vec<char>,
    groups: Vec<Range<usize>>,
}

impl Digits {
    fn of(mut chars: Vec<char>) -> Self {
        // In a URL these stand for a space and for `+,-./`, and are neither digits nor letters.
        for place in 0..chars.len() {
            if matches!(chars[place..], ['%', '2', '0' | 'B'..='F' | 'b'..='f', ..]) {
                chars[place + 1..place + 3].fill('_');
            }
        }
        let mut groups = Vec::<Range<usize>>::new();
        for place in (0..chars.len()).filter(|it| digit(chars[*it]).is_some()) {
            match groups.last_mut() {
                Some(last) if last.end == place => last.end += 1,
                _ => groups.push(place..place + 1),
            }
        }
        let groups = groups.into_iter().flat_map(|it| split_off_expiry(&chars, it)).collect();
        Self { chars, groups }
    }

    /// The characters between a group and the one before it.
    fn gap(&self, index: usize) -> &[char] {
        let start = index.checked_sub(1).map_or(0, |before| self.groups[before].end);
        &self.chars[start..self.groups[index].start]
    }

    fn digits(&self, groups: Range<usize>) -> Vec<u32> {
        self.groups[groups].iter().flat_map(|it| digits_of(&self.chars[it.clone()])).collect()
    }

    /// Whether only a few characters, and no word, stand between a group and the one before it.
    fn adjoins(&self, index: usize) -> bool {
        (1..self.groups.len()).contains(&index)
            && self.gap(index).len() <= SEPARATOR_LEN_MAX
            && self.gap(index).iter().all(|it| separates(*it) || !it.is_alphabetic())
    }

    /// Whether only a usual separator stands between a group and the one before it.
    fn continues(&self, index: usize) -> bool {
        self.adjoins(index) && self.gap(index).iter().all(|it| separates(*it))
    }

    fn cards(&self) -> Vec<Range<usize>> {
        let (mut cards, mut first) = (Vec::<Range<usize>>::new(), 0);
        while first < self.groups.len() {
            if let Some(end) = self.iban_end(self.groups[first].start) {
                first = self.groups.partition_point(|it| it.start < end);
                continue;
            }
            let after_card = cards.last().is_some_and(|it| it.end == first);
            let (mut digits, mut found) = (Vec::new(), None);
            for last in (first..self.groups.len()).take_while(|it| *it == first || self.adjoins(*it)) {
                if digits.len() + self.groups[last].len() > CARD_LEN_MAX {
                    break;
                }
                digits.extend(digits_of(&self.chars[self.groups[last].clone()]));
                // The first match wins: 16 digits and a security code pass as 19 digits one time in ten.
                if is_card_number(&digits) && self.is_written_as_card(&(first..last + 1), after_card) {
                    found = Some(first..last + 1);
                    break;
                }
            }
            first = found.as_ref().map_or(first + 1, |it| it.end);
            cards.extend(found.filter(|it| !self.is_named_otherwise(it)));
        }
        cards
    }

    /// Whether the words before a number call it something else, and nothing around it speaks for a card.
    fn is_named_otherwise(&self, card: &Range<usize>) -> bool {
        let lens: Vec<usize> = self.groups[card.clone()].iter().map(|it| it.len()).collect();
        let printed = LAYOUTS.contains(&lens.as_slice());
        let (before, after) = if printed { self.neighbours(card) } else { Default::default() };
        // The first group of the whole number, of which the card may be the end.
        let first = card.start - before.iter().take_while(|it| **it == 4).count();
        let gap = self.gap(first);
        let words_before = lower_case(&gap[gap.len().saturating_sub(WORDS_BEFORE_LEN)..]);
        let named = match words::label(&words_before) {
            Some(Label::Specific) => true,
            Some(Label::General) => first == card.start && !(printed && after.is_empty()),
            Some(Label::Account) => first == card.start && !after.is_empty(),
            None => false,
        };
        if !named || words::mention_payment(&words_before) || self.is_expiry_date(card.end) {
            return false;
        }
        let has_code = (card.end..self.groups.len())
            .take(3)
            .any(|it| self.is_security_code(it, std::slice::from_ref(card)));
        !has_code && !words::mention_payment(&self.last_words(card.end - 1))
    }

    /// The words after a group; none if another number follows soon, because they may be about that one.
    fn last_words(&self, index: usize) -> String {
        let rest = &self.chars[self.groups[index].end..];
        let rest = &rest[..rest.len().min(WORDS_AFTER_LEN)];
        // A masked number counts, so that masking twice changes nothing.
        let has_number = rest.iter().any(|it| *it == '*' || digit(*it).is_some());
        if has_number { String::new() } else { lower_case(rest) }
    }

    /// One number in ten has a right check digit, so a list of numbers or two dates must not be read as one.
    fn is_written_as_card(&self, card: &Range<usize>, after_card: bool) -> bool {
        let lens: Vec<usize> = self.groups[card.clone()].iter().map(|it| it.len()).collect();
        // E.164 allows 15 digits.
        if lens.iter().sum::<usize>() <= 15 && self.gap(card.start).ends_with(&['+']) {
            return false;
        }
        let expires = self.is_expiry_date(card.end);
        if lens.len() == 1 {
            return expires || !self.is_fraction(card.start);
        }
        let gaps = || card.start + 1..card.end;
        let (usual, halves) = (gaps().all(|it| self.continues(it)), lens == [8, 8]);
        let wrapped = gaps().any(|it| self.gap(it).contains(&'\n'));
        if !LAYOUTS.contains(&lens.as_slice()) || (halves && wrapped) {
            // A line break ends a number only if none is within it.
            let apart =
                |index: usize| !self.continues(index) || (!wrapped && self.gap(index).contains(&'\n'));
            let dated = matches!(lens[..], [2, 2, 4, ..]) || gaps().any(|it| self.gap(it).contains(&'.'));
            return usual && !dated && apart(card.start) && (apart(card.end) || (wrapped && expires));
        }
        // Commas and slashes also part the items of a list.
        if !usual && (halves || gaps().any(|it| self.gap(it) != self.gap(card.start + 1))) {
            return false;
        }
        let (before, after) = self.neighbours(card);
        if halves || !usual {
            return before.first() != Some(&lens[0]) && (expires || after.first() != Some(&lens[0]));
        }
        let before_card = after.len() >= 4 && is_card_number(&self.digits(card.end..card.end + 4));
        expires || after_card || before_card || lens[1] != 4 || !make_longer_number(&before, &after)
    }

    /// The lengths of the groups before and after a card number that have its separators, nearest first.
    fn neighbours(&self, card: &Range<usize>) -> (Vec<usize>, Vec<usize>) {
        let joined = |index: &usize| (card.start + 1..card.end).any(|it| self.gap(it) == self.gap(*index));
        let before = (1..=card.start).rev().take(NEIGHBOUR_COUNT_MAX).take_while(joined);
        let after = (card.end..self.groups.len()).take(NEIGHBOUR_COUNT_MAX).take_while(joined);
        (
            before.map(|it| self.groups[it - 1].len()).collect(),
            after.map(|it| self.groups[it].len()).collect(),
        )
    }

    /// Whether an expiry date begins at a group, directly after the one before: `1228`, `12/28`, `1 2028`.
    fn is_expiry_date(&self, index: usize) -> bool {
        if !self.adjoins(index) {
            return false;
        }
        let first = self.digits(index..index + 1);
        match first.len() {
            1 | 2 => self.adjoins(index + 1) && is_expiry(&first, &self.digits(index + 1..index + 2)),
            _ => is_expiry(&first[..2], &first[2..]),
        }
    }

    /// Whether a group is the decimal places of a number. A comma also parts the cells of a CSV file, so it counts only in `0,…`.
    fn is_fraction(&self, index: usize) -> bool {
        let Some(whole) = index.checked_sub(1) else { return false };
        let is_cell =
            self.gap(whole).ends_with(&[',']) || self.chars.get(self.groups[index].end) == Some(&',');
        // An answer to numbered questions: `2.4111…` as a line of its own.
        let numbered = matches!(self.digits(whole..index)[..], [1..=9])
            && (self.groups[whole].start == 0 || self.gap(whole).ends_with(&['\n']))
            && matches!(self.chars.get(self.groups[index].end), None | Some('\r' | '\n' | ' '));
        match self.gap(index) {
            ['.'] => {
                !numbered
                    && self.groups[whole].len() <= 3
                    && !self.gap(whole).last().is_some_and(|it| it.is_alphabetic() || *it == '/')
            }
            [','] => self.digits(whole..index) == [0] && !is_cell,
            _ => false,
        }
    }

    /// The end of the IBAN whose check digits begin at a place.
    fn iban_end(&self, check_place: usize) -> Option<usize> {
        let start = check_place.checked_sub(2)?;
        let head = self.chars.get(start..start + 4)?;
        let in_word = |place: usize| self.chars.get(place).is_some_and(char::is_ascii_alphanumeric);
        let begins =
            head[..2].iter().all(char::is_ascii_alphabetic) && head[2..].iter().all(char::is_ascii_digit);
        if !begins || start.checked_sub(1).is_some_and(in_word) {
            return None;
        }
        let country: String = head[..2].iter().map(char::to_ascii_uppercase).collect();
        let len: usize =
            IBAN_LENS.split(' ').find_map(|it| it.strip_prefix(country.as_str()))?.parse().ok()?;
        let mut iban = String::new();
        for (place, it) in self.chars.iter().enumerate().skip(start) {
            if in_word(place) {
                iban.push(it.to_ascii_uppercase());
                if iban.len() == len {
                    return (!in_word(place + 1) && iban_holds(&iban)).then_some(place + 1);
                }
            } else if !it.is_whitespace() || !in_word(place + 1) {
                break;
            }
        }
        None
    }

    fn is_security_code(&self, index: usize, cards: &[Range<usize>]) -> bool {
        let (group, next) = (&self.groups[index], cards.partition_point(|it| it.end <= index));
        if !(3..=4).contains(&group.len()) || cards.get(next).is_some_and(|it| it.contains(&index)) {
            return false;
        }
        let before = next.checked_sub(1).map(|it| &cards[it]);
        let before = before.filter(|it| group.start - self.groups[it.end - 1].end <= CODE_DISTANCE_MAX);
        let near_card = before.is_some()
            || cards.get(next).is_some_and(|it| self.groups[it.start].start - group.end <= CODE_DISTANCE_MAX);
        // The 2 of `CVV2` is a group of its own.
        let versioned = index > 0 && self.chars[self.groups[index - 1].clone()] == ['2'];
        let named_from = index.checked_sub(1 + usize::from(versioned)).map_or(0, |it| self.groups[it].end);
        let named_from = named_from.max(group.start.saturating_sub(CODE_NAME_DISTANCE_MAX));
        let named = words::name_security_code(&lower_case(&self.chars[named_from..group.start]), near_card)
            || (group.len() == 3 && words::begin_with_security_code(&self.last_words(index)));
        // CVC is also the name of companies: "CVC 2024 annual report".
        let year = matches!(self.digits(index..index + 1)[..], [1, 9, _, _] | [2, 0, _, _])
            && matches!(self.chars[group.end..], [' ', letter, ..] if letter.is_alphabetic());
        (named && (near_card || !year)) || before.is_some_and(|card| self.follows_as_code(index, card))
    }

    /// Whether a group without a name stands where a security code does: after the card number or its expiry date.
    fn follows_as_code(&self, index: usize, card: &Range<usize>) -> bool {
        let lens = |groups: Range<usize>| self.groups[groups].iter().map(|it| it.len()).collect::<Vec<_>>();
        // Only American Express has 15 digits, and codes of four.
        let code_len = if lens(card.clone()).iter().sum::<usize>() == 15 { 4 } else { 3 };
        let plain = |it: &char| separates(*it) || ",;:/|(".contains(*it);
        let decimal = index + 1 < self.groups.len() && matches!(self.gap(index + 1), ['.' | ',']);
        self.groups[index].len() == code_len
            && matches!(lens(card.end..index)[..], [] | [4 | 6] | [1 | 2, 2 | 4])
            && self.gap(index).iter().all(plain)
            && !decimal
    }
}

/// Parts a card number from the expiry date and the security code that follow it without a separator.
fn split_off_expiry(chars: &[char], group: Range<usize>) -> impl Iterator<Item = Range<usize>> + use<> {
    let mut cuts = [group.end; 2];
    // At least a month follows the card number, and at most a month, a year and a code.
    if (CARD_LEN_MIN + 2..=CARD_LEN_MAX + 10).contains(&group.len()) {
        let digits: Vec<u32> = digits_of(&chars[group.clone()]).collect();
        let year_after_slash: Vec<u32> = match &chars[group.end..] {
            ['/', rest @ ..] => rest.iter().take(5).map_while(|it| digit(*it)).collect(),
            _ => Vec::new(),
        };
        let date_len = |rest: &[u32]| match rest.len() {
            2 => is_expiry(rest, &year_after_slash).then_some(2),
            len => [4, 6].into_iter().find(|it| {
                matches!(len.checked_sub(*it), Some(0 | 3 | 4)) && is_expiry(&rest[..2], &rest[2..*it])
            }),
        };
        let found = (CARD_LEN_MIN..digits.len())
            .filter(|len| is_card_number(&digits[..*len]))
            .find_map(|len| Some([len, len + date_len(&digits[len..])?]));
        cuts = found.map_or(cuts, |lens| lens.map(|it| group.start + it));
    }
    [group.start..cuts[0], cuts[0]..cuts[1], cuts[1]..group.end].into_iter().filter(|it| !it.is_empty())
}

/// The core has no clock, so any year from 2020 to 2049 counts.
fn is_expiry(month: &[u32], year: &[u32]) -> bool {
    matches!(month, [1..=9] | [0, 1..=9] | [1, 0..=2]) && matches!(year, [2..=4, _] | [2, 0, 2..=4, _])
}

/// Whether groups of these lengths make four groups of four part of a longer number, such as a parcel's. One more group does
/// not, and neither does a security code.
fn make_longer_number(before: &[usize], after: &[usize]) -> bool {
    let (last, middle) = after.split_last().map_or((0, after), |(last, middle)| (*last, middle));
    before.iter().chain(middle).all(|it| *it == 4)
        && last <= 4
        && before.len() + after.len() - usize::from(last == 3) >= 2
}

fn lower_case(chars: &[char]) -> String {
    chars.iter().collect::<String>().to_lowercase()
}

fn digits_of(chars: &[char]) -> impl Iterator<Item = u32> {
    chars.iter().filter_map(|it| digit(*it))
}

fn digit(character: char) -> Option<u32> {
    if character.is_ascii() {
        return character.to_digit(10);
    }
    ZEROS.iter().find_map(|zero| u32::from(character).checked_sub(*zero).filter(|it| *it < 10))
}

/// Spaces, dots, dashes, the mark of a quoted line, and the invisible characters that come with copied text.
fn separates(character: char) -> bool {
    character.is_whitespace()
        || matches!(
            character,
            '-' | '.' | '>' | '\u{ad}' | '\u{200b}'..='\u{2015}' | '\u{2060}' | '\u{2212}' | '\u{ff0d}'
        )
        // Japanese keyboards write the long vowel mark for a dash.
        || matches!(character, '\u{30fc}' | '\u{ff70}')
}

fn is_card_number(digits: &[u32]) -> bool {
    let issuer = digits.iter().take(4).fold(0, |sum, it| sum * 10 + it);
    // Luhn: every second digit from the right is doubled, and its digits are added.
    let weighted = |(place, it): (usize, &u32)| if place % 2 == 1 { it * 2 % 10 + it / 5 } else { *it };
    ISSUERS.iter().any(|(range, lens)| range.contains(&issuer) && lens.contains(&digits.len()))
        && digits.iter().rev().enumerate().map(weighted).sum::<u32>().is_multiple_of(10)
}
