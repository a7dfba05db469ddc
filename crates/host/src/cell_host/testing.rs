//! Runs a hosted service in the tests of its own crate: one cell, a log in memory, a clock that stands, and no agent-state.
#![allow(clippy::unwrap_used, reason = "a test that cannot go on fails")]

use std::collections::BTreeMap;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use trunkline_model::facts::DirectoryFact;
use trunkline_model::samples::{self, FactRecorder};
use trunkline_model::vocabulary::{Cell, Epoch, LogName, Millis, Timestamp};
use trunkline_proto::convert::WireFact;
use trunkline_runtime::clock::{Clock, ManualClock};
use trunkline_runtime::health::Health;
use trunkline_runtime::id_generator::IdGenerator;
use trunkline_runtime::shutdown::Shutdown;
use trunkline_runtime::telemetry::Telemetry;
use trunkline_runtime_keys::KeyStore;
use trunkline_runtime_log::archive::Archive;
use trunkline_runtime_log::history::{Recovery, fence};
use trunkline_runtime_log::{MemoryLog, Record};
use trunkline_runtime_places::{Folder, Place as _};
use trunkline_runtime_stores::{MARKER, Marker, Recorder, StoreKind, Stores};

use super::{CellService, Cells, HostSettings};
use crate::lease::{ExpiryPolicy, Tenure};
use crate::owner::Grant;
use crate::platform::Platform;

/// The time at which the clock stands: 15 January 2027, 08:00 UTC.
pub const NOW: Timestamp = Timestamp(1_800_000_000_000);
/// A real speech-to-text server needs a minute on a busy machine.
const PATIENCE: Duration = Duration::from_secs(170);
/// The lane of all other services.
const LANE: &str = "test/0";

/// What outlives the processes of a service: the logs, the keys, and the folder `platform.data_dir`.
pub struct TestCluster {
    pub platform: Platform,
    log: MemoryLog,
    recorder: FactRecorder,
    epoch: Epoch,
    time: ManualClock,
    shutdown: Shutdown,
    dir: tempfile::TempDir,
}

impl TestCluster {
    /// A cluster whose configuration has the sample operator and these definitions.
    pub fn new(definitions: impl IntoIterator<Item = DirectoryFact>) -> Self {
        let (dir, log, (clock, time)) =
            (tempfile::tempdir().unwrap(), MemoryLog::default(), Clock::manual(NOW));
        let (mint, keys) = (IdGenerator::system(clock.clone()), KeyStore::local(dir.path()).unwrap());
        let platform =
            Platform { keys, ..Platform::new(Arc::new(log.clone()), clock, mint, dir.path(), &[]) };
        let (recorder, shutdown) = (FactRecorder::default(), Shutdown::new());
        let mut cluster = Self { platform, log, recorder, epoch: Epoch(0), time, shutdown, dir };
        let revision = [samples::revision(1, 0), DirectoryFact::OperatorDefined(samples::operator())];
        cluster.append(0, revision.into_iter().chain(definitions));
        cluster
    }

    /// Another service writes one record.
    pub fn append<F: WireFact>(&mut self, at_ms: i64, facts: impl IntoIterator<Item = F>) {
        let (first, payload) =
            (fence(LANE, Epoch(1), ""), F::encode_outcome(&self.recorder.outcome(at_ms, facts)));
        let count =
            self.log.0.borrow().get(&F::LOG).into_iter().flatten().filter(|it| it.lane == LANE).count();
        if count == 0 {
            self.log.push(F::LOG, first.clone());
        }
        self.log.push(F::LOG, Record { sequence: count.max(1) as u64, payload, ..first });
    }

    /// Gives later processes a journal, whose place is there or away from now on.
    pub fn mount_journal(&mut self, mounted: bool) {
        let [place, away] = ["journal", "journal-away"].map(|it| self.dir.path().join(it));
        self.platform.journal = Archive::new(Arc::new(Folder::new(&place)), "test").journal();
        let (from, to) = if mounted { (away, place) } else { (place, away) };
        if from.exists() {
            std::fs::rename(from, to).unwrap();
        } else {
            std::fs::create_dir_all(to).unwrap();
        }
    }

