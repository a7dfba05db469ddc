//! `RosterService`: what planners do with a week.

use futures::stream::{Iter, iter};
use tonic::{Request, Response, Status};

use trunkline_model::facts::workforce::{RequestStatus, WorkforceFact};
use trunkline_model::vocabulary::{AgentId, Millis, QueueId, StaffGroupId, SwapId};
use trunkline_proto::convert::workforce::{planned_kind, read_shifts, shifts};
use trunkline_runtime::paging::{PageSizes, Pager};

use trunkline_workforce_api::v1 as wire;
use trunkline_workforce_api::v1::roster_service_server::RosterService;
use trunkline_workforce_rules::roster::sheet;
use trunkline_workforce_rules::roster::{
    ActivityRequest, Attendance, Candidate, Need, Planner, Rejection, Week,
};

use super::sheets::RosterFile;
use super::{RosterApi, instant, read_days, refused, sheets, views};
use crate::api::{Answer, blocking, id, invalid, optional_id};

const SHORTFALL_COUNT_MAX: usize = 10;
const OFFER_COUNT_MAX: usize = 200;

#[tonic::async_trait]
impl RosterService for RosterApi {
    type DownloadRosterStream = Iter<std::array::IntoIter<Result<wire::DownloadRosterResponse, Status>, 1>>;

    async fn get_week_roster(
        &self,
        request: Request<wire::GetWeekRosterRequest>,
    ) -> Answer<wire::GetWeekRosterResponse> {
        let request = request.into_inner();
        let week = self.week(&request.staff_group_id, &request.week)?;
        let only: Option<AgentId> = optional_id(&request.agent_id)?;
        let queue_id: Option<QueueId> = optional_id(&request.queue_id)?;
        let (need, need_problem) = self.needed_if_known(&week).await?;
        // Read first: a run that has ended has its draft in what is read next.
        let solver = self.runs.status(&week);
        let view = self
            .read(move |planner| {
                week_view(planner, &week, !request.published, only.as_ref(), queue_id, &need)
            })
            .await?;
        Ok(Response::new(wire::GetWeekRosterResponse { need_problem, solver, ..view }))
    }

    async fn change_shifts(
        &self,
        request: Request<wire::ChangeShiftsRequest>,
    ) -> Answer<wire::ChangeShiftsResponse> {
        let wire::ChangeShiftsRequest { staff_group_id, week, removed, added, author } = request.into_inner();
        let week = self.editable(&staff_group_id, &week)?;
        let [removed, added] = [removed, added]
            .map(|it| read_shifts(it).map_err(|error| invalid("MALFORMED_ROSTER", error.to_string())));
        let (removed, added, changed) = (removed?, added?, week.clone());
        self.decide(move |planner| Ok(vec![planner.change(&changed, &removed, added, author)?])).await?;
        Ok(Response::new(wire::ChangeShiftsResponse { violations: self.draft_violations(week).await? }))
    }

    async fn plan_activity(
        &self,
        request: Request<wire::PlanActivityRequest>,
    ) -> Answer<wire::PlanActivityResponse> {
        let request = request.into_inner();
        let week = self.editable(&request.staff_group_id, &request.week)?;
        let activity = ActivityRequest {
            agent_ids: request.agent_ids.iter().map(|it| id(it)).collect::<Result<_, _>>()?,
            kind: planned_kind(request.kind).ok_or_else(|| {
                invalid("MALFORMED_ROSTER", "the activity is a meeting, coaching or training")
            })?,
            length: Millis(request.length_ms),
            window: (instant("from_ms", request.from_ms)?, instant("to_ms", request.to_ms)?),
            one_at_a_time: request.one_at_a_time,
        };
        let (need, _) = self.needed_if_known(&week).await?;
        let found = self
            .context
            .decide_and_answer(move |rows, directory, now| {
                let planned = Planner::new(rows, directory, now).plan_activity(
                    &week,
                    &need,
                    &activity,
                    &request.author,
                );
                planned.map(|(fact, found)| (vec![fact], found)).map_err(refused)
            })
            .await?;
        let mut missing_agent_ids = request.agent_ids;
        missing_agent_ids.retain(|id| found.iter().all(|it| it.agent_id.as_str() != id));
        let view = |it: Attendance| wire::Attendance {
            agent_id: it.agent_id.to_string(),
            from_ms: it.from.0,
            to_ms: it.to.0,
        };
        Ok(Response::new(wire::PlanActivityResponse {
            attendances: found.into_iter().map(view).collect(),
            missing_agent_ids,
        }))
    }

