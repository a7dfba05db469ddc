//! `KpiService`.

use std::collections::BTreeSet;

use tonic::{Request, Response, Status};
use trunkline_model::facts::quality::{Contest, KpiStatement};
use trunkline_model::vocabulary::{AgentId, CompanyId, ContestId, Money, Timestamp};
use trunkline_proto::common::v1 as common;
use trunkline_proto::convert::quality as convert;
use trunkline_quality_api::v1::kpi_service_server::KpiService;
use trunkline_quality_api::v1::*;
use trunkline_quality_rules::figures::contests;
use trunkline_quality_rules::figures::kpis::{self, KpiResult};
use trunkline_quality_rules::{LocalMonth, evaluations};
use trunkline_runtime::paging::{PageSizes, Pager, TextKey};
use trunkline_runtime_host::owner_client::{selected_cell, with_cell_count};

use super::{author, refused, views};
use crate::api::{QualityApi, id, invalid, text};
use crate::port::Port;
use crate::schedule::{Adherence, agents_of, measure_kpis};

const TOP_COUNT: usize = 3;
/// Small, because each standing reads all the contacts of its contest.
const CONTEST_PAGE_SIZES: PageSizes = PageSizes::new(6, 6);

fn money(it: Money) -> common::Money {
    common::Money { currency: it.currency.to_string(), amount_micros: it.micros }
}

fn kpi((agent_id, statement): &(AgentId, KpiStatement)) -> Kpi {
    let result = KpiResult::of(statement);
    let part = |it: &Option<(u64, u32)>| KpiPartResult {
        value_hundredths: it.map(|it| it.0),
        point_hundredths: it.map_or(0, |it| it.1),
    };
    Kpi {
        agent_id: agent_id.to_string(),
        statement: convert::kpi_statement(statement),
        parts: result.parts.iter().map(part).collect(),
        kpi_hundredths: result.kpi,
        bonus: result.bonus.map(money),
    }
}

/// The stated KPIs of some agents, and provisional ones for the others.
async fn kpis_of(port: &Port, agents: Vec<AgentId>, month: &LocalMonth) -> Result<Vec<Kpi>, Status> {
    let (wanted, name) = (agents.clone(), month.month);
    let stated = port.read(move |rows| {
        wanted
            .into_iter()
            .filter_map(|it| Some((it.clone(), kpis::stated(rows, &it, name)?)))
            .collect::<Vec<_>>()
    });
    let mut all = stated.await?;
    all.extend(measure_kpis(port, agents, month, Adherence::IfAvailable).await?);
    Ok(all.iter().map(kpi).collect())
}

/// A contest as `viewer` sees it: the top three and the own place, and never the bottom.
async fn standing(
    port: &Port,
    company_id: CompanyId,
    contest: Contest,
    viewer: Option<&AgentId>,
) -> Result<ContestStanding, Status> {
    let (company, wanted) = (company_id.clone(), contest.clone());
    let read = port.read(move |rows| {
        (contests::entrants(rows, &wanted.contest_id), contests::places(rows, &company, &wanted))
    });
    let (entrants, places) = read.await?;
    let place = |(place, agent_id, value): &(u32, AgentId, u64)| ContestPlace {
        place: *place,
        name: port
            .context()
            .with_directory(|it, now| it.last_agent(agent_id, now).map(|it| it.name.clone()))
            .unwrap_or_default(),
        value_hundredths: *value,
    };
    Ok(ContestStanding {
        company_id: company_id.to_string(),
        contest: convert::contest(&contest),
        entrant_count: entrants.len() as u32,
        top: places.iter().take(TOP_COUNT).map(place).collect(),
        entered: viewer.is_some_and(|it| entrants.contains(it)),
        own: places.iter().find(|it| Some(&it.1) == viewer).map(place),
    })
}

#[tonic::async_trait]
impl KpiService for QualityApi {
    async fn list_kpis(
        &self,
        request: Request<ListKpisRequest>,
    ) -> Result<Response<ListKpisResponse>, Status> {
        let listed = async {
            let (port, month) = (self.selected_port(&request)?, self.local_month(&request.get_ref().month)?);
            let wanted = request
                .get_ref()
                .agent_ids
                .iter()
                .map(|it| id(it))
                .collect::<Result<BTreeSet<AgentId>, _>>()?;
            let pager =
                Pager::new(request.get_ref().page_size, &request.get_ref().page_token, PageSizes::WHOLE)?;
            let agents =
                agents_of(&port, &month).into_iter().filter(|it| wanted.is_empty() || wanted.contains(it));
            let (agents, next_page_token) = pager.page(agents, AgentId::clone);
            Ok(ListKpisResponse { kpis: kpis_of(&port, agents, &month).await?, next_page_token })
        };
        with_cell_count(listed.await, self.0.context().platform.log.cell_count())
    }

