//! The place of a backup, and its generations.

use std::path::Path;
use std::sync::Arc;

use futures::{StreamExt as _, TryStreamExt as _};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use trunkline_model::vocabulary::{Millis, Timestamp};
use trunkline_runtime::command::Failure;
use trunkline_runtime_log::archive::{Archive, RecoveryPoint, checksum};
use trunkline_runtime_log::settings::LogSettings;
use trunkline_runtime_places::Deletion;
use trunkline_runtime_places::place;
use trunkline_runtime_places::{Place, PlaceError};

use super::catalog::COPY_COUNT;
use super::config::BackupConfig;
use super::failed_at;

pub(super) const MANIFEST: &str = "backup.json";
pub(super) const VERIFIED: &str = "verified.json";
/// It is there from a failed check until the next good run, which therefore compares everything.
pub(super) const CHECK_FAILED: &str = "check-failed.json";
const GENERATIONS: &str = "generations";
/// A gap between two runs counts as time if it is at most this long, or about as long as the gap before it, as on a weekly schedule.
const GAP_MAX: Millis = Millis(4 * Millis::DAY.0);

/// The file `backup.json`. Only a good run writes it, so a backup that has it can be restored.
#[derive(Debug, Default, Serialize, Deserialize)]
pub(super) struct Manifest {
    pub cluster: String,
    /// The recovery point of the newest generation, in Unix ms. Earlier releases wrote none.
    #[serde(default)]
    pub backed_up_at_ms: Option<i64>,
    /// The history that may write here: see [`crate::branches`].
    #[serde(default)]
    pub branch: String,
    /// [`crate::branches::installation`] of the last good run.
    #[serde(default)]
    pub installation: String,
}

/// The file `verified.json`: the last check that passed.
#[derive(Debug, Serialize, Deserialize)]
pub(super) struct Verified {
    pub generation: String,
    pub verified_at_ms: i64,
    /// Whether a later check has failed.
    #[serde(default)]
    pub failed_since: bool,
}

/// A good run of `trunkline backup`. The catalog lists its files. Add fields only with a default.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct Generation {
    /// Greater than that of every earlier run. Earlier releases took it for the run's time.
    pub run: i64,
    began_at_ms: Option<i64>,
    /// The time since the generation before.
    gap_ms: i64,
    /// The sum of the gaps until here that were taken for jumps of the clock.
    jumps_ms: i64,
    pub point: RecoveryPoint,
    pub stores: Vec<StoreTotals>,
}

/// What a generation has of one store.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct StoreTotals {
    pub name: String,
    pub file_count: u64,
    pub byte_count: u64,
}

impl Generation {
    /// The generation of a run that began at `now`. Also returns the gap since `last`, unless that counts as time.
    pub(super) fn after(last: Option<&Self>, run: i64, now: Timestamp) -> (Self, Option<Millis>) {
        let first = Self { run, began_at_ms: Some(now.0), ..Self::default() };
        let Some(last) = last else { return (first, None) };
        let gap = now.since(last.began_at());
        let is_usual = (gap.0 - last.gap_ms).abs() <= last.gap_ms / 8;
        let jump = Some(gap).filter(|it| !is_usual && !(0..=GAP_MAX.0).contains(&it.0));
        (Self { gap_ms: gap.0, jumps_ms: last.jumps_ms + jump.map_or(0, |it| it.0), ..first }, jump)
    }

    pub(super) fn began_at(&self) -> Timestamp {
        Timestamp(self.began_at_ms.unwrap_or(self.run))
    }

    /// Whether this one is older than `keep_days` at the time of a `later` one.
    pub(super) fn expires_by(&self, later: &Self, keep_days: u32) -> bool {
        let age_ms = later.began_at().since(self.began_at()).0 - (later.jumps_ms - self.jumps_ms);
        age_ms >= i64::from(keep_days) * Millis::DAY.0
    }

    pub(super) fn id(&self) -> String {
        let at_ms = self.began_at().0;
        let at = jiff::Timestamp::from_millisecond(at_ms).unwrap_or_default();
        format!("{}-{:03}", at.strftime("%Y%m%d-%H%M%S"), at_ms.rem_euclid(1_000))
    }

    pub(super) fn path(&self) -> String {
        format!("{GENERATIONS}/{}.json", self.id())
    }

    pub(super) fn record_count(&self) -> u64 {
        self.point.ends.iter().map(|it| it.position + 1).sum()
    }
}

