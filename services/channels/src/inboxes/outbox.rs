//! Sends the queued replies of an inbox: in order within a thread, and several threads at once.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use futures::StreamExt as _;
use futures::stream::FuturesUnordered;
use tokio::time::Instant;
use trunkline_channels_rules::OPTED_OUT_REASON;
use trunkline_connectors::{FailureKind, ProviderError};
use trunkline_model::facts::{DeliveryStatus, InboxKind};
use trunkline_model::vocabulary::{Millis, ThreadId};
use trunkline_runtime::retry::Backoff;

use super::health::Job;
use super::task::{InboxTask, asked_pause, not_stored};
use crate::outbox::{OutgoingMessage, StatusReport};
use crate::port::PortError;

/// A reply that still cannot be sent this long after it was queued has failed.
const GIVE_UP_AFTER: Millis = Millis::from_secs(24 * 3_600);
const BACKOFF: Backoff = Backoff::doubling(Duration::from_secs(1), Duration::from_secs(120));
/// How often due retries are looked for. It is also the pause of the whole outbox after a failure that is not about one reply.
const TICK: Duration = Duration::from_secs(1);

/// The way in which the replies of an inbox reach its provider.
#[tonic::async_trait]
pub(super) trait Transport: Sync {
    const PARALLEL_COUNT: usize;
    /// Whether the receiver drops a second copy by its id, so that a reply without an answer can be sent again.
    const IDEMPOTENT: bool;

    /// Whether a reply can be tried now. Until then replies stay queued.
    fn is_connected(&self) -> bool {
        true
    }

    /// How many requests a reply takes: one for each file, say.
    fn step_count(&self, _: &OutgoingMessage) -> usize {
        1
    }

    /// Makes one request, and returns the id that the provider's statuses will name, if it is not ours.
    async fn send(&self, reply: &OutgoingMessage, step: usize) -> Result<Option<String>, ProviderError>;
}

/// How far this process has come with a reply.
#[derive(Debug, Clone, Copy, Default)]
struct Progress {
    /// Whether this process has marked it as being sent. If another one has, it may have left.
    begun: bool,
    /// The requests before this one have succeeded, and are not repeated.
    next_step: usize,
    failure_count: u32,
}

type ReplyKey = (ThreadId, u64);

/// Runs until it is dropped or the tenure ends.
pub(super) async fn run<T: Transport>(task: &InboxTask, transport: &T) {
    let mut changes = task.port.outgoing_changed();
    let mut waiting: BTreeMap<ReplyKey, (Instant, Progress)> = BTreeMap::new();
    let mut busy_threads: BTreeSet<ThreadId> = BTreeSet::new();
    let (mut attempts, mut paused_until) = (FuturesUnordered::new(), Instant::now());
    loop {
        changes.mark_unchanged();
        // Without its index the owner is about to end its tenure.
        let Ok(queued) = task.port.read(|index| index.outgoing(&task.inbox.inbox_id)) else { return };
        let now = Instant::now();
        if queued.is_empty() {
            task.worked(Job::Send);
        }
        let listed: BTreeSet<&ReplyKey> = queued.iter().collect();
        waiting.retain(|key, _| listed.contains(key));
        // After a recovery, only the journal has every customer's STOP.
        let stopped =
            now < paused_until || task.inbox.kind() == InboxKind::Sms && !task.port.is_journal_applied();
        for key in &queued {
            if attempts.len() >= T::PARALLEL_COUNT || stopped || !transport.is_connected() {
                break;
            }
            if waiting.get(key).is_none_or(|(due_at, _)| *due_at <= now) && busy_threads.insert(key.0.clone())
            {
                let progress = waiting.remove(key).map(|(_, progress)| progress).unwrap_or_default();
                attempts.push(Box::pin(attempt(task, transport, key.clone(), progress)));
            }
        }
        tokio::select! {
            biased;
            Some((key, mut progress, result)) = attempts.next() => {
                busy_threads.remove(&key.0);
                let Err(error) = result else { continue };
                // A full mailbox or a rate limit concerns one customer; these concern the inbox.
                if error.kind == FailureKind::Misconfigured || error.code == "unavailable" {
                    task.failed(Job::Send, &error);
                    paused_until = Instant::now() + TICK;
                }
                let due_at = Instant::now() + BACKOFF.pause(progress.failure_count).max(asked_pause(&error));
                progress.failure_count += 1;
                waiting.insert(key, (due_at, progress));
            }
            Ok(()) = changes.changed() => {}
            () = tokio::time::sleep(TICK) => {}
        }
    }
}

