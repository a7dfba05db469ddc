//! `trunkline accept-loss`: lets a cluster go on without a store of which no copy is left.

use std::sync::Arc;

use clap::{Args, ValueEnum};
use serde::Deserialize;
use serde::de::IgnoredAny;
use trunkline_backup::BackupConfig;
use trunkline_channels::ChannelsConfig;
use trunkline_media::RecordingsConfig;
use trunkline_runtime::clock::Clock;
use trunkline_runtime::config::ConfigError;
use trunkline_runtime::rehearsal;
use trunkline_runtime_keys::{Erasure, KeyStoreConfig};
use trunkline_runtime_log::archive::{Archive, Journal, JournalError, JournalKind};
use trunkline_runtime_log::settings::{LogKind, LogSettings, settings};
use trunkline_runtime_places::Place;
use trunkline_runtime_stores::{Marker, NamedStores, StoreError, StoreKind, check, check_pieces};

use crate::{Failure, history};

#[derive(Clone, Copy, ValueEnum)]
enum LostStore {
    Keys,
    Messages,
    Recordings,
    Archive,
    /// The journal's damaged entries if it has any, and otherwise its place in `backup.place`.
    Journal,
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

struct StoreSettings {
    log: LogSettings,
    /// The name of the setting that names the store's place.
    setting: &'static str,
    place: Option<Arc<dyn Place>>,
}

impl AcceptLossArgs {
    fn read(&self) -> Result<StoreSettings, Failure> {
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
            LostStore::Archive => ("log.archive", Ok(log.archive(&log.cluster).map(|it| it.place()))),
            LostStore::Journal => {
                ("backup.place", all.section("backup", BackupConfig::check).map_err(usage)?.place())
            }
        };
        Ok(StoreSettings { log, setting, place: place.map_err(Failure::usage)? })
    }
}

/// Names the damaged entries of the journals, and with `yes` sets them aside. Returns their number.
async fn give_up_entries(journals: &[Journal], yes: bool) -> Result<usize, JournalError> {
    let mut count = 0;
    for journal in journals {
        for kind in JournalKind::ALL {
            for name in journal.names(kind).await? {
                let read = match kind {
                    JournalKind::Erasure => journal.read::<Erasure>(kind, &name).await.map(drop),
                    JournalKind::Suppression | JournalKind::Acknowledgement => {
                        journal.read::<IgnoredAny>(kind, &name).await.map(drop)
                    }
                };
                match read {
                    Err(error) if error.damaged => {
                        println!("damaged: {}", error.path);
                        count += 1;
                        if yes {
                            journal.set_aside(kind, &name).await?;
                        }
                    }
                    read => read?,
                }
            }
        }
    }
    Ok(count)
}

pub(crate) async fn run(args: AcceptLossArgs) -> Result<(), Failure> {
    let (kind, lost, next) = match args.store {
        LostStore::Keys => (
            StoreKind::Keys,
            "the numbers, notes, messages and leads under the missing keys, and the do-not-call entries, consents and opt-outs of their companies; their earlier attempts no longer count for call limits",
            "every campaign and queued notice is paused, and earlier attempts no longer count for call limits\n\
             1. restart every process that uses the key store\n\
             2. import the do-not-call lists and withdrawn consents again\n\
             3. start the campaigns\n\
             4. run `trunkline backup --accept-loss keys`; until then a backup that misses a key fails",
        ),
        LostStore::Messages => {
            (StoreKind::Messages, "the missing messages and files", "channels uses it from now on")
        }
        LostStore::Recordings => (
            StoreKind::Recordings,
            "the missing recordings and voicemail",
            "the media nodes use it from now on",
        ),
        LostStore::Archive => (
            StoreKind::Archive,
            "the snapshots, invoice numbers and journal in the lost archive; the log still has every record",
            "directory fills it from the log; run `trunkline backup` now",
        ),
        LostStore::Journal => (
            StoreKind::Journal,
            "the entries of the lost journal; the log has them too, and so will the next backup",
            "run `trunkline backup` now: a restore of an earlier backup undoes the erasures and opt-outs since",
        ),
    };
    let StoreSettings { log: section, setting, place } = args.read()?;
    let cluster = section.cluster_of_log(&args.source.data).await?;
    if matches!(kind, StoreKind::Journal | StoreKind::Archive) && rehearsal::original_of(&cluster).is_some() {
        return Err(Failure::usage("this cluster is a rehearsal, which has no journal or archive"));
    }
    if kind == StoreKind::Journal {
        let named = NamedStores::read(&section.open_to_read(&args.source.data).await?, &cluster).await;
        let named = named.map_err(|error| Failure::world(error.to_string()))?;
        let own = place.clone().map(|it| Archive::new(it, &cluster).journal_of(named.branch()));
        let journals: Vec<_> =
            own.into_iter().chain(section.archive(&cluster).map(|it| it.journal())).collect();
        let count =
            give_up_entries(&journals, args.yes).await.map_err(|error| Failure::world(error.to_string()))?;
        if count > 0 {
            let done = match args.yes {
                true => "they are in the journal's folder `damaged` now",
                false => "nothing was changed; repeat the command with --yes",
            };
            println!(
                "this gives up {count} entries; after a restore, repeat the erasures and opt-outs since its recovery point from your own records, before a campaign starts\n{done}"
            );
            return Ok(());
        }
    }
    let place = place.ok_or_else(|| Failure::usage(format!("{setting} is not set")))?;
    let log = section.open_to_read(&args.source.data).await?;
    if kind == StoreKind::Archive {
        // No process could go on without the deleted records.
        check_pieces(&log).await.map_err(|error| Failure::world(error.to_string()))?;
    }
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
    let (marker, path) =
        (Marker::successor(&cluster, kind, named, Clock::system().now()), kind.marker_path(&cluster));
    let written = place.replace(&path, marker.to_bytes()).await;
    written.map_err(|error| Failure::world(format!("{path} of the store of {name}: {error}")))?;
    println!("the place is now the cluster's store of {name}, with the id {}; {next}", marker.store_id);
    Ok(())
}
