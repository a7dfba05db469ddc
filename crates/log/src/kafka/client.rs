//! The parts that all Kafka clients here share: their log output, and their requests to the brokers.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use rdkafka::ClientContext;
use rdkafka::client::OAuthToken;
use rdkafka::config::RDKafkaLogLevel;
use rdkafka::consumer::{BaseConsumer, Consumer, ConsumerContext};
use rdkafka::error::{KafkaError, RDKafkaErrorCode as Code};
use rdkafka::metadata::Metadata;
use tokio::sync::watch;
use trunkline_model::vocabulary::{Cell, LogName};
use trunkline_runtime::retry::Backoff;

use super::token::TokenFile;
use super::{KafkaOpenError, KafkaOptions};
use crate::LogError;

/// How long a topic may be unknown to a broker after it was made.
const PROPAGATION: Duration = Duration::from_secs(2);

const BACKOFF: Backoff = Backoff::doubling(Duration::from_millis(50), Duration::from_millis(400));

const PROBE_TIME_MAX: Duration = Duration::from_secs(2);

/// The most events polled from the metadata client at a time. Each poll takes a microsecond.
const WORDS_MAX: usize = 100;

/// How long a certificate, password or token error hides the errors that follow from it.
const EXPLAINS_FOR: Duration = Duration::from_secs(10);

/// The minimum interval between replacements of a client that fails to authenticate.
const SIGN_IN_EVERY: Duration = Duration::from_secs(5);

/// After this many statistics in a row without a broker, a client has lost them for good. One may fall into a re-bootstrap.
const BROKERLESS_COUNT_MIN: u32 = 2;

/// Records a client's last error, to explain a timeout that has no other cause, and whether it has lost its brokers. Also presents
/// the client's token to the brokers.
#[derive(Debug, Clone, Default)]
pub struct ErrorRecorder {
    said: Arc<Mutex<Option<ClientError>>>,
    /// How many of the latest statistics named no broker.
    brokerless_count: watch::Sender<u32>,
    fetched_count: Arc<AtomicUsize>,
    token: Option<TokenFile>,
}

#[derive(Debug, Clone)]
struct ClientError {
    words: String,
    at: Instant,
    /// The brokers do not accept the client's certificate, password or token, or the client not theirs.
    locked_out: bool,
}

impl ErrorRecorder {
    /// For a client that authenticates with this token, if any.
    pub fn with_token(token: Option<TokenFile>) -> Self {
        Self { token, ..Self::default() }
    }

    /// Whether the client knows no broker's address, and must be replaced. The last broker that stops answers with an empty list of
    /// brokers. librdkafka then forgets them all, and may cancel its own re-bootstrap (its issue 5301). It reports no error.
    pub fn has_lost_brokers(&self) -> bool {
        *self.brokerless_count.borrow() >= BROKERLESS_COUNT_MIN
    }

    /// Resolves when [`Self::has_lost_brokers`]. Cancel-safe.
    pub async fn lost_brokers(&self) {
        drop(self.brokerless_count.subscribe().wait_for(|count| *count >= BROKERLESS_COUNT_MIN).await);
    }

    /// The number of partitions whose end a consumer has learnt from a fetch, by its latest statistics.
    pub fn fetched_count(&self) -> usize {
        self.fetched_count.load(Ordering::Relaxed)
    }

    /// The client's last error, as `: text`; empty when there was none.
    pub fn last(&self) -> String {
        let said = self.said.lock();
        said.as_ref().map_or_else(String::new, |complaint| format!(": {}", complaint.words))
    }

    fn forget(&self) {
        *self.said.lock() = None;
    }

    /// Whether the last error was about a certificate, a password or a token.
    fn locked_out(&self) -> bool {
        let said = self.said.lock();
        said.as_ref().is_some_and(|complaint| complaint.locked_out)
    }
}

impl ClientContext for ErrorRecorder {
    const ENABLE_REFRESH_OAUTH_TOKEN: bool = true;

    fn log(&self, _: RDKafkaLogLevel, facility: &str, message: &str) {
        tracing::debug!(facility, message, "kafka client");
    }

