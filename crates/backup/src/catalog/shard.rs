//! The shards of the catalog, and which of them a run compares with their store.

use std::collections::BTreeSet;
use std::fmt;
use std::ops::Range;

use serde::{Deserialize, Serialize};
use trunkline_model::stores::{CUSTOMERS, KeyPath, MessagePath, RecordingPath, THREADS};
use trunkline_model::vocabulary::Timestamp;
use trunkline_runtime::id_generator::{CAMPAIGN_CONTACT, contact_prefixes, time_of, time_prefix};
use trunkline_runtime_stores::{COMPANIES, MARKER};

use crate::stores::StoreName;

const HOUR_MS: i64 = 3_600_000;

/// The files of a store that the catalog lists together. A file, the files beside it and its [`crate::inventory::pattern`] are in one
/// shard. This is a stored format.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(into = "String", try_from = "String")]
pub(crate) enum Shard {
    /// The marker, the company keys and the erasure records. It comes first, because the others need it.
    Root,
    /// Files without a time in their path.
    Hash(u8),
    /// The key trees and the customers of a day.
    Day(u32),
    /// The recordings of the contacts that began in an hour, or the objects and keys of its threads. The logs say when these change.
    Hour(u32),
}

pub(crate) fn hour_of(at: Timestamp) -> u32 {
    u32::try_from(at.0.max(0) / HOUR_MS).unwrap_or(u32::MAX)
}

/// The contact or thread of a file that belongs in a [`Shard::Hour`].
fn owner(store: StoreName, path: &str) -> Option<&str> {
    match store {
        StoreName::Recordings => RecordingPath::parse(path).map(|it| it.contact),
        StoreName::Messages => match MessagePath::parse(path)? {
            MessagePath::Thread { thread, .. } => Some(thread),
            _ => None,
        },
        StoreName::Keys => match KeyPath::parse(path)? {
            KeyPath::Named { kind: THREADS, id, .. } => Some(id),
            _ => None,
        },
    }
}

impl Shard {
    pub fn of(store: StoreName, path: &str) -> Self {
        if let Some(id) = owner(store, path) {
            return Self::of_owner(id);
        }
        match (store, KeyPath::parse(path), MessagePath::parse(path)) {
            (StoreName::Keys, Some(KeyPath::Tree { name, .. }), _) => Self::Day(name.day),
            (StoreName::Keys, Some(KeyPath::Erasure { .. }), _) => Self::Root,
            (StoreName::Keys, Some(KeyPath::Named { kind: CUSTOMERS, id, .. }), _)
            | (StoreName::Messages, _, Some(MessagePath::Customer { customer: id, .. })) => {
                time_of(id).map_or_else(|| Self::hashed(id), |at| Self::Day(hour_of(at) / 24))
            }
            _ if path == MARKER || path.split('/').next() == Some(COMPANIES) => Self::Root,
            _ => Self::hashed(path),
        }
    }

    /// The shard of the files of a contact or a thread.
    pub fn of_owner(id: &str) -> Self {
        time_of(id).map_or_else(|| Self::hashed(id), |at| Self::Hour(hour_of(at)))
    }

    fn hashed(text: &str) -> Self {
        Self::Hash(text.bytes().fold(0, |hash: u8, byte| hash.wrapping_mul(31).wrapping_add(byte)))
    }
}

impl fmt::Display for Shard {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Root => f.write_str("root"),
            Self::Hash(hash) => write!(f, "hash-{hash}"),
            Self::Day(day) => write!(f, "day-{day}"),
            Self::Hour(hour) => write!(f, "hour-{hour}"),
        }
    }
}

impl From<Shard> for String {
    fn from(shard: Shard) -> Self {
        shard.to_string()
    }
}

impl TryFrom<String> for Shard {
    type Error = String;

    fn try_from(name: String) -> Result<Self, String> {
        let shard = match name.split_once('-') {
            Some(("hash", number)) => number.parse().ok().map(Self::Hash),
            Some(("day", number)) => number.parse().ok().map(Self::Day),
            Some(("hour", number)) => number.parse().ok().map(Self::Hour),
            _ => (name == "root").then_some(Self::Root),
        };
        shard.ok_or_else(|| format!("`{name}` is not the name of a shard"))
    }
}

/// The shards that a run lists: some hours, and all that are not hours. The default is all.
#[derive(Debug, Clone, Default)]
pub(crate) struct Selection {
    /// This hour, and all later ones.
    pub from: u32,
    pub sweep: Range<u32>,
    pub hours: BTreeSet<u32>,
}

