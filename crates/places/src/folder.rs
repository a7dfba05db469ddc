//! A place that is a folder: on a disk of its own, or shared over the network.

use std::fs::{self, DirBuilder, DirEntry, File, Metadata};
use std::io::{self, ErrorKind, Read as _, Write as _};
use std::ops::Range;
use std::os::unix::fs::{DirBuilderExt as _, MetadataExt as _, PermissionsExt as _, fchown};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use bytes::Bytes;
use rustix::fs::{Mode, OFlags};
use trunkline_buckets::SILENCE_MAX;

use super::threads::{Progress, Threads};
use super::{PARTIAL, Place, PlaceError, Visitor, is_foreign};

/// Each part of this size is one step of a large file.
const PART_BYTES: usize = 4 << 20;

/// An existing folder. It is never created: an unmounted share must not look like an empty store.
#[derive(Debug, Clone)]
pub struct Folder {
    root: PathBuf,
    threads: Arc<Threads>,
}

impl Folder {
    /// Without a probe, for tests. The program uses [`crate::folder`].
    pub fn new(root: impl Into<PathBuf>) -> Self {
        Self::with_silence_max(root.into(), SILENCE_MAX)
    }

    pub(crate) fn with_silence_max(root: PathBuf, silence_max: Duration) -> Self {
        Self { root, threads: Arc::new(Threads::new(silence_max)) }
    }

    /// `work` gets the root, and `path` below it.
    async fn on<T: Send + 'static>(
        &self,
        action: &'static str,
        path: &str,
        work: impl FnOnce(&Path, &Path, &Progress) -> io::Result<T> + Send + 'static,
    ) -> Result<T, PlaceError> {
        let (root, path) = (self.root.clone(), self.root.join(path));
        let done = self.threads.run(move |progress| work(&root, &path, progress)).await;
        done.ok_or(PlaceError::Silent)?.map_err(|error| match error.kind() {
            ErrorKind::NotFound if action == "read" => PlaceError::Missing,
            _ => PlaceError::Failed { action, reason: error.to_string() },
        })
    }

    async fn names(
        &self,
        folder: &str,
        wanted: impl Fn(&String) -> bool + Send + 'static,
        count_max: usize,
    ) -> Result<Vec<String>, PlaceError> {
        self.on("list", folder, move |root, folder, progress| {
            fs::metadata(root)?;
            let names = entries(folder, progress)?.map(|entry| Ok(entry?.0));
            names.filter(|name| name.as_ref().map_or(true, &wanted)).take(count_max).collect()
        })
        .await
    }
}

#[async_trait]
impl Place for Folder {
    async fn list(&self, folder: &str) -> Result<Vec<String>, PlaceError> {
        self.names(folder, |_| true, usize::MAX).await
    }

    async fn list_range(
        &self,
        folder: &str,
        range: Range<String>,
        count_max: usize,
    ) -> Result<Vec<String>, PlaceError> {
        self.names(folder, move |name| range.contains(name), count_max).await
    }

    async fn scan(&self, folder: &str, visitor: Arc<dyn Visitor>) -> Result<(), PlaceError> {
        self.on("list", folder, move |root, folder, progress| {
            fs::metadata(root)?;
            let wanted = |name: &str| !visitor.skips(name);
            each_file(folder, progress, wanted, |name, _, it| {
                visitor.visit(name, &format!("{} {}.{}", it.len(), it.mtime(), it.mtime_nsec()))
            })
        })
        .await
    }

    async fn get(&self, path: &str) -> Result<Bytes, PlaceError> {
        self.on("read", path, |root, path, progress| match read(path, progress) {
            // In a share that is not mounted nothing is known to be missing.
            Err(_) if !root.is_dir() => {
                Err(io::Error::other(format!("there is no folder {}", root.display())))
            }
            read => read.map(Bytes::from),
        })
        .await
    }

    async fn put_new(&self, path: &str, content: Bytes) -> Result<bool, PlaceError> {
        let linked = self.on("write", path, move |root, path, progress| {
            // Unlike a rename, a hard link fails if the name exists.
            write(root, path, &content, progress, |partial| match fs::hard_link(partial, path) {
                Err(error) if error.kind() == ErrorKind::AlreadyExists => Ok(Some(false)),
                // Linux answers EPERM for a file system without hard links.
                Err(error)
                    if error.kind() == ErrorKind::Unsupported
                        || error.raw_os_error() == Some(rustix::io::Errno::PERM.raw_os_error()) =>
                {
                    Ok(None)
                }
                linked => linked.map(|()| Some(true)),
            })
        });
        linked.await?.ok_or(PlaceError::Refused(
            "it has no hard links, without which two writers could overwrite each other's files; use NFS, a disk or a bucket",
        ))
    }

