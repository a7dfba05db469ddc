//! Takes the waiting drafts of one kind, and retries those that fail.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use tokio::task::JoinSet;
use tokio::time::Instant;
use trunkline_model::vocabulary::Timestamp;
use trunkline_quality_rules::drafts::{self, DraftKey, DraftKind, DraftSource};
use trunkline_runtime::retry::Backoff;
use trunkline_runtime::telemetry::names;

use super::consent;
use super::drafter::Drafter;

const POLL_INTERVAL: Duration = Duration::from_millis(250);
/// A long queue is read so seldom that reading takes no more than one part in so many of the time.
const POLL_SHARE: u32 = 20;
const RETRY_AFTER_MAX: Duration = Duration::from_secs(600);
const DRAFT_BACKOFF: Backoff = Backoff::doubling(POLL_INTERVAL, RETRY_AFTER_MAX);

/// By draft: its failures, or `None` if it is not to be begun now.
type Ranks = BTreeMap<DraftKey, Option<u32>>;

/// Never returns.
pub(super) async fn work(drafter: Arc<Drafter>, kind: DraftKind) {
    let context = drafter.port.context();
    let (mut running, mut last_reason) = (JoinSet::new(), String::new());
    let mut begun = BTreeSet::<DraftKey>::new();
    // By draft: its failures, and when it is tried again.
    let mut later = BTreeMap::<DraftKey, (u32, Instant)>::new();
    loop {
        let (now, free_count) = (Instant::now(), context.config.llm.request_count_max - running.len());
        later.retain(|_, (_, at)| now < *at + RETRY_AFTER_MAX);
        let mut ranks: Ranks =
            later.iter().map(|(key, (count, at))| (key.clone(), (*at <= now).then_some(*count))).collect();
        ranks.extend(begun.iter().map(|key| (key.clone(), None)));
        for (key, since) in next(&drafter, kind, ranks, free_count).await {
            begun.insert(key.clone());
            let drafter = Arc::clone(&drafter);
            running.spawn(async move { (Box::pin(drafter.draft(&key, since)).await, key) });
        }
        let ended = tokio::select! {
            Some(ended) = running.join_next() => ended,
            () = tokio::time::sleep(POLL_INTERVAL.max(now.elapsed() * POLL_SHARE)) => continue,
        };
        let (result, key) = ended.expect("the work on a draft does not panic");
        begun.remove(&key);
        let failure_count = later.remove(&key).map_or(0, |it| it.0);
        let labels = [("kind", kind.as_str()), ("outcome", *result.as_ref().unwrap_or(&"retried"))];
        context.platform.telemetry.counter(names::DRAFT_ATTEMPTS, &labels).inc();
        let reason = result.err().map(|it| it.message().to_owned()).unwrap_or_default();
        if !reason.is_empty() {
            if reason != last_reason {
                tracing::warn!(contact_id = %key.contact_id, kind = kind.as_str(), reason, "a draft has to wait");
            }
            later.insert(key, (failure_count + 1, Instant::now() + DRAFT_BACKOFF.pause(failure_count)));
        }
        last_reason = reason;
        // A server that fails every request at once would be sent the whole queue without a pause.
        if !last_reason.is_empty() {
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    }
}

/// The first drafts that can be made now, or that never can. Those that have failed are last, so that none holds up the others.
async fn next(
    drafter: &Drafter,
    kind: DraftKind,
    ranks: Ranks,
    count_max: usize,
) -> Vec<(DraftKey, Timestamp)> {
    if count_max == 0 {
        return Vec::new();
    }
    let (port, paused) = (drafter.port.clone(), drafter.server.paused());
    let now = port.context().platform.clock.now();
    let mut all = drafter.port.read(move |rows| drafts::waiting(rows, kind)).await.unwrap_or_default();
    all.retain(|(key, _)| ranks.get(key) != Some(&None));
    all.sort_by_key(|(key, _)| ranks.get(key).copied());
    let mut consents = BTreeMap::new();
    for (key, _) in &all {
        consents
            .entry(key.company_id.clone())
            .or_insert_with(|| consent(port.context(), &key.company_id, kind));
    }
    if all.is_empty() {
        return all;
    }
    let due = port.read(move |rows| {
        let due = |(key, since): &(DraftKey, Timestamp)| {
            !drafts::source(rows, key, consents[&key.company_id], (*since, now))
                .is_ok_and(|(_, source)| paused || source == DraftSource::Pending)
        };
        all.into_iter().filter(due).take(count_max).collect()
    });
    due.await.unwrap_or_default()
}
