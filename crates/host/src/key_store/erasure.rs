//! Destroys keys: of a person's contacts, of a whole company, and of the days that retention ends.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use serde::{Deserialize, Serialize};
use trunkline_model::vocabulary::{CallerDigest, CompanyId, ContactId, PhoneNumber, Timestamp};

use super::fields::{caller_leaf, contact_leaf};
use super::objects::{ERASURES, TreeName, TreeUse};
use super::{Inner, KeyStore, KeyStoreError, NO_COMPANY, day_of};

/// The record of one erasure. It holds ids and counts only. Processes that keep recordings or clear copies follow these records,
/// and an interrupted erasure is completed from its record.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Erasure {
    /// Its id, which sorts by time.
    pub erasure_id: String,
    /// The company.
    pub company_id: String,
    /// Unix time.
    pub erased_at_ms: i64,
    /// Whether it covers every contact that arrived until then.
    pub everyone: bool,
    /// The person's contacts.
    pub contacts: Vec<ErasedContact>,
    /// How many contacts it covers.
    pub contact_count: u64,
    /// How many threads were erased with it.
    pub thread_count: u32,
    /// How many leads were. Their keys are among `contacts`.
    pub lead_count: u32,
    /// With `everyone`: the key trees that the company had, which [`KeyStore::erase`] enters.
    pub trees: Vec<String>,
}

/// A contact of an [`Erasure`].
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ErasedContact {
    /// The contact.
    pub contact_id: String,
    /// Unix time of its arrival.
    pub first_at_ms: i64,
    /// Unix time of its last fact or note.
    pub last_at_ms: i64,
}

/// The erasures that a process has read.
#[derive(Default)]
pub(super) struct ErasureIndex {
    by_id: BTreeMap<String, Arc<Erasure>>,
    contacts: BTreeSet<String>,
    /// How many erased contacts arrived on each day, by company.
    days: BTreeMap<String, BTreeMap<u32, usize>>,
    /// The times of each company's erasures of everyone.
    companies: BTreeMap<String, BTreeSet<i64>>,
}

impl Inner {
    fn index(&self, erasure: Erasure) {
        let mut index = self.erasures.write();
        index.contacts.extend(erasure.contacts.iter().map(|it| it.contact_id.clone()));
        let days = index.days.entry(erasure.company_id.clone()).or_default();
        erasure
            .contacts
            .iter()
            .for_each(|it| *days.entry(day_of(Timestamp(it.first_at_ms))).or_default() += 1);
        if erasure.everyone {
            index.companies.entry(erasure.company_id.clone()).or_default().insert(erasure.erased_at_ms);
        }
        index.by_id.insert(erasure.erasure_id.clone(), Arc::new(erasure));
    }

    pub(super) async fn read_erasures(&self) -> Result<(), KeyStoreError> {
        for name in self.objects.list(ERASURES).await? {
            if self.erasures.read().by_id.contains_key(&name) {
                continue;
            }
            let path = format!("{ERASURES}/{name}");
            if let Some(json) = self.objects.get(&path).await? {
                self.index(serde_json::from_slice(&json).map_err(|_| KeyStoreError::Unreadable(path))?);
            }
        }
        Ok(())
    }

    /// Tells the other processes that a company's trees changed, and drops the old ones from this one's memory.
    async fn publish(&self, company: &str) -> Result<(), KeyStoreError> {
        self.company(company).sync(&self.objects).await?;
        self.objects.announce_change().await
    }
}

impl KeyStore {
    /// The erasures that this process knows, oldest first.
    pub fn erasures(&self) -> Vec<Arc<Erasure>> {
        self.0
            .iter()
            .flat_map(|inner| inner.erasures.read().by_id.values().cloned().collect::<Vec<_>>())
            .collect()
    }

    /// A count that grows with each erasure of a contact that arrived on the day of `at`; zero when there is none.
    pub fn erasures_of(&self, company_id: &str, at: Timestamp) -> usize {
        let Some(inner) = &self.0 else { return 0 };
        let (index, day) = (inner.erasures.read(), day_of(at));
        let everyone = index.companies.get(company_id).into_iter().flatten();
        let persons = index.days.get(company_id).and_then(|days| days.get(&day)).copied().unwrap_or(0);
        persons + everyone.filter(|until| day <= day_of(Timestamp(**until))).count()
    }

    /// Whether an erasure covers a contact. For data that is not sealed: recordings, and what earlier releases wrote.
    pub fn is_erased(&self, company_id: &str, contact_id: &str, arrived_at: Timestamp) -> bool {
        self.0.as_ref().is_some_and(|inner| {
            let index = inner.erasures.read();
            index.contacts.contains(contact_id)
                || index
                    .companies
                    .get(company_id)
                    .and_then(BTreeSet::last)
                    .is_some_and(|until| arrived_at.0 <= *until)
        })
    }

