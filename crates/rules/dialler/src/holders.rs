//! Finds the leads that have a digest (docs/adr/0081-an-index-of-digests-that-buffers-its-writes.md).
//!
//! Digests come in no order, so with a row for each, an import would rewrite three pages of the file for every lead. This is a buffer
//! tree (Arge, 1995) over their hashes: entries are appended to a node, and a full node passes all of them to its 16 children.

use std::collections::{BTreeMap, BTreeSet};

use trunkline_model::kernel::rows::{Order, Rows, RowsMut, below, write};
use trunkline_model::vocabulary::LeadId;

/// With its key, a node fits into one page.
const NODE_BYTES_MAX: usize = 3_900;
/// Only a digest that hundreds of leads share gets so deep. Each of its entries is a row there.
const LEVEL_COUNT: u32 = 8;
const BITS_PER_LEVEL: u32 = 4;
/// A node's first byte, once it has passed entries on.
const HAS_CHILDREN: u8 = 1;

/// The hash of a digest, and a lead's id.
type Entry<'a> = (u64, &'a [u8]);

/// One tree, named by the start of its keys.
#[derive(Clone, Copy)]
pub(crate) struct DigestIndex(&'static str);

/// The leads that have a number, or that are a person.
pub(crate) const HOLDERS: DigestIndex = DigestIndex("holder");
/// The leads that are called, and whose rows also have an e-mail address.
pub(crate) const EMAILS: DigestIndex = DigestIndex("email");

impl DigestIndex {
    pub fn add<'a>(self, rows: &mut dyn RowsMut, pairs: impl IntoIterator<Item = (&'a String, &'a LeadId)>) {
        let entries = pairs.into_iter().map(|(digest, lead_id)| (hash(digest), lead_id.as_str().as_bytes()));
        self.add_at(rows, 0, &Vec::from_iter(entries));
    }

    pub fn remove(self, rows: &mut dyn RowsMut, digest: &str, lead_id: &LeadId) {
        let gone = (hash(digest), lead_id.as_str().as_bytes());
        for key in (0..LEVEL_COUNT).map(|level| self.node_key(level, gone.0)) {
            let (Some(mut node), mut ids) = (rows.get(&key), Vec::new()) else { return };
            let mut entries = decode(&node, &mut ids);
            if entries.contains(&gone) {
                entries.retain(|it| *it != gone);
                node.truncate(1);
                encode(&mut node, &entries);
                rows.put(&key, node);
            }
        }
        rows.remove(&(self.last_level_key(gone.0) + lead_id.as_str()));
    }

    /// For each digest its first leads, in the order of their ids. A node is read once for all digests.
    pub fn find(self, rows: &dyn Rows, digests: &[&str], count_max: usize) -> Vec<Vec<LeadId>> {
        let hashes: Vec<u64> = digests.iter().map(|it| hash(it)).collect();
        let sorted = Vec::from_iter(BTreeSet::from_iter(hashes.iter().copied()));
        let (mut found, mut unread) =
            (BTreeMap::<u64, BTreeSet<LeadId>>::new(), vec![(0, sorted.as_slice())]);
        while let Some((level, wanted @ [first, ..])) = unread.pop() {
            if level == LEVEL_COUNT {
                for hash in wanted {
                    let ids: Vec<LeadId> =
                        below(rows, &self.last_level_key(*hash), Order::Ascending, count_max);
                    found.entry(*hash).or_default().extend(ids);
                }
            } else if let Some(node) = rows.get(&self.node_key(level, *first)) {
                let is_wanted = |hash: &u64| wanted.binary_search(hash).is_ok();
                if encoded(&node).any(|it| is_wanted(&it.0)) {
                    for (hash, id) in decode(&node, &mut Vec::new()).into_iter().filter(|it| is_wanted(&it.0))
                    {
                        found.entry(hash).or_default().extend(lead_id(id));
                    }
                }
                if node[0] == HAS_CHILDREN {
                    let children = wanted.chunk_by(|a, b| prefix(*a, level + 1) == prefix(*b, level + 1));
                    unread.extend(children.map(|it| (level + 1, it)));
                }
            }
        }
        hashes
            .iter()
            .map(|it| found.get(it).into_iter().flatten().take(count_max).cloned().collect())
            .collect()
    }

    /// All of `new` belong to one node of the level.
    fn add_at(self, rows: &mut dyn RowsMut, level: u32, new: &[Entry<'_>]) {
        if level == LEVEL_COUNT {
            for (hash, lead_id) in new.iter().filter_map(|it| Some((it.0, lead_id(it.1)?))) {
                write(rows, &(self.last_level_key(hash) + lead_id.as_str()), &lead_id);
            }
            return;
        }
        let Some(key) = new.first().map(|it| self.node_key(level, it.0)) else { return };
        let (mut node, mut ids) = (rows.get(&key).unwrap_or_else(|| vec![0]), Vec::new());
        encode(&mut node, new);
        if node.len() <= NODE_BYTES_MAX {
            return rows.put(&key, node);
        }
        rows.put(&key, vec![HAS_CHILDREN]);
        let (mut entries, child) = (decode(&node, &mut ids), |it: &Entry<'_>| prefix(it.0, level + 1));
        // A stable sort keeps similar ids side by side.
        entries.sort_by_key(child);
        entries.chunk_by(|a, b| child(a) == child(b)).for_each(|it| self.add_at(rows, level + 1, it));
    }

    fn node_key(self, level: u32, hash: u64) -> String {
        format!("{}/{level}/{:07x}", self.0, prefix(hash, level))
    }

    fn last_level_key(self, hash: u64) -> String {
        format!("{}/{LEVEL_COUNT}/{hash:016x}/", self.0)
    }
}

/// FNV-1a. Digests are keyed, so a client cannot make two collide.
fn hash(digest: &str) -> u64 {
    digest
        .bytes()
        .fold(0xcbf2_9ce4_8422_2325, |hash, it| (hash ^ u64::from(it)).wrapping_mul(0x100_0000_01b3))
}

fn prefix(hash: u64, level: u32) -> u64 {
    hash.checked_shr(u64::BITS - level * BITS_PER_LEVEL).unwrap_or(0)
}

fn lead_id(id: &[u8]) -> Option<LeadId> {
    std::str::from_utf8(id).ok()?.parse().ok()
}

/// An entry is its hash, how many bytes its id shares with the one before, how many follow, and those. An id has at most 64.
fn encode(node: &mut Vec<u8>, entries: &[Entry<'_>]) {
    let mut last: &[u8] = &[];
    for (hash, id) in entries {
        let shared_len = id.iter().zip(last).take_while(|(a, b)| a == b).count();
        node.extend(hash.to_le_bytes());
        node.extend([shared_len as u8, (id.len() - shared_len) as u8]);
        node.extend(&id[shared_len..]);
        last = id;
    }
}

/// The hash, the shared length and the rest of the id of each entry.
fn encoded(node: &[u8]) -> impl Iterator<Item = (u64, usize, &[u8])> {
    let mut rest = &node[1..];
    std::iter::from_fn(move || {
        let (&[hash @ .., shared_len, own_len], tail) = rest.split_first_chunk::<10>()?;
        let (own, tail) = tail.split_at_checked(own_len.into())?;
        rest = tail;
        Some((u64::from_le_bytes(hash), shared_len.into(), own))
    })
}

/// The entries' ids are put together in `ids`.
fn decode<'a>(node: &[u8], ids: &'a mut Vec<u8>) -> Vec<Entry<'a>> {
    let (mut places, mut last_start) = (Vec::new(), 0);
    for (hash, shared_len, own) in encoded(node) {
        let start = ids.len();
        ids.extend_from_within(last_start..last_start + shared_len);
        ids.extend(own);
        places.push((hash, start..ids.len()));
        last_start = start;
    }
    let ids = ids.as_slice();
    places.into_iter().map(|(hash, place)| (hash, &ids[place])).collect()
}

#[cfg(test)]
mod tests {
    use trunkline_model::samples::id;

    use super::*;
    use crate::fold::short_name;

    /// Every tenth lead has the same digest, and the others share theirs with one lead of another list.
    fn pairs() -> Vec<(String, LeadId)> {
        let digest =
            |nth: u32| short_name(&if nth.is_multiple_of(10) { 0 } else { nth % 10_000 }.to_string());
        (0..20_000).map(|nth| (digest(nth), id(&format!("led_{}-{nth}", nth / 3_000)))).collect()
    }

    #[test]
    fn each_digest_finds_the_leads_that_were_added_and_not_removed() {
        let (pairs, mut rows) = (pairs(), BTreeMap::new());
        // The first pairs are added twice.
        for part in pairs.chunks(700).chain(pairs[..300].chunks(1)) {
            HOLDERS.add(&mut rows, part.iter().map(|it| (&it.0, &it.1)));
        }
        let mut expected = BTreeMap::from([("absent", BTreeSet::new())]);
        for (nth, (digest, lead_id)) in pairs.iter().enumerate() {
            let kept = expected.entry(digest.as_str()).or_default();
            if nth % 37 == 0 {
                HOLDERS.remove(&mut rows, digest, lead_id);
            } else {
                kept.insert(lead_id.clone());
            }
        }
        let digests: Vec<&str> = expected.keys().copied().collect();
        for count_max in [1, 50, usize::MAX] {
            let first = expected.values().map(|it| Vec::from_iter(it.iter().take(count_max).cloned()));
            assert!(first.eq(HOLDERS.find(&rows, &digests, count_max)), "{count_max}");
        }
        assert_eq!(HOLDERS.find(&rows, &[&pairs[1].0], 9), [[pairs[1].1.clone(), pairs[10_001].1.clone()]]);
        assert!(EMAILS.find(&rows, &digests, 1).concat().is_empty());
        assert!(rows.values().all(|it| it.len() <= NODE_BYTES_MAX));
    }

    #[test]
    fn five_new_entries_change_less_than_one_row() {
        let (mut pairs, mut rows, mut changed_count) = (pairs(), BTreeMap::<String, Vec<u8>>::new(), 0);
        let shared = pairs[0].0.clone();
        pairs.retain(|it| it.0 != shared);
        for part in pairs.chunks(500) {
            let before = rows.clone();
            HOLDERS.add(&mut rows, part.iter().map(|it| (&it.0, &it.1)));
            changed_count += rows.iter().filter(|(key, row)| before.get(*key) != Some(*row)).count();
        }
        assert!((1..pairs.len() / 5).contains(&changed_count), "{changed_count}");
    }
}
