//! Definitions of one kind, by key and effective date.
//!
//! A revision may be scheduled for later, and others may take effect before it. It consists only of its changes: whatever a
//! later decision changed in the meantime stays changed ([`Rebase`]), and what one removed stays removed.

mod shared_map;

use std::collections::BTreeMap;
use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher};
use std::sync::Arc;

pub(crate) use self::shared_map::SharedMap;
use crate::rebase::Rebase;
use trunkline_model::kernel::{Canonical, StateHasher};
use trunkline_model::vocabulary::Timestamp;

/// A version's effective time, and the revision that made it; later revisions win at the same instant.
pub(super) type VersionKey = (Timestamp, u64);

type Version<T> = (VersionKey, Option<Arc<T>>);

/// Every version of one definition. `None` is a removal. Most definitions have one, for which a map would be larger than the definition.
#[derive(Clone)]
pub(super) struct Versions<T> {
    /// As the revisions stated them, in the order of the decisions.
    stated: Vec<Version<T>>,
    /// The resulting versions, by effective time.
    counts: Vec<Version<T>>,
}

impl<T> Default for Versions<T> {
    fn default() -> Self {
        Self { stated: Vec::with_capacity(1), counts: Vec::with_capacity(1) }
    }
}

impl<T: Rebase> Versions<T> {
    /// Adds what a revision states. The same again changes nothing.
    pub(super) fn put(&mut self, since: VersionKey, definition: Option<T>) {
        let version = (since, definition.map(Arc::new));
        match self.stated.binary_search_by_key(&since.1, |((_, revision), _)| *revision) {
            Ok(index) => self.stated[index] = version,
            Err(index) => self.stated.insert(index, version),
        }
        match self.stated.last() {
            Some((last, definition)) if *last == since => count(&mut self.counts, since, definition),
            _ => self.count_again(),
        }
    }

    /// Removes what was stated for exactly this instant.
    pub(super) fn withdraw(&mut self, at: Timestamp) {
        let count = self.stated.len();
        self.stated.retain(|((since, _), _)| *since != at);
        if self.stated.len() != count {
            self.count_again();
        }
    }

    fn count_again(&mut self) {
        self.counts.clear();
        for (since, definition) in &self.stated {
            count(&mut self.counts, *since, definition);
        }
    }

    /// The versions that have taken effect by an instant.
    fn past(&self, at: Timestamp) -> std::slice::Iter<'_, Version<T>> {
        self.counts[..self.counts.partition_point(|((since, _), _)| *since <= at)].iter()
    }

    pub(super) fn get(&self, at: Timestamp) -> Option<&T> {
        self.past(at).next_back().and_then(|(_, definition)| definition.as_deref())
    }

    /// How the `protected` revisions have changed the definition by an instant; `None` when none of their changes is in force.
    pub(super) fn divergence(
        &self,
        at: Timestamp,
        protected: impl Fn(u64) -> bool,
    ) -> Option<Divergence<'_, T>> {
        let past = self.past(at);
        let revision = past.clone().map(|((_, revision), _)| *revision).rfind(|it| protected(*it))?;
        let (mut base, mut current) = (None::<T>, None::<&T>);
        for ((_, number), definition) in past {
            let definition = definition.as_deref();
            if !protected(*number) {
                // Fields that this revision did not change keep the value that they had in the base.
                let mut next = definition.cloned();
                if let (Some(next), Some(current), Some(base)) = (&mut next, current, &base) {
                    next.carry(current, base);
                }
                base = next;
            }
            current = definition;
        }
        (base.as_ref() != current).then_some(Divergence { base, current, revision })
    }

    /// The last change up to an instant: its revision, and whether the definition is there after it.
    pub(super) fn last_change(&self, at: Timestamp) -> Option<(u64, bool)> {
        self.past(at).next_back().map(|((_, revision), it)| (*revision, it.is_some()))
    }

    /// When it changes, and whether it is there from then on.
    pub(super) fn changes(&self) -> impl Iterator<Item = (Timestamp, bool)> {
        self.counts.iter().map(|((at, _), definition)| (*at, definition.is_some()))
    }
}

/// A definition with and without the changes of some revisions.
pub(super) struct Divergence<'a, T> {
    /// As it would be without them.
    pub base: Option<T>,
    pub current: Option<&'a T>,
    pub revision: u64,
}

