//! The operator's settings for the event log.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use serde::Deserialize;
use trunkline_model::vocabulary::Millis;
use trunkline_runtime::command::Failure;
use trunkline_runtime::config::{ConfigError, Secret, Settings, within};
use trunkline_runtime_places::{BucketKey, Deletion, Place, place};

use super::archive::Archive;
use super::{
    EmbeddedLog, EmbeddedOptions, KafkaLog, KafkaOpenError, KafkaOptions, OpenError, SharedLog, WholeLog,
};

/// The file of settings in a data directory; read when no other is named.
pub const FILE: &str = "trunkline.toml";
/// The directory of the embedded log under a data directory.
pub const LOG_DIR: &str = "log";
/// The directory of a voter under a data directory. An embedded log and this directory are lost and restored together.
pub const VOTER_DIR: &str = "agent-state";

/// Where facts are kept.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum LogKind {
    /// In the data directory, for one process.
    #[default]
    Embedded,
    /// On Apache Kafka.
    Kafka,
}

/// Section `log`.
#[derive(Debug, Clone, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct LogSettings {
    /// `embedded` or `kafka`.
    pub kind: LogKind,
    /// The least number of cells, the partitions of each log. A process uses all that the log has.
    pub cells: u32,
    /// Embedded: the maximum segment size, in bytes.
    pub segment_bytes: u64,
    /// The folder or bucket that old records are archived in, as `file:///srv/archive` or `s3://bucket/folder`. Without one, the
    /// log keeps everything.
    pub archive: String,
    /// How long the log itself keeps records that are in the archive, in ms.
    pub kept_ms: u64,
    /// How far the archive may be behind the log, in ms, 1,000 to a day. So much is lost when the log is.
    pub recovery_point_ms: u64,
    /// Snapshots of the folded states are taken after this many new records, 1 to 10,000,000. They are stored beside the
    /// archive, and a starting process reads only the records since.
    pub snapshot_every_count: u64,
    /// The address of a storage service with the interface of S3, as `https://minio.example:9000`. Without it, that of Amazon.
    pub s3_endpoint: String,
    /// The region of the bucket.
    pub s3_region: String,
    /// The access key id for the bucket.
    pub s3_access_key_id: String,
    /// The secret access key for the bucket.
    pub s3_secret_access_key: Secret,
    /// The largest record.
    pub record_bytes_max: usize,
    /// Records that may wait to be durable, in one partition.
    pub pending_count_max: usize,
    /// Kafka: the bootstrap brokers, as `HOST:PORT,HOST:PORT`.
    pub brokers: String,
    /// Kafka: the id of the cluster that owns the topics, `cls_…`; generated once by `trunkline topics create`.
    pub cluster: String,
    /// Kafka: the prefix of topic names.
    pub topic_prefix: String,
    /// Kafka: how long an append may wait for its acknowledgement, in ms.
    pub append_ms_max: u64,
    /// Kafka: the timeout of broker queries, in ms.
    pub answer_ms_max: u64,
    /// Kafka: settings of librdkafka on how to reach the brokers, as `"security.protocol" = "SASL_SSL"`.
    pub client: BTreeMap<String, String>,
}

impl Default for LogSettings {
    fn default() -> Self {
        let kafka = KafkaOptions::new("", "", 1);
        let ms = |duration: Duration| u64::try_from(duration.as_millis()).unwrap_or(u64::MAX);
        Self {
            kind: LogKind::Embedded,
            cells: 1,
            segment_bytes: 64 << 20,
            archive: String::new(),
            kept_ms: 14 * 24 * 3_600_000,
            recovery_point_ms: 60_000,
            snapshot_every_count: 100_000,
            s3_endpoint: String::new(),
            s3_region: "us-east-1".to_owned(),
            s3_access_key_id: String::new(),
            s3_secret_access_key: Secret::default(),
            record_bytes_max: 1 << 20,
            pending_count_max: 4096,
            brokers: String::new(),
            cluster: String::new(),
            append_ms_max: ms(kafka.append_deadline),
            answer_ms_max: ms(kafka.answer_deadline),
            topic_prefix: kafka.topic_prefix,
            client: BTreeMap::new(),
        }
    }
}

