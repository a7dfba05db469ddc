//! Implements openraft's state machine: applies entries to the core's machine and keeps the result rebuildable.
//!
//! Code that needs both the database and the view locks the database first.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::ops::Deref;
use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};

use futures::{Stream, TryStreamExt};
use openraft::storage::{EntryResponder, RaftStateMachine};
use openraft::{OptionalSend, RaftSnapshotBuilder};
use parking_lot::{Mutex, MutexGuard};
use tokio::sync::{RwLock, watch};
use trunkline_agent_state_rules::{DirtyKeys, Machine, State};
use trunkline_runtime::{error_chain, long_work};

use super::applied::{DecodedEntry, View};
use super::checkpointer::Checkpointer;
use super::disk::SharedDisk;
use super::failure::Failure;
use super::snapshot::{self, Check};
use super::state_copy::{PART_LEN, StateCopy};
use super::state_db::{Meta, StateDb};
use super::wal::Progress;
use super::{RaftStoreError, io_error, rows};
use crate::store::raft_types::{
    BareSnapshotMeta, Entry, LogId, Snapshot, SnapshotData, SnapshotMeta, StoredMembership, TypeConfig,
};

const COPY_PAUSE: Duration = Duration::from_millis(1);
/// A longer wait for the view leaves the worker's other tasks, such as Raft's, to another thread.
const LOCK_WAIT_MAX: Duration = Duration::from_millis(10);
/// More rows than this are not copied or encoded under one lock, nor changed on a worker. An election changes every agent at a desk.
const BULK_COUNT: usize = 16 * PART_LEN;
/// How often they are gone through in parts. That ends the work also while rows change faster than it proceeds.
const PASS_COUNT_MAX: usize = 3;

/// The applied state. Cheap to clone; clones share their state.
#[derive(Clone)]
pub struct MachineStore(Arc<Owned>);

/// The resources that are released when the last clone is dropped.
struct Owned {
    shared: Arc<MachineStoreInner>,
    keeper: Checkpointer,
}

struct MachineStoreInner {
    view: Mutex<View>,
    db: Mutex<StateDb>,
    /// Held while entries are applied that may take long, before the view.
    long_apply: RwLock<()>,
    /// Held while the state is copied, before the view.
    copying: Mutex<()>,
    /// The size of the database on disk, in bytes, as last measured.
    state_bytes: AtomicU64,
    /// How long the last snapshot took to be written, in ms; zero before the first.
    snapshot_ms: AtomicU64,
    disk: SharedDisk,
    snapshots: PathBuf,
    quarantine: PathBuf,
    applied: watch::Sender<u64>,
    log: Progress,
    failure: Failure,
}

impl MachineStore {
    pub(super) fn new(
        view: View,
        db: StateDb,
        disk: SharedDisk,
        snapshots: PathBuf,
        quarantine: PathBuf,
        log: Progress,
        failure: Failure,
    ) -> Result<Self, RaftStoreError> {
        let (applied, _) = watch::channel(view.last_applied.map_or(0, |log_id| log_id.index));
        let state_bytes = AtomicU64::new(db.size_on_disk());
        let (view, db) = (Mutex::new(view), Mutex::new(db));
        let snapshot_ms = AtomicU64::new(0);
        let shared = Arc::new(MachineStoreInner {
            view,
            db,
            long_apply: RwLock::default(),
            copying: Mutex::default(),
            state_bytes,
            snapshot_ms,
            disk,
            snapshots,
            quarantine,
            applied,
            log,
            failure,
        });
        let kept = shared.clone();
        let keeper =
            Checkpointer::start(move || kept.keep().map_err(|error| kept.failure.note(error)).is_ok());
        let keeper = keeper.map_err(io_error("start the keeper of", &shared.quarantine))?;
        Ok(Self(Arc::new(Owned { shared, keeper })))
    }

