//! The book: the in-memory state of a cell's reports. It holds the folds of everything in progress, the position reached in each partition,
//! and the log positions of these contacts' facts. Finished contacts are in the store.

mod folded;

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use trunkline_model::facts::Delivered;
use trunkline_model::vocabulary::{AgentId, Cell, ContactId, LogName, Millis, Position, Timestamp};
use trunkline_reporting_rules::{AudioPeer, AudioTotals, ContactRecord, ContactWork, Quarter, Reporting};
use trunkline_runtime::error_chain;
use trunkline_runtime_log::FenceState;
use trunkline_work::AgentState;

pub use self::folded::Folded;
use crate::desks::Desks;
use crate::rows::{RecordRef, SheetRow, StoredContact, Story, WatermarkRow};
use crate::store::{Applied, AudioQuarters, Checkpoint, DatabaseError, Recalled, Store, StoreSnapshot};

pub type Partition = (LogName, Cell);

/// An ended contact is evicted once all logs are this far past its end. Until then they may still have facts about it.
const CLOSED_AFTER: Millis = Millis::from_secs(30);
/// Contacts are evicted in batches at this interval of event time, because each eviction rewrites the last chunk of each company
/// and day.
const CLOSED_EVERY: Millis = Millis::from_secs(60);
/// Work for a contact that never appeared is dropped after this much event time.
const ORPHANED_AFTER: Millis = Millis::from_secs(3_600);
/// The most contacts that one checkpoint evicts; the book is locked meanwhile.
const CLOSED_COUNT_MAX: usize = 2_000;
/// The most agent quarter-hours in memory before a fold that is catching up waits for a checkpoint. Years of them are read in
/// seconds, and each needs almost a kilobyte.
const QUARTER_COUNT_MAX: usize = 10_000;
/// The same limit for changed contacts. Billing's facts are read far faster than the rows of their contacts are rewritten.
pub(crate) const CHANGED_COUNT_MAX: usize = 20_000;

/// How far one partition was folded.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Watermark {
    /// The last record read.
    pub position: Position,
    /// The reader's fencing state there.
    pub fence: FenceState,
    /// When the newest fact happened; `None` when no record had one.
    pub newest_at: Option<Timestamp>,
    pub fact_count: u64,
    /// Whether an earlier release read it only for timesheets, under `reporting.cells`.
    pub foreign: bool,
}

/// Everything in memory. Folds, watermarks and stories change together, under one lock, and are stored together.
#[derive(Default)]
pub struct ReportState {
    /// Without definitions, which all cells share.
    pub reporting: Reporting,
    /// The present contacts of each agent.
    pub desks: Desks,
    pub watermarks: BTreeMap<Partition, Watermark>,
    /// Of each contact in memory: its records, each with the one before it in its partition that counts.
    pub stories: BTreeMap<ContactId, Story>,
    /// Contacts that ended, by the time of their end.
    ended: BTreeSet<(Timestamp, ContactId)>,
    /// Contacts that a checkpoint is evicting. Once it is stored they are counted from the store, although they are still in
    /// memory.
    closing: BTreeSet<ContactId>,
    /// Contacts reloaded into memory. They are counted from memory, although the store also has them until the next checkpoint.
    recalled: BTreeMap<ContactId, Recalled>,
    /// A negative cache of contacts that the store did not have. Only a checkpoint can add them to the store, so it clears this
    /// set.
    strangers: BTreeSet<ContactId>,
    /// Partitions that have not reached the end that they had at the start.
    behind: BTreeSet<Partition>,
    /// Whether its store began empty, and the logs with figures have never been read to their ends.
    pub incomplete: bool,
    /// Those of them that this process has yet to read so far. Unlike `behind`, it keeps one that cannot be read.
    unread: BTreeSet<Partition>,
    /// The audio quality of the legs since the last checkpoint.
    audio: AudioQuarters,
    /// The checkpoint that is being written. A failed write may have reached the disk, so it is repeated unchanged.
    pending: Option<Arc<Checkpoint>>,
    checkpoint_number: u64,
    /// Whether the last checkpoint hit the eviction limit, so that the next one has work at once.
    pub crowded: bool,
    /// Whether the pending checkpoint could not be stored.
    pub refused: bool,
    /// When its store replaced another one.
    pub rebuilt_at: Option<Timestamp>,
    changed: Changed,
    store: Option<Store>,
}

