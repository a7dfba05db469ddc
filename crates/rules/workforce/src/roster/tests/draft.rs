use trunkline_model::facts::WorkRules;
use trunkline_model::facts::workforce::Shift;
use trunkline_model::samples::id;
use trunkline_model::vocabulary::{Millis, Timestamp};

use super::{Centre, HOUR, RECORDED, germany};
use crate::roster::{QUARTER, RequestId, Rule, SolverOptions, Week};

/// So many agents from 06:00 to 22:00 on each day.
fn need(week: &Week, agent_count: u32) -> Vec<u32> {
    let starts =
        (0..).map(|nth| week.midnight(0) + Millis(nth * QUARTER.0)).take_while(|at| *at < week.midnight(8));
    let open = |at| (0..8).any(|day| (week.at(day, 360)..week.at(day, 1_320)).contains(&at));
    starts.map(|at| if open(at) { agent_count } else { 0 }).collect()
}

fn solve(centre: &mut Centre, needed: &[u32], seed: u64) -> Vec<Shift> {
    let week = centre.week();
    let (shifts, _) = centre
        .planner()
        .solver_input(&week, &centre.need(&week, needed), SolverOptions::default())
        .unwrap()
        .solve(seed, 100_000, |_| true)
        .unwrap();
    centre.draft(&week, shifts.clone());
    assert_eq!(centre.planner().violations(&week, true), []);
    shifts
}

/// The rule that binds when one agent more than all is needed at an instant.
fn binding_rule(centre: &Centre, draft: bool, at: Timestamp) -> Option<Rule> {
    let (planner, week) = (centre.planner(), centre.week());
    let mut counts = vec![0; (at.since(week.midnight(0)).0 / QUARTER.0) as usize];
    counts.push(4);
    let need = centre.need(&week, &counts);
    planner.binding_rule(&week, draft, &need.skills, &planner.cover(&week, &need, draft).shortfalls()[0])
}

#[test]
fn a_draft_keeps_rules_leave_and_pinned_shifts_and_names_what_binds() {
    let mut centre = Centre::new(WorkRules { off_day_count_min: 2, ..germany() });
    let week = centre.week();
    centre.publish(
        &centre.week_of("2027-03-15"),
        "anna,19,14:00,22:30|anna,20,14:00,22:30|anna,21,14:00,22:30",
    );
    let leave = centre
        .planner()
        .request_leave(id("abs_one"), &super::leave("ben 2027-03-24 2027-03-25"), super::RECORDED, "")
        .unwrap();
    centre.fold(leave);
    let pinned = centre.shifts(&week, "cleo,27,16:10,23:50,,,yes").unwrap();
    centre.draft(&week, pinned.clone());
    let shifts = solve(&mut centre, &need(&week, 3), 1);
    assert!(shifts.contains(&pinned[0]));
    let work = |agent: &str| centre.planner().hours(&week, &id(agent), true).work;
    assert_eq!((work("agt_anna"), work("agt_ben")), (Millis(40 * HOUR), Millis(24 * HOUR)));
    assert_eq!(binding_rule(&centre, true, week.at(2, 180)), Some(Rule::Templates));
    assert_eq!(shifts, solve(&mut centre, &need(&week, 3), 1));
}

#[test]
fn contract_hours_are_named_when_they_leave_demand_uncovered() {
    let mut centre = Centre::new(germany());
    let week = centre.week();
    let rows = ["anna", "ben", "cleo"]
        .map(|name| [22, 23, 24, 25, 26].map(|day| format!("{name},{day},08:00,16:30")).join("|"));
    centre.publish(&week, &rows.join("|"));
    let rule = |day| binding_rule(&centre, false, week.at(day, 720));
    assert_eq!((rule(5), rule(2)), (Some(Rule::ContractHours), Some(Rule::Overlap)));
    assert_eq!(binding_rule(&Centre::new(germany()), false, week.at(5, 720)), None);
}

