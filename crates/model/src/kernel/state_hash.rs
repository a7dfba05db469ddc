//! A digest of a state's values in a fixed order. It compares live with replayed states, and replicas with each other.

use std::fmt;

use sha2::{Digest, Sha256};

use super::{Canonical, NamedTuple, Saved, canonical_v1, saved};

/// SHA-256 over a canonical sequence of labelled values. Prints as 64 hex digits.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct StateHash(pub [u8; 32]);

impl fmt::Display for StateHash {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.iter().try_for_each(|byte| write!(f, "{byte:02x}"))
    }
}

impl fmt::Debug for StateHash {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "StateHash({self})")
    }
}

/// Builds a [`StateHash`]. Every value is preceded by its length, so that `("ab", "c")` and `("a", "bc")` differ.
#[derive(Default)]
pub struct StateHasher(Sha256);

impl StateHasher {
    pub fn new() -> Self {
        Self::default()
    }

    pub fn bytes(&mut self, bytes: &[u8]) -> &mut Self {
        self.0.update((bytes.len() as u64).to_le_bytes());
        self.0.update(bytes);
        self
    }

    pub fn text(&mut self, text: &str) -> &mut Self {
        self.bytes(text.as_bytes())
    }

    pub fn number(&mut self, number: i128) -> &mut Self {
        self.bytes(&number.to_le_bytes())
    }

    /// Adds a value to a digest that is stored, or compared between releases.
    pub fn canonical_v1(&mut self, value: &(impl Canonical + ?Sized)) -> &mut Self {
        self.text(&canonical_v1(value))
    }

    /// Adds a value in its snapshot form, which a later release may change. Only for digests that stay in memory.
    pub fn saved(&mut self, value: &impl Saved) -> &mut Self {
        self.bytes(&saved(value))
    }

    pub fn finish(self) -> StateHash {
        StateHash(self.0.finalize().into())
    }
}

/// The digest of a set of states, one [`StateHash`] each. It does not depend on the order in which they were added, and one
/// can be taken out again, so the states need not be in memory together.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct SetHash([u64; 4]);

impl SetHash {
    fn lanes(state: &StateHash) -> [u64; 4] {
        let mut lanes = [0; 4];
        for (lane, bytes) in lanes.iter_mut().zip(state.0.as_chunks().0) {
            *lane = u64::from_be_bytes(*bytes);
        }
        lanes
    }

    pub fn add(&mut self, state: &StateHash) {
        self.0.iter_mut().zip(Self::lanes(state)).for_each(|(sum, lane)| *sum = sum.wrapping_add(lane));
    }

    /// Takes a state out that was added before.
    pub fn remove(&mut self, state: &StateHash) {
        self.0.iter_mut().zip(Self::lanes(state)).for_each(|(sum, lane)| *sum = sum.wrapping_sub(lane));
    }

    /// Adds all states of another set.
    pub fn merge(&mut self, other: &SetHash) {
        self.0.iter_mut().zip(other.0).for_each(|(sum, lane)| *sum = sum.wrapping_add(lane));
    }

    /// Takes all states of another set out.
    pub fn split(&mut self, other: &SetHash) {
        self.0.iter_mut().zip(other.0).for_each(|(sum, lane)| *sum = sum.wrapping_sub(lane));
    }

    /// The digest as numbers, to be stored.
    pub fn to_numbers(self) -> [u64; 4] {
        self.0
    }

    /// The digest that was stored.
    pub fn from_numbers(numbers: [u64; 4]) -> Self {
        Self(numbers)
    }
}

crate::canonical! {
    custom { SetHash = |SetHash(lanes)| NamedTuple("SetHash", &[&lanes.as_slice()]); }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_set_has_the_same_hash_in_any_order_and_without_what_was_taken_out() {
        let state = |text: &str| {
            let mut hasher = StateHasher::new();
            hasher.text(text);
            hasher.finish()
        };
        let set = |texts: &[&str]| {
            let mut set = SetHash::default();
            texts.iter().for_each(|text| set.add(&state(text)));
            set
        };
        assert_eq!(set(&["a", "b", "c"]), set(&["c", "a", "b"]));
        assert_ne!(set(&["a", "b"]), set(&["a", "c"]));
        assert_ne!(set(&["a", "a"]), set(&[]), "twice is not never");
        let mut less = set(&["a", "b", "c"]);
        less.remove(&state("b"));
        assert_eq!(less, set(&["a", "c"]));
        assert_eq!(SetHash::from_numbers(less.to_numbers()), less);
    }

    #[test]
    fn where_one_value_ends_and_the_next_begins_is_part_of_the_hash() {
        let mut left = StateHasher::new();
        left.text("ab").text("c");
        let mut right = StateHasher::new();
        right.text("a").text("bc");
        assert_ne!(left.finish(), right.finish());
    }
}
