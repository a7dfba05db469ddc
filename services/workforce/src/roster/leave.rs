//! The requests for leave, an agent's year of it and a staff group's month.

use jiff::ToSpan as _;
use jiff::civil::Date;
use tonic::Status;
use trunkline_model::facts::calendar::parse_date;
use trunkline_model::vocabulary::{AbsenceId, AgentId, StaffGroupId};
use trunkline_workforce_api::v1 as wire;
use trunkline_workforce_rules::roster::{
    LeaveBalance, LeaveDay, LeaveLimits, LeaveOrigin, LeaveRequest, Planner, Rejection,
};

use super::{RosterApi, refused, views};
use crate::api::{id, optional_id};

impl RosterApi {
    /// Returns the id of the request.
    pub(super) async fn add_leave(
        &self,
        request: wire::RequestLeaveRequest,
        origin: LeaveOrigin,
    ) -> Result<String, Status> {
        let wire::RequestLeaveRequest { agent_id, first_date, last_date, author, leave_type_id, part_day } =
            request;
        let request = LeaveRequest {
            agent_id: id(&agent_id)?,
            dates: [first_date, last_date],
            leave_type_id: optional_id(&leave_type_id)?,
            minutes: part_day.map(|it| [it.start_minute, it.end_minute]),
        };
        let absence_id = self.mint(AbsenceId::from_name)?;
        let decided = self.context.decide_and_answer(move |rows, directory, now| {
            let planner = Planner::new(rows, directory, now);
            if let Some(earlier) = planner.repeated(&request, origin) {
                return Ok((Vec::new(), earlier.to_string()));
            }
            let request_id = absence_id.to_string();
            Ok((planner.request_leave(absence_id, &request, origin, &author).map_err(refused)?, request_id))
        });
        decided.await
    }
}

pub(super) fn limits(ignored: bool) -> LeaveLimits {
    if ignored { LeaveLimits::Ignored } else { LeaveLimits::Kept }
}

pub(super) fn agent_year(
    planner: &Planner<'_>,
    agent_id: &AgentId,
    year: Date,
) -> wire::GetAgentLeaveResponse {
    wire::GetAgentLeaveResponse {
        time_zone: planner.zone_name(),
        year_number: year.year().unsigned_abs().into(),
        leave_types: leave_types(planner),
        balances: balances(planner, agent_id, year),
        leave: leave_on(planner, agent_id, year, year.days_in_year().into()),
        full_dates: planner.full_dates(agent_id, year).iter().map(ToString::to_string).collect(),
    }
}

pub(super) fn calendar(
    planner: &Planner<'_>,
    staff_group_id: &StaffGroupId,
    month: &str,
) -> Result<wire::GetLeaveCalendarResponse, Rejection> {
    let first = match month {
        "" => planner.today().first_of_month(),
        _ => parse_date(&format!("{month}-01"))
            .map_err(|_| Rejection::Malformed("the month is written as 2027-03".to_owned()))?,
    };
    let mut members = planner.members(&planner.week(staff_group_id, &first.last_of_month().to_string())?);
    // The group may begin within the month.
    members
        .extend(planner.week(staff_group_id, &first.to_string()).iter().flat_map(|it| planner.members(it)));
    let day_count = i32::from(first.days_in_month());
    let mut leave: Vec<_> = members.iter().flat_map(|it| leave_on(planner, it, first, day_count)).collect();
    leave.sort_by_key(|it| it.from_ms);
    let day = |it: LeaveDay| wire::LeaveDay {
        date: it.date.to_string(),
        quota_count: it.quota,
        approved_hundredths: it.approved,
        requested_hundredths: it.requested,
    };
    let dates = first.series(1.day()).take(day_count as usize);
    Ok(wire::GetLeaveCalendarResponse {
        time_zone: planner.zone_name(),
        month: first.strftime("%Y-%m").to_string(),
        leave_types: leave_types(planner),
        days: dates.map(|date| day(planner.leave_day(staff_group_id, date))).collect(),
        leave,
        balances: members.iter().flat_map(|it| balances(planner, it, first)).collect(),
    })
}

fn leave_on(
    planner: &Planner<'_>,
    agent_id: &AgentId,
    first: Date,
    day_count: i32,
) -> Vec<wire::ShiftRequest> {
    let days = planner.days(first, 0..day_count);
    planner
        .leave_between(agent_id, days.start, days.end)
        .into_iter()
        .map(|it| views::leave(planner, it))
        .collect()
}

fn leave_types(planner: &Planner<'_>) -> Vec<wire::LeaveTypeOption> {
    let views = planner.leave_types().iter().map(|it| wire::LeaveTypeOption {
        leave_type_id: it.leave_type_id.to_string(),
        name: it.name.clone(),
        planners_only: it.planners_only,
        outside_quota: it.outside_quota,
    });
    views.collect()
}

fn balances(planner: &Planner<'_>, agent_id: &AgentId, date: Date) -> Vec<wire::LeaveBalance> {
    let view = |it: LeaveBalance| wire::LeaveBalance {
        agent_id: agent_id.to_string(),
        leave_type_id: it.leave_type_id.to_string(),
        allowance_hundredths: it.allowance,
        own_allowance: it.own_allowance,
        carried_hundredths: it.carried,
        approved_hundredths: it.approved,
        requested_hundredths: it.requested,
        left_hundredths: it.left(),
    };
    planner.leave_balances(agent_id, date.year()).into_iter().map(view).collect()
}
