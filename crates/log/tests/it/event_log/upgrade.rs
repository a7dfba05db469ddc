//! A directory from an older release opens intact, gets the log that it lacks, and can be downgraded.

use super::support;

use std::fs;
use std::path::Path;

use crate::event_log::contract::{CELL, poll_once, record, within_a_minute};
use support::{open, read};
use tempfile::TempDir;
use trunkline_model::vocabulary::{Cell, LogName, Position};
use trunkline_runtime_log::{EmbeddedLog, EmbeddedOptions, EventLog, LogError, ReadFrom};

const SEGMENT_BYTES: u64 = 600;
const OLDER: [LogName; 5] =
    [LogName::Directory, LogName::Contacts, LogName::Routing, LogName::Agents, LogName::Billing];

/// What an older release leaves behind: its five logs with records, and a `CLUSTER` file that names none of them.
async fn written_by_an_older_release(dir: &Path) {
    let (log, _) = open(dir, SEGMENT_BYTES);
    for name in OLDER {
        for n in 0..20 {
            log.append(name, CELL, record(n, format!("{name} {n}"))).unwrap().await.unwrap();
        }
    }
    log.close();
    go_back(dir);
    fs::remove_dir_all(dir.join("reports")).unwrap();
}

/// The `CLUSTER` file as an older release writes it, when it adds cells for example.
fn go_back(dir: &Path) {
    fs::write(dir.join("CLUSTER"), "cluster: test\ncells: 1\n").unwrap();
}

#[tokio::test]
async fn an_older_directory_opens_whole_and_gets_the_log_it_lacks() {
    let dir = TempDir::new().unwrap();
    written_by_an_older_release(dir.path()).await;
    let expected: Vec<_> = (0..20).map(|n| format!("contacts {n}").into_bytes()).collect();

    // Tools read it as it is, and change nothing.
    let tool = EmbeddedLog::open_read_only(dir.path()).unwrap();
    assert_eq!(read(&tool).await, expected);
    assert_eq!(tool.verify(LogName::Reports, CELL), Ok(0));
    assert_eq!(tool.end(LogName::Reports, CELL).await, Ok(None));
    let ahead = tool.read(LogName::Reports, CELL, ReadFrom::After(Position(0))).await.map(|_| ());
    assert!(matches!(ahead, Err(LogError::NoSuchPosition { end: None, .. })), "{ahead:?}");
    let mut follower = tool.read(LogName::Reports, CELL, ReadFrom::Start).await.unwrap();
    assert!(poll_once(&mut follower.next()).await.is_none());
    assert!(!dir.path().join("reports").exists());

    for start in 0..3 {
        let (log, report) = open(dir.path(), SEGMENT_BYTES);
        assert_eq!((report.torn().count(), report.quarantined().count()), (0, 0), "start {start}");
        let counts: Vec<_> = report.partitions.iter().map(|it| it.record_count).collect();
        assert_eq!(counts, [20, 20, 20, 20, 20, start, 0, 0, 0, 0, 0], "start {start}");
        assert_eq!(read(&log).await, expected);
        log.append(LogName::Reports, CELL, record(start, "published")).unwrap().await.unwrap();
        log.close();
        // An older release was there in between, and has left the new log alone.
        if start == 1 {
            go_back(dir.path());
        }
    }
    within_a_minute(async {
        assert_eq!(follower.next().await.unwrap().record.payload[..], *b"published");
    })
    .await;
}

#[tokio::test]
async fn an_old_log_that_is_missing_from_an_older_directory_is_damage_as_before() {
    for lost in OLDER {
        let dir = TempDir::new().unwrap();
        written_by_an_older_release(dir.path()).await;
        fs::remove_dir_all(dir.path().join(lost.as_str())).unwrap();
        let (log, report) = open(dir.path(), SEGMENT_BYTES);
        let quarantined: Vec<_> = report.quarantined().map(|it| it.log).collect();
        assert_eq!(quarantined, [lost]);
        let error = log.end(lost, CELL).await.unwrap_err().to_string();
        assert!(error.contains("every segment is missing"), "{error}");
        log.append(LogName::Reports, CELL, record(0, "fine")).unwrap().await.unwrap();
    }
}

#[tokio::test]
async fn a_quarantined_log_stays_so_when_the_directory_gets_another_one() {
    let dir = TempDir::new().unwrap();
    written_by_an_older_release(dir.path()).await;
    let marker = dir.path().join("agents").join("0").join("QUARANTINED");
    fs::write(marker, "file: 00000000000000000000.seg\noffset: 32\nreason: a bit flipped\n").unwrap();
    let (log, report) = open(dir.path(), SEGMENT_BYTES);
    assert_eq!(report.quarantined().map(|it| it.log).collect::<Vec<_>>(), [LogName::Agents]);
    let error = log.end(LogName::Agents, CELL).await.unwrap_err().to_string();
    assert!(error.contains("a bit flipped"), "{error}");
}

#[tokio::test]
async fn the_new_log_that_goes_missing_later_is_damage_too() {
    let dir = TempDir::new().unwrap();
    written_by_an_older_release(dir.path()).await;
    drop(open(dir.path(), SEGMENT_BYTES));
    fs::remove_dir_all(dir.path().join("reports")).unwrap();
    let (_log, report) = open(dir.path(), SEGMENT_BYTES);
    assert_eq!(report.quarantined().map(|it| it.log).collect::<Vec<_>>(), [LogName::Reports]);
}

#[tokio::test]
async fn cells_are_added_to_an_older_directory_in_the_same_start() {
    let dir = TempDir::new().unwrap();
    written_by_an_older_release(dir.path()).await;
    let (log, report) = EmbeddedLog::open(EmbeddedOptions::new(dir.path(), "test", 3)).unwrap();
    assert_eq!((report.partitions.len(), report.quarantined().count()), (3 * LogName::ALL.len(), 0));
    log.append(LogName::Reports, Cell(2), record(0, "fine")).unwrap().await.unwrap();
}
