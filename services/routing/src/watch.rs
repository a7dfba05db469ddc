//! Streams the queues and their changes to watching clients.
//!
//! The owner of a cell looks for changes at most four times a second, once for all watching clients. While no client
//! watches, it records no changes. A message shows the current state of the queues, never an earlier one, so a slow
//! reader gets fewer messages.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::Arc;
use std::time::Duration;

use futures::Stream;
use futures::future::select_all;
use futures::stream::unfold;
use parking_lot::{Mutex, MutexGuard};
use tokio::sync::watch;
use tokio::time::Instant;
use tonic::Status;
use trunkline_model::vocabulary::{Epoch, QueueId};
use trunkline_routing_api::v1 as pb;
use trunkline_routing_rules::Router;
use trunkline_runtime::grpc::{RejectionKind, status_of};
use trunkline_runtime_host::owner_client::not_owned;

use crate::views;

/// How long changes are collected before they are sent.
const COLLECTED_FOR: Duration = Duration::from_millis(250);
/// How long a board is kept after its last watcher left: a client that was cut off comes back and gets what it missed.
const KEPT_FOR: Duration = Duration::from_secs(60);
/// After this long without a change, an empty message is sent as a keep-alive.
const ALIVE_AFTER: Duration = Duration::from_secs(5);
const QUEUE_COUNT_MAX: usize = 1_000;

/// The queues of one cell, as its owner last saw them.
struct Board {
    epoch: Epoch,
    told: Mutex<PublishedQueues>,
}

#[derive(Default)]
struct PublishedQueues {
    /// Incremented by each refresh that finds a change.
    version: u64,
    /// Each queue's version of its last change, and its view. Removed queues stay as `None`.
    queues: BTreeMap<QueueId, (u64, Option<pb::QueueView>)>,
}

impl Board {
    fn told(&self) -> MutexGuard<'_, PublishedQueues> {
        self.told.lock()
    }
}

impl PublishedQueues {
    /// Refreshes these queues; returns whether any changed.
    fn look(&mut self, router: &Router, changed: Option<BTreeSet<QueueId>>) -> bool {
        let version = self.version + 1;
        let known = || self.queues.keys().cloned();
        let queue_ids = changed.unwrap_or_else(|| router.queue_ids().into_iter().chain(known()).collect());
        for queue_id in queue_ids {
            // The queue of a company that has moved to another cell stays here while contacts wait in it.
            let here = |it: &pb::QueueView| it.waiting_count > 0 || router.has_queue(&queue_id);
            let view = views::queue(router, &queue_id).filter(here);
            let before = self.queues.get(&queue_id).and_then(|(_, view)| view.as_ref());
            if before != view.as_ref() {
                self.queues.insert(queue_id, (version, view));
                self.version = version;
            }
        }
        self.version == version
    }
}

pub(crate) struct QueuePublisher {
    epoch: Epoch,
    /// The board and its latest version; `None` while there are no watchers.
    board: Option<(Arc<Board>, watch::Sender<u64>)>,
    looked_at: Instant,
    due: Option<Instant>,
    /// When the last watcher left.
    alone_since: Option<Instant>,
}

impl QueuePublisher {
    pub(crate) fn new(epoch: Epoch) -> Self {
        Self { epoch, board: None, looked_at: Instant::now(), due: None, alone_since: None }
    }

    pub(crate) fn join(&mut self, router: &mut Router) -> Watched {
        self.alone_since = None;
        if let Some((board, versions)) = &self.board {
            return Watched { board: board.clone(), versions: versions.subscribe(), heard: None };
        }
        router.watch_queues(true);
        let board = Arc::new(Board { epoch: self.epoch, told: Mutex::default() });
        let (sender, versions) = watch::channel(0);
        self.board = Some((board.clone(), sender));
        self.tell(router);
        Watched { board, versions, heard: None }
    }

    /// Checks for changes to send, after an input.
    pub(crate) fn heed(&mut self, router: &Router) {
        if self.due.is_none() && self.board.is_some() && router.queues_changed() {
            self.due = Some(self.looked_at + COLLECTED_FOR);
        }
    }

    /// Resolves when a refresh is due; never while there are no changes. Cancel-safe.
    pub(crate) async fn due(&self) {
        match self.due {
            Some(at) => tokio::time::sleep_until(at).await,
            None => std::future::pending().await,
        }
    }

    pub(crate) fn tell(&mut self, router: &mut Router) {
        let Some((board, versions)) = &self.board else { return };
        (self.due, self.looked_at) = (None, Instant::now());
        if versions.receiver_count() == 0
            && self.alone_since.get_or_insert(self.looked_at).elapsed() > KEPT_FOR
        {
            router.watch_queues(false);
            self.board = None;
            return;
        }
        let changed = router.changed_queues();
        let mut told = board.told();
        if told.look(router, changed) {
            versions.send_replace(told.version);
        }
    }
}

/// One watcher's view of a cell; it ends with the cell's owner.
pub(crate) struct Watched {
    board: Arc<Board>,
    versions: watch::Receiver<u64>,
    heard: Option<u64>,
}

struct Watcher {
    cells: Vec<Watched>,
    /// Only this company's queues; all when empty.
    company_id: String,
    /// Whether the next message is a full snapshot.
    whole: bool,
    /// Unsent messages of one update.
    waiting: VecDeque<pb::WatchQueuesResponse>,
}

