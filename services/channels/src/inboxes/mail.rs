//! An e-mail inbox: its reader, its import, and the submission of its replies.

use std::time::{Duration, SystemTime};

use tokio::sync::OnceCell;
use trunkline_channels_api::v1::MailFields;
use trunkline_channels_rules::{Rejection, SendPermit, ThreadRecord};
use trunkline_connectors::ProviderError;
use trunkline_connectors::mail::{
    Body, ComposedMail, Draft, SmtpClient, plus_address, reply_subject, with_case_number,
};
use trunkline_model::facts::{EmailInbox, MessageKind};

use super::mail_import;
use super::mail_login::MailCredentials;
use super::mailbox::MailboxReader;
use super::outbox::{self, Accepted, Transport};
use super::task::{InboxTask, not_stored};
use crate::attributes::{SURVEY, attribute};
use crate::mail::{AnsweredMail, message_id, signature};
use crate::outbox::OutgoingMessage;
use crate::port::PortError;

/// Runs until it is dropped.
pub(super) async fn run(task: &InboxTask, mailbox: &EmailInbox) {
    let credentials = MailCredentials::new(task, mailbox);
    let submission = Submission { task, mailbox, credentials: &credentials, client: OnceCell::new() };
    tokio::select! {
        () = MailboxReader::new(task, mailbox, &credentials).run() => {}
        () = outbox::run(task, &submission) => {}
        () = Box::pin(mail_import::run(task, mailbox, &credentials)) => {}
    }
}

struct Submission<'a> {
    task: &'a InboxTask,
    mailbox: &'a EmailInbox,
    credentials: &'a MailCredentials<'a>,
    client: OnceCell<SmtpClient>,
}

#[tonic::async_trait]
impl Transport for Submission<'_> {
    /// Microsoft 365 allows a mailbox three connections.
    const PARALLEL_COUNT: usize = 2;
    const IDEMPOTENT: bool = true;

    async fn send(
        &self,
        permit: &SendPermit,
        reply: &OutgoingMessage,
        _: usize,
    ) -> Result<Accepted, ProviderError> {
        let mail = match Box::pin(self.compose(reply)).await {
            Ok(composed) => composed?,
            Err(PortError::Rejected(_)) => return Err(ProviderError::rejected("content_gone")),
            Err(error) => return Err(not_stored(error)),
        };
        let client = self
            .client
            .get_or_try_init(|| async { SmtpClient::new(&self.task.dialer, &self.mailbox.smtp_url) })
            .await?;
        let sent = client.send(permit, &self.credentials.login().await?, &mail).await;
        if let Err(error) = &sent {
            self.credentials.note(error).await;
        }
        let reason = if sent? > 0 { "copy_refused" } else { "" };
        Ok(Accepted { provider_id: None, reason })
    }
}

impl Submission<'_> {
    async fn compose(
        &self,
        reply: &OutgoingMessage,
    ) -> Result<Result<ComposedMail, ProviderError>, PortError> {
        let (InboxTask { port, inbox, .. }, content) = (self.task, &reply.content);
        let thread = port.query(|index| index.thread(&reply.thread_id).ok_or(Rejection::UnknownThread))?;
        let (fields, subject) = match &content.mail {
            Some(fields) => (fields.clone(), content.subject.clone()),
            None => Box::pin(self.default_fields(&thread, reply)).await?,
        };
        let mut answered =
            Box::pin(AnsweredMail::read(port, &thread, self.mailbox, fields.answered_number)).await?;
        if fields.forward {
            Box::pin(answered.read_html(port, &thread, self.mailbox)).await?;
        }
        let mut body = match fields.html.as_str() {
            "" => Body::plain(&content.text),
            html => Body { text: content.text.clone(), html: html.to_owned() },
        };
        let by_agent = matches!(reply.kind, MessageKind::Agent | MessageKind::Forward);
        if !fields.signature_omitted {
            body.add_signature(&signature(
                self.mailbox,
                if by_agent { &content.sender_name } else { &self.mailbox.sender_name },
            ));
        }
        if fields.forward || fields.quoted {
            answered.add_to(&mut body, &inbox.language, fields.forward);
        }
        let forwarded = match answered.first() {
            Some((record, source)) if !fields.forwarded_file_index.is_empty() => {
                port.files_of(&thread, record, source).await?
            }
            None if fields.forward => return Err(Rejection::Erased.into()),
            _ => Vec::new(),
        };
        let forwarded = fields.forwarded_file_index.iter().filter_map(|it| forwarded.get(*it as usize));
        let EmailInbox { address, sender_name, .. } = self.mailbox;
        let draft = Draft {
            from: address,
            from_name: sender_name,
            reply_to: self.mailbox.plus_addressing.then(|| plus_address(address, &reply.reply_token)),
            to: &fields.to,
            cc: &content.cc,
            bcc: &fields.bcc,
            subject: with_case_number(&subject, reply.case_number),
            message_id: message_id(&reply.sending_id, self.mailbox),
            references: if fields.forward { Vec::new() } else { answered.references() },
            date: SystemTime::UNIX_EPOCH
                + Duration::from_millis(u64::try_from(reply.queued_at.0).unwrap_or(0)),
            body,
            files: forwarded
                .chain(&reply.files)
                .map(|(file, content)| (file.file_name.as_str(), &content[..]))
                .collect(),
            automatic: !by_agent,
        };
        Ok(draft.compose())
    }

    /// The fields and the subject of automatic mail, and of a reply that an earlier release has queued.
    async fn default_fields(
        &self,
        thread: &ThreadRecord,
        reply: &OutgoingMessage,
    ) -> Result<(MailFields, String), PortError> {
        let InboxTask { port, inbox, .. } = self.task;
        let history = Box::pin(port.mail_history(thread)).await?;
        let (last, to) = match history.last_customer_mail() {
            _ if !attribute(&reply.content, SURVEY).is_empty() => history.survey_recipient().unzip(),
            last => (
                last,
                last.filter(|it| reply.kind == MessageKind::Bot && !history.is_of_former_customer(it))
                    .map(|it| &it.sender),
            ),
        };
        let to = to.unwrap_or(&reply.address).clone();
        let answered_number = last.map_or(0, |it| it.number);
        let answered = port.content_of(thread, answered_number).await?.unwrap_or_default();
        let subjects = [&reply.content.subject, &answered.subject, &reply.first_incoming.subject];
        let subject = subjects.into_iter().find(|it| !it.is_empty()).unwrap_or(&inbox.name);
        // A notice answers nothing.
        let is_notice = reply.last_incoming_at.0 == 0 && reply.kind == MessageKind::Receipt;
        let subject = if is_notice { subject.clone() } else { reply_subject(subject) };
        Ok((MailFields { to: vec![to], answered_number, ..MailFields::default() }, subject))
    }
}
