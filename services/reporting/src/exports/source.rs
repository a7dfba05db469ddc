//! Where the rows of exports come from.

use std::error::Error;
use std::ops::ControlFlow;

use tokio::runtime::Handle;
use tonic::{Code, Request, Response, Status};
use trunkline_directory_rules::AgentNumbers;
use trunkline_model::vocabulary::{CompanyId, ContactId, Millis, Timestamp};
use trunkline_reporting_api::v1::reporting_service_server::ReportingService;
use trunkline_reporting_api::v1::{
    ContactRecord, IntervalCell, ListContactsRequest, ListIntervalsRequest, ListTermsRequest,
    ListTimesheetsRequest, TermState, TimesheetLine,
};
use trunkline_reporting_rules::Verdict;
use trunkline_runtime::clock::Clock;

use super::names::ExportNames;
use crate::follow::SharedBook;
use crate::rows::StoredContact;
use crate::service::{ReportingApi, record_answer};
use crate::store::ContactFilter;

/// Receives one row; returns `Break` when no more are needed.
pub(crate) type RowSink<'a, T> = &'a mut dyn FnMut(&T) -> ControlFlow<()>;

pub(crate) type SourceError = Box<dyn Error + Send + Sync>;

/// Reports, row by row, about `from..to`: one local day. The methods block, and hold no lock while a row is taken.
pub(crate) trait Source: Send + Sync + 'static {
    fn knows(&self, company_id: &CompanyId) -> bool;

    /// The operator's time zone, an IANA name.
    fn time_zone(&self) -> String;

    fn names(&self, company_id: &CompanyId) -> ExportNames;

    /// Refuses a filter that the list of contacts refuses.
    fn check(&self, filter: &ListContactsRequest) -> Result<(), Status>;

    /// The contacts that arrived and pass the filter, in the order of arrival.
    fn contacts(
        &self,
        company_id: &CompanyId,
        range: (Timestamp, Timestamp),
        filter: Option<&ListContactsRequest>,
        each: RowSink<'_, ContactRecord>,
    ) -> Result<(), SourceError>;

    /// The interval cells that start, by start, then by queue.
    fn intervals(
        &self,
        company_id: &CompanyId,
        range: (Timestamp, Timestamp),
        each: RowSink<'_, IntervalCell>,
    ) -> Result<(), SourceError>;

    /// The quarter-hours of the whole company that start, in order.
    fn company_intervals(
        &self,
        company_id: &CompanyId,
        range: (Timestamp, Timestamp),
        each: RowSink<'_, IntervalCell>,
    ) -> Result<(), SourceError>;

    /// What agents did for the company, by agent.
    fn timesheets(
        &self,
        company_id: &CompanyId,
        range: (Timestamp, Timestamp),
        each: RowSink<'_, TimesheetLine>,
    ) -> Result<(), SourceError>;

    /// The SLA terms as of the end of the range.
    fn terms(
        &self,
        company_id: &CompanyId,
        range: (Timestamp, Timestamp),
        each: RowSink<'_, TermState>,
    ) -> Result<(), SourceError>;
}

/// The reports of this process, without agent names that the operator hides from companies. Small tables come from the reporting
/// API, contacts from book and store.
pub(crate) struct ReportSource {
    reports: ReportingApi,
    book: SharedBook,
    clock: Clock,
    runtime: Handle,
}

/// The time range of one request for intervals, whose number is limited.
const INTERVALS_AT_ONCE: Millis = Millis::from_secs(3_600);

impl ReportSource {
    /// Must be called within a runtime, which then runs its requests.
    pub(crate) fn new(reports: ReportingApi, book: SharedBook, clock: Clock) -> Self {
        Self { reports, book, clock, runtime: Handle::current() }
    }

    /// The numbers that replace agents' names when the operator hides them.
    fn agent_numbers(&self) -> Option<AgentNumbers> {
        self.book.lock().agent_numbers(self.clock.now()).cloned()
    }

    fn answer<T>(&self, asked: impl Future<Output = Result<Response<T>, Status>>) -> Result<T, SourceError> {
        match self.runtime.block_on(asked) {
            Ok(answer) => Ok(answer.into_inner()),
            Err(status) if status.code() == Code::Unimplemented => Err("this table is not kept".into()),
            Err(status) => Err(status.message().into()),
        }
    }
}

impl Source for ReportSource {
    fn knows(&self, company_id: &CompanyId) -> bool {
        let book = self.book.lock();
        book.lacks_definitions() || book.reporting.definitions.thresholds.contains_key(company_id)
    }

    fn time_zone(&self) -> String {
        let book = self.book.lock();
        let operator = book.directory.operator(self.clock.now());
        operator.map_or_else(|| "UTC".to_owned(), |it| it.time_zone.clone())
    }

    fn names(&self, company_id: &CompanyId) -> ExportNames {
        ExportNames::of(&self.book.lock().directory, company_id, self.clock.now())
    }

    fn check(&self, filter: &ListContactsRequest) -> Result<(), Status> {
        self.reports.wanted(filter).map(drop)
    }

