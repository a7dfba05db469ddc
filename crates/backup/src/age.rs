//! The metrics of a backup's age. The commands run elsewhere and end, so a process reads the backup's place.

use std::time::Duration;

use trunkline_runtime::clock::Clock;
use trunkline_runtime::shutdown::Shutdown;
use trunkline_runtime::telemetry::{Telemetry, names};

use super::config::BackupConfig;
use super::generations::{Backup, MANIFEST, Manifest, VERIFIED, Verified};

const READ_EVERY: Duration = Duration::from_secs(30);

/// Keeps the gauges until shutdown begins. Without `backup.place` there are none. While the place is away, the ages go on growing.
pub async fn export(config: BackupConfig, telemetry: Telemetry, clock: Clock, shutdown: Shutdown) {
    let Ok(Some(backup)) = Backup::configured(&config) else { return shutdown.begun().await };
    let gauges = [telemetry.gauge(names::BACKUP_AGE, &[]), telemetry.gauge(names::BACKUP_VERIFIED_AGE, &[])];
    let mut times = [clock.now().0; 2];
    let keep = async {
        loop {
            let read = async {
                if let Ok(Some(Manifest { backed_up_at_ms: Some(at), .. })) =
                    backup.read::<Manifest>(MANIFEST).await
                {
                    times[0] = at;
                }
                if let Ok(Some(verified)) = backup.read::<Verified>(VERIFIED).await {
                    times[1] = verified.verified_at_ms;
                }
            };
            _ = tokio::time::timeout(READ_EVERY, read).await;
            for (gauge, at) in gauges.iter().zip(times) {
                gauge.set((clock.now().0 - at).max(0) / 1_000);
            }
            tokio::time::sleep(READ_EVERY).await;
        }
    };
    tokio::select! {
        () = shutdown.begun() => {}
        () = keep => {}
    }
}
