//! The journal: what a restore must not undo, kept outside the log.
//!
//! A service writes an entry before it acknowledges the request. An entry is JSON, is never changed, and holds ids and keyed digests
//! only. Applying one twice has no further effect.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use futures::future::BoxFuture;
use serde::Serialize;
use serde::de::DeserializeOwned;
use trunkline_runtime_places::PlaceError;

use super::{Archive, checksum};

/// A person waits for the answer, so a place that is away is reported soon.
const REQUEST_TIME_MAX: Duration = Duration::from_secs(5);

/// What an entry records.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum JournalKind {
    /// An erasure of personal data.
    Erasure,
    /// An opt-out, a do-not-call entry or a withdrawn consent.
    Suppression,
    /// Violations in old data that an operator has acknowledged.
    Acknowledgement,
}

impl JournalKind {
    pub const ALL: [Self; 3] = [Self::Erasure, Self::Suppression, Self::Acknowledgement];

    fn folder(self) -> &'static str {
        match self {
            Self::Erasure => "erasures",
            Self::Suppression => "suppressions",
            Self::Acknowledgement => "acknowledgements",
        }
    }
}

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("could not use {path} of the journal: {reason}")]
pub struct JournalError {
    pub path: String,
    pub reason: String,
    /// The place answered, and the entry is not what was written. Asking again does not help.
    pub damaged: bool,
}

/// The journal of a cluster. Cheap to clone. The default is no journal: it accepts every entry and keeps none.
#[derive(Clone, Default)]
pub struct Journal(Option<(Archive, Branch)>);

/// The history whose entries a journal has: empty for the first, and `None` while that is unknown.
type Branch = Arc<dyn Fn() -> BoxFuture<'static, Option<String>> + Send + Sync>;

impl Archive {
    /// The journal in this archive or backup.
    pub fn journal(&self) -> Journal {
        self.journal_of("")
    }

    /// The journal of a history that a recovery has [branched](crate::history::Recovery::branched), or with an empty id the first one.
    pub fn journal_of(&self, branch: &str) -> Journal {
        let branch = branch.to_owned();
        self.journal_following(move || Box::pin(std::future::ready(Some(branch.clone()))))
    }

    /// As [`Archive::journal_of`], for a process that may not have read its log yet.
    pub fn journal_following(
        &self,
        branch: impl Fn() -> BoxFuture<'static, Option<String>> + Send + Sync + 'static,
    ) -> Journal {
        Journal(Some((self.clone(), Arc::new(branch))))
    }
}

impl Journal {
    pub fn is_configured(&self) -> bool {
        self.0.is_some()
    }

    /// The archive and the path of one of the journal's folders; `None` without a journal.
    async fn folder(&self, name: &str) -> Result<Option<(&Archive, String)>, JournalError> {
        let Some((archive, branch)) = &self.0 else { return Ok(None) };
        let unknown = || failed(name, &"the directory log, which names the journal, is not read yet");
        let path = match branch().await.ok_or_else(unknown)?.as_str() {
            "" => format!("{}/journal/{name}", archive.root()),
            branch => format!("{}/journal/branches/{branch}/{name}", archive.root()),
        };
        Ok(Some((archive, path)))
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
        let json = serde_json::to_vec(entry).map_err(|error| failed(name, &error))?;
        self.put(kind, name, checksum::add(json)).await
    }

    async fn put(&self, kind: JournalKind, name: &str, json: Bytes) -> Result<(), JournalError> {
        let Some((archive, folder)) = self.folder(kind.folder()).await? else { return Ok(()) };
        let path = format!("{folder}/{name}");
        in_time(&path, archive.place.put_new(&path, json)).await.map(drop)
    }

    /// The path of an entry, and its unchecked content.
    async fn get(&self, kind: JournalKind, name: &str) -> Result<(String, Bytes), JournalError> {
        let (archive, folder) =
            self.folder(kind.folder()).await?.ok_or_else(|| failed(name, &PlaceError::Missing))?;
        let path = format!("{folder}/{name}");
        let json = in_time(&path, archive.place.get(&path)).await?;
        Ok((path, json))
    }

    pub async fn names(&self, kind: JournalKind) -> Result<BTreeSet<String>, JournalError> {
        let Some((archive, folder)) = self.folder(kind.folder()).await? else { return Ok(BTreeSet::new()) };
        // Without a deadline of its own: the list grows with the cluster's age.
        let names = archive.place.list(&folder).await.map_err(|error| failed(&folder, &error))?;
        // A folder also lists files that are being written.
        Ok(names.into_iter().filter(|name| is_name(name)).collect())
    }

    /// The entry of one of the [`Journal::names`].
    pub async fn read<T: DeserializeOwned>(&self, kind: JournalKind, name: &str) -> Result<T, JournalError> {
        let (path, file) = self.get(kind, name).await?;
        let entry = checksum::of_entry(name, file).ok().and_then(|json| serde_json::from_slice(&json).ok());
        entry.ok_or_else(|| JournalError {
            path,
            reason: "it is damaged; copy it from another backup, or give it up with `trunkline accept-loss journal`"
                .to_owned(),
            damaged: true,
        })
    }

    /// Moves an entry to the folder `damaged`, where nothing reads it.
    pub async fn set_aside(&self, kind: JournalKind, name: &str) -> Result<(), JournalError> {
        let Some((archive, folder)) = self.folder("damaged").await? else { return Ok(()) };
        let (path, json) = self.get(kind, name).await?;
        let aside = format!("{folder}/{name}");
        in_time(&aside, archive.place.put_new(&aside, json)).await?;
        in_time(&path, archive.place.remove(&path)).await
    }

    /// Copies the entries that `other` lacks, byte for byte: a damaged one must not be lost unnoticed. Returns their number.
    pub async fn copy_to(&self, other: &Self) -> Result<usize, JournalError> {
        let mut count = 0;
        for kind in JournalKind::ALL.into_iter().filter(|_| other.is_configured()) {
            let (own, others) = (self.names(kind).await?, other.names(kind).await?);
            for name in own.difference(&others) {
                other.put(kind, name, self.get(kind, name).await?.1).await?;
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
    JournalError { path: path.to_owned(), reason: reason.to_string(), damaged: false }
}

async fn in_time<T>(
    path: &str,
    request: impl Future<Output = Result<T, PlaceError>>,
) -> Result<T, JournalError> {
    match trunkline_runtime::deadline::timeout(REQUEST_TIME_MAX, request).await {
        Ok(answer) => answer.map_err(|error| failed(path, &error)),
        Err(_) => Err(failed(path, &"no answer in time")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use trunkline_runtime_places::Folder;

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

    #[tokio::test]
    async fn a_damaged_entry_is_copied_as_such_and_can_be_set_aside() {
        let dir = tempfile::tempdir().unwrap();
        let [first, second] =
            ["a", "b"].map(|it| Archive::new(Arc::new(Folder::new(dir.path())), it).journal());
        let (kind, name) = (JournalKind::Suppression, "one".to_owned());
        first.write(kind, &name, &serde_json::json!({ "number": "x" })).await.unwrap();
        let path = dir.path().join("a/journal/suppressions/one");
        std::fs::write(&path, std::fs::read_to_string(&path).unwrap().replace('x', "y")).unwrap();
        assert_eq!(first.copy_to(&second).await, Ok(1));
        assert!(second.read::<serde_json::Value>(kind, &name).await.unwrap_err().damaged);
        second.set_aside(kind, &name).await.unwrap();
        assert_eq!(second.names(kind).await, Ok(BTreeSet::new()));
        assert!(dir.path().join("b/journal/damaged").join(&name).exists());
    }
}
