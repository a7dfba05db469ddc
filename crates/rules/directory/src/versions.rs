//! Definitions of one kind, by key and effective date.
//!
//! A revision may be scheduled for later, and others may take effect before it. It consists only of its changes: whatever a
//! later decision changed in the meantime stays changed ([`Rebase`]), and what one removed stays removed.

use std::collections::BTreeMap;
use std::sync::Arc;

use crate::rebase::Rebase;
use trunkline_model::kernel::{Canonical, StateHasher};
use trunkline_model::vocabulary::Timestamp;

/// A version's effective time, and the revision that made it; later revisions win at the same instant.
pub(super) type VersionKey = (Timestamp, u64);

/// Every version of one definition. `None` is a removal.
#[derive(Clone)]
pub(super) struct Versions<T> {
    /// As the revisions stated them, in the order of the decisions.
    stated: BTreeMap<u64, (Timestamp, Option<Arc<T>>)>,
    /// The resulting versions, by effective time.
    counts: BTreeMap<VersionKey, Option<Arc<T>>>,
}

impl<T> Default for Versions<T> {
    fn default() -> Self {
        Self { stated: BTreeMap::new(), counts: BTreeMap::new() }
    }
}

impl<T: Rebase> Versions<T> {
    /// Adds what a revision states. The same again changes nothing.
    pub(super) fn put(&mut self, (at, revision): VersionKey, definition: Option<T>) {
        self.stated.insert(revision, (at, definition.map(Arc::new)));
        match self.stated.last_key_value() {
            Some((last, (_, definition))) if *last == revision => {
                count(&mut self.counts, (at, revision), definition);
            }
            _ => self.count_again(),
        }
    }

    /// Removes what was stated for exactly this instant.
    pub(super) fn withdraw(&mut self, at: Timestamp) {
        let count = self.stated.len();
        self.stated.retain(|_, (since, _)| *since != at);
        if self.stated.len() != count {
            self.count_again();
        }
    }

    fn count_again(&mut self) {
        self.counts.clear();
        for (revision, (at, definition)) in &self.stated {
            count(&mut self.counts, (*at, *revision), definition);
        }
    }

    pub(super) fn get(&self, at: Timestamp) -> Option<&T> {
        self.counts.range(..=(at, u64::MAX)).next_back().and_then(|(_, definition)| definition.as_deref())
    }

    /// How the `protected` revisions have changed the definition by an instant; `None` when none of their changes is in force.
    pub(super) fn divergence(
        &self,
        at: Timestamp,
        protected: impl Fn(u64) -> bool,
    ) -> Option<Divergence<'_, T>> {
        let past = self.counts.range(..=(at, u64::MAX));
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
        self.counts.range(..=(at, u64::MAX)).next_back().map(|((_, revision), it)| (*revision, it.is_some()))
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
fn count<T: Rebase>(
    counts: &mut BTreeMap<VersionKey, Option<Arc<T>>>,
    since: VersionKey,
    definition: &Option<Arc<T>>,
) {
    let behind = (since.0, u64::MAX);
    let before = counts.range(..=behind).next_back().and_then(|(_, it)| it.clone());
    for (_, planned) in counts.range_mut(behind..) {
        match (&before, definition, planned.as_mut()) {
            (_, None, _) => *planned = None,
            (Some(before), Some(after), Some(planned)) => Arc::make_mut(planned).carry(before, after),
            _ => {}
        }
    }
    counts.insert(since, definition.clone());
}

trunkline_model::canonical! {
    custom { Versions<()> = |Versions { stated: _, counts }| counts; }
}

/// Every version of every definition of one kind. A clone shares the definitions that neither side changes.
#[derive(Clone)]
pub(super) struct Table<T> {
    by_key: Arc<BTreeMap<Arc<str>, Arc<Versions<T>>>>,
}

impl<T> Default for Table<T> {
    fn default() -> Self {
        Self { by_key: Arc::default() }
    }
}

impl<T: Rebase> Table<T> {
    /// Puts a version, or with `None` a removal, in its place. The same one again changes nothing.
    pub(super) fn put(&mut self, key: String, since: VersionKey, definition: Option<T>) {
        let versions = Arc::make_mut(&mut self.by_key).entry(key.into()).or_default();
        Arc::make_mut(versions).put(since, definition);
    }

    /// Removes every version that was stated for exactly this instant.
    pub(super) fn withdraw(&mut self, at: Timestamp) {
        Arc::make_mut(&mut self.by_key).retain(|_, versions| {
            Arc::make_mut(versions).withdraw(at);
            !versions.stated.is_empty()
        });
    }

