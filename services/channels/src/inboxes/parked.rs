//! What an inbox cannot fetch, read or assign now is parked: kept, tried again, and reported as a fault of the inbox (ADR 0101).

use std::time::Duration;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use serde::{Deserialize, Serialize};
use tracing::warn;
use trunkline_connectors::{FailureKind, ProviderError};
use trunkline_model::vocabulary::{Millis, Timestamp};

use super::health::{Job, OUTAGE_MIN};
use super::task::{InboxTask, not_stored};

/// The name of the sealed state with the entries.
const PARKED_STATE: &str = "parked";
const ENTRY_COUNT_MAX: usize = 1_000;
const STATE_BYTES_MAX: usize = 4 << 20;
/// No erasure finds a message that has no thread, so none is kept for long. Meta keeps a message and its files as long.
const KEPT_FOR: Millis = Millis::from_secs(7 * 86_400);
/// An SMS has no id, so the same PDU after this time is another message.
const REPEAT_WITHIN: Millis = Millis::from_secs(120);
const PAUSE_MIN: Duration = Duration::from_secs(1);
const PAUSE_MAX: Duration = Duration::from_secs(60);

/// It is stored as JSON, so its names never change.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum Parked {
    /// A mail that the server does not hand out. It waits for as long as it is in the folder.
    Mail { uid_validity: u32, uid: u32, read_until_ms: i64 },
    /// A file of a message that was stored without it.
    File { dedup_digest: String, file_id: String, file_name: String },
    /// A PDU or a request that was acknowledged, and could not be read or assigned.
    Delivery { base64: String },
    /// A number whose messages are not acknowledged, so that the provider keeps them.
    Destination { number: String },
}

#[derive(Debug, Clone, Serialize, Deserialize)]
pub(super) struct ParkedEntry {
    pub id: String,
    pub since_ms: i64,
    pub item: Parked,
    /// In words for the operator.
    reason: String,
}

impl Parked {
    pub fn delivery(bytes: &[u8]) -> Self {
        Self::Delivery { base64: STANDARD.encode(bytes) }
    }

    /// The bytes of a [`Parked::Delivery`].
    pub fn bytes(&self) -> Option<Vec<u8>> {
        let Self::Delivery { base64 } = self else { return None };
        STANDARD.decode(base64).ok()
    }
}

/// Parks an item, unless it is parked already.
///
/// # Errors
/// When it is not kept, and so must not be acknowledged.
pub(super) async fn park(task: &InboxTask, item: Parked, reason: String) -> Result<(), ProviderError> {
    let entry = ParkedEntry { id: task.port.platform().mint.name(), since_ms: task.now().0, item, reason };
    let add = |entries: &mut Vec<ParkedEntry>| {
        let any_age = !matches!(entry.item, Parked::Delivery { .. });
        let same = |it: &ParkedEntry| {
            it.item == entry.item && (any_age || entry.since_ms - it.since_ms < REPEAT_WITHIN.0)
        };
        if !entries.iter().any(same) {
            entries.push(entry);
        }
    };
    update(task, add).await.map(drop)
}

pub(super) async fn park_unreadable(task: &InboxTask, bytes: &[u8]) -> Result<(), ProviderError> {
    park(task, Parked::delivery(bytes), "the provider has sent a message that cannot be read".to_owned())
        .await
}

/// The entries, oldest first. Those that have waited too long are given up.
pub(super) async fn entries(task: &InboxTask) -> Result<Vec<ParkedEntry>, ProviderError> {
    let (inbox_id, now) = (&task.inbox.inbox_id, task.now());
    let expired = |it: &mut ParkedEntry| {
        now.since(Timestamp(it.since_ms)) >= KEPT_FOR && !matches!(it.item, Parked::Mail { .. })
    };
    let give_up = |entries: &mut Vec<ParkedEntry>| {
        for entry in entries.extract_if(.., expired) {
            warn!(%inbox_id, reason = entry.reason, "a parked message is given up");
        }
    };
    update(task, give_up).await
}

pub(super) async fn remove(task: &InboxTask, entry: &ParkedEntry) -> Result<(), ProviderError> {
    update(task, |entries| entries.retain(|it| it.id != entry.id)).await.map(drop)
}

