use trunkline_model::facts::workforce::Shift;
use trunkline_model::facts::{Agent, DefinitionKind, DirectoryFact, StaffGroup, WorkRules};
use trunkline_model::kernel::{Decider as _, replay};
use trunkline_model::samples::{id, revision};
use trunkline_model::vocabulary::Millis;

use super::{Centre, HOUR, agent, definitions, germany};
use crate::roster::{Rejection, Rule, breaks, calendar, sheet};

#[test]
fn german_breaks_begin_above_six_and_nine_hours() {
    for (work, pause) in [(360, 0), (361, 30), (540, 30), (541, 45)] {
        assert_eq!(germany().break_for(Millis(work * 60_000)), Millis(pause * 60_000), "{work}");
    }
    for (length, pause) in [(360, 0), (375, 15), (510, 30), (570, 30), (585, 45), (645, 45)] {
        let needed: Millis = breaks::needed(&germany(), Millis(length * 60_000)).into_iter().sum();
        assert_eq!(needed, Millis(pause * 60_000), "{length}");
    }
}

#[test]
fn the_checker_names_each_broken_rule_with_its_value() {
    let days = |days: &[u32], times: &str| {
        days.iter().map(|it| format!("anna,{it},{times}")).collect::<Vec<_>>().join("|")
    };
    let strict = WorkRules { off_day_count_min: 2, weekend_count_max: 1, ..germany() };
    for (rules, before, rows, expected) in [
        (germany(), "", days(&[22, 23, 24, 25, 26], "09:00,17:30"), None),
        (germany(), "", "anna,26,14:00,22:00|anna,27,09:00,12:00".to_owned(), None),
        // The clocks go forward in that night.
        (
            germany(),
            "",
            "anna,27,14:00,22:00|anna,28,09:00,12:00".to_owned(),
            Some((Rule::Rest, "10:00 h of rest, less than 11:00 h")),
        ),
        (
            germany(),
            "anna,21,15:00,23:00",
            days(&[22], "06:00,10:00"),
            Some((Rule::Rest, "7:00 h of rest, less than 11:00 h")),
        ),
        (
            germany(),
            "",
            days(&[22], "08:00,19:00"),
            Some((Rule::DayHours, "10:15 h of work, more than 10:00 h")),
        ),
        (
            germany(),
            "",
            days(&[22], "08:00,16:00,12:00-12:20 14:00-14:10"),
            Some((Rule::Breaks, "0:20 h of breaks, less than 0:30 h")),
        ),
        (
            germany(),
            "",
            days(&[22], "08:00,16:00,08:30-09:00"),
            Some((Rule::Breaks, "7:00 h without a break, more than 6:00 h")),
        ),
        (germany(), "", days(&[22, 23, 24, 25, 26], "09:00,18:00"), None),
        (
            germany(),
            "",
            days(&[22, 23, 24, 25, 26, 27], "09:00,18:00"),
            Some((Rule::WeekHours, "51:00 h in the week, more than 48:00 h")),
        ),
        (
            WorkRules { overtime_ms_max: Some(Millis::ZERO), ..germany() },
            "",
            days(&[22, 23, 24, 25, 26], "09:00,18:00"),
            Some((Rule::Overtime, "2:30 h of overtime, more than 0:00 h")),
        ),
        (
            germany(),
            "anna,20,09:00,12:00|anna,21,09:00,12:00",
            days(&[22, 23, 24, 25, 26], "09:00,12:00"),
            Some((Rule::WorkDays, "7 working days in a row, more than 6")),
        ),
        (
            germany(),
            "",
            "anna,22,08:00,10:00|anna,22,09:00,11:00".to_owned(),
            Some((Rule::Overlap, "two shifts overlap or start on one day")),
        ),
        (
            strict.clone(),
            "",
            days(&[22, 24], "09:00,12:00"),
            Some((Rule::DaysOff, "days off in a row: 1, fewer than 2")),
        ),
        (
            strict,
            "anna,20,09:00,12:00",
            days(&[28], "09:00,12:00"),
            Some((Rule::Weekends, "more than 1 of four weekends")),
        ),
    ] {
        let mut centre = Centre::new(rules);
        let week = centre.week();
        if !before.is_empty() {
            centre.publish(&centre.week_of("2027-03-15"), before);
        }
        centre.draft(&week, centre.shifts(&week, &rows).unwrap());
        let found = centre.planner().violations(&week, true);
        let found: Vec<_> = found.iter().map(|it| (it.rule, it.detail.as_str())).collect();
        assert_eq!(found, Vec::from_iter(expected), "{rows}");
        let refused =
            matches!(centre.planner().publish(&week, String::new()), Err(Rejection::RulesBroken(_)));
        assert_eq!(refused, expected.is_some(), "{rows}");
    }
}

