//! A file as text, whatever saved it: the one place that unpacks and decodes.
//!
//! A byte-order mark determines the encoding; without one it is UTF-8, or UTF-16 if every other byte is zero. A code page cannot
//! be detected, so the user must name it. Line ends become `\n`. A sheet of a workbook becomes CSV.

use std::borrow::Cow;
use std::fs::File;
use std::io::Read;
use std::path::Path;

use encoding_rs::{Encoding, UTF_8, UTF_16BE, UTF_16LE, WINDOWS_1252};
use flate2::read::MultiGzDecoder;

use crate::fault::Fault;
use crate::{rows, workbook};

/// Maximum unpacked size of a log, in bytes.
pub const BYTES_MAX: usize = 2_000_000_000;

/// The magic bytes of unsupported file formats, each with advice for the user.
pub const OTHER_KINDS: [(&[u8], &str); 4] = [
    (b"BZh", "this is compressed by bzip2: unpack it with `bunzip2` first"),
    (b"\xfd7zXZ\0", "this is compressed by xz: unpack it with `unxz` first"),
    (b"\x28\xb5\x2f\xfd", "this is compressed by zstd: unpack it with `unzstd` first"),
    (b"SQLite format 3\0", "this is a database: export the table as CSV with its column names"),
];

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Text {
    pub name: String,
    pub text: String,
    /// One of several sheets of a workbook, which need not all hold calls.
    pub has_siblings: bool,
}

/// An encoding by the names that browsers know, `windows-1252` or `shift_jis` for example.
pub fn encoding(label: &str) -> Option<&'static Encoding> {
    Encoding::for_label(label.as_bytes())
}

impl Text {
    /// Reads a file. `encoding` applies unless a byte-order mark overrides it.
    ///
    /// # Errors
    /// When the file cannot be read, is too large, or is not text in a known encoding.
    pub fn open(path: &Path, encoding: Option<&'static Encoding>) -> Result<Self, Fault> {
        Self::only(&path.display().to_string(), Self::open_sheets(path, encoding)?)
    }

    /// Reads a file as [`Text::open`] does, but a workbook gives one text for each sheet.
    pub fn open_sheets(path: &Path, encoding: Option<&'static Encoding>) -> Result<Vec<Self>, Fault> {
        let name = path.display().to_string();
        match File::open(path).and_then(|it| limited(it, BYTES_MAX)) {
            Ok(bytes) => Self::sheets_of(&name, &bytes, encoding),
            Err(error) => Err(Fault { file: name, line: None, reason: format!("cannot be read: {error}") }),
        }
    }

    /// Makes text of a file's bytes, as [`Text::open`] does.
    pub fn of(name: &str, bytes: &[u8], encoding: Option<&'static Encoding>) -> Result<Self, Fault> {
        Self::only(name, Self::sheets_of(name, bytes, encoding)?)
    }

    /// Makes texts of a file's bytes, as [`Text::open_sheets`] does.
    pub fn sheets_of(
        name: &str,
        bytes: &[u8],
        encoding: Option<&'static Encoding>,
    ) -> Result<Vec<Self>, Fault> {
        Self::sheets_within(BYTES_MAX, name, bytes, encoding)
    }

    /// As [`Text::sheets_of`], for a file that may unpack to at most `bytes_max`.
    pub fn sheets_within(
        bytes_max: usize,
        name: &str,
        bytes: &[u8],
        encoding: Option<&'static Encoding>,
    ) -> Result<Vec<Self>, Fault> {
        let fault = |(line, reason): DecodeError| Fault { file: name.to_owned(), line, reason };
        let single = |text| vec![Self { name: name.to_owned(), text: plain(text), has_siblings: false }];
        let bytes = unpacked(bytes, bytes_max).map_err(fault)?;
        if !workbook::may_be_workbook(&bytes) {
            return decoded(&bytes, encoding).map(single).map_err(fault);
        }
        let mut sheets = workbook::sheets(&bytes).map_err(|reason| fault((None, reason)))?;
        if sheets.len() <= 1 {
            return Ok(single(sheets.pop().unwrap_or_default().1));
        }
        let sheet = |(sheet, text)| Self { name: format!("{name}[{sheet}]"), text, has_siblings: true };
        Ok(sheets.into_iter().map(sheet).collect())
    }

