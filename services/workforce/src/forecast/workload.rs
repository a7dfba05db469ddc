//! The work of some queues on some days, and the agents for it.

use std::collections::{BTreeMap, BTreeSet};

use jiff::civil::Date;
use jiff::tz::TimeZone;
use tonic::Status;
use trunkline_model::facts::{Agent, Company, Queue};
use trunkline_model::vocabulary::{CompanyId, QueueId, StaffGroupId, Timestamp};
use trunkline_runtime::grpc::{RejectionKind, status_of};
use trunkline_workforce_rules::forecast::{
    BACKLOG_DAY_COUNT, CompanyForecaster, ForecastDay, HISTORY_DAY_COUNT_MIN, QuarterNeed, StaffedQueue,
    StaffingRules, add_days, is_backlog, local_slot, midnight, quarter_hours,
};
use trunkline_workforce_rules::skills::SkillMap;

use super::history::{DaySpan, forecaster, unknown_company, zone_of};
use crate::service::Context;

/// Some queues with everything that their forecasts need, copied out of the shared state.
pub(super) struct Workload {
    pub now: Timestamp,
    pub zone: TimeZone,
    pub span: DaySpan,
    /// The span with the days around it whose backlog reaches into it.
    computed: DaySpan,
    pub queues: Vec<Queue>,
    pub agents: Vec<Agent>,
    pub companies: BTreeMap<CompanyId, (Company, CompanyForecaster)>,
    rules: StaffingRules,
}

pub(super) type CompanyDays = BTreeMap<CompanyId, Vec<ForecastDay>>;

/// The start of each quarter-hour, and its agents.
pub(super) type Needs = Vec<(Timestamp, QuarterNeed)>;

impl Workload {
    pub async fn of_group(
        context: &Context,
        staff_group_id: &StaffGroupId,
        span: DaySpan,
    ) -> Result<Self, Status> {
        let (queues, agents, rules) = context.read(|_, directory, now| {
            let group = directory.staff_group(staff_group_id, now).ok_or_else(unknown_staff_group)?;
            let rules = StaffingRules::of(group);
            let queues = group.queues.iter().filter_map(|it| directory.queue(it, now)).cloned().collect();
            Ok((
                queues,
                directory.staff_group_agents(staff_group_id, now).into_iter().cloned().collect(),
                rules,
            ))
        })?;
        Self::of(context, queues, agents, rules, span).await
    }

    pub async fn of(
        context: &Context,
        queues: Vec<Queue>,
        agents: Vec<Agent>,
        rules: StaffingRules,
        span: DaySpan,
    ) -> Result<Self, Status> {
        let computed = span.widened(if queues.iter().any(is_backlog) { BACKLOG_DAY_COUNT } else { 0 });
        let mut companies = BTreeMap::new();
        for company_id in queues.iter().map(|it| it.company_id.clone()).collect::<BTreeSet<_>>() {
            let company =
                context.with_directory(|directory, now| directory.company(&company_id, now).cloned());
            let both =
                (company.ok_or_else(unknown_company)?, forecaster(context, &company_id, computed).await?);
            companies.insert(company_id, both);
        }
        let (now, zone) = (context.platform.clock.now(), context.with_directory(zone_of)?);
        Ok(Self { now, zone, span, computed, queues, agents, companies, rules })
    }

    pub fn today(&self) -> Date {
        local_slot(self.now, &self.zone).0
    }

    pub fn queue_ids(&self, company_id: &CompanyId) -> Vec<QueueId> {
        self.queues.iter().filter(|it| it.company_id == *company_id).map(|it| it.queue_id.clone()).collect()
    }

    /// The forecasts; fails when no queue has one.
    pub fn forecast(&self) -> Result<CompanyDays, Status> {
        self.days(false)
    }

    /// Past days as they were, and the forecasts of the others.
    pub fn actual_or_forecast(&self) -> Result<CompanyDays, Status> {
        self.days(true)
    }