#[test]
fn a_night_shift_over_a_clock_change_is_as_long_as_its_instants() {
    let centre = Centre::new(germany());
    for (date, quarter_count, hours) in
        [("2027-03-27", 668, 7), ("2027-10-30", 676, 9), ("2027-06-05", 672, 8)]
    {
        let week = centre.week_of(date);
        let shift = &centre.shifts(&week, &format!("anna,{date},22:00,06:00")).unwrap()[0];
        assert_eq!(
            (centre.scheduled(&week, true).len(), shift.to.since(shift.from)),
            (quarter_count, Millis(hours * HOUR))
        );
    }
}

#[test]
fn a_sheet_finds_a_russian_name_in_either_spelling_and_prefers_the_exact_one() {
    let centre = Centre::with_agents(germany(), &["a=Алёна", "b=Петр", "c=Артём", "d=Артем"]);
    for (name, agent_id) in [("алена", "agt_a"), ("Пётр", "agt_b"), ("Артём", "agt_c"), ("Артем", "agt_d")]
    {
        let shifts = centre.shifts(&centre.week(), &format!("{name},23,08:00,12:00")).unwrap();
        assert_eq!(shifts[0].agent_id.as_str(), agent_id);
    }
}

#[test]
fn a_sheet_is_read_however_times_are_written_and_refused_with_its_line() {
    let mut centre = Centre::new(germany());
    let week = centre.week();
    let plain = centre.shifts(&week, "agt_anna,2027-03-23,08:00,16:30,12:00-12:30,14:00-15:00,yes").unwrap();
    for row in [
        "Anna,23,8:00 AM,4:30 PM,12:00 - 12:30,14:00–15:00,X",
        "anna,2027-03-23 00:00:00.000,8:00:00.000,16:30:00,12:00-12:30,14:00-15:00,TRUE|ben,23,,|ben,24,OFF,|ben,25,-,-|ben,26,Frei,|ben,27,в,",
    ] {
        assert_eq!(centre.shifts(&week, row).unwrap(), plain, "{row}");
    }
    for (rows, expected) in [
        (
            "anna,23,08:00,12:00|dora,23,08:00,12:00",
            "line 3: `dora` is not an agent's id, staff number or name",
        ),
        ("anna,29,08:00,12:00", "line 2: `29.03.2027` is not a date from 2027-03-22 to 2027-03-28"),
        ("anna,23,8,12:00", "line 2: `8` is not a time: expected as 08:30"),
        (
            "anna,23,08:00,12:00,13:00-13:30",
            "line 2: the shift of agt_anna has activities that overlap or lie outside it",
        ),
    ] {
        assert_eq!(centre.shifts(&week, rows).unwrap_err().to_string(), expected);
    }
    centre.draft(&week, plain);
    let written = sheet::write(&centre.planner(), &week, None);
    assert_eq!(
        written.lines().nth(1),
        Some("agt_anna,2027-03-23,08:00,16:30,12:00-12:30,14:00-15:00,yes,anna")
    );
}

#[test]
fn a_file_for_people_has_names_where_they_are_read_back() {
    let mut centre = Centre::with_agents(germany(), &["anna", "007"]);
    let (week, rows) = (centre.week(), "agt_007,23,08:00,12:00|anna,23,09:00,13:00,,,yes");
    centre.draft(&week, centre.shifts(&week, rows).unwrap());
    let wording = sheet::SheetWording { headings: sheet::COLUMNS, name: "note", yes: "да", separator: ';' };
    let written = sheet::write(&centre.planner(), &week, Some(&wording));
    let lines: Vec<_> = written.lines().skip(1).collect();
    assert_eq!(lines, ["agt_007;2027-03-23;08:00;12:00;;;;007", "anna;2027-03-23;09:00;13:00;;;да;"]);
    let read = |rows: &str| centre.shifts(&week, rows).unwrap();
    assert_eq!(read(&lines.join("|").replace(';', ",")), read(rows));
}

#[test]
fn a_heading_is_recognised_in_the_singular_and_the_plural() {
    let places = sheet::headings(&["Agents", "Date", "Start", "End", " Break"].map(str::to_owned));
    assert_eq!(
        places,
        Some([Some(0), Some(1), Some(2), Some(3), Some(4), None, None, None, None, None, None])
    );
}

#[test]
fn the_calendar_feed_has_the_agents_published_shifts_in_utc() {
    let mut centre = Centre::new(germany());
    let week = centre.week();
    centre.publish(&week, "anna,26,09:00,17:30|anna,28,09:00,12:00|ben,22,09:00,12:00");
    centre.draft(&week, centre.shifts(&week, "anna,23,09:00,12:00").unwrap());
    let feed = calendar::feed(&centre.planner(), &id("agt_anna"));
    let lines: Vec<&str> =
        feed.split("\r\n").filter(|it| it.starts_with("DTSTART") || it.contains("Break")).collect();
    assert_eq!(
        lines,
        ["DTSTART:20270326T080000Z", "DESCRIPTION:Break 13:00-13:30", "DTSTART:20270328T070000Z"]
    );
    // A calendar that has the shift would show it twice under another UID.
    assert!(feed.contains("\r\nUID:agt_anna-2027-03-26@trunkline\r\n"), "{feed}");
}

