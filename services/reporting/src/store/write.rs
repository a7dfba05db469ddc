//! Writes checkpoints: open contacts as they are, and closed ones into their chunks.

use std::collections::BTreeMap;

use prost::Message;
use redb::{Durability, ReadableTable, WriteTransaction};
use trunkline_model::kernel::{SetHash, saved};
use trunkline_model::vocabulary::{AgentId, ContactId, Timestamp};
use trunkline_reporting_rules::{Quarter, Quarters};
use trunkline_runtime_host::database::Schema as _;
use trunkline_work::ContactState;

use super::audio_quality::{self, AudioQuarters};
use super::chunks::{Chunks, forget_lines};
use super::tables::{
    CLOSED, ChunkKey, INCOMPLETE_KEY, MARKS, META, NAMES, NUMBER_KEY, OPEN, OPEN_WORK, QUARTERS, REBUILT_KEY,
    SHEETS, TAKEN_OUT_KEY, VOICEMAILS,
};
use super::{DatabaseError, ReportSchema, Store, bad_row, failed};
use crate::book::Partition;
use crate::rows::{
    FolderRow, PlaceRow, QuarterRow, SheetRow, StoredContact, Story, WatermarkRow, seal, unseal,
};

/// What changed since the last checkpoint.
#[derive(Default)]
pub struct Checkpoint {
    pub number: u64,
    pub incomplete: bool,
    /// Contacts that stay in memory.
    pub open: Vec<(ContactId, StoredContact)>,
    /// Finished contacts that are evicted. Each has a record.
    pub closed: Vec<(ContactId, StoredContact)>,
    /// Contacts that came back into memory and are still among the closed ones of the store.
    pub recalled: BTreeMap<ContactId, Recalled>,
    /// Work for contacts that never appeared.
    pub orphans: Vec<(ContactId, StoredContact)>,
    /// Records from other logs about contacts that were already evicted.
    pub late: Vec<(ContactId, Story)>,
    pub sheets: Vec<(AgentId, SheetRow)>,
    /// What the fold of work holds of contacts; `None` for those that it has dropped.
    pub open_work: Vec<(ContactId, Option<ContactState>)>,
    pub quarters: Quarters,
    pub audio: AudioQuarters,
    /// How far each log was read.
    pub marks: Vec<(Partition, WatermarkRow)>,
}

/// The stored form of a contact that was evicted and reloaded.
#[derive(Debug, Clone)]
pub struct Recalled {
    pub folder: StoredContact,
    pub place: PlaceRow,
}

#[derive(Debug, Clone, Copy, Default)]
pub struct Digest {
    pub record: SetHash,
    pub work: SetHash,
}

impl Digest {
    fn of(contact_id: &ContactId, folder: &StoredContact) -> Self {
        let mut record = SetHash::default();
        folder.record.iter().for_each(|it| record.add(&it.state_hash()));
        Self { record, work: folder.work.digest(contact_id) }
    }
}

#[derive(Debug, Default)]
pub struct Applied {
    /// The contacts of `late` that are in the store.
    pub late: Vec<ContactId>,
    /// The digest of each closed contact, in their order.
    pub closed: Vec<Digest>,
    /// The digest of each orphan, in their order.
    pub orphans: Vec<Digest>,
}

/// The digests of the evicted data.
#[derive(Clone, PartialEq, Message)]
pub(super) struct TakenOutRow {
    #[prost(uint64, repeated, tag = "1")]
    pub contacts: Vec<u64>,
    #[prost(uint64, repeated, tag = "2")]
    pub work: Vec<u64>,
}

pub(super) fn set_hash(numbers: &[u64]) -> SetHash {
    SetHash::from_numbers(numbers.try_into().unwrap_or_default())
}

impl Store {
    /// Writes a checkpoint atomically, unless the store has it or a later one. Blocks.
    ///
    /// # Errors
    /// When the database fails. The store then has all of the checkpoint or nothing.
    pub fn apply(&self, checkpoint: &Checkpoint) -> Result<Applied, DatabaseError> {
        let digests = |folders: &[(ContactId, StoredContact)]| {
            folders.iter().map(|(contact_id, folder)| Digest::of(contact_id, folder)).collect()
        };
        let (closed, orphans) = (digests(&checkpoint.closed), digests(&checkpoint.orphans));
        let mut applied = Applied { late: Vec::new(), closed, orphans };
        let mut write = self.file.db()?.begin_write().map_err(failed("write"))?;
        write.set_durability(Durability::Immediate).map_err(failed("write"))?;
        // Else a process that was killed reads the whole file at its next start.
        write.set_quick_repair(true);
        // Chunks, booked time, audio quality and digests are added to, so a second write would count everything twice.
        let is_new =
            stored_number(&write.open_table(META).map_err(failed("read"))?)? < Some(checkpoint.number);
        let mut name_count = None;
        if is_new {
            reopen(&write, checkpoint)?;
            self.close_and_open(&write, checkpoint, &mut applied)?;
            add_taken_out(&write, checkpoint, &applied)?;
            audio_quality::add(&write, &checkpoint.audio)?;
            name_count = Some(self.note(&write, checkpoint)?);
        }
        applied.late = closed_among_late(&write, checkpoint)?;
        write.commit().map_err(failed("write"))?;
        if let Some(count) = name_count {
            self.names.saved(count);
        }
        Ok(applied)
    }

