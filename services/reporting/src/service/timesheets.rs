//! Timesheets, since the beginning or of a period.

use std::collections::BTreeMap;

use tonic::Status;
use trunkline_model::vocabulary::{AgentId, Millis, Timestamp};
use trunkline_reporting_api::v1::{ListTimesheetsRequest, ListTimesheetsResponse, TimesheetLine};
use trunkline_reporting_rules::{Account, INTERVAL, Quarter, Timesheet};
use trunkline_runtime::grpc::{RejectionKind, status_of};
use trunkline_runtime::paging::{PageSizes, Pager, TextKey};

use super::report::optional;
use super::{ReportingApi, unreadable};

/// The longest day has 25 hours.
const DAY_MAX: Millis = Millis(25 * 3_600_000);

impl ReportingApi {
    pub(super) fn timesheets(
        &self,
        request: &ListTimesheetsRequest,
    ) -> Result<ListTimesheetsResponse, Status> {
        let wanted: Option<AgentId> = optional(&request.agent_id)?;
        let pager = Pager::new(request.page_size, &request.page_token, PageSizes::WHOLE)?;
        self.complete()?;
        let all = if request.by_quarter {
            self.by_quarter(request, wanted.as_ref())?
        } else {
            let sums = match request.from_ms {
                0 => self.since_ever(request.until_ms),
                from_ms => self.within(Timestamp(from_ms), request.until_ms)?,
            };
            let ours =
                sums.into_iter().filter(|(agent_id, _)| wanted.as_ref().is_none_or(|it| it == agent_id));
            ours.flat_map(|(agent_id, sum)| lines(&agent_id, sum)).collect()
        };
        let (lines, next_page_token) = pager.sort(all, |it| {
            let account = format!("{} {} {} {}", it.activity, it.channel, it.company_id, it.reason);
            (it.from_ms, it.agent_id.clone(), TextKey(account))
        });
        Ok(ListTimesheetsResponse { lines, next_page_token })
    }

    /// Each quarter-hour by itself.
    fn by_quarter(
        &self,
        request: &ListTimesheetsRequest,
        wanted: Option<&AgentId>,
    ) -> Result<Vec<TimesheetLine>, Status> {
        let (from, to) = (Timestamp(request.from_ms), Timestamp(request.until_ms));
        if request.from_ms == 0 || to.since(from) > DAY_MAX {
            let message = "by_quarter needs from_ms and until_ms, a day apart at most";
            return Err(status_of(RejectionKind::InvalidArgument, "MALFORMED_PERIOD", message));
        }
        let (mut all, mut quarter) = (Vec::new(), from);
        while quarter < to {
            let end = quarter + INTERVAL;
            for (agent_id, sum) in self.within(quarter, end.0)? {
                if wanted.is_none_or(|it| *it == agent_id) {
                    let lines = lines(&agent_id, sum).into_iter();
                    all.extend(lines.map(|it| TimesheetLine { from_ms: quarter.0, ..it }));
                }
            }
            quarter = end;
        }
        Ok(all)
    }

    fn since_ever(&self, until_ms: i64) -> BTreeMap<AgentId, Quarter> {
        let book = self.book.lock();
        let until = match until_ms {
            0 => book.reporting.agents.newest_at().unwrap_or_default(),
            until_ms => Timestamp(until_ms),
        };
        let sum = |(agent_id, sheet): (&AgentId, &Timesheet)| {
            let Timesheet { booked, contact_time, .. } = sheet.until(until);
            (agent_id.clone(), Quarter { booked, contact_time, spans: Vec::new() })
        };
        book.reporting.agents.sheets().iter().map(sum).collect()
    }

    /// Booked time is kept by quarter-hours, so a period consists of whole ones.
    fn within(&self, from: Timestamp, until_ms: i64) -> Result<BTreeMap<AgentId, Quarter>, Status> {
        let now = self.clock.now();
        let to = if until_ms == 0 { now.floor_to(INTERVAL) + INTERVAL } else { Timestamp(until_ms) };
        if from.floor_to(INTERVAL) != from || to.floor_to(INTERVAL) != to || to <= from {
            let message = "from_ms and until_ms must be whole quarter-hours, and until_ms the later one";
            return Err(status_of(RejectionKind::InvalidArgument, "MALFORMED_PERIOD", message));
        }
        let (past, mut sums) = {
            let book = self.book.lock();
            let mut sums: BTreeMap<AgentId, Quarter> = BTreeMap::new();
            let agents = &book.reporting.agents;
            let (past, _) = book.whole().map_err(|error| unreadable(&error))?;
            for ((at, agent_id), quarter) in book.unstored(past.as_ref()) {
                if from <= *at && *at < to {
                    sums.entry(agent_id.clone()).or_default().merge(quarter);
                }
            }
            // Ongoing activities are not booked yet.
            for (agent_id, sheet) in agents.sheets() {
                for (_, quarter) in sheet.unbooked(now.min(to)).range(from..to) {
                    sums.entry(agent_id.clone()).or_default().merge(quarter);
                }
            }
            (past, sums)
        };
        if let Some(past) = past {
            for (agent_id, quarter) in past.quarters(from, to).map_err(|error| unreadable(&error))? {
                sums.entry(agent_id).or_default().merge(&quarter);
            }
        }
        Ok(sums)
    }
}

pub(super) fn lines(agent_id: &AgentId, sum: Quarter) -> Vec<TimesheetLine> {
    let Quarter { mut booked, contact_time, .. } = sum;
    // A contact that never had precedence over concurrent ones has only contact time.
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
