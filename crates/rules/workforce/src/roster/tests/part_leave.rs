//! Leave for a part of a day.

use trunkline_model::facts::WorkRules;
use trunkline_model::samples::id;
use trunkline_model::vocabulary::{Millis, Timestamp};

use super::{APPROVED, Centre, HOUR, RECORDED, germany};
use crate::roster::{LeaveOrigin, Overtime, Rejection, RequestId, Verdict, Week, calendar};

const DAY_SHIFT: &str = "anna,22,08:00,16:30";
const WHOLE: &str = "08:00-16:30 Break 12:00-12:30";

fn days(centre: &Centre, request: &RequestId) -> i32 {
    let RequestId::Absence(absence_id) = request else { unreachable!() };
    centre.planner().day_hundredths(absence_id, &centre.planner().rosters.absence(absence_id).unwrap())
}

fn office_hours(week: &Week) -> impl Fn(Timestamp) -> u32 + use<> {
    let week = week.clone();
    move |at| {
        u32::from(
            week.day_of(at) < 5
                && (week.at(week.day_of(at), 480)..week.at(week.day_of(at), 990)).contains(&at),
        )
    }
}

#[test]
fn it_takes_the_work_of_its_hours_out_of_the_shift_and_counts_as_their_share() {
    for (rows, times, expected, hundredths) in [
        (DAY_SHIFT, "22 07:00-12:15", "08:00-16:30 Leave 08:00-12:00 Break 12:00-12:30", 50),
        (
            DAY_SHIFT,
            "22 11:00-13:30",
            "08:00-16:30 Leave 11:00-12:00 Break 12:00-12:30 Leave 12:30-13:30",
            25,
        ),
        (DAY_SHIFT, "22 17:00-19:00", WHOLE, 0),
        (
            "anna,22,08:00,12:00,,,,,09:00-10:00",
            "22 09:30-10:30",
            "08:00-12:00 Meeting 09:00-09:30 Leave 09:30-10:30",
            25,
        ),
        (
            "anna,22,08:00,12:00|anna,22,16:00,20:00",
            "22 12:00-18:00",
            "08:00-20:00 Gap 12:00-16:00 Leave 16:00-18:00",
            25,
        ),
        ("anna,22,22:00,04:00", "22 23:00-02:00", "22:00-04:00 Leave 23:00-02:00", 50),
        ("anna,21,22:00,04:00", "22 01:00-04:00", "22:00-04:00 Leave 01:00-04:00", 50),
    ] {
        let (mut centre, anna) = (Centre::new(germany()), id("agt_anna"));
        let week = centre.week_of(&format!("2027-03-{}", &rows[5..7]));
        centre.publish(&week, rows);
        let before = centre.planner().hours(&week, &anna, false);
        let request = centre.add_leave(&format!("anna 2027-03-{times}"), LeaveOrigin::Agent).unwrap();
        assert_eq!(days(&centre, &request), hundredths, "{times}");
        centre.decide("anna", &request, APPROVED).unwrap();
        assert_eq!(
            (centre.texts(&week, "anna", false), days(&centre, &request)),
            (vec![expected.to_owned()], hundredths)
        );
        let after = centre.planner().hours(&week, &anna, false);
        assert_eq!(
            (after.work + after.leave, after.leave.0),
            (before.work, before.work.0 * i64::from(hundredths) / 100)
        );
        assert_eq!(centre.planner().violations(&week, false), []);
    }
}

#[test]
fn recording_and_cancelling_change_only_what_is_ahead() {
    let mut centre = Centre::new(germany());
    let week = centre.week();
    centre.publish(&week, DAY_SHIFT);
    centre.now = week.at(0, 9 * 60);
    let request = centre.add_leave("anna 2027-03-22 08:00-11:00", RECORDED).unwrap();
    assert_eq!(centre.texts(&week, "anna", false), ["08:00-16:30 Leave 09:00-11:00 Break 12:00-12:30"]);
    centre.now = week.at(0, 10 * 60);
    centre.decide("anna", &request, Verdict::Declined).unwrap();
    let kept = ["08:00-16:30 Leave 09:00-10:00 Break 12:00-12:30"];
    assert_eq!(centre.texts(&week, "anna", false), kept);
    // The same shift, imported again.
    centre.publish(&week, DAY_SHIFT);
    assert_eq!(centre.texts(&week, "anna", false), kept);
    let over = centre.add_leave("anna 2027-03-22 08:00-09:00", LeaveOrigin::Agent).unwrap_err();
    assert_eq!(over, Rejection::NotPossible("these hours are over"));
}

