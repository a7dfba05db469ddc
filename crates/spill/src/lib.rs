//! Groups more rows than fit in memory, with a temporary file.
//!
//! [`Spill`] is for a few thousand keys, whose rows are read one key at a time. [`Partitioner`] is for any number of keys: it
//! returns all rows in parts of bounded size, and never separates the rows of a key.

mod partitioner;
mod spill;

use std::path::PathBuf;
use std::sync::Arc;

pub use partitioner::Partitioner;
pub use spill::Spill;

/// Gets the name of a [`Partitioner`]'s rows, and the percentage that it has returned.
pub type Progress = Arc<dyn Fn(&str, u64) + Send + Sync>;

/// Where rows go that do not fit in memory, and how many fit.
#[derive(Clone)]
pub struct Scratch {
    pub folder: PathBuf,
    /// The bytes that are held before they go to the file.
    pub held_len_max: usize,
    /// The encoded bytes of a part, unless one key has more.
    pub part_len_max: u64,
    pub progress: Progress,
}

impl Default for Scratch {
    fn default() -> Self {
        let (folder, progress) = (std::env::temp_dir(), Arc::new(|_: &str, _| {}));
        Self { folder, held_len_max: 1 << 18, part_len_max: 1 << 18, progress }
    }
}
