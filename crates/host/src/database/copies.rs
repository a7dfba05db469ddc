//! Copies of database files. A file is kept in parts, and only parts that changed are written again.
//!
//! ```text
//! <name>/<copy>.list          the digests of the parts
//! <name>/<copy>.ends          the copy's number, and the ends of the logs when it was taken; the first releases wrote none
//! <name>/<copy>-<part>.part   a part, compressed
//! ```
//! There are two copies, and the older one is written each time. A copy that was not finished is recognised by its digests.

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

#[derive(Default)]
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
        let before = std::mem::take(&mut self.written[copy]);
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

/// Starts the download of the newest copy to `path`, which must not exist. `None` when the archive has no copy.
pub(crate) async fn fetch_file(
    snapshots: &Snapshots,
    name: &str,
    path: &Path,
) -> Result<Option<Arc<LazyDownload>>, String> {
    let lists = lists(snapshots, name).await?;
    let copy = usize::from(lists[1].number > lists[0].number);
    let [first, second] = lists;
    let list = if copy == 1 { second } else { first };
    if list.number == 0 {
        return Ok(None);
    }
    let (name, runtime) = (format!("{name}/{copy}"), OnceLock::new());
    let copy = Copy { snapshots: snapshots.clone(), name, list, runtime };
    let began = LazyDownload::begin(path, copy).map_err(|error| format!("{}: {error}", path.display()))?;
    Ok(Some(began))
}

/// The ends of the logs when the newest copy was taken; empty if it does not say.
pub(crate) async fn copied_ends(snapshots: &Snapshots, name: &str) -> Result<Vec<LogEnd>, String> {
    let lists = lists(snapshots, name).await?;
    let copy = usize::from(lists[1].number > lists[0].number);
    let path = format!("{name}/{copy}.ends");
    match snapshots.get(&path).await {
        Ok(file) => {
            let read = restored::<(u64, Vec<LogEnd>)>(&file).filter(|it| it.0 == lists[copy].number);
            Ok(read.unwrap_or_default().1)
        }
        Err(PlaceError::Missing) => Ok(Vec::new()),
        Err(error) => Err(format!("{path}: {error}")),
    }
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

struct Copy {
    snapshots: Snapshots,
    name: String,
    list: Manifest,
    /// Parts are downloaded on a separate runtime, because the process's runtime may be blocked waiting for one.
    runtime: OnceLock<Result<Runtime, String>>,
}

impl Source for Copy {
    fn byte_count(&self) -> u64 {
        self.list.byte_count
    }

    fn part_bytes(&self) -> u64 {
        PART_BYTES
    }

    fn part(&self, nth: u64) -> Result<Option<Vec<u8>>, String> {
        let name = format!("{}-{nth:06}.part", self.name);
        let runtime = self.runtime.get_or_init(|| {
            let mut runtime = tokio::runtime::Builder::new_multi_thread();
            runtime.worker_threads(1).enable_all().build().map_err(|error| error.to_string())
        });
        let packed = match runtime.as_ref()?.block_on(self.snapshots.get(&name)) {
            Err(PlaceError::Missing) => return Ok(None),
            packed => packed.map_err(|error| format!("{name}: {error}"))?,
        };
        let mut plain = Vec::new();
        let read = ZlibDecoder::new(&packed[..]).take(PART_BYTES + 1).read_to_end(&mut plain);
        let digest = usize::try_from(nth).ok().and_then(|nth| self.list.digests.get(nth));
        let whole = read.is_ok() && digest == Some(&hex::encode(Sha256::digest(&plain)));
        Ok(whole.then_some(plain))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use trunkline_runtime_log::archive::Archive;
    use trunkline_runtime_places::Folder;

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
        let other = Archive::new(Arc::new(Folder::new(dir.path())), "cls.a").snapshots();
        assert!(fetch_file(&other, "s.v1", &back).await.unwrap().is_none(), "another cluster's");
    }
}