    /// Locks the current state. Hold it briefly: it blocks the application of entries.
    pub fn view(&self) -> MutexGuard<'_, View> {
        self.0.shared.view()
    }

    /// Waits while entries are applied that may take long. Requests do so before they lock the view, or each would need a thread.
    pub async fn unblocked(&self) {
        drop(self.0.long_apply.read().await);
    }

    /// Follows the last index applied.
    pub fn applied(&self) -> watch::Receiver<u64> {
        self.0.applied.subscribe()
    }

    /// How large the state database is on disk, in bytes: as of the last snapshot, or since it was opened.
    pub fn state_bytes(&self) -> u64 {
        self.0.state_bytes.load(Ordering::Relaxed)
    }

    /// How long the last snapshot took from the state until its file was durable, in ms; zero before the first.
    pub fn snapshot_ms(&self) -> u64 {
        self.0.snapshot_ms.load(Ordering::Relaxed)
    }

    /// The state, with its last entry and its membership. It blocks, but lets entries be applied meanwhile.
    pub fn copy_state(&self) -> (Option<LogId>, StoredMembership, State) {
        let _copying = self.0.copying.lock();
        let mut view = self.view();
        loop {
            let mut copy = StateCopy::default();
            view.uncopied = Some(DirtyKeys::default());
            while view.uncopied.is_some() && copy.advance(view.machine.state()) {
                let_entries_pass(&mut view);
            }
            drain_bulk(
                &mut view,
                |it| Some(&mut it.uncopied.as_mut()?.agents),
                |state, id| copy.refresh_agent(state, id),
            );
            drain_bulk(
                &mut view,
                |it| Some(&mut it.uncopied.as_mut()?.outbox),
                |state, key| copy.refresh_fact(state, *key),
            );
            if let Some(changed) = view.uncopied.take() {
                let state = copy.finish(view.machine.state(), &changed);
                return (view.last_applied, view.membership.clone(), state);
            }
        }
    }

    /// Writes the present state as a snapshot file, durable when this returns.
    pub(super) fn write_snapshot(&self) -> Result<(SnapshotMeta, Vec<u8>), RaftStoreError> {
        let began = Instant::now();
        let (last_log_id, last_membership, state) = self.copy_state();
        let bytes = snapshot::encode_state(&state);
        let snapshot_id = snapshot::id(last_log_id, &bytes);
        let meta = SnapshotMeta { last_log_id, last_membership, snapshot_id };
        snapshot::write(&*self.0.disk, &self.0.snapshots, &meta, &bytes)?;
        let took = u64::try_from(began.elapsed().as_millis()).unwrap_or(u64::MAX);
        self.0.snapshot_ms.store(took, Ordering::Relaxed);
        let state_bytes = self.0.db().size_on_disk();
        self.0.state_bytes.store(state_bytes, Ordering::Relaxed);
        if state_bytes > StateDb::bytes_max(bytes.len()) {
            tracing::warn!(
                state_bytes,
                "state database is far larger than the state; the next start rebuilds it"
            );
        }
        Ok((meta, bytes))
    }

    fn install(&self, snapshot: Snapshot) -> Result<(), RaftStoreError> {
        let (meta, bytes) = SnapshotMeta::of(snapshot);
        if !snapshot::fits(&meta, &bytes) {
            return Err(RaftStoreError::SnapshotChanged { snapshot_id: meta.snapshot_id });
        }
        let machine = Machine::from_state(snapshot::decode_state(&bytes)?);
        snapshot::write(&*self.0.disk, &self.0.snapshots, &meta, &bytes)?;
        let stored = Meta { last_applied: meta.last_log_id, membership: meta.last_membership };
        let mut db = self.0.db();
        db.replace(machine.state(), &stored)?;
        let mut view = self.view();
        (view.unkept, view.uncopied) = (DirtyKeys::default(), None);
        let replaced = std::mem::replace(&mut view.machine, machine);
        (view.last_applied, view.membership) = (stored.last_applied, stored.membership);
        let index = meta.last_log_id.map_or(0, |log_id| log_id.index);
        view.feed.forget(index);
        drop((view, db, replaced));
        self.0.applied.send_replace(index);
        Ok(())
    }

    /// Keeps work on a whole snapshot off the threads that answer Raft's heartbeats.
    async fn blocking<T: Send + 'static>(
        &self,
        work: impl FnOnce(&Self) -> Result<T, RaftStoreError> + Send + 'static,
    ) -> Result<T, io::Error> {
        let store = self.clone();
        let done = tokio::task::spawn_blocking(move || work(&store)).await;
        done.map_err(io::Error::other)?.map_err(|error| self.fail(error))
    }

    /// Applies committed entries and discards their replies.
    ///
    /// # Errors
    /// When one cannot be read, or the state not be written.
    pub async fn replay(&mut self, entries: impl IntoIterator<Item = Entry>) -> Result<(), io::Error> {
        let entries: Vec<_> = entries.into_iter().map(|entry| Ok((entry, None))).collect();
        self.apply(futures::stream::iter(entries)).await
    }

    /// Stores an error for the task that ends the process, and returns the error to give to openraft.
    fn fail(&self, error: RaftStoreError) -> io::Error {
        let told = io::Error::other(error_chain(&error));
        self.0.failure.note(error);
        told
    }
}

