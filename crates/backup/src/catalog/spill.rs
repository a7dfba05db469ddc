//! Groups pairs of texts by a key, in bounded memory. What does not fit goes to a file in the system's temporary folder.

use std::collections::BTreeMap;
use std::fs::File;
use std::io::{self, BufWriter, Write as _};
use std::os::unix::fs::FileExt as _;

/// The bytes that are held before they go to the file.
const HELD_LEN_MAX: usize = 16 << 20;

pub(crate) struct Spill<K> {
    groups: BTreeMap<K, Group>,
    held_len: usize,
    held_len_max: usize,
    /// It has no name, so a killed command leaves nothing.
    file: Option<File>,
    file_len: u64,
}

#[derive(Default)]
struct Group {
    count: usize,
    /// The offset and the length of each part in the file.
    parts: Vec<(u64, usize)>,
    held: Vec<u8>,
}

impl<K> Default for Spill<K> {
    fn default() -> Self {
        Self { groups: BTreeMap::new(), held_len: 0, held_len_max: HELD_LEN_MAX, file: None, file_len: 0 }
    }
}

fn in_scratch(error: io::Error) -> io::Error {
    let folder = std::env::temp_dir();
    io::Error::other(format!("could not use a temporary file in {}: {error}; set TMPDIR", folder.display()))
}

impl<K: Ord + Copy> Spill<K> {
    pub fn push(&mut self, key: K, pair: [&str; 2]) -> io::Result<()> {
        let group = self.groups.entry(key).or_default();
        group.count += 1;
        for text in pair {
            group.held.extend_from_slice(&(text.len() as u32).to_le_bytes());
            group.held.extend_from_slice(text.as_bytes());
            self.held_len += 4 + text.len();
        }
        if self.held_len > self.held_len_max { self.flush().map_err(in_scratch) } else { Ok(()) }
    }

    fn flush(&mut self) -> io::Result<()> {
        let file = self.file.take().map_or_else(tempfile::tempfile, Ok)?;
        let mut out = BufWriter::with_capacity(1 << 20, &*self.file.insert(file));
        for group in self.groups.values_mut().filter(|it| !it.held.is_empty()) {
            let held = std::mem::take(&mut group.held);
            out.write_all(&held)?;
            group.parts.push((self.file_len, held.len()));
            self.file_len += held.len() as u64;
        }
        self.held_len = 0;
        out.flush()
    }

    pub fn keys(&self) -> impl Iterator<Item = K> {
        self.groups.keys().copied()
    }

    pub fn count(&self, key: K) -> usize {
        self.groups.get(&key).map_or(0, |it| it.count)
    }

    /// The pairs of a key, in the order in which they came.
    pub fn get(&self, key: K) -> io::Result<Vec<(String, String)>> {
        let Some(group) = self.groups.get(&key) else { return Ok(Vec::new()) };
        let mut bytes = Vec::new();
        for (file, (offset, len)) in
            self.file.iter().flat_map(|file| group.parts.iter().map(move |it| (file, *it)))
        {
            let start = bytes.len();
            bytes.resize(start + len, 0);
            file.read_exact_at(&mut bytes[start..], offset).map_err(in_scratch)?;
        }
        bytes.extend_from_slice(&group.held);
        let mut rest = bytes.as_slice();
        let mut text = || {
            let (len, tail) = rest.split_first_chunk()?;
            let (text, tail) = tail.split_at_checked(u32::from_le_bytes(*len) as usize)?;
            rest = tail;
            String::from_utf8(text.to_vec()).ok()
        };
        let pairs: Option<Vec<_>> = (0..group.count).map(|_| Some((text()?, text()?))).collect();
        pairs.ok_or_else(|| in_scratch(io::Error::other("it has changed")))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_key_gets_its_pairs_back_in_order_and_little_is_held() {
        let mut spill = Spill { held_len_max: 100, ..Spill::default() };
        let pair = |nth: u32| (format!("päth\n{nth}"), "v".repeat(nth as usize % 3));
        for nth in 0..500 {
            spill.push(nth % 7, [&pair(nth).0, &pair(nth).1]).unwrap();
            assert!(spill.groups.values().map(|it| it.held.len()).sum::<usize>() <= 100);
        }
        for key in 0..7 {
            assert_eq!(spill.get(key).unwrap(), (key..500).step_by(7).map(pair).collect::<Vec<_>>());
        }
        assert_eq!(spill.get(7).unwrap(), []);
    }
}