    async fn replace(&self, path: &str, content: Bytes) -> Result<(), PlaceError> {
        self.on("write", path, move |root, path, progress| {
            write(root, path, &content, progress, |partial| fs::rename(partial, path))
        })
        .await
    }

    async fn remove(&self, path: &str) -> Result<(), PlaceError> {
        self.on("delete", path, |_, path, _| if_there(fs::remove_file(path)).map(drop)).await
    }

    async fn remove_partial(&self, folder: &str, age: Duration) -> Result<(), PlaceError> {
        self.on("clean", folder, move |_, folder, progress| {
            let wanted = |name: &str| name.ends_with('/') || name.ends_with(PARTIAL);
            each_file(folder, progress, wanted, |_, path, it| {
                // The file server's clock may be ahead.
                if it.modified()?.elapsed().unwrap_or_default() >= age {
                    if_there(fs::remove_file(path))?;
                }
                Ok(())
            })
        })
        .await
    }

    async fn make_private(&self, folder: &str) -> Result<(), PlaceError> {
        self.on("protect", folder, |root, folder, progress| {
            make((root, &fs::metadata(root)?), folder, 0o700)?;
            let close = |path: &Path, it: &Metadata| match it.mode() & 0o077 {
                0 => Ok(()),
                _ => open_entry(path)
                    .and_then(|file| file.set_permissions(fs::Permissions::from_mode(it.mode() & 0o700)))
                    .map_err(at(path)),
            };
            close(folder, &fs::metadata(folder)?)?;
            each_file(folder, progress, |_| true, |_, path, it| close(path, it))
        })
        .await
    }
}

fn if_there<T>(result: io::Result<T>) -> io::Result<Option<T>> {
    match result {
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(None),
        result => result.map(Some),
    }
}

/// Names the entry in an error of work that covers many.
fn at(path: &Path) -> impl Fn(io::Error) -> io::Error + '_ {
    move |error| io::Error::new(error.kind(), format!("{}: {error}", path.display()))
}

/// The entries of a folder that are not foreign, with their names; none when there is no such folder.
fn entries(
    folder: &Path,
    progress: &Progress,
) -> io::Result<impl Iterator<Item = io::Result<(String, DirEntry)>>> {
    let entries = if_there(fs::read_dir(folder)).map_err(at(folder))?.into_iter().flatten();
    // A backup reads millions of names, and the lossy conversion is several times slower.
    let name =
        |it: &DirEntry| it.file_name().into_string().unwrap_or_else(|it| it.to_string_lossy().into_owned());
    let named = entries.map(move |entry| progress.step().and(entry).map(|it| (name(&it), it)));
    Ok(named.filter(|entry| !entry.as_ref().is_ok_and(|(name, _)| is_foreign(name))))
}

/// Visits the `wanted` files below a folder, with their names from there on. The name of a folder ends with `/`. What is not wanted
/// costs no request to a file server.
fn each_file(
    folder: &Path,
    progress: &Progress,
    wanted: impl Fn(&str) -> bool,
    mut visit: impl FnMut(&str, &Path, &Metadata) -> io::Result<()>,
) -> io::Result<()> {
    let mut open = vec![(String::new(), folder.to_owned())];
    while let Some((mut name, folder)) = open.pop() {
        let len = name.len();
        for entry in entries(&folder, progress)? {
            let (own_name, entry) = entry?;
            name.truncate(len);
            name.push_str(&own_name);
            let kind = entry.file_type().ok();
            if kind.is_some_and(|it| it.is_file()) && !wanted(&name) {
                continue;
            }
            let path = entry.path();
            let found = match kind {
                Some(kind) if kind.is_dir() => None,
                _ => {
                    // The entry's own metadata needs no lookup of the path, but follows no link.
                    let is_file = kind.is_some_and(|it| it.is_file());
                    let metadata = if is_file { entry.metadata() } else { fs::metadata(&path) };
                    let Some(found) = if_there(metadata).map_err(at(&path))? else { continue };
                    Some(found).filter(|it| !it.is_dir())
                }
            };
            match found {
                None => open.extend(Some(format!("{name}/")).filter(|it| wanted(it)).map(|it| (it, path))),
                Some(it) if it.is_file() && wanted(&name) => visit(&name, &path, &it)?,
                Some(_) => {}
            }
        }
    }
    Ok(())
}

fn read(path: &Path, progress: &Progress) -> io::Result<Vec<u8>> {
    let file = File::open(path)?;
    let mut content = Vec::with_capacity(usize::try_from(file.metadata()?.len()).unwrap_or_default());
    while (&file).take(PART_BYTES as u64).read_to_end(&mut content)? == PART_BYTES {
        progress.step()?;
    }
    Ok(content)
}

