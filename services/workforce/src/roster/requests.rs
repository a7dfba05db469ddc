//! `ShiftRequestService`: agents' own shifts, leave, swaps and calendar feeds.

use std::collections::BTreeMap;

use sha2::{Digest, Sha256};
use tonic::{Request, Response};
use trunkline_model::facts::workforce::{RequestStatus, WorkforceFact};
use trunkline_model::vocabulary::{AgentId, Millis, StaffGroupId, SwapId, Timestamp};
use trunkline_proto::convert::workforce::{pattern_days, shifts, work_patterns};
use trunkline_runtime::paging::{PageSizes, Pager};
use trunkline_workforce_api::v1 as wire;
use trunkline_workforce_api::v1::shift_request_service_server::ShiftRequestService;
use trunkline_workforce_rules::roster::{
    DAY, LeaveOrigin, Planner, Rejection, RequestId, SwapTerms, Verdict, Week, calendar,
};

use super::{RosterApi, instant, leave, read_days, refused, views};
use crate::api::{Answer, id};

/// How far ahead an agent's shifts are listed.
const AHEAD: Millis = Millis(63 * DAY.0);
/// How long a request for leave that is over stays in the list. It holds its days until it is decided.
const OVERDUE: Millis = Millis(366 * DAY.0);
/// The most weeks of a list of requests for which the cover is computed.
const WEEK_COUNT_MAX: usize = 6;

#[tonic::async_trait]
impl ShiftRequestService for RosterApi {
    async fn list_agent_shifts(
        &self,
        request: Request<wire::ListAgentShiftsRequest>,
    ) -> Answer<wire::ListAgentShiftsResponse> {
        let agent_id: AgentId = id(&request.get_ref().agent_id)?;
        self.read(move |planner| agent_view(planner, &agent_id)).await.map(Response::new)
    }

    async fn list_swap_options(
        &self,
        request: Request<wire::ListSwapOptionsRequest>,
    ) -> Answer<wire::ListSwapOptionsResponse> {
        let (agent_id, from) =
            (id::<AgentId>(&request.get_ref().agent_id)?, instant("from_ms", request.get_ref().from_ms)?);
        let giver_id = agent_id.clone();
        let week = self.read(move |planner| Ok(planner.published(&giver_id, from)?.0)).await?;
        let (need, _) = self.needed_if_known(&week).await?;
        let options = self.read(move |planner| {
            let options = planner.swap_options(&agent_id, from, &need)?;
            Ok(options
                .into_iter()
                .map(|(other_id, shift)| views::colleague(planner, other_id, shift))
                .collect())
        });
        Ok(Response::new(wire::ListSwapOptionsResponse { options: options.await? }))
    }

    async fn request_leave(
        &self,
        request: Request<wire::RequestLeaveRequest>,
    ) -> Answer<wire::RequestLeaveResponse> {
        let request_id = self.add_leave(request.into_inner(), LeaveOrigin::Agent).await?;
        Ok(Response::new(wire::RequestLeaveResponse { request_id }))
    }

    async fn record_absence(
        &self,
        request: Request<wire::RecordAbsenceRequest>,
    ) -> Answer<wire::RecordAbsenceResponse> {
        let wire::RecordAbsenceRequest {
            agent_id,
            first_date,
            last_date,
            author,
            leave_type_id,
            part_day,
            limits_ignored,
        } = request.into_inner();
        let request =
            wire::RequestLeaveRequest { agent_id, first_date, last_date, author, leave_type_id, part_day };
        let request_id = self.add_leave(request, LeaveOrigin::Planner(leave::limits(limits_ignored))).await?;
        Ok(Response::new(wire::RecordAbsenceResponse { request_id }))
    }

    async fn get_agent_leave(
        &self,
        request: Request<wire::GetAgentLeaveRequest>,
    ) -> Answer<wire::GetAgentLeaveResponse> {
        let (agent_id, year_number) =
            (id::<AgentId>(&request.get_ref().agent_id)?, request.get_ref().year_number);
        let view = self.read(move |planner| {
            known(planner, &agent_id)?;
            Ok(leave::agent_year(planner, &agent_id, planner.year(year_number)?))
        });
        view.await.map(Response::new)
    }

    async fn get_leave_calendar(
        &self,
        request: Request<wire::GetLeaveCalendarRequest>,
    ) -> Answer<wire::GetLeaveCalendarResponse> {
        let wire::GetLeaveCalendarRequest { staff_group_id, month } = request.into_inner();
        let staff_group_id: StaffGroupId = id(&staff_group_id)?;
        self.read(move |planner| leave::calendar(planner, &staff_group_id, &month)).await.map(Response::new)
    }

