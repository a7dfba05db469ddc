//! The store of call recordings and voicemail. A recording in progress is on the disk of its node; a finished one moves to the configured location, and
//! is deleted there when its company's retention period ends.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;
use std::{fmt, io};

use bytes::Bytes;
use parking_lot::Mutex;
use serde::Deserialize;
use tokio::sync::Notify;
use tokio_util::sync::CancellationToken;
use tracing::{info, warn};
use trunkline_directory_rules::Directory;
use trunkline_model::facts::Company;
use trunkline_model::stores::{RecordingPath, VOICEMAIL, beside};
use trunkline_model::vocabulary::{CompanyId, ContactId, Millis, Timestamp};
use trunkline_runtime::clock::AgreedTime;
use trunkline_runtime::config::Secret;
use trunkline_runtime::health::Component;
use trunkline_runtime::id_generator::{CAMPAIGN_CONTACT, contact_prefixes, time_of};
use trunkline_runtime_keys::{Erasure, FinishedMark};
use trunkline_runtime_places::{BucketKey, place};
use trunkline_runtime_places::{Deletion, Place, PlaceError, Visitor};
use trunkline_runtime_stores::{StoreKind, Stores};

use super::encryption::{EncryptingWriter, MasterKey, RecordingKey};
use super::on_disk;

/// How often a failed upload is tried again.
const RETRY_AFTER: Duration = Duration::from_secs(30);
/// How often the recording store is searched for recordings that are no longer kept.
const RETENTION_INTERVAL: Duration = Duration::from_secs(6 * 3_600);
/// Names of expired recordings that are held in memory at a time.
const DELETE_BATCH_LEN: usize = 10_000;
/// The bytes in each part of an imported recording.
const IMPORT_PART_LEN: usize = 1 << 20;
/// The node's folders for recordings before their upload, and for finished ones without `place`. Releases made them under these names.
const SPOOL_DIR: &str = "desk";
const LOCAL_PLACE_DIR: &str = "shelf";

/// Where recordings are kept, and how.
#[derive(Debug, Clone, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct RecordingsConfig {
    /// The folder or bucket for finished recordings, as `file:///srv/recordings` or `s3://bucket/folder`. Without one, each node
    /// keeps its own.
    pub place: String,
    /// A file with the keys of the recordings, 64 hex digits a line, the same on every media node. The first encrypts; any of them
    /// may decrypt. Needed with `place`. Without one, the node makes a key of its own.
    pub key_file: PathBuf,
    /// The address of a storage service with the interface of S3. Without it, that of Amazon.
    pub s3_endpoint: String,
    /// The region of the bucket. Without it, `us-east-1`.
    pub s3_region: String,
    /// The name of the key for the bucket.
    pub s3_access_key_id: String,
    /// The key for the bucket.
    pub s3_secret_access_key: Secret,
}

impl RecordingsConfig {
    /// The folder or bucket that `place` names; `None` when it is empty.
    pub fn place(&self) -> Result<Option<Arc<dyn Place>>, String> {
        let region = if self.s3_region.is_empty() { "us-east-1" } else { &self.s3_region };
        let key = BucketKey {
            endpoint: &self.s3_endpoint,
            region,
            access_key_id: &self.s3_access_key_id,
            secret_access_key: &self.s3_secret_access_key,
        };
        place(&self.place, key, Deletion::Required).map_err(|reason| format!("place: {reason}"))
    }

    /// Checks the settings. Files are read when the node starts.
    pub fn check(&self) -> Result<(), String> {
        if self.place()?.is_some() && self.key_file.as_os_str().is_empty() {
            return Err(
                "key_file: is needed with media.recordings.place, because all nodes read there".to_owned()
            );
        }
        Ok(())
    }
}

/// The name of a recording: its day, its contact, and its number or `voicemail`. The company is its folder.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct RecordingName {
    pub company_id: CompanyId,
    text: String,
}

impl RecordingName {
    pub fn new(company_id: &CompanyId, contact_id: &ContactId, number: u32) -> Self {
        Self::with_suffix(company_id, contact_id, number)
    }

    pub fn voicemail(company_id: &CompanyId, contact_id: &ContactId) -> Self {
        Self::with_suffix(company_id, contact_id, VOICEMAIL)
    }