#[test]
fn a_draft_that_moved_or_removed_the_shift_keeps_that() {
    let mut centre = Centre::new(germany());
    let week = centre.week();
    centre.publish(&week, "anna,22,08:00,12:00|ben,22,08:00,12:00|cleo,22,08:00,12:00");
    centre.draft(&week, centre.shifts(&week, "anna,22,09:00,13:00|cleo,22,08:00,12:00").unwrap());
    let names = ["anna", "ben", "cleo"];
    let requests =
        names.map(|it| centre.add_leave(&format!("{it} 2027-03-22 11:00-14:00"), RECORDED).unwrap());
    let drafted = |centre: &Centre| names.map(|it| centre.texts(&week, it, true).join("|"));
    assert_eq!(drafted(&centre), ["09:00-13:00 Leave 11:00-13:00", "", "08:00-12:00 Leave 11:00-12:00"]);
    names.iter().zip(&requests).for_each(|(name, it)| centre.decide(name, it, Verdict::Declined).unwrap());
    assert_eq!(drafted(&centre), ["09:00-13:00", "", "08:00-12:00"]);
    assert_eq!(names.map(|it| centre.texts(&week, it, false).join("|")), ["08:00-12:00"; 3]);
}

#[test]
fn it_is_neither_swapped_nor_worked_in_a_swap_or_an_extra_shift() {
    let (mut centre, [anna, ben, cleo]) =
        (Centre::new(germany()), ["agt_anna", "agt_ben", "agt_cleo"].map(id));
    let week = centre.week();
    centre.publish(&week, "anna,22,08:00,12:00|anna,23,08:00,12:00");
    for text in ["anna 2027-03-22 08:00-09:00", "ben 2027-03-23 11:00-13:00"] {
        centre.add_leave(text, RECORDED).unwrap();
    }
    let swap = |day| {
        centre
            .planner()
            .request_swap(id("swp_one"), (&anna, week.at(day, 480)), (&ben, None), "")
            .unwrap_err()
    };
    assert_eq!(swap(0), Rejection::NotPossible("a shift with leave in it cannot be swapped"));
    assert_eq!(swap(1), Rejection::ColleagueUnavailable);
    let free = centre.planner().candidates(&week, (week.at(1, 720), week.at(1, 960)), &[]).unwrap();
    assert_eq!(Vec::from_iter(free.iter().map(|it| it.agent_id)), [&cleo]);
}

#[test]
fn a_half_day_that_is_approved_before_the_draft_gets_the_other_half_and_the_week_its_hours() {
    for (times, fixed, expected) in [
        ("08:00-12:00", "any", "08:00-16:30 Leave 08:00-12:00 Break 12:00-12:30"),
        ("12:30-16:30", "any", "08:00-16:30 Break 12:00-12:30 Leave 12:30-16:30"),
        ("08:00-12:00", "any any 8-16 any any off off", "08:00-16:00 Leave 08:00-11:45 Break 11:45-12:15"),
    ] {
        let mut centre = Centre::with_agents(germany(), &["anna"]);
        let week = centre.week();
        centre.set_pattern("anna", "2027-03-22", fixed);
        let request = centre.add_leave(&format!("anna 2027-03-24 {times}"), RECORDED).unwrap();
        assert_eq!(days(&centre, &request), if fixed == "any" { 50 } else { 53 });
        // The second draft is of a published week.
        for _ in 0..2 {
            centre.solve(&week, Overtime::Avoided, office_hours(&week));
            centre.publish_draft(&week);
            let (texts, hours) =
                (centre.texts(&week, "anna", false), centre.planner().hours(&week, &id("agt_anna"), false));
            assert_eq!((texts.len(), texts[2].as_str(), days(&centre, &request)), (5, expected, 50));
            assert_eq!(
                (hours.work + hours.leave, hours.overtime),
                (Millis(if fixed == "any" { 80 } else { 79 } * HOUR / 2), Millis::ZERO)
            );
        }
    }
}

