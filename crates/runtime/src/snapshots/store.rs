//! Copies of a service's store. A process without a store begins with the newest copy, and folds what came since.
//!
//! One process at a time copies, under a lease. The service lets its store stand still while the file is copied on this disk; the
//! parts that changed are sent afterwards.

use std::convert::Infallible;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::{Duration, Instant};

use trunkline_model::vocabulary::Millis;

use super::{FileCopies, Snapshots};
use crate::host::owner::{ColdStandby, OwnerSpec, hold};
use crate::platform::Platform;
use crate::shutdown::Shutdown;
use crate::stores::{LazyDownload, discard_unfinished, is_coming};

/// Between two looks at how much was folded since the last copy.
const LOOK: Duration = Duration::from_secs(5);
/// Copying takes at most this part of the time.
const PARTS: u32 = 20;
/// How long the lease lasts without renewal. No request depends on copies.
const LEASE_TTL: Millis = Millis::from_secs(10);

/// Lets the newest copy come to `path`, when no store is there and a copy is kept under one of these names, the best first.
pub async fn fetch_store(
    platform: &Platform,
    names: impl IntoIterator<Item = String>,
    path: &Path,
) -> Option<Arc<LazyDownload>> {
    if let Err(error) = discard_unfinished(path) {
        tracing::warn!(path = %path.display(), %error, "could not remove an unfinished copy of a store");
    }
    let snapshots = platform.log.snapshots().filter(|_| !path.exists())?;
    for name in names {
        match snapshots.fetch_file(&name, path).await {
            Ok(Some(coming)) => {
                tracing::info!(name, "store begins with a copy");
                return Some(coming);
            }
            Ok(None) => {}
            Err(reason) => {
                tracing::warn!(name, reason, "copy of a store cannot be used; the logs are read again");
            }
        }
    }
    None
}

/// A store of which copies are kept.
pub struct CopiedStore<C, W> {
    /// Names the copies, with the version of the store.
    pub name: String,
    /// The store's file.
    pub path: PathBuf,
    /// Where the file is on its way: beside the store.
    pub aside: PathBuf,
    /// A copy is made after so many new records.
    pub every_count: u64,
    /// How many records the store has taken into account.
    pub record_count: C,
    /// Writes a whole copy of the file to a path. Blocks.
    pub copy_to: W,
}

impl<C, W> CopiedStore<C, W>
where
    C: Fn() -> u64 + Send + Sync + 'static,
    W: Fn(&Path) -> Result<(), String> + Clone + Send + Sync + 'static,
{
    /// Copies whenever enough was folded since the last copy, until shutdown begins.
    pub fn keep(self, platform: &Platform, shutdown: &Shutdown) {
        let Some(snapshots) = platform.log.snapshots() else { return };
        let resource = format!("copies/{}", self.name);
        let seat = OwnerSpec { resource, address: String::new(), ttl: LEASE_TTL };
        let (platform, group) = (platform.clone(), shutdown.clone());
        shutdown.spawn("copies", async move {
            hold(
                &platform,
                &seat,
                &group,
                |_| {},
                ColdStandby::begin,
                |_, _| self.copy_on(snapshots.clone()),
            )
            .await;
        });
    }

    /// Never ends.
    async fn copy_on(&self, snapshots: Snapshots) -> Result<(), Infallible> {
        let mut copies = FileCopies::new(snapshots, &self.name);
        let (mut copied_count, mut rest) = (0, Duration::ZERO);
        loop {
            tokio::time::sleep(LOOK.max(rest)).await;
            let count = (self.record_count)();
            if count < copied_count + self.every_count || is_coming(&self.path) {
                continue;
            }
            let (began, name) = (Instant::now(), &self.name);
            match self.copy(&mut copies).await {
                Ok(()) => copied_count = count,
                Err(reason) => {
                    tracing::warn!(
                        name,
                        reason,
                        "store could not be copied; an empty disk takes longer to start"
                    );
                }
            }
            rest = began.elapsed() * PARTS;
        }
    }

    async fn copy(&self, copies: &mut FileCopies) -> Result<(), String> {
        let (copy_to, aside) = (self.copy_to.clone(), self.aside.clone());
        let copied = tokio::task::spawn_blocking(move || copy_to(&aside)).await;
        copied.map_err(|error| error.to_string())??;
        let kept = copies.keep(&self.aside).await;
        // The next copy replaces it if it cannot be deleted now.
        let _ = std::fs::remove_file(&self.aside);
        let kept = kept?;
        let (name, bytes, part_count, written_count) =
            (&self.name, kept.byte_count, kept.part_count, kept.written_count);
        tracing::info!(name, bytes, part_count, written_count, "copied a store");
        Ok(())
    }
}
