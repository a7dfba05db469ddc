//! The alphabets of SMS (3GPP TS 23.038), and the division of a text into parts (TS 23.040 §9.2.3.24.1).

/// The default alphabet, in the order of its codes.
const GSM: &str = "@£$¥èéùìòÇ\nØø\rÅåΔ_ΦΓΛΩΠΨΣΘΞ\u{1b}ÆæßÉ !\"#¤%&'()*+,-./0123456789:;<=>?\
    ¡ABCDEFGHIJKLMNOPQRSTUVWXYZÄÖÑÜ§¿abcdefghijklmnopqrstuvwxyzäöñüà";
const ESCAPE: u8 = 0x1b;
/// The characters that follow the escape code, and so count twice.
const EXTENSION: [(char, u8); 10] = [
    ('\u{c}', 0x0a),
    ('^', 0x14),
    ('{', 0x28),
    ('}', 0x29),
    ('\\', 0x2f),
    ('[', 0x3c),
    ('~', 0x3d),
    (']', 0x3e),
    ('|', 0x40),
    ('€', 0x65),
];

/// SMPP's `data_coding` for the default alphabet, one character a byte.
const CODING_GSM: u8 = 0;
/// SMPP's `data_coding` for UCS-2, which handsets read as UTF-16.
const CODING_UCS2: u8 = 8;
/// SMPP's `data_coding` for ISO 8859-1.
const CODING_LATIN1: u8 = 3;

/// What an SMS centre means by `data_coding` 0 (SMPP 3.4 §5.2.19). It converts to and from the GSM alphabet of handsets.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum DefaultAlphabet {
    Gsm,
    Ascii,
    Latin1,
}

impl DefaultAlphabet {
    /// The `data_coding` under which a received SMS is read.
    pub fn coding_of(self, received: u8) -> u8 {
        if received == CODING_GSM && self != Self::Gsm { CODING_LATIN1 } else { received }
    }

    /// The bytes of a character, and how many places it takes in the handset's SMS.
    fn code(self, character: char) -> Option<(Vec<u8>, usize)> {
        let gsm = gsm_code(character)?;
        let place_count = gsm.len();
        let bytes = match self {
            Self::Gsm => gsm,
            Self::Ascii => vec![u8::try_from(character).ok().filter(u8::is_ascii)?],
            Self::Latin1 => vec![u8::try_from(character).ok()?],
        };
        Some((bytes, place_count))
    }
}

/// The coding of a text and its parts. No part ends inside an escape sequence or a surrogate pair.
pub(super) fn encode(text: &str, alphabet: DefaultAlphabet) -> (u8, Vec<Vec<u8>>) {
    let utf16 = |it: char| {
        let bytes: Vec<u8> = it.encode_utf16(&mut [0; 2]).iter().flat_map(|it| it.to_be_bytes()).collect();
        (bytes, it.len_utf16())
    };
    let (coding, characters, single_len, part_len) =
        match text.chars().map(|it| alphabet.code(it)).collect::<Option<Vec<_>>>() {
            Some(characters) => (CODING_GSM, characters, 160, 153),
            None => (CODING_UCS2, text.chars().map(utf16).collect(), 70, 67),
        };
    let len_max =
        if characters.iter().map(|it| it.1).sum::<usize>() <= single_len { single_len } else { part_len };
    let (mut parts, mut len) = (Vec::<Vec<u8>>::new(), 0);
    for (bytes, place_count) in characters {
        len += place_count;
        match parts.last_mut() {
            Some(part) if len <= len_max => part.extend(bytes),
            _ => {
                parts.push(bytes);
                len = place_count;
            }
        }
    }
    (coding, parts)
}

/// Whether a `data_coding` is the network's sign of a waiting voicemail, fax or e-mail (TS 23.038 §4).
pub(super) fn is_waiting_indication(coding: u8) -> bool {
    (0xc0..=0xef).contains(&coding)
}

