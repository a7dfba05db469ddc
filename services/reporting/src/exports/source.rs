//! Where the rows of exports come from.

use std::ops::ControlFlow;
use std::sync::Arc;

use tonic::{Code, Status};
use trunkline_directory_rules::AgentNumbers;
use trunkline_model::vocabulary::{CompanyId, Millis, Timestamp};
use trunkline_reporting_api::v1::{
    ContactRecord, ContactSearch, IntervalCell, ListContactsRequest, ListIntervalsRequest, ListTermsRequest,
    ListTimesheetsRequest, TermState, TimesheetLine,
};
use trunkline_reporting_rules::Verdict;
use trunkline_runtime::error_chain;
use trunkline_runtime::grpc::reason_of;

use super::names::ExportNames;
use crate::service::ReportingApi;

/// Receives one row; returns `Break` when no more are needed.
pub(crate) type RowSink<'a, T> = &'a mut dyn FnMut(&T) -> ControlFlow<()>;

/// Why a file was not written, in words for the client.
pub(crate) struct ExportFailure {
    pub reason: String,
    /// Whether a cell could not be read, as during a hand-over.
    pub transient: bool,
}

impl From<String> for ExportFailure {
    fn from(reason: String) -> Self {
        Self { reason, transient: false }
    }
}

impl From<Status> for ExportFailure {
    fn from(status: Status) -> Self {
        let transient =
            matches!(reason_of(&status), Some("NOT_CAUGHT_UP" | "REPORTS_INCOMPLETE" | "STORE_UNREADABLE"));
        Self { reason: status.message().to_owned(), transient }
    }
}

/// Reports, row by row, about `from..to`: one local day. The methods block, and hold no lock while a row is taken.
pub(crate) trait Source: Send + Sync + 'static {
    /// Whether the process has caught up with the logs.
    fn has_caught_up(&self) -> bool;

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
    ) -> Result<(), ExportFailure>;

    /// The interval cells that start, by start, then by queue.
    fn intervals(
        &self,
        company_id: &CompanyId,
        range: (Timestamp, Timestamp),
        each: RowSink<'_, IntervalCell>,
    ) -> Result<(), ExportFailure>;

    /// The quarter-hours of the whole company that start, in order.
    fn company_intervals(
        &self,
        company_id: &CompanyId,
        range: (Timestamp, Timestamp),
        each: RowSink<'_, IntervalCell>,
    ) -> Result<(), ExportFailure>;

    /// What agents did for the company, by agent.
    fn timesheets(
        &self,
        company_id: &CompanyId,
        range: (Timestamp, Timestamp),
        each: RowSink<'_, TimesheetLine>,
    ) -> Result<(), ExportFailure>;

    /// The SLA terms as of the end of the range.
    fn terms(
        &self,
        company_id: &CompanyId,
        range: (Timestamp, Timestamp),
        each: RowSink<'_, TermState>,
    ) -> Result<(), ExportFailure>;
}

/// The reports, without agent names that the operator hides from companies.
pub(crate) struct ReportSource {
    reports: ReportingApi,
}

/// The time range of one request for intervals, whose number is limited.
const INTERVALS_AT_ONCE: Millis = Millis::from_secs(3_600);
const CONTACTS_AT_ONCE: usize = 500;

impl ReportSource {
    pub(crate) fn new(reports: ReportingApi) -> Self {
        Self { reports }
    }

    /// The numbers that replace agents' names when the operator hides them.
    fn agent_numbers(&self) -> Option<Arc<AgentNumbers>> {
        self.reports.books.configuration.get().agent_numbers(self.reports.clock.now())
    }
}

impl Source for ReportSource {
    fn has_caught_up(&self) -> bool {
        self.reports.books.have_caught_up()
    }

    fn knows(&self, company_id: &CompanyId) -> bool {
        !self.reports.known_company(company_id.as_str()).is_err_and(|it| it.code() == Code::NotFound)
    }

    fn time_zone(&self) -> String {
        self.reports.time_zone()
    }

    fn names(&self, company_id: &CompanyId) -> ExportNames {
        ExportNames::of(
            &self.reports.books.configuration.get().directory,
            company_id,
            self.reports.clock.now(),
        )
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
    ) -> Result<(), ExportFailure> {
        if filter.is_some_and(|it| to.0 <= it.from_ms || it.to_ms <= from.0) {
            return Ok(());
        }
        let search = ContactSearch {
            filter: filter.cloned(),
            unpaged: true,
            // A figure also counts contacts that arrived before its period. They go with the first day.
            arrived_from_ms: filter.is_none_or(|it| it.from_ms < from.0).then_some(from.0),
            arrived_to_ms: Some(filter.map_or(to.0, |it| to.0.min(it.to_ms))),
            ..ContactSearch::default()
        };
        let (mut found, agent_numbers) =
            (self.reports.search(company_id, search)?.contacts, self.agent_numbers());
        found.sort_unstable();
        for page in found.chunks(CONTACTS_AT_ONCE) {
            for mut record in self.reports.records(company_id, page)? {
                self.reports.open_record(&mut record).map_err(|error| error_chain(&error))?;
                if let Some(numbers) = &agent_numbers {
                    let segments = record.agent_segments.iter_mut().map(|it| &mut it.agent_id);
                    for agent_id in segments.chain([&mut record.agent_id]).filter(|it| !it.is_empty()) {
                        *agent_id = numbers.cover(agent_id);
                    }
                }
                if each(&record).is_break() {
                    return Ok(());
                }
            }
        }
        Ok(())
    }

    fn intervals(
        &self,
        company_id: &CompanyId,
        (mut from, to): (Timestamp, Timestamp),
        each: RowSink<'_, IntervalCell>,
    ) -> Result<(), ExportFailure> {
        while from < to {
            let until = to.min(from + INTERVALS_AT_ONCE);
            let company_id = company_id.to_string();
            let request = ListIntervalsRequest { company_id, from_ms: from.0, to_ms: until.0 };
            let cells = self.reports.intervals(&request)?.cells;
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
    ) -> Result<(), ExportFailure> {
        let _ = self.reports.company_intervals(company_id, range)?.iter().try_for_each(each);
        Ok(())
    }

    fn timesheets(
        &self,
        company_id: &CompanyId,
        (from, to): (Timestamp, Timestamp),
        each: RowSink<'_, TimesheetLine>,
    ) -> Result<(), ExportFailure> {
        let request = ListTimesheetsRequest { from_ms: from.0, until_ms: to.0, ..Default::default() };
        let mut lines =
            self.reports.timesheets(&self.reports.cells_of(company_id.as_str())?, &request)?.lines;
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
    ) -> Result<(), ExportFailure> {
        let request =
            ListTermsRequest { company_id: company_id.to_string(), at_ms: to.0 - 1, period: String::new() };
        let mut terms = self.reports.terms(&request)?.terms;
        // A row is about one day, so its verdict is that of the term's period which holds the day, not of the month.
        for term in &mut terms {
            let running = term.periods.last().filter(|it| it.from_ms == term.from_ms);
            term.verdict = running.map_or(Verdict::Open.as_str(), |it| it.verdict.as_str()).to_owned();
        }
        let _ = terms.iter().try_for_each(each);
        Ok(())
    }
}
