//! The applied state in sled. It can be rebuilt; it is checked whole when opened, and set aside if it is damaged.
//!
//! One batch holds the changed rows, the last applied index and the membership. sled does not make it durable at once,
//! and need not: the write-ahead log brings an older state up to date. Every row has a checksum, and the meta row the
//! sum of all of them, so that a missing row is found too.

use std::collections::BTreeMap;
use std::io;
use std::path::{Path, PathBuf};
use std::time::Duration;

use trunkline_agent_state_rules::State;

use super::codec::{self, CodecError, Wire};
use super::rows::{self, Row};
use super::{RaftStoreError, io_error};
use crate::store::raft_types::{LogId, StoredMembership, to_json};

const META: &[u8] = b"meta";
/// The meta row while rows are written one by one. Earlier releases take it for damage, and rebuild the state too.
const UNFINISHED: &[u8] = b"unfinished";
/// The disk space that the database may use regardless of the state's size, in bytes.
const BYTES_FLOOR: u64 = 32 << 20;
/// The disk space that it may use per byte of state.
const AMPLIFICATION_MAX: u64 = 16;

/// An empty database receives more rows than this one by one instead of in a batch. sled copies a page repeatedly while it
/// fills, and frees a batch's copies only after its end. They leave holes in the heap, which cost a rebuilt replica 30 MiB until
/// its next start.
const FIRST_BATCH_LEN_MAX: usize = 256;
/// The same for any other database, counting the rows that stay. sled applies a batch in random order, so that a large one reads each page many times.
const BATCH_LEN_MAX: usize = 16_384;

/// Rows by their keys; `None` removes one.
type Changes = BTreeMap<Vec<u8>, Option<Vec<u8>>>;

/// How long to wait for a lock that another process holds.
pub(super) const UNLOCKED_WITHIN: Duration = Duration::from_secs(5);

#[derive(Debug, Clone, Default, PartialEq)]
pub struct Meta {
    pub last_applied: Option<LogId>,
    /// The cluster's membership as of that entry.
    pub membership: StoredMembership,
}

pub struct StateDb {
    db: sled::Db,
    dir: PathBuf,
    /// The wrapping sum of the checksums of all rows.
    sum: u64,
    count: u64,
}

impl StateDb {
    /// Opens the database and reads everything in it. `None` for the state when there is nothing in it yet.
    ///
    /// # Errors
    /// [`RaftStoreError::StateDamaged`] when the database is corrupt; the caller quarantines it. Other errors when the disk is full
    /// or fails, another process has it open, or a newer version wrote it; these are no reason to quarantine it.
    pub fn open(dir: &Path) -> Result<(Self, Option<(Meta, State)>), RaftStoreError> {
        let damaged = |reason: String| RaftStoreError::StateDamaged { path: dir.to_owned(), reason };
        // Opening runs sled's own recovery, which has been seen to panic on damaged files.
        let opened = std::panic::catch_unwind(|| open_unlocked(dir));
        let db = match opened {
            Ok(Ok(db)) => db,
            Ok(Err(error)) => {
                return Err(
                    refusal("open state database", dir, &error).unwrap_or_else(|| damaged(error.to_string()))
                );
            }
            Err(_) => return Err(damaged("sled could not recover it".to_owned())),
        };
        if db.get(META).is_ok_and(|meta| meta.is_some_and(|it| it == UNFINISHED)) {
            drop(db);
            std::fs::remove_dir_all(dir).map_err(io_error("remove", dir))?;
            return Self::open(dir);
        }
        let mut state_db = Self { db, dir: dir.to_owned(), sum: 0, count: 0 };
        let mut rows = Vec::new();
        for row in state_db.db.iter() {
            rows.push(row.map_err(|error| {
                refusal("read state database", dir, &error).unwrap_or_else(|| damaged(error.to_string()))
            })?);
        }
        let found = state_db.load(rows).map_err(|error| match error {
            Unloaded::Newer(source) => RaftStoreError::Newer { path: dir.to_owned(), source },
            Unloaded::Damaged(reason) => damaged(reason),
        })?;
        Ok((state_db, found))
    }

    /// How large it is on disk, in bytes; 0 when that is unknown.
    pub fn size_on_disk(&self) -> u64 {
        self.db.size_on_disk().unwrap_or_default()
    }

    /// The maximum size on disk for a state of `state_bytes`. sled keeps several generations of a page, and its first segments
    /// cost the same for any state.
    pub fn bytes_max(state_bytes: usize) -> u64 {
        BYTES_FLOOR + AMPLIFICATION_MAX * state_bytes as u64
    }