    pub const SEPARATORS: [char; 4] = rows::SEPARATORS;

    /// The rows that are not empty, each with the number of its line: its fields, or why it cannot be split.
    pub fn rows(&self, separator: char) -> impl Iterator<Item = (usize, Result<Vec<String>, String>)> {
        let owned = |fields: Vec<Cow<'_, str>>| fields.into_iter().map(Cow::into_owned).collect();
        rows::Rows::new(&self.text, separator).map(move |(line, fields)| (line, fields.map(owned)))
    }

    fn only(name: &str, sheets: Vec<Self>) -> Result<Self, Fault> {
        <[Self; 1]>::try_from(sheets).map(|[only]| only).map_err(|sheets| Fault {
            file: name.to_owned(),
            line: None,
            reason: format!(
                "this workbook has {} sheets: save the one with the table as a file",
                sheets.len()
            ),
        })
    }
}

type DecodeError = (Option<usize>, String);

fn limited(from: impl Read, bytes_max: usize) -> std::io::Result<Vec<u8>> {
    let mut bytes = Vec::new();
    from.take(bytes_max as u64 + 1).read_to_end(&mut bytes)?;
    Ok(bytes)
}

fn unpacked(bytes: &[u8], bytes_max: usize) -> Result<Cow<'_, [u8]>, DecodeError> {
    let mut bytes = Cow::Borrowed(bytes);
    if bytes.starts_with(&[0x1f, 0x8b]) {
        let unpacked = limited(MultiGzDecoder::new(&*bytes), bytes_max);
        let damaged = |error: std::io::Error| -> DecodeError {
            (None, format!("the compressed file is damaged or incomplete: {error}"))
        };
        bytes = unpacked.map_err(damaged)?.into();
    }
    if bytes.len() > bytes_max {
        return Err((None, format!("this has more than {} MB: split it", bytes_max / 1_000_000)));
    }
    match OTHER_KINDS.iter().find(|(begins, _)| bytes.starts_with(begins)) {
        Some((_, reason)) => Err((None, (*reason).to_owned())),
        None => Ok(bytes),
    }
}

fn decoded(bytes: &[u8], named: Option<&'static Encoding>) -> Result<String, DecodeError> {
    let (bytes, encoding) = match Encoding::for_bom(bytes) {
        Some((marked, length)) => (&bytes[length..], Some(marked)),
        None => (bytes, unmarked_utf16(bytes).or(named)),
    };
    if let Some(encoding) = encoding.filter(|it| *it != UTF_8 || named == Some(UTF_8)) {
        return Ok(encoding.decode_without_bom_handling(bytes).0.into_owned());
    }
    let error = match std::str::from_utf8(bytes) {
        Ok(text) => return Ok(text.to_owned()),
        Err(error) => error,
    };
    let at = error.valid_up_to();
    let line = bytes[..at].iter().filter(|byte| **byte == b'\n').count() + 1;
    // Finds the word that contains the invalid byte.
    let in_word = |byte: &u8| byte.is_ascii_alphanumeric() || !byte.is_ascii();
    let from = bytes[..at].iter().rposition(|byte| !in_word(byte)).map_or(0, |before| before + 1);
    let until = bytes[at..].iter().position(|byte| !in_word(byte)).map_or(bytes.len(), |after| at + after);
    let word = &bytes[from..until.min(from + 60)];
    let reason = format!(
        "`{}` is not UTF-8: name the code page of the file; with --encoding windows-1252 this is `{}`, and --encoding utf-8 \
         reads on where single letters are damaged",
        String::from_utf8_lossy(word),
        WINDOWS_1252.decode_without_bom_handling(word).0,
    );
    Err((Some(line), reason))
}

