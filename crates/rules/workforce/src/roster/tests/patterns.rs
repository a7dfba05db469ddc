use trunkline_model::facts::workforce::{PatternDay, Shift};
use trunkline_model::facts::{Agent, ShiftTemplate, WorkRules};
use trunkline_model::samples::id;
use trunkline_model::vocabulary::{AgentId, Millis};

use super::{APPROVED, Centre, HOUR, agent, definitions, germany, pattern, template};
use crate::roster::week::local;
use crate::roster::{AgentFit, Overtime, Rejection, RequestId, Rule, Week};

const MONDAY: &str = "2027-03-22";

/// An agent's shifts, as `Mon 8-16`.
fn shown(week: &Week, shifts: &[Shift], name: &str) -> String {
    let show = |it: &Shift| {
        let [from, to] = [it.from, it.to].map(|at| local(&week.zone, at));
        format!("{} {}-{}", from.strftime("%a"), from.hour(), to.hour())
    };
    let mut own = Vec::from_iter(shifts.iter().filter(|it| it.agent_id.as_str()[4..] == *name));
    own.sort();
    Vec::from_iter(own.into_iter().map(show)).join(", ")
}

fn fit(centre: &Centre, week: &Week, name: &str) -> AgentFit {
    centre.planner().fits(week, true, [&id(&format!("agt_{name}"))]).remove(0)
}

/// Anna and Ben have 40 hours, and there is no template.
fn without_templates(rules: WorkRules) -> Centre {
    Centre::of(&definitions(vec![rules], Vec::new(), vec![agent("anna", 40), agent("ben", 40)]))
}

#[test]
fn the_solver_keeps_to_availability_and_names_it_as_the_cause_of_a_shortfall() {
    let mut centre = Centre::with_agents(germany(), &["anna"]);
    let week = centre.week();
    centre.set_pattern("anna", MONDAY, "6..15 off 14..23 off off 8..12 off");
    assert_eq!(shown(&week, &centre.solve(&week, Overtime::Avoided, |_| 1), "anna"), "Mon 6-14, Wed 14-22");
    let mut counts = vec![0; 96 + 48];
    counts.push(1);
    let (planner, need) = (centre.planner(), centre.need(&week, &counts));
    let shortfall = planner.cover(&week, &need, true).shortfalls()[0];
    assert_eq!(planner.binding_rule(&week, true, &need.skills, &shortfall), Some(Rule::Pattern));
}

#[test]
fn a_rotation_of_any_length_runs_on_over_weeks_and_clock_changes_and_is_staggered() {
    let mut centre = without_templates(germany());
    let (agents, days) = (["agt_anna", "agt_ben"].map(id), pattern("6-14 6-14 22-6 22-6 off off off off"));
    // It began in February, and applies from today.
    let facts = centre.planner().set_patterns(&agents, "2027-02-21", &days, 4, "").unwrap();
    centre.fold(facts);
    for (date, anna, ben) in [
        ("2027-03-15", "Wed 6-14, Thu 6-14, Fri 22-6, Sat 22-6", "Mon 22-6, Tue 22-6, Sun 6-14"),
        (MONDAY, "Thu 6-14, Fri 6-14, Sat 22-6, Sun 22-6", "Mon 6-14, Tue 22-6, Wed 22-6"),
    ] {
        let week = centre.week_of(date);
        let shifts = centre.solve(&week, Overtime::Avoided, |_| 1);
        assert_eq!(["anna", "ben"].map(|it| shown(&week, &shifts, it)), [anna, ben]);
        centre.publish_draft(&week);
    }
    assert_eq!(fit(&centre, &centre.week_of("2027-02-22"), "anna").pattern, []);
}

#[test]
fn a_later_pattern_takes_over_on_its_day_and_an_earlier_one_replaces_it() {
    let mut centre = without_templates(germany());
    let week = centre.week();
    let coming = |centre: &Centre| centre.planner().coming_patterns(&id("agt_anna")).len();
    centre.set_pattern("anna", "2027-03-01", "8-16");
    centre.set_pattern("anna", "2027-03-24", "off 9..17");
    centre.set_pattern("anna", "2027-03-27", "");
    assert_eq!(
        (fit(&centre, &week, "anna").pattern, coming(&centre)),
        (pattern("8-16 8-16 off 9..17 off any any"), 3)
    );
    centre.now = week.midnight(1);
    centre.set_pattern("anna", "2027-03-01", "");
    assert_eq!(
        (fit(&centre, &week, "anna").pattern, coming(&centre)),
        (pattern("8-16 any any any any any any"), 0)
    );
}