    /// The name of a path of the store.
    pub(super) fn parse(path: &str) -> Option<Self> {
        let (company, text) = path.split_once('/')?;
        Some(Self { company_id: CompanyId::parse(company).ok()?, text: text.to_owned() })
    }

    /// A file beside this one.
    pub fn beside(&self, ending: &str) -> Self {
        Self { company_id: self.company_id.clone(), text: beside(&self.text, ending) }
    }

    fn with_suffix(company_id: &CompanyId, contact_id: &ContactId, suffix: impl fmt::Display) -> Self {
        let text = format!("{}.{suffix}", stem(contact_id.as_str()));
        Self { company_id: company_id.clone(), text }
    }
}

impl fmt::Display for RecordingName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}/{}", self.company_id, self.text)
    }
}

/// How the names of a contact's files begin: with the day on which it came, so that its id is enough to find them. Releases stored
/// campaigns' calls under day 0, and a file's key depends on its name, so they stay there. They sort by the time in their ids.
fn stem(contact_id: &str) -> String {
    let at = time_of(contact_id).filter(|_| !contact_id.starts_with(CAMPAIGN_CONTACT));
    RecordingPath::stem(&day(at.unwrap_or_default()), contact_id)
}

/// The date, in UTC.
fn day(at: Timestamp) -> String {
    at.to_string().chars().take(10).collect()
}

/// The recordings of a node. Cheap to clone.
#[derive(Clone)]
pub(crate) struct RecordingStore(Arc<Inner>);

struct Inner {
    master: MasterKey,
    spool: PathBuf,
    place: Arc<dyn Place>,
    in_progress: Mutex<BTreeMap<RecordingName, Progress>>,
    finished: Notify,
    /// Held while files leave the spool.
    uploading: tokio::sync::Mutex<()>,
}

/// The state of a recording that has a writer.
#[derive(Clone, Default)]
struct Progress {
    /// No more audio comes, and the last seconds may still be in memory.
    ended: CancellationToken,
    written: CancellationToken,
}

impl RecordingStore {
    #[cfg(test)]
    pub fn open(config: &RecordingsConfig, dir: &Path) -> Result<Self, String> {
        Self::open_checked(config, dir, &Stores::default())
    }

    /// # Errors
    /// When the key cannot be read or made.
    pub fn open_checked(config: &RecordingsConfig, dir: &Path, stores: &Stores) -> Result<Self, String> {
        let (spool, local) = (dir.join(SPOOL_DIR), dir.join(LOCAL_PLACE_DIR));
        std::fs::create_dir_all(&spool)
            .and_then(|()| std::fs::create_dir_all(&local))
            .map_err(|error| format!("recordings: could not make {}: {error}", dir.display()))?;
        let master = match config.key_file.as_os_str().is_empty() {
            true => MasterKey::read_or_make(&dir.join("key")),
            false => MasterKey::read(&config.key_file),
        };
        let master = master.map_err(|reason| format!("recordings.key_file: {reason}"))?;
        let place = config.place().map_err(|reason| format!("recordings.{reason}"))?;
        let place = place.map(|it| stores.open(StoreKind::Recordings, it, master.fingerprints()));
        let place = place.unwrap_or_else(|| trunkline_runtime_places::folder(local, Deletion::Required));
        let (in_progress, finished) = (Mutex::default(), Notify::new());
        Ok(Self(Arc::new(Inner {
            master,
            spool,
            place,
            in_progress,
            finished,
            uploading: Default::default(),
        })))
    }

    pub fn key(&self, name: &RecordingName) -> RecordingKey {
        self.0.master.of(name)
    }

    fn path(&self, name: &RecordingName) -> PathBuf {
        self.0.spool.join(name.to_string())
    }

    /// Makes the file of a recording. It is uploaded when the writer is dropped.
    ///
    /// # Errors
    /// When the disk refuses, or the recording exists.
    pub async fn create(&self, name: &RecordingName) -> io::Result<RecordingWriter> {
        let mut writer = self.reserve(name);
        let (path, key) = (self.path(name), self.key(name));
        writer.file = Some(on_disk(move || EncryptingWriter::create(&path, &key)).await?);
        Ok(writer)
    }

    fn reserve(&self, name: &RecordingName) -> RecordingWriter {
        let progress = Progress::default();
        self.0.in_progress.lock().insert(name.clone(), progress.clone());
        RecordingWriter { store: self.clone(), name: name.clone(), file: None, progress }
    }

