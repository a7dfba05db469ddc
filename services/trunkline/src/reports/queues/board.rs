//! Keeps a list of the queues from a stream: all queues once, then the changes. After a failure it asks the present
//! owner for a new stream, from the last position on.

use std::time::Duration;

use futures::StreamExt;
use futures::stream::BoxStream;
use tokio::sync::watch;
use tonic::Status;
use trunkline_routing_api::v1 as api;
use trunkline_runtime_host::owner_client::queues::QueueClient;

/// The delay before a broken stream is reopened.
const PAUSE: Duration = Duration::from_millis(500);

#[derive(Debug, Default)]
pub(super) struct Board {
    /// The current list, as a list request would return it, without the waiting contacts.
    pub(super) listed: api::ListQueuesResponse,
    /// The error that currently interrupts the stream.
    pub(super) broken: Option<Status>,
    position: String,
    /// The parts of one update, buffered until the last arrives and then applied together.
    parts: Vec<api::WatchQueuesResponse>,
}

impl Board {
    /// Whether any update has been received.
    pub(super) fn told(&self) -> bool {
        !self.position.is_empty()
    }

    /// Applies the next message; returns whether the display changed.
    fn take(&mut self, message: api::WatchQueuesResponse) -> bool {
        let last = !message.position.is_empty();
        self.parts.push(message);
        if !last {
            return false;
        }
        let mut news = self.broken.take().is_some();
        for part in std::mem::take(&mut self.parts) {
            news |= part.whole || !part.queues.is_empty() || !part.gone_queue_ids.is_empty();
            if part.whole {
                self.listed.queues.clear();
            }
            self.listed.queues.retain(|queue| !part.gone_queue_ids.contains(&queue.queue_id));
            part.queues.into_iter().for_each(|queue| self.put(queue));
            self.position = part.position;
        }
        news
    }

    /// Inserts a queue in order of id, as in a list response.
    fn put(&mut self, queue: api::QueueView) {
        let queues = &mut self.listed.queues;
        match queues.binary_search_by(|it| it.queue_id.cmp(&queue.queue_id)) {
            Ok(place) => queues[place] = queue,
            Err(place) => queues.insert(place, queue),
        }
    }

    fn broke(&mut self, why: Status) {
        self.parts.clear();
        self.broken = Some(why);
    }
}

/// Keeps a board of a company's queues, or of all, up to date.
pub(super) async fn keep(nodes: &QueueClient, company_id: &str, board: watch::Sender<Board>) -> ! {
    loop {
        let after_position = board.borrow().position.clone();
        let asked = api::WatchQueuesRequest { company_id: company_id.to_owned(), after_position };
        let broke = match nodes.clone().watch(asked).await {
            Ok(messages) => follow(messages, &board).await,
            Err(status) => status,
        };
        board.send_modify(|board| board.broke(broke));
        tokio::time::sleep(PAUSE).await;
    }
}

/// Applies a stream's messages; returns why it ended.
async fn follow(
    mut messages: BoxStream<'static, Result<api::WatchQueuesResponse, Status>>,
    board: &watch::Sender<Board>,
) -> Status {
    loop {
        match messages.next().await.transpose() {
            Ok(Some(message)) => drop(board.send_if_modified(|board| board.take(message))),
            Ok(None) => return Status::unavailable("the owner of the queues ended the stream"),
            Err(status) => return status,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn changes_take_their_place_and_what_is_gone_leaves_it() {
        let told = |position: &str, whole, queues: &[(&str, u32)], gone: &[&str]| {
            let queue = |(queue_id, waiting_count): &(&str, u32)| api::QueueView {
                queue_id: (*queue_id).to_owned(),
                waiting_count: *waiting_count,
                ..Default::default()
            };
            api::WatchQueuesResponse {
                position: position.to_owned(),
                whole,
                queues: queues.iter().map(queue).collect(),
                gone_queue_ids: gone.iter().map(ToString::to_string).collect(),
            }
        };
        let mut board = Board::default();
        let mut seen = Vec::new();
        for message in [
            told("", true, &[("que_a", 1), ("que_c", 1)], &[]),
            told("1-7", false, &[("que_d", 1)], &[]),
            told("1-8", false, &[("que_b", 2), ("que_c", 2)], &["que_a"]),
            told("1-8", false, &[], &[]),
            told("2-1", true, &[("que_b", 3)], &[]),
        ] {
            let news = board.take(message);
            let queues = board.listed.queues.iter().map(|it| format!("{} {}", it.queue_id, it.waiting_count));
            seen.push((news, queues.collect::<Vec<_>>().join(", ")));
        }
        let changed = "que_b 2, que_c 2, que_d 1";
        let expected = [
            (false, ""),
            (true, "que_a 1, que_c 1, que_d 1"),
            (true, changed),
            (false, changed),
            (true, "que_b 3"),
        ];
        assert_eq!(seen, expected.map(|(news, queues)| (news, queues.to_owned())));
    }
}
