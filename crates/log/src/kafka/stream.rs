//! Reads one partition.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use futures::FutureExt as _;
use rdkafka::consumer::{Consumer, StreamConsumer};
use rdkafka::error::{KafkaError, RDKafkaErrorCode as Code};
use rdkafka::message::Message;
use rdkafka::{Offset, TopicPartitionList};
use tokio::sync::watch;
use tokio::time::{Instant, sleep_until};
use trunkline_model::vocabulary::{Cell, LogName, Position};
use trunkline_runtime::clock::aligned;

use super::client::{ErrorRecorder, MetadataClient, locks_out, log_error, partition_of, passes, unknown};
use super::{KafkaOptions, threads, wire};
use crate::{LogError, Pace, RecordStream, Stored};

const READ: &str = "read the records";

/// The minimum interval between replacements of a stuck consumer. One that the brokers refuse reads its certificate only at
/// creation, and that may have been renewed. One that got "unknown topic" once, as from a broker that has just started, does not
/// ask again for minutes.
const REPLACED_EVERY: Duration = Duration::from_secs(10);

const RETRY_AFTER: Duration = Duration::from_secs(1);

/// A consumer that begins at an offset.
fn consumer(
    options: &KafkaOptions,
    topic: &str,
    cell: Cell,
    next: u64,
    pace: Pace,
) -> Result<StreamConsumer<ErrorRecorder>, KafkaError> {
    let consumer: StreamConsumer<ErrorRecorder> =
        options.consumer(pace).create_with_context(options.voice())?;
    let mut assignment = TopicPartitionList::new();
    let offset = Offset::Offset(i64::try_from(next).unwrap_or(i64::MAX));
    assignment.add_partition_offset(topic, partition_of(cell), offset)?;
    consumer.assign(&assignment)?;
    Ok(consumer)
}

/// A cursor in a partition, with a consumer of its own.
pub struct KafkaStream {
    log: LogName,
    cell: Cell,
    options: Arc<KafkaOptions>,
    topic: String,
    pace: Pace,
    /// Until when an unhurried reader that has caught up does not poll. The first new data waits in the client, which fetches
    /// nothing more meanwhile.
    rests_until: Option<Instant>,
    /// `None` only while it is dropped.
    consumer: Option<StreamConsumer<ErrorRecorder>>,
    consumer_made_at: Instant,
    asker: MetadataClient,
    departures: watch::Receiver<BTreeSet<i32>>,
    closed: watch::Receiver<bool>,
    /// The next expected offset; the actual one may be higher.
    next: u64,
    /// The broker has nothing at `next`; the reason must be looked up.
    displaced: bool,
    /// After a record could not be read, every later call returns the same error, so that nothing is skipped.
    stopped: Option<LogError>,
}

impl KafkaStream {
    /// At an offset that is there or will come next.
    pub fn open(
        options: Arc<KafkaOptions>,
        (log, cell): (LogName, Cell),
        next: u64,
        asker: MetadataClient,
        closed: watch::Receiver<bool>,
    ) -> Result<Self, KafkaError> {
        let (topic, pace, departures) = (options.topic(log), Pace::Prompt, asker.departures());
        let consumer = Some(consumer(&options, &topic, cell, next, pace)?);
        let (displaced, stopped, rests_until) = (false, None, None);
        Ok(Self {
            log,
            cell,
            options,
            topic,
            pace,
            rests_until,
            consumer,
            consumer_made_at: Instant::now(),
            asker,
            departures,
            closed,
            next,
            displaced,
            stopped,
        })
    }

    /// Closes the consumer without waiting for it, because closing is slow.
    fn end(&mut self) {
        if let Some(consumer) = self.consumer.take()
            && let Err(error) = threads::start("kafka-reader-end", move || drop(consumer))
        {
            tracing::warn!(%error, "could not end a kafka consumer aside");
        }
    }

    /// Replaces the consumer by a new one at the same offset.
    fn replace(&mut self, pace: Pace) {
        self.departures.mark_unchanged();
        self.consumer_made_at = Instant::now();
        match consumer(&self.options, &self.topic, self.cell, self.next, pace) {
            Ok(consumer) => {
                self.end();
                (self.consumer, self.pace) = (Some(consumer), pace);
            }
            Err(error) => {
                tracing::warn!(log = %self.log, %error, ?pace, "a kafka reader could not be replaced")
            }
        }
    }

