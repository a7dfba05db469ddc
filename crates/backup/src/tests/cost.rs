//! What a run reads of an old cluster, and what it still notices there.

use std::collections::BTreeSet;

use parking_lot::Mutex;
use trunkline_model::facts::ContactFact;
use trunkline_model::kernel::Rng;
use trunkline_model::samples::id;
use trunkline_runtime::id_generator::time_prefix;
use trunkline_runtime_places::{Place, PlaceError, Visitor};

use super::*;

const HOUR: Millis = Millis::from_secs(3_600);

/// Notes the files that are read and listed.
struct Watched(Arc<dyn Place>, Arc<Mutex<Vec<String>>>);
struct WatchedVisitor(Arc<dyn Visitor>, Arc<Mutex<Vec<String>>>);

impl Visitor for WatchedVisitor {
    fn skips(&self, path: &str) -> bool {
        self.0.skips(path)
    }

    fn visit(&self, path: &str, version: &str) -> std::io::Result<()> {
        self.1.lock().push(format!("list {path}"));
        self.0.visit(path, version)
    }
}

#[async_trait::async_trait]
impl Place for Watched {
    async fn list(&self, folder: &str) -> Result<Vec<String>, PlaceError> {
        self.0.list(folder).await
    }

    async fn scan(&self, folder: &str, visitor: Arc<dyn Visitor>) -> Result<(), PlaceError> {
        self.0.scan(folder, Arc::new(WatchedVisitor(visitor, self.1.clone()))).await
    }

    async fn get(&self, path: &str) -> Result<Bytes, PlaceError> {
        self.1.lock().push(format!("get {path}"));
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
}

pub(super) fn voicemail(contact: &str) -> ContactFact {
    ContactFact::VoicemailLeft {
        contact_id: id(contact),
        company_id: company(),
        queue_id: None,
        visit: 0,
        node_id: id("nod_a"),
        recorded_ms: Millis(1),
        byte_count: 1,
        sha256: String::new(),
    }
}

/// A contact that began some hours before noon, and the path of its voicemail.
fn contact(hour_count: i64, nth: u64) -> (String, String) {
    let at = NOON - Millis(hour_count * HOUR.0);
    let contact = format!("ctc_{}{nth:016}", time_prefix(at));
    let path = format!("cmp_a/{}.{contact}.voicemail", &at.to_string()[..10]);
    (contact, path)
}

impl Site {
    /// With a voicemail in each of the hours 100 to 109 before noon, and their backup.
    async fn aged() -> Self {
        let site = Self::new();
        for hour_count in 100..110 {
            site.leave_voicemail(hour_count, 0).await;
        }
        site.pass(HOUR + HOUR);
        site.back_up(30, &[]).await.unwrap();
        site
    }

    async fn leave_voicemail(&self, hour_count: i64, nth: u64) {
        let (contact, path) = contact(hour_count, nth);
        self.write(&format!("data/media/recordings/shelf/{path}"), &contact);
        self.append([voicemail(&contact)]).await;
    }

    fn lose(&self, folder: &str, hour_count: i64, nth: u64) {
        std::fs::remove_file(self.path(&format!("{folder}/{}", contact(hour_count, nth).1))).unwrap();
    }

