//! Compares the index with the rows: every day when a tenure begins, and then the threads that change.
//!
//! It keeps no cursor on disk, so a crash, a deleted file, another owner's tenure and a recovery all need the same repair.

use std::collections::{BTreeMap, BTreeSet};
use std::mem::take;
use std::sync::Arc;
use std::time::Duration;

use futures::future::join_all;
use parking_lot::Mutex;
use tokio::sync::{Notify, oneshot};
use tokio::time::{Instant, timeout, timeout_at};
use tonic::Status;
use trunkline_channels_rules::search::{IndexedThread, split_entry_id};
use trunkline_channels_rules::{Index, ThreadRecord};
use trunkline_model::vocabulary::{CompanyId, ThreadId, Timestamp};
use trunkline_runtime::id_generator::time_prefix;
use trunkline_runtime_host::cell_host::request::blocking;

use super::entries::ThreadReader;
use super::{day_of, period_of};
use crate::port::Port;

/// How often changes are indexed while no search waits for them.
const INTERVAL: Duration = Duration::from_secs(10);
/// How long searches wait for one round of the indexer before they answer `incomplete`.
const WAIT_MAX: Duration = Duration::from_secs(1);
/// The threads that are read at once.
const BATCH_LEN: usize = 32;
/// With more unreadable threads a store is down, and the round ends.
const UNREAD_COUNT_MAX: usize = 256;

/// The work that waits for a tenure's indexer.
#[derive(Default)]
pub(crate) struct IndexQueue {
    changed: Mutex<BTreeSet<ThreadId>>,
    searches: Mutex<Vec<(CompanyId, oneshot::Sender<bool>)>>,
    round_began: Mutex<Option<Instant>>,
    searched: Notify,
}

impl IndexQueue {
    pub fn push(&self, thread_id: ThreadId) {
        self.changed.lock().insert(thread_id);
    }

    /// Whether the index has everything of a company that was acknowledged before this call.
    pub async fn cover(&self, company_id: &CompanyId) -> bool {
        let (sender, complete) = oneshot::channel();
        {
            let mut searches = self.searches.lock();
            searches.retain(|(id, it)| id != company_id || !it.is_closed());
            searches.push((company_id.clone(), sender));
        }
        self.searched.notify_one();
        let began = self.round_began.lock().unwrap_or_else(Instant::now);
        matches!(timeout_at(began + WAIT_MAX, complete).await, Ok(Ok(true)))
    }
}

struct Indexer {
    port: Port,
    /// For each company of the cell, the lengths of the files that were compared. Any other length has the day compared again.
    lens: BTreeMap<CompanyId, BTreeMap<i64, u64>>,
    /// The days to compare, each with its threads; `None` stands for all.
    due: BTreeMap<i64, Option<BTreeSet<ThreadId>>>,
    /// The threads that this round could not read.
    unread: BTreeMap<ThreadId, CompanyId>,
    /// Why not.
    failure: Option<String>,
}

/// Never returns.
pub(crate) async fn fill(port: Port) {
    if !port.content().is_configured() {
        return std::future::pending().await;
    }
    let (lens, due, unread, failure) = Default::default();
    let mut indexer = Indexer { port: port.clone(), lens, due, unread, failure };
    let (queue, mut failing) = (port.index_queue(), false);
    loop {
        *queue.round_began.lock() = Some(Instant::now());
        let searches = take(&mut *queue.searches.lock());
        let searched = searches.iter().map(|it| it.0.clone()).collect();
        let round = Box::pin(indexer.round(searched)).await;
        *queue.round_began.lock() = None;
        for (company_id, complete) in searches {
            let all_read = indexer.due.is_empty() && !indexer.unread.values().any(|it| *it == company_id);
            complete.send(round.is_ok() && all_read).ok();
        }
        let failure = round.err().map(|it| it.message().to_owned()).or(indexer.failure.take());
        if let (Some(reason), false) = (&failure, std::mem::replace(&mut failing, failure.is_some())) {
            tracing::warn!(cell = %port.cell(), reason, "could not add threads to the search index; it is tried again");
        }
        timeout(INTERVAL, queue.searched.notified()).await.ok();
    }
}

