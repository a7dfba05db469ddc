//! Reads a raw message. Reading never fails: a message that cannot be read becomes its headers and one raw file.

use sha2::{Digest as _, Sha256};

use super::html;
use super::kind::{MailKind, Signs};
use super::mime::{Content, Entity, MailFile, Piece, Unreadable};
use crate::files::prefix;

/// A longer text is cut, and the raw message is attached.
const TEXT_BYTES_MAX: usize = 200_000;
const HTML_SOURCE_BYTES_MAX: usize = 1 << 20;
const SUBJECT_BYTES_MAX: usize = 1_000;
/// The most recipients and referenced ids that are kept.
const LIST_LEN_MAX: usize = 50;
/// How much of a report is searched for signs.
const SEARCHED_BYTES_MAX: usize = 64 << 10;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct MailAddress {
    /// The display name; may be empty.
    pub name: String,
    /// The address, in lower case.
    pub address: String,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Mail {
    pub kind: MailKind,
    /// Whether only its words make it a bounce or an absence note. A person may write the same.
    pub kind_guessed: bool,
    /// Why only its headers were read.
    pub unreadable: Option<Unreadable>,
    /// The same for each copy of the message, whatever servers it passed. A reused Message-ID does not make two messages equal.
    pub digest: String,
    /// Its Message-ID, without angle brackets.
    pub message_id: Option<String>,
    /// The ids of the messages that it answers or reports on, the most direct first.
    pub references: Vec<String>,
    pub from: Option<MailAddress>,
    /// Where its author wants answers.
    pub reply_to: Option<MailAddress>,
    pub to: Vec<MailAddress>,
    pub cc: Vec<MailAddress>,
    /// The addresses under which servers delivered it.
    pub delivered_to: Vec<String>,
    /// Its subject, on one line.
    pub subject: String,
    /// Its text, with quotations.
    pub text: String,
    pub html: bool,
    /// The text of its HTML parts, which may differ from `text`.
    pub html_text: String,
    /// The markup of its HTML parts, up to 1 MiB in all. Links and form fields hold values that the text lacks.
    pub html_source: String,
    /// Its attachments and inline images.
    pub files: Vec<MailFile>,
    /// The status code that a report states, as `5.1.1`.
    pub status: Option<String>,
    /// The ids of the messages that a report may be about. Where its kind is a guess, only those that it quotes.
    pub reported_ids: Vec<String>,
    /// The addresses that a report is about.
    pub reported_recipients: Vec<String>,
}

impl Mail {
    /// Reads a message. Undeclared 8-bit text that is not UTF-8 is read in `fallback_charset`, or else in windows-1252.
    pub fn parse(raw: &[u8], fallback_charset: &str) -> Self {
        let mail = match Content::read(raw, fallback_charset) {
            (message, Ok(content)) => Self::assemble(raw, &message, content),
            (message, Err(reason)) => Self::unread(raw, &message, reason),
        };
        // The digest is stored, so it must not depend on a charset that earlier releases did not find.
        Self { digest: digest(&Entity::new(raw, fallback_charset)), ..mail }
    }

    /// Attaches a message as a file without reading any of it. This is for a message on which [`Self::parse`] has failed.
    pub fn opaque(raw: &[u8]) -> Self {
        let message = Entity::opaque(raw);
        Self { digest: digest(&message), ..Self::unread(raw, &message, Unreadable::Malformed) }
    }

    /// Keeps the headers of a message, and attaches the whole of it as a file.
    fn unread(raw: &[u8], message: &Entity<'_>, reason: Unreadable) -> Self {
        let mut mail = Self::assemble(raw, message, Content::default());
        let cause = reason.as_str().replace('_', " ");
        mail.text = format!("[This e-mail could not be read: {cause}. The original is attached.]");
        mail.unreadable = Some(reason);
        mail.files = vec![original(raw)];
        mail
    }

    /// The tags of the plus addresses of `inbox_address` to which the message went: `abc` of `help+abc@example.com`.
    pub fn plus_tokens(&self, inbox_address: &str) -> Vec<String> {
        let inbox_address = inbox_address.to_lowercase();
        let Some((local, domain)) = inbox_address.rsplit_once('@') else { return Vec::new() };
        let recipients = self.to.iter().chain(&self.cc).map(|it| &it.address).chain(&self.delivered_to);
        let token = |address: &String| {
            let tag =
                address.strip_prefix(local)?.strip_prefix('+')?.strip_suffix(domain)?.strip_suffix('@')?;
            Some(tag.to_owned())
        };
        let mut tokens: Vec<String> = recipients.filter_map(token).collect();
        tokens.dedup();
        tokens
    }

    /// The case that the subject names as `[#123]`.
    pub fn case_number(&self) -> Option<u64> {
        self.subject.split("[#").skip(1).find_map(|it| it.split_once(']')?.0.parse().ok())
    }

    fn assemble(raw: &[u8], message: &Entity<'_>, mut content: Content) -> Self {
        let pieces = content.views.plain.iter().map(|piece| match piece {
            Piece::Plain(text) => prefix(text, TEXT_BYTES_MAX + 4).trim_end().to_owned(),
            Piece::Html(source) => html::to_text(source, TEXT_BYTES_MAX),
        });
        let text = pieces.collect::<Vec<_>>().join("\n\n");
        let rich = content.views.rich.iter().filter_map(|piece| match piece {
            Piece::Plain(_) => None,
            Piece::Html(source) => Some(html::to_text(source, TEXT_BYTES_MAX)),
        });
        let html_text = rich.collect::<Vec<_>>().join("\n\n");
        let mut html_source = String::new();
        for piece in &content.views.rich {
            if let Piece::Html(source) = piece {
                html_source.push_str(prefix(source, HTML_SOURCE_BYTES_MAX - html_source.len()));
            }
        }
        let subject = subject(message);
        let signs = Signs {
            message,
            subject: subject.to_lowercase(),
            text: prefix(&text, SEARCHED_BYTES_MAX).to_lowercase(),
            report: prefix(&content.report, SEARCHED_BYTES_MAX).to_lowercase(),
            report_types: &content.report_types,
        };
        let kind = signs.kind();
        let kind_guessed = signs.is_guess(kind);
        let status = if kind.is_report() { signs.status() } else { None };
        let mut references = if kind.is_report() { quoted_ids(&text, &content.files) } else { Vec::new() };
        let quoted_count = references.len();
        references.extend(ids(message.raw("in-reply-to").unwrap_or_default()));
        references.extend(ids(message.raw("references").unwrap_or_default()).into_iter().rev());
        let reported_count = if kind.is_report() && !kind_guessed { references.len() } else { quoted_count };
        let reported_ids = distinct(references[..reported_count].to_vec());
        let reported_recipients =
            if kind.is_report() { reported_recipients(message, &text, &content) } else { Vec::new() };
        if text.len() > TEXT_BYTES_MAX {
            content.files.push(original(raw));
        }
        let first = |name: &str| addresses(message, name).into_iter().next();
        let delivered_to = ["delivered-to", "x-original-to", "envelope-to"]
            .map(|name| message.raw(name).and_then(find_address));
        Self {
            kind,
            kind_guessed,
            unreadable: None,
            digest: String::new(),
            message_id: ids(message.raw("message-id").unwrap_or_default()).into_iter().next(),
            references: distinct(references),
            from: first("from").or_else(|| first("sender")).or_else(|| first("return-path")),
            reply_to: first("reply-to"),
            to: addresses(message, "to"),
            cc: addresses(message, "cc"),
            delivered_to: delivered_to.into_iter().flatten().collect(),
            subject,
            text: prefix(&text, TEXT_BYTES_MAX).trim_start_matches('\n').to_owned(),
            html: content.views.has_html(),
            html_text,
            html_source,
            files: content.files,
            status,
            reported_ids,
            reported_recipients,
        }
    }
}

pub(super) fn subject(message: &Entity<'_>) -> String {
    message.values("subject").first().and_then(|it| it.as_text()).map(one_line).unwrap_or_default()
}

fn original(raw: &[u8]) -> MailFile {
    MailFile { name: "message.eml".to_owned(), content: raw.to_vec(), content_id: String::new() }
}

fn digest(message: &Entity<'_>) -> String {
    let mut hasher = Sha256::new();
    for name in ["message-id", "from", "date", "subject"] {
        hasher.update(message.raw(name).unwrap_or_default());
        hasher.update([0]);
    }
    hasher.update(message.body);
    hex::encode(&hasher.finalize()[..])
}

fn one_line(text: &str) -> String {
    prefix(text, SUBJECT_BYTES_MAX).replace(char::is_control, " ").trim().to_owned()
}

fn distinct(all: Vec<String>) -> Vec<String> {
    let mut kept: Vec<String> = Vec::new();
    for id in all {
        if kept.len() < LIST_LEN_MAX && !kept.contains(&id) {
            kept.push(id);
        }
    }
    kept
}

/// The message ids in a header. Some programs leave out the angle brackets.
fn ids(header: &str) -> Vec<String> {
    let bracketed = header.split('<').skip(1).filter_map(|it| Some(it.split_once('>')?.0.trim()));
    let bare = header.split_whitespace().filter(|it| it.contains('@') && !header.contains('<'));
    let valid =
        |id: &&str| (3..=250).contains(&id.len()) && id.bytes().all(|it| it.is_ascii_graphic() && it != b'>');
    bracketed.chain(bare).filter(valid).map(str::to_owned).collect()
}

/// The Message-IDs of the headers that a report quotes or attaches.
fn quoted_ids(text: &str, files: &[MailFile]) -> Vec<String> {
    let attached = files
        .iter()
        .map(|it| String::from_utf8_lossy(&it.content[..it.content.len().min(SEARCHED_BYTES_MAX)]));
    let mut found = Vec::new();
    for source in attached.chain([text.into()]) {
        let lower = source.to_ascii_lowercase();
        for (at, label) in lower.match_indices("message-id:").take(LIST_LEN_MAX) {
            let value = source[at + label.len()..].split_whitespace().next().unwrap_or_default();
            found.extend(ids(value));
        }
    }
    found
}

/// The recipients that a report names, or else those of the message that it quotes or attaches.
fn reported_recipients(message: &Entity<'_>, text: &str, content: &Content) -> Vec<String> {
    let labelled = |source: &str, labels: &[&str]| -> Vec<String> {
        let fields = prefix(source, SEARCHED_BYTES_MAX).lines().filter_map(|line| line.split_once(':'));
        let wanted =
            fields.filter(|(label, _)| labels.iter().any(|it| label.trim().eq_ignore_ascii_case(it)));
        wanted.filter_map(|(_, value)| find_address(value)).take(LIST_LEN_MAX).collect()
    };
    let mut found = labelled(&content.report, &["final-recipient", "original-recipient"]);
    found.extend(message.raw("x-failed-recipients").unwrap_or_default().split(',').filter_map(find_address));
    if found.is_empty() {
        found = labelled(text, &["to"]);
        for file in &content.files {
            let head = &file.content[..file.content.len().min(SEARCHED_BYTES_MAX)];
            found.extend(labelled(&String::from_utf8_lossy(head), &["to"]));
        }
    }
    distinct(found)
}

fn addresses(message: &Entity<'_>, name: &str) -> Vec<MailAddress> {
    let lists = message.values(name).into_iter().filter_map(|it| it.as_address());
    let parsed = lists.flat_map(|it| it.mailboxes()).filter_map(|it| {
        Some(MailAddress {
            name: one_line(it.name().unwrap_or_default()),
            address: find_address(it.address()?)?,
        })
    });
    let mut all: Vec<MailAddress> = parsed.take(LIST_LEN_MAX).collect();
    if all.is_empty() {
        // A header that breaks the grammar often holds an address all the same.
        let address = message.raw(name).and_then(find_address);
        all.extend(address.map(|address| MailAddress { name: String::new(), address }));
    }
    all
}

/// The first word of a text that looks like an address, in lower case.
pub(super) fn find_address(text: &str) -> Option<String> {
    let plain = |word: &str| {
        word.len() <= 254
            && word.rsplit_once('@').is_some_and(|(local, domain)| !local.is_empty() && !domain.is_empty())
    };
    if text.starts_with('"') && text.contains("\"@") && plain(text) && !text.contains(['<', '\r', '\n']) {
        return Some(text.to_lowercase());
    }
    let mut words =
        text.split(|it: char| it.is_whitespace() || it.is_control() || "<>()[],;:\"".contains(it));
    words.find(|it| plain(it)).map(str::to_lowercase)
}
