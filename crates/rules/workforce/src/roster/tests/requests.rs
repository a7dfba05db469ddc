use trunkline_model::facts::workforce::WorkforceFact;
use trunkline_model::samples::id;
use trunkline_model::vocabulary::AgentId;

use super::{APPROVED, Centre, RECORDED, germany};
use crate::roster::{LeaveOrigin, Planner, Rejection, RequestId, Rule, SwapTerms, Verdict, Week};

fn centre() -> Centre {
    let mut centre = Centre::new(germany());
    centre.publish(&centre.week(), "anna,23,06:00,14:30|ben,23,14:00,22:30|cleo,22,14:00,22:30");
    centre
}

fn run(
    centre: &mut Centre,
    decide: impl FnOnce(&Planner<'_>) -> Result<Vec<WorkforceFact>, Rejection>,
) -> Result<(), Rejection> {
    let facts = decide(&centre.planner())?;
    centre.fold(facts);
    Ok(())
}

fn agents() -> [AgentId; 3] {
    ["agt_anna", "agt_ben", "agt_cleo"].map(id)
}

#[test]
fn a_swap_needs_the_colleague_and_a_planner_and_reaches_an_open_draft() {
    let (mut centre, [anna, ben, cleo]) = (centre(), agents());
    let (week, request) = (centre.week(), RequestId::Swap(id("swp_one")));
    let (early, late) = (week.at(1, 360), week.at(1, 840));
    run(&mut centre, |it| Ok(vec![it.change(&week, &[], Vec::new(), String::new())?])).unwrap();
    let planner = centre.planner();
    let options: Vec<_> = planner
        .swap_options(&anna, early, &centre.need(&week, &[]))
        .unwrap()
        .iter()
        .map(|it| (it.0.clone(), it.1.is_some()))
        .collect();
    assert_eq!(options, [(ben.clone(), true), (cleo.clone(), true)]);
    let tired = planner.request_swap(id("swp_one"), (&anna, early), (&cleo, None), "");
    assert_eq!(tired, Err(Rejection::ColleagueUnavailable));
    let given = planner.published(&anna, early).unwrap().1.clone();
    let broken =
        planner.swap_violations(&SwapTerms::Exchange { given, other_agent_id: cleo.clone(), taken: None });
    assert_eq!((broken[0].rule, &broken[0].agent_id), (Rule::Rest, &cleo));

    run(&mut centre, |it| it.request_swap(id("swp_one"), (&anna, early), (&ben, Some(late)), "")).unwrap();
    assert!(run(&mut centre, |it| it.decide(&anna, &request, APPROVED, "")).is_err());
    assert!(run(&mut centre, |it| it.answer(&anna, &request, true, "")).is_err());
    assert_eq!(run(&mut centre, |it| it.answer(&cleo, &request, true, "")), Err(Rejection::UnknownRequest));
    run(&mut centre, |it| it.answer(&ben, &request, true, "")).unwrap();
    run(&mut centre, |it| it.decide(&anna, &request, APPROVED, "")).unwrap();
    assert_eq!(centre.planner().decide(&anna, &request, APPROVED, ""), Ok(Vec::new()));
    for draft in [false, true] {
        let starts: Vec<_> = centre.planner().roster(&week).shifts(draft).iter().map(|it| it.from).collect();
        assert_eq!(starts[..2], [late, early]);
    }
}

#[test]
fn approved_leave_removes_shifts_and_ends_a_swap_of_them() {
    let (mut centre, [anna, ben, _]) = (centre(), agents());
    let (week, dates) = (centre.week(), super::leave("anna 2027-03-23 2027-03-24"));
    let (early, late) = (week.at(1, 360), week.at(1, 840));
    run(&mut centre, |it| it.request_swap(id("swp_one"), (&anna, early), (&ben, Some(late)), "")).unwrap();
    run(&mut centre, |it| it.request_leave(id("abs_one"), &dates, LeaveOrigin::Agent, "")).unwrap();
    assert!(run(&mut centre, |it| it.request_leave(id("abs_two"), &dates, LeaveOrigin::Agent, "")).is_err());
    let (need, leave) = (centre.need(&week, &[1; 668]), RequestId::Absence(id("abs_one")));
    let short =
        centre.planner().request_shortfall(&week, &centre.planner().cover(&week, &need, false), &leave);
    assert_eq!(short.map(|it| (it.from, it.to, it.agent_count)), Some((early, week.at(1, 600), 1)));

    assert_eq!(run(&mut centre, |it| it.decide(&ben, &leave, APPROVED, "")), Err(Rejection::UnknownRequest));
    run(&mut centre, |it| it.decide(&anna, &leave, APPROVED, "")).unwrap();
    assert_eq!(centre.planner().roster(&week).shifts_of(&anna, false).count(), 0);
    let accepted = run(&mut centre, |it| it.answer(&ben, &RequestId::Swap(id("swp_one")), true, ""));
    assert_eq!(accepted, Err(Rejection::ShiftGone(anna)));
}

#[test]
fn an_extra_shift_goes_to_agents_who_are_free_and_rested_and_counts_once_accepted() {
    let (mut centre, [anna, _, cleo]) = (centre(), agents());
    let week = centre.week();
    let span = (week.at(2, 480), week.at(2, 660));
    let candidates = centre.planner().candidates(&week, span, &[]).unwrap();
    assert_eq!(Vec::from_iter(candidates.iter().map(|it| it.agent_id)), [&anna, &cleo]);
    run(&mut centre, |it| Ok(vec![it.offer(id("swp_one"), &week, &cleo, span, "")?])).unwrap();
    assert_eq!([&anna, &cleo].map(|it| centre.planner().is_offered(it, span)), [false, true]);
    let scheduled = |centre: &Centre| centre.scheduled(&week, false)[2 * 96 + 32];
    assert_eq!(scheduled(&centre), 0);
    run(&mut centre, |it| it.answer(&cleo, &RequestId::Swap(id("swp_one")), true, "")).unwrap();
    assert_eq!(scheduled(&centre), 1);
}

#[test]
fn a_week_is_rostered_from_its_first_publication_and_not_by_an_extra_shift() {
    let (mut centre, [_, _, cleo]) = (Centre::new(germany()), agents());
    let week = centre.week();
    // The published roster and the draft, with `#` for a rostered day.
    let days = |centre: &Centre| {
        let rostered = |day, draft| centre.planner().is_rostered(&week.staff_group_id, week.date(day), draft);
        [false, true]
            .map(|draft| String::from_iter((0..7).map(|day| if rostered(day, draft) { '#' } else { '.' })))
    };
    let saturday = (week.at(5, 480), week.at(5, 660));
    run(&mut centre, |it| Ok(vec![it.offer(id("swp_one"), &week, &cleo, saturday, "")?])).unwrap();
    run(&mut centre, |it| it.answer(&cleo, &RequestId::Swap(id("swp_one")), true, "")).unwrap();
    assert_eq!(centre.texts(&week, "cleo", false), ["08:00-11:00"]);
    assert_eq!(days(&centre), [".......", "......."]);

    centre.draft(&week, centre.shifts(&week, "anna,23,08:00,12:00").unwrap());
    assert_eq!(days(&centre), [".......", "#######"]);
    centre.now = week.at(2, 600);
    assert_eq!(days(&centre), [".......", ".#.####"]);
    centre.publish_draft(&week);

    centre.now = week.at(6, 600);
    centre.publish(&week, "anna,23,08:00,12:00|ben,28,14:00,18:00");
    assert_eq!(days(&centre), [".#.####", ".#.####"]);
}

#[test]
fn absence_also_removes_shifts_that_only_drafts_have() {
    let mut centre = centre();
    let (earlier, week) = (centre.week_of("2027-03-15"), centre.week());
    centre.draft(&earlier, centre.shifts(&earlier, "anna,20,08:00,12:00|anna,21,08:00,12:00").unwrap());
    centre.draft(
        &week,
        centre.shifts(&week, "anna,22,08:00,12:00|anna,23,07:00,15:30|anna,24,08:00,12:00").unwrap(),
    );
    centre.record_absence("anna", [21, 23]);
    let days = |week: &Week| {
        Vec::from_iter(centre.planner().roster(week).shifts(true).iter().map(|it| week.day_of(it.from)))
    };
    assert_eq!([&earlier, &week].map(days), [[5], [2]]);
}

#[test]
fn a_swap_also_takes_a_shift_that_the_draft_has_changed() {
    let (mut centre, [anna, ben, _]) = (centre(), agents());
    let (week, request) = (centre.week(), RequestId::Swap(id("swp_one")));
    centre.draft(&week, centre.shifts(&week, "anna,23,06:00,14:30,,08:00-09:00|ben,23,15:00,22:30").unwrap());
    let (early, late) = (week.at(1, 360), week.at(1, 840));
    run(&mut centre, |it| it.request_swap(id("swp_one"), (&anna, early), (&ben, Some(late)), "")).unwrap();
    run(&mut centre, |it| it.answer(&ben, &request, true, "")).unwrap();
    centre.decide("anna", &request, APPROVED).unwrap();
    assert_eq!(
        Vec::from_iter(centre.planner().roster(&week).shifts(true).iter().map(|it| it.from)),
        [late, early]
    );
}

#[test]
fn only_the_agent_and_a_planner_learn_that_leave_prevents_a_swap() {
    let (mut centre, [anna, ben, cleo]) = (Centre::new(germany()), agents());
    let (week, request) = (centre.week(), RequestId::Swap(id("swp_one")));
    centre.publish(&week, "anna,22,08:00,12:00|ben,23,08:00,12:00|cleo,24,08:00,12:00");
    let start = |day| week.at(day, 480);
    run(&mut centre, |it| it.request_swap(id("swp_one"), (&anna, start(0)), (&ben, Some(start(1))), ""))
        .unwrap();
    centre.record_absence("anna", [23, 23]);
    centre.add_leave("cleo 2027-03-24 08:00-09:00", RECORDED).unwrap();
    let planner = centre.planner();

    for refused in [
        planner.answer(&ben, &request, true, ""),
        planner.request_swap(id("swp_two"), (&ben, start(1)), (&anna, None), ""),
        planner.request_swap(id("swp_two"), (&ben, start(1)), (&cleo, Some(start(2))), ""),
    ] {
        assert_eq!(refused, Err(Rejection::ColleagueUnavailable));
    }
    let terms = planner.rosters.swap(&id("swp_one")).unwrap().terms;
    assert_eq!(planner.swap_violations(&terms)[0].rule, Rule::Absence);
    run(&mut centre, |it| it.answer(&anna, &request, false, "")).unwrap();
    let own = centre.planner().request_swap(id("swp_two"), (&anna, start(0)), (&ben, Some(start(1))), "");
    assert!(matches!(own, Err(Rejection::RulesBroken(it)) if it[0].rule == Rule::Absence));
}

#[test]
fn an_absence_is_recorded_again_only_after_it_was_cancelled() {
    let mut centre = centre();
    let first = centre.record_absence("anna", [23, 24]);
    let repeats =
        |centre: &Centre, text: &str| centre.planner().repeated(&super::leave(text), RECORDED).is_some();
    assert!(repeats(&centre, "anna 2027-03-23 2027-03-24"));
    assert!(
        !repeats(&centre, "anna 2027-03-23 2027-03-25") && !repeats(&centre, "ben 2027-03-23 2027-03-24")
    );
    centre.decide("anna", &first, Verdict::Declined).unwrap();
    assert!(!repeats(&centre, "anna 2027-03-23 2027-03-24"));
}
