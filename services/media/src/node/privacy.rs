//! A media node's part in the protection of personal data: it holds the keys of the next days, and deletes erased recordings.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use tracing::{info, warn};

use super::Node;

/// How often the companies and the erasures are looked at. Neither needs a request.
const INTERVAL: Duration = Duration::from_secs(1);
/// The pause after a failed deletion.
const RETRY_AFTER: Duration = Duration::from_secs(30);
/// How long a starting node waits for the keys before it takes calls without them.
const START_TIME_MAX: Duration = Duration::from_secs(2);

fn prepare(node: &Node) {
    let now = node.now();
    node.directory.read().companies(now).for_each(|it| node.platform.keys.prepare(&it.company_id, now));
}

/// Reads the keys that the first calls need, so that repeat callers are recognised at once.
pub(crate) async fn load_keys(node: &Node) {
    prepare(node);
    // The process's health reports a key store that is away.
    drop(tokio::time::timeout(START_TIME_MAX, node.platform.keys.flush()).await);
}

/// Keeps the keys prepared, and deletes the recordings of every erasure, also of those from before this run. Never returns.
pub(crate) async fn maintain(node: Arc<Node>) {
    let keys = async {
        loop {
            prepare(&node);
            tokio::time::sleep(INTERVAL).await;
        }
    };
    let deletions = async {
        let mut done = BTreeSet::new();
        loop {
            let mut pause = INTERVAL;
            let mut pending = node.platform.keys.erasures();
            pending.retain(|it| !done.contains(&it.erasure_id));
            // One at a time and the newest first, so that a new erasure does not wait for the check of old ones.
            if let Some(erasure) = pending.pop() {
                let erasure_id = erasure.erasure_id.clone();
                match node.recordings.delete_erased(&erasure).await {
                    Ok(count) => {
                        if count > 0 {
                            info!(erasure_id, count, "deleted the recordings of an erasure");
                        }
                        done.insert(erasure_id);
                        pause = Duration::ZERO;
                    }
                    Err(error) => {
                        warn!(erasure_id, error, "could not delete the recordings of an erasure");
                        pause = RETRY_AFTER;
                    }
                }
            }
            tokio::time::sleep(pause).await;
        }
    };
    tokio::select! {
        () = keys => {}
        () = deletions => {}
    }
}