#[test]
fn fixed_shifts_give_way_to_leave_pins_and_rules_and_only_the_last_is_reported() {
    let mut centre = without_templates(WorkRules { off_day_count_min: 2, ..germany() });
    let week = centre.week();
    centre.set_pattern("anna", MONDAY, "8-16 8-16 8-16 8-16 8-16 off off");
    centre.set_pattern("ben", MONDAY, "8-18 8-18 8-18 8-18 8-18 8-18 off");
    centre.record_absence("anna", [24, 24]);
    centre.draft(&week, centre.shifts(&week, "anna,26,12:00,15:00,,,yes").unwrap());
    let shifts = centre.solve(&week, Overtime::Avoided, |_| 1);
    assert_eq!(shown(&week, &shifts, "anna"), "Mon 8-16, Tue 8-16, Thu 8-16, Fri 12-15");
    // A sixth shift would be 55:30 h.
    assert_eq!(shown(&week, &shifts, "ben"), "Mon 8-18, Tue 8-18, Wed 8-18, Thu 8-18, Fri 8-18");
    assert_eq!(["anna", "ben"].map(|it| fit(&centre, &week, it).missed_fixed), [vec![], vec![week.date(5)]]);
}

#[test]
fn fixed_shifts_count_as_cover_and_hours_and_their_breaks_are_staggered() {
    let agents = vec![agent("anna", 8), agent("ben", 8), agent("cleo", 0)];
    let mut centre = Centre::of(&definitions(vec![germany()], vec![template(8..=8, 480)], agents));
    let week = centre.week();
    for name in ["anna", "ben"] {
        centre.set_pattern(name, MONDAY, "8-16 any any any any any any");
    }
    let open = |at| (0..2).any(|day| (week.at(day, 480)..week.at(day, 960)).contains(&at));
    let shifts = centre.solve(&week, Overtime::Avoided, |at| 2 * u32::from(open(at)));
    assert_eq!(
        ["anna", "ben", "cleo"].map(|it| shown(&week, &shifts, it)),
        ["Mon 8-16", "Mon 8-16", "Tue 8-16"]
    );
    assert_eq!(centre.scheduled(&week, true)[32..64].iter().min(), Some(&1));
}

#[test]
fn a_new_draft_does_not_bring_back_a_fixed_shift_that_was_given_away() {
    let mut centre = Centre::with_agents(germany(), &["anna", "ben"]);
    let (week, [anna, ben]) = (centre.week(), ["agt_anna", "agt_ben"].map(id));
    centre.set_pattern("anna", MONDAY, "8-17 8-17 off off off off off");
    centre.set_pattern("ben", MONDAY, "off");
    let first = centre.solve(&week, Overtime::Avoided, |_| 2);
    centre.publish_draft(&week);
    assert_eq!(centre.solve(&week, Overtime::Avoided, |_| 2), first);
    let request = RequestId::Swap(id("swp_one"));
    let facts =
        centre.planner().request_swap(id("swp_one"), (&anna, week.at(1, 480)), (&ben, None), "").unwrap();
    centre.fold(facts);
    let facts = centre.planner().answer(&ben, &request, true, "").unwrap();
    centre.fold(facts);
    let facts = centre.planner().decide(&anna, &request, APPROVED, "").unwrap();
    centre.fold(facts);
    let shifts = centre.solve(&week, Overtime::Avoided, |_| 2);
    assert_eq!(["anna", "ben"].map(|it| shown(&week, &shifts, it)), ["Mon 8-17", "Tue 8-17"]);
    assert_eq!(fit(&centre, &week, "anna").missed_fixed, []);
}

