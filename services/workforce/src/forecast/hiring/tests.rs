//! Plans from Friday 1 January 2027 on. A queue has 10 calls of three minutes in each quarter-hour from 09:00 to 17:00 of
//! every day. These two erlangs need four agents, and four erlangs need seven.

use std::collections::BTreeMap;

use jiff::civil::date;
use jiff::tz::TimeZone;
use trunkline_model::facts::{
    Agent, ClientCentre, Combined, Company, Contract, DirectoryFact, Due, Fee, Lending, Measure, Minimum,
    MinimumPeriod, Operator, OverflowDirection, PaidTime, PayRule, Price, Queue, StaffGroup, Steps, Tariff,
};
use trunkline_model::kernel::replay;
use trunkline_model::samples::{self, euros, id};
use trunkline_model::vocabulary::{Clause, PhoneNumber, SkillLevel};
use trunkline_replay::what_if::RevenueOmission;
use trunkline_workforce_rules::forecast::{CompanyForecaster, DayDemand, QueueSeries, add_days, midnight};
use trunkline_workforce_rules::hiring::HiringClass;

use super::*;

const TODAY: Date = date(2027, 1, 1);
const HOUR: i64 = 3_600_000;

struct Centre {
    companies: Vec<Company>,
    queues: Vec<Queue>,
    agents: Vec<Agent>,
    contracts: Vec<Contract>,
    /// A revision that takes effect on a later day.
    planned: Vec<DirectoryFact>,
    assumptions: HiringAssumptions,
}

struct Outcome {
    months: Vec<HiringMonth>,
    classes: Vec<HiringClass>,
    arrangements: Vec<Arrangement>,
    amounts: PlanAmounts,
}

impl Centre {
    /// Each company has one queue, with a skill of its name.
    fn new(names: &[&str]) -> Self {
        let queue = |name: &&str| Queue {
            required_skills: vec![Clause::has(id(&format!("skl_{name}")))],
            ..Queue::new(id(&format!("que_{name}")), id(&format!("cmp_{name}")))
        };
        let company =
            |name: &&str| Company { service_level_threshold_ms: Millis(20_000), ..samples::company(name) };
        Self {
            companies: names.iter().map(company).collect(),
            queues: names.iter().map(queue).collect(),
            agents: Vec::new(),
            contracts: Vec::new(),
            planned: Vec::new(),
            // An FTE then has eight hours a day, and is one agent of the need.
            assumptions: HiringAssumptions {
                month_count: 4,
                week_ms: Millis(56 * HOUR),
                ..HiringAssumptions::default()
            },
        }
    }

    fn with(mut self, count: usize, skills: &[&str], team: Option<&str>) -> Self {
        for _ in 0..count {
            self.agents.push(Agent {
                skills: skills.iter().map(|it| SkillLevel::whole(id(&format!("skl_{it}")))).collect(),
                team_company_id: team.map(|it| id(&format!("cmp_{it}"))),
                ..samples::agent(&self.agents.len().to_string())
            });
        }
        self
    }

    fn with_tariff(mut self, tariff: Tariff) -> Self {
        self.contracts = vec![Contract { tariff: Some(Box::new(tariff)), ..samples::contract("aurora") }];
        self
    }

