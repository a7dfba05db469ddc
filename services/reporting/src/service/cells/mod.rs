//! Runs a query on a cell's book, in this process or in another one (docs/adr/0096-report-store-for-each-cell.md).
//!
//! A request is answered by joining the rows of its cells. Each query is defined beside that join. All functions here block.

mod peers;
mod publishing;
mod row;
mod server;
pub(super) mod state;

use std::str::FromStr;

use tonic::Status;
use trunkline_model::vocabulary::{Cell, CompanyId, IdError, Timestamp};
use trunkline_reporting_api::v1::CellQuery;
pub(super) use trunkline_reporting_api::v1::ReadCellReportsRequest as QueryArgs;
use trunkline_runtime::grpc::{RejectionKind, status_of};

pub(super) use self::peers::ReportingPeers;
pub(super) use self::row::{QueryRow, message_rows};
use super::{ReportingApi, bad_id, company_of};
use crate::follow::{Freshness, SharedBook};

/// Takes a row. It may wait for the network, so the book must not be locked meanwhile.
pub(super) type Emit<'a, R> = &'a mut dyn FnMut(R) -> Result<(), Status>;

/// A query's name between processes, and the function that answers it with rows of type `R`.
pub(super) struct BookQuery<R>(pub CellQuery, pub fn(QueryContext<'_>, Emit<'_, R>) -> Result<(), Status>);

#[derive(Clone, Copy)]
pub(super) struct QueryContext<'a> {
    pub reports: &'a ReportingApi,
    pub book: &'a SharedBook,
    pub args: &'a QueryArgs,
}

impl QueryContext<'_> {
    pub fn company_id(self) -> Result<CompanyId, Status> {
        company_of(&self.args.company_id)
    }

    pub fn period(self) -> (Timestamp, Timestamp) {
        (Timestamp(self.args.from_ms), Timestamp(self.args.to_ms))
    }
}

pub(super) fn parse_ids<T: FromStr<Err = IdError>, C: FromIterator<T>>(ids: &[String]) -> Result<C, Status> {
    ids.iter().map(|it| it.parse().map_err(|error| bad_id(&error))).collect()
}

/// The id of a query that takes at most one; empty for none.
pub(super) fn only(ids: &[String]) -> &str {
    ids.first().map_or("", String::as_str)
}

pub(super) fn company_args(company_id: &CompanyId) -> QueryArgs {
    QueryArgs { company_id: company_id.to_string(), ..QueryArgs::default() }
}

pub(super) fn period_args((from, to): (Timestamp, Timestamp)) -> QueryArgs {
    QueryArgs { from_ms: from.0, to_ms: to.0, ..QueryArgs::default() }
}

/// A cell that a request reads.
#[derive(Clone)]
pub(crate) struct CellSource {
    pub cell: Cell,
    /// `None` unless this process has caught up with the cell.
    pub book: Option<SharedBook>,
}

impl ReportingApi {
    /// For results that are kept, such as files and publications. Otherwise a book that is behind answers if no other can.
    pub(crate) fn never_stale(&self) -> Self {
        Self { stale_ok: false, ..self.clone() }
    }

    /// The `chosen` cells, those of this process first. An unsplit book stands once for all that it has.
    pub(super) fn cells(&self, chosen: impl Fn(Cell) -> bool) -> Vec<CellSource> {
        let unsplit = self.books.unsplit().filter(|it| self.stale_ok || it.book.is_current());
        let first = unsplit.as_ref().map_or(0, |it| it.cell_count);
        let split = (first..self.log.cell_count()).map(Cell).filter(|it| chosen(*it)).map(|it| self.cell(it));
        let unsplit = unsplit.filter(|_| (0..first).map(Cell).any(&chosen));
        let mut cells: Vec<_> = unsplit
            .map(|it| CellSource { cell: Cell(0), book: Some(it.book) })
            .into_iter()
            .chain(split)
            .collect();
        cells.sort_by_key(|it| it.book.is_none());
        cells
    }

