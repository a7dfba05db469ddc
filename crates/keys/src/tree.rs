//! A tree of keys from which single keys can be removed: the puncturable form of the construction of Goldreich, Goldwasser and
//! Micali. Each node derives its 16 children by SHA-256, and no child reveals its parent.

use std::collections::BTreeMap;

use ring::digest::{SHA256, digest};

use super::cipher::{KEY_LEN, random};

const CHILD_COUNT: u64 = 16;
const BITS_PER_LEVEL: u8 = 4;
/// A stored node: level, index and key.
const NODE_LEN: usize = 1 + 8 + KEY_LEN;

/// The nodes that derive every remaining leaf. No node is an ancestor of another.
#[derive(Clone, PartialEq, Eq)]
pub(super) struct KeyTree {
    /// The level of the leaves; the root has level 0.
    depth: u8,
    /// By level and index within the level.
    nodes: BTreeMap<(u8, u64), [u8; KEY_LEN]>,
}

/// By ring, which is twice as fast as sha2 on a processor without SHA instructions.
fn child(parent: &[u8; KEY_LEN], index: u64) -> [u8; KEY_LEN] {
    let mut input = [(index % CHILD_COUNT) as u8; KEY_LEN + 1];
    input[..KEY_LEN].copy_from_slice(parent);
    digest(&SHA256, &input).as_ref().try_into().expect("SHA-256 has 32 bytes")
}

impl KeyTree {
    pub fn generate(depth: u8) -> Self {
        Self { depth, nodes: BTreeMap::from([((0, 0), random())]) }
    }

    /// The index of a leaf's ancestor at a level.
    fn ancestor(&self, leaf: u64, level: u8) -> u64 {
        leaf >> (BITS_PER_LEVEL * (self.depth - level))
    }

    /// The level and the key of the node that derives a leaf.
    fn covering(&self, leaf: u64) -> Option<(u8, [u8; KEY_LEN])> {
        (0..=self.depth)
            .find_map(|level| Some((level, *self.nodes.get(&(level, self.ancestor(leaf, level)))?)))
    }

    /// The key of a leaf; `None` when it was removed.
    pub fn key(&self, leaf: u64) -> Option<[u8; KEY_LEN]> {
        let (top, key) = self.covering(leaf)?;
        Some((top + 1..=self.depth).fold(key, |key, level| child(&key, self.ancestor(leaf, level))))
    }

    /// Removes a leaf, and keeps the keys of all others.
    pub fn puncture(&mut self, leaf: u64) {
        let Some((top, mut key)) = self.covering(leaf) else { return };
        self.nodes.remove(&(top, self.ancestor(leaf, top)));
        for level in top + 1..=self.depth {
            let on_path = self.ancestor(leaf, level);
            let first = on_path - on_path % CHILD_COUNT;
            let siblings = (first..first + CHILD_COUNT).filter(|index| *index != on_path);
            self.nodes.extend(siblings.map(|index| ((level, index), child(&key, index))));
            key = child(&key, on_path);
        }
    }

    /// Gives a leaf a new random key.
    pub fn replace(&mut self, leaf: u64) {
        self.puncture(leaf);
        self.nodes.insert((self.depth, leaf), random());
    }

    /// Removes every leaf but these.
    pub fn retain(&mut self, leaves: &[u64]) {
        self.nodes = leaves.iter().filter_map(|leaf| Some(((self.depth, *leaf), self.key(*leaf)?))).collect();
    }

    pub fn is_empty(&self) -> bool {
        self.nodes.is_empty()
    }

    pub fn to_bytes(&self) -> Vec<u8> {
        let mut bytes = vec![self.depth];
        for ((level, index), key) in &self.nodes {
            bytes.push(*level);
            bytes.extend_from_slice(&index.to_be_bytes());
            bytes.extend_from_slice(key);
        }
        bytes
    }

    pub fn from_bytes(bytes: &[u8]) -> Option<Self> {
        let (depth, nodes) = bytes.split_first().filter(|(depth, _)| **depth < 64 / BITS_PER_LEVEL)?;
        let node = |bytes: &[u8]| {
            let (level, rest) = bytes.split_first()?;
            let (index, key) = rest.split_first_chunk()?;
            Some(((*level, u64::from_be_bytes(*index)), key.try_into().ok()?))
        };
        Some(Self { depth: *depth, nodes: nodes.chunks(NODE_LEN).map(node).collect::<Option<_>>()? })
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn a_child_is_the_sha_256_of_its_parent_and_its_place() {
        assert_eq!(
            hex::encode(child(&[7; KEY_LEN], 0x35)),
            "f41090381e11a6c1913b9ffaac9bf71860150527e3c5c513bca997b9c46260c7"
        );
    }

    #[test]
    fn a_punctured_leaf_is_gone_and_every_other_keeps_its_key() {
        let mut tree = KeyTree::generate(2);
        let before: Vec<_> = (0..256).map(|leaf| tree.key(leaf).unwrap()).collect();
        assert_eq!(before.iter().collect::<BTreeSet<_>>().len(), 256);
        let gone = [0, 1, 17, 255, 17];
        gone.into_iter().for_each(|leaf| tree.puncture(leaf));
        let tree = KeyTree::from_bytes(&tree.to_bytes()).unwrap();
        for (leaf, key) in (0..).zip(&before) {
            assert_eq!(tree.key(leaf).as_ref(), (!gone.contains(&leaf)).then_some(key), "{leaf}");
        }
    }

    #[test]
    fn no_stored_node_derives_a_punctured_leaf() {
        let mut tree = KeyTree::generate(2);
        let erased = tree.key(0x5a).unwrap();
        tree.puncture(0x5a);
        let mut derivable: Vec<_> = tree.nodes.values().copied().collect();
        for _ in 0..2 {
            let children = derivable.iter().flat_map(|key| (0..CHILD_COUNT).map(|index| child(key, index)));
            derivable.extend(children.collect::<Vec<_>>());
        }
        assert!(!derivable.contains(&erased));
    }

    #[test]
    fn a_replaced_leaf_has_another_key_and_a_retained_one_the_same() {
        let mut tree = KeyTree::generate(4);
        let (first, second) = (tree.key(1), tree.key(2));
        tree.replace(1);
        assert!(tree.key(1).is_some() && tree.key(1) != first);
        tree.retain(&[2]);
        assert_eq!((tree.key(1), tree.key(2), tree.key(3)), (None, second, None));
    }
}