/// The keys of everything that the next checkpoint must write.
#[derive(Debug, Default)]
struct Changed {
    contacts: BTreeSet<ContactId>,
    /// Contacts in the fold of work.
    open_work: BTreeSet<ContactId>,
    agents: BTreeSet<AgentId>,
    partitions: BTreeSet<Partition>,
}

impl ReportState {
    pub fn new(store: Option<Store>) -> Self {
        Self { store, ..Self::default() }
    }

    /// How many records were read, over all logs. Ten facts count as one at least, because a record of an import has hundreds.
    pub fn record_count(&self) -> u64 {
        self.watermarks.values().map(|mark| (mark.position.0 + 1).max(mark.fact_count / 10)).sum()
    }

    /// Applies a record. `fence` is the reader's fencing state after it.
    ///
    /// A record at or below the watermark is a duplicate and changes nothing.
    pub fn take<F: Folded>(&mut self, cell: Cell, delivered: &Delivered<F>, fence: &FenceState) {
        let partition = (F::LOG, cell);
        let watermark = self.watermarks.get(&partition);
        let before = watermark.map(|it| it.position);
        if before.is_some_and(|before| delivered.position <= before) {
            return;
        }
        let mut newest_at = watermark.and_then(|it| it.newest_at);
        let mut fact_count = watermark.map_or(0, |it| it.fact_count);
        for event in &delivered.outcome.facts {
            newest_at = newest_at.max(Some(event.meta.occurred_at));
            fact_count += 1;
            if let Some(contact_id) = event.fact.contact() {
                // The first fact of a stream cannot concern an evicted contact.
                if F::RECALLS && event.meta.sequence > 1 {
                    self.recall(contact_id);
                }
                let chapter = (F::LOG, cell, delivered.position);
                self.stories.entry(contact_id.clone()).or_default().insert(chapter, before);
                self.changed.contacts.insert(contact_id.clone());
            }
        }
        F::fold(self, &delivered.outcome);
        let position = delivered.position;
        self.watermarks.insert(
            partition,
            Watermark { position, fence: fence.clone(), newest_at, fact_count, foreign: false },
        );
        self.changed.partitions.insert(partition);
    }

    /// Whether a log has more than [`trunkline_work::BACKLOG_MAX`] halves of work whose other halves the cell's other log has yet to read.
    /// Returns that other partition.
    pub fn waits_for(&self, (log, cell): Partition) -> Option<Partition> {
        let awaited = self.reporting.agents.fold.backlog(cell).awaited()?;
        let waits = matches!(log, LogName::Contacts | LogName::Agents) && log != awaited;
        Some((awaited, cell)).filter(|it| waits && self.behind.contains(it))
    }

    fn recall(&mut self, contact_id: &ContactId) {
        let Reporting { contacts, agents, .. } = &self.reporting;
        if contacts.get(contact_id).is_some() || !agents.work.of_contact(contact_id).is_empty() {
            return;
        }
        let Some(store) = self.store.as_ref().filter(|_| !self.strangers.contains(contact_id)) else {
            return;
        };
        match store.closed(contact_id) {
            Ok(None) => drop(self.strangers.insert(contact_id.clone())),
            Ok(Some(recalled)) => {
                let folder = recalled.folder.clone();
                self.recalled.insert(contact_id.clone(), recalled);
                if let Some(record) = folder.record {
                    self.ended.extend(record.end.map(|end| (end.at, contact_id.clone())));
                    self.reporting.contacts.put_back(record);
                }
                self.reporting.agents.work.put_back(contact_id, folder.work);
                self.stories.entry(contact_id.clone()).or_default().extend(folder.story);
            }
            Err(error) => {
                let error = error_chain(&error);
                tracing::error!(%contact_id, error, "contact cannot be read from the report store");
            }
        }
    }

    /// Marks these partitions as not caught up yet.
    pub fn follow(&mut self, partitions: impl IntoIterator<Item = Partition>) {
        self.behind = partitions.into_iter().collect();
        self.unread = self
            .behind
            .iter()
            .copied()
            .filter(|it| matches!(it.0, LogName::Contacts | LogName::Agents))
            .collect();
        self.incomplete |= self.watermarks.is_empty();
    }