    async fn set_leave_allowance(
        &self,
        request: Request<wire::SetLeaveAllowanceRequest>,
    ) -> Answer<wire::SetLeaveAllowanceResponse> {
        let wire::SetLeaveAllowanceRequest {
            agent_id,
            leave_type_id,
            year_number,
            day_hundredths,
            recurring,
            author,
        } = request.into_inner();
        let ids = (id(&agent_id)?, id(&leave_type_id)?);
        self.decide(move |planner| {
            Ok(vec![planner.set_allowance(ids, year_number, day_hundredths, recurring, author)?])
        })
        .await?;
        Ok(Response::new(wire::SetLeaveAllowanceResponse {}))
    }

    async fn request_swap(
        &self,
        request: Request<wire::RequestSwapRequest>,
    ) -> Answer<wire::RequestSwapResponse> {
        let wire::RequestSwapRequest { agent_id, from_ms, other_agent_id, other_from_ms, author } =
            request.into_inner();
        let (agent_id, other_id): (AgentId, AgentId) = (id(&agent_id)?, id(&other_agent_id)?);
        let (from, other_from) =
            (instant("from_ms", from_ms)?, (other_from_ms != 0).then_some(Timestamp(other_from_ms)));
        let swap_id = self.mint(SwapId::from_name)?;
        let request_id = swap_id.to_string();
        self.decide(move |planner| {
            planner.request_swap(swap_id, (&agent_id, from), (&other_id, other_from), &author)
        })
        .await?;
        Ok(Response::new(wire::RequestSwapResponse { request_id }))
    }

    async fn answer_shift_request(
        &self,
        request: Request<wire::AnswerShiftRequestRequest>,
    ) -> Answer<wire::AnswerShiftRequestResponse> {
        let wire::AnswerShiftRequestRequest { agent_id, request_id, accepted, author } = request.into_inner();
        let (agent_id, request_id): (AgentId, RequestId) =
            (id(&agent_id)?, request_id.parse().map_err(refused)?);
        self.decide(move |planner| planner.answer(&agent_id, &request_id, accepted, &author)).await?;
        Ok(Response::new(wire::AnswerShiftRequestResponse {}))
    }

    async fn decide_shift_request(
        &self,
        request: Request<wire::DecideShiftRequestRequest>,
    ) -> Answer<wire::DecideShiftRequestResponse> {
        let wire::DecideShiftRequestRequest { agent_id, request_id, approved, author, limits_ignored } =
            request.into_inner();
        let verdict =
            if approved { Verdict::Approved(leave::limits(limits_ignored)) } else { Verdict::Declined };
        let (agent_id, request_id): (AgentId, RequestId) =
            (id(&agent_id)?, request_id.parse().map_err(refused)?);
        self.decide(move |planner| planner.decide(&agent_id, &request_id, verdict, &author)).await?;
        Ok(Response::new(wire::DecideShiftRequestResponse {}))
    }

    async fn set_preferences(
        &self,
        request: Request<wire::SetPreferencesRequest>,
    ) -> Answer<wire::SetPreferencesResponse> {
        let wire::SetPreferencesRequest { agent_id, days, author } = request.into_inner();
        let (agent_id, days) = (id::<AgentId>(&agent_id)?, read_days(days)?);
        self.decide(move |planner| Ok(vec![planner.set_preferences(&agent_id, &days, &author)?])).await?;
        Ok(Response::new(wire::SetPreferencesResponse {}))
    }

    async fn change_calendar_feed(
        &self,
        request: Request<wire::ChangeCalendarFeedRequest>,
    ) -> Answer<wire::ChangeCalendarFeedResponse> {
        let agent_id: AgentId = id(&request.get_ref().agent_id)?;
        let mint = &self.context.platform.mint;
        let token =
            (!request.get_ref().revoked).then(|| format!("{:016x}{:016x}", mint.random(), mint.random()));
        let token_digest = token.as_deref().map(digest).unwrap_or_default();
        self.decide(move |planner| {
            known(planner, &agent_id)?;
            Ok(vec![WorkforceFact::CalendarFeedChanged { agent_id, token_digest }])
        })
        .await?;
        let path = token.map(|token| format!("/shifts/{token}/calendar.ics")).unwrap_or_default();
        Ok(Response::new(wire::ChangeCalendarFeedResponse { path }))
    }

    async fn get_calendar_feed(
        &self,
        request: Request<wire::GetCalendarFeedRequest>,
    ) -> Answer<wire::GetCalendarFeedResponse> {
        let wanted = digest(&request.get_ref().token);
        let content = self.read(move |planner| {
            let agent_id = planner.rosters.agent_of_feed(&wanted);
            let agent_id =
                agent_id.filter(|it| known(planner, it).is_ok()).ok_or(Rejection::UnknownRequest)?;
            Ok(calendar::feed(planner, &agent_id))
        });
        Ok(Response::new(wire::GetCalendarFeedResponse { content: content.await? }))
    }

