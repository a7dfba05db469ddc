//! Delivery into a folder, for example one that another machine shares.

use std::fs::{self, File};
use std::io;
use std::path::{Path, PathBuf};

use super::ExportFile;

#[derive(Debug, thiserror::Error)]
pub enum FolderError {
    /// The folder does not exist. It is not created: if it is an unmounted share, the file would be lost.
    #[error("the folder {} is not there", _0.display())]
    Missing(PathBuf),
    #[error("could not write {}", path.display())]
    Io {
        path: PathBuf,
        #[source]
        source: io::Error,
    },
}

/// Copies the file under a temporary name, syncs it and renames it atomically.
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
        // Best effort: the next attempt overwrites any leftover.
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

        // A missing source file leaves the delivered file intact.
        fs::remove_file(&path).unwrap();
        assert!(matches!(put(&root, &parcel), Err(FolderError::Io { .. })));
        assert_eq!(fs::read_to_string(folder.join("contacts.csv")).unwrap(), "new");
        assert_eq!(fs::read_dir(&folder).unwrap().count(), 1, "nothing else stays behind");
    }
}