    async fn import_roster(
        &self,
        request: Request<wire::ImportRosterRequest>,
    ) -> Answer<wire::ImportRosterResponse> {
        let wire::ImportRosterRequest { staff_group_id, week, content, author } = request.into_inner();
        let week = self.editable(&staff_group_id, &week)?;
        let imported = week.clone();
        let file = blocking(move || Ok(RosterFile::new(&imported, &content))).await?;
        let imported = week.clone();
        let import =
            self.read(move |planner| file.map_err(Rejection::Malformed)?.read(planner, &imported)).await?;
        let (mut answer, imported) = (import.summary(&week), week.clone());
        self.decide(move |planner| {
            Ok(vec![WorkforceFact::RosterDrafted {
                shifts: import.draft(planner, &imported)?,
                week: imported.monday.to_string(),
                staff_group_id: imported.staff_group_id,
                seed_number: 0,
                move_count: 0,
                author,
            }])
        })
        .await?;
        answer.violations = self.draft_violations(week).await?;
        Ok(Response::new(answer))
    }

    async fn download_roster(
        &self,
        request: Request<wire::DownloadRosterRequest>,
    ) -> Answer<Self::DownloadRosterStream> {
        let week = self.week(&request.get_ref().staff_group_id, &request.get_ref().week)?;
        let file_name = format!("roster-{}-{}.csv", week.staff_group_id, week.monday);
        let wording = sheets::wording(&request.get_ref().language)?;
        let content =
            self.read(move |planner| Ok(sheet::write(planner, &week, wording.as_ref()))).await?.into();
        let file = wire::DownloadRosterResponse {
            content,
            content_type: "text/csv; charset=utf-8".to_owned(),
            file_name,
        };
        Ok(Response::new(iter([Ok(file)])))
    }

    async fn publish_roster(
        &self,
        request: Request<wire::PublishRosterRequest>,
    ) -> Answer<wire::PublishRosterResponse> {
        let wire::PublishRosterRequest { staff_group_id, week, author } = request.into_inner();
        let week = self.editable(&staff_group_id, &week)?;
        self.decide(move |planner| planner.publish(&week, author)).await?;
        Ok(Response::new(wire::PublishRosterResponse {}))
    }

    async fn discard_draft(
        &self,
        request: Request<wire::DiscardDraftRequest>,
    ) -> Answer<wire::DiscardDraftResponse> {
        let wire::DiscardDraftRequest { staff_group_id, week, author } = request.into_inner();
        let week = self.editable(&staff_group_id, &week)?;
        self.decide(move |planner| {
            planner.roster(&week).draft.as_ref().ok_or(Rejection::NoDraft)?;
            Ok(vec![WorkforceFact::DraftDiscarded {
                week: week.monday.to_string(),
                staff_group_id: week.staff_group_id,
                author,
            }])
        })
        .await?;
        Ok(Response::new(wire::DiscardDraftResponse {}))
    }

    async fn start_solver(
        &self,
        request: Request<wire::StartSolverRequest>,
    ) -> Answer<wire::StartSolverResponse> {
        self.start_run(request.into_inner()).await?;
        Ok(Response::new(wire::StartSolverResponse {}))
    }

    async fn stop_solver(
        &self,
        request: Request<wire::StopSolverRequest>,
    ) -> Answer<wire::StopSolverResponse> {
        self.runs.stop(&self.week(&request.get_ref().staff_group_id, &request.get_ref().week)?);
        Ok(Response::new(wire::StopSolverResponse {}))
    }

    async fn list_cover_candidates(
        &self,
        request: Request<wire::ListCoverCandidatesRequest>,
    ) -> Answer<wire::ListCoverCandidatesResponse> {
        let request = request.into_inner();
        let staff_group_id: StaffGroupId = id(&request.staff_group_id)?;
        let (from, to) = (instant("from_ms", request.from_ms)?, instant("to_ms", request.to_ms)?);
        let pager = Pager::new(request.page_size, &request.page_token, PageSizes::WHOLE)?;
        let queue_ids = request.queue_ids.iter().map(|it| id(it)).collect::<Result<Vec<QueueId>, _>>()?;
        let listed = self.read(move |planner| {
            let week = planner.week_at(&staff_group_id, from)?;
            let key = |it: &Candidate<'_>| {
                (i64::from(it.outside_pattern), it.overtime.0, (it.work.0, it.agent_id.clone()))
            };
            let (page, next_page_token) = pager.sort(planner.candidates(&week, (from, to), &queue_ids)?, key);
            let view = |it: Candidate<'_>| wire::AgentWeek {
                added_overtime_ms: it.overtime.0,
                outside_pattern: it.outside_pattern,
                ..views::agent_week(planner, &week, it.agent_id, false)
            };
            let agents = page.into_iter().map(view).collect();
            Ok(wire::ListCoverCandidatesResponse { agents, next_page_token })
        });
        listed.await.map(Response::new)
    }

    async fn offer_shifts(
        &self,
        request: Request<wire::OfferShiftsRequest>,
    ) -> Answer<wire::OfferShiftsResponse> {
        let wire::OfferShiftsRequest { staff_group_id, from_ms, to_ms, agent_ids, author } =
            request.into_inner();
        let staff_group_id: StaffGroupId = id(&staff_group_id)?;
        let span = (instant("from_ms", from_ms)?, instant("to_ms", to_ms)?);
        if !(1..=OFFER_COUNT_MAX).contains(&agent_ids.len()) {
            return Err(invalid("MALFORMED_ROSTER", format!("agent_ids has 1 to {OFFER_COUNT_MAX} agents")));
        }
        let mut offers = std::collections::BTreeMap::new();
        for agent_id in &agent_ids {
            offers.insert(id::<AgentId>(agent_id)?, self.mint(SwapId::from_name)?);
        }
        self.decide(move |planner| {
            let week = planner.week_at(&staff_group_id, span.0)?;
            offers
                .into_iter()
                .filter(|(agent_id, _)| !planner.is_offered(agent_id, span))
                .map(|(agent_id, swap_id)| planner.offer(swap_id, &week, &agent_id, span, &author))
                .collect()
        })
        .await?;
        Ok(Response::new(wire::OfferShiftsResponse {}))
    }

    async fn set_work_patterns(
        &self,
        request: Request<wire::SetWorkPatternsRequest>,
    ) -> Answer<wire::SetWorkPatternsResponse> {
        let wire::SetWorkPatternsRequest { agent_ids, first_date, days, stagger_day_count, author } =
            request.into_inner();
        let (agent_ids, days) =
            (agent_ids.iter().map(|it| id(it)).collect::<Result<Vec<AgentId>, _>>()?, read_days(days)?);
        self.decide(move |planner| {
            planner.set_patterns(&agent_ids, &first_date, &days, stagger_day_count, &author)
        })
        .await?;
        Ok(Response::new(wire::SetWorkPatternsResponse {}))
    }
}

