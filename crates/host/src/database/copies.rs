//! Copies of database files. A file is kept in parts, and only parts that changed are written again.
//!
//! ```text
//! <name>/<copy>.list          the digests of the parts
//! <name>/<copy>.ends          the copy's number, and the ends of the logs when it was taken; the first releases wrote none
//! <name>/<copy>-<part>.part   a part, compressed
//! ```
//! There are two copies, and the older one is written each time. A copy that was not finished is recognised by its digests. A start
//! takes the newest copy whose first part is sound, and gives up one that it finds damaged.

use std::collections::BTreeSet;
use std::fs::{self, File};
use std::io::{Read, Seek, SeekFrom, Write};
use std::path::Path;
use std::sync::{Arc, OnceLock};

use bytes::Bytes;
use flate2::Compression;
use flate2::read::ZlibDecoder;
use flate2::write::ZlibEncoder;
use sha2::{Digest, Sha256};
use tokio::runtime::Runtime;
use trunkline_model::kernel::{restored, saved};
use trunkline_model::saved_records;
use trunkline_runtime_log::archive::Snapshots;
use trunkline_runtime_places::PlaceError;

use super::lazy_download::{LazyDownload, Source};
use super::log_ends::LogEnd;

/// The size of a part before compression, in bytes.
const PART_BYTES: u64 = 4 << 20;

#[derive(Default, PartialEq)]
struct Manifest {
    cluster: String,
    /// Copies are numbered, so that the newer one is known.
    number: u64,
    byte_count: u64,
    digests: Vec<String>,
}
saved_records!(Manifest { cluster, number, byte_count, digests });

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct UploadedCopy {
    pub byte_count: u64,
    pub part_count: usize,
    pub written_count: usize,
}

pub(crate) struct FileCopies {
    snapshots: Snapshots,
    name: String,
    /// The number of the last copy that was made here, and the parts of both copies. What another process wrote is not trusted.
    number: u64,
    written: [Vec<String>; 2],
}

impl FileCopies {
    /// Starts without state, so the first copies are written in full. The name includes the file's version.
    pub fn new(snapshots: Snapshots, name: &str) -> Self {
        Self { snapshots, name: name.to_owned(), number: 0, written: Default::default() }
    }

    /// Uploads a file. Nothing may write to it meanwhile.
    ///
    /// # Errors
    /// A message, when the file cannot be read or the upload fails. The previous copy remains.
    pub async fn upload(&mut self, path: &Path, ends: Vec<LogEnd>) -> Result<UploadedCopy, String> {
        let (snapshots, name) = (self.snapshots.clone(), self.name.clone());
        let lists = lists(&snapshots, &name).await?;
        let newest = lists.iter().map(|list| list.number).max().unwrap_or_default();
        if newest != self.number {
            self.written = Default::default();
        }
        let copy = usize::from(lists[1].number < lists[0].number);
        // A start empties the list of a copy that it finds damaged.
        let before = Some(std::mem::take(&mut self.written[copy]))
            .filter(|it| *it == lists[copy].digests)
            .unwrap_or_default();
        let byte_count = fs::metadata(path).map_err(|error| format!("{}: {error}", path.display()))?.len();
        let (mut digests, mut written_count) = (Vec::new(), 0);
        for part in 0..byte_count.div_ceil(PART_BYTES) {
            let (path, known) = (path.to_owned(), before.get(digests.len()).cloned());
            let read = tokio::task::spawn_blocking(move || read_part(&path, part, known.as_deref())).await;
            let (digest, packed) =
                read.map_err(|error| error.to_string())?.map_err(|error| error.to_string())?;
            if let Some(packed) = packed {
                let part = format!("{name}/{copy}-{part:06}.part");
                snapshots.put(&part, packed).await.map_err(|error| format!("{part}: {error}"))?;
                written_count += 1;
            }
            digests.push(digest);
        }
        let (number, part_count) = (newest + 1, digests.len());
        let cluster = snapshots.cluster().to_string();
        let list = Manifest { cluster, number, byte_count, digests };
        for (kind, content) in [("ends", saved(&(number, ends))), ("list", saved(&list))] {
            let path = format!("{name}/{copy}.{kind}");
            snapshots.put(&path, content.into()).await.map_err(|error| format!("{path}: {error}"))?;
        }
        (self.number, self.written[copy]) = (number, list.digests);
        Ok(UploadedCopy { byte_count, part_count, written_count })
    }
}

