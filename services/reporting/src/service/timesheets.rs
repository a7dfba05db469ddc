//! Timesheets, since the beginning or of a period.

use std::collections::BTreeMap;

use tonic::Status;
use trunkline_model::vocabulary::{AgentId, Millis, Timestamp};
use trunkline_reporting_api::v1::{ListTimesheetsRequest, ListTimesheetsResponse, TimesheetLine};
use trunkline_reporting_rules::{Account, INTERVAL, Quarter, Quarters, Timesheet};
use trunkline_runtime::grpc::{RejectionKind, status_of};
use trunkline_runtime::paging::{PageSizes, Pager, TextKey};

use super::report::optional;
use super::{ReportingApi, unreadable};
use crate::store::StoreSnapshot;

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
        if to <= from {
            return Ok(Vec::new());
        }
        let (past, mut quarters) = self.in_memory(from, to)?;
        if let Some(past) = past {
            for at in (from.0..to.0).step_by(INTERVAL.0 as usize).map(Timestamp) {
                for (agent_id, quarter) in past.quarters(at, at + INTERVAL).map_err(|it| unreadable(&it))? {
                    quarters.entry((at, agent_id)).or_default().merge(&quarter);
                }
            }
        }
        let ours = quarters.into_iter().filter(|((_, agent_id), _)| wanted.is_none_or(|it| it == agent_id));
        let dated = |((at, agent_id), sum): ((Timestamp, AgentId), Quarter)| {
            lines(&agent_id, sum).into_iter().map(move |it| TimesheetLine { from_ms: at.0, ..it })
        };
        Ok(ours.flat_map(dated).collect())
    }

    fn since_ever(&self, until_ms: i64) -> BTreeMap<AgentId, Quarter> {
        let book = self.book.lock();
        let until = match until_ms {
            0 => book.reporting.agents.newest_at().unwrap_or_default(),
            until_ms => Timestamp(until_ms),
        };
        let sum = |(agent_id, Timesheet { booked, contact_time, .. })| {
            (agent_id, Quarter { booked, contact_time, spans: Vec::new() })
        };
        book.reporting.agents.sheets_until(until).into_iter().map(sum).collect()
    }

    fn within(&self, from: Timestamp, until_ms: i64) -> Result<BTreeMap<AgentId, Quarter>, Status> {
        let to =
            if until_ms == 0 { self.clock.now().floor_to(INTERVAL) + INTERVAL } else { Timestamp(until_ms) };
        if to.floor_to(INTERVAL) != to || to <= from {
            return Err(not_whole_quarters());
        }
        let (past, quarters) = self.in_memory(from, to)?;
        let stored = past.map(|it| it.quarters(from, to)).transpose().map_err(|error| unreadable(&error))?;
        let mut sums = stored.unwrap_or_default();
        for ((_, agent_id), quarter) in quarters {
            sums.entry(agent_id).or_default().merge(&quarter);
        }
        Ok(sums)
    }

    /// The time of the quarter-hours that begin in `from..to`, finished or not, and the snapshot that has the rest.
    fn in_memory(&self, from: Timestamp, to: Timestamp) -> Result<(Option<StoreSnapshot>, Quarters), Status> {
        if from.floor_to(INTERVAL) != from {
            return Err(not_whole_quarters());
        }
        let end = (to - Millis(1)).floor_to(INTERVAL) + INTERVAL;
        let book = self.book.lock();
        let (past, _) = book.whole().map_err(|error| unreadable(&error))?;
        let mut quarters = book.reporting.agents.open_quarters(from..end.min(self.clock.now()), |_| true);
        for (key, quarter) in book.unstored(past.as_ref()).filter(|((at, _), _)| (from..to).contains(at)) {
            quarters.entry(key.clone()).or_default().merge(quarter);
        }
        Ok((past, quarters))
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