    fn plan(&self) -> Outcome {
        let now = midnight(TODAY, &TimeZone::UTC);
        let group =
            StaffGroup::new(id("stg_all"), self.queues.iter().map(|it| it.queue_id.clone()).collect());
        let mut facts =
            vec![samples::revision(1, 0), DirectoryFact::OperatorDefined(operator(group.clone()))];
        facts.extend(self.companies.iter().cloned().map(DirectoryFact::CompanyDefined));
        facts.extend(self.queues.iter().cloned().map(DirectoryFact::QueueDefined));
        facts.extend(self.agents.iter().cloned().map(DirectoryFact::AgentDefined));
        facts.extend(self.contracts.iter().cloned().map(DirectoryFact::ContractDefined));
        facts.extend(self.planned.iter().cloned());
        let directory: Directory = replay(&facts);
        let mut day = DayDemand::EMPTY;
        (36..68).for_each(|slot| (0..10).for_each(|_| day.add(slot, Some(Millis(180_000)))));
        let history = BTreeMap::from_iter((1..=28).map(|age| (add_days(TODAY, -age), day.clone())));
        let forecaster = |(company, queue): (&Company, &Queue)| {
            let series = QueueSeries { history: history.clone(), ..QueueSeries::default() };
            let queues = [(queue.queue_id.clone(), series)].into();
            (
                company.company_id.clone(),
                (company.clone(), CompanyForecaster { zone: TimeZone::UTC, queues, adjustments: Vec::new() }),
            )
        };
        let headcount = Headcount::new(&directory, now, TimeZone::UTC, &group, self.assumptions);
        let plan =
            HiringPlan::new(&headcount, &self.companies.iter().zip(&self.queues).map(forecaster).collect())
                .unwrap();
        let amounts = prices(&directory, now, &headcount).price(plan.expected_months()).unwrap();
        Outcome { months: plan.months(), classes: plan.classes(), arrangements: plan.arrangements(), amounts }
    }
}

impl Outcome {
    /// A figure of each month.
    fn each(&self, figure: fn(&HiringMonth) -> f64) -> String {
        Vec::from_iter(self.months.iter().map(|it| format!("{:.2}", figure(it)))).join(" ")
    }

    fn classes(&self) -> Vec<String> {
        let class = |it: &HiringClass| {
            let queues = Vec::from_iter(it.queue_ids.iter().map(|it| &it.as_str()[4..])).join("+");
            format!("{} {} {queues}", it.start_date, it.agent_count)
        };
        self.classes.iter().map(class).collect()
    }

    /// Aurora's revenue, cost and cost of hiring in a month, in euros.
    fn euros(&self, month: usize) -> [f64; 3] {
        let it = self.amounts.months[month][&id::<CompanyId>("cmp_aurora")];
        [it.revenue_micros, it.cost_micros, it.hiring_micros].map(|it| it as f64 / 1e6)
    }

    fn saved(&self, nth: usize) -> Vec<f64> {
        self.arrangements[nth].months.iter().map(|it| (it.saved * 100.0).round() / 100.0).collect()
    }
}

fn operator(group: StaffGroup) -> Operator {
    let pay = PayRule {
        name: "staff".to_owned(),
        price: euros("10"),
        paid: PaidTime::SignedIn,
        surcharges: Vec::new(),
        surcharges_combined: Combined::Highest,
    };
    Operator {
        staff_groups: vec![group],
        pay_rules: vec![pay],
        time_zone: "UTC".to_owned(),
        ..samples::operator()
    }
}

fn aurora(agent_count: usize) -> Centre {
    Centre::new(&["aurora"]).with(agent_count, &["aurora"], None)
}

fn centre(direction: OverflowDirection, share_basis_points: u32) -> Option<Box<ClientCentre>> {
    Some(Box::new(ClientCentre {
        direction,
        number: Some(PhoneNumber::parse("+493023125900").unwrap()),
        trunk_id: None,
        ring_ms: Millis(20_000),
        share_basis_points,
        expected_wait_ms_max: Millis::ZERO,
        first_date: "2027-03-01".to_owned(),
        last_date: "2027-03-31".to_owned(),
    }))
}

#[test]
fn agents_who_cover_the_need_get_no_class() {
    let plan = aurora(4).plan();

    assert_eq!(plan.months[1].needed_ms, Millis(28 * 32 * HOUR));
    assert_eq!(
        (plan.months[1].contacts[&id::<CompanyId>("cmp_aurora")].round(), plan.months[1].peak_count),
        (8_960.0, 4)
    );
    assert_eq!([plan.each(|it| it.needed), plan.each(|it| it.present)], ["4.00 4.00 4.00 4.00"; 2]);
    assert_eq!(plan.classes, []);
}

