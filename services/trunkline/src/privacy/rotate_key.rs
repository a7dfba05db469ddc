//! `trunkline rotate-key`: puts the key store under another master key.

use clap::Args;

use crate::{Failure, history};

#[derive(Args)]
pub(crate) struct RotateKeyArgs {
    #[command(flatten)]
    source: history::Source,
}

pub(crate) async fn run(args: RotateKeyArgs) -> Result<(), Failure> {
    let (config, keys) = (args.source.key_store_config()?, args.source.keys()?);
    let failed = |error: trunkline_runtime_host::key_store::KeyStoreError| Failure::world(error.to_string());
    // The operator distributes a cluster's file. A data directory's own is read by one machine only.
    if config.place.is_empty() {
        let count = keys.replace_master_key().await.map_err(failed)?;
        println!("replaced the master key, and encrypted {count} company keys with the new one");
    } else {
        let (count, file) = (keys.rewrap().await.map_err(failed)?, config.master_key_file.display());
        println!(
            "encrypted {count} company keys with the first key of {file}; its other keys are no longer needed"
        );
    }
    Ok(())
}
