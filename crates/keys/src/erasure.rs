//! Destroys keys: of a person's contacts, of a whole company, and of the days that retention ends.

#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Display;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use serde::{Deserialize, Serialize};
use tokio::time::Instant;
use trunkline_model::stores::{CUSTOMERS, KeyPath, MessagePath, THREADS, message_of};
use trunkline_model::vocabulary::{CallerDigest, CompanyId, ContactId, PhoneNumber, Timestamp};
use trunkline_runtime::clock::{AgreedTime, Clock};
use trunkline_runtime::id_generator::time_of;
use trunkline_runtime_log::archive::checksum;

use super::fields::{caller_leaf, contact_leaf};
use super::objects::{ERASURES, TreeName, TreeUse};
use super::{FinishedMark, Inner, KeyStore, KeyStoreError, NO_COMPANY, POLL_INTERVAL, day_of};

/// The pause before a service repeats its part of an erasure.
const RETRY_AFTER: Duration = Duration::from_secs(5);

/// The record of one erasure. It holds ids, counts and keyed digests. Every service finishes its part from the record
/// alone, after an interruption and after a restore.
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
    /// How many threads were erased with it, whole or in part.
    pub thread_count: u32,
    /// How many leads were. Their keys are among `contacts`.
    pub lead_count: u32,
    /// How many imported profiles were. Their customers are among `customers`.
    pub profile_count: u32,
    /// With `everyone`: the key trees that the company had, which [`KeyStore::name_trees`] enters.
    pub trees: Vec<String>,
    /// With `everyone`: it covers the threads and customers whose ids were generated until this Unix time. Zero in the records of
    /// earlier releases.
    pub ids_until_ms: i64,
    /// The threads that it erases whole.
    pub threads: BTreeSet<String>,
    /// The person's messages in other customers' threads, with their files: by thread, the ids of the messages.
    pub messages: BTreeMap<String, BTreeSet<String>>,
    /// Likewise the messages of others that only lose the person's address among their recipients.
    pub redacted_messages: BTreeMap<String, BTreeSet<String>>,
    /// The customers, one for each of the person's addresses. Their ids are never used again.
    pub customers: BTreeSet<String>,
    /// The dedup digests of its e-mails. A restored cluster reads its mailboxes again, and must not take these in.
    pub dedup_digests: BTreeSet<String>,
    /// The keyed digests of the person's e-mail addresses. An import of a mailbox must not bring earlier mail in.
    pub address_digests: BTreeSet<String>,
}

impl Erasure {
    /// Reads the record that the key store has under `name`; `None` when it is damaged.
    pub fn from_record(name: &str, file: Bytes) -> Option<Self> {
        serde_json::from_slice::<Self>(&checksum::strip(file).ok()?).ok().filter(|it| it.erasure_id == name)
    }

    /// Adds the person's part of another customer's thread.
    pub fn add_part(&mut self, thread_id: String, deleted: Vec<String>, redacted: Vec<String>) {
        for (lists, ids) in [(&mut self.messages, deleted), (&mut self.redacted_messages, redacted)] {
            if !ids.is_empty() {
                lists.entry(thread_id.clone()).or_default().extend(ids);
            }
        }
    }

    /// Whether it erases a thread or a customer of its company whole.
    pub fn covers(&self, id: &str) -> bool {
        self.threads.contains(id) || self.customers.contains(id) || generated_until(id, self.ids_until_ms)
    }

    /// Whether it destroys the named key at this path of the key store. Key trees change instead: see [`KeyStore::apply`].
    pub fn destroys_key(&self, path: &str) -> bool {
        match KeyPath::parse(path) {
            Some(KeyPath::Named { company, kind: THREADS | CUSTOMERS, id }) => {
                company == self.company_id && self.covers(id)
            }
            _ => false,
        }
    }

    /// Whether it deletes the object at this path of the store of messages.
    pub fn deletes_message(&self, path: &str) -> bool {
        match MessagePath::parse(path).filter(|it| it.company() == self.company_id) {
            Some(MessagePath::Customer { customer, .. }) => self.covers(customer),
            Some(MessagePath::Thread { thread, object, .. }) => {
                let message = message_of(object);
                self.covers(thread) || self.messages.get(thread).is_some_and(|it| it.contains(message))
            }
            _ => false,
        }
    }
}

