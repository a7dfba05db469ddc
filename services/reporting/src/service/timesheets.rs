//! Timesheets, since the beginning or of a period.

use prost::Message;
use tonic::Status;
use trunkline_model::vocabulary::{AgentId, LogName, Millis, Timestamp};
use trunkline_reporting_api::v1::{CellQuery, ListTimesheetsRequest, ListTimesheetsResponse, TimesheetLine};
use trunkline_reporting_rules::{Account, INTERVAL, Quarter, Quarters, Timesheet};
use trunkline_runtime::grpc::{RejectionKind, status_of};
use trunkline_runtime::paging::{PageSizes, Pager, TextKey};

use super::cells::{BookQuery, CellSource, Emit, QueryArgs, QueryContext, QueryRow, period_args};
use super::report::optional;
use super::{ReportingApi, unreadable};
use crate::rows::{QuarterRow, RowError};

/// The longest day has 25 hours.
const DAY_MAX: Millis = Millis(25 * 3_600_000);

/// Some of an agent's time. Rows with the same key add up. The key's time is zero in a sum over several quarter-hours.
pub(super) type BookedTime = ((Timestamp, AgentId), Quarter);

pub(super) const TIMESHEETS: BookQuery<BookedTime> = BookQuery(CellQuery::Timesheets, since_ever);
pub(super) const TIME: BookQuery<BookedTime> =
    BookQuery(CellQuery::Time, |cell, emit| within(cell, false, emit));
pub(super) const QUARTERS: BookQuery<BookedTime> =
    BookQuery(CellQuery::Quarters, |cell, emit| within(cell, true, emit));

impl ReportingApi {
    pub(crate) fn timesheets(
        &self,
        cells: &[CellSource],
        request: &ListTimesheetsRequest,
    ) -> Result<ListTimesheetsResponse, Status> {
        let wanted: Option<AgentId> = optional(&request.agent_id)?;
        let pager = Pager::new(request.page_size, &request.page_token, PageSizes::WHOLE)?;
        let (from, mut to) = (Timestamp(request.from_ms), Timestamp(request.until_ms));
        let query = if request.by_quarter {
            if request.from_ms == 0 || to.since(from) > DAY_MAX {
                let message = "by_quarter needs from_ms and until_ms, a day apart at most";
                return Err(status_of(RejectionKind::InvalidArgument, "MALFORMED_PERIOD", message));
            }
            if to <= from {
                return Ok(ListTimesheetsResponse::default());
            }
            QUARTERS
        } else if request.from_ms == 0 {
            if request.until_ms == 0 {
                to.0 = self
                    .watermarks(cells, LogName::Agents)?
                    .iter()
                    .map(|it| it.occurred_at_ms)
                    .max()
                    .unwrap_or(0);
            }
            TIMESHEETS
        } else {
            if request.until_ms == 0 {
                to = self.clock.now().floor_to(INTERVAL) + INTERVAL;
            }
            if to.floor_to(INTERVAL) != to || to <= from {
                return Err(not_whole_quarters());
            }
            TIME
        };
        if from.floor_to(INTERVAL) != from {
            return Err(not_whole_quarters());
        }
        let args = QueryArgs {
            agent_ids: wanted.iter().map(ToString::to_string).collect(),
            ..period_args((from, to))
        };
        let mut sums = Quarters::new();
        self.each_row(cells, &query, &args, |(key, time)| sums.entry(key).or_default().merge(&time))?;
        let all = sums.into_iter().flat_map(|((at, agent_id), sum)| {
            lines(&agent_id, sum).into_iter().map(move |it| TimesheetLine { from_ms: at.0, ..it })
        });
        let (lines, next_page_token) = pager.sort(all, |it| {
            let account = format!("{} {} {} {}", it.activity, it.channel, it.company_id, it.reason);
            (it.from_ms, it.agent_id.clone(), TextKey(account))
        });
        Ok(ListTimesheetsResponse { lines, next_page_token })
    }
}

fn is_wanted(args: &QueryArgs, agent_id: &AgentId) -> bool {
    args.agent_ids.first().is_none_or(|it| it == agent_id.as_str())
}

