//! Recall and false masks on a table of messages. `docs/configure/speech-analytics.md` has the figures.
//!
//! Each `#` of a message is a random digit, and `L` the Luhn digit of the digits since the last letter or `_`, which is left out.

use super::mask_typed_cards;
use crate::kernel::Rng;

const CARD_COUNT_EACH: usize = 5;
const OTHER_COUNT_EACH: usize = 20;

const CARDS: [&str; 32] = [
    "4##############L",
    "My card is 4### #### #### ###L, thanks",
    "51##-####-####-###L exp 12/28",
    "Amex 37## ###### ####L",
    "Diners 36## ###### ###L",
    "Карта 2200 #### #### ###L",
    "мир 2202###########L",
    "Humo 9860 #### #### ###L",
    "9112 #### #### ###L белкарт",
    "Элкарт 9417###########L",
    "8600 #### #### ###L",
    "Meine Kreditkarte: 53##.####.####.###L",
    "UnionPay 62## #### #### #### ##L",
    "3530 #### #### ###L",
    "6011###########L",
    "Name: Ada\n2._4##############L\nMay",
    "4### ####\r\n> #### ###L",
    "4# ## ## ## ## ## ## #L",
    "4###/####/####/###L",
    "https://shop.example/pay?n=4##############L&x",
    "Please charge my account 4##############L",
    "Put it on my account 4### #### #### ###L",
    "Верните деньги на счёт 2200###########L",
    "Карта для заказа: 4##############L",
    "For the order use 4##############L",
    "Thanks for the parcel. 4### #### #### ###L",
    "order 4##############L 12/28",
    "Erstattung der Bestellung: 52#############L",
    "My account number is 4##############L",
    // The label hides it, and nothing speaks for a card.
    "for the policy: 4### #### #### ###L",
    // A typing error.
    "card 4### #### #### ##L",
    "card 4### #### #### ####L",
];

const OTHERS: [&str; 36] = [
    "Мой расчётный счёт 4081 7810 #### #### ####",
    "счёт 4070 2810 #### #### ####",
    "р/с 40817810############",
    "Лицевой счёт ################",
    "Полис ОМС 5### #### #### ###L",
    "полис №5##############L",
    "Трек-номер посылки 30###########L",
    "Номер заказа ################",
    "ИНН ############",
    "ОГРНИП 3##############",
    "СНИЛС ###-###-### ##",
    "УИН 188#################",
    "Tracking number 9400 #### #### #### #### ##",
    "tracking: 6##############L",
    "My order number is 4###############",
    "Order 302-#######-#######",
    "Policy no. 5### #### #### ###L",
    "IMEI 35############L",
    "SIM 8949##############L",
    "Serial number: 4###-####-####-####",
    "Invoice ##############",
    "Call me on +49 171 ### ####",
    "+7 (9##) ###-##-##",
    "EAN 4############",
    "Booking reference ################",
    "Gutscheincode 6### #### #### ###L",
    "Sendungsnummer 00340###############",
    "Meine Kundennummer ist 5###############",
    "Zählernummer 4###############",
    "at 17###########",
    "from 0#.0#.2027 to 1#.0#.2027",
    "rate 0.################",
    // Nothing says what these are.
    "################",
    "#### #### #### ####",
    "It is ##############",
    "5### #### #### ###L",
];

fn message(pattern: &str, rng: &mut Rng) -> String {
    let (mut text, mut digits) = (String::new(), Vec::new());
    for it in pattern.chars() {
        let doubled = |(place, it): (usize, &u32)| if place % 2 == 0 { it * 2 % 10 + it / 5 } else { *it };
        let digit = match it {
            '#' => Some(rng.below(10) as u32),
            'L' => Some((10 - digits.iter().rev().enumerate().map(doubled).sum::<u32>() % 10) % 10),
            _ => it.to_digit(10),
        };
        match digit {
            Some(digit) => digits.push(digit),
            None if it.is_alphabetic() || it == '_' => digits.clear(),
            None => {}
        }
        text.push(digit.and_then(|it| char::from_digit(it, 10)).unwrap_or(it));
    }
    text.replace('_', "")
}

/// The patterns of which a message is not treated as `masked` says, each with how many.
fn exceptions(patterns: &[&'static str], count_each: usize, masked: bool) -> Vec<(&'static str, usize)> {
    let mut rng = Rng(1);
    let mut wrong = |pattern: &str| {
        let stored = mask_typed_cards(&message(pattern, &mut rng));
        let star_count = stored.matches('*').count();
        if masked { star_count < 10 } else { star_count > 0 }
    };
    let counted = patterns.iter().map(|it| (*it, (0..count_each).filter(|_| wrong(it)).count()));
    counted.filter(|(_, count)| *count > 0).collect()
}

#[test]
fn of_160_cards_only_those_with_a_label_or_a_typing_error_stay() {
    assert_eq!(exceptions(&CARDS, CARD_COUNT_EACH, true), [29, 30, 31].map(|it| (CARDS[it], 5)));
}

#[test]
fn of_720_other_numbers_only_some_without_a_label_are_masked() {
    assert_eq!(exceptions(&OTHERS, OTHER_COUNT_EACH, false), [("5### #### #### ###L", 17)]);
}
