//! Hash partitioning: rows go to buckets by their key's hash, and a bucket that is too large is divided again.

use std::hash::{DefaultHasher, Hash as _, Hasher as _};
use std::io;

use trunkline_model::kernel::{Saved, restored};

use crate::{Scratch, Spill};

/// The bits of the hash that choose a bucket, at each level.
const BUCKET_BITS: u32 = 6;

/// Returns rows in parts of bounded size. The rows of a key are in one part, in the order in which they came. Rows of different groups
/// `G` are never in one part.
pub struct Partitioner<R, G = ()> {
    name: &'static str,
    scratch: Scratch,
    /// Each row follows the hash of its key.
    buckets: Spill<(G, u8), R>,
    /// The bits of the hash that `buckets` uses.
    bits: u32,
    /// Kept for [`Partitioner::for_each_part`], so that a fold need not handle it for each row.
    error: Option<io::Error>,
}

impl<R: Saved> Partitioner<R> {
    /// `name` says what the keys are, for [`Scratch::progress`].
    pub fn new(scratch: &Scratch, name: &'static str) -> Self {
        Self { bits: BUCKET_BITS, ..Self::grouped(scratch, name) }
    }

    pub fn push(&mut self, key: &str, row: &R) {
        self.push_in((), key, row);
    }

    pub fn for_each_part(self, mut each: impl FnMut(Vec<R>)) -> io::Result<()> {
        self.for_each_part_of_group(|(), rows| each(rows))
    }
}

impl<R: Saved, G: Ord + Clone> Partitioner<R, G> {
    /// For a few thousand groups, most of which fit in one part.
    pub fn grouped(scratch: &Scratch, name: &'static str) -> Self {
        Self { name, scratch: scratch.clone(), buckets: Spill::new(scratch), bits: 0, error: None }
    }

    pub fn push_in(&mut self, group: G, key: &str, row: &R) {
        if self.error.is_some() {
            return;
        }
        let mut hasher = DefaultHasher::new();
        key.hash(&mut hasher);
        let hash = hasher.finish();
        let encode = |out: &mut Vec<u8>| {
            hash.save(out);
            row.save(out);
        };
        self.error = self.buckets.push_encoded((group, bucket(hash, 0, self.bits)), encode).err();
    }

    /// The parts of a group follow each other.
    ///
    /// # Errors
    /// When the temporary file failed, now or in an earlier push.
    pub fn for_each_part_of_group(self, mut each: impl FnMut(&G, Vec<R>)) -> io::Result<()> {
        self.error.map_or(Ok(()), Err)?;
        let total: u64 = self.buckets.keys().map(|it| self.buckets.len(&it)).sum();
        let mut done = 0;
        parts(&self.buckets, self.bits, &self.scratch, &mut |group, rows, len| {
            (self.scratch.progress)(self.name, done * 100 / total);
            done += len;
            each(group, rows);
        })
    }
}

fn bucket(hash: u64, used_bits: u32, bits: u32) -> u8 {
    (hash >> used_bits & ((1 << bits) - 1)) as u8
}

/// Joins small buckets and divides large ones. `each` also gets the bytes of its part.
fn parts<G: Ord + Clone, R: Saved>(
    buckets: &Spill<(G, u8), R>,
    used_bits: u32,
    scratch: &Scratch,
    each: &mut dyn FnMut(&G, Vec<R>, u64),
) -> io::Result<()> {
    let (mut rows, mut rows_len) = (Vec::new(), 0);
    let mut keys = buckets.keys().peekable();
    while let Some(key) = keys.next() {
        let large = buckets.len(&key) > scratch.part_len_max && used_bits < u64::BITS;
        if large && let Some(divided) = divided(buckets, &key, used_bits, scratch)? {
            parts(&divided, used_bits + BUCKET_BITS, scratch, each)?;
            continue;
        }
        rows_len += buckets.len(&key);
        buckets.each_encoded(&key, |row| {
            rows.push(restored::<(u64, R)>(row).ok_or_else(|| buckets.unreadable())?.1);
            Ok(())
        })?;
        let fits = |next: &(G, u8)| next.0 == key.0 && rows_len + buckets.len(next) <= scratch.part_len_max;
        if !keys.peek().is_some_and(fits) {
            each(&key.0, std::mem::take(&mut rows), std::mem::take(&mut rows_len));
        }
    }
    Ok(())
}

