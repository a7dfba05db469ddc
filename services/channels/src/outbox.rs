//! Gives the tasks of inboxes the messages to send, and takes their delivery statuses.

use bytes::Bytes;
use trunkline_channels_api::v1::{FileInfo, MessageContent};
use trunkline_channels_rules::{
    Decision, Index, MessageRecord, Rejection, SendWindow, ThreadRecord, address, split_sending_id,
};
use trunkline_model::facts::{DeliveryStatus, Inbox, InboxKind, MessageKind};
use trunkline_model::stores::message_part;
use trunkline_model::vocabulary::{ContactId, ThreadId, Timestamp};

use crate::attributes::{SURVEY, attribute};
use crate::intake::reply_token;
use crate::port::{Port, PortError};

#[derive(Debug, Clone)]
pub(crate) struct OutgoingMessage {
    pub thread_id: ThreadId,
    pub number: u64,
    pub contact_id: Option<ContactId>,
    /// The id under which it leaves. Statuses and answers that name it find it.
    pub sending_id: String,
    pub kind: MessageKind,
    /// `Sending` means that an earlier attempt may have left.
    pub status: DeliveryStatus,
    /// Why it was deferred, as a code; otherwise empty.
    pub reason: String,
    pub queued_at: Timestamp,
    pub window: SendWindow,
    pub content: MessageContent,
    pub files: Vec<(FileInfo, Bytes)>,
    /// The customer's address at the provider.
    pub address: String,
    pub first_incoming: MessageContent,
    /// When the customer last wrote, by the provider's clock.
    pub last_incoming_at: Timestamp,
    /// The token for a plus address. It is a known reference of the thread.
    pub reply_token: String,
    pub case_number: Option<u64>,
}

#[derive(Debug, Clone)]
pub(crate) struct StatusReport {
    pub status: DeliveryStatus,
    /// Why it failed, as a code without personal data.
    pub reason: String,
    /// The provider's id for it, by which statuses and answers name it.
    pub provider_id: Option<String>,
}

impl Port {
    /// The content of a message; `None` if there is no such message, or after its erasure.
    pub async fn content_of(
        &self,
        thread: &ThreadRecord,
        number: u64,
    ) -> Result<Option<MessageContent>, PortError> {
        let message = self.read(|index| index.message(&thread.thread_id, number))?;
        let Some(message) = message.filter(|_| !thread.erased) else { return Ok(None) };
        Ok(self.content().cached_message(&thread.company_id, &thread.thread_id, &message.message_id).await?)
    }

    /// The content of the message that names a thread's customer; empty after its erasure.
    pub async fn customer_content(&self, thread: &ThreadRecord) -> Result<MessageContent, PortError> {
        let number = self.read(|index| index.customer_number(&thread.thread_id))?;
        Ok(self.content_of(thread, number).await?.unwrap_or_default())
    }

    pub async fn files_of(
        &self,
        thread: &ThreadRecord,
        message: &MessageRecord,
        content: &MessageContent,
    ) -> Result<Vec<(FileInfo, Bytes)>, PortError> {
        let mut files = Vec::new();
        for (place, info) in content.files.iter().enumerate() {
            let name = message_part(&message.message_id, place);
            let bytes = self.content().get(&thread.company_id, &thread.thread_id, &name).await?;
            files.push((info.clone(), Bytes::from(bytes.ok_or(Rejection::Erased)?)));
        }
        Ok(files)
    }

    pub async fn load(&self, thread_id: &ThreadId, number: u64) -> Result<OutgoingMessage, PortError> {
        let found = self.read(|index| index.thread(thread_id).zip(index.message(thread_id, number)))?;
        let (thread, message) = found.ok_or(Rejection::UnknownMessage)?;
        let mut content = self.content_of(&thread, number).await?.ok_or(Rejection::Erased)?;
        let (inbox, files) =
            (self.inbox(&thread.inbox_id)?, self.files_of(&thread, &message, &content).await?);
        if message.kind == MessageKind::Receipt && !attribute(&content, SURVEY).is_empty() {
            let url = inbox.survey.as_ref().map(|it| &it.url).ok_or(Rejection::UnknownSurvey)?;
            let token = self.survey_token(&thread, attribute(&content, SURVEY)).await?;
            content.text = format!("{}\n\n{url}/rate/{token}", content.text);
        }
        let first_incoming = self.content_of(&thread, 1).await?.unwrap_or_default();
        let kind = inbox.kind();
        // The offline form of a web chat is answered at the address that the visitor typed.
        let naming = self.customer_content(&thread).await?;
        let typed = kind == InboxKind::Email && !naming.claimed_email.is_empty();
        let address = if typed { naming.claimed_email } else { naming.sender_address };
        let digests = self.content().digests(&thread.company_id, &thread.inbox_id).await?;
        let (window, sending_id) = self.read(|index| {
            (index.send_window(thread_id, &message), index.sending_id(kind, thread_id, &message))
        })?;
        // A receipt or a notice belongs to no contact.
        let contact_id = match message.kind {
            MessageKind::Receipt => None,
            _ => self.read(|index| index.contact_of_message(thread_id, &message))?,
        };
        Ok(OutgoingMessage {
            thread_id: thread_id.clone(),
            number,
            contact_id,
            sending_id,
            kind: message.kind,
            status: message.status.unwrap_or(DeliveryStatus::Queued),
            reason: message.reason,
            queued_at: message.added_at,
            window,
            content,
            files,
            address,
            first_incoming,
            last_incoming_at: thread.last_incoming_at,
            reply_token: reply_token(&digests, thread_id),
            case_number: Some(thread.case_number).filter(|number| *number > 0),
        })
    }

