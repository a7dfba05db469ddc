//! The totals of what reporting answers from, for `trunkline verify`.

use std::path::Path;

use trunkline_model::vocabulary::LogName;
use trunkline_reporting_rules::{LISTED, contact_totals, stays};
use trunkline_runtime_host::database::admin::{
    DatabaseFailure, DatabaseSummary, ServedDatabase, request_rebuild,
};
use trunkline_runtime_log::SharedLog;

use crate::book::ReportState;
use crate::follow::SharedBook;
use crate::publisher::Revisions;
use crate::store::{DatabaseError, Store, StoreSnapshot};
use crate::{ReportingError, is_ahead};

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
    Ok(Some(tokio::task::spawn_blocking(move || summary(&SharedBook::new(book))).await??))
}

/// The report store, and the published figures beside it.
pub(crate) struct ServedReports {
    pub book: SharedBook,
    pub published: Revisions,
}

impl ServedDatabase for ServedReports {
    fn summary(&self) -> Result<DatabaseSummary, DatabaseFailure> {
        let summary = self.book.summary();
        match self.published.check().map_err(DatabaseFailure::from) {
            Err(DatabaseFailure::Damaged(reason)) => {
                Err(DatabaseFailure::Damaged(format!("in its published figures: {reason}")))
            }
            checked => summary.and_then(|it| checked.map(|()| it)),
        }
    }

    fn request_rebuild(&self) -> Result<(), String> {
        self.published.rebuild().request();
        self.book.request_rebuild()
    }
}

impl ServedDatabase for SharedBook {
    fn summary(&self) -> Result<DatabaseSummary, DatabaseFailure> {
        let store = self.lock().store().cloned();
        store.map_or(Ok(()), |it| it.file.check())?;
        Ok(summary(self)?)
    }

    fn request_rebuild(&self) -> Result<(), String> {
        let _writer = self.writer();
        let store = self.lock().store().cloned();
        store.map_or(Ok(()), |store| request_rebuild(&store.file))
    }
}

fn summary(book: &SharedBook) -> Result<DatabaseSummary, DatabaseError> {
    let (mut summary, past) = {
        // During a checkpoint, a contact that it evicts may be counted without its newest facts.
        let _writer = book.writer();
        in_memory(&book.lock())?
    };
    if let Some(past) = past {
        past.summarise(&mut summary)?;
    }
    Ok(summary)
}

/// The totals of what is in memory, and the snapshot that has the rest.
pub(crate) fn in_memory(
    book: &ReportState,
) -> Result<(DatabaseSummary, Option<StoreSnapshot>), DatabaseError> {
    let mut summary = DatabaseSummary::default();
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
    Ok((summary, past))
}