    pub fn in_progress(&self, name: &RecordingName) -> bool {
        self.0.in_progress.lock().contains_key(name)
    }

    /// Waits for the last part of a recording that has ended. A call does not wait for the disk, so its `RecordingEnded` may be read first.
    pub async fn wait_for_last_part(&self, name: &RecordingName) {
        let progress = self.0.in_progress.lock().get(name).cloned();
        if let Some(progress) = progress.filter(|it| it.ended.is_cancelled()) {
            progress.written.cancelled().await;
        }
    }

    /// Stores audio in place of the plain file `source`, which is removed once the copy is durable. Blocks.
    ///
    /// # Errors
    /// When the disk refuses. Only `source` is left then.
    pub(super) fn import(&self, name: &RecordingName, audio: &[u8], source: &Path) -> io::Result<()> {
        let path = self.path(name);
        // An interrupted import may have left a file. It was not uploaded, because uploads begin after all imports.
        let _ = std::fs::remove_file(&path);
        let copy = EncryptingWriter::create(&path, &self.key(name)).and_then(|mut file| {
            audio.chunks(IMPORT_PART_LEN).try_for_each(|part| file.write(part, false))?;
            file.write(&[], true)
        });
        copy.and_then(|()| std::fs::remove_file(source)).inspect_err(|_| drop(std::fs::remove_file(&path)))
    }

    /// A recording, encrypted: whole once it has ended, and before that as far as it was written. `None` when there is none.
    ///
    /// # Errors
    /// When the place or the disk cannot be read.
    pub async fn get(&self, name: &RecordingName) -> Result<Option<Bytes>, PlaceError> {
        self.wait_for_last_part(name).await;
        if let Some(file) = self.uploaded(name).await? {
            return Ok(Some(file));
        }
        let path = self.path(name);
        match on_disk(move || std::fs::read(&path)).await {
            Ok(file) => Ok(Some(file.into())),
            // It was moved between the two reads.
            Err(error) if error.kind() == io::ErrorKind::NotFound => self.uploaded(name).await,
            Err(error) => Err(PlaceError::Failed { action: "read", reason: error.to_string() }),
        }
    }

    pub fn finished_mark(&self) -> FinishedMark {
        FinishedMark::new(self.0.place.clone(), "media")
    }

    pub(super) fn place(&self) -> &dyn Place {
        &*self.0.place
    }

    pub(super) async fn uploaded(&self, name: &RecordingName) -> Result<Option<Bytes>, PlaceError> {
        match self.0.place.get(&name.to_string()).await {
            Err(PlaceError::Missing) => Ok(None),
            file => file.map(Some),
        }
    }

    /// Moves every finished recording to the place. Returns how many.
    pub(super) async fn upload_finished(&self) -> Result<usize, String> {
        let _uploading = self.0.uploading.lock().await;
        let spool = self.0.spool.clone();
        let mut names = on_disk(move || names_in(&spool)).await.map_err(|error| error.to_string())?;
        // After the listing: a recording is in progress before its file exists, so a listed one that is not in progress now is finished.
        names.retain(|name| !self.in_progress(name));
        let (mut count, mut conflict) = (0, None);
        for name in names {
            let path = self.path(&name);
            let from = path.clone();
            let file =
                Bytes::from(on_disk(move || std::fs::read(&from)).await.map_err(|error| error.to_string())?);
            if !self.upload(&name, file).await.map_err(|error| error.to_string())? {
                conflict = Some(format!("the place has other content under the name {name}"));
                continue;
            }
            on_disk(move || std::fs::remove_file(path)).await.map_err(|error| error.to_string())?;
            count += 1;
        }
        conflict.map_or(Ok(count), Err)
    }

    /// Returns whether the destination now has exactly this file, possibly from an earlier attempt.
    async fn upload(&self, name: &RecordingName, file: Bytes) -> Result<bool, PlaceError> {
        let stored = self.0.place.put_new(&name.to_string(), file.clone()).await?;
        Ok(stored || self.uploaded(name).await? == Some(file))
    }

