//! A consumer of fixed partitions. It replaces its client when that has lost its way to the brokers.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use futures::FutureExt as _;
use rdkafka::consumer::{Consumer, StreamConsumer};
use rdkafka::error::KafkaError;
use rdkafka::message::Message;
use rdkafka::{ClientConfig, Offset, TopicPartitionList};
use tokio::sync::watch;
use tokio::time::{Instant, sleep_until};
use trunkline_model::vocabulary::{Cell, LogName, Position};

use super::client::{ErrorRecorder, MetadataClient, locks_out, partition_of, passes, unknown};
use super::{KafkaOptions, threads, wire};
use crate::{LogError, Stored};

/// The minimum interval between replacements of a stuck client. One that the brokers refuse reads its certificate only at
/// creation, and that may have been renewed. One that got "unknown topic" once, as from a broker that has just started, does not
/// ask again for minutes.
const REPLACED_EVERY: Duration = Duration::from_secs(10);

const RETRY_AFTER: Duration = Duration::from_secs(1);

/// The next expected offset of each partition; the actual one may be higher.
pub type Offsets = BTreeMap<(LogName, Cell), u64>;

pub type PartitionRecord = ((LogName, Cell), Stored);

/// Why a consumer cannot go on.
#[derive(Debug)]
pub enum ConsumerError {
    /// The client does not say which partition it concerns.
    Client(KafkaError),
    Record(LogError),
}

pub struct PartitionConsumer {
    options: Arc<KafkaOptions>,
    config: ClientConfig,
    next: Offsets,
    /// `None` only while it is made or dropped.
    client: Option<StreamConsumer<ErrorRecorder>>,
    made_at: Instant,
    departures: watch::Receiver<BTreeSet<i32>>,
}

impl PartitionConsumer {
    pub fn new(
        options: Arc<KafkaOptions>,
        config: ClientConfig,
        next: Offsets,
        asker: &MetadataClient,
    ) -> Result<Self, KafkaError> {
        let (made_at, departures) = (Instant::now(), asker.departures());
        let mut consumer = Self { options, config, next, client: None, made_at, departures };
        consumer.connect()?;
        Ok(consumer)
    }

    pub fn partitions(&self) -> impl Iterator<Item = &(LogName, Cell)> {
        self.next.keys()
    }

    /// Whether the brokers have answered a fetch of each partition. It is known up to two seconds later.
    pub fn fetches_all(&self) -> bool {
        self.client.as_ref().is_some_and(|it| it.context().fetched_count() >= self.next.len())
    }

    /// The next record of any of its partitions. Waits out an outage. Cancel-safe.
    pub async fn next(&mut self) -> Result<PartitionRecord, ConsumerError> {
        loop {
            let client = self.client.as_ref().ok_or(ConsumerError::Client(KafkaError::Canceled))?;
            // The pause bounds the attempts when no new client can be made.
            let retry_at = self.made_at + RETRY_AFTER;
            let lost = client.context().lost_brokers().then(|()| sleep_until(retry_at));
            let error = tokio::select! {
                biased;
                received = client.recv() => match received {
                    Ok(message) => match unread(&self.options, &mut self.next, &message) {
                        Some(read) => return read.map_err(ConsumerError::Record),
                        None => continue,
                    },
                    Err(error) => Some(error),
                },
                () = lost => None,
                Ok(()) = self.departures.changed() => None,
            };
            let stuck = match error {
                None => true,
                // The topic was there when the log was opened.
                Some(error) if passes(&error) || unknown(&error) => {
                    tracing::debug!(%error, "kafka reader waits");
                    (locks_out(&error) || unknown(&error)) && self.made_at.elapsed() > REPLACED_EVERY
                }
                Some(error) => return Err(ConsumerError::Client(error)),
            };
            if stuck && let Err(error) = self.connect() {
                tracing::warn!(%error, "a kafka reader could not be replaced");
            }
        }
    }

    /// Goes on with a new client at the same offsets.
    fn connect(&mut self) -> Result<(), KafkaError> {
        self.departures.mark_unchanged();
        self.made_at = Instant::now();
        let client: StreamConsumer<ErrorRecorder> = self.config.create_with_context(self.options.voice())?;
        let mut assignment = TopicPartitionList::new();
        for ((log, cell), next) in &self.next {
            let offset = Offset::Offset(i64::try_from(*next).unwrap_or(i64::MAX));
            assignment.add_partition_offset(&self.options.topic(*log), partition_of(*cell), offset)?;
        }
        client.assign(&assignment)?;
        self.close();
        self.client = Some(client);
        Ok(())
    }

    /// Closes the client without waiting for it, because closing is slow.
    fn close(&mut self) {
        if let Some(client) = self.client.take()
            && let Err(error) = threads::start("kafka-reader-end", move || drop(client))
        {
            tracing::warn!(%error, "could not end a kafka consumer aside");
        }
    }
}

impl Drop for PartitionConsumer {
    fn drop(&mut self) {
        self.close();
    }
}

/// Decodes a message and moves its partition's offset on; `None` if it was read before.
fn unread(
    options: &KafkaOptions,
    offsets: &mut Offsets,
    message: &impl Message,
) -> Option<Result<PartitionRecord, LogError>> {
    let log = LogName::parse(message.topic().strip_prefix(&options.topic_prefix)?)?;
    let (cell, position) =
        (Cell(message.partition().unsigned_abs()), Position(message.offset().max(0) as u64));
    *offsets.get_mut(&(log, cell)).filter(|next| **next <= position.0)? = position.0 + 1;
    let record =
        wire::record(message).map_err(|reason| LogError::Undecodable { log, cell, position, reason });
    Some(record.map(|record| ((log, cell), Stored { position, record })))
}

#[cfg(test)]
mod tests;
