//! Walks the MIME tree of a message within fixed limits.
//!
//! mail-parser reads the headers. The walk is ours, because the library descends into attached messages, and replaces undeclared
//! 8-bit text before a fallback charset could be tried.

use encoding_rs::UTF_8;
use mail_parser::{HeaderValue, Message, MessageParser};

use super::charset::{decode_text, eight_bit_encoding, named_in_html, with_words_joined};
use super::transfer_encoding::{from_base64, quoted_printable, unflowed};
use crate::files;

/// The largest message that is parsed.
const MAIL_BYTES_MAX: usize = 35 << 20;
const HEADER_BYTES_MAX: usize = 256 << 10;
const DEPTH_MAX: usize = 20;
const PART_COUNT_MAX: usize = 200;

/// Why a message is kept as a raw file instead of being read.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Unreadable {
    /// It has more than 35 MiB.
    TooLarge,
    /// It has more than 200 parts, 20 levels, or 256 KiB of headers.
    TooComplex,
    /// It is not a message, or its parts cannot be found.
    Malformed,
}

impl Unreadable {
    /// Its code, which the portal translates.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::TooLarge => "too_large",
            Self::TooComplex => "too_complex",
            Self::Malformed => "malformed",
        }
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct MailFile {
    /// Its name, made safe.
    pub name: String,
    pub content: Vec<u8>,
    /// The id by which the message's HTML refers to it; may be empty.
    pub content_id: String,
}

/// A message or one of its parts: headers, and a body that is not decoded yet.
pub(super) struct Entity<'a> {
    headers: Option<Message<'static>>,
    /// The headers with their cut encoded words joined, if they have any. The digest is of the headers as they were written.
    joined_headers: Option<Message<'static>>,
    header_len: usize,
    pub body: &'a [u8],
}

impl<'a> Entity<'a> {
    pub fn new(raw: &'a [u8], fallback_charset: &str) -> Self {
        // Mail that was exported from an mbox file begins with its separator line.
        let first_line = raw.split_inclusive(|it| *it == b'\n').next().unwrap_or_default();
        let separator = first_line.starts_with(b"From ") && !first_line.starts_with(b"From :");
        let raw = if separator { &raw[first_line.len()..] } else { raw };
        let (mut header_len, mut body_at) = (0_usize, raw.len());
        for line in raw.split_inclusive(|it| *it == b'\n') {
            let blank = matches!(line, b"\n" | b"\r\n");
            if blank || (header_len == 0 && !line.contains(&b':')) {
                body_at = header_len + if blank { line.len() } else { 0 };
                break;
            }
            header_len += line.len();
        }
        let bytes = &raw[..header_len.min(HEADER_BYTES_MAX)];
        let parse = |text: &str| {
            let headers = MessageParser::default().parse_headers(text);
            headers.filter(|it| !it.headers().is_empty()).map(Message::into_owned)
        };
        let read = |charset: &str| {
            let text = decode_text(bytes, "", charset) + "\r\n";
            let joined_headers = with_words_joined(&text).and_then(|it| parse(&it));
            Self { headers: parse(&text), joined_headers, header_len, body: &raw[body_at..] }
        };
        let mut entity = read(fallback_charset);
        // Programs that put 8-bit text into headers use the charset of the body.
        let declared = entity.parameter("charset").to_owned();
        if std::str::from_utf8(bytes).is_err() && eight_bit_encoding(&declared).is_some_and(|it| it != UTF_8)
        {
            entity = read(&declared);
        }
        entity
    }

    /// Bytes that are not looked into.
    pub fn opaque(raw: &'a [u8]) -> Self {
        Self { headers: None, joined_headers: None, header_len: 0, body: raw }
    }

    pub fn has_headers(&self) -> bool {
        self.headers.is_some()
    }

    /// The first header of a name as it was written, without surrounding white space.
    pub fn raw(&self, name: &str) -> Option<&str> {
        let mut headers = self.headers.as_ref()?.headers().iter();
        let header = headers.find(|it| it.raw_name().eq_ignore_ascii_case(name))?;
        std::str::from_utf8(header.raw_value()).ok().map(str::trim)
    }