/// Takes the entries of a removed inbox over.
pub(super) async fn adopt(task: &InboxTask, removed: &InboxTask) -> Result<(), ProviderError> {
    let mut left = entries(removed).await?;
    if !left.is_empty() {
        update(task, |own| {
            left.retain(|it| own.iter().all(|known| known.id != it.id));
            own.extend(left);
            own.sort_by_key(|it| it.since_ms);
        })
        .await?;
        update(removed, Vec::clear).await?;
    }
    Ok(())
}

/// The pause until the next attempts, which grows with the age of the newest entry.
pub(super) fn pause(task: &InboxTask, entries: &[ParkedEntry]) -> Duration {
    let age = entries.last().map_or(0, |it| task.now().0 - it.since_ms);
    Duration::from_millis(u64::try_from(age / 4).unwrap_or(0)).clamp(PAUSE_MIN, PAUSE_MAX)
}

/// Tries the entries until it is dropped. `attempt` returns whether one is settled; after an error the others wait too, so that a
/// refused account gets one request a round.
pub(super) async fn keep_trying<F>(task: &InboxTask, attempt: impl Fn(ParkedEntry) -> F)
where
    F: Future<Output = Result<bool, ProviderError>>,
{
    let mut failed_id = String::new();
    loop {
        let round = async {
            let entries = entries(task).await?;
            // The entry that ended the last round comes last, in case the fault is its own.
            let first = entries.iter().position(|it| it.id == failed_id).map_or(0, |it| it + 1);
            failed_id.clear();
            for entry in entries[first..].iter().chain(&entries[..first]) {
                match Box::pin(attempt(entry.clone())).await {
                    Ok(true) => remove(task, entry).await?,
                    Ok(false) => {}
                    Err(_) => {
                        failed_id.clone_from(&entry.id);
                        break;
                    }
                }
            }
            Ok::<_, ProviderError>(pause(task, &entries))
        };
        let pause = Box::pin(round).await;
        tokio::time::sleep(*pause.as_ref().unwrap_or(&PAUSE_MAX)).await;
        // An inbox without entries costs its store no request.
        while pause.is_ok() && !task.has_parked() {
            tokio::time::sleep(PAUSE_MIN).await;
        }
    }
}

/// `change` adds or removes entries.
async fn update(
    task: &InboxTask,
    change: impl FnOnce(&mut Vec<ParkedEntry>),
) -> Result<Vec<ParkedEntry>, ProviderError> {
    let (content, _alone) = (task.port.content(), task.port.parked().lock().await);
    let mut entries: Vec<ParkedEntry> =
        match content.inbox_state(&task.inbox, PARKED_STATE).await.map_err(not_stored)? {
            Some(stored) => serde_json::from_slice(&stored)
                .map_err(|_| not_stored("the parked messages are of a newer release"))?,
            None => Vec::new(),
        };
    let count = entries.len();
    change(&mut entries);
    if entries.len() != count {
        let state = match entries.is_empty() {
            true => Vec::new(),
            false => serde_json::to_vec(&entries).expect("numbers, texts and lists are JSON"),
        };
        if entries.len() > ENTRY_COUNT_MAX || state.len() > STATE_BYTES_MAX {
            return Err(not_stored("too many messages are parked"));
        }
        content.set_inbox_state(&task.inbox, PARKED_STATE, &state).await.map_err(not_stored)?;
    }
    report(task, &entries);
    Ok(entries)
}

fn report(task: &InboxTask, entries: &[ParkedEntry]) {
    // A server may recover within a minute. Anything else needs the operator.
    let lasting = entries.iter().find(|it| !matches!(it.item, Parked::Mail { .. } | Parked::File { .. }));
    let Some(named) = lasting.or(entries.first()) else { return task.worked(Job::Intake) };
    // The age is the entry's, so that a restart does not silence the alarm.
    let kind = if lasting.is_some() || task.now().since(Timestamp(named.since_ms)) >= OUTAGE_MIN {
        FailureKind::Misconfigured
    } else {
        FailureKind::Transient
    };
    let description = format!("{} parked; {}", entries.len(), named.reason);
    task.failed(Job::Intake, &ProviderError::new(kind, "parked", description));
}
