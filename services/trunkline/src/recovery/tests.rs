//! Backups and restores of the stores of an all-in-one process, with an empty log.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use futures::FutureExt as _;
use tempfile::TempDir;
use trunkline_model::vocabulary::{CompanyId, ContactId, Timestamp};
use trunkline_runtime::config::Settings;
use trunkline_runtime_host::key_store::{ErasedContact, Erasure, KeyStore};
use trunkline_runtime_log::archive::{ArchiveStore as _, Folder, JournalKind};
use trunkline_runtime_log::settings::LogKind;
use trunkline_runtime_log::{EmbeddedLog, EmbeddedOptions, SharedLog};

use super::ClusterSettings;
use super::backup::BackupRun;
use super::generations::Backup;
use super::lock::BackupLock;
use super::store_restore::RestoreTarget;
use super::stores::{StoreName, Stores};
use crate::Failure;

const CLUSTER: &str = "test";
const NOON: Timestamp = Timestamp(1_469_880_000_000);
const RECORDING: &str = "media/recordings/shelf/cmp_a/2016-07-30.ctc_a.1";

#[track_caller]
fn ok<T>(result: Result<T, Failure>) -> T {
    result.unwrap_or_else(|it| panic!("{}", it.message))
}

struct Site {
    dir: TempDir,
    backup: Backup,
    log: SharedLog,
}

impl Site {
    fn new() -> Self {
        let dir = TempDir::new().unwrap();
        std::fs::create_dir(dir.path().join("backup")).unwrap();
        let backup =
            Backup { name: "backup".to_owned(), place: Arc::new(Folder::new(dir.path().join("backup"))) };
        let log =
            Arc::new(EmbeddedLog::open(EmbeddedOptions::new(dir.path().join("log"), CLUSTER, 1)).unwrap().0);
        Self { dir, backup, log }
    }

    fn path(&self, path: &str) -> PathBuf {
        self.dir.path().join(path)
    }

    fn write(&self, path: &str, text: &str) {
        std::fs::create_dir_all(self.path(path).parent().unwrap()).unwrap();
        std::fs::write(self.path(path), text).unwrap();
    }

    fn stores(&self, data: &str) -> Stores {
        ok(Stores::of(&mut Settings::new(), LogKind::Embedded, &self.path(data)))
    }

    async fn back_up(&self, keep_days: u32, given_up: &[StoreName]) -> Result<(), String> {
        let mut settings = ClusterSettings::default();
        settings.backup.keep_days = keep_days;
        let (backup, log, cluster) = (self.backup.clone(), self.log.clone(), CLUSTER.to_owned());
        let run = BackupRun {
            backup,
            settings,
            log,
            cluster,
            stores: self.stores("data"),
            given_up: given_up.to_vec(),
        };
        let lock = ok(BackupLock::take(&self.backup).await);
        let made = Box::pin(run.make(&lock)).await;
        lock.release().await;
        made.map_err(|it| it.message)
    }

    async fn restore(&self, data: &str) -> Result<Vec<String>, String> {
        let (settings, stores) = (ClusterSettings::default(), self.stores(data));
        let target = RestoreTarget { settings: &settings, cluster: CLUSTER, stores: &stores };
        Box::pin(target.restore_all(&self.backup, &self.log)).await.map_err(|it| it.message)
    }

    /// The sorted contents of the backup's recordings.
    async fn recordings(&self) -> Vec<String> {
        let paths = self
            .backup
            .place
            .walk("")
            .await
            .unwrap()
            .into_keys()
            .filter(|it| it.contains("objects/recordings/"));
        let mut texts: Vec<_> =
            paths.map(|it| std::fs::read_to_string(self.path("backup").join(it)).unwrap()).collect();
        texts.sort();
        texts
    }

    /// Seals the id of each of two contacts under its key.
    async fn seal(&self) -> (KeyStore, [String; 2]) {
        let keys = KeyStore::local(&self.path("data")).unwrap();
        let sealed = ["ctc_a", "ctc_b"]
            .map(|id| keys.seal(Some(&company()), &ContactId::parse(id).unwrap(), NOON, id));
        Box::pin(keys.flush()).await.unwrap();
        (keys, sealed)
    }
}

fn company() -> CompanyId {
    CompanyId::parse("cmp_a").unwrap()
}

fn erasure() -> Erasure {
    Erasure {
        erasure_id: "1".to_owned(),
        company_id: "cmp_a".to_owned(),
        erased_at_ms: NOON.0,
        contacts: vec![ErasedContact {
            contact_id: "ctc_a".to_owned(),
            first_at_ms: NOON.0,
            last_at_ms: NOON.0,
        }],
        ..Erasure::default()
    }
}