/// One of the two copies in the archive.
pub(crate) struct StoredCopy {
    snapshots: Snapshots,
    name: String,
    slot: usize,
    list: Manifest,
}

impl StoredCopy {
    /// Newest first.
    async fn all(snapshots: &Snapshots, name: &str) -> Result<Vec<Self>, String> {
        let lists = lists(snapshots, name).await?.into_iter().enumerate().filter(|(_, list)| list.number > 0);
        let mut copies: Vec<_> = lists
            .map(|(slot, list)| Self { snapshots: snapshots.clone(), name: name.to_owned(), slot, list })
            .collect();
        copies.sort_by_key(|it| std::cmp::Reverse(it.list.number));
        Ok(copies)
    }

    /// The newest copy whose first part is sound. The other parts are checked as they arrive.
    pub async fn usable(snapshots: &Snapshots, name: &str) -> Result<Option<Self>, String> {
        for copy in Self::all(snapshots, name).await? {
            if copy.sound_part(0).await?.is_some() {
                return Ok(Some(copy));
            }
            tracing::warn!(name, number = copy.list.number, "copy of a store is damaged, and is passed over");
        }
        Ok(None)
    }

    /// The ends of the logs when it was taken; empty if it does not say.
    pub async fn ends(&self) -> Result<Vec<LogEnd>, String> {
        let path = format!("{}/{}.ends", self.name, self.slot);
        match self.snapshots.get(&path).await {
            Ok(file) => Ok(restored::<(u64, Vec<LogEnd>)>(&file)
                .filter(|it| it.0 == self.list.number)
                .unwrap_or_default()
                .1),
            Err(PlaceError::Missing) => Ok(Vec::new()),
            Err(error) => Err(format!("{path}: {error}")),
        }
    }

    /// Starts its download to `path`, which must not exist.
    pub fn download(self, path: &Path) -> Result<Arc<LazyDownload>, String> {
        LazyDownload::begin(path, Download { copy: self, runtime: OnceLock::new() })
            .map_err(|error| format!("{}: {error}", path.display()))
    }

    /// A part as the copy in `slot` has it; `None` unless it has this copy's digest.
    async fn part_in(&self, slot: usize, nth: u64) -> Result<Option<Vec<u8>>, String> {
        let name = format!("{}/{slot}-{nth:06}.part", self.name);
        let packed = match self.snapshots.get(&name).await {
            Err(PlaceError::Missing) => return Ok(None),
            packed => packed.map_err(|error| format!("{name}: {error}"))?,
        };
        let digest = usize::try_from(nth).ok().and_then(|nth| self.list.digests.get(nth)).cloned();
        let unpack = move || {
            let mut plain = Vec::new();
            let read = ZlibDecoder::new(&packed[..]).take(PART_BYTES + 1).read_to_end(&mut plain);
            (read.is_ok() && digest == Some(hex::encode(Sha256::digest(&plain)))).then_some(plain)
        };
        tokio::task::spawn_blocking(unpack).await.map_err(|error| error.to_string())
    }

    /// A part, from the other copy if this one's is damaged: most parts do not change between the two.
    async fn sound_part(&self, nth: u64) -> Result<Option<Vec<u8>>, String> {
        if let Some(part) = self.part_in(self.slot, nth).await? {
            return Ok(Some(part));
        }
        // The next start then takes the older copy, and the next upload writes this one anew.
        if self.is_newest().await? {
            // This process may lack the right to write there.
            let _ = self.snapshots.put(&format!("{}/{}.list", self.name, self.slot), Bytes::new()).await;
        }
        self.part_in(1 - self.slot, nth).await
    }