#[test]
fn a_pattern_blocks_new_shifts_unless_they_are_pinned_and_ranks_candidates() {
    let mut centre = Centre::new(germany());
    let week = centre.week();
    centre.publish(&week, "anna,22,08:00,12:00");
    centre.set_pattern("anna", MONDAY, "off");
    let mut publish = |rows: &str| {
        centre.draft(&week, centre.shifts(&week, &format!("anna,22,08:00,12:00|{rows}")).unwrap());
        centre.planner().publish(&week, String::new()).map(drop).map_err(|it| it.to_string())
    };
    assert_eq!(publish("ben,22,08:00,12:00"), Ok(()));
    assert_eq!(publish("anna,23,08:00,12:00,,,yes"), Ok(()));
    assert!(
        publish("anna,23,08:00,12:00").unwrap_err().ends_with(
            "on 2027-03-23: the shift lies outside the agent's work pattern: pin it if it is agreed"
        )
    );
    centre.publish(&week, "ben,22,08:00,12:00|cleo,23,08:00,12:00");

    let planner = centre.planner();
    let candidates = planner.candidates(&week, (week.at(3, 480), week.at(3, 720)), &[]).unwrap();
    let candidates = Vec::from_iter(candidates.iter().map(|it| (it.agent_id.as_str(), it.outside_pattern)));
    assert_eq!(candidates, [("agt_ben", false), ("agt_cleo", false), ("agt_anna", true)]);
    let options = planner.swap_options(&id("agt_ben"), week.at(0, 480), &centre.need(&week, &[])).unwrap();
    assert_eq!(Vec::from_iter(options.iter().map(|it| it.0.as_str())), ["agt_cleo", "agt_cleo", "agt_anna"]);
}

#[test]
fn leave_before_publication_stands_for_the_patterns_usual_work() {
    for (days, leave, hours) in [
        ("any any any off off off off", [22, 24], 24.0),
        ("any any any off off off off", [25, 28], 0.0),
        ("off off 8-12 any off 8..20 off", [24, 25], 14.0),
        ("off off off off off 8-17 8-17", [27, 27], 8.5),
        ("any any any any any any off", [26, 27], 4.8),
        ("off any any any any any any", [27, 28], 4.8),
    ] {
        let mut centre = Centre::of(&definitions(vec![germany()], Vec::new(), vec![agent("anna", 24)]));
        centre.set_pattern("anna", MONDAY, days);
        centre.record_absence("anna", leave);
        let leave = centre.planner().hours(&centre.week(), &id("agt_anna"), false).leave;
        assert_eq!(leave.0 as f64 / HOUR as f64, hours, "{days}");
    }
}

#[test]
fn leave_in_a_published_week_keeps_its_hours_when_the_pattern_changes() {
    let mut centre = Centre::new(germany());
    let week = centre.week();
    centre.record_absence("anna", [22, 26]);
    centre.publish(&week, "ben,22,08:00,12:00");
    centre.now = centre.now + Millis(1);
    centre.set_pattern("anna", MONDAY, "off off any any any any any");
    assert_eq!(centre.planner().hours(&week, &id("agt_anna"), false).leave, Millis(40 * HOUR));
}

#[test]
fn a_chosen_shift_takes_no_fixed_shift_of_a_later_week_away() {
    let weekends = WorkRules { weekend_count_max: 2, ..germany() };
    let every_third = format!("{}any any any any any 8-16 off", "any ".repeat(14));
    for (rules, days) in [
        (germany(), "6-14 off off any any any any"),
        (WorkRules { work_day_count_max: 4, ..germany() }, "14-22 14-22 off any any any any"),
        (weekends, every_third.as_str()),
    ] {
        let mut centre =
            Centre::of(&definitions(vec![rules], vec![template(14..=14, 510)], vec![agent("anna", 40)]));
        centre.set_pattern("anna", "2027-04-05", days);
        for date in ["2027-04-05", "2027-04-12", "2027-04-19"] {
            let week = centre.week_of(date);
            // The weekend needs agents most.
            centre.solve(&week, Overtime::Avoided, |at| u32::from((5..7).contains(&week.day_of(at))) + 1);
            assert_eq!(fit(&centre, &week, "anna").missed_fixed, [], "{days}: {date}");
            centre.publish_draft(&week);
        }
    }
}

