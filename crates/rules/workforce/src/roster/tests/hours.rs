//! March 2027 has the weeks of 1, 8, 15 and 22 March; that of 29 March belongs to April.

use std::ops::RangeInclusive;

use trunkline_model::facts::{BalancePeriod, DirectoryFact, WorkRules};
use trunkline_model::samples::{id, revision};
use trunkline_model::vocabulary::{Millis, Timestamp};

use super::{Centre, HOUR, agent, definitions, germany, template};
use crate::roster::{Overtime, RequestId, Rule, Verdict, Week};

fn balanced(hours_max: Option<i64>) -> WorkRules {
    let balance_ms_max = hours_max.map(|it| Millis(it * HOUR));
    WorkRules { balance_period: Some(BalancePeriod::Month), balance_ms_max, ..germany() }
}

/// Shifts with eight hours of work.
fn days(name: &str, days: RangeInclusive<u32>) -> String {
    Vec::from_iter(days.map(|day| format!("{name},{day:02},08:00,16:30"))).join("|")
}

fn march(centre: &Centre, day: u32) -> Week {
    centre.week_of(&format!("2027-03-{day:02}"))
}

/// Publishes Anna's shifts of one week.
fn publish(centre: &mut Centre, worked: RangeInclusive<u32>) {
    centre.publish(&march(centre, *worked.start()), &days("anna", worked));
}

/// Anna's work, leave, overtime and balance in the week of a day of March.
fn hours(centre: &Centre, day: u32) -> [f64; 4] {
    let it = centre.planner().hours(&march(centre, day), &id("agt_anna"), true);
    [it.work, it.leave, it.overtime, it.balance.unwrap()].map(|it| it.0 as f64 / HOUR as f64)
}

/// One agent from 08:00 to 16:30 on the first days of a week.
fn open(week: &Week, day_count: i32) -> impl Fn(Timestamp) -> u32 {
    move |at| u32::from((0..day_count).any(|day| (week.at(day, 480)..week.at(day, 990)).contains(&at)))
}

fn accept_offer(centre: &mut Centre, week: &Week, day: i32, minutes: u16) {
    let (anna, span) = (id("agt_anna"), (week.at(day, 480), week.at(day, 480 + minutes)));
    let offered = centre.planner().offer(id("swp_one"), week, &anna, span, "").unwrap();
    centre.fold([offered]);
    let accepted = centre.planner().answer(&anna, &RequestId::Swap(id("swp_one")), true, "").unwrap();
    centre.fold(accepted);
}

#[test]
fn the_balance_adds_up_published_weeks_and_starts_anew_with_the_period() {
    let mut centre = Centre::new(balanced(None));
    publish(&mut centre, 1..=6);
    publish(&mut centre, 15..=17);
    centre.publish(&march(&centre, 22), &days("ben", 22..=22));
    // The week of 8 March is not published. In that of 22 March Anna has no shift.
    let balances = [1, 8, 15, 22, 29].map(|day| hours(&centre, day)[3]);
    assert_eq!(balances, [8.0, 8.0, -8.0, -48.0, 0.0]);
    assert_eq!(hours(&centre, 1), [48.0, 0.0, 8.0, 8.0]);

    let week = march(&centre, 8);
    accept_offer(&mut centre, &week, 2, 240);
    assert_eq!([8, 15].map(|day| hours(&centre, day)[3]), [8.0, -8.0]);
    centre.draft(&week, centre.shifts(&week, &days("anna", 9..=12)).unwrap());
    assert_eq!([8, 15].map(|day| hours(&centre, day)[3]), [0.0, -8.0]);
    let unbalanced = Centre::new(germany());
    assert_eq!(unbalanced.planner().hours(&week, &id("agt_anna"), true).balance, None);
}

#[test]
fn each_period_ends_with_the_week_of_its_last_thursday() {
    use BalancePeriod::{HalfYear, Month, Quarter, Year};
    for (period, last, next) in [
        (Month, "2027-03-22", "2027-03-29"),
        (Quarter, "2027-03-22", "2027-03-29"),
        (HalfYear, "2027-06-21", "2027-06-28"),
        (Year, "2027-12-27", "2028-01-03"),
    ] {
        let mut centre = Centre::new(WorkRules { balance_period: Some(period), ..germany() });
        centre.publish(&centre.week_of("2027-01-04"), "anna,2027-01-04,08:00,12:00");
        publish(&mut centre, 1..=6);
        let balance = |date| centre.planner().hours(&centre.week_of(date), &id("agt_anna"), false).balance;
        let expected = if period == Month { 8 } else { 8 - 36 };
        assert_eq!([last, next].map(balance), [expected, 0].map(|it| Some(Millis(it * HOUR))), "{period:?}");
    }
}

