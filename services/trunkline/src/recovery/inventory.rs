//! What the logs expect in the stores, and what an erasure or retention has removed from them.

use std::collections::{BTreeMap, BTreeSet};

use trunkline_directory_rules::Directory;
use trunkline_model::facts::{ContactFact, DirectoryFact, Recorded, ThreadFact};
use trunkline_model::kernel::Projection as _;
use trunkline_model::vocabulary::{Cell, CompanyId, ContactId, Millis, RecordingEnd, Timestamp};
use trunkline_proto::convert::WireFact;
use trunkline_runtime::clock::Clock;
use trunkline_runtime::id_generator::time_of;
use trunkline_runtime_log::facts::FactReader;
use trunkline_runtime_log::{ReadFrom, SharedLog};

use super::erasures::Erasures;
use super::failed;
use super::stores::StoreName;
use crate::Failure;

const DAY: Millis = Millis(86_400_000);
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

/// The company and the thread of a message's path or of a thread key's.
pub(super) fn thread_of(store: StoreName, path: &str) -> Option<(&str, &str)> {
    match (store, path.split('/').collect::<Vec<_>>().as_slice()) {
        (StoreName::Keys, ["keys", company, name]) => Some((*company, name.strip_prefix("threads.")?)),
        (StoreName::Messages, ["threads", company, _, thread, _]) => Some((*company, *thread)),
        _ => None,
    }
}

/// The path of a key tree without its revision, and the revision.
pub(super) fn tree_of(path: &str) -> Option<(&str, &str)> {
    path.rsplit_once('-').filter(|_| path.starts_with("trees/"))
}

/// A path with `*` for what facts do not say: the revision of a key tree, and the day of a recording.
pub(super) fn pattern(store: StoreName, path: &str) -> String {
    let general = match store {
        StoreName::Keys => tree_of(path).map(|(tree, _)| format!("{tree}-*")),
        StoreName::Messages => None,
        StoreName::Recordings => path
            .split_once('/')
            .and_then(|(company, name)| Some(format!("{company}/*.{}", name.split_once('.')?.1))),
    };
    general.unwrap_or_else(|| path.to_owned())
}

#[derive(Default)]
pub(super) struct Inventory {
    /// The company of each thread that is not erased, and the names of its messages and cases.
    threads: BTreeMap<String, (CompanyId, Vec<String>)>,
    erased_threads: BTreeSet<String>,
    /// The [`pattern`] of each finished recording, and when it ended.
    recordings: Vec<(String, Timestamp)>,
    /// By store and company: the latest time up to which retention has ever applied.
    expired_until: BTreeMap<(StoreName, String), Timestamp>,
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
                    .map(|company| format!("{company}/*.{contact_id}.{recording}")),
                ContactFact::VoicemailLeft { contact_id, company_id, byte_count: 1.., .. } => {
                    Some(format!("{company_id}/*.{contact_id}.voicemail"))
                }
                _ => None,
            };
            inventory.recordings.extend(name.map(|name| (name, it.meta.occurred_at)));
        };
        each_fact(log, fold).await?;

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
        inventory.note_retention(&directory, &mut noted_at, Clock::system().now());
        Ok(inventory)
    }

    pub(super) fn fold_thread(&mut self, fact: ThreadFact) {
        match fact {
            ThreadFact::MessageAdded { thread_id, company_id, message_id: name, .. }
            | ThreadFact::CaseChanged { thread_id, company_id, content_id: name, .. } => {
                let thread = self.threads.entry(thread_id.to_string());
                thread.or_insert_with(|| (company_id, Vec::new())).1.push(name.to_string());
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
            at = (at + DAY).min(until);
            for company in directory.last_companies(at) {
                let periods = [
                    (StoreName::Keys, company.personal_day_count),
                    (StoreName::Recordings, company.recordings_last_days()),
                ];
                for (store, day_count) in periods.into_iter().filter(|(_, day_count)| *day_count > 0) {
                    let latest =
                        self.expired_until.entry((store, company.company_id.to_string())).or_default();
                    *latest = (at - Millis(i64::from(day_count) * DAY.0)).max(*latest);
                }
            }
            if at == until {
                return;
            }
        }
    }

    /// Whether a recorded erasure covers a file, or a [`pattern`].
    pub(super) fn is_erased(&self, store: StoreName, path: &str) -> bool {
        thread_of(store, path).is_some_and(|(_, thread)| self.erased_threads.contains(thread))
            || self.erasures.cover(store, path)
    }

    /// Whether a file, or a [`pattern`], may be gone.
    pub(super) fn explains(&self, store: StoreName, path: &str) -> bool {
        self.is_erased(store, path) || self.is_expired(store, path).unwrap_or(false)
    }

    fn is_expired(&self, store: StoreName, path: &str) -> Option<bool> {
        let (company, at) = match (store, path.split('/').collect::<Vec<_>>().as_slice()) {
            // Calls to unknown numbers have no company, and always expire.
            (StoreName::Keys, ["trees", "none", _]) => return Some(true),
            (StoreName::Keys, ["trees", company, name]) => {
                (*company, Timestamp(i64::from(name.split('-').nth(1)?.parse::<u32>().ok()?) * DAY.0))
            }
            (StoreName::Recordings, [company, name]) => {
                (*company, time_of(name.split('.').nth(1)?).unwrap_or_default())
            }
            _ => return None,
        };
        Some(at <= *self.expired_until.get(&(store, company.to_owned()))?)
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
                expected.extend(
                    self.threads.iter().map(|(id, (company, _))| format!("keys/{company}/threads.{id}")),
                );
                // Not the trees of callers' digests: they open nothing, and a repeated erasure deletes them.
                let needed = |it: &String| {
                    it.starts_with("erasures/") || (it.starts_with("trees/") && it.contains("/contacts-"))
                };
                expected.extend(earlier.into_iter().filter(needed));
            }
            StoreName::Messages => {
                for (id, (company, names)) in &self.threads {
                    let shard = &id[id.len().saturating_sub(2)..];
                    expected
                        .extend(names.iter().map(|name| format!("threads/{company}/{shard}/{id}/{name}")));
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