#[test]
fn malformed_or_overlapping_hours_are_refused() {
    let mut centre = Centre::new(germany());
    centre.add_leave("anna 2027-03-22 08:00-12:00", RECORDED).unwrap();
    centre.record_absence("anna", [24, 24]);
    for (text, expected) in [
        ("anna 2027-03-22 11:00-13:00", "these days overlap leave that is requested or approved"),
        ("anna 2027-03-24 11:00-13:00", "these days overlap leave that is requested or approved"),
        ("anna 2027-03-23 08:00-08:00", "leave must end after its start"),
        ("anna 2027-03-23 08:00-24:00", "a time is from 00:00 to 23:59"),
        ("anna 2027-03-28 02:00-03:00", "the clocks go forward on that day, and skip the start of the leave"),
        ("anna 2027-03-23 2027-02-30", "last_date: `2027-02-30` is not a day: expected YYYY-MM-DD"),
    ] {
        assert_eq!(centre.add_leave(text, LeaveOrigin::Agent).unwrap_err().to_string(), expected);
    }
}

#[test]
fn the_end_of_a_night_shift_belongs_to_the_day_before_a_whole_day_of_leave() {
    for texts in [["23 01:00-04:00", "23 2027-03-23"], ["23 2027-03-23", "23 01:00-04:00"]] {
        let mut centre = Centre::new(germany());
        centre.publish(&centre.week(), "anna,22,22:00,04:00|anna,23,22:00,04:00");
        let requests =
            texts.map(|it| centre.add_leave(&format!("anna 2027-03-{it}"), LeaveOrigin::Agent).unwrap());
        requests.iter().for_each(|it| centre.decide("anna", it, APPROVED).unwrap());
        assert_eq!(requests.iter().map(|it| days(&centre, it)).sum::<i32>(), 150);
        assert_eq!(centre.texts(&centre.week(), "anna", false), ["22:00-04:00 Leave 01:00-04:00"]);
    }
}

#[test]
fn a_shift_must_be_legal_without_its_leave_and_its_calendar_entry_has_only_the_work() {
    let mut centre = Centre::new(germany());
    let week = centre.week();
    centre.add_leave("anna 2027-03-22 12:30-20:00", RECORDED).unwrap();
    centre.draft(&week, centre.shifts(&week, "anna,22,08:00,20:00").unwrap());
    assert_eq!(centre.planner().violations(&week, true)[0].detail, "11:15 h of work, more than 10:00 h");
    centre.publish(&week, DAY_SHIFT);
    let feed = calendar::feed(&centre.planner(), &id("agt_anna"));
    assert!(feed.contains("DTSTART:20270322T070000Z\r\nDTEND:20270322T110000Z"), "{feed}");
}

#[test]
fn before_the_week_is_published_only_its_time_within_the_pattern_counts() {
    for (times, hundredths) in [
        ("22 13:00-17:00", 0),
        ("22 10:00-14:00", 50),
        ("23 06:00-12:00", 19),
        ("25 00:00-02:00", 50),
        ("25 10:00-12:00", 0),
    ] {
        let mut centre = Centre::new(WorkRules::unlimited(id("wrk_none")));
        centre.set_pattern("anna", "2027-03-22", "8-12 10..20 22-2 off any any any");
        let request = centre.add_leave(&format!("anna 2027-03-{times}"), RECORDED).unwrap();
        assert_eq!(days(&centre, &request), hundredths, "{times}");
    }
}

#[test]
fn before_the_week_is_published_the_end_of_a_patterns_night_belongs_to_the_day_before() {
    for (whole_day, hundredths) in [(23, 0), (24, 50)] {
        let mut centre = Centre::new(WorkRules::unlimited(id("wrk_none")));
        centre.set_pattern("anna", "2027-03-22", "22-6 22-6 22-6 22-6 22-6 off off");
        let part = centre.add_leave("anna 2027-03-24 02:00-06:00", RECORDED).unwrap();
        centre.record_absence("anna", [whole_day; 2]);
        assert_eq!(days(&centre, &part), hundredths, "{whole_day}");
    }
}
