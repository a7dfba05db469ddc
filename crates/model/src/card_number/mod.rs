//! Masks payment card numbers in typed text. Every service calls [`mask_typed_cards`] before it stores what a person wrote.
//!
//! Typed digits are exact, so a card number is told from other numbers by its issuer, its length and its check digit
//! (ISO/IEC 7812). Spoken digits are not exact; `trunkline_speech` masks those.

#[cfg(test)]
mod tests;

use std::ops::{Range, RangeInclusive};

use crate::vocabulary::iban_holds;

/// PCI DSS allows the last four digits to stay, and agents need them to tell a customer's cards apart.
const KEPT_DIGIT_COUNT: usize = 4;
const CARD_LEN_MAX: usize = 19;
/// The longest separator of two groups, in characters. A quoted e-mail wraps with `\r\n> `.
const SEPARATOR_LEN_MAX: usize = 6;
/// How far a security code may be from its card number, and from the word that names it, in characters.
const CODE_DISTANCE_MAX: usize = 100;
const CODE_NAME_DISTANCE_MAX: usize = 30;

/// The first four digits and the lengths of each network's cards. Visa's old 13 digits are left out: EANs and telephone
/// numbers have as many.
const ISSUERS: [(RangeInclusive<u32>, &[usize]); 19] = [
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
    (9792..=9792, &[16]),             // Troy
];
/// The groups in which card numbers are printed, and their halves.
const LAYOUTS: [&[usize]; 5] = [&[4, 4, 4, 4], &[4, 4, 4, 4, 3], &[4, 6, 5], &[4, 6, 4], &[8, 8]];
/// The zero of each script's decimal digits. All are in the Basic Multilingual Plane, so masking keeps UTF-16 offsets.
const ZEROS: [u32; 20] = [
    0x30, 0x660, 0x6f0, 0x966, 0x9e6, 0xa66, 0xae6, 0xb66, 0xbe6, 0xc66, 0xce6, 0xd66, 0xde6, 0xe50, 0xed0,
    0xf20, 0x1040, 0x17e0, 0x1810, 0xff10,
];
/// Words that name a card's security code wherever they stand, and words that do so only near a card number.
const CODE_NAMES: [&str; 4] = ["cvv", "cvc", "cvn", "kartenprüfnummer"];
const CODE_NAMES_NEAR_CARD: [&str; 9] =
    ["code", "cid", "csc", "back", "код", "обороте", "sicherheitscode", "prüfziffer", "prüfnummer"];