fn generated_until(id: &str, until_ms: i64) -> bool {
    until_ms > 0 && time_of(id).is_some_and(|at| at.0 <= until_ms)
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
    pub by_id: BTreeMap<String, Arc<Erasure>>,
    contacts: BTreeSet<String>,
    /// How many erased contacts arrived on each day, by company.
    days: BTreeMap<String, BTreeMap<u32, usize>>,
    /// The times of each company's erasures of everyone.
    companies: BTreeMap<String, BTreeSet<i64>>,
    /// The latest [`Erasure::ids_until_ms`] of each company.
    ids_until_ms: BTreeMap<String, i64>,
    customers: BTreeSet<String>,
    dedup_digests: BTreeSet<String>,
    /// When each address was last erased, by its keyed digest.
    address_digests: BTreeMap<String, i64>,
    /// The names of the records that could not be read.
    pub damaged: BTreeSet<String>,
    /// How many of the records the pack is known to have.
    pub packed_count: usize,
}

impl ErasureIndex {
    /// Given the names of all records, leaves those that are still to be read.
    pub fn keep_unread(&mut self, names: &mut BTreeSet<String>) {
        self.damaged.retain(|name| names.contains(name));
        names.retain(|name| !self.by_id.contains_key(name));
    }

    /// What an operator is told while a record is damaged.
    pub fn remark(&self) -> Option<String> {
        Some(format!(
            "{} erasure record(s) are damaged, such as {ERASURES}/{}; reporting writes them again from the journal, and without one `trunkline recover --only keys` does",
            self.damaged.len(),
            self.damaged.first()?
        ))
    }
}