    pub fn read_to_end(&mut self, partition: Partition) {
        self.caught_up(partition);
        self.unread.remove(&partition);
        if self.unread.is_empty() && std::mem::take(&mut self.incomplete) {
            self.changed.partitions.extend(self.watermarks.keys());
        }
    }

    /// Marks a partition as caught up, or as unreadable for now.
    pub fn caught_up(&mut self, partition: Partition) {
        self.behind.remove(&partition);
    }

    /// Whether a partition has not caught up yet.
    pub fn is_behind(&self) -> bool {
        !self.behind.is_empty()
    }

    /// The event time that the logs with facts about contacts have reached. A log that has caught up does not hold it back.
    fn heard_to(&self) -> Timestamp {
        let newest_at = self.reporting.contacts.newest_at().unwrap_or_default();
        let at = |it: &Partition| self.watermarks.get(it).and_then(|mark| mark.newest_at);
        self.behind.iter().map(|it| at(it).unwrap_or(Timestamp(i64::MIN))).fold(newest_at, Timestamp::min)
    }

    /// Restores a stored contact that belongs in memory.
    pub fn restore(&mut self, contact_id: &ContactId, folder: StoredContact) {
        if let Some(record) = folder.record {
            self.ended.extend(record.end.map(|end| (end.at, contact_id.clone())));
            self.reporting.contacts.restore(record);
        }
        self.reporting.agents.work.restore(contact_id, folder.work);
        self.stories.insert(contact_id.clone(), folder.story);
    }

    /// Continues the numbering after the store's last checkpoint.
    pub fn restore_checkpoint_number(&mut self, number: u64) {
        self.checkpoint_number = number;
    }

    /// `clock` is that of the partition's log in the fold of work.
    pub fn restore_mark(&mut self, partition: Partition, mark: Watermark, clock: Option<Timestamp>) {
        let Reporting { contacts, agents, .. } = &mut self.reporting;
        let mut clocks = agents.fold.clocks(partition.1);
        match partition.0 {
            LogName::Contacts => {
                contacts.restore_newest_at(mark.newest_at);
                clocks.contacts = clock.unwrap_or_default();
            }
            LogName::Agents => {
                agents.restore_newest_at(mark.newest_at);
                clocks.agents = clock.unwrap_or_default();
            }
            _ => {}
        }
        agents.fold.restore_clocks(partition.1, clocks);
        self.watermarks.insert(partition, mark);
    }

    fn clock(&self, (log, cell): Partition) -> Option<Timestamp> {
        let clocks = self.reporting.agents.fold.clocks(cell);
        match log {
            LogName::Contacts => Some(clocks.contacts),
            LogName::Agents => Some(clocks.agents),
            _ => None,
        }
    }