impl LogSettings {
    /// Checks every setting.
    ///
    /// # Errors
    /// One sentence that begins with the wrong setting.
    pub fn check(&self) -> Result<(), String> {
        if self.cells == 0 || self.cells > 1024 {
            return Err("cells: a log has 1 to 1,024 cells".into());
        }
        if self.segment_bytes > 1 << 30 {
            return Err("segment_bytes: a segment has at most 1 GiB".into());
        }
        if self.record_bytes_max == 0 || self.record_bytes_max > 64 << 20 {
            return Err("record_bytes_max: a record has 1 byte to 64 MiB".into());
        }
        if self.pending_count_max == 0 {
            return Err("pending_count_max: at least one record must be able to wait".into());
        }
        self.place()?;
        within("kept_ms", self.kept_ms, 0..=100 * 366 * 24 * 3_600_000)?;
        within("recovery_point_ms", self.recovery_point_ms, 1_000..=24 * 3_600_000)?;
        within("snapshot_every_count", self.snapshot_every_count, 1..=10_000_000)?;
        within("append_ms_max", self.append_ms_max, 100..=600_000)?;
        within("answer_ms_max", self.answer_ms_max, 100..=600_000)?;
        let named = |text: &str| !text.trim().is_empty();
        match self.kind {
            LogKind::Kafka if !named(&self.brokers) => {
                Err("brokers: the log on kafka needs at least one broker, as host:port".into())
            }
            LogKind::Embedded if named(&self.brokers) => {
                Err("brokers: the embedded log has none; set log.kind=kafka".into())
            }
            LogKind::Kafka | LogKind::Embedded => Ok(()),
        }
    }

    /// As [`LogSettings::check`], for a writing process, which must also know its cluster id.
    pub fn check_to_write(&self) -> Result<(), String> {
        self.check()?;
        if self.kind == LogKind::Kafka && self.cluster.is_empty() {
            return Err(
                "cluster: name the cluster that `trunkline topics create` told when it made the topics"
                    .into(),
            );
        }
        Ok(())
    }

    /// Where the archive is; `None` when none is named.
    fn place(&self) -> Result<Option<Arc<dyn Place>>, String> {
        place(&self.archive, self.bucket_key(), Deletion::Optional)
            .map_err(|reason| format!("archive: {reason}"))
    }

