//! The queues of all cells as one list and as one stream, whichever processes of routing own them.

use std::collections::{BTreeMap, VecDeque};
use std::time::Duration;

use futures::future::{select_all, try_join_all};
use futures::stream::{BoxStream, StreamExt, unfold};
use tonic::metadata::MetadataMap;
use tonic::transport::Channel;
use tonic::{Code, Extensions, Request, Status, Streaming};
use trunkline_model::vocabulary::Cell;
use trunkline_routing_api::v1::routing_service_client::RoutingServiceClient;
use trunkline_routing_api::v1::{
    ListQueuesRequest, ListQueuesResponse, QueueView, WatchQueuesRequest, WatchQueuesResponse,
};
use trunkline_runtime::grpc::MESSAGE_BYTES_MAX;
use trunkline_runtime::paging::{Cursor, PageSizes, Pager};

use super::{CELL_COUNT_KEY, OwnerClient, number, select_cell};

/// The most queues in one message of a merged stream.
const QUEUE_COUNT_MAX: usize = 1_000;

/// Asks routing about the queues of all cells.
#[derive(Clone)]
pub struct QueueClient {
    pub owners: OwnerClient,
    /// Sent with every request: the client's key, and the trace context.
    pub metadata: MetadataMap,
    /// The timeout of a list, and of opening a stream.
    pub time_max: Duration,
}

impl QueueClient {
    /// The queues, by id.
    ///
    /// # Errors
    /// When a cell has no owner: a partial list would look like empty queues.
    pub async fn list(&self, request: ListQueuesRequest) -> Result<ListQueuesResponse, Status> {
        let pager = Pager::new(request.page_size, &request.page_token, PageSizes::WHOLE)?;
        let request = &request;
        let of_cell = |cell: Cell| {
            self.owners.ask(Some(cell), self.time_max, move |channel, _| {
                let request = self.request(request.clone(), cell);
                async move { client(channel).list_queues(request).await }
            })
        };
        let mut lists = vec![of_cell(Cell(0)).await?];
        lists.extend(try_join_all((1..self.owners.cell_count()).map(Cell).map(of_cell)).await?);
        // Every cell has answered with its own page after the same cursor, so together they have the first rows of the list.
        let more = lists.iter().any(|it| !it.next_page_token.is_empty());
        let mut answer = page(&pager, lists.into_iter().flat_map(|it| it.queues));
        if let Some(last) = answer.queues.last().filter(|_| more) {
            answer.next_page_token = last.queue_id.to_token();
        }
        Ok(answer)
    }

    /// The queues and their changes. The stream goes on when a cell changes its owner, with a complete list.
    ///
    /// # Errors
    /// When a cell has no owner, or routing refuses the request.
    pub async fn watch(
        self,
        request: WatchQueuesRequest,
    ) -> Result<BoxStream<'static, Result<WatchQueuesResponse, Status>>, Status> {
        let WatchQueuesRequest { company_id, after_position } = request;
        let positions = after_position.split('.').map(str::to_owned).collect();
        let (streams, waiting) = (Vec::new(), VecDeque::new());
        let mut merged =
            MergedStream { client: self, company_id, positions, streams, waiting, by_cell: false };
        merged.open().await?;
        if !merged.by_cell {
            // An older release answers for all cells at once.
            return Ok(merged.streams.remove(0).boxed());
        }
        let messages = unfold(Some(merged), |merged| async move {
            let mut merged = merged?;
            match merged.next().await {
                Ok(message) => Some((Ok(message), Some(merged))),
                Err(status) => Some((Err(status), None)),
            }
        });
        Ok(messages.boxed())
    }

    fn request<T>(&self, message: T, cell: Cell) -> Request<T> {
        let mut request = Request::from_parts(self.metadata.clone(), Extensions::default(), message);
        select_cell(&mut request, cell);
        request
    }

    /// The stream of one cell, and whether the process answers by cell.
    async fn open(
        &self,
        cell: Cell,
        request: WatchQueuesRequest,
    ) -> Result<(Streaming<WatchQueuesResponse>, bool), Status> {
        let attempt = |channel: Channel, _: Duration| {
            let request = self.request(request.clone(), cell);
            async move {
                let response = client(channel).watch_queues(request).await?;
                let by_cell = number(response.metadata(), CELL_COUNT_KEY).is_some();
                Ok(response.map(|stream| (stream, by_cell)))
            }
        };
        self.owners.ask(Some(cell), self.time_max, attempt).await
    }
}

fn client(channel: Channel) -> RoutingServiceClient<Channel> {
    RoutingServiceClient::new(channel).max_decoding_message_size(4 * MESSAGE_BYTES_MAX)
}

/// One page of the queues of several cells.
pub fn page(pager: &Pager<String>, queues: impl IntoIterator<Item = QueueView>) -> ListQueuesResponse {
    let (queues, next_page_token) = pager.page(merge(queues), |it| it.queue_id.clone());
    ListQueuesResponse { queues, next_page_token }
}

