//! Answers the requests for a hiring plan.

use std::collections::BTreeSet;

use jiff::civil::Date;
use tokio::sync::OwnedSemaphorePermit;
use tonic::Status;
use trunkline_directory_rules::Directory;
use trunkline_model::facts::{Contract, OverflowDirection};
use trunkline_model::vocabulary::{CompanyId, Millis, StaffGroupId, Timestamp};
use trunkline_replay::what_if::{MonthMoney, MonthPrices, PlanAmounts, PlanPrices};
use trunkline_workforce_api::v1 as api;
use trunkline_workforce_rules::hiring::{
    Arrangement, ArrangementKind, ArrangementMonth, Forecasters, Headcount, HiringAssumptions, HiringMonth,
    HiringPlan, LenderRisk,
};

use super::history::{DaySpan, forecaster, unknown_company, zone_name, zone_of};
use super::workload::{no_forecast, too_large, unknown_staff_group};
use crate::api::{blocking, id, invalid};
use crate::service::Context;

/// `permit` is held until the computation ends, also when the caller has gone.
pub(super) async fn plan(
    context: &Context,
    permit: OwnedSemaphorePermit,
    staff_group_id: &str,
    assumptions: Option<api::HiringAssumptions>,
    priced: bool,
) -> Result<api::HiringPlan, Status> {
    let (staff_group_id, assumptions): (StaffGroupId, _) =
        (id(staff_group_id)?, read(assumptions.unwrap_or_default())?);
    let copy = context.clone();
    let (headcount, prices, companies) = blocking(move || {
        copy.read(|_, directory, now| {
            let group = directory.staff_group(&staff_group_id, now).ok_or_else(unknown_staff_group)?;
            let headcount = Headcount::new(directory, now, zone_of(directory, now)?, group, assumptions);
            let company = |it| directory.company(it, now).cloned().ok_or_else(unknown_company);
            let companies: Vec<_> =
                headcount.company_ids().into_iter().map(company).collect::<Result<_, _>>()?;
            let prices = priced.then(|| prices(directory, now, &headcount));
            Ok((headcount, prices, companies))
        })
    })
    .await?;
    let ((first, count), mut forecasters) = (headcount.days(), Forecasters::new());
    for company in companies {
        let forecaster = Box::pin(forecaster(context, &company.company_id, DaySpan { first, count })).await?;
        forecasters.insert(company.company_id.clone(), (company, forecaster));
    }
    blocking(move || {
        let _running = permit;
        let plan = HiringPlan::new(&headcount, &forecasters).map_err(too_large)?;
        plan.has_forecast().then(|| answer(&headcount, &plan, prices.as_ref())).ok_or_else(no_forecast)
    })
    .await
}

fn read(it: api::HiringAssumptions) -> Result<HiringAssumptions, Status> {
    let assumptions = HiringAssumptions {
        month_count: it.month_count,
        attrition_basis_points: it.attrition_basis_points,
        shrinkage_basis_points: it.shrinkage_basis_points,
        growth_basis_points: it.growth_basis_points,
        recruiting_day_count: it.recruiting_day_count,
        training_day_count: it.training_day_count,
        training_attrition_basis_points: it.training_attrition_basis_points,
        ramp_up_day_count: it.ramp_up_day_count,
        ramp_up_basis_points: it.ramp_up_basis_points,
        week_ms: Millis(it.week_ms),
        hire_micros: it.hire_micros,
    };
    assumptions.fault().map_or(Ok(assumptions), |why| Err(invalid("MALFORMED_SCENARIO", why)))
}

fn prices(directory: &Directory, now: Timestamp, headcount: &Headcount) -> PlanPrices {
    let with_start = |contract: &Contract| {
        let starts = directory.contract_versions(&contract.contract_id).map(|it| it.effective_at);
        (contract.clone(), starts.min().unwrap_or(contract.effective_at))
    };
    // A contract that begins late in a month has a part of it, and its fees that are due once.
    let contracts = |company_id, instants: [Timestamp; 2]| {
        instants
            .iter()
            .map(|at| directory.contract_at(company_id, *at))
            .find(|it| !it.is_empty())
            .unwrap_or_default()
    };
    let month = |instants @ [at, _]: [Timestamp; 2]| MonthPrices {
        pay_rules: directory.operator(at).map(|it| it.pay_rules.clone()).unwrap_or_default(),
        contracts: headcount
            .company_ids()
            .into_iter()
            .flat_map(|it| contracts(it, instants))
            .map(with_start)
            .collect(),
    };
    let outside = directory.queues(now).filter(|it| !headcount.has_queue(&it.queue_id));
    PlanPrices {
        time_zone: zone_name(directory, now),
        calendars: directory.calendars(now).map(|it| (it.calendar_id.clone(), it.clone())).collect(),
        months: headcount.instants().map(month).collect(),
        partial: outside.map(|it| it.company_id.clone()).collect(),
    }
}

