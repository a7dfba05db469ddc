//! Keeps the archive: the process that has the lease copies old records out of the log, and lets the log delete them. It also
//! takes the snapshots.

use std::collections::BTreeSet;

use parking_lot::Mutex;
use trunkline_model::vocabulary::Millis;
use trunkline_runtime::event_log::LogError;
use trunkline_runtime::event_log::archive::Archiver;
use trunkline_runtime::host::owner::{ColdStandby, IdleReason, OwnerSpec, hold};
use trunkline_runtime::platform::Platform;
use trunkline_runtime::shutdown::Shutdown;
use trunkline_runtime::telemetry::names;

use crate::server::snapshots;

/// How long the lease lasts without renewal. No request depends on the archive.
const LEASE_TTL: Millis = Millis::from_secs(10);

/// Archives whenever no other process does, until shutdown begins, and takes snapshots after each `snapshot_every_count`
/// records. A failure is only a health remark: the log keeps the records meanwhile.
pub(crate) async fn run(
    archiver: Archiver,
    snapshot_every_count: u64,
    platform: Platform,
    shutdown: Shutdown,
) {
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
    let log = &platform.log;
    hold(&platform, &seat, &shutdown, idle, ColdStandby::begin, |_, _| async {
        tokio::select! {
            ended = archiver.run(&say) => ended,
            never = snapshots::keep(log, snapshot_every_count) => match never {},
        }
    })
    .await;
}
