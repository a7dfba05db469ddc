//! Hourly revenue and cost of companies.

use crate::tests::{DAY, Logs, call, charge, company, contract, defined};
use crate::*;
use trunkline_model::facts::{
    Combined, DirectoryFact, Operator, PaidTime, PayRule, Surcharge, SurchargeHours, UsageUnit,
};
use trunkline_model::kernel::Projection;
use trunkline_model::samples::{self, euros, id, revision};
use trunkline_model::vocabulary::{AgentId, CompanyId, Currency, Millis, Money, Timestamp};

const HOUR: i64 = 3_600_000;
const QUARTER: i64 = HOUR / 4;

/// 20 EUR an hour, half as much again from ten in the evening; pauses are not paid.
fn pay() -> PayRule {
    let hours = |weekday| SurchargeHours { weekday, from_minute: 22 * 60, to_minute: 1_440 };
    let night = Surcharge {
        name: "night".to_owned(),
        basis_points: 5_000,
        hours: (1..=7).map(hours).collect(),
        dates: Vec::new(),
        calendar_id: None,
    };
    PayRule {
        name: "standard".to_owned(),
        price: euros("20"),
        paid: PaidTime::Productive,
        surcharges: vec![night],
        surcharges_combined: Combined::Highest,
    }
}

fn terms(rules: Vec<PayRule>) -> Terms {
    let (mut terms, mut pen) = defined([(0, contract(UsageUnit::TalkTime, "1", 60, (1, 1), "100"))]);
    let operator = Operator { pay_rules: rules, ..samples::operator() };
    // Signed long after: the first rule counts for the time before, too.
    for fact in [revision(9, 20 * DAY), DirectoryFact::OperatorDefined(operator)] {
        terms.fold(&pen.write(20 * DAY, fact));
    }
    terms
}

fn time(agent: &str, at: i64, company_id: Option<&str>, paused: bool, minutes: i64) -> AgentTime {
    AgentTime {
        from: Timestamp(at),
        agent_id: id::<AgentId>(&format!("agt_{agent}")),
        company_id: company_id.map(id::<CompanyId>),
        paused,
        ms: Millis(minutes * 60_000),
    }
}

/// A conversation of half an hour that begins a quarter before the hour.
fn talk(at: i64) -> Ledger {
    charge(&terms(vec![pay()]), Logs::default().talk(at, at + HOUR / 2, &call(1)).take())
}

#[test]
fn an_hour_brings_its_part_of_the_work_and_costs_its_part_of_the_agents() {
    let month = Month::parse("1970-01").unwrap();
    // Berlin was one hour ahead of UTC: this is 09:45.
    let nine = DAY + 8 * HOUR;
    let ledger = talk(nine + 3 * QUARTER);
    let (aurora, other) = (Some("cmp_aurora"), Some("cmp_other"));
    let time = [
        // Works for two companies, a third of it for Aurora, and is idle for as long. Aurora bears a third of half of 20 EUR.
        time("bert", nine, aurora, false, 5),
        time("bert", nine, other, false, 10),
        time("bert", nine + QUARTER, None, false, 15),
        // Idle, in Aurora's team.
        time("anna", nine + HOUR, None, false, 15),
        time("anna", nine + HOUR, None, true, 45),
        // Idle, in no company's team.
        time("carla", nine + HOUR, None, false, 15),
        // By night, for Aurora.
        time("carla", nine + 13 * HOUR, aurora, false, 15),
        time("dora", nine + 13 * HOUR, other, false, 15),
    ];
    let it = margin(&terms(vec![pay()]), &[&ledger], &company(), month, &time).unwrap();
    let hours: Vec<_> = it
        .hours
        .iter()
        .map(|(at, it)| ((at.0 - nine) / HOUR, it.revenue_micros / 10_000, it.cost_micros / 10_000))
        .collect();
    assert_eq!(hours, [(0, 1_500, 333), (1, 1_500, 500), (13, 0, 750)]);
    // The minimum belongs to no hour.
    assert_eq!((it.monthly_micros, it.revenue_micros), (70_000_000, 100_000_000));
    assert_eq!((it.cost_micros, it.idle_cost_micros), (15_833_333, 5_000_000));
}

#[test]
fn there_is_no_margin_without_pay_or_in_two_currencies() {
    let month = Month::parse("1970-01").unwrap();
    let ask = |rules: Vec<PayRule>| {
        let time = [time("bert", DAY, Some("cmp_aurora"), false, 5)];
        margin(&terms(rules), &[&Ledger::default()], &company(), month, &time).unwrap_err()
    };
    assert_eq!(ask(Vec::new()), MarginError::NoPay);
    let price = Money::zero(Currency::parse("PLN").unwrap());
    let told = ask(vec![PayRule { price, ..pay() }]).to_string();
    assert_eq!(told, "agents are paid in PLN, and the company is charged in EUR");
}