/// The messages for one watcher, after a position from an earlier stream.
pub(crate) fn stream(
    mut cells: Vec<Watched>,
    request: pb::WatchQueuesRequest,
) -> Result<impl Stream<Item = Result<pb::WatchQueuesResponse, Status>> + Send + 'static, Status> {
    let pb::WatchQueuesRequest { company_id, after_position } = request;
    let after = read(&after_position).ok_or_else(|| {
        let message = format!("`{after_position}` is no position that was told from here");
        status_of(RejectionKind::InvalidArgument, "MALFORMED_POSITION", message)
    })?;
    // The versions of another owner are unknown here, so the watcher gets a full snapshot.
    for (cell, (epoch, version)) in cells.iter_mut().zip(&after) {
        let known = *epoch == cell.board.epoch.0 && *version <= cell.board.told().version;
        cell.heard = known.then_some(*version);
    }
    let whole = cells.iter().any(|cell| cell.heard.is_none());
    let watcher = Watcher { cells, company_id, whole, waiting: VecDeque::new() };
    Ok(unfold(Some(watcher), async |watcher| {
        let mut watcher = watcher?;
        match watcher.next().await {
            Ok(message) => Some((Ok(message), Some(watcher))),
            Err(status) => Some((Err(status), None)),
        }
    }))
}

/// Parses the epoch and version of each cell, as in `41-7.52-3`; an empty string has none.
fn read(position: &str) -> Option<Vec<(u64, u64)>> {
    let one = |text: &str| {
        let (epoch, version) = text.split_once('-')?;
        Some((epoch.parse().ok()?, version.parse().ok()?))
    };
    position.split('.').filter(|_| !position.is_empty()).map(one).collect()
}

impl Watcher {
    async fn next(&mut self) -> Result<pb::WatchQueuesResponse, Status> {
        let alive_at = Instant::now() + ALIVE_AFTER;
        loop {
            if let Some(message) = self.waiting.pop_front() {
                return Ok(message);
            }
            if self.look() {
                continue;
            }
            let versions = self.cells.iter_mut().map(|cell| Box::pin(cell.versions.changed()));
            let changed = async { select_all(versions).await.0 };
            tokio::select! {
                biased;
                changed = changed => if changed.is_err() {
                    return Err(not_owned());
                },
                () = tokio::time::sleep_until(alive_at) => {
                    return Ok(pb::WatchQueuesResponse { position: self.position(), ..Default::default() });
                }
            }
        }
    }

    /// Queues the changes in `waiting`; returns `false` if there are none.
    fn look(&mut self) -> bool {
        let (mut queues, mut gone) = (Vec::new(), Vec::new());
        for cell in &mut self.cells {
            cell.versions.mark_unchanged();
            let told = cell.board.told();
            let from = cell.heard.filter(|_| !self.whole).unwrap_or(0);
            for (queue_id, (_, view)) in told.queues.iter().filter(|(_, (version, _))| *version > from) {
                match view {
                    Some(view) if self.company_id.is_empty() || view.company_id == self.company_id => {
                        queues.push(view.clone());
                    }
                    Some(_) => {}
                    None => gone.push(queue_id.to_string()),
                }
            }
            cell.heard = Some(told.version);
        }
        let whole = std::mem::take(&mut self.whole);
        if !whole && queues.is_empty() && gone.is_empty() {
            return false;
        }
        // A watcher that gets a full snapshot needs no list of removed queues.
        gone.retain(|_| !whole);
        self.waiting = parts(&queues, gone, whole, self.position());
        true
    }

    fn position(&self) -> String {
        let cells = self.cells.iter().map(|cell| {
            let version = cell.heard.unwrap_or(0);
            format!("{}-{version}", cell.board.epoch)
        });
        cells.collect::<Vec<_>>().join(".")
    }
}

/// Splits an update into messages of bounded size. Only the last has the position, so a client that is cut off earlier resumes
/// from its previous position.
fn parts(
    queues: &[pb::QueueView],
    gone_queue_ids: Vec<String>,
    whole: bool,
    position: String,
) -> VecDeque<pb::WatchQueuesResponse> {
    let part =
        |queues: &[pb::QueueView]| pb::WatchQueuesResponse { queues: queues.to_vec(), ..Default::default() };
    let mut parts: VecDeque<_> = queues.chunks(QUEUE_COUNT_MAX).map(part).collect();
    if parts.is_empty() {
        parts.push_back(pb::WatchQueuesResponse::default());
    }
    if let Some(first) = parts.front_mut() {
        first.whole = whole;
    }
    if let Some(last) = parts.back_mut() {
        (last.gone_queue_ids, last.position) = (gone_queue_ids, position);
    }
    parts
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_position_is_epoch_and_version_of_each_cell() {
        assert_eq!(read(""), Some(vec![]));
        assert_eq!(read("41-7.52-3"), Some(vec![(41, 7), (52, 3)]));
        for bad in ["7", "41-", "41-7.", "a-b", "41-7-1", "-"] {
            assert_eq!(read(bad), None, "{bad}");
        }
    }

    #[test]
    fn many_queues_come_in_parts_of_which_the_first_is_whole_and_the_last_has_the_position() {
        let shape = |count: usize| {
            let queues = vec![pb::QueueView::default(); count];
            let parts = parts(&queues, vec!["que_old".to_owned()], true, "1-2".to_owned());
            let one = |it: &pb::WatchQueuesResponse| {
                (it.queues.len(), it.whole, it.gone_queue_ids.len(), it.position.clone())
            };
            parts.iter().map(one).collect::<Vec<_>>()
        };
        assert_eq!(shape(0), [(0, true, 1, "1-2".to_owned())]);
        assert_eq!(shape(1_001), [(1_000, true, 0, String::new()), (1, false, 1, "1-2".to_owned())]);
    }
}
