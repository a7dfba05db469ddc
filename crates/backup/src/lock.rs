//! Lets one command at a time work on a backup.
//!
//! The holder created the highest file in `locks`, and keeps rewriting it. A file that stays the same for a while is that of a killed
//! command. No clocks are compared.

use std::time::Duration;

use bytes::Bytes;
use tokio::task::JoinHandle;
use tokio::time::Instant;
use trunkline_runtime::command::Failure;
use trunkline_runtime_places::{PlaceError, says_full};

use super::failed_at;
use super::generations::Backup;

const LOCKS: &str = "locks";
const RELEASED: &[u8] = b"released";
const RENEW_EVERY: Duration = Duration::from_secs(3);
const STALE_AFTER: Duration = Duration::from_secs(30);
const POLL_EVERY: Duration = Duration::from_millis(500);
const WAIT_TIME_MAX: Duration = Duration::from_secs(3_600);

pub(super) struct BackupLock {
    backup: Backup,
    number: u64,
    stop: tokio::sync::oneshot::Sender<()>,
    renewals: JoinHandle<()>,
    /// Whether the holder before was killed.
    pub inherited: bool,
}

fn path(number: u64) -> String {
    format!("{LOCKS}/{number}")
}

async fn numbers(backup: &Backup) -> Result<Vec<u64>, Failure> {
    let names = backup.place.list(LOCKS).await.map_err(failed_at(&backup.name))?;
    Ok(names.iter().filter_map(|name| name.parse().ok()).collect())
}

impl BackupLock {
    /// Waits until the holder has ended.
    pub(super) async fn take(backup: &Backup) -> Result<Self, Failure> {
        Self::take_over(backup, STALE_AFTER).await
    }

    /// A holder that renews nothing for `stale_after` has ended.
    pub(super) async fn take_over(backup: &Backup, stale_after: Duration) -> Result<Self, Failure> {
        let (began, mut seen) = (Instant::now(), None::<(u64, Bytes, Instant)>);
        loop {
            let older = numbers(backup).await?;
            let last = older.iter().copied().max().unwrap_or(0);
            let content = match backup.place.get(&path(last)).await {
                Err(PlaceError::Missing) => Bytes::from_static(RELEASED),
                content => content.map_err(failed_at(&backup.name))?,
            };
            let unchanged_since = seen.as_ref().filter(|it| it.0 == last && it.1 == content).map(|it| it.2);
            if content == RELEASED || unchanged_since.is_some_and(|at| at.elapsed() >= stale_after) {
                let number = last + 1;
                let created = backup.place.put_new(&path(number), Bytes::from_static(b"0")).await;
                if created.map_err(failed_at(&backup.name))?
                    && numbers(backup).await?.iter().max() == Some(&number)
                {
                    for old in older {
                        backup.remove(&path(old)).await?;
                    }
                    return Ok(Self { inherited: content != RELEASED, ..Self::hold(backup, number) });
                }
                continue;
            }
            if began.elapsed() >= WAIT_TIME_MAX {
                return Err(Failure::world(format!("another command has used {} for an hour", backup.name)));
            }
            if seen.is_none() {
                eprintln!("trunkline: waits for another command that uses {}", backup.name);
            }
            seen = Some((last, content, unchanged_since.unwrap_or_else(Instant::now)));
            tokio::time::sleep(POLL_EVERY).await;
        }
    }

    fn hold(backup: &Backup, number: u64) -> Self {
        let ((stop, mut stopped), place) = (tokio::sync::oneshot::channel::<()>(), backup.place.clone());
        let renewals = tokio::spawn(async move {
            let mut count = 0_u64;
            while tokio::time::timeout(RENEW_EVERY, &mut stopped).await.is_err() {
                count += 1;
                // If renewals keep failing, another command takes over, and `check` says so.
                drop(place.replace(&path(number), count.to_string().into()).await);
            }
        });
        Self { backup: backup.clone(), number, stop, renewals, inherited: false }
    }

    /// Fails when another command took this one for dead.
    pub(super) async fn check(&self) -> Result<(), Failure> {
        if numbers(&self.backup).await?.into_iter().max() == Some(self.number) {
            return Ok(());
        }
        Err(Failure::world(format!("another command took {} over; run this one again", self.backup.name)))
    }

    pub(super) async fn release(self) {
        drop(self.stop);
        // A renewal that is under way must not follow the release.
        drop(self.renewals.await);
        let (place, path) = (&self.backup.place, path(self.number));
        // A full disk still takes a deletion. Otherwise the lock expires.
        if place
            .replace(&path, Bytes::from_static(RELEASED))
            .await
            .is_err_and(|it| says_full(&it.to_string()))
        {
            drop(place.remove(&path).await);
        }
    }
}