impl Inner {
    pub(super) fn index(&self, erasure: Erasure) {
        let mut index = self.erasures.write();
        index.damaged.remove(&erasure.erasure_id);
        if index.by_id.contains_key(&erasure.erasure_id) {
            return;
        }
        index.customers.extend(erasure.customers.iter().cloned());
        index.dedup_digests.extend(erasure.dedup_digests.iter().cloned());
        for digest in &erasure.address_digests {
            let erased_at_ms = index.address_digests.entry(digest.clone()).or_default();
            *erased_at_ms = erasure.erased_at_ms.max(*erased_at_ms);
        }
        let until_ms = index.ids_until_ms.entry(erasure.company_id.clone()).or_default();
        *until_ms = erasure.ids_until_ms.max(*until_ms);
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

    /// Stores a record, unless a sound one is there. Returns whether it replaced a damaged one.
    async fn record(&self, erasure: &Erasure) -> Result<bool, KeyStoreError> {
        let (name, path) = (&erasure.erasure_id, format!("{ERASURES}/{}", erasure.erasure_id));
        let file = checksum::add(serde_json::to_vec(erasure).expect("an erasure has only text and numbers"))
            .to_vec();
        let damaged = !self.objects.put_new(&path, file.clone()).await?
            && self.objects.get(&path).await?.and_then(|it| Erasure::from_record(name, it)).is_none();
        if damaged {
            self.objects.replace(&path, file).await?;
        }
        self.index(erasure.clone());
        Ok(damaged)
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

    /// Runs a service's part of every erasure, also of those from before this call, until it has succeeded once. The newest comes
    /// first, and one that fails holds up no other. `part` completes "could not …" in the log. A part that makes requests needs a `mark`,
    /// which spares it those that an earlier process has finished. Never returns.
    pub async fn follow_erasures<E: Display, F: Future<Output = Result<(), E>>>(
        &self,
        part: &'static str,
        mark: Option<FinishedMark>,
        finish: impl Fn(Arc<Erasure>) -> F,
    ) {
        self.follow(part, mark, |newest, _| vec![newest], |erasures| finish(Arc::clone(&erasures[0]))).await;
    }

    /// As [`Self::follow_erasures`], for a part that searches a company's files: it gets all erasures of a company that are due. After
    /// a restore there may be thousands. If it fails for one, it must still do the others.
    pub async fn follow_erasures_by_company<E: Display, F: Future<Output = Result<(), E>>>(
        &self,
        part: &'static str,
        mark: Option<FinishedMark>,
        finish: impl Fn(Vec<Arc<Erasure>>) -> F,
    ) {
        let with_others = |newest: Arc<Erasure>, due: &mut Vec<Arc<Erasure>>| {
            let mut erasures: Vec<_> = due.extract_if(.., |it| it.company_id == newest.company_id).collect();
            erasures.push(newest);
            erasures
        };
        self.follow(part, mark, with_others, finish).await;
    }

    /// `batch` makes the erasures that are finished together from the newest and the others that are due, oldest first.
    async fn follow<E: Display, F: Future<Output = Result<(), E>>>(
        &self,
        part: &'static str,
        mark: Option<FinishedMark>,
        batch: impl Fn(Arc<Erasure>, &mut Vec<Arc<Erasure>>) -> Vec<Arc<Erasure>>,
        finish: impl Fn(Vec<Arc<Erasure>>) -> F,
    ) {
        let Some(inner) = &self.0 else { return std::future::pending().await };
        let (mut seen, mut warned, mut marked) = (BTreeSet::new(), BTreeSet::new(), None);
        if let Some(mark) = &mark {
            marked = Box::pin(mark.read(inner)).await;
        }
        if let Some(finished) = &marked {
            let ids: Vec<String> = inner.erasures.read().by_id.keys().take(finished.count).cloned().collect();
            // Unless an earlier one has come since the mark was compared.
            if ids.last() == Some(&finished.through) {
                seen.extend(ids);
            }
        }
        let (mut due, mut failed, mut retry_at) = (Vec::new(), Vec::new(), Instant::now());
        loop {
            let known_count = inner.erasures.read().by_id.len();
            if known_count > seen.len() {
                due.extend(self.erasures().into_iter().filter(|it| seen.insert(it.erasure_id.clone())));
            }
            let Some(erasure) = due.pop() else {
                let next = marked.as_ref().filter(|_| failed.is_empty()).and_then(|it| {
                    let index = inner.erasures.read();
                    it.after(index.by_id.values().rev(), Clock::system().now())
                        .filter(|_| index.by_id.len() == seen.len())
                });
                if let Some(((mark, finished), next)) = mark.as_ref().zip(marked.as_mut()).zip(next) {
                    if finished.count > 0 && Box::pin(mark.is_deleted()).await {
                        (finished.count, seen) = (0, BTreeSet::new());
                        continue;
                    }
                    // The store's health says why a write fails.
                    if Box::pin(mark.write(&next)).await.is_ok() {
                        *finished = next;
                    }
                }
                tokio::time::sleep(POLL_INTERVAL).await;
                if Instant::now() >= retry_at {
                    due.extend(failed.drain(..).rev());
                }
                continue;
            };
            let erasures = batch(Arc::clone(&erasure), &mut due);
            let finished = Box::pin(finish(erasures.clone())).await.map_err(|error| error.to_string());
            if let Err(error) = finished {
                if warned.insert(erasure.erasure_id.clone()) {
                    tracing::warn!(
                        erasure_id = erasure.erasure_id,
                        error,
                        "could not {part}; it is tried again"
                    );
                }
                retry_at = Instant::now() + RETRY_AFTER;
                failed.extend(erasures.into_iter().rev());
            }
            // Most old erasures need no request, and there may be many.
            tokio::task::yield_now().await;
        }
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

    /// Reads the erasures now. Unlike [`KeyStore::refresh`], it depends on no company's keys.
    pub async fn read_erasures(&self) -> Result<(), KeyStoreError> {
        self.inner()?.read_erasures().await
    }

    /// Whether a known erasure covers a customer.
    pub fn is_customer_erased(&self, company_id: &str, customer_id: &str) -> bool {
        self.0.as_ref().is_some_and(|inner| {
            let index = inner.erasures.read();
            index.customers.contains(customer_id)
                || index.ids_until_ms.get(company_id).is_some_and(|it| generated_until(customer_id, *it))
        })
    }

    /// Whether a known erasure covers the e-mail with this dedup digest.
    pub fn is_mail_erased(&self, dedup_digest: &str) -> bool {
        self.0.as_ref().is_some_and(|inner| inner.erasures.read().dedup_digests.contains(dedup_digest))
    }

    /// Unix time of the last known erasure of the e-mail address with this keyed digest.
    pub fn address_erased_at_ms(&self, address_digest: &str) -> Option<i64> {
        self.0.as_ref()?.erasures.read().address_digests.get(address_digest).copied()
    }

    /// The ids of a company's named keys of one kind.
    pub async fn key_ids(&self, company_id: &CompanyId, kind: &str) -> Result<Vec<String>, KeyStoreError> {
        let names = self.inner()?.objects.list_large(&KeyPath::keys_of(company_id.as_str())).await?;
        Ok(names.iter().filter_map(|it| Some(it.strip_prefix(kind)?.strip_prefix('.')?.to_owned())).collect())
    }

    /// Enters the company's present key trees into an erasure of everyone. Destroys nothing.
    pub async fn name_trees(&self, erasure: &mut Erasure) -> Result<(), KeyStoreError> {
        let inner = self.inner()?;
        inner.company(&erasure.company_id).sync(&inner.objects).await?;
        let trees = inner.objects.trees(&erasure.company_id).await?;
        erasure.trees = trees.keys().map(ToString::to_string).collect();
        Ok(())
    }

    /// Records an erasure, and destroys the keys of its contacts and of the caller digests of `numbers`. Channels destroys the
    /// named keys, because it needs a customer's key once more to find the address.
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
        if erasure.everyone && erasure.trees.is_empty() {
            self.name_trees(&mut erasure).await?;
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
        inner.record(&erasure).await?;
        inner.destroy(&erasure).await?;
        inner.publish(company).await
    }

    /// Applies an erasure of the journal: stores its record if the key store lacks a sound one, and destroys all its keys. A repeat
    /// changes nothing.
    pub async fn apply(&self, erasure: &Erasure) -> Result<(), KeyStoreError> {
        let (inner, company) = (self.inner()?, erasure.company_id.as_str());
        let missing = inner.objects.get(&format!("{ERASURES}/{}", erasure.erasure_id)).await?.is_none();
        if missing && !erasure.contacts.is_empty() {
            // The record does not say which caller digests were the person's, so all of them go.
            let day = day_of(Timestamp(erasure.erased_at_ms));
            for name in inner.objects.trees(company).await?.into_keys() {
                if name.usage == TreeUse::Callers && name.day <= day + super::PREPARED_DAY_COUNT {
                    inner.objects.remove_revisions(company, name, u32::MAX).await?;
                }
            }
        }
        let repaired = inner.record(erasure).await?;
        let changed = inner.destroy(erasure).await?;
        let threads = erasure.threads.iter().map(|id| format!("threads.{id}"));
        let mut names: Vec<String> =
            threads.chain(erasure.customers.iter().map(|id| format!("customers.{id}"))).collect();
        if erasure.everyone {
            names = inner.objects.list_large(&KeyPath::keys_of(company)).await?;
        }
        for name in names {
            let path = format!("{}/{name}", KeyPath::keys_of(company));
            if erasure.destroys_key(&path) {
                inner.objects.remove(&path).await?;
            }
        }
        if missing || repaired || changed { inner.publish(company).await } else { Ok(()) }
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
        first_kept: AgreedTime,
        kept: &[ContactId],
    ) -> Result<(), KeyStoreError> {
        let (inner, company) = (self.inner()?, company_id.map_or(NO_COMPANY, CompanyId::as_str));
        let leaves: Vec<u64> = kept.iter().map(|it| contact_leaf(it.as_str())).collect();
        let (keys, mut changed) = (inner.company(company), false);
        for name in
            inner.objects.trees(company).await?.into_keys().filter(|name| name.ends_by(first_kept.get()))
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
            if erasure.destroys_tree(name) {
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
