//! Gives the tasks of inboxes the messages to send, and takes their delivery statuses.

use bytes::Bytes;
use trunkline_channels_api::v1::{FileInfo, MessageContent};
use trunkline_channels_rules::{Rejection, ThreadRecord, address};
use trunkline_model::facts::{DeliveryStatus, Inbox, InboxKind, MessageKind};
use trunkline_model::stores::message_part;
use trunkline_model::vocabulary::{MessageId, ThreadId, Timestamp};

use crate::intake::reply_token;
use crate::port::{Port, PortError};

#[derive(Debug, Clone)]
pub(crate) struct OutgoingMessage {
    pub thread_id: ThreadId,
    pub number: u64,
    /// A known reference and provider id of the thread.
    pub message_id: MessageId,
    pub kind: MessageKind,
    /// `Sending` means that an earlier attempt may have left.
    pub status: DeliveryStatus,
    pub queued_at: Timestamp,
    pub content: MessageContent,
    pub files: Vec<(FileInfo, Bytes)>,
    /// The customer's address at the provider.
    pub address: String,
    pub first_incoming: MessageContent,
    pub last_incoming: MessageContent,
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

    pub async fn load(&self, thread_id: &ThreadId, number: u64) -> Result<OutgoingMessage, PortError> {
        let found = self.read(|index| index.thread(thread_id).zip(index.message(thread_id, number)))?;
        let (thread, message) = found.ok_or(Rejection::UnknownMessage)?;
        let content = self.content_of(&thread, number).await?.ok_or(Rejection::Erased)?;
        let mut files = Vec::new();
        for (place, info) in content.files.iter().enumerate() {
            let name = message_part(&message.message_id, place);
            let bytes =
                self.content().get(&thread.company_id, thread_id, &name).await?.ok_or(Rejection::Erased)?;
            files.push((info.clone(), Bytes::from(bytes)));
        }
        let first_incoming = self.content_of(&thread, 1).await?.unwrap_or_default();
        let last_incoming = self.content_of(&thread, thread.last_incoming_number).await?.unwrap_or_default();
        // The offline form of a web chat is answered at the address that the visitor typed.
        let typed = self.inbox(&thread.inbox_id)?.kind() == InboxKind::Email
            && !first_incoming.claimed_email.is_empty();
        let address =
            if typed { first_incoming.claimed_email.clone() } else { first_incoming.sender_address.clone() };
        let digests = self.content().digests(&thread.company_id, &thread.inbox_id).await?;
        Ok(OutgoingMessage {
            thread_id: thread_id.clone(),
            number,
            message_id: message.message_id,
            kind: message.kind,
            status: message.status.unwrap_or(DeliveryStatus::Queued),
            queued_at: message.added_at,
            content,
            files,
            address,
            first_incoming,
            last_incoming,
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

    /// Records a delivery status. A status never moves back.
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
        self.decide(move |it| it.report_status(&thread.thread_id, number, status, &reason, provider_digests))
            .await
    }

    /// As [`Port::report`], for the message with this id of ours or of the provider. Returns whether there is one.
    pub async fn report_by_provider_id(
        &self,
        inbox: &Inbox,
        provider_id: &str,
        status: DeliveryStatus,
        reason: String,
    ) -> Result<bool, PortError> {
        let digest = self.content().digests(&inbox.company_id, &inbox.inbox_id).await?.reference(provider_id);
        self.act(move |it| {
            let found = it.index().referenced(&digest);
            found.is_some_and(|(thread_id, number)| {
                it.report_status(&thread_id, number, status, &reason, Vec::new()).is_ok()
            })
        })
        .await
    }
}
