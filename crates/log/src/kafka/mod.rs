//! The log on Apache Kafka: a topic is a log, a partition is a cell, an offset is a position.
//!
//! Deliberately not used: consumer groups, because leases decide which process reads and writes what; transactions, because
//! consumed positions and epochs make each outcome count once; and topics that Kafka creates by itself, because a wrong name
//! would begin an empty log. `wire.rs` shows how a record looks to other tools.
//!
//! An acknowledgement means that all in-sync replicas have the record, at least `min.insync.replicas` of them. Kafka
//! does not sync its disks before that. Durability comes from replication, so a single broker is for development only.

mod client;
mod consumer;
mod identity;
mod late_topic;
mod options;
mod partition;
mod producer;
mod shared_consumer;
mod stream;
mod threads;
mod token;
mod topics;
mod wire;

use std::collections::BTreeSet;
use std::sync::{Arc, Weak};
use std::time::Duration;

use async_trait::async_trait;
use parking_lot::RwLock;
use tokio::sync::watch;
use trunkline_model::vocabulary::{Cell, LogName, Position};

pub use self::options::KafkaOptions;
pub use self::threads::ended;
pub use self::topics::{Finding, TopicShape, check, create};

use self::client::{MetadataClient, log_error};
use self::late_topic::{LATE, LateStream, Missing, came};
use self::partition::Partition;
use self::producer::SpareProducer;
use self::shared_consumer::SharedConsumers;
use self::stream::{KafkaStream, ReaderContext};
use super::{AppendTicket, EventLog, LogError, Pace, ReadFrom, Record, RecordStream};

/// Why the log could not be opened, or its topics not be made.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum KafkaOpenError {
    #[error("options of the log on kafka: {reason}")]
    BadOptions { reason: String },
    #[error("no kafka broker of {brokers} answered: {reason}")]
    Unreachable { brokers: String, reason: String },
    #[error("the topics of the log are not as they must be: {}", topics::sentence(findings))]
    WrongTopics {
        /// What is wrong, gravest first.
        findings: Vec<Finding>,
    },
    /// The topics belong to another Trunkline cluster.
    #[error(
        "the topics {prefix}… belong to cluster {found}, this is cluster {expected}; give one of them another prefix"
    )]
    OtherCluster {
        prefix: String,
        /// The cluster that made them.
        found: String,
        /// The cluster that wanted them.
        expected: String,
    },
    /// The record of which cluster owns the topics was never written, or was deleted.
    #[error("topic {topic} does not say which cluster the topics belong to: {reason}")]
    Unclaimed {
        topic: String,
        /// Why the record is missing.
        reason: String,
    },
    #[error("kafka refused: {reason}")]
    Client { reason: String },
}

/// The event log on the operator's Kafka brokers.
pub struct KafkaLog {
    options: Arc<KafkaOptions>,
    asker: MetadataClient,
    spare: Arc<SpareProducer>,
    shared: SharedConsumers,
    /// By cell, then log. Cells are only added.
    partitions: Arc<RwLock<Vec<Arc<Partition>>>>,
    /// The logs of later releases whose topics are not there.
    missing: watch::Sender<Missing>,
    closed: watch::Sender<bool>,
}

impl KafkaLog {
    /// Reaches the brokers, and checks that the topics are there, as they must be, and of this cluster.
    /// [`create`] makes them. Topics that came with later releases than the others may be missing: see
    /// [`KafkaLog::add_late_topics`]. The log has as many cells as its topics have partitions, at least those of the options.
    ///
    /// # Errors
    /// See [`KafkaOpenError`]; [`KafkaOpenError::Unreachable`] after [`KafkaOptions::answer_deadline`], and may be tried
    /// again.
    pub async fn open(mut options: KafkaOptions) -> Result<Self, KafkaOpenError> {
        options.check()?;
        let asker = MetadataClient::new(&options)?;
        options.cells = topics::cell_count(&options, &asker.metadata(&options).await?);
        let findings = topics::examine(&options, &asker, None).await?;
        if findings.iter().any(|finding| finding.grave) {
            return Err(KafkaOpenError::WrongTopics { findings });
        }
        identity::verify(&options, &asker).await?;
        let options = Arc::new(options);
        let spare = Arc::new(SpareProducer::new(options.clone()).map_err(client::client_error)?);
        let partitions = Arc::default();
        trunkline_runtime::health::spawn_vital(
            "kafka deadlines",
            expire(Arc::downgrade(&partitions), options.append_deadline),
        );
        tokio::spawn(renew_producers(
            asker.departures(),
            Arc::downgrade(&spare),
            Arc::downgrade(&partitions),
        ));
        // The only remaining findings are that these topics are missing.
        let lacking = |log: &LogName| findings.iter().any(|it| it.topic == options.topic(*log));
        let missing = watch::Sender::new(LATE.into_iter().filter(lacking).collect::<Missing>());
        let closed = watch::Sender::new(false);
        if !findings.is_empty() {
            let (missing, closed) = (missing.clone(), closed.subscribe());
            tokio::spawn(late_topic::seek(options.clone(), asker.clone(), missing, closed));
        }
        let shared = SharedConsumers::new(&options, &asker, &closed);
        let log = Self { options, asker, spare, shared, partitions, missing, closed };
        log.grow(log.options.cells);
        Ok(log)
    }

