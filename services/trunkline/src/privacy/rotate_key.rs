//! `trunkline rotate-key`: puts the key store under another master key, and gives the company keys new versions.

use clap::Args;
use trunkline_runtime_keys::KeyStoreError;
use trunkline_runtime_log::settings::{LOG_DIR, LogKind, log_settings};

use crate::{Failure, history};

#[derive(Args)]
pub(crate) struct RotateKeyArgs {
    /// Also give every company key a new version, as after a leak. Earlier releases cannot read what is encrypted afterwards.
    #[arg(long)]
    company_keys: bool,
    #[command(flatten)]
    source: history::Source,
}

pub(crate) async fn run(args: RotateKeyArgs) -> Result<(), Failure> {
    let (config, data) = (args.source.key_store_config()?, &args.source.data);
    let section = log_settings(data, args.source.config.as_deref(), &[]);
    let section = section.map_err(|error| Failure::usage(error.to_string()))?;
    let embedded = section.kind == LogKind::Embedded && data.join(LOG_DIR).is_dir();
    // Over an empty place the command would succeed, and the old master key would be thrown away.
    let keys = if embedded || section.kind == LogKind::Kafka {
        let (log, cluster) = (args.source.open().await?, section.cluster_of_log(data).await?);
        history::checked_keys(&config, embedded.then_some(data.as_path()), &log, &cluster).await?
    } else {
        args.source.keys()?
    };
    let failed = |error: KeyStoreError| Failure::world(error.to_string());
    if !config.transit_address.is_empty() {
        let (count, key) = (keys.rewrap().await.map_err(failed)?, &config.transit_key);
        println!(
            "encrypted {count} company keys with the transit key {key}; only earlier backups need its older versions or a master key file"
        );
    } else if config.place.is_empty() {
        // The operator distributes a cluster's file. A data directory's own is read by one machine only.
        let count = keys.replace_master_key().await.map_err(failed)?;
        println!("replaced the master key, and encrypted {count} company keys with the new one");
    } else {
        let (count, file) = (keys.rewrap().await.map_err(failed)?, config.master_key_file.display());
        println!(
            "encrypted {count} company keys with the first key of {file}; only earlier backups need its other keys"
        );
    }
    if args.company_keys {
        let count = keys.add_key_versions().await.map_err(failed)?;
        println!("gave {count} company keys a new version");
    }
    match config.transit_address.is_empty() && config.place.is_empty() {
        true => println!("run `trunkline backup` now: until then, no backup has the new master key"),
        false => println!(
            "run `trunkline backup` now, and keep the former master key for backup.keep_days: a restore from an earlier generation needs it"
        ),
    }
    Ok(())
}