    /// What agents did for a contact in memory, as reports count it.
    pub fn work_of(&self, record: &ContactRecord) -> Cow<'_, ContactWork> {
        self.reporting.agents.work_of(record)
    }

    /// The store that has its history.
    pub fn store(&self) -> Option<&Store> {
        self.store.as_ref()
    }

    pub fn outdated(&self) -> bool {
        self.store.as_ref().is_some_and(|store| store.file.outdated())
    }

    /// Everything that is in memory of a contact, as reports count it.
    pub fn folder(&self, contact_id: &ContactId) -> StoredContact {
        let mut folder = self.stored_form(contact_id);
        if let Some(Cow::Owned(work)) = folder.record.as_ref().map(|it| self.work_of(it)) {
            folder.work = work;
        }
        folder
    }

    /// A contact without the work that is not finished. That is stored with the fold of work.
    fn stored_form(&self, contact_id: &ContactId) -> StoredContact {
        StoredContact {
            record: self.reporting.contacts.get(contact_id).cloned(),
            work: self.reporting.agents.work.of_contact(contact_id).clone(),
            story: self.stories.get(contact_id).cloned().unwrap_or_default(),
        }
    }

    /// The contacts to evict. `finished` says whether a contact's work is finished.
    fn over(&self, finished: impl Fn(&ContactId) -> bool) -> BTreeSet<ContactId> {
        let heard_to = self.heard_to();
        let over = self.ended.iter().take_while(|(ended_at, _)| *ended_at + CLOSED_AFTER <= heard_to);
        let over = over.filter(|(_, contact_id)| finished(contact_id));
        let over: Vec<&(Timestamp, ContactId)> = over.take(CLOSED_COUNT_MAX).collect();
        let due =
            |(ended_at, _): &&(Timestamp, ContactId)| *ended_at + CLOSED_AFTER + CLOSED_EVERY <= heard_to;
        if over.len() < CLOSED_COUNT_MAX && !over.first().is_some_and(due) {
            return BTreeSet::new();
        }
        over.into_iter().map(|(_, contact_id)| contact_id.clone()).collect()
    }

    /// The checkpoint to write: the same one until it is [stored](Self::stored), then what changed since. `None` when nothing did.
    pub fn checkpoint(&mut self) -> Option<Arc<Checkpoint>> {
        if self.pending.is_some() {
            return self.pending.clone();
        }
        let Changed { contacts, open_work, agents, partitions } = std::mem::take(&mut self.changed);
        if partitions.is_empty() && contacts.is_empty() && !self.crowded {
            return None;
        }
        let mut checkpoint = Checkpoint { incomplete: self.incomplete, ..Checkpoint::default() };
        let over = {
            let finished = self.reporting.agents.finished();
            checkpoint.orphans = self.orphans(&finished);
            self.over(&finished)
        };
        self.crowded = over.len() == CLOSED_COUNT_MAX;
        for contact_id in &over {
            let folder = self.stored_form(contact_id);
            if folder.record.is_some() {
                checkpoint.closed.push((contact_id.clone(), folder));
            }
        }
        checkpoint.recalled = std::mem::take(&mut self.recalled);
        for contact_id in contacts.difference(&over) {
            let folder = self.stored_form(contact_id);
            if folder.record.is_none() && folder.work.is_empty() {
                checkpoint.late.push((contact_id.clone(), folder.story.clone()));
            }
            checkpoint.open.push((contact_id.clone(), folder));
        }
        let (sheets, fold) = (self.reporting.agents.sheets(), &self.reporting.agents.fold);
        let signed_out = AgentState::default();
        let sheet = |agent_id: AgentId| {
            let row =
                SheetRow::new(sheets.get(&agent_id)?, fold.agents().get(&agent_id).unwrap_or(&signed_out));
            Some((agent_id, row))
        };
        checkpoint.sheets = agents.into_iter().filter_map(sheet).collect();
        let state = |contact_id: ContactId| {
            let state = fold.contacts().get(&contact_id).cloned();
            (contact_id, state)
        };
        checkpoint.open_work = open_work.into_iter().map(state).collect();
        checkpoint.quarters = self.reporting.agents.take_quarters();
        checkpoint.audio = std::mem::take(&mut self.audio);
        for partition in partitions {
            if let Some(it) = self.watermarks.get(&partition) {
                checkpoint.marks.push((partition, WatermarkRow::new(it, self.clock(partition))));
            }
        }
        self.closing = over;
        self.checkpoint_number += 1;
        checkpoint.number = self.checkpoint_number;
        self.pending = Some(Arc::new(checkpoint));
        self.pending.clone()
    }

    /// The pending checkpoint, unless `past` has it already.
    fn unwritten<'a>(&'a self, past: Option<&StoreSnapshot>) -> Option<&'a Checkpoint> {
        self.pending.as_deref().filter(|it| past.is_none_or(|past| past.checkpoint_number() < it.number))
    }

    /// Booked time that is not in `past`.
    pub fn unstored<'a>(
        &'a self,
        past: Option<&StoreSnapshot>,
    ) -> impl Iterator<Item = (&'a (Timestamp, AgentId), &'a Quarter)> + use<'a> {
        let writing = self.unwritten(past).into_iter().flat_map(|it| &it.quarters);
        self.reporting.agents.quarters().iter().chain(writing)
    }

    /// The audio quality that is not in `past`.
    pub fn unstored_audio<'a>(
        &'a self,
        past: Option<&StoreSnapshot>,
    ) -> impl Iterator<Item = (&'a (Timestamp, AudioPeer), &'a AudioTotals)> + use<'a> {
        self.audio.iter().chain(self.unwritten(past).into_iter().flat_map(|it| &it.audio))
    }

    /// Whether a checkpoint should flush booked time and changed contacts before more are added. While the store cannot be
    /// written, memory has to hold them.
    pub fn is_full(&self) -> bool {
        let at_limit = self.reporting.agents.quarters().len() >= QUARTER_COUNT_MAX
            || self.changed.contacts.len() >= CHANGED_COUNT_MAX;
        at_limit && self.store.is_some() && !self.refused
    }

    /// Work that ended an hour ago for contacts that never appeared.
    fn orphans(&self, finished: impl Fn(&ContactId) -> bool) -> Vec<(ContactId, StoredContact)> {
        let Reporting { contacts, agents, .. } = &self.reporting;
        let newest_at = agents.newest_at().unwrap_or_default();
        // Imported work is old when it is read, and its contact may be in the part of the log that is not read yet.
        let awaited = |(_, cell, _): &RecordRef| self.behind.contains(&(LogName::Contacts, *cell));
        let orphan = |(contact_id, work): &(&ContactId, &ContactWork)| {
            contacts.get(contact_id).is_none()
                && work
                    .offers
                    .values()
                    .all(|it| it.ended_at.is_none_or(|at| at + ORPHANED_AFTER <= newest_at))
                && finished(contact_id)
                && !self.stories.get(*contact_id).is_some_and(|story| story.keys().any(awaited))
        };
        let orphans = agents.work.contacts().filter(orphan).take(CLOSED_COUNT_MAX);
        orphans.map(|(contact_id, _)| (contact_id.clone(), self.stored_form(contact_id))).collect()
    }

    /// What the store holds now, and the contacts in memory that it does not hold.
    pub fn whole(
        &self,
    ) -> Result<(Option<StoreSnapshot>, impl Iterator<Item = &ContactRecord>), DatabaseError> {
        let past = self.store.as_ref().map(Store::past).transpose()?;
        let unwritten = self.unwritten(past.as_ref());
        let here = move |it: &&ContactRecord| unwritten.is_some() || !self.closing.contains(&it.contact_id);
        let recalled = self.recalled.iter().chain(unwritten.into_iter().flat_map(|it| &it.recalled));
        let past = past.map(|it| it.without(recalled));
        Ok((past, self.reporting.contacts.records().filter(here)))
    }

    /// Handles a stored checkpoint: evicts the finished contacts. Does nothing unless it is the pending one.
    pub fn stored(&mut self, checkpoint: &Arc<Checkpoint>, applied: &Applied) {
        if self.pending.take_if(|it| Arc::ptr_eq(it, checkpoint)).is_none() {
            return;
        }
        self.refused = false;
        self.closing.clear();
        self.strangers.clear();
        for ((contact_id, folder), digest) in checkpoint.closed.iter().zip(&applied.closed) {
            if self.changed.contacts.contains(contact_id) {
                // A new fact arrived during the write, so count the contact from memory instead of the store.
                match self.store.as_ref().map(|it| it.closed(contact_id)).transpose() {
                    Ok(found) => {
                        self.recalled.extend(found.flatten().map(|it| (contact_id.clone(), it)));
                    }
                    Err(error) => {
                        let error = error_chain(&error);
                        tracing::error!(%contact_id, error, "contact cannot be taken back from the report store");
                    }
                }
                continue;
            }
            if let Some(end) = folder.record.as_ref().and_then(|it| it.end) {
                self.ended.remove(&(end.at, contact_id.clone()));
            }
            self.reporting.contacts.take_out(contact_id, &digest.record);
            self.reporting.agents.work.take_out(contact_id, &digest.work);
            self.stories.remove(contact_id);
        }
        for ((contact_id, _), digest) in checkpoint.orphans.iter().zip(&applied.orphans) {
            if !self.changed.contacts.contains(contact_id) {
                self.reporting.agents.work.take_out(contact_id, &digest.work);
                self.stories.remove(contact_id);
            }
        }
        for contact_id in applied.late.iter().filter(|it| !self.changed.contacts.contains(it)) {
            self.stories.remove(contact_id);
        }
    }
}
