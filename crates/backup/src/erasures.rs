//! The recorded erasures, from every place that has some.

use std::collections::{BTreeMap, BTreeSet};

use futures::StreamExt as _;
use trunkline_model::stores::{ERASURES, KeyPath, MessagePath, RecordingPath, TreeName, TreeUse};
use trunkline_model::vocabulary::Timestamp;
use trunkline_runtime::command::Failure;
use trunkline_runtime_keys::{Erasure, read_records};
use trunkline_runtime_log::archive::{Journal, JournalKind};
use trunkline_runtime_places::{PARTIAL, Place};

use super::catalog::COPY_COUNT;
use super::generations::Backup;
use super::stores::StoreName;
use super::{failed_at, journal_failed};

#[derive(Default)]
pub(super) struct Erasures {
    /// The names of the records that were read.
    names: BTreeSet<String>,
    /// By name, what is wrong with those that were found damaged.
    damaged: BTreeMap<String, String>,
    all: Vec<Erasure>,
    /// The places in `all` of the erasures that name a contact, a thread or a customer.
    by_id: BTreeMap<String, Vec<usize>>,
    by_company: BTreeMap<String, CompanyErasures>,
}

#[derive(Default)]
struct CompanyErasures {
    /// The places of those that cover by time.
    of_everyone: Vec<usize>,
    last_at: Timestamp,
}

/// The contacts, threads and customers that an erasure names.
pub(super) fn named_ids(erasure: &Erasure) -> impl Iterator<Item = &String> {
    let Erasure { contacts, threads, customers, messages, redacted_messages, .. } = erasure;
    let contacts = contacts.iter().map(|it| &it.contact_id);
    contacts.chain(threads).chain(customers).chain(messages.keys()).chain(redacted_messages.keys())
}

impl Erasures {
    pub(super) async fn read_journal(&mut self, journal: &Journal) -> Result<(), Failure> {
        let mut names = journal.names(JournalKind::Erasure).await.map_err(journal_failed)?;
        names.retain(|it| !self.names.contains(it));
        let read = |name: String| async move { (journal.read(JournalKind::Erasure, &name).await, name) };
        let mut entries = futures::stream::iter(names).map(read).buffered(COPY_COUNT);
        while let Some((entry, name)) = entries.next().await {
            match entry {
                Err(error) if error.damaged => drop(self.damaged.entry(name).or_insert(error.to_string())),
                entry => {
                    self.add(entry.map_err(journal_failed)?);
                    self.names.insert(name);
                }
            }
        }
        Ok(())
    }