    /// An upload overwrites only the older copy.
    async fn is_newest(&self) -> Result<bool, String> {
        Ok(Self::all(&self.snapshots, &self.name).await?.first().is_some_and(|it| it.list == self.list))
    }

    async fn is_sound(&self) -> Result<bool, String> {
        for nth in 0..self.list.byte_count.div_ceil(PART_BYTES) {
            if self.part_in(self.slot, nth).await?.is_none() {
                return Ok(false);
            }
        }
        Ok(true)
    }
}

/// What the archive has of one database.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CopyState {
    Sound,
    OnlyOlderSound,
    Damaged,
}

/// Reads every part of the newest copy of each database, and of the older one if that is damaged. Changes nothing.
pub async fn check_copies(snapshots: &Snapshots) -> Result<Vec<(String, CopyState)>, String> {
    let files = snapshots.names().await.map_err(|error| error.to_string())?;
    let names: BTreeSet<&str> =
        files.iter().filter_map(|it| Some(it.strip_suffix(".list")?.rsplit_once('/')?.0)).collect();
    let mut states = Vec::new();
    for name in names {
        let state = match StoredCopy::all(snapshots, name).await?.split_first() {
            // One that is no longer the newest may have been overwritten while it was read.
            Some((newest, _)) if newest.is_sound().await? || !newest.is_newest().await? => CopyState::Sound,
            Some((_, [older])) if older.is_sound().await? => CopyState::OnlyOlderSound,
            _ => CopyState::Damaged,
        };
        states.push((name.to_owned(), state));
    }
    Ok(states)
}

/// The manifests of both copies. One that is missing, damaged or of another cluster counts as empty.
async fn lists(snapshots: &Snapshots, name: &str) -> Result<[Manifest; 2], String> {
    let mut lists = [Manifest::default(), Manifest::default()];
    for (copy, list) in lists.iter_mut().enumerate() {
        let path = format!("{name}/{copy}.list");
        match snapshots.get(&path).await {
            Ok(file) => {
                let read = restored::<Manifest>(&file).filter(|it| it.cluster == **snapshots.cluster());
                *list = read.unwrap_or_default();
            }
            Err(PlaceError::Missing) => {}
            Err(error) => return Err(format!("{path}: {error}")),
        }
    }
    Ok(lists)
}

/// The digest of a part, and the part compressed unless it has the digest that is known.
fn read_part(path: &Path, part: u64, known: Option<&str>) -> std::io::Result<(String, Option<Bytes>)> {
    let mut file = File::open(path)?;
    file.seek(SeekFrom::Start(part * PART_BYTES))?;
    let mut plain = Vec::new();
    file.take(PART_BYTES).read_to_end(&mut plain)?;
    let digest = hex::encode(Sha256::digest(&plain));
    if known == Some(&digest) {
        return Ok((digest, None));
    }
    let mut packed = ZlibEncoder::new(Vec::new(), Compression::fast());
    packed.write_all(&plain)?;
    Ok((digest, Some(packed.finish()?.into())))
}

struct Download {
    copy: StoredCopy,
    /// Parts are downloaded on a separate runtime, because the process's runtime may be blocked waiting for one.
    runtime: OnceLock<Result<Runtime, String>>,
}

impl Source for Download {
    fn byte_count(&self) -> u64 {
        self.copy.list.byte_count
    }

    fn part_bytes(&self) -> u64 {
        PART_BYTES
    }

