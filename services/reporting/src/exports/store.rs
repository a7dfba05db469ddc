//! The directory in which exports, their files and the schedules are kept.

use std::fs;
use std::io;
use std::path::{Path, PathBuf};

use serde::Serialize;
use serde::de::DeserializeOwned;

use super::record::{ExportRecord, ScheduleRecord};

#[derive(Debug, thiserror::Error)]
pub enum ExportStoreError {
    #[error("could not {action} {}", path.display())]
    Io {
        action: &'static str,
        path: PathBuf,
        #[source]
        source: io::Error,
    },
    /// The settings changed after they were checked.
    #[error("{0}")]
    Settings(String),
    #[error("could not finish a blocking task")]
    Task(#[from] tokio::task::JoinError),
}

/// The exports directory. Every call blocks until its data is on disk.
pub(super) struct ExportStore {
    dir: PathBuf,
}

/// An item that is stored in a file of its own.
pub(super) trait StoredItem: Serialize + DeserializeOwned {
    const FOLDER: &'static str;
    fn id(&self) -> &str;
}

impl StoredItem for ExportRecord {
    const FOLDER: &'static str = "jobs";
    fn id(&self) -> &str {
        &self.export_id
    }
}

impl StoredItem for ScheduleRecord {
    const FOLDER: &'static str = "schedules";
    fn id(&self) -> &str {
        &self.schedule_id
    }
}

fn failed(action: &'static str, path: &Path) -> impl FnOnce(io::Error) -> ExportStoreError {
    let path = path.to_owned();
    move |source| ExportStoreError::Io { action, path, source }
}

impl ExportStore {
    pub(super) fn open(dir: &Path) -> Result<Self, ExportStoreError> {
        for folder in [ExportRecord::FOLDER, ScheduleRecord::FOLDER, "files"] {
            let path = dir.join(folder);
            fs::create_dir_all(&path).map_err(failed("make", &path))?;
        }
        Ok(Self { dir: dir.to_owned() })
    }

    /// All items of a kind. A damaged file is logged and left in place for inspection.
    pub(super) fn all<T: StoredItem>(&self) -> Result<Vec<T>, ExportStoreError> {
        let folder = self.dir.join(T::FOLDER);
        let mut all = Vec::new();
        for entry in fs::read_dir(&folder).map_err(failed("read", &folder))? {
            let path = entry.map_err(failed("read", &folder))?.path();
            if path.extension().is_none_or(|it| it != "json") {
                continue;
            }
            let text = fs::read(&path).map_err(failed("read", &path))?;
            match serde_json::from_slice::<T>(&text) {
                Ok(it) => all.push(it),
                Err(error) => {
                    tracing::error!(path = %path.display(), %error, "file cannot be understood, left out")
                }
            }
        }
        Ok(all)
    }

    /// Stores an item, replacing any with the same id.
    pub(super) fn put<T: StoredItem>(&self, it: &T) -> Result<(), ExportStoreError> {
        let path = self.dir.join(T::FOLDER).join(format!("{}.json", it.id()));
        let write = || trunkline_runtime::files::write_atomically(&path, serde_json::to_vec_pretty(it)?);
        write().map_err(failed("write", &path))
    }

    /// Removes an item; a missing one is no error.
    pub(super) fn remove<T: StoredItem>(&self, id: &str) -> Result<(), ExportStoreError> {
        remove(&self.dir.join(T::FOLDER).join(format!("{id}.json")))
    }

    pub(super) fn file(&self, export_id: &str) -> PathBuf {
        self.dir.join("files").join(export_id)
    }

    /// The path of the file while it is incomplete.
    pub(super) fn partial(&self, export_id: &str) -> PathBuf {
        self.dir.join("files").join(format!("{export_id}.partial"))
    }

    pub(super) fn remove_file(&self, export_id: &str) -> Result<(), ExportStoreError> {
        remove(&self.partial(export_id))?;
        remove(&self.file(export_id))
    }

    /// Deletes files that no export has, such as what a killed process was writing.
    pub(super) fn sweep(&self, known: impl Fn(&str) -> bool) -> Result<(), ExportStoreError> {
        let folder = self.dir.join("files");
        for entry in fs::read_dir(&folder).map_err(failed("read", &folder))? {
            let entry = entry.map_err(failed("read", &folder))?;
            if !entry.file_name().to_str().is_some_and(&known) {
                remove(&entry.path())?;
            }
        }
        Ok(())
    }
}

fn remove(path: &Path) -> Result<(), ExportStoreError> {
    match fs::remove_file(path) {
        Err(error) if error.kind() != io::ErrorKind::NotFound => Err(failed("delete", path)(error)),
        _ => Ok(()),
    }
}