    fn cell(&self, cell: Cell) -> CellSource {
        CellSource { cell, book: self.books.of_cell(cell).filter(SharedBook::is_current) }
    }

    pub(super) fn all_cells(&self) -> Vec<CellSource> {
        self.cells(|_| true)
    }

    /// Every cell that a company or an agent has been in.
    pub(crate) fn cells_of(&self, id: &str) -> Result<Vec<CellSource>, Status> {
        let configuration = self.configuration()?;
        Ok(self.cells(|cell| configuration.has_been_in(id, cell)))
    }

    /// Whether this process has a book with the cell.
    pub(crate) fn follows(&self, cell: Cell) -> bool {
        self.books.unsplit().is_some() || self.books.of_cell(cell).is_some()
    }

    /// Gives `emit` the rows of one cell, all from one process and one snapshot.
    pub(super) fn read<R: QueryRow>(
        &self,
        source: &CellSource,
        query: &BookQuery<R>,
        args: &QueryArgs,
        emit: Emit<'_, R>,
    ) -> Result<(), Status> {
        let (cell, cell_count) = (source.cell, self.log.cell_count());
        let mut args = QueryArgs { cell: cell.0, query: query.0.into(), ..args.clone() };
        for stale_ok in [false, true].into_iter().filter(|it| self.stale_ok || !it) {
            args.stale_ok = stale_ok;
            if let Some(book) = source.book.clone().or_else(|| self.usable_book(&args)) {
                return query.1(QueryContext { reports: self, book: &book, args: &args }, emit);
            }
            // With one cell every process has it, and the client asks the next one.
            if cell_count > 1 && self.peers.read(cell_count, &args, &mut |row| emit(row::decode(row)?))? {
                return Ok(());
            }
        }
        Err(match self.books.of_cell(cell).map(|it| it.freshness()) {
            Some(Freshness::Incomplete(Some(progress))) => status_of(
                RejectionKind::Unavailable,
                "REPORTS_INCOMPLETE",
                format!("reports are computed anew: {progress}"),
            ),
            _ => not_caught_up(cell),
        })
    }

    fn usable_book(&self, args: &QueryArgs) -> Option<SharedBook> {
        self.books.of_cell(Cell(args.cell)).filter(|it| match it.freshness() {
            Freshness::Current => true,
            Freshness::Stale => args.stale_ok,
            Freshness::Incomplete(_) => false,
        })
    }

    /// Gives `each` the rows of all `cells`.
    pub(super) fn each_row<R: QueryRow>(
        &self,
        cells: &[CellSource],
        query: &BookQuery<R>,
        args: &QueryArgs,
        mut each: impl FnMut(R),
    ) -> Result<(), Status> {
        let mut emit = |row| {
            each(row);
            Ok(())
        };
        cells.iter().try_for_each(|it| self.read(it, query, args, &mut emit))
    }

    pub(super) fn rows<R: QueryRow>(
        &self,
        cells: &[CellSource],
        query: &BookQuery<R>,
        args: &QueryArgs,
    ) -> Result<Vec<R>, Status> {
        let mut rows = Vec::new();
        self.each_row(cells, query, args, |row| rows.push(row)).map(|()| rows)
    }

    /// The row of the first cell that has one. A cell that cannot answer matters only if none has.
    pub(super) fn find_row<R: QueryRow>(
        &self,
        cells: &[CellSource],
        query: &BookQuery<R>,
        args: &QueryArgs,
    ) -> Result<Option<R>, Status> {
        let mut missing = Ok(None);
        for cell in cells.chunks(1) {
            match self.rows(cell, query, args).map(|mut rows| rows.pop()) {
                Ok(None) => {}
                Ok(found) => return Ok(found),
                failed => missing = failed,
            }
        }
        missing
    }
}

/// Clients wait through a hand-over for this reason.
fn not_caught_up(cell: Cell) -> Status {
    let message = format!("no process of reporting has caught up with cell {cell}");
    status_of(RejectionKind::Unavailable, "NOT_CAUGHT_UP", message)
}