fn gsm_code(character: char) -> Option<Vec<u8>> {
    let plain = GSM
        .chars()
        .zip(0_u8..)
        .find(|(it, code)| *it == character && *code != ESCAPE)
        .map(|(_, code)| vec![code]);
    plain.or_else(|| EXTENSION.iter().find(|(it, _)| *it == character).map(|(_, code)| vec![ESCAPE, *code]))
}

/// The text of user data in an SMPP `data_coding`. `None` for binary data.
pub(super) fn decode(coding: u8, data: &[u8]) -> Option<String> {
    // The groups from 0x10 on add a message class or a waiting indication to the alphabet.
    let alphabet = match coding {
        0x10..=0x1f => coding & 0x0c,
        0xc0..=0xdf => CODING_GSM,
        0xe0..=0xef => CODING_UCS2,
        0xf0..=0xff => coding & 0x04,
        _ => coding,
    };
    let by = |encoding: &'static encoding_rs::Encoding| {
        Some(encoding.decode_without_bom_handling(data).0.into_owned())
    };
    match alphabet {
        CODING_GSM if data.is_ascii() => Some(decode_gsm(data)),
        // Some SMS centres have Latin-1 as their default alphabet.
        CODING_GSM | 1 | CODING_LATIN1 => by(encoding_rs::WINDOWS_1252),
        6 => by(encoding_rs::ISO_8859_5),
        7 => by(encoding_rs::ISO_8859_8),
        CODING_UCS2 => by(encoding_rs::UTF_16BE),
        _ => None,
    }
}

fn decode_gsm(data: &[u8]) -> String {
    let (mut text, mut escaped) = (String::new(), false);
    for &code in data {
        let extended = EXTENSION.iter().find(|(_, it)| escaped && *it == code).map(|(it, _)| *it);
        escaped = code == ESCAPE;
        text.extend(extended.or_else(|| GSM.chars().nth(code.into())).filter(|_| !escaped));
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_text_takes_as_many_parts_as_its_alphabet_needs_and_each_part_reads_alone() {
        let cases = [
            ("a".repeat(160), 1),
            ("a".repeat(161), 2),
            ("a".repeat(306), 2),
            ("a".repeat(307), 3),
            ("a".repeat(159) + "€", 2),
            ("a".repeat(152) + "€" + &"a".repeat(152), 3),
            ("я".repeat(70), 1),
            ("я".repeat(71), 2),
            ("я".repeat(66) + "🙂" + &"я".repeat(66), 3),
            ("@£ Ää§ {à}_\n".to_owned(), 1),
        ];
        assert_eq!(GSM.chars().count(), 128);
        for (text, count) in cases {
            let (coding, parts) = encode(&text, DefaultAlphabet::Gsm);
            assert_eq!(parts.len(), count, "{text}");
            assert_eq!(parts.iter().map(|it| decode(coding, it).unwrap()).collect::<String>(), text);
        }
    }

    #[test]
    fn coding_0_is_the_alphabet_of_the_sms_centre() {
        use DefaultAlphabet::{Ascii, Gsm, Latin1};
        for (alphabet, text, coding, bytes) in [
            (Gsm, "@Aä€", 0, &b"\x00A\x7b\x1b\x65"[..]),
            (Ascii, "a_b@c $5", 0, b"a_b@c $5"),
            (Ascii, "ä", 8, b"\x00\xe4"),
            (Latin1, "@ä[", 0, b"@\xe4["),
            // The handset's alphabet lacks it.
            (Latin1, "ç", 8, b"\x00\xe7"),
        ] {
            assert_eq!(encode(text, alphabet), (coding, vec![bytes.to_vec()]));
            assert_eq!(decode(alphabet.coding_of(coding), bytes).unwrap(), text);
        }
        assert_eq!(encode(&"[".repeat(81), Ascii).1.iter().map(Vec::len).collect::<Vec<_>>(), [76, 5]);
    }
}