    fn days(&self, actual: bool) -> Result<CompanyDays, Status> {
        let mut all = CompanyDays::new();
        for (company_id, (_, forecaster)) in &self.companies {
            let queue_ids = self.queue_ids(company_id);
            let mut days = forecaster.days(self.computed.first, self.computed.count, &queue_ids, self.now);
            for day in days.iter_mut().filter(|it| actual && it.date < self.today()) {
                *day = forecaster.actual_day(day.date, &queue_ids);
            }
            all.insert(company_id.clone(), days);
        }
        if all.values().flat_map(|it| self.within(it)).all(|it| it.queues.is_empty()) {
            return Err(no_forecast());
        }
        Ok(all)
    }

    /// The computed days that were asked for.
    pub fn within<'a>(&self, days: &'a [ForecastDay]) -> &'a [ForecastDay] {
        let margin = ((self.computed.count - self.span.count) / 2) as usize;
        &days[margin..days.len() - margin]
    }

    /// The skills of a staff group on the days of the span. Blocks for a large group.
    pub fn skills(&self, context: &Context, staff_group_id: &StaffGroupId) -> SkillMap {
        let dates = self.span.dates().chain([add_days(self.span.last(), 1)]);
        let midnights = dates.map(|it| midnight(it, &self.zone)).collect();
        context
            .with_directory(|directory, now| SkillMap::of_members(directory, now, staff_group_id, midnights))
    }

    /// The start of each quarter-hour of the span, with the agents who each serve all queues that `wanted` selects.
    pub fn need(&self, days: &CompanyDays, wanted: impl Fn(&Queue) -> bool) -> Result<Needs, Status> {
        let starts = self.quarter_starts();
        let needs = self.rules.need(&self.staffed(days, wanted, None), starts.len()).map_err(too_large)?;
        Ok(asked(&starts, needs))
    }

    /// As [`Workload::need`], for each set of skills.
    pub fn need_by_skill(&self, days: &CompanyDays, skills: &SkillMap) -> Result<Vec<Needs>, Status> {
        let starts = self.quarter_starts();
        let needs = self
            .rules
            .need_by_skill(&self.staffed(days, |_| true, Some(skills)), skills, starts.len())
            .map_err(too_large)?;
        Ok(needs.into_iter().map(|it| asked(&starts, it)).collect())
    }

    fn staffed(
        &self,
        days: &CompanyDays,
        wanted: impl Fn(&Queue) -> bool,
        skills: Option<&SkillMap>,
    ) -> Vec<StaffedQueue> {
        let staffed = |queue: &Queue| {
            let agents = skills
                .map_or_else(|| self.agents.iter().collect(), |it| it.serving(&queue.queue_id, &self.agents));
            let (company, forecaster) = self.companies.get(&queue.company_id)?;
            let series = forecaster.queues.get(&queue.queue_id)?;
            Some(StaffedQueue::new(company, queue, series, days.get(&queue.company_id)?, &agents))
        };
        self.queues.iter().filter(|it| wanted(it)).filter_map(staffed).collect()
    }

    /// The start of each computed quarter-hour; `None` for those outside the span.
    fn quarter_starts(&self) -> Vec<Option<Timestamp>> {
        let of_day = |date: Date| {
            let asked = (self.span.first..=self.span.last()).contains(&date);
            quarter_hours(date, &self.zone).into_iter().map(move |(at, _)| asked.then_some(at))
        };
        self.computed.dates().flat_map(of_day).collect()
    }
}

fn asked(starts: &[Option<Timestamp>], needs: Vec<QuarterNeed>) -> Needs {
    starts.iter().zip(needs).filter_map(|(at, need)| Some(((*at)?, need))).collect()
}

pub(super) fn unknown_staff_group() -> Status {
    status_of(RejectionKind::NotFound, "UNKNOWN_STAFF_GROUP", "no such staff group")
}

pub(super) fn no_forecast() -> Status {
    let message = format!(
        "no queue has a forecast for these days: that takes {HISTORY_DAY_COUNT_MIN} days of history. Import past calls, or \
         enter the client's own total as an adjustment"
    );
    status_of(RejectionKind::FailedPrecondition, "NO_FORECAST", message)
}

pub(super) fn too_large(why: impl std::error::Error) -> Status {
    status_of(RejectionKind::FailedPrecondition, "LOAD_TOO_LARGE", why.to_string())
}
