//! An e-mail inbox: its reader, and the submission of its replies.

use std::time::{Duration, SystemTime};

use tokio::sync::OnceCell;
use trunkline_connectors::ProviderError;
use trunkline_connectors::mail::{Draft, SmtpClient, plus_address, reply_subject};
use trunkline_model::facts::{EmailInbox, MessageKind};

use super::mail_login::MailCredentials;
use super::mailbox::MailboxReader;
use super::outbox::{self, Accepted, Transport};
use super::task::{InboxTask, attribute};
use crate::outbox::OutgoingMessage;

/// Runs until it is dropped.
pub(super) async fn run(task: &InboxTask, mailbox: &EmailInbox) {
    let credentials = MailCredentials::new(task, mailbox);
    let submission = Submission { task, mailbox, credentials: &credentials, client: OnceCell::new() };
    tokio::select! {
        () = MailboxReader::new(task, mailbox, &credentials).run() => {}
        () = outbox::run(task, &submission) => {}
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

    async fn send(&self, reply: &OutgoingMessage, _: usize) -> Result<Accepted, ProviderError> {
        let mail = self.draft(reply).compose()?;
        let client = self
            .client
            .get_or_try_init(|| async { SmtpClient::new(&self.task.dialer, &self.mailbox.smtp_url) })
            .await?;
        let sent = client.send(&self.credentials.login().await?, &mail).await;
        if let Err(error) = &sent {
            self.credentials.note(error).await;
        }
        let reason = if sent? > 0 { "copy_refused" } else { "" };
        Ok(Accepted { provider_id: None, reason })
    }
}

impl Submission<'_> {
    fn draft<'m>(&'m self, reply: &'m OutgoingMessage) -> Draft<'m> {
        let EmailInbox { address, sender_name, signature, .. } = self.mailbox;
        let (answered, text) = (&reply.last_incoming, &reply.content.text);
        let subjects = [&reply.content.subject, &answered.subject, &reply.first_incoming.subject];
        let subject = subjects.into_iter().find(|it| !it.is_empty()).unwrap_or(&self.task.inbox.name);
        let references = attribute(answered, "references")
            .split_whitespace()
            .chain(attribute(answered, "message_id").split_whitespace());
        Draft {
            from: address,
            from_name: sender_name,
            reply_to: self.mailbox.plus_addressing.then(|| plus_address(address, &reply.reply_token)),
            to: &reply.address,
            cc: &reply.content.cc,
            // A notice answers nothing.
            subject: if reply.last_incoming_at.0 == 0 && reply.kind == MessageKind::Receipt {
                subject.clone()
            } else {
                reply_subject(subject, reply.case_number)
            },
            message_id: format!("{}@{}", reply.sending_id, address.rsplit('@').next().unwrap_or_default()),
            references: references.map(str::to_owned).collect(),
            date: SystemTime::UNIX_EPOCH
                + Duration::from_millis(u64::try_from(reply.queued_at.0).unwrap_or(0)),
            text: if signature.is_empty() { text.clone() } else { format!("{text}\n\n-- \n{signature}") },
            files: reply
                .files
                .iter()
                .map(|(file, content)| (file.file_name.as_str(), &content[..]))
                .collect(),
            automatic: reply.kind != MessageKind::Agent,
        }
    }
}
