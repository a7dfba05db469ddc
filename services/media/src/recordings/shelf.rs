//! Where recordings are kept. One that is under way is on the disk of its node; a finished one goes to the place of the
//! settings, and is deleted there when its company no longer keeps it.

use std::collections::BTreeSet;
use std::fmt;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use bytes::Bytes;
use serde::Deserialize;
use tokio::sync::Notify;
use tracing::{info, warn};
use trunkline_domain::vocabulary::{CompanyId, ContactId, Timestamp};
use trunkline_runtime::config::Secret;
use trunkline_runtime::event_log::archive::{Folder, Place, PlaceError};
use trunkline_runtime::event_log::settings::{BucketKey, place};
use trunkline_runtime::health::Component;
use trunkline_runtime::mint::time_of;

use super::sealed::{Key, MasterKey, read};
use crate::node::Node;
use crate::sip::stack::lock;
use crate::voicemail::on_disk;

/// How often what could not be moved is tried again.
const AGAIN_AFTER: Duration = Duration::from_secs(30);
/// How often the shelf is searched for recordings that are no longer kept.
const TIDIED_EVERY: Duration = Duration::from_secs(6 * 3_600);
const DAY_MS: i64 = 86_400_000;

/// Where recordings are kept, and how.
#[derive(Debug, Clone, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct RecordingsConfig {
    /// The folder or bucket for finished recordings, as `file:///srv/recordings` or `s3://bucket/folder`. Without one, each node
    /// keeps its own.
    pub place: String,
    /// A file with the key that recordings are encrypted with: 64 hex digits, the same on every media node. Needed with `place`.
    /// Without one, the node makes a key of its own.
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
    fn place(&self) -> Result<Option<Arc<dyn Place>>, String> {
        let region = if self.s3_region.is_empty() { "us-east-1" } else { &self.s3_region };
        let key = BucketKey {
            endpoint: &self.s3_endpoint,
            region,
            access_key_id: &self.s3_access_key_id,
            secret_access_key: &self.s3_secret_access_key,
        };
        place(&self.place, key).map_err(|reason| format!("place: {reason}"))
    }

    /// Checks the settings. Files are read when the node starts.
    ///
    /// # Errors
    /// One sentence that begins with the name of the wrong setting.
    pub fn check(&self) -> Result<(), String> {
        if self.place()?.is_some() && self.key_file.as_os_str().is_empty() {
            return Err(
                "key_file: is needed with media.recordings.place, because all nodes read there".to_owned()
            );
        }
        Ok(())
    }
}

/// The name of a recording: its day, its contact and its number. The company is its folder.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Name {
    pub company_id: CompanyId,
    text: String,
}

impl Name {
    pub fn new(company_id: &CompanyId, contact_id: &ContactId, number: u32) -> Self {
        // The day on which the contact came, so that its id is enough to find the file.
        let text = format!("{}.{contact_id}.{number}", day(time_of(contact_id.as_str()).unwrap_or_default()));
        Self { company_id: company_id.clone(), text }
    }
}

impl fmt::Display for Name {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}/{}", self.company_id, self.text)
    }
}

/// The date, in UTC.
fn day(at: Timestamp) -> String {
    at.to_string().chars().take(10).collect()
}

/// The recordings of a node. Cheap to clone.
#[derive(Clone)]
pub(crate) struct Shelf(Arc<Inner>);

struct Inner {
    master: MasterKey,
    /// Recordings that are not on the shelf yet.
    desk: PathBuf,
    place: Arc<dyn Place>,
    /// Those that are being written.
    live: Mutex<BTreeSet<Name>>,
    finished: Notify,
}