    fn contacts(
        &self,
        company_id: &CompanyId,
        (from, to): (Timestamp, Timestamp),
        filter: Option<&ListContactsRequest>,
        each: RowSink<'_, ContactRecord>,
    ) -> Result<(), SourceError> {
        let mut wanted = ContactFilter { from: Some(from), to: Some(to), ..ContactFilter::default() };
        if let Some(filter) = filter {
            if to.0 <= filter.from_ms || filter.to_ms <= from.0 {
                return Ok(());
            }
            wanted = self.reports.wanted(filter).map_err(|status| status.message().to_owned())?;
            // A figure also counts contacts that arrived before its period. They go with the first day.
            wanted.from = if filter.from_ms < from.0 { Some(from) } else { wanted.from };
            wanted.to = Some(to.min(Timestamp(filter.to_ms)));
        }
        let wanted =
            self.reports.with_keys(company_id, wanted).map_err(|status| status.message().to_owned())?;
        let now = self.clock.now();
        let (past, mut rows) = {
            let book = self.book.lock();
            let (past, records) = book.whole()?;
            let ours = records.filter(|it| it.company_id.as_ref() == Some(company_id));
            let ours = ours.filter(|it| wanted.matches(it, &book.work_of(it), now));
            let rows =
                ours.map(|it| ((it.arrived_at, it.contact_id.clone()), Some(book.folder(&it.contact_id))));
            (past, rows.collect::<Vec<((Timestamp, ContactId), Option<StoredContact>)>>())
        };
        if let Some(past) = &past {
            let stored = past.contacts(company_id, &wanted, None, usize::MAX)?;
            rows.extend(stored.contacts.into_iter().map(|key| (key, None)));
        }
        rows.sort_unstable_by(|(left, _), (right, _)| left.cmp(right));
        let agent_numbers = self.agent_numbers();
        for ((_, contact_id), folder) in rows {
            let folder = match (folder, &past) {
                (None, Some(past)) => past.folder(&contact_id)?,
                (folder, _) => folder,
            };
            let mut record = folder.and_then(|it| Some(record_answer(it.record.as_ref()?, &it.work)));
            record.iter_mut().try_for_each(|it| self.reports.open_record(it))?;
            if let (Some(record), Some(numbers)) = (&mut record, &agent_numbers) {
                let segments = record.agent_segments.iter_mut().map(|it| &mut it.agent_id);
                for agent_id in segments.chain([&mut record.agent_id]).filter(|it| !it.is_empty()) {
                    *agent_id = numbers.cover(agent_id);
                }
            }
            if record.is_some_and(|it| each(&it).is_break()) {
                break;
            }
        }
        Ok(())
    }

    fn intervals(
        &self,
        company_id: &CompanyId,
        (mut from, to): (Timestamp, Timestamp),
        each: RowSink<'_, IntervalCell>,
    ) -> Result<(), SourceError> {
        while from < to {
            let until = to.min(from + INTERVALS_AT_ONCE);
            let company_id = company_id.to_string();
            let request = ListIntervalsRequest { company_id, from_ms: from.0, to_ms: until.0 };
            let cells = self.answer(self.reports.list_intervals(Request::new(request)))?.cells;
            if cells.iter().try_for_each(&mut *each).is_break() {
                break;
            }
            from = until;
        }
        Ok(())
    }

    fn company_intervals(
        &self,
        company_id: &CompanyId,
        range: (Timestamp, Timestamp),
        each: RowSink<'_, IntervalCell>,
    ) -> Result<(), SourceError> {
        let cells = self.reports.company_intervals(company_id, range);
        let _ = cells.map_err(|status| status.message().to_owned())?.iter().try_for_each(each);
        Ok(())
    }

    fn timesheets(
        &self,
        company_id: &CompanyId,
        (from, to): (Timestamp, Timestamp),
        each: RowSink<'_, TimesheetLine>,
    ) -> Result<(), SourceError> {
        let request = ListTimesheetsRequest { from_ms: from.0, until_ms: to.0, ..Default::default() };
        let mut lines = self.answer(self.reports.list_timesheets(Request::new(request)))?.lines;
        lines.retain(|it| it.company_id == company_id.as_str());
        if let Some(numbers) = self.agent_numbers() {
            lines.iter_mut().for_each(|it| it.agent_id = numbers.cover(&it.agent_id));
            // Sort again: the order of the real ids would leak information about them.
            lines.sort_by(|left, right| left.agent_id.cmp(&right.agent_id));
        }
        let _ = lines.iter().try_for_each(each);
        Ok(())
    }

    fn terms(
        &self,
        company_id: &CompanyId,
        (_, to): (Timestamp, Timestamp),
        each: RowSink<'_, TermState>,
    ) -> Result<(), SourceError> {
        let request =
            ListTermsRequest { company_id: company_id.to_string(), at_ms: to.0 - 1, period: String::new() };
        let mut terms = self.answer(self.reports.list_terms(Request::new(request)))?.terms;
        // A row is about one day, so its verdict is that of the term's period which holds the day, not of the month.
        for term in &mut terms {
            let running = term.periods.last().filter(|it| it.from_ms == term.from_ms);
            term.verdict = running.map_or(Verdict::Open.as_str(), |it| it.verdict.as_str()).to_owned();
        }
        let _ = terms.iter().try_for_each(each);
        Ok(())
    }
}