fn since_ever(cell: QueryContext<'_>, emit: Emit<'_, BookedTime>) -> Result<(), Status> {
    let sheets = cell.book.lock().reporting.agents.sheets_until(cell.period().1);
    let sum = |(agent_id, Timesheet { booked, contact_time, .. })| {
        ((Timestamp(0), agent_id), Quarter { booked, contact_time, spans: Vec::new() })
    };
    sheets.into_iter().filter(|(agent_id, _)| is_wanted(cell.args, agent_id)).map(sum).try_for_each(emit)
}

/// The time of the quarter-hours that begin in the period, finished or not.
fn within(cell: QueryContext<'_>, by_quarter: bool, emit: Emit<'_, BookedTime>) -> Result<(), Status> {
    let ((from, to), wanted) = (cell.period(), |agent_id: &AgentId| is_wanted(cell.args, agent_id));
    let key =
        |at: Timestamp, agent_id: &AgentId| (if by_quarter { at } else { Timestamp(0) }, agent_id.clone());
    let end = (to - Millis(1)).floor_to(INTERVAL) + INTERVAL;
    let (book, mut sums) = (cell.book.lock(), Quarters::new());
    let (past, _) = book.whole().map_err(|error| unreadable(&error))?;
    let open = book.reporting.agents.open_quarters(from..end.min(cell.reports.clock.now()), wanted);
    for ((at, agent_id), quarter) in book.unstored(past.as_ref()).chain(&open) {
        if (from..to).contains(at) && wanted(agent_id) {
            sums.entry(key(*at, agent_id)).or_default().merge(quarter);
        }
    }
    drop(book);
    sums.into_iter().try_for_each(&mut *emit)?;
    let (Some(past), mut at) = (past, from) else { return Ok(()) };
    while at < to {
        let next = if by_quarter { at + INTERVAL } else { to };
        let stored = past.quarters(at, next).map_err(|error| unreadable(&error))?;
        stored
            .into_iter()
            .filter(|(it, _)| wanted(it))
            .try_for_each(|(it, sum)| emit((key(at, &it), sum)))?;
        at = next;
    }
    Ok(())
}

#[derive(Clone, PartialEq, Message)]
pub(crate) struct TimeRow {
    #[prost(int64, tag = "1")]
    at: i64,
    #[prost(string, tag = "2")]
    agent_id: String,
    #[prost(message, required, tag = "3")]
    time: QuarterRow,
}

impl QueryRow for BookedTime {
    type Wire = TimeRow;

    fn into_wire(self) -> TimeRow {
        let ((at, agent_id), time) = self;
        TimeRow { at: at.0, agent_id: agent_id.to_string(), time: QuarterRow::from(&time) }
    }

    fn from_wire(row: TimeRow) -> Result<Self, RowError> {
        Ok(((Timestamp(row.at), row.agent_id.parse()?), row.time.try_into()?))
    }
}

/// Booked time is kept by quarter-hours, so a period consists of whole ones.
fn not_whole_quarters() -> Status {
    let message = "from_ms and until_ms must be whole quarter-hours, and until_ms the later one";
    status_of(RejectionKind::InvalidArgument, "MALFORMED_PERIOD", message)
}

pub(super) fn lines(agent_id: &AgentId, sum: Quarter) -> Vec<TimesheetLine> {
    let Quarter { mut booked, contact_time, .. } = sum;
    // An account whose slices had no share of the agent has only contact time.
    for account in contact_time.keys() {
        booked.entry(account.clone()).or_default();
    }
    let line = |(account, duration): (Account, Millis)| {
        let contact_time = contact_time.get(&account).copied().unwrap_or_default();
        TimesheetLine {
            agent_id: agent_id.to_string(),
            activity: account.activity.as_str().to_owned(),
            reason: account.reason,
            company_id: account.company_id.map(|it| it.to_string()).unwrap_or_default(),
            duration_ms: duration.0,
            channel: account.channel.map(|it| it.to_string()).unwrap_or_default(),
            contact_time_ms: contact_time.0,
            from_ms: 0,
        }
    };
    booked.into_iter().map(line).collect()
}
