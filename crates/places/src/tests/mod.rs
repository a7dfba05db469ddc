//! The rules of a place, on a folder and on a real storage service.

mod contract;
mod minio;

use std::fs;
use std::path::{Path, PathBuf};
use std::time::Duration;

use rustix::fs::{CWD, Mode, mkfifoat};

use self::contract::Backend;
use crate::{Folder, Place};

struct Disk(PathBuf);

fn files_below(folder: &Path) -> Vec<PathBuf> {
    let paths = fs::read_dir(folder).unwrap().map(|it| it.unwrap().path());
    paths.flat_map(|it| if it.is_dir() { files_below(&it) } else { vec![it] }).collect()
}

impl Backend for Disk {
    fn open(&self, name: &str, silence_max: Duration) -> impl Place + use<> {
        fs::create_dir_all(self.0.join(name)).unwrap();
        Folder::with_silence_max(self.0.join(name), silence_max)
    }

    async fn plant(&self, name: &str, path: &str) {
        let path = self.0.join(name).join(path);
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(path, "planted").unwrap();
    }

    async fn files(&self, name: &str) -> Vec<String> {
        let root = self.0.join(name);
        let mut files: Vec<_> = files_below(&root)
            .iter()
            .map(|it| it.strip_prefix(&root).unwrap().display().to_string())
            .collect();
        files.sort();
        files
    }

    fn hang(&self, name: &str, path: &str) {
        mkfifoat(CWD, self.0.join(name).join(path), Mode::RWXU).unwrap();
    }
}

#[test]
fn a_folder_keeps_the_rules_of_a_place() {
    let (dir, runtime) = (tempfile::tempdir().unwrap(), tokio::runtime::Runtime::new().unwrap());
    runtime.block_on(Box::pin(contract::check(&Disk(dir.path().to_owned()))));
    // It would wait for the threads that hang.
    runtime.shutdown_background();
}
