//! An agent's e-mail: how it begins, and what is stored of it.

use tonic::Status;
use trunkline_channels_api::v1 as api;
use trunkline_channels_rules::mail::{MailHistory, MailSummary, Recipients};
use trunkline_channels_rules::{Rejection, ThreadRecord, reply};
use trunkline_connectors::mail::{Body, forward_subject, reply_subject};
use trunkline_model::facts::{EmailInbox, Inbox, InboxTransport, MessageKind};

use super::{check_content, email, invalid, text};
use crate::mail::recipients::is_own;
use crate::mail::{AnsweredMail, signature};
use crate::port::{Port, refused};

const SUBJECT_LEN_MAX: usize = 300;
const HTML_BYTES_MAX: usize = 200_000;

/// A thread at an e-mail inbox, and the mail of it that an agent answers.
pub(super) struct MailContext<'a> {
    port: &'a Port,
    inbox: &'a Inbox,
    mailbox: &'a EmailInbox,
    thread: &'a ThreadRecord,
    history: MailHistory,
    /// `None` when the agent writes first.
    answered: Option<MailSummary>,
    answered_content: api::MessageContent,
}

impl<'a> MailContext<'a> {
    /// An `answered_number` of zero means the last mail to or from the customer's side.
    pub async fn read(
        port: &'a Port,
        inbox: &'a Inbox,
        thread: &'a ThreadRecord,
        answered_number: u64,
    ) -> Result<Self, Status> {
        let InboxTransport::Email(mailbox) = &inbox.transport else {
            return Err(refused(Rejection::NotMail));
        };
        let history = Box::pin(port.mail_history(thread)).await?;
        let answered = match answered_number {
            0 => history.last_mail().cloned(),
            number => Some(
                port.mail_summary(thread, number).await?.ok_or_else(|| refused(Rejection::UnknownMessage))?,
            ),
        };
        let answered_content =
            port.content_of(thread, answered.as_ref().map_or(0, |it| it.number)).await?.unwrap_or_default();
        Ok(Self { port, inbox, mailbox, thread, history, answered, answered_content })
    }

    pub async fn draft(self, agent_name: &str) -> Result<api::GetMailDraftResponse, Status> {
        let Self { port, inbox, mailbox, thread, ref history, ref answered, .. } = self;
        // A copy to another inbox of the company would open a contact there.
        let mut siblings: Vec<Inbox> = port.context().with_directory(|directory, now| {
            directory.inboxes(now).filter(|it| it.company_id == inbox.company_id).cloned().collect()
        });
        siblings.push(inbox.clone());
        let mut recipients =
            history.reply_all(answered.as_ref(), |address| siblings.iter().any(|it| is_own(it, address)));
        let all_bounced = history.bounced();
        let bounced = recipients.all().filter(|it| all_bounced.contains(it.as_str())).cloned().collect();
        recipients.retain(|it| !all_bounced.contains(it));
        let (answered_number, mut quotation) = (self.answered_number(), Body::default());
        let quoted = Box::pin(AnsweredMail::read(port, thread, mailbox, answered_number)).await?;
        quoted.add_to(&mut quotation, &inbox.language, false);
        Ok(api::GetMailDraftResponse {
            answered_number,
            from_address: mailbox.address.clone(),
            to: recipients.to,
            cc: recipients.cc,
            bcc: recipients.bcc,
            bounced,
            known_addresses: history.known_addresses().into_iter().cloned().collect(),
            reply_subject: self.default_subject(false).await?,
            forward_subject: self.default_subject(true).await?,
            signature: signature(mailbox, agent_name),
            quotation: quotation.text,
            third_party: answered.as_ref().is_some_and(|it| it.third_party),
            files: self.answered_content.files,
        })
    }

