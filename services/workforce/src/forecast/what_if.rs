//! Answers `WhatIfService`.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use jiff::civil::Date;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use tonic::{Request, Response, Status};
use trunkline_model::facts::{Operator, Queue};
use trunkline_model::vocabulary::{CompanyId, StaffGroupId};
use trunkline_replay::what_if::{Floor, PriceList, QueueLoad};
use trunkline_runtime::grpc::{RejectionKind, status_of};
use trunkline_workforce_api::v1 as api;
use trunkline_workforce_api::v1::what_if_service_server::WhatIfService;
use trunkline_workforce_rules::forecast::{QueueSeries, StaffingRules, is_backlog};
use trunkline_workforce_rules::roster::Planner;
use trunkline_workforce_rules::skills::SkillMap;

use super::hiring;
use super::history::{DaySpan, unknown_company};
use super::scenario::{Changes, PlayedRoster, bounds, needed};
use super::totals::Totals;
use super::workload::{CompanyDays, Workload};
use crate::api::{blocking, id, invalid};
use crate::service::Context;

/// The days of a request by default, and at most.
const DAY_COUNTS: (u32, u32) = (1, 7);
const RUN_COUNT_USUAL: u32 = 3;
const RUN_COUNT_MAX: u32 = 10;
/// The contacts of all runs of one alternative, so that a request ends within its 30 s.
const CONTACT_COUNT_MAX: f64 = 150_000.0;
/// The requests that are computed at once. Each takes a core.
const AT_ONCE_MAX: usize = 2;
/// The mean patience of a queue's callers where none has given up yet.
const PATIENCE_MS_USUAL: f64 = 600_000.0;

pub(crate) struct WhatIfApi {
    context: Context,
    running: Arc<Semaphore>,
}

#[tonic::async_trait]
impl WhatIfService for WhatIfApi {
    async fn run_what_if(
        &self,
        request: Request<api::RunWhatIfRequest>,
    ) -> Result<Response<api::RunWhatIfResponse>, Status> {
        let it = request.into_inner();
        let comparison = self.compare(&it.staff_group_id, it.scenario.unwrap_or_default(), false).await?;
        Ok(Response::new(api::RunWhatIfResponse { comparison: Some(comparison) }))
    }

    async fn price_what_if(
        &self,
        request: Request<api::PriceWhatIfRequest>,
    ) -> Result<Response<api::PriceWhatIfResponse>, Status> {
        let it = request.into_inner();
        let comparison = self.compare(&it.staff_group_id, it.scenario.unwrap_or_default(), true).await?;
        Ok(Response::new(api::PriceWhatIfResponse { comparison: Some(comparison) }))
    }

    async fn get_sharing_saving(
        &self,
        request: Request<api::GetSharingSavingRequest>,
    ) -> Result<Response<api::GetSharingSavingResponse>, Status> {
        let request = request.into_inner();
        let company_ids =
            request.company_ids.iter().map(|it| id(it)).collect::<Result<BTreeSet<CompanyId>, _>>()?;
        if !(2..=10).contains(&company_ids.len()) {
            return Err(invalid("MALFORMED_SCENARIO", "company_ids: expected 2 to 10 different companies"));
        }
        let span = DaySpan::requested(&self.context, &request.date, request.day_count, DAY_COUNTS)?;
        let (queues, agents, operator) = self.context.read(|_, directory, now| {
            company_ids
                .iter()
                .try_for_each(|it| directory.company(it, now).map(drop).ok_or_else(unknown_company))?;
            let queues =
                directory.queues(now).filter(|it| company_ids.contains(&it.company_id) && !is_backlog(it));
            let operator = directory.operator(now).cloned().ok_or_else(unknown_company)?;
            Ok((queues.cloned().collect(), directory.agents(now).cloned().collect(), operator))
        })?;
        let permit = self.permit()?;
        let workload = Workload::of(&self.context, queues, agents, StaffingRules::default(), span).await?;
        let answer = blocking(move || {
            let _running = permit;
            sharing_saving(&Simulation::new(workload, operator)?)
        });
        answer.await.map(Response::new)
    }

    async fn plan_hiring(
        &self,
        request: Request<api::PlanHiringRequest>,
    ) -> Result<Response<api::PlanHiringResponse>, Status> {
        let it = request.into_inner();
        let plan =
            hiring::plan(&self.context, self.permit()?, &it.staff_group_id, it.assumptions, false).await?;
        Ok(Response::new(api::PlanHiringResponse { plan: Some(plan) }))
    }

    async fn price_hiring(
        &self,
        request: Request<api::PriceHiringRequest>,
    ) -> Result<Response<api::PriceHiringResponse>, Status> {
        let it = request.into_inner();
        let plan =
            hiring::plan(&self.context, self.permit()?, &it.staff_group_id, it.assumptions, true).await?;
        Ok(Response::new(api::PriceHiringResponse { plan: Some(plan) }))
    }
}

