//! The books that a process has open.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use parking_lot::{Mutex, MutexGuard};
use trunkline_model::vocabulary::Cell;

use crate::configuration::SharedConfiguration;
use crate::follow::SharedBook;

/// By cell; `None` while the store is being opened. A cell that is left to other processes has no entry.
type CellBooks = BTreeMap<Cell, Option<SharedBook>>;

/// Cheap to clone; clones share their state.
#[derive(Clone)]
pub struct OpenBooks {
    pub configuration: SharedConfiguration,
    cells: Arc<Mutex<CellBooks>>,
    unsplit: Arc<Mutex<Option<UnsplitBook>>>,
    caught_up: Arc<AtomicBool>,
}

/// The book of an earlier release's store. It answers in place of the cells' own until all of them can.
#[derive(Clone)]
pub struct UnsplitBook {
    pub book: SharedBook,
    /// It has the cells below this number.
    pub cell_count: u32,
}

impl OpenBooks {
    pub fn new(configuration: SharedConfiguration) -> Self {
        Self { configuration, cells: Arc::default(), unsplit: Arc::default(), caught_up: Arc::default() }
    }

    pub fn cells(&self) -> MutexGuard<'_, CellBooks> {
        self.cells.lock()
    }

    pub fn of_cell(&self, cell: Cell) -> Option<SharedBook> {
        self.cells().get(&cell).cloned().flatten()
    }

    pub fn unsplit(&self) -> Option<UnsplitBook> {
        self.unsplit.lock().clone()
    }

    pub fn set_unsplit(&self, book: Option<UnsplitBook>) {
        *self.unsplit.lock() = book;
    }

    /// Whether the own book of every cell that is assigned here is current.
    pub fn are_current(&self) -> bool {
        self.cells().values().all(|it| it.as_ref().is_some_and(SharedBook::is_current))
    }

    /// Whether the configuration is current, and the books have been so once. A cell that comes later holds up only its own work.
    pub fn have_caught_up(&self) -> bool {
        let now = self.unsplit().is_some_and(|it| it.book.is_current()) || self.are_current();
        (self.caught_up.fetch_or(now, Ordering::Relaxed) || now) && self.configuration.is_current()
    }
}