#[test]
fn the_peak_lacks_agents_when_fewer_than_it_needs_are_left_after_shrinkage() {
    let lacking = |agent_count, shrinkage_basis_points| {
        let mut centre = aurora(agent_count);
        centre.assumptions =
            HiringAssumptions { shrinkage_basis_points, training_day_count: 60, ..centre.assumptions };
        centre.plan().months[0].peak_missing_count
    };
    assert_eq!([lacking(4, 0), lacking(5, 2_000), lacking(5, 2_100), lacking(2, 5_000)], [0, 0, 1, 3]);
}

#[test]
fn a_class_begins_early_enough_and_the_months_before_it_stay_short() {
    let mut centre = aurora(4);
    centre.assumptions = HiringAssumptions {
        shrinkage_basis_points: 5_000,
        recruiting_day_count: 10,
        training_day_count: 28,
        training_attrition_basis_points: 2_000,
        ramp_up_day_count: 14,
        ramp_up_basis_points: 5_000,
        hire_micros: 300_000_000,
        ..centre.assumptions
    };

    let plan = centre.plan();

    // Four of five finish on 15 February, and work at half speed for the month's last 14 days.
    assert_eq!(plan.classes(), ["2027-01-18 5 aurora"]);
    assert_eq!(
        (plan.classes[0].ready_date, plan.classes[0].needed_date),
        (date(2027, 2, 15), date(2027, 3, 1))
    );
    assert_eq!(plan.each(|it| it.needed), "8.00 8.00 8.00 8.00");
    assert_eq!(plan.each(|it| it.hired), "0.00 1.00 4.00 4.00");
    assert_eq!(plan.each(|it| it.missing), "4.00 3.00 0.00 0.00");
    // 4.75 trainees on average for 14 days of 80.00, and five times 300.00.
    assert_eq!(plan.euros(0), [0.0, 4.0 * 31.0 * 80.0 + 6_820.0, 6_820.0]);
    assert_eq!(plan.euros(2), [0.0, 8.0 * 31.0 * 80.0, 0.0]);
}

#[test]
fn attrition_and_growth_compound_and_every_reachable_month_is_covered() {
    let mut centre = aurora(5);
    centre.assumptions = HiringAssumptions {
        month_count: 12,
        attrition_basis_points: 1_000,
        growth_basis_points: 500,
        training_day_count: 21,
        ..centre.assumptions
    };

    let plan = centre.plan();

    // The middle of December is 11.46 months away.
    assert!(
        (plan.months[11].present - 5.0 * 0.9_f64.powf(11.45)).abs() < 0.01,
        "{}",
        plan.each(|it| it.present)
    );
    let contacts = plan.months[11].contacts[&id::<CompanyId>("cmp_aurora")];
    assert_eq!(contacts.round(), (31.0 * 320.0 * 1.05_f64.powi(11)).round());
    for month in &plan.months {
        let spare = month.present + month.hired - month.needed;
        assert!(month.missing == 0.0 && (0.0..1.0).contains(&spare), "{month:?}");
    }
}

#[test]
fn a_planned_revision_changes_the_agents_from_its_month_on() {
    let mut centre = aurora(4);
    let part_time = Agent { week_ms: Millis(14 * HOUR), ..centre.agents[0].clone() };
    let at = midnight(date(2027, 3, 1), &TimeZone::UTC);
    centre.planned = vec![samples::revision(2, at.0), DirectoryFact::AgentDefined(part_time)];

    let plan = centre.plan();

    assert_eq!(plan.each(|it| it.present), "4.00 4.00 3.25 3.25");
    assert_eq!(plan.classes(), ["2027-03-01 1 aurora"]);
}

