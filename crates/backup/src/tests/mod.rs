//! Backups, checks and restores of an all-in-one process whose logs have few facts.

mod cost;
mod generations;
mod volumes;

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use futures::FutureExt as _;
use prost::Message as _;
use tempfile::TempDir;
use trunkline_media::RecordingKeys;
use trunkline_media_api::v1::AudioSpan;
use trunkline_model::facts::quality::QualityFact;
use trunkline_model::samples::FactRecorder;
use trunkline_model::vocabulary::{Cell, CompanyId, ContactId, Epoch, LogName, Millis, Position, Timestamp};
use trunkline_proto::convert::WireFact;
use trunkline_quality_api::v1::Transcript;
use trunkline_runtime::clock::{Clock, ManualClock};
use trunkline_runtime::command::Failure;
use trunkline_runtime::config::Settings;
use trunkline_runtime::shutdown::Shutdown;
use trunkline_runtime::telemetry::{Telemetry, names};
use trunkline_runtime_keys::{ErasedContact, Erasure, KeyStore};
use trunkline_runtime_log::archive::{Archiver, JournalKind};
use trunkline_runtime_log::facts::FactWriter;
use trunkline_runtime_log::settings::{LogKind, LogSettings};
use trunkline_runtime_log::{EmbeddedLog, EmbeddedOptions, Record, SharedLog};
use trunkline_runtime_places::{Folder, Place as _};

use super::ClusterSettings;
use super::backup::BackupRun;
use super::catalog::{Catalog, Shard};
use super::config::BackupConfig;
use super::erasures::Erasures;
use super::generations::{Backup, MANIFEST, Manifest, VERIFIED, Verified};
use super::identity::Identities;
use super::lock::BackupLock;
use super::restore::logs::{differences, first_damage, repair};
use super::restore::stores::RestoreTarget;
use super::stores::{StoreName, Stores};
use super::verify::{check_files, restore_logs};

const CLUSTER: &str = "test";
const NOON: Timestamp = Timestamp(1_469_880_000_000);
const RECORDING_NAME: &str = "cmp_a/2016-07-30.ctc_a.1";
const RECORDING: &str = "media/recordings/shelf/cmp_a/2016-07-30.ctc_a.1";

#[track_caller]
fn ok<T>(result: Result<T, Failure>) -> T {
    result.unwrap_or_else(|it| panic!("{}", it.message))
}

struct Site {
    dir: TempDir,
    backup: Backup,
    log: SharedLog,
    clock: (Clock, ManualClock),
}

