//! A hash table for lookups in constant time. It never shows its own order; [`Index::in_order`] sorts by key.

#![expect(
    clippy::disallowed_types,
    reason = "the one place that has it, and sorts before an order is visible"
)]

use std::borrow::Borrow;
use std::collections::HashMap;
use std::fmt;
use std::hash::{BuildHasherDefault, Hash, Hasher};

/// Values by key, faster than an ordered map when there are many. It has no order that code could come to depend on:
/// [`Index::in_order`] sorts on request.
#[derive(Clone)]
pub struct Index<K, V>(HashMap<K, V, BuildHasherDefault<Mixed>>);

/// A hash of a few multiplications, the same in every process. Callers cannot choose the ids that are looked up.
#[derive(Default)]
struct Mixed(u64);

impl Mixed {
    fn mix(&mut self, word: u64) {
        // Multiplying by an odd constant (2⁶⁴ / φ) spreads each bit upwards; the shift mixes the high bits back down.
        let product = (self.0.rotate_left(23) ^ word).wrapping_mul(0x9e37_79b9_7f4a_7c15);
        self.0 = product ^ (product >> 32);
    }
}

impl Hasher for Mixed {
    fn write(&mut self, bytes: &[u8]) {
        for chunk in bytes.chunks(8) {
            let mut word = [0; 8];
            word[..chunk.len()].copy_from_slice(chunk);
            self.mix(u64::from_le_bytes(word));
        }
    }

    fn write_u8(&mut self, number: u8) {
        self.mix(number.into());
    }

    fn write_u64(&mut self, number: u64) {
        self.mix(number);
    }

    fn finish(&self) -> u64 {
        self.0
    }
}

impl<K, V> Default for Index<K, V> {
    fn default() -> Self {
        Self(HashMap::default())
    }
}

impl<K: Eq + Hash, V> Index<K, V> {
    pub fn get<Q: Eq + Hash + ?Sized>(&self, key: &Q) -> Option<&V>
    where
        K: Borrow<Q>,
    {
        self.0.get(key)
    }

    pub fn get_mut<Q: Eq + Hash + ?Sized>(&mut self, key: &Q) -> Option<&mut V>
    where
        K: Borrow<Q>,
    {
        self.0.get_mut(key)
    }

    pub fn contains_key<Q: Eq + Hash + ?Sized>(&self, key: &Q) -> bool
    where
        K: Borrow<Q>,
    {
        self.0.contains_key(key)
    }

    pub fn insert(&mut self, key: K, value: V) -> Option<V> {
        self.0.insert(key, value)
    }

    pub fn remove<Q: Eq + Hash + ?Sized>(&mut self, key: &Q) -> Option<V>
    where
        K: Borrow<Q>,
    {
        self.0.remove(key)
    }

    /// The value for `key`, inserted first if absent.
    pub fn of(&mut self, key: &K) -> &mut V
    where
        K: Clone,
        V: Default,
    {
        self.0.entry(key.clone()).or_default()
    }

    pub fn len(&self) -> usize {
        self.0.len()
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// All entries in key order. Sorts on every call.
    pub fn in_order(&self) -> impl Iterator<Item = (&K, &V)>
    where
        K: Ord,
    {
        let mut all: Vec<(&K, &V)> = self.0.iter().collect();
        all.sort_unstable_by_key(|(key, _)| *key);
        all.into_iter()
    }
}

impl<K: Eq + Hash + Ord, V: PartialEq> PartialEq for Index<K, V> {
    fn eq(&self, other: &Self) -> bool {
        self.0 == other.0
    }
}

impl<K: Eq + Hash + Ord, V: Eq> Eq for Index<K, V> {}

/// Prints in key order, so that equal tables give equal text.
impl<K: Eq + Hash + Ord + fmt::Debug, V: fmt::Debug> fmt::Debug for Index<K, V> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_map().entries(self.in_order()).finish()
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use super::*;

    /// With a random hash, 10,000 keys fill 20,000 · (1 - e^-½) = 7,869 of 20,000 buckets.
    #[test]
    fn names_that_differ_little_are_not_put_in_the_same_places() {
        let place = |nth: u32| {
            let mut mixed = Mixed::default();
            format!("agt_northwind-{nth:06}").hash(&mut mixed);
            mixed.finish()
        };
        for shift in [0, 40] {
            let places: std::collections::BTreeSet<u64> =
                (0..10_000).map(|nth| (place(nth) >> shift) % 20_000).collect();
            assert!((7_600..8_200).contains(&places.len()), "{}", places.len());
        }
    }

    #[test]
    fn it_is_told_in_order_however_it_was_filled() {
        let mut index: Index<String, u32> = Index::default();
        let mut map: BTreeMap<String, u32> = BTreeMap::new();
        for nth in (0..100).rev() {
            index.insert(format!("{nth:02}"), nth);
            map.insert(format!("{nth:02}"), nth);
        }
        assert_eq!((index.remove("07"), index.remove("07")), (Some(7), None));
        *index.of(&"08".to_owned()) += 1;
        *index.of(&"new".to_owned()) += 1;
        map.remove("07");
        map.insert("08".to_owned(), 9);
        map.insert("new".to_owned(), 1);
        assert_eq!(format!("{index:?}"), format!("{map:?}"));
        assert!(index.in_order().eq(map.iter()));
        assert_eq!((index.len(), index.get("08"), index.get("07")), (100, Some(&9), None));
    }
}
