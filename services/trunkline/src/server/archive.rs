//! Keeps the archive: the process that has the lease copies old records out of the log, and lets the log delete them. It also
//! takes the snapshots.

use std::collections::BTreeSet;
use std::time::Duration;

use parking_lot::Mutex;
use trunkline_model::vocabulary::{Millis, Timestamp};
use trunkline_runtime::health::Component;
use trunkline_runtime::shutdown::Shutdown;
use trunkline_runtime::telemetry::{Gauge, Telemetry, names};
use trunkline_runtime_host::owner::{ColdStandby, IdleReason, OwnerSpec, hold};
use trunkline_runtime_host::platform::Platform;
use trunkline_runtime_log::archive::{Archive, Archiver};
use trunkline_runtime_log::history::RECOVERY_UNFINISHED;
use trunkline_runtime_log::settings::LogSettings;
use trunkline_runtime_log::{LogError, OpenLog};

use crate::Failure;
use crate::server::snapshots;

/// How long the lease lasts without renewal. No request depends on the archive.
const LEASE_TTL: Millis = Millis::from_secs(10);
/// How long a starting process waits for the recovery point. Calls are taken while the archive is away.
const POINT_WITHIN: Duration = Duration::from_secs(5);
/// The pause between two comparisons of log and archive, and between two updates of the lag.
const PAUSE: Duration = Duration::from_secs(1);

/// Returns when the plain `log` is not being recovered, and continues the archive's recovery point if that is known. No service may
/// start before: its records would take the positions of those that `trunkline recover` brings back.
///
/// # Errors
/// The mismatch of an embedded log, which the command cannot open while this process runs.
pub(crate) async fn await_same_history(
    archive: Option<Archive>,
    log: &OpenLog,
    component: &Component,
    telemetry: &Telemetry,
) -> Result<(), Failure> {
    let (gauge, mut refused) = (telemetry.gauge(names::HISTORY_MISMATCH, &[]), None);
    loop {
        let recovering = match log {
            OpenLog::Kafka(log) => log.is_recovering().await,
            // Such a log was not opened.
            OpenLog::Embedded(_) => Ok(false),
        };
        let mismatch = match (recovering, &archive) {
            (Err(error), _) => {
                component.not_ready(format!("waits for the event log: {error}"));
                tokio::time::sleep(PAUSE).await;
                continue;
            }
            (Ok(true), _) => Some(RECOVERY_UNFINISHED.to_owned()),
            (Ok(false), None) => None,
            (Ok(false), Some(archive)) => {
                match tokio::time::timeout(POINT_WITHIN, archive.recovery_point()).await {
                    Ok(Ok(Some(point))) => point.mismatch(&log.shared()).await,
                    // A rehearsal writes no recovery point.
                    Ok(Ok(None)) => refused.clone().filter(|it| it != RECOVERY_UNFINISHED),
                    _ => refused.clone(),
                }
            }
        };
        gauge.set(mismatch.is_some().into());
        let Some(sentence) = mismatch else { return Ok(()) };
        if matches!(log, OpenLog::Embedded(_)) {
            return Err(Failure::world(sentence));
        }
        if refused.is_none() {
            tracing::error!(reason = sentence, "no service starts");
        }
        component.not_ready(sentence.as_str());
        refused = Some(sentence);
        tokio::time::sleep(PAUSE).await;
    }
}

/// Archives whenever no other process does, until shutdown begins, and takes snapshots after each `snapshot_every_count`
/// records. A failure is only a health remark: the log keeps the records meanwhile.
pub(crate) async fn run(archiver: Archiver, settings: LogSettings, platform: Platform, shutdown: Shutdown) {
    let component = platform.health.component("archive");
    let seat = OwnerSpec { resource: "archive/0".to_owned(), address: String::new(), ttl: LEASE_TTL };
    let idle = |idle: IdleReason| component.ready_with(format!("archives nothing: {idle}"));
    let failures = platform.telemetry.counter(names::ARCHIVE_FAILURES, &[]);
    let told = Mutex::new(BTreeSet::new());
    let say = |errors: &[LogError]| {
        let reasons: BTreeSet<String> = errors.iter().map(ToString::to_string).collect();
        match reasons.first() {
            None => component.ready(),
            Some(first) => {
                failures.inc();
                component.ready_with(format!("{} logs are not archived: {first}", reasons.len()));
            }
        }
        let mut told = told.lock();
        for reason in reasons.difference(&told) {
            tracing::warn!(reason, "a log is not archived, and keeps its records");
        }
        *told = reasons;
    };
    let (log, recovery_point) = (&platform.log, Duration::from_millis(settings.recovery_point_ms));
    platform.telemetry.gauge(names::ARCHIVE_RECOVERY_POINT, &[]).set(recovery_point.as_secs().cast_signed());
    hold(&platform, &seat, &shutdown, idle, ColdStandby::begin, |_, _| async {
        tokio::select! {
            ended = archiver.run(recovery_point, &say) => ended,
            never = measure_lag(&archiver, &platform) => match never {},
            never = snapshots::keep(log, settings.snapshot_every_count) => match never {},
        }
    })
    .await;
}

/// Keeps the gauge of the recovery point's age, which counts from the beginning of this tenure until one is written.
async fn measure_lag(archiver: &Archiver, platform: &Platform) -> ! {
    struct Lag(Gauge);
    impl Drop for Lag {
        fn drop(&mut self) {
            self.0.set(0);
        }
    }
    let (lag, began_at) = (Lag(platform.telemetry.gauge(names::ARCHIVE_LAG, &[])), platform.clock.now());
    loop {
        tokio::time::sleep(PAUSE).await;
        let at = archiver.recovery_point().map_or(began_at, |point| Timestamp(point.at_ms));
        lag.0.set(platform.clock.now().since(at).0.max(0) / 1_000);
    }
}
