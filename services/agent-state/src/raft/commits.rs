//! Filters the messages to a follower: drops those that only report the commit index.
//!
//! openraft sends one after each entry. Under load the next entry carries the same information a moment later, and a
//! message costs as much as one with an entry: these were half of all messages. The state of a follower may be older by
//! that moment.

use std::time::Duration;

use futures::stream::BoxStream;
use futures::{Stream, StreamExt};
use openraft::raft::AppendEntriesRequest;

use crate::store::raft_types::{LogId, TypeConfig};

/// How long the next entry is waited for.
const WAIT_MAX: Duration = Duration::from_millis(25);

type Append = AppendEntriesRequest<TypeConfig>;

/// Passes the requests on, except those that a later one supersedes within [`WAIT_MAX`].
pub fn taken_along(requests: impl Stream<Item = Append> + Send + 'static) -> BoxStream<'static, Append> {
    let begun = (requests.fuse().boxed(), None);
    let next = async |(mut requests, told): (BoxStream<'static, Append>, Option<LogId>)| {
        let mut request = requests.next().await?;
        while request.entries.is_empty() && request.leader_commit > told {
            match tokio::time::timeout(WAIT_MAX, requests.next()).await {
                Ok(Some(later)) => request = later,
                // The stream has ended, or the wait timed out.
                Ok(None) | Err(_) => break,
            }
        }
        let told = request.leader_commit;
        Some((request, (requests, told)))
    };
    futures::stream::unfold(begun, next).boxed()
}

#[cfg(test)]
mod tests {
    use futures::channel::mpsc;
    use openraft::EntryPayload;

    use super::*;
    use crate::store::raft_types::{Entry, LeaderId, Vote};

    fn log_id(index: u64) -> LogId {
        LogId::new(LeaderId { term: 1, node_id: 1 }, index)
    }

    /// A request with an optional entry at this index, and a commit index.
    fn request(entry: Option<u64>, committed: Option<u64>) -> Append {
        let entries = entry.map(|index| Entry { log_id: log_id(index), payload: EntryPayload::Blank });
        Append {
            vote: Vote::new_committed(1, 1),
            prev_log_id: None,
            entries: entries.into_iter().collect(),
            leader_commit: committed.map(log_id),
        }
    }

    fn of(request: Option<Append>) -> Option<(Option<u64>, Option<u64>)> {
        let index = |log_id: LogId| log_id.index;
        request.map(|it| (it.entries.first().map(|entry| index(entry.log_id)), it.leader_commit.map(index)))
    }

    #[tokio::test]
    async fn how_far_is_committed_goes_along_with_an_entry_or_alone_when_none_comes_soon() {
        let (sender, requests) = mpsc::unbounded();
        let mut sent = taken_along(requests);
        let send = |entry, committed| sender.unbounded_send(request(entry, committed)).unwrap();
        // A message without a commit index is ignored.
        send(None, None);
        assert_eq!(of(sent.next().await), Some((None, None)));
        send(Some(1), None);
        send(None, Some(1));
        send(Some(2), Some(1));
        assert_eq!(of(sent.next().await), Some((Some(1), None)));
        assert_eq!(of(sent.next().await), Some((Some(2), Some(1))));
        // The commit index was already sent, so this is a heartbeat.
        send(None, Some(1));
        assert_eq!(of(sent.next().await), Some((None, Some(1))));
        send(None, Some(2));
        let begun = tokio::time::Instant::now();
        assert_eq!(of(sent.next().await), Some((None, Some(2))));
        assert!(begun.elapsed() >= WAIT_MAX);
        send(None, Some(3));
        drop(sender);
        assert_eq!(of(sent.next().await), Some((None, Some(3))));
        assert_eq!(of(sent.next().await), None);
    }
}