#[test]
fn a_past_week_keeps_its_contract_and_a_new_agent_owes_nothing_for_earlier_weeks() {
    let mut facts = definitions(vec![balanced(None)], Vec::new(), vec![agent("anna", 40)]);
    let changed_at = march(&Centre::of(&facts), 8).at(2, 0);
    facts.push(revision(2, changed_at.0));
    facts.extend([agent("anna", 24), agent("ben", 40)].map(DirectoryFact::AgentDefined));
    let mut centre = Centre::of(&facts);
    publish(&mut centre, 1..=5);
    centre.now = changed_at;
    centre.publish(&march(&centre, 8), &[days("anna", 8..=11), days("ben", 11..=12)].join("|"));
    centre.now = march(&centre, 22).midnight(0);
    assert_eq!([1, 8].map(|day| hours(&centre, day)), [[40.0, 0.0, 0.0, 0.0], [32.0, 0.0, 8.0, 8.0]]);
    assert_eq!(
        centre.planner().hours(&march(&centre, 15), &id("agt_ben"), false).balance,
        Some(Millis::ZERO)
    );
}

#[test]
fn the_balance_limits_overtime_also_for_the_sake_of_a_later_week_but_never_the_contracts_hours() {
    let mut centre = Centre::new(balanced(Some(12)));
    publish(&mut centre, 1..=5);
    publish(&mut centre, 15..=20);
    let (week, anna) = (march(&centre, 1), id("agt_anna"));
    let offer = |centre: &Centre, end| {
        let offered =
            centre.planner().offer(id("swp_one"), &week, &anna, (week.at(5, 480), week.at(5, end)), "");
        offered.map(drop).map_err(|it| it.to_string())
    };
    assert_eq!(offer(&centre, 720), Ok(()));
    assert!(
        offer(&centre, 780).unwrap_err().ends_with("5:00 h of overtime, and the balance has room for 4:00 h")
    );
    // Hours that are taken off in between make room.
    publish(&mut centre, 8..=11);
    assert_eq!(offer(&centre, 780), Ok(()));

    centre.directory = Centre::new(balanced(Some(0))).directory;
    publish(&mut centre, 8..=12);
    publish(&mut centre, 22..=26);
    let broken = |day| {
        Vec::from_iter(centre.planner().violations(&march(&centre, day), false).iter().map(|it| it.rule))
    };
    assert_eq!([15, 22].map(broken), [vec![Rule::Balance], vec![]]);
    // That overtime is published, and blocks only more of it.
    let week = march(&centre, 15);
    centre.publish(&week, &[days("anna", 15..=20), days("ben", 15..=15)].join("|"));
    centre.draft(&week, centre.shifts(&week, &(days("anna", 15..=19) + "|anna,20,08:00,17:00")).unwrap());
    assert!(
        centre.planner().publish(&week, String::new()).unwrap_err().to_string().contains("room for 0:00 h")
    );
}

#[test]
fn leave_counts_by_fifths_before_the_week_is_published_and_by_its_shifts_afterwards() {
    for (case, before, worked, after, expected) in [
        ("leave", vec![[22, 23]], 24..=26, vec![], [24.0, 16.0, 0.0, 0.0]),
        ("leave with a weekend", vec![[20, 23]], 24..=27, vec![], [32.0, 16.0, 8.0, 8.0]),
        ("sick on a Saturday", vec![], 23..=27, vec![[27, 27]], [32.0, 8.0, 0.0, 0.0]),
        ("sick on a day off", vec![], 23..=27, vec![[22, 22]], [40.0, 0.0, 0.0, 0.0]),
        ("sick in a week with overtime", vec![], 22..=27, vec![[23, 23]], [40.0, 8.0, 8.0, 8.0]),
        ("recorded twice", vec![], 23..=27, vec![[26, 27], [27, 27]], [24.0, 16.0, 0.0, 0.0]),
        ("sick during leave", vec![[22, 23]], 24..=26, vec![[23, 24]], [16.0, 24.0, 0.0, 0.0]),
        ("sick all week with overtime", vec![], 22..=27, vec![[22, 28]], [0.0, 48.0, 8.0, 8.0]),
        ("extended over a day off", vec![], 22..=25, vec![[22, 25], [26, 26]], [0.0, 32.0, 0.0, -8.0]),
        ("sick all week", vec![], 23..=27, vec![[23, 27], [22, 28]], [0.0, 40.0, 0.0, 0.0]),
    ] {
        let mut centre = Centre::new(balanced(None));
        for days in before {
            centre.record_absence("anna", days);
        }
        publish(&mut centre, worked);
        for days in after {
            centre.record_absence("anna", days);
        }
        assert_eq!(hours(&centre, 22), expected, "{case}");
    }
}

