//! A bucket of a real storage service holds the archive of a log.

use std::sync::Arc;

use super::support::open;
use crate::peer::Peer;

use crate::event_log::contract::{CELL, LOG, append, everything, record};
use tempfile::TempDir;
use trunkline_model::vocabulary::Millis;
use trunkline_runtime::clock::Clock;
use trunkline_runtime_log::archive::{Archive, Archiver};
use trunkline_runtime_log::{SharedLog, WholeLog};
use trunkline_runtime_places::{BucketKey, Deletion, place};

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs TRUNKLINE_PEERS"]
async fn a_bucket_gives_back_what_the_log_deleted() {
    let dir = TempDir::new().unwrap();
    let peer = Peer::start("storage", dir.path());
    let key = BucketKey {
        endpoint: &format!("http://127.0.0.1:{}", peer.port),
        region: "us-east-1",
        access_key_id: "key",
        secret_access_key: &serde_json::from_str("\"secret\"").unwrap(),
    };
    let lake = place("s3://lake/old/logs", key, Deletion::Optional).unwrap().unwrap();

    let (log, _) = open(&dir.path().join("log"), 2_000);
    let log: SharedLog = Arc::new(log);
    let archive = Archive::new(lake, "test");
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
