//! Tracks the folds' progress towards the ends that the logs had at startup.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::{Duration, Instant};

use parking_lot::{Mutex, MutexGuard};
use tokio::sync::Notify;
use trunkline_model::vocabulary::{Millis, Position, Timestamp};
use trunkline_runtime::health::Component;
use trunkline_runtime_log::LogError;

use crate::book::Partition;

/// How far a partition may be ahead of the others while reporting catches up. A contact's facts from different logs then arrive
/// close together, so it can be evicted soon.
const AHEAD_MAX: Millis = Millis::from_secs(60);

/// The partitions that have yet to reach the end they had at startup. Cheap to clone; clones share their state.
#[derive(Clone)]
pub struct CatchUp(Arc<CatchUpInner>);

struct CatchUpInner {
    component: Component,
    partitions: Vec<Partition>,
    /// Whether reports are answered from another book meanwhile, or from this one as it was a moment ago.
    beside: bool,
    behind: Mutex<CatchUpProgress>,
    moved: Notify,
}

struct CatchUpProgress {
    /// Each with the event time that it has reached.
    partitions: BTreeMap<Partition, Timestamp>,
    /// Those that cannot be read now.
    stopped: BTreeSet<Partition>,
    /// Those that another one waits for. They are read however far ahead they are.
    hurried: BTreeSet<Partition>,
    /// The start, current and target position of each partition.
    ways: BTreeMap<Partition, [u64; 3]>,
    began: Instant,
    fact_count: u64,
    told: Instant,
}

impl CatchUpProgress {
    /// The share of the records that were read, in percent.
    fn percent(&self) -> u64 {
        let sum = |length: fn(&[u64; 3]) -> u64| self.ways.values().map(length).sum::<u64>();
        let (done, all) = (sum(|[from, at, _]| at - from), sum(|[from, _, to]| to - from));
        (done * 100).checked_div(all).unwrap_or_default().min(99)
    }

    /// As `43 % of the logs are read, 120000 facts a second`.
    fn phrase(&self) -> String {
        let rate = self.fact_count * 1_000 / self.began.elapsed().as_millis().max(1) as u64;
        format!("{} % of the logs are read, {rate} facts a second", self.percent())
    }
}

impl CatchUp {
    /// All `partitions` are behind, and the process is not ready until none is.
    pub fn new(component: Component, partitions: impl IntoIterator<Item = Partition>) -> Self {
        component.not_ready("catching up");
        Self::begun(component, partitions, false)
    }

    /// As `new`, but the process is ready without waiting for the partitions.
    pub fn beside(component: Component, partitions: impl IntoIterator<Item = Partition>) -> Self {
        Self::begun(component, partitions, true)
    }

    fn begun(component: Component, partitions: impl IntoIterator<Item = Partition>, beside: bool) -> Self {
        let (now, partitions) = (Instant::now(), Vec::from_iter(partitions));
        let behind = CatchUpProgress {
            partitions: partitions.iter().map(|it| (*it, Timestamp(i64::MIN))).collect(),
            stopped: BTreeSet::new(),
            hurried: BTreeSet::new(),
            ways: BTreeMap::new(),
            began: now,
            fact_count: 0,
            told: now,
        };
        Self(Arc::new(CatchUpInner {
            component,
            partitions,
            beside,
            behind: Mutex::new(behind),
            moved: Notify::new(),
        }))
    }

    fn behind(&self) -> MutexGuard<'_, CatchUpProgress> {
        self.0.behind.lock()
    }

    /// All that are folded, behind or not.
    pub fn partitions(&self) -> &[Partition] {
        &self.0.partitions
    }

    pub fn has_several_cells(&self) -> bool {
        self.0.partitions.windows(2).any(|pair| pair[0].1 != pair[1].1)
    }

    pub fn is_beside(&self) -> bool {
        self.0.beside
    }

    /// A description of the progress, while any partition is behind.
    pub fn progress(&self) -> Option<String> {
        let behind = self.behind();
        (!behind.partitions.is_empty()).then(|| behind.phrase())
    }

    /// Whether a partition cannot be read now.
    pub fn any_stopped(&self) -> bool {
        !self.behind().stopped.is_empty()
    }

    /// Resolves once no partition is behind. Cancel-safe.
    pub async fn done(&self) {
        self.until(|behind| behind.partitions.is_empty()).await;
    }

    async fn until(&self, reached: impl Fn(&CatchUpProgress) -> bool) {
        loop {
            let mut moved = std::pin::pin!(self.0.moved.notified());
            moved.as_mut().enable();
            if reached(&self.behind()) {
                return;
            }
            moved.await;
        }
    }

    /// Registers a partition that is read after `from` and has caught up at `to`.
    pub fn sets_out(&self, partition: Partition, from: Option<Position>, to: Position) {
        let from = from.map_or(0, |it| it.0);
        self.behind().ways.insert(partition, [from, from, to.0.max(from)]);
    }

    /// Records a partition's new position and time, and the number of facts read since. Waits while other partitions lag far
    /// behind.
    pub async fn advanced(&self, partition: Partition, position: Position, at: Timestamp, fact_count: usize) {
        {
            let mut behind = self.behind();
            behind.partitions.entry(partition).and_modify(|it| *it = at.max(*it));
            if let Some([_, now, to]) = behind.ways.get_mut(&partition) {
                *now = position.0.clamp(*now, *to);
            }
            behind.fact_count += fact_count as u64;
            // A partition that is read again after a failure is no longer among them.
            if !behind.partitions.is_empty() && behind.told.elapsed() >= Duration::from_secs(1) {
                behind.told = Instant::now();
                let slowest = behind.partitions.values().min().copied().unwrap_or(at);
                let phrase = behind.phrase();
                if self.0.beside {
                    self.0.component.ready_with(phrase);
                } else {
                    self.0.component.not_ready(format!("catching up: {phrase}, now at {slowest}"));
                }
            }
        }
        self.0.moved.notify_waiters();
        let near = |behind: &CatchUpProgress| {
            behind.hurried.contains(&partition)
                || behind.partitions.values().min().is_none_or(|it| at <= *it + AHEAD_MAX)
        };
        self.until(near).await;
    }

    /// Sets whether another partition waits for this one. It must then not wait itself, for that one or any other.
    pub fn hurry(&self, partition: Partition, hurried: bool) {
        if hurried {
            self.behind().hurried.insert(partition);
            self.0.moved.notify_waiters();
        } else {
            self.behind().hurried.remove(&partition);
        }
    }

    pub fn caught_up(&self, partition: Partition) {
        let mut behind = self.behind();
        let was_behind = behind.partitions.remove(&partition).is_some();
        let was_stopped = behind.stopped.remove(&partition);
        if (was_behind || was_stopped) && behind.partitions.is_empty() && behind.stopped.is_empty() {
            let (fact_count, secs) = (behind.fact_count, behind.began.elapsed().as_secs_f64());
            let cell = (!self.has_several_cells()).then_some(partition.1.0);
            tracing::info!(cell, fact_count, secs, "reports have caught up with the logs");
            self.0.component.ready();
        }
        drop(behind);
        self.0.moved.notify_waiters();
    }

    /// Marks a partition as unreadable. The others continue, and the process is not ready until this one has caught up too.
    pub fn stopped(&self, partition: Partition, error: &LogError) {
        let mut behind = self.behind();
        behind.partitions.remove(&partition);
        behind.stopped.insert(partition);
        let (log, cell) = partition;
        self.0.component.not_ready(format!("{log}/{cell} cannot be read: {error}"));
        drop(behind);
        self.0.moved.notify_waiters();
    }
}
