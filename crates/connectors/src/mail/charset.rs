//! Finds the charset of a mail's text, where its headers name none or name it wrongly.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use encoding_rs::{Encoding, UTF_8, WINDOWS_1252};
use mail_parser::decoders::charsets::charset_decoder;

use super::transfer_encoding::{from_base64, quoted_printable};
use crate::files::prefix;

/// Word puts pages of style sheets before the body, but the charset before those.
const META_BYTES_MAX: usize = 8_192;
const ENCODED_WORD_LEN_MAX: usize = 1_000;
/// Each join decodes the word again.
const JOINED_COUNT_MAX: usize = 16;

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

/// An encoded word of a header (RFC 2047).
struct EncodedWord<'a> {
    charset: &'a str,
    bytes: Vec<u8>,
    /// The text behind it.
    rest: &'a str,
}

impl<'a> EncodedWord<'a> {
    fn at_start_of(text: &'a str) -> Option<Self> {
        let mut fields = prefix(text, ENCODED_WORD_LEN_MAX).strip_prefix("=?")?.splitn(4, '?');
        let (charset, method, encoded) = (fields.next()?, fields.next()?, fields.next()?);
        let rest = text[charset.len() + method.len() + encoded.len() + 4..].strip_prefix("?=")?;
        let bytes = match method {
            "B" | "b" => from_base64(encoded.as_bytes()),
            "Q" | "q" => quoted_printable(encoded.replace('_', " ").as_bytes()),
            _ => return None,
        };
        Some(Self { charset, bytes, rest })
    }

    fn is_cut(&self) -> bool {
        let encoding = eight_bit_encoding(self.charset);
        encoding.is_some_and(|it| it.decode_without_bom_handling(&self.bytes).1)
    }
}

/// Headers in which each encoded word that ends within a character is joined with the next; `None` if they have no such word.
/// RFC 2047 §5 forbids that cut, and many programs make it. mail-parser joins such words, but not in the name of a file.
pub(super) fn with_words_joined(headers: &str) -> Option<String> {
    let (mut joined, mut rest, mut changed) = (String::new(), headers, false);
    while let Some(at) = rest.find("=?") {
        joined.push_str(&rest[..at]);
        rest = &rest[at..];
        let Some(mut word) = EncodedWord::at_start_of(rest) else {
            joined.push_str("=?");
            rest = &rest[2..];
            continue;
        };
        let mut count = 1;
        while count < JOINED_COUNT_MAX
            && word.is_cut()
            && let Some(next) = EncodedWord::at_start_of(word.rest.trim_start())
            && next.charset.eq_ignore_ascii_case(word.charset)
        {
            word.bytes.extend(next.bytes);
            (word.rest, changed, count) = (next.rest, true, count + 1);
        }
        joined.push_str(&format!("=?{}?B?{}?=", word.charset, STANDARD.encode(&word.bytes)));
        rest = word.rest;
    }
    changed.then(|| joined + rest)
}