    /// Leaves the file in its store, as while the media nodes are down.
    async fn erase(&self, hour_count: i64, nth: u64) {
        let (contact_id, at_ms) = (contact(hour_count, nth).0, self.clock.0.now().0);
        let contacts =
            vec![ErasedContact { contact_id: contact_id.clone(), first_at_ms: at_ms, last_at_ms: at_ms }];
        let erasure = Erasure { erasure_id: contact_id, erased_at_ms: at_ms, contacts, ..erasure() };
        self.backup
            .archive(CLUSTER)
            .journal()
            .write(JournalKind::Erasure, &erasure.erasure_id, &erasure)
            .await
            .unwrap();
    }
}

const STORE: &str = "data/media/recordings/shelf";
const COPIES: &str = "backup/objects/recordings";

#[tokio::test]
async fn a_run_with_nothing_new_reads_no_shard_piece_or_copy_and_lists_one_stretch() {
    let (site, requests) = (Site::aged().await, Arc::<Mutex<Vec<String>>>::default());
    let mut run = site.run(30, &[]).await;
    run.backup.place = Arc::new(Watched(run.backup.place, requests.clone()));
    ok(Box::pin(run.make()).await);
    let count = |verb: &str, part: &str| {
        requests.lock().iter().filter(|it| it.starts_with(verb) && it.contains(part)).count()
    };
    // Partitions without a record have no file to read.
    let counts = [
        count("get", "catalog/"),
        count("get", "contacts-0.piece"),
        count("get", "objects/"),
        count("list", ".voicemail"),
    ];
    assert_eq!(counts, [0, 0, 0, 1], "{requests:?}");
    assert_eq!(ok(site.backup.generation(None).await).stores[1].file_count, 10);
}

#[tokio::test]
async fn a_recovery_point_with_a_changed_digest_is_written_again() {
    let (site, path) = (Site::aged().await, "backup/test/recent/point.json");
    let read = || std::fs::read_to_string(site.path(path)).unwrap();
    site.write(path, &read().replace(r#""digest": ""#, r#""digest": "rotten"#));
    assert!(read().contains("rotten"));
    site.back_up(30, &[]).await.unwrap();
    assert!(!read().contains("rotten"));
}

#[tokio::test]
async fn the_next_run_follows_a_fact_or_an_erasure_into_an_old_hour() {
    let site = Site::aged().await;
    site.leave_voicemail(101, 1).await;
    site.leave_voicemail(50, 1).await;
    let (analysed, path) = contact(103, 0);
    site.write(&format!("{STORE}/{path}.analysis"), "analysis");
    let (company_id, contact_id, parts) = (company(), id(&analysed), Vec::new());
    site.append([QualityFact::RecordingAnalysed {
        company_id,
        contact_id,
        recording: 1,
        parts,
        transcript_requested: false,
    }])
    .await;
    site.erase(100, 0).await;
    site.back_up(30, &[]).await.unwrap();
    let copies = site.recordings().await;
    assert_eq!(copies[0], "analysis");
    assert_eq!(
        [(101, 1), (50, 1), (100, 0)].map(|it| copies.contains(&contact(it.0, it.1).0)),
        [true, true, false]
    );
}

#[tokio::test]
async fn the_sweep_finds_a_loss_in_an_old_hour_and_the_run_then_counts_all() {
    let site = Site::aged().await;
    site.lose(STORE, 106, 0);
    site.lose(STORE, 100, 0);
    for _ in 0..3 {
        site.back_up(30, &[]).await.unwrap();
    }
    for _ in 0..2 {
        assert!(site.back_up(30, &[]).await.unwrap_err().contains("lacks 2 files"));
    }
}

#[tokio::test]
async fn a_lost_copy_is_made_again_within_six_days_and_at_once_after_a_failed_check() {
    let site = Site::aged().await;
    site.lose(COPIES, 100, 0);
    site.back_up(30, &[]).await.unwrap();
    assert_eq!(site.recordings().await.len(), 9);
    site.write("backup/check-failed.json", "{}");
    site.back_up(30, &[]).await.unwrap();
    assert!(site.recordings().await.len() == 10 && !site.path("backup/check-failed.json").exists());

    site.lose(COPIES, 100, 0);
    for _ in 0..6 {
        site.pass(Millis::DAY);
        site.back_up(30, &[]).await.unwrap();
    }
    assert_eq!(site.recordings().await.len(), 10);
}

#[tokio::test]
async fn the_last_generation_passes_its_check_after_a_run_that_copied_only_the_logs() {
    let site = Site::aged().await;
    site.clock.1.set(NOON);
    site.leave_voicemail(100, 1).await;
    site.write(&format!("{STORE}/restore-unfinished"), "");
    site.back_up(30, &[]).await.unwrap_err();
    site.verify().await.unwrap();
    assert!(site.restore("new").await.unwrap().concat().contains("lost: 1 files of recordings"));
}

#[tokio::test]
async fn whatever_happens_to_the_catalog_a_good_run_leaves_exactly_the_files_that_are_not_erased() {
    for seed in 0..4 {
        let (site, mut rng, mut live) = (Site::new(), Rng(seed), BTreeSet::new());
        let mut catalogs = Vec::new();
        for nth in 0..14 {
            for _ in 0..rng.next_u64() % 3 {
                let new = (100 + (rng.next_u64() % 5) as i64, nth * 100 + live.len() as u64);
                site.leave_voicemail(new.0, new.1).await;
                live.insert(new);
            }
            let shards: Vec<String> = site.backup.place.walk("catalog").await.unwrap().into_keys().collect();
            let pick = rng.next_u64() as usize;
            match rng.next_u64() % 5 {
                0 if !live.is_empty() => {
                    let erased = *live.iter().nth(pick % live.len()).unwrap();
                    site.erase(erased.0, erased.1).await;
                    site.lose(STORE, erased.0, erased.1);
                    live.remove(&erased);
                }
                1 if !shards.is_empty() => {
                    ok(site.backup.remove(&format!("catalog/{}", shards[pick % shards.len()])).await)
                }
                // As after runs that were killed before they wrote it.
                2 if !catalogs.is_empty() => {
                    std::fs::write(site.path("backup/catalog.json"), &catalogs[pick % catalogs.len()])
                        .unwrap();
                }
                3 => ok(site.backup.remove("catalog.json").await),
                _ => site.pass(Millis::DAY),
            }
            site.back_up(2, &[]).await.unwrap();
            catalogs.push(std::fs::read(site.path("backup/catalog.json")).unwrap());
            let expected = BTreeSet::from_iter(live.iter().map(|it| contact(it.0, it.1).0));
            assert_eq!(site.recordings().await, Vec::from_iter(expected), "seed {seed}, run {nth}");
            assert_eq!(ok(site.backup.generation(None).await).stores[1].file_count, live.len() as u64);
        }
        site.verify().await.unwrap();
    }
}
