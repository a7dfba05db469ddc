//! Split shifts.

use trunkline_model::facts::{ShiftTemplate, TemplateBreak, WorkRules};
use trunkline_model::samples::id;
use trunkline_model::vocabulary::{Millis, Timestamp};

use super::{Centre, HOUR, agent, definitions, germany, shift_text, template};
use crate::roster::{Overtime, Rule, calendar, sheet};

fn split(start: u16, [first, gap, second]: [i64; 3]) -> ShiftTemplate {
    let whole = template(start..=start, first + gap + second);
    ShiftTemplate { gap_after_ms: Millis(first * 60_000), gap_ms: Millis(gap * 60_000), ..whole }
}

#[test]
fn two_shifts_of_a_day_become_one_that_the_rules_judge_as_a_whole() {
    for (rows, expected, broken) in [
        ("anna,22,16:00,20:00|anna,22,08:00,12:00", &["08:00-20:00 Gap 12:00-16:00"][..], &[][..]),
        ("anna,22,08:00,12:00|anna,22,12:00,16:30", &["08:00-16:30 Break 12:00-12:30"], &[]),
        ("anna,22,08:00,12:00|anna,22,12:15,16:45", &["08:00-16:45 Gap 12:00-12:15 Break 14:15-14:45"], &[]),
        ("anna,22,18:00,05:00,,,,,,,22:00-01:00", &["18:00-05:00 Gap 22:00-01:00"], &[]),
        ("anna,22,07:00,11:00|anna,22,16:00,20:00", &["07:00-20:00 Gap 11:00-16:00"], &[Rule::Spread]),
        ("anna,22,08:00,14:00|anna,22,15:00,20:00", &["08:00-20:00 Gap 14:00-15:00"], &[Rule::DayHours]),
        ("anna,22,08:00,12:00|anna,22,11:00,15:00", &["08:00-12:00", "11:00-15:00"], &[Rule::Overlap]),
        ("anna,22,00:00,04:00|anna,22,22:00,02:00", &["00:00-04:00", "22:00-02:00"], &[Rule::Overlap]),
        (
            "anna,22,10:00,14:00|anna,22,18:00,22:00|anna,23,08:00,12:00",
            &["10:00-22:00 Gap 14:00-18:00", "08:00-12:00"],
            &[Rule::Rest],
        ),
    ] {
        let mut centre = Centre::new(WorkRules { spread_ms_max: Millis(12 * HOUR), ..germany() });
        let week = centre.week();
        centre.draft(&week, centre.shifts(&week, rows).unwrap());
        assert_eq!(centre.texts(&week, "anna", true), expected, "{rows}");
        assert_eq!(
            Vec::from_iter(centre.planner().violations(&week, true).iter().map(|it| it.rule)),
            broken,
            "{rows}"
        );
    }
    let centre = Centre::new(germany());
    let refusal = centre.shifts(&centre.week(), "anna,22,08:00,20:00,,,,,,,16:00-20:00").unwrap_err();
    assert_eq!(refusal.to_string(), "line 2: the shift of agt_anna begins or ends with a gap");
}