/// Detects UTF-16 without a byte-order mark: in nearly every pair of bytes one is zero, always on the same side.
pub fn unmarked_utf16(bytes: &[u8]) -> Option<&'static Encoding> {
    let (pairs, _) = bytes[..bytes.len().min(4_096)].as_chunks::<2>();
    let (mut count, mut first, mut second) = (0, 0, 0);
    for pair in pairs {
        count += 1;
        first += usize::from(pair[0] == 0);
        second += usize::from(pair[1] == 0);
    }
    match (first * 2 > count, second * 2 > count) {
        (true, false) => Some(UTF_16BE),
        (false, true) => Some(UTF_16LE),
        _ => None,
    }
}

/// Normalises line ends to `\n`, and removes the byte-order marks left inside concatenated files.
pub fn plain(mut text: String) -> String {
    if text.contains('\r') {
        text = text.replace("\r\n", "\n").replace('\r', "\n");
    }
    if text.contains('\u{feff}') {
        text = text.replace('\u{feff}', "");
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    const LINES: &str = "1|Zoë\n2|b\n";

    fn utf16(bytes: fn(u16) -> [u8; 2], mark: bool) -> Vec<u8> {
        let mark = mark.then_some('\u{feff}');
        let text: String = mark.into_iter().chain(LINES.chars()).collect();
        text.encode_utf16().flat_map(bytes).collect()
    }

    fn packed(text: &str) -> Vec<u8> {
        let mut encoder = flate2::read::GzEncoder::new(text.as_bytes(), flate2::Compression::fast());
        let mut bytes = Vec::new();
        encoder.read_to_end(&mut bytes).unwrap();
        bytes
    }

    #[test]
    fn a_file_is_the_same_text_however_it_was_saved() {
        let in_code_page = WINDOWS_1252.encode(LINES).0.into_owned();
        for (how, bytes, encoding) in [
            ("as it is", LINES.as_bytes().to_vec(), None),
            ("UTF-8 with a mark", format!("\u{feff}{LINES}").into_bytes(), None),
            ("UTF-16 little-endian", utf16(u16::to_le_bytes, true), None),
            ("UTF-16 big-endian", utf16(u16::to_be_bytes, true), None),
            ("UTF-16 without a mark", utf16(u16::to_le_bytes, false), None),
            ("UTF-16 big-endian without a mark", utf16(u16::to_be_bytes, false), None),
            ("a mark counts more than a name", utf16(u16::to_le_bytes, true), encoding("windows-1252")),
            ("a code page by name", in_code_page, encoding("windows-1252")),
            ("Windows line ends", LINES.replace('\n', "\r\n").into_bytes(), None),
            ("old Mac line ends", LINES.replace('\n', "\r").into_bytes(), None),
            ("compressed", packed(LINES), None),
            ("two compressed files joined", [packed("1|Zoë\n"), packed("\u{feff}2|b\n")].concat(), None),
        ] {
            assert_eq!(Text::of("log", &bytes, encoding).unwrap().text, LINES, "{how}");
        }
    }

    #[test]
    fn a_file_that_is_no_text_says_what_to_do() {
        let half = packed(LINES);
        for (bytes, says) in [
            (&b"1|a\n2|Zo\xeb|c\n"[..], "log: line 2: `Zo\u{fffd}` is not UTF-8: name the code page"),
            (b"1|a\n2|Zo\xeb|c\n", "with --encoding windows-1252 this is `Zoë`"),
            (b"PK\x03\x04...", "log: this is a zip archive, or a damaged or encrypted workbook"),
            (b"SQLite format 3\0...", "log: this is a database"),
            (&half[..half.len() - 9], "log: the compressed file is damaged or incomplete"),
        ] {
            let said = Text::of("log", bytes, None).unwrap_err().to_string();
            assert!(said.contains(says), "{said}");
        }
        let damaged = Text::of("log", b"Zo\xeb", encoding("utf-8")).unwrap();
        assert_eq!(damaged.text, "Zo\u{fffd}");
    }
}