impl Indexer {
    async fn round(&mut self, searched: BTreeSet<CompanyId>) -> Result<(), Status> {
        self.follow_companies().await?;
        for company_id in searched {
            self.check_files(company_id).await?;
        }
        let mut changed = take(&mut *self.port.index_queue().changed.lock());
        changed.extend(take(&mut self.unread).into_keys());
        let mut refreshed_at = Instant::now();
        loop {
            for thread_id in take(&mut changed) {
                let due = self.due.entry(day_of(thread_id.as_str())).or_insert(Some(BTreeSet::new()));
                if let Some(thread_ids) = due {
                    thread_ids.insert(thread_id);
                }
            }
            let Some((day, thread_ids)) = self.due.pop_last() else { return Ok(()) };
            let updated = Box::pin(self.update_day(day, thread_ids)).await;
            if updated.is_err() || self.unread.len() > UNREAD_COUNT_MAX {
                self.due.insert(day, None);
                return updated;
            }
            // New messages do not wait until the whole history is indexed.
            if refreshed_at.elapsed() > INTERVAL {
                tracing::info!(cell = %self.port.cell(), days_left = self.due.len(), "building the search index of threads");
                (changed, refreshed_at) =
                    (take(&mut *self.port.index_queue().changed.lock()), Instant::now());
            }
        }
    }

    /// Makes every day due when the cell has got a company.
    async fn follow_companies(&mut self) -> Result<(), Status> {
        let port = self.port.clone();
        let mut here: BTreeSet<CompanyId> = port.moves(|moves| {
            moves
                .directory
                .last_companies(moves.now)
                .map(|it| &it.company_id)
                .filter(|it| moves.serves(it))
                .cloned()
                .collect()
        })?;
        self.lens.retain(|it, _| here.remove(it));
        if !here.is_empty() {
            let days = blocking(move || Ok(port.read(days_with_threads)?)).await?;
            self.due.extend(days.into_iter().map(|day| (day, None)));
        }
        for company_id in here {
            self.lens.insert(company_id.clone(), BTreeMap::new());
            self.check_files(company_id).await?;
        }
        Ok(())
    }

    /// Makes the days due whose files an erasure or an operator has changed.
    async fn check_files(&mut self, company_id: CompanyId) -> Result<(), Status> {
        let Some(known) = self.lens.get(&company_id) else { return Ok(()) };
        let context = Arc::clone(self.port.context());
        let found = blocking(move || Ok(context.search_index.day_lens(&company_id)?)).await?;
        let differs = |day: &&i64| known.get(day).unwrap_or(&0) != found.get(day).unwrap_or(&0);
        self.due.extend(known.keys().chain(found.keys()).filter(differs).map(|day| (*day, None)));
        Ok(())
    }

    async fn update_day(&mut self, day: i64, thread_ids: Option<BTreeSet<ThreadId>>) -> Result<(), Status> {
        let (port, whole) = (self.port.clone(), thread_ids.is_none());
        let threads = blocking(move || {
            Ok(port.read(|index| match thread_ids {
                Some(ids) => ids.iter().filter_map(|it| index.thread(it)).collect(),
                None => index.threads_between(&first_name(day), &first_name(day + 1)),
            })?)
        });
        let mut by_company: BTreeMap<CompanyId, Vec<ThreadRecord>> =
            self.lens.keys().filter(|_| whole).map(|it| (it.clone(), Vec::new())).collect();
        for thread in threads.await? {
            if self.lens.contains_key(&thread.company_id) {
                by_company.entry(thread.company_id.clone()).or_default().push(thread);
            }
        }
        for (company_id, threads) in by_company {
            let (port, id) = (self.port.clone(), company_id.clone());
            let file = blocking(move || compare(&port, &id, day, threads, whole)).await?;
            let added_len = Box::pin(self.add(&company_id, day, &file.incomplete)).await?;
            let len = file.len - file.removed_len + added_len;
            let known_len = self.lens.entry(company_id).or_default().insert(day, len).unwrap_or(0);
            if !whole && known_len != file.len {
                self.due.insert(day, None);
            }
        }
        Ok(())
    }

