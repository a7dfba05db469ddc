//! What an erasure or retention has removed from the stores, and so which of the files that the logs name they must have.

use std::collections::{BTreeMap, BTreeSet};

use trunkline_directory_rules::Directory;
use trunkline_model::facts::DirectoryFact;
use trunkline_model::kernel::Projection as _;
use trunkline_model::stores::{KeyPath, MessagePath, NO_COMPANY, RAW_PART, RecordingPath, THREADS, TreeUse};
use trunkline_model::vocabulary::{Cell, Millis, Timestamp};
use trunkline_runtime::command::Failure;
use trunkline_runtime::id_generator::time_of;
use trunkline_runtime_log::facts::FactReader;
use trunkline_runtime_log::{ReadFrom, SharedLog};

use super::catalog::{FileCopy, NamedFiles, ShardFile};
use super::erasures::Erasures;
use super::failed;
use super::stores::StoreName;

/// By how much the clock of a backup's machine may be ahead of a service's.
pub(super) const CLOCK_SKEW_MAX: Millis = Millis::from_secs(300);
/// A finished recording may wait this long on its media node.
pub(super) const UPLOAD_TIME_MAX: Millis = Millis::from_secs(3_600);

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

#[derive(Default)]
pub(super) struct Inventory {
    pub now: Timestamp,
    /// By store and company: the latest time before which retention has ever applied.
    kept_from: BTreeMap<(StoreName, String), Timestamp>,
    /// The companies under legal hold.
    held: BTreeSet<String>,
    pub erasures: Erasures,
}

impl Inventory {
    pub(super) async fn read(log: &SharedLog, erasures: Erasures, now: Timestamp) -> Result<Self, Failure> {
        let mut inventory = Self { now, erasures, ..Self::default() };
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
        inventory.note_retention(&directory, &mut noted_at, now);
        let held = directory.last_companies(now).filter(|it| it.recordings_held);
        inventory.held = held.map(|it| it.company_id.to_string()).collect();
        Ok(inventory)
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

    /// Whether a copy may be of a recording from before its card numbers were masked. A time in the future is a wrong clock's.
    pub(super) fn may_be_unmasked(&self, named: &NamedFiles, path: &str, copy: &FileCopy) -> bool {
        !named.masked_at_ms.is_empty()
            && named.masked_at_ms.get(&pattern(StoreName::Recordings, path)).is_some_and(|masked_at_ms| {
                let sure = Timestamp(*masked_at_ms) + CLOCK_SKEW_MAX..self.now + CLOCK_SKEW_MAX;
                copy.seen_at().is_none_or(|at| !sure.contains(&at))
            })
    }

    /// Whether the company of a recording is under legal hold.
    pub(super) fn is_held(&self, recording: &str) -> bool {
        RecordingPath::parse(recording).is_some_and(|it| self.held.contains(it.company))
    }

    /// Whether a recorded erasure covers a file, or a [`pattern`].
    pub(super) fn is_erased(&self, store: StoreName, named: &NamedFiles, path: &str) -> bool {
        thread_of(store, path).is_some_and(|thread| named.erased_threads.contains(thread))
            || self.erasures.cover(store, path)
    }

    /// Whether a file, or a [`pattern`], may be gone.
    pub(super) fn explains(&self, store: StoreName, named: &NamedFiles, path: &str) -> bool {
        self.is_erased(store, named, path) || self.is_expired(store, path)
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

    /// The [`pattern`]s of a shard that a store with the files `present` lacks without explanation, and whether it still awaits others.
    /// `earlier` are the files of the last generation, which know what facts do not name. Recordings that ended after `uploaded_until`
    /// may still be on their nodes.
    pub(super) fn missing<'a>(
        &self,
        (store, file): (StoreName, &ShardFile),
        present: impl Iterator<Item = &'a str>,
        earlier: &BTreeSet<String>,
        uploaded_until: Timestamp,
    ) -> (BTreeSet<String>, bool) {
        let present: BTreeSet<String> = present.map(|path| pattern(store, path)).collect();
        let earlier: BTreeSet<String> = earlier.iter().map(|path| pattern(store, path)).collect();
        let named = &file.named.files;
        let implied = |path: &&String| match (store, KeyPath::parse(path)) {
            // Not the trees of callers' digests: they open nothing, and a repeated erasure deletes them.
            (StoreName::Keys, Some(KeyPath::Tree { name, .. })) => name.usage == TreeUse::Contacts,
            (StoreName::Keys, other) => matches!(other, Some(KeyPath::Erasure { .. })),
            // No fact says whether a message has a raw e-mail.
            (StoreName::Messages, _) => {
                let message = path.strip_suffix(RAW_PART).and_then(|it| it.get(..it.len().checked_sub(1)?));
                message.is_some_and(|it| named.contains_key(it))
            }
            (StoreName::Recordings, _) => false,
        };
        let absent = named.keys().chain(earlier.iter().filter(implied)).filter(|it| {
            !present.contains(*it) && !file.is_given_up(it) && !self.explains(store, &file.named, it)
        });
        let (missing, awaited): (BTreeSet<String>, BTreeSet<String>) = absent.cloned().partition(|it| {
            store != StoreName::Recordings || named[it] <= uploaded_until.0 || earlier.contains(it)
        });
        (missing, !awaited.is_empty())
    }
}
