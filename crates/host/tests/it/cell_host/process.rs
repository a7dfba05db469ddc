//! A process: both services on a thread and a runtime of their own, so that a blocked step freezes it.

use std::collections::BTreeMap;
use std::net::TcpListener;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, mpsc};
use std::thread::JoinHandle;
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use tokio::runtime::Handle;
use tonic::service::Routes;
use trunkline_model::facts::{DirectoryFact, Outcome};
use trunkline_model::kernel::rows::{Order, below};
use trunkline_model::samples::id;
use trunkline_model::vocabulary::{Cell, Epoch, LogName, Timestamp};
use trunkline_proto::convert::WireFact as _;
use trunkline_runtime::clock::Clock;
use trunkline_runtime::id_generator::IdGenerator;
use trunkline_runtime::shutdown::Shutdown;
use trunkline_runtime_host::cell_host::{CellPort, Cells, HostSettings, ServiceContext};
use trunkline_runtime_host::database::DatabaseFile;
use trunkline_runtime_host::database::host::{DatabaseHost, DatabaseSpec};
use trunkline_runtime_host::platform::{Endpoints, Platform};
use trunkline_runtime_log::MemoryLog;
use trunkline_runtime_log::Record;
use trunkline_runtime_log::archive::Archive;
use trunkline_runtime_log::history::fence;
use trunkline_runtime_places::Folder;
use trunkline_schemas::DESCRIPTOR;

use super::log::ProcessLog;
use super::services::{Book, BookSchema, OTHER_LANE, TRIPWIRE, Tally, shared_facts};
use crate::host::PATIENCE;
use crate::support::Fake;

