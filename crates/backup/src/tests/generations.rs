//! What a run deletes, and when it must not.

use super::*;
use crate::acknowledged::among;

const DAY: Millis = Millis::DAY;

impl Site {
    async fn generation_count(&self) -> usize {
        ok(self.backup.generations().await).len()
    }

    /// The files of the company's trees of contacts.
    async fn tree(&self, store: &str) -> Vec<String> {
        let trees = Folder::new(self.path(store)).walk("trees").await.unwrap().into_keys();
        trees.filter(|it| it.contains("cmp_a/contacts")).map(|it| format!("{store}/trees/{it}")).collect()
    }
}

#[tokio::test]
async fn a_deleted_file_and_its_generation_stay_for_keep_days() {
    let site = Site::new();
    site.write(&format!("data/{RECORDING}"), "audio");
    site.back_up(3, &[]).await.unwrap();
    std::fs::remove_file(site.path("data").join(RECORDING)).unwrap();
    for (recording_count, generation_count) in [(1, 2), (1, 3), (0, 3)] {
        site.pass(DAY);
        site.back_up(3, &[]).await.unwrap();
        assert_eq!(
            (site.recordings().await.len(), site.generation_count().await),
            (recording_count, generation_count)
        );
    }
}

#[tokio::test]
async fn a_jump_of_the_clock_expires_nothing_and_a_weekly_schedule_does() {
    for (days, generation_counts) in [
        ([60, 0, 0, 0], [2, 3, 4, 5]),
        ([60, -60, 0, 0], [2, 3, 4, 5]),
        ([20, 40, 0, 0], [2, 3, 4, 5]),
        ([-60, 60, 0, 0], [2, 3, 4, 5]),
        // Time counts again after the clock was set back.
        ([60, -60, 1, 2], [2, 3, 4, 2]),
        ([7, 7, 7, 7], [2, 1, 1, 1]),
    ] {
        let (site, mut counts) = (Site::new(), Vec::new());
        site.back_up(3, &[]).await.unwrap();
        for day_count in days {
            site.pass(Millis(day_count * DAY.0));
            site.back_up(3, &[]).await.unwrap();
            counts.push(site.generation_count().await);
        }
        assert_eq!(counts, generation_counts, "{days:?}");
    }
}

#[tokio::test]
async fn a_copy_that_was_made_under_a_clock_ahead_is_not_taken_for_masked() {
    let site = Site::new();
    site.write(&format!("data/{RECORDING}"), "spoken");
    site.pass(Millis(60 * DAY.0));
    site.back_up(30, &[]).await.unwrap();
    site.pass(Millis(-60 * DAY.0));
    site.write(&format!("data/{RECORDING}"), "with silence");
    site.append([masking()]).await;
    site.back_up(30, &[]).await.unwrap();
    assert_eq!(site.recordings().await, ["with silence"]);
}

#[tokio::test]
async fn a_new_revision_that_does_not_open_fails_the_run_and_replaces_nothing() {
    let site = Site::new();
    let (keys, sealed) = site.seal().await;
    site.back_up(0, &[]).await.unwrap();
    let sound = site.tree("backup/keys").await;
    Box::pin(keys.add_key_versions()).await.unwrap();
    let revised = site.tree("data/keys/store").await.remove(0);
    let content = std::fs::read(site.path(&revised)).unwrap();
    site.write(&revised, "rotten");
    for _ in 0..2 {
        assert!(site.back_up(0, &[]).await.unwrap_err().contains("1 files that no longer decrypt"));
    }
    assert_eq!(site.tree("backup/keys").await, sound);
    site.restore("new").await.unwrap();
    assert_eq!(open(&local(&site.path("new")), &sealed).await, ["ctc_a", "ctc_b"]);

    std::fs::write(site.path(&revised), content).unwrap();
    site.back_up(30, &[]).await.unwrap();
    assert_eq!(site.tree("backup/keys").await, [revised.replace("data/keys/store", "backup/keys")]);
}

#[tokio::test]
async fn without_the_master_key_only_an_erasure_deletes_an_earlier_revision() {
    let site = Site::new();
    let (keys, _) = site.seal().await;
    let back_up_without_key = async || {
        let mut run = site.run(30, &[]).await;
        run.stores.data = None;
        ok(Box::pin(run.make()).await);
        site.tree("backup/keys").await.len()
    };
    assert_eq!(back_up_without_key().await, 1);
    Box::pin(keys.add_key_versions()).await.unwrap();
    assert_eq!(back_up_without_key().await, 2);
    Box::pin(keys.erase(&company(), erasure(), &[])).await.unwrap();
    assert_eq!(back_up_without_key().await, 1);
}