    /// Deletes the recordings of a company that came before an instant's day, and those of campaigns before the instant. Returns how many.
    pub(super) async fn delete_before(
        &self,
        company_id: &CompanyId,
        before: Timestamp,
    ) -> Result<usize, PlaceError> {
        let [_, first_kept] = contact_prefixes(before);
        // `.` is the character after the `-` that ends the campaigns' prefix.
        let after_campaigns = format!("{}.", stem(CAMPAIGN_CONTACT).trim_end_matches('-'));
        let count = self.delete_range(company_id, "0".to_owned()..stem(&first_kept)).await?;
        Ok(count + self.delete_range(company_id, after_campaigns..day(before)).await?)
    }

    async fn delete_range(&self, company_id: &CompanyId, range: Range<String>) -> Result<usize, PlaceError> {
        let mut count = 0;
        loop {
            let names = self.0.place.list_range(company_id.as_str(), range.clone(), DELETE_BATCH_LEN).await?;
            for name in &names {
                self.0.place.remove(&format!("{company_id}/{name}")).await?;
            }
            count += names.len();
            if names.len() < DELETE_BATCH_LEN {
                return Ok(count);
            }
        }
    }
}

impl RecordingStore {
    /// Deletes the recordings and voicemails that erasures of one company cover, on this node and in the place. Returns how many.
    ///
    /// # Errors
    /// When a file could not be found or deleted. The others are deleted even so.
    pub async fn delete_erased(&self, erasures: &[Arc<Erasure>]) -> Result<usize, String> {
        let Some(first) = erasures.first() else { return Ok(0) };
        let company_id = CompanyId::parse(&first.company_id).map_err(|error| error.to_string())?;
        let contacts: BTreeSet<&str> =
            erasures.iter().flat_map(|it| &it.contacts).map(|it| it.contact_id.as_str()).collect();
        let everyone: Vec<&Arc<Erasure>> = erasures.iter().filter(|it| it.everyone).collect();
        let covers = |name: &str| {
            let contact_id = RecordingPath::in_folder(company_id.as_str(), name).map_or("", |it| it.contact);
            contacts.contains(contact_id) || everyone.iter().any(|it| it.covers_by_time(contact_id))
        };
        let (mut count, mut failure) = (0, None);
        let mut note = |deleted: Result<usize, String>| match deleted {
            Ok(more) => count += more,
            Err(reason) => _ = failure.get_or_insert(reason),
        };
        // The spool first, so that no file moves to the place after the place was searched.
        let uploads_paused = self.0.uploading.lock().await;
        let spool = self.0.spool.clone();
        for name in on_disk(move || names_in(&spool)).await.map_err(|error| error.to_string())? {
            if name.company_id == company_id && covers(&name.text) {
                let path = self.path(&name);
                note(
                    on_disk(move || std::fs::remove_file(path))
                        .await
                        .map(|()| 1)
                        .map_err(|error| error.to_string()),
                );
            }
        }
        drop(uploads_paused);
        let mut prefixes: BTreeSet<String> = contacts.iter().copied().map(stem).collect();
        for erased_at in everyone.iter().map(|it| Timestamp(it.erased_at_ms)) {
            note(
                self.delete_before(&company_id, erased_at + Millis(1))
                    .await
                    .map_err(|error| error.to_string()),
            );
            prefixes.insert(day(erased_at));
        }
        let search = Arc::new(PrefixSearch { prefixes, found: Mutex::default() });
        self.0.place.scan(company_id.as_str(), search.clone()).await.map_err(|error| error.to_string())?;
        let names = std::mem::take(&mut *search.found.lock());
        for name in names.iter().filter(|it| covers(it)) {
            note(
                self.0
                    .place
                    .remove(&format!("{company_id}/{name}"))
                    .await
                    .map(|()| 1)
                    .map_err(|error| error.to_string()),
            );
        }
        failure.map_or(Ok(count), Err)
    }
}

/// Finds the names that begin with one of the prefixes and a dot. A folder on a disk is read once for all of them.
struct PrefixSearch {
    prefixes: BTreeSet<String>,
    found: Mutex<Vec<String>>,
}

impl Visitor for PrefixSearch {
    fn skips(&self, path: &str) -> bool {
        !path.match_indices('.').any(|(at, _)| self.prefixes.contains(&path[..at]))
    }

    fn resumes_at(&self, skipped: &str) -> Option<String> {
        // `/` is the character after `.`. A prefix that `skipped` continues with a lower one still has its names ahead.
        let continued = (0..skipped.len()).filter_map(|len| self.prefixes.get(skipped.get(..len)?));
        let later = self.prefixes.range(skipped.to_owned()..).take(1);
        let next = continued.filter(|it| format!("{it}/").as_str() > skipped).chain(later).min();
        // Names begin with a digit, so none follows `z`.
        Some(next.map_or("z", String::as_str).to_owned())
    }