#[test]
fn drafting_again_leaves_a_good_published_roster_as_it_is() {
    let mut centre = Centre::new(germany());
    let week = centre.week();
    let first = solve(&mut centre, &need(&week, 1), 1);
    centre.publish_draft(&week);
    assert_eq!(solve(&mut centre, &need(&week, 1), 2), first);
}

#[test]
fn breaks_of_equal_shifts_are_staggered() {
    let mut centre = Centre::new(germany());
    let week = centre.week();
    let needed: Vec<u32> = (0..764).map(|quarter| if (32..66).contains(&quarter) { 3 } else { 0 }).collect();
    assert_eq!(solve(&mut centre, &needed, 1).len(), 3);
    assert_eq!(centre.scheduled(&week, true)[36..62].iter().min(), Some(&2));
}

#[test]
#[ignore = "needs --long"]
fn a_week_for_a_thousand_agents_is_legal_and_covers_a_need_that_their_hours_just_allow() {
    let names: Vec<String> = (0..1_000).map(|nth| format!("a{nth}")).collect();
    let names: Vec<&str> = names.iter().map(String::as_str).collect();
    let mut centre = Centre::with_agents(WorkRules { off_day_count_min: 2, ..germany() }, &names);
    let week = centre.week();
    // From 06:00, by the hour. The week needs about 37,000 of the 40,000 hours that the contracts have.
    let profile = [90, 180, 280, 380, 450, 490, 510, 530, 540, 520, 450, 380, 300, 240, 170, 90];
    let mut needed = vec![0; 764];
    for (day, percent) in (0..).zip([115, 110, 105, 105, 100, 75, 55]) {
        let first = (week.at(day, 360).since(week.midnight(0)).0 / QUARTER.0) as usize;
        (0..64).for_each(|quarter| needed[first + quarter] = profile[quarter / 4] * percent / 100);
    }
    let input =
        centre.planner().solver_input(&week, &centre.need(&week, &needed), SolverOptions::default()).unwrap();
    centre.draft(&week, input.solve(1, input.move_count(), |_| true).unwrap().0);
    assert_eq!(centre.planner().violations(&week, true), []);
    let scheduled = centre.scheduled(&week, true);
    let missing: u32 =
        needed.iter().zip(scheduled).map(|(needed, scheduled)| needed.saturating_sub(scheduled as u32)).sum();
    assert!(missing * 50 < needed.iter().sum(), "{missing} quarter-hours are uncovered");
}

#[test]
fn leave_and_an_extra_shift_that_come_during_a_run_are_applied_to_its_result() {
    let mut centre = Centre::new(germany());
    let (week, cleo) = (centre.week(), id("agt_cleo"));
    let input = centre
        .planner()
        .solver_input(&week, &centre.need(&week, &need(&week, 1)), SolverOptions::default())
        .unwrap();
    let solved = centre
        .shifts(&week, "anna,22,08:00,12:00|anna,23,08:00,12:00|ben,22,08:00,12:00|cleo,24,08:00,12:00")
        .unwrap();
    centre.record_absence("anna", [22, 22]);
    centre.add_leave("ben 2027-03-22 08:00-09:00", RECORDED).unwrap();
    centre.fold([centre
        .planner()
        .offer(id("swp_one"), &week, &cleo, (week.at(2, 780), week.at(2, 1_020)), "")
        .unwrap()]);
    centre.fold(centre.planner().answer(&cleo, &RequestId::Swap(id("swp_one")), true, "").unwrap());

    centre.draft(&week, input.updated(&centre.planner(), solved));

    assert_eq!(
        ["anna", "ben", "cleo"].map(|it| centre.texts(&week, it, true).join("|")),
        ["08:00-12:00", "08:00-12:00 Leave 08:00-09:00", "13:00-17:00"]
    );
    assert_eq!(centre.planner().violations(&week, true), []);
}
