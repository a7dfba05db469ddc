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

/// How many SMS a text takes.
pub fn part_count(text: &str) -> usize {
    encode(text).1.len()
}

/// The coding of a text and its parts. No part ends inside an escape sequence or a surrogate pair.
pub(super) fn encode(text: &str) -> (u8, Vec<Vec<u8>>) {
    let utf16 =
        |it: char| it.encode_utf16(&mut [0; 2]).iter().flat_map(|it| it.to_be_bytes()).collect::<Vec<u8>>();
    let (coding, characters, single_len, part_len) =
        match text.chars().map(gsm_code).collect::<Option<Vec<_>>>() {
            Some(characters) => (CODING_GSM, characters, 160, 153),
            None => (CODING_UCS2, text.chars().map(utf16).collect(), 140, 134),
        };
    let len_max =
        if characters.iter().map(Vec::len).sum::<usize>() <= single_len { single_len } else { part_len };
    let mut parts: Vec<Vec<u8>> = Vec::new();
    for character in characters {
        match parts.last_mut() {
            Some(part) if part.len() + character.len() <= len_max => part.extend(character),
            _ => parts.push(character),
        }
    }
    (coding, parts)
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
        CODING_GSM | 1 | 3 => by(encoding_rs::WINDOWS_1252),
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
            let (coding, parts) = encode(&text);
            assert_eq!(parts.len(), count, "{text}");
            assert_eq!(parts.iter().map(|it| decode(coding, it).unwrap()).collect::<String>(), text);
        }
        assert_eq!(encode("@Aä€"), (CODING_GSM, vec![vec![0x00, 0x41, 0x7b, 0x1b, 0x65]]));
    }
}
