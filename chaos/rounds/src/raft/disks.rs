//! Small disks that can run full. Each voter gets a file with ext4 on a loop device, mounted in this program's own
//! namespace, so that `fsync` works as on a real disk.

use std::fs::{self, File};
use std::path::{Path, PathBuf};

use serde_json::{Value, json};
use trunkline_rig::Failure;

use super::netns::run;

/// The size of each, in bytes.
const SIZE: u64 = 64 << 20;

/// Disks that stay mounted until this is dropped.
#[derive(Debug, Default)]
pub struct Disks {
    mounted: Vec<PathBuf>,
    /// Why the disks are in memory instead, if they are.
    memory_reason: Option<String>,
}

impl Disks {
    /// Mounts a disk at the data directory of each of `count` voters.
    ///
    /// # Errors
    /// When nothing can be mounted here.
    pub fn mount(dir: &Path, count: usize) -> Result<Self, Failure> {
        let mut disks = Self::default();
        for number in 1..=count {
            let data = dir.join(format!("voter-{number}"));
            fs::create_dir_all(&data)?;
            disks.add(data)?;
        }
        Ok(disks)
    }

    fn add(&mut self, data: PathBuf) -> Result<(), Failure> {
        if self.memory_reason.is_none()
            && let Err(failure) = on_loop_device(&data)
        {
            eprintln!(
                "chaos: no disk of its own for a voter, so memory is filled, where fsync does nothing: {failure}"
            );
            self.memory_reason = Some(failure.to_string());
        }
        if self.memory_reason.is_some() {
            let size = format!("size={SIZE}");
            run(&["mount", "-t", "tmpfs", "-o", &size, "tmpfs", &data.display().to_string()])?;
        }
        self.mounted.push(data);
        Ok(())
    }

    /// The note about the disks in the round's report line.
    pub fn note(&self) -> Value {
        match &self.memory_reason {
            None => json!({"disk": "ext4 on a loop device", "bytes": SIZE}),
            Some(why) => json!({"disk": "tmpfs", "bytes": SIZE, "reason": why}),
        }
    }
}

/// The kernel frees the loop device once no process uses its mount, this program included, however it ends.
fn on_loop_device(data: &Path) -> Result<(), Failure> {
    let image = data.with_extension("ext4");
    File::create(&image)?.set_len(SIZE)?;
    let (image, data) = (image.display().to_string(), data.display().to_string());
    run(&["mkfs.ext4", "-q", "-F", "-m", "0", &image])?;
    run(&["mount", "-o", "loop", &image, &data])
}

impl Drop for Disks {
    fn drop(&mut self) {
        for data in &self.mounted {
            // The mount is gone at once, the device when the last voter is gone.
            if let Err(failure) = run(&["umount", "--lazy", &data.display().to_string()]) {
                eprintln!("chaos: {failure}");
            }
        }
    }
}
