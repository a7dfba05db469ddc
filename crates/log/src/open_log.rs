//! A log that this process has opened for writing, and must close.

use std::sync::Arc;

use super::{EmbeddedLog, EventLog, KafkaLog};

#[derive(Clone)]
pub enum OpenLog {
    Embedded(Arc<EmbeddedLog>),
    Kafka(Arc<KafkaLog>),
}

impl OpenLog {
    pub fn shared(&self) -> Arc<dyn EventLog> {
        match self {
            Self::Embedded(log) => log.clone(),
            Self::Kafka(log) => log.clone(),
        }
    }

    /// Stops accepting appends, and waits for the accepted ones.
    pub async fn close(self) {
        // Either may wait for a disk or a broker.
        let closed = tokio::task::spawn_blocking(move || match self {
            Self::Embedded(log) => log.close(),
            Self::Kafka(log) => log.close(),
        });
        if let Err(error) = closed.await {
            tracing::error!(%error, "could not close the event log");
        }
    }
}
