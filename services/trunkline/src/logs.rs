//! Opens the event log that the settings name.

use std::path::Path;
use std::sync::Arc;
use std::time::{Duration, Instant};

use trunkline_runtime::health::Component;
use trunkline_runtime::id_generator::IdGenerator;
use trunkline_runtime_log::history::RECOVERY_UNFINISHED;
use trunkline_runtime_log::settings::{LOG_DIR, LogKind, LogSettings};
use trunkline_runtime_log::{EmbeddedLog, KafkaLog, KafkaOpenError, OpenError, OpenLog};

use crate::Failure;

/// The pause between two attempts to reach the brokers.
const PAUSE: Duration = Duration::from_secs(1);
/// The interval of the log's health check.
const LOOK: Duration = Duration::from_millis(500);
/// How often a process looks for added cells.
const CELLS_EVERY: Duration = Duration::from_secs(2);
/// A record may wait for its acknowledgement this long before the log counts as stalled.
const STALLED_AFTER: Duration = Duration::from_millis(1_500);

/// Reports whether the log is reachable and accepts appends, for as long as the process runs.
///
/// `goes_on` is whether every service here can answer its clients without the log. An unavailable log is then only a health
/// remark, not an outage.
pub(crate) async fn watch(log: OpenLog, component: Component, goes_on: bool) {
    let log = match log {
        OpenLog::Kafka(log) => log,
        OpenLog::Embedded(log) => {
            component.ready();
            return add_requested_cells(log).await;
        }
    };
    let mut counted_at = Instant::now();
    let mut since: Option<Instant> = None;
    loop {
        let trouble = log.trouble(STALLED_AFTER).await;
        if trouble.is_none() && counted_at.elapsed() >= CELLS_EVERY {
            counted_at = Instant::now();
            // If the brokers have just gone away, the next check reports it.
            drop(log.add_new_cells().await);
        }
        match (&trouble, since) {
            (Some(reason), None) => {
                tracing::warn!(reason, "the event log is away");
                since = Some(Instant::now());
            }
            (None, Some(began)) => {
                let away_ms = u64::try_from(began.elapsed().as_millis()).unwrap_or(u64::MAX);
                tracing::info!(away_ms, "the event log is back");
                since = None;
            }
            (Some(_), Some(_)) | (None, None) => {}
        }
        match trouble {
            None => component.ready(),
            Some(trouble) if goes_on => component.ready_with(trouble),
            Some(trouble) => component.not_ready(trouble),
        }
        tokio::time::sleep(LOOK).await;
    }
}

/// Adds the cells that `trunkline topics create` asks for. Never ends.
async fn add_requested_cells(log: Arc<EmbeddedLog>) {
    loop {
        tokio::time::sleep(CELLS_EVERY).await;
        let log = log.clone();
        if let Ok(Err(error)) = tokio::task::spawn_blocking(move || log.add_requested_cells()).await {
            tracing::error!(error = trunkline_runtime::error_chain(&error), "could not add cells");
        }
    }
}

/// Refuses a data directory that is half restored. Call it before anything is made there.
pub(crate) fn check_recovered(data: &Path) -> Result<(), Failure> {
    match EmbeddedLog::is_recovering(&data.join(LOG_DIR)) {
        true => Err(Failure::world(RECOVERY_UNFINISHED)),
        false => Ok(()),
    }
}

/// Opens or creates the embedded log of a data directory, with the cells that it has or those of the settings, whichever are more.
/// Also returns which cluster it belongs to.
pub(crate) fn open_embedded(
    data: &Path,
    section: &LogSettings,
    mint: &IdGenerator,
) -> Result<(EmbeddedLog, String), Failure> {
    check_recovered(data)?;
    let failed = |error: OpenError| Failure::world(error.to_string());
    let dir = data.join(LOG_DIR);
    let cluster =
        EmbeddedLog::cluster_of(&dir).map_err(failed)?.unwrap_or_else(|| format!("cls_{}", mint.name()));
    let mut options = section.embedded(data, cluster.clone());
    options.cells = options.cells.max(EmbeddedLog::cells_of(&dir).map_err(failed)?.unwrap_or(0));
    let (log, report) = EmbeddedLog::open(options).map_err(failed)?;
    for partition in report.torn() {
        let (name, cell, torn) = (partition.log, partition.cell, &partition.torn);
        tracing::info!(log = %name, %cell, ?torn, "cut off the unfinished end of a partition");
    }
    for partition in &report.partitions {
        if let Some(error) = &partition.quarantined {
            tracing::error!(%error, "a partition is quarantined");
        }
    }
    Ok((log, cluster))
}

/// Opens the log for writing, and returns which cluster it belongs to. It waits for unavailable brokers and reports that through
/// the component; wrong topics, or another cluster's, fail at once.
pub(crate) async fn open(
    data: &Path,
    section: &LogSettings,
    mint: &IdGenerator,
    component: &Component,
) -> Result<(OpenLog, String), Failure> {
    if section.kind == LogKind::Embedded {
        let (log, cluster) = open_embedded(data, section, mint)?;
        return Ok((OpenLog::Embedded(Arc::new(log)), cluster));
    }
    let mut said = false;
    loop {
        let opened = async {
            let log = KafkaLog::open(section.kafka()).await?;
            log.check_retention(!section.archive.is_empty()).await.map(|()| log)
        };
        match opened.await {
            Ok(log) => {
                if said {
                    tracing::info!("the event log is there");
                }
                if let Err(error) = log.add_late_topics().await {
                    let advice =
                        "its log takes nothing until `trunkline topics create` has made the missing topic";
                    tracing::warn!(%error, advice, "a topic is missing and could not be created");
                }
                return Ok((OpenLog::Kafka(Arc::new(log)), section.cluster.clone()));
            }
            Err(error @ KafkaOpenError::Unreachable { .. }) => {
                component.not_ready(format!("waits for the event log: {error}"));
                if !said {
                    tracing::warn!(%error, "waits for the event log");
                    said = true;
                }
                tokio::time::sleep(PAUSE).await;
            }
            Err(error) => return Err(Failure::world(error.to_string())),
        }
    }
}