impl Selection {
    pub fn has(&self, shard: Shard) -> bool {
        let Shard::Hour(hour) = shard else { return true };
        hour >= self.from || self.sweep.contains(&hour) || self.hours.contains(&hour)
    }

    pub fn add(&mut self, shard: Shard) {
        if let Shard::Hour(hour) = shard {
            self.hours.insert(hour);
        }
    }

    pub fn skips(&self, store: StoreName, path: &str) -> bool {
        self.from > 0 && owner(store, path).is_some_and(|id| !self.has(Shard::of_owner(id)))
    }

    /// Where the files of the next selected hour begin in the folder of a skipped one.
    pub fn resumes_at(&self, store: StoreName, skipped: &str) -> Option<String> {
        let id = owner(store, skipped)?;
        let hour = hour_of(time_of(id)?);
        let later =
            [Some(self.sweep.start).filter(|it| *it > hour), self.hours.range(hour..).next().copied()];
        let at = Timestamp(i64::from(later.into_iter().flatten().fold(self.from, u32::min)) * HOUR_MS);
        if store != StoreName::Recordings {
            let (before, _) = skipped.split_once(id)?;
            return Some(format!("{before}{}_{}", id.rsplit_once('_')?.0, time_prefix(at)));
        }
        let (file, [generated, of_campaign]) = (RecordingPath::parse(skipped)?, contact_prefixes(at));
        // The calls of campaigns all lie under one day.
        let stem = match id.starts_with(CAMPAIGN_CONTACT) {
            true => RecordingPath::stem(file.day, &of_campaign),
            false => RecordingPath::stem(at.to_string().get(..10)?, &generated),
        };
        Some(format!("{}/{stem}", file.company))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::inventory::pattern;

    /// The paths of a contact, a campaign's call and a thread that began at an instant, by their folders.
    fn paths(at: Timestamp) -> [(StoreName, String); 4] {
        let (name, day) = (format!("{}0000000000000abc", time_prefix(at)), &at.to_string()[..10]);
        [
            (StoreName::Recordings, format!("cmp_a/{day}.ctc_{name}.1.transcript")),
            (StoreName::Recordings, format!("cmp_a/1970-01-01.{}-7.1", contact_prefixes(at)[1])),
            (StoreName::Messages, format!("threads/cmp_a/bc/thr_{name}/msg_1")),
            (StoreName::Keys, format!("keys/cmp_a/threads.thr_{name}")),
        ]
    }

    #[test]
    fn a_bucket_that_resumes_passes_no_selected_file_and_all_others() {
        let first = 490_000;
        let selection = Selection {
            from: first + 90,
            sweep: first + 40..first + 43,
            hours: [first + 7, first + 60].into(),
        };
        let at = |hour: u32, ms: i64| Timestamp(i64::from(hour) * HOUR_MS + ms);
        for hour in (first..first + 90).filter(|it| !selection.has(Shard::Hour(*it))) {
            let next = (hour..).find(|it| selection.has(Shard::Hour(*it))).unwrap();
            for (nth, (store, path)) in paths(at(hour, 5)).into_iter().enumerate() {
                assert_eq!(
                    [&path, &pattern(store, &path)].map(|it| Shard::of(store, it)),
                    [Shard::Hour(hour); 2]
                );
                assert!(selection.skips(store, &path));
                let resumed = selection.resumes_at(store, &path).unwrap();
                assert!(
                    paths(at(next, -1))[nth].1 < resumed && resumed < paths(at(next, 0))[nth].1,
                    "{resumed}"
                );
            }
        }
    }

    #[test]
    fn the_shards_of_stored_paths_never_change() {
        for (store, path, name) in [
            (StoreName::Keys, "companies/cmp_a.1", "root"),
            (StoreName::Keys, "erasures/1", "root"),
            (StoreName::Keys, "trees/cmp_a/contacts-20000-0000002a-3", "day-20000"),
            (StoreName::Keys, "trees/cmp_a/contacts-20000-0000002a-*", "day-20000"),
            (StoreName::Messages, "customers/cmp_a/00/cus_01k00000000000000000000000", "day-20281"),
            (StoreName::Recordings, "cmp_a/*.ab.1", "hash-33"),
        ] {
            assert_eq!(Shard::try_from(name.to_owned()), Ok(Shard::of(store, path)), "{path}");
        }
    }
}