    async fn list_shift_requests(
        &self,
        request: Request<wire::ListShiftRequestsRequest>,
    ) -> Answer<wire::ListShiftRequestsResponse> {
        let request = request.into_inner();
        let staff_group_id: StaffGroupId = id(&request.staff_group_id)?;
        let pager = Pager::new(request.page_size, &request.page_token, PageSizes::WHOLE)?;

        let (requests, weeks) =
            self.read(move |planner| open_requests(planner, &staff_group_id, &request.agent_id)).await?;
        let (mut requests, next_page_token) = pager.sort(requests, |it| (it.from_ms, it.request_id.clone()));
        for week in weeks.into_values().take(WEEK_COUNT_MAX) {
            // Without a forecast, requests are decided without it.
            let Ok(need) = self.needed(&week, 7).await else { continue };
            let with_cover = self.read(move |planner| {
                let cover = planner.cover(&week, &need, false);
                for it in requests.iter_mut().filter(|it| it.shortfall.is_none()) {
                    let shortfall = planner.request_shortfall(&week, &cover, &it.request_id.parse()?);
                    it.shortfall = shortfall.map(|it| views::shortfall(&it, &need.skills, None));
                }
                Ok(requests)
            });
            requests = with_cover.await?;
        }
        Ok(Response::new(wire::ListShiftRequestsResponse { requests, next_page_token }))
    }
}

fn known(planner: &Planner<'_>, agent_id: &AgentId) -> Result<(), Rejection> {
    planner
        .directory
        .agent(agent_id, planner.now)
        .map(drop)
        .ok_or_else(|| Rejection::UnknownAgent(agent_id.clone()))
}

fn digest(token: &str) -> String {
    hex::encode(Sha256::digest(token))
}

fn agent_view(planner: &Planner<'_>, agent_id: &AgentId) -> Result<wire::ListAgentShiftsResponse, Rejection> {
    known(planner, agent_id)?;
    let (rosters, today) = (&planner.rosters, planner.today_and_month().0);
    let (leave, swaps) = (rosters.leave_after(agent_id, today), rosters.swaps_after(today));
    let swaps = swaps
        .iter()
        .filter(|(_, it)| it.terms.shift().agent_id == *agent_id || it.terms.addressee() == agent_id);
    let leave = leave.iter().map(|it| views::leave(planner, it));
    let mut requests: Vec<_> =
        leave.chain(swaps.map(|(swap_id, it)| views::swap(planner, swap_id, it, Some(agent_id)))).collect();
    requests.sort_by_key(|it| it.from_ms);
    let coming = || rosters.shifts_of(agent_id, today, today + AHEAD);
    let mut weeks: Vec<Week> =
        coming().filter_map(|it| planner.any_week_at(&it.staff_group_id, it.shift.from)).collect();
    weeks.dedup_by_key(|it| it.monday);
    Ok(wire::ListAgentShiftsResponse {
        weeks: weeks.iter().map(|it| views::agent_week(planner, it, agent_id, false)).collect(),
        time_zone: planner.zone_name(),
        shifts: shifts(coming().map(|it| &it.shift)),
        requests,
        patterns: work_patterns(&planner.coming_patterns(agent_id)),
        preferences: pattern_days(&rosters.preferences(agent_id)),
        feed_issued: rosters.feed(agent_id).is_some(),
    })
}

/// A staff group's open requests, and the weeks in which their leave or swap would remove shifts, by start.
fn open_requests(
    planner: &Planner<'_>,
    staff_group_id: &StaffGroupId,
    only: &str,
) -> Result<(Vec<wire::ShiftRequest>, BTreeMap<Timestamp, Week>), Rejection> {
    let mut members = planner.members(&planner.week_at(staff_group_id, planner.now)?);
    members.retain(|it| only.is_empty() || it.as_str() == only);
    let (mut requests, mut weeks) = (Vec::new(), BTreeMap::new());
    for it in members.iter().flat_map(|it| planner.rosters.leave_after(it, planner.now - OVERDUE)) {
        if it.absence.status == RequestStatus::Requested {
            let violations = views::violations(planner.leave_violations(&it.absence_id, &it.absence));
            requests.push(wire::ShiftRequest { violations, ..views::leave(planner, it) });
            for version in planner.rosters.shifts_in(&it.absence).filter(|it| planner.now < it.shift.to) {
                let week = planner.week_at(staff_group_id, version.shift.from)?;
                weeks.insert(week.midnight(0), week);
            }
        }
    }
    for (swap_id, it) in &planner.rosters.swaps_after(planner.now) {
        if planner.is_open(it) && members.contains(&it.terms.shift().agent_id) {
            let violations = views::violations(planner.swap_violations(&it.terms));
            requests.push(wire::ShiftRequest { violations, ..views::swap(planner, swap_id, it, None) });
            if let SwapTerms::Exchange { given, .. } = &it.terms {
                let week = planner.week_at(staff_group_id, given.from)?;
                weeks.insert(week.midnight(0), week);
            }
        }
    }
    requests.sort_by_key(|it| it.from_ms);
    Ok((requests, weeks))
}