#[test]
fn a_sick_note_that_is_cancelled_and_recorded_again_keeps_its_hours() {
    let cancel = |centre: &mut Centre, request| {
        let facts = centre.planner().decide(&id("agt_anna"), &request, Verdict::Declined, "").unwrap();
        centre.fold(facts);
        centre.now = centre.now + Millis(1);
    };
    let mut centre = Centre::new(balanced(None));
    let (mistaken, ahead) =
        (centre.record_absence("anna", [26, 26]), centre.record_absence("anna", [22, 22]));
    cancel(&mut centre, mistaken);
    publish(&mut centre, 23..=25);
    let sick = centre.record_absence("anna", [23, 25]);
    assert_eq!(hours(&centre, 22)[1], 32.0);
    cancel(&mut centre, ahead);
    cancel(&mut centre, sick);
    assert_eq!(hours(&centre, 22)[1], 0.0);
    centre.record_absence("anna", [22, 24]);
    // Friday was free, and no leave was known for it when the week was planned.
    centre.record_absence("anna", [26, 26]);
    assert_eq!(hours(&centre, 22)[1], 24.0);
}

#[test]
fn a_contract_that_changes_after_thursday_applies_from_the_next_week() {
    for (day, contracts) in [(3, [20, 20]), (4, [40, 20])] {
        let mut facts = definitions(vec![germany()], Vec::new(), vec![agent("anna", 40)]);
        let changed_at = march(&Centre::of(&facts), 8).at(day, 720);
        facts.extend([revision(2, changed_at.0), DirectoryFact::AgentDefined(agent("anna", 20))]);
        let centre = Centre { now: changed_at, ..Centre::of(&facts) };
        let contract =
            |day| centre.planner().hours(&march(&centre, day), &id("agt_anna"), false).contract.0 / HOUR;
        assert_eq!([8, 15].map(contract), contracts);
    }
}

#[test]
fn absence_goes_by_a_shifts_own_day_and_keeps_what_is_past() {
    let nights = "anna,22,22:00,06:30|anna,23,22:00,06:30|anna,24,22:00,06:30";
    for (case, (day, minute), left, leave) in [
        ("ahead", (0, 0), vec![480, 480], 8.0),
        ("in its first minute", (1, 1_320), vec![480, 480], 8.0),
        ("during its break", (2, 135), vec![480, 240, 480], 4.0),
        ("after it", (2, 390), vec![480, 480, 480], 0.0),
    ] {
        let mut centre = Centre::new(balanced(None));
        let week = centre.week();
        centre.publish(&week, nights);
        centre.now = week.at(day, minute) + Millis::from_secs(30);
        centre.record_absence("anna", [23, 23]);
        let planner = centre.planner();
        let work = planner.roster(&week).published.iter().map(|it| it.work().0 / 60_000);
        assert_eq!(
            (Vec::from_iter(work), hours(&centre, 22)[1], hours(&centre, 22)[3]),
            (left, leave, -16.0),
            "{case}"
        );
        assert_eq!(planner.violations(&week, false), [], "{case}");
        // Tuesday stays barred for what is still ahead.
        let span = (week.at(1, 1_380), week.at(2, 300));
        assert!(planner.offer(id("swp_one"), &week, &id("agt_anna"), span, "").is_err(), "{case}");
    }
}