    fn stats_raw(&self, json: &[u8]) {
        // A broker's other sources are `internal` and `logical`, which have no address of their own.
        let json = String::from_utf8_lossy(json);
        let known = json.contains(r#""learned""#) || json.contains(r#""configured""#);
        self.brokerless_count.send_if_modified(|count| {
            *count = if known { 0 } else { count.saturating_add(1) };
            !known
        });
        let ends = json.split(r#""hi_offset":"#).skip(1).filter(|it| !it.starts_with('-'));
        self.fetched_count.store(ends.count(), Ordering::Relaxed);
    }

    fn error(&self, error: KafkaError, reason: &str) {
        let mut said = self.said.lock();
        let words = if reason.is_empty() { error.to_string() } else { reason.to_owned() };
        // Not for the operator: there are many clients, and each reports several errors at every attempt to reconnect. The log's
        // monitor reports the outage once ([`super::KafkaLog::trouble`]).
        tracing::debug!(reason = %words, "kafka client is in trouble");
        let locked_out = locks_out(&error);
        // `all brokers are down` follows, and is less informative.
        let explained = |before: &ClientError| before.locked_out && before.at.elapsed() < EXPLAINS_FOR;
        if locked_out || !said.as_ref().is_some_and(explained) {
            *said = Some(ClientError { words, at: Instant::now(), locked_out });
        }
    }

    fn generate_oauth_token(&self, _: Option<&str>) -> Result<OAuthToken, Box<dyn std::error::Error>> {
        TokenFile::read(self.token.as_ref())
    }
}

impl ConsumerContext for ErrorRecorder {}

/// Queries brokers for topics and offsets. The calls block, so each runs on a thread of its own.
#[derive(Clone)]
pub struct MetadataClient {
    client: Arc<Mutex<AskingClient>>,
    options: Arc<KafkaOptions>,
    /// The ids of the brokers at the last probe. Receivers are notified only when one has left.
    brokers: watch::Sender<BTreeSet<i32>>,
}

#[derive(Clone)]
struct AskingClient {
    consumer: Arc<BaseConsumer<ErrorRecorder>>,
    voice: ErrorRecorder,
    made_at: Instant,
    answered: Arc<AtomicBool>,
}

impl AskingClient {
    fn new(options: &KafkaOptions) -> Result<Self, KafkaError> {
        let voice = options.voice();
        let mut config = options.client();
        config.set("isolation.level", "read_committed").set("allow.auto.create.topics", "false");
        let consumer = Arc::new(config.create_with_context(voice.clone())?);
        Ok(Self { consumer, voice, made_at: Instant::now(), answered: Arc::default() })
    }
}

impl MetadataClient {
    /// Creates the client without contacting a broker.
    pub fn new(options: &KafkaOptions) -> Result<Self, KafkaOpenError> {
        let client = AskingClient::new(options).map_err(client_error)?;
        let (client, options) = (Arc::new(Mutex::new(client)), Arc::new(options.clone()));
        Ok(Self { client, options, brokers: watch::Sender::default() })
    }

    /// Changes when [`Self::leaderless`] finds that a broker has left the cluster. Clients made before that must be replaced. A
    /// broker whose machine vanished closes no connection, so each of them would find out by a timeout at its next request, and
    /// those timeouts add up along a call's way.
    pub fn departures(&self) -> watch::Receiver<BTreeSet<i32>> {
        self.brokers.subscribe()
    }

    /// The first retained offset, and the one after the last durable, committed record.
    pub async fn offsets(&self, topic: &str, cell: Cell) -> Result<(u64, u64), KafkaError> {
        let (asked, partition) = (Instant::now(), partition_of(cell));
        let attempt = || {
            let topic = topic.to_owned();
            let mut departures = self.departures();
            let answer = self.ask(move |asker, deadline| {
                asker.fetch_watermarks(&topic, partition, deadline).map_err(|error| match unknown(&error) {
                    true => why_unknown(asker, &topic, partition, error),
                    false => error,
                })
            });
            async move {
                tokio::select! {
                    answer = answer => answer,
                    _ = departures.changed() => Err(KafkaError::MetadataFetch(Code::NodeUpdate)),
                }
            }
        };
        // A broker may not know yet of a topic that was just created, or that it is its leader.
        let deadline = self.options.answer_deadline;
        let patience = |error: &KafkaError| if passes(error) { deadline } else { PROPAGATION.min(deadline) };
        let (low, high) = BACKOFF.retry(attempt, |error| asked.elapsed() < patience(error)).await?;
        // Offsets of a broker are never below zero.
        Ok((low.max(0) as u64, high.max(0) as u64))
    }

    /// Brokers and all topics.
    pub async fn metadata(&self, options: &KafkaOptions) -> Result<Metadata, KafkaOpenError> {
        let answer = self.ask(|asker, deadline| asker.fetch_metadata(None, deadline)).await;
        answer.map_err(|error| KafkaOpenError::Unreachable {
            brokers: options.brokers.clone(),
            reason: format!("{}{}", words(&error), self.complaint()),
        })
    }

    /// The client's last error, as `: text`.
    pub fn complaint(&self) -> String {
        self.client().voice.last()
    }

    /// The first partition of these topics without a leader, as `topic/partition`, or the first missing topic. A quick probe: a
    /// broker that does not answer within two seconds counts as down.
    pub async fn leaderless(&self, topics: Vec<String>) -> Result<Option<String>, KafkaError> {
        let client = self.clone();
        self.ask(move |asker, deadline| {
            let there = asker.fetch_metadata(None, deadline.min(PROBE_TIME_MAX))?;
            client.note_brokers(&there);
            let missing =
                topics.iter().find(|name| !there.topics().iter().any(|it| it.name() == name.as_str()));
            if let Some(missing) = missing {
                return Ok(Some(missing.clone()));
            }
            let ours = there.topics().iter().filter(|topic| topics.iter().any(|name| name == topic.name()));
            let mut partitions =
                ours.flat_map(|topic| topic.partitions().iter().map(move |it| (topic.name(), it)));
            let leaderless = partitions.find(|(_, partition)| partition.leader() < 0);
            Ok(leaderless.map(|(name, partition)| format!("{name}/{}", partition.id())))
        })
        .await
    }

    fn note_brokers(&self, metadata: &Metadata) {
        let present: BTreeSet<i32> = metadata.brokers().iter().map(|broker| broker.id()).collect();
        let left: Vec<i32> = self.brokers.borrow().difference(&present).copied().collect();
        if !left.is_empty() {
            tracing::info!(brokers = ?left, "kafka brokers have left the cluster");
            // First, so that a question that is asked again gets the new client.
            self.replace(&mut self.client.lock());
        }
        self.brokers.send_if_modified(|brokers| {
            *brokers = present;
            !left.is_empty()
        });
    }

    async fn ask<T: Send + 'static>(
        &self,
        question: impl Fn(&BaseConsumer<ErrorRecorder>, Duration) -> Result<T, KafkaError> + Send + 'static,
    ) -> Result<T, KafkaError> {
        let (asker, deadline) = (self.clone(), self.options.answer_deadline);
        let answer = tokio::task::spawn_blocking(move || {
            let AskingClient { consumer, voice, answered, .. } = asker.client();
            // Polls the client's events, which nothing else does; it may need its token before it can connect. A log event looks
            // like an empty queue here, so it polls a number of times.
            let listen = || (0..WORDS_MAX).for_each(|_| drop(consumer.poll(Duration::ZERO)));
            listen();
            let answer = question(&consumer, deadline);
            listen();
            match &answer {
                Ok(_) => {
                    voice.forget();
                    answered.store(true, Ordering::Relaxed);
                }
                Err(error) => asker.replace_if_stuck(&consumer, error),
            }
            answer
        });
        answer.await.unwrap_or(Err(KafkaError::Canceled))
    }

    fn client(&self) -> AskingClient {
        self.client.lock().clone()
    }

    /// Replaces a client that has lost its brokers, or fails to authenticate: it reads its certificate only at creation, and that may
    /// have been renewed. Also one whose broker has fallen silent, because librdkafka keeps asking the broker that it used last. A
    /// client that never had an answer tries all brokers by itself, and may only need longer to connect.
    fn replace_if_stuck(&self, asked: &Arc<BaseConsumer<ErrorRecorder>>, error: &KafkaError) {
        let mut client = self.client.lock();
        let locked_out = client.voice.locked_out() && client.made_at.elapsed() >= SIGN_IN_EVERY;
        let silent = error.rdkafka_error_code() == Some(Code::OperationTimedOut)
            && Arc::ptr_eq(asked, &client.consumer)
            && client.answered.load(Ordering::Relaxed);
        if locked_out || silent || client.voice.has_lost_brokers() {
            self.replace(&mut client);
        }
    }

    fn replace(&self, client: &mut AskingClient) {
        match AskingClient::new(&self.options) {
            Ok(next) => {
                // The new client keeps the last error until it has one of its own.
                let said = client.voice.said.lock().clone();
                *next.voice.said.lock() = said;
                *client = next;
            }
            Err(error) => tracing::debug!(%error, "could not replace a kafka client"),
        }
    }
}

pub fn partition_of(cell: Cell) -> i32 {
    i32::try_from(cell.0).unwrap_or(i32::MAX)
}

/// Converts a client error to a `LogError`.
pub fn log_error(log: LogName, cell: Cell, action: &'static str, error: &KafkaError) -> LogError {
    match unknown(error) {
        true => LogError::UnknownPartition { log, cell },
        false => LogError::Io { log, cell, action, reason: words(error) },
    }
}

/// Whether the client says that there is no such partition.
pub fn unknown(error: &KafkaError) -> bool {
    matches!(
        error.rdkafka_error_code(),
        Some(Code::UnknownTopicOrPartition | Code::UnknownPartition | Code::UnknownTopic)
    )
}

/// Asks the brokers whether a partition exists that the client reports as unknown. librdkafka reports the same for a leaderless
/// partition, and caches that until the next metadata refresh, which this triggers.
fn why_unknown(
    client: &BaseConsumer<ErrorRecorder>,
    topic: &str,
    partition: i32,
    error: KafkaError,
) -> KafkaError {
    let there = match client.fetch_metadata(None, PROBE_TIME_MAX) {
        Ok(there) => there,
        Err(unanswered) => return unanswered,
    };
    let found = there.topics().iter().find(|it| it.name() == topic);
    match found.is_some_and(|it| it.partitions().iter().any(|it| it.id() == partition)) {
        true => KafkaError::MetadataFetch(Code::LeaderNotAvailable),
        false => error,
    }
}

/// Converts a client error to a `KafkaOpenError`.
pub fn client_error(error: KafkaError) -> KafkaOpenError {
    match error {
        KafkaError::ClientConfig(_, reason, name, value) => {
            KafkaOpenError::BadOptions { reason: format!("{name} = {value}: {reason}") }
        }
        error => KafkaOpenError::Client { reason: words(&error) },
    }
}

/// The error's message, without the names of its kinds.
pub fn words(error: &KafkaError) -> String {
    error.rdkafka_error_code().map_or_else(|| error.to_string(), |code| code.to_string())
}

/// Whether authentication failed, on either side: certificate, password or token. A broker that is stopping or starting causes
/// this too.
pub fn locks_out(error: &KafkaError) -> bool {
    matches!(
        error.rdkafka_error_code(),
        Some(Code::SSL | Code::Authentication | Code::SaslAuthenticationFailed)
    )
}

/// Whether the error clears by itself or after a fix outside this process: leaders move, brokers return, certificates are
/// renewed.
pub fn passes(error: &KafkaError) -> bool {
    locks_out(error)
        || matches!(
            error.rdkafka_error_code(),
            Some(
                Code::AllBrokersDown
                | Code::BrokerTransportFailure
                | Code::Resolve
                | Code::OperationTimedOut
                | Code::RequestTimedOut
                | Code::TimedOutQueue
                | Code::Retry
                | Code::NotLeaderForPartition
                | Code::LeaderNotAvailable
                | Code::ReplicaNotAvailable
                | Code::FencedLeaderEpoch
                | Code::UnknownLeaderEpoch
                | Code::OffsetNotAvailable
                | Code::NetworkException
                | Code::KafkaStorageError
                | Code::NodeUpdate
                | Code::DestroyBroker
                // Concerns the consumer group, which is never joined.
                | Code::GroupAuthorizationFailed
                | Code::CoordinatorNotAvailable
                | Code::NotCoordinator
                | Code::CoordinatorLoadInProgress
                | Code::WaitingForCoordinator
            )
        )
}
