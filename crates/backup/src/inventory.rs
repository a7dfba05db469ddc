//! What the logs expect in the stores, and what an erasure or retention has removed from them.

use std::collections::{BTreeMap, BTreeSet};

use trunkline_directory_rules::Directory;
use trunkline_model::facts::quality::QualityFact;
use trunkline_model::facts::{ContactFact, DirectoryFact, Recorded, ThreadFact};
use trunkline_model::kernel::Projection as _;
use trunkline_model::stores::{
    KeyPath, MessagePath, NO_COMPANY, RAW_PART, RecordingPath, THREADS, TreeUse, VOICEMAIL, message_part,
};
use trunkline_model::vocabulary::{Cell, CompanyId, ContactId, Millis, RecordingEnd, Timestamp};
use trunkline_proto::convert::WireFact;
use trunkline_runtime::clock::Clock;
use trunkline_runtime::command::Failure;
use trunkline_runtime::id_generator::time_of;
use trunkline_runtime_log::facts::FactReader;
use trunkline_runtime_log::{ReadFrom, SharedLog};

use super::catalog::FileCopy;
use super::erasures::Erasures;
use super::failed;
use super::stores::StoreName;

/// By how much the clock of a backup's machine may be ahead of a service's.
const CLOCK_SKEW_MAX: Millis = Millis::from_secs(300);
/// A finished recording may wait this long on its media node.
pub(super) const UPLOAD_TIME_MAX: Millis = Millis::from_secs(3_600);

/// Reads every fact of a log.
pub(super) async fn each_fact<F: WireFact>(
    log: &SharedLog,
    mut fold: impl FnMut(Recorded<F>),
) -> Result<(), Failure> {
    for cell in (0..log.cell_count()).map(Cell) {
        let mut reader = FactReader::<F>::open(log, cell, ReadFrom::Start).await.map_err(failed)?;
        reader.fold_to_end(|it| it.outcome.facts.into_iter().for_each(&mut fold)).await.map_err(failed)?;
    }
    Ok(())
}

/// The thread of a message's path or of a thread key's.
fn thread_of(store: StoreName, path: &str) -> Option<&str> {
    match (store, KeyPath::parse(path), MessagePath::parse(path)) {
        (StoreName::Keys, Some(KeyPath::Named { kind: THREADS, id, .. }), _) => Some(id),
        (StoreName::Messages, _, Some(MessagePath::Thread { thread, .. })) => Some(thread),
        _ => None,
    }
}

/// A path with `*` for what facts do not say: the revision of a key tree, and the day of a recording.
pub(super) fn pattern(store: StoreName, path: &str) -> String {
    let general = match store {
        StoreName::Keys => match KeyPath::parse(path) {
            Some(KeyPath::Tree { company, name, .. }) => {
                Some(KeyPath::Tree { company, name, revision: None }.to_string())
            }
            _ => None,
        },
        StoreName::Messages => None,
        StoreName::Recordings => {
            RecordingPath::parse(path).map(|it| RecordingPath { day: "*", ..it }.to_string())
        }
    };
    general.unwrap_or_else(|| path.to_owned())
}

fn recording_pattern(company_id: &CompanyId, contact_id: &ContactId, suffix: &str) -> String {
    RecordingPath { company: company_id.as_str(), day: "*", contact: contact_id.as_str(), suffix }.to_string()
}

#[derive(Default)]
pub(super) struct Inventory {
    /// The company of each thread that is not erased, and the names of its messages, attachments and cases.
    threads: BTreeMap<String, (CompanyId, Vec<String>)>,
    erased_threads: BTreeSet<String>,
    /// The [`pattern`] of each finished recording, and when it ended.
    recordings: Vec<(String, Timestamp)>,
    /// When the card numbers of a recording were masked, by its [`pattern`].
    masked_at: BTreeMap<String, Timestamp>,
    /// By store and company: the latest time before which retention has ever applied.
    kept_from: BTreeMap<(StoreName, String), Timestamp>,
    /// The companies under legal hold.
    held: BTreeSet<String>,
    pub erasures: Erasures,
}

