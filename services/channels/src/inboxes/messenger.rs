//! Stores the messages and statuses of messengers and SMS providers.

use bytes::Bytes;
use tonic::Status;
use trunkline_channels_api::v1::{FileUpload, MessageContent};
use trunkline_connectors::{
    DeliveryState, FailureKind, Notice, ProviderError, ProviderMessage, ProviderStatus, files, sms,
};
use trunkline_model::facts::{DeliveryStatus, InboxKind};
use trunkline_model::vocabulary::Timestamp;
use trunkline_runtime_host::cell_host::RequestError;

use super::health::Job;
use super::parked::{self, Parked};
use super::task::{InboxTask, not_stored};
use crate::attributes::{attribute, attributes};
use crate::intake::{IncomingMessage, Origin};
use crate::outbox::OutgoingMessage;
use crate::port::PortError;

/// Ends the callback id of each request of a reply but the last.
const EARLIER_STEP: &str = ".part";

/// The code of a STOP that is stored and in effect, but must not be acknowledged yet.
pub(super) const NOT_JOURNALED: &str = "not_journaled";

/// Fetches the files of a message and stores it. A file that cannot be had is a notice in the text, and is parked if it may come later.
pub(super) async fn store<F>(
    task: &InboxTask,
    message: ProviderMessage,
    download: impl Fn(String) -> F,
) -> Result<(), ProviderError>
where
    F: Future<Output = Result<Bytes, ProviderError>>,
{
    let ProviderMessage {
        id,
        address,
        name,
        aliases,
        sent_at_s,
        mut text,
        files: remote_files,
        edited,
        automatic,
        overtaken,
        mut notice,
    } = message;
    let sent_at = sent_at_s.map(|it| Timestamp(it.saturating_mul(1_000)));
    let (port, inbox) = (&task.port, &task.inbox);
    let digests = port.content().digests(&inbox.company_id, &inbox.inbox_id).await.map_err(not_stored)?;
    let dedup_digest = digests.incoming(&id);
    let duplicate = port.read(|index| index.added_before(&dedup_digest)).map_err(not_stored)?.is_some();
    let mut uploads = Vec::new();
    for file in remote_files.into_iter().filter(|_| !duplicate) {
        match download(file.id.clone()).await {
            Ok(content) => uploads.push(upload(&file.name, content)),
            Err(error) if error.code == "file_too_large" => notice = Some(Notice::FileTooLarge),
            Err(error) if error.kind == FailureKind::Rejected => notice = Some(Notice::FileUnavailable),
            Err(error) => {
                notice = Some(Notice::FileUnavailable);
                let item = Parked::File {
                    dedup_digest: dedup_digest.clone(),
                    file_id: file.id,
                    file_name: file.name,
                };
                parked::park(task, item, format!("a file cannot be fetched: {error}")).await?;
            }
        }
    }
    // A START that was parked must not undo a later STOP.
    let opt_out =
        sms::opt_out(&text).filter(|stop| task.inbox.kind() == InboxKind::Sms && (*stop || !overtaken));
    if let Some(notice) = notice {
        text = format!("{text}\n{}", notice.text()).trim_start().to_owned();
    }
    let attributes = attributes([
        ("notice", notice.map(|it| it.as_str().to_owned()).unwrap_or_default()),
        ("edited", if edited { "true".to_owned() } else { String::new() }),
    ]);
    let message = IncomingMessage {
        dedup_id: id,
        address,
        origin: if automatic { Origin::Filed } else { Origin::Person },
        sent_at,
        content: MessageContent { text, sender_name: name, aliases, attributes, ..MessageContent::default() },
        files: uploads,
        opt_out,
        ..IncomingMessage::default()
    };
    Box::pin(task.port.receive(&task.inbox, message)).await.map(drop).map_err(|error| match error {
        PortError::Host(RequestError::NotJournaled) => {
            ProviderError::new(FailureKind::Transient, NOT_JOURNALED, error.to_string())
        }
        _ => not_stored(error),
    })
}

fn upload(name: &str, content: Bytes) -> FileUpload {
    FileUpload { file_name: files::name_or_default(name, &content), content }
}

