//! Watches the file system of the data directory: warns while it is low on space, and has new calls refused while it is full.
//!
//! The process holds a reserve in a file without a name, and gives it up when the disk is full. Live calls then have room for
//! their last facts, and the voter for its leases.

use std::fs::File;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use rustix::fs::{FallocateFlags, fallocate, statvfs};
use trunkline_runtime::health::{Component, Health};
use trunkline_runtime::shutdown::Shutdown;
use trunkline_runtime::telemetry::{Telemetry, names};

use crate::settings::ProcessSection;

/// How often the free space is measured.
const MEASURE_EVERY: Duration = Duration::from_secs(1);
/// The reserve, in bytes; a twentieth of a smaller file system.
const RESERVE_BYTES: u64 = 32 << 20;
/// A failure within this time after the disk was full is put down to that.
const AFTERMATH: Duration = Duration::from_secs(30);

/// The values of the metric `trunkline.process.disk.state`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum DiskState {
    Room = 0,
    Low = 1,
    Full = 2,
}

/// The thresholds on one file system, in bytes.
#[derive(Debug, Clone, Copy)]
struct Limits {
    low: u64,
    full: u64,
    reserve: u64,
}

impl Limits {
    fn of(settings: &ProcessSection, size: u64) -> Self {
        let (low, full) = (settings.disk_low_bytes.min(size / 10), settings.disk_full_bytes.min(size / 50));
        Self { low, full, reserve: RESERVE_BYTES.min(size / 20) }
    }

    /// A full disk stays full until the reserve fits again with a margin: giving the reserve up must not admit calls.
    fn state(self, before: DiskState, free: u64) -> DiskState {
        match free {
            _ if free < self.full || (before == DiskState::Full && free < 2 * self.full + self.reserve) => {
                DiskState::Full
            }
            _ if free < self.low => DiskState::Low,
            _ => DiskState::Room,
        }
    }
}

/// The watcher of the data directory's file system.
pub(crate) struct Disk {
    dir: PathBuf,
    settings: ProcessSection,
    /// Whether the process takes calls, and so is not ready while the disk is full.
    takes_calls: bool,
    health: Health,
    component: Component,
    telemetry: Telemetry,
    seen: Mutex<DiskWatch>,
}

struct DiskWatch {
    state: DiskState,
    reserve: Option<File>,
    full_at: Option<Instant>,
    writable: bool,
}

impl Disk {
    /// Measures once, so that a process on a full disk admits no call.
    pub(crate) fn new(
        dir: &Path,
        settings: &ProcessSection,
        takes_calls: bool,
        health: &Health,
        telemetry: &Telemetry,
    ) -> Arc<Self> {
        let disk = Self {
            dir: dir.to_owned(),
            settings: settings.clone(),
            takes_calls,
            health: health.clone(),
            component: health.component("disk"),
            telemetry: telemetry.clone(),
            seen: Mutex::new(DiskWatch {
                state: DiskState::Room,
                reserve: None,
                full_at: None,
                writable: true,
            }),
        };
        disk.measure();
        Arc::new(disk)
    }

    /// Measures until shutdown begins.
    pub(crate) async fn watch(self: Arc<Self>, shutdown: Shutdown) {
        while tokio::time::timeout(MEASURE_EVERY, shutdown.begun()).await.is_err() {
            self.measure();
        }
    }

    /// Whether a full disk explains a failure that has just happened.
    pub(crate) fn was_full(&self) -> bool {
        self.measure();
        self.seen.lock().full_at.is_some_and(|at| at.elapsed() < AFTERMATH)
    }

    /// Whether there was room for the records of live calls at the last measurement.
    pub(crate) fn writable(&self) -> bool {
        self.seen.lock().writable
    }

    fn measure(&self) {
        let (free, size) = match statvfs(&self.dir) {
            Ok(it) => (it.f_bavail.saturating_mul(it.f_frsize), it.f_blocks.saturating_mul(it.f_frsize)),
            Err(error) => return self.component.ready_with(format!("the free space is unknown: {error}")),
        };
        let (limits, mut seen) = (Limits::of(&self.settings, size), self.seen.lock());
        let state = limits.state(seen.state, free);
        if state == DiskState::Full {
            (seen.reserve, seen.full_at) = (None, Some(Instant::now()));
        } else if seen.reserve.is_none() && free >= 2 * limits.full + limits.reserve {
            // A file system that cannot allocate ahead has no reserve.
            seen.reserve = reserve(&self.dir, limits.reserve).ok();
        }
        seen.writable = free >= limits.reserve / 4;
        let (dir, free_mib) = (self.dir.display(), free >> 20);
        if std::mem::replace(&mut seen.state, state) != state {
            match state {
                DiskState::Room => tracing::info!(%dir, free_mib, "the disk has room again"),
                DiskState::Low => tracing::warn!(%dir, free_mib, "the disk is low on space"),
                DiskState::Full => tracing::error!(%dir, free_mib, "the disk is full"),
            }
        }
        self.health.set_disk_full(state == DiskState::Full);
        match state {
            DiskState::Room => self.component.ready(),
            DiskState::Low => self
                .component
                .ready_with(format!("the disk of {dir} is low on space: {free_mib} MiB are free")),
            DiskState::Full if self.takes_calls => {
                self.component
                    .not_ready(format!("the disk of {dir} is full: no new calls, live calls go on"));
            }
            DiskState::Full => self.component.ready_with(format!("the disk of {dir} is full")),
        }
        for (name, value) in
            [(names::DISK_FREE, free), (names::DISK_SIZE, size), (names::DISK_STATE, state as u64)]
        {
            self.telemetry.gauge(name, &[]).set(i64::try_from(value).unwrap_or(i64::MAX));
        }
    }
}

/// Allocates a file and removes its name, so that no backup copies it and no crash leaves it behind.
fn reserve(dir: &Path, bytes: u64) -> io::Result<File> {
    let path = dir.join("reserve");
    let file = File::create(&path)?;
    std::fs::remove_file(path)?;
    match fallocate(&file, FallocateFlags::empty(), 0, bytes) {
        Ok(()) | Err(rustix::io::Errno::OPNOTSUPP) => Ok(file),
        Err(error) => Err(error.into()),
    }
}

#[cfg(test)]
mod tests {
    use super::DiskState::{Full, Low, Room};
    use super::*;

    #[test]
    fn a_disk_warns_before_it_is_full_and_its_reserve_does_not_end_that() {
        const MIB: u64 = 1 << 20;
        for (size, before, free, state) in [
            (100_000, Room, 1_024, Room),
            (100_000, Room, 1_023, Low),
            (100_000, Low, 127, Full),
            (100_000, Full, 127 + 32, Full),
            (100_000, Full, 288, Low),
            // The thresholds shrink with a small volume.
            (200, Room, 20, Room),
            (200, Room, 19, Low),
            (200, Low, 3, Full),
            (200, Full, 17, Full),
            (200, Full, 100, Room),
        ] {
            let found = Limits::of(&ProcessSection::default(), size * MIB).state(before, free * MIB);
            assert_eq!(found, state, "{free} of {size} MiB after {before:?}");
        }
    }
}
