//! `trunkline accept-loss`: lets a cluster go on without a store of which no copy is left.

use std::sync::Arc;

use clap::{Args, ValueEnum};
use serde::Deserialize;
use trunkline_channels::ChannelsConfig;
use trunkline_media::RecordingsConfig;
use trunkline_runtime::config::ConfigError;
use trunkline_runtime_host::key_store::KeyStoreConfig;
use trunkline_runtime_host::store_identity::{MARKER, Marker, NamedStores, StoreError, StoreKind, check};
use trunkline_runtime_log::archive::ArchiveStore;
use trunkline_runtime_log::settings::{LogKind, LogSettings, settings};

use crate::{Failure, history};

#[derive(Clone, Copy, ValueEnum)]
enum LostStore {
    Keys,
    Messages,
    Recordings,
}

#[derive(Args)]
pub(crate) struct AcceptLossArgs {
    /// The store. Its settings name the place in which the cluster is to go on; the files there are kept.
    store: LostStore,
    /// Do it. Without this, the command only says what is given up.
    #[arg(long)]
    yes: bool,
    /// A setting, such as `channels.place=file:///srv/threads`; may be repeated.
    #[arg(long = "set", value_name = "SECTION.KEY=VALUE")]
    settings: Vec<String>,
    #[command(flatten)]
    source: history::Source,
}

/// The part of section `media` that names the store. The secrets of the rest need not be on this machine.
#[derive(Default, Deserialize)]
#[serde(default)]
struct MediaSection {
    recordings: RecordingsConfig,
}

impl AcceptLossArgs {
    fn read(&self) -> Result<(LogSettings, Arc<dyn ArchiveStore>), Failure> {
        let (data, usage) = (&self.source.data, |error: ConfigError| Failure::usage(error.to_string()));
        let all = settings(data, self.source.config.as_deref());
        let mut all = all.and_then(|it| it.flags(self.settings.iter().map(String::as_str))).map_err(usage)?;
        let log = all.section("log", LogSettings::check).map_err(usage)?;
        // A mistyped directory must not get a store's folder.
        let embedded = (log.kind == LogKind::Embedded && data.is_dir()).then_some(data.as_path());
        let (setting, place) = match self.store {
            LostStore::Keys => {
                let section = all.section("key_store", |_: &KeyStoreConfig| Ok(())).map_err(usage)?;
                ("key_store.place", section.place_or_default(embedded))
            }
            LostStore::Messages => {
                let section = all.section("channels", ChannelsConfig::check).map_err(usage)?;
                ("channels.place", section.place(data, embedded.is_some()))
            }
            LostStore::Recordings => {
                let section = all.section("media", |_: &MediaSection| Ok(())).map_err(usage)?;
                ("media.recordings.place", section.recordings.place())
            }
        };
        let place = place.map_err(Failure::usage)?;
        Ok((log, place.ok_or_else(|| Failure::usage(format!("{setting} is not set")))?))
    }
}

pub(crate) async fn run(args: AcceptLossArgs) -> Result<(), Failure> {
    let (kind, lost, next) = match args.store {
        LostStore::Keys => (
            StoreKind::Keys,
            "the numbers, notes, messages and leads under the missing keys, and the do-not-call entries and opt-outs of their companies",
            "restart every process that uses the key store, and import the do-not-call lists again before a campaign runs",
        ),
        LostStore::Messages => {
            (StoreKind::Messages, "the missing messages and files", "channels uses it from now on")
        }
        LostStore::Recordings => (
            StoreKind::Recordings,
            "the missing recordings and voicemail",
            "the media nodes use it from now on",
        ),
    };
    let (section, place) = args.read()?;
    let log = history::open_to_read(&section, &args.source.data).await?;
    let cluster = history::cluster_of(&section, &args.source.data).await?;
    let named = NamedStores::read(&log, &cluster).await.map_err(|error| Failure::world(error.to_string()))?;
    let (name, named) = (kind.name(), named.get(kind));
    // Another cluster's store is never taken over.
    Marker::read(&*place, &cluster, kind).await.map_err(|error| Failure::world(error.to_string()))?;
    match check(&*place, &cluster, kind, named).await {
        Err(StoreError::Away(reason)) => return Err(Failure::world(reason)),
        // What is lost of the recordings may be their key, which only the media nodes know.
        Ok(Some(_)) if kind != StoreKind::Recordings => {
            return Err(Failure::usage(format!(
                "the store of {name} is in order, so there is no loss to accept"
            )));
        }
        Ok(_) | Err(StoreError::Refused(_)) => {}
    }
    if !args.yes {
        println!("this gives up for good: {lost}\nnothing was changed; repeat the command with --yes");
        return Ok(());
    }
    let replaces = named.map(|it| it.marker.store_id.clone()).unwrap_or_default();
    let marker = Marker { replaces, ..Marker::new(&cluster, kind) };
    let written = place.replace(MARKER, marker.to_bytes()).await;
    written.map_err(|error| Failure::world(format!("{MARKER} of the store of {name}: {error}")))?;
    println!("the place is now the cluster's store of {name}, with the id {}; {next}", marker.store_id);
    Ok(())
}
