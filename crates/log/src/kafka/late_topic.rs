//! Topics of logs that were added in later releases than the cluster's other topics. Until such a topic exists, its log is empty
//! and refuses appends; everything else works.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use tokio::sync::watch;
use trunkline_model::vocabulary::{Cell, LogName};

use super::KafkaOptions;
use super::client::MetadataClient;
use super::stream::{KafkaStream, ReaderContext};
use crate::{LogError, Pace, RecordStream, Stored};

/// The logs that clusters of earlier releases don't have.
pub const LATE: [LogName; 6] = [
    LogName::Reports,
    LogName::Audit,
    LogName::Threads,
    LogName::Campaigns,
    LogName::Quality,
    LogName::Workforce,
];

/// The late logs whose topics are not there.
pub type Missing = BTreeSet<LogName>;

/// How often the brokers are asked whether a topic was created.
const LOOK_EVERY: Duration = Duration::from_secs(5);

/// Polls for the topics until they exist or the log closes, and reports them.
pub async fn seek(
    options: Arc<KafkaOptions>,
    asker: MetadataClient,
    missing: watch::Sender<Missing>,
    mut closed: watch::Receiver<bool>,
) {
    while !missing.borrow().is_empty() {
        tokio::select! {
            biased;
            _ = closed.wait_for(|closed| *closed) => return,
            () = tokio::time::sleep(LOOK_EVERY) => {}
        }
        let metadata = match asker.metadata(&options).await {
            Ok(metadata) => metadata,
            Err(error) => {
                tracing::debug!(%error, "could not look for missing topics");
                continue;
            }
        };
        for log in LATE {
            let topic = options.topic(log);
            if metadata.topics().iter().any(|it| it.name() == topic) && came(&missing, log) {
                tracing::info!(topic, "the topic is there");
            }
        }
    }
}

/// Marks a topic as present. Returns whether it was missing.
pub fn came(missing: &watch::Sender<Missing>, log: LogName) -> bool {
    missing.send_if_modified(|missing| missing.remove(&log))
}

/// A reader from the start of a log that waits until the topic exists.
pub struct LateStream {
    pub log: LogName,
    pub cell: Cell,
    pub context: ReaderContext,
    pub missing: watch::Receiver<Missing>,
    pub pace: Pace,
    /// Absent until the topic is there.
    pub stream: Option<KafkaStream>,
}

#[async_trait]
impl RecordStream for LateStream {
    async fn next(&mut self) -> Result<Stored, LogError> {
        if let Some(stream) = &mut self.stream {
            return stream.next().await;
        }
        let (log, cell) = (self.log, self.cell);
        tokio::select! {
            biased;
            _ = self.context.closed.wait_for(|closed| *closed) => return Err(LogError::Closed { log, cell }),
            _ = self.missing.wait_for(|missing| !missing.contains(&log)) => {}
        }
        let mut stream = KafkaStream::open(self.context.clone(), (log, cell), 0)?;
        stream.pace(self.pace);
        self.stream.insert(stream).next().await
    }

    fn pace(&mut self, pace: Pace) {
        self.pace = pace;
        if let Some(stream) = &mut self.stream {
            stream.pace(pace);
        }
    }
}
