//! Adds up the rows from which running invoices are computed.

use redb::ReadableTable;
use trunkline_billing_rules::Ledger;
use trunkline_model::facts::{BillingFact, ReportFact};
use trunkline_model::kernel::Projection;
use trunkline_model::vocabulary::{Cell, LogName};
use trunkline_runtime_host::database::admin::DatabaseSummary;

use super::read::read_position;
use super::rows::fact_of;
use super::tables::{FIGURES, KINDS, MARKS, table_of};
use super::{DatabaseError, Store, bad_row, failed};

impl Store {
    /// The totals of the whole store, and how far it has read the logs of so many cells.
    pub fn summary(&self, cell_count: u32) -> Result<DatabaseSummary, DatabaseError> {
        let (read, mut summary) = (self.reading()?, DatabaseSummary::default());
        let marks = read.open_table(MARKS).map_err(failed("read"))?;
        for cell in (0..cell_count).map(Cell) {
            let end = |fold: &str, log: LogName| {
                read_position(&marks, fold, log, cell).map(|it| it.map_or(0, |it| it.mark.position.0 + 1))
            };
            // The issuer enters only some of the records that it passes.
            let (complete, issued) = (end("ledger", LogName::Billing)?, end("documents", LogName::Billing)?);
            summary.read.insert((LogName::Billing, cell), complete..issued.max(complete));
            for log in [LogName::Reports, LogName::Quality] {
                let end = end(log.as_str(), log)?;
                summary.read.insert((log, cell), end..end);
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
            summary.add(it.company_id.as_str(), it.from, &[("term_revisions", it.revision.into())]);
        }
        Ok(summary)
    }
}