#[test]
fn the_solver_plans_overtime_only_when_asked_and_needed_and_within_the_limits() {
    let limited = |hours| WorkRules { overtime_ms_max: Some(Millis(hours * HOUR)), ..germany() };
    for (rules, overtime, day_count, shift_count) in [
        (germany(), Overtime::Avoided, 7, 3),
        (germany(), Overtime::Allowed, 7, 6),
        (germany(), Overtime::Allowed, 4, 4),
        (limited(0), Overtime::Allowed, 7, 3),
        (limited(20), Overtime::Allowed, 7, 5),
        (balanced(Some(8)), Overtime::Allowed, 7, 4),
    ] {
        let mut centre =
            Centre::of(&definitions(vec![rules], vec![template(8..=8, 510)], vec![agent("anna", 24)]));
        let week = centre.week();
        assert_eq!(centre.solve(&week, overtime, open(&week, day_count)).len(), shift_count, "{overtime:?}");
    }
}

#[test]
fn the_solver_spreads_overtime() {
    let agents = vec![agent("anna", 8), agent("ben", 8)];
    let mut centre = Centre::of(&definitions(vec![germany()], vec![template(8..=8, 510)], agents));
    let week = centre.week();
    centre.solve(&week, Overtime::Allowed, open(&week, 6));
    let overtime = |name| centre.planner().hours(&week, &id(name), true).overtime;
    assert_eq!(["agt_anna", "agt_ben"].map(overtime), [Millis(16 * HOUR); 2]);
}

#[test]
fn the_solver_evens_the_balance_out_when_the_need_allows() {
    // Anna is needed on so many days, and is spare on the others, which Ben covers.
    for (worked, day_count, shift_count) in
        [(1..=6, 4, 4), (1..=6, 6, 5), (1..=5, 4, 5), (1..=4, 6, 6), (1..=4, 5, 5)]
    {
        let agents = vec![agent("anna", 40), agent("ben", 0)];
        let mut centre = Centre::of(&definitions(vec![balanced(None)], vec![template(8..=8, 510)], agents));
        publish(&mut centre, worked.clone());
        centre.record_absence("ben", [22, 21 + day_count]);
        let week = centre.week();
        let pinned = days("ben", 22 + day_count..=28).replace("16:30", "16:30,,,yes");
        centre.draft(&week, centre.shifts(&week, &pinned).unwrap());
        centre.solve(&week, Overtime::Avoided, open(&week, 7));
        assert_eq!(hours(&centre, 22)[0], f64::from(8 * shift_count), "{worked:?}");
    }
}

#[test]
fn an_extra_shift_goes_first_to_agents_with_hours_left_and_a_new_draft_keeps_its_overtime() {
    let agents = vec![agent("anna", 24), agent("ben", 40)];
    let mut centre = Centre::of(&definitions(vec![germany()], vec![template(8..=8, 510)], agents));
    let week = centre.week();
    centre.publish(&week, &[days("anna", 22..=24), days("ben", 22..=25)].join("|"));
    let (planner, span) = (centre.planner(), (week.at(5, 480), week.at(5, 720)));
    let candidates = planner.candidates(&week, span, &[]).unwrap();
    let candidates = Vec::from_iter(candidates.iter().map(|it| (it.agent_id.as_str(), it.overtime.0 / HOUR)));
    assert_eq!(candidates, [("agt_ben", 0), ("agt_anna", 4)]);

    accept_offer(&mut centre, &week, 5, 240);
    centre.solve(&week, Overtime::Avoided, open(&week, 7));
    assert_eq!(centre.planner().hours(&week, &id("agt_anna"), true).overtime, Millis(4 * HOUR));
}

#[test]
fn a_swap_names_the_overtime_that_it_adds_and_is_proposed_last() {
    let mut centre = Centre::new(germany());
    let (week, [anna, ben]) = (centre.week(), ["agt_anna", "agt_ben"].map(id));
    centre.publish(&week, &[days("anna", 27..=27), days("ben", 22..=26)].join("|"));
    let (planner, from) = (centre.planner(), week.at(5, 480));
    let options = planner.swap_options(&anna, from, &centre.need(&week, &[])).unwrap();
    assert_eq!((options.len(), options.last()), (7, Some(&(&ben, None))));
    let requested = planner.request_swap(id("swp_one"), (&anna, from), (&ben, None), "").unwrap();
    centre.fold(requested);
    let planner = centre.planner();
    let swap = planner.rosters.swap(&id("swp_one")).unwrap();
    assert_eq!(
        [None, Some(&ben), Some(&anna)].map(|it| planner.swap_overtime(&swap, it).0 / HOUR),
        [8, 8, 0]
    );
}
