//! The recorded erasures, from every place that has some.

use std::collections::{BTreeMap, BTreeSet};

use trunkline_runtime::id_generator::time_of;
use trunkline_runtime_host::key_store::Erasure;
use trunkline_runtime_log::archive::{ArchiveStore, Journal, JournalKind};

use super::generations::Backup;
use super::inventory::tree_of;
use super::stores::StoreName;
use super::{failed_at, journal_failed};
use crate::Failure;

/// The key store's folder of erasure records.
pub(super) const RECORDS: &str = "erasures";
/// The folder of the messages' store that has a file for each customer's address.
pub(super) const ADDRESSES: &str = "addresses/";
const DAY_MS: i64 = 86_400_000;

#[derive(Default)]
pub(super) struct Erasures {
    /// The names of the records that were read.
    names: BTreeSet<String>,
    by_company: BTreeMap<String, Vec<Erasure>>,
    contacts: BTreeSet<String>,
}

impl Erasures {
    pub(super) async fn read_journal(&mut self, journal: &Journal) -> Result<(), Failure> {
        for name in journal.names(JournalKind::Erasure).await.map_err(journal_failed)? {
            if self.names.insert(name.clone()) {
                self.add(journal.read(JournalKind::Erasure, &name).await.map_err(journal_failed)?);
            }
        }
        Ok(())
    }

    /// Reads the records in a folder of a key store, or of its copy.
    pub(super) async fn read_folder(
        &mut self,
        place: &dyn ArchiveStore,
        folder: &str,
    ) -> Result<(), Failure> {
        for name in place.walk(folder).await.map_err(failed_at("the key store"))?.into_keys() {
            let path = format!("{folder}/{name}");
            if !self.names.contains(&name) {
                let json = place.get(&path).await.map_err(failed_at(&path))?;
                let damaged =
                    |error| Failure::world(format!("the erasure record {path} is damaged: {error}"));
                self.add(serde_json::from_slice(&json).map_err(damaged)?);
                self.names.insert(name);
            }
        }
        Ok(())
    }

    /// Reads the journal of a backup, and the records in its copy of the key store.
    pub(super) async fn read_backup(&mut self, backup: &Backup, cluster: &str) -> Result<(), Failure> {
        self.read_journal(&backup.archive(cluster).journal()).await?;
        self.read_folder(&*backup.place, &format!("{}/{RECORDS}", StoreName::Keys.folder())).await
    }

    pub(super) fn add(&mut self, erasure: Erasure) {
        self.contacts.extend(erasure.contacts.iter().map(|it| it.contact_id.clone()));
        self.by_company.entry(erasure.company_id.clone()).or_default().push(erasure);
    }

    pub(super) fn iter(&self) -> impl Iterator<Item = &Erasure> {
        self.by_company.values().flatten()
    }

    /// The erasures of the company that a path of the key store or of the messages names.
    fn of_path(&self, path: &str) -> impl Iterator<Item = &Erasure> {
        path.split('/').nth(1).and_then(|company| self.by_company.get(company)).into_iter().flatten()
    }

    /// Whether an erasure removes a file of a store.
    pub(super) fn cover(&self, store: StoreName, path: &str) -> bool {
        match store {
            StoreName::Keys => {
                self.of_path(path).any(|it| it.destroys_key(path) || destroys_tree(it, path).unwrap_or(false))
            }
            StoreName::Messages => self.of_path(path).any(|it| it.deletes_message(path)),
            StoreName::Recordings => {
                let [company, _, contact, ..] = path.split(['/', '.']).collect::<Vec<_>>()[..] else {
                    return false;
                };
                let arrived_at = time_of(contact).unwrap_or_default();
                self.contacts.contains(contact)
                    || self
                        .by_company
                        .get(company)
                        .into_iter()
                        .flatten()
                        .any(|it| it.everyone && arrived_at.0 <= it.erased_at_ms)
            }
        }
    }

    /// Whether an erasure changes a file, so that its former content must go: a message that named the person among its recipients, or
    /// the digests of callers.
    pub(super) fn change(&self, store: StoreName, path: &str) -> bool {
        match (store, &path.split('/').collect::<Vec<_>>()[..]) {
            (StoreName::Keys, ["trees", _, tree]) => {
                tree.starts_with("callers-") && self.of_path(path).next().is_some()
            }
            (StoreName::Messages, ["threads", _, _, thread, object]) => {
                let message = object.split('-').next().unwrap_or_default();
                self.of_path(path)
                    .any(|it| it.redacted_messages.get(*thread).is_some_and(|all| all.contains(message)))
            }
            _ => false,
        }
    }

    /// Whether a file leads from an address to an erased customer. Only its content tells: a person who writes again has the same path.
    pub(super) fn cover_address(&self, path: &str, content: &[u8]) -> bool {
        path.starts_with(ADDRESSES)
            && self.of_path(path).any(|it| it.covers(&String::from_utf8_lossy(content)))
    }
}

/// Whether an erasure of everyone takes a whole key tree. Other erasures leave a new revision.
fn destroys_tree(erasure: &Erasure, path: &str) -> Option<bool> {
    let name = tree_of(path)?.0.rsplit('/').next()?;
    let day: i64 = name.split('-').nth(1)?.parse().ok()?;
    Some(
        erasure.everyone
            && (day < erasure.erased_at_ms / DAY_MS || erasure.trees.iter().any(|it| it == name)),
    )
}
