//! Composes replies: text beside HTML, with the headers that keep a thread together and stop mail loops.

use std::time::SystemTime;

use lettre::address::Envelope;
use lettre::message::header::{ContentType, HeaderName, HeaderValue};
use lettre::message::{Attachment, Mailbox, MultiPart};
use lettre::{Address, Message};

use super::html;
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
    /// The customer.
    pub to: &'a str,
    pub cc: &'a [String],
    pub subject: String,
    /// Its Message-ID, without angle brackets. It stays the same when the reply is sent again.
    pub message_id: String,
    /// The ids of the thread, oldest first. The last one is the message that is answered.
    pub references: Vec<String>,
    pub date: SystemTime,
    pub text: String,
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
        let mut builder = Message::builder()
            .from(mailbox(name.clone(), self.from)?)
            .to(mailbox(None, self.to)?)
            .subject(self.subject.replace(char::is_control, " "))
            .message_id(Some(format!("<{}>", self.message_id)))
            .date(self.date);
        if let Some(address) = &self.reply_to {
            builder = builder.reply_to(mailbox(name, address)?);
        }
        let copies: Vec<Mailbox> = self.cc.iter().filter_map(|it| mailbox(None, it).ok()).collect();
        let invalid_copy_count = self.cc.len() - copies.len();
        for copy in copies {
            builder = builder.cc(copy);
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
        let mut body = MultiPart::alternative_plain_html(self.text.clone(), html::from_text(&self.text));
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

/// The subject of a reply: one `Re:`, and the case as `[#123]`.
pub fn reply_subject(subject: &str, case_number: Option<u64>) -> String {
    let mut rest = subject.trim();
    while let Some((_, after)) =
        rest.split_once(':').filter(|(it, _)| ["re", "aw", "sv", "ответ"].contains(&it.to_lowercase().trim()))
    {
        rest = after.trim_start();
    }
    let case = case_number.map(|it| format!(" [#{it}]")).filter(|it| !rest.contains(it.trim()));
    format!("Re: {rest}{}", case.unwrap_or_default()).trim_end().to_owned()
}