#[test]
fn spare_agents_of_one_skill_do_not_cover_another() {
    let both = ["aurora", "boreal"];
    for (centre, missing, classes) in [
        (Centre::new(&both).with(9, &["aurora"], None), 4.0, &["2027-02-01 4 boreal"][..]),
        (
            Centre::new(&both).with(9, &["aurora"], None).with(1, &both, None),
            3.0,
            &["2027-02-01 3 aurora+boreal"],
        ),
        (Centre::new(&both).with(5, &both, None), 2.0, &["2027-02-01 2 aurora+boreal"]),
    ] {
        let plan = centre.plan();
        assert_eq!([plan.months[0].missing, plan.months[1].missing].map(f64::round), [missing, 0.0]);
        assert_eq!(plan.classes(), classes);
    }
}

#[test]
fn a_month_is_charged_as_its_invoice_would_be() {
    let minutes = |steps| Price {
        per_ms: Millis(60_000),
        steps,
        ..Price::new("minutes", Measure::ContactTime, euros("1"))
    };
    let calls = Price { free_count: 960, ..Price::new("calls", Measure::Contacts, euros("2")) };
    let team = Price { per_ms: Millis(HOUR), ..Price::new("team", Measure::TeamTime, euros("30")) };
    let fee =
        |due| Fee { name: "seats".to_owned(), price: euros("100"), unit_count: 3, due, prorated: false };
    let minimum =
        |period| Some(Minimum { amount: euros("90000"), period, prorated: false, after_credits: false });
    let prices = |price: &Price| Tariff { prices: vec![price.clone()], ..Tariff::default() };
    let revenue = |agent_count, tariff| {
        Centre::new(&["aurora"])
            .with(agent_count, &["aurora"], Some("aurora"))
            .with_tariff(tariff)
            .plan()
            .euros(1)[0]
    };
    // February has 8,960 calls.
    for (tariff, expected) in [
        (prices(&calls), 16_000.0),
        (prices(&minutes(Steps::EXACT)), 26_880.0),
        (prices(&team), 4.0 * 28.0 * 8.0 * 30.0),
        (Tariff { fees: vec![fee(Due::Monthly), fee(Due::Once)], ..prices(&calls) }, 16_300.0),
        (Tariff { minimum: minimum(MinimumPeriod::Month), ..prices(&calls) }, 90_000.0),
        (Tariff { minimum: minimum(MinimumPeriod::Quarter), ..prices(&calls) }, 30_000.0),
    ] {
        assert_eq!(revenue(4, tariff.clone()).round(), expected, "{tariff:?}");
    }
    // Exponential calls of three minutes are 1 / (1 − e^(−1/3)) = 3.53 begun minutes.
    let begun = revenue(
        4,
        prices(&minutes(Steps { first_ms: Millis(60_000), next_ms: Millis(60_000), ..Steps::EXACT })),
    );
    assert!((begun / 8_960.0 - 3.528).abs() < 0.01, "{begun}");
}

#[test]
fn revenue_is_that_of_the_calls_that_agents_have_time_for_and_names_what_it_leaves_out() {
    let sales = Price {
        wrap_up_codes: vec!["sale".to_owned()],
        ..Price::new("sales", Measure::Results, euros("18"))
    };
    let prices = vec![Price::new("calls", Measure::Contacts, euros("1")), sales];
    let centre = Centre::new(&["aurora", "boreal"]).with(1, &["aurora"], None);

    let plan = centre.with_tariff(Tariff { prices, ..Tariff::default() }).plan();

    // One agent has time for one of the two erlangs.
    assert_eq!([plan.euros(0)[0], plan.euros(1)[0]], [31.0 * 160.0, 28.0 * 320.0]);
    let left_out = RevenueOmission { prices: ["sales".to_owned()].into(), ..RevenueOmission::default() };
    let uncontracted = RevenueOmission { uncontracted: true, ..RevenueOmission::default() };
    assert_eq!(
        plan.amounts.omissions,
        [(id("cmp_aurora"), left_out), (id("cmp_boreal"), uncontracted)].into()
    );
}

