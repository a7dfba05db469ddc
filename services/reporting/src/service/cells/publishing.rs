//! Gives a publisher what its companies have in other cells.

use prost::Message;
use tonic::Status;
use trunkline_model::vocabulary::{Cell, CompanyId, Timestamp};
use trunkline_reporting_api::v1::CellQuery;
use trunkline_reporting_rules::{ContactRecord, CountedVisit};

use super::{BookQuery, CellSource, Emit, QueryArgs, QueryContext, company_args, message_rows, period_args};
use crate::publisher::OtherCells;
use crate::service::snapshot::VISITS;
use crate::service::{ReportingApi, unreadable};

#[derive(Clone, PartialEq, Message)]
pub(crate) struct HistoryRow {
    #[prost(int64, optional, tag = "1")]
    first_arrival: Option<i64>,
    #[prost(int64, optional, tag = "2")]
    rebuilt_at: Option<i64>,
}
message_rows!(HistoryRow);

pub(super) const FIRST_ARRIVAL: BookQuery<HistoryRow> = BookQuery(CellQuery::FirstArrival, first_arrival);

fn first_arrival(cell: QueryContext<'_>, emit: Emit<'_, HistoryRow>) -> Result<(), Status> {
    let (company_id, book) = (cell.company_id()?, cell.book.lock());
    let (past, records) = book.whole().map_err(|error| unreadable(&error))?;
    let here = records.filter(|it| it.company_id.as_ref() == Some(&company_id)).map(|it| it.arrived_at).min();
    let rebuilt_at = book.rebuilt_at.map(|at| at.0);
    drop(book);
    let stored =
        past.map(|it| it.first_arrival(&company_id)).transpose().map_err(|error| unreadable(&error))?;
    emit(HistoryRow {
        first_arrival: here.into_iter().chain(stored.flatten()).min().map(|at| at.0),
        rebuilt_at,
    })
}

impl ReportingApi {
    fn other_cells(&self, own: Cell, company_id: &CompanyId) -> Result<Vec<CellSource>, Status> {
        Ok(self.cells_of(company_id.as_str())?.into_iter().filter(|it| it.cell != own).collect())
    }
}

impl OtherCells for ReportingApi {
    fn visits(
        &self,
        own: Cell,
        company_id: &CompanyId,
        range: (Timestamp, Timestamp),
        each: &mut dyn FnMut(&mut [CountedVisit]),
    ) -> Result<(), Status> {
        let args = QueryArgs { company_id: company_id.to_string(), ..period_args(range) };
        self.each_row(&self.other_cells(own, company_id)?, &VISITS, &args, |mut it| each(&mut it))
    }

    fn live(&self, own: Cell, company_id: &CompanyId) -> Result<Vec<ContactRecord>, Status> {
        self.live_contacts(&self.other_cells(own, company_id)?, company_id)
    }

    fn history(&self, company_id: &CompanyId) -> Result<[Option<Timestamp>; 2], Status> {
        let rows =
            self.rows(&self.cells_of(company_id.as_str())?, &FIRST_ARRIVAL, &company_args(company_id))?;
        let first_arrival = rows.iter().filter_map(|it| it.first_arrival).min();
        Ok([first_arrival, rows.iter().filter_map(|it| it.rebuilt_at).max()].map(|it| it.map(Timestamp)))
    }
}
