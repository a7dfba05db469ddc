//! Composes replies: text beside HTML, with the headers that keep a thread together and stop mail loops.

use std::time::SystemTime;

use lettre::address::Envelope;
use lettre::message::header::{ContentType, HeaderName, HeaderValue};
use lettre::message::{Attachment, Mailbox, MessageBuilder, MultiPart};
use lettre::{Address, Message};

use super::Body;
use crate::{ProviderError, files};

/// The most ids in `References`: the first of the thread and the latest.
const REFERENCE_COUNT_MAX: usize = 20;

#[derive(Debug, Clone)]
pub struct Draft<'a> {
    /// The inbox's address.
    pub from: &'a str,
    /// The inbox's display name; may be empty.
    pub from_name: &'a str,
    /// Where answers should go, if not to `from`.
    pub reply_to: Option<String>,
    /// The result of a submission is that of the first. All other recipients count as copies.
    pub to: &'a [String],
    pub cc: &'a [String],
    pub bcc: &'a [String],
    pub subject: String,
    /// Its Message-ID, without angle brackets. It stays the same when the reply is sent again.
    pub message_id: String,
    /// The ids of the thread, oldest first. The last one is the message that is answered.
    pub references: Vec<String>,
    pub date: SystemTime,
    pub body: Body,
    /// The name and the bytes of each file.
    pub files: Vec<(&'a str, &'a [u8])>,
    /// Whether a program wrote it, so that other programs do not answer.
    pub automatic: bool,
}

#[derive(Debug, Clone)]
pub struct ComposedMail {
    /// Its first recipient is the customer.
    pub(super) envelope: Envelope,
    /// The copies that are left out, because they are no addresses.
    pub(super) invalid_copy_count: usize,
    pub raw: Vec<u8>,
}

impl Draft<'_> {
    pub fn compose(&self) -> Result<ComposedMail, ProviderError> {
        let name = Some(self.from_name.to_owned()).filter(|it| !it.is_empty());
        let (first, further) =
            self.to.split_first().ok_or_else(|| ProviderError::rejected("invalid_address"))?;
        let mut builder = Message::builder()
            .from(mailbox(name.clone(), self.from)?)
            .to(mailbox(None, first)?)
            .subject(self.subject.replace("\r\n", " ").replace(char::is_control, " "))
            .message_id(Some(format!("<{}>", self.message_id)))
            .date(self.date);
        if let Some(address) = &self.reply_to {
            builder = builder.reply_to(mailbox(name, address)?);
        }
        let mut invalid_copy_count = 0;
        let fields: [(_, fn(_, _) -> _); 3] =
            [(further, MessageBuilder::to), (self.cc, MessageBuilder::cc), (self.bcc, MessageBuilder::bcc)];
        for (addresses, add) in fields {
            for address in addresses {
                match mailbox(None, address) {
                    Ok(copy) => builder = add(builder, copy),
                    Err(_) => invalid_copy_count += 1,
                }
            }
        }
        let valid = self.references.iter().filter(|id| id.bytes().all(|it| it.is_ascii_graphic()));
        let mut ids: Vec<String> = valid.map(|it| format!("<{it}>")).collect();
        if ids.len() > REFERENCE_COUNT_MAX {
            ids.drain(1..=ids.len() - REFERENCE_COUNT_MAX);
        }
        if let Some(answered) = ids.last() {
            builder = builder.in_reply_to(answered.clone()).references(ids.join(" "));
        }
        if self.automatic {
            for (name, value) in [("Auto-Submitted", "auto-replied"), ("X-Auto-Response-Suppress", "All")] {
                builder = builder
                    .raw_header(HeaderValue::new(HeaderName::new_from_ascii_str(name), value.to_owned()));
            }
        }
        let mut body = MultiPart::alternative_plain_html(self.body.text.clone(), self.body.html.clone());
        if !self.files.is_empty() {
            body = MultiPart::mixed().multipart(body);
        }
        for (name, content) in &self.files {
            let media_type = ContentType::parse(files::media_type(content))
                .map_err(|_| ProviderError::rejected("invalid_file"))?;
            body =
                body.singlepart(Attachment::new(files::safe_name(name)).body(content.to_vec(), media_type));
        }
        let message = builder.multipart(body).map_err(|_| ProviderError::rejected("invalid_address"))?;
        Ok(ComposedMail {
            envelope: message.envelope().clone(),
            invalid_copy_count,
            raw: message.formatted(),
        })
    }
}

fn mailbox(name: Option<String>, address: &str) -> Result<Mailbox, ProviderError> {
    let parsed = address.parse::<Address>().ok().filter(|it| it.domain() != "invalid");
    parsed.map(|it| Mailbox::new(name, it)).ok_or_else(|| ProviderError::rejected("invalid_address"))
}

/// `help+token@example.com` for `help@example.com`.
pub fn plus_address(address: &str, token: &str) -> String {
    address.replacen('@', &format!("+{token}@"), 1)
}

/// The subject of a reply, with one `Re:`.
pub fn reply_subject(subject: &str) -> String {
    format!("Re: {}", without_prefixes(subject, &["re", "aw", "sv", "ответ"])).trim_end().to_owned()
}

/// The subject of a forward, with one `Fwd:`.
pub fn forward_subject(subject: &str) -> String {
    let prefixes = ["re", "aw", "sv", "ответ", "fw", "fwd", "wg"];
    format!("Fwd: {}", without_prefixes(subject, &prefixes)).trim_end().to_owned()
}

fn without_prefixes<'a>(subject: &'a str, prefixes: &[&str]) -> &'a str {
    let mut rest = subject.trim();
    while let Some((_, after)) =
        rest.split_once(':').filter(|(it, _)| prefixes.contains(&it.to_lowercase().trim()))
    {
        rest = after.trim_start();
    }
    rest
}

/// A subject that names the case once, as `[#123]`.
pub fn with_case_number(subject: &str, case_number: Option<u64>) -> String {
    let case = case_number.map(|it| format!(" [#{it}]")).filter(|it| !subject.contains(it.trim()));
    format!("{subject}{}", case.unwrap_or_default())
}
