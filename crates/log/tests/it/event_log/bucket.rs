//! A bucket of a real storage service holds the archive of a log.

use std::sync::Arc;

use super::support::open;
use crate::peer::Peer;

use crate::event_log::contract::{CELL, LOG, append, everything, record};
use bytes::Bytes;
use tempfile::TempDir;
use trunkline_buckets::BucketSettings;
use trunkline_model::vocabulary::Millis;
use trunkline_runtime::clock::Clock;
use trunkline_runtime_log::archive::{Archive, Archiver};
use trunkline_runtime_log::{SharedLog, WholeLog};
use trunkline_runtime_places::{Bucket, Place, PlaceError};

fn bucket(name: &str, port: u16) -> Bucket {
    let settings = BucketSettings {
        name,
        folder: "old/logs",
        endpoint: &format!("http://127.0.0.1:{port}"),
        region: "us-east-1",
        access_key_id: "key",
        secret_access_key: "secret",
    };
    Bucket::new(settings).unwrap()
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs TRUNKLINE_PEERS"]
async fn a_bucket_takes_a_name_once_and_gives_back_what_the_log_deleted() {
    let dir = TempDir::new().unwrap();
    let peer = Peer::start("storage", dir.path());
    let lake = bucket("lake", peer.port);
    assert_eq!(lake.list("a/b").await, Ok(vec![]));
    assert_eq!(lake.put_new("a/b/c", Bytes::from_static(b"first")).await, Ok(true));
    assert_eq!(lake.put_new("a/b/c", Bytes::from_static(b"second")).await, Ok(false));
    assert_eq!(lake.get("a/b/c").await, Ok(Bytes::from_static(b"first")));
    assert_eq!(lake.list("a/b").await, Ok(vec!["c".to_owned()]));
    assert_eq!(lake.get("a/b/d").await, Err(PlaceError::Missing));
    let refused = bucket("sea", peer.port).put_new("a", Bytes::new()).await;
    assert!(matches!(refused, Err(PlaceError::Failed { .. } | PlaceError::Missing)), "{refused:?}");

    let (log, _) = open(&dir.path().join("log"), 2_000);
    let log: SharedLog = Arc::new(log);
    let archive = Archive::new(Arc::new(lake), "test");
    let archiver = Archiver::new(log.clone(), archive.clone(), Clock::system(), Millis::ZERO);
    for n in 0..60 {
        append(&log, record(n, vec![b'x'; 200])).await;
        if n % 20 == 19 {
            assert_eq!(archiver.round().await, []);
        }
    }
    assert!(log.cut(LOG, CELL).await.unwrap().is_some());
    let whole: SharedLog = Arc::new(WholeLog::new(log, archive));
    let sequences: Vec<u64> = everything(&whole).await.iter().map(|it| it.record.sequence).collect();
    assert_eq!(sequences, Vec::from_iter(0..60));
}