    /// Opens the cells for which every topic has got a partition since.
    ///
    /// # Errors
    /// When no broker answers.
    pub async fn add_new_cells(&self) -> Result<(), KafkaOpenError> {
        let metadata = self.asker.metadata(&self.options).await?;
        self.grow(topics::cell_count(&self.options, &metadata));
        Ok(())
    }

    fn grow(&self, cell_count: u32) {
        let mut partitions = self.partitions.write();
        for cell in ((partitions.len() / LogName::ALL.len()) as u32..cell_count).map(Cell) {
            let open = |log| Arc::new(Partition::new(log, cell, self.options.clone(), self.spare.clone()));
            partitions.extend(LogName::ALL.map(open));
        }
    }

    fn partitions(&self) -> Vec<Arc<Partition>> {
        self.partitions.read().clone()
    }

    /// Creates the topics that came with later releases than the others, with the replicas and the retention that the others
    /// have. Nothing happens when they are there.
    ///
    /// # Errors
    /// When the brokers refuse, or cannot be reached. Their logs then stay empty until [`create`] has made the topics.
    pub async fn add_late_topics(&self) -> Result<(), KafkaOpenError> {
        for log in LATE.into_iter().filter(|log| self.lacks(*log)) {
            topics::add_late(&self.options, &self.asker, log).await?;
            came(&self.missing, log);
        }
        Ok(())
    }

    /// Refuses topics from which the brokers would delete the only copy of records. `archived` is whether the log has an archive.
    /// Nothing is found without the right to DescribeConfigs.
    ///
    /// # Errors
    /// [`KafkaOpenError::WrongTopics`], or when the brokers cannot be asked.
    pub async fn check_retention(&self, archived: bool) -> Result<(), KafkaOpenError> {
        let findings = topics::expiring(&self.options, &self.asker, archived).await?;
        if findings.is_empty() { Ok(()) } else { Err(KafkaOpenError::WrongTopics { findings }) }
    }

    fn lacks(&self, log: LogName) -> bool {
        self.missing.borrow().contains(&log)
    }

    /// The cluster that the topics belong to, for read-only tools that are not told its id.
    pub async fn cluster_of(options: &KafkaOptions) -> Result<String, KafkaOpenError> {
        let asker = MetadataClient::new(options)?;
        asker.metadata(options).await?;
        identity::read(options, &asker).await
    }

    pub(crate) fn cluster(&self) -> &str {
        &self.options.cluster
    }

    /// Whether a recovery has begun and not ended.
    pub async fn is_recovering(&self) -> Result<bool, KafkaOpenError> {
        identity::is_recovering(&self.options, &self.asker).await
    }

    pub async fn set_recovering(&self, recovering: bool) -> Result<(), KafkaOpenError> {
        identity::set_recovering(&self.options, recovering).await
    }

    /// Why nothing can be written or read now; `None` when no problem is known. An unacknowledged record counts as stalled after
    /// `stalled_after`. Probes a broker, which takes two seconds when none answers. When the probe shows that a broker has left,
    /// readers and idle producers connect anew, so a process should call this regularly.
    pub async fn trouble(&self, stalled_after: Duration) -> Option<String> {
        let logs = LogName::ALL.into_iter().filter(|log| !self.lacks(*log));
        let probed = self.asker.leaderless(logs.map(|log| self.options.topic(log)).collect()).await;
        for partition in self.partitions() {
            if let Some(waits) = partition.oldest_wait().filter(|waits| *waits >= stalled_after) {
                let (log, cell) = partition.name();
                let since = waits.as_secs_f64();
                return Some(format!("log {log}/{cell} has taken nothing for {since:.1} s"));
            }
        }
        match probed {
            Ok(None) => None,
            Ok(Some(leaderless)) => Some(format!("{leaderless} has no leader")),
            Err(error) => {
                let (words, complaint) = (client::words(&error), self.asker.complaint());
                Some(format!("no kafka broker answers: {words}{complaint}"))
            }
        }
    }

    /// Refuses new appends, waits up to five seconds for pending acknowledgements, and ends the readers with
    /// [`LogError::Closed`]. Dropping does the same. Blocks.
    pub fn close(&self) {
        self.partitions().iter().for_each(Partition::begin_close);
        self.partitions().iter().for_each(|partition| partition.finish_close());
        self.closed.send_replace(true);
    }

    fn partition(&self, log: LogName, cell: Cell) -> Result<Arc<Partition>, LogError> {
        let unknown = LogError::UnknownPartition { log, cell };
        let number = LogName::ALL.iter().position(|each| *each == log).ok_or(unknown.clone())?;
        self.partitions.read().get(cell.0 as usize * LogName::ALL.len() + number).cloned().ok_or(unknown)
    }