    fn visit(&self, path: &str, _: &str) -> io::Result<()> {
        self.found.lock().push(path.to_owned());
        Ok(())
    }
}

fn names_in(spool: &Path) -> io::Result<Vec<RecordingName>> {
    let mut names = Vec::new();
    for folder in std::fs::read_dir(spool)? {
        let folder = folder?;
        let Ok(company_id) = folder.file_name().to_string_lossy().parse::<CompanyId>() else { continue };
        for file in std::fs::read_dir(folder.path())? {
            let text = file?.file_name().to_string_lossy().into_owned();
            names.push(RecordingName { company_id: company_id.clone(), text });
        }
    }
    Ok(names)
}

/// A recording in progress. Dropping it finishes the recording.
pub(crate) struct RecordingWriter {
    store: RecordingStore,
    name: RecordingName,
    /// `None` during a write, and after one that failed.
    file: Option<EncryptingWriter>,
    progress: Progress,
}

impl RecordingWriter {
    /// Cancel this when no more audio comes. From then on, readers wait until the writer is dropped.
    pub(super) fn end_token(&self) -> CancellationToken {
        self.progress.ended.clone()
    }

    /// Appends audio. After the last part the file is durable.
    pub(super) async fn write(&mut self, audio: Vec<u8>, last: bool) -> io::Result<()> {
        let mut file = self.file.take().ok_or_else(|| io::Error::other("an earlier write failed"))?;
        self.file = Some(on_disk(move || file.write(&audio, last).map(|()| file)).await?);
        Ok(())
    }

    pub(super) async fn discard(self) {
        let path = self.store.path(&self.name);
        if let Err(error) = on_disk(move || std::fs::remove_file(path)).await {
            warn!(name = %self.name, %error, "could not delete an empty recording");
        }
    }
}

impl Drop for RecordingWriter {
    fn drop(&mut self) {
        self.store.0.in_progress.lock().remove(&self.name);
        self.progress.written.cancel();
        self.store.0.finished.notify_one();
    }
}

/// Uploads finished recordings, and deletes those before each company's day in `first_kept_days`, which waits for a lease. Never
/// returns. `component` says whether uploads fail.
pub(crate) async fn maintain<F: Future<Output = Vec<(CompanyId, AgreedTime)>>>(
    store: RecordingStore,
    component: Component,
    first_kept_days: impl Fn() -> F,
) {
    component.ready();
    let uploads = async {
        loop {
            match store.upload_finished().await {
                Ok(_) => component.ready(),
                Err(reason) => {
                    component.ready_with(format!("finished recordings wait on this node: {reason}"))
                }
            }
            tokio::select! {
                () = store.0.finished.notified() => {}
                () = tokio::time::sleep(RETRY_AFTER) => {}
            }
        }
    };
    // Beside the uploads, which must not wait for a long deletion.
    let deletions = async {
        loop {
            for (company_id, before) in first_kept_days().await {
                let before = before.get();
                match store.delete_before(&company_id, before).await {
                    Ok(0) => {}
                    Ok(count) => {
                        info!(%company_id, count, before = day(before), "deleted recordings that are no longer kept")
                    }
                    Err(error) => warn!(%company_id, %error, "could not delete old recordings"),
                }
            }
            tokio::time::sleep(RETENTION_INTERVAL).await;
        }
    };
    tokio::select! {
        () = uploads => {}
        () = deletions => {}
    }
}

/// The first day whose recordings are kept, of each company that limits them. A removed company keeps its last limit.
pub(crate) fn first_kept_days(
    directory: &Directory,
    now: Timestamp,
    agreed: AgreedTime,
) -> Vec<(CompanyId, AgreedTime)> {
    let first_kept = |it: &Company| Some(agreed.back_to(it.recordings_kept_from(agreed.get())?));
    directory.last_companies(now).filter_map(|it| Some((it.company_id.clone(), first_kept(it)?))).collect()
}

/// The day after the contacts of the tests, in 2016.
#[cfg(test)]
pub(super) const JULY_31: Timestamp = Timestamp(1_469_923_200_000);

#[cfg(test)]
mod tests;