    /// Recreates the database with the same rows, because sled never returns space to the file system. A crash in between leaves
    /// no database or an empty one, and the state is rebuilt from the snapshot and the log.
    ///
    /// # Errors
    /// When the old one cannot be removed or the new one not be written.
    pub fn made_anew(self, state: &State, meta: &Meta) -> Result<Self, RaftStoreError> {
        let dir = self.dir.clone();
        drop(self);
        std::fs::remove_dir_all(&dir).map_err(io_error("remove", &dir))?;
        let (mut fresh, _) = Self::open(&dir)?;
        fresh.replace(state, meta)?;
        Ok(fresh)
    }

    fn load(&mut self, rows: Vec<(sled::IVec, sled::IVec)>) -> Result<Option<(Meta, State)>, Unloaded> {
        let mut meta = None;
        let mut found: Vec<Row> = Vec::new();
        for (key, value) in rows {
            let crc = row_crc(&value)?;
            let body = &value[4..];
            if crc != checksum(&key, body) {
                return Err("a row's checksum does not fit".to_owned().into());
            }
            if &*key == META {
                meta = Some(body.to_vec());
            } else {
                self.sum = self.sum.wrapping_add(crc.into());
                self.count += 1;
                found.push((key.to_vec(), body.to_vec()));
            }
        }
        let Some(meta) = meta else {
            return if found.is_empty() { Ok(None) } else { Err("rows without meta".to_owned().into()) };
        };
        let stored: MetaRow = codec::decode(&meta)?;
        if (stored.sum, stored.count) != (self.sum, self.count) {
            return Err("rows are missing or too many".to_owned().into());
        }
        let membership = serde_json::from_str(&stored.membership).map_err(|error| error.to_string())?;
        let state = rows::state(found)?;
        Ok(Some((Meta { last_applied: stored.last_applied, membership }, state)))
    }

    /// Writes what changed. After a crash, the database has all of it, has none of it, or opens empty.
    ///
    /// # Errors
    /// When sled fails. The caller stops; the next start rebuilds.
    pub fn write(&mut self, changes: Changes, meta: &Meta) -> Result<(), RaftStoreError> {
        self.try_write(changes, meta).map_err(|error| self.failed(error))
    }

    fn failed(&self, source: sled::Error) -> RaftStoreError {
        let path = self.dir.clone();
        refusal("write state database", &path, &source).unwrap_or(RaftStoreError::State { path, source })
    }

    fn try_write(&mut self, changes: Changes, meta: &Meta) -> sled::Result<()> {
        let mut batch = sled::Batch::default();
        let len_max = if self.count == 0 { FIRST_BATCH_LEN_MAX } else { BATCH_LEN_MAX };
        let one_by_one = changes.values().flatten().count() > len_max;
        if one_by_one {
            self.db.insert(META, UNFINISHED)?;
        }
        for (key, value) in changes {
            let before = self.db.get(&key)?;
            if let Some(crc) = before.as_ref().and_then(|before| row_crc(before).ok()) {
                self.sum = self.sum.wrapping_sub(crc.into());
                self.count -= 1;
            }
            match value {
                Some(value) => {
                    self.sum = self.sum.wrapping_add(checksum(&key, &value).into());
                    self.count += 1;
                    match one_by_one {
                        true => drop(self.db.insert(key.as_slice(), row(&key, &value))?),
                        false => batch.insert(key.as_slice(), row(&key, &value)),
                    }
                }
                None if before.is_some() => batch.remove(key),
                // The row was created and removed between two batches.
                None => {}
            }
        }
        let stored = MetaRow {
            last_applied: meta.last_applied,
            membership: String::from_utf8(to_json(&meta.membership)).unwrap_or_default(),
            sum: self.sum,
            count: self.count,
        };
        batch.insert(META, row(META, &codec::encode(&stored)));
        self.db.apply_batch(batch)
    }

    /// Replaces everything.
    pub fn replace(&mut self, state: &State, meta: &Meta) -> Result<(), RaftStoreError> {
        let mut changes: Changes =
            rows::rows(state).into_iter().map(|(key, value)| (key, Some(value))).collect();
        for key in self.db.iter().keys() {
            let key = key.map_err(|error| self.failed(error))?;
            if &*key != META {
                changes.entry(key.to_vec()).or_default();
            }
        }
        self.write(changes, meta)
    }
}

enum Unloaded {
    Damaged(String),
    Newer(CodecError),
}

impl From<String> for Unloaded {
    fn from(reason: String) -> Self {
        Self::Damaged(reason)
    }
}

impl From<CodecError> for Unloaded {
    fn from(error: CodecError) -> Self {
        if error.newer() { Self::Newer(error) } else { Self::Damaged(error.to_string()) }
    }
}

