//! A search index on disk: for each company and day of UTC, one file of `trunkline_search` entries. All methods block.
//!
//! It is a cache of transcripts (ADR 0055) or of threads (ADR 0089). Its service fills a deleted file again.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::{self, File, OpenOptions};
use std::io::{self, BufWriter, Read as _, Write as _};
use std::ops::Range;
use std::path::{Path, PathBuf};

use parking_lot::Mutex;
use tonic::Status;
use trunkline_model::vocabulary::{CompanyId, Millis};
use trunkline_runtime::clock::AgreedTime;
use trunkline_runtime::paging::Cursor;
use trunkline_search::{ENTRY_LEN_MAX, Entry, Probe, QUERY_LEN_MAX, QueryError, scan};

use crate::cell_host::request::invalid;

pub const DAY_MS: i64 = Millis::DAY.0;

pub fn malformed_query(error: QueryError) -> Status {
    match error {
        QueryError::Empty => invalid("MALFORMED_QUERY", "query: expected at least one word"),
        QueryError::TooLong => {
            invalid("MALFORMED_QUERY", format!("query: expected at most {QUERY_LEN_MAX} bytes"))
        }
    }
}

/// A document that may match. Candidates sort by time.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Candidate {
    pub at_ms: i64,
    pub id: String,
    pub number: u32,
}

impl Cursor for Candidate {
    fn to_token(&self) -> String {
        (self.at_ms, self.number, self.id.clone()).to_token()
    }

    fn from_token(token: &str) -> Option<Self> {
        let (at_ms, number, id) = Cursor::from_token(token)?;
        Some(Self { at_ms, id, number })
    }
}

/// The newest candidates below a cursor.
///
/// A frequent word makes every entry a candidate, so an offer neither allocates nor sorts.
pub struct CandidatePage<'a> {
    /// The first `len` are candidates. The others only lend their strings.
    slots: Vec<Candidate>,
    len: usize,
    /// No older candidate is among the newest.
    oldest_ms: i64,
    before: Option<&'a Candidate>,
    count_max: usize,
}

impl<'a> CandidatePage<'a> {
    pub fn new(before: Option<&'a Candidate>, count_max: usize) -> Self {
        Self { slots: Vec::new(), len: 0, oldest_ms: i64::MIN, before, count_max }
    }

    fn is_full(&mut self) -> bool {
        self.keep_newest();
        self.len >= self.count_max
    }

    pub fn offer(&mut self, at_ms: i64, id: &[u8], number: u32) {
        let key = (at_ms, id, number);
        if at_ms < self.oldest_ms
            || self.before.is_some_and(|it| key >= (it.at_ms, it.id.as_bytes(), it.number))
        {
            return;
        }
        if self.len == self.slots.len() {
            self.slots.push(Candidate { at_ms, id: String::new(), number });
        }
        let slot = &mut self.slots[self.len];
        (slot.at_ms, slot.number) = (at_ms, number);
        slot.id.clear();
        slot.id.push_str(std::str::from_utf8(id).unwrap_or_default());
        self.len += 1;
        if self.len > 8 * self.count_max {
            self.keep_newest();
        }
    }

    /// Leaves the newest candidates at the front, newest first and each once.
    fn keep_newest(&mut self) {
        self.slots[..self.len].sort_by(|one, other| other.cmp(one));
        let mut kept_len = 0;
        for at in 0..self.len {
            if kept_len < self.count_max && (kept_len == 0 || self.slots[at] != self.slots[kept_len - 1]) {
                self.slots.swap(kept_len, at);
                kept_len += 1;
            }
        }
        self.len = kept_len;
        if kept_len == self.count_max {
            self.oldest_ms = self.slots[..kept_len].last().map_or(i64::MAX, |it| it.at_ms);
        }
    }

    pub fn newest_first(mut self) -> Vec<Candidate> {
        self.keep_newest();
        self.slots.truncate(self.len);
        self.slots
    }
}

pub struct SearchIndex {
    dir: PathBuf,
    /// Held by each writer. It has the files that are known to end with a whole entry.
    whole: Mutex<BTreeSet<PathBuf>>,
}

impl SearchIndex {
    /// The index in a folder, which need not exist.
    pub fn new(dir: PathBuf) -> Self {
        Self { dir, whole: Mutex::default() }
    }

    fn path(&self, company_id: &CompanyId, day: i64) -> PathBuf {
        self.dir.join(company_id.as_str()).join(day.to_string())
    }

    /// The length of a day's file in bytes; 0 without one.
    pub fn day_len(&self, company_id: &CompanyId, day: i64) -> u64 {
        fs::metadata(self.path(company_id, day)).map_or(0, |it| it.len())
    }