    /// Records an erasure, and destroys the keys of its contacts and of the caller digests of `numbers`.
    ///
    /// # Errors
    /// When the key store cannot be written. Once the record is stored, [`KeyStore::complete`] finishes the work.
    pub async fn erase(
        &self,
        company_id: &CompanyId,
        mut erasure: Erasure,
        numbers: &[PhoneNumber],
    ) -> Result<(), KeyStoreError> {
        let (inner, company) = (self.inner()?, company_id.as_str());
        let keys = inner.company(company);
        keys.sync(&inner.objects).await?;
        let trees = inner.objects.trees(company).await?;
        if erasure.everyone {
            erasure.trees = trees.keys().map(ToString::to_string).collect();
        }
        // Before the record, which cannot hold the numbers.
        let leaves: Vec<u64> =
            numbers.iter().map(|it| caller_leaf(CallerDigest::of(company_id, it))).collect();
        for name in trees.into_keys().filter(|name| name.usage == TreeUse::Callers) {
            let company = (company, keys.key(&inner.objects).await?);
            inner
                .objects
                .change_tree(company, name, |tree| leaves.iter().for_each(|leaf| tree.replace(*leaf)))
                .await?;
        }
        let json = serde_json::to_vec(&erasure).expect("an erasure has only text and numbers");
        inner.objects.put_new(&format!("{ERASURES}/{}", erasure.erasure_id), json).await?;
        inner.index(erasure.clone());
        inner.destroy(&erasure).await?;
        inner.publish(company).await
    }

    /// Destroys those keys of an erasure that still exist: after an interruption, a late upload or a restored backup.
    pub async fn complete(&self, erasure: &Erasure) -> Result<(), KeyStoreError> {
        let inner = self.inner()?;
        if inner.destroy(erasure).await? { inner.publish(&erasure.company_id).await } else { Ok(()) }
    }

    /// Destroys a company's keys of the days before `first_kept`, except those of `kept` contacts. Without a company, those of
    /// calls to unknown numbers.
    pub async fn expire(
        &self,
        company_id: Option<&CompanyId>,
        first_kept: Timestamp,
        kept: &[ContactId],
    ) -> Result<(), KeyStoreError> {
        let (inner, company) = (self.inner()?, company_id.map_or(NO_COMPANY, CompanyId::as_str));
        let leaves: Vec<u64> = kept.iter().map(|it| contact_leaf(it.as_str())).collect();
        let (keys, mut changed) = (inner.company(company), false);
        for name in
            inner.objects.trees(company).await?.into_keys().filter(|name| name.day < day_of(first_kept))
        {
            let leaves: &[u64] = if name.usage == TreeUse::Contacts { &leaves } else { &[] };
            let company = (company, keys.key(&inner.objects).await?);
            changed |= inner.objects.change_tree(company, name, |tree| tree.retain(leaves)).await?;
        }
        if changed { inner.publish(company).await } else { Ok(()) }
    }
}

impl Inner {
    /// Returns whether a tree changed.
    async fn destroy(&self, erasure: &Erasure) -> Result<bool, KeyStoreError> {
        let (company, mut changed) = (erasure.company_id.as_str(), false);
        let keys = self.company(company);
        let day = |ms| day_of(Timestamp(ms));
        for name in self.objects.trees(company).await?.into_keys() {
            let TreeName { usage, day: of_tree, .. } = name;
            if erasure.everyone
                && (of_tree < day(erasure.erased_at_ms) || erasure.trees.contains(&name.to_string()))
            {
                self.objects.remove_revisions(company, name, u32::MAX).await?;
                changed = true;
                continue;
            }
            // A day more on each side: the writers' clocks differ, and an agent may still save a note.
            let written =
                |it: &&ErasedContact| day(it.first_at_ms) <= of_tree + 1 && of_tree <= day(it.last_at_ms) + 1;
            let leaves: Vec<u64> =
                erasure.contacts.iter().filter(written).map(|it| contact_leaf(&it.contact_id)).collect();
            if usage == TreeUse::Contacts && !leaves.is_empty() {
                let company = (company, keys.key(&self.objects).await?);
                let puncture = self
                    .objects
                    .change_tree(company, name, |tree| leaves.iter().for_each(|it| tree.puncture(*it)));
                changed |= puncture.await?;
            }
        }
        Ok(changed)
    }
}
