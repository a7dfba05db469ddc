//! The options of the log on Kafka: how to reach it, and its limits.

use std::collections::BTreeMap;
use std::time::Duration;

use rdkafka::ClientConfig;
use rdkafka::config::RDKafkaLogLevel;
use trunkline_model::vocabulary::LogName;

use super::KafkaOpenError;
use super::client::ErrorRecorder;
use super::token::{self, TokenFile};
use crate::Pace;

/// The client settings that an operator may add: they affect the connection, never the log's guarantees.
const OPEN_SETTINGS: [&str; 9] = [
    "security.protocol",
    "sasl.",
    "ssl.",
    "https.",
    "socket.",
    "client.rack",
    "reconnect.backoff.",
    "broker.address.",
    "connections.max.idle.ms",
];

/// An upper bound on the overhead of a batch and of Kafka's headers, in bytes.
pub(super) const OVERHEAD_BYTES: usize = 64 * 1024;

/// How the log of a cluster on Kafka is opened.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct KafkaOptions {
    /// The bootstrap brokers, as `HOST:PORT,HOST:PORT`.
    pub brokers: String,
    /// The Trunkline cluster that the topics belong to: one line of text, minted once. Topics of another are refused.
    pub cluster: String,
    /// Partitions per topic.
    pub cells: u32,
    /// The prefix of topic names: `trunkline.` gives `trunkline.contacts`.
    pub topic_prefix: String,
    /// The largest record accepted, by [`Record::size`](crate::Record::size), in bytes. At most 64 MiB.
    pub record_bytes_max: usize,
    /// Records that may wait in one partition; the next is [`LogError::Overloaded`](crate::LogError).
    pub pending_count_max: usize,
    /// The same limit for their total size, in bytes. A single record is always accepted.
    pub pending_bytes_max: usize,
    /// How long an append may wait for its acknowledgement before it fails, along with all later ones in its partition.
    pub append_deadline: Duration,
    /// The timeout of broker queries: when opening the log, starting a reader or fetching the end offset.
    pub answer_deadline: Duration,
    /// Further settings of librdkafka by name: those of `security.protocol`, `sasl.`, `ssl.` and the sockets.
    pub settings: BTreeMap<String, String>,
}

impl KafkaOptions {
    /// The usual limits: topics `trunkline.…`, records of 1 MiB, 4,096 records or 32 MiB waiting, 30 s for an append
    /// (a dead broker costs 4 s to 12 s) and 10 s for an answer.
    pub fn new(brokers: impl Into<String>, cluster: impl Into<String>, cells: u32) -> Self {
        Self {
            brokers: brokers.into(),
            cluster: cluster.into(),
            cells,
            topic_prefix: "trunkline.".to_owned(),
            record_bytes_max: 1 << 20,
            pending_count_max: 4096,
            pending_bytes_max: 32 << 20,
            append_deadline: Duration::from_secs(30),
            answer_deadline: Duration::from_secs(10),
            settings: BTreeMap::new(),
        }
    }

    /// The topic of a log.
    pub fn topic(&self, log: LogName) -> String {
        format!("{}{log}", self.topic_prefix)
    }

    /// The topic whose first record says which cluster the others belong to.
    pub fn identity_topic(&self) -> String {
        format!("{}cluster", self.topic_prefix)
    }

    /// The largest batch a topic must take, in bytes.
    pub fn batch_bytes_max(&self) -> usize {
        self.record_bytes_max + OVERHEAD_BYTES
    }

    /// How much goes into one batch, in bytes.
    pub(super) fn batch_size(&self) -> usize {
        self.record_bytes_max.clamp(16 * 1024, 1_000_000)
    }

    pub(super) fn check(&self) -> Result<(), KafkaOpenError> {
        let legal = |c: char| c.is_ascii_alphanumeric() || matches!(c, '.' | '_' | '-');
        let reason = if self.brokers.trim().is_empty() {
            "no broker is named".to_owned()
        } else if self.cells == 0 {
            "there must be at least one cell".to_owned()
        } else if self.cluster.is_empty()
            || self.cluster.trim() != self.cluster
            || self.cluster.contains('\n')
        {
            "the cluster must be one line of text".to_owned()
        } else if !self.topic_prefix.chars().all(legal) || self.topic_prefix.len() > 200 {
            "a topic prefix has at most 200 letters, digits, '.', '_' and '-'".to_owned()
        } else if self.record_bytes_max > 64 << 20 {
            "records of more than 64 MiB".to_owned()
        } else if self.pending_count_max == 0 {
            "no record may wait".to_owned()
        } else if let Some(name) = self.settings.keys().find(|name| !open_setting(name)) {
            format!("setting {name} is not open: it could change what the log promises")
        } else if self.signs_in_with_token() && self.token().is_none() {
            format!("sasl.mechanism OAUTHBEARER needs {}, a file with the token", token::FILE)
        } else {
            return Ok(());
        };
        Err(KafkaOpenError::BadOptions { reason })
    }

    /// The file that holds the token which the brokers are shown, with `sasl.mechanism` OAUTHBEARER.
    pub(super) fn token(&self) -> Option<TokenFile> {
        let file = self.settings.get(token::FILE).filter(|_| self.signs_in_with_token())?;
        Some(TokenFile::new(file))
    }

    fn signs_in_with_token(&self) -> bool {
        let mechanism =
            ["sasl.mechanism", "sasl.mechanisms"].iter().find_map(|name| self.settings.get(*name));
        mechanism.is_some_and(|mechanism| mechanism == "OAUTHBEARER")
    }

    /// Records the errors of a client.
    pub(super) fn voice(&self) -> ErrorRecorder {
        ErrorRecorder::with_token(self.token())
    }