    /// Records that this store replaces one from which figures may have been published until `at`. Blocks.
    pub fn mark_rebuilt(&self, at: Timestamp) -> Result<(), DatabaseError> {
        self.file.write(|write| {
            let mut meta = write.open_table(META).map_err(failed("write"))?;
            meta.insert(REBUILT_KEY, at.0.to_le_bytes().as_slice()).map_err(failed("write"))?;
            Ok(())
        })?;
        self.file.sync()
    }

    /// Writes what is known of contacts.
    fn close_and_open(
        &self,
        write: &WriteTransaction,
        it: &Checkpoint,
        applied: &mut Applied,
    ) -> Result<(), DatabaseError> {
        let mut open = write.open_table(OPEN).map_err(failed("write"))?;
        let mut closed = write.open_table(CLOSED).map_err(failed("write"))?;
        for (contact_id, folder) in &it.open {
            let row = seal(&FolderRow::from(folder));
            open.insert(contact_id.as_str(), row.as_slice()).map_err(failed("write"))?;
        }
        if !it.closed.is_empty() {
            let mut voicemails = write.open_table(VOICEMAILS).map_err(failed("write"))?;
            let mut chunks = Chunks::open(write)?;
            for ((contact_id, folder), digest) in it.closed.iter().zip(&mut applied.closed) {
                let Some(record) = &folder.record else { continue };
                let key = contact_id.as_str();
                open.remove(key).map_err(failed("write"))?;
                if closed.get(key).map_err(failed("read"))?.is_some() {
                    // It was not reloaded, so this copy comes from repeated facts.
                    *digest = Digest::default();
                    continue;
                }
                let place = chunks.add(&self.names, folder, record)?;
                let row = FolderRow::from(folder).at(Some(place));
                closed.insert(key, seal(&row).as_slice()).map_err(failed("write"))?;
                if let Some(voicemail) = &record.voicemail {
                    let key = (place.company, voicemail.left_at.0, key);
                    voicemails.insert(key, ()).map_err(failed("write"))?;
                }
            }
            chunks.save()?;
        }
        for (contact_id, _) in &it.orphans {
            open.remove(contact_id.as_str()).map_err(failed("write"))?;
        }
        for (contact_id, story) in &it.late {
            let row = closed.get(contact_id.as_str()).map_err(failed("read"))?.map(|it| it.value().to_vec());
            let Some(row) = row else { continue };
            let row: FolderRow = unseal(&row).map_err(bad_row(contact_id))?;
            let place = row.place;
            let mut folder = StoredContact::try_from(row).map_err(bad_row(contact_id))?;
            folder.story.extend(story.iter().map(|(chapter, before)| (*chapter, *before)));
            let row = FolderRow::from(&folder).at(place);
            closed.insert(contact_id.as_str(), seal(&row).as_slice()).map_err(failed("write"))?;
            open.remove(contact_id.as_str()).map_err(failed("write"))?;
        }
        Ok(())
    }