impl MachineStoreInner {
    fn view(&self) -> MutexGuard<'_, View> {
        self.view.try_lock_for(LOCK_WAIT_MAX).unwrap_or_else(|| long_work::run(|| self.view.lock()))
    }

    fn db(&self) -> MutexGuard<'_, StateDb> {
        self.db.lock()
    }

    /// Brings the database up to the applied state.
    fn keep(&self) -> Result<(), RaftStoreError> {
        let (mut db, mut changes) = (self.db(), BTreeMap::new());
        let (latest, meta) = {
            let mut view = self.view();
            drain_bulk(
                &mut view,
                |it| Some(&mut it.unkept.agents),
                |state, agent_id| changes.extend([rows::agent(state, agent_id)]),
            );
            drain_bulk(
                &mut view,
                |it| Some(&mut it.unkept.outbox),
                |state, key| changes.extend([rows::fact(state, *key)]),
            );
            let unkept = std::mem::take(&mut view.unkept);
            let meta = Meta { last_applied: view.last_applied, membership: view.membership.clone() };
            (rows::changes(view.machine.state(), &unkept), meta)
        };
        changes.extend(latest);
        // Wait for the log first: this replica's disk may lag behind the majority, and a state that is ahead of the log looks
        // like a lost log. A failed log ends the replica and reports its own error.
        if self.log.wait(self.log.taken()) { db.write(changes, &meta) } else { Ok(()) }
    }
}

/// Takes a bulk of changed keys out of `dirty`, and visits them in parts. Those that change meanwhile are in `dirty` again.
fn drain_bulk<K>(
    view: &mut MutexGuard<'_, View>,
    dirty: fn(&mut View) -> Option<&mut BTreeSet<K>>,
    mut visit: impl FnMut(&State, &K),
) {
    for _ in 0..PASS_COUNT_MAX {
        let Some(keys) = dirty(view).filter(|it| it.len() > BULK_COUNT) else { return };
        for (nth, key) in std::mem::take(keys).into_iter().enumerate() {
            if nth % PART_LEN == 0 {
                let_entries_pass(view);
            }
            visit(view.machine.state(), &key);
        }
    }
}

/// Without a pause, each waiter would get one turn for each part.
fn let_entries_pass(view: &mut MutexGuard<'_, View>) {
    MutexGuard::unlocked_fair(view, || std::thread::sleep(COPY_PAUSE));
}

impl Deref for Owned {
    type Target = MachineStoreInner;

    fn deref(&self) -> &MachineStoreInner {
        &self.shared
    }
}

impl RaftStateMachine<TypeConfig> for MachineStore {
    type SnapshotData = SnapshotData;
    type SnapshotBuilder = MachineStore;

    async fn applied_state(&mut self) -> Result<(Option<LogId>, StoredMembership), io::Error> {
        let view = self.view();
        Ok((view.last_applied, view.membership.clone()))
    }

    async fn apply<S>(&mut self, entries: S) -> Result<(), io::Error>
    where
        S: Stream<Item = Result<EntryResponder<TypeConfig>, io::Error>> + Unpin + OptionalSend,
    {
        let entries: Vec<_> = entries.try_collect().await?;
        let (mut decoded, mut unreadable) = (Vec::with_capacity(entries.len()), None);
        for (entry, responder) in entries {
            match DecodedEntry::new(entry) {
                Ok(entry) => decoded.push((entry, responder)),
                // An unreadable entry must stop this replica: skipping it would make the replicas diverge.
                Err(error) => {
                    unreadable = Some(error);
                    break;
                }
            }
        }
        let (entries, responders): (Vec<_>, Vec<_>) = decoded.into_iter().unzip();
        let (index, answers) = if self.view().may_visit(&entries) > BULK_COUNT {
            let _long = self.0.long_apply.write().await;
            long_work::run(|| self.view().apply(entries))
        } else {
            self.view().apply(entries)
        };
        // Only now: a last checkpoint must have the rows of the entries before it.
        if let Some(error) = unreadable {
            return Err(self.fail(error));
        }
        self.0.applied.send_replace(index);
        // A majority has the entries on disk, so they survive any failure here.
        for (responder, answer) in responders.into_iter().zip(answers) {
            if let Some(responder) = responder {
                responder.send(answer);
            }
        }
        self.0.keeper.due();
        Ok(())
    }

    async fn get_snapshot_builder(&mut self) -> MachineStore {
        self.clone()
    }

    async fn install_snapshot(
        &mut self,
        meta: &BareSnapshotMeta,
        snapshot: SnapshotData,
    ) -> Result<(), io::Error> {
        let snapshot = Snapshot { meta: meta.clone(), snapshot };
        self.blocking(|store| store.install(snapshot)).await
    }

    async fn get_current_snapshot(&mut self) -> Result<Option<Snapshot>, io::Error> {
        // No entry is applied meanwhile, so it is not decoded again.
        let read = |Self(store): &Self| {
            snapshot::newest(&*store.disk, &store.snapshots, &store.quarantine, Check::Checksum)
        };
        Ok(self.blocking(read).await?.map(|(meta, state)| meta.with(state)))
    }
}

impl RaftSnapshotBuilder<TypeConfig> for MachineStore {
    type SnapshotData = SnapshotData;

    async fn build_snapshot(&mut self) -> Result<Snapshot, io::Error> {
        let (meta, state) = self.blocking(Self::write_snapshot).await?;
        Ok(meta.with(state))
    }
}
