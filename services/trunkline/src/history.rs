//! Reads the logs from the start to their present end.

use std::path::{Path, PathBuf};

use clap::Args;
use trunkline_invariants::History;
use trunkline_model::facts::{Delivered, Recorded};
use trunkline_model::vocabulary::{Cell, LogName};
use trunkline_proto::convert::WireFact;
use trunkline_runtime_keys::{KEYS_DIR, KeyStore, KeyStoreConfig};
use trunkline_runtime_log::facts::FactReader;
use trunkline_runtime_log::settings::{LogSettings, log_settings};
use trunkline_runtime_log::{LogError, ReadFrom, SharedLog};
use trunkline_runtime_stores::{COMPANIES, NamedStores, StoreKind, check};

use crate::Failure;
use crate::endpoints::DATA_DIR;

/// The logs that a command reads.
#[derive(Args)]
pub(crate) struct Source {
    /// A data directory that holds an embedded log, or whose `trunkline.toml` says where the logs are.
    #[arg(long, default_value = DATA_DIR, env = "TRUNKLINE_DATA_DIR")]
    pub data: PathBuf,
    /// A TOML file whose section `log` says where the logs are.
    #[arg(long)]
    pub config: Option<PathBuf>,
}

impl Source {
    /// The section `key_store` of the settings.
    pub(crate) fn key_store_config(&self) -> Result<KeyStoreConfig, Failure> {
        let settings = trunkline_runtime_log::settings::settings(&self.data, self.config.as_deref());
        let config = settings.and_then(|mut it| it.section("key_store", KeyStoreConfig::check));
        config.map_err(|error| Failure::usage(error.to_string()))
    }

    /// The key store of these logs; none for a copy that `trunkline export` made.
    pub(crate) fn keys(&self) -> Result<KeyStore, Failure> {
        // A lost key store must not get a new master key from a command that only reads.
        let local =
            self.data.join(KEYS_DIR).join("store").join(COMPANIES).is_dir().then_some(self.data.as_path());
        self.key_store_config()?.open(local).map_err(Failure::world)
    }

    /// Opens the logs for reading; processes may be writing them.
    pub(crate) async fn open(&self) -> Result<SharedLog, Failure> {
        Ok(self.log_settings()?.open_to_read(&self.data).await?)
    }

    pub(crate) fn log_settings(&self) -> Result<LogSettings, Failure> {
        log_settings(&self.data, self.config.as_deref(), &[])
            .map_err(|error| Failure::usage(error.to_string()))
    }
}

/// The key store for a command that writes keys. Fails unless it is the one that the log names, and the master key opens it.
pub(crate) async fn checked_keys(
    config: &KeyStoreConfig,
    embedded_dir: Option<&Path>,
    log: &SharedLog,
    cluster: &str,
) -> Result<KeyStore, Failure> {
    let Some(place) = config.place_or_default(embedded_dir).map_err(Failure::world)? else {
        return Ok(KeyStore::default());
    };
    let stores = NamedStores::read(log, cluster).await.map_err(|error| Failure::world(error.to_string()))?;
    let named = stores.get(StoreKind::Keys);
    let found = check(&*place, cluster, StoreKind::Keys, named).await;
    let found = found.map_err(|error| match config.place.is_empty() {
        true => Failure::world(format!("key_store.place is not set; if the cluster sets it, name its settings with --config. Otherwise {error}")),
        false => Failure::world(error.to_string()),
    })?;
    let keys = config.open(embedded_dir).map_err(Failure::world)?;
    // The log does not name the keys of a store that has just replaced a lost one.
    let named = named.filter(|it| found.as_ref() == Some(&it.marker));
    keys.check_fingerprints(named).await.map_err(|error| Failure::world(error.to_string()))?;
    Ok(keys)
}

/// Reads everything that counts, up to where each partition ends now.
pub(crate) async fn read(log: &SharedLog) -> Result<History, Failure> {
    let history = History {
        directory: read_facts(log, |_| true).await?,
        contacts: read_facts(log, |_| true).await?,
        routing: read_facts(log, |_| true).await?,
        agents: read_facts(log, |_| true).await?,
        billing: read_facts(log, |_| true).await?,
        reports: read_facts(log, |_| true).await?,
        audit: read_facts(log, |_| true).await?,
        threads: read_facts(log, |_| true).await?,
        campaigns: read_facts(log, |_| true).await?,
        quality: read_facts(log, |_| true).await?,
        workforce: read_facts(log, |_| true).await?,
    };
    Ok(history.with_agents_in_order())
}

/// The records of a log with only the facts to `keep`.
pub(crate) async fn read_facts<F: WireFact>(
    log: &SharedLog,
    keep: impl Fn(&Recorded<F>) -> bool,
) -> Result<Vec<(Cell, Delivered<F>)>, Failure> {
    let (mut records, failed) = (Vec::new(), |error: LogError| Failure::world(error.to_string()));
    for cell in (0..log.cell_count()).map(Cell) {
        let mut reader = FactReader::<F>::open(log, cell, ReadFrom::Start).await.map_err(failed)?;
        let read = reader.fold_to_end(|mut delivered| {
            let count = delivered.outcome.facts.len();
            delivered.outcome.facts.retain(&keep);
            if count == 0 || !delivered.outcome.facts.is_empty() {
                delivered.outcome.facts.shrink_to_fit();
                records.push((cell, delivered));
            }
        });
        read.await.map_err(failed)?;
    }
    Ok(records)
}

/// The log of that name, or a sentence with the names there are.
pub(crate) fn log_named(text: &str) -> Result<LogName, Failure> {
    LogName::parse(text).ok_or_else(|| {
        let names: Vec<&str> = LogName::ALL.iter().map(|log| log.as_str()).collect();
        Failure::usage(format!("there is no log `{text}`; there are {}", names.join(", ")))
    })
}