impl Inventory {
    pub(super) async fn read(log: &SharedLog, erasures: Erasures) -> Result<Self, Failure> {
        let mut inventory = Self { erasures, ..Self::default() };
        each_fact::<ThreadFact>(log, |it| inventory.fold_thread(it.fact)).await?;

        let mut recorded: BTreeMap<ContactId, CompanyId> = BTreeMap::new();
        let fold = |it: Recorded<ContactFact>| {
            let name = match it.fact {
                ContactFact::RecordingStarted { contact_id, company_id, .. } => {
                    recorded.insert(contact_id, company_id);
                    None
                }
                // A lost node or a failing disk may have left no file.
                ContactFact::RecordingEnded {
                    contact_id,
                    recording,
                    reason: RecordingEnd::Over | RecordingEnd::Stopped,
                    ..
                } => recorded
                    .remove(&contact_id)
                    .map(|company| recording_pattern(&company, &contact_id, &recording.to_string())),
                ContactFact::VoicemailLeft { contact_id, company_id, byte_count: 1.., .. } => {
                    Some(recording_pattern(&company_id, &contact_id, VOICEMAIL))
                }
                _ => None,
            };
            inventory.recordings.extend(name.map(|name| (name, it.meta.occurred_at)));
        };
        each_fact(log, fold).await?;
        each_fact::<QualityFact>(log, |it| inventory.fold_quality(it.fact, it.meta.occurred_at)).await?;

        let (mut directory, mut noted_at) = (Directory::default(), None);
        let mut reader =
            FactReader::<DirectoryFact>::open(log, Cell(0), ReadFrom::Start).await.map_err(failed)?;
        let fold = reader.fold_to_end(|delivered| {
            if let Some(first) = delivered.outcome.facts.first() {
                inventory.note_retention(&directory, &mut noted_at, first.meta.occurred_at);
            }
            delivered.outcome.facts.iter().for_each(|fact| directory.fold(fact));
        });
        fold.await.map_err(failed)?;
        let now = Clock::system().now();
        inventory.note_retention(&directory, &mut noted_at, now);
        let held = directory.last_companies(now).filter(|it| it.recordings_held);
        inventory.held = held.map(|it| it.company_id.to_string()).collect();
        Ok(inventory)
    }

    pub(super) fn fold_quality(&mut self, fact: QualityFact, at: Timestamp) {
        if let QualityFact::TranscriptStored {
            company_id, contact_id, recording, masked_count: 1.., ..
        } = fact
        {
            self.masked_at.insert(recording_pattern(&company_id, &contact_id, &recording.to_string()), at);
        }
    }

    fn fold_thread(&mut self, fact: ThreadFact) {
        match fact {
            ThreadFact::MessageAdded { thread_id, company_id, message_id, file_count, .. } => {
                let (_, objects) =
                    self.threads.entry(thread_id.to_string()).or_insert((company_id, Vec::new()));
                objects.push(message_id.to_string());
                objects.extend((0..file_count).map(|place| message_part(&message_id, place)));
            }
            ThreadFact::CaseChanged { thread_id, company_id, content_id, .. } => {
                let (_, objects) =
                    self.threads.entry(thread_id.to_string()).or_insert((company_id, Vec::new()));
                objects.push(content_id.to_string());
            }
            ThreadFact::ThreadErased { thread_id, .. } => {
                self.threads.remove(thread_id.as_str());
                self.erased_threads.insert(thread_id.to_string());
            }
            _ => {}
        }
    }

    /// Notes the retention of each day from `noted_at` to `until`: a longer period later does not bring deleted files back.
    fn note_retention(&mut self, directory: &Directory, noted_at: &mut Option<Timestamp>, until: Timestamp) {
        let mut at = noted_at.replace(until).unwrap_or(until);
        loop {
            at = (at + Millis::DAY).min(until);
            // A day ahead: the settings may have lasted that much longer, and the services' clocks differ from this one.
            let ahead = at + Millis::DAY;
            for company in directory.last_companies(at) {
                for (store, first) in [
                    (StoreName::Keys, company.personal_data_kept_from(ahead)),
                    (StoreName::Recordings, company.recordings_kept_from(ahead)),
                ] {
                    let Some(first) = first else { continue };
                    let latest = self.kept_from.entry((store, company.company_id.to_string())).or_default();
                    *latest = first.max(*latest);
                }
            }
            if at == until {
                return;
            }
        }
    }

