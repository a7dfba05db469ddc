//! Keeps on this disk what the services of this process need from the archive to take calls after a start.

use std::collections::BTreeMap;
use std::time::Duration;

use trunkline_media::{KnownAgents, KnownContacts};
use trunkline_model::vocabulary::{Cell, LogName, Millis, Position};
use trunkline_routing::RecoveredRouter;
use trunkline_runtime::shutdown::Shutdown;
use trunkline_runtime_host::snapshots::{DirectoryRecords, mirror as mirror_snapshot};
use trunkline_runtime_log::SharedLog;
use trunkline_runtime_log::archive::{Mirror, round_pause};
use trunkline_runtime_places::PlaceError;

use crate::settings::Service;

/// The folder of the copies in the data directory.
pub(crate) const DIR: &str = "archive-mirror";
/// The longest pause between two updates. The log keeps what came since.
const PAUSE_MAX: Duration = Duration::from_secs(600);
/// How far a voter may search back in the agents log for the last fence record.
const VOTER_READS_BACK: u64 = 1 << 17;

/// Updates the copies until shutdown begins, at least as often as the log deletes records.
pub(crate) async fn run(
    mirror: Mirror,
    log: SharedLog,
    services: Vec<Service>,
    kept: Millis,
    shutdown: Shutdown,
) {
    let updates = async {
        let mut failing = false;
        loop {
            let updated = update(&mirror, &log, &services).await;
            if let (Err(error), false) = (&updated, failing) {
                tracing::warn!(%error, "could not update this disk's copy of the archive; trying again");
            }
            failing = updated.is_err();
            tokio::time::sleep(round_pause(kept).min(if failing { PAUSE_MAX / 60 } else { PAUSE_MAX })).await;
        }
    };
    tokio::select! {
        () = shutdown.begun() => {}
        () = updates => {}
    }
}

async fn update(mirror: &Mirror, log: &SharedLog, services: &[Service]) -> Result<(), PlaceError> {
    // Every service folds the configuration. Its snapshot leaves uploaded audio in the log, at any position.
    mirror_snapshot::<DirectoryRecords>(mirror, log, Cell(0)).await?;
    let mut needed = vec![(LogName::Directory, Cell(0), Position(0))];
    if services.contains(&Service::Media) {
        needed.extend(mirror_snapshot::<KnownAgents>(mirror, log, Cell(0)).await?);
    }
    for cell in (0..log.cell_count()).map(Cell) {
        if services.contains(&Service::Media) {
            needed.extend(mirror_snapshot::<KnownContacts>(mirror, log, cell).await?);
        }
        if services.contains(&Service::Routing) {
            needed.extend(mirror_snapshot::<RecoveredRouter>(mirror, log, cell).await?);
        }
        if services.contains(&Service::AgentState)
            && let Ok(Some(end)) = log.end(LogName::Agents, cell).await
        {
            needed.push((LogName::Agents, cell, Position(end.0.saturating_sub(VOTER_READS_BACK))));
        }
    }
    let mut earliest = BTreeMap::new();
    for (name, cell, from) in needed {
        earliest.entry((name, cell)).and_modify(|it: &mut Position| *it = from.min(*it)).or_insert(from);
    }
    for ((name, cell), from) in earliest {
        mirror.keep_pieces(name, cell, from).await?;
    }
    Ok(())
}
