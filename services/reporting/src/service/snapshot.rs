//! A company's visits at one moment, from memory and store together.

use std::sync::Arc;

use tonic::Status;
use trunkline_model::vocabulary::{CompanyId, Millis, Timestamp};
use trunkline_reporting_api::v1::CellQuery;
use trunkline_reporting_rules::{
    Counted, CountedVisit, Definitions, ReportQuery, ReportTotals, Scope, TermVersion, stays,
};

use super::cells::{BookQuery, CellSource, Emit, QueryArgs, QueryContext, QueryRow, period_args};
use super::{ReportingApi, unreadable};
use crate::book::ReportState;
use crate::rows::{RowError, VisitsRow};
use crate::store::StoreSnapshot;

pub(super) const VISITS: BookQuery<Vec<CountedVisit>> = BookQuery(CellQuery::Visits, visits);

impl QueryRow for Vec<CountedVisit> {
    type Wire = VisitsRow;

    fn into_wire(self) -> VisitsRow {
        VisitsRow::new(&self)
    }

    fn from_wire(row: VisitsRow) -> Result<Self, RowError> {
        row.into_visits()
    }
}

fn visits(cell: QueryContext<'_>, emit: Emit<'_, Vec<CountedVisit>>) -> Result<(), Status> {
    let visits =
        BookVisits::of(&cell.book.lock(), cell.company_id()?, cell.period(), cell.reports.clock.now())?;
    let mut sent = Ok(());
    visits.each(|it| {
        if sent.is_ok() {
            sent = emit(it.to_vec());
        }
    })?;
    sent
}

/// One book's contacts of a company that have a visit beginning in a range of time.
pub(super) struct BookVisits {
    company_id: CompanyId,
    range: (Timestamp, Timestamp),
    pub past: Option<StoreSnapshot>,
    /// The visits of each contact in memory.
    here: Vec<Vec<CountedVisit>>,
}

impl BookVisits {
    pub(super) fn of(
        book: &ReportState,
        company_id: CompanyId,
        range: (Timestamp, Timestamp),
        now: Timestamp,
    ) -> Result<Self, Status> {
        let (past, records) = book.whole().map_err(|error| unreadable(&error))?;
        let records =
            records.filter(|record| record.history.queues.iter().any(|it| it.company_id == company_id));
        let here = records.map(|record| stays(record, &book.reporting.agents, now));
        let wanted = |it: &CountedVisit| it.company_id == company_id && within(range, it.measured.entered_at);
        let here = here.filter(|stays| stays.iter().any(wanted)).collect();
        Ok(Self { company_id, range, past, here })
    }

    /// Calls `each` with all visits of each contact, without thresholds.
    pub(super) fn each(&self, mut each: impl FnMut(&mut [CountedVisit])) -> Result<(), Status> {
        self.here.iter().for_each(|stays| each(&mut stays.clone()));
        let stored = self.past.as_ref().map(|it| it.stays(&self.company_id, self.range, each));
        stored.unwrap_or(Ok(())).map_err(|error| unreadable(&error))
    }
}

/// The same of all cells that the company has been in.
pub(super) struct Snapshot<'a> {
    reports: &'a ReportingApi,
    pub company_id: CompanyId,
    pub company_name: String,
    definitions: Arc<Definitions>,
    /// The company's terms at the end of the range, or now, with their earlier versions.
    pub terms: Vec<Vec<TermVersion>>,
    range: (Timestamp, Timestamp),
    local: Vec<BookVisits>,
    /// These are read when they are counted.
    remote: Vec<CellSource>,
}

impl ReportingApi {
    /// The visits of a company that began in `from..to`.
    pub(super) fn snapshot(
        &self,
        company_id: &str,
        range: (Timestamp, Timestamp),
    ) -> Result<Snapshot<'_>, Status> {
        let (company_id, configuration, now) =
            (self.known_company(company_id)?, self.configuration()?, self.clock.now());
        let (mut local, mut remote) = (Vec::new(), Vec::new());
        for source in self.cells_of(company_id.as_str())? {
            match &source.book {
                Some(book) => local.push(BookVisits::of(&book.lock(), company_id.clone(), range, now)?),
                None => remote.push(source),
            }
        }
        let company = configuration.directory.last_company(&company_id, now);
        Ok(Snapshot {
            reports: self,
            company_name: company.map_or_else(|| company_id.to_string(), |it| it.name.clone()),
            terms: configuration.definitions.agreements.terms(&company_id, now.min(range.1 - Millis(1))),
            definitions: configuration.definitions,
            company_id,
            range,
            local,
            remote,
        })
    }
}

impl Snapshot<'_> {
    /// Whether a wait began in the range. Other waits of its contacts belong to other ranges.
    pub(super) fn covers(&self, counted: &Counted) -> bool {
        within(self.range, counted.wait.entered_at)
    }

    /// Calls `each` with every wait in the range, counted per queue.
    pub(super) fn each_by_queue(&self, mut each: impl FnMut(Counted)) -> Result<(), Status> {
        self.each(|stays| {
            Scope::COMPANY.count_by_queue(stays, |it| {
                if self.covers(&it) {
                    each(it);
                }
            });
        })
    }

    /// The totals of a query over this range.
    pub(super) fn report(&self, query: &ReportQuery) -> Result<ReportTotals, Status> {
        let (mut report, mut thresholds) =
            (ReportTotals::new(query), self.definitions.thresholds_of(&self.company_id));
        let mut add = |stays: &mut [CountedVisit]| {
            stays.iter_mut().for_each(|stay| thresholds.set(stay));
            report.add(query, &self.terms, stays);
        };
        self.local.iter().flat_map(|it| &it.here).for_each(|stays| add(&mut stays.clone()));
        self.each_remote(add)?;
        for past in self.local.iter().filter_map(|it| it.past.as_ref()) {
            let counted =
                past.add_to_report(&mut report, &self.company_id, query, (&self.definitions, &self.terms));
            let counted_day_count = counted.map_err(|error| unreadable(&error))?;
            tracing::debug!(company_id = %self.company_id, counted_day_count, "computed a report");
        }
        Ok(report)
    }

    /// Calls `each` with all visits of each contact, with their thresholds set.
    pub(super) fn each(&self, mut each: impl FnMut(&[CountedVisit])) -> Result<(), Status> {
        let mut thresholds = self.definitions.thresholds_of(&self.company_id);
        let mut give = |stays: &mut [CountedVisit]| {
            stays.iter_mut().for_each(|stay| thresholds.set(stay));
            each(stays);
        };
        self.local.iter().try_for_each(|it| it.each(&mut give))?;
        self.each_remote(give)
    }

    fn each_remote(&self, mut each: impl FnMut(&mut [CountedVisit])) -> Result<(), Status> {
        let args = QueryArgs { company_id: self.company_id.to_string(), ..period_args(self.range) };
        self.reports.each_row(&self.remote, &VISITS, &args, |mut it| each(&mut it))
    }
}

pub(super) fn within((from, to): (Timestamp, Timestamp), at: Timestamp) -> bool {
    from <= at && at < to
}
