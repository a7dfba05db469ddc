use trunkline_model::facts::{ShiftTemplate, TemplateBreak, WorkRules};
use trunkline_model::samples::id;
use trunkline_model::vocabulary::Millis;

use super::{Centre, HOUR, agent, definitions, germany, template};
use crate::roster::week::local;
use crate::roster::{Overtime, QUARTER, Rule, sheet};

const SPRING: &str = "2027-03-27";
const AUTUMN: &str = "2027-10-30";

#[test]
fn a_template_keeps_its_clock_times_unless_that_breaks_a_rule() {
    let with_break = |it| ShiftTemplate { breaks: vec![TemplateBreak { length_ms: Millis(HOUR / 2) }], ..it };
    let short_days = WorkRules { day_ms_max: Millis(8 * HOUR), ..germany() };
    let half_past_two = ShiftTemplate { first_start_minute: 150, ..template(3..=3, 240) };
    let unlimited = WorkRules::unlimited(id("wrk_none"));
    for (date, day, template, rules, expected) in [
        (AUTUMN, 5, template(22..=22, 510), germany(), ("22:00", "06:30", 540)),
        (SPRING, 5, template(22..=22, 510), germany(), ("22:00", "06:30", 420)),
        // Above nine hours of work, its own break is too short.
        (AUTUMN, 5, with_break(template(22..=22, 540)), germany(), ("22:00", "07:00", 555)),
        (AUTUMN, 5, template(22..=22, 510), short_days, ("22:00", "05:30", 480)),
        (AUTUMN, 5, template(8..=8, 1_440), unlimited, ("08:00", "07:00", 1_440)),
        // These start in the hour that the clock skips.
        (SPRING, 6, template(2..=2, 240), germany(), ("03:00", "06:00", 180)),
        (SPRING, 6, half_past_two, germany(), ("03:00", "06:30", 210)),
        (SPRING, 6, template(2..=2, 60), germany(), ("03:00", "04:00", 60)),
    ] {
        let centre = Centre::of(&definitions(vec![rules.clone()], vec![template], Vec::new()));
        let week = centre.week_of(date);
        let shift = centre.planner().templates(&week)[0][0].shift(&week, day, &id("agt_anna"), &rules);
        let [from, to] = [shift.from, shift.to].map(|at| local(&week.zone, at).strftime("%H:%M").to_string());
        assert_eq!((from.as_str(), to.as_str(), shift.work().0 / 60_000), expected, "{date}");
    }
}

#[test]
fn the_added_hour_is_overtime_that_only_a_limit_prevents() {
    for (overtime_ms_max, expected) in [(None, (5, 41)), (Some(Millis::ZERO), (4, 33))] {
        let rules = WorkRules { overtime_ms_max, ..germany() };
        let mut centre =
            Centre::of(&definitions(vec![rules], vec![template(22..=22, 510)], vec![agent("anna", 40)]));
        let week = centre.week_of(AUTUMN);
        let night = |at| (1..6).any(|day| (week.at(day, 1_320)..week.at(day, 1_830)).contains(&at));
        let shift_count = centre.solve(&week, Overtime::Avoided, |at| u32::from(night(at))).len();
        assert_eq!(
            (shift_count, centre.planner().hours(&week, &id("agt_anna"), true).work.0 / HOUR),
            expected
        );
    }
}

#[test]
fn the_end_of_the_long_night_can_be_covered_unless_the_days_hours_forbid_it() {
    for (day_hours, expected) in [(10, None), (8, Some(Rule::DayHours))] {
        let rules = WorkRules { day_ms_max: Millis(day_hours * HOUR), ..germany() };
        let centre =
            Centre::of(&definitions(vec![rules], vec![template(22..=22, 510)], vec![agent("anna", 40)]));
        let (planner, week) = (centre.planner(), centre.week_of(AUTUMN));
        let mut counts = vec![0; (week.at(6, 345).since(week.midnight(0)).0 / QUARTER.0) as usize];
        counts.push(1);
        let need = centre.need(&week, &counts);
        let shortfall = planner.cover(&week, &need, false).shortfalls()[0];
        assert_eq!(planner.binding_rule(&week, false, &need.skills, &shortfall), expected);
    }
}

#[test]
fn a_sheet_tells_the_two_readings_of_the_repeated_hour_apart() {
    let mut centre = Centre::new(germany());
    let week = centre.week_of(AUTUMN);
    for (times, work_minutes) in [
        ("2027-10-30,22:00,06:30,02:30-02:00B", 540),
        ("2027-10-30,22:00,06:30,02:45B-03:15", 540),
        ("2027-10-30,22:00,02:30B,00:00-00:15", 315),
        ("2027-10-31,02:30,06:00,02:00B-02:15B", 255),
    ] {
        let shifts = centre.shifts(&week, &format!("anna,{times}")).unwrap();
        assert_eq!(shifts[0].work().0 / 60_000, work_minutes, "{times}");
        centre.draft(&week, shifts);
        assert!(sheet::write(&centre.planner(), &week, None).contains(times), "{times}");
    }
}
