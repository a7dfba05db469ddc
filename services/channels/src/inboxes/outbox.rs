//! Sends the queued replies of an inbox: in order within a thread, and several threads at once.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use futures::StreamExt as _;
use futures::stream::FuturesUnordered;
use tokio::time::Instant;
use trunkline_channels_rules::{
    DEFERRAL_MAX, NO_ANSWER_REASON, SendCheck, SendPermit, SendProgress, SendVerdict, address,
};
use trunkline_connectors::{FailureKind, ProviderError};
use trunkline_model::facts::{DeliveryStatus, EXPIRED_REASON, InboxKind};
use trunkline_model::vocabulary::{Millis, ThreadId};
use trunkline_runtime::retry::Backoff;

use super::gate;
use super::health::Job;
use super::task::{InboxTask, asked_pause, not_stored};
use crate::outbox::{OutgoingMessage, StatusReport};
use crate::port::PortError;

const BACKOFF: Backoff = Backoff::doubling(Duration::from_secs(1), Duration::from_secs(120));
/// How often due retries are looked for. It is also the pause of the whole outbox after a failure that is not about one reply.
const TICK: Duration = Duration::from_secs(1);
/// The pause of the whole outbox after faults of the account in a row. Providers lengthen the lock of an account that keeps trying.
const ACCOUNT_BACKOFF: Backoff = Backoff::doubling(TICK, Duration::from_secs(60));
/// How often an outbox that cannot send looks at how long its messages have waited.
const REVIEW_EVERY: Duration = Duration::from_secs(10);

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

    /// Makes one request.
    async fn send(
        &self,
        permit: &SendPermit,
        reply: &OutgoingMessage,
        step: usize,
    ) -> Result<Accepted, ProviderError>;
}

/// A request that the provider has accepted.
#[derive(Debug, Default)]
pub(super) struct Accepted {
    /// The id that the provider's statuses will name, if it is not ours.
    pub provider_id: Option<String>,
    /// What the provider left out, as a code; empty if nothing.
    pub reason: &'static str,
}

type ReplyKey = (ThreadId, u64);

/// Runs until it is dropped or the tenure ends.
pub(super) async fn run<T: Transport>(task: &InboxTask, transport: &T) {
    let mut changes = task.port.outgoing_changed();
    let mut waiting: BTreeMap<ReplyKey, (Instant, SendProgress)> = BTreeMap::new();
    let mut busy_threads: BTreeSet<ThreadId> = BTreeSet::new();
    let (mut attempts, mut paused_until) = (FuturesUnordered::new(), Instant::now());
    let (mut account_fault_count, mut review_at) = (0, Instant::now() + REVIEW_EVERY);
    loop {
        changes.mark_unchanged();
        // Without its index the owner is about to end its tenure.
        let Ok(mut queued) = task.port.read(|index| index.outgoing(&task.inbox.inbox_id)) else { return };
        let now = Instant::now();
        if queued.is_empty() {
            task.worked(Job::Send);
        }
        // Every deferred message has been tried again since.
        if task.account_fault_at(Job::Deliver).is_some_and(|at| task.now() > at + DEFERRAL_MAX + DEFERRAL_MAX)
        {
            task.worked(Job::Deliver);
        }
        let listed: BTreeSet<&ReplyKey> = queued.iter().collect();
        waiting.retain(|key, _| listed.contains(key));
        if task.account_fault_at(Job::Send).is_none() {
            account_fault_count = 0;
        } else {
            // The fault may concern only some messages, such as templates. They must not take every turn.
            queued.sort_by_cached_key(|key| waiting.get(key).map(|(_, it)| it.failure_count));
        }
        // After a recovery, only the journal has every customer's STOP.
        let stopped = now < paused_until
            || task.inbox.kind() == InboxKind::Sms && !task.port.is_journal_applied()
            || !transport.is_connected();
        if stopped && !queued.is_empty() && now >= review_at {
            review(task, busy_threads.clone()).await;
            review_at = Instant::now() + REVIEW_EVERY;
            continue;
        }
        for key in &queued {
            if attempts.len() >= T::PARALLEL_COUNT || stopped {
                break;
            }
            if waiting.get(key).is_none_or(|(due_at, _)| *due_at <= now) && !busy_threads.contains(&key.0) {
                let Some(sending) = task.port.begin_sending(&task.inbox.company_id) else { break };
                busy_threads.insert(key.0.clone());
                let progress = waiting.remove(key).map(|(_, progress)| progress).unwrap_or_default();
                attempts.push(Box::pin(attempt(task, transport, key.clone(), progress, sending)));
            }
        }
        tokio::select! {
            biased;
            Some((key, mut progress, result)) = attempts.next() => {
                busy_threads.remove(&key.0);
                let Err(error) = result else { continue };
                let now = Instant::now();
                if !error.of_recipient {
                    task.failed(Job::Send, &error);
                }
                // Requests that were under way together count as one fault.
                if error.kind == FailureKind::Misconfigured && now >= paused_until {
                    paused_until = now + ACCOUNT_BACKOFF.pause(account_fault_count);
                    account_fault_count += 1;
                } else if error.code == "unavailable" {
                    paused_until = paused_until.max(now + TICK);
                }
                if !error.of_recipient {
                    paused_until = paused_until.max(now + asked_pause(&error));
                }
                let due_at = now + BACKOFF.pause(progress.failure_count).max(asked_pause(&error));
                progress.failure_count += 1;
                waiting.insert(key, (due_at, progress));
            }
            Ok(()) = changes.changed() => {}
            () = tokio::time::sleep(TICK) => {}
        }
    }
}

