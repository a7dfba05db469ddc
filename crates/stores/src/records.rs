//! The stores and keys that the directory log names.
//!
//! Each record is a fence record of a lane of its own, with JSON in a header. It has no facts, so earlier releases read on. The first
//! record about a store or a key counts, so a repeat has no effect.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use trunkline_model::vocabulary::{Cell, Epoch, LogName};
use trunkline_runtime_log::history::{Recovery, fence};
use trunkline_runtime_log::{LogError, ReadFrom, Record, RecordStream, SharedLog, whole};

use super::{Marker, StoreError, StoreKind};

const LANE: &str = "stores";
const HEADER: &str = "trunkline-store";

/// A store, and keys of it. Add fields only with a default.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct StoreRecord {
    pub marker: Marker,
    /// Fingerprints by the key's name.
    #[serde(default)]
    pub keys: BTreeMap<String, String>,
}

/// A store that the log names, with all its keys. Those of the key store are named as its objects in `companies/`.
pub type NamedStore = StoreRecord;

impl StoreRecord {
    /// Appends the record, durably. For directory alone.
    pub async fn append(&self, log: &SharedLog) -> Result<(), LogError> {
        let mut record = fence(LANE, Epoch(1), "");
        record.headers.push((HEADER.to_owned(), serde_json::to_string(self).expect("texts are always JSON")));
        log.append(LogName::Directory, Cell(0), record)?.await.map(drop)
    }

    /// Fails when a key file has keys with these `fingerprints`, and none is the store's.
    pub fn check_key_file(&self, fingerprints: &[String]) -> Result<(), StoreError> {
        if self.keys.is_empty()
            || fingerprints.is_empty()
            || fingerprints.iter().any(|it| self.keys.contains_key(it))
        {
            return Ok(());
        }
        let name = self.marker.kind.name();
        Err(StoreError::Refused(format!(
            "the key file of the {name} has none of the keys that the log names; add the cluster's key to it and restart, or, if no copy of that is left, run `trunkline accept-loss {name}`"
        )))
    }

    /// Fails when one of the keys is not among `names`.
    pub fn check_present(&self, names: &[String]) -> Result<(), StoreError> {
        match self.keys.keys().find(|name| !names.contains(name)) {
            Some(name) => {
                Err(self.marker.kind.incomplete(&format!("lacks the key {name}, which the log names")))
            }
            None => Ok(()),
        }
    }
}

/// The stores that a log names.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct NamedStores {
    stores: BTreeMap<StoreKind, NamedStore>,
    /// Whether the log names a store of another cluster, as a copy from `trunkline export` does.
    pub(super) exported: bool,
    /// The history that the last recovery began; empty without one.
    pub last_recovery: String,
    /// The histories that recoveries have branched, oldest first.
    pub branches: Vec<String>,
}

impl NamedStores {
    /// Reads the directory log to its present end. `log` includes its archive.
    pub async fn read(log: &SharedLog, cluster: &str) -> Result<Self, LogError> {
        Ok(Self::read_on(log, cluster).await?.0)
    }

    /// Also returns the reader of the records that follow.
    pub(super) async fn read_on(
        log: &SharedLog,
        cluster: &str,
    ) -> Result<(Self, Box<dyn RecordStream>), LogError> {
        let (name, cell, mut named) = (LogName::Directory, Cell(0), Self::default());
        whole(log, name, cell).await?;
        let end = log.end(name, cell).await?;
        let (mut stream, mut position) = (log.read(name, cell, ReadFrom::Start).await?, None);
        while position < end {
            let stored = stream.next().await?;
            named.fold(cluster, &stored.record);
            position = Some(stored.position);
            // This thread may also renew leases.
            tokio::task::coop::consume_budget().await;
        }
        Ok((named, stream))
    }

    /// `None` before a process of this release has used such a store.
    pub fn get(&self, kind: StoreKind) -> Option<&NamedStore> {
        self.stores.get(&kind)
    }

    /// The history whose journal in `backup.place` is the cluster's; empty for the first.
    pub fn branch(&self) -> &str {
        self.branches.last().map_or("", String::as_str)
    }

    /// Returns whether the record is about a store of the cluster, or a recovery.
    pub(super) fn fold(&mut self, cluster: &str, record: &Record) -> bool {
        if let Some(Ok(recovery)) = Recovery::of(record) {
            self.branches.extend(recovery.branched.then(|| recovery.history_id.clone()));
            self.last_recovery = recovery.history_id;
            return true;
        }
        let json = record.headers.iter().find(|(name, _)| record.lane == LANE && name == HEADER);
        // A later release may name other kinds of stores.
        let Some(Ok(StoreRecord { marker, keys })) = json.map(|(_, json)| serde_json::from_str(json)) else {
            return false;
        };
        if marker.cluster != cluster {
            self.exported = true;
            return false;
        }
        let new = || NamedStore { marker: marker.clone(), keys: BTreeMap::new() };
        let named = self.stores.entry(marker.kind).or_insert_with(new);
        if marker.replaces == named.marker.store_id {
            *named = new();
        }
        if marker.store_id == named.marker.store_id {
            for (name, fingerprint) in keys {
                named.keys.entry(name).or_insert(fingerprint);
            }
        }
        true
    }
}
