//! Adds up the rows from which running invoices are computed.

use std::collections::BTreeMap;

use redb::ReadableTable;
use trunkline_billing_rules::Ledger;
use trunkline_model::facts::{BillingFact, ReportFact};
use trunkline_model::kernel::Projection;
use trunkline_model::vocabulary::{Cell, CompanyId, LogName, Timestamp};
use trunkline_runtime_host::database::admin::DatabaseSummary;

use super::read::read_position;
use super::rows::fact_of;
use super::tables::{FIGURES, KINDS, MARKS, table_of};
use super::{DatabaseError, Store, bad_row, failed};

/// The totals of the stores together, and how far they have read the logs of `cell_count` cells.
pub fn summarise(stores: &[Store], cell_count: u32) -> Result<DatabaseSummary, DatabaseError> {
    let (mut summary, mut revisions) = (DatabaseSummary::default(), Revisions::new());
    for store in stores {
        store.guarded(|store| store.add_totals(cell_count, &mut summary, &mut revisions))?;
    }
    for ((company_id, _), (revision, from)) in revisions {
        summary.add(company_id.as_str(), from, &[("term_revisions", revision.into())]);
    }
    Ok(summary)
}

/// The newest revision of each company's periods, with their beginning. A company that has moved has revisions in several cells.
type Revisions = BTreeMap<(CompanyId, String), (u32, Timestamp)>;

impl Store {
    fn add_totals(
        &self,
        cell_count: u32,
        summary: &mut DatabaseSummary,
        revisions: &mut Revisions,
    ) -> Result<(), DatabaseError> {
        let read = self.reading()?;
        let marks = read.open_table(MARKS).map_err(failed("read"))?;
        for cell in (0..cell_count).map(Cell) {
            let end = |fold: &str, log: LogName| {
                read_position(&marks, fold, log, cell).map(|it| it.map_or(0, |it| it.mark.position.0 + 1))
            };
            let mut reach = |log: LogName, complete: u64, end: u64| {
                let known = summary.read.entry((log, cell)).or_default();
                *known = complete.max(known.start)..end.max(known.end);
            };
            // The issuer enters only some of the records that it passes.
            let (complete, issued) = (end("ledger", LogName::Billing)?, end("documents", LogName::Billing)?);
            reach(LogName::Billing, complete, issued.max(complete));
            for log in [LogName::Reports, LogName::Quality] {
                let end = end(log.as_str(), log)?;
                reach(log, end, end);
            }
        }
        for kind in KINDS {
            let entries = read.open_table(table_of(kind)).map_err(failed("read"))?;
            for row in entries.iter().map_err(failed("read"))? {
                let (key, row) = row.map_err(failed("read"))?;
                let mut alone = Ledger::default();
                alone.fold(&fact_of::<BillingFact>(row.value()).map_err(bad_row(key.value().2))?);
                alone.totals(|company_id, at, figures| summary.add(company_id, at, figures));
            }
        }
        let figures = read.open_table(FIGURES).map_err(failed("read"))?;
        for row in figures.iter().map_err(failed("read"))? {
            let (_, row) = row.map_err(failed("read"))?;
            let ReportFact::FiguresPublished(it) =
                fact_of::<ReportFact>(row.value()).map_err(bad_row("published figures"))?.fact;
            let known = revisions.entry((it.company_id, it.period)).or_insert((it.revision, it.from));
            *known = (it.revision, it.from).max(*known);
        }
        Ok(())
    }
}
