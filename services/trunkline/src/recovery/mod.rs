//! `trunkline backup` and `trunkline recover`.
//!
//! ```text
//! <backup>/backup.json     the cluster
//! <backup>/<cluster>/      an archive of the logs, with its recovery point
//! <backup>/objects/<name>/ files that facts refer to, with `<name>.json` beside it
//! <backup>/keys/           the key store
//! <backup>/files/          the identity and the keys of an all-in-one process
//! ```

pub(crate) mod backup;
pub(crate) mod config;
mod losses;
mod numbers;
pub(crate) mod recover;
mod restore;
mod stores;

use std::path::{Path, PathBuf};
use std::sync::Arc;

use clap::Args;
use serde::{Deserialize, Serialize};
use trunkline_runtime::config::{ConfigError, Settings};
use trunkline_runtime_log::LogError;
use trunkline_runtime_log::archive::{ArchiveStore, PlaceError};
use trunkline_runtime_log::settings::{LogSettings, place, settings};

use crate::Failure;
use crate::endpoints::DATA_DIR;

const MANIFEST: &str = "backup.json";

/// The file `backup.json`. It is written last, so a backup that has it was complete once.
#[derive(Debug, Serialize, Deserialize)]
struct Manifest {
    cluster: String,
}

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
    fn read(&self) -> Result<(LogSettings, Settings), Failure> {
        let flags = self.settings.iter().map(String::as_str);
        let mut settings =
            settings(&self.data, self.config.as_deref()).and_then(|it| it.flags(flags)).map_err(usage)?;
        Ok((settings.section("log", LogSettings::check).map_err(usage)?, settings))
    }
}

/// The folder or bucket of a backup. A bucket is reached as the archive's is.
fn backup_place(named: &str, log: &LogSettings) -> Result<Arc<dyn ArchiveStore>, Failure> {
    let url = match named.contains("://") {
        true => named.to_owned(),
        false => format!("file://{}", std::path::absolute(Path::new(named))?.display()),
    };
    place(&url, log.bucket_key())
        .map_err(Failure::usage)?
        .ok_or_else(|| Failure::usage("name a folder or a bucket"))
}

async fn manifest(place: &dyn ArchiveStore, named: &str) -> Result<Option<Manifest>, Failure> {
    match place.get(MANIFEST).await {
        Ok(file) => serde_json::from_slice(&file)
            .map_err(|error| Failure::world(format!("{named}/{MANIFEST}: {error}"))),
        Err(PlaceError::Missing) => Ok(None),
        Err(error) => Err(failed_at(named)(error)),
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
