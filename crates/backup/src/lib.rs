//! `trunkline backup`, `trunkline recover` and `trunkline doctor` (ADR 0063).
//!
//! ```text
//! <backup>/backup.json            the cluster, the history that writes here, and the time of the newest generation
//! <backup>/generations/<id>.json  a good run: its recovery point and totals
//! <backup>/catalog.json           a summary of each shard, and where the next run goes on
//! <backup>/catalog/<store>/       the shards: every copy below, with its digest and the runs that saw it
//! <backup>/<cluster>/             an archive of the logs, with its recovery point and the journal
//! <backup>/objects/<name>/        messages and recordings
//! <backup>/keys/                  the key store
//! <backup>/files/                 the identity and the keys of an all-in-one process
//! <backup>/versions/              later contents of files in those three
//! <backup>/verified.json          the last check that passed
//! <backup>/check-failed.json      asks the next run to compare everything
//! <backup>/locks/                 the command that works on it
//! ```

#[macro_use(print, println)]
extern crate trunkline_runtime;

mod acknowledged;
mod age;
mod backup;
mod branches;
mod catalog;
mod config;
mod doctor;
mod erasures;
mod generations;
mod identity;
mod inventory;
mod lock;
mod opener;
mod places;
mod progress;
mod restore;
mod stores;
#[cfg(test)]
mod tests;
mod verify;

use std::path::{Path, PathBuf};
use std::time::Duration;

use clap::Args;
use trunkline_runtime::command::{DATA_DIR, Failure};
use trunkline_runtime::config::{ConfigError, Settings};
use trunkline_runtime::deadline;
use trunkline_runtime_log::archive::{Archive, Journal, JournalError};
use trunkline_runtime_log::history::RECOVERY_UNFINISHED;
use trunkline_runtime_log::settings::{LogSettings, settings};
use trunkline_runtime_log::{LogError, SharedLog};
use trunkline_runtime_places::PlaceError;

pub use self::acknowledged::acknowledged;
pub use self::age::export as export_ages;
pub use self::backup::{BackupArgs, run as backup};
pub use self::config::BackupConfig;
pub use self::doctor::{ClusterState, DoctorArgs, Readiness, VoterState, run as doctor};
use self::places::ArchivePlaces;
pub use self::progress::Progress;
pub use self::restore::{RecoverArgs, run as recover};

/// The settings of the cluster.
#[derive(Args)]
struct ClusterArgs {
    /// A data directory that holds an embedded log, or whose `trunkline.toml` says where the logs are.
    #[arg(long, default_value = DATA_DIR, env = "TRUNKLINE_DATA_DIR")]
    data: PathBuf,
    /// A TOML file with the settings of the cluster.
    #[arg(long)]
    config: Option<PathBuf>,
    /// A setting, such as `log.archive=file:///srv/archive`; may be repeated.
    #[arg(long = "set", value_name = "SECTION.KEY=VALUE")]
    settings: Vec<String>,
}

impl ClusterArgs {
    /// The sections that every command here needs, and the others.
    fn read(&self) -> Result<(ClusterSettings, Settings), Failure> {
        let flags = self.settings.iter().map(String::as_str);
        let mut settings =
            settings(&self.data, self.config.as_deref()).and_then(|it| it.flags(flags)).map_err(usage)?;
        let log = settings.section("log", LogSettings::check).map_err(usage)?;
        let backup = settings.section("backup", BackupConfig::check).map_err(usage)?;
        Ok((ClusterSettings { log, backup }, settings))
    }
}

/// The deadline of a whole run. One that never ends would hold the lock against all later ones.
#[derive(Args, Clone, Copy)]
struct Timeout {
    /// Fail after this time.
    #[arg(long = "timeout", value_name = "SECONDS", default_value_t = 86_400)]
    seconds: u32,
}

impl Timeout {
    async fn limit(self, run: impl Future<Output = Result<(), Failure>>) -> Result<(), Failure> {
        let ended = deadline::timeout(Duration::from_secs(self.seconds.into()), run).await;
        ended.map_err(|_| {
            Failure::world(format!(
                "the run has not ended after {} s; give it longer with --timeout",
                self.seconds
            ))
        })?
    }
}

/// Where the logs and the backups are.
#[derive(Default)]
struct ClusterSettings {
    log: LogSettings,
    backup: BackupConfig,
}

impl ClusterSettings {
    async fn places(&self, whole: &SharedLog, cluster: &str) -> Result<ArchivePlaces, Failure> {
        let journal = self.backup.place().map_err(Failure::usage)?;
        Box::pin(ArchivePlaces::read(&self.log, journal, whole, cluster)).await
    }

    /// The journal that the cluster writes, and then the archive's, which it wrote before `backup.place` was set.
    fn journals(&self, cluster: &str, branch: &str) -> Result<Vec<Journal>, Failure> {
        let own = self
            .backup
            .place()
            .map_err(Failure::usage)?
            .map(|it| Archive::new(it, cluster).journal_of(branch));
        Ok(own.into_iter().chain(self.log.archive(cluster).map(|it| it.journal())).collect())
    }
}

/// Refuses a log that is half restored.
pub async fn check_recovered(log: &LogSettings, data: &Path) -> Result<(), Failure> {
    match Box::pin(log.is_recovering(data)).await? {
        true => Err(Failure::world(RECOVERY_UNFINISHED)),
        false => Ok(()),
    }
}

fn usage(error: ConfigError) -> Failure {
    Failure::usage(error.to_string())
}

fn failed(error: LogError) -> Failure {
    Failure::world(error.to_string())
}

fn failed_at(what: &str) -> impl Fn(PlaceError) -> Failure + '_ {
    move |error| Failure::world(format!("{what}: {error}"))
}

fn journal_failed(error: JournalError) -> Failure {
    Failure::world(error.to_string())
}
