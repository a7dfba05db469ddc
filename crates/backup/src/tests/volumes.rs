//! What a backup leaves on a volume, and what it finds there.

use std::os::unix::fs::MetadataExt as _;

use super::*;
use crate::Timeout;
use crate::verify::scratch_in;

#[tokio::test]
async fn only_their_owner_can_read_the_copies_of_secrets() {
    let site = Site::new();
    let (keys, _) = site.seal().await;
    site.back_up(30, &[]).await.unwrap();
    Box::pin(keys.replace_master_key()).await.unwrap();
    site.back_up(30, &[]).await.unwrap();
    site.restore("new").await.unwrap();
    let copies = site.backup.place.walk("").await.unwrap().into_keys().filter(|it| it.contains("master.key"));
    let paths = copies.map(|it| format!("backup/{it}")).chain(["new/keys/master.key".to_owned()]);
    let modes: Vec<u32> = paths.map(|it| std::fs::metadata(site.path(&it)).unwrap().mode() & 0o777).collect();
    assert_eq!(modes, [0o600; 3]);
}

#[tokio::test]
async fn a_run_copies_no_snapshot_and_deletes_the_partial_copies_of_a_killed_one() {
    let site = Site::new();
    let (_, sealed) = site.seal().await;
    let (copy, entry) =
        ("backup/keys/keys/cmp_a/threads.1f.partial", "backup/test/journal/erasures/1.1f.partial");
    for path in [
        copy,
        entry,
        "data/keys/store/.snapshot/hourly/trees/old",
        "new/keys/store/lost+found/#1",
        "new/keys/store/README",
    ] {
        site.write(path, "");
    }
    site.back_up(30, &[]).await.unwrap();
    assert_eq!([copy, entry, "backup/keys/.snapshot"].map(|it| site.path(it).exists()), [false, true, false]);
    site.restore("new").await.unwrap();
    assert_eq!(open(&local(&site.path("new")), &sealed).await, ["ctc_a", "ctc_b"]);
}

#[test]
fn a_check_deletes_the_folder_of_a_killed_one_and_not_of_a_running_one() {
    let site = Site::new();
    let (running, _lock) = scratch_in(&site.path("scratch")).unwrap();
    std::fs::write(running.path().join("key"), "").unwrap();
    site.write("scratch/trunkline-verify-killed/key", "");
    scratch_in(&site.path("scratch")).unwrap();
    assert!(running.path().join("key").exists() && !site.path("scratch/trunkline-verify-killed").exists());
}

#[tokio::test]
async fn a_run_that_never_ends_fails() {
    let failure = Timeout { seconds: 0 }.limit(std::future::pending()).await.unwrap_err();
    assert_eq!(failure.message, "the run has not ended after 0 s; give it longer with --timeout");
}

#[tokio::test]
async fn a_damaged_erasure_record_stops_no_backup_and_a_restore_only_without_another_copy() {
    let site = Site::new();
    let (keys, sealed) = site.seal().await;
    Box::pin(keys.erase(&company(), erasure(), &[])).await.unwrap();
    site.write("data/keys/store/erasures/1", "{");
    site.back_up(30, &[]).await.unwrap();
    for failure in [site.verify().await.unwrap_err(), site.restore("new").await.unwrap_err()] {
        assert!(failure.contains("keys/erasures/1 is damaged; no other copy"), "{failure}");
    }
    site.backup.archive(CLUSTER).journal().write(JournalKind::Erasure, "1", &erasure()).await.unwrap();
    site.restore("new").await.unwrap();
    let restored = local(&site.path("new"));
    restored.read_erasures().await.unwrap();
    assert_eq!(
        (restored.erasures().len(), open(&restored, &sealed).await),
        (1, ["", "ctc_b"].map(String::from))
    );
}
