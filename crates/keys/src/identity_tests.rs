use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use trunkline_model::samples::id;
use trunkline_model::vocabulary::{Cell, CompanyId, ContactId, Epoch, LogName, Position, Timestamp};
use trunkline_runtime::health::Health;
use trunkline_runtime::shutdown::Shutdown;
use trunkline_runtime::telemetry::Telemetry;
use trunkline_runtime_log::MemoryLog;
use trunkline_runtime_log::archive::{Archive, JournalKind, RecoveryPoint};
use trunkline_runtime_log::history::fence;
use trunkline_runtime_log::{AppendTicket, EventLog, LogError, ReadFrom, Record, RecordStream, SharedLog};
use trunkline_runtime_places::{Folder, Place, PlaceError};

use crate::{KeyStore, KeyStoreConfig, KeyStoreError};
use trunkline_runtime_stores::*;

const CLUSTER: &str = "cls_a";
const NOW: Timestamp = Timestamp(1_800_000_000_000);

fn aurora() -> CompanyId {
    id("cmp_aurora")
}

fn seal(keys: &KeyStore, text: &str) -> String {
    keys.seal(Some(&aurora()), &id::<ContactId>("ctc_a"), NOW, text)
}

async fn until(what: &str, holds: impl AsyncFn() -> bool) {
    let held = async {
        while !holds().await {
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
    };
    tokio::time::timeout(Duration::from_secs(120), held).await.expect(what);
}

/// A log, a master key, and the folder `store`.
struct World {
    dir: tempfile::TempDir,
    log: MemoryLog,
}

impl World {
    fn new() -> Self {
        let world = Self { dir: tempfile::tempdir().unwrap(), log: MemoryLog::default() };
        std::fs::create_dir(world.path("store")).unwrap();
        world.set_master_key("01");
        world
    }

    fn path(&self, name: &str) -> PathBuf {
        self.dir.path().join(name)
    }

    fn set_master_key(&self, byte: &str) {
        std::fs::write(self.path("master.keys"), byte.repeat(32)).unwrap();
    }

    fn place(&self) -> Arc<dyn Place> {
        Arc::new(Folder::new(self.path("store")))
    }

    fn shared_log(&self) -> SharedLog {
        Arc::new(self.log.clone())
    }

    /// The stores of another process.
    fn process(&self, health: &Health) -> Stores {
        self.process_over(self.shared_log(), health)
    }

    fn process_over(&self, whole: SharedLog, health: &Health) -> Stores {
        let log = self.shared_log();
        let recorder: Recorder = Box::new(move |record| {
            let log = log.clone();
            Box::pin(async move { record.append(&log).await.map_err(|error| error.to_string()) })
        });
        Stores::new(whole, CLUSTER, recorder, health.clone(), Telemetry::off(), Shutdown::new())
    }

    fn config(&self) -> KeyStoreConfig {
        let place = format!("file://{}", self.path("store").display());
        KeyStoreConfig { place, master_key_file: self.path("master.keys"), ..KeyStoreConfig::default() }
    }

    /// Starts a process that exits on a refusal.
    async fn start(&self) -> Result<KeyStore, String> {
        self.config().open_checked(Some(self.dir.path()), &self.process(&Health::new())).await
    }

    async fn named(&self, kind: StoreKind) -> Option<NamedStore> {
        NamedStores::read(&self.shared_log(), CLUSTER).await.unwrap().get(kind).cloned()
    }

    /// A value that a release without markers has sealed.
    async fn earlier_release(&self) -> String {
        let keys = self.config().open(None).unwrap();
        let sealed = seal(&keys, "+4917155501234");
        keys.flush().await.unwrap();
        self.log.push(
            LogName::Contacts,
            Record { payload: sealed.clone().into(), ..fence("media", Epoch(1), "") },
        );
        sealed
    }

    /// Starts a process over the store of an earlier release, and waits until the log names the company's key.
    async fn upgraded(&self) -> (KeyStore, String) {
        let sealed = self.earlier_release().await;
        let keys = self.start().await.unwrap();
        let recorded =
            async || self.named(StoreKind::Keys).await.is_some_and(|it| it.keys.contains_key("cmp_aurora"));
        until("the record of the key", recorded).await;
        (keys, sealed)
    }

    /// Leaves an empty mount point.
    fn unmount(&self) {
        std::fs::rename(self.path("store"), self.path("share")).unwrap();
        std::fs::create_dir(self.path("store")).unwrap();
    }

    /// Fails when something was written to the mount point.
    fn mount(&self) {
        std::fs::rename(self.path("share"), self.path("store")).unwrap();
    }
}

#[tokio::test]
async fn a_start_is_refused_over_an_empty_a_foreign_or_an_older_key_store_and_with_a_wrong_master_key() {
    let world = World::new();
    let (_, sealed) = world.upgraded().await;
    let refusal = async || world.start().await.unwrap_err();

    world.set_master_key("02");
    assert!(refusal().await.contains("under another master key"));
    world.set_master_key("01");

    let (key, aside) = (world.path("store/companies/cmp_aurora"), world.path("aside"));
    std::fs::rename(&key, &aside).unwrap();
    assert!(refusal().await.contains("lacks the key cmp_aurora"));
    world.config().open(None).unwrap().digest_key(&aurora()).await.unwrap();
    assert!(refusal().await.contains("has another key cmp_aurora"));
    std::fs::rename(&aside, &key).unwrap();

    world.unmount();
    let empty = refusal().await;
    assert!(empty.starts_with("the key store is empty") && empty.contains("recover --only keys"), "{empty}");
    for (marker, says) in [
        (Marker::new("cls_b", StoreKind::Keys), "keys of cluster cls_b"),
        (Marker::new(CLUSTER, StoreKind::Messages), "holds the messages"),
        (Marker::new(CLUSTER, StoreKind::Keys), "and the log names"),
    ] {
        world.place().replace(MARKER, marker.to_bytes()).await.unwrap();
        assert!(refusal().await.contains(says), "{says}");
    }
    world.place().remove(MARKER).await.unwrap();
    world.mount();
    assert_eq!(world.start().await.unwrap().open(&sealed).await.unwrap(), "+4917155501234");
}

#[tokio::test]
async fn an_upgrade_onto_an_empty_key_store_is_refused_when_the_log_has_sealed_data() {
    let world = World::new();
    world.earlier_release().await;
    world.unmount();
    assert!(world.start().await.unwrap_err().contains("the log has encrypted data"));
    world.mount();
}

#[tokio::test]
async fn a_new_cluster_refuses_a_second_master_key_before_any_company_has_a_key() {
    let world = World::new();
    world.start().await.unwrap();
    until("the first key", async || world.path("store/companies/none").exists()).await;
    world.set_master_key("02");
    assert!(world.start().await.unwrap_err().contains("under another master key"));
}

#[tokio::test]
async fn a_key_store_that_turns_empty_keeps_its_trees_in_memory_and_gets_no_key() {
    let world = World::new();
    let (keys, sealed) = world.upgraded().await;
    assert_eq!(keys.open(&sealed).await.unwrap(), "+4917155501234");
    world.unmount();
    let other: CompanyId = id("cmp_borealis");
    let meanwhile = keys.seal(Some(&other), &id::<ContactId>("ctc_b"), NOW, "meanwhile");
    assert!(
        keys.refresh().await.is_err()
            && keys.flush().await.is_err()
            && keys.digest_key(&other).await.is_err()
    );
    assert!(keys.key(&aurora(), "threads", "thr_a").await.is_err(), "missing is not erased");
    assert_eq!(keys.open_cached(&sealed).unwrap(), "+4917155501234");

    world.mount();
    keys.flush().await.unwrap();
    assert_eq!(world.start().await.unwrap().open(&meanwhile).await.unwrap(), "meanwhile");
}

#[tokio::test]
async fn a_process_makes_no_digest_between_an_accepted_loss_of_the_keys_and_its_restart() {
    let (world, kind) = (World::new(), StoreKind::Keys);
    let (keys, _) = world.upgraded().await;
    let digest = async |store: &KeyStore| store.digest_key(&aurora()).await.map(|it| it.digest("lead", b"1"));
    let before = digest(&keys).await.unwrap();

    world.unmount();
    keys.read_marker().await;
    assert_eq!(digest(&keys).await.unwrap(), before, "the store may come back");

    let marker = Marker::successor(CLUSTER, kind, world.named(kind).await.as_ref(), NOW);
    world.place().replace(MARKER, marker.to_bytes()).await.unwrap();
    // A saturated machine may miss the time limit of one read.
    let refused = async || {
        keys.read_marker().await;
        digest(&keys).await == Err(KeyStoreError::Replaced)
    };
    until("the refusal", refused).await;

    let restarted = world.start().await.unwrap();
    assert_ne!(digest(&restarted).await.unwrap(), before);
    assert_eq!(digest(&keys).await, Err(KeyStoreError::Replaced));
}

#[tokio::test]
async fn on_kafka_a_start_waits_for_an_empty_key_store_but_not_for_one_that_is_away() {
    let (world, health) = (World::new(), Health::new());
    world.upgraded().await;
    world.unmount();
    let (config, stores) = (world.config(), world.process(&health));
    let operator = async {
        until("the refusal", async || health.reasons().iter().any(|(_, it)| it.contains("is empty"))).await;
        world.mount();
    };
    let (keys, ()) = tokio::join!(Box::pin(config.open_checked(None, &stores)), operator);
    assert!(keys.is_ok() && health.ready());

    std::fs::rename(world.path("store"), world.path("share")).unwrap();
    let health = Health::new();
    config.open_checked(None, &world.process(&health)).await.unwrap();
    assert!(health.ready() && health.remarks()[0].1.contains("is away"), "{:?}", health.remarks());
}

#[tokio::test]
async fn nothing_is_written_to_a_refused_store_or_taken_for_deleted_until_its_loss_is_accepted() {
    let (world, health, kind) = (World::new(), Health::new(), StoreKind::Messages);
    let place = world.process(&health).open(kind, world.place(), Vec::new());
    assert_eq!(place.put_new("a/first", Bytes::new()).await, Ok(true));
    assert_eq!(place.get("a/other").await, Err(PlaceError::Missing));
    until("the record", async || world.named(kind).await.is_some()).await;

    world.unmount();
    for result in [
        place.get("a/first").await.map(drop),
        place.list("a").await.map(drop),
        place.put_new("a/second", Bytes::new()).await.map(drop),
        place.remove("a/first").await,
    ] {
        assert!(matches!(result, Err(PlaceError::Failed { action: "use", .. })), "{result:?}");
    }
    assert!(health.ready() && world.place().walk("").await.unwrap().is_empty());

    let replaces = world.named(kind).await.unwrap().marker.store_id;
    let marker = Marker { replaces, ..Marker::new(CLUSTER, kind) };
    world.place().replace(MARKER, marker.to_bytes()).await.unwrap();
    let place = world.process(&Health::new()).open(kind, world.place(), Vec::new());
    assert_eq!(place.get("a/first").await, Err(PlaceError::Missing));
    until("the record of the loss", async || world.named(kind).await.unwrap().marker == marker).await;
    let lost =
        check(&Folder::new(world.path("share")), CLUSTER, kind, world.named(kind).await.as_ref()).await;
    assert!(matches!(lost, Err(StoreError::Refused(_))), "{lost:?}");
}

#[tokio::test]
async fn archive_and_journal_share_a_place_and_take_nothing_while_it_is_not_mounted() {
    let (world, entry, kinds) =
        (World::new(), JournalKind::Suppression, [StoreKind::Archive, StoreKind::Journal]);
    let start = |health: &Health| {
        let stores = world.process(health);
        kinds.map(|kind| Archive::new(stores.open(kind, world.place(), Vec::new()), CLUSTER))
    };
    Archive::new(world.place(), CLUSTER).journal().write(entry, "earlier", &0).await.unwrap();
    let running = start(&Health::new());
    for kind in kinds {
        until("the record", async || world.named(kind).await.is_some()).await;
    }

    world.unmount();
    let health = Health::new();
    for [archive, backup] in [running.clone(), start(&health)] {
        let refusal = archive.reserve_number("sel_a", 1).await.unwrap_err().to_string();
        assert!(refusal.contains("accept-loss archive"), "{refusal}");
        let refusal = backup.journal().write(entry, "lost", &1).await.unwrap_err().to_string();
        assert!(refusal.contains("accept-loss journal"), "{refusal}");
        assert!(archive.recovery_point().await.is_err() && backup.journal().names(entry).await.is_err());
    }
    let refused = || health.remarks().iter().filter(|(_, it)| it.contains("is empty")).count();
    until("both remarks", async || refused() == 2).await;
    assert!(health.ready());

    world.mount();
    let [archive, backup] = running;
    archive.reserve_number("sel_a", 1).await.unwrap();
    assert!(backup.journal().names(entry).await.unwrap().iter().eq(["earlier"]));
}

/// A log whose beginning is deleted, with an archive that has no pieces.
struct CutLog(MemoryLog);

#[tonic::async_trait]
impl EventLog for CutLog {
    fn append(&self, log: LogName, cell: Cell, record: Record) -> Result<AppendTicket, LogError> {
        self.0.append(log, cell, record)
    }

    async fn read(
        &self,
        log: LogName,
        cell: Cell,
        from: ReadFrom,
    ) -> Result<Box<dyn RecordStream>, LogError> {
        self.0.read(log, cell, from).await
    }

    async fn end(&self, log: LogName, cell: Cell) -> Result<Option<Position>, LogError> {
        self.0.end(log, cell).await
    }

    async fn cut(&self, _: LogName, _: Cell) -> Result<Option<Position>, LogError> {
        Ok(Some(Position(7)))
    }

    fn cell_count(&self) -> u32 {
        1
    }
}

#[tokio::test]
async fn an_unmarked_archive_is_refused_when_it_lacks_what_the_log_deleted_and_is_read_before_the_log() {
    let world = World::new();
    let stores = world.process_over(Arc::new(CutLog(world.log.clone())), &Health::new());
    let place = stores.open(StoreKind::Archive, world.place(), Vec::new());
    for result in [place.list("a").await.map(drop), place.put_new("a", Bytes::new()).await.map(drop)] {
        assert!(result.unwrap_err().to_string().contains("begins at position 7"));
    }
    assert!(world.place().walk("").await.unwrap().is_empty());

    Archive::new(world.place(), CLUSTER).set_recovery_point(&RecoveryPoint::default()).await.unwrap();
    let stores = world.process_over(Arc::new(CutLog(world.log.clone())), &Health::new());
    assert_eq!(stores.open(StoreKind::Archive, world.place(), Vec::new()).list("a").await, Ok(Vec::new()));
}

#[tokio::test]
async fn a_process_learns_from_the_log_when_the_loss_of_the_keys_was_accepted() {
    let (world, kind) = (World::new(), StoreKind::Keys);
    let stores = world.process(&Health::new());
    stores.open(StoreKind::Messages, world.place(), Vec::new());
    let first = StoreRecord { marker: Marker::new(CLUSTER, kind), keys: Default::default() };
    let marker = Marker::successor(CLUSTER, kind, Some(&first), NOW);
    assert_eq!(first.marker.loss_accepted_at(), None);
    for record in [first.clone(), StoreRecord { marker, ..first }] {
        record.append(&world.shared_log()).await.unwrap();
    }
    until("the loss", async || stores.keys_lost_at() == Some(NOW)).await;
}

#[tokio::test]
async fn a_node_needs_one_of_the_recording_keys_that_the_log_names() {
    let (world, kind) = (World::new(), StoreKind::Recordings);
    let marker = Marker::new(CLUSTER, kind);
    world.place().replace(MARKER, marker.to_bytes()).await.unwrap();
    let keys = [("old".to_owned(), "old".to_owned())].into();
    StoreRecord { marker, keys }.append(&world.shared_log()).await.unwrap();

    let health = Health::new();
    let wrong = world.process(&health).open(kind, world.place(), vec!["other".to_owned()]);
    until("the remark", async || health.remarks().iter().any(|(_, it)| it.contains("none of the keys")))
        .await;
    assert!(wrong.put_new("a", Bytes::new()).await.is_err());

    world.process(&Health::new()).open(kind, world.place(), vec!["new".to_owned(), "old".to_owned()]);
    until("the new key", async || world.named(kind).await.unwrap().keys.keys().eq(["new", "old"])).await;
}

#[tokio::test]
async fn the_first_record_of_a_store_and_of_a_key_counts() {
    let (world, kind) = (World::new(), StoreKind::Keys);
    let (first, second) = (Marker::new(CLUSTER, kind), Marker::new(CLUSTER, kind));
    let record = |marker: &Marker, name: &str, fingerprint: &str| StoreRecord {
        marker: marker.clone(),
        keys: [(name.to_owned(), fingerprint.to_owned())].into(),
    };
    let foreign = Marker::new("cls_b", kind);
    for it in [
        record(&foreign, "c", "0"),
        record(&first, "a", "1"),
        record(&first, "a", "2"),
        record(&second, "b", "3"),
    ] {
        it.append(&world.shared_log()).await.unwrap();
    }
    assert_eq!(world.named(kind).await, Some(record(&first, "a", "1")));
}

#[test]
fn the_form_of_markers_and_records_is_pinned() {
    let json = r#"{"marker":{"cluster":"cls_a","kind":"keys","store_id":"02","replaces":"01"},"keys":{"cmp_a":"ff"}}"#;
    assert_eq!(serde_json::to_string(&serde_json::from_str::<StoreRecord>(json).unwrap()).unwrap(), json);
}

/// A folder whose probe has the verdict that the test sets.
struct Judged(Folder, Arc<parking_lot::Mutex<Result<(), PlaceError>>>);

#[tonic::async_trait]
impl Place for Judged {
    async fn list(&self, folder: &str) -> Result<Vec<String>, PlaceError> {
        self.0.list(folder).await
    }

    async fn get(&self, path: &str) -> Result<Bytes, PlaceError> {
        self.0.get(path).await
    }

    async fn put_new(&self, path: &str, content: Bytes) -> Result<bool, PlaceError> {
        self.0.put_new(path, content).await
    }

    async fn replace(&self, path: &str, content: Bytes) -> Result<(), PlaceError> {
        self.0.replace(path, content).await
    }

    async fn remove(&self, path: &str) -> Result<(), PlaceError> {
        self.0.remove(path).await
    }

    async fn check_writes(&self) -> Result<(), PlaceError> {
        self.1.lock().clone()
    }
}

#[tokio::test]
async fn a_store_that_takes_no_write_raises_the_alarm_until_it_does() {
    let (world, health) = (World::new(), Health::new());
    let verdict = Arc::new(parking_lot::Mutex::new(Err(PlaceError::Failed {
        action: "write",
        reason: "read-only".to_owned(),
    })));
    let place = Arc::new(Judged(Folder::new(world.path("store")), verdict.clone()));
    world.process(&health).open(StoreKind::Messages, place, Vec::new());
    let says = |words| health.remarks().iter().any(|(_, it)| it.contains(words));
    until("the remark", async || says("messages cannot be changed: could not write it: read-only")).await;
    *verdict.lock() = Err(PlaceError::Refused("it overwrites"));
    until("the refusal", async || says("messages is refused: it overwrites")).await;
    assert!(health.ready());
    *verdict.lock() = Ok(());
    until("the end of the alarm", async || health.remarks().is_empty()).await;
}

#[tokio::test]
async fn a_start_deletes_the_partial_files_of_a_killed_process() {
    let world = World::new();
    world.earlier_release().await;
    let partial = world.path("store/trees/cmp_aurora/contacts.1f.partial");
    std::fs::File::create(&partial).unwrap().set_modified(std::time::SystemTime::UNIX_EPOCH).unwrap();
    world.start().await.unwrap();
    until("the deletion", async || !partial.exists()).await;
}