/// Fetches a parked file, and adds it to its thread as a message that is not billed. Returns whether the entry is settled.
pub(super) async fn store_parked_file<F>(
    task: &InboxTask,
    item: Parked,
    download: impl FnOnce(String) -> F,
) -> Result<bool, ProviderError>
where
    F: Future<Output = Result<Bytes, ProviderError>>,
{
    let Parked::File { dedup_digest, file_id, file_name } = item else { return Ok(false) };
    let found = task.port.read(|index| {
        let added = index.added_before(&dedup_digest)?;
        index.thread(&added.thread_id).zip(index.message(&added.thread_id, added.number))
    });
    // A file is parked before its message is stored.
    let Some((thread, message)) = found.map_err(not_stored)? else { return Ok(false) };
    let content = task.port.content_of(&thread, message.number).await.map_err(not_stored)?;
    // The message is erased, or a later delivery has brought it whole.
    let Some(content) = content.filter(|it| !attribute(it, "notice").is_empty()) else { return Ok(true) };
    let dedup_id = format!("{dedup_digest}/{file_id}");
    let file = match download(file_id).await {
        Ok(content) => upload(&file_name, content),
        Err(error) if error.kind == FailureKind::Misconfigured => return Err(error),
        Err(error) => return Ok(error.kind == FailureKind::Rejected),
    };
    let late = IncomingMessage {
        dedup_id,
        address: content.sender_address,
        origin: Origin::Bulk,
        sent_at: Some(message.sent_at),
        content: MessageContent { sender_name: content.sender_name, ..MessageContent::default() },
        files: vec![file],
        ..IncomingMessage::default()
    };
    Box::pin(task.port.receive(&task.inbox, late)).await.map(|_| true).map_err(not_stored)
}

/// The id that a provider repeats in the statuses of one request of a reply.
pub(super) fn callback_id(reply: &OutgoingMessage, last_step: bool) -> String {
    format!("{}{}", reply.sending_id, if last_step { "" } else { EARLIER_STEP })
}

/// Records a status, and returns whether its reply is known. Of a reply's earlier requests only a failure counts.
pub(super) async fn report(task: &InboxTask, status: &ProviderStatus) -> Result<bool, ProviderError> {
    let earlier = status.message_id.strip_suffix(EARLIER_STEP);
    let (state, reason) = match &status.state {
        DeliveryState::Failed(code) => (DeliveryStatus::Failed, code.as_str()),
        DeliveryState::AccountFault(code) => (DeliveryStatus::Queued, code.as_str()),
        _ if earlier.is_some() => return Ok(true),
        DeliveryState::Sent => (DeliveryStatus::Sent, ""),
        DeliveryState::Delivered => (DeliveryStatus::Delivered, ""),
        DeliveryState::Read => (DeliveryStatus::Read, ""),
    };
    let id = earlier.unwrap_or(&status.message_id);
    if task.port.is_outdated(&task.inbox, id, state).await.map_err(not_stored)? {
        return Ok(true);
    }
    // First, so that the outbox does not send a deferred message again at once.
    if state == DeliveryStatus::Queued {
        task.failed(Job::Deliver, &ProviderError::misconfigured(format!("the provider reports {reason}")));
    } else if state.counts_as_sent() {
        task.worked(Job::Deliver);
    }
    task.port.report_by_provider_id(&task.inbox, id, state, reason.to_owned()).await.map_err(not_stored)
}

/// What each request of a reply carries: its text if it has one, then each file.
pub(super) enum Step<'a> {
    Text(&'a str),
    File(&'a str, &'a [u8]),
}

pub(super) fn steps(reply: &OutgoingMessage) -> Vec<Step<'_>> {
    let text = Some(reply.content.text.as_str()).filter(|it| !it.is_empty()).map(Step::Text);
    text.into_iter()
        .chain(reply.files.iter().map(|(file, content)| Step::File(&file.file_name, content)))
        .collect()
}

pub(super) fn post_again(error: ProviderError) -> Status {
    Status::unavailable(error.to_string())
}

pub(super) fn bad_signature() -> Status {
    Status::unauthenticated("the request is not signed by the provider")
}
