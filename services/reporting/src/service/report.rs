//! Reports over any period: intervals, steps and agreed terms.

use std::collections::BTreeMap;

use tonic::Status;
use trunkline_model::vocabulary::{AgentId, Channel, CompanyId, LogName, QueueId, Timestamp};
use trunkline_reporting_api::v1::{
    self as api, GetReportRequest, GetReportResponse, ListIntervalsRequest, ListIntervalsResponse, ReportRow,
};
use trunkline_reporting_rules::{
    Figures, INTERVAL, IntervalCell, Period, PeriodError, ReportGroup, ReportQuery, ReportTotals, Scope,
    Step, StepSpan,
};
use trunkline_runtime::grpc::{RejectionKind, status_of};

use super::answers::{cell_answer, figures_answer};
use super::filters::choice;
use super::{ReportingApi, bad_id, unreadable};

/// Interval cells in one answer, at most: a queue's for 100 days. A client that asks for more is told to narrow the range.
const CELL_COUNT_MAX: usize = 9_600;
const ROW_COUNT_MAX: usize = 50_000;

/// A bound beyond any real time, past or future: 146 million years.
pub(super) const EVER: i64 = i64::MAX / 2;

fn refused(reason: &'static str, message: String) -> Status {
    status_of(RejectionKind::InvalidArgument, reason, message)
}

pub(super) fn published_unread() -> Status {
    let message = "published figures are still being read from their log";
    status_of(RejectionKind::Unavailable, "REPORTS_INCOMPLETE", message)
}

pub(super) fn bad_period(error: &PeriodError) -> Status {
    status_of(RejectionKind::InvalidArgument, "MALFORMED_PERIOD", error.to_string())
}

impl ReportingApi {
    pub(crate) fn intervals(&self, request: &ListIntervalsRequest) -> Result<ListIntervalsResponse, Status> {
        let from = if request.from_ms == 0 { -EVER } else { request.from_ms.clamp(-EVER, EVER) };
        let to = if request.to_ms == 0 { EVER } else { request.to_ms.clamp(-EVER, EVER) };
        if to < from {
            return Err(refused("MALFORMED_PERIOD", "to_ms is before from_ms".to_owned()));
        }
        // Cells that begin in the range count whole.
        let begin = Timestamp(from).floor_to(INTERVAL);
        let first = if begin.0 == from { begin } else { begin + INTERVAL };
        let last = Timestamp(to - 1).floor_to(INTERVAL) + INTERVAL;
        let watermarks = self.contact_watermarks(&request.company_id)?;
        let snapshot = self.snapshot(&request.company_id, (first, last))?;
        let mut cells: BTreeMap<(Timestamp, QueueId), Figures> = BTreeMap::new();
        snapshot.each_by_queue(|it| {
            let start = it.wait.entered_at.floor_to(INTERVAL);
            cells.entry((start, it.wait.queue_id.clone())).or_default().add(&it);
        })?;
        if cells.len() > CELL_COUNT_MAX {
            let message = format!("{} cells are more than {CELL_COUNT_MAX}: narrow the range", cells.len());
            return Err(refused("TOO_MANY_CELLS", message));
        }
        let cell = |((from, queue_id), figures): ((Timestamp, QueueId), Figures)| {
            cell_answer(&IntervalCell::of(snapshot.company_id.clone(), from, queue_id, &figures))
        };
        let cells = cells.into_iter().map(cell).collect();
        Ok(ListIntervalsResponse { cells, watermarks })
    }

    /// The quarter-hours of a range as the report counts them for the whole company: cells without a queue. Blocks.
    pub(crate) fn company_intervals(
        &self,
        company_id: &CompanyId,
        range: (Timestamp, Timestamp),
    ) -> Result<Vec<api::IntervalCell>, Status> {
        let snapshot = self.snapshot(company_id.as_str(), range)?;
        let mut cells: BTreeMap<Timestamp, (QueueId, Figures)> = BTreeMap::new();
        snapshot.each(|stays| {
            for it in Scope::COMPANY.count(stays).filter(|it| snapshot.covers(it)) {
                let cell = cells.entry(it.wait.entered_at.floor_to(INTERVAL));
                cell.or_insert_with(|| (it.wait.queue_id.clone(), Figures::default())).1.add(&it);
            }
        })?;
        let cell = |(from, (any_queue, figures))| api::IntervalCell {
            queue_id: String::new(),
            ..cell_answer(&IntervalCell::of(company_id.clone(), from, any_queue, &figures))
        };
        Ok(cells.into_iter().map(cell).collect())
    }