    fn part(&self, nth: u64) -> Result<Option<Vec<u8>>, String> {
        let runtime = self.runtime.get_or_init(|| {
            let mut runtime = tokio::runtime::Builder::new_multi_thread();
            runtime.worker_threads(1).enable_all().build().map_err(|error| error.to_string())
        });
        runtime.as_ref()?.block_on(self.copy.sound_part(nth))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use trunkline_runtime_log::archive::Archive;
    use trunkline_runtime_places::Folder;

    async fn fetch_file(
        snapshots: &Snapshots,
        name: &str,
        path: &Path,
    ) -> Result<Option<Arc<LazyDownload>>, String> {
        StoredCopy::usable(snapshots, name).await?.map(|it| it.download(path)).transpose()
    }

    #[tokio::test]
    async fn a_damaged_copy_is_reported_made_up_from_the_older_one_and_written_anew() {
        let dir = tempfile::tempdir().unwrap();
        let snapshots = Archive::new(Arc::new(Folder::new(dir.path())), "cls_a").snapshots();
        let (file, back) = (dir.path().join("file"), dir.path().join("back"));
        let mut copies = FileCopies::new(snapshots.clone(), "s.v1");
        let mut upload = async |first: u8| {
            fs::write(&file, [vec![first], vec![7; usize::try_from(PART_BYTES).unwrap()]].concat()).unwrap();
            copies.upload(&file, Vec::new()).await.unwrap();
        };
        let damage = |part: &str| {
            fs::write(dir.path().join(format!("cls_a/snapshots/s.v1/{part}.part")), "rotten").unwrap()
        };
        let state = async || check_copies(&snapshots).await.unwrap()[0].1;
        let first_and_last = async || {
            fetch_file(&snapshots, "s.v1", &back).await.unwrap().unwrap().wait();
            let content = fs::read(&back).unwrap();
            fs::remove_file(&back).unwrap();
            (content[0], content[content.len() - 1])
        };
        upload(1).await;
        upload(2).await;
        damage("1-000001");
        assert_eq!((state().await, first_and_last().await), (CopyState::OnlyOlderSound, (2, 7)));
        upload(3).await;
        assert_eq!(state().await, CopyState::Sound);
        damage("1-000000");
        assert_eq!(first_and_last().await, (1, 7));
        damage("0-000001");
        assert_eq!(state().await, CopyState::Damaged);
    }

    #[tokio::test]
    async fn a_file_comes_back_as_it_was_and_only_what_changed_is_written_again() {
        let dir = tempfile::tempdir().unwrap();
        let snapshots = Archive::new(Arc::new(Folder::new(dir.path())), "cls_a").snapshots();
        let (store, back) = (dir.path().join("store"), dir.path().join("back"));
        assert!(fetch_file(&snapshots, "s.v1", &back).await.unwrap().is_none());
        let mut copies = FileCopies::new(snapshots.clone(), "s.v1");
        let mut content: Vec<u8> = (0..PART_BYTES * 2 + 10).map(|nth| (nth % 251) as u8).collect();
        let mut written = Vec::new();
        for nth in 1..=4 {
            content[usize::try_from(PART_BYTES).unwrap()] = nth;
            fs::write(&store, &content).unwrap();
            written.push(copies.upload(&store, Vec::new()).await.unwrap().written_count);
            fetch_file(&snapshots, "s.v1", &back).await.unwrap().unwrap().wait();
            assert!(fs::read(&back).unwrap() == content);
            fs::remove_file(&back).unwrap();
        }
        assert_eq!(written, [3, 3, 1, 1]);

        // The newest copy lost a part.
        let folder = dir.path().join("cls_a/snapshots/s.v1");
        fs::write(folder.join("1-000001.part"), b"").unwrap();
        fetch_file(&snapshots, "s.v1", &back).await.unwrap().unwrap().damaged().await;
        fs::remove_file(&back).unwrap();
        assert_eq!(
            StoredCopy::all(&snapshots, "s.v1").await.unwrap().len(),
            1,
            "the next start takes the older one"
        );
        let other = Archive::new(Arc::new(Folder::new(dir.path())), "cls.a").snapshots();
        assert!(fetch_file(&other, "s.v1", &back).await.unwrap().is_none(), "another cluster's");
    }
}