impl WhatIfApi {
    pub fn new(context: Context) -> Self {
        Self { context, running: Arc::new(Semaphore::new(AT_ONCE_MAX)) }
    }

    fn permit(&self) -> Result<OwnedSemaphorePermit, Status> {
        let busy = |_| {
            status_of(
                RejectionKind::ResourceExhausted,
                "WHAT_IF_BUSY",
                "two scenarios are being played; try again",
            )
        };
        Arc::clone(&self.running).try_acquire_owned().map_err(busy)
    }

    async fn compare(
        &self,
        staff_group_id: &str,
        scenario: api::Scenario,
        priced: bool,
    ) -> Result<api::WhatIfComparison, Status> {
        let (context, staff_group_id): (_, StaffGroupId) = (&self.context, id(staff_group_id)?);
        if scenario.run_count > RUN_COUNT_MAX || scenario.volume_basis_points > 100_000 {
            return Err(invalid(
                "MALFORMED_SCENARIO",
                "expected a run_count of at most 10, and volume_basis_points of at most 100,000",
            ));
        }
        let span = DaySpan::requested(context, &scenario.date, scenario.day_count, DAY_COUNTS)?;
        let changes = context.read(|_, directory, now| Changes::read(&scenario, directory, now))?;
        let permit = self.permit()?;
        let workload = Workload::of_group(context, &staff_group_id, span).await?;
        let (from, _) = bounds(&workload);
        let (rosters, operator, prices) = context.read(|rows, directory, now| {
            let planner = Planner::new(rows, directory, now);
            let rosters = [false, scenario.drafted]
                .map(|draft| PlayedRoster::new(&workload, &planner, &staff_group_id, draft));
            // Imported days lie before the first contract; today's stands in for them.
            let contracts = workload.companies.keys().flat_map(|it| {
                let then = directory.contract_at(it, from);
                if then.is_empty() { directory.contract_at(it, now) } else { then }
            });
            let calendars = directory.calendars(now).map(|it| (it.calendar_id.clone(), it.clone())).collect();
            let prices =
                PriceList { contracts: contracts.cloned().collect(), calendars, wrap_up_shares: Vec::new() };
            Ok((
                rosters,
                directory.operator(now).cloned().ok_or_else(unknown_company)?,
                priced.then_some(prices),
            ))
        })?;
        let context = context.clone();
        blocking(move || {
            let _running = permit;
            let skills = workload.skills(&context, &staff_group_id);
            comparison(&Simulation::new(workload, operator)?, &skills, &scenario, &changes, &rosters, prices)
        })
        .await
    }
}

fn comparison(
    simulation: &Simulation,
    skills: &SkillMap,
    scenario: &api::Scenario,
    changes: &Changes,
    [published, proposed]: &[PlayedRoster; 2],
    prices: Option<PriceList>,
) -> Result<api::WhatIfComparison, Status> {
    let (workload, floor) = (&simulation.workload, simulation.floor(|_| true));
    let volume = if scenario.volume_basis_points == 0 {
        1.0
    } else {
        f64::from(scenario.volume_basis_points) / 10_000.0
    };
    let run_count = simulation.run_count(scenario.run_count, volume.max(1.0))?;
    let needs = workload.need(&simulation.days, |it| !is_backlog(it))?;
    let wrap_up_shares =
        floor.queues.iter().map(|it| simulation.series(it).map_or(0.0, QueueSeries::wrap_up_share));
    let prices = prices.map(|it| PriceList { wrap_up_shares: wrap_up_shares.collect(), ..it });
    let (mut before, mut after) =
        (changes.rostered(workload, &published.shifts), changes.rostered(workload, &proposed.shifts));
    changes.apply(workload, &floor, &mut after)?;
    before.extend(needed(workload, &floor, &needs, &published.unrostered)?);
    after.extend(needed(workload, &floor, &needs, &proposed.unrostered)?);
    let [baseline, scenario] = [(before, 1.0), (after, volume)].map(|(agents, volume)| {
        let mut totals = Totals::new(run_count);
        totals.play(simulation, &floor, &agents, volume, prices.as_ref());
        totals
    });
    let unplayed = workload.queues.iter().filter(|it| !floor.queues.contains(it));
    Ok(api::WhatIfComparison {
        baseline: Some(baseline.answer_by_skill(&floor, skills)),
        scenario: Some(scenario.answer_by_skill(&floor, skills)),
        unrostered_dates: published.unrostered.iter().map(ToString::to_string).collect(),
        unplayed_queue_ids: unplayed.map(|it| it.queue_id.to_string()).collect(),
        currency: baseline.currency,
        money_problem: baseline.money_problem,
        run_count,
    })
}