    fn stop(&mut self, error: LogError) -> LogError {
        self.stopped = Some(error.clone());
        error
    }

    /// Why there is nothing at `next`; `None` when the broker does not say for now.
    async fn displacement(&self) -> Option<LogError> {
        let (log, cell, next) = (self.log, self.cell, self.next);
        let after = Position(next.saturating_sub(1));
        match self.asker.offsets(&self.topic, cell).await {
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

#[async_trait]
impl RecordStream for KafkaStream {
    async fn next(&mut self) -> Result<Stored, LogError> {
        let (log, cell) = (self.log, self.cell);
        loop {
            if let Some(error) = &self.stopped {
                return Err(error.clone());
            }
            if self.displaced {
                if let Some(error) = self.displacement().await {
                    return Err(self.stop(error));
                }
                continue;
            }
            let Some(consumer) = &self.consumer else { return Err(LogError::Closed { log, cell }) };
            let voice = consumer.context();
            let received = match (self.pace.interval(), self.rests_until) {
                (Some(_), Some(until)) => {
                    tokio::select! {
                        biased;
                        () = sleep_until(until) => self.rests_until = None,
                        _ = self.closed.wait_for(|closed| *closed) => return Err(LogError::Closed { log, cell }),
                    }
                    continue;
                }
                (Some(interval), None) => match consumer.recv().now_or_never() {
                    Some(received) => received,
                    None => {
                        if voice.has_lost_brokers() || self.departures.has_changed().is_ok_and(|left| left) {
                            self.replace(self.pace);
                        }
                        self.rests_until = Some(aligned(Instant::now(), interval));
                        continue;
                    }
                },
                (None, _) => {
                    // The pause bounds the attempts when no new consumer can be made.
                    let lost = async {
                        tokio::join!(voice.lost_brokers(), sleep_until(self.consumer_made_at + RETRY_AFTER))
                    };
                    let received = tokio::select! {
                        biased;
                        received = consumer.recv() => Some(received),
                        _ = self.closed.wait_for(|closed| *closed) => return Err(LogError::Closed { log, cell }),
                        _ = lost => None,
                        Ok(()) = self.departures.changed() => None,
                    };
                    let Some(received) = received else {
                        self.replace(self.pace);
                        continue;
                    };
                    received
                }
            };
            match received {
                Ok(message) => {
                    let offset = message.offset().max(0) as u64;
                    if offset < self.next {
                        continue;
                    }
                    let position = Position(offset);
                    match wire::record(&message) {
                        Ok(record) => {
                            self.next = offset + 1;
                            return Ok(Stored { position, record });
                        }
                        Err(reason) => {
                            drop(message);
                            return Err(self.stop(LogError::Undecodable { log, cell, position, reason }));
                        }
                    }
                }
                Err(error) => match error.rdkafka_error_code() {
                    Some(Code::AutoOffsetReset | Code::OffsetOutOfRange | Code::LogTruncation) => {
                        self.displaced = true;
                    }
                    // The topic was there when the log was opened.
                    _ if passes(&error) || unknown(&error) => {
                        tracing::debug!(%error, "kafka reader waits");
                        let stuck = locks_out(&error) || unknown(&error);
                        if stuck && self.consumer_made_at.elapsed() > REPLACED_EVERY {
                            self.replace(self.pace);
                        }
                    }
                    _ => return Err(self.stop(log_error(log, cell, READ, &error))),
                },
            }
        }
    }

    /// Whether a consumer is prompt is fixed, so a new one continues at the same offset.
    fn pace(&mut self, pace: Pace) {
        match (pace == Pace::Prompt) == (self.pace == Pace::Prompt) {
            true => self.pace = pace,
            false => self.replace(pace),
        }
    }
}

impl Drop for KafkaStream {
    fn drop(&mut self) {
        self.end();
    }
}

#[cfg(test)]
mod tests;