const CHECKPOINT_EVERY: Duration = Duration::from_millis(4);
pub const ROWS_FILE: &str = "tally/rows-0.v2.redb";
const BOOK_FILE: &str = "book.redb";

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Step {
    Fold,
    Decide,
    /// Before the log has a record, and before the process learns that it has.
    Append,
    Acknowledge,
    Perform,
    /// Before and after the disk sync of a checkpoint.
    Sync,
    Synced,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Fault {
    /// An orderly stop, while the step is slow.
    Stop,
    Kill,
    /// A kill, after which the disk is empty.
    LoseDisk,
    /// The step waits while another process takes the cell. The clock stands, so the lease seems to last.
    Pause,
    Slow,
}

/// A fault at the `nth` time that a process takes a step.
#[derive(Debug, Clone, Copy)]
pub struct FaultPlan {
    pub fault: Fault,
    pub step: Step,
    pub nth: usize,
    pub delay: Duration,
}

#[derive(Default)]
pub struct Tripwire {
    pub plan: Option<FaultPlan>,
    pub counts: Mutex<BTreeMap<Step, usize>>,
    pub tripped: AtomicBool,
    pub resumed: AtomicBool,
    dead: AtomicBool,
    disk: PathBuf,
    shutdown: Shutdown,
}

impl Tripwire {
    /// Takes a step. Returns `false` once the process counts as killed.
    pub fn survives(&self, step: Step) -> bool {
        let nth = *self.counts.lock().entry(step).and_modify(|it| *it += 1).or_insert(1);
        if let Some(plan) = self.plan.filter(|it| (it.step, it.nth) == (step, nth)) {
            match plan.fault {
                Fault::Stop => self.shutdown.begin(),
                Fault::Kill | Fault::LoseDisk => {
                    self.dead.store(true, Ordering::SeqCst);
                    self.keep_disk();
                    self.shutdown.begin();
                }
                Fault::Pause | Fault::Slow => {}
            }
            self.tripped.store(true, Ordering::SeqCst);
            match plan.fault {
                Fault::Pause => {
                    until("the process is resumed", || self.resumed.load(Ordering::SeqCst).then_some(()))
                }
                Fault::Stop | Fault::Slow => std::thread::sleep(plan.delay),
                Fault::Kill | Fault::LoseDisk => {}
            }
        }
        !self.dead.load(Ordering::SeqCst)
    }

    /// The files as the kill left them. The thread still runs to its end, but on a disk that is not used again.
    pub fn kept_disk(&self) -> PathBuf {
        self.disk.with_extension("killed")
    }

    fn keep_disk(&self) {
        std::fs::create_dir_all(self.kept_disk().join("tally")).unwrap();
        for file in [ROWS_FILE, BOOK_FILE] {
            // Two equal readings are the file at one instant, also beside a checkpoint.
            let read = || std::fs::read(self.disk.join(file)).ok();
            let bytes = until("the file stands still", || read().filter(|it| read().as_ref() == Some(it)));
            std::fs::write(self.kept_disk().join(file), bytes).unwrap();
        }
    }
}

#[track_caller]
pub fn until<T>(what: &str, mut reached: impl FnMut() -> Option<T>) -> T {
    let began = Instant::now();
    loop {
        match reached() {
            Some(value) => return value,
            None => std::thread::sleep(Duration::from_millis(1)),
        }
        assert!(began.elapsed() < PATIENCE, "never: {what}");
    }
}

/// What outlives the processes: the log, the archive and agent-state.
pub struct World {
    pub log: MemoryLog,
    /// The names that were acknowledged or acted on before their record counted.
    pub early: Arc<Mutex<Vec<String>>>,
    agent_state: String,
    other_count: u64,
    process_count: u32,
    _runtime: tokio::runtime::Runtime,
    pub dir: tempfile::TempDir,
}

impl World {
    pub fn new() -> Self {
        let runtime =
            tokio::runtime::Builder::new_multi_thread().worker_threads(1).enable_all().build().unwrap();
        let (fake, log) = (Fake::default(), MemoryLog::default());
        fake.state().lapsed = true;
        let agent_state = runtime.block_on(async { fake.serve(&Shutdown::new()) });
        log.push(LogName::Directory, fence(OTHER_LANE, Epoch(1), ""));
        let (early, dir) = (Arc::default(), tempfile::tempdir().unwrap());
        Self { log, early, agent_state, other_count: 0, process_count: 0, _runtime: runtime, dir }
    }

    /// Another service writes a name.
    pub fn write(&mut self, name: &str) {
        self.other_count += 1;
        let outcome = Outcome { epoch: Epoch(1), consumed: Vec::new(), facts: shared_facts(name) };
        let (sequence, payload) = (self.other_count, DirectoryFact::encode_outcome(&outcome));
        self.log.push(LogName::Directory, Record { sequence, payload, ..fence(OTHER_LANE, Epoch(1), "") });
    }

    /// The other service's last name and all after it is lost, as when an older snapshot of the log's disk is restored.
    pub fn lose_last(&mut self) {
        self.other_count -= 1;
        self.log.0.send_modify(|logs| {
            let records = logs.get_mut(&LogName::Directory).unwrap();
            records.truncate(records.iter().rposition(|it| it.lane == OTHER_LANE).unwrap());
        });
    }

    /// Starts a process that gets the leases at once; without a `disk`, on an empty one.
    pub fn start(&mut self, disk: Option<&Path>, plan: Option<FaultPlan>) -> Process {
        self.process_count += 1;
        let name = format!("nod_{}", self.process_count);
        let disk = disk.map_or_else(|| self.dir.path().join(&name), Path::to_owned);
        let tripwire = Arc::new(Tripwire { plan, disk: disk.clone(), ..Tripwire::default() });
        let snapshots = Archive::new(Arc::new(Folder::new(self.dir.path())), "test").snapshots();
        let platform = Platform {
            node_id: id(&name),
            endpoints: Endpoints { agent_state: vec![self.agent_state.clone()], ..Endpoints::default() },
            ..Platform::new(
                Arc::new(ProcessLog { log: self.log.clone(), tripwire: Arc::clone(&tripwire), snapshots }),
                Clock::manual(Timestamp(0)).0,
                IdGenerator::seeded(self.process_count.into()),
                &disk,
                DESCRIPTOR,
            )
        };
        let (log, early, (sender, started)) = (self.log.clone(), Arc::clone(&self.early), mpsc::channel());
        let wire = Arc::clone(&tripwire);
        let thread = std::thread::spawn(move || {
            TRIPWIRE.with(|it| drop(it.set(Arc::clone(&wire))));
            let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap();
            runtime.block_on(async {
                let tally = Tally { host: ServiceContext::new(&platform, "tally"), log, early };
                run(&platform, tally, wire, |cells, book| {
                    sender.send((cells, book, Handle::current())).unwrap()
                })
                .await;
            });
        });
        let (cells, book, runtime) = started.recv().unwrap();
        Process { disk, tripwire, cells, book, runtime, thread }
    }
}

async fn run(
    platform: &Platform,
    tally: Tally,
    tripwire: Arc<Tripwire>,
    started: impl FnOnce(Cells<Tally>, Book),
) {
    let (shutdown, path, health) =
        (tripwire.shutdown.clone(), platform.data_dir.join(BOOK_FILE), platform.health.component("book"));
    let spec = DatabaseSpec {
        path: path.clone(),
        cell: None,
        copy_name: "book".to_owned(),
        copy_every_count: 1,
        checkpoint_every: CHECKPOINT_EVERY,
        health: health.clone(),
        rebuild_health: health,
    };
    let host = DatabaseHost::prepare::<BookSchema>(platform, &shutdown, spec).await;
    let book = Book { file: DatabaseFile::open(&path).unwrap(), unstored: Arc::default(), tripwire };
    let settings =
        HostSettings { checkpoint_every: CHECKPOINT_EVERY, ..HostSettings::new(60_000, 1 << 20, 1) };
    let cells = Cells::new(tally, settings, &shutdown);
    started(cells.clone(), book.clone());
    let serving = async {
        tokio::select! {
            served = cells.serve(TcpListener::bind("127.0.0.1:0").unwrap(), Routes::default(), &shutdown) => served.unwrap(),
            () = book.follow(&platform.log) => {}
        }
    };
    host.run(book.clone(), Box::pin(serving)).await.unwrap();
    assert_eq!((shutdown.drained(PATIENCE).await, shutdown.panicked()), (vec![], vec![]));
}

pub struct Process {
    pub disk: PathBuf,
    pub tripwire: Arc<Tripwire>,
    pub book: Book,
    cells: Cells<Tally>,
    runtime: Handle,
    thread: JoinHandle<()>,
}

impl Process {
    pub fn port(&self) -> Option<CellPort<Tally>> {
        self.cells.port(Cell(0)).ok()
    }

    /// Asks the owner to add a name. The answer is whether it did; the channel closes if the process ends first.
    pub fn add(&self, name: &str) -> mpsc::Receiver<bool> {
        let (name, port, (sender, answer)) = (name.to_owned(), self.port(), mpsc::channel());
        self.runtime.spawn(async move {
            let Some(port) = port else { return };
            let command = name.clone();
            let added = port.run(|it| it.add(command)).await.is_ok();
            if added && port.context().log.count(&name) != 1 {
                port.context().early.lock().push(name);
            }
            let _ = sender.send(added);
        });
        answer
    }

    /// How often the rows have counted each name; `None` unless the process owns the cell.
    pub fn counts(&self) -> Option<Vec<(String, u32)>> {
        self.port()?.rows(|rows| below(rows, "count/", Order::Ascending, usize::MAX)).ok()
    }

    pub fn stop(self) -> PathBuf {
        self.tripwire.shutdown.begin();
        self.thread.join().unwrap();
        self.disk
    }
}
