//! The host of a store, with a service that stores one number.

use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU32, Ordering};
use std::time::{Duration, Instant};

use redb::{ReadableTable, TableDefinition, TableError, WriteTransaction};
use trunkline_model::vocabulary::NodeId;
use trunkline_runtime::clock::Clock;
use trunkline_runtime::health::Component;
use trunkline_runtime::id_generator::IdGenerator;
use trunkline_runtime::shutdown::Shutdown;
use trunkline_runtime_host::database::host::{DatabaseHost, DatabaseService, DatabaseSpec};
use trunkline_runtime_host::database::{DatabaseError, DatabaseFile, Schema};
use trunkline_runtime_host::platform::{Endpoints, Platform};
use trunkline_runtime_log::archive::Archive;
use trunkline_runtime_log::{EmbeddedLog, EmbeddedOptions, WholeLog};
use trunkline_runtime_places::Folder;
use trunkline_schemas::DESCRIPTOR;

use crate::support::Fake;

const NUMBER: TableDefinition<&str, u64> = TableDefinition::new("number");
/// The number that a rebuild finds in the logs.
const REBUILT: u64 = 42;

/// Reads its own version and the one before.
#[derive(Debug)]
struct Version<const V: u8>;

impl<const V: u8> Schema for Version<V> {
    const NAME: &'static str = "test store";
    const VERSION: u8 = V;
    const VERSION_READ_MIN: u8 = V - 1;

    fn create_tables(write: &WriteTransaction) -> Result<(), TableError> {
        write.open_table(NUMBER).map(drop)
    }
}

fn put<S: Schema>(file: &DatabaseFile<S>, number: u64) -> Result<(), DatabaseError<S>> {
    file.write(|write| {
        write.open_table(NUMBER).unwrap().insert("n", number).unwrap();
        Ok(())
    })
}

/// `None` when the store is empty or closed.
fn get<S: Schema>(file: &DatabaseFile<S>) -> Option<u64> {
    let table = file.reading().ok()?.open_table(NUMBER).unwrap();
    let row = ReadableTable::get(&table, "n").unwrap();
    row.map(|it| it.value())
}

fn stored<S: Schema>(path: &Path, number: u64) -> Result<(), DatabaseError<S>> {
    let file = DatabaseFile::<S>::open(path)?;
    put(&file, number)?;
    file.sync()
}

struct Counter {
    file: DatabaseFile<Version<2>>,
    checkpoints: Arc<Checkpoints>,
}

#[derive(Default)]
struct Checkpoints {
    count: AtomicU32,
    disk_full: AtomicBool,
    rare: AtomicBool,
}

impl DatabaseService for Counter {
    type Schema = Version<2>;
    type RebuildError = DatabaseError<Version<2>>;
    const WHILE_UNWRITABLE: &'static str = "the test waits";

    fn file(&self) -> DatabaseFile<Version<2>> {
        self.file.clone()
    }

    fn record_count(&self) -> Option<u64> {
        get(&self.file)
    }

    async fn checkpoint(&self) -> Result<(), DatabaseError<Version<2>>> {
        self.checkpoints.count.fetch_add(1, Ordering::Relaxed);
        if self.checkpoints.disk_full.load(Ordering::Relaxed) {
            return Err(DatabaseError::file(Path::new("disk"), std::io::Error::other("it is full")));
        }
        self.file.sync()
    }

    fn checkpoint_factor(&self) -> u32 {
        if self.checkpoints.rare.load(Ordering::Relaxed) { 1_000_000 } else { 1 }
    }

    async fn rebuild(&self, path: &Path, _: &Component) -> Result<(), DatabaseError<Version<2>>> {
        stored(path, REBUILT)
    }

    async fn switch(&self, rebuilt: &Path) -> Result<(), DatabaseError<Version<2>>> {
        self.file.replace_with(rebuilt)
    }
}

/// A process whose archive is in `dir`.
fn platform(dir: &Path) -> Platform {
    let (log, _) = EmbeddedLog::open(EmbeddedOptions::new(dir.join("log"), "test", 1)).unwrap();
    Platform {
        node_id: NodeId::parse("nod_a").unwrap(),
        endpoints: Endpoints {
            agent_state: vec![Fake::default().serve(&Shutdown::new())],
            ..Endpoints::default()
        },
        ..Platform::new(
            Arc::new(WholeLog::new(Arc::new(log), Archive::new(Arc::new(Folder::new(dir)), "test"))),
            Clock::system(),
            IdGenerator::seeded(1),
            dir,
            DESCRIPTOR,
        )
    }
}