    /// Reads the records of a key store, or of its copy below `root`.
    pub(super) async fn read_store(&mut self, place: &dyn Place, root: &str) -> Result<(), Failure> {
        let folder = format!("{root}{ERASURES}");
        let names = place.list(&folder).await.map_err(failed_at("the key store"))?.into_iter();
        let names = names.filter(|it| !self.names.contains(it) && !it.ends_with(PARTIAL)).collect();
        for record in Box::pin(read_records(place, root, names)).await.map_err(failed_at(&folder))? {
            match record {
                Ok(erasure) => {
                    self.names.insert(erasure.erasure_id.clone());
                    self.add(erasure);
                }
                Err(name) => {
                    let finding = format!("the erasure record {folder}/{name} is damaged");
                    self.damaged.entry(name).or_insert(finding);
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

    /// Reads the journals, and the records in a backup's copy of the key store.
    pub(super) async fn read_rest(
        &mut self,
        journals: &[Journal],
        backup: Option<&Backup>,
    ) -> Result<(), Failure> {
        for journal in journals {
            self.read_journal(journal).await?;
        }
        match backup {
            Some(backup) => self.read_store(&*backup.place, &format!("{}/", StoreName::Keys.folder())).await,
            None => Ok(()),
        }
    }

    pub(super) fn add(&mut self, erasure: Erasure) {
        let (place, company) =
            (self.all.len(), self.by_company.entry(erasure.company_id.clone()).or_default());
        company.of_everyone.extend((erasure.everyone || erasure.ids_until_ms > 0).then_some(place));
        company.last_at = company.last_at.max(Timestamp(erasure.erased_at_ms));
        named_ids(&erasure).for_each(|id| self.by_id.entry(id.clone()).or_default().push(place));
        self.all.push(erasure);
    }

    pub(super) fn iter(&self) -> impl Iterator<Item = &Erasure> {
        self.all.iter()
    }

    /// A company's erasures that name an id, or cover by time.
    fn about(&self, company: &str, id: &str) -> impl Iterator<Item = &Erasure> {
        let of_everyone = self.by_company.get(company).into_iter().flat_map(|it| &it.of_everyone);
        let places = self.by_id.get(id).into_iter().flatten().chain(of_everyone);
        places.map(|place| &self.all[*place]).filter(move |it| it.company_id == company)
    }

    /// Whether an erasure removes a file of a store.
    pub(super) fn cover(&self, store: StoreName, path: &str) -> bool {
        match store {
            StoreName::Keys => match KeyPath::parse(path) {
                Some(KeyPath::Tree { company, name, .. }) => {
                    self.about(company, "").any(|it| it.destroys_tree(name))
                }
                Some(KeyPath::Named { company, id, .. }) => {
                    self.about(company, id).any(|it| it.destroys_key(path))
                }
                _ => false,
            },
            StoreName::Messages => match MessagePath::parse(path) {
                Some(
                    MessagePath::Thread { company, thread: id, .. }
                    | MessagePath::Customer { company, customer: id },
                ) => self.about(company, id).any(|it| it.deletes_message(path)),
                _ => false,
            },
            StoreName::Recordings => RecordingPath::parse(path).is_some_and(|file| {
                self.by_id.contains_key(file.contact)
                    || self.about(file.company, "").any(|it| it.covers_by_time(file.contact))
            }),
        }
    }

    /// Whether an erasure changes a file, so that its former content must go: a message that named the person among its recipients, or
    /// the digests of callers.
    pub(super) fn change(&self, store: StoreName, path: &str) -> bool {
        match (store, KeyPath::parse(path), MessagePath::parse(path)) {
            (StoreName::Keys, Some(KeyPath::Tree { company, name, .. }), _) => {
                name.usage == TreeUse::Callers && self.by_company.contains_key(company)
            }
            (StoreName::Messages, _, Some(object @ MessagePath::Thread { company, thread, .. })) => {
                self.about(company, thread).any(|it| it.redacts(object))
            }
            _ => false,
        }
    }

    /// Whether an erasure may have made a revision of a key tree. A contact's keys are also in the tree of the next day.
    pub(super) fn may_revise(&self, company: &str, tree: TreeName) -> bool {
        let tree_before = TreeName { day: tree.day.saturating_sub(2), ..tree };
        self.by_company.get(company).is_some_and(|it| tree_before.ends_by(it.last_at))
    }

    /// The companies whose trees of callers' digests are from before an erasure, because the `copies` beside them lack its record.
    pub(super) fn outdated<T>(&self, copies: &BTreeMap<&str, T>) -> BTreeSet<&str> {
        let lacked = |it: &&Erasure| {
            !copies.contains_key(KeyPath::Erasure { id: &it.erasure_id }.to_string().as_str())
        };
        self.iter()
            .filter(|it| !it.contacts.is_empty())
            .filter(lacked)
            .map(|it| it.company_id.as_str())
            .collect()
    }

    /// Whether a file leads from an address to an erased customer. Only its content tells: a person who writes again has the same path.
    pub(super) fn cover_address(&self, path: &str, content: &[u8]) -> bool {
        let Some(MessagePath::Address { company, .. }) = MessagePath::parse(path) else { return false };
        let customer = String::from_utf8_lossy(content);
        self.about(company, &customer).any(|it| it.covers(&customer))
    }
}
