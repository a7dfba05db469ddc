//! The metrics of a backup's age. The commands run elsewhere and end, so a process reads the backup's place.

use std::time::Duration;

use trunkline_model::facts::DirectoryFact;
use trunkline_model::vocabulary::{Cell, LogName};
use trunkline_runtime::clock::Clock;
use trunkline_runtime::shutdown::Shutdown;
use trunkline_runtime::telemetry::{Telemetry, names};
use trunkline_runtime_log::facts::FactReader;
use trunkline_runtime_log::{ReadFrom, SharedLog};

use super::config::BackupConfig;
use super::generations::{Backup, MANIFEST, Manifest, VERIFIED, Verified};

const READ_EVERY: Duration = Duration::from_secs(30);

/// When the cluster was first configured, in Unix ms.
async fn founded_at(log: &SharedLog) -> Option<i64> {
    let end = log.end(LogName::Directory, Cell(0)).await.ok()??;
    let mut reader = FactReader::<DirectoryFact>::open(log, Cell(0), ReadFrom::Start).await.ok()?;
    loop {
        if let Some(first) = reader.next_to(end).await.ok()??.outcome.facts.first() {
            return Some(first.meta.recorded_at.0);
        }
    }
}

/// Keeps the gauges until shutdown begins. Without `backup.place` there are none. While the place is away, the ages go on growing.
/// Until a time is known, its age is the cluster's, which no restart resets. `report` gets the time of the last backup after each read.
pub async fn export(
    config: BackupConfig,
    (log, cluster): (SharedLog, String),
    telemetry: Telemetry,
    report: impl Fn(Option<i64>),
    clock: Clock,
    shutdown: Shutdown,
) {
    let Ok(Some(backup)) = Backup::configured(&config) else { return shutdown.begun().await };
    let gauges = [telemetry.gauge(names::BACKUP_AGE, &[]), telemetry.gauge(names::BACKUP_VERIFIED_AGE, &[])];
    let (mut times, mut founded) = ([None; 2], None);
    let keep = async {
        loop {
            let read = async {
                if let Ok(Some(manifest)) = backup.read::<Manifest>(MANIFEST).await
                    && manifest.cluster == cluster
                {
                    times[0] = manifest.backed_up_at_ms.or(times[0]);
                    if let Ok(Some(verified)) = backup.read::<Verified>(VERIFIED).await {
                        times[1] = Some(verified.verified_at_ms);
                    }
                }
            };
            _ = tokio::time::timeout(READ_EVERY, read).await;
            report(times[0]);
            if founded.is_none() && times.contains(&None) {
                founded = tokio::time::timeout(READ_EVERY, Box::pin(founded_at(&log))).await.ok().flatten();
            }
            for (gauge, at) in gauges.iter().zip(times) {
                // A time in the future is a wrong clock's, and must not silence the alert.
                gauge.set(at.or(founded).map_or(0, |at| (clock.now().0 - at).abs() / 1_000));
            }
            tokio::time::sleep(READ_EVERY).await;
        }
    };
    tokio::select! {
        () = shutdown.begun() => {}
        () = keep => {}
    }
}