/// Hosts the store at `path` while `test` runs.
async fn host(
    platform: &Platform,
    path: &Path,
    test: impl AsyncFnOnce(DatabaseFile<Version<2>>, Arc<Checkpoints>),
) {
    let (shutdown, health) = (Shutdown::new(), platform.health.component("store"));
    let spec = DatabaseSpec {
        path: path.to_owned(),
        cell: None,
        copy_name: "counter".to_owned(),
        copy_every_count: 1,
        checkpoint_every: Duration::from_millis(10),
        health: health.clone(),
        rebuild_health: health,
    };
    let host = DatabaseHost::prepare::<Version<2>>(platform, &shutdown, spec).await;
    let (file, checkpoints) = (DatabaseFile::open(path).unwrap(), Arc::<Checkpoints>::default());
    let counter = Counter { file: file.clone(), checkpoints: checkpoints.clone() };
    host.run(counter, test(file, checkpoints)).await.unwrap();
    shutdown.begin();
}

async fn until(what: &str, reached: impl Fn() -> bool) {
    let began = Instant::now();
    while !reached() {
        assert!(began.elapsed() < Duration::from_secs(60), "never: {what}");
        tokio::time::sleep(Duration::from_millis(10)).await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_empty_disk_starts_from_the_copy_in_the_archive() {
    let dir = tempfile::tempdir().unwrap();
    let (platform, manifest) = (platform(dir.path()), dir.path().join("test/snapshots/counter.v2/0.list"));
    host(&platform, &dir.path().join("first.redb"), async |file, _| {
        put(&file, 7).unwrap();
        until("the store is copied", || manifest.exists()).await;
    })
    .await;
    host(&platform, &dir.path().join("second.redb"), async |file, _| assert_eq!(get(&file), Some(7))).await;
}

#[tokio::test]
async fn an_outdated_store_answers_until_its_rebuild_replaces_it_and_ends_its_sessions() {
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join("store.redb");
    stored::<Version<1>>(&path, 7).unwrap();
    host(&platform(dir.path()), &path, async |file, _| {
        let session = file.session();
        assert_eq!((get(&file), file.outdated()), (Some(7), true));
        until("the rebuilt store answers", || get(&file) == Some(REBUILT)).await;
        assert!(!file.outdated());
        assert_eq!(put(&session, 8).unwrap_err().to_string(), "the test store was replaced");
    })
    .await;
}

#[tokio::test]
async fn a_service_is_not_ready_while_its_store_cannot_be_written() {
    let dir = tempfile::tempdir().unwrap();
    let platform = platform(dir.path());
    host(&platform, &dir.path().join("store.redb"), async |_, checkpoints| {
        checkpoints.disk_full.store(true, Ordering::Relaxed);
        until("the failure shows", || !platform.health.ready()).await;
        assert_eq!(platform.health.reasons()[0].1, "could not prepare disk: it is full");
        checkpoints.disk_full.store(false, Ordering::Relaxed);
        until("it is ready again", || platform.health.ready()).await;
    })
    .await;
}

#[tokio::test]
async fn an_open_store_follows_a_change_of_the_time_between_checkpoints() {
    let dir = tempfile::tempdir().unwrap();
    host(&platform(dir.path()), &dir.path().join("store.redb"), async |_, checkpoints| {
        let count = || checkpoints.count.load(Ordering::Relaxed);
        until("some checkpoints", || count() >= 3).await;
        checkpoints.rare.store(true, Ordering::Relaxed);
        let before = count();
        tokio::time::sleep(Duration::from_millis(300)).await;
        assert!(count() <= before + 1, "{} checkpoints after {before}", count());
    })
    .await;
}

#[test]
fn a_store_of_a_version_that_cannot_be_read_is_quarantined() {
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join("store.redb");
    stored::<Version<3>>(&path, 7).unwrap();
    let file =
        DatabaseFile::<Version<2>>::open_or_quarantine(&path, DatabaseFile::<Version<2>>::open).unwrap();
    assert_eq!(get(&file), None);
    let aside = DatabaseFile::<Version<3>>::open(&dir.path().join("store.redb.quarantined-1")).unwrap();
    assert_eq!(get(&aside), Some(7));
}