    /// Lets later processes learn of [`TestCluster::accept_key_loss`].
    pub fn check_stores(&mut self) {
        let recorder: Recorder = Box::new(|_| Box::pin(async { Ok(()) }));
        let log = self.platform.log.clone();
        self.platform.stores =
            Stores::new(log, "test", recorder, Health::new(), Telemetry::off(), Shutdown::new());
    }

    /// Shows the process the marker of `trunkline accept-loss keys`. The keys themselves stay. Returns the marker's time.
    pub async fn accept_key_loss(&self) -> Timestamp {
        let (place, at) = (Arc::new(Folder::new(self.dir.path())), self.step());
        place.replace(MARKER, Marker::successor("test", StoreKind::Keys, None, at).to_bytes()).await.unwrap();
        self.step();
        self.platform.stores.open(StoreKind::Keys, place, Vec::new()).list("none").await.unwrap();
        at
    }

    /// Moves the clock by a millisecond.
    pub fn step(&self) -> Timestamp {
        self.time.set(self.platform.clock.now() + Millis(1));
        self.platform.clock.now()
    }

    /// The logs as they are now. Later facts have later times.
    pub fn backup(&self) -> BTreeMap<LogName, Vec<Record>> {
        let logs = self.log.0.borrow().clone();
        self.step();
        logs
    }

    /// Stops the process, puts the logs of a backup back, and records a recovery that knows them until [`NOW`].
    pub async fn recover(&mut self, backup: BTreeMap<LogName, Vec<Record>>, records_lost: bool) {
        self.stop().await;
        let kept_counts = backup.iter().map(|(name, it)| (format!("{name}/0"), it.len() as u64)).collect();
        let (at_ms, epoch, known_until_ms) = (self.step().0, self.epoch.0, NOW.0);
        let recovery =
            Recovery { at_ms, epoch, known_until_ms, kept_counts, records_lost, ..Recovery::default() };
        self.log.0.send_replace(backup.clone());
        for name in backup.into_keys() {
            self.log
                .push(name, if name == LogName::Directory { recovery.record() } else { recovery.marker() });
        }
        self.step();
    }

    async fn stop(&mut self) {
        let before = std::mem::replace(&mut self.shutdown, Shutdown::new());
        assert_eq!((before.drained(PATIENCE).await, before.panicked()), (vec![], vec![]));
    }

    /// Stops the process before, and starts one on an empty disk. Returns when it owns the cell.
    pub async fn start<S: CellService>(&mut self, service: impl FnOnce(&Platform) -> S) -> Cells<S> {
        self.stop().await;
        self.epoch.0 += 1;
        let (epoch, data_dir) = (self.epoch, self.dir.path().join(self.epoch.0.to_string()));
        let platform = Platform { data_dir, health: Health::new(), ..self.platform.clone() };
        let cells = Cells::new(service(&platform), HostSettings::new(1_000, 1 << 20, 1), &self.shutdown);
        let tenure =
            Tenure::new(S::SPEC.name, epoch, &platform.clock, NOW + Millis(1_000), ExpiryPolicy::Ends);
        let grant =
            Grant { epoch, previous_renewed_at: None, tenure, client: cells.context().agent_state.clone() };
        cells.spawn(Cell(0), super::cells::LeaseSource::Granted(grant), &self.shutdown);
        until(async || cells.port(Cell(0)).ok()).await;
        cells
    }
}

/// Asks until there is an answer.
pub async fn until<T>(mut ask: impl AsyncFnMut() -> Option<T>) -> T {
    let began = tokio::time::Instant::now();
    loop {
        if let Some(answer) = ask().await {
            return answer;
        }
        assert!(began.elapsed() < PATIENCE, "it never happened");
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
}

/// Overwrites each `old` in a file with `new`, which has the same length.
pub fn damage(path: &Path, old: &str, new: &str) {
    let mut bytes = std::fs::read(path).unwrap();
    let places: Vec<usize> = (0..bytes.len()).filter(|at| bytes[*at..].starts_with(old.as_bytes())).collect();
    assert!(!places.is_empty(), "the file has no {old}");
    places.into_iter().for_each(|at| bytes[at..at + old.len()].copy_from_slice(new.as_bytes()));
    std::fs::write(path, bytes).unwrap();
}
