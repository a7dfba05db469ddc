//! Sanitises external text for documents.

use std::borrow::Cow;

use unicode_normalization::{UnicodeNormalization, is_nfc};

/// Removes the characters that documents cannot hold.
///
/// XML 1.0 §2.2 has no place for most control characters, and a PDF no shape for them. They come from pasted text and
/// mean nothing to a reader: a control character becomes a space, a byte order mark and the characters that Unicode
/// reserves are left out. Line breaks stay, as a plain line feed.
pub(crate) fn clean(text: &str) -> Cow<'_, str> {
    let odd = |c: char| (c.is_control() && c != '\n') || absent(c);
    if !text.contains(odd) {
        return Cow::Borrowed(text);
    }
    let broken = text.replace("\r\n", "\n").replace(['\r', '\u{85}'], "\n");
    Cow::Owned(
        broken
            .chars()
            .filter(|c| !absent(*c))
            .map(|c| if c.is_control() && c != '\n' { ' ' } else { c })
            .collect(),
    )
}

/// On one line.
pub(crate) fn clean_line(text: &str) -> Cow<'_, str> {
    match clean(text) {
        Cow::Borrowed(text) if !text.contains('\n') => Cow::Borrowed(text),
        text => Cow::Owned(text.replace('\n', " ")),
    }
}

/// Prepares text for printing: normalises Unicode's spaces and hyphens and removes formatting characters.
pub(crate) fn printable(text: &str) -> Cow<'_, str> {
    let steers = |c: char| matches!(c, '\u{ad}' | '\u{200b}'..='\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{2060}'..='\u{206f}' | '\u{fe00}'..='\u{fe0f}');
    let spaces = |c: char| matches!(c, '\u{2000}'..='\u{200a}' | '\u{205f}' | '\u{3000}');
    let mut text = clean(text);
    // The fonts have accented letters as single glyphs; some systems store a letter and its accents apart.
    if !is_nfc(&text) {
        text = Cow::Owned(text.nfc().collect());
    }
    if !text.contains(|c| steers(c) || spaces(c) || matches!(c, '\u{202f}' | '\u{2010}' | '\u{2011}')) {
        return text;
    }
    let usual = |c: char| match c {
        '\u{202f}' => '\u{a0}',
        '\u{2010}' | '\u{2011}' => '-',
        c if spaces(c) => ' ',
        c => c,
    };
    Cow::Owned(text.chars().filter(|c| !steers(*c)).map(usual).collect())
}

pub(crate) fn blank(text: &str) -> bool {
    clean(text).trim().is_empty()
}

fn absent(c: char) -> bool {
    c == '\u{feff}' || u32::from(c) & 0xfffe == 0xfffe || ('\u{fdd0}'..='\u{fdef}').contains(&c)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_has_no_shape_is_replaced() {
        for (given, expected) in [
            ("Aurora & <Travel>", "Aurora & <Travel>"),
            ("Aurora\u{b}Travel\0", "Aurora Travel "),
            ("\u{feff}Aurora\u{ffff}", "Aurora"),
            ("one\r\ntwo\rthree\u{85}four\nfive", "one\ntwo\nthree\nfour\nfive"),
            ("Яндекс 🛫 ГмбХ", "Яндекс 🛫 ГмбХ"),
        ] {
            assert_eq!(clean(given), expected);
        }
        assert_eq!(clean_line("one\r\ntwo"), "one two");
        assert!(blank(" \u{feff}\t\n"));
    }

    #[test]
    fn what_steers_the_setting_is_not_printed() {
        assert_eq!(
            printable("10\u{202f}000 Wörter\u{2011}Wörter\u{200b}\u{ad}"),
            "10\u{a0}000 Wörter-Wörter"
        );
    }
}