fn answer(headcount: &Headcount, plan: &HiringPlan<'_>, prices: Option<&PlanPrices>) -> api::HiringPlan {
    let amounts = prices.map(|it| it.price(plan.expected_months())).transpose();
    let money_problem = amounts.as_ref().err().map(ToString::to_string).unwrap_or_default();
    let (amounts, months) = (amounts.ok().flatten(), plan.months());
    let amounts = amounts.as_ref();
    let classes = plan.classes().into_iter().map(|it| api::HiringClass {
        start_date: it.start_date.to_string(),
        ready_date: it.ready_date.to_string(),
        agent_count: it.agent_count,
        queue_ids: texts(it.queue_ids),
        company_id: it.team_company_id.as_ref().map(ToString::to_string).unwrap_or_default(),
        month: month_name(it.needed_date),
    });
    let omissions =
        amounts.into_iter().flat_map(|it| &it.omissions).map(|(company_id, it)| api::RevenueOmission {
            company_id: company_id.to_string(),
            prices: texts(&it.prices),
            uncontracted: it.uncontracted,
            partial: it.partial,
        });
    api::HiringPlan {
        months: months.iter().enumerate().map(|(nth, it)| month(nth, it, amounts)).collect(),
        classes: classes.collect(),
        arrangements: plan.arrangements().iter().map(|it| arrangement(it, &months, amounts)).collect(),
        week_ms: headcount.week_ms.0,
        unforecast_queue_ids: texts(plan.unforecast_queue_ids()),
        seasonless_queue_ids: texts(plan.seasonless_queue_ids()),
        unskilled_agent_count: headcount.unskilled_count,
        currency: amounts.map(|it| it.currency.to_string()).unwrap_or_default(),
        money_problem,
        omissions: omissions.collect(),
    }
}

fn texts(values: impl IntoIterator<Item = impl ToString>) -> Vec<String> {
    values.into_iter().map(|it| it.to_string()).collect()
}

fn month_name(date: Date) -> String {
    date.strftime("%Y-%m").to_string()
}

fn hundredths(agents: f64) -> u64 {
    (agents * 100.0).round() as u64
}

fn sum<'a>(all: impl Iterator<Item = &'a MonthMoney> + Clone) -> api::HiringMoney {
    let total = |part: fn(&MonthMoney) -> i64| all.clone().map(part).fold(0, i64::saturating_add);
    let (revenue_micros, cost_micros) = (total(|it| it.revenue_micros), total(|it| it.cost_micros));
    api::HiringMoney {
        revenue_micros,
        cost_micros,
        hiring_micros: total(|it| it.hiring_micros),
        margin_micros: revenue_micros.saturating_sub(cost_micros),
    }
}

fn month(nth: usize, it: &HiringMonth, amounts: Option<&PlanAmounts>) -> api::HiringMonth {
    let money = amounts.map(|it| &it.months[nth]);
    let company = |(company_id, count): (&CompanyId, &f64)| api::HiringCompany {
        company_id: company_id.to_string(),
        contact_count: count.round() as u64,
        money: money.map(|it| sum(it.get(company_id).into_iter())),
    };
    let companies: Vec<_> = it.contacts.iter().map(company).collect();
    api::HiringMonth {
        month: month_name(it.first_date),
        contact_count: companies.iter().map(|it| it.contact_count).sum(),
        needed_ms: it.needed_ms.0,
        needed_hundredths: hundredths(it.needed),
        present_hundredths: hundredths(it.present),
        hired_hundredths: hundredths(it.hired),
        missing_hundredths: hundredths(it.missing),
        peak_agent_count: it.peak_count,
        peak_missing_count: it.peak_missing_count,
        headcount_hundredths: hundredths(it.heads),
        hire_count: it.hire_count,
        money: money.map(|it| sum(it.values())),
        companies,
    }
}

fn arrangement(
    it: &Arrangement,
    months: &[HiringMonth],
    amounts: Option<&PlanAmounts>,
) -> api::SharingArrangement {
    let month = |(nth, (own, month)): (usize, (&ArrangementMonth, &HiringMonth))| {
        let risk = match own.risk {
            None => api::LenderRisk::Unspecified,
            Some(LenderRisk::None) => api::LenderRisk::None,
            Some(LenderRisk::WithoutHires) => api::LenderRisk::WithoutHires,
            Some(LenderRisk::WithHires) => api::LenderRisk::WithHires,
        };
        api::ArrangementMonth {
            month: month_name(month.first_date),
            contact_count: own.contact_count.round() as u64,
            saved_ms: own.saved_ms.0,
            saved_hundredths: (own.saved * 100.0).round() as i32,
            saved_micros: amounts.map(|amounts| amounts.pay_micros(nth, it.pool, own.saved_ms)),
            needed_ms: own.needed_ms.0,
            spare_ms: own.spare_ms.0,
            risk: risk.into(),
        }
    };
    let months = it.months.iter().zip(months).enumerate().map(month).collect();
    let mut answer = api::SharingArrangement { months, ..api::SharingArrangement::default() };
    let none = BTreeSet::new();
    let (kind, partners) = match &it.kind {
        ArrangementKind::Overflow { company_id, queue_id, direction } => {
            (answer.company_id, answer.queue_id) = (company_id.to_string(), queue_id.to_string());
            match direction {
                OverflowDirection::ToClient => (api::ArrangementKind::OverflowToClient, &none),
                OverflowDirection::FromClient => (api::ArrangementKind::OverflowFromClient, &none),
            }
        }
        ArrangementKind::Lending { lender_id, borrower_ids, guarded } => {
            (answer.company_id, answer.guarded) = (lender_id.to_string(), *guarded);
            (api::ArrangementKind::Lending, borrower_ids)
        }
        ArrangementKind::CommonAgents { company_ids } => (api::ArrangementKind::CommonAgents, company_ids),
    };
    api::SharingArrangement { kind: kind.into(), partner_company_ids: texts(partners), ..answer }
}

#[cfg(test)]
mod tests;