/// The folder or bucket of a backup.
#[derive(Clone)]
pub(super) struct Backup {
    /// As the operator named it.
    pub name: String,
    pub place: Arc<dyn Place>,
}

impl Backup {
    /// The one in `backup.place`.
    pub(super) fn configured(config: &BackupConfig) -> Result<Option<Self>, Failure> {
        Ok(config
            .place_with(Deletion::Required)
            .map_err(Failure::usage)?
            .map(|place| Self { name: config.place.clone(), place }))
    }

    /// The one that a flag names, or else the configured one. Another bucket is reached as the archive's is.
    pub(super) fn named(
        flag: Option<&str>,
        config: &BackupConfig,
        log: &LogSettings,
    ) -> Result<Self, Failure> {
        let found = match flag.filter(|name| *name != config.place) {
            None => Self::configured(config)?,
            Some(name) => {
                let url = match name.contains("://") {
                    true => name.to_owned(),
                    false => format!("file://{}", std::path::absolute(Path::new(name))?.display()),
                };
                let place = place(&url, log.bucket_key(), Deletion::Required).map_err(Failure::usage)?;
                place.map(|place| Self { name: name.to_owned(), place })
            }
        };
        found.ok_or_else(|| {
            Failure::usage("set backup.place, or name the backup's folder or bucket with --to or --from")
        })
    }

    pub(super) fn archive(&self, cluster: &str) -> Archive {
        Archive::new(self.place.clone(), cluster)
    }

    /// A file of JSON; `None` when there is none.
    pub(super) async fn read<T: DeserializeOwned>(&self, path: &str) -> Result<Option<T>, Failure> {
        match self.place.get(path).await {
            Ok(file) => {
                let json = checksum::strip(file).map_err(|error| error.to_string());
                let value =
                    json.and_then(|it| serde_json::from_slice(&it).map_err(|error| error.to_string()));
                value.map(Some).map_err(|reason| {
                    Failure::world(format!(
                        "{}/{path} is damaged: {reason}; while the cluster is whole, delete it and run `trunkline backup`; in a restore, take it from another copy of the backup, or move a file of the catalog away",
                        self.name
                    ))
                })
            }
            Err(PlaceError::Missing) => Ok(None),
            Err(error) => Err(failed_at(&self.name)(error)),
        }
    }

    pub(super) async fn write(&self, path: &str, value: &impl Serialize) -> Result<(), Failure> {
        let file = serde_json::to_vec(value).map_err(|error| Failure::world(error.to_string()))?;
        self.place.replace(path, checksum::add(file)).await.map_err(failed_at(&self.name))
    }

    pub(super) async fn remove(&self, path: &str) -> Result<(), Failure> {
        self.place.remove(path).await.map_err(failed_at(&self.name))
    }

    /// The cluster of a backup that can be restored.
    pub(super) async fn cluster(&self) -> Result<String, Failure> {
        let manifest = self.read::<Manifest>(MANIFEST).await?;
        let missing = || Failure::usage(format!("{} holds no complete backup", self.name));
        manifest.map(|it| it.cluster).ok_or_else(missing)
    }

    /// Refuses the backup of another cluster.
    pub(super) fn check_cluster(&self, found: &str, cluster: &str) -> Result<(), Failure> {
        if found.is_empty() || found == cluster {
            return Ok(());
        }
        Err(Failure::usage(format!("{} holds a backup of cluster {found}, not of {cluster}", self.name)))
    }

    /// Oldest first. The backup of an earlier release has none.
    pub(super) async fn generations(&self) -> Result<Vec<Generation>, Failure> {
        let names = self.place.walk(GENERATIONS).await.map_err(failed_at(&self.name))?.into_keys();
        let read = |name| async move { self.read::<Generation>(&format!("{GENERATIONS}/{name}")).await };
        let found: Vec<_> = futures::stream::iter(names).map(read).buffered(COPY_COUNT).try_collect().await?;
        let mut generations: Vec<Generation> = found.into_iter().flatten().collect();
        generations.sort_by_key(|it| it.run);
        Ok(generations)
    }

    /// The generation with that id, or the newest. The backup of an earlier release counts as one before all runs.
    pub(super) async fn generation(&self, id: Option<&str>) -> Result<Generation, Failure> {
        let mut generations = self.generations().await?;
        let Some(id) = id else { return Ok(generations.pop().unwrap_or_default()) };
        generations.into_iter().find(|it| it.id() == id).ok_or_else(|| {
            Failure::usage(format!("{} has no generation {id}; see `trunkline backup list`", self.name))
        })
    }
}