    pub(super) fn get(&self, key: &str, at: Timestamp) -> Option<&T> {
        self.by_key.get(key)?.get(at)
    }

    /// The version in force at an instant; the last one before it when the definition is retired.
    pub(super) fn last(&self, key: &str, at: Timestamp) -> Option<&T> {
        let versions = self.by_key.get(key)?.counts.range(..=(at, u64::MAX));
        versions.rev().find_map(|(_, definition)| definition.as_deref())
    }

    /// The revision since which a key has been defined without a removal.
    pub(super) fn added_by(&self, key: &str, at: Timestamp) -> Option<u64> {
        let past = self.by_key.get(key)?.counts.range(..=(at, u64::MAX));
        past.rev().take_while(|(_, it)| it.is_some()).last().map(|((_, revision), _)| *revision)
    }

    /// The version in force just before another one.
    pub(super) fn before(&self, key: &str, since: VersionKey) -> Option<&T> {
        self.by_key.get(key)?.counts.range(..since).next_back()?.1.as_deref()
    }

    /// Every version of a key with its effective time, planned ones included, oldest first.
    pub(super) fn dated(&self, key: &str) -> impl Iterator<Item = (Timestamp, &T)> {
        let versions = self.by_key.get(key).into_iter().flat_map(|it| &it.counts);
        versions.filter_map(|((since, _), definition)| Some((*since, definition.as_deref()?)))
    }

    /// As [`Table::last`], of every key.
    pub(super) fn last_of_all(&self, at: Timestamp) -> impl Iterator<Item = &T> {
        self.by_key.keys().filter_map(move |key| self.last(key, at))
    }

    /// Every version that was in force up to an instant, by key and then oldest first.
    pub(super) fn history(&self, at: Timestamp) -> impl Iterator<Item = (&str, &T)> {
        self.by_key.iter().flat_map(move |(key, versions)| {
            let past = versions.counts.range(..=(at, u64::MAX));
            past.filter_map(move |(_, definition)| Some((&**key, definition.as_deref()?)))
        })
    }

    pub(super) fn versions(&self) -> impl Iterator<Item = (&str, &Versions<T>)> {
        self.by_key.iter().map(|(key, versions)| (&**key, &**versions))
    }

    /// Every version of a key that has been in force up to an instant.
    pub(super) fn until(&self, key: &str, at: Timestamp) -> impl Iterator<Item = &T> {
        let past = self.by_key.get(key).into_iter().flat_map(move |it| it.counts.range(..=(at, u64::MAX)));
        past.filter_map(|(_, definition)| definition.as_deref())
    }

    /// Every version that a revision stated for a key, planned ones included.
    pub(super) fn stated(&self, key: &str) -> impl Iterator<Item = &T> {
        let stated = self.by_key.get(key).into_iter().flat_map(|versions| versions.stated.values());
        stated.filter_map(|(_, definition)| definition.as_deref())
    }

    /// Turns the matching versions that are planned for after `at` into removals.
    pub(super) fn cancel_planned(&mut self, at: Timestamp, matches: impl Fn(&str, &T) -> bool) {
        for (key, versions) in Arc::make_mut(&mut self.by_key) {
            let versions = Arc::make_mut(versions);
            let mut cancelled = false;
            for (_, planned) in versions.stated.values_mut().filter(|(since, _)| *since > at) {
                cancelled |= planned.take_if(|it| matches(key, it)).is_some();
            }
            if cancelled {
                versions.count_again();
            }
        }
    }

    /// Every definition in force at an instant, by key.
    pub(super) fn all(&self, at: Timestamp) -> impl Iterator<Item = &T> {
        self.by_key.values().filter_map(move |versions| versions.get(at))
    }

    /// Every definition in force at an instant with its key, by key.
    pub(super) fn entries(&self, at: Timestamp) -> impl Iterator<Item = (&str, &T)> {
        self.by_key.iter().filter_map(move |(key, versions)| Some((&**key, versions.get(at)?)))
    }

    /// When anything of this kind changes next after an instant.
    pub(super) fn next_change_after(&self, at: Timestamp) -> Option<Timestamp> {
        let next = |versions: &Arc<Versions<T>>| {
            versions.counts.range((at, u64::MAX)..).map(|((since, _), _)| *since).find(|it| *it > at)
        };
        self.by_key.values().filter_map(next).min()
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