/// Records what has become of the messages that get no attempt.
async fn review(task: &InboxTask, busy_threads: BTreeSet<ThreadId>) {
    let inbox_id = task.inbox.inbox_id.clone();
    // An SMPP link whose bind is refused is reported as a fault of receiving.
    let account_fault =
        [Job::Send, Job::Deliver, Job::Receive].into_iter().any(|job| task.account_fault_at(job).is_some());
    // After a failure, the next round or the next owner does it.
    task.port.act(move |it| it.review_outbox(&inbox_id, account_fault, &busy_threads)).await.ok();
}

/// Sends what is left of a reply and records the result. An error means that the reply is to be tried again.
async fn attempt<T: Transport>(
    task: &InboxTask,
    transport: &T,
    key: ReplyKey,
    mut progress: SendProgress,
    _sending: Arc<()>,
) -> (ReplyKey, SendProgress, Result<(), ProviderError>) {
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
    progress: &mut SendProgress,
) -> Result<Option<StatusReport>, ProviderError> {
    let report = |status, reason: &str| StatusReport { status, reason: reason.to_owned(), provider_id: None };
    let outcome = |status, reason: &str| Ok(Some(report(status, reason)));
    let reply = match task.port.load(&key.0, key.1).await {
        Ok(reply) => reply,
        Err(PortError::Rejected(_)) => return outcome(DeliveryStatus::Failed, "content_gone"),
        Err(error) => return Err(not_stored(error)),
    };
    progress.in_doubt |= reply.reason == NO_ANSWER_REASON;
    let (mut held, notice) = match Box::pin(check(task, &reply, progress.begun || T::IDEMPOTENT)).await? {
        SendVerdict::Send(permit) => (Some(permit), None),
        SendVerdict::AskGate(notice) => (None, Some(notice)),
        SendVerdict::Wait => return Err(gate::held("deferred", "the provider drops messages")),
        SendVerdict::End(status, reason) => return outcome(status, reason),
        SendVerdict::Settled => return Ok(None),
    };
    let mut unmarked =
        reply.status == DeliveryStatus::Queued && (!T::IDEMPOTENT || reply.window.not_before.is_some());
    if unmarked {
        // A message that was deferred starts again.
        progress.next_step = 0;
    }
    let mut last = Accepted::default();
    while progress.next_step < transport.step_count(&reply) {
        if let Some(notice) =
            notice.as_ref().filter(|_| held.as_ref().is_none_or(|it| !it.is_valid(task.now())))
        {
            held = match Box::pin(gate::check(task, &reply, notice)).await {
                Ok(permit) => permit,
                Err(waits) => return Err(defer(task, &reply, *progress, waits).await),
            };
        }
        let Some(permit) = &held else {
            let (status, reason) = progress.revoked();
            return outcome(status, reason);
        };
        progress.begun = true;
        if std::mem::take(&mut unmarked) {
            record(task, key, report(DeliveryStatus::Sending, "")).await?;
            // The append may have outlasted the permit.
            continue;
        }
        match transport.send(permit, &reply, progress.next_step).await {
            Ok(accepted) => last = accepted,
            Err(error) if error.kind == FailureKind::Rejected => {
                return outcome(DeliveryStatus::Failed, &error.code);
            }
            Err(error) if error.kind == FailureKind::Unconfirmed && !T::IDEMPOTENT => {
                return outcome(DeliveryStatus::Unconfirmed, &error.code);
            }
            Err(error) if task.now() >= reply.window.expires_at(error.kind == FailureKind::Misconfigured) => {
                return outcome(DeliveryStatus::Failed, EXPIRED_REASON);
            }
            Err(error) => {
                progress.in_doubt |= error.kind == FailureKind::Unconfirmed;
                return Err(defer(task, &reply, *progress, error).await);
            }
        }
        progress.next_step += 1;
        task.worked(Job::Send);
    }
    Ok(Some(StatusReport { provider_id: last.provider_id, ..report(DeliveryStatus::Sent, last.reason) }))
}

async fn check(
    task: &InboxTask,
    message: &OutgoingMessage,
    repeatable: bool,
) -> Result<SendVerdict, ProviderError> {
    let window_ms = task.inbox.capabilities().window_ms;
    let needs_window = window_ms > Millis::ZERO && message.content.template.is_none();
    let is_premium = |number| {
        task.port.context().with_directory(|directory, now| directory.is_unnamed_premium(&number, now))
    };
    let check = SendCheck {
        recipient: &message.address,
        premium: task.inbox.kind() == InboxKind::Sms
            && address::sms_number(&message.address).is_some_and(is_premium),
        status: message.status,
        window: message.window,
        repeatable,
        opted_out: task.port.is_opted_out(&task.inbox, message).await.map_err(not_stored)?,
        closes_at: needs_window.then(|| message.last_incoming_at + window_ms),
        provider_drops: task.account_fault_at(Job::Deliver).is_some(),
    };
    Ok(check.verdict(task.now()))
}

/// Records that a message waits, if its failure lasts. Returns why it is tried again.
async fn defer(
    task: &InboxTask,
    message: &OutgoingMessage,
    progress: SendProgress,
    error: ProviderError,
) -> ProviderError {
    if !progress.defers(message.window, error.kind == FailureKind::Misconfigured) {
        return error;
    }
    let report =
        StatusReport { status: DeliveryStatus::Queued, reason: error.code.clone(), provider_id: None };
    record(task, &(message.thread_id.clone(), message.number), report).await.err().unwrap_or(error)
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