#[test]
fn a_fixed_night_that_the_clock_change_makes_too_long_keeps_its_length() {
    let mut centre = without_templates(WorkRules { day_ms_max: Millis(8 * HOUR), ..germany() });
    let week = centre.week_of("2027-10-25");
    centre.set_pattern("anna", "2027-10-25", "off off off off 22-6 22-6 off");
    assert_eq!(shown(&week, &centre.solve(&week, Overtime::Avoided, |_| 1), "anna"), "Fri 22-6, Sat 22-5");
    assert_eq!(fit(&centre, &week, "anna").missed_fixed, []);
    centre.draft(&week, Vec::new());
    assert_eq!(fit(&centre, &week, "anna").missed_fixed, [week.date(4), week.date(5)]);
}

#[test]
fn a_template_for_some_work_rules_goes_to_their_agents_alone() {
    let students = WorkRules { work_rule_id: id("wrk_students"), ..germany() };
    let short = ShiftTemplate { work_rule_ids: vec![id("wrk_students")], ..template(8..=8, 240) };
    let ben = Agent { work_rule_id: Some(id("wrk_students")), ..agent("ben", 4) };
    let mut centre =
        Centre::of(&definitions(vec![germany(), students], vec![short], vec![agent("anna", 40), ben]));
    let week = centre.week();
    let shifts = centre.solve(&week, Overtime::Avoided, |at| {
        2 * u32::from((week.at(0, 480)..week.at(0, 720)).contains(&at))
    });
    assert_eq!(["anna", "ben"].map(|it| shown(&week, &shifts, it)), ["", "Mon 8-12"]);
}

#[test]
fn a_sick_day_between_shifts_breaks_no_rule_and_only_a_published_past_shift_is_exempt() {
    let mut centre = Centre::new(WorkRules { off_day_count_min: 2, ..germany() });
    let week = centre.week();
    centre.publish(&week, "anna,22,08:00,12:00|anna,23,08:00,12:00|anna,24,08:00,12:00");
    centre.record_absence("anna", [23, 23]);
    assert_eq!(centre.planner().violations(&week, false), []);
    centre.now = week.midnight(7) + Millis(HOUR);
    centre.draft(&week, centre.shifts(&week, "anna,23,08:00,12:00").unwrap());
    assert!(
        matches!(centre.planner().publish(&week, String::new()), Err(Rejection::RulesBroken(it)) if it[0].rule == Rule::Absence)
    );
}

#[test]
fn a_malformed_pattern_is_refused_with_its_cause() {
    let (centre, anna) = (Centre::new(germany()), id::<AgentId>("agt_anna"));
    let planner = centre.planner();
    let late = vec![PatternDay::default(), PatternDay { end_minute: 1_440, ..pattern("8-16")[0] }];
    for (agents, date, days, expected) in [
        (vec![anna.clone(), anna.clone()], MONDAY, pattern("off"), "each named once"),
        (Vec::new(), MONDAY, pattern("off"), "1 to 200 agents"),
        (vec![anna.clone(), id("agt_dora")], MONDAY, pattern("off"), "there is no agent agt_dora"),
        (vec![anna.clone()], "1999-01-01", pattern("off"), "not in the years 2000 to 2199"),
        (vec![anna.clone()], MONDAY, pattern(&"off ".repeat(92)), "at most 91 days"),
        (
            vec![anna.clone()],
            MONDAY,
            pattern("off 7-19"),
            "day 2 breaks the work rules of agt_anna: 11:15 h of work",
        ),
        (
            vec![anna.clone()],
            MONDAY,
            pattern("6-14 off 14-22"),
            "day 3 breaks the work rules of agt_anna: 8:00 h of rest",
        ),
        (vec![anna.clone()], MONDAY, late, "day 2: a time is from 00:00 to 23:59"),
        (vec![anna.clone()], MONDAY, pattern("0-0"), "day 1: a fixed shift needs a start and an end"),
    ] {
        let refused = planner.set_patterns(&agents, date, &days, 0, "").unwrap_err().to_string();
        assert!(refused.contains(expected), "{refused}");
    }
    for days in ["off", "8-16 any any any any any any"] {
        assert!(planner.set_preferences(&anna, &pattern(days), "").is_err(), "{days}");
    }
}
