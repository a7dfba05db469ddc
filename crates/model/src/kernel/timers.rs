//! Timers as data: a table of named deadlines.

use std::collections::BTreeSet;
use std::hash::Hash;

use super::index::Index;
use crate::vocabulary::{Millis, Timestamp};

/// Deadlines by name. Setting a name again moves its deadline; the earliest is [`Timers::next_timeout`].
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Timers<K: Ord + Hash + Clone> {
    by_name: Index<K, Timestamp>,
    by_time: BTreeSet<(Timestamp, K)>,
}

impl<K: Ord + Hash + Clone> Default for Timers<K> {
    fn default() -> Self {
        Self { by_name: Index::default(), by_time: BTreeSet::new() }
    }
}

impl<K: Ord + Hash + Clone> Timers<K> {
    pub fn set(&mut self, name: K, at: Timestamp) {
        self.cancel(&name);
        self.by_name.insert(name.clone(), at);
        self.by_time.insert((at, name));
    }

    /// Cancels a deadline; returns whether it was set.
    pub fn cancel(&mut self, name: &K) -> bool {
        match self.by_name.remove(name) {
            Some(at) => self.by_time.remove(&(at, name.clone())),
            None => false,
        }
    }

    /// Moves the deadlines with the chosen names to a later time.
    pub fn postpone(&mut self, by: Millis, chosen: impl Fn(&K) -> bool) {
        let moved: Vec<_> = self.by_time.iter().filter(|(_, name)| chosen(name)).cloned().collect();
        moved.into_iter().for_each(|(at, name)| self.set(name, at + by));
    }

    pub fn get(&self, name: &K) -> Option<Timestamp> {
        self.by_name.get(name).copied()
    }

    pub fn next_timeout(&self) -> Option<Timestamp> {
        self.by_time.first().map(|(at, _)| *at)
    }

    /// Takes the earliest deadline that is due at `now`, ties by name.
    pub fn pop_due(&mut self, now: Timestamp) -> Option<(Timestamp, K)> {
        let (at, _) = self.by_time.first()?;
        if *at > now {
            return None;
        }
        let (at, name) = self.by_time.pop_first()?;
        self.by_name.remove(&name);
        Some((at, name))
    }

    pub fn len(&self) -> usize {
        self.by_name.len()
    }

    /// Whether no deadline is set.
    pub fn is_empty(&self) -> bool {
        self.by_name.is_empty()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_deadline_set_again_moves_and_due_ones_come_in_order() {
        let mut timers = Timers::default();
        timers.set("b", Timestamp(20));
        timers.set("a", Timestamp(20));
        timers.set("c", Timestamp(10));
        timers.set("c", Timestamp(30));
        assert_eq!(timers.next_timeout(), Some(Timestamp(20)));
        assert_eq!(timers.pop_due(Timestamp(19)), None);
        assert_eq!(timers.pop_due(Timestamp(20)), Some((Timestamp(20), "a")));
        assert_eq!(timers.pop_due(Timestamp(25)), Some((Timestamp(20), "b")));
        assert_eq!(timers.pop_due(Timestamp(25)), None);
        assert!(timers.cancel(&"c"));
        assert!(timers.is_empty());
    }
}