#[test]
fn the_overflow_to_a_client_saves_agents_in_its_season_and_has_its_price() {
    let prices = vec![
        Price::new("calls", Measure::Contacts, euros("2")),
        Price::new("handed over", Measure::OverflowCalls, euros("0.25")),
    ];
    let mut aurora = aurora(4).with_tariff(Tariff { prices, ..Tariff::default() });
    aurora.queues[0].client_centre = centre(OverflowDirection::ToClient, 5_000);

    let plan = aurora.plan();

    // One erlang needs three agents.
    assert_eq!(
        (plan.each(|it| it.needed), plan.saved(0)),
        ("4.00 4.00 3.00 4.00".to_owned(), vec![0.0, 0.0, 1.0, 0.0])
    );
    assert_eq!(plan.arrangements[0].months[2].contact_count.round(), 4_960.0);
    assert_eq!(plan.amounts.pay_micros(2, 0, plan.arrangements[0].months[2].saved_ms), 31 * 80 * 1_000_000);
    assert_eq!(plan.euros(2)[0], 4_960.0 * 2.25);
}

#[test]
fn the_overflow_from_a_client_is_hired_for_and_costs_less_than_a_team_of_its_own() {
    let mut shared = Centre::new(&["aurora", "boreal"]).with(4, &["aurora", "boreal"], None);
    shared.queues[1].client_centre = centre(OverflowDirection::FromClient, 0);

    let plan = shared.plan();

    assert_eq!(plan.each(|it| it.needed), "4.00 4.00 7.00 4.00");
    assert_eq!(plan.classes(), ["2027-03-01 3 aurora+boreal"]);
    assert_eq!([plan.saved(0), plan.saved(1)], [[0.0, 0.0, 1.0, 0.0]; 2]);
    assert_eq!(plan.arrangements[0].months[2].needed_ms, Millis(31 * 24 * HOUR));
    assert!(
        matches!(&plan.arrangements[1].kind, ArrangementKind::CommonAgents { company_ids } if company_ids.len() == 2)
    );
}

/// Aurora's team also has Boreal's skill, and Boreal has agents of its own.
fn lending([lender_count, borrower_count]: [usize; 2], rule: Option<(u32, &str)>) -> Centre {
    let mut centre = Centre::new(&["aurora", "boreal"])
        .with(lender_count, &["aurora", "boreal"], Some("aurora"))
        .with(borrower_count, &["boreal"], Some("boreal"));
    centre.companies[0].lending = rule.map(|(free_agent_count, to)| Lending {
        borrowers: vec![id(to)],
        service_level_basis_points: 0,
        free_agent_count,
    });
    centre
}

#[test]
fn lending_saves_less_where_the_lender_keeps_agents_free_or_excludes_the_borrower() {
    for (rule, needed, saved) in [
        (None, 7.0, Some(1.0)),
        (Some((0, "cmp_boreal")), 7.0, Some(1.0)),
        (Some((1, "cmp_boreal")), 8.0, Some(0.0)),
        (Some((0, "cmp_other")), 8.0, None),
    ] {
        let plan = lending([4, 4], rule).plan();
        let found = plan.arrangements.first().map(|_| plan.saved(0)[1]);
        assert_eq!((plan.months[1].needed.round(), found), (needed, saved), "{rule:?}");
    }
}

#[test]
fn a_lender_is_at_risk_when_it_lends_more_than_it_can_spare() {
    use LenderRisk::{None as Safe, WithHires, WithoutHires};
    let rule = Some((0, "cmp_boreal"));
    for (counts, rule, spare_and_lent, risks) in [
        ([5, 2], rule, [1, 1], [Safe, Safe]),
        ([5, 1], rule, [1, 2], [WithHires, WithoutHires]),
        // Without a rule, the borrower also takes the agent that lending saves.
        ([5, 2], None, [1, 2], [WithHires, WithHires]),
        ([6, 2], None, [2, 2], [Safe, Safe]),
        // The borrower's spare agents cannot serve the lender.
        ([3, 9], rule, [-1, 0], [WithHires, WithoutHires]),
    ] {
        let plan = lending(counts, rule).plan();
        let months = &plan.arrangements[0].months;
        let agents = [months[0].spare_ms, months[0].needed_ms]
            .map(|it| (it.0 as f64 / (31 * 8 * HOUR) as f64).round() as i32);
        assert_eq!(
            (agents, [months[0].risk, months[1].risk]),
            (spare_and_lent, risks.map(Some)),
            "{counts:?}"
        );
    }
}