#[tokio::test]
async fn a_full_backup_loses_what_is_erased_or_expired_and_keeps_its_newest_generation() {
    let site = Site::new();
    let recording = |contact: &str| format!("data/{}", RECORDING.replace("ctc_a", contact));
    for contact in ["ctc_a", "ctc_expired", "ctc_kept"] {
        site.write(&recording(contact), contact);
    }
    site.back_up(1, &[]).await.unwrap();
    std::fs::remove_file(site.path(&recording("ctc_expired"))).unwrap();
    site.back_up(1, &[]).await.unwrap();
    site.backup.archive(CLUSTER).journal().write(JournalKind::Erasure, "1", &erasure()).await.unwrap();
    site.pass(DAY);
    assert_eq!(ok(Box::pin(site.run(1, &[]).await.make_room()).await), 2);
    assert_eq!((site.recordings().await, site.generation_count().await), (vec!["ctc_kept".to_owned()], 1));
    site.verify().await.unwrap();
    site.back_up(1, &[]).await.unwrap();
    assert_eq!(site.recordings().await, ["ctc_kept"]);
}

#[tokio::test]
async fn the_catalog_of_an_earlier_release_is_restored_from_and_then_cut_into_shards() {
    use sha2::Digest as _;
    let site = Site::new();
    let (name, run) = (format!("objects/recordings/{RECORDING_NAME}"), NOON.0 - 60_000);
    let copy = |name: &str, text: &str, run: i64| {
        site.write(&format!("backup/{name}"), text);
        let sha256 = hex::encode(sha2::Sha256::digest(text));
        serde_json::json!({ "name": name, "version": "?", "byte_count": 3, "sha256": sha256, "first_run": run, "last_run": run })
    };
    let copies = [copy(&name, "old", run - 1_000), copy(&format!("versions/{name}.0"), "new", run)];
    let losses = serde_json::json!({ "recordings": ["cmp_a/*.ctc_lost.voicemail"] });
    let catalog = serde_json::json!({ "cluster": CLUSTER, "run": run, "files": { &name: copies }, "accepted_losses": losses });
    site.write("backup/catalog.json", &catalog.to_string());
    site.write("backup/generations/20160730-115900-000.json", &format!(r#"{{"run": {run}}}"#));
    site.append([super::cost::voicemail("ctc_lost")]).await;
    site.pass(Millis::from_secs(7_200));

    let report = site.restore("data").await.unwrap().join("\n");
    assert!(report.contains("restored: 1 files") && !report.contains("lost"), "{report}");
    site.back_up(30, &[]).await.unwrap();
    assert_eq!(std::fs::read_to_string(site.path("data").join(RECORDING)).unwrap(), "new");
    assert_eq!((site.recordings().await.join(" "), site.generation_count().await), ("new old".to_owned(), 2));
    assert!(!std::fs::read_to_string(site.path("backup/catalog.json")).unwrap().contains("ctc_"));
    site.back_up(0, &[]).await.unwrap();
    assert_eq!(site.recordings().await, ["new"]);
}

#[tokio::test]
async fn an_acknowledged_violation_passes_later_checks_and_a_new_one_does_not() {
    let site = Site::new();
    let (journals, violations) = ([site.backup.archive(CLUSTER).journal()], ["old", "new"].map(String::from));
    assert!(ok(among(&journals, &violations, false).await).is_empty());
    assert!(ok(among(&journals, &violations[..1], true).await).iter().eq(["old"]));
    assert!(ok(among(&journals, &violations, false).await).iter().eq(["old"]));
}

#[tokio::test]
async fn a_restore_says_how_many_files_it_leaves_in_the_backup_for_a_store_that_the_settings_do_not_name() {
    let site = Site::new();
    site.write(&format!("data/{RECORDING}"), "audio");
    site.back_up(30, &[]).await.unwrap();
    let stores = ok(Stores::of(&mut Settings::new(), LogKind::Kafka, &site.path("new")));
    let target = RestoreTarget { settings: &ClusterSettings::default(), cluster: CLUSTER, stores: &stores };
    let lines = ok(Box::pin(target.restore_all(&site.backup, &[], &site.log)).await);
    let expected = "not restored: 1 files of recordings; set media.recordings.place, and run `trunkline recover --only recordings`";
    assert!(lines.iter().any(|it| it == expected), "{lines:?}");
}
