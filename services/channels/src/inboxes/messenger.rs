//! Stores the messages and statuses of messengers and SMS providers.

use bytes::Bytes;
use tonic::Status;
use trunkline_channels_api::v1::{FileUpload, MessageContent};
use trunkline_connectors::{
    DeliveryState, FailureKind, Notice, ProviderError, ProviderMessage, ProviderStatus, files, sms,
};
use trunkline_model::facts::{DeliveryStatus, InboxKind};
use trunkline_model::vocabulary::{Millis, Timestamp};
use trunkline_runtime_host::cell_host::RequestError;

use super::health::Job;
use super::task::{InboxTask, attributes, not_stored};
use crate::intake::IncomingMessage;
use crate::outbox::OutgoingMessage;
use crate::port::PortError;

/// For this long after a message was sent, a file that cannot be fetched is worth the provider's next attempt.
const FILE_PATIENCE: Millis = Millis::from_secs(180);
/// Ends the callback id of each request of a reply but the last.
const EARLIER_STEP: &str = ".part";

/// The code of a STOP that is stored and in effect, but must not be acknowledged yet.
pub(super) const NOT_JOURNALED: &str = "not_journaled";

/// Fetches the files of a message and stores it. A file that cannot be had is a notice in the text, and stops nothing.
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
        mut notice,
    } = message;
    let sent_at = sent_at_s.map(|it| Timestamp(it.saturating_mul(1_000)));
    let recent = sent_at.is_some_and(|at| at > Timestamp(task.now().0 - FILE_PATIENCE.0));
    let mut uploads = Vec::new();
    for file in remote_files {
        match download(file.id).await {
            Ok(content) => {
                uploads.push(FileUpload { file_name: files::name_or_default(&file.name, &content), content })
            }
            Err(error) if error.code == "file_too_large" => notice = Some(Notice::FileTooLarge),
            Err(error)
                if recent && matches!(error.kind, FailureKind::Transient | FailureKind::Unconfirmed) =>
            {
                return Err(error);
            }
            Err(_) => notice = Some(Notice::FileUnavailable),
        }
    }
    let opt_out = sms::opt_out(&text).filter(|_| task.inbox.kind() == InboxKind::Sms);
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
