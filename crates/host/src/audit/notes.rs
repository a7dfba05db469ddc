//! The file of audit entries that the directory service does not have yet.
//!
//! Each entry is its length and its CRC-32C, four bytes each, then the message. A torn tail, as after a power loss, is
//! truncated. The file is empty once everything is sent.

use std::collections::VecDeque;
use std::fs::{File, OpenOptions};
use std::io::{self, Read, Seek, SeekFrom, Write};
use std::path::{Path, PathBuf};

use prost::Message;
use trunkline_model::facts::AuditEntry;
use trunkline_proto::audit::v1 as wire;
use trunkline_proto::convert::{audit_entry, read_audit_entry};

/// Entries buffered in memory for the next batches. Later ones are read from the file when needed.
const AHEAD_MAX: usize = 10_000;
/// The maximum file size: about a million entries, more than an hour's outage produces.
const FILE_BYTES_MAX: u64 = 256 << 20;
const HEADER_LEN: usize = 8;

pub(super) struct Notes {
    path: PathBuf,
    /// `None` while the file is unusable: entries are then held only in memory.
    file: Option<File>,
    /// The file offsets of the first entry after `ahead`, and of the end.
    read_to: u64,
    end: u64,
    ahead: VecDeque<AuditEntry>,
    /// The number of entries in the file after `ahead`.
    behind_count: u64,
    last_number: u64,
    lost_count: u64,
}

impl Notes {
    /// Loads the entries on disk. An unusable file is reported, and entries are then held in memory.
    pub(super) fn open(path: &Path) -> Self {
        let mut notes = Self {
            path: path.to_owned(),
            file: None,
            read_to: 0,
            end: 0,
            ahead: VecDeque::new(),
            behind_count: 0,
            last_number: 0,
            lost_count: 0,
        };
        if let Err(error) = notes.recover() {
            tracing::error!(path = %path.display(), %error, "audited actions cannot be kept on disk, and wait in memory");
        }
        notes
    }

    fn recover(&mut self) -> io::Result<()> {
        if let Some(dir) = self.path.parent() {
            std::fs::create_dir_all(dir)?;
        }
        let mut file =
            OpenOptions::new().read(true).write(true).create(true).truncate(false).open(&self.path)?;
        let mut bytes = Vec::new();
        file.read_to_end(&mut bytes)?;
        let mut rest = bytes.as_slice();
        while let Some((entry, len)) = decode(rest) {
            rest = &rest[len..];
            self.last_number = self.last_number.max(entry.note_number);
            self.end += len as u64;
            if self.ahead.len() < AHEAD_MAX && self.behind_count == 0 {
                self.ahead.push_back(entry);
                self.read_to = self.end;
            } else {
                self.behind_count += 1;
            }
        }
        file.set_len(self.end)?;
        file.seek(SeekFrom::End(0))?;
        self.file = Some(file);
        Ok(())
    }

    pub(super) fn waiting(&self) -> u64 {
        self.ahead.len() as u64 + self.behind_count
    }

    /// The highest entry number so far.
    pub(super) fn last_number(&self) -> u64 {
        self.last_number
    }

    pub(super) fn append(&mut self, entry: AuditEntry) {
        self.last_number = entry.note_number;
        let kept = self.write(&entry);
        let room = self.ahead.len() < AHEAD_MAX && self.behind_count == 0;
        match (room, kept) {
            (true, kept) => {
                self.ahead.push_back(entry);
                if kept {
                    self.read_to = self.end;
                }
            }
            (false, true) => self.behind_count += 1,
            (false, false) => {
                self.lost_count += 1;
                if self.lost_count.is_power_of_two() {
                    let count = self.lost_count;
                    tracing::error!(
                        count,
                        "audited actions are lost: neither directory nor this disk takes them"
                    );
                }
            }
        }
    }

    /// Writes the entry to the file; returns whether that succeeded.
    fn write(&mut self, entry: &AuditEntry) -> bool {
        let Some(file) = self.file.as_mut().filter(|_| self.end < FILE_BYTES_MAX) else { return false };
        let frame = encode(entry);
        match file.write_all(&frame) {
            Ok(()) => {
                self.end += frame.len() as u64;
                true
            }
            Err(error) => {
                tracing::warn!(%error, "an audited action could not be written to disk, and waits in memory");
                // The last entry may be torn: the next write starts after the last complete one.
                let _ = file.set_len(self.end).and_then(|()| file.seek(SeekFrom::Start(self.end)));
                false
            }
        }
    }

    /// Up to `count_max` entries to send next.
    pub(super) fn next(&mut self, count_max: usize) -> Vec<AuditEntry> {
        if self.ahead.is_empty()
            && self.behind_count > 0
            && let Err(error) = self.read_on()
        {
            tracing::error!(%error, "audited actions cannot be read back from disk");
        }
        self.ahead.iter().take(count_max).cloned().collect()
    }

