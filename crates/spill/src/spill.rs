//! Rows by key, in one temporary file.

use std::collections::BTreeMap;
use std::fs::File;
use std::io::{self, BufWriter, Write as _};
use std::marker::PhantomData;
use std::os::unix::fs::FileExt as _;
use std::path::PathBuf;

use trunkline_model::kernel::{Saved, restored, saved};

use crate::Scratch;

/// What a [`Spill::default`] holds. It may have thousands of keys, and each needs a chunk that is worth a read.
const HELD_LEN_MAX: usize = 16 << 20;
const CHUNK_HEADER_LEN: usize = 16;

pub struct Spill<K, R> {
    groups: BTreeMap<K, Group>,
    folder: PathBuf,
    held_len: usize,
    held_len_max: usize,
    /// It has no name, so a killed command leaves nothing.
    file: Option<File>,
    file_len: u64,
    rows: PhantomData<fn(R) -> R>,
}

#[derive(Default)]
struct Group {
    count: usize,
    len: u64,
    /// The offset and the length of its last chunk in the file. Each chunk begins with those of the one before it, so memory does
    /// not grow with the file. The length zero means none.
    last_chunk: (u64, u64),
    held: Vec<u8>,
}

impl<K, R> Default for Spill<K, R> {
    fn default() -> Self {
        Self::new(&Scratch { held_len_max: HELD_LEN_MAX, ..Scratch::default() })
    }
}

impl<K, R> Spill<K, R> {
    pub(crate) fn new(scratch: &Scratch) -> Self {
        Self {
            groups: BTreeMap::new(),
            folder: scratch.folder.clone(),
            held_len: 0,
            held_len_max: scratch.held_len_max,
            file: None,
            file_len: 0,
            rows: PhantomData,
        }
    }

    fn in_scratch(&self, error: &io::Error) -> io::Error {
        let remedy = if self.folder.starts_with(std::env::temp_dir()) { "; set TMPDIR" } else { "" };
        io::Error::other(format!(
            "could not use a temporary file in {}: {error}{remedy}",
            self.folder.display()
        ))
    }

    pub(crate) fn unreadable(&self) -> io::Error {
        self.in_scratch(&io::Error::other("a row does not read as it was written"))
    }
}

impl<K: Ord + Clone, R: Saved> Spill<K, R> {
    pub fn push(&mut self, key: K, row: &R) -> io::Result<()> {
        self.push_encoded(key, |out| row.save(out))
    }

    pub(crate) fn push_encoded(&mut self, key: K, encode: impl FnOnce(&mut Vec<u8>)) -> io::Result<()> {
        let group = self.groups.entry(key).or_default();
        let start = group.held.len();
        group.held.extend_from_slice(&[0; 4]);
        encode(&mut group.held);
        let len = group.held.len() - start;
        let row_len = u32::try_from(len - 4).map_err(io::Error::other)?;
        group.held[start..start + 4].copy_from_slice(&row_len.to_le_bytes());
        (group.count, group.len) = (group.count + 1, group.len + len as u64);
        self.held_len += len;
        if self.held_len > self.held_len_max {
            self.flush().map_err(|error| self.in_scratch(&error))?;
        }
        Ok(())
    }

    fn flush(&mut self) -> io::Result<()> {
        let file = self.file.take().map_or_else(|| tempfile::tempfile_in(&self.folder), Ok)?;
        let mut out = BufWriter::with_capacity(1 << 18, &*self.file.insert(file));
        for group in self.groups.values_mut().filter(|it| !it.held.is_empty()) {
            let held = std::mem::take(&mut group.held);
            out.write_all(&saved(&group.last_chunk))?;
            out.write_all(&held)?;
            group.last_chunk = (self.file_len, held.len() as u64);
            self.file_len += (CHUNK_HEADER_LEN + held.len()) as u64;
        }
        self.held_len = 0;
        out.flush()
    }

    pub fn keys(&self) -> impl Iterator<Item = K> {
        self.groups.keys().cloned()
    }

    pub fn count(&self, key: K) -> usize {
        self.groups.get(&key).map_or(0, |it| it.count)
    }

    /// The bytes of a key's rows.
    pub(crate) fn len(&self, key: &K) -> u64 {
        self.groups.get(key).map_or(0, |it| it.len)
    }

    /// The rows of a key, in the order in which they came.
    pub fn get(&self, key: K) -> io::Result<Vec<R>> {
        let mut rows = Vec::new();
        self.each_encoded(&key, |row| {
            rows.push(restored(row).ok_or_else(|| self.unreadable())?);
            Ok(())
        })?;
        Ok(rows)
    }

    pub(crate) fn each_encoded(
        &self,
        key: &K,
        mut each: impl FnMut(&[u8]) -> io::Result<()>,
    ) -> io::Result<()> {
        let Some(group) = self.groups.get(key) else { return Ok(()) };
        let mut rows_of = |mut chunk: &[u8]| {
            while let Some((len, rest)) = chunk.split_first_chunk() {
                let row = rest.split_at_checked(u32::from_le_bytes(*len) as usize);
                let (row, rest) = row.ok_or_else(|| self.unreadable())?;
                each(row)?;
                chunk = rest;
            }
            Ok(())
        };
        let (mut chunks, mut chunk) = (Vec::new(), group.last_chunk);
        while chunk.1 > 0 {
            chunks.push(chunk);
            chunk =
                restored(&self.read(chunk.0, CHUNK_HEADER_LEN as u64)?).ok_or_else(|| self.unreadable())?;
        }
        for (offset, len) in chunks.into_iter().rev() {
            rows_of(&self.read(offset + CHUNK_HEADER_LEN as u64, len)?)?;
        }
        rows_of(&group.held)
    }

    fn read(&self, offset: u64, len: u64) -> io::Result<Vec<u8>> {
        let file = self.file.as_ref().filter(|_| offset.saturating_add(len) <= self.file_len);
        let file = file.ok_or_else(|| self.unreadable())?;
        let mut bytes = vec![0; usize::try_from(len).map_err(io::Error::other)?];
        file.read_exact_at(&mut bytes, offset).map_err(|error| self.in_scratch(&error))?;
        Ok(bytes)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_key_gets_its_rows_back_in_order_and_little_is_held() {
        let mut spill = Spill::new(&Scratch { held_len_max: 100, ..Scratch::default() });
        let pair = |nth: u32| (format!("päth\n{nth}"), "v".repeat(nth as usize % 3));
        for nth in 0..500 {
            spill.push(nth % 7, &pair(nth)).unwrap();
            assert!(spill.groups.values().map(|it| it.held.len()).sum::<usize>() <= 100);
        }
        for key in 0..7 {
            assert_eq!(spill.get(key).unwrap(), (key..500).step_by(7).map(pair).collect::<Vec<_>>());
        }
        assert_eq!(spill.get(7).unwrap(), []);
    }
}