    /// Writes the agents' work, the logs' read positions and new names; returns the total number of names.
    fn note(&self, write: &WriteTransaction, it: &Checkpoint) -> Result<usize, DatabaseError> {
        let mut sheets = write.open_table(SHEETS).map_err(failed("write"))?;
        for (agent_id, sheet) in &it.sheets {
            sheets.insert(agent_id.as_str(), seal(sheet).as_slice()).map_err(failed("write"))?;
        }
        let mut open_work = write.open_table(OPEN_WORK).map_err(failed("write"))?;
        for (contact_id, state) in &it.open_work {
            match state.as_ref().map(|it| ReportSchema::seal(&saved(it))) {
                Some(row) => open_work.insert(contact_id.as_str(), row.as_slice()),
                None => open_work.remove(contact_id.as_str()),
            }
            .map_err(failed("write"))?;
        }
        let mut quarters = write.open_table(QUARTERS).map_err(failed("write"))?;
        for ((at, agent_id), added) in &it.quarters {
            let key = (at.0, agent_id.as_str());
            let before = quarters.get(key).map_err(failed("read"))?.map(|it| it.value().to_vec());
            let mut quarter = match before {
                Some(row) => {
                    unseal::<QuarterRow>(&row).and_then(Quarter::try_from).map_err(bad_row(agent_id))?
                }
                None => Quarter::default(),
            };
            quarter.merge_with_spans(added);
            quarters.insert(key, seal(&QuarterRow::from(&quarter)).as_slice()).map_err(failed("write"))?;
        }
        let mut marks = write.open_table(MARKS).map_err(failed("write"))?;
        for ((log, cell), mark) in &it.marks {
            let key = format!("{log}/{cell}");
            marks.insert(key.as_str(), seal(mark).as_slice()).map_err(failed("write"))?;
        }
        let mut meta = write.open_table(META).map_err(failed("write"))?;
        meta.insert(NUMBER_KEY, it.number.to_le_bytes().as_slice()).map_err(failed("write"))?;
        if it.incomplete { meta.insert(INCOMPLETE_KEY, [].as_slice()) } else { meta.remove(INCOMPLETE_KEY) }
            .map_err(failed("write"))?;
        let mut names = write.open_table(NAMES).map_err(failed("write"))?;
        self.names.save(&mut names)
    }
}

pub(super) fn stored_number(
    meta: &impl ReadableTable<&'static str, &'static [u8]>,
) -> Result<Option<u64>, DatabaseError> {
    let number = meta.get(NUMBER_KEY).map_err(failed("read"))?;
    Ok(number.and_then(|it| it.value().try_into().ok()).map(u64::from_le_bytes))
}

fn closed_among_late(write: &WriteTransaction, it: &Checkpoint) -> Result<Vec<ContactId>, DatabaseError> {
    let (closed, mut found) = (write.open_table(CLOSED).map_err(failed("read"))?, Vec::new());
    for (contact_id, _) in &it.late {
        if closed.get(contact_id.as_str()).map_err(failed("read"))?.is_some() {
            found.push(contact_id.clone());
        }
    }
    Ok(found)
}

/// Removes the reloaded contacts from the closed ones.
fn reopen(write: &WriteTransaction, it: &Checkpoint) -> Result<(), DatabaseError> {
    let mut gone: BTreeMap<ChunkKey, Vec<u32>> = BTreeMap::new();
    if !it.recalled.is_empty() {
        let mut closed = write.open_table(CLOSED).map_err(failed("write"))?;
        let mut voicemails = write.open_table(VOICEMAILS).map_err(failed("write"))?;
        for (contact_id, Recalled { folder, place }) in &it.recalled {
            let key = contact_id.as_str();
            closed.remove(key).map_err(failed("write"))?;
            gone.entry((place.company, place.day, place.chunk)).or_default().push(place.line);
            if let Some(voicemail) = folder.record.as_ref().and_then(|it| it.voicemail.as_ref()) {
                let key = (place.company, voicemail.left_at.0, key);
                voicemails.remove(key).map_err(failed("write"))?;
            }
        }
    }
    gone.into_iter().try_for_each(|(key, lines)| forget_lines(write, key, &lines))
}

/// Updates the stored digests for evicted and reloaded contacts.
fn add_taken_out(write: &WriteTransaction, it: &Checkpoint, applied: &Applied) -> Result<(), DatabaseError> {
    if it.closed.is_empty() && it.orphans.is_empty() && it.recalled.is_empty() {
        return Ok(());
    }
    let mut meta = write.open_table(META).map_err(failed("write"))?;
    let before = meta.get(TAKEN_OUT_KEY).map_err(failed("read"))?.map(|it| it.value().to_vec());
    let before = match before {
        Some(row) => unseal::<TakenOutRow>(&row).map_err(bad_row(TAKEN_OUT_KEY))?,
        None => TakenOutRow::default(),
    };
    let (mut contacts, mut work) = (set_hash(&before.contacts), set_hash(&before.work));
    for digest in applied.closed.iter().chain(&applied.orphans) {
        contacts.merge(&digest.record);
        work.merge(&digest.work);
    }
    for (contact_id, recalled) in &it.recalled {
        let digest = Digest::of(contact_id, &recalled.folder);
        contacts.split(&digest.record);
        work.split(&digest.work);
    }
    let after = TakenOutRow { contacts: contacts.to_numbers().to_vec(), work: work.to_numbers().to_vec() };
    meta.insert(TAKEN_OUT_KEY, seal(&after).as_slice()).map_err(failed("write"))?;
    Ok(())
}
