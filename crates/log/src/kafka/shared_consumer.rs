//! One consumer for each pace, shared by the readers that have caught up (docs/adr/0093-shared-consumers.md).
//!
//! It follows the ends of their partitions and waits for no reader. It ends the subscription of a reader that falls behind, and all
//! subscriptions after an error. Such a reader goes on with a consumer of its own, which also finds out whether the error concerns it.

use std::collections::{BTreeMap, HashMap};
use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use tokio::runtime;
use tokio::sync::{OwnedSemaphorePermit, Semaphore, mpsc, oneshot, watch};
use tokio::time::{Instant, sleep, timeout};
use trunkline_model::vocabulary::{Cell, LogName};
use trunkline_runtime::health::spawn_vital;

use super::KafkaOptions;
use super::client::MetadataClient;
use super::consumer::{ConsumerError, PartitionConsumer};
use crate::{Pace, Stored};

/// The size of the records that may wait for one reader.
pub(super) const UNREAD_BYTES_MAX: usize = 8 << 20;
/// Readers come in groups, as when a cell is opened, and one new consumer serves all that come within this time.
const GATHER_FOR: Duration = Duration::from_millis(200);
/// How long readers wait for a new consumer to fetch all partitions before they depend on it. One may have no leader.
const CONNECT_TIME_MAX: Duration = Duration::from_secs(30);
/// How long a partition without readers may still be fetched.
const PRUNE_EVERY: Duration = Duration::from_secs(10);

/// A record, with its part of [`UNREAD_BYTES_MAX`].
type Unread = (Stored, OwnedSemaphorePermit);

/// The shared consumers of a log. Cheap to clone.
#[derive(Clone)]
pub struct SharedConsumers {
    options: Arc<KafkaOptions>,
    asker: MetadataClient,
    closed: watch::Receiver<bool>,
    running: Arc<Mutex<HashMap<ConsumerKey, mpsc::UnboundedSender<SubscribeRequest>>>>,
}

/// A consumer runs on the runtime of its readers, so that the call path never waits for the main runtime.
type ConsumerKey = (Pace, runtime::Id);

struct SubscribeRequest {
    partition: (LogName, Cell),
    /// Where to begin if the partition is not fetched yet.
    end: u64,
    reply: oneshot::Sender<Subscription>,
}

/// The records of a partition from an offset on, without a gap.
pub struct Subscription {
    pub from: u64,
    records: mpsc::UnboundedReceiver<Unread>,
}

impl Subscription {
    /// `None` once the subscription has ended. Cancel-safe.
    pub async fn next(&mut self) -> Option<Stored> {
        self.records.recv().await.map(|(stored, _)| stored)
    }
}

impl SharedConsumers {
    pub fn new(options: &Arc<KafkaOptions>, asker: &MetadataClient, closed: &watch::Sender<bool>) -> Self {
        Self {
            options: options.clone(),
            asker: asker.clone(),
            closed: closed.subscribe(),
            running: Arc::default(),
        }
    }

    /// Resolves once the consumer of this pace fetches the partition, whose present `end` the caller has looked up. `None` when the
    /// log is closed.
    pub async fn subscribe(&self, pace: Pace, partition: (LogName, Cell), end: u64) -> Option<Subscription> {
        let (reply, subscription) = oneshot::channel();
        let (key, request) =
            ((pace, runtime::Handle::current().id()), SubscribeRequest { partition, end, reply });
        self.running.lock().entry(key).or_insert_with(|| self.spawn(pace)).send(request).ok()?;
        subscription.await.ok()
    }

    /// Runs a consumer until the log is closed. Without readers it has no client.
    fn spawn(&self, pace: Pace) -> mpsc::UnboundedSender<SubscribeRequest> {
        let (Self { options, asker, mut closed, .. }, (sender, requests)) =
            (self.clone(), mpsc::unbounded_channel());
        let (partitions, current, former) = Default::default();
        let shared = SharedConsumer { options, asker, pace, partitions, current, former };
        spawn_vital("kafka consumer", async move {
            tokio::select! {
                biased;
                _ = closed.wait_for(|closed| *closed) => {}
                () = shared.run(requests) => {}
            }
        });
        sender
    }
}

