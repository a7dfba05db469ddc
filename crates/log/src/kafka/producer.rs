//! The producer of one partition, and a connected spare for the next partition that needs one.

use std::sync::{Arc, OnceLock, Weak};
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use rdkafka::ClientContext;
use rdkafka::client::OAuthToken;
use rdkafka::config::RDKafkaLogLevel;
use rdkafka::error::KafkaError;
use rdkafka::message::Message;
use rdkafka::producer::{BaseProducer, DeliveryResult, Producer, ProducerContext, PurgeConfig};

use super::KafkaOptions;
use super::client::ErrorRecorder;
use super::partition::Partition;
use super::threads;

/// A shared producer. A thread polls its delivery reports while any handle exists, and then closes it.
pub type ProducerHandle = Arc<BaseProducer<Reports>>;

/// How long the thread of delivery reports polls before it checks whether the producer is still in use. The client busy-waits in the
/// last millisecond of it: with the 100 ms of the library's own thread each producer takes a hundredth of a core for nothing.
const LISTEN: Duration = Duration::from_secs(2);
/// The same for a recently created producer: a command exits soon, and waits for its producers.
const LISTEN_YOUNG: Duration = Duration::from_millis(50);
const YOUNG_FOR: Duration = Duration::from_secs(10);

/// The receiver of a producer's delivery reports.
#[derive(Default)]
pub struct Reports {
    /// Set once, when the producer gets its partition.
    partition: OnceLock<Weak<Partition>>,
    pub voice: ErrorRecorder,
}

/// A connected producer that already has its id from the brokers, so that the next owner of a partition need not wait for that: a
/// new one takes half a second, since librdkafka asks for the id before it is connected and again 500 ms later.
pub struct SpareProducer {
    options: Arc<KafkaOptions>,
    line: Mutex<Option<ProducerHandle>>,
}

impl SpareProducer {
    /// Creates the spare, which starts to connect.
    pub fn new(options: Arc<KafkaOptions>) -> Result<Self, KafkaError> {
        let line = Mutex::new(Some(line(&options)?));
        Ok(Self { options, line })
    }

    /// The producer for a partition; another one takes its place.
    pub fn take(&self, partition: &Arc<Partition>) -> Result<ProducerHandle, KafkaError> {
        let next = line(&self.options)?;
        let taken = self.line.lock().replace(next).filter(|line| !has_lost_brokers(line));
        let line = taken.map_or_else(|| line(&self.options), Ok)?;
        // A producer is taken only once, so its partition is not set yet.
        let _ = line.client().context().partition.set(Arc::downgrade(partition));
        Ok(line)
    }

    /// Replaces the spare. Without one, [`Self::take`] makes a producer or reports why it cannot.
    pub fn renew(&self) {
        let next = line(&self.options).ok();
        *self.line.lock() = next;
    }
}

impl Drop for SpareProducer {
    fn drop(&mut self) {
        if let Some(line) = self.line.lock().take() {
            give_up(&line);
        }
    }
}

fn line(options: &KafkaOptions) -> Result<ProducerHandle, KafkaError> {
    let line: ProducerHandle = Arc::new(
        options.producer().create_with_context(Reports { voice: options.voice(), ..Reports::default() })?,
    );
    let producer = line.clone();
    let thread = threads::start("kafka-reports", move || {
        let began = Instant::now();
        // Once this thread holds the last reference, no other thread can obtain one.
        while Arc::strong_count(&producer) > 1 {
            producer.poll(if began.elapsed() < YOUNG_FOR { LISTEN_YOUNG } else { LISTEN });
        }
    });
    thread
        .map(|_| line)
        .map_err(|error| KafkaError::ClientCreation(format!("no thread for its reports: {error}")))
}

pub fn has_lost_brokers(line: &ProducerHandle) -> bool {
    line.client().context().voice.has_lost_brokers()
}

/// Purges a producer at once, so that it sends nothing more. Its delivery-report thread closes it.
pub fn give_up(line: &ProducerHandle) {
    line.purge(PurgeConfig::default().queue().inflight().non_blocking());
}

impl ClientContext for Reports {
    const ENABLE_REFRESH_OAUTH_TOKEN: bool = true;

    fn log(&self, level: RDKafkaLogLevel, facility: &str, message: &str) {
        self.voice.log(level, facility, message);
    }

    fn stats_raw(&self, json: &[u8]) {
        self.voice.stats_raw(json);
    }

    fn error(&self, error: KafkaError, reason: &str) {
        self.voice.error(error, reason);
    }

    fn generate_oauth_token(&self, config: Option<&str>) -> Result<OAuthToken, Box<dyn std::error::Error>> {
        self.voice.generate_oauth_token(config)
    }
}

impl ProducerContext for Reports {
    type DeliveryOpaque = usize;

    fn delivery(&self, result: &DeliveryResult<'_>, number: usize) {
        let Some(partition) = self.partition.get().and_then(Weak::upgrade) else { return };
        match result {
            Ok(message) => partition.report(number, Ok(message.offset())),
            Err((error, _)) => partition.report(number, Err(error.clone())),
        }
    }
}
