//! Reads the addresses of a thread's latest mail.

use futures::future::try_join_all;
use trunkline_channels_api::v1::MessageContent;
use trunkline_channels_rules::mail::{MailHistory, MailSummary, Recipients};
use trunkline_channels_rules::{MessageRecord, ThreadRecord, address};
use trunkline_model::facts::MessageKind;

use crate::attributes::{BOUNCED, THIRD_PARTY, attribute};
use crate::content::ContentError;
use crate::port::{Port, PortError};

impl Port {
    pub async fn mail_history(&self, thread: &ThreadRecord) -> Result<MailHistory, PortError> {
        let (customer_number, latest) =
            self.read(|index| (index.customer_number(&thread.thread_id), index.latest_messages(thread)))?;
        let naming = self.readable_content(thread, customer_number).await?.unwrap_or_default();
        let mails =
            try_join_all(latest.iter().map(|it| Box::pin(self.mail_summary(thread, it.number)))).await?;
        Ok(MailHistory {
            customer: sender(&naming),
            customer_number,
            mails: mails.into_iter().flatten().collect(),
        })
    }

    /// `None` for a note, and for a message that does not exist, was erased or is damaged.
    pub async fn mail_summary(
        &self,
        thread: &ThreadRecord,
        number: u64,
    ) -> Result<Option<MailSummary>, PortError> {
        let record = self.read(|index| index.message(&thread.thread_id, number))?;
        let Some(record) = record.filter(|it| it.kind != MessageKind::Note) else { return Ok(None) };
        Ok(self.readable_content(thread, number).await?.map(|content| summary(&record, content)))
    }

    /// Intake reads earlier mail, and one damaged object must not stop a whole mailbox.
    async fn readable_content(
        &self,
        thread: &ThreadRecord,
        number: u64,
    ) -> Result<Option<MessageContent>, PortError> {
        match self.content_of(thread, number).await {
            Err(PortError::Content(ContentError::Damaged(_))) => Ok(None),
            content => content,
        }
    }

    /// Whether an incoming mail is a third party's. `reference_digests` are those of the ids that it refers to, the nearest first.
    pub async fn is_third_party(
        &self,
        thread: &ThreadRecord,
        sender: &str,
        reference_digests: &[String],
    ) -> Result<bool, PortError> {
        let (answered_number, has_others) = self.read(|index| {
            let mut known = reference_digests.iter().filter_map(|it| index.referenced(it));
            let latest = index.latest_messages(thread);
            (
                known.find(|it| it.0 == thread.thread_id).map(|it| it.1),
                latest.iter().any(|it| it.kind == MessageKind::Forward)
                    || index.customer_number(&thread.thread_id) > 1,
            )
        })?;
        let answered = self.mail_summary(thread, answered_number.unwrap_or(0)).await?;
        // Few threads have a forward, a former customer or a blind copy, and the others are spared the reading.
        if !has_others && answered.as_ref().is_none_or(|it| !it.third_party && it.recipients.bcc.is_empty()) {
            return Ok(false);
        }
        Ok(Box::pin(self.mail_history(thread)).await?.is_third_party(sender, answered.as_ref()))
    }
}

/// The offline form of a web chat is answered at the address that the visitor typed.
pub(super) fn sender(content: &MessageContent) -> String {
    if content.claimed_email.is_empty() { &content.sender_address } else { &content.claimed_email }.clone()
}

fn summary(record: &MessageRecord, content: MessageContent) -> MailSummary {
    let listed = |key| attribute(&content, key).split(',').filter_map(address::universal).collect();
    let recipients = match content.mail.clone() {
        Some(mail) => Recipients { to: mail.to, cc: content.cc.clone(), bcc: mail.bcc },
        None if record.kind.is_outgoing() => Recipients { cc: content.cc.clone(), ..Recipients::default() },
        None => Recipients { to: listed("to"), cc: listed("cc"), bcc: Vec::new() },
    };
    MailSummary {
        number: record.number,
        kind: record.kind,
        third_party: record.kind == MessageKind::Forward || !attribute(&content, THIRD_PARTY).is_empty(),
        sender: sender(&content),
        reply_to: attribute(&content, "reply_to").to_owned(),
        bounced: match record.has_bounced() {
            true => recipients.to.iter().take(1).cloned().collect(),
            false => listed(BOUNCED),
        },
        recipients,
    }
}
