//! The totals of what reporting answers from, for `trunkline verify`.

use std::path::Path;

use trunkline_model::vocabulary::{Cell, LogName};
use trunkline_reporting_rules::{LISTED, contact_totals, stays};
use trunkline_runtime_host::database::admin::{
    DatabaseAdmin, DatabaseFailure, DatabaseSummary, ServedDatabase, request_rebuild,
};
use trunkline_runtime_host::platform::Platform;
use trunkline_runtime_log::SharedLog;

use crate::book::ReportState;
use crate::cells::discard;
use crate::follow::SharedBook;
use crate::hosting::{copy_name, is_ahead};
use crate::open_books::OpenBooks;
use crate::publisher::Revisions;
use crate::store::{DatabaseError, ReportSchema, Store, StoreSnapshot};
use crate::{ReportingError, store_path};

/// Reads a copy of a stopped process's store, and may change it. `None` when it has records that `log` lacks, so that the next start
/// sets it aside.
pub async fn summary_of_file(
    log: &SharedLog,
    path: &Path,
) -> Result<Option<DatabaseSummary>, ReportingError> {
    let path = path.to_owned();
    let (_, book) = tokio::task::spawn_blocking(move || Store::open(&path)).await??;
    if is_ahead(log, &book).await? {
        return Ok(None);
    }
    Ok(Some(tokio::task::spawn_blocking(move || summary(&[SharedBook::new(book)])).await??))
}

/// Answers `trunkline verify` and `trunkline rebuild` for the open cells.
pub(crate) fn admin(platform: &Platform, books: OpenBooks, published: Revisions) -> DatabaseAdmin {
    let (data_dir, log, open) = (platform.data_dir.clone(), platform.log.clone(), books.clone());
    let files = move || {
        let mut named: Vec<_> =
            open.cells().keys().map(|it| (*it, copy_name(*it, log.cell_count()))).collect();
        // Cell 0 keeps its first name while it stays open after cells were added.
        named.extend(
            open.of_cell(Cell(0)).filter(|_| log.cell_count() > 1).map(|_| (Cell(0), copy_name(Cell(0), 1))),
        );
        named.into_iter().map(|(cell, name)| (store_path(&data_dir, cell), name)).collect()
    };
    DatabaseAdmin::of_cells::<ReportSchema>(
        platform,
        files,
        ServedReports { platform: platform.clone(), books, published },
    )
}

/// The report stores, and the published figures beside them.
struct ServedReports {
    platform: Platform,
    books: OpenBooks,
    published: Revisions,
}

impl ServedReports {
    fn books(&self) -> Result<Vec<SharedBook>, String> {
        let cells = self.books.cells();
        cells
            .iter()
            .map(|(cell, book)| book.clone().ok_or_else(|| format!("cell {cell} is being opened")))
            .collect()
    }
}

impl ServedDatabase for ServedReports {
    fn summary(&self) -> Result<DatabaseSummary, DatabaseFailure> {
        let books = self.books().map_err(DatabaseFailure::Unavailable)?;
        let checked =
            books.iter().filter_map(|it| it.lock().store().cloned()).try_for_each(|it| it.file.check());
        let summary = checked.and_then(|()| summary(&books)).map_err(DatabaseFailure::from);
        match self.published.check().map_err(DatabaseFailure::from) {
            Err(DatabaseFailure::Damaged(reason)) => {
                Err(DatabaseFailure::Damaged(format!("in its published figures: {reason}")))
            }
            checked => summary.and_then(|it| checked.map(|()| it)),
        }
    }

    fn request_rebuild(&self) -> Result<(), String> {
        let books = self.books()?;
        for cell in (0..self.platform.log.cell_count()).map(Cell) {
            // The lock keeps the cell from being opened meanwhile.
            let open = self.books.cells();
            if !open.contains_key(&cell) {
                discard(&store_path(&self.platform.data_dir, cell));
            }
        }
        self.published.rebuild().request();
        books.iter().try_for_each(SharedBook::request_rebuild)
    }
}

impl SharedBook {
    pub(crate) fn request_rebuild(&self) -> Result<(), String> {
        let _writer = self.writer();
        let store = self.lock().store().cloned();
        store.map_or(Ok(()), |store| request_rebuild(&store.file))
    }
}

fn summary(books: &[SharedBook]) -> Result<DatabaseSummary, DatabaseError> {
    let mut summary = DatabaseSummary::default();
    for book in books {
        let past = {
            // During a checkpoint, a contact that it evicts may be counted without its newest facts.
            let _writer = book.writer();
            in_memory(&book.lock(), &mut summary)?
        };
        past.map_or(Ok(()), |it| it.summarise(&mut summary))?;
    }
    Ok(summary)
}

/// Adds the totals of what is in memory, and returns the snapshot that has the rest.
pub(crate) fn in_memory(
    book: &ReportState,
    summary: &mut DatabaseSummary,
) -> Result<Option<StoreSnapshot>, DatabaseError> {
    for (partition, mark) in &book.watermarks {
        if [LogName::Contacts, LogName::Agents].contains(&partition.0) {
            let end = mark.position.0 + 1;
            // Of another process's contacts it has only the agents' time.
            summary.read.insert(*partition, if mark.foreign { 0..end } else { end..end });
        }
    }
    let (past, records) = book.whole()?;
    for record in records {
        let Some(company_id) = &record.company_id else { continue };
        let (company_id, at) = (company_id.as_str(), record.arrived_at);
        summary.add(company_id, at, &[(LISTED, 1)]);
        summary.add(company_id, at, &contact_totals(&stays(record, &book.reporting.agents, at)));
    }
    for ((at, _), quarter) in book.unstored(past.as_ref()) {
        quarter.totals().for_each(|(company_id, figure)| summary.add(company_id, *at, &[figure]));
    }
    Ok(past)
}