#[test]
fn a_borrower_without_agents_needs_those_that_the_lender_keeps_free_on_top() {
    assert_eq!(lending([8, 0], Some((5, "cmp_boreal"))).plan().months[1].needed.round(), 12.0);
}

#[test]
fn a_long_ramp_up_does_not_make_classes_larger() {
    let mut centre = aurora(0);
    centre.assumptions =
        HiringAssumptions { ramp_up_day_count: 70, ramp_up_basis_points: 2_000, ..centre.assumptions };

    assert_eq!(centre.plan().classes(), ["2027-01-04 4 aurora"]);
}

#[test]
fn a_month_is_staffed_for_its_busiest_week() {
    let mut shared = Centre::new(&["aurora", "boreal"]).with(4, &["aurora", "boreal"], None);
    shared.queues[1].client_centre = centre(OverflowDirection::FromClient, 0);
    shared.queues[1].client_centre.iter_mut().for_each(|it| it.last_date = "2027-03-07".to_owned());

    let plan = shared.plan();

    assert_eq!(plan.months[2].needed_ms, Millis((31 * 4 + 7 * 3) * 8 * HOUR));
    assert_eq!(plan.each(|it| it.needed), "4.00 4.00 7.00 4.00");
}

#[test]
fn planned_revisions_move_queues_and_joiners_are_not_lost_before_they_join() {
    let mut centre = Centre::new(&["aurora", "boreal"]).with(1, &["aurora"], None);
    let joiner = Agent { agent_id: id("agt_joiner"), ..centre.agents.remove(0) };
    let group = StaffGroup::new(id("stg_all"), vec![id("que_aurora")]);
    centre.planned = vec![
        samples::revision(2, midnight(date(2027, 4, 1), &TimeZone::UTC).0),
        DirectoryFact::OperatorDefined(operator(group)),
        DirectoryFact::AgentDefined(joiner),
    ];
    centre.assumptions.attrition_basis_points = 1_000;

    let plan = centre.plan();

    assert_eq!(
        [plan.each(|it| it.needed), plan.each(|it| it.present)],
        ["8.00 8.00 8.00 4.00", "0.00 0.00 0.00 0.95"]
    );
}

#[test]
fn a_client_pays_for_the_agents_that_serve_it_and_one_shared_agent_saves_no_more_than_it_works() {
    let both = ["aurora", "boreal"];
    let mut centre = Centre::new(&both)
        .with(12, &["aurora"], Some("aurora"))
        .with(4, &["boreal"], None)
        .with(1, &both, None);
    centre.agents[16].week_ms = Millis(14 * HOUR);

    let plan = centre.plan();

    assert_eq!((plan.euros(1)[1], plan.saved(0)[1]), (12.0 * 28.0 * 80.0, 0.25));
}

#[test]
fn a_contract_that_begins_late_in_a_month_has_its_first_fee() {
    let fee = Fee {
        name: "set-up".to_owned(),
        price: euros("500"),
        unit_count: 1,
        due: Due::Once,
        prorated: false,
    };
    let mut centre = aurora(4).with_tariff(Tariff { fees: vec![fee], ..Tariff::default() });
    centre.contracts[0].effective_at = midnight(date(2027, 2, 20), &TimeZone::UTC);

    let plan = centre.plan();

    assert_eq!([0, 1, 2].map(|month| plan.euros(month)[0]), [0.0, 500.0, 0.0]);
}