    fn read_on(&mut self) -> io::Result<()> {
        let Some(file) = &mut self.file else { return Ok(()) };
        file.seek(SeekFrom::Start(self.read_to))?;
        let mut bytes = Vec::new();
        // An entry is well under a kilobyte.
        Read::by_ref(file).take(AHEAD_MAX as u64 * 1_024).read_to_end(&mut bytes)?;
        file.seek(SeekFrom::Start(self.end))?;
        let mut rest = bytes.as_slice();
        while self.ahead.len() < AHEAD_MAX && self.behind_count > 0 {
            let Some((entry, len)) = decode(rest) else { break };
            rest = &rest[len..];
            self.read_to += len as u64;
            self.behind_count -= 1;
            self.ahead.push_back(entry);
        }
        Ok(())
    }

    /// Drops the first `count` entries, which directory has acknowledged.
    pub(super) fn sent(&mut self, count: usize) {
        self.ahead.drain(..count.min(self.ahead.len()));
        if self.waiting() > 0 {
            return;
        }
        if let Some(file) = &mut self.file {
            match file.set_len(0).and_then(|()| file.seek(SeekFrom::Start(0))) {
                Ok(_) => (self.read_to, self.end) = (0, 0),
                // An entry that is sent again is still written once.
                Err(error) => tracing::warn!(%error, "could not empty the file of audited actions"),
            }
        }
    }
}

fn encode(entry: &AuditEntry) -> Vec<u8> {
    let body = audit_entry(entry).map(|it| it.encode_to_vec()).unwrap_or_default();
    let mut frame = Vec::with_capacity(HEADER_LEN + body.len());
    frame.extend_from_slice(&u32::try_from(body.len()).unwrap_or(u32::MAX).to_le_bytes());
    frame.extend_from_slice(&crc32c::crc32c(&body).to_le_bytes());
    frame.extend_from_slice(&body);
    frame
}

/// The first entry and its length with the header; `None` at the end or on invalid data.
fn decode(bytes: &[u8]) -> Option<(AuditEntry, usize)> {
    let (len, rest) = bytes.split_first_chunk::<4>()?;
    let (checksum, rest) = rest.split_first_chunk::<4>()?;
    let len = usize::try_from(u32::from_le_bytes(*len)).ok()?;
    let body = rest.get(..len)?;
    if crc32c::crc32c(body) != u32::from_le_bytes(*checksum) {
        return None;
    }
    let entry = read_audit_entry(wire::AuditEntry::decode(body).ok()?).ok()?;
    Some((entry, HEADER_LEN + len))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn entry(note_number: u64) -> AuditEntry {
        AuditEntry { note_number, action: "contact_viewed".to_owned(), ..AuditEntry::default() }
    }

    fn numbers(notes: &mut Notes, count: usize) -> Vec<u64> {
        notes.next(count).iter().map(|it| it.note_number).collect()
    }

    #[test]
    fn notes_outlive_the_process_and_go_when_they_were_sent() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("gateway/audit.notes");
        let mut notes = Notes::open(&path);
        (1..=5).for_each(|number| notes.append(entry(number)));
        assert_eq!(numbers(&mut notes, 2), [1, 2]);
        notes.sent(2);
        drop(notes);
        // Entries already sent are returned again; directory skips them.
        let mut notes = Notes::open(&path);
        assert_eq!((numbers(&mut notes, 9), notes.last_number()), (vec![1, 2, 3, 4, 5], 5));
        notes.sent(5);
        assert_eq!(std::fs::metadata(&path).unwrap().len(), 0);
        notes.append(entry(6));
        assert_eq!(numbers(&mut Notes::open(&path), 9), [6]);
    }

    #[test]
    fn a_torn_note_is_cut_off_and_the_next_follows_the_last_whole_one() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("audit.notes");
        let mut notes = Notes::open(&path);
        (1..=2).for_each(|number| notes.append(entry(number)));
        drop(notes);
        let whole = std::fs::read(&path).unwrap();
        std::fs::write(&path, &whole[..whole.len() - 3]).unwrap();
        Notes::open(&path).append(entry(3));
        assert_eq!(numbers(&mut Notes::open(&path), 9), [1, 3]);
    }

    #[test]
    fn more_notes_than_fit_into_memory_keep_their_order() {
        let dir = tempfile::tempdir().unwrap();
        let mut notes = Notes::open(&dir.path().join("audit.notes"));
        let count = AHEAD_MAX as u64 + 700;
        (1..=count).for_each(|number| notes.append(entry(number)));
        let mut seen = Vec::new();
        while notes.waiting() > 0 {
            let batch = numbers(&mut notes, 500);
            notes.sent(batch.len());
            seen.extend(batch);
        }
        assert_eq!(seen, (1..=count).collect::<Vec<_>>());
    }

    #[test]
    fn without_a_disk_notes_wait_in_memory() {
        let dir = tempfile::tempdir().unwrap();
        std::fs::write(dir.path().join("file"), "").unwrap();
        let mut notes = Notes::open(&dir.path().join("file/audit.notes"));
        notes.append(entry(1));
        assert_eq!(numbers(&mut notes, 9), [1]);
    }
}