async fn open(keys: &KeyStore, sealed: &[String; 2]) -> [String; 2] {
    [Box::pin(keys.open(&sealed[0])).await.unwrap(), Box::pin(keys.open(&sealed[1])).await.unwrap()]
}

fn local(data: &Path) -> KeyStore {
    KeyStore::local(data).unwrap()
}

#[tokio::test]
async fn changed_content_stays_beside_the_new_until_its_generations_expire() {
    let site = Site::new();
    // The backup of an earlier release has only the files.
    site.write("backup/objects/recordings/cmp_a/2016-07-30.ctc_a.1", "plain");
    site.restore("data").await.unwrap();
    site.back_up(30, &[]).await.unwrap();
    site.write(&format!("data/{RECORDING}"), "masked");
    site.back_up(30, &[]).await.unwrap();
    assert_eq!(site.recordings().await, ["masked", "plain"]);
    site.restore("new").await.unwrap();
    assert_eq!(std::fs::read_to_string(site.path("new").join(RECORDING)).unwrap(), "masked");

    site.back_up(0, &[]).await.unwrap();
    assert_eq!(site.recordings().await, ["masked"]);
    assert_eq!(ok(site.backup.generations().await).len(), 1);

    let copy = site.backup.place.walk("versions").await.unwrap().into_keys().next().unwrap();
    site.write(&format!("backup/versions/{copy}"), "rotten");
    assert!(site.restore("third").await.unwrap_err().contains("is damaged"));
}

#[tokio::test]
async fn lost_keys_fail_the_backup_and_stay_in_it_until_their_loss_is_accepted() {
    let site = Site::new();
    let (_, sealed) = site.seal().await;
    site.back_up(0, &[]).await.unwrap();
    std::fs::remove_dir_all(site.path("data/keys/store/trees")).unwrap();
    for _ in 0..2 {
        let failure = site.back_up(0, &[]).await.unwrap_err();
        assert!(failure.contains("`trunkline recover --only keys`"), "{failure}");
    }
    site.restore("new").await.unwrap();
    assert_eq!(open(&local(&site.path("new")), &sealed).await, ["ctc_a", "ctc_b"]);

    site.back_up(30, &[StoreName::Keys]).await.unwrap();
    site.back_up(30, &[]).await.unwrap();
}

#[tokio::test]
async fn an_erasure_is_repeated_by_a_restore_and_reaches_every_generation() {
    let site = Site::new();
    let (keys, sealed) = site.seal().await;
    site.write(&format!("data/{RECORDING}"), "audio");
    site.back_up(30, &[]).await.unwrap();
    site.backup.archive(CLUSTER).journal().write(JournalKind::Erasure, "1", &erasure()).await.unwrap();
    site.restore("new").await.unwrap();
    assert_eq!(open(&local(&site.path("new")), &sealed).await, ["", "ctc_b"]);
    assert!(!site.path("new").join(RECORDING).exists());

    Box::pin(keys.erase(&company(), erasure(), &[])).await.unwrap();
    std::fs::remove_file(site.path("data").join(RECORDING)).unwrap();
    site.back_up(30, &[]).await.unwrap();
    assert_eq!(site.recordings().await, Vec::<String>::new());
    let live = Folder::new(site.path("data/keys/store")).walk("trees").await.unwrap();
    assert!(site.backup.place.walk("keys/trees").await.unwrap().keys().eq(live.keys()));
}

#[tokio::test]
async fn a_restore_after_a_rotation_of_the_master_key_opens_the_keys() {
    let site = Site::new();
    let (keys, sealed) = site.seal().await;
    site.back_up(30, &[]).await.unwrap();
    Box::pin(keys.replace_master_key()).await.unwrap();
    site.back_up(30, &[]).await.unwrap();
    site.restore("new").await.unwrap();
    assert_eq!(open(&local(&site.path("new")), &sealed).await, ["ctc_a", "ctc_b"]);
    let master = |data: &str| std::fs::read(site.path(data).join("keys/master.key")).unwrap();
    assert_eq!(master("new"), master("data"));
}

#[tokio::test]
async fn a_second_command_gets_the_lock_after_the_first() {
    let site = Site::new();
    let first = ok(BackupLock::take(&site.backup).await);
    let mut second = Box::pin(BackupLock::take(&site.backup));
    assert!((&mut second).now_or_never().is_none());
    ok(first.check().await);
    first.release().await;
    let second = ok(second.await);
    site.write("backup/locks/9", "0");
    assert!(second.check().await.is_err(), "another command took it over");
}
