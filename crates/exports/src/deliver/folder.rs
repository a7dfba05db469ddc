//! Delivery into a folder, for example one that another machine shares.

use std::fs::{self, File};
use std::io;
use std::path::{Path, PathBuf};

use super::ExportFile;

/// Why a file is not in the folder.
#[derive(Debug, thiserror::Error)]
pub enum FolderError {
    /// An empty folder in place of one that is not mounted would swallow the file.
    #[error("the folder {} is not there", _0.display())]
    Missing(PathBuf),
    /// The system refused.
    #[error("could not write {}", path.display())]
    Io {
        /// What was to be written.
        path: PathBuf,
        /// The system's error.
        #[source]
        source: io::Error,
    },
}

/// Copies the file under a temporary name, makes it durable, and gives it its name at once.
pub(super) fn put(root: &Path, parcel: &ExportFile) -> Result<(), FolderError> {
    if !root.is_dir() {
        return Err(FolderError::Missing(root.to_owned()));
    }
    let path = parcel.key.below(root);
    let partial = path.with_file_name(format!(".{}.partial", parcel.key.file_name()));
    let copy = || -> io::Result<()> {
        let folder = path.parent().unwrap_or(root);
        fs::create_dir_all(folder)?;
        let mut file = File::create(&partial)?;
        io::copy(&mut File::open(&parcel.path)?, &mut file)?;
        file.sync_all()?;
        fs::rename(&partial, &path)?;
        File::open(folder)?.sync_all()
    };
    copy().map_err(|source| {
        // What is left of it is replaced by the next attempt at the latest.
        let _ = fs::remove_file(&partial);
        FolderError::Io { path: path.clone(), source }
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::deliver::Key;

    #[test]
    fn a_file_is_replaced_as_a_whole_and_a_missing_folder_is_not_made() {
        let dir = tempfile::tempdir().unwrap();
        let (root, path) = (dir.path().join("share"), dir.path().join("job-1"));
        let key = Key::new(["contacts", "day=2026-12-24", "contacts.csv"]).unwrap();
        let parcel = ExportFile { path: path.clone(), key, media_type: "text/csv" };
        fs::write(&path, "old").unwrap();
        assert!(matches!(put(&root, &parcel), Err(FolderError::Missing(_))));
        fs::create_dir(&root).unwrap();
        put(&root, &parcel).unwrap();
        fs::write(&path, "new").unwrap();
        put(&root, &parcel).unwrap();
        let folder = root.join("contacts/day=2026-12-24");
        assert_eq!(fs::read_to_string(folder.join("contacts.csv")).unwrap(), "new");

        // A source that is gone leaves what is there.
        fs::remove_file(&path).unwrap();
        assert!(matches!(put(&root, &parcel), Err(FolderError::Io { .. })));
        assert_eq!(fs::read_to_string(folder.join("contacts.csv")).unwrap(), "new");
        assert_eq!(fs::read_dir(&folder).unwrap().count(), 1, "nothing else stays behind");
    }
}
