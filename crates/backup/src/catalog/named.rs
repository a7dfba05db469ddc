//! The files that the logs name, by shard.

use std::collections::{BTreeMap, BTreeSet};
use std::io;

use serde::{Deserialize, Serialize};
use trunkline_model::facts::quality::QualityFact;
use trunkline_model::facts::{ContactFact, Recorded, ThreadFact};
use trunkline_model::stores::{KeyPath, MessagePath, RecordingPath, THREADS, VOICEMAIL, message_part};
use trunkline_model::vocabulary::{Cell, ContactId, Epoch, Position, RecordingEnd, Timestamp};
use trunkline_proto::convert::WireFact;
use trunkline_runtime::command::Failure;
use trunkline_runtime_log::archive::RecoveryPoint;
use trunkline_runtime_log::facts::FactReader;
use trunkline_runtime_log::{FenceState, LaneState, ReadFrom, SharedLog};
use trunkline_spill::Spill;

use super::shard::Shard;
use crate::failed;
use crate::progress::Progress;
use crate::stores::StoreName;

/// The first character of a note says its kind.
const FILE: char = 'f';
const ERASED_THREAD: char = 'e';
const MASKED: char = 'm';
/// Something may have changed that no fact names.
const TOUCHED: char = 't';

/// What the logs say about the files of a shard. Add fields only with a default.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct NamedFiles {
    /// The [`crate::inventory::pattern`] of each file, with the time of its fact in Unix ms.
    pub files: BTreeMap<String, i64>,
    pub erased_threads: BTreeSet<String>,
    /// When the card numbers of a recording were masked, by its pattern.
    pub masked_at_ms: BTreeMap<String, i64>,
}

/// How far the logs are read. Add fields only with a default.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct LogsRead {
    /// By `<log>/<cell>`.
    partitions: BTreeMap<String, PartitionRead>,
    /// The company of each contact that is being recorded.
    recorded: BTreeMap<String, String>,
}

#[derive(Debug, Clone, Default, Serialize, Deserialize)]
struct PartitionRead {
    position: u64,
    /// The epoch and the sequence of each.
    lanes: BTreeMap<String, (u64, u64)>,
}

/// What the facts after a [`LogsRead`] say about files.
#[derive(Default)]
pub(crate) struct LogNotes {
    notes: Spill<(StoreName, Shard), (String, String)>,
    pub read: LogsRead,
    /// Leaves out the recordings, where they lie on the media nodes.
    pub without_recordings: bool,
    /// Leaves out the files that facts after this point name. It has no ends in the backup of an earlier release.
    pub until: RecoveryPoint,
    beyond: bool,
}

fn recording_pattern(company: &str, contact_id: &ContactId, suffix: &str) -> String {
    RecordingPath { company, day: "*", contact: contact_id.as_str(), suffix }.to_string()
}

impl LogNotes {
    pub fn after(read: LogsRead) -> Self {
        Self { read, ..Self::default() }
    }

    /// Reads on to the present ends.
    pub async fn read_on(&mut self, log: &SharedLog) -> Result<(), Failure> {
        self.read_log(log, Self::fold_thread).await?;
        if !self.without_recordings {
            self.read_log(log, Self::fold_contact).await?;
            self.read_log(log, Self::fold_quality).await?;
        }
        Ok(())
    }

    async fn read_log<F: WireFact>(
        &mut self,
        log: &SharedLog,
        fold: impl Fn(&mut Self, Recorded<F>) -> io::Result<()>,
    ) -> Result<(), Failure> {
        let mut progress = Progress::default();
        for cell in (0..log.cell_count()).map(Cell) {
            let key = format!("{}/{cell}", F::LOG);
            let known = self.read.partitions.get(&key);
            let end = log.end(F::LOG, cell).await.map_err(failed)?;
            let Some(end) = end.filter(|end| known.is_none_or(|it| it.position < end.0)) else { continue };
            let reader = match known {
                Some(PartitionRead { position, lanes }) => {
                    let state = |&(epoch, sequence)| LaneState { epoch: Epoch(epoch), sequence };
                    let fence =
                        FenceState::from_lanes(lanes.iter().map(|(lane, it)| (lane.clone(), state(it))));
                    FactReader::<F>::open_at(log, cell, Position(*position), fence).await
                }
                None => FactReader::<F>::open(log, cell, ReadFrom::Start).await,
            };
            let mut reader = reader.map_err(failed)?;
            let last = self.until.ends.iter().find(|it| it.log == F::LOG.as_str() && it.cell == cell.0);
            let last = last.map(|it| Position(it.position));
            while let Some(record) = reader.next_to(end).await.map_err(failed)? {
                self.beyond = !self.until.ends.is_empty() && Some(record.position) > last;
                progress.say(|| format!("read {key} up to {} of {end}", record.position));
                record.outcome.facts.into_iter().try_for_each(|it| fold(self, it))?;
            }
            let lanes = reader.fence().lanes().map(|(lane, it)| (lane.to_owned(), (it.epoch.0, it.sequence)));
            self.read.partitions.insert(key, PartitionRead { position: end.0, lanes: lanes.collect() });
        }
        Ok(())
    }

