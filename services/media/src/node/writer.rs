//! The writer of this node's lane in the contacts log. It begins when a lease is granted, and ends when facts can no
//! longer be stored. When the lease was lost, it goes on under the next one, with all contacts that no other node has taken
//! over meanwhile.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use parking_lot::RwLock;
use tokio::sync::{Mutex, OwnedRwLockWriteGuard, watch};
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;
use tracing::error;
use trunkline_model::facts::{ContactFact, Outcome, Recorded};
use trunkline_model::vocabulary::{Cell, ContactId, Epoch, LogName};
use trunkline_runtime::error_chain;
use trunkline_runtime_host::lease::{Lease, Tenure};
use trunkline_runtime_log::LogError;
use trunkline_runtime_log::spool::{SpoolError, SpooledWriter};

/// How long deferrable facts wait for others, so that they share a record. A record with one fact costs the log and
/// its readers as much as one with several.
const HELD_MAX: Duration = Duration::from_millis(20);

pub(crate) struct LeasedWriter {
    /// One lane for each cell, in order.
    lanes: RwLock<Vec<Arc<Lane>>>,
    /// Cancelled when this writer ends. Nothing more is recorded then, and every contact under it ends.
    pub ended: CancellationToken,
    tenure: RwLock<Tenure>,
    epoch: watch::Sender<Epoch>,
    /// The streams of contacts that another node has taken over. Their tasks may still want to record something.
    moved: RwLock<BTreeSet<String>>,
}

struct Lane {
    /// Read-locked until the sent records are durable, so taking the write lock never interrupts an append.
    writer: Arc<tokio::sync::RwLock<SpooledWriter<ContactFact>>>,
    /// Facts that wait for the next record. The lock is held until that record has its place in the log, so no later
    /// fact overtakes them.
    held: Mutex<Vec<Recorded<ContactFact>>>,
}

/// A writer that is paused between two leases. Contacts that want to record a fact wait. When this is dropped, they end.
pub(crate) struct PausedWriter {
    pub writer: Arc<LeasedWriter>,
    pub since: Instant,
    lanes: Vec<OwnedRwLockWriteGuard<SpooledWriter<ContactFact>>>,
}

impl PausedWriter {
    /// Lets the contacts go on under a new lease.
    pub fn resume(
        self,
        lease: &Lease,
        writers: Vec<SpooledWriter<ContactFact>>,
        moved: &BTreeSet<ContactId>,
    ) -> Arc<LeasedWriter> {
        let Self { writer, lanes, .. } = self;
        let moved = moved.iter().map(ToString::to_string);
        writer.moved.write().extend(moved);
        *writer.tenure.write() = lease.tenure();
        writer.epoch.send_replace(lease.epoch);
        let mut writers = writers.into_iter();
        lanes.into_iter().zip(&mut writers).for_each(|(mut lane, writer)| *lane = writer);
        writers.for_each(|added| writer.add_lane(added));
        writer
    }
}

impl LeasedWriter {
    pub fn new(lease: &Lease, writers: Vec<SpooledWriter<ContactFact>>) -> Self {
        let leased = Self {
            lanes: RwLock::default(),
            ended: CancellationToken::new(),
            tenure: RwLock::new(lease.tenure()),
            epoch: watch::Sender::new(lease.epoch),
            moved: RwLock::default(),
        };
        writers.into_iter().for_each(|writer| leased.add_lane(writer));
        leased
    }

    pub fn add_lane(&self, writer: SpooledWriter<ContactFact>) {
        let lane = Lane { writer: Arc::new(tokio::sync::RwLock::new(writer)), held: Mutex::default() };
        self.lanes.write().push(Arc::new(lane));
    }

    pub fn cell_count(&self) -> u32 {
        self.lanes.read().len() as u32
    }

    fn lane(&self, cell: Cell) -> Option<Arc<Lane>> {
        self.lanes.read().get(cell.0 as usize).cloned()
    }

    fn lanes(&self) -> Vec<Arc<Lane>> {
        self.lanes.read().clone()
    }

    /// Whether the lease is valid. While agent-state cannot be asked, the lease is in doubt: live contacts go on, and no
    /// contact begins.
    pub fn tenure(&self) -> Tenure {
        self.tenure.read().clone()
    }

    /// The epoch of the lease, which fences older writers. It changes when another lease is granted.
    pub fn epoch(&self) -> watch::Receiver<Epoch> {
        self.epoch.subscribe()
    }

    /// Waits until everything sent is durable, and ends the writers. What is not in the log stays in the spool.
    pub async fn pause(self: &Arc<Self>) -> PausedWriter {
        let mut lanes = Vec::new();
        for lane in self.lanes() {
            let writer = Arc::clone(&lane.writer).write_owned().await;
            writer.end().await;
            lanes.push(writer);
        }
        PausedWriter { writer: Arc::clone(self), since: Instant::now(), lanes }
    }

    /// Records the facts of one decision. Returns when they are durable, in the log or in this node's spool. Many
    /// contacts record at the same time, and their facts become durable in groups.
    ///
    /// # Errors
    /// When the facts cannot be made durable. This writer ends then.
    pub async fn record(&self, cell: Cell, facts: Vec<Recorded<ContactFact>>) -> Result<(), SpoolError> {
        let appended = match self.lane(cell) {
            Some(lane) => lane.append(facts, &self.moved).await,
            None => Err(LogError::UnknownPartition { log: LogName::Contacts, cell }.into()),
        };
        if let Err(error) = &appended {
            if !self.ended.is_cancelled() {
                let error = error_chain(error);
                error!(%cell, error, "could not record facts: this node gives up its lane");
            }
            self.ended.cancel();
        }
        appended
    }

    /// Records deferrable facts with the next record, or alone after [`HELD_MAX`]. They come before everything that
    /// is recorded after this call.
    pub async fn note(self: &Arc<Self>, cell: Cell, facts: Vec<Recorded<ContactFact>>) {
        let Some(lane) = self.lane(cell) else { return };
        let first = {
            let mut held = lane.held.lock().await;
            let first = held.is_empty();
            held.extend(facts);
            first
        };
        if !first {
            return;
        }
        let writer = Arc::clone(self);
        tokio::spawn(async move {
            tokio::time::sleep(HELD_MAX).await;
            // On an error, `record` has logged it and ended this writer.
            drop(writer.record(cell, Vec::new()).await);
        });
    }

    /// Ends this writer, and returns when it writes nothing more. The next writer drains the spool.
    pub async fn end(&self) {
        self.ended.cancel();
        for lane in self.lanes() {
            lane.writer.read().await.end().await;
        }
    }
}

impl Lane {
    /// Appends the waiting facts and these as one record. Does nothing when there are none.
    async fn append(
        &self,
        facts: Vec<Recorded<ContactFact>>,
        moved: &RwLock<BTreeSet<String>>,
    ) -> Result<(), SpoolError> {
        let writer = self.writer.read().await;
        let under_way = {
            let mut held = self.held.lock().await;
            held.extend(facts);
            {
                let moved = moved.read();
                held.retain(|fact| !moved.contains(&fact.meta.stream));
            }
            if held.is_empty() {
                return Ok(());
            }
            let facts = std::mem::take(&mut *held);
            writer.send(&Outcome { epoch: writer.epoch(), consumed: Vec::new(), facts }).await?
        };
        under_way.durable().await
    }
}