/// Opens the database, waiting briefly for its lock: a process that has just ended may still hold its lock.
fn open_unlocked(dir: &Path) -> sled::Result<sled::Db> {
    let began = std::time::Instant::now();
    loop {
        let config = sled::Config::new().path(dir).flush_every_ms(Some(1_000)).cache_capacity(32 << 20);
        match config.open() {
            Err(sled::Error::Io(error)) if locked(&error) && began.elapsed() < UNLOCKED_WITHIN => {
                std::thread::sleep(Duration::from_millis(20));
            }
            opened => return opened,
        }
    }
}

/// sled reports a held lock either with its own message or with the operating system's error.
fn locked(error: &io::Error) -> bool {
    let text = error.to_string();
    text.contains("could not acquire lock") || text.contains("WouldBlock")
}

/// The operating system's error behind a sled error; `None` if sled itself rejected the data that it read.
///
/// sled clones its errors and keeps only the debug text of the operating system's error: `Os { code: 28, … }`.
fn refusal(action: &'static str, path: &Path, error: &sled::Error) -> Option<RaftStoreError> {
    let sled::Error::Io(error) = error else { return None };
    let text = error.to_string();
    let printed = || text.split_once("Os { code: ")?.1.split(',').next()?.parse().ok();
    let source = match error.raw_os_error().or_else(printed) {
        Some(code) => io::Error::from_raw_os_error(code),
        None if text.contains("could not acquire lock") => io::Error::other("another process has it open"),
        None => return None,
    };
    Some(RaftStoreError::Io { action, path: path.to_owned(), source })
}

struct MetaRow {
    last_applied: Option<LogId>,
    membership: String,
    sum: u64,
    count: u64,
}

impl Wire for MetaRow {
    fn put(&self, out: &mut Vec<u8>) {
        let Self { last_applied, membership, sum, count } = self;
        last_applied.put(out);
        membership.put(out);
        sum.put(out);
        count.put(out);
    }
    fn get(input: &mut codec::Input<'_>) -> Result<Self, codec::CodecError> {
        Ok(Self {
            last_applied: Wire::get(input)?,
            membership: Wire::get(input)?,
            sum: Wire::get(input)?,
            count: Wire::get(input)?,
        })
    }
}

fn checksum(key: &[u8], body: &[u8]) -> u32 {
    crc32c::crc32c_append(crc32c::crc32c(key), body)
}

fn row(key: &[u8], body: &[u8]) -> Vec<u8> {
    let mut row = checksum(key, body).to_le_bytes().to_vec();
    row.extend_from_slice(body);
    row
}

fn row_crc(value: &[u8]) -> Result<u32, String> {
    let crc = value.first_chunk::<4>().ok_or_else(|| "a row is too short".to_owned())?;
    Ok(u32::from_le_bytes(*crc))
}

#[cfg(test)]
mod tests {
    use trunkline_agent_state_rules::{Lease, Roster};
    use trunkline_model::vocabulary::Timestamp;

    use super::*;

    fn state(leases: &[&str]) -> State {
        let lease = Lease { sequence: 9, ..Lease::default() };
        State {
            now: Timestamp(7),
            roster: Roster { revision: leases.len() as u64, ..Roster::default() },
            leases: leases.iter().map(|resource| ((*resource).to_owned(), lease.clone())).collect(),
            ..State::default()
        }
    }

    #[test]
    fn a_database_whose_bulk_write_was_cut_short_opens_empty() {
        let dir = tempfile::tempdir().unwrap();
        let (mut db, _) = StateDb::open(dir.path()).unwrap();
        db.replace(&state(&["a"]), &Meta::default()).unwrap();
        db.db.insert(META, UNFINISHED).unwrap();
        drop(db);
        let (db, found) = StateDb::open(dir.path()).unwrap();
        assert!(found.is_none() && db.db.is_empty());
    }

    #[test]
    fn a_state_put_in_the_place_of_another_is_found_again() {
        let dir = tempfile::tempdir().unwrap();
        let many: Vec<String> = (0..=BATCH_LEN_MAX).map(|number| number.to_string()).collect();
        let many: Vec<&str> = many.iter().map(String::as_str).collect();
        for leases in [
            &many[..=FIRST_BATCH_LEN_MAX],
            &["a", "b", "c"],
            &many,
            &["b", "c", "d", "e"],
            &[],
            &["a"],
            &["a"],
        ] {
            let wanted = state(leases);
            {
                let (mut db, _) = StateDb::open(dir.path()).unwrap();
                db.replace(&wanted, &Meta::default()).unwrap();
            }
            let (_, found) = StateDb::open(dir.path()).unwrap();
            assert_eq!(found.map(|(_, state)| state), Some(wanted), "{leases:?}");
        }
    }
}