/// The queues by id. The queue of a company that has moved is in two cells while contacts still wait in the former one.
pub fn merge(queues: impl IntoIterator<Item = QueueView>) -> Vec<QueueView> {
    let mut by_id: BTreeMap<String, QueueView> = BTreeMap::new();
    for mut queue in queues {
        if let Some(other) = by_id.remove(&queue.queue_id) {
            queue.waiting_count += other.waiting_count;
            queue.offered_count += other.offered_count;
            queue.ready_agent_count += other.ready_agent_count;
            let waits = [queue.longest_waiting_since_ms, other.longest_waiting_since_ms];
            queue.longest_waiting_since_ms = waits.into_iter().filter(|it| *it != 0).min().unwrap_or(0);
            queue.waiting.extend(other.waiting);
        }
        by_id.insert(queue.queue_id.clone(), queue);
    }
    by_id.into_values().collect()
}

/// The streams of all cells. Its position is theirs, with dots between them.
struct MergedStream {
    client: QueueClient,
    company_id: String,
    positions: Vec<String>,
    streams: Vec<Streaming<WatchQueuesResponse>>,
    /// The messages that the client has yet to get.
    waiting: VecDeque<WatchQueuesResponse>,
    by_cell: bool,
}

impl MergedStream {
    /// Opens the stream of every cell after its position.
    async fn open(&mut self) -> Result<(), Status> {
        self.streams.clear();
        let (client, company_id, positions) = (&self.client, &self.company_id, &self.positions);
        let of_cell = |cell: u32| {
            let after_position = positions.get(cell as usize).cloned().unwrap_or_default();
            client.open(Cell(cell), WatchQueuesRequest { company_id: company_id.clone(), after_position })
        };
        let (first, by_cell) = of_cell(0).await?;
        let cell_count = if by_cell { client.owners.cell_count() } else { 1 };
        let others = try_join_all((1..cell_count).map(of_cell)).await?;
        self.streams.push(first);
        self.streams.extend(others.into_iter().map(|(stream, _)| stream));
        self.positions.resize(self.streams.len(), String::new());
        self.by_cell = by_cell;
        Ok(())
    }

    async fn next(&mut self) -> Result<WatchQueuesResponse, Status> {
        loop {
            if let Some(message) = self.waiting.pop_front() {
                return Ok(message);
            }
            let read = match self.positions.iter().all(String::is_empty) {
                true => self.read_whole().await,
                false => self.read_change().await,
            };
            match read {
                // The owner has changed, or its connection broke.
                Err(status) if broke(&status) => {
                    tokio::time::sleep(super::PAUSE).await;
                    self.open().await?;
                }
                other => other?,
            }
        }
    }

    /// Queues one complete list, from the first update of streams that were opened without positions.
    async fn read_whole(&mut self) -> Result<(), Status> {
        let (mut queues, mut positions) = (Vec::new(), Vec::new());
        for stream in &mut self.streams {
            let first = stream.message().await?;
            let update = complete(stream, first).await?;
            queues.extend(update.queues);
            positions.push(update.position);
        }
        self.positions = positions;
        self.send(WatchQueuesResponse { whole: true, queues: merge(queues), ..Default::default() });
        Ok(())
    }

    /// Queues the next update of any cell.
    async fn read_change(&mut self) -> Result<(), Status> {
        let (first, cell) = {
            let reads: Vec<_> = self.streams.iter_mut().map(StreamExt::next).collect();
            let (first, cell, _) = select_all(reads).await;
            (first.transpose()?, cell)
        };
        let mut update = complete(&mut self.streams[cell], first).await?;
        // One cell's complete list would erase the others' queues, and a queue that is gone from one cell may be in another now.
        if self.streams.len() > 1 && (update.whole || !update.gone_queue_ids.is_empty()) {
            self.positions.clear();
            return self.open().await;
        }
        self.positions[cell] = std::mem::take(&mut update.position);
        // An added cell has no position until its first update, which is a complete list.
        if self.positions.iter().any(String::is_empty) {
            self.positions.clear();
            return self.open().await;
        }
        self.send(update);
        Ok(())
    }

    /// Queues an update in messages of bounded size; the last one has the position.
    fn send(&mut self, mut update: WatchQueuesResponse) {
        while update.queues.len() > QUEUE_COUNT_MAX {
            let (queues, whole) =
                (update.queues.drain(..QUEUE_COUNT_MAX).collect(), std::mem::take(&mut update.whole));
            self.waiting.push_back(WatchQueuesResponse { queues, whole, ..Default::default() });
        }
        self.waiting.push_back(WatchQueuesResponse { position: self.positions.join("."), ..update });
    }
}

/// Joins the messages of one update, of which `first` was read already.
async fn complete(
    stream: &mut Streaming<WatchQueuesResponse>,
    first: Option<WatchQueuesResponse>,
) -> Result<WatchQueuesResponse, Status> {
    let ended = || Status::unavailable("the owner of the cell ended the stream");
    let mut update = first.ok_or_else(ended)?;
    while update.position.is_empty() {
        let part = stream.message().await?.ok_or_else(ended)?;
        update.queues.extend(part.queues);
        update.gone_queue_ids.extend(part.gone_queue_ids);
        update.position = part.position;
    }
    Ok(update)
}

fn broke(status: &Status) -> bool {
    matches!(status.code(), Code::Unavailable | Code::Unknown | Code::Internal | Code::Cancelled)
}
