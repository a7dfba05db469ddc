//! The writer of this node's lane in the contacts log. It begins when a lease is granted, and ends when facts can no
//! longer be stored. When the lease was lost, it goes on under the next one, with all contacts that no other node has taken
//! over meanwhile.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use parking_lot::RwLock;
use tokio::sync::{Mutex, OwnedRwLockWriteGuard, watch};
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;
use tracing::error;
use trunkline_media_rules::LiveContacts;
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
}

/// The contacts of one cell, as their tasks have recorded them.
#[derive(Default)]
struct Streams {
    /// The last sequence of each that has not ended.
    open: BTreeMap<ContactId, u64>,
    /// Those that another node has taken over. Their tasks may still want to record something.
    moved: BTreeSet<ContactId>,
}

impl Streams {
    /// Returns whether the fact is to be recorded.
    fn admit(&mut self, Recorded { meta, fact }: &Recorded<ContactFact>) -> bool {
        let contact_id = fact.contact_id();
        if self.moved.contains(contact_id) {
            return false;
        }
        if matches!(fact, ContactFact::ContactEnded { .. }) {
            self.open.remove(contact_id);
        } else {
            self.open.insert(contact_id.clone(), meta.sequence);
        }
        true
    }
}

struct Lane {
    /// Read-locked until the sent records are durable, so taking the write lock never interrupts an append.
    writer: Arc<tokio::sync::RwLock<SpooledWriter<ContactFact>>>,
    /// Facts that wait for the next record. The lock is held until that record has its place in the log, so no later
    /// fact overtakes them.
    held: Mutex<Vec<Recorded<ContactFact>>>,
    streams: parking_lot::Mutex<Streams>,
}

/// A writer that is paused between two leases. Contacts that want to record a fact wait. When this is dropped, they end.
pub(crate) struct PausedWriter {
    pub writer: Arc<LeasedWriter>,
    pub since: Instant,
    lanes: Vec<OwnedRwLockWriteGuard<SpooledWriter<ContactFact>>>,
}

impl PausedWriter {
    /// Gives up the contacts of a cell that do not end, among the lane's `own` in the log, with the fact that this writer sent last.
    /// Returns them. Nothing more is recorded of them.
    pub fn reconcile(&self, cell: Cell, own: &LiveContacts) -> BTreeSet<ContactId> {
        let Some(lane) = self.writer.lane(cell) else { return BTreeSet::new() };
        let Streams { open, moved } = &mut *lane.streams.lock();
        let differs = |contact_id: &ContactId, sent: &mut u64| {
            own.get(contact_id).is_none_or(|it| it.last_sequence != *sent)
        };
        let given_up: BTreeSet<_> = open.extract_if(.., differs).map(|(contact_id, _)| contact_id).collect();
        moved.extend(given_up.iter().cloned());
        given_up
    }

    /// Whether the task of a contact may go on recording.
    pub fn continues(&self, contact_id: &ContactId) -> bool {
        !self.writer.lanes.read().iter().any(|it| it.streams.lock().moved.contains(contact_id))
    }

    /// Lets the contacts go on under a new lease.
    pub fn resume(self, lease: &Lease, writers: Vec<SpooledWriter<ContactFact>>) -> Arc<LeasedWriter> {
        let Self { writer, lanes, .. } = self;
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
        };
        writers.into_iter().for_each(|writer| leased.add_lane(writer));
        leased
    }

    pub fn add_lane(&self, writer: SpooledWriter<ContactFact>) {
        let writer = Arc::new(tokio::sync::RwLock::new(writer));
        let lane = Lane { writer, held: Mutex::default(), streams: parking_lot::Mutex::default() };
        self.lanes.write().push(Arc::new(lane));
    }

    /// Takes on a contact that the log has up to `sequence`, also one that this node has given up before.
    pub fn adopt(&self, cell: Cell, contact_id: &ContactId, sequence: u64) {
        let Some(lane) = self.lane(cell).filter(|_| sequence > 0) else { return };
        let mut streams = lane.streams.lock();
        streams.moved.remove(contact_id);
        streams.open.insert(contact_id.clone(), sequence);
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
            Some(lane) => lane.append(facts).await,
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
    async fn append(&self, facts: Vec<Recorded<ContactFact>>) -> Result<(), SpoolError> {
        let writer = self.writer.read().await;
        let under_way = {
            let mut held = self.held.lock().await;
            held.extend(facts);
            {
                let mut streams = self.streams.lock();
                held.retain(|fact| streams.admit(fact));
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