    /// Whether a copy may be of a recording from before its card numbers were masked.
    pub(super) fn may_be_unmasked(&self, store: StoreName, path: &str, copy: &FileCopy) -> bool {
        store == StoreName::Recordings
            && self
                .masked_at
                .get(&pattern(store, path))
                .is_some_and(|masked_at| copy.seen_at().is_none_or(|at| at <= *masked_at + CLOCK_SKEW_MAX))
    }

    /// Whether the company of a recording is under legal hold.
    pub(super) fn is_held(&self, recording: &str) -> bool {
        RecordingPath::parse(recording).is_some_and(|it| self.held.contains(it.company))
    }

    /// Whether a recorded erasure covers a file, or a [`pattern`].
    pub(super) fn is_erased(&self, store: StoreName, path: &str) -> bool {
        thread_of(store, path).is_some_and(|thread| self.erased_threads.contains(thread))
            || self.erasures.cover(store, path)
    }

    /// Whether a file, or a [`pattern`], may be gone.
    pub(super) fn explains(&self, store: StoreName, path: &str) -> bool {
        self.is_erased(store, path) || self.is_expired(store, path)
    }

    fn is_expired(&self, store: StoreName, path: &str) -> bool {
        let kept_from = |company: &str| self.kept_from.get(&(store, company.to_owned())).copied();
        match (store, KeyPath::parse(path), RecordingPath::parse(path)) {
            // The keys of calls to unknown numbers always expire.
            (StoreName::Keys, Some(KeyPath::Tree { company, name, .. }), _) => {
                company == NO_COMPANY || kept_from(company).is_some_and(|first| name.ends_by(first))
            }
            (StoreName::Recordings, _, Some(file)) => {
                kept_from(file.company).is_some_and(|first| time_of(file.contact).unwrap_or_default() < first)
            }
            _ => false,
        }
    }

    /// The [`pattern`]s that a store with the files `present` lacks without explanation. `earlier` are the files of the last
    /// generation, which know what facts do not name. Recordings that ended after `uploaded_until` may still be on their nodes.
    pub(super) fn missing<'a>(
        &self,
        store: StoreName,
        present: impl Iterator<Item = &'a str>,
        earlier: &BTreeSet<String>,
        uploaded_until: Timestamp,
    ) -> BTreeSet<String> {
        let present: BTreeSet<String> = present.map(|path| pattern(store, path)).collect();
        let earlier: BTreeSet<String> = earlier.iter().map(|path| pattern(store, path)).collect();
        let mut expected = Vec::new();
        match store {
            StoreName::Keys => {
                expected.extend(self.threads.iter().map(|(id, (company, _))| {
                    KeyPath::Named { company: company.as_str(), kind: THREADS, id }.to_string()
                }));
                // Not the trees of callers' digests: they open nothing, and a repeated erasure deletes them.
                let needed = |it: &String| match KeyPath::parse(it) {
                    Some(KeyPath::Tree { name, .. }) => name.usage == TreeUse::Contacts,
                    other => matches!(other, Some(KeyPath::Erasure { .. })),
                };
                expected.extend(earlier.into_iter().filter(needed));
            }
            StoreName::Messages => {
                for (thread, (company, objects)) in &self.threads {
                    let path = |object: &str| {
                        MessagePath::Thread { company: company.as_str(), thread, object }.to_string()
                    };
                    for object in objects {
                        expected.push(path(object));
                        // No fact says whether a message has a raw e-mail.
                        let raw = path(&message_part(object, RAW_PART));
                        expected.extend(earlier.contains(&raw).then_some(raw));
                    }
                }
            }
            StoreName::Recordings => {
                let due = self
                    .recordings
                    .iter()
                    .filter(|(name, at)| *at <= uploaded_until || earlier.contains(name));
                expected.extend(due.map(|(name, _)| name.clone()));
            }
        }
        expected.into_iter().filter(|it| !present.contains(it) && !self.explains(store, it)).collect()
    }
}
