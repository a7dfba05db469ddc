//! A media node's part in the protection of personal data: it holds the keys of the next days, and deletes erased recordings and SIP traces.

use std::sync::Arc;
use std::time::Duration;

use tracing::info;
use trunkline_runtime::deadline;

use super::Node;

/// How often the companies are looked at, which needs no request.
const INTERVAL: Duration = Duration::from_secs(1);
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
    drop(deadline::timeout(START_TIME_MAX, node.platform.keys.flush()).await);
}

/// Keeps the keys prepared, and deletes the recordings of every erasure, also of those from before this run. Never returns.
pub(crate) async fn maintain(node: Arc<Node>) {
    let keys = async {
        loop {
            prepare(&node);
            node.stack.trace().expire();
            tokio::time::sleep(INTERVAL).await;
        }
    };
    let (recordings, trace) = (&node.recordings, node.stack.trace());
    let mark = recordings.finished_mark().and_own(&node.platform.data_dir);
    let part = "delete erased recordings";
    let deletions = node.platform.keys.follow_erasures_by_company(part, Some(mark), |erasures| async move {
        // A person's number may also be in a call that became no contact.
        trace.clear();
        let count = recordings.delete_erased(&erasures).await?;
        if let Some(newest) = erasures.last().filter(|_| count > 0) {
            info!(
                erasure_id = newest.erasure_id,
                erasure_count = erasures.len(),
                count,
                "deleted the recordings of an erasure"
            );
        }
        Ok::<_, String>(())
    });
    tokio::select! {
        () = keys => {}
        () = deletions => {}
    }
}