/// Erlang C proposes the agents, and the router verifies their service.
fn sharing_saving(simulation: &Simulation) -> Result<api::GetSharingSavingResponse, Status> {
    let (workload, run_count) = (&simulation.workload, simulation.run_count(0, 1.0)?);
    let dates: Vec<Date> = workload.span.dates().collect();
    let play = |totals: &mut Totals, only: Option<&CompanyId>| {
        let wanted = |it: &Queue| only.is_none_or(|company_id| it.company_id == *company_id);
        let floor = simulation.floor(wanted);
        if let Some(company_id) = only.filter(|_| floor.queues.is_empty()) {
            let message = format!(
                "{company_id} has no forecast of calls or chats for these days: it has too little history"
            );
            return Err(status_of(RejectionKind::FailedPrecondition, "NO_FORECAST", message));
        }
        let agents = needed(workload, &floor, &workload.need(&simulation.days, wanted)?, &dates)?;
        totals.play(simulation, &floor, &agents, 1.0, None);
        Ok(u32::try_from(agents.len()).unwrap_or(u32::MAX))
    };
    let (mut separate, mut shared) = (Totals::new(run_count), Totals::new(run_count));
    let each = workload.companies.keys().map(|it| play(&mut separate, Some(it)));
    let separate_agent_count = each.sum::<Result<u32, Status>>()?;
    let shared_agent_count = play(&mut shared, None)?;
    Ok(api::GetSharingSavingResponse {
        separate_agent_count,
        shared_agent_count,
        separate: Some(separate.answer()),
        shared: Some(shared.answer()),
    })
}

/// The contacts of the played days: past ones as they were, and the others as forecast.
pub(super) struct Simulation {
    pub workload: Workload,
    operator: Operator,
    days: CompanyDays,
}

impl Simulation {
    fn new(workload: Workload, operator: Operator) -> Result<Self, Status> {
        let days = workload.actual_or_forecast()?;
        Ok(Self { workload, operator, days })
    }

    /// The selected queues of calls and chats that have contacts or a forecast.
    fn floor(&self, wanted: impl Fn(&Queue) -> bool) -> Floor {
        let known = |it: &Queue| {
            self.workload
                .within(&self.days[&it.company_id])
                .iter()
                .any(|day| day.queues.contains_key(&it.queue_id))
        };
        let queues: Vec<Queue> = self
            .workload
            .queues
            .iter()
            .filter(|it| !is_backlog(it) && known(it) && wanted(it))
            .cloned()
            .collect();
        let companies = self.workload.companies.values().map(|(company, _)| company);
        let companies = companies
            .filter(|company| queues.iter().any(|it| it.company_id == company.company_id))
            .cloned()
            .collect();
        Floor { operator: self.operator.clone(), companies, queues }
    }

    /// The runs that were asked for, or as many as the limit of contacts allows.
    fn run_count(&self, asked: u32, volume: f64) -> Result<u32, Status> {
        let days = self.days.values().flat_map(|it| self.workload.within(it));
        let contacts = days.map(|it| it.total().mean).sum::<f64>() * volume;
        if contacts > CONTACT_COUNT_MAX {
            let message = format!(
                "these days have {contacts:.0} contacts, and at most {CONTACT_COUNT_MAX} can be played: choose fewer days"
            );
            return Err(invalid("TOO_MANY_CONTACTS", message));
        }
        Ok((if asked == 0 { RUN_COUNT_USUAL } else { asked })
            .min((CONTACT_COUNT_MAX / contacts.max(1.0)) as u32))
    }

    fn series(&self, queue: &Queue) -> Option<&QueueSeries> {
        self.workload.companies[&queue.company_id].1.queues.get(&queue.queue_id)
    }

    /// A forecast day varies as the `run`th latest real day of its kind did.
    pub fn loads(&self, floor: &Floor, run: u32, volume: f64) -> Vec<QueueLoad> {
        let (workload, today) = (&self.workload, self.workload.today());
        let runs: BTreeMap<_, _> =
            workload.companies.iter().map(|(it, (_, company))| (it, company.run_now(workload.now))).collect();
        let load = |queue: &Queue| {
            let patience_ms = self
                .series(queue)
                .and_then(|it| it.ratio(|day| (day.wait_ms, day.abandoned_count.into())))
                .unwrap_or(PATIENCE_MS_USUAL);
            let mut load = QueueLoad { quarters: Vec::new(), rates: false, patience_ms };
            for day in workload.within(&self.days[&queue.company_id]) {
                let Some(forecast) = day.queues.get(&queue.queue_id) else { continue };
                let variation = runs[&queue.company_id]
                    .variation(&queue.queue_id, day, run as usize)
                    .filter(|_| day.date >= today);
                load.rates |= day.date >= today && variation.is_none();
                load.quarters.extend(day.quarters.iter().enumerate().map(|(nth, (at, _))| {
                    let factor = variation.as_ref().map_or(1.0, |it| it[nth]);
                    (*at, forecast.updated[nth] * factor * volume, forecast.handle_ms[nth])
                }));
            }
            load
        };
        floor.queues.iter().map(load).collect()
    }
}