struct SharedConsumer {
    options: Arc<KafkaOptions>,
    asker: MetadataClient,
    pace: Pace,
    partitions: BTreeMap<(LogName, Cell), Subscribers>,
    current: Option<PartitionConsumer>,
    /// Goes on fetching while the current one connects. A record counts from whichever has it first.
    former: Option<PartitionConsumer>,
}

impl SharedConsumer {
    async fn run(mut self, mut requests: mpsc::UnboundedReceiver<SubscribeRequest>) {
        loop {
            let first = match self.deliver_until(timeout(PRUNE_EVERY, requests.recv())).await {
                Ok(None) => return,
                first => first.ok().flatten(),
            };
            self.deliver_until(sleep(GATHER_FOR)).await;
            let mut replies = Vec::new();
            for it in first.into_iter().chain(std::iter::from_fn(|| requests.try_recv().ok())) {
                let begun = Subscribers { next: it.end, readers: Vec::new() };
                replies.push((it.reply, self.partitions.entry(it.partition).or_insert(begun).add()));
            }
            self.partitions.retain(|_, it| it.prune());
            if !self.partitions.keys().eq(self.current.iter().flat_map(PartitionConsumer::partitions)) {
                self.reassign().await;
            }
            replies.into_iter().for_each(|(reply, subscription)| drop(reply.send(subscription)));
        }
    }

    /// Takes a new client, because a running one may not learn of an added cell's partitions for minutes.
    async fn reassign(&mut self) {
        self.former = self.current.take();
        if !self.partitions.is_empty() {
            let next = self.partitions.iter().map(|(partition, it)| (*partition, it.next)).collect();
            let config = self.options.shared_consumer(self.pace);
            match PartitionConsumer::new(self.options.clone(), config, next, &self.asker) {
                Ok(consumer) => self.current = Some(consumer),
                Err(error) => self.fail(&ConsumerError::Client(error)),
            }
        }
        let began = Instant::now();
        while self.current.as_ref().is_some_and(|it| !it.fetches_all()) && began.elapsed() < CONNECT_TIME_MAX
        {
            self.deliver_until(sleep(GATHER_FOR)).await;
        }
        self.former = None;
    }

    async fn deliver_until<T>(&mut self, event: impl Future<Output = T>) -> T {
        tokio::select! {
            biased;
            event = event => event,
            never = self.deliver() => match never {},
        }
    }

    async fn deliver(&mut self) -> ! {
        loop {
            let read = match (&mut self.current, &mut self.former) {
                (None, _) => std::future::pending().await,
                (Some(current), None) => current.next().await,
                (Some(current), Some(former)) => tokio::select! {
                    read = current.next() => read,
                    read = former.next() => read,
                },
            };
            match read {
                Ok((partition, stored)) => {
                    if let Some(subscribers) = self.partitions.get_mut(&partition) {
                        subscribers.send(&stored);
                    }
                }
                Err(error) => self.fail(&error),
            }
            // This thread may also renew leases.
            tokio::task::coop::consume_budget().await;
        }
    }

    fn fail(&mut self, error: &ConsumerError) {
        tracing::warn!(?error, pace = ?self.pace, "a shared kafka consumer failed; its readers go on by themselves");
        (self.partitions, self.current, self.former) = Default::default();
    }
}

/// The readers of one partition.
struct Subscribers {
    next: u64,
    /// Each with the bytes that it has room for.
    readers: Vec<(mpsc::UnboundedSender<Unread>, Arc<Semaphore>)>,
}

impl Subscribers {
    fn add(&mut self) -> Subscription {
        let (sender, records) = mpsc::unbounded_channel();
        self.readers.push((sender, Arc::new(Semaphore::new(UNREAD_BYTES_MAX))));
        Subscription { from: self.next, records }
    }

    /// Forgets the readers that have gone, and returns whether any is left.
    fn prune(&mut self) -> bool {
        self.readers.retain(|(sender, _)| !sender.is_closed());
        !self.readers.is_empty()
    }

    fn send(&mut self, stored: &Stored) {
        if stored.position.0 < self.next {
            return;
        }
        self.next = stored.position.0 + 1;
        let size = u32::try_from(stored.record.size() + size_of::<Unread>()).unwrap_or(u32::MAX);
        self.readers.retain(|(sender, room)| {
            let taken = Arc::clone(room).try_acquire_many_owned(size);
            taken.is_ok_and(|taken| sender.send((stored.clone(), taken)).is_ok())
        });
    }
}
