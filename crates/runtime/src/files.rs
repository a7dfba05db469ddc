//! Replaces files atomically.

use std::fs::{self, File};
use std::io::{self, Write};
use std::os::unix::fs::OpenOptionsExt as _;
use std::path::{Path, PathBuf};

/// Writes a file durably, whole or not at all, by way of `<path>.partial`.
///
/// # Errors
/// When an I/O operation fails. An existing file at `path` is then unchanged or completely replaced.
pub fn write_atomically(path: &Path, content: impl AsRef<[u8]>) -> io::Result<()> {
    write_with_mode(path, content.as_ref(), 0o666)
}

/// As [`write_atomically`], for a file that only its owner may read at any moment.
pub fn write_secret(path: &Path, content: impl AsRef<[u8]>) -> io::Result<()> {
    // What an interrupted write left would keep its own mode.
    let _ = fs::remove_file(partial_path(path));
    write_with_mode(path, content.as_ref(), 0o600)
}

fn partial_path(path: &Path) -> PathBuf {
    let mut partial = path.as_os_str().to_owned();
    partial.push(".partial");
    partial.into()
}

fn write_with_mode(path: &Path, content: &[u8], mode: u32) -> io::Result<()> {
    let partial = partial_path(path);
    File::options().write(true).create(true).truncate(true).mode(mode).open(&partial)?.write_all(content)?;
    rename_into_place(&partial, path)
}

/// Makes a finished file durable and renames it to `path`, in the same folder. The new name is durable too.
pub fn rename_into_place(partial: &Path, path: &Path) -> io::Result<()> {
    File::open(partial)?.sync_all()?;
    fs::rename(partial, path)?;
    let folder = path.parent().filter(|it| !it.as_os_str().is_empty());
    File::open(folder.unwrap_or(Path::new(".")))?.sync_all()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_file_is_replaced_whole_or_left_as_it_was() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("state.json");
        write_atomically(&path, "a long first text").unwrap();
        write_atomically(&path, "second").unwrap();
        assert_eq!(fs::read_dir(dir.path()).unwrap().count(), 1);
        fs::create_dir(dir.path().join("state.json.partial")).unwrap();
        assert!(write_atomically(&path, "third").is_err());
        assert_eq!(fs::read_to_string(&path).unwrap(), "second");
    }
}
