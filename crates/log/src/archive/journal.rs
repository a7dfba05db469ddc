//! The journal: what a restore must not undo, kept outside the log.
//!
//! A service writes an entry before it acknowledges the request. An entry is JSON, is never changed, and holds ids and keyed digests
//! only. Applying one twice has no further effect.

use std::collections::BTreeSet;
use std::time::Duration;

use serde::Serialize;
use serde::de::DeserializeOwned;

use super::{Archive, PlaceError};

/// A person waits for the answer, so a place that is away is reported soon.
const REQUEST_TIME_MAX: Duration = Duration::from_secs(5);

/// What an entry records.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum JournalKind {
    /// An erasure of personal data.
    Erasure,
    /// An opt-out, a do-not-call entry or a withdrawn consent.
    Suppression,
}

impl JournalKind {
    pub const ALL: [Self; 2] = [Self::Erasure, Self::Suppression];

    fn folder(self) -> &'static str {
        match self {
            Self::Erasure => "erasures",
            Self::Suppression => "suppressions",
        }
    }
}

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("could not use {path} of the journal: {reason}")]
pub struct JournalError {
    pub path: String,
    pub reason: String,
}

/// The journal of a cluster. Cheap to clone. The default is no journal: it accepts every entry and keeps none.
#[derive(Clone, Default)]
pub struct Journal(Option<Archive>);

impl Archive {
    /// The journal in this archive or backup.
    pub fn journal(&self) -> Journal {
        Journal(Some(self.clone()))
    }

    fn journal_folder(&self, kind: JournalKind) -> String {
        format!("{}/journal/{}", self.root(), kind.folder())
    }
}

impl Journal {
    pub fn is_configured(&self) -> bool {
        self.0.is_some()
    }

    /// Writes an entry durably. An existing entry of that name stays as it is, so a request can be repeated.
    ///
    /// # Panics
    /// When `name` has other characters than letters, digits, `_` and `-`.
    pub async fn write(
        &self,
        kind: JournalKind,
        name: &str,
        entry: &(impl Serialize + Sync),
    ) -> Result<(), JournalError> {
        assert!(is_name(name), "the name of an entry is made of ids");
        let Some(archive) = &self.0 else { return Ok(()) };
        let path = format!("{}/{name}", archive.journal_folder(kind));
        let json = serde_json::to_vec(entry).map_err(|error| failed(&path, &error))?;
        in_time(&path, archive.place.put_new(&path, json.into())).await.map(drop)
    }

    pub async fn names(&self, kind: JournalKind) -> Result<BTreeSet<String>, JournalError> {
        let Some(archive) = &self.0 else { return Ok(BTreeSet::new()) };
        let folder = archive.journal_folder(kind);
        // Without a deadline of its own: the list grows with the cluster's age.
        let names = archive.place.list(&folder).await.map_err(|error| failed(&folder, &error))?;
        // A folder also lists files that are being written.
        Ok(names.into_iter().filter(|name| is_name(name)).collect())
    }

    /// The entry of one of the [`Journal::names`].
    pub async fn read<T: DeserializeOwned>(&self, kind: JournalKind, name: &str) -> Result<T, JournalError> {
        let archive = self.0.as_ref().ok_or_else(|| failed(name, &PlaceError::Missing))?;
        let path = format!("{}/{name}", archive.journal_folder(kind));
        let json = in_time(&path, archive.place.get(&path)).await?;
        serde_json::from_slice(&json).map_err(|error| failed(&path, &error))
    }

    /// Writes the entries that `other` lacks. Returns their number.
    pub async fn copy_to(&self, other: &Self) -> Result<usize, JournalError> {
        let mut count = 0;
        for kind in JournalKind::ALL.into_iter().filter(|_| other.is_configured()) {
            let (own, others) = (self.names(kind).await?, other.names(kind).await?);
            for name in own.difference(&others) {
                other.write(kind, name, &self.read::<serde_json::Value>(kind, name).await?).await?;
                count += 1;
            }
        }
        Ok(count)
    }
}

fn is_name(name: &str) -> bool {
    !name.is_empty() && name.bytes().all(|it| it.is_ascii_alphanumeric() || it == b'_' || it == b'-')
}

fn failed(path: &str, reason: &impl ToString) -> JournalError {
    JournalError { path: path.to_owned(), reason: reason.to_string() }
}

async fn in_time<T>(
    path: &str,
    request: impl Future<Output = Result<T, PlaceError>>,
) -> Result<T, JournalError> {
    match tokio::time::timeout(REQUEST_TIME_MAX, request).await {
        Ok(answer) => answer.map_err(|error| failed(path, &error)),
        Err(_) => Err(failed(path, &"no answer in time")),
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use super::*;
    use crate::archive::Folder;

    #[tokio::test]
    async fn an_entry_is_written_once_and_a_place_that_is_away_refuses_it() {
        let dir = tempfile::tempdir().unwrap();
        let journal = |folder: &str, cluster| {
            Archive::new(Arc::new(Folder::new(dir.path().join(folder))), cluster).journal()
        };
        let (first, second, kind) = (journal("", "a"), journal("", "b"), JournalKind::Suppression);
        first.write(kind, "one", &1).await.unwrap();
        first.write(kind, "one", &2).await.unwrap();
        assert_eq!((first.copy_to(&second).await, first.copy_to(&second).await), (Ok(1), Ok(0)));
        assert_eq!(second.read::<u32>(kind, "one").await, Ok(1));
        assert_eq!(second.names(JournalKind::Erasure).await, Ok(BTreeSet::new()));
        assert!(journal("not-mounted", "a").write(kind, "one", &1).await.is_err());
        assert!(journal("not-mounted", "a").names(kind).await.is_err());
    }
}
