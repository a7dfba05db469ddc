//! How far the cells have read their logs, and the digest of their state.

use prost::Message;
use tonic::Status;
use trunkline_model::kernel::StateHash;
use trunkline_model::vocabulary::{Cell, LogName};
use trunkline_reporting_api::v1::{CellQuery, GetReportingStateResponse, Watermark};
use trunkline_reporting_rules::hash_of_cells;

use super::{BookQuery, CellSource, QueryArgs, QueryContext, message_rows};
use crate::service::ReportingApi;

#[derive(Clone, PartialEq, Message)]
pub(crate) struct StateRow {
    #[prost(message, repeated, tag = "1")]
    pub watermarks: Vec<Watermark>,
    #[prost(uint64, tag = "2")]
    pub fact_count: u64,
    #[prost(bytes = "vec", tag = "3")]
    hash: Vec<u8>,
}
message_rows!(StateRow);

pub(in crate::service) const WATERMARKS: BookQuery<StateRow> =
    BookQuery(CellQuery::Watermarks, |cell, emit| emit(state(cell, false)));
pub(super) const STATE: BookQuery<StateRow> =
    BookQuery(CellQuery::State, |cell, emit| emit(state(cell, true)));

fn state(cell: QueryContext<'_>, hashed: bool) -> StateRow {
    let (configuration, book) = (cell.reports.books.configuration.get(), cell.book.lock());
    let watermarks = book.watermarks.iter().map(|((log, cell), it)| Watermark {
        log: log.as_str().to_owned(),
        cell: cell.0,
        position: it.position.0,
        occurred_at_ms: it.newest_at.map_or(0, |at| at.0),
    });
    let hash = hashed.then(|| book.reporting.state_hash_with(&configuration.definitions).0.to_vec());
    StateRow {
        watermarks: watermarks.collect(),
        fact_count: book.watermarks.values().map(|it| it.fact_count).sum(),
        hash: hash.unwrap_or_default(),
    }
}

impl ReportingApi {
    pub(in crate::service) fn state(&self) -> Result<GetReportingStateResponse, Status> {
        let (configuration, mut cells) = (self.books.configuration.get(), self.all_cells());
        cells.sort_by_key(|it| it.cell);
        // The state shows the progress of a book that is catching up.
        cells.iter_mut().for_each(|it| it.book = it.book.take().or_else(|| self.books.of_cell(it.cell)));
        let rows = self.rows(&cells, &STATE, &QueryArgs::default())?;
        let hashes = rows.iter().map(|it| StateHash(it.hash.as_slice().try_into().unwrap_or_default()));
        let state_hash = hash_of_cells(hashes).map(|it| it.to_string()).unwrap_or_default();
        let fact_count = configuration.fact_count() + rows.iter().map(|it| it.fact_count).sum::<u64>();
        let directory = configuration.position.map(|it| Watermark {
            log: LogName::Directory.as_str().to_owned(),
            cell: 0,
            position: it.0,
            occurred_at_ms: configuration.newest_at.0,
        });
        let mut watermarks: Vec<_> = rows.into_iter().flat_map(|it| it.watermarks).chain(directory).collect();
        watermarks.sort_by_key(|it| LogName::parse(&it.log));
        Ok(GetReportingStateResponse { state_hash, watermarks, fact_count })
    }

    /// How far `cells` have read one log, by cell.
    pub(in crate::service) fn watermarks(
        &self,
        cells: &[CellSource],
        log: LogName,
    ) -> Result<Vec<Watermark>, Status> {
        let all =
            self.rows(cells, &WATERMARKS, &QueryArgs::default())?.into_iter().flat_map(|it| it.watermarks);
        let mut watermarks: Vec<_> = all.filter(|it| it.log == log.as_str()).collect();
        watermarks.sort_by_key(|it| it.cell);
        Ok(watermarks)
    }

    /// Checks that every cell answers from its own store.
    pub(crate) fn check_cells(&self) -> Result<(), Status> {
        let cells: Vec<_> = (0..self.log.cell_count()).map(|it| self.cell(Cell(it))).collect();
        self.each_row(&cells, &WATERMARKS, &QueryArgs::default(), drop)
    }
}