/// Replaces with `*` each digit of a card number but its last four, and each digit of its security code. All other
/// characters keep their places. Takes time in proportion to the text.
pub fn mask_typed_cards(text: &str) -> String {
    let text = Digits::of(text);
    let cards = text.cards();
    let mut masked = text.chars.clone();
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
    fn of(text: &str) -> Self {
        let (chars, mut groups) = (text.chars().collect::<Vec<_>>(), Vec::<Range<usize>>::new());
        for place in (0..chars.len()).filter(|it| digit(chars[*it]).is_some()) {
            match groups.last_mut() {
                Some(last) if last.end == place => last.end += 1,
                _ => groups.push(place..place + 1),
            }
        }
        Self { chars, groups }
    }

    /// The characters between a group and the one before it.
    fn gap(&self, index: usize) -> &[char] {
        let start = index.checked_sub(1).map_or(0, |before| self.groups[before].end);
        &self.chars[start..self.groups[index].start]
    }

    /// Whether only a separator stands between a group and the one before it.
    fn continues(&self, index: usize) -> bool {
        (1..self.groups.len()).contains(&index)
            && self.gap(index).len() <= SEPARATOR_LEN_MAX
            && self.gap(index).iter().all(|it| separates(*it))
    }

    fn cards(&self) -> Vec<Range<usize>> {
        let (mut cards, mut first) = (Vec::new(), 0);
        while first < self.groups.len() {
            if let Some(end) = self.iban_end(self.groups[first].start) {
                first = self.groups.partition_point(|it| it.start < end);
                continue;
            }
            let (mut digits, mut found) = (Vec::new(), None);
            for last in (first..self.groups.len()).take_while(|it| *it == first || self.continues(*it)) {
                if digits.len() + self.groups[last].len() > CARD_LEN_MAX {
                    break;
                }
                digits.extend(self.chars[self.groups[last].clone()].iter().filter_map(|it| digit(*it)));
                // The first match wins: 16 digits and a security code pass as 19 digits one time in ten.
                if is_card_number(&digits) && self.is_written_as_card(first..last + 1, digits.len()) {
                    found = Some(first..last + 1);
                    break;
                }
            }
            first = found.as_ref().map_or(first + 1, |it| it.end);
            cards.extend(found);
        }
        cards
    }

    /// One number in ten has a right check digit, so a list of numbers or two dates must not be read as one.
    fn is_written_as_card(&self, card: Range<usize>, digit_count: usize) -> bool {
        // E.164 allows 15 digits.
        if digit_count <= 15 && self.gap(card.start).ends_with(&['+']) {
            return false;
        }
        let lens: Vec<usize> = self.groups[card.clone()].iter().map(|it| it.len()).collect();
        let apart = |index: usize| !self.continues(index) || self.gap(index).contains(&'\n');
        let dated = matches!(lens[..], [2, 2, 4, ..])
            || (card.start + 1..card.end).any(|it| self.gap(it).contains(&'.'));
        lens.len() == 1
            || LAYOUTS.contains(&lens.as_slice())
            || (apart(card.start) && apart(card.end) && !dated)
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
        let mut iban = String::new();
        for (place, it) in self.chars.iter().enumerate().skip(start) {
            // ISO 13616 allows 34 characters, in groups of four. Norway's 15 are the fewest.
            if in_word(place) && iban.len() < 34 {
                iban.push(it.to_ascii_uppercase());
                if iban.len() >= 15 && !in_word(place + 1) && iban_holds(&iban) {
                    return Some(place + 1);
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
        let words = self.chars[named_from..group.start].iter().collect::<String>().to_lowercase();
        let named = words
            .split(|it: char| !it.is_alphabetic())
            .any(|it| CODE_NAMES.contains(&it) || (near_card && CODE_NAMES_NEAR_CARD.contains(&it)));
        named || before.is_some_and(|card| self.follows_as_code(index, card))
    }

    /// Whether a group without a name stands where a security code does: after the card number or its expiry date.
    fn follows_as_code(&self, index: usize, card: &Range<usize>) -> bool {
        let lens = |groups: Range<usize>| self.groups[groups].iter().map(|it| it.len()).collect::<Vec<_>>();
        // Only American Express has 15 digits, and codes of four.
        let code_len = if lens(card.clone()).iter().sum::<usize>() == 15 { 4 } else { 3 };
        let plain = |it: &char| separates(*it) || ",;:/|(".contains(*it);
        let decimal = index + 1 < self.groups.len() && matches!(self.gap(index + 1), ['.' | ',']);
        self.groups[index].len() == code_len
            && matches!(lens(card.end..index)[..], [] | [4] | [1 | 2, 2 | 4])
            && self.gap(index).iter().all(plain)
            && !decimal
    }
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
}

fn is_card_number(digits: &[u32]) -> bool {
    let issuer = digits.iter().take(4).fold(0, |sum, it| sum * 10 + it);
    // Luhn: every second digit from the right is doubled, and its digits are added.
    let weighted = |(place, it): (usize, &u32)| if place % 2 == 1 { it * 2 % 10 + it / 5 } else { *it };
    ISSUERS.iter().any(|(range, lens)| range.contains(&issuer) && lens.contains(&digits.len()))
        && digits.iter().rev().enumerate().map(weighted).sum::<u32>().is_multiple_of(10)
}
