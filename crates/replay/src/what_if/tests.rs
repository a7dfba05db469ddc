//! Two companies with a queue each, for eight hours.

use trunkline_model::facts::{
    ClientCentre, Combined, Contract, Credit, Measure, OverflowDirection, PaidTime, PayRule, Price, Tariff,
};
use trunkline_model::samples::{self, euros, id};
use trunkline_model::vocabulary::{Destination, PhoneNumber, Step, Term, TermMetric, TermPeriod};

use super::*;

const NAMES: [&str; 2] = ["aurora", "boreal"];
const DAY: Shift = Shift { from: Timestamp(0), until: Timestamp(32 * QUARTER_HOUR_MS) };

fn floor() -> Floor {
    let term =
        Term { target_basis_points: 8_000, ..Term::new("fast", TermMetric::ServiceLevel, TermPeriod::Month) };
    let queue = |name: &str| Queue {
        required_skills: vec![Clause::has(id(&format!("skl_{name}")))],
        ..Queue::new(id(&format!("que_{name}")), id(&format!("cmp_{name}")))
    };
    let pay = PayRule {
        name: "staff".to_owned(),
        price: euros("15"),
        paid: PaidTime::SignedIn,
        surcharges: Vec::new(),
        surcharges_combined: Combined::Highest,
    };
    Floor {
        operator: Operator { pay_rules: vec![pay], ..samples::operator() },
        companies: NAMES.map(|it| Company { terms: vec![term.clone()], ..samples::company(it) }).to_vec(),
        queues: NAMES.map(queue).to_vec(),
    }
}

/// Two erlangs each.
fn loads() -> Vec<QueueLoad> {
    let quarters = (0..32).map(|nth| (Timestamp(nth * QUARTER_HOUR_MS), 10.0, 180_000.0)).collect();
    vec![QueueLoad { quarters, rates: false, patience_ms: 300_000.0 }; 2]
}

fn agents(skills: &[&[&str]]) -> Vec<RosteredAgent> {
    let agent = |(nth, skills): (usize, &&[&str])| {
        let skills = skills.iter().map(|it| SkillLevel::whole(id(&format!("skl_{it}")))).collect();
        RosteredAgent::new(Agent { skills, ..samples::agent(&nth.to_string()) }, vec![DAY])
    };
    skills.iter().enumerate().map(agent).collect()
}

fn tallies(floor: &Floor, run: &Run) -> [ServiceTally; 2] {
    let tallies = floor.tallies(run, &[Timestamp(i64::MAX)]);
    std::array::from_fn(|queue| tallies[queue][0])
}

#[test]
fn the_same_agents_serve_both_companies_better_with_both_skills() {
    let floor = floor();
    let (aurora, boreal, both): (&[&str], &[&str], &[&str]) = (&["aurora"], &["boreal"], &NAMES);
    let separate = floor.play(&loads(), &agents(&[aurora, aurora, aurora, boreal, boreal, boreal]), 1);
    let shared = floor.play(&loads(), &agents(&[both; 6]), 1);
    assert_eq!((separate.calls.len(), &separate.calls), (640, &shared.calls));
    for (separate, shared) in tallies(&floor, &separate).into_iter().zip(tallies(&floor, &shared)) {
        assert!(
            separate.offered == 320 && separate.basis_points() < shared.basis_points(),
            "{separate:?} {shared:?}"
        );
    }
}

#[test]
fn an_agent_serves_a_company_with_an_exam_until_the_certification_ends() {
    let (mut floor, noon) = (floor(), Timestamp(16 * QUARTER_HOUR_MS));
    floor.companies[0].exam = Some(Box::new(samples::exam("aurora")));
    let mut team = agents(&[&NAMES[..]; 20]);
    let answered = |team: &[RosteredAgent]| {
        let tallies = floor.tallies(&floor.play(&loads(), team, 1), &[noon, DAY.until]);
        [0, 1].map(|queue| [0, 1].map(|half| tallies[queue][half].answered))
    };
    assert_eq!(answered(&team), [[160, 160], [160, 160]]);
    team.iter_mut().for_each(|it| it.certified_until = [(id("cmp_aurora"), noon)].into());
    assert_eq!(answered(&team), [[160, 0], [160, 160]]);
}

#[test]
fn a_step_of_a_plan_sends_calls_to_the_other_queue() {
    let mut floor = floor();
    let team = agents(&[&["boreal"][..]; 8]);
    assert_eq!(tallies(&floor, &floor.play(&loads(), &team, 1))[0].answered, 0);
    let to = Some(Destination::Queue(id("que_boreal")));
    floor.queues[0].plan.steps = vec![Step { after_ms: Millis(1_000), to, ..Step::default() }];
    assert!(tallies(&floor, &floor.play(&loads(), &team, 1))[0].answered > 300);
}

#[test]
fn a_run_is_priced_by_contract_credits_and_pay() {
    let (floor, team) = (floor(), agents(&[&NAMES[..]; 4]));
    let credit = Credit {
        term: "fast".to_owned(),
        bonus: false,
        point_basis_points: 100,
        whole_points: false,
        prices: Vec::new(),
        limit_basis_points: 1_000,
        contact_count_max: 0,
    };
    let tariff = Tariff {
        prices: vec![Price::new("calls", Measure::Contacts, euros("2"))],
        credits: vec![credit],
        ..Tariff::default()
    };
    let contract = Contract { tariff: Some(Box::new(tariff)), ..samples::contract("aurora") };
    let run = floor.play(&loads(), &team, 1);
    let (_, money) =
        PriceList { contracts: vec![contract], ..PriceList::default() }.price(&floor, &team, &run).unwrap();
    let revenue = i64::try_from(tallies(&floor, &run)[0].answered).unwrap() * 2_000_000;
    // Four agents for four erlangs miss the target by far, so the credit is at its limit.
    assert_eq!(
        (money[0].revenue_micros, money[0].credit_micros, money[1].revenue_micros),
        (revenue, revenue / 10, 0)
    );
    assert_eq!(money[0].cost_micros + money[1].cost_micros, 4 * 8 * 15_000_000);
}

#[test]
fn calls_that_the_clients_centre_takes_have_their_own_price() {
    let (mut floor, team) = (floor(), agents(&[&NAMES[..]; 12]));
    floor.queues[0].client_centre = Some(Box::new(ClientCentre {
        direction: OverflowDirection::ToClient,
        number: Some(PhoneNumber::parse("+493023125900").unwrap()),
        trunk_id: None,
        ring_ms: Millis(20_000),
        share_basis_points: 2_500,
        expected_wait_ms_max: Millis::ZERO,
        first_date: String::new(),
        last_date: String::new(),
    }));
    let prices = vec![Price::new("handed over", Measure::OverflowCalls, euros("1"))];
    let contract = Contract {
        tariff: Some(Box::new(Tariff { prices, ..Tariff::default() })),
        ..samples::contract("aurora")
    };
    let run = floor.play(&loads(), &team, 1);

    let (_, money) =
        PriceList { contracts: vec![contract], ..PriceList::default() }.price(&floor, &team, &run).unwrap();

    let handed_over = 320 - tallies(&floor, &run)[0].answered.cast_signed();
    assert!((60..100).contains(&handed_over), "{handed_over}");
    assert_eq!(money[0].revenue_micros, handed_over * 1_000_000);
}
