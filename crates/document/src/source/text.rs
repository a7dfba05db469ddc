//! The text of a file, as editors save it.

use super::PlacedProblem;

/// Reads a file's bytes as text: UTF-8, or UTF-16 as some editors save it, with a byte-order mark or without.
///
/// # Errors
/// The line with the first byte that is not UTF-8. What another code page means by it is not known.
pub fn decode(bytes: &[u8]) -> Result<String, PlacedProblem> {
    let refuse = |line_number: usize, reason: &str| {
        PlacedProblem::new(u32::try_from(line_number).unwrap_or(u32::MAX), 0, reason.to_owned())
    };
    let utf16 = match bytes {
        [0xff, 0xfe, rest @ ..] => Some((rest, u16::from_le_bytes as fn([u8; 2]) -> u16)),
        [0xfe, 0xff, rest @ ..] => Some((rest, u16::from_be_bytes as fn([u8; 2]) -> u16)),
        // A document begins with a plain character, of which UTF-16 has one byte and a zero.
        [first, 0, ..] if *first != 0 => Some((bytes, u16::from_le_bytes as fn([u8; 2]) -> u16)),
        [0, second, ..] if *second != 0 => Some((bytes, u16::from_be_bytes as fn([u8; 2]) -> u16)),
        _ => None,
    };
    if let Some((bytes, unit)) = utf16 {
        let units: Vec<u16> = bytes.as_chunks().0.iter().copied().map(unit).collect();
        return String::from_utf16(&units).map_err(|_| refuse(0, "the file is not text: save it as UTF-8"));
    }
    let bytes = bytes.strip_prefix(b"\xef\xbb\xbf").unwrap_or(bytes);
    String::from_utf8(bytes.to_vec()).map_err(|error| {
        let before = &bytes[..error.utf8_error().valid_up_to()];
        let line_number = 1 + before.iter().filter(|byte| **byte == b'\n').count();
        refuse(line_number, "a character here is not UTF-8: save the file as UTF-8")
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_file_is_read_as_editors_save_it() {
        let text = "name: Müller\r\n";
        let wide = |mark: bool, bytes: fn(u16) -> [u8; 2]| -> Vec<u8> {
            let mark = mark.then_some(0xfeff);
            mark.into_iter().chain(text.encode_utf16()).flat_map(bytes).collect()
        };
        for file in [
            text.as_bytes().to_vec(),
            [b"\xef\xbb\xbf", text.as_bytes()].concat(),
            wide(true, u16::to_le_bytes),
            wide(true, u16::to_be_bytes),
            wide(false, u16::to_le_bytes),
            wide(false, u16::to_be_bytes),
        ] {
            assert_eq!(decode(&file).unwrap(), text, "{file:?}");
        }
    }

    #[test]
    fn a_file_in_another_code_page_is_refused_at_its_line() {
        let refused = decode(b"id: a\nname: M\xfcller\n").unwrap_err();
        assert_eq!((refused.line_number, refused.reason.contains("save the file as UTF-8")), (2, true));
    }
}
