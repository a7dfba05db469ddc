//! A place that is a folder: on a disk of its own, or shared over the network.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::{self, ErrorKind, Write};
use std::ops::Range;
use std::os::unix::fs::MetadataExt as _;
use std::path::{Path, PathBuf};

use async_trait::async_trait;
use bytes::Bytes;

use super::{Place, PlaceError};

/// An existing folder. It is never created: an unmounted share must not look like an empty store.
#[derive(Debug, Clone)]
pub struct Folder(PathBuf);

impl Folder {
    pub fn new(root: impl Into<PathBuf>) -> Self {
        Self(root.into())
    }

    async fn names(
        &self,
        folder: &str,
        wanted: impl Fn(&String) -> bool + Send + 'static,
        count_max: usize,
    ) -> Result<Vec<String>, PlaceError> {
        let (root, folder) = (self.0.clone(), self.0.join(folder));
        blocking("list", move || {
            fs::metadata(root)?;
            let entries = match fs::read_dir(folder) {
                Err(error) if error.kind() == ErrorKind::NotFound => return Ok(Vec::new()),
                entries => entries?,
            };
            let names = entries.map(|entry| entry.map(|it| it.file_name().to_string_lossy().into_owned()));
            names.filter(|name| name.as_ref().map_or(true, &wanted)).take(count_max).collect()
        })
        .await
    }
}

fn failed(action: &'static str) -> impl Fn(io::Error) -> PlaceError {
    move |error| match error.kind() {
        ErrorKind::NotFound if action == "read" => PlaceError::Missing,
        _ => PlaceError::Failed { action, reason: error.to_string() },
    }
}

async fn blocking<T: Send + 'static>(
    action: &'static str,
    work: impl FnOnce() -> io::Result<T> + Send + 'static,
) -> Result<T, PlaceError> {
    let done = tokio::task::spawn_blocking(work).await.unwrap_or_else(|error| Err(io::Error::other(error)));
    done.map_err(failed(action))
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

    async fn walk(&self, folder: &str) -> Result<BTreeMap<String, String>, PlaceError> {
        let (root, folder) = (self.0.clone(), self.0.join(folder));
        blocking("list", move || {
            fs::metadata(root)?;
            let (mut files, mut open) = (BTreeMap::new(), vec![folder.clone()]);
            while let Some(path) = open.pop() {
                match fs::metadata(&path) {
                    Err(error) if error.kind() == ErrorKind::NotFound => {}
                    Err(error) => return Err(error),
                    Ok(it) if it.is_dir() => {
                        fs::read_dir(path)?.try_for_each(|entry| entry.map(|it| open.push(it.path())))?
                    }
                    Ok(_) if path.extension().is_some_and(|it| it == "partial") => {}
                    Ok(it) => {
                        let name = path.strip_prefix(&folder).unwrap_or(&path).to_string_lossy().into_owned();
                        files.insert(name, format!("{} {}.{}", it.len(), it.mtime(), it.mtime_nsec()));
                    }
                }
            }
            Ok(files)
        })
        .await
    }

    async fn get(&self, path: &str) -> Result<Bytes, PlaceError> {
        let (root, path) = (self.0.clone(), self.0.join(path));
        blocking("read", move || match fs::read(path) {
            // In a share that is not mounted nothing is known to be missing.
            Err(_) if !root.is_dir() => {
                Err(io::Error::other(format!("there is no folder {}", root.display())))
            }
            read => read.map(Bytes::from),
        })
        .await
    }

    async fn put_new(&self, path: &str, content: Bytes) -> Result<bool, PlaceError> {
        let (root, path) = (self.0.clone(), self.0.join(path));
        blocking("write", move || put_new(&root, &path, &content)).await
    }

    async fn replace(&self, path: &str, content: Bytes) -> Result<(), PlaceError> {
        let (root, path) = (self.0.clone(), self.0.join(path));
        blocking("write", move || {
            let partial = write_partial(&root, &path, &content)?;
            trunkline_runtime::files::rename_into_place(&partial, &path)
        })
        .await
    }

    async fn remove(&self, path: &str) -> Result<(), PlaceError> {
        let path = self.0.join(path);
        blocking("delete", move || match fs::remove_file(path) {
            Err(error) if error.kind() == ErrorKind::NotFound => Ok(()),
            removed => removed,
        })
        .await
    }
}

/// Writes a file under its temporary name.
fn write_partial(root: &Path, path: &Path, content: &[u8]) -> io::Result<PathBuf> {
    fs::metadata(root)?;
    make(root, path.parent().unwrap_or(root))?;
    // Random: tasks of one process, and containers with the same process id, may write one name at the same time.
    let partial = path.with_extension(format!(
        "{:x}.partial",
        getrandom::u64().map_err(|it| io::Error::other(it.to_string()))?
    ));
    let mut file = File::create(&partial)?;
    file.write_all(content)?;
    file.sync_all()?;
    Ok(partial)
}

fn put_new(root: &Path, path: &Path, content: &[u8]) -> io::Result<bool> {
    let partial = write_partial(root, path, content)?;
    // Unlike a rename, a hard link fails if the name exists.
    let kept = fs::hard_link(&partial, path);
    fs::remove_file(&partial)?;
    match kept {
        Err(error) if error.kind() == ErrorKind::AlreadyExists => return Ok(false),
        other => other?,
    }
    File::open(path.parent().unwrap_or(root))?.sync_all()?;
    Ok(true)
}

/// Makes a folder below `root`, durably.
fn make(root: &Path, folder: &Path) -> io::Result<()> {
    if folder == root || folder.is_dir() {
        return Ok(());
    }
    let above = folder.parent().unwrap_or(root);
    make(root, above)?;
    match fs::create_dir(folder) {
        Err(error) if error.kind() != ErrorKind::AlreadyExists => Err(error),
        _ => File::open(above)?.sync_all(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn a_name_is_taken_once_and_a_folder_that_is_not_there_is_not_made() {
        let dir = tempfile::tempdir().unwrap();
        let folder = Folder::new(dir.path());
        assert_eq!(folder.list("a/b").await.unwrap(), Vec::<String>::new());
        assert!(folder.put_new("a/b/c", Bytes::from_static(b"first")).await.unwrap());
        assert!(!folder.put_new("a/b/c", Bytes::from_static(b"second")).await.unwrap());
        assert_eq!(folder.get("a/b/c").await.unwrap(), "first");
        assert_eq!(folder.list("a/b").await.unwrap(), ["c"]);
        assert_eq!(folder.get("a/b/d").await, Err(PlaceError::Missing));

        let away = Folder::new(dir.path().join("share"));
        for refused in [away.list("a").await.map(drop), away.put_new("a/b", Bytes::new()).await.map(drop)] {
            assert!(matches!(refused, Err(PlaceError::Failed { .. })), "{refused:?}");
        }
        assert!(!dir.path().join("share").exists());
    }
}
