//! The recorded erasures, from every place that has some.

use std::collections::{BTreeMap, BTreeSet};

use trunkline_model::stores::{ERASURES, KeyPath, MessagePath, RecordingPath, TreeUse};
use trunkline_runtime::command::Failure;
use trunkline_runtime_keys::Erasure;
use trunkline_runtime_log::archive::{Journal, JournalKind};
use trunkline_runtime_places::Place;

use super::generations::Backup;
use super::stores::StoreName;
use super::{failed_at, journal_failed};

#[derive(Default)]
pub(super) struct Erasures {
    /// The names of the records that were read.
    names: BTreeSet<String>,
    /// By name, what is wrong with those that were found damaged.
    damaged: BTreeMap<String, String>,
    by_company: BTreeMap<String, Vec<Erasure>>,
    contacts: BTreeSet<String>,
}

impl Erasures {
    pub(super) async fn read_journal(&mut self, journal: &Journal) -> Result<(), Failure> {
        for name in journal.names(JournalKind::Erasure).await.map_err(journal_failed)? {
            if self.names.contains(&name) {
                continue;
            }
            match journal.read(JournalKind::Erasure, &name).await {
                Err(error) if error.damaged => drop(self.damaged.entry(name).or_insert(error.to_string())),
                read => {
                    self.add(read.map_err(journal_failed)?);
                    self.names.insert(name);
                }
            }
        }
        Ok(())
    }

    /// Reads the records in a folder of a key store, or of its copy.
    pub(super) async fn read_folder(&mut self, place: &dyn Place, folder: &str) -> Result<(), Failure> {
        for name in place.walk(folder).await.map_err(failed_at("the key store"))?.into_keys() {
            let path = format!("{folder}/{name}");
            if !self.names.contains(&name) {
                match Erasure::from_record(&name, place.get(&path).await.map_err(failed_at(&path))?) {
                    Some(erasure) => {
                        self.add(erasure);
                        self.names.insert(name);
                    }
                    None => {
                        self.damaged.entry(name).or_insert(format!("the erasure record {path} is damaged"));
                    }
                }
            }
        }
        Ok(())
    }

    /// A sentence for each damaged record that was met.
    pub(super) fn damage(&self) -> impl Iterator<Item = String> {
        self.damaged.iter().map(|(name, finding)| match self.names.contains(name) {
            true => format!("{finding}; another copy of it was used"),
            false => format!("{finding}; no other copy is at hand: bring one, or move it away and repeat that erasure from your own records"),
        })
    }

    /// Fails when a record has no sound copy, because a restore would undo its erasure.
    pub(super) fn whole(self) -> Result<Self, Failure> {
        let lost = self
            .damaged
            .keys()
            .zip(self.damage())
            .find(|(name, _)| !self.names.contains(*name))
            .map(|it| it.1);
        lost.map_or(Ok(self), |sentence| Err(Failure::world(sentence)))
    }

    /// Reads the journal of a backup, and the records in its copy of the key store.
    pub(super) async fn read_backup(&mut self, backup: &Backup, cluster: &str) -> Result<(), Failure> {
        self.read_journal(&backup.archive(cluster).journal()).await?;
        self.read_folder(&*backup.place, &format!("{}/{ERASURES}", StoreName::Keys.folder())).await
    }

    pub(super) fn add(&mut self, erasure: Erasure) {
        self.contacts.extend(erasure.contacts.iter().map(|it| it.contact_id.clone()));
        self.by_company.entry(erasure.company_id.clone()).or_default().push(erasure);
    }

    pub(super) fn iter(&self) -> impl Iterator<Item = &Erasure> {
        self.by_company.values().flatten()
    }

    fn of_company(&self, company: &str) -> &[Erasure] {
        self.by_company.get(company).map(Vec::as_slice).unwrap_or_default()
    }

    /// Whether an erasure removes a file of a store.
    pub(super) fn cover(&self, store: StoreName, path: &str) -> bool {
        match store {
            StoreName::Keys => match KeyPath::parse(path) {
                Some(KeyPath::Tree { company, name, .. }) => {
                    self.of_company(company).iter().any(|it| it.destroys_tree(name))
                }
                Some(KeyPath::Named { company, .. }) => {
                    self.of_company(company).iter().any(|it| it.destroys_key(path))
                }
                _ => false,
            },
            StoreName::Messages => MessagePath::parse(path).is_some_and(|object| {
                self.of_company(object.company()).iter().any(|it| it.deletes_message(path))
            }),
            StoreName::Recordings => RecordingPath::parse(path).is_some_and(|file| {
                self.contacts.contains(file.contact)
                    || self.of_company(file.company).iter().any(|it| it.covers_by_time(file.contact))
            }),
        }
    }

    /// Whether an erasure changes a file, so that its former content must go: a message that named the person among its recipients, or
    /// the digests of callers.
    pub(super) fn change(&self, store: StoreName, path: &str) -> bool {
        match (store, KeyPath::parse(path), MessagePath::parse(path)) {
            (StoreName::Keys, Some(KeyPath::Tree { company, name, .. }), _) => {
                name.usage == TreeUse::Callers && !self.of_company(company).is_empty()
            }
            (StoreName::Messages, _, Some(object)) => {
                self.of_company(object.company()).iter().any(|it| it.redacts(object))
            }
            _ => false,
        }
    }

    /// Whether a file is a tree of callers' digests from before an erasure, because the `copies` beside it lack that erasure's record.
    pub(super) fn outdate<T>(&self, path: &str, copies: &BTreeMap<&str, T>) -> bool {
        let Some(KeyPath::Tree { company, name, .. }) = KeyPath::parse(path) else { return false };
        name.usage == TreeUse::Callers
            && self.of_company(company).iter().any(|it| {
                let record = KeyPath::Erasure { id: &it.erasure_id }.to_string();
                !it.contacts.is_empty() && !copies.contains_key(record.as_str())
            })
    }

    /// Whether a file leads from an address to an erased customer. Only its content tells: a person who writes again has the same path.
    pub(super) fn cover_address(&self, path: &str, content: &[u8]) -> bool {
        let Some(MessagePath::Address { company, .. }) = MessagePath::parse(path) else { return false };
        self.of_company(company).iter().any(|it| it.covers(&String::from_utf8_lossy(content)))
    }
}
