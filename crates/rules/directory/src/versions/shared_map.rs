//! A sorted map whose clones share their entries. A change copies one chunk of them, and the list of chunks.

use std::borrow::Borrow;
use std::ops::Range;
use std::sync::Arc;

type Chunk<K, V> = Arc<Vec<(K, V)>>;

#[derive(Clone)]
pub(crate) struct SharedMap<K, V, const CHUNK_LEN_MAX: usize = 256> {
    /// In the order of their keys. None is empty.
    chunks: Arc<Vec<Chunk<K, V>>>,
}

impl<K, V, const CHUNK_LEN_MAX: usize> Default for SharedMap<K, V, CHUNK_LEN_MAX> {
    fn default() -> Self {
        Self { chunks: Arc::default() }
    }
}

impl<K: Ord + Clone, V: Clone, const CHUNK_LEN_MAX: usize> SharedMap<K, V, CHUNK_LEN_MAX> {
    pub fn len(&self) -> usize {
        self.chunks.iter().map(|it| it.len()).sum()
    }

    pub fn iter(&self) -> impl Iterator<Item = &(K, V)> {
        self.chunks.iter().flat_map(|it| it.iter())
    }

    /// `keys` does not end before it starts.
    pub fn range(&self, keys: Range<K>) -> impl DoubleEndedIterator<Item = &(K, V)> {
        let chunks = self.chunks.get(self.locate(&keys.start).0..=self.locate(&keys.end).0);
        chunks.unwrap_or_default().iter().flat_map(move |chunk| {
            let index = |key| chunk.partition_point(|it| &it.0 < key);
            &chunk[index(&keys.start)..index(&keys.end)]
        })
    }

    pub fn get_entry<Q: Ord + ?Sized>(&self, key: &Q) -> Option<&(K, V)>
    where
        K: Borrow<Q>,
    {
        let (chunk, index) = self.locate(key);
        index.ok().map(|index| &self.chunks[chunk][index])
    }

    pub fn get<Q: Ord + ?Sized>(&self, key: &Q) -> Option<&V>
    where
        K: Borrow<Q>,
    {
        self.get_entry(key).map(|it| &it.1)
    }

    pub fn get_mut<Q: Ord + ?Sized>(&mut self, key: &Q) -> Option<&mut V>
    where
        K: Borrow<Q>,
    {
        let (chunk, index) = self.locate(key);
        index.ok().map(|index| &mut self.chunk_mut(chunk)[index].1)
    }

    pub fn insert(&mut self, key: K, value: V) {
        let (chunk, index) = self.locate(&key);
        if self.chunks.is_empty() {
            self.chunks = Arc::new(vec![Chunk::default()]);
        }
        let entries = self.chunk_mut(chunk);
        match index {
            Ok(index) => entries[index].1 = value,
            Err(index) => entries.insert(index, (key, value)),
        }
        if entries.len() >= CHUNK_LEN_MAX {
            let upper = entries.split_off(CHUNK_LEN_MAX / 2);
            Arc::make_mut(&mut self.chunks).insert(chunk + 1, Arc::new(upper));
        }
    }

    pub fn remove(&mut self, key: &K) -> Option<V> {
        let (chunk, Ok(index)) = self.locate(key) else { return None };
        let (_, value) = self.chunk_mut(chunk).remove(index);
        if self.chunks[chunk].is_empty() {
            Arc::make_mut(&mut self.chunks).remove(chunk);
        }
        Some(value)
    }

    /// The chunk that has a key or would get it, and the key's index there.
    fn locate<Q: Ord + ?Sized>(&self, key: &Q) -> (usize, Result<usize, usize>)
    where
        K: Borrow<Q>,
    {
        let chunk = self.chunks.partition_point(|it| it[0].0.borrow() <= key).saturating_sub(1);
        (chunk, self.chunks.get(chunk).map_or(Err(0), |it| it.binary_search_by(|it| it.0.borrow().cmp(key))))
    }

    fn chunk_mut(&mut self, chunk: usize) -> &mut Vec<(K, V)> {
        Arc::make_mut(&mut Arc::make_mut(&mut self.chunks)[chunk])
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn it_acts_as_a_btree_map_and_leaves_its_clones_alone(steps in prop::collection::vec((0..4, 0..30_u8, 0..12_u8), 0..120)) {
            let (mut map, mut model) = (SharedMap::<u8, u8, 4>::default(), BTreeMap::new());
            let mut clones = Vec::new();
            for (action, key, value) in steps {
                match action {
                    0 => prop_assert_eq!(map.remove(&key), model.remove(&key)),
                    1 => prop_assert_eq!(map.get_mut(&key).map(std::mem::take), model.get_mut(&key).map(std::mem::take)),
                    _ => {
                        map.insert(key, value);
                        model.insert(key, value);
                    }
                }
                prop_assert_eq!((map.len(), map.get(&value)), (model.len(), model.get(&value)));
                let keys = value..value + key;
                prop_assert!(map.range(keys.clone()).rev().map(|it| (&it.0, &it.1)).eq(model.range(keys).rev()));
                clones.push((map.clone(), model.clone()));
            }
            prop_assert!(clones.into_iter().all(|(map, model)| map.iter().copied().eq(model)));
        }
    }
}
