//! Finds the charset of a mail's text, where its headers name none or name it wrongly.

use encoding_rs::{Encoding, UTF_8, WINDOWS_1252};
use mail_parser::decoders::charsets::charset_decoder;

use crate::files::prefix;

/// Word puts pages of style sheets before the body, but the charset before those.
const META_BYTES_MAX: usize = 8_192;

/// The encoding of a label that says how 8-bit bytes are meant; `us-ascii` does not.
pub(super) fn eight_bit_encoding(label: &str) -> Option<&'static Encoding> {
    Encoding::for_label_no_replacement(label.as_bytes()).filter(|_| !label.to_lowercase().contains("ascii"))
}

pub(super) fn decode_text(bytes: &[u8], declared: &str, fallback: &str) -> String {
    if let Some(encoding) = eight_bit_encoding(declared) {
        return encoding.decode(bytes).0.into_owned();
    }
    // Charsets of mail that browsers do not have, such as UTF-7.
    if !declared.is_empty()
        && !declared.to_lowercase().contains("ascii")
        && let Some(decode) = charset_decoder(declared.as_bytes())
    {
        return decode(bytes);
    }
    match std::str::from_utf8(bytes) {
        Ok(text) => text.to_owned(),
        Err(_) => eight_bit_encoding(fallback).unwrap_or(WINDOWS_1252).decode(bytes).0.into_owned(),
    }
}

/// The charset that HTML names in `<meta>` or in an XML declaration. It is for text that is not UTF-8, so that name is ignored.
pub(super) fn named_in_html(html: &str) -> Option<&'static Encoding> {
    let head = prefix(html, META_BYTES_MAX).to_ascii_lowercase();
    let tags = head.split('<').filter(|it| it.starts_with("meta") || it.starts_with("?xml"));
    tags.filter_map(|tag| {
        let tag = tag.split('>').next()?;
        let (_, rest) = tag.split_once("charset").or_else(|| tag.split_once("encoding"))?;
        let value = rest.trim_start().strip_prefix('=')?.trim_start_matches([' ', '"', '\'']);
        eight_bit_encoding(value.split(|it: char| it.is_whitespace() || "\"';/".contains(it)).next()?)
    })
    // A declaration that can be read as ASCII is not in UTF-16.
    .find(|it| it.output_encoding() != UTF_8)
}