/// Sends what is left of a reply and records the result. An error means that the reply is to be tried again.
async fn attempt<T: Transport>(
    task: &InboxTask,
    transport: &T,
    key: ReplyKey,
    mut progress: Progress,
) -> (ReplyKey, Progress, Result<(), ProviderError>) {
    let result = match Box::pin(send(task, transport, &key, &mut progress)).await {
        Ok(Some(report)) => record(task, &key, report).await,
        Ok(None) => Ok(()),
        Err(error) => Err(error),
    };
    (key, progress, result)
}

/// The final status of a reply; `None` if a provider's report has settled it meanwhile.
async fn send<T: Transport>(
    task: &InboxTask,
    transport: &T,
    key: &ReplyKey,
    progress: &mut Progress,
) -> Result<Option<StatusReport>, ProviderError> {
    let report = |status, reason: &str| StatusReport { status, reason: reason.to_owned(), provider_id: None };
    let outcome = |status, reason: &str| Ok(Some(report(status, reason)));
    let reply = match task.port.load(&key.0, key.1).await {
        Ok(reply) => reply,
        Err(PortError::Rejected(_)) => return outcome(DeliveryStatus::Failed, "content_gone"),
        Err(error) => return Err(not_stored(error)),
    };
    if reply.status > DeliveryStatus::Sending {
        return Ok(None);
    }
    if reply.status == DeliveryStatus::Sending && !progress.begun && !T::IDEMPOTENT {
        return outcome(DeliveryStatus::Unconfirmed, "no_answer");
    }
    if Box::pin(task.port.is_opted_out(&task.inbox, &reply)).await.map_err(not_stored)? {
        return outcome(DeliveryStatus::Failed, OPTED_OUT_REASON);
    }
    let window_ms = task.inbox.capabilities().window_ms;
    if window_ms > Millis::ZERO
        && reply.content.template.is_none()
        && task.now() >= reply.last_incoming_at + window_ms
    {
        return outcome(DeliveryStatus::Failed, "window_closed");
    }
    if !progress.begun && !T::IDEMPOTENT {
        record(task, key, report(DeliveryStatus::Sending, "")).await?;
    }
    progress.begun = true;
    let mut provider_id = None;
    while progress.next_step < transport.step_count(&reply) {
        match transport.send(&reply, progress.next_step).await {
            Ok(id) => provider_id = id,
            Err(error) if error.kind == FailureKind::Rejected => {
                return outcome(DeliveryStatus::Failed, &error.code);
            }
            Err(error) if error.kind == FailureKind::Unconfirmed && !T::IDEMPOTENT => {
                return outcome(DeliveryStatus::Unconfirmed, &error.code);
            }
            Err(_) if task.now().since(reply.queued_at) >= GIVE_UP_AFTER => {
                return outcome(DeliveryStatus::Failed, "expired");
            }
            Err(error) => return Err(error),
        }
        progress.next_step += 1;
        task.worked(Job::Send);
    }
    Ok(Some(StatusReport { provider_id, ..report(DeliveryStatus::Sent, "") }))
}

/// Waits until the status is durable: a reply whose result was forgotten would be sent twice.
async fn record(
    task: &InboxTask,
    (thread_id, number): &ReplyKey,
    report: StatusReport,
) -> Result<(), ProviderError> {
    let attempt = || task.port.report(thread_id, *number, report.clone());
    let again = |error: &PortError| !matches!(error, PortError::Rejected(_));
    Backoff::fixed(TICK).retry(attempt, again).await.map(drop).map_err(not_stored)
}