    /// The decoded values of all headers of a name.
    pub fn values(&self, name: &str) -> Vec<HeaderValue<'_>> {
        self.readable_headers()
            .into_iter()
            .flat_map(|it| it.headers().all(name))
            .map(|it| it.value())
            .collect()
    }

    fn readable_headers(&self) -> Option<&Message<'static>> {
        self.joined_headers.as_ref().or(self.headers.as_ref())
    }

    /// The media type in lower case; empty if none is declared.
    pub fn media_type(&self) -> String {
        let declared = self.headers.as_ref().and_then(|it| it.content_type());
        declared
            .map(|it| format!("{}/{}", it.ctype(), it.subtype().unwrap_or("plain")).to_lowercase())
            .unwrap_or_default()
    }

    /// A parameter of the content type; empty if it is absent.
    pub fn parameter(&self, name: &str) -> &str {
        self.headers.as_ref().and_then(|it| it.content_type()?.attribute(name)).unwrap_or_default()
    }

    /// An unknown transfer encoding leaves the bytes as they are.
    fn decoded(&self) -> Vec<u8> {
        let encoding = self.raw("content-transfer-encoding").unwrap_or_default().to_lowercase();
        if encoding.contains("base64") {
            from_base64(self.body)
        } else if encoding.contains("quoted") {
            quoted_printable(self.body)
        } else {
            self.body.to_vec()
        }
    }
}

/// A stretch of a message's body.
#[derive(Debug, Clone)]
pub(super) enum Piece {
    Plain(String),
    Html(String),
}

/// The body of a message in two views, which differ where it has alternatives.
#[derive(Debug, Default)]
pub(super) struct Views {
    pub plain: Vec<Piece>,
    pub rich: Vec<Piece>,
}

impl Views {
    pub fn has_html(&self) -> bool {
        self.rich.iter().any(|it| matches!(it, Piece::Html(_)))
    }
}

/// Everything that the parts of a message hold.
#[derive(Debug, Default)]
pub(super) struct Content {
    pub views: Views,
    pub files: Vec<MailFile>,
    /// The media types and the text of the parts that programs read: delivery status, feedback and read reports.
    pub report_types: Vec<String>,
    pub report: String,
    part_count: usize,
}