    /// How the archive's bucket is reached.
    pub fn bucket_key(&self) -> BucketKey<'_> {
        BucketKey {
            endpoint: &self.s3_endpoint,
            region: &self.s3_region,
            access_key_id: &self.s3_access_key_id,
            secret_access_key: &self.s3_secret_access_key,
        }
    }

    /// The archive of a cluster; `None` when none is named, and for a rehearsal.
    pub fn archive(&self, cluster: &str) -> Option<Archive> {
        if trunkline_runtime::rehearsal::original_of(cluster).is_some() {
            return None;
        }
        // `check` has already rejected invalid settings.
        self.place().ok().flatten().map(|place| Archive::new(place, cluster))
    }

    /// How long the log itself keeps what is archived.
    pub fn kept(&self) -> Millis {
        Millis(i64::try_from(self.kept_ms).unwrap_or(i64::MAX))
    }

    /// A log together with its archive, when one is named.
    pub fn whole(&self, log: SharedLog, cluster: &str) -> SharedLog {
        match self.archive(cluster) {
            Some(archive) => Arc::new(WholeLog::new(log, archive)),
            None => log,
        }
    }

    /// How the embedded log of a data directory is opened.
    pub fn embedded(&self, data: &Path, cluster: String) -> EmbeddedOptions {
        EmbeddedOptions {
            segment_bytes: self.segment_bytes,
            record_bytes_max: self.record_bytes_max,
            pending_count_max: self.pending_count_max,
            ..EmbeddedOptions::new(data.join(LOG_DIR), cluster, self.cells)
        }
    }

    /// How the log on Kafka is opened.
    pub fn kafka(&self) -> KafkaOptions {
        KafkaOptions {
            topic_prefix: self.topic_prefix.clone(),
            record_bytes_max: self.record_bytes_max,
            pending_count_max: self.pending_count_max,
            append_deadline: Duration::from_millis(self.append_ms_max),
            answer_deadline: Duration::from_millis(self.answer_ms_max),
            settings: self.client.clone(),
            ..KafkaOptions::new(&self.brokers, &self.cluster, self.cells)
        }
    }

    /// The cluster of a log that exists; empty for an embedded one that has no record of it.
    pub async fn cluster_of_log(&self, data: &Path) -> Result<String, ReadError> {
        Ok(match self.kind {
            LogKind::Embedded => EmbeddedLog::cluster_of(&data.join(LOG_DIR))?.unwrap_or_default(),
            LogKind::Kafka => KafkaLog::cluster_of(&self.kafka()).await?,
        })
    }

    /// Whether `trunkline recover` has begun to restore the log, and has not ended. Nothing else may write it until then.
    pub async fn is_recovering(&self, data: &Path) -> Result<bool, ReadError> {
        Ok(match self.kind {
            LogKind::Embedded => EmbeddedLog::is_recovering(&data.join(LOG_DIR)),
            LogKind::Kafka => self.open_kafka().await?.is_recovering().await?,
        })
    }

    pub async fn set_recovering(&self, data: &Path, recovering: bool) -> Result<(), ReadError> {
        if self.is_recovering(data).await? != recovering {
            match self.kind {
                LogKind::Embedded => EmbeddedLog::set_recovering(&data.join(LOG_DIR), recovering)?,
                LogKind::Kafka => self.open_kafka().await?.set_recovering(recovering).await?,
            }
        }
        Ok(())
    }

    /// The topics of `cluster`, or of any cluster if that is not set.
    async fn open_kafka(&self) -> Result<KafkaLog, KafkaOpenError> {
        let mut options = self.kafka();
        if options.cluster.is_empty() {
            options.cluster = KafkaLog::cluster_of(&options).await?;
        }
        KafkaLog::open(options).await
    }

    /// Opens the log for reading; processes may be writing it. Makes nothing. `data` is the data directory that holds an
    /// embedded log.
    ///
    /// # Errors
    /// When there is none, or it cannot be read.
    pub async fn open_to_read(&self, data: &Path) -> Result<SharedLog, ReadError> {
        self.open_read_only(data, false).await
    }

    /// As [`LogSettings::open_to_read`], for a reader of what is new: see [`crate::ReadOnlyLog::seeking`].
    pub async fn open_to_read_ends(&self, data: &Path) -> Result<SharedLog, ReadError> {
        self.open_read_only(data, true).await
    }

    async fn open_read_only(&self, data: &Path, seeks: bool) -> Result<SharedLog, ReadError> {
        match self.kind {
            LogKind::Kafka => {
                let log = self.open_kafka().await?;
                let cluster = log.cluster().to_owned();
                Ok(self.whole(Arc::new(log), &cluster))
            }
            LogKind::Embedded => {
                let dir = data.join(LOG_DIR);
                if !dir.is_dir() {
                    return Err(ReadError::NoLogs { data: data.to_owned() });
                }
                let log = EmbeddedLog::open_read_only(&dir)?;
                let cluster = log.cluster().to_owned();
                Ok(self.whole(Arc::new(if seeks { log.seeking() } else { log }), &cluster))
            }
        }
    }
}

/// Why the logs cannot be read.
#[derive(Debug, thiserror::Error)]
pub enum ReadError {
    /// The directory contains no log.
    #[error("{} holds no logs: expected a directory `{LOG_DIR}` or a file `{FILE}` in it", data.display())]
    NoLogs {
        /// The data directory.
        data: PathBuf,
    },
    /// The embedded log cannot be opened.
    #[error(transparent)]
    Embedded(#[from] OpenError),
    /// The log on Kafka cannot be opened.
    #[error(transparent)]
    Kafka(#[from] KafkaOpenError),
}

impl From<ReadError> for Failure {
    fn from(error: ReadError) -> Self {
        match error {
            ReadError::NoLogs { .. } => Self::usage(error.to_string()),
            ReadError::Embedded(_) | ReadError::Kafka(_) => Self::world(error.to_string()),
        }
    }
}

/// The settings for a data directory of a process or cluster: the given file, or else the directory's own, overridden by the
/// environment.
///
/// # Errors
/// When a file cannot be read or is not TOML, or a variable is not of our form.
pub fn settings(data: &Path, file: Option<&Path>) -> Result<Settings, ConfigError> {
    let of_data = data.join(FILE);
    let settings = match file {
        Some(file) => Settings::new().file(file)?,
        None if of_data.is_file() => Settings::new().file(&of_data)?,
        None => Settings::new(),
    };
    settings.environment(std::env::vars_os())
}

/// The section `log` of [`settings`] alone, for read-only tools: other sections are not checked.
///
/// # Errors
/// As of [`settings`], and when the section is wrong.
pub fn log_settings(data: &Path, file: Option<&Path>, flags: &[String]) -> Result<LogSettings, ConfigError> {
    let mut settings = settings(data, file)?.flags(flags.iter().map(String::as_str))?;
    settings.section("log", LogSettings::check)
}
