//! Countries, as addresses and VAT ids name them.

/// ISO 3166-1, two letters each; and `XI` for Northern Ireland, `1A` for Kosovo, which EN 16931 allows too (BR-CL-14).
const COUNTRIES: &str = "\
    1A AD AE AF AG AI AL AM AO AQ AR AS AT AU AW AX AZ BA BB BD BE BF BG BH BI BJ BL BM BN BO BQ BR BS BT BV BW BY BZ CA CC \
    CD CF CG CH CI CK CL CM CN CO CR CU CV CW CX CY CZ DE DJ DK DM DO DZ EC EE EG EH ER ES ET FI FJ FK FM FO FR GA GB GD GE \
    GF GG GH GI GL GM GN GP GQ GR GS GT GU GW GY HK HM HN HR HT HU ID IE IL IM IN IO IQ IR IS IT JE JM JO JP KE KG KH KI KM \
    KN KP KR KW KY KZ LA LB LC LI LK LR LS LT LU LV LY MA MC MD ME MF MG MH MK ML MM MN MO MP MQ MR MS MT MU MV MW MX MY MZ \
    NA NC NE NF NG NI NL NO NP NR NU NZ OM PA PE PF PG PH PK PL PM PN PR PS PT PW PY QA RE RO RS RU RW SA SB SC SD SE SG SH \
    SI SJ SK SL SM SN SO SR SS ST SV SX SY SZ TC TD TF TG TH TJ TK TL TM TN TO TR TT TV TW TZ UA UG UM US UY UZ VA VC VE VG \
    VI VN VU WF WS XI YE YT ZA ZM ZW";

/// The number of digits after the country code, for the EU VAT ids that are numeric and of fixed length.
const DIGITS: [(&str, usize); 14] = [
    ("DE", 9),
    ("DK", 8),
    ("EE", 9),
    ("EL", 9),
    ("FI", 8),
    ("HR", 11),
    ("HU", 8),
    ("IT", 11),
    ("LU", 8),
    ("LV", 11),
    ("MT", 8),
    ("PL", 10),
    ("PT", 9),
    ("SE", 12),
];

pub fn country(code: &str) -> bool {
    code.len() == 2 && COUNTRIES.split(' ').any(|it| it == code)
}

/// Why a VAT id is invalid; `None` when it is valid. Expects the compact form: `DE136695976`.
pub fn vat_id_fault(vat_id: &str) -> Option<String> {
    let (prefix, rest) = vat_id.split_at_checked(2).unwrap_or_default();
    if prefix != "EL" && !country(prefix) {
        return Some(format!("`{vat_id}` does not begin with the code of a country, as DE136695976"));
    }
    let digits = rest.bytes().all(|it| it.is_ascii_digit());
    match DIGITS.iter().find(|(country, _)| *country == prefix) {
        Some((_, count)) if !digits || rest.len() != *count => {
            Some(format!("`{vat_id}` cannot be a VAT id: {prefix} has {count} digits behind it"))
        }
        None if !(2..=20).contains(&rest.len()) => {
            Some(format!("`{vat_id}` cannot be a VAT id: expected as DE136695976"))
        }
        _ => None,
    }
}

/// Whether an IBAN's check digits are right (ISO 13616): with the country code and check digits moved to the end, the number is
/// 1 modulo 97. A number that does not begin like an IBAN is another kind of account, and passes.
pub fn iban_holds(number: &str) -> bool {
    let compact: Vec<u8> = number.bytes().filter(|b| *b != b' ').collect();
    let [a, b, c, d, rest @ ..] = compact.as_slice() else { return true };
    if ![a, b].iter().all(|it| it.is_ascii_uppercase()) || ![c, d].iter().all(|it| it.is_ascii_digit()) {
        return true;
    }
    let remainder = rest.iter().chain(&compact[..4]).try_fold(0_u32, |sum, it| match it {
        b'0'..=b'9' => Some((sum * 10 + u32::from(it - b'0')) % 97),
        b'A'..=b'Z' => Some((sum * 100 + u32::from(it - b'A') + 10) % 97),
        _ => None,
    });
    remainder == Some(1)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_vat_id_has_a_country_and_the_digits_that_it_asks_for() {
        for good in
            ["DE136695976", "EL123456789", "ATU12345678", "XI123456789", "CHE123456789MWST", "NL123456789B01"]
        {
            assert_eq!(vat_id_fault(good), None, "{good}");
        }
        for bad in [
            "",
            "D",
            "DE",
            "DE13669597",
            "DE1366959760",
            "DE13669597A",
            "136695976",
            "ÄÖ1",
            "AT1",
            "ZZ123456789",
        ] {
            assert!(vat_id_fault(bad).is_some(), "{bad}");
        }
    }

    #[test]
    fn the_check_digits_of_an_iban_are_computed() {
        for good in ["DE89 3704 0044 0532 0130 00", "GB82WEST12345698765432", "", "12345678", "4711/0815"] {
            assert!(iban_holds(good), "{good}");
        }
        for bad in [
            "DE89 3704 0044 0532 0130 01",
            "DE98 3704 0044 0532 0130 00",
            "DE89-3704-0044-0532-0130-00",
            "DE89",
        ] {
            assert!(!iban_holds(bad), "{bad}");
        }
    }
}
