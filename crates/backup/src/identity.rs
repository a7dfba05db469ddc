//! Compares the stores with those that the log names, and gives a restored store its marker.

use std::collections::BTreeMap;

use trunkline_runtime::command::Failure;
use trunkline_runtime::rehearsal;
use trunkline_runtime_log::SharedLog;
use trunkline_runtime_stores::{COMPANIES, MARKER, Marker, NamedStore, NamedStores, StoreError, StoreKind};

use super::catalog::FileCopy;
use super::failed;
use super::generations::Backup;
use super::stores::{Store, StoreName};

pub(super) fn kind(store: StoreName) -> StoreKind {
    match store {
        StoreName::Keys => StoreKind::Keys,
        StoreName::Messages => StoreKind::Messages,
        StoreName::Recordings => StoreKind::Recordings,
    }
}

pub(super) fn refused(error: StoreError) -> Failure {
    Failure::world(error.to_string())
}

/// The refusal of a store that is not a rehearsal's own.
pub(super) fn taken(store: &Store) -> Failure {
    Failure::usage(format!(
        "the store of {} is in use; a rehearsal needs an empty place of its own in {}",
        store.name,
        store.name.setting()
    ))
}

/// The marker of a store; `None` when it has none. Refuses that of another cluster.
pub(super) async fn own_marker(store: &Store, cluster: &str) -> Result<Option<Marker>, Failure> {
    if store.is_absent() {
        return Ok(None);
    }
    Marker::read(&*store.place, cluster, kind(store.name)).await.map_err(|error| match error {
        StoreError::Away(_) => refused(error),
        StoreError::Refused(_) if rehearsal::original_of(cluster).is_some() => taken(store),
        StoreError::Refused(_) => Failure::usage(format!(
            "the store of {} has a {MARKER} that is not that of cluster {cluster}, as after the start of a new installation; stop its processes, \
             and empty the store or name another in {}",
            store.name,
            store.name.setting()
        )),
    })
}

pub(super) struct Identities {
    pub cluster: String,
    pub named: NamedStores,
}

impl Identities {
    pub(super) async fn read(log: &SharedLog, cluster: &str) -> Result<Self, Failure> {
        Ok(Self {
            cluster: cluster.to_owned(),
            named: NamedStores::read(log, cluster).await.map_err(failed)?,
        })
    }

    pub(super) fn named(&self, store: &Store) -> Option<&NamedStore> {
        // The recordings of a single node have no marker.
        self.named.get(kind(store.name)).filter(|_| store.name != StoreName::Recordings || !store.is_local())
    }

    /// Refuses a store that is empty or foreign, or lacks a company key.
    pub(super) async fn check(&self, store: &Store) -> Result<(), Failure> {
        let (name, named) = (store.name, self.named(store));
        if !store.is_absent() {
            return trunkline_runtime_stores::check(&*store.place, &self.cluster, kind(name), named)
                .await
                .map(drop)
                .map_err(refused);
        }
        match named {
            None => Ok(()),
            Some(_) => Err(Failure::world(format!(
                "the data directory has no store of {name}; give this command the cluster's {}, or run `trunkline recover --only {name}`",
                name.setting()
            ))),
        }
    }

    /// As [`Self::check`], after a restore from `backup`: the same restore is no remedy for a company key that is still missing.
    pub(super) async fn check_restored(&self, store: &Store, backup: &Backup) -> Result<(), Failure> {
        let Err(refusal) = self.check(store).await else { return Ok(()) };
        let Some(named) = self.named(store).filter(|_| store.name == StoreName::Keys) else {
            return Err(refusal);
        };
        let present = store.list(COMPANIES).await?;
        let lacking = named.keys.keys().find(|name| !present.contains(*name));
        let Some(name) = lacking else { return Err(refusal) };
        Err(Failure::world(format!(
            "the key store lacks the key {name}, which the log names, and {} has no sound copy of it; restore the keys from a newer \
             backup or another copy, or, if there is none, run `trunkline accept-loss keys`",
            backup.name
        )))
    }

    /// Checks the marker that makes a backup a copy of the archive or of the journal, if it has one.
    pub(super) async fn check_copy(&self, backup: &Backup, kind: StoreKind) -> Result<(), StoreError> {
        if Marker::read(&*backup.place, &self.cluster, kind).await?.is_some() {
            trunkline_runtime_stores::check(&*backup.place, &self.cluster, kind, self.named.get(kind))
                .await?;
        }
        Ok(())
    }

    /// Refuses to add files to another store than the log's, and keys to the successor of their store, whose company keys differ.
    pub(super) async fn check_target(
        &self,
        store: &Store,
        backup: &Backup,
        copies: &BTreeMap<&str, &FileCopy>,
    ) -> Result<(), Failure> {
        let (found, named) =
            (own_marker(store, &self.cluster).await?, self.named(store).map(|it| &it.marker));
        if let Some((found, named)) = found.as_ref().zip(named)
            && found.store_id != named.store_id
            && found.replaces != named.store_id
        {
            let setting = store.name.setting();
            return Err(Failure::usage(format!(
                "{setting} is not the store that the log names; name that one, or an empty place"
            )));
        }
        let Some(successor) =
            found.as_ref().or(named).filter(|it| it.kind == StoreKind::Keys && !it.replaces.is_empty())
        else {
            return Ok(());
        };
        if let Some(copy) = copies.get(MARKER) {
            let Some(file) = copy.salvage(backup).await? else {
                return Err(Failure::world(format!(
                    "{}/{} is damaged or missing, so its keys may be those whose loss was accepted; take it from another copy of the \
                     backup",
                    backup.name, copy.name
                )));
            };
            if serde_json::from_slice::<Marker>(&file).is_ok_and(|it| it.store_id == successor.store_id) {
                return Ok(());
            }
        }
        Err(Failure::usage(
            "the loss of the key store in this generation was accepted, and the cluster has other keys now",
        ))
    }

    /// Writes the marker that the log names, or else the backup's. Processes use the store from then on.
    pub(super) async fn mark(
        &self,
        store: &Store,
        backup: &Backup,
        copies: &BTreeMap<&str, &FileCopy>,
    ) -> Result<(), Failure> {
        let marker = match (self.named(store), copies.get(MARKER)) {
            (Some(named), _) => Some(named.marker.to_bytes()),
            (None, _) if rehearsal::original_of(&self.cluster).is_some() => {
                let marked = store.name != StoreName::Recordings || !store.is_local();
                marked.then(|| Marker::new(&self.cluster, kind(store.name)).to_bytes())
            }
            (None, Some(copy)) => copy.salvage(backup).await?,
            (None, None) => None,
        };
        // A store that the log does not name needs none.
        let Some(marker) = marker else { return Ok(()) };
        store.write(MARKER, marker.to_vec()).await
    }
}