    async fn list_bonuses(
        &self,
        request: Request<ListBonusesRequest>,
    ) -> Result<Response<ListBonusesResponse>, Status> {
        let listed = async {
            let month = self.local_month(&request.get_ref().month)?.month;
            let (company_id, port) = match request.get_ref().company_id.as_str() {
                "" => (None, self.selected_port(&request)?),
                named if selected_cell(&request).is_some() => {
                    (Some(id(named)?), self.selected_port(&request)?)
                }
                named => self.company_port(named).map(|(company_id, port)| (Some(company_id), port))?,
            };
            let pager =
                Pager::new(request.get_ref().page_size, &request.get_ref().page_token, PageSizes::WHOLE)?;
            let earned = company_id.is_some();
            let statements = port
                .read(
                    move |rows| {
                        if earned { kpis::all_stated(rows, month) } else { kpis::payroll(rows, month) }
                    },
                )
                .await?;
            let bonus = |(agent_id, it): (AgentId, KpiStatement)| {
                let amount =
                    company_id.as_ref().map_or(it.payable, |company_id| kpis::company_part(&it, company_id));
                let staff_number = port
                    .context()
                    .with_directory(|it, now| Some(it.last_agent(&agent_id, now)?.staff_number.clone()));
                Some(Bonus {
                    amount: Some(money(amount.filter(|it| it.micros != 0)?)),
                    agent_id: agent_id.to_string(),
                    staff_number: staff_number.unwrap_or_default(),
                    month: it.month,
                    revision: it.revision,
                })
            };
            let key = |it: &Bonus| (it.agent_id.clone(), TextKey(it.month.clone()), it.revision);
            let (bonuses, next_page_token) = pager.sort(statements.into_iter().filter_map(bonus), key);
            Ok(ListBonusesResponse { bonuses, next_page_token })
        };
        with_cell_count(listed.await, self.0.context().platform.log.cell_count())
    }

    async fn get_own_quality(
        &self,
        request: Request<GetOwnQualityRequest>,
    ) -> Result<Response<GetOwnQualityResponse>, Status> {
        let (agent_id, month) =
            (id::<AgentId>(&request.get_ref().agent_id)?, self.local_month(&request.get_ref().month)?);
        let port = self.0.of_agent(&agent_id)?;
        let (own, period, now) =
            (agent_id.clone(), month.period.clone(), port.context().platform.clock.now());
        let read = port.read(move |rows| {
            (
                evaluations::of_period(rows, own.as_str(), &period),
                evaluations::appealable(rows, &own, now),
                contests::offered(rows, &own, now),
            )
        });
        let (all, appealable, offered) = read.await?;
        let mut answer =
            GetOwnQualityResponse { month: month.month.to_string(), ..GetOwnQualityResponse::default() };
        answer.appealable_months = port.context().with_directory(|directory, now| {
            let months = appealable.iter().filter_map(|it| LocalMonth::holding(directory, now, it.ended_at));
            months.filter(|it| it.month != month.month).map(|it| it.month.to_string()).collect()
        });
        answer.appealable_months.dedup();
        for it in all.into_iter().rev().filter(evaluations::Evaluation::released) {
            answer.evaluations.push(views::whole(&port, it).await?);
        }
        for (company_id, contest) in offered {
            answer.contests.push(standing(&port, company_id, contest, Some(&agent_id)).await?);
        }
        answer.kpi = kpis_of(&port, vec![agent_id], &month).await?.pop();
        Ok(Response::new(answer))
    }

    async fn open_contest(
        &self,
        request: Request<OpenContestRequest>,
    ) -> Result<Response<OpenContestResponse>, Status> {
        let request = request.into_inner();
        let ((company_id, port), author) =
            (self.company_port(&request.company_id)?, author(&request.author)?);
        if request.wrap_up_codes.len() > 200 {
            return Err(invalid("BAD_CONTEST", "a contest has at most 200 wrap-up codes"));
        }
        let contest = Contest {
            contest_id: id(&format!("{}_{}", ContestId::PREFIX, port.context().platform.mint.name()))?,
            title: text("title", &request.title, 1..=200)?,
            metric: convert::kpi_metric(request.metric)
                .ok_or_else(|| invalid("BAD_CONTEST", "a contest needs its metric"))?,
            wrap_up_codes: request
                .wrap_up_codes
                .iter()
                .map(|it| text("a wrap-up code", it, 1..=64))
                .collect::<Result<_, _>>()?,
            from: Timestamp(request.from_ms),
            to: Timestamp(request.to_ms),
            quality_floor_basis_points: request.quality_floor_basis_points,
        };
        let opened = port
            .decide(move |decision| contests::open(decision, company_id, contest, author).map_err(refused));
        Ok(Response::new(OpenContestResponse { contest: convert::contest(&opened.await?) }))
    }

    async fn list_contests(
        &self,
        request: Request<ListContestsRequest>,
    ) -> Result<Response<ListContestsResponse>, Status> {
        let (company_id, port) = self.company_port(&request.get_ref().company_id)?;
        let (wanted, mut standings) = (company_id.clone(), Vec::new());
        let pager =
            Pager::new(request.get_ref().page_size, &request.get_ref().page_token, CONTEST_PAGE_SIZES)?;
        let page = port.read(move |rows| {
            let rest = contests::latest(rows, &wanted, pager.after(), pager.read_count());
            pager.cut(rest, |it| (it.from, it.contest_id.to_string()))
        });
        let (page, next_page_token) = page.await?;
        for contest in page {
            standings.push(standing(&port, company_id.clone(), contest, None).await?);
        }
        Ok(Response::new(ListContestsResponse { contests: standings, next_page_token }))
    }

    async fn enter_contest(
        &self,
        request: Request<EnterContestRequest>,
    ) -> Result<Response<EnterContestResponse>, Status> {
        let EnterContestRequest { agent_id, contest_id, entered } = request.into_inner();
        let (agent_id, contest_id) = (id::<AgentId>(&agent_id)?, id::<ContestId>(&contest_id)?);
        let port = self.0.of_agent(&agent_id)?;
        port.decide(move |decision| {
            contests::enter(decision, agent_id, contest_id, entered).map_err(refused)
        })
        .await?;
        Ok(Response::new(EnterContestResponse {}))
    }
}