#[test]
fn an_agent_who_has_moved_keeps_neither_staff_group_from_publishing() {
    let mut facts = definitions(vec![germany()], Vec::new(), vec![agent("anna", 40), agent("ben", 40)]);
    let mut centre = Centre::of(&facts);
    let week = centre.week();
    centre.publish(&week, "anna,22,08:00,12:00");
    let mut operator = centre.directory.operator(centre.now).unwrap().clone();
    let claims = StaffGroup::new(id("stg_claims"), vec![id("que_travel")]);
    operator.staff_groups.push(StaffGroup { teams: vec![id("tem_claims")], ..claims });
    let anna = Agent { team_id: Some(id("tem_claims")), ..agent("anna", 40) };
    centre.now = week.midnight(2);
    facts.extend([
        revision(2, centre.now.0),
        DirectoryFact::OperatorDefined(operator),
        DirectoryFact::AgentDefined(anna),
    ]);
    centre.directory = replay(&facts);
    let other = centre.planner().week(&id("stg_claims"), "2027-03-22").unwrap();
    centre.publish(&other, "anna,25,08:00,12:00");
    centre.publish(&week, "anna,22,08:00,12:00|ben,25,08:00,12:00");
    assert_eq!([&week, &other].map(|it| centre.planner().violations(it, false)), [[], []]);
    centre.draft(&week, centre.shifts(&week, "anna,26,08:00,12:00").unwrap());
    assert_eq!(centre.planner().violations(&week, true)[0].rule, Rule::Membership);
}

#[test]
fn the_shifts_of_a_removed_staff_group_give_way_to_leave_and_to_the_week_of_its_successor() {
    let mut centre = Centre::new(germany());
    let old = centre.week();
    centre.publish(&old, "anna,22,08:00,12:00|anna,23,08:00,12:00|ben,23,08:00,12:00|cleo,24,08:00,12:00");
    let (anna, span) = (id("agt_anna"), (old.at(4, 480), old.at(4, 720)));
    centre.fold([centre.planner().offer(id("swp_one"), &old, &anna, span, "").unwrap()]);
    let mut operator = centre.directory.operator(centre.now).unwrap().clone();
    operator.staff_groups[0].staff_group_id = id("stg_next");
    centre.now = old.at(0, 540);
    [revision(2, centre.now.0), DirectoryFact::OperatorDefined(operator)]
        .iter()
        .for_each(|it| centre.directory.evolve(it));
    let week = centre.planner().week(&id("stg_next"), "2027-03-22").unwrap();
    let starts = |centre: &Centre| {
        ["agt_anna", "agt_ben", "agt_cleo"].map(|agent_id| {
            let planner = centre.planner();
            let shifts = planner.rosters.shifts_of(&id(agent_id), week.midnight(0), week.midnight(7));
            Vec::from_iter(shifts.map(|it| it.shift.from))
        })
    };

    assert_eq!(centre.planner().hours(&week, &anna, true).work, Millis(8 * HOUR));
    assert!(!centre.planner().is_offered(&anna, span));
    centre.record_absence("cleo", [24, 24]);
    assert_eq!(starts(&centre), [vec![week.at(0, 480), week.at(1, 480)], vec![week.at(1, 480)], vec![]]);
    centre.publish(&week, "anna,23,09:00,13:00");
    assert_eq!(starts(&centre), [vec![week.at(0, 480), week.at(1, 540)], vec![], vec![]]);
}

#[test]
fn an_edit_of_a_shift_that_has_changed_since_it_was_read_is_refused() {
    let mut centre = Centre::new(germany());
    let week = centre.week();
    let seen = centre.shifts(&week, "anna,22,08:00,16:30").unwrap();
    centre.draft(&week, centre.shifts(&week, "anna,22,08:00,16:30,,,,,09:00-10:00").unwrap());
    let remove =
        |shifts: &[Shift]| centre.planner().change(&week, shifts, Vec::new(), String::new()).map(drop);

    assert_eq!(remove(&seen), Err(Rejection::ShiftGone(id("agt_anna"))));
    assert_eq!(remove(&Vec::from_iter(centre.planner().roster(&week).shifts(true).iter().cloned())), Ok(()));
    assert_eq!(remove(&[Shift { activities: Vec::new(), ..seen[0].clone() }]), Ok(()));
}

#[test]
fn a_removed_agents_coming_shifts_are_no_cover() {
    let mut centre = Centre::new(germany());
    let week = centre.week();
    centre.publish(&week, "anna,22,08:00,12:00|anna,24,08:00,12:00|ben,24,08:00,12:00");
    centre.now = week.midnight(1);
    [
        revision(2, centre.now.0),
        DirectoryFact::DefinitionRetired { kind: DefinitionKind::Agent, key: "agt_anna".to_owned() },
    ]
    .iter()
    .for_each(|it| centre.directory.evolve(it));
    assert_eq!([0, 2].map(|day| centre.scheduled(&week, false)[96 * day + 32]), [1, 1]);
}
