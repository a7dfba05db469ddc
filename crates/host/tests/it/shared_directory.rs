//! The cells of a service read one fold of the directory log.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use futures::FutureExt as _;
use trunkline_model::facts::DirectoryFact;
use trunkline_model::samples::{record, revision};
use trunkline_model::vocabulary::{Cell, Epoch, LogName, Position, Timestamp};
use trunkline_runtime_host::shared_directory::SharedDirectory;
use trunkline_runtime_log::facts::FactWriter;
use trunkline_runtime_log::history::fence;
use trunkline_runtime_log::{LogError, Record, SharedLog};

async fn writer(log: &SharedLog, epoch: u64) -> FactWriter<DirectoryFact> {
    FactWriter::open(log, Cell(0), "directory/0", Epoch(epoch)).await.unwrap().0
}

async fn append(writer: &mut FactWriter<DirectoryFact>, fact: DirectoryFact) -> Position {
    writer.append(&record(0, writer.appended_count(), [fact])).unwrap().await.unwrap()
}

#[tokio::test]
async fn a_record_is_folded_once_and_each_reader_keeps_its_version_until_it_asks() {
    static FOLD_COUNT: AtomicUsize = AtomicUsize::new(0);
    let dir = tempfile::tempdir().unwrap();
    let log = crate::host::log(dir.path());
    let shared =
        SharedDirectory::<usize>::new(|count, _| *count = FOLD_COUNT.fetch_add(1, Ordering::Relaxed) + 1);
    let mut writer = writer(&log, 1).await;
    append(&mut writer, revision(1, 0)).await;
    assert!(shared.reader(&log).now_or_never().is_none(), "the first call is cancelled");
    drop(shared.reader(&log).await.unwrap());
    let (mut early, mut late) = (shared.reader(&log).await.unwrap(), shared.reader(&log).await.unwrap());

    append(&mut writer, revision(2, 0)).await;
    early.changed().await.unwrap();
    assert_eq!((**early.state(), **late.state()), (2, 1));
    late.catch_up().await.unwrap();
    assert!(Arc::ptr_eq(early.state(), late.state()));
}

#[tokio::test]
async fn a_sign_out_and_a_fence_record_move_the_position_and_are_no_change() {
    let dir = tempfile::tempdir().unwrap();
    let (log, shared) = (crate::host::log(dir.path()), <SharedDirectory>::default());
    let mut reader = shared.reader(&log).await.unwrap();
    assert_eq!(reader.position(), None);
    let sign_out = DirectoryFact::PassEnded { pass_id: "a".to_owned(), expires_at: Timestamp(0) };
    append(&mut writer(&log, 1).await, sign_out).await;
    assert_eq!(shared.reader(&log).await.unwrap().position(), Some(Position(1)));
    writer(&log, 2).await;
    assert_eq!(shared.reader(&log).await.unwrap().position(), Some(Position(2)));
    assert!(tokio::task::unconstrained(reader.changed()).now_or_never().is_none());
    assert_eq!(reader.position(), Some(Position(2)));
}

#[tokio::test]
async fn an_unreadable_record_fails_every_reader_and_a_new_one_begins_again() {
    let dir = tempfile::tempdir().unwrap();
    let [log, restored] = ["damaged", "restored"].map(|name| crate::host::log(&dir.path().join(name)));
    let shared = <SharedDirectory>::default();
    let mut reader = shared.reader(&log).await.unwrap();
    writer(&log, 1).await;
    let garbage = Record { sequence: 1, payload: vec![0xff; 8].into(), ..fence("directory/0", Epoch(1), "") };
    log.append(LogName::Directory, Cell(0), garbage).unwrap().await.unwrap();
    for failed in [reader.changed().await, reader.catch_up().await, shared.reader(&log).await.map(drop)] {
        assert!(matches!(failed, Err(LogError::Undecodable { .. })), "{failed:?}");
    }
    append(&mut writer(&restored, 1).await, revision(7, 0)).await;
    assert_eq!(shared.reader(&restored).await.unwrap().state().revision(), 7);
}

#[tokio::test]
async fn a_fold_that_is_ahead_of_the_log_is_dropped() {
    let dir = tempfile::tempdir().unwrap();
    let [log, truncated] = ["whole", "truncated"].map(|name| crate::host::log(&dir.path().join(name)));
    let shared = <SharedDirectory>::default();
    append(&mut writer(&log, 1).await, revision(1, 0)).await;
    assert_eq!(shared.reader(&log).await.unwrap().state().revision(), 1);
    assert!(matches!(shared.reader(&truncated).await, Err(LogError::NoSuchPosition { .. })));
    assert_eq!(shared.reader(&truncated).await.unwrap().state().revision(), 0);
}
