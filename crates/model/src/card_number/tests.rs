use super::mask_typed_cards;
use crate::kernel::Rng;

#[test]
fn typed_card_numbers_and_their_security_codes_are_masked() {
    for (typed, stored) in [
        ("4111111111111111", "************1111"),
        ("Visa5555-5555-5555-4444.", "Visa****-****-****-4444."),
        ("3782 822463 10005 1234", "**** ****** *0005 ****"),
        ("> 4111 1111 11\r\n> 11 1111", "> **** **** **\r\n> ** 1111"),
        ("41 11 11 11 11 11 11 11\n12/28", "** ** ** ** ** ** 11 11\n12/28"),
        ("4111\u{a0}1111–1111.1111", "****\u{a0}****–****.1111"),
        ("卡号４１１１１１１１１１１１１１１１", "卡号************１１１１"),
        ("٤١١١ ١١١١ ١١١١ ١١١١", "**** **** **** ١١١١"),
        ("order 77 4111 1111 1111 1111 737", "order 77 **** **** **** 1111 ***"),
        ("4111111111111111 exp 12/2028 737", "************1111 exp 12/2028 ***"),
        ("4111111111111111|12|28|737", "************1111|12|28|***"),
        ("Код 737, карта 2200 0000 0000 0004", "Код ***, карта **** **** **** 0004"),
        ("4111111111111111, and on the back is 737", "************1111, and on the back is ***"),
        ("CVV2: 737", "CVV2: ***"),
        ("4111111111111111, charge 250 euros", "************1111, charge 250 euros"),
        ("4111111111111111 250.00", "************1111 250.00"),
        ("4111111111111111 5555555555554444", "************1111 ************4444"),
        ("DE89 3704 0044 0532 0130 00 4111111111111111", "DE89 3704 0044 0532 0130 00 ************1111"),
    ] {
        assert_eq!(mask_typed_cards(typed), stored);
        assert_eq!(mask_typed_cards(stored), stored, "a draft is saved again");
    }
}

#[test]
fn typed_numbers_that_are_no_cards_are_kept() {
    for typed in [
        "",
        "4111 1111 1111 1112",
        "order 1000000000000008",
        "order 302-1234567-1234567",
        "parcel 00340411111111111111116",
        "EAN 4222222222222",
        "+378282246310005",
        "+49 30 1234 5678, 030 1234 5679",
        "22.01.2027 - 25.01.2020",
        "AT70 4111 1111 1111 1111",
        "at704111111111111111",
        "The door code is 4711",
    ] {
        assert_eq!(mask_typed_cards(typed), typed);
    }
}

#[test]
fn no_typed_card_number_survives_in_any_text() {
    for seed in 0..500 {
        let mut rng = Rng(seed);
        let mut digits: Vec<u64> = rng.one_of(&[[4, 0], [4, 9], [5, 1], [2, 3], [6, 2]]).to_vec();
        digits.extend((0..13).map(|_| rng.below(10)));
        let doubled = [0, 2, 4, 6, 8, 1, 3, 5, 7, 9];
        let sum: u64 = digits.chunks(2).map(|it| doubled[it[0] as usize] + it.get(1).unwrap_or(&0)).sum();
        digits.push((10 - sum % 10) % 10);
        let (zero, len) = (rng.one_of(&[0x30, 0x660, 0x966, 0xff10]), rng.one_of(&[1, 2, 4, 8, 16]));
        let separator = rng.one_of(&[" ", "-", " - ", "\n", "\u{200b}"]);
        let [before, after] = [(); 2].map(|()| rng.one_of(&["", "é", " on 3 May, ", "; 12 euros: ", "\t🙂"]));
        let written = |hidden_count: usize| {
            let shown = |place: usize| match place < hidden_count {
                true => '*',
                false => char::from_u32(zero + digits[place] as u32).unwrap(),
            };
            let chars: Vec<char> = (0..16).map(shown).collect();
            let groups: Vec<String> = chars.chunks(len).map(|it| it.iter().collect()).collect();
            format!("{before}{}{after}", groups.join(separator))
        };
        assert_eq!(mask_typed_cards(&written(0)), written(12), "seed {seed}");
    }
}