/// Writes a file durably under a temporary name, which `publish` turns into `path`. A failure leaves no part of it.
fn write<T>(
    root: &Path,
    path: &Path,
    content: &[u8],
    progress: &Progress,
    publish: impl FnOnce(&Path) -> io::Result<T>,
) -> io::Result<T> {
    let (owner, folder) = (fs::metadata(root)?, path.parent().unwrap_or(root));
    make((root, &owner), folder, 0o777)?;
    // Random: tasks of one process, and containers with the same process id, may write one name at the same time.
    let random = getrandom::u64().map_err(|it| io::Error::other(it.to_string()))?;
    let partial = path.with_extension(format!("{random:x}{PARTIAL}"));
    let mut file = File::create_new(&partial)?;
    hand_over(&file, &owner);
    let published = (|| {
        for part in content.chunks(PART_BYTES).chain(content.is_empty().then_some(content)) {
            file.write_all(part)?;
            file.sync_all()?;
            progress.step()?;
        }
        publish(&partial)
    })();
    // NFS keeps an open file under another name when it is deleted.
    drop(file);
    let removed = if_there(fs::remove_file(&partial));
    let published = published.and_then(|it| removed.map(|_| it))?;
    File::open(folder)?.sync_all().map(|()| published)
}

/// Makes a folder below `root`, durably. `mode` is that of the last one made.
fn make((root, owner): (&Path, &Metadata), folder: &Path, mode: u32) -> io::Result<()> {
    let Some(above) = folder.parent().filter(|_| folder != root && !folder.is_dir()) else { return Ok(()) };
    make((root, owner), above, 0o777)?;
    match DirBuilder::new().mode(mode).create(folder) {
        Ok(()) => hand_over(&open_entry(folder)?, owner),
        Err(error) if error.kind() == ErrorKind::AlreadyExists => {}
        Err(error) => return Err(error),
    }
    File::open(above)?.sync_all()
}

/// Refuses a symbolic link, by which the place's owner could lead root to another file.
fn open_entry(path: &Path) -> io::Result<File> {
    Ok(rustix::fs::open(path, OFlags::RDONLY | OFlags::NOFOLLOW | OFlags::CLOEXEC, Mode::empty())?.into())
}

/// Gives what root makes to the owner of the place, which is the user of the services.
fn hand_over(file: &File, owner: &Metadata) {
    if owner.uid() != 0 && rustix::process::geteuid().is_root() {
        // A share that maps all users to one refuses it, and does not need it.
        let _ = fchown(file, Some(owner.uid()), Some(owner.gid()));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn a_folder_that_is_not_there_is_not_made() {
        let dir = tempfile::tempdir().unwrap();
        let away = Folder::new(dir.path().join("share"));
        for refused in [away.list("a").await.map(drop), away.put_new("a/b", Bytes::new()).await.map(drop)] {
            assert!(matches!(refused, Err(PlaceError::Failed { .. })), "{refused:?}");
        }
        assert!(!dir.path().join("share").exists());
    }

    #[tokio::test]
    async fn secrets_are_closed_to_others_also_those_of_an_earlier_release() {
        let dir = tempfile::tempdir().unwrap();
        let (folder, mode) =
            (Folder::new(dir.path()), |path| fs::metadata(dir.path().join(path)).unwrap().mode() & 0o777);
        folder.put_new("files/keys/master.key", Bytes::new()).await.unwrap();
        fs::set_permissions(dir.path().join("files/keys/master.key"), fs::Permissions::from_mode(0o644))
            .unwrap();
        for private in ["files", "versions/files"] {
            folder.make_private(private).await.unwrap();
        }
        assert_eq!(["files", "files/keys/master.key", "versions/files"].map(mode), [0o700, 0o600, 0o700]);
    }

    #[test]
    fn a_share_that_hangs_leaves_threads_for_other_work() {
        let dir = tempfile::tempdir().unwrap();
        rustix::fs::mkfifoat(rustix::fs::CWD, dir.path().join("hung"), Mode::RWXU).unwrap();
        let folder = Folder::with_silence_max(dir.path().to_owned(), Duration::from_millis(50));
        let mut runtime = tokio::runtime::Builder::new_current_thread();
        let runtime =
            runtime.max_blocking_threads(crate::threads::THREAD_COUNT_MAX + 1).enable_all().build().unwrap();
        let (answers, other) = runtime.block_on(async {
            let answers = futures::future::join_all((0..600).map(|_| folder.get("hung"))).await;
            (answers, tokio::time::timeout(Duration::from_secs(60), tokio::task::spawn_blocking(|| ())).await)
        });
        runtime.shutdown_background();
        assert!(answers.iter().all(|it| *it == Err(PlaceError::Silent)) && other.is_ok());
    }
}