    /// The days that have a file, each with its length.
    pub fn day_lens(&self, company_id: &CompanyId) -> io::Result<BTreeMap<i64, u64>> {
        let days = self.days(company_id, i64::MIN..i64::MAX)?.into_iter().map(|(ms, _)| ms / DAY_MS);
        Ok(days.map(|day| (day, self.day_len(company_id, day))).collect())
    }

    /// Passes on the entries of all days that fit a probe, for an index whose entries may be younger than their files.
    pub fn scan(
        &self,
        company_id: &CompanyId,
        probe: &Probe,
        each: &mut dyn FnMut(Entry<'_>),
    ) -> io::Result<()> {
        let days = self.days(company_id, i64::MIN..i64::MAX)?;
        days.iter().rev().try_for_each(|(_, path)| read(path, Some(probe), each).map(drop))
    }

    /// Returns the length of the day's entries.
    pub fn scan_day(
        &self,
        company_id: &CompanyId,
        day: i64,
        each: &mut dyn FnMut(Entry<'_>),
    ) -> io::Result<u64> {
        let (path, mut whole) = (self.path(company_id, day), self.whole.lock());
        // The next entry must not follow bytes that cannot be read.
        whole.remove(&path);
        read(&path, None, each)
    }

    /// Durably adds entries of one company and day, unless `wanted` says no. A removal cannot come between the two.
    pub fn add(
        &self,
        company_id: &CompanyId,
        at_ms: i64,
        entries: &[u8],
        wanted: impl FnOnce() -> bool,
    ) -> io::Result<()> {
        let mut whole = self.whole.lock();
        if !wanted() {
            return Ok(());
        }
        let dir = self.dir.join(company_id.as_str());
        fs::create_dir_all(&dir)?;
        let path = self.path(company_id, at_ms.div_euclid(DAY_MS));
        let mut file = OpenOptions::new().create(true).append(true).open(&path)?;
        if !whole.remove(&path) {
            // A crash or a full disk may have left part of an entry.
            file.set_len(read(&path, None, &mut |_| {})?)?;
            File::open(&dir)?.sync_all()?;
        }
        file.write_all(entries)?;
        file.sync_data()?;
        whole.insert(path);
        Ok(())
    }

    /// The newest `count_max` candidates of `period` that sort below `before`, newest first.
    pub fn candidates(
        &self,
        company_id: &CompanyId,
        probe: &Probe,
        period: Range<i64>,
        before: Option<&Candidate>,
        count_max: usize,
    ) -> io::Result<Vec<Candidate>> {
        let last_ms = before.map_or(period.end, |it| it.at_ms.min(period.end));
        let mut page = CandidatePage::new(before, count_max);
        for (_, path) in self.days(company_id, period.start..last_ms.saturating_add(1))?.into_iter().rev() {
            if page.is_full() {
                break;
            }
            read(&path, Some(probe), &mut |it| {
                if period.contains(&it.at_ms) {
                    page.offer(it.at_ms, it.id, it.number);
                }
            })?;
        }
        Ok(page.newest_first())
    }

    /// Deletes the days that begin before the first instant that is kept.
    pub fn expire(&self, company_id: &CompanyId, first_kept: AgreedTime) -> io::Result<()> {
        self.erase_days(company_id, first_kept.get().0)
    }

    /// Deletes the days that begin before the time of a recorded erasure.
    pub fn erase_days(&self, company_id: &CompanyId, before_ms: i64) -> io::Result<()> {
        let mut whole = self.whole.lock();
        for (_, path) in self.days(company_id, i64::MIN..before_ms)? {
            whole.remove(&path);
            fs::remove_file(path)?;
        }
        Ok(())
    }

    /// Rewrites the days of a period without the entries that are `erased`.
    pub fn remove(
        &self,
        company_id: &CompanyId,
        period: Range<i64>,
        erased: impl Fn(&Entry<'_>) -> bool,
    ) -> io::Result<()> {
        let _writing = self.whole.lock();
        for (_, path) in self.days(company_id, period)? {
            let mut found = false;
            read(&path, None, &mut |it| found |= erased(&it))?;
            if found {
                let rewritten = self.dir.join("rewritten");
                let (mut kept, mut failure) = (BufWriter::new(File::create(&rewritten)?), None);
                read(&path, None, &mut |it| {
                    if failure.is_none() && !erased(&it) {
                        failure = kept.write_all(it.bytes).err();
                    }
                })?;
                failure.map_or(Ok(()), Err)?;
                kept.into_inner()?.sync_data()?;
                fs::rename(rewritten, path)?;
            }
        }
        Ok(())
    }

    /// The files of the days that overlap a period, oldest first.
    fn days(&self, company_id: &CompanyId, period: Range<i64>) -> io::Result<BTreeSet<(i64, PathBuf)>> {
        let files = match fs::read_dir(self.dir.join(company_id.as_str())) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(BTreeSet::new()),
            files => files?,
        };
        let mut days = BTreeSet::new();
        for file in files {
            let file = file?;
            let start_ms =
                file.file_name().to_string_lossy().parse::<i32>().map(|day| i64::from(day) * DAY_MS);
            days.extend(
                start_ms
                    .ok()
                    .filter(|it| period.start < it + DAY_MS && *it < period.end)
                    .map(|it| (it, file.path())),
            );
        }
        Ok(days)
    }
}

/// Scans a file through one buffer. Returns the length of its whole entries.
fn read(path: &Path, probe: Option<&Probe>, each: &mut dyn FnMut(Entry<'_>)) -> io::Result<u64> {
    let mut file = match File::open(path) {
        // Retention has just deleted it.
        Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(0),
        file => file?,
    };
    let (mut buffer, mut filled_len, mut whole_len) = (vec![0; ENTRY_LEN_MAX], 0, 0);
    loop {
        let read_len = file.read(&mut buffer[filled_len..])?;
        if read_len == 0 {
            return Ok(whole_len);
        }
        filled_len += read_len;
        let scanned_len = scan(&buffer[..filled_len], probe, each);
        buffer.copy_within(scanned_len..filled_len, 0);
        filled_len -= scanned_len;
        whole_len += scanned_len as u64;
    }
}

#[cfg(test)]
mod tests {
    use trunkline_model::samples::id;
    use trunkline_search::{Codes, Query, entry};

    use super::*;

    #[test]
    fn a_page_has_what_a_sorted_set_of_all_candidates_has() {
        for seed in 0..50 {
            let mut rng = trunkline_model::kernel::Rng(seed);
            let mut draw = || Candidate {
                at_ms: rng.below(40) as i64,
                id: rng.below(3).to_string(),
                number: rng.below(2) as u32,
            };
            let (before, offered) = (draw(), Vec::from_iter((0..20 * seed).map(|_| draw())));
            let mut page = CandidatePage::new(Some(&before), 5);
            offered.iter().for_each(|it| page.offer(it.at_ms, it.id.as_bytes(), it.number));
            let all: BTreeSet<Candidate> = offered.into_iter().filter(|it| *it < before).collect();
            assert_eq!(page.newest_first(), Vec::from_iter(all.into_iter().rev().take(5)), "seed {seed}");
        }
    }

    #[test]
    fn the_index_pages_survives_a_torn_entry_and_forgets_what_is_removed() {
        let dir = tempfile::tempdir().unwrap();
        let (company, probe) =
            (id::<CompanyId>("cmp_a"), Query::parse("refund", Codes::ByPrefix).unwrap().probe(None));
        let add = |index: &SearchIndex, at, name: &str, len_max: usize| {
            let entry = entry(at, name, 1, None, Codes::ByPrefix, &[vec!["a refund"]]);
            index.add(&company, at, &entry[..entry.len().min(len_max)], || true).unwrap();
        };
        let index = SearchIndex::new(dir.path().to_owned());
        add(&index, 5, "old", usize::MAX);
        add(&index, DAY_MS + 2, "erased", usize::MAX);
        add(&index, DAY_MS + 3, "torn", 30);
        let index = SearchIndex::new(dir.path().to_owned());
        for (at, name) in [(DAY_MS + 4, "new"), (DAY_MS + 4, "new"), (DAY_MS + 1, "late")] {
            add(&index, at, name, usize::MAX);
        }
        let page = |period, before: Option<&Candidate>| {
            index.candidates(&company, &probe, period, before, 2).unwrap()
        };
        let names = |page: &[Candidate]| page.iter().map(|it| it.id.as_str()).collect::<Vec<_>>().join(" ");
        let first = page(0..i64::MAX, None);
        assert_eq!(
            [names(&first), names(&page(0..i64::MAX, first.last())), names(&page(6..DAY_MS + 2, None))],
            ["new erased", "late old", "late"]
        );
        assert_eq!(index.candidates(&id("cmp_b"), &probe, 0..i64::MAX, None, 2).unwrap(), []);

        index.remove(&company, 0..i64::MAX, |it| it.id == b"erased").unwrap();
        index.erase_days(&company, DAY_MS).unwrap();
        assert_eq!(names(&index.candidates(&company, &probe, 0..i64::MAX, None, 9).unwrap()), "new late");
        assert!(!String::from_utf8_lossy(&fs::read(dir.path().join("cmp_a/1")).unwrap()).contains("erased"));
    }
}
