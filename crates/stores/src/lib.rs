//! Ties the key store, the messages, the recordings, the archive and the journal to the cluster's log, so that an empty or foreign
//! place is never taken for one of them (ADR 0062).
//!
//! Each store has a [`Marker`] at [`StoreKind::marker_path`]. The directory log names the same marker, and the fingerprint of each key.
//!
//! | file | what |
//! |---|---|
//! | `marker.rs` | the marker, and [`check`], which compares a place with the log |
//! | `records.rs` | the records in the log: [`NamedStores`] |
//! | `checked.rs` | a store of a running process, which is checked before it is written or anything is taken for deleted |
//! | `follower.rs` | what a process knows of the log |
//! | `process.rs` | the [`Stores`] of a process: has new stores and keys recorded, and reports health and metrics |
//!
//! A command reads [`NamedStores::read`] and calls [`check`]. Whatever fills a store writes the marker **last**, because processes
//! use the store from then on. A backup of an earlier release has no marker: write that of [`NamedStore::marker`].
//!
//! In the key store only the files at its root and the objects in `companies/` change under their names. A rotation encrypts the
//! latter with another master key, and adds `companies/<company>.<version>`.

mod checked;
mod follower;
mod marker;
mod process;
mod records;

use serde::{Deserialize, Serialize};
use trunkline_runtime_log::archive::cluster_folder;
use trunkline_runtime_places::PlaceError;

pub use self::checked::CheckedStore;
pub use self::marker::{MARKER, Marker, check, check_pieces};
pub use self::process::{Check, Recorder, Stores};
pub use self::records::{NamedStore, NamedStores, StoreRecord};

/// The folder of the company keys in the key store.
pub const COMPANIES: &str = "companies";

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum StoreKind {
    Keys,
    Messages,
    /// The place that media nodes share. The folder of a single node has no marker.
    Recordings,
    /// `log.archive`, with the invoice numbers. Without `backup.place` it also has the journal.
    Archive,
    /// The journal in `backup.place`.
    Journal,
}

impl StoreKind {
    pub const ALL: [Self; 5] = [Self::Keys, Self::Messages, Self::Recordings, Self::Archive, Self::Journal];

    /// Its name in commands and metrics.
    pub fn name(self) -> &'static str {
        match self {
            Self::Keys => "keys",
            Self::Messages => "messages",
            Self::Recordings => "recordings",
            Self::Archive => "archive",
            Self::Journal => "journal",
        }
    }

    /// Its name in the answer of `/readyz`.
    pub fn component(self) -> &'static str {
        match self {
            Self::Keys => "stores/keys",
            Self::Messages => "stores/messages",
            Self::Recordings => "stores/recordings",
            Self::Archive => "stores/archive",
            Self::Journal => "stores/journal",
        }
    }

    pub fn parse(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|it| it.name() == name)
    }

    /// The path of the marker in the store's place. Clusters may share the place of archive and journal, and the two may share one.
    pub fn marker_path(self, cluster: &str) -> String {
        match self {
            Self::Keys | Self::Messages | Self::Recordings => MARKER.to_owned(),
            Self::Archive => format!("{}/{MARKER}", cluster_folder(cluster)),
            Self::Journal => format!("{}/journal/{MARKER}", cluster_folder(cluster)),
        }
    }

    fn title(self) -> &'static str {
        match self {
            Self::Keys => "the key store",
            Self::Messages => "the store of messages",
            Self::Recordings => "the store of recordings",
            Self::Archive => "the archive",
            Self::Journal => "the journal in `backup.place`",
        }
    }

    /// The refusal of a store that has lost something, with the commands that help.
    pub fn incomplete(self, finding: &str) -> StoreError {
        let (title, name) = (self.title(), self.name());
        let remedy = match self {
            Self::Keys | Self::Messages | Self::Recordings => {
                format!("run `trunkline recover --only {name} --from BACKUP`")
            }
            Self::Archive => "copy the cluster's folder of a backup there".to_owned(),
            Self::Journal => {
                let command = "`trunkline backup --to PLACE`";
                format!("stop dialler and channels and fill it with {command} under the former setting")
            }
        };
        StoreError::Refused(format!(
            "{title} {finding}; mount it, or {remedy}, or, if no copy is left, `trunkline accept-loss {name}`"
        ))
    }

    fn unwritable(self, error: &PlaceError) -> StoreError {
        match error {
            PlaceError::Refused(_) => StoreError::Refused(format!("{} is refused: {error}", self.title())),
            _ => StoreError::Away(format!("{} cannot be changed: {error}", self.title())),
        }
    }

    fn away(self, reason: impl std::fmt::Display) -> StoreError {
        StoreError::Away(format!("{} is away: {reason}", self.title()))
    }
}

/// Why a store cannot be used, in one sentence.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum StoreError {
    /// It does not answer or takes no write, which says nothing about its content.
    #[error("{0}")]
    Away(String),
    /// It answers, and is not the store that the log names, the key does not open it, or it would lose or keep data wrongly.
    /// The sentence names the remedy.
    #[error("{0}")]
    Refused(String),
}