    /// Returns the length of the new entries.
    async fn add(
        &mut self,
        company_id: &CompanyId,
        day: i64,
        threads: &[(ThreadRecord, IndexedThread)],
    ) -> Result<u64, Status> {
        let (port, mut added_len) = (&self.port, 0);
        for batch in threads.chunks(BATCH_LEN) {
            if self.unread.len() > UNREAD_COUNT_MAX {
                break;
            }
            let erasures = port.content().erasures().await?.erasures();
            let (mut reads, mut entries) = (Vec::new(), Vec::new());
            for (thread, indexed) in batch {
                reads.push(Box::pin(
                    ThreadReader { port, thread, erasures: &erasures }.missing_entries(indexed),
                ));
            }
            for (read, (thread, _)) in join_all(reads).await.into_iter().zip(batch) {
                match read {
                    Ok(more) => entries.extend(more),
                    Err(error) => {
                        self.unread.insert(thread.thread_id.clone(), company_id.clone());
                        self.failure = Some(error.to_string());
                    }
                }
            }
            let (context, company_id, erasure_count) =
                (Arc::clone(port.context()), company_id.clone(), erasures.len());
            let added = blocking(move || {
                // An erasure that came during the reads may have cleaned this file already.
                let mut current = false;
                context.search_index.add(&company_id, period_of(day).start, &entries, || {
                    current = context.platform.keys.erasures().len() == erasure_count;
                    current
                })?;
                Ok(current.then_some(entries.len() as u64))
            });
            match added.await? {
                Some(len) => added_len += len,
                None => self.due.extend([(day, None)]),
            }
        }
        Ok(added_len)
    }
}

/// How the ids of a day's first instant begin.
fn first_name(day: i64) -> String {
    time_prefix(Timestamp(period_of(day).start))
}

/// Reads one row for each.
fn days_with_threads(index: Index<'_>) -> Vec<i64> {
    let day_before = |name: &str| Some(day_of(index.thread_before(name)?.thread_id.as_str()));
    std::iter::successors(day_before("~"), |day| day_before(&first_name(*day)).filter(|it| it < day))
        .collect()
}

struct ComparedFile {
    /// The length of its entries before the removal.
    len: u64,
    removed_len: u64,
    incomplete: Vec<(ThreadRecord, IndexedThread)>,
}

/// Removes the outdated entries of some threads from their file; with `whole`, also those of all other threads. Blocks.
fn compare(
    port: &Port,
    company_id: &CompanyId,
    day: i64,
    threads: Vec<ThreadRecord>,
    whole: bool,
) -> Result<ComparedFile, Status> {
    let mut indexed: BTreeMap<Vec<u8>, IndexedThread> =
        threads.iter().map(|it| (it.thread_id.as_str().into(), IndexedThread::default())).collect();
    let files = &port.context().search_index;
    let len = files.scan_day(company_id, day, &mut |entry| {
        let thread_id = split_entry_id(entry.id).0;
        match indexed.get_mut(thread_id) {
            Some(thread) => thread.add(entry),
            None if whole => indexed.entry(thread_id.to_vec()).or_default().add(entry),
            None => {}
        }
    })?;
    let mut incomplete = Vec::new();
    port.read(|index| {
        for thread in threads {
            let id = thread.thread_id.as_str().as_bytes();
            let valid = indexed.get(id).is_some_and(|it| !it.is_outdated(index, &thread));
            let kept = valid.then(|| indexed.remove(id)).flatten().unwrap_or_default();
            if !thread.erased && !kept.is_complete(index, &thread) {
                incomplete.push((thread, kept));
            }
        }
    })?;
    let (removed_len, outdated) = (indexed.values().map(|it| it.byte_count).sum(), indexed);
    if removed_len > 0 {
        files.remove(company_id, period_of(day), |it| outdated.contains_key(split_entry_id(it.id).0))?;
    }
    Ok(ComparedFile { len, removed_len, incomplete })
}