    /// The first offset kept and the one after the last. Waits while no broker answers, as a reader does, so a fold that starts in
    /// an outage goes on when it is over.
    async fn offsets(&self, log: LogName, cell: Cell) -> Result<(u64, u64), LogError> {
        self.partition(log, cell)?;
        if self.lacks(log) {
            return Ok((0, 0));
        }
        loop {
            let error = match self.asker.offsets(&self.options.topic(log), cell).await {
                Ok(offsets) => return Ok(offsets),
                Err(error) => error,
            };
            if *self.closed.borrow() {
                return Err(LogError::Closed { log, cell });
            }
            if !client::passes(&error) {
                return Err(log_error(log, cell, "find the ends", &error));
            }
            tracing::debug!(%log, %cell, %error, "waits for the ends");
        }
    }
}

#[cfg(feature = "fault-injection")]
impl KafkaLog {
    /// From now on nothing appended to the partition leaves this process, and nothing fails.
    ///
    /// # Panics
    /// When there is no such partition.
    #[allow(clippy::unwrap_used, reason = "for tests")]
    pub fn stall(&self, log: LogName, cell: Cell) {
        self.partition(log, cell).unwrap().hold();
    }

    /// Goes on after [`KafkaLog::stall`].
    ///
    /// # Panics
    /// When there is no such partition.
    #[allow(clippy::unwrap_used, reason = "for tests")]
    pub fn resume(&self, log: LogName, cell: Cell) {
        self.partition(log, cell).unwrap().release();
    }

    /// Ends as a killed process would: pending appends are lost.
    pub fn crash(&self) {
        self.partitions().iter().for_each(|partition| partition.crash());
        self.closed.send_replace(true);
    }
}

/// Fails overdue appends, for as long as the log is open.
async fn expire(partitions: Weak<RwLock<Vec<Arc<Partition>>>>, deadline: Duration) {
    let pause = (deadline / 20).clamp(Duration::from_millis(20), Duration::from_millis(500));
    loop {
        tokio::time::sleep(pause).await;
        let Some(partitions) = partitions.upgrade() else { return };
        let partitions = partitions.read().clone();
        partitions.iter().for_each(|partition| partition.expire());
    }
}

/// Replaces the idle producers whenever a broker has left, for as long as the log is open.
async fn renew_producers(
    mut departures: watch::Receiver<BTreeSet<i32>>,
    spare: Weak<SpareProducer>,
    partitions: Weak<RwLock<Vec<Arc<Partition>>>>,
) {
    while departures.changed().await.is_ok() {
        let (Some(spare), Some(partitions)) = (spare.upgrade(), partitions.upgrade()) else { return };
        spare.renew();
        let partitions = partitions.read().clone();
        partitions.iter().for_each(Partition::renew_idle_producer);
    }
}

impl Drop for KafkaLog {
    fn drop(&mut self) {
        self.close();
    }
}

#[async_trait]
impl EventLog for KafkaLog {
    fn append(&self, log: LogName, cell: Cell, record: Record) -> Result<AppendTicket, LogError> {
        let partition = self.partition(log, cell)?;
        if self.lacks(log) {
            return Err(LogError::UnknownPartition { log, cell });
        }
        partition.append(record)
    }

    async fn read(
        &self,
        log: LogName,
        cell: Cell,
        from: ReadFrom,
    ) -> Result<Box<dyn RecordStream>, LogError> {
        let (low, high) = self.offsets(log, cell).await?;
        let next = match from {
            ReadFrom::Start => low,
            ReadFrom::After(position) if position.0 >= high => {
                let end = (low < high).then(|| Position(high - 1));
                return Err(LogError::NoSuchPosition { log, cell, position, end });
            }
            ReadFrom::After(after) if after.0 + 1 < low => return Err(LogError::Gone { log, cell, after }),
            ReadFrom::After(position) => position.0 + 1,
        };
        let (options, asker, shared) = (self.options.clone(), self.asker.clone(), self.shared.clone());
        let context = ReaderContext { options, asker, shared, closed: self.closed.subscribe() };
        if self.lacks(log) {
            let (missing, pace, stream) = (self.missing.subscribe(), Pace::Prompt, None);
            return Ok(Box::new(LateStream { log, cell, context, missing, pace, stream }));
        }
        Ok(Box::new(KafkaStream::open(context, (log, cell), next)?))
    }

    /// One before the last stable offset: topics are written by this port alone, without transactions, so a record is
    /// there unless retention has taken all of them.
    async fn end(&self, log: LogName, cell: Cell) -> Result<Option<Position>, LogError> {
        let (low, high) = self.offsets(log, cell).await?;
        Ok((low < high).then(|| Position(high - 1)))
    }

    async fn cut(&self, log: LogName, cell: Cell) -> Result<Option<Position>, LogError> {
        let (low, _) = self.offsets(log, cell).await?;
        Ok((low > 0).then_some(Position(low)))
    }

    async fn forget(&self, log: LogName, cell: Cell, through: Position) -> Result<(), LogError> {
        self.partition(log, cell)?;
        let deleted = topics::delete_records(&self.options, log, cell, through.0 + 1).await;
        deleted.map_err(|error| log_error(log, cell, "delete old records", &error))
    }

    fn cell_count(&self) -> u32 {
        (self.partitions.read().len() / LogName::ALL.len()) as u32
    }
}