impl Content {
    /// Reads a message. A charset that only its HTML names holds for all its text that has none, headers included.
    pub fn read<'a>(raw: &'a [u8], fallback_charset: &str) -> (Entity<'a>, Result<Self, Unreadable>) {
        let read = |charset: &str| {
            let message = Entity::new(raw, charset);
            let content = Self::of(&message, charset);
            (message, content)
        };
        let first = read(fallback_charset);
        let named = first.1.iter().flat_map(|it| &it.views.rich).find_map(|piece| match piece {
            Piece::Html(source) => named_in_html(source),
            Piece::Plain(_) => None,
        });
        named.map_or(first, |it| read(it.name()))
    }

    fn of(message: &Entity<'_>, fallback_charset: &str) -> Result<Self, Unreadable> {
        if message.header_len + message.body.len() > MAIL_BYTES_MAX {
            return Err(Unreadable::TooLarge);
        }
        if !message.has_headers() {
            return Err(Unreadable::Malformed);
        }
        let mut content = Self::default();
        content.views = content.walk(message, "text/plain", 0, fallback_charset)?;
        Ok(content)
    }

    fn walk(
        &mut self,
        entity: &Entity<'_>,
        default_type: &str,
        depth: usize,
        charset: &str,
    ) -> Result<Views, Unreadable> {
        self.part_count += 1;
        if depth > DEPTH_MAX || self.part_count > PART_COUNT_MAX || entity.header_len > HEADER_BYTES_MAX {
            return Err(Unreadable::TooComplex);
        }
        let declared = entity.media_type();
        let media_type = if declared.is_empty() { default_type } else { &declared };
        let Some(subtype) = media_type.strip_prefix("multipart/") else {
            return Ok(self.leaf(entity, media_type, charset));
        };
        let parts = split_parts(entity.body, entity.parameter("boundary"));
        if parts.is_empty() {
            // The boundary is missing or wrong. The body is often readable all the same.
            return Ok(self.leaf(entity, "text/plain", charset));
        }
        let default_type = if subtype == "digest" { "message/rfc822" } else { "text/plain" };
        let mut all = Views::default();
        for part in parts {
            let views = self.walk(&Entity::new(part, charset), default_type, depth + 1, charset)?;
            if subtype != "alternative" {
                all.plain.extend(views.plain);
                all.rich.extend(views.rich);
                continue;
            }
            let has_html = views.has_html();
            let only_html = all.plain.iter().all(|it| matches!(it, Piece::Html(_)));
            if all.plain.is_empty() || (only_html && !has_html && !views.plain.is_empty()) {
                all.plain = views.plain;
            }
            if has_html || all.rich.is_empty() {
                all.rich = views.rich;
            }
        }
        Ok(all)
    }

    fn leaf(&mut self, entity: &Entity<'_>, media_type: &str, fallback_charset: &str) -> Views {
        let content = entity.decoded();
        let headers = entity.readable_headers().map(Message::root_part);
        let name = headers.and_then(|it| it.attachment_name()).unwrap_or_default();
        let attached = headers.and_then(|it| it.content_disposition()).is_some_and(|it| it.is_attachment());
        let report = media_type.starts_with("message/")
            && ["delivery-status", "feedback-report", "disposition-notification"]
                .iter()
                .any(|it| media_type.ends_with(it));
        let inline_text = matches!(media_type, "text/plain" | "text/html") && !attached && name.is_empty();
        if !report && !inline_text {
            let default_name = match media_type {
                "message/rfc822" | "message/global" => "message.eml",
                "text/calendar" => "invitation.ics",
                "text/html" => "file.html",
                _ if media_type.starts_with("text/") => "file.txt",
                _ => "",
            };
            let name = files::name_or_default(if name.is_empty() { default_name } else { name }, &content);
            let content_id = headers.and_then(|it| it.content_id()).unwrap_or_default().to_owned();
            self.files.push(MailFile { name, content, content_id });
            return Views::default();
        }
        let text = decode_text(&content, entity.parameter("charset"), fallback_charset);
        let text = text.replace("\r\n", "\n").replace('\0', "");
        if report {
            self.report_types.push(media_type.to_owned());
            self.report.push_str(&text);
        }
        if text.trim().is_empty() {
            return Views::default();
        }
        let says = |name: &str, value: &str| entity.parameter(name).eq_ignore_ascii_case(value);
        let piece = match media_type {
            "text/html" => Piece::Html(text),
            _ if says("format", "flowed") => Piece::Plain(unflowed(&text, says("delsp", "yes"))),
            _ => Piece::Plain(text),
        };
        Views { plain: vec![piece.clone()], rich: vec![piece] }
    }
}

/// The parts between the boundary lines of RFC 2046 §5.1.1, and one more than the limit at most. A missing last line is forgiven.
fn split_parts<'a>(body: &'a [u8], boundary: &str) -> Vec<&'a [u8]> {
    let (mut parts, mut start, mut at) = (Vec::new(), None::<usize>, 0_usize);
    for line in body.split_inclusive(|it| *it == b'\n') {
        let rest = line.strip_prefix(b"--").and_then(|it| it.strip_prefix(boundary.as_bytes()));
        let rest = rest.filter(|_| !boundary.is_empty()).map(<[u8]>::trim_ascii);
        if let Some(rest) = rest.filter(|it| it.is_empty() || *it == b"--") {
            if let Some(start) = start {
                // The line break before a boundary belongs to the boundary.
                let part: &[u8] = &body[start..at];
                let part = part.strip_suffix(b"\n").unwrap_or(part);
                parts.push(part.strip_suffix(b"\r").unwrap_or(part));
            }
            if !rest.is_empty() || parts.len() > PART_COUNT_MAX {
                return parts;
            }
            start = Some(at + line.len());
        }
        at += line.len();
    }
    parts.extend(start.map(|start| &body[start..]));
    parts
}
