//! Snapshots of folded states, beside the archive. A process that starts begins from a snapshot and reads only what came
//! since.
//!
//! Snapshots only speed up a start; correctness never depends on them. One that is missing, damaged, of another version or of
//! another log is skipped, and the process folds the whole history. One process takes them ([`extend`]); no lease holder is
//! disturbed.
//!
//! ```text
//! <place>/<cluster>/snapshots/<fold>-<cell>.v<version>
//! ```

mod directory;
mod state;

use trunkline_model::kernel::Saved;
use trunkline_model::vocabulary::{Cell, LogName, Position};
use trunkline_runtime_log::SharedLog;

pub use self::directory::{DirectoryRecords, begin_directory, read_directory};
pub use self::state::{begin, extend, mirror};
use crate::sources::Input;

/// A state that is folded from logs and nothing else.
pub trait Fold: Saved + Send + 'static {
    /// Names its snapshots.
    const NAME: &'static str;
    /// The version of the serial form and the fold's rules; raise it when either changes.
    const VERSION: u32;

    /// The state before any record.
    fn new(cell: Cell) -> Self;

    /// The partitions that it is folded from, in the order in which a snapshot reads them. The order must not matter to the fold.
    fn sources(log: &SharedLog, cell: Cell) -> Vec<(LogName, Cell)>;

    fn take(&mut self, input: Input);

    /// How far a partition may be read; `None` to its end. For a log of which the state only knows how far an owner has come.
    fn until(&self, _: LogName, _: Cell) -> ReadLimit {
        ReadLimit::End
    }
}

/// How far a partition is read for a snapshot.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ReadLimit {
    End,
    /// Up to and including this record.
    Record(Position),
    /// Not at all.
    Nothing,
}