    /// The settings that all clients share.
    pub(super) fn client(&self) -> ClientConfig {
        // Started by librdkafka, OpenSSL would free its state at exit, under the threads of clients that are still closing.
        openssl_sys::init();
        let mut config = ClientConfig::new();
        config
            .set("bootstrap.servers", &self.brokers)
            .set("client.id", "trunkline")
            // A broker that comes back is found within half a second; the default waits up to ten.
            .set("reconnect.backoff.ms", "50")
            .set("reconnect.backoff.max.ms", "500")
            .set("socket.nagle.disable", "true")
            // A broker whose machine vanished neither responds nor closes the connection. By default the client waits for a
            // minute.
            .set("socket.timeout.ms", "6000")
            .set("socket.connection.setup.timeout.ms", "6000")
            // Only the statistics tell that a client has lost its brokers.
            .set("statistics.interval.ms", "2000")
            .set_log_level(RDKafkaLogLevel::Info);
        if self.settings.get("security.protocol").is_some_and(|it| it.to_ascii_uppercase().ends_with("SSL")) {
            // The system's certificate authorities, unless others are configured.
            config.set("ssl.ca.location", "probe");
        }
        for (name, value) in self.settings.iter().filter(|(name, _)| *name != token::FILE) {
            config.set(name, value);
        }
        config
    }

    /// A producer that never loses, duplicates or reorders records, and stops rather than leave a gap.
    ///
    /// librdkafka never drops a record by itself: one that timed out in its queue would let later ones pass. We enforce the
    /// append deadline instead, by ending the producer with all its in-flight records.
    pub(super) fn producer(&self) -> ClientConfig {
        let mut config = self.client();
        config
            .set("enable.idempotence", "true")
            .set("enable.gapless.guarantee", "true")
            .set("acks", "all")
            .set("max.in.flight.requests.per.connection", "5")
            .set("message.timeout.ms", "0")
            .set("linger.ms", "0")
            .set("message.max.bytes", self.batch_bytes_max().to_string())
            .set("batch.size", self.batch_size().to_string())
            // The partition enforces both limits itself, exactly.
            .set("queue.buffering.max.messages", "0")
            .set("queue.buffering.max.kbytes", "2097151");
        config
    }

    /// A consumer at given offsets: no group decides anything, nothing is committed.
    ///
    /// The client fetches when it holds fewer than `queued.min.messages`, and otherwise checks again after
    /// `fetch.queue.backoff.ms`.
    pub(super) fn consumer(&self) -> ClientConfig {
        let mut config = self.client();
        config
            // librdkafka hands out records only in the name of a group, which is never joined.
            .set("group.id", "trunkline-unused")
            .set("enable.auto.commit", "false")
            .set("enable.auto.offset.store", "false")
            .set("auto.offset.reset", "error")
            .set("isolation.level", "read_committed")
            .set("allow.auto.create.topics", "false")
            .set("check.crcs", "true")
            .set("fetch.message.max.bytes", self.batch_bytes_max().to_string())
            // Bounds a slow reader's memory without holding up a fast one.
            .set("queued.min.messages", "2000")
            .set("queued.max.messages.kbytes", "8192")
            .set("fetch.queue.backoff.ms", "10")
            // A fetch at the end returns as soon as data arrives, so polling twice a second is wasted work. The wait adds to the
            // time needed to detect an unresponsive broker.
            .set("fetch.wait.max.ms", "2000")
            .set("fetch.error.backoff.ms", "100");
        config
    }

    /// A consumer of many partitions. It has one fetch at a time with each broker, so a partition that is not in that fetch, as
    /// after a change of its leader, waits until the fetch returns.
    pub(super) fn shared_consumer(&self, pace: Pace) -> ClientConfig {
        let mut config = self.consumer();
        config.set("queued.min.messages", "100000").set("fetch.wait.max.ms", "500");
        if let Some(interval) = pace.interval() {
            // The broker collects the batch.
            config
                .set("fetch.min.bytes", "262144")
                .set("fetch.wait.max.ms", interval.as_millis().to_string());
        }
        config
    }
}

fn open_setting(name: &str) -> bool {
    OPEN_SETTINGS
        .iter()
        .any(|open| name.strip_prefix(open).is_some_and(|rest| open.ends_with('.') || rest.is_empty()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn refused(change: impl FnOnce(&mut KafkaOptions), words: &str) {
        let mut options = KafkaOptions::new("127.0.0.1:9092", "cluster", 1);
        change(&mut options);
        let reason = options.check().unwrap_err().to_string();
        assert!(reason.contains(words), "{reason}");
    }

    #[test]
    fn options_that_cannot_be_are_refused_in_words() {
        refused(|options| options.brokers = " ".to_owned(), "no broker");
        refused(|options| options.cells = 0, "at least one cell");
        refused(|options| options.cluster = "two\nlines".to_owned(), "one line");
        refused(|options| options.topic_prefix = "a/b".to_owned(), "topic prefix");
        refused(|options| options.pending_count_max = 0, "no record may wait");
    }

    #[test]
    fn a_setting_that_could_break_a_promise_is_refused() {
        for name in ["acks", "enable.idempotence", "message.timeout.ms", "isolation.level", "client.rack.of"]
        {
            refused(|options| drop(options.settings.insert(name.to_owned(), "1".to_owned())), name);
        }
        let mut options = KafkaOptions::new("127.0.0.1:9092", "cluster", 1);
        for name in ["security.protocol", "sasl.username", "ssl.ca.location", "client.rack"] {
            options.settings.insert(name.to_owned(), "x".to_owned());
        }
        options.check().unwrap();
    }
}
