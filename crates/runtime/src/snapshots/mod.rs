//! Snapshots of folded states, beside the archive. A process that starts begins from a snapshot and reads only what came
//! since.
//!
//! A snapshot makes a start fast and never makes it correct: one that is missing, damaged, of another version or of
//! another log is passed over, and the process folds the whole history. One process takes them ([`Fold::take`]); no
//! owner at work is disturbed.
//!
//! ```text
//! <place>/<cluster>/snapshots/<fold>-<cell>.v<version>     a state (`state.rs`)
//! <place>/<cluster>/snapshots/<name>/…                     a store file, in parts (`file.rs`)
//! ```

mod file;
mod state;
mod store;

use std::sync::Arc;

use bytes::Bytes;
use trunkline_model::kernel::Saved;
use trunkline_model::vocabulary::{Cell, LogName, Position};

pub use self::file::{FileCopies, KeptFile};
pub use self::state::{begin, extend};
pub use self::store::{CopiedStore, fetch_store};
use crate::event_log::SharedLog;
use crate::event_log::archive::{ArchiveStore, PlaceError, patiently};
use crate::host::sources::Input;

/// A state that is folded from logs and nothing else.
pub trait Fold: Saved + Send + 'static {
    /// Names its snapshots.
    const NAME: &'static str;
    /// Of the serial form and of the rules of the fold: a change of either raises it.
    const VERSION: u32;

    /// The state before any record.
    fn new(cell: Cell) -> Self;

    /// The partitions that it is folded from, in the order in which a snapshot reads them. The order must not matter to the fold.
    fn sources(log: &SharedLog, cell: Cell) -> Vec<(LogName, Cell)>;

    /// Takes a record into account.
    fn take(&mut self, input: Input);

    /// How far a partition may be read; `None` to its end. For a log of which the state only knows how far an owner has come.
    fn until(&self, _: LogName, _: Cell) -> ReadLimit {
        ReadLimit::End
    }
}

/// How far a partition is read for a snapshot.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ReadLimit {
    /// To its end.
    End,
    /// Up to and including this record.
    Record(Position),
    /// Not at all.
    Nothing,
}

/// Where the snapshots of a cluster are. Cheap to clone.
#[derive(Clone)]
pub struct Snapshots {
    place: Arc<dyn ArchiveStore>,
    folder: Arc<str>,
    cluster: Arc<str>,
}

impl Snapshots {
    pub(crate) fn new(place: Arc<dyn ArchiveStore>, folder: String, cluster: Arc<str>) -> Self {
        Self { place, folder: folder.into(), cluster }
    }

    async fn get(&self, name: &str) -> Result<Bytes, PlaceError> {
        let path = format!("{}/{name}", self.folder);
        patiently(|| self.place.get(&path)).await
    }

    async fn put(&self, name: &str, content: Bytes) -> Result<(), PlaceError> {
        self.place.replace(&format!("{}/{name}", self.folder), content).await
    }
}