    /// `owner` is the contact or the thread.
    fn note(
        &mut self,
        store: StoreName,
        owner: &str,
        (kind, text): (char, &str),
        at: Timestamp,
    ) -> io::Result<()> {
        if kind == FILE && self.beyond {
            return Ok(());
        }
        self.notes.push((store, Shard::of_owner(owner)), &(format!("{kind}{text}"), at.0.to_string()))
    }

    fn fold_contact(&mut self, recorded: Recorded<ContactFact>) -> io::Result<()> {
        let (contact_id, name) = match recorded.fact {
            ContactFact::RecordingStarted { contact_id, company_id, .. } => {
                self.read.recorded.insert(contact_id.to_string(), company_id.to_string());
                return Ok(());
            }
            ContactFact::RecordingEnded { contact_id, recording, reason, .. } => {
                // A lost node or a failing disk may have left no file.
                let company = self.read.recorded.remove(contact_id.as_str());
                let company =
                    company.filter(|_| matches!(reason, RecordingEnd::Over | RecordingEnd::Stopped));
                let name = company.map(|it| recording_pattern(&it, &contact_id, &recording.to_string()));
                (contact_id, name)
            }
            ContactFact::VoicemailLeft { contact_id, company_id, byte_count: 1.., .. } => {
                let name = recording_pattern(company_id.as_str(), &contact_id, VOICEMAIL);
                (contact_id, Some(name))
            }
            ContactFact::ContactEnded { contact_id, .. } => {
                match self.read.recorded.remove(contact_id.as_str()) {
                    Some(_) => (contact_id, None),
                    None => return Ok(()),
                }
            }
            _ => return Ok(()),
        };
        let note = name.as_deref().map_or((TOUCHED, ""), |it| (FILE, it));
        self.note(StoreName::Recordings, contact_id.as_str(), note, recorded.meta.occurred_at)
    }

    fn fold_quality(&mut self, recorded: Recorded<QualityFact>) -> io::Result<()> {
        let (contact_id, masked) = match recorded.fact {
            QualityFact::TranscriptStored {
                company_id, contact_id, recording, masked_count: 1.., ..
            } => {
                let name = recording_pattern(company_id.as_str(), &contact_id, &recording.to_string());
                (contact_id, Some(name))
            }
            QualityFact::TranscriptStored { contact_id, .. }
            | QualityFact::RecordingAnalysed { contact_id, .. } => (contact_id, None),
            _ => return Ok(()),
        };
        let note = masked.as_deref().map_or((TOUCHED, ""), |it| (MASKED, it));
        self.note(StoreName::Recordings, contact_id.as_str(), note, recorded.meta.occurred_at)
    }

    fn fold_thread(&mut self, recorded: Recorded<ThreadFact>) -> io::Result<()> {
        let at = recorded.meta.occurred_at;
        let (thread_id, company_id, objects): (_, _, Vec<String>) = match recorded.fact {
            ThreadFact::MessageAdded { thread_id, company_id, message_id, file_count, .. } => {
                let parts = (0..file_count).map(|place| message_part(&message_id, place));
                (thread_id, company_id, parts.chain([message_id.to_string()]).collect())
            }
            ThreadFact::CaseChanged { thread_id, company_id, content_id, .. } => {
                (thread_id, company_id, vec![content_id.to_string()])
            }
            ThreadFact::ThreadErased { thread_id, .. } => {
                let note =
                    |store| self.note(store, thread_id.as_str(), (ERASED_THREAD, thread_id.as_str()), at);
                return [StoreName::Keys, StoreName::Messages].into_iter().try_for_each(note);
            }
            _ => return Ok(()),
        };
        let (company, thread) = (company_id.as_str(), thread_id.as_str());
        let key = KeyPath::Named { company, kind: THREADS, id: thread }.to_string();
        self.note(StoreName::Keys, thread, (FILE, &key), at)?;
        objects.iter().try_for_each(|object| {
            let path = MessagePath::Thread { company, thread, object }.to_string();
            self.note(StoreName::Messages, thread, (FILE, &path), at)
        })
    }

    pub fn shards(&self, store: StoreName) -> impl Iterator<Item = Shard> {
        self.notes.keys().filter(move |it| it.0 == store).map(|it| it.1)
    }

    pub fn count(&self, store: StoreName, shard: Shard) -> usize {
        self.notes.count((store, shard))
    }

    /// A repeat changes nothing.
    pub fn apply(&self, store: StoreName, shard: Shard, named: &mut NamedFiles) -> io::Result<()> {
        for (mut text, at) in self.notes.get((store, shard))? {
            let at_ms = at.parse().unwrap_or_default();
            match text.remove(0) {
                FILE => drop(named.files.insert(text, at_ms)),
                ERASED_THREAD => drop(named.erased_threads.insert(text)),
                MASKED => drop(named.masked_at_ms.insert(text, at_ms)),
                _ => {}
            }
        }
        Ok(())
    }
}
