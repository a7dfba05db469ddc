//! Undoes what a mail program did to carry bytes and long lines.

use mail_parser::Encoding;

/// Skips characters outside the alphabet, as RFC 2045 §6.8 asks. If there are any, what follows the padding is a footer, and is skipped too.
pub(super) fn from_base64(encoded: &[u8]) -> Vec<u8> {
    let (decoded, malformed) = Encoding::Base64.decode_checked(encoded);
    match encoded.iter().position(|it| *it == b'=') {
        Some(padding) if malformed => Encoding::Base64.decode(&encoded[..padding]).into_owned(),
        _ => decoded.into_owned(),
    }
}

/// An `=` that begins no valid escape stays, as RFC 2045 §6.7 suggests.
pub(super) fn quoted_printable(encoded: &[u8]) -> Vec<u8> {
    let digit = |it: u8| char::from(it).to_digit(16).and_then(|it| u8::try_from(it).ok());
    let mut decoded = Vec::with_capacity(encoded.len());
    for line in encoded.split_inclusive(|it| *it == b'\n') {
        let mut rest = line.trim_ascii_end().strip_suffix(b"=").unwrap_or(line);
        while let [first, tail @ ..] = rest {
            if let (b'=', [high, low, after @ ..]) = (*first, tail)
                && let (Some(high), Some(low)) = (digit(*high), digit(*low))
            {
                decoded.push((high << 4) | low);
                rest = after;
            } else {
                decoded.push(*first);
                rest = tail;
            }
        }
    }
    decoded
}

/// Joins the lines of `format=flowed` text that end with a space (RFC 3676 §4). With `deleting_space`, that space is not part of the text.
pub(super) fn unflowed(text: &str, deleting_space: bool) -> String {
    // The depth of quotation of a paragraph that goes on.
    let (mut joined, mut open) = (String::with_capacity(text.len()), None);
    for (place, line) in text.split('\n').enumerate() {
        let unquoted = line.trim_start_matches('>');
        let depth = line.len() - unquoted.len();
        let content = unquoted.strip_prefix(' ').unwrap_or(unquoted);
        let signature = content == "-- ";
        if open != Some(depth) || signature {
            joined.push_str(if place > 0 { "\n" } else { "" });
            joined.push_str(&line[..depth]);
            joined.push_str(if depth > 0 && !content.is_empty() { " " } else { "" });
        }
        let flowed = content.strip_suffix(' ').filter(|_| !signature);
        joined.push_str(flowed.filter(|_| deleting_space).unwrap_or(content));
        open = flowed.map(|_| depth);
    }
    joined
}