impl Shelf {
    /// The shelf of a node with this directory.
    ///
    /// # Errors
    /// When the key cannot be read or made.
    pub fn open(config: &RecordingsConfig, dir: &Path) -> Result<Self, String> {
        let (desk, shelf) = (dir.join("desk"), dir.join("shelf"));
        std::fs::create_dir_all(&desk)
            .and_then(|()| std::fs::create_dir_all(&shelf))
            .map_err(|error| format!("recordings: could not make {}: {error}", dir.display()))?;
        let master = match config.key_file.as_os_str().is_empty() {
            true => MasterKey::read_or_make(&dir.join("key")),
            false => MasterKey::read(&config.key_file),
        };
        let master = master.map_err(|reason| format!("recordings.key_file: {reason}"))?;
        let place = config.place().map_err(|reason| format!("recordings.{reason}"))?;
        let place = place.unwrap_or_else(|| Arc::new(Folder::new(shelf)));
        let (live, finished) = (Mutex::default(), Notify::new());
        Ok(Self(Arc::new(Inner { master, desk, place, live, finished })))
    }

    /// What encrypts a recording.
    pub fn key(&self, name: &Name) -> Key {
        self.0.master.of(name)
    }

    fn path(&self, name: &Name) -> PathBuf {
        self.0.desk.join(name.to_string())
    }

    /// A recording begins; gives the path of its file.
    pub fn begin(&self, name: &Name) -> PathBuf {
        lock(&self.0.live).insert(name.clone());
        self.path(name)
    }

    /// Nothing more is written to a recording.
    pub fn end(&self, name: &Name) {
        lock(&self.0.live).remove(name);
        self.0.finished.notify_one();
    }

    /// A recording, encrypted, as far as it was written. `None` when there is none.
    ///
    /// # Errors
    /// When the place or the disk cannot be read.
    pub async fn get(&self, name: &Name) -> Result<Option<Bytes>, PlaceError> {
        if let Some(file) = self.placed(name).await? {
            return Ok(Some(file));
        }
        let path = self.path(name);
        match on_disk(move || read(&path)).await {
            Ok(file) => Ok(Some(file.into())),
            // It was moved between the two looks.
            Err(error) if error.kind() == std::io::ErrorKind::NotFound => self.placed(name).await,
            Err(error) => Err(PlaceError::Failed { action: "read", reason: error.to_string() }),
        }
    }

    async fn placed(&self, name: &Name) -> Result<Option<Bytes>, PlaceError> {
        match self.0.place.get(&name.to_string()).await {
            Err(PlaceError::Missing) => Ok(None),
            file => file.map(Some),
        }
    }

    /// Moves every finished recording to its place.
    async fn put_away(&self) -> Result<usize, String> {
        let (desk, live) = (self.0.desk.clone(), lock(&self.0.live).clone());
        let finished = on_disk(move || names_in(&desk)).await.map_err(|error| error.to_string())?;
        let mut count = 0;
        for name in finished.into_iter().filter(|name| !live.contains(name)) {
            let path = self.path(&name);
            let from = path.clone();
            let file = on_disk(move || read(&from)).await.map_err(|error| error.to_string())?;
            // A file of that name is this one: only its removal here was lost.
            let put = self.0.place.put_new(&name.to_string(), file.into()).await;
            put.map_err(|error| error.to_string())?;
            on_disk(move || std::fs::remove_file(path)).await.map_err(|error| error.to_string())?;
            count += 1;
        }
        Ok(count)
    }

    /// Deletes the recordings of a company that came before a day. Returns how many.
    async fn tidy(&self, company_id: &CompanyId, before: &str) -> Result<usize, PlaceError> {
        let mut count = 0;
        for name in self.0.place.list(company_id.as_str()).await? {
            if name.split('.').next().is_some_and(|day| !day.is_empty() && day < before) {
                self.0.place.remove(&format!("{company_id}/{name}")).await?;
                count += 1;
            }
        }
        Ok(count)
    }
}