/// A bucket's rows by the next bits of their hashes; `None` if all have one key.
fn divided<G: Ord + Clone, R: Saved>(
    buckets: &Spill<(G, u8), R>,
    key: &(G, u8),
    used_bits: u32,
    scratch: &Scratch,
) -> io::Result<Option<Spill<(G, u8), R>>> {
    let (mut divided, mut first, mut differ) = (Spill::new(scratch), None, false);
    buckets.each_encoded(key, |row| {
        let hash = u64::restore(&mut &*row).ok_or_else(|| buckets.unreadable())?;
        differ |= *first.get_or_insert(hash) != hash;
        let key = (key.0.clone(), bucket(hash, used_bits, BUCKET_BITS));
        divided.push_encoded(key, |out| out.extend_from_slice(row))
    })?;
    Ok(differ.then_some(divided))
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use super::*;

    /// A row of two `u32` takes 20 bytes.
    fn small() -> Scratch {
        Scratch { held_len_max: 300, part_len_max: 50 * 20, ..Scratch::default() }
    }

    #[test]
    fn parts_are_bounded_and_keep_each_key_whole_and_in_order() {
        let key_of = |nth: u32| if nth.is_multiple_of(10) { 0 } else { nth % 3_001 };
        let (mut rows, mut pushed) = (Partitioner::new(&small(), "rows"), BTreeMap::<u32, Vec<u32>>::new());
        for nth in 0..20_000 {
            rows.push(&key_of(nth).to_string(), &(key_of(nth), nth));
            pushed.entry(key_of(nth)).or_default().push(nth);
        }
        let (mut returned, mut part_count) = (BTreeMap::new(), 0);
        rows.for_each_part(|part| {
            assert!(part.len() <= 50 || part.iter().all(|(key, _)| *key == 0), "{}", part.len());
            let mut by_key = BTreeMap::<u32, Vec<u32>>::new();
            part.into_iter().for_each(|(key, nth)| by_key.entry(key).or_default().push(nth));
            by_key.into_iter().for_each(|(key, rows)| assert_eq!(returned.insert(key, rows), None));
            part_count += 1;
        })
        .unwrap();
        assert_eq!(returned, pushed);
        assert!(part_count < 20_000 / 25, "{part_count} parts are less than half full");
    }

    #[test]
    fn groups_share_no_part_and_only_a_large_one_is_divided() {
        let mut rows = Partitioner::grouped(&small(), "rows");
        for (group, count) in [(1, 3), (2, 51), (3, 50), (4, 1)] {
            (0..count).for_each(|nth: u32| rows.push_in(group, &nth.to_string(), &(group, nth)));
        }
        let mut groups = Vec::new();
        rows.for_each_part_of_group(|group: &u32, part| {
            assert!(part.iter().all(|(of, _)| of == group));
            groups.push(*group);
        })
        .unwrap();
        assert_eq!(groups, [1, 2, 2, 3, 4]);
    }

    #[test]
    fn a_failed_write_is_reported_instead_of_any_part() {
        let folder = tempfile::tempdir().unwrap().path().join("gone");
        let mut rows = Partitioner::new(&Scratch { folder: folder.clone(), ..small() }, "rows");
        (0..100_u32).for_each(|nth| rows.push("key", &nth));
        let error = rows.for_each_part(|_| panic!("rows are missing")).unwrap_err().to_string();
        assert!(
            error.starts_with(&format!("could not use a temporary file in {}: ", folder.display())),
            "{error}"
        );
    }
}