/// Applies the latest decision to the effective versions, including those that earlier decisions scheduled for later.
fn count<T: Rebase>(counts: &mut Vec<Version<T>>, since: VersionKey, definition: &Option<Arc<T>>) {
    let behind = counts.partition_point(|((at, _), _)| *at <= since.0);
    let before = counts[..behind].last().and_then(|(_, it)| it.clone());
    for (_, planned) in &mut counts[behind..] {
        match (&before, definition, planned.as_mut()) {
            (_, None, _) => *planned = None,
            (Some(before), Some(after), Some(planned)) => Arc::make_mut(planned).carry(before, after),
            _ => {}
        }
    }
    match counts.binary_search_by_key(&since, |it| it.0) {
        Ok(index) => counts[index].1.clone_from(definition),
        Err(index) => counts.insert(index, (since, definition.clone())),
    }
}

trunkline_model::canonical! {
    custom { Versions<()> = |Versions { stated: _, counts }| counts.iter().cloned().collect::<BTreeMap<_, _>>(); }
}

/// Every version of every definition of one kind. A clone shares the definitions that neither side changes.
#[derive(Clone)]
pub(super) struct Table<T> {
    by_key: SharedMap<Arc<str>, Arc<Versions<T>>>,
    /// The effective time of every version.
    dates: SharedMap<Timestamp, ()>,
    /// The keys that ever had a value, by the value's hash.
    by_value: SharedMap<(u64, Arc<str>), ()>,
}

impl<T> Default for Table<T> {
    fn default() -> Self {
        Self { by_key: SharedMap::default(), dates: SharedMap::default(), by_value: SharedMap::default() }
    }
}

impl<T: Rebase> Table<T> {
    /// Puts a version, or with `None` a removal, in its place. The same one again changes nothing.
    pub(super) fn put(&mut self, key: String, since: VersionKey, definition: Option<T>) {
        self.put_indexed(&key, since, definition, &[]);
    }

    /// As [`Table::put`], with the values of fields by which [`Table::candidates`] finds it. Empty ones are left out.
    pub(super) fn put_indexed(
        &mut self,
        key: &str,
        since: VersionKey,
        definition: Option<T>,
        values: &[&str],
    ) {
        let key: Arc<str> = key.into();
        for value in values.iter().filter(|it| !it.is_empty()) {
            self.by_value.insert((hash_of(value), Arc::clone(&key)), ());
        }
        self.dates.insert(since.0, ());
        if let Some(versions) = self.by_key.get_mut(&key) {
            return Arc::make_mut(versions).put(since, definition);
        }
        let mut versions = Versions::default();
        versions.put(since, definition);
        self.by_key.insert(key, Arc::new(versions));
    }