/// The recordings on a node's desk.
fn names_in(desk: &Path) -> std::io::Result<Vec<Name>> {
    let mut names = Vec::new();
    for folder in std::fs::read_dir(desk)? {
        let folder = folder?;
        let Ok(company_id) = folder.file_name().to_string_lossy().parse::<CompanyId>() else { continue };
        for file in std::fs::read_dir(folder.path())? {
            let text = file?.file_name().to_string_lossy().into_owned();
            names.push(Name { company_id: company_id.clone(), text });
        }
    }
    Ok(names)
}

/// Puts finished recordings away, and deletes those that their companies no longer keep. `component` says what waits.
pub(crate) async fn keep(node: Arc<Node>, component: Component) {
    component.ready();
    let mut tidied_at: Option<tokio::time::Instant> = None;
    loop {
        match node.recordings.put_away().await {
            Ok(_) => component.ready(),
            Err(reason) => component.ready_with(format!("finished recordings wait on this node: {reason}")),
        }
        if tidied_at.is_none_or(|at| at.elapsed() >= TIDIED_EVERY) {
            tidied_at = Some(tokio::time::Instant::now());
            tidy(&node).await;
        }
        tokio::select! {
            () = node.recordings.0.finished.notified() => {}
            () = tokio::time::sleep(AGAIN_AFTER) => {}
        }
    }
}

async fn tidy(node: &Node) {
    let now = node.now();
    let companies: Vec<(CompanyId, u32)> = {
        let directory = node.directory.read().unwrap_or_else(PoisonError::into_inner);
        let days = |it: &trunkline_domain::facts::Company| (it.company_id.clone(), it.recordings_last_days());
        directory.companies(now).map(days).filter(|(_, days)| *days > 0).collect()
    };
    for (company_id, days) in companies {
        let before = day(Timestamp(now.0 - i64::from(days) * DAY_MS));
        match node.recordings.tidy(&company_id, &before).await {
            Ok(0) => {}
            Ok(count) => info!(%company_id, count, before, "deleted recordings that are no longer kept"),
            Err(error) => warn!(%company_id, %error, "could not delete old recordings"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn a_finished_recording_is_moved_once_and_found_wherever_it_is() {
        let dir = tempfile::tempdir().unwrap();
        let shelf = Shelf::open(&RecordingsConfig::default(), dir.path()).unwrap();
        let company_id: CompanyId = "cmp_acme".parse().unwrap();
        // Both came on 30 July 2016, the first example of the ULID specification.
        let names = [1, 2]
            .map(|number| Name::new(&company_id, &"ctc_01aryz6s41tsv4rrffq69g5fav".parse().unwrap(), number));
        for name in &names {
            let path = shelf.begin(name);
            std::fs::create_dir_all(path.parent().unwrap()).unwrap();
            std::fs::write(path, name.to_string()).unwrap();
        }
        assert_eq!(names[0].to_string(), "cmp_acme/2016-07-30.ctc_01aryz6s41tsv4rrffq69g5fav.1");
        shelf.end(&names[0]);
        assert_eq!(shelf.put_away().await, Ok(1), "the other one is being written");
        for name in &names {
            assert_eq!(shelf.get(name).await.unwrap().unwrap(), name.to_string());
        }
        shelf.end(&names[1]);
        assert_eq!((shelf.put_away().await, shelf.put_away().await), (Ok(1), Ok(0)));
        assert_eq!(shelf.tidy(&company_id, "2016-07-30").await.unwrap(), 0);
        assert_eq!(shelf.tidy(&company_id, "2016-07-31").await.unwrap(), 2);
        assert_eq!(shelf.get(&names[0]).await.unwrap(), None);
    }

    #[test]
    fn a_place_that_nodes_share_needs_a_key_that_they_share() {
        let config =
            |place: &str| RecordingsConfig { place: place.to_owned(), ..RecordingsConfig::default() };
        assert_eq!(config("").check(), Ok(()));
        let refused = config("file:///srv/recordings").check().unwrap_err();
        assert!(refused.starts_with("key_file: is needed"), "{refused}");
        assert!(config("/srv").check().unwrap_err().starts_with("place: `/srv`: expected a folder"));
    }
}
