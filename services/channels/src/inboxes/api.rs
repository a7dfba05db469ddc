//! Posts replies to the program of an API inbox, and customers' messages to a bot, as Standard Webhooks.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use futures::StreamExt as _;
use futures::stream::FuturesUnordered;
use serde_json::{Value, json};
use trunkline_channels_rules::SendPermit;
use trunkline_connectors::ProviderError;
use trunkline_model::vocabulary::ThreadId;
use trunkline_webhooks::{Outcome, Secrets};

use super::health::Job;
use super::outbox::{self, Accepted, Transport};
use super::task::{InboxTask, asked_pause, not_stored};
use crate::outbox::OutgoingMessage;

const BOT_POST_COUNT_MAX: usize = 32;
/// A failed post is repeated after this time, until the bot's silence sends the thread to the queue.
const BOT_RETRY_DELAY: Duration = Duration::from_secs(2);

struct ReplyEndpoint<'a> {
    task: &'a InboxTask,
    url: &'a str,
}

/// Runs until it is dropped.
pub(super) async fn post_replies(task: &InboxTask, url: &str) {
    outbox::run(task, &ReplyEndpoint { task, url }).await;
}

#[tonic::async_trait]
impl Transport for ReplyEndpoint<'_> {
    const PARALLEL_COUNT: usize = 16;
    const IDEMPOTENT: bool = true;

    async fn send(
        &self,
        _: &SendPermit,
        reply: &OutgoingMessage,
        _: usize,
    ) -> Result<Accepted, ProviderError> {
        post(self.task, self.url, "webhook_secret", "message.queued", reply)
            .await
            .map(|()| Accepted::default())
    }
}

/// Runs until it is dropped. The messages of a thread are posted in order.
pub(super) async fn post_to_bot(task: &InboxTask, url: &str) {
    let mut changes = task.port.outgoing_changed();
    let mut last_posted: BTreeMap<ThreadId, u64> = BTreeMap::new();
    let (mut busy_threads, mut posts) = (BTreeSet::new(), FuturesUnordered::new());
    loop {
        changes.mark_unchanged();
        let Ok(pending) = task.port.read(|index| index.bot_pending(&task.inbox.inbox_id)) else { return };
        let pending: BTreeSet<(ThreadId, u64)> = pending.into_iter().collect();
        last_posted.retain(|thread_id, number| pending.contains(&(thread_id.clone(), *number)));
        for (thread_id, number) in pending {
            let posted = last_posted.get(&thread_id).is_some_and(|last| number <= *last);
            if !posted && posts.len() < BOT_POST_COUNT_MAX && busy_threads.insert(thread_id.clone()) {
                posts.push(Box::pin(post_message(task, url, thread_id, number)));
            }
        }
        tokio::select! {
            biased;
            Some((thread_id, posted)) = posts.next() => {
                busy_threads.remove(&thread_id);
                last_posted.extend(posted.map(|number| (thread_id, number)));
            }
            Ok(()) = changes.changed() => {}
            () = tokio::time::sleep(BOT_RETRY_DELAY) => {}
        }
    }
}

/// Returns the thread, and the number if the bot has taken the message.
async fn post_message(
    task: &InboxTask,
    url: &str,
    thread_id: ThreadId,
    number: u64,
) -> (ThreadId, Option<u64>) {
    let result = match task.port.load(&thread_id, number).await {
        Ok(message) => Box::pin(post(task, url, "bot_secret", "message.received", &message)).await,
        Err(error) => Err(not_stored(error)),
    };
    match &result {
        Ok(()) => task.worked(Job::Bot),
        Err(error) => {
            task.failed(Job::Bot, error);
            tokio::time::sleep(BOT_RETRY_DELAY.max(asked_pause(error))).await;
        }
    }
    (thread_id, result.ok().map(|()| number))
}

async fn post(
    task: &InboxTask,
    url: &str,
    secret_name: &str,
    event_type: &str,
    message: &OutgoingMessage,
) -> Result<(), ProviderError> {
    let secrets = Secrets::parse(&task.secret(secret_name).await?).map_err(|error| {
        ProviderError::misconfigured(format!("could not use {}.{secret_name}: {error}", task.inbox.inbox_id))
    })?;
    let files = message.files.iter().map(|(file, _)| {
        json!({"fileName": file.file_name, "mediaType": file.media_type, "byteCount": file.byte_count.to_string()})
    });
    let mut data = json!({
        "companyId": task.inbox.company_id.as_str(),
        "inboxId": task.inbox.inbox_id.as_str(),
        "threadId": message.thread_id.as_str(),
        "number": message.number.to_string(),
        "kind": message.kind.as_str(),
        "address": message.address,
        "text": message.content.text,
        "files": files.collect::<Vec<Value>>(),
    });
    if let Some(contact_id) = &message.contact_id {
        data["contactId"] = contact_id.as_str().into();
    }
    let body =
        json!({"type": event_type, "timestamp": message.queued_at.to_string(), "data": data}).to_string();
    match Box::pin(task.webhooks.post(url, &secrets, &message.sending_id, task.now(), body)).await {
        Outcome::Delivered { .. } => Ok(()),
        Outcome::Gone => Err(ProviderError::rejected("http_410")),
        Outcome::Failed(failure) if matches!(failure.status, 401 | 403) => {
            Err(ProviderError::misconfigured(failure.reason))
        }
        Outcome::Failed(failure) => {
            let mut error = ProviderError::unavailable(failure.reason);
            error.retry_after = failure.retry_after;
            Err(error)
        }
    }
}