    /// Whether the recipient of a message has opted out, also since it was queued.
    pub async fn is_opted_out(&self, inbox: &Inbox, message: &OutgoingMessage) -> Result<bool, PortError> {
        let mut ids = self.address_ids(inbox, &address::of_sender(inbox.kind(), &message.address)).await?;
        self.read(|index| {
            ids.extend(index.thread(&message.thread_id).map(|it| it.customer_id));
            index.last_sent_stop(&inbox.inbox_id, &ids)
        })
    }

    /// Records a delivery status. `Queued` defers the message, and no other status moves it back.
    pub async fn report(
        &self,
        thread_id: &ThreadId,
        number: u64,
        report: StatusReport,
    ) -> Result<(), PortError> {
        let thread = self.query(|index| index.thread(thread_id).ok_or(Rejection::UnknownThread))?;
        let digests = self.content().digests(&thread.company_id, &thread.inbox_id).await?;
        let StatusReport { status, reason, provider_id } = report;
        let provider_digests =
            provider_id.iter().filter(|it| !it.is_empty()).map(|it| digests.reference(it)).collect();
        self.decide(move |it| apply(it, (&thread.thread_id, number), status, &reason, provider_digests)).await
    }

    /// As [`Port::report`], for the message with this id of ours or of the provider. Returns whether there is one.
    pub async fn report_by_provider_id(
        &self,
        inbox: &Inbox,
        provider_id: &str,
        status: DeliveryStatus,
        reason: String,
    ) -> Result<bool, PortError> {
        let subject = self.subject_of(inbox, provider_id).await?;
        self.act(move |it| {
            let found = it.index().referenced(&subject.digest);
            found.is_some_and(|(thread_id, number)| {
                subject.is_outdated(it.index(), status)
                    || apply(it, (&thread_id, number), status, &reason, Vec::new()).is_ok()
            })
        })
        .await
    }

    /// When the message with this id of the provider was written; `None` if the inbox has none.
    pub async fn queued_at(&self, inbox: &Inbox, provider_id: &str) -> Result<Option<Timestamp>, PortError> {
        let subject = self.subject_of(inbox, provider_id).await?;
        self.read(|index| {
            let (thread_id, number) = index.referenced(&subject.digest)?;
            Some(index.message(&thread_id, number)?.added_at)
        })
    }

    /// Whether [`Port::report_by_provider_id`] would ignore a status, because its message was queued again since.
    pub async fn is_outdated(
        &self,
        inbox: &Inbox,
        provider_id: &str,
        status: DeliveryStatus,
    ) -> Result<bool, PortError> {
        let subject = self.subject_of(inbox, provider_id).await?;
        self.read(|index| subject.is_outdated(index, status))
    }

    async fn subject_of(&self, inbox: &Inbox, provider_id: &str) -> Result<StatusSubject, PortError> {
        let (id, round) =
            split_sending_id(provider_id).map_or((provider_id, None), |(id, round)| (id, Some(round)));
        let digest = self.content().digests(&inbox.company_id, &inbox.inbox_id).await?.reference(id);
        Ok(StatusSubject { kind: inbox.kind(), digest, round })
    }
}

/// The message that a provider's status names.
struct StatusSubject {
    kind: InboxKind,
    digest: String,
    /// `None` for an id of the provider.
    round: Option<u32>,
}

impl StatusSubject {
    fn is_outdated(&self, index: Index<'_>, status: DeliveryStatus) -> bool {
        let found = index.referenced(&self.digest).zip(self.round);
        found.is_some_and(|((thread_id, number), round)| {
            index.is_outdated(self.kind, (&thread_id, number), round, status)
        })
    }
}

fn apply(
    decision: &mut Decision<'_>,
    (thread_id, number): (&ThreadId, u64),
    status: DeliveryStatus,
    reason: &str,
    provider_digests: Vec<String>,
) -> Result<(), Rejection> {
    if status == DeliveryStatus::Queued {
        decision.defer(thread_id, number, reason);
        return Ok(());
    }
    decision.report_status(thread_id, number, status, reason, provider_digests)
}