    /// The kind and the content of the e-mail that a request asks for, with every default filled in.
    pub async fn content(
        &self,
        request: &api::SendReplyRequest,
    ) -> Result<(MessageKind, api::MessageContent), Status> {
        let asked = request.mail.clone().unwrap_or_default();
        let answered = self.answered.as_ref();
        if asked.forward && answered.is_none() {
            return Err(refused(Rejection::UnknownMessage));
        }
        let Recipients { to, cc, bcc } = self.recipients(&asked, &request.cc)?;
        let Body { text, html } = match asked.html.as_str() {
            "" => Body { text: request.text.clone(), html: String::new() },
            html => formatted(html).await?,
        };
        if !(asked.forward && text.trim().is_empty() && request.files.is_empty()) {
            check_content(self.inbox, &text, &request.files)?;
        }
        let forwarded_file_index = self.checked_files(asked.forwarded_file_index, &request.files)?;
        let subject = match request.subject.trim() {
            "" => self.default_subject(asked.forward).await?,
            typed => subject(typed)?,
        };
        let (kind, answered_number) =
            (self.history.kind_of(answered, asked.forward, &to), self.answered_number());
        let mail = api::MailFields { to, bcc, html, answered_number, forwarded_file_index, ..asked };
        Ok((
            kind,
            api::MessageContent { text, subject, cc, mail: Some(mail), ..api::MessageContent::default() },
        ))
    }

    fn answered_number(&self) -> u64 {
        self.answered.as_ref().map_or(0, |it| it.number)
    }

    fn recipients(&self, asked: &api::MailFields, cc: &[String]) -> Result<Recipients, Status> {
        let parsed = |name: &str, typed: &[String]| {
            let numbered =
                typed.iter().zip(1..).map(|(it, place)| email(&format!("address {place} of {name}"), it));
            numbered.collect::<Result<Vec<_>, _>>()
        };
        let own = |address: &str| is_own(self.inbox, address);
        let mut all = Recipients {
            to: parsed("to", &asked.to)?,
            cc: parsed("cc", cc)?,
            bcc: parsed("bcc", &asked.bcc)?,
        };
        if all.to.is_empty() && !asked.forward {
            all.to = self.history.default_to(self.answered.as_ref(), own);
        }
        all.retain(|it| !it.is_empty());
        all.check(own).map_err(refused)?;
        Ok(all)
    }

    /// The places of the forwarded files, each once.
    fn checked_files(&self, mut places: Vec<u32>, uploads: &[api::FileUpload]) -> Result<Vec<u32>, Status> {
        places.sort_unstable();
        places.dedup();
        let sizes =
            places.iter().map(|it| self.answered_content.files.get(*it as usize).map(|it| it.byte_count));
        let forwarded = sizes.sum::<Option<u64>>().ok_or_else(|| refused(Rejection::UnknownMessage))?;
        let byte_count = forwarded + uploads.iter().map(|it| it.content.len() as u64).sum::<u64>();
        reply::check_mail_size(self.inbox, byte_count).map_err(refused)?;
        Ok(places)
    }

    async fn default_subject(&self, forward: bool) -> Result<String, Status> {
        let first = self.port.content_of(self.thread, 1).await?.unwrap_or_default();
        let subjects = [&self.answered_content.subject, &first.subject];
        let subject = subjects.into_iter().find(|it| !it.is_empty()).unwrap_or(&self.inbox.name);
        let subject = match self.answered {
            _ if forward => forward_subject(subject),
            Some(_) => reply_subject(subject),
            None => subject.clone(),
        };
        Ok(subject.chars().take(SUBJECT_LEN_MAX).collect())
    }
}

/// A typed subject, on one line.
pub(super) fn subject(typed: &str) -> Result<String, Status> {
    let subject = text("subject", &typed.replace(char::is_control, " "), 1..=4 * SUBJECT_LEN_MAX)?;
    match subject.chars().count() {
        length if length > SUBJECT_LEN_MAX => Err(invalid(
            "BAD_TEXT",
            format!("subject has {length} characters: at most {SUBJECT_LEN_MAX} are allowed"),
        )),
        _ => Ok(subject),
    }
}

async fn formatted(html: &str) -> Result<Body, Status> {
    let html = text("html", html, 0..=HTML_BYTES_MAX)?;
    let body = tokio::task::spawn_blocking(move || Body::formatted(&html)).await.ok().flatten();
    body.ok_or_else(|| invalid("BAD_TEXT", "html has too many elements, or they are nested too deeply"))
}
