//! Reads one partition: with a consumer of its own until it has caught up, and then from the shared one of its pace.

use std::pin::Pin;
use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use futures::future::{BoxFuture, MaybeDone, maybe_done};
use rdkafka::error::RDKafkaErrorCode as Code;
use tokio::sync::watch;
use tokio::time::Instant;
use trunkline_model::vocabulary::{Cell, LogName, Position};

use super::KafkaOptions;
use super::client::{MetadataClient, log_error};
use super::consumer::{ConsumerError, PartitionConsumer};
use super::shared_consumer::{SharedConsumers, Subscription};
use crate::{LogError, Pace, RecordStream, Stored};

/// A reader that ends sooner, as one for a single request does, never changes the shared consumer.
const SUBSCRIBE_AFTER: Duration = Duration::from_secs(1);
/// How long an unhurried reader stays one after it was set to the background. Channels does that whenever a cell's last chat ends.
const SLOW_DOWN_AFTER: Duration = Duration::from_secs(60);

/// What the readers of a log have in common. Cheap to clone.
#[derive(Clone)]
pub struct ReaderContext {
    pub options: Arc<KafkaOptions>,
    pub asker: MetadataClient,
    pub shared: SharedConsumers,
    pub closed: watch::Receiver<bool>,
}

/// A cursor in a partition.
pub struct KafkaStream {
    context: ReaderContext,
    partition: (LogName, Cell),
    pace: Pace,
    /// The next expected offset; the actual one may be higher.
    next: u64,
    source: RecordSource,
}

type PendingSubscription = MaybeDone<BoxFuture<'static, Subscription>>;

enum RecordSource {
    /// Always prompt. It reads up to the beginning of the subscription.
    Own(Box<PartitionConsumer>, PendingSubscription),
    /// With the time from which the reader leaves it for a slower one.
    Shared(Subscription, Option<Instant>),
    /// The broker has nothing at the next offset; the reason must be looked up.
    Displaced,
    /// After a record could not be read, every later call returns the same error, so that nothing is skipped.
    Failed(LogError),
}

impl KafkaStream {
    /// At an offset that is there or will come next.
    pub fn open(context: ReaderContext, partition: (LogName, Cell), next: u64) -> Result<Self, LogError> {
        let source = context.own_consumer(partition, next, Pace::Prompt)?;
        Ok(Self { context, partition, pace: Pace::Prompt, next, source })
    }

    fn leave_shared(&mut self) {
        self.source = self
            .context
            .own_consumer(self.partition, self.next, self.pace)
            .unwrap_or_else(RecordSource::Failed);
    }

    /// Waits for a record, which may have been read before, or changes the source. Cancel-safe.
    async fn step(&mut self) -> Result<Option<Stored>, LogError> {
        let (log, cell) = self.partition;
        match &mut self.source {
            RecordSource::Own(consumer, subscription) => {
                let from = Pin::new(&mut *subscription).output_mut().map(|it| it.from);
                if from.is_some_and(|from| from <= self.next)
                    && let Some(subscription) = Pin::new(&mut *subscription).take_output()
                {
                    self.source = RecordSource::Shared(subscription, None);
                    return Ok(None);
                }
                let read = tokio::select! {
                    biased;
                    read = consumer.next() => read,
                    () = subscription, if from.is_none() => return Ok(None),
                };
                self.source = match read {
                    Ok((_, stored)) => return Ok(Some(stored)),
                    Err(ConsumerError::Record(error)) => RecordSource::Failed(error),
                    Err(ConsumerError::Client(error)) => match error.rdkafka_error_code() {
                        Some(Code::AutoOffsetReset | Code::OffsetOutOfRange | Code::LogTruncation) => {
                            RecordSource::Displaced
                        }
                        _ => RecordSource::Failed(log_error(log, cell, "read the records", &error)),
                    },
                };
            }
            RecordSource::Shared(_, Some(until)) if *until <= Instant::now() => self.leave_shared(),
            RecordSource::Shared(subscription, _) => match subscription.next().await {
                None if *self.context.closed.borrow() => return Err(LogError::Closed { log, cell }),
                None => self.leave_shared(),
                stored => return Ok(stored),
            },
            RecordSource::Displaced => {
                if let Some(error) = self.context.displacement(self.partition, self.next).await {
                    self.source = RecordSource::Failed(error);
                }
            }
            RecordSource::Failed(error) => return Err(error.clone()),
        }
        Ok(None)
    }
}

#[async_trait]
impl RecordStream for KafkaStream {
    async fn next(&mut self) -> Result<Stored, LogError> {
        let ((log, cell), mut closed) = (self.partition, self.context.closed.clone());
        loop {
            let stored = tokio::select! {
                biased;
                stored = self.step() => stored?,
                _ = closed.wait_for(|closed| *closed) => return Err(LogError::Closed { log, cell }),
            };
            if let Some(stored) = stored.filter(|it| it.position.0 >= self.next) {
                self.next = stored.position.0 + 1;
                return Ok(stored);
            }
        }
    }

    fn pace(&mut self, pace: Pace) {
        let before = std::mem::replace(&mut self.pace, pace);
        if before == pace {
            return;
        }
        match &mut self.source {
            RecordSource::Own(_, subscription) => {
                *subscription = self.context.subscribe(self.partition, pace)
            }
            RecordSource::Shared(_, until) if (before, pace) == (Pace::Unhurried, Pace::Background) => {
                *until = Some(Instant::now() + SLOW_DOWN_AFTER);
            }
            RecordSource::Shared(_, until @ Some(_)) if pace == Pace::Unhurried => *until = None,
            // A take-over cannot wait until the other shared consumer has the partition.
            RecordSource::Shared(..) => self.leave_shared(),
            RecordSource::Displaced | RecordSource::Failed(_) => {}
        }
    }
}

impl ReaderContext {
    fn own_consumer(
        &self,
        partition: (LogName, Cell),
        next: u64,
        pace: Pace,
    ) -> Result<RecordSource, LogError> {
        let Self { options, asker, .. } = self;
        let consumer =
            PartitionConsumer::new(options.clone(), options.consumer(), [(partition, next)].into(), asker)
                .map_err(|error| log_error(partition.0, partition.1, "begin a reader", &error))?;
        Ok(RecordSource::Own(Box::new(consumer), self.subscribe(partition, pace)))
    }

    fn subscribe(&self, (log, cell): (LogName, Cell), pace: Pace) -> PendingSubscription {
        let Self { options, asker, shared, .. } = self.clone();
        maybe_done(Box::pin(async move {
            loop {
                tokio::time::sleep(SUBSCRIBE_AFTER).await;
                if let Ok((_, end)) = asker.offsets(&options.topic(log), cell).await
                    && let Some(subscription) = shared.subscribe(pace, (log, cell), end).await
                {
                    return subscription;
                }
            }
        }))
    }

    /// Why there is nothing at `next`; `None` when the broker does not say for now.
    async fn displacement(&self, (log, cell): (LogName, Cell), next: u64) -> Option<LogError> {
        let after = Position(next.saturating_sub(1));
        match self.asker.offsets(&self.options.topic(log), cell).await {
            Ok((low, _)) if next < low => Some(LogError::Gone { log, cell, after }),
            Ok((low, high)) => {
                let end = (low < high).then(|| Position(high - 1));
                Some(LogError::NoSuchPosition { log, cell, position: after, end })
            }
            Err(error) => {
                tracing::debug!(%error, "could not ask why an offset is not there");
                None
            }
        }
    }
}

#[cfg(test)]
mod tests;