    pub(super) fn report(&self, request: &GetReportRequest) -> Result<GetReportResponse, Status> {
        let queue_id = optional::<QueueId>(&request.queue_id)?;
        let agent_id = optional::<AgentId>(&request.agent_id)?;
        let channel = choice("channel", &request.channel, &Channel::ALL.map(|it| (it.as_str(), it)))?;
        let by = match request.by.as_str() {
            "" => ReportGroup::Nothing,
            "queue" => ReportGroup::Queue,
            "agent" => ReportGroup::Agent,
            _ => {
                let message =
                    format!("`{}` is not queue or agent", request.by.chars().take(40).collect::<String>());
                return Err(status_of(RejectionKind::InvalidArgument, "UNKNOWN_GROUP", message));
            }
        };
        let time_zone = match request.time_zone.as_str() {
            "" => self.time_zone(),
            named => named.to_owned(),
        };
        let period = Period::parse(&request.period, &time_zone, self.clock.now())
            .map_err(|error| bad_period(&error))?;
        let company_id = self.known_company(&request.company_id)?;
        if request.as_of_ms != 0 {
            return self.as_of(&company_id, &period.name, Timestamp(request.as_of_ms));
        }
        let published = self.published.newest(&company_id, &period.name);
        let (published_at, published) = published.map_err(|error| unreadable(&error))?.unzip();
        let step = Step::parse(&request.step).map_err(|error| bad_period(&error))?;
        let steps = period.steps(step).map_err(|error| bad_period(&error))?;
        let watermarks = self.contact_watermarks(&request.company_id)?;
        let snapshot = self.snapshot(&request.company_id, (period.from, period.to))?;
        let bounds = steps.iter().map(|it| it.from).chain([period.to]).collect();
        let query = ReportQuery { queue_id, agent_id, channel, by, bounds };
        let ReportTotals { rows, total } = snapshot.report(&query)?;
        let row_count: usize = rows.iter().map(BTreeMap::len).sum();
        if let Some(queue_id) = query.queue_id.as_ref().filter(|_| row_count == 0) {
            self.known_queue(&snapshot.company_id, queue_id)?;
        }
        if row_count > ROW_COUNT_MAX {
            let message = format!("{row_count} rows are more than {ROW_COUNT_MAX}: ask for longer steps");
            return Err(refused("TOO_MANY_ROWS", message));
        }
        let row = |span: &StepSpan, group: &String, figures: &Figures| ReportRow {
            from_ms: span.from.0,
            to_ms: span.to.0,
            label: span.label.clone(),
            queue_id: if matches!(by, ReportGroup::Queue) { group.clone() } else { String::new() },
            agent_id: if matches!(by, ReportGroup::Agent) { group.clone() } else { String::new() },
            figures: Some(figures_answer(figures)),
        };
        let of_steps = steps.iter().zip(&rows);
        let rows = of_steps.flat_map(|(span, groups)| groups.iter().map(move |it| (span, it)));
        let rows = rows.map(|(span, (group, figures))| row(span, group, figures)).collect();
        Ok(GetReportResponse {
            company_id: snapshot.company_id.to_string(),
            company_name: snapshot.company_name.clone(),
            time_zone,
            from_ms: period.from.0,
            to_ms: period.to.0,
            rows,
            total: Some(figures_answer(&total)),
            watermarks,
            published,
            published_at_ms: published_at.map_or(0, |at| at.0),
        })
    }

    /// What was published of a period at a time, as it was published.
    fn as_of(
        &self,
        company_id: &CompanyId,
        period: &str,
        at: Timestamp,
    ) -> Result<GetReportResponse, Status> {
        let told = self.published.as_of(company_id, period, at).map_err(|error| unreadable(&error))?;
        let (published_at, told) = told.ok_or_else(|| {
            if self.published.complete() {
                let message = format!("nothing had been published of {period} by then");
                return status_of(RejectionKind::NotFound, "NOT_PUBLISHED", message);
            }
            published_unread()
        })?;
        Ok(GetReportResponse {
            company_id: company_id.to_string(),
            time_zone: told.time_zone.clone(),
            from_ms: told.from_ms,
            to_ms: told.to_ms,
            published: Some(told),
            published_at_ms: published_at.0,
            ..GetReportResponse::default()
        })
    }

    /// Read before the visits, so that these have at least as much.
    fn contact_watermarks(&self, company_id: &str) -> Result<Vec<api::Watermark>, Status> {
        self.watermarks(&self.cells_of(self.known_company(company_id)?.as_str())?, LogName::Contacts)
    }

    pub(crate) fn time_zone(&self) -> String {
        let now = self.clock.now();
        self.books
            .configuration
            .get()
            .directory
            .operator(now)
            .map_or_else(|| "UTC".to_owned(), |it| it.time_zone.clone())
    }
}

pub(super) fn optional<T: std::str::FromStr<Err = trunkline_model::vocabulary::IdError>>(
    text: &str,
) -> Result<Option<T>, Status> {
    if text.is_empty() { Ok(None) } else { text.parse().map(Some).map_err(|error| bad_id(&error)) }
}