impl RosterApi {
    fn editable(&self, staff_group_id: &str, date: &str) -> Result<Week, Status> {
        let week = self.week(staff_group_id, date)?;
        self.runs.check_idle(&week)?;
        Ok(week)
    }

    async fn draft_violations(&self, week: Week) -> Result<Vec<wire::RuleViolation>, Status> {
        self.read(move |planner| Ok(views::violations(planner.violations(&week, true)))).await
    }
}

fn week_view(
    planner: &Planner<'_>,
    week: &Week,
    draft: bool,
    only: Option<&AgentId>,
    queue_id: Option<QueueId>,
    need: &Need,
) -> Result<wire::GetWeekRosterResponse, Rejection> {
    let (roster, shown) = (planner.roster(week), |agent_id: &AgentId| only.is_none_or(|it| it == agent_id));
    let mut agents = planner.members(week);
    agents.extend(roster.shifts(draft).iter().map(|it| &it.agent_id));
    agents.retain(|it| shown(it));
    let leave = agents.iter().flat_map(|agent_id| {
        let leave = planner
            .leave_between(agent_id, week.midnight(0), week.midnight(7))
            .into_iter()
            .map(|it| &it.absence);
        leave.filter(|it| it.status == RequestStatus::Approved).map(|it| wire::LeaveSpan {
            agent_id: it.agent_id.to_string(),
            from_ms: it.from.0,
            to_ms: it.to.0,
            part_day: it.part_day,
        })
    });
    let mut violations = planner.violations(week, draft);
    violations.retain(|it| shown(&it.agent_id));
    let (cover, skills) = (planner.cover(week, need, draft), &need.skills);
    let mut shortfalls = cover.shortfalls();
    if let Some(queue_id) = queue_id {
        let skill = skills.skill_of(&queue_id).ok_or(Rejection::UnknownQueue(queue_id))?;
        shortfalls.retain(|it| skills.sets[it.set].skills.contains(&skill));
    }
    let shortfall = |it| views::shortfall(it, skills, planner.binding_rule(week, draft, skills, it));
    let drafted = roster.draft.as_ref().filter(|_| draft);
    Ok(wire::GetWeekRosterResponse {
        week: week.monday.to_string(),
        time_zone: planner.zone_name(),
        midnight_ms: (0..=7).map(|day| week.midnight(day).0).collect(),
        drafted: drafted.is_some(),
        published_at_ms: roster.published_at.map_or(0, |it| it.0),
        shifts: shifts(roster.shifts(draft).iter().filter(|it| shown(&it.agent_id))),
        agents: agents.iter().map(|it| views::agent_week(planner, week, it, draft)).collect(),
        fits: agents
            .iter()
            .zip(planner.fits(week, draft, agents.iter().copied()))
            .map(|(id, it)| views::fit(id, &it))
            .collect(),
        leave: leave.collect(),
        violations: views::violations(violations),
        scheduled_count: cover.scheduled.iter().map(|it| it.unsigned_abs()).collect(),
        needed_count: need.total(),
        missing_count: cover.missing(),
        skills: views::skills(need, &cover, shown),
        shortfalls: shortfalls.iter().take(SHORTFALL_COUNT_MAX).map(shortfall).collect(),
        shortfall_count: shortfalls.len() as u32,
        seed_number: drafted.map_or(0, |it| it.seed),
        move_count: drafted.map_or(0, |it| it.move_count),
        ..wire::GetWeekRosterResponse::default()
    })
}