    /// Every key that ever had this value in an indexed field, in order. Others may be among them.
    pub(super) fn candidates(&self, value: &str) -> impl DoubleEndedIterator<Item = &str> + use<'_, T> {
        let first = |hash| (hash, Arc::<str>::default());
        let hash = hash_of(value);
        self.by_value.range(first(hash)..first(hash + 1)).map(|((_, key), ())| &**key)
    }

    /// The first definition in force whose indexed `field` has this value.
    pub(super) fn find(&self, field: fn(&T) -> &str, value: &str, at: Timestamp) -> Option<&T> {
        self.candidates(value).filter_map(|key| self.get(key, at)).find(|it| field(it) == value)
    }

    /// Removes every version that was stated for exactly this instant.
    pub(super) fn withdraw(&mut self, at: Timestamp) {
        if self.dates.remove(&at).is_none() {
            return;
        }
        let all = self.by_key.clone();
        for (key, versions) in
            all.iter().filter(|(_, it)| it.stated.iter().any(|((since, _), _)| *since == at))
        {
            let mut rest = Versions::clone(versions);
            rest.withdraw(at);
            if rest.stated.is_empty() {
                self.by_key.remove(key);
            } else {
                self.by_key.insert(Arc::clone(key), Arc::new(rest));
            }
        }
    }

    pub(super) fn get(&self, key: &str, at: Timestamp) -> Option<&T> {
        self.by_key.get(key)?.get(at)
    }

    /// The version in force at an instant; the last one before it when the definition is retired.
    pub(super) fn last(&self, key: &str, at: Timestamp) -> Option<&T> {
        let versions = self.by_key.get(key)?.past(at);
        versions.rev().find_map(|(_, definition)| definition.as_deref())
    }

    /// The revision since which a key has been defined without a removal.
    pub(super) fn added_by(&self, key: &str, at: Timestamp) -> Option<u64> {
        let past = self.by_key.get(key)?.past(at);
        past.rev().take_while(|(_, it)| it.is_some()).last().map(|((_, revision), _)| *revision)
    }

    /// The version in force just before another one.
    pub(super) fn before(&self, key: &str, since: VersionKey) -> Option<&T> {
        self.by_key.get(key)?.counts.iter().rfind(|it| it.0 < since)?.1.as_deref()
    }

    /// Every version of a key with its effective time, planned ones included, oldest first.
    pub(super) fn dated(&self, key: &str) -> impl Iterator<Item = (Timestamp, &T)> {
        self.keyed(key).map(|((since, _), definition)| (since, definition))
    }

    /// As [`Table::dated`], with each version's revision.
    pub(super) fn keyed(&self, key: &str) -> impl Iterator<Item = (VersionKey, &T)> {
        let versions = self.by_key.get(key).into_iter().flat_map(|it| &it.counts);
        versions.filter_map(|(since, definition)| Some((*since, definition.as_deref()?)))
    }

    /// As [`Table::last`], of every key.
    pub(super) fn last_of_all(&self, at: Timestamp) -> impl Iterator<Item = &T> {
        self.by_key.iter().filter_map(move |(key, _)| self.last(key, at))
    }

    /// Every version that was in force up to an instant, by key and then oldest first.
    pub(super) fn history(&self, at: Timestamp) -> impl Iterator<Item = (&str, &T)> {
        self.by_key.iter().flat_map(move |(key, versions)| {
            let past = versions.past(at);
            past.filter_map(move |(_, definition)| Some((&**key, definition.as_deref()?)))
        })
    }

    pub(super) fn versions(&self) -> impl Iterator<Item = (&str, &Versions<T>)> {
        self.by_key.iter().map(|(key, versions)| (&**key, &**versions))
    }

    /// Every version of a key that has been in force up to an instant.
    pub(super) fn until(&self, key: &str, at: Timestamp) -> impl Iterator<Item = &T> {
        let past = self.by_key.get(key).into_iter().flat_map(move |it| it.past(at));
        past.filter_map(|(_, definition)| definition.as_deref())
    }

    /// Every version that a revision stated for a key, planned ones included.
    pub(super) fn stated(&self, key: &str) -> impl Iterator<Item = &T> {
        let stated = self.by_key.get(key).into_iter().flat_map(|versions| &versions.stated);
        stated.filter_map(|(_, definition)| definition.as_deref())
    }

    /// Turns the matching versions of a key that are planned for after `at` into removals.
    pub(super) fn cancel_planned(&mut self, key: &str, at: Timestamp, matches: impl Fn(&T) -> bool) {
        let Some(versions) = self.by_key.get_mut(key).map(Arc::make_mut) else { return };
        let mut cancelled = false;
        for (_, planned) in versions.stated.iter_mut().filter(|((since, _), _)| *since > at) {
            cancelled |= planned.take_if(|it| matches(it)).is_some();
        }
        if cancelled {
            versions.count_again();
        }
    }

    /// Every definition in force at an instant, by key.
    pub(super) fn all(&self, at: Timestamp) -> impl Iterator<Item = &T> {
        self.by_key.iter().filter_map(move |(_, versions)| versions.get(at))
    }

    /// Every definition in force at an instant with its key, by key.
    pub(super) fn entries(&self, at: Timestamp) -> impl Iterator<Item = (&str, &T)> {
        self.by_key.iter().filter_map(move |(key, versions)| Some((&**key, versions.get(at)?)))
    }

    /// When anything of this kind changes next after an instant.
    pub(super) fn next_change_after(&self, at: Timestamp) -> Option<Timestamp> {
        self.dates.range(at..Timestamp(i64::MAX)).map(|it| it.0).find(|it| *it > at)
    }

    /// Adds every version to a digest. Keys are hashed whole: canonical bytes mask telephone numbers.
    pub(super) fn hash_into(&self, hasher: &mut StateHasher)
    where
        T: Canonical,
    {
        hasher.number(self.by_key.len() as i128);
        for (key, versions) in self.by_key.iter() {
            hasher.text(key).number(versions.counts.len() as i128);
            for ((since, revision), definition) in &versions.counts {
                hasher.number(i128::from(since.0)).number(i128::from(*revision)).canonical_v1(definition);
            }
        }
    }
}

/// Below `u64::MAX`, so that a range can end after it. It is never stored.
fn hash_of(value: &str) -> u64 {
    BuildHasherDefault::<DefaultHasher>::default().hash_one(value) >> 1
}