#[test]
fn an_added_part_joins_the_days_shift_and_the_gap_is_neither_work_nor_cover() {
    let (mut centre, anna) = (Centre::new(germany()), id("agt_anna"));
    let week = centre.week();
    centre.publish(&week, "anna,22,08:00,12:00|ben,22,08:00,12:00");
    let evening = centre.shifts(&week, "anna,22,16:00,20:00,,,,,17:00-17:30").unwrap();
    centre.fold([centre.planner().change(&week, &[], evening, String::new()).unwrap()]);
    centre.publish_draft(&week);
    assert_eq!(centre.texts(&week, "anna", false), ["08:00-20:00 Gap 12:00-16:00 Meeting 17:00-17:30"]);
    assert_eq!(centre.planner().hours(&week, &anna, false).work, Millis(8 * HOUR));
    assert_eq!([9, 13, 16, 17].map(|hour| centre.scheduled(&week, false)[4 * hour]), [2, 0, 1, 0]);

    let feed = calendar::feed(&centre.planner(), &anna);
    let lines =
        feed.lines().filter(|it| ["UID", "DTSTART", "DTEND", "DESC"].iter().any(|key| it.starts_with(key)));
    assert_eq!(
        Vec::from_iter(lines).join(" "),
        "UID:agt_anna-2027-03-22@trunkline DTSTART:20270322T070000Z DTEND:20270322T110000Z DESCRIPTION: \
         UID:agt_anna-2027-03-22-2@trunkline DTSTART:20270322T150000Z DTEND:20270322T190000Z DESCRIPTION:Meeting 17:00-17:30"
    );

    let file = sheet::write(&centre.planner(), &week, None);
    let cells = |line: &str| Ok(line.split(',').map(str::to_owned).collect());
    let rows = Vec::from_iter((1..).zip(file.trim_start_matches('\u{feff}').lines().map(cells)));
    let read = sheet::read(&centre.planner(), &week, &rows, |text| [text.parse().ok(); 3]).unwrap();
    assert!(read.iter().eq(&centre.planner().roster(&week).published), "{file}");
}

#[test]
fn sickness_in_the_gap_ends_the_shift_with_its_first_part() {
    let mut centre = Centre::new(germany());
    let week = centre.week();
    centre.publish(&week, "anna,22,08:00,12:00|anna,22,16:00,20:00");
    centre.now = week.at(0, 14 * 60);
    centre.record_absence("anna", [22, 22]);
    assert_eq!(centre.texts(&week, "anna", false), ["08:00-12:00"]);
}

#[test]
fn a_split_template_has_breaks_in_its_parts_and_keeps_its_clock_times() {
    let own = ShiftTemplate {
        breaks: vec![TemplateBreak { length_ms: Millis(HOUR / 4) }; 2],
        ..split(8, [255, 210, 255])
    };
    for (template, day, expected) in [
        (split(8, [240, 240, 240]), 0, "08:00-20:00 Gap 12:00-16:00"),
        (split(6, [420, 120, 120]), 0, "06:00-17:00 Break 09:15-09:45 Gap 13:00-15:00"),
        (own, 0, "08:00-20:00 Break 10:00-10:15 Gap 12:15-15:45 Break 17:45-18:00"),
        // The clocks go forward in the gap, and then in the first part.
        (split(20, [240, 240, 240]), 5, "20:00-08:00 Gap 00:00-04:00"),
        (split(23, [300, 120, 180]), 5, "23:00-09:00 Gap 04:00-06:00"),
    ] {
        let centre = Centre::of(&definitions(vec![germany()], vec![template], vec![agent("anna", 40)]));
        let week = centre.week();
        let shift = centre.planner().templates(&week)[0][0].shift(&week, day, &id("agt_anna"), &germany());
        assert_eq!(shift_text(&week, &shift), expected);
    }
}

#[test]
fn the_solver_splits_shifts_only_for_two_peaks_and_within_the_spread() {
    let templates = vec![template(8..=12, 510), split(8, [240, 240, 240])];
    for (spread, hours, split_count) in
        [(0, [8..12, 16..20], 5), (11, [8..12, 16..20], 0), (0, [8..12, 12..17], 0)]
    {
        let rules = WorkRules { spread_ms_max: Millis(spread * HOUR), ..germany() };
        let mut centre = Centre::of(&definitions(vec![rules], templates.clone(), vec![agent("anna", 40)]));
        let week = centre.week();
        let needed = |at: Timestamp| {
            let hour = at.since(week.midnight(week.day_of(at))).0 / HOUR;
            u32::from(week.day_of(at) < 5 && hours.iter().any(|it| it.contains(&hour)))
        };
        centre.solve(&week, Overtime::Avoided, needed);
        let texts = centre.texts(&week, "anna", true);
        assert_eq!(
            texts.iter().filter(|it| *it == "08:00-20:00 Gap 12:00-16:00").count(),
            split_count,
            "{texts:?}"
        );
    }
}