impl Site {
    fn new() -> Self {
        let dir = TempDir::new().unwrap();
        ["backup", "data"].iter().for_each(|it| std::fs::create_dir(dir.path().join(it)).unwrap());
        let backup =
            Backup { name: "backup".to_owned(), place: Arc::new(Folder::new(dir.path().join("backup"))) };
        let log =
            Arc::new(EmbeddedLog::open(EmbeddedOptions::new(dir.path().join("log"), CLUSTER, 1)).unwrap().0);
        Self { dir, backup, log, clock: Clock::manual(NOON) }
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

    /// A run that begins a second after the last. It sweeps one shard.
    async fn run(&self, keep_days: u32, given_up: &[StoreName]) -> BackupRun {
        let mut settings = ClusterSettings::default();
        settings.backup.keep_days = keep_days;
        self.pass(Millis::from_secs(1));
        BackupRun {
            backup: self.backup.clone(),
            settings,
            log: self.log.clone(),
            cluster: CLUSTER.to_owned(),
            stores: self.stores("data"),
            identities: ok(Identities::read(&self.log, CLUSTER).await),
            given_up: given_up.to_vec(),
            take_over: false,
            clock: self.clock.0.clone(),
            began_at: self.clock.0.now(),
            swept_count_min: 1,
        }
    }

    fn pass(&self, time: Millis) {
        self.clock.1.advance(time);
    }

    async fn back_up(&self, keep_days: u32, given_up: &[StoreName]) -> Result<(), String> {
        Box::pin(self.run(keep_days, given_up).await.make()).await.map_err(|it| it.message)
    }

    /// Appends facts that happen now, under a new epoch.
    async fn append<F: WireFact>(&self, facts: impl IntoIterator<Item = F>) {
        let epoch = Epoch(self.log.end(F::LOG, Cell(0)).await.unwrap().map_or(1, |it| it.0 + 2));
        let (mut writer, _) = FactWriter::<F>::open(&self.log, Cell(0), "test", epoch).await.unwrap();
        let mut outcome = FactRecorder::default().outcome(self.clock.0.now().0, facts);
        outcome.epoch = epoch;
        writer.append(&outcome).unwrap().await.unwrap();
    }

    async fn restore(&self, data: &str) -> Result<Vec<String>, String> {
        let (settings, stores) = (ClusterSettings::default(), self.stores(data));
        let target = RestoreTarget { settings: &settings, cluster: CLUSTER, stores: &stores };
        let journals = [self.backup.archive(CLUSTER).journal()];
        Box::pin(target.restore_all(&self.backup, &journals, &self.log)).await.map_err(|it| it.message)
    }

    async fn verify(&self) -> Result<(), String> {
        let (scratch, generation) = (TempDir::new().unwrap(), ok(self.backup.generation(None).await));
        let stores = ok(Stores::scratch(&mut Settings::new(), scratch.path()));
        let section = LogSettings::default();
        let log =
            Box::pin(restore_logs(&self.backup, CLUSTER, &generation.point, &section, scratch.path())).await;
        let log = log.map_err(|it| it.message)?;
        let checked = Box::pin(check_files(&self.backup, CLUSTER, &generation, &stores, &log.shared())).await;
        log.close().await;
        checked.map_err(|it| it.message)
    }

    /// Gives the process a key for its recordings.
    fn recording_keys(&self) -> RecordingKeys {
        self.write("data/media/recordings/key", &"07".repeat(32));
        self.stores("data").recording_keys().unwrap()
    }

    /// Stores the recording, or a file beside it.
    fn record(&self, ending: &str, content: &[u8]) {
        let (path, name) = (format!("data/{RECORDING}{ending}"), format!("{RECORDING_NAME}{ending}"));
        self.write(&path, "");
        std::fs::write(self.path(&path), self.recording_keys().seal(&name, content).unwrap()).unwrap();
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

fn masking() -> QualityFact {
    QualityFact::TranscriptStored {
        company_id: company(),
        contact_id: ContactId::parse("ctc_a").unwrap(),
        recording: 1,
        model: String::new(),
        masked_count: 1,
        phrases: Vec::new(),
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
    let report = site.restore("third").await.unwrap().join("\n");
    assert!(report.contains("damaged: 1 files of recordings"), "{report}");
}

#[tokio::test]
async fn a_restore_names_the_copies_that_are_not_sound_and_takes_the_others() {
    let site = Site::new();
    let copy = |ending: &str| format!("backup/objects/recordings/{RECORDING_NAME}{ending}");
    let restored =
        |ending: &str| std::fs::read_to_string(site.path(&format!("new/{RECORDING}{ending}"))).ok();
    for ending in ["0", "1", "2", "3", "4"] {
        site.write(&format!("data/{RECORDING}{ending}"), "audio");
    }
    site.back_up(30, &[]).await.unwrap();
    site.write(&format!("data/{RECORDING}3"), "masked");
    site.write(&format!("data/{RECORDING}4"), "masked");
    site.back_up(30, &[]).await.unwrap();
    site.write(&copy("1"), "rotten");
    std::fs::remove_file(site.path(&copy("2"))).unwrap();
    for version in site.backup.place.walk("versions").await.unwrap().into_keys() {
        site.write(&format!("backup/versions/{version}"), "rotten");
    }
    // Under its first name, one file has earlier content, and the other the same.
    site.write(&copy("4"), "masked");

    let report = site.restore("new").await.unwrap().join("\n");
    for words in ["restored: 2 files", "damaged: 3 files", "ctc_a.12", "backup --accept-loss recordings"] {
        assert!(report.contains(words) && !report.contains("delete"), "{report}");
    }
    let contents = ["0", "1", "2", "3", "4"].map(|it| restored(it).unwrap_or_default());
    assert_eq!(contents, ["audio", "", "", "", "masked"]);
    assert!(site.verify().await.is_err());

    // The share goes away after the catalog was read, and leaves its mount point.
    let (name, catalog) = (StoreName::Recordings, ok(Catalog::load(&site.backup).await));
    let file = ok(catalog.read_shard(&site.backup, name, Shard::of(name, RECORDING_NAME)).await);
    let copies = file.copies.select(0);
    std::fs::remove_dir_all(site.path("backup")).unwrap();
    std::fs::create_dir(site.path("backup")).unwrap();
    let failure = copies.values().next().unwrap().salvage(&site.backup).await.unwrap_err().message;
    assert!(failure.contains("is away"), "{failure}");
}

#[tokio::test]
async fn a_damaged_key_tree_is_not_replaced_by_its_revision_from_before_an_erasure() {
    let site = Site::new();
    let (keys, sealed) = site.seal().await;
    site.back_up(30, &[]).await.unwrap();
    let before = site.backup.place.walk("keys/trees").await.unwrap();
    Box::pin(keys.erase(&company(), erasure(), &[])).await.unwrap();
    // A run that fails copies the new revision, and keeps the old one.
    site.write("data/channels/objects/restore-unfinished", "");
    site.back_up(30, &[]).await.unwrap_err();
    let after = site.backup.place.walk("keys/trees").await.unwrap();
    assert!(before.keys().all(|it| after.contains_key(it)) && after.len() > before.len());
    for path in after.keys().filter(|it| !before.contains_key(*it)) {
        site.write(&format!("backup/keys/trees/{path}"), "rotten");
    }
    let report = site.restore("new").await.unwrap().join("\n");
    assert!(report.contains("files of keys have no sound copy"), "{report}");
    assert_eq!(open(&local(&site.path("new")), &sealed).await, ["", ""]);
    assert!(site.verify().await.unwrap_err().contains("is damaged"));
}

#[tokio::test]
async fn a_damaged_company_key_gets_no_successor_from_a_repeated_erasure() {
    let site = Site::new();
    site.seal().await;
    site.back_up(30, &[]).await.unwrap();
    site.backup.archive(CLUSTER).journal().write(JournalKind::Erasure, "1", &erasure()).await.unwrap();
    site.write("backup/keys/companies/cmp_a", "rotten");
    let report = site.restore("new").await.unwrap().join("\n");
    assert!(report.contains("such as companies/cmp_a;") && report.contains("repeated: 1"), "{report}");
    let has = |path: &str| site.path(path).exists();
    assert!(!has("new/keys/store/companies/cmp_a") && !has("new/keys/store/trees/cmp_a"));

    // A store that still has the company's trees.
    std::fs::remove_file(site.path("data/keys/store/companies/cmp_a")).unwrap();
    let mut erasures = Erasures::default();
    erasures.add(erasure());
    assert_eq!(ok(Box::pin(site.stores("data").apply(&erasures, true)).await), 0);
    assert!(!has("data/keys/store/companies/cmp_a"));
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

#[tokio::test]
async fn the_lock_of_a_killed_command_is_taken_over() {
    let site = Site::new();
    site.write("backup/locks/3", "17");
    let lock = ok(BackupLock::take_over(&site.backup, Duration::ZERO).await);
    ok(lock.check().await);
    lock.release().await;
    assert_eq!(site.backup.place.list("locks").await.unwrap(), ["4"]);
}

#[tokio::test]
async fn the_metrics_are_the_ages_of_the_last_backup_and_of_its_check_or_else_of_the_cluster() {
    let site = Site::new();
    site.append([trunkline_model::facts::DirectoryFact::RevisionWithdrawn { effective_at: NOON }]).await;
    site.pass(Millis::from_secs(500));
    let ages_at_start = async || {
        let place = format!("file://{}", site.path("backup").display());
        let (config, telemetry) = (BackupConfig { place, ..BackupConfig::default() }, Telemetry::off());
        let ages =
            || [names::BACKUP_AGE, names::BACKUP_VERIFIED_AGE].map(|it| telemetry.gauge(it, &[]).value());
        let set = async {
            while ages() == [0, 0] {
                tokio::task::yield_now().await;
            }
        };
        let own = (site.log.clone(), CLUSTER.to_owned());
        tokio::select! {
            () = Box::pin(super::age::export(config, own, telemetry.clone(), drop, site.clock.0.clone(), Shutdown::new())) => {}
            () = set => {}
        }
        ages()
    };
    let manifest = |cluster: &str| Manifest {
        cluster: cluster.to_owned(),
        backed_up_at_ms: Some(NOON.0 + 410_000),
        ..Manifest::default()
    };
    assert_eq!(ages_at_start().await, [500, 500]);
    ok(site.backup.write(MANIFEST, &manifest(CLUSTER)).await);
    assert_eq!(ages_at_start().await, [90, 500]);
    ok(site
        .backup
        .write(
            VERIFIED,
            &Verified { generation: String::new(), verified_at_ms: NOON.0 + 493_000, failed_since: false },
        )
        .await);
    assert_eq!(ages_at_start().await, [90, 7]);
    ok(site.backup.write(MANIFEST, &manifest("another")).await);
    assert_eq!(ages_at_start().await, [500, 500]);
}

#[tokio::test]
async fn restored_keys_come_under_a_master_key_that_is_newer_than_the_backup() {
    let site = Site::new();
    let (keys, sealed) = site.seal().await;
    site.back_up(30, &[]).await.unwrap();
    Box::pin(keys.replace_master_key()).await.unwrap();
    let master = || std::fs::read(site.path("data/keys/master.key")).unwrap();
    let rotated = master();
    std::fs::remove_dir_all(site.path("data/keys/store")).unwrap();
    site.restore("data").await.unwrap();
    assert_eq!(open(&local(&site.path("data")), &sealed).await, ["ctc_a", "ctc_b"]);
    assert_eq!(master(), rotated, "the former key stays retired");

    // As on Kafka, where no backup has a master key.
    std::fs::remove_file(site.path("backup/files/keys/master.key")).unwrap();
    std::fs::remove_dir_all(site.path("data/keys/store")).unwrap();
    let report = site.restore("data").await.unwrap().join("\n");
    assert!(report.contains("needs the master key that was in use at"), "{report}");
}

#[tokio::test]
async fn the_check_finds_a_changed_character_in_whatever_a_restore_reads() {
    let site = Site::new();
    site.seal().await;
    site.record("", b"audio");
    site.back_up(30, &[]).await.unwrap();
    let archive = site.backup.archive(CLUSTER);
    let erasure = Erasure { company_id: "cmp_b".to_owned(), contacts: Vec::new(), ..erasure() };
    archive.journal().write(JournalKind::Erasure, "1", &erasure).await.unwrap();
    archive.reserve_number("sel_a", 7).await.unwrap();
    site.verify().await.unwrap();
    for (file, from, to) in [
        ("test/journal/erasures/1", "cmp_b", "cmp_c"),
        ("test/numbers/sel_a.00000000000000000007", "7", "6"),
        ("catalog.json", "test", "best"),
        ("catalog/keys/root.json", "cmp_a", "cmp_c"),
        ("files/media/recordings/key", "07", "06"),
    ] {
        let path = format!("backup/{file}");
        let sound = std::fs::read_to_string(site.path(&path)).unwrap();
        site.write(&path, &sound.replacen(from, to, 1));
        let failure = site.verify().await.unwrap_err();
        assert!(failure.contains(file) && failure.contains("damaged"), "{failure}");
        site.write(&path, &sound);
    }

    // The backup has faithfully copied the damage of the store.
    site.write(&format!("data/{RECORDING}0"), "no recording");
    site.back_up(30, &[]).await.unwrap();
    assert!(site.verify().await.unwrap_err().contains("does not open"));
}

#[tokio::test]
async fn damaged_pieces_are_written_again_from_the_log_and_never_from_another_history() {
    const LOG: LogName = LogName::Routing;
    let (site, forked) = (Site::new(), Site::new());
    let archive = site.backup.archive(CLUSTER);
    for sequence in 0..8 {
        for (log, payload) in [(&site.log, "own"), (&forked.log, "other")] {
            let payload = Bytes::from(payload);
            let record =
                Record { lane: "a".to_owned(), epoch: Epoch(1), sequence, headers: Vec::new(), payload };
            log.append(LOG, Cell(0), record).unwrap().await.unwrap();
        }
        // Three pieces of two records, and two recent ones.
        if sequence % 2 == 1 {
            let kept = Millis(if sequence < 6 { 0 } else { 1_000 * Millis::DAY.0 });
            let archiver = Archiver::new(site.log.clone(), archive.clone(), Clock::manual(NOON).0, kept);
            assert_eq!(archiver.sync().await, []);
        }
    }
    let files = [0, 2, 4].map(|first| site.path(&format!("backup/test/routing/0/{first:020}.piece")));
    let (recent, empty) = (site.path("backup/test/recent/routing-0.piece"), Site::new());
    for (file, damage) in [
        (&files[1], Some("")),
        (&files[0], Some("TRKARC01")),
        (&files[2], Some("")),
        (&files[1], None),
        (&recent, Some("")),
    ] {
        damage.map_or_else(|| std::fs::remove_file(file), |it| std::fs::write(file, it)).unwrap();
        assert!(first_damage(&empty.log, &archive).await.unwrap().is_some());
        let before = site.backup.place.walk("").await.unwrap();
        for other in [&forked.log, &empty.log] {
            let refusal = Box::pin(repair(other, (&archive, "backup"), (LOG, Cell(0)), Position(0)))
                .await
                .unwrap_err()
                .message;
            assert!(refusal.contains("the log does not have its records"), "{refusal}");
        }
        assert_eq!(site.backup.place.walk("").await.unwrap(), before);

        ok(Box::pin(repair(&site.log, (&archive, "backup"), (LOG, Cell(0)), Position(0))).await);
        let archiver =
            Archiver::new(site.log.clone(), archive.clone(), Clock::manual(Timestamp(0)).0, Millis::DAY);
        assert_eq!(archiver.sync().await, []);
        assert_eq!(first_damage(&empty.log, &archive).await, Ok(None));
        assert_eq!(archive.record_count(LOG, Cell(0)).await, Ok(8));
        assert_eq!(differences(&site.log, &archive).await, Ok(Vec::new()));
    }
}

#[tokio::test]
async fn a_recording_from_before_its_masking_is_masked_by_a_restore_and_leaves_every_generation() {
    let site = Site::new();
    let (spoken, masked) = ([1_u8; 48], [[1_u8; 16], [0xff; 16], [1; 16]].concat());
    site.record("", &spoken);
    site.back_up(30, &[]).await.unwrap();
    site.append([masking()]).await;

    let recording = site.path("data").join(RECORDING);
    let restore = async || {
        std::fs::remove_file(&recording).unwrap();
        site.write("data/media/recordings/shelf/restore-unfinished", "");
        let report = site.restore("data").await.unwrap();
        let audio = site.recording_keys().open(RECORDING_NAME, &std::fs::read(&recording).unwrap()).unwrap();
        (audio, report.into_iter().filter(|it| it.starts_with("not ")).collect::<String>())
    };
    let (audio, remarks) = Box::pin(restore()).await;
    assert!(audio == spoken && remarks.starts_with("not masked: 1 recordings"), "{remarks}");
    let transcript = Transcript { masked: vec![AudioSpan { from_ms: 1, to_ms: 2 }], ..Transcript::default() };
    site.record(".transcript", &transcript.encode_to_vec());
    assert_eq!(Box::pin(restore()).await, (masked.clone(), String::new()));

    let first = ok(site.backup.generations().await)[0].run;
    site.back_up(30, &[]).await.unwrap();
    let (name, catalog) = (StoreName::Recordings, ok(Catalog::load(&site.backup).await));
    let file = ok(catalog.read_shard(&site.backup, name, Shard::of(name, RECORDING_NAME)).await);
    let copy = ok(file.copies.select(first)[RECORDING_NAME].read(&site.backup).await);
    assert_eq!(site.recording_keys().open(RECORDING_NAME, &copy).unwrap(), masked);
    assert!(!site.path("backup/objects/recordings").join(RECORDING_NAME).exists());
}
