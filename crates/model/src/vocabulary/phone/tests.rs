use proptest::prelude::*;

use super::*;

#[test]
fn a_number_is_e164_and_prints_redacted() {
    let number = PhoneNumber::parse("+49 (30) 123-456").unwrap();
    assert_eq!(number.reveal(), "+4930123456");
    assert_eq!(format!("{number} {number:?}"), "+…56 +…56");
    let sent = PhoneNumber::kept("84951234567").unwrap();
    assert_eq!((sent.reveal(), sent.is_e164(), sent.to_string()), ("84951234567", false, "…67".to_owned()));
    assert!(PhoneNumber::kept("anna").is_err() && PhoneNumber::kept("+0301234567").is_err());
    for bad in ["4930123456", "+0301234567", "+49 30 abc", "+12345", "+1234567890123456", ""] {
        assert!(PhoneNumber::parse(bad).is_err(), "{bad}");
    }
}

/// The number, with `*` if its zero was restored, or why it cannot be called.
fn read(country: &str, text: &str) -> String {
    let read = DialPlan::of_country(country).unwrap_or_default().read(text);
    match read.and_then(|it| it.number.check().map(|()| it)) {
        Ok(it) => format!("{}{}", it.number.reveal(), if it.zero_restored { "*" } else { "" }),
        Err(error) => format!("{error:?}"),
    }
}

#[test]
fn a_number_with_a_plus_is_the_same_however_and_wherever_it_is_written() {
    for (text, expected) in [
        ("+49 (0)30 23125100", "+493023125100"),
        ("+49 (030) 23125100", "+493023125100"),
        ("+4903023125100", "+493023125100"),
        ("(+49) 30/23125100", "+493023125100"),
        ("'+493023125100", "+493023125100"),
        ("+493023125100.0", "+493023125100"),
        ("tel:+49-30-23125100", "+493023125100"),
        ("\u{202a}+49\u{a0}30\u{2011}23125100\u{202c}", "+493023125100"),
        ("+49 0049 30 23125100", "+493023125100"),
        ("＋８１ ３ １２３４ ５６７８", "+81312345678"),
        ("+44 44 20 7946 0958", "+442079460958"),
        ("+1 1 212 555 0100", "+12125550100"),
        ("+7 8 912 345-67-89", "+79123456789"),
        ("+7 7 912 345-67-89", "+79123456789"),
        ("+36 06 1 234 5678", "+3612345678"),
        ("+39 02 1234 5678", "+390212345678"),
        ("+39 (0)2 1234 5678", "+390212345678"),
        ("+39 (0)347 123 4567", "+393471234567"),
        ("+49 4921 123456", "+494921123456"),
    ] {
        assert_eq!(PhoneNumber::parse(text).unwrap().reveal(), expected, "{text}");
        for country in ["", "DE", "US", "RU"] {
            assert_eq!(read(country, text), expected, "{text} in {country}");
        }
    }
}

#[test]
fn no_country_code_is_doubled_or_taken_from_an_area_code_and_a_doubt_is_refused() {
    let mut wrong = Vec::new();
    for (country, text, expected) in [
        ("SE", "468123456", "Ambiguous"),
        ("SE", "46701234567", "+46701234567"),
        ("NO", "4740612345", "+4740612345"),
        ("NO", "47612345", "+4747612345"),
        ("AT", "4315550100", "+4315550100"),
        ("IN", "9198765432", "+919198765432*"),
        ("IN", "919876543210", "+919876543210"),
        ("BR", "55991234567", "+5555991234567"),
        ("IT", "3931234567", "+393931234567"),
        ("IT", "390212345678", "+390212345678"),
        ("IT", "212345678.0", "+390212345678*"),
        ("IT", "551234567", "Ambiguous"),
        ("IT", "807461709", "Ambiguous"),
        ("PL", "48 364 12 29", "+48483641229"),
        ("DE", "49211234567", "Ambiguous"),
        ("DE", "049 30 23125100", "Ambiguous"),
        ("DE", "+49 49 30 23125100", "Ambiguous"),
        ("DE", "49 (0)30 23125100", "+493023125100"),
        ("DE", "(0)30 23125100", "+493023125100"),
        ("DE", "0044 (0)20 7946 0958", "+442079460958"),
        ("DE", "+49 30 23125100/101", "Several"),
        ("RU", "8121234567", "+78121234567"),
        ("RU", "8 10 49 30 23125100", "+493023125100"),
        ("RU", "+7 812 123 45 678", "Impossible"),
        ("KZ", "+7 747 123 45 678", "Impossible"),
        ("US", "1 876 555 0100", "+18765550100"),
        ("", "0049 30 23125100", "+493023125100"),
        ("", "493023125100", "NoPlus"),
    ] {
        let said = read(country, text);
        wrong.extend((said != expected).then(|| format!("{text}: {said}")));
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}

#[test]
fn a_stored_number_keeps_its_digits_and_is_found_by_the_number_that_was_meant() {
    for (number, stored) in [
        ("+493023125100", &["+4903023125100"][..]),
        ("+442079460958", &["+4402079460958", "+44442079460958"]),
        ("+74951234567", &["+784951234567", "+774951234567"]),
        // With a zero or a second 39, these digits are other people's numbers.
        ("+393471234567", &[]),
    ] {
        let decoded: Vec<_> = stored.iter().map(|it| PhoneNumber::stored(it).unwrap()).collect();
        assert_eq!(decoded.iter().map(PhoneNumber::reveal).collect::<Vec<_>>(), stored);
        assert_eq!(PhoneNumber::parse(number).unwrap().legacy_forms(), decoded, "{number}");
    }
}

proptest! {
    #[test]
    fn a_number_that_was_read_reads_as_itself(
        country in "|DE|IT|RU|US|HU|JM|JP",
        text in r"(\+|00|0|8|)(49|39|7|1|36|81|)(\(0\)|0|8|49|)[0-9]{0,11}[0-9 /.()+E０é]{0,3}",
    ) {
        for plan in [DialPlan::of_country(&country).unwrap_or_default(), DialPlan::configured("49", "0", "00")] {
            if let Ok(ReadNumber { number, .. }) = plan.read(&text) {
                prop_assert_eq!(PhoneNumber::parse(number.reveal()), Ok(number));
            }
        }
    }
}
